#include "analysis/health/peak_log.h"

#include <math.h>

#include "analysis/health/outages.h"
#include "model/failover/failovers.h"
#include "model/peaks.h"
#include "model/series.h"
#include "model/store.h"

#define QUICK_REPLY_MS 16.0f
#define MARK_EVERY_MS  10000
/* An outage or a promotion may be confirmed this long after its time. */
#define MARK_WINDOW_MS 120000

/* --- figures --------------------------------------------------------------------------------- */

static const struct peak_cell unknown = {.values = {NAN, NAN, NAN, NAN, NAN, NAN}};

/* Returns the newest complete cell. With a long interval, a value holds until the next poll. */
static float last_value(const struct model *m, const struct node *n, enum series_id id)
{
	float value;

	series_read(n->series, id, m->now_ms - SERIES_STEP_MS, m->late_after_ms - SERIES_STEP_MS, 1,
		    &value, 1);
	return value;
}

static float higher(float a, float b)
{
	return isnan(a) || b > a ? b : a;
}

static float sum(float a, float b)
{
	return isnan(a) || isnan(b) ? higher(a, b) : a + b;
}

/* Noise that no graph shows would fill the history of a large deployment. */
static float in_steps(float value, float step)
{
	/* False for NAN, too. */
	return value >= 0 && value < 1e6f ? (float)(int)(value / step + 0.5f) * step : value;
}

static struct peak_cell cell_of_group(const struct model *m, const struct group *g,
				      const struct node *master)
{
	struct peak_cell cell = unknown;

	FOR_EACH_MEMBER(n, m, g)
		if (n != master)
			cell.values[PEAK_LAG] = higher(
			    cell.values[PEAK_LAG], in_steps(last_value(m, n, SERIES_DELAY), 0.1f));
	if (!master)
		return cell;
	cell.values[PEAK_OPS] = last_value(m, master, SERIES_OPS);
	cell.values[PEAK_REPLY] = last_value(m, master, SERIES_LATENCY);
	if (cell.values[PEAK_REPLY] < QUICK_REPLY_MS)
		cell.values[PEAK_REPLY] = in_steps(cell.values[PEAK_REPLY], QUICK_REPLY_MS / 4);
	cell.values[PEAK_MEMORY] = last_value(m, master, SERIES_MEMORY);
	cell.values[PEAK_CLIENTS] = last_value(m, master, SERIES_CLIENTS);
	if (master->info.maxmemory_bytes > 0)
		cell.values[PEAK_SHARE] =
		    100 * cell.values[PEAK_MEMORY] / (float)master->info.maxmemory_bytes;
	cell.marks = isnan(cell.values[PEAK_OPS]) ? 0 : MARK_COMPLETE;
	return cell;
}

static void add_to_total(struct peak_cell *total, const struct peak_cell *cell)
{
	for (enum peak_line line = 0; line < PEAK_LINES; line++) {
		bool is_sum = line == PEAK_OPS || line == PEAK_MEMORY || line == PEAK_CLIENTS;

		total->values[line] = is_sum ? sum(total->values[line], cell->values[line])
					     : higher(total->values[line], cell->values[line]);
	}
	total->marks &= cell->marks;
}

static void log_figures(const struct model *m, struct deployment *d)
{
	struct peak_cell total = unknown;
	bool has_master = false;

	total.marks = MARK_COMPLETE;
	for (size_t i = 0; i < d->group_count; i++) {
		struct group *g = d->groups[i];
		const struct node *master = model_node(m, g->master_id);

		/* Two names of one master count once. */
		if (master && (node_is_former_master(master) || master->group_id != g->id))
			continue;
		const struct peak_cell cell = cell_of_group(m, g, master);

		peaks_add(&g->peaks, m->wall_ms, &cell);
		add_to_total(&total, &cell);
		has_master = true;
	}
	if (has_master)
		peaks_add(&d->peaks, m->wall_ms, &total);
}

/* --- marks ----------------------------------------------------------------------------------- */

/* Group 0 stands for all masters. */
static void mark_period(const struct model *m, const struct deployment *d, uint32_t group_id,
			int64_t from_ms, int64_t to_ms, enum peak_mark mark)
{
	int64_t from_wall_ms = model_wall_ms(m, from_ms), to_wall_ms = model_wall_ms(m, to_ms);

	peaks_mark(d->peaks, from_wall_ms, to_wall_ms, mark);
	for (size_t i = 0; i < d->group_count; i++)
		if (group_id == 0 || d->groups[i]->id == group_id)
			peaks_mark(d->groups[i]->peaks, from_wall_ms, to_wall_ms, mark);
}

/* True if d has recent events, or an outage that may go on without any. */
static bool may_have_outage(const struct model *m, const struct deployment *d, int64_t since_ms)
{
	const struct event_log *log = model_events(m);
	const uint8_t *newest = &d->peaks->marks[PEAKS_HOUR_CELLS - 1];

	if ((newest[0] | newest[-1]) & MARK_OUTAGE)
		return true;
	for (size_t i = event_log_count(log); i-- > 0 && event_log_at(log, i)->last_ms >= since_ms;)
		if (event_log_at(log, i)->deployment_id == d->id)
			return true;
	return false;
}

static void mark_outages(const struct model *m, const struct deployment *d, int64_t since_ms)
{
	struct outages list;

	if (!d->peaks || !may_have_outage(m, d, since_ms))
		return;
	outages_by_cause(m, d, since_ms, m->now_ms, &list);
	for (size_t i = 0; i < list.count; i++) {
		const struct outage *o = &list.items[i];

		mark_period(m, d, o->group_id, o->from_ms > since_ms ? o->from_ms : since_ms,
			    o->to_ms < m->now_ms ? o->to_ms : m->now_ms, MARK_OUTAGE);
	}
	outages_free(&list);
}

static void mark_promotions(const struct model *m, int64_t since_ms)
{
	for (size_t i = 0; i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);
		const struct deployment *d = model_deployment(m, f->deployment_id);
		int64_t at_ms = failover_replaced_ms(f);

		if (d && at_ms >= since_ms && at_ms <= m->now_ms &&
		    failover_time_is_known(f, at_ms) && !failover_lost_race(m, f))
			mark_period(m, d, f->group_id, at_ms, at_ms,
				    failover_is_switchover(f) ? MARK_SWITCHOVER : MARK_FAILOVER);
	}
}

void peak_log_update(struct model *m, int64_t before_ms)
{
	bool marks_are_due = m->now_ms / MARK_EVERY_MS != before_ms / MARK_EVERY_MS;

	if (m->now_ms / SERIES_STEP_MS == before_ms / SERIES_STEP_MS)
		return;
	FOR_EACH_DEPLOYMENT(d, m) {
		log_figures(m, deployment_get(m, d->id));
		if (marks_are_due)
			mark_outages(m, d, m->now_ms - MARK_WINDOW_MS);
	}
	if (marks_are_due)
		mark_promotions(m, m->now_ms - MARK_WINDOW_MS);
}
