#include "analysis/plan/plan_private.h"

#include <string.h>

#include "base/text.h"
#include "analysis/copies/copy_text.h"
#include "analysis/failover/ranking.h"
#include "analysis/failover/successor.h"
#include "analysis/health/advice_check.h"
#include "analysis/health/restart_advice.h"
#include "analysis/host/host.h"
#include "analysis/membership/relatives.h"
#include "analysis/reach/cause_text.h"
#include "analysis/reach/misdirected.h"
#include "analysis/replication/data_loss.h"
#include "analysis/state/group_state.h"
#include "model/inventory/node_labels.h"
#include "model/replication/stale_replica.h"
#include "model/server_kind.h"
#include "model/known_server.h"

#define PUT(text, ...) text_format(text, SENTENCE_BYTES, __VA_ARGS__)
#define ADD(text, ...) text_append(text, SENTENCE_BYTES, __VA_ARGS__)
#define NAME(s, id)    problem_node_name(s, model_node((s)->m, id), (char[PROBLEM_NAME_BYTES]){0})

#define NAMED_MOST 3
/* The room for a step in the status line of an 80-column screen. */
#define BRIEF_COLUMNS 58

/* True if the step checks the power of all servers of one host. */
static bool checks_one_host(const struct model *m, const struct plan_step *step)
{
	const struct node *n = model_node(m, step->servers[0].node_id);
	struct host host;

	if (step->form != STEP_RECONNECT || step->server_count < 2 || !n)
		return false;
	bool is_whole = host_of(m, n, &host) && host.count == step->server_count;

	for (size_t i = 1; i < step->server_count; i++)
		is_whole = is_whole && host_has(&host, step->servers[i].node_id);
	host_free(&host);
	return is_whole;
}

/* Writes "6380, 6381 and 6382", above `most` servers "6380 and 4 more", or "host db1". */
static void name_servers(const struct format_ctx *s, const struct plan_step *step, size_t most,
			 char *out)
{
	if (checks_one_host(s->m, step)) {
		const struct node *n = model_node(s->m, step->servers[0].node_id);

		PUT(out, "host %s", s->names ? node_short_host(s->m, n) : node_host(n));
		return;
	}
	PUT(out, "%s", NAME(s, step->servers[0].node_id));
	if (step->server_count > most)
		ADD(out, " and %zu more", step->server_count - 1);
	else
		for (size_t i = 1; i < step->server_count; i++)
			ADD(out, "%s%s", i + 1 < step->server_count ? ", " : " and ",
			    NAME(s, step->servers[i].node_id));
}

const struct node *plan_target(const struct model *m, const struct plan_step *step)
{
	for (size_t i = 1; i < step->server_count; i++)
		if (step->servers[i].target_id != step->servers[0].target_id)
			return NULL;
	return model_node(m, step->servers[0].target_id);
}

/* --- losses and answers ----------------------------------------------------------------------- */

/* Returns what server->lost_id has and server->kept_id lacks, or NULL if that is nothing.
 * A measured loss is written to `amount`; the other texts are constants. */
static const char *loss_amount(const struct model *m, const struct plan_server *server,
			       char amount[COPY_TEXT_BYTES])
{
	const struct node *lost = model_node(m, server->lost_id);
	const struct node *kept = model_node(m, server->kept_id);
	struct copy theirs, ours = {.survives.kind = DATA_EMPTY};

	if (!lost)
		return NULL;
	theirs = copy_of(m, lost);
	if (theirs.state == COPY_GONE)
		theirs.survives = theirs.held;
	if (kept)
		ours = copy_of(m, kept);

	bool is_covered = copy_covers(&ours.survives, &theirs.survives);

	if (may_outgrow_backup(m, lost) &&
	    (is_covered || !kept || theirs.survives.kind == DATA_UNKNOWN))
		return "any writes after the backup";
	if (is_covered && !server->lost_may_be_ahead)
		return NULL;
	if (is_covered || theirs.survives.kind == DATA_UNKNOWN ||
	    ours.survives.kind == DATA_UNKNOWN)
		return "any newer data";
	return copy_loss_text(&theirs.survives, &ours.survives, amount);
}

