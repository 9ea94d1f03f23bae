/*
 * The Problems screen: the incident (incident.c), the steps of the recovery plan, and the problems,
 * the worst first. Texts wrap. Only the visible problems are formatted.
 */
#include <ctype.h>
#include <stdlib.h>

#include "analysis/health/health_checks.h"
#include "analysis/remedy/leads.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"
#include "views/problems/incident_private.h"

#define STEP_INDENT  (LABEL_COLUMNS + 3)
#define PHASE_COLUMN 110 /* where the names of phases end on a wide screen */

/* Describing a step of hundreds of servers is too slow to repeat for each key. */
struct step_details {
	struct plan_text text;
	enum step_lead lead;
};

/* The rows are the steps, then the problems. */
struct problems_view {
	struct view view;
	struct verdict status;
	struct incident incident;
	struct plan_step *steps; /* copies, because the plan changes with the time */
	struct plan_server *servers;
	struct step_details *details;
	size_t step_count;
	struct problems found;
	size_t top; /* the first visible row */
};

static struct problems_view *problems_of(const struct view *v)
{
	return (struct problems_view *)(void *)v;
}

static const struct problem *problem_at(const struct problems_view *s, size_t row)
{
	size_t first = s->step_count;

	return row >= first && row < s->view.list.count ? &s->found.items[row - first] : NULL;
}

/* --- rows ------------------------------------------------------------------------------------- */

static void problems_done(struct view *v)
{
	struct problems_view *s = problems_of(v);

	problems_free(&s->found);
	free(s->steps);
	free(s->servers);
	free(s->details);
	s->details = NULL;
	s->steps = NULL;
	s->servers = NULL;
	s->step_count = 0;
	s->incident.impact = NULL;
}

static void add_steps(struct problems_view *s, const struct recovery_plan *plan)
{
	size_t servers = 0;

	for (size_t i = 0; i < plan->step_count; i++)
		servers += plan->steps[i].server_count;
	s->steps = mem_alloc((plan->step_count + 1) * sizeof(*s->steps));
	s->servers = mem_alloc((servers + 1) * sizeof(*s->servers));
	for (servers = 0; s->step_count < plan->step_count; s->step_count++) {
		const struct plan_step *step = &plan->steps[s->step_count];

		s->steps[s->step_count] = *step;
		s->steps[s->step_count].servers = s->servers + servers;
		for (size_t i = 0; i < step->server_count; i++)
			s->servers[servers++] = step->servers[i];
		list_add(&s->view.list, hash_add(problem_id(&step->about), step->form));
	}
}

static void describe_steps(struct problems_view *s, const struct view_context *c)
{
	s->details = mem_alloc((s->step_count + 1) * sizeof(*s->details));
	for (size_t i = 0; i < s->step_count; i++) {
		const struct plan_step *step = &s->steps[i];
		struct step_details *d = &s->details[i];
		const char *action;

		incident_describe(c, step, &d->text);
		d->lead = step_lead_of(c->model, step, c->now_ms, &action);
	}
}

static void add_problems(struct problems_view *s, const struct view_context *c,
			 const struct deployment *d)
{
	struct problems *found = &s->found;

	problem_add_copy(found, &s->status.lead);
	find_all_problems(c->model, d, c->now_ms, found);
	problems_rank(found);
	for (size_t i = 0; i < found->count; i++)
		list_add(&s->view.list, problem_id(&found->items[i]));
}

/* The only problem has its own row, right below the impact and the step that would quote it. */
static void omit_repetitions(struct problems_view *s)
{
	if (s->found.count != 1)
		return;
	if (s->incident.effect)
		s->incident.impact = s->incident.brief_impact = s->incident.effect;
	for (size_t i = 0; i < s->step_count; i++)
		if (s->steps[i].form == STEP_FIX || s->steps[i].form == STEP_FIX_FIRST)
			s->details[i].text.reason[0] = '\0';
}

