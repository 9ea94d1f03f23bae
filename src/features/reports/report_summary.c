/* The incidents of a report: its first page as Markdown and as aligned text, their facts as a list and as JSON. */
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "base/wrap.h"
#include "output/output_failovers.h"
#include "output/output_values.h"
#include "features/reports/report_page.h"

#define LABEL_COLUMNS  10
#define DATE_BYTES     10
#define TEXT_INCIDENTS 3
#define NOTHING_LOGGED                                                                             \
	"The recognised lines show no incident. Whether clients were affected is not known."

static const char *const row_labels[ROW_COUNT] = {"Outage", "Data",   "Cause", "Also",
						  "Action", "At end", "Notes"};

static void report_incidents(const struct report *r, struct incidents *out)
{
	incidents_of(&(struct incident_scope){r->m, r->d, r->o->logs, r->o->from_ms, r->o->now_ms},
		     out);
}

void report_add_time(const struct report *r, int64_t ms, const int64_t *day_ms, struct buf *out)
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
	report_add_time(r, in->from_ms, NULL, r->out);
	if (in->to_ms / 1000 != in->from_ms / 1000) {
		buf_addstr(r->out, " to ");
		report_add_time(r, in->to_ms, &in->from_ms, r->out);
	}
	buf_addf(r->out, " UTC%s", after);
}

char *report_fact_text(const struct incident_fact *f, char out[static SENTENCE_BYTES])
{
	text_format(out, SENTENCE_BYTES, "%s", f->text);
	if (f->repeats > 0 && f->kind < IF_NOT_KNOWN)
		text_append(out, SENTENCE_BYTES, ", %u times", f->repeats + 1);
	return out;
}

/* --- Markdown --------------------------------------------------------------------------------- */

static void add_markdown(struct report *r, const struct incidents *all, const struct incident *in)
{
	struct report_page page;

	report_page_fill(r, all, in, &page);
	add_period(r, in, "\n### ", "\n\n");
	for (enum page_row row = 0; row < ROW_COUNT; row++) {
		if (page.rows[row].len == 0)
			continue;
		buf_addf(r->out, "- **%s:** ", row_labels[row]);
		report_text(r, page.rows[row].data);
		buf_addch(r->out, '\n');
	}
	if (page.moment_count > 0)
		buf_addstr(r->out, "\n| Time | Event |\n| --- | --- |\n");
	for (size_t i = 0; i < page.moment_count; i++) {
		buf_addstr(r->out, "| ");
		report_add_time(r, page.moments[i].at_ms, &in->from_ms, r->out);
		if (page.moments[i].doubt)
			buf_addf(r->out, " %s", page.moments[i].doubt);
		buf_addstr(r->out, " | ");
		report_text(r, page.moments[i].text);
		buf_addstr(r->out, " |\n");
	}
	report_page_free(&page);
}

void report_summary(struct report *r, const struct failover_record *only)
{
	struct incidents all;

	report_incidents(r, &all);
	buf_addstr(r->out, "\n## Summary\n");
	if (!r->o->logs && !only)
		add_period(r, &(struct incident){.from_ms = r->from_ms, .to_ms = r->o->now_ms},
			   "\nThis report covers ", ".\n");
	if (!r->o->logs && !report_sees_masters(r))
		buf_addstr(r->out, "\nredoubt could not query every master, so it may have missed "
				   "outages, restarts and losses.\n");
	if (all.total == 0)
		buf_addf(r->out, "\n%s\n",
			 r->o->logs ? NOTHING_LOGGED : "No incident was seen in this period.");
	else if (all.total > 1 && !only)
		buf_addf(r->out,
			 "\n%zu incidents, the latest first. Those without outage, failover or "
			 "data loss come last.\n",
			 all.total);
	for (size_t i = 0; i < all.count; i++) {
		const struct incident *in = &all.items[i];

		if (!only ||
		    (failover_end_ms(only) >= in->from_ms && failover_begin_ms(only) <= in->to_ms))
			add_markdown(r, &all, in);
	}
	if (all.total > all.count)
		buf_addf(r->out, "\nOnly the first %zu are described.\n", all.count);
	incidents_free(&all);
}

static void add_citation(struct report *r, const struct incident *in, const struct incident_fact *f)
{
	char text[SENTENCE_BYTES];

	buf_addstr(r->out, "- ");
	report_text(r, report_fact_text(f, text));
	buf_addstr(r->out, " (");
	report_add_time(r, f->from_ms, &in->from_ms, r->out);
	if (f->kind <= IF_SUSPECTED && !f->is_open && f->to_ms / 1000 != f->from_ms / 1000) {
		buf_addstr(r->out, " to ");
		report_add_time(r, f->to_ms, &in->from_ms, r->out);
	}
	buf_addstr(r->out, ", ");
	report_text(r, f->evidence + r->o->logs->directory_len);
	buf_addstr(r->out, ")\n");
}

void report_citations(struct report *r)
{
	struct incidents all;

	report_incidents(r, &all);
	for (size_t k = 0; k < all.count; k++) {
		const struct incident *in = &all.items[k];

		add_period(r, in, "\n### Log lines of ", "\n\n");
		for (size_t i = in->first; i < in->first + in->count; i++)
			if (all.facts.items[i].evidence[0])
				add_citation(r, in, &all.facts.items[i]);
	}
	incidents_free(&all);
}

