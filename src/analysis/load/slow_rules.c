/*
 * An overloaded host delays replies and inflates the server's own timings. So no rule relies on
 * latency alone, unless it reaches one second.
 */
#include "analysis/load/slow_rules.h"

#include <string.h>

#include "model/load/commandstats.h"

#define MEAN_WAIT_MS       15
#define QUEUE_MS           30 /* latency that indicates queueing if the main thread is saturated */
#define SAMPLE_REPLIES     6
#define LATE_MS            250
#define FORK_MS            200
#define SWAPPED_CALL_MS    100
#define KEYS_PER_S         10000
#define BYTES_PER_S        100000000
#define FEW_COMMANDS_PER_S 1000
#define REPLY_BYTES        100000

static bool reaches_percent(int64_t part_ms, int64_t ms, int percent)
{
	return ms > 0 && part_ms * 100 >= ms * percent;
}

int64_t slow_percent(int64_t part_ms, int64_t ms)
{
	return ms <= 0 || part_ms <= 0 ? 0 : part_ms >= ms ? 100 : part_ms * 100 / ms;
}

int64_t slow_per_second(const struct load_span *s, enum load_counter counter)
{
	return s->ms > 0 ? s->deltas[counter] * 1000 / s->ms : 0;
}

static bool is_busy(const struct load_span *s, int percent)
{
	return reaches_percent(load_busy_ms(s), s->ms, percent);
}

static int64_t call_ms(const struct load_span *s)
{
	return s->calls > 0 ? s->command_ms / s->calls : 0;
}

/* A client that comes during a call waits for half of it on average. */
static int64_t wait_for_calls_ms(const struct load_span *s)
{
	return slow_percent(s->command_ms, s->measured_ms) * call_ms(s) / 200;
}

/*
 * Prefers the estimate from call durations, because redoubt's own requests are only a small sample.
 */
int64_t slow_mean_wait_ms(const struct load_span *s)
{
	return wait_for_calls_ms(s) >= MEAN_WAIT_MS ? wait_for_calls_ms(s) : s->mean_late_ms;
}

/*
 * A client waits for at most two long calls: the running one and the next. redoubt's own wait is
 * capped at that, because it may span reconnects.
 */
int64_t slow_wait_ms(const struct load_span *s)
{
	int64_t ms = slow_by_command(s) ? call_ms(s) : 0;

	if (ms >= LOAD_STALL_MS && s->late_ms > 2 * ms)
		return 2 * ms;
	if (s->deltas[LOAD_FORKS] > 0 && s->fork_ms / s->deltas[LOAD_FORKS] > ms)
		ms = s->fork_ms / s->deltas[LOAD_FORKS];
	return ms > s->late_ms ? ms : s->late_ms;
}

/* --- the time that a cause explains ----------------------------------------------------------- */

static int64_t in_forks(const struct load_span *s)
{
	return s->fork_ms;
}

static int64_t in_command(const struct load_span *s)
{
	return slow_percent(s->command_ms, s->measured_ms) * s->ms / 100 + s->ms / 200;
}

static int64_t in_expiry(const struct load_span *s)
{
	return s->deltas[LOAD_EXPIRY_MS];
}

static int64_t outside_commands(const struct load_span *s)
{
	return load_clamp(load_busy_ms(s) - s->deltas[LOAD_COMMANDS_MS] - in_expiry(s));
}

static int64_t off_cpu(const struct load_span *s)
{
	return s->deltas[LOAD_CPU_MS] > 0 ? load_clamp(load_busy_ms(s) - s->deltas[LOAD_CPU_MS])
					  : 0;
}

/* Before Redis 7.2 no counter has the time that the main thread waits. */
static int64_t in_disk_wait(const struct load_span *s)
{
	return off_cpu(s) > s->late_ms ? off_cpu(s) : s->late_ms;
}

/* --- the causes ------------------------------------------------------------------------------- */

static bool lacks_cpu(const struct load_span *s)
{
	return is_busy(s, 30) && reaches_percent(off_cpu(s), load_busy_ms(s), 50);
}

