/* Rules on what fails together with a zone. They are skipped if all nodes share one host. */
#include "features/doctor/rules.h"

#include <string.h>

#include "base/text.h"
#include "analysis/maintenance/fault_domains.h"
#include "model/majority.h"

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

static bool masters_together(const struct doctor_ctx *e, char *text)
{
	struct location_count c;

	if (e->one_host || !e->d->cluster)
		return false;
	doctor_top_location(e, zone_place, &c);
	text_format(text, FINDING_TEXT_BYTES, "%zu of %zu masters are in zone %s", c.most,
		    c.masters, c.place);
	return c.masters > 1 && c.most > 0 && c.masters - c.most < majority_of(c.masters);
}

static bool replicas_together(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = model_node(e->m, g->master_id);

	if (e->one_host || !doctor_replicas_share_location(e, g, zone_place))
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

static const struct node *spreading_replica(const struct doctor_ctx *e)
{
	return doctor_spreading_replica(e, zone_place);
}

static const struct doctor_rule rules[] = {
    {.id = "sentinels-one-zone",
     .severity = FINDING_WARNING,
     .what = "too many Sentinels are in one zone",
     .why = "When that zone is lost the others have too few votes, and nothing fails over.",
     .advice = "run them in three zones, the third without data if need be",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
     .of_group = sentinels_together},
    {.id = "masters-one-zone",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "so many of a cluster's masters are in one zone that the others have no majority",
     .why =
	 "When that zone is lost, no replica can be elected in their place, and the cluster stays "
	 "down.",
     .advice = "switch over to replicas in other zones",
     .source = "cluster_legacy.c:clusterSendFailoverAuthIfNeeded",
     .of_all = masters_together,
     .first_replica = spreading_replica},
    {.id = "replicas-one-zone",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "all replicas of a master are in its zone",
     .why = "When that zone is lost, no copy of the data is left.",
     .advice = "run one of them in another zone",
     .simpler_advice = doctor_advise_swap,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_group = replicas_together},
    {.id = "zone-missing",
     .severity = FINDING_INFO,
     .what = "a server is in none of the zones",
     .why = "The loss of a zone can then be worse than redoubt reports.",
     .advice = "add its address to a zone = NAME=PATTERN, or add zone=NAME to its node line",
     .source = "docs/config.md",
     .of_node = lacks_zone},
};

const struct rule_file zone_rules = {
    .subject = "Zones", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
