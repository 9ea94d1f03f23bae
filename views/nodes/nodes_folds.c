#include "views/nodes/nodes_folds.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/host/zone.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "views/nodes/node_cells.h"

#define AUTO_GROUP_ABOVE   100 /* up to this many nodes are ungrouped by default */
#define AUTO_GROUPS_MAX    50  /* with more groups, nodes stay ungrouped by default */
#define SHOWN_PROBLEMS_MAX 5   /* a collapsed group lists up to this many bad nodes */

const char *const nodes_ways[] = {"node", "zone", "host", "health", NULL};

void node_folds_done(struct node_folds *f)
{
	free(f->open);
	free(f->members);
	free(f->items);
}

/* --- assigning groups ------------------------------------------------------------------------- */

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

void node_folds_build(struct node_folds *f, const struct view_context *c,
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

/* --- a group's row ---------------------------------------------------------------------------- */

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

void node_fold_add_row(struct topology *t, const struct view_context *c,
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

/* --- opening and closing ---------------------------------------------------------------------- */

bool node_folds_is_open(const struct node_folds *f, uint64_t id)
{
	for (size_t i = 0; i < f->open_count; i++)
		if (f->open[i] == id)
			return true;
	return false;
}

void node_folds_toggle(struct node_folds *f, uint64_t id)
{
	for (size_t i = 0; i < f->open_count; i++)
		if (f->open[i] == id) {
			f->open[i] = f->open[--f->open_count];
			return;
		}
	*MEM_APPEND(f->open, f->open_count, f->open_cap) = id;
}

bool node_fold_always_shows(const struct node_fold *fold, const struct fold_member *member)
{
	return member->health >= HEALTH_WARNING && fold->bad <= SHOWN_PROBLEMS_MAX;
}

void node_folds_reveal(struct node_folds *f, uint32_t node_id)
{
	for (const struct node_fold *fold = f->items; f->count > 0 && fold < f->items + f->count;
	     fold++)
		for (size_t i = 0; i < fold->count; i++)
			if (fold->members[i].node_id == node_id &&
			    !node_fold_always_shows(fold, &fold->members[i]) &&
			    !node_folds_is_open(f, fold->id))
				node_folds_toggle(f, fold->id);
}
