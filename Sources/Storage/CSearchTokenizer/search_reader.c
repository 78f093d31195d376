#include "search_reader.h"

#include <stdlib.h>

enum { window_min = 1024, window_max = 1 << 18 };

void search_reader_close(Reader *reader) {
    for (int level = 0; level < level_count; level++) sqlite3_free(reader->levels[level].data.all);
}

// MARK: One level

/// Whether a list begins at `at`, with a posting that is not after `wanted`.
static int begins_by(const Byte *at, const Byte *end, const Posting *wanted) {
    List list;
    return list_open(&list, at, end) == SQLITE_ROW && list_step(&list) == SQLITE_ROW
        && posting_compare(&list.posting, wanted) <= 0;
}

static int find_in_block(Level *level, const Posting *wanted, List *list) {
    const Byte *start = level->data.all, *end = start + level->data.bytes, *at = start + level->resume;
    if (!begins_by(at, end, wanted)) at = start;
    int code;
    for (; (code = list_open(list, at, end)) == SQLITE_ROW; at = list->end) {
        int order = term_compare(&list->posting, wanted);
        if (order < 0 || (order == 0 && (wanted->id < 0 || begins_by(list->end, end, wanted)))) continue;
        do code = list_step(list);
        while (code == SQLITE_ROW && order == 0 && list->posting.id > wanted->id);
        if (code == SQLITE_DONE) continue;
        level->resume = (int)(at - start);
        break;
    }
    return code;
}

static int load(const Reader *reader, Level *level, long long block, const Key *start) {
    level->start = *start;
    if (level->block == block) return SQLITE_OK;
    level->resume = 0;
    int code = search_block_read(&reader->blocks, block, &level->data);
    level->block = code == SQLITE_OK ? block : 0;
    return code;
}

/// Finds the level's first posting at or after `wanted`, which may have a later term. The list is valid until the next call.
///
/// - Returns: SQLITE_ROW, SQLITE_DONE if there is none, or an error.
static int find(Reader *reader, int number, const Posting *wanted, List *list) {
    Level *level = &reader->levels[number];
    if (level->is_empty) return SQLITE_DONE;
    int code;
    if (level->block != 0) {
        Posting start = search_key_posting(&level->start);
        if (posting_compare(wanted, &start) >= 0 && (code = find_in_block(level, wanted, list)) != SQLITE_DONE) return code;
    }
    Key key, found;
    long long block = 0;
    search_key_make(&key, number, wanted);
    int before = search_key_find(reader->blocks.key_at, &key, &found, &block);
    if (before == SQLITE_ROW) {
        if ((code = load(reader, level, block, &found)) != SQLITE_OK) return code;
        if ((code = find_in_block(level, wanted, list)) != SQLITE_DONE) return code;
    } else if (before != SQLITE_DONE) {
        return before;
    }
    code = search_key_find(reader->blocks.key_after, &key, &found, &block);
    level->is_empty = before == SQLITE_DONE && code == SQLITE_DONE;
    if (code != SQLITE_ROW) return code;
    if ((code = load(reader, level, block, &key)) != SQLITE_OK) return code;
    code = find_in_block(level, wanted, list);
    return code == SQLITE_DONE ? SQLITE_CORRUPT : code;
}

/// Whether its term may have a further list, in this block or the next.
static int may_continue(const Level *level, const List *list) {
    List next;
    return list_open(&next, list->end, level->data.all + level->data.bytes) != SQLITE_ROW
        || term_compare(&next.posting, &list->posting) == 0;
}

/// Reads a posting's next position. `at` begins at its positions, which `list_step` has checked, and ends as NULL.
static int next_position(const Posting *posting, const Byte **at, int previous) {
    uint64_t value;
    *at = varint_read(*at, posting->positions + posting->positions_bytes, &value);
    if (!(value & 1)) *at = NULL;
    return (int)(((uint64_t)previous + (value >> 1)) & 0x3FFFFFFF);
}

// MARK: A term

static int seek_cursor(Stream *stream, Reader *reader, int level, long long id) {
    Cursor *cursor = &stream->cursors[level];
    List *list = &cursor->list;
    int code = SQLITE_ROW;
    while (list->posting.id > id && (code = list_step(list)) == SQLITE_ROW) {}
    if (code != SQLITE_DONE) return code == SQLITE_ROW ? SQLITE_OK : code;
    Posting wanted = {.term = stream->term, .term_bytes = stream->bytes, .id = id};
    if (cursor->may_continue) code = find(reader, level, &wanted, list);
    if (code != SQLITE_ROW || term_compare(&list->posting, &wanted) != 0) {
        list->posting.id = -1;
        return code == SQLITE_ROW || code == SQLITE_DONE ? SQLITE_OK : code;
    }
    // Copied, because another term may replace the level's block.
    cursor->may_continue = may_continue(&reader->levels[level], list);
    long bytes = list->end - list->posting.positions;
    if ((code = search_reserve(&cursor->copy.all, &cursor->copy.room, bytes, 1)) != SQLITE_OK) return code;
    list->posting.positions = memcpy(cursor->copy.all, list->posting.positions, (size_t)bytes);
    list->next = cursor->copy.all + list->posting.positions_bytes;
    list->end = cursor->copy.all + bytes;
    return SQLITE_OK;
}

static int seek_term(Stream *stream, Reader *reader, long long id) {
    stream->id = -1;
    for (int level = 0; level < level_count; level++) {
        int code = seek_cursor(stream, reader, level, id);
        if (code != SQLITE_OK) return code;
        long long found = stream->cursors[level].list.posting.id;
        if (found > stream->id) stream->id = found;
    }
    return SQLITE_OK;
}

