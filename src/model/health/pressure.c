#include "model/health/pressure.h"

#include <stdlib.h>

#include "base/number.h"
#include "model/clients/client_errors.h"

#define MINUTE_MS      60000
#define RATE_WINDOW_MS 10000
/* Growth has ended after QUIET_GAPS average intervals without any, but not before QUIET_MIN_MS. */
#define QUIET_GAPS   3
#define QUIET_MIN_MS 10000

bool counter_is_growing(const struct counter_growth *g, int64_t now_ms)
{
	const struct streak *s = &g->polls;

	if (s->count < 2 || !streak_is_active(s, MINUTE_MS, now_ms))
		return false;
	int64_t gap_ms = (s->last_ms - s->first_ms) / (s->count - 1);

	return now_ms - s->last_ms <= max_i64(QUIET_GAPS * gap_ms, QUIET_MIN_MS);
}

/* The first rate is needed quickly, so it has a shorter window than the later ones. */
static void update_rate(struct counter_growth *g, int64_t now_ms)
{
	int64_t span_ms = now_ms - g->window_ms;

	if (span_ms <= 0 || (g->per_minute != 0 && span_ms < RATE_WINDOW_MS))
		return;
	double measured = (double)(g->count - g->window_count) * MINUTE_MS / (double)span_ms;
	int64_t rate = measured < 1 ? 1 : measured < INT32_MAX ? (int64_t)measured : INT32_MAX;

	if (llabs(rate - g->per_minute) > g->per_minute / 4)
		g->per_minute = rate;
	g->window_ms = now_ms;
	g->window_count = g->count;
}

static void add_growth(struct counter_growth *g, int64_t added, int64_t now_ms)
{
	if (added <= 0)
		return;
	added = min_i64(added, INT32_MAX);
	if (!streak_is_active(&g->polls, MINUTE_MS, now_ms))
		*g = (struct counter_growth){.window_ms = now_ms, .window_count = added};
	streak_add(&g->polls, MINUTE_MS, now_ms);
	g->count = min_i64(g->count + added, INT32_MAX);
	update_rate(g, now_ms);
}

/* Without a password, the usual errors are those of optional commands in a client's handshake. */
static int64_t new_errors(const struct node *n, const struct info_facts *f)
{
	int64_t count =
	    counter_increase(f->error_replies, n->info.error_replies) - n->pressure.own_errors;
	int64_t connections =
	    counter_increase(f->connections_received, n->info.connections_received);

	return n->link.open && count / HANDSHAKE_ERRORS_MAX <= connections ? 0 : count;
}

/* A restart and CONFIG RESETSTAT set the counters back. */
static void forget_if_reset(int64_t *before, int64_t counter)
{
	if (counter < *before)
		*before = 0;
}

void pressure_observe(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	struct node_pressure *p = &n->pressure;

	if (n->info_at_ms == 0 || p->first_ms == 0) {
		*p = (struct node_pressure){.first_ms = now_ms,
					    .errors_before = max_i64(f->error_replies, 0),
					    .full_resyncs_before = max_i64(f->sync_full, 0),
					    .partial_resyncs_before =
						max_i64(f->sync_partial_ok, 0)};
	} else {
		add_growth(&p->evicted, counter_increase(f->evicted_keys, n->info.evicted_keys),
			   now_ms);
		add_growth(&p->refused,
			   counter_increase(f->rejected_connections, n->info.rejected_connections),
			   now_ms);
		if (n->is_sentinel)
			add_growth(&p->errors, new_errors(n, f), now_ms);
	}
	forget_if_reset(&p->errors_before, f->error_replies);
	forget_if_reset(&p->full_resyncs_before, f->sync_full);
	forget_if_reset(&p->partial_resyncs_before, f->sync_partial_ok);
	p->own_errors = 0;
	if (clients_near_maxclients(n, f))
		p->crowded_ms = now_ms;
}
