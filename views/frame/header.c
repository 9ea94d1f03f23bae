/* The header: what is watched and how, below it the headline, and the tabs of the screens. */
#include <stdio.h>
#include <string.h>

#include "analysis/alert/ack.h"
#include "analysis/health/liveness.h"
#include "analysis/lost_writes/keepable.h"
#include "analysis/status_line/discovery.h"
#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/change.h"
#include "model/contact.h"
#include "model/probe/probe.h"
#include "views/frame/header_private.h"
#include "views/frame/status_rows.h"
#include "views/master_name.h"

#define LABEL_COLUMNS  16
#define REPLAY_COLUMNS 30
#define REPLAY_NAME_LEAST 100 /* columns of a screen that has room for it */
#define PROGRAM_NAME   "redoubt"
#define PROGRAM_LEAST  60   /* columns; below, the name of what is watched has its room */
#define PLACE_LEAST    80   /* columns; below, "1 of 3" does not say of what */
#define PLACE_WIDE     100  /* below, it does so in place of the program's name */
#define STALE_LEAST_MS 3000 /* as for a node: three intervals, but not less */

/* A piece of line 0 that stands at the right; the lowest rank goes first when room is short. Those
 * whose width changes stand leftmost, the others have a width that holds still. */
struct part {
	char text[PART_BYTES];
	enum style_role role;
	int rank;
	bool dropped;
	bool counts;    /* "3/4 nodes", to which " up" is added where there is room */
	char brief[16]; /* instead of it, before others give way; "": there is none */
};
#define PARTS_MAX 12
#define RANK_SENTINELS 3
#define RANK_MAX 10

struct member_counts {
	size_t sentinels, sentinels_up, nodes, nodes_up;
	enum health sentinels_health, nodes_health; /* the worst of those that are not up */
	bool has_stream;                            /* a redoubt reads a replication stream */
	int64_t heard_ms; /* the newest fact of any data node; of any Sentinel where there are none */
};

/* Raises *worst to the severity of a server that is not up. Limited access is no fault. */
static void note_fault(const struct view_context *c, const struct node *n, enum health *worst)
{
	const struct group *g = model_group(c->model, n->group_id);
	struct verdict of_group;

	if (*worst == HEALTH_CRITICAL)
		return;
	/* A group's verdict is cached, and none of its servers is worse. */
	if (g) {
		health_group(c->model, g, c->now_ms, &of_group);
		if (of_group.health <= *worst)
			return;
	}
	const struct problem lead = node_lead(c->model, n, c->now_ms);

	if (!lead.is_access)
		*worst = health_worse(*worst, lead.health);
}

static enum style_role count_style(size_t up, size_t all, enum health health)
{
	if (health == HEALTH_CRITICAL)
		return STYLE_ALERT_CRITICAL;
	if (health == HEALTH_WARNING)
		return STYLE_ALERT_WARNING;
	return up < all ? STYLE_HEADER_STRONG : STYLE_HEADER;
}

static struct member_counts members_count(const struct view_context *c)
{
	struct member_counts n = {0};

	FOR_EACH_NODE(node, c->model, c->deployment_id) {
		bool up = node_is_connected(node) || (node->is_hidden && node_is_running(c->model, node));

		/* While a Sentinel answers, that the only master is down is of now. */
		if (node->link.last_reply_ms > n.heard_ms)
			n.heard_ms = node->link.last_reply_ms;
		if (!up)
			note_fault(c, node, node->is_sentinel ? &n.sentinels_health : &n.nodes_health);
		if (node->is_sentinel) {
			n.sentinels++;
			n.sentinels_up += up;
		} else {
			n.nodes++;
			n.nodes_up += up;
			n.has_stream |= keepable_reader(node) != NULL;
		}
	}
	return n;
}

/* --- the alert line --------------------------------------------------------------------------- */

/* The alert line: the worst thing of what is shown, and whether it is worse elsewhere. Judged by the
 * clock that goes on, also while the panes are frozen. */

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

/* Line 1: the worst thing of the deployment that is shown, the failover that runs, and whether
 * another deployment is worse. The pane has two rows, or one on a very low screen. */
static void alert_draw(const struct pane *p, const struct view_context *shown, const struct deployment *d)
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

/* --- the top line ----------------------------------------------------------------------------- */

