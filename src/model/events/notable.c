/*
 * Decides which events are notable. A failover causes about thirty events, and most are steps that
 * another event summarizes. A new kind is notable unless it is listed here.
 */
#include <string.h>

#include "model/events/event_ring.h"

#define BRIEF_MS          1000
#define SEARCH_EVENTS_MAX 512 /* bounds the search during a flood of events */

/* The kinds that are not notable, grouped by the event that summarizes them. */
static const bool is_step[EVENT_KIND_COUNT] = {
    /* summarized by +try-failover, +promoted-slave, +switch-master and +failover-end */
    [EVENT_NEW_EPOCH] = true,
    [EVENT_VOTE_FOR_LEADER] = true,
    [EVENT_ELECTED_LEADER] = true,
    [EVENT_FAILOVER_SELECT_SLAVE] = true,
    [EVENT_SELECTED_SLAVE] = true,
    [EVENT_FAILOVER_SEND_SLAVEOF_NOONE] = true,
    [EVENT_FAILOVER_WAIT_PROMOTION] = true,
    [EVENT_FAILOVER_RECONF_SLAVES] = true,
    [EVENT_SLAVE_RECONF_SENT] = true,
    [EVENT_SLAVE_RECONF_SENT_BE] = true,
    [EVENT_SLAVE_RECONF_INPROG] = true,
    [EVENT_SLAVE_RECONF_DONE] = true,
    [EVENT_CONFIG_UPDATE_FROM] = true,
    /* summarized by +role-changed */
    [EVENT_ROLE_CHANGE] = true,
    [EVENT_ROLE_CHANGE_BAD] = true,
    [EVENT_CONVERT_TO_SLAVE] = true,
    /* summarized by -sdown */
    [EVENT_ODOWN_OVER] = true,
    /* summarized by +link-lost and +node-fail */
    [EVENT_CLUSTER_EPOCH] = true,
    [EVENT_NODE_PFAIL] = true,
    [EVENT_NODE_PFAIL_OVER] = true,
    /* discovery of Sentinels and replicas, which repeats after each failover */
    [EVENT_SLAVE] = true,
    [EVENT_SENTINEL] = true,
    [EVENT_SENTINEL_INVALID_ADDR] = true,
    [EVENT_SENTINEL_ADDRESS_UPDATE] = true,
    [EVENT_DUP_SENTINEL] = true,
    [EVENT_NODE_JOINED] = true,
};

bool event_is_of_link(const struct event *e)
{
	return e->kind == EVENT_LINK_LOST || e->kind == EVENT_LINK_BACK;
}

bool event_is_notable(const struct event *e)
{
	if (e->severity == SEVERITY_CRITICAL)
		return true;
	if (event_is_of_link(e))
		return !e->n[LINK_IS_MINOR] && (!e->brief || e->n[LINK_SERVERS] > 0);
	if (e->kind == EVENT_ACTION)
		return !e->n[CHECK_IS_PENDING];
	return !is_step[e->kind];
}

static void mark_loss_before_setup(struct event_log *log, size_t index)
{
	const struct event *end = event_slot(log, index);

	for (size_t back = 1; back <= index && back <= SEARCH_EVENTS_MAX; back++) {
		struct event *e = event_slot(log, index - back);

		if (e->kind == EVENT_LINK_LOST && e->servers <= 1 &&
		    strcmp(e->addr, end->addr) == 0) {
			e->n[LINK_IS_MINOR] = 1;
			return;
		}
	}
}

void event_summarize_links(struct event_log *log, size_t index)
{
	const struct event *summary = event_slot(log, index);
	int64_t within_ms =
	    summary->kind == EVENT_LINK_LOST ? LINKS_LOST_WITHIN_MS : LINKS_BACK_WITHIN_MS;

	if (summary->kind == EVENT_LINK_BACK && summary->n[LINK_IS_SETUP])
		mark_loss_before_setup(log, index);
	if (!event_is_of_link(summary) || summary->n[LINK_SERVERS] <= 0)
		return;
	for (size_t back = 1; back <= index && back <= SEARCH_EVENTS_MAX; back++) {
		struct event *e = event_slot(log, index - back);

		if (summary->mono_ms - e->mono_ms > within_ms)
			return;
		if (!event_is_of_link(e) || e->deployment_id != summary->deployment_id)
			continue;
		if (e->kind != summary->kind)
			return;
		e->n[LINK_IS_MINOR] = 1;
	}
}

/*
 * Marks a disconnect and its reconnect within BRIEF_MS as not notable. A server closes its
 * connections whenever it is reconfigured for another master.
 */
void event_pair_brief(struct event_log *log, size_t index)
{
	struct event *end = event_slot(log, index);

	if (end->kind != EVENT_LINK_BACK || end->servers > 1)
		return;
	for (size_t back = 1; back <= index && back <= SEARCH_EVENTS_MAX; back++) {
		struct event *e = event_slot(log, index - back);

		if (end->mono_ms - e->mono_ms > BRIEF_MS)
			return;
		if (e->node_id != end->node_id || e->kind != EVENT_LINK_LOST || e->servers > 1)
			continue;
		e->brief = end->brief = true;
		return;
	}
}
