/* Turns failover records, outages and events into the facts of incidents. */
#include "features/reports/incidents.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/events/event_format.h"
#include "analysis/health/availability.h"
#include "analysis/health/down_since.h"
#include "analysis/health/health.h"
#include "analysis/health/outages.h"
#include "analysis/reach/access.h"
#include "analysis/reach/cause_text.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/loss_record.h"
#include "analysis/status_line/headline.h"
#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/contact.h"
#include "model/lost_writes/lost_writes.h"
#include "model/presence.h"
#include "model/replication/full_resync.h"

/* --- outages and lost servers ----------------------------------------------------------------- */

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

/* Adds the observed outages, also possible ones, and the lost servers. */
static void add_observed_outages(const struct incident_scope *s, const struct server_faults *faults,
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

/* --- failovers -------------------------------------------------------------------------------- */

#define REVISION_MS   5000  /* a cause that is replaced so soon was only a first guess */
#define OVERLAP_MS    1000  /* a cause that outlasts the next one by more was not replaced */
#define STALL_SEEN_MS 1000  /* from the end of a stall to its event */
#define RELINK_MS     30000 /* from the end of a fault until its replicas are linked again */
#define ELECTION_MS   3000  /* from +odown to the start of an automatic failover */
#define SAME_LOSS_MS  10000 /* between two events about one loss */

static struct incident_fact as(struct incident_fact fact, enum fact_kind kind)
{
	fact.kind = kind;
	return fact;
}

static const char *name_of(const struct incident_scope *s, const char *addr)
{
	if (!s->logs || !addr[0])
		return addr;
	return logged_short_name(s->logs->strings, s->logs->directory, s->logs->directory_len,
				 addr);
}

/* True if a replica became a master without replacing its own. */
static bool was_only_detached(const struct incident_scope *s, const struct failover_record *f)
{
	if (f->kind == KIND_CLUSTER || (s->logs && f->step_ms[STEP_TRY] != 0))
		return false;
	return f->cause == CAUSE_MANUAL ||
	       (s->logs && f->cause == CAUSE_UNKNOWN && f->step_ms[STEP_SWITCHED] == 0);
}

/* Under Sentinels, the record of a manual promotion begins only when they learn of it. */
static int64_t promotion_ms(const struct model *m, const struct failover_record *f)
{
	const struct event_log *log = model_events(m);
	int64_t at_ms = failover_replaced_ms(f);

	for (size_t i = event_log_count(log); i-- > 0;) {
		const struct event *e = event_log_at(log, i);

		if (e->kind == EVENT_OWN_ROLE_CHANGED && e->node_id == f->new_master_id &&
		    e->mono_ms <= at_ms && at_ms - e->mono_ms < INCIDENT_GAP_MS)
			return e->what == WHAT_PROMOTION ? e->mono_ms : at_ms;
	}
	return at_ms;
}

/* During an outage, SENTINEL FAILOVER looks like a further automatic attempt, even in its votes. */
static bool is_automatic(const struct failover_record *f)
{
	int64_t start_ms =
	    f->step_ms[STEP_TRY] != 0 ? f->step_ms[STEP_TRY] : failover_replaced_ms(f);

	return f->step_ms[STEP_ODOWN] != 0 && start_ms - f->step_ms[STEP_ODOWN] <= ELECTION_MS;
}

/* What the first replies after a fault show can have happened at any time during it. */
static bool has_just_returned(const struct model *m, const struct server_faults *faults,
			      uint32_t node_id, int64_t at_ms)
{
	return server_fault_between(faults, server_fault_id(m, node_id), at_ms - STALL_SEEN_MS,
				    at_ms);
}

static void add_promotion(const struct incident_scope *s, const struct server_faults *faults,
			  const struct failover_record *f, struct incident_fact fact,
			  struct incident_facts *out)
{
	const struct logged_failover *lines = logged_failover_of(s->logs, f);
	bool by_sentinels =
	    f->kind == KIND_SENTINEL &&
	    (f->leader[0] || (f->step_ms[STEP_SWITCHED] != 0 && f->cause == CAUSE_CRASH));
	char how[SENTENCE_BYTES] = "";

	if (lines && lines->was_master) {
		incident_fact_add(out, as(fact, IF_PROMOTION),
				  "Sentinel switched to %s, which was already logged as master",
				  name_of(s, f->new_master));
		return;
	}
	/* Somebody may have demoted the master, but the Sentinels replaced it unasked. */
	bool follows_demotion = f->cause == CAUSE_MANUAL && f->old_was_replica && is_automatic(f);

	if (f->cause >= CAUSE_MANUAL && !follows_demotion)
		text_format(how, sizeof(how), " on request%s%s", f->operator_name[0] ? " of " : "",
			    f->operator_name);
	else if (by_sentinels)
		text_format(how, sizeof(how), "%s",
			    is_automatic(f) ? " by the Sentinels"
					    : " through Sentinel (automatically or on request)");
	if (f->old_master[0] && !by_sentinels && was_only_detached(s, f))
		text_append(how, sizeof(how), ", and left its master %s",
			    name_of(s, f->old_master));
	else if (f->old_master[0] && (f->cause != CAUSE_CRASH || f->kind == KIND_CLUSTER))
		text_append(how, sizeof(how), " to replace %s", name_of(s, f->old_master));
	/* A server that was down or cut off learns of the promotion late. */
	bool is_late = f->origin == FAILOVER_LOGGED && fact.from_ms == f->step_ms[STEP_SWITCHED] &&
		       f->leader_id == 0 && (!lines || lines->is_known_by_switch);

	if (!s->logs)
		fact.from_ms = promotion_ms(s->m, f);
	if (is_late || f->origin == FAILOVER_INFERRED_BEFORE ||
	    has_just_returned(s->m, faults, f->new_master_id, fact.from_ms))
		text_append(how, sizeof(how), ", by this time");
	else if (f->origin == FAILOVER_INFERRED_AFTER)
		text_append(how, sizeof(how), ", at this time or later");
	incident_fact_add(out, as(fact, IF_PROMOTION), "%s was promoted%s",
			  name_of(s, f->new_master), how);
}

/* Without the replication stream, only the old master's counters measure its last writes. */
static bool add_stray_writes(const struct incident_scope *s, const struct failover_record *f,
			     struct incident_fact fact, struct incident_facts *out)
{
	bool is_discarded = failover_discarded(s->m, f);
	char amount[SENTENCE_BYTES];

	if (is_discarded ? f->stray_changes <= 0 : f->discarded_ms != 0)
		return false;
	if (f->stray_changes > 0)
		text_format(amount, sizeof(amount),
			    "at least %lld write%s (counted as key changes)",
			    (long long)f->stray_changes, f->stray_changes == 1 ? "" : "s");
	else
		failover_discarded_words(f, amount);
	fact.is_inexact = true;
	incident_fact_add(out, as(fact, is_discarded ? IF_LOSS : IF_MAYBE_LOSS),
			  "%s accepted %s after it was replaced, which %s", f->old_master, amount,
			  is_discarded ? "its resync discarded" : "the new master lacks");
	return true;
}

/* The polls cannot show the writes that followed the last one, but they limit them. */
static void add_loss_limit(const struct incident_scope *s, const struct failover_record *f,
			   struct incident_fact fact, struct incident_facts *out)
{
	char text[CLOCK_ISO_BYTES + UNITS_BYTES];

	if (f->old_closed && f->old_died && !f->old_wrote)
		incident_fact_add(
		    out, fact,
		    "no loss seen in the failover to %s, which can have lost only the last %s of "
		    "writes to %s",
		    f->new_master,
		    units_duration(
			max_i64(f->step_ms[STEP_LOST] - f->replicated_ms, INCIDENT_SHORTEST_MS),
			text),
		    f->old_master);
	else
		incident_fact_add(
		    out, fact,
		    "not known for the failover to %s, which can have lost the writes that %s "
		    "accepted after %s",
		    f->new_master, f->old_master,
		    clock_format_hms(model_wall_ms(s->m, f->replicated_ms), text));
}

/* Lost writes that redoubt has captured or announced have events of their own. */
static void add_observed_loss(const struct incident_scope *s, const struct failover_record *f,
			      struct incident_fact fact, struct incident_facts *out)
{
	int64_t bytes = lost_writes_bytes_gone(s->m, f);
	const struct kept_writes *kept = lost_writes_of_failover(s->m, f);
	const char *old = f->old_master[0] ? f->old_master : "the old master";
	char size[UNITS_BYTES];

	if (!kept && f->old_wrote && add_stray_writes(s, f, fact, out))
		return;
	if ((kept && kept->facts.state != LOST_WRITES_NONE) || failover_discarded(s->m, f) ||
	    f->verdict == VERDICT_LOST)
		return;
	fact.extent = bytes;
	if (f->verdict == VERDICT_NO_LOSS ||
	    (f->verdict == VERDICT_UNJUDGED && bytes == 0 && failover_lost_bytes(f) == 0))
		incident_fact_add(out, as(fact, IF_KEPT), "the failover lost no write to %s", old);
	else if (f->replicated_ms != 0 && f->stray_bytes <= 0)
		add_loss_limit(s, f, as(fact, IF_NOT_KNOWN), out);
	else if (bytes > 0 || f->stray_bytes > 0)
		incident_fact_add(
		    out, as(fact, IF_MAYBE_LOSS),
		    "not known whether the last writes to %s (%s %s) reached the new master", old,
		    bytes > 0 ? "up to" : "at least",
		    units_bytes(bytes > 0 ? bytes : f->stray_bytes, size));
	else
		incident_fact_add(out, as(fact, IF_NOT_KNOWN),
				  "not known whether the last writes to %s reached the new master",
				  old);
}

static bool is_in_outage(const struct incident_facts *all, int64_t at_ms)
{
	for (size_t i = 0; i < all->count; i++) {
		const struct incident_fact *f = &all->items[i];

		if (f->kind <= IF_REFUSED && f->from_ms < at_ms &&
		    f->to_ms + STALL_SEEN_MS >= at_ms)
			return true;
	}
	return false;
}

/* True if +writes-refused gives that reason for the group's master at about that time. */
static bool was_refusing(const struct model *m, uint32_t group_id, enum denial why, int64_t at_ms)
{
	const struct event_log *log = model_events(m);
	bool refuses = false;

	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);

		if (e->mono_ms > at_ms + REVISION_MS)
			break;
		if (e->group_id != group_id)
			continue;
		if (e->kind == EVENT_WRITES_REFUSED && e->n[REFUSED_WHY] == why)
			refuses = true;
		else if (e->kind == EVENT_WRITES_REFUSED_OVER && e->mono_ms + REVISION_MS < at_ms)
			refuses = false;
	}
	return refuses;
}

