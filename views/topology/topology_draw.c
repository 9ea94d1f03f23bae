/* The rows on the screen: servers in their tree, masters, headings and notes. */
#include <string.h>

#include "base/text.h"
#include "base/wrap.h"
#include "views/nodes/node_cells.h"
#include "views/topology/server_table.h"
#include "analysis/reach/access.h"
#include "analysis/state/server_state.h"
#include "model/logins.h"

#define NOTE_ROWS   2  /* kept free, so that the notes of an incident move no pane */
#define TITLED_FROM 16 /* rows */

struct drawing {
	struct server_table layout;
	struct topology *topology;
	const struct view_context *context;
};

/* --- a server ------------------------------------------------------------------------------ */

static int draw_tree(const struct pane *p, int y, int x, const struct topo_row *row)
{
	for (unsigned d = 1; d < row->depth; d++) {
		if (row->lines & (1u << d))
			pane_glyph(p, y, x, STYLE_DIM, GLYPH_TREE_LINE);
		x += 2;
	}
	if (row->depth == 0)
		return x;
	pane_glyph(p, y, x, STYLE_DIM, row->last ? GLYPH_TREE_END : GLYPH_TREE_TEE);
	pane_glyph(p, y, x + 1, STYLE_DIM, GLYPH_TREE_DASH);
	return x + 2;
}

static int draw_letter(const struct pane *p, int y, int x, const struct topo_row *row)
{
	char letter[2] = {owner_letter(row->rank), '\0'};

	return row->owner == NONE ? x : pane_text(p, y, x, 1, owner_style(row->rank), letter) + 1;
}

/* A fault that has no other room takes the place of the rates. */
static void draw_words_and_figures(const struct server_table *s, const struct view_context *c, const struct topo_row *row,
				   const struct pane *p)
{
	const struct pane words = server_table_words(s, row, p), rates = server_table_rates(s, p);
	bool covers_rates = rates.width > words.width && table_words_lose_fault(row, words.width);

	server_table_draw_figures(s, c, row, p);
	if (covers_rates)
		pane_fill(&rates, STYLE_TEXT);
	if (!s->topology->more.hide_words)
		table_words_draw(row, covers_rates ? &rates : &words);
}

static void draw_node(const struct server_table *s, const struct view_context *c, const struct topo_row *row, const struct pane *p)
{
	int x = draw_tree(p, 0, s->indent, row);
	const struct pane tinted = pane_sub(p, 0, x, 1, p->width);

	x = pane_glyph(p, 0, x, health_style(row->health), health_glyph(row->health)) + 1;
	addr_draw(p, 0, x, s->role_x - 1 - x, row->stale && row->health < HEALTH_WARNING ? STYLE_STALE : STYLE_STRONG, row->name);
	if (!s->topology->more.hide_words)
		pane_text(p, 0, s->role_x, -1, row->odd_role ? STYLE_CRITICAL : row->silent ? STYLE_TEXT : role_style(row->role),
			  server_table_role(s, row));
	draw_letter(p, 0, 0, row);
	draw_words_and_figures(s, c, row, p);
	if (row->health >= HEALTH_WARNING)
		pane_tint(&tinted, 0, health_tint(row->health));
}

/* --- a master with its replicas ------------------------------------------------------------ */

static struct pane cell_of(const struct server_table *s, enum table_part part, const struct pane *p)
{
	return pane_sub(p, 0, s->table.x[part], 1, s->table.width[part]);
}

/* What may be done comes before what it is called. */
static void draw_badges(const struct view_context *c, const struct topo_row *row, const struct pane *cell)
{
	if (!c->settings || cell->width <= 0)
		return;
	const struct view_settings settings = c->settings(c->settings_owner, row->deployment_id);
	int x = 0, room = cell->width - (settings.read_only ? 3 : 0);

	if (settings.label && room > 2)
		x = pane_text(cell, 0, 0, room, STYLE_BADGE, settings.label) + 1;
	if (settings.read_only)
		pane_text(cell, 0, x, -1, STYLE_BADGE, "RO");
}

