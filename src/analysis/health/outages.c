#include "analysis/health/outages.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/health/availability.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers.h"
#include "model/probe/probe.h"
#include "model/cluster/cluster_state.h"
#include "model/contact.h"
#include "model/history/history_import.h"
#include "model/store.h"
#include "analysis/reach/access.h"

/* A shorter loss of the connection is not an outage: a role change also closes connections. */
#define OUTAGE_MIN_MS 1000
/* The first INFO after a reconnection reveals a restart within this time. */
#define RESTART_SEEN_MS 3000
/* The usual delay of that INFO. */
#define INFO_DELAY_MS 40
/* Polls find a cluster up again within this time of the promotion that restored it. */
#define CLUSTER_UP_SEEN_MS 1500
/* A cluster master refuses keys for this long after its start (cluster.c: CLUSTER_WRITABLE_DELAY). */
#define WRITABLE_DELAY_MS 2000

/* An outage whose end has not been read yet. */
struct open_outage {
	struct outage outage;
	enum event_kind opened_by;
	uint32_t node_id;
	int64_t lost_ms;   /* of its event */
	bool is_confirmed; /* false: only redoubt's own connection may have failed */
	bool has_timed_out;
};

struct outage_scan {
	const struct model *m;
	const struct deployment *d;
	struct outages *out;
	struct open_outage *open; /* owned */
	size_t count, cap;
	int64_t silent_ms;            /* the start of the last loss of contact */
	int64_t heard_ms, contact_ms; /* the first reply after it, and its -no-contact */
};

static void add(struct outages *list, const struct outage *o)
{
	if (o->to_ms > o->from_ms)
		*MEM_APPEND(list->items, list->count, list->cap) = *o;
}

/* --- failovers -------------------------------------------------------------------------------- */

static void read_failovers(const struct outage_scan *r)
{
	for (size_t i = 0; i < model_failover_count(r->m); i++) {
		const struct failover_record *f = model_failover_at(r->m, i);
		int64_t from_ms = failover_unwritable_from_ms(f), ms = failover_unwritable_ms(f);
		int64_t promoted_ms = f->step_ms[STEP_ROLE_MASTER], to_ms = from_ms + ms;
		struct outage o = {
		    .kind = OUTAGE_NO_MASTER, .from_ms = from_ms, .group_id = f->group_id};

		if (f->deployment_id != r->d->id || from_ms == 0 || ms <= 0 ||
		    failover_unwritable_is_limit(f))
			continue;
		/* The new master may refuse writes at first. */
		o.to_ms = f->served_ms != 0 && promoted_ms > from_ms && promoted_ms < to_ms
			      ? promoted_ms
			      : to_ms;
		add(r->out, &o);
		add(r->out, &(struct outage){.kind = OUTAGE_REFUSED,
					     .from_ms = o.to_ms,
					     .to_ms = to_ms,
					     .group_id = f->group_id});
	}
}

/* Returns the group's first failover that promoted a replica after at_ms, or NULL. */
static const struct failover_record *promotion_after(const struct model *m, uint32_t group_id,
						     int64_t at_ms)
{
	for (size_t i = 0; i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id == group_id && failover_replaced_ms(f) != 0 &&
		    failover_replaced_ms(f) >= at_ms)
			return f;
	}
	return NULL;
}

