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

/* Tags each command, so that its reply can be identified. */
enum request {
	REQUEST_ID,
	REQUEST_PROBE,
	REQUEST_PROBE_END,
	REQUEST_QUEUED,
	REQUEST_LAST_QUEUED,
	REQUEST_EXEC
};

struct queued_demotion {
	struct app *app;
	uint32_t action_id;
	struct endpoint addr; /* the REPLICAOF target: the node's own host with port 0 */
	uint32_t node_id;
	struct resolver *resolver;
	struct link *link;
	char master[NAME_BYTES]; /* group name for looking up credentials, or "" */
	char client_id[24];
	enum safeguard_state state;
};

static void report_state(struct queued_demotion *o, enum safeguard_state state, const char *why)
{
	if (o->state == SAFEGUARD_IMPOSSIBLE || o->state == SAFEGUARD_TRIGGERED)
		return;
	o->state = state;
	app_action_demotion_changed(o->app, o->action_id, state, o->client_id, why);
}

static void send_command(struct queued_demotion *o, enum request request, int argc,
			 const char *const *argv)
{
	if (!link_ask_argv(o->link, argc, argv, request))
		report_state(o, SAFEGUARD_IMPOSSIBLE, "its connection was lost");
}

static void publish(struct queued_demotion *o, enum request request)
{
	const char *const argv[] = {"PUBLISH", PAUSE_CHANNEL, ""};

	send_command(o, request, 3, argv);
}

/* Tests the user's permissions with a transaction that is then discarded. */
static void check_permissions(struct queued_demotion *o)
{
	const char *const id[] = {"CLIENT", "ID"}, *const multi[] = {"MULTI"},
			  *const discard[] = {"DISCARD"};

	send_command(o, REQUEST_ID, 2, id);
	send_command(o, REQUEST_PROBE, 1, multi);
	publish(o, REQUEST_PROBE);
	send_command(o, REQUEST_PROBE_END, 1, discard);
}

void queued_demotion_place(struct queued_demotion *o)
{
	if (o->state != SAFEGUARD_READY)
		return;
	o->state = SAFEGUARD_PLACED;
	link_reset_on_close(o->link);
	for (size_t i = 0; i < STEP_DOWN_COMMANDS; i++) {
		struct action_command c;
		const char *argv[ACTION_ARGV_MAX];

		step_down_command(o->node_id, &o->addr, i, &c);
		for (int word = 0; word < c.argc; word++)
			argv[word] = c.argv[word];
		if (i == STEP_DOWN_EXEC)
			/* PUBLISH makes EXEC wait for the end of the pause. */
			publish(o, REQUEST_QUEUED);
		send_command(o,
			     i == STEP_DOWN_EXEC       ? REQUEST_EXEC
			     : i == STEP_DOWN_EXEC - 1 ? REQUEST_LAST_QUEUED
						       : REQUEST_QUEUED,
			     c.argc, argv);
	}
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct queued_demotion *o = owner;

	(void)l;
	(void)error;
	if (state == LINK_UP && o->state == SAFEGUARD_CONNECTING)
		check_permissions(o);
	else if (state >= LINK_FAILED)
		report_state(o, SAFEGUARD_IMPOSSIBLE, reason ? reason : "its connection was lost");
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
		report_state(o, SAFEGUARD_IMPOSSIBLE, "its connection was lost");
	} else if (reply->type == REPLY_ERROR) {
		text_clean(why, sizeof(why), reply->str, reply->len);
		report_state(o, SAFEGUARD_IMPOSSIBLE, why);
	} else if (tag == REQUEST_ID && reply->type == REPLY_INTEGER) {
		snprintf(o->client_id, sizeof(o->client_id), "%lld", (long long)reply->integer);
	} else if (tag == REQUEST_PROBE_END) {
		report_state(o, SAFEGUARD_READY, "");
	} else if (tag == REQUEST_LAST_QUEUED) {
		report_state(o, SAFEGUARD_PLACED, "");
	} else if (tag == REQUEST_EXEC) {
		report_state(o, SAFEGUARD_TRIGGERED, "");
	}
}

static const char *group_name(void *owner)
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
	    .callbacks = {.state = on_state, .reply = on_reply, .master = group_name},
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
	if (o->state == SAFEGUARD_PLACED)
		link_hand_over(o->link);
	else
		link_free(o->link);
	resolver_free(o->resolver);
	free(o);
}
