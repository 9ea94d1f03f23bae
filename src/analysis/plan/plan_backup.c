/* Checks a copy against the future master: what a resync erases, and whether that needs a backup. */
#include "analysis/plan/plan_private.h"

#include "analysis/copies/kept_files.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/down_since.h"
#include "analysis/health/liveness.h"
#include "analysis/host/host.h"
#include "analysis/reach/cause.h"
#include "model/lost_writes/lost_writes.h"
#include "model/server_timing.h"
#include "analysis/state/group_state.h"

/* A link that fails again within this time is flapping or losing packets. */
#define UNSTABLE_MS    10000
#define RECENT_START_S 3600

bool restarts_with_all_of(const struct model *m, const struct node *master, const struct node *n)
{
	struct copy ours = copy_of(m, master), theirs = copy_of(m, n);

	return copy_covers(&ours.restarted, &theirs.survives);
}

bool may_have_restarted_alone(const struct node *master)
{
	const struct info_facts *f = &master->info;

	return node_says_master(master) && f->uptime_s < RECENT_START_S &&
	       f->replicated_bytes <= 0 && f->sync_full >= 0 &&
	       f->sync_partial_ok <= (int64_t)f->replica_count - f->sync_full;
}

/* True if n is not known to be down, and its data is unknown only because redoubt lacks access. */
static bool is_hidden(const struct model *m, const struct node *n)
{
	return n->info_at_ms == 0 && standing_of(m, n) == STANDING_OPAQUE;
}

/* Iterates over the other running servers, of any group, that have all the data of `copy`. */
static const struct node *next_holder(const struct model *m, const struct copy *copy,
				      size_t *cursor)
{
	const struct node *n;

	while (copy->held.at_ms != 0 && (n = model_next_node(m, cursor)))
		if (n != copy->node && copy_covers_exactly(&n->copy.held, &copy->survives) &&
		    standing_of(m, n) == STANDING_RUNNING)
			return n;
	return NULL;
}

/* True if `replica` runs, and had its link until its master n failed, which redoubt or a peer saw. */
static bool was_linked_to_the_end(const struct model *m, const struct node *replica,
				  const struct node *n)
{
	return server_is_replica(replica) && replica->upstream_id == n->id &&
	       (n->info_at_ms != 0 || n->said_down) && copy_of(m, replica).held.is_live;
}

/* True for a master, and for a replica that can take the place of its failed master. */
static bool keeps_its_data(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (node_says_master(n))
		return true;
	return master && !node_answers(master) && was_linked_to_the_end(m, n, master) &&
	       n->copy.held.lineage[0].stream == master->copy.held.lineage[0].stream;
}

/* True if a moved replica's data survives in its old group. */
static bool is_kept_elsewhere(const struct chain *c, const struct copy *copy)
{
	const struct node *n;

	/* A master that failed may have accepted more than redoubt saw. */
	if (copy->held.is_original && copy->state != COPY_RUNNING)
		return false;
	for (size_t cursor = 0; c->g && (n = next_holder(c->p->m, copy, &cursor));)
		if (n->group_id != c->g->id && keeps_its_data(c->p->m, n))
			return true;
	return false;
}

/*
 * True if a replica is ahead of `kept` only by the keys that expired on the old master. A replica
 * counts those as changes, but the old master knows that no client wrote.
 */
static bool is_ahead_by_expiry(const struct chain *c, const struct copy *copy,
			       const struct copy *kept)
{
	const struct failover_record *f = c->g ? failover_latest(c->p->m, c->g) : NULL;
	const struct node *old = f ? model_node(c->p->m, f->old_master_id) : NULL;

	if (!old || !node_answers(old) || copy->held.is_original || copy->held.at_ms == 0)
		return false;
	return copy_covers_exactly(&old->copy.held, &copy->survives) &&
	       copy_covers_exactly(&kept->survives, &old->copy.held);
}

enum overwrite_loss loss_of(const struct chain *c, const struct node *n, const struct node *master)
{
	struct copy kept, copy;

