/* Creates the nodes that the logs name, and logs an event for each change. */
#include "intake/apply_logs_private.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/events/event_ring.h"

#define STARTED_TOGETHER_MS 60000
#define SAME_RESYNC_MS      60000 /* a replica logs its resync when the master has forked */
#define RETRY_MS            900   /* a replica retries a failed resync after a second */
#define SUSPICION_MS        60000

/* --- nodes ------------------------------------------------------------------------------------ */

static struct deployment *deployment_of(struct log_replay *r)
{
	const struct log_writer *server = &r->logs->writers[r->e->writer];
	enum deployment_kind kind =
	    server->is_cluster && !server->is_sentinel ? KIND_CLUSTER : r->default_kind;
	struct deployment *d = r->deployments[kind];

	if (!d) {
		d = r->deployments[kind] = deployment_new(r->m);
		deployment_set_kind(r->m, d, kind);
		text_format(d->name, sizeof(d->name), "%s", deployment_kind_name(kind));
	}
	return d;
}

/* Without an address, the node is shown by its name, like a Unix socket. */
static struct node *node_at(struct log_replay *r, const char *text, const char *name)
{
	struct endpoint addr = {0};
	const char *colon = text ? strrchr(text, ':') : NULL;
	struct node *n;

	if (colon && text[0] != '[') /* also a host that was masked for a bug report */
		endpoint_set(&addr, text, (size_t)(colon - text), strtol(colon + 1, NULL, 10));
	else if (text)
		endpoint_parse(&addr, text, 0);
	if (!endpoint_is_set(&addr) && name)
		text_format(addr.host, sizeof(addr.host), "%s", name);
	if (!endpoint_is_set(&addr))
		return NULL;
	n = node_by_addr(r->m, &addr);
	if (n || r->m->node_count == LOG_NODES_MAX)
		return n;
	return node_new(r->m, deployment_of(r)->id, &addr);
}

/* Returns false if the entry exceeds LOG_NODES_MAX. */
static bool select_entry(struct log_replay *r, const struct log_entry *e)
{
	const struct log_writer *server = &r->logs->writers[e->writer];

	r->e = e;
	r->m->now_ms = r->m->wall_ms = e->at_ms;
	r->self = node_at(r, e->self, server->is_cluster && server->id ? server->id : server->name);
	r->about = node_at(r, e->addr, e->kind > LOG_OWN_ID ? e->id : NULL);
	r->master = node_at(r, e->master, NULL);
	if (r->self)
		r->self->is_sentinel = server->is_sentinel;
	return r->self && (r->about || !e->addr) && (r->master || !e->master);
}

/* Puts the data nodes of a Sentinel's event into the group of its master name. */
static void place_in_group(struct log_replay *r)
{
	struct deployment *d = deployment_get(r->m, r->self->deployment_id);
	struct group *g;

	if (!r->e->name || !r->master || !r->about || d->group_count >= LOG_NODES_MAX)
		return;
	g = group_obtain(r->m, d, r->e->name);
	g->master_id = r->master->id;
	r->master->group_id = g->id;
	r->about->is_sentinel = r->e->about == ROLE_SENTINEL;
	r->about->group_id = r->about->is_sentinel ? 0 : g->id;
}

/* Data nodes do not log the name of their group, so all groups must be known first. */
static void create_groups(struct log_replay *r)
{
	struct deployment *d;

	r->default_kind = KIND_REPLICATION;
	for (size_t i = 0; i < r->logs->writer_count && r->default_kind != KIND_SENTINEL; i++)
		if (r->logs->writers[i].is_sentinel)
			r->default_kind = KIND_SENTINEL;
		else if (r->logs->writers[i].is_cluster)
			r->default_kind = KIND_CLUSTER;
	/* Backwards, so that the limit favours the latest nodes. */
	for (size_t i = r->logs->count; i-- > 0;)
		if (select_entry(r, &r->logs->entries[i]) && r->e->kind == LOG_SENTINEL_EVENT)
			place_in_group(r);
	d = r->deployments[KIND_SENTINEL];
	if (d && d->group_count == 1)
		memcpy(d->name, d->groups[0]->name, sizeof(d->name));
}

/* --- events ----------------------------------------------------------------------------------- */

static uint64_t log_event(struct log_replay *r, enum event_kind kind, const struct node *n,
			  const char *detail)
{
	return model_node_event_by(r->m, kind, n, detail, r->self);
}