// MARK: A prefix

static int newest_first(const void *left, const void *right) {
    const Match *a = left, *b = right;
    return a->id != b->id ? (a->id < b->id) - (a->id > b->id) : a->position - b->position;
}

static void sort_window(Stream *stream) {
    if (stream->window_count > 1) qsort(stream->window, (size_t)stream->window_count, sizeof(Match), newest_first);
}

/// Keeps the newest matches, and all of those in the same message as the last.
static void shrink_window(Stream *stream) {
    sort_window(stream);
    int count = stream->window_size;
    while (count < stream->window_count && stream->window[count].id == stream->window[count - 1].id) count++;
    if (count < stream->window_count) stream->floor = stream->window[count].id;
    stream->window_count = stream->window_size = count;
}

static int add_to_window(Stream *stream, const Posting *posting) {
    int position = 0;
    for (const Byte *at = posting->positions; at != NULL;) {
        position = next_position(posting, &at, position);
        int code = search_reserve(&stream->window, &stream->window_room, stream->window_count + 1, sizeof(Match));
        if (code != SQLITE_OK) return code;
        stream->window[stream->window_count++] = (Match){posting->id, position};
    }
    if (stream->window_count >= 2 * stream->window_size) shrink_window(stream);
    return SQLITE_OK;
}

static int fill_from_level(Stream *stream, Reader *reader, int level, long long id) {
    Byte term[term_max];
    Posting wanted = {.term = memcpy(term, stream->term, (size_t)stream->bytes), .term_bytes = stream->bytes, .id = id};
    List list;
    int code;
    while ((code = find(reader, level, &wanted, &list)) == SQLITE_ROW) {
        const Posting *posting = &list.posting;
        if (posting->term_bytes < stream->bytes || memcmp(posting->term, stream->term, (size_t)stream->bytes) != 0) break;
        memcpy(term, posting->term, (size_t)posting->term_bytes);
        wanted.term_bytes = posting->term_bytes;
        wanted.id = -1;
        if (term[wanted.term_bytes - 1] == stem_suffix) continue;
        for (; code == SQLITE_ROW && posting->id > stream->floor; code = list_step(&list))
            if (posting->id <= id && (code = add_to_window(stream, posting)) != SQLITE_OK) return code;
        if (code != SQLITE_ROW && code != SQLITE_DONE) return code;
        if (code == SQLITE_DONE && may_continue(&reader->levels[level], &list))
            wanted.id = posting->id <= id ? posting->id - 1 : id;
    }
    return code == SQLITE_ROW || code == SQLITE_DONE ? SQLITE_OK : code;
}

static int seek_prefix(Stream *stream, Reader *reader, long long id) {
    while (stream->window_next < stream->window_count && stream->window[stream->window_next].id > id) stream->window_next++;
    if (stream->window_next == stream->window_count && stream->floor >= 0) {
        // Each window costs a pass over all the terms, so windows grow.
        stream->window_size = stream->window_size < window_min ? window_min : 4 * stream->window_size;
        if (stream->window_size > window_max) stream->window_size = window_max;
        stream->window_count = stream->window_next = 0;
        stream->floor = -1;
        for (int level = 0; level < level_count; level++) {
            int code = fill_from_level(stream, reader, level, id);
            if (code != SQLITE_OK) return code;
        }
        sort_window(stream);
    }
    stream->id = stream->window_next < stream->window_count ? stream->window[stream->window_next].id : -1;
    return SQLITE_OK;
}

// MARK: Either

void search_stream_open(Stream *stream, const Byte *term, int bytes, int is_prefix) {
    *stream = (Stream){.bytes = bytes, .is_prefix = is_prefix, .id = INT64_MAX, .floor = INT64_MAX};
    memcpy(stream->term, term, (size_t)bytes);
    for (int level = 0; level < level_count; level++)
        stream->cursors[level] = (Cursor){.list.posting.id = INT64_MAX, .may_continue = 1};
}

void search_stream_close(Stream *stream) {
    for (int level = 0; level < level_count; level++) sqlite3_free(stream->cursors[level].copy.all);
    sqlite3_free(stream->window);
}

int search_stream_seek(Stream *stream, Reader *reader, long long id) {
    if (stream->id <= id) return SQLITE_OK;
    return stream->is_prefix ? seek_prefix(stream, reader, id) : seek_term(stream, reader, id);
}

static int add_position(Positions *positions, int position) {
    int code = search_reserve(&positions->all, &positions->room, positions->count + 1, sizeof(int));
    if (code == SQLITE_OK) positions->all[positions->count++] = position;
    return code;
}

int search_stream_positions(const Stream *stream, Positions *positions) {
    int code = SQLITE_OK;
    positions->count = 0;
    for (int at = stream->window_next; at < stream->window_count && code == SQLITE_OK; at++) {
        const Match *match = &stream->window[at];
        if (match->id != stream->id) break;
        // A word can have two terms with the prefix.
        if (at == stream->window_next || match->position != match[-1].position) code = add_position(positions, match->position);
    }
    for (int level = 0; level < level_count && !stream->is_prefix; level++) {
        const Posting *posting = &stream->cursors[level].list.posting;
        if (posting->id != stream->id) continue;
        int position = 0;
        for (const Byte *at = posting->positions; at != NULL && code == SQLITE_OK;)
            code = add_position(positions, position = next_position(posting, &at, position));
        break;
    }
    return code;
}
