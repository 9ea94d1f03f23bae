/*
 * demote: makes a replaced master that still accepts writes a replica of the new master. The same
 * transaction disconnects its clients, so that they look up the master again. Sentinels would do
 * this about ten seconds later; in standalone replication nothing else does. A cluster demotes its
 * old master by itself.
 *
 * A running Sentinel failover is not disturbed: the leader reconfigures the old master only
 * afterwards, and then finds a replica (sentinel.c:sentinelRefreshInstanceInfo). The leader then
 * also skips CONFIG REWRITE, so this action sends it.
 */
#include <stdio.h>
#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/commands/nodes.h"
#include "actions/consent/action_consent.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/copies/copy_text.h"
#include "analysis/drift/resync_check.h"
#include "analysis/membership/relatives.h"
#include "analysis/replication/data_loss.h"
#include "analysis/state/group_state.h"
#include "actions/failover/failover.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/rdb_version.h"
#include "model/replication/second_master.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/step_down.h"

enum demote_step {
	DEMOTE_LIST_CLIENTS, /* CLIENT LIST, to recognize clients that later stay on this server */
	DEMOTE_STEP_DOWN,
	DEMOTE_REWRITE, /* CONFIG REWRITE: Sentinels send it only if they demote the server */
	DEMOTE_VERIFY,
};

#define DEMOTE_COMMANDS_MAX 16

struct demotion {
	enum demote_step step;
	struct step_down down;
	bool sent;         /* the step's command was sent and has no reply yet */
	int64_t linked_ms; /* when the demoted server linked to the new master; 0: not yet */
	bool by_sentinels; /* Sentinels monitor the group, and clients ask them for the master */
	struct {
		enum demote_step step;
		size_t part; /* index of the command within the step-down (step_down.h) */
	} commands[DEMOTE_COMMANDS_MAX];
};

#define CLIENT_LIST_WAIT_MS 300 /* short, because writes are lost during the wait */

static const struct node *demote_find_second_master(const struct model *m,
						    const struct action_context *on,
						    const struct node **master);

/* --- the dialog ------------------------------------------------------------------------------- */

/*
 * The replication offset since the two masters diverged is only an upper bound, because PINGs and
 * the Sentinels' hello messages advance it too. After a restart, the offsets are not comparable.
 */
static void describe_loss(struct action *a, const struct model *m, const struct node *n,
			  const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	int64_t bytes = stray_bytes(n, master), changes = n->info.rdb_changes_since_last_save;
	const struct overwrite o = overwrite_node(m, n, master);
	char text[UNITS_BYTES], age[UNITS_BYTES], amount[COPY_TEXT_BYTES];

	if (bytes != FACT_UNKNOWN && o.loss < OVERWRITE_MAYBE)
		sheet_line_add(&a->sheet, HEALTH_OK, "lost",
			       "no write was seen that only this server has");
	else if (bytes != 0 && g && lost_writes_growing_at(m, g, n->id))
		sheet_line_add(&a->sheet, HEALTH_OK, "kept",
			       "%s%swrites that only this server has, for :give-back",
			       bytes == FACT_UNKNOWN ? "" : units_bytes(bytes, text),
			       bytes == FACT_UNKNOWN ? "" : " of ");
	else if (bytes > 0)
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "lost", "%s that only this server has",
			       copy_loss_text(&o.lost.survives, &o.kept.survives, amount));
	else if (changes != FACT_UNKNOWN && n->info.uptime_s != FACT_UNKNOWN)
		sheet_line_add(&a->sheet, changes > 0 ? HEALTH_CRITICAL : HEALTH_OK, "lost",
			       "changes there since its start %s ago or its last save: %s",
			       units_age(n->info.uptime_s * 1000, age), units_count(changes, text));
	else
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "lost",
			       "any writes that only this server has (size unknown)");
}

static void describe_data(struct action *a, const struct node *n, const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES], own[UNITS_BYTES], master_keys[UNITS_BYTES],
	    remedy[RESYNC_REMEDY_BYTES];

	endpoint_format(&master->addr, addr);
	sheet_line_add(&a->sheet, HEALTH_OK, "after it", "it is a replica of %s", addr);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "keys", "its %s %s replaced by the %s of %s",
		       units_count(n->info.keys, own), n->info.keys == 1 ? "key is" : "keys are",
		       units_count(master->info.keys, master_keys), addr);
	if (!rdb_can_load(n, master))
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "versions",
			       "it cannot load that data: it would be EMPTIED and never get in "
			       "sync. Upgrade it first");
	else if (resync_check(n, master, OBSTACLE_NONE, remedy))
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "resync",
			       "it may crash while it loads that data: %s", remedy);
}

