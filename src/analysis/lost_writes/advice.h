/* Gives advice on the writes that an old master accepted after it was replaced. */
#ifndef LOST_WRITES_ADVICE_H
#define LOST_WRITES_ADVICE_H

#include "analysis/health/problem_format.h"

/* The `:` command with which an operator gives back, saves or dismisses lost writes. */
#define LOST_WRITES_COMMAND ":give-back"

/* Formats the advice on the group's lost writes, such as "give them back (:give-back)". Returns
 * false if the operator has nothing to do yet. */
bool lost_writes_advice(const struct format_ctx *s, const struct group *g, char *out, size_t size);

#endif
