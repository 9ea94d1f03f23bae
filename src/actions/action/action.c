#include "actions/action/action.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/action/support.h"
#include "actions/consent/action_consent.h"
#include "actions/membership/newcomer.h"
#include "actions/setting/set_setting.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "actions/switchover/switchover.h"
#include "actions/preflight/preflight.h"
#include "actions/plan/step_commands.h"
#include "actions/failover/failover.h"
#include "actions/action/manager_warning.h"

const struct action_kind *const action_kinds[] = {
    &action_failover,
    &action_repair,
    &action_demote,
    &action_repoint,
    &action_replicate,
    &action_meet,
    &action_forget,
    &action_close_slot,
    &action_ckquorum,
    &action_reset,
    &action_clear_ghost,
    &action_set_quorum,
    &action_set_down_after,
    &action_set_failover_timeout,
    &action_set_parallel_syncs,
    &action_flushconfig,
    &action_rewrite,
    &action_bgsave,
    &action_ping,
    &action_stop_script,
    &action_disconnect,
    &action_disconnect_stuck,
    &action_end_monitor,
    &action_look_at_key,
    &action_hot_keys,
    &action_to_copy,
    &action_add_replica,
    &action_add_node,
};
const size_t action_kind_count = sizeof(action_kinds) / sizeof(action_kinds[0]);

const struct action_kind *action_kind_named(const char *name)
{
	static const struct action_kind *const of_plan[] = {&action_assign_slots, &action_cover_slots,
							    &action_unmonitor, &action_fix, &action_set_setting};
	for (size_t i = 0; i < action_kind_count; i++)
		if (strcmp(action_kinds[i]->name, name) == 0)
			return action_kinds[i];
	for (size_t i = 0; i < sizeof(of_plan) / sizeof(of_plan[0]); i++)
		if (strcmp(of_plan[i]->name, name) == 0)
			return of_plan[i];
	return NULL;
}

bool action_block(struct action *a, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(a->blocked, sizeof(a->blocked), fmt, ap);
	va_end(ap);
	return false;
}

void action_set_argv(struct action *a, int argc, const char *const *argv)
{
	a->argc = argc < ACTION_ARGV_MAX ? argc : ACTION_ARGV_MAX;
	for (int i = 0; i < a->argc; i++)
		snprintf(a->argv[i], sizeof(a->argv[i]), "%s", argv[i]);
}

char *action_words(int argc, const char (*argv)[NAME_BYTES], char *out, size_t size)
{
	out[0] = '\0';
	for (int i = 0; i < argc; i++) {
		const char *quote = argv[i][0] == '\0' || strchr(argv[i], ' ') ? "\"" : "";
		text_append(out, size, "%s%s%s%s", i > 0 ? " " : "", quote, argv[i], quote);
	}
	return out;
}

char *action_command_text(const struct action *a, char *out, size_t size)
{
	return action_words(a->argc, (const char(*)[NAME_BYTES])a->argv, out, size);
}

static void describe_targets(struct action *a, const struct model *m)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	char addr[ENDPOINT_TEXT_BYTES];
	if (n == NULL) {
		a->sheet.target[0] = '\0';
		return;
	}
	endpoint_format(&n->addr, addr);
	if (a->whom[0] != '\0') {
		snprintf(a->sheet.target, sizeof(a->sheet.target), "%s", a->whom);
		return;
	}
	/* A test of the connection goes to one node many times. */
	if (a->target_ids[a->target_count - 1] == n->id)
		text_format(a->sheet.target, sizeof(a->sheet.target), "%s  (%s)", addr,
			    role_name(node_role(m, n)));
	else if (a->kind->in_turn)
		text_format(a->sheet.target, sizeof(a->sheet.target),
			    "%zu Sentinels, one after the other, first %s", a->target_count, addr);
	else
		text_format(a->sheet.target, sizeof(a->sheet.target),
			    "%zu Sentinels: %s and %zu more", a->target_count, addr,
			    a->target_count - 1);
}

