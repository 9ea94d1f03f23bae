/* Statements about a change that is under way or recent: a failover, including one that redoubt did
 * not watch, a server's own recovery, or a planned stop. */
#include <stdlib.h>

#include "analysis/clients/client_recovery.h"
#include "analysis/health/prior_events.h"
#include "analysis/host/host.h"
#include "analysis/restart/planned_stop.h"
#include "analysis/status_line/headline_private.h"
#include "base/clock.h"
#include "base/number.h"

#define RECOVERED_MS 300000 /* how long a change of master stays in the status line */
#define PAUSE_MS     1000

bool headline_is_news(const struct failover_record *f, int64_t now_ms)
{
	return f && now_ms - failover_replaced_ms(f) <= RECOVERED_MS;
}

/* --- before redoubt was started --------------------------------------------------------------- */

/* True if n, which does not respond, seems to have failed in the incident that led to f. */
static bool failed_with(const struct model *m, const struct node *n,
			const struct failover_record *f)
{
	int64_t promoted_ms = failover_replaced_ms(f);
	int64_t down_ms = node_noticed_down_since(m, n);
	bool was_lost_in_gap = n->link.lost_with_all;

	/* A server that redoubt saw fail after the promotion is a new fault. */
	if (!was_lost_in_gap && node_lost_since(n) > promoted_ms)
		return false;
	return down_ms != 0 && llabs(promoted_ms - down_ms) <= ONE_INCIDENT_MS;
}

/* True if the leading warning is about a data node that failed with f, such as its old master. */
static bool explains_warning(const struct headline_ctx *t, const struct failover_record *f)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);

	if (t->verdict->health != HEALTH_WARNING || t->verdict->bad_groups > 1)
		return false;
	if (!n || n->is_sentinel || node_answers(n))
		return false;
	/* A cluster lists a dead old master as a shard of its own. */
	bool may_be_of_group = t->d->cluster || n->group_id == f->group_id;

	return may_be_of_group && failed_with(t->m, n, f);
}

/* Sets {other} to the new master, and {said} to the age of its promotion. */
static void describe_promotion(struct headline_ctx *t, const struct failover_record *f)
{
	const char *bound = "";
	char age[UNITS_BYTES];

	if (f->origin == FAILOVER_INFERRED_BEFORE)
		bound = "at least ";
	else if (f->origin == FAILOVER_INFERRED_AFTER)
		bound = "at most ";
	units_age(t->now_ms - failover_replaced_ms(f), age);
	PUT(t->detail, "%s%s ago%s", bound, age, failover_is_inferred(f) ? " (inferred)" : "");
	t->about.other_id = f->new_master_id;
	t->change = f;
}

/* Reports the promotion f, or without one a restart or resync, in a deployment that is healthy. */
static bool report_prior_events(struct headline_ctx *t, const struct failover_record *f)
{
	struct prior_event event = prior_event_latest(t->m, t->d);
	bool is_resync = event.what == WHAT_RESYNC;

	if (f) {
		/* A resync is the usual result of a promotion, so only a restart is added. */
		t->about.node_id = event.node && !is_resync ? event.node->id : 0;
		t->about.since_ms = event.at_ms;
		describe_promotion(t, f);
		return headline_choose(t, LINE_PROMOTED_BEFORE);
	}
	if (!event.node)
		return false;
	t->about.node_id = event.node->id;
	t->about.since_ms = event.at_ms;
	return headline_choose(t, is_resync ? LINE_RESYNCED_BEFORE : LINE_RESTARTED_BEFORE);
}

/* Returns the latest promotion if it is recent, and redoubt did not watch it; else NULL. */
static const struct failover_record *unwatched_promotion(const struct headline_ctx *t)
{
	const struct failover_record *f = t->all.change;

	if (!f)
		return NULL;
	int64_t before_start_ms = t->d->complete_ms - failover_replaced_ms(f);
	bool was_watched = before_start_ms <= 0 && !failover_is_inferred(f);

	if (was_watched || before_start_ms >= PRIOR_EVENTS_MS)
		return NULL;
	return f;
}

/* Reports what happened while redoubt was not watching, for a while after it has found out. */
static bool report_unwatched(struct headline_ctx *t)
{
	const struct failover_record *f = unwatched_promotion(t);
	int64_t known_since_ms = t->d->complete_ms;

	if (f && failover_replaced_ms(f) > known_since_ms)
		known_since_ms = failover_replaced_ms(f);
	if (t->now_ms - known_since_ms > RECOVERED_MS)
		return false;
	if (f && explains_warning(t, f)) {
		describe_promotion(t, f);
		return headline_choose(t, LINE_CHANGED_BEFORE);
	}
	if (t->verdict->health != HEALTH_OK || t->verdict->text[0])
		return false;
	return report_prior_events(t, f);
}

