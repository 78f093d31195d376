// searchcost - what the search index costs without a node, beside the FTS5 table of earlier releases.
//
//     S="Sources/Core/CSearchWords Sources/Storage/CSearchTokenizer"
//     cc -O2 -o /tmp/searchcost bench/searchcost.c $(find $S -name "*.c") $(printf -- "-I%s/include " $S) -lsqlite3 -lm
//     /tmp/searchcost FILE MESSAGES
//
// FILE is overwritten. The texts are random: 32 words on average, from 100,000 with Zipf's frequencies. Neither index
// has its table of messages here, and FTS5 has no filters.

#include <search_postings.h>
#include <search_tokenizer.h>

#include <math.h>
#include <sqlite3.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { step_max = 2048, vocabulary = 100000, quiet_messages = 50, page = 20, repeats = 100 };

static sqlite3 *db;
static int is_fts, total;
static search_sweep *sweep;

static void check(int code) {
    if (code == SQLITE_OK) return;
    fprintf(stderr, "error %d: %s\n", code, sqlite3_errmsg(db));
    exit(1);
}

static void run(const char *sql) { check(sqlite3_exec(db, sql, NULL, NULL, NULL)); }

static sqlite3_stmt *prepared(const char *sql) {
    sqlite3_stmt *statement;
    check(sqlite3_prepare_v2(db, sql, -1, &statement, NULL));
    return statement;
}

static double microseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (double)now.tv_sec * 1e6 + (double)now.tv_nsec / 1e3;
}

/// Since the last call.
static double kilobytes_written(void) {
    int pages, unused;
    sqlite3_db_status(db, SQLITE_DBSTATUS_CACHE_WRITE, &pages, &unused, 1);
    return pages * 4.096;
}

static uint64_t mixed(uint64_t value) {
    value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9;
    value = (value ^ value >> 27) * 0x94D049BB133111EB;
    return value ^ value >> 31;
}

/// Frequent words are short.
static int write_word(int rank, char *out) {
    int bytes = 2 + (int)log10(rank + 1) * 3 / 2;
    for (int at = 0; at < bytes; at++) out[at] = (char)('a' + mixed((uint64_t)rank * 16 + (uint64_t)at + 1) % 26);
    out[bytes] = 0;
    return bytes;
}

static int write_text(int message, char *out) {
    int bytes = 0, words = 1 + (int)(mixed((uint64_t)message + 1) % 63);
    for (int word = 0; word < words; word++) {
        double random = (double)(mixed((uint64_t)message << 8 | (uint64_t)word) >> 11) / (double)(1ULL << 53);
        bytes += write_word((int)pow(vocabulary, random) - 1, out + bytes);
        out[bytes++] = ' ';
    }
    return bytes;
}

/// Channel 0 has the same number of messages at any size.
static search_filter channel_of(int message) {
    return (search_filter){'c', 0, message % (total / quiet_messages) == 0 ? 0 : 1 + mixed((uint64_t)message) % 50};
}

static long long second_of(int message) { return 1750000000LL + 20LL * message; }

static void write_fts(int first, int count, int is_removal) {
    char text[1024];
    sqlite3_stmt *statement = prepared(
        is_removal ? "INSERT INTO search (search, rowid, text, stems) VALUES ('delete', ?, ?, char(1))"
                   : "INSERT INTO search (rowid, text, stems) VALUES (?, ?, char(1))");
    for (int message = first + count - 1; message >= first; message--)
        check(search_rows_learn(statement, second_of(message) * 1000 << 20, text, write_text(message, text)));
    sqlite3_finalize(statement);
    // Only a merge of everything erases words.
    if (is_removal) run("INSERT INTO search (search) VALUES ('optimize')");
}

static void write_postings(int first, int count, int is_removal) {
    char text[1024];
    search_batch *batch = search_batch_make();
    if (batch == NULL) check(SQLITE_NOMEM);
    for (int message = first; message < first + count; message++) {
        search_batch_text(batch, text, write_text(message, text));
        search_batch_filter(batch, (search_filter){'*', 0, 0});
        search_batch_filter(batch, channel_of(message));
        search_batch_filter(batch, (search_filter){'a', 1, mixed((uint64_t)message + 7) % 200});
        search_batch_end(batch, second_of(message) << SEARCH_SECOND_SHIFT);
    }
    check(is_removal ? search_batch_remove(batch, db) : search_batch_insert(batch, db, sweep));
    search_batch_free(batch);
}

