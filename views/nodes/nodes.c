/* Every node of the deployment in one table, Sentinels as well: sorted by any column, with as many
 * columns as there is room for, or those that the operator chose.
 *
 * rebuild makes a row of each node and sorts once; what a row says is filled in when it is first
 * drawn. At the moment of freezing all are filled, as in the topology. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/failover/latest_failover.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/port.h"
#include "base/text.h"
#include "tui/table.h"
#include "views/nodes/nodes_private.h"

#define FIGURES_FROM 78 /* columns from which a long state leaves room for load, clients and memory */
#define BESIDE_STATE 39 /* width of those columns, the symbol and the role */
#define STATE_LEAST  16

struct nodes {
	struct view view;
	struct node_row *rows; /* as they come from the model */
	uint32_t *order;       /* of the rows on the screen */
	size_t count, row_cap, order_cap;
	size_t total;          /* without the filter */
	size_t matching, groups; /* nodes that pass it; rows of groups, behind those of the nodes */
	struct node_folds folds;
	size_t sentinels;
	int address_width, role_width;
	bool filled_all;
	bool limited;          /* some node has a maxmemory */
	enum node_column sorted;
	bool falls;            /* the largest first */
	bool sort_chosen;      /* by the operator */
	/* What the operator chose; none: by width. Never with the address, which is always there. */
	enum node_column chosen[COLUMN_COUNT];
	size_t chosen_count;
	/* Of the last draw: all columns but the address, of which `shown` from `first` on have room. */
	enum node_column columns[COLUMN_COUNT];
	size_t column_count, shown, first;
};

static struct nodes *nodes_of(const struct view *v)
{
	return (struct nodes *)(void *)v;
}

/* What is wrong comes first. */
static void nodes_init(struct view *v)
{
	nodes_of(v)->sorted = COLUMN_STATE;
	nodes_of(v)->falls = true;
}

static void nodes_done(struct view *v)
{
	free(nodes_of(v)->rows);
	free(nodes_of(v)->order);
	node_folds_done(&nodes_of(v)->folds);
}

static const struct node_row *row_at(const struct nodes *t, size_t place)
{
	return &t->rows[t->order[place]];
}

static void fill_all(struct nodes *t, const struct view_context *c)
{
	if (t->filled_all)
		return;
	t->filled_all = true;
	for (size_t i = 0; i < t->total; i++)
		node_row_fill(&t->rows[i], c);
}

/* --- order --------------------------------------------------------------------------------- */

struct sort_key {
	int64_t value;
	const char *text; /* NULL: by value */
	const char *address;
	uint32_t at;
	bool falls;
};

static int key_rank(const struct sort_key *k)
{
	if (k->text)
		return k->text[0] ? 0 : 1;
	return k->value == VALUE_NONE ? 2 : k->value == FACT_UNKNOWN ? 1 : 0;
}

/* Unknown goes to the end whichever way it is sorted; equal ones stand by address. */
static int key_compare(const void *left, const void *right)
{
	const struct sort_key *a = left, *b = right;
	int ra = key_rank(a), rb = key_rank(b), by;

	if (ra != rb)
		return ra - rb;
	if (ra == 0) {
		by = a->text ? strverscmp(a->text, b->text)
			     : (a->value > b->value) - (a->value < b->value);
		if (by != 0)
			return a->falls ? -by : by;
	}
	by = strverscmp(a->address, b->address);
	return by != 0 ? by : (a->at > b->at) - (a->at < b->at);
}

/* What the order needs of a row that is not in sight. */
static void prepare_to_sort(const struct nodes *t, const struct view_context *c)
{
	bool by_text = t->sorted == COLUMN_FOLLOWS || t->sorted == COLUMN_RUN_ID;

	for (size_t i = 0; i < t->count; i++) {
		if (t->sorted == COLUMN_STATE)
			node_row_judge(&t->rows[t->order[i]], c);
		else if (by_text)
			node_row_fill(&t->rows[t->order[i]], c);
	}
}

