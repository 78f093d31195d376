#ifndef PUNCTUATION_H
#define PUNCTUATION_H

#include "search_words.h"

/// Gives the readings that have the same letters and digits as `text` between other punctuation, as `search_parts_wanted` does.
/// There are at most twelve.
int punctuation_readings(const char *text, int bytes, void *context, search_words_take take);

#endif
