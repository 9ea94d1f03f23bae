/* Tests the checks that the application makes before it runs an action. */
#include "config.h"

#include "features/maintenance/maintenance_private.h"
#include "tests/unit/helpers/actions.h"
#include "app/app.h"
#include "config/options.h"
#include "features/maintenance/drain.h"
#include "app/net/network.h"
#include "tests/unit/helpers/places.h"

/* While a dialog is open, a background drain can start a failover of the same group. */
static void second_failover_of_a_group_is_blocked(void **state)
{
	struct world w = sentinel_world();
	struct action *running = at_once_sent(&w, 21001), *a = open_at_once(&w, 21002);
	struct options options = {.mode = RUN_SCREEN};
	struct settings settings = {.read_only = false};
	const struct settings *all[] = {&settings};
	struct network network = {.settings = all, .count = 1};
	struct app app = {.options = &options, .model = w.m, .network = &network};

	(void)state;
	app.actions[0].action = running;
	app.actions[1].action = a;
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	app_action_send(&app, a);
	assert_int_equal(a->stage, ACTION_NONE);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_string_equal(a->sheet.outcome, "not sent: a failover of mymaster is running");
	action_free(a);
	action_free(running);
	world_end(&w);
}

static void short_of_memory(struct world *w, const char *host, int port)
{
	infof(w, id_in(w, host, port),
	      INFO_HEAD "# Replication\r\nrole:slave\r\nmaster_host:" B "\r\nmaster_port:21001\r\n"
			"%sslave_repl_offset:10\r\nslave_priority:100\r\nused_memory:34000000\r\n"
			"maxmemory:20000000\r\nmaxmemory_policy:noeviction\r\n",
	      "standalone", port, INFO_LINKED);
}

/* Scripts need to know why a master is not moved: its replicas are undersized, or none is up. */
static void drain_distinguishes_worse_replica_from_no_replica(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	struct world w = sentinel_group_at(&spread);
	struct options options = {.mode = RUN_SCREEN};
	struct settings settings = {.read_only = false};
	const struct settings *all[] = {&settings};
	struct network network = {.settings = all, .count = 1};
	struct maintenance maintenance = {0};
	struct app app = {
	    .options = &options, .model = w.m, .network = &network, .maintenance = &maintenance};
	const struct drain *d;
	char why[200];

	(void)state;
	short_of_memory(&w, A, 21002);
	short_of_memory(&w, C, 21003);
	d = drain_open(&app, B, why, sizeof(why));
	assert_int_equal(d->count, 1);
	assert_int_equal(d->movable, 0);
	assert_true(drain_would_be_worse(d));
	link_state(&w, id_in(&w, A, 21002), LINK_LOST, "gone");
	link_state(&w, id_in(&w, C, 21003), LINK_LOST, "gone");
	d = drain_open(&app, B, why, sizeof(why));
	assert_int_equal(d->movable, 0);
	assert_false(drain_would_be_worse(d));
	drain_free(&app);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(second_failover_of_a_group_is_blocked),
	    cmocka_unit_test(drain_distinguishes_worse_replica_from_no_replica),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
