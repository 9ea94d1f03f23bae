/* Fills the drain dialog: the planned switchovers, their progress, and whether the host can be
 * rebooted. */
#include <stdarg.h>
#include <string.h>

#include "actions/failover/rejoin_login.h"
#include "analysis/failover/successor.h"
#include "analysis/sentinel/promotion_acl.h"
#include "app/app.h"
#include "base/text.h"
#include "base/units.h"
#include "features/maintenance/drain_private.h"
#include "actions/action/support.h"
#include "actions/endpoint/dialog.h"
#include "analysis/endpoint/describe.h"
#include "actions/action/manager_warning.h"
#include "model/logins.h"

static const struct {
	const char *label;
	enum health health;
} stages[] = {
    [MOVE_WAITS] = {"to switch", HEALTH_UNKNOWN}, [MOVE_BLOCKED] = {"BLOCKED", HEALTH_WARNING},
    [MOVE_RUNS] = {"moving", HEALTH_WARNING},     [MOVE_DONE] = {"moved", HEALTH_OK},
    [MOVE_FAILED] = {"FAILED", HEALTH_CRITICAL},  [MOVE_SKIPPED] = {"not moved", HEALTH_WARNING},
};

static void describe_switchover(struct sheet *s, const char *deployment,
				const struct drain_switchover *switchover)
{
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES], suffix[UNITS_BYTES + 4] = "";
	const char *name = strcmp(endpoint_format(&switchover->from, from), switchover->name) == 0
			       ? ""
			       : switchover->name;
	const char *status = switchover->awaits_endpoint ? ENDPOINT_WAIT_TEXT : switchover->text;
	bool has_target = endpoint_is_set(&switchover->to) && switchover->stage != MOVE_BLOCKED;
	bool shows_text = switchover->stage == MOVE_BLOCKED || switchover->stage == MOVE_FAILED ||
			  switchover->stage == MOVE_RUNS;
	if (switchover->stage == MOVE_DONE) {
		char text[UNITS_BYTES];
		text_format(suffix, sizeof(suffix), "  %s",
			    units_duration(switchover->ended_ms - switchover->began_ms, text));
	}
	if (switchover->stage == MOVE_WAITS || switchover->stage == MOVE_RUNS)
		text_format(suffix, sizeof(suffix), "%s",
			    switchover->nearest       ? " (nearest)"
			    : switchover->choices > 1 ? " or another"
						      : "");
	sheet_line_add(s, stages[switchover->stage].health, stages[switchover->stage].label,
		       "%s%s%s%s%s%s%s%s%s%s", deployment, deployment[0] ? ": " : "", name,
		       name[0] ? "  " : "", from, has_target ? " -> " : "",
		       has_target ? endpoint_format(&switchover->to, to) : "", suffix,
		       shows_text && status[0] ? ": " : "", shows_text ? status : "");
}

static void describe_switchovers(const struct app *app, struct sheet *s, const struct drain *d)
{
	for (size_t i = 0; i < d->count; i++)
		describe_switchover(s, app_section_name(app, d->moves[i].deployment_id),
				    &d->moves[i]);
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].warning[0] != '\0')
			sheet_line_add(s, HEALTH_WARNING, "to do", "%s", d->moves[i].warning);
	for (size_t i = 0; i < d->count; i++)
		restart_notes_describe(&d->moves[i].restart, s);
}

/* Shows whether the host can be rebooted or, once it has gone down, whether it is back. */
static void describe_host(struct sheet *s, const struct drain *d)
{
	const struct host_counts *here = &d->verdict.counts;
	const struct stop_verdict *v = &d->verdict.stop;
	bool masters_below = here->masters > 0 && d->state <= DRAIN_MOVING;
	if (d->was_down)
		sheet_line_add(s, d->back ? HEALTH_OK : HEALTH_WARNING, "back",
			       "%zu of %zu node%s%s%s", d->nodes_ready, d->nodes,
			       d->nodes == 1 ? "" : "s", d->waits[0] ? "; " : "", d->waits);
	else
		sheet_line_add(s, stop_answer_health(v->answer), "reboot now?", "%s",
			       d->verdict.answer);
	if (here->text[0] != '\0')
		sheet_line_add(s, HEALTH_OK, "runs there", "%s", here->text);
	if (d->back || (masters_below && v->answer == STOP_NO))
		return;
	for (size_t i = 0; i < v->count; i++)
		if (v->reasons[i].answer == STOP_YES &&
		    (v->reasons[i].kind != STOP_REWRITTEN || d->done == 0))
			sheet_line_add(s, HEALTH_WARNING, "restart", "%s", v->reasons[i].text);
		else if (v->reasons[i].answer != STOP_YES)
			sheet_line_add(s, stop_answer_health(v->reasons[i].answer),
				       i > 0         ? ""
				       : d->was_down ? "until then"
						     : "because",
				       "%s", v->reasons[i].text);
	if (v->more > 0)
		sheet_line_add(s, HEALTH_WARNING, "", "%zu more", v->more);
}

