#include "app/switchover/placeholder_replicas.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/link_route.h"
#include "io/net/replconf.h"
#include "io/net/resolver.h"
#include "model/lost_writes/stream_readers.h"

#define TIMEOUT_MS 5000

enum request { REQUEST_NAME, REQUEST_PSYNC };

struct placeholder_replicas {
	struct watch *watch;
	struct switchover_fence *fence;
	struct resolver *resolver;
	struct link *links[FENCE_REPLICAS_MAX];
	char group_name[NAME_BYTES];
	char replid[ID_BYTES];
	int64_t named, attached;
	bool has_sent_psync;
};

/* Closing the placeholders loses no writes, but clients may briefly get NOREPLICAS. */
static void close_all(struct placeholder_replicas *p)
{
	for (size_t i = 0; i < FENCE_REPLICAS_MAX; i++) {
		link_free(p->links[i]);
		p->links[i] = NULL;
	}
	p->fence->placeholders = SAFEGUARD_IMPOSSIBLE;
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	(void)error;
	(void)reason;
	if (state >= LINK_FAILED ||
	    (state == LINK_UP && !replconf_send_name(l, READER_PREFIX, REQUEST_NAME)))
		close_all(owner);
}

static bool is_continue(const struct reply *reply)
{
	return reply->type == REPLY_STATUS &&
	       strncmp(reply->str, "CONTINUE", strlen("CONTINUE")) == 0;
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct placeholder_replicas *p = owner;

	(void)q, (void)arg, (void)failure, (void)sent_us, (void)recv_us;
	if (!reply || reply->type == REPLY_ERROR || (tag == REQUEST_PSYNC && !is_continue(reply))) {
		close_all(p);
	} else if (tag == REQUEST_NAME && ++p->named == p->fence->replicas) {
		p->fence->placeholders = SAFEGUARD_READY;
	} else if (tag == REQUEST_PSYNC) {
		link_take_bytes(l);
		if (++p->attached == p->fence->replicas)
			p->fence->placeholders = SAFEGUARD_PLACED;
		/* The ROLE replies trigger the action's next step. */
		watch_ask_roles_soon(p->watch);
	}
}

static void discard(struct link *l, const char *data, size_t len, void *owner)
{
	(void)l, (void)data, (void)len, (void)owner;
}

static const char *group_name(void *owner)
{
	const struct placeholder_replicas *p = owner;

	return p->group_name;
}

struct placeholder_replicas *placeholder_replicas_new(struct app *app, const struct node *master,
						      struct switchover_fence *fence)
{
	struct placeholder_replicas *p = mem_alloc(sizeof(*p));
	const struct group *g = model_group(app->model, master->group_id);
	struct link_config config = {
	    .loop = app->loop,
	    .resolver = resolver_new(app->loop),
	    .timeout_ms = TIMEOUT_MS,
	    .callbacks = {.state = on_state,
			  .reply = on_reply,
			  .master = group_name,
			  .bytes = discard},
	    .owner = p,
	};

	*p = (struct placeholder_replicas){
	    .watch = app->watch, .fence = fence, .resolver = config.resolver};
	text_format(p->group_name, sizeof(p->group_name), "%s", g ? g->name : "");
	memcpy(p->replid, master->info.replid, sizeof(p->replid));
	link_route_data_node(app->model, master, app->network->profiles, app->network->count,
			     &config);
	for (int64_t i = 0; i < fence->replicas; i++)
		p->links[i] = link_new(&config);
	return p;
}

void placeholder_replicas_attach(struct placeholder_replicas *p)
{
	char offset[24];
	const char *const psync[] = {"PSYNC", p->replid, offset};

	if (p->has_sent_psync)
		return;
	p->has_sent_psync = true;
	if (p->fence->placeholders != SAFEGUARD_READY)
		close_all(p);
	snprintf(offset, sizeof(offset), "%lld", (long long)p->fence->offset + 1);
	for (size_t i = 0; i < FENCE_REPLICAS_MAX && p->links[i]; i++) {
		link_reset_on_close(p->links[i]);
		if (!link_ask_argv(p->links[i], 3, psync, REQUEST_PSYNC))
			close_all(p);
	}
}

void placeholder_replicas_free(struct placeholder_replicas *p)
{
	if (!p)
		return;
	close_all(p);
	resolver_free(p->resolver);
	free(p);
}
