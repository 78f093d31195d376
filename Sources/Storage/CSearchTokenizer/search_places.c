#include "search_places.h"

#include "search_tokenizer.h"

#include <search_words.h>
#include <stdlib.h>

// The second column says which stem of a text fits, not where its word stands: that is found by cutting the text again.

typedef struct {
    search_place *next, *end;
    int word, stem;
} Stems;

static int find_stem(void *context, int flags, const char *token, int bytes, int start, int end) {
    (void)bytes, (void)start, (void)end;
    Stems *stems = context;
    if (!(flags & search_words_beside)) stems->word++;
    if (token[0] != SEARCH_STEM) return 0;
    for (; stems->next < stems->end && stems->next->word == stems->stem; stems->next++) stems->next->word = stems->word;
    stems->stem++;
    return stems->next == stems->end;
}

static int compare(const void *left, const void *right) {
    const search_place *a = left, *b = right;
    return a->word != b->word ? a->word - b->word : a->wanted - b->wanted;
}

void search_places_sort(search_places *places) {
    if (places->count > 1) qsort(places->all, (size_t)places->count, sizeof *places->all, compare);
}

int search_places_find(
    const Fts5ExtensionApi *api, Fts5Context *row, const char *roles, const char *text, int bytes, search_places *places
) {
    short wanted[search_phrases_max];
    char exact[search_phrases_max];
    const search_asked *asked = api->xUserData(row);
    int phrases = 0, last = -1, instances = 0, stems = -1;
    for (int role = 0; roles != NULL && roles[role] != 0 && role < asked->count; role++) {
        last += roles[role] == 'w';
        for (int form = 0; form < asked->forms[role] && phrases < search_phrases_max; form++) {
            wanted[phrases] = (short)last;
            exact[phrases++] = roles[role] == 'e';
        }
    }
    places->count = 0;
    places->all = places->few;
    int code = api->xInstCount(row, &instances);
    if (code == SQLITE_OK && instances > search_places_few) {
        places->all = sqlite3_malloc64((sqlite3_uint64)instances * sizeof *places->all);
        if (places->all == NULL) code = SQLITE_NOMEM;
    }
    for (int instance = 0; code == SQLITE_OK && instance < instances; instance++) {
        int phrase = 0, column = 0, word = 0;
        code = api->xInst(row, instance, &phrase, &column, &word);
        // Those without a role are not wanted, and stand nowhere in what is found.
        if (code != SQLITE_OK || phrase < 0 || phrase >= phrases || wanted[phrase] < 0) continue;
        if (column > 0 && stems < 0) stems = places->count;
        places->all[places->count++] =
            (search_place){word, api->xPhraseSize(row, phrase), wanted[phrase], exact[phrase]};
    }
    if (code != SQLITE_OK) {
        search_places_free(places);
        return code;
    }
    if (stems < 0) return SQLITE_OK;
    Stems found = {places->all + stems, places->all + places->count, -1, 0};
    search_words_cut(text, bytes, search_words_document, &found, find_stem);
    search_places_sort(places);
    return SQLITE_OK;
}

void search_places_free(search_places *places) {
    if (places->all != places->few) sqlite3_free(places->all);
    places->all = places->few;
    places->count = 0;
}
