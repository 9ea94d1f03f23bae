/* Rules on Sentinels: their number, their settings, and whether they can promote a replica. */
#include "features/doctor/rules.h"

#include <inttypes.h>

#include "base/text.h"
#include "base/units.h"
#include "analysis/failover/forecast.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/sentinel/faults.h"
#include "model/sentinel/reconcile.h"
#include "model/majority.h"
#include "analysis/host/host.h"
#include "model/server_timing.h"
#include "model/address.h"

#define DOWN_AFTER_MIN_MS       1000
#define FAILOVER_TIMEOUT_MAX_MS 600000

/* Returns the master's settings at the first responding Sentinel; NULL if none responds. */
static const struct sentinel_instance *settings_of(const struct doctor_ctx *e,
						   const struct group *g)
{
	FOR_EACH_ANSWERING_VIEW(v, e->m, g)
		return &v->facts;
	return NULL;
}

/*
 * True if a fault keeps the Sentinels from discovering peers and replicas. Their counts are then
 * unreliable, and the health checks report the cause.
 */
static bool are_isolated(const struct doctor_ctx *e, const struct group *g)
{
	struct problems faults = {.deployment_id = e->d->id, .group_id = g->id};
	bool isolated = reconcile_lists_are_empty(e->m, g);

	sentinels_find_faults(e->m, g, &faults);
	for (size_t i = 0; i < faults.count; i++) {
		enum problem_kind kind = faults.items[i].kind;

		isolated |=
		    kind == PROBLEM_SENTINELS_CUT_OFF || kind == PROBLEM_CHANNEL_FORBIDDEN ||
		    kind == PROBLEM_CHANNEL_DOUBTED || kind == PROBLEM_SAME_ID ||
		    (kind == PROBLEM_SENTINEL_PASSWORD && faults.items[i].ready == READY_NO);
	}
	problems_free(&faults);
	return isolated;
}

static bool too_few_sentinels(const struct doctor_ctx *e, const struct group *g, char *text)
{
	size_t known = group_sentinels_known(e->m, g);

	text_format(text, FINDING_TEXT_BYTES,
		    known == 1 ? "1 Sentinel: nothing fails over without it"
			       : "%zu Sentinels: no majority is left when one is down",
		    known);
	return settings_of(e, g) && known < 3 && !are_isolated(e, g);
}

static bool even_sentinel_count(const struct doctor_ctx *e, const struct group *g, char *text)
{
	size_t known = group_sentinels_known(e->m, g);

	text_format(text, FINDING_TEXT_BYTES, "%zu Sentinels tolerate no more failures than %zu",
		    known, known - 1);
	return settings_of(e, g) && known > 3 && known % 2 == 0 && !are_isolated(e, g);
}

static bool quorum_out_of_reach(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct sentinel_instance *s = settings_of(e, g);
	size_t known = group_sentinels_known(e->m, g);

	if (!s || s->quorum <= (int64_t)known || are_isolated(e, g))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "quorum %" PRId64 " of %zu Sentinels: it never fails over", s->quorum, known);
	return true;
}

static bool quorum_no_majority(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct sentinel_instance *s = settings_of(e, g);
	size_t known = group_sentinels_known(e->m, g), needed = majority_of(known);

	if (!s || known < 3 || s->quorum == FACT_UNKNOWN || s->quorum == (int64_t)needed ||
	    s->quorum > (int64_t)known || are_isolated(e, g))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "quorum %" PRId64 " of %zu Sentinels, a majority is %zu", s->quorum, known,
		    needed);
	return true;
}

static bool down_after_long(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct sentinel_instance *s = settings_of(e, g);
	char wait[UNITS_BYTES];

	if (!s || s->down_after_ms <= SENTINEL_DOWN_AFTER_MS)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "a dead master is noticed after %s",
		    units_duration(s->down_after_ms, wait));
	return true;
}

static bool down_after_short(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct sentinel_instance *s = settings_of(e, g);

	if (!s || s->down_after_ms == FACT_UNKNOWN || s->down_after_ms >= DOWN_AFTER_MIN_MS)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "a master that is busy for %" PRId64 " ms is replaced", s->down_after_ms);
	return true;
}

static bool failover_timeout_unusual(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct sentinel_instance *s = settings_of(e, g);
	char timeout[UNITS_BYTES], down[UNITS_BYTES];

	if (!s || s->failover_timeout_ms == FACT_UNKNOWN ||
	    (s->failover_timeout_ms >= s->down_after_ms &&
	     s->failover_timeout_ms <= FAILOVER_TIMEOUT_MAX_MS))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "failover-timeout %s, down-after-milliseconds %s",
		    units_duration(s->failover_timeout_ms, timeout),
		    units_duration(s->down_after_ms, down));
	return true;
}

