#include "model/aim.h"

#include <string.h>

#include "base/text.h"

struct aim aim_at_application(const struct application *a)
{
	struct aim aim = {.whom = a->kind == CLIENT_MONITOR ? AIM_MONITORS : AIM_APPLICATION};

	if (!client_kind_may_be_closed(a->kind))
		return (struct aim){.whom = AIM_NOBODY};
	memcpy(aim.name, a->name, sizeof(aim.name));
	memcpy(aim.host, a->host, sizeof(aim.host));
	memcpy(aim.user, a->user, sizeof(aim.user));
	return aim;
}

struct aim aim_at_connection(const struct application *a, const struct connection *c)
{
	struct aim aim = aim_at_application(a);

	if (aim.whom == AIM_NOBODY)
		return aim;
	aim.whom = AIM_CONNECTION;
	aim.port = (uint16_t)c->port;
	aim.client_id = c->id;
	return aim;
}

struct aim aim_at_slow_call(int64_t slow_id, bool has_key, const char *command, const char *name,
			    const char *addr)
{
	struct aim aim = {
	    .whom = addr[0] ? AIM_CONNECTION : AIM_NOBODY, .has_key = has_key, .slow_id = slow_id};

	text_format(aim.command, sizeof(aim.command), "%s", command);
	text_format(aim.name, sizeof(aim.name), "%s", name);
	aim.port = client_address_split(addr, strlen(addr), aim.host);
	return aim;
}

struct aim aim_at_problem(const struct model *m, const struct problem *p)
{
	const struct node *n = model_node(m, p->node_id);
	struct aim aim = {.whom = AIM_NOBODY};

	if (p->kind == PROBLEM_MONITORED) {
		aim.whom = AIM_MONITORS;
	} else if (p->kind == PROBLEM_BUFFERS) {
		aim.whom = AIM_READERS;
	} else if (p->kind == PROBLEM_LEAK && n && n->clients) {
		aim.whom = AIM_APPLICATION;
		memcpy(aim.name, n->clients->leak.who.name, sizeof(aim.name));
		memcpy(aim.host, n->clients->leak.who.host, sizeof(aim.host));
		memcpy(aim.user, n->clients->leak.who.user, sizeof(aim.user));
	}
	aim.cause = p->kind;
	return aim;
}
