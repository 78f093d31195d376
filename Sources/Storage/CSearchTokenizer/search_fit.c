#include "search_fit.h"

#include <search_words.h>
#include <stddef.h>

// How well a text fits, from nothing but itself and what is looked for.
//
//     of each wanted word    times / (times + 0.3 + words / 32); an eighth of it where the text has other forms only
//     fit                    their mean; with several words 4/5 of it, and 1/5 the share of neighbours that stand side by side
//
// in millionths and whole numbers, so that every node says the same. Neither how many messages there are nor in how many
// of them a word stands is asked: that would tell of messages that the reader may not see.

enum { one = 1000000, words_max = 64, times_max = 64, length_max = 4096 };

typedef struct {
    /// In any form, and as it was asked for.
    long long times, exact;
    int has_exact, last, end, is_neighbour;
} Wanted;

static long long share(long long times, int length) {
    if (times > times_max) times = times_max;
    return times * 320 * one / (times * 320 + 96 + 10 * length);
}

long long search_fit(const search_places *places, const char *roles, int length) {
    if (length > length_max) length = length_max;
    Wanted words[words_max];
    int wanted = 0;
    for (const char *role = roles; role != NULL && *role != 0; role++) {
        if (*role == 'w' && wanted == words_max) break;
        if (*role == 'w') words[wanted++] = (Wanted){.last = -1, .end = -1};
        else if (*role == 'e') words[wanted - 1].has_exact = 1;
    }
    for (int number = 0; number < places->count; number++) {
        const search_place *place = &places->all[number];
        if (place->wanted >= words_max) continue;
        Wanted *word = &words[place->wanted];
        if (place->is_exact) {
            word->exact++;
            continue;
        }
        // A word may fit by itself and by its stem.
        if (word->last == place->word) continue;
        word->last = place->word;
        word->times++;
        word->end = place->word + place->words;
        if (place->wanted > 0 && words[place->wanted - 1].end == place->word) word->is_neighbour = 1;
    }
    long long sum = 0, pairs = 0;
    for (int number = 0; number < wanted; number++) {
        const Wanted *word = &words[number];
        if (!word->has_exact) sum += share(word->times, length);
        else sum += word->exact > 0 ? share(word->exact, length) : share(word->times, length) / 8;
        pairs += word->is_neighbour;
    }
    long long mean = wanted == 0 ? 0 : sum / wanted;
    return wanted < 2 ? mean : (4 * mean + pairs * one / (wanted - 1)) / 5;
}

static void fit(
    const Fts5ExtensionApi *api, Fts5Context *row, sqlite3_context *result, int count, sqlite3_value **values
) {
    const char *roles = count > 0 ? (const char *)sqlite3_value_text(values[0]) : NULL;
    const char *text = count > 1 ? (const char *)sqlite3_value_text(values[1]) : NULL;
    int bytes = text == NULL ? 0 : sqlite3_value_bytes(values[1]);
    search_places places;
    int code = search_places_find(api, row, roles, text, bytes, &places);
    if (code != SQLITE_OK) {
        sqlite3_result_error_code(result, code);
        return;
    }
    int length = text == NULL ? 0 : search_words_count(text, bytes, length_max);
    sqlite3_result_int64(result, search_fit(&places, roles, length));
    search_places_free(&places);
}

int search_fit_register(fts5_api *api, search_asked *asked) {
    return api->xCreateFunction(api, "search_fit", asked, fit, NULL);
}
