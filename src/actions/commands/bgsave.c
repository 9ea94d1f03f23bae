/* bgsave: BGSAVE on a node, followed by what its INFO says until the file is there.
 *
 * OK means that the child was forked. That it is done shows in rdb_bgsave_in_progress, that it worked in
 * rdb_last_bgsave_status, that it was this save in rdb_saves or rdb_last_save_time. */
#include <stdio.h>
#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/commands/nodes.h"
#include "analysis/copies/copies.h"
#include "analysis/host/host_switchovers.h"
#include "analysis/remedy/cli_name.h"
#include "base/units.h"
#include "base/text.h"
#include "actions/failover/failover.h"
#include "analysis/state/server_state.h"

/* Without a word of the node, and with the save neither seen running nor done. */
#define SILENCE_MS 60000
#define PAUSE_MS_TEXT "600000" /* must equal BACKUP_PAUSE_MS */
/* The pause is renewed this often until the save has ended. */
#define RENEW_MS 30000

struct plan {
	int64_t saves, save_time; /* of before */
	int64_t heard_ms;         /* last INFO that was looked at */
	int64_t paused_ms;        /* when the pause was last sent */
	size_t save_index;        /* BGSAVE's index among the sent commands; 0: not sent yet */
	bool seen_running;
	bool was_ok;              /* the status before this save */
};

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct node *n = action_node(m, on);
	(void)now_ms;
	return n != NULL && !n->is_sentinel && node_role(m, n) != ROLE_SENTINEL;
}

/* by_commands: writes are paused first. */
static bool command_at(const struct action *a, const struct model *m, size_t index, struct action_command *out)
{
	(void)m;
	if (a->by_commands && index-- == 0)
		return ACTION_COMMAND(out, a->target_ids[0], "CLIENT", "PAUSE", PAUSE_MS_TEXT, "WRITE");
	return index == 0 && action_main_command(a, a->target_ids[0], out);
}

/* BGSAVE would be refused. A save that began before the pause lacks the last writes. */
static bool has_child(const struct node *n)
{
	return n->info.rdb_bgsave_in_progress == 1 || n->info.aof_rewrite_in_progress == 1;
}

static bool next(struct action *a, const struct model *m, int64_t now_ms, struct action_command *out)
{
	const struct node *n = model_node(m, a->target_ids[0]);
	struct plan *plan = a->plan;
	if (a->command_count == 0)
		a->has_paused = true;
	if (n == NULL || a->answered < a->command_count)
		return false;
	bool pauses = a->command_count == 0 || now_ms - plan->paused_ms >= RENEW_MS;
	if (pauses) {
		plan->paused_ms = now_ms;
	} else if (plan->save_index == 0 && n->info_at_ms > a->replied_ms && !has_child(n)) {
		plan->save_index = a->command_count;
		plan->saves = n->info.rdb_saves;
		plan->save_time = n->info.rdb_last_save_time;
	} else {
		return false;
	}
	a->command_count++;
	return command_at(a, m, pauses ? 0 : 1, out);
}

static void replied(struct action *a, const struct model *m, size_t index, const struct action_reply *reply, int64_t now_ms)
{
	const struct plan *plan = a->plan;
	if (!a->by_commands)
		action_single_reply(a, reply, now_ms);
	else if (index == 0 || index == plan->save_index || reply->answer != ANSWER_OK)
		action_command_replied(a, m, index > 0, reply, now_ms);
	else
		a->answered++;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const char *const argv[] = { "BGSAVE" };
	const struct node *n = action_node_prepare(a, m);
	struct plan *plan = mem_alloc(sizeof(*plan));
	(void)now_ms;
	a->plan = plan;
	action_set_argv(a, 1, argv);
	if (n == NULL)
		return false;
	if (!node_is_connected(n) || n->info_at_ms == 0)
		return action_block(a, "it does not answer%s%s", n->link.reason[0] != '\0' ? ": " : "",
				    n->link.reason);
	a->by_commands = a->sheet.lists_commands = a->on.step.intent == INTENT_LAST_BACKUP &&
						   node_version_from(n, 6, 2) && !client_pause_can_stick(n);
	a->needs_dialog = a->on.step.intent != INTENT_NONE && copy_file_may_be_better(n);
	if (a->needs_dialog)
		text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "copied %s", a->subject);
	plan->saves = n->info.rdb_saves;
	plan->save_time = n->info.rdb_last_save_time;
	plan->was_ok = strcmp(n->info.rdb_last_bgsave_status, "ok") == 0;
	if (server_was_loading(n))
		return action_block(a, "it is loading its data set");
	a->needs_dialog |= has_child(n);
	if (a->by_commands)
		return true;
	if (n->info.rdb_bgsave_in_progress == 1)
		return action_block(a, "a save is already running there");
	if (n->info.aof_rewrite_in_progress == 1)
		return action_block(a, "its AOF is being rewritten: a save would be refused");
	return true;
}

