/* Computes the plan: the state of each member, the order of the steps, and the next action. */
#include "features/maintenance/roll.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/health/advice_check.h"
#include "analysis/host/host.h"
#include "analysis/host/host_switchovers.h"
#include "analysis/restart/restart_config.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/maintenance/stop_private.h"

/* A cluster node is ready only when every other node confirms it. In a large cluster, only this
 * many recently started nodes get that check, plus nodes that look unhealthy. */
#define READY_CHECKS_MAX 8
#define DEPTH_MAX        8

/* --- the goal ------------------------------------------------------------------------------------- */

/* The major number is 0 if any version will do. */
static struct version roll_target_version(const struct roll_goal *g)
{
	struct version v;

	return version_parse(g->to, &v) ? v : (struct version){0};
}

static bool runs_target_version(const struct roll_goal *g, const struct node *n)
{
	struct version wanted = roll_target_version(g);

	return g->to[0] == '\0' || (wanted.major != 0 && version_is_run_by(&wanted, n));
}

static void record_source_version(const struct model *m, const struct deployment *d,
				  struct roll_goal *g)
{
	for (size_t i = 0; i < d->group_count && g->from[0] == '\0'; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);
		struct version own = n ? version_of(n) : (struct version){0};

		if (own.major != 0 && !runs_target_version(g, n))
			version_text(&own, g->from);
	}
}

bool roll_goal_make(const struct model *m, const struct deployment *d, const char *to,
		    int64_t since_wall_ms, int64_t wall_ms, struct roll_goal *out)
{
	struct version wanted;

	*out = (struct roll_goal){.began_wall_ms = wall_ms, .since_wall_ms = since_wall_ms};
	if (!to) {
		out->since_wall_ms = since_wall_ms != 0 ? since_wall_ms : wall_ms;
		return true;
	}
	if (!version_parse(to, &wanted))
		return false;
	wanted = version_resolve_product(m, d->id, &wanted);
	version_text(&wanted, out->to);
	record_source_version(m, d, out);
	return true;
}

/* Prefers comparing run ids, because a start time is accurate only to a second. */
bool roll_goal_is_met(const struct model *m, const struct roll_goal *goal, const struct node *n)
{
	const struct roll_mark *mark = roll_mark_of(goal, n);

	if (n->info_at_ms == 0 || !runs_target_version(goal, n))
		return false;
	if (goal->since_wall_ms == 0)
		return true;
	if (mark && mark->run_before[0])
		return strcmp(mark->run_before, n->run_id) != 0;
	return rejoin_started_after(m, n, goal->since_wall_ms);
}

bool roll_file_is_stale(const struct roll_plan *p, const struct roll_member *member)
{
	char follows[ROLL_KEY_BYTES];

	return p->deployment->kind == KIND_REPLICATION && member->node && member->mark &&
	       member->mark->follows[0] && node_answers(member->node) &&
	       strcmp(member->mark->follows, roll_role_text(p->model, member->node, follows)) != 0;
}

/* --- members -------------------------------------------------------------------------------------- */

static unsigned depth_of(const struct model *m, const struct node *n)
{
	unsigned depth = 0;

	while (depth < DEPTH_MAX && (n = model_node(m, n->upstream_id)) &&
	       server_last_role(n) == ROLE_REPLICA)
		depth++;
	return depth;
}

static bool is_unsynced_replica(const struct model *m, const struct node *n)
{
	char why[SENTENCE_BYTES];

	return server_last_role(n) == ROLE_REPLICA &&
	       !host_replica_is_ready(m, n, why, sizeof(why));
}

/* Makes the plan wait for a second master's demotion. A restart would lose its writes, and it would
 * come back as a master. */
static void check_second_master(const struct model *m, struct roll_member *member)
{
	const struct node *n = member->node, *master = NULL;

	if (!node_says_master(n) || node_is_former_master(n))
		return;
	if (left_behind_by(m, n, &master)) {
		member->state = ROLL_RETURNING;
		member->rejoin =
		    (struct rejoin){REJOIN_STUCK, WAIT_DEMOTION, master->id, n->group_id};
	} else if (member->phase == ROLL_REPLICAS) {
		member->state = ROLL_RETURNING;
		rejoin_of(m, n, NULL, &member->rejoin);
	}
}

static struct roll_member member_of(const struct roll_plan *p, const struct node *n)
{
	const struct model *m = p->model;
	struct roll_member out = {
	    .node = n, .mark = roll_mark_of(p->goal, n), .group = model_group(m, n->group_id)};

