/* The alert line: the worst thing of what is shown, and whether it is worse elsewhere. Judged by the
 * clock that goes on, also while the panes are frozen. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "analysis/alert/ack.h"
#include "analysis/status_line/discovery.h"
#include "views/frame/header_private.h"
#include "views/frame/status_rows.h"
#include "views/master_name.h"
#include "model/change.h"

#define NOTICE_ROOM 12 /* rows; with fewer, a notice has one line, else up to half of them */
#define TEXT_COLUMN   14 /* where both rows of the status line begin */
#define ALIGNED_LEAST 80 /* columns; below, the text follows the state directly */
#define FRAME_GAP_MS  1500 /* an older status is from before a jump in a replay */
#define HINT_PLAIN 100 /* columns; below, what they are is left out */
#define HINT_ROOM  42  /* columns that the hint and "to do:" need */
#define HINT_NAME  20  /* columns for the name of a master */
#define HINT_SHORT 72  /* columns; below, the hint is a few words */

static enum style_role alert_style(enum health h)
{
	switch (h) {
	case HEALTH_CRITICAL:
		return STYLE_ALERT_CRITICAL;
	case HEALTH_WARNING:
		return STYLE_ALERT_WARNING;
	case HEALTH_UNKNOWN:
		return STYLE_UNKNOWN_STATE;
	case HEALTH_OK:
		break;
	}
	return STYLE_TEXT;
}

static const char *const alert_words[] = {
    [HEALTH_OK] = "OK",
    [HEALTH_UNKNOWN] = "UNKNOWN",
    [HEALTH_WARNING] = "WARNING",
    [HEALTH_CRITICAL] = "CRITICAL",
};

void notice_draw(const struct pane *p, const struct view_context *c)
{
	/* "UNKNOWN  only a cluster has slots": nobody's health is meant. */
	bool plain = c->notice_health == HEALTH_OK || c->notice_health == HEALTH_UNKNOWN;
	enum style_role role = plain ? STYLE_NOTICE : alert_style(c->notice_health);
	char text[SENTENCE_BYTES];
	struct pane place;
	int lines;

	if (!c->notice || !c->notice[0])
		return;
	text_format(text, sizeof(text), "%s%s%s", plain ? "" : alert_words[c->notice_health],
		    plain ? "" : "  ", c->notice);
	view_use_configured_names(c, text, sizeof(text));
	lines = text_wrap_draw(NULL, 0, 1, p->width - 1, p->height < NOTICE_ROOM ? 1 : p->height / 2,
			       role, text);
	place = pane_sub(p, p->height - lines, 0, lines, p->width);
	pane_fill(&place, role);
	if (lines == 1)
		pane_text(&place, 0, 1, -1, role, text);
	else
		text_wrap_draw(&place, 0, 1, p->width - 1, lines, role, text);
}

struct view_context live_context(const struct view_context *c)
{
	struct view_context live = *c;

	if (c->frozen)
		live.now_ms = c->live_now_ms;
	if (c->frozen && c->live_model)
		live.model = c->live_model;
	return live;
}

/* live: of live_context. */
static void judge(const struct view_context *live, const struct deployment *d, struct verdict *out)
{
	struct judged *judged = live->judged;

	if (judged && judged->deployment_id == d->id) {
		*out = judged->verdict;
		return;
	}
	health_deployment(live->model, d, live->now_ms, out);
	if (judged)
		*judged = (struct judged){.deployment_id = d->id, .verdict = *out};
}

static void name_subject(const struct model *m, const struct deployment *d, const struct verdict *verdict,
			 char out[static FULL_NAME_BYTES])
{
	struct master_names names = master_names_of(m, d);

	master_name_write(&names, model_group(m, verdict->lead.group_id), out);
	master_names_free(&names);
}

/* How the deployments are that are not shown, and the name of the first critical master. */
static void elsewhere_count(const struct view_context *c, size_t counts[HEALTH_CRITICAL + 1],
			    char name[static FULL_NAME_BYTES])
{
	FOR_EACH_DEPLOYMENT(d, c->model) {
		struct verdict verdict;

		if (d->id == c->deployment_id)
			continue;
		health_deployment(c->model, d, c->now_ms, &verdict);
		if (counts[verdict.health]++ == 0 && verdict.health == HEALTH_CRITICAL)
			name_subject(c->model, d, &verdict, name);
	}
}

/* "us/billing +1 critical (press 0)", with the key that shows them. Says nothing of those that are
 * no worse than what is shown, unless they are critical as well. */
