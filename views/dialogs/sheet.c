/* Lays out a dialog below the status line: the decision, the choices and the prompt, and then the
 * commands and details if they fit. Choices and prompt never scroll. */
#include "model/action/sheet.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "views/parts.h"
#include "views/dialogs/sheet_sections.h"

#define DIALOG_WIDTH 136
#define MARGINS_LEAST 16 /* narrower margins would show only fragments of the screen behind */
#define FILES_KEY_LEAST 42 /* columns for the keys Ctrl-F and Ctrl-O */
#define LABEL_LEAST      16 /* columns of the label of a deployment, as in the header */
#define STATUS_ROWS      2  /* the header and the status line */
#define LOW_SCREEN       14 /* with fewer rows, the dialog may cover them */
#define TALL_DIALOG 24 /* from this many rows on, spare rows always show commands and details */
#define BODY_LEAST       3  /* rows that a long prompt or outcome leaves free */

static enum health outcome_health(const struct sheet *s)
{
	if (s->summary.verdict[0])
		return s->summary.verdict_health;
	if (s->is_cancelled && s->state == SHEET_FAILED)
		return HEALTH_UNKNOWN;
	switch (s->state) {
	case SHEET_DONE:
		return HEALTH_OK;
	case SHEET_BLOCKED:
	case SHEET_FAILED:
		return HEALTH_CRITICAL;
	case SHEET_VALUE:
	case SHEET_CONFIRM:
	case SHEET_SENT:
	case SHEET_ASKS:
	case SHEET_UNKNOWN:
		break;
	}
	return HEALTH_WARNING;
}

static const char *const state_words[] = {
    [SHEET_VALUE] = "",
    [SHEET_CONFIRM] = "",
    [SHEET_BLOCKED] = "Cannot be done now",
    [SHEET_SENT] = "Running",
    [SHEET_DONE] = "Done",
    [SHEET_FAILED] = "Failed",
    [SHEET_UNKNOWN] = "Outcome unknown",
    [SHEET_ASKS] = "Wait",
};

static void outcome_text(const struct sheet *s, char *out, size_t size)
{
	const char *words = s->own_words ? "" : state_words[s->state];

	text_format(out, size, "%s", s->summary.verdict);
	if (s->summary.verdict[0] || (s->is_check && s->state != SHEET_BLOCKED))
		return;
	if (s->is_cancelled && s->state == SHEET_FAILED)
		words = "Cancelled";
	text_format(out, size, "%s%s%s", words, words[0] && s->outcome[0] ? ": " : "", s->outcome);
	if (s->summary.facts == SHOW_NO_FACTS)
		text_append(out, size, " (when last checked)");
}

static int outcome_height(const struct sheet *s, int columns, int room)
{
	char text[SENTENCE_BYTES];

	outcome_text(s, text, sizeof(text));
	return text_wrap_draw(NULL, 0, 0, columns - 2, room, STYLE_DIALOG, text);
}

static bool is_asking(const struct sheet *s)
{
	return s->state == SHEET_CONFIRM || s->state == SHEET_VALUE;
}

static bool has_prompt(const struct sheet *s)
{
	return s->state == SHEET_VALUE || s->confirm[0] != '\0';
}

static void ask_text(const struct sheet *s, char *out, size_t size)
{
	/* What was wrong the last time is said here: the line for notices may be behind the sheet. */
	if (s->state == SHEET_VALUE)
		text_format(out, size, "%s%sType %s, then Enter; Esc leaves", s->outcome,
			    s->outcome[0] ? ". " : "", s->value);
	else if (s->confirm[0])
		text_format(out, size, "%s%sType %s to go ahead%s%s%s, Esc to cancel", s->outcome,
			    s->outcome[0] ? ". " : "", sheet_confirmation(s), s->confirm_what ? " (" : "",
			    s->confirm_what ? s->confirm_what : "", s->confirm_what ? ")" : "");
	else
		snprintf(out, size, "Enter to go ahead, Esc to cancel");
}

/* The lines at the bottom, how many they are. */
static int tail_height(const struct sheet *s, int columns, int room)
{
	char ask[SENTENCE_BYTES];
	int lines;

	if (!is_asking(s)) {
		lines = outcome_height(s, columns, INT_MAX) + 1;
	} else {
		ask_text(s, ask, sizeof(ask));
		lines = text_wrap_draw(NULL, 0, 0, columns, INT_MAX, STYLE_DIALOG, ask) +
			has_prompt(s);
	}
	return lines < room ? lines : room;
}