	if (!master || standing_of(c->p->m, n) == STANDING_GONE || answer_of(n) == ANSWER_DISCARD)
		return OVERWRITE_NONE;
	kept = copy_of(c->p->m, master);
	copy = copy_of(c->p->m, n);
	/* An empty master is no sign of a loss if the unseen server has been its peer. */
	kept.survives.is_live |= copy.held.at_ms == 0 && master->info.keys == 0 &&
				 node_says_master(master) && !may_have_restarted_alone(master);
	bool is_covered = copy_covers(&kept.survives, &copy.survives) &&
			  !overwrite_may_follow_flush(&kept, &copy);

	if (is_covered || is_kept_elsewhere(c, &copy) || is_ahead_by_expiry(c, &copy, &kept))
		return OVERWRITE_NONE;
	if (n != master && is_hidden(c->p->m, master) &&
	    (n->info_at_ms == 0 || node_is_master_of(c->p->m, master, c->g)))
		return OVERWRITE_UNSEEN;
	return overwrite_loss_of(&kept, &copy);
}

/* A server that the operator gives up during this incident has still failed beside n. */
static bool was_gone_before(const struct model *m, const struct node *other, const struct node *n)
{
	return standing_of(m, other) == STANDING_GONE &&
	       (answer_of(other) != ANSWER_GONE || node_down_since(m, n) == 0 ||
		other->answer.wall_ms < model_wall_ms(m, node_down_since(m, n)));
}

static bool is_only_failure(const struct chain *c, const struct node *n)
{
	const struct root_causes *causes = root_causes_of(c->p->m, c->p->d);
	size_t faults = 0;

	FOR_EACH_COPY(other, c->p->m, c->g)
		if (other != n && !was_gone_before(c->p->m, other, n) &&
		    (node_is_down(c->p->m, other) || other->link.resumed_ms != 0))
			return false;
	for (size_t i = 0; i < causes->count; i++)
		faults += causes->items[i].kind != ROOT_REDOUBT_CUT_OFF;
	/* A hang beside a fault of the network gets no cause of its own. */
	return faults <= 1 && !(node_hangs(n) && root_cause_in_network(c->p->m, c->p->d));
}

/* Unknown data counts if the master has restarted since, or was promoted amid several failures. */
static bool may_have_more(const struct chain *c, const struct node *n, const struct node *master)
{
	const struct failover_record *f = failover_latest(c->p->m, c->g);
	int64_t down_ms = node_down_since(c->p->m, n);
	bool was_always_master =
	    node_says_master(master) && data_stream_of(master->info.replid2) == 0;

	if (was_linked_to_the_end(c->p->m, master, n) ||
	    (is_hidden(c->p->m, n) && node_says_master(master)))
		return false;
	if (is_hidden(c->p->m, master))
		return !is_only_failure(c, n) && f &&
		       down_ms < failover_end_ms(f) + SENTINEL_INFO_SEEN_MS;
	if (!(was_always_master && down_ms != 0) && !is_only_failure(c, n))
		return true;
	/* A replica that has had a link did not restart after its master failed. */
	if (node_says_replica(master) && master->upstream_id == n->id &&
	    master->info.master_link_down_s >= 0)
		return false;
	return down_ms != 0 && node_may_have_started_since(master, down_ms - SENTINEL_PING_MS);
}

bool is_at_risk(const struct chain *c, const struct node *n, const struct node *master)
{
	enum overwrite_loss loss = loss_of(c, n, master);

	return loss >= OVERWRITE_MAYBE ||
	       (loss == OVERWRITE_UNSEEN && !copy_of(c->p->m, n).held.is_live &&
		may_have_more(c, n, master));
}

static bool has_backup(const struct chain *c, const struct node *n)
{
	struct copy copy = copy_of(c->p->m, n);

	FOR_EACH_COPY(other, c->p->m, c->g)
		if (answer_of(other) == ANSWER_SAVED) {
			struct copy saved = copy_of(c->p->m, other);

			/* The offset that Sentinels report for an unseen server may be old. */
			if (copy.held.at_ms != 0 &&
			    copy_covers_exactly(&saved.survives, &copy.survives))
				return true;
		}
	return answer_allows_resync(n);
}

