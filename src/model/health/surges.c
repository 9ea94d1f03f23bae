/*
 * Detects surges in a data node's evictions, refused connections and clients. Samples every few
 * seconds, whatever the poll interval, so that short bursts are averaged out.
 */
#include <math.h>
#include <stdio.h>

#include "base/number.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/health/peer_limits.h"
#include "model/series.h"
#include "model/store.h"

#define SAMPLE_MS         5000
#define OVER_MS           30000 /* a surge ends after this long without growth */
#define EVICTS_LEAST      100   /* keys per second; a full cache always evicts some */
#define EVICTS_TIMES      4     /* a surge is this multiple of the usual rate */
#define LEARN_MS          300000
#define MINUTE            (60000 / SERIES_STEP_MS) /* time series cells per minute */
#define CLIENT_GROWTH_MIN 50 /* smallest increase in clients that is reported */
#define AGAIN_MS          600000
#define SETTLE_MS         120000 /* after a promotion, a rise in clients is expected */

struct surge_sample {
	struct model *m;
	struct node *n;
	int64_t since_ms; /* time of the previous sample */
};

static double seconds(int64_t ms)
{
	return (double)ms / 1000;
}

/* Records growth since the previous sample. Returns true if that starts a new surge. */
static bool surge_grows(struct surge *s, const struct surge_sample *sample, bool grows)
{
	if (!grows)
		return false;
	s->last_ms = sample->m->now_ms;
	if (s->since_ms != 0)
		return false;
	s->since_ms = sample->since_ms;
	s->from = s->count;
	return true;
}

static void surge_end(struct surge *s, const struct surge_sample *sample, enum event_kind kind,
		      const char *what)
{
	char detail[80], took[UNITS_BYTES], sum[UNITS_BYTES];

	if (s->since_ms == 0)
		return;
	snprintf(detail, sizeof(detail), "after %s: %s %s",
		 units_duration(s->last_ms - s->since_ms, took),
		 units_count(s->count - s->from, sum), what);
	model_node_event(sample->m, kind, sample->n, detail);
	s->since_ms = 0;
}

static void evictions_end(struct node_surges *s, const struct surge_sample *sample)
{
	surge_end(&s->evicted, sample, EVENT_EVICTIONS_OVER, "keys evicted");
}

static void refusals_end(struct node_surges *s, const struct surge_sample *sample)
{
	surge_end(&s->refused, sample, EVENT_CLIENTS_REFUSED_OVER, "clients refused");
}

static bool is_quiet(const struct surge *s, const struct surge_sample *sample)
{
	return sample->m->now_ms - s->last_ms >= OVER_MS;
}

/*
 * Estimates the usual eviction rate. After a counter reset, the average over the uptime is too low,
 * so the current rate is the minimum.
 */
static double initial_usual_rate(const struct node_surges *s, const struct info_facts *f,
				 double rate)
{
	double since_start = f->uptime_s > 0 ? (double)s->evicted.count / (double)f->uptime_s : 0;

	return rate > since_start ? rate : since_start;
}

static void check_evictions(struct node_surges *s, const struct surge_sample *sample)
{
	const struct info_facts *f = &sample->n->info;
	int64_t span_ms = sample->m->now_ms - sample->since_ms,
		evicted = max_i64(f->evicted_keys, 0);
	double rate = (double)(evicted - s->evicted.count) / seconds(span_ms), most_usual, least;
	char detail[120 + PEER_LIMIT_BYTES], now[UNITS_BYTES], usual[UNITS_BYTES],
	    most[UNITS_BYTES];

	if (s->evicts_usual < 0)
		s->evicts_usual = initial_usual_rate(s, f, rate);
	most_usual = EVICTS_TIMES * s->evicts_usual;
	least = most_usual > EVICTS_LEAST ? most_usual : EVICTS_LEAST;
	if (surge_grows(&s->evicted, sample,
			rate >= (s->evicted.since_ms != 0 ? least / 2 : least))) {
		snprintf(
		    detail, sizeof(detail), "evicts %s keys/s, usually %s: maxmemory %s is full",
		    units_count((int64_t)rate, now), units_count((int64_t)s->evicts_usual, usual),
		    units_bytes(f->maxmemory_bytes, most));
		peer_limit_append(sample->m, sample->n, LIMIT_MAXMEMORY, detail, sizeof(detail));
		model_node_event(sample->m, EVENT_EVICTIONS, sample->n, detail);
	}
	s->evicted.count = evicted;
	if (is_quiet(&s->evicted, sample))
		evictions_end(s, sample);
	if (s->evicted.since_ms == 0)
		s->evicts_usual += (rate - s->evicts_usual) *
				   (span_ms < LEARN_MS ? (double)span_ms / LEARN_MS : 1);
}

