/* Rules on clusters: slot distribution, load, and masters without replicas. */
#include "features/doctor/rules.h"

#include "base/text.h"
#include "base/units.h"
#include "analysis/cluster/dissent.h"
#include "model/cluster/functions.h"
#include "model/cluster/slots.h"
#include "model/replication/rdb_version.h"
#include "model/cluster/cluster_state.h"
#include "analysis/cluster/bus.h"

#define OPEN_LONG_MS 600000
#define MOST_PERCENT 90
#define UNEVEN       2
#define LOAD_UNEVEN  3
#define KEYS_LEAST   10000 /* with fewer keys, an imbalance may be random */
#define OPS_LEAST    1000

static bool slots_uncovered(const struct doctor_ctx *e, char *text)
{
	const struct cluster *c = e->d->cluster;

	if (!c || !c->mapped || c->assigned == SLOT_COUNT || cluster_was_never_created(e->m, e->d))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "%zu of %d slots have no owner",
		    SLOT_COUNT - c->assigned, SLOT_COUNT);
	return true;
}

static bool lacks_replica(const struct doctor_ctx *e, const struct group *g, char *text)
{
	if (!e->d->cluster || g->member_count != 1)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "%zu slots, and no replica",
		    slot_count_of(e->d, g->master_id));
	return slot_count_of(e->d, g->master_id) > 0;
}

static bool slot_open_too_long(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct cluster_member *cm = n->member;
	char age[UNITS_BYTES];

	for (size_t i = 0; cm && i < cm->open_count; i++) {
		int64_t since_ms = cm->open[i].since_ms;

		if (since_ms == 0 || e->now_ms - since_ms < OPEN_LONG_MS)
			continue;
		text_format(text, FINDING_TEXT_BYTES, "slot %u has been open for %s",
			    (unsigned)cm->open[i].slot, units_age(e->now_ms - since_ms, age));
		return true;
	}
	return false;
}

static bool nodes_disagree(const struct doctor_ctx *e, char *text)
{
	struct cluster_dissent first;

	if (!e->d->cluster || cluster_find_dissents(e->m, e->d, e->now_ms, &first, 1) == 0)
		return false;
	cluster_dissent_text(&first, text, FINDING_TEXT_BYTES);
	return true;
}

/* Returns the master that has nearly all slots; NULL: none has. */
static const struct node *dominant_master(const struct doctor_ctx *e)
{
	for (size_t i = 0; e->d->cluster && i < e->d->group_count; i++)
		if (slot_count_of(e->d, e->d->groups[i]->master_id) * 100 >=
		    (size_t)SLOT_COUNT * MOST_PERCENT)
			return model_node(e->m, e->d->groups[i]->master_id);
	return NULL;
}

static bool one_master_dominates(const struct doctor_ctx *e, char *text)
{
	const struct node *n = dominant_master(e);
	size_t slots = n ? slot_count_of(e->d, n->id) : 0;
	char addr[ENDPOINT_TEXT_BYTES];

	if (!n || e->d->member_count < 2)
		return false;
	endpoint_format(&n->addr, addr);
	if (slots == SLOT_COUNT)
		text_format(text, FINDING_TEXT_BYTES,
			    "%s has all slots, and so the only vote: if it fails, no replica can "
			    "be elected",
			    addr);
	else
		text_format(text, FINDING_TEXT_BYTES, "%s has %zu of %d slots", addr, slots,
			    SLOT_COUNT);
	return true;
}

/*
 * Excludes a returning old master, which briefly has no slots but still has keys or claims slots.
 */
static bool has_no_slots(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *n = e->d->cluster ? doctor_master_of(e, g) : NULL;

	if (!n || !n->member || e->d->cluster->assigned != SLOT_COUNT)
		return false;
	bool has_slots = n->member->slot_count > 0 || slot_count_of(e->d, n->id) > 0;
	bool is_migrating = n->member->open_count > 0 || n->cluster_info.migrations_running > 0;

	if (has_slots || is_migrating || n->info.keys > 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "this master has no slots: it serves no key, and has no vote");
	if (functions_are_missing(n, functions_source(e->m, e->d->id)))
		text_append(text, FINDING_TEXT_BYTES,
			    "; copy the other masters' functions before it gets slots");
	return true;
}

static bool slots_uneven(const struct doctor_ctx *e, char *text)
{
	size_t least = SLOT_COUNT, most = 0;

	for (size_t i = 0; e->d->cluster && i < e->d->group_count; i++) {
		size_t slots = slot_count_of(e->d, e->d->groups[i]->master_id);

		if (slots == 0)
			continue;
		least = slots < least ? slots : least;
		most = slots > most ? slots : most;
	}
	text_format(text, FINDING_TEXT_BYTES, "one master has %zu slots, another %zu", most, least);
	return most > UNEVEN * least && !dominant_master(e);
}

