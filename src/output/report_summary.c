/* The incidents at the top of a report, as Markdown, as aligned text, and as JSON. */
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"
#include "base/wrap.h"
#include "output/output_values.h"
#include "output/report_private.h"

#define MARKDOWN_INCIDENTS 20
#define MARKDOWN_FACTS     60 /* of one aspect, in the details */
#define MARKDOWN_COLUMNS   76 /* its labels are longer */
#define ROW_LINES          2
#define LABEL_COLUMNS      9
#define DATE_BYTES         10

static const struct {
	const char *label, *key, *not_logged, *not_seen;
} aspects[ASPECT_COUNT] = {
    {"Outage", "outage", "not known", "none seen"},
    {"Cause", "cause", "not known", "not known"},
    {"Action", "action", "not known", "none seen"},
    {"Data", "data", "not known whether writes were lost", "no loss seen"},
    {"At end", "at_end", "not known", "not known"},
};

void report_incidents(const struct report *r, struct incidents *out)
{
	incidents_of(&(struct incident_scope){r->m, r->d, r->o->logs, r->o->from_ms, r->o->now_ms},
		     out);
}

/* Returns the first fact of an aspect. */
static const struct incident_fact *facts_of(const struct incidents *all, const struct incident *in,
					    enum aspect aspect, size_t *count)
{
	const struct incident_fact *first = all->facts.items + in->first, *end = first + in->count;

	while (first < end && fact_kind_info(first->kind)->aspect < aspect)
		first++;
	for (*count = 0;
	     first + *count < end && fact_kind_info(first[*count].kind)->aspect == aspect;)
		++*count;
	return first;
}

static const char *missing_text(const struct report *r, const struct incident *in,
				enum aspect aspect)
{
	return r->o->logs || (aspect == ASPECT_DATA && in->weight == WEIGHT_MAJOR)
		   ? aspects[aspect].not_logged
		   : aspects[aspect].not_seen;
}

/* Leaves out the date if it is that of `day_ms`. */
static void add_time(const struct report *r, int64_t ms, const int64_t *day_ms, struct buf *out)
{
	char time[CLOCK_ISO_BYTES] = "", day[CLOCK_ISO_BYTES] = "";

	clock_format_iso(report_wall(r, ms), time);
	if (!day_ms ||
	    memcmp(time, clock_format_iso(report_wall(r, *day_ms), day), DATE_BYTES) != 0)
		buf_addf(out, "%.10s ", time);
	buf_addf(out, "%.8s", time + DATE_BYTES + 1);
}

static void add_period(const struct report *r, const struct incident *in, const char *before,
		       const char *after)
{
	buf_addstr(r->out, before);
	add_time(r, in->from_ms, NULL, r->out);
	if (in->to_ms / 1000 != in->from_ms / 1000) {
		buf_addstr(r->out, " to ");
		add_time(r, in->to_ms, &in->from_ms, r->out);
	}
	buf_addf(r->out, " UTC%s", after);
}

static void describe(const struct report *r, const struct incident *in,
		     const struct incident_fact *f, bool with_evidence, struct buf *out)
{
	buf_addstr(out, f->text);
	if (f->repeats > 0 && f->kind < IF_MASTER)
		buf_addf(out, ", %u times", f->repeats + 1);
	if (!with_evidence || !f->evidence[0])
		return;
	buf_addstr(out, " (");
	add_time(r, f->from_ms, &in->from_ms, out);
	if (f->kind <= IF_SUSPECTED && !f->is_open && f->to_ms / 1000 != f->from_ms / 1000) {
		buf_addstr(out, " to ");
		add_time(r, f->to_ms, &in->from_ms, out);
	}
	buf_addf(out, ", %s)", f->evidence + (r->o->logs ? r->o->logs->directory_len : 0));
}

size_t report_wrap(struct buf *out, const char *label, int indent, const char *text, int columns)
{
	size_t lines = 0;

	for (; *text; lines++) {
		int margin = indent + (lines > 0 && indent > 0 ? 2 : 0);
		struct span row = wrap_next(&text, columns - margin, WRAP_OVERFLOW);

		buf_addf(out, "%-*s%.*s\n", margin, lines == 0 ? label : "", (int)row.len, row.at);
	}
	return lines;
}

/* Only observed outages have exact lengths, and never overlap. */
static void add_total(const struct report *r, const struct incident_fact *facts, size_t count,
		      struct buf *out)
{
	char length[UNITS_BYTES];
	int64_t ms = 0;
	size_t outages = 0;

	for (; outages < count && facts[outages].kind <= IF_REFUSED; outages++)
		ms += facts[outages].to_ms - facts[outages].from_ms;
	if (outages > 1 && !r->o->logs)
		buf_addf(out, "%zu outages, %s seen in all: ", outages, units_duration(ms, length));
}

