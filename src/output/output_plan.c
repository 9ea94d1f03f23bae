#include "output/output_plan.h"

#include "base/text.h"
#include "actions/plan/step_commands.h"
#include "analysis/copies/kept_files.h"
#include "model/address.h"
#include "model/inventory/node_labels.h"
#include "output/output_values.h"
#include "output/step_line.h"

/* Text output leaves the commands of larger steps to JSON. */
#define COMMAND_SERVERS_MOST 3

/* --- JSON ------------------------------------------------------------------------------------- */

struct command_list {
	const struct model *m;
	json_t *items;
};

static void add_command(void *owner, const struct step_command *command)
{
	struct command_list *list = owner;
	const struct node *n = command->server;
	json_t *o = json_object(), *argv = json_array();

	for (size_t i = 0; i < command->argc; i++)
		json_array_append_new(argv, value_string(command->argv[i]));
	json_object_set_new(o, "server",
			    address_announced_is_dead(list->m, n)
				? value_endpoint(&n->member->peer_addr)
				: value_node(list->m, n->id));
	json_object_set_new(o, "argv", argv);
	json_array_append_new(list->items, o);
}

static void set_commands(json_t *o, const struct model *m, const struct plan_step *step)
{
	struct command_list list = {m, json_array()};
	json_t *options = json_array();

	step_commands_each(m, step, add_command, &list);
	if (step->kind == PLAN_START) {
		json_array_extend(options, json_object_get(json_array_get(list.items, 0), "argv"));
		json_array_clear(list.items);
	}
	json_object_set_new(o, "commands", list.items);
	json_object_set_new(o, "start_options", options);
}

static json_t *kept_files_json(const struct model *m, const struct plan_step *step)
{
	json_t *list = json_array();
	char text[SENTENCE_BYTES];

	for (const struct plan_server *s = step->servers; s < step->servers + step->server_count;
	     s++) {
		const struct node *n = model_node(m, s->node_id);
		struct buf line = BUF_INIT;

		if (!n || s->kept_files == 0)
			continue;
		kept_files_line(n, s->kept_files, &line);
		kept_files_text(n, s->kept_files, text);
		text_append(text, sizeof(text), "; if it has no space, " KEPT_FILES_NO_SPACE);
		json_array_append_new(
		    list, json_pack("{s:o, s:o, s:o}", "server", value_node(m, n->id), "shell",
				    value_string(buf_str(&line)), "text", value_string(text)));
		buf_free(&line);
	}
	return list;
}

static json_t *servers_json(const struct model *m, const struct plan_step *step, bool of_loss)
{
	json_t *list = json_array();

	for (size_t i = 0; i < step->server_count; i++) {
		uint32_t id = of_loss ? step->servers[i].lost_id : step->servers[i].node_id;

		if (model_node(m, id))
			json_array_append_new(list, value_node(m, id));
	}
	return list;
}

static json_t *answers_json(const struct plan_text *text)
{
	json_t *list = json_array();

	for (size_t i = 0; i < text->answer_count; i++)
		json_array_append_new(
		    list, json_pack("{s:s, s:o}", "answer", answer_name(text->answers[i].answer),
				    "consequence", value_string(text->answers[i].consequence)));
	return list;
}

static json_t *summary_json(const struct format_ctx *s, const struct plan_step *step,
			    struct plan_text *text)
{
	plan_describe(s, step, text);
	return json_pack("{s:s, s:o, s:o, s:o}", "kind", plan_kind_name(step->kind), "servers",
			 servers_json(s->m, step, false), "text", value_string(text->text),
			 "reason", value_string(text->reason));
}

static json_t *wait_json(const struct format_ctx *s, const struct plan_step *step)
{
	struct expectation e = plan_step_expectation(s->m, step, s->now_ms);
	struct time_left left = expectation_time_left(e, s->now_ms);
	int64_t limit_ms = expectation_limit_ms(e, s->now_ms);

	if (e.actor == ACTOR_NONE)
		return json_null();
	return json_pack("{s:s, s:o, s:o}", "actor", actor_name(e.actor), "estimate_ms",
			 left.is_estimate ? json_integer(left.ms) : json_null(), "overdue_in_ms",
			 limit_ms != 0 ? json_integer(limit_ms) : json_null());
}

