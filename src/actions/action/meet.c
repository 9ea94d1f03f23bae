/* meet: CLUSTER MEET of a node that answers and that most others have lost, or that has lost them: it was reset, came
 * back without its nodes.conf, or all have other addresses than before, as containers do.
 *
 * One member is told where it is; the others learn of it by gossip (cluster.c:clusterProcessGossipSection), also a new
 * address of one that they know. */
#include "actions/action/cluster_common.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/units.h"
#include "analysis/cluster/node_listing.h"
#include "actions/failover/failover.h"
#include "analysis/maintenance/spare_replicas.h"

/* What a server takes when none is named: cluster.h:CLUSTER_PORT_INCR. */
#define BUS_PORT_ABOVE 10000
/* The lists are read in turn. */
#define MET_MS      20000
#define MET_NODE_MS 1500

/* --- who has lost whom ---------------------------------------------------------------------- */

/* Its own cluster. A node that was alone when redoubt came is one by itself: then the only other one. */
static const struct deployment *cluster_to_join(const struct model *m, const struct node *n)
{
	const struct deployment *own = model_deployment(m, n->deployment_id), *d, *found = NULL;
	size_t cursor = 0;

	if (own->member_count > 1 || n->member->slot_count > 0)
		return own;
	while ((d = model_next_deployment(m, &cursor))) {
		if (d == own || d->kind != KIND_CLUSTER || d->profile != own->profile)
			continue;
		if (found)
			return own;
		found = d;
	}
	return found ? found : own;
}

/* The member that is told: one for which the cluster is well, else the first one that answers, so that all
 * that have lost each other gather around the same. */
static const struct node *find_host(const struct model *m, const struct node *n)
{
	const struct deployment *d = cluster_to_join(m, n);
	const struct node *other, *first = NULL;
	size_t cursor = 0;

	while ((other = model_next_member(m, d->id, &cursor))) {
		if (other == n || !cluster_node_responds(other))
			continue;
		if (other->cluster_info.state_ok && other->member->slot_count > 0)
			return other;
		first = first ? first : other;
	}
	return first;
}

/* Of the other nodes that answer. */
struct company {
	size_t others, circle; /* the circle: the host, and those that it and they know */
	size_t friends;        /* of these the ones that know the node, and that it knows */
};

/* all: as what each other lists it. */
static bool knows(const struct model *m, const struct deployment *d, const struct node *n,
		  const enum node_listing *all, const struct node *other)
{
	return n->deployment_id == d->id && node_listing_at(d, all, other->id) == LISTED_REACHED &&
	       node_listing_of(m, n, other) == LISTED_REACHED;
}

static struct company company_of(const struct model *m, const struct node *n,
				 const struct node *host)
{
	const struct deployment *d = n && host ? model_deployment(m, host->deployment_id) : NULL;
	struct company c = {0};
	const struct node *other;
	size_t cursor = 0;

	if (!d)
		return c;
	enum node_listing *of_n = node_listing_by_all(m, d, n),
			  *of_host = node_listing_by_all(m, d, host);
	while ((other = model_next_member(m, d->id, &cursor))) {
		if (other == n || !cluster_node_responds(other))
			continue;
		c.others++;
		if (other != host && !knows(m, d, host, of_host, other))
			continue;
		c.circle++;
		c.friends += knows(m, d, n, of_n, other);
	}
	free(of_n);
	free(of_host);
	return c;
}

static bool is_among_them(const struct company *c)
{
	return c->friends * 2 > c->circle;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, on);
	const struct node *host = n && cluster_node_responds(n) ? find_host(m, n) : NULL;
	struct company c = company_of(m, n, host);

	(void)now_ms;
	return host && !is_among_them(&c);
}

/* --- whether it may be done ----------------------------------------------------------------- */

static bool is_loopback(const char *host)
{
	return strncmp(host, "127.", 4) == 0 || strcmp(host, "::1") == 0;
}

/* The server takes numbers only. Its own word on its address may be of before it moved: how it is reached here
 * is not. */
static bool find_address(struct action *a, const struct node *n, const struct node *host,
			 struct endpoint *out)
{
	bool is_number;

	*out = endpoint_is_set(&n->dial) ? n->dial : n->addr;
	is_number = strchr(out->host, ':') || strspn(out->host, "0123456789.") == strlen(out->host);
	if (!is_number && n->host_addrs[0] != '\0')
		snprintf(out->host, sizeof(out->host), "%.*s", (int)strcspn(n->host_addrs, " "),
			 n->host_addrs);
	else if (!is_number)
		return action_block(a, "its IP address is not known yet");
	if (is_loopback(out->host) && !is_loopback(host->addr.host))
		return action_block(
		    a,
		    "it is reached as %s here, and the others are not on this host: "
		    "start redoubt with its own address",
		    out->host);
	return true;
}

