/* The dialog of a step on a host, and of an answer about servers (model/plan/answer.h) or two
 * deployments (model/plan/relation.h). Typing the answer confirms it. Nothing is sent to a server. */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "analysis/health/restart_advice.h"
#include "analysis/host/host.h"
#include "analysis/membership/relatives.h"
#include "analysis/plan/plan_text.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "model/plan/relation.h"
#include "model/short_names.h"
#include "ui/ui_private.h"
#include "ui/ui_step.h"

#define USAGE       "type :answer SERVER-OR-HOST... off|gone|saved|discard|configured|only|intended|none"
#define SEPARATORS  " ,"
#define NAMES_SHOWN 12

struct answer_dialog {
	struct sheet *content; /* NULL until the dialog is open */
	uint32_t deployment_id;
	bool offers[ANSWER_LAST + 1];
	enum { PAGE_ANSWER, PAGE_STEP, PAGE_GIVE_UP } page; /* Tab switches between the last two */
	enum plan_kind kind;                                /* of the step */
	uint32_t *ids;                                      /* the servers; owned */
	size_t count, cap;
	size_t copied;     /* lines that keep a server's files */
	bool is_relation;  /* the answer is about the deployment of the first server, and another */
	uint32_t other_id; /* the master of that one; 0: the answer is withdrawn */
};

static const struct dialog_kind answer_dialog;

static void add_server(struct answer_dialog *a, uint32_t id)
{
	if (ids_contain(a->ids, a->count, id))
		return;
	*MEM_APPEND(a->ids, a->count, a->cap) = id;
}

static void answer_free(struct answer_dialog *a)
{
	free(a->ids);
	free(a);
}

static bool gives_up(enum operator_answer answer)
{
	return answer == ANSWER_GONE || answer == ANSWER_DISCARD;
}

static bool accepts(const struct answer_dialog *a, enum operator_answer answer)
{
	return a->offers[answer] &&
	       (a->page == PAGE_ANSWER || gives_up(answer) == (a->page == PAGE_GIVE_UP));
}

static bool can_give_up(const struct answer_dialog *a)
{
	return a->page != PAGE_ANSWER && (a->offers[ANSWER_GONE] || a->offers[ANSWER_DISCARD]);
}

/* --- the text --------------------------------------------------------------------------------- */

static void add_names(const struct model *m, struct answer_dialog *a)
{
	struct buf names = BUF_INIT;

	for (size_t i = 0; i < a->count && i < NAMES_SHOWN; i++)
		if (model_node(m, a->ids[i]))
			buf_addf(&names, "%s%s", names.len > 0 ? ", " : "",
				 node_short_name(m, model_node(m, a->ids[i])));
	if (a->count > NAMES_SHOWN)
		buf_addf(&names, " and %zu more", a->count - NAMES_SHOWN);
	sheet_line_add(a->content, HEALTH_UNKNOWN, a->count == 1 ? "server" : "servers", "%s",
		       buf_str(&names));
	buf_free(&names);
}

/* Describes the step as it applies to the dialog's servers. Returns false if it has none of them. */
static bool describe_part(const struct ui *ui, const struct answer_dialog *a,
			  const struct plan_step *step, struct plan_text *out)
{
	const struct short_names names = {ui->app->model, a->deployment_id};
	const struct format_ctx format = {
	    .m = ui->app->model, .now_ms = app_now_ms(ui->app), .names = &names};
	struct plan_server *servers = mem_alloc(step->server_count * sizeof(*servers));
	struct plan_step part;
	size_t count = 0;

	for (size_t i = 0; i < step->server_count; i++) {
		if (!ids_contain(a->ids, a->count, step->servers[i].node_id))
			continue;
		if (count == 0)
			part = plan_step_at(step, i);
		servers[count++] = step->servers[i];
	}
	part.servers = servers;
	part.server_count = count;
	if (count > 0)
		plan_describe(&format, &part, out);
	free(servers);
	return count > 0;
}

