#include "model/clients.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/model_private.h"

#define LIST_KEPT_MS 300000

const struct clients *node_clients(const struct node *n)
{
	return n->clients && n->clients->listed_ms != 0 ? n->clients : NULL;
}

enum clients_state clients_state(const struct node *n)
{
	enum server_error refused = n->clients ? n->clients->refused : ERROR_NONE;

	if (node_clients(n))
		return CLIENTS_LISTED;
	if (refused != ERROR_NONE)
		return refused == ERROR_NOPERM ? CLIENTS_FORBIDDEN : CLIENTS_REFUSED;
	return n->info.connected_clients > CLIENTS_LISTED_MAX ? CLIENTS_MANY : CLIENTS_UNASKED;
}

const char *clients_why_unknown(enum clients_state state)
{
	static const char *const words[] = {
	    [CLIENTS_LISTED] = "",
	    [CLIENTS_UNASKED] = "not asked for yet",
	    [CLIENTS_MANY] = "over 2,000 clients: listed only on request",
	    [CLIENTS_FORBIDDEN] = "needs +client|list",
	    [CLIENTS_REFUSED] = "the server refuses CLIENT LIST",
	};

	return words[state];
}

const struct connection *clients_connections(const struct clients *c, const struct application *a,
					     size_t *count)
{
	int64_t index = a - c->applications;
	size_t first = 0;

	while (first < c->connection_count && c->connections[first].application != index)
		first++;
	for (*count = 0; first + *count < c->connection_count; (*count)++)
		if (c->connections[first + *count].application != index)
			break;
	return *count > 0 ? &c->connections[first] : NULL;
}

const char *application_label(const struct application *a)
{
	static const char *const labels[CLIENT_KINDS] = {
	    [CLIENT_MONITOR] = "(no name)",  [CLIENT_APPLICATION] = "(no name)",
	    [CLIENT_SENTINEL] = "Sentinels", [CLIENT_REPLICA] = "replicas",
	    [CLIENT_REDOUBT] = "redoubt",
	};

	return a->name[0] ? a->name : labels[a->kind];
}

struct clients *clients_keep(struct node *n)
{
	if (!n->clients) {
		n->clients = mem_alloc(sizeof(*n->clients));
		memcpy(n->clients->run_id, n->run_id, sizeof(n->run_id));
	}
	return n->clients;
}

static void drop_list(struct clients *c)
{
	free(c->applications);
	free(c->connections);
	c->applications = NULL;
	c->connections = NULL;
	c->application_count = c->connection_count = 0;
	c->listed_ms = c->total = 0;
}

void clients_free(struct clients *c)
{
	if (c)
		drop_list(c);
	free(c);
}

static void *copy_of(const void *items, size_t bytes)
{
	return bytes > 0 ? memcpy(mem_alloc(bytes), items, bytes) : NULL;
}

static void take_list(struct clients *c, const struct applications_facts *f, int64_t now_ms)
{
	drop_list(c);
	c->listed_ms = now_ms;
	c->total = f->total;
	c->application_count = f->application_count;
	c->connection_count = f->connection_count;
	c->applications = copy_of(f->applications, f->application_count * sizeof(*c->applications));
	c->connections = copy_of(f->connections, f->connection_count * sizeof(*c->connections));
}

/* The list from before a script began tells who may have sent it, so BUSY does not drop it. */
void apply_applications(struct model *m, const struct observation *obs, struct node *n)
{
	struct clients *c = clients_keep(n);

	c->answered_ms = m->now_ms;
	c->refused = obs->answer == ANSWER_MALFORMED ? ERROR_OTHER : obs->error;
	if (obs->answer == ANSWER_OK)
		take_list(c, obs->u.applications, m->now_ms);
	else if (obs->error != ERROR_BUSY)
		drop_list(c);
	m->changed |= TOPIC_VALUES;
}

void clients_expire(const struct model *m, struct node *n)
{
	struct clients *c = n->clients;

	if (c->listed_ms != 0 &&
	    (m->now_ms - c->listed_ms > LIST_KEPT_MS || strcmp(c->run_id, n->run_id) != 0))
		drop_list(c);
	memcpy(c->run_id, n->run_id, sizeof(c->run_id));
}
