/* Rules on nodes that share a host, and would therefore fail together. */
#include "features/doctor/rules.h"

#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/majority.h"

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
	return !e->one_host && doctor_replicas_share_location(e, g, host_place);
}

static bool masters_together(const struct doctor_ctx *e, char *text)
{
	struct location_count c;

	if (e->one_host || !e->d->cluster)
		return false;
	doctor_top_location(e, host_place, &c);
	text_format(text, FINDING_TEXT_BYTES, "%zu of %zu masters run on %s", c.most, c.masters,
		    c.place);
	return c.masters > 1 && c.masters - c.most < majority_of(c.masters);
}

static const struct node *spreading_replica(const struct doctor_ctx *e)
{
	return doctor_spreading_replica(e, host_place);
}

static const struct doctor_rule rules[] = {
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
     .advice = "run one of them elsewhere",
     .simpler_advice = doctor_advise_swap,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_group = replicas_share_master_host},
    {.id = "masters-together",
     .severity = FINDING_WARNING,
     .topic = FINDING_ROLES,
     .what = "so many of a cluster's masters run on one host that the others have no majority",
     .why = "When that host dies, no replica can be elected in their place, and the cluster stays "
	    "down.",
     .advice = "switch over to replicas on other hosts",
     .source = "cluster_legacy.c:clusterSendFailoverAuthIfNeeded",
     .of_all = masters_together,
     .first_replica = spreading_replica},
};

const struct rule_file host_rules = {
    .subject = "Hosts", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