static bool is_at_limit(const struct load_span *s)
{
	return (reaches_percent(s->deltas[LOAD_CPU_MS], s->ms, 85) ||
		(reaches_percent(s->deltas[LOAD_BUSY_MS], s->ms, 90) && !lacks_cpu(s))) &&
	       (!s->io_threads || s->late_ms >= QUEUE_MS);
}

bool slow_may_queue(const struct load_span *s)
{
	return reaches_percent(s->queued, s->replies, 75) &&
	       reaches_percent(s->deltas[LOAD_CPU_MS], s->ms, 25) &&
	       slow_per_second(s, LOAD_COMMANDS) >= LOAD_MANY_COMMANDS;
}

/*
 * Before Redis 7.2, no counter shows how long the main thread waits for a CPU. The share of
 * redoubt's requests that had to queue estimates its busy time instead.
 */
bool slow_by_queue(const struct load_span *s)
{
	return slow_may_queue(s) && s->replies >= SAMPLE_REPLIES &&
	       reaches_percent(s->queued, s->replies, 85) && !is_at_limit(s);
}

/*
 * A server without free file descriptors spins in accept(). That CPU use is not caused by traffic.
 */
static bool spins_without_work(const struct load_span *s)
{
	return s->deltas[LOAD_COMMANDS] > 0 &&
	       slow_per_second(s, LOAD_COMMANDS) < FEW_COMMANDS_PER_S && s->measured_ms > 0 &&
	       !reaches_percent(s->command_ms, s->measured_ms, 2);
}

static bool by_limit(const struct load_span *s)
{
	return (is_at_limit(s) && !spins_without_work(s)) || slow_by_queue(s);
}

static bool has_long_forks(const struct load_span *s)
{
	return s->fork_stalled || (s->fork_ms >= FORK_MS && reaches_percent(s->fork_ms, s->ms, 10));
}

static bool by_fork(const struct load_span *s)
{
	return has_long_forks(s) && !s->syncs;
}

static bool by_sync(const struct load_span *s)
{
	return s->syncs && (has_long_forks(s) || (reaches_percent(outside_commands(s), s->ms, 25) &&
						  (s->late_ms >= 2 * QUEUE_MS || is_at_limit(s))));
}

/*
 * The average hides one long call among many short ones, so reply latency is checked too. A module
 * command (FT.SEARCH) requires late replies, because its time includes other threads.
 */
bool slow_by_command(const struct load_span *s)
{
	bool is_late = s->late_ms >= LATE_MS;

	if ((s->fork_ms > 0 && command_forks(s->command)) || (strchr(s->command, '.') && !is_late))
		return false;
	if (s->command_stalled)
		return true;
	return reaches_percent(s->command_ms, s->measured_ms, 25) &&
	       (wait_for_calls_ms(s) >= MEAN_WAIT_MS ||
		(reaches_percent(s->command_ms, s->measured_ms, 50) &&
		 (is_late || (is_at_limit(s) && call_ms(s) > 0))));
}

static bool by_late_fsync(const struct load_span *s)
{
	return s->deltas[LOAD_LATE_FSYNCS] > 0;
}

/*
 * With appendfsync always, no counter shows fsyncs. The main thread is busy, but neither in
 * commands nor on the CPU.
 */
static bool by_each_fsync(const struct load_span *s)
{
	return s->has_aof && !by_late_fsync(s) && is_busy(s, 80) && s->late_ms >= QUEUE_MS &&
	       !reaches_percent(s->deltas[LOAD_CPU_MS], s->ms, 10) &&
	       !reaches_percent(s->deltas[LOAD_COMMANDS_MS], s->ms, 10);
}

bool slow_hides_disk(const struct load_span *s)
{
	return s->has_aof && s->deltas[LOAD_BUSY_MS] == 0;
}

/* A cache that is merely full evicts about one key for each write. */
static bool by_eviction(const struct load_span *s)
{
	return slow_per_second(s, LOAD_EVICTED) >= KEYS_PER_S &&
	       (s->above_maxmemory || is_busy(s, 30)) &&
	       s->deltas[LOAD_EVICTED] >= 3 * s->deltas[LOAD_COMMANDS];
}