const struct group *action_group(struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *n = model_node(m, a->on.node_id);
	if (g == NULL) {
		action_block(a, "select a master or one of its replicas first");
		return NULL;
	}
	/* Sentinels are in no group, nor is a node between two switches: where the command names only the
	 * master, they stand for the group that was selected with them. */
	bool member =
	    n == NULL || n->group_id == g->id ||
	    (n->group_id == 0 && n->deployment_id == g->deployment_id && g->view_count > 0);
	if (g->deployment_id == a->on.deployment_id && member)
		return g;
	action_block(a, "the selection belongs to another deployment; select again");
	return NULL;
}

static void bind_node(struct action_bound *b, const struct model *m, uint32_t id)
{
	const struct node *n = model_node(m, id);
	*b = (struct action_bound){.id = id};
	if (n == NULL)
		return;
	memcpy(b->run_id, n->run_id, sizeof(b->run_id));
	memcpy(b->cluster_id, n->cluster_id, sizeof(b->cluster_id));
	b->addr = n->addr;
}

static void bind_nodes(struct action *a, const struct model *m)
{
	bind_node(&a->old_master, m, a->old_master_id);
	bind_node(&a->candidate, m, a->candidate_id);
	for (size_t i = 0; i < a->target_count; i++)
		bind_node(&a->targets[i], m, a->target_ids[i]);
}

/* A restart at the same address is the same server; the id at another address is not. */
bool action_bound_is(const struct model *m, const struct action_bound *b, const struct node *n)
{
	if (n == NULL || b->id == 0)
		return false;
	if (b->run_id[0] != '\0' && strcmp(b->run_id, n->run_id) == 0)
		return true;
	return n->id == model_node_resolve(m, b->id) && node_is_at(m, n, &b->addr);
}

/* Only a dialog that is followed (consent/shown.h) can show a restarted member, and be confirmed for it. */
enum comparison { AS_OPENED, AS_FOLLOWED };

static bool bound_holds(const struct action *a, const struct action_bound *b, const struct model *m,
			enum comparison how)
{
	const struct node *n = model_node(m, b->id);
	if (n == NULL)
		return b->id == 0;
	if (text_conflicts(b->run_id, n->run_id) && (how == AS_OPENED || shown_has_left(a, m, n->id)))
		return false;
	return !text_conflicts(b->cluster_id, n->cluster_id) && node_is_at(m, n, &b->addr);
}

static const struct action_bound *broken_bound(const struct action *a, const struct model *m,
					       enum comparison how)
{
	if (!bound_holds(a, &a->old_master, m, how))
		return &a->old_master;
	if (!bound_holds(a, &a->candidate, m, how))
		return &a->candidate;
	for (size_t i = 0; i < a->target_count; i++)
		if (!bound_holds(a, &a->targets[i], m, how))
			return &a->targets[i];
	return NULL;
}

bool action_server_was_replaced(const struct action *a, const struct model *m)
{
	return broken_bound(a, m, AS_OPENED) != NULL;
}

bool action_conflicts(const struct action *running, const struct action_context *on)
{
	if (!running->kind->changes || running->kind->yields || running->awaits_replicas ||
	    (running->stage != ACTION_SENT && running->stage != ACTION_ACCEPTED))
		return false;
	if (on->group_id != 0 && running->on.group_id == on->group_id)
		return true;
	if (on->setting.scope == SETTING_SCOPE_CLUSTER || running->on.setting.scope == SETTING_SCOPE_CLUSTER)
		return on->deployment_id == running->on.deployment_id;
	return on->node_id != 0 &&
	       (on->node_id == running->old_master_id || on->node_id == running->candidate_id ||
		on->node_id == running->on.node_id);
}

bool action_goes_beside(const struct action_kind *kind, const struct action *running)
{
	return kind == &action_demote && running->kind == &action_failover &&
	       running->new_master_id != 0 &&
	       (!running->by_commands || failover_mode_has(running->mode, MODE_DEMOTES_LATER));
}

static bool passes_preflight(struct action *a, const struct model *m)
{
	struct preflight_result result;
	preflight_check_model(a, m, &result);
	return result.verdict != PREFLIGHT_REFUSE || action_block(a, "%s", result.reason);
}

