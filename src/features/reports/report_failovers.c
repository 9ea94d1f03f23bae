/* The incident report: failovers step by step. */
#include <stdio.h>

#include "base/clock.h"
#include "base/units.h"
#include "model/lost_writes/lost_writes.h"
#include "features/reports/report_private.h"

/* Milliseconds since the first step; "" for what was not seen. */
static const char *since(const struct failover_record *f, int64_t at_ms, char out[UNITS_BYTES])
{
	out[0] = '\0';
	if (at_ms != 0)
		snprintf(out, UNITS_BYTES, "+%lld", (long long)(at_ms - failover_begin_ms(f)));
	return out;
}

/* --- steps ------------------------------------------------------------------------------------------ */

static void said_by(struct report *r, const struct failover_record *f, enum failover_step s)
{
	const char *observers = f->kind == KIND_SENTINEL ? "Sentinel" : "node";
	const char *place = r->o->logs != NULL ? logged_failover_of(r->o->logs, f)->steps[s] : "";
	if (f->origin != FAILOVER_OBSERVED) {
		report_text(r, place[0] != '\0' ? place : failover_is_inferred(f) ? "inferred" : "the server logs");
		return;
	}
	switch (s) {
	case STEP_LAST_REPLY:
	case STEP_LOST:
	case STEP_ROLE_MASTER:
	case STEP_ENDPOINT:
		buf_addstr(r->out, "redoubt's own connection");
		return;
	case STEP_SDOWN:
	case STEP_ODOWN:
	case STEP_SWITCHED:
	case STEP_SWITCHED_ALL:
		buf_addf(r->out, "%u %s%s", f->step_sources[s], observers,
			 f->step_sources[s] == 1 ? "" : "s");
		return;
	default:
		break;
	}
	if (f->kind == KIND_SENTINEL && f->leader[0] != '\0')
		report_text(r, f->leader);
	else if (s == STEP_TRY && f->cause == CAUSE_REDOUBT)
		buf_addstr(r->out, "redoubt");
	else
		buf_addstr(r->out, "the nodes");
}

static void steps(struct report *r, const struct failover_record *f)
{
	enum failover_step order[STEP_COUNT];
	size_t count = failover_steps_in_order(f, order);
	int64_t begin = failover_begin_ms(f), before = begin;
	char at[CLOCK_ISO_BYTES];
	buf_addstr(r->out, "\n| Step | Time | ms since the first | ms after the one before | Reported by | "
			   "Spread ms |\n| --- | --- | ---: | ---: | --- | ---: |\n");
	for (size_t i = 0; i < count; i++) {
		enum failover_step s = order[i];
		buf_addf(r->out, "| %s | %s | %lld | %lld | ", failover_step_words(f, s),
			 report_moment(r, f->wall_ms + f->step_ms[s] - begin, at),
			 (long long)(f->step_ms[s] - begin), (long long)(f->step_ms[s] - before));
		said_by(r, f, s);
		if (f->step_sources[s] > 1 && s != STEP_SWITCHED_ALL && s != STEP_RECONFIGURED)
			buf_addf(r->out, " | %lld |\n", (long long)failover_spread_ms(f, s));
		else
			buf_addstr(r->out, " | |\n");
		before = f->step_ms[s];
	}
}

static void observers(struct report *r, const struct failover_record *f)
{
	char sdown[UNITS_BYTES], odown[UNITS_BYTES], voted[UNITS_BYTES], switched[UNITS_BYTES];
	char addr[ENDPOINT_TEXT_BYTES];
	if (f->kind != KIND_SENTINEL || f->observer_count == 0)
		return;
	buf_addstr(r->out, "\n| Sentinel | sdown | odown | its vote | announced |\n| --- | ---: | ---: | ---: | "
			"---: |\n");
	for (size_t i = 0; i < f->observer_count; i++) {
		const struct failover_observer *o = &f->observers[i];
		const struct node *n = model_node(r->m, o->node_id);
		bool leads = model_node_resolve(r->m, o->node_id) == f->leader_id && !failover_was_only_tried(f);
		buf_addstr(r->out, "| ");
		report_text(r, n != NULL ? endpoint_format(&n->addr, addr) : "one that left");
		buf_addf(r->out, "%s | %s | %s | %s | %s |\n", leads ? " (leader)" : "",
			 since(f, o->sdown_ms, sdown), since(f, o->odown_ms, odown),
			 since(f, o->voted_ms, voted), since(f, o->switched_ms, switched));
	}
}

