/* Can a machine be rebooted now? What runs there, and what happens without it. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "episodes/probe.h"
#include "health/health.h"
#include "health/readiness_private.h"
#include "readiness/host_private.h"
#include "verdict/hearsay.h"

const char host_master_here[] = "master here:";

static struct host_reason *reason_for(struct host_verdict *v, enum health health, const char *what,
				      const char *why)
{
	size_t at = v->reason_count, last;
	for (size_t i = 0; i < v->reason_count; i++)
		if (v->reasons[i].what == what && strcmp(v->reasons[i].why, why) == 0)
			return &v->reasons[i];
	while (at > 0 && v->reasons[at - 1].health < health)
		at--;
	/* Of those for which there is no room the mildest go. */
	v->more += v->reason_count == HOST_REASONS_MAX;
	if (at == HOST_REASONS_MAX)
		return NULL;
	last = v->reason_count < HOST_REASONS_MAX ? v->reason_count++ : HOST_REASONS_MAX - 1;
	memmove(&v->reasons[at + 1], &v->reasons[at], (last - at) * sizeof(v->reasons[0]));
	v->reasons[at] = (struct host_reason){.health = health, .what = what};
	text_format(v->reasons[at].why, sizeof(v->reasons[at].why), "%s", why);
	return &v->reasons[at];
}

/* what is static and ends before the names; why may be "". */
static void against(struct host_verdict *v, enum health health, const char *what, const char *name,
		    const char *why)
{
	char cut[sizeof(v->reasons[0].why)];
	text_format(cut, sizeof(cut), "%s", why);
	struct host_reason *r = reason_for(v, health, what, cut);
	v->health = health_worse(v->health, health);
	if (!r)
		return;
	size_t len = strlen(r->names);
	if (len + strlen(name) + 3 < sizeof(r->names) || len == 0) {
		text_format(r->names + len, sizeof(r->names) - len, "%s%s", len > 0 ? ", " : "",
			    name);
		r->named++;
	}
	r->count++;
}

static void word(struct host_reason *r)
{
	char more[32] = "";
	if (r->count > r->named)
		text_format(more, sizeof(more), " and %zu more", r->count - r->named);
	text_format(r->text, sizeof(r->text), "%s %s%s%s%s", r->what, r->names, more,
		    r->why[0] ? ": " : "", r->why);
}

/* --- what is left without it ------------------------------------------------------------------ */

void host_count_voters(const struct model *m, const struct host *h, const struct deployment *d,
		       struct host_voters *out)
{
	*out = (struct host_voters){.all = 0};
	for (size_t i = 0; d->kind == KIND_CLUSTER && i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);
		if (!node_has_slots(n))
			continue;
		bool here = host_has(h, n->id);
		out->all++;
		out->here += here;
		out->elsewhere += !here && hearsay_is_up(m, n);
	}
}

struct members_here {
	size_t replicas, in_time, sentinels;
};

static void count_members(const struct model *m, const struct host *h, const struct group *g,
			  struct members_here *out)
{
	*out = (struct members_here){.replicas = 0};
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		if (!n || !host_has(h, n->id) || node_is_master_of(m, n, g))
			continue;
		out->replicas++;
		out->in_time += node_answers(n) && n->info.master_link_up == 1;
	}
	for (size_t i = 0; i < g->peer_count; i++)
		out->sentinels += host_has(h, model_node_resolve(m, g->peers[i].node_id));
	for (size_t i = 0; i < g->view_count && out->sentinels == 0; i++)
		out->sentinels += host_has(h, model_node_resolve(m, g->views[i].sentinel_id));
}

/* Whether others would elect a new master while the host is away. */
static bool can_elect(const struct model *m, const struct host *h, const struct group *g,
		      enum deployment_kind kind, const struct host_voters *voters, int64_t now_ms,
		      char *why, size_t size)
{
	if (kind == KIND_SENTINEL) {
		struct votes votes;
		readiness_count_votes(m, g, h->ids, h->count, now_ms, &votes);
		text_format(why, size, "%zu of %zu Sentinels left, %zu needed", votes.usable,
			    votes.known, votes.needed);
		return votes.usable >= votes.needed;
	}
	text_format(why, size, "%zu of %zu masters left to vote, %zu needed", voters->elsewhere,
		    voters->all, voters->all / 2 + 1);
	return kind != KIND_CLUSTER || voters->elsewhere > voters->all / 2;
}

