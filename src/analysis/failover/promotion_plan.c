#include "analysis/failover/promotion_plan.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "analysis/copies/copies.h"
#include "analysis/failover/forecast.h"
#include "analysis/failover/ranking.h"
#include "model/server_config.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/self_replication.h"
#include "analysis/state/server_state.h"
#include "model/plan/answer.h"
#include "model/failover/manager.h"

/* The master counts as alive if a replica received data from it within this many seconds. */
#define RECENT_IO_S 2
/* Maximum length of a replication chain that is searched for a loop. */
#define CHAIN_MAX 16

static bool refuse(struct promotion_plan *out, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));
static bool refuse(struct promotion_plan *out, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	text_vformat(out->why, sizeof(out->why), fmt, ap);
	va_end(ap);
	out->method = PROMOTION_IMPOSSIBLE;
	return false;
}

/* True if Sentinels monitor the group. They would undo a manual promotion, or elect another
 * master. */
static bool has_sentinels(const struct model *m, const struct group *g)
{
	FOR_EACH_NODE(n, m, g->deployment_id)
		if (n->is_sentinel || (n->group_id == g->id && n->watchers > 0))
			return true;
	return false;
}

static bool replicates_from(const struct node *n, const struct node *master)
{
	return n && n != master && n->upstream_id == master->id;
}

/* --- checking whether the master is alive ----------------------------------------------------- */

/* The state of the replicas' links to the master, polled after redoubt lost contact with the
 * master. */
struct replica_reports {
	size_t linked, lost, silent_s, unpolled;
	size_t still_up; /* replicas in `lost` whose link is up, but gets no pings */
};

/* True if the replica's link is down or has been silent for too long. The link to a hung or
 * vanished master stays up until repl-timeout. */
static bool has_lost_master(const struct node *n, const struct node *master)
{
	int64_t silence_s = answer_is_off(master) ? RECENT_IO_S : server_config_silence_s(master);

	return !server_was_linked(n) ||
	       (silence_s != FACT_UNKNOWN && n->info.master_last_io_s > silence_s);
}

static void count_replica(struct replica_reports *w, const struct node *n,
			  const struct node *master)
{
	const struct info_facts *f = &n->info;

	if (!server_is_replica(n))
		return;
	if (n->info_at_ms <= master->link.lost_ms &&
	    (master->info_at_ms != 0 || !has_lost_master(n, master))) {
		w->unpolled++;
	} else if (has_lost_master(n, master)) {
		w->lost++;
		w->still_up += server_was_linked(n);
	} else {
		w->linked++;
		if (f->master_last_io_s > (int64_t)w->silent_s)
			w->silent_s = (size_t)f->master_last_io_s;
	}
}

static struct replica_reports collect_replica_reports(const struct model *m, const struct group *g,
						      const struct node *master)
{
	struct replica_reports w = {0};

	FOR_EACH_MEMBER(n, m, g)
		if (replicates_from(n, master))
			count_replica(&w, n, master);
	return w;
}

/* Refuses the promotion because replicas are still connected: the master is alive, or has not been
 * silent for long enough. */
static bool refuse_linked(const struct replica_reports *w, const struct node *master,
			  struct promotion_plan *out)
{
	const char *are = w->linked == 1 ? " is" : "s are";
	int64_t silence_s = server_config_silence_s(master);

	out->is_silent = w->silent_s > RECENT_IO_S;
	out->lacks_insight = true; /* an idle master is silent too */
	if (!out->is_silent)
		return refuse(
		    out,
		    "the master is alive: %zu replica%s linked to it, only redoubt cannot reach it",
		    w->linked, are);
	if (silence_s == FACT_UNKNOWN)
		return refuse(
		    out,
		    "%zu replica%s still linked to the master, which sent nothing for %zu "
		    "s: it counts as dead when these links are down (repl-timeout)",
		    w->linked, are, w->silent_s);
	return refuse(out,
		      "%zu replica%s still linked to the master, which sent nothing for %zu s: it "
		      "counts as dead after %lld s",
		      w->linked, are, w->silent_s, (long long)silence_s);
}

static bool refuse_hanging(const struct node *master, int64_t now_ms, struct promotion_plan *out)
{
	int64_t since_ms = master->info_at_ms != 0 ? master->info_at_ms : master->link.lost_ms;
	char age[UNITS_BYTES];

	out->hangs_ms = since_ms;
	return refuse(out,
		      "the master hangs for %s: stop it before you promote. Its replicas "
		      "are still linked to it",
		      units_age(now_ms - since_ms, age));
}