	out.phase = n->is_sentinel                            ? ROLL_SENTINELS
		    : node_is_serving_master(m, out.group, n) ? ROLL_MASTERS
							      : ROLL_REPLICAS;
	out.state = out.mark && out.mark->skipped     ? ROLL_SKIPPED
		    : !node_answers(n)                ? ROLL_DOWN
		    : roll_goal_is_met(m, p->goal, n) ? ROLL_DONE
						      : ROLL_WAITS;
	out.is_unsynced = node_answers(n) && is_unsynced_replica(m, n);
	out.depth = server_last_role(n) == ROLE_REPLICA ? depth_of(m, n) : 0;
	if (out.state == ROLL_DOWN)
		rejoin_of(m, n, NULL, &out.rejoin);
	else if (out.state != ROLL_SKIPPED)
		check_second_master(m, &out);
	return out;
}

static bool is_listed(const struct roll_plan *p, const struct roll_mark *mark)
{
	struct endpoint addr;

	return !endpoint_parse(&addr, mark->key, 0) ||
	       model_find_node(p->model, p->deployment->id, &addr);
}

static void add_unlisted(struct roll_plan *p)
{
	for (size_t i = 0; i < p->goal->mark_count; i++) {
		const struct roll_mark *mark = p->goal->marks[i];

		if (!is_listed(p, mark))
			p->members[p->member_count++] = (struct roll_member){
			    .mark = mark,
			    .state = mark->skipped ? ROLL_SKIPPED : ROLL_DOWN,
			    .rejoin = {.state = REJOIN_WAITS, .wait = WAIT_ANSWER}};
	}
}

static void add_members(struct roll_plan *p)
{
	const struct deployment *d = p->deployment;

	p->members = mem_alloc((d->member_count + p->goal->mark_count + 1) * sizeof(*p->members));
	FOR_EACH_NODE(n, p->model, d->id)
		p->members[p->member_count++] = member_of(p, n);
	if (d->kind == KIND_REPLICATION)
		add_unlisted(p);
}

/* --- readiness -------------------------------------------------------------------------------- */

/* A process that was proved ready once need not be confirmed by every node again. */
static void check_member_ready(const struct roll_plan *p, struct roll_member *member)
{
	const struct rejoin_goal any_process = {0};
	bool is_new_process =
	    !member->mark || strcmp(member->mark->run_done, member->node->run_id) != 0;

	rejoin_of(p->model, member->node, is_new_process ? &any_process : NULL, &member->rejoin);
	if (member->rejoin.state != REJOIN_READY)
		member->state = ROLL_RETURNING;
}

static struct roll_member *latest_unchecked_member(const struct roll_plan *p, const bool *checked)
{
	struct roll_member *found = NULL;

	for (size_t i = 0; i < p->member_count; i++) {
		struct roll_member *member = &p->members[i];

		if (member->state == ROLL_DONE && !checked[i] &&
		    (!found || member->node->info.uptime_s < found->node->info.uptime_s))
			found = member;
	}
	return found;
}

static bool looks_unhealthy(const struct roll_member *member)
{
	const struct node *n = member->node;

	return member->is_unsynced || server_was_loading(n) || !n->cluster_info.state_ok;
}

static void check_sample_ready(const struct roll_plan *p)
{
	bool *checked = mem_alloc(p->member_count + 1);
	struct roll_member *member;

	for (size_t i = 0; i < READY_CHECKS_MAX && (member = latest_unchecked_member(p, checked));
	     i++) {
		checked[member - p->members] = true;
		check_member_ready(p, member);
	}
	for (size_t i = 0; i < p->member_count; i++)
		if (p->members[i].state == ROLL_DONE && looks_unhealthy(&p->members[i]))
			check_member_ready(p, &p->members[i]);
	free(checked);
}

static void check_restarted_members(const struct roll_plan *p)
{
	if (p->deployment->kind == KIND_CLUSTER && p->member_count > CLAIMS_KEPT_NODES) {
		check_sample_ready(p);
		return;
	}
	for (size_t i = 0; i < p->member_count; i++)
		if (p->members[i].state == ROLL_DONE)
			check_member_ready(p, &p->members[i]);
}

/* --- the order of members --------------------------------------------------------------------- */

static int by_address(const struct roll_member *a, const struct roll_member *b)
{
	if (a->node && b->node)
		return endpoint_compare(&a->node->addr, &b->node->addr);
	return a->node || b->node ? COMPARE(!a->node, !b->node)
				  : strcmp(a->mark->key, b->mark->key);
}

