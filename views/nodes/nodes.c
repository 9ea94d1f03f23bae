/*
 * The dashboard's table as a flat list of all servers. This file chooses its rows and its further
 * columns; views/topology/server_table.h sorts, lays out and draws them.
 */
#include <stdlib.h>
#include <string.h>

#include "analysis/failover/latest_failover.h"
#include "base/mem.h"
#include "base/text.h"
#include "views/nodes/node_cells.h"
#include "views/nodes/nodes_folds.h"
#include "views/topology/server_table.h"

struct nodes {
	struct topology table;
	struct node_folds folds;
	size_t total, sentinels, matching;
	bool is_limited; /* a server has a maxmemory */
	/* The operator's columns, without address, role and state. */
	enum node_column chosen[COLUMN_COUNT];
	size_t chosen_count;
	bool has_choice, chose_words;
	size_t scrolled; /* steps to the right */
	/* Of the last frame. */
	bool is_shown[COLUMN_COUNT], has_more;
};

static struct nodes *nodes_of(const struct view *v)
{
	return (struct nodes *)(void *)v;
}

static void nodes_init(struct view *v)
{
	topology_of(v)->is_list = true;
}

static void nodes_done(struct view *v)
{
	free(topology_of(v)->rows);
	node_folds_done(&nodes_of(v)->folds);
}

/* --- columns ---------------------------------------------------------------------------------- */

static bool nodes_choose(struct view *v, const char *list)
{
	struct nodes *t = nodes_of(v);
	enum node_column chosen[COLUMN_COUNT];
	bool seen[COLUMN_COUNT] = {false};
	size_t count = 0;

	for (const char *at = list; *(at += strspn(at, ", \t")); at += strcspn(at, ", \t")) {
		enum node_column column = node_column_find(at, strcspn(at, ", \t"));

		if (column == COLUMN_COUNT)
			return false;
		if (column > COLUMN_STATE && !seen[column])
			chosen[count++] = column;
		seen[column] = true;
	}
	memcpy(t->chosen, chosen, count * sizeof(*chosen));
	t->chosen_count = count;
	t->chose_words = seen[COLUMN_ROLE] || seen[COLUMN_STATE];
	t->has_choice = count > 0 || t->chose_words;
	t->scrolled = 0;
	v->stale = true;
	return true;
}

static bool adds_to_dashboard(const struct nodes *t, const struct deployment *d,
			      enum node_column column)
{
	if (column == COLUMN_GROUP)
		return d && d->group_count > 1;
	if (column == COLUMN_SLOTS)
		return d && d->kind == KIND_CLUSTER;
	if (column == COLUMN_MAXMEMORY)
		return t->is_limited;
	return !server_table_has_column(column);
}

/* The first step to the right leaves the dashboard's columns, and each further one a column. */
static void choose_more_columns(struct nodes *t, const struct deployment *d)
{
	struct more_columns *more = &t->table.more;
	size_t skipped = t->scrolled - (t->scrolled > 0 && (!t->has_choice || t->chose_words));

	*more = (struct more_columns){.are_alone = t->has_choice || t->scrolled > 0};
	more->hide_words = more->are_alone && (t->scrolled > 0 || !t->chose_words);
	for (size_t i = skipped; i < t->chosen_count; i++)
		more->ids[more->count++] = t->chosen[i];
	for (size_t i = COLUMN_STATE + 1 + skipped; !t->has_choice && i < COLUMN_COUNT; i++)
		if (more->are_alone || adds_to_dashboard(t, d, (enum node_column)i))
			more->ids[more->count++] = (enum node_column)i;
}

/* --- rows ------------------------------------------------------------------------------------- */

/* Searches all words, and the figures that are on the screen. */
static bool passes_filter(struct nodes *t, const struct view_context *c, struct topo_row *row)
{
	const struct node *n = model_node(c->model, row->node_id);
	char text[2 * SENTENCE_BYTES], cell[NODE_CELL_BYTES];

	topology_fill_row(&t->table, row, c);
	text_format(text, sizeof(text), "%s %s %s", row->name, row->role_text, row->state);
	for (enum node_column column = COLUMN_STATE + 1; column < COLUMN_COUNT; column++)
		if (t->is_shown[column] || (node_columns[column].text && column != COLUMN_RUN_ID))
			text_append(text, sizeof(text), " %s", node_cell_text(column, c, n, cell));
	return view_matches_node(&t->table.view, c, row->node_id, text);
}

