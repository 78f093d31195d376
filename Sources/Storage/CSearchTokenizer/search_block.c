#include "search_block.h"

#include <limits.h>

const char *const search_sql_key_at = "SELECT key, block FROM search_key WHERE key <= ? ORDER BY key DESC LIMIT 1";
const char *const search_sql_key_after = "SELECT key, block FROM search_key WHERE key > ? ORDER BY key LIMIT 1";
const char *const search_sql_block = "SELECT data FROM search_block WHERE id = ?";

int search_postings_create(void *connection) {
    return sqlite3_exec(
        connection,
        "CREATE TABLE search_key (key BLOB PRIMARY KEY, block INTEGER NOT NULL) WITHOUT ROWID;"
        "CREATE TABLE search_block (id INTEGER PRIMARY KEY, data BLOB NOT NULL)",
        NULL, NULL, NULL);
}

int search_reserve(void *items, int *room, long long count, size_t item_bytes) {
    if (count <= *room) return SQLITE_OK;
    if (count > INT_MAX / 2) return SQLITE_NOMEM;
    int more = (int)(count + count / 2 + 8);
    void *all;
    memcpy(&all, items, sizeof all);
    all = sqlite3_realloc64(all, (sqlite3_uint64)more * item_bytes);
    if (all == NULL) return SQLITE_NOMEM;
    memcpy(items, &all, sizeof all);
    *room = more;
    return SQLITE_OK;
}

void search_block_write(Byte *block, const Posting *postings, int count) {
    Byte *at = block;
    for (const Posting *posting = postings, *end = postings + count; posting < end;) {
        at = varint_write(at, (uint64_t)posting->term_bytes);
        memcpy(at, posting->term, (size_t)posting->term_bytes);
        Byte *length = at + posting->term_bytes;
        at = length + list_length_bytes;
        long long previous = SECOND_BASE;
        do {
            long long second = posting->id >> SEARCH_SECOND_SHIFT;
            int has_low_bits = (posting->id & LOW_BITS) != 0;
            at = varint_write(at, (uint64_t)((previous - second) << 1 | has_low_bits));
            if (has_low_bits) at = varint_write(at, low_bits_stored(posting->id));
            // Nearly always one byte.
            if (posting->positions_bytes == 1) *at = posting->positions[0];
            else memcpy(at, posting->positions, (size_t)posting->positions_bytes);
            at += posting->positions_bytes;
            previous = second;
            posting++;
        } while (posting < end && continues_list(posting, posting - 1));
        long bytes = at - length - list_length_bytes;
        for (int place = 0; place < list_length_bytes; place++) length[place] = (Byte)(bytes >> 8 * place);
    }
}

static Byte *write_hex(Byte *at, unsigned long long value) {
    for (; value != 0; value >>= 4) *at++ = (Byte)"0123456789abcdef"[value & 15];
    return at;
}

int search_filter_term(search_filter filter, Byte *term) {
    term[0] = filter_prefix;
    term[1] = (Byte)filter.kind;
    Byte *at = write_hex(term + 2, filter.low);
    *at++ = '.';
    return (int)(write_hex(at, filter.high) - term);
}

void search_key_make(Key *key, int level, const Posting *posting) {
    key->all[0] = (Byte)level;
    memcpy(key->all + 1, posting->term, (size_t)posting->term_bytes);
    Byte *at = key->all + 1 + posting->term_bytes;
    *at++ = 0;
    uint64_t rank = (uint64_t)INT64_MAX - (uint64_t)posting->id;
    for (int shift = 56; shift >= 0; shift -= 8) *at++ = (Byte)(rank >> shift);
    key->bytes = posting->term_bytes + key_overhead;
}

Posting search_key_posting(const Key *key) {
    uint64_t rank = 0;
    for (int at = key->bytes - 8; at < key->bytes; at++) rank = rank << 8 | key->all[at];
    return (Posting){
        .term = key->all + 1, .term_bytes = key->bytes - key_overhead, .id = (long long)((uint64_t)INT64_MAX - rank)};
}

int search_key_find(sqlite3_stmt *statement, const Key *key, Key *found, long long *block) {
    Byte level = key->all[0];
    int code = sqlite3_bind_blob(statement, 1, key->all, key->bytes, SQLITE_STATIC);
    if (code == SQLITE_OK) code = sqlite3_step(statement);
    if (code == SQLITE_ROW) {
        const Byte *bytes = sqlite3_column_blob(statement, 0);
        int count = sqlite3_column_bytes(statement, 0);
        if (bytes == NULL || count <= key_overhead || count > key_max) {
            code = SQLITE_CORRUPT;
        } else if (bytes[0] != level) {
            code = SQLITE_DONE;
        } else {
            memcpy(found->all, bytes, (size_t)count);
            found->bytes = count;
            *block = sqlite3_column_int64(statement, 1);
        }
    }
    sqlite3_reset(statement);
    sqlite3_clear_bindings(statement);
    return code;
}

int search_block_read(const Blocks *blocks, long long block, Buffer *data) {
    int code = sqlite3_bind_int64(blocks->block, 1, block);
    if (code == SQLITE_OK) code = sqlite3_step(blocks->block);
    if (code == SQLITE_DONE) code = SQLITE_CORRUPT;
    if (code == SQLITE_ROW) {
        const Byte *bytes = sqlite3_column_blob(blocks->block, 0);
        int count = sqlite3_column_bytes(blocks->block, 0);
        code = bytes == NULL ? SQLITE_CORRUPT : search_reserve(&data->all, &data->room, count, 1);
        if (code == SQLITE_OK) {
            memcpy(data->all, bytes, (size_t)count);
            data->bytes = count;
        }
    }
    sqlite3_reset(blocks->block);
    return code;
}