/* Once writes are restored, the copies matter only to a step that saves, restores or risks data. */
static void omit_needless_copies(struct problems_view *s)
{
	for (size_t i = 0; i < s->step_count; i++) {
		const struct plan_step *step = &s->steps[i];

		if (step->phase <= PLAN_WRITES || step->kind == PLAN_BACKUP ||
		    step->kind == PLAN_RESTORE || s->details[i].text.loss[0])
			return;
	}
	if (s->incident.hold_count == 0)
		s->incident.copy_count = 0;
}

static void problems_rebuild(struct view *v, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct problems_view *s = problems_of(v);

	problems_done(v);
	arena_clear(&v->texts);
	list_begin(&v->list);
	if (d) {
		health_deployment(c->model, d, c->now_ms, &s->status);
		incident_of(c, &s->status, &v->texts, &s->incident);
		add_steps(s, recovery_plan_of(c->model, d, c->now_ms));
		describe_steps(s, c);
		add_problems(s, c, d);
		omit_repetitions(s);
		omit_needless_copies(s);
	}
	list_end(&v->list);
}

/* --- drawing ---------------------------------------------------------------------------------- */

static void draw_detail(struct page *p, enum style_role role, const char *label, const char *text)
{
	char line[2 * SENTENCE_BYTES];

	text_format(line, sizeof(line), "%s%s", label, text);
	if (text[0])
		page_text(p, STEP_INDENT, role, line);
}

/* The first step of each phase names the phase, where its line has the room. */
static void draw_margins(const struct page *p, const struct problems_view *s, size_t row,
			 const char *title)
{
	static const char *const goals[] = {[PLAN_PROTECT] = "protect the data",
					    [PLAN_WRITES] = "restore writes",
					    [PLAN_REDUNDANCY] = "restore redundancy",
					    [PLAN_CLEANUP] = "clean up"};
	const struct plan_step *step = &s->steps[row];
	int x = (p->width < PHASE_COLUMN ? p->width : PHASE_COLUMN) - 1 -
		text_width(goals[step->phase]);
	/* For these kinds, the phase only sets the order. */
	bool serves_goal = step->kind != PLAN_FIX && step->kind != PLAN_RESTORE;
	char number[24];

	text_format(number, sizeof(number), "%zu", row + 1);
	pane_text(p->pane, p->y, LABEL_COLUMNS, -1, STYLE_STRONG, number);
	if (serves_goal && (row == 0 || step[-1].phase != step->phase) &&
	    x >= STEP_INDENT + text_width(title) + 2)
		pane_text(p->pane, p->y, x, -1, STYLE_DIM, goals[step->phase]);
}

/* A loss is always shown; the other details only for the selected step, unless all fit. */
static void draw_step(struct page *p, const struct problems_view *s, size_t row, bool is_open)
{
	const struct plan_step *step = &s->steps[row];
	struct plan_text t = s->details[row].text;
	bool is_brief =
	    p->density == DENSITY_BRIEF && (!is_open || t.answer_count > 1) && t.brief[0];
	char title[2 * SENTENCE_BYTES];

	text_format(title, sizeof(title), "%s%s%s", t.after, t.after[0] ? ": " : "",
		    is_brief ? t.brief : t.text);
	page_label(p, row == 0 ? "Plan" : "");
	if (p->pane)
		draw_margins(p, s, row, title);
	page_text(p, STEP_INDENT, step->is_ready ? STYLE_STRONG : STYLE_TEXT, title);
	draw_detail(p, STYLE_WARNING, "can lose: ", t.loss);
	if (!is_open && p->density != DENSITY_FULL)
		return;
	draw_detail(p, STYLE_TEXT, "", t.reason);
	for (size_t i = 0; i < t.answer_count; i++) {
		char *text = t.answers[i].consequence;

		text[0] = (char)toupper((unsigned char)text[0]);
		if (t.answers[i].answer == ANSWER_GONE && is_open)
			text_append(text, SENTENCE_BYTES, " (press %s)",
				    s->incident.is_pane ? "! to see how" : "Enter, then Tab");
		draw_detail(p, STYLE_TEXT, "", text);
	}
}

