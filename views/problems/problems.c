/*
 * The Problems screen: the status, then every current problem with its advice, the worst first.
 * Texts wrap and are never shortened. Only the visible entries are formatted.
 */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/health/health_checks.h"
#include "analysis/health/problem_format.h"
#include "analysis/reach/cause_text.h"
#include "analysis/status_line/headline.h"
#include "base/hash.h"
#include "base/text.h"
#include "views/parts.h"

#define INDENT    2
#define LINES_MAX 40 /* of one text */

/* Entry 0 is the status, and entry i is problem i - 1. */
struct problems_view {
	struct view view;
	struct verdict status;
	struct problems found;
	size_t top; /* the first visible entry */
};

struct entry {
	enum health health;
	char text[2 * SENTENCE_BYTES], advice[2 * SENTENCE_BYTES];
};

static struct problems_view *problems_of(struct view *v)
{
	return (struct problems_view *)(void *)v;
}

static void problems_done(struct view *v)
{
	problems_free(&problems_of(v)->found);
}

static uint64_t id_of(const struct problem *p)
{
	uint64_t kind = hash_add(hash_add(HASH_INIT, p->kind), p->what);

	/* Problems of endpoints differ only in `of`. */
	if (problem_row(p->kind)->alert == ALERT_ENDPOINT)
		kind = hash_add(kind, (uint64_t)p->of);
	return hash_add(hash_add(hash_add(kind, p->group_id), p->node_id), p->other_id);
}

static int worst_first(const void *left, const void *right)
{
	const struct problem *a = left, *b = right;
	int order = problem_outranks(b, a) - problem_outranks(a, b);

	if (order == 0)
		order = (a->node_id > b->node_id) - (a->node_id < b->node_id);
	return order != 0 ? order : (id_of(a) > id_of(b)) - (id_of(a) < id_of(b));
}

static void problems_rebuild(struct view *v, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct problems_view *s = problems_of(v);
	size_t kept = 0;

	problems_free(&s->found);
	list_begin(&v->list);
	if (d) {
		health_deployment(c->model, d, c->now_ms, &s->status);
		problem_add_copy(&s->found, &s->status.lead);
		find_all_problems(c->model, d, c->now_ms, &s->found);
		qsort(s->found.items, s->found.count, sizeof(*s->found.items), worst_first);
		list_add(&v->list, 1);
	}
	for (size_t i = 0; i < s->found.count; i++) {
		const struct problem p = s->found.items[i];

		if (p.health == HEALTH_OK || id_of(&p) == v->list.ids[kept])
			continue;
		s->found.items[kept++] = p;
		list_add(&v->list, id_of(&p));
	}
	s->found.count = kept;
	list_end(&v->list);
}

static void entry_headline(const struct problems_view *s, const struct view_context *c,
			   size_t index, enum headline_use use, struct headline *out)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	if (index == 0)
		headline_for(c->model, d, &s->status, c->now_ms, use, out);
	else
		headline_of_problem(c->model, d, &s->found.items[index - 1], c->now_ms, use, out);
}

static void add_cause(const struct format_ctx *format, const struct problem *p, struct entry *out)
{
	const struct root_cause *cause = root_cause_of_problem(format->m, p);
	struct cause_text text;

	if (!cause || p->kind == PROBLEM_NETWORK)
		return;
	cause_describe(format, cause, &text);
	text_append(out->text, sizeof(out->text), "; cause: %s", text.brief);
}

static bool has_advice(const struct problems_view *s, const struct view_context *c, size_t index,
		       const char *todo)
{
	struct headline h;

	entry_headline(s, c, index, HEADLINE_FOR_SCREEN, &h);
	return strcmp(h.todo, todo) == 0;
}

static void format_entry(const struct problems_view *s, const struct view_context *c, size_t index,
			 struct entry *out)
{
	const struct short_names names = {c->model, c->deployment_id};
	const struct format_ctx format = {
	    .m = c->model, .now_ms = c->now_ms, .names = &names, .with_means = true};
	bool has_groups = model_deployment(c->model, c->deployment_id)->group_count > 1;
	char advice[HEADLINE_TODO_BYTES], key[KEYMAP_HINT_BYTES];
	struct headline h;

