/* The Doctor screen: findings by severity, then the impact of losing each zone and host. Below them
 * are the explanation and advice for the selected row. */
#include "features/doctor/doctor.h"
#include "features/maintenance/maintenance.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "analysis/drift/differences.h"
#include "analysis/host/fault_domain.h"
#include "tui/table.h"
#include "views/labelled_lines.h"
#include "views/parts.h"

#define DETAIL_MIN_ROWS 9 /* with less room, only the list is shown */
#define LIST_MIN_ROWS   2
#define TEXT_X          9
#define SUBJECT_MAX     24
#define GAP             2
#define ITEM_COLUMN     1 /* of a table of differences */
#define ADVICE_ROWS     2 /* below a table of differences */

struct doctor_list {
	struct view view;
	struct findings *findings;  /* owned */
	size_t shown[FINDINGS_MAX]; /* indexes of findings that match the filter */
	size_t count;
	struct fault_domain *domains; /* owned; listed below the findings */
	size_t domain_count;
	size_t *shown_domains; /* owned */
	size_t shown_domain_count;
	const struct view_context *context; /* valid while the view is drawn */
};

static struct doctor_list *doctor_of(const struct view *v)
{
	return (struct doctor_list *)(void *)v;
}

static void doctor_init(struct view *v)
{
	doctor_of(v)->findings = mem_alloc(sizeof(struct findings));
}

static void doctor_done(struct view *v)
{
	struct doctor_list *d = doctor_of(v);

	free(d->findings);
	domains_free(d->domains, d->domain_count);
	free(d->shown_domains);
}

static const struct finding *finding_at(const struct doctor_list *d, size_t row)
{
	return row < d->count ? &d->findings->items[d->shown[row]] : NULL;
}

/* NULL: the row is a finding. */
static const struct fault_domain *domain_at(const struct doctor_list *d, size_t row)
{
	size_t at = row - d->count;

	return row >= d->count && at < d->shown_domain_count ? &d->domains[d->shown_domains[at]]
							     : NULL;
}

/* --- rows ------------------------------------------------------------------------------------ */

static void domain_text(const struct fault_domain *d, char *out, size_t size)
{
	text_format(out, size, "if it fails, %s (%s)", fault_domain_impact(d), d->counts.text);
}

static bool matches(struct view *v, const struct view_context *c, const struct finding *f)
{
	char text[FINDING_TEXT_BYTES + FINDING_SUBJECT_BYTES + 400];

	text_format(text, sizeof(text), "%s %s %s %s %s", finding_severity_name(f->rule->severity),
		    f->rule->id, f->subject, f->rule->what, f->text);
	return view_matches_servers(v, c, c->deployment_id, text);
}

static bool domain_matches(struct view *v, const struct view_context *c,
			   const struct fault_domain *d)
{
	char text[SENTENCE_BYTES], loss[SENTENCE_BYTES];

	domain_text(d, loss, sizeof(loss));
	text_format(text, sizeof(text), "%s %s %s", d->is_zone ? "zone" : "host", d->name, loss);
	return view_matches_node(v, c, d->is_zone ? 0 : d->node_id, text);
}

/* Adds a row per zone and host, unless there is only one. is_zone is part of the row id, because a
 * zone and a host can have the same node_id. */
/* Only a filter finds the hosts and zones whose loss would do no harm. */
static void add_domains(struct doctor_list *d, const struct view_context *c,
			const struct deployment *deployment)
{
	domains_free(d->domains, d->domain_count);
	free(d->shown_domains);
	d->domains = NULL;
	d->domain_count = 0;
	if (deployment)
		d->domain_count = fault_domains_of(c->model, deployment, c->now_ms, &d->domains);
	d->shown_domains = mem_alloc((d->domain_count + 1) * sizeof(*d->shown_domains));
	d->shown_domain_count = 0;
	for (size_t i = 0; d->domain_count > 1 && i < d->domain_count; i++) {
		view_use_names(c, d->domains[i].name, sizeof(d->domains[i].name));
		if (d->view.filter[0] ? !domain_matches(&d->view, c, &d->domains[i])
				      : d->domains[i].loss == HEALTH_OK)
			continue;
		d->shown_domains[d->shown_domain_count++] = i;
		list_add(&d->view.list, 2 * d->domains[i].node_id + d->domains[i].is_zone);
	}
}

