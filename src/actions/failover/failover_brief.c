/* What the sheet says before anything is sent, the most important first. */
#include <stdio.h>

#include "actions/action/manager_warning.h"
#include "actions/endpoint/dialog.h"
#include "actions/failover/failover.h"
#include "actions/failover/rejoin_login.h"
#include "actions/switchover/direct_switchover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "actions/switchover/standalone_switchover.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/failover/ranking.h"
#include "analysis/failover/readiness.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/health/availability.h"
#include "analysis/host/nearby.h"
#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "base/units.h"
#include "model/address.h"
#include "model/clients/clients.h"
#include "model/cluster/migrations.h"
#include "model/cluster/slots.h"
#include "model/failover/manager.h"
#include "model/majority.h"
#include "model/replication/rdb_version.h"

/* --- the forecast ----------------------------------------------------------------------------- */

/* The sheet's forecast: who is expected to be promoted and why, who is passed over and why, what would
 * be lost, and who could go on from there without a full synchronisation. */

#define REPLICAS_LISTED 12

static enum health promotion_health(const struct forecast *f)
{
	if (f->second_master)
		return HEALTH_CRITICAL;
	return f->candidate_id != 0 ? HEALTH_OK : HEALTH_WARNING;
}

/* sentinel.c:sentinelSendPeriodicCommands asks each second once a replica has reported its link down. */
static bool waits_for_info(const struct forecast *f)
{
	for (size_t i = 0; i < f->count; i++)
		if (f->replicas[i].passed_over == PASS_OLD_INFO)
			return true;
	return false;
}

/* The summary reports an uncertain choice, so only a dangerous one needs a warning of its own. */
static void hide_unless_critical(struct sheet *s)
{
	struct sheet_line *last = &s->lines[s->line_count - 1];
	if (last->health != HEALTH_CRITICAL)
		last->kind = SHEET_DETAIL;
}

static void say_promoted(struct action *a, const struct model *m, const struct forecast *f,
			 int64_t now_ms)
{
	char addr[ENDPOINT_TEXT_BYTES], by[ENDPOINT_TEXT_BYTES], ago[UNITS_BYTES];
	if (!f->known)
		sheet_subject_add(&a->sheet, HEALTH_UNKNOWN, ABOUT_CANDIDATE, "not known: %s", f->text);
	else if (f->eligible == 0 && waits_for_info(f))
		sheet_subject_add(&a->sheet, HEALTH_CRITICAL, ABOUT_CANDIDATE,
			       "none yet: wait up to 10 s for the Sentinel to poll the replicas; until then it answers NOGOODSLAVE");
	else if (f->eligible == 0)
		sheet_subject_add(&a->sheet, HEALTH_CRITICAL, ABOUT_CANDIDATE,
			       "none: no replica can be promoted, so the Sentinel will refuse with NOGOODSLAVE. Press Esc, then ! for the plan");
	else
		sheet_subject_add(&a->sheet, promotion_health(f), ABOUT_CANDIDATE,
			       "%s%s%s (as Sentinel %s sees it, %s ago)",
			       f->candidate_id != 0 ? address_of(m, f->candidate_id, addr) : "",
			       f->candidate_id != 0 ? ": " : "", f->text,
			       address_of(m, f->by, by), units_age(now_ms - f->at_ms, ago));
	hide_unless_critical(&a->sheet);
}