static void describe_clients(struct action *a, const struct node *n)
{
	const struct demotion *d = a->plan;
	char clients[UNITS_BYTES];

	units_count(n->info.connected_clients, clients);
	if (d->down.how == STEP_DOWN_BARE)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "clients",
			       "%s connected: they stay, and get READONLY errors (the user lacks "
			       "+client|kill)",
			       clients);
	else if (d->by_sentinels)
		sheet_line_add(&a->sheet, HEALTH_OK, "clients",
			       "%s connected: each sees one closed connection, and finds the new "
			       "master through the Sentinels",
			       clients);
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "clients",
			       "%s connected: each sees one closed connection, and can only read "
			       "there afterwards",
			       clients);
}

/*
 * Warns of a Sentinel that has not heard of the new master yet, and still sends clients to the old
 * one.
 */
static void describe_outdated_sentinel(struct action *a, const struct model *m,
				       const struct node *n, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	const struct sentinel_view *view;
	char addr[ENDPOINT_TEXT_BYTES];

	if (!g || stray_word_of(m, g, n, master, &view) != STRAY_UNHEARD)
		return;
	sheet_line_add(&a->sheet, HEALTH_WARNING, "Sentinels",
		       "%s still sends clients to the old master: it has not heard of the new "
		       "one yet",
		       endpoint_format(&model_node(m, view->sentinel_id)->addr, addr));
}

static void describe_commands(struct action *a, const struct model *m, const struct node *master)
{
	const struct demotion *d = a->plan;
	char text[SENTENCE_BYTES];

	step_down_text(&d->down, &master->addr, text, sizeof(text));
	sheet_line_add(&a->sheet, HEALTH_OK, "commands", "%s%s", text,
		       action_rewrite_policy(a, m) == REWRITE_NEVER ? "" : "; CONFIG REWRITE");
	sheet_mark_commands(&a->sheet, a->sheet.line_count - 1, SHEET_EXTRA_COMMAND);
}

/* Fills the confirmation dialog. */
static void demote_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *master, *n = demote_find_second_master(m, &a->on, &master);

	if (!n || n->info_at_ms == 0)
		return;
	describe_loss(a, m, n, master);
	describe_data(a, n, master);
	describe_clients(a, n);
	describe_outdated_sentinel(a, m, n, master);
	describe_commands(a, m, master);
	failover_brief_permission(a, m, now_ms);
}

/* --- finding the second master ---------------------------------------------------------------- */

static const struct node *stray_of(const struct model *m, const struct group *g,
				   const struct node **master)
{
	struct stray_master stray;

	if (!g || !stray_master_of(m, g, &stray))
		return NULL;
	*master = model_node(m, stray.master_id);
	return model_node(m, stray.node_id);
}

/*
 * A replaced master belongs to no group until the Sentinels list it as a replica, so search all
 * groups.
 */
static const struct node *find_ungrouped_stray(const struct model *m, const struct node *n,
					       const struct node **master)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; d && i < d->group_count; i++)
		if (stray_of(m, d->groups[i], master) == n)
			return n;
	return NULL;
}

/* Only the operator knows which of two related masters is the second one. */
static const struct node *find_with_relative(const struct model *m, const struct node *n,
					     const struct node **master)
{
	const struct group *g = model_group(m, n->group_id);

	if (!node_says_master(n) || !node_is_master_of(m, n, g) || g->view_count > 0 ||
	    !master_with_shared_history(m, n))
		return NULL;
	*master = group_relative(m, g, NULL);
	return *master && node_says_master(*master) ? n : NULL;
}

/* Returns the selected node if it is a second master, else the second master of its group, or NULL.
 * Sets *master to the master that it should replicate from. */
