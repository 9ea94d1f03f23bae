#include "analysis/action/action_target.h"

#include <string.h>

#include "base/text.h"
#include "analysis/load/slow.h"

bool action_target_is_empty(const struct action_target *aim)
{
	return aim->whom == ACTION_TARGET_NONE && aim->cause == PROBLEM_NONE && !aim->has_key;
}

/* Two entries of the slow log by one client are the same client. */
bool action_target_is_same(const struct action_target *a, const struct action_target *b)
{
	return a->whom == b->whom && a->port == b->port && strcmp(a->name, b->name) == 0 &&
	       strcmp(a->host, b->host) == 0 && a->cause == b->cause;
}

struct action_target action_target_of_application(const struct application *a)
{
	struct action_target aim = {.whom = a->kind == CLIENT_MONITOR ? ACTION_TARGET_MONITORS
								      : ACTION_TARGET_APPLICATION};

	if (!client_kind_may_be_closed(a->kind))
		return (struct action_target){.whom = ACTION_TARGET_NONE};
	memcpy(aim.name, a->name, sizeof(aim.name));
	memcpy(aim.host, a->host, sizeof(aim.host));
	memcpy(aim.user, a->user, sizeof(aim.user));
	return aim;
}

struct action_target action_target_of_connection(const struct application *a,
						 const struct connection *c)
{
	struct action_target aim = action_target_of_application(a);

	if (aim.whom == ACTION_TARGET_NONE)
		return aim;
	aim.whom = ACTION_TARGET_CONNECTION;
	aim.port = (uint16_t)c->port;
	aim.client_id = c->id;
	return aim;
}

struct action_target action_target_of_slow_call(int64_t slow_id, bool has_key, const char *command,
						const char *name, const char *addr)
{
	struct action_target aim = {.whom = addr[0] ? ACTION_TARGET_CONNECTION : ACTION_TARGET_NONE,
				    .has_key = has_key,
				    .slow_id = slow_id};

	text_format(aim.command, sizeof(aim.command), "%s", command);
	text_format(aim.name, sizeof(aim.name), "%s", name);
	aim.port = client_address_split(addr, strlen(addr), aim.host);
	return aim;
}

static struct action_target aim_at_blamed(const struct node *n, enum problem_kind kind)
{
	struct action_target aim = {.whom = ACTION_TARGET_NONE};
	struct slow_call_source b;

	slow_find_source(n, kind, &b);
	if (b.client)
		aim = action_target_of_slow_call(0, false, b.client->command, b.client->client,
						 b.client->addr);
	else if (kind == PROBLEM_SLOW_COMMAND && n->load)
		memcpy(aim.command, n->load->told.command, sizeof(aim.command));
	aim.has_key = b.key != NULL;
	aim.slow_id = b.key ? b.key->id : 0;
	aim.is_large_reply = kind == PROBLEM_SLOW_REPLIES;
	return aim;
}

struct action_target action_target_of_problem(const struct model *m, const struct problem *p)
{
	const struct node *n = model_node(m, p->node_id);
	struct action_target aim = {.whom = ACTION_TARGET_NONE};

	if (p->kind == PROBLEM_MONITORED) {
		aim.whom = ACTION_TARGET_MONITORS;
	} else if (p->kind == PROBLEM_CLIENTS_STUCK) {
		aim.whom = ACTION_TARGET_STUCK;
	} else if (p->kind == PROBLEM_BUFFERS) {
		aim.whom = ACTION_TARGET_SLOW_READERS;
	} else if (p->kind == PROBLEM_LEAK && n && n->clients) {
		aim.whom = ACTION_TARGET_APPLICATION;
		memcpy(aim.name, n->clients->leak.who.name, sizeof(aim.name));
		memcpy(aim.host, n->clients->leak.who.host, sizeof(aim.host));
		memcpy(aim.user, n->clients->leak.who.user, sizeof(aim.user));
	} else if (n) {
		aim = aim_at_blamed(n, p->kind);
	}
	aim.cause = p->kind;
	return aim;
}
