#include "punctuation.h"

#include "letters.h"
#include "search_parts.h"

#include <string.h>

enum {
    words_max = 6,
    /// A word of this length is also looked for as two. Each way to split it costs a lookup in every shard.
    split_letters_min = 4,
    split_letters_max = 12,
    /// A word with more runs of letters and digits is a key or a hash.
    runs_max = 3,
    group_digits = 3,
    digits_max = 15,
    /// Fewer digits with a dash are a range or a score.
    dashed_digits_min = 7,
};

typedef struct {
    Letters letters;
    int start, end;
} Typed;

typedef struct {
    const char *text;
    Typed words[words_max];
    int count;
    int has_currency;
    void *context;
    search_words_take take;
    int code;
} Query;

static void give(Query *query, int flags, const char *text, int bytes) {
    // Like a last part, none of these may rank as the word that was typed.
    if (query->code == 0) query->code = query->take(query->context, flags | search_parts_ending, text, bytes, 0, 0);
}

static int is_number(const Letters *word) { return !letters_have(word, 0, word->bytes, shape_small | shape_capital); }

/// `#4711` is also `4711`, and `v3.15` is `3.15`.
static void give_unsigned(Query *query) {
    const Letters *first = &query->words[0].letters;
    int is_version = first->bytes > 1 && first->text[0] == 'v' && !letters_have(first, 1, first->bytes, shape_small | shape_capital);
    int has_sign = is_version;
    for (int number = 0; number < query->count; number++) has_sign |= query->text[query->words[number].start] == '#';
    if (!has_sign) return;
    give(query, search_parts_anew, first->text + is_version, first->bytes - is_version);
    for (int number = 1; number < query->count; number++)
        give(query, 0, query->words[number].letters.text, query->words[number].letters.bytes);
}

// MARK: Words

/// Whether a letter mostly stands alone as a word or after an apostrophe: `along` is not *a long*, nor `stop` *it's top*.
static int is_particle(char letter) { return strchr("adilmosy", letter) != NULL; }

/// `wifi` is also `Wi-Fi`, and `email` is `e-mails`.
static void give_halves(Query *query, const Letters *word) {
    int letters = letters_count(word->text, word->bytes);
    if (letters < split_letters_min || letters > split_letters_max) return;
    char text[word_max + 1];
    memcpy(text, word->text, (size_t)word->bytes);
    text[word->bytes] = 's';
    for (int at = 1; at < word->bytes; at++) {
        int rest = word->bytes - at, is_plural = text[word->bytes - 1] == 's';
        if (word->shapes[at] == 0 || (at == 1 && is_particle(text[0])) || (rest == 1 && is_particle(text[at]))) continue;
        give(query, search_parts_anew, text, at);
        give(query, 0, text + at, rest);
        if (rest - is_plural >= 2) give(query, search_words_beside, text + at, is_plural ? rest - 1 : rest + 1);
    }
}

static int run_end(const Letters *word, int from) {
    int end = from + 1;
    while (end < word->bytes && (word->shapes[end] == shape_digit) == (word->shapes[from] == shape_digit)) end++;
    return end;
}

/// `OPS1234` is also `OPS-1234`, and `python3.11` is `Python 3.11`.
static void give_runs(Query *query) {
    int cuts = 0, flags = search_parts_anew;
    for (const Typed *word = query->words; word < query->words + query->count; word++)
        for (int at = 0; (at = run_end(&word->letters, at)) < word->letters.bytes;) cuts++;
    if (cuts == 0 || cuts >= runs_max) return;
    for (const Typed *word = query->words; word < query->words + query->count; word++) {
        for (int at = 0, end; at < word->letters.bytes; at = end, flags = 0) {
            end = run_end(&word->letters, at);
            give(query, flags, word->letters.text + at, end - at);
        }
    }
}

// MARK: Amounts

/// The comma, period or apostrophe between a word and the one before it, or 0.
static char separator_before(const Query *query, int number) {
    int start = query->words[number - 1].end, bytes = query->words[number].start - start;
    if (bytes == 3 && memcmp(query->text + start, "’", 3) == 0) return '\'';
    return bytes == 1 && strchr(",.'", query->text[start]) != NULL ? query->text[start] : 0;
}

/// A spreadsheet shows two decimals, but stores no zeros at their end. `$5.00` keeps them, or it would find every 5.
static void give_fraction(Query *query, const Letters *fraction, int digits) {
    if (fraction == NULL) return;
    int has_zero = fraction->bytes == 2 && fraction->text[1] == '0';
    if (has_zero && fraction->text[0] == '0' && digits >= group_digits) return;
    give(query, 0, fraction->text, fraction->bytes);
    // Without a currency or groups, `2024.10` is rather a version.
    if (has_zero && fraction->text[0] != '0' && (query->has_currency || query->count > 2))
        give(query, search_words_beside, fraction->text, 1);
}

