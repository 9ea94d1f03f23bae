/* Tests when a master that redoubt cannot reach counts as dead: by its replicas' links, and by how often it pings them. */
#include "config.h"

#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/takeovers.h"

/* Redoubt has lost the master; the replicas say for how long they have heard nothing from it. */
static struct world silent_for(int seconds, const char *ping_period)
{
	struct world w = plain_world();
	char link[120];

	if (ping_period)
		config_said(&w, OLD, "repl-ping-replica-period", ping_period);
	w.now += 1000;
	link_lost(&w, OLD);
	w.now += 1000;
	snprintf(link, sizeof(link),
		 "master_link_status:up\r\nmaster_last_io_seconds_ago:%d\r\n"
		 "master_sync_in_progress:0\r\n",
		 seconds);
	for (int port = NEW; port <= OTHER; port++)
		info_replica_as(&w, id_at(&w, port), "standalone", port, HOST, OLD, 5000, link);
	return w;
}

static void is_blocked_after(int seconds, const char *ping_period, const char *why)
{
	struct world w = silent_for(seconds, ping_period);

	blocked(&w, &action_failover, NEW, why);
	world_end(&w);
}

/* An idle master that pings once a minute is not dead. */
static void lives_as_long_as_its_links(void **state)
{
	(void)state;
	is_blocked_after(0, NULL, "the master is alive: 2 replicas are linked to it");
	is_blocked_after(30, "60", "sent nothing for 30 s: it counts as dead after 62 s");
	is_blocked_after(30, NULL, "it counts as dead when these links are down (repl-timeout)");
}

/* A master whose machine is gone leaves the links as they are. */
static void is_dead_when_it_misses_its_pings(void **state)
{
	struct world w = silent_for(13, "10");
	struct action *a = open_on(&w, &action_failover, NEW);

	(void)state;
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(a->sheet.command, "REPLICAOF NO ONE");
	assert_true(
	    has_line(a, "dead?", "2 of its replicas hear nothing on links that are still up"));
	action_free(a);
	world_end(&w);
}

/* Its host accepts connections, so the process is there. */
static void is_not_dead_while_it_hangs(void **state)
{
	struct world w = silent_for(13, "10");
	struct action *a;

	(void)state;
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply within 2 s");
	w.now += 10000;
	blocked(&w, &action_failover, NEW, "hangs for 12 s: wait, or stop it before you promote");
	info_orphan(&w, NEW, 5000);
	info_orphan(&w, OTHER, 5000);
	a = open_on(&w, &action_failover, NEW);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(has_line(a, "not dead", "stop it before you promote"));
	action_free(a);
	world_end(&w);
}

/* The ping period is asked for while the master answers: afterwards it is too late. */
static void is_asked_while_it_answers(void **state)
{
	struct world w = plain_world();

	(void)state;
	assert_true(server_config_matters(w.m, node_at(&w, OLD), CONFIG_REPL_PING_PERIOD));
	assert_false(server_config_matters(w.m, node_at(&w, NEW), CONFIG_REPL_PING_PERIOD));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(lives_as_long_as_its_links),
	    cmocka_unit_test(is_dead_when_it_misses_its_pings),
	    cmocka_unit_test(is_not_dead_while_it_hangs),
	    cmocka_unit_test(is_asked_while_it_answers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
