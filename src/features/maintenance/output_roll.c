#include "base/number.h"
#include "features/maintenance/output_roll.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "analysis/restart/node_settings_compare.h"
#include "model/server_kind.h"
#include "features/maintenance/output_gate.h"
#include "output/output_values.h"

int output_roll_status(const struct roll_plan *p)
{
	return p->status == ROLL_ALL_DONE ? 0
	       : p->status == ROLL_GO     ? 1
	       : p->status == ROLL_UNSURE ? 3
					  : 2;
}

/* --- text ------------------------------------------------------------------------------------- */

static void add_rows(const struct roll_plan *p, struct buf *out)
{
	char name[ENDPOINT_TEXT_BYTES], roles[ROLL_SHORT_TEXT_BYTES], text[ROLL_TEXT_BYTES];
	const struct roll_step *end = p->steps + p->step_count;
	int names = 0, role = 0;

	for (const struct roll_step *s = p->steps; s < end; s++) {
		names = max_int(names, text_width(roll_step_name(p, s, name)));
		role = max_int(role, text_width(roll_step_roles(p, s, roles)));
	}
	for (const struct roll_step *s = p->steps; s < end; s++) {
		roll_step_text(p, s, text);
		buf_addf(out, "  %-9s  %-*s  %-*s  %-*s%s%s\n", roll_state_name(s->state), names,
			 roll_step_name(p, s, name), role, roll_step_roles(p, s, roles),
			 text[0] ? 7 : 0, roll_step_version(s), text[0] ? "  " : "", text);
	}
}

void output_roll_text(const struct roll_plan *p, const char *restart_command, int64_t wall_ms,
		      struct buf *out)
{
	struct sheet *advice = mem_alloc(sizeof(*advice));
	char goal[ROLL_SHORT_TEXT_BYTES], since[ROLL_SHORT_TEXT_BYTES];

