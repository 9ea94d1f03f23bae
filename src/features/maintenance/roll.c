/* Computes the state of each member of a rolling restart, and the status of the plan. */
#include "features/maintenance/roll_private.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "analysis/host/host_switchovers.h"
#include "analysis/state/server_state.h"

/* A cluster node is ready only when every other node confirms it. In a large cluster, only this
 * many recently started nodes get that check, plus nodes that look unhealthy. */
#define READY_CHECKS_MAX 8
#define DEPTH_MAX        8

/* --- the goal ------------------------------------------------------------------------------------- */

struct version roll_target_version(const struct roll_goal *g)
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
