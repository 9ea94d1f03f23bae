#include "analysis/action/action_target.h"

#include <string.h>

#include "base/text.h"
#include "analysis/load/slow.h"

bool action_target_is_empty(const struct action_target *target)
{
	return target->kind == ACTION_TARGET_NONE && target->cause == PROBLEM_NONE &&
	       !target->has_key;
}

/* Ignores the slow log id, so that two entries from one client are the same target. */
bool action_target_is_same(const struct action_target *a, const struct action_target *b)
{
	return a->kind == b->kind && a->port == b->port && strcmp(a->name, b->name) == 0 &&
	       strcmp(a->host, b->host) == 0 && a->cause == b->cause;
}

struct action_target action_target_of_application(const struct application *a)
{
	struct action_target target = {
	    .kind = a->kind == CLIENT_MONITOR ? ACTION_TARGET_MONITORS : ACTION_TARGET_APPLICATION};

	if (!client_kind_may_be_closed(a->kind))
		return (struct action_target){.kind = ACTION_TARGET_NONE};
	memcpy(target.name, a->name, sizeof(target.name));
	memcpy(target.host, a->host, sizeof(target.host));
	memcpy(target.user, a->user, sizeof(target.user));
	return target;
}

struct action_target action_target_of_connection(const struct application *a,
						 const struct connection *c)
{
	struct action_target target = action_target_of_application(a);

	if (target.kind == ACTION_TARGET_NONE)
		return target;
	target.kind = ACTION_TARGET_CONNECTION;
	target.port = (uint16_t)c->port;
	target.client_id = c->id;
	return target;
}

struct action_target action_target_of_slow_call(int64_t slow_id, bool has_key, const char *command,
						const char *name, const char *addr)
{
	struct action_target target = {.kind =
					   addr[0] ? ACTION_TARGET_CONNECTION : ACTION_TARGET_NONE,
				       .has_key = has_key,
				       .slow_id = slow_id};

	text_format(target.command, sizeof(target.command), "%s", command);
	text_format(target.name, sizeof(target.name), "%s", name);
	target.port = client_address_split(addr, strlen(addr), target.host);
	return target;
}

static struct action_target target_of_slow_source(const struct node *n, enum problem_kind kind)
{
	struct action_target target = {.kind = ACTION_TARGET_NONE};
	struct slow_call_source b;

	slow_find_source(n, kind, &b);
	if (b.client)
		target = action_target_of_slow_call(0, false, b.client->command, b.client->client,
						    b.client->addr);
	else if (kind == PROBLEM_SLOW_COMMAND && n->load)
		memcpy(target.command, n->load->reported.command, sizeof(target.command));
	target.has_key = b.key != NULL;
	target.slow_id = b.key ? b.key->id : 0;
	target.is_large_reply = kind == PROBLEM_SLOW_REPLIES;
	return target;
}

struct action_target action_target_of_problem(const struct model *m, const struct problem *p)
{
	const struct node *n = model_node(m, p->node_id);
	struct action_target target = {.kind = ACTION_TARGET_NONE};

	if (p->kind == PROBLEM_MONITORED) {
		target.kind = ACTION_TARGET_MONITORS;
	} else if (p->kind == PROBLEM_CLIENTS_STUCK) {
		target.kind = ACTION_TARGET_STUCK;
	} else if (p->kind == PROBLEM_BUFFERS) {
		target.kind = ACTION_TARGET_SLOW_READERS;
	} else if (p->kind == PROBLEM_LEAK && n && n->clients) {
		target.kind = ACTION_TARGET_APPLICATION;
		memcpy(target.name, n->clients->leak.client.name, sizeof(target.name));
		memcpy(target.host, n->clients->leak.client.host, sizeof(target.host));
		memcpy(target.user, n->clients->leak.client.user, sizeof(target.user));
	} else if (n) {
		target = target_of_slow_source(n, p->kind);
	}
	target.cause = p->kind;
	return target;
}
