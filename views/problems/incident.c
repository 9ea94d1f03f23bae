#include "views/problems/incident_private.h"

#include <ctype.h>
#include <string.h>

#include "analysis/copies/copy_text.h"
#include "analysis/reach/cause_text.h"
#include "analysis/status_line/headline.h"
#include "base/string_map.h"
#include "base/text.h"
#include "views/frame/status_rows.h"

#define LINES_MAX 40 /* of one paragraph */

void page_label(const struct page *p, const char *label)
{
	if (p->pane)
		pane_text(p->pane, p->y, 0, LABEL_COLUMNS, STYLE_STRONG, label);
}

void page_text(struct page *p, int x, enum style_role role, const char *text)
{
	p->y += text_wrap_draw(p->pane, p->y, x, p->width - x - 1, LINES_MAX, role, text);
}

void page_gap(struct page *p)
{
	p->y += p->density < DENSITY_COMPACT;
}

/* --- collecting ------------------------------------------------------------------------------- */

struct collector {
	const struct view_context *c;
	const struct deployment *d;
	struct arena *texts;
	struct incident *out;
};

void incident_describe(const struct view_context *c, const struct plan_step *step,
		       struct plan_text *out)
{
	const struct short_names names = {c->model, c->deployment_id};
	const struct format_ctx format = {.m = c->model, .now_ms = c->now_ms, .names = &names};

	plan_describe(&format, step, out);
}

static void set_impact(const struct collector *k, struct headline h)
{
	char summary[STATUS_ROW_BYTES];

	headline_join(&h, false, summary, sizeof(summary));
	k->out->health = h.health;
	k->out->state = arena_copy(k->texts, h.state);
	k->out->impact = arena_format(k->texts, "%s  %s", h.state, summary);
	if (h.quotes_lead && h.effect[0] && h.warning_at == 0 && !h.adds_no_failover && !h.note[0])
		k->out->effect = arena_format(k->texts, "%s  %s", h.state, h.effect);
	if (h.brief[0])
		text_format(h.text, sizeof(h.text), "%s", h.brief);
	h.note[0] = '\0';
	headline_join(&h, false, summary, sizeof(summary));
	k->out->brief_impact = arena_format(k->texts, "%s  %s", h.state, summary);
}

void incident_follow_status(const struct view_context *c, struct arena *texts, struct incident *in)
{
	const struct shown_status *shown = c->status;

	/* The status line stays live while the panes are frozen. */
	if (!shown || c->frozen || c->discovering || shown->deployment_id != c->deployment_id ||
	    strcmp(shown->headline.state, in->state) == 0)
		return;
	set_impact(&(struct collector){.c = c, .texts = texts, .out = in}, shown->headline);
}

/* Returns the cause whose duration the impact has, or NULL. */
static const struct root_cause *add_impact(const struct collector *k, const struct verdict *status)
{
	struct headline h;

	headline_of_impact(k->c->model, k->d, status, k->c->now_ms, true, &h);
	set_impact(k, h);
	return h.dates_cause ? root_cause_of_problem(k->c->model, &status->lead) : NULL;
}

static void add_causes(const struct collector *k, const struct root_cause *dated)
{
	const struct short_names names = {k->c->model, k->d->id};
	struct format_ctx format = {.m = k->c->model, .now_ms = k->c->now_ms, .names = &names};
	const struct root_causes *causes = root_causes_of(k->c->model, k->d);
	struct incident *out = k->out;
	struct cause_text text;

	for (size_t i = 0; i < causes->count; i++) {
		format.without_ages = &causes->items[i] == dated;
		cause_describe(&format, &causes->items[i], &text);
		out->cause =
		    arena_format(k->texts, "%s%s%s", out->cause, i > 0 ? "; " : "", text.full);
		out->brief_cause = arena_format(k->texts, "%s%s%s", out->brief_cause,
						i > 0 ? "; " : "", text.brief);
	}
}

static void add_copy(const struct collector *k, const struct copy *copy,
		     const struct data_set *best, const char *note)
{
	char text[COPY_TEXT_BYTES];

	if (k->out->copy_count++ >= INCIDENT_ROWS_MAX)
		return;
	const char **cells = k->out->copies[k->out->copy_count - 1];

	cells[COPY_SERVER] = arena_copy(k->texts, node_short_name(k->c->model, copy->node));
	cells[COPY_STATE] = copy->state == COPY_STOPPED ? "down" : copy_state_name(copy->state);
	cells[COPY_HELD] = arena_copy(k->texts, copy_held_text(copy, best, text));
	cells[COPY_RESTARTED] = arena_copy(k->texts, copy_restart_text(copy, k->c->now_ms, text));
	cells[COPY_NOTE] = note;
}