static void doctor_rebuild(struct view *v, const struct view_context *c)
{
	struct doctor_list *d = doctor_of(v);
	const struct deployment *deployment = model_deployment(c->model, c->deployment_id);

	d->count = d->findings->count = 0;
	if (deployment)
		doctor_examine(c->model, deployment, c->now_ms, c->muted_findings, d->findings);
	list_begin(&v->list);
	for (size_t i = 0; i < d->findings->count; i++) {
		struct finding *f = &d->findings->items[i];

		view_use_names(c, f->subject, sizeof(f->subject));
		view_use_names(c, f->text, sizeof(f->text));
		view_use_configured_names(c, f->advice, sizeof(f->advice));
		if (!matches(v, c, f))
			continue;
		d->shown[d->count++] = i;
		list_add(&v->list, (uintptr_t)d->findings->items[i].rule);
	}
	add_domains(d, c, deployment);
	list_end(&v->list);
	v->stale = false;
}

/* --- drawing --------------------------------------------------------------------------------- */

enum { COL_GLYPH, COL_SUBJECT, COL_MORE, COL_TEXT, COLUMNS };

/* Hints are not problems, so they get no health colour. */
static enum style_role style_of(const struct finding *f)
{
	return f->rule->severity == FINDING_CRITICAL  ? health_style(HEALTH_CRITICAL)
	       : f->rule->severity == FINDING_WARNING ? health_style(HEALTH_WARNING)
						      : STYLE_TEXT;
}

static void paint_glyph(void *owner, size_t row, const struct pane *cell)
{
	const struct finding *f = finding_at(owner, row);

	if (!f) {
		pane_glyph(cell, 0, 0, STYLE_TEXT, GLYPH_MARK_NOTICE);
		return;
	}
	enum glyph glyph = f->rule->severity == FINDING_CRITICAL  ? health_glyph(HEALTH_CRITICAL)
			   : f->rule->severity == FINDING_WARNING ? health_glyph(HEALTH_WARNING)
								  : GLYPH_MARK_NOTICE;

	pane_glyph(cell, 0, 0, style_of(f), glyph);
}

static const struct table_column columns[COLUMNS] = {
    [COL_GLYPH] = {.title = "", .min_width = 1, .paint = paint_glyph},
    [COL_SUBJECT] = {.title = "where", .min_width = 10, .rank = 1, .text = addr_draw},
    [COL_MORE] = {.title = "more", .min_width = 4, .rank = 2, .right = true},
    [COL_TEXT] = {.title = "finding",
		  .min_width = 10,
		  .max_width = TABLE_REST,
		  .text = sentence_draw},
};

static void put_domain(const struct fault_domain *d, size_t column, struct table_cell *out)
{
	out->role = STYLE_TEXT;
	if (column == COL_SUBJECT)
		text_format(out->text, sizeof(out->text), "%s%s", d->is_zone ? "zone " : "",
			    d->name);
	else if (column == COL_TEXT)
		domain_text(d, out->text, sizeof(out->text));
}

static void put_cell(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const struct finding *f = finding_at(owner, row);

	if (!f) {
		put_domain(domain_at(owner, row), column, out);
		view_use_names(doctor_of(owner)->context, out->text, sizeof(out->text));
		return;
	}
	out->role = style_of(f);
	if (column == COL_SUBJECT)
		text_format(out->text, sizeof(out->text), "%s", f->subject);
	else if (column == COL_MORE && f->more > 0)
		snprintf(out->text, sizeof(out->text), "+%zu", f->more);
	else if (column == COL_TEXT)
		text_format(out->text, sizeof(out->text), "%s", f->text);
}

/* Returns the width of the findings. */
static int draw_list(struct doctor_list *d, const struct pane *p, bool focused)
{
	struct table_column fitted[COLUMNS];
	struct table table = {.columns = fitted, .count = COLUMNS, .owner = d, .cell = put_cell};
	struct table_cell cell;

	memcpy(fitted, columns, sizeof(fitted));
	for (size_t row = 0; row < d->view.list.count; row++) {
		put_cell(d, row, COL_SUBJECT, &cell);
		fitted[COL_SUBJECT].max_width =
		    (int)clamp(text_width(cell.text), fitted[COL_SUBJECT].max_width, SUBJECT_MAX);
	}
	table_layout(&table, &d->view.list, p->height, p->width);
	table_draw(&table, &d->view.list, p, focused);
	return table.width[COL_TEXT];
}

