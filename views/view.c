#include "views/view.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "base/wrap.h"
#include "analysis/health/peer_report.h"
#include "analysis/restart/planned_stop.h"
#include "views/parts.h"

struct view *view_new(const struct view_ops *ops)
{
	struct view *v = mem_alloc(ops->state_size);

	v->ops = ops;
	v->stale = true;
	list_init(&v->list, false);
	if (ops->init)
		ops->init(v);
	return v;
}

void view_free(struct view *v)
{
	if (!v)
		return;
	if (v->ops->done)
		v->ops->done(v);
	list_done(&v->list);
	arena_clear(&v->texts);
	free(v);
}

void view_set_filter(struct view *v, const char *filter)
{
	size_t len = strlen(filter);

	if (len >= sizeof(v->filter)) { /* cut between characters, not within one */
		len = sizeof(v->filter) - 1;
		while (len > 0 && ((unsigned char)filter[len] & 0xc0) == 0x80)
			len--;
	}
	memcpy(v->filter, filter, len);
	v->filter[len] = '\0';
	v->stale = true;
}

void view_rebuild(struct view *v, const struct view_context *c)
{
	/* Starts in the last mode: a pass that finds no row would lose the selection. */
	v->filter_state.found_phrase = v->filter_state.found_words = false;
	v->ops->rebuild(v, c);
	if (filter_choose_mode(&v->filter_state))
		v->ops->rebuild(v, c);
	if (v->is_sorted)
		list_hold(&v->list);
}

void view_order_changed(struct view *v, bool is_sorted)
{
	if (v->list.held || !v->list.chosen)
		list_forget(&v->list);
	v->is_sorted = is_sorted;
	v->stale = true;
}

bool view_matches_servers(struct view *v, const struct view_context *c, uint32_t deployment_id, const char *text)
{
	struct buf whole = BUF_INIT;

	if (!v->filter[0])
		return true;
	buf_addstr(&whole, text);
	short_names_add_synonyms(&(struct short_names){c->model, deployment_id}, text, &whole);
	bool matches = filter_matches(v->filter, &v->filter_state, buf_str(&whole), "");

	buf_free(&whole);
	return matches;
}

bool view_matches_node(struct view *v, const struct view_context *c, uint32_t node_id, const char *text)
{
	const struct node *n = model_node(c->model, node_id);
	char whole[3 * SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	if (!n)
		return view_matches_servers(v, c, c->deployment_id, text);
	text_format(whole, sizeof(whole), "%s %s %s", text, endpoint_format(&n->addr, addr), node_host(n));
	return view_matches_servers(v, c, n->deployment_id, whole);
}

void view_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct pane in = *p;

	v->ops->draw(v, c, p, focused);
	if (v->ops->filter_help) /* that filter is a query, not text */
		return;
	if (view_is_framed(p->height, p->width))
		in = pane_sub(p, 1, 1, p->height - 2, p->width - 2);
	filter_mark(v->filter, &v->filter_state, &in);
}

bool view_takes(const struct view *v, enum command cmd)
{
	for (size_t i = 0; v->ops->takes && v->ops->takes[i] != CMD_NONE; i++)
		if (v->ops->takes[i] == cmd)
			return true;
	return false;
}

/* How well a row stands for s: its node, else its group's heading or master, else a member. 0: not at all. */
static int row_fit(const struct selection *row, const struct selection *s, uint32_t master_id)
{
	bool in_group = s->group_id != 0 && row->group_id == s->group_id;

	if (s->node_id != 0 && row->node_id == s->node_id)
		return in_group ? 4 : 3;
	if (!in_group)
		return 0;
	return row->node_id == 0 || row->node_id == master_id ? 2 : 1;
}

bool view_select(struct view *v, const struct view_context *c, const struct selection *s)
{
	const struct group *g = model_group(c->model, s->group_id);
	struct list *l = &v->list;
	size_t best = l->selected;
	int best_fit = 0;

	for (l->selected = 0; l->selected < l->count; l->selected++) {
		struct selection row = {0};
		int fit;

		v->ops->selection(v, &row);
		fit = row_fit(&row, s, g ? g->master_id : 0);
		if (fit > best_fit) {
			best_fit = fit;
			best = l->selected;
		}
	}
	l->selected = best;
	return best_fit > 0 && list_select_id(l, l->ids[best]);
}

