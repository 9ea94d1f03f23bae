/* Builds the summary of the failover dialog: old and new master, data loss, client impact and
 * checks, and after the confirmation the checklist. */
#include "base/text.h"
#include "base/units.h"
#include "model/endpoint/client_endpoint.h"
#include "actions/endpoint/dialog.h"
#include "actions/failover/failover_summary_private.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/health_checks.h"
#include "analysis/replication/lag.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/partial_view.h"
#include "model/majority.h"
#include "analysis/health/liveness.h"
#include "actions/switchover/sentinel_switchover.h"

/* A candidate lags if it lacks more than this many bytes, and this many seconds of writes. */
#define LAG_BYTES   65536
#define LAG_SECONDS 2

static bool is_graceful(const struct action *a, const struct deployment *d)
{
	if (switchover_is_direct(a))
		return !a->failover.loses_writes;
	if (d->kind == KIND_SENTINEL)
		return a->failover.mode != &mode_sentinel_immediate;
	return switchover_is_graceful(a);
}

static void format_node(const struct node *n, const char *note, char *out, size_t size)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (n)
		text_format(out, size, "%s (%s)", endpoint_format(&n->addr, addr), note);
}

/* --- data loss and clients --- */

static void set_unreplicated_loss(const struct failover_situation *t, struct sheet_summary *s)
{
	char bytes[UNITS_BYTES], amount[64] = "";

	/* A cluster's dialog has a line of its own about the candidate's data. */
	if (t->d->kind != KIND_CLUSTER && t->a->failover.risk_bytes == FACT_UNKNOWN)
		text_format(amount, sizeof(amount), " (size unknown)");
	else if (t->d->kind != KIND_CLUSTER)
		text_format(amount, sizeof(amount), " (%s%s at the last poll)",
			    t->a->failover.risk_bytes > 0 ? "up to " : "",
			    units_bytes(t->a->failover.risk_bytes, bytes));
	summary_set(
	    s, SUMMARY_LOSS, HEALTH_WARNING,
	    "unreplicated writes%s, and any that the old master accepts before it is demoted",
	    amount);
}

static bool firewall_may_hide_master(const struct failover_situation *t)
{
	const struct root_cause *c = t->master ? root_cause_of_node(t->m, t->master) : NULL;

	return c && c->kind == ROOT_PROCESS_DOWN && (c->alternatives & ROOT_BIT(ROOT_PORT_BLOCKED));
}

/* No write of the master is lost, so only other copies can be. */
static void set_lossless(const struct action *a, struct sheet_summary *s)
{
	const char *condition = a->failover.effect.loss_condition;
	bool is_verified = a->loss.level == OVERWRITE_NONE;

	summary_set(s, SUMMARY_LOSS, condition ? HEALTH_WARNING : HEALTH_OK, "%s%s%s%s%s",
		    is_verified ? "none" : "the master loses no write", condition ? ", " : "",
		    condition ? condition : "", is_verified ? "" : "; ", a->loss.text);
}

/* Says what ends the writes to an old master that keeps running. */
static const char *demotion_text(const struct failover_situation *t)
{
	if (t->d->cluster)
		return "it learns of the new one";
	if (sentinel_demotion_obstacle(t->m, t->g, t->master, 0, t->now_ms))
		return "you demote it";
	return "the Sentinels demote it after 8 to 20 s";
}

static void set_loss(const struct failover_situation *t, struct sheet_summary *s)
{
	if (view_is_partial(t->m, t->d, t->g) && !t->candidate_is_empty)
		summary_set(s, SUMMARY_LOSS, HEALTH_CRITICAL, PARTIAL_VIEW_LOSS);
	else if (t->is_rescue)
		summary_set(s, SUMMARY_LOSS, HEALTH_WARNING,
			    "writes since the master's restart; ALL KEYS if you wait");
	else if (t->master_serves && (t->is_graceful || node_says_replica(t->master)))
		set_lossless(t->a, s);
	else if (t->candidate_is_empty)
		summary_set(s, SUMMARY_LOSS, HEALTH_CRITICAL, "ALL KEYS: the candidate is empty");
	else if (switchover_is_direct(t->a))
		set_unreplicated_loss(t, s);
	else if (replica_is_cut_off(t->m, t->candidate))
		summary_set(s, SUMMARY_LOSS, HEALTH_CRITICAL,
			    "ALL WRITES to the old master since the replica was cut off, until it "
			    "is demoted");
	else if (t->master_serves)
		summary_set(s, SUMMARY_LOSS, HEALTH_CRITICAL,
			    "unreplicated writes, and ALL WRITES to the old master until %s",
			    demotion_text(t));
	else if (firewall_may_hide_master(t))
		summary_set(s, SUMMARY_LOSS, HEALTH_WARNING,
			    "unreplicated writes; if the master runs behind a firewall, ALL its "
			    "writes since the split");
	else
		set_unreplicated_loss(t, s);
}

