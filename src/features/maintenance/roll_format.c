/* Formats the rows of a rolling restart's plan. */
#include "features/maintenance/roll.h"

#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"
#include "model/server_kind.h"
#include "model/inventory/node_labels.h"

const char *roll_state_name(enum roll_state state)
{
	static const char *const names[] = {"done", "skipped", "away", "returning",
					    "next", "blocked", "waits"};

	return names[state];
}

const char *roll_action_name(enum roll_action action)
{
	return action == ROLL_SWITCHOVER       ? "move"
	       : action == ROLL_REWRITE_CONFIG ? "write"
					       : "restart";
}

/* The role of a target that never replied is unknown. */
static bool has_role(const struct roll_member *member)
{
	const struct node *n = member->node;

	return !n || n->is_sentinel || n->info_at_ms != 0 || !n->is_target || member->group;
}

const char *roll_role_name(const struct roll_member *member)
{
	static const char *const names[] = {"replica", "master", "sentinel"};

	return has_role(member) ? names[member->phase] : "";
}

char *roll_since_text(const struct roll_goal *g, int64_t wall_ms,
		      char out[static ROLL_SHORT_TEXT_BYTES])
{
	int64_t at_ms = g->since_wall_ms != 0 ? g->since_wall_ms : g->began_wall_ms;

	return clock_is_same_day(at_ms, wall_ms) ? clock_format_hms(at_ms, out)
						 : clock_format_day_hms(at_ms, out);
}

char *roll_member_name(const struct roll_member *member, char out[static ENDPOINT_TEXT_BYTES])
{
	if (member->node)
		return endpoint_format(&member->node->addr, out);
	text_format(out, ENDPOINT_TEXT_BYTES, "%s", member->mark->key);
	return out;
}

char *roll_step_name(const struct roll_plan *p, const struct roll_step *s,
		     char out[static ENDPOINT_TEXT_BYTES])
{
	if (!p->goal->by_hosts || !s->members->node)
		return roll_member_name(s->members, out);
	text_format(out, ENDPOINT_TEXT_BYTES, "%s", node_host(s->members->node));
	return out;
}

char *roll_step_roles(const struct roll_plan *p, const struct roll_step *s,
		      char out[static ROLL_SHORT_TEXT_BYTES])
{
	static const char *const names[] = {"replica", "MASTER", "Sentinel"};
	static const enum roll_phase shown[] = {ROLL_MASTERS, ROLL_REPLICAS, ROLL_SENTINELS};
	size_t counts[ROLL_PHASES] = {0};

	text_format(out, ROLL_SHORT_TEXT_BYTES, "%s",
		    p->goal->by_hosts      ? ""
		    : has_role(s->members) ? names[s->phase]
					   : "?");
	for (size_t i = 0; p->goal->by_hosts && i < s->count; i++)
		counts[s->members[i].phase]++;
	for (size_t i = 0; i < ROLL_PHASES; i++) {
		size_t count = counts[shown[i]], len = strlen(out);
		const char *comma = len > 0 ? ", " : "";

		if (count == 1)
			text_format(out + len, ROLL_SHORT_TEXT_BYTES - len, "%s%s", comma,
				    names[shown[i]]);
		else if (count > 1)
			text_format(out + len, ROLL_SHORT_TEXT_BYTES - len, "%s%zu %s%s", comma,
				    count, names[shown[i]], shown[i] == ROLL_MASTERS ? "S" : "s");
	}
	return out;
}

/* A node that is down has no known version: it may restart with another one. */
const char *roll_step_version(const struct roll_step *s)
{
	const char *version = NULL;

	for (size_t i = 0; i < s->count; i++) {
		const struct node *n = s->members[i].node;

		if (!n || !node_answers(n) || server_release(n)[0] == '\0')
			return "?";
		if (version && strcmp(version, server_release(n)) != 0)
			return "mixed";
		version = server_release(n);
	}
	return version;
}

char *roll_wait_text(const struct roll_plan *p, const struct roll_member *member,
		     char out[static REJOIN_TEXT_BYTES])
{
	int64_t lost_ms = member->node ? node_lost_since(member->node) : 0;
	char time[UNITS_FOR_BYTES];

	if (member->node && member->rejoin.wait != WAIT_ANSWER)
		return rejoin_text(p->model, member->node, NULL, &member->rejoin, out);
	text_format(out, REJOIN_TEXT_BYTES, "%s%s", member->node ? "does not answer" : "is away",
		    units_for(model_now_ms(p->model), lost_ms, time));
	return out;
}

static void format_waited_for(const struct roll_plan *p, const struct roll_step *s, char *out)
{
	const struct roll_member *member = s->members;
	char addr[ENDPOINT_TEXT_BYTES] = "", text[REJOIN_TEXT_BYTES];

	while (member->state != s->state)
		member++;
	if (s->count > 1)
		roll_member_name(member, addr);
	text_format(out, ROLL_TEXT_BYTES, "%s%s%s", addr, addr[0] ? " " : "",
		    roll_wait_text(p, member, text));
}

static void format_done(const struct roll_step *s, char *out)
{
	const struct roll_member *slowest = s->members;

	for (const struct roll_member *member = slowest; member < s->members + s->count; member++)
		if (member->mark && member->node &&
		    (!slowest->mark ||
		     member->mark->ready_after_ms > slowest->mark->ready_after_ms))
			slowest = member;
	if (roll_restart_result_text(slowest->mark, slowest->node, out)[0] == '\0')
		text_format(out, ROLL_TEXT_BYTES, "done");
}

static void format_next(const struct roll_plan *p, char *out)
{
	const struct roll_next *next = &p->next;
	char to[ENDPOINT_TEXT_BYTES];

	if (next->action == ROLL_SWITCHOVER && p->goal->by_hosts)
		text_format(out, ROLL_TEXT_BYTES, "next: switch over %s, then reboot it",
			    next->step->masters > 1 ? "its masters" : "its master");
	else if (next->action == ROLL_SWITCHOVER)
		text_format(out, ROLL_TEXT_BYTES, "next: switch over to %s, then restart it",
			    endpoint_format(&next->to->addr, to));
	else
		text_format(out, ROLL_TEXT_BYTES, "next: %s%s it",
			    next->action == ROLL_REWRITE_CONFIG ? "write its new role, then " : "",
			    p->goal->by_hosts ? "reboot" : "restart");
}

char *roll_step_text(const struct roll_plan *p, const struct roll_step *s,
		     char out[static ROLL_TEXT_BYTES])
{
	out[0] = '\0';
	if (s->state == ROLL_DONE)
		format_done(s, out);
	else if (s->state == ROLL_DOWN || s->state == ROLL_RETURNING)
		format_waited_for(p, s, out);
	else if (s->state == ROLL_NEXT)
		format_next(p, out);
	else if (s->state == ROLL_BLOCKED)
		text_format(out, ROLL_TEXT_BYTES, "next, but not %s",
			    p->status == ROLL_REFUSED ? "safe now" : "yet");
	else if (s->state == ROLL_SKIPPED)
		text_format(out, ROLL_TEXT_BYTES, "skipped");
	else if (s->masters > 0 && p->goal->holds_masters)
		text_format(out, ROLL_TEXT_BYTES, "held");
	return out;
}
