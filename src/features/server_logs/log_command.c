#include "features/server_logs/log_command.h"

#include <string.h>

#include "base/mem.h"
#include "base/number.h"

#define FIRST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789:"

static const char *const placeholders[] = {"{host}", "{port}", "{name}"};
#define PLACEHOLDER_COUNT (sizeof(placeholders) / sizeof(placeholders[0]))

static bool is_plain(const char *value)
{
	return strspn(value, FIRST_CHARACTERS) > 0 && !value[strspn(value, FIRST_CHARACTERS "._-")];
}

static bool expand_word(char **word, const char *const values[static PLACEHOLDER_COUNT])
{
	struct buf out = BUF_INIT;
	bool ok = true;

	for (const char *s = *word; *s;) {
		size_t i = 0;

		while (i < PLACEHOLDER_COUNT &&
		       strncmp(s, placeholders[i], strlen(placeholders[i])) != 0)
			i++;
		if (i == PLACEHOLDER_COUNT) {
			buf_addch(&out, *s++);
			continue;
		}
		ok = ok && is_plain(values[i]);
		buf_addstr(&out, values[i]);
		s += strlen(placeholders[i]);
	}
	mem_replace(word, buf_str(&out));
	buf_free(&out);
	return ok;
}

bool log_command_expand(const char *command, const struct endpoint *addr, const char *name,
			struct argv_list *out)
{
	char port[NUMBER_BYTES];
	const char *const values[] = {addr->host, port, name};
	struct buf err = BUF_INIT;
	bool ok = argv_split(command, out, &err) && out->count > 0;

	number_format(port, addr->port);
	for (size_t i = 1; ok && i < out->count; i++)
		ok = expand_word(&out->argv[i], values);
	if (!ok)
		argv_free(out);
	buf_free(&err);
	return ok;
}
