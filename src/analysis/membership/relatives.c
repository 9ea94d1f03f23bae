#include "analysis/membership/relatives.h"

#include "analysis/copies/copies.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/state/group_state.h"
#include "model/plan/answer.h"
#include "model/plan/relation.h"
#include "model/presence.h"
#include "model/replication/shared_history.h"
#include "model/sentinel/sides.h"
#include "model/store.h"

/* A master takes clients' writes if it had one within this time. */
#define WRITES_RECENT_MS 60000

static bool has_sentinels(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g ? g->view_count > 0 : node_may_be_foreign(m, n);
}

static bool are_kept_apart(const struct model *m, const struct node *a, const struct node *b)
{
	const struct deployment *ours = model_deployment(m, a->deployment_id);
	const struct deployment *theirs = model_deployment(m, b->deployment_id);

	if (a->group_id == b->group_id && a->group_id != 0)
		return false;
	if (has_sentinels(m, a) && has_sentinels(m, b))
		return true;
	if (ours != theirs && !deployments_may_be_one(ours, theirs))
		return true;
	return relation_of_servers(m, a, b) == ANSWER_SEPARATE;
}

static bool has_better_data(const struct model *m, const struct node *a, const struct node *b)
{
	const struct copy ours = copy_of(m, a), theirs = copy_of(m, b);

	return copy_rank(m, &ours, &theirs) > 0;
}

/* A relative that has outlived the group's master still counts while it is stalled or cut off. */
static bool may_serve(const struct model *m, const struct node *n, const struct node *master)
{
	if (node_answers(n))
		return node_says_master(n);
	if (n->info.role != ROLE_MASTER || node_presence(n) == PRESENCE_REFUSED)
		return false;
	return !answer_is_off(n) && answer_of(n) != ANSWER_GONE &&
	       n->info_at_ms > master->info_at_ms + model_late_after(m);
}

/* True if g's master is left alone, and redoubt saw a replica of its deployment move to n. */
static bool has_taken_replica(const struct model *m, const struct group *g, const struct node *n)
{
	if (g->member_count > 1 || n->deployment_id != g->deployment_id ||
	    model_deployment(m, g->deployment_id)->kind != KIND_REPLICATION)
		return false;
	FOR_EACH_MEMBER(replica, m, model_group(m, n->group_id))
		if (replica->upstream_id == n->id && replica->repointed_ms != 0)
			return true;
	return false;
}

const struct node *group_relative(const struct model *m, const struct group *g,
				  const struct node *except)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL, *best = NULL;

	if (!master || master->member)
		return NULL;
	FOR_EACH_MODEL_NODE(n, m) {
		if (n == master || n == except || !may_serve(m, n, master))
			continue;
		if (!group_shares_history(m, g, n) && !has_taken_replica(m, g, n))
			continue;
		if (!are_kept_apart(m, master, n) && (!best || has_better_data(m, n, best)))
			best = n;
	}
	return best;
}

bool relative_belongs_to(const struct model *m, const struct group *g, const struct node *relative)
{
	return relative->group_id == g->id || node_former_group(m, relative) == g ||
	       relation_of_servers(m, model_node(m, g->master_id), relative) == ANSWER_SAME;
}

/* --- two running masters ---------------------------------------------------------------------- */

/* A parting that redoubt watched is a missing replica or a split group (find_split_group). */
bool relatives_are_declared(const struct model *m, const struct node *a, const struct node *b)
{
	if (a->deployment_id != b->deployment_id)
		return false;
	if (relation_of_servers(m, a, b) == ANSWER_SAME)
		return true;
	return deployment_is_declared(m, model_deployment(m, a->deployment_id)) &&
	       a->repointed_ms == 0 && b->repointed_ms == 0;
}

/* Neither source counts expiry. Only the first can tell a probe's writes, but it needs the counter. */
static int64_t last_write_ms(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && (g->probe || g->comeback.changes >= 0) ? g->comeback.written_ms
							   : n->copy.changed_ms;
}

/* The old master of a cutover has its last writes before the new one is promoted. */
static bool is_written_beside(const struct model *m, const struct node *n, const struct node *other)
{
	int64_t written_ms = last_write_ms(m, n);

	if (written_ms == 0 || model_now_ms(m) - written_ms > WRITES_RECENT_MS)
		return false;
	return other->repointed_ms == 0 || written_ms > other->repointed_ms + model_late_after(m);
}

static bool are_in_conflict(const struct model *m, const struct node *a, const struct node *b)
{
	if (!node_says_master(b) || !servers_share_history(a, b) || are_kept_apart(m, a, b))
		return false;
	if (a->group_id == b->group_id || node_former_group(m, b))
		return false; /* an ordinary second master */
	if (relatives_are_declared(m, a, b))
		return true;
	return !has_sentinels(m, a) && !has_sentinels(m, b) && is_written_beside(m, a, b) &&
	       is_written_beside(m, b, a);
}

/* The second master lacks Sentinels, has fewer replicas, or came later. */
static bool is_second_of(const struct model *m, const struct node *n, const struct node *other)
{
	if (node_is_watched_master(m, n) || node_is_watched_master(m, other))
		return !node_is_watched_master(m, n);
	if (n->info.connected_slaves != other->info.connected_slaves)
		return n->info.connected_slaves < other->info.connected_slaves;
	return n->id > other->id;
}

const struct node *relative_in_conflict(const struct model *m, const struct node *n)
{
	const struct node *first = NULL;

	if (!master_with_shared_history(m, n))
		return NULL;
	FOR_EACH_MODEL_NODE(other, m)
		if (are_in_conflict(m, n, other) && is_second_of(m, first ? first : n, other))
			first = other;
	return first;
}

bool relative_may_conflict(const struct model *m, const struct node *n)
{
	const struct node *other = master_with_shared_history(m, n);

	return other && !has_sentinels(m, n) && !has_sentinels(m, other) &&
	       !are_kept_apart(m, n, other);
}