static json_t *step_json(const struct format_ctx *s, const struct plan_step *step, size_t number)
{
	const char *action = plan_action(s->m, step, s->now_ms);
	struct plan_text text;
	json_t *o = summary_json(s, step, &text), *waits = json_array();

	for (size_t i = 0; i < step->wait_count; i++)
		json_array_append_new(waits, json_integer((json_int_t)step->waits_for[i] + 1));
	json_object_set_new(o, "number", json_integer((json_int_t)number));
	json_object_set_new(o, "phase", value_string(plan_phase_name(step->phase)));
	json_object_set_new(o, "ready", json_boolean(step->is_ready));
	json_object_set_new(o, "waits_for", waits);
	json_object_set_new(o, "wait", wait_json(s, step));
	json_object_set_new(o, "target", value_node(s->m, step->servers[0].target_id));
	json_object_set_new(o, "loss",
			    text.loss[0]
				? json_pack("{s:o, s:o}", "servers", servers_json(s->m, step, true),
					    "text", value_string(text.loss))
				: json_null());
	json_object_set_new(o, "action", action ? value_string(action) : json_null());
	set_commands(o, s->m, step);
	json_object_set_new(o, "keep_files", kept_files_json(s->m, step));
	json_object_set_new(o, "answers", answers_json(&text));
	json_object_set_new(o, "problem",
			    step->about.kind != PROBLEM_NONE
				? value_string(problem_row(step->about.kind)->name)
				: json_null());
	return o;
}

/* A step in JSON has one target and one action, so servers that differ in them get a step each. */
static void add_step(json_t *list, const struct format_ctx *s, const struct plan_step *step,
		     size_t number)
{
	bool is_uniform = step->servers[0].target_id == 0 || plan_target(s->m, step);

	for (size_t i = 1; i < step->server_count; i++)
		is_uniform &= plan_step_at(step, i).form == plan_step_at(step, 0).form;
	if (is_uniform) {
		json_array_append_new(list, step_json(s, step, number));
		return;
	}
	for (size_t i = 0; i < step->server_count; i++) {
		struct plan_step one = plan_step_at(step, i);

		json_array_append_new(list, step_json(s, &one, number));
	}
}

json_t *plan_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	const struct format_ctx s = {.m = m, .now_ms = now_ms};
	const struct recovery_plan *plan = recovery_plan_of(m, d, now_ms);
	json_t *steps = json_array(), *holds = json_array();
	struct plan_text text;

	for (size_t i = 0; i < plan->step_count; i++)
		add_step(steps, &s, &plan->steps[i], i + 1);
	for (size_t i = 0; i < plan->hold_count; i++) {
		json_t *hold = summary_json(&s, &plan->holds[i], &text);

		json_object_set_new(hold, "stop_if_restarted",
				    json_boolean(plan->holds[i].form == HOLD_REBOOT));
		json_array_append_new(holds, hold);
	}
	return json_pack("{s:o, s:o}", "steps", steps, "do_not", holds);
}

json_t *todo_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	const struct format_ctx s = {.m = m, .now_ms = now_ms};
	const struct recovery_plan *plan = recovery_plan_of(m, d, now_ms);
	json_t *list = json_array();
	struct plan_text text;

	for (size_t i = 0; i < plan->step_count; i++) {
		if (!plan->steps[i].is_ready)
			continue;
		plan_describe(&s, &plan->steps[i], &text);
		node_names_apply(m, d->id, text.text, sizeof(text.text));
		json_array_append_new(list, value_string(text.text));
	}
	return list;
}

json_t *advice_json(const struct model *m, const struct problem *p, int64_t now_ms)
{
	const struct format_ctx s = {.m = m, .now_ms = now_ms};
	struct plan_step step;
	struct plan_text text;

	if (!plan_step_for(recovery_plan_of(m, model_deployment(m, p->deployment_id), now_ms), p,
			   &step))
		return value_string("");
	plan_describe(&s, &step, &text);
	return value_string(text.text);
}

/* --- text ------------------------------------------------------------------------------------- */

#define DETAIL_INDENT 3

static void add_detail(struct text_page *p, const char *prefix, const char *text)
{
	char line[2 * SENTENCE_BYTES];

	text_format(line, sizeof(line), "%s%s", text[0] ? prefix : "", text);
	node_names_apply(p->format.m, p->d->id, line, sizeof(line));
	text_page_verbatim(p, "to do", DETAIL_INDENT, line, false);
}