/* Each Sentinel judges by its own data: a failover that another one leads may choose another replica. */
static void say_others(struct action *a, const struct model *m, const struct group *g,
		       const struct forecast *acting, int64_t now_ms)
{
	struct forecast f;
	size_t same = 0, asked = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		char addr[ENDPOINT_TEXT_BYTES], whom[ENDPOINT_TEXT_BYTES];
		if (n == NULL || !node_is_connected(n) || n->id == acting->by)
			continue;
		forecast_by_sentinel(m, g, &g->views[i], FORECAST_MANUAL, now_ms, &f);
		if (!f.known)
			continue;
		asked++;
		if (f.candidate_id == acting->candidate_id && (f.eligible == 0) == (acting->eligible == 0)) {
			same++;
			continue;
		}
		sheet_line_add(&a->sheet, f.second_master ? HEALTH_CRITICAL : HEALTH_WARNING,
			       "would differ", "%s would promote %s: %s",
			       endpoint_format(&n->addr, addr),
			       f.candidate_id != 0 ? address_of(m, f.candidate_id, whom) : "none for certain",
			       f.text);
		hide_unless_critical(&a->sheet);
	}
	if (same > 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "others", "%zu of %zu other Sentinels %s", same, asked,
			       acting->candidate_id != 0 ? "would choose the same replica" :
			       acting->eligible == 0	 ? "would choose none either" :
							   "also rank several replicas equally");
}

static void say_farther(struct action *a, const struct model *m, const struct group *g, const struct node *far)
{
	char text[NEARBY_TEXT_BYTES];
	if (far != NULL)
		sheet_line_add(&a->sheet, HEALTH_OK, "not chosen", "%s", nearby_evidence(m, g, far, text));
}

/* A preference only: the switchover goes on without it if replica-priority cannot be set. */
static void say_preferred(struct action *a, const struct model *m, const struct group *g, const struct node *preferred)
{
	char addr[ENDPOINT_TEXT_BYTES];
	sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_CANDIDATE,
		       "%s: %s (without +config|set the Sentinel chooses)",
		       endpoint_format(&preferred->addr, addr), ranking_explain(m, g, preferred));
	say_farther(a, m, g, ranking_farther(m, g, preferred));
}

/* --- cluster and plain sets ----------------------------------------------------------------------- */

static void say_chosen(struct action *a, const struct model *m, const struct group *g,
		       enum deployment_kind kind)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *chosen = model_node(m, a->candidate_id);
	bool picked = chosen != NULL && model_node_resolve(m, a->on.node_id) == chosen->id;
	const struct node *far = picked ? NULL : ranking_farther(m, g, chosen);
	char addr[ENDPOINT_TEXT_BYTES];
	if (chosen == NULL)
		return; /* blocked for that */
	if (switchover_is_sentinel(a) && !sentinel_switchover_is_planned(a))
		return; /* likewise */
	const char *why = picked ? "selected by you" : ranking_explain(m, g, chosen);
	if (kind == KIND_CLUSTER)
		sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_CANDIDATE, "%s (with %zu slots): %s",
			       endpoint_format(&chosen->addr, addr), slot_count_of(d, g->master_id), why);
	else
		sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_CANDIDATE, "%s: %s",
			       endpoint_format(&chosen->addr, addr), why);
	say_farther(a, m, g, far);
}

/* --- what all kinds share -------------------------------------------------------------------------- */

static bool is_safe(const struct action *a)
{
	return a->failover.mode != &mode_sentinel_immediate && !failover_forces_cluster(a);
}

/* Of the candidate; where the rules do not tell which, the worst of those that it may be. */
static int64_t loss_with(const struct forecast *f, uint32_t candidate_id)
{
	const struct forecast_replica *chosen = forecast_find(f, candidate_id);
	int64_t worst = FACT_UNKNOWN;
	if (chosen != NULL)
		return chosen->loss_bytes;
	for (size_t i = 0; i < f->count; i++)
		if (forecast_may_choose(f, &f->replicas[i]) && f->replicas[i].loss_bytes > worst)
			worst = f->replicas[i].loss_bytes;
	return worst;
}