static enum health hint_text(const struct view_context *c, enum health own, int columns, char *out,
			     size_t size)
{
	static const char *const words[] = {
	    [HEALTH_OK] = "",
	    [HEALTH_UNKNOWN] = "unknown",
	    [HEALTH_WARNING] = "warning",
	    [HEALTH_CRITICAL] = "critical",
	};
	const struct keymap *keys = c->keys ? c->keys : keymap_builtin();
	size_t counts[HEALTH_CRITICAL + 1] = {0};
	char key[32] = "", master[FULL_NAME_BYTES] = "", more[24] = "";
	enum health worst = HEALTH_CRITICAL;

	out[0] = '\0';
	if (c->deployment_count < 2)
		return HEALTH_OK;
	elsewhere_count(c, counts, master);
	while (worst > HEALTH_OK && counts[worst] == 0)
		worst--;
	if (worst == HEALTH_OK && own == HEALTH_OK && c->is_fleet && !c->discovering && columns >= HINT_SHORT)
		text_format(out, size, " %zu other deployment%s OK ", counts[HEALTH_OK], counts[HEALTH_OK] == 1 ? "" : "s");
	if (worst == HEALTH_OK || ((worst <= own || c->discovering) && worst != HEALTH_CRITICAL))
		return HEALTH_OK;
	if (keys->keys[CMD_SCREEN_0][0] != KEYC_NONE && !c->is_fleet) {
		char name[16];

		key_name(keys->keys[CMD_SCREEN_0][0], name);
		snprintf(key, sizeof(key), columns < (master[0] ? HINT_PLAIN : HINT_SHORT) ? " (%s)" : " (press %s)", name);
	}
	if (master[0] && columns >= HINT_SHORT) {
		const char *end = master; /* where names differ */

		while (text_width(end) > HINT_NAME)
			text_next(&end);
		if (counts[worst] > 1)
			snprintf(more, sizeof(more), " +%zu", counts[worst] - 1);
		text_format(out, size, " %s%s%s critical%s ", end == master ? "" : "~", end, more, key);
		return worst;
	}
	text_format(out, size, " +%zu%s %s%s ", counts[worst],
		    columns < HINT_SHORT   ? ""
		    : columns < HINT_PLAIN ? (counts[worst] == 1 ? " other" : " others")
		    : counts[worst] == 1   ? " other deployment"
					   : " other deployments",
		    words[worst], key);
	return worst;
}

/* At the right end; returns what is left of the line. */
static struct pane draw_hint(const struct pane *line, const struct view_context *c, enum health own)
{
	char text[128];
	enum health worst = hint_text(c, own, line->width, text, sizeof(text));
	int width = text_width(text), room = line->width - width;

	if (width == 0 || room < width)
		return *line;
	/* In the line's own colours, the hint would read as part of its sentence. */
	pane_text(line, 0, room, width, own == HEALTH_CRITICAL ? STYLE_CRITICAL : alert_style(worst), text);
	return pane_sub(line, 0, 0, 1, room - 1);
}

#define ACK_LONG 110 /* columns; below, it is said in brief */

/* " acknowledged by ada until 21:30 ", at the right end; returns what is left of the line. Only of what the line says. */
static struct pane draw_ack(const struct pane *line, const struct view_context *c,
			    const struct deployment *d, const struct verdict *verdict)
{
	const struct ack *a;
	struct active_alert t;
	size_t any = 0;
	char text[120], until[ACK_UNTIL_BYTES];
	int room;

	if (!ack_next(c->model, d->id, &any))
		return *line;
	active_alert_of(c->model, d, verdict, c->now_ms, &t);
	a = ack_of(c->model, &t);
	if (!ack_covers(a, &t))
		return *line;
	text_format(text, sizeof(text),
		    line->width < ACK_LONG ? " ack %.*s %s " : " acknowledged by %.*s until %s ",
		    (int)strcspn(a->by, " "), a->by, ack_expiry_text(a, c->now_ms, until));
	room = line->width - text_width(text);
	if (room < text_width(text))
		return *line;
	pane_text(line, 0, room, -1, STYLE_BADGE, text);
	return pane_sub(line, 0, 0, 1, room - 1);
}

/* "2 of 3 members answer", where nothing more is known. */
static void say_members(const struct view_context *c, struct headline *h)
{
	if (h->health != HEALTH_OK || h->text[0])
		return;
	struct member_counts n = members_count(c);
	size_t all = n.nodes + n.sentinels, up = n.nodes_up + n.sentinels_up;

	if (up < all)
		snprintf(h->text, sizeof(h->text), "%zu of %zu members answer", up, all);
	else
		snprintf(h->text, sizeof(h->text), "%zu node%s%s up", n.nodes,
			 n.nodes == 1 ? "" : "s", n.sentinels > 0 ? " and their Sentinels" : "");
}

/* Returns the command that carries out the step, or else the one that explains the note. */
static enum command command_of(const struct headline *h)
{
	static const enum command steps[] = {
	    [HEADLINE_NO_KEY] = CMD_NONE, [HEADLINE_FAILOVER] = CMD_FAILOVER, [HEADLINE_ACTIONS] = CMD_ACTIONS};
	static const enum command screens[] = {[HEADLINE_LOAD] = CMD_SCREEN_LOAD, [HEADLINE_DOCTOR] = CMD_SCREEN_8};

	return h->note_screen != HEADLINE_NO_SCREEN ? screens[h->note_screen] : steps[h->key];
}

