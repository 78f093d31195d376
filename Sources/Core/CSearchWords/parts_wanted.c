#include "search_parts.h"

#include "letters.h"
#include "punctuation.h"

#include <string.h>

// The terms that find what was typed as a part of a word.

enum {
    /// Without its plural ending, a shorter word is the end of too many others.
    stem_letters_min = 4,
    /// Without a star, fewer digits end too many numbers.
    end_digits_min = 4,
    /// Words of a query that are also looked for as one.
    joined_max = 4,
    /// Of a query that is also looked for in percent escapes.
    escaped_max = 64,
};

typedef struct {
    const char *text;
    void *context;
    search_words_take take;
    int code;
    /// Of the next token.
    int flags;
    int number, count;
    int has_syllables;
} Wanted;

static void give(Wanted *wanted, enum part_space space, const char *text, int bytes, int is_prefix) {
    if (wanted->code != 0) return;
    char term[part_bytes_max + 1];
    if (space != space_words) {
        bytes = part_term(space, text, bytes, term);
        text = term;
    }
    int flags = wanted->flags | (is_prefix ? search_parts_prefix : 0) | (space == space_endings ? search_parts_ending : 0);
    wanted->code = wanted->take(wanted->context, flags, text, bytes, 0, 0);
    wanted->flags = search_words_beside;
}

static int ends(const char *text, int bytes, const char *ending) {
    int length = (int)strlen(ending);
    return bytes >= length && memcmp(text + bytes - length, ending, (size_t)length) == 0;
}

static int is_among(const char *text, int bytes, const char *words) {
    for (int length; *words != 0; words += length + 1) {
        length = (int)strcspn(words, " ");
        if (length == bytes && memcmp(words, text, (size_t)bytes) == 0) return 1;
    }
    return 0;
}

/// Whether `ae`, `oe` or `ue` ends at `end`.
static int ends_as_umlaut(const char *text, int end) {
    return ends(text, end, "ae") || ends(text, end, "oe") || ends(text, end, "ue");
}

// MARK: Last parts

/// Whether a word mostly ends others by chance or by grammar: `Ben` is no part of *schreiben*, nor `ring` of *monitoring*.
static int is_mere_ending(const char *text, int bytes) {
    static const char pairs[] = "al an ce ed el en er es ge ic le ly ne on re ry se te ty ";
    static const char others[] =
        "able ace ada ade ado age ain ally and ant are ary ass ast ate bar con das eat ein end ent eric ess est eur ful hat heit "
        "his ice ich ida ide ido ill ind ing isch ise ish ism ist its ive keit less lich ment mente ness ort ous out own que the "
        "ung use ";
    if (bytes == 3 && is_among(text + 1, 2, pairs)) return 1;
    return (bytes == 4 && (ends(text, bytes, "ing") || ends(text, bytes, "ion"))) || is_among(text, bytes, others);
}

/// The length of a word without its plural ending. It is `bytes` if the word has none.
static int singular_bytes(const char *text, int bytes, int has_umlaut) {
    int stem = bytes;
    if (ends(text, bytes, "en") || ends(text, bytes, "es") || (has_umlaut && ends(text, bytes, "er"))) stem -= 2;
    else if (has_umlaut && ends(text, bytes, "ern")) stem -= 3;
    else if (ends(text, bytes, "e") && (has_umlaut || bytes > 5)) stem -= 1;
    return letters_count(text, stem) < stem_letters_min ? bytes : stem;
}

/// Gives the shorter forms that a plural may have: `maschinen` is `maschine` or `maschin`.
static void give_singulars(Wanted *wanted, enum part_space space, const char *text, int bytes, int has_umlaut) {
    int is_ending = space == space_endings, stem = singular_bytes(text, bytes, has_umlaut);
    if (stem < bytes) give(wanted, space, text, stem, is_ending);
    int has_letter = (ends(text, bytes, "s") && !ends(text, bytes, "ss")) || ends(text, bytes, "en")
        || ends(text, bytes, "ern") || ends(text, bytes, "eln");
    if (has_letter && letters_count(text, bytes - 1) >= stem_letters_min) give(wanted, space, text, bytes - 1, is_ending);
}