/* Acknowledgements come once a second: the lag is a sawtooth, and this its upper edge. */
static void say_risk(struct action *a, const struct model *m, const struct group *g,
		     const struct forecast *f, uint32_t candidate_id)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t bytes = loss_with(f, candidate_id), ms = 1000;
	char text[UNITS_BYTES], seconds[UNITS_BYTES];
	if (bytes == FACT_UNKNOWN || node_is_out_of_sight(master)) {
		sheet_subject_add(&a->sheet, HEALTH_WARNING, ABOUT_RISK, "not known: the master %s",
			       bytes == FACT_UNKNOWN ? "has not reported its replicas" : "may still accept writes");
		return;
	}
	if (master != NULL && master->repl_rate_bytes_s > 0)
		ms = (int64_t)((double)bytes * 1000.0 / master->repl_rate_bytes_s);
	sheet_subject_add(&a->sheet, bytes > 0 ? HEALTH_WARNING : HEALTH_OK, ABOUT_RISK,
		       "up to %s of writes (%s) that the replica has not acknowledged",
		       units_bytes(bytes, text), units_duration(ms < 1000 ? 1000 : ms, seconds));
}

/* Without its answer there is no consent: the cluster fails over by itself meanwhile, or nothing happens. */
static void say_no_consent(struct action *a)
{
	sheet_subject_add(&a->sheet, HEALTH_WARNING, ABOUT_RISK,
		       "the master does not answer, so writes cannot be paused: those not replicated "
		       "are lost (size unknown)");
}

static void say_safe(struct action *a, enum deployment_kind kind)
{
	const char *how = kind == KIND_SENTINEL ? "failover-timeout at most; meanwhile the other Sentinels may "
			"report the paused master down" :
						  "5 s at most";
	sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_RISK,
		       "nothing: the master pauses writes until the replica has them all (%s)", how);
}

/* The old master takes writes for a while still. Who takes them in is beyond the point at which the new
 * master's history began: replication.c:masterTryPartialResync. */
static bool writes_go_on(const struct action *a, const struct model *m)
{
	const struct node *master = model_node(m, a->master_id);
	return !is_safe(a) && failover_node_serves(m, master);
}

/* The part of a line that says how the replica would go on. */
static const char *resync_words(enum resync how, bool writes)
{
	if (how == RESYNC_PARTIAL)
		return writes ? "" : ", partial resync";
	return how == RESYNC_FULL ? ", full resync" : "";
}

static void say_replica(struct action *a, const struct model *m, const struct forecast_replica *r,
			const struct node *candidate, bool writes, int64_t now_ms)
{
	const struct node *n = model_node(m, r->node_id);
	char addr[ENDPOINT_TEXT_BYTES], bytes[UNITS_BYTES], why[FORECAST_REASONS_BYTES], priority[32] = "";
	struct verdict verdict = { .health = HEALTH_OK };
	/* Where the mode may lose writes, its data has a line of its own. */
	if (n == NULL || (n == candidate && failover_forces_cluster(a)))
		return;
	const char *resync = resync_words(forecast_resync(m, candidate, n), writes);
	health_node(m, n, now_ms, &verdict);
	if (r->priority > 0 && !node_is_unresponsive(n))
		snprintf(priority, sizeof(priority), ", priority %lld", (long long)r->priority);
	if (r->passed_over != 0) {
		bool wanted = r->passed_over == PASS_PRIORITY_0 || r->passed_over == PASS_NOFAILOVER ||
			      r->passed_over == PASS_SUB_REPLICA;
		sheet_detail_add(&a->sheet, wanted ? HEALTH_OK : HEALTH_WARNING, "replica",
			       "%s  cannot be promoted: %s%s", endpoint_format(&n->addr, addr),
			       forecast_reasons(r, why),
			       resync);
		return;
	}
	sheet_line_add(&a->sheet, verdict.health, "replica", "%s  lag %s%s%s%s%s",
		       endpoint_format(&n->addr, addr), units_bytes(r->loss_bytes, bytes), priority,
		       resync, verdict.text[0] != '\0' ? ", " : "", verdict.text);
	/* In an outage every replica has lost its link. */
	if (n->id != a->failover.effect.candidate_id || replica_is_cut_off(m, n) || !server_acts_as_master(model_node(m, a->master_id)))
		hide_unless_critical(&a->sheet);
}

