/* Finds the redis-cli command for a word behind `:` that names none of redoubt's own commands. */
#ifndef UI_UI_WORDS_H
#define UI_UI_WORDS_H

#include "ui/ui_line.h"

struct ui;

/* Shows the commands that the line's words find. Returns false if they find none. */
bool ui_words_open(struct ui *ui, const char *line);
/* Adds those commands to the search results of the `:` line. */
void ui_words_search(const char *typed, struct line_candidates *out);

#endif
