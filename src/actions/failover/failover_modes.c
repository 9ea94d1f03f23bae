/* Lists the modes of the failover dialog, preselects one, and takes the operator's choices. The
 * usual modes come from the kind of deployment. The direct ones (direct_switchover.h) are added
 * once the usual ones are in doubt, and only for an operator: scripts and drains never get them. */
#include "actions/failover/failover.h"
#include "analysis/health/availability.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "model/plan/answer.h"
#include "model/server_timing.h"

#define STALL_ALLOWANCE_MS 6000

void failover_offer_mode(struct action *a, const struct failover_mode *mode)
{
	a->failover.offered[a->failover.offered_count++] = mode;
}

static size_t index_of(const struct action *a, enum failover_mode_id id)
{
	size_t i = 0;

	while (i < a->failover.offered_count && a->failover.offered[i]->id != id)
		i++;
	return i;
}

bool failover_offers(const struct action *a, enum failover_mode_id id)
{
	return index_of(a, id) < a->failover.offered_count;
}

size_t failover_next_tab(const struct action *a)
{
	return (index_of(a, a->failover.mode->id) + 1) % a->failover.offered_count;
}

/* Dry runs reach this from the checks, so group_writes_state would recurse. */
bool failover_writes_fail(const struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	struct availability writes;

	if (!g || failover_awaits_master(a, m))
		return false;
	availability_of_writes_undated(m, g, &writes);
	return writes.state == AVAILABILITY_REFUSED;
}

bool failover_awaits_master(const struct action *a, const struct model *m)
{
	return a->on.is_attended && master_is_stalled(m, model_node(m, a->master_id));
}

bool failover_can_demote(const struct model *m, const struct node *master)
{
	return server_acts_as_master(master) || master_is_stalled(m, master);
}

bool failover_owes_demotion(const struct action *a)
{
	bool may_have_promoted =
	    failover_mode_has(a->failover.mode, MODE_DEMOTES_LATER) && a->stage == ACTION_UNKNOWN;

	return a->failover.effect.demotes_later && (a->new_master_id != 0 || may_have_promoted);
}

/* --- preparing a mode ------------------------------------------------------------------------- */

/* Finds what would make a graceful switchover fail after the confirmation. */
static bool check_graceful(struct action *a, const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, a->master_id);
	char addr[ENDPOINT_TEXT_BYTES];

	FOR_EACH_MEMBER(n, m, g)
		if (replica_is_cut_off(m, n) && failover_may_promote(a, m, n))
			return action_block(a, FAILOVER_CUT_OFF, endpoint_format(&n->addr, addr));
	if (!a->switchover->cluster && master_lacks_connections(master))
		return action_block(a, "the master has reached maxclients, and the graceful mode "
				       "needs new connections");
	return true;
}

static bool prepare(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	bool is_ready = a->failover.mode->prepare(a, m, g, now_ms);

	if (a->on.is_attended && a->failover.mode->id == FAILOVER_GRACEFUL) {
		if (failover_awaits_master(a, m) && model_node(m, a->master_id)->info_at_ms == 0)
			return action_block(a,
					    "the master is stalled: waiting for its first reply");
		is_ready = is_ready && (!a->switchover || check_graceful(a, m, g));
	}
	return is_ready && failover_successor_fits(a, m, g);
}

/* Returns an unprepared action, in which a mode can be tried without changing the dialog. */
static struct action *new_trial(const struct action *a, const struct failover_mode *mode)
{
	struct action *trial = mem_alloc(sizeof(*trial));

	trial->kind = a->kind;
	trial->on = a->on;
	trial->failover.mode = mode;
	trial->master_id = a->master_id;
	return trial;
}

/* --- choosing a mode -------------------------------------------------------------------------- */

static const struct failover_mode *choose_usual(struct action *a, const struct model *m,
						const struct group *g, enum failover_mode_id wanted,
						int64_t now_ms)
{
	switch (model_deployment(m, g->deployment_id)->kind) {
	case KIND_SENTINEL:
		return failover_choose_sentinel(a, m, g, wanted);
	case KIND_CLUSTER:
		return failover_choose_cluster(a, m, g, wanted);
	default:
		return failover_choose_plain(a, m, g, now_ms);
	}
}

