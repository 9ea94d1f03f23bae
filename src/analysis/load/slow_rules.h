/*
 * Defines one rule for each cause of a slow master. A rule tests the measurements of one interval
 * (struct load_span).
 *
 * The rules compare three shares of the main thread's time: busy, in commands (wall clock), and on
 * a CPU. Before Redis 7.2, busy is the larger of the other two. Delay is the reply time above the
 * minimum of the last five to ten minutes. In a large deployment it counts only during a stall or
 * at 50 % busy, because redoubt's own work can cause it. Swapping is only likely, because pages
 * that were never touched are not resident either.
 */
#ifndef LOAD_SLOW_RULES_H
#define LOAD_SLOW_RULES_H

#include "analysis/health/problem.h"
#include "model/load/load.h"

struct slow_rule {
	enum problem_kind kind;
	/* True if this cause alone makes the master slow in the interval s. */
	bool (*holds)(const struct load_span *s);
	/* True if this cause contributes once another rule has matched; may be NULL. */
	bool (*adds)(const struct load_span *s);
	/* Returns how much of the interval's time this cause took. */
	int64_t (*took_ms)(const struct load_span *s);
	enum load_counter rate; /* the counter that the problem's text shows per second */
	bool is_vague; /* the cause is unspecific, and is reported only if no other rule matches */
};

#define SLOW_RULES_MAX 8
/*
 * Finds the rules that explain why the master was slow in the interval s. The cause that took the
 * most time comes first. Returns the number of rules; 0 if the master was not slow.
 */
size_t slow_rules_of(const struct load_span *s, const struct slow_rule *out[static SLOW_RULES_MAX]);
/* Returns the main cause of slowness in the interval s; PROBLEM_NONE if there is none. */
enum problem_kind slow_cause(const struct load_span *s);
bool slow_by_command(const struct load_span *s);
bool slow_by_replies(const struct load_span *s);
bool slow_replies_are_big(const struct load_span *s);
/*
 * True if the main thread seems saturated: under a high command rate, most INFO requests had to
 * wait behind other commands. A few replies are enough for this suspicion.
 */
bool slow_may_queue(const struct load_span *s);
/*
 * True if enough INFO requests had to wait to prove that the main thread is saturated, although its
 * CPU time does not show that.
 */
bool slow_by_queue(const struct load_span *s);
/* Without TLS, it takes this many new connections per second to slow a master down. */
#define SLOW_PLAIN_CONNECTIONS 2500

/*
 * True if waits for appendfsync always would look like network delay, as they do before Redis 7.2.
 */
bool slow_hides_disk(const struct load_span *s);
/* True if the interval s has a stall that is explained by a command, a fork or a late fsync. */
bool slow_has_stall(const struct load_span *s);

/* Returns a client's estimated average wait. */
int64_t slow_mean_wait_ms(const struct load_span *s);
/* Returns the longest time that a client is known to have waited. */
int64_t slow_wait_ms(const struct load_span *s);
int64_t slow_percent(int64_t part_ms, int64_t ms);
int64_t slow_per_second(const struct load_span *s, enum load_counter counter);

#endif