/* expire.c gives its cycle a quarter of the time at most. */
static bool by_expiry(const struct load_span *s)
{
	return slow_per_second(s, LOAD_EXPIRED) >= KEYS_PER_S &&
	       reaches_percent(in_expiry(s), s->ms, 20);
}

/*
 * Detects TLS handshakes from CPU time outside commands that other traffic does not explain. Each
 * command adds up to 40 us of such time, and a handshake up to 25 ms (RSA-4096 needs 8 to 12 ms).
 */
static bool by_handshakes(const struct load_span *s)
{
	int64_t ms = s->deltas[LOAD_CPU_MS] - s->deltas[LOAD_COMMANDS_MS] - in_expiry(s);
	bool has_other_work = slow_per_second(s, LOAD_SENT_BYTES) >= BYTES_PER_S / 10 ||
			      slow_per_second(s, LOAD_EVICTED) >= KEYS_PER_S || s->io_threads ||
			      s->syncs || s->fork_ms != 0;

	return slow_per_second(s, LOAD_CONNECTIONS) >= 25 && reaches_percent(ms, s->ms, 30) &&
	       ms <= 25 * s->deltas[LOAD_CONNECTIONS] && s->deltas[LOAD_COMMANDS] / 25 <= ms / 2 &&
	       !has_other_work;
}

/*
 * A TLS connection costs a hundred times more than a plain one, so no fixed rate fits both. The
 * rule checks instead whether connecting is the server's main work.
 */
static bool by_connections(const struct load_span *s)
{
	int64_t rate = slow_per_second(s, LOAD_CONNECTIONS);
	bool is_main_work =
	    rate >= 5000 || (rate >= 100 && slow_per_second(s, LOAD_COMMANDS) <= 10 * rate);

	if (by_handshakes(s))
		return true;
	/* Accepting a connection takes at least 0.05 ms. */
	if (rate >= SLOW_PLAIN_CONNECTIONS && reaches_percent(outside_commands(s), s->ms, 25) &&
	    reaches_percent(s->deltas[LOAD_CONNECTIONS] / 20, outside_commands(s), 50))
		return true;
	return is_main_work && !reaches_percent(s->command_ms, s->measured_ms, 25) &&
	       (reaches_percent(s->deltas[LOAD_CPU_MS], s->ms, 40) ||
		(is_busy(s, 40) && rate >= 1000));
}

bool slow_replies_are_big(const struct load_span *s)
{
	return s->deltas[LOAD_SENT_BYTES] / REPLY_BYTES >= s->deltas[LOAD_COMMANDS];
}

bool slow_by_replies(const struct load_span *s)
{
	if (slow_per_second(s, LOAD_SENT_BYTES) < BYTES_PER_S || s->syncs || slow_by_command(s))
		return false;
	return is_at_limit(s) || (slow_replies_are_big(s) && is_busy(s, 25));
}

/* DEBUG SLEEP, a fork and a slow disk keep the main thread off the CPU, too. */
static bool is_starved(const struct load_span *s)
{
	return lacks_cpu(s) && !by_late_fsync(s) && !by_each_fsync(s) && !has_long_forks(s) &&
	       strcmp(s->command, "DEBUG") != 0;
}

static bool is_badly_starved(const struct load_span *s)
{
	return is_starved(s) && ((s->late_ms >= LATE_MS && is_busy(s, 50)) ||
				 (s->late_ms >= QUEUE_MS && is_busy(s, 90)));
}

static bool by_swap(const struct load_span *s)
{
	return s->swapped_bytes > 0 && is_badly_starved(s);
}

static bool with_swap(const struct load_span *s)
{
	return s->swapped_bytes > 0 && is_starved(s);
}

/* While the server swaps, a command is blamed only if its calls are very long. */
static bool by_command(const struct load_span *s)
{
	return slow_by_command(s) && !(by_swap(s) && call_ms(s) < SWAPPED_CALL_MS);
}

static bool by_host(const struct load_span *s)
{
	return s->swapped_bytes == 0 && is_badly_starved(s);
}

static bool with_host(const struct load_span *s)
{
	return s->swapped_bytes == 0 && is_starved(s);
}