bool view_drop_filter(struct view *v)
{
	if (!v->filter[0])
		return false;
	view_set_filter(v, "");
	return true;
}

unsigned view_list_act(struct view *v, enum command cmd)
{
	enum list_move move;

	switch (cmd) {
	case CMD_UP:
		move = LIST_UP;
		break;
	case CMD_DOWN:
		move = LIST_DOWN;
		break;
	case CMD_PAGE_UP:
		move = LIST_PAGE_UP;
		break;
	case CMD_PAGE_DOWN:
		move = LIST_PAGE_DOWN;
		break;
	case CMD_HALF_UP:
		move = LIST_HALF_UP;
		break;
	case CMD_HALF_DOWN:
		move = LIST_HALF_DOWN;
		break;
	case CMD_TOP:
		move = LIST_TOP;
		break;
	case CMD_BOTTOM:
		move = LIST_BOTTOM;
		break;
	default:
		return EFFECT_NONE;
	}
	return list_move(&v->list, move) ? EFFECT_REDRAW : EFFECT_DONE;
}

/* --- parts that the views share ----------------------------------------------------------- */

enum style_role health_style(enum health h)
{
	switch (h) {
	case HEALTH_OK:
		return STYLE_OK;
	case HEALTH_WARNING:
		return STYLE_WARNING;
	case HEALTH_CRITICAL:
		return STYLE_CRITICAL;
	case HEALTH_UNKNOWN:
		break;
	}
	return STYLE_UNKNOWN_STATE;
}

enum style_role health_tint(enum health h)
{
	return h == HEALTH_CRITICAL  ? STYLE_ROW_CRITICAL
	       : h == HEALTH_WARNING ? STYLE_ROW_WARNING
				     : STYLE_TEXT;
}

enum health node_row_health(const struct model *m, const struct node *n, enum health h)
{
	enum node_status status = node_status(n);
	bool dead = (status == STATUS_DOWN && (!n->is_hidden || n->hidden_lost_ms != 0)) ||
		    (status == STATUS_UNREACHABLE && node_lost_since(n) != 0 && !peer_report_is_up(m, n));

	return h == HEALTH_WARNING && dead && !node_is_down_as_planned(m, n) ? HEALTH_CRITICAL : h;
}

enum glyph health_glyph(enum health h)
{
	switch (h) {
	case HEALTH_OK:
		return GLYPH_OK;
	case HEALTH_WARNING:
		return GLYPH_WARNING;
	case HEALTH_CRITICAL:
		return GLYPH_DOWN;
	case HEALTH_UNKNOWN:
		break;
	}
	return GLYPH_UNKNOWN;
}

enum style_role role_style(enum role r)
{
	switch (r) {
	case ROLE_MASTER:
		return STYLE_MASTER_NODE;
	case ROLE_REPLICA:
		return STYLE_REPLICA_NODE;
	case ROLE_SENTINEL:
		return STYLE_SENTINEL_NODE;
	case ROLE_UNKNOWN:
		break;
	}
	return STYLE_UNKNOWN_STATE;
}

enum style_role severity_style(enum severity s)
{
	switch (s) {
	case SEVERITY_CRITICAL:
		return STYLE_CRITICAL;
	case SEVERITY_WARNING:
		return STYLE_WARNING;
	case SEVERITY_NOTICE:
		return STYLE_STRONG;
	case SEVERITY_INFO:
		break;
	}
	return STYLE_TEXT;
}

bool view_is_framed(int height, int width)
{
	return height >= 4 && width >= 12;
}

struct pane view_frame(const struct view *v, const struct pane *p, const char *extra, bool focused)
{
	char title[SENTENCE_BYTES + PROMPT_BYTES];

	pane_fill(p, STYLE_TEXT);
	if (!view_is_framed(p->height, p->width))
		return *p;
	text_format(title, sizeof(title), "%s%s%s%s%s", v->ops->title, extra[0] ? "  " : "", extra,
		    v->filter[0] ? "  /" : "", v->filter);
	return pane_box(p, title, focused);
}

void view_split(const struct pane *in, struct pane *rows, struct pane *details)
{
	int height = in->height < 9 ? in->height : in->height / 2 < 9 ? in->height / 2 : 9;

	*details = pane_sub(in, in->height - height, 0, height, in->width);
	*rows = pane_sub(in, 0, 0, in->height - height, in->width);
}

