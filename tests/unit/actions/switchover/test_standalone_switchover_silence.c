/*
 * Tests when a master that redoubt cannot reach counts as dead: by its replicas' links, and by how
 * often it pings them.
 */
#include "config.h"

#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/takeovers.h"

/* redoubt cannot reach the master, and the replicas report `seconds` without data from it. */
static struct world silent_for(int seconds, const char *ping_period)
{
	struct world w = standalone_world();
	char link[120];

	if (ping_period)
		apply_config_reply(&w, OLD, "repl-ping-replica-period", ping_period);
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
static void master_is_alive_while_replica_links_are_up(void **state)
{
	(void)state;
	is_blocked_after(0, NULL, "the master is alive: 2 replicas are linked to it");
	is_blocked_after(30, "60", "sent nothing for 30 s: it counts as dead after 62 s");
	is_blocked_after(30, NULL, "it counts as dead when these links are down (repl-timeout)");
}

/* When the master's machine disappears, the replicas still report their links as up. */
static void master_is_dead_after_missing_its_ping_period(void **state)
{
	struct world w = silent_for(13, "10");
	struct action *a = open_on(&w, &action_failover, NEW);

	(void)state;
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(a->sheet.command, "REPLICAOF NO ONE");
	assert_true(has_line(a, "is it down?",
			     "2 of its replicas hear nothing on links that are still up"));
	action_free(a);
	world_end(&w);
}

/* The master still accepts connections, so its process exists. */
static void hung_master_is_not_treated_as_dead(void **state)
{
	struct world w = silent_for(13, "10");
	struct action *a;

	(void)state;
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "no reply within 2 s");
	w.now += 10000;
	blocked(&w, &action_failover, NEW, "hangs for 12 s: stop it before you promote");
	info_orphan(&w, NEW, 5000);
	info_orphan(&w, OTHER, 5000);
	a = open_on(&w, &action_failover, NEW);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(has_line(a, "not down", "stop it before you promote"));
	action_free(a);
	world_end(&w);
}

/* The ping period must be read in advance, while the master still answers. */
static void ping_period_is_polled_only_at_the_master(void **state)
{
	struct world w = standalone_world();

	(void)state;
	assert_true(server_config_matters(w.m, node_at(&w, OLD), CONFIG_REPL_PING_PERIOD));
	assert_false(server_config_matters(w.m, node_at(&w, NEW), CONFIG_REPL_PING_PERIOD));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(master_is_alive_while_replica_links_are_up),
	    cmocka_unit_test(master_is_dead_after_missing_its_ping_period),
	    cmocka_unit_test(hung_master_is_not_treated_as_dead),
	    cmocka_unit_test(ping_period_is_polled_only_at_the_master),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
