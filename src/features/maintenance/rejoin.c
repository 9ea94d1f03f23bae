#include "features/maintenance/rejoin.h"

#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "analysis/health/peer_report.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/lag.h"
#include "analysis/state/server_state.h"
#include "features/maintenance/staleness.h"
#include "model/failover/group_failover.h"
#include "model/known_server.h"
#include "model/replication/catch_up.h"
#include "model/replication/full_resync.h"

/* Allows for the one-second resolution of the uptime, and for the reply's latency. */
#define START_SLACK_MS 900
/* A replica is ready only once its count of failed commands has not changed for this long. */
#define ERRORS_STABLE_MS 3000

void rejoin_record_wait(struct rejoin *r, enum rejoin_state state, enum rejoin_wait wait,
			const struct node *other)
{
	if (state > r->state)
		*r = (struct rejoin){
		    .state = state, .wait = wait, .other_id = other ? other->id : 0};
}

/* --- the goal --------------------------------------------------------------------------------- */

/* uptime_in_seconds is the difference of two whole seconds of the server's clock. */
int64_t rejoin_started_ms(const struct node *n)
{
	if (n->info_at_ms == 0 || n->info.uptime_s == FACT_UNKNOWN)
		return FACT_UNKNOWN;
	int64_t into_second_ms =
	    n->info.server_time_us > 0 ? n->info.server_time_us / 1000 % 1000 : 0;
	return n->info_at_ms - into_second_ms - n->info.uptime_s * 1000 + START_SLACK_MS;
}

bool rejoin_started_after(const struct model *m, const struct node *n, int64_t wall_ms)
{
	int64_t started_ms = rejoin_started_ms(n);
	return started_ms != FACT_UNKNOWN && model_wall_ms(m, started_ms) > wall_ms;
}

static void check_goal(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
		       struct rejoin *r)
{
	bool timed = goal->since_wall_ms != 0;
	if (timed && !rejoin_started_after(m, n, goal->since_wall_ms))
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_RESTART, NULL);
	else if (goal->version.major != 0 && !version_is_run_by(&goal->version, n))
		rejoin_record_wait(r, timed ? REJOIN_STUCK : REJOIN_WAITS, WAIT_VERSION, NULL);
}

/* --- a replica -------------------------------------------------------------------------------- */

static void check_link(const struct model *m, const struct node *n, const struct node *master,
		       struct rejoin *r)
{
	if (full_resync_incompatible_master(m, n))
		rejoin_record_wait(r, REJOIN_STUCK, WAIT_UPGRADE, master);
	else
		rejoin_record_wait(r, REJOIN_WAITS,
				   full_resync_is_running(m, n) ? WAIT_SYNC : WAIT_LINK, master);
}

static void check_data(const struct model *m, const struct node *n, const struct node *master,
		       struct rejoin *r)
{
	const struct in_step *s = &n->in_step;
	int64_t records = lag_records_of(m, n);
	if (records > 0)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_OFFSET, master);
	if (records != FACT_UNKNOWN)
		return;
	if (!catch_up_is_listed_online(m, n, master))
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_ONLINE, master);
	else if (!catch_up_is_proved(n, master))
		rejoin_record_wait(r, s->behind ? REJOIN_WAITS : REJOIN_UNPROVED, WAIT_OFFSET,
				   master);
	/* Ignores keys with a TTL, which may expire between the two INFO replies. */
	if (n->info.keys == 0 && master->info.keys > 0 &&
	    master->info.keys > master->info.volatile_keys)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_DATA, master);
	if (s->errors_ms != 0 && n->info_at_ms - s->errors_ms < ERRORS_STABLE_MS)
		rejoin_record_wait(r, s->errors_grew ? REJOIN_WAITS : REJOIN_UNPROVED,
				   WAIT_COMMANDS, master);
}

