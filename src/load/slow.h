/*
 * Decides whether a responding master keeps its clients waiting, and why, by applying slow_rules.h
 * to several load spans.
 */
#ifndef LOAD_SLOW_H
#define LOAD_SLOW_H

#include "health/problem_format.h"
#include "load/slow_calls.h"
#include "load/slow_rules.h"

/* A single stall is shown this long, because another one may follow. */
#define SLOW_STALL_SHOWN_MS 3000

/* Adds up the spans. True if their sum is slow, and enough of them are slow individually. */
bool slow_is_sustained(const struct load *l, struct load_span *sum);
/* Fills in the problem and returns true if the master has been slow for some time. */
bool slow_problem(const struct node *n, struct problem *out);
/*
 * Like slow_problem, but also finds a stall that is going on or has just ended, fsync waits, and a
 * network that has become slow.
 */
bool slow_find(const struct model *m, const struct node *n, int64_t now_ms, struct problem *out);
/*
 * Finds only a slow network: every reply is late although the master has little to do. n->load must
 * be set.
 */
bool slow_find_network_delay(const struct node *n, struct problem *out);
/* Fills in the problem for one rule that holds for n->load->told. */
void slow_problem_for_rule(const struct node *n, const struct slow_rule *rule, struct problem *out);
/*
 * Returns the likely reason why a master does not respond: a command or "a script". NULL if
 * unknown.
 */
const char *slow_suspect(const struct node *n, int64_t now_ms);
/* Finds the client and the key behind a problem of this kind. */
void slow_find_source(const struct node *n, enum problem_kind kind, struct slow_call_source *out);
/* Returns the command behind a problem of this kind, or "". n->load must be set. */
const char *slow_command_of(const struct node *n, enum problem_kind kind);
/* Returns the longest known stall within n->load->told. */
int64_t slow_longest_stall_ms(const struct node *n);
/* True if the master shows symptoms that only more replies can confirm. n may be NULL. */
bool slow_needs_more_replies(const struct node *n);
/* True if a snapshot has seen symptoms, and needs more INFO replies to decide. */
bool slow_needs_another_poll(const struct model *m, const struct node *n);

/* Expands a placeholder of problem_kinds_slow.h, for problem_format.c. */
enum placeholder_result slow_placeholder(const struct format_ctx *s, const struct problem *p,
					 const char *word, char *out, size_t size);

#endif