static void add_server(struct nodes *t, const struct view_context *c, const struct node *n,
		       unsigned depth)
{
	const struct group *former = node_former_group(c->model, n);

	topology_row_add_node(&t->table, c->model, n, former ? former->id : n->group_id, depth,
			      false, 0);
	struct topo_row *row = &t->table.rows[t->table.count - 1];

	row->old_master = former != NULL;
	if (t->table.view.filter[0] && !passes_filter(t, c, row))
		t->table.count--;
	else
		t->matching++;
}

/* A filter opens the groups in which it finds something, and omits the others. */
static void add_fold(struct nodes *t, const struct view_context *c, const struct node_fold *fold)
{
	bool is_filtered = t->table.view.filter[0] != '\0';
	bool is_open = is_filtered || node_folds_is_open(&t->folds, fold->id);
	size_t heading = t->table.count;

	node_fold_add_row(&t->table, c, fold, is_open);
	for (size_t i = 0; i < fold->count; i++)
		if (is_open || node_fold_always_shows(fold, &fold->members[i]))
			add_server(t, c, model_node(c->model, fold->members[i].node_id), 1);
	if (t->table.count > heading + 1)
		t->table.rows[t->table.count - 1].last = true;
	else if (is_filtered)
		t->table.count--;
}

/* Returns all servers in the table's order; the caller frees them. */
static struct order_entry *sorted_servers(struct nodes *t, const struct view_context *c)
{
	struct order_entry *entries = NULL;
	size_t cap = 0;

	FOR_EACH_NODE(n, c->model, c->deployment_id)
		*MEM_APPEND(entries, t->total, cap) = table_order_of_node(&t->table, c, n);
	table_order_sort(&t->table, entries, t->total);
	return entries;
}

static void nodes_rebuild(struct view *v, const struct view_context *c)
{
	struct nodes *t = nodes_of(v);

	topology_clear(&t->table);
	t->total = t->sentinels = t->matching = 0;
	t->is_limited = false;
	FOR_EACH_NODE(n, c->model, c->deployment_id) {
		t->is_limited |= n->info_at_ms != 0 && n->info.maxmemory_bytes > 0;
		t->sentinels += n->is_sentinel;
		widen_to(&t->table.name_width, node_short_name(c->model, n), 4);
	}
	choose_more_columns(t, model_deployment(c->model, c->deployment_id));
	struct order_entry *entries = sorted_servers(t, c);

	node_folds_build(&t->folds, c, entries, t->total);
	for (size_t i = 0; i < t->folds.count; i++)
		add_fold(t, c, &t->folds.items[i]);
	for (size_t i = 0; t->folds.count == 0 && i < t->total; i++)
		add_server(t, c, entries[i].item, 0);
	free(entries);
	topology_list_rows(&t->table);
	v->stale = false;
}

/* --- drawing ---------------------------------------------------------------------------------- */

static void find_shown_columns(struct nodes *t, const struct view_context *c, int width)
{
	struct server_table s;

	server_table_lay_out(&s, &t->table, c, width);
	memset(t->is_shown, 0, sizeof(t->is_shown));
	t->has_more = !t->table.more.are_alone;
	for (size_t i = 0; i < s.table.count; i++) {
		if (s.table.width[i] > 0 && s.columns[i].sort > 0)
			t->is_shown[s.columns[i].sort - 1] = true;
		t->has_more |= i >= TABLE_PARTS && s.table.width[i] <= 0;
	}
}

