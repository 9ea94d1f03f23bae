#include "base/shell.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

#define SHELL_SAFE "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+.,:/"

void shell_add_word(struct buf *out, const char *before, const char *word)
{
	const char *quote = word[0] && !word[strspn(word, SHELL_SAFE)] ? "" : "'";

	buf_addf(out, "%s%s", before, quote);
	for (; *word; word++)
		if (*word == '\'')
			buf_addstr(out, "'\"'\"'");
		else
			buf_addch(out, *word);
	buf_addstr(out, quote);
}

/* Keeps symbolic links, because a rotation of secrets replaces their targets. */
void shell_add_path(struct buf *out, const char *before, const char *path)
{
	char directory[PATH_MAX];

	if (path[0] != '/' && getcwd(directory, sizeof(directory))) {
		shell_add_word(out, before, directory);
		before = "/";
	}
	shell_add_word(out, before, path);
}

void shell_enclose(struct buf *line, const char *prologue)
{
	struct buf enclosed = BUF_INIT;

	buf_addf(&enclosed, "(%s%s)", prologue, buf_str(line));
	buf_free(line);
	*line = enclosed;
}
