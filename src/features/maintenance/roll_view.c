#include "features/maintenance/roll_view.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "features/maintenance/roll.h"
#include "tui/table.h"
#include "views/labelled_lines.h"
#include "views/parts.h"

#define LABEL          10
#define GAP_ABOVE      8  /* taller panes get a blank row between steps and advice */
#define FOLDS_ABOVE    12 /* longer plans collapse into phases if they do not fit */
#define NAME_MAX_WIDTH 40

/* Rows copy their data, because a plan is valid only until the model changes. */
struct row {
	uint64_t id;
	enum roll_state state;
	enum health health;
	uint32_t node_id, group_id;
	bool is_phase;
	char *keys; /* owned; NULL for a phase */
	char name[ENDPOINT_TEXT_BYTES], roles[ROLL_SHORT_TEXT_BYTES], version[24];
	char description[ROLL_TEXT_BYTES];
};

struct roll {
	struct view view;
	struct row *rows; /* owned */
	size_t count, cap;
	int room;            /* rows that the last frame had for steps */
	uint64_t current_id; /* row id of the plan's current step */
	struct sheet advice;
	char title[NAME_BYTES + ROLL_SHORT_TEXT_BYTES + 24], progress[2 * ROLL_SHORT_TEXT_BYTES];
	const char *enter_hint; /* static footer label for Enter, or NULL */
	bool has_plan, holds_masters;
	struct roll_goal preview;
	uint32_t preview_deployment_id; /* 0: no preview */
};

static struct roll *roll_of(const struct view *v)
{
	return (struct roll *)(void *)v;
}

static void drop_rows(struct roll *r)
{
	while (r->count > 0)
		free(r->rows[--r->count].keys);
}

static void roll_done(struct view *v)
{
	drop_rows(roll_of(v));
	free(roll_of(v)->rows);
}

void roll_view_preview(struct view *v, uint32_t deployment_id, const struct roll_goal *goal)
{
	roll_of(v)->preview_deployment_id = goal ? deployment_id : 0;
	if (goal)
		roll_of(v)->preview = *goal;
	list_forget(&v->list);
}

/* --- rows ------------------------------------------------------------------------------------ */

static struct row *new_row(struct roll *r)
{
	r->rows = mem_grow(r->rows, &r->cap, r->count + 1, sizeof(*r->rows));
	return memset(&r->rows[r->count++], 0, sizeof(*r->rows));
}

/* One node being down is expected during a rolling restart. */
static enum health health_of_step(const struct roll_plan *p, const struct roll_step *s)
{
	for (size_t i = 0; i < s->count; i++)
		if (s->members[i].rejoin.state == REJOIN_STUCK)
			return HEALTH_CRITICAL;
	if (s->state == ROLL_DOWN && p->status == ROLL_SEVERAL_DOWN)
		return HEALTH_CRITICAL;
	return s->state == ROLL_BLOCKED && p->status == ROLL_REFUSED ? HEALTH_WARNING : HEALTH_OK;
}

static char *keys_of(const struct roll_step *s)
{
	char key[ROLL_KEY_BYTES];
	struct buf keys = BUF_INIT;

	for (const struct roll_member *member = s->members; member < s->members + s->count;
	     member++)
		buf_addf(&keys, "%s ",
			 member->node ? roll_key(member->node, key) : member->mark->key);
	return keys.data;
}

static void add_step(struct roll *r, const struct roll_plan *p, const struct roll_step *s,
		     const struct short_names *names)
{
	const struct node *n = s->members->node;
	struct row *row = new_row(r);

	row->id = n ? ROLL_PHASES + n->id : (uintptr_t)s->members->mark;
	row->state = s->state;
	row->health = health_of_step(p, s);
	row->node_id = n ? n->id : 0;
	row->group_id = n ? n->group_id : 0;
	row->keys = keys_of(s);
	roll_step_name(p, s, row->name);
	short_names_apply(names, row->name, sizeof(row->name));
	roll_step_roles(p, s, row->roles);
	text_format(row->version, sizeof(row->version), "%s", roll_step_version(s));
	short_names_apply(names, roll_step_text(p, s, row->description), sizeof(row->description));
}

static bool needs_attention(const struct roll_step *s)
{
	return s->state != ROLL_DONE && s->state != ROLL_WAITS;
}

/* A plan by hosts has a single phase. */
static bool is_in_phase(const struct roll_plan *p, const struct roll_step *s, enum roll_phase phase)
{
	return p->goal->by_hosts ? phase == ROLL_REPLICAS : s->phase == phase;
}