/* Adds what the failover knows about its old master, unless that server's own fault says it. */
static void add_old_fate(const struct incident_scope *s, const struct server_faults *faults,
			 const struct failover_record *f, struct incident_facts *out)
{
	struct incident_fact fact = {
	    .kind = IF_MASTER_FAULT, .node_id = f->old_master_id, .from_ms = failover_begin_ms(f)};
	const struct node *old = model_node(s->m, f->old_master_id);
	enum old_fate fate = failover_old_fate(f);
	bool is_plain = fate <= FATE_HUNG || fate == FATE_UNREACHABLE;
	char busy[SENTENCE_BYTES];
	const struct server_fault *fault = server_fault_between(
	    faults, server_fault_id(s->m, f->old_master_id), fact.from_ms, failover_replaced_ms(f));

	if (fault && (fault->stall || (is_plain && !f->busy_with[0])))
		return;
	if (fate == FATE_REPLICA && was_refusing(s->m, f->group_id, DENIED_REPLICA, fact.from_ms))
		return;
	if (fate == FATE_REFUSED && was_refusing(s->m, f->group_id, DENIED_DISK, fact.from_ms))
		return;
	if (failover_busy_text(f, busy, sizeof(busy)))
		incident_fact_add(out, fact, "%s: %s", f->old_master, busy);
	else if (f->cause == CAUSE_CRASH)
		incident_fact_add(out, fact, "%s: %s", f->old_master, old_fate_text(fate));
	else if (f->origin == FAILOVER_OBSERVED && f->old_offset == FACT_UNKNOWN && old &&
		 !node_is_hidden(old))
		incident_fact_add(out, fact, "%s: the old master had not answered redoubt",
				  f->old_master);
}

