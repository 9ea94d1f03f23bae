#include "views/dialogs/sheet_sections.h"

#include <limits.h>

#include "base/text.h"
#include "views/labelled_lines.h"
#include "views/parts.h"

#define TEXT_COLUMN 16
#define KEYS_END    76 /* in a wide dialog, keys stay near their choices */
#define NARROW      40 /* with fewer columns, a label is part of its text */

static void put_row(struct labelled_lines *c, enum style_role label_role, const char *label,
		    enum style_role role, const char *text)
{
	char joined[SENTENCE_BYTES + 32];

	c->label_role = label_role;
	if (c->width < NARROW && label[0]) {
		text_format(joined, sizeof(joined), "%s: %s", label, text);
		text = joined;
	}
	labelled_line(c, label, role, text);
}

static void put_symbol(const struct labelled_lines *c, int x, enum health health)
{
	pane_glyph(c->pane, c->y, x, health_style(health), health_glyph(health));
}

/* Returns the column for an item of that width: x, or the start of the next row. */
static int flow(struct labelled_lines *c, int x, int width)
{
	if (x == c->text_x || x + width <= c->width)
		return x;
	c->y++;
	return c->text_x;
}

static void put_heading(struct labelled_lines *c, const char *text)
{
	for (int x = 0; x < c->width; x++)
		pane_glyph(c->pane, c->y, x, STYLE_BORDER, GLYPH_TREE_DASH);
	pane_textf(c->pane, c->y++, 1, -1, STYLE_TITLE, " %s ", text);
}

/* --- the summary --- */

static void put_route(struct labelled_lines *c, const struct sheet_summary *s)
{
	const char *arrow = screen_is_ascii(c->pane->screen) ? "->" : "→";
	int x = 0, gap = text_width(arrow) + 1;

	if (s->from[0]) {
		if (s->from_is_down)
			put_symbol(c, 0, HEALTH_CRITICAL);
		labelled_text(c, 2, s->from_is_down ? STYLE_CRITICAL : STYLE_STRONG, s->from);
		if (s->to[0] && text_width(s->from) + 3 + gap + text_width(s->to) <= c->width) {
			x = text_width(s->from) + 3;
			c->y--;
		}
	}
	if (!s->to[0])
		return;
	pane_text(c->pane, c->y, x, -1, STYLE_DIALOG_BORDER, arrow);
	labelled_text(c, x + gap, STYLE_STRONG, s->to);
}

static void put_checks(struct labelled_lines *c, const struct sheet_summary *s)
{
	int x = c->text_x;

	if (s->check_count == 0)
		return;
	c->label_role = STYLE_STRONG;
	labelled_label(c, "checks");
	for (size_t i = 0; i < s->check_count; i++) {
		int width = 2 + text_width(s->checks[i].text);

		x = flow(c, x, width);
		put_symbol(c, x, s->checks[i].health);
		pane_text(c->pane, c->y, x + 2, -1, STYLE_DIALOG, s->checks[i].text);
		x += width + 3;
	}
	c->y++;
}

static void put_checklist(struct labelled_lines *c, const struct sheet *sheet)
{
	const struct sheet_summary *s = &sheet->summary;
	bool ascii = screen_is_ascii(c->pane->screen);
	size_t current = s->step_count;

	while (current > 0 && !s->steps[current - 1].is_done)
		current--;
	for (size_t i = 0; i < s->step_count; i++) {
		bool is_running = i == current && sheet->state == SHEET_SENT;
		enum style_role role = is_running            ? STYLE_STRONG
				       : s->steps[i].is_done ? STYLE_DIALOG
							     : STYLE_DIM;

		pane_text(c->pane, c->y, 2, -1, role, i < current ? "[-]" : "[ ]");
		if (s->steps[i].is_done)
			pane_text(c->pane, c->y, 3, 1, STYLE_OK, ascii ? "x" : "✓");
		else if (is_running)
			pane_glyph(c->pane, c->y, 3, role, GLYPH_ARROW);
		else if (i == current)
			put_symbol(c, 3,
				   sheet->state == SHEET_FAILED && !sheet->is_cancelled
				       ? HEALTH_CRITICAL
				       : HEALTH_UNKNOWN);
		labelled_text(c, 6, role, s->steps[i].text);
	}
}

static void put_results(struct labelled_lines *c, const struct sheet_summary *s)
{
	for (size_t i = 0; i < s->result_count; i++) {
		const struct summary_result *row = &s->results[i];

		if (!row->is_todo)
			put_symbol(c, 0, row->health);
		put_row(c, STYLE_STRONG, row->label,
			row->health == HEALTH_CRITICAL ? STYLE_CRITICAL : STYLE_DIALOG, row->text);
	}
}

