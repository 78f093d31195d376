#ifndef SEARCH_POSTINGS_H
#define SEARCH_POSTINGS_H

/// The search index: for each term, the messages that have it and its positions there.
///
/// Postings are sorted by term and then by id, the newest first. They are cut into blocks of one page, and are added and
/// removed in place. New ones go to a small level, which spills into larger ones, so that a write touches few pages.
///
/// Unless noted, functions return SQLITE_OK or SQLite's error code. `connection` is a `sqlite3 *`.

/// Creates the tables `search_key` and `search_block`.
int search_postings_create(void *connection);

/// An id is a second, shifted by this many bits. Ids whose low bits are zero take the least space.
enum { SEARCH_SECOND_SHIFT = 30 };

/// Separates a message's text from each text that is attached to it. A phrase does not span two texts.
enum { SEARCH_ATTACHED = 0x1E };

/// A term that no typed word matches. `kind` is a letter that the caller chooses.
typedef struct {
    char kind;
    unsigned long long high, low;
} search_filter;

// MARK: Writing

/// Collects postings in memory. The first failure is kept, and is returned when the batch is written.
typedef struct search_batch search_batch;

/// - Returns: NULL if there is no memory.
search_batch *search_batch_make(void);
void search_batch_free(search_batch *batch);

/// Adds the words of a text to the current message. At most once for each message.
///
/// - Returns: the number of words before the first SEARCH_ATTACHED.
int search_batch_text(search_batch *batch, const char *text, int bytes);
/// Adds the terms of its words' parts (`search_parts.h`), in the same way.
void search_batch_parts(search_batch *batch, const char *text, int bytes);
void search_batch_filter(search_batch *batch, search_filter filter);
/// Ends the current message. Each id may be used once in a batch.
void search_batch_end(search_batch *batch, long long id);

/// Remembers where each level of an index spills next. It affects only the cost, so it need not be stored.
typedef struct search_sweep search_sweep;

/// - Returns: NULL if there is no memory.
search_sweep *search_sweep_make(void);
void search_sweep_free(search_sweep *sweep);

/// Writes the batch's postings within the caller's transaction, and empties the batch. Fails with SQLITE_NOTFOUND if it
/// meets one that the index has already.
int search_batch_insert(search_batch *batch, void *connection, search_sweep *sweep);
/// Removes them from the index instead. Fails with SQLITE_NOTFOUND if the index lacks any.
int search_batch_remove(search_batch *batch, void *connection);

// MARK: Searching

/// The statements that a query needs. The caller prepares them, so that it can cache them.
extern const char *const search_sql_key_at, *const search_sql_key_after, *const search_sql_block;

/// All of its conditions must hold, and at least one must not be an exclusion. It lives within one transaction. The
/// first failure is kept, and is returned by `search_query_seek`.
typedef struct search_query search_query;

/// - Returns: NULL if there is no memory.
search_query *search_query_make(void *key_at, void *key_after, void *block);
void search_query_free(search_query *query);

enum search_words_kind {
    /// Matches its other forms too. Several words without a space, such as a path, are a phrase.
    search_word,
    /// The same, and its own form counts more in `search_query_fit`.
    search_ranked_word,
    search_prefix,
    search_phrase,
    /// As `search_word`, and also where it is a part of a word. It cannot be excluded.
    search_part,
    /// The same, and a whole word or a whole inner part counts more in `search_query_fit`.
    search_ranked_part,
};

void search_query_words(search_query *query, enum search_words_kind kind, const char *text, int bytes, int is_excluded);
/// Matches messages that have any of these filters.
///
/// - `role`: 0 if they are wanted, 1 if they are excluded, and 2 if they can stand for the wanted words that were added last.
void search_query_filters(search_query *query, const search_filter *filters, int count, int role);
/// This phrase can stand for the wanted words that were added last.
void search_query_or_phrase(search_query *query, const char *text, int bytes);
/// The wanted words that were added last count only after the first SEARCH_ATTACHED.
void search_query_attached(search_query *query);
/// A message that has all of these filters meets the wanted words or filters that were added last.
void search_query_alternative(search_query *query, const search_filter *filters, int count);

/// Nothing below this id matches from now on. It must not fall from one call to the next.
void search_query_oldest(search_query *query, long long id);
/// Limits the work, which is counted in postings and positions that are read. 0 is no limit.
void search_query_budget(search_query *query, long long work);
/// Counts what the caller has spent on the message that was found last.
void search_query_charge(search_query *query, int work);
/// 0, or if the budget is spent, the first id of a second. The query goes on down to that id, and finds nothing below.
long long search_query_horizon(const search_query *query);

/// Finds the greatest matching id up to `id`, or -1. `id` must not rise from one call to the next.
int search_query_seek(search_query *query, long long id, long long *found);
/// Tests one message instead. The same order holds.
int search_query_test(search_query *query, long long id, int *is_match);

/// How well the message that was found last fits, from 0 to 1,000,000.
///
/// - `words`: as `search_batch_text` returned it.
int search_query_fit(search_query *query, int words, long long *fit);
/// The part of its text that shows the match best, with the bytes 1 and 2 around each match.
/// It is NULL for an empty text. Free it with `sqlite3_free`.
int search_query_piece(search_query *query, const char *text, int bytes, char **piece);

#endif