/* Orders the losses of one copy. One that cannot be measured may be the largest. */
static int64_t loss_size(const struct model *m, const struct plan_server *server)
{
	const struct node *kept = model_node(m, server->kept_id);

	if (!loss_amount(m, server, (char[COPY_TEXT_BYTES]){0}))
		return 0;
	if (!kept)
		return INT64_MAX;
	const struct copy theirs = copy_of(m, model_node(m, server->lost_id)),
			  ours = copy_of(m, kept);
	int64_t bytes = copy_gap_of(&theirs.survives, &ours.survives).bytes;

	return bytes != FACT_UNKNOWN ? bytes : INT64_MAX;
}

/* True if another server of the step risks more of the same copy, or as much and comes first. */
static bool has_worse_outcome(const struct model *m, const struct plan_step *step, size_t index)
{
	const struct plan_server *ours = &step->servers[index];

	for (size_t i = 0; i < step->server_count; i++) {
		if (i == index || step->servers[i].lost_id != ours->lost_id)
			continue;
		int64_t their_size = loss_size(m, &step->servers[i]), our_size = loss_size(m, ours);

		if (their_size > our_size || (their_size == our_size && i < index))
			return true;
	}
	return false;
}

/* Writes the loss from carrying out the step, or from giving its servers up. */
static void describe_losses(const struct format_ctx *s, const struct plan_step *step, bool gives_up,
			    char *out)
{
	size_t count = 0, most = step->server_count > NAMED_MOST ? 1 : NAMED_MOST;
	char text[COPY_TEXT_BYTES];
	const char *previous = NULL;
	bool rest_differs = false;

	out[0] = '\0';
	for (size_t i = 0; i < step->server_count; i++) {
		struct plan_server server = step->servers[i];
		const char *amount;

		if (gives_up) {
			server.lost_id = server.has_own_data ? server.node_id : 0;
			server.kept_id = server.fallback_id;
			server.lost_may_be_ahead = false;
		}
		amount = loss_amount(s->m, &server, text);
		if (!amount || (!gives_up && has_worse_outcome(s->m, step, i)))
			continue;
		/* A figure is repeated, or it would read as the total. */
		bool is_same = amount == previous && amount != text;

		if (count++ >= most)
			rest_differs |= !is_same;
		else if (is_same)
			ADD(out, " and %s", NAME(s, server.lost_id));
		else
			ADD(out, "%s%s on %s", out[0] ? "; " : "", amount, NAME(s, server.lost_id));
		previous = amount;
	}
	if (count > most)
		ADD(out, "%s %zu more", rest_differs ? "; data on" : " and", count - most);
}

/* Without power, a server has only its files. */
static void describe_off(const struct format_ctx *s, const struct plan_step *step, char *out)
{
	const struct node *n =
	    step->servers[0].has_own_data ? model_node(s->m, step->servers[0].node_id) : NULL;
	char files[COPY_TEXT_BYTES];
	struct copy copy;

	PUT(out, "if %s off, ", step->server_count > 1 ? "they are" : "it is");
	if (n && step->server_count == 1) {
		copy = copy_of(s->m, n);
		ADD(out, "only the data on its disk is left (%s)",
		    copy_restart_text(&copy, s->now_ms, files));
	} else if (n) {
		ADD(out, "only the data on their disks is left");
	} else if (step->servers[0].fallback_id != 0) {
		ADD(out, "%s can become master", NAME(s, step->servers[0].fallback_id));
	} else {
		ADD(out, "the recovery continues with the reachable servers");
	}
}

/* Returns another server that is known to have all the data of this one; or NULL. */
static const struct node *find_other_holder(const struct model *m, const struct plan_server *server)
{
	const struct group *g = model_group(m, server->group_id);
	const struct copy ours = copy_of(m, model_node(m, server->node_id));

	FOR_EACH_COPY(n, m, g) {
		const struct copy theirs = copy_of(m, n);

		if (n != ours.node && theirs.state != COPY_GONE &&
		    copy_covers(&theirs.survives, &ours.survives))
			return n;
	}
	return NULL;
}

static void describe_relation(const struct format_ctx *s, const struct plan_server *question,
			      enum operator_answer answer, char *out)
{
	bool is_outage = question->form == STEP_CONFIRM_RELATIVE;