static void put_summary(struct labelled_lines *c, const struct sheet *sheet)
{
	static const char *const labels[SUMMARY_ROWS] = {
	    [SUMMARY_ADVICE] = "advice",  [SUMMARY_ACTION] = "action", [SUMMARY_LOSS] = "data loss",
	    [SUMMARY_CLIENTS] = "impact", [SUMMARY_START] = "starts",
	};
	const struct sheet_summary *s = &sheet->summary;

	put_results(c, s);
	for (int i = 0; i < SUMMARY_ROWS; i++) {
		enum health health = s->rows[i].health;
		bool stands_out = i == SUMMARY_ADVICE || health == HEALTH_CRITICAL;

		if (!s->rows[i].text[0])
			continue;
		if (health != HEALTH_OK || i == SUMMARY_ADVICE || i == SUMMARY_LOSS)
			put_symbol(c, 0, health);
		put_row(c, STYLE_STRONG, labels[i],
			stands_out ? health_style(health) : STYLE_DIALOG, s->rows[i].text);
	}
	put_checks(c, s);
	put_checklist(c, sheet);
}

/* --- choices --- */

static void put_key(const struct labelled_lines *c, int used, const char *key)
{
	int x = (c->width < KEYS_END ? c->width : KEYS_END) - text_width(key);

	if (x > used)
		pane_text(c->pane, c->y, x, -1, STYLE_KEY, key);
}

static const char *mode_label(const struct sheet_summary *s)
{
	return s->mode_label ? s->mode_label : "mode";
}

static void put_modes(struct labelled_lines *c, const struct sheet_summary *s)
{
	int x = c->text_x;

	c->label_role = STYLE_STRONG;
	labelled_label(c, mode_label(s));
	for (size_t i = 0; i < s->mode_count; i++) {
		bool is_current = s->mode && strcmp(s->modes[i], s->mode) == 0;
		int width = text_width(s->modes[i]) + 2;

		x = flow(c, x, width);
		pane_textf(c->pane, c->y, x, -1, is_current ? STYLE_SELECTED : STYLE_DIALOG,
			   is_current ? "[%s]" : " %s ", s->modes[i]);
		x += width + 1;
	}
	put_key(c, x, "Tab");
	c->y++;
}

static void put_choices(struct labelled_lines *c, const struct sheet *s)
{
	const struct sheet_summary *summary = &s->summary;

	if ((s->state != SHEET_CONFIRM && s->state != SHEET_VALUE && s->state != SHEET_BLOCKED) ||
	    summary->facts == SHOW_NO_FACTS)
		return;
	if (summary->candidate[0] && c->width >= NARROW && !s->shows_details) {
		if (summary->can_choose)
			put_key(c, TEXT_COLUMN + text_width(summary->candidate), "Up/Down");
		put_row(c, STYLE_STRONG,
			summary->candidate_label ? summary->candidate_label : "candidate",
			STYLE_DIALOG, summary->candidate);
	}
	if (summary->mode_count > 1)
		put_modes(c, summary);
	else if (summary->mode)
		put_row(c, STYLE_STRONG, mode_label(summary), STYLE_DIALOG, summary->mode);
}

/* --- lines --- */

static enum sheet_section section_of(const struct sheet *s, const struct sheet_line *line)
{
	enum summary_facts shown = s->summary.facts;

	if (line->kind == SHEET_ADDRESS)
		return SECTION_ADDRESSES;
	if (line->kind == SHEET_IDENTITY)
		return SECTION_FACTS;
	if (line->kind == SHEET_COMMAND || line->kind == SHEET_EXTRA_COMMAND)
		return SECTION_COMMANDS;
	if (line->before || line->kind == SHEET_DETAIL || shown == SHOW_NO_FACTS)
		return SECTION_DETAILS;
	return shown == SHOW_ALL_FACTS || line->is_pinned || line->health >= HEALTH_WARNING
		   ? SECTION_FACTS
		   : SECTION_DETAILS;
}

static void put_line(struct labelled_lines *c, const struct sheet_line *line,
		     enum sheet_section section)
{
	enum style_role role = line->before ? STYLE_DIM : STYLE_DIALOG;

	if (line->kind == SHEET_COMMAND || line->kind == SHEET_ADDRESS) {
		labelled_text(c, 2, line->kind == SHEET_ADDRESS ? STYLE_DIM : role, line->text);
		return;
	}
	if (line->look == LOOK_SELECTED)
		pane_text(c->pane, c->y, 0, 1, STYLE_STRONG, ">");
	if (line->look != LOOK_FACT) {
		role = line->look == LOOK_PLAIN ? STYLE_DIALOG : STYLE_STRONG;
		put_row(c, line->look == LOOK_SELECTED ? STYLE_SELECTED : STYLE_DIALOG, line->label,
			role, line->text);
		return;
	}
	if (!line->before && (section == SECTION_FACTS || line->health != HEALTH_OK))
		put_symbol(c, 0, line->health);
	put_row(c, role, line->label,
		section == SECTION_FACTS && line->health == HEALTH_CRITICAL ? STYLE_CRITICAL : role,
		line->text);
}

