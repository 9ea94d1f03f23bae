#include "analysis/replies/evidence.h"

#include "analysis/replies/reply_sources.h"
#include "base/text.h"

#define PEERS_LIST ASK_NONE /* the list in which Sentinels or cluster nodes describe the server */
#define KINDS_MAX  20

static const struct evidence_row {
	enum question question;
	const char *fields;
	bool compares;
	enum problem_kind problems[KINDS_MAX];
	enum event_kind events[KINDS_MAX];
} rows[] = {
    {.question = PEERS_LIST,
     .fields = "flags|ping|pong|down-time|down-after|link-state",
     .problems = {PROBLEM_MASTER_DOWN, PROBLEM_MASTER_CALLED_DOWN, PROBLEM_MASTER_STUCK,
		  PROBLEM_DOWN, PROBLEM_DOWN_UNCHECKED, PROBLEM_CALLED_DOWN, PROBLEM_NODE_DOUBTED,
		  PROBLEM_HIDDEN, PROBLEM_SLOTS_LOST, PROBLEM_BUS_CLOSED, PROBLEM_NETWORK},
     .events = {EVENT_NODE_PFAIL, EVENT_NODE_PFAIL_OVER, EVENT_NODE_FAIL, EVENT_NODE_FAIL_OVER}},
    {.question = ASK_INFO,
     .fields = "role:|master_host|master_port|replid|repl_offset|keys=",
     .compares = true,
     .problems = {PROBLEM_SECOND_MASTER, PROBLEM_SECOND_MASTER_KEPT, PROBLEM_SECOND_MASTER_IDLE,
		  PROBLEM_SECOND_MASTER_REFUSES, PROBLEM_SPLIT_BRAIN, PROBLEM_NOT_MASTER,
		  PROBLEM_CAPTURED, PROBLEM_CAPTURE_SYNCS, PROBLEM_ORPHANED,
		  PROBLEM_MASTER_OF_ITSELF, PROBLEM_REPLICA_OF_ITSELF, PROBLEM_FOLLOWS_ITS_REPLICA,
		  PROBLEM_DATA_AT_STAKE, PROBLEM_DATA_AT_OLD_MASTER, PROBLEM_WRITES_KEPT,
		  PROBLEM_SHARED_HISTORY},
     .events = {EVENT_OWN_ROLE_CHANGED, EVENT_CAPTURED, EVENT_WRITES_KEPT, EVENT_WRITES_LOST}},
    {.question = ASK_INFO,
     .fields = "role:|master_host|master_port|master_link|last_io|master_sync",
     .problems = {PROBLEM_LINK_DOWN, PROBLEM_CUT_OFF, PROBLEM_RECONNECTS, PROBLEM_STRANDED,
		  PROBLEM_STALE, PROBLEM_UPSTREAM_MOVED, PROBLEM_HALF_OPEN},
     .events = {EVENT_REPLICA_STUCK, EVENT_REPLICA_STUCK_OVER}},
    {.question = ASK_INFO,
     .fields = "role:|repl_offset|offset=|last_io|backlog_size",
     .compares = true,
     .problems = {PROBLEM_BEHIND, PROBLEM_UNACKNOWLEDGED, PROBLEM_RESYNC_AHEAD,
		  PROBLEM_RESYNC_RISK}},
    {.question = ASK_INFO,
     .fields = "role:|master_link|master_sync|sync_full|sync_partial|state=",
     .compares = true,
     .problems = {PROBLEM_RESYNC_RUNS, PROBLEM_RESYNC_FAILS, PROBLEM_RELINKS,
		  PROBLEM_RELINKS_BEFORE},
     .events = {EVENT_RESYNC, EVENT_LINK_FLAPS}},
    {.question = ASK_INFO,
     .fields = "role:|connected_slaves|good_slaves|state=|link_status|priority",
     .compares = true,
     .problems = {PROBLEM_REPLICAS_FEW, PROBLEM_UNREPLICATED, PROBLEM_NO_HEALTHY_REPLICA,
		  PROBLEM_NO_REPLICA, PROBLEM_REPLICAS_MISSING, PROBLEM_NO_CANDIDATE,
		  PROBLEM_REPLICAS_BARRED, PROBLEM_REPLICAS_DOWN}},
    {.question = ASK_INFO,
     .fields = "used_memory:|maxmemory|evicted_keys|not_counted|_OOM",
     .problems = {PROBLEM_OUT_OF_MEMORY, PROBLEM_MEMORY_SHORT, PROBLEM_MEMORY_ABOVE,
		  PROBLEM_SLOW_EVICTION},
     .events = {EVENT_EVICTIONS, EVENT_EVICTIONS_OVER}},
    {.question = ASK_INFO,
     .fields = "rdb_last|aof_last|aof_enabled|fsync|MISCONF",
     .problems = {PROBLEM_CANNOT_SAVE, PROBLEM_SAVES_FAIL, PROBLEM_DISK_FAILS, PROBLEM_DISK_BARS,
		  PROBLEM_REPLICA_DISK, PROBLEM_SLOW_FSYNC, PROBLEM_SLOW_DISK},
     .events = {EVENT_SAVE_FAILED}},
    {.question = ASK_INFO,
     .fields = "loading|uptime_in_seconds",
     .problems = {PROBLEM_LOADING, PROBLEM_MASTER_LOADS}},
    {.question = ASK_INFO,
     .fields = "connected_clients|maxclients|blocked_clients|connections|paused",
     .problems = {PROBLEM_FULL, PROBLEM_NEARLY_FULL, PROBLEM_REJECTS_CLIENTS, PROBLEM_LEAK,
		  PROBLEM_PAUSED, PROBLEM_PAUSE_BEGINS, PROBLEM_CLIENTS_MISSING,
		  PROBLEM_SLOW_CONNECTIONS},
     .events = {EVENT_CLIENTS_REFUSED, EVENT_CLIENTS_REFUSED_OVER, EVENT_CLIENTS_DOUBLED}},
    {.question = ASK_INFO,
     .fields = "role:|error|acl_access",
     .problems = {PROBLEM_WRITES_TO_REPLICA, PROBLEM_WRONG_LOGINS, PROBLEM_NO_LOGINS,
		  PROBLEM_COMMANDS_FAIL, PROBLEM_COMMANDS_FORBIDDEN, PROBLEM_REDIRECTS,
		  PROBLEM_SCRIPTS_UNKNOWN},
     .events = {EVENT_CLIENT_ERRORS, EVENT_CLIENT_ERRORS_OVER}},
    {.question = ASK_INFO,
     .fields = "role:|run_id|uptime_in_seconds|master_repl|keys=|keys_loaded",
     .compares = true,
     .problems = {PROBLEM_DATA_LOST, PROBLEM_DATA_DOUBTED, PROBLEM_KEYS_DELETED,
		  PROBLEM_KEYS_MISSING, PROBLEM_RESTARTS},
     .events = {EVENT_DATA_LOST, EVENT_FLUSHED, EVENT_RESTARTED}},
    {.question = ASK_INFO, .fields = "tilt", .problems = {PROBLEM_IN_TILT}},
    {.question = ASK_SENTINEL_CKQUORUM,
     .fields = "",
     .problems = {PROBLEM_CKQUORUM_FAILS, PROBLEM_SENTINELS_FEW, PROBLEM_SENTINELS_MISSING,
		  PROBLEM_QUORUM_TOO_HIGH}},
    {.question = ASK_SENTINEL_SENTINELS,
     .fields = "flags|runid|last-hello|last-ok-ping",
     .problems = {PROBLEM_SENTINELS_CUT_OFF, PROBLEM_SENTINELS_APART, PROBLEM_SENTINELS_UNKNOWN,
		  PROBLEM_SAME_ID}},
    {.question = PEERS_LIST,
     .fields = "ip:|port:|flags|epoch|quorum|down-after|failover|parallel|slots",
     .compares = true,
     .problems = {PROBLEM_DISAGREEMENT, PROBLEM_MASTER_DISPUTED, PROBLEM_FAILOVER_RUNS},
     .events = {EVENT_DISAGREEMENT, EVENT_DISAGREEMENT_OVER}},
    {.question = ASK_CLUSTER_INFO,
     .fields = "cluster_state|cluster_slots|known_nodes|cluster_size|epoch",
     .problems = {PROBLEM_CLUSTER_DOWN, PROBLEM_CLUSTER_UNCREATED, PROBLEM_NODE_UNJOINED,
		  PROBLEM_NODES_REFUSE, PROBLEM_SLOTS_UNCOVERED, PROBLEM_SLOTS_DROPPED},
     .events = {EVENT_CLUSTER_DOWN, EVENT_CLUSTER_UP, EVENT_CLUSTER_EPOCH}},
    {.question = ASK_CLUSTER_NODES,
     .fields = "",
     .problems = {PROBLEM_SLOT_HALF_OPEN, PROBLEM_MIGRATION_STALLED, PROBLEM_NODE_MOVED,
		  PROBLEM_ENTRY_REPLACED, PROBLEM_ENTRY_PHANTOM, PROBLEM_BUS_HANDSHAKE},
     .events = {EVENT_SLOTS_MOVED, EVENT_REPLICA_MOVED, EVENT_ADDRESS_CHANGED}},
};

