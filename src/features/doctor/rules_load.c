/*
 * Rules on master stalls: whether they can trigger a failover, and whether their causes are logged.
 */
#include "features/doctor/rules.h"

#include <inttypes.h>

#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers.h"
#include "analysis/load/stalls.h"

#define SLOW_LOG_MOST_US   100000
#define LATE_FSYNC_EVERY_S 3600
#define FAILOVERS_LEAST    2
#define FAILOVERS_SHOWN_MS 3600000 /* how long the finding stays after the last failover */

/* INFO reports the duration of the last fork, even of one from before redoubt started. */
static bool has_long_fork(const struct node *master, const struct failure_timeout *p, char *text)
{
	char took[UNITS_BYTES], limit[UNITS_BYTES];

	if (master->info.fork_us / 1000 <= p->ms / 2)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "its last fork stalled it for %s (%s %s)",
		    units_duration(master->info.fork_us / 1000, took), p->brief,
		    failure_timeout_text(p, limit));
	return true;
}

static bool has_long_stall(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct group *g = model_group(e->m, n->group_id);
	const struct node *stalled = NULL;
	const struct past_stop *stall = g ? stalls_longest_in_group(e->m, g, &stalled) : NULL;
	char took[UNITS_BYTES], ago[UNITS_BYTES], limit[UNITS_BYTES], cause[STALL_TEXT_BYTES],
	    period[STALL_TEXT_BYTES];
	struct failure_timeout p;

	if (!g || !failure_timeout_of(e->m, g, &p))
		return false;
	if (!stall || stall->ms <= p.ms / 2)
		return n == doctor_master_of(e, g) && has_long_fork(n, &p, text);
	if (n != stalled)
		return false;
	stalls_period_text(e->m, n, period, sizeof(period));
	text_format(text, FINDING_TEXT_BYTES, "stalled for %s%s (%s %s), %s ago%s%s",
		    units_duration(stall->ms, took), stall_cause_text(stall, cause), p.brief,
		    failure_timeout_text(&p, limit),
		    units_age(e->now_ms > stall->until_ms ? e->now_ms - stall->until_ms : 0, ago),
		    period[0] ? "; it stalls " : "", period);
	return true;
}