static int by_group(const struct group *a, const struct group *b)
{
	if (!a || !b || a == b)
		return COMPARE(!a, !b);
	return a->first_slot != b->first_slot ? COMPARE(a->first_slot, b->first_slot)
					      : strcmp(a->name, b->name);
}

static int64_t distance_from_promotion(const struct node *n)
{
	return n->info.priority > 0 ? n->info.priority : INT64_MAX;
}

/* The replica that a failover would promote restarts last, because every version can replicate from
 * an old master. Sentinels choose the lowest priority, then, at equal offsets, the lowest run
 * id. */
static int by_promotion(const struct roll_member *a, const struct roll_member *b)
{
	int cmp = COMPARE(distance_from_promotion(b->node), distance_from_promotion(a->node));

	if (cmp == 0 && a->group && a->group->view_count > 0)
		cmp = strcmp(b->node->run_id, a->node->run_id);
	return cmp;
}

/* An unsynced replica restarts first: no redundancy is lost, and it would block the others. */
static int by_restart_order(const struct roll_member *a, const struct roll_member *b)
{
	int cmp = COMPARE(a->phase, b->phase);

	cmp = cmp != 0 ? cmp : COMPARE(b->is_unsynced, a->is_unsynced);
	cmp = cmp != 0 ? cmp : by_group(a->group, b->group);
	cmp = cmp != 0 ? cmp : COMPARE(b->depth, a->depth);
	return cmp != 0 ? cmp : by_promotion(a, b);
}

static int compare_nodes(const void *x, const void *y)
{
	const struct roll_step *s = x, *t = y;
	const struct roll_member *a = s->members, *b = t->members;
	int cmp = COMPARE(s->state, t->state);

	cmp = cmp != 0 ? cmp : COMPARE(a->phase == ROLL_SENTINELS, b->phase == ROLL_SENTINELS);
	if (cmp == 0 && s->state == ROLL_WAITS)
		cmp = by_restart_order(a, b);
	return cmp != 0 ? cmp : by_address(a, b);
}

/* --- machines ------------------------------------------------------------------------------------- */

static int by_host(const struct roll_member *a, const struct roll_member *b)
{
	return COMPARE((int64_t)a->host, (int64_t)b->host);
}

static int compare_members(const void *x, const void *y)
{
	const struct roll_member *a = x, *b = y;
	int cmp = by_host(a, b);

	cmp = cmp != 0 ? cmp : COMPARE(a->phase == ROLL_SENTINELS, b->phase == ROLL_SENTINELS);
	return cmp != 0 ? cmp : by_address(a, b);
}

static void sort_by_host(struct roll_plan *p)
{
	const struct node **nodes = mem_alloc((p->member_count + 1) * sizeof(const struct node *));

	for (size_t i = 0; i < p->member_count; i++)
		nodes[i] = p->members[i].node;
	size_t *hosts = host_partition(nodes, p->member_count, false);

	for (size_t i = 0; i < p->member_count; i++)
		p->members[i].host = hosts[i];
	qsort(p->members, p->member_count, sizeof(*p->members), compare_members);
	free(hosts);
	free(nodes);
}

static bool has_unsynced_replica(const struct roll_step *s)
{
	for (size_t i = 0; i < s->count; i++)
		if (s->members[i].is_unsynced)
			return true;
	return false;
}

/* Hosts with fewer masters come first, so a host stays next while its masters are switched over. */
static int compare_hosts(const void *x, const void *y)
{
	const struct roll_step *s = x, *t = y;
	int cmp = COMPARE(s->state, t->state);

	if (cmp == 0 && s->state == ROLL_WAITS)
		cmp = s->masters != t->masters
			  ? COMPARE((int64_t)s->masters, (int64_t)t->masters)
			  : COMPARE(has_unsynced_replica(t), has_unsynced_replica(s));
	return cmp != 0 ? cmp : by_address(s->members, t->members);
}

/* --- steps ---------------------------------------------------------------------------------------- */

/* A host's step is done when all its nodes are done, and awaited if any node is awaited. */
static void add_to_step(struct roll_step *s, const struct roll_member *member)
{
	static const int weight[] = {[ROLL_SKIPPED] = 0,
				     [ROLL_DONE] = 1,
				     [ROLL_WAITS] = 2,
				     [ROLL_RETURNING] = 3,
				     [ROLL_DOWN] = 4};

	if (s->count++ == 0 || weight[member->state] > weight[s->state])
		s->state = member->state;
	s->masters += member->phase == ROLL_MASTERS;
	s->phase = s->masters > 0 ? ROLL_MASTERS : s->members->phase;
}