/* Runs the checks of the dialog, and picks targets and command. False: a->blocked has the reason. */
static bool action_prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	bool ready = a->kind->prepare(a, m, now_ms) && passes_preflight(a, m);
	a->is_only_refused = ready && a->refusal != NULL && a->kind->changes;
	if (a->is_only_refused)
		ready = action_block(a, "%s", a->refusal);
	if (ready && a->may.state == MAY_NO)
		ready = action_block(a, "the user lacks %s there: grant it with ACL SETUSER",
				     a->may.lacks);
	/* Nothing is confirmed by an empty line. */
	if (ready && a->kind->needs_confirm && a->sheet.confirm[0] == '\0')
		ready = action_block(a, "it has no name that could be typed");
	action_command_text(a, a->sheet.command, sizeof(a->sheet.command));
	describe_targets(a, m);
	return ready;
}

bool action_would_work(struct action *a, const struct model *m, int64_t now_ms)
{
	return action_prepare(a, m, now_ms) &&
	       !(a->kind->predicts_error && a->kind->predicts_error(a, m, now_ms));
}

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	struct preflight_result result;
	a->kind->brief(a, m, now_ms);
	shown_describe_departures(a);
	action_loss_of(a, m, &a->loss);
	preflight_check_model(a, m, &result);
	if (result.verdict == PREFLIGHT_DELAY || result.verdict == PREFLIGHT_WAIT)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "waits", "%s%s", result.reason,
			       result.progress);
	if (a->kind->urgency != URGENCY_NONE && a->kind != &action_fix && a->kind != &action_set_setting &&
	    !a->kind->adds_member && a->blocked[0] == '\0')
		config_files_describe(&a->sheet, m, a->on.group_id, a->declines_rewrite);
	if (a->kind->changes_roles && a->blocked[0] == '\0')
		manager_warning_add(&a->sheet, m, model_group(m, a->on.group_id));
	operator_warning_add(&a->sheet, m, a->on.group_id, a->kind->undoable);
	if (a->kind->changes && a->blocked[0] == '\0')
		support_warning_add(&a->sheet, m, &a->on);
}

/* True if only the size of the server's integers limits the value. */
static bool is_unbounded(const struct action_param *p)
{
	return p->max >= INT32_MAX;
}

static void write_sheet(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct action_param *p = a->kind->param;
	bool ready = action_prepare(a, m, now_ms);
	a->words = (struct action_wording){a->kind->label, a->kind->help, a->kind->impact,
					   a->kind->data_loss};
	sheet_shorten_confirmation(&a->sheet, m, a->on.deployment_id);
	bind_nodes(a, m);
	a->opened_in_stall = failover_awaits_master(a, m);
	brief(a, m, now_ms);
	action_consent_begin(a, m, now_ms);
	text_format(a->sheet.title, sizeof(a->sheet.title), "%s  %s", a->words.label, a->subject);
	a->sheet.state = !ready                       ? SHEET_BLOCKED
			 : a->kind->awaits != NULL    ? a->kind->awaits(a)
			 : p != NULL && !a->has_value ? SHEET_VALUE
						      : SHEET_CONFIRM;
	if (ready && (a->kind->only_tells || (a->sheet.is_check && a->target_count == 0)))
		a->sheet.state = SHEET_DONE;
	if (p != NULL && is_unbounded(p))
		text_format(a->sheet.value, sizeof(a->sheet.value), "%s, at least %lld %s", p->name, (long long)p->min, p->unit);
	else if (p != NULL)
		text_format(a->sheet.value, sizeof(a->sheet.value), "%s, %lld to %lld %s", p->name,
			    (long long)p->min, (long long)p->max, p->unit);
	if (!ready)
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", a->blocked);
	else if (!a->kind->needs_confirm)
		a->sheet.confirm[0] = '\0';
	shown_compare(a, m, now_ms);
}

uint32_t action_new_id(void)
{
	static uint32_t last_id;
	return ++last_id;
}