/* In a width that holds still. */
static void count_text(char *out, size_t up, size_t all, const char *one, const char *many)
{
	char whole[PART_BYTES], now[PART_BYTES];
	const char *word = all == 1 ? one : many;
	int columns = snprintf(whole, sizeof(whole), "%zu/%zu %s", all, all, word);

	snprintf(now, sizeof(now), "%zu/%zu %s", up, all, word);
	snprintf(out, PART_BYTES, "%*s", columns, now);
}

static void frozen_text(const struct view_context *c, char *out)
{
	char age[UNITS_BYTES];
	int64_t since = c->live_now_ms - c->frozen_at_ms;

	if (since >= 0)
		snprintf(out, PART_BYTES, " FROZEN %s ago ", units_age(since, age));
	else
		snprintf(out, PART_BYTES, " FROZEN ");
}

/* How old the numbers may be. */
static void interval_text(const struct view_context *c, char *out)
{
	snprintf(out, PART_BYTES, "every %g s", (double)c->interval_ms / 1000.0);
}

/* Nothing was heard of any node for longer than the interval explains: the screen shows what was. */
static bool stale_text(const struct view_context *c, const struct member_counts *n, char *out)
{
	int64_t limit = 3 * c->interval_ms, age_ms = c->live_now_ms - n->heard_ms;
	char age[UNITS_BYTES];

	if (limit < STALE_LEAST_MS)
		limit = STALE_LEAST_MS;
	if (n->heard_ms == 0 || age_ms <= limit)
		return false;
	snprintf(out, PART_BYTES, " STALE %s ", units_age(age_ms, age));
	return true;
}

static struct part *part_add(struct part *parts, size_t *count, int rank, enum style_role role)
{
	parts[*count] = (struct part){.role = role, .rank = rank};
	return &parts[(*count)++];
}

static void badge_add(struct part *parts, size_t *count, int rank, const char *text, const char *brief)
{
	struct part *part = part_add(parts, count, rank, STYLE_BADGE);

	snprintf(part->text, sizeof(part->text), "%s", text);
	snprintf(part->brief, sizeof(part->brief), "%s", brief);
}

static size_t parts_of_time(const struct view_context *c, const struct member_counts *n,
			    struct part *parts)
{
	size_t count = 0;
	char text[PART_BYTES], wall[CLOCK_ISO_BYTES];

	if (c->past)
		text_format(part_add(parts, &count, 10, STYLE_BADGE)->text, PART_BYTES, " PAST %s ",
			    clock_format_dated(c->shown_wall_ms, c->wall_ms, wall));
	else if (c->frozen)
		frozen_text(c, part_add(parts, &count, 10, STYLE_BADGE)->text);
	else if (!c->replay && stale_text(c, n, text))
		memcpy(part_add(parts, &count, 10, STYLE_ALERT_WARNING)->text, text, PART_BYTES);
	return count;
}

static bool said(const char *text)
{
	return text && text[0];
}

/* The file's name gives way on a narrow screen: how many answer is worth more. */
static void replay_text(const struct view_context *c, int width, char *out)
{
	size_t fits = said(c->replay_name) ? text_fit(c->replay_name, REPLAY_COLUMNS) : 0;

	if (fits > 0 && width >= REPLAY_NAME_LEAST)
		text_format(out, PART_BYTES, " REPLAY %.*s%s ", (int)fits, c->replay_name,
			    c->replay_name[fits] != '\0' ? "~" : "");
	else
		snprintf(out, PART_BYTES, " REPLAY ");
}

static size_t parts_of_settings(const struct view_context *c, const struct deployment *d, int width,
				bool is_ascii, struct part *parts)
{
	size_t count = 0;
	char size[UNITS_BYTES];
	struct part *part;

	if (said(c->label)) { /* "PRODUCTION": the last to give way but the age of a freeze */
		part = part_add(parts, &count, 9, STYLE_BADGE);
		size_t fits = text_fit(c->label, LABEL_COLUMNS);
		const char *cut = c->label[fits] == '\0' ? "" : is_ascii ? "~" : "…";
		text_format(part->text, PART_BYTES, " %.*s%s ", (int)fits, c->label, cut);
	}
	if (c->read_only && !c->replay)
		badge_add(parts, &count, 9, " READ-ONLY ", " RO ");
	if (d && probe_is_on(d))
		badge_add(parts, &count, 8, " PROBE ", " P ");
	if (said(c->log_error))
		snprintf(part_add(parts, &count, 8, STYLE_ALERT_CRITICAL)->text, PART_BYTES,
			 " LOG FAILS ");
	if (c->recording && said(c->recording_error)) {
		snprintf(part_add(parts, &count, 8, STYLE_ALERT_CRITICAL)->text, PART_BYTES,
			 " REC STOPPED ");
	} else if (c->recording) {
		part = part_add(parts, &count, 5, STYLE_BADGE);
		snprintf(part->text, PART_BYTES, " REC %7s ",
			 units_bytes(c->recording_bytes, size));
		snprintf(part->brief, sizeof(part->brief), " REC ");
	}
	if (c->replay && !c->past)
		replay_text(c, width, part_add(parts, &count, 9, STYLE_BADGE)->text);
	else if (!c->frozen)
		interval_text(c, part_add(parts, &count, 7, STYLE_HEADER)->text);
	return count;
}

