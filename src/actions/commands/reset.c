/* reset: SENTINEL RESET, Sentinel by Sentinel; and the clean-up of a ghost, which is the same.
 *
 * sentinel.c:sentinelResetMaster drops the lists of replicas and peers. They come back with the
 * master's INFO (every 10 s) and the peers' hellos (every 2 s). A Sentinel that was reset is blind until
 * then, so the next one's turn is when this one knows everybody again, by its own lists. */
#include <stdio.h>
#include <string.h>

#include "actions/commands/sentinels.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/restart_advice.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/sentinel/reset_check.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"

/* Of the others at least so many must know everything while one is blind. */
#define SIGHTED_MIN 2
#define ANSWER_MIN  (SIGHTED_MIN + 1)
/* INFO of the master, then that of each replica, each up to 10 s; and we ask in turn. */
#define KNOWS_AGAIN_MS (3 * SENTINEL_INFO_SEEN_MS)
#define GHOSTS_MAX     16

struct plan {
	struct roll roll;
	int64_t took_ms[ACTION_TARGETS_MAX]; /* until it knew all again */
	char lost_names[NODE_NAMES_BYTES];   /* those servers can leave the model before the end */
	const char *last_reply;              /* what a reply that ended the sequence means; NULL: none did */
};

/* --- whether it may be done -------------------------------------------------------------------- */

/* Sentinels other than this one that know everybody, by lists read after since_ms: those that are left
 * while it is blind. */
static size_t sighted_without(const struct model *m, const struct group *g, const struct roll *r,
			      uint32_t id, int64_t since_ms, char why[SENTENCE_BYTES])
{
	size_t sighted = 0;
	why[0] = '\0';
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		char lacks[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];
		if (n == NULL || n->id == id)
			continue;
		if (roll_is_known_to(r, m, &g->views[i], since_ms, lacks))
			sighted++;
		else
			text_format(why, SENTENCE_BYTES, "%s: %s", endpoint_format(&n->addr, addr), lacks);
	}
	return sighted;
}

static bool views_agree(struct action *a, const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	char addr[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);
		if (!group_view_answers(m, v))
			continue;
		endpoint_format(&n->addr, addr);
		if (v->facts.flags & (SFLAG_S_DOWN | SFLAG_O_DOWN))
			return action_block(a, "Sentinel %s reports the master down: one that has forgotten "
					       "the replicas could not fail over", addr);
		if (!model_same_node(m, g->deployment_id, &v->facts.addr, &best->facts.addr) ||
		    v->facts.config_epoch != best->facts.config_epoch)
			return action_block(a, "Sentinel %s has another master or epoch: they must agree first",
					    addr);
		if (n->info.sentinel_tilt == 1)
			return action_block(a, "Sentinel %s is in TILT", addr);
		if (v->replicas_at_ms == 0 || v->peers_at_ms == 0)
			return action_block(a, "Sentinel %s has not been polled yet: try again after the next poll",
					    addr);
	}
	return true;
}

/* One that answered and does not any more would be forgotten, or hold up the sequence. */
static bool none_just_lost(struct action *a, const struct model *m, const struct group *g,
			   const struct roll *r, int64_t now_ms)
{
	struct stale_entry ghosts[GHOSTS_MAX];
	size_t count = agreement_stale_entries(m, g, now_ms, ghosts, GHOSTS_MAX);
	char addr[ENDPOINT_TEXT_BYTES];
	for (size_t i = 0; i < r->lost_count; i++) {
		bool is_ghost = false;
		for (size_t k = 0; k < count; k++)
			is_ghost |= model_node_resolve(m, ghosts[k].node_id) == r->lost[i];
		const struct node *n = model_node(m, r->lost[i]);
		if (!is_ghost && n != NULL)
			return action_block(a, "%s has just gone down, and a reset would forget it: wait "
					"until it is back or down for %d s",
					    endpoint_format(&n->addr, addr), STALE_ENTRY_AFTER_MS / 1000);
	}
	for (size_t i = 0; i < r->replica_count + r->sentinel_count; i++) {
		const struct node *n = model_node(m, i < r->replica_count ? r->replicas[i]
								  : r->sentinels[i - r->replica_count]);
		if (n != NULL && !node_is_connected(n) && n->link.last_reply_ms != 0)
			return action_block(a, "%s no longer answers: wait until it is back or reported down for %d s",
					    endpoint_format(&n->addr, addr), STALE_ENTRY_AFTER_MS / 1000);
	}
	return true;
}