void view_say(const struct pane *p, enum style_role role, const char *text)
{
	int width = text_width(text);
	int x = width < p->width ? (p->width - width) / 2 : 0;

	pane_text(p, p->height / 2, x, -1, role, text);
}

/* The end of it, behind a mark. */
static void text_tail(const char *text, int columns, const char *mark, char *out, size_t size)
{
	while (text_width(text) > columns - 1 && *text)
		text_next(&text);
	snprintf(out, size, "%s%s", mark, text);
}

/* A host's own name, without its domain; NULL: it is an address, or something else. */
static const char *addr_domain(const char *addr, const char *port)
{
	const char *dot = strchr(addr, '.');

	if (!port || !dot || dot > port || addr[0] == '[' || strpbrk(addr, " /"))
		return NULL;
	for (const char *s = addr; s < dot; s++)
		if (*s < '0' || *s > '9')
			return dot;
	return NULL;
}

static void addr_shorten(const char *addr, int columns, const char *mark, char *out, size_t size)
{
	const char *port = strrchr(addr, ':'), *domain = addr_domain(addr, port), *tail = addr;
	char label[ENDPOINT_TEXT_BYTES + 8];

	if (domain) {
		size_t head = text_fit(addr, columns - text_width(port) - 1);

		if (head >= (size_t)(domain - addr)) {
			snprintf(out, size, "%.*s%s%s", (int)head, addr, mark, port);
			return;
		}
		snprintf(label, sizeof(label), "%.*s%s", (int)(domain - addr), addr, port);
		text_tail(label, columns, mark, out, size);
		return;
	}
	if (addr[0] == '[' || columns < 12) {
		text_tail(addr, columns, mark, out, size);
		return;
	}
	/* The port must not take the place of the host's end, where most hosts differ. */
	int port_width = port && !strpbrk(addr, " /") ? text_width(port) : 0;

	while (text_width(tail) > min_int((columns + port_width) / 2, columns - 1))
		text_next(&tail);
	snprintf(out, size, "%.*s%s%s", (int)text_fit(addr, columns - text_width(tail) - 1), addr,
		 mark, tail);
}

int addr_draw(const struct pane *p, int y, int x, int columns, enum style_role role,
	      const char *addr)
{
	char text[ENDPOINT_TEXT_BYTES + 128];

	if (columns < 0 || columns > p->width - x)
		columns = p->width - x;
	if (columns < 4 || text_width(addr) <= columns || strlen(addr) >= ENDPOINT_TEXT_BYTES)
		return pane_text(p, y, x, columns, role, addr);
	addr_shorten(addr, columns, screen_is_ascii(p->screen) ? "~" : "…", text, sizeof(text));
	return pane_text(p, y, x, columns, role, text);
}

void view_use_names(const struct view_context *c, char *text, size_t size)
{
	short_names_apply(&(struct short_names){c->model, c->deployment_id}, text, size);
}

void view_use_configured_names(const struct view_context *c, char *text, size_t size)
{
	assigned_names_apply(&(struct short_names){c->model, c->deployment_id}, text, size);
}

const char *view_copy_with_names(const struct view_context *c, struct arena *a, const char *text)
{
	char copy[2 * SENTENCE_BYTES];

	text_format(copy, sizeof(copy), "%s", text);
	view_use_names(c, copy, sizeof(copy));
	return arena_copy(a, copy);
}

int64_t view_logged_wall_ms(const struct view_context *c, int64_t at_ms)
{
	const struct event_log *log = model_events(c->model);
	size_t first = 0, end = event_log_count(log);

	while (first < end) { /* finds the first event from at_ms on */
		size_t middle = first + (end - first) / 2;

		if (event_log_at(log, middle)->mono_ms >= at_ms)
			end = middle;
		else
			first = middle + 1;
	}
	if (first == event_log_count(log))
		return model_wall_ms(c->model, at_ms);
	return event_log_at(log, first)->wall_ms - (event_log_at(log, first)->mono_ms - at_ms);
}

void widen_to(int *width, const char *text, int indent)
{
	int needed = indent + text_width(text);

	*width = needed > *width ? needed : *width;
}