/* c NULL: all rows are filled. */
static void sort_rows(struct nodes *t, const struct view_context *c)
{
	const struct node_column_info *info = &node_columns[t->sorted];
	struct sort_key *keys = mem_alloc((t->count ? t->count : 1) * sizeof(*keys));

	if (c)
		prepare_to_sort(t, c);
	for (size_t i = 0; i < t->count; i++) {
		const struct node_row *row = row_at(t, i);

		keys[i] = (struct sort_key){.address = row->address,
					    .at = t->order[i],
					    .falls = t->falls};
		if (info->has_value)
			keys[i].value = node_row_value(row, t->sorted, c);
		else
			keys[i].text = node_row_text(row, t->sorted);
	}
	qsort(keys, t->count, sizeof(*keys), key_compare);
	for (size_t i = 0; i < t->count; i++)
		t->order[i] = keys[i].at;
	free(keys);
}

static void list_rows(struct nodes *t)
{
	list_begin(&t->view.list);
	for (size_t i = 0; i < t->count; i++)
		list_add(&t->view.list, row_at(t, i)->id);
	list_end(&t->view.list);
}

/* At once where the rows stand still, else with the next ones. */
static void order_changed(struct nodes *t)
{
	view_order_changed(&t->view, true);
	if (!t->filled_all || t->groups > 0)
		return;
	sort_rows(t, NULL);
	list_rows(t);
}

static bool nodes_sort(struct view *v, const char *name)
{
	struct nodes *t = nodes_of(v);
	enum node_column column = node_column_find(name, strlen(name));

	if (column == COLUMN_COUNT)
		return false;
	t->falls = column == t->sorted && t->sort_chosen ? !t->falls : node_columns[column].falls;
	t->sorted = column;
	t->sort_chosen = true;
	order_changed(t);
	return true;
}

/* The next one on the screen: address, then as they stand. */
static void sort_next(struct nodes *t)
{
	size_t at = t->first, end = t->first + t->shown;

	while (at < end && t->columns[at] != t->sorted)
		at++;
	if (t->sorted == COLUMN_ADDRESS || at == end)
		at = t->sorted == COLUMN_ADDRESS ? t->first : end;
	else
		at++;
	at += at < end && t->columns[at] == COLUMN_DELAY_BAR; /* the same order as the delay */
	t->sorted = at < end ? t->columns[at] : COLUMN_ADDRESS;
	t->falls = node_columns[t->sorted].falls;
	order_changed(t);
}

/* --- rebuild ------------------------------------------------------------------------------- */

static bool nodes_by(struct view *v, const char *way)
{
	struct nodes *t = nodes_of(v);

	for (int i = 0; nodes_ways[i]; i++) {
		if (strcmp(nodes_ways[i], way) != 0)
			continue;
		t->folds.by = (enum nodes_by)i;
		t->folds.chosen = v->stale = true;
		return true;
	}
	return false;
}

/* All that is said in words, and the numbers that are on the screen. */
static bool passes(struct nodes *t, const struct view_context *c, const struct node_row *row)
{
	char text[2 * SENTENCE_BYTES], cell[NODE_CELL_BYTES];
	size_t len;

	text_format(text, sizeof(text), "%s %s %s %s %s %s", row->address, row->group,
		    row->role_text, row->state, row->version, row->follows);
	for (size_t i = t->first; i < t->first + t->shown; i++) {
		len = strlen(text);
		node_cell_text(row, t->columns[i], cell);
		snprintf(text + len, sizeof(text) - len, " %s", cell);
	}
	return view_matches_node(&t->view, c, (uint32_t)row->id, text);
}

/* Nodes of closed groups are neither filled nor sorted. */
static void order_rows(struct nodes *t, const struct view_context *c)
{
	t->folds.filtered = t->view.filter[0] != '\0';
	for (size_t i = 0; i < t->total; i++) {
		if (t->folds.filtered && !passes(t, c, &t->rows[i]))
			continue;
		t->matching++;
		if (t->groups == 0 || node_folds_shows(&t->folds, t->rows, i))
			t->order[t->count++] = (uint32_t)i;
	}
	sort_rows(t, c);
	if (t->groups > 0)
		t->count = node_folds_weave(&t->folds, t->rows, t->total, t->groups, &t->order,
					    &t->order_cap, t->count);
}

