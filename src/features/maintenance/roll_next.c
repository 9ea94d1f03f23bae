/* Finds the next action of a rolling restart, and checks whether it is safe now. */
#include "features/maintenance/roll_private.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "analysis/restart/restart_config.h"
#include "analysis/host/host_switchovers.h"
#include "features/maintenance/stop_private.h"
#include "analysis/health/advice_check.h"

struct step {
	struct roll_plan *plan;
	struct host nodes; /* the nodes that this step stops, in all deployments */
	struct version wanted;
	int64_t now_ms;
	char why[SENTENCE_BYTES]; /* why the first rejected replica cannot be promoted */
};

/* --- choosing the replica to promote ---------------------------------------------------------- */

/* Nodes of other deployments are outside the plan, and count as upgraded. */
static bool is_upgraded(const struct step *s, const struct node *n)
{
	return n->deployment_id != s->plan->deployment->id ||
	       roll_goal_is_met(s->plan->model, s->plan->goal, n);
}

static bool is_candidate(const struct step *s, const struct node *n, bool upgraded)
{
	const struct roll_mark *mark = n ? roll_mark_of(s->plan->goal, n) : NULL;

	return n && !host_has(&s->nodes, n->id) && !(mark && mark->skipped) &&
	       is_upgraded(s, n) == upgraded;
}

/* Chooses as a drain does, with the members that are no candidates treated as stopping. */
static const struct node *choose_replica(struct step *s, const struct group *g, bool upgraded)
{
	const struct model *m = s->plan->model;
	struct host others = {.ids = mem_alloc((g->member_count + 1) * sizeof(uint32_t))};
	const struct node *best = NULL;

	for (size_t i = 0; i < g->member_count; i++)
		if (!is_candidate(s, model_node(m, g->member_ids[i]), upgraded))
			others.ids[others.count++] = model_node_resolve(m, g->member_ids[i]);
	qsort(others.ids, others.count, sizeof(*others.ids), id_compare);
	if (others.count < g->member_count)
		best = host_replica_elsewhere(m, &others, g, FORECAST_MANUAL, s->now_ms, NULL,
					      s->why, sizeof(s->why));
	host_free(&others);
	return best;
}

static bool has_candidate(const struct step *s, const struct group *g, bool upgraded)
{
	for (size_t i = 0; i < g->member_count; i++)
		if (is_candidate(s, model_node(s->plan->model, g->member_ids[i]), upgraded))
			return true;
	return false;
}

/* Chooses the replica to promote. In a host-by-host plan, this may be a replica that still awaits
 * its restart. An upgrade prefers such a replica, because the old version may be unable to
 * replicate from an upgraded master. */
static const struct node *successor(struct step *s, const struct group *g)
{
	const struct roll_goal *goal = s->plan->goal;
	bool to_old = goal->by_hosts && has_candidate(s, g, false) &&
		      (goal->to[0] || !has_candidate(s, g, true));

	return choose_replica(s, g, !to_old);
}

static bool find_switchover(struct step *s, struct roll_next *next)
{
	const struct model *m = s->plan->model;

	for (size_t i = 0; i < s->nodes.count; i++) {
		const struct node *n = model_node(m, s->nodes.ids[i]);
		const struct group *g = n ? model_group(m, n->group_id) : NULL;

		if (!n || !node_is_serving_master(m, g, n) || !(next->to = successor(s, g)))
			continue;
		next->action = ROLL_SWITCHOVER;
		next->node = n;
		next->switches_again = !is_upgraded(s, next->to);
		return true;
	}
	return false;
}

/* --- the verdict ---------------------------------------------------------------------------------- */

static bool blocks_switchover(enum stop_kind kind)
{
	return kind == STOP_MEMBER_NOT_READY || kind == STOP_FAILOVER || kind == STOP_SLOTS_MOVE ||
	       kind == STOP_SLOT_HALF_OPEN || kind == STOP_NOT_POLLED || kind == STOP_MIXED_CLUSTER;
}

static void check_preflight(const struct step *s, struct roll_next *next)
{
	char why[SENTENCE_BYTES];
	bool is_refused =
	    advice_check_preflight(s->plan->model, next->to, s->now_ms, why) == ADVICE_REFUSED;

	if (why[0] != '\0')
		stop_add_reason(
		    &(struct stop_ctx){.m = s->plan->model, .v = &next->verdict},
		    (struct stop_reason){.kind = STOP_CANNOT_SWITCH_OVER,
					 .answer = is_refused ? STOP_NO : STOP_LESS_SAFE,
					 .node_id = next->node->id},
		    "%s%s", is_refused ? "" : "the switchover will wait: ", why);
}

/* Keeps only the reasons that block a switchover. The others are checked once the master is a
 * replica. */
static void check_switchover(const struct step *s, struct roll_next *next)
{
	struct stop_verdict *v = &next->verdict;
	size_t kept = 0;

	stop_check(s->plan->model, &next->node->id, 1, &s->wanted, s->now_ms, v);
	for (size_t i = 0; i < v->count; i++)
		if (blocks_switchover(v->reasons[i].kind))
			v->reasons[kept++] = v->reasons[i];
	v->count = kept;
	v->more = 0;
	v->answer = kept > 0 ? v->reasons[0].answer : STOP_YES;
	if (v->answer != STOP_NO)
		check_preflight(s, next);
}

