/* Gives advice on the writes that an old master accepted after it was replaced. */
#ifndef LOST_WRITES_ADVICE_H
#define LOST_WRITES_ADVICE_H

#include "analysis/health/problem_format.h"
#include "model/lost_writes/lost_writes.h"

/* The `:` command with which an operator gives back, saves or dismisses lost writes. */
#define LOST_WRITES_COMMAND ":give-back"

/* Writes the command that replaces LOST_WRITES_COMMAND in a process without a screen. */
typedef void lost_writes_command(const struct kept_facts *f, char *out, size_t size, void *owner);
/* Sets that command for all models of the process. NULL restores LOST_WRITES_COMMAND. */
void lost_writes_set_command(lost_writes_command *command, void *owner);

/* Formats the advice on the group's lost writes, such as "give back 45 missing writes". Returns
 * false if the operator has nothing to do yet. */
bool lost_writes_advice(const struct format_ctx *s, const struct group *g, char *out, size_t size);

#endif
