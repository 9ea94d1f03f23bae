/* The store of failover records, what all kinds of deployment share, and the hooks of the model. */
#include "model/failover/failovers.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/server_timing.h"
#include "model/failover/failovers_store.h"
#include "model/contact.h"
#include "model/failover/manager.h"
#include "model/replication/lag_meter.h"

/* How far back the words of an outage are looked for. */
#define LOOK_BACK_EVENTS 2048
#define RETURN_SEEN_MS 1000 /* from a new connection to its first INFO */
#define RETURN_STARTS_MS 60000 /* from a server's start to redoubt's next connection, at most */
/* A node that was out of our reach for longer was not lost in this outage. */
#define LOSS_BEFORE_MS 300000
/* So soon after the promotion a refusal is its first word on writes. */
#define FROM_THE_START_MS 3000

static const char *const steps[] = {
#define X(id, name, help) [id] = name,
	FAILOVER_STEPS(X)
#undef X
};

const char *failover_step_name(enum failover_step s)
{
	return (unsigned)s < STEP_COUNT ? steps[s] : "?";
}

/* The step in the kind's own words: a cluster's sdown is fail?. */
static const char *failover_step_label(enum deployment_kind kind, enum failover_step s)
{
	if (kind == KIND_SENTINEL)
		return failover_step_name(s);
	if (kind == KIND_CLUSTER && s == STEP_SDOWN)
		return "fail?";
	if (kind == KIND_CLUSTER && s == STEP_ODOWN)
		return "fail";
	if (s == STEP_PROMOTED)
		return kind == KIND_CLUSTER ? "slots moved" : "repointed";
	return failover_step_name(s);
}

bool failover_end_is_unknown(const struct failover_record *f)
{
	return f->step_ms[STEP_ABORTED] != 0 && f->abort_cause == ABORT_UNKNOWN;
}

bool failover_is_inferred(const struct failover_record *f)
{
	return f->origin >= FAILOVER_INFERRED;
}

bool failover_is_tracked(const struct failover_record *f)
{
	return f->origin == FAILOVER_OBSERVED || f->gap_ms != 0;
}

const char *failover_step_words(const struct failover_record *f, enum failover_step s)
{
	if (s == STEP_TRY && f->cause == CAUSE_REDOUBT && f->leader_id == 0)
		return "requested";
	if (s == STEP_ABORTED && failover_end_is_unknown(f))
		return "unknown";
	return failover_step_label(f->kind, s);
}

const char *failover_cause_name(enum failover_cause c)
{
	static const char *const names[] = { "unknown", "crash", "manual", "redoubt" };
	return (unsigned)c < sizeof(names) / sizeof(names[0]) ? names[c] : names[0];
}

static const struct {
	const char *name, *text;
} abort_causes[] = {
#define X(id, name, text) [id] = { name, text },
	ABORT_CAUSES(X)
#undef X
};

const char *abort_cause_text(enum abort_cause c)
{
	return abort_causes[c].text;
}

enum abort_cause abort_cause_find(const char *name)
{
	enum abort_cause c = ABORT_NONE;
	while (c < ABORT_OTHER && strcmp(abort_causes[c].name, name) != 0)
		c++;
	return c;
}

bool abort_cause_is_message(enum abort_cause c)
{
	return c > ABORT_NONE && c <= ABORT_END_FOR_TIMEOUT;
}

bool failover_leader_gave_up(const struct failover_record *f)
{
	return f->step_ms[STEP_ABORTED] != 0 && abort_cause_is_message(f->abort_cause);
}

/* --- the ring ---------------------------------------------------------------------------------- */

size_t model_failover_count(const struct model *m)
{
	return m->failover_count;
}

const struct failover_record *model_failover_at(const struct model *m, size_t index)
{
	if (index >= m->failover_count)
		return NULL;
	return &m->failovers[(m->failover_first + index) % FAILOVERS_MAX];
}

struct failover_record *failover_recent(const struct model *m, size_t age)
{
	if (age >= m->failover_count)
		return NULL;
	return &m->failovers[(m->failover_first + m->failover_count - 1 - age) % FAILOVERS_MAX];
}

