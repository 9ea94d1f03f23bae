/* Rules on earlier stalls and broken links, from the counters of newer servers. */
#include "features/doctor/rules.h"

#include "base/text.h"
#include "base/units.h"
#include "analysis/health/health_checks.h"
#include "analysis/load/stalls.h"

#define UNSTABLE_GAP_S 3600

static bool link_unstable(const struct doctor_ctx *e, const struct node *n, char *text)
{
	int64_t count = doctor_is_data_node(n) ? replica_reconnections(e->m, n, UNSTABLE_GAP_S) : 0;
	char ago[UNITS_BYTES];

	if (count == 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "it reconnected to its master at least %lld times, last %s ago",
		    (long long)count, units_age(n->info.master_link_up_s * 1000, ago));
	return true;
}

static bool tilted(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (n->info.tilts <= 0 || !node_answers(n))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "it entered TILT mode %lld time%s since its start",
		    (long long)n->info.tilts, n->info.tilts == 1 ? "" : "s");
	return true;
}

static bool command_stalled(const struct doctor_ctx *e, const struct node *n, char *text)
{
	double ms = n->info.slowest_command_ms;
	const struct group *g = ms > 0 && ms < INT32_MAX ? model_group(e->m, n->group_id) : NULL;
	char took[UNITS_BYTES], limit[UNITS_BYTES];
	struct failure_timeout timeout;

	if (!g || !doctor_is_data_node(n) || !failure_timeout_of(e->m, g, &timeout) ||
	    (int64_t)ms <= timeout.ms / 2)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "its slowest command stalled it for %s (%s %s)",
		    units_duration((int64_t)ms, took), timeout.brief,
		    failure_timeout_text(&timeout, limit));
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "link-unstable",
     .severity = FINDING_WARNING,
     .topic = FINDING_PAST,
     .what = "a replica reconnects to its master about once an hour, or more often (check needs "
	     "Redis 8.2+)",
     .why =
	 "A failover while the link is down loses writes, and each break can cost a full resync.",
     .advice = "read the cause in the logs of both servers; check the network, repl-timeout and "
	       "client-output-buffer-limit",
     .source = "INFO master_total_sync_attempts",
     .of_node = link_unstable},
    {.id = "tilt-earlier",
     .severity = FINDING_INFO,
     .topic = FINDING_PAST,
     .what = "a Sentinel has been in TILT mode",
     .why = "The Sentinel stalled for 2 s, or its clock jumped. TILT mode blocks this Sentinel's "
	    "failovers for 30 s.",
     .advice = "look for +tilt in its log; check its CPU limit, disk, DNS and clock",
     .source = "INFO sentinel_total_tilt",
     .of_node = tilted},
    {.id = "command-stalled",
     .severity = FINDING_INFO,
     .topic = FINDING_PAST,
     .what = "a command has taken more than half of down-after-milliseconds or "
	     "cluster-node-timeout (check needs Redis 8.8+)",
     .why = "A master that stalls for the whole timeout is replaced, although it has not crashed.",
     .advice = "find the command with SLOWLOG GET or INFO commandstats at <node>",
     .source = "INFO slowlog_commands_time_ms_max",
     .of_node = command_stalled},
};

const struct rule_file counter_rules = {.subject = "Earlier stalls and broken links",
					.rules = rules,
					.count = sizeof(rules) / sizeof(rules[0])};
