/* What happened, the newest at the bottom. The ring is read by index; a rebuild collects ids only
 * when the log or the filter changed, and looks only at what is new. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "views/labelled_lines.h"
#include "views/events/event_rows.h"
#include "views/events/unseen_events.h"

/* An event may still gain sources, and so begin to match, for this long (the widest merge window).
 */
#define MERGE_WINDOW_MS 30000
#define RECHECK_MAX     512

/* Of events, in order. */
struct seq_list {
	uint64_t *seqs;
	size_t count, cap;
};

struct events {
	struct view view;
	struct seq_list rows, hidden; /* hidden: those that are not notable, unless `all` are wanted */
	bool all;
	uint64_t seen_seq; /* looked at up to here */
	uint64_t generation;
	unsigned cuts; /* of the log */
	uint32_t deployment_id;
	char filter[PROMPT_BYTES];
	struct filter_state filter_state; /* of the events that were already tested */
	bool valid;
	bool details;
	bool is_browsed; /* keys have turned the dashboard's digest into the whole list */
	struct unseen unseen;
};

static struct events *events_of(struct view *v)
{
	return (struct events *)(void *)v;
}

static void events_init(struct view *v)
{
	list_done(&v->list);
	list_init(&v->list, true);
}

static void events_done(struct view *v)
{
	free(events_of(v)->rows.seqs);
	free(events_of(v)->hidden.seqs);
	unseen_done(&events_of(v)->unseen);
}

void events_view_seen(struct view *v)
{
	unseen_mark_seen(&events_of(v)->unseen);
	v->stale = true;
}

/* --- which are shown ----------------------------------------------------------------------- */

static void add_field(struct buf *out, const struct view_context *c, char text[static EVENT_DESCRIPTION_BYTES])
{
	view_use_names(c, text, EVENT_DESCRIPTION_BYTES);
	buf_addf(out, "\n%s", text);
}

/* Adds every wording that the row can have. */
static void add_descriptions(struct buf *out, const struct view_context *c, const struct event *e)
{
	char text[EVENT_DESCRIPTION_BYTES];

	event_describe(c->model, e, text);
	add_field(out, c, text);
	if (event_describe_summary(e, text) || event_describe_subject(c->model, e, text))
		add_field(out, c, text);
	if (event_describe_past(c->model, e, text))
		add_field(out, c, text);
	event_seen_by(e, c, true, text, sizeof(text));
	add_field(out, c, text);
}

static void add_synonyms(struct buf *text, const struct view_context *c)
{
	struct buf synonyms = BUF_INIT;

	short_names_add_synonyms(&(struct short_names){c->model, c->deployment_id}, buf_str(text), &synonyms);
	buf_addstr(text, buf_str(&synonyms));
	buf_free(&synonyms);
}

/* Newlines keep a phrase within one field. Separate words skip the sources that the row does not
 * name: a host's Sentinel reports on all other hosts. */
static bool event_passes(struct events *ev, const struct view_context *c, const struct event *e)
{
	char time[CLOCK_ISO_BYTES];
	struct buf text = BUF_INIT, sources = BUF_INIT;
	bool passes;

	if (!ev->filter[0])
		return true;
	clock_format_hms(e->wall_ms, time);
	buf_addf(&text, "%s\n%s\n%s\n%s\n%s\n%s", time, e->name, e->subject, e->addr, e->detail,
		 severity_name(e->severity));
	add_descriptions(&text, c, e);
	for (size_t i = 0; i < e->source_count; i++)
		buf_addf(&sources, "%s\n", e->sources[i].addr);
	add_synonyms(&text, c);
	add_synonyms(&sources, c);
	passes = filter_matches(ev->filter, &ev->view.filter_state, buf_str(&text), buf_str(&sources));
	buf_free(&text);
	buf_free(&sources);
	return passes;
}

static void seq_add(struct seq_list *l, uint64_t seq)
{
	*MEM_APPEND(l->seqs, l->count, l->cap) = seq;
}

/* Who types a filter looks through all. */
static bool hides_steps(const struct events *ev)
{
	return !ev->all && !ev->filter[0];
}

static void event_take(struct events *ev, const struct view_context *c, const struct event *e)
{
	if (e->deployment_id != 0 && e->deployment_id != ev->deployment_id)
		return;
	if (hides_steps(ev) && !event_is_notable(e))
		seq_add(&ev->hidden, e->seq);
	else if (event_passes(ev, c, e))
		seq_add(&ev->rows, e->seq);
}

/* Where to look from: behind what was seen, but for events that may have gained a source, or have become
 * brief. */