/* True if redoubt has stored all writes that n accepted after it was replaced. */
static bool is_captured(const struct chain *c, const struct node *n)
{
	const struct kept_writes *kept = c->g ? group_data_state(c->g).kept : NULL;

	if (c->g && lost_writes_growing_at(c->p->m, c->g, n->id))
		return true;
	if (!kept || kept->facts.state != LOST_WRITES_ALL_KEPT || n->id == c->g->master_id ||
	    model_node_resolve(c->p->m, kept->facts.old_master_id) != n->id)
		return false;
	if (node_answers(n))
		return n->copy.held.last_write.stream ==
		       data_stream_of(chain_master(c)->info.replid2);
	return server_last_role(n) == ROLE_MASTER && standing_of(c->p->m, n) == STANDING_STOPPED;
}

/* By its history, a flushed master has all writes of such a copy. */
static bool may_predate_flush(const struct chain *c, const struct node *n)
{
	const struct loss *loss = c->g ? &c->g->loss : NULL;

	if (!loss || loss->cause != LOSS_DELETED || loss->since_ms == 0 || n == chain_master(c) ||
	    standing_of(c->p->m, n) == STANDING_GONE)
		return false;
	const struct copy copy = copy_of(c->p->m, n);

	if (copy.survives.kind == DATA_EMPTY || (node_answers(n) && n->copy.is_linked))
		return false;
	return copy.held.kind == DATA_UNKNOWN || copy.held.keys > loss->before / 2;
}

bool needs_backup(const struct chain *c, const struct node *n, const struct node *master)
{
	/* Neither its own writes nor the purpose of a copy show in a replica's offset. */
	if (master && n != master && n->stale.may_have_own_data && !answer_allows_resync(n))
		return true;
	/* At the old addresses, this resync would have been part of an ordinary restart. */
	if (master && n->member && node_says_replica(n) && has_moved_member(c) &&
	    prefer(c->p->m, n, master) <= 0)
		return false;
	return (is_at_risk(c, n, master) || may_predate_flush(c, n)) && !has_backup(c, n) &&
	       !is_captured(c, n);
}

/* An old master that hangs or is cut off may have accepted writes long after it lost its replicas. */
static bool is_unseen_old_master(const struct chain *c, const struct node *n,
				 const struct node *master)
{
	if (n->is_sentinel || n->copy.held.at_ms != 0 || is_hidden(c->p->m, n) ||
	    (standing_of(c->p->m, n) == STANDING_STOPPED && !n->link.fell_silent))
		return false;
	if (c->g && n->id == c->g->master_id)
		return true;
	/* Sentinels list it as a replica, but have no offset for it. */
	return master && !n->member && data_stream_of(master->info.replid2) != 0 &&
	       copy_of(c->p->m, n).held.last_write.stream == 0;
}

bool is_unstable(const struct node *n)
{
	return n->link.resumed_ms != 0 && n->link.lost_ms != 0 &&
	       n->link.lost_ms - n->link.resumed_ms < UNSTABLE_MS;
}

/*
 * True if n fell silent as a master, and may have served clients afterwards although its replica was
 * in sync when last seen: its host's link is unstable, or servers have returned from its side.
 */
static bool may_have_served_apart(const struct planner *p, const struct node *n)
{
	if (server_last_role(n) != ROLE_MASTER || !n->link.fell_silent ||
	    (standing_of(p->m, n) == STANDING_STOPPED && n->copy.loads == LOADS_NOTHING))
		return false;
	if (is_unstable(n))
		return true;
	FOR_EACH_NODE(other, p->m, p->d->id)
		if (other->link.resumed_ms > n->link.lost_ms &&
		    (nodes_share_host(n, other) ? is_unstable(other)
						: other->info_at_ms >= other->link.resumed_ms &&
						      node_started_ms(other) != 0 &&
						      node_started_ms(other) < n->link.lost_ms))
			return true;
	return false;
}

bool needs_backup_to_return(const struct chain *c, const struct node *n)
{
	/* A cluster does not report which shard a replaced master had. */
	bool is_unplaced = !c->future && n->member && n->info_at_ms == 0;

	return !answer_allows_resync(n) &&
	       (needs_backup(c, n, c->future) || may_have_served_apart(c->p, n) ||
		((is_unplaced || is_unseen_old_master(c, n, c->future)) && !is_only_failure(c, n)));
}

