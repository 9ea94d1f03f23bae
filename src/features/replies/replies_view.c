/* The Replies screen's tabs, filter and keys. */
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

const struct reply_row *replies_selected_row(const struct replies *r)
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
