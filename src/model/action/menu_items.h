/* The menu of actions as data: filled by src/actions/action, drawn by views/dialogs/menu.c. */
#ifndef ACTION_MENU_ITEMS_H
#define ACTION_MENU_ITEMS_H

#include "model/facts.h"

struct menu_entry {
	const char *name;     /* as typed behind `:` */
	const char *label, *help;
	char command[WITH_ADDRESSES(2, 256)];
	char target[WITH_ADDRESSES(1, 96)]; /* whom it goes to; "" nobody */
	char blocked[SENTENCE_BYTES]; /* why it cannot be done now; "" it can */
	bool is_immediate; /* Enter runs it without a dialog */
};

#define MENU_ENTRIES_MAX 28
struct menu {
	char title[64 + NAME_BYTES];
	struct menu_entry entries[MENU_ENTRIES_MAX];
	size_t count, selected, top;
};

#endif
