/* Creates the nodes that the logs name, and turns each line into its event and its fact. */
#include "features/server_logs/apply_logs_private.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/events/event_ring.h"
#include "model/server_timing.h"

#define SAME_RESTART_MS (SENTINEL_INFO_MS + 2000)
#define SAME_RESYNC_MS  60000 /* a replica logs its resync when the master has forked */
#define RETRY_MS        (REPL_CRON_MS - 100) /* a replica retries a failed resync after a second */
#define SUSPICION_MS    60000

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
	char formatted[ENDPOINT_TEXT_BYTES];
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
	n = node_new(r->m, deployment_of(r)->id, &addr);
	r->nodes[n->id] = (struct logged_node){
	    .id = n->id,
	    .deployment_id = n->deployment_id,
	    .name = logged_short_name(r->logs->strings, r->logs->sources[0].name,
				      r->logs->directory_len, endpoint_format(&addr, formatted)),
	    .is_unnamed = endpoint_is_unix(&addr)};
	return n;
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

struct incident_fact *log_fact(struct log_replay *r, enum fact_kind kind,
			       const struct logged_node *n, const struct log_entry *e,
			       const char *format, ...)
{
	char text[SENTENCE_BYTES], place[LOG_PLACE_BYTES];
	struct incident_fact fact = {.kind = kind,
				     .deployment_id = n->deployment_id,
				     .node_id = n->id,
				     .repeats = e->repeats,
				     .subject_bytes = kind == IF_RESTART ? strlen(n->name) : 0,
				     .from_ms = e->at_ms,
				     .to_ms = e->at_ms + e->span_ms,
				     .evidence = server_logs_place(r->logs, e, place)};
	va_list args;

	va_start(args, format);
	text_vformat(text, sizeof(text), format, args);
	va_end(args);
	return incident_fact_add(&r->logs->facts, fact, "%s", text);
}

void log_fact_withdraw(struct log_replay *r, size_t *index)
{
	if (*index != 0)
		r->logs->facts.items[*index - 1].text = "";
	*index = 0;
}

void log_fact_replace(struct log_replay *r, struct incident_fact *fact, size_t *index)
{
	if (*index != 0)
		fact->from_ms = fact->to_ms = r->logs->facts.items[*index - 1].from_ms;
	fact->repeats = 0;
	log_fact_withdraw(r, index);
}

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
	if (log_failovers_is_repeated_switch(r))
		return;
	log_failovers_prepare(r);
	apply_message(r->m, &(struct observation){.u.message = &msg}, r->self);
}

static enum fact_kind fault_of(const struct logged_node *n)
{
	return n->is_master || n->cause_fact != 0 ? IF_MASTER_FAULT : IF_FAULT;
}

/* Each Sentinel logs the restart, and so may the server. */
static void apply_reboot(struct log_replay *r, struct logged_node *n)
{
	const struct log_entry *e = r->e;

	if (n->start || (n->reboot && n->reboot->writer != e->writer &&
			 e->at_ms - n->reboot->at_ms <= SAME_RESTART_MS))
		return;
	n->reboot = e;
	log_fact(r, IF_RESTART, n, e, "%s restarted", n->name);
	if (e->about != ROLE_MASTER || n->replacement)
		return;
	log_fact(r, IF_NOT_KNOWN, n, e, "not known with which data master %s restarted", n->name);
	if (!n->outage.sdown && !n->outage.odown &&
	    (!n->back || e->at_ms - n->back->at_ms > TOGETHER_MS))
		log_fact(r, IF_NO_MASTER, n, e,
			 "master %s was down before its restart, not known for how long", n->name)
		    ->time = TIME_OR_EARLIER;
}