	if (is_outage && answer == ANSWER_SAME)
		PUT(out,
		    "if they are the same deployment, the plan compares %s with %s, backs up "
		    "first, and keeps one master",
		    NAME(s, question->target_id), NAME(s, question->fallback_id));
	else if (is_outage)
		PUT(out,
		    "if they are separate, %s becomes this group's master, and %s stays as it is",
		    NAME(s, question->fallback_id), NAME(s, question->target_id));
	else if (answer == ANSWER_SAME)
		PUT(out, "if they are the same deployment, redoubt plans for both together; no "
			 "server changes yet");
	else
		PUT(out, "if they are separate, each keeps its master, and gets its own plan");
}

static void describe_answer(const struct format_ctx *s, const struct plan_step *step,
			    enum operator_answer answer, char *out)
{
	const struct plan_server *first = step->servers;
	const struct node *holder;
	char loss[SENTENCE_BYTES];

	if (answer == ANSWER_OFF) {
		describe_off(s, step, out);
		return;
	}
	if (answer_is_relation(answer)) {
		describe_relation(s, first, answer, out);
		return;
	}
	if (answer == ANSWER_CONFIGURED || answer == ANSWER_INTENDED) {
		PUT(out, "if you answer \"%s\", redoubt accepts that, and changes no %s",
		    answer_name(answer), answer == ANSWER_CONFIGURED ? "file" : "setting");
		return;
	}
	if (answer == ANSWER_ONLY) {
		PUT(out,
		    "if it is the only master, the plan offers to lower min-replicas-to-write");
		return;
	}
	describe_losses(s, step, true, loss);
	if (answer != ANSWER_GONE) {
		PUT(out, "once you answer \"%s\", the next steps may overwrite %s",
		    answer_name(answer), loss[0] && step->server_count == 1 ? loss : "the data");
		return;
	}
	if (step->server_count == 1 &&
	    node_is_unproven_master(s->m, model_node(s->m, first->node_id))) {
		PUT(out, "if %s is gone for good, all its data is lost: its replicas have none",
		    NAME(s, first->node_id));
		return;
	}
	if (loss[0] && step->server_count > 1) {
		PUT(out, "if they are gone for good, you lose %s", loss);
		return;
	}
	if (first->fallback_id != 0 && step->server_count == 1)
		PUT(out, "if it is gone for good, continue with the data on %s",
		    NAME(s, first->fallback_id));
	else
		PUT(out, "%s",
		    step->server_count > 1 ? "if they are gone for good, continue without them"
					   : "if it is gone for good, continue without it");
	ADD(out, "%s%s", loss[0] ? ", and lose " : "", loss);
	holder = loss[0] && step->server_count == 1 ? find_other_holder(s->m, first) : NULL;
	if (holder)
		ADD(out, ", unless %s returns", NAME(s, holder->id));
}

/* --- steps ------------------------------------------------------------------------------------ */

/* Writes the server or the group that a simple fix applies to, or "" if that is evident. */
static void name_fix_subject(const struct format_ctx *s, const struct plan_step *step, char *out)
{
	const struct deployment *d = model_deployment(s->m, step->about.deployment_id);
	const struct group *g = model_group(s->m, step->about.group_id);
	const struct problem_row *advice = problem_advice(s->m, &step->about);
	bool has_other_groups = g && d && d->group_count > 1;
	bool is_of_server = step->about.node_id != 0;

	out[0] = '\0';
	/* This advice names its own subject, which is not the problem's server. */
	if ((s->names && step->about.kind == PROBLEM_WRITES_KEPT) ||
	    step->about.kind == PROBLEM_HOST_FLAPS)
		return;
	/* A repair applies to the whole group. */
	if (s->names && advice->action && strcmp(advice->action, "repair") == 0)
		is_of_server = false;
	if (step->form == STEP_FIX_FIRST && step->server_count == 1)
		is_of_server &=
		    s->names ? problem_row(step->about.kind)->of_node : has_other_groups;
	if (is_of_server)
		name_servers(s, step, 1, out);
	else if (has_other_groups)
		problem_shorten_addresses(s, g->name, out, SENTENCE_BYTES);
}

