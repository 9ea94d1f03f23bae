/* Foreign text: the gate where it enters, and its width where it is drawn.
 *
 * text_clean is the only way a peer's bytes become a string of ours. Everything that a terminal
 * could act on is shown as an escape (\x1b, \u202e): C0, DEL, C1 (also UTF-8 encoded), bidi
 * controls, zero-width and line separators, and bytes that are not UTF-8. */
#ifndef BASE_TEXT_H
#define BASE_TEXT_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Cleans len bytes of src into dst (size bytes with the NUL, at least 1), cut at a character
 * boundary. Returns the bytes written without the NUL. Newlines and tabs become one space. */
size_t text_clean(char *dst, size_t size, const char *src, size_t len);

/* snprintf and vsnprintf of clean strings: a character that the end of dst or a precision ("%.8s")
 * cuts is left out whole. If dst is larger than an address, so is a word, and " ..." stands in its place:
 * part of an address would name another server. */
void text_format(char *dst, size_t size, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
void text_vformat(char *dst, size_t size, const char *fmt, va_list ap)
    __attribute__((format(printf, 3, 0)));
/* Formats behind the text that dst has already. */
void text_append(char *dst, size_t size, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/* Decodes one code point at *s and advances *s; 0 at the end; U+FFFD for a broken sequence
 * (advances one byte). */
uint32_t text_next(const char **s);
/* Writes the code point as UTF-8, without a NUL. Returns the bytes written, at most 4. */
size_t text_encode(char *out, uint32_t code);
/* True when a terminal would act on the code point or show nothing for it. */
bool text_is_control(uint32_t code);
/* Columns on the screen; controls count as one (they are drawn as '?'). */
int text_width(const char *s);
int text_char_width(uint32_t code);
/* Bytes of the longest prefix of s that takes at most `columns` columns. */
size_t text_fit(const char *s, int columns);
/* Likewise, but ending with a word. Only a word that is wider than `columns` by itself, such as an id, is cut. */
size_t text_fit_words(const char *s, int columns);
/* Likewise, but ending with a clause: "down 5 s" of "down 5 s: no reply"; 0: not even the first one fits. */
size_t text_clause(const char *s, int columns);
/* Copies s; if it is too wide, whole words and the mark. */
void text_cut(const char *s, int columns, const char *mark, char *out, size_t size);
/* What fits: all of it, else whole clauses, else whole words and the mark. */
void text_shorten(const char *s, int columns, const char *mark, char *out, size_t size);
/* True when needle is in s, ASCII case ignored; an empty needle is everywhere. */
bool text_contains(const char *s, const char *needle);
bool text_starts_with(const char *s, const char *prefix);
/* True when the len bytes at s are exactly `text`. */
static inline bool text_is(const char *s, size_t len, const char *text)
{
	return len == strlen(text) && memcmp(s, text, len) == 0;
}
/* Either may be NULL. */
bool text_equal(const char *a, const char *b);
/* True when both are set, and differ. */
bool text_conflicts(const char *a, const char *b);
/* Returns the start of the next line, or end. */
const char *text_next_line(const char *text, const char *end);

/* Changes a text's bytes in place, not how many they are. */
typedef void text_edit(void *owner, char *text, size_t len);

#endif