static size_t first_to_look_at(const struct events *ev, const struct event_log *log, int64_t now_ms)
{
	size_t i = event_log_count(log), rechecked = 0;

	if (!ev->valid)
		return 0;
	while (i > 0) {
		const struct event *e = event_log_at(log, i - 1);

		if (e->seq <= ev->seen_seq) {
			if ((ev->all && !ev->filter[0]) || now_ms - e->mono_ms > MERGE_WINDOW_MS ||
			    rechecked >= RECHECK_MAX)
				break;
			rechecked++;
		} else if (e->kind == EVENT_LINK_BACK && e->n[LINK_IS_SETUP]) {
			return 0; /* it has made an event of any age minor */
		}
		i--;
	}
	return i;
}

static void drop_old(struct seq_list *l, const struct event_log *log)
{
	const struct event *oldest = event_log_count(log) > 0 ? event_log_at(log, 0) : NULL;
	size_t gone = 0;

	while (gone < l->count && (!oldest || l->seqs[gone] < oldest->seq))
		gone++;
	if (gone == 0)
		return;
	l->count -= gone;
	memmove(l->seqs, l->seqs + gone, l->count * sizeof(*l->seqs));
}

static void drop_from(struct seq_list *l, uint64_t seq)
{
	while (l->count > 0 && l->seqs[l->count - 1] >= seq)
		l->count--;
}

static void events_collect(struct events *ev, const struct view_context *c,
			   const struct event_log *log)
{
	size_t total = event_log_count(log), i = first_to_look_at(ev, log, c->now_ms);

	if (ev->valid)
		ev->view.filter_state = ev->filter_state;
	else
		ev->rows.count = ev->hidden.count = 0;
	drop_old(&ev->rows, log);
	drop_old(&ev->hidden, log);
	if (i < total) {
		drop_from(&ev->rows, event_log_at(log, i)->seq);
		drop_from(&ev->hidden, event_log_at(log, i)->seq);
	}
	for (; i < total; i++)
		event_take(ev, c, event_log_at(log, i));
	ev->seen_seq = event_log_last_seq(log);
	ev->generation = event_log_generation(log);
	ev->filter_state = ev->view.filter_state;
	ev->valid = true;
}

static bool has_lost_all_rows(const struct events *ev, const struct event_log *log)
{
	return ev->rows.count > 0 && !event_by_seq(log, ev->rows.seqs[ev->rows.count - 1]);
}

static void events_rebuild(struct view *v, const struct view_context *c)
{
	struct events *ev = events_of(v);
	const struct event_log *log = model_events(c->model);

	v->stale = false;
	unseen_collect(&ev->unseen, c);
	if (ev->deployment_id != c->deployment_id || strcmp(ev->filter, v->filter) != 0) {
		ev->valid = false;
		ev->deployment_id = c->deployment_id;
		memcpy(ev->filter, v->filter, sizeof(ev->filter));
	}
	/* Events that were taken out renumber the others. */
	ev->valid = ev->valid && ev->cuts == event_log_cuts(log);
	ev->cuts = event_log_cuts(log);
	if (ev->filter_state.by_words != v->filter_state.by_words || has_lost_all_rows(ev, log))
		ev->valid = false;
	/* Without a selection it is one of another moment that was shown. */
	if (ev->valid && ev->generation == event_log_generation(log) &&
	    (v->list.selected_id != 0 || ev->rows.count == 0)) {
		v->filter_state = ev->filter_state;
		return;
	}
	/* The log may be one of another moment, before or after. */
	if (c->replay)
		ev->valid = false;
	events_collect(ev, c, log);
	list_begin(&v->list);
	for (size_t i = 0; i < ev->rows.count; i++)
		list_add(&v->list, ev->rows.seqs[i]);
	list_end(&v->list);
}

/* --- the selected one ---------------------------------------------------------------------- */