/* Writes "6380: raise maxmemory", unless the fix names its subject anyway. */
static void write_fix(const struct format_ctx *s, const struct plan_step *step, char *out)
{
	char subject[SENTENCE_BYTES], fix[SENTENCE_BYTES];

	name_fix_subject(s, step, subject);
	problem_expand_template(s, &step->about, problem_advice(s->m, &step->about)->todo, fix,
				sizeof(fix));
	bool names_server = step->server_count == 1 && step->about.node_id != 0 &&
			    text_contains(fix, NAME(s, step->about.node_id));

	if (!subject[0] || names_server || text_contains(fix, subject))
		PUT(out, "%s", fix);
	else
		PUT(out, "%s: %s", subject, fix);
}

/* True if the master is out of memory, disk or connections, and the dialog would replace it. */
static bool switchover_helps(const struct format_ctx *s, const struct plan_step *step)
{
	const struct problem *p = &step->about;
	const struct group *g = model_group(s->m, p->group_id);
	bool is_exhausted = p->kind == PROBLEM_OUT_OF_MEMORY || p->kind == PROBLEM_CANNOT_SAVE ||
			    p->kind == PROBLEM_FULL;

	if (!is_exhausted || step->form != STEP_FIX_FIRST || !g || g->master_id != p->node_id)
		return false;
	return successor_ends_refusal(s->m, g, ranking_candidate(s->m, g, RANK_FOR_SWITCHOVER)) &&
	       advice_is_accepted(s->m, "failover", p, s->now_ms);
}

static void describe_fix(const struct format_ctx *s, const struct plan_step *step,
			 struct plan_text *out)
{
	struct format_ctx brief = *s;

	write_fix(s, step, out->text);
	brief.briefly = true;
	write_fix(&brief, step, out->brief);
	if (s->names && switchover_helps(s, step)) {
		ADD(out->text, ", or press f to switch over");
		out->alternative = ", or switch over (f)";
	}
	brief.with_todo = false;
	problem_format(&brief, &step->about, SCOPE_NAME, NULL, out->reason, sizeof(out->reason));
}

static void describe_network(const struct format_ctx *s, const struct plan_step *step,
			     struct plan_text *out)
{
	const struct root_causes *all =
	    root_causes_of(s->m, model_deployment(s->m, step->about.deployment_id));
	struct cause_text cause;

	PUT(out->text, "restore the network");
	for (size_t i = 0; i < all->count; i++)
		if (all->items[i].kind == step->about.what) {
			cause_describe(s, &all->items[i], &cause);
			PUT(out->text, "%s", cause.todo);
			PUT(out->brief, "%s", cause.todo_brief);
			PUT(out->reason, "%s", cause.brief);
		}
}

static void describe_form(const struct format_ctx *s, const struct plan_step *step,
			  struct plan_text *out)
{
	const struct form_row *row = form_row(step->form);
	const struct node *target = plan_target(s->m, step);
	struct problem values = step->about;
	struct format_ctx format = *s;
	char servers[SENTENCE_BYTES];

	values.count = (int64_t)step->server_count;
	values.other_id = target ? target->id : 0;
	values.expected = plan_step_expectation(s->m, step, s->now_ms);
	format.said = servers;
	if (step->form == STEP_ASK_PROVIDER)
		format.who =
		    deployment_provider(s->m, model_deployment(s->m, values.deployment_id));
	/* The status line has no shorter form of a wait, and nobody acts on its servers. */
	name_servers(s, step, s->names && row->kind == PLAN_WAIT ? 1 : NAMED_MOST, servers);
	problem_expand_template(&format, &values, row->text, out->text, sizeof(out->text));
	problem_expand_template(&format, &values, row->reason, out->reason, sizeof(out->reason));
	problem_expand_template(&format, &values, row->line, out->line, sizeof(out->line));
	format.briefly = true;
	for (size_t most = 2; most > 0; most--) {
		name_servers(s, step, most, servers);
		problem_expand_template(&format, &values, row->brief ? row->brief : row->text,
					out->brief, sizeof(out->brief));
		if (text_width(out->brief) <= BRIEF_COLUMNS)
			break;
	}
}

