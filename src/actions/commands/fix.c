/* fix: carries out a step of the plan that needs only a setting, the end of a pause, or a reset. */
#include "actions/action/acl_probe.h"
#include "actions/commands/nodes.h"

#include "actions/commands/sentinels.h"
#include "actions/failover/failover.h"
#include "actions/plan/step_commands.h"
#include "analysis/health/availability.h"
#include "analysis/state/transition.h"
#include "analysis/restart/restart_config.h"
#include "base/text.h"
#include "model/phase.h"

#define VERIFY_MS 30000

struct fix {
	struct action_wording words;
	struct action_command commands[ACTION_TARGETS_MAX];
	size_t count;
	bool can_rewrite;
	char rewrite_error[160];
};

#define ADD(f, node_id, ...) ACTION_COMMAND(&(f)->commands[(f)->count++], node_id, __VA_ARGS__)

static void add_setting(struct fix *f, const struct node *n, const char *name, const char *value,
			const char *help)
{
	f->words = (struct action_wording){"Change a setting", help, NULL, NULL};
	f->can_rewrite = n->info.has_config_file != 0;
	ADD(f, n->id, "CONFIG", "SET", name, value);
}

static void end_pause(struct fix *f, const struct model *m, const struct group *g)
{
	struct availability writes;

	availability_of_writes(m, g, &writes);
	f->words =
	    (struct action_wording){"End the pause", "let the master accept writes again", NULL,
				    "new writes, if the pause belongs to a switchover or a backup: "
				    "first find out who paused them"};
	if (writes.command_to_abort)
		ADD(f, g->master_id, writes.command_to_abort, "ABORT");
	if (writes.needs_unpause)
		ADD(f, g->master_id, "CLIENT", "UNPAUSE");
}

static void abort_handover(struct fix *f, const struct model *m, const struct group *g)
{
	f->words = (struct action_wording){
	    "Abort the failover", "make the server a master again", NULL,
	    "writes to a second master, if the target has been promoted: check its role first"};
	ADD(f, g->master_id, "FAILOVER", "ABORT");
	/* Valkey's Sentinels send CLIENT PAUSE with their FAILOVER. */
	if (group_failover_actor(m, g) == ACTOR_SENTINELS)
		ADD(f, g->master_id, "CLIENT", "UNPAUSE");
}

/* Any Sentinel that still has the second entry would demote the master again. */
static void remove_second_entry(struct action *a, const struct model *m, const struct group *g)
{
	struct fix *f = a->plan;
	char pattern[MASTER_NAME_BYTES];

	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	if (a->on.step.target_id != 0) {
		f->words = (struct action_wording){
		    "End the failover", "shorten its timeout; a later step restores that", NULL,
		    NULL};
		ADD(f, a->on.step.target_id, "SENTINEL", "SET", g->name, "failover-timeout",
		    "2000");
		return;
	}
	f->words = (struct action_wording){
	    "Reset all Sentinels", "remove the master's second entry",
	    "no automatic failover until they find the replicas again", NULL};
	for (size_t i = 0; i < g->view_count && f->count < ACTION_TARGETS_MAX; i++)
		if (group_view_answers(m, &g->views[i]) && sentinel_name_pattern(g->name, pattern))
			ADD(f, g->views[i].sentinel_id, "SENTINEL", "RESET", pattern);
}

static bool command_at(const struct action *a, const struct model *m, size_t index,
		       struct action_command *out)
{
	const struct fix *f = a->plan;

	if (index >= f->count)
		return index == f->count && f->can_rewrite &&
		       action_rewrite_policy(a, m) != REWRITE_NEVER &&
		       ACTION_COMMAND(out, f->commands[0].node_id, "CONFIG", "REWRITE");
	*out = f->commands[index];
	return true;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = action_node_prepare(a, m);
	const struct group *g = model_group(m, a->on.group_id);
	enum problem_kind kind = a->on.step.problem;
	struct fix *f = a->plan = mem_alloc(sizeof(*f));

