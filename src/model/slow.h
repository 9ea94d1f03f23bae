/* Whether a master that answers lets its clients wait, and why: the rules of docs/slow.md, on the spans of load.h. */
#ifndef MODEL_SLOW_H
#define MODEL_SLOW_H

#include "model/load.h"
#include "model/problem_words.h"

/* Returns the cause that the span shows; PROBLEM_NONE: it is not slow. */
enum problem_kind slow_cause(const struct load_span *s);
/* Adds up the spans. True if they are slow together, and enough of them each by itself. */
bool slow_lasts(const struct load *l, struct load_span *sum);
/* Writes the problem of a slow master; else returns false. */
bool slow_problem(const struct node *n, struct problem *out);
/* The longest that a client is known to have waited. */
int64_t slow_wait_ms(const struct load_span *s);
/* A snapshot has seen signs, and needs more INFOs to tell. */
bool slow_wants_look(const struct model *m, const struct node *n);

/* For problem_words.c: the words of problem_kinds_slow.h. */
enum word slow_word(const struct speech *s, const struct problem *p, const char *word, char *out,
		    size_t size);

#endif