/* Names the backup to restore, or the choice that a backup makes between two copies. */
static void describe_backup(const struct format_ctx *s, const struct plan_step *step,
			    struct plan_text *out)
{
	const struct node *n = model_node(s->m, step->servers[0].node_id),
			  *other = plan_target(s->m, step);
	const struct group *g = model_group(s->m, step->servers[0].group_id);

	if (step->form == STEP_RESTORE && step->server_count == 1 && g &&
	    g->loss.record.backup[0]) {
		char name[PROBLEM_NAME_BYTES];

		problem_shorten_addresses(s, g->loss.record.backup, name, sizeof(name));
		PUT(out->text, "restore the backup of %s", name);
		/* Restoring it in place would erase what the master has now. */
		if (n && n->info.keys != 0)
			PUT(out->text, "copy the missing keys from the backup of %s", name);
		PUT(out->brief, "%s", out->text);
	}
	if (step->form == STEP_BACK_UP_LAST && step->server_count == 1 && n &&
	    n->copy.paused_ms != 0) {
		PUT(out->text, "finish the backup of %s; its writes are paused", NAME(s, n->id));
		PUT(out->brief, "%s", out->text);
	}
	if (step->kind == PLAN_BACKUP && n && node_answers(n) &&
	    status_failed(n->info.rdb_last_bgsave_status)) {
		PUT(out->reason, "the last save of %s failed, so first let it write to its disk",
		    NAME(s, n->id));
		return;
	}
	if (step->kind == PLAN_BACKUP && step->form != STEP_BACK_UP_ISOLATED && n && is_unstable(n))
		ADD(out->reason,
		    ". Keep its link down meanwhile: whenever it is up, a resync can start");
	if (step->form == STEP_BACK_UP && step->server_count == 1 && n &&
	    n->stale.may_have_own_data)
		PUT(out->reason,
		    "it is writable, was parked, or has more keys than the master, so it "
		    "may be a copy that somebody needs");
	if (step->kind != PLAN_BACKUP || !n || !other || !g ||
	    (node_says_master(other) && !data_loss_justifies_rescue(s->m, g, n)))
		return;
	const struct copy theirs = copy_of(s->m, n), ours = copy_of(s->m, other);

	if (node_says_master(other) && !node_answers(n)) {
		if (g->loss.since_ms != 0)
			PUT(out->reason,
			    "%s has lost data that this server may have, and a resync erases it. "
			    "To "
			    "serve it again, see \"Serve an absent server's data\" in the runbook",
			    NAME(s, other->id));
		return;
	}
	if (!copy_needs_choice(&theirs.survives, &ours.survives) || answer_of(n) == ANSWER_DISCARD)
		return;
	PUT(out->reason, "redoubt cannot tell which is newer: ");
	if (step->server_count == 1)
		ADD(out->reason, "this copy");
	else
		ADD(out->reason, "the copy of %s", NAME(s, n->id));
	ADD(out->reason,
	    " or that of %s. To keep this one instead, back up %s and type :answer %s discard",
	    NAME(s, other->id), NAME(s, other->id), NAME(s, other->id));
}

/* --- addresses that have never answered ------------------------------------------------------- */

/* Any answer of the operator says that a server has that address. */
static bool is_doubted(const struct model *m, const struct node *n)
{
	return node_may_be_mistyped(m, n) && node_is_unresponsive(n) && answer_of(n) == ANSWER_NONE;
}

static bool takes_address_for_server(const struct plan_step *step)
{
	if (form_row(step->form)->is_hold || step->form == STEP_REPAIR_NETWORK)
		return false;
	return step->kind == PLAN_START || step->kind == PLAN_RECONNECT ||
	       step->kind == PLAN_BACKUP || step->form == STEP_CHECK_TARGET;
}

/* A promotion would create a second master if the replica only has a wrong address. */
static const struct node *find_doubted_master(const struct model *m, const struct group *g)
{
	const struct node *n = g ? model_node(m, g->master_id) : NULL;

	return node_is_named_by_one_replica(m, n) && answer_of(n) == ANSWER_NONE ? n : NULL;
}

