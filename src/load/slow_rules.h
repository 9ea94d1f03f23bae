/*
 * Defines the causes of a slow master as rules on one span of load.h. They match the table in
 * docs/slow.md.
 */
#ifndef LOAD_SLOW_RULES_H
#define LOAD_SLOW_RULES_H

#include "health/problem.h"
#include "load/load.h"

struct slow_rule {
	enum problem_kind kind;
	bool (*holds)(const struct load_span *s);      /* this cause alone makes the master slow */
	bool (*adds)(const struct load_span *s);       /* it adds to another cause; may be NULL */
	int64_t (*took_ms)(const struct load_span *s); /* the time that it explains */
	enum load_counter rate;                        /* the counter whose rate its text shows */
	bool is_vague;                                 /* reported only if no other rule holds */
};

#define SLOW_RULES_MAX 8
/*
 * Finds the rules that explain a slow span, sorted by the time that they explain. Returns their
 * number; 0 if the span is not slow.
 */
size_t slow_rules_of(const struct load_span *s, const struct slow_rule *out[static SLOW_RULES_MAX]);
/* Returns the kind of the first such rule; PROBLEM_NONE if the span is not slow. */
enum problem_kind slow_cause(const struct load_span *s);
bool slow_by_command(const struct load_span *s);
bool slow_by_replies(const struct load_span *s);
bool slow_replies_are_big(const struct load_span *s);
/*
 * slow_may_queue is true if the span's few replies suggest a saturated main thread, slow_by_queue
 * if there are enough replies to show it.
 */
bool slow_may_queue(const struct load_span *s);
bool slow_by_queue(const struct load_span *s);
/* Without TLS, it takes this many new connections per second to slow a master down. */
#define SLOW_PLAIN_CONNECTIONS 2500

/*
 * True if waits for appendfsync always would look like network delay, as they do before Redis 7.2.
 */
bool slow_hides_disk(const struct load_span *s);
/* True if the span has a stall that the server's own figures confirm. */
bool slow_has_stall(const struct load_span *s);

/* Returns a client's estimated average wait. */
int64_t slow_mean_wait_ms(const struct load_span *s);
/* Returns the longest time that a client is known to have waited. */
int64_t slow_wait_ms(const struct load_span *s);
int64_t slow_percent(int64_t part_ms, int64_t ms);
int64_t slow_per_second(const struct load_span *s, enum load_counter counter);

#endif
