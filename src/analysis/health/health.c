#include "analysis/health/health_checks.h"
#include "analysis/sentinel/tilt.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "base/mem.h"
#include "base/text.h"
#include "analysis/endpoint/checks.h"
#include "model/change.h"
#include "model/cluster/cluster_state.h"
#include "model/lost_writes/lost_writes.h"
#include "model/probe/probe.h"
#include "model/replication/second_master.h"
#include "analysis/load/hot_shard.h"
#include "analysis/health/problem_format.h"
#include "analysis/load/slow.h"
#include "analysis/restart/planned_stop.h"
#include "model/contact.h"
#include "model/connect_probe.h"
#include "model/store.h"
#include "model/warm.h"
#include "model/poll/poll_lag.h"
#include "model/switchover/unfinished_switchover.h"
#include "model/cluster/slots.h"
#include "analysis/replication/lag.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/reach/cause.h"
#include "analysis/replication/redundancy.h"
#include "analysis/state/transition.h"
#include "analysis/state/group_state.h"

/* A node that only we cannot reach (NAT, firewall) is no incident for ever. */
#define UNREACHABLE_IS_NEWS_MS 300000
#define CLIENT_OUTAGE_MS       500

const char *health_name(enum health h)
{
	static const char *const names[] = { "ok", "unknown", "warning", "critical" };
	return names[h];
}

enum health health_worse(enum health a, enum health b)
{
	return a > b ? a : b;
}

const char *role_name(enum role r)
{
	static const char *const names[] = { "unknown", "master", "replica", "sentinel" };
	return names[r];
}

const char *node_status_name(enum node_status s)
{
	static const char *const names[] = { "up", "loading", "down", "auth-error", "unreachable",
					     "unreachable" };
	return names[s];
}

enum node_status node_status(const struct node *n)
{
	if (node_rejects_login(n) || n->link.error == ERROR_DENIED || n->refused_error == ERROR_NOAUTH)
		return STATUS_AUTH_ERROR;
	if (n->link.lost_ms != 0 || n->leads_to != 0)
		return n->said_down && !node_rejects_us(n) ? STATUS_DOWN : STATUS_UNREACHABLE;
	if (!node_is_connected(n))
		return n->said_down ? STATUS_DOWN : STATUS_PENDING;
	return n->info_at_ms != 0 && server_was_loading(n) ? STATUS_LOADING : STATUS_UP;
}

const char *group_status(const struct model *m, const struct group *g)
{
	if (failover_phase_is_running(&g->failover, model_now_ms(m)) && !group_leader_waits_in_vain(m, g, model_now_ms(m)) &&
	    !group_leader_monitors_replica(g))
		return "failover";
	if (group_master_is_named(m, g) && group_odown_count(m, g) > 0)
		return "odown";
	if (group_master_is_named(m, g) && group_sdown_count(m, g) > 0)
		return "sdown";
	const struct node *master = model_node(m, g->master_id);
	/* No client gets its address from a Sentinel, whatever becomes of the server. */
	if (master != NULL && !endpoint_is_set(&master->addr))
		return "sdown";
	if (master == NULL)
		return group_sentinels_reachable(m, g) == 0 ? "sdown" : "ok";
	/* The Sentinels take down-after to say so. */
	return node_is_unresponsive(master) && !node_is_running(m, master) ? "sdown" : "ok";
}

bool node_is_stale(const struct node *n, int64_t now_ms, int64_t interval_ms)
{
	int64_t limit = 3 * interval_ms > 3000 ? 3 * interval_ms : 3000;
	return n->info_at_ms != 0 && now_ms - n->info_at_ms > limit;
}

/* --- one node ---------------------------------------------------------------------------------- */

static void find_sentinel_troubles(const struct model *m, const struct node *n, struct problems *list)
{
	if (n->info_at_ms != 0 && n->info.sentinel_tilt == 1) {
		int64_t ends_ms = sentinel_tilt_ends_ms(m, n), left_ms = ends_ms - model_now_ms(m);

		problem_add(list, PROBLEM_IN_TILT, n, 0)->needed = ends_ms != 0 && left_ms >= 1000 ? left_ms : 0;
	}
	if (n->masters_at_ms != 0 && n->masters_listed == 0)
		problem_add(list, PROBLEM_WATCHES_NOBODY, n, 0);
	if (n->event_link.lost_ms != 0)
		problem_expect(m, problem_add(list, PROBLEM_NO_EVENTS, n, n->event_link.lost_ms), expect_start(m, n));
}

