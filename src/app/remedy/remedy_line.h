/* Writes the command of a remedy as one line that is safe to paste into bash or zsh. */
#ifndef REMEDY_REMEDY_LINE_H
#define REMEDY_REMEDY_LINE_H

#include "analysis/remedy/remedy.h"
#include "base/buf.h"

struct app;

/*
 * Writes to the empty buffer; nothing if the remedy has no command or does not apply. Returns false
 * if the line must not be copied, because it has a <placeholder> for what redoubt does not know.
 */
bool remedy_line(const struct app *app, const struct remedy_choice *choice, struct buf *out);
/* True if the remedy's line also rewrites n's configuration file. */
bool remedy_line_rewrites(const struct model *m, const struct remedy *r, const struct node *n);

#endif
