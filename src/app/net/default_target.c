#include "app/net/default_target.h"

#include <stdio.h>
#include <string.h>

#include "analysis/health/connect_advice.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/loopback.h"
#include "base/number.h"
#include "base/text.h"
#include "io/net/link_route.h"
#include "io/net/listens.h"
#include "io/net/resolver.h"
#include "io/redis/info.h"

#define ANNOUNCEMENT_MS 5000 /* Sentinels say hello every 2 s */

static const struct endpoint sentinel = {.host = "127.0.0.1", .port = SENTINEL_PORT};
static const struct endpoint server = {.host = "127.0.0.1", .port = DEFAULT_PORT};

/* One connection before the start. It sends `question`, and ends after the last reply. */
struct probe {
	enum question question; /* ASK_NONE: only connects, without a login */
	size_t pending;
	bool has_ended, needs_password;
	char run_id[ID_BYTES]; /* of the server on port 6379 */
	bool lists_server;
};

static void ask(struct probe *probe, struct link *l, enum question q, const char *arg)
{
	probe->pending += link_ask(l, q, arg, 0);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct probe *probe = owner;

	(void)reason;
	if (state == LINK_UP && probe->question != ASK_NONE)
		ask(probe, l, probe->question, NULL);
	probe->needs_password = error == ERROR_NOAUTH;
	probe->has_ended |= state > LINK_UP || (state == LINK_UP && probe->pending == 0);
}

static void read_run_id(struct probe *probe, const struct reply *info)
{
	struct info_facts facts = {0};

	info_reset(&facts);
	if (info->type == REPLY_STRING && info_parse(&facts, info->str, info->len))
		memcpy(probe->run_id, facts.run_id, sizeof(probe->run_id));
	info_done(&facts);
}

/* Returns false unless that entry of a Sentinel's list has the default port. */
static bool read_default_address(const struct reply *entry, struct endpoint *out)
{
	const struct reply *host = reply_value(entry, "ip"), *port = reply_value(entry, "port");
	int64_t number;

	if (!host || !host->str || !port || !port->str)
		return false;
	*out = server;
	text_format(out->host, sizeof(out->host), "%s", host->str);
	return number_parse(port->str, port->len, server.port, server.port, &number);
}

/*
 * A server that hangs or is full tells no run id, and a Sentinel learns a new one up to 10 s late.
 * So the address counts too. Through a port-forward, a loopback address means another host.
 */
static bool is_local_server(const struct probe *probe, const struct reply *entry)
{
	const struct reply *run_id = reply_value(entry, "runid");
	struct endpoint addr;

	if (probe->run_id[0] && run_id && reply_is(run_id, probe->run_id))
		return true;
	if (!read_default_address(entry, &addr))
		return false;
	return endpoint_is_loopback(&addr) ? !probe->run_id[0] : listens_is_own_host(addr.host);
}

static void search_list(struct probe *probe, const struct reply *list)
{
	for (size_t i = 0; i < list->element_count; i++)
		probe->lists_server |= is_local_server(probe, list->elements[i]);
}

static void ask_for_replicas(struct probe *probe, struct link *l, const struct reply *masters)
{
	for (size_t i = 0; i < masters->element_count; i++) {
		const struct reply *name = reply_value(masters->elements[i], "name");

		if (name && name->str)
			ask(probe, l, ASK_SENTINEL_REPLICAS, name->str);
	}
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct probe *probe = owner;

	(void)arg, (void)tag, (void)failure, (void)sent_us, (void)recv_us;
	if (reply && q == ASK_INFO)
		read_run_id(probe, reply);
	else if (reply)
		search_list(probe, reply);
	if (reply && q == ASK_SENTINEL_MASTERS && !probe->lists_server)
		ask_for_replicas(probe, l, reply);
	probe->has_ended |= --probe->pending == 0 || probe->lists_server;
}

static void run_probe(struct probe *probe, const struct app *app, const struct endpoint *addr,
		      enum question question)
{
	struct link_config config = {.loop = ev_loop_new(EVFLAG_AUTO),
				     .timeout_ms = app->options->timeout_ms,
				     .is_bulk = true,
				     .callbacks = {.state = on_state, .reply = on_reply},
				     .owner = probe};

	if (!config.loop)
		return;
	probe->question = question;
	probe->pending = 0;
	probe->has_ended = false;
	config.resolver = resolver_new(config.loop);
	link_route_address(addr, &app->network->profiles[0],
			   addr == &sentinel ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA, &config);
	if (question == ASK_NONE)
		config.credentials = NULL;
	struct link *l = link_new(&config);

	while (!probe->has_ended)
		ev_run(config.loop, EVRUN_ONCE);
	link_free(l);
	resolver_free(config.resolver);
	ev_loop_destroy(config.loop);
}

static bool sentinel_needs_password(const struct app *app)
{
	struct probe probe = {0};

	run_probe(&probe, app, &sentinel, ASK_NONE);
	return probe.needs_password;
}

/*
 * A Sentinel announces itself on each server that it has logged in to, and lists that server's run
 * id. The run id proves it at once, and needs no permission to subscribe.
 */
static bool sentinel_watches_server(const struct app *app)
{
	struct probe probe = {0};

	run_probe(&probe, app, &server, ASK_INFO);
	run_probe(&probe, app, &sentinel, ASK_SENTINEL_MASTERS);
	return probe.lists_server;
}

void default_target_add(struct app *app)
{
	const struct net_profile *p = &app->network->profiles[0];

	if (!listens_on(&sentinel)) {
		watch_add_target(app->watch, &server, 0, NULL);
		return;
	}
	credentials_mark_guessed(p->credentials, &sentinel);
	bool lacks_own_password = credentials_can_borrow(p->credentials, CREDENTIAL_SENTINEL);
	/* The data nodes' password may then be meant for that server alone. */
	bool has_local_password =
	    credentials_withheld(p->credentials, &sentinel) == WITHHELD_GUESSED &&
	    listens_on(&server);

	/* If the server accepts the password and announces that Sentinel, it lends it its login. */
	if (has_local_password && lacks_own_password && sentinel_needs_password(app)) {
		app->sentinel_due_ms = clock_mono_ms() + ANNOUNCEMENT_MS;
		watch_add_target(app->watch, &server, 0, NULL);
		return;
	}
	if (has_local_password && !sentinel_watches_server(app)) {
		credentials_mark_servers_guessed(p->credentials);
		connect_advice_note_guessed_servers();
	}
	if (lacks_own_password)
		connect_advice_note_guess();
	watch_add_target(app->watch, &sentinel, 0, NULL);
}

void default_target_report(struct app *app, bool is_last_call)
{
	static const char text[] =
	    "127.0.0.1:26379 needs a password; name it as a target to send it yours";

	if (app->sentinel_due_ms == 0 || (!is_last_call && clock_mono_ms() < app->sentinel_due_ms))
		return;
	app->sentinel_due_ms = 0;
	FOR_EACH_MODEL_NODE(n, app->model)
		if (n->is_sentinel)
			return;
	if (app->options->mode == RUN_SCREEN)
		app_say_trouble(app, text, "");
	else
		fprintf(stderr, "redoubt: %s\n", text);
}