/* --- what redoubt saw ------------------------------------------------------------------------- */

static const char *status_word_of_change(const struct failover_record *f)
{
	return failover_is_switchover(f) ? "SWITCHOVER" : "FAILOVER";
}

bool headline_change_running(struct headline_ctx *t)
{
	const struct failover_record *f = t->writes.change;

	if (t->writes.basis != BASIS_PREPARATION && t->writes.basis != BASIS_CHANGE)
		return false;
	/* An alert stays with its own group. */
	if (t->is_alert && f->group_id != t->verdict->lead.group_id)
		return false;
	t->g = model_group(t->m, f->group_id);
	t->about.group_id = f->group_id;
	t->about.node_id = f->new_master_id;
	t->about.other_id = f->old_master_id;
	t->about.expected = expect_change_end(t->m, t->g, t->now_ms);
	if (t->writes.basis == BASIS_PREPARATION)
		headline_choose(t, LINE_PREPARING);
	else if (expectation_is_overdue(t->about.expected, t->now_ms))
		headline_choose(t, LINE_CHANGE_OVERDUE);
	else
		headline_choose(t, f->new_master_id != 0 ? LINE_CHANGING : LINE_CHOOSING);
	t->line.state = status_word_of_change(f);
	return true;
}

/* True if the progress p is in f's group, in no group at all, or on the old master's host. */
static bool is_progress_after(const struct model *m, const struct problem *p,
			      const struct failover_record *f)
{
	const struct node *old = model_node(m, f->old_master_id);
	const struct node *n = model_node(m, p->node_id);

	if (p->group_id == f->group_id || p->group_id == 0)
		return true;
	return n && old && nodes_share_host(n, old);
}

/* True if the leading fault is the failure that caused f: of the old master, or of its host. */
static bool is_lead_cause_of(const struct headline_ctx *t, const struct failover_record *f)
{
	const struct node *old = model_node(t->m, f->old_master_id);
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);

	if (!n || !old)
		return false;
	/* On a single host, two servers that are down are two faults. */
	if (root_causes_of(t->m, t->d)->host_count > 1 && node_is_unresponsive(n))
		return nodes_share_host(n, old);
	return n == old && !node_answers(n) && t->verdict->bad_groups <= 1;
}

/* True if the deployment is healthy, or its leading warning belongs to the same incident as f. */
static bool is_its_aftermath(const struct headline_ctx *t, const struct failover_record *f)
{
	const struct verdict *v = t->verdict;

	if (v->health != HEALTH_WARNING)
		return v->health == HEALTH_OK;
	if (v->lead.is_progress || v->lead.kind == PROBLEM_FAILOVER_RUNS)
		return is_progress_after(t->m, &v->lead, f);
	return is_lead_cause_of(t, f);
}

const struct group *headline_changed_group(const struct headline_ctx *t)
{
	const struct failover_record *f = deployment_last_failover(t->m, t->d);

	if (!f)
		return NULL;
	const struct group *g = model_group(t->m, f->group_id);

	if (t->verdict->health == HEALTH_OK)
		return t->verdict->lead.group_id == 0 ? g : NULL;
	if (t->now_ms - failover_end_ms(f) > RECOVERED_MS)
		return NULL;
	return is_its_aftermath(t, f) ? g : NULL;
}

/* Sets is_unsettled while clients of g (NULL: any group) may be reconnecting, and counts them. */
static void check_clients(struct headline_ctx *t, const struct group *g)
{
	struct client_recovery clients;

	client_recovery_of(t->m, t->d, g, t->now_ms, &clients);
	t->about.count = clients.is_overdue ? clients.back : FACT_UNKNOWN;
	t->about.of = clients.before;
	t->h->is_unsettled = clients.state == CLIENT_RECOVERY_PENDING;
}

static bool has_fault_besides_progress(const struct verdict *v)
{
	return v->health != HEALTH_OK && !v->lead.is_progress;
}

/* Reports that an outage is over, but its clients may not be back yet. */
static bool report_recovering(struct headline_ctx *t)
{
	if (has_fault_besides_progress(t->verdict))
		return false;
	check_clients(t, NULL);
	if (!t->h->is_unsettled)
		return false;
	if (t->d->group_count > 1)
		t->about.group_id = 0;
	return headline_choose(t, LINE_CLIENTS_RETRY);
}

/* Reports that the servers are healthy, but the clients that were writing have left. */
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

