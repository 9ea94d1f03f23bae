/* Whether a master that answers lets its clients wait, and why: the rules of slow_rules.h, over several spans. */
#ifndef HEALTH_SLOW_H
#define HEALTH_SLOW_H

#include "health/problem_words.h"
#include "health/slow_rules.h"
#include "model/load_log.h"

/* A single stop is shown for so long: the next one may follow. */
#define SLOW_STOP_SHOWN_MS 3000

/* Adds up the spans. True if they are slow together, and enough of them each by itself. */
bool slow_lasts(const struct load *l, struct load_span *sum);
/* Writes the problem of a master that has been slow for some time; else returns false. */
bool slow_problem(const struct node *n, struct problem *out);
/* The same, or that of a stop which has just ended, of one that goes on, or of a network that has become slow. */
bool slow_find(const struct model *m, const struct node *n, int64_t now_ms, struct problem *out);
/* Only the last of these: each answer is late, and the master has little to do. n has a load. */
bool slow_find_delay(const struct node *n, struct problem *out);
/* Writes one of the causes that n->load->told shows. */
void slow_problem_by(const struct node *n, const struct slow_rule *rule, struct problem *out);
/* Returns what likely keeps a master from answering, a command or "a script"; NULL: nothing is known. */
const char *slow_suspect(const struct node *n, int64_t now_ms);
/* Whose calls a problem of that kind is about. */
void slow_blame(const struct node *n, enum problem_kind kind, struct blame *out);
/* Returns the command of these calls, or "". n has a load. */
const char *slow_command_of(const struct node *n, enum problem_kind kind);
/* The longest stop that is known of what n->load->told shows. */
int64_t slow_longest_ms(const struct node *n);
/* A master shows signs that only more answers can bear out. n may be NULL. */
bool slow_wants_answers(const struct node *n);
/* A snapshot has seen signs, and needs more INFOs to tell. */
bool slow_wants_look(const struct model *m, const struct node *n);

/* For problem_words.c: the words of problem_kinds_slow.h. */
enum word slow_word(const struct speech *s, const struct problem *p, const char *word, char *out,
		    size_t size);

#endif
