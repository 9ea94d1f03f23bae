/* Concludes from the samples of a state whether clients can write, and since when. */
#include "config.h"

#include "truth.h"

#define ALL_SLOTS 16384
/* Nodes are sampled in turn, so a few slots of a reshard are counted twice or not at all. */
#define SLOTS_ERROR 100
#define POLL_MS     1000

static bool is_serving_master(const struct true_server *x)
{
	return x->role == IS_MASTER && truth_serves(x);
}

static bool may_accept_writes(const struct true_server *x)
{
	return x->role == IS_MASTER && x->phase <= IS_SLOW && !x->is_unready && !x->reports_down;
}

static void derive_server(struct true_state *state, struct true_server *x)
{
	const struct true_server *master = &state->servers[x->master];

	x->is_in_sync = x->role == IS_REPLICA && x->is_linked && truth_serves(x) &&
			is_serving_master(master) && !master->is_isolated;

	x->is_hidden = state->access != SEES_ALL && !x->is_sentinel &&
		       (state->access == SEES_NO_INFO || !x->is_target || x->addresses > 1);
	if (x->role == IS_REPLICA && state->is_cluster)
		x->group = master->group;
	x->has_synced |= x->is_in_sync;
	if (truth_serves(x) && !x->is_isolated)
		x->failed_ms = 0;
	else if (!x->failed_ms)
		x->failed_ms = state->at_ms;
	x->ended_ms = truth_serves(x) ? 0 : x->ended_ms ? x->ended_ms : state->at_ms;
	state->lacks_target &=
	    !x->is_target || x->role == IS_DOWN || x->phase == IS_SLOW || x->phase == IS_SILENT;
	x->has_paused = x->is_stopping && x->failed_ms > x->stop_ms + POLL_MS && !x->is_hidden &&
			x->stop_ms > state->resumed_ms;
	if (x->failed_ms > state->worsened_ms && x == state->servers + state->used[x->group])
		state->worsened_ms = x->failed_ms;
	state->may_fail |=
	    x->role == IS_MASTER && (x->is_unready || x->is_stopping || x->is_isolated);
	if (x->role != IS_ABSENT && !x->is_retired)
		state->is_settled &=
		    !x->failed_ms && !x->is_flagged && !x->is_stopping && !x->runs_failover &&
		    (x->role == IS_REPLICA ? x->is_in_sync && x->lag_s == 0 : !x->is_unready);
}

static void derive_cluster(struct true_state *state)
{
	int served = 0, accepted = 0;
	bool is_served[TRUTH_SHARDS] = {0};

	for (const struct true_server *x = state->servers; x < state->servers + state->server_count;
	     x++) {
		served += is_serving_master(x) ? x->slots : 0;
		is_served[x->group] |= is_serving_master(x) && x->slots > 0;
		accepted += may_accept_writes(x) ? x->slots : 0;
		state->is_cluster_down |= x->role == IS_MASTER && x->slots > 0 && x->reports_down;
	}
	state->is_cluster_down |= served == 0;
	/* Two masters of one shard do not make up for another's. */
	for (int i = 0; state->is_day && i < TRUTH_SHARDS; i++)
		state->lacks_master |= !is_served[i] && state->servers[state->used[i]].group == i &&
				       state->servers[state->used[i]].slots > 0;
	state->lacks_master |= served < ALL_SLOTS - SLOTS_ERROR;
	state->has_two_masters = served > ALL_SLOTS + SLOTS_ERROR;
	state->must_fail = accepted < ALL_SLOTS - SLOTS_ERROR;
	state->must_all_fail = accepted == 0;
}

static void derive_group(struct true_state *state, int group)
{
	int masters = 0, sentinels = 0;
	bool accepts = false;

	for (const struct true_server *x = state->servers; x < state->servers + state->server_count;
	     x++) {
		if (x->role == IS_SENTINEL && x->phase != IS_SILENT) {
			sentinels++;
			state->lacks_master |= !is_serving_master(&state->servers[x->named[group]]);
		}
		masters += x->group == group && is_serving_master(x);
		accepts |= x->group == group && may_accept_writes(x);
	}
	state->lacks_master |= masters == 0;
	state->has_two_masters |= masters > 1;
	state->may_fail |= state->has_sentinels && sentinels == 0;
	state->must_fail |= !accepts;
	state->must_all_fail &= !accepts;
}

void truth_derive(struct true_state *state)
{
	bool was_out = state->outage_ms > state->served_ms, was_troubled = state->may_fail, is_out;

	state->is_cluster_down = state->lacks_master = state->has_two_masters = false;
	state->may_fail = state->must_fail = false;
	state->is_settled = state->must_all_fail = true;
	for (int i = 0; i < state->server_count; i++)
		derive_server(state, &state->servers[i]);
	if (state->is_cluster)
		derive_cluster(state);
	for (int group = 0; !state->is_cluster && group < state->group_count; group++)
		derive_group(state, group);
	state->may_fail |= state->lacks_master || state->is_cluster_down;
	state->is_settled &= !state->may_fail && !state->has_two_masters;
	state->had_loss |= state->lost_ms > 0 || truth_count_writes(state, WRITE_LOST) > 0;
	/* The lines of one sample pass through states that never existed. */
	if (state->may_fail && !was_troubled && state->at_ms - state->troubled_ms > SAMPLE_MS / 2)
		state->trouble_ms = state->at_ms;

	is_out =
	    state->at_ms > 0 && (state->shard_count > 0 || state->is_day) && state->lacks_master;
	if (is_out != was_out)
		*(is_out ? &state->outage_ms : &state->served_ms) = state->at_ms;
	state->had_disruption |= (is_out && truth_count_role(state, IS_DOWN) > 0) ||
				 (state->is_day && state->at_ms > 0 && state->may_fail) ||
				 state->promoted_ms > 0 ||
				 truth_count_writes(state, WRITE_FAILED) > 0;
}

void truth_advance(struct true_state *state, int64_t now_ms)
{
	/* The lines of one sample pass through states that never existed. */
	for (struct true_server *x = state->servers; x < state->servers + state->server_count; x++)
		if (now_ms - state->at_ms > SAMPLE_MS / 2 && x->is_in_sync &&
		    x->master == state->used[x->group])
			x->may_have_more = false;
	/* With min-replicas-to-write, the outage lasts until the new master has a replica. */
	if (state->promoted != NO_SERVER && state->servers[state->promoted].is_unready)
		state->servers[state->promoted].waited_ms += now_ms - state->at_ms;
	if (!state->must_fail && now_ms - state->at_ms > SAMPLE_MS / 2)
		state->refused_ms = now_ms;
	if (!state->is_settled)
		state->unsettled_ms = now_ms;
	if (state->may_fail || state->has_two_masters)
		state->troubled_ms = now_ms;
	if (state->has_two_masters)
		state->two_masters_ms += now_ms - state->at_ms;
	if (!state->is_day && truth_count_writes(state, WRITE_LOST) > 0) {
		state->lost_ms += now_ms - state->at_ms;
		state->loss_ms = now_ms;
	}
	state->at_ms = now_ms;
}
