/* Turns the observed outages, and the faults of servers, into the facts of incidents. */
#include "features/reports/incidents.h"

#include "analysis/health/down_since.h"
#include "analysis/health/outages.h"
#include "analysis/replication/loss_record.h"
#include "base/number.h"
#include "base/units.h"
#include "model/contact.h"
#include "model/presence.h"

#define POLL_MS       1000
#define LAST_REPLY_MS 1500 /* before a closed connection */

/* A server that returns from a gap may not know that its hidden peers have replaced it. */
static bool is_unproven(const struct incident_scope *s, int64_t from_ms, int64_t to_ms)
{
	bool has_hidden = false;

	FOR_EACH_NODE(n, s->m, s->d->id)
		has_hidden |= node_is_hidden(n);
	return has_hidden && contact_has_gap_between(s->d, from_ms, to_ms - POLL_MS);
}

/* Returns since when its peers had missed a master that was lost before redoubt started; else 0. */
static int64_t prior_failure_ms(const struct incident_scope *s, const struct server_fault *fault)
{
	const struct node *n = model_node(s->m, fault->node_id);

	if (!fault->is_master || !fault->precedes_start)
		return 0;
	for (size_t i = 0; i < model_failover_count(s->m); i++) {
		const struct failover_record *f = model_failover_at(s->m, i);

		if (server_fault_id(s->m, f->old_master_id) == fault->node_id &&
		    failover_replaced_ms(f) >= fault->from_ms)
			return f->old_silent_ms;
	}
	return n && !fault->is_over ? node_down_since(s->m, n) : 0;
}

/* Moves the start of an outage that the first poll found back to its master's failure. */
static void backdate(const struct incident_scope *s, const struct server_faults *faults,
		     struct outage *o)
{
	for (size_t i = 0; o->may_be_longer && i < faults->count; i++) {
		const struct server_fault *f = &faults->items[i];
		const struct node *n = model_node(s->m, f->node_id);

		if (f->from_ms == o->from_ms && n && n->group_id == o->group_id)
			keep_earliest(&o->from_ms, prior_failure_ms(s, f));
	}
}

/* Returns the words that precede an outage which did not concern all servers. */
static const char *scope_of(const struct incident_scope *s, const struct outage *o)
{
	bool is_removed =
	    s->d->kind == KIND_CLUSTER && o->group_id != 0 && !model_group(s->m, o->group_id);

	/* The other masters can refuse keys for some seconds more. */
	if (o->kind == OUTAGE_CLUSTER_DOWN)
		return "most reachable masters reported the ";
	return is_removed ? "one shard: " : "";
}

static void add_outages(const struct incident_scope *s, const struct server_faults *faults,
			const struct outages *all, struct incident_facts *out)
{
	static const enum fact_kind kinds[] = {
	    [OUTAGE_PROBE] = IF_REFUSED,
	    [OUTAGE_NO_ANSWER] = IF_UNREACHABLE,
	    [OUTAGE_REFUSED] = IF_REFUSED,
	    [OUTAGE_NO_MASTER] = IF_NO_MASTER,
	    [OUTAGE_CLUSTER_DOWN] = IF_CLUSTER_DOWN,
	};
	char text[OUTAGE_TEXT_BYTES];

	for (size_t i = 0; i < all->count; i++) {
		struct outage o = all->items[i];

		o.is_unproven = o.kind != OUTAGE_PROBE && is_unproven(s, o.from_ms, o.to_ms);
		backdate(s, faults, &o);
		struct incident_fact fact = {.kind = kinds[o.kind],
					     .is_unproven = o.is_unproven,
					     .from_ms = o.from_ms,
					     .to_ms = o.to_ms,
					     .is_open = o.is_ongoing || o.may_be_longer};

		if (!fact.is_open && fact.to_ms - fact.from_ms < INCIDENT_SHORTEST_MS)
			continue;
		outage_describe(s->m, &o, text);
		incident_fact_add(out, fact, "%s%s%s", fact.is_unproven ? "possible: " : "",
				  scope_of(s, &o), text);
		if (!o.is_ongoing)
			incident_fact_add(
			    out, (struct incident_fact){.kind = IF_STATE, .from_ms = fact.to_ms},
			    "the outage is over");
	}
}

static bool has_outage(const struct outages *all, uint32_t group_id, int64_t at_ms)
{
	for (size_t i = 0; i < all->count; i++) {
		const struct outage *o = &all->items[i];

		if (o->group_id == group_id && o->from_ms <= at_ms + POLL_MS && o->to_ms >= at_ms)
			return true;
	}
	return false;
}

/* +replica-stuck is logged only when the replica's master answers redoubt again. */
static bool has_stuck_replica(const struct incident_scope *s, const struct server_fault *f)
{
	const struct event *e = f->event;

	while ((e = event_log_from(model_events(s->m), e->seq + 1)) &&
	       e->mono_ms <= f->to_ms + POLL_MS)
		if (e->kind == EVENT_REPLICA_STUCK && e->group_id == f->event->group_id)
			return true;
	return false;
}