static const struct node *demote_find_second_master(const struct model *m,
						    const struct action_context *on,
						    const struct node **master)
{
	const struct node *n = action_node(m, on), *stray;

	if (on->step.intent) {
		*master = model_node(m, on->step.target_id);
		return *master ? n : NULL;
	}
	if (!n || left_behind_by(m, n, master))
		return n;
	stray = stray_of(m, model_group(m, on->group_id), master);
	if (!stray && n->group_id == 0)
		stray = find_ungrouped_stray(m, n, master);
	return stray ? stray : find_with_relative(m, n, master);
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct node *master;

	(void)now_ms;
	return demote_find_second_master(m, on, &master) != NULL;
}

/* --- preconditions ---------------------------------------------------------------------------- */

static bool block_during_failover(struct action *a, const struct group *g, const char *addr)
{
	const struct sentinel_view *best = group_best_view(g);
	int64_t timeout_ms = best ? best->facts.failover_timeout_ms : FACT_UNKNOWN;
	char time[UNITS_BYTES];

	return action_block(a, "%s is being replaced: wait up to %s, then press 6 to check", addr,
			    timeout_ms > 0 ? units_age(timeout_ms, time) : "failover-timeout");
}

/* Blocks the action if the Sentinels disagree about the master, or are replacing it. */
static bool sentinels_agree(struct action *a, const struct model *m, const struct node *n,
			    const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	const struct sentinel_view *view;
	enum stray_word agreement = g ? stray_word_of(m, g, n, master, &view) : STRAY_AGREED;
	char addr[ENDPOINT_TEXT_BYTES];

	if (agreement == STRAY_MOVING)
		return block_during_failover(a, g, endpoint_format(&master->addr, addr));
	if (agreement == STRAY_DISPUTED)
		return action_block(
		    a, "the Sentinels disagree: for %s this one is the right master. Press 6",
		    endpoint_format(&model_node(m, view->sentinel_id)->addr, addr));
	return true;
}

static bool can_demote(struct action *a, const struct model *m, const struct node *n,
		       const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (!node_answers(n))
		return action_block(a, "it does not answer: start it as a replica of %s",
				    endpoint_format(&master->addr, addr));
	if (!node_says_master(n))
		return action_block(a, "it is already a replica");
	endpoint_format(&master->addr, addr);
	if (!node_says_master(master))
		return action_block(a, "%s was promoted, but is not master now", addr);
	if (!node_answers(master))
		return action_block(a, "%s was promoted, but does not answer", addr);
	return action_check_address(a, m, master, n) && sentinels_agree(a, m, n, master);
}

/* Blocks the action, and explains why there is no second master to demote. */
static bool block_no_second_master(struct action *a, const struct model *m)
{
	const struct node *n = action_node(m, &a->on), *master;
	const struct group *g = model_group(m, a->on.group_id);
	char addr[ENDPOINT_TEXT_BYTES];

	master = g ? model_node(m, g->master_id) : NULL;
	if (n && master && n != master && node_says_master(n) && !node_answers(master))
		return action_block(a, "%s was promoted, but does not answer",
				    endpoint_format(&master->addr, addr));
	return action_block(a, "it is not a second master");
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *master = NULL, *n = demote_find_second_master(m, &a->on, &master);
	struct demotion *d = mem_alloc(sizeof(*d));
	const struct group *g;
	char port[8];

	(void)now_ms;
	a->plan = d;
	a->by_commands = true;
	a->sheet.confirm_what = "the second master";
	if (n)
		a->on.node_id = n->id;
	if (!action_node_prepare(a, m))
		return false;
	if (!n)
		return block_no_second_master(a, m);
	g = model_group(m, master->group_id);
	a->on.group_id = g ? g->id : a->on.group_id;
	d->by_sentinels = g && g->view_count > 0;
	snprintf(port, sizeof(port), "%u", master->addr.port);
	const char *const argv[] = {"REPLICAOF", master->addr.host, port};
	action_set_argv(a, 3, argv);
	a->master_id = master->id;
	return can_demote(a, m, n, master);
}

enum { CHECK_REPLICAOF, CHECK_CLIENT_KILL };

static bool build_check(const struct action *a, const struct model *m, size_t checks_sent,
			struct action_command *out)
{
	static const enum acl_probe probes[] = {
	    [CHECK_REPLICAOF] = ACL_PROBE_REPLICAOF, [CHECK_CLIENT_KILL] = ACL_PROBE_CLIENT_KILL};

