/* The `:` command line: editing, searching, completion and history. What the words mean is in
 * ui_line_commands.c; nothing here knows the screen's controller. */
#ifndef UI_UI_LINE_H
#define UI_UI_LINE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tui/pane.h"
#include "tui/prompt.h"

#define LINE_LIST_ROWS      10
#define LINE_HISTORY        100
#define LINE_CANDIDATES_MAX 128
#define LINE_WORD_BYTES     PROMPT_BYTES

/* What the list shows beside a command. The texts are static; all are NULL for an argument. */
struct line_detail {
	const char *argument, *help;
	char key[16];
	bool needs_argument;
};

/* What could replace the word before the cursor. start: where in the line that word begins. */
struct line_candidates {
	size_t start, count;
	size_t found; /* the last so many come from line_candidates_search; Tab prefers the others */
	const char *command; /* whose argument is being typed; or NULL */
	struct line_detail usage; /* of that command */
	char words[LINE_CANDIDATES_MAX][LINE_WORD_BYTES];
	struct line_detail details[LINE_CANDIDATES_MAX];
};
/* Adds it if it begins with the first `len` bytes of `typed`; doubles, what is empty and what is too
 * long are left out. */
void line_candidates_add(struct line_candidates *c, const char *word, const char *typed, size_t len);
/* The same for a command. */
void line_candidates_add_command(struct line_candidates *c, const char *name, const struct line_detail *d,
				 const char *typed);
/* Adds the command if its name or description has every word of `typed`. Call it after all calls of the two above. */
void line_candidates_search(struct line_candidates *c, const char *name, const struct line_detail *d,
			    const char *typed);

/* Fills the candidates for the text before the cursor. */
typedef void line_complete(void *user, const char *text, struct line_candidates *out);

struct line {
	line_complete *complete;
	void *user;
	struct prompt prompt;
	char *history[LINE_HISTORY]; /* owned, the oldest first */
	size_t history_count;
	size_t at;                   /* in the history; history_count: the new line */
	char kept[PROMPT_BYTES];     /* the new line, while one of the history is shown */
	struct prompt typed;         /* the line for which the candidates were found */
	bool completing;             /* Tab has completed the common prefix; the next one chooses */
	size_t chosen;               /* candidate in the line; candidates.count: none yet */
	struct line_candidates candidates;
};

enum line_result { LINE_EDITED, LINE_RUN, LINE_LEFT, LINE_IGNORED };

void line_open(struct line *l, line_complete *complete, void *user); /* an empty line; the history stays */
void line_done(struct line *l);
/* LINE_RUN: the text is in the prompt, and in the history. Choosing a candidate puts it into the line, so Enter
 * never runs anything but the text of the line. */
enum line_result line_key(struct line *l, uint32_t key);
/* The line in the last row of p, the candidates above it. Rows that they do not need are left alone. */
void line_draw(const struct line *l, const struct pane *p);

/* Of the words that do exist, the one that was meant, or NULL: the fewest slips of the fingers. */
const char *line_suggest(const char *word, const char *const *words, size_t count);

#endif
