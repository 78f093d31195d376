#ifndef level_count_H
#define level_count_H

#include "search_block.h"

/// Adds sorted postings that the index does not have.
int search_levels_insert(sqlite3 *db, const Posting *postings, int count, search_sweep *sweep);
/// Removes sorted postings from the levels that have them. Fails with SQLITE_NOTFOUND if some are in none.
int search_levels_remove(sqlite3 *db, const Posting *postings, int count);

#endif