static bool all_sync_in_parallel(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct sentinel_instance *s = settings_of(e, g);
	/* Excludes the old master and the promoted replica. */
	int64_t other_replicas = (int64_t)g->member_count - 2;

	if (!s || other_replicas < 2 || s->parallel_syncs < other_replicas)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "parallel-syncs %" PRId64 ": no replica can be read while all copy the data",
		    s->parallel_syncs);
	return true;
}

static bool parallel_syncs_zero(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct sentinel_instance *s = settings_of(e, g);

	text_format(text, FINDING_TEXT_BYTES,
		    "parallel-syncs 0: replicas are not reconfigured until "
		    "failover-timeout is over");
	return s && s->parallel_syncs == 0;
}

static bool lists_unusable(const struct doctor_ctx *e, const struct group *g, bool has_port)
{
	FOR_EACH_ANSWERING_VIEW(v, e->m, g)
		if (address_count_unusable(v, has_port) > 0)
			return true;
	return false;
}

static bool entry_has_no_name(const struct doctor_ctx *e, const struct group *g, char *text)
{
	text_format(text, FINDING_TEXT_BYTES,
		    "the Sentinels cannot resolve a replica's name: its container may be stopped");
	return lists_unusable(e, g, true);
}

static bool entry_has_no_port(const struct doctor_ctx *e, const struct group *g, char *text)
{
	text_format(text, FINDING_TEXT_BYTES,
		    "a Sentinel lists a replica with port 0, such as a backup tool");
	return lists_unusable(e, g, false);
}

static bool settings_differ(const struct doctor_ctx *e, const struct group *g, char *text)
{
	struct agreement a;

	if (g->view_count < 2)
		return false;
	agreement_of(e->m, g, e->now_ms, &a);
	text_format(text, FINDING_TEXT_BYTES, "%s", a.text);
	return a.known && !a.agree && !a.passing;
}

static bool has_no_candidate(const struct doctor_ctx *e, const struct group *g, char *text)
{
	struct forecast f;

	if (!settings_of(e, g))
		return false;
	if (g->member_count < 2) {
		text_format(text, FINDING_TEXT_BYTES, "it has no replica");
		return !are_isolated(e, g);
	}
	forecast_group(e->m, g, FORECAST_CRASH, e->now_ms, &f, NULL);
	if (g->member_count == 2)
		text_format(text, FINDING_TEXT_BYTES, "its only replica cannot be promoted");
	else
		text_format(text, FINDING_TEXT_BYTES, "none of its %zu replicas can be promoted",
			    g->member_count - 1);
	return f.known && f.eligible == 0 && !are_isolated(e, g);
}

static bool sentinels_share_master_host(const struct doctor_ctx *e, const struct group *g,
					char *text)
{
	const struct node *master = model_node(e->m, g->master_id);
	size_t known = group_sentinels_known(e->m, g), colocated = 0;

	for (size_t i = 0; master && i < g->view_count; i++) {
		const struct node *s = model_node(e->m, g->views[i].sentinel_id);

		colocated += s && nodes_share_host(s, master);
	}
	text_format(text, FINDING_TEXT_BYTES, "%zu of %zu Sentinels run on the master's host",
		    colocated, known);
	return !e->one_host && colocated > 0 && known - colocated < group_votes_needed(e->m, g) &&
	       !are_isolated(e, g);
}