	entry_headline(s, c, index, HEADLINE_FOR_SCREEN, &h);
	keymap_hint(c->keys, h.key == HEADLINE_FAILOVER ? CMD_FAILOVER : CMD_ACTIONS, key);
	/* The keys follow the status, so only its advice names one. */
	headline_todo(&h, index == 0 ? key : NULL, advice, sizeof(advice));
	text_format(out->advice, sizeof(out->advice), "%s%s", advice[0] ? "to do: " : "", advice);
	out->health = index == 0 ? h.health : s->found.items[index - 1].health;
	if (index == 0)
		text_format(out->text, sizeof(out->text), "%s  %s  %s%s%s", h.state, h.text,
			    h.outage, h.outage[0] ? "  " : "", h.writes);
	else
		problem_format(&format, &s->found.items[index - 1],
			       has_groups ? SCOPE_ALL : SCOPE_ROLE, NULL, out->text,
			       sizeof(out->text));
	if (index > 0 && h.cause != ROOT_NONE) {
		add_cause(&format, &s->found.items[index - 1], out);
		if (has_advice(s, c, 0, h.todo) || has_advice(s, c, index - 1, h.todo))
			out->advice[0] = '\0';
	}
	view_use_names(c, out->text, sizeof(out->text));
}

/* Returns the entry's height. With p NULL, it only counts. */
static int draw_entry(const struct pane *p, int y, int width, const struct entry *e)
{
	int columns = width - INDENT - 1;
	int lines =
	    text_wrap_draw(p, y, INDENT, columns, LINES_MAX, health_style(e->health), e->text);

	if (p)
		pane_glyph(p, y, 0, health_style(e->health), health_glyph(e->health));
	return lines +
	       text_wrap_draw(p, y + lines, INDENT, columns, LINES_MAX, STYLE_TEXT, e->advice);
}

/* Scrolls until all of the selected entry is visible. */
static void follow_selection(struct problems_view *s, const struct view_context *c,
			     const struct pane *p)
{
	size_t selected = s->view.list.selected;
	struct entry e;
	int used = 0;

	if (s->top > selected)
		s->top = selected;
	for (size_t i = selected + 1; i-- > s->top;) {
		format_entry(s, c, i, &e);
		used += draw_entry(NULL, 0, p->width, &e) + (i == 0);
		if (used > p->height)
			s->top = i < selected ? i + 1 : i;
	}
}

static void problems_draw(struct view *v, const struct view_context *c, const struct pane *p,
			  bool focused)
{
	struct problems_view *s = problems_of(v);
	char count[32] = "none";
	struct entry e;
	size_t i;
	int y = 0;

	if (s->found.count > 0)
		text_format(count, sizeof(count), "%zu", s->found.count);
	struct pane in = view_frame(v, p, count, focused);

	if (v->list.count == 0 || !model_deployment(c->model, c->deployment_id))
		return;
	follow_selection(s, c, &in);
	for (i = s->top; i < v->list.count && y < in.height; i++) {
		format_entry(s, c, i, &e);
		int lines = draw_entry(&in, y, in.width, &e);

		if (focused && i == v->list.selected)
			pane_restyle(&in, y, 0, in.width, STYLE_SELECTED);
		y += lines + (i == 0);
	}
	v->list.page = (int)(i - s->top);
	if (s->top > 0)
		pane_glyph(&in, 0, in.width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (i < v->list.count || y > in.height)
		pane_glyph(&in, in.height - 1, in.width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
}

static unsigned problems_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)c;
	return view_list_act(v, cmd);
}

static void problems_selection(const struct view *v, struct selection *out)
{
	const struct problems_view *s = (const struct problems_view *)(const void *)v;
	size_t i = v->list.selected;
	const struct problem *p =
	    i > 0 && i <= s->found.count ? &s->found.items[i - 1] : &s->status.lead;

	out->group_id = p->group_id;
	out->node_id = p->node_id;
}

/* Copies the first command of the advice; without one, the advice or else the text. */
static void problems_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	struct headline h;
	const char *command;

	if (v->list.count == 0 || !model_deployment(c->model, c->deployment_id))
		return;
	entry_headline(problems_of(v), c, v->list.selected, HEADLINE_FOR_CLIPBOARD, &h);
	command = strpbrk(h.todo, COMMAND_MARK);
	if (command)
		buf_add(out, command + 1, strcspn(command + 1, COMMAND_MARK));
	else
		buf_addstr(out, h.todo[0] ? h.todo : h.text);
}

static const enum command problems_takes[] = {CMD_ENTER, CMD_NONE};

const struct view_ops problems_view = {
    .name = "problems",
    .title = "Problems",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct problems_view),
    .takes = problems_takes,
    .done = problems_done,
    .rebuild = problems_rebuild,
    .draw = problems_draw,
    .act = problems_act,
    .selection = problems_selection,
    .copy = problems_copy,
};
