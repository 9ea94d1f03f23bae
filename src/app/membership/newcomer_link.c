#include "app/membership/newcomer_link.h"

#include <stdlib.h>
#include <string.h>

#include "actions/membership/newcomer.h"
#include "app/app.h"
#include "app/switchover/supervisor.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "io/redis/parse.h"
#include "io/redis/resp.h"

#define ROUND_S     0.25
#define TAG_COMMAND QUERY_COUNT

struct newcomer_link {
	struct app *app;
	struct app_action *slot;
	struct resolver *resolver;
	struct link *link;
	struct newcomer_access access;
	ev_timer timer;
	uint32_t action_id; /* for which the pending round was begun; 0: there is none */
	uint32_t command_tag;
	watch_action_done *done;
};

/* --- rounds ----------------------------------------------------------------------------------- */

static bool send_command(struct newcomer_link *n, const struct action_command *c, uint32_t tag)
{
	const char *argv[ACTION_ARGV_MAX];
	struct buf wire = BUF_INIT;

	for (int i = 0; i < c->argc; i++)
		argv[i] = c->argv[i];
	if (c->argc == 4 && strcmp(argv[2], "masterauth") == 0 &&
	    strcmp(argv[3], NEWCOMER_PASSWORD) == 0)
		credentials_append_masterauth(n->access.credentials, n->access.master_login, &wire);
	else
		resp_add_command(&wire, c->argc, argv);
	bool is_sent = wire.len > 0 && link_ask_wire(n->link, wire.data, wire.len, tag);

	if (wire.data)
		mem_wipe_free(wire.data, wire.cap);
	return is_sent;
}

static void begin_round(struct newcomer_link *n)
{
	struct action *a = n->slot->action;
	struct action_command command;

	if (n->action_id != 0 || !link_is_up(n->link) || !newcomer_needs_connection(a))
		return;
	if (a->sheet.state == SHEET_ASKS)
		n->access.master_login = watch_login(n->app->watch, a->master_id);
	unsigned queries = newcomer_begin_round(a, &n->access, clock_mono_ms());

	n->action_id = a->id;
	for (enum newcomer_query query = 0; query < QUERY_COUNT; query++) {
		if (!(queries >> query & 1))
			continue;
		newcomer_query_command(a, query, &command);
		send_command(n, &command, query);
	}
}

static void on_timer(struct ev_loop *loop, ev_timer *timer, int events)
{
	(void)loop, (void)events;
	begin_round(timer->data);
}

/* --- replies ---------------------------------------------------------------------------------- */

static void pass_command_reply(struct newcomer_link *n, const struct reply *reply,
			       enum answer failure)
{
	bool is_error = reply && reply->type == REPLY_ERROR;
	char text[200] = "";

	if (reply && reply->str)
		text_clean(text, sizeof(text), reply->str, reply->len);
	n->done(n->command_tag,
		!reply     ? failure
		: is_error ? ANSWER_REFUSED
			   : ANSWER_OK,
		is_error ? error_classify(reply->str, reply->len) : ERROR_NONE, text, n->app);
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct newcomer_link *n = owner;
	struct app *app = n->app;
	struct action *a = n->slot->action;

	(void)l, (void)q, (void)arg, (void)sent_us, (void)recv_us;
	if (tag == TAG_COMMAND) {
		pass_command_reply(n, reply, failure); /* may free n */
		return;
	}
	if (reply && a->id == n->action_id && newcomer_needs_connection(a))
		newcomer_handle_reply(a, app->model, tag, reply, clock_mono_ms());
	if (tag != QUERY_INFO)
		return;
	n->action_id = 0;
	app_redraw(app);
	if (reply)
		app_actions_follow(app); /* may free n */
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct newcomer_link *n = owner;
	struct app *app = n->app;
	struct action *a = n->slot->action;
	enum action_stage before = a->stage;

	(void)error;
	if (state < LINK_UP || !newcomer_needs_connection(a))
		return;
	if (state == LINK_UP) {
		link_reset_on_close(l);
		n->access.is_open = link_is_open(l);
		n->access.connected_ms = clock_mono_ms();
		begin_round(n);
		return;
	}
	newcomer_handle_loss(a, reason ? reason : link_state_name(state));
	supervisor_check_end(n->slot->supervisor, before);
	app_action_changed(app, a, before);
	app_actions_follow(app); /* may free n */
}

/* --- lifecycle -------------------------------------------------------------------------------- */

static struct link_config route_of(const struct app *app, const struct action *a)
{
	const struct deployment *d = model_deployment(app->model, a->on.deployment_id);
	const struct group *g = model_group(app->model, a->on.group_id);
	const struct net_profile *profile = &app->network->profiles[d ? d->profile : 0];
	struct link_config config = {.loop = app->loop,
				     .timeout_ms = app->options->timeout_ms,
				     .callbacks = {.state = on_state, .reply = on_reply}};

	link_route_address(&a->on.newcomer.addr, profile, CREDENTIAL_DATA, &config);
	config.master = g ? credentials_own_master(config.credentials, g->name) : NULL;
	return config;
}

/* A member that redoubt polls has the password already. */
static bool would_reveal_password(const struct app *app, const struct action *a,
				  const struct link_config *route)
{
	const struct node *known =
	    model_find_node(app->model, a->on.deployment_id, &a->on.newcomer.addr);

	return !node_is_connected(known) &&
	       credentials_login(route->credentials, &route->identity, route->master,
				 CREDENTIAL_DATA, false, 0) != CREDENTIALS_NO_LOGIN;
}

static void open_link(struct app *app, struct app_action *slot)
{
	struct link_config route = route_of(app, slot->action);

	if (!slot->action->on.newcomer.may_log_in &&
	    (slot->action->sheet.state == SHEET_VALUE ||
	     would_reveal_password(app, slot->action, &route))) {
		newcomer_ask_login(slot->action);
		return;
	}
	struct newcomer_link *n = slot->newcomer = mem_alloc(sizeof(*n));

	n->app = app;
	n->slot = slot;
	n->access.credentials = route.credentials;
	n->resolver = route.resolver = resolver_new(app->loop);
	route.owner = n;
	n->link = link_new(&route);
	ev_timer_init(&n->timer, on_timer, ROUND_S, ROUND_S);
	n->timer.data = n;
	ev_timer_start(app->loop, &n->timer);
}

void newcomer_link_follow(struct app *app, struct app_action *slot)
{
	if (!newcomer_needs_connection(slot->action)) {
		newcomer_link_free(slot->newcomer);
		slot->newcomer = NULL;
	} else if (!slot->newcomer) {
		open_link(app, slot);
	} else if (slot->action->sheet.state == SHEET_ASKS) {
		begin_round(slot->newcomer);
	}
}

bool newcomer_link_send(struct newcomer_link *n, const struct action_command *command, uint32_t tag,
			watch_action_done *done)
{
	if (!n)
		return false;
	n->command_tag = tag;
	n->done = done;
	return send_command(n, command, TAG_COMMAND);
}

void newcomer_link_free(struct newcomer_link *n)
{
	if (!n)
		return;
	ev_timer_stop(n->app->loop, &n->timer);
	link_free(n->link);
	resolver_free(n->resolver);
	free(n);
}
