/*
 * Lists the modes of the failover dialog, and preselects one. The usual modes come from the kind of
 * deployment. The direct ones (direct_switchover.h) are added once the usual ones are in doubt, and
 * only for an operator: scripts and drains never get them.
 */
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/switchover/direct_switchover.h"
#include "analysis/health/availability.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "model/plan/answer.h"
#include "model/server_timing.h"

#define STALL_ALLOWANCE_MS 6000

#define MODE(name)                                                                                 \
	{                                                                                          \
		name, "Tab: " name, "Tab: " name " (repeat Tab)"                                   \
	}
static const struct {
	const char *name, *key, *distant_key;
} modes[] = {
    [FAILOVER_GRACEFUL] = MODE(MODE_GRACEFUL),   [FAILOVER_COORDINATED] = MODE("COORDINATED"),
    [FAILOVER_DIRECT] = MODE("direct"),          [FAILOVER_FORCE] = MODE("FORCE"),
    [FAILOVER_IMMEDIATE] = MODE(MODE_IMMEDIATE), [FAILOVER_TAKEOVER] = MODE("TAKEOVER"),
};

const char *failover_mode_name(enum failover_mode mode)
{
	return modes[mode].name;
}

void failover_offer_mode(struct action *a, enum failover_mode mode)
{
	a->modes[a->sheet.form_count] = mode;
	a->sheet.forms[a->sheet.form_count++] = modes[mode].name;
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
	return a->on.is_attended && master_is_stalled(m, model_node(m, a->old_master_id));
}

bool failover_can_demote(const struct model *m, const struct node *master)
{
	return server_acts_as_master(master) || master_is_stalled(m, master);
}

bool failover_owes_demotion(const struct action *a)
{
	if (switchover_is_direct(a) && a->mode == FAILOVER_TAKEOVER)
		return a->new_master_id != 0 || a->stage == ACTION_UNKNOWN;
	return a->effect.demotes_later && a->new_master_id != 0;
}

/* --- the usual modes -------------------------------------------------------------------------- */

/* Finds what would make a graceful switchover fail after the confirmation. */
static bool check_graceful(struct action *a, const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, a->old_master_id);
	char addr[ENDPOINT_TEXT_BYTES];

	FOR_EACH_MEMBER(n, m, g)
		if (replica_is_cut_off(m, n) && failover_may_promote(a, m, n))
			return action_block(a, FAILOVER_CUT_OFF, endpoint_format(&n->addr, addr));
	if (!a->switchover->cluster && master_lacks_connections(master))
		return action_block(a, "the master has reached maxclients, and the graceful mode "
				       "needs new connections");
	return true;
}

static bool prepare_usual(struct action *a, const struct model *m, const struct group *g,
			  int64_t now_ms)
{
	enum deployment_kind kind = model_deployment(m, g->deployment_id)->kind;
	bool is_ready;

	if (kind == KIND_SENTINEL)
		is_ready = failover_prepare_sentinel(a, m, g);
	else if (kind == KIND_CLUSTER)
		is_ready = failover_prepare_cluster(a, m, g, now_ms);
	else
		is_ready = failover_prepare_plain(a, m, g, now_ms);
	if (!a->on.is_attended || a->mode != FAILOVER_GRACEFUL)
		return is_ready;
	if (failover_awaits_master(a, m) && model_node(m, a->old_master_id)->info_at_ms == 0)
		return action_block(a, "the master is stalled: waiting for its first reply");
	return is_ready && (!a->switchover || check_graceful(a, m, g));
}

/* --- the direct modes ------------------------------------------------------------------------- */

static bool is_direct(enum failover_mode mode)
{
	return mode == FAILOVER_DIRECT || mode == FAILOVER_FORCE || mode == FAILOVER_TAKEOVER;
}

/* Discards the plan of the usual mode. */
static bool prepare_direct(struct action *a, const struct model *m, const struct group *g,
			   enum failover_mode mode)
{
	switchover_free(a->switchover);
	memset(a->target_ids, 0, sizeof(a->target_ids));
	a->target_count = a->form = a->simple_form = 0;
	a->fingerprint = a->candidate_id = 0;
	a->blocked[0] = a->instead[0] = a->worse[0] = '\0';
	a->mode = mode;
	return direct_switchover_plan(a, m, g) && failover_successor_fits(a, m, g);
}

static struct action *new_trial(const struct action *a)
{
	struct action *trial = mem_alloc(sizeof(*trial));

	trial->kind = a->kind;
	trial->on = a->on;
	trial->old_master_id = a->old_master_id;
	return trial;
}

static bool direct_works(const struct action *a, const struct model *m, const struct group *g,
			 enum failover_mode mode)
{
	struct action *trial = new_trial(a);
	bool works = prepare_direct(trial, m, g, mode);

	action_free(trial);
	return works;
}

static size_t index_of(const struct action *a, enum failover_mode mode)
{
	size_t i = 0;

	while (i < a->sheet.form_count && a->modes[i] != mode)
		i++;
	return i;
}

bool failover_offers(const struct action *a, enum failover_mode mode)
{
	return index_of(a, mode) < a->sheet.form_count;
}