/* Narrows the widest column until all fit. A name cannot wrap, so it counts half. */
static void fit_widths(int widths[static DIFFERENCE_COLUMNS], int room)
{
	for (;;) {
		int sum = GAP * (DIFFERENCE_COLUMNS - 1), *widest = widths, most = 0;

		for (int column = 0; column < DIFFERENCE_COLUMNS; column++) {
			int weight = column == ITEM_COLUMN ? widths[column] / 2 : widths[column];

			sum += widths[column];
			if (weight >= most) {
				most = weight;
				widest = &widths[column];
			}
		}
		if (sum <= room || *widest <= 1)
			return;
		--*widest;
	}
}

/* Values wrap, because their ends may differ. Returns the rows that it took. */
static int draw_difference(const struct pane *p, int y, int room, const struct view_context *c,
			   const struct differences *all, size_t line, const int *widths)
{
	enum style_role role = line == 0 ? STYLE_DIM : STYLE_TEXT;
	char cell[ENDPOINT_TEXT_BYTES];
	int rows = 1;

	for (int column = 0, x = 0; column < DIFFERENCE_COLUMNS; x += widths[column++] + GAP) {
		const char *text = differences_cell(c->model, all, line, (size_t)column, cell);

		if (column == 0)
			addr_draw(p, y, x, widths[column], role, text);
		else
			rows = (int)clamp(
			    text_wrap_draw(p, y, x, widths[column], room - y, role, text), rows,
			    room);
	}
	return rows;
}

static int draw_differences(const struct pane *p, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	int widths[DIFFERENCE_COLUMNS], y = 0, room = p->height - ADVICE_ROWS - 1;
	char text[ENDPOINT_TEXT_BYTES];
	struct differences all;
	size_t line = 0;

	if (!d)
		return 0;
	differences_of(c->model, d, &all);
	differences_widths(c->model, &all, widths);
	fit_widths(widths, p->width);
	for (; line <= all.count && y < room; line++)
		y += draw_difference(p, y, room, c, &all, line, widths);
	if (all.count + all.more >= line) {
		text_format(text, sizeof(text), "and %zu more: see redoubt --once",
			    all.count + all.more + 1 - line);
		pane_text(p, y, 0, p->width, STYLE_DIM, text);
	}
	return y + 1;
}

/* Draws the advice. In a list of steps, only the numbers are bold. */
static void draw_advice(struct labelled_lines *lines, const char *advice)
{
	char step[FINDING_ADVICE_BYTES];

	if (!strchr(advice, '\n')) {
		labelled_detail(lines, "to do", STYLE_STRONG, advice);
		return;
	}
	labelled_label(lines, "to do");
	for (const char *at = advice; *at; at += *at == '\n') {
		int len = (int)strcspn(at, "\n"), number = isdigit((unsigned char)*at) ? 3 : 0;

		text_format(step, sizeof(step), "%.*s", number, at);
		pane_text(lines->pane, lines->y, TEXT_X, -1, STYLE_STRONG, step);
		text_format(step, sizeof(step), "%.*s", len - number, at + number);
		if (step[0])
			labelled_text(lines, TEXT_X + number, STYLE_TEXT, step);
		at += len;
	}
}

/* The advice precedes the explanation, because the operator needs it most. */
static void draw_details(const struct pane *p, const struct view_context *c,
			 const struct finding *f)
{
	struct labelled_lines lines = labelled_lines_in(p, 0, TEXT_X);
	char source[SENTENCE_BYTES];

	if (f->rule->has_differences)
		lines.y = draw_differences(p, c);
	else if (!strchr(f->advice, '\n') || p->height >= DETAIL_MIN_ROWS) /* steps need the room */
		labelled_detail(&lines, "what", STYLE_STRONG, f->rule->what);
	draw_advice(&lines, f->advice);
	labelled_detail(&lines, "why", STYLE_TEXT, f->rule->why);
	text_format(source, sizeof(source), "%s%s", f->rule->source,
		    strstr(f->rule->source, ".c:") ? " in the server's source code" : "");
	labelled_detail(&lines, "see", STYLE_DIM, source);
	labelled_detail(&lines, "id", STYLE_DIM, f->rule->id);
}

