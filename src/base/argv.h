/* Splits a command line into arguments, for a program that is run without a shell. Quotes keep
 * spaces within an argument, and ~/ is the home directory. Other shell syntax is rejected, never passed on literally. */
#ifndef BASE_ARGV_H
#define BASE_ARGV_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

struct argv_list {
	char **argv; /* the arguments, NULL-terminated and owned; NULL if there are none */
	size_t count;
};

/* Splits `text` into arguments. Returns false with the reason in err. */
bool argv_split(const char *text, struct argv_list *out, struct buf *err);
void argv_add(struct argv_list *w, const char *word);
void argv_free(struct argv_list *w);

#endif