static void set_command(struct action *a, const struct node *n, const struct endpoint *at)
{
	uint16_t bus = n->member->bus_port;
	char port[8], bus_port[8];

	snprintf(port, sizeof(port), "%u", at->port);
	snprintf(bus_port, sizeof(bus_port), "%u", bus);
	const char *const argv[] = {"CLUSTER", "MEET", at->host, port, bus_port};
	action_set_argv(a, bus == 0 || bus == at->port + BUS_PORT_ABOVE ? 4 : 5, argv);
}

/* Keys without an owner are deleted when the cluster's own word on the slots arrives. */
static bool would_lose_keys(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct node *other;
	size_t cursor = 0;

	while ((other = model_next_member(m, d->id, &cursor)))
		if (other != n && other->member && node_listing_of(m, n, other) != LISTED_MISSING)
			return false;
	return n->member->slot_count > 0 && n->info.keys != 0;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, &a->on), *host;
	struct company c;
	struct endpoint at;

	(void)now_ms;
	a->sheet.confirm_what = "the lost node";
	if (!n)
		return action_block(a, "select a node of a cluster first");
	/* It may be in another deployment in the end. */
	a->on.node_id = n->id;
	cluster_set_subject(a, n);
	if (!cluster_node_responds(n))
		return action_block(a, "it does not answer");
	host = find_host(m, n);
	if (!host)
		return action_block(a, "no other node of the cluster answers");
	a->target_ids[a->target_count++] = host->id;
	if (!find_address(a, n, host, &at))
		return false;
	set_command(a, n, &at);
	c = company_of(m, n, host);
	if (is_among_them(&c))
		return action_block(a, "most others know it, and it knows them");
	return !would_lose_keys(m, n) ||
	       action_block(
		   a, "it has slots and keys of its own, and would drop them: save them first");
}

static int ask(const struct action *a, const struct model *m, size_t questions, uint32_t *node_id,
	       char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	(void)node_id;
	return questions == 0 && a->target_count > 0
		   ? cluster_permission_check(model_node(m, a->target_ids[0]), "MEET", 2, argv)
		   : 0;
}

/* --- what is said --------------------------------------------------------------------------- */

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, &a->on);

	if (!n || a->argc < 4 || !cluster_node_responds(n))
		return;
	struct company c = company_of(m, n, model_node(m, a->target_ids[0]));
	sheet_line_add(&a->sheet, HEALTH_WARNING, "lost",
		       "it answers, but it and %zu of %zu other nodes do not know each other",
		       c.circle - c.friends, c.circle);
	if (c.circle < c.others)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "lost, too",
			       "%zu more: repeat this for each of them", c.others - c.circle);
	sheet_line_add(
	    &a->sheet, HEALTH_OK, "address", "%s, port %s, cluster bus %u", a->argv[2], a->argv[3],
	    n->member->bus_port != 0 ? n->member->bus_port : n->addr.port + BUS_PORT_ABOVE);
	sheet_line_add(&a->sheet, HEALTH_OK, "the others",
		       "learn of it from that one within seconds, if they reach its bus port");
	failover_brief_permission(a, m, now_ms);
}

/* What it is good for now. */
static const char *what_next(const struct model *m, const struct node *n)
{
	bool idle = node_is_former_master(n) && n->info.keys == 0;

	return idle && largest_shard_without_replica(m, model_deployment(m, n->deployment_id))
		   ? ". A master lacks a replica: :replicate makes it one"
		   : "";
}

static void follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->on.node_id);
	struct company c = company_of(m, n, model_node(m, a->target_ids[0]));
	char took[UNITS_BYTES], lost[60] = "";

	units_duration(now_ms - a->sent_ms, took);
	if (c.circle < c.others)
		snprintf(lost, sizeof(lost), ". %zu more are lost: repeat this there",
			 c.others - c.circle);
	if (n && is_among_them(&c))
		action_end(a, ACTION_VERIFIED,
			   "it and %zu of %zu others know each other after %s%s%s", c.friends,
			   c.circle, took, lost, what_next(m, n));
	else if (now_ms - a->sent_ms > MET_MS + MET_NODE_MS * (int64_t)c.others)
		action_end(
		    a, ACTION_FAILED,
		    "it and only %zu of %zu others know each other after %s: do they reach its "
		    "cluster bus port?",
		    c.friends, c.circle, took);
	else
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "it and %zu of %zu others know each other", c.friends, c.circle);
}

const struct action_kind action_meet = {
    .name = "meet",
    .label = "Take it back into the cluster",
    .help = "rejoin an isolated node to the cluster",
    .needs_confirm = true,
    .changes = true,
    .applies = applies,
    .prepare = prepare,
    .ask = ask,
    .brief = brief,
    .follow = follow,
};
