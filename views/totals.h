/*
 * The figures of a whole deployment, now and over time. They come from the masters, because a
 * replica repeats its master's keys and writes. They judge nothing.
 */
#ifndef VIEWS_TOTALS_H
#define VIEWS_TOTALS_H

#include "base/units.h"
#include "model/series.h"
#include "views/view.h"

#define TRAFFIC_SCALE_MIN 50 /* ops/s: the traffic of Sentinels and monitoring stays flat */

/* A figure is FACT_UNKNOWN, or NULL, if no master reports it. */
struct totals {
	size_t masters, reporting; /* with fewer that report, the sums are lower bounds */
	int64_t ops, clients, keys, memory_bytes;
	int64_t rates[RATE_COUNT];  /* sums, but the CPU use of the busiest master */
	const struct node *fullest; /* of the masters that have a maxmemory */
	const struct node *busiest, *slowest;
	double traffic_scale; /* the top of all servers' sparklines, so that they can be compared */
};

struct totals totals_now(const struct view_context *c);
/* Returns the masters' hit rate, weighted by their reads; negative: none has served a read lately. */
double totals_hit_percent(const struct view_context *c);
/* Returns the sign before a sum: ">" if it lacks a master, else "". */
const char *totals_bound(const struct totals *t);
/* Returns the share of maxmemory that n counts as used; negative: it has none. n may be NULL. */
double totals_memory_percent(const struct node *n);
/* True if that share is near the limit, and n is no cache that makes room by itself. n may be NULL. */
bool totals_is_memory_short(const struct node *n);
/* Formats such a share, also far above a limit that was lowered. */
const char *totals_percent_text(double percent, char out[static UNITS_BYTES]);
/* True if a master with this traffic has several times the average of the other masters. */
bool totals_stands_out(const struct totals *t, int64_t ops);

enum total_line {
	TOTAL_OPS,
	TOTAL_REPLY, /* of the slowest master */
	TOTAL_LAG,   /* of the replica that is furthest behind */
	TOTAL_SHARE, /* of the fullest master, in percent of today's maxmemory */
	TOTAL_MEMORY,
	TOTAL_CLIENTS,
	TOTAL_LINES
};

struct total_cell {
	float values[TOTAL_LINES]; /* NAN: unknown */
	uint32_t reporting;        /* masters */
};

/* The number of the newest complete cell. Cell n covers the SERIES_STEP_MS before n times that. */
int64_t totals_last_cell(const struct view_context *c);
/*
 * Fills the last `count` complete cells, oldest first; at most SERIES_CELLS - 1. Each cell is made
 * of the servers that were masters at its time.
 */
void totals_read(const struct view_context *c, struct total_cell *cells, int count);
/* Only their TOTAL_OPS, which is cheap enough for each frame. */
void totals_read_traffic(const struct view_context *c, float *values, int count);
/* The same cells of one server. */
void totals_read_node(const struct view_context *c, const struct node *n, enum series_id id,
		      float *values, int count);
/* Rounds up to one of a few values in each power of ten, so that a scale rarely changes. */
double totals_round_scale(double most);

static inline double larger(double a, double b)
{
	return a > b ? a : b;
}

#endif
