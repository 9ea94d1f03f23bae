/* Draws the slot map. The 16384 slots run from left to right in one or more lanes. A column of a
 * lane is a cell; it shows the worst state of its slots, so a single bad slot is always visible. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "views/slots/slots_private.h"

#define CELLS_PER_RANGE 6
#define HEAT_CELLS      128
#define LANE_ROWS_MAX   16 /* a higher lane is split, which doubles the resolution */
#define LANE_ROWS_AXIS  4  /* lower lanes have slot numbers at their left instead of an axis */
#define MARGIN          6  /* width of the slot numbers left of a lane */
#define TICK_COLUMNS    12 /* the least distance between two numbers on an axis */
#define HATCH           3  /* columns between the lines over refused slots */
#define LABEL_LINES     3

const struct slot_symbol slot_symbols[MARK_COUNT] = {
    [MARK_SERVED] = {"", "", STYLE_TEXT, ""},
    [MARK_REFUSED] = {"/", "/", STYLE_ROW_CRITICAL, "refused"},
    [MARK_MIGRATING] = {"→", ">", STYLE_STRONG, "migrating"},
    [MARK_HALF_OPEN] = {"≠", "%", STYLE_WARNING, "half-open"},
    [MARK_SILENT] = {"?", "?", STYLE_ALERT_CRITICAL, "no answer"},
    [MARK_SUSPECTED] = {"?", "?", STYLE_ALERT_WARNING, "suspected"},
    [MARK_FAILED] = {"✖", "X", STYLE_ALERT_CRITICAL, "failed"},
    [MARK_UNCOVERED] = {"!", "!", STYLE_CRITICAL, "uncovered"},
};

struct cell {
	unsigned first, end;
	unsigned slot; /* the first slot with the cell's worst state */
	enum slot_mark mark;
	bool found;
};

struct lane {
	const struct slots *slots;
	struct pane pane; /* without axis and margin */
	unsigned first, end;
	bool has_axis;
	const struct slot_range *cursor; /* or NULL */
};

enum slot_mark slots_mark(const struct slots *s, unsigned slot)
{
	const struct owner *o;

	if (s->rank_of[slot] == RANK_NONE)
		return MARK_UNCOVERED;
	o = &s->owners[s->rank_of[slot]];
	if (o->state == SLOT_FAIL)
		return MARK_FAILED;
	if (o->state == SLOT_PFAIL)
		return MARK_SUSPECTED;
	if (o->silent)
		return MARK_SILENT;
	if ((s->open[slot / 8] >> (slot % 8)) & 1)
		return (s->half[slot / 8] >> (slot % 8)) & 1 ? MARK_HALF_OPEN : MARK_MIGRATING;
	return o->state == SLOT_REFUSED ? MARK_REFUSED : MARK_SERVED;
}

int slots_mark_draw(const struct pane *p, int y, int x, enum slot_mark mark)
{
	const struct slot_symbol *symbol = &slot_symbols[mark];

	return pane_text(p, y, x, 1, symbol->role,
			 screen_is_ascii(p->screen) ? symbol->ascii : symbol->utf8);
}

/* --- cells --------------------------------------------------------------------------------- */

static struct cell cell_bounds(const struct lane *l, int x)
{
	unsigned count = l->end - l->first, width = (unsigned)l->pane.width;
	unsigned first = l->first + (unsigned)x * count / width;
	unsigned end = l->first + ((unsigned)x + 1) * count / width;

	return (struct cell){.first = first, .end = end > first ? end : first + 1, .slot = first};
}

static struct cell cell_at(const struct lane *l, int x)
{
	const struct slots *s = l->slots;
	struct cell cell = cell_bounds(l, x);

	if (s->found == FOUND_SLOT || s->found == FOUND_KEY)
		cell.found = s->found_slot >= cell.first && s->found_slot < cell.end;
	for (unsigned slot = cell.first; slot < cell.end; slot++) {
		enum slot_mark mark = slots_mark(s, slot);

		cell.found |= mark != MARK_UNCOVERED && s->owners[s->rank_of[slot]].found;
		if (mark <= cell.mark)
			continue;
		cell.mark = mark;
		cell.slot = slot;
	}
	return cell;
}

static bool has_cursor(const struct lane *l, const struct cell *cell)
{
	return l->cursor && l->cursor->first < cell->end && l->cursor->last >= cell->first;
}

static const struct owner *owner_of(const struct lane *l, const struct cell *cell)
{
	return &l->slots->owners[l->slots->rank_of[cell->slot]];
}