static void apply_sentinel_event(struct log_replay *r)
{
	static const char *const types[] = {[ROLE_UNKNOWN] = "",
					    [ROLE_MASTER] = "master",
					    [ROLE_REPLICA] = "slave",
					    [ROLE_SENTINEL] = "sentinel"};
	const struct log_entry *e = r->e;
	struct sentinel_message msg = {.epoch = e->number};

	text_format(msg.channel, sizeof(msg.channel), "%s", event_kind_info(e->event)->name);
	text_format(msg.instance_type, sizeof(msg.instance_type), "%s", types[e->about]);
	text_format(msg.master_name, sizeof(msg.master_name), "%s", e->name ? e->name : "");
	text_format(msg.run_id, sizeof(msg.run_id), "%s", e->id ? e->id : "?");
	if (r->about && r->master) {
		msg.addr = r->about->addr;
		msg.master = msg.new_master = r->master->addr;
	}
	if (e->quorum > 0)
		text_format(msg.detail, sizeof(msg.detail), "#quorum %lld/%lld",
			    (long long)e->number, (long long)e->quorum);
	if (r->logs->writers[e->writer].id)
		text_format(r->self->sentinel_id, ID_BYTES, "%s", r->logs->writers[e->writer].id);
	place_in_group(r);
	log_failovers_prepare(r);
	apply_message(r->m, &(struct observation){.u.message = &msg}, r->self);
}

static void apply_start(struct log_replay *r, struct logged_node *self)
{
	struct logged_outage *o = &self->outage;
	const char *detail = NULL;

	r->self->info_at_ms = r->e->at_ms; /* with an uptime of 0, for node_started_ms */

	if (o->exit) {
		detail = o->exit->kind == LOG_CRASHED ? "after a crash" : "after a shutdown";
	} else if (self->last) {
		detail = "no shutdown was logged";
		o->restart = r->e;
	}
	if (detail || o->lost || o->sdown || o->odown ||
	    r->e->at_ms - r->logs->entries[0].at_ms > STARTED_TOGETHER_MS)
		log_event(r, EVENT_RESTARTED, r->self, detail);
}

static void apply_exit(struct log_replay *r, struct logged_outage *o)
{
	/* A requested shutdown can still fail. */
	if (r->e->kind != LOG_SHUTDOWN && (!o->exit || o->exit->kind == LOG_SHUTDOWN))
		log_event(r, EVENT_STOPPED, r->self,
			  r->e->kind == LOG_CRASHED ? "crashed" : "was shut down");
	o->exit = r->e;
}