static void add_observed_failover(const struct incident_scope *s, const struct failover_record *f,
				  struct incident_fact fact, struct incident_facts *out)
{
	int64_t ms = failover_unwritable_ms(f);
	bool is_explained =
	    is_in_outage(out, fact.from_ms) || contact_gap_start(s->d, fact.from_ms) != 0;

	add_observed_loss(s, f, fact, out);
	incident_fact_add(out, as(fact, IF_MASTER), "%s is master", f->new_master)->node_id = 0;
	if (ms == FACT_UNKNOWN && !is_explained && failover_old_answered(f) && f->old_heard)
		incident_fact_add(out, as(fact, IF_PAUSE),
				  "not known for the failover: %s answered throughout, but writes "
				  "may have waited",
				  f->old_master);
	else if (ms == FACT_UNKNOWN && !is_explained)
		incident_fact_add(
		    out, as(fact, IF_PAUSE), "not known for the failover to %s%s", f->new_master,
		    fact.from_ms < s->d->complete_ms ? ", which preceded redoubt's start" : "");
	else if (ms > 0 && f->waited_ms != FACT_UNKNOWN)
		incident_fact_add(out, as(fact, IF_PAUSE), "writes waited %lld ms", (long long)ms);
	else if (ms > 0 && failover_unwritable_is_limit(f))
		incident_fact_add(out, as(fact, IF_PAUSE), "no master for at most %lld ms",
				  (long long)ms);
}

static const char *last_step(const struct logged_failover *lines)
{
	const char *place = lines->steps[STEP_ROLE_MASTER];

	for (int s = STEP_COUNT; !place[0] && s-- > 0;)
		place = lines->steps[s];
	return place;
}

/* A cluster's record opens when a master fails, and can miss the promotion that replaces it. */
static void add_unreplaced(const struct incident_scope *s, const struct failover_record *f,
			   struct incident_fact fact, struct incident_facts *out)
{
	fact.is_inexact = true;
	if (!model_group(s->m, f->group_id))
		incident_fact_add(out, as(fact, IF_MAYBE_LOSS),
				  "all keys of %s can be missing: its shard was removed",
				  f->old_master);
}

static void add_failover(const struct incident_scope *s, const struct server_faults *faults,
			 const struct failover_record *f, struct incident_facts *out)
{
	const struct logged_failover *lines = logged_failover_of(s->logs, f);
	int64_t replaced_ms = failover_replaced_ms(f);
	int64_t both_ms = replaced_ms != 0 ? failover_two_masters_ms(f, s->now_ms) : 0;
	char length[UNITS_BYTES];
	struct incident_fact fact = {.kind = IF_ATTEMPT,
				     .node_id = f->new_master_id,
				     .from_ms = replaced_ms != 0 ? replaced_ms : failover_end_ms(f),
				     .evidence = lines ? last_step(lines) : NULL};

	/* A cluster's record opens on suspicion, before any election. */
	if (!lines && f->kind == KIND_CLUSTER && f->abort_cause == ABORT_CAME_BACK)
		return;
	if (replaced_ms != 0)
		add_promotion(s, faults, f, fact, out);
	else if (!lines && f->kind == KIND_CLUSTER && f->abort_cause == ABORT_NO_PROMOTION)
		add_unreplaced(s, f, fact, out);
	else if (f->step_ms[STEP_ABORTED] != 0 && !failover_end_is_unknown(f))
		incident_fact_add(out, fact, "a failover was aborted: %s",
				  abort_cause_text(f->abort_cause));
	else if (lines && f->new_master[0])
		incident_fact_add(out, fact, "a failover to %s started; its outcome is not known",
				  name_of(s, f->new_master));
	else if (f->cause != CAUSE_REDOUBT) /* the action's event has its outcome */
		incident_fact_add(out, fact, "a failover started; %s",
				  f->over ? "its outcome is not known" : "it is still running");
	if (both_ms > 0)
		incident_fact_add(out, as(fact, IF_TWO_MASTERS), "two masters for %s",
				  units_duration(both_ms, length));
	if (!lines && replaced_ms != 0) {
		add_observed_failover(s, f, fact, out);
		add_old_fate(s, faults, f, out);
	}
	fact.from_ms =
	    !lines && f->step_ms[STEP_TRY] != 0 ? f->step_ms[STEP_TRY] : failover_begin_ms(f);
	if (lines && lines->cause[0]) {
		fact.evidence = lines->cause;
		fact.from_ms = lines->cause_ms;
	}
	/* A failed action of redoubt's has its own event. */
	if (f->cause >= CAUSE_MANUAL && (lines || replaced_ms != 0 || f->cause == CAUSE_MANUAL) &&
	    (f->step_ms[STEP_SDOWN] | f->step_ms[STEP_ODOWN]) == 0 && f->logged_fate == FATE_NONE)
		incident_fact_add(out, as(fact, IF_REQUEST), "%s requested a %s",
				  f->operator_name[0] ? f->operator_name : "an operator or a tool",
				  lines && was_only_detached(s, f) ? "promotion" : "failover");
}

