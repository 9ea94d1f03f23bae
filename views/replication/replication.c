/* How far each replica is behind its master: a bar for the delay, and in words what is wrong
 * or what comes next. Rows are filled in when first drawn, as in the topology. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/health/problem_format.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/replication/full_resync.h"
#include "views/health_order.h"
#include "views/replication/replication_private.h"

/* --- what a row says: what is wrong, or what comes next --------------------------------------- */

static void __attribute__((format(printf, 3, 4)))
say(struct repl_row *row, enum health h, const char *fmt, ...)
{
	va_list ap;

	row->health = health_worse(row->health, h);
	va_start(ap, fmt);
	row->message = arena_vformat(row->texts, fmt, ap);
	va_end(ap);
}

/* Its message and its outlook in one line. Returns out.
 * A full resync comes before why it will be: it is what costs. */
static const char *replication_row_words(const struct repl_row *row, char *out, size_t size)
{
	char outlook[OUTLOOK_BYTES];
	bool first = lag_forecast_is_resync(&row->outlook);

	outlook_format(&row->outlook, outlook);
	text_format(out, size, "%s%s%s", first ? outlook : row->message,
		    row->message[0] && outlook[0] ? "; " : "", first ? row->message : outlook);
	return out;
}

static void fill_sync(struct repl_row *row, const struct model *m, const struct node *n)
{
	char text[UNITS_BYTES];
	const struct lag *lag = &row->lag;

	if (node_phase_progress(m, n).left_ms != FACT_UNKNOWN || !node_is_busy(m, n))
		say(row, HEALTH_WARNING, "full resync %s", node_phase_text(m, n, (char[PHASE_TEXT_BYTES]){0}));
	else if (lag->sync_total_bytes != FACT_UNKNOWN && lag->sync_total_bytes > 0 &&
	    lag->sync_percent >= 0)
		say(row, HEALTH_WARNING, "full resync %d %% of %s", lag->sync_percent,
		    units_bytes(lag->sync_total_bytes, text));
	else if (node_phase(m, n) == SERVER_LOADING)
		say(row, HEALTH_WARNING, "full resync, loading");
	else if (lag->sync_read_bytes != FACT_UNKNOWN && lag->sync_read_bytes > 0)
		say(row, HEALTH_WARNING, "full resync, %s read",
		    units_bytes(lag->sync_read_bytes, text));
	else
		say(row, HEALTH_WARNING, "full resync starts");
}

/* Without a lag to show, the message takes the place of the numbers in a narrow pane. */
static bool replication_lacks_lag(const struct repl_row *row)
{
	return row->lag.bytes == FACT_UNKNOWN && !row->cells.in_records && !row->lag.syncing && row->message[0];
}

static void fill_replica(struct repl_row *row, const struct view_context *c)
{
	const struct node *n = model_node(c->model, row->node_id);
	struct verdict verdict;
	struct problem lead;
	char trouble[REPLICATION_FAULT_BYTES], age[UNITS_BYTES];
	int64_t since_ms;

	if (!n)
		return;
	lag_shown(c->model, n, c->now_ms, &row->lag);
	row->cells = lag_cells_of(c, n, &row->lag);
	row->priority = node_answers(n) ? n->info.priority : FACT_UNKNOWN;
	row->stale = row->lag.at_ms != 0 &&
		     (!row->lag.current || c->now_ms - row->lag.at_ms > 3 * c->interval_ms + 2000);
	if (row->cells.trend != 0)
		units_rate(row->lag.trend_bytes_s, row->trend);
	if (node_status(n) != STATUS_UP) {
		health_node(c->model, n, c->now_ms, &verdict);
		say(row, node_row_health(c->model, n, verdict.health), "%s",
		    verdict.text[0] ? verdict.text : node_status_name(node_status(n)));
	} else if (n->info_at_ms && server_last_role(n) == ROLE_MASTER && !n->info.is_active_replica) {
		health_node(c->model, n, c->now_ms, &verdict);
		row->lag.bytes = row->cells.bytes = FACT_UNKNOWN;
		say(row, verdict.health, "is a master: does not replicate");
		return;
	} else if (replication_fault_text(c->model, n, c->now_ms, trouble, &since_ms)) {
		say(row, HEALTH_WARNING, "%s", trouble);
	} else if (row->lag.syncing) {
		fill_sync(row, c->model, n);
		row->health = node_lead(c->model, n, c->now_ms).health;
		return;
	}
	lag_forecast_of(c->model, n, &row->lag, &row->outlook);
	if (lag_forecast_is_resync(&row->outlook))
		row->health = health_worse(row->health, HEALTH_WARNING);
	if (row->message[0])
		return;
	lead = node_lead(c->model, n, c->now_ms);
	if (lead.kind == PROBLEM_STALE || lead.kind == PROBLEM_UNACKNOWLEDGED || lead.kind == PROBLEM_BEHIND) {
		problem_format_brief(&(struct format_ctx){.m = c->model, .now_ms = c->now_ms}, &lead, SCOPE_ROW,
				     trouble, sizeof(trouble));
		say(row, lead.health, "%s", trouble);
	} else if (row->stale) { /* its master does not say any more */
		say(row, HEALTH_OK, "master last seen %s ago", units_age(c->now_ms - row->lag.at_ms, age));
	}
}

