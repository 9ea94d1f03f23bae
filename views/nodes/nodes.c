/*
 * The dashboard's table as a flat list of all servers. This file chooses its rows and its further
 * columns; views/topology/server_table.h sorts, lays out and draws them.
 */
#include <stdlib.h>
#include <string.h>

#include "analysis/failover/latest_failover.h"
#include "analysis/host/zone.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/port.h"
#include "base/text.h"
#include "base/units.h"
#include "views/nodes/node_cells.h"
#include "views/topology/server_table.h"

/* In the order of nodes_ways. */
enum nodes_by { NODES_BY_NODE, NODES_BY_ZONE, NODES_BY_HOST, NODES_BY_HEALTH, NODES_WAYS };

struct fold_member {
	char name[ENDPOINT_HOST_BYTES]; /* of its group */
	uint32_t node_id;
	size_t place; /* in the table's order */
	enum health health;
	bool is_down;
	int64_t since_ms; /* start of its problem; 0: unknown */
};

struct node_fold {
	uint64_t id;
	const struct fold_member *members;
	size_t count, down, bad;
	enum health health;
	int64_t last_down_ms;
};

/* It owns its arrays. */
struct node_folds {
	enum nodes_by by;
	bool chosen;    /* by the operator; else by how many nodes there are */
	uint64_t *open; /* ids of the groups whose servers are shown */
	size_t open_count, open_cap;
	struct fold_member *members;
	struct node_fold *items; /* the worst first; none: the list is flat */
	size_t count, cap;
};

/* --- groups: a row for each zone, host or health, which Enter opens --------------------------- */

#define AUTO_GROUP_ABOVE   100 /* up to this many nodes are ungrouped by default */
#define AUTO_GROUPS_MAX    50  /* with more groups, nodes stay ungrouped by default */
#define SHOWN_PROBLEMS_MAX 5   /* a collapsed group lists up to this many bad nodes */

static const char *const nodes_ways[] = {"node", "zone", "host", "health", NULL};

static void node_folds_done(struct node_folds *f)
{
	free(f->open);
	free(f->members);
	free(f->items);
}

/* --- groups: assigning groups ----------------------------------------------------------------- */

/* Without a configured zone, groups IPv4 addresses by /24 and host names by domain. */
static void guess_zone(const char *host, char out[ENDPOINT_HOST_BYTES])
{
	const char *first = strchr(host, '.'), *last = strrchr(host, '.');

	if (!first || strchr(host, ':'))
		text_format(out, ENDPOINT_HOST_BYTES, "%s", host);
	else if (strspn(host, "0123456789.") == strlen(host))
		text_format(out, ENDPOINT_HOST_BYTES, "%.*s.*", (int)(last - host), host);
	else
		text_format(out, ENDPOINT_HOST_BYTES, "*%s", first);
}

static void assign_group(struct fold_member *p, enum nodes_by by, const struct view_context *c,
			 const struct node *n)
{
	const char *zone = by == NODES_BY_ZONE ? zone_of(c->model, n) : NULL;
	struct problem lead = node_lead(c->model, n, c->now_ms);

	p->node_id = n->id;
	p->health = node_row_health(c->model, n, lead.health);
	p->is_down = node_is_unresponsive(n) && lead.health >= HEALTH_WARNING;
	p->since_ms = lead.since_ms;
	if (zone)
		text_format(p->name, sizeof(p->name), "%s", zone);
	else if (by == NODES_BY_ZONE)
		guess_zone(n->addr.host, p->name);
	else if (by == NODES_BY_HOST)
		text_format(p->name, sizeof(p->name), "%s", node_short_host(c->model, n));
	else
		text_format(p->name, sizeof(p->name), "%s", health_name(p->health));
}

static int by_name(const void *left, const void *right)
{
	const struct fold_member *a = left, *b = right;
	int order = strverscmp(a->name, b->name);

	return order != 0 ? order : (a->place > b->place) - (a->place < b->place);
}

/* The share of servers that are down counts first, then the number of unhealthy ones. */
static size_t badness_of(const struct node_fold *fold)
{
	return fold->down * 1000000 / fold->count * 2 + fold->bad;
}

static int by_badness(const void *left, const void *right)
{
	const struct node_fold *a = left, *b = right;

	if (badness_of(a) != badness_of(b))
		return badness_of(a) > badness_of(b) ? -1 : 1;
	return by_name(a->members, b->members);
}

static void add_member(struct node_folds *f, const struct fold_member *p)
{
	/* The high bit avoids collisions with node ids, and leaves the one of ID_WORDS free. */
	if (p == f->members || strcmp(p->name, p[-1].name) != 0)
		*MEM_APPEND(f->items, f->count, f->cap) = (struct node_fold){
		    .id = hash_text(HASH_INIT + f->by, p->name) >> 2 | ID_WORDS >> 1, .members = p};
	struct node_fold *fold = &f->items[f->count - 1];

	fold->health = health_worse(fold->health, p->health);
	fold->count++;
	fold->down += p->is_down;
	fold->bad += p->health >= HEALTH_WARNING;
	if (p->is_down && p->since_ms > fold->last_down_ms)
		fold->last_down_ms = p->since_ms;
}

/* The members of a group keep the order of `servers`. */
static void node_folds_build(struct node_folds *f, const struct view_context *c,
			     const struct order_entry *servers, size_t total)
{
	f->count = 0;
	if (!f->chosen)
		f->by = total > AUTO_GROUP_ABOVE ? NODES_BY_ZONE : NODES_BY_NODE;
	if (f->by == NODES_BY_NODE || total == 0)
		return;
	free(f->members);
	f->members = mem_alloc(total * sizeof(*f->members));
	for (size_t i = 0; i < total; i++) {
		f->members[i].place = i;
		assign_group(&f->members[i], f->by, c, servers[i].item);
	}
	qsort(f->members, total, sizeof(*f->members), by_name);
	for (size_t i = 0; i < total; i++)
		add_member(f, &f->members[i]);
	qsort(f->items, f->count, sizeof(*f->items), by_badness);
	if (!f->chosen && (f->count < 2 || f->count > AUTO_GROUPS_MAX)) {
		f->by = NODES_BY_NODE;
		f->count = 0;
	}
}