struct action *action_open(const struct action_kind *kind, const struct action_context *on,
			   const struct model *m, const char *refusal, int64_t now_ms)
{
	struct action *a = mem_alloc(sizeof(*a));
	a->id = action_new_id();
	a->kind = kind;
	a->on = *on;
	a->refusal = refusal;
	a->sheet.opened_ms = now_ms;
	write_sheet(a, m, now_ms);
	return a;
}

void action_free(struct action *a)
{
	if (a != NULL) {
		free(a->plan);
		free(a->consent);
		switchover_free(a->switchover);
		free(a->felt);
	}
	free(a);
}

/* Prepares the action again, with a new id, so that replies to earlier requests are dropped. `mode` may be NULL. */
static void reopen(struct action *a, const struct model *m, const struct failover_mode *mode,
		   int64_t now_ms)
{
	struct action fresh = {
	    .id = action_new_id(),
	    .kind = a->kind,
	    .on = a->on,
	    .refusal = a->refusal,
	    .mode = mode,
	    .anyway = a->anyway,
	    .declines_rewrite = a->declines_rewrite,
	    .has_value = a->has_value,
	    .value = a->value,
	    .shown = {.changed_ms = a->shown.changed_ms},
	    .sheet = {.opened_ms = a->sheet.opened_ms, .shows_details = a->sheet.shows_details}};
	free(a->plan);
	free(a->consent);
	switchover_free(a->switchover);
	*a = fresh;
	write_sheet(a, m, now_ms);
}

void action_reopen(struct action *a, const struct model *m, int64_t now_ms)
{
	reopen(a, m, NULL, now_ms);
}

bool action_set_value(struct action *a, const struct model *m, const char *typed, int64_t now_ms)
{
	const struct action_param *p = a->kind->param;
	int64_t value;
	if (a->sheet.state != SHEET_VALUE)
		return false;
	if (p == NULL)
		return a->kind->take_value(a, m, typed, now_ms);
	if (!number_parse(typed, strlen(typed), p->min, p->max, &value)) {
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s must be a number from %lld", p->name,
			    (long long)p->min);
		if (is_unbounded(p))
			text_append(a->sheet.outcome, sizeof(a->sheet.outcome), " up, without a unit");
		else
			text_append(a->sheet.outcome, sizeof(a->sheet.outcome), " to %lld", (long long)p->max);
		return false;
	}
	a->has_value = true;
	a->value = value;
	reopen(a, m, NULL, now_ms);
	return true;
}

/* --- menus ------------------------------------------------------------------------------------- */

bool action_applies(const struct action_kind *kind, const struct action_context *on,
		    const struct model *m, int64_t now_ms)
{
	if (kind->applies != NULL)
		return kind->applies(m, on, now_ms);
	return model_group(m, on->group_id) != NULL;
}

void action_preview(const struct action_kind *kind, const struct action_context *on,
		    const struct model *m, const char *refusal, int64_t now_ms,
		    struct menu_entry *out)
{
	struct action *a = mem_alloc(sizeof(*a));
	a->kind = kind;
	a->on = *on;
	action_prepare(a, m, now_ms);
	*out = (struct menu_entry){.name = kind->name,
				   .label = kind->label,
				   .help = kind->help,
				   .needs_confirm = kind->needs_confirm};
	memcpy(out->command, a->sheet.command, sizeof(out->command));
	memcpy(out->target, a->sheet.target, sizeof(out->target));
	if (kind->preview != NULL)
		kind->preview(a, out);
	/* What holds for all of them goes before what is in the way of one. */
	text_format(out->blocked, sizeof(out->blocked), "%s",
		    refusal != NULL && kind->changes ? refusal : a->blocked);
	action_free(a);
}

/* --- right before sending ---------------------------------------------------------------------- */

static bool same_command(const struct action *a, const struct action *again)
{
	if (again->target_count == 0 || again->target_ids[0] != a->target_ids[0] ||
	    (a->kind->changes &&
	     memcmp(again->target_ids, a->target_ids, sizeof(a->target_ids)) != 0) ||
	    again->argc != a->argc || memcmp(again->argv, a->argv, sizeof(a->argv)) != 0)
		return false;
	return !a->kind->changes || (strcmp(again->sheet.confirm, a->sheet.confirm) == 0 &&
				     strcmp(again->sheet.target, a->sheet.target) == 0);
}

