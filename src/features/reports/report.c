/* The incident report: its first page, and the sections of its appendix. */
#include "features/reports/reports.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/events/event_format.h"
#include "output/output_plan.h"
#include "features/reports/report_private.h"

#define EVENTS_MAX    2000 /* rows; the newest are kept */
#define AFTERMATH_MS  1000
#define DAY_MS        86400000

/* --- foreign words --------------------------------------------------------------------------------- */

void report_escape(struct buf *out, const char *s)
{
	for (; *s != '\0'; s++) {
		if (*s == '<')
			buf_addstr(out, "&lt;");
		else if (*s == '>')
			buf_addstr(out, "&gt;");
		else if (*s == '&')
			buf_addstr(out, "&amp;");
		else if (strchr("\\`*_[]|~#", *s) != NULL)
			buf_addf(out, "\\%c", *s);
		else
			buf_addch(out, *s == '\n' || *s == '\r' ? ' ' : *s);
	}
}

void report_text(struct report *r, const char *s)
{
	report_escape(r->out, s);
}

/* No sequence of backticks of theirs may end the block. */
void report_code(struct report *r, const char *s)
{
	for (; *s != '\0'; s++)
		buf_addch(r->out, *s == '`' ? '\'' : *s == '\n' || *s == '\r' ? ' ' : *s);
}

const char *report_time(int64_t wall_ms, char out[16])
{
	char iso[CLOCK_ISO_BYTES];
	clock_format_iso(wall_ms, iso);
	/* 2026-11-21T12:31:07.120Z */
	if (strlen(iso) == 24)
		snprintf(out, 16, "%.12s", iso + 11);
	else
		snprintf(out, 16, "?");
	return out;
}

const char *report_moment(const struct report *r, int64_t wall_ms, char out[32])
{
	return r->o->now_ms - r->from_ms > DAY_MS ? clock_format_iso(wall_ms, out) : report_time(wall_ms, out);
}

int64_t report_wall(const struct report *r, int64_t mono_ms)
{
	return r->o->wall_ms - (r->o->now_ms - mono_ms);
}

/* --- what belongs to it ------------------------------------------------------------------------------ */

static bool tells_event(const struct report *r, const struct event *e)
{
	return e->deployment_id == r->d->id && e->last_ms >= r->from_ms && e->mono_ms <= r->o->now_ms;
}

bool report_tells(const struct report *r, const struct failover_record *f)
{
	return f->deployment_id == r->d->id && failover_end_ms(f) >= r->from_ms &&
	       failover_begin_ms(f) <= r->o->now_ms && !failover_lost_race(r->m, f);
}

/* --- head ---------------------------------------------------------------------------------------- */

static void head_row(struct report *r, const char *name, const char *value)
{
	buf_addf(r->out, "| %s | ", name);
	report_text(r, value);
	buf_addstr(r->out, " |\n");
}

static void head_source(struct report *r, const struct report_options *o)
{
	char iso[CLOCK_ISO_BYTES], text[SENTENCE_BYTES];
	bool now = o->recording == NULL && !o->frozen;
	if (o->logs != NULL) {
		buf_addf(r->out, "| Source | redoubt %s, from server logs |\n", o->version);
		report_log_caveats(r);
		return;
	}
	text_format(text, sizeof(text), "%s by %s", clock_format_iso(o->wall_ms, iso), o->operator_name);
	head_row(r, now ? "Written" : "Moment shown", text);
	text_format(text, sizeof(text), "redoubt %s, %s%s", o->version,
		    o->recording != NULL ? "from the recording " : "live",
		    o->recording != NULL ? o->recording : "");
	head_row(r, "Source", text);
	buf_addstr(r->out, "\nTimes are UTC, taken when the message or reply reached redoubt, on one clock.\n");
}

static void appendix(struct report *r, const struct report_options *o)
{
	char from[CLOCK_ISO_BYTES], to[CLOCK_ISO_BYTES], length[UNITS_BYTES], text[SENTENCE_BYTES];
	buf_addstr(r->out, "\n## Appendix\n\n| | |\n| --- | --- |\n");
	text_format(text, sizeof(text), "%s (%s, %zu nodes)", r->d->name, deployment_kind_name(r->d->kind),
		 r->d->member_count);
	head_row(r, "Deployment", text);
	text_format(text, sizeof(text), "%s to %s (%s)",
		 clock_format_iso(report_wall(r, r->from_ms), from), clock_format_iso(r->o->wall_ms, to),
		 units_duration(r->o->now_ms - r->from_ms, length));
	head_row(r, "Span", text);
	head_source(r, o);
}

/* --- the log -------------------------------------------------------------------------------------- */

static void sources(struct report *r, const struct event *e)
{
	char text[UNITS_BYTES];
	for (unsigned i = 0; i < e->source_count; i++) {
		buf_addstr(r->out, i > 0 ? ", " : "");
		report_text(r, e->sources[i].addr);
		if (e->sources[i].mono_ms != e->mono_ms)
			buf_addf(r->out, " +%lld ms", (long long)(e->sources[i].mono_ms - e->mono_ms));
	}
	if (e->source_total > e->source_count)
		buf_addf(r->out, " and %s more",
			 units_count((int64_t)e->source_total - e->source_count, text));
}

static void evidence(struct report *r, const struct event *e)
{
	if (e->evidence == NULL)
		return;
	buf_addstr(r->out, " (");
	report_text(r, e->evidence);
	buf_addch(r->out, ')');
}