static void draw_details(const struct pane *p, const struct event *e, const struct view_context *c)
{
	char text[EVENT_DESCRIPTION_BYTES], stamp[CLOCK_ISO_BYTES];
	struct buf sources = BUF_INIT;
	struct labelled_lines lines = labelled_lines_in(p, 1, DETAILS_TEXT_X);

	for (int x = 0; x < p->width; x++)
		pane_glyph(p, 0, x, STYLE_BORDER, GLYPH_TREE_DASH);
	if (!e)
		return;
	event_describe(c->model, e, text);
	view_use_names(c, text, sizeof(text));
	labelled_detail(&lines, "what", severity_style(e->severity), text);
	text_format(text, sizeof(text), "%s  %s: %s", e->name, severity_name(e->severity),
		    event_kind_info(e->kind)->help);
	labelled_detail(&lines, "event", STYLE_TEXT, text);
	labelled_detail(&lines, "time", STYLE_TEXT, clock_format_iso(e->wall_ms, stamp));
	text_format(text, sizeof(text), "%s%s%s", e->subject,
		    e->addr[0] && e->subject[0] ? " " : "",
		    strcmp(e->addr, e->subject) == 0 ? "" : e->addr);
	labelled_detail(&lines, "about", STYLE_TEXT, text);
	labelled_detail(&lines, "detail", STYLE_TEXT, e->detail);
	if (e->evidence)
		labelled_detail(&lines, "server log", STYLE_TEXT, e->evidence);
	if (e->servers > 1)
		labelled_detail(&lines, "and others", STYLE_TEXT, e->others);
	event_seen_by(e, c, false, text, sizeof(text));
	buf_addstr(&sources, text);
	for (size_t i = 0; i < e->source_count && e->source_total > 1; i++)
		buf_addf(&sources, "%s%s +%lld ms", i ? ", " : ": ", e->sources[i].addr,
			 (long long)(e->sources[i].mono_ms - e->mono_ms));
	if (e->source_count == 1 && strcmp(text, e->sources[0].addr) != 0)
		buf_addf(&sources, ": %s", e->sources[0].addr);
	labelled_detail(&lines, "seen by", STYLE_TEXT, buf_str(&sources));
	buf_free(&sources);
}

static void draw_newer(const struct pane *p, size_t newer)
{
	char text[64];
	int width;

	snprintf(text, sizeof(text), " %zu newer below ", newer);
	width = text_width(text);
	if (width + 2 < p->width && p->height > 1)
		pane_text_over(p, p->height - 1, p->width - width - 1, STYLE_NOTICE, text);
}

static bool is_following(const struct events *ev, const struct view_context *c)
{
	return c->dashboard && !c->zoomed && !ev->is_browsed;
}

/* "23 more, press e": in the frame. */
static void say_hidden(const struct events *ev, const struct view_context *c, char *out, size_t size)
{
	char key[KEYMAP_HINT_BYTES];

	out[0] = '\0';
	keymap_hint(c->keys, CMD_ALL_EVENTS, key);
	if (is_following(ev, c)) {
		keymap_hint(c->keys, CMD_SCREEN_5, key);
		if (ev->rows.count + ev->hidden.count > 0)
			snprintf(out, size, "press %s for all", key);
	} else if (ev->all)
		snprintf(out, size, "all events; %s shows only important ones", key);
	else if (ev->hidden.count > 0)
		snprintf(out, size, "%zu more, press %s", ev->hidden.count, key);
}

/* Outages come first; the number of hidden events follows where there is room. */
static void say_title(const struct events *ev, const struct view_context *c, const struct pane *p, char *out,
		      size_t size)
{
	int columns = p->width - UNSEEN_TITLE_COLUMNS;
	char hidden[80];

	out[0] = '\0';
	if (ev->filter[0]) /* the title shows it instead */
		return;
	say_hidden(ev, c, hidden, sizeof(hidden));
	unseen_title(&ev->unseen, c, &ev->view.list, p, out, size);
	if (!out[0] || (hidden[0] && !is_following(ev, c) && text_width(out) + 2 + text_width(hidden) <= columns))
		text_format(out + strlen(out), size - strlen(out), "%s%s", out[0] ? "  " : "", hidden);
}

/* What was before redoubt started nobody here has seen. */
static void say_none(const struct pane *in, const struct view *v, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	char text[128] = "no events yet", wall[CLOCK_ISO_BYTES], key[KEYMAP_HINT_BYTES];

	if (v->filter[0])
		snprintf(text, sizeof(text), "nothing matches the filter");
	else if (c->is_demo && !c->replay && !c->read_only)
		snprintf(text, sizeof(text), "Press %s to crash the master, and watch the failover.",
			 keymap_hint(c->keys, CMD_DEMO_CRASH, key));
	else if (((const struct events *)(const void *)v)->hidden.count + v->list.count > 0)
		snprintf(text, sizeof(text), "nothing important");
	else if (d && d->complete_ms != 0 && !c->replay)
		snprintf(text, sizeof(text), "nothing since %s, when redoubt started",
			 clock_format_dated(c->wall_ms - (c->live_now_ms - d->complete_ms), c->wall_ms, wall));
	view_say(in, STYLE_DIM, text);
}

