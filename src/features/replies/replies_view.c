/* The Replies screen's tabs, filter, keys and drawing. */
#include <stdlib.h>

#include "features/replies/reply_sources.h"
#include "base/clock.h"
#include "base/text.h"
#include "features/replies/replies_private.h"
#include "views/topology/topology.h"

static const struct reply_tab all_tabs[REPLY_TABS] = {
    {ASK_MESSAGE, "", "message"},
    {ASK_INFO, "", "INFO"},
    {ASK_INFO_BRIEF, "", "INFO (partial)"},
    {ASK_SENTINEL_MASTERS, "SENTINEL", "MASTERS"},
    {ASK_SENTINEL_REPLICAS, "SENTINEL", "REPLICAS"},
    {ASK_SENTINEL_SENTINELS, "SENTINEL", "SENTINELS"},
    {ASK_SENTINEL_CKQUORUM, "SENTINEL", "CKQUORUM"},
    {ASK_CLUSTER_INFO, "CLUSTER", "INFO"},
    {ASK_CLUSTER_NODES, "CLUSTER", "NODES"},
};

struct reply_set *replies_view_set(struct view *v)
{
	return &replies_of(v)->set;
}

enum question replies_view_question(const struct view *v)
{
	return replies_of(v)->question;
}

/* The fields of the evidence belong to one command, but the operator's filter stays. */
void replies_view_choose(struct view *v, enum question q)
{
	struct replies *r = replies_of(v);

	if (text_equal(v->filter, r->evidence))
		view_set_filter(v, "");
	r->question = q;
	r->first_column = 0;
	list_forget(&v->list);
	v->stale = true;
}

void replies_view_open(struct view *v, const struct evidence *start)
{
	replies_view_choose(v, start->question);
	replies_of(v)->set.subject = start->subject;
	replies_of(v)->evidence = start->fields;
	view_set_filter(v, start->fields);
}

/* Keys can arrive before the first frame has measured the room. */
static void replies_init(struct view *v)
{
	replies_of(v)->width = 78;
	replies_of(v)->height = 16;
}

static void replies_done(struct view *v)
{
	struct replies *r = replies_of(v);

	reply_set_clear(&r->set);
	arena_clear(&r->pieces);
	free(r->columns);
	free(r->lines);
}

/* --- rows ------------------------------------------------------------------------------------- */

/* A large deployment is mostly polled for a few sections, which may be a server's last reply. */
static bool is_last_info(const struct reply_set *set, const struct reply_slot *brief)
{
	if (!brief->last.text || brief->is_polled)
		return false;
	for (const struct reply_slot *full = set->slots; full < set->slots + set->count; full++)
		if (full->question == ASK_INFO && endpoint_equal(&full->source, &brief->source))
			return !full->last.text || full->last.at_ms < brief->last.at_ms;
	return true;
}

static bool has_tab(const struct reply_set *set, enum question q)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->slots[i].question == q &&
		    (q != ASK_INFO_BRIEF || is_last_info(set, &set->slots[i])))
			return true;
	return false;
}

static void find_tabs(struct replies *r)
{
	if (r->set.count > 0 && !has_tab(&r->set, r->question))
		replies_view_choose(
		    &r->view, has_tab(&r->set, ASK_INFO) ? ASK_INFO : r->set.slots[0].question);
	r->tab_count = r->tab = 0;
	for (size_t i = 0; i < REPLY_TABS; i++) {
		if (!has_tab(&r->set, all_tabs[i].question))
			continue;
		if (all_tabs[i].question == r->question)
			r->tab = r->tab_count;
		r->tabs[r->tab_count++] = &all_tabs[i];
	}
}

static const char *subject_name(struct replies *r, const struct view_context *c,
				const struct node *n)
{
	const struct reply_subject *s = &r->set.subject;
	char addr[ENDPOINT_TEXT_BYTES];
	const char *name =
	    view_copy_with_names(c, &r->view.texts, endpoint_format(&s->server, addr));

	if (!s->compares)
		return name;
	if (n && n->is_sentinel)
		return "all Sentinels";
	if (s->group[0])
		return s->group;
	return arena_format(&r->view.texts, "%s of %s", n && n->member ? "shard" : "group", name);
}

static const char *title_of(struct replies *r, const struct view_context *c, const struct node *n)
{
	const struct reply_subject *s = &r->set.subject;
	const char *name = subject_name(r, c, n);
	char when[CLOCK_ISO_BYTES];

	if (s->is_pinned)
		return arena_format(&r->view.texts, "%s  %s%sat %s", name, s->event,
				    s->event[0] ? " " : "",
				    clock_format_dated_ms(s->wall_ms, c->wall_ms, when));
	if (!n || s->compares)
		return name;
	struct topo_row row = topology_node_row(c, &r->view.texts, n->id, n->group_id);

	return arena_format(&r->view.texts, "%s  %s%s%s", name, row.role_text,
			    row.brief[0] ? ", " : "", row.brief);
}

/* Headings count too, so that "/memory" finds that section, and "/6380 flags" a field of that entry. */
static bool passes_filter(struct replies *r, const struct view_context *c,
			  const struct reply_row *row, struct buf *text)
{
	bool is_evidence = text_equal(r->view.filter, r->evidence);

	if (is_evidence && row->kind == REPLY_VERBATIM)
		return false;
	buf_reset(text);
	for (size_t i = 0; i < r->column_count; i++)
		if (row->cells[i].text)
			buf_addf(text, "%s:%s\n", row->kind == REPLY_FIELD ? row->name : "",
				 row->cells[i].text);
	if (row->heading && row->kind != REPLY_VERBATIM && !is_evidence)
		buf_addstr(text, row->heading->name);
	return view_matches_servers(&r->view, c, c->deployment_id, buf_str(text));
}