void failover_free_arrays(struct failover_record *f)
{
	free(f->replicas);
	free(f->observers);
}

struct failover_record *failover_add(struct model *m)
{
	if (m->failover_count < FAILOVERS_MAX) {
		/* Before it is full the ring begins at 0: growing moves nothing. */
		size_t need = m->failover_count + 1;
		if (need > m->failover_cap)
			m->failovers = mem_grow(m->failovers, &m->failover_cap, need,
						sizeof(*m->failovers));
		m->failover_count++;
	} else {
		failover_free_arrays(&m->failovers[m->failover_first]);
		m->failover_first = (m->failover_first + 1) % FAILOVERS_MAX;
	}
	struct failover_record *f = failover_recent(m, 0);
	memset(f, 0, sizeof(*f));
	return f;
}

void failovers_clear(struct model *m)
{
	for (size_t i = 0; i < m->failover_count; i++)
		failover_free_arrays(failover_recent(m, i));
	m->failover_first = m->failover_count = m->failovers_live = 0;
	m->last_failover_id = 0;
}

void failovers_free(struct model *m)
{
	failovers_clear(m);
	free(m->failovers);
}

void failover_drop(struct model *m, struct failover_record *f)
{
	size_t age = 0;
	while (failover_recent(m, age) != f)
		age++;
	failover_free_arrays(f);
	for (; age > 0; age--)
		*failover_recent(m, age) = *failover_recent(m, age - 1);
	m->failover_count--;
	if (m->failovers_live > m->failover_count)
		m->failovers_live = m->failover_count;
}

void failovers_redirect(struct model *m, uint32_t from_deployment, uint32_t to_deployment)
{
	struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (f->deployment_id == from_deployment)
			f->deployment_id = to_deployment;
}

/* With min-replicas-to-write it waits for the others to follow it. */
void failover_note_served(struct model *m, const struct group *g, int64_t refused_ms)
{
	struct failover_record *f = failover_recent(m, 0);
	for (size_t age = 1; f != NULL && f->group_id != g->id; age++)
		f = failover_recent(m, age);
	if (f == NULL || f->step_ms[STEP_ROLE_MASTER] == 0 || f->served_ms != 0 || node_is_hidden(node_get(m, g->master_id)) ||
	    model_node_resolve(m, f->new_master_id) != model_node_resolve(m, g->master_id) ||
	    refused_ms < f->step_ms[STEP_ROLE_MASTER] ||
	    refused_ms - f->step_ms[STEP_ROLE_MASTER] > FROM_THE_START_MS)
		return;
	f->served_ms = m->now_ms;
}

/* --- what all kinds share ---------------------------------------------------------------------- */

bool failover_is_live(const struct model *m, const struct failover_record *f)
{
	return !f->over || m->now_ms - f->over_ms < FAILOVER_LATE_MS;
}

bool failover_same_node(const struct model *m, uint32_t a, uint32_t b)
{
	return a != 0 && b != 0 && (a == b || model_node_resolve(m, a) == model_node_resolve(m, b));
}

bool failover_is_of(const struct failover_record *f, const struct group *g)
{
	/* Groups of Sentinels go by name: two deployments that turn out to be one make them anew. */
	return f->group_id == g->id || (f->kind == KIND_SENTINEL &&
					f->deployment_id == g->deployment_id &&
					strcmp(f->name, g->name) == 0);
}

/* A step that is first seen in a gap happened at some earlier time. Only Sentinels report the cause. */
static void note_gap(const struct model *m, struct failover_record *f, int64_t at_ms, bool is_promotion)
{
	if (f->origin != FAILOVER_OBSERVED || f->gap_ms != 0)
		return;
	f->gap_ms = contact_gap_start(model_deployment(m, f->deployment_id), at_ms);
	if (f->gap_ms == 0 || !is_promotion || failover_replaced_ms(f) != 0)
		return;
	f->origin = FAILOVER_INFERRED_BEFORE;
	if (f->cause == CAUSE_MANUAL && f->kind != KIND_SENTINEL)
		f->cause = CAUSE_UNKNOWN;
}

