/* The cursor of the slot map. It follows the selected row, and selects the row of its slots. */
#include "base/text.h"
#include "base/units.h"
#include "views/slots/slots_private.h"

struct slot_range slots_range_at(const struct slots *s, unsigned slot)
{
	enum slot_mark mark = slots_mark(s, slot);
	uint16_t rank = s->rank_of[slot];
	unsigned first = slot, end = slot + 1;

	while (first > 0 && s->rank_of[first - 1] == rank && slots_mark(s, first - 1) == mark)
		first--;
	while (end < SLOT_COUNT && s->rank_of[end] == rank && slots_mark(s, end) == mark)
		end++;
	return (struct slot_range){.first = (uint16_t)first, .last = (uint16_t)(end - 1)};
}

struct slot_range slots_cursor_range(const struct slots *s)
{
	struct slot_range range = slots_range_at(s, s->cursor);
	unsigned first;

	if (!slots_heat_is_shown(s) || s->cell_slots == 0)
		return range;
	first = s->cursor / s->cell_slots * s->cell_slots;
	if (first > range.first)
		range.first = (uint16_t)first;
	if (first + s->cell_slots <= range.last)
		range.last = (uint16_t)(first + s->cell_slots - 1);
	return range;
}

void slots_cursor_set(struct slots *s, unsigned slot)
{
	unsigned first = slots_range_at(s, slot).first;

	for (size_t i = 0; i < s->row_count; i++) {
		const struct legend_row *row = &s->rows[i];

		if (row->kind == LEGEND_OWNER ? row->rank != s->rank_of[slot] : row->slot != first)
			continue;
		list_select_id(&s->view.list, row->id);
		break;
	}
	s->cursor = slot;
	s->cursor_row = s->view.list.selected_id;
}

void slots_cursor_follow(struct slots *s)
{
	const struct list *l = &s->view.list;
	const struct legend_row *row;
	uint16_t rank = s->rank_of[s->cursor];

	if (l->selected >= s->row_count)
		return;
	row = &s->rows[l->selected];
	if (row->id != s->cursor_row ||
	    (row->kind == LEGEND_OWNER && rank != RANK_NONE && rank != row->rank))
		s->cursor = row->slot;
	s->cursor_row = row->id;
}

void slots_cursor_move(struct slots *s, bool forward)
{
	struct slot_range range;

	slots_cursor_follow(s);
	range = slots_cursor_range(s);
	slots_cursor_set(s,
			 (forward ? range.last + 1u : range.first + SLOT_COUNT - 1u) % SLOT_COUNT);
}

static void draw_load(const struct owner *o, const struct pane *p, int x)
{
	char value[UNITS_BYTES], text[UNITS_BYTES + 16];

	if (o->ops == FACT_UNKNOWN)
		return;
	text_format(text, sizeof(text), "shard: %s ops/s", units_count(units_calm(o->ops), value));
	if (slots_append_text(p, x, STYLE_TEXT, text) == x)
		return;
	x += 2 + text_width(text);
	text_format(text, sizeof(text), "%s key%s", units_count(units_calm(o->keys), value),
		    o->keys == 1 ? "" : "s");
	x = slots_append_text(p, x, STYLE_TEXT, text);
	slots_append_text(p, x, STYLE_TEXT, units_bytes(o->memory_bytes, value));
}

void slots_cursor_draw(const struct slots *s, const struct pane *p)
{
	struct slot_range range = slots_cursor_range(s);
	enum slot_mark mark = slots_mark(s, s->cursor);
	int x = pane_glyph(p, 0, 0, STYLE_STRONG, GLYPH_CURSOR) + 1;
	char text[SENTENCE_BYTES];
	const struct owner *o;

	if (range.first == range.last)
		x = pane_textf(p, 0, x, -1, STYLE_STRONG, "slot %u", range.first);
	else
		x = pane_textf(p, 0, x, -1, STYLE_STRONG, "slots %u-%u", range.first, range.last);
	if (mark != MARK_SERVED)
		x = slots_append_text(p, x, slot_symbols[mark].role, slot_symbols[mark].name);
	if (mark == MARK_UNCOVERED)
		return;
	o = &s->owners[s->rank_of[s->cursor]];
	text_format(text, sizeof(text), "%c %s", owner_letter(o->letter), o->addr);
	short_names_apply(&s->names, text, sizeof(text));
	x = slots_append_text(p, x, STYLE_TEXT, owner_has_letter(o->letter) ? text : text + 2);
	if (slots_heat_sum(s, range, text, sizeof(text)))
		x = slots_append_text(p, x, STYLE_STRONG, text);
	draw_load(o, p, x);
}