/* The counts, and what the row of titles does not say. */
static void write_caption(struct nodes *t, const struct screen *s)
{
	char *out = t->table.caption;
	size_t size = sizeof(t->table.caption), nodes = t->total - t->sentinels;

	if (t->table.view.filter[0])
		text_format(out, size, "%zu of %zu %s", t->matching, t->total,
			    t->sentinels > 0 ? "servers" : "nodes");
	else
		text_format(out, size, "%zu node%s", nodes, nodes == 1 ? "" : "s");
	if (!t->table.view.filter[0] && t->sentinels > 0)
		text_append(out, size, ", %zu sentinel%s", t->sentinels,
			    t->sentinels == 1 ? "" : "s");
	if (t->folds.count > 0)
		text_append(out, size, " by %s", nodes_ways[t->folds.by]);
	if (t->table.view.is_sorted && !t->is_shown[t->table.order])
		text_append(out, size, "  by %s %s", node_column_names[t->table.order],
			    glyph_text(s, table_order_descends(&t->table) ? GLYPH_MORE_DOWN
									  : GLYPH_MORE_UP));
	if (t->has_more && !t->table.view.filter[0])
		text_append(out, size, "  Right: more columns");
}

static void nodes_draw(struct view *v, const struct view_context *c, const struct pane *p,
		       bool focused)
{
	struct nodes *t = nodes_of(v);
	int frame = view_is_framed(p->height, p->width);

	find_shown_columns(t, c, p->width - 2 * frame);
	write_caption(t, p->screen);
	topology_draw(v, c, p, focused);
	if (t->scrolled > 0)
		pane_text(p, frame, 0, 1, STYLE_KEY, "<");
	if (t->has_more)
		pane_text(p, frame, p->width - 1, 1, STYLE_KEY, ">");
}

/* --- keys ------------------------------------------------------------------------------------- */

static bool nodes_by(struct view *v, const char *way)
{
	struct node_folds *folds = &nodes_of(v)->folds;

	for (int i = 0; nodes_ways[i]; i++) {
		if (strcmp(nodes_ways[i], way) != 0)
			continue;
		folds->by = (enum nodes_by)i;
		folds->chosen = v->stale = true;
		return true;
	}
	return false;
}

static unsigned scroll_columns(struct nodes *t, bool right)
{
	if (right ? !t->has_more || t->scrolled == COLUMN_COUNT : t->scrolled == 0)
		return EFFECT_DONE;
	t->scrolled = right ? t->scrolled + 1 : t->scrolled - 1;
	t->table.view.stale = true;
	return EFFECT_REDRAW;
}

static unsigned nodes_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct nodes *t = nodes_of(v);

	(void)c;
	if (cmd == CMD_LEFT || cmd == CMD_RIGHT)
		return scroll_columns(t, cmd == CMD_RIGHT);
	if (cmd == CMD_BY) {
		nodes_by(v, nodes_ways[(t->folds.by + 1) % NODES_WAYS]);
		return EFFECT_REDRAW;
	}
	if (cmd == CMD_ENTER && topology_view_enter(v)) {
		node_folds_toggle(&t->folds, t->table.rows[v->list.selected].id);
		v->stale = true;
		return EFFECT_REDRAW;
	}
	return cmd == CMD_ENTER && v->list.count > 0 ? EFFECT_OPEN_NODE : table_act(v, cmd);
}

static void nodes_reveal(struct view *v, const struct selection *s)
{
	node_folds_reveal(&nodes_of(v)->folds, s->node_id);
}

static const enum command takes[] = {CMD_ENTER, CMD_SORT_NEXT, CMD_SORT_REVERSE, CMD_BY,
				     CMD_LEFT,  CMD_RIGHT,     CMD_NONE};

const struct view_ops nodes_view = {
    .name = "nodes",
    .title = "Nodes",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct nodes),
    .uses_filter = true,
    .takes = takes,
    .columns = node_column_names,
    .sort = table_order_choose,
    .ways = nodes_ways,
    .by = nodes_by,
    .by_hint = "by zone, host",
    .choose = nodes_choose,
    .init = nodes_init,
    .done = nodes_done,
    .rebuild = nodes_rebuild,
    .draw = nodes_draw,
    .act = nodes_act,
    .reveal = nodes_reveal,
    .selection = topology_selection,
};
