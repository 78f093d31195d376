#ifndef ROOST_BUILD_INFO_H
#define ROOST_BUILD_INFO_H

/// The git commit of this build, with "-dirty" if the tree had changes. Empty if it is unknown.
const char *_Nonnull roost_build_commit(void);

#endif