/* A server that is cut off reports all others as down, which says nothing about them. */
static bool is_blamed_by_minority(const struct model *m, const struct node *n)
{
	const struct root_cause *c = root_cause_in_network(m, model_deployment(m, n->deployment_id));
	return c != NULL && (c->kind == ROOT_LINK_BLOCKED || root_cause_of_node(m, n) != c);
}

/* What others say of it, and what it does not let us ask. */
static void find_claims(const struct model *m, const struct node *n, bool is_master, struct problems *list)
{
	const struct fail_claim *report = newest_failure_report(n);
	/* Peers clear a replica's flag at its first pong (cluster.c:clearNodeFailureIfNeeded). */
	bool is_outdated = report && report->at_ms < n->returned_ms;

	if (n->said_down && !server_is_loading(n) && (is_master || !(is_outdated || is_blamed_by_minority(m, n)))) {
		struct problem *p = problem_add(list, PROBLEM_CALLED_DOWN, n, node_down_since(m, n));
		p->health = is_master ? HEALTH_CRITICAL : HEALTH_WARNING;
		problem_expect(m, p, expectation_if(!is_master || n->member != NULL, expect_flags_cleared(n)));
	}
	if (n->refused != ASK_NONE && n->refused_error != ERROR_LOADING)
		problem_add(list, PROBLEM_PERMISSION_LACKS, n, 0);
}

/* What the operator set in [alerts]. */
static void find_thresholds(const struct model *m, const struct node *n, struct problems *list)
{
	const struct alerts *a = model_alerts(m);
	const struct info_facts *f = &n->info;
	struct lag lag;
	if (a->memory_warning_percent > 0 && f->maxmemory_bytes > 0 &&
	    (double)f->used_memory_bytes * 100.0 >
		(double)f->maxmemory_bytes * (double)a->memory_warning_percent)
		problem_add(list, PROBLEM_MEMORY_ABOVE, n, 0)->count = a->memory_warning_percent;
	if (server_last_role(n) != ROLE_REPLICA)
		return;
	lag_without_trend(m, n, &lag);
	bool grave = a->lag_critical_bytes > 0 && lag.bytes > a->lag_critical_bytes;
	if (grave || (a->lag_warning_bytes > 0 && lag.bytes > a->lag_warning_bytes)) {
		struct problem *p = problem_add(list, PROBLEM_BEHIND, n, 0);
		p->count = lag.bytes;
		p->health = grave ? HEALTH_CRITICAL : HEALTH_WARNING;
	}
	if (a->lag_warning_s > 0 && lag.seconds > a->lag_warning_s)
		problem_add(list, PROBLEM_UNACKNOWLEDGED, n, 0)->count = lag.seconds;
}

/* What a data node says that answers, or owes us an answer. */
static void find_own_word(const struct model *m, const struct group *g, const struct node *n, bool is_master,
			  int64_t now_ms, struct problems *list)
{
	/* What it said before it fell silent is no word on now: a script may block it. */
	if (n->info_at_ms < n->link.since_ms)
		problem_expect(m, problem_add(list, PROBLEM_NO_INFO_AGAIN, n, 0), expect_start(m, n));
	/* It owes us a reply, and its clients theirs, for up to --timeout before the link counts as lost. */
	if (is_master && (node_late_ms(m, n, now_ms) > 0 || reply_predates_promotion(g, n)) &&
	    !contact_is_silent(m, model_deployment(m, n->deployment_id), now_ms))
		problem_add(list, PROBLEM_LATE, n, n->link.last_reply_ms);
	find_cluster_refusal(m, n, is_master, list);
	struct problem slow;
	if (is_master && slow_find(m, n, now_ms, &slow) &&
	    !(slow.kind == PROBLEM_SLOW_LIMIT && node_accepts_no_connections(n)))
		problem_add_copy(list, &slow);
	if (is_master && hot_shard_problem(n, &slow))
		problem_add_copy(list, &slow);
	find_wrong_role(m, g, n, now_ms, list);
	find_claims(m, n, is_master && !node_is_former_master(n) && health_down_report_is_critical(m, g), list);
	find_replica_problems(m, n, now_ms, list);
	find_storage_problems(m, g, n, list);
	find_client_errors(m, g, n, list);
	find_stuck_clients(m, g, n, list);
	find_writes_at_replica(m, g, n, now_ms, list);
	find_messages_at_replica(m, g, n, now_ms, list);
	find_thresholds(m, n, list);
}

