/* Writes parts of a command line for bash or zsh. */
#ifndef BASE_SHELL_H
#define BASE_SHELL_H

#include <stdbool.h>

#include "base/buf.h"

/* Appends `before` and the word, in quotes if a shell would interpret it. */
void shell_add_word(struct buf *out, const char *before, const char *word);
/* True if a variable can have this name. */
bool shell_is_name(const char *word);

#endif
