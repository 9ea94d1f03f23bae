#include "config.h"

#include "action/switchover.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "action/failover_private.h"
#include "action/switchover_private.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/takeover.h"

/* A pause also holds back the Sentinels' hellos, so it is a good deal shorter than down-after. */
#define PAUSE_MIN_MS 600
#define PAUSE_MAX_MS 3000

static bool answers(const struct node *n)
{
	return n != NULL && n->link.state == LINK_UP && n->info_at_ms != 0;
}

static int64_t pause_limit(const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	int64_t down_after_ms = best != NULL ? best->facts.down_after_ms : FACT_UNKNOWN;

	if (down_after_ms == FACT_UNKNOWN || down_after_ms / 2 > PAUSE_MAX_MS)
		return PAUSE_MAX_MS;
	return down_after_ms / 2 < PAUSE_MIN_MS ? PAUSE_MIN_MS : down_after_ms / 2;
}

bool switchover_possible(const struct model *m, const struct group *g, char *why, size_t size)
{
	const struct node *master = model_node(m, g->master_id);

	why[0] = '\0';
	if (!answers(master) || !node_says_master(master))
		snprintf(why, size, "the master does not answer");
	else if (master->info.loading == 1)
		snprintf(why, size, "the master loads its data, and takes no writes");
	else if (!node_version_from(master, 6, 2))
		snprintf(why, size, "writes can be paused from Redis 6.2 on, the master runs %s",
			 master->info.version);
	else if (takeover_pause_can_stick(master))
		snprintf(
		    why, size,
		    "the master runs %s, which can keep a pause of writes for ever: upgrade it "
		    "to 6.2.6 or later",
		    master->info.version);
	return why[0] == '\0';
}

bool switchover_plan(struct action *a, const struct model *m, const struct group *g)
{
	struct switchover *s = mem_alloc(sizeof(*s));
	const struct node *master = model_node(m, a->old_master_id);

	*s = (struct switchover){
	    .master_id = a->old_master_id,
	    .sentinel_id = a->target_ids[0],
	    .limit_ms = pause_limit(g),
	    .offset = FACT_UNKNOWN,
	    .full_syncs_before = FACT_UNKNOWN,
	    .full_syncs = FACT_UNKNOWN,
	};
	if (master != NULL)
		snprintf(s->replid, sizeof(s->replid), "%s", master->info.replid);
	a->plan = s;
	a->by_commands = true;
	switch_recall_plan(&s->recall, group_view_of(m, g, a->target_ids[0]));
	s->planned = switch_target_plan(a, m, g, &s->target);
	return s->planned;
}

bool switchover_is_planned(const struct action *a)
{
	const struct switchover *s = a->plan;

	return s != NULL && s->planned;
}

/* --- the commands -------------------------------------------------------------------------------
 */

static void pause_command(const struct switchover *s, struct action_command *out)
{
	char limit[24];

	snprintf(limit, sizeof(limit), "%lld", (long long)s->limit_ms);
	STEPS_COMMAND(out, s->master_id, "CLIENT", "PAUSE", limit, "WRITE");
}

bool switchover_command(const struct action *a, const struct model *m, enum switch_stage stage,
			struct action_command *out)
{
	const struct switchover *s = a->plan;
	const struct node *old = model_node(m, s->master_id);

	if (stage == SWITCH_PAUSE)
		pause_command(s, out);
	else if (stage == SWITCH_ASK || stage == SWITCH_ASK_OTHER)
		STEPS_COMMAND(out, s->sentinel_id, "SENTINEL", "FAILOVER", a->subject);
	else if (stage == SWITCH_FREEZE)
		steps_follow_command(out, s->master_id,
				     old ? &old->addr : &(struct endpoint){.port = 0});
	else if (stage == SWITCH_THAW)
		STEPS_COMMAND(out, s->master_id, "REPLICAOF", "NO", "ONE");
	else if (stage == SWITCH_TAKE_BACK)
		STEPS_COMMAND(out, s->master_id, "CLIENT", "KILL", "ID", a->order.client_id);
	else if (stage == SWITCH_SEND_AWAY)
		STEPS_COMMAND(out, s->master_id, "CLIENT", "KILL", "TYPE", "normal", "SKIPME",
			      "yes");
	else if (stage == SWITCH_WRITE)
		STEPS_COMMAND(out, s->master_id, "CONFIG", "REWRITE");
	else if (stage == SWITCH_RELEASE || stage == SWITCH_GIVE_UP)
		STEPS_COMMAND(out, s->master_id, "CLIENT", "UNPAUSE");
	else
		return false;
	return true;
}

