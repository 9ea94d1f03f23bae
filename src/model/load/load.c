#include "model/load/load.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/load/fsync_waits.h"

#define SPAN_MS            1750 /* two polls, even if the first reply was slightly late */
#define BASE_RTT_WINDOW_MS 300000
#define DELAY_MS           50
#define DISK_DELAY_MS      25
#define QUEUED_MS          2
#define DETAIL_MS          600000

/* Thresholds and intervals for requesting commandstats. */
#define LATE_MS          100
#define QUEUE_MS         20
#define QUEUE_PERCENT    10
#define BUSY_PERCENT     15
#define BUSY_INTERVAL_MS 5000
#define IDLE_INTERVAL_MS 60000

#define FORK_MS            200
#define FORK_BYTES         100000000 /* a smaller server forks slowly only on a busy host */
#define ABOVE_MAXMEMORY_MS 250
#define SWAP_BYTES         100000000

static void free_detail(struct load *l)
{
	if (!l->detail)
		return;
	free(l->detail->recent.items);
	free(l->detail->past.items);
	free(l->detail->slow_log.calls);
	free(l->detail->large_replies.calls);
	free(l->detail);
	l->detail = NULL;
}

struct load_detail *load_obtain_detail(struct load *l, int64_t now_ms)
{
	if (!l->detail)
		l->detail = mem_alloc(sizeof(*l->detail));
	l->detail->needed_ms = now_ms;
	return l->detail;
}

void load_free(struct load *l)
{
	if (!l)
		return;
	free_detail(l);
	free(l->spans);
	free(l->commands);
	free(l);
}

int64_t load_busy_ms(const struct load_span *s)
{
	if (s->deltas[LOAD_BUSY_MS] > 0)
		return s->deltas[LOAD_BUSY_MS];
	return s->deltas[LOAD_COMMANDS_MS] > s->deltas[LOAD_CPU_MS] ? s->deltas[LOAD_COMMANDS_MS]
								    : s->deltas[LOAD_CPU_MS];
}

int64_t load_base_rtt_ms(const struct load *l)
{
	return l->quickest_ms < l->was_quickest_ms ? l->quickest_ms : l->was_quickest_ms;
}

bool load_lacks_counters(const struct load *l)
{
	return l->slow_ms != 0 && l->counted_ms == l->first_ms;
}

struct load_span *load_pending_span(const struct load *l)
{
	return l->needs_evaluation && l->span_count > 0 ? &l->spans[l->span_count - 1] : NULL;
}

int64_t load_clamp(int64_t figure)
{
	return figure < 0 ? 0 : figure < LOAD_FIGURE_MAX ? figure : LOAD_FIGURE_MAX;
}

/* --- reply latency ---------------------------------------------------------------------------- */

static void record_latency(struct load *l, int64_t late_ms, int64_t now_ms)
{
	late_ms = load_clamp(late_ms);
	if (late_ms > l->late_ms)
		l->late_ms = late_ms;
	if (late_ms >= LOAD_STALL_MS && !l->stall.is_open)
		l->stall =
		    (struct load_stop){.from_ms = now_ms - late_ms, .ms = late_ms, .is_open = true};
}

/*
 * A fast reply from another server rules out redoubt and its own network as the cause of a delay.
 */
static bool others_are_prompt(const struct model *m, const struct node *n, int64_t ms)
{
	if (model_node_count(m) > LOAD_MANY_NODES)
		return false;
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other != n && node_answers(other) && other->link.rtt_us >= 0 &&
		    other->link.rtt_us / 500 < ms)
			return true;
	return false;
}

/*
 * With appendfsync always, a reply waits for up to two fsyncs. No counter shows that before Redis
 * 7.2.
 */
static bool may_be_disk(const struct model *m, const struct node *n, int64_t ms)
{
	bool is_known;

	return ms >= load_base_rtt_ms(n->load) + DISK_DELAY_MS && fsync_waits_are_uncounted(n) &&
	       (server_config_of(n, CONFIG_FSYNC_ALWAYS, &is_known) == 1 || !is_known) &&
	       others_are_prompt(m, n, ms);
}

static bool is_near_minimum(int64_t ms, int64_t min_ms, bool is_disk)
{
	return ms <= (is_disk ? 2 : 1) * (min_ms + min_ms / 4);
}