static void add_sentinel_fact(struct log_replay *r, struct logged_node *self)
{
	struct logged_node *about = &r->nodes[r->about ? r->about->id : 0];
	enum event_kind kind = r->e->event;

	if (kind == EVENT_TILT)
		log_fact(
		    r, IF_FAULT, self, r->e,
		    "Sentinel %s stalled or its clock jumped, so it suspended failovers (TILT)",
		    self->name);
	else if (kind == EVENT_REBOOT)
		apply_reboot(r, about);
	else if (kind == EVENT_RESET_MASTER)
		log_fact(r, IF_OPERATOR, self, r->e, "Sentinel %s was reset", self->name);
	else if (kind == EVENT_UNMONITOR)
		log_fact(r, IF_OPERATOR, self, r->e, "a Sentinel stopped monitoring %s",
			 about->name);
	else if (kind == EVENT_CONVERT_TO_SLAVE && r->about == r->master)
		log_fact(r, IF_MASTER_FAULT, about, r->e, "a Sentinel made %s a replica of itself",
			 about->name);
	else if (kind == EVENT_CONVERT_TO_SLAVE && !about->last)
		log_fact(r, IF_TWO_MASTERS, about, r->e,
			 "%s ran as a master that the Sentinels expected as a replica, until they "
			 "sent REPLICAOF",
			 about->name);
	else if (kind == EVENT_FIX_SLAVE_CONFIG)
		log_fact(r, IF_SYMPTOM, about, r->e,
			 "%s replicated from another address than the Sentinels' master",
			 about->name);
	else if (kind == EVENT_SCRIPT_ERROR || kind == EVENT_SCRIPT_TIMEOUT ||
		 kind == EVENT_SENTINEL_ADDRESS_SWITCH || kind == EVENT_DUP_SENTINEL)
		log_fact(r, IF_SYMPTOM, self, r->e, "%s", event_kind_info(kind)->help);
	else if (kind == EVENT_VOTE_FOR_LEADER)
		self->vote = r->e;
}

/* A log that begins with a start shows a restart only if others have lost the server before. */
static void apply_start(struct log_replay *r, struct logged_node *self)
{
	struct logged_outage *o = &self->outage;
	const struct log_writer *w = &r->logs->writers[r->e->writer];
	const char *detail = NULL;

	/* A process can log warnings before the line about its start. */
	if (self->last && self->last->kind == LOG_WARNING && self->last->writer == r->e->writer &&
	    !self->start && !o->exit && r->e->at_ms - w->first_ms - w->shift_ms < RETRY_MS)
		self->last = NULL;
	r->self->info_at_ms = r->e->at_ms; /* with an uptime of 0, for node_started_ms */
	self->has_restarted = self->last || o->lost || o->sdown || o->odown;
	self->is_new = !self->has_restarted && !log_pid_is_common(w->pid);
	self->is_listed = false; /* this run can have another address */
	self->start = r->e;
	self->previous_ms = self->last_ms;
	if (o->exit) {
		detail = o->exit->kind == LOG_SHUTDOWN || o->exit->kind == LOG_EXITED
			     ? "after a shutdown"
			     : "after a crash";
		/* Equal sentences are folded, so a rolling restart has one cause. */
		if (o->exit->kind == LOG_EXITED && o->exit->role >= ROLE_REPLICA)
			log_fact_replace(r,
					 log_fact(r, IF_REQUEST, self, o->exit,
						  "a %s was shut down",
						  w->is_sentinel ? "Sentinel" : "replica"),
					 &self->exit_fact);
		self->stopped = self->stopped ? self->stopped : o->exit;
		o->exit = NULL;
	} else if (self->last) {
		/* A server that was reported down may have been cut off before it crashed. */
		struct incident_fact *fact = log_fact(
		    r, fault_of(self), self, r->e, "%s: %s with no shutdown logged, as in a crash",
		    self->name,
		    self->down_fact != 0 || self->cause_fact != 0 ? "unreachable, then restarted"
								  : "had stopped");

		fact->time = TIME_OR_EARLIER;
		detail = "no shutdown was logged";
		o->restart = r->e;
		log_fact_replace(r, fact, &self->down_fact);
		log_fact_replace(r, fact, &self->cause_fact);
	}
	self->cause_fact = self->down_fact = self->exit_fact = 0;
	log_fact(r, self->has_restarted ? IF_RESTART : IF_START, self, r->e, "%s %sstarted",
		 self->name, self->has_restarted ? "re" : "");
	if (self->has_restarted)
		log_event(r, EVENT_RESTARTED, r->self, detail);
	else if (o->refused && !o->lost)
		*o = (struct logged_outage){0}; /* its replica was started first */
}

