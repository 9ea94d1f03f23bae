#include "app/net/default_target.h"

#include <stdio.h>

#include "analysis/health/connect_advice.h"
#include "app/app.h"
#include "base/clock.h"
#include "io/net/link_route.h"
#include "io/net/listens.h"
#include "io/net/resolver.h"

#define PROBE_TIMEOUT_MS 1000
#define ANNOUNCEMENT_MS  5000 /* Sentinels say hello every 2 s */

struct probe {
	bool has_ended, needs_password;
};

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	(void)l, (void)reason;
	if (state >= LINK_UP)
		*(struct probe *)owner = (struct probe){true, error == ERROR_NOAUTH};
}

static bool needs_password(const struct net_profile *p, const struct endpoint *sentinel)
{
	struct probe probe = {0};
	struct link_config config = {.loop = ev_loop_new(EVFLAG_AUTO),
				     .timeout_ms = PROBE_TIMEOUT_MS,
				     .callbacks = {.state = on_state},
				     .owner = &probe};

	if (!config.loop)
		return false;
	config.resolver = resolver_new(config.loop);
	link_route_address(sentinel, p, CREDENTIAL_SENTINEL, &config);
	config.credentials = NULL;
	struct link *l = link_new(&config);

	while (!probe.has_ended)
		ev_run(config.loop, EVRUN_ONCE);
	link_free(l);
	resolver_free(config.resolver);
	ev_loop_destroy(config.loop);
	return probe.needs_password;
}

void default_target_add(struct app *app)
{
	const struct net_profile *p = &app->network->profiles[0];
	const struct endpoint sentinel = {.host = "127.0.0.1", .port = SENTINEL_PORT};
	const struct endpoint server = {.host = "127.0.0.1", .port = DEFAULT_PORT};

	if (!listens_on(&sentinel)) {
		watch_add_target(app->watch, &server, 0, NULL);
		return;
	}
	credentials_mark_guessed(p->credentials, &sentinel);
	bool lacks_own_password = credentials_can_borrow(p->credentials, CREDENTIAL_SENTINEL);

	/* If the server accepts the password and announces that Sentinel, it lends it its login. */
	if (lacks_own_password && listens_on(&server) && needs_password(p, &sentinel)) {
		app->sentinel_due_ms = clock_mono_ms() + ANNOUNCEMENT_MS;
		watch_add_target(app->watch, &server, 0, NULL);
		return;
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