/* True if redoubt has recently watched f promote the group's current master. */
static bool is_recent_promotion(const struct headline_ctx *t, const struct failover_record *f)
{
	int64_t at_ms = f->step_ms[STEP_ROLE_MASTER];

	if (at_ms == 0 || failover_is_inferred(f))
		return false;
	if (model_node_resolve(t->m, f->new_master_id) != model_node_resolve(t->m, t->g->master_id))
		return false;
	/* A partition may end, and discard the old master's writes, long after its failover. */
	if (failover_discarded(t->m, f))
		at_ms = f->discarded_ms;
	return t->now_ms - at_ms <= RECOVERED_MS;
}

/* True if writes failed for a known time. The short write pause of a switchover does not count. */
static bool has_measured_outage(const struct failover_record *f)
{
	if (f->waited_ms != FACT_UNKNOWN || failover_unwritable_is_limit(f))
		return false;
	if (failover_is_switchover(f))
		return failover_unwritable_ms(f) >= PAUSE_MS;
	return failover_unwritable_ms(f) > 0;
}

/* Chooses "6380 replaced 6379", with the length of the outage or else the time of day. */
static void choose_replacement(struct headline_ctx *t, const struct failover_record *f)
{
	t->change = f;
	t->about.other_id = f->old_master_id;
	if (has_measured_outage(f)) {
		units_duration(failover_unwritable_ms(f), t->detail);
		headline_choose(t, LINE_CHANGED_AFTER);
		return;
	}
	int64_t wall_ms = f->wall_ms + f->step_ms[STEP_ROLE_MASTER] - failover_begin_ms(f);

	clock_format_dated(wall_ms, model_wall_ms(t->m, t->now_ms), t->detail);
	headline_choose(t, LINE_CHANGED);
}

/* Returns the status word after the completed change f; NULL if that is just OK. */
static const char *status_word_after(const struct headline_ctx *t, const struct failover_record *f)
{
	bool did_harm = has_measured_outage(f) || failover_discarded(t->m, f);

	if (did_harm)
		return t->h->is_unsettled ? "RECOVERING" : "RECOVERED";
	if (t->verdict->health != HEALTH_OK || t->h->is_unsettled)
		return status_word_of_change(f);
	return NULL;
}

/* Reports a completed change of master, unless something else is wrong. */
static bool report_recovered(struct headline_ctx *t)
{
	const struct failover_record *f = failover_latest(t->m, t->g);

	if (!f || !is_recent_promotion(t, f) || !is_its_aftermath(t, f))
		return false;
	/* Without an outage to report, a server that is still down matters more. */
	if (!has_measured_outage(f) && has_fault_besides_progress(t->verdict))
		return false;
	/* Once this master's clients are back, those of another master are the news. */
	check_clients(t, t->g);
	if (!t->h->is_unsettled && report_recovering(t))
		return true;

	choose_replacement(t, f);
	t->line.state = status_word_after(t, f);
	if (t->h->is_unsettled)
		t->line.note = RECONNECTING;
	return true;
}

bool headline_news(struct headline_ctx *t)
{
	return report_quiet(t) || report_recovered(t) || report_recovering(t) ||
	       report_unwatched(t);
}

/* --- a server that loads, resyncs or rejoins without the operator's help ---------------------- */

/* Returns the server whose progress is the verdict, or else one that is joining; or NULL. */
static const struct node *node_in_progress(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct node *doubted = model_node(t->m, lead->other_id);

	if (t->verdict->health == HEALTH_OK) {
		FOR_EACH_NODE(n, t->m, t->d->id)
			if (server_is_joining(t->m, n))
				return n;
		return NULL;
	}
	if (!lead->is_progress)
		return NULL;
	/* That problem's own node only flags the one that has returned. */
	if (lead->kind == PROBLEM_NODE_DOUBTED && doubted && server_awaits_peers(t->m, doubted))
		return doubted;
	return model_node(t->m, lead->node_id);
}

const struct node *headline_active_node(const struct headline_ctx *t)
{
	const struct node *n = node_in_progress(t);

	if (!n)
		return NULL;
	/* A load or a transfer outlasts the other phases. */
	if (t->all.busy)
		return t->all.busy;
	return node_is_unresponsive(n) ? NULL : n;
}

static const char *long_phase_template(enum server_phase phase)
{
	if (phase == SERVER_LOADING)
		return "{node} is loading[: {progress}]";
	if (phase == SERVER_SHUTTING_DOWN)
		return "{node} is shutting down";
	return "{node} is in a full resync[: {silence}|: {progress}]";
}

