/*
 * In standalone replication, an old master returns as a second master. Tests which node it should
 * replicate from, even if redoubt started after the failover.
 */
#include "config.h"

#include "model/replication/second_master.h"
#include "tests/unit/helpers/takeovers.h"

#define HISTORY                                                                                    \
	"master_replid:%040d\r\nmaster_replid2:%040d\r\nmaster_repl_offset:%d\r\n"                 \
	"second_repl_offset:%d\r\n"

static void report_master(struct world *w, int port, const char *replicas, int replid, int replid2,
			  int second_offset)
{
	infof(w, id_at(w, port), INFO_HEAD "role:master\r\n%s" HISTORY, "standalone", port,
	      replicas, replid, replid2, 5400, second_offset);
}

static void assert_demote_command(const struct world *w, int port, const char *command)
{
	struct action *a = open_on(w, &action_demote, port);

	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(a->sheet.command, command);
	action_free(a);
}

/* --- failovers that redoubt observed ---------------------------------------------------------- */

static void lose_node(struct world *w, int port)
{
	w->now += 1000;
	link_lost(w, port);
	w->now += 1000;
}

static void old_master_is_pointed_at_latest_master_after_two_failovers(void **state)
{
	struct world w = dead_world();
	struct stray_master stray;

	(void)state;
	info_master(&w, NEW, 5100, LISTED(0, 21003, 5100));
	info_replica(&w, OTHER, NEW, 5100);
	lose_node(&w, NEW);
	info_master(&w, OTHER, 5200, "");
	assert_int_equal(group_of(&w, OTHER)->master_id, id_at(&w, OTHER));
	w.now += 5000;
	link_up(&w, OLD);
	info_master(&w, OLD, 5200, "");
	tick(&w, 1000);
	info_master(&w, OTHER, 5200, "");
	info_master(&w, OLD, 5200, "");
	assert_true(stray_master_of(w.m, group_of(&w, OTHER), &stray));
	assert_int_equal(stray.node_id, id_at(&w, OLD));
	assert_demote_command(&w, OLD, "REPLICAOF 127.0.0.1 21003");
	world_end(&w);
}

/* --- failovers inferred from replication ids -------------------------------------------------- */

/* Both are targets, and neither lists the other. */
static struct world two_masters(void)
{
	struct world w = world_new();

	for (int port = OLD; port <= NEW; port++) {
		target(&w, port);
		link_up(&w, port);
	}
	return w;
}

static void assert_second_master(struct world *w, int64_t bytes)
{
	struct stray_master stray;

	assert_int_equal(model_deployment_count(w->m), 1);
	assert_int_equal(only_deployment(w)->group_count, 1);
	assert_int_equal(group_of(w, OLD)->master_id, id_at(w, NEW));
	assert_true(stray_master_of(w->m, group_of(w, NEW), &stray));
	assert_int_equal(stray.node_id, id_at(w, OLD));
	assert_int_equal(stray.since_ms, 0);
	assert_true(stray.bytes == bytes);
	assert_demote_command(w, OLD, "REPLICAOF 127.0.0.1 21002");
}

/* NEW was promoted at offset 5100 and has the replica. Either master may be polled first. */
static void old_master_is_recognized_by_replication_id(void **state)
{
	(void)state;
	for (int first = 0; first < 2; first++) {
		struct world w = two_masters();

		if (first == 0)
			report_master(&w, OLD, "", 1, 0, -1);
		report_master(&w, NEW, LISTED(0, 21003, 5400), 2, 1, 5101);
		if (first == 1)
			report_master(&w, OLD, "", 1, 0, -1);
		assert_second_master(&w, 300);
		world_end(&w);
	}
}

/* After a restart, OLD has a new replication id, and restores the previous one as replid2. */
static void restarted_old_master_is_recognized_by_replid2(void **state)
{
	struct world w = two_masters();

	(void)state;
	report_master(&w, NEW, LISTED(0, 21003, 5400), 2, 1, 5101);
	report_master(&w, OLD, "", 7, 1, 5001);
	assert_second_master(&w, FACT_UNKNOWN);
	link_up(&w, 21003);
	info_replica(&w, 21003, NEW, 5400);
	info_replica(&w, OLD, NEW, 5400);
	assert_false(stray_master_of(w.m, group_of(&w, NEW), &(struct stray_master){0}));
	blocked(&w, &action_demote, OLD, "it is not a second master");
	world_end(&w);
}

/* Two cases: a replica that was detached on purpose, and masters without a common history. */
static void independent_masters_stay_separate_deployments(void **state)
{
	struct world w = two_masters();

	(void)state;
	report_master(&w, OLD, LISTED(0, 21003, 5400), 1, 0, -1);
	report_master(&w, NEW, "", 2, 1, 5101);
	assert_int_equal(model_deployment_count(w.m), 2);
	world_end(&w);
	w = two_masters();
	report_master(&w, OLD, "", 1, 0, -1);
	report_master(&w, NEW, LISTED(0, 21003, 5400), 2, 0, -1);
	assert_int_equal(model_deployment_count(w.m), 2);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(old_master_is_pointed_at_latest_master_after_two_failovers),
	    cmocka_unit_test(old_master_is_recognized_by_replication_id),
	    cmocka_unit_test(restarted_old_master_is_recognized_by_replid2),
	    cmocka_unit_test(independent_masters_stay_separate_deployments),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
