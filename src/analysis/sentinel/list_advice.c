#include "analysis/sentinel/list_advice.h"

#include "base/text.h"
#include "analysis/drift/resync_check.h"
#include "model/failover/group_failover.h"
#include "analysis/health/advice_check.h"
#include "model/store.h"
#include "analysis/replication/obsolete.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/reach/partial_view.h"

#define STALE_MAX       16
#define RESET_SENTINELS 3 /* the minimum that :reset requires */

#define MONITOR             "SENTINEL REMOVE, then MONITOR {other address}"
#define PROMOTE_AND_MONITOR "`REPLICAOF NO ONE` at {other}, then " MONITOR

static const char *repoint_template(const struct repoint_plan *p, bool is_on_screen)
{
	const char *advice = repoint_obstacle_texts(p->obstacle)->advice;

	if (p->obstacle == REPOINT_POSSIBLE && p->kind == MISMATCH_PROMOTED)
		return "type :repoint[{in full} before {master} or a Sentinel returns]";
	if (p->obstacle == REPOINT_POSSIBLE && p->kind == MISMATCH_FORGOTTEN)
		return is_on_screen ? "type :repoint[{in full} to promote {other}]"
				    : "type :repoint (manually: " PROMOTE_AND_MONITOR ")";
	if (p->obstacle == REPOINT_POSSIBLE)
		return "type :repoint";
	if (p->kind == MISMATCH_OUTDATED)
		return "";
	if (advice)
		return advice;
	if (p->kind == MISMATCH_STRANDED)
		return "make it a replica of {other}";
	return p->kind == MISMATCH_FORGOTTEN ? PROMOTE_AND_MONITOR : MONITOR;
}

void list_advice_repoint(const struct format_ctx *s, const struct group *g, char *out, size_t size)
{
	struct problem about = {.deployment_id = g->deployment_id, .group_id = g->id};
	struct repoint_plan plan;
	enum advice_result result = ADVICE_ACCEPTED;
	char remedy[RESYNC_REMEDY_BYTES], name[ENDPOINT_TEXT_BYTES];

	repoint_plan_of(s->m, g, &plan);
	if (view_is_partial(s->m, model_deployment(s->m, g->deployment_id), g)) {
		text_format(out, size, PARTIAL_VIEW_ADVICE "%s",
			    plan.obstacle == REPOINT_POSSIBLE && !s->briefly
				? "; only if they are down, use :repoint"
				: "");
		return;
	}
	about.node_id = plan.obstacle_id;
	about.other_id = plan.master_id;
	if (plan.obstacle == REPOINT_INCOMPATIBLE && plan.kind == MISMATCH_STRANDED &&
	    resync_check(model_node(s->m, plan.obstacle_id), model_node(s->m, plan.master_id),
			 OBSTACLE_NONE, remedy)) {
		problem_expand_template(s, &about, "{node}", name, sizeof(name));
		text_format(out, size, "at %s, %s", name, remedy);
		return;
	}
	if (plan.obstacle == REPOINT_POSSIBLE)
		result = advice_check(s->m, "repoint", &about, s->now_ms);
	if (result == ADVICE_ACCEPTED)
		problem_expand_template(s, &about, repoint_template(&plan, s->names != NULL), out,
					size);
	else
		text_format(out, size, "%s",
			    result == ADVICE_NOT_HERE
				? "re-point them in a session that may change servers"
				: "");
}

static bool is_among(const struct stale_entry *entries, size_t count, uint32_t id)
{
	while (count > 0 && entries[count - 1].node_id != id)
		count--;
	return count > 0;
}

/* True if every responding Sentinel has read the INFO of each replica that is up. */
static bool lists_are_complete(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->replica_count; i++) {
		const struct node *n = model_node(m, g->replicas[i].node_id);

		if (!n || !node_says_replica(n))
			continue;
		for (size_t k = 0; k < g->view_count; k++) {
			const struct sentinel_view *v = &g->views[k];
			const struct member_view *entry =
			    member_view_find(v->replicas, v->replica_count, n->id);

			if (group_view_answers(m, v) &&
			    (!entry || entry->facts.info_refresh_ms == 0))
				return false;
		}
	}
	return true;
}

/* A reset also drops members that are down only briefly, and needs the master to find the rest. */
static bool reset_is_safe(const struct format_ctx *s, const struct group *g, const struct node *n)
{
	struct stale_entry stale[STALE_MAX];
	size_t count = agreement_stale_entries(s->m, g, s->now_ms, stale, STALE_MAX);
	struct agreement a;

	for (size_t i = 0; i < g->member_count + g->peer_count; i++) {
		const struct node *other =
		    model_node(s->m, i < g->member_count ? g->member_ids[i]
							 : g->peers[i - g->member_count].node_id);

		if (other && !is_among(stale, count, other->id) &&
		    (other->said_down || node_lost_since(other) != 0 ||
		     other->info.sentinel_tilt == 1))
			return false;
	}
	agreement_of(s->m, g, s->now_ms, &a);
	return a.agree && lists_are_complete(s->m, g) && is_among(stale, count, n->id) &&
	       !group_failover_running(s->m, g, s->now_ms);
}

bool list_advice_remove(const struct format_ctx *s, const struct node *n, char *out, size_t size)
{
	const struct group *g = obsolete_listing_group(s->m, n);
	const struct problem about = {
	    .deployment_id = n->deployment_id, .group_id = g ? g->id : 0, .node_id = n->id};
	enum advice_result result;

	out[0] = '\0';
	if (n->member && n->member->fail_since_ms != 0 && obsolete_of(s->m, n) != OBSOLETE_NO)
		return problem_expand_template(s, &about,
					       "[{can forget}select {node}, then type "
					       ":forget|CLUSTER FORGET it at every node]",
					       out, size);
	if (!g || g->view_count == 0 || !reset_is_safe(s, g, n))
		return false;
	result = group_sentinels_reachable(s->m, g) < RESET_SENTINELS
		     ? ADVICE_NOT_HERE
		     : advice_check(s->m, "reset", &about, s->now_ms);
	if (result == ADVICE_NOT_HERE)
		problem_expand_template(
		    s, &about, "`SENTINEL RESET {group}` at one Sentinel at a time", out, size);
	else if (result == ADVICE_ACCEPTED)
		text_format(out, size, "type :reset%s",
			    s->briefly ? "" : " (SENTINEL RESET, one at a time)");
	return result != ADVICE_REFUSED;
}