/* How long a replica can be disconnected without a full resync, at the current write rate. */
static const char *backlog_duration(struct arena *texts, const struct node *master)
{
	double size = (double)master->info.backlog_size_bytes, rate = master->repl_rate_bytes_s;
	char text[UNITS_BYTES];

	if (master->info.backlog_active == 0 || size <= 0)
		return "";
	if (size > 3600 * rate || size < rate)
		return size < rate ? " holds <1 s of writes" : " holds >1 h of writes";
	return arena_format(texts, " holds %s of writes", units_age(units_calm((int64_t)(size / rate)) * 1000, text));
}

static void fill_heading(struct repl_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);
	const struct node *m = g ? model_node(c->model, g->master_id) : NULL;
	char text[ENDPOINT_TEXT_BYTES];

	if (!m || m->info_at_ms == 0) {
		row->facts[1] = arena_copy(row->texts, m ? "no answer from its master yet" : "master unknown");
		return;
	}
	row->lag.offset = m->info.master_repl_offset;
	row->stale = !node_answers(m) || node_is_stale(m, c->now_ms, c->interval_ms);
	if (row->stale)
		row->facts[0] = arena_format(row->texts, "master silent for %s",
			    units_age(c->now_ms - m->info_at_ms, text));
	row->facts[2] = arena_format(row->texts, "backlog %s",
		    m->info.backlog_active == 0 ? "off" : units_bytes(m->info.backlog_size_bytes, text));
	if (m->repl_rate_bytes_s >= 0 && !row->stale) {
		row->facts[1] = arena_format(row->texts, "writes %s", units_speed(m->repl_rate_bytes_s, text));
		row->facts[2] = arena_format(row->texts, "%s%s", row->facts[2], backlog_duration(row->texts, m));
	}
	if (strcmp(endpoint_format(&m->addr, text), row->name) != 0)
		row->facts[3] = arena_format(row->texts, "master %s", text);
}

/* Once a row, when it is first drawn. */
static void replication_fill_row(struct repl_row *row, const struct view_context *c)
{
	if (row->filled)
		return;
	row->filled = true;
	if (row->heading)
		fill_heading(row, c);
	else
		fill_replica(row, c);
}

/* --- columns and bars ------------------------------------------------------------------------- */

/* 0 and 1 s both say that the replica acknowledges as it should: one word for them, so that the
 * screen does not flicker between them. */
static void silence_text(int64_t seconds, char *out)
{
	if (seconds == FACT_UNKNOWN)
		snprintf(out, UNITS_BYTES, "?");
	else if (seconds < 2)
		snprintf(out, UNITS_BYTES, "<2 s");
	else
		units_age(seconds * 1000, out);
}

static struct repl_row *row_of(const struct repl_drawing *d, size_t row)
{
	return &d->r->rows[row];
}

/* --- cells --------------------------------------------------------------------------------- */

/* False: what rows have to say comes in rows below them. */
static bool replication_has_words(const struct repl_drawing *d)
{
	return d->table.width[REPL_WORDS] > 0;
}

/* Where the words have no column, they stand in place of numbers that mean nothing now. */
static bool words_replace_numbers(const struct repl_drawing *d, const struct repl_row *row)
{
	return replication_lacks_lag(row) && !replication_has_words(d);
}

static void paint_glyph(void *owner, size_t row, const struct pane *cell)
{
	enum health health = row_of(owner, row)->health;

	pane_glyph(cell, 0, 0, health_style(health), health_glyph(health));
}