void failover_note(struct model *m, struct failover_record *f, enum failover_step step, int64_t at_ms)
{
	if (step >= STEP_ROLE_MASTER)
		note_gap(m, f, at_ms, step <= STEP_SWITCHED);
	if (f->step_ms[step] == 0 || at_ms < f->step_ms[step])
		f->step_ms[step] = at_ms;
	if (at_ms > f->step_last_ms[step])
		f->step_last_ms[step] = at_ms;
	if (f->step_sources[step] < UINT16_MAX)
		f->step_sources[step]++;
	f->wall_ms = m->wall_ms - (m->now_ms - failover_begin_ms(f));
}

struct failover_observer *failover_observer_add(struct failover_record *f)
{
	size_t bytes = (f->observer_count + 1) * sizeof(*f->observers);
	f->observers = mem_realloc(f->observers, bytes);
	return memset(&f->observers[f->observer_count++], 0, sizeof(*f->observers));
}

struct failover_replica *failover_replica_add(struct failover_record *f)
{
	size_t bytes = (f->replica_count + 1) * sizeof(*f->replicas);
	f->replicas = mem_realloc(f->replicas, bytes);
	return memset(&f->replicas[f->replica_count++], 0, sizeof(*f->replicas));
}

struct failover_observer *failover_observer(const struct model *m, struct failover_record *f,
					    uint32_t node_id)
{
	for (size_t i = 0; i < f->observer_count; i++)
		if (failover_same_node(m, f->observers[i].node_id, node_id))
			return &f->observers[i];
	if (node_id == 0 || f->observer_count == FAILOVER_OBSERVERS_MAX)
		return NULL;
	struct failover_observer *o = failover_observer_add(f);
	o->node_id = node_id;
	return o;
}

void failover_said(struct model *m, struct failover_record *f, enum failover_step step, uint32_t by,
		   int64_t at_ms)
{
	struct failover_observer *o = failover_observer(m, f, by);
	if (o == NULL)
		return;
	int64_t *said = step == STEP_SDOWN ? &o->sdown_ms :
			step == STEP_ODOWN ? &o->odown_ms :
					     &o->switched_ms;
	if (*said != 0)
		return;
	*said = at_ms;
	failover_note(m, f, step, at_ms);
}

struct failover_replica *failover_replica(const struct model *m, struct failover_record *f,
					  uint32_t node_id)
{
	for (size_t i = 0; i < f->replica_count; i++)
		if (failover_same_node(m, f->replicas[i].node_id, node_id))
			return &f->replicas[i];
	return NULL;
}

void failover_replica_done(struct model *m, struct failover_record *f, struct failover_replica *r)
{
	if (r->done_ms != 0)
		return;
	r->done_ms = m->now_ms;
	/* The last one counts, not the first. */
	f->step_ms[STEP_RECONFIGURED] = 0;
	failover_note(m, f, STEP_RECONFIGURED, m->now_ms);
}

static void name_node(const struct node *n, char *out)
{
	char text[ENDPOINT_TEXT_BYTES];
	if (n != NULL)
		text_format(out, ENDPOINT_TEXT_BYTES, "%s", endpoint_format(&n->addr, text));
}

void failover_set_new_master(const struct model *m, struct failover_record *f, const struct node *n)
{
	(void)m;
	f->new_master_id = n->id;
	name_node(n, f->new_master);
}

void failover_set_abort(struct failover_record *f, enum abort_cause c)
{
	f->abort_cause = c;
	text_format(f->abort_reason, sizeof(f->abort_reason), "%s", abort_causes[c].name);
}

void failover_finish(struct model *m, struct failover_record *f, enum failover_step step,
		     enum abort_cause cause)
{
	if (step != STEP_COUNT)
		failover_note(m, f, step, m->now_ms);
	if (cause != ABORT_NONE)
		failover_set_abort(f, cause);
	f->over = true;
	f->over_ms = m->now_ms;
	m->changed |= TOPIC_HEALTH | TOPIC_EVENTS;
}