static void set_clients(const struct failover_situation *t, struct sheet_summary *s)
{
	const struct action *a = t->a;
	bool must_repoint = t->d->kind == KIND_REPLICATION && t->candidate != t->master;
	bool has_endpoint = endpoint_must_follow(t->m, t->g);
	char writes[64] = "writes resume after the promotion";
	const char *then =
	    has_endpoint   ? "; through the endpoint, they fail until it leads to the new master"
	    : must_repoint ? "; you must point DNS, proxy or applications at the new master"
	    : t->d->kind == KIND_CLUSTER  ? "; clients are redirected"
	    : t->d->kind == KIND_SENTINEL ? "; clients reconnect"
					  : "";

	if (t->is_graceful && t->master_serves && a->failover.stall_allowance_ms > 0)
		text_format(writes, sizeof(writes),
			    "writes pause, for seconds if the master stalls");
	else if (t->is_graceful && t->master_serves && root_cause_in_network(t->m, t->d))
		text_format(writes, sizeof(writes), "writes pause, possibly for seconds");
	else if (t->is_graceful && t->master_serves && a->failover.effect.pause_ms > 0)
		text_format(writes, sizeof(writes), "writes pause for about %.1f s",
			    (double)a->failover.effect.pause_ms / 1000.);
	else if (a->failover.mode == &mode_direct_force)
		text_format(writes, sizeof(writes), "writes get READONLY until the promotion");
	else if (t->master_serves && !node_says_replica(t->master))
		text_format(writes, sizeof(writes), "%s",
			    t->is_graceful ? "writes pause until the replica is in sync"
					   : "writes are not paused");
	else if (node_is_hidden(t->master) && t->d->kind == KIND_REPLICATION)
		text_format(writes, sizeof(writes), "not known whether writes fail now");
	summary_set(s, SUMMARY_CLIENTS, must_repoint || has_endpoint ? HEALTH_WARNING : HEALTH_OK,
		    "%s%s", writes, then);
	if (switchover_is_sentinel(a))
		summary_set(s, SUMMARY_START, HEALTH_OK, "%s",
			    sentinel_switchover_start_text(a, t->m));
}

/* --- checks --- */

static enum health vote_health(size_t up, size_t all, size_t needed)
{
	return up >= all ? HEALTH_OK : up >= needed ? HEALTH_WARNING : HEALTH_CRITICAL;
}

static void check_voters(const struct failover_situation *t, struct sheet_summary *s)
{
	struct cluster_votes votes;
	struct verdict cluster;

	if (t->d->kind == KIND_SENTINEL) {
		size_t up = group_sentinels_reachable(t->m, t->g),
		       known = group_sentinels_known(t->m, t->g);

		FOR_EACH_NODE(n, t->m, t->d->id)
			up += n->is_sentinel && n->is_hidden && up < known &&
			      !node_is_connected(n) && peer_report_is_up(t->m, n);
		summary_add_check(s, vote_health(up, known, group_votes_needed(t->m, t->g)),
				  "Sentinels %zu/%zu", up, known);
	} else if (t->d->kind == KIND_CLUSTER) {
		health_cluster(t->m, t->d, t->now_ms, &cluster);
		if (problem_row(cluster.lead.kind)->category == CATEGORY_CLUSTER_DOWN)
			summary_add_check(s, HEALTH_CRITICAL, "cluster down");
		cluster_votes_of(t->m, t->d, t->candidate, &votes);
		summary_add_check(s, vote_health(votes.up, votes.voting, votes.needed),
				  "votes %zu/%zu", votes.up, votes.voting);
	}
}

static void check_candidate(const struct failover_situation *t, struct sheet_summary *s)
{
	int64_t lag = t->candidate ? lag_bytes_of(t->m, t->candidate) : FACT_UNKNOWN;
	char bytes[UNITS_BYTES];

	if (!t->candidate)
		summary_add_check(s, HEALTH_CRITICAL, "no candidate");
	else if (!node_is_running(t->m, t->candidate))
		summary_add_check(s, HEALTH_CRITICAL, "replica down");
	else if (!t->master_serves)
		summary_add_check(s, HEALTH_OK, "replica up");
	else if (server_is_unlinked(t->candidate) || !failover_node_serves(t->m, t->candidate))
		summary_add_check(s, HEALTH_WARNING, "replica link down");
	else if (lag == FACT_UNKNOWN)
		summary_add_check(s, HEALTH_UNKNOWN, "replica lag unknown");
	else
		summary_add_check(s, t->candidate_lags ? HEALTH_WARNING : HEALTH_OK,
				  "replica lag %s", units_bytes(lag, bytes));
}