static size_t parts_of_numbers(const struct view_context *c, const struct member_counts *n,
			       struct part *parts)
{
	char clock[CLOCK_ISO_BYTES];
	size_t count = 0;
	struct part *part;

	/* How many answer is of now: not under a badge that says of when the screen is. */
	bool is_known = !c->frozen && !contact_is_lost(model_deployment(c->model, c->deployment_id));

	if (n->sentinels > 0 && is_known) {
		part = part_add(parts, &count, RANK_SENTINELS,
				count_style(n->sentinels_up, n->sentinels, n->sentinels_health));
		count_text(part->text, n->sentinels_up, n->sentinels, "sentinel", "sentinels");
		part->counts = true;
	}
	if (is_known) {
		part = part_add(parts, &count, 4, count_style(n->nodes_up, n->nodes, n->nodes_health));
		count_text(part->text, n->nodes_up, n->nodes, "node", "nodes");
		part->counts = true;
	}
	part = part_add(parts, &count, 6, STYLE_HEADER);
	snprintf(part->text, PART_BYTES, "%.*s", c->low_bandwidth ? 5 : 8, clock_format_hms(c->wall_ms, clock));
	return count;
}

static int parts_width(const struct part *parts, size_t count)
{
	int width = 0;

	for (size_t i = 0; i < count; i++)
		if (!parts[i].dropped)
			width += text_width(parts[i].text) + 2;
	return width;
}

/* From the lowest rank up to this one. */
static void parts_drop(struct part *parts, size_t count, int columns, int rank_max)
{
	while (parts_width(parts, count) > columns) {
		struct part *victim = NULL;

		for (size_t i = 0; i < count; i++)
			if (!parts[i].dropped && parts[i].rank <= rank_max &&
			    (!victim || parts[i].rank < victim->rank))
				victim = &parts[i];
		if (!victim)
			return;
		victim->dropped = true;
	}
}

/* Badges in brief, where that spares the nodes' count and the clock; in vain it is not done. */
static void parts_shorten(struct part *parts, size_t count, int columns)
{
	int spared = 0;

	for (size_t i = 0; i < count; i++)
		if (!parts[i].dropped && parts[i].brief[0])
			spared += text_width(parts[i].text) - text_width(parts[i].brief);
	if (parts_width(parts, count) - spared > columns)
		return;
	for (size_t i = count; i-- > 0 && parts_width(parts, count) > columns;)
		if (!parts[i].dropped && parts[i].brief[0])
			memcpy(parts[i].text, parts[i].brief, sizeof(parts[i].brief));
}

/* Adds " up" to all counts or to none. */
static void parts_say_up(struct part *parts, size_t count, int columns)
{
	static const char up[] = " up";
	int width = parts_width(parts, count);

	for (size_t i = 0; i < count; i++)
		width += parts[i].counts && !parts[i].dropped ? (int)strlen(up) : 0;
	for (size_t i = 0; i < count && width <= columns; i++) {
		size_t len = strlen(parts[i].text);

		if (parts[i].counts)
			snprintf(parts[i].text + len, PART_BYTES - len, "%s", up);
	}
}

static void parts_fit(struct part *parts, size_t count, int columns)
{
	parts_drop(parts, count, columns, RANK_SENTINELS);
	parts_shorten(parts, count, columns);
	parts_drop(parts, count, columns, RANK_MAX);
}

/* --- what is watched ----------------------------------------------------------------------- */

/* "prod-cache  mymaster  deployment 1 of 3" */
struct title {
	char name[NAME_BYTES], what[NAME_BYTES + 2], place[64];
};

static void title_make(const struct view_context *c, const struct deployment *d, int width,
		       struct title *t)
{
	const char *what = "";

