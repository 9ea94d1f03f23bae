#include "analysis/health/problem.h"

#include <stdlib.h>

#include "base/hash.h"
#include "base/mem.h"
#include "analysis/state/transition.h"
#include "analysis/health/advice_check.h"
#include "model/switchover/unfinished_switchover.h"

static const struct problem_row rows[PROBLEM_COUNT] = {
    [PROBLEM_NONE] = {.name = "none", .words = ""},
#define PROBLEM(id, ...) [PROBLEM_##id] = {__VA_ARGS__},
#include "analysis/health/problem_kinds.h"
#undef PROBLEM
};

const struct problem_row *problem_row(enum problem_kind kind)
{
	return &rows[kind];
}

const struct problem_row *problem_advice(const struct model *m, const struct problem *p)
{
	if (m && rows[p->kind].is_repairable &&
	    group_has_unfinished_switchover(m, model_group(m, p->group_id)))
		return &rows[PROBLEM_SWITCHOVER_UNFINISHED];
	return &rows[p->kind];
}

/* True if the problem only says that redoubt may not query a hidden server. n may be NULL. */
static bool is_limit_of_access(enum problem_kind kind, const struct node *n)
{
	if (!n || !n->is_hidden)
		return false;
	if (kind == PROBLEM_PERMISSION_LACKS)
		return n->refused_error == ERROR_NOPERM;
	return kind == PROBLEM_PASSWORD_MISSING || kind == PROBLEM_PASSWORD_WRONG ||
	       kind == PROBLEM_NO_INFO;
}

struct problem *problem_add(struct problems *list, enum problem_kind kind, const struct node *n,
			    int64_t since_ms)
{
	struct problem *p = MEM_APPEND(list->items, list->count, list->cap);

	*p = (struct problem){.kind = kind,
			      .health = rows[kind].health,
			      .ready = rows[kind].ready,
			      .is_access = is_limit_of_access(kind, n),
			      .deployment_id = list->deployment_id,
			      .group_id = list->group_id,
			      .node_id = n ? n->id : 0,
			      .since_ms = since_ms,
			      .count = FACT_UNKNOWN,
			      .of = FACT_UNKNOWN,
			      .needed = FACT_UNKNOWN};
	return p;
}

struct problem *problem_add_pair(struct problems *list, enum problem_kind kind,
				 const struct node *n, uint32_t other_id)
{
	struct problem *p = problem_add(list, kind, n, 0);

	p->other_id = other_id;
	return p;
}

void problem_expect(const struct model *m, struct problem *p, struct expectation expected)
{
	p->expected = expected;
	if (!expectation_holds(expected, model_now_ms(m)))
		return;
	p->is_progress = true;
	p->health = !problem_is_demotion(p) && server_is_joining(m, model_node(m, p->node_id))
			? HEALTH_OK
			: HEALTH_WARNING;
}

bool problem_is_demotion(const struct problem *p)
{
	return p->kind == PROBLEM_SECOND_MASTER_IDLE && p->is_progress;
}

void problem_add_copy(struct problems *list, const struct problem *p)
{
	*problem_add(list, p->kind, NULL, 0) = *p;
}

/* A lower rank has priority. An unresponsive master ranks directly before PROBLEM_SECOND_MASTER. */
static int rank_of(const struct problem *p)
{
	bool is_outage = p->is_master_unresponsive && p->health == HEALTH_CRITICAL;

	return is_outage ? 2 * PROBLEM_SECOND_MASTER - 1 : 2 * (int)p->kind;
}

bool problem_outranks(const struct problem *p, const struct problem *other)
{
	bool hurts = rows[p->kind].affects_clients;

	if (p->health != other->health)
		return p->health > other->health;
	if (p->is_access != other->is_access)
		return other->is_access;
	if (p->is_progress != other->is_progress)
		return other->is_progress;
	/* Prefer a warning that affects clients; any other is shown with "clients can write". */
	if (p->health == HEALTH_WARNING && hurts != rows[other->kind].affects_clients)
		return hurts;
	return rank_of(p) < rank_of(other);
}

/* True if p outranks `other`, or is an older outage of the same rank. */
static bool leads(const struct problem *p, const struct problem *other)
{
	bool is_outage = p->is_master_unresponsive && p->health == HEALTH_CRITICAL;
	bool is_older = p->since_ms != 0 && p->since_ms < other->since_ms;

	if (problem_outranks(p, other))
		return true;
	return is_outage && is_older && !problem_outranks(other, p);
}

const struct problem *problems_worst(const struct problems *list)
{
	const struct problem *lead = list->count > 0 ? &list->items[0] : NULL;

	for (size_t i = 1; i < list->count; i++)
		if (leads(&list->items[i], lead))
			lead = &list->items[i];
	return lead;
}

uint64_t problem_id(const struct problem *p)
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
	return order != 0 ? order
			  : (problem_id(a) > problem_id(b)) - (problem_id(a) < problem_id(b));
}

static bool repeats(const struct problem *a, const struct problem *b)
{
	return problem_id(a) == problem_id(b) ||
	       (a->is_access && b->is_access && a->kind == b->kind && !a->group_id == !b->group_id);
}

void problems_rank(struct problems *list)
{
	size_t kept = 0;

	if (list->count > 0)
		qsort(list->items, list->count, sizeof(*list->items), worst_first);
	for (size_t i = 0; i < list->count; i++)
		if (list->items[i].health != HEALTH_OK &&
		    (kept == 0 || !repeats(&list->items[i], &list->items[kept - 1])))
			list->items[kept++] = list->items[i];
	list->count = kept;
}

void problems_free(struct problems *list)
{
	free(list->items);
	list->items = NULL;
	list->count = list->cap = 0;
}
