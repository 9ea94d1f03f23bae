/* Builds the summary of the failover dialog: old and new master, data loss, client impact, checks
 * and advice; after the confirmation the checklist, and then the result. */
#include "actions/consent/action_consent.h"
#include "actions/endpoint/dialog.h"
#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/successor.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/health/peer_report.h"
#include "analysis/plan/plan_text.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/partial_view.h"
#include "analysis/replication/lag.h"
#include "analysis/replication/self_replication.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/state/group_state.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"
#include "base/units.h"
#include "model/endpoint/client_endpoint.h"
#include "model/failover/manager.h"
#include "model/majority.h"
#include "model/replication/full_resync.h"

struct failover_situation {
	const struct action *a;
	const struct model *m;
	const struct deployment *d;
	const struct group *g;
	int64_t now_ms;
	const struct node *master;    /* the master when the dialog opened; may be NULL */
	const struct node *candidate; /* may be NULL */
	struct failover_state automatic;
	bool master_serves, master_loads, master_is_stalled;
	bool is_graceful;
	bool is_rescue;    /* the master restarted empty, and a replica still has the data */
	bool is_replaced;  /* another node has become master since the dialog opened */
	bool is_blocked;   /* the failover is refused, for a reason other than read-only mode */
	bool is_overtaken; /* another failover is running */
	bool is_elsewhere;
	bool candidate_is_empty;
	bool candidate_lags;
};

/* --- advice: whether to wait or to fail over -------------------------------------------------- */

#define ADVISE(s, health, ...) summary_set(s, SUMMARY_ADVICE, HEALTH_##health, __VA_ARGS__)

static bool is_automatic(const struct failover_state *f)
{
	return f->outlook != FAILOVER_MANUAL && f->outlook != FAILOVER_MANAGED && !f->blocker;
}

static const char *blocker_text(const struct failover_state *f)
{
	const struct readiness *r = &f->readiness;

	if (f->outlook == FAILOVER_MANUAL)
		return "this is standalone replication";
	if (f->blocker)
		return f->blocker->text;
	return r->lead < r->reason_count ? r->reasons[r->lead].text : "none has started";
}

static bool peers_reach_master(const struct failover_situation *t)
{
	/* A cluster node answers its peers while a script blocks its clients. */
	return t->master && !node_script(t->master) && peer_report_is_up(t->m, t->master) &&
	       group_writes_state(t->m, t->g, t->now_ms).service.why != DENIED_DOWN;
}

/* Rounds up to whole seconds. */
static const char *time_until(const struct failover_situation *t, int64_t at_ms,
			      char out[UNITS_BYTES])
{
	return units_age(at_ms > t->now_ms ? at_ms - t->now_ms + 999 : 1000, out);
}

/* Says how long to wait for the servers' own failover. */
static void advise_wait(const struct failover_situation *t, struct sheet_summary *s)
{
	const struct failover_state *f = &t->automatic;
	char time[UNITS_BYTES], limit[UNITS_BYTES + 16] = "";

	if (expectation_holds(f->expected, t->now_ms))
		text_format(limit, sizeof(limit), " within %s",
			    time_until(t, f->expected.deadline_ms, time));
	if (f->is_overdue)
		ADVISE(
		    s, WARNING,
		    "CHECK FIRST: the automatic failover is overdue. Act if clients cannot write");
	else if (f->readiness.running)
		ADVISE(s, WARNING, "WAIT: a failover is in progress%s%s",
		       limit[0] ? ", and should end" : "", limit);
	else if (f->outlook != FAILOVER_READY)
		ADVISE(s, WARNING,
		       "CHECK FIRST: automatic failover is uncertain (%s). Act if none starts%s",
		       blocker_text(f), limit);
	else if (f->due_ms > t->now_ms)
		ADVISE(s, WARNING, "WAIT: automatic failover starts in about %s%s",
		       time_until(t, f->due_ms, time),
		       peers_reach_master(t) ? " if the master stays down" : "");
	else
		ADVISE(s, WARNING, "WAIT: automatic failover is expected%s", limit);
}

