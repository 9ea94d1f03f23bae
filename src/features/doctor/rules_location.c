/* Rules on nodes that share a host or a zone, and would therefore fail together. Those on zones are
 * skipped if all nodes share one host. */
#include "features/doctor/rules.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "analysis/failover/ranking.h"
#include "analysis/host/zone.h"
#include "analysis/host/spare_replicas.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/majority.h"

/* Returns a node's location, which is its host or its zone; NULL if unknown. */
typedef const char *node_location_fn(const struct doctor_ctx *e, const struct node *n);

/* The host or zone that has the most masters of a cluster. Only masters with slots count. */
struct location_count {
	/* Number of all masters, and of the masters in the host or zone `place`. */
	size_t masters, most;
	const char *place; /* name of the host or zone; "": unknown */
};

static bool is_same(const char *a, const char *b)
{
	return a && b && strcasecmp(a, b) == 0;
}

/* True if the group has replicas, and all are in the same host or zone as their master. */
static bool replicas_share_location(const struct doctor_ctx *e, const struct group *g,
				    node_location_fn *place)
{
	const struct node *master = model_node(e->m, g->master_id);
	size_t replicas = 0;

	FOR_EACH_MEMBER(n, e->m, g) {
		if (!master || n == master || node_was_replaced(n))
			continue;
		if (!is_same(place(e, n), place(e, master)))
			return false;
		replicas++;
	}
	return replicas > 0;
}

/* A rule's simpler_advice, for a shard that can exchange a replica with another one. */
static void advise_swap(const struct doctor_ctx *e, const struct group *g, char *advice)
{
	char ours[ENDPOINT_TEXT_BYTES], theirs[ENDPOINT_TEXT_BYTES];
	struct replica_swap swap;

	if (replica_swap_find(e->m, g, &swap))
		text_format(advice, FINDING_ADVICE_BYTES,
			    "exchange the masters of %s and %s, with CLUSTER REPLICATE on each",
			    endpoint_format(&swap.ours->addr, ours),
			    endpoint_format(&swap.theirs->addr, theirs));
}

static int by_name(const void *a, const void *b)
{
	return strcasecmp(*(const char *const *)a, *(const char *const *)b);
}

static void top_location(const struct doctor_ctx *e, node_location_fn *place,
			 struct location_count *out)
{
	const char **places = mem_alloc((e->d->group_count + 1) * sizeof(*places));
	size_t known = 0, run = 0;

	*out = (struct location_count){.place = ""};
	for (size_t i = 0; i < e->d->group_count; i++) {
		const struct node *n = model_node(e->m, e->d->groups[i]->master_id);

		if (!node_has_slots(n))
			continue;
		out->masters++;
		places[known] = place(e, n);
		known += places[known] != NULL;
	}
	qsort(places, known, sizeof(*places), by_name);
	for (size_t i = 0; i < known; i++) {
		run = i > 0 && is_same(places[i], places[i - 1]) ? run + 1 : 1;
		if (run <= out->most)
			continue;
		out->most = run;
		out->place = places[i];
	}
	free(places);
}

static size_t masters_in(const struct doctor_ctx *e, node_location_fn *place, const char *location)
{
	size_t count = 0;

	for (size_t i = 0; i < e->d->group_count; i++) {
		const struct node *n = model_node(e->m, e->d->groups[i]->master_id);

		count += node_has_slots(n) && is_same(place(e, n), location);
	}
	return count;
}

/* Returns the replica whose promotion best relieves the top location; NULL if none would. */
static const struct node *spreading_replica(const struct doctor_ctx *e, node_location_fn *place)
{
	const struct node *best = NULL;
	struct location_count top;
	size_t fewest;

	top_location(e, place, &top);
	fewest = top.most;
	FOR_EACH_NODE(n, e->m, e->d->id) {
		const struct node *master = model_node(e->m, n->upstream_id);

		if (!node_has_slots(master) || !is_same(place(e, master), top.place) ||
		    !node_answers(n) || n->info.master_link_up != 1 || ranking_is_barred(n) ||
		    !place(e, n))
			continue;
		size_t after = masters_in(e, place, place(e, n)) + 1;

		if (after < fewest) {
			fewest = after;
			best = n;
		}
	}
	return best;
}

/* --- hosts ------------------------------------------------------------------------------------ */

static bool one_machine(const struct doctor_ctx *e, char *text)
{
	text_format(text, FINDING_TEXT_BYTES, "all of its nodes run on one host");
	return e->one_host;
}

static const char *host_place(const struct doctor_ctx *e, const struct node *n)
{
	size_t host = reach_host_index(&e->hosts, n);

	return node_host(host == REACH_NO_HOST ? n : e->hosts.items[host].first);
}

static bool replicas_share_master_host(const struct doctor_ctx *e, const struct group *g,
				       char *text)
{
	text_format(text, FINDING_TEXT_BYTES, "master and replicas run on one host");
	return !e->one_host && replicas_share_location(e, g, host_place);
}

static bool masters_in_one_host(const struct doctor_ctx *e, char *text)
{
	struct location_count c;

	if (e->one_host || !e->d->cluster)
		return false;
	top_location(e, host_place, &c);
	text_format(text, FINDING_TEXT_BYTES, "%zu of %zu masters run on %s", c.most, c.masters,
		    c.place);
	return c.masters > 1 && c.masters - c.most < majority_of(c.masters);
}

static const struct node *replica_in_other_host(const struct doctor_ctx *e)
{
	return spreading_replica(e, host_place);
}

