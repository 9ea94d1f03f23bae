#include "base/argv.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/textfile.h"

struct splitter {
	const char *at;
	struct argv_list *words;
	struct buf word;
	bool in_word; /* an argument has started; it may be empty ("") */
	struct buf *err;
};

void argv_add(struct argv_list *w, const char *word)
{
	w->argv = mem_realloc(w->argv, (w->count + 2) * sizeof(*w->argv));
	w->argv[w->count++] = mem_strdup(word);
	w->argv[w->count] = NULL;
}

static void end_word(struct splitter *s)
{
	if (!s->in_word)
		return;
	argv_add(s->words, buf_str(&s->word));
	buf_reset(&s->word);
	s->in_word = false;
}

/* Rejects $, ` and backslash in double quotes, because the user would expect shell expansion. */
static void parse_quoted(struct splitter *s)
{
	char quote = *s->at++;
	size_t len = strcspn(s->at, quote == '"' ? "\"$`\\" : "'");

	if (s->at[len] == '\0')
		buf_addf(s->err, "a %c is not closed", quote);
	else if (s->at[len] != quote)
		buf_addf(s->err,
			 "%c in \"...\" means something to a shell, and there is none: use '...'",
			 s->at[len]);
	buf_add(&s->word, s->at, len);
	s->at += len + (s->at[len] == quote);
	s->in_word = true;
}

static void parse_unquoted(struct splitter *s)
{
	const char *home = !s->in_word && strncmp(s->at, "~/", 2) == 0 ? getenv("HOME") : NULL;

	if (home) {
		buf_addstr(&s->word, home);
		s->at++;
	}
	if (strchr("|&<>()$`\\*?[", *s->at))
		buf_addf(s->err,
			 "%c means something to a shell, and there is none: put it in '...', or "
			 "the command in a script",
			 *s->at);
	else if (*s->at == ';' || (*s->at == '#' && !s->in_word))
		buf_addf(
		    s->err,
		    "%c could begin a comment: put that on a line of its own, or the %c in '...'",
		    *s->at, *s->at);
	else if (*s->at == '~' && !s->in_word)
		buf_addstr(s->err, "~ is not expanded: write the whole path");
	buf_addch(&s->word, *s->at++);
	s->in_word = true;
}

static void parse_words(struct splitter *s)
{
	while (*s->at && s->err->len == 0) {
		size_t blank = textfile_space_len(s->at, strlen(s->at));

		if (blank > 0)
			end_word(s);
		else if (*s->at == '"' || *s->at == '\'')
			parse_quoted(s);
		else
			parse_unquoted(s);
		s->at += blank;
	}
	end_word(s);
}

bool argv_split(const char *text, struct argv_list *out, struct buf *err)
{
	struct splitter s = {.at = text, .words = out, .err = err};

	*out = (struct argv_list){.count = 0};
	parse_words(&s);
	buf_free(&s.word);
	if (err->len == 0 && (out->count == 0 || !out->argv[0][0]))
		buf_addstr(err, "must name a command");
	else if (err->len == 0 && strcspn(out->argv[0], "=") < strcspn(out->argv[0], "/"))
		buf_addf(err, "%s in front of a command needs a shell: use env", out->argv[0]);
	if (err->len > 0)
		argv_free(out);
	return err->len == 0;
}

void argv_free(struct argv_list *w)
{
	for (size_t i = 0; i < w->count; i++)
		free(w->argv[i]);
	free(w->argv);
	*w = (struct argv_list){.count = 0};
}
