/* The dialog of a standalone promotion: planned commands, progress and result. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/standalone_switchover_private.h"
#include "model/address.h"
#include "analysis/state/server_state.h"

#define PAUSE_BASE_MS     80
#define PAUSE_ROUND_TRIPS 3
#define FAILOVER_PAUSE_MS                                                                          \
	500 /* FAILOVER waits for the replica's acknowledgement, which comes once a second */

/* --- confirmation dialog ---------------------------------------------------------------------- */

static void describe_repoint_commands(struct action *a, const struct model *m,
				      const struct endpoint *to)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < t->other_count; i++) {
		const struct node *n = model_node(m, t->others[i].id);
		struct action_command c;

		if (!n || t->others[i].is_old)
			continue;
		steps_replicaof_command(&c, n->id, to);
		if (node_is_connected(n))
			steps_describe_command(a, m, &c, "");
		else
			sheet_line_add(&a->sheet, HEALTH_WARNING, "",
				       "%s does not answer: reconfigure it later",
				       endpoint_format(&n->addr, addr));
	}
	if (t->more > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "",
			       "%zu more replicas must be reconfigured manually", t->more);
}

static void describe_loss(struct action *a, const struct standalone_switchover *t,
			  const struct node *old)
{
	bool was_polled = old && old->info_at_ms != 0;
	char bytes[UNITS_BYTES];

	if (t->loss_bytes == FACT_UNKNOWN)
		sheet_detail_add(&a->sheet, HEALTH_WARNING, "lost",
				 "writes that were not replicated. Size unknown%s",
				 was_polled ? "" : ": redoubt never reached the master");
	else if (t->loss_bytes == 0)
		sheet_detail_add(
		    &a->sheet, HEALTH_OK, "lost",
		    "nothing known: the replica has all that the master last reported");
	else
		sheet_detail_add(&a->sheet, HEALTH_WARNING, "lost",
				 "at most %s of writes that were not replicated",
				 units_bytes(t->loss_bytes, bytes));
}

static void describe_fallback(struct action *a, const struct standalone_switchover *t)
{
	if (a->failover.instead[0] && t->method == METHOD_HANDOVER)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "short pause",
			       "%s. FAILOVER instead: writes wait longer", a->failover.instead);
	else if (a->failover.instead[0])
		sheet_line_add(&a->sheet, HEALTH_WARNING, "FAILOVER",
			       "%s. Writes are paused instead", a->failover.instead);
}

/* Describes the effect of a graceful switchover on clients. */
static void describe_clients(struct action *a, const struct model *m, const struct group *g)
{
	const struct standalone_switchover *t = a->switchover->standalone;

	a->failover.effect.pause_ms =
	    t->method == METHOD_PAUSE
		? steps_predict_pause_ms(m, g, PAUSE_BASE_MS, PAUSE_ROUND_TRIPS)
		: FAILOVER_PAUSE_MS;
	double pause_s = (double)a->failover.effect.pause_ms / 1000.;

	if (t->method == METHOD_PAUSE && t->run.down.how != STEP_DOWN_BARE)
		sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_WRITES,
				  "wait %.1f s; none is lost. Clients see one closed connection",
				  pause_s);
	else
		sheet_subject_add(
		    &a->sheet, HEALTH_WARNING, ABOUT_WRITES,
		    "wait %.1f s; none is lost. Clients get errors: UNBLOCKED, READONLY", pause_s);
}

/* In standalone replication, the operator must point the applications at the new master. */
static void describe_address_change(struct action *a, const struct model *m)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	bool is_graceful = t->method == METHOD_PAUSE || t->method == METHOD_HANDOVER;
	char addr[ENDPOINT_TEXT_BYTES];

	sheet_detail_add(&a->sheet, HEALTH_WARNING, "to do",
			 "point DNS, proxy, virtual IP or applications at %s%s",
			 address_of(m, t->run.new_id, addr),
			 is_graceful ? ". Until then they can only read" : "");
}