static void tail_draw(const struct pane *p, int y, int lines, const struct sheet *s,
		      const struct prompt *typed)
{
	char text[SENTENCE_BYTES];
	enum health h = outcome_health(s);

	if (lines < 1)
		return;
	if (is_asking(s)) {
		bool prompt = has_prompt(s) && typed;

		ask_text(s, text, sizeof(text));
		text_wrap_draw(p, y, 0, p->width, lines - prompt, STYLE_STRONG, text);
		if (prompt)
			prompt_draw(typed, p, y + lines - 1, 0, "> ");
		return;
	}
	outcome_text(s, text, sizeof(text));
	if (text[0])
		pane_glyph(p, y, 0, health_style(h), health_glyph(h));
	text_wrap_draw(p, y, 2, p->width - 2, lines > 1 ? lines - 1 : 1, health_style(h), text);
	if (lines > 1 || !text[0])
		pane_textf(p, y + lines - 1, 0, -1, STYLE_DIALOG, "%s%s%s", s->keys ? s->keys : "",
			   s->keys ? "   " : "",
			   s->state == SHEET_SENT ? "Esc leaves; the action continues"
						  : "Esc closes");
}

/* Where it acts: on a small screen the sheet covers the header, and its badges with it. */
static int title_text(const struct pane *p, const struct view_context *c, const char *title, char *out,
		      size_t size)
{
	const char *label = c->label ? c->label : "";
	const char *only = c->read_only && !c->replay ? "READ-ONLY" : "";
	size_t fit = text_fit(label, LABEL_LEAST);
	const char *cut = label[fit] == '\0'		? ""
			  : screen_is_ascii(p->screen) ? "~"
						       : "…";

	text_format(out, size, "%.*s%s%s%s", (int)fit, label, cut, label[0] && only[0] ? " " : "", only);
	int badge = text_width(out);
	text_format(out + strlen(out), size - strlen(out), "%s%s", badge > 0 ? "  " : "", title);
	return badge;
}

/* A frame in the dialog's own colours, which pane_box does not know. */
static void frame_draw(const struct pane *p, const struct view_context *c, const char *title)
{
	char text[SENTENCE_BYTES];
	int badge = title_text(p, c, title, text, sizeof(text));

	pane_box(p, text, true);
	pane_restyle(p, 0, 0, p->width, STYLE_DIALOG_BORDER);
	if (badge > 0 && badge < p->width - 5)
		pane_restyle(p, 0, 2, badge, STYLE_BADGE);
	pane_restyle(p, p->height - 1, 0, p->width, STYLE_DIALOG_BORDER);
	for (int y = 1; y < p->height - 1; y++) {
		pane_restyle(p, y, 0, 1, STYLE_DIALOG_BORDER);
		pane_restyle(p, y, p->width - 1, 1, STYLE_DIALOG_BORDER);
	}
}

struct layout {
	unsigned body, extra; /* the sections above the choices, and those below the prompt */
	int body_rows, choice_rows, tail_rows;
	int hidden; /* rows of the body that need scrolling */
	int height;
	bool has_more; /* addresses, commands or details are not shown */
};

static void add_extras(const struct pane *in, const struct sheet *s, struct layout *l)
{
	static const unsigned extras[] = {SECTION_COMMANDS, SECTION_DETAILS};
	/* The lines of a blocked dialog are no longer updated, and could contradict its summary. */
	bool on_request = s->is_check ||
			  (s->summary.facts != SHOW_ALL_FACTS && (in->height < TALL_DIALOG || s->state == SHEET_BLOCKED));

	for (size_t i = 0; i < sizeof(extras) / sizeof(extras[0]) && !l->has_more; i++) {
		int rows = sheet_sections_height(in, s, extras[i]);

		l->has_more = rows > 0 && (l->height + rows > in->height || on_request);
		if (!l->has_more) {
			l->extra |= extras[i];
			l->height += rows;
		}
	}
	l->has_more |= sheet_sections_height(in, s, SECTION_ADDRESSES) > 0;
}

/* in: the largest possible inside of the dialog. */
static struct layout layout_of(const struct pane *in, const struct sheet *s)
{
	struct layout l = {.body = SECTION_ROUTE | SECTION_FACTS};
	int reserved = in->height >= 2 * BODY_LEAST ? BODY_LEAST : in->height > 1, room, spaced;

	l.body |= s->shows_details ? SECTION_ADDRESSES | SECTION_COMMANDS | SECTION_DETAILS : SECTION_SUMMARY;
	l.tail_rows = tail_height(s, in->width, in->height - reserved);
	l.choice_rows = sheet_sections_height(in, s, SECTION_CHOICES);
	if (l.tail_rows + l.choice_rows >= in->height)
		l.choice_rows = 0;
	room = in->height - l.tail_rows - l.choice_rows;
	l.body_rows = sheet_sections_height(in, s, l.body);
	spaced = sheet_sections_height(in, s, l.body | SECTION_SPACING);