static void check_permission(const struct action *a, struct sheet_summary *s)
{
	if (a->may.state == MAY_YES)
		summary_add_check(s, HEALTH_OK, "permitted");
	else if (a->may.state == MAY_NO)
		summary_add_check(s, HEALTH_CRITICAL, "not permitted");
	else if (a->may.state != MAY_UNASKED)
		summary_add_check(s, HEALTH_UNKNOWN, "permission unknown");
}

/* --- the decision --- */

static void set_candidate(const struct failover_situation *t, struct sheet_summary *s)
{
	const struct action *a = t->a;
	const struct node *selected = model_node(t->m, a->on.node_id);
	const char *how = action_overwrites(a) ? "the best running replica" : "the best replica";
	uint32_t next;

	s->can_choose = !t->is_elsewhere && (a->sheet.state == SHEET_CONFIRM || a->blocked[0]) &&
			failover_next_candidate(a, t->m, false, &next);
	if (t->is_blocked) {
		text_format(s->to, sizeof(s->to), "no promotion");
		/* If the master is the obstacle, no other replica helps. */
		s->can_choose &= server_acts_as_master(t->master) || a->candidate_id != 0 ||
				 (selected && selected != t->master);
		how = s->can_choose ? "try another replica" : "";
	} else if (!t->candidate) {
		text_format(s->to, sizeof(s->to), "no eligible replica is known");
		format_node(model_node(t->m, t->automatic.readiness.next_id), "once eligible",
			    s->to, sizeof(s->to));
		how = "chosen by the Sentinel";
	} else if (a->candidate_id == 0) {
		format_node(t->candidate, "expected new master", s->to, sizeof(s->to));
		how = a->failover.effect.is_tie ? "best replica, but Sentinel may pick another"
						: "chosen by the Sentinel";
	} else {
		format_node(t->candidate, "new master", s->to, sizeof(s->to));
		if (selected == t->candidate)
			how = "selected by you";
		else if (t->g->member_count == 2)
			how = "the only replica";
	}
	text_format(s->candidate, sizeof(s->candidate), "%s", how);
}

/* Describes a running or finished failover that was not started from this dialog. */
static void describe_other_failover(const struct failover_situation *t, struct sheet_summary *s)
{
	const struct failover_record *f = failover_latest(t->m, t->g);
	uint32_t new_id = t->is_replaced ? t->g->master_id : f ? f->new_master_id : 0;

	s->facts = SHOW_NO_FACTS;
	text_format(s->to, sizeof(s->to), "a replica (election in progress)");
	format_node(model_node(t->m, new_id), t->is_replaced ? "master now" : "being promoted",
		    s->to, sizeof(s->to));
	if (!t->automatic.readiness.running)
		return;
	if (f && t->master && model_node(t->m, new_id) == t->master)
		format_node(model_node(t->m, f->old_master_id), "old master", s->from,
			    sizeof(s->from));
	summary_set(s, SUMMARY_LOSS, HEALTH_WARNING,
		    "the running failover may lose unreplicated writes");
}

static void describe_decision(const struct failover_situation *t, struct sheet_summary *s)
{
	set_candidate(t, s);
	if (!t->is_elsewhere)
		check_voters(t, s);
	if (t->is_blocked) {
		summary_set(s, SUMMARY_LOSS, t->master_serves ? HEALTH_OK : HEALTH_UNKNOWN, "%s",
			    t->master_serves ? "none: no replica is promoted"
					     : "unknown until the group has a master again");
	} else {
		set_loss(t, s);
		set_clients(t, s);
		s->mode = t->a->failover.mode->name;
	}
	if (!t->is_blocked)
		check_candidate(t, s);
	check_permission(t->a, s);
}

static void assess(struct failover_situation *t)
{
	const struct action *a = t->a;
	struct data_loss loss;

	group_failover_outlook(t->m, t->g, t->now_ms, &t->automatic);
	t->is_overtaken =
	    t->automatic.readiness.running && !failover_overrides_election(a, t->m, t->g);
	t->master_is_stalled = failover_awaits_master(a, t->m);
	t->master_serves = failover_node_serves(t->m, t->master) || t->master_is_stalled;
	t->master_loads = t->master && server_state_of(t->m, t->master).phase == SERVER_LOADING;
	t->is_elsewhere = failover_is_elsewhere(t->m, t->g, (char[SENTENCE_BYTES]){0});
	t->is_rescue = failover_is_rescue(t->m, t->g, &loss);
	t->is_replaced = model_node(t->m, t->g->master_id) != t->master;
	t->is_blocked = a->sheet.state == SHEET_BLOCKED && !a->is_only_refused;
	t->candidate_is_empty =
	    t->candidate && manual_failover_replica_is_empty(t->m, t->g, t->candidate);
	t->candidate_lags =
	    t->master && a->failover.risk_bytes > LAG_BYTES &&
	    (double)a->failover.risk_bytes > LAG_SECONDS * t->master->repl_rate_bytes_s;
}

