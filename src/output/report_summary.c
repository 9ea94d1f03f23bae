/* The summary of an incident report: a table of four totals, and a paragraph for the ticket. */
#include "base/clock.h"
#include "base/units.h"
#include "analysis/health/outages.h"
#include "model/lost_writes/lost_writes.h"
#include "output/report_private.h"
#include "analysis/status_line/headline.h"

#define OUTAGES_LISTED 50

struct totals {
	size_t failovers;
	int64_t unwritable_ms, lost_bytes;
	bool unwritable_known, lost_known; /* the value is known for every failover */
};

static void sum_failovers(const struct report *r, struct totals *s)
{
	*s = (struct totals){.unwritable_known = true, .lost_known = true};
	for (size_t i = 0; i < model_failover_count(r->m); i++) {
		const struct failover_record *f = model_failover_at(r->m, i);
		int64_t ms = failover_unwritable_ms(f), bytes = lost_writes_bytes_gone(r->m, f);

		if (!report_tells(r, f) || f->step_ms[STEP_ROLE_MASTER] == 0)
			continue;
		s->failovers++;
		s->unwritable_known &= ms != FACT_UNKNOWN;
		/* sum_outages counts the downtime of the other failovers. */
		if (ms > 0 && (f->waited_ms != FACT_UNKNOWN || failover_unwritable_is_limit(f)))
			s->unwritable_ms += ms;
		/* Assume no loss after a switchover whose old master stayed reachable. */
		s->lost_known &= bytes != FACT_UNKNOWN ||
				 (f->step_ms[STEP_LOST] == 0 && f->cause != CAUSE_CRASH &&
				  f->origin == FAILOVER_OBSERVED);
		s->lost_known &= f->stray_bytes > 0 || !failover_discarded(r->m, f);
		s->lost_bytes += bytes != FACT_UNKNOWN ? bytes : 0;
	}
}

/* Includes outages that ended without a failover. Simultaneous outages of shards count once. */
static void sum_outages(const struct outages *all, struct totals *s)
{
	int64_t ms = 0;

	for (size_t i = 0; i < all->count; i++)
		if (all->items[i].kind >= OUTAGE_NO_MASTER)
			ms += all->items[i].to_ms - all->items[i].from_ms;
	s->unwritable_ms += ms;
}

static void add_totals_table(struct report *r, const struct totals *s, size_t open)
{
	char gap[UNITS_BYTES], bytes[UNITS_BYTES];

	buf_addstr(r->out, "| Failovers | Without a master | Writes lost | To do |\n| ---: | ---: "
			   "| ---: | ---: |\n");
	units_duration(s->unwritable_ms, gap);
	if (s->unwritable_ms == 0)
		buf_addf(r->out, "| %zu | %s | ", s->failovers,
			 s->unwritable_known ? "never" : "not known");
	else
		buf_addf(r->out, "| %zu | %s%s | ", s->failovers, gap,
			 s->unwritable_known ? "" : " or more");
	if (!s->lost_known)
		buf_addstr(r->out, "not known");
	else if (s->lost_bytes == 0)
		buf_addstr(r->out, "none");
	else
		buf_addf(r->out, "up to %s", units_bytes(s->lost_bytes, bytes));
	buf_addf(r->out, " | %zu |\n\n", open);
}

/* Checks the cause first: redoubt's connection to the old master can survive a failure, or be
 * closed by a normal demotion. */
static const char *old_master_fate_text(const struct failover_record *f)
{
	bool was_lost = f->step_ms[STEP_LOST] != 0;
	enum old_fate fate = failover_old_fate(f);

	if (f->cause == CAUSE_MANUAL || f->cause == CAUSE_REDOUBT)
		return " was replaced manually";
	if (fate == FATE_CUT_OFF || fate == FATE_UNREACHABLE)
		return " was cut off";
	if (fate == FATE_SHUT_DOWN)
		return " was shut down";
	if (fate == FATE_CRASH_REPORT || fate == FATE_KILLED)
		return " crashed";
	if (fate == FATE_SILENT)
		return " fell silent";
	if (fate == FATE_HUNG)
		return " hung";
	if (was_lost)
		return " was lost";
	if (f->cause == CAUSE_CRASH && (f->step_ms[STEP_SDOWN] != 0 || f->step_ms[STEP_ODOWN] != 0))
		return " was called down";
	return " was replaced";
}