static void record_delay(struct load *l, int64_t ms, int64_t now_ms, bool is_disk)
{
	if ((!is_disk && ms < load_base_rtt_ms(l) + DELAY_MS) || ms < 2 * load_base_rtt_ms(l)) {
		l->delayed_ms = l->delay_ms = 0;
		return;
	}
	if (l->delayed_ms == 0 || !is_near_minimum(l->delay_ms, ms, is_disk)) {
		l->delayed_ms = now_ms;
		l->delay_ms = ms;
		l->delayed_replies = l->even_replies = 0;
	}
	if (ms < l->delay_ms)
		l->delay_ms = ms;
	l->delayed_replies = load_clamp(l->delayed_replies + 1);
	l->even_replies = load_clamp(l->even_replies + is_near_minimum(ms, l->delay_ms, is_disk));
}

/*
 * Only latency above the base round-trip time counts, so that a distant server is not called slow.
 */
static void record_round_trip(struct load *l, int64_t ms, int64_t now_ms, bool is_disk)
{
	if (now_ms - l->quickest_from_ms >= BASE_RTT_WINDOW_MS) {
		l->was_quickest_ms = l->quickest_ms;
		l->quickest_ms = ms;
		l->quickest_from_ms = now_ms;
	}
	if (ms < l->quickest_ms)
		l->quickest_ms = ms;
	record_delay(l, ms, now_ms, is_disk);
	ms -= load_base_rtt_ms(l);
	l->late_sum_ms = load_clamp(l->late_sum_ms + ms);
	l->replies = load_clamp(l->replies + 1);
	record_latency(l, ms, now_ms);
}

static bool has_waited_in_queue(const struct model *m, const struct node *n, int64_t ms)
{
	return n->info.busy_us <= 0 && n->info.ops_per_sec >= LOAD_MANY_COMMANDS &&
	       ms >= 2 * load_base_rtt_ms(n->load) + QUEUED_MS && others_are_prompt(m, n, ms);
}

static void record_timeout(struct load *l, const struct observation *obs, int64_t now_ms)
{
	if (l->unanswered_ms == 0)
		l->unanswered_ms = obs->sent_ms;
	if (obs->question != ASK_INFO)
		return;
	l->timeouts = load_clamp(l->timeouts + 1);
	l->timeout_ms = now_ms;
	l->overdue |= l->timeouts > 1;
}

void load_observe_reply(const struct model *m, const struct observation *obs, struct node *n)
{
	struct load *l = n->load;
	int64_t now_ms = model_now_ms(m);
	bool had_timed_out;

	if (!l || obs->answer == ANSWER_LOST || obs->sent_ms == 0)
		return;
	if (obs->answer == ANSWER_TIMEOUT) {
		record_timeout(l, obs, now_ms);
		return;
	}
	/* After consecutive timeouts, the link still delivers the reply to a timed-out request. */
	had_timed_out = obs->sent_ms < l->timeout_ms;
	if (obs->question == ASK_INFO && !had_timed_out)
		l->timeouts = 0;
	l->was_refused |= obs->answer == ANSWER_REFUSED || obs->action_errors > 0;
	if (obs->question == ASK_COMMANDS) {
		l->polled_ms = now_ms;
		l->commands_due = false;
		l->stall.is_open &= obs->answer == ANSWER_OK;
	}
	if (l->unanswered_ms != 0)
		record_latency(l, now_ms - (had_timed_out ? obs->sent_ms : l->unanswered_ms),
			       now_ms);
	l->unanswered_ms = 0;
}

/* --- counters --------------------------------------------------------------------------------- */

static int64_t cpu_ms(const struct info_facts *f)
{
	double ms = (f->cpu_user_s + f->cpu_system_s) * 1000;

	return ms > 0 && ms < (double)LOAD_FIGURE_MAX ? (int64_t)ms : 0;
}