static void paint_delay(void *owner, size_t number, const struct pane *cell)
{
	lag_draw_delay(cell, &row_of(owner, number)->cells);
}

static void paint_bytes(void *owner, size_t number, const struct pane *cell)
{
	if (!words_replace_numbers(owner, row_of(owner, number)))
		lag_draw_bytes(cell, &row_of(owner, number)->cells);
}

static void paint_bar(void *owner, size_t number, const struct pane *cell)
{
	lag_draw_bar(cell, &row_of(owner, number)->cells);
}

static void put_offset(const struct repl_row *row, char *out)
{
	if (row->lag.offset != FACT_UNKNOWN && (row->heading || row->lag.bytes != FACT_UNKNOWN))
		snprintf(out, UNITS_BYTES, "%lld", (long long)row->lag.offset);
}

static void put_priority(const struct repl_row *row, char *out)
{
	if (row->priority == FACT_UNKNOWN)
		snprintf(out, UNITS_BYTES, "?");
	else if (row->priority == 0)
		snprintf(out, UNITS_BYTES, "never");
	else
		snprintf(out, UNITS_BYTES, "%lld", (long long)row->priority);
}

static void put_backlog_share(double share, char *out)
{
	if (share >= 0)
		snprintf(out, UNITS_BYTES, "%s%.0f %%", share > 1 ? ">" : "", share > 1 ? 100 : share * 100);
}

static void put_words(const struct repl_row *row, struct table_cell *out)
{
	out->role = health_style(row->health);
	replication_row_words(row, out->text, sizeof(out->text));
	if (!out->text[0] && row->lag.link_up)
		snprintf(out->text, sizeof(out->text), "up");
}

static void put_number(const struct repl_row *row, size_t column, struct table_cell *out)
{
	out->role = row->stale ? STYLE_STALE : STYLE_TEXT;
	if (column == REPL_SILENCE) {
		silence_text(row->lag.seconds, out->text);
	} else if (column == REPL_BACKLOG) {
		put_backlog_share(lag_backlog_share(&row->cells), out->text);
	} else if (column == REPL_TREND) {
		snprintf(out->text, sizeof(out->text), "%s", row->trend);
	} else if (column == REPL_OFFSET) {
		put_offset(row, out->text);
	} else if (column == REPL_PRIORITY) {
		put_priority(row, out->text);
	} else if (row->lag.off_backlog) {
		snprintf(out->text, sizeof(out->text), "none");
	} else {
		units_bytes(row->lag.backlog_headroom_bytes, out->text);
	}
}

static enum style_role tint(void *owner, size_t number)
{
	const struct repl_row *row = row_of(owner, number);

	return row->heading ? STYLE_TEXT : health_tint(row->health);
}

static void put_cell(void *owner, size_t number, size_t column, struct table_cell *out)
{
	struct repl_row *row = row_of(owner, number);

	replication_fill_row(row, ((const struct repl_drawing *)owner)->context);
	if (column == REPL_NAME) {
		out->role = row->stale && row->health < HEALTH_WARNING ? STYLE_STALE : STYLE_STRONG;
		text_format(out->text, sizeof(out->text), "%s", row->name);
	} else if (column == REPL_WORDS) {
		put_words(row, out);
	} else if (!words_replace_numbers(owner, row)) {
		put_number(row, column, out);
	}
	view_use_names(((const struct repl_drawing *)owner)->context, out->text, sizeof(out->text));
}

/* --- lines that are no cells --------------------------------------------------------------- */

static void draw_heading(const struct repl_drawing *d, const struct repl_row *row, const struct pane *p)
{
	const struct table *t = &d->table;
	enum style_role style = row->stale ? STYLE_STALE : STYLE_TEXT;
	int offset = t->width[REPL_OFFSET], end = offset ? t->x[REPL_OFFSET] - 1 : p->width, x;
	char text[NAME_BYTES] = "";

	put_offset(row, text);
	pane_text_right(p, 0, t->x[REPL_OFFSET], offset, style, text);
	x = pane_text(p, 0, 0, end, STYLE_TITLE, row->name);
	for (size_t i = 0; i < REPL_FACTS; i++) {
		bool fits;

		text_format(text, sizeof(text), "%s", row->facts[i]);
		view_use_names(d->context, text, sizeof(text));
		fits = x + 2 + text_width(text) <= end;
		if (!fits && i > 0)
			break;
		if (fits && text[0])
			x = pane_text(p, 0, x + 2, -1,
				      i == 0 ? STYLE_WARNING : row->stale ? STYLE_STALE : STYLE_DIM, text);
	}
}