static bool can_prepare(const struct action *a, const struct model *m, const struct group *g,
			const struct failover_mode *mode, int64_t now_ms)
{
	struct action *trial = new_trial(a, mode);
	bool is_ready = prepare(trial, m, g, now_ms);

	action_free(trial);
	return is_ready;
}

static bool direct_works(const struct action *a, const struct model *m, const struct group *g,
			 const struct failover_mode *mode, int64_t now_ms)
{
	bool can_demote = failover_can_demote(m, model_node(m, a->master_id));

	return failover_mode_has(mode, MODE_NEEDS_MASTER) == can_demote &&
	       can_prepare(a, m, g, mode, now_ms);
}

/* `usual` is a trial of the usual mode. The wanted mode is offered even if it cannot work. */
static void offer_direct_modes(struct action *a, const struct model *m, const struct group *g,
			       const struct action *usual, const struct failover_mode *wanted,
			       int64_t now_ms)
{
	enum deployment_kind kind = model_deployment(m, g->deployment_id)->kind;
	/* The usual failover of a dead standalone master already promotes directly. */
	bool is_redundant = switchover_is_standalone(usual) && !switchover_is_graceful(usual);

	for (enum failover_mode_id id = FAILOVER_GRACEFUL; id <= FAILOVER_TAKEOVER; id++) {
		const struct failover_mode *mode = failover_mode_find(kind, id);

		if (!failover_mode_has(mode, MODE_IS_DIRECT))
			continue;
		if (mode != wanted && (is_redundant || !direct_works(a, m, g, mode, now_ms)))
			continue;
		if (a->failover.offered_count == 0)
			failover_offer_mode(a, usual->failover.mode);
		failover_offer_mode(a, mode);
	}
}

/* Lets Tab lead from a blocked graceful mode to the direct ones, which lose less than the others. */
static void put_direct_modes_second(struct action *a)
{
	size_t next = 1;

	for (size_t i = 1; i < a->failover.offered_count; i++) {
		const struct failover_mode *mode = a->failover.offered[i];

		if (!failover_mode_has(mode, MODE_IS_DIRECT) || mode->id > FAILOVER_IMMEDIATE)
			continue;
		for (size_t k = i; k > next; k--)
			a->failover.offered[k] = a->failover.offered[k - 1];
		a->failover.offered[next++] = mode;
	}
}

/* After a failover, the Sentinels need a moment to connect to the replicas again. */
static bool sentinels_are_cut_off(const struct action *a, const struct model *m,
				  const struct group *g, int64_t now_ms)
{
	return switchover_is_sentinel(a) && now_ms - g->failover.ended_ms > SENTINEL_INFO_SEEN_MS &&
	       a->kind->predicts_error(a, m, now_ms) &&
	       !failover_sentinel_reaches(m, g, model_node(m, a->target_ids[0]), 0);
}

/* Returns the mode that replaces a blocked usual one. Losing writes is left to the operator, unless
 * the master is known to serve no client. */
static const struct failover_mode *preselect(const struct action *a, const struct model *m,
					     const struct group *g, const struct action *usual)
{
	const struct node *master = model_node(m, a->master_id);
	bool lacks_sentinel = g->view_count > 0 && usual->target_count == 0;

	if (failover_offers(a, FAILOVER_DIRECT) &&
	    (lacks_sentinel || master_lacks_connections(master)))
		return &mode_direct;
	if (!failover_offers(a, FAILOVER_TAKEOVER))
		return usual->failover.mode;
	if (master_runs_script(master))
		return &mode_direct_takeover;
	FOR_EACH_MEMBER(n, m, g)
		if (n->upstream_id == master->id && server_is_linked(n) && !answer_is_off(master))
			return usual->failover.mode;
	return lacks_sentinel && !node_replies(master) ? &mode_direct_takeover
						       : usual->failover.mode;
}

