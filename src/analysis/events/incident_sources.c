/* Turns failover records, outages and events into the facts of incidents. */
#include "analysis/events/incidents.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/events/event_format.h"
#include "analysis/health/health.h"
#include "analysis/health/outages.h"
#include "analysis/reach/cause_text.h"
#include "analysis/replication/data_loss.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"
#include "base/units.h"
#include "model/lost_writes/lost_writes.h"
#include "model/presence.h"

#define REVISION_MS   5000  /* a cause that is replaced so soon was only a first guess */
#define OVERLAP_MS    1000  /* a cause that outlasts the next one by more was not replaced */
#define STALL_SEEN_MS 1000  /* from the end of a stall to its event */
#define SAME_LOSS_MS  10000 /* between two events about one loss */

size_t incident_votes(const struct server_logs *logs, const struct failover_record *f)
{
	size_t votes = 0, peers = logs ? server_logs_evidence(logs, f)->peer_votes : 0;

	for (size_t i = 0; i < f->observer_count; i++)
		votes += f->observers[i].voted_ms != 0;
	return peers > 0 && peers >= votes ? peers + 1 : votes;
}

static struct incident_fact as(struct incident_fact fact, enum fact_kind kind)
{
	fact.kind = kind;
	return fact;
}

static const char *name_of(const struct incident_scope *s, const char *addr)
{
	return s->logs && addr[0] ? server_logs_short_name(s->logs, addr) : addr;
}

/* True if a replica became a master without replacing its own. */
static bool was_only_detached(const struct incident_scope *s, const struct failover_record *f)
{
	if (f->kind == KIND_CLUSTER || (s->logs && f->step_ms[STEP_TRY] != 0))
		return false;
	return f->cause == CAUSE_MANUAL ||
	       (s->logs && f->cause == CAUSE_UNKNOWN && f->step_ms[STEP_SWITCHED] == 0);
}

static void add_promotion(const struct incident_scope *s, const struct failover_record *f,
			  struct incident_fact fact, struct incident_facts *out)
{
	const struct log_evidence *lines = s->logs ? server_logs_evidence(s->logs, f) : NULL;
	bool by_sentinels =
	    f->kind == KIND_SENTINEL &&
	    (f->leader[0] || (f->step_ms[STEP_SWITCHED] != 0 && f->cause == CAUSE_CRASH));
	size_t votes = incident_votes(s->logs, f);
	char how[SENTENCE_BYTES] = "";

	if (f->cause >= CAUSE_MANUAL)
		text_format(how, sizeof(how), " on request%s%s", f->operator_name[0] ? " of " : "",
			    f->operator_name);
	else if (by_sentinels)
		text_format(how, sizeof(how), " by the Sentinels");
	if (f->old_master[0] && !by_sentinels && was_only_detached(s, f))
		text_append(how, sizeof(how), ", and left its master %s",
			    name_of(s, f->old_master));
	else if (f->old_master[0] && (f->cause != CAUSE_CRASH || f->kind == KIND_CLUSTER))
		text_append(how, sizeof(how), " to replace %s", name_of(s, f->old_master));
	if (by_sentinels && votes > 1)
		text_append(how, sizeof(how), ", with %zu votes%s", votes,
			    s->logs ? " logged" : "");
	/* A server that was down or cut off learns of the promotion late. */
	if (f->origin == FAILOVER_LOGGED && fact.from_ms == f->step_ms[STEP_SWITCHED] &&
	    f->leader_id == 0 &&
	    (!lines || lines->steps[STEP_ROLE_MASTER] == lines->steps[STEP_SWITCHED]))
		text_append(how, sizeof(how), ", by this time");
	incident_fact_add(out, as(fact, IF_PROMOTION), "%s was promoted%s",
			  name_of(s, f->new_master), how);
}

/* Without the replication stream, only the old master's counters measure its last writes. */
static bool add_stray_writes(const struct incident_scope *s, const struct failover_record *f,
			     struct incident_fact fact, struct incident_facts *out)
{
	bool is_discarded = failover_discarded(s->m, f);
	char amount[SENTENCE_BYTES];

