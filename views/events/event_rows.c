#include "views/events/event_rows.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/short_names.h"
#include "tui/table.h"
#include "analysis/events/digest.h"

#define WIDE_WIDTH      118 /* minimum width for a column of sources */
#define MILLIS_WIDTH    90  /* minimum width for milliseconds */
#define ALIGNED_WIDTH   60  /* minimum width for a column of names */
#define TIME_WIDTH      30  /* minimum width for the time column */
#define NAME_MIN_WIDTH  15  /* +promoted-slave */
#define TEXT_MIN_WIDTH  8   /* with less room, the description is omitted */
#define NAME_MAX_WIDTH  34  /* +failover-state-send-slaveof-noone */
#define SEEN_MAX_WIDTH  32
#define TEXT_GOOD_WIDTH 50

enum { COL_TIME, COL_SEVERITY, COL_TEXT, COL_SEEN, COLUMNS };

struct drawing {
	const struct view_context *context;
	const uint64_t *seqs;        /* the ids of the rows */
	const struct digest *digest; /* that has these rows; or NULL */
	bool is_of_all;              /* each row names its deployment */
	bool wide, brief;
	int name_width;
	const struct event *event; /* of the row that is drawn */
	bool is_over;
	enum severity severity;
	struct table table;
	struct table_column columns[COLUMNS];
	bool has_millis;
};

const struct event *event_by_seq(const struct event_log *log, uint64_t seq)
{
	const struct event *e = event_log_from(log, seq);

	return e && e->seq == seq ? e : NULL;
}

/* --- event text ------------------------------------------------------------------------------ */

static void seen_by_several(const struct event *e, const struct view_context *c, const char *over,
			    char *out, size_t size)
{
	const struct group *g = model_group(c->model, e->group_id);
	size_t known = g ? group_sentinels_known(c->model, g) : 0;
	const char *word = e->source_total > 1 || known > 1 ? "Sentinels" : "Sentinel";

	if (event_kind_info(e->kind)->origin == ORIGIN_OWN)
		snprintf(out, size, "%u nodes%s", e->source_total, over);
	else if (known >= e->source_total)
		snprintf(out, size, "%u/%zu %s%s", e->source_total, known, word, over);
	else
		snprintf(out, size, "%u %s%s", e->source_total, word, over);
}

void event_seen_by(const struct event *e, const struct view_context *c, bool brief, char *out,
		   size_t size)
{
	const struct event_kind_info *kind = event_kind_info(e->kind);
	int64_t spread = e->last_ms - e->mono_ms;
	char took[UNITS_BYTES], over[48] = "";

	/* For events that only one node reports, such as the failover leader, show its address. */
	bool has_single_source = kind->origin == ORIGIN_OWN || kind->merge_window_ms == 0;

	if (e->source_total == 0 || (e->source_total == 1 && has_single_source)) {
		text_format(out, size, "%s", e->source_count > 0 ? e->sources[0].addr : "redoubt");
		return;
	}
	/* Cluster nodes are polled in turn, so the time between their reports is meaningless. */
	if (kind->origin == ORIGIN_OWN)
		brief = true;
	if (!brief && e->source_total > 1 && spread > 0 && spread < 1000)
		snprintf(over, sizeof(over), " in %lld ms", (long long)spread);
	else if (!brief && e->source_total > 1 && spread >= 1000)
		snprintf(over, sizeof(over), " in %s", units_duration(spread, took));
	seen_by_several(e, c, over, out, size);
}

/* Writes "us/billing: ", "billing: " or nothing, as far as the rows have different subjects. */
static void format_subject(const struct drawing *d, const struct event *e, char *out)
{
	const struct deployment *of = model_deployment(d->context->model, e->deployment_id);
	bool names_group = e->group_id != 0 && e->subject[0] && strcmp(e->subject, e->addr) != 0;
	bool has_master = of && of->kind == KIND_SENTINEL && e->servers <= 1 && names_group &&
			  !event_describe_summary(e, out);

	out[0] = '\0';
	if (d->is_of_all && of && (of->named || !has_master))
		text_format(out, EVENT_DESCRIPTION_BYTES, "%s%s", of->name,
			    has_master ? "/" : ": ");
	if (has_master && (d->is_of_all || of->group_count > 1))
		text_append(out, EVENT_DESCRIPTION_BYTES, "%s: ", e->subject);
}

