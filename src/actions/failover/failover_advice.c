/* Advises the operator whether to wait or to fail over, based on the group's problems and its
 * status line. */
#include "actions/failover/failover_summary_private.h"
#include "analysis/health/availability.h"
#include "analysis/health/peer_report.h"
#include "analysis/replication/self_replication.h"
#include "analysis/status_line/headline.h"
#include "analysis/reach/partial_view.h"
#include "analysis/reach/cause.h"

#define ADVISE(s, health, ...) summary_set(s, SUMMARY_ADVICE, HEALTH_##health, __VA_ARGS__)

static bool is_automatic(const struct readiness *r)
{
	return !r->is_plain && !r->by_hand && !readiness_blocker(r);
}

static const char *blocker_text(const struct readiness *r)
{
	const struct readiness_reason *why = readiness_blocker(r);

	if (r->is_plain)
		return "this is standalone replication";
	if (why)
		return why->text;
	return r->lead < r->reason_count ? r->reasons[r->lead].text : "none has started";
}

static bool peers_reach_master(const struct failover_situation *t)
{
	struct availability writes;

	availability_of_writes(t->m, t->g, &writes);
	return t->master && writes.why != DENIED_DOWN && peer_report_is_up(t->m, t->master);
}

static void advise_in_outage(const struct failover_situation *t, const struct headline *h,
			     struct sheet_summary *s)
{
	const struct readiness *r = &t->ready;
	bool is_unconfirmed = !h->promotes && peers_reach_master(t);

	if (!h->promotes && is_automatic(r) && r->verdict != READY_YES)
		ADVISE(s, WARNING,
		       "CHECK FIRST: automatic failover is uncertain (%s). Act if none starts",
		       blocker_text(r));
	else if (!h->promotes && is_automatic(r))
		ADVISE(s, WARNING, "WAIT: automatic failover %s",
		       is_unconfirmed ? "starts if the master stays down" : "is about to start");
	else if (is_unconfirmed)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the master does not respond to redoubt, but no server reports "
		       "it as down");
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

/* The candidate has passed the checks for these limits, or the dialog would be blocked. */
static bool is_cured_by_switchover(const struct failover_situation *t)
{
	struct availability writes;

	availability_of_writes_undated(t->m, t->g, &writes);
	return writes.state == AVAILABILITY_REFUSED &&
	       (writes.why == DENIED_MEMORY || writes.why == DENIED_DISK ||
		writes.why == DENIED_FULL);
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
	else if (t->is_graceful && a->stall_allowance_ms > 0 && !t->candidate_lags)
		ADVISE(s, WARNING,
		       "CHECK FIRST: the master stalls; the switchover waits for its replies");
	else if (a->mode == FAILOVER_IMMEDIATE && !has_graceful &&
		 failover_offers(a, FAILOVER_FORCE))
		ADVISE(s, WARNING,
		       "NOT ADVISED: FORCE demotes the master first, and loses less (Tab)");
	else if (h->promotes && h->health == HEALTH_CRITICAL)
		ADVISE(s, CRITICAL, "ACT NOW: %s", h->text);
	else if (node_says_replica(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: %s", h->text);
	else if (!t->is_graceful)
		ADVISE(s, WARNING, "NOT ADVISED: the master is %s, and this mode can lose writes%s",
		       node_is_hidden(t->master) ? "reported up" : "up",
		       has_graceful ? ". Press Tab for graceful mode" : "");
	else if (t->candidate_lags)
		ADVISE(s, WARNING, "WAIT: the candidate lags, so the switchover may time out%s",
		       s->can_choose ? ". Or choose another replica" : "");
	else if (!node_answers(t->master))
		ADVISE(s, WARNING, "CHECK FIRST: only its peers report that the master is up");
	else if (is_cured_by_switchover(t))
		ADVISE(s, CRITICAL, "ACT NOW: %s", h->text);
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

void failover_advise(const struct failover_situation *t, struct sheet_summary *s)
{
	struct verdict verdict;
	struct headline h;

	health_group(t->m, t->g, t->now_ms, &verdict);
	headline_of_alert(t->m, t->d, &verdict, t->now_ms, &h);
	if (t->is_replaced && !t->ready.running)
		ADVISE(s, WARNING, "CLOSE THIS DIALOG: the master has already changed");
	else if (t->is_elsewhere &&
		 (t->master_serves || !is_automatic(&t->ready) || t->ready.verdict != READY_YES))
		ADVISE(s, WARNING, "NOT HERE: redoubt cannot start this failover; see below");
	else if (view_is_partial(t->m, t->d, t->g))
		ADVISE(s, WARNING, PARTIAL_VIEW_WARNING);
	else if (t->is_overtaken && (h.topic == HEADLINE_CHANGE || t->is_replaced ||
				     t->master_serves || !readiness_blocker(&t->ready)))
		ADVISE(s, WARNING, "WAIT: a failover is in progress");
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
