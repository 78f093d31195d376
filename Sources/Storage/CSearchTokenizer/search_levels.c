#include "search_levels.h"

#include <stdlib.h>

// Changes the blocks of the index. A posting is in exactly one level, so a removal needs no tombstone.

/// The blocks that a level may have. The last level has no limit.
static const int level_blocks[level_count - 1] = {8, 48, 256, 1536, 12288};

struct search_sweep {
    /// The key after which each level spills next. Empty at the level's start.
    Key keys[level_count];
};

search_sweep *search_sweep_make(void) { return calloc(1, sizeof(search_sweep)); }

void search_sweep_free(search_sweep *sweep) { free(sweep); }

enum {
    /// Blocks that are rewritten together, at most.
    group_max = 16,
    /// A block that is too full or too empty shares its postings with up to so many neighbours.
    neighbours_max = 3,
    /// Leaves room for the term that is repeated at the start of a block.
    block_fill = block_bytes - 32,
};

enum { key_at, key_after, block_read, key_put, key_delete, block_add, block_put, block_delete, key_count, statement_count };

typedef struct {
    Posting *all;
    int count, room;
} Postings;

/// Neighbouring blocks in memory. The postings point into their data.
typedef struct {
    int count;
    long long ids[group_max];
    Key keys[group_max];
    Buffer data[group_max];
    Postings postings;
} Group;

typedef struct {
    sqlite3 *db;
    sqlite3_stmt *statements[statement_count];
    Blocks blocks;
    Group changed, spilled;
    Buffer encoded;
    int removed;
} Writer;

static int writer_open(sqlite3 *db, Writer **out) {
    const char *const sql[statement_count] = {
        search_sql_key_at,
        search_sql_key_after,
        search_sql_block,
        "INSERT INTO search_key (key, block) VALUES (?1, ?2)",
        "DELETE FROM search_key WHERE key = ?1 AND block = ?2",
        "INSERT INTO search_block (data) VALUES (?1)",
        "UPDATE search_block SET data = ?1 WHERE id = ?2",
        "DELETE FROM search_block WHERE id = ?2",
        "SELECT count(*) FROM search_key WHERE key > ?1 AND key < ?2",
    };
    Writer *writer = *out = sqlite3_malloc(sizeof *writer);
    if (writer == NULL) return SQLITE_NOMEM;
    memset(writer, 0, sizeof *writer);
    writer->db = db;
    int code = SQLITE_OK;
    for (int number = 0; number < statement_count && code == SQLITE_OK; number++)
        code = sqlite3_prepare_v2(db, sql[number], -1, &writer->statements[number], NULL);
    writer->blocks = (Blocks){writer->statements[key_at], writer->statements[key_after], writer->statements[block_read]};
    return code;
}

static void group_free(Group *group) {
    for (int number = 0; number < group_max; number++) sqlite3_free(group->data[number].all);
    sqlite3_free(group->postings.all);
}

static void writer_close(Writer *writer) {
    if (writer == NULL) return;
    for (int number = 0; number < statement_count; number++) sqlite3_finalize(writer->statements[number]);
    group_free(&writer->changed);
    group_free(&writer->spilled);
    sqlite3_free(writer->encoded.all);
    sqlite3_free(writer);
}

/// Runs a statement whose first parameter is a blob and whose second, if any, is a block's id.
static int run(const Writer *writer, int number, const Byte *blob, int bytes, long long block) {
    sqlite3_stmt *statement = writer->statements[number];
    int code = sqlite3_bind_blob(statement, 1, blob, bytes, SQLITE_STATIC);
    if (code == SQLITE_OK && number != block_add) code = sqlite3_bind_int64(statement, 2, block);
    if (code != SQLITE_OK) return code;
    sqlite3_step(statement);
    return sqlite3_reset(statement);
}

static inline int append(Postings *postings, const Posting *posting) {
    if (postings->count == postings->room) {
        int code = search_reserve(&postings->all, &postings->room, postings->count + 1, sizeof *posting);
        if (code != SQLITE_OK) return code;
    }
    postings->all[postings->count++] = *posting;
    return SQLITE_OK;
}

/// Sorted postings that are still to be added or removed.
typedef struct {
    const Posting *next, *end;
    int is_removal;
} Changes;