static void log_resync(struct log_replay *r, const struct node *replica, const struct node *master)
{
	char detail[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	text_format(detail, sizeof(detail), "full resync from %s",
		    master ? endpoint_format(&master->addr, addr) : "its master");
	log_event(r, EVENT_RESYNC, replica, detail);
}

/* Both sides log a full resync, and a master with a separate RDB channel logs it twice. */
static void apply_resync(struct log_replay *r)
{
	bool is_master = r->e->kind == LOG_SERVES_FULL;
	const struct node *replica = is_master ? r->about : r->self;
	const struct node *master = is_master ? r->self : r->master;
	int64_t now_ms = r->e->at_ms;

	if (!replica || now_ms - r->nodes[replica->id].resync_ms < RETRY_MS)
		return;
	if (is_master)
		r->nodes[master->id].served_ms = r->nodes[replica->id].served_ms = now_ms;
	else if (now_ms - r->nodes[replica->id].served_ms < SAME_RESYNC_MS ||
		 (master && now_ms - r->nodes[master->id].served_ms < SAME_RESYNC_MS))
		return;
	r->nodes[replica->id].resync_ms = now_ms;
	log_resync(r, replica, master);
}

static void log_once(struct log_replay *r, enum event_kind kind, uint64_t *seq)
{
	if (*seq != 0)
		model_event_second(r->m, *seq, r->self);
	else
		*seq = log_event(r, kind, r->about, NULL);
}

static void apply_cluster_state(struct log_replay *r, struct logged_node *self, bool is_down)
{
	const struct deployment *d = deployment_of(r);

	if (is_down != self->sees_cluster_down && is_down != r->is_cluster_down) {
		r->is_cluster_down = is_down;
		model_event(r->m, &(struct event_args){.kind = is_down ? EVENT_CLUSTER_DOWN
								       : EVENT_CLUSTER_UP,
						       .deployment_id = d->id,
						       .subject = d->name,
						       .by = r->self});
	}
	self->sees_cluster_down = is_down;
}

/* The replica repeats this line for as long as its master is down. */
static void apply_too_stale(struct log_replay *r, struct logged_node *self)
{
	char detail[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	if (self->is_too_stale)
		return;
	self->is_too_stale = true;
	text_format(detail, sizeof(detail),
		    "%s cannot be promoted: its data is too old (cluster-replica-validity-factor)",
		    endpoint_format(&r->self->addr, addr));
	log_event(r, EVENT_PROBLEM, r->self, detail);
}

static void log_own_events(struct log_replay *r, struct logged_node *self)
{
	switch (r->e->kind) {
	case LOG_SENTINEL_EVENT:
		apply_sentinel_event(r);
		break;
	case LOG_STARTED:
		apply_start(r, self);
		break;
	case LOG_SHUTDOWN:
	case LOG_EXITED:
	case LOG_CRASHED:
		apply_exit(r, &self->outage);
		break;
	case LOG_SHUTDOWN_FAILED:
		self->outage.exit = NULL;
		break;
	case LOG_FULL_SYNC:
	case LOG_SERVES_FULL:
		apply_resync(r);
		break;
	case LOG_PROMOTED:
	case LOG_ELECTED:
	case LOG_TAKEOVER:
		node_say_role(r->m, r->self, WHAT_PROMOTION);
		break;
	case LOG_TOO_STALE:
		apply_too_stale(r, self);
		break;
	case LOG_SYNCED:
		self->is_too_stale = false;
		break;
	case LOG_CLUSTER_DOWN:
	case LOG_CLUSTER_UP:
		apply_cluster_state(r, self, r->e->kind == LOG_CLUSTER_DOWN);
		break;
	case LOG_CONNECTING:
	case LOG_REPLICAOF:
		if (self->last && self->last->role == ROLE_MASTER && r->e->role == ROLE_REPLICA)
			node_say_role(r->m, r->self, WHAT_ELSE);
		break;
	default:
		break;
	}
}

/* --- outages ---------------------------------------------------------------------------------- */

static void keep_first(const struct log_entry **first, const struct log_entry *e)
{
	if (!*first)
		*first = e;
}

/* A Sentinel forgets its flags when it switches masters, so -sdown can be missing. */
static bool shows_node_is_up(const struct log_entry *e)
{
	return e->kind == LOG_FAIL_OVER || e->event == EVENT_SDOWN_OVER ||
	       e->event == EVENT_CONVERT_TO_SLAVE || e->event == EVENT_PROMOTED_SLAVE;
}

/* No line reports the end of a suspicion. */
static void expire_suspicion(struct log_replay *r, const struct node *n)
{
	struct logged_outage *o = n ? &r->nodes[n->id].outage : NULL;

	if (o && o->pfail_seq != 0 && !o->odown && r->e->at_ms - o->sdown->at_ms > SUSPICION_MS) {
		o->sdown = NULL;
		o->pfail_seq = 0;
	}
}

static void note_outage(struct log_replay *r, struct logged_outage *o)
{
	const struct log_entry *e = r->e;

	if (e->kind == LOG_MASTER_LOST)
		keep_first(&o->lost, e);
	if (e->kind == LOG_PFAIL || e->event == EVENT_SDOWN)
		keep_first(&o->sdown, e);
	if (e->kind == LOG_FAIL || e->event == EVENT_ODOWN)
		keep_first(&o->odown, e);
	if (e->kind == LOG_PFAIL)
		log_once(r, EVENT_NODE_PFAIL, &o->pfail_seq);
	if (e->kind == LOG_FAIL)
		log_once(r, EVENT_NODE_FAIL, &o->fail_seq);
	if (e->kind == LOG_FAIL_OVER && o->fail_seq != 0)
		log_event(r, EVENT_NODE_FAIL_OVER, r->about, NULL);
	if (shows_node_is_up(e))
		*o = (struct logged_outage){0};
}

static void note_master_state(struct log_replay *r, struct logged_outage *o)
{
	if (r->e->kind == LOG_REFUSED)
		keep_first(&o->refused, r->e);
	if (r->e->kind == LOG_SYNCED || (r->e->event == EVENT_SWITCH_MASTER && !o->exit))
		*o = (struct logged_outage){.fail_seq = o->fail_seq};
}

static void remember_own_line(struct log_replay *r, struct logged_node *self)
{
	enum log_kind kind = r->e->kind;

	if (kind == LOG_STARTED)
		self->outage.exit = NULL;
	if (kind == LOG_PROMOTED || kind == LOG_ELECTED || kind == LOG_TAKEOVER)
		self->outage = (struct logged_outage){0};
	if (kind == LOG_REQUESTED)
		self->request = r->e;
	/* These two precede the line about the start. */
	if (kind != LOG_PORT && kind != LOG_OWN_ID)
		self->last = r->e;
}

static void apply_entry(struct log_replay *r)
{
	uint64_t seq = event_log_last_seq(r->m->events);
	uint32_t last_id = r->m->last_failover_id;
	char place[LOG_PLACE_BYTES];

	expire_suspicion(r, r->about);
	expire_suspicion(r, r->master);
	log_own_events(r, &r->nodes[r->self->id]);
	if (r->about)
		note_outage(r, &r->nodes[r->about->id].outage);
	if (r->master)
		note_master_state(r, &r->nodes[r->master->id].outage);
	log_failovers_apply(r, last_id);
	remember_own_line(r, &r->nodes[r->self->id]);
	while (seq < event_log_last_seq(r->m->events))
		event_log_set_evidence(r->m->events, ++seq,
				       server_logs_place(r->logs, r->e, place));
}

struct model *model_from_logs(struct server_logs *logs)
{
	struct log_replay *r = mem_alloc(sizeof(*r));
	struct model *m = model_new(LOG_ENTRIES_MAX);

	r->logs = logs;
	r->m = m;
	server_logs_resolve(logs);
	create_groups(r);
	for (size_t i = 0; i < logs->count; i++)
		if (select_entry(r, &logs->entries[i]))
			apply_entry(r);
		else
			logs->dropped++;
	log_failovers_finish(r);
	free(r);
	return m;
}
