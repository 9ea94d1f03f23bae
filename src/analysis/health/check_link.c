/* Classifies a node that does not respond to redoubt. */
#include "analysis/health/health_checks.h"

#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "model/failover/group_failover.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/availability.h"
#include "analysis/health/liveness.h"
#include "analysis/health/peer_report.h"
#include "analysis/health/prior_failover.h"
#include "model/contact.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/misdirected.h"
#include "analysis/replication/obsolete.h"
#include "analysis/state/transition.h"
#include "model/alias.h"
#include "model/replication/full_resync.h"
#include "model/known_server.h"

/* A running server closes its connections at a promotion, and redoubt reconnects at once. */
#define RECONNECTS_WITHIN_MS 1000

/* Adds the problem as critical for a master, and as a warning for other nodes. */
static struct problem *add_loss(struct problems *list, enum problem_kind kind, const struct node *n,
				bool is_master, int64_t since_ms)
{
	struct problem *p = problem_add(list, kind, n, since_ms);

	p->is_master_unresponsive = is_master;
	p->health = is_master ? HEALTH_CRITICAL : HEALTH_WARNING;
	return p;
}

/* In standalone replication, a member that no master has listed was found as a replica's master. */
static bool is_stopped_old_master(const struct model *m, const struct node *n)
{
	return model_deployment(m, n->deployment_id)->kind == KIND_REPLICATION && !n->is_target &&
	       n->lag_at_ms == 0 && node_presence(n) == PRESENCE_REFUSED && node_is_down(m, n);
}

/* The previous session reached this old master, and no Sentinel can report on it any more. */
static bool is_remembered_old_master(const struct model *m, const struct node *n,
				     const struct peer_report *report)
{
	return model_deployment(m, n->deployment_id)->kind == KIND_SENTINEL &&
	       n->replaced_by != 0 && report->state == PEER_REPORT_NONE;
}

/* After a failover, the Sentinels' new entry for the old master is not flagged at first. */
static bool is_on_lost_host(const struct model *m, const struct node *n)
{
	const struct root_cause *cause = n->is_hidden ? NULL : root_cause_of_node(m, n);

	return cause && cause->kind <= ROOT_HOST_DOWN;
}

/* The bus has its own port, so the peers do not miss a cluster replica with a wrong client port. */
static bool announces_closed_port(const struct model *m, const struct node *n)
{
	if (!node_is_out_of_reach(n) || node_presence(n) != PRESENCE_REFUSED ||
	    model_is_seen_from_outside(m, n->deployment_id))
		return false;
	const struct endpoint *source = cluster_replica_source(m, n);

	return source && strcmp(source->host, n->addr.host) == 0;
}

static void find_lost(const struct model *m, const struct node *n, bool is_master, int64_t now_ms,
		      struct problems *list)
{
	int64_t lost_ms = node_unresponsive_since(n);
	enum obsolete obsolete = obsolete_of(m, n);
	bool reconnects = node_presence(n) == PRESENCE_CLOSED &&
			  !(is_master && n->link.fell_silent) &&
			  now_ms - n->link.since_ms < RECONNECTS_WITHIN_MS;
	struct peer_report report;

	peer_report_of(m, n, &report);
	/*
	 * A replica behind NAT replicates normally, but is listed at an unreachable address, so no
	 * Sentinel can promote it.
	 */
	bool is_heard =
	    report.state == PEER_REPORT_DOWN &&
	    ((report.is_replicating && node_is_out_of_reach(n)) || node_is_only_heard(m, n));

