/* The menu of actions over the screen: what can be done to the selection, each with its command; below
 * them whom the selected one goes to, and why it cannot be done now. Nothing is sent from here. */
#include "model/action/menu_items.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "views/parts.h"

#define MENU_WIDTH         100
#define LABEL_MAX          26
#define MENU_COMMAND_LINES 8
#define DETAIL_LINES       5 /* at least: help, and whom it goes to or why not */

static int label_columns(const struct menu *menu, int width)
{
	int columns = 10;
	for (size_t i = 0; i < menu->count; i++) {
		int len = (int)strlen(menu->entries[i].label);
		columns = len > columns ? len : columns;
	}
	columns = columns < LABEL_MAX ? columns : LABEL_MAX;
	return columns < width / 2 ? columns : width / 2;
}

static void entry_draw(const struct pane *line, const struct menu_entry *e, int labels, bool here)
{
	bool blocked = e->blocked[0] != '\0';
	enum style_role text = here ? STYLE_SELECTED : blocked ? STYLE_DIM : STYLE_DIALOG;
	int x;
	pane_fill(line, here ? STYLE_SELECTED : STYLE_DIALOG);
	pane_text(line, 0, 0, 1, text, here ? ">" : " ");
	pane_text(line, 0, 2, labels, text, e->label);
	x = pane_text(line, 0, labels + 4, -1, here || blocked ? text : STYLE_STRONG,
		      e->command[0] != '\0' ? e->command : "-");
	/* Without colour too it must be seen that it cannot be done. */
	if (blocked && x + 4 < line->width)
		pane_textf(line, 0, x + 2, -1, text, "(not now%s%s)", line->width - x > 40 ? ": " : "",
			   line->width - x > 40 ? e->blocked : "");
}

/* Lines below the entries for a command that its row cuts; 0: none is cut. For the longest, so that
 * the entries stay where they are while the selection moves. */
static int command_lines(const struct menu *menu, int width)
{
	int labels = label_columns(menu, width - 1), most = 0;
	for (size_t i = 0; i < menu->count; i++) {
		const char *command = menu->entries[i].command;
		int lines = text_width(command) <= width - 1 - labels - 4 ?
				    0 :
				    text_wrap_draw(NULL, 0, 0, width, MENU_COMMAND_LINES, STYLE_DIALOG, command);
		most = lines > most ? lines : most;
	}
	return most;
}

/* Returns the sentence below an entry: why it is blocked, or whom it goes to; "" if there is neither. */
static const char *note_text(const struct menu_entry *e, char *out, size_t size)
{
	if (e->blocked[0] != '\0')
		text_format(out, size, "Not now: %s", e->blocked);
	else
		text_format(out, size, "%s%s", e->target[0] != '\0' ? "Target: " : "", e->target);
	return out;
}

/* Lines that the details want below the command, for the entry with the longest note. */
static int note_lines(const struct menu *menu, int width, int height)
{
	char text[sizeof(menu->entries[0].blocked) + 32];
	int most = DETAIL_LINES;
	for (size_t i = 0; i < menu->count; i++) {
		int lines = 1 + text_wrap_draw(NULL, 0, 0, width, height, STYLE_DIALOG,
					       note_text(&menu->entries[i], text, sizeof(text)));
		most = lines > most ? lines : most;
	}
	return most;
}

/* Lines for the selected entry below the others, of a dialog of so many. */
static int detail_lines(const struct menu *menu, int height, int commands, int notes)
{
	int rest = height - 2 - (int)menu->count, least = commands > 0 ? commands + 1 : 2;
	if (height < 6 && commands == 0)
		return height > 2 ? 1 : 0;
	int detail = rest < notes + commands ? rest : notes + commands;
	detail = detail > least ? detail : least;
	return detail < height - 1 ? detail : height - 1;
}