static bool lacks_config(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct group *g = model_group(e->m, n->group_id);

	if (!doctor_is_data_node(n) || !g || g->view_count == 0 ||
	    n->config_refused != ERROR_UNKNOWN_COMMAND)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "it has no command CONFIG, which Sentinels send to promote it");
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "quorum-out-of-reach",
     .severity = FINDING_CRITICAL,
     .what = "the quorum is larger than the number of Sentinels",
     .why = "The quorum can never be reached, so a failed master is never replaced.",
     .advice = "start the missing Sentinels, or press 6 to find out why they do not see each "
	       "other. Only if none is missing: SENTINEL SET <name> quorum <majority> on each "
	       "Sentinel, or press a and choose \"Set quorum\"",
     .builds_up = true,
     .source = "sentinel.c:sentinelCheckObjectivelyDown",
     .of_group = quorum_out_of_reach},
    {.id = "no-candidate",
     .severity = FINDING_CRITICAL,
     .what = "the master has no replica, or none that can be promoted",
     .why = "If the master fails, no server replaces it.",
     .advice = "add a replica, or press 6 to see why the existing ones cannot be promoted",
     .builds_up = true,
     .source = "sentinel.c:sentinelSelectSlave",
     .of_group = has_no_candidate},
    {.id = "config-renamed",
     .severity = FINDING_WARNING,
     .what = "CONFIG is renamed or switched off at a server that Sentinels watch",
     .why = "A failover to that server fails unless the Sentinels know the new name of CONFIG. "
	    "redoubt cannot see whether they know it.",
     .advice =
	 "SENTINEL SET <name> rename-command CONFIG <new-name> on each Sentinel; if that is done, "
	 "mute this finding. Better: restore CONFIG, and deny it to applications with an ACL",
     .source = "sentinel.c:sentinelSendSlaveOf",
     .of_node = lacks_config},
    {.id = "sentinels-few",
     .severity = FINDING_WARNING,
     .what = "there are fewer than three Sentinels",
     .why = "A failover needs the votes of a majority. With two Sentinels, both must be up.",
     .advice = "run three Sentinels, each on its own host",
     .builds_up = true,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
     .of_group = too_few_sentinels},
    {.id = "sentinels-with-master",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "too many Sentinels run on the master's host",
     .why = "When that host dies, too few Sentinels remain to replace the master.",
     .advice = "move Sentinels to other hosts",
     .source = "sentinel.c:sentinelGetLeader",
     .of_group = sentinels_share_master_host},
    {.id = "settings-differ",
     .severity = FINDING_WARNING,
     .what = "Sentinels disagree on the master or have different settings",
     .why = "The result of a failover depends on which Sentinel leads it.",
     .advice = "press 6 to compare the Sentinels, then SENTINEL SET the same values on each",
     .source = "sentinel.c:sentinelSetCommand",
     .of_group = settings_differ},
    {.id = "down-after-long",
     .severity = FINDING_WARNING,
     .what = "down-after-milliseconds is above 30 s",
     .why = "After a crash, clients have no master for at least down-after-milliseconds.",
     .advice = "SENTINEL SET <name> down-after-milliseconds 5000 on each Sentinel",
     .source = "sentinel.c:sentinelCheckSubjectivelyDown",
     .of_group = down_after_long},
    {.id = "down-after-short",
     .severity = FINDING_WARNING,
     .what = "down-after-milliseconds is below 1 s",
     .why = "A slow command or a fork is mistaken for a crash, and each needless failover loses "
	    "writes.",
     .advice = "SENTINEL SET <name> down-after-milliseconds 5000 on each Sentinel",
     .source = "sentinel.c:sentinelCheckSubjectivelyDown",
     .of_group = down_after_short},
    {.id = "parallel-syncs-none",
     .severity = FINDING_WARNING,
     .what = "parallel-syncs is 0",
     .why = "After a failover the other replicas keep replicating from the old master for a long "
	    "time.",
     .advice = "SENTINEL SET <name> parallel-syncs 1 on each Sentinel",
     .source = "sentinel.c:sentinelFailoverReconfNextSlave",
     .of_group = parallel_syncs_zero},
    {.id = "entry-no-name",
     .severity = FINDING_WARNING,
     .what = "a Sentinel lists a replica whose host name it cannot resolve",
     .why = "The Sentinel can neither promote nor demote that server. The server may be in a "
	    "stopped container.",
     .advice =
	 "start the server or restore its name; if the server was removed, type :reset in redoubt",
     .source = "sentinel.c:createSentinelAddr",
     .of_group = entry_has_no_name},
    {.id = "entry-no-port",
     .severity = FINDING_INFO,
     .what = "a Sentinel lists a replica with port 0",
     .why = "Backup tools such as redis-cli --rdb leave this entry. The entry is never promoted, "
	    "but counts as a replica in num-slaves.",
     .advice = "type :reset in redoubt to remove the entry. To avoid new entries, run backup tools "
	       "against a replica",
     .source = "sentinel.c:sentinelRefreshInstanceInfo",
     .of_group = entry_has_no_port},
    {.id = "failover-timeout",
     .severity = FINDING_INFO,
     .what = "failover-timeout is below down-after-milliseconds, or above 10 min",
     .why = "A short timeout aborts a failover before it ends. A long timeout delays retries, "
	    "because Sentinels wait twice the timeout.",
     .advice = "SENTINEL SET <name> failover-timeout 60000 on each Sentinel",
     .source = "sentinel.c:sentinelStartFailoverIfNeeded",
     .of_group = failover_timeout_unusual},
    {.id = "quorum-no-majority",
     .severity = FINDING_INFO,
     .what = "the quorum is below or above a simple majority of the Sentinels",
     .why = "With a low quorum, a few Sentinels on a bad network can report a healthy master down. "
	    "With a high quorum, a failover needs more running Sentinels than a majority.",
     .advice = "SENTINEL SET <name> quorum <majority> on each Sentinel",
     .builds_up = true,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
     .of_group = quorum_no_majority},
    {.id = "sentinels-even",
     .severity = FINDING_INFO,
     .what = "the number of Sentinels is even",
     .why = "Four Sentinels tolerate no more failures than three.",
     .advice = "add or remove one Sentinel",
     .builds_up = true,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
     .of_group = even_sentinel_count},
    {.id = "parallel-syncs-all",
     .severity = FINDING_INFO,
     .what = "all replicas copy the new master's data at the same time after a failover",
     .why = "No replica serves reads while they all load the data.",
     .advice = "SENTINEL SET <name> parallel-syncs 1 on each Sentinel",
     .source = "sentinel.c:sentinelFailoverReconfNextSlave",
     .of_group = all_sync_in_parallel},
};

const struct rule_file sentinel_rules = {
    .subject = "Sentinels", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
