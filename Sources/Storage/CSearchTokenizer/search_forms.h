#ifndef SEARCH_FORMS_H
#define SEARCH_FORMS_H

#include "search_tokenizer.h"

enum { search_phrases_max = 256, search_forms_max = 32, search_forms_bytes = 2048 };

typedef struct {
    const char *text;
    int bytes;
    /// Words that have it as their stem are wanted too.
    int is_stem;
} search_form;

typedef struct {
    int count, words, used;
    search_form all[search_forms_max];
    char texts[search_forms_bytes];
} search_forms;

/// Finds the terms that match a word and its plurals and tenses.
///
/// - Returns: 0 if the text is not exactly one word.
int search_forms_find(const char *word, int bytes, search_forms *forms);

/// What a connection's FTS5 table was asked for last, by the SQL function `search_forms`.
typedef struct {
    /// How many phrases each phrase of the expression became.
    int count;
    unsigned char forms[search_phrases_max];
} search_asked;

/// Registers the function `search_forms(expression)` with a connection (`sqlite3 *`), which makes of an expression what the
/// index is asked for. A word that stands for its other forms becomes the terms that find those.
/// All else is looked for in the texts' own words.
///
/// `asked` is freed with the connection.
int search_forms_register(void *connection, search_asked *asked);

#endif