static void check_replica(const struct model *m, const struct node *n, const struct node *master,
			  struct rejoin *r)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	/* Sentinels and clusters repoint a server to the master automatically. */
	enum rejoin_state wrong_role_state =
	    d && d->kind == KIND_REPLICATION ? REJOIN_STUCK : REJOIN_WAITS;
	if (!master || !node_answers(master))
		rejoin_record_wait(
		    r, master && peer_report_is_up(m, master) ? REJOIN_UNPROVED : REJOIN_WAITS,
		    WAIT_MASTER, master);
	else if (server_last_role(n) != ROLE_REPLICA)
		rejoin_record_wait(r, wrong_role_state, WAIT_DEMOTION, master);
	else if (model_node_resolve(m, n->upstream_id) != master->id)
		rejoin_record_wait(r, wrong_role_state, WAIT_FOLLOWING, master);
	else if (!server_was_linked(n) || n->info.sync_in_progress == 1)
		check_link(m, n, master, r);
	else
		check_data(m, n, master, r);
}

/* --- a master --------------------------------------------------------------------------------- */

static void check_master(const struct model *m, const struct group *g, const struct node *n,
			 struct rejoin *r)
{
	struct data_loss loss;
	if (server_last_role(n) != ROLE_MASTER)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_FAILOVER, NULL);
	else if (data_loss_of(m, g, model_now_ms(m), &loss) &&
		 (loss.cause == LOSS_RESTART || loss.cause == LOSS_HINT))
		rejoin_record_wait(r, REJOIN_STUCK, WAIT_DATA, NULL);
}

/* A master that starts from a replica's RDB file has the old replication id as replid2. */
static bool has_diverged_from(const struct node *n, const struct node *other)
{
	return n->info.second_repl_offset > 0 &&
	       (strcmp(n->info.replid2, other->info.replid) == 0 ||
		strcmp(n->info.replid2, other->info.replid2) == 0);
}

/* Detects a standalone replica that was restarted without replicaof. No master lists such a server,
 * so it looks like a separate deployment. */
static void check_lone_master(const struct model *m, const struct deployment *own,
			      const struct node *n, struct rejoin *r)
{
	FOR_EACH_DEPLOYMENT(d, m) {
		const struct node *other =
		    d->group_count > 0 ? model_node(m, d->groups[0]->master_id) : NULL;
		if (d == own || d->kind != KIND_REPLICATION || d->profile != own->profile ||
		    !other || !node_answers(other) ||
		    rejoin_started_ms(other) > rejoin_started_ms(n))
			continue;
		if (has_diverged_from(n, other))
			rejoin_record_wait(r, REJOIN_STUCK, WAIT_DEMOTION, other);
		else if (n->info.keys == 0 && other->info.keys > 0)
			rejoin_record_wait(r, REJOIN_STUCK, WAIT_DATA, other);
		else if (other->info.keys > 0) /* an append-only file keeps no replication id */
			rejoin_record_wait(r, REJOIN_UNPROVED, WAIT_DEMOTION, other);
	}
}

/* --- a cluster -------------------------------------------------------------------------------- */

/* True if the CLUSTER NODES reply of `by` is missing, or predates its reconnect or n's start. */
static bool node_list_is_stale(const struct node *by, const struct node *n)
{
	return by->member->self_ms == 0 || by->member->self_ms < by->link.since_ms ||
	       by->member->self_ms < rejoin_started_ms(n);
}

static bool lists_as_connected(const struct model *m, const struct node *by, const struct node *n)
{
	return node_listing_of(m, by, n) == LISTED_REACHED &&
	       !(by->member->unlinked & CLUSTER_NODE_BIT(n->id));
}

bool rejoin_needs_cluster_nodes(const struct model *m, const struct node *by, const struct node *n)
{
	return by != n && cluster_node_responds(by) &&
	       (node_list_is_stale(by, n) || !lists_as_connected(m, by, n));
}

