#include "analysis/restart/restart_command.h"

#include <string.h>

#define SHELL_SAFE_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._:-"

void restart_command_add_safe(struct buf *out, const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++)
		buf_addch(out, strchr(SHELL_SAFE_CHARS, text[i]) && (i > 0 || text[i] != '-')
				   ? text[i]
				   : '_');
}

const char *restart_command_host(const struct node *n)
{
	return n->member && n->member->hostname[0] ? n->member->hostname : n->addr.host;
}

static void add_name(struct buf *out, const struct node *n)
{
	const char *host = restart_command_host(n);
	bool is_address = host == n->addr.host && endpoint_is_numeric(&n->addr);

	restart_command_add_safe(out, host, is_address ? strlen(host) : strcspn(host, "."));
}

static bool skip_prefix(const char **at, const char *word)
{
	bool matches = strncmp(*at, word, strlen(word)) == 0;

	*at += matches ? strlen(word) : 0;
	return matches;
}

void restart_command_expand(struct buf *out, const char *at, const struct node *n)
{
	while (*at != '\0')
		if (skip_prefix(&at, "{host}"))
			restart_command_add_safe(out, n->addr.host, strlen(n->addr.host));
		else if (skip_prefix(&at, "{port}"))
			buf_addf(out, "%u", n->addr.port);
		else if (skip_prefix(&at, "{name}"))
			add_name(out, n);
		else if (skip_prefix(&at, "{kind}"))
			buf_addstr(out, n->is_sentinel ? "sentinel" : "server");
		else
			buf_addch(out, *at++);
}