/* A master that only redoubt has lost may have served its clients. */
static void add_possible_outage(const struct incident_scope *s, const struct server_fault *f,
				const struct outages *seen, struct incident_facts *out)
{
	struct incident_fact fact = {
	    .kind = IF_SUSPECTED, .node_id = f->node_id, .from_ms = f->from_ms, .to_ms = f->to_ms};
	char length[UNITS_BYTES];

	/* A connection that was only closed, as by CLIENT KILL, says nothing about the server. */
	if (!f->is_silent && f->outcome != OUTCOME_RESTARTED && f->cause == ROOT_NONE &&
	    !has_stuck_replica(s, f))
		return;
	if (!f->is_master || f->began_in_gap || f->precedes_start ||
	    !(f->is_over || node_is_unresponsive(model_node(s->m, f->node_id))) ||
	    has_outage(seen, f->event->group_id, f->event->mono_ms))
		return;
	fact.is_open = !f->is_over;
	for (size_t i = 0; i < model_failover_count(s->m); i++) {
		const struct failover_record *r = model_failover_at(s->m, i);

		if (server_fault_id(s->m, r->old_master_id) == f->node_id &&
		    failover_replaced_ms(r) >= f->from_ms)
			fact.to_ms = min_i64(fact.to_ms, failover_replaced_ms(r));
	}
	fact.is_unproven = is_unproven(s, fact.from_ms, fact.to_ms);
	if (fact.to_ms - fact.from_ms >= POLL_MS)
		incident_fact_add(out, fact, "possible: master %s did not answer redoubt for %s",
				  f->event->addr,
				  units_duration(fact.to_ms - fact.from_ms, length));
}

/* If redoubt starts during an outage, it may not even know which servers are the masters. */
static void add_start_without_master(const struct incident_scope *s,
				     const struct server_faults *faults, struct incident_facts *out)
{
	struct incident_fact fact = {
	    .kind = IF_SUSPECTED, .is_open = true, .time = TIME_OR_EARLIER};
	char length[UNITS_BYTES];

	if (faults->count == 0 || !faults->items[0].precedes_start)
		return;
	fact.from_ms = faults->items[0].from_ms;
	for (size_t i = 0; i < s->d->group_count; i++)
		keep_earliest(&fact.to_ms, s->d->groups[i]->loss.first_ms);
	if (fact.to_ms - fact.from_ms > LOSS_FIRST_REPLIES_MS)
		incident_fact_add(out, fact, "no master answered redoubt for %s",
				  units_duration(fact.to_ms - fact.from_ms, length));
}

/* A second master can still have clients. The pause of a group's own master is an outage already. */
static void add_backup_pause(const struct node *n, const struct outages *seen,
			     struct incident_facts *out)
{
	struct incident_fact fact = {
	    .kind = IF_SUSPECTED, .from_ms = n->copy.pause_from_ms, .to_ms = n->copy.pause_to_ms};
	char addr[ENDPOINT_TEXT_BYTES], length[UNITS_BYTES];

	if (fact.from_ms != 0 && fact.to_ms - fact.from_ms >= POLL_MS &&
	    !has_outage(seen, n->group_id, fact.to_ms))
		incident_fact_add(out, fact,
				  "any clients of %s could not write for %s: paused for its backup",
				  endpoint_format(&n->addr, addr),
				  units_duration(fact.to_ms - fact.from_ms, length));
}

/* A closed connection is seen after the last reply, which dates the outage. Its cause cannot be later. */
static int64_t fault_start_ms(const struct server_fault *f, const struct incident_facts *all)
{
	for (size_t i = 0; f->is_master && i < all->count; i++) {
		int64_t before_ms = f->from_ms - all->items[i].from_ms;

		if (all->items[i].kind <= IF_UNREACHABLE && before_ms >= 0 &&
		    before_ms <= LAST_REPLY_MS)
			return all->items[i].from_ms;
	}
	return f->from_ms;
}

void incident_facts_add_outages(const struct incident_scope *s, const struct server_faults *faults,
				struct incident_facts *out)
{
	char text[SENTENCE_BYTES];
	struct outages seen;

	outages_by_cause(s->m, s->d, s->since_ms, s->now_ms, &seen);
	add_outages(s, faults, &seen, out);
	for (size_t i = 0; i < faults->count; i++) {
		const struct server_fault *f = &faults->items[i];
		struct incident_fact fact = {.kind = f->is_master ? IF_MASTER_FAULT : IF_FAULT,
					     .node_id = f->node_id,
					     .from_ms = fault_start_ms(f, out),
					     .is_lost_server = true,
					     .has_survived = f->outcome == OUTCOME_SURVIVED};

		if (f->began_in_gap)
			fact.time = TIME_OR_LATER;
		else if (f->precedes_start || contact_gap_start(s->d, f->from_ms - POLL_MS) != 0)
			fact.time = TIME_OR_EARLIER;
		keep_earliest(&fact.from_ms, prior_failure_ms(s, f));
		server_fault_describe(s->m, f, text);
		incident_fact_add(out, fact, "%s", text);
		add_possible_outage(s, f, &seen, out);
	}
	add_start_without_master(s, faults, out);
	FOR_EACH_NODE(n, s->m, s->d->id)
		add_backup_pause(n, &seen, out);
	outages_free(&seen);
}