static void add_phase(struct roll *r, const struct roll_plan *p, enum roll_phase phase,
		      const struct short_names *names)
{
	static const char *const phases[] = {"replicas", "masters", "Sentinels"};
	const struct roll_step *end = p->steps + p->step_count;
	size_t done = 0, total = 0;
	struct row *row;

	for (const struct roll_step *s = p->steps; s < end; s++) {
		total += is_in_phase(p, s, phase);
		done += is_in_phase(p, s, phase) && s->state == ROLL_DONE;
	}
	if (total == 0)
		return;
	row = new_row(r);
	*row = (struct row){
	    .id = phase + 1, .state = done == total ? ROLL_DONE : ROLL_WAITS, .is_phase = true};
	text_format(row->name, sizeof(row->name), "%s",
		    p->goal->by_hosts ? "hosts" : phases[phase]);
	text_format(row->description, sizeof(row->description), "%zu of %zu done%s", done, total,
		    phase == ROLL_MASTERS && p->goal->holds_masters ? ", held" : "");
	for (const struct roll_step *s = p->steps; s < end; s++)
		if (is_in_phase(p, s, phase) && needs_attention(s))
			add_step(r, p, s, names);
}

static void add_rows(struct roll *r, const struct roll_plan *p, const struct short_names *names)
{
	if (p->step_count > FOLDS_ABOVE && p->step_count > (size_t)r->room)
		for (enum roll_phase phase = 0; phase < ROLL_PHASES; phase++)
			add_phase(r, p, phase, names);
	else
		for (size_t i = 0; i < p->step_count; i++)
			add_step(r, p, &p->steps[i], names);
}

/* Selects the current step. A manual selection lasts until the plan advances. */
static void list_rows(struct roll *r)
{
	struct list *l = &r->view.list;
	size_t at = 0;

	list_begin(l);
	for (size_t i = 0; i < r->count; i++)
		list_add(l, r->rows[i].id);
	l->chosen &= !l->held;
	list_end(l);
	while (at < r->count && (r->rows[at].is_phase || r->rows[at].state <= ROLL_SKIPPED))
		at++;
	if (at < r->count && r->rows[at].id != r->current_id) {
		r->current_id = r->rows[at].id;
		l->chosen = false;
	}
	if (!l->chosen && at < r->count) {
		l->selected = at;
		l->selected_id = r->rows[at].id;
	}
}

static const char *why_no_action(const struct view_context *c)
{
	return c->past        ? "this is the past: nothing can be sent"
	       : c->replay    ? "a replay: nothing can be sent"
	       : c->read_only ? "read-only: nothing can be sent"
			      : NULL;
}

static void load_plan(struct roll *r, const struct view_context *c, const struct roll_plan *p)
{
	struct roll_advice_options options = {.has_keys = !c->replay,
					      .cannot_act = why_no_action(c)};
	char goal[ROLL_SHORT_TEXT_BYTES], since[ROLL_SHORT_TEXT_BYTES];

	if (c->settings)
		options.restart_command =
		    c->settings(c->settings_owner, p->deployment->id).restart_command;
	short_names_of(c->model, p->deployment, &options.names);
	add_rows(r, p, &options.names);
	r->advice.command[0] = '\0';
	roll_advise(p, &options, &r->advice);
	roll_goal_text(p->goal, goal);
	text_format(r->title, sizeof(r->title), "Rolling restart%s%s: %s", goal[0] ? " " : "", goal,
		    p->deployment->name);
	assigned_names_apply(&options.names, r->title, sizeof(r->title));
	text_format(r->progress, sizeof(r->progress), " %zu of %zu done, since %s ", p->done,
		    p->step_count, roll_since_text(p->goal, c->shown_wall_ms, since));
	r->holds_masters = p->goal->holds_masters;
	if (p->status == ROLL_ALL_DONE && !c->replay)
		r->enter_hint = "end the plan";
	else if (p->status == ROLL_GO && p->next.action != ROLL_RESTART && !options.cannot_act)
		r->enter_hint = "next step";
}

static void roll_rebuild(struct view *v, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct roll *r = roll_of(v);
	const struct roll_goal *goal = !d ? NULL
				       : r->preview_deployment_id == d->id && c->replay
					   ? &r->preview
					   : d->roll;
	struct roll_plan *p = goal ? roll_plan_new(c->model, d, goal, c->now_ms) : NULL;

	drop_rows(r);
	r->advice.line_count = 0;
	r->enter_hint = NULL;
	r->has_plan = p;
	if (p)
		load_plan(r, c, p);
	roll_plan_free(p);
	list_rows(r);
	v->stale = false;
}