	return checks_sent < sizeof(probes) / sizeof(probes[0]) &&
	       acl_probe_is_needed(m, a->target_ids[0]) &&
	       acl_probe_command(probes[checks_sent], a->target_ids[0], out);
}

/* If CLIENT KILL is denied, falls back to REPLICAOF alone. Clients then get READONLY errors. */
static bool handle_check_reply(struct action *a, const struct action_reply *reply, int64_t now_ms)
{
	struct demotion *d = a->plan;

	(void)now_ms;
	if (reply->error != ERROR_NOPERM || a->may.questions - 1 != CHECK_CLIENT_KILL)
		return false;
	d->down.how = STEP_DOWN_BARE;
	return true;
}

/* --- commands --------------------------------------------------------------------------------- */

/* Omits MULTI and EXEC, because each listed command may get its own connection. */
static bool command_at(const struct action *a, const struct model *m, size_t index,
		       struct action_command *out)
{
	if (++index >= STEP_DOWN_EXEC)
		return index == STEP_DOWN_EXEC && action_rewrite_policy(a, m) != REWRITE_NEVER &&
		       ACTION_COMMAND(out, a->target_ids[0], "CONFIG", "REWRITE");
	step_down_command(a->target_ids[0], &model_node(m, a->master_id)->addr, index, out);
	return true;
}

static bool record_command(struct action *a, enum demote_step step, size_t part)
{
	struct demotion *d = a->plan;

	d->commands[a->command_count].step = step;
	d->commands[a->command_count++].part = part;
	return true;
}

static void enter(struct demotion *d, enum demote_step step)
{
	d->step = step;
	d->sent = false;
}

/* Lists the clients before the demotion, to recognize those that later return to the old master. */
static void wait_for_client_list(struct action *a, const struct model *m, const struct node *old,
				 const struct node *master, int64_t now_ms)
{
	if (!a->felt) {
		client_impact_begin(a, m, old, now_ms, false);
		client_impact_promoted(a, master->id, false);
	}
	if (client_impact_node_to_list(a, now_ms) == 0 || now_ms - a->sent_ms > CLIENT_LIST_WAIT_MS)
		enter(a->plan, DEMOTE_STEP_DOWN);
}

/* The check must precede MULTI. */
static bool may_step_down(struct action *a, const struct model *m, const struct node *old,
			  const struct node *master, int64_t now_ms)
{
	struct consent_answer answer = action_may_change(a, m, CHANGE_FOLLOW, old->id, master->id);
	char obstacle[CONSENT_TEXT_BYTES];

	if (answer.verdict == CONSENT_GIVEN)
		return true;
	if (consent_is_refusal(answer) || now_ms - a->sent_ms > CONSENT_REPLY_MS)
		action_end(a, ACTION_FAILED, "nothing was changed: %s",
			   consent_text(a->consent, answer, obstacle));
	return false;
}

static bool step_down(struct action *a, const struct node *old, const struct node *master,
		      struct action_command *out)
{
	struct demotion *d = a->plan;
	size_t part = step_down_next(&d->down, old->id, &master->addr, out);

	d->sent = !d->down.in_progress;
	return record_command(a, DEMOTE_STEP_DOWN, part);
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	struct demotion *d = a->plan;
	const struct node *old = failover_bound_node(m, a->on.deployment_id, &a->targets[0]);
	const struct node *master = failover_bound_node(m, a->on.deployment_id, &a->master);

	if (!old || !master || d->sent ||
	    a->command_count + STEP_DOWN_COMMANDS >= DEMOTE_COMMANDS_MAX)
		return false;
	if (d->step == DEMOTE_LIST_CLIENTS)
		wait_for_client_list(a, m, old, master, now_ms);
	if (d->step == DEMOTE_STEP_DOWN)
		return may_step_down(a, m, old, master, now_ms) && step_down(a, old, master, out);
	if (d->step == DEMOTE_REWRITE && action_rewrite_policy(a, m) == REWRITE_NEVER)
		enter(d, DEMOTE_VERIFY);
	if (d->step != DEMOTE_REWRITE)
		return false;
	*out =
	    (struct action_command){.node_id = old->id, .argc = 2, .argv = {"CONFIG", "REWRITE"}};
	d->sent = true;
	return record_command(a, DEMOTE_REWRITE, 0);
}

/* --- replies and result ----------------------------------------------------------------------- */