	if (l.body_rows > room) {
		l.body |= SECTION_WORST_FIRST;
		l.hidden = l.body_rows - room;
		l.body_rows = room;
	} else if (spaced + 1 + (l.choice_rows > 0) <= room) {
		l.body |= SECTION_SPACING;
		l.body_rows = spaced + 1;
		l.choice_rows += l.choice_rows > 0;
	}
	l.height = l.body_rows + l.choice_rows + l.tail_rows;
	if (!s->shows_details)
		add_extras(in, s, &l);
	return l;
}

/* In a crowded dialog the warnings need the rows, so a caveat moves to the details. */
static struct layout fit_layout(const struct pane *in, struct sheet *s)
{
	struct layout l = layout_of(in, s);

	if (l.hidden == 0)
		return l;
	for (size_t i = 0; i < s->line_count; i++)
		if (s->lines[i].is_caveat)
			s->lines[i].is_pinned = false;
	return layout_of(in, s);
}

static int key_draw(const struct pane *border, int x, const char *key, const char *label)
{
	if (x + text_width(key) + text_width(label) + 4 > border->width)
		return x;
	x = pane_textf(border, 0, x, -1, STYLE_KEY, " %s", key);
	return pane_textf(border, 0, x, -1, STYLE_DIALOG, " %s ", label) + 1;
}

static void keys_draw(const struct pane *dialog, const struct sheet *s, const struct layout *l)
{
	struct pane border = pane_sub(dialog, dialog->height - 1, 0, 1, dialog->width);
	int x = 1, below = l->hidden - s->scroll;
	char more[32];

	text_format(more, sizeof(more), "%d more line%s", below, below == 1 ? "" : "s");
	if (l->hidden > 0)
		x = key_draw(&border, x, below > 0 ? "PgDn" : "PgUp", below > 0 ? more : "back");
	if (s->files_key && s->state == SHEET_CONFIRM && border.width - x >= FILES_KEY_LEAST)
		x = key_draw(&border, x, "Ctrl-F", s->files_key);
	if (s->shows_details)
		key_draw(&border, x, "Ctrl-O", "summary");
	else if (l->has_more && (l->extra || key_draw(&border, x, "Ctrl-O", "commands and details") == x))
		key_draw(&border, x, "Ctrl-O", "details");
}

static struct pane dialog_area(const struct pane *p)
{
	int top = p->height >= LOW_SCREEN ? STATUS_ROWS : 0;
	int width = p->width < DIALOG_WIDTH + MARGINS_LEAST ? p->width : DIALOG_WIDTH;

	return pane_sub(p, top, (p->width - width) / 2, p->height - top, width);
}

/* Dims the screen behind the dialog, so that only the status line competes with it. */
static void backdrop_draw(const struct pane *p, int top)
{
	for (int y = top; y < p->height; y++)
		pane_restyle(p, y, 0, p->width, STYLE_DIM);
}

static int dialog_draw(const struct pane *p, const struct view_context *c, struct sheet *sheet,
		       const struct prompt *typed)
{
	struct pane dialog = dialog_area(p), in = dialog, body;
	bool is_framed = view_is_framed(dialog.height, dialog.width);
	int margin = dialog.width > 42 ? 2 : 1;

	if (is_framed)
		in = pane_sub(&dialog, 1, margin, dialog.height - 2, dialog.width - 2 * margin);
	if (in.height < 1 || in.width < 1)
		return 0;
	struct layout l = fit_layout(&in, sheet);

	/* The second row of the status line is covered only if the dialog needs it. */
	if (dialog.y > p->y && l.height < in.height) {
		dialog = pane_sub(&dialog, 1, 0, dialog.height - 1, dialog.width);
		in = pane_sub(&in, 1, 0, in.height - 1, in.width);
	}
	backdrop_draw(p, dialog.y - p->y);
	dialog.height -= in.height - l.height;
	pane_fill(&dialog, STYLE_DIALOG);
	if (is_framed) {
		frame_draw(&dialog, c, sheet->title);
		keys_draw(&dialog, sheet, &l);
	}
	body = pane_sub(&in, 0, 0, l.body_rows, in.width);
	sheet_sections_draw(&body, sheet->scroll < l.hidden ? -sheet->scroll : -l.hidden, sheet, l.body);
	if (l.choice_rows > 0)
		sheet_sections_draw(&in, l.body_rows, sheet, SECTION_CHOICES);
	tail_draw(&in, l.body_rows + l.choice_rows, l.tail_rows, sheet, typed);
	sheet_sections_draw(&in, l.body_rows + l.choice_rows + l.tail_rows, sheet, l.extra);
	return l.hidden;
}

int sheet_draw(const struct pane *p, const struct view_context *c, const struct sheet *sheet,
	       const struct prompt *typed)
{
	struct sheet s = *sheet;

	if (s.summary.verdict[0])
		sheet_detail_add(&s, HEALTH_OK, "outcome", "%s", sheet->outcome);
	sheet_use_short_names(&s, c->model, c->deployment_id);
	return dialog_draw(p, c, &s, typed);
}