static void check_cluster(const struct model *m, const struct deployment *d, const struct node *n,
			  bool needs_all_peers, struct rejoin *r)
{
	const struct node *by;
	size_t cursor = 0;
	if (n->cluster_info_at_ms == 0 || n->cluster_info_at_ms < n->link.since_ms)
		rejoin_record_wait(r, REJOIN_UNPROVED, WAIT_CLUSTER_STATE, NULL);
	else if (!n->cluster_info.state_ok)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_CLUSTER_STATE, NULL);
	while (r->state < REJOIN_WAITS && (by = model_next_member(m, d->id, &cursor))) {
		if (by == n || !by->member)
			continue;
		if (!cluster_node_responds(by)) {
			if (needs_all_peers && node_is_out_of_reach(by) && peer_report_is_up(m, by))
				rejoin_record_wait(r, REJOIN_UNPROVED, WAIT_CLUSTER_NODES, by);
		} else if (node_list_is_stale(by, n)) {
			if (needs_all_peers)
				rejoin_record_wait(r, REJOIN_UNPROVED, WAIT_CLUSTER_NODES, by);
		} else if (!lists_as_connected(m, by, n)) {
			rejoin_record_wait(r, REJOIN_WAITS, WAIT_CLUSTER_NODES, by);
		}
	}
}

/* --- a server, as the Sentinels list it ------------------------------------------------------- */

/* Sentinels ping each other every second. */
#define ANSWER_FRESH_MS 2000
#define DOWN_FLAGS      ((uint32_t)SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_DISCONNECTED)

/* True if a reply at at_ms is no older than redoubt's connections to both nodes. An older reply may
 * describe an earlier process. */
static bool is_current(int64_t at_ms, const struct node *by, const struct node *about)
{
	return at_ms != 0 && at_ms >= by->link.since_ms && at_ms >= about->link.since_ms;
}

/* A Sentinel that is up but never replied to redoubt leaves readiness unproved. Sentinels that are
 * down are ignored. */
static void check_unqueried_sentinels(const struct model *m, const struct group *g,
				      enum rejoin_wait wait, struct rejoin *r)
{
	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *peer = model_node(m, g->peers[i].node_id);
		if (peer && peer->info_at_ms == 0 && peer_report_is_up(m, peer))
			rejoin_record_wait(r, REJOIN_UNPROVED, wait, peer);
	}
}

static bool knows_process(const struct listed_facts *f, const struct node *n)
{
	return !(f->flags & DOWN_FLAGS) && strcmp(f->run_id, n->run_id) == 0;
}

static enum rejoin_state listing_state(const struct model *m, const struct group *g,
				       const struct sentinel_view *v, const struct node *by,
				       const struct node *n)
{
	bool is_master = node_is_master_of(m, n, g);
	const struct member_view *listed = member_view_find(v->replicas, v->replica_count, n->id);
	const struct listed_facts master = listed_facts_of(&v->facts);
	const struct listed_facts *f = is_master ? &master : listed ? &listed->facts : NULL;
	/* Sentinels leave a replica with replica-announced no out of their answers. */
	if (!is_master && n->info.replica_announced == 0)
		return REJOIN_READY;
	if (f && knows_process(f, n))
		return REJOIN_READY;
	return is_current(is_master ? v->at_ms : v->replicas_at_ms, by, n) ? REJOIN_WAITS
									   : REJOIN_UNPROVED;
}

/* Checks that every Sentinel of the group lists the server's current process as running. */
static void rejoin_check_listed(const struct model *m, const struct group *g, const struct node *n,
				struct rejoin *r)
{
	size_t answering = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *by = model_node(m, v->sentinel_id);
		if (!by || !group_view_answers(m, v))
			continue;
		answering++;
		rejoin_record_wait(r, listing_state(m, g, v, by, n), WAIT_SENTINELS, by);
	}
	if (answering == 0)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_SENTINELS, NULL);
	check_unqueried_sentinels(m, g, WAIT_SENTINELS, r);
}