/// The endings that inflect a word, each with a space after it.
static const char *inflections(const char *text, int bytes) {
    char last = text[bytes - 1];
    if (last < 'a' || last > 'z') return "";
    if (last == 'e' || ends(text, bytes, "er") || ends(text, bytes, "el")) return "n s ";
    if (strchr("aiouy", last) != NULL || ends(text, bytes, "en")) return "s ";
    if (last == 's') return ends(text, bytes, "nis") || ends(text, bytes, "bus") ? "se sen " : "e en es er ";
    return bytes == part_letters_min ? "s e en " : "s e en es er ";
}

/// `text` has room for an ending.
static void give_inflected(Wanted *wanted, char *text, int bytes) {
    int length;
    for (const char *ending = inflections(text, bytes); *ending != 0; ending += length + 1) {
        length = (int)strcspn(ending, " ");
        memcpy(text + bytes, ending, (size_t)length);
        give(wanted, space_endings, text, bytes + length, 1);
    }
}

static void give_number_end(Wanted *wanted, const char *text, int bytes) {
    if (wanted->number > 0 || bytes < (wanted->text[0] == '*' ? part_letters_min : end_digits_min)) return;
    for (int at = 0; at < bytes; at++)
        if (text[at] < '0' || text[at] > '9') return;
    give(wanted, space_endings, text, bytes, 1);
}

// MARK: Portuguese plurals

/// The endings of a singular and its plural. The stems in the index do not join them.
static const char *const plurals[][2] = {
    {"ao", "oes"}, {"ao", "aes"}, {"al", "ais"}, {"el", "eis"}, {"ol", "ois"}, {"ul", "uis"}, {"il", "is"},
    {"il", "eis"}, {"em", "ens"}, {"im", "ins"}, {"om", "ons"}, {"um", "uns"}, {"z", "zes"},
};

/// Short words mostly pair by chance, as `Tom` and *tons* or `mail` and *mais* do.
static int may_have_plural(const char *singular, int bytes, int stem) {
    if (stem < 2) return is_among(singular, bytes, "bem bom cao fim pao som ");
    return !ends(singular, bytes, "ail") && !is_among(singular, bytes, "basil shao ");
}

static void give_portuguese(Wanted *wanted, const Letters *word) {
    for (size_t rule = 0; rule < sizeof plurals / sizeof *plurals; rule++) {
        for (int is_plural = 0; is_plural < 2; is_plural++) {
            const char *typed = plurals[rule][is_plural], *other = plurals[rule][!is_plural];
            if (!ends(word->text, word->bytes, typed)) continue;
            char text[spelled_max];
            int stem = word->bytes - (int)strlen(typed), bytes = stem + (int)strlen(other);
            memcpy(text, word->text, (size_t)stem);
            memcpy(text + stem, other, strlen(other));
            if (!may_have_plural(is_plural ? text : word->text, is_plural ? bytes : word->bytes, stem)) continue;
            // Like a last part, it must not rank as the word that was typed.
            wanted->flags |= search_parts_ending;
            give(wanted, space_words, text, bytes, 0);
        }
    }
}

// MARK: One word

