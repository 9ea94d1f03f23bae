#include "features/reports/incidents.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/number.h"

#define UNNOTICED_MS 5000
#define SEPARATE_MS  20000 /* of service between two outages, which makes them two incidents */
#define LEAD_MS      10000 /* by which a fault or a command may precede its outage or failover */

static int by_importance(const void *a, const void *b)
{
	const struct incident *x = a, *y = b;

	return x->weight != y->weight ? COMPARE(y->weight, x->weight)
				      : COMPARE(y->from_ms, x->from_ms);
}

/* For ranking. A master fails before others notice, and an outage without an end may be long. */
static int64_t outage_length(const struct incident_fact *f)
{
	int64_t unseen_ms = f->kind > IF_UNREACHABLE ? 0
			    : f->is_open             ? INCIDENT_GAP_MS
						     : UNNOTICED_MS;

	return f->kind <= IF_REFUSED ? f->to_ms - f->from_ms + unseen_ms : 0;
}

/* For ranking. A possible loss without a size, as in an empty restart, can include all data. */
static int64_t loss_extent(const struct incident_fact *f)
{
	return f->extent > 0 ? f->extent : f->kind == IF_MAYBE_LOSS ? INT64_MAX : 0;
}

/* The longest outage comes first, as do the largest loss and a server that stays down. */
static int by_kind_and_time(const void *a, const void *b)
{
	const struct incident_fact *x = a, *y = b;

	if (outage_length(x) != outage_length(y))
		return COMPARE(outage_length(y), outage_length(x));
	if (x->kind >= IF_MASTER && y->kind >= IF_MASTER &&
	    (x->kind == IF_DOWN) != (y->kind == IF_DOWN))
		return x->kind == IF_DOWN ? -1 : 1;
	if (x->kind != y->kind)
		return COMPARE(x->kind, y->kind);
	if (x->text != y->text && loss_extent(x) != loss_extent(y))
		return COMPARE(loss_extent(y), loss_extent(x));
	return x->from_ms != y->from_ms ? COMPARE(x->from_ms, y->from_ms)
					: strcmp(x->text, y->text);
}

static int by_text(const void *a, const void *b)
{
	const struct incident_fact *x = a, *y = b;

	return x->text != y->text ? strcmp(x->text, y->text) : by_kind_and_time(x, y);
}

static bool is_outage_or_failover(const struct incident_fact *f)
{
	bool is_master_silent = f->kind == IF_SUSPECTED && f->node_id != 0 && !f->evidence[0];

	return f->kind <= IF_REFUSED || is_master_silent || f->kind == IF_PROMOTION ||
	       f->kind == IF_ATTEMPT;
}

static int64_t onset_ms(const struct incident_fact *f)
{
	return f->from_ms - (is_outage_or_failover(f) ? LEAD_MS : 0);
}

static int by_onset(const void *a, const void *b)
{
	return COMPARE(onset_ms(a), onset_ms(b));
}

static bool is_harm(const struct incident_fact *f)
{
	return f->kind <= IF_REFUSED || f->kind == IF_LOSS || f->kind == IF_MAYBE_LOSS;
}

static bool leads_to_harm(const struct incident_fact *f, const struct incident_fact *end)
{
	for (const struct incident_fact *g = f; g < end && onset_ms(g) <= f->from_ms + SEPARATE_MS;
	     g++)
		if (is_harm(g))
			return true;
	return false;
}

struct period {
	struct incident *in;
	int64_t served_ms; /* the end of its last outage or failover; 0: it has none */
	bool has_harm;
};

/* Returns the time at which the period ends, if the fact starts another one; else 0. A series of
 * harmless failovers stays together. */
static int64_t boundary_before(const struct period *p, const struct incident_fact *f,
			       const struct incident_fact *end)
{
	/* A state can change shortly before the first fact of an incident. */
	if (f->from_ms - p->in->to_ms > INCIDENT_GAP_MS)
		return f->from_ms - INCIDENT_GAP_MS / 2;
	bool is_new = is_outage_or_failover(f) && p->served_ms != 0 &&
		      f->from_ms - p->served_ms > SEPARATE_MS &&
		      (p->has_harm || leads_to_harm(f, end));

	return is_new ? onset_ms(f) : 0;
}

static void extend(struct period *p, const struct incident_fact *f)
{
	p->in->from_ms = MIN(p->in->from_ms, f->from_ms);
	p->in->to_ms = MAX(p->in->to_ms, f->to_ms);
	p->in->weight = MAX(p->in->weight, fact_kind_info(f->kind)->weight);
	p->has_harm |= is_harm(f);
	if (is_outage_or_failover(f))
		p->served_ms = MAX(p->served_ms, f->to_ms + (f->is_open ? INCIDENT_GAP_MS : 0));
}

static void divide(const struct incident_fact *facts, size_t count, struct incidents *out)
{
	struct period p = {0};

	for (const struct incident_fact *f = facts; f < facts + count; f++) {
		int64_t boundary_ms = p.in ? boundary_before(&p, f, facts + count) : INT64_MIN;

		if (boundary_ms != 0) {
			if (p.in)
				p.in->until_ms = boundary_ms;
			p = (struct period){.in = MEM_APPEND(out->items, out->total, out->cap)};
			*p.in = (struct incident){.from_ms = f->from_ms,
						  .to_ms = f->to_ms,
						  .since_ms = boundary_ms,
						  .until_ms = INT64_MAX};
		}
		extend(&p, f);
	}
}