/* --- events ----------------------------------------------------------------------------------- */

static bool is_about_kept_writes(const struct event *e)
{
	return e->kind >= EVENT_WRITES_KEPT && e->kind <= EVENT_WRITES_KEPT_OVER;
}

static bool is_check(const struct event *e)
{
	return e->kind == EVENT_ACTION && e->n[CHECK_RESULT_AT] > 0;
}

/* One action runs on a subject at a time, and only its start is a warning. */
static bool is_action_on(const char *subject, const struct event *e)
{
	return e->kind == EVENT_ACTION && !is_check(e) && strcmp(subject, e->subject) == 0;
}

static bool revises(const struct model *m, const struct event *e, const struct event *later)
{
	int64_t after_ms = later->mono_ms - e->mono_ms;

	if (e->kind == EVENT_CAUSE)
		return later->kind == EVENT_CAUSE && after_ms < REVISION_MS &&
		       cause_last_seen_ms(m, e) <= later->mono_ms + OVERLAP_MS;
	if (e->kind == EVENT_PROBLEM)
		return later->kind == EVENT_PROBLEM_OVER && after_ms < REVISION_MS &&
		       later->node_id == e->node_id && e->severity == SEVERITY_WARNING;
	if (e->kind == EVENT_ACTION)
		return is_action_on(e->subject, later) && later->severity != SEVERITY_WARNING;
	if (!is_about_kept_writes(later) || strcmp(e->addr, later->addr) != 0)
		return false;
	return e->kind == EVENT_WRITES_KEPT ||
	       (later->kind != EVENT_WRITES_GIVEN_BACK && later->kind != EVENT_WRITES_SAVED);
}

/* True for the events that log what redoubt has concluded, or a stage of an action. */
static bool is_inexact(const struct event *e)
{
	return e->kind == EVENT_CAUSE || e->kind == EVENT_PROBLEM || e->kind == EVENT_ACTION ||
	       e->kind == EVENT_REPLICA_STUCK || e->kind == EVENT_DATA_LOST ||
	       is_about_kept_writes(e);
}

/* True if a later event has the final figure or outcome. A new promotion starts a new count. */
static bool is_interim(const struct incident_scope *s, const struct event *e)
{
	const struct event *later = e;

	if (e->kind != EVENT_CAUSE && e->kind != EVENT_PROBLEM && e->kind != EVENT_ACTION &&
	    e->kind != EVENT_WRITES_KEPT && e->kind != EVENT_WRITES_LOST)
		return false;
	while ((later = event_log_from(model_events(s->m), later->seq + 1)) &&
	       later->mono_ms <= s->now_ms) {
		if (later->deployment_id != e->deployment_id)
			continue;
		if (revises(s->m, e, later))
			return true;
		if (e->kind == EVENT_ACTION && is_action_on(e->subject, later))
			break;
		if (is_about_kept_writes(e) && later->what == WHAT_PROMOTION &&
		    strcmp(later->addr, e->addr) == 0)
			break;
	}
	return false;
}

/* True if +data-lost has just reported the same loss, or add_stray_writes has counted it. */
static bool repeats_loss(const struct incident_scope *s, const struct event *e)
{
	const struct event *earlier = e;

	for (size_t i = 0; e->kind == EVENT_WRITES_LOST && i < model_failover_count(s->m); i++) {
		const struct failover_record *f = model_failover_at(s->m, i);

		if (failover_discarded(s->m, f) && f->stray_changes > 0 &&
		    strcmp(f->old_master, e->addr) == 0 &&
		    llabs(e->mono_ms - f->discarded_ms) < SAME_LOSS_MS)
			return true;
	}
	while (e->kind == EVENT_WRITES_LOST && earlier->seq > 1 &&
	       e->mono_ms - earlier->mono_ms < SAME_LOSS_MS) {
		const struct event *before = event_log_from(model_events(s->m), earlier->seq - 1);

		if (before == earlier)
			break;
		earlier = before;
		if (earlier->kind == EVENT_DATA_LOST && earlier->group_id == e->group_id &&
		    earlier->what != WHAT_SAME_LOSS)
			return true;
	}
	return false;
}

