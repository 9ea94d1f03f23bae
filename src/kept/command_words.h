/* Compares words of commands, which may be any bytes. */
#ifndef KEPT_COMMAND_WORDS_H
#define KEPT_COMMAND_WORDS_H

#include <string.h>
#include <strings.h>

#include "kept/kept.h"

/* Ignores upper and lower case. */
static inline bool word_is(const struct kept_word *w, const char *name)
{
	return w->len == strlen(name) && strncasecmp(w->data, name, w->len) == 0;
}

#endif
