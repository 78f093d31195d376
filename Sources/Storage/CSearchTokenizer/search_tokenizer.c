#include "search_tokenizer.h"

#include "search_fit.h"
#include "search_forms.h"
#include "search_piece.h"

#include <search_words.h>
#include <sqlite3.h>
#include <stddef.h>
#include <string.h>
#include <time.h>

// What `search_words_cut` makes of a text, for FTS5.

/// Of one table of one connection.
typedef struct {
    /// Those of the text that was cut last, for the next column: each behind its length.
    char *stems;
    int used, room;
} Tokenizer;

typedef int (*Token)(void *, int, const char *, int, int, int);

typedef struct {
    Tokenizer *tokenizer;
    void *context;
    Token token;
} Taker;

static int keep_stem(Tokenizer *tokenizer, const char *stem, int bytes) {
    if (tokenizer->room - tokenizer->used <= bytes) {
        int room = 2 * tokenizer->room + 256;
        char *stems = sqlite3_realloc(tokenizer->stems, room);
        if (stems == NULL) return SQLITE_NOMEM;
        tokenizer->stems = stems;
        tokenizer->room = room;
    }
    tokenizer->stems[tokenizer->used] = (char)bytes;
    memcpy(tokenizer->stems + tokenizer->used + 1, stem, (size_t)bytes);
    tokenizer->used += bytes + 1;
    return SQLITE_OK;
}

static int write_token(void *context, int flags, const char *token, int bytes, int start, int end) {
    const Taker *taker = context;
    if (token[0] == SEARCH_STEM) return keep_stem(taker->tokenizer, token + 1, bytes - 1);
    return taker->token(taker->context, flags, token, bytes, start, end);
}

static int write_stems(const Tokenizer *tokenizer, void *context, Token token) {
    int code = SQLITE_OK;
    for (int at = 0, bytes; at < tokenizer->used && code == SQLITE_OK; at += bytes + 1) {
        bytes = tokenizer->stems[at];
        code = token(context, 0, tokenizer->stems + at + 1, bytes, 0, 1);
    }
    return code;
}

static int tokenize(Fts5Tokenizer *any, void *context, int flags, const char *text, int bytes, Token token) {
    Tokenizer *tokenizer = (Tokenizer *)any;
    int code = SQLITE_OK;
    if (flags & FTS5_TOKENIZE_DOCUMENT) {
        if (bytes == 1 && text[0] == SEARCH_STEM) return write_stems(tokenizer, context, token);
        tokenizer->used = 0;
        Taker taker = {tokenizer, context, token};
        code = search_words_cut(text, bytes, search_words_document, &taker, write_token);
    } else {
        int isQuery = (flags & FTS5_TOKENIZE_QUERY) && bytes > 0;
        if (isQuery && text[0] == SEARCH_TOKEN) return token(context, 0, text + 1, bytes - 1, 1, bytes);
        int isOption = isQuery && text[0] == SEARCH_OPTION;
        code = search_words_cut(text, bytes, isOption ? search_words_option : search_words_exact, context, token);
    }
    // Whoever takes the tokens has enough.
    return code == SQLITE_DONE ? SQLITE_OK : code;
}

static void destroy(Fts5Tokenizer *any) {
    Tokenizer *tokenizer = (Tokenizer *)any;
    if (tokenizer != NULL) sqlite3_free(tokenizer->stems);
    sqlite3_free(tokenizer);
}

static int create(void *context, const char **arguments, int count, Fts5Tokenizer **out) {
    (void)context, (void)arguments, (void)count;
    Tokenizer *tokenizer = sqlite3_malloc(sizeof *tokenizer);
    if (tokenizer == NULL) return SQLITE_NOMEM;
    *tokenizer = (Tokenizer){0};
    *out = (Fts5Tokenizer *)tokenizer;
    return SQLITE_OK;
}

int search_tokenizer_register(void *connection) {
    sqlite3_stmt *statement = NULL;
    fts5_api *api = NULL;
    int code = sqlite3_prepare_v2(connection, "SELECT fts5(?1)", -1, &statement, NULL);
    if (code != SQLITE_OK) return code;
    code = sqlite3_bind_pointer(statement, 1, &api, "fts5_api_ptr", NULL);
    if (code == SQLITE_OK) sqlite3_step(statement);
    int end = sqlite3_finalize(statement);
    if (code != SQLITE_OK) return code;
    if (end != SQLITE_OK) return end;
    if (api == NULL || api->iVersion < 2) return SQLITE_ERROR;
    fts5_tokenizer tokenizer = {create, destroy, tokenize};
    // Older files name one of the others. SQLite opens a table before it drops it.
    static const char *const names[] = {SEARCH_TOKENIZER, "words_v3", "words_v2", "cjk61_v1"};
    for (size_t name = 0; name < sizeof names / sizeof names[0] && code == SQLITE_OK; name++)
        code = api->xCreateTokenizer(api, names[name], NULL, &tokenizer, NULL);
    if (code != SQLITE_OK) return code;
    search_asked *asked = sqlite3_malloc(sizeof *asked);
    if (asked == NULL) return SQLITE_NOMEM;
    *asked = (search_asked){0};
    // Frees it where it fails.
    code = search_forms_register(connection, asked);
    if (code == SQLITE_OK) code = search_piece_register(api, asked);
    return code == SQLITE_OK ? search_fit_register(api, asked) : code;
}

static int is_late(void *context) {
    const long long *deadline = context;
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000000LL + now.tv_nsec >= *deadline;
}

void search_deadline_set(void *connection, const long long *deadline) {
    // Some thousand steps of the virtual machine are some ten microseconds.
    sqlite3_progress_handler(connection, deadline == NULL ? 0 : 4096, deadline == NULL ? NULL : is_late, (void *)deadline);
}
