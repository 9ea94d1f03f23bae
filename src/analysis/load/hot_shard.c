#include "analysis/load/hot_shard.h"

#include <stdlib.h>

#include "base/mem.h"
#include "analysis/cluster/slot_heat.h"
#include "analysis/load/slow.h"
#include "analysis/load/slow_rules.h"
#include "model/hooks.h"
#include "model/store.h"

#define COOL_PERCENT      35 /* a shard stops being hot below this load */
#define HOT_FACTOR        3  /* minimum ratio to the median load of the other masters */
#define COOL_FACTOR       2
#define CPU_PERCENT       15  /* with less CPU use, the host is the cause, not the traffic */
#define LATE_MS           250 /* higher latency indicates stalls, which are reported separately */
#define MEASURED_MIN_MS   7500
#define SLOT_PERCENT      50
#define SLOTS_SEARCH_MS   5000
#define SLOTS_REFRESH_MS  20000
#define SLOTS_DISABLED_MS 50000

static int by_value(const void *a, const void *b)
{
	return *(const int *)a - *(const int *)b;
}

/* Returns the median busy percentage of the other masters; negative if unknown. */
static int others_busy(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	int *shares = mem_alloc((d->group_count + 1) * sizeof(*shares)), median = -1;
	size_t count = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *other = model_node(m, d->groups[i]->master_id);
		struct load_point now;

		if (other != n && node_has_slots(other) && node_answers(other) &&
		    load_history_current(other, &now) && load_point_busy(&now) >= 0)
			shares[count++] = load_point_busy(&now);
	}
	qsort(shares, count, sizeof(*shares), by_value);
	if (count > 0)
		median = shares[count / 2];
	free(shares);
	return median;
}

/* With active I/O threads the main thread spins, so only event loop time proves that it is busy. */
static bool is_busy_with_traffic(const struct node *n, const struct load_point *now, int percent)
{
	bool is_measured =
	    now->ms >= MEASURED_MIN_MS && (now->busy >= 0 || n->info.io_threads_active != 1);
	bool is_starved = now->on_cpu >= 0 && now->on_cpu < CPU_PERCENT;

	if (!is_measured || is_starved || now->late_ms >= LATE_MS)
		return false;
	return load_point_busy(now) >= percent && n->info.ops_per_sec >= HOT_OPS_PER_S &&
	       !n->load->had_long_calls;
}

static bool is_hot(const struct model *m, const struct node *n, struct load_point *now)
{
	struct load_past *p = n->load_past;
	bool was_hot = p->hot_ms != 0;
	int others;

	if (!node_has_slots(n) || !load_history_current(n, now) ||
	    !is_busy_with_traffic(n, now, was_hot ? COOL_PERCENT : HOT_PERCENT))
		return false;
	others = others_busy(m, n);
	p->others_percent = others > 0 ? others : 0;
	return others >= 0 && load_point_busy(now) >= others * (was_hot ? COOL_FACTOR : HOT_FACTOR);
}

static const struct slot_heat *heat_of(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	return d && d->cluster && node_has_slots(n) ? d->cluster->heat : NULL;
}

bool hot_shard_top_slot(const struct model *m, const struct node *n, unsigned *slot, int *percent)
{
	const struct slot_heat *heat = heat_of(m, n);
	double sum = 0, max_load = 0;

	for (unsigned at = slot_heat_next_owned(n, 0); heat && at < SLOT_COUNT;
	     at = slot_heat_next_owned(n, at + 1)) {
		int64_t load = slot_heat_figure(heat, HEAT_LOAD, at, model_now_ms(m));

		if (load < 0)
			return false;
		sum += (double)load;
		if ((double)load > max_load) {
			max_load = (double)load;
			*slot = at;
		}
	}
	if (max_load > 0)
		*percent = (int)(max_load * 100 / sum);
	return max_load > 0;
}

void hot_shard_update(struct model *m, struct node *n)
{
	struct load_past *p = n ? n->load_past : NULL;
	struct load_point now;
	unsigned slot = 0;
	int percent = 0;

	if (!p || !n->member)
		return;
	if (is_hot(m, n, &now) != (p->hot_ms != 0)) {
		p->hot_ms = p->hot_ms != 0 ? 0 : m->now_ms - now.ms;
		m->changed |= TOPIC_HEALTH;
	}
	if (p->hot_ms == 0 || !hot_shard_top_slot(m, n, &slot, &percent) || percent < SLOT_PERCENT)
		percent = 0;
	p->hot_slot = slot;
	p->hot_slot_percent = percent;
}

int64_t hot_shard_poll_interval_ms(const struct model *m, const struct node *n)
{
	const struct slot_heat *heat;
	int64_t now_ms = model_now_ms(m);
	unsigned first;

	if (!n->load_past || n->load_past->hot_ms == 0)
		return 0;
	heat = heat_of(m, n);
	first = slot_heat_next_owned(n, 0);
	if (!heat || first == SLOT_COUNT)
		return SLOTS_SEARCH_MS;
	if (slot_heat_figure(heat, HEAT_LOAD, first, now_ms) != FACT_UNKNOWN)
		return SLOTS_REFRESH_MS;
	/* A server that counts keys, but no time, has cluster-slot-stats-enabled off. */
	return slot_heat_figure(heat, HEAT_KEYS, first, now_ms) != FACT_UNKNOWN &&
		       slot_heat_figure(heat, HEAT_CPU, first, now_ms) == FACT_UNKNOWN
		   ? SLOTS_DISABLED_MS
		   : SLOTS_SEARCH_MS;
}

/* Many small replies count as traffic; big replies are reported as a separate cause. */
static bool is_caused_by_traffic(const struct node *n, enum problem_kind slow)
{
	return slow == PROBLEM_SLOW_LIMIT || slow == PROBLEM_SLOW_COMMAND ||
	       (slow == PROBLEM_SLOW_REPLIES && !slow_replies_are_big(&n->load->reported));
}

bool hot_shard_problem(const struct node *n, struct problem *out)
{
	const struct load_past *p = n->load_past;
	struct load_point now;
	struct problem slow;
	bool is_slow;

	if (!p || p->hot_ms == 0 || !load_history_current(n, &now))
		return false;
	is_slow = slow_problem(n, &slow);
	if (is_slow && !is_caused_by_traffic(n, slow.kind))
		return false;
	*out = (struct problem){
	    .kind = is_slow ? PROBLEM_SLOW_SHARD : PROBLEM_HOT_SHARD,
	    .health = is_slow ? slow.health : HEALTH_WARNING,
	    .deployment_id = n->deployment_id,
	    .group_id = n->group_id,
	    .node_id = n->id,
	    .since_ms = is_slow ? slow.since_ms : p->hot_ms,
	    .share = (uint8_t)(load_point_busy(&now) > 0 ? load_point_busy(&now) : 0),
	    .count = load_point_busy(&now),
	    .of = p->others_percent,
	    .needed = p->hot_slot_percent > 0 ? p->hot_slot : FACT_UNKNOWN};
	return true;
}