	if (is_discarded ? f->stray_changes <= 0 : f->discarded_ms != 0)
		return false;
	if (f->stray_changes > 0)
		text_format(amount, sizeof(amount),
			    "at least %lld write%s (counted as key changes)",
			    (long long)f->stray_changes, f->stray_changes == 1 ? "" : "s");
	else
		failover_discarded_words(f, amount);
	fact.from_ms = is_discarded ? f->discarded_ms : fact.from_ms;
	incident_fact_add(out, as(fact, is_discarded ? IF_LOSS : IF_MAYBE_LOSS),
			  "%s accepted %s after it was replaced, which %s", f->old_master, amount,
			  is_discarded ? "its resync discarded" : "the new master lacks");
	return true;
}

/* Lost writes that redoubt has captured or announced have events of their own. */
static void add_observed_loss(const struct incident_scope *s, const struct failover_record *f,
			      struct incident_fact fact, struct incident_facts *out)
{
	int64_t bytes = lost_writes_bytes_gone(s->m, f);
	const struct kept_writes *kept = lost_writes_of_failover(s->m, f);
	const char *old = f->old_master[0] ? f->old_master : "the old master";
	char size[UNITS_BYTES];

	if (!kept && f->old_wrote && add_stray_writes(s, f, fact, out))
		return;
	if ((kept && kept->facts.state != LOST_WRITES_NONE) || failover_discarded(s->m, f) ||
	    f->verdict == VERDICT_LOST)
		return;
	fact.extent = bytes;
	if (f->verdict == VERDICT_NO_LOSS || (f->verdict == VERDICT_UNJUDGED && bytes == 0))
		incident_fact_add(out, as(fact, IF_KEPT), "the failover lost no write to %s", old);
	else if (bytes > 0)
		incident_fact_add(
		    out, as(fact, IF_MAYBE_LOSS),
		    "not known whether the last writes to %s (up to %s) reached the new master",
		    old, units_bytes(bytes, size));
	else
		incident_fact_add(out, as(fact, IF_NOT_KNOWN),
				  "not known whether the last writes to %s reached the new master",
				  old);
}

static bool is_in_outage(const struct incident_facts *all, int64_t at_ms)
{
	for (size_t i = 0; i < all->count; i++) {
		const struct incident_fact *f = &all->items[i];

		if (f->kind <= IF_CLUSTER_DOWN && f->from_ms < at_ms && f->to_ms >= at_ms)
			return true;
	}
	return false;
}

static void add_observed_failover(const struct incident_scope *s, const struct failover_record *f,
				  struct incident_fact fact, struct incident_facts *out)
{
	int64_t ms = failover_unwritable_ms(f);
	char busy[SENTENCE_BYTES];

	add_observed_loss(s, f, fact, out);
	incident_fact_add(out, as(fact, IF_MASTER), "%s is master", f->new_master)->node_id = 0;
	if (ms == FACT_UNKNOWN && !is_in_outage(out, fact.from_ms))
		incident_fact_add(out, as(fact, IF_PAUSE), "not known for the failover to %s",
				  f->new_master);
	else if (ms > 0 && f->waited_ms != FACT_UNKNOWN)
		incident_fact_add(out, as(fact, IF_PAUSE), "writes waited %lld ms", (long long)ms);
	else if (ms > 0 && failover_unwritable_is_limit(f))
		incident_fact_add(out, as(fact, IF_PAUSE), "no master for at most %lld ms",
				  (long long)ms);
	fact.from_ms = failover_begin_ms(f);
	fact.node_id = f->old_master_id;
	if (f->cause == CAUSE_CRASH)
		incident_fact_add(out, as(fact, IF_MASTER_FAULT), "%s: %s", f->old_master,
				  failover_busy_text(f, busy, sizeof(busy))
				      ? busy
				      : old_fate_text(failover_old_fate(f)));
}

static const struct log_entry *last_step(const struct log_evidence *lines)
{
	const struct log_entry *e = lines->steps[STEP_ROLE_MASTER];

	for (int s = STEP_COUNT; !e && s-- > 0;)
		e = lines->steps[s];
	return e;
}

