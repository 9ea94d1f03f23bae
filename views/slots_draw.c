/* The slot map, its summary and its legend, drawn. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "views/slots_private.h"

#define HEAT_CELLS  512 /* 32 slots in each */
#define LABEL_WIDTH 6   /* "16384 " at the left of each map row */

struct cell {
	unsigned first, end;
	enum slot_state state;
	bool open, half, found;
	uint16_t rank;
};

static struct cell cell_of(const struct slots *s, unsigned first, unsigned end)
{
	struct cell cell = {.first = first, .end = end, .state = SLOT_OK, .rank = RANK_NONE};
	bool fail = false, refused = false, pfail = false;

	if (s->found == FOUND_SLOT || s->found == FOUND_KEY)
		cell.found = s->found_slot >= first && s->found_slot < end;
	for (unsigned slot = first; slot < end; slot++) {
		uint16_t r = s->rank_of[slot];

		if (r == RANK_NONE) {
			cell.state = SLOT_UNCOVERED;
			return cell;
		}
		if (cell.rank == RANK_NONE)
			cell.rank = r;
		cell.open |= (s->open[slot / 8] >> (slot % 8)) & 1;
		cell.half |= (s->half[slot / 8] >> (slot % 8)) & 1;
		if (slot > first && r == s->rank_of[slot - 1])
			continue;
		cell.found |= s->owners[r].found;
		fail |= s->owners[r].state == SLOT_FAIL;
		refused |= s->owners[r].state == SLOT_REFUSED;
		pfail |= s->owners[r].state == SLOT_PFAIL;
	}
	cell.state = fail ? SLOT_FAIL : refused ? SLOT_REFUSED : pfail ? SLOT_PFAIL : SLOT_OK;
	return cell;
}

static void draw_cell(const struct slots *s, const struct pane *p, int y, int x,
		      const struct cell *cell)
{
	char letter[2] = {0, 0};

	if (cell->state == SLOT_UNCOVERED) {
		pane_text(p, y, x, 1, STYLE_ALERT_CRITICAL, "!");
	} else if (cell->state == SLOT_FAIL) {
		pane_glyph(p, y, x, STYLE_CRITICAL, GLYPH_DOWN);
	} else if (cell->state == SLOT_PFAIL) {
		pane_text(p, y, x, 1, STYLE_ALERT_WARNING, "?");
	} else if (cell->open) {
		pane_glyph(p, y, x, cell->half ? STYLE_WARNING : STYLE_NOTICE, GLYPH_ARROW);
	} else if (cell->rank != RANK_NONE) {
		const struct owner *o = &s->owners[cell->rank];
		enum style_role role = cell->state == SLOT_REFUSED || o->silent
					   ? STYLE_CRITICAL
					   : owner_style(o->letter);

		letter[0] = owner_letter(o->letter);
		if (slots_heat_is_shown(s))
			slots_heat_cell(s, p, y, x, cell->first, cell->end, role);
		else
			pane_text(p, y, x, 1, role, letter);
	}
}

/* Slots a cell stands for when the map has this room. */
static unsigned slots_per_cell(int rows, int columns)
{
	unsigned cells;

	if (rows < 1 || columns < 1)
		return SLOT_COUNT;
	cells = (unsigned)rows * (unsigned)columns;
	return cells >= SLOT_COUNT ? 1 : (SLOT_COUNT + cells - 1) / cells;
}

static int map_columns(int width)
{
	int columns = width - LABEL_WIDTH - 1;

	return columns > 256 ? 256 : columns;
}

/* Rows that the map really takes of those it may have. */
static int map_rows(int rows, int columns)
{
	unsigned per_row;

	if (rows < 1 || columns < 1)
		return 0;
	per_row = slots_per_cell(rows, columns) * (unsigned)columns;
	return (int)((SLOT_COUNT + per_row - 1) / per_row);
}

int slots_map_cells(const struct slots *s)
{
	int cells = (int)(s->runs * SLOTS_CELLS_A_RUN);

	return slots_heat_is_shown(s) && cells < HEAT_CELLS ? HEAT_CELLS : cells;
}