/* --- each master ------------------------------------------------------------------------------ */

/* Its master runs there: never now, and how bad it would be differs. */
static void judge_master(const struct model *m, const struct host *h, const struct group *g,
			 enum deployment_kind kind, const struct host_voters *voters,
			 int64_t now_ms, struct host_verdict *v)
{
	char why[220] = "a plain set has none";
	against(v, HEALTH_CRITICAL, host_master_here, g->name, "");
	if (kind == KIND_REPLICATION || !can_elect(m, h, g, kind, voters, now_ms, why, sizeof(why)))
		against(v, HEALTH_CRITICAL, "no automatic failover of", g->name, why);
	else if (!host_replica_elsewhere(m, h, g, FORECAST_CRASH, now_ms, NULL, why, sizeof(why)))
		against(v, HEALTH_CRITICAL, "nothing takes over from", g->name, why);
}

/* replication.c:checkGoodReplicasStatus; the count is there only where the setting is not 0. */
enum health host_writes_left(const struct model *m, const struct host *h, const struct group *g,
			     int64_t *left)
{
	const struct node *master = model_node(m, g->master_id);
	struct members_here here;
	bool told;
	if (!master || !node_answers(master) || master->info.good_replicas == FACT_UNKNOWN)
		return HEALTH_OK;
	count_members(m, h, g, &here);
	if (here.in_time == 0)
		return HEALTH_OK;
	int64_t wanted = server_config_of(master, CONFIG_MIN_REPLICAS, &told);
	int64_t good = master->info.good_replicas;
	*left = good > (int64_t)here.in_time ? good - (int64_t)here.in_time : 0;
	if (*left == 0 || (told && *left < wanted))
		return HEALTH_CRITICAL;
	return told ? HEALTH_OK : HEALTH_WARNING;
}

static void judge_writes(const struct model *m, const struct host *h, const struct group *g,
			 struct host_verdict *v)
{
	char why[100];
	int64_t left;
	enum health health = host_writes_left(m, h, g, &left);
	if (health == HEALTH_OK)
		return;
	text_format(why, sizeof(why), "min-replicas-to-write, and %lld replica%s left",
		    (long long)left, left == 1 ? "" : "s");
	against(v, health,
		health == HEALTH_CRITICAL ? "writes would be refused by"
					  : "writes may be refused by",
		g->name, why);
}

/* Its master runs elsewhere and stays: can it still fail over until the host is back? */
static void judge_rest(const struct model *m, const struct host *h, const struct group *g,
		       enum deployment_kind kind, const struct host_voters *voters, int64_t now_ms,
		       struct host_verdict *v)
{
	struct members_here here;
	char why[220];
	count_members(m, h, g, &here);
	judge_writes(m, h, g, v);
	if (here.sentinels > 0 && !can_elect(m, h, g, kind, voters, now_ms, why, sizeof(why)))
		against(v, HEALTH_WARNING, "no automatic failover meanwhile of", g->name, why);
	if (here.replicas > 0 &&
	    !host_replica_elsewhere(m, h, g, FORECAST_CRASH, now_ms, NULL, why, sizeof(why)))
		against(v, HEALTH_WARNING, "no replica to take over meanwhile from", g->name, why);
}

static bool is_here(const struct model *m, const struct host *h, const struct deployment *d)
{
	const struct node *n;
	size_t cursor = 0;
	while ((n = model_next_member(m, d->id, &cursor)) != NULL)
		if (host_has(h, n->id))
			return true;
	return false;
}

/* Without Sentinels a master and its replicas have nothing to lose where none of them runs: of a thousand nodes on
 * a hundred machines most have nothing to do with each. */
static bool is_concerned(const struct group *g, enum deployment_kind kind, const uint32_t *groups,
			 size_t count)
{
	for (size_t i = 0; kind != KIND_SENTINEL && i < count; i++)
		if (groups[i] == g->id)
			return true;
	return kind == KIND_SENTINEL;
}

/* Of each node there, 0 for none; the caller's. */
static uint32_t *groups_here(const struct model *m, const struct host *h)
{
	uint32_t *groups = mem_alloc((h->count + 1) * sizeof(*groups));
	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(m, h->ids[i]);
		groups[i] = n ? n->group_id : 0;
	}
	return groups;
}