/// Gives one spelling of a word wherever it can stand. Only the first word can end another one, and only the last can go on.
static void give_spelling(Wanted *wanted, const Letters *word, int is_spelled) {
    char text[spelled_max];
    int bytes = letters_copy(word, 0, word->bytes, is_spelled, text), letters = letters_count(word->text, word->bytes);
    int is_alone = wanted->count == 1, has_umlaut = letters_have(word, 0, word->bytes, shape_umlaut), may_be_spelled = 0;
    int is_prefix = wanted->number == wanted->count - 1 && letters >= (is_alone ? part_letters_min : 2);
    for (int end = 2; end <= bytes; end++) may_be_spelled |= ends_as_umlaut(text, end);
    give(wanted, space_words, text, bytes, is_prefix);
    give(wanted, space_inner, text, bytes, is_prefix);
    // `blue` does not mean *Blüte*.
    if (may_be_spelled) give(wanted, space_spelled, text, bytes, is_prefix && !ends_as_umlaut(text, bytes));
    if (letters < part_letters_min || letters_have(word, 0, word->bytes, shape_digit)) return;
    if (is_alone) {
        give_singulars(wanted, space_inner, text, bytes, has_umlaut);
        if (is_spelled) give_singulars(wanted, space_words, text, bytes, has_umlaut);
        if (may_be_spelled) give_singulars(wanted, space_spelled, text, bytes, has_umlaut);
    }
    if (wanted->number > 0 || (wanted->text[0] != '*' && is_mere_ending(text, bytes))) return;
    if (is_alone) give_singulars(wanted, space_endings, text, bytes, has_umlaut);
    // `Verträge` finds *Mietvertrag*, but `Tür` is no part of *Natur*.
    if (has_umlaut && !is_spelled) return;
    give(wanted, space_endings, text, bytes, 1);
    if (is_alone) give_inflected(wanted, text, bytes);
}

static int take_word(void *context, int flags, const char *token, int bytes, int start, int end) {
    (void)flags;
    Wanted *wanted = context;
    Letters word;
    letters_read(wanted->text, start, end, &word);
    wanted->flags = 0;
    if (word.bytes == bytes && memcmp(word.text, token, (size_t)bytes) == 0) {
        give_spelling(wanted, &word, 0);
        if (letters_have(&word, 0, word.bytes, shape_umlaut)) give_spelling(wanted, &word, 1);
        give_number_end(wanted, word.text, word.bytes);
        give_portuguese(wanted, &word);
    } else {
        give(wanted, space_words, token, bytes, wanted->number == wanted->count - 1 && word.bytes > 1);
        wanted->has_syllables |= word.bytes == 0;
    }
    wanted->number++;
    return wanted->code;
}

// MARK: Other readings

/// `order_service` is also `OrderService`, and `e-mail` is `email`. But `2.3` is not `23`.
static void give_joined(Wanted *wanted, int bytes) {
    Letters word;
    letters_read(wanted->text, 0, bytes, &word);
    if (letters_count(word.text, word.bytes) <= part_letters_min || word.shapes[0] == shape_digit) return;
    wanted->flags = search_parts_anew;
    give(wanted, space_words, word.text, word.bytes, 1);
    give(wanted, space_inner, word.text, word.bytes, 1);
}

static int take_escaped(void *context, int flags, const char *token, int bytes, int start, int end) {
    (void)flags, (void)start, (void)end;
    Wanted *wanted = context;
    wanted->flags = wanted->number++ == 0 ? search_parts_anew : 0;
    give(wanted, space_words, token, bytes, wanted->number == wanted->count);
    return wanted->code;
}

/// Syllables are found as a phrase, which decoded ones cannot form. So the query is escaped instead.
static void give_escaped(Wanted *wanted, int bytes) {
    char text[3 * escaped_max];
    int length = 0;
    for (int at = 0; at < bytes; at++) {
        unsigned char byte = (unsigned char)wanted->text[at];
        if (byte < 0x80) {
            text[length++] = (char)byte;
            continue;
        }
        text[length++] = '%';
        text[length++] = "0123456789abcdef"[byte >> 4];
        text[length++] = "0123456789abcdef"[byte & 15];
    }
    wanted->number = 0;
    wanted->count = search_words_count(text, length, length);
    search_words_cut(text, length, search_words_exact, wanted, take_escaped);
}

int search_parts_wanted(const char *text, int bytes, void *context, search_words_take take) {
    Wanted wanted = {.text = text, .context = context, .take = take, .count = search_words_count(text, bytes, bytes)};
    search_words_cut(text, bytes, search_words_exact, &wanted, take_word);
    if (wanted.has_syllables) {
        if (bytes <= escaped_max) give_escaped(&wanted, bytes);
    } else if (wanted.count > 1 && wanted.count <= joined_max) {
        give_joined(&wanted, bytes);
    }
    return wanted.code != 0 ? wanted.code : punctuation_readings(text, bytes, context, take);
}