static const char *master_note(const struct failover_situation *t)
{
	if (t->is_replaced)
		return "old master";
	if (t->master_is_stalled)
		return "master, stalled";
	if (master_runs_script(t->master))
		return "master, blocked";
	if (t->master_serves)
		return "master";
	return t->master_loads ? "master, loading" : "master, no reply";
}

/* --- progress --- */

static void describe_progress(const struct failover_situation *t, struct sheet_summary *s)
{
	const struct action *a = t->a;
	const struct node *old = failover_old_master(a, t->m, t->d->id);
	const struct node *new_master = model_node(t->m, a->new_master_id);

	format_node(old, new_master ? "old master" : "master", s->from, sizeof(s->from));
	format_node(new_master ? new_master : t->candidate, new_master ? "new master" : "candidate",
		    s->to, sizeof(s->to));
	if (a->switchover && a->switchover->ops->checklist) {
		a->switchover->ops->checklist(a, s);
	} else {
		summary_add_step(s, "Request the failover",
				 new_master || a->stage == ACTION_ACCEPTED ||
				     (a->replied_ms != 0 && a->stage != ACTION_REFUSED));
		summary_add_step(s, "Promote the replica", new_master != NULL);
		summary_add_step(s, "Announce the new master",
				 a->failover.agreed_ms != 0 || a->stage == ACTION_VERIFIED);
		if ((failover_node_serves(t->m, old) && !(old->is_hidden && old->member)) ||
		    (new_master && server_is_replica(old)))
			summary_add_step(
			    s, "Demote the old master",
			    new_master &&
				(node_says_replica(old) ||
				 failover_reported_role(t->m, old, a->sent_ms) == ROLE_REPLICA));
	}
	summary_add_step(s, "Verify the result", a->stage == ACTION_VERIFIED);
	if (new_master && group_pending_endpoint(t->m, t->g, new_master->id))
		summary_add_step(s, "Wait for the endpoint", false);
	else if (new_master && group_endpoints_followed_ms(t->m, t->g, new_master->id) != 0)
		summary_add_step(s, "Wait for the endpoint", true);
}

/* The tabs are shown even in a blocked dialog. */
static void list_modes(const struct action *a, struct sheet_summary *s)
{
	if (a->failover.offered_count < 2)
		return;
	s->mode = a->failover.mode->name;
	s->mode_count = a->failover.offered_count;
	for (size_t i = 0; i < a->failover.offered_count; i++)
		s->modes[i] = a->failover.offered[i]->name;
}

void failover_summarize(const struct action *a, const struct model *m, int64_t now_ms,
			struct sheet_summary *s)
{
	struct failover_situation t = {
	    .a = a,
	    .m = m,
	    .d = model_deployment(m, a->on.deployment_id),
	    .g = model_group(m, a->on.group_id),
	    .now_ms = now_ms,
	    .master = model_node(m, a->master_id),
	    .candidate = model_node(m, a->failover.effect.candidate_id),
	};

	list_modes(a, s);
	failover_describe_result(a, m, now_ms, s);
	if (!t.d || !t.g || t.g->deployment_id != t.d->id)
		return;
	t.is_graceful = is_graceful(a, t.d);
	s->facts = SHOW_WARNINGS;
	if (a->stage != ACTION_NONE) {
		describe_progress(&t, s);
		return;
	}
	assess(&t);
	s->from_is_down = !t.master_serves;
	format_node(t.master, master_note(&t), s->from, sizeof(s->from));
	if (t.is_replaced || t.is_overtaken)
		describe_other_failover(&t, s);
	else
		describe_decision(&t, s);
	failover_advise(&t, s);
	if (t.is_blocked || t.is_replaced || t.is_overtaken)
		return;
	/* A rescue cannot wait for a copy that is out of reach: the replicas resync in seconds. */
	action_loss_summarize(
	    a, (t.is_rescue && !a->loss.is_reachable) || view_is_partial(m, t.d, t.g), s);
	action_warn_of_relative(a, m, s);
}
