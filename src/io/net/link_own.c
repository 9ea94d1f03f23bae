/* Operations on all links of this process. */
#include "io/net/link_private.h"

#include <netdb.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "model/clients/client_list.h"

static struct link *all_links;

void link_own_add(struct link *l)
{
	l->own_next = all_links;
	l->own_prev = &all_links;
	if (all_links)
		all_links->own_prev = &l->own_next;
	all_links = l;
}

void link_own_remove(struct link *l)
{
	*l->own_prev = l->own_next;
	if (l->own_next)
		l->own_next->own_prev = l->own_prev;
}

void link_retry_logins(const struct credentials *c)
{
	for (struct link *l = all_links; l; l = l->own_next)
		if (l->config.credentials == c && !l->freed && link_tries_others(l))
			link_retry_now(l);
}

bool link_retries_login(const struct credentials *c)
{
	for (const struct link *l = all_links; l; l = l->own_next)
		if (l->config.credentials == c && !l->freed && link_tries_others(l))
			return true;
	return false;
}

/* Finds an unnamed link by its address; the parser knows the named ones. Behind a forwarded port,
 * the server sees another address, and an application can have this one. */
static void mark_own_client(struct client_list_reply *clients, const struct link *l)
{
	struct sockaddr_storage local;
	socklen_t len = sizeof(local);
	char host[CLIENT_HOST_BYTES], service[8];
	unsigned long port;

	if (getsockname(l->stream.fd, (struct sockaddr *)&local, &len) < 0 ||
	    getnameinfo((struct sockaddr *)&local, len, host, sizeof(host), service,
			sizeof(service), NI_NUMERICHOST | NI_NUMERICSERV) != 0)
		return;
	port = strtoul(service, NULL, 10);
	for (size_t i = 0; port != 0 && i < clients->count; i++) {
		struct client_entry *c = &clients->clients[i];

		if (c->name[0] == '\0' && c->port == port && strcmp(c->host, host) == 0)
			c->kind = CLIENT_REDOUBT;
	}
}

void link_mark_own(const struct link *to_server, struct client_list_reply *clients)
{
	for (const struct link *l = all_links; l; l = l->own_next)
		if (l->stream.fd >= 0 && !link_has_proxy(l) &&
		    endpoint_equal(&l->config.addr, &to_server->config.addr))
			mark_own_client(clients, l);
}
