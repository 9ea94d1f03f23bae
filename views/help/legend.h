/* The legend: the symbols and colours of the screens with their meanings. It is a page of
 * the help. */
#ifndef VIEWS_LEGEND_H
#define VIEWS_LEGEND_H

#include <stddef.h>

#include "tui/theme.h"

struct legend_entry {
	const char *heading; /* title of a section that starts with this entry, or NULL */
	/* The symbol in UTF-8 and in ASCII; `ascii` is NULL if both are the same. */
	const char *utf8, *ascii;
	enum style_role role;
	const char *meaning;
};
extern const struct legend_entry legend_entries[];
extern const size_t legend_entry_count;

#endif