/* --- a Sentinel ------------------------------------------------------------------------------- */

/* Equal ping and reply times do not prove a reply: every new link starts that way
 * (sentinel.c:createInstanceLink). */
static bool has_answered(const struct listed_facts *f)
{
	return !(f->flags & DOWN_FLAGS) && f->last_ok_ping_reply_ms >= 0 &&
	       f->last_ok_ping_reply_ms <= ANSWER_FRESH_MS &&
	       (f->last_ping_sent_ms <= 0 || f->last_ping_sent_ms < f->last_ok_ping_reply_ms);
}

static enum rejoin_state peer_link_state(const struct sentinel_view *v, const struct node *by,
					 const struct node *about)
{
	const struct member_view *listed = member_view_find(v->peers, v->peer_count, about->id);
	if (!is_current(v->peers_at_ms, by, about))
		return REJOIN_UNPROVED;
	bool same_id = listed && (about->sentinel_id[0] == '\0' ||
				  strcmp(listed->facts.run_id, about->sentinel_id) == 0);
	return same_id && has_answered(&listed->facts) ? REJOIN_READY : REJOIN_WAITS;
}

/* Checks that Sentinel n knows every member that a peer lists. Sentinels discover only running
 * members, so after losing its file n never learns of a dead member. */
static void check_known_members(const struct model *m, const struct node *n,
				struct member_view *own, size_t own_count,
				const struct member_view *theirs, size_t count, struct rejoin *r)
{
	for (size_t i = 0; i < count; i++) {
		const struct node *member = model_node(m, theirs[i].node_id);
		if (!member || member == n || member_view_find(own, own_count, member->id))
			continue;
		bool dead = theirs[i].facts.flags & SFLAG_S_DOWN && !node_answers(member);
		rejoin_record_wait(r, dead ? REJOIN_STUCK : REJOIN_WAITS, WAIT_MEMBERS, member);
	}
}

static void check_pair(const struct model *m, const struct group *g, const struct node *n,
		       const struct sentinel_view *own, const struct sentinel_view *v,
		       struct rejoin *r)
{
	const struct node *peer = model_node(m, v->sentinel_id);
	if (own->facts.config_epoch < v->facts.config_epoch ||
	    (own->facts.config_epoch == v->facts.config_epoch &&
	     group_named(m, g, own) != group_named(m, g, v))) {
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_AGREEMENT, peer);
		return;
	}
	if (!is_current(own->replicas_at_ms, n, n) || !is_current(own->peers_at_ms, n, n) ||
	    !is_current(v->replicas_at_ms, peer, peer)) {
		rejoin_record_wait(r, REJOIN_UNPROVED, WAIT_PEERS, peer);
		return;
	}
	/* A peer with an older epoch lists the replicas of an earlier master. */
	if (own->facts.config_epoch == v->facts.config_epoch)
		check_known_members(m, n, own->replicas, own->replica_count, v->replicas,
				    v->replica_count, r);
	check_known_members(m, n, own->peers, own->peer_count, v->peers, v->peer_count, r);
	rejoin_record_wait(r, peer_link_state(own, n, peer), WAIT_PEERS, peer);
	rejoin_record_wait(r, peer_link_state(v, peer, n), WAIT_PEERS, peer);
}

static bool is_listed_by_peers(const struct model *m, const struct group *g, const struct node *n)
{
	for (size_t i = 0; i < g->peer_count; i++)
		if (model_node_resolve(m, g->peers[i].node_id) == n->id)
			return true;
	return false;
}