static void format_problem(const struct view_context *c, const struct problem *problem,
			   const struct short_names *names, char *out, size_t size)
{
	const struct format_ctx format = {
	    .m = c->model, .now_ms = c->now_ms, .names = names, .with_means = true};
	bool has_groups = model_deployment(c->model, c->deployment_id)->group_count > 1;
	char facts[SENTENCE_BYTES];

	problem_format(&format, problem, has_groups ? SCOPE_ALL : SCOPE_ROLE, NULL, out, size);
	problem_format_facts(&format, problem, facts, sizeof(facts));
	if (problem_row(problem->kind)->facts && facts[0])
		text_append(out, size, "; %s", facts);
}

static void draw_row(struct page *p, const struct problems_view *s, const struct view_context *c,
		     size_t row, bool is_open)
{
	const struct short_names names = {c->model, c->deployment_id};
	const struct problem *problem = problem_at(s, row);
	char text[2 * SENTENCE_BYTES];

	if (row < s->step_count) {
		draw_step(p, s, row, is_open);
	} else if (problem) {
		format_problem(c, problem, &names, text, sizeof(text));
		view_use_names(c, text, sizeof(text));
		if (p->pane)
			pane_glyph(p->pane, p->y, 0, health_style(problem->health),
				   health_glyph(problem->health));
		page_text(p, 2, health_style(problem->health), text);
	}
	if (row + 1 == s->step_count)
		page_gap(p);
}

/* The density does not depend on the selection, so the screen does not jump. */
static enum density fitting_density(const struct problems_view *s, const struct view_context *c,
				    const struct pane *in)
{
	for (enum density density = DENSITY_FULL; density < DENSITY_BRIEF; density++) {
		struct page p = {.y = s->found.count > 0, .width = in->width, .density = density};

		incident_draw(&p, &s->incident);
		for (size_t row = 0; row < s->step_count && p.y <= in->height; row++)
			draw_row(&p, s, c, row, row == 0);
		if (p.y <= in->height)
			return density;
	}
	return DENSITY_BRIEF;
}

/* Scrolls until all of the selected row is visible. Returns the lines of the incident to skip. */
static int follow_selection(struct problems_view *s, const struct view_context *c, struct page p,
			    int height)
{
	size_t selected = s->view.list.selected;

	if (s->top > selected || s->view.list.count == 0)
		s->top = s->view.list.count > 0 ? selected : 0;
	for (size_t row = selected + 1; s->view.list.count > 0 && row-- > s->top;) {
		draw_row(&p, s, c, row, row == selected);
		if (p.y > height)
			s->top = row < selected ? row + 1 : row;
	}
	p.y = p.y < height ? p.y - height : 0;
	incident_draw(&p, &s->incident);
	return s->top == 0 && p.y > 0 ? p.y : 0;
}

/* Without a problem, the tab counts the doctor's warnings, so the pane must not say "none". */
static size_t doctor_warnings(const struct problems_view *s, const struct view_context *c)
{
	return s->found.count == 0 && c->risks ? c->risks->warnings : 0;
}

static void draw_doctor_warnings(struct page *p, size_t count)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text), "nothing is failing, but the setup has %zu %s (press Tab)",
		    count, count == 1 ? "risk" : "risks");
	page_label(p, "Doctor");
	page_text(p, LABEL_COLUMNS, STYLE_WARNING, text);
}

