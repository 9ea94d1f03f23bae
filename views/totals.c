#include "views/totals.h"

#include <math.h>

#include "analysis/health/availability.h"
#include "base/number.h"
#include "base/text.h"
#include "model/failover/failovers.h"

#define READS_RECENT_MS   10000
#define WARM_CELLS_MAX    20 /* more would not stay in the processor's cache */
#define STANDS_OUT_FACTOR 3
#define STANDS_OUT_OPS    100 /* less may be only the traffic of Sentinels and monitoring */

/* --- now ------------------------------------------------------------------------------------- */

static bool counts_as_master(const struct node *master)
{
	return !master || !node_is_former_master(master);
}

static bool is_reporting(const struct view_context *c, const struct node *n)
{
	return n && node_answers(n) && !node_is_stale(n, c->now_ms, c->interval_ms);
}

static void add_figure(int64_t *sum, int64_t value)
{
	if (value != FACT_UNKNOWN)
		*sum = *sum == FACT_UNKNOWN ? value : fact_add(*sum, value);
}

double totals_memory_percent(const struct node *n)
{
	if (!n || n->info.maxmemory_bytes <= 0 || n->info.used_memory_bytes < 0)
		return -1;
	return units_percent(larger((double)maxmemory_counted_bytes(&n->info), 0),
			     (double)n->info.maxmemory_bytes);
}

bool totals_is_memory_short(const struct node *n)
{
	return n && maxmemory_warning_percent(n) > 0;
}

const char *totals_percent_text(double percent, char out[static UNITS_BYTES])
{
	if (percent > 999)
		return ">999 %";
	text_format(out, UNITS_BYTES, "%.0f %%", percent);
	return out;
}

static void add_master(struct totals *t, const struct node *n)
{
	t->reporting++;
	add_figure(&t->ops, n->info.ops_per_sec);
	add_figure(&t->clients, n->info.connected_clients);
	add_figure(&t->keys, n->info.keys);
	t->rates[RATE_CPU] = max_i64(t->rates[RATE_CPU], node_rate(n, RATE_CPU));
	add_figure(&t->rates[RATE_ERRORS], node_rate(n, RATE_ERRORS));
	add_figure(&t->rates[RATE_EVICTIONS], node_rate(n, RATE_EVICTIONS));
	add_figure(&t->memory_bytes, n->info.used_memory_bytes);
	if (totals_memory_percent(n) > totals_memory_percent(t->fullest))
		t->fullest = n;
	if (n->info.ops_per_sec > (t->busiest ? t->busiest->info.ops_per_sec : -1))
		t->busiest = n;
	if (n->link.rtt_us > (t->slowest ? t->slowest->link.rtt_us : -1))
		t->slowest = n;
}

/* Returns the reads per second to which the hit rate refers; 0 if there were none lately. */
static double read_rate(const struct view_context *c, const struct node *n)
{
	float recent;

	if (n->hit_rate < 0)
		return 0;
	series_read(n->series, SERIES_HIT_RATE, c->now_ms, READS_RECENT_MS + c->interval_ms, 1,
		    &recent, 1);
	return isnan(recent) ? 0 : n->reads_per_s;
}

/*
 * Masters with equal traffic stay near half height, so a full sparkline means a hot one. A silent
 * master counts with its last figure, or its failure would blow up the sparklines of its replicas.
 */
static double traffic_scale(const struct model *m, const struct deployment *d)
{
	double most = TRAFFIC_SCALE_MIN, sum = 0, count = 0;

	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (!n || n->info_at_ms == 0 || n->info.ops_per_sec < 0)
			continue;
		most = larger(most, (double)n->info.ops_per_sec);
		sum += (double)n->info.ops_per_sec;
		count++;
	}
	return totals_round_scale(larger(most, 1.5 * sum / larger(count, 1)));
}

