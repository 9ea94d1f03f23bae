/* Statements about a running or recent failover, including one that redoubt did not watch. */
#include "analysis/status_line/headline_private.h"

#include <stdlib.h>

#include "base/clock.h"
#include "analysis/clients/client_recovery.h"
#include "analysis/health/prior_events.h"
#include "analysis/maintenance/host.h"

#define RECOVERED_MS 300000 /* how long a change of master stays in the status line */
#define PAUSE_MS     1000

bool headline_has_change(const struct headline_ctx *t)
{
	return t->all.change && t->now_ms - failover_replaced_ms(t->all.change) <= RECOVERED_MS;
}

/* --- before redoubt was started --------------------------------------------------------------- */

/* True if the only problem is the old master, or a member that went down at about its time. */
static bool explains_warning(const struct headline_ctx *t, const struct failover_record *f)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	int64_t down_ms = n ? node_noticed_down_since(t->m, n) : 0;

	/* A node that responds again may still be flagged down by the Sentinels. */
	return down_ms != 0 && !n->is_sentinel && !node_answers(n) &&
	       t->verdict->health == HEALTH_WARNING && t->verdict->bad_groups <= 1 &&
	       (t->d->cluster || n->group_id == f->group_id) &&
	       (n->link.lost_with_all || node_lost_since(n) <= failover_replaced_ms(f)) &&
	       llabs(failover_replaced_ms(f) - down_ms) <= ONE_INCIDENT_MS;
}

static void describe_promotion(struct headline_ctx *t, const struct failover_record *f)
{
	char age[UNITS_BYTES];

	t->change = f;
	t->about.other_id = f->new_master_id;
	PUT(t->detail, "%s%s ago%s",
	    f->origin == FAILOVER_INFERRED_BEFORE  ? "at least "
	    : f->origin == FAILOVER_INFERRED_AFTER ? "at most "
						   : "",
	    units_age(t->now_ms - failover_replaced_ms(f), age),
	    failover_is_inferred(f) ? " (inferred)" : "");
}

static bool report_prior_events(struct headline_ctx *t, const struct failover_record *f)
{
	struct prior_event e = prior_event_latest(t->m, t->d);

	if (!f && !e.node)
		return false;
	t->about.node_id = e.node && !(f && e.what == WHAT_RESYNC) ? e.node->id : 0;
	t->about.since_ms = e.at_ms;
	if (f)
		describe_promotion(t, f);
	return headline_choose(t, f                       ? LINE_PROMOTED_BEFORE
				  : e.what == WHAT_RESYNC ? LINE_RESYNCED_BEFORE
							  : LINE_RESTARTED_BEFORE);
}

static bool report_prior_failover(struct headline_ctx *t)
{
	const struct failover_record *f = t->all.change;
	int64_t at_ms = f ? failover_replaced_ms(f) : 0, start_ms = t->d->complete_ms;

	if (f && ((at_ms >= start_ms && !failover_is_inferred(f)) ||
		  start_ms - at_ms >= PRIOR_EVENTS_MS))
		f = NULL;
	if (t->now_ms - (f && at_ms > start_ms ? at_ms : start_ms) > RECOVERED_MS)
		return false;
	if (f && explains_warning(t, f)) {
		describe_promotion(t, f);
		return headline_choose(t, LINE_CHANGED_BEFORE);
	}
	return t->verdict->health == HEALTH_OK && !t->verdict->text[0] && report_prior_events(t, f);
}

/* --- what redoubt saw ------------------------------------------------------------------------- */

static const char *state_of_change(const struct failover_record *f)
{
	return failover_is_switchover(f) ? "SWITCHOVER" : "FAILOVER";
}

static bool report_change(struct headline_ctx *t, const struct failover_record *f)
{
	const struct node *old = model_node(t->m, f->old_master_id);
	bool is_ours = f->cause == CAUSE_REDOUBT && failover_is_switchover(f);
	bool only_waits = is_ours && f->leader_id == 0 && f->new_master_id == 0 && old &&
			  node_says_master(old) &&
			  !(old->info.blocked_clients > 0 && old->denials.still);

	t->about.node_id = f->new_master_id;
	t->about.other_id = f->old_master_id;
	headline_choose(t, only_waits              ? LINE_PREPARING
			   : f->new_master_id != 0 ? LINE_CHANGING
						   : LINE_CHOOSING);
	t->line.state = state_of_change(f);
	t->line.effect = only_waits ? NULL : is_ours ? "writes may wait" : "writes may fail";
	return true;
}

bool headline_failover_running(struct headline_ctx *t)
{
	const struct failover_record *f = failover_latest(t->m, t->g);
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	const struct node *next = f ? model_node(t->m, f->new_master_id) : NULL;

	/* The alert of a Sentinel stays about that Sentinel. A silent or loading replica replaces nobody. */
	if (t->is_of_group ? n && n->is_sentinel && t->verdict->lead.group_id == 0
			   : node_hangs(next) || server_is_loading(next) ||
				 (node_connect_fails(next) && node_is_down(t->m, next)))
		return false;
	/* Clients learn of the new master from the leader before the other Sentinels do. */
	if (!f || !group_failover_running(t->m, t->g, t->now_ms) ||
	    f->step_ms[STEP_SWITCHED] != 0 || failover_is_inferred(f) ||
	    (f->new_master_id == 0 && f->old_master_id != t->g->master_id) ||
	    (!t->is_of_group && t->verdict->health != HEALTH_CRITICAL &&
	     !failover_is_switchover(f) &&
	     (f->step_ms[STEP_ROLE_MASTER] != 0 ||
	      server_acts_as_master(model_node(t->m, t->g->master_id))) &&
	     model_node_resolve(t->m, f->new_master_id) == t->g->master_id))
		return false;
	return report_change(t, f);
}