/* Follows the current plan, because the price of an answer can change while the dialog is open. */
static void add_consequences(const struct ui *ui, struct answer_dialog *a,
			     enum operator_answer answer)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, a->deployment_id);
	const struct recovery_plan *plan = d ? recovery_plan_of(m, d, app_now_ms(ui->app)) : NULL;
	struct plan_text text;

	for (size_t i = 0; plan && i < plan->step_count; i++) {
		if (!describe_part(ui, a, &plan->steps[i], &text))
			continue;
		for (size_t k = 0; k < text.answer_count; k++)
			if (text.answers[k].answer == answer)
				sheet_line_add_once(a->content, HEALTH_WARNING, "",
						    text.answers[k].consequence);
	}
}

static void add_returning_masters(const struct model *m, struct answer_dialog *a)
{
	char warning[SENTENCE_BYTES];

	for (size_t i = 0; i < a->count; i++) {
		const struct node *n = model_node(m, a->ids[i]);

		if (n && restart_retirement_warning(m, n, warning))
			sheet_line_add(a->content, HEALTH_WARNING, "if it starts", "%s", warning);
	}
}

/* True if n can be started, and its group has no running master that would replace its data. */
static bool may_be_needed(const struct model *m, const struct node *n)
{
	const struct group *g = n->is_sentinel ? NULL : model_group(m, n->group_id);

	return g && node_presence(n) == PRESENCE_REFUSED &&
	       !server_acts_as_master(model_node(m, g->master_id));
}

/* Later steps would ask the same about the other servers of a lost or retired host. */
static void add_host_hint(const struct model *m, struct answer_dialog *a)
{
	const struct node *n, *first = model_node(m, a->ids[0]);
	size_t others = 0;

	for (size_t cursor = 0; first && (n = model_next_member(m, a->deployment_id, &cursor));) {
		if (!nodes_share_host(first, n) || ids_contain(a->ids, a->count, n->id))
			continue;
		if (!answer_is_possible(n, ANSWER_GONE) || may_be_needed(m, n))
			return;
		others += answer_of(n) != ANSWER_GONE;
	}
	if (others > 0)
		sheet_line_add(a->content, HEALTH_UNKNOWN, "whole host",
			       "to answer for all its servers, type %s and then the answer",
			       node_short_host(m, first));
}

/* Follows the current plan, so that the instructions disappear with their step. */
static void add_instructions(const struct ui *ui, struct answer_dialog *a)
{
	const struct deployment *d = model_deployment(ui->app->model, a->deployment_id);
	const struct recovery_plan *plan =
	    d ? recovery_plan_of(ui->app->model, d, app_now_ms(ui->app)) : NULL;
	struct plan_text text;
	size_t shown = 0;

	for (size_t i = 0; plan && i < plan->step_count; i++) {
		if (plan->steps[i].kind != a->kind || !describe_part(ui, a, &plan->steps[i], &text))
			continue;
		sheet_line_add(a->content, HEALTH_UNKNOWN, "step", "%s", text.text);
		sheet_line_add_once(a->content, HEALTH_UNKNOWN, "note", text.reason);
		if (text.loss[0])
			sheet_line_add(a->content, HEALTH_WARNING, "can lose", "%s", text.loss);
		for (size_t k = 0; k < plan->steps[i].server_count; k++) {
			const struct plan_step one = plan_step_at(&plan->steps[i], k);

			if (ids_contain(a->ids, a->count, one.about.node_id) &&
			    shown++ < NAMES_SHOWN)
				ui_describe_host_step(ui, &one, a->content);
		}
	}
	if (shown == 0)
		sheet_line_add(a->content, HEALTH_UNKNOWN, "step", "no longer in the plan");
}

/* Finds the part of a step that keeps the files of that server. */
static bool find_backup(const struct ui *ui, const struct answer_dialog *a, uint32_t node_id,
			struct plan_step *out)
{
	const struct deployment *d = model_deployment(ui->app->model, a->deployment_id);
	const struct recovery_plan *plan =
	    d ? recovery_plan_of(ui->app->model, d, app_now_ms(ui->app)) : NULL;