/* --- a new record ------------------------------------------------------------------------------ */

static void snapshot_replica(const struct model *m, struct failover_record *f, const struct node *n)
{
	f->replica_total++;
	if (f->replica_count == FAILOVER_REPLICAS_MAX)
		return;
	struct failover_replica *r = failover_replica_add(f);
	bool said = n->info_at_ms != 0 && n->info.role == ROLE_REPLICA;
	r->node_id = n->id;
	name_node(n, r->addr);
	r->reachable = n->link.state == LINK_UP;
	r->offset = said ? n->info.slave_repl_offset : FACT_UNKNOWN;
	r->lag_bytes = n->lag_at_ms != 0 ? n->lag_now_bytes : FACT_UNKNOWN;
	r->link_up = said && n->info.master_link_up != FACT_UNKNOWN ? n->info.master_link_up == 1 : -1;
	/* By now its link is down because the master is: before is what the master said last. */
	const struct node *old = node_get(m, f->old_master_id);
	if (old != NULL && old->link.lost_ms != 0 && old->info_at_ms != 0)
		r->link_up = n->lag_at_ms == 0 ? -1 :
						 n->lag_at_ms == old->info_at_ms &&
						     lag_meter_was_online(n);
}

static void snapshot_group(const struct model *m, struct failover_record *f, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (!failover_same_node(m, n->id, f->old_master_id))
			snapshot_replica(m, f, n);
}

/* True when the event ends the look back: what was before is another story. */
static bool take_word(struct model *m, struct failover_record *f, const struct event *e)
{
	bool about_master = e->what != WHAT_REPLICA;
	if (e->kind == EVENT_SWITCH_MASTER)
		return true;
	if (!failover_same_node(m, e->node_id, f->old_master_id) || !about_master)
		return false;
	if (e->kind == EVENT_SDOWN_OVER)
		return true;
	if (e->kind != EVENT_SDOWN && e->kind != EVENT_ODOWN)
		return false;
	for (size_t i = 0; i < e->source_count; i++) {
		const struct node *by = node_by_key(m, "", e->sources[i].addr);
		failover_said(m, f, e->kind == EVENT_SDOWN ? STEP_SDOWN : STEP_ODOWN,
			      by != NULL ? by->id : 0, e->sources[i].mono_ms);
	}
	f->first_seq = e->seq;
	return false;
}

/* The Sentinels' words of this outage, which came before anybody tried anything. */
static void take_outage(struct model *m, struct failover_record *f)
{
	size_t count = event_log_count(m->events);
	for (size_t back = 1; back <= count && back <= LOOK_BACK_EVENTS; back++) {
		const struct event *e = event_log_at(m->events, count - back);
		if (e->group_id == f->group_id && take_word(m, f, e))
			return;
	}
}

/* A restarted master responds while it loads, but has served no client since its previous process ended. */
static void take_restart(struct model *m, struct failover_record *f, const struct node *old)
{
	size_t count = event_log_count(m->events);
	int64_t lost_ms = 0;
	for (size_t back = 1; lost_ms == 0 && old->returned_ms != 0 && back <= count && back <= LOOK_BACK_EVENTS; back++) {
		const struct event *e = event_log_at(m->events, count - back);
		if (e->kind == EVENT_LINK_LOST && e->node_id == old->id && node_may_have_started_since(old, e->mono_ms))
			lost_ms = e->mono_ms;
	}
	/* The master may have restarted several times within one outage. */
	const struct group *g = model_group(m, f->group_id);
	if (g != NULL && g->writes.refused && g->writes.since_ms < lost_ms)
		lost_ms = g->writes.since_ms;
	lost_ms = deployment_saw_since(deployment_get(m, f->deployment_id), lost_ms);
	failover_note(m, f, STEP_LOST, lost_ms != 0 ? lost_ms : node_started_ms(old));
	if (lost_ms != 0)
		failover_note(m, f, STEP_LAST_REPLY, lost_ms);
	f->old_died = true;
}

