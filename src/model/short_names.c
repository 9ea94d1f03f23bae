#include "model/short_names.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "model/inventory/node_labels.h"

/* Stores n's formatted address without the port number, such as "127.0.0.1:". */
static void store_host_prefix(const struct node *n, struct short_names *out)
{
	char text[ENDPOINT_TEXT_BYTES];
	const char *port = strrchr(endpoint_format(&n->addr, text), ':');

	if (port)
		text_format(out->host, sizeof(out->host), "%.*s", (int)(port + 1 - text), text);
}

void short_names_of(const struct model *m, const struct deployment *d, struct short_names *out)
{
	const struct node *n, *first = NULL;
	bool one_host = true, one_port = true;
	size_t cursor = 0;

	*out = (struct short_names){.model = m, .deployment_id = d->id};
	while ((one_host || one_port) && (n = model_next_member(m, d->id, &cursor))) {
		if (endpoint_is_unix(&n->addr))
			return;
		if (first && strcmp(n->addr.host, first->addr.host) != 0)
			one_host = false;
		if (first && !n->is_sentinel && !first->is_sentinel &&
		    n->addr.port != first->addr.port)
			one_port = false;
		if (!first || first->is_sentinel)
			first = n;
	}
	if (first && one_host)
		store_host_prefix(first, out);
	else if (first && one_port && !first->is_sentinel)
		snprintf(out->port, sizeof(out->port), ":%u", (unsigned)first->addr.port);
}

static bool is_address_char(char c)
{
	return isalnum((unsigned char)c) || (c && strchr(".:-_[]", c));
}

/* Returns the length of the shared host or port at `at`, or 0. `last` is the preceding
 * character. */
static size_t removable_length(const struct short_names *s, char last, const char *at)
{
	size_t host = strlen(s->host), port = strlen(s->port);

	if (host > 0 && strncmp(at, s->host, host) == 0 && isdigit((unsigned char)at[host]) &&
	    !is_address_char(last))
		return host;
	if (port > 0 && strncmp(at, s->port, port) == 0 && !isdigit((unsigned char)at[port]) &&
	    is_address_char(last))
		return port;
	return 0;
}

void short_names_apply(const struct short_names *s, char *text, size_t size)
{
	char last = '\0', *to = text; /* last: the previous character of the original text */

	node_names_apply(s->model, s->deployment_id, text, size);
	for (const char *at = text; *at; last = *at++) {
		at += removable_length(s, last, at);
		if (!*at)
			break;
		*to++ = *at;
	}
	*to = '\0';
}
