/* Writes parts of a command line for bash or zsh. */
#ifndef BASE_SHELL_H
#define BASE_SHELL_H

#include "base/buf.h"

/* Appends `before` and the word, in quotes if a shell would interpret it. */
void shell_add_word(struct buf *out, const char *before, const char *word);
/* The same for a path, which then works in any directory. */
void shell_add_path(struct buf *out, const char *before, const char *path);
/* Puts the line into a subshell, after `prologue`, so that its variables end with it. */
void shell_enclose(struct buf *line, const char *prologue);

#endif
