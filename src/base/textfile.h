/* Decodes text files that people have edited: byte-order marks, UTF-16, Windows and classic Mac
 * line endings. */
#ifndef BASE_TEXTFILE_H
#define BASE_TEXTFILE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

#define TEXTFILE_REPLACEMENT "\xef\xbf\xbd" /* U+FFFD */
/* The reason for rejecting a NUL, whose usual cause is UTF-16 without a byte-order mark. */
#define TEXTFILE_HAS_NUL                                                                           \
	"contains a NUL byte: save it as UTF-8, or as UTF-16 with a byte-order mark"

/* Returns iconv's name for the UTF-16 whose byte-order mark starts the data, or NULL. */
const char *textfile_utf16_name(const char *data, size_t len);
/* Appends the data as UTF-8. Returns false if it is invalid in that encoding. */
bool textfile_convert(const char *encoding, const char *data, size_t len, struct buf *out);

/* Decodes the contents of a text file into the empty `out`. Removes a byte-order mark, converts
 * UTF-16 that has one to UTF-8, and converts each line ending to one newline. All other bytes are
 * unchanged, because passwords and paths need not be valid text. `out` grows only once, before the
 * text is copied. Returns false with the reason in err if the UTF-16 is invalid. */
bool textfile_decode(const char *data, size_t len, struct buf *out, struct buf *err);
/* The same for a file without passwords or paths. Also rejects a NUL, and turns the no-break spaces
 * of editors and web pages into ordinary ones. */
bool textfile_decode_words(const char *data, size_t len, struct buf *out, struct buf *err);

/* Appends the text with U+FFFD for each byte that is not UTF-8. Returns true if there was none. */
bool textfile_add_utf8(const char *text, struct buf *out);

/* Returns the length in bytes of the white space character at s, including Unicode spaces; 0 for
 * any other character. */
size_t textfile_space_len(const char *s, size_t len);
/* Replaces each Unicode space with an ordinary one. Returns the new length. */
size_t textfile_plain_spaces(char *text);

#endif
