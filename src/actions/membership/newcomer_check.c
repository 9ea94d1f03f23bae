/* Decides whether a newcomer can be added without harm. What is unknown counts as an obstacle. */
#include "actions/membership/newcomer_private.h"

#include <string.h>

#include "actions/consent/action_consent.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/drift/resync_check.h"
#include "base/units.h"
#include "model/replication/stale_replica.h"
#include "model/cluster/functions.h"
#include "model/short_names.h"

#define BLOCK(fmt, ...) action_block(a, "%s " fmt, a->subject, __VA_ARGS__)
#define BLOCK_FOR(text) BLOCK("%s", text)

bool newcomer_follows_master(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *master = model_node(m, a->master_id);
	const struct info_facts *f = &p->server.info;

	return f->role == ROLE_REPLICA && master &&
	       (endpoint_equal(&f->master, &p->master) || node_is_at(m, master, &f->master));
}

const struct node *newcomer_cluster_member(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct node *n = d && p->peers.id[0] ? cluster_member_of_id(m, d, p->peers.id) : NULL;

	return n && n->member ? n : NULL;
}

bool newcomer_gets_data_of(const struct action *a, const struct model *m, const struct node *n)
{
	if (newcomer_attaches(a) && n->id == a->master_id)
		return true;
	bool starts_shard = !newcomer_attaches(a) || !node_has_slots(model_node(m, a->master_id));

	return starts_shard && node_has_slots(n) && n->info_at_ms != 0;
}

bool newcomer_lacks_functions(const struct action *a, const struct model *m,
			      char out[static SENTENCE_BYTES])
{
	const struct newcomer *p = a->plan;
	const struct node *source = functions_source(m, a->on.deployment_id);

	if (newcomer_attaches(a) || !functions_are_missing(&p->server, source))
		return false;
	functions_missing_text(m, "it", &p->server, source, out);
	return true;
}

static bool check_kind(struct action *a, const struct node *master)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;

	if (p->errors[QUERY_INFO][0])
		return BLOCK("cannot be inspected: %s", p->errors[QUERY_INFO]);
	if (f->mode == MODE_SENTINEL)
		return BLOCK_FOR("is a Sentinel, not a data node");
	if (p->is_cluster != (f->mode == MODE_CLUSTER))
		return BLOCK("has cluster-enabled %s: change that in its file, and restart it",
			     p->is_cluster ? "no" : "yes");
	if (f->run_id[0] != '\0' && strcmp(f->run_id, master->run_id) == 0)
		return BLOCK_FOR("is the master itself");
	if (f->loading == 1)
		return BLOCK_FOR("is loading its data: try again when it has finished");
	if (f->run_id[0] == '\0' || f->keys < 0 || f->connected_slaves < 0 ||
	    (f->role != ROLE_MASTER && f->role != ROLE_REPLICA))
		return BLOCK_FOR("cannot be inspected: its INFO lacks the run id, role or keys");
	return !p->errors[QUERY_PEERS][0] ||
	       BLOCK("may belong to %s: %s", p->is_cluster ? "another cluster" : "other Sentinels",
		     p->errors[QUERY_PEERS]);
}

/* Another target of the same section may well be the new server, so only other sections count. */
static bool check_deployment(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct deployment *own = model_deployment(m, a->on.deployment_id);

	FOR_EACH_MODEL_NODE(n, m) {
		const struct deployment *d = model_deployment(m, n->deployment_id);

		if (d && d->named && d->profile != own->profile &&
		    strcmp(n->run_id, p->server.info.run_id) == 0)
			return BLOCK("belongs to the deployment %s in redoubt's configuration",
				     d->name);
	}
	return true;
}

/* True if it has lost another upstream, and has this master's data. */
static bool is_stale_replica(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;

	return !newcomer_follows_master(a, m) &&
	       info_is_unlinked_copy_of(&p->server.info, &model_node(m, a->master_id)->info);
}

static bool check_replication(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;
	char addr[ENDPOINT_TEXT_BYTES];

	endpoint_format(&f->master, addr);
	if (newcomer_follows_master(a, m) && f->master_link_up == 1)
		return BLOCK("already replicates from %s", addr);
	if (f->is_active_replica || (f->role == ROLE_REPLICA && !info_is_parked(f) &&
				     !newcomer_follows_master(a, m) && !is_stale_replica(a, m)))
		return BLOCK("is a replica of another master, %s", addr);
	return (f->connected_slaves == 0 && !p->peers.has_replicas) ||
	       BLOCK_FOR("has replicas of its own, which would lose their data");
}

/* The group's own Sentinels listen at a server that they still list. */
static bool check_sentinels(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct group *g = model_group(m, a->on.group_id);
	int64_t own = 0;

	FOR_EACH_MEMBER(n, m, g)
		if (strcmp(n->run_id, p->server.info.run_id) == 0 && group_replica_view(g, n->id))
			own = (int64_t)group_sentinels_known(m, g);
	return p->sentinels <= own ||
	       BLOCK_FOR("is monitored by other Sentinels, which would undo this or fail over");
}