static void move_to_front(struct action *a, size_t index)
{
	uint32_t id = a->target_ids[index];
	memmove(&a->target_ids[1], &a->target_ids[0], index * sizeof(id));
	a->target_ids[0] = id;
}

/* A Sentinel with incomplete lists goes first: it is as good as blind. If all are complete, any order is safe, and an
 * open dialog keeps its first Sentinel (shown_id). */
static void order_targets(struct action *a, const struct model *m, const struct group *g,
			  const struct roll *r, uint32_t shown_id)
{
	char why[SENTENCE_BYTES];
	bool are_complete = true;
	for (size_t i = 0; i < a->target_count; i++) {
		const struct sentinel_view *v = group_view_of(m, g, a->target_ids[i]);
		if (v == NULL || roll_is_known_to(r, m, v, 0, why))
			continue;
		move_to_front(a, i);
		are_complete = false;
	}
	for (size_t i = 0; are_complete && i < a->target_count; i++)
		if (a->target_ids[i] == shown_id)
			move_to_front(a, i);
}

static bool master_is_up(const struct model *m, const struct group *g)
{
	const struct node *n = model_node(m, g->master_id);
	if (n == NULL)
		return false;
	/* Out of our reach from the beginning: the Sentinels' word has to do. */
	return node_is_connected(n) ? n->info_at_ms == 0 || server_last_role(n) == ROLE_MASTER
					: n->link.last_reply_ms == 0;
}

/* The recovery plan also removes the third of three Sentinels, once the operator has given it up. */
static size_t sighted_needed(const struct action *a)
{
	return a->on.step.intent != INTENT_NONE && a->target_count < ANSWER_MIN ? a->target_count - 1 : SIGHTED_MIN;
}

/* Lists one Sentinel, because the next must wait for it. The next plan names that one. */
static bool command_at(const struct action *a, const struct model *m, size_t index, struct action_command *out)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *n = model_node(m, a->on.node_id);
	const struct plan *plan = a->plan;
	char why[SENTENCE_BYTES];
	for (size_t i = 0; index == 0 && i < a->target_count; i++) {
		const struct sentinel_view *v = group_view_of(m, g, a->target_ids[i]);
		if (node_answers(n) ? v->duplicate_count > 0 : reset_entry_is_listed(v, n))
			return sighted_without(m, g, &plan->roll, a->target_ids[i], 0, why) >= SIGHTED_MIN &&
			       action_main_command(a, a->target_ids[i], out);
	}
	return false;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	uint32_t shown_id = a->target_ids[0];
	const struct group *g = sentinels_prepare(a, m);
	struct plan *plan = mem_alloc(sizeof(*plan));
	char pattern[MASTER_NAME_BYTES], why[SENTENCE_BYTES];
	a->plan = plan;
	if (g == NULL)
		return false;
	const struct sentinel_view *best = group_best_view(g);
	roll_call(&plan->roll, m, g);
	node_names(m, plan->roll.lost, plan->roll.lost_count, plan->lost_names, sizeof(plan->lost_names));
	a->fingerprint = roll_fingerprint(&plan->roll);
	a->epoch = best != NULL ? best->facts.config_epoch : 0;
	if (!sentinel_name_pattern(g->name, pattern))
		return action_block(a, "its name is a pattern, and too long to be escaped");
	order_targets(a, m, g, &plan->roll, shown_id);
	const char *const argv[] = { "SENTINEL", "RESET", pattern };
	action_set_argv(a, 3, argv);
	if (group_failover_running(m, g, now_ms))
		return action_block(a, "a failover is running, and a reset would end it");
	if (a->target_count <= sighted_needed(a))
		return action_block(a, "only %zu Sentinel%s answer%s: while one is reset, %d others must know all "
				"members; %d must answer",
				    a->target_count, a->target_count == 1 ? "" : "s",
				    a->target_count == 1 ? "s" : "", SIGHTED_MIN, ANSWER_MIN);
	if (!master_is_up(m, g))
		return action_block(a, "the master does not answer: only from it can the Sentinels learn the "
				"replicas again");
	if (plan->roll.overflow)
		return action_block(a, "more than %d replicas or Sentinels: too many to be checked", ROLL_MAX);
	if (!views_agree(a, m, g) || !none_just_lost(a, m, g, &plan->roll, now_ms))
		return false;
	size_t sighted = sighted_without(m, g, &plan->roll, a->target_ids[0], 0, why);
	return sighted >= sighted_needed(a) ||
	       action_block(a, "only %zu %s all members (%s)", sighted, sighted == 1 ? "other knows" : "others know", why);
}