static void draw_master(const struct server_table *s, const struct view_context *c, const struct topo_row *row, const struct pane *p)
{
	const struct pane name = cell_of(s, PART_NAME, p), badges = cell_of(s, PART_BADGE, p), server = cell_of(s, PART_SERVER, p),
			  replicas = cell_of(s, PART_REPLICAS, p), failover = cell_of(s, PART_FAILOVER, p);
	const struct owned *owned = s->topology->owned;
	int x = pane_glyph(p, 0, 0, health_style(row->health), health_glyph(row->health)) + 1;
	char count[UNITS_BYTES] = "none";

	draw_letter(&name, 0, x, row);
	if (owned)
		pane_textf(&name, 0, x + 2, -1, STYLE_TEXT, "%5zu", row->owner != NONE ? owned[row->owner].slots : 0);
	else
		addr_draw(&name, 0, x, -1, STYLE_STRONG, row->name);
	draw_badges(c, row, &badges);
	addr_draw(&server, 0, 0, -1, STYLE_TEXT, row->server);
	if (row->marks.omits_new_master)
		pane_text(&replicas, 0, 0, -1, STYLE_STRONG, "new");
	if (row->replicas > 0)
		text_format(count, sizeof(count), "%zu/%zu", row->replicas_up, row->replicas);
	if (row->server[0])
		pane_text_right(&replicas, 0, 0, replicas.width, row->replicas_up < row->replicas ? STYLE_WARNING : STYLE_TEXT, count);
	pane_text(&failover, 0, 0, -1, row->failover_style, row->failover);
	draw_words_and_figures(s, c, row, p);
	/* A dead host warns in most rows, so their colour must not drown the cell that differs. */
	if (row->health >= HEALTH_WARNING)
		pane_tint(row->health == HEALTH_CRITICAL ? p : &name, 0, health_tint(row->health));
}

/* --- headings ------------------------------------------------------------------------------ */

/* One fact or both, as there is room. What is in parentheses yields to the second. */
static int draw_heading_state(const struct pane *p, int y, int x, int room, const struct topo_row *row)
{
	enum style_role style = row->health == HEALTH_OK ? STYLE_DIM : STYLE_TEXT;
	const char *aside = row->state + wrap_before_remark(row->state);
	int first = text_width(row->state);

	if (!first || first > room)
		return x;
	if (row->more[0] && first + 2 + text_width(row->more) > room)
		first -= text_width(aside);
	else
		aside = strchr(row->state, '\0');
	x = pane_textf(p, y, x, -1, style, "%.*s", (int)(aside - row->state), row->state);
	if (row->more[0] && first + 2 + text_width(row->more) <= room) {
		x = pane_text(p, y, x, -1, style, "  ");
		x = pane_text(p, y, x, -1, row->more_is_bad ? STYLE_CRITICAL : style, row->more);
	}
	return x + 2;
}

#define READY_FORMS 2
#define READY_BYTES WITH_ADDRESSES(3, 128)

/* Writes "6380 would refuse writes if the master fails", or leaves that form empty, and then the verdict. Returns the form
 * that must fit before other facts are shown. */
static int ready_forms(const struct model *m, const struct topo_row *row, char forms[][READY_BYTES])
{
	const struct topo_chance *c = &row->chance;
	const struct node *next = model_node(m, c->candidate_id);
	const char *verb = c->certain ? "would" : "might";
	char addr[ENDPOINT_TEXT_BYTES];

	if (!c->tells_next) {
		text_format(forms[1], READY_BYTES, "%s", c->verdict ? c->verdict : "");
		return 1;
	}
	text_format(forms[1], READY_BYTES, "next %s %s", verb, c->harm);
	if (!next || server_acts_as_master(next) || (next->is_hidden && !next->member && !access_is_replica(m, next)))
		return 1;
	text_format(forms[0], READY_BYTES, "%s %s %s%s", endpoint_format(&next->addr, addr), verb, c->harm,
		    c->lost ? "" : " if the master fails");
	return 0;
}

#define CAVEAT_BYTES 48

/* Writes " (ACLs not checked)". The brief form leaves out masterauth beside the ACLs. */
static int caveat_text(const struct topo_chance *c, bool is_brief, char out[static CAVEAT_BYTES])
{
	unsigned set = is_brief && (c->uncompared & UNCOMPARED_ACLS) ? UNCOMPARED_ACLS : c->uncompared;

	out[0] = '\0';
	if (set != 0 && !c->tells_next)
		text_format(out, CAVEAT_BYTES, " (%s not checked)", logins_uncompared_text(set));
	return text_width(out);
}

/* A narrow pane has only the mark of the Fleet's column. */
static void draw_caveat(const struct pane *p, int y, int x, const struct topo_chance *c)
{
	char text[CAVEAT_BYTES];
	bool fits = caveat_text(c, false, text) <= p->width - x || caveat_text(c, true, text) <= p->width - x;

	if (text[0])
		pane_text(p, y, x, -1, STYLE_DIM, fits ? text : "*");
}

