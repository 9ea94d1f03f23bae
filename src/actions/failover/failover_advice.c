/* Advises the operator whether to wait or to fail over, based on the group's problems and its
 * status line. */
#include "actions/failover/failover_summary_private.h"
#include "analysis/failover/successor.h"
#include "analysis/health/peer_report.h"
#include "analysis/replication/self_replication.h"
#include "analysis/status_line/headline.h"
#include "analysis/reach/partial_view.h"
#include "analysis/reach/cause.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/sentinel/tilt.h"
#include "model/failover/manager.h"

#define ADVISE(s, health, ...) summary_set(s, SUMMARY_ADVICE, HEALTH_##health, __VA_ARGS__)

static bool is_automatic(const struct failover_state *f)
{
	return f->outlook != FAILOVER_MANUAL && f->outlook != FAILOVER_MANAGED && !f->blocker;
}

static const char *blocker_text(const struct failover_state *f)
{
	const struct readiness *r = &f->readiness;

	if (f->outlook == FAILOVER_MANUAL)
		return "this is standalone replication";
	if (f->blocker)
		return f->blocker->text;
	return r->lead < r->reason_count ? r->reasons[r->lead].text : "none has started";
}

static bool peers_reach_master(const struct failover_situation *t)
{
	/* A cluster node answers its peers while a script blocks its clients. */
	return t->master && !node_script(t->master) && peer_report_is_up(t->m, t->master) &&
	       group_writes_state(t->m, t->g, t->now_ms).service.why != DENIED_DOWN;
}

/* Rounds up to whole seconds. */
static const char *time_until(const struct failover_situation *t, int64_t at_ms,
			      char out[UNITS_BYTES])
{
	return units_age(at_ms > t->now_ms ? at_ms - t->now_ms + 999 : 1000, out);
}

/* Says how long to wait for the servers' own failover. */
static void advise_wait(const struct failover_situation *t, struct sheet_summary *s)
{
	const struct failover_state *f = &t->automatic;
	char time[UNITS_BYTES], limit[UNITS_BYTES + 16] = "";

	if (expectation_holds(f->expected, t->now_ms))
		text_format(limit, sizeof(limit), " within %s",
			    time_until(t, f->expected.deadline_ms, time));
	if (f->is_overdue)
		ADVISE(
		    s, WARNING,
		    "CHECK FIRST: the automatic failover is overdue. Act if clients cannot write");
	else if (f->readiness.running)
		ADVISE(s, WARNING, "WAIT: a failover is in progress%s%s",
		       limit[0] ? ", and should end" : "", limit);
	else if (f->outlook != FAILOVER_READY)
		ADVISE(s, WARNING,
		       "CHECK FIRST: automatic failover is uncertain (%s). Act if none starts%s",
		       blocker_text(f), limit);
	else if (f->due_ms > t->now_ms)
		ADVISE(s, WARNING, "WAIT: automatic failover starts in about %s%s",
		       time_until(t, f->due_ms, time),
		       peers_reach_master(t) ? " if the master stays down" : "");
	else
		ADVISE(s, WARNING, "WAIT: automatic failover is expected%s", limit);
}

static void advise_in_outage(const struct failover_situation *t, const struct headline *h,
			     struct sheet_summary *s)
{
	const struct failover_state *r = &t->automatic;
	bool is_unconfirmed = !h->promotes && peers_reach_master(t);
	bool can_take_over = t->a->failover.mode && t->a->failover.mode->id == FAILOVER_TAKEOVER &&
			     !t->is_blocked && t->candidate && !t->candidate_is_empty;