/* --- what is said before ----------------------------------------------------------------------- */

static const char *entry_role(const struct model *m, const struct node *n, bool is_sentinel)
{
	char warning[SENTENCE_BYTES];
	if (is_sentinel)
		return "a Sentinel";
	if (node_was_lost_as_master(m, n))
		return "an old master";
	return restart_retirement_warning(m, n, warning) ? "a server" : "a replica";
}

static void brief_forgotten(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms)
{
	const struct plan *plan = a->plan;
	struct stale_entry ghosts[GHOSTS_MAX];
	size_t count = agreement_stale_entries(m, g, now_ms, ghosts, GHOSTS_MAX);
	char addr[ENDPOINT_TEXT_BYTES], age[UNITS_BYTES], warning[SENTENCE_BYTES];
	if (plan->roll.lost_count == 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "forgotten",
			       "none permanently: all listed ones answer and are found again");
	for (size_t i = 0; i < count && i < GHOSTS_MAX; i++) {
		const struct node *n = model_node(m, ghosts[i].node_id);
		if (n != NULL)
			sheet_line_add(&a->sheet, HEALTH_WARNING, "forgotten",
				       "%s, %s that has been down for %s, listed by %zu of %zu",
				       endpoint_format(&n->addr, addr),
				       entry_role(m, n, ghosts[i].is_sentinel),
				       units_age(now_ms - ghosts[i].since_ms, age), ghosts[i].listed_count,
				       a->target_count);
		if (n != NULL && restart_retirement_warning(m, n, warning))
			sheet_line_add(&a->sheet, HEALTH_WARNING, "if it starts", "%s", warning);
	}
}

static void brief_sentinels(struct action *a, const struct model *m, const struct group *g)
{
	const struct plan *plan = a->plan;
	for (size_t i = 0; i < a->target_count; i++) {
		const struct node *n = model_node(m, a->target_ids[i]);
		const struct sentinel_view *v = group_view_of(m, g, a->target_ids[i]);
		char addr[ENDPOINT_TEXT_BYTES], why[SENTENCE_BYTES];
		if (n == NULL || v == NULL)
			continue;
		bool knows = roll_is_known_to(&plan->roll, m, v, 0, why);
		sheet_line_add(&a->sheet, knows ? HEALTH_OK : HEALTH_WARNING, "Sentinel", "%zu. %s  %s",
			       i + 1, endpoint_format(&n->addr, addr),
			       knows ? "knows the master, all replicas and Sentinels" : why);
		if (knows)
			a->sheet.lines[a->sheet.line_count - 1].kind = SHEET_DETAIL;
	}
}

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct plan *plan = a->plan;
	if (g == NULL || g->deployment_id != a->on.deployment_id || g->view_count == 0)
		return;
	brief_forgotten(a, m, g, now_ms);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "meanwhile",
		       "each for 2 to 10 s, one at a time: it knows only the master until it has found the %zu "
		       "Sentinel%s and %zu replica%s again",
		       plan->roll.sentinel_count, plan->roll.sentinel_count == 1 ? "" : "s",
		       plan->roll.replica_count, plan->roll.replica_count == 1 ? "" : "s");
	sheet_detail_add(&a->sheet, HEALTH_OK, "in turn",
			 "the next one is reset when the one before lists everything again. Stops if that takes "
			 "more than %d s, or if a failover starts", KNOWS_AGAIN_MS / 1000);
	brief_sentinels(a, m, g);
	sentinels_brief_missed(a, m, g, "it is not reset and keeps its lists");
}

