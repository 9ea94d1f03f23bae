#include "model/replication/stale_replica.h"

#include <string.h>

#include "base/loopback.h"
#include "model/route.h"
#include "model/sentinel/sides.h"
#include "model/sentinel/unlisted.h"
#include "model/server_timing.h"
#include "model/store.h"

#define FIRST_UNPRIVILEGED_PORT 1024
/* If the upstream is known to have no data to send, a link that is silent for so long is dead. */
#define QUIET_S 2

static bool has_id_of(const struct info_facts *f, const struct info_facts *master)
{
	return f->role == ROLE_REPLICA && f->mode != MODE_CLUSTER && master->role == ROLE_MASTER &&
	       replid_is_set(f->replid) && strcmp(f->replid, master->replid) == 0;
}

bool info_is_unlinked_copy_of(const struct info_facts *f, const struct info_facts *master)
{
	return has_id_of(f, master) && f->master_link_up == 0 && f->sync_in_progress != 1;
}

static int64_t count_lasting_keys(const struct info_facts *f)
{
	return f->volatile_keys > 0 ? f->keys - f->volatile_keys : f->keys;
}

bool info_has_more_keys(const struct info_facts *f, const struct info_facts *master)
{
	return count_lasting_keys(f) > count_lasting_keys(master);
}

bool node_has_closed_upstream(const struct node *n)
{
	const struct endpoint *upstream = &n->info.master;

	if (upstream->port == n->addr.port)
		return false;
	return upstream->port < FIRST_UNPRIVILEGED_PORT ||
	       (endpoint_is_loopback(upstream) && !endpoint_is_loopback(&n->addr));
}

bool node_is_stale_replica(const struct node *n)
{
	return n && n->stale.master_id != 0;
}

/* --- the replica ------------------------------------------------------------------------------ */

/* Returns the node that n names as its master, unless that is n itself; or NULL. */
static struct node *upstream_of(const struct model *m, const struct node *n)
{
	const struct node *upstream = model_find_node(m, n->deployment_id, &n->info.master);

	return upstream && upstream != n ? node_get(m, upstream->id) : NULL;
}

/* True if `source` has a replica that may be n under another address, or may relay data to n. */
static bool may_feed(const struct model *m, const struct node *source, const struct node *n)
{
	const struct info_facts *f = &source->info;

	for (size_t i = 0; i < f->replica_count; i++) {
		const struct node *listed =
		    model_find_node(m, source->deployment_id, &f->replicas[i].addr);

		if (!listed || listed == n || !node_answers(listed))
			return true;
	}
	return f->connected_slaves != (int64_t)f->replica_count;
}

/* True if a master has n's replication id, and the lists of replicas leave no way from it to n. */
static bool is_outside_stream(const struct model *m, const struct node *n)
{
	bool has_master = false;

	FOR_EACH_MODEL_NODE(other, m) {
		if (other == n || strcmp(other->info.replid, n->info.replid) != 0 ||
		    !node_answers(other))
			continue;
		if (may_feed(m, other, n))
			return false;
		has_master |= other->info.role == ROLE_MASTER;
	}
	return has_master;
}

static bool has_no_source(const struct model *m, const struct node *n)
{
	const struct info_facts *f = &n->info;
	bool is_unlinked = f->master_link_up == 0 && f->sync_in_progress != 1;
	bool is_quiet = f->master_link_up == 1 && f->master_last_io_s > QUIET_S;

	if (!is_unlinked && !is_quiet)
		return false;
	const struct node *upstream = upstream_of(m, n);

	if (!upstream)
		return is_unlinked && (info_is_parked(f) || node_is_at(m, n, &f->master));
	if (!node_is_unresponsive(upstream))
		return false;
	if (is_unlinked)
		return true;
	/* The link to a lost host stays up until repl-timeout, but the pings end. */
	return f->master_last_io_s > PING_OVERDUE_S || answer_is_off(upstream) ||
	       is_outside_stream(m, n);
}

static bool is_claimed_by_sentinels(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return n->watchers > 0 || node_is_watched_master(m, n) ||
	       (g && group_replica_view(g, n->id)) || node_may_be_foreign(m, n);
}

/* --- its master ------------------------------------------------------------------------------- */

/* Returns NULL if two masters have that id, as after a machine was cloned while it ran. */
static const struct node *find_master(const struct model *m, const struct node *n)
{
	uint32_t profile = model_deployment(m, n->deployment_id)->profile;
	const struct node *found = NULL;

	FOR_EACH_MODEL_NODE(other, m) {
		if (!has_id_of(&n->info, &other->info) || !node_answers(other) ||
		    other->info.loading == 1 ||
		    model_deployment(m, other->deployment_id)->profile != profile)
			continue;
		if (found)
			return NULL;
		found = other;
	}
	return found && node_is_master_of(m, found, model_group(m, found->group_id)) ? found : NULL;
}