static bool is_dead(const struct model *m, const struct group *g, const struct node *master,
		    int64_t now_ms, struct promotion_plan *out)
{
	struct replica_reports w;

	out->lacks_insight = node_replies(master);
	if (out->lacks_insight)
		return refuse(out, "the master is there, but does not answer redoubt: %s",
			      master->link.reason[0] ? master->link.reason : "no INFO from it");
	out->lacks_insight = out->unsure = master->link.lost_ms == 0;
	if (out->unsure)
		return refuse(out, "it is not known yet whether the master answers");
	w = collect_replica_reports(m, g, master);
	out->lost_by = w.lost;
	out->still_linked = w.still_up;
	if (node_hangs(master) && !answer_is_off(master) &&
	    (w.linked > 0 ? w.silent_s > RECENT_IO_S : w.still_up > 0))
		return refuse_hanging(master, now_ms, out);
	if (w.linked > 0)
		return refuse_linked(&w, master, out);
	out->lacks_insight = out->unsure = w.unpolled > 0;
	if (out->unsure)
		return refuse(out, "checking whether its replicas reach it: try again");
	return true;
}

/* --- choosing the replica --------------------------------------------------------------------- */

static const struct node *choose_candidate(const struct model *m, const struct group *g,
					   uint32_t chosen_id, int64_t now_ms,
					   struct promotion_plan *out)
{
	const struct node *chosen = model_node(m, chosen_id);
	struct forecast f;

	if (chosen && chosen->id != model_node_resolve(m, g->master_id)) {
		if (server_is_replica(chosen))
			return chosen;
		refuse(out, "the selected replica does not answer: choose another");
		return NULL;
	}
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	chosen = model_node(m, f.candidate_id);
	out->lacks_insight = !chosen && f.eligible > 0;
	if (!chosen)
		refuse(out, "%s",
		       f.count == 0     ? "there is no replica that could be promoted"
		       : f.eligible > 0 ? "redoubt can query no replica"
					: f.text);
	return chosen;
}

/* Estimates the most bytes that replica n can lack: its lag against the master's last INFO, plus
 * the writes from then until the master became unreachable. */
static int64_t loss_at_most(const struct node *master, const struct node *n)
{
	const struct info_facts *f = &master->info;
	int64_t bytes, late_ms = master->link.lost_ms - master->info_at_ms;

	if (node_is_out_of_sight(master) || master->info_at_ms == 0 ||
	    f->master_repl_offset == FACT_UNKNOWN || n->info.slave_repl_offset == FACT_UNKNOWN ||
	    strcmp(f->replid, n->info.replid) != 0)
		return FACT_UNKNOWN;
	bytes = f->master_repl_offset - n->info.slave_repl_offset;
	if (master->repl_rate_bytes_s > 0 && late_ms > 0)
		bytes += (int64_t)(master->repl_rate_bytes_s * (double)late_ms / 1000.);
	return bytes > 0 ? bytes : 0;
}

static bool is_listed(const struct model *m, const struct node *master, const struct node *n)
{
	for (size_t i = 0; i < master->info.replica_count; i++)
		if (model_find_node(m, master->deployment_id, &master->info.replicas[i].addr) == n)
			return true;
	return false;
}

static bool can_switch_over(const struct model *m, const struct node *master, const struct node *n,
			    struct promotion_plan *out)
{
	if (server_was_loading(master))
		return refuse(
		    out,
		    "a master cannot be demoted while it loads: stop it, then promote a replica");
	if (!node_version_from(master, 6, 2))
		return refuse(
		    out,
		    "the master runs %s, and only Redis 6.2 or later can hand over. Stop what "
		    "writes, then the master, and press f again",
		    master->info.version);
	if (master->info.replica_count == 0)
		return refuse(out, "the master has no connected replica");
	/* A linked replica that its master does not list may announce another address. */
	out->lacks_insight = n && !is_listed(m, master, n) && server_is_linked(n);
	if (n && !is_listed(m, master, n))
		return refuse(out, "this replica is not connected to the master");
	return true;
}

/* In Redis 6.2.0 to 6.2.5, networking.c:unpauseClients does not reset client_pause_end_time. */
bool client_pause_can_stick(const struct node *master)
{
	const char *version = master->info.version;

	return !master->info.valkey && strncmp(version, "6.2.", 4) == 0 && version[4] >= '0' &&
	       version[4] <= '5' && (version[5] < '0' || version[5] > '9');
}

/* True if n replicates from itself, directly or through other replicas. A direct link to itself is
 * never up. If it seems to be, the address means another server in n's network. */