static void say_replicas(struct action *a, const struct model *m, const struct forecast *f,
			 const struct node *candidate, bool writes, int64_t now_ms)
{
	size_t listed = 0;
	for (size_t i = 0; i < f->count && listed < REPLICAS_LISTED; i++, listed++)
		say_replica(a, m, &f->replicas[i], candidate, writes, now_ms);
	if (f->count + f->more > listed)
		sheet_line_add(&a->sheet, HEALTH_OK, "", "and %zu more replicas", f->count + f->more - listed);
}

static void say_resync_after_writes(struct action *a, const struct forecast *f, enum deployment_kind kind)
{
	bool others = f->count > 1;
	if (kind == KIND_CLUSTER)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "resync",
			       "%s a full resync if anything is written before they hear of the new master",
			       others ? "the others and the old master need" : "the old master needs");
	else
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "resync",
			       "%s a full resync, unless clients write nothing for 1 to 3 s",
			       others ? "the other replicas and the old master need" : "the old master needs");
}

/* replication.c:masterTryPartialResync: the others go on from the new master's backlog, or start anew. */
static void say_resync(struct action *a, const struct model *m, const struct forecast *f,
		       const struct node *candidate)
{
	size_t partial = 0, full = 0;
	char addr[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; candidate != NULL && i < f->count; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);
		if (n == NULL || n == candidate)
			continue;
		enum resync how = forecast_resync(m, candidate, n);
		partial += how == RESYNC_PARTIAL;
		full += how == RESYNC_FULL;
	}
	if (full > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "resync", "%zu other %s a full resync from %s", full,
			       full == 1 ? "replica needs" : "replicas need", endpoint_format(&candidate->addr, addr));
	if (partial > 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "resync", "%zu other %s only a partial resync", partial,
			       partial == 1 ? "replica needs" : "replicas need");
}

/* Worse than a full resync: one that never works. */
static void say_versions(struct action *a, const struct model *m, const struct group *g,
			 const struct forecast *f, const struct node *candidate)
{
	struct forecast_stranded s;
	char to[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES], more[32] = "";
	char new_version[SERVER_TEXT_BYTES], version[SERVER_TEXT_BYTES];
	forecast_strands(m, g, f, candidate != NULL ? candidate->id : 0, true, &s);
	if (s.promoted == NULL)
		return;
	if (s.count > 1)
		snprintf(more, sizeof(more), " and %zu more", s.count - 1);
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "versions",
		       "%s (%s)%s cannot load the data of %s (%s): a full resync EMPTIES %s and never ends",
		       endpoint_format(&s.first->addr, other), server_version_text(s.first, version), more,
		       endpoint_format(&s.promoted->addr, to), server_version_text(s.promoted, new_version),
		       s.count > 1 ? "them" : "it");
}

/* Among replicas of equal priority the Sentinel goes by offsets, which move while the master runs. */
static bool may_still_be_chosen(const struct model *m, const struct forecast *f, uint32_t id)
{
	const struct forecast_replica *r = forecast_find(f, id);
	const struct node *n = model_node(m, id);
	return r != NULL && r->passed_over == 0 && r->priority == f->replicas[0].priority &&
	       (server_is_linked(n) || node_is_hidden(n)) && !replica_is_cut_off(m, n);
}

/* Of equal replicas the summary names the one that the dashboard marks as the candidate. */
static void expect_candidate(struct action *a, const struct model *m, const struct group *g,
			     const struct forecast *f, const struct node *candidate, int64_t now_ms)
{
	struct forecast crash;
	uint32_t shown_id = a->failover.effect.candidate_id;
	bool master_runs = a->failover.effect.master_is_reported || failover_can_demote(m, model_node(m, a->master_id));
	if (a->candidate_id == 0 && shown_id != 0 && model_node(m, shown_id) != candidate &&
	    master_runs && may_still_be_chosen(m, f, shown_id)) {
		a->failover.effect.is_tie = true;
		return;
	}
	a->failover.effect.candidate_id = candidate != NULL ? candidate->id : 0;
	a->failover.effect.is_tie = a->failover.effect.master_is_reported && f->eligible > 1 && f->replicas[0].priority == f->replicas[1].priority;
	if (candidate != NULL || g->view_count == 0 || f->eligible == 0)
		return;
	forecast_group(m, g, FORECAST_CRASH, now_ms, &crash, NULL);
	const struct forecast_replica *r = forecast_find(f, crash.candidate_id);
	a->failover.effect.candidate_id = r != NULL && forecast_may_choose(f, r) ? r->node_id : f->replicas[0].node_id;
	a->failover.effect.is_tie = true;
}

