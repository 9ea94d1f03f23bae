/* What redoubt-docs makes from the tables: the man page, the page of options, and completions for three shells. */
#ifndef GENDOCS_DOCS_H
#define GENDOCS_DOCS_H

#include <stddef.h>

#include "base/buf.h"
#include "config/options.h"

/* What the shell offers for a word of an option's value. */
enum docs_value {
	DOCS_ANY,    /* nothing is known of it: a number, a name */
	DOCS_WORD,   /* itself */
	DOCS_FILE,
	DOCS_FOLDER,
	DOCS_DEPLOYMENT,
	DOCS_THEME,  /* names of themes */
};

/* The words of "text|json" or "THEME|FILE", one a call; rest goes on and is NULL behind the last. */
enum docs_value docs_next_word(const char **rest, const char **word, size_t *len);

/* The whole completion for one shell; false when the shell is unknown. themes: names of the themes
 * that come along, with blanks between them. */
bool docs_completion(const char *shell, const char *themes, struct buf *out);

/* Copies standard input with its lists of columns and JSON fields made anew; false with a line on standard error. */
bool docs_lists(struct buf *out);
/* Takes redoubt's arguments for --replay with --dump, prints the frame, and returns the exit status. */
int docs_screen(int argc, char **argv);

/* docs/doctor.md */
void docs_doctor_page(struct buf *out);
/* Names, paths and keys among the words as code: `<` would be taken for HTML. */
void docs_markdown_text(struct buf *out, const char *s);

/* docs/options.md from its template; false with a line on standard error. */
bool docs_options_page(const char *path, struct buf *out);
/* docs/problems.md likewise; it fails unless the template has each problem once. */
bool docs_problems_page(const char *path, struct buf *out);

#endif
