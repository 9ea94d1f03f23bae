/*
 * Tests the advice on how to start a server that is down: a replaced master must not come back as
 * one.
 */
#include "config.h"

#include "analysis/health/restart_advice.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/observe.h"
#include "tests/unit/helpers/plan_steps.h"

static const char *todo(struct world *w)
{
	static char text[HEADLINE_TODO_BYTES];
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;

	health_deployment(w->m, d, w->now, &v);
	headline_of_screen(w->m, d, &v, NULL, w->now, &h);
	headline_todo(&h, "f", text, sizeof(text));
	return text;
}

/* 21001 has died, and all Sentinels report 21002 as the master. */
static struct world replaced(bool listed_yet)
{
	struct world w = sentinel_world();

	tick(&w, 1000);
	link_lost(&w, 21001);
	tick(&w, 5000);
	info_master(&w, 21002, 5100, LISTED(0, 21003, 5100));
	info_replica(&w, 21003, 21002, 5100);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	for (int port = 26001; listed_yet && port <= 26003; port++) {
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, SFLAG_S_DOWN, 21003, 0);
	}
	tick(&w, 1000);
	info_master(&w, 21002, 5100, LISTED(0, 21003, 5100));
	return w;
}

static void replaced_master_must_restart_as_replica(void **state)
{
	(void)state;
	for (int listed_yet = 0; listed_yet < 2; listed_yet++) {
		struct world w = replaced(listed_yet == 1);
		char replicaof[RESTART_REPLICAOF_BYTES];

		assert_string_equal(
		    todo(&w), "start 21001 as a replica of 21002; back up its data files first");
		assert_int_equal(plan_in(&w)->step_count, 1);
		assert_has(printed_plan(&w),
			   "start 127.0.0.1:21001 as a replica of 127.0.0.1:21002");
		assert_has(printed_plan(&w), "add: --replicaof 127.0.0.1 21002");
		assert_has(restart_replicaof_text(restart_needs_replicaof(w.m, node_at(&w, 21001)),
						  replicaof),
			   "--replicaof 127.0.0.1 21002 ");
		world_end(&w);
	}
}

/* A replica's configuration file names its master already. */
static void replica_restart_needs_no_replicaof(void **state)
{
	struct world w = replaced(true);

	(void)state;
	link_lost(&w, 21003);
	assert_null(restart_needs_replicaof(w.m, node_at(&w, 21003)));
	assert_null(restart_needs_replicaof(w.m, node_at(&w, 21002)));
	assert_null(restart_needs_replicaof(w.m, node_at(&w, 26001)));
	tick(&w, 4000);
	info_master(&w, 21002, 5100, "");
	assert_string_equal(todo(&w),
			    "start 21001 as a replica of 21002; back up its data files first");
	assert_has(printed_plan(&w), "2. start 127.0.0.1:21003; back up its data files first\n");
	/* No master is left to replicate from. */
	link_lost(&w, 21002);
	assert_null(restart_needs_replicaof(w.m, node_at(&w, 21001)));
	world_end(&w);
}

static void cluster_node_restart_needs_no_replicaof(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7001);
	tick(&w, 4000);
	assert_null(restart_needs_replicaof(w.m, node_at(&w, 7001)));
	assert_null(strstr(todo(&w), "replica of"));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replaced_master_must_restart_as_replica),
	    cmocka_unit_test(replica_restart_needs_no_replicaof),
	    cmocka_unit_test(cluster_node_restart_needs_no_replicaof),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