static void draw_note(const struct repl_row *row, const struct pane *p)
{
	pane_glyph(p, 0, 2, STYLE_DIM, GLYPH_TREE_END);
	sentence_draw(p, 0, 4, -1, health_style(row->health), row->message);
}

static bool draw_line(void *owner, size_t number, const struct pane *p)
{
	const struct repl_drawing *d = owner;
	struct repl_row brief, *row = row_of(d, number);
	struct arena shortened = {0};

	replication_fill_row(row, d->context);
	brief = *row;
	brief.name = view_copy_with_names(d->context, &shortened, brief.name);
	brief.message = view_copy_with_names(d->context, &shortened, brief.message);
	row = &brief;
	if (row->heading)
		draw_heading(d, row, p);
	else if (row->note)
		draw_note(row, p);
	else if (words_replace_numbers(d, row))
		sentence_draw(p, 0, d->table.x[REPL_NAME] + d->table.width[REPL_NAME] + 1, -1,
			      health_style(row->health), row->message);
	arena_clear(&shortened);
	return row->heading || row->note;
}

/* --- columns ------------------------------------------------------------------------------- */

#define WORDS_LEAST  29 /* "full resync if the link drops" */
#define NUMBERS_FROM 140 /* width: offset, headroom and priority come last, and all three */

static const struct table_column all_columns[REPL_COLUMNS] = {
    [REPL_GLYPH] = {.title = "", .min_width = 1, .paint = paint_glyph},
    [REPL_NAME] = {.title = "replica", .text = addr_draw},
    [REPL_DELAY] = {.title = "lag", .min_width = 6, .right = true, .paint = paint_delay},
    [REPL_BYTES] = {.title = "bytes ", .min_width = 7, .rank = 2, .right = true, .paint = paint_bytes},
    [REPL_WORDS] = {.title = "link",
		    .min_width = WORDS_LEAST,
		    .max_width = 72,
		    .rank = 3,
		    .fits_content = true,
		    .claims = true,
		    .text = sentence_draw},
    [REPL_BAR] = {.title = "", .min_width = LAG_BAR_COLUMNS, .max_width = 48, .rank = 1, .paint = paint_bar,
		  .right = true, .paint_title = lag_draw_scale},
    [REPL_BACKLOG] = {.title = "backlog", .min_width = 8, .rank = 4, .right = true},
    [REPL_SILENCE] = {.title = "ack", .min_width = 5, .rank = 5, .right = true},
    [REPL_TREND] = {.title = "change", .min_width = 10, .rank = 5, .right = true},
    [REPL_OFFSET] = {.title = "offset", .min_width = 16, .rank = 6, .right = true},
    [REPL_HEADROOM] = {.title = "headroom", .min_width = 9, .rank = 6, .right = true},
    [REPL_PRIORITY] = {.title = "prio", .min_width = 5, .rank = 6, .right = true},
};

/* What has room in a pane of that size; l may be an empty list, where only that is of interest. */
static void replication_lay_out(struct repl_drawing *d, struct list *l, int height, int width)
{
	int name = d->r->name_width;

	memcpy(d->columns, all_columns, sizeof(d->columns));
	d->columns[REPL_NAME].min_width = name + 2 < width / 2 ? name : width / 2 - 2;
	for (int i = REPL_OFFSET; i < REPL_COLUMNS && width < NUMBERS_FROM; i++)
		d->columns[i].min_width = 0;
	d->table = (struct table){.columns = d->columns,
				  .count = REPL_COLUMNS,
				  .owner = d,
				  .cell = put_cell,
				  .tint = tint,
				  .line = draw_line,
				  .untitled = height < 5 && l->count >= (size_t)height};
	table_layout(&d->table, l, height, width);
	if (replication_has_words(d) && d->table.width[REPL_BAR] > 0)
		return;
	/* Words have rows of their own then, and the bar says most. */
	d->columns[REPL_WORDS].min_width = d->columns[REPL_WORDS].max_width = 0;
	table_layout(&d->table, l, height, width);
}

/* --- the view --------------------------------------------------------------------------------- */