static void say_writes_until_demotion(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	const char *obstacle = sentinel_demotion_obstacle(m, g, model_node(m, g->master_id), 0, now_ms);
	bool has_graceful = failover_offers(a, FAILOVER_GRACEFUL) && a->failover.instead[0] == '\0' && a->failover.worse[0] == '\0';
	if (obstacle != NULL)
		sheet_detail_add(&a->sheet, HEALTH_CRITICAL, "after it",
				 "ALL WRITES TO THE OLD MASTER CAN BE LOST until you demote it: %s", obstacle);
	else
		sheet_detail_add(&a->sheet, HEALTH_CRITICAL, "after it",
				 "WRITES OF THE NEXT 8 TO 20 s CAN BE LOST: the old master accepts them until the "
				 "Sentinels demote it%s", has_graceful ? ". Graceful mode loses none (Tab)" : "");
}

/* failover_brief.c: who is promoted, who is not, what is lost, who can go on from there. */
static void failover_brief_whom(struct action *a, const struct model *m, const struct group *g,
				enum deployment_kind kind, int64_t now_ms)
{
	const struct sentinel_view *acting =
	    a->target_count > 0 ? group_view_of(m, g, a->target_ids[0]) : NULL;
	struct forecast f;
	if (kind == KIND_SENTINEL && acting != NULL)
		forecast_by_sentinel(m, g, acting, FORECAST_MANUAL, now_ms, &f);
	else
		forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	bool sentinel_chooses = kind == KIND_SENTINEL && a->candidate_id == 0;
	const struct node *candidate = model_node(m, sentinel_chooses ? f.candidate_id : a->candidate_id);
	const struct node *preferred = sentinel_chooses && switchover_is_sentinel(a) ? failover_preferred_replica(a, m, g) : NULL;
	if (preferred != NULL) {
		candidate = preferred;
		say_preferred(a, m, g, preferred);
	} else if (sentinel_chooses) {
		if (f.eligible != 1 || candidate != model_node(m, a->on.node_id))
			sentinel_switchover_describe_selected(a, m, g);
		say_promoted(a, m, &f, now_ms);
		say_others(a, m, g, &f, now_ms);
	} else {
		say_chosen(a, m, g, kind);
	}
	expect_candidate(a, m, g, &f, candidate, now_ms);
	say_versions(a, m, g, &f, candidate);
	const struct node *master = model_node(m, g->master_id);
	bool answers = failover_node_serves(m, master) || failover_awaits_master(a, m);
	bool writes = writes_go_on(a, m);
	struct data_loss loss;
	bool rescue = failover_is_rescue(m, g, &loss);
	a->failover.risk_bytes = loss_with(&f, candidate != NULL ? candidate->id : 0);
	if (switchover_is_direct(a))
		direct_switchover_describe(a, m);
	else if (switchover_is_standalone(a))
		standalone_switchover_describe(a, m, now_ms);
	else if (kind == KIND_REPLICATION || rescue) {
		/* blocked: nothing is promised; or it was said first */
	} else if (is_safe(a) && !answers)
		say_no_consent(a);
	else if (switchover_is_sentinel(a))
		sentinel_switchover_describe(a, m);
	else if (is_safe(a))
		say_safe(a, kind);
	else if (kind != KIND_CLUSTER || answers) /* else what it lacks is said with its data */
		say_risk(a, m, g, &f, candidate != NULL ? candidate->id : 0);
	if (a->failover.mode == &mode_sentinel_immediate && !answers)
		sheet_detail_add(&a->sheet, HEALTH_WARNING, "after it",
			       "if the old master comes back, WRITES TO IT ARE LOST until the Sentinels demote it");
	else if (a->failover.mode == &mode_sentinel_immediate)
		say_writes_until_demotion(a, m, g, now_ms);
	/* What the others need is nothing against that. */
	if (rescue)
		return;
	say_replicas(a, m, &f, candidate, writes, now_ms);
	if (writes)
		say_resync_after_writes(a, &f, kind);
	else
		say_resync(a, m, &f, candidate);
}