void rejoin_check_sentinel(const struct model *m, const struct group *g, const struct node *n,
			   struct rejoin *r)
{
	const struct sentinel_view *own = group_view_of(m, g, n->id);
	if (!own || own->at_ms < n->link.since_ms) {
		if (is_listed_by_peers(m, g, n))
			rejoin_record_wait(
			    r, is_current(n->masters_at_ms, n, n) ? REJOIN_STUCK : REJOIN_UNPROVED,
			    WAIT_SETS, NULL);
		return;
	}
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		if (v != own && group_view_answers(m, v) &&
		    !node_is_stray_address(m, group_named(m, g, v)))
			check_pair(m, g, n, own, v, r);
	}
	if (own->facts.flags & DOWN_FLAGS)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_MASTER, group_named(m, g, own));
	check_unqueried_sentinels(m, g, WAIT_PEERS, r);
}

/* --- any node --------------------------------------------------------------------------------- */

static void check_server(const struct model *m, const struct deployment *d, const struct node *n,
			 const struct rejoin_goal *goal, struct rejoin *r)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	if (server_was_loading(n) && !full_resync_is_running(m, n) &&
	    !full_resync_incompatible_master(m, n))
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_LOADING, NULL);
	else if (g && group_failover_running(m, g, model_now_ms(m)))
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_FAILOVER, NULL);
	else if (master == n)
		check_master(m, g, n, r);
	else
		check_replica(m, n, master, r);
	if (g && d->kind == KIND_SENTINEL)
		rejoin_check_listed(m, g, n, r);
	else if (d->kind == KIND_CLUSTER)
		check_cluster(m, d, n, goal || d->member_count <= CLAIMS_KEPT_NODES, r);
	else if (goal && master == n && d->member_count == 1)
		check_lone_master(m, d, n, r);
	r->group_id = n->group_id;
}

static void check_sentinel(const struct model *m, const struct deployment *d, const struct node *n,
			   struct rejoin *r)
{
	if (n->info.sentinel_tilt == 1)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_TILT, NULL);
	if (n->masters_at_ms == 0 || n->masters_at_ms < n->link.since_ms)
		rejoin_record_wait(r, REJOIN_UNPROVED, WAIT_SETS, NULL);
	else if (n->masters_listed == 0)
		rejoin_record_wait(r, REJOIN_STUCK, WAIT_SETS, NULL);
	for (size_t i = 0; i < d->group_count && r->wait != WAIT_SETS; i++) {
		enum rejoin_state before = r->state;
		rejoin_check_sentinel(m, d->groups[i], n, r);
		if (r->state != before)
			r->group_id = d->groups[i]->id;
	}
}

static bool rejects_login(const struct node *n)
{
	enum server_error e = n->link.error;
	bool is_password = e == ERROR_NOAUTH || e == ERROR_WRONGPASS || e == ERROR_NO_PASSWORD_SET;

	return is_password || e == ERROR_DENIED || e == ERROR_TLS ||
	       (node_is_connected(n) && node_refusal(n, ASK_INFO));
}

void rejoin_of(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
	       struct rejoin *out)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct node *stale;
	*out = (struct rejoin){.state = REJOIN_READY};
	if (!d || !node_answers(n)) {
		if (rejects_login(n))
			rejoin_record_wait(out, REJOIN_UNPROVED, WAIT_LOGIN, NULL);
		else if (node_is_out_of_reach(n) && peer_report_is_up(m, n))
			rejoin_record_wait(out, REJOIN_UNPROVED, WAIT_ACCESS, NULL);
		else
			rejoin_record_wait(out, REJOIN_WAITS, WAIT_ANSWER, NULL);
		return;
	}
	if (goal)
		check_goal(m, n, goal, out);
	if (goal && (stale = stale_node_around(m, n, model_now_ms(m))))
		rejoin_record_wait(out, REJOIN_UNPROVED, WAIT_ANSWER, stale);
	/* Skips the other checks: the old process's faults end with its restart. */
	if (out->state != REJOIN_READY)
		return;
	if (n->is_sentinel)
		check_sentinel(m, d, n, out);
	else
		check_server(m, d, n, goal, out);
}