static void event_row(struct report *r, const struct event *e)
{
	char at[CLOCK_ISO_BYTES], words[EVENT_DESCRIPTION_BYTES];
	buf_addf(r->out, "| %s | %s | ", report_moment(r, e->wall_ms, at), severity_name(e->severity));
	report_text(r, e->name);
	buf_addstr(r->out, " | ");
	report_text(r, e->subject);
	buf_addstr(r->out, " | ");
	event_describe(r->m, e, words);
	if (event_kind_info(e->kind)->origin == ORIGIN_OWN && !text_contains(words, e->detail))
		text_append(words, sizeof(words), " (%s)", e->detail);
	report_text(r, words);
	buf_addstr(r->out, " | ");
	sources(r, e);
	evidence(r, e);
	buf_addstr(r->out, " |\n");
}

/* The steps of a failover have a table of their own. */
static bool is_row(const struct report *r, const struct event *e)
{
	return tells_event(r, e) && event_is_notable(e);
}

static void event_table(struct report *r)
{
	const struct event_log *log = model_events(r->m);
	size_t total = 0, seen = 0;
	for (size_t i = 0; i < event_log_count(log); i++)
		total += is_row(r, event_log_at(log, i));
	buf_addstr(r->out, "\n### Timeline of events\n\n");
	if (total > EVENTS_MAX)
		buf_addf(r->out, "Of %zu events, only the last %d are listed.\n\n", total, EVENTS_MAX);
	buf_addstr(r->out, total == 0 ? "No events.\n" : "| Time | Severity | Event | Of | What | Reported by |\n"
							 "| --- | --- | --- | --- | --- | --- |\n");
	for (size_t i = 0; i < event_log_count(log); i++)
		if (is_row(r, event_log_at(log, i)) && total - seen++ <= EVENTS_MAX)
			event_row(r, event_log_at(log, i));
}

/* --- the whole ------------------------------------------------------------------------------------ */

/* The log may not go back as far as was asked. */
static int64_t span_begin(const struct report *r)
{
	const struct event_log *log = model_events(r->m);
	int64_t oldest = r->o->now_ms;
	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);
		if (e->deployment_id != r->d->id)
			continue;
		oldest = e->mono_ms < oldest ? e->mono_ms : oldest;
		break;
	}
	for (size_t i = 0; i < model_failover_count(r->m); i++) {
		const struct failover_record *f = model_failover_at(r->m, i);
		if (f->deployment_id == r->d->id && failover_begin_ms(f) < oldest)
			oldest = failover_begin_ms(f);
	}
	if (r->o->logs != NULL)
		oldest = r->o->logs->first_ms;
	return r->o->from_ms > oldest ? r->o->from_ms : oldest;
}

static void write_sections(const struct model *m, const struct report_options *o, struct buf *out)
{
	struct report r = { .m = m, .o = o, .d = model_deployment(m, o->deployment_id), .out = out };
	if (r.d == NULL) {
		buf_addstr(out, "# Incident report\n\nThe deployment is no longer known.\n");
		return;
	}
	r.from_ms = span_begin(&r);
	buf_addstr(out, "# Incident report: ");
	report_text(&r, r.d->name);
	buf_addch(out, '\n');
	report_summary(&r, NULL);
	appendix(&r, o);
	report_failovers(&r);
	if (o->logs != NULL) {
		report_citations(&r);
	} else {
		report_load(&r);
		report_topology_now(&r);
		report_findings(&r);
		output_plan_markdown(m, r.d, o->now_ms, out);
	}
	event_table(&r);
}

void report_write(const struct model *m, const struct report_options *o, struct buf *out)
{
	clock_display_utc(true);
	write_sections(m, o, out);
	clock_display_utc(false);
}

/* --- one failover alone --------------------------------------------------------------------------- */

bool report_write_failover(const struct model *m, const struct report_options *o, uint32_t failover_id,
			   struct buf *out)
{
	const struct failover_record *f = NULL;
	for (size_t i = 0; i < model_failover_count(m) && (f == NULL || f->id != failover_id); i++)
		f = model_failover_at(m, i);
	const struct deployment *d = f != NULL ? model_deployment(m, f->deployment_id) : NULL;
	if (d == NULL || f->id != failover_id)
		return false;
	/* The log of its own time, until the old master is demoted. */
	struct report_options own = *o;
	int64_t end_ms = failover_end_ms(f) > f->demoted_ms ? failover_end_ms(f) : f->demoted_ms;
	own.deployment_id = d->id;
	own.from_ms = failover_begin_ms(f);
	if (f->over && end_ms + AFTERMATH_MS < o->now_ms)
		own.now_ms = end_ms + AFTERMATH_MS;
	own.wall_ms = o->wall_ms - (o->now_ms - own.now_ms);
	struct report r = { .m = m, .o = o, .d = d, .from_ms = own.from_ms, .out = out };
	char iso[CLOCK_ISO_BYTES];
	buf_addstr(out, "# Failover: ");
	report_text(&r, f->name);
	buf_addf(out, ", %s\n", clock_format_iso(f->wall_ms, iso));
	clock_display_utc(true);
	report_summary(&r, f);
	r.o = &own;
	appendix(&r, o);
	report_failover(&r, f, 1);
	event_table(&r);
	clock_display_utc(false);
	return true;
}