#define ID_GROUP     ((uint64_t)1 << 32)
#define ID_NOTE      ((uint64_t)2 << 32)
#define ID_NONE      ((uint64_t)3 << 32)
#define GRAPHS_WIDTH 50
#define SHARED_FROM  15 /* rows from which even a table that scrolls leaves room for one graph */

static struct replication *replication_of(const struct view *v)
{
	return (struct replication *)(void *)v;
}

static void replication_done(struct view *v)
{
	free(replication_of(v)->rows);
}

static struct repl_row *row_add(struct replication *r, uint64_t id)
{
	struct repl_row *row;

	row = MEM_APPEND(r->rows, r->count, r->cap);
	memset(row, 0, sizeof(*row));
	row->id = id;
	row->texts = &r->view.texts;
	row->name = row->message = "";
	for (size_t i = 0; i < REPL_FACTS; i++)
		row->facts[i] = "";
	return row;
}

static void fill_all(struct replication *r, const struct view_context *c)
{
	if (r->filled_all)
		return;
	r->filled_all = true;
	for (size_t i = 0; i < r->count; i++)
		replication_fill_row(&r->rows[i], c);
}

/* --- rebuild ------------------------------------------------------------------------------- */

/* Where there is no column for it, what a replica's row has to say comes in a row below. */
static void note_add(struct replication *r, const struct view_context *c)
{
	size_t of = r->count - 1;
	struct repl_row *row;
	char words[SENTENCE_BYTES];

	replication_fill_row(&r->rows[of], c);
	if (replication_lacks_lag(&r->rows[of])) /* the message stands where the bar would */
		outlook_format(&r->rows[of].outlook, words);
	else
		replication_row_words(&r->rows[of], words, sizeof(words));
	if (!words[0])
		return;
	row = row_add(r, ID_NOTE | r->rows[of].node_id);
	row->note = row->filled = true;
	row->group_id = r->rows[of].group_id;
	row->node_id = r->rows[of].node_id;
	row->health = r->rows[of].health;
	row->message = arena_copy(row->texts, words);
}

/* Nothing below a heading would leave open whether there is nothing, or nothing known. */
static void none_add(struct replication *r, const struct view_context *c, const struct group *g)
{
	const struct node *master = model_node(c->model, g->master_id);
	struct repl_row *row = row_add(r, ID_NONE | g->id);

	row->note = row->filled = true;
	row->group_id = g->id;
	row->health = HEALTH_UNKNOWN;
	row->message = arena_copy(row->texts, master && master->info_at_ms ? "no replicas" : "no replicas known");
}

static void replica_add(struct replication *r, const struct view_context *c, const struct group *g,
			const struct node *n)
{
	struct repl_row *row = row_add(r, n->id);

	row->group_id = g->id;
	row->node_id = n->id;
	row->name = arena_copy(row->texts, node_short_name(c->model, n));
	widen_to(&r->name_width, row->name, 0);
	r->replicas++;
	if (r->narrow)
		note_add(r, c);
}

static void group_add(struct replication *r, const struct view_context *c,
		      const struct ranked_group *ranked)
{
	const struct group *g = ranked->group;
	const struct node **replicas = mem_alloc((g->member_count + 1) * sizeof(const struct node *));
	struct repl_row *row;
	size_t count = 0;

	row = row_add(r, ID_GROUP | g->id);
	row->heading = true;
	row->group_id = g->id;
	row->name = arena_copy(row->texts, g->name);
	FOR_EACH_MEMBER(n, c->model, g)
		if (n->id != model_node_resolve(c->model, g->master_id))
			replicas[count++] = n;
	if (r->crowded && ranked->is_bad)
		health_order_members(c, replicas, count);
	for (size_t i = 0; i < count; i++)
		replica_add(r, c, g, replicas[i]);
	free(replicas);
	if (count == 0)
		none_add(r, c, g);
}

static void filter_rows(struct replication *r, const struct view_context *c)
{
	size_t kept = 0, heading = SIZE_MAX;
	const char *group = "";

	fill_all(r, c);
	for (size_t i = 0; i < r->count; i++) {
		char text[SENTENCE_BYTES], words[SENTENCE_BYTES];

		if (r->rows[i].heading) {
			heading = i;
			group = r->rows[i].name;
			continue;
		}
		text_format(text, sizeof(text), "%s %s %s %s", group, r->rows[i].name,
			    replication_row_words(&r->rows[i], words, sizeof(words)),
			    health_name(r->rows[i].health));
		if (!view_matches_node(&r->view, c, r->rows[i].node_id, text))
			continue;
		if (heading != SIZE_MAX) {
			if (kept != heading)
				r->rows[kept] = r->rows[heading];
			kept++;
			heading = SIZE_MAX;
		}
		if (kept != i)
			r->rows[kept] = r->rows[i];
		kept++;
	}
	r->count = kept;
}

