#ifndef SEARCH_PIECE_H
#define SEARCH_PIECE_H

#include "search_places.h"

#include <sqlite3.h>

/// `shown` is NULL for an empty text. Free it with `sqlite3_free`.
int search_piece(const search_places *places, const char *text, int bytes, char **shown);

/// Registers the function `search_piece(table, roles, text)` of FTS5: of the row's text the words round what was found, each
/// place between the characters 1 and 2. `roles` is explained in search_places.h.
int search_piece_register(fts5_api *api, search_asked *asked);

#endif
