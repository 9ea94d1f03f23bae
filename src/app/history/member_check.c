#include "config.h"

#include "app/history/member_check.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/mem.h"
#include "io/redis/reply.h"
#include "io/redis/resp.h"

struct member_check {
	struct model *model; /* has only the addresses and their connections */
	struct watch *watch;
	struct known_members known;
	const struct known_member *proved;
};

static void on_identity(uint32_t index, const struct reply *reply, const char *why, void *owner)
{
	struct member_check *c = owner;

	(void)why;
	/* After CLUSTER RESET a node keeps its id, but knows no other node. */
	for (size_t i = 0; !c->proved && reply && reply->type == REPLY_STRING && i < c->known.count;
	     i++)
		if (strstr(reply->str, c->known.items[i].id) &&
		    (i != index || c->known.items[i].kind == KIND_SENTINEL))
			c->proved = &c->known.items[index];
}

static bool info_proves(const struct known_member *k, const struct info_facts *info)
{
	/* Sentinels before 6.2 lack SENTINEL MYID. */
	if (k->kind == KIND_SENTINEL)
		return k->run_id[0] && strcmp(info->run_id, k->run_id) == 0;
	return strcmp(info->replid, k->id) == 0 || strcmp(info->replid2, k->id) == 0;
}

static void check_info(struct member_check *c, uint32_t index, const struct observation *obs)
{
	const struct known_member *k = &c->known.items[index];
	struct buf command = BUF_INIT;

	if (info_proves(k, obs->u.info))
		c->proved = k;
	else if (k->kind == KIND_SENTINEL && obs->u.info->mode == MODE_SENTINEL)
		RESP_ADD_COMMAND(&command, "SENTINEL", "MYID");
	else if (k->kind == KIND_CLUSTER && obs->u.info->mode == MODE_CLUSTER)
		RESP_ADD_COMMAND(&command, "CLUSTER", "NODES");
	if (command.len > 0)
		watch_ask_reply(c->watch, obs->node_id, &command, index, on_identity, c);
	buf_free(&command);
}

static unsigned on_observation(const struct observation *obs, void *owner)
{
	struct member_check *c = owner;
	const struct node *n = model_node(c->model, obs->node_id);

	if (obs->question == ASK_TARGET || obs->question == ASK_LINK)
		return model_apply(c->model, obs);
	for (uint32_t i = 0; n && !c->proved && i < c->known.count; i++)
		if (obs->question == ASK_INFO && obs->answer == ANSWER_OK &&
		    endpoint_equal(&n->addr, &c->known.items[i].addr))
			check_info(c, i, obs);
	return 0;
}

struct member_check *member_check_new(const struct app *app, uint32_t profile,
				      const struct known_members *known)
{
	struct member_check *c = mem_alloc(sizeof(*c));

	c->known = *known;
	c->model = model_new(1);
	c->watch = watch_new(&(struct watch_config){.loop = app->loop,
						    .model = c->model,
						    .profiles = app->network->profiles,
						    .profile_count = app->network->count,
						    .interval_ms = app->interval_ms,
						    .timeout_ms = app->options->timeout_ms,
						    .sink = on_observation,
						    .owner = c});
	for (size_t i = 0; i < known->count; i++)
		watch_add_target(c->watch, &known->items[i].addr, profile, NULL);
	return c;
}

const struct endpoint *member_check_result(const struct member_check *c)
{
	return c->proved ? &c->proved->addr : NULL;
}

void member_check_free(struct member_check *c)
{
	if (!c)
		return;
	watch_free(c->watch);
	model_free(c->model);
	free(c);
}
