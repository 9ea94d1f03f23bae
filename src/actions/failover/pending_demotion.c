#include "actions/failover/pending_demotion.h"

#include "actions/consent/consent_model.h"
#include "analysis/copies/copies.h"
#include "analysis/failover/master_contact.h"
#include "analysis/state/server_state.h"
#include "base/text.h"
#include "model/failover/manager.h"

/* Fewer keys come and go in ordinary use, as the lists of a queue do. */
#define LOST_KEYS_MIN 10

#define ADDRESS(n) endpoint_format(&(n)->addr, (char[ENDPOINT_TEXT_BYTES]){0})

const struct node *pending_demotion_master(const struct action *failover, const struct model *m)
{
	return model_node(m, failover->new_master_id != 0 ? failover->new_master_id
							  : failover->candidate_id);
}

static enum demotion_verdict unsafe(struct pending_demotion *p, const struct node *n,
				    const char *why)
{
	text_format(p->why, sizeof(p->why), "%s %s", ADDRESS(n), why);
	return DEMOTION_IS_UNSAFE;
}

/* --- the new master --------------------------------------------------------------------------- */

static bool was_replaced(const struct pending_demotion *p, const struct action *a,
			 const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	const struct node *current = g ? model_node(m, g->master_id) : NULL;
	size_t server = consent_find(a->consent, m, master->id);

	if (server != CONSENT_NONE && a->consent->servers[server].is_current &&
	    !consent_is_same_process(a->consent, server))
		return true;
	if (!p->was_promoted)
		return false;
	if (node_says_replica(master))
		return true;
	return current && current != master && current != model_node(m, a->master_id);
}

/* A flush has an event only from 100 keys on. Keys with a TTL vanish without one. */
static bool has_lost_data(const struct pending_demotion *p, const struct action *a,
			  const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	const struct data_set *held = &master->copy.held;

	if (g && g->loss.cause == LOSS_DELETED && g->loss.since_ms > a->sent_ms)
		return true;
	return p->lasting_keys >= LOST_KEYS_MIN && held->kind != DATA_UNKNOWN &&
	       held->keys <= p->lasting_keys / 10;
}

/* --- the old master --------------------------------------------------------------------------- */

static bool is_listed_by(const struct model *m, const struct node *old, const struct node *n)
{
	for (size_t i = 0; node_answers(old) && i < old->info.replica_count; i++)
		if (node_is_at(m, n, &old->info.replicas[i].addr))
			return true;
	return false;
}

/*
 * A replica that was never reconfigured does not count. A master that has hung still lists the
 * replicas that have left it, so their own replies come first.
 */
static bool was_pointed_at(const struct action *a, const struct model *m, const struct node *n,
			   const struct node *old)
{
	const struct consent *c = a->consent;
	bool replicates = node_answers(n) ? n->upstream_id == old->id && node_says_replica(n)
					  : is_listed_by(m, old, n);
	bool knew_all_replicas = c->servers[c->old_master].confirmed.run_id[0] != '\0';

	if (n->is_sentinel || !replicates)
		return false;
	return n->repointed_ms > a->sent_ms || (knew_all_replicas && n->joined_ms > a->sent_ms);
}

static const struct node *find_new_replica(const struct action *a, const struct model *m,
					   const struct node *old)
{
	FOR_EACH_NODE(n, m, old->deployment_id)
		if (n != pending_demotion_master(a, m) && was_pointed_at(a, m, n, old))
			return n;
	return NULL;
}

static bool may_be_in_use(const struct pending_demotion *p, const struct action *a,
			  const struct node *old, const struct node *master, int64_t now_ms)
{
	int64_t since_ms = p->idle_ms > a->sent_ms ? p->idle_ms : a->sent_ms;

	return now_ms - since_ms > DEMOTION_UNSEEN_MS && server_acts_as_master(old) &&
	       !copy_covers_exactly(&p->old_data, &old->copy.held) &&
	       !copy_covers_exactly(&master->copy.held, &old->copy.held);
}

static void note_servers(struct pending_demotion *p, const struct node *old,
			 const struct node *master)
{
	if (!p->has_begun) {
		p->has_begun = true;
		p->old_data = old->copy.held;
		p->lasting_keys = master->copy.held.keys - master->copy.held.expiring;
	}
	p->was_promoted |= node_says_master(master);
}

enum demotion_verdict pending_demotion_judge(struct pending_demotion *p, struct action *failover,
					     const struct model *m, int64_t now_ms)
{
	const struct node *old = model_node(m, failover->master_id);
	const struct node *master = pending_demotion_master(failover, m);

	action_consent_observe(failover, m);
	if (!old || server_is_replica(old))
		return DEMOTION_IS_NEEDLESS;
	if (!master) {
		text_format(p->why, sizeof(p->why), "the new master has left");
		return DEMOTION_IS_UNSAFE;
	}
	if (deployment_manager(m, model_deployment(m, old->deployment_id)))
		return unsafe(p, old, "has a failover manager");
	note_servers(p, old, master);
	if (failover->new_master_id == 0 && server_is_replica(master) && server_acts_as_master(old))
		return DEMOTION_IS_NEEDLESS;
	if (was_replaced(p, failover, m, master))
		return unsafe(p, master, "has restarted, or is no longer master");
	if (has_lost_data(p, failover, m, master))
		return unsafe(p, master, "has lost most of its keys");
	const struct node *replica = find_new_replica(failover, m, old);

	if (replica)
		return unsafe(p, replica, "was pointed at the old master");
	struct consent_answer answer =
	    action_may_change(failover, m, CHANGE_FOLLOW, old->id, master->id);

	if (consent_is_refusal(answer)) {
		consent_text(failover->consent, answer, p->why);
		return DEMOTION_IS_UNSAFE;
	}
	if (master_runs_script(old))
		p->idle_ms = old->link.last_reply_ms;
	if (may_be_in_use(p, failover, old, master, now_ms))
		return unsafe(p, old, "has accepted writes, and may be in use again");
	if (answer.verdict != CONSENT_GIVEN || !server_acts_as_master(old))
		return DEMOTION_WAITS;
	return DEMOTION_IS_DUE;
}