static void add_failover(const struct incident_scope *s, const struct failover_record *f,
			 struct incident_facts *out)
{
	const struct log_evidence *lines = s->logs ? server_logs_evidence(s->logs, f) : NULL;
	int64_t replaced_ms = failover_replaced_ms(f);
	int64_t both_ms = replaced_ms != 0 ? failover_two_masters_ms(f, s->now_ms) : 0;
	char place[LOG_PLACE_BYTES], length[UNITS_BYTES];
	struct incident_fact fact = {
	    .kind = IF_ATTEMPT,
	    .node_id = f->new_master_id,
	    .from_ms = replaced_ms != 0 ? replaced_ms : failover_end_ms(f),
	    .evidence = lines ? server_logs_place(s->logs, last_step(lines), place) : NULL};

	if (replaced_ms != 0)
		add_promotion(s, f, fact, out);
	else if (f->step_ms[STEP_ABORTED] != 0 && !failover_end_is_unknown(f))
		incident_fact_add(out, fact, "a failover was aborted: %s",
				  abort_cause_text(f->abort_cause));
	else if (lines && f->new_master[0])
		incident_fact_add(out, fact, "a failover to %s started; its outcome is not known",
				  name_of(s, f->new_master));
	else if (f->cause != CAUSE_REDOUBT) /* the action's event has its outcome */
		incident_fact_add(out, fact, "a failover started; %s",
				  f->over ? "its outcome is not known" : "it is still running");
	if (both_ms > 0)
		incident_fact_add(out, as(fact, IF_TWO_MASTERS), "two masters for %s",
				  units_duration(both_ms, length));
	if (!lines && replaced_ms != 0)
		add_observed_failover(s, f, fact, out);
	fact.from_ms =
	    !lines && f->step_ms[STEP_TRY] != 0 ? f->step_ms[STEP_TRY] : failover_begin_ms(f);
	if (lines && lines->cause) {
		server_logs_place(s->logs, lines->cause, place);
		fact.from_ms = lines->cause->at_ms;
	}
	/* A failed action of redoubt's has its own event. */
	if (f->cause >= CAUSE_MANUAL && (lines || replaced_ms != 0 || f->cause == CAUSE_MANUAL) &&
	    (f->step_ms[STEP_SDOWN] | f->step_ms[STEP_ODOWN]) == 0 && f->logged_fate == FATE_NONE)
		incident_fact_add(out, as(fact, IF_REQUEST), "%s requested a failover",
				  f->operator_name[0] ? f->operator_name : "an operator or a tool");
}

static void add_outages(const struct incident_scope *s, struct incident_facts *out)
{
	static const enum fact_kind kinds[] = {
	    [OUTAGE_PROBE] = IF_REFUSED,
	    [OUTAGE_NO_ANSWER] = IF_UNREACHABLE,
	    [OUTAGE_REFUSED] = IF_REFUSED,
	    [OUTAGE_NO_MASTER] = IF_NO_MASTER,
	    [OUTAGE_CLUSTER_DOWN] = IF_CLUSTER_DOWN,
	};
	char text[OUTAGE_TEXT_BYTES];
	struct outages all;

	outages_by_cause(s->m, s->d, s->since_ms, s->now_ms, &all);
	for (size_t i = 0; i < all.count; i++) {
		struct incident_fact fact = {.kind = kinds[all.items[i].kind]};

		fact.from_ms = all.items[i].from_ms;
		fact.to_ms = all.items[i].to_ms;
		fact.is_open = all.items[i].is_ongoing || all.items[i].may_be_longer;
		outage_describe(s->m, &all.items[i], text);
		incident_fact_add(out, fact, "%s", text);
		if (!all.items[i].is_ongoing)
			incident_fact_add(
			    out, (struct incident_fact){.kind = IF_STATE, .from_ms = fact.to_ms},
			    "the outage is over");
	}
	outages_free(&all);
}

/* --- events ----------------------------------------------------------------------------------- */

static bool is_about_kept_writes(const struct event *e)
{
	return e->kind >= EVENT_WRITES_KEPT && e->kind <= EVENT_WRITES_KEPT_OVER;
}

static bool is_check(const struct event *e)
{
	return e->kind == EVENT_ACTION && e->n[CHECK_RESULT_AT] > 0;
}