	if (h->about.kind == PROBLEM_SCRIPT_RUNS)
		ADVISE(s, WARNING,
		       "CHECK FIRST: a script blocks the master. Try :stop-script, which loses "
		       "nothing");
	else if (!h->promotes && is_automatic(r))
		advise_wait(t, s);
	else if (h->promotes && t->master && node_script(t->master))
		ADVISE(s, CRITICAL, "ACT NOW: a script that cannot be killed blocks the master");
	else if (is_unconfirmed)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the master does not respond to redoubt, but no server reports "
		       "it as down");
	else if (can_take_over && !h->promotes && h->todo[0] && group_blocked_lookup(t->m, t->g))
		ADVISE(s, CRITICAL, "ACT NOW: %s; or go ahead with TAKEOVER, and do that next",
		       h->todo);
	else if (h->waits && h->todo[0] && !h->promotes && !t->is_blocked)
		ADVISE(s, WARNING, "CHECK FIRST: no automatic failover yet; %s, or go ahead",
		       h->todo);
	else if (t->is_blocked || !t->candidate || !h->promotes ||
		 (t->candidate_is_empty &&
		  copy_best(t->m, t->candidate).survives.kind != DATA_EMPTY &&
		  t->candidate->id != h->about.node_id))
		ADVISE(s, CRITICAL, "FIX FIRST: no automatic failover (%s)%s%s", blocker_text(r),
		       h->todo[0] ? "; " : "", h->todo);
	else
		ADVISE(s, CRITICAL, "ACT NOW: no automatic failover; %s%s", blocker_text(r),
		       t->d->kind == KIND_SENTINEL ? ". A manual one needs no quorum" : "");
}

static bool has_warning(const struct sheet *sheet)
{
	for (size_t i = 0; i < sheet->line_count; i++)
		if (sheet->lines[i].kind == SHEET_FACT && sheet->lines[i].health >= HEALTH_WARNING)
			return true;
	return false;
}

/* True if the master refuses clients because it has run out of connections, memory or disk. */
static bool is_master_exhausted(const struct failover_situation *t)
{
	struct writes_state writes = group_writes_state(t->m, t->g, t->now_ms);
	enum denial why = writes.service.why;

	if (writes.impact == IMPACT_NO_CONNECTIONS)
		return why == DENIED_FULL && writes.service.state == AVAILABILITY_REFUSED;
	return writes.impact == IMPACT_FAIL && (why == DENIED_MEMORY || why == DENIED_DISK);
}

static void advise_with_master(const struct failover_situation *t, const struct headline *h,
			       struct sheet_summary *s)
{
	const struct action *a = t->a;
	bool has_graceful = !t->is_graceful && failover_graceful_works(a, t->m, t->now_ms);

