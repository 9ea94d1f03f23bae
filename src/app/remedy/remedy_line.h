/* Writes the command of a remedy to read, and as one line that is safe to paste into bash or zsh. */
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
/* Writes the command without its connection, or nothing. True if it can be typed at the client's prompt. */
bool remedy_command(const struct app *app, const struct remedy_choice *choice, struct buf *out);

#endif
