#ifndef SEARCH_PARTS_H
#define SEARCH_PARTS_H

#include "search_words.h"

/// Finds a word by a part that someone remembers. A part's term begins with a control character, so it never equals a word:
///
///     2  inner part   the rest of a word from a change of case, or between letters and digits; a word behind percent escapes
///     3  ending       a word backwards, without its first three letters, so that a last part is a prefix
///     4  spelling     a word or an inner part with `ae`, `oe` and `ue` for its umlauts
///
/// No locks, no state. Any thread.
///
/// Erasure makes a text's terms again, so a change to what `search_parts_cut` gives needs a new `TermsVersion`.
/// `search_parts_wanted` may change freely.

/// Flags of a token, in addition to `search_words_beside`.
enum {
    /// It is the term of a part.
    search_parts_part = 2,
    /// Every term that begins with it is wanted.
    search_parts_prefix = 4,
    /// It begins another way to read the whole text.
    search_parts_anew = 8,
    /// It is not the word as typed, but for example the last part of a compound.
    search_parts_ending = 16,
};

/// Gives what `search_words_cut` gives, and beside each word the terms of its parts.
int search_parts_cut(const char *text, int bytes, enum search_words_use use, void *context, search_words_take take);

/// Gives the terms that find what was typed as a part of a text: one or more readings, each a phrase. Any of the tokens
/// that stand beside each other may match. Plurals and tenses of the whole word are left to `search_words_forms`.
int search_parts_wanted(const char *text, int bytes, void *context, search_words_take take);

/// Copies a text with `ae`, `oe` and `ue` for its umlauts. `out` has room for `bytes`.
///
/// - Returns: how many bytes were written.
int search_parts_spell(const char *text, int bytes, char *out);

#endif