bool headline_switchover_running(struct headline_ctx *t)
{
	const struct failover_record *f = switchover_in_progress(t->m, t->g, t->now_ms);

	return f && t->verdict->health <= HEALTH_WARNING && report_change(t, f);
}

/* True if the deployment is healthy, or warns only of progress or of the old master's host. */
static bool is_its_aftermath(const struct headline_ctx *t, const struct failover_record *f)
{
	const struct verdict *v = t->verdict;
	const struct node *old = model_node(t->m, f->old_master_id);
	const struct node *n = model_node(t->m, v->lead.node_id);
	bool is_of_group = v->lead.group_id == f->group_id;

	if (v->health != HEALTH_WARNING)
		return v->health == HEALTH_OK;
	if (v->lead.is_progress || v->lead.kind == PROBLEM_FAILOVER_RUNS)
		return is_of_group || v->lead.group_id == 0 ||
		       (n && old && nodes_share_host(n, old));
	if (!n || !old)
		return false;
	/* On a single host, two servers that are down are two faults. */
	if (root_causes_of(t->m, t->d)->host_count > 1 && node_is_unresponsive(n))
		return nodes_share_host(n, old);
	return n == old && !node_answers(n) && v->bad_groups <= 1;
}

const struct group *headline_changed_group(const struct headline_ctx *t)
{
	for (size_t i = model_failover_count(t->m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(t->m, i);
		const struct group *g =
		    f->deployment_id == t->d->id ? model_group(t->m, f->group_id) : NULL;

		if (!g)
			continue;
		if (t->verdict->health == HEALTH_OK)
			return t->verdict->lead.group_id == 0 ? g : NULL;
		return t->now_ms - failover_end_ms(f) <= RECOVERED_MS &&
			       (is_its_aftermath(t, f) ||
				(t->verdict->health == HEALTH_WARNING &&
				 switchover_in_progress(t->m, g, t->now_ms)))
			   ? g
			   : NULL;
	}
	return NULL;
}

/* True while clients of g (NULL: any group) may be reconnecting. */
static bool awaits_clients(struct headline_ctx *t, const struct group *g)
{
	struct client_recovery clients;

	client_recovery_of(t->m, t->d, g, t->now_ms, &clients);
	t->about.count = clients.is_overdue ? clients.back : FACT_UNKNOWN;
	t->about.of = clients.before;
	return t->h->is_unsettled = clients.state == CLIENT_RECOVERY_PENDING;
}

static bool report_recovering(struct headline_ctx *t)
{
	if ((t->verdict->health != HEALTH_OK && !t->verdict->lead.is_progress) ||
	    !awaits_clients(t, NULL))
		return false;
	if (t->d->group_count > 1)
		t->about.group_id = 0;
	return headline_choose(t, LINE_CLIENTS_RETRY);
}

static bool report_quiet(struct headline_ctx *t)
{
	struct client_recovery clients;

	client_recovery_of(t->m, t->d, NULL, t->now_ms, &clients);
	if (t->verdict->health != HEALTH_OK || clients.state != CLIENT_RECOVERY_QUIET)
		return false;
	t->about.count = clients.before - clients.back;
	t->about.of = clients.before;
	t->about.since_ms = clients.written_ms;
	t->h->is_unsettled = true;
	return headline_choose(t, t->d->group_count > 1 ? LINE_SOME_QUIET : LINE_QUIET);
}

static bool report_recovered(struct headline_ctx *t)
{
	const struct failover_record *f = failover_latest(t->m, t->g);
	int64_t at_ms = f ? f->step_ms[STEP_ROLE_MASTER] : 0, gap_ms;
	bool is_healthy = t->verdict->health == HEALTH_OK,
	     discarded = at_ms != 0 && failover_discarded(t->m, f);

	/* A partition may end long after its failover. */
	if (at_ms == 0 || failover_is_inferred(f) ||
	    t->now_ms - (discarded ? f->discarded_ms : at_ms) > RECOVERED_MS ||
	    !is_its_aftermath(t, f) ||
	    model_node_resolve(t->m, f->new_master_id) != model_node_resolve(t->m, t->g->master_id))
		return false;
	/* The short write pause of a switchover does not count as an outage. */
	gap_ms = f->waited_ms != FACT_UNKNOWN || failover_unwritable_is_limit(f) ||
			 (failover_is_switchover(f) && failover_unwritable_ms(f) < PAUSE_MS)
		     ? 0
		     : failover_unwritable_ms(f);
	if (gap_ms <= 0 && !is_healthy && !t->verdict->lead.is_progress)
		return false;
	/* Another master's outage is newer. */
	if (!awaits_clients(t, t->g) && report_recovering(t))
		return true;
	t->about.other_id = f->old_master_id;
	clock_format_dated(f->wall_ms + at_ms - failover_begin_ms(f),
			   model_wall_ms(t->m, t->now_ms), t->detail);
	if (gap_ms > 0)
		units_duration(gap_ms, t->detail);
	headline_choose(t, gap_ms > 0 ? LINE_CHANGED_AFTER : LINE_CHANGED);
	t->change = f;
	if (gap_ms > 0 || discarded)
		t->line.state = t->h->is_unsettled ? "RECOVERING" : "RECOVERED";
	else if (!is_healthy || t->h->is_unsettled)
		t->line.state = state_of_change(f);
	t->line.note = t->h->is_unsettled ? RECONNECTING : NULL;
	return true;
}

bool headline_news(struct headline_ctx *t)
{
	return report_quiet(t) || report_recovered(t) || report_recovering(t) ||
	       report_prior_failover(t);
}