/* True if the old master responds as a new process, which came too late or still loads. */
static bool has_restarted(const struct failover_record *f, const struct node *old)
{
	if (old->info.role != ROLE_MASTER || node_started_ms(old) == 0)
		return false;
	if (old->info.loading == 1 && old->info.connected_slaves <= 0)
		return true;
	return f->step_ms[STEP_SDOWN] != 0 && node_answers(old) && node_may_have_started_since(old, f->step_ms[STEP_SDOWN]);
}

/* Operators start a crashed master as a replica, so that the others do not copy its old data. */
static bool has_returned_as_replica(const struct failover_record *f, const struct node *old)
{
	return f->kind == KIND_REPLICATION && node_says_replica(old) && old->returned_ms != 0 &&
	       llabs(old->role_ms - old->returned_ms) <= RETURN_SEEN_MS &&
	       node_started_ms(old) >= old->returned_ms - RETURN_STARTS_MS;
}

/* A master that became a replica keeps replying. Its last good reply was the last as master. */
static void take_demotion(struct model *m, struct failover_record *f)
{
	const struct group *g = model_group(m, f->group_id);
	if (g != NULL && g->writes.since_ms != 0)
		failover_note(m, f, STEP_LAST_REPLY, g->writes.since_ms);
}

static void take_loss(struct model *m, struct failover_record *f, const struct node *old)
{
	int64_t since = f->step_ms[STEP_SDOWN] != 0 ? f->step_ms[STEP_SDOWN] : m->now_ms;
	if (f->cause == CAUSE_CRASH && node_awaits_manager(m, old) && node_answers(old)) {
		take_restart(m, f, old);
		return;
	}
	if (f->old_was_replica || (node_awaits_manager(m, old) && f->cause != CAUSE_CRASH)) {
		take_demotion(m, f);
		return;
	}
	if (has_restarted(f, old) || has_returned_as_replica(f, old)) {
		take_restart(m, f, old);
		return;
	}
	if (old->is_hidden && node_lost_since(old) == 0) {
		if (old->hidden_lost_ms != 0)
			failover_note(m, f, STEP_LOST, old->hidden_lost_ms);
		/* Cluster nodes ping rarely, so their reports do not date the outage. */
		if (deployment_saw_since(deployment_get(m, f->deployment_id), old->hidden_lost_ms) != 0 && old->member == NULL)
			failover_note(m, f, STEP_LAST_REPLY, old->hidden_lost_ms);
		return;
	}
	if (old->link.lost_ms == 0 || since - old->link.lost_ms > LOSS_BEFORE_MS)
		return;
	failover_note(m, f, STEP_LOST, old->link.lost_ms);
	/* A last reply before redoubt lost all servers does not date the outage. */
	if (old->link.last_reply_ms != 0 && !old->link.lost_with_all)
		failover_note(m, f, STEP_LAST_REPLY, old->link.last_reply_ms);
}

void failover_init(const struct model *m, struct failover_record *f, const struct group *g)
{
	const struct deployment *d = deployment_get(m, g->deployment_id);
	memset(f, 0, sizeof(*f));
	f->deployment_id = g->deployment_id;
	f->group_id = g->id;
	f->kind = d != NULL ? d->kind : KIND_UNKNOWN;
	f->epoch = f->old_offset = f->waited_ms = f->stray_bytes = f->crash_bytes = f->final_bytes = f->client_lost = FACT_UNKNOWN;
	f->old_changes = FACT_UNKNOWN;
	f->wall_ms = m->wall_ms;
	text_format(f->name, sizeof(f->name), "%s", g->name);
}

/* The switch replaces the Sentinels' entries of the old master, and with them this time. */
static void take_silence(struct failover_record *f, const struct group *g, const struct node *old)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		if (!(v->facts.flags & SFLAG_S_DOWN) || v->facts.last_ok_ping_reply_ms <= SENTINEL_PING_MS ||
		    !endpoint_equal(&v->facts.addr, &old->addr))
			continue;
		int64_t silent_ms = v->at_ms - v->facts.last_ok_ping_reply_ms + SENTINEL_PING_MS;
		if (f->old_silent_ms == 0 || silent_ms > f->old_silent_ms)
			f->old_silent_ms = silent_ms;
	}
}

