#include "base/shell.h"

#include <ctype.h>
#include <string.h>

#define SHELL_NAME "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define SHELL_SAFE SHELL_NAME "-+.,:/"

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

bool shell_is_name(const char *word)
{
	return word[0] && !isdigit((unsigned char)word[0]) && !word[strspn(word, SHELL_NAME)];
}