/* Returns the first mere address that the step is about; or NULL. */
static const struct node *find_doubted(const struct model *m, const struct plan_step *step)
{
	const struct group *g = model_group(m, step->about.group_id);
	const struct node *n = step->form == STEP_REPOINT ? plan_target(m, step) : NULL;

	if (step->form == STEP_PROMOTE)
		return find_doubted_master(m, g);
	if (step->about.kind == PROBLEM_LISTS_EMPTY && g)
		n = model_node(m, g->master_id);
	for (size_t i = 0; takes_address_for_server(step) && i < step->server_count; i++)
		if (!is_doubted(m, n))
			n = model_node(m, step->servers[i].node_id);
	return is_doubted(m, n) ? n : NULL;
}

/* Writes who names the mere address n, and that it has never answered. */
static void describe_doubt(const struct format_ctx *s, const struct node *n, char *out)
{
	const struct node *member = node_named_by(s->m, n);

	PUT(out, "%s has never answered, so first check that address ", NAME(s, n->id));
	if (!member)
		ADD(out, "in redoubt's targets");
	else if (member->is_sentinel)
		ADD(out, "on Sentinel %s", NAME(s, member->id));
	else
		ADD(out, "in the replicaof of %s", NAME(s, member->id));
}

static void prepend(char *text, const char *first)
{
	char rest[SENTENCE_BYTES];

	PUT(rest, "%s", text);
	PUT(text, "%s%s", first, rest);
}

static void mention_doubt(const struct format_ctx *s, const struct plan_step *step,
			  struct plan_text *out)
{
	const struct node *n = find_doubted(s->m, step);
	char doubt[SENTENCE_BYTES];

	if (!n)
		return;
	describe_doubt(s, n, doubt);
	if (step->form == STEP_REPOINT) {
		PUT(out->reason, "%s. If it is a stopped master, back it up", doubt);
		return;
	}
	ADD(doubt, ". If it is right: ");
	prepend(out->reason, doubt);
	if (step->form == STEP_PROMOTE) {
		ADD(out->text, " if %s was its master", NAME(s, n->id));
		ADD(out->brief, " if %s was its master", NAME(s, n->id));
		return;
	}
	if (step->server_count > 1 || !step->is_ready || step->form == STEP_FIND ||
	    !node_named_by(s->m, n))
		return;
	prepend(out->text, "check the address, then ");
	prepend(out->brief, "check the address, then ");
}

/* --- additions to a step ---------------------------------------------------------------------- */

bool plan_step_keeps_files(const struct plan_step *step)
{
	for (size_t i = 0; i < step->server_count; i++)
		if (step->servers[i].kept_files != 0)
			return true;
	return false;
}

static void mention_kept_files(const struct plan_step *step, struct plan_text *out)
{
	if (plan_step_keeps_files(step))
		ADD(out->text, "; back up %s data files first",
		    step->server_count > 1 ? "their" : "its");
}

/* Returns the first server that the step starts, and whose files a backup would replace. */
static const struct node *find_preloading(const struct model *m, const struct plan_step *step)
{
	for (size_t i = 0; i < step->server_count; i++) {
		const struct node *n = model_node(m, step->servers[i].node_id);

		if (n && step->servers[i].kept_files != 0 && copy_preload_hides_files(n))
			return n;
	}
	return NULL;
}

static void mention_preload(const struct format_ctx *s, const struct plan_step *step,
			    struct plan_text *out)
{
	if (find_preloading(s->m, step))
		ADD(out->text, ", and remove preload-file from %s configuration",
		    step->server_count > 1 ? "their" : "its");
}

static void describe_preload_loss(const struct format_ctx *s, const struct plan_step *step,
				  char *out)
{
	const struct node *n = find_preloading(s->m, step);

	if (n)
		ADD(out, "%sif preload-file stays set, all writes on %s since that backup",
		    out[0] ? "; " : "", NAME(s, n->id));
}

/* After the reset, no Sentinel would demote it. */
static void mention_service(const struct format_ctx *s, const struct plan_step *step,
			    struct plan_text *out)
{
	char warning[SENTENCE_BYTES];

