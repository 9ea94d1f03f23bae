#include "config.h"

#include "app/switchover/queued_demotion.h"

#include <stdio.h>
#include <stdlib.h>

#include "app/app.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/link.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "actions/switchover/step_down.h"

#define TIMEOUT_MS                                                                                 \
	600000 /* EXEC is answered only when the pause ends, and the network may be down then */

/* The purpose of a command. Its answer comes back with it. */
enum piece { PIECE_ID, PIECE_TRIAL, PIECE_TRIED, PIECE_QUEUED, PIECE_LAST, PIECE_EXEC };

struct queued_demotion {
	struct app *app;
	uint32_t action_id;
	struct endpoint addr; /* parks the node */
	uint32_t node_id;
	struct resolver *resolver;
	struct link *link;
	char master[NAME_BYTES]; /* name of the set, by which credentials are found; "": none */
	char client_id[24];
	enum order_state state;
};

static void tell(struct queued_demotion *o, enum order_state state, const char *why)
{
	if (o->state == ORDER_IMPOSSIBLE || o->state == ORDER_CARRIED_OUT)
		return;
	o->state = state;
	app_action_order(o->app, o->action_id, state, o->client_id, why);
}

static void send_words(struct queued_demotion *o, enum piece piece, int argc,
		       const char *const *argv)
{
	if (!link_ask_argv(o->link, argc, argv, piece))
		tell(o, ORDER_IMPOSSIBLE, "its connection was lost");
}

static void publish(struct queued_demotion *o, enum piece piece)
{
	const char *const argv[] = {"PUBLISH", ORDER_CHANNEL, ""};

	send_words(o, piece, 3, argv);
}

/* Finds out whether our user may do it, by a transaction that is discarded. */
static void try_it(struct queued_demotion *o)
{
	const char *const id[] = {"CLIENT", "ID"}, *const multi[] = {"MULTI"},
			  *const discard[] = {"DISCARD"};

	send_words(o, PIECE_ID, 2, id);
	send_words(o, PIECE_TRIAL, 1, multi);
	publish(o, PIECE_TRIAL);
	send_words(o, PIECE_TRIED, 1, discard);
}

void queued_demotion_place(struct queued_demotion *o)
{
	if (o->state != ORDER_READY)
		return;
	o->state = ORDER_PLACED;
	link_reset_on_close(o->link);
	for (size_t i = 0; i < STEP_DOWN_COMMANDS; i++) {
		struct action_command c;
		const char *argv[ACTION_ARGV_MAX];

		step_down_command(o->node_id, &o->addr, i, &c);
		for (int word = 0; word < c.argc; word++)
			argv[word] = c.argv[word];
		if (i == STEP_DOWN_EXEC)
			publish(o, PIECE_QUEUED); /* waits for the pause to end */
		send_words(o,
			   i == STEP_DOWN_EXEC       ? PIECE_EXEC
			   : i == STEP_DOWN_EXEC - 1 ? PIECE_LAST
						     : PIECE_QUEUED,
			   c.argc, argv);
	}
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct queued_demotion *o = owner;

	(void)l;
	(void)error;
	if (state == LINK_UP && o->state == ORDER_NONE)
		try_it(o);
	else if (state >= LINK_FAILED)
		tell(o, ORDER_IMPOSSIBLE, reason ? reason : "its connection was lost");
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct queued_demotion *o = owner;
	char why[160];

	(void)l;
	(void)q;
	(void)arg;
	(void)failure;
	(void)sent_us;
	(void)recv_us;
	if (!reply) {
		tell(o, ORDER_IMPOSSIBLE, "its connection was lost");
	} else if (reply->type == REPLY_ERROR) {
		text_clean(why, sizeof(why), reply->str, reply->len);
		tell(o, ORDER_IMPOSSIBLE, why);
	} else if (tag == PIECE_ID && reply->type == REPLY_INTEGER) {
		snprintf(o->client_id, sizeof(o->client_id), "%lld", (long long)reply->integer);
	} else if (tag == PIECE_TRIED) {
		tell(o, ORDER_READY, "");
	} else if (tag == PIECE_LAST) {
		tell(o, ORDER_PLACED, "");
	} else if (tag == PIECE_EXEC) {
		tell(o, ORDER_CARRIED_OUT, "");
	}
}

static const char *master_of(void *owner)
{
	const struct queued_demotion *o = owner;

	return o->master[0] != '\0' ? o->master : NULL;
}

struct queued_demotion *queued_demotion_new(struct app *app, uint32_t action_id,
					    const struct node *n)
{
	struct queued_demotion *o = mem_alloc(sizeof(*o));
	const struct group *g = model_group(app->model, n->group_id);
	struct link_config config = {
	    .loop = app->loop,
	    .timeout_ms = TIMEOUT_MS,
	    .callbacks = {.state = on_state, .reply = on_reply, .master = master_of},
	    .owner = o,
	};

	*o = (struct queued_demotion){
	    .app = app,
	    .action_id = action_id,
	    .node_id = n->id,
	    .addr = step_down_parking_address(&n->addr),
	    .resolver = resolver_new(app->loop),
	};
	text_format(o->master, sizeof(o->master), "%s", g ? g->name : "");
	config.resolver = o->resolver;
	link_route_data_node(app->model, n, app->network->profiles, app->network->count, &config);
	o->link = link_new(&config);
	return o;
}

int queued_demotion_fd(const struct queued_demotion *o)
{
	return link_fd(o->link);
}

void queued_demotion_free(struct queued_demotion *o)
{
	if (!o)
		return;
	if (o->state == ORDER_PLACED)
		link_hand_over(o->link);
	else
		link_free(o->link);
	resolver_free(o->resolver);
	free(o);
}