static void describe_dead_master(struct action *a, const struct model *m, const struct group *g,
				 int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *old = model_node(m, t->run.old_id);
	struct promotion_plan promotion;

	promotion_plan_of(m, g, t->run.new_id, now_ms, &promotion);
	t->loss_bytes = promotion.loss_bytes;
	if (old && node_hangs(old))
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "not down",
			       "the master accepts connections, so it only hangs. When it goes on, "
			       "there are TWO MASTERS: stop it before you promote");
	describe_loss(a, t, old);
	if (old && node_hangs(old))
		return;
	sheet_line_add(&a->sheet, HEALTH_WARNING, "is it down?",
		       "redoubt can't reach it, %s %zu of its replicas%s. If only the network "
		       "failed, the master still accepts writes: stop it first if you can",
		       promotion.still_linked > 0 ? "and" : "nor can", promotion.lost_by,
		       promotion.still_linked > 0 ? " hear nothing on links that are still up"
						  : "");
}

static void describe_no_master(struct action *a)
{
	sheet_line_add(&a->sheet, HEALTH_WARNING, "check first",
		       "if a node that is not listed here has become master, press Esc: this one "
		       "would be a second master");
}

static void describe_commands(struct action *a, const struct model *m, const struct endpoint *to)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	const struct node *next = model_node(m, t->run.new_id);
	struct action_command c;
	size_t first = a->sheet.line_count;

	for (const enum standalone_switchover_step *step = standalone_method_steps(t->method);
	     *step != STANDALONE_END; step++)
		if (*step == STANDALONE_REPOINT)
			describe_repoint_commands(a, m, to);
		else if (*step == STANDALONE_DEMOTE)
			steps_describe_step_down(a, m, to);
		else if (standalone_step_command(t, *step, next ? address_at_master(m, next) : to,
						 &c))
			steps_describe_command(a, m, &c, "");
	if (action_rewrite_policy(a, m) != REWRITE_NEVER)
		sheet_line_add(&a->sheet, HEALTH_OK, "", "every member  CONFIG REWRITE");
	else if (a->saves_promotion && ACTION_COMMAND(&c, t->run.new_id, "CONFIG", "REWRITE"))
		steps_describe_command(a, m, &c, "");
	steps_label(a, first, "commands");
	sheet_mark_commands(&a->sheet, first, SHEET_COMMAND);
}

void standalone_switchover_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *new = model_node(m, t->run.new_id), *old = model_node(m, t->run.old_id);

	if (!g || !new || !old)
		return;
	standalone_list_replicas(t, m, g);
	if (t->method == METHOD_ORPHANED)
		describe_no_master(a);
	else if (t->method == METHOD_DEAD)
		describe_dead_master(a, m, g, now_ms);
	/* An empty master is described at the top of the dialog. */
	else if (t->method != METHOD_EMPTIED)
		describe_clients(a, m, g);
	if (t->method != METHOD_ORPHANED)
		describe_address_change(a, m);
	describe_fallback(a, t);
	describe_commands(a, m, &new->addr);
}

/* --- progress --------------------------------------------------------------------------------- */

static const char *const step_texts[STEPS_MAX] = {
    [STANDALONE_CHECK] = "checked again: no replica hears from the master",
    [STANDALONE_CATCH_UP] = "replica has caught up",
    [STANDALONE_FAILOVER] = "master hands over",
    [STANDALONE_PAUSE] = "writes paused",
    [STANDALONE_DRAIN] = "replica has every write",
    [STANDALONE_DEMOTE] = "old master replicates from it, its clients were disconnected",
    [STANDALONE_PROMOTE] = "promotion sent to the replica",
    [STANDALONE_AWAIT_MASTER] = "it is master",
    [STANDALONE_UNPAUSE] = "pause ended",
};

void standalone_switchover_checklist(const struct action *a, struct sheet_summary *out)
{
	static const char *const tasks[STEPS_MAX] = {
	    [STANDALONE_CHECK] = "Confirm that the master is down",
	    [STANDALONE_CATCH_UP] = "Wait for the replica to catch up",
	    [STANDALONE_FAILOVER] = "Request the failover",
	    [STANDALONE_DRAIN] = "Pause writes and sync the replica",
	    [STANDALONE_DEMOTE] = "Demote the old master",
	    [STANDALONE_AWAIT_MASTER] = "Promote the replica",
	    [STANDALONE_UNPAUSE] = "Resume writes",
	};
	const struct standalone_switchover *t = a->switchover->standalone;
	size_t linked = 0;

	for (const enum standalone_switchover_step *step = standalone_method_steps(t->method);
	     *step != STANDALONE_END; step++)
		if (tasks[*step])
			summary_add_step(out, tasks[*step], t->run.done_ms[*step] != 0);
	for (size_t i = 0; i < t->other_count; i++)
		linked += t->others[i].linked_ms != 0;
	if (t->other_count > 0)
		summary_add_step(out, "Reconfigure the other replicas",
				 linked == t->other_count + t->more);
}

