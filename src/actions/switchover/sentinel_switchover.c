#include "actions/switchover/sentinel_switchover.h"

#include <stdio.h>

#include "base/mem.h"
#include "actions/failover/failover.h"
#include "analysis/failover/promotion_plan.h"
#include "actions/switchover/sentinel_switchover_private.h"
#include "analysis/state/server_state.h"
#include "analysis/reach/access.h"

/* A write pause also blocks the Sentinels' hello messages, so it must be well below down-after. */
#define PAUSE_MIN_MS 600
#define PAUSE_MAX_MS 3000

static int64_t pause_limit(const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	int64_t down_after_ms = best != NULL ? best->facts.down_after_ms : FACT_UNKNOWN;

	if (down_after_ms == FACT_UNKNOWN || down_after_ms / 2 > PAUSE_MAX_MS)
		return PAUSE_MAX_MS;
	return down_after_ms / 2 < PAUSE_MIN_MS ? PAUSE_MIN_MS : down_after_ms / 2;
}

bool sentinel_switchover_possible(const struct action *a, const struct model *m,
				  const struct group *g, char *why, size_t size)
{
	const struct node *master = model_node(m, g->master_id);
	bool is_stalled = failover_awaits_master(a, m);

	why[0] = '\0';
	if (is_stalled && master->info_at_ms == 0)
		return true; /* the dialog waits for its version */
	if (node_is_hidden(master))
		access_describe(m, model_deployment(m, g->deployment_id), why, size);
	else if (master_runs_script(master))
		snprintf(why, size, "a script blocks the master");
	else if (!node_is_connected(master) && master_lacks_connections(master))
		snprintf(why, size, "redoubt cannot connect: the master has reached maxclients");
	else if (!is_stalled && (!failover_node_is_up(master) || !node_says_master(master)))
		snprintf(why, size, "the master does not answer");
	else if (server_was_loading(master))
		snprintf(why, size, "the master loads its data, and accepts no writes");
	else if (failover_hides_replicas(m, g))
		snprintf(why, size, "redoubt can query no replica: get access to one");
	else if (!node_version_from(master, 6, 2))
		snprintf(why, size, "writes can be paused from Redis 6.2 on, the master runs %s",
			 master->info.version);
	else if (client_pause_can_stick(master))
		snprintf(
		    why, size,
		    "the master runs %s, which can keep a pause of writes for ever: upgrade it "
		    "to 6.2.6 or later",
		    master->info.version);
	return why[0] == '\0';
}

static void rolled_back(struct action *a, int64_t now_ms)
{
	steps_enter(a->switchover->steps, SWITCH_CLEANUP, now_ms);
}

bool sentinel_switchover_plan(struct action *a, const struct model *m, const struct group *g)
{
	struct sentinel_switchover *s = mem_alloc(sizeof(*s));

	*s = (struct sentinel_switchover){.sentinel_id = a->target_ids[0]};
	steps_init(&s->run, model_node(m, a->master_id), pause_limit(g));
	switchover_new(a, &sentinel_switchover_ops, &s->run)->sentinel = s;
	a->by_commands = true;
	sentinel_timeout_plan(&s->timeout, group_view_of(m, g, a->target_ids[0]));
	s->planned = sentinel_priority_plan(a, m, g, &s->target);
	return s->planned;
}

bool sentinel_switchover_is_planned(const struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	return s->planned;
}

/* --- the commands -------------------------------------------------------------------------------
 */

bool sentinel_switchover_command(const struct action *a, const struct model *m,
				 enum sentinel_stage stage, struct action_command *out)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *old = model_node(m, s->run.old_id);
	const struct endpoint parking =
	    step_down_parking_address(old ? &old->addr : &a->master.addr);

	if (stage == SWITCH_PAUSE)
		steps_pause_command(&s->run, out);
	else if (stage == SWITCH_FAILOVER || stage == SWITCH_REASSIGN)
		ACTION_COMMAND(out, s->sentinel_id, "SENTINEL", "FAILOVER", a->subject);
	else if (stage == SWITCH_READ_ONLY)
		steps_replicaof_command(out, s->run.old_id, &parking);
	else if (stage == SWITCH_DISCONNECT)
		ACTION_COMMAND(out, s->run.old_id, "CLIENT", "KILL", "TYPE", "normal", "SKIPME",
			       "yes");
	else if (stage == SWITCH_REWRITE)
		ACTION_COMMAND(out, s->run.old_id, "CONFIG", "REWRITE");
	else if (stage == SWITCH_UNPAUSE)
		ACTION_COMMAND(out, s->run.old_id, "CLIENT", "UNPAUSE");
	else
		return false;
	return true;
}

/* --- choosing the next command ---------------------------------------------------------------- */

bool sentinel_switchover_holds_writes(const struct sentinel_switchover *s)
{
	return s->run.paused_ms != 0 && s->run.released_ms == 0 && s->run.step >= SWITCH_DRAIN &&
	       s->run.step <= SWITCH_HOLD;
}

bool sentinel_switchover_needs_safeguards(const struct sentinel_switchover *s)
{
	return s->run.step < SWITCH_ABORT || s->run.rollback.phase == ROLLBACK_CANCEL_DEMOTION;
}