static void handle_step_down_reply(struct action *a, size_t part, const struct action_reply *reply,
				   int64_t now_ms)
{
	struct demotion *d = a->plan;

	if (d->step != DEMOTE_STEP_DOWN) /* an earlier reply has already ended the step */
		return;
	switch (step_down_replied(&d->down, part, reply)) {
	case STEP_DOWN_DONE:
		client_impact_disconnected(a, now_ms);
		enter(d, d->by_sentinels ? DEMOTE_REWRITE : DEMOTE_VERIFY);
		action_go_on(a, ACTION_ACCEPTED, "it no longer accepts writes");
		break;
	case STEP_DOWN_UNCONFIRMED: /* later polls show whether the demotion ran */
		client_impact_disconnected(a, now_ms);
		enter(d, d->by_sentinels ? DEMOTE_REWRITE : DEMOTE_VERIFY);
		break;
	case STEP_DOWN_RETRY:
		d->sent = false;
		break;
	case STEP_DOWN_REFUSED:
		action_end(a, ACTION_REFUSED, "refused: %s", reply->text);
		break;
	case STEP_DOWN_PENDING:
		break;
	}
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	struct demotion *d = a->plan;

	(void)m;
	if (index >= a->command_count)
		return;
	if (d->commands[index].step == DEMOTE_STEP_DOWN) {
		handle_step_down_reply(a, d->commands[index].part, reply, now_ms);
		return;
	}
	enter(d, DEMOTE_VERIFY); /* the verification reports a failed rewrite */
}

/* Adds the verdict on data loss, and a warning about remaining clients, to the result. */
static void append_warnings(struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	char verdict[SENTENCE_BYTES] = "", staying[SENTENCE_BYTES] = "";

	/* A certain loss is in the outcome already: see action_loss_conclude. */
	if (g && (a->loss.level != OVERWRITE_BETTER || a->loss.is_saved))
		action_loss_verdict(a, m, g, verdict);
	if (client_impact_format_staying(a, m, staying, sizeof(staying)))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "clients", "%s", staying);
	text_append(a->outcome, sizeof(a->outcome), "%s%s%s%s", verdict[0] ? "; " : "", verdict,
		    staying[0] ? "; " : "", staying);
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", a->outcome);
}

/* The writes may have been stored only after the confirmation. */
static bool has_kept_writes(const struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct kept_writes *k = g ? lost_writes_latest_open(g, NULL) : NULL;

	return k && model_node_resolve(m, k->facts.old_master_id) ==
			model_node_resolve(m, a->target_ids[0]);
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	struct demotion *d = a->plan;

	if (d->linked_ms == 0 && attached_is_linked(a, m))
		d->linked_ms = now_ms;
	if (d->step == DEMOTE_VERIFY && client_impact_waits(a, now_ms))
		return;
	a->loss.is_saved |= has_kept_writes(a, m);
	attached_follow(a, m, d->linked_ms != 0 ? d->linked_ms : now_ms);
	if (a->stage == ACTION_VERIFIED)
		append_warnings(a, m);
}

/* redoubt can quit immediately: a demotion that was sent needs no rollback or completion. */
static bool stop(struct action *a, int64_t now_ms)
{
	(void)now_ms;
	if (a->command_count == 0)
		action_end(a, ACTION_FAILED,
			   "nothing was changed: stopped before anything was sent");
	return false;
}

const struct action_kind action_demote = {
    .name = "demote",
    .undoable = UNDOABLE_ROLES,
    .label = "Make it a replica",
    .help = "demote a second master; its new writes are lost",
    .data_loss = "writes that only the old master has, unless redoubt has kept them",
    .impact = "clients of the old master must reconnect to the new master",
    .needs_confirm = true,
    .changes = true,
    .overwrites_target = true,
    .picks_server = true,
    .needs_roles = true,
    .needs_full_view = true,
    .changes_roles = true,
    .role_files = ROLE_FILES_TARGET,
    .urgency = URGENCY_EMERGENCY,
    .live = true,
    .applies = applies,
    .prepare = prepare,
    .command_at = command_at,
    .ask = build_check,
    .heard = handle_check_reply,
    .brief = demote_describe,
    .follow = check_progress,
    .next = next,
    .replied = replied,
    .stop = stop,
};