/* Sorts the members and groups them into steps. The order never depends on offsets or discovery
 * order, so that every redoubt process names the same next step. */
static void roll_order(struct roll_plan *p)
{
	bool by_hosts = p->goal->by_hosts;

	if (by_hosts)
		sort_by_host(p);
	p->steps = mem_alloc((p->member_count + 1) * sizeof(*p->steps));
	for (size_t i = 0; i < p->member_count; i++) {
		struct roll_member *member = &p->members[i];

		if (i == 0 || !by_hosts || by_host(member - 1, member) != 0)
			p->steps[p->step_count++].members = member;
		add_to_step(&p->steps[p->step_count - 1], member);
	}
	qsort(p->steps, p->step_count, sizeof(*p->steps), by_hosts ? compare_hosts : compare_nodes);
}

/* --- the next step: choosing the replica to promote ------------------------------------------- */

struct step {
	struct roll_plan *plan;
	struct host nodes; /* the nodes that this step stops, in all deployments */
	struct version wanted;
	int64_t now_ms;
	char why[SENTENCE_BYTES]; /* why the first rejected replica cannot be promoted */
};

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

/* Determines the action for the step, and whether it is safe. */
static void roll_check_next(struct roll_plan *p, const struct roll_step *step, int64_t now_ms)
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

/* --- the plan --------------------------------------------------------------------------------- */

static void check_versions(struct roll_plan *p)
{
	struct version to, from;
	bool has_from = version_parse(p->goal->from, &from);

	if (!version_parse(p->goal->to, &to))
		return;
	upgrade_path_of(p->model, p->deployment->id, &to, &p->path);
	rollback_of(p->model, p->deployment->id, &to, has_from ? &from : NULL, &p->rollback);
}

/* True if each awaited node may be ready, and only a confirming reply is missing. */
static bool only_lacks_replies(const struct roll_plan *p)
{
	for (size_t i = 0; i < p->member_count; i++) {
		const struct roll_member *member = &p->members[i];

		if ((member->state == ROLL_DOWN || member->state == ROLL_RETURNING) &&
		    member->rejoin.state != REJOIN_UNPROVED)
			return false;
	}
	return true;
}

static enum roll_status evaluate_next_step(struct roll_plan *p, struct roll_step *s, int64_t now_ms)
{
	enum stop_answer answer;

	if (s->masters > 0 && p->goal->holds_masters)
		return ROLL_HELD;
	roll_check_next(p, s, now_ms);
	answer = p->next.verdict.answer;
	s->state = answer <= STOP_LESS_SAFE ? ROLL_NEXT : ROLL_BLOCKED;
	return s->state == ROLL_NEXT ? ROLL_GO : answer == STOP_NO ? ROLL_REFUSED : ROLL_UNSURE;
}

static enum roll_status compute_status(struct roll_plan *p, int64_t now_ms)
{
	size_t counts[ROLL_WAITS + 1] = {0};

	for (size_t i = 0; i < p->step_count; i++)
		counts[p->steps[i].state]++;
	p->done = counts[ROLL_DONE];
	p->skipped = counts[ROLL_SKIPPED];
	if (counts[ROLL_DOWN] + counts[ROLL_RETURNING] > 0)
		return only_lacks_replies(p) || p->deployment->complete_ms == 0 ? ROLL_UNSURE
		       : counts[ROLL_DOWN] > 1                                  ? ROLL_SEVERAL_DOWN
										: ROLL_ONE_DOWN;
	if (counts[ROLL_WAITS] > 0)
		return evaluate_next_step(p, &p->steps[p->done + p->skipped], now_ms);
	return p->step_count > 0 ? ROLL_ALL_DONE : ROLL_UNSURE;
}

struct roll_plan *roll_plan_new(const struct model *m, const struct deployment *d,
				const struct roll_goal *goal, int64_t now_ms)
{
	struct roll_plan *p = mem_alloc(sizeof(*p));

	p->model = m;
	p->deployment = d;
	p->goal = goal;
	add_members(p);
	check_restarted_members(p);
	roll_order(p);
	check_versions(p);
	p->status = compute_status(p, now_ms);
	return p;
}

void roll_plan_free(struct roll_plan *p)
{
	if (!p)
		return;
	free(p->members);
	free(p->steps);
	free(p);
}
