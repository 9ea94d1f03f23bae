#include "model/load/load_history.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/store.h"

#define POINTS_FEW   6 /* samples kept for an idle master when there are many nodes */
#define IDLE_PERCENT 15
#define BURST_MS     10000 /* stalls closer than this are merged into one entry */
#define AT_FORK_MS   2000

void load_history_free(struct load_past *p)
{
	if (!p)
		return;
	free(p->points);
	free(p->stalls);
	free(p);
}

/* --- the main thread -------------------------------------------------------------------------- */

int load_point_busy(const struct load_point *p)
{
	return p->busy != LOAD_PERCENT_UNKNOWN ? p->busy : p->on_cpu;
}

static int32_t clamp_ms(int64_t ms)
{
	return ms < 0 ? 0 : ms < STALLS_RETENTION_MS ? (int32_t)ms : STALLS_RETENTION_MS;
}

static int8_t percent_of(int64_t part_ms, int64_t ms, bool is_known)
{
	if (!is_known || ms <= 0)
		return LOAD_PERCENT_UNKNOWN;
	return (int8_t)(part_ms <= 0 ? 0 : part_ms >= ms ? 100 : (part_ms * 100 + ms / 2) / ms);
}

static void begin_point(struct load_past *p, const struct load *l)
{
	p->counted_ms = l->counted_ms;
	p->busy_ms = l->counts[LOAD_BUSY_MS];
	p->commands_ms = l->counts[LOAD_COMMANDS_MS];
	p->cpu_ms = l->counts[LOAD_CPU_MS];
	p->late_ms = 0;
}

static void trim_points(struct load_past *p, size_t max)
{
	if (p->point_count <= max)
		return;
	memmove(p->points, p->points + p->point_count - max, max * sizeof(*p->points));
	p->point_count = max;
}

static void end_point(const struct model *m, const struct node *n)
{
	struct load_past *p = n->load_past;
	const int64_t *counts = n->load->counts;
	int64_t ms = n->load->counted_ms - p->counted_ms;
	bool has_loop_time = n->info.busy_us != FACT_UNKNOWN;
	const struct load_point point = {
	    .ms = clamp_ms(ms),
	    .late_ms = clamp_ms(p->late_ms),
	    .busy = percent_of(counts[LOAD_BUSY_MS] - p->busy_ms, ms, has_loop_time),
	    .in_commands = percent_of(counts[LOAD_COMMANDS_MS] - p->commands_ms, ms, has_loop_time),
	    .on_cpu = percent_of(counts[LOAD_CPU_MS] - p->cpu_ms, ms, n->info.cpu_user_s > 0)};
	bool is_few = model_node_count(m) > LOAD_MANY_NODES && n->load->slow_ms == 0 &&
		      load_point_busy(&point) < IDLE_PERCENT;

	trim_points(p, (is_few ? POINTS_FEW : LOAD_POINTS_MAX) - 1);
	p->points = mem_realloc(p->points, (p->point_count + 1) * sizeof(*p->points));
	p->points[p->point_count++] = point;
	begin_point(p, n->load);
}

bool load_history_current(const struct node *n, struct load_point *out)
{
	const struct load_past *p = n->load_past;
	int64_t ms = 0, busy = 0, in_commands = 0, on_cpu = 0;

	if (!p || p->point_count == 0)
		return false;
	*out = p->points[p->point_count - 1];
	for (size_t i = p->point_count; i-- > 0 && ms < LOAD_NOW_MS - LOAD_NOW_MS / 20;) {
		const struct load_point *point = &p->points[i];

		ms += point->ms;
		busy += (int64_t)point->busy * point->ms;
		in_commands += (int64_t)point->in_commands * point->ms;
		on_cpu += (int64_t)point->on_cpu * point->ms;
		if (point->late_ms > out->late_ms)
			out->late_ms = point->late_ms;
	}
	out->ms = clamp_ms(ms);
	out->busy = percent_of(busy / 100, ms, out->busy >= 0);
	out->in_commands = percent_of(in_commands / 100, ms, out->in_commands >= 0);
	out->on_cpu = percent_of(on_cpu / 100, ms, out->on_cpu >= 0);
	return true;
}

/* --- stalls ----------------------------------------------------------------------------------- */

static void drop_stall(struct load_past *p, size_t at)
{
	p->stall_count--;
	memmove(p->stalls + at, p->stalls + at + 1, (p->stall_count - at) * sizeof(*p->stalls));
	if (p->stall_count > 0)
		return;
	free(p->stalls);
	p->stalls = NULL;
}

/*
 * Drops the shortest stall of the older half. The newer half is needed to detect periodic stalls.
 */
static void make_room(struct load_past *p)
{
	size_t shortest = 0;

	if (p->stall_count < STALLS_MAX)
		return;
	for (size_t i = 1; i < STALLS_MAX / 2; i++)
		if (p->stalls[i].ms < p->stalls[shortest].ms)
			shortest = i;
	drop_stall(p, shortest);
}

static void merge_stall(struct past_stop *burst, const struct past_stop *stall)
{
	if (stall->from_ms < burst->from_ms)
		burst->from_ms = stall->from_ms;
	if (stall->until_ms > burst->until_ms)
		burst->until_ms = stall->until_ms;
	if (stall->command[0] && (stall->ms >= burst->ms || !burst->command[0]))
		memcpy(burst->command, stall->command, sizeof(burst->command));
	if (stall->ms > burst->ms)
		burst->ms = stall->ms;
	if (stall->fork != FORK_NONE)
		burst->fork = stall->fork;
}

