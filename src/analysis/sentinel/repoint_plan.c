#include "analysis/sentinel/repoint_plan.h"

#include <stdio.h>
#include <string.h>

#include "analysis/drift/resync_check.h"
#include "model/route.h"
#include "model/replication/rdb_version.h"
#include "model/switchover/unfinished_switchover.h"
#include "model/majority.h"
#include "analysis/failover/ranking.h"
#include "analysis/state/server_state.h"
#include "model/known_server.h"

/* Unreachable Sentinels may have used the next epochs, and a tie would never be resolved. */
#define EPOCH_STEP 1000

const char *repoint_obstacle_text(enum repoint_obstacle obstacle)
{
	static const char *const texts[] = {
	    [REPOINT_NOT_NEEDED] = "no Sentinel or replica needs to be re-pointed",
	    [REPOINT_FAILOVER_RUNS] = "the Sentinels are promoting a replica",
	    [REPOINT_UNFINISHED] = "a switchover was not finished: type :repair",
	    [REPOINT_NO_SENTINEL] = "no Sentinel is up: start one",
	    [REPOINT_MINORITY] = "most Sentinels do not answer, and may have another master",
	    [REPOINT_STILL_LINKED] = "{node} may still accept writes: a replica is linked to it",
	    [REPOINT_OTHER_MASTER] = "{node} is a master too, and would lose its writes",
	    [REPOINT_FOREIGN] = "{node} may belong to another replication group",
	    [REPOINT_EMPTY] = "{other} is empty, and {node} would lose its keys",
	    [REPOINT_LOADING] = "{node} is loading its data",
	    [REPOINT_PRIORITY_ZERO] = "{node} has replica-priority 0",
	    [REPOINT_INCOMPATIBLE] = "{node} cannot load the data of {other}",
	    [REPOINT_ADDRESS] = "the Sentinels may not reach {other} at this address",
	    [REPOINT_NO_HELLO] = ("no hello message can be formed for {node}: no second Sentinel "
				  "is known, or a name is too long or has a comma"),
	    [REPOINT_TOO_MANY] = "more than 16 Sentinels or replicas would change",
	};

	return texts[obstacle];
}

static void refuse(struct repoint_plan *p, enum repoint_obstacle obstacle, uint32_t node_id)
{
	if (p->obstacle != REPOINT_POSSIBLE && p->obstacle <= obstacle)
		return;
	p->obstacle = obstacle;
	p->obstacle_id = node_id;
}

static void add_server(struct repoint_plan *p, uint32_t *ids, size_t *count, uint32_t id)
{
	if (*count < REPOINT_SERVERS_MAX)
		ids[(*count)++] = id;
	else
		refuse(p, REPOINT_TOO_MANY, id);
}

/* --- Sentinels -------------------------------------------------------------------------------- */

static bool can_send(const struct node *n, const struct node *to)
{
	return n && n != to && n->addr.port != 0 && n->sentinel_id[0] &&
	       strcmp(n->sentinel_id, to->sentinel_id) != 0;
}

/* The recipient adds an unknown sender to its peers, so the sender must be a real peer. */
static const struct node *sender_for(const struct model *m, const struct group *g,
				     const struct node *to)
{
	const struct sentinel_view *own = group_view_of(m, g, to->id);

	for (size_t i = 0; own && i < own->peer_count; i++)
		if (can_send(model_node(m, own->peers[i].node_id), to))
			return model_node(m, own->peers[i].node_id);
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (can_send(model_node(m, v->sentinel_id), to))
			return model_node(m, v->sentinel_id);
	return NULL;
}