/* --- the whole sheet -------------------------------------------------------------------------- */

#define SENTINELS_LISTED 9

static bool hinders_manual_failover(enum problem_kind kind)
{
	return kind == PROBLEM_REFUSED_BY_HAND || kind == PROBLEM_PROMOTION_REFUSED || kind == PROBLEM_NEXT_LOADS;
}

/* The verdict is the dashboard's: by itself, after a crash. An operator needs no votes for his. */
static void brief_ready(struct action *a, const struct model *m, const struct group *g,
			enum deployment_kind kind, int64_t now_ms)
{
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;
	const struct node *master = model_node(m, g->master_id);
	group_failover_outlook(m, g, now_ms, &failover);
	/* The summary names the candidate, and in an outage its advice has this verdict. */
	const char *text = r->lead < r->reason_count ? r->text : ready_words(r);
	bool is_outage = master != NULL && !failover_node_serves(m, master);
	/* In a switchover the old master stays, and the dialog has its own lines on the candidate's settings. */
	bool is_about_crash = r->is_certain && r->verdict != READY_YES;
	if (is_outage || is_about_crash || (r->is_plain && switchover_is_direct(a)))
		sheet_detail_add(&a->sheet, health_worse(ready_health(r->verdict), HEALTH_WARNING), "ready", "%s", text);
	else
		sheet_line_add(&a->sheet, ready_health(r->verdict), "ready", "%s", text);
	for (size_t i = 0; i < r->reason_count; i++) {
		const struct readiness_reason *why = &r->reasons[i];
		if (i == r->lead)
			continue;
		bool is_minor = why->problem.kind == PROBLEM_UNPROVEN && why->condition >= CONDITION_DATA;
		if (is_minor || (is_outage && !hinders_manual_failover(why->problem.kind)))
			sheet_detail_add(&a->sheet, ready_health(why->verdict), "", "%s", why->text);
		else
			sheet_line_add(&a->sheet, ready_health(why->verdict), "", "%s", why->text);
	}
	if (kind == KIND_SENTINEL && r->verdict > READY_UNKNOWN && !is_about_crash && a->failover.mode != &mode_sentinel_coordinated && !switchover_is_direct(a))
		sheet_line_add(&a->sheet, HEALTH_OK, "manual",
			       "works without a quorum: the Sentinel that gets the command leads it");
}

static void brief_view(struct action *a, const struct node *n, const struct sentinel_view *v)
{
	const struct sentinel_instance *f = &v->facts;
	bool down = f->flags & (SFLAG_S_DOWN | SFLAG_O_DOWN);
	char addr[ENDPOINT_TEXT_BYTES], quorum[UNITS_BYTES], known[UNITS_BYTES], replicas[UNITS_BYTES],
		epoch[UNITS_BYTES];
	sheet_detail_add(&a->sheet, down ? HEALTH_WARNING : HEALTH_OK, "Sentinel",
		       "%s  quorum %s, knows %s Sentinels, %s replicas, epoch %s, master %s",
		       endpoint_format(&n->addr, addr), failover_exact(f->quorum, quorum),
		       failover_exact(fact_add(f->num_other_sentinels, 1), known),
		       failover_exact(f->num_slaves, replicas), failover_exact(f->config_epoch, epoch),
		       down ? "down" : "ok");
}