/* --- on its way -------------------------------------------------------------------------------- */

/* "reset: 10.0.0.1:26379; not reset: 10.0.0.3:26379", of which from `rest` on none was sent to. */
static char *progress(const struct action *a, const struct model *m, size_t done, size_t rest,
		      char out[SENTENCE_BYTES])
{
	char did[NODE_NAMES_BYTES], left[NODE_NAMES_BYTES];
	rest = rest < a->target_count ? rest : a->target_count;
	node_names(m, a->target_ids, done, did, sizeof(did));
	node_names(m, a->target_ids + rest, a->target_count - rest, left, sizeof(left));
	text_format(out, SENTENCE_BYTES, "reset: %s; not reset: %s", did, left);
	return out;
}

static const char *target_name(const struct action *a, const struct model *m, size_t index,
			       char out[ENDPOINT_TEXT_BYTES])
{
	const struct node *n = model_node(m, a->target_ids[index]);
	return n != NULL ? endpoint_format(&n->addr, out) : endpoint_format(&a->targets[index].addr, out);
}

/* Where each of them is by now: what was known of it before is not true any more once it was reset. */
static void say_turns(struct action *a, const struct model *m, const char *why, int64_t now_ms)
{
	const struct plan *plan = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES];
	a->sheet.line_count = 0;
	for (size_t i = 0; i < a->target_count; i++) {
		const struct node *n = model_node(m, a->target_ids[i]);
		const char *silent = n == NULL || !node_is_connected(n) ? "; does not answer now" : "";
		bool learnt = plan->took_ms[i] != 0;
		enum health health = learnt && silent[0] == '\0' ? HEALTH_OK : HEALTH_WARNING;
		target_name(a, m, i, addr);
		if (learnt)
			sheet_line_add(&a->sheet, health, "Sentinel", "%zu. %s  reset, complete again after %s%s",
				       i + 1, addr, units_duration(plan->took_ms[i], took), silent);
		else if (i + 1 == a->due && plan->last_reply != NULL)
			sheet_line_add(&a->sheet, health, "Sentinel", "%zu. %s  %s%s", i + 1, addr,
				       plan->last_reply, silent);
		else if (a->reply_ms[i] != 0)
			sheet_line_add(&a->sheet, health, "Sentinel", "%zu. %s  reset %s ago: %s", i + 1, addr,
				       units_age(now_ms - a->reply_ms[i], took), why);
		else if (i < a->due)
			sheet_line_add(&a->sheet, health, "Sentinel", "%zu. %s  sent, no reply yet%s",
				       i + 1, addr, silent);
		else
			sheet_line_add(&a->sheet, silent[0] != '\0' ? HEALTH_WARNING : HEALTH_UNKNOWN, "Sentinel",
				       "%zu. %s  not reset%s", i + 1, addr, silent);
	}
}

static void replied(struct action *a, const struct model *m, size_t index, const struct action_reply *reply, int64_t now_ms)
{
	struct plan *plan = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], words[SENTENCE_BYTES];
	if (index + 1 != a->due)
		return;
	target_name(a, m, index, addr);
	progress(a, m, index, index + 1, words);
	if (reply->answer == ANSWER_REFUSED) {
		plan->last_reply = "refused, not reset";
		action_end(a, index == 0 ? ACTION_REFUSED : ACTION_FAILED, "%s refused: %s; %s", addr,
			   reply->text, index == 0 ? "none was reset" : words);
	} else if (action_reply_is_missing(reply)) {
		plan->last_reply = "no reply, may have been reset";
		action_end(a, ACTION_UNKNOWN, "%s: %s, but it may have been reset; %s", addr, reply->text,
			   words);
	} else if (strcmp(reply->text, "1") != 0) {
		/* sentinel.c:sentinelResetMastersByPattern counts what it has reset. */
		plan->last_reply = "did not reset exactly one master";
		action_end(a, ACTION_FAILED, "%s reset %s masters instead of one; %s", addr,
			   reply->text, words);
	} else {
		action_go_on(a, ACTION_ACCEPTED, "%s is reset (%zu of %zu)", addr, index + 1,
			     a->target_count);
	}
	say_turns(a, m, "it has not been polled since", now_ms);
}

