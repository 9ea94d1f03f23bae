/*
 * Shows the result of a failover as rows: who is master, what was lost, and what is left to do. The
 * rows follow the servers while the dialog is open. Scripts and logs get action.outcome instead.
 */
#include "actions/failover/failover_summary_private.h"

#include "actions/consent/action_consent.h"
#include "analysis/health/liveness.h"
#include "analysis/plan/plan_text.h"
#include "analysis/state/group_state.h"
#include "base/text.h"
#include "base/units.h"
#include "model/replication/full_resync.h"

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

/* --- who is master ---------------------------------------------------------------------------- */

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

/* --- what was lost ---------------------------------------------------------------------------- */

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

/* --- what is left to do ----------------------------------------------------------------------- */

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

/* --- the whole result ------------------------------------------------------------------------- */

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

void failover_describe_result(const struct action *a, const struct model *m, int64_t now_ms,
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
