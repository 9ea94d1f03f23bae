/* A busy machine delays answers and stretches each time that a server takes by the clock. So no rule goes by lateness
 * alone below a second, and none by a single span. */
#include "model/slow.h"

#include <string.h>

#define SPANS_LEAST       3
#define STOPS_SPANS_LEAST 4 /* no number of the server's own bears them out */
#define DISK_SPANS_LEAST  2 /* each late fsync is 2 s of evidence by itself */

#define MEAN_WAIT_MS       15
#define MEAN_WAIT_GRAVE_MS 1000
#define QUEUE_MS           30 /* late, while the main thread has no break */
#define LATE_MS            250
#define STILL_MS           1000
#define FORK_MS            200
#define KEYS_A_SECOND      10000

#define LOOK_LATE_MS 100
#define LOOK_MOST_MS 20000
#define LOOK_DISK_MS 4000 /* a late fsync is counted after 2 s: aof.c:flushAppendOnlyFile */
#define FOUND_MS     3000 /* slow so soon after the first look: it may have begun before */

static bool takes(int64_t part_ms, int64_t ms, int percent)
{
	return ms > 0 && part_ms * 100 >= ms * percent;
}

static int64_t percent_of(int64_t part_ms, int64_t ms)
{
	return ms <= 0 ? 0 : part_ms >= ms ? 100 : part_ms * 100 / ms;
}

static int64_t a_second(const struct load_span *s, enum load_counter counter)
{
	return s->ms > 0 ? s->grown[counter] * 1000 / s->ms : 0;
}

static bool is_busy(const struct load_span *s, int percent)
{
	return takes(load_busy_ms(s), s->ms, percent);
}

static int64_t call_ms(const struct load_span *s)
{
	return s->calls > 0 ? s->command_ms / s->calls : 0;
}

/* A client that comes during a call waits for half of it on average. */
static int64_t mean_wait_ms(const struct load_span *s)
{
	return percent_of(s->command_ms, s->measured_ms) * call_ms(s) / 200;
}

/* Among long calls a client waits for the one that runs and the next. Our own wait may span several connections. */
int64_t slow_wait_ms(const struct load_span *s)
{
	if (call_ms(s) >= STILL_MS && s->late_ms > 2 * call_ms(s))
		return 2 * call_ms(s);
	return call_ms(s) > s->late_ms ? call_ms(s) : s->late_ms;
}

/* --- the causes ---------------------------------------------------------------------------------- */

static bool is_at_limit(const struct load_span *s)
{
	return takes(s->grown[LOAD_CPU_MS], s->ms, 85) &&
	       (!s->io_threads || s->late_ms >= QUEUE_MS);
}

static bool by_fork(const struct load_span *s)
{
	return s->fork_ms >= FORK_MS && takes(s->fork_ms, s->ms, 10);
}

/* One long call among many short ones is not in their average, but in our own wait. The time of a module's command
 * (FT.SEARCH) includes what its own threads did. */
static bool by_command(const struct load_span *s)
{
	bool is_late = s->late_ms >= LATE_MS;

	if (!takes(s->command_ms, s->measured_ms, 25) || (strchr(s->command, '.') && !is_late))
		return false;
	return mean_wait_ms(s) >= MEAN_WAIT_MS || (takes(s->command_ms, s->measured_ms, 50) &&
						   (is_late || (is_at_limit(s) && call_ms(s) > 0)));
}

static bool by_late_fsync(const struct load_span *s)
{
	return s->grown[LOAD_LATE_FSYNCS] > 0;
}

/* With appendfsync always no counter moves: the main thread waits, outside commands and off the CPU. */
static bool by_each_fsync(const struct load_span *s)
{
	return s->appends && is_busy(s, 80) && s->late_ms >= QUEUE_MS &&
	       !takes(s->grown[LOAD_CPU_MS], s->ms, 10) &&
	       !takes(s->grown[LOAD_COMMANDS_MS], s->ms, 10);
}

/* A cache that is merely full evicts about one key for each write. */
static bool by_eviction(const struct load_span *s)
{
	return a_second(s, LOAD_EVICTED) >= KEYS_A_SECOND && is_busy(s, 30) &&
	       s->grown[LOAD_EVICTED] >= 3 * s->grown[LOAD_COMMANDS];
}

