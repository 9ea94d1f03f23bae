/* Turns the remaining problems, the obstacles to a failover and the network's faults into steps. */
#include "analysis/plan/plan_private.h"

#include "analysis/failover/readiness.h"
#include "analysis/health/health.h"
#include "analysis/host/spare_replicas.h"
#include "model/cluster/slots.h"
#include "analysis/health/liveness.h"
#include "analysis/reach/cause.h"
#include "analysis/replication/data_loss.h"
#include "model/contact.h"
#include "model/address.h"
#include "analysis/cluster/node_listing.h"
#include "model/failover/group_failover.h"
#include "model/majority.h"

/* The most groups whose obstacles to a failover are searched. */
#define GROUPS_CHECKED_MAX 8

bool problem_needs_provider(const struct problem *p)
{
	const struct problem_row *row = problem_row(p->kind);
	bool is_about_slots = p->kind == PROBLEM_SLOTS_UNCOVERED ||
			      p->kind == PROBLEM_SLOT_HALF_OPEN || p->kind == PROBLEM_KEYS_MISSING;

	return row->is_repairable || row->alert == ALERT_NO_MASTER ||
	       row->category == CATEGORY_CLUSTER_DOWN || row->category == CATEGORY_CANNOT_SYNC ||
	       is_about_slots;
}

bool problem_repairs_link(const struct problem *p)
{
	return p->kind == PROBLEM_NETWORK || p->kind == PROBLEM_REPLICA_OF_ITSELF ||
	       p->kind == PROBLEM_MASTER_OF_ITSELF ||
	       problem_row(p->kind)->category == CATEGORY_CANNOT_SYNC;
}

/* Starts a chain. A repaired link begins a resync, so the repair waits for backups and rescues. */
static struct chain chain_for(struct planner *p, const struct problem *about)
{
	const struct problem_row *row = problem_row(about->kind);
	struct chain c = {
	    .p = p, .g = model_group(p->m, about->group_id), .phase = PLAN_REDUNDANCY};

	if (about->health == HEALTH_CRITICAL || row->affects_clients)
		c.phase = row->alert == ALERT_DATA_LOSS ? PLAN_PROTECT : PLAN_WRITES;
	c.needs = problem_repairs_link(about) ? GATE_RESYNC : 0;
	if (about->kind == PROBLEM_NO_CANDIDATE || about->kind == PROBLEM_DISK_BARS)
		c.provides = GATE_CANDIDATE;
	/* The Sentinels undo any repair while they have the second entry. */
	if (about->kind == PROBLEM_MASTER_LISTED_TWICE)
		c.provides = GATE_RESYNC;
	return c;
}

/* True if the problem is a standalone server out of reach, with neither a step nor an answer yet. */
static bool is_unaccounted(const struct planner *p, const struct problem *about)
{
	for (size_t i = 0; i < p->count; i++)
		if (p->drafts[i]->server.node_id == about->node_id)
			return false;
	return about->kind == PROBLEM_OUT_OF_REACH && p->d->kind == KIND_REPLICATION &&
	       model_group(p->m, about->group_id) &&
	       answer_of(model_node(p->m, about->node_id)) != ANSWER_GONE;
}

bool has_moved_member(const struct chain *c)
{
	return chain_problem(c, PROBLEM_NODE_MOVED, NULL) ||
	       chain_problem(c, PROBLEM_UPSTREAM_MOVED, NULL);
}

/* True if the cause, which may be NULL, is a blocked port that only Sentinels use. */
static bool blocks_only_sentinels(const struct planner *p, const struct root_cause *cause)
{
	if (!cause || cause->kind != ROOT_PORT_BLOCKED || p->d->kind != KIND_SENTINEL)
		return false;
	FOR_EACH_NODE(n, p->m, p->d->id)
		if (!n->is_sentinel && n->addr.port >= cause->ports[0] &&
		    n->addr.port <= cause->ports[1])
			return false;
	return !cause->is_only_replication;
}

/* Returns the server that a step promotes in that group, or 0. */
static uint32_t promoted_in(const struct planner *p, uint32_t group_id)
{
	for (size_t i = 0; i < p->count; i++) {
		const struct plan_server *server = &p->drafts[i]->server;
		const struct form_row *row = form_row(server->form);

		if (row->kind == PLAN_PROMOTE && !row->is_hold && server->group_id == group_id)
			return server->node_id;
	}
	return 0;
}

/* The fix that makes a replica promotable applies to the one that the plan promotes. */
static struct problem for_planned_candidate(const struct planner *p, const struct problem *found)
{
	struct problem about = *found;
	bool bars = about.kind == PROBLEM_NO_CANDIDATE || about.kind == PROBLEM_NOT_PROMOTABLE;