/* Kept writes are logged only when their number has doubled. */
static bool describe_kept(const struct model *m, const struct event *e, char *text)
{
	const struct group *g = model_group(m, e->group_id);

	for (size_t i = 0; g && i < g->kept_count; i++) {
		const struct kept_writes *k = &g->kept[i];

		if (k->logged_ms == e->mono_ms && strcmp(k->old_master, e->addr) == 0 &&
		    lost_writes_entry_is_open(k)) {
			lost_writes_text(&k->facts, k->old_master, text);
			return true;
		}
	}
	return false;
}

/* Keeps the action's name, stage and operator; its commands and outcome are in the appendix. */
static void describe_action(const struct event *e, char text[static EVENT_DESCRIPTION_BYTES])
{
	const char *name = e->detail + strcspn(e->detail, ","), *by = strrchr(e->detail, ',');

	name += strspn(name, ", ");
	text_format(text, EVENT_DESCRIPTION_BYTES, "%s: %.*s%s", e->subject,
		    (int)strcspn(name, ":"), name, by && by > name ? by : "");
}

/* Returns the event that ends the alert about e's loss, or NULL if another loss comes first. */
static const struct event *end_of_loss(const struct incident_scope *s, const struct event *e)
{
	const struct event *later = e;

	while ((later = event_log_from(model_events(s->m), later->seq + 1)) &&
	       later->mono_ms <= s->now_ms)
		if (later->group_id == e->group_id &&
		    (later->kind == EVENT_DATA_LOST || later->kind == EVENT_DATA_BACK))
			return later->kind == EVENT_DATA_BACK ? later : NULL;
	return NULL;
}

static void describe_loss(const struct model *m, const struct event *e,
			  char text[static EVENT_DESCRIPTION_BYTES])
{
	char loss[SENTENCE_BYTES];

	data_loss_describe_event(m, e, loss, sizeof(loss));
	text_format(text, EVENT_DESCRIPTION_BYTES, "%s: %s", e->addr, loss);
}

/* Soon after the fault of a server, the diagnosis of a replica's link is only a guess. */
static void describe_broken_link(const struct event *e, enum fact_kind kind,
				 char text[static EVENT_DESCRIPTION_BYTES])
{
	int bytes = kind == IF_FAULT ? (int)e->n[STUCK_DIAGNOSIS_BYTES] : 0;

	text_format(text, EVENT_DESCRIPTION_BYTES, "%s: no data from its master", e->addr);
	if (bytes > 0)
		text_append(text, EVENT_DESCRIPTION_BYTES, " (%.*s)", bytes, e->detail);
}

/* True for a problem of one of several groups that does not name its server. */
static bool lacks_its_subject(const struct model *m, const struct event *e)
{
	return e->kind == EVENT_PROBLEM && e->group_id != 0 && e->servers <= 1 &&
	       model_deployment(m, e->deployment_id)->group_count > 1 && !e->n[DETAIL_HAS_SUBJECT];
}

/* The advice in an event is out of date by the time of a report. */
static void describe_event(const struct model *m, const struct event *e,
			   char text[static EVENT_DESCRIPTION_BYTES])
{
	if (e->kind == EVENT_ACTION)
		describe_action(e, text);
	else if (e->kind == EVENT_ANSWER)
		text_format(text, EVENT_DESCRIPTION_BYTES, "%s: marked as %s", e->addr, e->detail);
	else if (e->kind == EVENT_CAUSE && e->n[CAUSE_BRIEF_BYTES] > 0)
		text_format(text, EVENT_DESCRIPTION_BYTES, "%.*s", (int)e->n[CAUSE_BRIEF_BYTES],
			    e->detail);
	else if (lacks_its_subject(m, e))
		text_format(text, EVENT_DESCRIPTION_BYTES, "%s: %s", e->subject, e->detail);
	else if (e->kind == EVENT_DATA_LOST && e->n[LOSS_SUMMARY_BYTES] > 0)
		describe_loss(m, e, text);
	else if (e->kind == EVENT_DATA_LOST && e->n[KEYS_BEFORE] > 0 && e->n[KEYS_AFTER] >= 0)
		text_format(text, EVENT_DESCRIPTION_BYTES, "master %s had only %lld of %lld keys",
			    e->addr, (long long)e->n[KEYS_AFTER], (long long)e->n[KEYS_BEFORE]);
	else if (!(is_about_kept_writes(e) && describe_kept(m, e, text)) &&
		 !(e->kind == EVENT_RESYNC && event_describe_past(m, e, text)))
		event_describe(m, e, text);
	/* The rate of refusals is that of the first moment. */
	if (e->kind == EVENT_WRITES_REFUSED)
		text[strcspn(text, ";")] = '\0';
}

/* If redoubt never saw the old master, a promotion can lack a failover record. */
static bool is_unrecorded_promotion(const struct model *m, const struct event *e)
{
	if (e->kind != EVENT_OWN_ROLE_CHANGED || e->what != WHAT_PROMOTION)
		return false;
	for (size_t i = 0; i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->new_master_id == e->node_id && failover_replaced_ms(f) != 0 &&
		    llabs(failover_replaced_ms(f) - e->mono_ms) < INCIDENT_GAP_MS)
			return false;
	}
	return true;
}

/* A decision on kept writes belongs to their failover, however late it comes. Returns 0 otherwise. */
static int64_t decided_failover_ms(const struct model *m, const struct event *e)
{
	bool is_decision = e->kind >= EVENT_WRITES_GIVEN_BACK && e->kind <= EVENT_WRITES_DISMISSED;

	for (size_t i = model_failover_count(m); is_decision && i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		int64_t at_ms = failover_replaced_ms(f);

		if (at_ms != 0 && at_ms <= e->mono_ms && strcmp(f->old_master, e->addr) == 0)
			return at_ms;
	}
	return 0;
}