/* expire.c gives its cycle a quarter of the time at most. */
static bool by_expiry(const struct load_span *s)
{
	return a_second(s, LOAD_EXPIRED) >= KEYS_A_SECOND &&
	       takes(s->grown[LOAD_EXPIRY_MS], s->ms, 20);
}

/* With TLS a connection costs a hundred times more, so no number of them is the limit: it is that they do little else. */
static bool by_connections(const struct load_span *s)
{
	int64_t rate = a_second(s, LOAD_CONNECTIONS);
	bool is_main_work =
	    rate >= 5000 || (rate >= 100 && a_second(s, LOAD_COMMANDS) <= 10 * rate);

	return is_main_work && !takes(s->command_ms, s->measured_ms, 25) &&
	       (takes(s->grown[LOAD_CPU_MS], s->ms, 40) || (is_busy(s, 40) && rate >= 1000));
}

static bool by_host(const struct load_span *s)
{
	return s->late_ms >= LATE_MS && is_busy(s, 50) && s->grown[LOAD_CPU_MS] > 0 &&
	       !takes(s->grown[LOAD_CPU_MS], load_busy_ms(s), 50);
}

static bool stood_still(const struct load_span *s)
{
	return s->late_ms >= STILL_MS && !s->crowded;
}

static bool by_work(const struct load_span *s)
{
	return (s->late_ms >= LATE_MS && is_busy(s, 50)) || (stood_still(s) && is_busy(s, 15));
}

/* The first that holds is the cause. A fork is counted as a command, too (BGSAVE, PSYNC). */
static const struct {
	bool (*holds)(const struct load_span *s);
	enum problem_kind kind;
	enum load_counter rate; /* that its words have */
} causes[] = {
    {by_fork, PROBLEM_SLOW_FORK, LOAD_FORKS},
    {by_command, PROBLEM_SLOW_COMMAND, LOAD_COMMANDS},
    {by_late_fsync, PROBLEM_SLOW_FSYNC, LOAD_LATE_FSYNCS},
    {by_each_fsync, PROBLEM_SLOW_DISK, LOAD_COMMANDS},
    {by_eviction, PROBLEM_SLOW_EVICTION, LOAD_EVICTED},
    {by_expiry, PROBLEM_SLOW_EXPIRY, LOAD_EXPIRED},
    {by_connections, PROBLEM_SLOW_CONNECTIONS, LOAD_CONNECTIONS},
    {by_host, PROBLEM_SLOW_HOST, LOAD_COMMANDS},
    {by_work, PROBLEM_SLOW_BUSY, LOAD_COMMANDS},
    {is_at_limit, PROBLEM_SLOW_LIMIT, LOAD_COMMANDS},
    {stood_still, PROBLEM_SLOW_STOPS, LOAD_COMMANDS},
};
#define CAUSE_COUNT (sizeof(causes) / sizeof(causes[0]))

static size_t first_cause(const struct load_span *s)
{
	size_t i = 0;

	while (i < CAUSE_COUNT && !causes[i].holds(s))
		i++;
	return i;
}

enum problem_kind slow_cause(const struct load_span *s)
{
	size_t i = first_cause(s);

	return i < CAUSE_COUNT ? causes[i].kind : PROBLEM_NONE;
}

/* --- several spans ------------------------------------------------------------------------------- */

static void add(int64_t *sum, int64_t more)
{
	*sum = *sum + more < LOAD_FIGURE_MAX ? *sum + more : LOAD_FIGURE_MAX;
}

static void add_span(struct load_span *sum, const struct load_span *s)
{
	add(&sum->ms, s->ms);
	add(&sum->fork_ms, s->fork_ms);
	add(&sum->measured_ms, s->measured_ms);
	for (size_t i = 0; i < LOAD_COUNTER_COUNT; i++)
		add(&sum->grown[i], s->grown[i]);
	if (strcmp(s->command, sum->command) == 0) {
		add(&sum->command_ms, s->command_ms);
		add(&sum->calls, s->calls);
	}
	if (s->late_ms > sum->late_ms)
		sum->late_ms = s->late_ms;
	sum->overdue |= s->overdue;
	sum->crowded = s->crowded;
	sum->appends = s->appends;
	sum->io_threads = s->io_threads;
}

