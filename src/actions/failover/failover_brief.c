/* What the sheet says before anything is sent, the most important first. */

#include "actions/failover/failover.h"
#include "actions/failover/rejoin_login.h"
#include "actions/endpoint/dialog.h"
#include "actions/switchover/sentinel_switchover.h"
#include "base/units.h"
#include "model/cluster/migrations.h"
#include "analysis/failover/readiness.h"
#include "analysis/cluster/open_slots.h"
#include "model/majority.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/health/availability.h"
#include "model/clients/clients.h"
#include "analysis/state/group_state.h"
#include "model/failover/manager.h"
#include "actions/action/manager_warning.h"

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