static bool check_peers(struct action *a, const struct model *m, const struct node *master)
{
	const struct newcomer *p = a->plan;
	const struct node *member = newcomer_cluster_member(a, m);

	if (p->peers.count > 0 && p->peers.members == 0)
		return BLOCK_FOR("belongs to another cluster");
	if (p->peers.has_slots)
		return BLOCK_FOR("has slots: only a node without slots can be added");
	if (!newcomer_attaches(a) && a->stage == ACTION_NONE && p->peers.knows_master && member &&
	    node_listing_of(m, master, member) == LISTED_REACHED)
		return BLOCK("is a member already; :replicate %s makes it a replica", a->subject);
	return true;
}

/* Returns why the newcomer's keys must stay even if its history is older than the master's, or NULL. */
static const char *reason_to_keep_keys(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *member = model_find_node(m, a->on.deployment_id, &p->server.addr);

	if (p->server.info.keys == 0)
		return NULL;
	if (p->is_cluster && p->server.info.role == ROLE_MASTER)
		return "only an empty node can be added";
	if (is_stale_replica(a, m) && answer_allows_resync(member))
		return NULL;
	if (is_stale_replica(a, m) &&
	    info_has_more_keys(&p->server.info, &model_node(m, a->master_id)->info))
		return "the master has fewer, so it may be a restored copy";
	/* A listed member at port 0 is a switchover's leftover, and the plan asks for no backup. */
	bool is_leftover = member && member->group_id == a->on.group_id &&
			   !node_is_stale_replica(member) && info_is_parked(&p->server.info);

	if (is_stale_replica(a, m) && node_has_closed_upstream(&p->server) && !is_leftover)
		return "it may be a parked copy";
	/* Writes to a replica do not advance its offset. */
	return p->is_writable_as_replica ? "with replica-read-only no, some may be its own" : NULL;
}

static bool check_data(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;
	struct consent_answer answer =
	    action_may_change(a, m, CHANGE_FOLLOW, NEWCOMER_ID, a->master_id);
	const char *reason = reason_to_keep_keys(a, m);
	char keys[UNITS_BYTES], obstacle[CONSENT_TEXT_BYTES];

	if (answer.verdict == CONSENT_GIVEN && !reason)
		return true;
	if (answer.verdict != CONSENT_GIVEN && answer.verdict != CONSENT_OWN_WRITES)
		return action_block(a, "%s", consent_text(a->consent, answer, obstacle));
	return BLOCK("has %s %s%s, and %s. Back that data up, then restart the server without its "
		     "data files",
		     units_count(f->keys > 0 ? f->keys : f->functions, keys),
		     f->keys > 0 ? "key" : "function",
		     (f->keys > 0 ? f->keys : f->functions) == 1 ? "" : "s",
		     reason ? reason : "its replication history does not prove an older copy");
}

static bool check_loading(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	char remedy[RESYNC_REMEDY_BYTES];

	FOR_EACH_NODE(n, m, a->on.deployment_id)
		if (newcomer_gets_data_of(a, m, n) &&
		    resync_load_obstacle(&p->server, n, OBSTACLE_NONE, remedy))
			return BLOCK("could not load the data of %s: %s, and restart it",
				     node_short_name(m, n), remedy);
	return true;
}

static bool check_commands(struct action *a)
{
	const struct newcomer *p = a->plan;
	const char *no_config = p->errors[QUERY_MAY_CONFIGURE];

	if (newcomer_has_step(p, JOIN_MEET) && p->errors[QUERY_MAY_MEET][0])
		return BLOCK("cannot join: %s", p->errors[QUERY_MAY_MEET]);
	if (newcomer_has_step(p, JOIN_ATTACH) && p->errors[QUERY_MAY_ATTACH][0])
		return BLOCK("cannot be attached: %s", p->errors[QUERY_MAY_ATTACH]);
	if (newcomer_has_step(p, JOIN_MASTERAUTH) && no_config[0])
		return BLOCK(
		    "needs another masterauth, but %s. Correct it in its file, and restart it",
		    no_config);
	if (newcomer_has_step(p, JOIN_NEVER_PROMOTE) && no_config[0])
		return BLOCK(
		    "could be promoted, because %s. Put \"%s %s\" in its file, restart it, "
		    "and add it in the ordinary mode",
		    no_config, newcomer_promotion_setting(p), p->is_cluster ? "yes" : "0");
	return true;
}

bool newcomer_is_fit(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *master = model_node(m, a->master_id);

	if (!master)
		return action_block(a, "the master has left");
	if (!check_kind(a, master) || !check_deployment(a, m) || !check_replication(a, m))
		return false;
	if (p->is_cluster ? !check_peers(a, m, master) : !check_sentinels(a, m))
		return false;
	return check_data(a, m) && check_loading(a, m) && check_commands(a);
}
