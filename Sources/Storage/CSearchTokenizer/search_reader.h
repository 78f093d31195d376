#ifndef SEARCH_READER_H
#define SEARCH_READER_H

// Reads the postings of a term or a prefix from all levels, the newest first.

#include "search_block.h"

/// The block of a level that was read last. The forms of a word are mostly in the same one.
typedef struct {
    int is_empty;
    /// 0 if none is loaded.
    long long block;
    Buffer data;
    /// No earlier block has a posting at or after this key.
    Key start;
    /// The offset of the list that was found last.
    int resume;
} Level;

typedef struct {
    Blocks blocks;
    Level levels[level_count];
} Reader;

void search_reader_close(Reader *reader);

typedef struct {
    int *all;
    int count, room;
} Positions;

/// The rest of a term's current list in one level.
typedef struct {
    Buffer copy;
    List list;
    int may_continue;
} Cursor;

typedef struct {
    long long id;
    int position;
} Match;

typedef struct {
    Byte term[term_max];
    int bytes, is_prefix;
    /// The message that it is at: INT64_MAX before the first seek, and -1 after the last message.
    long long id;
    Cursor cursors[level_count];
    /// A prefix can have any number of terms, so it reads a window: all matches above `floor`, sorted.
    Match *window;
    int window_count, window_room, window_next, window_size;
    long long floor;
} Stream;

/// `bytes` is at most `term_max`.
void search_stream_open(Stream *stream, const Byte *term, int bytes, int is_prefix);
void search_stream_close(Stream *stream);
/// Moves on to the greatest id up to this one. It never moves back.
int search_stream_seek(Stream *stream, Reader *reader, long long id);
/// The positions in the message that it is at, in rising order.
int search_stream_positions(const Stream *stream, Positions *positions);

#endif
