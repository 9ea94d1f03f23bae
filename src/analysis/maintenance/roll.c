/* How far each member of a rolling restart is, and where the plan stands. */
#include "analysis/maintenance/roll_private.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "analysis/maintenance/host_private.h"
#include "model/replication/second_master.h"

/* To prove a cluster node ready takes the word of every other one. In a large cluster only so many get that proof. */
#define PROVED_MAX 8
#define DEPTH_MAX  8

/* --- the goal ------------------------------------------------------------------------------------- */

struct version roll_target_version(const struct roll_goal *g)
{
	struct version v;

	return version_parse(g->to, &v) ? v : (struct version){0};
}

static bool runs_wanted(const struct roll_goal *g, const struct node *n)
{
	struct version wanted = roll_target_version(g);

	return g->to[0] == '\0' || (wanted.major != 0 && version_is_run_by(&wanted, n));
}

static void note_from(const struct model *m, const struct deployment *d, struct roll_goal *g)
{
	for (size_t i = 0; i < d->group_count && g->from[0] == '\0'; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);
		struct version own = n ? version_of(n) : (struct version){0};

		if (own.major != 0 && !runs_wanted(g, n))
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
	note_from(m, d, out);
	return true;
}

/* A start time is known to a second only, so a run id from before decides where there is one. */
bool roll_goal_is_met(const struct model *m, const struct roll_goal *goal, const struct node *n)
{
	const struct roll_mark *mark = roll_mark_of(goal, n);

	if (n->info_at_ms == 0 || !runs_wanted(goal, n))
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
	       n->info.role == ROLE_REPLICA)
		depth++;
	return depth;
}

static bool lacks_data(const struct model *m, const struct node *n)
{
	char why[SENTENCE_BYTES];

	return n->info.role == ROLE_REPLICA && !host_replica_is_ready(m, n, why, sizeof(why));
}

/* A stop would lose the writes that a second master has taken, and it would come back as master again. */
static void hold_second_master(const struct model *m, struct roll_member *member)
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
		    : !node_answers(n)                ? ROLL_AWAY
		    : roll_goal_is_met(m, p->goal, n) ? ROLL_DONE
						      : ROLL_WAITS;
	out.is_astray = node_answers(n) && lacks_data(m, n);
	out.depth = n->info.role == ROLE_REPLICA ? depth_of(m, n) : 0;
	if (out.state == ROLL_AWAY)
		rejoin_of(m, n, NULL, &out.rejoin);
	else if (out.state != ROLL_SKIPPED)
		hold_second_master(m, &out);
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
			    .state = mark->skipped ? ROLL_SKIPPED : ROLL_AWAY,
			    .rejoin = {.state = REJOIN_WAITS, .wait = WAIT_ANSWER}};
	}
}

static void add_members(struct roll_plan *p)
{
	const struct deployment *d = p->deployment;
	const struct node *n;
	size_t cursor = 0;

	p->members = mem_alloc((d->member_count + p->goal->mark_count + 1) * sizeof(*p->members));
	while ((n = model_next_member(p->model, d->id, &cursor)))
		p->members[p->member_count++] = member_of(p, n);
	if (d->kind == KIND_REPLICATION)
		add_unlisted(p);
}

/* --- ready ---------------------------------------------------------------------------------------- */

/* A process that was proved ready once need not be confirmed by every node again. */
static void prove(const struct roll_plan *p, struct roll_member *member)
{
	const struct rejoin_goal any_process = {0};
	bool is_news = !member->mark || strcmp(member->mark->run_done, member->node->run_id) != 0;

	rejoin_of(p->model, member->node, is_news ? &any_process : NULL, &member->rejoin);
	if (member->rejoin.state != REJOIN_READY)
		member->state = ROLL_RETURNING;
}

static struct roll_member *youngest_done(const struct roll_plan *p, const bool *proved)
{
	struct roll_member *found = NULL;

	for (size_t i = 0; i < p->member_count; i++) {
		struct roll_member *member = &p->members[i];

		if (member->state == ROLL_DONE && !proved[i] &&
		    (!found || member->node->info.uptime_s < found->node->info.uptime_s))
			found = member;
	}
	return found;
}

static bool shows_trouble(const struct roll_member *member)
{
	const struct node *n = member->node;

	return member->is_astray || n->info.loading == 1 || !n->cluster_info.state_ok;
}

static void prove_some(const struct roll_plan *p)
{
	bool *proved = mem_alloc(p->member_count + 1);
	struct roll_member *member;

	for (size_t i = 0; i < PROVED_MAX && (member = youngest_done(p, proved)); i++) {
		proved[member - p->members] = true;
		prove(p, member);
	}
	for (size_t i = 0; i < p->member_count; i++)
		if (p->members[i].state == ROLL_DONE && shows_trouble(&p->members[i]))
			prove(p, &p->members[i]);
	free(proved);
}

static void prove_done(const struct roll_plan *p)
{
	if (p->deployment->kind == KIND_CLUSTER && p->member_count > CLAIMS_KEPT_NODES) {
		prove_some(p);
		return;
	}
	for (size_t i = 0; i < p->member_count; i++)
		if (p->members[i].state == ROLL_DONE)
			prove(p, &p->members[i]);
}

/* --- the whole ------------------------------------------------------------------------------------ */

static void judge_versions(struct roll_plan *p)
{
	struct version to, from;
	bool has_from = version_parse(p->goal->from, &from);

	if (!version_parse(p->goal->to, &to))
		return;
	upgrade_path_of(p->model, p->deployment->id, &to, &p->path);
	rollback_of(p->model, p->deployment->id, &to, has_from ? &from : NULL, &p->way_back);
}

/* True if nothing speaks against the nodes that are waited for, but redoubt lacks an answer. */
static bool only_lacks_answers(const struct roll_plan *p)
{
	for (size_t i = 0; i < p->member_count; i++) {
		const struct roll_member *member = &p->members[i];

		if ((member->state == ROLL_AWAY || member->state == ROLL_RETURNING) &&
		    member->rejoin.state != REJOIN_UNPROVED)
			return false;
	}
	return true;
}

static enum roll_status take_next(struct roll_plan *p, struct roll_step *s, int64_t now_ms)
{
	enum stop_answer answer;

	if (s->masters > 0 && p->goal->holds_masters)
		return ROLL_HELD;
	roll_check_next(p, s, now_ms);
	answer = p->next.verdict.answer;
	s->state = answer <= STOP_LESS_SAFE ? ROLL_NEXT : ROLL_BLOCKED;
	return s->state == ROLL_NEXT ? ROLL_GO : answer == STOP_NO ? ROLL_REFUSED : ROLL_UNSURE;
}

static enum roll_status find_stance(struct roll_plan *p, int64_t now_ms)
{
	size_t counts[ROLL_WAITS + 1] = {0};

	for (size_t i = 0; i < p->step_count; i++)
		counts[p->steps[i].state]++;
	p->done = counts[ROLL_DONE];
	p->skipped = counts[ROLL_SKIPPED];
	if (counts[ROLL_AWAY] + counts[ROLL_RETURNING] > 0)
		return only_lacks_answers(p) || p->deployment->complete_ms == 0 ? ROLL_UNSURE
		       : counts[ROLL_AWAY] > 1                                  ? ROLL_SEVERAL_AWAY
										: ROLL_ONE_AWAY;
	if (counts[ROLL_WAITS] > 0)
		return take_next(p, &p->steps[p->done + p->skipped], now_ms);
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
	prove_done(p);
	roll_order(p);
	judge_versions(p);
	p->stance = find_stance(p, now_ms);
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