/* Until the Sentinels list it as a replica it belongs to no master. */
static void find_old_master(const struct model *m, const struct node *n, struct problems *list)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	for (size_t i = 0; d != NULL && d->kind == KIND_SENTINEL && node_says_master(n) && i < d->group_count; i++)
		if (group_second_master(m, d->groups[i]).node == n) {
			list->group_id = d->groups[i]->id;
			find_unlisted_old_master(m, d->groups[i], list);
			return;
		}
}

/* Turns the warnings from `first` on into progress, if they are about a server that was meant to stop. */
static void expect_planned_stop(const struct model *m, const struct node *n, struct problems *list, size_t first)
{
	for (size_t i = first; i < list->count && node_is_down_as_planned(m, n); i++) {
		struct problem *p = &list->items[i];
		if (p->health != HEALTH_WARNING || p->is_access || p->node_id != n->id)
			continue;
		p->expected = expect_planned_return(m, n);
		p->is_progress = p->is_planned = true;
	}
}

void problems_of_node(const struct model *m, const struct node *n, int64_t now_ms, struct problems *list)
{
	const struct group *g = model_group(m, n->group_id);
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct node *other = model_node(m, n->leads_to);
	bool is_master = node_is_master_of(m, n, g);
	size_t first = list->count;
	list->deployment_id = n->deployment_id;
	list->group_id = n->group_id;
	if (contact_is_lost(d) && (d->contact.back_ms == 0 || !node_answers(n))) {
		problem_add(list, PROBLEM_OUT_OF_CONTACT, n, n->link.last_reply_ms);
		return;
	}
	/* A node that was removed from its cluster leaves the model in a moment. */
	if ((n->was_reset && !n->is_target && !node_has_slots(n) && !cluster_node_is_alone(d, n)) ||
	    node_is_internal(m, n) || find_proxy_target(m, n, list))
		return;
	find_refusals(m, g, n, now_ms, list);
	if (is_master)
		find_data_loss(m, g, n, now_ms, list);
	if (!node_is_connected(n)) {
		bool is_known_master = is_master && !node_is_former_master(n) && !server_is_down_without_role(m, n);

		find_link_problems(m, n, is_known_master, now_ms, list);
	} else if (other != NULL) {
		problem_add(list, PROBLEM_WRONG_WAY, n, 0)->other_id = other->id;
	} else if (n->is_sentinel) {
		find_sentinel_troubles(m, n, list);
		find_claims(m, n, false, list);
		find_client_errors(m, NULL, n, list);
	} else if (n->info_at_ms == 0) {
		problem_expect(m, problem_add(list, PROBLEM_NO_INFO, n, 0), expectation_if(n->refusal_count == 0, expect_join(m, n)));
		find_claims(m, n, is_master && (d->cluster == NULL || slot_count_of(d, n->id) > 0), list);
	} else {
		find_own_word(m, g, n, is_master, now_ms, list);
		find_shared_history(m, n, list);
	}
	if (n->info_at_ms == 0 && !is_master)
		find_reported_link(m, n, list);
	find_node_repeats(m, n, now_ms, list);
	if (!is_master && other == NULL)
		find_resync_risk(m, n, now_ms, list);
	if (g == NULL && !n->is_sentinel)
		find_old_master(m, n, list);
	expect_planned_stop(m, n, list, first);
}

/* Returns the leading problem, and frees the list. */
static struct problem take_lead(struct problems *list)
{
	struct problem lead = list->count > 0 ? *problems_worst(list) : (struct problem){ .health = HEALTH_OK };
	problems_free(list);
	return lead;
}