static void list_failovers(struct report *r)
{
	char at[CLOCK_ISO_BYTES];

	for (size_t i = 0; i < model_failover_count(r->m); i++) {
		const struct failover_record *f = model_failover_at(r->m, i);

		if (!report_tells(r, f) || f->step_ms[STEP_ROLE_MASTER] == 0)
			continue;
		buf_addf(r->out,
			 "%s: ", report_moment(r, report_wall(r, failover_begin_ms(f)), at));
		report_text(r, f->old_master[0] ? f->old_master : "an unknown master");
		buf_addstr(r->out, old_master_fate_text(f));
		buf_addf(r->out,
			 "; %s: ", report_time(report_wall(r, f->step_ms[STEP_ROLE_MASTER]), at));
		report_text(r, f->new_master);
		buf_addstr(r->out, failover_is_inferred(f) ? " was promoted (inferred).\n"
							   : " was promoted.\n");
	}
}

/* Includes outages that ended without a failover. */
static void list_outages(struct report *r, const struct outages *all)
{
	char at[16], text[OUTAGE_TEXT_BYTES], total[UNITS_BYTES];

	if (all->count > 0)
		buf_addf(r->out, "**%zu outage%s, %s in all**%s\n\n", all->count,
			 all->count == 1 ? "" : "s", units_duration(all->total_ms, total),
			 all->count > OUTAGES_LISTED ? "; the latest:" : ":");
	for (size_t i = all->count > OUTAGES_LISTED ? all->count - OUTAGES_LISTED : 0;
	     i < all->count; i++) {
		outage_describe(r->m, &all->items[i], text);
		buf_addf(r->out, "- %s: ", report_time(report_wall(r, all->items[i].from_ms), at));
		report_text(r, text);
		buf_addstr(r->out, i + 1 < all->count ? "\n" : "\n\n");
	}
}

/* Logs show neither the current state nor lost writes. */
static void summarize_logs(struct report *r)
{
	const struct event_log *log = model_events(r->m);
	size_t aborted = 0, events[EVENT_KIND_COUNT] = {0};
	struct totals totals;

	sum_failovers(r, &totals);
	for (size_t i = 0; i < model_failover_count(r->m); i++)
		aborted += report_tells(r, model_failover_at(r->m, i)) &&
			   model_failover_at(r->m, i)->step_ms[STEP_ABORTED] != 0;
	for (size_t i = 0; i < event_log_count(log); i++)
		events[event_log_at(log, i)->kind] +=
		    event_log_at(log, i)->deployment_id == r->d->id;
	buf_addf(
	    r->out,
	    "\n## Summary\n\n| Failovers | Aborted attempts | Restarts | Full resyncs |\n"
	    "| ---: | ---: | ---: | ---: |\n| %zu | %zu | %zu | %zu |\n%s",
	    totals.failovers, aborted,
	    events[events[EVENT_REBOOT] > events[EVENT_RESTARTED] ? EVENT_REBOOT : EVENT_RESTARTED],
	    events[EVENT_RESYNC], totals.failovers > 0 ? "\n" : "");
	list_failovers(r);
}

void report_summary(struct report *r)
{
	struct headline_todos todos;
	struct headline h;
	struct verdict v;
	struct outages outages;
	struct totals totals;

	if (r->o->logs) {
		summarize_logs(r);
		return;
	}
	headline_todos_of(r->m, r->d, r->o->now_ms, &todos);
	health_deployment(r->m, r->d, r->o->now_ms, &v);
	headline_of(r->m, r->d, &v, r->o->now_ms, false, &h);
	outages_of(r->m, r->d, r->from_ms, r->o->now_ms, &outages);
	sum_failovers(r, &totals);
	sum_outages(&outages, &totals);
	buf_addstr(r->out, "\n## Summary\n\n");
	add_totals_table(r, &totals, todos.count);
	list_outages(r, &outages);
	outages_free(&outages);
	list_failovers(r);
	buf_addstr(r->out, "Now: ");
	report_text(r, h.state);
	buf_addstr(r->out, h.text[0] ? ", " : "");
	report_text(r, h.text);
	buf_addstr(r->out, ".\n");
	for (size_t i = 0; i < todos.count; i++) {
		buf_addstr(r->out, i == 0 ? "\nTo do:\n- " : "- ");
		report_text(r, todos.text[i]);
		buf_addch(r->out, '\n');
	}
}
