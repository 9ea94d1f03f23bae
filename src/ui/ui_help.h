/* The help: its pages, its search and its keys. */
#ifndef UI_UI_HELP_H
#define UI_UI_HELP_H

#include "views/view.h"

struct ui;

struct ui_help {
	bool is_open;
	enum help_topic topic;
	int scroll, scroll_max;
	struct prompt search;
	bool is_typing;
};

void ui_help_open(struct ui *ui, enum command cmd);
void ui_help_key(struct ui *ui, uint32_t key);

#endif
