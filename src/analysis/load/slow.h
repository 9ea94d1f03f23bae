/*
 * Decides whether a responding master keeps its clients waiting, and why, by applying slow_rules.h
 * to several measurement intervals (struct load_span).
 *
 * Causes are ranked by the time that they explain. A stall is a delay that long calls, a late fsync
 * or a fork confirm; an unexplained one counts only if another server replied meanwhile. The
 * network is blamed only if most replies of an idle master are delayed evenly, so packet loss is
 * not detected, and a proxy looks like the network. If appendfsync is always or unreadable, that
 * rule starts at a lower delay and mentions the disk.
 */
#ifndef LOAD_SLOW_H
#define LOAD_SLOW_H

#include "analysis/health/problem_format.h"
#include "model/load/slow_calls.h"
#include "analysis/load/slow_rules.h"

/* A single stall is shown this long, because another one may follow. */
#define SLOW_STALL_SHOWN_MS 3000

/*
 * True if the master is slow over several measurement intervals: their sum is slow, and enough of
 * them are slow individually. Stores the sum in *sum.
 */
bool slow_is_sustained(const struct load *l, struct load_span *sum);
/* True if master n has been slow for some time. Then fills in *out. */
bool slow_problem(const struct node *n, struct problem *out);
/*
 * True if master n is slow in any way: lasting slowness, a current or just ended stall, fsync
 * waits, or a slow network. Then fills in *out.
 */
bool slow_find(const struct model *m, const struct node *n, int64_t now_ms, struct problem *out);
/*
 * True if the network to master n is slow: every reply is late although the master has little to
 * do. Then fills in *out. n->load must not be NULL.
 */
bool slow_find_network_delay(const struct node *n, struct problem *out);
/*
 * Builds the problem for one cause of slowness. `rule` must match the reported measurements,
 * n->load->reported.
 */
void slow_problem_for_rule(const struct node *n, const struct slow_rule *rule, struct problem *out);
/*
 * Returns the likely reason why a master does not respond: a command or "a script". NULL if
 * unknown.
 */
const char *slow_suspect(const struct model *m, const struct node *n, int64_t now_ms);
/*
 * Finds the client and the key that cause n's slowness of the given kind, from the slow log or the
 * log of large replies.
 */
void slow_find_source(const struct node *n, enum problem_kind kind, struct slow_call_source *out);
/*
 * Returns the command that causes n's slowness of the given kind; "" if unknown. n->load must not
 * be NULL.
 */
const char *slow_command_of(const struct node *n, enum problem_kind kind);
/* Returns the duration of the longest stall in the reported measurements, n->load->reported. */
int64_t slow_longest_stall_ms(const struct node *n);
/*
 * True if INFO requests seem to wait behind other clients' commands on master n. More INFO replies
 * are needed as samples to confirm that n is overloaded. n may be NULL.
 */
bool slow_needs_more_replies(const struct node *n);
/*
 * True if a one-time run such as --once must poll n again: n may be slow, but the INFO replies so
 * far do not decide it.
 */
bool slow_needs_another_poll(const struct model *m, const struct node *n);

/* Expands a placeholder of problem_kinds_slow.h, for problem_format.c. */
enum placeholder_result slow_placeholder(const struct format_ctx *s, const struct problem *p,
					 const char *word, char *out, size_t size);

#endif