struct failover_record *failover_open(struct model *m, const struct group *g, uint32_t old_master_id,
				      enum failover_cause cause)
{
	const struct node *old = node_get(m, old_master_id);
	struct failover_record *f = failover_add(m);
	failover_init(m, f, g);
	f->id = ++m->last_failover_id;
	f->cause = cause;
	if (f->kind == KIND_REPLICATION && group_manager(m, g) != NULL)
		text_format(f->manager, sizeof(f->manager), "%s", group_manager(m, g));
	if (old != NULL) {
		f->old_master_id = old->id;
		f->old_offset = old->info_at_ms != 0 ? old->info.master_repl_offset : FACT_UNKNOWN;
		f->old_changes = old->info_at_ms != 0 ? old->info.rdb_changes_since_last_save : FACT_UNKNOWN;
		name_node(old, f->old_master);
	}
	snapshot_group(m, f, g);
	if (f->kind == KIND_SENTINEL && old != NULL)
		take_outage(m, f);
	if (old != NULL) {
		failover_fate_begin(m, f, old);
		take_loss(m, f, old);
		take_silence(f, g, old);
	}
	/* Of a full ring the oldest went, which may have been a live one. */
	if (m->failovers_live < m->failover_count)
		m->failovers_live++;
	failovers_client(m, g);
	return f;
}

void failover_date_in_gap(struct model *m, const struct group *g, int64_t at_ms, enum failover_origin origin)
{
	int64_t gap_ms = deployment_get(m, g->deployment_id)->gaps[0].from_ms;
	struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (failover_same_node(m, f->new_master_id, g->master_id) && failover_replaced_ms(f) > gap_ms)
			break;
	if (f == NULL) {
		f = failover_open(m, g, g->comeback.left_id, CAUSE_UNKNOWN);
		failover_set_new_master(m, f, node_get(m, g->master_id));
		failover_finish(m, f, STEP_COUNT, ABORT_NONE);
	}
	f->gap_ms = gap_ms;
	f->origin = origin;
	f->step_last_ms[STEP_ROLE_MASTER] = 0;
	failover_note(m, f, STEP_ROLE_MASTER, at_ms);
}

/* --- hooks ------------------------------------------------------------------------------------- */

static void note_seq(struct failover_record *f, uint64_t seq)
{
	if (f->first_seq == 0)
		f->first_seq = seq;
	f->last_seq = seq;
}

/* redoubt lost the old master: before somebody else said that he is master, that is part of it. */
static void note_loss(struct model *m, struct failover_record *f, const struct node *n)
{
	if (f->over || !failover_same_node(m, f->old_master_id, n->id) ||
	    f->step_ms[STEP_ROLE_MASTER] != 0 || f->step_ms[STEP_LOST] != 0)
		return;
	failover_note(m, f, STEP_LOST, m->now_ms);
	if (n->link.last_reply_ms != 0 && !n->link.lost_with_all)
		failover_note(m, f, STEP_LAST_REPLY, n->link.last_reply_ms);
}

void failovers_event(struct model *m, const struct event_args *args, uint64_t seq)
{
	struct node *n = node_get(m, args->node_id);
	struct failover_record *f;
	if (args->kind == EVENT_OWN_ROLE_CHANGED && n != NULL) {
		m->role_changed_id = n->id;
		/* Its facts are still those of before. */
		m->last_as_master_ms = n->info.role == ROLE_MASTER ? n->info_at_ms : 0;
	}
	if (n != NULL && (args->kind == EVENT_NODE_FAIL || args->kind == EVENT_NODE_PFAIL ||
			  args->kind == EVENT_NODE_FAIL_OVER))
		failover_members_fail(m, args->kind, n);
	for (size_t age = 0; m->failovers_live > 0 && (f = failover_recent(m, age)) != NULL; age++) {
		if (!failover_is_live(m, f) || f->deployment_id != args->deployment_id)
			continue;
		if (args->group_id != 0 ? f->group_id == args->group_id :
					  n != NULL && failover_same_node(m, n->id, f->new_master_id))
			note_seq(f, seq);
		if (args->kind == EVENT_LINK_LOST && n != NULL)
			note_loss(m, f, n);
	}
}

