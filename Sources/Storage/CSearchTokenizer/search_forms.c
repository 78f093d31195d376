#include "search_forms.h"

#include <search_words.h>
#include <sqlite3.h>
#include <string.h>

static int add_form(void *context, int flags, const char *token, int bytes, int start, int end) {
    (void)start, (void)end;
    search_forms *forms = context;
    forms->words += !(flags & search_words_beside);
    int is_stem = token[0] == SEARCH_STEM;
    token += is_stem;
    bytes -= is_stem;
    for (search_form *form = forms->all; form < forms->all + forms->count; form++) {
        if (form->bytes != bytes || memcmp(form->text, token, (size_t)bytes) != 0) continue;
        form->is_stem |= is_stem;
        return 0;
    }
    if (forms->count == search_forms_max || bytes > search_forms_bytes - forms->used) return 0;
    char *text = memcpy(forms->texts + forms->used, token, (size_t)bytes);
    forms->used += bytes;
    forms->all[forms->count++] = (search_form){text, bytes, is_stem};
    return 0;
}

int search_forms_find(const char *word, int bytes, search_forms *forms) {
    forms->count = forms->words = forms->used = 0;
    search_words_cut(word, bytes, search_words_forms, forms, add_form);
    return forms->words == 1;
}

// MARK: FTS5

typedef struct {
    char *text;
    int bytes, room, is_out_of_memory;
    /// Most expressions need no more.
    char few[256];
} Writer;

static void write(Writer *writer, const char *text, int bytes) {
    if (bytes > writer->room - writer->bytes) {
        int room = 2 * (writer->room + bytes);
        char *more = sqlite3_realloc(writer->text == writer->few ? NULL : writer->text, room);
        if (more == NULL) {
            writer->is_out_of_memory = 1;
            return;
        }
        if (writer->text == writer->few) memcpy(more, writer->few, (size_t)writer->bytes);
        writer->text = more;
        writer->room = room;
    }
    memcpy(writer->text + writer->bytes, text, (size_t)bytes);
    writer->bytes += bytes;
}

enum { in_texts_bytes = 5 };

static const char in_texts[] = "text:";

/// - Returns: how many phrases were written.
static int write_forms(Writer *writer, const char *word, int bytes) {
    search_forms forms;
    if (!search_forms_find(word, bytes, &forms)) return 0;
    const search_form *first = forms.all, *end = forms.all + forms.count;
    int count = forms.count;
    if (count > 1) write(writer, "(", 1);
    for (const search_form *term = first; term < end; term++) {
        if (term > first) write(writer, " OR ", 4);
        if (!term->is_stem) write(writer, in_texts, in_texts_bytes);
        static const char begin[] = {'"', SEARCH_TOKEN};
        write(writer, begin, sizeof begin);
        write(writer, term->text, term->bytes);
        write(writer, "\"", 1);
    }
    if (count > 1) write(writer, ")", 1);
    return count;
}

/// A quoted string: a phrase, or a word that stands for its other forms.
static int write_phrase(Writer *writer, const char *phrase, int bytes) {
    int is_word = phrase[1] == SEARCH_ANY_FORM && bytes > 3;
    int count = is_word ? write_forms(writer, phrase + 2, bytes - 3) : 0;
    if (count > 0) return count;
    write(writer, in_texts, in_texts_bytes);
    write(writer, phrase, bytes);
    return 1;
}

/// The end of a quoted string that begins at `at`: behind its last quote.
static const char *quoted_end(const char *at) {
    for (at++; *at != 0; at++) {
        if (*at != '"') continue;
        if (at[1] != '"') return at + 1;
        at++;
    }
    return at;
}

static void write_expression(Writer *writer, search_asked *asked, const char *at) {
    while (*at != 0) {
        const char *end = *at == '"' ? quoted_end(at) : at + strcspn(at, "\"");
        int bytes = (int)(end - at);
        if (*at != '"') {
            write(writer, at, bytes);
        } else {
            int count = write_phrase(writer, at, bytes);
            if (asked->count < search_phrases_max) asked->forms[asked->count++] = (unsigned char)count;
        }
        at = end;
    }
}

static void forms(sqlite3_context *result, int count, sqlite3_value **values) {
    (void)count;
    const char *expression = (const char *)sqlite3_value_text(values[0]);
    if (expression == NULL) return;
    search_asked *asked = sqlite3_user_data(result);
    asked->count = 0;
    Writer writer;
    writer.text = writer.few;
    writer.room = sizeof writer.few;
    writer.bytes = writer.is_out_of_memory = 0;
    write_expression(&writer, asked, expression);
    if (writer.is_out_of_memory) sqlite3_result_error_nomem(result);
    else sqlite3_result_text(result, writer.text, writer.bytes, SQLITE_TRANSIENT);
    if (writer.text != writer.few) sqlite3_free(writer.text);
}

int search_forms_register(void *connection, search_asked *asked) {
    return sqlite3_create_function_v2(
        connection, "search_forms", 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC, asked, forms, NULL, NULL, sqlite3_free);
}