/* Whether it can fail over comes first: without it no other word of the head matters. */
static void draw_heading(const struct pane *p, int y, const struct view_context *c, const struct topo_row *row, bool has_glyph)
{
	char ready[READY_FORMS][READY_BYTES] = {""}, caveat[CAVEAT_BYTES];
	int x = 0, room, form = 0, least = ready_forms(c->model, row, ready), shortest;

	for (size_t i = 0; i < READY_FORMS; i++)
		view_use_names(c, ready[i], sizeof(ready[i]));
	int caveat_width = caveat_text(&row->chance, true, caveat);

	shortest = text_width(ready[READY_FORMS - 1]) + (caveat_width > 0);
	if (has_glyph)
		x = pane_glyph(p, y, x, health_style(row->health), health_glyph(row->health)) + 1;
	x = draw_letter(p, y, x, row);
	/* A name as long as the pane must not hide what is said of it. */
	room = p->width - x - 2 - (shortest ? shortest : text_width(row->state));
	x = pane_text(p, y, x, room < 14 ? 14 : room, STYLE_TITLE, row->name) + 2;
	room = p->width - x - (shortest ? 2 + text_width(ready[least]) + caveat_width : 0);
	x = draw_heading_state(p, y, x, room, row);
	while (form + 1 < READY_FORMS &&
	       (!ready[form][0] || text_width(ready[form]) > p->width - x))
		form++;
	draw_caveat(p, y, pane_text(p, y, x, -1, row->chance.style, ready[form]), &row->chance);
}

/* --- the pane ------------------------------------------------------------------------------ */

/* The tree's lines pass the words on their way to the next server. */
static void draw_rest_of(const struct server_table *s, const struct topo_row *row, const struct pane *p)
{
	int x = (row->is_folded && !row->lists_replicas ? 0 : s->indent) + 2 * row->depth + 4;
	const struct pane room = pane_sub(p, 0, x, 1, s->width - 1 - x);
	const struct topo_row *next = row + 2 < s->topology->rows + s->topology->count ? row + 2 : NULL;

	for (unsigned d = 1; next && d <= next->depth; d++)
		if (d == next->depth || (next->lines & (1u << d)))
			pane_glyph(p, 0, s->indent + 2 * ((int)d - 1), STYLE_DIM, GLYPH_TREE_LINE);
	table_words_draw_rest(row, server_table_words(s, row, p).width, &room);
}

static bool draw_row(void *owner, size_t index, const struct pane *p)
{
	struct drawing *d = owner;
	struct topo_row *row = &d->topology->rows[index];
	const struct pane line = list_room(&d->topology->view.list, p);

	topology_fill_row(d->topology, row, d->context);
	if (row->kind == ROW_NODE)
		draw_node(&d->layout, d->context, row, p);
	else if (row->kind == ROW_WORDS)
		draw_rest_of(&d->layout, row - 1, p);
	else if (row->kind == ROW_GROUP && row->is_folded)
		draw_master(&d->layout, d->context, row, p);
	else if (row->kind == ROW_NOTE)
		sentence_draw(&line, 0, pane_glyph(p, 0, 0, health_style(row->health), health_glyph(row->health)) + 1, -1,
			      health_style(row->health), row->state);
	else
		draw_heading(&line, 0, d->context, row, row->can_fold || d->topology->form == FORM_FOLDED);
	return true;
}

void topology_draw_flat_row(const struct topology *t, const struct view_context *c, const struct pane *p,
			    const struct topo_row *row)
{
	struct server_table s;

	server_table_lay_out(&s, t, c, p->width);
	draw_node(&s, c, row, p);
}

void topology_draw_flat_titles(const struct topology *t, const struct view_context *c, const struct pane *p, int from)
{
	struct server_table s;

	server_table_lay_out(&s, t, c, p->width);
	table_draw_titles(&s.table, NULL, p, from);
}

/* The titles get a row of their own only if that costs no form and no room for notes. */
static bool has_title_row(const struct topology *t, const struct view_context *c, int height)
{
	if (t->is_list)
		return height >= 3;
	return height >= TITLED_FROM || (!t->is_fleet && (size_t)height > topology_steady_rows(c, FORM_FULL) + NOTE_ROWS);
}