	for (size_t i = 0; plan && i < plan->step_count; i++)
		for (size_t k = 0; k < plan->steps[i].server_count; k++) {
			*out = plan_step_at(&plan->steps[i], k);
			if (out->about.node_id == node_id && plan_step_keeps_files(out))
				return true;
		}
	return false;
}

/* These lines are long, so they are among the commands, which a small screen shows on request. */
static void add_backup_lines(const struct ui *ui, struct answer_dialog *a)
{
	struct plan_step step;

	for (size_t i = 0; a->kind == PLAN_START && i < a->count && i < NAMES_SHOWN; i++)
		if (find_backup(ui, a, a->ids[i], &step))
			ui_describe_backup_line(ui, &step, a->count > 1, a->content);
}

static void add_relation(const struct model *m, struct answer_dialog *a)
{
	const struct node *ours = model_node(m, a->ids[0]), *theirs = model_node(m, a->other_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (!ours || !theirs) {
		sheet_line_add(a->content, HEALTH_UNKNOWN, "about",
			       "whether this deployment and another are one");
		return;
	}
	sheet_line_add(a->content, HEALTH_UNKNOWN, "this master", "%s",
		       endpoint_format(&ours->addr, addr));
	sheet_line_add(a->content, HEALTH_UNKNOWN, "other master", "%s",
		       endpoint_format(&theirs->addr, addr));
	sheet_line_add(a->content, HEALTH_WARNING, "check first",
		       "they are one deployment if the same applications use both");
}

static void describe(const struct ui *ui, struct answer_dialog *a)
{
	static const char *const titles[] = {"Answer for the recovery plan", "Do this on the host",
					     "Continue without it"};
	struct sheet *s = a->content;

	text_format(s->title, sizeof(s->title), "%s", titles[a->page]);
	s->line_count = 0;
	s->confirm[0] = '\0';
	if (a->page == PAGE_STEP)
		add_instructions(ui, a);
	else if (a->is_relation)
		add_relation(ui->app->model, a);
	else
		add_names(ui->app->model, a);
	for (enum operator_answer answer = ANSWER_NONE; answer <= ANSWER_LAST; answer++) {
		if (!accepts(a, answer))
			continue;
		text_append(s->confirm, sizeof(s->confirm), "%s%s", s->confirm[0] ? " or " : "",
			    answer_name(answer));
		sheet_line_add(s, HEALTH_UNKNOWN, answer_name(answer), "%s",
			       answer_meaning(answer));
		add_consequences(ui, a, answer);
	}
	if (accepts(a, ANSWER_GONE))
		add_returning_masters(ui->app->model, a);
	if (accepts(a, ANSWER_OFF) || accepts(a, ANSWER_GONE))
		sheet_line_add(s, HEALTH_WARNING, "check first",
			       "a server that is only cut off may still serve clients");
	if (a->count > 1 && s->confirm[0])
		sheet_line_add(s, HEALTH_UNKNOWN, "only some",
			       "to answer for some only, type their names or hosts first");
	if (accepts(a, ANSWER_GONE))
		add_host_hint(ui->app->model, a);
	if (can_give_up(a))
		sheet_line_add(s, HEALTH_UNKNOWN, "Tab", "%s",
			       a->page == PAGE_STEP ? "continue without this server"
						    : "back to the step");
	if (a->page == PAGE_STEP)
		add_backup_lines(ui, a);
	s->own_words = !s->confirm[0];
	s->state = s->confirm[0] ? SHEET_CONFIRM : SHEET_DONE;
}

static void fill(struct ui *ui, struct view_context *c)
{
	(void)c;
	describe(ui, ui->dialog.state);
}

/* --- opening ---------------------------------------------------------------------------------- */

static void open_dialog(struct ui *ui, struct answer_dialog *a)
{
	ui_dialog_open(ui, &answer_dialog)->state = a;
	a->content = &ui->dialog.shown;
	describe(ui, a);
}

void ui_answer_step(struct ui *ui, const struct plan_step *step)
{
	struct answer_dialog *a = mem_alloc(sizeof(*a));
	struct plan_text text = {.answer_count = 0};

	a->deployment_id = step->about.deployment_id;
	a->page = PAGE_STEP;
	a->kind = step->kind;
	/* A running server is not backed up by copying its old file. */
	for (size_t i = 0; i < step->server_count; i++) {
		const struct plan_step one = plan_step_at(step, i);

		if (step->kind == PLAN_FIX || !plan_action_at(ui->app->model, &one, 0))
			add_server(a, one.about.node_id);
	}
	if (plan_form_asks_relation(step->form)) {
		a->page = PAGE_ANSWER;
		a->is_relation = true;
		a->other_id = step->servers[0].target_id;
		a->count = 1;
	}
	describe_part(ui, a, step, &text);
	for (size_t i = 0; i < text.answer_count; i++)
		a->offers[text.answers[i].answer] = true;
	open_dialog(ui, a);
}

void ui_answer_backup(struct ui *ui, const struct action_context *on)
{
	struct answer_dialog *a = mem_alloc(sizeof(*a));

	a->deployment_id = on->deployment_id;
	a->page = PAGE_STEP;
	a->kind = PLAN_BACKUP;
	a->offers[ANSWER_SAVED] = true;
	add_server(a, on->node_id);
	open_dialog(ui, a);
}

static bool parse_answer(const char *word, enum operator_answer *out)
{
	for (*out = ANSWER_NONE; *out <= ANSWER_LAST; ++*out)
		if (*out != ANSWER_RECOVER && strcasecmp(word, answer_name(*out)) == 0)
			return true;
	return false;
}

static bool is_named(const struct model *m, const struct node *n, const char *name)
{
	char addr[ENDPOINT_TEXT_BYTES], text[ENDPOINT_TEXT_BYTES];
	const char *as_address = host_name_to_address(m, n->deployment_id, name, text);

	return strcasecmp(as_address, endpoint_format(&n->addr, addr)) == 0 ||
	       strcasecmp(name, node_short_name(m, n)) == 0;
}

/*
 * A data node often has the name of its host. That name also means the host's other servers, as
 * far as the answer can be true of them.
 */
static bool add_named(const struct model *m, struct answer_dialog *a, const char *name,
		      enum operator_answer answer, struct buf *err)
{
	const struct node *running = NULL;
	bool is_server = false, is_found = false;
	char text[ENDPOINT_TEXT_BYTES];
	const char *as_address = host_name_to_address(m, a->deployment_id, name, text);
	struct host host;

	/* host_by_name also accepts the address of one server. */
	bool is_host = host_by_name(m, as_address, &host) && host_has_name(&host, as_address);

	FOR_EACH_NODE(n, m, a->deployment_id) {
		if (is_named(m, n, name))
			is_server = answer_is_possible(n, answer);
		else if (!(is_host && host_has(&host, n->id)) &&
			 strcasecmp(name, node_short_host(m, n)) != 0)
			continue;
		is_found = true;
		if (answer_is_possible(n, answer))
			add_server(a, n->id);
		else
			running = n;
	}
	host_free(&host);
	if (!is_found)
		buf_addf(err, "this deployment has no server or host %s", name);
	else if (running && !is_server)
		buf_addf(err, "%s responds, so it is not %s", node_short_name(m, running),
			 answer_name(answer));
	return is_found && (!running || is_server);
}

static bool add_pair(const struct model *m, struct answer_dialog *a, const char *name,
		     const struct node *ours, const struct node *theirs)
{
	if (!ours || !theirs || (name[0] && !is_named(m, ours, name) && !is_named(m, theirs, name)))
		return false;
	add_server(a, ours->id);
	a->is_relation = true;
	a->other_id = theirs->id;
	return true;
}

/* Finds the plan's question, or else a relative, by the name of either master; "" is any. */
static bool add_question(const struct ui *ui, struct answer_dialog *a, const char *name,
			 struct buf *err)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, a->deployment_id);
	const struct recovery_plan *plan = recovery_plan_of(m, d, app_now_ms(ui->app));

	for (size_t i = 0; i < plan->step_count; i++) {
		const struct plan_server *s = plan->steps[i].servers;

		if (plan_form_asks_relation(s->form) &&
		    add_pair(m, a, name, model_node(m, s->node_id), model_node(m, s->target_id)))
			return true;
	}
	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		const struct node *relative = group_relative(m, g, NULL);

		if (relative && !relative_belongs_to(m, g, relative) &&
		    add_pair(m, a, name, model_node(m, g->master_id), relative))
			return true;
	}
	buf_addf(err, "the plan is in no doubt about %s", name[0] ? name : "another deployment");
	return false;
}

