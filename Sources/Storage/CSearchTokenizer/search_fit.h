#ifndef SEARCH_FIT_H
#define SEARCH_FIT_H

#include "search_places.h"

#include <sqlite3.h>

/// - Returns: 0 to 1,000,000. `length` is the number of words in the text.
long long search_fit(const search_places *places, const char *roles, int length);

/// Registers the function `search_fit(table, roles, text)` of FTS5: 0 to 1,000,000, the better the higher. `roles`
/// is explained in search_places.h, `text` is the row's text.
int search_fit_register(fts5_api *api, search_asked *asked);

#endif