/* Whoever leads a group now without that anybody spoke of a failover. */
void failovers_master_changed(struct model *m, struct group *g)
{
	struct deployment *d = deployment_get(m, g->deployment_id);
	struct node *was = node_get(m, g->led_by), *now = node_get(m, g->master_id);
	/* A shard is known before its master's first INFO, which causes no regrouping. */
	if (was == NULL && now != NULL && now->info_at_ms == 0 && now->link.lost_ms == 0 && node_has_slots(now))
		g->led_by = now->id;
	/* Whoever never said so of itself, or not yet, is only the best guess. */
	if (now == NULL || (now->info_at_ms == 0 ? !now->is_hidden || !node_has_slots(now) : now->info.role != ROLE_MASTER))
		return;
	g->led_by = now->id;
	if (was == NULL || was == now || d->complete_ms == 0)
		return;
	/* With Sentinels their words decide; who leads may go back and forth while they disagree. */
	if (d->kind != KIND_SENTINEL)
		failover_members_master_changed(m, g, was, now);
}

void failover_note_master(struct model *m, struct failover_record *f)
{
	const struct node *old = node_get(m, f->old_master_id);
	failover_note(m, f, STEP_ROLE_MASTER, m->now_ms);
	if (old != NULL && node_says_replica(old))
		f->demoted_ms = m->now_ms;
}

/* A server that fell silent before its demotion was no second master in that time. */
void failover_note_demotion(const struct model *m, struct failover_record *f, const struct node *old)
{
	bool was_silent = f->kind == KIND_SENTINEL && f->step_ms[STEP_LOST] == 0 && f->gap_ms == 0 && old->role_ms == m->now_ms &&
			  m->last_as_master_ms > f->step_ms[STEP_ROLE_MASTER] && old->link.resumed_ms > m->last_as_master_ms;
	f->demoted_ms = was_silent ? m->last_as_master_ms : m->now_ms;
}

/* What only the new and the old master can say of themselves. */
static void settle_roles(struct model *m, struct failover_record *f, const struct node *n)
{
	if (n->info_at_ms != m->now_ms || n->is_sentinel)
		return;
	if (n->info.role == ROLE_MASTER && failover_same_node(m, f->new_master_id, n->id) &&
	    f->step_ms[STEP_ROLE_MASTER] == 0 && !f->over)
		failover_note_master(m, f);
	if (n->info.role == ROLE_REPLICA && failover_same_node(m, f->old_master_id, n->id) &&
	    f->step_ms[STEP_ROLE_MASTER] != 0 && f->demoted_ms == 0)
		failover_note_demotion(m, f, n);
	failover_settle_loss(m, f);
}

/* Ticks look at the records only while one counts as live. */
static bool has_loss_to_tell(const struct failover_record *f)
{
	return f->discarded_ms != 0 && !f->loss_told;
}

/* An old master may be away for hours, so its record is followed until it is a replica or master again. */
static void settle_old_master(struct model *m, const struct observation *obs, const struct node *n)
{
	struct failover_record *f;
	if (obs->question != ASK_LINK && (obs->question != ASK_INFO || obs->answer != ANSWER_OK))
		return;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		bool is_new = model_node_resolve(m, f->new_master_id) == n->id;
		if ((!is_new && model_node_resolve(m, f->old_master_id) != n->id) || f->deployment_id != n->deployment_id ||
		    (f->over && failover_replaced_ms(f) == 0) || failover_lost_race(m, f) || !failover_is_tracked(f))
			continue;
		if (is_new)
			return;
		if (f->demoted_ms == 0 && f->step_ms[STEP_LOST] == 0 && failover_replaced_ms(f) != 0 && node_says_replica(n))
			note_gap(m, f, m->now_ms, false);
		if (f->discarded_ms == 0)
			failover_fate_settle(m, f);
		if (obs->question == ASK_INFO)
			failover_old_master_said(m, f, n);
		if (m->failovers_live == 0 && has_loss_to_tell(f))
			m->failovers_live = 1;
		if (failover_replaced_ms(f) != 0)
			return;
	}
}