/* Where the history proves no best copy, only a count can be stated. An older copy can have more. */
static const char *qualify_note(const struct model *m, const struct group *g,
				const struct data_set *best, const char *note)
{
	bool needs_choice = false, has_most_keys = true;

	FOR_EACH_COPY(n, m, g) {
		const struct copy copy = copy_of(m, n);

		needs_choice |= copy_needs_choice(&copy.survives, best);
		if (copy.survives.kind == DATA_KEYS && copy.survives.keys > best->keys &&
		    copy_compare(&copy.survives, best) != COPY_EQUAL)
			has_most_keys = false;
	}
	if (!needs_choice)
		return note;
	return has_most_keys ? "most keys" : "";
}

/* The best copies come first. They are marked only if there are others. */
static void add_group(const struct collector *k, const struct group *g)
{
	const struct model *m = k->c->model;
	struct data_set best = {.kind = DATA_EMPTY};
	const char *note = "";
	const struct node *n;

	if (k->out->copy_count >= INCIDENT_ROWS_MAX) {
		k->out->copy_count += g->member_count;
		return;
	}
	for (size_t at = 0, seen = 0; (n = copies_next(m, g, &at)); seen++) {
		const struct copy copy = copy_of(m, n);
		int order = copy_prefer(&copy.survives, &best);

		if (seen == 0 || order > 0)
			best = copy.survives;
		if (seen > 0 && order != 0)
			note = best.kind == DATA_KEYS ? "best copy" : "";
	}
	note = qualify_note(m, g, &best, note);
	for (int is_best = 1; is_best >= 0; is_best--)
		for (size_t at = 0; (n = copies_next(m, g, &at));) {
			const struct copy copy = copy_of(m, n);

			if ((copy_prefer(&copy.survives, &best) >= 0) == is_best)
				add_copy(k, &copy, &best, is_best ? note : "");
		}
}

/* Lists the groups in the order of their steps. */
static void add_copies(const struct collector *k, const struct recovery_plan *plan)
{
	struct string_map *listed = NULL;

	for (size_t i = 0; i < plan->step_count; i++) {
		const struct plan_step *step = &plan->steps[i];

		for (size_t at = 0; step->kind != PLAN_FIX && at < step->server_count; at++) {
			const struct group *g =
			    model_group(k->c->model, step->servers[at].group_id);

			if (g && (*string_map_put(&listed, g->name))++ == 0)
				add_group(k, g);
		}
	}
	string_map_free(listed);
}

static void add_holds(const struct collector *k, const struct recovery_plan *plan)
{
	struct plan_text text;

	k->out->hold_count = plan->hold_count;
	for (size_t i = 0; i < plan->hold_count && i < INCIDENT_HOLDS_MAX; i++) {
		incident_describe(k->c, &plan->holds[i], &text);
		text.text[0] = (char)toupper((unsigned char)text.text[0]);
		k->out->brief_holds[i] = arena_copy(k->texts, text.text);
		k->out->holds[i] = arena_format(k->texts, "%s%s%s", text.text,
						text.reason[0] ? ": " : "", text.reason);
	}
}

static void add_demotion(const struct collector *k)
{
	char addr[ENDPOINT_TEXT_BYTES], key[KEYMAP_HINT_BYTES], text[SENTENCE_BYTES];

	if (!k->c->pending_demotion)
		return;
	text_format(text, sizeof(text), "redoubt will demote %s when it answers",
		    endpoint_format(k->c->pending_demotion, addr));
	if (!k->c->read_only)
		text_append(text, sizeof(text), "; %s cancels that",
			    keymap_hint(k->c->keys, CMD_CANCEL_DEMOTION, key));
	view_use_names(k->c, text, sizeof(text));
	k->out->demotion = arena_copy(k->texts, text);
}

void incident_of(const struct view_context *c, const struct verdict *status, struct arena *texts,
		 struct incident *out)
{
	const struct collector k = {c, model_deployment(c->model, c->deployment_id), texts, out};

	*out = (struct incident){
	    .cause = "", .brief_cause = "", .is_pane = c->dashboard && !c->zoomed};
	add_causes(&k, add_impact(&k, status));
	add_demotion(&k);
	add_copies(&k, recovery_plan_of(c->model, k.d, c->now_ms));
	add_holds(&k, recovery_plan_of(c->model, k.d, c->now_ms));
}

/* --- drawing ---------------------------------------------------------------------------------- */

static const char *const headings[COPY_COLUMNS] = {"server", "state", "last seen with",
						   "after a restart", ""};