static bool target_is_silent(const struct action *a, const struct action *again,
			     const struct model *m)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	return again->target_ids[0] != a->target_ids[0] && (n == NULL || !node_is_connected(n));
}

/* What spoke for it does not speak for it any more, and is not looked at again. */
static void stop_lines(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->kind->live) {
		a->sheet.line_count = 0;
		brief(a, m, now_ms);
	}
	sheet_lines_before(&a->sheet, "as it was when it was blocked:");
}

/* A direct switchover lists a command for each replica and Sentinel, and these come and go. */
static void take_commands(struct action *a, struct action *again)
{
	struct switchover *outdated = a->switchover;
	a->switchover = again->switchover;
	again->switchover = outdated;
}

/* Only what the operator read on the sheet may be sent: same command, same node, same master, same
 * epoch, and behind each of them the same process. */
static bool still_holds(struct action *a, const struct model *m, const char *prefix,
			enum comparison how, int64_t now_ms)
{
	struct action *again = mem_alloc(sizeof(*again));
	again->kind = a->kind;
	again->on = a->on;
	again->mode = a->mode;
	again->anyway = a->anyway;
	again->has_value = a->has_value;
	again->value = a->value;
	again->target_ids[0] = a->target_ids[0]; /* for an action that has a choice of targets */
	/* The replica on the sheet, even if another one has a little more of the data by now. */
	if (a->candidate_id != 0)
		again->on.node_id = a->candidate_id;
	else if (a->old_master_id != 0 && model_node_resolve(m, a->on.node_id) == a->old_master_id)
		again->on.node_id = 0; /* who was master then is not chosen now */
	bool ready = a->kind->prepare(again, m, now_ms);
	const struct action_bound *broken = broken_bound(a, m, how);
	const char *changed = NULL;
	char words[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];
	describe_targets(again, m);
	if (ready && (again->old_master_id != a->old_master_id))
		changed = "the master has changed";
	else if (ready && again->epoch != a->epoch)
		changed = "the epoch has changed";
	else if (ready && again->fingerprint != a->fingerprint)
		changed = "the facts in this dialog have changed: open it again";
	else if (ready && broken != NULL) {
		text_format(words, sizeof(words), "%s was restarted",
			    endpoint_format(&broken->addr, addr));
		changed = words;
	} else if (ready && target_is_silent(a, again, m))
		changed = "the server that it would go to no longer answers";
	else if (ready && again->mode != a->mode) {
		text_format(words, sizeof(words), "%s: open it again", again->instead);
		changed = words;
	} else if (ready && !same_command(a, again))
		changed = "the command would be different now";
	if (!ready || changed != NULL) {
		a->sheet.state = SHEET_BLOCKED;
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s%s", prefix,
			    changed != NULL ? changed : again->blocked);
		stop_lines(a, m, now_ms);
	} else {
		/* A master that answers again can be asked for more. */
		memcpy(a->offered, again->offered, sizeof(a->offered));
		a->offered_count = again->offered_count;
		a->on.lists_all_modes = again->on.lists_all_modes;
		if (how == AS_FOLLOWED && switchover_is_direct(a))
			take_commands(a, again);
	}
	if (again->stall_allowance_ms > a->stall_allowance_ms)
		a->stall_allowance_ms = again->stall_allowance_ms;
	memcpy(a->worse, again->worse, sizeof(a->worse));
	action_free(again);
	return ready && changed == NULL;
}

bool action_still_holds(struct action *a, const struct model *m, const char *prefix, int64_t now_ms)
{
	return still_holds(a, m, prefix, AS_OPENED, now_ms);
}

void action_refuse(struct action *a, const struct model *m, const char *why, int64_t now_ms)
{
	a->sheet.state = SHEET_BLOCKED;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "not sent: %s", why);
	stop_lines(a, m, now_ms);
}