	if (bars && promoted_in(p, about.group_id) != 0)
		about.node_id = promoted_in(p, about.group_id);
	return about;
}

static bool is_fix_useless(const struct chain *c, const struct problem *about)
{
	if (about->kind == PROBLEM_SENTINELS_CUT_OFF)
		return about->other_id != 0;
	if (about->kind == PROBLEM_NEXT_IS_WORSE)
		return node_is_busy(c->p->m, model_node(c->p->m, about->node_id));
	return about->kind == PROBLEM_CUT_OFF && has_moved_member(c);
}

static void plan_fix(struct planner *p, const struct problem *found, bool is_first)
{
	const struct problem fixed = for_planned_candidate(p, found), *about = &fixed;
	const struct format_ctx s = {.m = p->m, .now_ms = p->now_ms, .briefly = true};
	const char *todo = problem_advice(p->m, about)->todo;
	const struct root_cause *cause = todo ? root_cause_of_problem(p->m, about) : NULL;
	char text[SENTENCE_BYTES];
	struct chain c;

	if (!todo || (cause && problem_is_symptom(about) && !cause->is_only_replication &&
		      about->kind != PROBLEM_OUT_OF_REACH))
		return;
	/* The cause's own step names the port. */
	if (about->kind == PROBLEM_SENTINELS_APART &&
	    blocks_only_sentinels(p, root_cause_in_network(p->m, p->d)))
		return;
	problem_expand_template(&s, about, todo, text, sizeof(text));
	c = chain_for(p, about);
	/* A replica reports its link to a lost master as up until repl-timeout. */
	if (!text[0] && is_unaccounted(p, about) && c.g->master_id == about->node_id &&
	    !node_is_hidden(chain_master(&c))) {
		chain_add(&c, STEP_FIND, chain_master(&c), NULL)->phase = PLAN_WRITES;
		chain_add(&c, HOLD_REBOOT, chain_master(&c), NULL);
	}
	if (!text[0] || is_fix_useless(&c, about))
		return;
	for (size_t i = 0; i < p->count; i++)
		if (p->drafts[i]->server.form == STEP_UNLOCK &&
		    p->drafts[i]->server.node_id == about->node_id)
			c.phase = p->drafts[i]->phase;
	chain_add(&c, is_first ? STEP_FIX_FIRST : STEP_FIX, model_node(p->m, about->node_id), NULL)
	    ->about = *about;
}

/* --- problems whose remedy changes the topology ----------------------------------------------- */

/* The masters meet first: a replica that finds a majority before its master would replace it. */
static void plan_meeting(struct chain *c, const struct node *n)
{
	const struct model *m = c->p->m;
	const struct node *seed = cluster_meet_seed(m, c->p->d, n);

	if (seed && seed->id == n->upstream_id) {
		c->needs = GATE_RESYNC | GATE_SETTLED;
	} else if (c->p->d->cluster->down) {
		c->phase = PLAN_WRITES;
		c->provides = GATE_SETTLED;
	}
	/* CLUSTER MEET introduces both nodes to each other. */
	if (seed && (seed->id < n->id || !address_has_moved(m, seed) ||
		     cluster_meet_seed(m, c->p->d, seed) != n))
		chain_add(c, STEP_MEET, n, seed);
}

/* Plans the return of a cluster node that knows no other. Returns false if nothing shows that it belongs. */
static bool plan_lone_node(struct planner *p, const struct node *n)
{
	const struct chain c = {.p = p, .phase = PLAN_REDUNDANCY};
	const struct deployment *home =
	    n && cluster_node_responds(n) ? cluster_home_of(p->m, n) : NULL;

	/* Without nodes.conf, a node claims the slots of the keys that it has loaded. */
	if (home && node_has_slots(n)) {
		const struct slot_range *slots = n->member->slots;
		const struct node *owner = model_node(p->m, slot_owner(home, slots->first));

		return owner && owner != n && node_says_master(owner) &&
		       !n->cluster_info.state_ok &&
		       owner->id == slot_owner(home, slots[n->member->slot_count - 1].last) &&
		       chain_add(&c, STEP_CLEAR, n, owner);
	}
	for (size_t i = 0; home && home != p->d && i < home->group_count; i++)
		if (shard_has_lost_replica(p->m, home->groups[i]))
			return chain_add(&c, STEP_JOIN, n, cluster_meet_seed(p->m, home, n));
	return false;
}

/* Sentinels that do not respond may have another master, which a new epoch would override. */
static void plan_new_address(struct chain *c, const struct node *master)
{
	size_t known = group_sentinels_known(c->p->m, c->g), gone = 0;

	for (size_t i = 0; i < c->g->peer_count && gone + 1 < known; i++)
		gone += answer_of(model_node(c->p->m, c->g->peers[i].node_id)) == ANSWER_GONE;
	c->needs = GATE_RESYNC;
	if (is_majority(group_sentinels_reachable(c->p->m, c->g), known - gone))
		chain_add(c, STEP_REPOINT, master, master);
}