static void read_counters(const struct info_facts *f, int64_t out[static LOAD_COUNTER_COUNT])
{
	const int64_t counts[LOAD_COUNTER_COUNT] = {[LOAD_BUSY_MS] = f->busy_us / 1000,
						    [LOAD_COMMANDS_MS] = f->in_commands_us / 1000,
						    [LOAD_CPU_MS] = cpu_ms(f),
						    [LOAD_COMMANDS] = f->commands_processed,
						    [LOAD_CONNECTIONS] = f->connections_received,
						    [LOAD_FORKS] = f->forks,
						    [LOAD_LATE_FSYNCS] = f->late_fsyncs,
						    [LOAD_EVICTED] = f->evicted_keys,
						    [LOAD_EXPIRED] = f->expired_keys,
						    [LOAD_EXPIRY_MS] = f->expiry_ms,
						    [LOAD_SENT_BYTES] = f->net_output_bytes,
						    [LOAD_STREAM_BYTES] = f->master_repl_offset};

	for (size_t i = 0; i < LOAD_COUNTER_COUNT; i++)
		out[i] = counts[i] > 0 && counts[i] < INT64_C(1) << 53 ? counts[i] : 0;
}

static void read_deltas(const struct load *l, const struct info_facts *f,
			int64_t out[static LOAD_COUNTER_COUNT])
{
	read_counters(f, out);
	for (size_t i = 0; i < LOAD_COUNTER_COUNT; i++)
		out[i] = load_clamp(out[i] - l->counts[i]);
}

struct load_span load_open_span(const struct node *n)
{
	struct load_span s = {.from_ms = n->load->counted_ms,
			      .ms = load_clamp(n->info_at_ms - n->load->counted_ms)};

	read_deltas(n->load, &n->info, s.deltas);
	return s;
}

void load_drop_spans(struct load *l, size_t count)
{
	if (count == 0)
		return;
	l->span_count -= count;
	memmove(l->spans, l->spans + count, l->span_count * sizeof(*l->spans));
	if (l->span_count > 0)
		return;
	free(l->spans);
	l->spans = NULL;
}

static void begin_span(struct load *l, const struct info_facts *f, int64_t now_ms)
{
	read_counters(f, l->counts);
	l->counted_ms = now_ms;
	l->late_ms = l->late_sum_ms = l->replies = l->queued = 0;
	l->overdue = false;
}

static bool serves_full_sync(const struct info_facts *f)
{
	for (size_t i = 0; i < f->replica_count; i++)
		if (strcmp(f->replicas[i].state, "online") != 0)
			return true;
	return false;
}

/* mem_fragmentation_bytes is resident minus used memory, so a negative value suggests swapping. */
static int64_t swapped_bytes(const struct info_facts *f)
{
	int64_t bytes = f->fragmentation_bytes != FACT_UNKNOWN ? -f->fragmentation_bytes : 0;

	return bytes >= SWAP_BYTES && bytes >= f->used_memory_bytes / 10 ? load_clamp(bytes) : 0;
}

/*
 * Returns the bytes sent, minus replication traffic; 0 for older recordings without that counter.
 */
static int64_t sent_to_clients(const struct load *l, const struct load_span *s, size_t replicas)
{
	if (l->counts[LOAD_SENT_BYTES] == 0)
		return 0;
	return load_clamp(s->deltas[LOAD_SENT_BYTES] -
			  s->deltas[LOAD_STREAM_BYTES] *
			      (int64_t)(replicas < 1000 ? replicas : 1000));
}

/* Closes the measurement interval. A counter that fell (CONFIG RESETSTAT) gets a delta of 0. */
static const struct load_span *end_span(const struct model *m, struct load *l,
					const struct info_facts *f)
{
	int64_t now_ms = model_now_ms(m);
	struct load_span s = {.from_ms = l->counted_ms,
			      .ms = load_clamp(now_ms - l->counted_ms),
			      .late_ms = l->late_ms,
			      .mean_late_ms = l->replies > 0 ? l->late_sum_ms / l->replies : 0,
			      .replies = l->replies,
			      .queued = l->queued,
			      .swapped_bytes = swapped_bytes(f),
			      .syncs = serves_full_sync(f),
			      .above_maxmemory = f->above_maxmemory_ms >= ABOVE_MAXMEMORY_MS,
			      .overdue = l->overdue,
			      .has_many_nodes = model_node_count(m) > LOAD_MANY_NODES,
			      .has_aof = f->aof_enabled == 1,
			      .io_threads = f->io_threads_active == 1};

	read_deltas(l, f, s.deltas);
	if (s.deltas[LOAD_FORKS] > 0)
		s.fork_ms = load_clamp(f->fork_us / 1000);
	s.fork_stalled = s.fork_ms >= FORK_MS && f->used_memory_bytes >= FORK_BYTES;
	s.deltas[LOAD_SENT_BYTES] = sent_to_clients(l, &s, f->replica_count);
	load_drop_spans(l, l->span_count == LOAD_SPANS_MAX);
	l->spans = mem_realloc(l->spans, (l->span_count + 1) * sizeof(*l->spans));
	l->spans[l->span_count++] = s;
	l->needs_evaluation = true;
	begin_span(l, f, now_ms);
	return &l->spans[l->span_count - 1];
}

