/*
 * Resolves the host name that a target announces. redoubt connects to the target as it was given, so
 * no connection looks that name up.
 */
#include "io/poll/watch_private.h"

#include <netdb.h>

#include "base/clock.h"
#include "base/loopback.h"
#include "io/net/resolver.h"
#include "model/address.h"

/* --once does not wait longer for a name that it needs for no connection. */
#define LOOKUP_WAIT_MS 1000

void watch_format_addresses(const struct resolved *addrs, struct buf *out)
{
	char host[NI_MAXHOST];

	for (size_t i = 0; i < addrs->count; i++)
		if (getnameinfo((const struct sockaddr *)&addrs->addrs[i].addr, addrs->addrs[i].len,
				host, sizeof(host), NULL, 0, NI_NUMERICHOST) == 0)
			buf_addf(out, "%s%s", out->len ? " " : "", host);
}

static void on_resolved(const struct resolved *result, void *arg)
{
	struct entry *e = arg;
	struct buf text = BUF_INIT;

	e->announced_query = NULL;
	if (result->error != 0)
		return;
	watch_format_addresses(result, &text);
	watch_report_resolved(e, RESOLVED_ANNOUNCED, buf_str(&text));
	buf_free(&text);
}

/* Behind a forwarded port, the name belongs to another network. */
static bool needs_lookup(const struct entry *e, const struct node *n)
{
	if (!endpoint_is_set(&n->dial) || !endpoint_is_set(&n->addr) ||
	    endpoint_is_numeric(&n->addr) || endpoint_is_unix(&n->addr) ||
	    endpoint_equal(&n->addr, &e->announced))
		return false;
	return !endpoint_is_loopback(&n->dial) && !endpoint_is_unix(&n->dial);
}

void watch_resolve_announced(struct entry *e, const struct node *n)
{
	if (!needs_lookup(e, n))
		return;
	resolver_cancel(e->announced_query);
	e->announced = n->addr;
	e->announced_ms = clock_mono_ms();
	e->announced_query =
	    resolver_query(e->watch->resolver, n->addr.host, n->addr.port, on_resolved, e);
}

bool watch_announced_is_due(const struct entry *e)
{
	return e->announced_query && clock_mono_ms() - e->announced_ms < LOOKUP_WAIT_MS;
}