static void nodes_rebuild(struct view *v, const struct view_context *c)
{
	struct nodes *t = nodes_of(v);

	t->total = t->count = t->matching = t->sentinels = 0;
	arena_clear(&v->texts);
	t->address_width = t->role_width = 0;
	t->filled_all = t->limited = false;
	FOR_EACH_NODE(n, c->model, c->deployment_id) {
		struct node_row *row;

		row = MEM_APPEND(t->rows, t->total, t->row_cap);
		node_row_begin(row, &v->texts, c, n);
		t->limited |= n->info_at_ms != 0 && n->info.maxmemory_bytes > 0;
		t->sentinels += n->is_sentinel;
		widen_to(&t->address_width, row->address, 0);
		widen_to(&t->role_width, node_role_label(c->model, n), 0);
	}
	t->groups = node_folds_build(&t->folds, c, &t->rows, t->total, &t->row_cap);
	t->address_width += t->groups > 0 ? 2 : 0;
	t->order = mem_grow(t->order, &t->order_cap, t->total, sizeof(*t->order));
	if (v->filter[0] || c->frozen)
		fill_all(t, c);
	order_rows(t, c);
	list_rows(t);
	v->stale = false;
}

/* --- columns ------------------------------------------------------------------------------- */

static bool nodes_choose(struct view *v, const char *list)
{
	struct nodes *t = nodes_of(v);
	enum node_column chosen[COLUMN_COUNT];
	size_t count = 0;
	bool seen[COLUMN_COUNT] = {[COLUMN_ADDRESS] = true};

	for (const char *at = list; *at;) {
		size_t len = strcspn(at, ", \t");
		enum node_column column = node_column_find(at, len);

		if (column == COLUMN_COUNT && len > 0)
			return false;
		if (len > 0 && !seen[column]) {
			seen[column] = true;
			chosen[count++] = column;
		}
		at += len;
		at += strspn(at, ", \t");
	}
	memcpy(t->chosen, chosen, count * sizeof(*chosen));
	t->chosen_count = count;
	t->first = 0;
	return true;
}

static bool has_sense(const struct nodes *t, enum node_column column, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	/* One group says the same in each row. */
	if (column == COLUMN_GROUP)
		return d && d->group_count > 1;
	if (column == COLUMN_SHARE)
		return t->limited;
	return column != COLUMN_SLOTS || (d && d->kind == KIND_CLUSTER);
}

/* --- cells --------------------------------------------------------------------------------- */

/* The sign and the address stand first, wherever the others are scrolled to. */
enum { CELL_GLYPH, CELL_ADDRESS, CELL_SCROLLED, CELLS = COLUMN_COUNT + 1 };

struct drawing {
	struct nodes *t;
	const struct view_context *context;
	struct table table;
	struct table_column columns[CELLS];
	enum node_column which[CELLS]; /* of the node's columns each of them is */
};

static struct node_row *filled_row(const struct drawing *d, size_t place)
{
	struct node_row *row = &d->t->rows[d->t->order[place]];

	if (!row->filled)
		node_row_fill(row, d->context);
	return row;
}

static void paint_glyph(void *owner, size_t row, const struct pane *cell)
{
	enum health health = filled_row(owner, row)->health;

	pane_glyph(cell, 0, 0, health_style(health), health_glyph(health));
}

static void paint_bar(void *owner, size_t place, const struct pane *cell)
{
	const struct node_row *row = filled_row(owner, place);

	if (!row->is_fold && row->role == ROLE_REPLICA)
		lag_draw_bar(cell, &row->lag);
}

static enum style_role tint(void *owner, size_t row)
{
	return health_tint(filled_row(owner, row)->health);
}