static void check_refusals(struct node_surges *s, const struct surge_sample *sample)
{
	const struct info_facts *f = &sample->n->info;
	int64_t refused = max_i64(f->rejected_connections, 0), more = refused - s->refused.count;
	char detail[120 + PEER_LIMIT_BYTES], count[UNITS_BYTES], span[UNITS_BYTES];

	if (surge_grows(&s->refused, sample, more > 0)) {
		snprintf(detail, sizeof(detail),
			 "refused %s new client%s in %s: %smaxclients is %lld",
			 units_count(more, count), more == 1 ? "" : "s",
			 units_duration(sample->m->now_ms - sample->since_ms, span),
			 clients_refused_by_protected_mode(sample->n) ? "likely by protected mode; "
								      : "",
			 (long long)f->maxclients);
		peer_limit_append(sample->m, sample->n, LIMIT_MAXCLIENTS, detail, sizeof(detail));
		model_node_event(sample->m, EVENT_CLIENTS_REFUSED, sample->n, detail);
	}
	s->refused.count = refused;
	if (is_quiet(&s->refused, sample))
		refusals_end(s, sample);
}

/* The client count a minute ago (or the oldest known), and the maximum up to then. */
struct client_baseline {
	int64_t clients, most;
	size_t cells; /* age of that count in time series cells; 0: no data */
};

static struct client_baseline past_clients(const struct surge_sample *sample)
{
	float cells[SERIES_CELLS];
	struct client_baseline past = {0};

	series_read(sample->n->series, SERIES_CLIENTS, sample->m->now_ms, 0, 1, cells,
		    SERIES_CELLS);
	for (size_t i = 0; i + 1 < SERIES_CELLS; i++) {
		size_t ago = SERIES_CELLS - 1 - i;

		if (isnan(cells[i]) || (ago < MINUTE && past.cells != 0))
			continue;
		past.clients = (int64_t)cells[i];
		past.most = past.clients > past.most ? past.clients : past.most;
		past.cells = ago;
	}
	return past;
}

static bool was_just_promoted(const struct node *n, int64_t now_ms)
{
	return n->role_ms - n->joined_ms > SAMPLE_MS && now_ms - n->role_ms < SETTLE_MS;
}

static void check_clients(struct node_surges *s, const struct surge_sample *sample)
{
	int64_t clients = sample->n->info.connected_clients, now_ms = sample->m->now_ms;
	struct client_baseline past;
	char detail[80];

	if (clients < CLIENT_GROWTH_MIN)
		return;
	past = past_clients(sample);
	if (past.cells == 0 || clients < 2 * past.most || clients - past.most < CLIENT_GROWTH_MIN ||
	    was_just_promoted(sample->n, now_ms))
		return;
	if (s->clients_ms != 0 && now_ms - s->clients_ms < AGAIN_MS && clients < 2 * s->clients)
		return;
	snprintf(detail, sizeof(detail), "clients %lld -> %lld in %zu s", (long long)past.clients,
		 (long long)clients,
		 (past.cells < MINUTE ? past.cells : MINUTE) * SERIES_STEP_MS / 1000);
	clients_defer_doubled_event(sample->m, sample->n, detail);
	s->clients = clients;
	s->clients_ms = now_ms;
}

/* True if a counter has decreased, after a restart or CONFIG RESETSTAT. */
static bool counters_were_reset(const struct node_surges *s, const struct info_facts *f)
{
	return max_i64(f->evicted_keys, 0) < s->evicted.count ||
	       max_i64(f->rejected_connections, 0) < s->refused.count;
}

static void store_counters(struct node_surges *s, const struct info_facts *f)
{
	s->evicted.count = max_i64(f->evicted_keys, 0);
	s->refused.count = max_i64(f->rejected_connections, 0);
}

void surges_note(struct model *m, struct node *n)
{
	struct node_surges *s = &n->surges;
	const struct surge_sample sample = {.m = m, .n = n, .since_ms = s->looked_ms};
	const struct info_facts *f = &n->info;

	if (n->is_sentinel || (s->looked_ms != 0 && m->now_ms - s->looked_ms < SAMPLE_MS))
		return;
	if (s->looked_ms == 0) {
		s->evicts_usual = FACT_UNKNOWN_DOUBLE;
		store_counters(s, f);
	} else if (counters_were_reset(s, f)) {
		evictions_end(s, &sample);
		refusals_end(s, &sample);
		store_counters(s, f);
	} else {
		check_evictions(s, &sample);
		check_refusals(s, &sample);
		check_clients(s, &sample);
	}
	s->looked_ms = m->now_ms;
}
