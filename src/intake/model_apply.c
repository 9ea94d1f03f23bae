/* Time and the one way in: what is learnt is stored, then judged where a verdict has events. */
#include "analysis/failover/past_obstacle.h"
#include "analysis/health/peak_log.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/copies/copies.h"
#include "analysis/endpoint/tracking.h"
#include "model/history/import_copies.h"
#include "intake/departures.h"
#include "model/retired_targets.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/contact.h"
#include "model/hooks.h"
#include "model/connect_probe.h"
#include "model/failover/manager.h"
#include "model/load/load_history.h"
#include "model/brief_info.h"
#include "model/store.h"
#include "model/node_settings.h"
#include "model/poll/poll_lag.h"
#include "model/route.h"
#include "model/sentinel/sides.h"
#include "model/sentinel/unlisted.h"
#include "model/replication/link_age.h"
#include "model/warm.h"
#include "analysis/replication/redundancy.h"
#include "model/change.h"
#include "model/cluster/cluster_state.h"
#include "model/cluster/masterless.h"
#include "analysis/reach/cause.h"
#include "model/address.h"
#include "model/alias.h"
#include "model/known_server.h"
#include "analysis/reach/access.h"
#include "model/endpoint/virtual_ip.h"
#include "model/plan/relation.h"
#include "model/replication/stale_replica.h"

#define NEWLY_LATE_MS 500 /* longer than from one tick to the next */
#define SWEEP_EVERY_MS 1000

static void redirect_deployment(struct model *m, uint32_t from_id, uint32_t to_id)
{
	failovers_redirect(m, from_id, to_id);
	retired_targets_redirect(m, from_id, to_id);
}

struct model *model_new(size_t event_capacity)
{
	static const struct store_listener episodes = {
		.event = failovers_event,
		.master_changed = failovers_master_changed,
		.views_differ = group_judge_agreement,
		.deployments_merged = redirect_deployment,
		.group_goes = kept_move,
		.was_replaced_by = left_behind_by,
	};
	return store_new(event_capacity, &episodes);
}

void model_free(struct model *m)
{
	if (m == NULL)
		return;
	adopted_free(m->adopted);
	import_copies_free(m);
	failovers_free(m);
	store_free(m);
}

/* --- time ------------------------------------------------------------------------------------ */

static void expire_nodes(struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		if (n->refusal_count > 0)
			node_expire_refusals(m, n);
		if (n->clients != NULL)
			clients_expire(m, n);
	}
}

static void note_exits(struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		const struct root_cause *c = node_presence(n) == PRESENCE_REFUSED ? root_cause_of_node(m, n) : NULL;
		if (c != NULL && c->kind == ROOT_PROCESS_DOWN)
			n->exited_ms = m->now_ms;
	}
}

static void expire_all(struct model *m)
{
	for (size_t i = 0; i < m->deployment_count; i++) {
		struct deployment *d = m->deployments[i];
		if (d->gone)
			continue;
		m->scope = d->profile;
		departures_apply(m, d);
		expire_nodes(m, d);
		if (!d->has_plain_names)
			access_update(m, d);
		alias_expire(m, d);
		note_exits(m, d);
		if (cluster_was_never_created(m, d))
			d->cluster->uncreated_ms = m->now_ms;
		for (size_t k = 0; k < d->group_count; k++) {
			groups_warm_ahead(m, d, k);
			group_expire(m, d->groups[k]);
			redundancy_learn(m, d->groups[k]);
			availability_update_group(m, d->groups[k]);
			past_obstacle_update(m, d->groups[k]);
			blocked_lookup_update(m, d->groups[k]);
			if (d->judge)
				group_judge_agreement(m, d->groups[k]);
		}
		availability_update_cluster(m, d);
		if (d->judge && d->kind == KIND_CLUSTER)
			cluster_judge_agreement(m, d);
		d->judge = false;
		cluster_claims_expire(m, d);
		cluster_moves_expire(m, d);
		migrations_expire(m, d);
		slot_heat_expire(m, d);
		if (!contact_is_lost(d)) {
			cause_log_update(m, d);
			problem_log_update(m, d);
		}
		deployment_look_for_loners(m, d);
	}
}

static void regroup_all(struct model *m)
{
	for (size_t i = 0; i < m->deployment_count; i++) {
		struct deployment *d = m->deployments[i];
		if (d->gone || !d->regroup)
			continue;
		d->regroup = d->has_plain_names = false;
		if (m->merged)
			deployment_settle_merges(m, d);
		deployment_regroup(m, d);
		cluster_state_received(m, d); /* nodes that were merged in bring what they said before */
		m->changed |= TOPIC_TOPOLOGY;
	}
	m->merged = false;
}

static void judge_states_due(struct model *m)
{
	for (size_t i = 0; i < m->deployment_count; i++) {
		struct deployment *d = m->deployments[i];
		if (!d->gone && d->cluster != NULL && d->cluster->state_due)
			cluster_judge_state(m, d);
	}
}