/* stop_check suggests a switchover to any replica. The plan accepts only a restarted replica, so
 * that reason is reworded. */
static void check_stop(const struct step *s, struct roll_next *next)
{
	struct stop_verdict *v = &next->verdict;
	const struct model *m = s->plan->model;
	char addr[ENDPOINT_TEXT_BYTES];

	if (s->plan->goal->by_hosts)
		stop_check_host(m, s->nodes.ids, s->nodes.count, &s->wanted, s->now_ms, v);
	else
		stop_check(m, s->nodes.ids, s->nodes.count, &s->wanted, s->now_ms, v);
	for (size_t i = 0; i < v->count; i++) {
		struct stop_reason *r = &v->reasons[i];
		const struct node *n = model_node(m, r->node_id);

		if (r->kind == STOP_SWITCH_OVER_FIRST && n)
			text_format(r->text, sizeof(r->text),
				    "%s is master, and no replica that is done can be promoted%s%s",
				    endpoint_format(&n->addr, addr), s->why[0] ? ": " : "", s->why);
	}
}

static bool is_skipped_and_down(const struct roll_plan *p, const struct node *n)
{
	const struct roll_mark *mark = n ? roll_mark_of(p->goal, n) : NULL;

	return mark && mark->skipped && !node_answers(n) &&
	       !node_is_serving_master(p->model, model_group(p->model, n->group_id), n);
}

/* A skipped replica that is down causes only a warning, or it would block its group forever. */
static void tolerate_skipped_replicas(const struct roll_plan *p, struct stop_verdict *v)
{
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = v->count; i-- > 0;) {
		struct stop_reason r = v->reasons[i];
		const struct node *other = model_node(p->model, r.other_id);

		if (r.kind != STOP_MEMBER_NOT_READY || !is_skipped_and_down(p, other))
			continue;
		r.answer = STOP_LESS_SAFE;
		text_format(r.text, sizeof(r.text),
			    "%s is skipped and down: the master may have the only copy",
			    endpoint_format(&other->addr, addr));
		memmove(v->reasons + i, v->reasons + i + 1, (v->count - i - 1) * sizeof(r));
		v->reasons[v->count - 1] = r;
		v->answer = v->reasons[0].answer;
	}
}

/* Refuses even the first step of an upgrade that cannot be completed. */
static void check_upgrade_path(const struct upgrade_path *path, struct roll_next *next)
{
	struct stop_verdict *v = &next->verdict;
	const struct upgrade_finding *worst = path->items;

	if (path->count == 0 || upgrade_finding_health(worst->kind) != HEALTH_CRITICAL ||
	    v->answer == STOP_NO)
		return;
	v->count -= v->count == STOP_REASONS_MAX;
	memmove(v->reasons + 1, v->reasons, v->count++ * sizeof(v->reasons[0]));
	v->answer = STOP_NO;
	v->reasons[0] = (struct stop_reason){
	    .kind = worst->kind == UPGRADE_CLUSTER_CLASH ? STOP_MIXED_CLUSTER : STOP_CANNOT_COPY,
	    .answer = STOP_NO,
	    .node_id = next->node->id,
	    .other_id = worst->other_id};
	upgrade_finding_text(worst, v->reasons[0].text);
}

static void find_config_rewrite(const struct roll_plan *p, struct roll_next *next)
{
	for (size_t i = 0; i < next->step->count; i++) {
		const struct roll_member *member = &next->step->members[i];

		if (roll_file_is_stale(p, member) &&
		    !restart_rewrite_obstacle(p->model, member->node)) {
			next->action = ROLL_REWRITE_CONFIG;
			next->node = member->node;
			return;
		}
	}
}

static bool costs_more(const struct restart_cost *a, const struct restart_cost *b)
{
	if ((a->resync == RESYNC_FULL) != (b->resync == RESYNC_FULL))
		return a->resync == RESYNC_FULL;
	return a->bytes > b->bytes;
}

const struct node *roll_cost(const struct roll_plan *p, struct restart_cost *out)
{
	const struct node *costliest = NULL;

	for (size_t i = 0; i < p->next.step->count; i++) {
		const struct node *n = p->next.step->members[i].node;
		struct restart_cost cost;

		if (!n || n->is_sentinel)
			continue;
		restart_cost_of(p->model, n, p->next.action == ROLL_SWITCHOVER, &cost);
		if (!costliest || costs_more(&cost, out)) {
			costliest = n;
			*out = cost;
		}
	}
	return costliest;
}

static void collect_step_nodes(struct step *s, const struct node *n)
{
	if (s->plan->goal->by_hosts) {
		host_of(s->plan->model, n, &s->nodes);
		return;
	}
	s->nodes.ids = mem_alloc(sizeof(*s->nodes.ids));
	s->nodes.ids[s->nodes.count++] = n->id;
}

void roll_check_next(struct roll_plan *p, const struct roll_step *step, int64_t now_ms)
{
	struct step s = {.plan = p, .wanted = roll_target_version(p->goal), .now_ms = now_ms};
	struct roll_next *next = &p->next;

	next->step = step;
	next->node = step->members->node;
	collect_step_nodes(&s, next->node);
	if (find_switchover(&s, next)) {
		check_switchover(&s, next);
	} else {
		check_stop(&s, next);
		find_config_rewrite(p, next);
	}
	tolerate_skipped_replicas(p, &next->verdict);
	check_upgrade_path(&p->path, next);
	host_free(&s.nodes);
}