static void finish(struct action *a, const struct model *m, const struct group *g)
{
	const struct plan *plan = a->plan;
	uint32_t still[ROLL_MAX];
	size_t still_count = 0;
	struct roll now;
	char names[NODE_NAMES_BYTES], slowest[UNITS_BYTES];
	int64_t longest_ms = 0;
	roll_call(&now, m, g);
	for (size_t i = 0; i < plan->roll.lost_count; i++) {
		bool listed = false;
		for (size_t k = 0; k < now.lost_count; k++)
			listed |= now.lost[k] == plan->roll.lost[i];
		if (listed)
			still[still_count++] = plan->roll.lost[i];
	}
	for (size_t i = 0; i < a->target_count; i++)
		longest_ms = plan->took_ms[i] > longest_ms ? plan->took_ms[i] : longest_ms;
	units_duration(longest_ms, slowest);
	if (still_count > 0)
		action_end(a, ACTION_FAILED,
			   "%zu Sentinels are complete again, but still list %s: the master or a Sentinel "
			   "that was not reset still reports it",
			   a->target_count, node_names(m, still, still_count, names, sizeof(names)));
	else
		action_end(a, ACTION_VERIFIED,
			   "%zu of %zu Sentinels were reset and know %zu replica%s and %zu Sentinels again, each "
			   "within %s; forgotten: %s",
			   a->target_count, a->target_count, plan->roll.replica_count,
			   plan->roll.replica_count == 1 ? "" : "s", plan->roll.sentinel_count, slowest, plan->lost_names);
}

/* Why the sequence cannot go on; NULL: it can. */
static const char *stop_reason(const struct action *a, const struct model *m, const struct group *g,
			       int64_t now_ms)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (v->facts.flags & (SFLAG_S_DOWN | SFLAG_O_DOWN))
			return "the master is down";
	if (group_failover_running(m, g, now_ms))
		return "a failover started";
	if (!action_bound_is(m, &a->master, model_node(m, g->master_id)))
		return "the master has changed";
	return NULL;
}

/* The next one's turn, unless too few would know the set meanwhile. */
static void next_turn(struct action *a, const struct model *m, const struct group *g, size_t index,
		      char why[SENTENCE_BYTES])
{
	const struct plan *plan = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES], next[ENDPOINT_TEXT_BYTES];
	const struct node *n = model_node(m, a->target_ids[index + 1]);
	if (!action_bound_is(m, &a->targets[index + 1], n)) {
		snprintf(why, SENTENCE_BYTES, "the next one was restarted");
		return;
	}
	/* Somebody else may reset one of the others meanwhile: no word from before this turn counts. */
	if (sighted_without(m, g, &plan->roll, n->id, a->reply_ms[index], why) < sighted_needed(a))
		return;
	a->due++;
	action_go_on(a, ACTION_SENT, "%s was complete again after %s (%zu of %zu); now %s",
		     target_name(a, m, index, addr), units_duration(plan->took_ms[index], took), index + 1,
		     a->target_count, target_name(a, m, index + 1, next));
}