static void draw_domain(const struct pane *p, const struct view_context *c,
			const struct fault_domain *d)
{
	const char *text;
	const struct node *n = d->is_zone ? NULL : model_node(c->model, d->node_id);
	struct labelled_lines lines = labelled_lines_in(p, 0, TEXT_X);

	labelled_detail(&lines, d->is_zone ? "zone" : "host", STYLE_STRONG,
			n ? node_host(n) : d->name);
	labelled_detail(&lines, "there", STYLE_TEXT, d->counts.text);
	if (!fault_domain_impact_at(d, 0))
		labelled_detail(&lines, "on loss", STYLE_STRONG, fault_domain_impact(d));
	for (size_t i = 0; (text = fault_domain_impact_at(d, i)); i++)
		labelled_detail(&lines, i == 0 ? "on loss" : "", STYLE_STRONG, text);
	if (n)
		reboot_draw(&lines, c, n);
}

static void doctor_draw(struct view *v, const struct view_context *c, const struct pane *p,
			bool focused)
{
	struct doctor_list *d = doctor_of(v);
	struct pane in = view_frame(v, p, "", focused), list, details;
	const struct finding *selected = finding_at(d, v->list.selected);
	const struct fault_domain *domain = domain_at(d, v->list.selected);
	int rows = (int)(d->count + d->shown_domain_count) + 1;

	doctor_of(v)->context = c;
	if (!selected && !domain) {
		view_say(&in, STYLE_DIM,
			 v->filter[0] ? "nothing matches the filter" : "no findings");
		return;
	}
	if (in.height < DETAIL_MIN_ROWS + LIST_MIN_ROWS) {
		draw_list(d, &in, focused);
		return;
	}
	if (rows > in.height - DETAIL_MIN_ROWS)
		rows = in.height - DETAIL_MIN_ROWS;
	list = pane_sub(&in, 0, 0, rows, in.width);
	details = pane_sub(&in, rows + 1, 0, in.height - rows - 1, in.width);
	int room = draw_list(d, &list, focused);

	/* A table or a list of steps needs all rows. */
	if (selected && text_width(selected->text) > room && !selected->rule->has_differences &&
	    !strchr(selected->advice, '\n')) {
		struct labelled_lines lines = labelled_lines_in(&details, 0, TEXT_X);

		labelled_detail(&lines, "finding", style_of(selected), selected->text);
		details = pane_sub(&details, lines.y, 0, details.height - lines.y, details.width);
	}
	if (selected)
		draw_details(&details, c, selected);
	else
		draw_domain(&details, c, domain);
}

/* --- the view -------------------------------------------------------------------------------- */

const struct finding *doctor_view_finding(const struct view *v)
{
	return v->ops == &doctor_view ? finding_at(doctor_of(v), v->list.selected) : NULL;
}

static unsigned doctor_act(struct view *v, const struct view_context *c, enum command cmd)
{
	const struct finding *f = finding_at(doctor_of(v), v->list.selected);

	(void)c;
	switch (cmd) {
	case CMD_ENTER:
		return f ? EFFECT_OPEN_STEP : EFFECT_NONE;
	case CMD_BACK:
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	default:
		return view_list_act(v, cmd);
	}
}

static const enum command doctor_commands[] = {CMD_ENTER, CMD_NONE};

static void doctor_selection(const struct view *v, struct selection *out)
{
	const struct finding *f = finding_at(doctor_of(v), v->list.selected);

	if (!f)
		return;
	out->group_id = f->group_id;
	out->node_id = f->node_id;
}

static void doctor_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	const struct finding *f = finding_at(doctor_of(v), v->list.selected);

	(void)c;
	/* A pasted newline would run the text before it. */
	for (const char *at = f ? f->advice : ""; *at; at++)
		buf_add(out, *at == '\n' ? " " : at, 1);
}

const struct view_ops doctor_view = {
    .name = "doctor",
    .title = "Doctor",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct doctor_list),
    .uses_filter = true,
    .enter_hint = "how to",
    .first_hints = {CMD_ENTER},
    .takes = doctor_commands,
    .init = doctor_init,
    .done = doctor_done,
    .rebuild = doctor_rebuild,
    .draw = doctor_draw,
    .act = doctor_act,
    .selection = doctor_selection,
    .copy = doctor_copy,
};
