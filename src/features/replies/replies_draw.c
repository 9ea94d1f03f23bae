/* Draws the Replies screen: its tabs, the visible lines, the legend and the footer. */
#include "base/text.h"
#include "features/replies/replies_private.h"

/* Commands of one family share their first word: "SENTINEL  MASTERS  REPLICAS". Returns the end of
 * the active tab. */
static int draw_tabs_from(const struct replies *r, const struct pane *p, size_t first)
{
	int x = 1, active_end = 0;

	pane_fill(p, STYLE_TEXT);
	for (size_t i = first; i < r->tab_count; i++) {
		const struct reply_tab *tab = r->tabs[i];

		if (tab->family[0] &&
		    (i == first || strcmp(tab->family, r->tabs[i - 1]->family) != 0))
			x = pane_textf(p, 0, x + 2, -1, STYLE_DIM, "%s:", tab->family);
		const struct pane label = pane_sub(p, 0, x, 1, text_width(tab->name) + 2);

		pane_textf(&label, 0, 0, -1, i == r->tab ? STYLE_TAB_ACTIVE : STYLE_TAB, " %s ",
			   tab->name);
		pane_hot(&label, HOT_REPLY_TAB, tab->question);
		x += text_width(tab->name) + 2;
		if (i == r->tab)
			active_end = x;
	}
	return active_end;
}

static void draw_line(const struct reply_line *line, const struct pane *p)
{
	if (line->differs)
		pane_glyph(p, 0, 0, STYLE_STRONG, GLYPH_DIFFERS);
	if (line->has_changed)
		pane_glyph(p, 0, 1, STYLE_NOTICE, GLYPH_MARK_NOTICE);
	for (const struct reply_piece *piece = line->pieces; piece; piece = piece->next)
		pane_text(p, 0, piece->x, -1, piece->style, piece->text);
}

static void draw_lines(struct replies *r, const struct pane *p, bool focused)
{
	struct list *l = &r->view.list;
	int width = p->width / r->strips;
	const struct pane other_strips = pane_sub(p, 0, width, p->height, p->width - width);

	list_layout(l, p->height * r->strips);
	for (int i = 0; i < l->page && list_row_at(l, i) < r->line_count; i++) {
		const struct pane room =
		    pane_sub(p, i % p->height, i / p->height * width, 1, width - 1);
		size_t line = list_row_at(l, i);

		draw_line(&r->lines[line], &room);
		if (line < l->pinned)
			continue;
		if (focused && line == l->selected)
			pane_restyle(&room, 0, 0, room.width, STYLE_SELECTED);
		if (!text_equal(r->view.filter, r->evidence))
			filter_mark(r->view.filter, &r->view.filter_state, &room);
	}
	list_draw_marks(l, p);
	pane_hot_part(&other_strips, HOT_LIST, (uintptr_t)l, 1);
}

static void draw_legend(const struct replies *r, const struct view_context *c, const struct pane *p)
{
	char text[160] = " ", left[KEYMAP_HINT_BYTES], right[KEYMAP_HINT_BYTES];

	if (r->visible_columns < r->column_count)
		text_append(text, sizeof(text), "servers %zu-%zu of %zu (%s, %s)  ",
			    r->first_column + 1, r->first_column + r->visible_columns,
			    r->column_count, keymap_hint(c->keys, CMD_LEFT, left),
			    keymap_hint(c->keys, CMD_RIGHT, right));
	else if (c->past)
		text_append(text, sizeof(text), "the history omits some polls  ");
	else if (c->replay || r->set.subject.is_pinned)
		text_append(text, sizeof(text), "last recorded replies  ");
	if (r->column_count > 1)
		text_append(text, sizeof(text), "%s differs  ",
			    glyph_text(p->screen, GLYPH_DIFFERS));
	text_append(text, sizeof(text), "%s changed ", glyph_text(p->screen, GLYPH_MARK_NOTICE));
	if (view_is_framed(p->height, p->width) && text_width(text) + 4 <= p->width)
		pane_text(p, p->height - 1, p->width - 2 - text_width(text), -1, STYLE_DIM, text);
}

static bool filter_hides_all_fields(const struct replies *r)
{
	bool has_fields = false;

	for (const struct reply_row *row = r->rows; row; row = row->next) {
		if (row->kind <= REPLY_HEADING)
			continue;
		if (row->is_shown)
			return false;
		has_fields = true;
	}
	return has_fields;
}

void replies_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct replies *r = replies_of(v);
	const struct pane in = view_frame(v, p, r->title, focused);
	const struct pane tabs = pane_sub(&in, 0, 0, 1, in.width);
	const struct pane body = pane_sub(&in, 1, 0, in.height - 1, in.width);

	if (draw_tabs_from(r, &tabs, 0) > tabs.width)
		draw_tabs_from(r, &tabs, r->tab);
	if (body.height < 1 || body.width < 1)
		return;
	if (r->width != body.width || r->height != body.height) {
		r->width = body.width;
		r->height = body.height;
		replies_layout(r);
	}
	const struct pane blank =
	    pane_sub(&body, (int)r->line_count, 0, body.height - (int)r->line_count, body.width);

	draw_lines(r, &body, focused);
	if (r->column_count == 0)
		view_say(&body, STYLE_DIM, "no server is known at this time");
	else if (filter_hides_all_fields(r))
		view_say(&blank, STYLE_DIM, "nothing matches the filter");
	draw_legend(r, c, p);
}

static const char *copy_label(const struct replies *r)
{
	const struct reply_row *row = replies_selected_row(r);

	if (!row || row->kind == REPLY_SOURCES)
		return "copy all";
	if (row->kind == REPLY_HEADING)
		return "copy section";
	return row->kind == REPLY_FIELD && replies_common_value(r, row) ? "copy value" : "copy row";
}

void replies_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p)
{
	const struct replies *r = replies_of(v);
	int x = 1;

	pane_fill(p, STYLE_KEY_LABEL);
	x = view_command_hint(p, x, c, CMD_BACK, v->filter[0] ? "all fields" : "back");
	if (r->tab_count > 1)
		x = view_command_hint(p, x, c, CMD_NEXT_PANE, "next reply");
	x = view_command_hint(p, x, c, CMD_FILTER, "filter");
	x = view_command_hint(p, x, c, CMD_COPY, copy_label(r));
	x = view_command_hint(p, x, c, CMD_BY, r->set.subject.compares ? "one server" : "compare");
	if (r->set.subject.is_pinned)
		x = view_command_hint(p, x, c, CMD_INFO, "now");
	x = view_command_hint(p, x, c, CMD_HELP, "help");
	x = view_command_hint(p, x, c, CMD_REWIND, "rewind");
	if (c->replay)
		x = view_command_hint(p, x, c, CMD_FORWARD, "10 s");
	else
		x = view_command_hint(p, x, c, CMD_FREEZE, c->frozen ? "unfreeze" : "freeze");
	view_command_hint(p, x, c, CMD_QUIT, "quit");
}