/* --- load ------------------------------------------------------------------------------------- */

/*
 * Returns the most loaded master if its load exceeds three times the average of the others; else
 * NULL. A load below `least` is ignored.
 */
static const struct node *overloaded_master(const struct doctor_ctx *e,
					    int64_t (*load)(const struct node *), int64_t least)
{
	const struct node *most = NULL;
	int64_t sum = 0, masters = 0;

	for (size_t i = 0; e->d->cluster && i < e->d->group_count; i++) {
		const struct node *n = doctor_master_of(e, e->d->groups[i]);

		if (!n || slot_count_of(e->d, n->id) == 0 || load(n) < 0)
			continue;
		masters++;
		sum += load(n);
		most = !most || load(n) > load(most) ? n : most;
	}
	if (masters < 2 || load(most) < least ||
	    load(most) * (masters - 1) <= LOAD_UNEVEN * (sum - load(most)))
		return NULL;
	return most;
}

static int64_t keys_of(const struct node *n)
{
	return n->info.keys;
}

static int64_t ops_of(const struct node *n)
{
	return n->info.ops_per_sec;
}

static bool load_uneven(const struct doctor_ctx *e, char *text)
{
	const struct node *keys = overloaded_master(e, keys_of, KEYS_LEAST),
			  *ops = overloaded_master(e, ops_of, OPS_LEAST), *n = keys ? keys : ops;
	char addr[ENDPOINT_TEXT_BYTES], count[UNITS_BYTES];

	if (!n)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "%s has %s %s, more than three times as many as the others",
		    endpoint_format(&n->addr, addr),
		    units_count((double)(keys ? n->info.keys : n->info.ops_per_sec), count),
		    keys ? "keys" : "commands per second");
	return true;
}

/* --- shards without a replica ----------------------------------------------------------------- */

static const struct group *shard_without_replica(const struct doctor_ctx *e)
{
	for (size_t i = 0; e->d->cluster && i < e->d->group_count; i++)
		if (e->d->groups[i]->member_count == 1 &&
		    slot_count_of(e->d, e->d->groups[i]->master_id) > 0)
			return e->d->groups[i];
	return NULL;
}

static bool full_coverage_at_risk(const struct doctor_ctx *e, char *text)
{
	const struct group *unreplicated = shard_without_replica(e);
	const struct node *n = NULL;
	size_t cursor = 0;
	bool is_known = false;

	/* cluster-require-full-coverage applies per node, so look for any node that has it on. */
	while (unreplicated && (n = model_next_member(e->m, e->d->id, &cursor)))
		if (server_config_of(n, CONFIG_FULL_COVERAGE, &is_known) == 1 && is_known)
			break;
	if (!n)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "when %s dies, all keys are refused, not only those of its %zu slots",
		    unreplicated->name, slot_count_of(e->d, unreplicated->master_id));
	return true;
}

/* Each replica decides by its own settings (cluster_legacy.c:clusterHandleSlaveMigration). */
static bool would_migrate(const struct node *n, int64_t replicas)
{
	return server_config_of(n, CONFIG_MIGRATION, NULL) == 1 &&
	       replicas > server_config_of(n, CONFIG_MIGRATION_BARRIER, NULL);
}

static bool migration_disabled(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct group *unreplicated;
	const struct node *n = NULL;
	bool is_known = false;

	if (!e->d->cluster || g->member_count < 3)
		return false;
	for (size_t i = 1; i < g->member_count; i++) {
		n = model_node(e->m, g->member_ids[i]);
		if (!n || would_migrate(n, (int64_t)g->member_count - 1))
			return false;
	}
	unreplicated = shard_without_replica(e);
	if (!unreplicated)
		return false;
	/*
	 * Before 6.2.2, cluster-allow-replica-migration does not exist; only the barrier applies.
	 */
	server_config_of(n, CONFIG_MIGRATION_BARRIER, &is_known);
	is_known = is_known || server_config_of(n, CONFIG_MIGRATION, NULL) == 0;
	text_format(text, FINDING_TEXT_BYTES, "it has %zu replicas and keeps them, and %s has none",
		    g->member_count - 1, unreplicated->name);
	return is_known;
}