/* After a failed BGSAVE, a master with save points answers writes with MISCONF. */
static bool failure_stops_writes(const struct node *n)
{
	return node_says_master(n) && server_config_of(n, CONFIG_SAVES, NULL) && server_config_of(n, CONFIG_STOP_WRITES, NULL);
}

static void describe_backup(struct action *a, const struct model *m, const struct node *n)
{
	char used[UNITS_BYTES];
	a->words.label = "Back up";
	a->words.help = "save an RDB snapshot, which you then copy";
	if (copy_file_may_be_better(n))
		a->words.data_loss = "the old RDB file, unless you have copied it";
	if (failure_stops_writes(n))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "disk", "check for up to %s of free space: a failed save stops writes",
			       units_bytes(n->info.used_memory_bytes, used));
	if (a->on.step.intent == INTENT_LAST_BACKUP && !a->by_commands)
		sheet_subject_add(&a->sheet, HEALTH_WARNING, ABOUT_WRITES, "this version cannot pause them: stop its clients first");
	else if (!a->by_commands && node_says_master(n))
		sheet_subject_add(&a->sheet, HEALTH_WARNING, ABOUT_WRITES, "they continue, and the backup lacks later ones: stop its clients first");
	if (!a->by_commands)
		return;
	a->words.impact = "writes wait until it is stopped or demoted, at most 10 minutes after the save";
	if (has_child(n))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "first", "the save or AOF rewrite that is running there must end");
	action_describe_commands(a, m);
}

static const struct node *ready_replica(const struct model *m, const struct node *master)
{
	char why[SENTENCE_BYTES];
	FOR_EACH_NODE(n, m, master->deployment_id)
		if (n->upstream_id == master->id && host_replica_is_ready(m, n, why, sizeof(why)))
			return n;
	return NULL;
}

static void describe_master(struct action *a, const struct model *m, const struct node *n)
{
	const struct node *replica = ready_replica(m, n);
	char addr[ENDPOINT_TEXT_BYTES], advice[SENTENCE_BYTES] = "";
	if (replica != NULL)
		text_format(advice, sizeof(advice), ": save on its replica %s instead", endpoint_format(&replica->addr, addr));
	sheet_line_add(&a->sheet, HEALTH_WARNING, "master", "it stalls for about 10 ms per GB, and its disk is busy%s", advice);
}

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = action_node(m, &a->on);
	char keys[UNITS_BYTES], used[UNITS_BYTES], max[UNITS_BYTES], changes[UNITS_BYTES], file[SENTENCE_BYTES];
	if (n == NULL || n->deployment_id != a->on.deployment_id || n->info_at_ms == 0)
		return;
	const struct info_facts *f = &n->info;
	sheet_line_add(&a->sheet, HEALTH_OK, "to be saved", "%s key%s, %s in memory, %s change%s since the last save",
		       units_count(f->keys, keys), f->keys == 1 ? "" : "s", units_bytes(f->used_memory_bytes, used),
		       units_count(f->rdb_changes_since_last_save, changes), f->rdb_changes_since_last_save == 1 ? "" : "s");
	bool failed = f->rdb_last_bgsave_status[0] != '\0' && strcmp(f->rdb_last_bgsave_status, "ok") != 0;
	sheet_line_add(&a->sheet, failed ? HEALTH_CRITICAL : HEALTH_OK, "last save", "status %s%s",
		       f->rdb_last_bgsave_status[0] != '\0' ? f->rdb_last_bgsave_status : "not known",
		       failed ? ": see its log, often the disk is full" : "");
	if (f->maxmemory_bytes > 0 && f->used_memory_bytes > f->maxmemory_bytes / 2)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "memory",
			       "a save takes extra memory for what is written meanwhile, on top of %s of %s", used,
			       units_bytes(f->maxmemory_bytes, max));
	if (copy_file_may_be_better(n))
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "copy first", "this overwrites %s, which may hold keys that the server lacks",
			       rdb_file_text(n, file));
	failover_brief_permission(a, m, now_ms);
	if (a->on.step.intent != INTENT_NONE)
		describe_backup(a, m, n);
	else if (node_role(m, n) == ROLE_MASTER && failed)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "master", "it stalls for about 10 ms per GB; only a save here clears the failed status");
	else if (node_role(m, n) == ROLE_MASTER)
		describe_master(a, m, n);
}