static void problems_draw(struct view *v, const struct view_context *c, const struct pane *p,
			  bool focused)
{
	struct problems_view *s = problems_of(v);
	char count[32] = "none";
	size_t row, warnings = doctor_warnings(s, c);

	if (s->found.count > 0)
		text_format(count, sizeof(count), "%zu", s->found.count);
	else if (warnings > 0)
		text_format(count, sizeof(count), "%zu warning%s", warnings,
			    warnings == 1 ? "" : "s");
	struct pane in = view_frame(v, p, count, focused);

	if (!s->incident.impact || !model_deployment(c->model, c->deployment_id))
		return;
	incident_follow_status(c, &v->texts, &s->incident);
	struct page page = {.width = in.width, .density = fitting_density(s, c, &in)};
	int skipped = follow_selection(s, c, page, in.height);

	page.pane = &in;
	page.y = -skipped;
	if (s->top == 0)
		incident_draw(&page, &s->incident);
	if (warnings > 0 && v->list.count == 0) {
		page.y -= page.y >= in.height && page.density < DENSITY_COMPACT; /* into the gap */
		draw_doctor_warnings(&page, warnings);
	}
	for (row = s->top; row < v->list.count && page.y < in.height; row++) {
		int y = page.y;

		draw_row(&page, s, c, row, row == v->list.selected);
		if (row == v->list.selected && row < s->step_count)
			pane_text(&in, y, LABEL_COLUMNS - 2, 1, STYLE_STRONG, ">");
		if (focused && row == v->list.selected)
			pane_restyle(&in, y, 0, in.width, STYLE_SELECTED);
	}
	v->list.page = (int)(row - s->top);
	if (s->top > 0 || skipped > 0)
		pane_glyph(&in, 0, in.width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (row < v->list.count || page.y > in.height)
		pane_glyph(&in, in.height - 1, in.width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
}

/* --- keys ------------------------------------------------------------------------------------- */

const struct plan_step *problems_view_step(const struct view *v)
{
	if (v->ops != &problems_view || v->list.selected >= problems_of(v)->step_count)
		return NULL;
	return &problems_of(v)->steps[v->list.selected];
}

const char *problems_view_enter(const struct view *v, const struct view_context *c)
{
	const struct plan_step *step = problems_view_step(v);

	if (!step)
		return "details";
	const struct step_details *d = &problems_of(v)->details[v->list.selected];

	if (d->lead == LEAD_TO_ACTION)
		return c->read_only ? "view this step" : "do this step";
	if (c->is_demo && !c->read_only && step->kind == PLAN_START && step->is_ready)
		return "start (demo)";
	return "how to";
}

static unsigned problems_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)c;
	if (cmd == CMD_ENTER && problems_view_step(v))
		return EFFECT_OPEN_STEP;
	return view_list_act(v, cmd);
}

static const struct problem *selected_problem(const struct view *v)
{
	const struct problems_view *s = problems_of(v);
	const struct plan_step *step = problems_view_step(v);
	const struct problem *p = step ? &step->about : problem_at(s, v->list.selected);

	return p ? p : &s->status.lead;
}

/* Most steps only name a server or a group. Its worst problem is then the reason for the step. */
const struct problem *problems_view_problem(const struct view *v)
{
	const struct problems *found = &problems_of(v)->found;
	const struct problem *selected = selected_problem(v);

	for (size_t i = 0; selected->kind == PROBLEM_NONE && i < found->count; i++) {
		const struct problem *p = &found->items[i];

		if (selected->node_id != 0 ? p->node_id == selected->node_id
					   : p->group_id == selected->group_id)
			return p;
	}
	return selected;
}

static void problems_selection(const struct view *v, struct selection *out)
{
	out->group_id = selected_problem(v)->group_id;
	out->node_id = selected_problem(v)->node_id;
}

/* Copies a problem, with full addresses. ui_step.c copies steps. */
static void problems_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	const struct problem *problem = problem_at(problems_of(v), v->list.selected);
	char text[SENTENCE_BYTES] = "";

	if (problem && model_deployment(c->model, c->deployment_id))
		format_problem(c, problem, NULL, text, sizeof(text));
	buf_addstr(out, text);
}

static const enum command problems_takes[] = {CMD_ENTER, CMD_NONE};

const struct view_ops problems_view = {
    .name = "problems",
    .title = "Problems",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct problems_view),
    .first_hints = {CMD_ENTER, CMD_COPY, CMD_INFO},
    .takes = problems_takes,
    .done = problems_done,
    .rebuild = problems_rebuild,
    .draw = problems_draw,
    .act = problems_act,
    .selection = problems_selection,
    .copy = problems_copy,
};