static bool versions_incompatible(const struct doctor_ctx *e, char *text)
{
	const struct node *new, *old = bus_outdated_node(e->m, e->d, &new);
	char a[SERVER_TEXT_BYTES], b[SERVER_TEXT_BYTES];

	if (!old)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "%s and %s share this cluster: go to Redis 7.0 first",
		    server_version_text(old, a), server_version_text(new, b));
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "slots-uncovered",
     .severity = FINDING_CRITICAL,
     .topic = FINDING_PRESENT,
     .what = "some slots have no owner",
     .why = "By default, a cluster with such slots refuses all keys.",
     .advice =
	 "follow the recovery plan (press !), or see \"Slots without an owner\" in the runbook",
     .source = "cluster_legacy.c:clusterUpdateState",
     .of_all = slots_uncovered},
    {.id = "versions-far-apart",
     .severity = FINDING_WARNING,
     .what = "a cluster has nodes from before 7.0, and nodes of 7.2 or later",
     .why = "Older nodes can drop the extended cluster bus messages of newer nodes. Each side then "
	    "marks the other as failed.",
     .advice = "downgrade the newer nodes to Redis 7.0. Upgrade the older nodes to 7.0 before you "
	       "install a later version",
     .source = "cluster_legacy.c:clusterProcessPacket",
     .of_all = versions_incompatible},
    {.id = "master-alone",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "a master has no replica",
     .why = "If this master dies, its keys are gone. By default, the whole cluster then refuses "
	    "all keys.",
     .advice = "type :replicate to give this master a spare replica, or :replicate ADDRESS to "
	       "attach a new server",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/",
     .of_group = lacks_replica},
    {.id = "slots-on-one",
     .severity = FINDING_WARNING,
     .what = "one master has 90 % of the slots or more",
     .why = "That master handles nearly all load. Automatic failover needs at least three masters "
	    "with slots.",
     .advice = "with three masters or more, <cli> --cluster rebalance <node> "
	       "--cluster-use-empty-masters",
     .source = "cluster_legacy.c:clusterSendFailoverAuthIfNeeded",
     .of_all = one_master_dominates},
    {.id = "slots-open",
     .severity = FINDING_WARNING,
     .topic = FINDING_PRESENT,
     .what = "a slot has been moving for more than ten minutes",
     .why =
	 "An interrupted reshard leaves the slot open: some of its keys are on one node, some on "
	 "the other.",
     .advice = "first start any masters that are down, or their keys can be lost; then see \"A "
	       "stalled migration\" in the runbook",
     .source = "cluster.c:getNodeByQuery",
     .of_node = slot_open_too_long},
    {.id = "nodes-disagree",
     .severity = FINDING_WARNING,
     .topic = FINDING_PRESENT,
     .what = "one node disagrees with most of the cluster about another node",
     .why = "The disagreeing node redirects clients wrongly, or not at all.",
     .advice =
	 "check that the two nodes reach each other on the cluster bus port, then CLUSTER MEET",
     .source = "cluster_legacy.c:clusterProcessGossipSection",
     .of_all = nodes_disagree},
    {.id = "master-empty",
     .severity = FINDING_INFO,
     .what = "a master has no slots",
     .why = "A new node gets no slots by itself, and a plain rebalance skips it.",
     .advice = "to give it slots, run <cli> --cluster rebalance <node> "
	       "--cluster-use-empty-masters. To make it a replica, run CLUSTER REPLICATE <id> on "
	       "it. To remove it, run <cli> --cluster del-node",
     .source = "redis-cli.c:clusterManagerCommandRebalance",
     .of_group = has_no_slots},
    {.id = "migration-barred",
     .severity = FINDING_INFO,
     .what = "the settings keep spare replicas from moving to a master without replicas",
     .why = "With the right settings, a cluster moves spare replicas by itself.",
     .advice = "CONFIG SET cluster-migration-barrier 1 on all nodes; from 6.2.2 on also CONFIG SET "
	       "cluster-allow-replica-migration yes",
     .source = "cluster_legacy.c:clusterHandleSlaveMigration",
     .of_group = migration_disabled},
    {.id = "full-coverage",
     .severity = FINDING_INFO,
     .what = "a master without a replica can stop the whole cluster",
     .why = "By default a cluster refuses all keys while some slots have no master.",
     .advice = "CONFIG SET cluster-require-full-coverage no on all nodes, if the other shards "
	       "should keep serving",
     .source = "cluster_legacy.c:clusterUpdateState",
     .of_all = full_coverage_at_risk},
    {.id = "load-uneven",
     .severity = FINDING_INFO,
     .topic = FINDING_PRESENT,
     .what = "one master has more than three times the keys or the commands of the others",
     .why = "This master fills up or slows down first. Large keys, busy keys or hash tags can be "
	    "the reason.",
     .advice =
	 "check this master's keys with <cli> --bigkeys, then run <cli> --cluster reshard <node>",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/",
     .of_all = load_uneven},
    {.id = "slots-uneven",
     .severity = FINDING_INFO,
     .what = "one master has more than twice as many slots as another",
     .why = "This master has more keys and more load, and fills up first.",
     .advice = "<cli> --cluster rebalance <node>",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/",
     .of_all = slots_uneven},
};

const struct rule_file cluster_rules = {
    .subject = "Clusters", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