static bool next_stage_command(struct action *a, const struct model *m, int64_t now_ms,
			       struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	enum sentinel_stage stage = s->run.step;

	if (stage == SWITCH_ABORT)
		return rollback_next(a, now_ms, out);
	if (stage == SWITCH_STEP_DOWN)
		return sentinel_step_down_next(a, m, now_ms, out);
	if (stage == SWITCH_REJOIN)
		return sentinel_rejoin_next(a, m, now_ms, out);
	return steps_is_due(&s->run, now_ms) && sentinel_switchover_command(a, m, stage, out) &&
	       steps_send(a, stage, stage == SWITCH_PAUSE, now_ms);
}

/* Changes of failover-timeout are urgent, and may use all command slots but the last. */
static bool next_timeout_command(struct action *a, int64_t now_ms, struct action_command *out)
{
	return a->command_count < ACTION_COMMANDS_MAX - 1 &&
	       sentinel_timeout_next(a, now_ms, out) && steps_record_command(a, SWITCH_TIMEOUT, 0);
}

/* REPLICAOF for the other replicas may use only the first half of the command slots. */
static bool next_repoint_command(struct action *a, const struct model *m, int64_t now_ms,
				 struct action_command *out)
{
	return a->command_count < ACTION_COMMANDS_MAX / 2 &&
	       sentinel_replicas_next(a, m, now_ms, out) &&
	       steps_record_command(a, SWITCH_REPOINT, 0);
}

/* Priority commands are sent in parallel to the stages. */
static bool next_priority_command(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	enum sentinel_stage stage;
	size_t change;

	/* Priority changes may use only the first quarter of the command slots. */
	return a->command_count < ACTION_COMMANDS_MAX / 4 &&
	       sentinel_priority_next(&s->target, now_ms, out, &stage, &change) &&
	       steps_record_command(a, stage, change);
}

static bool sentinel_switchover_next(struct action *a, const struct model *m, int64_t now_ms,
				     struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct group *g = model_group(m, a->on.group_id);
	int before;

	if (action_is_over(a) || s->run.step == SWITCH_DONE)
		return false;
	if (s->run.down.in_progress)
		return steps_step_down(a, SWITCH_STEP_DOWN, NULL, now_ms, out);
	sentinel_switchover_check_demotion(a, now_ms);
	sentinel_priority_check_files(&s->target, m);
	do {
		before = s->run.step;
		sentinel_switchover_advance(a, m, g, now_ms);
	} while (s->run.step != before && !action_is_over(a));
	if (s->run.rollback.phase != ROLLBACK_NONE)
		sentinel_priority_restore(&s->target, now_ms);
	if (sentinel_switchover_holds_writes(s) &&
	    steps_renew_pause(a, m, SWITCH_PAUSE, now_ms, out))
		return true;
	return !action_is_over(a) &&
	       (sentinel_fence_next(a, out) || next_stage_command(a, m, now_ms, out) ||
		next_timeout_command(a, now_ms, out) || next_repoint_command(a, m, now_ms, out) ||
		next_priority_command(a, now_ms, out));
}

/* --- stopping and completion ------------------------------------------------------------------ */

static bool can_cancel(const struct action *a)
{
	return a->switchover->steps->step <= SWITCH_ARM;
}

static bool sentinel_switchover_stop(struct action *a, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (can_cancel(a))
		switchover_abort(
		    a, now_ms,
		    s->run.step < SWITCH_PAUSE
			? "nothing was changed: stopped before writes were paused"
			: "nothing was changed: stopped before the Sentinel got the command");
	if (s->run.step == SWITCH_CLEANUP && s->run.why[0] != '\0' &&
	    sentinel_switchover_is_restored(s))
		action_end(a, ACTION_FAILED, "%s", s->run.why);
	return !action_is_over(a) &&
	       (sentinel_switchover_holds_writes(s) || s->run.step == SWITCH_ABORT ||
		s->run.step == SWITCH_REJOIN || !sentinel_switchover_is_restored(s));
}

bool sentinel_switchover_is_done(const struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	return s->run.step == SWITCH_DONE;
}

uint32_t switchover_promoted_id(const struct action *a, int64_t *named_ms)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	*named_ms = s->run.done_ms[SWITCH_ANNOUNCE];
	return s->run.new_id;
}

bool sentinel_switchover_is_restored(const struct sentinel_switchover *s)
{
	return sentinel_priority_is_restored(&s->target) && !s->timeout.changed;
}

/*
 * The connection for the queued demotion is requested before the pause, because connecting takes
 * time.
 */
static enum safeguard_need sentinel_switchover_wants_demotion(const struct action *a,
							      uint32_t *node_id)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	*node_id = s->run.old_id;
	if (s->run.step < SWITCH_CATCH_UP || !sentinel_switchover_needs_safeguards(s))
		return SAFEGUARD_UNWANTED;
	return a->switchover->demotion.was_sent ? SAFEGUARD_NOW : SAFEGUARD_SOON;
}

const struct switchover_ops sentinel_switchover_ops = {
    .next = sentinel_switchover_next,
    .replied = sentinel_switchover_replied,
    .stop = sentinel_switchover_stop,
    .can_cancel = can_cancel,
    .rollback_step = SWITCH_ABORT,
    .rolled_back = rolled_back,
    .progress = sentinel_switchover_progress,
    .waited_ms = sentinel_switchover_waited_ms,
    .probe_replied = sentinel_fence_probe_replied,
    .journal = sentinel_switchover_journal,
    .checklist = sentinel_switchover_checklist,
    .safeguards = sentinel_switchover_wants_demotion,
    .node_to_list = sentinel_leader_node_to_list,
    .handle_list = sentinel_leader_handle_list,
};