/* One action runs on a subject at a time, and only its start is a warning. */
static bool is_action_on(const char *subject, const struct event *e)
{
	return e->kind == EVENT_ACTION && !is_check(e) && strcmp(subject, e->subject) == 0;
}

static bool revises(const struct model *m, const struct event *e, const struct event *later)
{
	int64_t after_ms = later->mono_ms - e->mono_ms;

	if (e->kind == EVENT_CAUSE)
		return later->kind == EVENT_CAUSE && after_ms < REVISION_MS &&
		       cause_last_seen_ms(m, e) <= later->mono_ms + OVERLAP_MS;
	if (e->kind == EVENT_ACTION)
		return is_action_on(e->subject, later) && later->severity != SEVERITY_WARNING;
	if (!is_about_kept_writes(later) || strcmp(e->addr, later->addr) != 0)
		return false;
	return e->kind == EVENT_WRITES_KEPT ||
	       (later->kind != EVENT_WRITES_GIVEN_BACK && later->kind != EVENT_WRITES_SAVED);
}

/* True if a later event has the final figure or outcome. A new promotion starts a new count. */
static bool is_interim(const struct incident_scope *s, const struct event *e)
{
	const struct event *later = e;

	if (e->kind != EVENT_CAUSE && e->kind != EVENT_ACTION && e->kind != EVENT_WRITES_KEPT &&
	    e->kind != EVENT_WRITES_LOST)
		return false;
	while ((later = event_log_from(model_events(s->m), later->seq + 1)) &&
	       later->mono_ms <= s->now_ms) {
		if (later->deployment_id != e->deployment_id)
			continue;
		if (revises(s->m, e, later))
			return true;
		if (e->kind == EVENT_ACTION && is_action_on(e->subject, later))
			break;
		if (is_about_kept_writes(e) && later->what == WHAT_PROMOTION &&
		    strcmp(later->addr, e->addr) == 0)
			break;
	}
	return false;
}

/* True if +data-lost has just reported the same loss. */
static bool repeats_loss(const struct incident_scope *s, const struct event *e)
{
	const struct event *earlier = e;

	while (e->kind == EVENT_WRITES_LOST && earlier->seq > 1 &&
	       e->mono_ms - earlier->mono_ms < SAME_LOSS_MS) {
		const struct event *before = event_log_from(model_events(s->m), earlier->seq - 1);

		if (before == earlier)
			break;
		earlier = before;
		if (earlier->kind == EVENT_DATA_LOST && earlier->group_id == e->group_id &&
		    earlier->what != WHAT_SAME_LOSS)
			return true;
	}
	return false;
}

/* Kept writes are logged only when their number has doubled. */
static bool describe_kept(const struct model *m, const struct event *e, char *text)
{
	const struct group *g = model_group(m, e->group_id);

	for (size_t i = 0; g && i < g->kept_count; i++) {
		const struct kept_writes *k = &g->kept[i];

		if (k->logged_ms == e->mono_ms && strcmp(k->old_master, e->addr) == 0 &&
		    lost_writes_entry_is_open(k)) {
			lost_writes_text(&k->facts, k->old_master, text);
			return true;
		}
	}
	return false;
}

/* Keeps the action's name, stage and operator; its commands and outcome are in the appendix. */
static void describe_action(const struct event *e, char text[static EVENT_DESCRIPTION_BYTES])
{
	const char *name = e->detail + strcspn(e->detail, ","), *by = strrchr(e->detail, ',');

	name += strspn(name, ", ");
	text_format(text, EVENT_DESCRIPTION_BYTES, "%s: %.*s%s", e->subject,
		    (int)strcspn(name, ":"), name, by && by > name ? by : "");
}

/* Returns the event that ends the alert about e's loss, or NULL if another loss comes first. */
static const struct event *end_of_loss(const struct incident_scope *s, const struct event *e)
{
	const struct event *later = e;

	while ((later = event_log_from(model_events(s->m), later->seq + 1)) &&
	       later->mono_ms <= s->now_ms)
		if (later->group_id == e->group_id &&
		    (later->kind == EVENT_DATA_LOST || later->kind == EVENT_DATA_BACK))
			return later->kind == EVENT_DATA_BACK ? later : NULL;
	return NULL;
}