	(void)now_ms;
	a->by_commands = a->sheet.lists_commands = true;
	a->target_count = 0;
	if (!n || (!node_answers(n) && kind != PROBLEM_MASTER_LISTED_TWICE))
		return action_block(a, "the server does not respond");
	if ((kind == PROBLEM_NO_CANDIDATE || kind == PROBLEM_NOT_PROMOTABLE) &&
	    (n->info.priority == 0 || (g && g->past_obstacle.barred_id == n->id)))
		add_setting(f, n, "replica-priority", "100",
			    "let the Sentinels promote this replica");
	else if (kind == PROBLEM_REPLICAS_BARRED)
		add_setting(f, n, "cluster-replica-no-failover", "no",
			    "let the cluster promote this replica");
	else if (kind == PROBLEM_ANNOUNCES_OLD && n->member)
		add_setting(f, n, "cluster-announce-ip", n->member->peer_addr.host,
			    "send clients to the node's present address");
	else if (kind == PROBLEM_PAUSED && node_is_master_of(m, n, g))
		end_pause(f, m, g);
	else if (kind == PROBLEM_HANDOVER_STUCK && node_is_master_of(m, n, g) &&
		 handover_can_be_aborted(m, n))
		abort_handover(f, m, g);
	else if (kind == PROBLEM_MASTER_LISTED_TWICE && g)
		remove_second_entry(a, m, g);
	return action_set_main_command(a, m, 0) || action_block(a, "no command fixes this now");
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct fix *f = a->plan;
	const struct node *n = action_node(m, &a->on);
	char module[SENTENCE_BYTES];

	if (!f || f->count == 0 || !n)
		return;
	a->words = f->words;
	if (a->on.step.problem == PROBLEM_ANNOUNCES_OLD && n->member)
		sheet_line_add(&a->sheet, HEALTH_OK, "runs at", "%s, which receives the commands",
			       n->member->peer_addr.host);
	if (f->can_rewrite)
		config_files_offer(a, m);
	if (f->can_rewrite && action_rewrite_policy(a, m) == REWRITE_NEVER)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "config file",
			       "not rewritten: a restart undoes this");
	else if (f->can_rewrite && restart_module_warning(n, module))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "restart", "%s", module);
	failover_brief_permission(a, m, now_ms);
	action_describe_commands(a, m);
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	struct fix *f = a->plan;
	struct action_reply accepted = action_reply_of(ANSWER_OK, reply->text);

	if (index == f->count && reply->answer != ANSWER_OK &&
	    action_rewrite_policy(a, m) != REWRITE_REQUIRE) {
		text_format(f->rewrite_error, sizeof(f->rewrite_error),
			    ", but %sonly until a restart: %s",
			    action_reply_is_missing(reply) ? "perhaps " : "", reply->text);
		reply = &accepted;
	}
	action_command_replied(a, m, index, reply, now_ms);
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct fix *f = a->plan;
	const struct node *n = model_node(m, a->target_ids[0]);

	if (a->stage != ACTION_ACCEPTED)
		return;
	if (n && n->info_at_ms > a->replied_ms && !step_is_due(m, &a->on, now_ms))
		action_end(a, ACTION_VERIFIED, "the step has taken effect%s", f->rewrite_error);
	else if (now_ms - node_free_since(m, n, a->replied_ms) > VERIFY_MS)
		action_end(a, ACTION_UNKNOWN, "the commands were accepted, but no effect was seen");
}

const struct action_kind action_fix = {
    .name = "fix",
    .label = "Fix",
    .help = "carry out this step of the plan",
    .needs_confirm = true,
    .changes = true,
    .fixes_problem = true,
    .urgency = URGENCY_IMMEDIATE,
    .undoable = UNDOABLE_SETTINGS,
    .prepare = prepare,
    .command_at = command_at,
    .ask = acl_probe_listed_commands,
    .brief = describe,
    .next = action_next_command,
    .replied = replied,
    .follow = check_progress,
};
