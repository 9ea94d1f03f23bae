/* Decodes text files that people have edited: byte-order marks, UTF-16, Windows and classic Mac line endings. */
#ifndef BASE_TEXTFILE_H
#define BASE_TEXTFILE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

/* Appends the text to `out`. Removes a byte-order mark, converts UTF-16 to UTF-8, and converts each line ending to one newline.
 * All other bytes are kept, because passwords and paths need not be valid text. `out` grows only once, before the text is
 * copied. False with the reason in err if the UTF-16 is invalid. */
bool textfile_decode(const char *data, size_t len, struct buf *out, struct buf *err);

/* Converts text to UTF-8 for display. Other text is read in the locale's code page if the locale is not UTF-8, and otherwise as
 * Windows-1252 (a superset of Latin-1) if that is plausible. False if the encoding cannot be guessed. */
bool textfile_to_utf8(const char *text, struct buf *out);

/* Returns the length in bytes of the white space character at s, including Unicode spaces; 0 for any other character. */
size_t textfile_space_len(const char *s, size_t len);

#endif