/* What is sent is read whole before anything else is. */
static void detail_draw(const struct pane *p, const struct menu_entry *e, bool is_cut)
{
	char text[sizeof(e->blocked) + 32];
	int y = 0;
	if (is_cut)
		y = text_wrap_draw(p, 0, 0, p->width, p->height, STYLE_STRONG, e->command);
	note_text(e, text, sizeof(text));
	if (e->blocked[0] != '\0') {
		y += text_wrap_draw(p, y, 0, p->width, p->height - y - (p->height - y > 2), STYLE_WARNING,
				    text);
	} else if (e->target[0] != '\0' && p->height - y > 1) {
		y += text_wrap_draw(p, y, 0, p->width, p->height - y - 1, STYLE_DIALOG, text);
	}
	if (y < p->height)
		text_wrap_draw(p, y, 0, p->width, p->height - y, STYLE_DIALOG, e->help);
}

static const char *enter_label(const struct menu_entry *e, int width)
{
	if (e->is_immediate)
		return "runs it now";
	return width < 65 ? "opens a dialog" : "opens a dialog; nothing is sent yet";
}

static void keys_draw(const struct pane *in, const struct menu *menu, const struct prompt *search, uint32_t search_key)
{
	struct pane line = pane_sub(in, in->height - 1, 0, 1, in->width);
	int x = 0;
	if (search != NULL) {
		prompt_draw(search, &line, 0, 0, "search: ");
		x = max_int(line.width / 2, text_width("search: ") + text_width(search->text) + 2);
	}
	if (menu->count > 0)
		x = view_hint(&line, x, KEYC_ENTER, enter_label(&menu->entries[menu->selected], line.width - x));
	x = view_hint(&line, x, KEYC_ESC, search != NULL ? "clears" : "leaves");
	if (search == NULL)
		view_hint(&line, x, search_key, "search");
}

void menu_draw(const struct pane *p, struct menu *menu, const struct prompt *search, uint32_t search_key)
{
	int width = p->width < MENU_WIDTH + 4 ? p->width : MENU_WIDTH;
	int columns = view_is_framed(p->height, width) ? width - 2 : width;
	int commands = command_lines(menu, columns), notes = note_lines(menu, columns, p->height);
	int wanted = (int)menu->count + notes + commands + 4; /* frame, a blank line, the line of keys */
	int height = wanted < p->height ? wanted : p->height;
	struct pane dialog = pane_sub(p, (p->height - height) / 2, (p->width - width) / 2, height, width);
	struct pane in = dialog;
	pane_fill(&dialog, STYLE_DIALOG);
	if (view_is_framed(height, width))
		in = pane_box(&dialog, menu->title, true);
	if (menu->count == 0 && search != NULL) {
		view_say(&in, STYLE_DIM, "no action for this selection matches the search");
		keys_draw(&in, menu, search, search_key);
	}
	if (in.height < 1 || menu->count == 0)
		return;
	int detail = detail_lines(menu, in.height, commands, notes);
	int keys = in.height - detail > 1 && in.height > 3 ? 1 : 0, rows = in.height - detail - keys;
	rows = rows < (int)menu->count ? rows : (int)menu->count;
	rows = rows < 1 ? 1 : rows;
	if (menu->selected < menu->top)
		menu->top = menu->selected;
	if (menu->selected >= menu->top + (size_t)rows)
		menu->top = menu->selected - (size_t)rows + 1;
	if (menu->top + (size_t)rows > menu->count)
		menu->top = menu->count - (size_t)rows;
	bool marked = (size_t)rows < menu->count; /* the last column is for the marks */
	int labels = label_columns(menu, in.width - marked);
	for (int i = 0; i < rows; i++) {
		size_t at = menu->top + (size_t)i;
		struct pane line = pane_sub(&in, i, 0, 1, in.width - marked);
		entry_draw(&line, &menu->entries[at], labels, at == menu->selected);
		pane_hot(&line, HOT_MENU, at);
	}
	if (menu->top > 0)
		pane_glyph(&in, 0, in.width - 1, STYLE_DIALOG, GLYPH_MORE_UP);
	if (menu->top + (size_t)rows < menu->count)
		pane_glyph(&in, rows - 1, in.width - 1, STYLE_DIALOG, GLYPH_MORE_DOWN);
	struct pane low = pane_sub(&in, in.height - detail - keys, 0, detail, in.width);
	detail_draw(&low, &menu->entries[menu->selected], commands > 0);
	if (keys || search != NULL)
		keys_draw(&in, menu, search, search_key);
}
