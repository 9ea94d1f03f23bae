#include "features/replies/evidence.h"

#include "features/replies/reply_sources.h"
#include "base/text.h"

#define PEERS_LIST ASK_NONE /* the list in which Sentinels or cluster nodes describe the server */
#define EVENTS_MAX 4

static const struct evidence_row {
	enum question question;
	const char *fields;
	bool compares;
	enum event_kind events[EVENTS_MAX];
} rows[EVIDENCE_COUNT] = {
    [EVIDENCE_WHOLE_INFO] = {.question = ASK_INFO, .fields = ""},
    [EVIDENCE_PEER_FLAGS] = {.question = PEERS_LIST,
			     .fields = "flags|ping|pong|down-time|down-after|link-state",
			     .events = {EVENT_NODE_PFAIL, EVENT_NODE_PFAIL_OVER, EVENT_NODE_FAIL,
					EVENT_NODE_FAIL_OVER}},
    [EVIDENCE_ROLES] = {.question = ASK_INFO,
			.fields = "role:|master_host|master_port|replid|repl_offset|keys=",
			.compares = true,
			.events = {EVENT_OWN_ROLE_CHANGED, EVENT_CAPTURED, EVENT_WRITES_KEPT,
				   EVENT_WRITES_LOST}},
    [EVIDENCE_LINK] = {.question = ASK_INFO,
		       .fields = "role:|master_host|master_port|master_link|last_io|master_sync",
		       .events = {EVENT_REPLICA_STUCK, EVENT_REPLICA_STUCK_OVER}},
    [EVIDENCE_OFFSETS] = {.question = ASK_INFO,
			  .fields = "role:|repl_offset|offset=|last_io|backlog_size",
			  .compares = true},
    [EVIDENCE_RESYNCS] = {.question = ASK_INFO,
			  .fields = "role:|master_link|master_sync|sync_full|sync_partial|state=",
			  .compares = true,
			  .events = {EVENT_RESYNC, EVENT_LINK_FLAPS}},
    [EVIDENCE_REPLICAS] = {.question = ASK_INFO,
			   .fields =
			       "role:|connected_slaves|good_slaves|state=|link_status|priority",
			   .compares = true},
    [EVIDENCE_MEMORY] = {.question = ASK_INFO,
			 .fields = "used_memory:|maxmemory|evicted_keys|not_counted|_OOM",
			 .events = {EVENT_EVICTIONS, EVENT_EVICTIONS_OVER}},
    [EVIDENCE_PERSISTENCE] = {.question = ASK_INFO,
			      .fields = "rdb_last|aof_last|aof_enabled|fsync|MISCONF",
			      .events = {EVENT_SAVE_FAILED}},
    [EVIDENCE_LOADING] = {.question = ASK_INFO, .fields = "loading|uptime_in_seconds"},
    [EVIDENCE_CONNECTIONS] = {.question = ASK_INFO,
			      .fields =
				  "connected_clients|maxclients|blocked_clients|connections|paused",
			      .events = {EVENT_CLIENTS_REFUSED, EVENT_CLIENTS_REFUSED_OVER,
					 EVENT_CLIENTS_DOUBLED}},
    [EVIDENCE_ERRORS] = {.question = ASK_INFO,
			 .fields = "role:|error|acl_access",
			 .events = {EVENT_CLIENT_ERRORS, EVENT_CLIENT_ERRORS_OVER}},
    [EVIDENCE_DATA] = {.question = ASK_INFO,
		       .fields = "role:|run_id|uptime_in_seconds|master_repl|keys=|keys_loaded",
		       .compares = true,
		       .events = {EVENT_DATA_LOST, EVENT_FLUSHED, EVENT_RESTARTED}},
    [EVIDENCE_TILT] = {.question = ASK_INFO, .fields = "tilt"},
    [EVIDENCE_CKQUORUM] = {.question = ASK_SENTINEL_CKQUORUM, .fields = ""},
    [EVIDENCE_SENTINELS] = {.question = ASK_SENTINEL_SENTINELS,
			    .fields = "flags|runid|last-hello|last-ok-ping"},
    [EVIDENCE_PEER_VIEWS] = {.question = PEERS_LIST,
			     .fields =
				 "ip:|port:|flags|epoch|quorum|down-after|failover|parallel|slots",
			     .compares = true,
			     .events = {EVENT_DISAGREEMENT, EVENT_DISAGREEMENT_OVER}},
    [EVIDENCE_CLUSTER_STATE] = {.question = ASK_CLUSTER_INFO,
				.fields =
				    "cluster_state|cluster_slots|known_nodes|cluster_size|epoch",
				.events = {EVENT_CLUSTER_DOWN, EVENT_CLUSTER_UP,
					   EVENT_CLUSTER_EPOCH}},
    [EVIDENCE_CLUSTER_NODES] = {.question = ASK_CLUSTER_NODES,
				.fields = "",
				.events = {EVENT_SLOTS_MOVED, EVENT_REPLICA_MOVED,
					   EVENT_ADDRESS_CHANGED}},
};

static const struct evidence_row *row_of_event(enum event_kind event)
{
	for (size_t i = 0; i < EVIDENCE_COUNT && event != EVENT_UNKNOWN; i++)
		for (size_t k = 0; k < EVENTS_MAX; k++)
			if (rows[i].events[k] == event)
				return &rows[i];
	return &rows[EVIDENCE_WHOLE_INFO];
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
	const struct problem_row *row = problem_row(p->kind);
	struct evidence found = evidence_of(m, &rows[row->evidence], n || g ? n : fallback, g);

	if (row->has_past_evidence && p->since_ms != 0)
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
	struct evidence found = evidence_of(m, row_of_event(e->kind), n || g ? n : fallback, g);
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