bool action_recheck(struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_loss loss;
	if (!action_still_holds(a, m, "not sent: ", now_ms))
		return false;
	/* A failover has its own checks, and lets the operator choose another server. */
	if (a->on.step.intent != INTENT_NONE && a->kind != &action_failover &&
	    !step_is_due(m, &a->on, now_ms)) {
		action_refuse(a, m, "the recovery plan has changed", now_ms);
		return false;
	}
	action_loss_of(a, m, &loss);
	if (loss.level < OVERWRITE_MAYBE ||
	    (action_overwrites(a) && loss.is_reachable <= a->loss.is_reachable))
		return true;
	action_refuse(a, m, loss.remedy, now_ms);
	return false;
}

/* --- while the dialog is open ------------------------------------------------------------------ */

/* A failover of somebody else ends the failover dialog for good, even if it is aborted. */
static bool obstacle_may_end(const struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	if (!shown_is_followed(a) || g == NULL || a->may.state == MAY_NO)
		return false;
	return a->kind != &action_failover || (model_node_resolve(m, g->master_id) == a->old_master_id &&
					       !group_failover_running(m, g, now_ms));
}

static bool dialog_holds(struct action *a, const struct model *m, int64_t now_ms)
{
	return still_holds(a, m, "", shown_is_followed(a) ? AS_FOLLOWED : AS_OPENED, now_ms);
}

/* A failover keeps its candidate, unless that can no longer be promoted without harm. */
static void reopen_with_candidate(struct action *a, const struct model *m, int64_t now_ms)
{
	uint32_t selected_id = a->on.node_id;
	if (a->kind == &action_failover && a->candidate_id != 0) {
		a->on.node_id = a->candidate_id;
		reopen(a, m, NULL, now_ms);
		a->on.node_id = selected_id;
		if (a->sheet.state == SHEET_CONFIRM && !action_overwrites(a))
			return;
	}
	reopen(a, m, NULL, now_ms);
}

/* A new process may have other data, settings and permissions, so the dialog starts anew. */
static void follow_restart(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct action_bound *broken = broken_bound(a, m, AS_OPENED);
	const struct endpoint *restarted = broken != NULL ? &broken->addr : shown_replaced_master(a);
	if (restarted == NULL)
		return;
	const struct endpoint addr = *restarted;
	reopen_with_candidate(a, m, now_ms);
	shown_report_restart(a, &addr, now_ms);
}

/* Unblocks the dialog, with the same mode and candidate, once all that it has shown holds again. */
static void try_to_resume(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sheet *blocked = mem_alloc(sizeof(*blocked));
	*blocked = a->sheet;
	a->may_resume = obstacle_may_end(a, m, now_ms);
	if (!a->may_resume || !dialog_holds(a, m, now_ms)) {
		a->sheet = *blocked;
	} else if (a->kind->awaits != NULL) { /* it must query its server again */
		follow_restart(a, m, now_ms);
		if (a->may_resume)
			reopen(a, m, NULL, now_ms);
	} else {
		a->sheet.state = SHEET_CONFIRM;
		a->sheet.outcome[0] = '\0';
		a->may_resume = false;
	}
	free(blocked);
}

/* True if the dialog has been blocked since it opened during a stall, which is now over. */
static bool has_outlasted_stall(const struct action *a, const struct model *m, int64_t now_ms)
{
	return a->kind == &action_failover && a->opened_in_stall && a->blocked[0] != '\0' &&
	       !failover_awaits_master(a, m) && obstacle_may_end(a, m, now_ms);
}

void action_watch(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->sheet.is_check)
		a->kind->brief(a, m, now_ms);
	if (shown_is_followed(a))
		shown_renew_consent(a, m, now_ms);
	if (has_outlasted_stall(a, m, now_ms))
		reopen(a, m, NULL, now_ms);
	if (a->may_resume)
		try_to_resume(a, m, now_ms);
	if (!a->kind->live || a->sheet.state != SHEET_CONFIRM)
		return;
	if (!dialog_holds(a, m, now_ms)) {
		a->may_resume = obstacle_may_end(a, m, now_ms);
		return;
	}
	if (shown_is_followed(a))
		follow_restart(a, m, now_ms);
	a->sheet.line_count = 0;
	brief(a, m, now_ms);
	shown_compare(a, m, now_ms);
}

