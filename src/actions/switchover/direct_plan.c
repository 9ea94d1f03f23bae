/* Decides whether a direct switchover can work, and lists its commands. */
#include "actions/action/acl_probe.h"
#include "actions/commands/nodes.h"
#include "actions/failover/failover.h"
#include "actions/switchover/direct_switchover_private.h"
#include "analysis/failover/ranking.h"
#include "analysis/failover/successor.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/majority.h"
#include "model/switchover/unfinished_switchover.h"
#include "analysis/health/peer_report.h"
#include "model/plan/answer.h"
#include "model/sentinel/sides.h"

#define ADDRESS(n) endpoint_format(&(n)->addr, (char[ENDPOINT_TEXT_BYTES]){0})

#define PAUSE_MS              5000
#define SERVERS_MAX           32
#define COMMANDS_FOR_MASTER   8
#define COMMANDS_PER_SENTINEL 3

/* --- obstacles -------------------------------------------------------------------------------- */

static bool check_master(struct action *a, const struct model *m, const struct group *g,
			 const struct node *master)
{
	const char *fixed = node_label(master, NODE_FIXED_MASTER);
	char why[SUCCESSOR_TEXT_BYTES];

	if (fixed)
		return action_block(a, "%s", fixed);
	if (server_is_replica(master))
		return action_block(a, "the master is a replica now: press ! for the plan");
	if (a->failover.mode == &mode_direct_takeover)
		return !server_acts_as_master(master) ||
		       action_block(a, "the master answers again, so a safer mode can demote it");
	if (!failover_can_demote(m, master))
		return action_block(a, "the master does not answer, so it cannot be demoted");
	if (successor_leaves_writable(m, g, why, sizeof(why)))
		return action_block(a, "%s", why);
	if (a->failover.mode == &mode_direct &&
	    (!node_version_from(master, 6, 2) || client_pause_can_stick(master)))
		return action_block(a, "pausing writes needs Redis 6.2.6 or later");
	return true;
}

static bool check_candidate(struct action *a, const struct model *m, const struct node *n)
{
	if (!server_is_replica(n))
		return action_block(a, "%s does not answer as a replica: choose another",
				    ADDRESS(n));
	if (server_is_loading(n))
		return action_block(a, "%s is loading its data", ADDRESS(n));
	if (ranking_is_barred(n))
		return action_block(a, "%s has replica-priority 0", ADDRESS(n));
	if (a->failover.mode == &mode_direct &&
	    (n->upstream_id != a->master_id || !server_is_linked(n) || replica_is_cut_off(m, n)))
		return action_block(a, FAILOVER_CUT_OFF, ADDRESS(n));
	return true;
}

static bool check_members(struct action *a, const struct model *m, const struct group *g,
			  const struct node *candidate)
{
	if (g->member_count > SERVERS_MAX || g->view_count > REPOINT_SERVERS_MAX)
		return action_block(a, "the group has too many servers for this mode");
	if (group_has_unfinished_switchover(m, g))
		return action_block(a, "%s", repoint_obstacle_text(REPOINT_UNFINISHED));
	FOR_EACH_MEMBER(n, m, g) {
		if (n->watchers > 0 && g->view_count == 0)
			return action_block(a, "Sentinels watch this master, and would undo it");
		if (n->also_listed_in != 0)
			return action_block(a, "%s may belong to another replication group",
					    ADDRESS(n));
		if (n->id != a->master_id && server_acts_as_master(n))
			return action_block(a, "%s is a master too: type :demote first",
					    ADDRESS(n));
		if (node_answers(n) && !action_check_address(a, m, candidate, n))
			return false;
	}
	return true;
}

/* --- commands --------------------------------------------------------------------------------- */

static struct action_command *add(struct direct_switchover *d, enum direct_step step)
{
	d->commands[d->count].step = step;
	return &d->commands[d->count++].command;
}

static void add_demotion(struct direct_switchover *d, const struct node *master, bool pauses)
{
	const struct endpoint parking = step_down_parking_address(&master->addr);

	if (pauses)
		steps_pause_command(&d->run, add(d, DIRECT_PAUSE));
	steps_replicaof_command(add(d, DIRECT_DEMOTE), master->id, &parking);
}

static void add_release(struct direct_switchover *d, const struct node *candidate, bool pauses)
{
	uint32_t old_id = d->run.old_id;

	steps_replicaof_command(add(d, DIRECT_RELEASE), old_id, &candidate->addr);
	ACTION_COMMAND(add(d, DIRECT_RELEASE), old_id, "CLIENT", "KILL", "TYPE", "normal");
	ACTION_COMMAND(add(d, DIRECT_RELEASE), old_id, "CLIENT", "KILL", "TYPE", "pubsub");
	ACTION_COMMAND(add(d, DIRECT_RESTORE), old_id, "REPLICAOF", "NO", "ONE");
	if (!pauses)
		return;
	ACTION_COMMAND(add(d, DIRECT_RELEASE), old_id, "CLIENT", "UNPAUSE");
	ACTION_COMMAND(add(d, DIRECT_RESUME), old_id, "CLIENT", "UNPAUSE");
}

static bool add_sentinel(struct action *a, const struct model *m, const struct group *g,
			 const struct node *sentinel)
{
	struct direct_switchover *d = a->switchover->direct;
	const struct repoint_plan plan = {.master_id = a->candidate_id, .epoch = a->epoch};
	bool is_alone = group_sentinels_known(m, g) == 1;
	char hello[NAME_BYTES];

	if (!action_check_address(a, m, model_node(m, a->candidate_id), sentinel))
		return false;
	if (!(is_alone ? repoint_lone_hello : repoint_hello)(m, g, &plan, sentinel->id, hello))
		return action_block(a, "no hello message can be formed for %s", ADDRESS(sentinel));
	acl_probe_command(ACL_PROBE_HELLO, sentinel->id, add(d, DIRECT_PROBE));
	ACTION_COMMAND(add(d, DIRECT_ANNOUNCE), sentinel->id, "PUBLISH", HELLO_CHANNEL, hello);
	if (is_alone)
		ACTION_COMMAND(add(d, DIRECT_RELEASE), sentinel->id, "SENTINEL", "RESET", g->name);
	return true;
}