static void conclude(const struct model *m, struct problem lead, enum problem_scope scope, int64_t now_ms,
		     struct verdict *out)
{
	const struct format_ctx s = { .m = m, .now_ms = now_ms, .with_means = true, .with_todo = true };
	/* Clearing the whole text would cost more than judging a healthy node. */
	memset(out, 0, offsetof(struct verdict, text) + 1);
	out->health = lead.health;
	out->lead = lead;
	if (lead.kind != PROBLEM_NONE)
		problem_format(&s, &lead, scope, NULL, out->text, sizeof(out->text));
}

struct problem node_lead(const struct model *m, const struct node *n, int64_t now_ms)
{
	struct problems list = { 0 };
	problems_of_node(m, n, now_ms, &list);
	return take_lead(&list);
}

void health_node(const struct model *m, const struct node *n, int64_t now_ms, struct verdict *out)
{
	conclude(m, node_lead(m, n, now_ms), SCOPE_ROW, now_ms, out);
}

/* --- a master and its replicas ----------------------------------------------------------------- */

static void find_members(const struct model *m, const struct group *g, int64_t now_ms, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);
	bool lacks_master = master && node_is_unresponsive(master);
	size_t online = 0, replicas = 0;
	struct expectation expected = NO_EXPECTATION;
	FOR_EACH_MEMBER(n, m, g) {
		struct problems of_node = { 0 };
		enum health worst = HEALTH_OK;
		problems_of_node(m, n, now_ms, &of_node);
		for (size_t k = 0; k < of_node.count; k++) {
			worst = health_worse(worst, of_node.items[k].is_access ? HEALTH_OK : of_node.items[k].health);
			if (!of_node.items[k].is_planned) /* the master is without a replica all the same */
				expected = expectation_later(expected, of_node.items[k].expected);
			if (of_node.items[k].health != HEALTH_OK)
				problem_add_copy(list, &of_node.items[k]);
		}
		problems_free(&of_node);
		bool is_master = node_is_master_of(m, n, g);
		replicas += !is_master;
		/* One that was not polled yet may be well. So is one that only has no master to reach. */
		online += !is_master && (worst <= HEALTH_UNKNOWN || (lacks_master && node_answers(n)));
	}
	if (replicas > 0 && online == 0)
		problem_expect(m, problem_add(list, PROBLEM_NO_HEALTHY_REPLICA, NULL, 0), expected);
}

static void find_unfinished_switchover(const struct model *m, const struct group *g, int64_t now_ms,
				       struct problems *list)
{
	int64_t started_wall_ms = group_unfinished_switchover_wall_ms(m, g);
	int64_t age_ms = model_wall_ms(m, now_ms) - started_wall_ms;
	if (started_wall_ms != 0)
		problem_add(list, PROBLEM_SWITCHOVER_UNFINISHED, NULL, age_ms >= 0 ? now_ms - age_ms : 0);
}

void find_group_problems(const struct model *m, const struct group *g, int64_t now_ms, struct problems *list)
{
	const struct probe_outage *o = probe_outage_now(g);
	const struct kept_writes *kept = group_data_state(g).kept;
	find_sentinel_problems(m, g, now_ms, list);
	if (model_node(m, g->master_id) == NULL)
		problem_add(list, PROBLEM_MASTER_UNKNOWN, NULL, 0);
	find_members(m, g, now_ms, list);
	find_missing_replicas(m, g, now_ms, list);
	find_unfinished_switchover(m, g, now_ms, list);
	find_unlisted_old_master(m, g, list);
	find_split_group(m, g, now_ms, list);
	find_failover_repeats(m, g, now_ms, list);
	find_unfit_candidate(m, g, now_ms, list);
	find_shard_problems(m, g, list);
	find_endpoint_problems(m, list);
	find_address_problems(m, g, list);
	/* A blip is in the log. What lasts no server need have noticed: too few replicas, a full disk. */
	if (o != NULL && now_ms - o->first_failed_ms >= CLIENT_OUTAGE_MS)
		problem_add(list, PROBLEM_PROBE_FAILS, NULL, o->first_failed_ms);
	if (group_failover_running(m, g, now_ms) || switchover_in_progress(m, g, now_ms)) {
		const struct failover_record *f = failover_latest(m, g);
		/* Once there is a new master, what is left of it is worth less than what else is wrong. */
		bool ends = f != NULL && f->step_ms[STEP_SWITCHED] != 0;
		problem_expect(m, problem_add(list, ends ? PROBLEM_FAILOVER_ENDS : PROBLEM_FAILOVER_RUNS, NULL, g->failover.started_ms),
			       expectation_if(ends, expect_change_end(m, g, now_ms)));
	}
	if (kept != NULL)
		problem_add(list, PROBLEM_WRITES_KEPT, NULL, kept->facts.since_ms);
}