/* No observation says that a master has become late, and line 2 must not wait for the next frame of the clock. */
static bool has_newly_late_master(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);
		if (n == NULL || n->link.state != LINK_UP)
			continue;
		int64_t late_ms = node_late_ms(m, n, m->now_ms);
		if (late_ms > 0 && late_ms <= NEWLY_LATE_MS)
			return true;
	}
	return false;
}

/* `observed` may be NULL. Returns the topics that changed. */
static unsigned end_change(struct model *m, const struct node *observed)
{
	struct group *g = observed != NULL ? group_get(m, observed->group_id) : NULL;
	if (observed != NULL)
		change_update(m, deployment_get(m, observed->deployment_id));
	nodes_free_dead(m);
	m->change++; /* what was looked at meanwhile was half of it */
	if (g != NULL)
		g->member_change = m->change;
	if (m->changed & ~(unsigned)TOPIC_VALUES)
		m->state_change = m->change;
	return m->changed;
}

unsigned model_tick(struct model *m, int64_t now_ms, int64_t wall_ms)
{
	m->changed = 0;
	m->change++;
	contact_advance_time(m, now_ms, wall_ms);
	judge_states_due(m);
	for (size_t i = 0; i < m->deployment_count; i++)
		if (!m->deployments[i]->gone) {
			contact_update(m, m->deployments[i]);
			change_update(m, m->deployments[i]);
		}
	for (size_t i = 0; m->late_after_ms != 0 && i < m->deployment_count; i++)
		if (has_newly_late_master(m, m->deployments[i]))
			m->changed |= TOPIC_HEALTH;
	for (size_t i = 0; i < m->deployment_count; i++)
		if (!m->deployments[i]->gone)
			prior_events_log(m, m->deployments[i]);
	if (now_ms - m->swept_ms >= SWEEP_EVERY_MS) {
		peak_log_update(m, m->swept_ms);
		m->swept_ms = now_ms;
		known_servers_remember(m);
		expire_all(m);
		acks_expire(m);
		if (m->failovers_live > 0)
			failovers_expire(m);
	}
	stale_replicas_update(m);
	masterless_join_upstreams(m);
	relations_update(m);
	regroup_all(m);
	client_endpoints_update(m);
	return end_change(m, NULL);
}

/* --- the one way in -------------------------------------------------------------------------- */

static void dispatch(struct model *m, const struct observation *obs, struct node *n)
{
	static void (*const handlers[ASK_COUNT])(struct model *, const struct observation *, struct node *) = {
		[ASK_INFO] = apply_info,
		[ASK_ROLE] = apply_role,
		[ASK_SENTINEL_MYID] = apply_myid,
		[ASK_SENTINEL_MASTERS] = apply_sentinel_masters,
		[ASK_SENTINEL_REPLICAS] = apply_sentinel_replicas,
		[ASK_SENTINEL_SENTINELS] = apply_sentinel_sentinels,
		[ASK_SENTINEL_CKQUORUM] = apply_ckquorum,
		[ASK_SENTINEL_WATCHERS] = apply_watchers,
		[ASK_COMMANDS] = manager_count_publishes,
		[ASK_CLIENTS] = apply_clients,
		[ASK_COMMAND_INFO] = apply_command_info,
		[ASK_REWRITES] = apply_rewrites,
		[ASK_SENTINEL_HELLO] = apply_hello,
		[ASK_CLUSTER_INFO] = apply_cluster_info,
		[ASK_CLUSTER_NODES] = apply_cluster_nodes,
		[ASK_INFO_CACHE] = apply_relayed,
		[ASK_CLUSTER_SHARDS] = apply_relayed,
		[ASK_MIGRATIONS] = apply_migrations,
		[ASK_SLOT_KEYS] = apply_slot_keys,
		[ASK_SLOT_STATS] = apply_slot_stats,
	};
	m->heard_id = n->id;
	if (handlers[obs->question] != NULL)
		handlers[obs->question](m, obs, n);
	m->heard_id = 0;
}

/* A healthy Sentinel's list changes nothing, so only news or a list with a lost peer is worth a search. */
static bool may_show_return(const struct model *m, const struct observation *obs)
{
	bool is_list = obs->question == ASK_SENTINEL_SENTINELS || obs->question == ASK_SENTINEL_REPLICAS;
	for (size_t i = 0; is_list && obs->answer == ANSWER_OK && i < obs->u.list->count; i++)
		if (obs->u.list->items[i].flags & SFLAG_S_DOWN)
			return true;
	return m->changed & (TOPIC_TOPOLOGY | TOPIC_HEALTH);
}