static void replication_rebuild(struct view *v, const struct view_context *c)
{
	struct replication *r = replication_of(v);
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct ranked_group *ranked;

	r->count = r->replicas = 0;
	arena_clear(&v->texts);
	r->name_width = (int)strlen("replica");
	r->filled_all = false;
	ranked = d ? health_order_groups(c, d, r->crowded) : NULL;
	for (size_t i = 0; d && i < d->group_count; i++)
		group_add(r, c, &ranked[i]);
	free(ranked);
	if (v->filter[0])
		filter_rows(r, c);
	else if (c->frozen) /* of this moment, wherever it is scrolled to */
		fill_all(r, c);
	list_begin(&v->list);
	for (size_t i = 0; i < r->count; i++)
		list_add(&v->list, r->rows[i].id);
	list_end(&v->list);
	v->stale = false;
}

/* By what stands still: replicas, and headings of their groups. */
static bool is_crowded(const struct replication *r, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	return d && r->replicas + d->group_count > (size_t)r->view.list.page;
}

/* How many rows at the bottom of the pane are for graphs; may be 0. */
static int replication_graph_rows(const struct replication *r, const struct pane *p)
{
	int spare = p->height - 1 - (int)r->count;

	if (p->height >= SHARED_FROM && spare <= LAG_GRAPHS_LEAST)
		spare = LAG_GRAPHS_LEAST + 1;
	return r->replicas > 0 && p->width >= GRAPHS_WIDTH && spare > LAG_GRAPHS_LEAST ? spare : 0;
}

static void draw_graphs(const struct replication *r, const struct view_context *c, const struct pane *p)
{
	struct pane below = pane_sub(p, 1, 0, p->height - 1, p->width);

	for (int x = 0; x < p->width; x++)
		pane_glyph(p, 0, x, STYLE_BORDER, GLYPH_TREE_DASH);
	pane_text(p, 0, 1, -1, STYLE_DIM, " lag over time ");
	lag_graphs_draw(&below, c, r);
}

static void replication_draw(struct view *v, const struct view_context *c, const struct pane *p,
			     bool focused)
{
	struct replication *r = replication_of(v);
	struct repl_drawing d = {.r = r, .context = c};
	struct pane in, graphs;
	bool crowded;
	int rows;

	in = view_frame(v, p, "", focused);
	replication_lay_out(&d, &v->list, in.height - replication_graph_rows(r, &in), in.width);
	crowded = is_crowded(r, c);
	if ((replication_has_words(&d) == r->narrow || crowded != r->crowded) &&
	    !c->frozen) { /* other rows: see group_add */
		r->narrow = !replication_has_words(&d);
		r->crowded = crowded;
		replication_rebuild(v, c);
		replication_lay_out(&d, &v->list, in.height - replication_graph_rows(r, &in), in.width);
	}
	if (c->frozen)
		fill_all(r, c);
	if (r->count == 0) {
		view_say(&in, STYLE_DIM,
			 v->filter[0] ? "nothing matches the filter" : "no replicas known");
		return;
	}
	rows = replication_graph_rows(r, &in);
	graphs = pane_sub(&in, in.height - rows, 0, rows, in.width);
	in.height -= rows;
	table_draw(&d.table, &v->list, &in, focused);
	draw_graphs(r, c, &graphs);
}

static unsigned replication_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)c;
	if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	return view_list_act(v, cmd);
}

static void replication_selection(const struct view *v, struct selection *out)
{
	const struct replication *r = replication_of(v);

	if (v->list.selected >= r->count)
		return;
	out->group_id = r->rows[v->list.selected].group_id;
	out->node_id = r->rows[v->list.selected].node_id;
}

/* Of the replica's node: the program opens it. */
static const enum command takes[] = {CMD_ENTER, CMD_NONE};

const struct view_ops replication_view = {
    .name = "replication",
    .title = "Replication lag",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct replication),
    .uses_filter = true,
    .done = replication_done,
    .rebuild = replication_rebuild,
    .draw = replication_draw,
    .takes = takes,
    .act = replication_act,
    .selection = replication_selection,
};