static void brief_views(struct action *a, const struct model *m, const struct group *g)
{
	size_t listed = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);
		char addr[ENDPOINT_TEXT_BYTES];
		if (n == NULL || ++listed > SENTINELS_LISTED)
			continue;
		if (!node_is_connected(n)) {
			sheet_detail_add(&a->sheet, HEALTH_WARNING, "Sentinel", "%s  does not answer",
				       endpoint_format(&n->addr, addr));
			continue;
		}
		brief_view(a, n, v);
	}
	if (listed > SENTINELS_LISTED)
		sheet_line_add(&a->sheet, HEALTH_OK, "", "and %zu more Sentinels",
			       listed - SENTINELS_LISTED);
	const struct ckquorum_facts *ckquorum = group_ckquorum_answering(m, g);
	if (ckquorum != NULL)
		sheet_detail_add(&a->sheet, ckquorum->ok ? HEALTH_OK : HEALTH_WARNING, "ckquorum", "%s",
			       ckquorum->message);
}

static void brief_cluster(struct action *a, const struct model *m)
{
	const struct node *observer = model_node(m, a->candidate_id);
	int64_t size = observer != NULL ? observer->cluster_info.size : FACT_UNKNOWN;
	char masters[UNITS_BYTES], majority[UNITS_BYTES], epoch[UNITS_BYTES];
	if (observer == NULL || observer->cluster_info_at_ms == 0)
		return;
	bool ok = observer->cluster_info.state_ok;
	sheet_detail_add(&a->sheet, ok ? HEALTH_OK : HEALTH_CRITICAL, "cluster",
		       "%s%s voting masters, %s votes needed, epoch %s", ok ? "" : "state fail, ",
		       failover_exact(size, masters),
		       failover_exact(size != FACT_UNKNOWN ? (int64_t)majority_of((size_t)size) : size, majority),
		       failover_exact(observer->cluster_info.current_epoch, epoch));
}

static void brief_open_slots(struct action *a, const struct model *m, const struct group *g)
{
	char text[SENTENCE_BYTES];
	if (open_slots_failover_warning(model_node(m, g->master_id), text, sizeof(text)))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "open slots", "%s", text);
	if (migrations_failover_warning(m, model_node(m, g->master_id), text, sizeof(text)))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "migration", "%s", text);
}

static void brief_master(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	struct verdict verdict;
	char addr[ENDPOINT_TEXT_BYTES], clients[UNITS_BYTES];
	if (master == NULL) {
		sheet_detail_add(&a->sheet, HEALTH_CRITICAL, "master", "unknown");
		return;
	}
	health_node(m, master, now_ms, &verdict);
	bool writes_fail = group_writes_state(m, g, now_ms).service.state == AVAILABILITY_REFUSED;
	if (!node_answers(master) || !failover_node_serves(m, master) || writes_fail) {
		sheet_detail_add(&a->sheet, verdict.health, "master", "%s  %s", endpoint_format(&master->addr, addr),
				 verdict.text);
		return;
	}
	if (verdict.health == HEALTH_CRITICAL) {
		sheet_line_add(&a->sheet, verdict.health, "master", "%s  %.*s", endpoint_format(&master->addr, addr),
			       (int)strcspn(verdict.text, ";"), verdict.text);
		return;
	}
	sheet_line_add(&a->sheet, verdict.health, "master", "%s  %s, clients connected: %s",
		       endpoint_format(&master->addr, addr),
		       verdict.text[0] != '\0' ? verdict.text : "up",
		       units_count(master->info_at_ms != 0 ? master->info.connected_clients : FACT_UNKNOWN,
				   clients));
}

static void brief_last(struct action *a, const struct group *g, int64_t now_ms)
{
	const struct failover *f = &g->failover;
	char text[UNITS_BYTES];
	if (f->ended_ms == 0)
		return;
	if (f->phase == PHASE_ABORTED)
		sheet_line_add(&a->sheet, HEALTH_OK, "last failover", "aborted %s ago: %s",
			       units_age(now_ms - f->ended_ms, text), abort_cause_text(abort_cause_find(f->abort_reason)));
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "last failover", "ended %s ago",
			       units_age(now_ms - f->ended_ms, text));
}

