#include "views/events/unseen_events.h"

#include <stdlib.h>

#include "analysis/reach/access.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"

#define FRAME_ROWS           2
#define OUTAGE_LIST_MIN_ROWS 8 /* smaller panes do not list outages */

void unseen_done(struct unseen *u)
{
	free(u->marks);
	outages_free(&u->outages);
}

static struct unseen_mark *mark_of(const struct unseen *u, uint32_t deployment_id)
{
	for (size_t i = 0; i < u->mark_count; i++)
		if (u->marks[i].deployment_id == deployment_id)
			return &u->marks[i];
	return NULL;
}

void unseen_mark_seen(struct unseen *u)
{
	struct unseen_mark *mark = mark_of(u, u->drawn.deployment_id);

	if (u->drawn.deployment_id == 0 || (mark && mark->seen_ms > u->drawn.seen_ms))
		return;
	if (!mark) {
		mark = MEM_APPEND(u->marks, u->mark_count, u->mark_cap);
	}
	*mark = u->drawn;
}

void unseen_collect(struct unseen *u, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	const struct unseen_mark *mark = mark_of(u, c->deployment_id);
	const struct event_log *log = model_events(c->model);
	int64_t since_ms = mark ? mark->seen_ms : c->looked_ms;

	outages_free(&u->outages);
	u->count = 0;
	u->seen_ms = since_ms;
	if (!d || c->past)
		return;
	outages_for_frame(c->model, d, 0, since_ms, c->now_ms, &u->outages);
	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);

		if (e->severity != SEVERITY_CRITICAL || e->mono_ms <= since_ms ||
		    (e->deployment_id != 0 && e->deployment_id != d->id))
			continue;
		if (u->count++ == 0)
			u->first_seq = e->seq;
	}
}

/* A single ongoing outage does not count: the status line already shows it. */
static bool has_outages(const struct unseen *u)
{
	return u->outages.count > 1 || (u->outages.count == 1 && !u->outages.items[0].is_ongoing);
}

/* True if a critical event is above the last `rows` rows of the log. */
static bool has_scrolled_out(const struct unseen *u, const struct list *log, int rows)
{
	return u->count > 0 && rows > 0 && log->count > (size_t)rows &&
	       u->first_seq < log->ids[log->count - (size_t)rows];
}

static void format_summary(const struct unseen *u, const char *bound, char *out, size_t size)
{
	char total[UNITS_BYTES], more[40] = "";

	if (u->count > 0)
		text_format(more, sizeof(more), "; %zu critical", u->count);
	units_duration(u->outages.total_ms, total);
	if (!has_outages(u))
		text_format(out, size, "%zu critical event%s", u->count, u->count == 1 ? "" : "s");
	else if (u->outages.count == 1)
		text_format(out, size, "1 outage of %s%s%s", bound, total, more);
	else
		text_format(out, size, "%zu outages, %s%s%s", u->outages.count, bound, total,
			    more[0] ? more : " in all");
}

void unseen_title(const struct unseen *u, const struct view_context *c, const struct list *log,
		  const struct pane *p, char *out, size_t size)
{
	char summary[80], key[KEYMAP_HINT_BYTES], hint[KEYMAP_HINT_BYTES + 12] = "";

	out[0] = '\0';
	if (!has_outages(u) && !has_scrolled_out(u, log, p->height - FRAME_ROWS))
		return;
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	/* Cluster nodes ping too rarely to date the failure of a hidden master. */
	bool is_bound = d && d->cluster && access_describe(c->model, d, summary, sizeof(summary));

	format_summary(u, is_bound || u->outages.may_be_longer ? "at least " : "", summary,
		       sizeof(summary));
	keymap_hint(c->keys, CMD_SCREEN_5, key);
	if (c->dashboard)
		text_format(hint, sizeof(hint), " (press %s)", key);
	text_format(out, size, "new: %s%s", summary, hint);
	if (text_width(out) > p->width - UNSEEN_TITLE_COLUMNS)
		text_format(out, size, "%s%s", summary, hint);
}

/* --- rows ------------------------------------------------------------------------------------ */

/* Draws the outages, or only the latest if not all fit. Returns the rows used. */
static int draw_outages(const struct unseen *u, const struct view_context *c, const struct pane *p,
			int room)
{
	size_t count = u->outages.count,
	       first = count > (size_t)room ? count - (size_t)room + 1 : 0;
	char text[OUTAGE_TEXT_BYTES], at[CLOCK_ISO_BYTES];
	int y = 0;

	if (first > 0)
		pane_textf(p, y++, 0, -1, STYLE_DIM, "%zu earlier outages", first);
	for (size_t i = first; i < count; i++, y++) {
		const struct outage *o = &u->outages.items[i];
		int x = pane_text(
		    p, y, 0, -1, STYLE_DIM,
		    clock_format_dated(view_logged_wall_ms(c, o->from_ms), c->wall_ms, at));

		outage_describe(c->model, o, text);
		pane_textf(p, y, x + 1, -1, STYLE_STRONG, "outage: %s", text);
	}
	return y;
}

struct pane unseen_draw(struct unseen *u, const struct view_context *c, const struct list *log,
			const struct pane *p)
{
	int y = 0;

	u->drawn = (struct unseen_mark){c->past ? 0 : c->deployment_id, c->now_ms};
	/* Pin nothing while the operator has scrolled back in the log. */
	if (log->selected + 1 >= log->count && has_outages(u) && p->height >= OUTAGE_LIST_MIN_ROWS)
		y = draw_outages(u, c, p, p->height / 3);
	return pane_sub(p, y, 0, p->height - y, p->width);
}
