/* How far each replica is behind its master: a bar for the delay, and in words what is wrong
 * or what comes next. Rows are filled in when first drawn, as in the topology. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "views/replication/replication_private.h"
#include "views/health_order.h"

#define ID_GROUP     ((uint64_t)1 << 32)
#define ID_NOTE      ((uint64_t)2 << 32)
#define ID_NONE      ((uint64_t)3 << 32)
#define GRAPHS_WIDTH 50
#define SHARED_FROM  15 /* rows from which even a table that scrolls leaves room for one graph */

static struct replication *replication_of(const struct view *v)
{
	return (struct replication *)(void *)v;
}

static void replication_done(struct view *v)
{
	free(replication_of(v)->rows);
}

static struct repl_row *row_add(struct replication *r, uint64_t id)
{
	struct repl_row *row;

	row = MEM_APPEND(r->rows, r->count, r->cap);
	memset(row, 0, sizeof(*row));
	row->id = id;
	row->texts = &r->view.texts;
	row->name = row->message = "";
	for (size_t i = 0; i < REPL_FACTS; i++)
		row->facts[i] = "";
	return row;
}

static void fill_all(struct replication *r, const struct view_context *c)
{
	if (r->filled_all)
		return;
	r->filled_all = true;
	for (size_t i = 0; i < r->count; i++)
		replication_fill_row(&r->rows[i], c);
}

/* --- rebuild ------------------------------------------------------------------------------- */

/* Where there is no column for it, what a replica's row has to say comes in a row below. */
static void note_add(struct replication *r, const struct view_context *c)
{
	size_t of = r->count - 1;
	struct repl_row *row;
	char words[SENTENCE_BYTES];

	replication_fill_row(&r->rows[of], c);
	if (replication_lacks_lag(&r->rows[of])) /* the message stands where the bar would */
		outlook_format(&r->rows[of].outlook, words);
	else
		replication_row_words(&r->rows[of], words, sizeof(words));
	if (!words[0])
		return;
	row = row_add(r, ID_NOTE | r->rows[of].node_id);
	row->note = row->filled = true;
	row->group_id = r->rows[of].group_id;
	row->node_id = r->rows[of].node_id;
	row->health = r->rows[of].health;
	row->message = arena_copy(row->texts, words);
}

/* Nothing below a heading would leave open whether there is nothing, or nothing known. */
static void none_add(struct replication *r, const struct view_context *c, const struct group *g)
{
	const struct node *master = model_node(c->model, g->master_id);
	struct repl_row *row = row_add(r, ID_NONE | g->id);

	row->note = row->filled = true;
	row->group_id = g->id;
	row->health = HEALTH_UNKNOWN;
	row->message = arena_copy(row->texts, master && master->info_at_ms ? "no replicas" : "no replicas known");
}

static void replica_add(struct replication *r, const struct view_context *c, const struct group *g,
			const struct node *n)
{
	struct repl_row *row = row_add(r, n->id);

	row->group_id = g->id;
	row->node_id = n->id;
	row->name = arena_copy(row->texts, node_short_name(c->model, n));
	widen_to(&r->name_width, row->name, 0);
	r->replicas++;
	if (r->narrow)
		note_add(r, c);
}

static void group_add(struct replication *r, const struct view_context *c,
		      const struct ranked_group *ranked)
{
	const struct group *g = ranked->group;
	const struct node **replicas = mem_alloc((g->member_count + 1) * sizeof(const struct node *));
	struct repl_row *row;
	size_t count = 0;

	row = row_add(r, ID_GROUP | g->id);
	row->heading = true;
	row->group_id = g->id;
	row->name = arena_copy(row->texts, g->name);
	FOR_EACH_MEMBER(n, c->model, g)
		if (n->id != model_node_resolve(c->model, g->master_id))
			replicas[count++] = n;
	if (r->crowded && ranked->is_bad)
		health_order_members(c, replicas, count);
	for (size_t i = 0; i < count; i++)
		replica_add(r, c, g, replicas[i]);
	free(replicas);
	if (count == 0)
		none_add(r, c, g);
}

static void filter_rows(struct replication *r, const struct view_context *c)
{
	size_t kept = 0, heading = SIZE_MAX;
	const char *group = "";

	fill_all(r, c);
	for (size_t i = 0; i < r->count; i++) {
		char text[SENTENCE_BYTES], words[SENTENCE_BYTES];

		if (r->rows[i].heading) {
			heading = i;
			group = r->rows[i].name;
			continue;
		}
		text_format(text, sizeof(text), "%s %s %s %s", group, r->rows[i].name,
			    replication_row_words(&r->rows[i], words, sizeof(words)),
			    health_name(r->rows[i].health));
		if (!view_matches_node(&r->view, c, r->rows[i].node_id, text))
			continue;
		if (heading != SIZE_MAX) {
			if (kept != heading)
				r->rows[kept] = r->rows[heading];
			kept++;
			heading = SIZE_MAX;
		}
		if (kept != i)
			r->rows[kept] = r->rows[i];
		kept++;
	}
	r->count = kept;
}

