/* The word wrapper of all screens and texts. A row ends at a blank, but not between a number and
 * its unit. Only blanks are dropped, and a word that fits into a row is never split. Widths are in
 * screen columns. Wrapping a text takes linear time. */
#ifndef BASE_WRAP_H
#define BASE_WRAP_H

#include "base/buf.h"
#include "base/span.h"

/* The treatment of a word that is wider than a whole row. */
enum wrap_long_word {
	WRAP_OVERFLOW, /* it stays whole, so that an address or a path can be copied */
	WRAP_SPLIT,    /* it continues in the next row, because a pane would hide the rest */
};

/* Returns the first row of *text, and advances *text to the next row. The row has at least one
 * character, unless the text has only blanks. */
struct span wrap_next(const char **text, int columns, enum wrap_long_word long_word);
/* Appends the label, and the text from column `indent` on. Splits no word. Returns the number of
 * rows. */
size_t wrap_add(struct buf *out, const char *label, int indent, const char *text, int columns);

/* For layouts that try something else if nothing fits: these return the bytes of the whole words,
 * or the whole clauses with their punctuation, that fit into `columns`. 0: there are none. */
size_t wrap_words(const char *text, int columns);
size_t wrap_clauses(const char *text, int columns);
/* Returns the bytes before the first remark in parentheses, or those of the whole text. */
size_t wrap_before_remark(const char *text);
/* False if the text would be cut after its first word, or within "3 of 4 keys". */
bool wrap_shortens_legibly(const char *text, int columns);

#endif