bool repoint_hello(const struct model *m, const struct group *g, const struct repoint_plan *p,
		   uint32_t sentinel_id, char out[static NAME_BYTES])
{
	const struct node *to = model_node(m, sentinel_id), *master = model_node(m, p->master_id);
	const struct node *from = to ? sender_for(m, g, to) : NULL;

	if (!from || !master || group_name_was_cleaned(g) || strchr(g->name, ','))
		return false;
	return snprintf(out, NAME_BYTES, "%s,%u,%s,%lld,%s,%s,%u,%lld", from->addr.host,
			from->addr.port, from->sentinel_id, (long long)p->epoch, g->name,
			master->addr.host, master->addr.port,
			(long long)p->epoch) < (int)NAME_BYTES;
}

bool repoint_lone_hello(const struct model *m, const struct group *g, const struct repoint_plan *p,
			uint32_t sentinel_id, char out[static NAME_BYTES])
{
	const struct node *n = model_node(m, sentinel_id), *master = model_node(m, p->master_id);
	long long epoch = p->epoch;

	return n && g && !group_name_was_cleaned(g) && !strpbrk(g->name, ",*?[\\") &&
	       snprintf(out, NAME_BYTES, "127.0.0.1,%u,%040d,%lld,%s,%s,%u,%lld", n->addr.port, 0,
			epoch, g->name, master->addr.host, master->addr.port,
			epoch) < (int)NAME_BYTES;
}

/* A Sentinel handles a hello before it replies to PUBLISH, so any later poll shows the effect. */
enum hello_effect repoint_hello_effect(const struct model *m, const struct group *g,
				       uint32_t sentinel_id, uint32_t master_id,
				       int64_t accepted_ms, int64_t now_ms)
{
	const struct sentinel_view *v = group_view_of(m, g, sentinel_id);
	const struct node *named = v ? group_named(m, g, v) : NULL;

	if (named && named == model_node(m, master_id) && !route_is_former(named, &v->facts.addr))
		return HELLO_ADOPTED;
	if (v && v->at_ms > accepted_ms && now_ms - accepted_ms >= HELLO_ADOPTION_MS)
		return HELLO_IGNORED;
	return HELLO_UNCONFIRMED;
}

int64_t repoint_epoch(const struct group *g)
{
	int64_t epoch = 0;

	for (size_t i = 0; i < g->view_count; i++)
		if (fact_add(g->views[i].facts.config_epoch, EPOCH_STEP) > epoch)
			epoch = fact_add(g->views[i].facts.config_epoch, EPOCH_STEP);
	return epoch;
}

static bool may_be_of_other_group(const struct model *m, const struct group *g,
				  const struct sentinel_view *v)
{
	const struct node *named = group_named(m, g, v);

	if (node_is_stray_address(m, named))
		return v->is_foreign;
	return !named || named->group_id != g->id;
}

static void plan_sentinels(const struct model *m, const struct group *g, struct repoint_plan *p)
{
	char hello[NAME_BYTES];

	p->epoch = repoint_epoch(g);
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *named = group_named(m, g, &g->views[i]);
		uint32_t id = model_node_resolve(m, g->views[i].sentinel_id);

		if (!group_view_answers(m, &g->views[i]))
			continue;
		add_server(p, p->sentinels, &p->sentinel_count, id);
		if (may_be_of_other_group(m, g, &g->views[i]))
			refuse(p, REPOINT_FOREIGN, named ? named->id : id);
		if (!repoint_hello(m, g, p, id, hello))
			refuse(p, REPOINT_NO_HELLO, id);
	}
	if (p->sentinel_count == 0)
		refuse(p, REPOINT_NO_SENTINEL, p->monitored_id);
	if (p->kind == MISMATCH_FORGOTTEN &&
	    !is_majority(p->sentinel_count, group_sentinels_known(m, g)))
		refuse(p, REPOINT_MINORITY, 0);
}

/* --- data nodes ------------------------------------------------------------------------------- */

bool repoint_address_is_announced(const struct model *m, const struct group *g,
				  const struct node *n)
{
	return !n->is_target || n->listed_by != 0 || group_replica_view(g, n->id) ||
	       node_is_master_of(m, n, g);
}

enum host_class { HOST_LOOPBACK, HOST_NUMERIC, HOST_NAMED };