static enum style_role fill_of(const struct lane *l, const struct cell *cell)
{
	if (cell->mark != MARK_SERVED)
		return slot_symbols[cell->mark].role;
	return cell->found ? STYLE_MATCH : style_fill(owner_of(l, cell)->colour);
}

static void draw_cell(const struct lane *l, int x, const struct cell *cell)
{
	struct pane column = pane_sub(&l->pane, 0, x, l->pane.height, 1);
	bool is_cursor = !l->has_axis && has_cursor(l, cell);

	if (cell->mark != MARK_SERVED) {
		for (int y = 0; y < column.height; y++)
			if (cell->mark != MARK_REFUSED || column.height < HATCH ||
			    (x + y) % HATCH == 0)
				slots_mark_draw(&column, y, 0, cell->mark);
		if (is_cursor && cell->mark < MARK_SILENT)
			pane_restyle(&column, column.height - 1, 0, 1, STYLE_SELECTED);
		if (cell->found && column.height > 1)
			pane_restyle(&column, column.height - 1, 0, 1, STYLE_MATCH);
	} else if (slots_heat_is_shown(l->slots)) {
		slots_heat_cell(l->slots, &column, cell->first, cell->end,
				owner_of(l, cell)->colour);
		if (is_cursor || cell->found)
			pane_restyle(&column, column.height - 1, 0, 1, STYLE_MATCH);
	} else if (is_cursor || cell->found) {
		for (int y = 0; y < column.height; y++)
			pane_glyph(&column, y, 0, cell->found ? STYLE_MATCH : STYLE_STRONG,
				   GLYPH_CURSOR);
	} else {
		pane_solid(&column, fill_of(l, cell));
	}
}

/* --- labels -------------------------------------------------------------------------------- */

/* The letter and the address of a shard, as far as they fit. */
static void name_text(const struct slots *s, const struct owner *o, int width,
		      char out[static SENTENCE_BYTES])
{
	char letter[2] = {0};

	if (owner_has_letter(o->letter))
		letter[0] = owner_letter(o->letter);
	text_format(out, SENTENCE_BYTES, "%s%s%s", letter, letter[0] ? " " : "", o->addr);
	short_names_apply(&s->names, out, SENTENCE_BYTES);
	if (text_width(out) + 4 > width)
		text_format(out, SENTENCE_BYTES, "%s", letter);
}

/* Labels the block of equal cells from column `from` to `to` - 1. Its edges stay visible. */
static void draw_label(const struct lane *l, int from, int to, const struct cell *cell)
{
	char lines[LABEL_LINES][SENTENCE_BYTES];
	int width = to - from, count = 0;

	if (width < (cell->mark == MARK_SERVED ? 3 : 8) ||
	    (cell->mark == MARK_SERVED && slots_heat_is_shown(l->slots)))
		return;
	if (cell->mark != MARK_UNCOVERED) {
		name_text(l->slots, owner_of(l, cell), width, lines[0]);
		count += lines[0][0] != '\0';
	}
	if (cell->mark != MARK_SERVED && text_width(slot_symbols[cell->mark].name) + 4 <= width)
		text_format(lines[count++], SENTENCE_BYTES, "%s", slot_symbols[cell->mark].name);
	if (count < l->pane.height && width >= (int)strlen("  10000-16383  ")) {
		struct slot_range range = slots_range_at(l->slots, cell->slot);
		struct cell last = cell_bounds(l, to - 1);

		if (range.last >= last.first) /* else the block consists of several ranges */
			text_format(lines[count++], SENTENCE_BYTES, "%u-%u", range.first,
				    range.last);
	}
	count = count < l->pane.height ? count : l->pane.height;
	for (int i = 0; i < count; i++) {
		const char *pad = width >= 8 ? " " : "";
		int x = from + (width - text_width(lines[i])) / 2 - (int)strlen(pad);

		pane_textf(&l->pane, (l->pane.height - count) / 2 + i, x, -1, fill_of(l, cell),
			   "%s%s%s", pad, lines[i], pad);
	}
}

/* --- lanes --------------------------------------------------------------------------------- */

