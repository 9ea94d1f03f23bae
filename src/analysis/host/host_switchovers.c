#include "analysis/host/host_switchovers.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "analysis/failover/successor.h"
#include "analysis/health/health.h"
#include "analysis/failover/ranking.h"
#include "model/replication/full_resync.h"

bool host_replica_is_ready(const struct model *m, const struct node *n, char *why, size_t size)
{
	const char *reason = NULL;
	if (!node_answers(n))
		reason = "does not answer";
	else if (server_last_role(n) != ROLE_REPLICA)
		reason = "is no replica";
	else if (full_resync_is_running(m, n))
		reason = "copies its master's data";
	else if (!server_was_linked(n))
		reason = "is not in sync: it has no link to its master";
	text_format(why, size, "%s", reason ? reason : "");
	return reason == NULL;
}

bool node_is_serving_master(const struct model *m, const struct group *g, const struct node *n)
{
	return node_is_master_of(m, n, g) && !node_is_former_master(n);
}

/* True if the replica is ready and the failover rules allow it. Otherwise writes the reason. */
static bool is_eligible(const struct model *m, const struct forecast_replica *r,
			const struct node *n, char *why, size_t size)
{
	char reasons[FORECAST_REASONS_BYTES], addr[ENDPOINT_TEXT_BYTES], state[SENTENCE_BYTES];
	bool ready = host_replica_is_ready(m, n, state, sizeof(state));
	if (ready && r->passed_over == 0)
		return true;
	endpoint_format(&n->addr, addr);
	if (!ready)
		text_format(why, size, "%s %s", addr, state);
	else
		text_format(why, size, "%s cannot be promoted: %s", addr,
			    forecast_main_reason(r, reasons));
	return false;
}

/* True if n replicates from a replica on host h, and so is cut off when h stops. */
static bool replicates_via_host(const struct model *m, const struct host *h, const struct group *g,
				const struct node *n, char *why, size_t size)
{
	const struct node *up = model_node(m, n->upstream_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (!up || !host_has(h, up->id) || node_is_serving_master(m, g, up))
		return false;
	text_format(why, size, "%s gets its data from a replica here",
		    endpoint_format(&n->addr, addr));
	return true;
}

/* False if a switchover to n would harm clients. A failover after a crash has no such check. */
static bool is_safe_for_clients(const struct model *m, const struct group *g, const struct node *n,
				enum forecast_case which, struct successor *s, char *why,
				size_t size)
{
	*s = (struct successor){.state = SUCCESSOR_FINE};
	if (which == FORECAST_MANUAL)
		successor_of(m, g, n, true, s);
	if (s->state == SUCCESSOR_WORSE)
		successor_text(n, s, why, size);
	return s->state != SUCCESSOR_WORSE;
}

const struct node *host_replica_elsewhere(const struct model *m, const struct host *h,
					  const struct group *g, enum forecast_case which,
					  int64_t now_ms, bool *worse, char *why, size_t size)
{
	struct forecast *f = mem_alloc(sizeof(*f));
	const struct node *found = NULL;
	size_t here = 0;
	bool any_worse = false;
	why[0] = '\0';
	forecast_group(m, g, which, now_ms, f, NULL);
	for (size_t i = 0; i < f->count; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);
		char reason[SENTENCE_BYTES];
		struct successor s = {.state = SUCCESSOR_FINE};
		if (!n || host_has(h, n->id)) {
			here += n != NULL;
			continue;
		}
		bool loses_upstream = which == FORECAST_CRASH &&
				      replicates_via_host(m, h, g, n, reason, sizeof(reason));
		if (!loses_upstream && is_eligible(m, &f->replicas[i], n, reason, sizeof(reason)) &&
		    is_safe_for_clients(m, g, n, which, &s, reason, sizeof(reason))) {
			found = ranking_better(m, g, RANK_FOR_SWITCHOVER, found, n);
		} else if (why[0] == '\0' || (s.state == SUCCESSOR_WORSE && !any_worse)) {
			/* Prefers a reason that the operator can fix to "replica is down". */
			text_format(why, size, "%s", reason);
		}
		any_worse |= s.state == SUCCESSOR_WORSE;
	}
	if (found && which == FORECAST_MANUAL) {
		bool writable = successor_leaves_writable(m, g, why, size);
		any_worse |= writable;
		found = writable ? NULL : found;
	}
	if (worse)
		*worse = any_worse && !found;
	if (why[0] == '\0')
		text_format(why, size, "%s",
			    here > 0    ? "all its replicas run here"
			    : !f->known ? f->text
					: "it has no replica");
	free(f);
	return found;
}

/* True if clients are unharmed whichever replica the Sentinels promote. */
static bool all_replicas_are_suitable(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++) {
		struct successor s;
		successor_of(m, g, model_node(m, g->member_ids[i]), true, &s);
		if (s.state == SUCCESSOR_WORSE)
			return false;
	}
	return true;
}

static size_t count_choices(const struct model *m, const struct host *h, const struct group *g)
{
	size_t here = 0;
	for (size_t i = 0; i < g->member_count; i++)
		here += host_has(h, model_node_resolve(m, g->member_ids[i]));
	return here == 1 && all_replicas_are_suitable(m, g) ? g->member_count - 1 : 0;
}

static bool is_nearest(const struct model *m, const struct host *h, const struct group *g,
		       const struct node *to)
{
	const struct node *far = ranking_farther(m, g, to);
	return far && !host_has(h, far->id);
}

static void describe_drawback(const struct model *m, const struct group *g, const struct node *to,
			      struct host_switchover *switchover)
{
	struct successor s;
	successor_of(m, g, to, true, &s);
	switchover->why[0] = '\0';
	if (s.state != SUCCESSOR_WORSE && s.remedy[0] != '\0')
		successor_text(to, &s, switchover->why, sizeof(switchover->why));
}

size_t host_plan_switchovers(const struct model *m, const struct host *h, int64_t now_ms,
			     struct host_switchover **out)
{
	size_t count = 0, cap = 0;
	*out = NULL;
	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(m, h->ids[i]);
		const struct group *g = n ? model_group(m, n->group_id) : NULL;
		if (!n || !node_is_serving_master(m, g, n))
			continue;
		struct host_switchover *switchover = MEM_APPEND(*out, count, cap);
		*switchover = (struct host_switchover){
		    .deployment_id = g->deployment_id, .group_id = g->id, .from_id = n->id};
		memcpy(switchover->name, g->name, sizeof(switchover->name));
		const struct node *to =
		    host_replica_elsewhere(m, h, g, FORECAST_MANUAL, now_ms, &switchover->worse,
					   switchover->why, sizeof(switchover->why));
		switchover->to_id = to ? to->id : 0;
		switchover->choices = to ? count_choices(m, h, g) : 0;
		switchover->nearest = is_nearest(m, h, g, to);
		if (to)
			describe_drawback(m, g, to, switchover);
	}
	return count;
}
