/*
 * Proves that the candidate would accept the clients' writes once it is promoted. Clients must reach
 * it and log in, and server.c:processCommand must pass the write: ACL, cluster state, maxmemory,
 * disk errors and min-replicas-to-write. successor.h judges the replica's settings.
 */
#include "analysis/failover/readiness_private.h"

#include "analysis/failover/successor.h"
#include "analysis/health/peer_report.h"
#include "analysis/state/transition.h"
#include "base/text.h"
#include "model/cluster/cluster_state.h"
#include "model/logins.h"
#include "model/node_settings.h"
#include "model/sentinel/agreement.h"

/*
 * True if n's refusal shows only that redoubt's own user has limited access. If the master has given
 * its ACL rules, redoubt uses a login that the whole group should accept.
 */
static bool is_limited_access(const struct readiness_ctx *w, const struct node *n)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	if (!master || master->info_at_ms == 0 || node_rejects_us(master))
		return true;
	for (size_t i = 0; n->is_hidden && n->member && i < w->d->group_count; i++)
		if (node_is_hidden(model_node(w->m, w->d->groups[i]->master_id)))
			return true;
	return n->is_hidden && !node_settings_of(master)->acl_rules;
}

/* redoubt is a client too. Returns false if n treats it worse than the master does. */
static bool check_access(struct readiness_ctx *w, const struct node *n)
{
	if (is_limited_access(w, n))
		return true;
	if (node_rejects_us(n))
		readiness_object(w, READY_DOUBTFUL, n,
				 "may refuse clients: unlike its master, it rejects redoubt's %s",
				 node_rejects_login(n) ? "login" : "connection");
	else if (node_hangs(n) && !n->is_hidden)
		readiness_object(w, READY_DOUBTFUL, n, "does not answer redoubt");
	/* Sentinels use the address that clients get, but cluster nodes use only the bus port. */
	else if (n->member && node_is_out_of_reach(n) && node_presence(n) == PRESENCE_REFUSED &&
		 !node_is_up_but_out_of_reach(w->m, n))
		readiness_object(w, READY_DOUBTFUL, n,
				 "refuses connections at the address that it announces");
	else
		return true;
	return false;
}

/* A promotion does not repair the node's own view of the other shards (clusterUpdateState). */
static void check_cluster_state(struct readiness_ctx *w, const struct node *n)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	bool master_works =
	    master && node_answers(master) && master->cluster_info.state_ok && !master->said_down;

	if (n->member && master_works && node_refuses_clients(n) && !server_is_starting(w->m, n) &&
	    n->cluster_info.slots_assigned < master->cluster_info.slots_assigned)
		readiness_object(w, READY_DOUBTFUL, n,
				 "would refuse every write: it knows no owner for some slots");
}

/* A switchover sets min-replicas-to-write on the old master for a moment. */
static void check_settings(struct readiness_ctx *w, const struct node *n, const struct successor *s)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	enum condition_id condition = s->lacks_data ? CONDITION_DATA : CONDITION_WRITES;
	char addr[ENDPOINT_TEXT_BYTES];

	if ((s->state < SUCCESSOR_DOUBTFUL && !s->refuses_writes) || !master ||
	    w->worst[condition] > READY_UNKNOWN ||
	    (successor_may_be_fenced(master, n) && agreement_is_switching(w->m, w->g, w->now_ms)))
		return;
	w->condition = condition;
	if (w->r->is_plain || readiness_master_is_gone(w) || s->state == SUCCESSOR_DOUBTFUL)
		readiness_object(w, READY_DOUBTFUL, NULL, "once promoted, %s %s",
				 endpoint_format(&n->addr, addr), s->text);
	else
		READINESS_REASON(w, NULL, PROBLEM_NEXT_IS_WORSE, .node_id = n->id,
				 .other_id = master->id,
				 .count = w->f.candidate_id ? 1 : (int64_t)w->f.eligible);
	w->condition = CONDITION_WRITES;
}

/* Without min-replicas-to-write it would accept writes, but they would have no copy. */
static void check_followers(struct readiness_ctx *w, const struct node *n)
{
	char text[SUCCESSOR_TEXT_BYTES];

	if (successor_refused_follower(w->m, w->g, n, false, text))
		readiness_object(w, READY_DOUBTFUL, NULL, "%s", text);
}

/* The old master may return some day. That is worth knowing, but no reason against a failover. */
static void check_versions(struct readiness_ctx *w)
{
	struct forecast_stranded s;

	forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, false, &s);
	enum ready ready = s.promoted ? READY_DOUBTFUL : READY_YES;

	if (!s.promoted)
		forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, true, &s);
	if (s.promoted)
		READINESS_REASON(w, NULL, PROBLEM_CANNOT_FOLLOW, .ready = ready,
				 .node_id = s.first->id, .other_id = s.promoted->id,
				 .count = (int64_t)s.count);
}

#define UNCOMPARED_BYTES 48

/* Notes the logins that redoubt has not read, and names them as the end of the evidence. */
static const char *uncompared_logins(const struct readiness_ctx *w, const struct node *n,
				     char out[static UNCOMPARED_BYTES])
{
	unsigned uncompared = logins_uncompared(w->m, w->g, n);

	if (uncompared == 0)
		return "";
	w->r->uncompared |= uncompared;
	text_format(out, UNCOMPARED_BYTES, "; %s not checked", logins_uncompared_text(uncompared));
	return out;
}

static void state_evidence(struct readiness_ctx *w, const struct node *n, const struct successor *s)
{
	char text[UNCOMPARED_BYTES];
	bool is_known;
	int64_t wanted = server_config_of(n, CONFIG_MIN_REPLICAS, &is_known);
	const char *plural = s->replicas_left == 1 ? "" : "s";
	const char *logins = uncompared_logins(w, n, text);

	if (n->info.good_replicas == FACT_UNKNOWN)
		readiness_prove(w, "its %s allow writes%s",
				logins[0] ? "settings" : "memory, disk and settings", logins);
	else if (is_known)
		readiness_prove(w, "it would have %lld replica%s; min-replicas-to-write is %lld%s",
				(long long)s->replicas_left, plural, (long long)wanted, logins);
	else
		readiness_prove(
		    w, "it would have %lld replica%s, enough for min-replicas-to-write (assumed)%s",
		    (long long)s->replicas_left, plural, logins);
}

/* At the start, the other replicas may be unknown until the master has listed them. */
static bool awaits_master(const struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	return master && master->info_at_ms == 0 && master->link.lost_ms == 0 &&
	       master->refusal_count == 0 && !master->said_down;
}

void prove_writes(struct readiness_ctx *w)
{
	const struct node *n;
	struct successor s;
	char text[UNCOMPARED_BYTES];

	for (size_t at = 0; !w->r->running && (n = readiness_next_candidate(w, &at));) {
		if (!check_access(w, n))
			continue;
		if (n->info_at_ms == 0 || awaits_master(w)) {
			readiness_prove(w, "it has the default settings (assumed)%s",
					uncompared_logins(w, n, text));
			continue;
		}
		check_cluster_state(w, n);
		successor_of(w->m, w->g, n, false, &s);
		check_settings(w, n, &s);
		check_followers(w, n);
		state_evidence(w, n, &s);
	}
	check_versions(w);
}
