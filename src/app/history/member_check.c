#include "app/history/member_check.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/mem.h"
#include "io/redis/credentials.h"
#include "io/redis/reply.h"
#include "io/redis/resp.h"

struct member_check {
	struct model *model; /* has only the addresses and their connections */
	struct watch *watch;
	struct known_members known;
	const struct known_member *proved, *branched;
	bool has_replied[KNOWN_MEMBERS_MAX];
	struct net_profile profile;
	struct credentials *no_credentials; /* NULL if the passwords are sent */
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
	return strcmp(info->replid, k->id) == 0;
}

static void check_info(struct member_check *c, uint32_t index, const struct observation *obs)
{
	const struct known_member *k = &c->known.items[index];
	struct buf command = BUF_INIT;

	c->has_replied[index] = true;
	if (info_proves(k, obs->u.info))
		c->proved = c->proved ? c->proved : k;
	else if (strcmp(obs->u.info->replid2, k->id) == 0)
		c->branched = c->branched && obs->u.info->role != ROLE_MASTER ? c->branched : k;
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
	for (uint32_t i = 0; n && i < c->known.count; i++)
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
	c->profile = app->network->profiles[profile];
	if (credentials_doubt_remembered(c->profile.credentials))
		c->profile.credentials = c->no_credentials = credentials_new();
	c->model = model_new(1);
	c->watch = watch_new(&(struct watch_config){.loop = app->loop,
						    .model = c->model,
						    .profiles = &c->profile,
						    .profile_count = 1,
						    .interval_ms = app->interval_ms,
						    .timeout_ms = app->options->timeout_ms,
						    .sink = on_observation,
						    .owner = c});
	for (size_t i = 0; i < known->count; i++)
		watch_add_target(c->watch, &known->items[i].addr, 0, NULL);
	return c;
}

bool member_check_is_done(const struct member_check *c)
{
	if (c->proved && c->proved->kind != KIND_REPLICATION)
		return true;
	FOR_EACH_MODEL_NODE(n, c->model)
		for (size_t k = 0; k < c->known.count; k++)
			if (!c->has_replied[k] && n->link.state != LINK_FAILED &&
			    endpoint_equal(&n->addr, &c->known.items[k].addr))
				return false;
	return member_check_result(c) != NULL;
}

bool member_check_is_anonymous(const struct member_check *c)
{
	return c->no_credentials != NULL;
}

const struct endpoint *member_check_next_locked(const struct member_check *c, size_t *cursor)
{
	const struct node *n;

	while ((n = model_next_node(c->model, cursor)))
		if (n->link.error == ERROR_NOAUTH)
			return &n->addr;
	return NULL;
}

const struct endpoint *member_check_branched(const struct member_check *c)
{
	return c->branched ? &c->branched->addr : NULL;
}

const struct endpoint *member_check_result(const struct member_check *c)
{
	return c->proved ? &c->proved->addr : member_check_branched(c);
}

void member_check_free(struct member_check *c)
{
	if (!c)
		return;
	watch_free(c->watch);
	model_free(c->model);
	if (c->no_credentials)
		credentials_free(c->no_credentials);
	free(c);
}