static void replicas(struct report *r, const struct failover_record *f)
{
	char offset[UNITS_BYTES], lag[UNITS_BYTES], sent[UNITS_BYTES], done[UNITS_BYTES];
	if (f->replica_count == 0)
		return;
	buf_addstr(r->out, "\n| Replica | Offset, last known | Unacknowledged before | Reconfigured | Replicating |\n"
			   "| --- | ---: | ---: | ---: | ---: |\n");
	for (size_t i = 0; i < f->replica_count; i++) {
		const struct failover_replica *p = &f->replicas[i];
		bool chosen = f->new_master_id != 0 && model_node_resolve(r->m, p->node_id) ==
							   model_node_resolve(r->m, f->new_master_id);
		buf_addstr(r->out, "| ");
		report_text(r, p->addr);
		buf_addf(r->out, "%s | %s | %s | %s | %s |\n", chosen ? " (chosen)" : "",
			 units_exact(p->offset, offset), units_bytes(p->lag_bytes, lag),
			 since(f, p->sent_ms, sent), since(f, p->done_ms, done));
	}
	if (f->replica_total > f->replica_count)
		buf_addf(r->out, "\n%zu more replicas were not timed.\n",
			 f->replica_total - f->replica_count);
}

/* --- one failover ------------------------------------------------------------------------------------ */

static void cause(struct report *r, const struct failover_record *f)
{
	static const char *const words[] = {
		[CAUSE_UNKNOWN] = "not known",
		[CAUSE_MANUAL] = "started manually by someone else",
		[CAUSE_REDOUBT] = "started manually",
	};
	buf_addf(r->out, "- Cause: %s",
		 f->cause == CAUSE_CRASH ? old_fate_text(failover_old_fate(f)) :
		 words[f->cause == CAUSE_MANUAL && f->origin == FAILOVER_LOGGED ? CAUSE_REDOUBT : f->cause]);
	if (r->o->logs != NULL && f->cause != CAUSE_UNKNOWN) {
		buf_addstr(r->out, " (");
		report_text(r, logged_failover_of(r->o->logs, f)->cause);
		buf_addch(r->out, ')');
	}
	if (f->cause == CAUSE_REDOUBT && f->operator_name[0] != '\0') {
		buf_addstr(r->out, " by ");
		report_text(r, f->operator_name);
	}
	char starter[FAILOVER_STARTER_BYTES];
	failover_starter_text(f, starter, sizeof(starter));
	if (starter[0] != '\0') {
		buf_addstr(r->out, "; ");
		report_text(r, starter);
	}
	if (f->starter.state == STARTER_FOUND)
		buf_addf(r->out, ", idle for %lld s when listed", (long long)f->starter.client.idle_s);
	buf_addch(r->out, '\n');
}

/* Returns the known votes for the leading Sentinel. `logs` may be NULL. */
static size_t votes_of(const struct logged_past *logs, const struct failover_record *f)
{
	size_t votes = 0, peers = logs ? logged_failover_of(logs, f)->peer_votes : 0;

	for (size_t i = 0; i < f->observer_count; i++)
		votes += f->observers[i].voted_ms != 0;
	return peers > 0 && peers >= votes ? peers + 1 : votes;
}

static void leader(struct report *r, const struct failover_record *f)
{
	char epoch[UNITS_BYTES];
	size_t votes = votes_of(r->o->logs, f);
	if (f->kind == KIND_SENTINEL) {
		buf_addstr(r->out, failover_was_only_tried(f) ? "- Tried by: " : "- Led by: ");
		report_text(r, f->leader[0] != '\0' ? f->leader : "not known");
		buf_addf(r->out, ", epoch %s", units_exact(f->epoch, epoch));
		if (votes > (f->origin == FAILOVER_LOGGED))
			buf_addf(r->out, ", %zu vote%s", votes, votes == 1 ? "" : "s");
		buf_addch(r->out, '\n');
	} else if (f->epoch != FACT_UNKNOWN) {
		buf_addf(r->out, "- Configuration epoch: %s\n", units_exact(f->epoch, epoch));
	}
}