static void judge_deployment(const struct model *m, const struct host *h,
			     const struct deployment *d, int64_t now_ms, struct host_verdict *v)
{
	struct host_voters voters;
	host_count_voters(m, h, d, &voters);
	if (voters.here > 0 && voters.elsewhere <= voters.all / 2) {
		char why[80];
		text_format(why, sizeof(why), "%zu of its %zu masters run here", voters.here,
			    voters.all);
		against(v, HEALTH_CRITICAL, "all keys would be refused by cluster", d->name, why);
	}
	uint32_t *groups = groups_here(m, h);
	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		if (!is_concerned(g, d->kind, groups, h->count))
			continue;
		const struct node *master = model_node(m, g->master_id);
		if (master && host_has(h, master->id) && host_leads(m, g, master))
			judge_master(m, h, g, d->kind, &voters, now_ms, v);
		else
			judge_rest(m, h, g, d->kind, &voters, now_ms, v);
	}
	free(groups);
}

/* --- what runs there -------------------------------------------------------------------------- */

/* INFO counts all connections but those of replicas: a Sentinel has two, a replica one to its
 * master, and redoubt is a client as well. */
static int64_t clients_of(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct probe *probe = g ? probe_of(g) : NULL;
	int64_t others = 1 + (n->event_link.state == LINK_UP);
	if (!node_answers(n) || n->info.connected_clients == FACT_UNKNOWN)
		return FACT_UNKNOWN;
	if (g && g->view_count > 0) {
		struct votes votes;
		readiness_count_votes(m, g, NULL, 0, now_ms, &votes);
		others += 2 * (int64_t)(votes.usable + votes.tilted);
	}
	others += n->info.role == ROLE_REPLICA && n->info.master_link_up == 1;
	others += probe && model_node_resolve(m, probe->node_id) == n->id;
	return n->info.connected_clients > others ? n->info.connected_clients - others : 0;
}

static void count_nodes(const struct model *m, const struct host *h, int64_t now_ms,
			struct host_verdict *v)
{
	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(m, h->ids[i]);
		int64_t clients;
		if (!n)
			continue;
		v->silent += n->link.state != LINK_UP;
		v->sentinels += n->is_sentinel;
		if (n->is_sentinel)
			continue;
		bool leads = host_leads(m, model_group(m, n->group_id), n);
		v->masters += leads;
		v->replicas += !leads;
		clients = clients_of(m, n, now_ms);
		if (clients != FACT_UNKNOWN)
			v->clients = v->clients == FACT_UNKNOWN ? clients : v->clients + clients;
	}
}

static void add_count(char *out, size_t size, size_t count, const char *what)
{
	if (count > 0)
		text_append(out, size, "%s%zu %s%s", out[0] ? ", " : "", count, what,
			    count == 1 ? "" : "s");
}

static void sum_up(const struct host *h, struct host_verdict *v)
{
	char *here = v->here;
	add_count(here, sizeof(v->here), v->masters, "master");
	add_count(here, sizeof(v->here), v->replicas, "replica");
	add_count(here, sizeof(v->here), v->sentinels, "Sentinel");
	if (v->clients != FACT_UNKNOWN)
		text_append(here, sizeof(v->here), ", %lld client%s", (long long)v->clients,
			    v->clients == 1 ? "" : "s");
	if (v->silent > 0)
		text_append(here, sizeof(v->here), "; %zu of %zu down", v->silent, h->count);
	for (size_t i = 0; i < v->reason_count; i++)
		word(&v->reasons[i]);
	if (v->health == HEALTH_CRITICAL && v->masters > 0)
		text_format(v->answer, sizeof(v->answer), "NO: %zu master%s here", v->masters,
			    v->masters == 1 ? " runs" : "s run");
	else
		text_format(v->answer, sizeof(v->answer), "%s",
			    v->health == HEALTH_CRITICAL  ? "NO"
			    : v->health == HEALTH_WARNING ? "yes, with less safety until it is back"
							  : "yes");
}

void host_judge(const struct model *m, const struct host *h, int64_t now_ms,
		struct host_verdict *out)
{
	const struct deployment *d;
	size_t cursor = 0;
	*out = (struct host_verdict){.health = HEALTH_OK, .clients = FACT_UNKNOWN};
	count_nodes(m, h, now_ms, out);
	while ((d = model_next_deployment(m, &cursor)) != NULL)
		if (is_here(m, h, d))
			judge_deployment(m, h, d, now_ms, out);
	sum_up(h, out);
}