/* Counts the latest failovers without a crash that followed each other within minutes. */
static int count_needless(const struct doctor_ctx *e, const struct group *g, int64_t *within_ms)
{
	int64_t last_ms = 0, next_ms = 0;
	int count = 0;

	for (size_t i = model_failover_count(e->m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(e->m, i);
		int64_t begin_ms = failover_begin_ms(f);

		if (count > 0 ? next_ms - begin_ms > FAILOVERS_GAP_MS
			      : e->now_ms - begin_ms > FAILOVERS_SHOWN_MS)
			break;
		if (f->group_id != g->id || f->cause != CAUSE_CRASH || !f->old_lived ||
		    f->step_ms[STEP_ROLE_MASTER] == 0)
			continue;
		next_ms = begin_ms;
		if (count++ == 0)
			last_ms = begin_ms;
	}
	*within_ms = last_ms - next_ms;
	return count;
}

static bool has_needless_failovers(const struct doctor_ctx *e, const struct group *g, char *text)
{
	int64_t within_ms;
	int count = count_needless(e, g, &within_ms);
	char within[UNITS_BYTES], took[UNITS_BYTES], cause[STALL_TEXT_BYTES], setting[60] = "",
									      longest[180] = "";
	const struct past_stop *stall;
	const struct node *n;
	struct failure_timeout p;

	if (count < FAILOVERS_LEAST)
		return false;
	if (failure_timeout_of(e->m, g, &p))
		text_format(setting, sizeof(setting), ": %s is %" PRId64, p.setting, p.ms);
	stall = stalls_longest_in_group(e->m, g, &n);
	if (stall)
		text_format(longest, sizeof(longest), "; the longest stall was %s%s",
			    units_duration(stall->ms, took), stall_cause_text(stall, cause));
	text_format(text, FINDING_TEXT_BYTES, "%d failovers in %s without a crash%s%s", count,
		    units_age(within_ms, within), setting, longest);
	return true;
}

/* Returns the master's value of the setting, or FACT_UNKNOWN. */
static int64_t setting_of(const struct doctor_ctx *e, const struct group *g, enum server_config c)
{
	const struct node *master = doctor_master_of(e, g);

	return master ? master->config[c] : FACT_UNKNOWN;
}

static bool slow_log_off(const struct doctor_ctx *e, const struct group *g, char *text)
{
	int64_t us = setting_of(e, g, CONFIG_SLOW_LOG_US);
	char least[UNITS_BYTES];

	if (us == FACT_UNKNOWN || (us >= 0 && us <= SLOW_LOG_MOST_US))
		return false;
	if (us < 0)
		text_format(text, FINDING_TEXT_BYTES, "the slow log is off");
	else
		text_format(text, FINDING_TEXT_BYTES, "the slow log records only calls over %s",
			    units_duration(us / 1000, least));
	return true;
}

static const struct past_stop *unexplained_stall(const struct node *n)
{
	const struct load_past *p = n ? n->load_past : NULL;

	for (size_t i = p ? p->stall_count : 0; i-- > 0;)
		if (!p->stalls[i].command[0] && p->stalls[i].fork == FORK_NONE)
			return &p->stalls[i];
	return NULL;
}

/* The latency monitor is off by default, so that is reported only after an unexplained stall. */
static bool latency_monitor_off(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct past_stop *stall = unexplained_stall(doctor_master_of(e, g));
	char took[UNITS_BYTES];

	if (!stall || setting_of(e, g, CONFIG_LATENCY_MS) != 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "stalled for %s without a long command, and the latency monitor is off",
		    units_duration(stall->ms, took));
	return true;
}

/* The counter is cumulative, so it is compared with the uptime: old incidents stop counting. */
static bool fsyncs_late(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct info_facts *f = &n->info;
	char up[UNITS_BYTES];

	(void)e;
	if (!doctor_is_data_node(n) || f->aof_enabled != 1 || f->uptime_s < 0 ||
	    f->late_fsyncs <= 1 + f->uptime_s / LATE_FSYNC_EVERY_S)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "its disk did not keep up: %" PRId64 " late fsyncs in %s", f->late_fsyncs,
		    units_age(f->uptime_s * 1000, up));
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "failovers-needless",
     .severity = FINDING_WARNING,
     .topic = FINDING_PAST,
     .what = "masters that had not crashed were replaced twice or more within minutes",
     .why = "A master that stalls or is cut off for longer than down-after-milliseconds (in a "
	    "cluster: cluster-node-timeout) counts as dead. Each such failover can lose writes, "
	    "and does not cure an overload.",
     .advice = "press L to find what causes the stalls. Until that is fixed, raise "
	       "down-after-milliseconds or cluster-node-timeout above the longest stall, on each "
	       "Sentinel or cluster node",
     .source = "sentinel.c:sentinelCheckSubjectivelyDown, cluster_legacy.c:clusterCron",
     .of_group = has_needless_failovers},
    {.id = "stops-long",
     .severity = FINDING_WARNING,
     .topic = FINDING_PAST,
     .what = "the longest stall of the last 24 hours took more than half of "
	     "down-after-milliseconds (in "
	     "a cluster: cluster-node-timeout)",
     .why = "A stall twice as long is mistaken for a crash. The needless failover can lose writes.",
     .advice = "press L to find the stalls' cause and fix it, or raise down-after-milliseconds or "
	       "cluster-node-timeout to twice the longest stall",
     .source = "sentinel.c:sentinelCheckSubjectivelyDown, cluster_legacy.c:clusterCron",
     .of_node = has_long_stall},
    {.id = "fsync-late",
     .severity = FINDING_WARNING,
     .topic = FINDING_PAST,
     .what = "an fsync of the append-only file exceeds 2 s, once an hour or more often",
     .why = "The server then writes without waiting for the fsync, and can stall on the disk. A "
	    "power cut loses more than a second of writes.",
     .advice = "see what else writes to that disk, or give the server a faster one",
     .source = "aof.c:flushAppendOnlyFile",
     .of_node = fsyncs_late},
    {.id = "slow-log-off",
     .severity = FINDING_WARNING,
     .what = "a master's slowlog-log-slower-than is negative, or above 100 ms",
     .why = "When a command blocks the master, nothing shows which client sent it or for which "
	    "key.",
     .advice = "CONFIG SET slowlog-log-slower-than 10000 on each data node",
     .source = "slowlog.c:slowlogPushEntryIfNeeded",
     .of_group = slow_log_off},
    {.id = "latency-monitor-off",
     .severity = FINDING_INFO,
     .what = "a master had an unexplained stall, and its latency-monitor-threshold is 0",
     .why = "Stalls caused by the disk, expiry or eviction are not in the slow log. With a "
	    "threshold set, LATENCY LATEST shows their cause.",
     .advice = "CONFIG SET latency-monitor-threshold 100 on each data node",
     .source = "latency.h:latencyAddSampleIfNeeded",
     .of_group = latency_monitor_off},
};

const struct rule_file load_rules = {
    .subject = "Load", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