/* True if a running server's backup would cover n. Of equal copies, only one is backed up. */
static bool has_twin(const struct model *m, const struct node *n)
{
	const struct copy copy = copy_of(m, n);
	const struct node *twin;

	for (size_t cursor = 0; !node_says_master(n) && (twin = next_holder(m, &copy, &cursor));)
		if (!status_failed(twin->info.rdb_last_bgsave_status) &&
		    (!node_answers(n) || node_says_master(twin) || twin->id < n->id ||
		     !copy_covers_exactly(&copy.held, &twin->copy.held)))
			return true;
	return false;
}

/* That holds while a server loads them, and for a replica that keeps restarting without a link. */
static bool has_only_its_files(const struct chain *c, const struct node *n)
{
	if (standing_of(c->p->m, n) == STANDING_LOADING)
		return true;
	return keeps_restarting(c, n) && server_was_unlinked(n) && n->info.master_link_down_s == -1;
}

struct draft *add_backup(struct chain *c, const struct node *n, const struct node *master)
{
	enum standing standing =
	    has_only_its_files(c, n) ? STANDING_STOPPED : standing_of(c->p->m, n);
	unsigned needs = has_twin(c->p->m, n) ? GATE_TWIN : 0;
	struct draft *step;

	if (standing == STANDING_RUNNING) {
		/* A pause of the Sentinels' master blocks their hellos, so they would replace it. */
		bool pauses = node_says_master(n) && !is_disposable_cache(n) &&
			      !(c->g && c->g->view_count > 0 && n == chain_master(c));

		step = chain_first(c, pauses ? STEP_BACK_UP_LAST : STEP_BACK_UP, n, master);
		step->phase = PLAN_PROTECT;
		step->needs |= needs;
		step->provides = needs ? step->provides & ~needs : step->provides;
		return step;
	}
	enum plan_form form = standing == STANDING_OFF       ? STEP_POWER_BEST
			      : standing == STANDING_STOPPED ? STEP_COPY_FILES
							     : STEP_BACK_UP_ISOLATED;
	/* A master that is still down may have all of this data. */
	bool can_wait = standing == STANDING_OFF || was_linked_to_the_end(c->p->m, master, n) ||
			(standing == STANDING_STOPPED && !(master && node_answers(master)));

	step = (can_wait ? chain_then : chain_first)(c, form, n, master);
	step->needs |= needs;
	step->server.has_own_data = true;
	step->server.fallback_id = master ? master->id : 0;
	return step;
}

bool may_outgrow_backup(const struct model *m, const struct node *n)
{
	return answer_of(n) == ANSWER_SAVED && !n->is_sentinel &&
	       server_last_role(n) != ROLE_REPLICA && standing_of(m, n) != STANDING_STOPPED;
}

/*
 * The offset that the Sentinels report for an unseen replica is up to 10 s old. Amid several
 * failures, they may have promoted a replica with less.
 */
static bool may_have_been_passed_over(const struct chain *c, const struct node *n,
				      const struct node *master)
{
	if (!master || !c->g || c->g->view_count == 0 || !may_resume(c->p->m, n))
		return false;
	return node_says_master(master) && data_stream_of(master->info.replid2) != 0 &&
	       !is_only_failure(c, n);
}

/* Nothing shows whether a replaced master is off, or still serves clients behind a partition. */
static bool may_serve_apart(const struct chain *c, const struct node *n, const struct node *master)
{
	return master && n != master && node_says_master(master) &&
	       server_last_role(n) == ROLE_MASTER && standing_of(c->p->m, n) == STANDING_SILENT &&
	       answer_of(n) != ANSWER_DISCARD;
}