/* Draws the digest, or the newest matches of a filter, wherever the list was scrolled to. */
static void draw_following(struct events *ev, const struct view_context *c, const struct pane *p)
{
	struct pane in = ev->filter[0] ? *p : unseen_draw(&ev->unseen, c, &ev->view.list, p);
	size_t count = ev->rows.count < (size_t)in.height ? ev->rows.count : (size_t)in.height;

	if (ev->filter[0] && count > 0)
		event_rows_draw(c, &(struct list){.ids = ev->rows.seqs + ev->rows.count - count, .count = count}, &in, false);
	else if (ev->filter[0] || !event_rows_draw_digest(c, c->deployment_id, ev->unseen.seen_ms, &in))
		say_none(&in, &ev->view, c);
	pane_hot_part(p, HOT_LIST, (uintptr_t)&ev->view.list, 1); /* a click only focuses */
}

static void events_draw(struct view *v, const struct view_context *c, const struct pane *p,
			bool focused)
{
	struct events *ev = events_of(v);
	const struct event_log *log = model_events(c->model);
	struct pane in, details;
	char title[SENTENCE_BYTES];
	size_t below;

	ev->is_browsed &= focused && c->dashboard;
	say_title(ev, c, p, title, sizeof(title));
	in = view_frame(v, p, title, focused);
	if (is_following(ev, c)) {
		ev->details = false;
		list_move(&v->list, LIST_BOTTOM);
		draw_following(ev, c, &in);
		return;
	}
	if (ev->details) {
		struct pane whole = in;

		view_split(&whole, &in, &details);
		draw_details(&details, event_by_seq(log, v->list.selected_id), c);
	}
	if (in.height == 0)
		return;
	if (ev->rows.count == 0) {
		say_none(&in, v, c);
		return;
	}
	if (!ev->filter[0] && !ev->details)
		in = unseen_draw(&ev->unseen, c, &v->list, &in);
	event_rows_draw(c, &v->list, &in, focused);
	below = ev->rows.count - v->list.top;
	below -= below < (size_t)in.height ? below : (size_t)in.height;
	if (below > 0 && in.height > 0)
		draw_newer(&in, below);
}

/* First all that it says, then the node that it is about. */
static unsigned open_event(struct events *ev, const struct view_context *c)
{
	const struct event *e = event_by_seq(model_events(c->model), ev->view.list.selected_id);

	if (!e)
		return EFFECT_NONE;
	if (!ev->details) {
		ev->details = true;
		return EFFECT_REDRAW;
	}
	ev->view.opens = model_node(c->model, e->node_id) ? e->node_id : 0;
	return ev->view.opens ? EFFECT_OPEN_NODE : EFFECT_NONE;
}

static unsigned events_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct events *ev = events_of(v);

	if (cmd == CMD_BACK && ev->is_browsed && !ev->details && !v->filter[0]) {
		ev->is_browsed = false;
		return EFFECT_REDRAW;
	}
	ev->is_browsed |= c->dashboard && !c->zoomed && view_takes(v, cmd);
	if (cmd == CMD_ENTER)
		return open_event(ev, c);
	if (cmd == CMD_ALL_EVENTS) {
		ev->all = !ev->all;
		ev->valid = false;
		v->stale = true;
		return EFFECT_REDRAW;
	}
	if (cmd == CMD_BACK) {
		if (ev->details) {
			ev->details = false;
			return EFFECT_REDRAW;
		}
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	}
	unsigned effect = view_list_act(v, cmd);

	if (effect == EFFECT_REDRAW && c->dashboard && !c->zoomed)
		ev->is_browsed = ev->details || v->list.selected + 1 < v->list.count;
	return effect;
}

static int events_wanted_height(const struct view *v, const struct view_context *c, int width)
{
	(void)v;
	(void)c;
	(void)width;
	return 0; /* all it can get */
}

static void events_selection(const struct view *v, struct selection *out)
{
	(void)v;
	(void)out; /* an event of the past is nothing to act on */
}

static void events_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	const struct event *e = event_by_seq(model_events(c->model), v->list.selected_id);
	char text[EVENT_DESCRIPTION_BYTES], stamp[CLOCK_ISO_BYTES];

	if (!e)
		return;
	event_describe(c->model, e, text);
	buf_addf(out, "%s %s %s", clock_format_iso(e->wall_ms, stamp), e->name, text);
}

static const enum command events_takes[] = {CMD_ENTER, CMD_ALL_EVENTS, CMD_NONE};

const struct view_ops events_view = {
    .name = "events",
    .title = "Events",
    .topics = TOPIC_EVENTS,
    .state_size = sizeof(struct events),
    .uses_filter = true,
    .init = events_init,
    .done = events_done,
    .rebuild = events_rebuild,
    .draw = events_draw,
    .first_hints = {CMD_FILTER, CMD_INFO},
    .takes = events_takes,
    .act = events_act,
    .wanted_height = events_wanted_height,
    .selection = events_selection,
    .copy = events_copy,
};