const char *headline_activity(const struct headline_ctx *t, const struct node *n)
{
	if (server_has_progress(t->m, n))
		return long_phase_template(node_phase(t->m, n));
	/* Only a new server is active without a warning. */
	if (t->verdict->health == HEALTH_OK)
		return n->is_sentinel ? "Sentinel {node} is joining" : "{node} is joining";
	if (n->is_sentinel)
		return "Sentinel {node} is back, and is reconnecting";
	bool is_master = node_is_master_of(t->m, n, model_group(t->m, n->group_id));
	bool is_cluster_master_without_slots = node_is_former_master(n);

	if (is_master && !is_cluster_master_without_slots)
		return "{node} is back, and is reconnecting";
	if (server_is_rejoining(t->m, n))
		return "{node} is back, and rejoins as a replica";
	if (problem_is_demotion(&t->verdict->lead))
		return "{node} becomes a replica next";
	/* A load, resync or shutdown that has not lasted long enough to be measured. */
	if (node_is_busy(t->m, n))
		return long_phase_template(node_phase(t->m, n));
	return "{node} is connecting to its master";
}

/* True if redoubt knows which change n is catching up with. After a late start, it does not. */
static bool follows_known_change(const struct headline_ctx *t, const struct node *n)
{
	if (!node_is_connected(n))
		return false;
	return n->outdated_ms != 0 || t->verdict->lead.kind == PROBLEM_SECOND_MASTER_IDLE;
}

bool headline_progress(struct headline_ctx *t)
{
	if (t->verdict->health != HEALTH_WARNING)
		return false;
	const struct node *n = node_in_progress(t);

	if (!n || !(server_has_progress(t->m, n) || follows_known_change(t, n)))
		return false;
	if (t->all.busy)
		n = t->all.busy;
	t->about.node_id = n->id;
	t->about.group_id = n->group_id;
	headline_expand(t, &t->about, headline_activity(t, n), t->detail);
	return headline_choose(t, LINE_PROGRESS);
}

/* --- planned stops ---------------------------------------------------------------------------- */

static const struct node *find_planned_stop(const struct headline_ctx *t)
{
	FOR_EACH_NODE(n, t->m, t->d->id)
		if (node_is_down_as_planned(t->m, n))
			return n;
	return NULL;
}

/* Writes "2 servers on redis-a are down: anna drained the host 3 min ago". */
static void describe_planned_stop(const struct headline_ctx *t, const struct node *n,
				  char out[static SENTENCE_BYTES])
{
	const struct planned_stop *stop = &n->planned_stop;
	size_t here = 0, elsewhere = 0;
	char age[UNITS_BYTES];

	FOR_EACH_NODE(other, t->m, t->d->id)
		if (node_is_down_as_planned(t->m, other))
			++*(nodes_share_host(n, other) ? &here : &elsewhere);
	if (here > 1)
		text_format(out, SENTENCE_BYTES, "%zu servers on %s are down", here,
			    node_short_host(t->m, n));
	else
		headline_expand(t, &(struct problem){.deployment_id = t->d->id, .node_id = n->id},
				"{node} is down", out);
	units_age(max_i64(model_wall_ms(t->m, t->now_ms) - stop->wall_ms, 0), age);
	if (stop->reason == PLANNED_ROLL)
		text_append(out, SENTENCE_BYTES, " for the rolling restart by %s", stop->by);
	else
		text_append(out, SENTENCE_BYTES, ": %s drained the host %s ago", stop->by, age);
	if (elsewhere > 0)
		text_append(out, SENTENCE_BYTES, "; %zu more %s down as planned", elsewhere,
			    elsewhere == 1 ? "is" : "are");
}

bool headline_planned_stop(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	if (!lead->is_planned || t->all.busy ||
	    deployment_unprotected(t->m, t->d, &t->all, t->verdict, t->now_ms).first)
		return false;
	describe_planned_stop(t, model_node(t->m, lead->node_id), t->detail);
	headline_choose(t, LINE_PROGRESS);
	t->line.counts_servers = true;
	t->line.note = "no action is needed; redoubt waits up to an hour for the restart";
	t->line.note_brief = "no action is needed";
	t->states_planned_stop = true;
	return true;
}

void headline_note_planned_stop(const struct headline_ctx *t)
{
	struct headline *h = t->h;
	bool has_room = !h->todo[0] && (!h->note[0] || t->verdict->lead.is_planned);

	if (t->is_alert || t->states_planned_stop || h->health != HEALTH_WARNING || !has_room)
		return;
	const struct node *n = find_planned_stop(t);

	if (!n)
		return;
	describe_planned_stop(t, n, h->note);
	PUT(h->note_brief, "the stop was planned by %s", n->planned_stop.by);
}