	if (is_heard && node_has_slots(n))
		problem_add(list, PROBLEM_ANNOUNCES_WRONG, n, 0);
	else if (is_heard)
		problem_add(list, PROBLEM_HIDDEN, n, 0)->count =
		    (int64_t)alias_replicas_at(model_node(m, n->upstream_id), &n->addr);
	else if (report.state == PEER_REPORT_UP && announces_closed_port(m, n))
		problem_add(list, PROBLEM_HIDDEN, n, 0)->ready = READY_DOUBTFUL;
	else if (obsolete != OBSOLETE_NO)
		problem_add(list,
			    obsolete == OBSOLETE_REPLACED ? PROBLEM_ENTRY_REPLACED
							  : PROBLEM_ENTRY_PHANTOM,
			    n, node_down_since(m, n))
		    ->count = endpoint_is_set(&n->addr);
	else if (n->said_down && report.state == PEER_REPORT_DOWN && (is_master || !reconnects))
		add_loss(list, PROBLEM_DOWN, n, is_master, node_down_since(m, n));
	else if (node_hangs(n))
		add_loss(list, PROBLEM_SILENT, n, is_master, lost_ms);
	else if (lost_ms != 0)
		problem_expect(
		    m,
		    add_loss(list, PROBLEM_LOST, n, is_master, n->link.lost_with_all ? 0 : lost_ms),
		    expectation_if(reconnects, expectation_after(ACTOR_SERVER, n->link.since_ms,
								 RECONNECTS_WITHIN_MS)));
	else if (report.state == PEER_REPORT_DOWN || (!is_master && is_stopped_old_master(m, n)) ||
		 is_remembered_old_master(m, n, &report) || (!is_master && is_on_lost_host(m, n)))
		add_loss(list, PROBLEM_UNREACHABLE, n, is_master, node_noticed_down_since(m, n));
	else { /* redoubt never reached n, and no peer reports it down */
		struct problem *p = problem_add(list, PROBLEM_OUT_OF_REACH, n, 0);

		p->health = node_is_up_but_out_of_reach(m, n) ? HEALTH_OK : HEALTH_WARNING;
		p->is_access = n->is_hidden && (n->is_sentinel || report.state == PEER_REPORT_UP ||
						n->group_id == 0);
	}
}

void find_reported_link(const struct model *m, const struct node *n, struct problems *list)
{
	struct peer_report r;

	peer_report_of(m, n, &r);
	if (r.state != PEER_REPORT_UP || !r.link_down || (!n->is_hidden && n->link.lost_ms == 0))
		return;
	struct problem *p = problem_add(list, PROBLEM_LINK_DOWN, n, r.link_since_ms);
	/* The peers report a load or a transfer, but not whether it advances. */
	struct expectation sync = expectation_after(
	    ACTOR_SERVER, r.link_since_ms != 0 ? r.link_since_ms : n->joined_ms, REPL_TIMEOUT_MS);

	p->expected = expectation_later(
	    expectation_after(ACTOR_PEERS, r.role_ms, SENTINEL_DEMOTION_MS),
	    expectation_if(server_state_of(m, n).phase != SERVER_CONNECTING, sync));
	p->is_progress = expectation_holds(p->expected, model_now_ms(m));
}

/*
 * Classifies a failed login. It is critical only if the Sentinels also report the master down,
 * because they may then replace it.
 */
static enum problem_kind login_problem(const struct model *m, const struct node *n, bool is_master,
				       int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);

	if (is_master && g->view_count > 0 && n->said_down && node_rejects_our_password(n) &&
	    !group_failover_running(m, g, now_ms))
		return PROBLEM_PASSWORD_CHANGED;
	if (n->link.error == ERROR_WRONGPASS)
		return PROBLEM_PASSWORD_WRONG;
	return n->link.error == ERROR_NOAUTH ? PROBLEM_PASSWORD_MISSING : PROBLEM_LOGIN_FAILS;
}

/*
 * Returns when n was replaced as master without being demoted, or 0. If redoubt missed the
 * failover, n qualifies if the Sentinels list it but have never read its INFO.
 */
static int64_t replaced_ms(const struct model *m, const struct group *g, const struct node *n)
{
	const struct failover_record *f = failover_latest(m, g);
	const struct member_view *listed = group_replica_view(g, n->id);

	if (f && f->origin == FAILOVER_OBSERVED)
		return f->demoted_ms == 0 && model_node_resolve(m, f->old_master_id) == n->id
			   ? f->step_ms[STEP_ROLE_MASTER]
			   : 0;
	if (!listed || listed->facts.info_refresh_ms != 0)
		return 0;
	return prior_failover_of(m, g).at_ms;
}

/*
 * Nobody can demote an old master without its password, and clients that are logged in go on
 * writing.
 */
