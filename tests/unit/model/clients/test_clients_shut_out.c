/*
 * Tests reports of clients that a server or Sentinel rejects or disconnects while it serves others.
 */
#include "tests/unit/helpers/told.h"

#include "model/clients/client_errors.h"

/* Raises an INFO counter of the master by `each` in three polls, two seconds apart. */
static void grow_counter(struct world *w, const char *counter, int each, const char *extra_info)
{
	char lines[200];

	for (int second = 0; second <= 3; second++) {
		tick(w, 2000);
		snprintf(lines, sizeof(lines), "%s%s%d\r\n", extra_info, counter, second * each);
		master_info_with(w, lines);
	}
}

static void client_noauth_is_reported_despite_disconnected_replica(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	grow_counter(&w, "# Errorstats\r\nerrorstat_NOAUTH:count=", 100,
		     "total_connections_received:50\r\n");
	assert_has(line_of(&w).text, "a client has no password");
	world_end(&w);
}

static void rejected_connections_are_reported_below_maxclients(void **state)
{
	struct world w = listed_world();
	const struct event *refused;

	(void)state;
	grow_counter(&w, "rejected_connections:", 10,
		     "connected_clients:20\r\nmaxclients:1000\r\n");
	assert_warning(&w, "master 21001 refused 30 connections in 6 s: maxclients was reached",
		       "21001: raise maxclients");
	assert_string_equal(line_of(&w).effect, "requests may fail");
	assert_int_equal(count_events(&w, EVENT_CLIENTS_REFUSED, &refused), 1);
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

static void rejections_without_password_suggest_protected_mode(void **state)
{
	struct world w = listed_world();
	struct observation open = observe(&w, ASK_LINK, id_at(&w, 21001));
	const struct event *refused = NULL;

	(void)state;
	link_state(&w, open.node_id, LINK_FAILED, "closed");
	open.u.link = &(struct link_facts){.state = LINK_UP, .open = true};
	open.text = "";
	apply(&w, &open);
	grow_counter(&w, "rejected_connections:", 10,
		     "connected_clients:20\r\nmaxclients:1000\r\n");
	assert_has(line_of(&w).text, "protected mode likely keeps other hosts out");
	assert_int_equal(count_events(&w, EVENT_CLIENTS_REFUSED, &refused), 1);
	assert_has(refused->detail, "likely by protected mode");
	world_end(&w);
}

static void disconnections_are_reported_with_exceeded_limit(void **state)
{
	static const char *const limits[][2] = {
	    {"client_output_buffer_limit_disconnections:", "client-output-buffer-limit"},
	    {"client_query_buffer_limit_disconnections:", "client-query-buffer-limit"},
	    {"evicted_clients:", "maxmemory-clients"}};

	(void)state;
	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		struct world w = listed_world();

		grow_counter(&w, limits[i][0], 2, "");
		assert_has(line_of(&w).text, "master 21001 closed 6 connections in 6 s");
		assert_has(line_of(&w).text, limits[i][1]);
		assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
		world_end(&w);
	}
}

static void one_new_client_eviction_is_reported_at_startup(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w, "evicted_clients:8\r\n");
	assert_true(client_errors_need_second_poll(node_at(&w, 21001)));
	tick(&w, 900);
	master_info_with(&w, "evicted_clients:9\r\n");
	assert_has(line_of(&w).text, "closed 1 connection in");
	world_end(&w);
}

static void replica_at_output_limit_is_not_reported_as_client(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	grow_counter(&w, "client_output_buffer_limit_disconnections:", 1, "");
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

static void clients_rejected_by_sentinel_are_reported(void **state)
{
	static const char *const counters[][2] = {
	    {"acl_access_denied_auth", "Sentinel 26001 refused 30 logins in 3 s"},
	    {"rejected_connections", "Sentinel 26001 refused 30 connections in 3 s"}};

	(void)state;
	for (size_t i = 0; i < sizeof(counters) / sizeof(counters[0]); i++) {
		struct world w = listed_world();

		for (int second = 0; second <= 3; second++) {
			tick(&w, 1000);
			infof(&w, id_at(&w, 26001), INFO_HEAD "%s:%d\r\n", "sentinel", 26001,
			      counters[i][0], 10 * second);
		}
		assert_has(line_of(&w).text, counters[i][1]);
		assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
		world_end(&w);
	}
}

static void persistent_noscript_errors_are_reported(void **state)
{
	struct world w = listed_world();
	char lines[80];

	(void)state;
	tick(&w, 5000);
	for (int second = 0; second <= 6; second++) {
		assert_healthy(&w);
		tick(&w, 1000);
		snprintf(lines, sizeof(lines), "# Errorstats\r\nerrorstat_NOSCRIPT:count=%d\r\n",
			 10 * second);
		master_info_with(&w, lines);
	}
	assert_has(line_of(&w).text, "refused 60 commands in 6 s: a client calls a script");
	world_end(&w);
}

/* A cluster replica returns 10 MOVED errors and accepts `connections` connections per second. */
static struct world redirecting(int connections)
{
	struct world w = cluster_world();
	struct observation unnamed;
	char lines[200];

	tick(&w, 5000);
	for (int second = 0; second <= 6; second++) {
		tick(&w, 1000);
		snprintf(
		    lines, sizeof(lines),
		    INFO_LINKED
		    "total_connections_received:%d\r\n# Errorstats\r\nerrorstat_MOVED:count=%d\r\n",
		    connections * second, 10 * second);
		info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, lines);
	}
	unnamed = observe(&w, ASK_CULPRITS, id_at(&w, 7004));
	unnamed.answer = ANSWER_REFUSED;
	unnamed.error = ERROR_NOPERM;
	unnamed.text = "NOPERM";
	apply(&w, &unnamed);
	return w;
}

static void client_that_ignores_moved_is_reported(void **state)
{
	struct world stays = redirecting(0), follows = redirecting(10);

	(void)state;
	assert_has(line_of(&stays).text,
		   "redirected 60 commands in 6 s: a client treats it as the master");
	assert_has(line_of(&stays).todo, "send the client to 7001");
	assert_healthy(&follows);
	world_end(&stays);
	world_end(&follows);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(client_noauth_is_reported_despite_disconnected_replica),
	    cmocka_unit_test(rejected_connections_are_reported_below_maxclients),
	    cmocka_unit_test(rejections_without_password_suggest_protected_mode),
	    cmocka_unit_test(disconnections_are_reported_with_exceeded_limit),
	    cmocka_unit_test(one_new_client_eviction_is_reported_at_startup),
	    cmocka_unit_test(replica_at_output_limit_is_not_reported_as_client),
	    cmocka_unit_test(clients_rejected_by_sentinel_are_reported),
	    cmocka_unit_test(persistent_noscript_errors_are_reported),
	    cmocka_unit_test(client_that_ignores_moved_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
