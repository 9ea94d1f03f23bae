/* Groups of the table of nodes: a row for each host, zone or state, which Enter opens and
 * closes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/maintenance/fault_domains.h"
#include "views/nodes/nodes_private.h"

#define AUTO_GROUP_ABOVE   100 /* up to this many nodes are ungrouped by default */
#define AUTO_GROUPS_MAX    50  /* with more groups, nodes stay ungrouped by default */
#define SHOWN_PROBLEMS_MAX 5   /* a collapsed group lists up to this many bad nodes */

const char *const nodes_ways[] = {"node", "zone", "host", "health", NULL};

void node_folds_done(struct node_folds *f)
{
	free(f->open);
	free(f->of);
}

/* --- assigning groups ------------------------------------------------------------------------ */

struct grouped_node {
	char name[ENDPOINT_HOST_BYTES];
	uint32_t at; /* index of the node's row */
	enum health health;
	bool down;
	int64_t since_ms; /* start of the problem; 0: unknown */
};

/* Without a configured zone, groups IPv4 addresses by /24 and host names by domain. */
static void guess_zone(const char *host, char out[ENDPOINT_HOST_BYTES])
{
	const char *first = strchr(host, '.'), *last = strrchr(host, '.');

	if (!first || strchr(host, ':'))
		snprintf(out, ENDPOINT_HOST_BYTES, "%s", host);
	else if (strspn(host, "0123456789.") == strlen(host))
		snprintf(out, ENDPOINT_HOST_BYTES, "%.*s.*", (int)(last - host), host);
	else
		snprintf(out, ENDPOINT_HOST_BYTES, "*%s", first);
}

static void assign_group(struct grouped_node *p, enum nodes_by by, const struct view_context *c,
			 const struct node *n)
{
	const char *zone = by == NODES_BY_ZONE ? zone_of(c->model, n) : NULL;
	struct problem lead = node_lead(c->model, n, c->now_ms);

	p->health = lead.health;
	p->down = node_is_unresponsive(n) && lead.health >= HEALTH_WARNING;
	p->since_ms = lead.since_ms;
	if (zone)
		text_format(p->name, sizeof(p->name), "%s", zone);
	else if (by == NODES_BY_ZONE)
		guess_zone(n->addr.host, p->name);
	else if (by == NODES_BY_HOST)
		text_format(p->name, sizeof(p->name), "%s", node_short_host(c->model, n));
	else
		snprintf(p->name, sizeof(p->name), "%s", health_name(lead.health));
}

static int by_name(const void *a, const void *b)
{
	return strverscmp(((const struct grouped_node *)a)->name,
			  ((const struct grouped_node *)b)->name);
}

static struct grouped_node *assign_groups(enum nodes_by by, const struct view_context *c,
					  const struct node_row *rows, size_t total)
{
	struct grouped_node *all = mem_alloc((total + 1) * sizeof(*all));

	for (size_t i = 0; i < total; i++) {
		const struct node *n = model_node(c->model, (uint32_t)rows[i].id);

		all[i].at = (uint32_t)i;
		if (n)
			assign_group(&all[i], by, c, n);
	}
	qsort(all, total, sizeof(*all), by_name);
	return all;
}

/* --- group rows ------------------------------------------------------------------------------ */

struct sum {
	size_t nodes, down, bad;
	int64_t last_down_ms;
};

static void format_state(struct node_row *row, const struct sum *s, int64_t now_ms)
{
	char age[UNITS_FOR_BYTES];

	if (s->down == s->nodes)
		row->state = arena_format(row->texts, "ALL %zu DOWN%s", s->nodes,
					  units_for(now_ms, s->last_down_ms, age));
	else if (s->down > 0)
		row->state = arena_format(row->texts, "%zu of %zu down", s->down, s->nodes);
	else if (s->bad > 0)
		row->state = arena_format(row->texts, "%zu of %zu need%s attention", s->bad,
					  s->nodes, s->bad == 1 ? "s" : "");
	else
		row->state = arena_format(row->texts, "%zu up", s->nodes);
}

static bool is_summed(enum node_column column)
{
	return column == COLUMN_OPS || column == COLUMN_CLIENTS || column == COLUMN_BLOCKED ||
	       column == COLUMN_MEMORY || column == COLUMN_INPUT || column == COLUMN_OUTPUT ||
	       column == COLUMN_SLOTS;
}

/* Adds a node's values to the group's totals, unless the node does not respond. */
static void add_values(struct node_row *row, const struct view_context *c, uint32_t node_id)
{
	const struct node *n = model_node(c->model, node_id);

	for (int i = 0; n && node_answers(n) && i < COLUMN_COUNT; i++) {
		int64_t value = is_summed((enum node_column)i)
				    ? node_column_value((enum node_column)i, c, n)
				    : -1;

		if (value >= 0)
			row->values[i] = row->values[i] < 0 ? value : row->values[i] + value;
	}
}

static uint64_t id_of(enum nodes_by by, const char *name)
{
	uint64_t h = hash_text(HASH_INIT + by, name);

	return h | (uint64_t)1 << 63; /* the top bit avoids collisions with node ids */
}