	for (size_t i = 0; step->form == STEP_RESET && i < step->server_count; i++) {
		const struct node *n = model_node(s->m, step->servers[i].node_id);

		if (!n || !restart_retirement_warning(s->m, n, warning))
			continue;
		ADD(out->text, "; disable the service of %s first", NAME(s, n->id));
		problem_shorten_addresses(s, warning, out->reason, sizeof(out->reason));
		return;
	}
}

/* The master of such a step may be a clone, which only the operator knows. */
static void mention_relative(const struct format_ctx *s, const struct plan_step *step,
			     struct plan_text *out)
{
	const struct group *g = model_group(s->m, step->about.group_id);
	const struct node *target = plan_target(s->m, step);

	if (step->form != STEP_REPLICATE || !target || target != group_relative(s->m, g, NULL) ||
	    relative_belongs_to(s->m, g, target))
		return;
	PUT(out->reason,
	    "%s is a master with all of this data, so it was promoted or has moved. If it serves "
	    "other applications, type :answer separate",
	    NAME(s, target->id));
}

/* Names the address that a replica dials in vain, unless a member has answered there. */
static void mention_upstream(const struct format_ctx *s, const struct plan_step *step,
			     struct plan_text *out)
{
	const struct node *n = model_node(s->m, step->about.node_id);
	char text[SENTENCE_BYTES];

	if ((step->form != STEP_REPLICATE && step->form != STEP_MOVE_REPLICA) || !n)
		return;
	const struct node *master = plan_target(s->m, step);
	const struct node *dialled = model_find_node(s->m, n->deployment_id, &n->info.master);
	bool has_moved = replica_dials_former_address(s->m, n, master);
	bool is_unknown = !dialled || (dialled->info_at_ms == 0 && node_is_unresponsive(dialled));

	if (!has_moved && (n->member || !server_is_unlinked(n) || !is_unknown))
		return;
	if (!problem_expand_template(
		s, &step->about,
		has_moved ? "{node} dials its master's former address, {dialled master}"
			  : "the replicaof of {node} names {dialled master}, which does not answer",
		text, sizeof(text)))
		return;
	if (master && master == group_relative(s->m, model_group(s->m, step->about.group_id), NULL))
		ADD(text, ". %s", out->reason);
	PUT(out->reason, "%s", text);
}

/* No server shows whether a standalone master is dead or restarts. The operator may know. */
static void mention_restart(const struct format_ctx *s, const struct plan_step *step,
			    struct plan_text *out)
{
	const struct group *g = model_group(s->m, step->about.group_id);
	struct failover_state failover;

	if (step->form != STEP_PROMOTE || !g || plan_target(s->m, step))
		return;
	group_failover_outlook(s->m, g, s->now_ms, &failover);
	if (failover.awaits_restart)
		ADD(out->text, ", unless %s is restarting", NAME(s, g->master_id));
}

/* Names a Sentinel that monitors a replica, while others have the right master. */
static void mention_monitored_replica(const struct format_ctx *s, const struct plan_step *step,
				      struct plan_text *out)
{
	const struct group *g = model_group(s->m, step->about.group_id);

	if (step->form != STEP_REPOINT || !g || g->master_id != step->about.node_id)
		return;
	FOR_EACH_ANSWERING_VIEW(v, s->m, g) {
		const struct node *n = group_named(s->m, g, v);

		if (n && n->id != g->master_id && server_is_replica(n) &&
		    v->facts.config_epoch == 0) {
			PUT(out->reason,
			    "Sentinel %s monitors the replica %s, and sends clients there",
			    NAME(s, v->sentinel_id), NAME(s, n->id));
			return;
		}
	}
}

bool plan_attaches_stale_replica(const struct model *m, const struct plan_step *step)
{
	return step->form == STEP_REPLICATE &&
	       node_is_stale_replica(model_node(m, step->about.node_id));
}

/* These actions have no key, and need no selection. */
static void name_command(const struct format_ctx *s, const struct plan_step *step,
			 struct plan_text *out)
{
	const char *action =
	    form_row(step->form)->is_typed ? plan_action(s->m, step, s->now_ms) : NULL;
	char text[SENTENCE_BYTES];