/* The command that took most in the last span that had one with long calls; else in the last of all. */
static const char *latest_command(const struct load *l)
{
	for (size_t i = l->span_count; i-- > 0;)
		if (by_command(&l->spans[i]))
			return l->spans[i].command;
	return l->spans[l->span_count - 1].command;
}

bool slow_lasts(const struct load *l, struct load_span *sum)
{
	size_t slow = 0, by_disk = 0;
	enum problem_kind cause;

	if (l->span_count == 0)
		return false;
	*sum = (struct load_span){.from_ms = l->spans[0].from_ms};
	memcpy(sum->command, latest_command(l), sizeof(sum->command));
	for (size_t i = 0; i < l->span_count; i++) {
		add_span(sum, &l->spans[i]);
		slow += slow_cause(&l->spans[i]) != PROBLEM_NONE;
		by_disk += by_late_fsync(&l->spans[i]);
	}
	cause = slow_cause(sum);
	return cause != PROBLEM_NONE &&
	       (slow >= (cause == PROBLEM_SLOW_STOPS ? STOPS_SPANS_LEAST : SPANS_LEAST) ||
		by_disk >= DISK_SPANS_LEAST || sum->overdue);
}

static int64_t share_of(const struct load_span *s, enum problem_kind kind)
{
	if (kind == PROBLEM_SLOW_COMMAND)
		return percent_of(s->command_ms, s->measured_ms);
	return percent_of(kind == PROBLEM_SLOW_FORK ? s->fork_ms : load_busy_ms(s), s->ms);
}

bool slow_problem(const struct node *n, struct problem *out)
{
	const struct load *l = n->load;
	size_t i = l && l->slow_ms != 0 ? first_cause(&l->told) : CAUSE_COUNT;
	const struct load_span *s;

	if (i == CAUSE_COUNT)
		return false;
	s = &l->told;
	*out = (struct problem){.kind = causes[i].kind,
				.health = s->overdue || mean_wait_ms(s) >= MEAN_WAIT_GRAVE_MS
					      ? HEALTH_CRITICAL
					      : HEALTH_WARNING,
				.deployment_id = n->deployment_id,
				.group_id = n->group_id,
				.node_id = n->id,
				.since_ms = l->slow_ms - l->first_ms >= FOUND_MS ? l->slow_ms : 0,
				.count = share_of(s, causes[i].kind),
				.of = percent_of(s->grown[LOAD_CPU_MS], s->ms),
				.needed = a_second(s, causes[i].rate)};
	return true;
}

/* --- a snapshot ---------------------------------------------------------------------------------- */

static bool waits_for_disk(const struct info_facts *f)
{
	return f->late_fsyncs > 0 && f->pending_fsyncs > 0;
}

/* What a single INFO and commandstats can show. */
static bool has_signs(const struct model *m, const struct node *n)
{
	const struct info_facts *f = &n->info;

	if (n->load->had_long_calls || f->stale_percent >= 25 ||
	    (f->above_maxmemory_ms > 0 && f->evicted_keys >= KEYS_A_SECOND))
		return true;
	if (model_node_count(m) > LOAD_MANY_NODES)
		return false;
	return n->load->was_quickest_ms >= LOOK_LATE_MS || f->ops_per_sec >= 20000 ||
	       (f->ops_per_sec >= 1000 && f->connections_received >= 10000 &&
		f->connections_received >= f->commands_processed / 10);
}

bool slow_wants_look(const struct model *m, const struct node *n)
{
	const struct load *l = n->load;

	if (!l || l->slow_ms != 0 || !node_answers(n) ||
	    model_now_ms(m) - n->joined_ms > LOOK_MOST_MS)
		return false;
	if (waits_for_disk(&n->info) && model_now_ms(m) - n->joined_ms < LOOK_DISK_MS)
		return true;
	if (l->counted_ms == l->first_ms)
		return has_signs(m, n);
	for (size_t i = l->span_count > 2 ? l->span_count - 2 : 0; i < l->span_count; i++)
		if (slow_cause(&l->spans[i]) != PROBLEM_NONE)
			return true;
	return false;
}
