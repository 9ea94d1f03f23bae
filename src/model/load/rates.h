/*
 * Measures a data node's CPU use, error replies and evictions over the last few seconds, from the
 * counters of INFO. They change only every few polls, so that they can be read and cost a terminal
 * little traffic.
 */
#ifndef LOAD_RATES_H
#define LOAD_RATES_H

#include <stdbool.h>
#include <stdint.h>

struct info_facts;
struct node;

/* X(enum value, name in recordings) */
#define RATES(X)                                                                                   \
	X(RATE_CPU, "cpu")             /* of the main thread, in percent; Redis 6.2+ */            \
	X(RATE_ERRORS, "errors")       /* per second, to other clients than redoubt; 6.2+ */       \
	X(RATE_EVICTIONS, "evictions") /* keys per second */

enum rate {
#define X(id, name) id,
	RATES(X)
#undef X
	    RATE_COUNT
};

struct node_rates {
	/* The period that is being measured. */
	int64_t from_ms;            /* 0: none has begun */
	int64_t counts[RATE_COUNT]; /* at its start; negative: the server has no such counter */
	int64_t own_errors;         /* error replies to redoubt since then */
	/* The results of the period before. */
	bool has_values;
	int64_t values[RATE_COUNT];
};

/* Call before the new INFO reply f replaces n->info. */
void rates_observe(struct node *n, const struct info_facts *f, int64_t now_ms);
/* Returns FACT_UNKNOWN before the second poll, and if the server lacks the counter. */
int64_t node_rate(const struct node *n, enum rate rate);

#endif