static void follow_turn(struct action *a, const struct model *m, size_t index, char why[SENTENCE_BYTES],
			int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	struct plan *plan = a->plan;
	char addr[ENDPOINT_TEXT_BYTES], words[SENTENCE_BYTES], age[UNITS_BYTES];
	if (a->reply_ms[index] == 0)
		return;
	target_name(a, m, index, addr);
	const struct sentinel_view *v = g != NULL ? group_view_of(m, g, a->target_ids[index]) : NULL;
	int64_t blind_ms = now_ms - a->reply_ms[index];
	bool is_complete = v != NULL && roll_is_known_to(&plan->roll, m, v, a->reply_ms[index], why);
	if (is_complete && plan->took_ms[index] == 0)
		plan->took_ms[index] = blind_ms;
	const char *stop = g != NULL ? stop_reason(a, m, g, now_ms) : "the group is gone";
	if (stop != NULL) {
		action_end(a, ACTION_FAILED, "stopped, %s; %s", stop,
			   progress(a, m, index + 1, index + 1, words));
		return;
	}
	if (is_complete) {
		if (index + 1 == a->target_count)
			finish(a, m, g);
		else
			next_turn(a, m, g, index, why);
		if (a->due != index + 1 || action_is_over(a))
			return;
	}
	if (blind_ms > KNOWS_AGAIN_MS) {
		action_end(a, ACTION_FAILED, "stopped after %s at %s: %s; %s",
			   units_duration(blind_ms, age), addr, why,
			   progress(a, m, index + 1, index + 1, words));
		return;
	}
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%zu of %zu: %s is reset, %s: %s",
		    index + 1, a->target_count, addr, units_age(blind_ms, age), why);
}

static void follow(struct action *a, const struct model *m, int64_t now_ms)
{
	char why[SENTENCE_BYTES] = "its lists are not known";
	follow_turn(a, m, a->due > 0 ? a->due - 1 : 0, why, now_ms);
	say_turns(a, m, why, now_ms);
}

const struct action_kind action_reset = {
	.name = "reset",
	.label = "Reset the Sentinels",
	.help = "make the Sentinels rediscover replicas and peers",
	.needs_confirm = true,
	.changes = true,
	.in_turn = true,
	.applies = sentinels_watch,
	.prepare = prepare,
	.command_at = command_at,
	.brief = brief,
	.replied = replied,
	.follow = follow,
};

/* --- ghosts ------------------------------------------------------------------------------------ */

/* Listed by a Sentinel, and nobody has it at the other end: whether for long enough is another
 * question. */
static bool ghost_applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct group *g = model_group(m, on->group_id);
	struct roll roll;
	if (!sentinels_watch(m, on, now_ms) || on->node_id == 0)
		return false;
	roll_call(&roll, m, g);
	for (size_t i = 0; i < roll.lost_count; i++)
		if (roll.lost[i] == model_node_resolve(m, on->node_id))
			return true;
	return false;
}

static bool ghost_prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_context on = a->on;
	/* The node is none of the group's if it is a Sentinel, and it is not whom the command goes to. */
	a->on.node_id = 0;
	bool ready = prepare(a, m, now_ms);
	a->on = on;
	return ready && (ghost_applies(m, &on, now_ms) || action_block(a, "it is no longer a stale entry"));
}

static void ghost_brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->on.node_id);
	char addr[ENDPOINT_TEXT_BYTES], warning[SENTENCE_BYTES];
	if (n == NULL || n->deployment_id != a->on.deployment_id)
		return;
	endpoint_format(&n->addr, addr);
	if (n->is_sentinel)
		sheet_line_add(&a->sheet, HEALTH_OK, "why",
			       "%s is gone but still counts: a failover needs more votes because of it", addr);
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "why",
			       "the Sentinels keep trying %s, and would make any server that answers there a "
			       "replica", addr);
	if (!restart_retirement_warning(m, n, warning))
		sheet_line_add(&a->sheet, HEALTH_OK, "is it safe",
			       "yes, and there is no other way. Two Sentinels always know everything, and if it "
			       "comes back, they find it again: %s",
			       n->is_sentinel ? "by its own hello" : "as soon as the master lists it");
	brief(a, m, now_ms);
}

const struct action_kind action_clear_ghost = {
	.name = "clear-ghost",
	.label = "Clear the stale entry",
	.help = "remove a stale entry by resetting each Sentinel",
	.needs_confirm = true,
	.changes = true,
	.in_turn = true,
	.applies = ghost_applies,
	.prepare = ghost_prepare,
	.brief = ghost_brief,
	.replied = replied,
	.follow = follow,
};