static void put_check(struct labelled_lines *c, const struct sheet *s, bool is_spaced)
{
	for (size_t i = 0; i < s->line_count && s->lines[i].kind == SHEET_FACT; i++) {
		const struct sheet_line *line = &s->lines[i];

		put_symbol(c, 0, line->health);
		if (line->label[0])
			put_row(c, STYLE_STRONG, line->label + (line->label[0] == ' '),
				STYLE_DIALOG, line->text);
		else
			labelled_text(c, 2, i == 0 ? health_style(line->health) : STYLE_DIALOG,
				      line->text);
		/* A blank row follows the verdict, and the conditions. */
		c->y += is_spaced && i + 1 < s->line_count &&
			(i == 0 || (line->label[0] && !line[1].label[0]));
	}
}

static void put_facts(struct labelled_lines *c, const struct sheet *s, bool worst_first)
{
	for (int first = 1; first >= 0; first--)
		for (size_t i = 0; i < s->line_count; i++)
			if (section_of(s, &s->lines[i]) == SECTION_FACTS &&
			    (worst_first && s->lines[i].health == HEALTH_CRITICAL) == first)
				put_line(c, &s->lines[i], SECTION_FACTS);
}

/* Two blanks separate a command from the servers that get it. Returns the bytes before, or 0. */
static size_t recipient_length(const struct sheet_line *line)
{
	for (size_t i = 0; line->kind == SHEET_COMMAND && line->text[i]; i++)
		if (line->text[i] == ' ' && line->text[i + 1] == ' ')
			return i;
	return 0;
}

/* Returns the column in which all commands start. A very long recipient does not count. */
static int command_column(const struct labelled_lines *c, const struct sheet *s)
{
	int widest = 0;

	for (size_t i = 0; i < s->line_count; i++) {
		int width = (int)recipient_length(&s->lines[i]);

		if (width > widest && width <= c->width / 4)
			widest = width;
	}
	return widest + 4;
}

static void put_command(struct labelled_lines *c, const struct sheet_line *line, int column)
{
	size_t len = recipient_length(line);
	enum style_role role = line->before ? STYLE_DIM : STYLE_DIALOG;
	char recipient[SENTENCE_BYTES];

	if (len == 0 || (int)len + 4 > column) {
		put_line(c, line, SECTION_COMMANDS);
		return;
	}
	text_format(recipient, sizeof(recipient), "%.*s", (int)len, line->text);
	pane_text(c->pane, c->y, 2, -1, role, recipient);
	labelled_text(c, column, role, line->text + len + 2);
}

/* Draws a section's lines. The heading, which may be NULL, is omitted if there are none. */
static void put_lines(struct labelled_lines *c, const struct sheet *s, enum sheet_section section,
		      const char *heading)
{
	for (size_t i = 0; i < s->line_count; i++) {
		if (section_of(s, &s->lines[i]) != section)
			continue;
		if (heading)
			put_heading(c, heading);
		heading = NULL;
		if (section == SECTION_COMMANDS)
			put_command(c, &s->lines[i], command_column(c, s));
		else
			put_line(c, &s->lines[i], section);
	}
}

static void put_commands(struct labelled_lines *c, const struct sheet *s)
{
	if (s->lists_commands || !s->command[0]) {
		put_lines(c, s, SECTION_COMMANDS, "Commands");
		return;
	}
	put_heading(c, "Commands");
	put_row(c, STYLE_DIALOG, "command", STYLE_DIALOG, s->command);
	if (s->target[0])
		put_row(c, STYLE_DIALOG, "goes to", STYLE_DIALOG, s->target);
	put_lines(c, s, SECTION_COMMANDS, NULL);
}

int sheet_sections_draw(const struct pane *p, int y, const struct sheet *s, unsigned sections)
{
	struct labelled_lines c = {.pane = p,
				   .y = y,
				   .width = p->width,
				   .label_x = 2,
				   .text_x = p->width >= NARROW ? TEXT_COLUMN : 2,
				   .max_rows = INT_MAX};

	if (sections & SECTION_ROUTE)
		put_route(&c, &s->summary);
	if (sections & SECTION_SPACING && c.y > y)
		c.y++;
	if (sections & SECTION_SUMMARY)
		put_summary(&c, s);
	if (sections & SECTION_FACTS && s->is_check)
		put_check(&c, s, sections & SECTION_SPACING);
	else if (sections & SECTION_FACTS)
		put_facts(&c, s, sections & SECTION_WORST_FIRST);
	if (sections & SECTION_CHOICES)
		put_choices(&c, s);
	if (sections & SECTION_ADDRESSES)
		put_lines(&c, s, SECTION_ADDRESSES, "Addresses");
	if (sections & SECTION_COMMANDS)
		put_commands(&c, s);
	if (sections & SECTION_DETAILS)
		put_lines(&c, s, SECTION_DETAILS, "Details");
	return c.y - y;
}

int sheet_sections_height(const struct pane *p, const struct sheet *s, unsigned sections)
{
	const struct pane hidden = {.screen = p->screen, .width = p->width};

	return sheet_sections_draw(&hidden, 0, s, sections);
}