/* True if n's group has, or has had, a master with another history. That one must be recovered. */
static bool is_in_other_history(const struct model *m, const struct node *n,
				const struct node *master)
{
	FOR_EACH_MEMBER(other, m, model_group(m, n->group_id)) {
		const struct info_facts *f = &other->info;
		bool had_link = f->master_link_up == 1 || f->master_link_down_s >= 0;

		if (other->info_at_ms == 0 || has_id_of(f, &master->info))
			continue;
		if (f->role == ROLE_MASTER ||
		    (had_link && strcmp(f->replid, master->info.replid2) != 0))
			return true;
	}
	return false;
}

static bool may_join(const struct model *m, const struct node *n, const struct node *master)
{
	const struct deployment *own = model_deployment(m, n->deployment_id);

	if (n->group_id == master->group_id)
		return true;
	if (is_in_other_history(m, n, master))
		return false;
	/* A merge cannot be undone, so the server must have said whether Sentinels monitor it. */
	return own->id == master->deployment_id ||
	       (own->kind == KIND_REPLICATION && !own->named && n->has_reported_watchers);
}

static void join(struct model *m, struct node *n, const struct node *master)
{
	struct node *upstream = upstream_of(m, n);

	/* Otherwise the dead upstream would pass for the master of a group of its own. */
	if (upstream && upstream->info_at_ms == 0 && upstream->listed_by == 0 &&
	    upstream->group_id != master->group_id)
		upstream->listed_by = master->id;
	n->stale.master_id = master->id;
	m->scope = model_deployment(m, n->deployment_id)->profile;
	deployment_merge(m, n->deployment_id, master->deployment_id);
	deployment_get(m, n->deployment_id)->regroup = true;
	m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
}

static void leave(struct model *m, struct node *n)
{
	n->stale = (struct stale_replica){0};
	deployment_get(m, n->deployment_id)->regroup = true;
	m->changed |= TOPIC_HEALTH;
}

/* --- updates ---------------------------------------------------------------------------------- */

/* An address that only stale replicas name is no member, and nobody should start a server there. */
static void drop_unused_upstream(struct model *m, const struct node *n)
{
	struct node *upstream = upstream_of(m, n);

	if (!route_is_only_address(upstream) || upstream->lag_at_ms != 0 ||
	    upstream->monitored_ms != 0 || upstream->copy.held.at_ms != 0)
		return;
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other->upstream_id == upstream->id && !node_is_stale_replica(other))
			return;
	node_remove(m, upstream);
}

/* The replica stays with its group through a failover, which changes the replication id. */
static void review(struct model *m, struct node *n)
{
	const struct node *known = model_node(m, n->stale.master_id), *upstream = upstream_of(m, n);
	const struct group *g = known ? model_group(m, known->group_id) : NULL;
	const struct node *master = g ? model_node(m, g->master_id) : known;

	if (!master || master == n || node_replies(upstream) || is_claimed_by_sentinels(m, n)) {
		leave(m, n);
		return;
	}
	n->stale.master_id = master->id;
	if (!n->stale.may_have_own_data &&
	    (n->info.read_only == 0 || node_has_closed_upstream(n) ||
	     (node_answers(master) && info_has_more_keys(&n->info, &master->info)))) {
		n->stale.may_have_own_data = true;
		m->changed |= TOPIC_HEALTH;
	}
	drop_unused_upstream(m, n);
}

static void examine(struct model *m, struct node *n)
{
	if (n->info.role != ROLE_REPLICA || n->member || !node_answers(n) || !has_no_source(m, n) ||
	    is_claimed_by_sentinels(m, n))
		return;
	const struct node *master = find_master(m, n);

	if (master && may_join(m, n, master))
		join(m, n, master);
}

void stale_replicas_update(struct model *m)
{
	if (m->rules < RULES_1_8)
		return;
	for (size_t i = 0; i < m->node_count; i++) {
		struct node *n = m->nodes[i];

		if (n && !n->member && !node_is_stale_replica(n))
			examine(m, n);
		if (node_is_stale_replica(n))
			review(m, n);
	}
}

void stale_replica_observe(struct model *m, struct node *n, const struct info_facts *f)
{
	if (!node_is_stale_replica(n))
		return;
	bool is_unchanged = f->role == ROLE_REPLICA &&
			    endpoint_equal(&f->master, &n->info.master) &&
			    strcmp(f->replid, n->info.replid) == 0;
	bool has_received =
	    f->sync_in_progress == 1 || (f->master_link_up == 1 && f->master_last_io_s <= QUIET_S);

	if (!is_unchanged || has_received)
		leave(m, n);
}

void stale_replicas_place(struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		const struct node *master = model_node(m, n->stale.master_id);
		struct group *g = master ? group_get(m, master->group_id) : NULL;

		if (g && g->deployment_id == d->id && n->group_id == 0)
			group_member_add(m, g, n);
	}
}