static void advise_in_outage(const struct failover_situation *t, const struct headline *h,
			     struct sheet_summary *s)
{
	const struct failover_state *r = &t->automatic;
	bool is_unconfirmed = !h->promotes && peers_reach_master(t);
	bool can_take_over = t->a->failover.mode && t->a->failover.mode->id == FAILOVER_TAKEOVER &&
			     !t->is_blocked && t->candidate && !t->candidate_is_empty;

	if (h->about.kind == PROBLEM_SCRIPT_RUNS)
		ADVISE(s, WARNING,
		       "CHECK FIRST: a script blocks the master. Try :stop-script, which loses "
		       "nothing");
	else if (!h->promotes && is_automatic(r))
		advise_wait(t, s);
	else if (h->promotes && t->master && node_script(t->master))
		ADVISE(s, CRITICAL, "ACT NOW: a script that cannot be killed blocks the master");
	else if (is_unconfirmed)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the master does not respond to redoubt, but no server reports "
		       "it as down");
	else if (can_take_over && !h->promotes && h->todo[0] && group_blocked_lookup(t->m, t->g))
		ADVISE(s, CRITICAL, "ACT NOW: %s; or go ahead with TAKEOVER, and do that next",
		       h->todo);
	else if (h->waits && h->todo[0] && !h->promotes && !t->is_blocked)
		ADVISE(s, WARNING, "CHECK FIRST: no automatic failover yet; %s, or go ahead",
		       h->todo);
	else if (t->is_blocked || !t->candidate || !h->promotes ||
		 (t->candidate_is_empty &&
		  copy_best(t->m, t->candidate).survives.kind != DATA_EMPTY &&
		  t->candidate->id != h->about.node_id))
		ADVISE(s, CRITICAL, "FIX FIRST: no automatic failover (%s)%s%s", blocker_text(r),
		       h->todo[0] ? "; " : "", h->todo);
	else
		ADVISE(s, CRITICAL, "ACT NOW: no automatic failover; %s%s", blocker_text(r),
		       t->d->kind == KIND_SENTINEL ? ". A manual one needs no quorum" : "");
}

static bool has_warning(const struct sheet *sheet)
{
	for (size_t i = 0; i < sheet->line_count; i++)
		if (sheet->lines[i].kind == SHEET_FACT && sheet->lines[i].health >= HEALTH_WARNING)
			return true;
	return false;
}

/* True if the master refuses clients because it has run out of connections, memory or disk. */
static bool is_master_exhausted(const struct failover_situation *t)
{
	struct writes_state writes = group_writes_state(t->m, t->g, t->now_ms);
	enum denial why = writes.service.why;

	if (writes.impact == IMPACT_NO_CONNECTIONS)
		return why == DENIED_FULL && writes.service.state == AVAILABILITY_REFUSED;
	return writes.impact == IMPACT_FAIL && (why == DENIED_MEMORY || why == DENIED_DISK);
}

static void advise_with_master(const struct failover_situation *t, const struct headline *h,
			       struct sheet_summary *s)
{
	const struct action *a = t->a;
	bool has_graceful = !t->is_graceful && failover_graceful_works(a, t->m, t->now_ms);