static void judge_group(const struct model *m, const struct group *g, int64_t now_ms, struct verdict *out)
{
	struct problems list = { .deployment_id = g->deployment_id, .group_id = g->id };
	group_warm(m, g);
	if (!find_lost_contact(m, g->deployment_id, &list))
		find_group_problems(m, g, now_ms, &list);
	conclude(m, take_lead(&list), SCOPE_ROLE, now_ms, out);
}

/* Frame and title ask one after the other: of 500 masters that takes a while. */
#define SAME_MOMENT_MS 200

static bool has_current_verdict(const struct model *m, const struct group *g, int64_t now_ms)
{
	return g->judged != NULL && g->judged_change == m->change && now_ms >= g->judged_ms && now_ms - g->judged_ms <= SAME_MOMENT_MS;
}

void health_group(const struct model *m, const struct group *g, int64_t now_ms, struct verdict *out)
{
	struct group *kept = group_get(m, g->id);
	if (!has_current_verdict(m, g, now_ms)) {
		judge_group(m, g, now_ms, out);
		kept->judged_bytes = offsetof(struct verdict, text) + strlen(out->text) + 1;
		kept->judged = memcpy(mem_realloc(kept->judged, kept->judged_bytes), out, kept->judged_bytes);
		kept->judged_change = m->change;
		kept->judged_ms = now_ms;
	}
	memcpy(out, kept->judged, kept->judged_bytes);
}

/* --- a deployment ------------------------------------------------------------------------------ */

void health_ungrouped_node(const struct model *m, const struct node *n, int64_t now_ms, struct verdict *out)
{
	conclude(m, node_lead(m, n, now_ms), SCOPE_ROLE, now_ms, out);
	/* That it is out of our reach is no trouble. */
	if (out->health == HEALTH_OK)
		*out = (struct verdict){ .health = HEALTH_OK };
}

static void find_network_fault(const struct model *m, const struct deployment *d, struct problems *list)
{
	const struct root_cause *c = root_cause_in_network(m, d);
	if (c != NULL)
		problem_add(list, PROBLEM_NETWORK, NULL, c->since_ms);
}

void find_deployment_problems(const struct model *m, const struct deployment *d, int64_t now_ms, struct problems *list)
{
	find_cluster_problems(m, d, now_ms, list);
	find_network_fault(m, d, list);
	find_missing_sentinels(m, d, list);
	find_endpoint_problems(m, list);
}

void health_cluster(const struct model *m, const struct deployment *d, int64_t now_ms, struct verdict *out)
{
	struct problems list = { .deployment_id = d->id };
	find_deployment_problems(m, d, now_ms, &list);
	conclude(m, take_lead(&list), SCOPE_ALL, now_ms, out);
}

bool health_any_member_reported(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (n->info_at_ms != 0)
			return true;
	return false;
}

/* All is well as far as can be known through a forwarded port or from a jump host: that is said, and it is
 * no trouble. */
static void find_out_of_reach(const struct model *m, const struct deployment *d, struct problems *list)
{
	size_t out_of_reach = 0;
	FOR_EACH_NODE(n, m, d->id)
		out_of_reach += !node_is_connected(n) && node_is_up_but_out_of_reach(m, n);
	if (out_of_reach == 0)
		return;
	struct problem *p = problem_add(list, PROBLEM_SEEN_FROM_OUTSIDE, NULL, 0);
	p->count = (int64_t)(d->member_count - out_of_reach);
	p->of = (int64_t)d->member_count;
}