/* --- the engine ---------------------------------------------------------------------------------
 */

void switchover_skip_to(struct switchover *s, enum switch_stage stage, int64_t now_ms)
{
	s->stage = stage;
	s->since_ms = now_ms;
	s->retry_ms = 0;
	s->sent = false;
}

void switchover_enter(struct switchover *s, enum switch_stage stage, int64_t now_ms)
{
	s->over_ms[s->stage] = now_ms;
	switchover_skip_to(s, stage, now_ms);
}

void switchover_give_up(struct switchover *s, int64_t now_ms, const char *fmt, ...)
{
	bool may_pause = s->paused_ms != 0 || (s->stage == SWITCH_PAUSE && s->sent);
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(s->why, sizeof(s->why), fmt, ap);
	va_end(ap);
	s->given_up_ms = now_ms;
	switch_target_put_back(&s->target, now_ms);
	switchover_skip_to(s,
			   s->ordered  ? SWITCH_TAKE_BACK
			   : s->frozen ? SWITCH_THAW
			   : may_pause ? SWITCH_GIVE_UP
				       : SWITCH_TIDY,
			   now_ms);
}

bool switchover_holds_writes(const struct switchover *s)
{
	return s->paused_ms != 0 && s->released_ms == 0 && s->stage >= SWITCH_DRAIN &&
	       s->stage <= SWITCH_HOLD;
}

static bool note_command(struct action *a, enum switch_stage stage, size_t change)
{
	struct switchover *s = a->plan;

	if (a->command_count == ACTION_COMMANDS_MAX)
		return false;
	s->asked[a->command_count].stage = (uint8_t)stage;
	s->asked[a->command_count++].change = (uint8_t)change;
	return true;
}

/* Half of the pause is over, and what it is for is not: once more. */
static bool renew_pause(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct switchover *s = a->plan;

	if (!switchover_holds_writes(s) || s->renewals > 0 ||
	    now_ms - s->renewed_ms <= s->limit_ms / 2 || !note_command(a, SWITCH_PAUSE, 0))
		return false;
	s->renewed_ms = now_ms;
	s->renewals++;
	pause_command(s, out);
	return true;
}

static bool next_of_stage(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_command *out)
{
	struct switchover *s = a->plan;

	if (s->sent || now_ms < s->retry_ms || !switchover_command(a, m, s->stage, out) ||
	    !note_command(a, s->stage, 0))
		return false;
	s->sent = true;
	if (s->stage == SWITCH_PAUSE)
		s->renewed_ms = now_ms;
	if (s->stage == SWITCH_ASK)
		s->ordered = a->order.state == ORDER_READY;
	return true;
}

/* All in one write: nothing else may come between them. */
static bool next_of_step_down(struct action *a, const struct model *m, int64_t now_ms,
			      struct action_command *out)
{
	struct switchover *s = a->plan;
	const struct node *to = model_node(m, s->new_id);

	if (s->stage != SWITCH_STEP_DOWN || s->sent || now_ms < s->retry_ms || to == NULL ||
	    (!s->down.under_way && a->command_count + STEP_DOWN_COMMANDS >= ACTION_COMMANDS_MAX))
		return false;
	note_command(a, SWITCH_STEP_DOWN, 0);
	s->asked[a->command_count - 1].change =
	    (uint8_t)step_down_next(&s->down, s->master_id, &to->addr, out);
	s->sent = !s->down.under_way;
	return true;
}

/* Writes wait for it, or it is on its way back. */
static bool next_of_recall(struct action *a, int64_t now_ms, struct action_command *out)
{
	return a->command_count < ACTION_COMMANDS_MAX - 1 && switch_recall_next(a, now_ms, out) &&
	       note_command(a, SWITCH_TIMEOUT, 0);
}