static bool ends_fault(const struct model *m, const struct server_faults *faults,
		       const struct event *restart)
{
	const struct server_fault *f =
	    server_fault_between(faults, server_fault_id(m, restart->node_id),
				 restart->mono_ms - STALL_SEEN_MS, restart->mono_ms);

	return f && f->outcome == OUTCOME_RESTARTED;
}

/* True if a replica's link fails by itself, and not because a server of its group is lost. */
static bool is_link_fault(const struct model *m, const struct server_faults *faults,
			  const struct event *e)
{
	for (size_t i = 0; e->kind == EVENT_REPLICA_STUCK && i < faults->count; i++) {
		const struct server_fault *f = &faults->items[i];

		if ((f->is_master || f->node_id == server_fault_id(m, e->node_id)) &&
		    f->from_ms <= e->mono_ms && f->to_ms + RELINK_MS >= e->mono_ms)
			return false;
	}
	return e->kind == EVENT_REPLICA_STUCK &&
	       !was_refusing(m, e->group_id, DENIED_REPLICA, e->mono_ms);
}

/* Servers reconnect one by one to a server that has returned, which looks like a blocked link. */
static bool is_reconnection(const struct model *m, const struct server_faults *faults,
			    const struct event *e)
{
	if (e->kind != EVENT_CAUSE || !root_kind_is_network((enum root_kind)e->n[CAUSE_KIND]))
		return false;
	for (size_t i = 0; i < faults->count; i++)
		if (faults->items[i].is_over &&
		    llabs(faults->items[i].to_ms - e->mono_ms) < REVISION_MS)
			return cause_last_seen_ms(m, e) < e->mono_ms + REVISION_MS;
	return false;
}

/* True if a replica was promoted while its master served, and did not replace it. */
static bool made_second_master(const struct model *m, const struct server_faults *faults,
			       const struct event *e)
{
	for (size_t i = 0; i < faults->count; i++) {
		const struct server_fault *f = &faults->items[i];

		if ((f->is_master || f->precedes_start) && f->from_ms <= e->mono_ms &&
		    f->to_ms >= e->mono_ms)
			return false;
	}
	return !outage_event_is_of_master(m, e);
}

static enum fact_kind kind_of(const struct model *m, const struct server_faults *faults,
			      const struct event *e)
{
	static const enum fact_kind kinds[EVENT_KIND_COUNT] = {
	    [EVENT_NO_CONTACT] = IF_SUSPECTED,
	    [EVENT_UNWATCHED] = IF_PAUSE,
	    [EVENT_CAUSE] = IF_FAULT,
	    [EVENT_STOPPED] = IF_FAULT,
	    [EVENT_WRITES_REFUSED] = IF_FAULT,
	    [EVENT_SAVE_FAILED] = IF_FAULT,
	    [EVENT_SLOW] = IF_FAULT,
	    [EVENT_STOOD_STILL] = IF_FAULT,
	    [EVENT_CAPTURED] = IF_FAULT,
	    [EVENT_CLIENTS_REFUSED] = IF_FAULT,
	    [EVENT_ENDPOINT_WRONG] = IF_FAULT,
	    [EVENT_STARTED_BY] = IF_OPERATOR,
	    [EVENT_REPLICA_STUCK] = IF_SYMPTOM,
	    [EVENT_TILT] = IF_SYMPTOM,
	    [EVENT_PROBLEM] = IF_SYMPTOM,
	    [EVENT_LINK_LOST] = IF_LINK,
	    [EVENT_LINK_FLAPS] = IF_SYMPTOM,
	    [EVENT_DISAGREEMENT] = IF_SYMPTOM,
	    [EVENT_CLIENT_ERRORS] = IF_SYMPTOM,
	    [EVENT_ACTION] = IF_OPERATOR,
	    [EVENT_ANSWER] = IF_OPERATOR,
	    [EVENT_CLI] = IF_OPERATOR,
	    [EVENT_NOTE] = IF_NOTE,
	    [EVENT_RESTARTED] = IF_RESTART,
	    [EVENT_CONVERT_TO_SLAVE] = IF_REPOINT,
	    [EVENT_RESYNC] = IF_RESYNC,
	    [EVENT_DATA_LOST] = IF_LOSS,
	    [EVENT_FLUSHED] = IF_LOSS,
	    [EVENT_WRITES_LOST] = IF_LOSS,
	    [EVENT_WRITES_DISMISSED] = IF_LOSS,
	    [EVENT_EVICTIONS] = IF_MAYBE_LOSS,
	    [EVENT_WRITES_KEPT] = IF_MAYBE_LOSS,
	    [EVENT_WRITES_GIVEN_BACK] = IF_MAYBE_LOSS,
	    [EVENT_WRITES_SAVED] = IF_MAYBE_LOSS,
	};

	if (server_faults_cover(m, faults, e) || is_reconnection(m, faults, e) ||
	    (e->kind == EVENT_LINK_LOST && access_explains(m, e)))
		return 0;
	/* Its late answers are those of a silence that the report has already. */
	if (e->kind == EVENT_SLOW && has_just_returned(m, faults, e->node_id, e->mono_ms))
		return 0;
	if (e->kind == EVENT_RESTARTED && outage_event_is_of_master(m, e) &&
	    !ends_fault(m, faults, e))
		return IF_MASTER_FAULT;
	if (is_link_fault(m, faults, e))
		return IF_FAULT;
	if (is_unrecorded_promotion(m, e))
		return made_second_master(m, faults, e) ? IF_FAULT : IF_PROMOTION;
	return kinds[e->kind];
}