static void describe_loss(const struct model *m, const struct event *e,
			  char text[static EVENT_DESCRIPTION_BYTES])
{
	char loss[SENTENCE_BYTES];

	data_loss_describe_event(m, e, loss, sizeof(loss));
	text_format(text, EVENT_DESCRIPTION_BYTES, "%s: %s", e->addr, loss);
}

/* The advice in an event is out of date by the time of a report. */
static void describe_event(const struct model *m, const struct event *e,
			   char text[static EVENT_DESCRIPTION_BYTES])
{
	if (e->kind == EVENT_ACTION)
		describe_action(e, text);
	else if (e->kind == EVENT_ANSWER)
		text_format(text, EVENT_DESCRIPTION_BYTES, "%s: marked as %s", e->addr, e->detail);
	else if (e->kind == EVENT_CAUSE && e->n[CAUSE_BRIEF_BYTES] > 0)
		text_format(text, EVENT_DESCRIPTION_BYTES, "%.*s", (int)e->n[CAUSE_BRIEF_BYTES],
			    e->detail);
	else if (e->kind == EVENT_DATA_LOST && e->n[LOSS_SUMMARY_BYTES] > 0)
		describe_loss(m, e, text);
	else if (e->kind == EVENT_DATA_LOST && e->n[KEYS_BEFORE] > 0 && e->n[KEYS_AFTER] >= 0)
		text_format(text, EVENT_DESCRIPTION_BYTES, "master %s had only %lld of %lld keys",
			    e->addr, (long long)e->n[KEYS_AFTER], (long long)e->n[KEYS_BEFORE]);
	else if (!(is_about_kept_writes(e) && describe_kept(m, e, text)) &&
		 !(e->kind == EVENT_RESYNC && event_describe_past(m, e, text)))
		event_describe(m, e, text);
}

/* If redoubt never saw the old master, a promotion can lack a failover record. */
static bool is_unrecorded_promotion(const struct model *m, const struct event *e)
{
	if (e->kind != EVENT_OWN_ROLE_CHANGED || e->what != WHAT_PROMOTION)
		return false;
	for (size_t i = 0; i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->new_master_id == e->node_id && failover_replaced_ms(f) != 0 &&
		    llabs(failover_replaced_ms(f) - e->mono_ms) < INCIDENT_GAP_MS)
			return false;
	}
	return true;
}

/* A decision on kept writes belongs to their failover, however late it comes. Returns 0 otherwise. */
static int64_t decided_failover_ms(const struct model *m, const struct event *e)
{
	bool is_decision = e->kind >= EVENT_WRITES_GIVEN_BACK && e->kind <= EVENT_WRITES_DISMISSED;

	for (size_t i = model_failover_count(m); is_decision && i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		int64_t at_ms = failover_replaced_ms(f);

		if (at_ms != 0 && at_ms <= e->mono_ms && strcmp(f->old_master, e->addr) == 0)
			return at_ms;
	}
	return 0;
}