static void begin_row(struct node_row *row, struct arena *texts, enum nodes_by by, const char *name)
{
	*row = (struct node_row){
	    .id = id_of(by, name), .judged = true, .filled = true, .is_fold = true, .texts = texts};
	row->group = row->follows = row->state = "";
	row->address = arena_copy(row->texts, name);
	for (int i = 0; i < COLUMN_COUNT; i++)
		row->values[i] = VALUE_NONE;
}

static void end_row(struct node_row *row, const struct sum *s, int64_t now_ms)
{
	for (int i = 0; i < COLUMN_COUNT; i++)
		if (is_summed((enum node_column)i) && i != COLUMN_SLOTS)
			row->values[i] = units_calm(row->values[i]);
	row->values[COLUMN_STATE] = row->health;
	/* Groups sort by their share of down nodes, then by their number of unhealthy nodes. */
	row->badness = s->down * 1000000 / s->nodes * 2 + s->bad;
	row->in_trouble = s->bad;
	format_state(row, s, now_ms);
}

/* Builds the row for the consecutive nodes with the same group name. Returns their number. */
static size_t add_group(struct node_folds *f, const struct view_context *c, struct node_row *rows,
			struct node_row *row, const struct grouped_node *from,
			const struct grouped_node *end)
{
	const struct grouped_node *p = from;
	struct sum sum = {0};

	begin_row(row, rows[from->at].texts, f->by, from->name);
	for (; p < end && strcmp(p->name, from->name) == 0; p++) {
		f->of[p->at] = (uint32_t)(row - rows);
		add_values(row, c, (uint32_t)rows[p->at].id);
		row->health = health_worse(row->health, p->health);
		sum.nodes++;
		sum.down += p->down;
		sum.bad += p->health >= HEALTH_WARNING;
		rows[p->at].health = p->health;
		if (p->down && p->since_ms > sum.last_down_ms)
			sum.last_down_ms = p->since_ms;
	}
	end_row(row, &sum, c->now_ms);
	return sum.nodes;
}

/* --- the grouped table ----------------------------------------------------------------------- */

static size_t count_groups(const struct grouped_node *all, size_t total)
{
	size_t count = total > 0;

	for (size_t i = 1; i < total; i++)
		count += strcmp(all[i].name, all[i - 1].name) != 0;
	return count;
}

size_t node_folds_build(struct node_folds *f, const struct view_context *c, struct node_row **rows,
			size_t total, size_t *cap)
{
	struct grouped_node *all;
	size_t groups, count = 0;

	if (!f->chosen)
		f->by = total > AUTO_GROUP_ABOVE ? NODES_BY_ZONE : NODES_BY_NODE;
	if (f->by == NODES_BY_NODE)
		return 0;
	all = assign_groups(f->by, c, *rows, total);
	groups = count_groups(all, total);
	if (!f->chosen && (groups < 2 || groups > AUTO_GROUPS_MAX)) {
		f->by = NODES_BY_NODE;
		groups = 0;
	}
	*rows = mem_grow(*rows, cap, total + groups, sizeof(**rows));
	f->of = mem_grow(f->of, &f->of_cap, total, sizeof(*f->of));
	for (size_t i = 0; groups > 0 && i < total; count++)
		i += add_group(f, c, *rows, *rows + total + count, &all[i], all + total);
	free(all);
	return count;
}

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

bool node_folds_shows(const struct node_folds *f, const struct node_row *rows, size_t node)
{
	const struct node_row *group = &rows[f->of[node]];

	return f->filtered || node_folds_is_open(f, group->id) ||
	       (rows[node].health >= HEALTH_WARNING && group->in_trouble <= SHOWN_PROBLEMS_MAX);
}

static int by_badness(const void *a, const void *b)
{
	const struct node_row *x = *(const struct node_row *const *)a,
			      *y = *(const struct node_row *const *)b;

	if (x->badness != y->badness)
		return x->badness > y->badness ? -1 : 1;
	return strverscmp(x->address, y->address);
}

/* Replaces *order with the group rows, each followed by its nodes in their previous order. */
size_t node_folds_weave(const struct node_folds *f, const struct node_row *rows, size_t total,
			size_t groups, uint32_t **order, size_t *cap, size_t count)
{
	const struct node_row **sorted = mem_alloc((groups + 1) * sizeof(const struct node_row *));
	uint32_t *first = mem_alloc((groups + 1) * sizeof(*first)), *merged;
	uint32_t *next = mem_alloc((count + 1) * sizeof(*next));
	size_t at = 0, merged_cap = 0;

	for (size_t i = count; i-- > 0;) { /* a linked list per group; 0 ends it */
		size_t group = f->of[(*order)[i]] - total;

		next[i] = first[group];
		first[group] = (uint32_t)i + 1;
	}
	merged = mem_grow(NULL, &merged_cap, count + groups + 1, sizeof(*merged));
	for (size_t i = 0; i < groups; i++)
		sorted[i] = &rows[total + i];
	qsort(sorted, groups, sizeof(const struct node_row *), by_badness);
	for (size_t i = 0; i < groups; i++) {
		size_t row = (size_t)(sorted[i] - rows);

		if (f->filtered && first[row - total] == 0)
			continue;
		merged[at++] = (uint32_t)row;
		for (uint32_t k = first[row - total]; k != 0; k = next[k - 1])
			merged[at++] = (*order)[k - 1];
	}
	free(*order);
	*order = merged;
	*cap = merged_cap;
	free(sorted);
	free(first);
	free(next);
	return at;
}