/* `below` may have no height. Returns true if the note is shown. */
static bool draw_headline(const struct pane *line, const struct pane *below, const struct view_context *c,
			  const struct headline *h)
{
	enum command command = command_of(h);
	const struct keymap *keys = c->keys ? c->keys : keymap_builtin();
	bool well = h->health == HEALTH_OK;
	bool green = well && !h->is_unsettled;
	enum style_role role = green ? STYLE_OK : alert_style(h->health);
	struct status_rows rows = {.mark = screen_is_ascii(line->screen) ? "~" : "…"};
	char key[16] = "";
	int x = green ? pane_glyph(line, 0, 1, STYLE_OK, GLYPH_OK) + 1 : 1;

	if (command != CMD_NONE && keys->keys[command][0] != KEYC_NONE)
		key_name(keys->keys[command][0], key);
	x = pane_text(line, 0, x, -1, role, h->state) + 2;
	if (below->height > 0 && screen_width(line->screen) >= ALIGNED_LEAST && x < TEXT_COLUMN && !c->frozen)
		rows.padding = TEXT_COLUMN - x;
	x += rows.padding;
	rows.names = (struct short_names){c->model, c->deployment_id};
	rows.columns[0] = line->width - x;
	rows.columns[1] = below->height > 0 ? below->width - 1 : 0;
	status_rows_fill(&rows, h, key[0] ? key : NULL);
	role = well ? STYLE_TEXT : role;
	if (rows.padding > 0 && x + text_width(rows.text[0]) > line->width)
		x -= rows.padding;
	pane_text(line, 0, x, -1, role, rows.text[0]);
	pane_text(below, 0, x + text_width(rows.text[1]) <= below->width ? x : 1, -1, role, rows.text[1]);
	return rows.shows_note;
}

/* While the replies after a change are arriving, the previous status stays: model/change.h. */
static void hold_while_settling(const struct view_context *c, const struct deployment *d, struct headline *h)
{
	struct shown_status *s = c->status;

	if (s->deployment_id == d->id && deployment_is_settling(d, c->now_ms) && c->now_ms >= s->at_ms &&
	    (s->held_ms != 0 ? c->now_ms - s->held_ms < SETTLING_MAX_MS : c->now_ms - s->at_ms < FRAME_GAP_MS)) {
		s->held_ms = s->held_ms != 0 ? s->held_ms : c->now_ms;
		*h = s->headline;
		return;
	}
	*s = (struct shown_status){.deployment_id = d->id, .at_ms = c->now_ms, .headline = *h};
}

/* Caches the headline of each verdict, so a redraw after a key press needs no recovery plan. */
static void word(const struct view_context *c, const struct deployment *d, const struct verdict *verdict, struct headline *h)
{
	if (c->judged && c->judged->is_worded && c->status && c->now_ms - c->status->at_ms < FRAME_GAP_MS) {
		*h = c->status->headline;
		return;
	}
	headline_of_screen(c->model, d, verdict, c->risks ? c->risks->news : NULL, c->now_ms, h);
	if (c->discovering)
		discovery_replace_headline(c->model, d, h);
	if (c->status)
		hold_while_settling(c, d, h);
	if (c->judged) {
		c->judged->key = h->key;
		c->judged->is_worded = c->status && c->status->held_ms == 0;
	}
}

void alert_draw(const struct pane *p, const struct view_context *shown, const struct deployment *d)
{
	const struct view_context live = live_context(shown), *c = &live;
	struct headline h = {
	    .health = HEALTH_UNKNOWN, .state = "UNKNOWN", .text = "no deployment found yet"};
	struct pane line = pane_sub(p, 0, 0, 1, p->width), below = pane_sub(p, 1, 0, 1, p->width);
	struct verdict verdict;

	d = d ? model_deployment(c->model, d->id) : NULL;
	if (d) {
		judge(c, d, &verdict);
		word(c, d, &verdict, &h);
		say_members(c, &h);
		if (h.health == HEALTH_UNKNOWN && problem_row(verdict.lead.kind)->category == CATEGORY_NO_CONTACT)
			h.health = HEALTH_WARNING; /* only for the colour: grey is overlooked */
	}
	pane_fill(p, h.health == HEALTH_OK ? STYLE_TEXT : alert_style(h.health));
	/* A narrow first row is needed for the cause, so the hint goes beside a short advice. */
	bool is_below = below.height > 0 && p->width < ACK_LONG && !h.hold[0] &&
			 text_width(h.todo[0] && !h.waits ? h.todo : h.note) < p->width - HINT_ROOM;
	struct pane *hint_row = is_below ? &below : &line;

	*hint_row = draw_hint(hint_row, c, h.health);
	if (d)
		line = draw_ack(&line, c, d, &verdict);
	if (c->frozen) {
		int used = pane_text(&line, 0, 0, -1, STYLE_BADGE, " live: ");

		line = pane_sub(&line, 0, used, 1, line.width - used);
	}
	bool shows_note = draw_headline(&line, &below, c, &h);

	if (c->status)
		c->status->candidate_id = shows_note ? h.candidate_id : 0;
}
