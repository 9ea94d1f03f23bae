/* Numbers of a data node that suddenly grow: evicted keys, refused clients, clients. Looked at every few
 * seconds, whatever the poll interval, so that a single burst between two polls is no flood. */
#include <math.h>
#include <stdio.h>

#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/series.h"
#include "model/store.h"

#define LOOK_MS      5000
#define OVER_MS      30000 /* so long without more: it is over */
#define EVICTS_LEAST 100   /* keys a second; a cache that is full always evicts some */
#define EVICTS_TIMES 4     /* the usual rate */
#define LEARN_MS     300000
#define MINUTE       (60000 / SERIES_STEP_MS) /* cells */
#define MORE_LEAST   50                       /* clients: 2 that become 4 are no news */
#define AGAIN_MS     600000
#define SETTLE_MS    120000 /* after a failover everybody comes to the new master */

struct look {
	struct model *m;
	struct node *n;
	int64_t since_ms; /* the last one */
};

static double seconds(int64_t ms)
{
	return (double)ms / 1000;
}

/* Of no server's, or not given: nothing was counted. */
static int64_t counted(int64_t count)
{
	return count > 0 ? count : 0;
}

/* True when the surge begins with what came since the last look. */
static bool surge_grows(struct surge *s, const struct look *l, bool grows)
{
	if (!grows)
		return false;
	s->last_ms = l->m->now_ms;
	if (s->since_ms != 0)
		return false;
	s->since_ms = l->since_ms;
	s->from = s->count;
	return true;
}

static void surge_end(struct surge *s, const struct look *l, enum event_kind kind, const char *what)
{
	char detail[80], took[UNITS_BYTES], sum[UNITS_BYTES];

	if (s->since_ms == 0)
		return;
	snprintf(detail, sizeof(detail), "after %s: %s %s",
		 units_duration(s->last_ms - s->since_ms, took),
		 units_count(s->count - s->from, sum), what);
	model_node_event(l->m, kind, l->n, detail);
	s->since_ms = 0;
}

static void evictions_end(struct node_surges *s, const struct look *l)
{
	surge_end(&s->evicted, l, EVENT_EVICTIONS_OVER, "keys evicted");
}

static void refusals_end(struct node_surges *s, const struct look *l)
{
	surge_end(&s->refused, l, EVENT_CLIENTS_REFUSED_OVER, "clients refused");
}

static bool is_quiet(const struct surge *s, const struct look *l)
{
	return l->m->now_ms - s->last_ms >= OVER_MS;
}

/* The counter may have been reset long after the server's start: then only what it does now tells. */
static double first_usual(const struct node_surges *s, const struct info_facts *f, double rate)
{
	double since_start = f->uptime_s > 0 ? (double)s->evicted.count / (double)f->uptime_s : 0;

	return rate > since_start ? rate : since_start;
}

static void look_at_evictions(struct node_surges *s, const struct look *l)
{
	const struct info_facts *f = &l->n->info;
	int64_t span_ms = l->m->now_ms - l->since_ms, evicted = counted(f->evicted_keys);
	double rate = (double)(evicted - s->evicted.count) / seconds(span_ms), most_usual, least;
	char detail[120], now[UNITS_BYTES], usual[UNITS_BYTES], most[UNITS_BYTES];

	if (s->evicts_usual < 0)
		s->evicts_usual = first_usual(s, f, rate);
	most_usual = EVICTS_TIMES * s->evicts_usual;
	least = most_usual > EVICTS_LEAST ? most_usual : EVICTS_LEAST;
	if (surge_grows(&s->evicted, l, rate >= (s->evicted.since_ms != 0 ? least / 2 : least))) {
		snprintf(
		    detail, sizeof(detail), "evicts %s keys/s, usually %s: maxmemory %s is full",
		    units_count((int64_t)rate, now), units_count((int64_t)s->evicts_usual, usual),
		    units_bytes(f->maxmemory_bytes, most));
		model_node_event(l->m, EVENT_EVICTIONS, l->n, detail);
	}
	s->evicted.count = evicted;
	if (is_quiet(&s->evicted, l))
		evictions_end(s, l);
	if (s->evicted.since_ms == 0)
		s->evicts_usual += (rate - s->evicts_usual) *
				   (span_ms < LEARN_MS ? (double)span_ms / LEARN_MS : 1);
}