static void put_cell(void *owner, size_t place, size_t column, struct table_cell *out)
{
	const struct drawing *d = owner;
	const struct node_row *row = filled_row(d, place);

	node_cell_text(row, d->which[column], out->text);
	if (d->which[column] == COLUMN_ADDRESS && d->t->groups > 0)
		text_format(out->text, sizeof(out->text), "%s%s",
			    !row->is_fold					 ? "  "
			    : node_folds_is_open(&d->t->folds, row->id) || d->t->folds.filtered ? "- "
												 : "+ ",
			    row->address);
	out->role = node_cell_style(row, d->which[column]);
}

/* --- layout -------------------------------------------------------------------------------- */

/* Widths of the node's columns count the gap before them. */
static void column_add(struct drawing *d, enum node_column column, int rank)
{
	const struct node_column_info *info = &node_columns[column];
	size_t at = d->table.count++;

	d->which[at] = column;
	d->columns[at] = (struct table_column){.title = node_column_title(column),
					       .min_width = info->min - 1,
					       .max_width = info->max - 1,
					       .rank = rank,
					       .right = !info->left,
					       .fits_content = info->min != info->max,
					       .sort = (int)column + 1};
	/* Trouble in words goes before numbers. */
	d->columns[at].claims = column == COLUMN_STATE;
	if (column == COLUMN_ROLE)
		d->columns[at].min_width = max_int(info->min - 1, d->t->role_width);
	else if (column == COLUMN_STATE)
		d->columns[at].text = sentence_draw;
	else if (column == COLUMN_GROUP || column == COLUMN_FOLLOWS)
		d->columns[at].text = addr_draw;
	if (column == COLUMN_DELAY_BAR) {
		d->columns[at].paint = paint_bar;
		d->columns[at].paint_title = lag_draw_scale;
	}
	if (column == d->t->sorted)
		d->table.sorted = &d->columns[at];
}

static void table_begin(struct drawing *d, int width)
{
	int address = d->t->address_width < 48 ? d->t->address_width : 48;

	d->table = (struct table){.columns = d->columns,
				  .count = CELL_ADDRESS,
				  .owner = d,
				  .cell = put_cell,
				  .tint = tint,
				  .descending = d->t->falls,
				  .dense = true};
	d->columns[CELL_GLYPH] = (struct table_column){.title = "", .min_width = 1, .paint = paint_glyph};
	column_add(d, COLUMN_ADDRESS, 0);
	/* All rows count, not only those in sight: it stands still when they are scrolled. */
	d->columns[CELL_ADDRESS].min_width = address < width / 2 ? address : width / 2;
	d->columns[CELL_ADDRESS].fits_content = false;
	d->columns[CELL_ADDRESS].max_width = 0;
	d->columns[CELL_ADDRESS].text = addr_draw;
}

/* Those with the best claims that fit side by side; then the others, for who scrolls there. Returns how
 * many fit. */
static size_t pick_columns(struct drawing *d, int height, int width)
{
	struct nodes *t = d->t;
	bool picked[COLUMN_COUNT] = {false};
	size_t fit;

	table_begin(d, width);
	for (int i = 0; i < COLUMN_COUNT; i++)
		if (i != COLUMN_ADDRESS && has_sense(t, (enum node_column)i, d->context))
			column_add(d, (enum node_column)i, node_columns[i].priority);
	/* The dashboard has the whole state, but no figures. */
	if (width >= FIGURES_FROM)
		d->columns[CELL_ADDRESS + COLUMN_STATE].max_width = (int)clamp(
		    width - d->columns[CELL_ADDRESS].min_width - BESIDE_STATE, STATE_LEAST, node_columns[COLUMN_STATE].max - 1);
	table_layout(&d->table, &t->view.list, height, width);
	for (size_t i = CELL_SCROLLED; i < d->table.count; i++)
		picked[d->which[i]] = d->table.width[i] > 0;
	t->column_count = fit = 0;
	for (int pass = 0; pass < 2; pass++) {
		for (int i = 0; i < COLUMN_COUNT; i++)
			if (i != COLUMN_ADDRESS && picked[i] == (pass == 0))
				t->columns[t->column_count++] = (enum node_column)i;
		fit = pass == 0 ? t->column_count : fit;
	}
	return fit;
}