static void offer_direct_modes(struct action *a, const struct model *m, const struct group *g)
{
	/* The usual failover of a dead standalone master already promotes directly. */
	bool is_redundant = switchover_is_standalone(a) && !switchover_is_graceful(a);
	bool can_demote = failover_can_demote(m, model_node(m, a->old_master_id));

	for (enum failover_mode mode = FAILOVER_DIRECT; mode <= FAILOVER_TAKEOVER; mode++) {
		bool fits = !is_redundant && can_demote == (mode != FAILOVER_TAKEOVER);

		if (!is_direct(mode) ||
		    (mode != a->on.mode && !(fits && direct_works(a, m, g, mode))))
			continue;
		if (a->sheet.form_count == 0)
			failover_offer_mode(a, a->mode);
		failover_offer_mode(a, mode);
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
static enum failover_mode preselect(const struct action *a, const struct model *m,
				    const struct group *g)
{
	const struct node *master = model_node(m, a->old_master_id);
	bool lacks_sentinel = g->view_count > 0 && a->target_count == 0;

	if (failover_offers(a, FAILOVER_DIRECT) &&
	    (lacks_sentinel || master_lacks_connections(master)))
		return FAILOVER_DIRECT;
	if (!failover_offers(a, FAILOVER_TAKEOVER))
		return a->mode;
	if (master_runs_script(master))
		return FAILOVER_TAKEOVER;
	FOR_EACH_MEMBER(n, m, g)
		if (n->upstream_id == master->id && server_is_linked(n) && !answer_is_off(master))
			return a->mode;
	return lacks_sentinel && !node_replies(master) ? FAILOVER_TAKEOVER : a->mode;
}

static bool add_direct_modes(struct action *a, const struct model *m, const struct group *g,
			     bool is_ready, int64_t now_ms)
{
	const struct node *master = model_node(m, a->old_master_id);
	bool is_sick = master_may_stall(m, master) ||
		       (server_acts_as_master(master) && failover_writes_fail(a, m));
	enum failover_mode mode = a->on.mode;

	if (!is_ready || is_sick || is_direct(mode) || a->kind->predicts_error(a, m, now_ms))
		a->on.lists_all_modes = true;
	if (a->on.lists_all_modes)
		offer_direct_modes(a, m, g);
	if (mode == FAILOVER_ANY && !is_ready)
		mode = preselect(a, m, g);
	else if (mode == FAILOVER_ANY && failover_offers(a, FAILOVER_DIRECT) &&
		 sentinels_are_cut_off(a, m, g, now_ms))
		mode = FAILOVER_DIRECT;
	return is_direct(mode) ? prepare_direct(a, m, g, mode) : is_ready;
}

bool failover_prepare_mode(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	bool is_ready = prepare_usual(a, m, g, now_ms) && failover_successor_fits(a, m, g);

	if (a->on.is_attended && model_deployment(m, g->deployment_id)->kind != KIND_CLUSTER)
		is_ready = add_direct_modes(a, m, g, is_ready, now_ms);
	a->sheet.form = a->sheet.form_count > 0 ? index_of(a, a->mode) : a->form;
	if (a->on.is_attended && master_may_stall(m, model_node(m, a->old_master_id)))
		a->stall_allowance_ms = STALL_ALLOWANCE_MS;
	return is_ready;
}

/* --- the next mode ---------------------------------------------------------------------------- */

static bool mode_works(const struct action *a, const struct model *m,
		       const struct action_context *on, int64_t now_ms)
{
	struct action *trial = new_trial(a);

	trial->on = *on;
	bool works = action_would_work(trial, m, now_ms) && trial->mode == on->mode &&
		     trial->old_master_id == a->old_master_id;

	action_free(trial);
	return works;
}

bool failover_graceful_works(const struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_context on = a->on;

	on.mode = FAILOVER_GRACEFUL;
	return !a->lacks_permission && !(on.failed_modes >> on.mode & 1) &&
	       mode_works(a, m, &on, now_ms);
}

/* Sets on->mode to the safest mode that can work, and has not failed. */
static bool find_safest(const struct action *a, const struct model *m, int64_t now_ms,
			struct action_context *on)
{
	for (enum failover_mode mode = FAILOVER_GRACEFUL; mode <= FAILOVER_TAKEOVER; mode++) {
		/* COORDINATED needs as much from the servers as the graceful mode. */
		bool is_futile = on->failed_modes >> mode & 1 || mode == FAILOVER_COORDINATED;

		on->mode = mode;
		if (!is_futile && mode_works(a, m, on, now_ms))
			return true;
	}
	return false;
}

bool failover_next_mode(const struct action *a, const struct model *m, int64_t now_ms,
			struct action_context *on)
{
	bool has_failed = action_is_over(a) && a->stage != ACTION_VERIFIED &&
			  a->new_master_id == 0 && !a->sheet.is_cancelled;
	bool is_outdated =
	    a->stage == ACTION_NONE && a->sheet.state == SHEET_BLOCKED && !a->blocked[0];

	/* After an unknown outcome, a second promotion could create a second master. */
	if (a->kind != &action_failover || !a->on.is_attended || a->stage == ACTION_UNKNOWN ||
	    a->may.state == MAY_NO || a->has_rival || (!has_failed && !is_outdated))
		return false;
	*on = a->on;
	on->lists_all_modes |= has_failed;
	if (has_failed)
		on->failed_modes |= 1u << a->mode;
	return find_safest(a, m, now_ms, on);
}

const char *failover_keys(const struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_context on;

	if (failover_next_mode(a, m, now_ms, &on))
		return modes[on.mode].key;
	if (a->stage != ACTION_NONE || !a->blocked[0] || a->is_only_refused ||
	    a->sheet.form_count < 2)
		return NULL;
	on = a->on;
	if (a->opened_in_stall || !find_safest(a, m, now_ms, &on))
		return NULL;
	bool is_adjacent = a->modes[(a->sheet.form + 1) % a->sheet.form_count] == on.mode;

	return is_adjacent ? modes[on.mode].key : modes[on.mode].distant_key;
}