static void tell_progress(struct action *a, const struct info_facts *f, int64_t now_ms)
{
	char done[UNITS_BYTES], all[UNITS_BYTES], age[UNITS_BYTES];
	units_age(now_ms - a->sent_ms, age);
	if (f->save_keys_total != FACT_UNKNOWN && f->save_keys_total > 0)
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "saving for %s: %s of %s keys, %d %%", age,
			 units_count(f->save_keys_processed, done), units_count(f->save_keys_total, all),
			 f->save_keys_processed > 0
				 ? (int)(100.0 * (double)f->save_keys_processed / (double)f->save_keys_total)
				 : 0);
	else
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "saving for %s", age);
}

/* A save of this second, or one that was too quick to be seen running, shows by its count. */
static bool was_saved(const struct plan *plan, const struct info_facts *f)
{
	if (plan->saves != FACT_UNKNOWN && f->rdb_saves != FACT_UNKNOWN && f->rdb_saves > plan->saves)
		return true;
	return plan->seen_running ||
	       (f->rdb_last_save_time != FACT_UNKNOWN && f->rdb_last_save_time != plan->save_time);
}

/* Without a reply, BGSAVE may never have run, and a failed status may be that of an earlier save. */
static bool status_is_new(const struct action *a)
{
	const struct plan *plan = a->plan;
	return a->stage == ACTION_ACCEPTED || plan->seen_running || plan->was_ok;
}

static void describe_result(struct action *a, const struct node *n)
{
	char file[SENTENCE_BYTES];
	a->sheet.line_count = 0;
	if (a->stage == ACTION_VERIFIED) {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "now copy", "%s on %s", rdb_file_text(n, file), n->addr.host);
		a->sheet.keys = "Enter continues";
		return;
	}
	sheet_line_add(&a->sheet, HEALTH_WARNING, "instead", "%s --rdb FILE needs no disk there, with repl-diskless-sync", cli_name());
	if (failure_stops_writes(n))
		sheet_subject_add(&a->sheet, HEALTH_CRITICAL, ABOUT_WRITES, "fail with MISCONF until a save succeeds, or "
			       "stop-writes-on-bgsave-error is set to no");
}

static void follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->target_ids[0]);
	struct plan *plan = a->plan;
	char took[UNITS_BYTES], changes[UNITS_BYTES];
	int64_t since = a->replied_ms != 0 ? a->replied_ms : a->sent_ms;
	units_duration(now_ms - a->sent_ms, took);
	if (!action_bound_is(m, &a->targets[0], n) ||
	    (a->targets[0].run_id[0] != '\0' && strcmp(a->targets[0].run_id, n->run_id) != 0)) {
		action_end(a, ACTION_UNKNOWN, "the server was restarted after %s, and the end of the save was not seen", took);
		return;
	}
	if (a->by_commands && a->stage != ACTION_ACCEPTED) {
		if (a->answered > 0 && has_child(n))
			snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "writes are paused; waiting for the earlier save");
		return;
	}
	bool up = node_is_connected(n) && n->info_at_ms > since;
	if (up && n->info_at_ms > plan->heard_ms)
		plan->heard_ms = n->info_at_ms;
	if (up && n->info.rdb_bgsave_in_progress == 1) {
		plan->seen_running = true;
		tell_progress(a, &n->info, now_ms);
		return;
	}
	bool good = strcmp(n->info.rdb_last_bgsave_status, "ok") == 0;
	if (up && n->info.rdb_bgsave_in_progress == 0 && was_saved(plan, &n->info) && good)
		action_end(a, ACTION_VERIFIED, "saved after %s: last save ok, %s change%s since", took,
			   units_exact(n->info.rdb_changes_since_last_save, changes),
			   n->info.rdb_changes_since_last_save == 1 ? "" : "s");
	else if (up && n->info.rdb_bgsave_in_progress == 0 && !good && status_is_new(a))
		action_end(a, ACTION_FAILED, "the save failed after %s with status %s; its log has the reason",
			   took, n->info.rdb_last_bgsave_status);
	else if (now_ms - (plan->heard_ms > since ? plan->heard_ms : since) > SILENCE_MS ||
		 (up && now_ms - since > SILENCE_MS && !plan->seen_running))
		action_end(a, ACTION_UNKNOWN, "not known after %s: the end of the save was not seen", took);
	if (a->on.step.intent != INTENT_NONE && (a->stage == ACTION_VERIFIED || a->stage == ACTION_FAILED))
		describe_result(a, n);
}

const struct action_kind action_bgsave = {
	.name = "bgsave",
	.label = "Save to disk",
	.help = "save an RDB snapshot in the background",
	.impact = "a short stall while the server forks",
	.needs_confirm = true,
	.changes = true,
	.applies = applies,
	.prepare = prepare,
	.command_at = command_at,
	.ask = acl_probe_listed_commands,
	.next = next,
	.replied = replied,
	.brief = brief,
	.follow = follow,
};
