/* The dialog of a direct switchover: cost, progress and result. */
#include "actions/failover/failover.h"
#include "actions/switchover/direct_switchover_private.h"
#include "analysis/state/server_state.h"
#include "base/text.h"

#define PAUSE_BASE_MS     80
#define PAUSE_ROUND_TRIPS 5

/* --- before the confirmation ------------------------------------------------------------------ */

static void describe_takeover(struct action *a, const struct node *old)
{
	const char *risk = "stop it, or block its clients, if it may still run";

	if (master_runs_script(old))
		risk = "it accepts writes again if its script ends";
	else if (node_presence(old) == PRESENCE_REFUSED)
		risk = "it accepts writes again if it starts as a master";
	else if (node_rejects_us(old))
		risk = "it runs, and connected clients can write: stop it first";
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "old master", "cannot be demoted now; %s. %s",
		       risk,
		       a->failover.effect.demotes_later
			   ? "Keep redoubt running: it demotes that server when it answers"
			   : "redoubt leaves its demotion to the failover manager");
}

void direct_switchover_describe(struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);

	if (a->blocked[0] && !a->is_only_refused)
		return;
	if (a->failover.mode == &mode_direct)
		a->failover.effect.pause_ms =
		    steps_predict_pause_ms(m, g, PAUSE_BASE_MS, PAUSE_ROUND_TRIPS);
	if (a->failover.mode == &mode_direct_takeover)
		describe_takeover(a, model_node(m, a->master_id));
	else
		sheet_line_add(&a->sheet, HEALTH_WARNING, "no guard",
			       "if redoubt dies midway, writes fail until you follow the recovery "
			       "plan. Blocked clients get UNBLOCKED");
	if (g->view_count > 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "Sentinels",
			       "switch to epoch %lld as with :repoint, without an election",
			       (long long)a->epoch);
	action_describe_commands(a, m);
}

/* --- progress and result ---------------------------------------------------------------------- */

static const char *step_text(const struct action *a, enum direct_step step)
{
	bool has_sentinels = a->switchover->direct->sentinels_needed > 0;

	switch (step) {
	case DIRECT_PROBE:
		return has_sentinels ? "Reach most Sentinels" : NULL;
	case DIRECT_SYNC:
		return a->failover.mode == &mode_direct ? "Pause writes and sync the replica"
							: NULL;
	case DIRECT_DEMOTE:
		return a->failover.mode != &mode_direct_takeover ? "Demote the old master" : NULL;
	case DIRECT_PROMOTE:
		return "Promote the replica";
	case DIRECT_RELEASE:
		return "Reconfigure the other servers";
	default:
		return NULL;
	}
}

void direct_switchover_checklist(const struct action *a, struct sheet_summary *out)
{
	for (enum direct_step step = DIRECT_PROBE; step <= DIRECT_RELEASE; step++)
		if (step_text(a, step))
			summary_add_step(out, step_text(a, step),
					 a->switchover->steps->done_ms[step] != 0);
}

static size_t count_informed_sentinels(const struct model *m, const struct group *g,
				       const struct node *master)
{
	size_t count = 0;

	for (size_t i = 0; i < g->view_count; i++)
		count += group_named(m, g, &g->views[i]) == master;
	return count;
}

/* True if a Sentinel has accepted the hello, but still reports the old master. */
static bool awaits_sentinel_poll(const struct direct_switchover *d, const struct model *m,
				 const struct group *g)
{
	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++) {
		const struct sentinel_view *v = group_view_of(m, g, c->command.node_id);

		if (c->step == DIRECT_ANNOUNCE && c->state == DIRECT_OK && v &&
		    group_view_answers(m, v) &&
		    group_named(m, g, v) != model_node(m, d->run.new_id))
			return true;
	}
	return false;
}