/* Returns a bit for each enum slot_mark that it drew. */
static unsigned draw_lane(const struct lane *l)
{
	const uint16_t *rank_of = l->slots->rank_of;
	struct cell block = cell_at(l, 0);
	unsigned marks = 0;
	int from = 0;

	for (int x = 0; x < l->pane.width; x++) {
		struct cell cell = cell_at(l, x);

		draw_cell(l, x, &cell);
		marks |= 1u << cell.mark;
		if (cell.mark == block.mark && cell.found == block.found &&
		    rank_of[cell.slot] == rank_of[block.slot])
			continue;
		draw_label(l, from, x, &block);
		block = cell;
		from = x;
	}
	draw_label(l, from, l->pane.width, &block);
	return marks;
}

/* The axis is heavy below the cursor's range. */
static void draw_axis(const struct lane *l, const struct pane *p)
{
	unsigned count = l->end - l->first, width = (unsigned)p->width, step = 1;
	char last[16];
	int end = p->width - snprintf(last, sizeof(last), "%u", l->end - 1), cursor_x = -1;

	for (int x = 0; x < p->width; x++) {
		struct cell cell = cell_bounds(l, x);

		pane_glyph(p, 0, x, STYLE_BORDER,
			   has_cursor(l, &cell) ? GLYPH_PLAYED : GLYPH_TREE_DASH);
		if (!has_cursor(l, &cell))
			continue;
		pane_restyle(p, 0, x, 1, STYLE_STRONG);
		if (cursor_x < 0 || cell.first <= (l->cursor->first + l->cursor->last) / 2u)
			cursor_x = x;
	}
	while (step * width < TICK_COLUMNS * count)
		step *= 2;
	for (unsigned offset = 0; offset < count; offset += step) {
		char text[16];
		int x = (int)(offset * width / count);
		int after = x + snprintf(text, sizeof(text), "%u", l->first + offset);

		if (after < end && (cursor_x < x || cursor_x >= after))
			pane_text(p, 0, x, -1, STYLE_DIM, text);
	}
	if (cursor_x < end)
		pane_text(p, 0, end, -1, STYLE_DIM, last);
	if (cursor_x >= 0)
		pane_glyph(p, 0, cursor_x, STYLE_STRONG, GLYPH_CURSOR);
}

int slots_map_lanes(const struct slots *s, int width)
{
	int cells = (int)s->runs * CELLS_PER_RANGE;

	if (slots_heat_is_shown(s) && cells < HEAT_CELLS)
		cells = HEAT_CELLS;
	return width > 0 && cells > width ? (cells + width - 1) / width : 1;
}

/* Lanes with an axis come in powers of two, so they start at round slot numbers. Without an axis,
 * the count divides the pane's height. */
static int lane_count(const struct slots *s, const struct pane *p)
{
	int wanted = slots_map_lanes(s, p->width), lanes = 1;

	while (lanes < wanted || p->height / lanes > LANE_ROWS_MAX)
		lanes *= 2;
	if (lanes == 1 || p->height / lanes >= LANE_ROWS_AXIS)
		return lanes;
	lanes = wanted < p->height ? wanted : p->height;
	while (p->height % lanes != 0)
		lanes++;
	return lanes;
}

unsigned slots_map_draw(struct slots *s, const struct pane *p, bool with_cursor)
{
	struct lane l = {.slots = s};
	struct slot_range cursor;
	unsigned marks = 0;
	int lanes, margin;

	if (p->height < 1 || p->width <= MARGIN)
		return 0;
	lanes = lane_count(s, p);
	l.has_axis = p->height / lanes >= (lanes == 1 ? 2 : LANE_ROWS_AXIS);
	margin = l.has_axis || lanes == 1 ? 0 : MARGIN;
	s->cell_slots = (SLOT_COUNT - 1) / (unsigned)(lanes * (p->width - margin)) + 1;
	cursor = slots_cursor_range(s);
	l.cursor = with_cursor ? &cursor : NULL;
	for (int i = 0; i < lanes; i++) {
		int top = i * p->height / lanes, end = (i + 1) * p->height / lanes;
		struct pane axis = pane_sub(p, end - 1, 0, 1, p->width);

		l.first = (unsigned)(i * SLOT_COUNT / lanes);
		l.end = (unsigned)((i + 1) * SLOT_COUNT / lanes);
		l.pane = pane_sub(p, top, margin, end - top - l.has_axis, p->width - margin);
		marks |= draw_lane(&l);
		if (l.has_axis)
			draw_axis(&l, &axis);
		pane_textf(p, top, 0, margin, STYLE_DIM, "%5u", l.first);
		if (margin > 0 && has_cursor(&l, &(struct cell){.first = l.first, .end = l.end}))
			pane_glyph(p, top, margin - 1, STYLE_STRONG, GLYPH_CURSOR);
	}
	return marks;
}