static void draw_titles(const struct server_table *s, const struct pane *p, const struct pane *in, bool has_row)
{
	const struct view *v = &s->topology->view;
	const struct pane line = has_row ? pane_sub(in, 0, 0, 1, in->width) : pane_sub(p, 0, 1, in->y > p->y, in->width);
	int title = 1 + text_width(v->ops->title) + (v->filter[0] ? 3 + text_width(v->filter) : 0) +
		    (s->topology->caption[0] ? 2 + text_width(s->topology->caption) : 0);

	table_draw_titles(&s->table, &v->list, &line, has_row ? 0 : title);
	if (has_row && s->topology->form != FORM_FOLDED && !s->topology->more.hide_words) {
		pane_text(&line, 0, s->role_x, -1, STYLE_DIM, "role");
		pane_text(&line, 0, s->state_x, s->table.x[PART_WORDS] + s->table.width[PART_WORDS] - s->state_x, STYLE_DIM, "state");
	}
}

/* Names the order unless a column's title does. In the frame, the pane's title covers the first. */
static void write_order(struct topology *t, const struct view_context *c, const struct pane *p)
{
	int frame = view_is_framed(p->height, p->width);
	bool is_name = t->order == COLUMN_ADDRESS;
	struct server_table s;

	server_table_lay_out(&s, t, c, p->width - 2 * frame);
	if (is_name ? has_title_row(t, c, p->height - 2 * frame)
		    : s.table.sorted && s.table.width[s.table.sorted - s.columns] > 0)
		return;
	text_format(t->caption, sizeof(t->caption), "by %s %s", is_name ? "name" : node_column_names[t->order],
		    glyph_text(p->screen, table_order_descends(t) ? GLYPH_MORE_DOWN : GLYPH_MORE_UP));
}

static void rebuild_with_words(struct topology *t, struct server_table *s, const struct view_context *c, const struct pane *rows)
{
	view_rebuild(&t->view, c);
	server_table_lay_out(s, t, c, rows->width);
	table_words_add_rows(t, s, c, rows);
}

/* Words get the rows of healthy Sentinels. Those that would push a master out of sight also get the rows of replicas. */
static void add_words(struct topology *t, struct server_table *s, const struct view_context *c, const struct pane *rows)
{
	t->words_need_rows = !table_words_add_rows(t, s, c, rows);
	if (t->words_need_rows && t->form == FORM_FOLDED && t->sentinel_rows > 0)
		rebuild_with_words(t, s, c, rows);
	while (t->count > (size_t)rows->height && t->replica_rows > 0) {
		t->word_rows += t->count - (size_t)rows->height;
		rebuild_with_words(t, s, c, rows);
	}
	t->words_need_rows = false;
	t->word_rows = 0;
}

void topology_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct topology *t = topology_of(v);

	if (!t->is_list) /* the list writes its own caption */
		t->caption[0] = '\0';
	if (!t->is_list && v->is_sorted)
		write_order(t, c, p);
	const struct pane in = view_frame(v, p, t->caption, focused);
	bool titled = has_title_row(t, c, in.height);
	const struct pane rows = pane_sub(&in, titled, 0, in.height - titled, in.width);
	bool refits = (t->height != rows.height || t->width != rows.width) &&
		      (t->form != FORM_FULL || t->count > (size_t)rows.height || t->has_word_rows);
	struct drawing d = {.topology = t, .context = c};

	t->height = rows.height;
	t->width = rows.width;
	if (refits)
		view_rebuild(v, c);
	if (c->frozen && !t->is_fleet)
		topology_fill_all(t, c);
	if (t->count == 0) {
		view_say(&in, STYLE_DIM, v->filter[0] ? "nothing matches the filter" : "no answer yet");
		return;
	}
	server_table_lay_out(&d.layout, t, c, in.width);
	if (!t->has_word_rows && !t->more.hide_words)
		add_words(t, &d.layout, c, &rows);
	t->has_word_rows = true;
	d.layout.table.owner = &d;
	d.layout.table.line = draw_row;
	draw_titles(&d.layout, p, &in, titled);
	list_layout(&v->list, rows.height);
	table_draw(&d.layout.table, &v->list, &rows, focused);
}

int topology_pane_height(size_t rows)
{
	return (int)(rows < 1000 ? rows : 1000) + 2 + (rows >= TITLED_FROM);
}

int topology_wanted_height(const struct view *v, const struct view_context *c, int width)
{
	size_t rows = topology_steady_rows(c, FORM_FULL);

	(void)v;
	(void)width;
	return (int)(rows < 1000 ? rows : 1000) + NOTE_ROWS + 3; /* the frame and the titles */
}
