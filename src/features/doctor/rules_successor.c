/* Rules on what clients would have after a failover, and after a restart that follows it. */
#include "features/doctor/rules.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "analysis/failover/successor.h"
#include "analysis/drift/modules.h"
#include "model/replication/link_age.h"
#include "model/replication/full_resync.h"
#include "model/replication/rdb_version.h"
#include "model/switchover/unfinished_switchover.h"
#include "analysis/state/server_state.h"

#define SMALLER_PERCENT 97 /* "1gb" and "1050m" are meant to be the same */

/* Returns n's group if n is a replica whose settings allow its promotion; else NULL. */
static const struct group *group_if_promotable(const struct doctor_ctx *e, const struct node *n)
{
	if (!doctor_is_data_node(n) || server_last_role(n) != ROLE_REPLICA)
		return NULL;
	if (n->member ? (n->member->flags & CFLAG_NOFAILOVER) != 0 : n->info.priority == 0)
		return NULL;
	return model_group(e->m, n->group_id);
}

/* True if the replica cannot complete a full resync. The replication rules report that case. */
static bool cannot_sync(const struct doctor_ctx *e, const struct node *n)
{
	const struct node *up = model_node(e->m, n->upstream_id);

	return full_resync_failures(n) > 0 ||
	       (up && server_was_unlinked(n) && !rdb_can_load(n, up));
}

static bool would_be_worse(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct group *g = group_if_promotable(e, n);
	struct successor s;

	if (!g || cannot_sync(e, n))
		return false;
	successor_of(e->m, g, n, false, &s);
	text_format(text, FINDING_TEXT_BYTES, "it may be promoted, but %s%s%s", s.text,
		    s.remedy[0] ? "; " : "", s.remedy);
	return s.state == SUCCESSOR_WORSE;
}

static bool has_smaller_maxmemory(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct group *g = group_if_promotable(e, n);
	const struct node *master = g ? doctor_master_of(e, g) : NULL;
	int64_t own = n->info.maxmemory_bytes, other = master ? master->info.maxmemory_bytes : 0;
	char limit[UNITS_BYTES], now[UNITS_BYTES];

	if (!master || own <= 0 || other == FACT_UNKNOWN ||
	    (other > 0 && own >= other / 100 * SMALLER_PERCENT) || would_be_worse(e, n, text))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "its maxmemory is %s, its master%s%s",
		    units_bytes(own, limit), other > 0 ? "'s " : " has no limit",
		    other > 0 ? units_bytes(other, now) : "");
	return true;
}

static bool evicts_by_itself(const struct doctor_ctx *e, const struct node *n, char *text)
{
	char limit[UNITS_BYTES];

	if (!group_if_promotable(e, n) || n->info.maxmemory_bytes <= 0 ||
	    strcmp(n->info.maxmemory_policy, "noeviction") == 0 ||
	    server_config_of(n, CONFIG_IGNORES_MAXMEMORY, NULL) != 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "replica-ignore-maxmemory is no: above %s it evicts keys that its master has",
		    units_bytes(n->info.maxmemory_bytes, limit));
	return true;
}

/* Where this host has the switchover's journal, the problem switchover-unfinished reports it. */
static bool has_switchover_priority(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct group *g = group_if_promotable(e, n);

	if (!g || e->d->kind != KIND_SENTINEL || n->info.priority != 1 ||
	    group_has_unfinished_switchover(e->m, g))
		return false;
	FOR_EACH_MEMBER(other, e->m, g) {
		if (!group_if_promotable(e, other) || other->info.priority <= 1)
			continue;
		text_format(
		    text, FINDING_TEXT_BYTES,
		    "its replica-priority is 1, as during a switchover; another replica has %lld",
		    (long long)other->info.priority);
		return true;
	}
	return false;
}

/* --- roles after a restart -------------------------------------------------------------------- */

static bool promotion_not_persisted(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const char *why = server_role_persistence_error(n);

	(void)e;
	if (!why || !doctor_is_data_node(n) || !node_was_promoted(n))
		return false;
	text_format(
	    text, FINDING_TEXT_BYTES,
	    "it was promoted, but %s: a restart can make it replicate from its old master again",
	    why);
	return true;
}

