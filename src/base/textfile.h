/* Decodes text files that people have edited: byte-order marks, UTF-16, Windows and classic Mac
 * line endings. */
#ifndef BASE_TEXTFILE_H
#define BASE_TEXTFILE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

/* Decodes the contents of a text file, and appends them to `out`. Removes a byte-order mark,
 * converts UTF-16 to UTF-8, and converts each line ending to one newline. All other bytes are
 * unchanged, because passwords and paths need not be valid text. `out` grows only once, before the
 * text is copied. Returns false with the reason in err if the UTF-16 is invalid. */
bool textfile_decode(const char *data, size_t len, struct buf *out, struct buf *err);

/* Converts text to UTF-8 for display. Text that is not UTF-8 already is read in the locale's
 * encoding. In a UTF-8 locale it is read as Windows-1252 (a superset of Latin-1), if that is
 * plausible. Returns false if the encoding cannot be guessed. */
bool textfile_to_utf8(const char *text, struct buf *out);

/* Returns the length in bytes of the white space character at s, including Unicode spaces; 0 for
 * any other character. */
size_t textfile_space_len(const char *s, size_t len);

#endif