static bool is_in_replication_loop(const struct model *m, const struct node *n)
{
	const struct node *upstream = n;

	for (int step = 0; step < CHAIN_MAX; step++) {
		if (!upstream || !server_is_replica(upstream))
			return false;
		if (info_is_parked(&upstream->info) || node_awaits_manager(m, upstream))
			return upstream == n;
		upstream = model_find_node(m, n->deployment_id, &upstream->info.master);
		if (upstream == n)
			return step > 0 || !server_was_linked(n);
	}
	return false;
}

/* True if n has restarted without the data since `top` was parked, and so has not succeeded it. */
static bool is_unfit_successor(const struct model *m, const struct node *n, const struct node *top)
{
	return node_replicates_from_itself(m, top) &&
	       node_may_have_started_since(n, top->role_ms) &&
	       !copy_covers(&n->copy.held, &top->copy.held);
}

bool group_has_only_replicas(const struct model *m, const struct group *g)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *top = model_node(m, g->master_id);

	if (!d || d->kind != KIND_REPLICATION || !top || !is_in_replication_loop(m, top))
		return false;
	FOR_EACH_MEMBER(n, m, g)
		if (node_says_master(n) && !is_unfit_successor(m, n, top))
			return false;
	return true;
}

/* If the master restarted empty, plans to promote a replica that still has the data. Slow checks
 * are skipped, because the replicas resync within seconds. */
static bool plan_rescue(const struct model *m, const struct group *g, uint32_t chosen_id,
			int64_t now_ms, struct promotion_plan *out)
{
	const struct node *chosen = model_node(m, chosen_id);
	struct data_loss loss;

	bool is_chosen = chosen && chosen->id != model_node_resolve(m, g->master_id);

	if (!data_loss_is_imminent(m, g, now_ms, &loss) ||
	    (is_chosen && !data_loss_node_has_keys(m, g, chosen)))
		return false;
	out->method = PROMOTION_MASTER_EMPTY;
	out->candidate_id = is_chosen ? chosen->id : loss.holder_id;
	return true;
}

/* The former master becomes master again, unless a replica has data that it lacks. */
static void plan_without_master(const struct model *m, const struct group *g,
				const struct node *former, uint32_t chosen_id,
				struct promotion_plan *out)
{
	const struct node *n = model_node(m, chosen_id);

	out->method = PROMOTION_NO_MASTER;
	out->candidate_id = former->id;
	if (!n || n == former || !node_answers(n))
		n = ranking_candidate(m, g, RANK_FOR_RECOVERY);
	if (!n)
		return;
	struct copy own = copy_of(m, former), other = copy_of(m, n);

	if (copy_prefer(&other.survives, &own.survives) > 0) {
		out->method = PROMOTION_MASTER_EMPTY;
		out->candidate_id = n->id;
	}
}

static void plan(const struct model *m, const struct group *g, uint32_t chosen_id,
		 bool master_responds, int64_t now_ms, struct promotion_plan *out)
{
	const struct node *master = model_node(m, g->master_id);
	const struct node *n;

	*out = (struct promotion_plan){.loss_bytes = FACT_UNKNOWN};
	if (has_sentinels(m, g)) {
		out->lacks_insight = true;
		refuse(out,
		       "Sentinels watch this master and would undo it: fail over through them");
		return;
	}
	if (master && group_has_only_replicas(m, g)) {
		plan_without_master(m, g, master, chosen_id, out);
		return;
	}
	if (!master || (master_responds && server_last_role(master) != ROLE_MASTER)) {
		refuse(out, "the master is not known");
		return;
	}
	if (plan_rescue(m, g, chosen_id, now_ms, out))
		return;
	if (master_responds ? !can_switch_over(m, master, NULL, out)
			    : !is_dead(m, g, master, now_ms, out))
		return;
	n = choose_candidate(m, g, chosen_id, now_ms, out);
	if (!n || (master_responds && !can_switch_over(m, master, n, out)))
		return;
	out->method = master_responds ? PROMOTION_SWITCHOVER : PROMOTION_MASTER_DEAD;
	out->candidate_id = n->id;
	if (!master_responds)
		out->loss_bytes = loss_at_most(master, n);
}

void promotion_plan_of(const struct model *m, const struct group *g, uint32_t chosen_id,
		       int64_t now_ms, struct promotion_plan *out)
{
	const struct node *master = model_node(m, g->master_id);

	plan(m, g, chosen_id, master && node_answers(master), now_ms, out);
}

void promotion_plan_after_stall(const struct model *m, const struct group *g, uint32_t chosen_id,
				int64_t now_ms, struct promotion_plan *out)
{
	plan(m, g, chosen_id, true, now_ms, out);
}