/* A stopped Sentinel elects nobody, and learns the new master from its peers when it starts. */
static bool is_stopped(const struct model *m, const struct node *n)
{
	return !node_is_connected(n) && !peer_report_is_up(m, n) &&
	       (node_presence(n) == PRESENCE_REFUSED || answer_is_off(n));
}

static size_t count_possible_voters(const struct model *m, const struct group *g)
{
	size_t count = group_sentinels_known(m, g);

	for (size_t i = 0; i < g->peer_count && count > 0; i++) {
		const struct node *n = model_node(m, g->peers[i].node_id);

		/* A merged node is listed again under its surviving id. */
		count -= n && n->id == g->peers[i].node_id && is_stopped(m, n) &&
			 !node_is_on_separate_side(m, g, n);
	}
	return count;
}

static bool add_sentinels(struct action *a, const struct model *m, const struct group *g)
{
	struct direct_switchover *d = a->switchover->direct;
	size_t running = 0;

	a->epoch = repoint_epoch(g);
	d->sentinels_needed = majority_of(count_possible_voters(m, g));
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (side_needs_consent(m, g, &g->views[i]))
			continue;
		if (!node_is_connected(n) && !node_hangs(n))
			continue;
		if (!add_sentinel(a, m, g, n))
			return false;
		running++;
	}
	return running >= d->sentinels_needed ||
	       action_block(a, "%s: start or reconnect them",
			    repoint_obstacle_text(REPOINT_MINORITY));
}

static bool add_commands(struct action *a, const struct model *m, const struct group *g,
			 const struct node *master, const struct node *candidate)
{
	struct direct_switchover *d = a->switchover->direct;
	bool demotes = a->failover.mode != &mode_direct_takeover,
	     pauses = a->failover.mode == &mode_direct;

	if (demotes)
		add_demotion(d, master, pauses);
	ACTION_COMMAND(add(d, DIRECT_PROMOTE), candidate->id, "REPLICAOF", "NO", "ONE");
	FOR_EACH_MEMBER(n, m, g)
		if (n != candidate && n != master && n->upstream_id == master->id)
			steps_replicaof_command(add(d, DIRECT_ANNOUNCE), n->id, &candidate->addr);
	if (g->view_count > 0 && !add_sentinels(a, m, g))
		return false;
	if (demotes)
		add_release(d, candidate, pauses);
	return true;
}

bool direct_switchover_command_at(const struct action *a, size_t index, struct action_command *out)
{
	const struct direct_switchover *d = a->switchover->direct;

	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++) {
		if (c->step == DIRECT_PROBE || c->step > DIRECT_RELEASE || index-- > 0)
			continue;
		*out = c->command;
		return true;
	}
	return false;
}

/* After the confirmation, DIRECT_PROBE tests all Sentinels at once. */
bool direct_switchover_permission_check(const struct action *a, const struct model *m,
					size_t checks_sent, struct action_command *out)
{
	return acl_probe_listed_commands(a, m, checks_sent, out) &&
	       (a->stage == ACTION_NONE || !model_node(m, out->node_id)->is_sentinel);
}

/* --- the plan --------------------------------------------------------------------------------- */

static const struct node *choose_candidate(const struct action *a, const struct model *m,
					   const struct group *g)
{
	const struct node *n = model_node(m, a->on.node_id);

	if (n && !n->is_sentinel && n->id != a->master_id)
		return n;
	return ranking_candidate(
	    m, g, a->failover.loses_writes ? RANK_FOR_RECOVERY : RANK_FOR_SWITCHOVER);
}

static void set_confirmation(struct action *a, const struct group *g)
{
	struct sheet *s = &a->sheet;

	if (a->failover.loses_writes)
		text_format(s->confirm, sizeof(s->confirm), "%s %s", a->failover.mode->name,
			    g->name);
	else
		text_format(s->confirm, sizeof(s->confirm), "%s", g->name);
	if (a->failover.mode == &mode_direct_takeover)
		s->confirm_what = "you confirm that no client can write to the old master";
}

bool direct_switchover_plan(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms)
{
	size_t room = COMMANDS_FOR_MASTER + g->member_count + COMMANDS_PER_SENTINEL * g->view_count;
	struct direct_switchover *d = mem_alloc(sizeof(*d) + room * sizeof(d->commands[0]));
	const struct node *master = model_node(m, a->master_id);

	(void)now_ms;
	switchover_new(a, &direct_switchover_ops, &d->run)->direct = d;
	a->switchover->is_graceful = false;
	a->by_commands = a->sheet.lists_commands = true;
	a->failover.loses_writes = failover_mode_has(a->failover.mode, MODE_SKIPS_SYNC);
	set_confirmation(a, g);
	action_set_argv(a, 3, (const char *const[]){"REPLICAOF", "NO", "ONE"});
	const struct node *candidate = choose_candidate(a, m, g);

	if (!master || !candidate)
		return action_block(a, "no replica answers: start one");
	steps_init(&d->run, master, PAUSE_MS);
	d->run.new_id = a->candidate_id = a->target_ids[a->target_count++] = candidate->id;
	return check_master(a, m, g, master) && check_candidate(a, m, candidate) &&
	       check_members(a, m, g, candidate) && add_commands(a, m, g, master, candidate);
}