	*t = (struct title){0};
	text_format(t->name, sizeof(t->name), "%s", d ? d->name : "nothing to show yet");
	view_use_configured_names(c, t->name, sizeof(t->name));
	if (c->deployment_count > 1)
		snprintf(t->place, sizeof(t->place), "  %s%zu of %zu",
			 width < PLACE_LEAST ? "" : "deployment ", c->deployment_index + 1,
			 c->deployment_count);
	if (!d)
		return;
	if (d->kind == KIND_SENTINEL && d->group_count == 1)
		what = d->groups[0]->name;
	else if (d->kind != KIND_UNKNOWN)
		what = deployment_kind_name(d->kind);
	if (strcmp(what, d->name) == 0)
		what = deployment_kind_name(d->kind);
	/* "cluster 10.0.0.1:7000" says its kind already. */
	if (strncmp(d->name, what, strlen(what)) == 0 && d->name[strlen(what)] == ' ')
		what = "";
	if (what[0])
		snprintf(t->what, sizeof(t->what), "  %s", what);
}

/* Of what must not give way to the numbers. */
static int title_least(const struct title *t)
{
	return text_width(t->name) + text_width(t->place);
}

/* The kind gives way first, then the name's middle; which one of how many it is stays. */
static void title_draw(const struct pane *line, int x, int columns, enum style_role role,
		       const struct title *t)
{
	int place = text_width(t->place), end = x + columns;

	if (columns < 4)
		return;
	if (place > columns / 2 && title_least(t) > columns)
		place = 0;
	if (text_width(t->name) + text_width(t->what) + place <= columns) {
		x = pane_text(line, 0, x, -1, role, t->name);
		x = pane_text(line, 0, x, -1, role, t->what);
	} else {
		/* A name that is cut anyway leaves the usual gap before the numbers. */
		x = addr_draw(line, 0, x, columns - place - (title_least(t) > columns), role, t->name);
	}
	if (place > 0)
		pane_text(line, 0, x, end - x, role, t->place);
}

static void line_top(const struct pane *p, const struct view_context *c, const struct deployment *d)
{
	enum style_role role = c->frozen ? STYLE_BADGE : STYLE_HEADER;
	struct pane line = pane_sub(p, 0, 0, 1, p->width);
	struct member_counts n = members_count(c);
	struct part parts[PARTS_MAX];
	struct title title;
	bool crowded = c->deployment_count > 1 && p->width >= PLACE_LEAST && p->width < PLACE_WIDE;
	int left, x, name_at = p->width < PROGRAM_LEAST || crowded ? 0 : (int)strlen(PROGRAM_NAME) + 2;
	size_t count = parts_of_time(c, &n, parts);

	if (n.has_stream)
		badge_add(parts, &count, 8, " STREAM ", " S ");
	count += parts_of_settings(c, d, p->width, screen_is_ascii(p->screen), parts + count);
	count += parts_of_numbers(c, &n, parts + count);
	pane_fill(&line, role);
	title_make(c, d, p->width, &title);
	left = name_at + title_least(&title) + 1;
	if (left > p->width / 2)
		left = p->width / 2;
	/* A name that fills the line must not push out that the screen is frozen. */
	if (c->frozen && text_width(parts[0].text) + 2 > p->width - left)
		left = 0;
	parts_fit(parts, count, p->width - left);
	parts_say_up(parts, count, p->width - name_at - title_least(&title) - text_width(title.what) - 1);
	x = p->width - parts_width(parts, count) + 1;
	if (name_at > 0)
		pane_text(&line, 0, 0, x - 1, c->frozen ? role : STYLE_HEADER_STRONG, PROGRAM_NAME);
	title_draw(&line, name_at, x - 1 - name_at, name_at ? role : STYLE_HEADER_STRONG, &title);
	for (size_t i = 0; i < count; i++) {
		if (parts[i].dropped)
			continue;
		x = pane_text(&line, 0, x, -1, c->frozen ? STYLE_BADGE : parts[i].role,
			      parts[i].text);
		x += 2;
	}
}

/* --- the screens --------------------------------------------------------------------------- */

enum tab_form { TAB_NAMES, TAB_SHORT, TAB_DENSE, TAB_KEYS };

#define COUNT_ROOM "    " /* "(!2)": kept free, so that a problem moves no tab */

static const char *tab_name(const struct tab *tab, enum tab_form form)
{
	return form == TAB_NAMES ? tab->name : tab->short_name;
}

static int tab_text(const struct tab *tab, enum tab_form form, char *out, size_t size)
{
	const char *count = tab->has_count ? COUNT_ROOM : "";

	if (form == TAB_KEYS) /* which alone still say what the keys are */
		snprintf(out, size, " %c ", tab->key);
	else
		text_format(out, size, " %c %s%s%s", tab->key, tab_name(tab, form), count, form == TAB_DENSE ? "" : " ");
	return text_width(out);
}