	if (t->is_blocked && t->master_is_stalled && t->master->info_at_ms == 0)
		ADVISE(s, WARNING, "WAIT: the dialog continues with the master's next reply");
	else if (t->is_blocked || !t->candidate)
		ADVISE(s, WARNING, "FIX FIRST: see the reason below; the master is unchanged");
	else if (group_needs_other_master(t->m, t->g))
		ADVISE(s, CRITICAL,
		       "ACT NOW: the master refuses writes, and a replica has better data");
	else if (t->is_rescue)
		ADVISE(s, CRITICAL,
		       "ACT NOW: the master restarted empty; a replica still has the data");
	else if (t->is_graceful && a->failover.stall_allowance_ms > 0 && !t->candidate_lags)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the master stalls; the switchover waits for its replies");
	else if (a->failover.mode->id == FAILOVER_IMMEDIATE && !has_graceful &&
		 failover_offers(a, FAILOVER_FORCE))
		ADVISE(
		    s, WARNING, "NOT ADVISED: FORCE demotes the master first, and loses less (%s)",
		    a->failover.offered[failover_next_tab(a)]->id == FAILOVER_FORCE ? "Tab"
										    : "repeat Tab");
	else if (h->promotes && h->health == HEALTH_CRITICAL)
		ADVISE(s, CRITICAL, "ACT NOW: %s", h->text);
	else if (node_says_replica(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: %s", h->text);
	else if (!t->is_graceful)
		ADVISE(s, WARNING, "NOT ADVISED: the master is %s, and this mode can lose writes%s",
		       node_is_hidden(t->master) ? "reported up" : "up",
		       has_graceful ? ". Press Tab for graceful mode" : "");
	else if (t->candidate_lags)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the candidate lags, so the switchover may time out%s",
		       s->can_choose ? ". Or choose another replica" : "");
	else if (!node_answers(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: only its peers report that the master is up");
	else if (is_master_exhausted(t) && successor_ends_refusal(t->m, t->g, t->candidate))
		ADVISE(s, CRITICAL, "ACT NOW: %s", h->text);
	else if (is_master_exhausted(t))
		ADVISE(s, WARNING, "NOT ADVISED: the new master would soon refuse writes too%s%s",
		       h->todo[0] ? "; instead, " : "", h->todo);
	else if (h->health == HEALTH_CRITICAL)
		ADVISE(s, WARNING, "CHECK FIRST: %s", h->text);
	else if (root_cause_in_network(t->m, t->d))
		ADVISE(s, WARNING, "CHECK FIRST: servers that are cut off from the new master %s",
		       t->d->cluster ? "may refuse their clients" : "cannot follow it");
	else if (has_warning(&a->sheet))
		ADVISE(s, WARNING, "CHECK FIRST: the master is up; read the warnings below");
	else
		ADVISE(s, OK, "READY: the master is up; switch over when it suits you");
}

/* False if there is more to say: the servers fail over by themselves, or this mode is a mistake. */
static bool defers_to_manager(const struct failover_situation *t)
{
	if (!group_manager(t->m, t->g))
		return false;
	if (!t->master_serves)
		return !is_automatic(&t->automatic);
	return !t->is_blocked && t->candidate &&
	       (t->is_graceful || t->is_rescue || node_says_replica(t->master));
}

static void advise_under_manager(const struct failover_situation *t, struct sheet_summary *s)
{
	const char *manager = group_manager(t->m, t->g);

	if (t->is_rescue)
		ADVISE(s, CRITICAL,
		       "CHECK FIRST: %s manages failovers, but the master restarted empty, and a "
		       "replica still has the data",
		       manager);
	else if (t->master_serves && !node_says_replica(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: %s manages failovers here", manager);
	else
		ADVISE(s, WARNING, "CHECK FIRST: %s may be about to promote another server",
		       manager);
}

void failover_advise(const struct failover_situation *t, struct sheet_summary *s)
{
	struct verdict verdict;
	struct headline h;

	health_group(t->m, t->g, t->now_ms, &verdict);
	headline_of_alert(t->m, t->d, &verdict, t->now_ms, &h);
	if (t->is_replaced && !t->automatic.readiness.running)
		ADVISE(s, WARNING, "CLOSE THIS DIALOG: the master has already changed");
	else if (t->is_elsewhere && (t->master_serves || t->automatic.outlook != FAILOVER_READY))
		ADVISE(s, WARNING, "NOT HERE: redoubt cannot start this failover; see below");
	else if (view_is_partial(t->m, t->d, t->g))
		ADVISE(s, WARNING, PARTIAL_VIEW_WARNING);
	else if (t->is_overtaken && (h.topic == HEADLINE_CHANGE || t->is_replaced ||
				     t->master_serves || !t->automatic.blocker))
		advise_wait(t, s);
	else if (defers_to_manager(t))
		advise_under_manager(t, s);
	else if (t->master_loads && h.promotes && !t->is_blocked && !t->candidate_is_empty)
		ADVISE(s, CRITICAL, "ACT NOW: the master is loading, and a replica has the data");
	else if (t->master_loads)
		ADVISE(s, WARNING, "CHECK FIRST: the master is loading; %s",
		       h.todo[0] ? h.todo : "a replica that has the data can replace it");
	else if (master_runs_script(t->master) && !t->is_blocked && t->d->kind != KIND_SENTINEL)
		ADVISE(s, CRITICAL,
		       "%s: a script blocks the master, and no automatic failover starts",
		       h.promotes ? "ACT NOW" : "CHECK FIRST");
	else if (t->master_serves)
		advise_with_master(t, &h, s);
	else
		advise_in_outage(t, &h, s);
}