static bool has_stalled(const struct load_span *s)
{
	return s->late_ms >= LOAD_STALL_MS && !s->has_many_nodes;
}

static bool by_work(const struct load_span *s)
{
	return (s->late_ms >= LATE_MS && is_busy(s, 50)) || (has_stalled(s) && is_busy(s, 15));
}

static const struct slow_rule rules[] = {
    {PROBLEM_SLOW_FORK, by_fork, NULL, in_forks, LOAD_FORKS, false},
    {PROBLEM_SLOW_COMMAND, by_command, NULL, in_command, LOAD_COMMANDS, false},
    {PROBLEM_SLOW_FSYNC, by_late_fsync, NULL, in_disk_wait, LOAD_LATE_FSYNCS, false},
    {PROBLEM_SLOW_DISK, by_each_fsync, NULL, load_busy_ms, LOAD_COMMANDS, false},
    {PROBLEM_SLOW_EVICTION, by_eviction, NULL, outside_commands, LOAD_EVICTED, false},
    {PROBLEM_SLOW_EXPIRY, by_expiry, NULL, in_expiry, LOAD_EXPIRED, false},
    {PROBLEM_SLOW_CONNECTIONS, by_connections, NULL, outside_commands, LOAD_CONNECTIONS, false},
    {PROBLEM_SLOW_REPLIES, slow_by_replies, NULL, load_busy_ms, LOAD_SENT_BYTES, false},
    {PROBLEM_SLOW_SYNC, by_sync, NULL, outside_commands, LOAD_COMMANDS, false},
    {PROBLEM_SLOW_SWAP, by_swap, with_swap, off_cpu, LOAD_COMMANDS, false},
    {PROBLEM_SLOW_HOST, by_host, with_host, off_cpu, LOAD_COMMANDS, false},
    {PROBLEM_SLOW_BUSY, by_work, NULL, load_busy_ms, LOAD_COMMANDS, true},
    {PROBLEM_SLOW_LIMIT, by_limit, NULL, load_busy_ms, LOAD_COMMANDS, true},
    {PROBLEM_SLOW_STOPS, has_stalled, NULL, load_busy_ms, LOAD_COMMANDS, true},
};
#define RULE_COUNT (sizeof(rules) / sizeof(rules[0]))

/*
 * Inserts the rule in order of decreasing time. PROBLEM_SLOW_HOST goes last, because a lack of CPU
 * only prolongs the other causes.
 */
static size_t insert_ranked(const struct load_span *s, const struct slow_rule *rule,
			    const struct slow_rule **list, size_t count)
{
	size_t at = count;

	if (count == SLOW_RULES_MAX)
		return count;
	for (; at > 0 && rule->kind != PROBLEM_SLOW_HOST &&
	       list[at - 1]->took_ms(s) < rule->took_ms(s);
	     at--)
		list[at] = list[at - 1];
	list[at] = rule;
	return count + 1;
}

/* Every rule requires one of these symptoms, and most spans have none. */
static bool has_symptom(const struct load_span *s)
{
	bool has_stalled =
	    s->late_ms >= LATE_MS || s->command_ms != 0 || s->fork_ms != 0 || s->command_stalled;

	return has_stalled || is_busy(s, 15) || by_late_fsync(s) || by_expiry(s) ||
	       s->above_maxmemory;
}

size_t slow_rules_of(const struct load_span *s, const struct slow_rule *out[static SLOW_RULES_MAX])
{
	size_t count = 0;

	if (!has_symptom(s))
		return 0;
	for (const struct slow_rule *r = rules; r < rules + RULE_COUNT; r++)
		if ((count == 0 || !r->is_vague) &&
		    (r->holds(s) || (count > 0 && r->adds && r->adds(s))))
			count = insert_ranked(s, r, out, count);
	return count;
}

enum problem_kind slow_cause(const struct load_span *s)
{
	const struct slow_rule *found[SLOW_RULES_MAX];

	return slow_rules_of(s, found) > 0 ? found[0]->kind : PROBLEM_NONE;
}

bool slow_has_stall(const struct load_span *s)
{
	return s->command_stalled || s->fork_stalled || (by_late_fsync(s) && has_stalled(s));
}