/* Counts the problems, or else the doctor's warnings. A sum would count many faults twice. */
static void draw_count(const struct pane *p, int x, const struct view_context *c, enum style_role role)
{
	enum health health = c->judged ? c->judged->verdict.health : HEALTH_OK;
	size_t count = health != HEALTH_OK && !c->discovering ? header_problem_count(c) : 0;

	if (count == 0 && c->risks) {
		count = c->risks->warnings;
		health = c->risks->has_critical ? HEALTH_CRITICAL : HEALTH_WARNING;
	}
	if (count == 0)
		return;
	pane_textf(p, 0, x, -1, role, "( %c)", count > 9 ? '+' : (int)('0' + count));
	pane_glyph(p, 0, x + 1, role == STYLE_TAB_ACTIVE ? role : health_style(health), health_glyph(health));
}

static enum tab_form fitting_form(const struct tab *tabs, size_t count, int columns)
{
	char text[48];

	for (enum tab_form form = TAB_NAMES; form < TAB_KEYS; form++) {
		int width = form == TAB_DENSE ? 0 : -1; /* the last tab needs no blank */

		for (size_t i = 0; i < count; i++)
			width += tab_text(&tabs[i], form, text, sizeof(text));
		if (width <= columns)
			return form;
	}
	return TAB_KEYS;
}

/* What is said behind the tabs; NULL: nothing. */
static const char *tabs_note(const struct view_context *c, enum style_role *role)
{
	*role = STYLE_CRITICAL;
	if (said(c->log_error))
		return c->log_error;
	if (said(c->recording_error))
		return c->recording_error;
	*role = STYLE_BADGE;
	return c->past ? " Esc: now " : c->frozen ? " Space unfreezes " : NULL;
}

static void line_tabs(const struct pane *p, const struct view_context *c, const struct tab *tabs,
		      size_t tab_count, size_t active)
{
	struct pane line = *p, tab;
	enum style_role note_role;
	const char *note = tabs_note(c, &note_role);
	int room = note && note_role == STYLE_CRITICAL ? min_int(text_width(note) + 2, p->width / 2) : 0, x = 0;
	enum tab_form fitting = fitting_form(tabs, tab_count, p->width - room);

	pane_fill(&line, STYLE_TAB);
	for (size_t i = 0; i < tab_count; i++) {
		enum style_role role = i == active ? STYLE_TAB_ACTIVE : STYLE_TAB;
		/* The active tab always has its name. */
		enum tab_form form = fitting == TAB_KEYS && i == active ? TAB_SHORT : fitting;
		char text[48];
		int width = tab_text(&tabs[i], form, text, sizeof(text));
		int count_at = 3 + text_width(tab_name(&tabs[i], form)); /* after the key and its blanks */

		if (x + width > p->width && text[width - 1] == ' ')
			text[--width] = '\0';
		if (x + width > p->width)
			break;
		pane_text(&line, 0, x, width, role, text);
		if (role == STYLE_TAB)
			pane_restyle(&line, 0, x + 1, 1, STYLE_KEY);
		tab = pane_sub(&line, 0, x, 1, width);
		if (tabs[i].has_count && count_at + text_width(COUNT_ROOM) <= width)
			draw_count(&tab, count_at, c, role);
		pane_hot(&tab, HOT_TAB, (uintptr_t)tabs[i].key);
		x += width;
	}
	/* A badge by half says nothing. */
	if (note && (note_role == STYLE_CRITICAL || x + text_width(note) <= p->width))
		pane_text(&line, 0, note_role == STYLE_CRITICAL ? x + 2 : min_int(x + 2, p->width - text_width(note)), -1, note_role, note);
}

int header_draw(const struct pane *p, const struct view_context *c, const struct tab *tabs,
		size_t tab_count, size_t active)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	int height = screen_height(p->screen), used;
	struct pane line;

	if (height < 3) /* the body is worth more */
		return 0;
	line_top(p, c, d);
	if (height < 5)
		return 1;
	line = pane_sub(p, 1, 0, height < 10 ? 1 : 2, p->width);
	alert_draw(&line, c, d);
	used = 1 + line.height;
	if (height < 10)
		return used;
	line = pane_sub(p, used, 0, 1, p->width);
	line_tabs(&line, c, tabs, tab_count, active);
	return used + 1;
}