/* Why it is not that one; a master that is silent is told of by the others. */
static void brief_no_safe_form(struct action *a, const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	char why[SENTENCE_BYTES];
	if (!a->failover.lacks_permission && sentinel_switchover_possible(a, m, g, why, sizeof(why)))
		return;
	if (a->failover.instead[0] == '\0' || switchover_is_standalone(a) || !failover_node_serves(m, master))
		return;
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "graceful mode", "%s", a->failover.instead);
	if (a->failover.lacks_permission)
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "", "it needs %s on each data node, and to choose "
				"the replica %s",
			       SWITCHOVER_PERMISSIONS, SWITCHOVER_CHOICE_PERMISSIONS);
}

/* From 7.0 on, a replica that cannot save panics at its master's first write (server.c:processCommand). */
static void brief_sick_master(struct action *a, const struct model *m, const struct group *g)
{
	const struct node *old = model_node(m, a->master_id);
	struct availability writes;
	availability_of_writes_undated(m, g, &writes);
	if (old == NULL)
		return;
	if (writes.why == DENIED_DISK && node_version_from(old, 7, 0))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master",
			       "EXITS as a replica while it cannot save, unless it has replica-ignore-disk-write-errors yes");
	if (master_runs_script(old) && node_script(old)->kind != SCRIPT_OTHER && !node_script(old)->is_unkillable)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "script", "if it has not written, :stop-script ends it without loss");
	bool is_locked_out = writes.why == DENIED_FULL && !node_answers(old);
	bool may_answer_later = master_runs_script(old) || node_hangs(old) || is_locked_out;
	/* Its connected clients would write there until the Sentinels demote it, 8 to 20 s later. */
	a->failover.effect.demotes_later = a->on.is_attended && a->failover.mode == &mode_sentinel_immediate && !group_manager(m, g) &&
				  may_answer_later && (a->blocked[0] == '\0' || a->is_only_refused);
	if (a->failover.effect.demotes_later)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master", "keep redoubt running: it demotes that server if it answers");
}

void failover_brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct deployment *d = g != NULL ? model_deployment(m, g->deployment_id) : NULL;
	/* Blocked already: nothing of another deployment is said here. */
	if (d == NULL || d->id != a->on.deployment_id || failover_is_elsewhere(m, g, (char[SENTENCE_BYTES]){ 0 }))
		return;
	const struct node *old = model_node(m, a->master_id);
	a->failover.effect = (struct failover_effect){ .candidate_id = a->failover.effect.candidate_id,
					    .master_is_reported = !failover_node_is_up(old) && failover_node_serves(m, old) };
	struct data_loss loss;
	bool rescue = failover_is_rescue(m, g, &loss);
	if (rescue)
		failover_brief_rescue(a, m, g, &loss);
	else
		brief_ready(a, m, g, d->kind, now_ms);
	if (d->kind == KIND_SENTINEL)
		brief_no_safe_form(a, m, g);
	brief_sick_master(a, m, g);
	a->failover.effect.demotes_later |= failover_mode_has(a->failover.mode, MODE_DEMOTES_LATER) && !group_manager(m, g);
	endpoint_warn_of_delay(&a->sheet, m, g);
	if (a->on.is_attended && a->blocked[0] == '\0')
		manager_risk_add(&a->sheet, m, g);
	failover_brief_load(a, m, g, now_ms);
	failover_brief_permission(a, m, now_ms);
	failover_brief_successor(a, m, g);
	if (d->kind == KIND_CLUSTER)
		failover_brief_cluster(a, m, g, now_ms);
	failover_brief_whom(a, m, g, d->kind, now_ms);
	rejoin_login_warn(&a->sheet, m, g, model_node(m, a->failover.effect.candidate_id));
	if (!rescue)
		brief_master(a, m, g, now_ms);
	if (d->kind == KIND_CLUSTER)
		brief_cluster(a, m);
	if (d->kind == KIND_CLUSTER)
		brief_open_slots(a, m, g);
	if (d->kind == KIND_SENTINEL)
		brief_views(a, m, g);
	brief_last(a, g, now_ms);
}