/* Of two Sentinels that try at once one gives up: that is no failed failover. */
static void rivals(struct report *r, const struct failover_record *f)
{
	for (size_t i = 0; i < model_failover_count(r->m); i++) {
		const struct failover_record *o = model_failover_at(r->m, i);
		if (!failover_lost_to(o, f))
			continue;
		buf_addstr(r->out, "- Tried as well, and lost the election: ");
		report_text(r, o->leader);
		buf_addch(r->out, '\n');
	}
}

static void outcome(struct report *r, const struct failover_record *f)
{
	char text[SENTENCE_BYTES], took[UNITS_BYTES];
	int64_t took_ms = failover_end_ms(f) - failover_begin_ms(f);
	failover_outcome_text(f, text, sizeof(text));
	buf_addstr(r->out, "- Outcome: **");
	report_text(r, text);
	buf_addstr(r->out, "**");
	if (took_ms > 0) /* a single known moment gives no duration */
		buf_addf(r->out, ", after %s", units_duration(took_ms, took));
	if (f->abort_reason[0] == '-' || f->abort_reason[0] == '+') {
		buf_addstr(r->out, " (");
		report_text(r, f->abort_reason);
		buf_addch(r->out, ')');
	}
	buf_addch(r->out, '\n');
	rivals(r, f);
}

/* Of a master that answered all the time. */
static void two_masters(struct report *r, const struct failover_record *f)
{
	int64_t ms = f->demoted_ms - f->step_ms[STEP_ROLE_MASTER];
	char amount[FAILOVER_LOSS_BYTES];
	const struct kept_writes *kept = lost_writes_of_failover(r->m, f);
	if (f->demoted_ms == 0) {
		buf_addf(r->out, "- The old master was not seen to be demoted: writes to it %s\n", lost_writes_outcome_text(kept));
		return;
	}
	if (ms <= 0)
		return;
	buf_addf(r->out, "- Two masters for **%lld ms**, until the old one was demoted: ", (long long)ms);
	bool has_no_writes = kept != NULL && kept->facts.state == LOST_WRITES_NONE;
	bool is_in_doubt = f->verdict >= VERDICT_NOT_KNOWN && failover_lost_bytes(f) == FACT_UNKNOWN;
	if (f->verdict == VERDICT_NO_LOSS || failover_lost_bytes(f) == 0 || (has_no_writes && !is_in_doubt))
		buf_addstr(r->out, "no write to it was lost\n");
	else if (f->stray_bytes > 0 && !has_no_writes)
		buf_addf(r->out, "%s to it in that time %s\n", failover_discarded_words(f, amount), lost_writes_outcome_text(kept));
	else
		buf_addstr(r->out, "writes to it in that time can be lost\n");
}