/* The step corrects all Sentinels of a group. After a reset, only a master can list the replicas. */
static void plan_entries(const struct chain *c, const struct problem *about)
{
	const struct model *m = c->p->m;
	const struct node *master = chain_master(c);

	if (!master || about != chain_problem(c, about->kind, NULL))
		return;
	/* A former address can wait: a reset would forget the servers that have yet to return. */
	if (about->kind == PROBLEM_LISTED_TWICE && about->ready == READY_YES &&
	    (c->p->count > 0 || chain_problem(c, PROBLEM_SENTINELS_CUT_OFF, NULL)))
		return;
	if (about->kind == PROBLEM_REPLICA_MONITORED)
		chain_add(c, STEP_UNMONITOR, master,
			  model_find_node(m, c->p->d->id, &master->info.master));
	else if (node_says_master(master) && !group_failover_running(m, c->g, c->p->now_ms) &&
		 !chain_problem(c, PROBLEM_MASTER_LISTED_TWICE, NULL) && !has_moved_member(c))
		chain_add(c, STEP_RESET_DUPLICATE, model_node(m, about->node_id), NULL);
}

static void plan_replacement(struct chain *c, const struct node *master)
{
	c->g = master ? model_group(c->p->m, master->group_id) : NULL;
	c->future = master;
	if (c->g)
		plan_new_replica(c);
	c->phase = PLAN_CLEANUP;
	chain_add(c, STEP_FORGET_ID, master, NULL);
}

/* A backup is the last resort, after all copies have been recovered or saved. */
static void plan_restore(struct chain *c, const struct node *master)
{
	c->phase = PLAN_WRITES;
	for (size_t i = 0; c->g && i < c->p->count; i++) {
		struct draft *draft = c->p->drafts[i];
		enum plan_kind kind = form_row(draft->server.form)->kind;

		if (draft->server.group_id != c->g->id)
			continue;
		if (kind == PLAN_PROMOTE)
			return;
		c->phase = PLAN_CLEANUP;
		if (kind == PLAN_BACKUP)
			chain_wait(c, draft);
	}
	bool is_partial =
	    c->g && data_loss_is_partial(&c->g->loss.record) && !c->g->loss.record.backup[0];

	chain_add(c, is_partial ? STEP_CHECK_WRITES : STEP_RESTORE, master, NULL);
}

/* True if a step of the chain's group doubts its master, or replaces it. */
static bool replaces_master(const struct chain *c)
{
	for (size_t i = 0; c->g && i < c->p->count; i++) {
		const struct plan_server *server = &c->p->drafts[i]->server;
		enum plan_kind kind = form_row(server->form)->kind;

		if (c->p->drafts[i]->phase == PLAN_CLEANUP)
			continue;
		if (server->group_id == c->g->id && !form_row(server->form)->is_hold &&
		    (kind == PLAN_PROMOTE || kind == PLAN_CONFIRM || kind == PLAN_REPOINT))
			return true;
	}
	return false;
}

/* Its master no longer lists it, so a route would not help. */
static bool is_unlisted_replica(const struct chain *c, const struct node *n)
{
	const struct planner *p = c->p;

	return p->d->kind == KIND_REPLICATION && c->g && !n->is_target &&
	       !node_is_running(p->m, n) && model_is_seen_from_outside(p->m, p->d->id) &&
	       node_answers(chain_master(c));
}