static bool is_worth_stating(const struct incident_scope *s, const struct event *e,
			     enum fact_kind kind)
{
	if (kind == 0 || e->brief || is_check(e) || e->what == WHAT_SAME_LOSS ||
	    e->what == WHAT_CHANGE || e->severity == SEVERITY_INFO)
		return false;
	if (fact_kind_info(kind)->aspect == ASPECT_CAUSE && e->severity < SEVERITY_WARNING)
		return false;
	return (kind != IF_NOTE || e->mono_ms >= s->since_ms) && !is_interim(s, e) &&
	       !repeats_loss(s, e);
}

/* A master can keep its clients waiting for less time than a poll or its peers need to notice. */
static void add_short_outage(const struct incident_scope *s, const struct event *e,
			     struct incident_fact fact, struct incident_facts *out)
{
	if (!outage_event_is_of_master(s->m, e) || is_in_outage(out, e->mono_ms - STALL_SEEN_MS))
		return;
	if (e->kind == EVENT_STOOD_STILL)
		incident_fact_add(out, as(fact, IF_PAUSE), "clients of %s waited while it stalled",
				  e->addr);
	else if (fact.kind == IF_MASTER_FAULT && s->d->kind != KIND_CLUSTER &&
		 contact_gap_start(s->d, e->mono_ms) == 0)
		incident_fact_add(out, as(fact, IF_PAUSE),
				  "too short to measure, while %s restarted", e->addr);
}

/* Clients may have had an outage for as long as redoubt saw nothing. */
static void add_gap(const struct incident_scope *s, const struct event *e,
		    struct incident_fact fact, struct incident_facts *out)
{
	const struct event *end = e;
	char length[UNITS_BYTES];

	while (e->kind == EVENT_NO_CONTACT && end &&
	       (end->kind != EVENT_NO_CONTACT_OVER || end->deployment_id != e->deployment_id))
		end = event_log_from(model_events(s->m), end->seq + 1);
	fact.from_ms -= e->n[CONTACT_SILENT_MS];
	fact.is_open = !end || end->mono_ms > s->now_ms;
	fact.to_ms = fact.is_open ? s->now_ms : fact.from_ms + end->n[CONTACT_SILENT_MS];
	units_duration(fact.to_ms - fact.from_ms, length);
	if (e->kind == EVENT_UNWATCHED)
		incident_fact_add(out, fact, "not watched for %s", length);
	else
		incident_fact_add(out, fact, "no host answered redoubt for %s%s", length,
				  fact.is_open ? " (ongoing)" : "");
}

/* A restart from before the first poll has no event of its own. */
static void add_prior_restart(const struct incident_scope *s, const struct event *loss,
			      struct incident_facts *out)
{
	const struct group *g = model_group(s->m, loss->group_id);
	const struct node *n = model_node(s->m, loss->node_id);
	struct incident_fact fact = {.kind = IF_MASTER_FAULT,
				     .node_id = loss->node_id,
				     .from_ms = n ? node_started_ms(n) : 0};

	if (!g || llabs(loss->mono_ms - g->loss.first_ms) > LOSS_FIRST_REPLIES_MS)
		return;
	if (fact.from_ms == 0 || fact.from_ms > loss->mono_ms) {
		fact.from_ms = loss->mono_ms;
		fact.time = TIME_OR_EARLIER;
	} else if (fact.from_ms + STALL_SEEN_MS > g->loss.first_ms) {
		return;
	}
	incident_fact_add(out, fact, "%s restarted before redoubt watched", loss->addr);
}

static void add_event(const struct incident_scope *s, const struct server_faults *faults,
		      const struct event *e, struct incident_facts *out)
{
	int64_t failover_ms = decided_failover_ms(s->m, e);
	struct incident_fact fact = {.kind = kind_of(s->m, faults, e),
				     .node_id = e->node_id,
				     .is_inexact = is_inexact(e),
				     .from_ms = failover_ms != 0 ? failover_ms : e->mono_ms};
	const char *prefix = failover_ms != 0 ? "later, " : "";
	char text[EVENT_DESCRIPTION_BYTES];

	if (!is_worth_stating(s, e, fact.kind))
		return;
	if ((e->kind == EVENT_NO_CONTACT || e->kind == EVENT_UNWATCHED) &&
	    e->n[CONTACT_SILENT_MS] > 0) {
		add_gap(s, e, fact, out);
		return;
	}
	if (e->kind == EVENT_WRITES_REFUSED)
		fact.from_ms -= e->n[REFUSED_EARLIER_MS];
	if (e->what == WHAT_RESTART)
		add_prior_restart(s, e, out);
	if (e->kind == EVENT_DATA_LOST || e->kind == EVENT_FLUSHED)
		fact.extent = e->n[KEYS_BEFORE] - e->n[KEYS_AFTER];
	const struct event *end = e->kind == EVENT_DATA_LOST ? end_of_loss(s, e) : NULL;

	if (end && text_equal(end->detail, LOSS_END_WRITES_KEPT))
		return;
	if (fact.kind == IF_RESTART) {
		event_who(s->m, e, text, sizeof(text));
		fact.subject_bytes = strlen(text);
	}
	if (e->kind == EVENT_REPLICA_STUCK && e->what == WHAT_ELSE && e->servers <= 1)
		describe_broken_link(e, fact.kind, text);
	else
		describe_event(s->m, e, text);
	if (e->kind == EVENT_OWN_ROLE_CHANGED && fact.kind == IF_FAULT)
		text_format(text, sizeof(text), "%s was made a second master", e->addr);
	if (end)
		text_append(text, sizeof(text), " (later: %s)", end->detail);
	incident_fact_add(out, fact, "%s%s",
			  e->kind == EVENT_WRITES_KEPT ? "lost unless given back: " : prefix, text);
	add_short_outage(s, e, fact, out);
}

