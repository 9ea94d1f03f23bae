#include "ui/ui_help.h"

#include "base/number.h"
#include "ui/ui_private.h"

#define FRAME_ROWS 6 /* rows of the screen that do not scroll */

void ui_help_open(struct ui *ui, enum command cmd)
{
	(void)cmd;
	ui->help = (struct ui_help){.is_open = true, .topic = HELP_KEYS};
}

static void clear_search(struct ui_help *h)
{
	prompt_clear(&h->search);
	h->is_typing = false;
	h->scroll = 0;
}

static bool scroll(struct ui *ui, enum command cmd)
{
	int page = max_int(1, screen_height(ui->screen) - FRAME_ROWS);

	return ui_overlay_command(ui, cmd, page, ui->help.scroll_max, &ui->help.scroll);
}

static void type_search(struct ui *ui, uint32_t key, enum command cmd)
{
	struct ui_help *h = &ui->help;

	if (key == KEYC_ENTER)
		h->is_typing = false;
	else if (key == KEYC_ESC)
		clear_search(h);
	else if (prompt_key(&h->search, key))
		h->scroll = 0;
	else
		scroll(ui, cmd);
}

static void turn_page(struct ui_help *h, unsigned step)
{
	clear_search(h);
	h->topic = (h->topic + step) % HELP_TOPICS;
}

void ui_help_key(struct ui *ui, uint32_t key)
{
	enum command cmd = keymap_command(&ui->app->options->config.keys, key, ui->replay != NULL);
	struct ui_help *h = &ui->help;

	if (h->is_typing) {
		type_search(ui, key, cmd);
	} else if (cmd == CMD_FILTER) {
		clear_search(h);
		h->is_typing = true;
	} else if (cmd == CMD_BACK && h->search.len > 0) {
		clear_search(h);
	} else if (cmd == CMD_NEXT_PANE || cmd == CMD_RIGHT) {
		turn_page(h, 1);
	} else if (cmd == CMD_PREV_PANE || cmd == CMD_LEFT) {
		turn_page(h, HELP_TOPICS - 1);
	} else if (!scroll(ui, cmd)) {
		h->is_open = false;
		if (cmd == CMD_LINE) /* the letters that follow must not act as keys */
			ui_command(ui, cmd);
	}
}
