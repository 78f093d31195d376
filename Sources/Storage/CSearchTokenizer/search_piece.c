#include "search_piece.h"

#include <limits.h>
#include <search_words.h>
#include <stddef.h>
#include <stdint.h>

// The index has no texts, so that SQLite's own functions have nothing to show.

enum { words_shown = 32, places_max = 64 };

typedef struct {
    const search_places *places;
    int number;
    /// The next place to be marked: its first word and its last one.
    int first, last;
    /// What is shown.
    int from, to;
    int word;
    const char *text;
    /// The text up to here was written, or is left out.
    int written;
    sqlite3_str *out;
} Piece;

/// Goes on to the next place. Those that share a word are one.
static void next_place(Piece *piece) {
    piece->first = piece->last = INT_MAX;
    for (; piece->number < piece->places->count; piece->number++) {
        const search_place *place = &piece->places->all[piece->number];
        int word = place->word, last = word + place->words - 1;
        if (piece->first == INT_MAX) {
            piece->first = word;
            piece->last = last;
        } else if (word > piece->last) {
            return;
        } else if (last > piece->last) {
            piece->last = last;
        }
    }
}

static void write_to(Piece *piece, int end, const char *mark) {
    sqlite3_str_append(piece->out, piece->text + piece->written, end - piece->written);
    sqlite3_str_appendall(piece->out, mark);
    piece->written = end;
}

static int show_word(void *context, int flags, const char *token, int bytes, int start, int end) {
    (void)flags, (void)token, (void)bytes;
    Piece *piece = context;
    int word = piece->word++;
    if (word < piece->from) return 0;
    if (word == piece->from && word > 0) piece->written = start;
    if (word == piece->first) write_to(piece, start, "\1");
    int isLast = word == piece->to, isMarked = word >= piece->first;
    if (word == piece->last || (isLast && isMarked)) {
        write_to(piece, end, "\2");
        next_place(piece);
    }
    if (!isLast) return 0;
    write_to(piece, end, "…");
    return SQLITE_DONE;
}

typedef struct {
    const search_places *places;
    const char *text;
    int noted, word, sentence;
    /// The first word of the sentence that each place of a text stands in.
    int sentences[places_max];
} Sentences;

/// After a full stop or a colon with a space behind it.
static int begins_sentence(const char *text, int start) {
    int at = start;
    while (at > 0 && (text[at - 1] == ' ' || text[at - 1] == '\t' || text[at - 1] == '\n' || text[at - 1] == '\r')) at--;
    return at < start && at > 0 && (text[at - 1] == '.' || text[at - 1] == ':');
}

static int note_sentence(void *context, int flags, const char *token, int bytes, int start, int end) {
    (void)flags, (void)token, (void)bytes, (void)end;
    Sentences *found = context;
    const search_places *places = found->places;
    if (found->word > 0 && begins_sentence(found->text, start)) found->sentence = found->word;
    while (found->noted < places->count && places->all[found->noted].word <= found->word) {
        found->sentences[found->noted++] = found->sentence;
    }
    found->word++;
    return 0;
}

/// How much of what was looked for stands in the piece that begins with this word: each word of it counts once, and its
/// repetitions next to nothing.
static int score(const search_places *places, int from, int *middle) {
    uint64_t seen[search_phrases_max / 64] = {0};
    int sum = 0, first = -1, end = 0;
    for (int number = 0; number < places->count; number++) {
        const search_place *place = &places->all[number];
        if (place->word < from || place->word >= from + words_shown) continue;
        uint64_t bit = (uint64_t)1 << (place->wanted % 64);
        sum += seen[place->wanted / 64] & bit ? 1 : 1000;
        seen[place->wanted / 64] |= bit;
        if (first < 0) first = place->word;
        end = place->word + place->words;
    }
    *middle = first - (words_shown - (end - first)) / 2;
    return sum;
}

/// The first word of the piece that has most of what was looked for: with it in the middle, or from the beginning of its
/// sentence where that shows as much.
static int best_start(const search_places *places, const char *text, int bytes, int words) {
    Sentences found = {.places = places, .text = text};
    search_words_cut(text, bytes, search_words_exact, &found, note_sentence);
    int best = 0, most = 0;
    for (int number = 0; number < places->count; number++) {
        int middle = 0, unused = 0, word = places->all[number].word, sentence = found.sentences[number];
        int sum = score(places, word, &middle);
        if (sum > most) {
            most = sum;
            best = middle + words_shown > words ? words - words_shown : middle;
            if (best < 0) best = 0;
        }
        if (sentence == word) continue;
        sum = score(places, sentence, &unused) + (sentence == 0 ? 120 : 100);
        if (sum > most) {
            most = sum;
            best = sentence;
        }
    }
    return best;
}

int search_piece(const search_places *places, const char *text, int bytes, char **shown) {
    Piece piece = {.places = places, .to = INT_MAX, .text = text};
    // To choose the best piece each place is held against each other one. Where there are many the first is as good: what
    // shows it cuts the text there.
    int words = places->count > places_max ? 0 : search_words_count(text, bytes, INT_MAX);
    if (words > words_shown) {
        piece.from = best_start(places, text, bytes, words);
        if (piece.from + words_shown < words) piece.to = piece.from + words_shown - 1;
    }
    piece.out = sqlite3_str_new(NULL);
    if (piece.from > 0) sqlite3_str_appendall(piece.out, "…");
    do next_place(&piece);
    while (piece.first < piece.from);
    if (search_words_cut(text, bytes, search_words_exact, &piece, show_word) == 0) write_to(&piece, bytes, "");
    int code = sqlite3_str_errcode(piece.out);
    *shown = sqlite3_str_finish(piece.out);
    return code;
}

static void show(
    const Fts5ExtensionApi *api, Fts5Context *row, sqlite3_context *result, int count, sqlite3_value **values
) {
    const char *roles = count > 0 ? (const char *)sqlite3_value_text(values[0]) : NULL;
    const char *text = count > 1 ? (const char *)sqlite3_value_text(values[1]) : NULL;
    if (text == NULL) return;
    int bytes = sqlite3_value_bytes(values[1]);
    search_places places;
    char *shown = NULL;
    int code = search_places_find(api, row, roles, text, bytes, &places);
    if (code == SQLITE_OK) code = search_piece(&places, text, bytes, &shown);
    search_places_free(&places);
    if (code != SQLITE_OK) sqlite3_free(shown), sqlite3_result_error_code(result, code);
    else sqlite3_result_text(result, shown == NULL ? "" : shown, -1, shown == NULL ? SQLITE_STATIC : sqlite3_free);
}

int search_piece_register(fts5_api *api, search_asked *asked) {
    return api->xCreateFunction(api, "search_piece", asked, show, NULL);
}