/* Formats the REPLICAOF command that the operator must send to a remaining replica. */
static const char *replicaof_text(const struct standalone_switchover *t, const struct model *m,
				  char out[SENTENCE_BYTES])
{
	const struct node *new = model_node(m, t->run.new_id);
	struct action_command c;

	if (!new)
		return "";
	steps_replicaof_command(&c, 0, &new->addr);
	return action_words(c.argc, c.argv, out, SENTENCE_BYTES);
}

/* The recovery plan asks for the same backup. */
static const char *backup_note(const struct action *a)
{
	return action_overwrites(a) && !a->loss.is_saved ? "after a backup, " : "";
}

static bool is_skipped(const struct action *a, const struct model *m,
		       const struct standalone_replica *o)
{
	return consent_is_refusal(action_skipped(a, m, o->id));
}

static void describe_replica(struct action *a, const struct model *m,
			     const struct standalone_replica *o)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	const struct node *n = model_node(m, o->id);
	char addr[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];

	address_of(m, o->id, addr);
	if (is_skipped(a, m, o)) {
		sheet_detail_add(&a->sheet, HEALTH_WARNING, "skipped", "%s",
				 consent_text(a->consent, action_skipped(a, m, o->id), text));
		return;
	}
	/* The recovery reconfigures it once it has loaded, or reports that it could not. */
	if (o->linked_ms == 0 && n && server_is_loading(n) && switchover_is_graceful(a) &&
	    t->run.step == STANDALONE_END)
		return;
	if (o->linked_ms == 0 && t->run.step == STANDALONE_END)
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "to do", "%stype at %s: %s",
			       backup_note(a), addr, replicaof_text(t, m, text));
	if (o->linked_ms != 0) {
		action_step(a, o->linked_ms, "%s replicates from it", addr);
		sheet_line_add(&a->sheet, HEALTH_OK, "", "%5lld ms  %s replicates from it",
			       (long long)(o->linked_ms - a->sent_ms), addr);
	} else if (o->refused) {
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "", "%s does not replicate: %s", addr,
			       o->why);
	} else if (!n || !node_is_connected(n)) {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "", "%s does not answer", addr);
	} else if (strcmp(n->role_fast.state, "sync") == 0) {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "", "%s does a full resync", addr);
	} else if (o->sent_ms != 0) {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "", "%s is not linked to it yet", addr);
	}
}

/* --- result ----------------------------------------------------------------------------------- */

/* Uses the wait measured with CLIENT LIST if available, else the time until the promotion. */
int64_t standalone_switchover_waited_ms(const struct action *a)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	int64_t ms;

	if ((t->method != METHOD_HANDOVER && t->method != METHOD_PAUSE) ||
	    t->run.done_ms[STANDALONE_AWAIT_MASTER] == 0)
		return FACT_UNKNOWN;
	if (!client_impact_wait_ms(a, &ms))
		ms = t->method == METHOD_PAUSE
			 ? t->run.done_ms[STANDALONE_PROMOTE] - t->run.done_ms[STANDALONE_PAUSE]
			 : t->run.done_ms[STANDALONE_AWAIT_MASTER] -
			       t->run.done_ms[STANDALONE_FAILOVER];
	return ms;
}

static void writes_text(struct action *a, const struct model *m, char *out, size_t size)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	char waited[SENTENCE_BYTES];

	/* No server accepted writes, and the new master has the best copy. */
	if (t->had_no_master && a->loss.level == OVERWRITE_NONE) {
		a->checked.has_loss = true;
		a->checked.loss.kind = PROOF_NO_LOSS;
	}
	if (action_overwrites(a) && !switchover_is_graceful(a))
		snprintf(out, size, "its data replaces the other copies");
	else if (t->had_no_master)
		text_format(out, size, "%s",
			    a->loss.level == OVERWRITE_NONE ? "nothing was lost" : a->loss.text);
	else if (t->method == METHOD_EMPTIED &&
		 consent_is_refusal(action_skipped(a, m, t->run.old_id)))
		snprintf(out, size, "the data is saved, but the old master is still a master");
	else if (t->method == METHOD_EMPTIED)
		snprintf(out, size, "the data is saved, and writes to the empty master are LOST");
	else if (t->method != METHOD_DEAD) {
		client_impact_format(a, m, waited, sizeof(waited));
		steps_format_loss(a, m, out, size);
		text_append(out, size, "%s%s", waited[0] ? ", " : "", waited);
	} else {
		const struct group *g = model_group(m, model_node(m, t->run.new_id)->group_id);
		char verdict[SENTENCE_BYTES] = "lost writes: unknown";

		if (g)
			data_loss_verdict(m, g, verdict);
		text_format(out, size, "%s", verdict);
	}
}