/* Several lines can report one exit. The first has the cause, except that systemd names an OOM kill
 * last. A requested shutdown can still fail. */
static void apply_exit(struct log_replay *r, struct logged_node *self, const char *how)
{
	const struct log_entry *e = r->e, *known = self->outage.exit;
	bool is_pending = !known || known->kind == LOG_SHUTDOWN;

	if (!is_pending && (e->warning != WARN_OOM_KILL || known->warning != WARN_SIGKILL))
		return;
	if (e->kind != LOG_SHUTDOWN && is_pending)
		log_event(r, EVENT_STOPPED, r->self, how);
	if (known && e->kind == LOG_EXITED) {
		self->outage.exit = e;
		return;
	}
	log_fact_withdraw(r, &self->exit_fact);
	log_fact(r, fault_of(self), self, e, "%s %s", self->name, how);
	self->exit_fact = r->logs->facts.count;
	self->outage.exit = e;
}

static void cancel_shutdown(struct log_replay *r, struct logged_node *self)
{
	self->outage.exit = NULL;
	self->state = IF_STATE;
	self->ends_as_master = false;
	log_fact_withdraw(r, &self->exit_fact);
	log_fact(r, IF_STATE, self, r->e, "%s kept running", self->name);
}

static void apply_warning(struct log_replay *r, struct logged_node *self)
{
	static const enum fact_kind kinds[] = {
	    [IMPLIES_NONE] = IF_FAULT,     [IMPLIES_CONTEXT] = IF_CONTEXT,
	    [IMPLIES_NO_SAVE] = IF_FAULT,  [IMPLIES_NO_LINK] = IF_SYMPTOM,
	    [IMPLIES_NO_SYNC] = IF_FAULT,  [IMPLIES_EXIT] = IF_FAULT,
	    [IMPLIES_LOSS] = IF_MAYBE_LOSS};
	const struct log_entry *e = r->e;
	enum warning_effect effect = log_warning_effect(e->warning);
	bool is_host = r->logs->writers[e->writer].is_host || e->is_failed_start;
	char text[SENTENCE_BYTES];
	const struct incident_fact *fact;

	text_format(text, sizeof(text), "%s%s%s", log_warning_text(e->warning),
		    e->reason ? ": " : "", e->reason ? e->reason : "");
	if ((effect == IMPLIES_EXIT && !is_host) ||
	    (e->warning == WARN_AOF_OPEN && self->is_loading)) {
		apply_exit(r, self, text);
		return;
	}
	if (e->warning == WARN_NO_SHUTDOWN)
		cancel_shutdown(r, self);
	/* Valkey logs these while a new cluster is formed. */
	if ((e->warning == WARN_MINORITY || e->warning == WARN_UNCOVERED) && self->start &&
	    !self->has_restarted && !self->cluster_down)
		return;
	/* A separate channel for the snapshot closes after each full resync. */
	if (e->warning == WARN_REPLICA_LOST) {
		if (e->role != ROLE_REPLICA &&
		    (self->served_ms == 0 || e->at_ms - self->served_ms > SAME_RESYNC_MS))
			log_fact(r, IF_LINK, self, e, "%s %s", self->name, text);
		return;
	}
	/* These follow when the other side of a link fails, or has no data to give. */
	bool is_symptom = e->warning == WARN_HANDSHAKE || e->warning == WARN_NOT_READY ||
			  e->warning == WARN_TRANSFER || e->warning == WARN_REPLICA_TIMEOUT ||
			  e->warning == WARN_BACKLOG;

	fact = log_fact(r, is_symptom ? IF_SYMPTOM : kinds[effect], self, e, "%s%s %s",
			is_host ? "a server process on " : "",
			effect == IMPLIES_CONTEXT ? "a server" : self->name, text);
	if (effect != IMPLIES_CONTEXT && e->at_ms - self->warned_ms[e->warning] > INCIDENT_GAP_MS)
		log_event(r, EVENT_PROBLEM, r->self, fact->text);
	self->warned_ms[e->warning] = fact->to_ms;
}