/* What is sent to a replica must not take the last places from what clients wait for. */
static bool next_of_others(struct action *a, const struct model *m, struct action_command *out)
{
	return a->command_count < ACTION_COMMANDS_MAX / 2 && switch_others_next(a->plan, m, out) &&
	       note_command(a, SWITCH_OTHERS, 0);
}

/* Beside the stages: they wait for the changes, and for nothing of their way back but at the end. */
static bool next_of_target(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct switchover *s = a->plan;
	enum switch_stage stage;
	size_t change;

	/* Never at the cost of those that clients wait for. */
	return a->command_count < ACTION_COMMANDS_MAX / 4 &&
	       switch_target_next(&s->target, now_ms, out, &stage, &change) &&
	       note_command(a, stage, change);
}

bool switchover_next(struct action *a, const struct model *m, int64_t now_ms,
		     struct action_command *out)
{
	struct switchover *s = a->plan;
	const struct group *g = model_group(m, a->on.group_id);
	enum switch_stage before;

	if (action_is_over(a) || s->stage == SWITCH_THROUGH)
		return false;
	if (s->down.under_way)
		return next_of_step_down(a, m, now_ms, out);
	switchover_note_order(a, now_ms);
	switch_target_look(&s->target, m);
	do {
		before = s->stage;
		switchover_look(a, m, g, now_ms);
	} while (s->stage != before && !action_is_over(a));
	if (renew_pause(a, now_ms, out))
		return true;
	return !action_is_over(a) &&
	       (next_of_stage(a, m, now_ms, out) || next_of_step_down(a, m, now_ms, out) ||
		next_of_recall(a, now_ms, out) || next_of_others(a, m, out) ||
		next_of_target(a, now_ms, out));
}

/* --- its end ------------------------------------------------------------------------------------
 */

bool switchover_stop(struct action *a, int64_t now_ms)
{
	struct switchover *s = a->plan;

	if (s->stage <= SWITCH_DRAIN)
		switchover_give_up(
		    s, now_ms,
		    s->stage < SWITCH_PAUSE
			? "nothing was changed: stopped before writes were paused"
			: "nothing was changed: stopped before the Sentinel was asked");
	if (s->stage == SWITCH_TIDY && s->why[0] != '\0' && switchover_is_tidy(s))
		action_end(a, ACTION_FAILED, "%s", s->why);
	return !action_is_over(a) &&
	       (switchover_holds_writes(s) || s->stage == SWITCH_TAKE_BACK ||
		s->stage == SWITCH_THAW || s->stage == SWITCH_GIVE_UP || !switchover_is_tidy(s));
}

bool switchover_is_through(const struct action *a)
{
	const struct switchover *s = a->plan;

	return s->stage == SWITCH_THROUGH;
}

bool switchover_is_tidy(const struct switchover *s)
{
	return switch_target_is_back(&s->target) && !s->recall.changed;
}

/* The Sentinel's setting from before the pause on: whoever puts it back has to be there by then. */
size_t switchover_temporary(const struct action *a, struct action_setting out[ACTION_SETTINGS_MAX])
{
	const struct switchover *s = a->plan;
	bool holds = s->stage >= SWITCH_PAUSE && s->stage <= SWITCH_GIVE_UP;
	size_t count;

	if (a->stage < ACTION_SENT || (!holds && switchover_is_tidy(s)))
		return 0;
	count = switch_target_settings(&s->target, out);
	return count + switch_recall_setting(a, holds, &out[count]);
}

/* It is asked for before writes are paused, since a connection takes its time. */
enum order_wish switchover_order(const struct action *a, uint32_t *node_id)
{
	const struct switchover *s = a->plan;

	*node_id = s->master_id;
	if (s->stage < SWITCH_LEVEL || s->stage > SWITCH_TAKE_BACK)
		return ORDER_UNWANTED;
	return s->stage > SWITCH_ASK || (s->stage == SWITCH_ASK && s->sent) ? ORDER_NOW
									    : ORDER_SOON;
}