/*
 * Formats ", and at 127.0.0.1:6381 type REPLICAOF 127.0.0.1 6380 (1 more likewise)", or "" if all
 * replicas are linked to the new master.
 */
static void todo_text(const struct action *a, const struct model *m, char *out, size_t size)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	const struct standalone_replica *first = NULL;
	size_t unlinked = t->more;
	char addr[ENDPOINT_TEXT_BYTES], command[SENTENCE_BYTES], more[48] = "";

	for (size_t i = 0; i < t->other_count; i++) {
		if (is_skipped(a, m, &t->others[i]))
			continue;
		unlinked += t->others[i].linked_ms == 0;
		if (t->others[i].linked_ms == 0 && !first)
			first = &t->others[i];
	}
	out[0] = '\0';
	if (!first)
		return;
	if (unlinked > 1)
		snprintf(more, sizeof(more), " (%zu more likewise)", unlinked - 1);
	text_format(out, size, ", and %sat %s type %s%s", backup_note(a),
		    address_of(m, first->id, addr), replicaof_text(t, m, command), more);
}

static void end(struct action *a, const struct model *m)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	const struct node *new = model_node(m, t->run.new_id);
	size_t linked = 0, total = t->other_count + t->more;
	char addr[ENDPOINT_TEXT_BYTES], writes[SENTENCE_BYTES], others[80] = "";
	char todo[sizeof(a->outcome)];

	for (size_t i = 0; i < t->other_count; i++)
		linked += t->others[i].linked_ms != 0;
	if (!new || !node_says_master(new)) {
		action_end(a, ACTION_UNKNOWN, "%s was promoted, but is no longer master",
			   address_of(m, t->run.new_id, addr));
		return;
	}
	writes_text(a, m, writes, sizeof(writes));
	if (total > 0)
		snprintf(others, sizeof(others), ", %zu of %zu others replicate from it", linked,
			 total);
	todo_text(a, m, todo, sizeof(todo));
	a->switchover->reported_unlinked = todo[0] != '\0';
	action_end(a, a->switchover->claim == CLAIM_NOT_PROVED ? ACTION_UNKNOWN : ACTION_VERIFIED,
		   "%s is master%s; %s%s%s", address_of(m, t->run.new_id, addr), others, writes,
		   t->method != METHOD_ORPHANED
		       ? ". Point DNS, proxy, virtual IP or applications at the new master"
		       : "",
		   todo);
}

/*
 * Clients that reconnected to the old master stay there, even after DNS or the proxy has changed.
 */
static void describe_reconnect_advice(struct action *a, const struct model *m)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	char addr[ENDPOINT_TEXT_BYTES];

	if (t->method == METHOD_PAUSE || t->method == METHOD_HANDOVER)
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "reconnect",
		    "once your applications' address leads to the new master, send CLIENT "
		    "KILL TYPE normal to %s",
		    address_of(m, t->run.old_id, addr));
}

void standalone_switchover_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct standalone_switchover *t = a->switchover->standalone;

	a->sheet.line_count = 0;
	steps_describe_done(a, standalone_method_steps(t->method)[0], step_texts);
	if (t->run.done_ms[STANDALONE_AWAIT_MASTER] != 0)
		for (size_t i = 0; i < t->other_count; i++)
			describe_replica(a, m, &t->others[i]);
	if (t->run.paused_ms != 0 && t->run.released_ms == 0)
		sheet_subject_add(&a->sheet, HEALTH_WARNING, ABOUT_WRITES, "wait for %.1f s",
				  (double)(now_ms - t->run.paused_ms) / 1000.);
	client_impact_describe(a, m);
	if (t->run.step != STANDALONE_END || client_impact_waits(a, now_ms))
		return;
	describe_reconnect_advice(a, m);
	end(a, m);
}