static void set_outcome(struct sheet *s, enum sheet_state state, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

static void set_outcome(struct sheet *s, enum sheet_state state, const char *fmt, ...)
{
	va_list ap;
	s->state = state;
	va_start(ap, fmt);
	text_vformat(s->outcome, sizeof(s->outcome), fmt, ap);
	va_end(ap);
}

static enum sheet_state state_of(enum stop_answer answer)
{
	return answer == STOP_YES ? SHEET_DONE : answer == STOP_NO ? SHEET_FAILED : SHEET_UNKNOWN;
}

static bool needs_config_check(const struct drain *d)
{
	const struct stop_reason *role = stop_reason_of(&d->verdict.stop, STOP_OLD_ROLE);

	return stop_reason_of(&d->verdict.stop, STOP_MODULE) || (role && role->answer != STOP_YES);
}

static void describe_end(const struct app *app, struct sheet *s, const struct drain *d)
{
	bool can_move_back = !d->is_return && drain_count_moved(app, d->host) > 0;
	enum stop_answer answer = d->verdict.stop.answer;
	char back[SENTENCE_BYTES];
	if (d->is_return)
		set_outcome(s, d->state == DRAIN_DONE ? SHEET_DONE : SHEET_FAILED, "%s.",
			    d->outcome);
	else if (d->back)
		set_outcome(s, SHEET_DONE, "%s.", drain_back_text(d, back));
	else if (d->was_down)
		set_outcome(s, SHEET_UNKNOWN, "%s is not back yet.", d->host);
	else if (answer < STOP_UNKNOWN && needs_config_check(d))
		set_outcome(s, d->state == DRAIN_FAILED ? SHEET_FAILED : SHEET_UNKNOWN,
			    "%s%sCheck its configuration as shown above, then reboot it.",
			    d->outcome, d->outcome[0] ? ". " : "");
	else
		set_outcome(s, d->state == DRAIN_FAILED ? SHEET_FAILED : state_of(answer),
			    "%s%s%s it now.", d->outcome, d->outcome[0] ? ". " : "",
			    answer >= STOP_UNKNOWN ? "Do NOT reboot" : "You can reboot");
	if (can_move_back)
		s->keys = "h: move the masters back";
}

static void describe_plan(struct sheet *s, const struct drain *d)
{
	const char *input_error = s->confirm[0] != '\0' ? s->outcome : "";
	char before[SENTENCE_BYTES];
	text_format(before, sizeof(before), "%s", input_error);
	if (d->movable == 0) {
		set_outcome(s, SHEET_BLOCKED, "None of its masters can be switched over.");
		return;
	}
	set_outcome(s, SHEET_CONFIRM, "%s", before);
	text_format(s->confirm, sizeof(s->confirm), "%s", d->host);
	s->confirm_what = "the host";
	summary_set(&s->summary, SUMMARY_ACTION, HEALTH_OK, "%zu graceful switchover%s", d->movable,
		    d->movable == 1 ? "" : "s; the first runs alone");
	summary_set(&s->summary, SUMMARY_LOSS, HEALTH_OK, "none");
	summary_set(&s->summary, SUMMARY_CLIENTS, HEALTH_OK,
		    "writes pause briefly at each master; clients reconnect");
}

static void describe_progress(struct sheet *s, const struct drain *d)
{
	size_t running = drain_count_stage(d, MOVE_RUNS);
	summary_add_step(&s->summary, "Choose the replicas", true);
	summary_add_step(&s->summary, "Switch over each master", false);
	if (!d->is_return)
		summary_add_step(&s->summary, "Check that the host may stop", false);
	set_outcome(s, SHEET_SENT, "%zu of %zu moved, %zu in progress%s", d->done, d->movable,
		    running, d->stopping ? ", then it stops" : "");
	if (!d->stopping)
		s->keys = running > 1 ? "s: stop those that still wait" : "s: stop after this one";
}

/* The failover dialog's doubts about the new master. None of them blocks the switchover. */
static void describe_doubts(const struct model *m, const struct drain_switchover *switchover,
			    struct sheet *s)
{
	const struct group *g = model_group(m, switchover->group_id);
	const struct node *to = model_node(m, switchover->to_id);
	char text[SUCCESSOR_TEXT_BYTES];
	struct successor successor;

	if (!g || !to)
		return;
	const char *command = promotion_missing_command(m, to);

	if (command)
		sheet_line_add(s, HEALTH_WARNING, "new master",
			       "%s has no command %s, so its promotion may fail",
			       endpoint_format(&to->addr, text), command);
	successor_of(m, g, to, true, &successor);
	if (successor.state >= SUCCESSOR_DOUBTFUL)
		sheet_line_add(s, HEALTH_WARNING, "new master", "%s",
			       successor_text(to, &successor, text, sizeof(text)));
	rejoin_login_warn(s, m, g, to);
}

static void describe_planned(const struct app *app, const struct drain_switchover *switchover,
			     struct sheet *s)
{
	if (switchover->text[0] != '\0')
		sheet_line_add(s, HEALTH_WARNING, "waits", "%s", switchover->text);
	describe_doubts(app->model, switchover, s);
	config_files_describe_planned(s, app->model, switchover->group_id,
				      drain_of(app)->files_choice);
	manager_warning_add(s, app->model, model_group(app->model, switchover->group_id));
	if (app->ui)
		manager_risk_add(s, app->model, model_group(app->model, switchover->group_id));
	endpoint_warn_of_delay(s, app->model, model_group(app->model, switchover->group_id));
}

static void describe_uncompared(const struct model *m, const struct drain *d, struct sheet *s)
{
	unsigned uncompared = 0;

	for (size_t i = 0; d->state == DRAIN_PLANNED && i < d->count; i++) {
		const struct group *g = model_group(m, d->moves[i].group_id);
		const struct node *to = model_node(m, d->moves[i].to_id);

		if (g && to && d->moves[i].stage == MOVE_WAITS)
			uncompared |= logins_uncompared(m, g, to);
	}
	rejoin_login_caveat(s, uncompared);
}

void drain_add_warnings(const struct app *app, struct sheet *s)
{
	const struct drain *d = drain_of(app);
	for (size_t i = 0; d->state == DRAIN_PLANNED && i < d->count; i++)
		if (d->moves[i].stage == MOVE_WAITS)
			describe_planned(app, &d->moves[i], s);
	describe_uncompared(app->model, d, s);
	for (size_t i = 0; i < d->count; i++)
		if (operator_warning_add(s, app->model, d->moves[i].group_id, UNDOABLE_ROLES))
			break;
	for (size_t i = 0, before = s->line_count; i < d->count && s->line_count == before; i++) {
		const struct action_context on = drain_context(&d->moves[i]);
		support_warning_add(s, app->model, &on);
	}
}

void drain_fill_dialog(const struct app *app, struct sheet *s)
{
	const struct drain *d = drain_of(app);
	text_format(s->title, sizeof(s->title),
		    d->is_return ? "Move masters back to %s" : "Move all masters off %s", d->host);
	s->own_words = true;
	s->keys = s->files_key = NULL;
	s->needs_files_choice = false;
	s->line_count = 0;
	s->summary = (struct sheet_summary){0};
	if (!d->is_return)
		describe_host(s, d);
	describe_switchovers(app, s, d);
	drain_add_warnings(app, s);
	if (d->state == DRAIN_MOVING)
		describe_progress(s, d);
	else if (d->state == DRAIN_PLANNED && d->count > 0)
		describe_plan(s, d);
	else
		describe_end(app, s, d);
}