static void replication_rebuild(struct view *v, const struct view_context *c)
{
	struct replication *r = replication_of(v);
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct ranked_group *ranked;

	r->count = r->replicas = 0;
	arena_clear(&v->texts);
	r->name_width = (int)strlen("replica");
	r->filled_all = false;
	ranked = d ? health_order_groups(c, d, r->crowded) : NULL;
	for (size_t i = 0; d && i < d->group_count; i++)
		group_add(r, c, &ranked[i]);
	free(ranked);
	if (v->filter[0])
		filter_rows(r, c);
	else if (c->frozen) /* of this moment, wherever it is scrolled to */
		fill_all(r, c);
	list_begin(&v->list);
	for (size_t i = 0; i < r->count; i++)
		list_add(&v->list, r->rows[i].id);
	list_end(&v->list);
	v->stale = false;
}

/* By what stands still: replicas, and headings of their groups. */
static bool is_crowded(const struct replication *r, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	return d && r->replicas + d->group_count > (size_t)r->view.list.page;
}

/* How many rows at the bottom of the pane are for graphs; may be 0. */
static int replication_graph_rows(const struct replication *r, const struct pane *p)
{
	int spare = p->height - 1 - (int)r->count;

	if (p->height >= SHARED_FROM && spare <= LAG_GRAPHS_LEAST)
		spare = LAG_GRAPHS_LEAST + 1;
	return r->replicas > 0 && p->width >= GRAPHS_WIDTH && spare > LAG_GRAPHS_LEAST ? spare : 0;
}

static void draw_graphs(const struct replication *r, const struct view_context *c, const struct pane *p)
{
	struct pane below = pane_sub(p, 1, 0, p->height - 1, p->width);

	for (int x = 0; x < p->width; x++)
		pane_glyph(p, 0, x, STYLE_BORDER, GLYPH_TREE_DASH);
	pane_text(p, 0, 1, -1, STYLE_DIM, " lag over time ");
	lag_graphs_draw(&below, c, r);
}

static void replication_draw(struct view *v, const struct view_context *c, const struct pane *p,
			     bool focused)
{
	struct replication *r = replication_of(v);
	struct repl_drawing d = {.r = r, .context = c};
	struct pane in, graphs;
	bool crowded;
	int rows;

	in = view_frame(v, p, "", focused);
	replication_lay_out(&d, &v->list, in.height - replication_graph_rows(r, &in), in.width);
	crowded = is_crowded(r, c);
	if ((replication_has_words(&d) == r->narrow || crowded != r->crowded) &&
	    !c->frozen) { /* other rows: see group_add */
		r->narrow = !replication_has_words(&d);
		r->crowded = crowded;
		replication_rebuild(v, c);
		replication_lay_out(&d, &v->list, in.height - replication_graph_rows(r, &in), in.width);
	}
	if (c->frozen)
		fill_all(r, c);
	if (r->count == 0) {
		view_say(&in, STYLE_DIM,
			 v->filter[0] ? "nothing matches the filter" : "no replicas known");
		return;
	}
	rows = replication_graph_rows(r, &in);
	graphs = pane_sub(&in, in.height - rows, 0, rows, in.width);
	in.height -= rows;
	table_draw(&d.table, &v->list, &in, focused);
	draw_graphs(r, c, &graphs);
}

static unsigned replication_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)c;
	if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	return view_list_act(v, cmd);
}

static void replication_selection(const struct view *v, struct selection *out)
{
	const struct replication *r = replication_of(v);

	if (v->list.selected >= r->count)
		return;
	out->group_id = r->rows[v->list.selected].group_id;
	out->node_id = r->rows[v->list.selected].node_id;
}

/* Of the replica's node: the program opens it. */
static const enum command takes[] = {CMD_ENTER, CMD_NONE};

const struct view_ops replication_view = {
    .name = "replication",
    .title = "Replication lag",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct replication),
    .uses_filter = true,
    .done = replication_done,
    .rebuild = replication_rebuild,
    .draw = replication_draw,
    .takes = takes,
    .act = replication_act,
    .selection = replication_selection,
};
