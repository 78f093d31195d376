#ifndef SEARCH_TOKENIZER_H
#define SEARCH_TOKENIZER_H

/// The tokenizer's name in FTS5, which indexes the files of data versions before 5. `search_postings.h` is the current index.
#define SEARCH_TOKENIZER "words_v4"

/// The first byte of a phrase of one word says what is meant by it. None stands in a text that is indexed.
enum {
    /// A token that is the stem of others, as search_words.h gives it. The index has it without this byte in its second column,
    /// so that one term finds a word and its other forms. The column's text is this byte alone: it has the stems of the
    /// column before it.
    SEARCH_STEM = 1,
    /// Any form of it: plurals and tenses.
    SEARCH_ANY_FORM = 2,
    /// The word where it is written as an option: `-rf`.
    SEARCH_OPTION = 3,
    /// What follows is a token of the index as it stands there.
    SEARCH_TOKEN = 4,
};

/// Registers the tokenizer `words_v4` of FTS5 with one connection (`sqlite3 *`), which cuts texts as search_words.h
/// says, for tables with the columns `text` and `stems`. And functions: `search_forms(expression)`, what the index is asked
/// for (see search_forms.h); `search_fit(table, roles, text)`, how well a row fits,
/// 0 to 1,000,000 (see search_fit.h); `search_piece(table, roles, text)`, which shows what was found (see search_piece.h).
///
/// - Returns: SQLITE_OK, or SQLite's error code; SQLITE_ERROR where FTS5 is missing.
int search_tokenizer_register(void *connection);

/// From now on statements of the connection fail with SQLITE_INTERRUPT once `deadline` (nanoseconds of
/// CLOCK_MONOTONIC) has passed. The pointer must stay good until it is taken back with NULL.
void search_deadline_set(void *connection, const long long *deadline);

/// Adds a message to the table of texts: a step of a prepared statement without anything allocated for it.
///
/// - `add`: inserts id, place, author, has and text, in this order, and does nothing where the id is taken.
/// - `id`: the first id to try; where it is taken, the next one. Holds the message's id afterwards.
/// - `author`: 16 bytes.
/// - `text`: `bytes` of UTF-8. Needed until this returns, no longer.
///
/// The statement is reset and keeps no pointer. Returns SQLITE_OK, or SQLite's error code.
int search_rows_add(
    void *add, long long *id, long long place, const void *author, long long has, const char *text, int bytes);

/// The same for the index over it. `learn` inserts a row, its text and its stems: the row is the negative id, so that the newest
/// messages come first in every list of the index. Within a transaction ids must fall.
int search_rows_learn(void *learn, long long id, const char *text, int bytes);

/// Has SQLite keep no count of its memory, in the whole process. Before anything else is done with SQLite.
///
/// Returns SQLITE_OK, or SQLITE_MISUSE where SQLite was used already: then nothing is changed.
int search_memory_uncounted(void);

#endif
