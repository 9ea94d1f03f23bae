/* The causes of a slow master as rules on a span of load.h: the table of docs/slow.md. */
#ifndef HEALTH_SLOW_RULES_H
#define HEALTH_SLOW_RULES_H

#include "model/load.h"
#include "verdict/problem.h"

struct slow_rule {
	enum problem_kind kind;
	bool (*holds)(const struct load_span *s);      /* the master is slow for this alone */
	bool (*adds)(const struct load_span *s);       /* or NULL; it has a part in a slowness */
	int64_t (*took_ms)(const struct load_span *s); /* the time that it explains */
	enum load_counter rate;                        /* that its words have */
	bool is_vague;                                 /* told only where no other rule holds */
};

#define SLOW_RULES_MAX 8
/* Writes the rules that explain a slow span, the one that explains most first. Returns how many; 0: it is not slow. */
size_t slow_rules_of(const struct load_span *s, const struct slow_rule *out[static SLOW_RULES_MAX]);
/* Returns the first of these; PROBLEM_NONE: the span is not slow. */
enum problem_kind slow_cause(const struct load_span *s);
bool slow_by_command(const struct load_span *s);
bool slow_by_replies(const struct load_span *s);
bool slow_replies_are_big(const struct load_span *s);
/* The few answers of the span hint at a main thread without a break; enough of them show it. */
bool slow_may_queue(const struct load_span *s);
bool slow_by_queue(const struct load_span *s);
/* New connections without TLS make a master slow from so many a second on. */
#define SLOW_PLAIN_CONNECTIONS 2500

/* Before Redis 7.2 a wait for appendfsync always looks like the network. */
bool slow_hides_disk(const struct load_span *s);
/* The span has a stop that the server's own figures bear out. */
bool slow_has_stop(const struct load_span *s);

/* How long a client waits on average. */
int64_t slow_mean_wait_ms(const struct load_span *s);
/* The longest that a client is known to have waited. */
int64_t slow_wait_ms(const struct load_span *s);
int64_t slow_percent(int64_t part_ms, int64_t ms);
int64_t slow_a_second(const struct load_span *s, enum load_counter counter);

#endif