/* Adds the worst of each master, and of each node that belongs to none. Returns how many are in trouble. */
static size_t find_worst(const struct model *m, const struct deployment *d, int64_t now_ms,
			 struct problems *list, struct verdict *out)
{
	size_t loose = 0;
	struct verdict one;
	for (size_t i = 0; i < d->group_count; i++) {
		health_group(m, d->groups[i], now_ms, &one);
		out->bad_groups += one.health >= HEALTH_WARNING && !one.lead.is_access;
		if (one.health != HEALTH_OK)
			problem_add_copy(list, &one.lead);
	}
	FOR_EACH_NODE(n, m, d->id) {
		if (n->group_id != 0)
			continue;
		health_ungrouped_node(m, n, now_ms, &one);
		loose += one.health >= HEALTH_WARNING && one.lead.group_id == 0 && !one.lead.is_access; /* else its master counts */
		if (one.health != HEALTH_OK)
			problem_add_copy(list, &one.lead);
	}
	return out->bad_groups + loose;
}

void health_deployment(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct verdict *out)
{
	struct problems list = { .deployment_id = d->id };
	struct verdict parts = { .health = HEALTH_OK };
	if (find_lost_contact(m, d->id, &list)) {
		conclude(m, take_lead(&list), SCOPE_ALL, now_ms, out);
		return;
	}
	find_cluster_problems(m, d, now_ms, &list);
	find_network_fault(m, d, &list);
	find_missing_sentinels(m, d, &list);
	if (health_any_member_reported(m, d))
		find_endpoint_problems(m, &list);
	if (d->full)
		problem_add(&list, PROBLEM_NOT_ALL_WATCHED, NULL, 0)->count = MEMBERS_MAX;
	/* A node that refuses its clients says so itself, and is counted there. */
	size_t bad = list.count;
	for (size_t i = 0; i < list.count; i++)
		bad -= list.items[i].kind == PROBLEM_NODES_REFUSE || list.items[i].kind == PROBLEM_SLOTS_DROPPED ||
		       list.items[i].kind == PROBLEM_SLOTS_LOST;
	bad += find_worst(m, d, now_ms, &list, &parts);
	if (list.count == 0)
		find_out_of_reach(m, d, &list);
	conclude(m, take_lead(&list), SCOPE_ALL, now_ms, out);
	out->bad_groups = parts.bad_groups;
	/* Nobody there has told anything: what is wrong with it may be wrong with the way to it. */
	if (out->health == HEALTH_WARNING && !health_any_member_reported(m, d) && (out->lead.is_access || d->cluster == NULL))
		out->health = out->lead.health = HEALTH_UNKNOWN;
	if (bad > 1 && strlen(out->text) + 16 < sizeof(out->text))
		text_append(out->text, sizeof(out->text), "  (+%zu more)", bad - 1);
}

void find_all_problems(const struct model *m, const struct deployment *d, int64_t now_ms, struct problems *list)
{
	list->deployment_id = d->id;
	list->group_id = 0;
	if (find_lost_contact(m, d->id, list))
		return;
	find_deployment_problems(m, d, now_ms, list);
	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		list->group_id = g->id;
		if (!has_current_verdict(m, g, now_ms) || ((const struct verdict *)g->judged)->lead.kind != PROBLEM_NONE)
			find_group_problems(m, g, now_ms, list);
	}
	FOR_EACH_NODE(n, m, d->id)
		if (n->group_id == 0)
			problems_of_node(m, n, now_ms, list);
}

/* --- for the poll schedule --------------------------------------------------------------------- */

static bool node_in_trouble(const struct node *n, int64_t now_ms)
{
	return n != NULL && (n->said_down || (n->link.lost_ms != 0 && !n->is_hidden && now_ms - n->link.lost_ms < UNREACHABLE_IS_NEWS_MS));
}

bool group_in_trouble(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct stray_master stray;
	if (g->writes.refused || group_failover_running(m, g, now_ms) || stray_master_of(m, g, &stray))
		return true;
	for (size_t i = 0; i < g->member_count; i++)
		if (node_in_trouble(model_node(m, g->member_ids[i]), now_ms))
			return true;
	for (size_t i = 0; i < g->peer_count; i++)
		if (node_in_trouble(model_node(m, g->peers[i].node_id), now_ms))
			return true;
	return group_sdown_count(m, g) > 0;
}