/* Returns what the polls have not confirmed yet, or NULL. */
static const char *find_unconfirmed(const struct action *a, const struct model *m)
{
	const struct direct_switchover *d = a->switchover->direct;
	const struct node *n = model_node(m, a->new_master_id);
	const struct group *g = n ? model_group(m, n->group_id) : NULL;

	if (!g || !server_acts_as_master(n))
		return "it does not answer as master";
	/* ROLE can report the promotion first, but the proof needs the replication ids of INFO. */
	if (n->info_at_ms <= a->failover.promoted_ms)
		return "it has not answered INFO";
	if (count_informed_sentinels(m, g, n) < d->sentinels_needed ||
	    awaits_sentinel_poll(d, m, g))
		return "not all Sentinels have confirmed it";
	if (!node_is_master_of(m, n, g))
		return "the other servers do not follow it";
	if (direct_step_is_pending(d, m, DIRECT_RELEASE) ||
	    (d->run.maybe_demoted && d->run.released_ms == 0))
		return "the old master has not rejoined";
	return direct_step_is_pending(d, m, DIRECT_ANNOUNCE) ? "a server has not answered" : NULL;
}

static void finish(struct action *a, const struct model *m, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;
	const struct node *n = model_node(m, a->new_master_id);
	char text[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	a->failover.agreed_ms = d->run.done_ms[DIRECT_RELEASE] = now_ms;
	/* The copies are compared only after the old master's next polls. */
	if (a->failover.loses_writes &&
	    node_presence(model_node(m, d->run.old_id)) != PRESENCE_REFUSED)
		text_format(text, sizeof(text),
			    "any writes that only the old master has are lost unless given back");
	else if (a->failover.loses_writes)
		action_loss_verdict(a, m, model_group(m, n->group_id), text);
	else
		steps_format_loss(a, m, text, sizeof(text));
	a->checked.has_loss = !a->failover.loses_writes;
	a->checked.loss.kind =
	    a->switchover->claim == CLAIM_NO_LOSS ? PROOF_NO_LOSS : PROOF_UNKNOWN;
	if (direct_release_is_refused(d, "REPLICAOF"))
		text_append(text, sizeof(text), "; the old master refused redoubt's REPLICAOF");
	if (direct_release_is_refused(d, "CLIENT"))
		text_append(text, sizeof(text),
			    "; the old master refused to release its clients: they may wait, or "
			    "get READONLY");
	if (d->sentinels_needed == 0)
		text_append(text, sizeof(text),
			    ". Point DNS, proxy, virtual IP or applications at the new master");
	if (a->failover.effect.demotes_later)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master",
			       "redoubt demotes %s when it answers; keep clients away until then",
			       address_of(m, d->run.old_id, addr));
	if (d->error[0])
		sheet_line_add(&a->sheet, HEALTH_WARNING, "refused", "%s", d->error);
	action_end(a, a->switchover->claim == CLAIM_NOT_PROVED ? ACTION_UNKNOWN : ACTION_VERIFIED,
		   "%s is master; %s", endpoint_format(&n->addr, addr), text);
}

void direct_switchover_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;
	const char *texts[STEPS_MAX] = {NULL};
	char addr[ENDPOINT_TEXT_BYTES];

	for (enum direct_step step = DIRECT_PROBE; step <= DIRECT_RELEASE; step++)
		texts[step] = step_text(a, step);
	a->sheet.line_count = 0;
	steps_describe_done(a, DIRECT_PROBE, texts);
	if (r->step != DIRECT_RELEASE || direct_end_if_hello_is_ignored(a, m, now_ms))
		return;
	const char *unconfirmed = find_unconfirmed(a, m);
	struct consent_answer skipped = action_skipped(a, m, r->old_id);
	char obstacle[CONSENT_TEXT_BYTES];

	if (consent_is_refusal(skipped) &&
	    !direct_step_is_pending(a->switchover->direct, m, DIRECT_RELEASE))
		action_end(a, ACTION_UNKNOWN,
			   "%s was promoted, but %s, and was skipped: follow the recovery plan",
			   address_of(m, r->new_id, addr),
			   consent_text(a->consent, skipped, obstacle));
	else if (!unconfirmed)
		finish(a, m, now_ms);
	else if (now_ms - r->since_ms > DIRECT_SENTINEL_MS)
		action_end(a, ACTION_UNKNOWN, "%s was promoted, but %s",
			   address_of(m, r->new_id, addr), unconfirmed);
}