static void find_locked_master(const struct model *m, const struct node *n, struct problems *list)
{
	const struct group *g = model_group(m, n->group_id);
	struct peer_report report;
	int64_t since_ms;

	if (!g || node_is_master_of(m, n, g) || !node_rejects_our_password(n) ||
	    (n->is_hidden && model_now_ms(m) - n->link.since_ms < PEERS_NOTICE_MS))
		return;
	since_ms = replaced_ms(m, g, n);
	peer_report_of(m, n, &report);
	if (since_ms != 0 && !report.is_replicating && report.state == PEER_REPORT_DOWN)
		problem_add(list, PROBLEM_OLD_MASTER_LOCKED, n, since_ms)->other_id = g->master_id;
}

static enum problem_kind rejection_problem(const struct node *n)
{
	switch (n->link.error) {
	case ERROR_DENIED:
		return PROBLEM_PROTECTED_MODE;
	case ERROR_TLS:
		return PROBLEM_TLS_FAILS;
	case ERROR_MAXCLIENTS:
		return PROBLEM_LOGIN_FAILS;
	default:
		return PROBLEM_NOT_REDIS;
	}
}

static void find_rejection(const struct model *m, const struct node *n, bool is_master,
			   int64_t now_ms, struct problems *list)
{
	enum problem_kind kind = rejection_problem(n);

	if (node_rejects_login(n)) {
		problem_add(list, login_problem(m, n, is_master, now_ms), n, node_lost_since(n));
		find_locked_master(m, n, list);
	} else {
		add_loss(list, kind, n,
			 is_master && (n->said_down || kind == PROBLEM_PROTECTED_MODE),
			 node_lost_since(n));
	}
}

/* A server that is reported down has just moved, and redoubt connects to its new address. */
static struct expectation expect_first_reply(const struct model *m, const struct node *n)
{
	int64_t since_ms = n->link.since_ms != 0 ? n->link.since_ms : n->joined_ms;

	if (n->refusal_count > 0)
		return NO_EXPECTATION;
	return n->said_down ? expectation_after(ACTOR_SERVER, since_ms, PEERS_NOTICE_MS)
			    : expect_join(m, n);
}

void find_link_problems(const struct model *m, const struct node *n, bool is_master, int64_t now_ms,
			struct problems *list)
{
	if (node_is_stray_address(m, n))
		return; /* the disagreement of its Sentinel reports it */
	if (node_rejects_us(n))
		find_rejection(m, n, is_master, now_ms, list);
	else if (!is_master && full_resync_retries_silently(m, n))
		problem_add(
		    list, full_resync_failures(n) > 0 ? PROBLEM_RESYNC_FAILS : PROBLEM_RESYNC_RUNS,
		    n, 0);
	else if (!is_master && node_phase(m, n) == SERVER_FLUSHING)
		problem_expect(m, problem_add(list, PROBLEM_RESYNC_RUNS, n, 0),
			       expect_phase_end(m, n));
	else if (node_phase(m, n) == SERVER_LOADING)
		return; /* find_refusals reports the load */
	else if (!is_master && node_hangs(n) && node_is_busy(m, n))
		problem_expect(m,
			       add_loss(list, PROBLEM_SILENT, n, false, node_unresponsive_since(n)),
			       expect_phase_end(m, n));
	else if (node_is_unresponsive(n))
		find_lost(m, n, is_master, now_ms, list);
	else if (n->said_down && (is_master || n->link.lost_ms == 0)) /* else it has just moved */
		add_loss(list, PROBLEM_DOWN_UNCHECKED, n, is_master, node_down_since(m, n));
	else
		problem_expect(m, problem_add(list, PROBLEM_NOT_ASKED, n, 0),
			       expect_first_reply(m, n));
}

bool find_lost_contact(const struct model *m, uint32_t deployment_id, struct problems *list)
{
	const struct deployment *d = model_deployment(m, deployment_id);
	enum problem_kind kind = PROBLEM_NO_CONTACT;
	bool share_host;
	size_t count;

	if (!contact_is_lost(d))
		return false;
	count = contact_count_servers(m, d, &share_host);
	if (d->contact.back_ms != 0)
		kind = PROBLEM_RECONNECTING;
	struct problem *p = problem_add(list, kind, NULL, d->contact.since_ms);

	p->count = (int64_t)count;
	p->what = share_host;
	return true;
}