static bool had_history(const struct log_replay *r, const struct logged_node *replica)
{
	if (replica->data.request)
		return replica->data.request->number > 1;
	if (r->e->kind != LOG_SERVES_FULL)
		return false;
	if (r->e->warning || r->e->number)
		return true;
	return r->e->id && !replica->last && !r->nodes[r->self->id].is_new &&
	       r->default_kind != KIND_CLUSTER;
}

/* A replica's first sync is no trouble. */
static void log_resync(struct log_replay *r, const struct node *replica, const struct node *master)
{
	const struct logged_node *n = &r->nodes[replica->id];
	bool has_history = had_history(r, n);
	bool is_first = !has_history && !n->has_restarted && !n->data.synced && n->resync_ms == 0 &&
			(n->start || replica != r->self);
	char detail[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	text_format(detail, sizeof(detail), "full resync from %s",
		    master ? endpoint_format(&master->addr, addr) : "its master");
	model_event_of(
	    r->m, replica,
	    (struct event_args){
		.kind = EVENT_RESYNC, .detail = detail, .by = r->self, .use_severity = is_first});
	log_fact(r, is_first ? IF_START : IF_RESYNC, n, r->e, "%s started a full resync", n->name);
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
	log_resync(r, replica, master);
	r->nodes[replica->id].resync_ms = now_ms;
}

static void log_once(struct log_replay *r, enum event_kind kind, uint64_t *seq)
{
	if (*seq != 0)
		model_event_second(r->m, *seq, r->self);
	else
		*seq = log_event(r, kind, r->about, NULL);
}

/* No line reports the end of a suspicion. */
static void apply_failure(struct log_replay *r, struct logged_node *n)
{
	if (r->e->kind == LOG_PFAIL) {
		if (r->e->at_ms - n->pfail_ms > SUSPICION_MS)
			n->pfail_seq = 0;
		n->pfail_ms = r->e->at_ms;
		log_once(r, EVENT_NODE_PFAIL, &n->pfail_seq);
	} else if (r->e->kind == LOG_FAIL) {
		log_once(r, EVENT_NODE_FAIL, &n->fail_seq);
	} else if (n->fail_seq != 0) {
		log_event(r, EVENT_NODE_FAIL_OVER, r->about, NULL);
		n->pfail_seq = n->fail_seq = 0;
	}
}

/* A node that has left the cluster stays down, which must not hide a later outage. */
static void apply_cluster_state(struct log_replay *r, struct logged_node *self, bool is_down)
{
	const struct deployment *d = deployment_of(r);

	if (is_down ? r->e->at_ms - r->cluster_down_ms > SUSPICION_MS
		    : self->cluster_down && r->cluster_down_ms != 0) {
		r->cluster_down_ms = is_down ? r->e->at_ms : 0;
		model_event(r->m, &(struct event_args){.kind = is_down ? EVENT_CLUSTER_DOWN
								       : EVENT_CLUSTER_UP,
						       .deployment_id = d->id,
						       .subject = d->name,
						       .by = r->self});
	}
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
	log_fact(r, IF_FAULT, self, r->e, "%s", detail)->repeats = 0;
}

/* The command is routine for a new server, and for a replaced master and its replicas. */
static void apply_replicaof(struct log_replay *r, struct logged_node *self)
{
	const struct log_entry *e = r->e;
	const struct logged_node *to = &r->nodes[r->about ? r->about->id : 0];
	const char *master = r->about ? to->name : "another server";
	bool was_in_use = !self->start || e->at_ms - self->start->at_ms > INCIDENT_GAP_MS ||
			  self->data.synced ||
			  (self->served_ms != 0 && e->at_ms - self->served_ms > RETRY_MS);

	self->data.is_diverted = log_is_manual(e) && was_in_use && !self->replacement &&
				 !(to->is_master && to->origin_id != 0 && !self->data.was_master);
	if (log_is_manual(e))
		log_fact(r, self->data.is_diverted ? IF_REQUEST : IF_OPERATOR, self, e,
			 "a client%s made %s a replica of %s",
			 e->is_anonymous ? " or Sentinel" : "", self->name, master);
	else if (r->default_kind != KIND_SENTINEL)
		log_fact(r, IF_REPOINT, self, e, "%s was made a replica of %s", self->name, master);
}

/* The last line does not prove it, because a cluster's replica starts with a master's letter. */
static bool was_cluster_master(const struct logged_node *n)
{
	bool awaits_demotion = n->replacement && !(n->demotion && n->demotion > n->replacement);

	return n->is_master || awaits_demotion || n->last->kind == LOG_NEW_MASTER;
}

static void apply_new_link(struct log_replay *r, struct logged_node *self)
{
	const struct log_entry *e = r->e, *last = self->last;

	if (e->kind == LOG_REPLICAOF)
		apply_replicaof(r, self);
	if (!last || last->role != ROLE_MASTER || e->role != ROLE_REPLICA)
		return;
	if (r->logs->writers[e->writer].is_cluster && !was_cluster_master(self))
		return;
	node_say_role(r->m, r->self, WHAT_ELSE);
	log_fact(r, IF_REPOINT, self, e, "%s became a replica", self->name)->repeats = 0;
	self->demotion = e;
	log_data_demotion(r, self);
}

static void log_own_events(struct log_replay *r, struct logged_node *self)
{
	switch (r->e->kind) {
	case LOG_SENTINEL_EVENT:
		apply_sentinel_event(r);
		add_sentinel_fact(r, self);
		break;
	case LOG_STARTED:
		apply_start(r, self);
		break;
	case LOG_SHUTDOWN:
	case LOG_EXITED:
		apply_exit(r, self, r->e->number ? "was shut down by a signal" : "was shut down");
		break;
	case LOG_CRASHED:
		apply_exit(r, self, "crashed");
		break;
	case LOG_PFAIL:
	case LOG_FAIL:
	case LOG_FAIL_OVER:
		if (r->about)
			apply_failure(r, &r->nodes[r->about->id]);
		break;
	case LOG_MASTER_LOST:
		if (r->e->number == 0 && (r->about || !r->master))
			log_fact(r, IF_LINK, self, r->e, "%s lost the connection to its master",
				 self->name);
		break;
	case LOG_SHUTDOWN_FAILED:
		cancel_shutdown(r, self);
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
		/* Before Redis 6.2, this is the first line of a demoted master. */
		if (self->last && self->last->kind == LOG_NEW_MASTER)
			apply_new_link(r, self);
		break;
	case LOG_CONNECTING:
	case LOG_REPLICAOF:
		apply_new_link(r, self);
		break;
	default:
		break;
	}
}

static void remember_own_line(struct log_replay *r, struct logged_node *self)
{
	enum log_kind kind = r->e->kind;

	if (kind == LOG_REQUESTED)
		self->request = r->e;
	/* These two precede the line about the start. */
	if (kind == LOG_PORT || kind == LOG_OWN_ID)
		return;
	self->last = r->e;
	if (r->e->at_ms + r->e->span_ms > self->last_ms)
		self->last_ms = r->e->at_ms + r->e->span_ms;
}

/* A server can restart at another address. */
static void follow_server(struct log_replay *r)
{
	uint32_t *last_id = &r->server_nodes[r->logs->writers[r->e->writer].server];
	struct logged_node *self = &r->nodes[r->self->id];

	if (*last_id != 0 && *last_id != self->id && !self->last)
		log_outages_move(r, &r->nodes[*last_id], self);
	*last_id = self->id;
	self->has_moved = false;
}

static void apply_entry(struct log_replay *r)
{
	uint64_t seq = event_log_last_seq(r->m->events);
	uint32_t last_id = r->m->last_failover_id;
	char place[LOG_PLACE_BYTES];

	r->writer_nodes[r->e - r->logs->entries] = r->self->id;
	if (r->e->warning != WARN_NONE)
		apply_warning(r, &r->nodes[r->self->id]);
	if (!r->logs->writers[r->e->writer].is_host && !r->e->is_failed_start) {
		follow_server(r);
		log_own_events(r, &r->nodes[r->self->id]);
		log_data_apply(r);
		log_outages_apply(r);
		log_failovers_apply(r, last_id);
		remember_own_line(r, &r->nodes[r->self->id]);
	}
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
	log_outages_finish(r);
	free(r);
	return m;
}
