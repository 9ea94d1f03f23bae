/* Finds what is wrong with one shard of a cluster, though each of its nodes runs. */
#include "analysis/health/health_checks.h"

#include "analysis/health/peer_report.h"
#include "model/server_kind.h"

/* A replica that follows a new master is linked to it by then. */
#define UNLINKED_S   2
#define FIRST_LINK_S 15
/* A replica with a wrong password tries once a second. */
#define LOGIN_GAP_MS 3000

static void find_barred_replicas(const struct model *m, const struct group *g,
				 const struct node *master, struct problems *list)
{
	const struct node *first = NULL;
	int64_t count = 0;

	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (!n || n == master)
			continue;
		if (!n->member || !(n->member->flags & CFLAG_NOFAILOVER))
			return;
		first = count++ == 0 ? n : first;
	}
	if (first && node_answers(master))
		problem_add(list, PROBLEM_REPLICAS_BARRED, first, 0)->count = count;
}

/* A replica that was never linked counts no seconds, and waits for repl-diskless-sync-delay at first. */
static bool has_just_begun(const struct model *m, const struct node *replica)
{
	int64_t role_ms = node_said_since(replica, replica->role_ms);

	if (replica->info.master_link_down_s >= 0)
		return replica->info.master_link_down_s < UNLINKED_S;
	return replica->info.uptime_s < FIRST_LINK_S ||
	       (role_ms != 0 && model_now_ms(m) - role_ms < FIRST_LINK_S * INT64_C(1000));
}

/* True if some replica answers us, and none of those has a link to the master. */
static bool replicas_are_cut_off(const struct model *m, const struct group *g)
{
	bool found = false;

	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (!n || !node_answers(n) || n->info.role != ROLE_REPLICA)
			continue;
		if (n->info.master_link_up != 0 || n->info.sync_in_progress == 1 ||
		    n->info.loading == 1 || has_just_begun(m, n))
			return false;
		found = true;
	}
	return found;
}

/* True if we reach it at another port than it announces, and no replica arrives there. */
static bool answers_elsewhere(const struct node *master)
{
	return node_answers(master) && endpoint_is_set(&master->dial) &&
	       master->dial.port != master->addr.port && master->info.connected_slaves == 0 &&
	       (master->denials.no_login_ms == 0 ||
		master->info_at_ms - master->denials.no_login_ms > LOGIN_GAP_MS);
}

/* The nodes talk to each other on a port of their own, so they do not notice that the port for clients is wrong. */
static void find_wrong_port(const struct model *m, const struct group *g, const struct node *master,
			    struct problems *list)
{
	bool is_tried =
	    node_is_out_of_reach(master) && !model_is_seen_from_outside(m, g->deployment_id);

	if ((is_tried || answers_elsewhere(master)) && master->member->link_connected &&
	    !(master->member->flags & (CFLAG_PFAIL | CFLAG_FAIL)) && replicas_are_cut_off(m, g))
		problem_add(list, PROBLEM_ANNOUNCES_WRONG, master, 0)->health =
		    is_tried ? HEALTH_CRITICAL : HEALTH_WARNING;
}

void find_shard_problems(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);

	if (!node_has_slots(master) ||
	    deployment_failover_owner(m, model_deployment(m, g->deployment_id)))
		return;
	find_barred_replicas(m, g, master, list);
	find_wrong_port(m, g, master, list);
}