/* --- drawing --------------------------------------------------------------------------------- */

enum { COL_GLYPH, COL_NAME, COL_ROLES, COL_VERSION, COL_TEXT, COLUMNS };

static void paint_glyph(void *owner, size_t index, const struct pane *cell)
{
	const struct row *row = &((const struct roll *)owner)->rows[index];

	if (row->health != HEALTH_OK)
		pane_glyph(cell, 0, 0, health_style(row->health), health_glyph(row->health));
	else if (row->state == ROLL_DONE)
		pane_glyph(cell, 0, 0, STYLE_OK, GLYPH_OK);
	else if (row->state == ROLL_NEXT)
		pane_glyph(cell, 0, 0, STYLE_STRONG, GLYPH_ARROW);
	else if (row->state == ROLL_SKIPPED)
		pane_glyph(cell, 0, 0, STYLE_DIM, GLYPH_TREE_DASH);
	else if (row->state != ROLL_WAITS)
		pane_glyph(cell, 0, 0, STYLE_UNKNOWN_STATE, GLYPH_UNKNOWN);
}

static void put_cell(void *owner, size_t index, size_t column, struct table_cell *out)
{
	const struct row *row = &((const struct roll *)owner)->rows[index];
	const char *const texts[COLUMNS] = {"", row->name, row->roles, row->version,
					    row->description};

	text_format(out->text, sizeof(out->text), "%s", texts[column]);
	out->role = row->state == ROLL_NEXT || row->is_phase ? STYLE_STRONG
		    : row->state == ROLL_SKIPPED             ? STYLE_DIM
							     : STYLE_TEXT;
}

static int draw_description(const struct pane *p, int y, int x, int columns, enum style_role role,
			    const char *text)
{
	return text[0] ? sentence_draw(p, y, x, columns, role, text) : x;
}

static enum style_role tint(void *owner, size_t index)
{
	return health_tint(((const struct roll *)owner)->rows[index].health);
}

static void widen(struct table_column *column, const char *text)
{
	int width = text_width(text) < NAME_MAX_WIDTH ? text_width(text) : NAME_MAX_WIDTH;

	column->max_width = width > column->max_width ? width : column->max_width;
}

static void draw_rows(struct roll *r, const struct pane *p, bool focused)
{
	struct table_column columns[COLUMNS] = {
	    [COL_GLYPH] = {.title = "", .min_width = 1, .paint = paint_glyph},
	    [COL_NAME] = {.title = "", .min_width = 9, .max_width = 9, .text = addr_draw},
	    [COL_ROLES] = {.title = "", .max_width = 7, .rank = 1},
	    [COL_VERSION] = {.title = "", .min_width = 7, .rank = 2},
	    [COL_TEXT] = {.title = "",
			  .min_width = 14,
			  .max_width = TABLE_REST,
			  .text = draw_description},
	};
	struct table table = {.columns = columns,
			      .count = COLUMNS,
			      .owner = r,
			      .cell = put_cell,
			      .tint = tint,
			      .untitled = true};

	for (size_t i = 0; i < r->count; i++) {
		widen(&columns[COL_NAME], r->rows[i].name);
		widen(&columns[COL_ROLES], r->rows[i].roles);
	}
	if (columns[COL_NAME].max_width <= p->width / 2)
		columns[COL_NAME].min_width = columns[COL_NAME].max_width;
	columns[COL_ROLES].min_width = columns[COL_ROLES].max_width;
	table_layout(&table, &r->view.list, p->height, p->width);
	table_draw(&table, &r->view.list, p, focused);
}

static void draw_line(struct labelled_lines *lines, const struct sheet_line *l, bool is_first)
{
	enum style_role role = l->health != HEALTH_OK ? health_style(l->health)
			       : is_first             ? STYLE_STRONG
						      : STYLE_TEXT;

	if (l->label[0]) {
		labelled_line(lines, l->label, role, l->text);
		return;
	}
	if (lines->pane)
		pane_glyph(lines->pane, lines->y, 0, role, health_glyph(l->health));
	labelled_text(lines, 2, role, l->text);
}

static int advice_height(const struct sheet *advice, int width)
{
	struct labelled_lines lines = {
	    .width = width, .text_x = LABEL, .max_rows = SHEET_LINES_MAX};

	for (size_t i = 0; i < advice->line_count; i++)
		draw_line(&lines, &advice->lines[i], false);
	return lines.y;
}