static const struct evidence_row *row_of(enum problem_kind problem, enum event_kind event)
{
	static const struct evidence_row whole_info = {.question = ASK_INFO, .fields = ""};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		for (size_t k = 0; k < KINDS_MAX; k++)
			if ((problem != PROBLEM_NONE && rows[i].problems[k] == problem) ||
			    (event != EVENT_UNKNOWN && rows[i].events[k] == event))
				return &rows[i];
	return &whole_info;
}

static enum question peers_list(const struct model *m, const struct node *n, bool of_group)
{
	if (n && n->member)
		return ASK_CLUSTER_NODES;
	if (!n || of_group || node_is_master_of(m, n, model_group(m, n->group_id)))
		return ASK_SENTINEL_MASTERS;
	if (n->is_sentinel)
		return ASK_SENTINEL_SENTINELS;
	/* An old master has no group until the Sentinels list it as a replica. */
	return n->group_id != 0 ? ASK_SENTINEL_REPLICAS : ASK_SENTINEL_MASTERS;
}

static struct evidence evidence_of(const struct model *m, const struct evidence_row *row,
				   const struct node *n, const struct group *g)
{
	struct evidence found = {reply_subject_of(m, n, g), row->question, row->fields};

	found.subject.compares |= row->compares;
	if (!n && g)
		n = model_node(m, g->master_id);
	if (row->question == PEERS_LIST)
		found.question = peers_list(m, n, row->compares);
	return found;
}