void load_history_add_stall(struct load_past *p, const struct past_stop *stall)
{
	if (p->stall_count > 0 &&
	    stall->from_ms - p->stalls[p->stall_count - 1].until_ms <= BURST_MS) {
		merge_stall(&p->stalls[p->stall_count - 1], stall);
		return;
	}
	make_room(p);
	p->stalls = mem_realloc(p->stalls, (p->stall_count + 1) * sizeof(*p->stalls));
	p->stalls[p->stall_count++] = *stall;
}

static enum stall_fork fork_of(const struct info_facts *f)
{
	if (f->aof_rewrite_in_progress == 1)
		return FORK_REWRITE;
	for (size_t i = 0; i < f->replica_count; i++)
		if (strcmp(f->replicas[i].state, "online") != 0)
			return FORK_RESYNC;
	return f->rdb_bgsave_in_progress == 1 ? FORK_SAVE : FORK_OTHER;
}

/*
 * Records a long fork as a stall. A short fork is attached to a stall that just ended, because the
 * child's disk writes may have caused it.
 */
static void record_fork(const struct model *m, const struct node *n)
{
	struct load_past *p = n->load_past;
	struct past_stop *last = p->stall_count > 0 ? &p->stalls[p->stall_count - 1] : NULL;
	int64_t ms = clamp_ms(n->info.fork_us / 1000), before = p->forks;

	p->forks = n->info.forks > 0 ? n->info.forks : 0;
	if (p->forks <= before)
		return;
	if (ms >= STALL_MIN_MS)
		load_history_add_stall(p, &(struct past_stop){.from_ms = m->now_ms - ms,
							      .until_ms = m->now_ms,
							      .ms = ms,
							      .fork = fork_of(&n->info)});
	else if (last && m->now_ms - last->from_ms - last->ms <= AT_FORK_MS)
		last->fork = fork_of(&n->info);
}

/*
 * True if another server replied quickly during the stall, which rules out redoubt and its network.
 */
static bool other_node_was_responsive(const struct model *m, const struct node *n,
				      const struct load_stop *stall)
{
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other != n && other->info_at_ms > stall->from_ms + stall->ms / 3 &&
		    other->link.since_ms < stall->from_ms &&
		    other->link.rtt_us / 1000 < STALL_MIN_MS)
			return true;
	return false;
}

/* A stall is recorded when it ends, and updated when commandstats identify its command. */
static void record_long_stall(const struct model *m, const struct node *n)
{
	struct load_past *p = n->load_past;
	const struct load_stop *stall = &n->load->stall;
	bool is_named = stall->command[0] != '\0', is_new = stall->from_ms != p->copied_ms;
	struct past_stop entry = {
	    .from_ms = stall->from_ms, .until_ms = stall->from_ms + stall->ms, .ms = stall->ms};

	if (stall->ms == 0 || (!is_new && is_named == p->copied_with_command))
		return;
	p->copied_ms = stall->from_ms;
	p->copied_with_command = is_named;
	if (is_new && stall->ms > p->late_ms)
		p->late_ms = stall->ms;
	memcpy(entry.command, stall->command, sizeof(entry.command));
	if (is_named ||
	    (model_node_count(m) <= LOAD_MANY_NODES && other_node_was_responsive(m, n, stall)))
		load_history_add_stall(p, &entry);
}

static void record_latency(const struct node *n, int64_t rtt_ms)
{
	struct load_past *p = n->load_past;
	const struct load *l = n->load;
	int64_t late_ms = clamp_ms(
	    rtt_ms - (l->quickest_ms < l->was_quickest_ms ? l->quickest_ms : l->was_quickest_ms));

	if (late_ms > p->late_ms)
		p->late_ms = late_ms;
}

/* --- observations ----------------------------------------------------------------------------- */

/* Drops the samples after a demotion or restart. Keeps the stalls, which may explain a failover. */
static void end_sampling(struct node *n)
{
	struct load_past *p = n->load_past;

	free(p->points);
	p->points = NULL;
	p->point_count = 0;
	p->counted_ms = p->hot_ms = p->hot_slot_percent = 0;
	if (p->stall_count > 0)
		return;
	load_history_free(p);
	n->load_past = NULL;
}

static void start_sampling(const struct model *m, struct node *n)
{
	if (!n->load_past) {
		n->load_past = mem_alloc(sizeof(*n->load_past));
		n->load_past->first_ms = m->now_ms;
	}
	n->load_past->forks = n->info.forks > 0 ? n->info.forks : 0;
	begin_point(n->load_past, n->load);
}

static bool handle_info(const struct model *m, const struct observation *obs, struct node *n)
{
	record_latency(n, obs->rtt_us / 1000);
	record_fork(m, n);
	if (n->load->counted_ms == n->load_past->counted_ms)
		return false;
	end_point(m, n);
	return true;
}

struct node *load_history_observe(struct model *m, const struct observation *obs)
{
	bool is_info = obs->question == ASK_INFO;
	struct node *n =
	    is_info || obs->question == ASK_COMMANDS ? node_get(m, obs->node_id) : NULL;
	struct load_past *p = n ? n->load_past : NULL;

	if (!n || obs->answer != ANSWER_OK)
		return NULL;
	while (p && p->stall_count > 0 && m->now_ms - p->stalls[0].until_ms > STALLS_RETENTION_MS)
		drop_stall(p, 0);
	if (p && (!n->load || n->load->first_ms > p->counted_ms))
		end_sampling(n);
	if (!n->load)
		return NULL;
	if (!n->load_past || n->load_past->counted_ms == 0) {
		start_sampling(m, n);
		return NULL;
	}
	record_long_stall(m, n);
	return is_info && n->info_at_ms == m->now_ms && handle_info(m, obs, n) ? n : NULL;
}