/// `12500` is also `12,500`, and `$2,500.00` is `2500`. But `2.3` is not `23`, and `3.10` is not `3.1`.
static void give_amount(Query *query) {
    const Letters *first = &query->words[0].letters;
    if (first->text[0] == '0' || first->bytes > digits_max) return;
    char digits[digits_max + words_max * group_digits];
    int length = letters_copy(first, 0, first->bytes, 0, digits), groups = 1;
    while (first->bytes <= group_digits && groups < query->count && query->words[groups].letters.bytes == group_digits
           && separator_before(query, groups) == separator_before(query, 1))
        length += letters_copy(&query->words[groups++].letters, 0, group_digits, 0, digits + length);
    const Letters *fraction = groups < query->count ? &query->words[groups].letters : NULL;
    int is_address = fraction != NULL && groups > 1 && separator_before(query, groups) == separator_before(query, 1);
    if (query->count > groups + 1 || is_address || (length <= group_digits && !query->has_currency)) return;
    if (query->count > 1 || query->has_currency) {
        give(query, search_parts_anew, digits, length);
        give_fraction(query, fraction, length);
    }
    if (length <= group_digits) return;
    for (int at = 0, bytes = (length - 1) % group_digits + 1; at < length; at += bytes, bytes = group_digits)
        give(query, at == 0 ? search_parts_anew : 0, digits + at, bytes);
    give_fraction(query, fraction, length);
    if (fraction != NULL && fraction->bytes == 1) give(query, search_words_beside, (char[]){fraction->text[0], '0'}, 2);
}

/// `555-123-4567` is also `5551234567`, and `20260105` is `2026-01-05`. Digits alone are cut only in these two ways.
static void give_dashed(Query *query) {
    char digits[words_max * word_max];
    int length = 0;
    for (const Typed *word = query->words; word < query->words + query->count; word++) {
        if (!is_number(&word->letters) || (length > 0 && query->text[word->start - 1] != '-')) return;
        length += letters_copy(&word->letters, 0, word->letters.bytes, 0, digits + length);
    }
    if (query->count > 1 && length >= dashed_digits_min && length <= digits_max) give(query, search_parts_anew, digits, length);
    if (query->count > 1 || (length != 8 && length != 10)) return;
    int first = length == 8 ? 4 : 3, two = 6;
    give(query, search_parts_anew, digits, first);
    give(query, 0, digits + first, two - first);
    give(query, 0, digits + two, length - two);
}

// MARK: Queries

static int is_currency(const char *token, int bytes) {
    // The signs from ¢ to ¥, and Unicode's block of currency symbols.
    const unsigned char *sign = (const unsigned char *)token;
    if (bytes >= 2 && sign[0] == 0xC2) return sign[1] >= 0xA2 && sign[1] <= 0xA5;
    return bytes >= 3 && sign[0] == 0xE2 ? sign[1] == 0x82 && sign[2] >= 0xA0 : sign[0] == '$';
}

/// - Returns: 1 if the query has too many words, or one without letters.
static int note_word(void *context, int flags, const char *token, int bytes, int start, int end) {
    (void)flags;
    Query *query = context;
    if (is_currency(token, bytes)) return 0;
    if (query->count == words_max) return 1;
    Typed *word = &query->words[query->count++];
    word->start = start;
    word->end = end;
    letters_read(query->text, start, end, &word->letters);
    // The signs of `C++` and `+1` belong to the word.
    return word->letters.bytes != bytes - (token[0] == '#');
}

int punctuation_readings(const char *text, int bytes, void *context, search_words_take take) {
    Query query = {.text = text, .context = context, .take = take};
    if (search_words_cut(text, bytes, search_words_exact, &query, note_word) != 0 || query.count == 0) return 0;
    for (int at = 0; at < bytes; at++) query.has_currency |= is_currency(text + at, bytes - at);
    const Letters *first = &query.words[0].letters;
    int is_amount = text[query.words[0].start] != '#';
    for (int number = 0; number < query.count; number++)
        is_amount &= is_number(&query.words[number].letters) && (number == 0 || separator_before(&query, number) != 0);
    if (is_amount) {
        give_amount(&query);
    } else if (query.count == 1 && !letters_have(first, 0, first->bytes, shape_digit)) {
        give_halves(&query, first);
    } else {
        give_unsigned(&query);
        give_runs(&query);
    }
    give_dashed(&query);
    return query.code;
}
