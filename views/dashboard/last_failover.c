/* The deployment's latest failover in brief, beside the events of a wide dashboard. */
#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers.h"
#include "views/failovers/failovers_text.h"
#include "views/parts.h"

#define AT_ONCE_MS 50
#define WORDS_X    11
#define SOURCES_X  30

static const struct failover_record *newest(const struct view_context *c)
{
	for (size_t i = model_failover_count(c->model); i-- > 0;) {
		const struct failover_record *f = model_failover_at(c->model, i);

		if (f->deployment_id == c->deployment_id && !failover_lost_race(c->model, f))
			return f;
	}
	return NULL;
}

bool last_failover_is_known(const struct view_context *c)
{
	const struct failover_record *f = newest(c);

	return f != NULL && !failover_is_inferred(f); /* which has no timeline */
}

static void last_failover_rebuild(struct view *v, const struct view_context *c)
{
	(void)c;
	v->stale = false;
}

/* Returns the next row. An empty text takes none. */
static int draw_line(const struct pane *p, int y, const struct view_context *c,
		     enum style_role role, char text[static FAILOVER_OUTCOME_BYTES])
{
	view_use_names(c, text, FAILOVER_OUTCOME_BYTES);
	sentence_draw(p, y, 1, -1, role, text);
	return y + (text[0] != '\0');
}

/* Returns the rows that it took. */
static int draw_summary(const struct pane *p, const struct view_context *c,
			const struct failover_record *f)
{
	char text[FAILOVER_OUTCOME_BYTES], wall[CLOCK_ISO_BYTES], loss[FAILOVER_LOSS_BYTES];

	text_format(text, sizeof(text), "%s  %s  %s",
		    clock_format_dated(f->wall_ms, c->wall_ms, wall), f->name,
		    f->cause == CAUSE_UNKNOWN ? "" : failover_cause_words(f));
	int y = draw_line(p, 0, c, STYLE_STRONG, text);

	failover_outcome_text(f, text, sizeof(text));
	y = draw_line(p, y, c, failover_outcome_style(f), text);
	if (failover_discarded(c->model, f)) {
		text_format(text, sizeof(text), "%s LOST", failover_discarded_words(f, loss));
		y = draw_line(p, y, c, STYLE_CRITICAL, text);
	}
	failover_outage_text(f, c->now_ms, text, sizeof(text));
	y = draw_line(p, y, c, STYLE_TEXT, text);
	if (f->starter.state == STARTER_FOUND) {
		failover_starter_text(f, text, sizeof(text));
		y = draw_line(p, y, c, STYLE_TEXT, text);
	}
	if (!f->leader[0])
		return y;
	text_format(text, sizeof(text), "%s by %s", failover_was_only_tried(f) ? "tried" : "led",
		    f->leader);
	return draw_line(p, y, c, STYLE_DIM, text);
}

/* Draws "seen by 3 within 2.0 s". */
static void draw_sources(const struct pane *p, int y, const struct failover_record *f,
			 enum failover_step step)
{
	int64_t spread_ms = failover_spread_ms(f, step);
	char text[48], spread[UNITS_BYTES];

	text_format(text, sizeof(text), "seen by %u", f->step_sources[step]);
	if (spread_ms >= AT_ONCE_MS)
		text_append(text, sizeof(text), " within %s", units_duration(spread_ms, spread));
	pane_textf(p, y, SOURCES_X, -1, STYLE_DIM, "%.*s",
		   (int)text_clause(text, p->width - SOURCES_X), text);
}

/* If not all steps fit, the latest ones are shown. */
static void draw_steps(const struct pane *p, int y, const struct failover_record *f)
{
	enum failover_step steps[STEP_COUNT];
	int count = (int)failover_steps_in_order(f, steps);
	char offset[UNITS_BYTES];

	for (int i = max_int(count - (p->height - y), 0); i < count; i++, y++) {
		bool is_running = !f->over && i + 1 == count;

		units_duration(f->step_ms[steps[i]] - failover_begin_ms(f), offset);
		pane_text_right(p, y, 0, WORDS_X - 2, STYLE_DIM, offset);
		pane_text(p, y, WORDS_X, SOURCES_X - WORDS_X - 1,
			  is_running ? STYLE_STRONG : STYLE_TEXT, failover_step_words(f, steps[i]));
		if (f->step_sources[steps[i]] > 1)
			draw_sources(p, y, f, steps[i]);
	}
}

static void last_failover_draw(struct view *v, const struct view_context *c, const struct pane *p,
			       bool focused)
{
	const struct failover_record *f = newest(c);
	const struct pane in = view_frame(v, p, "", focused);

	if (f)
		draw_steps(&in, draw_summary(&in, c, f), f);
	else
		view_say(&in, STYLE_DIM, "no failover seen");
}

static int last_failover_wanted_height(const struct view *v, const struct view_context *c,
				       int width)
{
	(void)v, (void)c, (void)width;
	return STEP_COUNT + 7;
}

static unsigned last_failover_act(struct view *v, const struct view_context *c, enum command cmd)
{
	(void)v, (void)c;
	return cmd == CMD_ENTER ? EFFECT_OPEN_FAILOVERS : EFFECT_NONE;
}

static void last_failover_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	const struct failover_record *f = newest(c);

	(void)v;
	if (f)
		failover_timeline_text(f, c, out);
}

static const enum command last_failover_takes[] = {CMD_ENTER, CMD_NONE};

const struct view_ops last_failover_view = {
    .name = "last-failover",
    .title = "Last failover",
    .topics = TOPIC_EVENTS | TOPIC_TOPOLOGY | TOPIC_HEALTH,
    .state_size = sizeof(struct view),
    .rebuild = last_failover_rebuild,
    .draw = last_failover_draw,
    .copy = last_failover_copy,
    .takes = last_failover_takes,
    .act = last_failover_act,
    .wanted_height = last_failover_wanted_height,
};
