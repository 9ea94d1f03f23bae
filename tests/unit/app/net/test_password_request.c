/* When the dashboard asks for a Sentinel's password without being told to. */
#include "config.h"

#include "app/net/network.h"
#include "app/net/password_request.h"
#include "app/recording/replay.h"
#include "tests/unit/helpers/observe.h"

#define SENTINEL 26002

static void refuse_login(struct world *w)
{
	struct link_facts facts = {.state = LINK_AUTH_ERROR, .cause = LINK_CAUSE_OTHER};
	struct observation o = observe(w, ASK_LINK, id_at(w, SENTINEL));

	o.u.link = &facts;
	o.error = ERROR_NOAUTH;
	apply(w, &o);
}

/* The Sentinel has just been found, and refuses a connection without a login. */
static bool asks_after(int64_t delay_ms, bool has_data_password, bool only_missing)
{
	struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);
	struct sentinel_instance peer = instance("peer", SENTINEL, SFLAG_SENTINEL);
	struct net_profile profile = {.credentials = credentials_new()};
	struct network network = {.count = 1, .profiles = &profile};
	struct world w = world_new();
	struct password_request request;
	static struct options options;
	static struct replay clock;
	static struct app app;

	if (has_data_password)
		credentials_set(profile.credentials, CREDENTIAL_DATA, NULL, "data-secret");
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &master, 1);
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", &peer, 1);
	refuse_login(&w);
	clock.now_ms = w.now + delay_ms;
	app =
	    (struct app){.model = w.m, .network = &network, .options = &options, .replay = &clock};
	bool asks = password_request_find(&app, node_at(&w, SENTINEL)->deployment_id, only_missing,
					  &request);

	credentials_free(profile.credentials);
	world_end(&w);
	return asks;
}

static void waits_while_a_password_may_be_borrowed(void **state)
{
	(void)state;
	assert_false(asks_after(1000, true, true));
	assert_true(asks_after(5000, true, true));
}

static void asks_at_once_without_any_password(void **state)
{
	(void)state;
	assert_true(asks_after(0, false, true));
}

static void the_command_does_not_wait(void **state)
{
	(void)state;
	assert_true(asks_after(0, true, false));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(waits_while_a_password_may_be_borrowed),
	    cmocka_unit_test(asks_at_once_without_any_password),
	    cmocka_unit_test(the_command_does_not_wait),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