/// Adds a block to the group. Its postings are merged with the changes that sort before them, or among them.
static int load(Writer *writer, Group *group, const Key *key, long long block, Changes *changes) {
    Buffer *data = &group->data[group->count];
    group->ids[group->count] = block;
    group->keys[group->count++] = *key;
    int code = search_block_read(&writer->blocks, block, data);
    if (code != SQLITE_OK) return code;
    List list = {.end = data->all};
    while ((code = list_open(&list, list.end, data->all + data->bytes)) == SQLITE_ROW) {
        // Most lists have no change, which one comparison shows.
        int is_touched = changes->next < changes->end && term_compare(changes->next, &list.posting) <= 0;
        for (int is_first = 1; (code = list_step(&list)) == SQLITE_ROW; is_first = 0) {
            const Postings *known = &group->postings;
            if (is_first && known->count > 0 && posting_compare(&known->all[known->count - 1], &list.posting) >= 0)
                return SQLITE_CORRUPT;
            int order = 1;
            for (; is_touched && changes->next < changes->end; changes->next++) {
                if ((order = posting_compare(changes->next, &list.posting)) >= 0) break;
                if (!changes->is_removal && (code = append(&group->postings, changes->next)) != SQLITE_OK) return code;
            }
            if (order == 0) {
                // An insertion of what is there already means that the index and its entries disagree.
                if (!changes->is_removal) return SQLITE_NOTFOUND;
                changes->next++;
                writer->removed++;
            } else if ((code = append(&group->postings, &list.posting)) != SQLITE_OK) {
                return code;
            }
        }
        if (code != SQLITE_DONE) return code;
    }
    return code == SQLITE_DONE ? SQLITE_OK : code;
}

/// Takes the changes that sort before the key, or all that are left if it is NULL.
static int take_before(Group *group, const Key *key, Changes *changes) {
    Posting bound = key == NULL ? (Posting){0} : search_key_posting(key);
    int code = SQLITE_OK;
    for (; changes->next < changes->end && code == SQLITE_OK; changes->next++) {
        if (key != NULL && posting_compare(changes->next, &bound) >= 0) break;
        if (!changes->is_removal) code = append(&group->postings, changes->next);
    }
    return code;
}

static long long bytes_of(const Posting *postings, int from, int count) {
    long long bytes = 0;
    for (int at = from; at < count; at++) bytes += posting_bytes(postings + at, at == 0 ? NULL : postings + at - 1);
    return bytes;
}

static long long blocks_for(long long bytes) { return (bytes + block_fill - 1) / block_fill; }

static int is_same_key(const Key *a, const Key *b) {
    return a->bytes == b->bytes && memcmp(a->all, b->all, (size_t)a->bytes) == 0;
}

/// Deletes the group's blocks from the one with this number on.
static int delete_blocks(const Writer *writer, const Group *group, int first) {
    int code = SQLITE_OK;
    for (int number = first; number < group->count && code == SQLITE_OK; number++)
        code = run(writer, block_delete, NULL, 0, group->ids[number]);
    return code;
}

static int delete_keys(const Writer *writer, const Group *group, int first) {
    int code = SQLITE_OK;
    for (int number = first; number < group->count && code == SQLITE_OK; number++)
        code = run(writer, key_delete, group->keys[number].all, group->keys[number].bytes, group->ids[number]);
    return code;
}

/// Replaces the group's blocks with evenly filled ones that hold its postings, which take `left` bytes.
static int store(Writer *writer, int level, const Group *group, long long left) {
    const Posting *next = group->postings.all;
    int count = group->postings.count, number = 0;
    Key key;
    if (count > 0) search_key_make(&key, level, next);
    int keeps_key = count > 0 && group->count > 0 && is_same_key(&key, &group->keys[0]);
    int code = delete_keys(writer, group, keeps_key);
    for (; count > 0 && code == SQLITE_OK; number++) {
        int taken = 1, bytes = posting_bytes(next, NULL);
        if (number > 0) left += bytes - posting_bytes(next, next - 1);
        if (left <= block_bytes) {
            taken = count;
            bytes = (int)left;
        }
        for (long long share = left / blocks_for(left); taken < count && bytes < share; taken++) {
            int more = posting_bytes(next + taken, next + taken - 1);
            if (bytes + more > block_bytes) break;
            bytes += more;
        }
        // One posting can be larger than a block.
        int padded = bytes > block_bytes ? bytes : block_bytes;
        if ((code = search_reserve(&writer->encoded.all, &writer->encoded.room, padded, 1)) != SQLITE_OK) break;
        search_block_write(writer->encoded.all, next, taken);
        memset(writer->encoded.all + bytes, 0, (size_t)(padded - bytes));
        int is_new = number >= group->count;
        code = run(writer, is_new ? block_add : block_put, writer->encoded.all, padded, is_new ? 0 : group->ids[number]);
        if (code == SQLITE_OK && (number > 0 || !keeps_key)) {
            search_key_make(&key, level, next);
            long long block = is_new ? sqlite3_last_insert_rowid(writer->db) : group->ids[number];
            code = run(writer, key_put, key.all, key.bytes, block);
        }
        next += taken;
        count -= taken;
        left -= bytes;
    }
    return code == SQLITE_OK ? delete_blocks(writer, group, number) : code;
}