/* Dates the end of a cluster's outage as the status line does: by the promotion, if there was one. */
static int64_t cluster_up_ms(const struct outage_scan *r, int64_t seen_ms)
{
	for (size_t i = model_failover_count(r->m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(r->m, i);
		int64_t at_ms = f->step_ms[STEP_ROLE_MASTER];

		if (f->deployment_id == r->d->id && f->origin == FAILOVER_OBSERVED &&
		    at_ms <= seen_ms && seen_ms - at_ms <= CLUSTER_UP_SEEN_MS)
			return at_ms;
	}
	return seen_ms;
}

/* A server that is down when redoubt starts gets its group only after its first event. */
static uint32_t group_id_of(const struct model *m, const struct event *e)
{
	const struct node *n = model_node(m, e->node_id);

	return e->kind == EVENT_LINK_LOST && n && !model_group(m, e->group_id) ? n->group_id
									       : e->group_id;
}

bool outage_event_is_of_master(const struct model *m, const struct event *e)
{
	const struct group *g = model_group(m, group_id_of(m, e));
	const struct failover_record *next = g ? promotion_after(m, g->id, e->mono_ms) : NULL;
	uint32_t id = model_node_resolve(m, e->node_id);
	const struct node *n = model_node(m, id);

	if (!n) /* it has left since */
		return next && e->node_id != 0 && e->node_id == next->old_master_id;
	/* A target that has never answered gets a group of its own, whatever its role was. */
	if (g && !next && n->info_at_ms == 0 && g->member_count == 1 && g->view_count == 0 &&
	    !n->member)
		return false;
	return g && id == model_node_resolve(m, next ? next->old_master_id : g->master_id);
}

/* --- events ----------------------------------------------------------------------------------- */

static struct open_outage *find(const struct outage_scan *r, enum event_kind opened_by,
				const struct event *e)
{
	for (size_t i = 0; i < r->count; i++) {
		struct open_outage *b = &r->open[i];
		bool is_same = opened_by == EVENT_LINK_LOST ? b->node_id == e->node_id
							    : b->outage.group_id == e->group_id;

		if (b->opened_by == opened_by && is_same)
			return b;
	}
	return NULL;
}

/* Opens an outage, and drops an unfinished one of the same kind from the previous session. */
static void begin(struct outage_scan *r, const struct event *e, enum outage_kind kind,
		  bool is_confirmed)
{
	struct open_outage *b = find(r, e->kind, e);
	int64_t silent_ms = e->kind == EVENT_LINK_LOST ? e->n[LINK_SILENT_MS] : 0;

	if (!b)
		b = MEM_APPEND(r->open, r->count, r->cap);
	*b = (struct open_outage){
	    .outage = {.kind = kind,
		       .from_ms = e->mono_ms - (silent_ms > LINK_NEVER_REPLIED ? silent_ms : 0),
		       .may_be_longer = silent_ms == LINK_NEVER_REPLIED,
		       .group_id = group_id_of(r->m, e)},
	    .opened_by = e->kind,
	    .node_id = e->node_id,
	    .lost_ms = e->mono_ms,
	    .is_confirmed = is_confirmed,
	    .has_timed_out = silent_ms > LINK_NEVER_REPLIED};
	/* Clients that are sent to a replica have no master, as in the failover that may follow. */
	if (e->kind == EVENT_WRITES_REFUSED && e->n[REFUSED_WHY] == DENIED_REPLICA) {
		b->outage.kind = OUTAGE_NO_MASTER;
		b->outage.from_ms -= e->n[REFUSED_EARLIER_MS];
		b->outage.may_be_longer =
		    !contact_watched_period(r->d, b->outage.from_ms, b->outage.from_ms);
	}
	/* Its event has waited for the other servers to reconnect. */
	if (e->kind == EVENT_LINK_LOST && e->mono_ms == r->contact_ms)
		b->outage.from_ms = r->heard_ms;
}

/* The outage of a lost master ends with the promotion of another one at the latest. */
static void finish(struct outage_scan *r, struct open_outage *b, int64_t at_ms, bool goes_on)
{
	bool is_lost = b->opened_by == EVENT_LINK_LOST;
	const struct failover_record *f =
	    is_lost ? promotion_after(r->m, b->outage.group_id, b->outage.from_ms) : NULL;

	b->outage.to_ms = at_ms;
	b->outage.is_ongoing = goes_on;
	if (f && failover_replaced_ms(f) <= at_ms) {
		/* A record from before the loss shows that this is no outage of an earlier session. */
		b->is_confirmed |=
		    f->step_ms[STEP_LOST] != 0 && f->step_ms[STEP_LOST] <= b->lost_ms;
		b->outage.to_ms = failover_replaced_ms(f);
		b->outage.is_ongoing = false;
	}
	if (!b->outage.is_ongoing && contact_gap_start(r->d, b->outage.to_ms) != 0)
		b->outage.to_ms = contact_gap_start(r->d, b->outage.to_ms);
	if (b->is_confirmed && (!is_lost || b->outage.to_ms - b->outage.from_ms >= OUTAGE_MIN_MS))
		add(r->out, &b->outage);
	memmove(b, b + 1, (--r->count - (size_t)(b - r->open)) * sizeof(*b));
}

static void end(struct outage_scan *r, enum event_kind opened_by, const struct event *e)
{
	struct open_outage *b = find(r, opened_by, e);

	if (b)
		finish(r, b,
		       e->kind == EVENT_CLUSTER_UP ? cluster_up_ms(r, e->mono_ms) : e->mono_ms,
		       false);
}

static void confirm(const struct outage_scan *r, const struct event *e)
{
	struct open_outage *b = find(r, EVENT_LINK_LOST, e);

	if (!b)
		return;
	bool is_suspicion = e->kind == EVENT_SDOWN || e->kind == EVENT_NODE_PFAIL;

	b->is_confirmed = true;
	/* Under packet loss, single peers time out too, while the master serves on. */
	if (!(is_suspicion && b->has_timed_out))
		b->outage.kind = OUTAGE_NO_MASTER;
}

/* A restart confirms the outage, even if the master returned before any peer reported it down. */
static void confirm_by_restart(const struct outage_scan *r, const struct event *back)
{
	const struct event *e = back;

	while ((e = event_log_from(model_events(r->m), e->seq + 1)) &&
	       e->mono_ms - back->mono_ms <= RESTART_SEEN_MS)
		if (e->kind == EVENT_RESTARTED && e->node_id == back->node_id)
			confirm(r, back);
}

/* A restarted master may never serve again: its failover then dates from before its return. */
static void end_by_return(struct outage_scan *r, const struct event *back)
{
	struct open_outage *b = find(r, EVENT_LINK_LOST, back);
	const struct failover_record *f = promotion_after(r->m, b->outage.group_id, back->mono_ms);
	bool goes_on = f && f->old_died && f->step_ms[STEP_LOST] != 0 &&
		       f->step_ms[STEP_LOST] <= back->mono_ms + OUTAGE_MIN_MS;

	confirm_by_restart(r, back);
	if (goes_on)
		confirm(r, back);
	finish(r, b, goes_on ? failover_replaced_ms(f) : back->mono_ms, false);
}

/* A quick restart falls between two polls, but its effect on a cluster is known. It adds to a seen outage. */
static void read_restart(const struct outage_scan *r, const struct event *e, int64_t now_ms)
{
	const struct group *g = model_group(r->m, e->group_id);
	int64_t to_ms = e->mono_ms + WRITABLE_DELAY_MS;
	bool was_seen = false;

	if (r->d->kind != KIND_CLUSTER || !outage_event_is_of_master(r->m, e) ||
	    g->first_slot == SLOT_COUNT || cluster_is_forming(r->d, e->mono_ms))
		return;
	for (size_t i = 0; i < r->out->count; i++) {
		const struct outage *o = &r->out->items[i];

		was_seen |= o->group_id == e->group_id && o->from_ms < e->mono_ms &&
			    o->to_ms + RESTART_SEEN_MS >= e->mono_ms && !o->may_be_longer;
	}
	add(r->out, &(struct outage){.kind = OUTAGE_REFUSED,
				     .from_ms = e->mono_ms - (was_seen ? INFO_DELAY_MS : 0),
				     .to_ms = to_ms < now_ms ? to_ms : now_ms,
				     .may_be_longer = !was_seen,
				     .group_id = e->group_id});
}

/* A cluster that never served had no outage, unlike one that is rebuilt. */
static bool is_creation(const struct deployment *d, const struct event *e)
{
	return cluster_is_forming(d, e->mono_ms) &&
	       (deployment_saw_since(d, e->mono_ms) == 0 || e->mono_ms > d->cluster->uncreated_ms);
}

static bool is_failure_of_link(const struct model *m, const struct event *e)
{
	return e->kind == EVENT_LINK_LOST && !e->brief && e->n[LINK_IS_SETUP] != 1 &&
	       !access_explains(m, e);
}

static void read_contact(struct outage_scan *r, const struct event *e)
{
	if (e->kind == EVENT_NO_CONTACT) {
		r->silent_ms = e->mono_ms - e->n[CONTACT_SILENT_MS];
	} else if (r->silent_ms != 0 && e->n[CONTACT_SILENT_MS] > 0) {
		r->heard_ms = r->silent_ms + e->n[CONTACT_SILENT_MS];
		r->contact_ms = e->mono_ms;
	}
}

static void read_event(struct outage_scan *r, const struct event *e, int64_t now_ms)
{
	bool is_standalone = r->d->kind == KIND_REPLICATION;

	if (e->kind == EVENT_NO_CONTACT || e->kind == EVENT_NO_CONTACT_OVER)
		read_contact(r, e);
	else if (is_failure_of_link(r->m, e) && outage_event_is_of_master(r->m, e))
		begin(r, e, OUTAGE_NO_ANSWER, is_standalone);
	else if (e->kind == EVENT_SDOWN || e->kind == EVENT_ODOWN || e->kind == EVENT_NODE_PFAIL ||
		 e->kind == EVENT_NODE_FAIL)
		confirm(r, e);
	else if (e->kind == EVENT_LINK_BACK && find(r, EVENT_LINK_LOST, e))
		end_by_return(r, e);
	else if (e->kind == EVENT_RESTARTED)
		read_restart(r, e, now_ms);
	else if (e->kind == EVENT_CLUSTER_DOWN && !is_creation(r->d, e))
		begin(r, e, OUTAGE_CLUSTER_DOWN, true);
	else if (e->kind == EVENT_CLUSTER_UP)
		end(r, EVENT_CLUSTER_DOWN, e);
	else if (e->kind == EVENT_WRITES_REFUSED && e->what != WHAT_NEW_CLIENTS &&
		 !(e->what == WHAT_NEXT_CAUSE && find(r, e->kind, e)))
		begin(r, e, OUTAGE_REFUSED, true);
	else if (e->kind == EVENT_WRITES_REFUSED_OVER)
		end(r, EVENT_WRITES_REFUSED, e);
	else if (e->kind == EVENT_CLIENT_OUTAGE)
		begin(r, e, OUTAGE_PROBE, true);
	else if (e->kind == EVENT_CLIENT_OUTAGE_OVER)
		end(r, EVENT_CLIENT_OUTAGE, e);
}

/* False for an outage from the previous session whose end was never logged. */
static bool is_ongoing(const struct outage_scan *r, const struct open_outage *b)
{
	const struct group *g = model_group(r->m, b->outage.group_id);
	const struct node *n = model_node(r->m, b->node_id);

	if (b->opened_by == EVENT_LINK_LOST)
		return node_is_unresponsive(n);
	if (b->opened_by == EVENT_CLUSTER_DOWN)
		return r->d->cluster && r->d->cluster->down;
	return g && (b->opened_by == EVENT_WRITES_REFUSED ? g->writes.said
							  : probe_outage_now(g) != NULL);
}

/* Reads the events from *index on, up to the first one that is newer than until_ms. */
static void read_events(struct outage_scan *r, size_t *index, int64_t until_ms, int64_t now_ms)
{
	const struct event_log *log = model_events(r->m);

	for (; *index < event_log_count(log); ++*index) {
		const struct event *e = event_log_at(log, *index);

		if (e->last_ms > until_ms)
			return;
		if (e->deployment_id == r->d->id && e->mono_ms <= now_ms)
			read_event(r, e, now_ms);
	}
}

static void finish_all(struct outage_scan *r, int64_t now_ms)
{
	while (r->count > 0) {
		r->open[0].is_confirmed = r->open[0].is_confirmed && is_ongoing(r, &r->open[0]);
		finish(r, &r->open[0], now_ms, true);
	}
}

/* --- the checkpoint --------------------------------------------------------------------------- */

/* Older events no longer change, and neither do those that a scan looks ahead to. */
#define SETTLED_MS 10000
/* Then all events are read again, because a later change of the members can alter their meaning. */
#define CHECKPOINT_MS 30000

/* The state of a scan after the settled events. */
struct outage_checkpoint {
	int64_t made_ms;
	uint64_t revision;
	uint64_t next_seq;
	int64_t silent_ms, heard_ms, contact_ms;
	size_t open_count, count;
	struct open_outage items[]; /* the open ones, then the finished ones */
};

/* Changes when events are renumbered or linked to other nodes, and with each change of a master. */
static uint64_t revision_of(const struct model *m, const struct deployment *d)
{
	uint64_t sum = (uint64_t)event_log_cuts(model_events(m)) + history_import_linked_count(m);

	for (size_t i = 0; i < model_failover_count(m); i++)
		sum += (uint64_t)failover_replaced_ms(model_failover_at(m, i));
	for (size_t i = 0; i < d->group_count; i++)
		sum = sum * 31 + d->groups[i]->master_id;
	return sum;
}

static uint64_t first_seq(const struct event_log *log)
{
	return event_log_last_seq(log) + 1 - event_log_count(log);
}

/* Reads the settled events, and saves the result. Returns the index of the next event. */
static size_t make_checkpoint(struct outage_scan *r, uint64_t revision, int64_t now_ms)
{
	struct deployment *d = deployment_get(r->m, r->d->id);
	size_t index = 0, before = r->out->count;

	read_events(r, &index, now_ms - SETTLED_MS, now_ms);
	size_t count = r->count + r->out->count - before;
	struct outage_checkpoint *p = mem_alloc(sizeof(*p) + count * sizeof(*p->items));

	*p = (struct outage_checkpoint){.made_ms = now_ms,
					.revision = revision,
					.next_seq = first_seq(model_events(r->m)) + index,
					.silent_ms = r->silent_ms,
					.heard_ms = r->heard_ms,
					.contact_ms = r->contact_ms,
					.open_count = r->count};
	for (size_t i = 0; i < r->count; i++)
		p->items[p->count++] = r->open[i];
	for (size_t i = before; i < r->out->count; i++)
		p->items[p->count++].outage = r->out->items[i];
	free(d->outage_checkpoint);
	d->outage_checkpoint = p;
	return index;
}

/* Brings the scan past the settled events. Returns the index of the next event. */
static size_t skip_settled(struct outage_scan *r, int64_t now_ms)
{
	const struct outage_checkpoint *p = r->d->outage_checkpoint;
	uint64_t revision = revision_of(r->m, r->d), first = first_seq(model_events(r->m));

	if (!p || p->revision != revision || p->next_seq < first || now_ms < p->made_ms ||
	    now_ms - p->made_ms >= CHECKPOINT_MS)
		return make_checkpoint(r, revision, now_ms);
	r->silent_ms = p->silent_ms;
	r->heard_ms = p->heard_ms;
	r->contact_ms = p->contact_ms;
	for (size_t i = 0; i < p->open_count; i++)
		*MEM_APPEND(r->open, r->count, r->cap) = p->items[i];
	for (size_t i = p->open_count; i < p->count; i++)
		add(r->out, &p->items[i].outage);
	return (size_t)(p->next_seq - first);
}

/* --- merging and filtering -------------------------------------------------------------------- */

static int by_begin(const void *a, const void *b)
{
	const struct outage *x = a, *y = b;

	return (x->from_ms > y->from_ms) - (x->from_ms < y->from_ms);
}

/* A master that does not answer is the same cause as no master. */
static int compare_causes(const struct outage *x, const struct outage *y)
{
	enum outage_kind x_kind = x->kind == OUTAGE_NO_ANSWER ? OUTAGE_NO_MASTER : x->kind;
	enum outage_kind y_kind = y->kind == OUTAGE_NO_ANSWER ? OUTAGE_NO_MASTER : y->kind;

	return x_kind != y_kind ? COMPARE(x_kind, y_kind) : COMPARE(x->group_id, y->group_id);
}

static int by_cause(const void *a, const void *b)
{
	return compare_causes(a, b) != 0 ? compare_causes(a, b) : by_begin(a, b);
}

static void join(struct outage *o, const struct outage *later)
{
	if (later->kind == OUTAGE_CLUSTER_DOWN && o->kind == OUTAGE_NO_MASTER)
		o->partial_ms = later->from_ms - o->from_ms;
	o->kind = later->kind > o->kind ? later->kind : o->kind;
	o->group_id = later->group_id == o->group_id ? o->group_id : 0;
	o->is_ongoing |= later->is_ongoing;
	o->to_ms = later->to_ms > o->to_ms ? later->to_ms : o->to_ms;
}

static bool is_partly_watched(const struct deployment *d, const struct outage *o)
{
	bool is_from_history = o->to_ms < d->complete_ms;

	if (is_from_history)
		return false;
	/* These begin with a reply, or with the loss of a working connection. */
	if (o->kind == OUTAGE_NO_MASTER || o->kind == OUTAGE_NO_ANSWER || o->partial_ms != 0)
		return contact_gap_start(d, o->from_ms) != 0 ||
		       contact_gap_start(d, o->to_ms + 1) != 0;
	return !contact_watched_period(d, o->from_ms, o->to_ms);
}

/* Joins the outages that overlap, and keeps those that lasted beyond since_ms. */
static void merge(const struct deployment *d, struct outages *list, int64_t since_ms,
		  int64_t now_ms, bool keeps_causes)
{
	size_t count = list->count;

	if (count > 0)
		qsort(list->items, count, sizeof(*list->items), keeps_causes ? by_cause : by_begin);
	for (size_t i = list->count = 0; i < count;) {
		struct outage o = list->items[i++];

		while (i < count && list->items[i].from_ms <= o.to_ms &&
		       !(keeps_causes && compare_causes(&o, &list->items[i]) != 0))
			join(&o, &list->items[i++]);
		if (o.to_ms <= since_ms || o.from_ms > now_ms)
			continue;
		o.may_be_longer |= is_partly_watched(d, &o);
		list->may_be_longer |= o.may_be_longer;
		list->total_ms += o.to_ms - o.from_ms;
		list->items[list->count++] = o;
	}
}

static void read_all(const struct model *m, const struct deployment *d, int64_t now_ms,
		     bool uses_checkpoint, struct outages *out)
{
	struct outage_scan r = {.m = m, .d = d, .out = out};

	*out = (struct outages){0};
	read_failovers(&r);
	size_t index = uses_checkpoint ? skip_settled(&r, now_ms) : 0;

	read_events(&r, &index, INT64_MAX, now_ms);
	finish_all(&r, now_ms);
	free(r.open);
}

void outages_of(const struct model *m, const struct deployment *d, int64_t since_ms, int64_t now_ms,
		struct outages *out)
{
	read_all(m, d, now_ms, false, out);
	merge(d, out, since_ms, now_ms, false);
}

void outages_by_cause(const struct model *m, const struct deployment *d, int64_t since_ms,
		      int64_t now_ms, struct outages *out)
{
	read_all(m, d, now_ms, false, out);
	merge(d, out, since_ms, now_ms, true);
}

void outages_for_frame(const struct model *m, const struct deployment *d, uint32_t group_id,
		       int64_t since_ms, int64_t now_ms, struct outages *out)
{
	size_t kept = 0;

	read_all(m, d, now_ms, true, out);
	for (size_t i = 0; i < out->count; i++)
		if (group_id == 0 || out->items[i].group_id == 0 ||
		    out->items[i].group_id == group_id)
			out->items[kept++] = out->items[i];
	out->count = kept;
	merge(d, out, since_ms, now_ms, false);
}

void outages_free(struct outages *list)
{
	free(list->items);
	*list = (struct outages){0};
}

void outage_describe(const struct model *m, const struct outage *o,
		     char out[static OUTAGE_TEXT_BYTES])
{
	static const char *const labels[] = {
	    [OUTAGE_PROBE] = "writes of the probe failed",
	    [OUTAGE_NO_ANSWER] = "no answer from the master",
	    [OUTAGE_REFUSED] = "writes refused",
	    [OUTAGE_NO_MASTER] = "no master",
	    [OUTAGE_CLUSTER_DOWN] = "cluster down",
	};
	const struct group *g = model_group(m, o->group_id);
	const struct deployment *d = g ? model_deployment(m, g->deployment_id) : NULL;
	const struct failover_record *next = g ? promotion_after(m, g->id, o->from_ms + 1) : NULL;
	bool is_named = d && d->group_count > 1;
	int64_t partial_ms = o->partial_ms >= 1000 ? o->partial_ms : 0;
	char length[UNITS_BYTES];

	out[0] = '\0';
	/* A shard has the name of its master at that time. */
	if (is_named && d->kind == KIND_CLUSTER)
		text_append(out, OUTAGE_TEXT_BYTES, "shard of %s: ",
			    next && next->old_master[0] ? next->old_master : g->name);
	else if (is_named)
		text_append(out, OUTAGE_TEXT_BYTES, "%s: ", g->name);
	if (o->is_unproven) {
		text_append(out, OUTAGE_TEXT_BYTES, "%s, length not known", labels[o->kind]);
		return;
	}
	if (partial_ms != 0)
		text_append(out, OUTAGE_TEXT_BYTES, "a shard had no master for %s, then ",
			    units_duration(partial_ms, length));
	text_append(out, OUTAGE_TEXT_BYTES, "%s for %s%s%s", labels[o->kind],
		    o->may_be_longer ? "at least " : "",
		    units_duration(o->to_ms - o->from_ms - partial_ms, length),
		    o->is_ongoing ? " (ongoing)" : "");
}