static const struct doctor_rule of_hosts[] = {
    {.id = "one-host",
     .severity = FINDING_WARNING,
     .what = "all nodes run on one host",
     .why =
	 "If that host fails, all nodes fail together. A replica there protects only against the "
	 "crash of a process.",
     .advice = "spread the nodes over three hosts or more, each replica apart from its master",
     .builds_up = true,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_all = one_machine},
    {.id = "replicas-with-master",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "all replicas of a master run on its host",
     .why = "When that host dies, no copy of the data is left.",
     .advice = "run one replica on another host",
     .simpler_advice = advise_swap,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_group = replicas_share_master_host},
    {.id = "masters-together",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "one host runs at least half of the masters",
     .why = "If that host fails, no majority can elect a replica, and the cluster stays down.",
     .advice = "switch over to replicas on other hosts",
     .source = "cluster_legacy.c:clusterSendFailoverAuthIfNeeded",
     .of_all = masters_in_one_host,
     .first_replica = replica_in_other_host},
};

const struct rule_file host_rules = {
    .subject = "Hosts", .rules = of_hosts, .count = sizeof(of_hosts) / sizeof(of_hosts[0])};

/* --- zones ------------------------------------------------------------------------------------ */

static const char *zone_place(const struct doctor_ctx *e, const struct node *n)
{
	return zone_of(e->m, n);
}

static size_t sentinels_in(const struct doctor_ctx *e, const struct group *g, const char *zone)
{
	size_t count = 0;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *s = model_node(e->m, g->views[i].sentinel_id);
		const char *place = s ? zone_place(e, s) : NULL;

		count += place && strcmp(place, zone) == 0;
	}
	return count;
}

/*
 * With two zones, one usually has most Sentinels. That is reported only if this zone also has the
 * master, or all Sentinels.
 */
static bool sentinels_together(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = model_node(e->m, g->master_id),
			  *first = g->view_count ? model_node(e->m, g->views[0].sentinel_id) : NULL;
	const char *of_master = master ? zone_place(e, master) : NULL,
		   *of_first = first ? zone_place(e, first) : NULL;
	size_t known = group_sentinels_known(e->m, g), here;

	if (e->one_host || known < 2)
		return false;
	here = of_first ? sentinels_in(e, g, of_first) : 0;
	if (here < known && of_master) {
		of_first = of_master;
		here = sentinels_in(e, g, of_master);
	}
	text_format(text, FINDING_TEXT_BYTES, "%zu of %zu Sentinels are in zone %s%s", here, known,
		    of_first ? of_first : "?", here == known ? "" : ", where the master is");
	return here > 0 && known - here < group_votes_needed(e->m, g);
}

static bool masters_in_one_zone(const struct doctor_ctx *e, char *text)
{
	struct location_count c;

	if (e->one_host || !e->d->cluster)
		return false;
	top_location(e, zone_place, &c);
	text_format(text, FINDING_TEXT_BYTES, "%zu of %zu masters are in zone %s", c.most,
		    c.masters, c.place);
	return c.masters > 1 && c.most > 0 && c.masters - c.most < majority_of(c.masters);
}

static bool replicas_together(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = model_node(e->m, g->master_id);

	if (e->one_host || !replicas_share_location(e, g, zone_place))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "master and replicas are in zone %s",
		    zone_place(e, master));
	return true;
}

static bool has_zones(const struct doctor_ctx *e)
{
	size_t count;
	const struct zone *zones = model_zones(e->m, &count);

	for (size_t i = 0; i < count; i++)
		if (zones[i].profile == e->d->profile)
			return true;
	return e->has_zoned_node;
}

static bool lacks_zone(const struct doctor_ctx *e, const struct node *n, char *text)
{
	if (!has_zones(e) || zone_place(e, n))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "none of the zones has this address");
	return true;
}

static const struct node *replica_in_other_zone(const struct doctor_ctx *e)
{
	return spreading_replica(e, zone_place);
}

static const struct doctor_rule of_zones[] = {
    {.id = "sentinels-one-zone",
     .severity = FINDING_WARNING,
     .what = "too many Sentinels are in one zone",
     .why = "When that zone is lost, too few Sentinels remain for a failover.",
     .advice = "run Sentinels in three zones. The third zone needs no data node",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
     .of_group = sentinels_together},
    {.id = "masters-one-zone",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "one zone has so many masters that the remaining masters have no majority",
     .why = "When that zone is lost, no replica can be elected, and the cluster stays down.",
     .advice = "switch over to replicas in other zones",
     .source = "cluster_legacy.c:clusterSendFailoverAuthIfNeeded",
     .of_all = masters_in_one_zone,
     .first_replica = replica_in_other_zone},
    {.id = "replicas-one-zone",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "all replicas of a master are in its zone",
     .why = "When that zone is lost, no copy of the data is left.",
     .advice = "run one replica in another zone",
     .simpler_advice = advise_swap,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_group = replicas_together},
    {.id = "zone-missing",
     .severity = FINDING_INFO,
     .what = "a server is in none of the configured zones",
     .why = "The loss of a zone can then be worse than redoubt reports.",
     .advice = "in redoubt's configuration, add the server's address to a zone = NAME=PATTERN "
	       "line, or add zone=NAME to its node line",
     .source = "docs/config.md",
     .of_node = lacks_zone},
};

const struct rule_file zone_rules = {
    .subject = "Zones", .rules = of_zones, .count = sizeof(of_zones) / sizeof(of_zones[0])};