static enum host_class class_of(const char *host)
{
	if (strncmp(host, "127.", 4) == 0 || strcmp(host, "::1") == 0)
		return HOST_LOOPBACK;
	return strchr(host, ':') || !host[strspn(host, "0123456789.")] ? HOST_NUMERIC : HOST_NAMED;
}

static void check_master(const struct model *m, const struct group *g, const struct mismatch *x,
			 struct repoint_plan *p)
{
	const struct node *n = x->master;

	if (server_was_loading(n))
		refuse(p, REPOINT_LOADING, n->id);
	if (x->kind == MISMATCH_FORGOTTEN && n->info.priority == 0)
		refuse(p, REPOINT_PRIORITY_ZERO, n->id);
	if (n->addr.port == 0 || (!repoint_address_is_announced(m, g, n) &&
				  class_of(n->addr.host) != class_of(x->monitored->addr.host)))
		refuse(p, REPOINT_ADDRESS, n->id);
}

/* A chain of replicas that works stays as it is. */
static bool needs_replicaof(const struct model *m, const struct group *g, const struct mismatch *x,
			    const struct node *n)
{
	if (n == x->master || node_is_at(m, x->master, &n->info.master))
		return false;
	return n == x->monitored || n->upstream_id == x->monitored->id ||
	       reconcile_is_stranded(m, g, n);
}

static void plan_member(const struct model *m, const struct group *g, const struct mismatch *x,
			const struct node *n, struct repoint_plan *p)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	char remedy[RESYNC_REMEDY_BYTES];

	if (x->master->info.keys == 0 && n->info.keys > 0)
		refuse(p, REPOINT_EMPTY, n->id);
	if (n->also_listed_in != 0)
		refuse(p, REPOINT_FOREIGN, n->id);
	if (!node_answers(n))
		return;
	if (upstream && upstream->group_id != g->id && server_was_linked(n))
		refuse(p, REPOINT_FOREIGN, n->id);
	if (node_says_master(n) && n != x->master && n != x->monitored)
		refuse(p, REPOINT_OTHER_MASTER, n->id);
	if (upstream == x->monitored && server_was_linked(n) && !node_answers(x->monitored))
		refuse(p, REPOINT_STILL_LINKED, x->monitored->id);
	if (!needs_replicaof(m, g, x, n))
		return;
	/* A module may be unused, so it must not prolong an outage. The dialog warns instead. */
	if (!rdb_can_load(n, x->master) ||
	    (x->kind == MISMATCH_STRANDED && resync_check(n, x->master, OBSTACLE_NONE, remedy)))
		refuse(p, REPOINT_INCOMPATIBLE, n->id);
	add_server(p, p->replicas, &p->replica_count, n->id);
}

void repoint_plan_of(const struct model *m, const struct group *g, struct repoint_plan *out)
{
	struct mismatch x = reconcile_group(m, g);

	*out = (struct repoint_plan){.kind = x.kind};
	if (x.kind == MISMATCH_NONE) {
		refuse(out, REPOINT_NOT_NEEDED, 0);
		return;
	}
	FOR_EACH_MEMBER(n, m, g)
		if (x.kind == MISMATCH_FORGOTTEN && reconcile_is_unlisted(m, g, n) &&
		    n->info.priority != 0)
			x.master = x.master->info.priority == 0
				       ? n
				       : ranking_better(m, g, RANK_FOR_RECOVERY, x.master, n);
	out->master_id = x.master->id;
	out->monitored_id = x.monitored->id;
	if (reconcile_sentinels_promote(m, g))
		refuse(out, REPOINT_FAILOVER_RUNS, 0);
	if (group_has_unfinished_switchover(m, g))
		refuse(out, REPOINT_UNFINISHED, 0);
	check_master(m, g, &x, out);
	if (x.kind != MISMATCH_STRANDED)
		plan_sentinels(m, g, out);
	FOR_EACH_MEMBER(n, m, g)
		plan_member(m, g, &x, n, out);
}