static void pin(struct reply_subject *s, int64_t at_ms, int64_t wall_ms)
{
	s->is_pinned = true;
	s->at_ms = at_ms;
	s->wall_ms = wall_ms;
}

struct evidence evidence_of_problem(const struct model *m, const struct problem *p,
				    const struct node *fallback)
{
	const struct node *n = model_node(m, p->node_id);
	const struct group *g = model_group(m, p->group_id);
	struct evidence found =
	    evidence_of(m, row_of(p->kind, EVENT_UNKNOWN), n || g ? n : fallback, g);
	bool is_past = p->kind == PROBLEM_DATA_LOST || p->kind == PROBLEM_KEYS_DELETED;

	if (is_past && p->since_ms != 0)
		pin(&found.subject, p->since_ms, model_wall_ms(m, p->since_ms));
	if (p->kind == PROBLEM_PERMISSION_LACKS && n)
		found.question = n->refused;
	return found;
}

static void add_senders(struct reply_subject *s, const struct event *e)
{
	for (size_t i = 0; i < e->source_count && i < EVENT_SOURCES_MAX; i++)
		if (endpoint_parse(&s->senders[s->sender_count].addr, e->sources[i].addr, 0))
			s->senders[s->sender_count++].at_ms = e->sources[i].mono_ms;
}

struct evidence evidence_of_event(const struct model *m, const struct event *e,
				  const struct node *fallback)
{
	const struct deployment *d = model_deployment(m, e->deployment_id);
	const struct node *n = model_node(m, e->node_id);
	const struct group *g = model_group(m, e->group_id);
	struct evidence found =
	    evidence_of(m, row_of(PROBLEM_NONE, e->kind), n || g ? n : fallback, g);
	struct reply_subject *s = &found.subject;
	struct endpoint addr;

	if (event_kind_info(e->kind)->origin == ORIGIN_SENTINEL)
		found.question = ASK_MESSAGE;
	if (found.question == ASK_MESSAGE || (d && d->kind == KIND_CLUSTER && event_is_by_nodes(e)))
		add_senders(s, e);
	if (!n && endpoint_parse(&addr, e->addr, 0)) /* the server may have left since */
		s->server = addr;
	else if (!n && !g && s->sender_count > 0)
		s->server = s->senders[0].addr;
	if (!n) /* the id is that of another server */
		s->cluster_id[0] = '\0';
	if (e->kind == EVENT_REFUSED)
		found.question = (enum question)e->n[REFUSED_QUESTION];
	pin(s, e->mono_ms, e->wall_ms);
	text_format(s->event, sizeof(s->event), "%s", e->name);
	return found;
}