/* From t->first on as many as fit; nobody is jumped over. */
static void lay_out_scrolled(struct drawing *d, int height, int width)
{
	struct nodes *t = d->t;

	table_begin(d, width);
	for (size_t i = t->first; i < t->column_count; i++)
		column_add(d, t->columns[i], (int)(i - t->first) + 1);
	/* One at least, cut if need be: who scrolls there wants to see it. */
	if (d->table.count > CELL_SCROLLED)
		d->columns[CELL_SCROLLED].rank = 0;
	table_layout(&d->table, &t->view.list, height, width);
	t->shown = 0;
	while (CELL_SCROLLED + t->shown < d->table.count && d->table.width[CELL_SCROLLED + t->shown] > 0)
		t->shown++;
	d->table.count = CELL_SCROLLED + t->shown;
	table_layout(&d->table, &t->view.list, height, width);
}

static void lay_out(struct drawing *d, int height, int width)
{
	struct nodes *t = d->t;

	if (t->chosen_count > 0) {
		memcpy(t->columns, t->chosen, t->chosen_count * sizeof(*t->chosen));
		t->column_count = t->chosen_count;
	} else {
		t->shown = pick_columns(d, height, width);
	}
	if (t->first >= t->column_count)
		t->first = t->column_count ? t->column_count - 1 : 0;
	if (t->first > 0 || t->chosen_count > 0)
		lay_out_scrolled(d, height, width);
}

/* --- drawing ------------------------------------------------------------------------------- */

static void draw_more_columns(const struct nodes *t, const struct pane *p)
{
	if (t->first > 0)
		pane_text(p, 0, 0, 1, STYLE_KEY, "<");
	if (t->first + t->shown < t->column_count)
		pane_text(p, 0, p->width - 1, 1, STYLE_KEY, ">");
}

/* How many, and what the title row does not say. */
static void frame_words(const struct nodes *t, const struct screen *s, char *out, size_t size)
{
	static const char hint[] = ", Left and Right scroll";
	size_t nodes = t->total - t->sentinels;
	bool seen = t->sorted == COLUMN_ADDRESS, wide = screen_width(s) >= 80;

	if (t->matching == t->total)
		snprintf(out, size, "%zu node%s", nodes, nodes == 1 ? "" : "s");
	else
		snprintf(out, size, "%zu of %zu %s", t->matching, t->total, t->sentinels > 0 ? "servers" : "nodes");
	if (t->matching == t->total && t->sentinels > 0)
		text_append(out, size, ", %zu sentinel%s", t->sentinels, t->sentinels == 1 ? "" : "s");
	if (t->groups > 0)
		text_append(out, size, " by %s", nodes_ways[t->folds.by]);
	for (size_t i = t->first; i < t->first + t->shown; i++)
		seen |= t->columns[i] == t->sorted;
	if (!seen)
		text_append(out, size, "  by %s %s", node_column_names[t->sorted],
			    glyph_text(s, t->falls ? GLYPH_MORE_DOWN : GLYPH_MORE_UP));
	if (t->shown >= t->column_count)
		return;
	text_append(out, size, "  %scolumns %zu-%zu of %zu", wide ? "shows " : "", t->first + 1, t->first + t->shown,
		    t->column_count);
	if (wide && text_width(out) + text_width(hint) + text_width("+ Nodes   +") <= screen_width(s))
		text_append(out, size, hint);
}

static void nodes_draw(struct view *v, const struct view_context *c, const struct pane *p,
		       bool focused)
{
	struct nodes *t = nodes_of(v);
	struct drawing d = {.t = t, .context = c};
	int frame = view_is_framed(p->height, p->width) ? 2 : 0;
	char extra[SENTENCE_BYTES];
	struct pane in;

	lay_out(&d, p->height - frame, p->width - frame);
	frame_words(t, p->screen, extra, sizeof(extra));
	in = view_frame(v, p, extra, focused);
	if (t->count == 0) {
		view_say(&in, STYLE_DIM,
			 v->filter[0] ? "nothing matches the filter" : "no nodes yet");
		return;
	}
	table_draw(&d.table, &v->list, &in, focused);
	if (d.table.titled)
		draw_more_columns(t, &in);
}