/* Unless a named server has an answer of its own, `none` means those about the deployment. */
static void add_withdrawal(const struct model *m, struct answer_dialog *a)
{
	const struct deployment *d = model_deployment(m, a->deployment_id);

	for (size_t i = 0; i < a->count; i++)
		if (answer_of(model_node(m, a->ids[i])) != ANSWER_NONE)
			return;
	if (!deployment_has_relation(m, d))
		return;
	a->is_relation = true;
	a->count = 0;
	FOR_EACH_NODE(n, m, d->id)
		if (a->count == 0 && !n->joined_by_answer)
			add_server(a, n->id);
}

/* Overwrites `line`. */
static bool parse_line(const struct ui *ui, struct answer_dialog *a, char *line, struct buf *err)
{
	const struct model *m = ui->app->model;
	char *last = strrchr(line, ' '), *rest;
	enum operator_answer answer;

	if (parse_answer(last ? last + 1 : line, &answer)) {
		*(last ? last : line) = '\0';
		a->offers[answer] = true;
		if (answer_is_relation(answer))
			return add_question(ui, a, line, err);
		for (char *name = strtok_r(line, SEPARATORS, &rest); name;
		     name = strtok_r(NULL, SEPARATORS, &rest))
			if (!add_named(m, a, name, answer, err))
				return false;
		if (answer == ANSWER_NONE)
			add_withdrawal(m, a);
	}
	if (a->count == 0)
		buf_addstr(err, USAGE);
	return a->count > 0;
}