/* As high as it helps: a few cells for each stretch of slots, and the shards have the rest. */
static int map_height(const struct slots *s, int room, int columns)
{
	int cells = slots_map_cells(s), wanted = columns > 0 ? cells / columns + 1 : 0;
	int most = room - ((int)s->row_count < (room + 1) / 2 ? (int)s->row_count : (room + 1) / 2);

	return wanted < most ? wanted : most;
}

static void draw_map(const struct slots *s, const struct pane *p, int columns)
{
	unsigned per = slots_per_cell(p->height, columns);

	for (int y = 0; y < p->height; y++) {
		unsigned row_first = (unsigned)y * (unsigned)columns * per;

		if (row_first >= SLOT_COUNT)
			return;
		pane_textf(p, y, 0, LABEL_WIDTH - 1, STYLE_DIM, "%5u", row_first);
		for (int x = 0; x < columns; x++) {
			unsigned first = row_first + (unsigned)x * per, end = first + per;
			struct cell cell;

			if (first >= SLOT_COUNT)
				break;
			if (end > SLOT_COUNT)
				end = SLOT_COUNT;
			cell = cell_of(s, first, end);
			draw_cell(s, p, y, LABEL_WIDTH + x, &cell);
			if (cell.found)
				pane_restyle(p, y, LABEL_WIDTH + x, 1, STYLE_MATCH);
		}
	}
}

/* What is bad first: a narrow pane leaves out what comes last, and nothing by half. */
static int summary_say(const struct pane *p, int x, enum style_role role, const char *text)
{
	int at = x > 0 ? x + 2 : 0;

	if (at + text_width(text) > p->width && x > 0)
		return x;
	return pane_text(p, 0, at, -1, role, text);
}

/* With full coverage asked for, one lost slot makes all masters refuse their clients. */
static int draw_none_served(const struct slots *s, const struct pane *p, int x)
{
	size_t lost = s->uncovered + s->failing;
	char text[80] = "no key is served";

	if (lost > 0 && lost < SLOT_COUNT)
		snprintf(text, sizeof(text), "no key is served: %zu slot%s no master", lost,
			 lost == 1 ? " has" : "s have");
	/* Where that does not fit. */
	if (x + 2 + text_width(text) > p->width)
		text[strlen("no key is served")] = '\0';
	return summary_say(p, x, STYLE_CRITICAL, text);
}

static int draw_unserved(const struct slots *s, const struct pane *p, int x, size_t served)
{
	char text[64];

	if (served == 0)
		return draw_none_served(s, p, x);
	if (s->uncovered) {
		snprintf(text, sizeof(text), "! %zu without a master", s->uncovered);
		x = summary_say(p, x, STYLE_CRITICAL, text);
	}
	if (s->failing) {
		snprintf(text, sizeof(text), "%s %zu failed", glyph_text(p->screen, GLYPH_DOWN),
			 s->failing);
		x = summary_say(p, x, STYLE_CRITICAL, text);
	}
	if (s->refused) {
		snprintf(text, sizeof(text), "%s %zu refused", glyph_text(p->screen, GLYPH_DOWN),
			 s->refused);
		x = summary_say(p, x, STYLE_CRITICAL, text);
	}
	snprintf(text, sizeof(text), "%zu of %d slots served", served, SLOT_COUNT);
	return summary_say(p, x, STYLE_CRITICAL, text);
}

static void draw_heat_legend(const struct slots *s, const struct pane *p, int x)
{
	char pieces[SLOTS_LEGEND_MAX][SLOTS_LEGEND_BYTES];
	size_t count = slots_heat_legend(s, p, pieces);

	for (size_t i = 0; i < count; i++)
		x = summary_say(p, x, i == 0 && count > 1 ? STYLE_TEXT : STYLE_DIM, pieces[i]);
}