/*
 * Before Redis 7.2, only commandstats reveal a server that is busy in commands but gets little CPU.
 */
static bool may_hide_work(const struct load_span *s)
{
	return s->deltas[LOAD_BUSY_MS] == 0 && s->mean_late_ms >= QUEUE_MS &&
	       s->deltas[LOAD_CPU_MS] * 100 >= s->ms * QUEUE_PERCENT;
}

/*
 * Returns the commandstats interval for an idle master. Before Redis 7.2, INFO omits the time that
 * commands spend off the CPU, and periodic stalls can fall between polls. So such masters are
 * polled more often if there are few nodes.
 */
static int64_t idle_interval_ms(const struct model *m, const struct load *l)
{
	int64_t ms = (int64_t)model_node_count(m) * IDLE_INTERVAL_MS / LOAD_MANY_NODES;

	if (l->counts[LOAD_BUSY_MS] > 0 || ms > IDLE_INTERVAL_MS)
		return IDLE_INTERVAL_MS;
	return ms > BUSY_INTERVAL_MS ? ms : BUSY_INTERVAL_MS;
}

/* Even an idle master is polled regularly, to have a baseline for explaining a stall. */
static bool needs_commandstats(const struct model *m, const struct load *l,
			       const struct load_span *s)
{
	int64_t ago_ms = model_now_ms(m) - l->polled_ms;
	bool is_busy = load_busy_ms(s) * 100 >= s->ms * BUSY_PERCENT;

	if (l->span_count > 1 || l->had_long_calls ||
	    ((s->late_ms >= LATE_MS || may_hide_work(s)) && !s->has_many_nodes))
		return true;
	return ago_ms >= (is_busy ? BUSY_INTERVAL_MS : idle_interval_ms(m, l));
}

/* Allocates n->load. The commandstats polls of different masters are staggered over a minute. */
static void start_measuring(const struct model *m, const struct observation *obs, struct node *n)
{
	int64_t now_ms = model_now_ms(m);
	struct load *l = n->load = mem_alloc(sizeof(*n->load));

	memcpy(l->run_id, n->run_id, sizeof(l->run_id));
	l->first_ms = l->quickest_from_ms = now_ms;
	l->quickest_ms = l->was_quickest_ms = load_clamp(obs->rtt_us / 1000);
	l->polled_ms = now_ms - (int64_t)n->id * 1000 % IDLE_INTERVAL_MS;
	l->commands_due = model_node_count(m) <= LOAD_MANY_NODES;
	begin_span(l, &n->info, now_ms);
}

void load_observe_info(const struct model *m, const struct observation *obs, struct node *n)
{
	int64_t now_ms = model_now_ms(m);
	struct load *l = n->load;

	if (!l) {
		start_measuring(m, obs, n);
		return;
	}
	if (obs->rtt_us >= 0) {
		record_round_trip(l, obs->rtt_us / 1000, now_ms,
				  may_be_disk(m, n, obs->rtt_us / 1000));
		fsync_waits_observe(m, n, obs->rtt_us / 1000);
	}
	if (has_waited_in_queue(m, n, obs->rtt_us / 1000))
		l->queued = load_clamp(l->queued + 1);
	if (l->detail && now_ms - l->detail->needed_ms > DETAIL_MS)
		free_detail(l);
	if (now_ms - l->counted_ms >= (load_lacks_counters(l) ? LOAD_HELD_MS : SPAN_MS) ||
	    (l->late_ms >= LOAD_HELD_MS && now_ms > l->counted_ms))
		l->commands_due |= needs_commandstats(m, l, end_span(m, l, &n->info));
	l->commands_due |= l->stall.is_open;
}