	if (action && plan_attaches_stale_replica(s->m, step))
		action = "replicate";
	else if (!action || !advice_is_accepted(s->m, action, &step->about, s->now_ms))
		return;
	PUT(text, "%s", out->text);
	PUT(out->text, "type :%s to %s", action, text);
	PUT(text, "%s", out->brief);
	PUT(out->brief, "type :%s to %s", action, text);
}

static void name_sentinels(const struct format_ctx *s, const struct plan_step *step,
			   struct plan_text *out)
{
	size_t count = 0;

	for (size_t i = 0; i < step->server_count; i++)
		if (step->servers[i].sentinel_id != 0)
			ADD(out->text, "%s %s", count++ == 0 ? ", and start Sentinel" : " and",
			    NAME(s, step->servers[i].sentinel_id));
}

void plan_outline(const struct format_ctx *s, const struct plan_step *step, struct plan_text *out)
{
	const struct form_row *row = form_row(step->form);

	*out = (struct plan_text){.question = row->question ? row->question : ""};
	if (row->text)
		describe_form(s, step, out);
	else if (step->form == STEP_REPAIR_NETWORK)
		describe_network(s, step, out);
	else
		describe_fix(s, step, out);
	describe_backup(s, step, out);
	mention_doubt(s, step, out);
	name_sentinels(s, step, out);
	mention_kept_files(step, out);
	mention_preload(s, step, out);
	mention_service(s, step, out);
	mention_relative(s, step, out);
	mention_upstream(s, step, out);
	mention_monitored_replica(s, step, out);
	mention_restart(s, step, out);
	name_command(s, step, out);
}

void plan_describe(const struct format_ctx *s, const struct plan_step *step, struct plan_text *out)
{
	const struct form_row *row = form_row(step->form);

	plan_outline(s, step, out);
	for (size_t i = 0; i < step->wait_count; i++)
		text_append(out->after, sizeof(out->after), "%s %zu",
			    i > 0                  ? ","
			    : step->wait_count > 1 ? "after steps"
						   : "after step",
			    step->waits_for[i] + 1);
	describe_losses(s, step, false, out->loss);
	describe_preload_loss(s, step, out->loss);
	for (size_t i = 0; i < PLAN_ANSWERS_MAX && row->answers[i] != ANSWER_NONE; i++) {
		out->answers[out->answer_count++].answer = row->answers[i];
		describe_answer(s, step, row->answers[i], out->answers[i].consequence);
	}
}

bool plan_step_waits(const struct model *m, const struct plan_step *step)
{
	return plan_step_expectation(m, step, model_now_ms(m)).actor != ACTOR_NONE;
}

bool plan_form_is_on_host(enum plan_form form)
{
	const struct form_row *row = form_row(form);

	return row->answers[0] != ANSWER_NONE || row->kind == PLAN_STOP || form == STEP_REBUILD;
}

enum operator_answer plan_form_answer(enum plan_form form)
{
	return form_row(form)->answers[0];
}

bool plan_form_asks_relation(enum plan_form form)
{
	return answer_is_relation(form_row(form)->answers[0]);
}

const char *plan_action_at(const struct model *m, const struct plan_step *step, size_t index)
{
	enum plan_form form = plan_step_at(step, 0).form;
	const struct node *n = model_node(m, step->about.node_id);

	if (index == 0)
		return step->kind == PLAN_FIX ? problem_advice(m, &step->about)->action
					      : form_row(form)->action;
	/* Where a failover is refused, REPLICAOF NO ONE still promotes the chosen server. */
	return index == 1 && (form == STEP_PROMOTE || form == STEP_RESCUE) && n && !n->member
		   ? "repoint"
		   : NULL;
}

const char *plan_action(const struct model *m, const struct plan_step *step, int64_t now_ms)
{
	struct advice_query q = {.m = m, .about = &step->about, .step = step, .now_ms = now_ms};

	if (!step->is_ready || server_find_untested(m, model_group(m, step->about.group_id),
						    model_node(m, step->about.node_id)))
		return NULL;
	for (size_t i = 0; (q.action = plan_action_at(m, step, i)); i++)
		if ((step->kind == PLAN_FIX ? advice_check(m, q.action, q.about, now_ms)
					    : advice_check_query(&q)) != ADVICE_REFUSED)
			break;
	return q.action;
}