static void add_kept_files(struct text_page *p, const struct plan_step *step)
{
	char text[SENTENCE_BYTES];

	if (!plan_step_keeps_files(step) || step->server_count > COMMAND_SERVERS_MOST)
		return;
	for (const struct plan_server *s = step->servers; s < step->servers + step->server_count;
	     s++) {
		const struct node *n = model_node(p->format.m, s->node_id);
		struct buf line = BUF_INIT;

		if (!n || s->kept_files == 0)
			continue;
		add_detail(p, "first run this ", kept_files_text(n, s->kept_files, text));
		kept_files_line(n, s->kept_files, &line);
		text_page_verbatim(p, "to do", DETAIL_INDENT, buf_str(&line), true);
		buf_free(&line);
	}
	add_detail(p, KEPT_FILES_CONDITION ". If it has no space, ", KEPT_FILES_NO_SPACE);
	add_detail(p, "later: ", KEPT_FILES_UNTIL);
}

static void add_details(struct text_page *p, const struct plan_step *step,
			const struct plan_text *text, const char *commands)
{
	bool is_urgent = step->phase <= PLAN_WRITES || step->kind == PLAN_BACKUP;
	struct buf line = BUF_INIT;

	if (is_urgent)
		add_detail(p, "why: ", text->reason);
	add_detail(p, "can lose: ", text->loss);
	for (size_t i = 0; is_urgent && i < text->answer_count; i++)
		add_detail(p, "", text->answers[i].consequence);
	add_kept_files(p, step);
	if (commands[0])
		buf_addf(&line, "%s: %s", step->kind == PLAN_START ? "add" : "run", commands);
	else if (plan_action(p->format.m, step, p->format.now_ms))
		add_detail(p, "how: ", "in the dashboard, press ! and then Enter on this step");
	else if (step->kind == PLAN_STOP)
		add_detail(p, "how: ", "stop the service, so that no supervisor restarts it");
	text_page_verbatim(p, "to do", DETAIL_INDENT, buf_str(&line), true);
	buf_free(&line);
}

/* A problem's simple fix has its command in its text. */
static void add_step_text(struct text_page *p, const struct plan_step *step, const char *number)
{
	struct buf commands = BUF_INIT;
	struct plan_text text;
	char line[2 * SENTENCE_BYTES];

	plan_describe(&p->format, step, &text);
	if (step->server_count <= COMMAND_SERVERS_MOST && step->form != STEP_START)
		step_line(p->format.m, step, &commands);
	text_format(line, sizeof(line), "%s%s%s%s", number, text.after, text.after[0] ? ": " : "",
		    text.text);
	node_names_apply(p->format.m, p->d->id, line, sizeof(line));
	text_page_verbatim(p, "to do", 0, line, step->kind == PLAN_FIX && commands.len > 0);
	if (step->is_ready && step->about.kind == PROBLEM_NONE)
		add_details(p, step, &text, buf_str(&commands));
	else if (step->is_ready)
		add_detail(p, "can lose: ", text.loss);
	buf_free(&commands);
}

static void add_holds(struct text_page *p, const struct recovery_plan *plan)
{
	struct plan_text text;

	for (size_t i = 0; i < plan->hold_count; i++) {
		plan_describe(&p->format, &plan->holds[i], &text);
		text_page_row(p, "caution", "%s: %s", text.text, text.reason);
	}
}

void output_plan_text(struct text_page *p)
{
	const struct recovery_plan *plan = recovery_plan_of(p->format.m, p->d, p->format.now_ms);
	char number[32] = "";

	for (size_t i = 0; i < plan->step_count; i++) {
		if (plan->step_count > 1)
			text_format(number, sizeof(number), "%zu. ", i + 1);
		add_step_text(p, &plan->steps[i], number);
	}
	add_holds(p, plan);
}

void output_plan_markdown(const struct model *m, const struct deployment *d, int64_t now_ms,
			  struct buf *out)
{
	if (recovery_plan_of(m, d, now_ms)->step_count == 0)
		return;
	buf_addstr(out, "\n### Recovery plan\n\n```\n");
	output_plan_text(
	    &(struct text_page){.format = {.m = m, .now_ms = now_ms}, .d = d, .out = out});
	buf_addstr(out, "```\n");
}