static void apply_filter(struct replies *r, const struct view_context *c)
{
	struct buf text = BUF_INIT;

	for (struct reply_row *row = r->rows; row; row = row->next) {
		if (!r->view.filter[0] || row->kind < REPLY_HEADING)
			row->is_shown = true;
		else if (row->kind != REPLY_HEADING)
			row->is_shown = passes_filter(r, c, row, &text);
		if (row->is_shown && row->heading)
			row->heading->is_shown = true;
	}
	buf_free(&text);
}

static void replies_rebuild(struct view *v, const struct view_context *c)
{
	struct replies *r = replies_of(v);
	const struct node *n = reply_subject_node(&r->set.subject, c->model, c->deployment_id);
	const struct group *g = reply_subject_group(&r->set.subject, c->model, c->deployment_id);

	arena_clear(&v->texts);
	r->selection.group_id = g ? g->id : 0;
	r->selection.node_id = n && !r->set.subject.compares ? n->id : 0;
	r->title = title_of(r, c, n);
	find_tabs(r);
	replies_build_table(r, c);
	apply_filter(r, c);
	replies_layout(r);
}

/* --- keys ------------------------------------------------------------------------------------- */

static unsigned move_tab(struct replies *r, bool is_forward)
{
	if (r->tab_count < 2)
		return EFFECT_DONE;
	r->tab = (r->tab + (is_forward ? 1 : r->tab_count - 1)) % r->tab_count;
	replies_view_choose(&r->view, r->tabs[r->tab]->question);
	return EFFECT_REDRAW;
}

/* Scrolls to the hidden columns first, and then changes the tab. */
static unsigned move_sideways(struct replies *r, bool is_forward)
{
	if (is_forward && r->first_column + r->visible_columns < r->column_count)
		r->first_column++;
	else if (!is_forward && r->first_column > 0)
		r->first_column--;
	else
		return move_tab(r, is_forward);
	replies_layout(r);
	return EFFECT_REDRAW;
}

static unsigned replies_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct replies *r = replies_of(v);

	(void)c;
	if (cmd == CMD_NEXT_PANE || cmd == CMD_PREV_PANE)
		return move_tab(r, cmd == CMD_NEXT_PANE);
	if (cmd == CMD_RIGHT || cmd == CMD_LEFT)
		return move_sideways(r, cmd == CMD_RIGHT);
	if (cmd == CMD_DOWN && v->list.selected + 1 < v->list.pinned) /* skips the line of ages */
		view_list_act(v, cmd);
	return view_list_act(v, cmd);
}

static void replies_selection(const struct view *v, struct selection *out)
{
	out->group_id = replies_of(v)->selection.group_id;
	out->node_id = replies_of(v)->selection.node_id;
}

/* --- copying ---------------------------------------------------------------------------------- */

static const struct reply_row *replies_selected_row(const struct replies *r)
{
	return r->view.list.selected < r->line_count ? r->lines[r->view.list.selected].row : NULL;
}

static void copy_sources(const struct replies *r, struct buf *out)
{
	const struct reply_tab *tab = r->tabs[r->tab];
	char addr[ENDPOINT_TEXT_BYTES];

	buf_addf(out, "%s%s%s of", tab->family, tab->family[0] ? " " : "", tab->name);
	for (size_t i = 0; i < r->column_count; i++)
		buf_addf(out, "%s %s (%s)", i > 0 ? " |" : "",
			 endpoint_format(&r->columns[i].source, addr), r->columns[i].age);
}

static void copy_row(const struct replies *r, const struct reply_row *row, struct buf *out)
{
	size_t columns = row->kind == REPLY_VERBATIM ? 1 : r->column_count;

	if (row->kind == REPLY_SOURCES) {
		copy_sources(r, out);
		return;
	}
	if (row->kind <= REPLY_HEADING) {
		buf_addstr(out, row->name);
		return;
	}
	if (row->kind == REPLY_FIELD)
		buf_addf(out, "%s:", row->name);
	for (size_t i = 0; i < columns; i++)
		buf_addf(out, "%s%s", i > 0 ? " | " : "",
			 row->cells[i].text ? row->cells[i].text : "");
}

static void replies_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	const struct replies *r = replies_of(v);
	const struct reply_row *selected = replies_selected_row(r);
	const char *value = selected ? replies_common_value(r, selected) : NULL;

	(void)c;
	if (value && value[0]) {
		buf_addstr(out, value);
		return;
	}
	for (const struct reply_row *row = selected; row; row = row->next) {
		bool is_included =
		    row == selected || row->heading == selected || selected->kind == REPLY_SOURCES;

		if (!row->is_shown || !is_included)
			continue;
		if (row != selected)
			buf_addch(out, '\n');
		copy_row(r, row, out);
	}
}

/* --- drawing ---------------------------------------------------------------------------------- */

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

static void replies_draw(struct view *v, const struct view_context *c, const struct pane *p,
			 bool focused)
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

const struct view_ops replies_view = {
    .name = "replies",
    .title = "Replies",
    .topics = ~0u, /* the replies are not in the model, so any redraw may bring new ones */
    .state_size = sizeof(struct replies),
    .uses_filter = true,
    .filter_help = "filter", /* the view marks the matches itself */
    .init = replies_init,
    .done = replies_done,
    .rebuild = replies_rebuild,
    .draw = replies_draw,
    .act = replies_act,
    .selection = replies_selection,
    .copy = replies_copy,
};
