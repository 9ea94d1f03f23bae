/* Groups of the table of nodes: a row for each host, zone or state, which Enter opens and closes. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "base/units.h"
#include "model/inventory/node_labels.h"
#include "analysis/maintenance/fault_domains.h"
#include "views/nodes/nodes_private.h"

#define FOLDED_FROM 100 /* nodes; fewer are shown one by one unless somebody says otherwise */
#define GROUPS_MOST 50  /* more are no summary */
#define NAMED_MOST  5   /* so many in trouble are named below a closed group */

const char *const nodes_ways[] = {"node", "zone", "host", "health", NULL};

void node_folds_done(struct node_folds *f)
{
	free(f->open);
	free(f->of);
}

/* --- which group --------------------------------------------------------------------------------- */

struct placed {
	char name[ENDPOINT_HOST_BYTES];
	uint32_t at; /* of its row */
	enum health health;
	bool down;
	int64_t since_ms; /* 0: nobody knows */
};

/* Where nobody named zones: addresses that begin alike, names that end alike. */
static void neighbours(const char *host, char out[ENDPOINT_HOST_BYTES])
{
	const char *first = strchr(host, '.'), *last = strrchr(host, '.');

	if (!first || strchr(host, ':'))
		snprintf(out, ENDPOINT_HOST_BYTES, "%s", host);
	else if (strspn(host, "0123456789.") == strlen(host))
		snprintf(out, ENDPOINT_HOST_BYTES, "%.*s.*", (int)(last - host), host);
	else
		snprintf(out, ENDPOINT_HOST_BYTES, "*%s", first);
}

/* Who refuses our password is there. */
static bool is_down(const struct node *n)
{
	return n->link.lost_ms != 0 && n->link.state != LINK_UP &&
	       n->link.state != LINK_AUTH_ERROR && n->link.state != LINK_PROTOCOL;
}

static void place(struct placed *p, enum nodes_by by, const struct view_context *c,
		  const struct node *n)
{
	const char *zone = by == NODES_BY_ZONE ? zone_of(c->model, n) : NULL;
	struct problem lead = node_lead(c->model, n, c->now_ms);

	p->health = lead.health;
	p->down = is_down(n) && lead.health >= HEALTH_WARNING;
	p->since_ms = lead.since_ms;
	if (zone)
		text_format(p->name, sizeof(p->name), "%s", zone);
	else if (by == NODES_BY_ZONE)
		neighbours(n->addr.host, p->name);
	else if (by == NODES_BY_HOST)
		text_format(p->name, sizeof(p->name), "%s", node_host(n));
	else
		snprintf(p->name, sizeof(p->name), "%s", health_name(lead.health));
}

static int by_name(const void *a, const void *b)
{
	return strverscmp(((const struct placed *)a)->name, ((const struct placed *)b)->name);
}

static struct placed *place_all(enum nodes_by by, const struct view_context *c,
				const struct node_row *rows, size_t total)
{
	struct placed *all = mem_alloc((total + 1) * sizeof(*all));

	for (size_t i = 0; i < total; i++) {
		const struct node *n = model_node(c->model, (uint32_t)rows[i].id);

		all[i].at = (uint32_t)i;
		if (n)
			place(&all[i], by, c, n);
	}
	qsort(all, total, sizeof(*all), by_name);
	return all;
}

/* --- what a group's row says --------------------------------------------------------------------- */

struct sum {
	size_t nodes, down, bad;
	int64_t last_down_ms;
};

static void say_state(struct node_row *row, const struct sum *s, int64_t now_ms)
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

/* Who is silent adds nothing. */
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
	uint64_t h = 14695981039346656037u + by;

	for (; *name; name++)
		h = (h ^ (unsigned char)*name) * 1099511628211u;
	return h | (uint64_t)1 << 63; /* no node's */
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
	/* Groups are in this order: what is gone as a whole, what is down, what else is wrong. */
	row->badness = s->down * 1000000 / s->nodes * 2 + s->bad;
	row->in_trouble = s->bad;
	say_state(row, s, now_ms);
}

/* One group, of neighbours in the list; returns how many they are. */
static size_t add_group(struct node_folds *f, const struct view_context *c, struct node_row *rows,
			struct node_row *row, const struct placed *from, const struct placed *end)
{
	const struct placed *p = from;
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

/* --- all of them --------------------------------------------------------------------------------- */

static size_t count_groups(const struct placed *all, size_t total)
{
	size_t count = total > 0;

	for (size_t i = 1; i < total; i++)
		count += strcmp(all[i].name, all[i - 1].name) != 0;
	return count;
}

size_t node_folds_build(struct node_folds *f, const struct view_context *c, struct node_row **rows,
			size_t total, size_t *cap)
{
	struct placed *all;
	size_t groups, count = 0;

	if (!f->chosen)
		f->by = total > FOLDED_FROM ? NODES_BY_ZONE : NODES_BY_NODE;
	if (f->by == NODES_BY_NODE)
		return 0;
	all = place_all(f->by, c, *rows, total);
	groups = count_groups(all, total);
	if (!f->chosen && (groups < 2 || groups > GROUPS_MOST)) {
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
	f->open = mem_grow(f->open, &f->open_cap, f->open_count + 1, sizeof(*f->open));
	f->open[f->open_count++] = id;
}

bool node_folds_shows(const struct node_folds *f, const struct node_row *rows, size_t node)
{
	const struct node_row *group = &rows[f->of[node]];

	return f->filtered || node_folds_is_open(f, group->id) ||
	       (rows[node].health >= HEALTH_WARNING && group->in_trouble <= NAMED_MOST);
}

static int by_badness(const void *a, const void *b)
{
	const struct node_row *x = *(const struct node_row *const *)a,
			      *y = *(const struct node_row *const *)b;

	if (x->badness != y->badness)
		return x->badness > y->badness ? -1 : 1;
	return strverscmp(x->address, y->address);
}

/* Rows of nodes by their group, in the order that they have; *order is replaced. */
size_t node_folds_weave(const struct node_folds *f, const struct node_row *rows, size_t total,
			size_t groups, uint32_t **order, size_t *cap, size_t count)
{
	const struct node_row **sorted = mem_alloc((groups + 1) * sizeof(const struct node_row *));
	uint32_t *first = mem_alloc((groups + 1) * sizeof(*first)), *woven;
	uint32_t *next = mem_alloc((count + 1) * sizeof(*next));
	size_t at = 0, woven_cap = 0;

	for (size_t i = count; i-- > 0;) { /* chains, in order; 0 ends them */
		size_t group = f->of[(*order)[i]] - total;

		next[i] = first[group];
		first[group] = (uint32_t)i + 1;
	}
	woven = mem_grow(NULL, &woven_cap, count + groups + 1, sizeof(*woven));
	for (size_t i = 0; i < groups; i++)
		sorted[i] = &rows[total + i];
	qsort(sorted, groups, sizeof(const struct node_row *), by_badness);
	for (size_t i = 0; i < groups; i++) {
		size_t row = (size_t)(sorted[i] - rows);

		if (f->filtered && first[row - total] == 0)
			continue;
		woven[at++] = (uint32_t)row;
		for (uint32_t k = first[row - total]; k != 0; k = next[k - 1])
			woven[at++] = (*order)[k - 1];
	}
	free(*order);
	*order = woven;
	*cap = woven_cap;
	free(sorted);
	free(first);
	free(next);
	return at;
}