static unsigned apply_observation(struct model *m, const struct observation *obs)
{
	m->changed = 0;
	m->change++;
	contact_advance_time(m, obs->recv_ms, obs->wall_ms);
	struct node *n = node_get(m, obs->node_id);
	const struct deployment *d = n != NULL ? deployment_get(m, n->deployment_id) : NULL;
	m->scope = obs->question == ASK_TARGET ? obs->u.target->profile : d != NULL ? d->profile : 0;
	if (obs->question == ASK_TARGET) {
		apply_target(m, obs);
	} else if (obs->question == ASK_ACTION) {
		apply_action(m, obs, n);
	} else if (obs->question == ASK_PROBE) {
		apply_probe(m, obs);
	} else if (obs->question == ASK_ENDPOINT) {
		apply_endpoint(m, obs);
	} else if (obs->question == ASK_KEPT) {
		apply_kept(m, obs);
	} else if (apply_local(m, obs, n)) {
		/* not a reply of n */
	} else if (n == NULL) {
		return m->changed; /* it left while the reply was on its way */
	} else if (obs->question == ASK_LINK) {
		apply_link(m, obs, n);
	} else if (obs->question == ASK_RESOLVED) {
		if (obs->answer == ANSWER_OK && obs->arg == NULL)
			apply_resolved(m, obs, n);
		else if (obs->answer == ANSWER_OK && strcmp(obs->arg, VIRTUAL_IP_ARG) == 0)
			virtual_ip_apply(m, n);
		else if (obs->answer == ANSWER_OK && strcmp(obs->arg, RESOLVED_ANNOUNCED) == 0)
			apply_announced_addrs(m, obs, n);
		else if (obs->answer == ANSWER_OK)
			route_apply_own_address(m, obs, n);
	} else if (obs->question == ASK_CERTIFICATE) {
		apply_certificate(m, obs, n);
	} else if (obs->question == ASK_KNOCK) {
		apply_connect_probe(m, obs, n);
	} else if (obs->question == ASK_MESSAGE) {
		if (n->leads_to == 0) /* else that one's own connection has it */
			apply_message(m, obs, n);
	} else {
		apply_answer(m, obs, n);
		if (obs->question == ASK_LINK_AGE)
			apply_link_age(obs, n);
		if ((obs->question == ASK_CULPRITS || obs->question == ASK_ACL_LOG) && obs->answer <= ANSWER_MALFORMED)
			apply_culprits(m, obs, n);
		if (obs->question == ASK_APPLICATIONS && obs->answer <= ANSWER_MALFORMED)
			apply_applications(m, obs, n);
		apply_settings(m, obs, n);
		/* Of who answers in its place only INFO is looked at: whether that is over. */
		if (obs->answer == ANSWER_OK && (n->leads_to == 0 || obs->question == ASK_INFO))
			dispatch(m, obs, n);
		else if (obs->question == ASK_INFO && obs->answer == ANSWER_REFUSED && m->rules >= RULES_1_8)
			node_join_twin(m, n);
	}
	regroup_all(m);
	alias_observe(m, node_get(m, obs->node_id));
	if (m->changed & TOPIC_HEALTH)
		regroup_all(m);
	if ((m->changed & TOPIC_TOPOLOGY) && deployments_merge_promoted(m))
		regroup_all(m);
	if (may_show_return(m, obs) && deployments_merge_returned(m))
		regroup_all(m);
	if ((m->changed & TOPIC_HEALTH) && (n = node_get(m, obs->node_id)) != NULL &&
	    deployment_get(m, n->deployment_id)->member_count <= CLAIMS_KEPT_NODES) /* else at the next tick */
		access_update(m, deployment_get(m, n->deployment_id));
	if (m->changed & TOPIC_NODES)
		retired_targets_restore(m);
	import_copies_observe(m, obs);
	answer_expire(m, node_get(m, obs->node_id));
	client_checks_observe(m, obs);
	availability_update_node(m, obs->node_id);
	data_loss_observe(m, obs);
	slow_observe(m, obs);
	struct node *measured = load_history_observe(m, obs);
	stalls_update(measured);
	hot_shard_update(m, measured);
	acks_observe(m, obs);
	roll_observe(m, obs);
	history_import_observe(m, obs);
	failovers_settle(m, obs);
	if (m->changed & (TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH))
		client_endpoints_update(m);
	return end_change(m, node_get(m, obs->node_id));
}

/* Every handler sees a whole INFO. */
static unsigned apply_brief_info(struct model *m, const struct observation *obs)
{
	const struct node *n = node_get(m, obs->node_id);
	if (n == NULL || n->info_at_ms == 0 || obs->answer != ANSWER_OK || obs->u.info->role != n->info.role)
		return 0;
	struct info_facts facts = brief_info_complete(&n->info, obs->u.info, obs->recv_ms - n->info_at_ms);
	struct observation whole = *obs;
	whole.question = ASK_INFO;
	whole.u.info = &facts;
	return apply_observation(m, &whole);
}

unsigned model_apply(struct model *m, const struct observation *obs)
{
	copies_observe(m, node_get(m, obs->node_id));
	return obs->question == ASK_INFO_BRIEF ? apply_brief_info(m, obs) : apply_observation(m, obs);
}