static void draw_summary(struct slots *s, const struct view_context *c, const struct pane *p,
			 unsigned per)
{
	size_t served = SLOT_COUNT - s->uncovered - s->failing - s->refused;
	char text[64];
	int x = 0;

	if (s->found != FOUND_NOTHING) {
		slots_found_draw(s, c, p);
		return;
	}
	if (s->down) {
		/* Since when, the headline says. */
		x = pane_text(p, 0, x, -1, STYLE_ALERT_CRITICAL,
			      p->width < 50 ? " DOWN " : " CLUSTER DOWN ") -
		    1;
	}
	/* The cluster takes its node-timeout to notice what a broken connection shows at once. */
	snprintf(text, sizeof(text), "%zu slots: owner does not answer", s->silent);
	if (served < SLOT_COUNT)
		x = draw_unserved(s, p, x, served);
	else if (s->silent)
		x = summary_say(p, x, STYLE_CRITICAL, text);
	else
		x = summary_say(p, x, STYLE_OK,
				s->suspected ? "all slots still served" : "all slots served");
	snprintf(text, sizeof(text), "? %zu suspected", s->suspected);
	if (s->suspected)
		x = summary_say(p, x, STYLE_WARNING, text);
	if (s->by != SLOTS_BY_OWNER) {
		draw_heat_legend(s, p, x);
		return;
	}
	snprintf(text, sizeof(text), "1 cell = %u slot%s", per, per > 1 ? "s" : "");
	summary_say(p, x, STYLE_DIM, text);
}

static bool is_unserved(enum slot_state state)
{
	return state == SLOT_FAIL || state == SLOT_REFUSED;
}

const char *slots_owner_state_text(const struct owner *o)
{
	if (o->state == SLOT_FAIL)
		return "FAILED";
	if (o->state == SLOT_REFUSED)
		return "refused";
	if (o->state == SLOT_PFAIL)
		return "suspected";
	return o->silent ? "no answer" : "ok";
}

enum health slots_owner_health(const struct owner *o)
{
	if (is_unserved(o->state))
		return HEALTH_CRITICAL;
	if (o->state == SLOT_PFAIL)
		return health_worse(o->health, HEALTH_WARNING);
	return o->health == HEALTH_UNKNOWN ? HEALTH_OK : o->health;
}

static enum style_role packed_style(const struct owner *o)
{
	enum health h = slots_owner_health(o);

	return h == HEALTH_OK ? STYLE_TEXT : health_style(h);
}

/* Too few rows for one each: letters and addresses side by side. */
static void draw_packed(const struct slots *s, const struct pane *p)
{
	int x = 0, y = 0;

	for (size_t r = 0; r < s->owner_count && y < p->height; r++) {
		const struct owner *o = &s->owners[r];
		char letter[2] = {owner_letter(o->letter), '\0'};
		int width = text_width(o->addr) + 4;

		if (x > 0 && x + width > p->width + 2) {
			x = 0;
			y++;
		}
		if (y >= p->height)
			return;
		x = pane_text(p, y, x, 1, owner_style(o->letter), letter) + 1;
		if (o->state != SLOT_OK || o->troubled) /* never by colour alone */
			pane_glyph(p, y, x - 1, packed_style(o),
				   is_unserved(o->state) ? GLYPH_DOWN : GLYPH_WARNING);
		x = pane_text(p, y, x, -1, packed_style(o), o->addr) + 2;
	}
}

static void draw_legend(struct slots *s, const struct view_context *c, const struct pane *p,
			bool focused)
{
	if (p->height <= 0)
		return;
	if (!focused && s->troubles == 0 && (size_t)p->height < s->row_count) {
		draw_packed(s, p);
		return;
	}
	slots_table_draw(s, c, p, focused);
}

void slots_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct slots *s = (struct slots *)(void *)v;
	struct pane in = view_frame(v, p, slots_title(s), focused), map, legend;
	int columns = map_columns(in.width), rows;

	if (!s->known) {
		view_say(&in, STYLE_DIM, "no cluster node has reported its slots yet");
		return;
	}
	rows = map_rows(map_height(s, in.height - 1, columns), columns);
	map = pane_sub(&in, 1, 0, rows, in.width);
	legend = pane_sub(&in, 1 + rows, 0, in.height - 1 - rows, in.width);
	draw_summary(s, c, &in, slots_per_cell(rows, columns));
	draw_map(s, &map, columns);
	draw_legend(s, c, &legend, focused);
}