bool action_toggle_rewrite(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->sheet.state != SHEET_CONFIRM || a->sheet.files_key == NULL)
		return false;
	a->declines_rewrite = !a->declines_rewrite;
	a->sheet.line_count = 0;
	brief(a, m, now_ms);
	return true;
}

void action_insist(struct action *a, const struct model *m, int64_t now_ms)
{
	a->anyway = true;
	reopen(a, m, NULL, now_ms); /* a fallback mode is chosen again, with its warning */
}

/* A change that blocked the open dialog blocks every mode and candidate. */
static bool accepts_choice(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->sheet.state == SHEET_VALUE)
		return true;
	return a->sheet.state == SHEET_CONFIRM
		   ? action_still_holds(a, m, "", now_ms)
		   : a->sheet.state == SHEET_BLOCKED && a->blocked[0] != '\0';
}

bool action_choose_candidate(struct action *a, const struct model *m, bool backwards,
			     int64_t now_ms)
{
	uint32_t node_id;
	if (a->stage != ACTION_NONE || a->kind->next_candidate == NULL ||
	    !accepts_choice(a, m, now_ms) || !a->kind->next_candidate(a, m, backwards, &node_id))
		return false;
	a->on.node_id = node_id;
	a->on.mode = switchover_is_direct(a) ? a->mode->id : FAILOVER_ANY;
	reopen(a, m, NULL, now_ms);
	return true;
}

bool action_choose_scope(struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_context on = a->on;
	if (a->stage != ACTION_NONE || a->kind->next_scope == NULL || !a->kind->next_scope(a, m, &on))
		return false;
	a->on = on;
	reopen(a, m, NULL, now_ms);
	return true;
}

bool action_choose(struct action *a, const struct model *m, size_t index, int64_t now_ms)
{
	bool open = accepts_choice(a, m, now_ms);
	if (a->stage != ACTION_NONE || index >= a->offered_count ||
	    a->offered[index]->id == a->mode->id || !open)
		return false;
	a->on.mode = a->offered[index]->id;
	reopen(a, m, NULL, now_ms);
	return true;
}

/* --- may our user? ------------------------------------------------------------------------------ */

static void words_of(char (*argv)[NAME_BYTES], int argc, char *out, size_t size)
{
	out[0] = '\0';
	for (int i = 0; i < argc; i++)
		text_append(out, size, "%s%s", i > 0 ? " " : "", argv[i]);
}

void action_brief_again(struct action *a, const struct model *m, int64_t now_ms)
{
	bool blocked_since = a->sheet.line_count > 0 && a->sheet.lines[0].before;
	if (a->stage != ACTION_NONE || blocked_since)
		return;
	a->sheet.line_count = 0;
	brief(a, m, now_ms);
}

int action_ask(struct action *a, const struct model *m, char argv[ACTION_ASK_ARGV][NAME_BYTES],
	       int64_t now_ms)
{
	uint32_t node_id = a->target_ids[0];
	bool next = a->may.state == MAY_UNASKED || a->may.state == MAY_YES;
	bool in_time = a->stage == ACTION_NONE || (a->by_commands && a->command_count == 0 &&
						   (a->suspended || !a->switchover));
	int argc = a->kind->ask != NULL && a->refusal == NULL && next && in_time
		       ? a->kind->ask(a, m, a->may.questions, &node_id, argv)
		       : 0;
	a->may.is_deferred = false;
	if (argc == 0)
		return 0;
	a->may = (struct action_may){
	    .state = MAY_ASKED, .node_id = node_id, .questions = a->may.questions + 1};
	words_of(argv, argc, a->may.command, sizeof(a->may.command));
	action_brief_again(a, m, now_ms);
	return argc;
}