static void write_messages(const char *name, int first, int count, int step, int is_removal) {
    char text[1024];
    double start = microseconds();
    for (int message = first; message < first + count; message++) write_text(message, text);
    // Making the texts is not counted.
    start = 2 * microseconds() - start;
    for (int at = 0; at < count; at += step) {
        run("BEGIN");
        (is_fts ? write_fts : write_postings)(first + at, count - at < step ? count - at : step, is_removal);
        run("COMMIT");
    }
    printf("  %-36s%10.1f us%10.1f kB written\n", name, (microseconds() - start) / count, kilobytes_written() / count);
}

static void search(const char *name, enum search_words_kind kind, const char *text, int is_filtered) {
    if (is_fts && is_filtered) return;
    sqlite3_stmt *at = prepared(is_fts ? "SELECT rowid FROM search WHERE search MATCH search_forms(?)" : search_sql_key_at);
    sqlite3_stmt *after = is_fts ? NULL : prepared(search_sql_key_after), *block = is_fts ? NULL : prepared(search_sql_block);
    char match[128];
    snprintf(match, sizeof match, "\"%s%s\"%s", kind == search_word ? "\2" : "", text, kind == search_prefix ? " *" : "");
    int hits = 0;
    double start = microseconds();
    for (int round = 0; round < repeats; round++) {
        run("BEGIN");
        if (is_fts) {
            check(sqlite3_bind_text(at, 1, match, -1, SQLITE_STATIC));
            for (hits = 0; hits < page && sqlite3_step(at) == SQLITE_ROW;) hits++;
            check(sqlite3_reset(at));
        } else {
            search_query *query = search_query_make(at, after, block);
            if (query == NULL) check(SQLITE_NOMEM);
            search_query_words(query, kind, text, (int)strlen(text), 0);
            if (is_filtered) search_query_filters(query, &(search_filter){'c', 0, 0}, 1, 0);
            long long id = INT64_MAX;
            for (hits = 0; hits < page; hits++, id--) {
                check(search_query_seek(query, id, &id));
                if (id < 0) break;
            }
            search_query_free(query);
        }
        run("COMMIT");
    }
    printf("  %-36s%10.1f us%10d hits\n", name, (microseconds() - start) / repeats, hits);
    sqlite3_finalize(at);
    sqlite3_finalize(after);
    sqlite3_finalize(block);
}

static void measure(const char *path) {
    remove(path);
    check(sqlite3_open(path, &db));
    check(search_tokenizer_register(db));
    run("PRAGMA secure_delete = ON; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL;"
        "PRAGMA synchronous = OFF; PRAGMA cache_size = -2048; PRAGMA wal_autocheckpoint = 2000");
    if (is_fts) run("CREATE VIRTUAL TABLE search USING fts5(text, stems, content='', tokenize='" SEARCH_TOKENIZER "', columnsize=0)");
    else check(search_postings_create(db));
    puts(is_fts ? "FTS5" : "Postings");
    write_messages("a message, in steps of 2,048", 0, total - 3200, step_max, 0);
    write_messages("a message, in steps of 20", total - 3200, 3000, 20, 0);
    write_messages("a message alone", total - 200, 200, 1, 0);
    sqlite3_stmt *size = prepared("SELECT (page_count - freelist_count) * 4096.0 FROM pragma_page_count, pragma_freelist_count");
    if (sqlite3_step(size) == SQLITE_ROW) printf("  %-36s%10.0f bytes\n", "a message takes", sqlite3_column_double(size, 0) / total);
    sqlite3_finalize(size);
    char text[64];
    write_word(0, text);
    search("the most frequent word", search_word, text, 0);
    search("the same in a quiet channel", search_word, text, 1);
    int bytes = write_word(3, text);
    text[bytes] = ' ';
    write_word(5, text + bytes + 1);
    search("a phrase", search_phrase, text, 0);
    write_word(50000, text);
    search("a rare word", search_word, text, 0);
    text[2] = 0;
    search("a prefix of two letters", search_prefix, text, 0);
    write_messages("erasing one message", total / 3, 1, 1, 1);
    write_messages("erasing a message, in steps of 256", 0, 256, 256, 1);
    check(sqlite3_close(db));
    remove(path);
}

int main(int count, char **arguments) {
    total = count == 3 ? atoi(arguments[2]) : 0;
    if (total < 5000) return fprintf(stderr, "usage: searchcost FILE MESSAGES, with at least 5000 messages\n"), 2;
    check(search_memory_uncounted());
    if ((sweep = search_sweep_make()) == NULL) return 1;
    for (is_fts = 0; is_fts < 2; is_fts++) measure(arguments[1]);
    search_sweep_free(sweep);
    return 0;
}