static enum fact_kind kind_of(const struct model *m, const struct event *e)
{
	static const enum fact_kind kinds[EVENT_KIND_COUNT] = {
	    [EVENT_NO_CONTACT] = IF_SUSPECTED,
	    [EVENT_NO_CONTACT_OVER] = IF_PAUSE,
	    [EVENT_UNWATCHED] = IF_PAUSE,
	    [EVENT_CAUSE] = IF_FAULT,
	    [EVENT_STOPPED] = IF_FAULT,
	    [EVENT_WRITES_REFUSED] = IF_FAULT,
	    [EVENT_SAVE_FAILED] = IF_FAULT,
	    [EVENT_SLOW] = IF_FAULT,
	    [EVENT_STOOD_STILL] = IF_FAULT,
	    [EVENT_CAPTURED] = IF_FAULT,
	    [EVENT_CLIENTS_REFUSED] = IF_FAULT,
	    [EVENT_ENDPOINT_WRONG] = IF_FAULT,
	    [EVENT_STARTED_BY] = IF_OPERATOR,
	    [EVENT_REPLICA_STUCK] = IF_SYMPTOM,
	    [EVENT_TILT] = IF_SYMPTOM,
	    [EVENT_PROBLEM] = IF_SYMPTOM,
	    [EVENT_LINK_LOST] = IF_LINK,
	    [EVENT_LINK_FLAPS] = IF_SYMPTOM,
	    [EVENT_DISAGREEMENT] = IF_SYMPTOM,
	    [EVENT_CLIENT_ERRORS] = IF_SYMPTOM,
	    [EVENT_ACTION] = IF_OPERATOR,
	    [EVENT_ANSWER] = IF_OPERATOR,
	    [EVENT_CLI] = IF_OPERATOR,
	    [EVENT_NOTE] = IF_NOTE,
	    [EVENT_RESTARTED] = IF_RESTART,
	    [EVENT_CONVERT_TO_SLAVE] = IF_REPOINT,
	    [EVENT_RESYNC] = IF_RESYNC,
	    [EVENT_DATA_LOST] = IF_LOSS,
	    [EVENT_FLUSHED] = IF_LOSS,
	    [EVENT_WRITES_LOST] = IF_LOSS,
	    [EVENT_WRITES_DISMISSED] = IF_LOSS,
	    [EVENT_EVICTIONS] = IF_MAYBE_LOSS,
	    [EVENT_WRITES_KEPT] = IF_MAYBE_LOSS,
	    [EVENT_WRITES_GIVEN_BACK] = IF_MAYBE_LOSS,
	    [EVENT_WRITES_SAVED] = IF_MAYBE_LOSS,
	};

	if (e->kind == EVENT_RESTARTED && outage_event_is_of_master(m, e))
		return IF_MASTER_FAULT;
	return is_unrecorded_promotion(m, e) ? IF_PROMOTION : kinds[e->kind];
}

static bool is_worth_stating(const struct incident_scope *s, const struct event *e,
			     enum fact_kind kind)
{
	if (kind == 0 || e->brief || is_check(e) || e->what == WHAT_SAME_LOSS ||
	    e->what == WHAT_CHANGE || e->severity == SEVERITY_INFO)
		return false;
	if (fact_kind_info(kind)->aspect == ASPECT_CAUSE && e->severity < SEVERITY_WARNING)
		return false;
	return (kind != IF_NOTE || e->mono_ms >= s->since_ms) && !is_interim(s, e) &&
	       !repeats_loss(s, e);
}

/* A master can keep its clients waiting for less time than its peers need to report it down. */
static void add_possible_outage(const struct incident_scope *s, const struct event *e,
				struct incident_fact fact, struct incident_facts *out)
{
	bool is_stall = e->kind == EVENT_STOOD_STILL;

	if (!(is_stall ||
	      (e->kind == EVENT_LINK_LOST && e->n[LINK_SILENT_MS] > LINK_NEVER_REPLIED)) ||
	    !outage_event_is_of_master(s->m, e) ||
	    is_in_outage(out, e->mono_ms - (is_stall ? STALL_SEEN_MS : 0)))
		return;
	if (is_stall)
		incident_fact_add(out, as(fact, IF_PAUSE), "clients of %s waited while it stalled",
				  e->addr);
	else
		incident_fact_add(out, as(fact, IF_PAUSE),
				  "possible: master %s did not answer redoubt", e->addr);
}

static void add_event(const struct incident_scope *s, const struct event *e,
		      struct incident_facts *out)
{
	int64_t failover_ms = decided_failover_ms(s->m, e);
	struct incident_fact fact = {.kind = kind_of(s->m, e),
				     .node_id = e->node_id,
				     .from_ms = failover_ms != 0 ? failover_ms : e->mono_ms};
	const char *prefix = failover_ms != 0 ? "later, " : "";
	char text[EVENT_DESCRIPTION_BYTES];

	if (!is_worth_stating(s, e, fact.kind))
		return;
	if (e->kind == EVENT_DATA_LOST || e->kind == EVENT_FLUSHED)
		fact.extent = e->n[KEYS_BEFORE] - e->n[KEYS_AFTER];
	const struct event *end = e->kind == EVENT_DATA_LOST ? end_of_loss(s, e) : NULL;

	describe_event(s->m, e, text);
	if (end)
		text_append(text, sizeof(text), " (later: %s)", end->detail);
	incident_fact_add(out, fact, "%s%s",
			  e->kind == EVENT_WRITES_KEPT ? "lost unless given back: " : prefix, text);
	add_possible_outage(s, e, fact, out);
}