static bool master_is_sick(const struct action *a, const struct model *m)
{
	const struct node *master = model_node(m, a->master_id);

	return master_may_stall(m, master) ||
	       (server_acts_as_master(master) && failover_writes_fail(a, m));
}

/* Tries the usual mode in a->failover.mode, offers the direct ones if it is in doubt, and may take one. */
static void consider_direct_modes(struct action *a, const struct model *m, const struct group *g,
				  const struct failover_mode *wanted, int64_t now_ms)
{
	struct action *usual = new_trial(a, a->failover.mode);
	bool wants_direct = failover_mode_has(wanted, MODE_IS_DIRECT);

	usual->failover.anyway = a->failover.anyway;
	usual->target_ids[0] = a->target_ids[0]; /* an open dialog keeps its Sentinel */
	bool is_ready = prepare(usual, m, g, now_ms);

	if (!is_ready || wants_direct || master_is_sick(a, m) ||
	    a->kind->predicts_error(usual, m, now_ms))
		a->on.lists_all_modes = true;
	if (a->on.lists_all_modes)
		offer_direct_modes(a, m, g, usual, wanted, now_ms);
	if (a->on.lists_all_modes && a->failover.offered[0] == &mode_sentinel_graceful &&
	    !can_prepare(a, m, g, a->failover.offered[0], now_ms))
		put_direct_modes_second(a);
	if (wants_direct)
		a->failover.mode = wanted;
	else if (!wanted && !is_ready)
		a->failover.mode = preselect(a, m, g, usual);
	else if (!wanted && failover_offers(a, FAILOVER_DIRECT) &&
		 sentinels_are_cut_off(usual, m, g, now_ms))
		a->failover.mode = &mode_direct;
	action_free(usual);
}

bool failover_prepare_mode(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	enum deployment_kind kind = model_deployment(m, g->deployment_id)->kind;
	enum failover_mode_id wanted = a->failover.mode ? a->failover.mode->id : a->on.mode;

	a->failover.mode = choose_usual(a, m, g, wanted, now_ms);
	if (a->on.is_attended && kind != KIND_CLUSTER)
		consider_direct_modes(a, m, g, failover_mode_find(kind, wanted), now_ms);
	if (a->on.is_attended && master_may_stall(m, model_node(m, a->master_id)))
		a->failover.stall_allowance_ms = STALL_ALLOWANCE_MS;
	return a->failover.mode && prepare(a, m, g, now_ms);
}

/* --- the next mode ---------------------------------------------------------------------------- */

/* Returns the entry of on->mode if that mode can work, else NULL. */
static const struct failover_mode *try_mode(const struct action *a, const struct model *m,
					    const struct action_context *on, int64_t now_ms)
{
	struct action *trial = new_trial(a, NULL);

	trial->on = *on;
	bool works = action_would_work(trial, m, now_ms) && trial->failover.mode->id == on->mode &&
		     trial->master_id == a->master_id;
	const struct failover_mode *mode = works ? trial->failover.mode : NULL;

	action_free(trial);
	return mode;
}

bool failover_graceful_works(const struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_context on = a->on;

	on.mode = FAILOVER_GRACEFUL;
	return !a->failover.lacks_permission && !(on.failed_modes >> on.mode & 1) &&
	       try_mode(a, m, &on, now_ms) != NULL;
}

/* Returns the safest mode that can work and has not failed, or NULL. Sets on->mode to its id. */
static const struct failover_mode *find_safest(const struct action *a, const struct model *m,
					       int64_t now_ms, struct action_context *on)
{
	const struct failover_mode *mode = NULL;

	for (enum failover_mode_id id = FAILOVER_GRACEFUL; !mode && id <= FAILOVER_TAKEOVER; id++) {
		/* COORDINATED needs as much from the servers as the graceful mode. */
		if (on->failed_modes >> id & 1 || id == FAILOVER_COORDINATED)
			continue;
		on->mode = id;
		mode = try_mode(a, m, on, now_ms);
	}
	return mode;
}

