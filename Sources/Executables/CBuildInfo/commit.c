#include "CBuildInfo.h"

// scripts/build provides this header. A compiler flag would rebuild every module after each commit.
#if __has_include("../../../.build/commit.h")
#include "../../../.build/commit.h"
#else
#define ROOST_COMMIT ""
#endif

const char *roost_build_commit(void) { return ROOST_COMMIT; }