/// Applies the next changes to the block that they belong in, and to as many neighbours as keep blocks two thirds full.
static int change_group(Writer *writer, int level, Changes *changes) {
    Group *group = &writer->changed;
    group->count = group->postings.count = 0;
    Key key;
    long long block = 0, bytes = 0;
    int removed = writer->removed;
    search_key_make(&key, level, changes->next);
    int found = search_key_find(writer->blocks.key_at, &key, &key, &block);
    if (found == SQLITE_DONE) found = search_key_find(writer->blocks.key_after, &key, &key, &block);
    do {
        int code = SQLITE_OK, known = group->postings.count;
        if (found == SQLITE_ROW) {
            if ((code = load(writer, group, &key, block, changes)) != SQLITE_OK) return code;
            found = search_key_find(writer->blocks.key_after, &key, &key, &block);
        }
        if (found != SQLITE_ROW && found != SQLITE_DONE) return found;
        if ((code = take_before(group, found == SQLITE_ROW ? &key : NULL, changes)) != SQLITE_OK) return code;
        if (changes->is_removal && writer->removed == removed) return SQLITE_OK;
        bytes += bytes_of(group->postings.all, known, group->postings.count);
    } while (found == SQLITE_ROW && group->count <= neighbours_max && 3 * bytes < 2 * blocks_for(bytes) * block_fill);
    return store(writer, level, group, bytes);
}

static int change(Writer *writer, int level, const Posting *postings, int count, int is_removal) {
    Changes changes = {postings, postings + count, is_removal};
    int code = SQLITE_OK;
    while (changes.next < changes.end && code == SQLITE_OK) {
        const Posting *first = changes.next;
        code = change_group(writer, level, &changes);
        if (code == SQLITE_OK && changes.next == first) code = SQLITE_CORRUPT;
    }
    return code;
}

static int count_blocks(const Writer *writer, int level, int *count) {
    sqlite3_stmt *statement = writer->statements[key_count];
    const Byte bounds[] = {(Byte)level, (Byte)(level + 1)};
    int code = sqlite3_bind_blob(statement, 1, bounds, 1, SQLITE_TRANSIENT);
    if (code == SQLITE_OK) code = sqlite3_bind_blob(statement, 2, bounds + 1, 1, SQLITE_TRANSIENT);
    if (code != SQLITE_OK) return code;
    *count = sqlite3_step(statement) == SQLITE_ROW ? sqlite3_column_int(statement, 0) : 0;
    return sqlite3_reset(statement);
}

/// Moves so many blocks to the next level. The sweep goes round, so it takes those that have gathered the longest.
static int spill(Writer *writer, int level, int count, search_sweep *sweep) {
    Group *group = &writer->spilled;
    Key key = sweep->keys[level];
    if (key.bytes == 0) key.bytes = 1;
    key.all[0] = (Byte)level;
    while (count > 0) {
        int code = SQLITE_OK, found = SQLITE_ROW, is_start = key.bytes == 1;
        group->count = group->postings.count = 0;
        while (group->count < group_max && group->count < count && code == SQLITE_OK) {
            long long block = 0;
            if ((found = search_key_find(writer->blocks.key_after, &key, &key, &block)) != SQLITE_ROW) break;
            code = load(writer, group, &key, block, &(Changes){0});
        }
        if (found != SQLITE_ROW && found != SQLITE_DONE) return found;
        if (is_start && group->count == 0) return SQLITE_CORRUPT;
        // Deleted first, so that the next level reuses their pages.
        if (code == SQLITE_OK) code = delete_keys(writer, group, 0);
        if (code == SQLITE_OK) code = delete_blocks(writer, group, 0);
        if (code == SQLITE_OK && group->postings.count > 0)
            code = change(writer, level + 1, group->postings.all, group->postings.count, 0);
        if (code != SQLITE_OK) return code;
        count -= group->count;
        if (found == SQLITE_DONE) key.bytes = 1;
    }
    sweep->keys[level] = key;
    return SQLITE_OK;
}

int search_levels_insert(sqlite3 *db, const Posting *postings, int count, search_sweep *sweep) {
    Writer *writer;
    int code = writer_open(db, &writer), level = 0;
    long long blocks = blocks_for(bytes_of(postings, 0, count));
    while (level < level_count - 1 && 2 * blocks > level_blocks[level]) level++;
    if (code == SQLITE_OK) code = change(writer, level, postings, count, 0);
    for (; level < level_count - 1 && code == SQLITE_OK; level++) {
        int present = 0, limit = level_blocks[level];
        code = count_blocks(writer, level, &present);
        if (code != SQLITE_OK || present <= limit) break;
        // A little more than the excess, so that the next level is not counted at every write.
        code = spill(writer, level, present - limit + (limit / 8 < group_max ? limit / 8 : group_max), sweep);
    }
    writer_close(writer);
    return code;
}

int search_levels_remove(sqlite3 *db, const Posting *postings, int count) {
    Writer *writer;
    int code = writer_open(db, &writer);
    for (int level = 0; level < level_count && code == SQLITE_OK && writer->removed < count; level++)
        code = change(writer, level, postings, count, 1);
    if (code == SQLITE_OK && writer->removed < count) code = SQLITE_NOTFOUND;
    writer_close(writer);
    return code;
}