	if (t->is_blocked && t->master_is_stalled && t->master->info_at_ms == 0)
		ADVISE(s, WARNING, "WAIT: the dialog continues with the master's next reply");
	else if (t->is_blocked || !t->candidate)
		ADVISE(s, WARNING, "FIX FIRST: see the reason below; the master is unchanged");
	else if (group_needs_other_master(t->m, t->g))
		ADVISE(s, CRITICAL,
		       "ACT NOW: the master refuses writes, and a replica has better data");
	else if (t->is_rescue)
		ADVISE(s, CRITICAL,
		       "ACT NOW: the master restarted empty; a replica still has the data");
	else if (t->is_graceful && a->failover.stall_allowance_ms > 0 && !t->candidate_lags)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the master stalls; the switchover waits for its replies");
	else if (a->failover.mode->id == FAILOVER_IMMEDIATE && !has_graceful &&
		 failover_offers(a, FAILOVER_FORCE))
		ADVISE(
		    s, WARNING, "NOT ADVISED: FORCE demotes the master first, and loses less (%s)",
		    a->failover.offered[failover_next_tab(a)]->id == FAILOVER_FORCE ? "Tab"
										    : "repeat Tab");
	else if (h->promotes && h->health == HEALTH_CRITICAL)
		ADVISE(s, CRITICAL, "ACT NOW: %s", h->text);
	else if (node_says_replica(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: %s", h->text);
	else if (!t->is_graceful)
		ADVISE(s, WARNING, "NOT ADVISED: the master is %s, and this mode can lose writes%s",
		       node_is_hidden(t->master) ? "reported up" : "up",
		       has_graceful ? ". Press Tab for graceful mode" : "");
	else if (t->candidate_lags)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the candidate lags, so the switchover may time out%s",
		       s->can_choose ? ". Or choose another replica" : "");
	else if (!node_answers(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: only its peers report that the master is up");
	else if (is_master_exhausted(t) && successor_ends_refusal(t->m, t->g, t->candidate))
		ADVISE(s, CRITICAL, "ACT NOW: %s", h->text);
	else if (is_master_exhausted(t))
		ADVISE(s, WARNING, "NOT ADVISED: the new master would soon refuse writes too%s%s",
		       h->todo[0] ? "; instead, " : "", h->todo);
	else if (h->health == HEALTH_CRITICAL)
		ADVISE(s, WARNING, "CHECK FIRST: %s", h->text);
	else if (root_cause_in_network(t->m, t->d))
		ADVISE(s, WARNING, "CHECK FIRST: servers that are cut off from the new master %s",
		       t->d->cluster ? "may refuse their clients" : "cannot follow it");
	else if (has_warning(&a->sheet))
		ADVISE(s, WARNING, "CHECK FIRST: the master is up; read the warnings below");
	else
		ADVISE(s, OK, "READY: the master is up; switch over when it suits you");
}

/* False if there is more to say: the servers fail over by themselves, or this mode is a mistake. */
static bool defers_to_manager(const struct failover_situation *t)
{
	if (!group_manager(t->m, t->g))
		return false;
	if (!t->master_serves)
		return !is_automatic(&t->automatic);
	return !t->is_blocked && t->candidate &&
	       (t->is_graceful || t->is_rescue || node_says_replica(t->master));
}

static void advise_under_manager(const struct failover_situation *t, struct sheet_summary *s)
{
	const char *manager = group_manager(t->m, t->g);

	if (t->is_rescue)
		ADVISE(s, CRITICAL,
		       "CHECK FIRST: %s manages failovers, but the master restarted empty, and a "
		       "replica still has the data",
		       manager);
	else if (t->master_serves && !node_says_replica(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: %s manages failovers here", manager);
	else
		ADVISE(s, WARNING, "CHECK FIRST: %s may be about to promote another server",
		       manager);
}

/* Writes the row that says whether to wait or to act. */
static void failover_advise(const struct failover_situation *t, struct sheet_summary *s)
{
	struct verdict verdict;
	struct headline h;

	health_group(t->m, t->g, t->now_ms, &verdict);
	headline_of_alert(t->m, t->d, &verdict, t->now_ms, &h);
	if (t->is_replaced && !t->automatic.readiness.running)
		ADVISE(s, WARNING, "CLOSE THIS DIALOG: the master has already changed");
	else if (t->is_elsewhere && (t->master_serves || t->automatic.outlook != FAILOVER_READY))
		ADVISE(s, WARNING, "NOT HERE: redoubt cannot start this failover; see below");
	else if (view_is_partial(t->m, t->d, t->g))
		ADVISE(s, WARNING, PARTIAL_VIEW_WARNING);
	else if (t->is_overtaken && (h.topic == HEADLINE_CHANGE || t->is_replaced ||
				     t->master_serves || !t->automatic.blocker))
		advise_wait(t, s);
	else if (defers_to_manager(t))
		advise_under_manager(t, s);
	else if (t->master_loads && h.promotes && !t->is_blocked && !t->candidate_is_empty)
		ADVISE(s, CRITICAL, "ACT NOW: the master is loading, and a replica has the data");
	else if (t->master_loads)
		ADVISE(s, WARNING, "CHECK FIRST: the master is loading; %s",
		       h.todo[0] ? h.todo : "a replica that has the data can replace it");
	else if (master_runs_script(t->master) && !t->is_blocked && t->d->kind != KIND_SENTINEL)
		ADVISE(s, CRITICAL,
		       "%s: a script blocks the master, and no automatic failover starts",
		       h.promotes ? "ACT NOW" : "CHECK FIRST");
	else if (t->master_serves)
		advise_with_master(t, &h, s);
	else
		advise_in_outage(t, &h, s);
}

/* --- the result ------------------------------------------------------------------------------- */

/* Who is master, what was lost, and what is left to do. The rows follow the servers while the
 * dialog is open. Scripts and logs get action.outcome instead. */

#define ADDR(n) endpoint_format(&(n)->addr, (char[ENDPOINT_TEXT_BYTES]){0})

/* Further replicas without a link are only counted. */
#define REPLICA_ROWS_MAX 2

struct result {
	const struct action *a;
	const struct model *m;
	const struct group *g;
	const struct node *master;
	int64_t now_ms;
	struct sheet_summary *s;
};

static void add_new_master(const struct result *r)
{
	const struct node *chosen = model_node(r->m, r->a->candidate_id);
	size_t asked, naming = failover_sentinels_naming(r->m, r->g, r->master, &asked);
	size_t known = group_sentinels_known(r->m, r->g);
	bool is_other = chosen && chosen != r->master;
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text), "%s", ADDR(r->master));
	if (is_other)
		text_append(text, sizeof(text), ", not %s as chosen", ADDR(chosen));
	if (naming < known)
		text_append(text, sizeof(text), "; %zu of %zu Sentinels agree", naming, known);
	else if (known > 0)
		text_append(text, sizeof(text), "; all Sentinels agree");
	summary_add_result(r->s, is_other || naming < known ? HEALTH_WARNING : HEALTH_OK, "master",
			   "%s", text);
}

static void add_second_master(const struct result *r)
{
	struct second_master second = group_second_master(r->m, r->g);

	if (second.kind > SECOND_REFUSES)
		summary_add_result(r->s, HEALTH_CRITICAL, "second master",
				   "%s still accepts writes, which WILL BE LOST",
				   ADDR(second.node));
}

/* --- the result: what was lost ---------------------------------------------------------------- */

static enum health describe_proof(const struct result *r, char out[SENTENCE_BYTES])
{
	const struct loss_proof *proof = &r->a->checked.loss;
	const struct node *old = failover_old_master(r->a, r->m, r->g->deployment_id);
	char bytes[UNITS_BYTES];

	if (proof->kind == PROOF_NO_LOSS) {
		text_format(out, SENTENCE_BYTES, "%s",
			    action_overwrites(r->a) ? "no write to the old master" : "none");
		return HEALTH_OK;
	}
	text_format(out, SENTENCE_BYTES, "unknown");
	if (proof->kind == PROOF_AT_MOST)
		text_append(out, SENTENCE_BYTES, ", at most %s", units_bytes(proof->bytes, bytes));
	else if (proof->kind == PROOF_WRITABLE)
		text_append(out, SENTENCE_BYTES, ": the old master has replica-read-only no");
	else if (!failover_node_is_up(old))
		text_append(out, SENTENCE_BYTES, ": the old master does not answer");
	return HEALTH_WARNING;
}

/* Without a write pause there is no proof, and the comparison of the copies decides. */
static enum health describe_verdict(const struct result *r, char out[SENTENCE_BYTES])
{
	const struct node *old = failover_old_master(r->a, r->m, r->g->deployment_id);
	bool is_unseen = r->a->failover.effect.master_is_reported || r->master->info_at_ms == 0;
	enum loss_verdict verdict = action_loss_verdict(r->a, r->m, r->g, out);

	if (verdict == VERDICT_LOST)
		return HEALTH_CRITICAL;
	if (is_unseen && failover_node_serves(r->m, old)) {
		text_format(out, SENTENCE_BYTES,
			    "any writes to the old master since the promotion are LOST");
		return HEALTH_WARNING;
	}
	return verdict == VERDICT_NO_LOSS ? HEALTH_OK : HEALTH_WARNING;
}

static void add_loss(const struct result *r)
{
	int64_t waited_ms = failover_waited_ms(r->a);
	char text[SENTENCE_BYTES], time[UNITS_BYTES];
	enum health health =
	    r->a->checked.has_loss ? describe_proof(r, text) : describe_verdict(r, text);

	if (waited_ms > 0)
		text_append(text, sizeof(text), "; writes waited %s",
			    units_duration(waited_ms, time));
	summary_add_result(r->s, health, "data loss", "%s", text);
}

static void add_overwritten_copy(const struct result *r)
{
	const struct action_loss *loss = &r->a->loss;

	if (!action_overwrites(r->a) || loss->is_saved)
		return;
	if (loss->level == OVERWRITE_BETTER)
		summary_add_result(r->s, HEALTH_CRITICAL, "", "LOST at the resync: %s", loss->text);
	else
		summary_add_result(r->s, HEALTH_WARNING, "", "may be lost at the resync: %s",
				   loss->text);
}

/* --- the result: what is left to do ----------------------------------------------------------- */

/* A chain of replicas counts too, unless it exists because the action has skipped n. */
static bool replicates(const struct result *r, const struct node *n)
{
	struct server_state state = server_state_of(r->m, n);
	bool is_chained = server_is_linked(model_node(r->m, n->upstream_id)) &&
			  !consent_is_refusal(action_skipped(r->a, r->m, n->id));

	return state.role == ROLE_REPLICA && state.phase == SERVER_SERVING &&
	       (n->upstream_id == r->master->id || is_chained);
}

static void add_unlinked(const struct result *r, const struct node *n)
{
	struct replication_fault fault;
	char progress[PHASE_TEXT_BYTES];

	if (node_is_busy(r->m, n)) {
		node_phase_text(r->m, n, progress);
		summary_add_result(r->s, HEALTH_WARNING, "replicas", "%s is syncing%s%s", ADDR(n),
				   progress[0] ? ": " : "", progress);
	} else if (!node_is_running(r->m, n)) {
		summary_add_result(r->s, HEALTH_WARNING, "replicas", "%s does not answer", ADDR(n));
	} else if (n->upstream_id == r->master->id &&
		   replication_fault_of(r->m, n, r->now_ms, &fault)) {
		summary_add_result(r->s, HEALTH_CRITICAL, "replicas", "%s: %s", ADDR(n),
				   fault.text);
	} else {
		summary_add_result(r->s, HEALTH_WARNING, "replicas",
				   "%s does not replicate from the new master yet", ADDR(n));
	}
}

static void add_replicas(const struct result *r)
{
	size_t linked = 0, chained = 0, unlinked = 0;

	FOR_EACH_MEMBER(n, r->m, r->g) {
		if (n == r->master)
			continue;
		if (replicates(r, n) && n->upstream_id == r->master->id)
			linked++;
		else if (replicates(r, n))
			chained++;
		else if (consent_is_refusal(action_skipped(r->a, r->m, n->id)))
			continue;
		else if (++unlinked <= REPLICA_ROWS_MAX)
			add_unlinked(r, n);
	}
	if (unlinked > REPLICA_ROWS_MAX)
		summary_add_result(r->s, HEALTH_WARNING, "replicas", "%zu more without a link",
				   unlinked - REPLICA_ROWS_MAX);
	else if (unlinked == 0 && chained > 0)
		summary_add_result(r->s, HEALTH_OK, "replicas",
				   "%zu linked to the new master, %zu to another replica", linked,
				   chained);
	else if (unlinked == 0 && linked > 0)
		summary_add_result(r->s, HEALTH_OK, "replicas", "%zu linked to the new master",
				   linked);
}

static void add_skipped(const struct result *r)
{
	const struct consent *c = r->a->consent;
	char obstacle[CONSENT_TEXT_BYTES];

	for (size_t i = 0; i < c->count; i++) {
		struct consent_answer answer = {c->servers[i].skipped, i};
		const struct node *n = model_node(r->m, c->servers[i].node_id);

		if (consent_is_refusal(answer) && !(n && replicates(r, n)))
			summary_add_result(r->s, HEALTH_WARNING, "skipped", "%s",
					   consent_text(c, answer, obstacle));
	}
}

/* Adds the recovery plan's next step for this group, or for the whole deployment. */
static void add_next_step(const struct result *r)
{
	const struct deployment *d = model_deployment(r->m, r->g->deployment_id);
	const struct recovery_plan *plan = recovery_plan_of(r->m, d, r->now_ms);
	const struct short_names names = {r->m, d->id};
	const struct format_ctx format = {.m = r->m, .now_ms = r->now_ms, .names = &names};
	struct plan_text text;

	for (size_t i = 0; i < plan->step_count; i++) {
		const struct plan_step *step = &plan->steps[i];

		bool is_elsewhere = step->about.group_id != 0 && step->about.group_id != r->g->id;

		if (!step->is_ready || is_elsewhere || step->about.is_access ||
		    step->form == STEP_REDIRECT || step->form == STEP_SAVE_ROLE)
			continue;
		plan_outline(&format, step, &text);
		summary_add_todo(r->s, text.text);
		return;
	}
}

static void add_todos(const struct result *r)
{
	bool is_standalone = model_deployment(r->m, r->g->deployment_id)->kind == KIND_REPLICATION;
	char outage[SENTENCE_BYTES];

	if (is_standalone && failover_is_another(r->m, r->a, r->master))
		summary_add_todo(r->s,
				 "point DNS, proxy, virtual IP or applications at the new master");
	/* While writes fail, the row of the impact has the step that ends the outage. */
	if (!action_leaves_outage(r->a, r->m, r->now_ms, outage))
		add_next_step(r);
	if (r->a->checked.files[0])
		summary_add_result(r->s, HEALTH_WARNING, "config files", "%s", r->a->checked.files);
}

/* --- the result: the whole result ------------------------------------------------------------- */

static bool shows_fault(const struct sheet_summary *s)
{
	for (size_t i = 0; i < s->result_count; i++)
		if (s->results[i].health >= HEALTH_WARNING)
			return true;
	return false;
}

static void describe_promotion(const struct result *r)
{
	struct sheet_summary *s = r->s;

	add_new_master(r);
	add_second_master(r);
	add_loss(r);
	add_overwritten_copy(r);
	add_replicas(r);
	add_skipped(r);
	add_todos(r);
	if (r->a->stage == ACTION_VERIFIED) {
		text_format(s->verdict, sizeof(s->verdict), "Done: %s is master", ADDR(r->master));
		s->verdict_health = HEALTH_OK;
		return;
	}
	if (!shows_fault(s))
		summary_add_result(s, HEALTH_WARNING, "last check", "%s", r->a->outcome);
	text_format(s->verdict, sizeof(s->verdict), "Promoted: %s is master, but read the warnings",
		    ADDR(r->master));
	s->verdict_health = HEALTH_WARNING;
}

static void describe_failure(const struct result *r)
{
	bool runs = node_is_running(r->m, r->master);

	summary_add_result(r->s, runs ? HEALTH_OK : HEALTH_CRITICAL, "master", "still %s%s",
			   ADDR(r->master), runs ? "" : ", which does not answer");
	add_second_master(r);
	if (r->a->checked.has_loss)
		add_loss(r);
	summary_add_result(r->s, HEALTH_WARNING, "cause", "%s", r->a->sheet.outcome);
	add_next_step(r);
	text_format(r->s->verdict, sizeof(r->s->verdict), "Failed: the master has not changed");
	r->s->verdict_health = HEALTH_CRITICAL;
}

/* Adds the rows of a failover that has ended. */
static void failover_describe_result(const struct action *a, const struct model *m, int64_t now_ms,
				     struct sheet_summary *s)
{
	const struct node *promoted = model_node(m, a->new_master_id);
	const struct group *g = model_group(m, promoted ? promoted->group_id : a->on.group_id);
	const struct result r = {a, m, g, g ? model_node(m, g->master_id) : NULL, now_ms, s};

	/* If the roles are unclear, or have changed again, only the whole outcome tells what happened. */
	if (!action_is_over(a) || !r.master || server_is_replica(r.master) || a->sheet.is_cancelled)
		return;
	if (promoted == r.master && node_is_running(m, promoted))
		describe_promotion(&r);
	else if (!promoted && a->sheet.state == SHEET_FAILED &&
		 !failover_is_another(m, a, r.master))
		describe_failure(&r);
}

/* --- the decision and the checklist ----------------------------------------------------------- */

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