/* A loss has its event, and a failover its record. This adds the verdict on a restart. */
static void add_restart_verdict(const struct model *m, const struct group *g,
				struct incident_facts *out)
{
	const struct loss_record *r = &g->loss.record;
	struct incident_fact fact = {.node_id = g->master_id, .from_ms = r->at_ms};
	const struct node *master = model_node(m, g->master_id);
	char addr[ENDPOINT_TEXT_BYTES];
	const char *name = master ? endpoint_format(&master->addr, addr) : "the master";
	/* A replica's resync can also get such a record, if its master was never a replica. */
	bool has_restarted = r->is_restart && master && master->restarts.last_ms != 0;

	if (has_restarted && r->verdict == VERDICT_NO_LOSS)
		incident_fact_add(out, as(fact, IF_KEPT), "%s: the restart lost no write", name);
	else if (r->verdict == VERDICT_NOT_KNOWN && r->backup[0])
		incident_fact_add(
		    out, as(fact, IF_NOT_KNOWN),
		    "no loss seen, but not known whether the master has all that %s had",
		    r->backup);
	else if (r->verdict == VERDICT_NOT_KNOWN && r->is_restart)
		incident_fact_add(
		    out, as(fact, IF_NOT_KNOWN), "%s: %s", name,
		    has_restarted
			? "not known whether the restart lost writes"
			: "no loss seen, but not known whether it has all that its replicas had");
}

static bool is_down(const struct node *n)
{
	return node_is_unresponsive(n) && !node_is_hidden(n);
}

/* Names the servers that are down, in place of the parts of the headline that would count them. */
static void name_down_servers(const struct incident_scope *s, struct headline *h,
			      struct incident_facts *out)
{
	struct incident_fact fact = {.kind = IF_DOWN, .from_ms = s->now_ms};
	char addr[ENDPOINT_TEXT_BYTES];
	size_t count = 0;

	FOR_EACH_NODE(n, s->m, s->d->id)
		count += is_down(n);
	if (count < 2)
		return;
	if (h->cause != ROOT_NONE || h->warning_at != 0)
		h->text[h->cause != ROOT_NONE ? 0 : h->warning_at] = '\0';
	FOR_EACH_NODE(n, s->m, s->d->id) {
		fact.node_id = n->id;
		if (is_down(n))
			incident_fact_add(out, fact, "%s: no answer",
					  endpoint_format(&n->addr, addr));
	}
}

/* A problem that began before redoubt started has no event. */
static void add_present(const struct incident_scope *s, struct incident_facts *out)
{
	struct incident_fact fact = {.kind = IF_STATE, .from_ms = s->now_ms};
	bool has_outage = false;
	char text[2 * SENTENCE_BYTES];
	struct headline h;
	struct verdict v;

	health_deployment(s->m, s->d, s->now_ms, &v);
	headline_of(s->m, s->d, &v, s->now_ms, &h);
	name_down_servers(s, &h, out);
	headline_join(&h, false, text, sizeof(text));
	incident_fact_add(out, fact, "redoubt showed %s%s%s", h.state, text[0] ? ", " : "", text);
	for (size_t i = 0; i < out->count; i++)
		has_outage |= fact_kind_info(out->items[i].kind)->weight == WEIGHT_MAJOR &&
			      s->now_ms - out->items[i].to_ms < INCIDENT_GAP_MS;
	if (v.health == HEALTH_CRITICAL && !has_outage)
		incident_fact_add(out, as(fact, IF_SUSPECTED), "extent not known: %s", v.text);
}

void incident_facts_collect(const struct incident_scope *s, struct incident_facts *out)
{
	const struct event_log *log = model_events(s->m);
	struct server_faults faults = {0};

	for (size_t i = 0; s->logs && i < s->logs->facts->count; i++)
		if (s->logs->facts->items[i].deployment_id == s->d->id)
			incident_fact_add(out, s->logs->facts->items[i], "%s",
					  s->logs->facts->items[i].text);
	if (!s->logs) {
		server_faults_of(s->m, s->d, s->now_ms, &faults);
		add_observed_outages(s, &faults, out);
	}
	for (size_t i = 0; i < model_failover_count(s->m); i++) {
		const struct failover_record *f = model_failover_at(s->m, i);

		if (f->deployment_id == s->d->id && failover_begin_ms(f) <= s->now_ms &&
		    !failover_lost_race(s->m, f))
			add_failover(s, &faults, f, out);
	}
	if (s->logs)
		return;
	for (size_t i = 0; i < event_log_count(log); i++)
		if (event_log_at(log, i)->deployment_id == s->d->id &&
		    event_log_at(log, i)->mono_ms <= s->now_ms)
			add_event(s, &faults, event_log_at(log, i), out);
	for (size_t i = 0; i < s->d->group_count; i++)
		add_restart_verdict(s->m, s->d->groups[i], out);
	add_present(s, out);
	free(faults.items);
}