/* Returns the gap between columns. A table that is too wide loses whole columns, never parts of cells. */
static int measure_columns(const struct incident *in, size_t rows, int room,
			   int widths[COPY_COLUMNS])
{
	static const enum copy_column dropped[] = {COPY_RESTARTED, COPY_STATE, COPY_HELD};
	int gaps = -1;

	for (int column = 0; column < COPY_COLUMNS; column++) {
		widths[column] = text_width(headings[column]);
		for (size_t i = 0; i < rows; i++)
			widen_to(&widths[column], in->copies[i][column], 0);
		room -= widths[column];
		gaps += widths[column] > 0;
	}
	for (size_t i = 0; i < sizeof(dropped) / sizeof(dropped[0]) && room < gaps; i++, gaps--) {
		room += widths[dropped[i]];
		widths[dropped[i]] = 0;
	}
	return room >= 2 * gaps ? 2 : 1;
}

static void draw_cells(struct page *p, const int *widths, int gap, enum style_role role,
		       const char *const *cells)
{
	for (int i = 0, x = LABEL_COLUMNS; p->pane && i < COPY_COLUMNS; i++) {
		pane_text(p->pane, p->y, x, widths[i], i == COPY_NOTE ? STYLE_STRONG : role,
			  cells[i]);
		x += widths[i] > 0 ? widths[i] + gap : 0;
	}
	p->y++;
}

static void draw_remainder(struct page *p, size_t count, const char *what)
{
	char text[64];

	text_format(text, sizeof(text), "and %zu more %s", count, what);
	page_text(p, LABEL_COLUMNS, STYLE_DIM, text);
}

static void draw_copies(struct page *p, const struct incident *in)
{
	static const size_t lines[] = {INCIDENT_ROWS_MAX, 6, 4, 4};
	static const size_t rows_if_cut[] = {INCIDENT_ROWS_MAX - 1, 5, 3, 2};
	size_t rows = in->copy_count > lines[p->density] ? rows_if_cut[p->density] : in->copy_count;
	int widths[COPY_COLUMNS];
	int gap = measure_columns(in, rows, p->width - LABEL_COLUMNS, widths);

	page_label(p, "Data");
	draw_cells(p, widths, gap, STYLE_DIM, headings);
	for (size_t i = 0; i < rows; i++)
		draw_cells(p, widths, gap, STYLE_TEXT, in->copies[i]);
	if (rows < in->copy_count && p->density == DENSITY_BRIEF) {
		char more[32];

		text_format(more, sizeof(more), "(+%zu)", in->copy_count - rows);
		page_label(&(struct page){.pane = p->pane, .y = p->y - 1}, more);
	} else if (rows < in->copy_count) {
		draw_remainder(p, in->copy_count - rows, "servers; node details show their copies");
	}
	page_gap(p);
}

static void draw_holds(struct page *p, const struct incident *in)
{
	for (size_t i = 0; i < in->hold_count && i < INCIDENT_HOLDS_MAX; i++) {
		if (p->pane)
			pane_glyph(p->pane, p->y, 0, STYLE_CRITICAL, GLYPH_DOWN);
		page_text(p, 2, STYLE_CRITICAL,
			  p->density == DENSITY_BRIEF ? in->brief_holds[i] : in->holds[i]);
	}
	if (in->hold_count > INCIDENT_HOLDS_MAX)
		draw_remainder(p, in->hold_count - INCIDENT_HOLDS_MAX, "in the output of --once");
	page_gap(p);
}

static void draw_impact(struct page *p, const struct incident *incident)
{
	page_label(p, incident->health == HEALTH_OK ? "Status" : "Impact");
	page_text(p, LABEL_COLUMNS, health_style(incident->health),
		  p->density == DENSITY_BRIEF ? incident->brief_impact : incident->impact);
	if (incident->cause[0]) {
		page_label(p, "Cause");
		page_text(p, LABEL_COLUMNS, STYLE_TEXT,
			  p->density < DENSITY_COMPACT ? incident->cause : incident->brief_cause);
	}
	page_gap(p);
}

void incident_draw(struct page *p, const struct incident *incident)
{
	if (!incident->is_pane)
		draw_impact(p, incident);
	if (incident->demotion) {
		page_label(p, "Pending");
		page_text(p, LABEL_COLUMNS, STYLE_WARNING, incident->demotion);
		page_gap(p);
	}
	if (incident->copy_count > 0 && (!incident->is_pane || p->density < DENSITY_BRIEF))
		draw_copies(p, incident);
	if (incident->hold_count > 0)
		draw_holds(p, incident);
}