struct totals totals_now(const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct totals t = {.ops = FACT_UNKNOWN,
			   .clients = FACT_UNKNOWN,
			   .keys = FACT_UNKNOWN,
			   .memory_bytes = FACT_UNKNOWN,
			   .rates = {FACT_UNKNOWN, FACT_UNKNOWN, FACT_UNKNOWN},
			   .traffic_scale = traffic_scale(c->model, d)};

	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct node *n = model_node(c->model, d->groups[i]->master_id);

		if (!counts_as_master(n))
			continue;
		t.masters++;
		if (is_reporting(c, n))
			add_master(&t, n);
	}
	return t;
}

double totals_hit_percent(const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	double reads = 0, hits = 0;

	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct node *n = model_node(c->model, d->groups[i]->master_id);

		if (!counts_as_master(n) || !is_reporting(c, n))
			continue;
		double rate = read_rate(c, n);

		reads += rate;
		hits += rate * n->hit_rate;
	}
	return reads > 0 ? units_percent(hits, reads) : -1;
}

const char *totals_bound(const struct totals *t)
{
	return t->reporting > 0 && t->reporting < t->masters ? ">" : "";
}

bool totals_stands_out(const struct totals *t, int64_t ops)
{
	if (t->reporting < 2 || ops < STANDS_OUT_OPS)
		return false;
	double others = ((double)t->ops - (double)ops) / (double)(t->reporting - 1);

	return (double)ops >= STANDS_OUT_FACTOR * others;
}

double totals_round_scale(double most)
{
	static const double steps[] = {1, 1.5, 2, 3, 5, 7};
	double power = 1;

	while (power < 1e30 && most > 7 * power)
		power *= 10;
	for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++)
		if (most <= steps[i] * power)
			return steps[i] * power;
	return most;
}

/* --- over time ------------------------------------------------------------------------------- */

int64_t totals_last_cell(const struct view_context *c)
{
	return c->now_ms / SERIES_STEP_MS;
}

/* With two polls in each cell, an empty cell is a gap. With fewer, a value holds for a while. */
static void read_node_before(const struct view_context *c, const struct node *n, enum series_id id,
			     int later_cells, float *values, int count)
{
	int64_t hold_ms = 2 * c->interval_ms - SERIES_STEP_MS;
	int64_t end_ms = c->now_ms - (int64_t)(1 + later_cells) * SERIES_STEP_MS;

	series_read(n->series, id, end_ms, hold_ms, 1, values, (size_t)count);
}

void totals_read_node(const struct view_context *c, const struct node *n, enum series_id id,
		      float *values, int count)
{
	read_node_before(c, n, id, 0, values, count);
}

struct reading {
	const struct view_context *c;
	struct total_cell *cells;
	int count;
	bool is_traffic_only;
	struct promotion {
		uint32_t old_id, new_id;
		int cell;            /* the first one of the new master */
	} promotions[FAILOVERS_MAX]; /* within the cells, newest first */
	size_t promotion_count;
};

static void find_promotions(struct reading *r)
{
	const struct model *m = r->c->model;
	int64_t first_cell = totals_last_cell(r->c) - r->count + 1;

	for (size_t i = model_failover_count(m); i-- > 0 && r->promotion_count < FAILOVERS_MAX;) {
		const struct failover_record *f = model_failover_at(m, i);
		int64_t at_ms = failover_replaced_ms(f);
		int64_t cell = at_ms / SERIES_STEP_MS + 1 - first_cell;

		if (f->deployment_id == r->c->deployment_id && at_ms != 0 && cell > 0)
			r->promotions[r->promotion_count++] = (struct promotion){
			    f->old_master_id, model_node_resolve(m, f->new_master_id),
			    cell < r->count ? (int)cell : r->count};
	}
}