static void use_names(const struct drawing *d, const struct event *e, char *text, size_t size)
{
	uint32_t deployment_id = d->is_of_all ? e->deployment_id : d->context->deployment_id;

	short_names_apply(&(struct short_names){d->context->model, deployment_id}, text, size);
}

/* The brief form omits the old master: cut short, "A replaced B" reads as if A had been replaced. */
static void format_failover(const struct failover_record *f, bool is_brief, char *out)
{
	int64_t outage_ms = failover_unwritable_ms(f);
	char time[UNITS_BYTES];

	if (is_brief)
		text_format(out, EVENT_DESCRIPTION_BYTES, "%s promoted", f->new_master);
	else
		text_format(out, EVENT_DESCRIPTION_BYTES, "%s replaced %s", f->new_master,
			    f->old_master);
	if (outage_ms > 0 && !failover_is_switchover(f) && !failover_unwritable_is_limit(f))
		text_append(out, EVENT_DESCRIPTION_BYTES, " after %s",
			    units_duration(outage_ms, time));
}

static void format_description(const struct drawing *d, size_t row, bool subject_only, char *out)
{
	const struct failover_record *folded = d->digest ? d->digest->folded[row] : NULL;
	const struct event *e = d->event;
	char description[EVENT_DESCRIPTION_BYTES];

	if (folded && folded->new_master[0] && folded->old_master[0])
		format_failover(folded, subject_only, description);
	else if (!event_describe_summary(e, description) &&
		 !(d->is_over && event_describe_past(d->context->model, e, description)) &&
		 !(subject_only && event_describe_subject(d->context->model, e, description)))
		event_describe(d->context->model, e, description);
	use_names(d, e, description, sizeof(description));
	format_subject(d, e, out);
	text_append(out, EVENT_DESCRIPTION_BYTES, "%s", description);
}

static void seen_text(const struct drawing *d, const struct event *e, bool brief, char *out,
		      size_t size)
{
	event_seen_by(e, d->context, brief, out, size);
	use_names(d, e, out, size);
}

/* --- cells ----------------------------------------------------------------------------------- */

static bool begin_row(void *owner, size_t row, const struct pane *p)
{
	struct drawing *d = owner;

	d->event = event_by_seq(model_events(d->context->model), d->seqs[row]);
	if (!d->event) {
		pane_text(p, 0, 0, -1, STYLE_DIM, "(no longer held)");
		return true;
	}
	d->is_over = event_is_over(d->context->model, d->event, d->context->now_ms);
	d->severity = event_shown_severity(d->context->model, d->event, d->context->now_ms);
	return false;
}

/* Draws a symbol, so that the severity is visible without colour. */
static void paint_severity(void *owner, size_t row, const struct pane *cell)
{
	const struct drawing *d = owner;
	enum severity s = d->severity;

	(void)row;
	if (s >= SEVERITY_WARNING && !(d->is_over && (d->context->dashboard || d->digest)))
		pane_glyph(cell, 0, 0, d->is_over ? STYLE_DIM : severity_style(s),
			   s == SEVERITY_CRITICAL ? GLYPH_DOWN : GLYPH_WARNING);
}

/* Draws the reporting nodes at the right edge, if the description leaves room. */
static void paint_sources(const struct drawing *d, const struct pane *cell, int room)
{
	char seen[SENTENCE_BYTES];

	seen_text(d, d->event, true, seen, sizeof(seen));
	if (text_width(seen) <= room)
		pane_text_right(cell, 0, 0, cell->width, STYLE_DIM, seen);
}

/* These names only look like those of Sentinel's events. */
static bool needs_no_name(const struct event *e)
{
	return e->kind == EVENT_BEFORE || e->kind == EVENT_PROBLEM || e->kind == EVENT_PROBLEM_OVER;
}

/* Draws the event's name and description. A long name shifts the description to the right. */
static void paint_description(void *owner, size_t row, const struct pane *cell)
{
	const struct drawing *d = owner;
	const struct event *e = d->event;
	enum style_role role = d->is_over ? STYLE_STRONG : severity_style(d->severity);
	char description[EVENT_DESCRIPTION_BYTES];
	int x = 0;

	if (!d->digest || !needs_no_name(e))
		x = max_int(pane_text(cell, 0, 0, NAME_MAX_WIDTH, role, e->name), d->name_width) +
		    1 + d->wide;
	if (cell->width - x < TEXT_MIN_WIDTH)
		return;
	format_description(d, row, false, description);
	if (text_width(description) > cell->width - x)
		format_description(d, row, true, description);
	x = sentence_draw(cell, 0, x, -1, role == STYLE_CRITICAL ? role : STYLE_TEXT, description);
	if (!d->wide)
		paint_sources(d, cell, cell->width - x - 2);
}