void report_log_caveats(struct report *r)
{
	buf_addch(r->out, '\n');
	report_text(r, r->o->logs->caveats);
	buf_addch(r->out, '\n');
}

void report_logs_markdown(const struct model *m, const struct report_options *o, struct buf *out)
{
	struct report_options one = *o;

	if (model_deployment_count(m) == 0) {
		buf_addstr(out, "# Incident report\n\n" NOTHING_LOGGED "\n");
		report_log_caveats(&(struct report){.m = m, .o = o, .out = out});
	}
	one.deployment_id = 0;
	FOR_EACH_DEPLOYMENT(d, m) {
		buf_addstr(out, one.deployment_id != 0 ? "\n" : "");
		one.deployment_id = d->id;
		report_write(m, &one, out);
	}
}

/* --- text ------------------------------------------------------------------------------------- */

static void add_incident_text(struct report *r, const struct incidents *all,
			      const struct incident *in, int columns)
{
	size_t logs = r->o->logs->source_count;
	struct report_page page;
	char time[16];

	buf_addstr(r->out, r->d->name);
	add_period(r, in, ", ", "");
	buf_addf(r->out, ", from %zu log%s", logs, logs == 1 ? "" : "s");
	if (all->total > 1)
		buf_addf(r->out, "; incident %zu of %zu", (size_t)(in - all->items) + 1,
			 all->total);
	buf_addstr(r->out, "\n\n");
	report_page_fill(r, all, in, &page);
	for (enum page_row row = 0; row < ROW_COUNT; row++)
		wrap_add(r->out, row_labels[row], LABEL_COLUMNS, buf_str(&page.rows[row]), columns);
	buf_addch(r->out, '\n');
	for (size_t i = 0; i < page.moment_count; i++) {
		const struct page_moment *moment = &page.moments[i];
		const char *text =
		    moment->doubt ? arena_format(&page.texts, "%s: %s", moment->doubt, moment->text)
				  : moment->text;

		report_time(report_wall(r, moment->at_ms), time);
		time[strcspn(time, ".")] = '\0';
		wrap_add(r->out, time, LABEL_COLUMNS, text, columns);
	}
	buf_addch(r->out, '\n');
	report_page_free(&page);
}

size_t report_logs_text(const struct model *m, const struct report_options *o, int columns,
			struct buf *out)
{
	struct report r = {.m = m, .o = o, .out = out};
	size_t total = 0;

	for (size_t i = 0; (r.d = model_next_deployment(m, &i));) {
		struct incidents all;

		report_incidents(&r, &all);
		for (size_t k = 0; k < all.count && k < TEXT_INCIDENTS; k++)
			add_incident_text(&r, &all, &all.items[k], columns);
		total += all.total;
		incidents_free(&all);
	}
	if (total == 0)
		wrap_add(out, "", 0, NOTHING_LOGGED, columns);
	return total;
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

static json_t *incidents_json(const struct report *r)
{
	static const char *const keys[] = {"outage", "cause", "action", "data", "at_end"};
	json_t *list = json_array();
	struct incidents all;

	report_incidents(r, &all);
	for (size_t k = 0; k < all.count; k++) {
		const struct incident *in = &all.items[k];
		json_t *one = json_pack("{so so}", "from", value_time(report_wall(r, in->from_ms)),
					"to", value_time(report_wall(r, in->to_ms)));

		for (enum aspect a = 0; a < ASPECT_COUNT; a++)
			json_object_set_new(one, keys[a], json_array());
		for (size_t i = in->first; i < in->first + in->count; i++) {
			const struct incident_fact *f = &all.facts.items[i];
			json_t *items = json_object_get(one, keys[fact_kind_info(f->kind)->aspect]);

			if (json_array_size(items) < INCIDENTS_MAX)
				json_array_append_new(items, fact_json(r, f));
		}
		json_array_append_new(list, one);
	}
	incidents_free(&all);
	return list;
}

static json_t *failovers_in_period(const struct report *r)
{
	json_t *list = json_array();

	for (size_t i = 0; i < model_failover_count(r->m); i++) {
		const struct failover_record *f = model_failover_at(r->m, i);
		const struct logged_failover *lines = logged_failover_of(r->o->logs, f);

		if (report_tells(r, f))
			json_array_append_new(
			    list, failover_json(r->m, f, r->o->now_ms, lines->cause, lines->steps));
	}
	return list;
}

json_t *report_logs_json(const struct model *m, const struct report_options *o)
{
	struct report r = {.m = m, .o = o, .from_ms = o->from_ms};
	json_t *list = json_array();

	for (size_t i = 0; (r.d = model_next_deployment(m, &i));)
		json_array_append_new(
		    list, json_pack("{so ss so so}", "name", value_string(r.d->name), "kind",
				    deployment_kind_name(r.d->kind), "incidents",
				    incidents_json(&r), "failovers", failovers_in_period(&r)));
	return list;
}