static void outage(struct report *r, const struct failover_record *f)
{
	int64_t ms = failover_unwritable_ms(f), promoted = f->step_ms[STEP_ROLE_MASTER];
	if (f->waited_ms != FACT_UNKNOWN) {
		if (ms == 0)
			buf_addstr(r->out, "- No write had to wait\n");
		else
			buf_addf(r->out, "- Writes waited **%lld ms**\n", (long long)ms);
		if (failover_two_masters_ms(f, r->o->now_ms) > 0)
			two_masters(r, f);
		return;
	}
	buf_addf(r->out, "- Time without a %smaster: ", failover_may_have_waited(f) ? "" : "writable ");
	if (f->origin != FAILOVER_OBSERVED) {
		if (ms == FACT_UNKNOWN)
			buf_addstr(r->out, "not known\n");
		else
			buf_addf(r->out, "**%lld ms**, from the loss of the old master to the promotion\n", (long long)ms);
		if (failover_two_masters_ms(f, r->o->now_ms) > 0)
			two_masters(r, f);
		return;
	}
	if (ms == FACT_UNKNOWN && f->over && promoted == 0 && f->new_master_id != 0 &&
	    f->step_ms[STEP_PROMOTED] != 0)
		buf_addstr(r->out, "not known, redoubt did not reach the new master\n");
	else if (ms == FACT_UNKNOWN && f->step_ms[STEP_ABORTED] != 0 && f->step_ms[STEP_LOST] == 0)
		buf_addstr(r->out, "none seen, the old master stayed up\n");
	else if (ms == FACT_UNKNOWN && failover_old_answered(f))
		buf_addstr(r->out, "not known, the old master answered all the time, but writes may have waited\n");
	else if (ms == FACT_UNKNOWN)
		buf_addstr(r->out, "not known\n");
	else if (failover_unwritable_is_limit(f))
		buf_addf(r->out, "**at most %lld ms**, from %s to the new one's first answer as master%s\n",
			 (long long)ms, f->step_ms[STEP_TRY] > f->step_ms[STEP_LAST_REPLY] ?
						"the command" : "the old master's last answer as one",
			 failover_may_have_waited(f) ? "; writes may have waited longer" : "");
	else if (f->step_ms[STEP_LAST_REPLY] == 0)
		buf_addstr(r->out, "none seen, the old master answered all the time\n");
	else
		buf_addf(r->out, "**%lld ms**, from the old master's last good reply to the new one's first as master",
			 (long long)ms);
	if (ms != FACT_UNKNOWN && f->step_ms[STEP_LAST_REPLY] != 0 && !failover_unwritable_is_limit(f)) {
		/* The last reply is up to a poll older than the loss. */
		if (f->step_ms[STEP_LOST] != 0 && promoted > f->step_ms[STEP_LOST])
			buf_addf(r->out, "; %lld ms from the loss of its connection",
				 (long long)(promoted - f->step_ms[STEP_LOST]));
		buf_addch(r->out, '\n');
	}
	if (f->kind != KIND_SENTINEL || f->step_ms[STEP_LOST] != 0 || promoted == 0)
		return;
	two_masters(r, f);
}

static void client(struct report *r, const struct failover_record *f)
{
	if (!f->client_probed)
		return;
	buf_addstr(r->out, "- Writes of the probe, as clients saw it: ");
	if (f->client_failed_ms == 0)
		buf_addstr(r->out, "none failed");
	else if (f->client_good_ms == 0)
		buf_addf(r->out, "%lld failed, none has succeeded since", (long long)f->client_failed);
	else
		buf_addf(r->out, "**%lld ms** from the first that failed to the next good one, %lld failed",
			 (long long)(f->client_good_ms - f->client_failed_ms), (long long)f->client_failed);
	if (f->client_lost != FACT_UNKNOWN)
		buf_addf(r->out, ", %lld acknowledged ones were LOST", (long long)f->client_lost);
	buf_addch(r->out, '\n');
}

static void summary(struct report *r, const struct failover_record *f)
{
	buf_addstr(r->out, "- From ");
	report_text(r, f->old_master[0] != '\0' ? f->old_master : "(unknown)");
	buf_addstr(r->out, " to ");
	report_text(r, f->new_master[0] != '\0'	   ? f->new_master :
			failover_end_is_unknown(f) || (f->over && f->step_ms[STEP_ABORTED] == 0) ? "(unknown)" :
						     "none");
	buf_addstr(r->out, f->new_master[0] != '\0' && (f->step_ms[STEP_ABORTED] != 0 || (f->over && failover_replaced_ms(f) == 0)) ?
			       " (chosen, not seen to be promoted)\n" :
			       "\n");
	cause(r, f);
	char busy[128];
	if (failover_busy_text(f, busy, sizeof(busy))) {
		buf_addstr(r->out, "- Why: ");
		report_text(r, busy);
		buf_addch(r->out, '\n');
	}
	leader(r, f);
	outcome(r, f);
	outage(r, f);
	client(r, f);
}

void report_failover(struct report *r, const struct failover_record *f, size_t number)
{
	buf_addf(r->out, "\n### Failover %zu: ", number);
	report_text(r, f->name);
	buf_addstr(r->out, "\n\n");
	summary(r, f);
	steps(r, f);
	observers(r, f);
	replicas(r, f);
}

void report_failovers(struct report *r)
{
	size_t told = 0;
	for (size_t i = 0; i < model_failover_count(r->m); i++)
		if (report_tells(r, model_failover_at(r->m, i)))
			report_failover(r, model_failover_at(r->m, i), ++told);
}