static void put_cell(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const struct drawing *d = owner;
	const struct event *e = d->event;

	(void)row;
	out->role = STYLE_DIM;
	if (column == COL_TIME) {
		(d->has_millis ? clock_format_dated_ms
			       : clock_format_dated)(e->wall_ms, d->context->wall_ms, out->text);
	} else {
		seen_text(d, e, d->brief, out->text, sizeof(out->text));
	}
}

static const struct table_column all_columns[COLUMNS] = {
    [COL_TIME] = {.title = "time"},
    [COL_SEVERITY] = {.title = "", .min_width = 1, .paint = paint_severity},
    [COL_TEXT] = {.title = "", .min_width = 1, .max_width = TABLE_REST, .paint = paint_description},
    [COL_SEEN] = {.title = "seen by", .text = addr_draw},
};

/* --- layout ---------------------------------------------------------------------------------- */

/* Sizes the columns for the visible events. */
static void measure(struct drawing *d, size_t first, size_t last, int width)
{
	int name = NAME_MIN_WIDTH, seen[2] = {0};
	char text[SENTENCE_BYTES];

	for (size_t i = first; i < last; i++) {
		const struct event *e = event_by_seq(model_events(d->context->model), d->seqs[i]);

		if (!e)
			continue;
		name = max_int(name, text_width(e->name));
		for (int brief = 0; brief < 2; brief++) {
			seen_text(d, e, brief, text, sizeof(text));
			seen[brief] = max_int(seen[brief], text_width(text));
		}
	}
	name = min_int(name, NAME_MAX_WIDTH);
	d->brief = width - 15 - name - seen[0] < TEXT_GOOD_WIDTH;
	d->name_width = name;
	d->columns[COL_SEEN].min_width = min_int(seen[d->brief], SEEN_MAX_WIDTH);
}

static int time_width(const struct drawing *d, size_t first, size_t last)
{
	int width = d->has_millis ? 12 : 8;

	for (size_t i = first; i < last; i++) {
		const struct event *e = event_by_seq(model_events(d->context->model), d->seqs[i]);

		if (e && !clock_is_same_day(e->wall_ms, d->context->wall_ms))
			return width + CLOCK_DAY_COLUMNS;
	}
	return width;
}

static void lay_out(struct drawing *d, struct list *l, int height, int width)
{
	size_t first = list_layout(l, height), last = first + (size_t)height;

	memcpy(d->columns, all_columns, sizeof(d->columns));
	d->wide = width >= WIDE_WIDTH;
	d->name_width = width < ALIGNED_WIDTH ? 0 : NAME_MIN_WIDTH;
	d->has_millis = width >= MILLIS_WIDTH;
	last = last < l->count ? last : l->count;
	if (d->wide)
		measure(d, first, last, width);
	d->columns[COL_TIME].min_width = width < TIME_WIDTH ? 0 : time_width(d, first, last);
	d->table = (struct table){.columns = d->columns,
				  .count = COLUMNS,
				  .owner = d,
				  .cell = put_cell,
				  .line = begin_row,
				  .untitled = true};
	table_layout(&d->table, l, height, width);
}

void event_rows_draw(const struct view_context *c, struct list *l, const struct pane *p,
		     bool focused)
{
	struct drawing d = {.context = c, .seqs = l->ids};

	lay_out(&d, l, p->height, p->width);
	table_draw(&d.table, l, p, focused);
}

bool event_rows_draw_digest(const struct view_context *c, uint32_t deployment_id, int64_t seen_ms,
			    const struct pane *p)
{
	struct digest digest;

	digest_of(c->model, deployment_id, (size_t)max_int(p->height, 0), seen_ms, c->now_ms,
		  &digest);
	struct list rows = {.ids = digest.seqs, .count = digest.count};
	struct drawing d = {
	    .context = c, .seqs = digest.seqs, .digest = &digest, .is_of_all = deployment_id == 0};

	lay_out(&d, &rows, p->height, p->width);
	table_draw(&d.table, &rows, p, false);
	return digest.count > 0;
}