/* --- the view ------------------------------------------------------------------------------ */

static unsigned scroll_columns(struct nodes *t, bool right)
{
	if (right ? t->first + t->shown >= t->column_count : t->first == 0)
		return EFFECT_DONE;
	t->first = right ? t->first + 1 : t->first - 1;
	return EFFECT_REDRAW;
}

/* A node, or a group: which is open or closed then. */
static unsigned open_row(struct nodes *t)
{
	const struct list *l = &t->view.list;

	if (l->selected >= t->count)
		return EFFECT_NONE;
	if (!row_at(t, l->selected)->is_fold)
		return EFFECT_OPEN_NODE;
	node_folds_toggle(&t->folds, row_at(t, l->selected)->id);
	t->view.stale = true;
	return EFFECT_REDRAW;
}

const char *nodes_view_enter(const struct view *v)
{
	const struct nodes *t = nodes_of(v);

	if (v->ops != &nodes_view || v->list.selected >= t->count ||
	    !row_at(t, v->list.selected)->is_fold)
		return NULL;
	return node_folds_is_open(&t->folds, row_at(t, v->list.selected)->id) ? "close" : "open";
}

static unsigned nodes_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct nodes *t = nodes_of(v);

	(void)c;
	switch (cmd) {
	case CMD_LEFT:
	case CMD_RIGHT:
		return scroll_columns(t, cmd == CMD_RIGHT);
	case CMD_SORT_NEXT:
		sort_next(t);
		return EFFECT_REDRAW;
	case CMD_SORT_REVERSE:
		t->falls = !t->falls;
		order_changed(t);
		return EFFECT_REDRAW;
	case CMD_ENTER:
		return open_row(t);
	case CMD_BY:
		nodes_by(v, nodes_ways[(t->folds.by + 1) % NODES_WAYS]);
		return EFFECT_REDRAW;
	case CMD_BACK:
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	default:
		return view_list_act(v, cmd);
	}
}

static int nodes_wanted_height(const struct view *v, const struct view_context *c, int width)
{
	const struct nodes *t = nodes_of(v);

	(void)c;
	(void)width;
	return (int)(t->count < 1000 ? t->count : 1000) + 3;
}

static void nodes_reveal(struct view *v, const struct selection *s)
{
	struct nodes *t = nodes_of(v);

	for (size_t i = 0; t->groups > 0 && i < t->total; i++)
		if (t->rows[i].id == s->node_id && !node_folds_shows(&t->folds, t->rows, i))
			node_folds_toggle(&t->folds, t->rows[t->folds.of[i]].id);
}

static void nodes_selection(const struct view *v, struct selection *out)
{
	const struct nodes *t = nodes_of(v);

	if (v->list.selected >= t->count || row_at(t, v->list.selected)->is_fold)
		return;
	out->group_id = row_at(t, v->list.selected)->group_id;
	out->node_id = (uint32_t)row_at(t, v->list.selected)->id;
}

static const enum command takes[] = {CMD_ENTER, CMD_SORT_NEXT, CMD_SORT_REVERSE, CMD_BY,
				     CMD_LEFT, CMD_RIGHT, CMD_NONE};

const struct view_ops nodes_view = {
    .name = "nodes",
    .title = "Nodes",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct nodes),
    .uses_filter = true,
    .takes = takes,
    .columns = node_column_names,
    .sort = nodes_sort,
    .ways = nodes_ways,
    .by = nodes_by,
    .by_hint = "by zone, host",
    .choose = nodes_choose,
    .init = nodes_init,
    .done = nodes_done,
    .rebuild = nodes_rebuild,
    .draw = nodes_draw,
    .act = nodes_act,
    .wanted_height = nodes_wanted_height,
    .reveal = nodes_reveal,
    .selection = nodes_selection,
};
