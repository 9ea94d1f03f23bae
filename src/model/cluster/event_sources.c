/*
 * Adds cluster nodes as further sources of a recent event when their replies confirm it. Nodes are
 * polled in rotation, so they report the same change at different times.
 */
#include <string.h>

#include "model/cluster/cluster_store.h"

#define SEARCH_EVENTS_MAX 512 /* bounds the search during a flood of events */

static const struct cluster_node_line *line_of(const struct cluster_nodes_facts *f,
					       const struct node *n)
{
	for (size_t i = 0; i < f->count; i++)
		if (strcmp(f->lines[i].id, n->cluster_id) == 0)
			return &f->lines[i];
	return NULL;
}

static bool line_confirms(const struct event *e, const struct node *n,
			  const struct cluster_node_line *line)
{
	bool self = line->flags & CFLAG_MYSELF, down = line->flags & (CFLAG_PFAIL | CFLAG_FAIL);

	switch (e->kind) {
	case EVENT_NODE_PFAIL:
	case EVENT_NODE_FAIL:
		return down && !self;
	case EVENT_NODE_PFAIL_OVER:
	case EVENT_NODE_FAIL_OVER:
		return !down && !(line->flags & CFLAG_NOADDR);
	case EVENT_SLOTS_MOVED:
		return slots_are_same(n->member, line);
	case EVENT_NODE_JOINED:
		return !(line->flags & CFLAG_HANDSHAKE);
	case EVENT_REPLICA_MOVED:
		return strcmp(line->master_id, n->member->master_id) == 0;
	case EVENT_ADDRESS_CHANGED:
		return endpoint_equal(&line->addr, &n->addr);
	default:
		return false;
	}
}

static bool reply_confirms(const struct model *m, const struct event *e, const struct node *by,
			   const struct cluster_nodes_facts *f)
{
	const struct node *n = model_node(m, e->node_id);
	const struct cluster_node_line *line = f && n && n->member ? line_of(f, n) : NULL;

	if (e->kind == EVENT_CLUSTER_EPOCH)
		return by->cluster_info.current_epoch == e->n[EPOCH_NOW];
	return line && line_confirms(e, n, line);
}

static bool is_failure_event(enum event_kind kind)
{
	return kind == EVENT_NODE_PFAIL || kind == EVENT_NODE_FAIL;
}

static bool is_recovery_event(enum event_kind kind)
{
	return kind == EVENT_NODE_PFAIL_OVER || kind == EVENT_NODE_FAIL_OVER;
}

/* True if a later event about the same node repeats or reverses e. */
static bool is_outdated(const struct event_log *log, const struct event *e)
{
	const struct event *later;

	for (uint64_t seq = e->seq + 1; (later = event_log_from(log, seq)); seq++)
		if (later->node_id == e->node_id &&
		    (later->kind == e->kind ||
		     (is_failure_event(later->kind) && is_recovery_event(e->kind)) ||
		     (is_recovery_event(later->kind) && is_failure_event(e->kind))))
			return true;
	return false;
}

void cluster_add_event_sources(struct model *m, const struct deployment *d, const struct node *by,
			       const struct cluster_nodes_facts *f)
{
	size_t count = event_log_count(m->events);

	for (size_t back = 1; back <= count && back <= SEARCH_EVENTS_MAX; back++) {
		const struct event *e = event_log_at(m->events, count - back);

		if (m->now_ms - e->mono_ms >= EVENT_SECONDED_MS)
			return;
		if (e->deployment_id == d->id && event_is_by_nodes(e) &&
		    reply_confirms(m, e, by, f) && !is_outdated(m->events, e))
			model_event_second(m, e->seq, by);
	}
}