/* --- groups: a group's row -------------------------------------------------------------------- */

static const char *state_of(const struct node_fold *fold, struct arena *texts, int64_t now_ms)
{
	char age[UNITS_FOR_BYTES];

	if (fold->down == fold->count)
		return arena_format(texts, "ALL %zu DOWN%s", fold->count,
				    units_for(now_ms, fold->last_down_ms, age));
	if (fold->down > 0)
		return arena_format(texts, "%zu of %zu down", fold->down, fold->count);
	if (fold->bad > 0)
		return arena_format(texts, "%zu of %zu need%s attention", fold->bad, fold->count,
				    fold->bad == 1 ? "s" : "");
	return arena_format(texts, "%zu up", fold->count);
}

static bool is_summed(enum node_column column)
{
	bool is_rate = column == COLUMN_OPS || column == COLUMN_INPUT || column == COLUMN_OUTPUT ||
		       column == COLUMN_ERRORS || column == COLUMN_EVICTIONS;

	return is_rate || column == COLUMN_CLIENTS || column == COLUMN_BLOCKED ||
	       column == COLUMN_MEMORY || column == COLUMN_SLOTS;
}

/* Of the servers that respond. */
static int64_t sum_of(const struct node_fold *fold, const struct view_context *c,
		      enum node_column column)
{
	int64_t sum = VALUE_NONE;

	for (size_t i = 0; is_summed(column) && i < fold->count; i++) {
		const struct node *n = model_node(c->model, fold->members[i].node_id);
		int64_t value = node_answers(n) ? node_column_value(column, c, n) : -1;

		if (value >= 0)
			sum = sum < 0 ? value : sum + value;
	}
	return column == COLUMN_SLOTS || sum < 0 ? sum : units_calm(sum);
}

static int64_t busiest_of(const struct node_fold *fold, const struct view_context *c)
{
	int64_t most = FACT_UNKNOWN;

	for (size_t i = 0; i < fold->count; i++) {
		const struct node *n = model_node(c->model, fold->members[i].node_id);

		if (node_answers(n))
			most = max_i64(most, node_column_value(COLUMN_CPU, c, n));
	}
	return most;
}

static void node_fold_add_row(struct topology *t, const struct view_context *c,
			      const struct node_fold *fold, bool is_open)
{
	struct topo_row *row = topology_row_add(t, fold->id, ROW_NODE);
	char text[NODE_CELL_BYTES];

	row->filled = row->can_fold = true;
	row->is_closed = !is_open;
	row->name = arena_format(row->texts, "%c %s", is_open ? '-' : '+', fold->members->name);
	row->health = fold->health;
	row->state = state_of(fold, row->texts, c->now_ms);
	row->lag = LAG_CELLS_NONE;
	row->ops = sum_of(fold, c, COLUMN_OPS);
	row->clients = sum_of(fold, c, COLUMN_CLIENTS);
	row->memory_bytes = sum_of(fold, c, COLUMN_MEMORY);
	row->memory_percent = -1;
	row->rates[RATE_CPU] = busiest_of(fold, c);
	row->rates[RATE_ERRORS] = max_i64(sum_of(fold, c, COLUMN_ERRORS), FACT_UNKNOWN);
	row->rates[RATE_EVICTIONS] = max_i64(sum_of(fold, c, COLUMN_EVICTIONS), FACT_UNKNOWN);
	row->silent = row->clients < 0 && row->memory_bytes < 0;
	row->cells = arena_alloc(row->texts, (t->more.count + 1) * sizeof(*row->cells));
	for (size_t i = 0; i < t->more.count; i++)
		row->cells[i] =
		    arena_copy(row->texts, node_value_text(t->more.ids[i],
							   sum_of(fold, c, t->more.ids[i]), text));
	widen_to(&t->name_width, row->name, 2);
}

/* --- groups: opening and closing -------------------------------------------------------------- */

static bool node_folds_is_open(const struct node_folds *f, uint64_t id)
{
	for (size_t i = 0; i < f->open_count; i++)
		if (f->open[i] == id)
			return true;
	return false;
}

static void node_folds_toggle(struct node_folds *f, uint64_t id)
{
	for (size_t i = 0; i < f->open_count; i++)
		if (f->open[i] == id) {
			f->open[i] = f->open[--f->open_count];
			return;
		}
	*MEM_APPEND(f->open, f->open_count, f->open_cap) = id;
}

/* True for one of the few servers that need attention in a group. */
static bool node_fold_always_shows(const struct node_fold *fold, const struct fold_member *member)
{
	return member->health >= HEALTH_WARNING && fold->bad <= SHOWN_PROBLEMS_MAX;
}

/* Opens the group that hides this server. */
static void node_folds_reveal(struct node_folds *f, uint32_t node_id)
{
	for (const struct node_fold *fold = f->items; f->count > 0 && fold < f->items + f->count;
	     fold++)
		for (size_t i = 0; i < fold->count; i++)
			if (fold->members[i].node_id == node_id &&
			    !node_fold_always_shows(fold, &fold->members[i]) &&
			    !node_folds_is_open(f, fold->id))
				node_folds_toggle(f, fold->id);
}

/* --- the list --------------------------------------------------------------------------------- */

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