/* A loss has its event, and a failover its record. This adds the verdict on a restart. */
static void add_restart_verdict(const struct group *g, struct incident_facts *out)
{
	const struct loss_record *r = &g->loss.record;
	struct incident_fact fact = {.node_id = g->master_id, .from_ms = r->at_ms};

	if (r->is_restart && r->verdict == VERDICT_NO_LOSS)
		incident_fact_add(out, as(fact, IF_KEPT), "the restart lost no write");
	else if (r->is_restart && r->verdict == VERDICT_NOT_KNOWN)
		incident_fact_add(out, as(fact, IF_NOT_KNOWN),
				  "not known whether the restart lost writes");
	if (r->backup[0])
		incident_fact_add(out, as(fact, IF_KEPT),
				  "the backup of %s has the overwritten data", r->backup);
}

static bool is_down(const struct node *n)
{
	return node_is_unresponsive(n) && !node_is_hidden(n);
}

/* Names the servers that are down, in place of the parts of the headline that would count them. */
static void name_down_servers(const struct incident_scope *s, struct headline *h,
			      struct incident_facts *out)
{
	struct incident_fact fact = {.kind = IF_DOWN, .from_ms = s->now_ms};
	char addr[ENDPOINT_TEXT_BYTES];
	size_t count = 0;

	FOR_EACH_NODE(n, s->m, s->d->id)
		count += is_down(n);
	if (count < 2)
		return;
	if (h->cause != ROOT_NONE || h->warning_at != 0)
		h->text[h->cause != ROOT_NONE ? 0 : h->warning_at] = '\0';
	FOR_EACH_NODE(n, s->m, s->d->id) {
		fact.node_id = n->id;
		if (is_down(n))
			incident_fact_add(out, fact, "%s: no answer",
					  endpoint_format(&n->addr, addr));
	}
}

/* A problem that began before redoubt started has no event. */
static void add_present(const struct incident_scope *s, struct incident_facts *out)
{
	struct incident_fact fact = {.kind = IF_STATE, .from_ms = s->now_ms};
	bool has_outage = false;
	char text[2 * SENTENCE_BYTES];
	struct headline h;
	struct verdict v;

	health_deployment(s->m, s->d, s->now_ms, &v);
	headline_of(s->m, s->d, &v, s->now_ms, &h);
	name_down_servers(s, &h, out);
	headline_join(&h, false, text, sizeof(text));
	incident_fact_add(out, fact, "now %s%s%s", h.state, text[0] ? ", " : "", text);
	for (size_t i = 0; i < out->count; i++)
		has_outage |= fact_kind_info(out->items[i].kind)->weight == WEIGHT_MAJOR &&
			      s->now_ms - out->items[i].to_ms < INCIDENT_GAP_MS;
	if (v.health == HEALTH_CRITICAL && !has_outage)
		incident_fact_add(out, as(fact, IF_SUSPECTED), "extent not known: %s", v.text);
}

void incident_facts_collect(const struct incident_scope *s, struct incident_facts *out)
{
	const struct event_log *log = model_events(s->m);

	for (size_t i = 0; s->logs && i < s->logs->facts.count; i++)
		if (s->logs->facts.items[i].deployment_id == s->d->id)
			incident_fact_add(out, s->logs->facts.items[i], "%s",
					  s->logs->facts.items[i].text);
	if (!s->logs)
		add_outages(s, out);
	for (size_t i = 0; i < model_failover_count(s->m); i++) {
		const struct failover_record *f = model_failover_at(s->m, i);

		if (f->deployment_id == s->d->id && failover_begin_ms(f) <= s->now_ms &&
		    !failover_lost_race(s->m, f))
			add_failover(s, f, out);
	}
	if (s->logs)
		return;
	for (size_t i = 0; i < event_log_count(log); i++)
		if (event_log_at(log, i)->deployment_id == s->d->id &&
		    event_log_at(log, i)->mono_ms <= s->now_ms)
			add_event(s, event_log_at(log, i), out);
	for (size_t i = 0; i < s->d->group_count; i++)
		add_restart_verdict(s->d->groups[i], out);
	add_present(s, out);
}