const struct failover_mode *failover_next_mode(const struct action *a, const struct model *m,
					       int64_t now_ms, struct action_context *on)
{
	bool has_failed = action_is_over(a) && a->stage != ACTION_VERIFIED &&
			  a->new_master_id == 0 && !a->sheet.is_cancelled;
	bool is_outdated =
	    a->stage == ACTION_NONE && a->sheet.state == SHEET_BLOCKED && !a->blocked[0];

	if (a->kind != &action_failover || !a->on.is_attended || (!has_failed && !is_outdated))
		return NULL;
	/* After an unknown outcome, a second promotion could create a second master. */
	if (a->stage == ACTION_UNKNOWN || a->may.state == MAY_NO || a->has_rival)
		return NULL;
	*on = a->on;
	on->lists_all_modes |= has_failed;
	if (has_failed)
		on->failed_modes |= 1u << a->failover.mode->id;
	return find_safest(a, m, now_ms, on);
}

const char *failover_keys(const struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_context on;
	const struct failover_mode *mode = failover_next_mode(a, m, now_ms, &on);

	if (mode)
		return mode->key;
	if (a->stage != ACTION_NONE || !a->blocked[0] || a->is_only_refused ||
	    a->failover.offered_count < 2 || a->failover.opened_in_stall)
		return NULL;
	on = a->on;
	mode = find_safest(a, m, now_ms, &on);
	if (!mode)
		return NULL;
	return a->failover.offered[failover_next_tab(a)]->id == mode->id ? mode->key
									 : mode->distant_key;
}

/* --- the operator's choices: the candidate, the mode, and to go on despite a warning ---------- */

/* Only a graceful switchover can make a Sentinel promote a given replica. If a missing permission
 * for that choice has forced the immediate mode, the operator can still undo the choice. */
static bool sentinel_accepts_choice(const struct action *a, uint32_t selected)
{
	return !failover_mode_has(a->failover.mode, MODE_SENTINEL_CHOOSES) ||
	       (a->failover.lacks_permission && selected != 0);
}

static uint32_t selected_replica(const struct action *a, const struct model *m)
{
	const struct node *n = model_node(m, a->on.node_id);

	return n && !n->is_sentinel && n->id != a->master_id ? n->id : 0;
}

bool failover_next_candidate(const struct action *a, const struct model *m, bool backwards,
			     uint32_t *node_id)
{
	const struct group *g = model_group(m, a->on.group_id);
	uint32_t ids[FORECAST_REPLICAS_MAX + 1], current = selected_replica(a, m);
	size_t count = 0, at = 0;

	if (!g || g->member_count < 3 || model_node_resolve(m, g->master_id) != a->master_id)
		return false;
	bool sentinel_chooses = g->view_count > 0 && !switchover_is_direct(a);

	if (sentinel_chooses && !sentinel_accepts_choice(a, current))
		return false;
	if (sentinel_chooses)
		ids[count++] = 0; /* the Sentinel chooses */
	else if (current == 0)
		current = a->candidate_id;
	for (size_t i = 0; i < g->member_count && count <= FORECAST_REPLICAS_MAX; i++) {
		uint32_t id = model_node_resolve(m, g->member_ids[i]);

		if (id == a->master_id)
			continue;
		if (id == current)
			at = count;
		ids[count++] = id;
	}
	if (count < 2)
		return false;
	*node_id = ids[(at + (backwards ? count - 1 : 1)) % count];
	return true;
}

bool failover_select_mode(struct action *a, const struct model *m, size_t index, int64_t now_ms)
{
	bool open = action_accepts_choice(a, m, now_ms);
	if (a->stage != ACTION_NONE || index >= a->failover.offered_count ||
	    a->failover.offered[index]->id == a->failover.mode->id || !open)
		return false;
	a->on.mode = a->failover.offered[index]->id;
	action_reopen(a, m, now_ms);
	return true;
}

void failover_insist(struct action *a, const struct model *m, int64_t now_ms)
{
	a->failover.anyway = true;
	action_reopen(a, m, now_ms); /* a fallback mode is chosen again, with its warning */
}