void failovers_settle(struct model *m, const struct observation *obs)
{
	struct node *n = node_get(m, obs->node_id);
	struct failover_record *f;
	if (m->role_changed_id != 0)
		failover_members_cue(m, node_get(m, m->role_changed_id));
	m->role_changed_id = 0;
	if (obs->question == ASK_STARTERS && n != NULL)
		failovers_take_starters(m, obs, n);
	if (m->failovers_live > 0)
		failovers_seek_starters(m);
	if (n != NULL && !n->is_sentinel)
		settle_old_master(m, obs, n);
	if (m->failovers_live == 0 || n == NULL || obs->answer != ANSWER_OK)
		return;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		if (f->deployment_id != n->deployment_id || !failover_is_live(m, f) || !failover_is_tracked(f))
			continue;
		/* After a lost zone, a thousand nodes reply while many shards have a finished record. */
		if (f->over && f->kind == KIND_CLUSTER && f->step_ms[STEP_ROLE_MASTER] != 0 && f->group_id != n->group_id &&
		    f->new_master_id != n->id && !failover_same_node(m, f->old_master_id, n->id))
			continue;
		const struct node *next = node_get(m, f->new_master_id);
		if (next != NULL && next->is_hidden && f->step_ms[STEP_ROLE_MASTER] == 0 && failover_replaced_ms(f) != 0 &&
		    !node_note_promotion(m, next))
			failover_note(m, f, STEP_ROLE_MASTER, failover_replaced_ms(f));
		if (obs->question == ASK_INFO)
			settle_roles(m, f, n);
		if (f->kind == KIND_SENTINEL)
			failover_sentinel_settle(m, f, n, obs->question);
		else
			failover_members_settle(m, f, n, obs);
	}
}

/* A follower's +switch-master opens a record of its own if it arrives before the leader's events. */
static bool is_duplicate(const struct model *m, const struct failover_record *f, size_t age)
{
	if (f->kind != KIND_SENTINEL || !failover_is_tracked(f) || f->leader_id != 0 ||
	    f->cause == CAUSE_REDOUBT || !failover_is_live(m, f))
		return false;
	while (age-- > 0) {
		const struct failover_record *next = failover_recent(m, age);
		if (next->group_id == f->group_id && next->new_master_id != 0)
			return next->leader_id != 0 && next->step_ms[STEP_PROMOTED] != 0 &&
			       failover_same_node(m, next->old_master_id, f->old_master_id) &&
			       failover_same_node(m, next->new_master_id, f->new_master_id);
	}
	return false;
}

void failovers_expire(struct model *m)
{
	struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (is_duplicate(m, f, age))
			failover_drop(m, f);
	m->failovers_live = 0;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		if (!f->over && f->kind == KIND_SENTINEL)
			failover_sentinel_expire(m, f);
		else if (!f->over)
			failover_members_expire(m, f);
		failover_starter_expire(m, f);
		failover_tell_loss(m, f);
		if (failover_is_live(m, f) && f->demoted_ms == 0 && failover_two_masters_ms(f, m->now_ms) > 0)
			note_gap(m, f, m->now_ms, false);
		m->failovers_live += failover_is_live(m, f) || has_loss_to_tell(f);
	}
}

bool failover_announced_by(const struct model *m, const struct failover_record *f, uint32_t id)
{
	for (size_t i = 0; i < f->observer_count; i++)
		if (failover_same_node(m, f->observers[i].node_id, id))
			return f->observers[i].switched_ms != 0;
	return false;
}