/* Reserves a row for each remaining line, so that a long line cannot hide a warning. */
static void draw_advice(const struct sheet *advice, const struct pane *p)
{
	struct labelled_lines lines = labelled_lines_in(p, 0, LABEL);

	for (size_t i = 0; i < advice->line_count && lines.y < p->height; i++) {
		int left = (int)(advice->line_count - i), most = p->height - lines.y - left + 1;

		if (left > 1 && lines.y == p->height - 1 && lines.y > 0) {
			pane_textf(p, lines.y, 0, -1, STYLE_DIM,
				   "%d more lines: see redoubt --roll", left);
			return;
		}
		lines.max_rows = most > 1 ? most : 1;
		draw_line(&lines, &advice->lines[i], i == 0);
	}
}

static struct pane draw_frame(const struct roll *r, const struct pane *p, bool focused)
{
	int progress = text_width(r->progress), room = p->width - progress - 7;
	char title[sizeof(r->title)];
	struct pane in;

	pane_fill(p, STYLE_TEXT);
	if (!view_is_framed(p->height, p->width))
		return *p;
	text_shorten(r->title, room >= 15 ? room : p->width - 5, "", title, sizeof(title));
	in = pane_box(p, title, focused);
	if (room >= 15)
		pane_text(p, 0, p->width - progress - 2, -1, STYLE_TITLE, r->progress);
	return pane_sub(&in, 0, 1, in.height, in.width - 1);
}

static void roll_draw(struct view *v, const struct view_context *c, const struct pane *p,
		      bool focused)
{
	struct roll *r = roll_of(v);
	struct pane in = r->has_plan ? draw_frame(r, p, focused) : view_frame(v, p, "", focused),
		    part;
	int rows, room = in.height * 2 / 3 - 1;

	if (!r->has_plan) {
		view_say(&in, STYLE_DIM, "no plan here; :roll begins one");
		return;
	}
	if (room != r->room) {
		r->room = room;
		roll_rebuild(v, c);
	}
	rows = in.height - advice_height(&r->advice, in.width) - 1;
	rows = rows > in.height / 3 ? rows : in.height / 3;
	rows = rows < (int)r->count ? rows : (int)r->count;
	part = pane_sub(&in, 0, 0, rows, in.width);
	draw_rows(r, &part, focused);
	rows += in.height > GAP_ABOVE;
	part = pane_sub(&in, rows, 0, in.height - rows, in.width);
	draw_advice(&r->advice, &part);
}

void roll_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p)
{
	const struct roll *r = roll_of(v);
	bool is_skipped;
	int x = 1;

	if (!r->has_plan || c->replay) {
		footer_draw(p, c, v);
		return;
	}
	pane_fill(p, STYLE_KEY_LABEL);
	if (r->enter_hint)
		x = view_command_hint(p, x, c, CMD_ENTER, r->enter_hint);
	if (roll_view_selected(v, &is_skipped)[0])
		x = view_hint(p, x, 's', is_skipped ? "take it in" : "skip");
	if (!c->read_only)
		x = view_hint(p, x, 'w', "write settings");
	x = view_hint(p, x, 'm', r->holds_masters ? "let masters go" : "hold masters");
	x = view_command_hint(p, x, c, CMD_BACK, "close");
	view_command_hint(p, x, c, CMD_HELP, "help");
}

/* --- the view -------------------------------------------------------------------------------- */

static const struct row *selected_row(const struct view *v)
{
	const struct roll *r = roll_of(v);

	return v->list.selected < r->count ? &r->rows[v->list.selected] : NULL;
}

const char *roll_view_selected(const struct view *v, bool *is_skipped)
{
	const struct row *row = selected_row(v);

	*is_skipped = row && row->state == ROLL_SKIPPED;
	return row && row->keys && row->state != ROLL_DONE ? row->keys : "";
}

static unsigned roll_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)c;
	return view_list_act(v, cmd);
}

static void roll_selection(const struct view *v, struct selection *out)
{
	const struct row *row = selected_row(v);

	out->node_id = row ? row->node_id : 0;
	out->group_id = row ? row->group_id : 0;
}

static void roll_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	(void)c;
	if (roll_of(v)->has_plan)
		buf_addstr(out, roll_of(v)->advice.command);
}

const struct view_ops roll_view = {
    .name = "roll",
    .title = "Rolling restart",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct roll),
    .done = roll_done,
    .rebuild = roll_rebuild,
    .draw = roll_draw,
    .act = roll_act,
    .selection = roll_selection,
    .copy = roll_copy,
};