bool ui_answer_open(struct ui *ui, const char *argument, struct buf *err)
{
	if (ui_refuses_past(ui))
		return true;

	struct answer_dialog *a = mem_alloc(sizeof(*a));
	char *line = mem_strdup(argument);
	bool is_valid;

	a->deployment_id = ui->deployment_id;
	is_valid = parse_line(ui, a, line, err);
	free(line);
	if (is_valid)
		open_dialog(ui, a);
	else
		answer_free(a);
	return is_valid;
}

void ui_answer_complete(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const char *space = strrchr(typed, ' '), *word = space ? space + 1 : typed;
	const struct model *m = ui->app->model;

	out->start += (size_t)(word - typed);
	for (enum operator_answer answer = ANSWER_NONE; answer <= ANSWER_LAST; answer++)
		if (space ? answer != ANSWER_RECOVER : word[0] && answer_is_relation(answer))
			line_candidates_add(out, answer_name(answer), word, strlen(word));
	FOR_EACH_NODE(n, m, ui->deployment_id)
		line_candidates_add(out, node_short_name(m, n), word, strlen(word));
}

/* --- keys ------------------------------------------------------------------------------------- */

static void give(struct ui *ui, enum operator_answer answer, struct buf *err)
{
	const union local_facts facts = {.answer = {answer, ui->app->operator_name}};
	const struct answer_dialog *a = ui->dialog.state;

	for (size_t i = 0; i < a->count; i++) {
		const struct node *n = model_node(ui->app->model, a->ids[i]);

		if (n && !answer_is_possible(n, answer)) {
			buf_addf(err, "%s responds", node_short_name(ui->app->model, n));
			return;
		}
		if (n && answer == ANSWER_SAVED && node_answers(n) &&
		    n->info.rdb_bgsave_in_progress == 1) {
			buf_addf(err, "%s is still saving", node_short_name(ui->app->model, n));
			return;
		}
	}
	for (size_t i = 0; i < a->count; i++)
		app_observe_local(ui->app, ASK_ANSWER, a->ids[i], facts);
	app_notice(ui->app, HEALTH_OK, "recorded: %s", answer_meaning(answer));
	ui_dialog_close(ui);
}