static void look_at_refused(struct node_surges *s, const struct look *l)
{
	const struct info_facts *f = &l->n->info;
	int64_t refused = counted(f->rejected_connections), more = refused - s->refused.count;
	char detail[120], count[UNITS_BYTES], span[UNITS_BYTES];

	if (surge_grows(&s->refused, l, more > 0)) {
		snprintf(
		    detail, sizeof(detail), "refused %s new client%s in %s: %smaxclients is %lld",
		    units_count(more, count), more == 1 ? "" : "s",
		    units_duration(l->m->now_ms - l->since_ms, span),
		    clients_refused_by_protected_mode(l->n) ? "likely by protected mode; " : "",
		    (long long)f->maxclients);
		model_node_event(l->m, EVENT_CLIENTS_REFUSED, l->n, detail);
	}
	s->refused.count = refused;
	if (is_quiet(&s->refused, l))
		refusals_end(s, l);
}

/* What there was a minute ago, or at first, and the most that there was until then. */
struct client_baseline {
	int64_t clients, most;
	size_t cells; /* ago; 0: nothing is known */
};

static struct client_baseline past_clients(const struct look *l)
{
	float cells[SERIES_CELLS];
	struct client_baseline past = {0};

	series_read(l->n->series, SERIES_CLIENTS, l->m->now_ms, 0, 1, cells, SERIES_CELLS);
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
	return n->role_ms - n->joined_ms > LOOK_MS && now_ms - n->role_ms < SETTLE_MS;
}

static void look_at_clients(struct node_surges *s, const struct look *l)
{
	int64_t clients = l->n->info.connected_clients, now_ms = l->m->now_ms;
	struct client_baseline past;
	char detail[80];

	if (clients < MORE_LEAST)
		return;
	past = past_clients(l);
	if (past.cells == 0 || clients < 2 * past.most || clients - past.most < MORE_LEAST ||
	    was_just_promoted(l->n, now_ms))
		return;
	if (s->clients_ms != 0 && now_ms - s->clients_ms < AGAIN_MS && clients < 2 * s->clients)
		return;
	snprintf(detail, sizeof(detail), "clients %lld -> %lld in %zu s", (long long)past.clients,
		 (long long)clients,
		 (past.cells < MINUTE ? past.cells : MINUTE) * SERIES_STEP_MS / 1000);
	clients_defer_doubled_event(l->m, l->n, detail);
	s->clients = clients;
	s->clients_ms = now_ms;
}

/* Another process, or CONFIG RESETSTAT. */
static bool counts_anew(const struct node_surges *s, const struct info_facts *f)
{
	return counted(f->evicted_keys) < s->evicted.count ||
	       counted(f->rejected_connections) < s->refused.count;
}

static void count_from(struct node_surges *s, const struct info_facts *f)
{
	s->evicted.count = counted(f->evicted_keys);
	s->refused.count = counted(f->rejected_connections);
}

void surges_note(struct model *m, struct node *n)
{
	struct node_surges *s = &n->surges;
	const struct look l = {.m = m, .n = n, .since_ms = s->looked_ms};
	const struct info_facts *f = &n->info;

	if (n->is_sentinel || (s->looked_ms != 0 && m->now_ms - s->looked_ms < LOOK_MS))
		return;
	if (s->looked_ms == 0) {
		s->evicts_usual = FACT_UNKNOWN_DOUBLE;
		count_from(s, f);
	} else if (counts_anew(s, f)) {
		evictions_end(s, &l);
		refusals_end(s, &l);
		count_from(s, f);
	} else {
		look_at_evictions(s, &l);
		look_at_refused(s, &l);
		look_at_clients(s, &l);
	}
	s->looked_ms = m->now_ms;
}