/* An error about the arguments comes from the command itself: the ACL has let us pass. A command that the
 * server does not know (renamed, or kept back by a proxy) and LOADING and its like say nothing. */
static enum may may_by(enum answer answer, enum server_error error, const char *text)
{
	if (answer !=
	    ANSWER_REFUSED) /* SENTINEL RESET matches no name; a Sentinel answers PUBLISH with 1 */
		return answer == ANSWER_OK && (strcmp(text, "0") == 0 || strcmp(text, "1") == 0)
			   ? MAY_YES
			   : MAY_UNKNOWN;
	if (error == ERROR_NOPERM)
		return MAY_NO;
	return strncmp(text, "ERR ", 4) == 0 && error != ERROR_UNKNOWN_COMMAND ? MAY_YES
									       : MAY_UNKNOWN;
}

/* The first question is of the command itself, which the fallback sends as well. */
static bool may_fall_back(const struct action *a)
{
	return a->by_commands && a->stage == ACTION_NONE && a->may.state == MAY_NO &&
	       a->mode != NULL && a->mode->fallback != NULL &&
	       (a->may.questions > 1 || switchover_is_standalone(a));
}

bool action_fall_back(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->may.node_id);
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)", why[sizeof(a->instead)],
	     lacks[sizeof(a->may.lacks)];
	if (!may_fall_back(a))
		return false;
	if (n != NULL)
		endpoint_format(&n->addr, addr);
	text_format(why, sizeof(why), "not possible: the user lacks %s at %s", a->may.lacks, addr);
	memcpy(lacks, a->may.lacks, sizeof(lacks));
	if (a->sheet.state != SHEET_CONFIRM || !action_still_holds(a, m, "", now_ms))
		return false;
	a->on.mode = FAILOVER_ANY;
	reopen(a, m, a->mode->fallback, now_ms);
	memcpy(a->instead, why, sizeof(a->instead));
	a->lacks_permission = true;
	if (a->sheet.state == SHEET_CONFIRM)
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
			    "not the usual command: the user lacks %s", lacks);
	action_brief_again(a, m, now_ms);
	return true;
}

/* A plain set's master that refuses FAILOVER was asked for the other way: the first permission alone is enough. */
static void say_lacks(struct action *a)
{
	bool other_way = switchover_is_standalone(a) && a->instead[0] != '\0' &&
			 strcmp(a->may.lacks, "+failover") != 0;
	snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
		 "the user lacks %s there%s%s: nothing is sent. Grant it with ACL SETUSER",
		 other_way ? "+failover" : a->may.lacks, other_way ? ", and to do without it " : "",
		 other_way ? a->may.lacks : "");
}

bool action_asked(struct action *a, enum answer answer, enum server_error error, const char *text,
		  int64_t now_ms, struct action_facts *out)
{
	if (text == NULL || text[0] == '\0')
		text = answer == ANSWER_TIMEOUT ? "no reply in time" : "the connection was lost";
	a->may.at_ms = now_ms;
	if (answer != ANSWER_OK && answer != ANSWER_REFUSED && a->kind == &action_failover &&
	    a->on.is_attended && a->may.node_id == a->old_master_id) {
		a->may =
		    (struct action_may){.is_deferred = true, .questions = a->may.questions - 1};
		return false;
	}
	if (a->kind->heard != NULL && a->kind->heard(a, answer, text, now_ms)) {
		a->may.state = MAY_YES;
		return false;
	}
	a->may.state = may_by(answer, error, text);
	text_format(a->may.words, sizeof(a->may.words), "%s", text);
	permission_name(a->may.command, text, a->may.lacks);
	if (a->stage == ACTION_NONE && a->may.state == MAY_NO && a->sheet.state != SHEET_BLOCKED &&
	    !may_fall_back(a)) {
		a->sheet.state = SHEET_BLOCKED;
		say_lacks(a);
	}
	action_facts_fill(a, out);
	out->stage = ACTION_NONE;
	out->command = a->may.command;
	out->outcome = a->may.state == MAY_NO ? a->may.words : "";
	return a->may.state == MAY_NO || a->may.state == MAY_YES;
}
