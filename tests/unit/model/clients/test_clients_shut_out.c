/* Clients that a server or a Sentinel turns away or closes, while it serves redoubt and the others. */
#include "tests/unit/helpers/told.h"

#include "model/clients/client_errors.h"

/* A counter of the master grows by so many in each of three seconds. */
static void grows(struct world *w, const char *counter, int each, const char *beside)
{
	char lines[200];

	for (int second = 0; second <= 3; second++) {
		tick(w, 2000);
		snprintf(lines, sizeof(lines), "%s%s%d\r\n", beside, counter, second * each);
		master_adds(w, lines);
	}
}

static void a_client_without_a_password_is_told_beside_such_a_replica(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	grows(&w, "# Errorstats\r\nerrorstat_NOAUTH:count=", 100,
	      "total_connections_received:50\r\n");
	assert_has(line_of(&w).text, "a client has no password");
	world_end(&w);
}

static void connections_are_refused_below_maxclients(void **state)
{
	struct world w = listed_world();
	const struct event *refused;

	(void)state;
	grows(&w, "rejected_connections:", 10, "connected_clients:20\r\nmaxclients:1000\r\n");
	assert_told(&w, "master 21001 refused 30 connections in 6 s: maxclients was reached",
		    "raise maxclients or close connections");
	assert_string_equal(line_of(&w).outage, "");
	assert_int_equal(count_events(&w, EVENT_CLIENTS_REFUSED, &refused), 1);
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

static void protected_mode_refuses_connections(void **state)
{
	struct world w = listed_world();
	struct observation open = observe(&w, ASK_LINK, id_at(&w, 21001));
	const struct event *refused;

	(void)state;
	link_state(&w, open.node_id, LINK_FAILED, "closed");
	open.u.link = &(struct link_facts){.state = LINK_UP, .open = true};
	open.text = "";
	apply(&w, &open);
	grows(&w, "rejected_connections:", 10, "connected_clients:20\r\nmaxclients:1000\r\n");
	assert_has(line_of(&w).text, "protected mode likely keeps other hosts out");
	assert_int_equal(count_events(&w, EVENT_CLIENTS_REFUSED, &refused), 1);
	assert_has(refused->detail, "likely by protected mode");
	world_end(&w);
}

static void clients_are_closed_at_a_limit(void **state)
{
	static const char *const limits[][2] = {
	    {"client_output_buffer_limit_disconnections:", "client-output-buffer-limit"},
	    {"client_query_buffer_limit_disconnections:", "client-query-buffer-limit"},
	    {"evicted_clients:", "maxmemory-clients"}};

	(void)state;
	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		struct world w = listed_world();

		grows(&w, limits[i][0], 2, "");
		assert_has(line_of(&w).text, "master 21001 closed 6 connections in 6 s");
		assert_has(line_of(&w).text, limits[i][1]);
		assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
		world_end(&w);
	}
}

static void one_more_closed_client_is_enough_at_the_start(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_adds(&w, "evicted_clients:8\r\n");
	assert_true(client_errors_need_second_poll(node_at(&w, 21001)));
	tick(&w, 900);
	master_adds(&w, "evicted_clients:9\r\n");
	assert_has(line_of(&w).text, "closed 1 connection in");
	world_end(&w);
}

static void a_replica_at_its_output_limit_is_no_client(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	grows(&w, "client_output_buffer_limit_disconnections:", 1, "");
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

static void a_sentinel_refuses_clients(void **state)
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

static void a_script_is_not_loaded_again(void **state)
{
	struct world w = listed_world();
	char lines[80];

	(void)state;
	tick(&w, 5000);
	for (int second = 0; second <= 6; second++) {
		assert_fine(&w);
		tick(&w, 1000);
		snprintf(lines, sizeof(lines), "# Errorstats\r\nerrorstat_NOSCRIPT:count=%d\r\n",
			 10 * second);
		master_adds(&w, lines);
	}
	assert_has(line_of(&w).text, "refused 60 commands in 6 s: a client calls a script");
	world_end(&w);
}

/* A replica of a cluster redirects 10 commands a second, of clients that open so many connections. */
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

static void a_client_stays_with_the_old_master_of_a_shard(void **state)
{
	struct world stays = redirecting(0), follows = redirecting(10);

	(void)state;
	assert_has(line_of(&stays).text,
		   "redirected 60 commands in 6 s: a client treats it as the master");
	assert_has(line_of(&stays).todo, "send it to 7001");
	assert_fine(&follows);
	world_end(&stays);
	world_end(&follows);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_client_without_a_password_is_told_beside_such_a_replica),
	    cmocka_unit_test(connections_are_refused_below_maxclients),
	    cmocka_unit_test(protected_mode_refuses_connections),
	    cmocka_unit_test(clients_are_closed_at_a_limit),
	    cmocka_unit_test(one_more_closed_client_is_enough_at_the_start),
	    cmocka_unit_test(a_replica_at_its_output_limit_is_no_client),
	    cmocka_unit_test(a_sentinel_refuses_clients),
	    cmocka_unit_test(a_script_is_not_loaded_again),
	    cmocka_unit_test(a_client_stays_with_the_old_master_of_a_shard),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