static void find_periods(const struct incident_facts *all, int64_t since_ms, struct incidents *out)
{
	struct incident_fact *facts = mem_alloc((all->count + 1) * sizeof(*facts));
	size_t count = 0;

	for (size_t i = 0; i < all->count; i++) {
		const struct incident_fact *f = &all->items[i];

		if (fact_kind_info(f->kind)->weight != WEIGHT_CONTEXT && f->text[0] &&
		    f->to_ms >= since_ms)
			facts[count++] = *f;
	}
	qsort(facts, count, sizeof(*facts), by_onset);
	divide(facts, count, out);
	free(facts);
	out->count = MIN(out->total, INCIDENTS_MAX);
	if (out->total > 0)
		qsort(out->items, out->total, sizeof(*out->items), by_importance);
}

/* `states` has the last state of each node, by its id. */
static void add_state(const struct incident_fact *states, size_t count,
		      const struct incident_fact *f, struct incident_facts *out)
{
	size_t counts[2] = {0}, replicas;

	if (!f->text || !f->text[0] ||
	    (f->kind == IF_REPLICA && f->master_id < count &&
	     states[f->master_id].kind == IF_MASTER))
		return;
	for (size_t i = 0; f->kind == IF_MASTER && i < count; i++)
		counts[states[i].may_be_alias] +=
		    states[i].kind == IF_REPLICA && states[i].master_id == f->node_id;
	replicas = counts[0] > counts[1] ? counts[0] : counts[1];
	if (replicas == 0)
		incident_fact_add(out, *f, "%s", f->text);
	else
		incident_fact_add(out, *f, "%s, and %s%zu replica%s synced with it", f->text,
				  f->evidence[0] ? "at least " : "", replicas,
				  replicas == 1 ? "" : "s");
}

/* Leaves out the servers whose state last changed before the incident. */
static void add_end(const struct incident_facts *all, const struct incident *in,
		    struct incident_facts *out)
{
	struct incident_fact *states;
	size_t count = 1;

	for (size_t i = 0; i < all->count; i++)
		count = all->items[i].node_id >= count ? all->items[i].node_id + 1 : count;
	states = mem_alloc(count * sizeof(*states));
	for (size_t i = 0; i < all->count; i++)
		if (all->items[i].kind >= IF_MASTER && all->items[i].from_ms < in->until_ms &&
		    (!states[all->items[i].node_id].text ||
		     all->items[i].from_ms >= states[all->items[i].node_id].from_ms))
			states[all->items[i].node_id] = all->items[i];
	for (size_t i = 0; i < count; i++)
		if (states[i].from_ms >= in->from_ms)
			add_state(states, count, &states[i], out);
	free(states);
}

/* Outages and promotions stay separate, because their times matter. */
static size_t fold(struct incident_fact *facts, size_t count)
{
	struct incident_fact *last = facts;

	qsort(facts, count, sizeof(*facts), by_text);
	for (const struct incident_fact *f = facts + 1; f < facts + count; f++) {
		if (f->text != last->text || f->kind <= IF_SUSPECTED || f->kind == IF_PROMOTION) {
			*++last = *f;
			continue;
		}
		last->repeats += f->is_inexact && f->kind < IF_LOSS ? 0 : f->repeats + 1;
		last->to_ms = f->to_ms > last->to_ms ? f->to_ms : last->to_ms;
	}
	count = (size_t)(last - facts) + 1;
	qsort(facts, count, sizeof(*facts), by_kind_and_time);
	return count;
}

static bool belongs(const struct incident_fact *f, const struct incident *in)
{
	if (f->kind >= IF_MASTER || !f->text[0] || f->from_ms >= in->until_ms)
		return false;
	if (f->kind == IF_NOTE)
		return f->from_ms >= in->since_ms;
	return f->to_ms >= in->from_ms - (f->kind == IF_OPERATOR ? LEAD_MS : 0) &&
	       f->to_ms >= in->since_ms && f->from_ms <= in->to_ms + INCIDENT_GAP_MS;
}

/* Leaves out what every failure of a master, request and election brings with it. */
static void fill(const struct incident_facts *all, struct incident *in, bool is_logged,
		 struct incident_facts *out)
{
	const struct incident_fact *end = all->items + all->count;
	bool has[IF_STATE + 1] = {false};

	in->first = out->count;
	for (const struct incident_fact *f = all->items; f < end; f++)
		has[f->kind] |= belongs(f, in);
	bool implies_links = has[IF_MASTER_FAULT] || (is_logged && has[IF_REQUEST]);

	for (const struct incident_fact *f = all->items; f < end; f++)
		if (belongs(f, in) && !(f->kind == IF_LINK && implies_links) &&
		    !(f->kind == IF_CONTEXT && has[IF_PROMOTION]))
			incident_fact_add(out, *f, "%s", f->text);
	if (has[IF_TWO_MASTERS] && !has[IF_LOSS] && !has[IF_MAYBE_LOSS] && !has[IF_NOT_KNOWN] &&
	    !has[IF_KEPT])
		incident_fact_add(
		    out, (struct incident_fact){.kind = IF_NOT_KNOWN, .from_ms = in->from_ms},
		    "not known whether writes were lost");
	add_end(all, in, out);
	in->count = fold(out->items + in->first, out->count - in->first);
	out->count = in->first + in->count;
}

void incidents_of(const struct incident_scope *s, struct incidents *out)
{
	struct incident_facts all = {0};

	*out = (struct incidents){0};
	incident_facts_collect(s, &all);
	find_periods(&all, s->since_ms, out);
	for (size_t i = 0; i < out->count; i++)
		fill(&all, &out->items[i], s->logs != NULL, &out->facts);
	incident_facts_free(&all);
}

void incidents_free(struct incidents *all)
{
	free(all->items);
	incident_facts_free(&all->facts);
}