static void plan_problem(struct planner *p, const struct problem *about, bool is_first)
{
	const struct node *n = model_node(p->m, about->node_id);
	const struct node *other = model_node(p->m, about->other_id);
	struct chain c = chain_for(p, about);

	if (about->kind == PROBLEM_ALONE && plan_lone_node(p, n))
		return;
	if (about->kind == PROBLEM_OUT_OF_REACH && is_unlisted_replica(&c, n)) {
		if (is_unaccounted(p, about))
			chain_add(&c, STEP_CHECK_HIDDEN, n, NULL);
		return;
	}
	if (about->kind == PROBLEM_SENTINELS_CUT_OFF && other)
		plan_new_address(&c, n);
	else if (about->kind == PROBLEM_NODE_MOVED || about->kind == PROBLEM_PARTS_APART ||
		 about->kind == PROBLEM_ALONE)
		plan_meeting(&c, n);
	else if (about->kind == PROBLEM_LISTED_TWICE || about->kind == PROBLEM_REPLICA_MONITORED)
		plan_entries(&c, about);
	else if (about->kind == PROBLEM_UPSTREAM_MOVED)
		state_loss(&c,
			   chain_add(&c, n->member ? STEP_MOVE_REPLICA : STEP_REPLICATE, n, other),
			   n, other);
	else if (about->kind == PROBLEM_OWNER_REPLACED && other)
		chain_add(&c, STEP_PROMOTE_ORPHAN, other, NULL);
	else if (about->kind == PROBLEM_REPLICA_REPLACED)
		plan_replacement(&c, n);
	else if (about->kind == PROBLEM_OLD_MASTER_LOCKED || about->kind == PROBLEM_SCRIPT_REPLACED)
		chain_add(&c, STEP_STOP_SECOND, n, other)->server.lost_id = about->node_id;
	else if (about->kind == PROBLEM_DATA_LOST)
		plan_restore(&c, n);
	else if (!about->is_progress && (is_first || !about->is_access))
		plan_fix(p, about, is_first && !about->is_access);
	if (about->kind == PROBLEM_REPLICAS_FEW && !about->is_progress && !replaces_master(&c)) {
		/* Their preconditions leave at most one. */
		chain_add(&c, STEP_CONFIRM_ONLY, n, NULL);
		chain_add(&c, STEP_LOWER_MIN_REPLICAS, n, NULL);
	}
}

/* --- obstacles and causes --------------------------------------------------------------------- */

static void plan_obstacles(struct planner *p)
{
	size_t left = p->d->kind == KIND_SENTINEL ? GROUPS_CHECKED_MAX : 0;
	struct problem obstacle;
	struct failover_state s;
	struct verdict v;

	for (size_t i = 0; left > 0 && i < p->d->group_count; i++) {
		health_group(p->m, p->d->groups[i], p->now_ms, &v);
		if (v.health < HEALTH_WARNING && p->d->group_count > 1)
			continue;
		left--;
		group_failover_outlook(p->m, p->d->groups[i], p->now_ms, &s);
		if (!s.blocker)
			continue;
		obstacle = s.blocker->problem;
		if (v.lead.is_master_unresponsive)
			obstacle.health = v.health;
		/* Priority 0 is usually deliberate, so another replica should return first. */
		plan_fix(p, &obstacle, obstacle.kind != PROBLEM_NOT_PROMOTABLE);
	}
}

static bool has_fix(const struct planner *p, enum problem_kind kind)
{
	for (size_t i = 0; i < p->count; i++)
		if (p->drafts[i]->about.kind == kind)
			return true;
	return false;
}

static void plan_cause(struct planner *p, const struct root_cause *cause,
		       const struct problem *lead)
{
	const struct problem about = {.kind = PROBLEM_NETWORK, .health = lead->health};
	struct chain c = chain_for(p, &about);
	struct draft *step;

	if (cause->kind == ROOT_REDOUBT_CUT_OFF ? has_fix(p, PROBLEM_OUT_OF_REACH)
						: !root_kind_is_network(cause->kind))
		return;
	/* Its peers reach a restarted server before redoubt has reconnected. */
	if (cause->kind == ROOT_REDOUBT_CUT_OFF && cause->masters == 0 && cause->servers == 1 &&
	    node_presence(model_node(p->m, cause->subject.node_ids[0])) == PRESENCE_REFUSED &&
	    root_causes_of(p->m, p->d)->host_count < 2)
		return;
	step =
	    chain_add(&c, STEP_REPAIR_NETWORK, model_node(p->m, cause->subject.node_ids[0]), NULL);
	step->about.kind = PROBLEM_NETWORK;
	step->about.what = cause->kind;
	/* A port that is blocked both ways has the same hosts on both sides. */
	step->about.other_id = cause->others.node_ids[0];
	if (step->about.other_id == step->about.node_id)
		step->about.other_id = cause->others.node_ids[1];
	step->opens_sentinel_port = blocks_only_sentinels(p, cause);
}

void plan_problems(struct planner *p)
{
	const struct problem *lead = problems_worst(&p->problems);
	const struct root_causes *causes = root_causes_of(p->m, p->d);

	if (p->d->member_count == 1 && plan_lone_node(p, model_node(p->m, p->d->member_ids[0])))
		return;
	if (lead && lead->health != HEALTH_OK)
		plan_problem(p, lead, true);
	if (contact_is_lost(p->d))
		return;
	plan_obstacles(p);
	for (size_t i = 0; i < p->problems.count; i++) {
		const struct problem *about = &p->problems.items[i];

		if (about != lead && about->health >= HEALTH_WARNING)
			plan_problem(p, about, about->kind == PROBLEM_WRITES_KEPT);
	}
	for (size_t i = 0; lead && lead->health >= HEALTH_WARNING && i < causes->count; i++)
		plan_cause(p, &causes->items[i], lead);
}
