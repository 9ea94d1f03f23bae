/* What to do about the writes that an old master took after it was replaced. */
#ifndef HEALTH_KEPT_ADVICE_H
#define HEALTH_KEPT_ADVICE_H

#include "health/problem_words.h"

/* How an operator decides about them, on the screen. */
#define KEPT_HOW ":give-back"

/* Writes "give them back (:give-back)". False: nothing is to be done yet. */
bool kept_advice(const struct speech *s, const struct group *g, char *out, size_t size);

#endif