	roll_goal_text(p->goal, goal);
	buf_addf(out, "Rolling restart: %s%s%s: %zu of %zu done", p->deployment->name,
		 goal[0] ? ", " : "", goal, p->done, p->step_count);
	if (p->goal->since_wall_ms != 0)
		buf_addf(out, ", since %s", roll_since_text(p->goal, wall_ms, since));
	buf_addch(out, '\n');
	add_rows(p, out);
	roll_advise(p, &(struct roll_advice_options){.restart_command = restart_command}, advice);
	for (const struct sheet_line *l = advice->lines; l < advice->lines + advice->line_count;
	     l++)
		buf_addf(out, "%-11s%s\n", l->label[0] ? l->label : "warning", l->text);
	free(advice);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static void set(json_t *object, const char *key, json_t *value)
{
	json_object_set_new(object, key, value);
}

static json_t *settings_changed(const struct roll_member *member)
{
	struct setting_changes changes;
	json_t *names;

	if (!member->mark || member->mark->settings[0] == '\0' || !settings_are_read(member->node))
		return json_null();
	names = json_array();
	settings_compare(member->mark->settings, member->node, &changes);
	for (size_t i = 0; i < changes.count; i++) {
		char name[SETTING_VALUE_BYTES + 8];

		text_format(name, sizeof(name), "%s%s",
			    changes.items[i].kind == SETTING_CHANGED ? "" : "user ",
			    changes.items[i].name);
		json_array_append_new(names, value_string(name));
	}
	return names;
}

static void add_done(json_t *o, const struct roll_member *member)
{
	const struct roll_mark *mark = member->mark;
	bool was_seen = mark && strcmp(mark->run_done, member->node->run_id) == 0;

	set(o, "ready_after_ms", value_number(was_seen ? mark->ready_after_ms : FACT_UNKNOWN));
	set(o, "resync", value_text(was_seen ? roll_resync_name(mark->resync) : ""));
	set(o, "settings_changed", settings_changed(member));
}

static json_t *member_json(const struct roll_member *member)
{
	const struct node *n = member->node;
	char addr[ENDPOINT_TEXT_BYTES];
	json_t *o = json_object();

	set(o, "addr", value_text(roll_member_name(member, addr)));
	set(o, "role", value_text(roll_role_name(member)));
	set(o, "version", value_text(n && node_answers(n) ? server_release(n) : ""));
	set(o, "state", value_text(roll_state_name(member->state)));
	if (n && member->state == ROLL_DONE)
		add_done(o, member);
	if (member->state == ROLL_DOWN || member->state == ROLL_RETURNING) {
		set(o, "waits_for", value_text(rejoin_wait_name(member->rejoin.wait)));
		set(o, "stuck", json_boolean(member->rejoin.state == REJOIN_STUCK));
	}
	return o;
}

static json_t *cost_json(const struct roll_plan *p)
{
	static const char *const resyncs[] = {
	    [RESYNC_UNKNOWN] = "", [RESYNC_PARTIAL] = "partial", [RESYNC_FULL] = "full"};
	struct restart_cost cost;
	json_t *o;

	if (!roll_cost(p, &cost))
		return json_null();
	o = json_object();
	set(o, "resync", value_text(resyncs[cost.resync]));
	set(o, "bytes", value_number(cost.resync == RESYNC_FULL ? cost.bytes : FACT_UNKNOWN));
	set(o, "ms", value_number(cost.resync == RESYNC_FULL ? cost.ms : FACT_UNKNOWN));
	return o;
}

static void add_next(json_t *o, const struct roll_plan *p, const char *restart_command)
{
	const struct roll_next *next = &p->next;
	enum rollback_state rollback = p->rollback.state;
	char command[ROLL_TEXT_BYTES];

	roll_command(p, next->step, restart_command, command);
	set(o, "action", value_text(roll_action_name(next->action)));
	if (p->goal->by_hosts)
		set(o, "node",
		    next->action == ROLL_RESTART ? json_null() : value_endpoint(&next->node->addr));
	set(o, "to", next->to ? value_endpoint(&next->to->addr) : json_null());
	set(o, "command", value_text(command));
	set(o, "verdict", value_text(stop_answer_name(next->verdict.answer)));
	set(o, "reasons", output_stop_reasons(p->model, &next->verdict));
	set(o, "cost", cost_json(p));
	set(o, "way_back",
	    rollback == ROLLBACK_NOT_APPLICABLE || rollback == ROLLBACK_UNKNOWN
		? json_null()
		: json_boolean(rollback != ROLLBACK_CLOSED));
}

static json_t *host_json(const struct roll_plan *p, const struct roll_step *s)
{
	char name[ENDPOINT_TEXT_BYTES];
	json_t *o = json_object(), *nodes = json_array();

	for (size_t i = 0; i < s->count; i++)
		json_array_append_new(nodes, member_json(&s->members[i]));
	set(o, "host", value_text(roll_step_name(p, s, name)));
	set(o, "nodes", nodes);
	return o;
}

void output_roll_json(const struct roll_plan *p, const char *restart_command, struct buf *out)
{
	const struct roll_goal *g = p->goal;
	const char *number = strrchr(g->to, ' ');
	json_t *all = json_object(), *steps = json_array();
	char since[CLOCK_ISO_BYTES];

	for (const struct roll_step *s = p->steps; s < p->steps + p->step_count; s++) {
		json_t *o = g->by_hosts ? host_json(p, s) : member_json(s->members);

		set(o, "state", value_text(roll_state_name(s->state)));
		if (s == p->next.step)
			add_next(o, p, restart_command);
		json_array_append_new(steps, o);
	}
	set(all, "deployment", value_text(p->deployment->name));
	set(all, "to", value_text(number ? number + 1 : g->to));
	set(all, "product", number ? json_stringn(g->to, (size_t)(number - g->to)) : json_null());
	set(all, "since",
	    value_text(g->since_wall_ms ? clock_format_iso(g->since_wall_ms, since) : ""));
	set(all, "masters_held", json_boolean(g->holds_masters));
	set(all, "done", value_number((int64_t)p->done));
	set(all, "total", value_number((int64_t)p->step_count));
	set(all, "status", value_number(output_roll_status(p)));
	set(all, "steps", steps);
	value_add_line(all, out);
}