void state_loss(const struct chain *c, struct draft *step, const struct node *n,
		const struct node *master)
{
	bool is_unknown = !n->is_sentinel && n->info_at_ms == 0 && answer_of(n) != ANSWER_DISCARD;
	bool may_lose = master ? loss_of(c, n, master) != OVERWRITE_NONE : is_unknown;
	bool may_be_ahead = !may_lose && (is_unknown ? may_have_been_passed_over(c, n, master)
						     : may_serve_apart(c, n, master));

	if (((may_lose || may_be_ahead) && !has_backup(c, n)) || may_outgrow_backup(c->p->m, n)) {
		step->server.lost_may_be_ahead = may_be_ahead;
		step->server.lost_id = n->id;
		step->server.kept_id = master ? master->id : 0;
	}
}

static bool returns_host_of(const struct planner *p, const struct plan_server *step,
			    const struct node *n)
{
	const struct form_row *row = form_row(step->form);

	if (row->kind != PLAN_RECONNECT || row->is_hold || step->node_id == 0)
		return false;
	return step->form == STEP_REPAIR_NETWORK || step->node_id == n->id ||
	       nodes_share_host(n, model_node(p->m, step->node_id));
}

/* Announces with the steps that bring `returning` back that `rival` may replace the copy on n. */
static void state_election_loss(const struct planner *p, const struct node *returning,
				const struct node *n, const struct node *rival)
{
	for (size_t i = 0; i < p->count; i++) {
		struct plan_server *step = &p->drafts[i]->server;

		if (step->lost_id != 0 || !p->drafts[i]->is_first ||
		    !returns_host_of(p, step, returning))
			continue;
		step->lost_id = n->id;
		step->kept_id = rival->id;
	}
}

/* A silent replica that returns to a group without a master can be elected with worse data. */
static void state_election_losses(const struct chain *c)
{
	const struct model *m = c->p->m;

	FOR_EACH_MEMBER(rival, m, c->g) {
		if (rival == chain_master(c) || !may_resume(m, rival) || ranking_is_barred(rival))
			continue;
		FOR_EACH_MEMBER(n, m, c->g) {
			if (n->copy.held.at_ms == 0 || loss_of(c, n, rival) < OVERWRITE_MAYBE ||
			    has_backup(c, n))
				continue;
			state_election_loss(c->p, n, n, rival);
			state_election_loss(c->p, rival, n, rival);
		}
	}
}

void state_shared_losses(struct planner *p)
{
	for (size_t i = 0; i < p->count; i++) {
		const struct plan_server *from = &p->drafts[i]->server;
		const struct node *n = model_node(p->m, from->node_id);

		if (from->lost_id == 0 || form_row(from->form)->kind != PLAN_RECONNECT || !n ||
		    n->is_sentinel || standing_of(p->m, n) != STANDING_SILENT)
			continue;
		for (size_t k = 0; k < p->count; k++) {
			struct plan_server *to = &p->drafts[k]->server;

			if (to->lost_id != 0 || !returns_host_of(p, to, n))
				continue;
			to->lost_id = from->lost_id;
			to->kept_id = from->kept_id;
			to->lost_may_be_ahead = from->lost_may_be_ahead;
		}
	}
	for (size_t i = 0; p->count > 0 && p->d->kind != KIND_REPLICATION && i < p->d->group_count;
	     i++) {
		const struct chain c = {.p = p, .g = p->d->groups[i]};

		if (chain_master(&c) && !node_answers(chain_master(&c)) && lacks_master(&c))
			state_election_losses(&c);
	}
}

/* A copy of a large AOF takes minutes, so an outage waits only if the start can erase writes. */
static bool may_delay_start(const struct planner *p, const struct draft *step, const struct node *n)
{
	const struct group *g = model_group(p->m, step->server.group_id);
	const struct node *master = g ? model_node(p->m, g->master_id) : NULL;

	if (!step->is_urgent || n->copy.preloads)
		return true;
	return step->server.lost_id == n->id && master && node_says_master(master);
}

void keep_files_before_starts(const struct planner *p)
{
	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];
		const struct form_row *row = form_row(step->server.form);
		const struct node *n = model_node(p->m, step->server.node_id);

		if (row->kind != PLAN_START || row->is_hold || !n)
			continue;
		step->server.kept_files = kept_files_of(p->m, n);
		if (!may_delay_start(p, step, n))
			step->server.kept_files &= ~(unsigned)KEEPS_AOF;
	}
}