/* Drops the evidence, then all facts but the first, until the row fits. False if it dropped any. */
static bool format_row(const struct report *r, const struct incidents *all,
		       const struct incident *in, enum aspect aspect, int columns, struct buf *out)
{
	struct buf wrapped = BUF_INIT;
	size_t count;
	const struct incident_fact *facts = facts_of(all, in, aspect, &count);
	size_t shown = count < MARKDOWN_FACTS ? count : MARKDOWN_FACTS;
	bool is_whole = true;

	for (;; shown -= !is_whole, is_whole = false) {
		buf_reset(out);
		buf_addstr(out, count == 0 ? missing_text(r, in, aspect) : "");
		add_total(r, facts, count, out);
		for (size_t i = 0; i < shown; i++) {
			buf_addstr(out, i > 0 ? "; " : "");
			describe(r, in, &facts[i], is_whole, out);
		}
		if (shown < count)
			buf_addf(out, "; +%zu more", count - shown);
		if (report_wrap(&wrapped, "", LABEL_COLUMNS, out->data, columns) <= ROW_LINES ||
		    (shown <= 1 && !is_whole))
			break;
	}
	buf_free(&wrapped);
	return is_whole;
}

/* --- Markdown --------------------------------------------------------------------------------- */

/* The details have one line for each fact of the rows that the summary has shortened. */
static void add_markdown(struct report *r, const struct incidents *all, const struct incident *in,
			 struct report *details)
{
	struct buf text = BUF_INIT;
	size_t start = details->out->len, count;

	add_period(r, in, "\n### ", "\n\n");
	for (enum aspect a = 0; a < ASPECT_COUNT; a++) {
		const struct incident_fact *facts = facts_of(all, in, a, &count);
		bool is_whole = format_row(r, all, in, a, MARKDOWN_COLUMNS, &text);

		buf_addf(r->out, "- **%s:** ", aspects[a].label);
		report_text(r, text.data);
		buf_addch(r->out, '\n');
		for (size_t i = 0; !is_whole && i < count && i < MARKDOWN_FACTS; i++) {
			if (details->out->len == start)
				add_period(details, in, "\n### ", "\n\n");
			buf_reset(&text);
			describe(r, in, &facts[i], true, &text);
			buf_addf(details->out, "- %s: ", aspects[a].label);
			report_text(details, text.data);
			if (i + 1 == MARKDOWN_FACTS && count > MARKDOWN_FACTS)
				buf_addf(details->out, "; +%zu more", count - MARKDOWN_FACTS);
			buf_addch(details->out, '\n');
		}
	}
	buf_free(&text);
}

void report_summary(struct report *r)
{
	struct buf text = BUF_INIT;
	struct report details = *r;
	struct incidents all;

	details.out = &text;
	report_incidents(r, &all);
	buf_addstr(r->out, "\n## Summary\n");
	if (all.total == 0)
		buf_addf(r->out, "\n%s\n",
			 r->o->logs ? REPORT_NOTHING_LOGGED
				    : "No incident was seen in this period.");
	else if (all.total > 1)
		buf_addf(r->out,
			 "\n%zu incidents, the latest first. Those without outage, failover or "
			 "data loss come last.\n",
			 all.total);
	for (size_t i = 0; i < all.count && i < MARKDOWN_INCIDENTS; i++)
		add_markdown(r, &all, &all.items[i], &details);
	if (all.total > MARKDOWN_INCIDENTS)
		buf_addf(r->out, "\n%zu more are left out.\n", all.total - MARKDOWN_INCIDENTS);
	if (text.len > 0)
		buf_addf(r->out, "\n## Details\n%s", text.data);
	buf_free(&text);
	incidents_free(&all);
}

/* --- text ------------------------------------------------------------------------------------- */

void report_incident_text(struct report *r, const struct incidents *all, const struct incident *in,
			  int columns)
{
	size_t logs = r->o->logs->source_count;
	struct buf text = BUF_INIT;

	buf_addstr(r->out, r->d->name);
	add_period(r, in, ", ", "");
	buf_addf(r->out, ", from %zu log%s", logs, logs == 1 ? "" : "s");
	if (all->total > 1)
		buf_addf(r->out, "; incident %zu of %zu", (size_t)(in - all->items) + 1,
			 all->total);
	buf_addstr(r->out, "\n\n");
	for (enum aspect a = 0; a < ASPECT_COUNT; a++) {
		format_row(r, all, in, a, columns, &text);
		report_wrap(r->out, aspects[a].label, LABEL_COLUMNS, text.data, columns);
	}
	buf_free(&text);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *fact_json(const struct report *r, const struct incident_fact *f)
{
	return json_pack("{ss so so so so sb sI so}", "kind", fact_kind_info(f->kind)->name, "text",
			 value_string(f->text), "addr", value_node(r->m, f->node_id), "from",
			 value_time(report_wall(r, f->from_ms)), "to",
			 value_time(report_wall(r, f->to_ms)), "open", f->is_open, "count",
			 (json_int_t)f->repeats + 1, "evidence", value_text(f->evidence));
}

json_t *report_incidents_json(const struct report *r)
{
	json_t *list = json_array();
	struct incidents all;

	report_incidents(r, &all);
	for (size_t k = 0; k < all.count; k++) {
		const struct incident *in = &all.items[k];
		json_t *one = json_pack("{so so}", "from", value_time(report_wall(r, in->from_ms)),
					"to", value_time(report_wall(r, in->to_ms)));

		for (enum aspect a = 0; a < ASPECT_COUNT; a++) {
			size_t count;
			const struct incident_fact *facts = facts_of(&all, in, a, &count);
			json_t *items = json_array();

			for (size_t i = 0; i < count && i < INCIDENTS_MAX; i++)
				json_array_append_new(items, fact_json(r, &facts[i]));
			json_object_set_new(one, aspects[a].key, items);
		}
		json_array_append_new(list, one);
	}
	incidents_free(&all);
	return list;
}