/* A merge can end the deployment that is shown. */
static void give_relation(struct ui *ui, enum operator_answer answer, struct buf *err)
{
	const struct model *m = ui->app->model;
	const struct answer_dialog *a = ui->dialog.state;
	uint32_t id = a->ids[0], other_id = a->other_id;
	const union local_facts facts = {.relation = {answer, other_id, ui->app->operator_name}};

	if (!model_node(m, id) || (answer != ANSWER_NONE && !model_node(m, other_id))) {
		buf_addstr(err, "a server has left");
		return;
	}
	app_observe_local(ui->app, ASK_RELATION, id, facts);
	if (ui->app->watch)
		watch_nodes_changed(ui->app->watch);
	app_notice(ui->app, HEALTH_OK, "recorded: %s", answer_meaning(answer));
	ui_dialog_close(ui);
	if (model_node(m, id))
		ui_show_deployment(ui, model_node(m, id)->deployment_id);
}

static void confirm(struct ui *ui, const char *typed)
{
	const struct answer_dialog *a = ui->dialog.state;
	struct buf err = BUF_INIT;
	enum operator_answer answer;

	if (strchr(typed, ' '))
		ui_answer_open(ui, typed, &err);
	else if (!parse_answer(typed, &answer) || !accepts(a, answer))
		buf_addstr(&err, "the answer does not match");
	else if (a->is_relation)
		give_relation(ui, answer, &err);
	else
		give(ui, answer, &err);
	if (err.len > 0)
		dialog_reject(&ui->dialog, "Not recorded: %s", buf_str(&err));
	buf_free(&err);
}

static bool turn_page(struct ui *ui, uint32_t key)
{
	struct answer_dialog *a = ui->dialog.state;

	if (key != KEYC_TAB || !can_give_up(a))
		return false;
	a->page = a->page == PAGE_STEP ? PAGE_GIVE_UP : PAGE_STEP;
	a->content->outcome[0] = '\0';
	prompt_clear(&ui->dialog.typed);
	describe(ui, a);
	return true;
}

/* The lines are for different hosts, so each key press copies that of the next server. */
static void copy_next_line(struct ui *ui, struct answer_dialog *a)
{
	struct plan_step step;

	if (find_backup(ui, a, a->ids[a->copied++ % a->count], &step))
		ui_copy_kept_files(ui, &step);
}

static bool handle_key(struct ui *ui, uint32_t key)
{
	struct answer_dialog *a = ui->dialog.state;

	if (ui->dialog.shown.state != SHEET_DONE)
		return false;
	if (key == KEYC_ENTER)
		ui_dialog_close(ui);
	else if (a->count > 0 && keymap_command(&ui->app->options->config.keys, key,
						ui->replay != NULL) == CMD_COPY)
		copy_next_line(ui, a);
	else
		return false;
	return true;
}

static void close_dialog(struct ui *ui)
{
	answer_free(ui->dialog.state);
}

static const struct dialog_kind answer_dialog = {
    .fill = fill,
    .page_key = turn_page,
    .key = handle_key,
    .confirm = confirm,
    .close = close_dialog,
    .pasted = "Not recorded: the answer and Enter arrived together (pasted?)",
    .clears_pasted = true,
};