int sentence_draw(const struct pane *p, int y, int x, int columns, enum style_role role,
		  const char *text)
{
	char shorter[SENTENCE_BYTES];

	if (columns < 0 || columns > p->width - x)
		columns = p->width - x;
	text_shorten(text, columns, screen_is_ascii(p->screen) ? "~" : "…", shorter,
		     sizeof(shorter));
	return pane_text(p, y, x, columns, role, shorter);
}

int text_wrap_draw(const struct pane *p, int y, int x, int columns, int max_lines,
		   enum style_role role, const char *text)
{
	struct buf line = BUF_INIT;
	int lines = 0;

	for (; *text && columns > 0 && lines < max_lines; lines++) {
		const char *rest = text;
		struct span row = wrap_next(&text, columns, WRAP_SPLIT);

		if (p && lines == max_lines - 1) { /* the last one says that it is cut */
			sentence_draw(p, y + lines, x, columns, role, rest);
		} else if (p) {
			buf_reset(&line);
			buf_add(&line, row.at, row.len);
			pane_text(p, y + lines, x, columns, role, buf_str(&line));
		}
	}
	buf_free(&line);
	return lines;
}

size_t owned_collect(const struct cluster *c, struct owned *out)
{
	size_t next = 0;

	for (size_t i = 0; i < c->owner_count; i++)
		out[i] = (struct owned){.rank = RANK_NONE};
	for (unsigned first = 0, end = 0; first < SLOT_COUNT; first = end) {
		uint16_t owner = c->owner[first];
		struct owned *o;

		while (end < SLOT_COUNT && c->owner[end] == owner)
			end++;
		if (owner >= c->owner_count)
			continue;
		o = &out[owner];
		if (o->rank == RANK_NONE)
			o->rank = (uint16_t)next++;
		o->slots += end - first;
		if (o->range_total < OWNED_RANGES)
			o->ranges[o->range_total] = (struct slot_range){.first = (uint16_t)first, .last = (uint16_t)(end - 1)};
		o->range_total++;
	}
	return next;
}

/* Without X, x: that is how a failed owner's slots are marked where there is no UTF-8. */
static const char owner_letters[] = "ABCDEFGHIJKLMNOPQRSTUVWYZabcdefghijklmnopqrstuvwyz0123456789";

bool owner_has_letter(size_t rank)
{
	return rank < sizeof(owner_letters) - 1;
}

char owner_letter(size_t rank)
{
	return owner_has_letter(rank) ? owner_letters[rank] : '+';
}

enum style_role owner_style(size_t rank)
{
	return (enum style_role)(STYLE_OWNER_1 + (int)(rank % 8));
}

void owned_text(const struct owned *o, size_t max, char *out, size_t size)
{
	size_t len = 0, count = o->range_total;

	if (max > OWNED_RANGES)
		max = OWNED_RANGES;
	if (count > max)
		count = max;
	out[0] = '\0';
	for (size_t i = 0; i < count && len < size; i++) {
		const struct slot_range *r = &o->ranges[i];
		int n;

		if (r->first == r->last)
			n = snprintf(out + len, size - len, "%s%u", i ? " " : "", r->first);
		else
			n = snprintf(out + len, size - len, "%s%u-%u", i ? " " : "", r->first,
				     r->last);
		if (n < 0)
			return;
		len += (size_t)n;
	}
	if (o->range_total > count && len < size)
		snprintf(out + len, size - len, " +%zu more", o->range_total - count);
}

unsigned view_zoom_on_enter(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)v;
	return cmd == CMD_ENTER && c->dashboard && !c->zoomed ? EFFECT_ZOOM : EFFECT_NONE;
}

int view_hint(const struct pane *p, int x, uint32_t key, const char *label)
{
	char name[16];

	if (key == KEYC_NONE)
		return x;
	key_name(key, name);
	int width = text_width(name) + 1 + text_width(label);

	if (x + width > p->width)
		return x;
	const struct pane hint = pane_sub(p, 0, x, 1, width);

	pane_hot(&hint, HOT_KEY, key);
	x = pane_text(p, 0, x, -1, STYLE_KEY, name);
	return pane_text(p, 0, x + 1, -1, STYLE_KEY_LABEL, label) + 2;
}

int view_command_hint(const struct pane *p, int x, const struct view_context *c, enum command cmd, const char *label)
{
	const struct keymap *keys = c->keys ? c->keys : keymap_builtin();

	return view_hint(p, x, keys->keys[cmd][0], label);
}