static bool role_not_persisted(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct group *g = model_group(e->m, n->group_id);
	const char *why = server_role_persistence_error(n);

	if (!why || !g || g->member_count < 2 || !doctor_is_data_node(n) || node_was_promoted(n))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "%s: a restart gives it the role that it started with", why);
	return true;
}

static bool rewrite_adds_module(const struct doctor_ctx *e, const struct node *n, char *text)
{
	struct module_difference module;

	if (e->d->kind != KIND_SENTINEL || !doctor_is_data_node(n) ||
	    n->info.has_config_file != 1 || !modules_find_loaded(n, &module))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "every failover writes loadmodule for %s to its file",
		    module.name);
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "successor-worse",
     .severity = FINDING_WARNING,
     .what = "a replica that may be promoted is not ready, or would refuse writes or lose keys as "
	     "master",
     .why = "Clients could get errors once this replica is promoted. Many settings take effect "
	    "only on a master.",
     .advice = "correct the replica before the master fails. If other replicas are fit, exclude "
	       "this one with CONFIG SET replica-priority 0. In a cluster, use CONFIG SET "
	       "cluster-replica-no-failover yes",
     .source = "docs/failover.md",
     .of_node = would_be_worse},
    {.id = "replica-evicts",
     .severity = FINDING_WARNING,
     .what = "a replica evicts keys when it reaches its own maxmemory",
     .why = "The evicted keys are lost if this replica is promoted. The replica still appears to "
	    "be in sync.",
     .advice = "CONFIG SET replica-ignore-maxmemory yes, if its host has room for all of its "
	       "master's data",
     .source = "evict.c:isSafeToPerformEvictions",
     .of_node = evicts_by_itself},
    {.id = "promotion-not-kept",
     .severity = FINDING_WARNING,
     .what = "a promoted master cannot save its new role in a configuration file",
     .why = "If the server was started as a replica, a restart makes it a replica again. It then "
	    "copies its old master's data, and all writes since the failover are lost.",
     .advice = "before any restart, remove replicaof from this server's command line or file. "
	       "Point the other servers' replicaof at this server. If this server has a "
	       "configuration file, make the file and its directory writable, then <rewrite>",
     .managed_advice = "before any restart, remove replicaof from its managed configuration, and "
		       "name it as master in those of the others",
     .source = "config.c:configRewriteCommand",
     .of_node = promotion_not_persisted},
    {.id = "maxmemory-smaller",
     .severity = FINDING_INFO,
     .what = "a replica has a smaller maxmemory than its master",
     .why = "The data can outgrow the replica's maxmemory unnoticed. The limit takes effect when "
	    "the replica is promoted.",
     .advice =
	 "CONFIG SET maxmemory <bytes> to the master's value, if the replica's host has room, then "
	 "<rewrite>",
     .source = "evict.c:isSafeToPerformEvictions",
     .of_node = has_smaller_maxmemory},
    {.id = "switchover-priority",
     .severity = FINDING_INFO,
     .what = "one replica has replica-priority 1, which an interrupted switchover can leave behind",
     .why = "The Sentinels promote this replica even if another one has more data.",
     .advice = "type :repair in redoubt on the host that ran the switchover, or restore the old "
	       "value with :set replica-priority. If the value is deliberate, mute this finding",
     .source = "sentinel.c:compareSlavesForPromotion",
     .of_node = has_switchover_priority},
    {.id = "role-not-kept",
     .severity = FINDING_INFO,
     .what = "a server of a replication group has no configuration file, or cannot write it",
     .why = "A restart of all servers undoes a failover, and loses the writes since that failover.",
     .advice =
	 "give the server a writable configuration file, and put replicaof in that file instead of "
	 "the command line. If a program sets the roles at each start, mute this finding",
     .managed_advice = "update replicaof in the managed configuration after every failover; or "
		       "mute this finding if a program sets the roles at each start",
     .source = "sentinel.c:sentinelSendSlaveOf",
     .of_node = role_not_persisted},
    {.id = "module-rewritten",
     .severity = FINDING_INFO,
     .what = "a server loads a module, and each Sentinel failover writes loadmodule to its "
	     "configuration file",
     .why = "If the module is then listed twice, the server cannot start.",
     .advice =
	 "keep loadmodule only in the main configuration file, not in includes or the command line",
     .source = "config.c:rewriteConfigLoadmoduleOption",
     .of_node = rewrite_adds_module},
};

const struct rule_file successor_rules = {
    .subject = "After a failover", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