/* Adds a server's series, multiplied by `factor`, to the cells from `from` up to `end`. */
static void add_series(const struct reading *r, const struct node *n, enum total_line line,
		       double factor, int from, int end)
{
	static const struct {
		enum series_id id;
		bool is_sum; /* else the highest value counts */
	} lines[TOTAL_LINES] = {
	    [TOTAL_OPS] = {SERIES_OPS, true},       [TOTAL_REPLY] = {SERIES_LATENCY, false},
	    [TOTAL_LAG] = {SERIES_DELAY, false},    [TOTAL_SHARE] = {SERIES_MEMORY, false},
	    [TOTAL_MEMORY] = {SERIES_MEMORY, true}, [TOTAL_CLIENTS] = {SERIES_CLIENTS, true}};
	float values[SERIES_CELLS];

	if (r->is_traffic_only && line != TOTAL_OPS)
		return;
	read_node_before(r->c, n, lines[line].id, r->count - end, values + from, end - from);
	for (int i = from; i < end; i++) {
		float *total = &r->cells[i].values[line], value = values[i] * (float)factor;

		if (isnan(value))
			continue;
		if (lines[line].is_sum && !isnan(*total))
			*total += value;
		else if (isnan(*total) || value > *total)
			*total = value;
		r->cells[i].reporting += line == TOTAL_OPS;
	}
}

static void add_term(const struct reading *r, const struct node *master, int from, int end)
{
	add_series(r, master, TOTAL_OPS, 1, from, end);
	add_series(r, master, TOTAL_REPLY, 1, from, end);
	add_series(r, master, TOTAL_MEMORY, 1, from, end);
	add_series(r, master, TOTAL_CLIENTS, 1, from, end);
	if (master->info.maxmemory_bytes > 0)
		add_series(r, master, TOTAL_SHARE, 100 / (double)master->info.maxmemory_bytes, from,
			   end);
}

/* Adds today's master, and the ones before it for their terms. */
static void add_masters(const struct reading *r, const struct node *master)
{
	int end = r->count;

	for (size_t i = 0; master && i < r->promotion_count; i++) {
		const struct promotion *p = &r->promotions[i];

		if (p->new_id != master->id || p->cell > end)
			continue;
		add_term(r, master, p->cell, end);
		master = model_node(r->c->model, p->old_id);
		end = p->cell;
	}
	if (master)
		add_term(r, master, 0, end);
}

/* In a pass of their own, the cache misses of many servers overlap. */
static void warm_series(const struct reading *r, const struct deployment *d)
{
	for (size_t i = 0; d && i < d->group_count; i++)
		FOR_EACH_MEMBER(n, r->c->model, d->groups[i])
			if (!r->is_traffic_only || n->id == d->groups[i]->master_id)
				series_warm(n->series, (size_t)min_int(r->count, WARM_CELLS_MAX));
}

static void read_cells(const struct view_context *c, struct total_cell *cells, int count,
		       bool is_traffic_only)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct reading r = {
	    .c = c, .cells = cells, .count = count, .is_traffic_only = is_traffic_only};

	for (int i = 0; i < count; i++) {
		cells[i].reporting = 0;
		for (enum total_line line = 0; line < TOTAL_LINES; line++)
			cells[i].values[line] = NAN;
	}
	find_promotions(&r);
	warm_series(&r, d);
	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct node *master = model_node(c->model, d->groups[i]->master_id);

		if (counts_as_master(master))
			add_masters(&r, master);
		if (is_traffic_only)
			continue;
		FOR_EACH_MEMBER(n, c->model, d->groups[i])
			add_series(&r, n, TOTAL_LAG, 1, 0, count);
	}
}

void totals_read(const struct view_context *c, struct total_cell *cells, int count)
{
	read_cells(c, cells, count, false);
}

void totals_read_traffic(const struct view_context *c, float *values, int count)
{
	struct total_cell cells[SERIES_CELLS];

	read_cells(c, cells, count, true);
	for (int i = 0; i < count; i++)
		values[i] = cells[i].values[TOTAL_OPS];
}
