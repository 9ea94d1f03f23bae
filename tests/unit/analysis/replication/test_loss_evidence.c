/* A loss needs evidence, and one that was settled is not reported again. */
#include "config.h"

#include "analysis/replication/data_loss.h"
#include "analysis/replication/stranger.h"
#include "model/history/history_import.h"
#include "model/history/import_copies.h"
#include "tests/unit/helpers/kept_world.h"
#include "tests/unit/helpers/outage_group.h"

enum { OLD = 21001, NEW = 21009 };

static char text[SENTENCE_BYTES];

static enum loss_verdict verdict_of(const struct group *g)
{
	return data_loss_verdict(o.w.m, g, text);
}

/* --- settled losses --------------------------------------------------------------------------- */

static void report_store(enum lost_writes_state state)
{
	apply_lost_writes_facts(&o.w, &(struct kept_facts){.state = state,
							   .divergence_id = 7,
							   .old_master_id = outage_node(&o, 0)->id,
							   .new_master_id = outage_node(&o, 1)->id,
							   .writes = 300});
}

/* Server 1 replaces server 0, which is down, and keeps its last writes in its AOF. */
static void strand_writes(enum deployment_kind kind)
{
	start(kind, PERSISTS_AOF);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	write_for(3, 0);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, 3);
	assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 1);
}

static void switch_over_and_rejoin(void)
{
	o.servers[1].is_blocked = o.servers[2].is_blocked = false;
	outage_run(&o, 20);
	outage_promote(&o, 2);
	outage_run(&o, 20);
	o.servers[0].is_blocked = true;
	outage_start(&o, 0, 2);
	outage_run(&o, 3);
	o.servers[0].is_blocked = false;
	outage_run(&o, 20);
}

static void given_back_writes_stay_settled(void **state)
{
	(void)state;
	for (int is_late = 0; is_late <= 1; is_late++)
		FOR_EACH_KIND(kind)
		{
			strand_writes(kind);
			report_store(LOST_WRITES_ALL_KEPT);
			if (!is_late)
				report_store(LOST_WRITES_RESTORED);
			switch_over_and_rejoin();
			assert_int_equal(verdict_of(group()) == VERDICT_LOST, is_late);
			report_store(LOST_WRITES_RESTORED);
			assert_int_not_equal(verdict_of(group()), VERDICT_LOST);
			assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 1);
		}
}

static void an_acknowledged_loss_stays_settled(void **state)
{
	(void)state;
	strand_writes(KIND_SENTINEL);
	apply_local_facts(&o.w, ASK_ACK, outage_node(&o, 1)->id,
			  (union local_facts){.ack = {60, "root"}});
	switch_over_and_rejoin();
	assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 1);
}

static void given_back_writes_can_be_lost_again(void **state)
{
	(void)state;
	strand_writes(KIND_SENTINEL);
	report_store(LOST_WRITES_ALL_KEPT);
	write_for(2, 1);
	report_store(LOST_WRITES_RESTORED);
	assert_int_equal(verdict_of(group()), VERDICT_NO_LOSS);
	outage_fail(&o, 1, IS_STOPPED);
	outage_run(&o, 6);
	assert_int_equal(verdict_of(group()), VERDICT_NOT_KNOWN);
	outage_promote(&o, 2);
	outage_run(&o, 5);
	assert_int_equal(verdict_of(group()), VERDICT_LOST);
	assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 2);
}

static void restart_redoubt(void)
{
	struct world old = o.w;
	int64_t wall_ms = WALL + old.now - T0;

	outage_watch(&o);
	assert_true(import_copies(o.w.m, old.m, 0, 0));
	assert_true(history_import(o.w.m, old.m, old.now, wall_ms, old.now, wall_ms));
	world_end(&old);
}

static void given_back_writes_stay_settled_in_the_next_session(void **state)
{
	(void)state;
	strand_writes(KIND_SENTINEL);
	report_store(LOST_WRITES_ALL_KEPT);
	report_store(LOST_WRITES_RESTORED);
	restart_redoubt();
	switch_over_and_rejoin();
	assert_int_not_equal(verdict_of(group()), VERDICT_LOST);
	assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 1); /* from the history */
}

static void a_new_session_waits_briefly_for_the_reader_of_lost_writes(void **state)
{
	(void)state;
	for (int has_reader = 0; has_reader <= 1; has_reader++) {
		start(KIND_SENTINEL, PERSISTS_AOF);
		o.servers[1].is_blocked = o.servers[2].is_blocked = true;
		write_for(3, 0);
		o.servers[1].has_reader = has_reader;
		world_end(&o.w);
		outage_watch(&o);
		write_for(1, 0);
		outage_fail(&o, 0, IS_STOPPED);
		outage_promote(&o, 1);
		outage_run(&o, 1);
		assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), !has_reader);
		outage_run(&o, 5);
		assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 1);
	}
}

/* --- unrelated data --------------------------------------------------------------------------- */

/* A process that began empty. `role` has the lines that differ. */
static void poll_server(int port, int run, int uptime_s, int keys, const char *role)
{
	o.w.now += 1000;
	infof(&o.w, id_at(&o.w, port),
	      INFO_HEAD
	      "uptime_in_seconds:%d\r\nloading:0\r\n%smaster_replid:%040d\r\n"
	      "total_net_repl_input_bytes:0\r\nrdb_last_load_keys_loaded:0\r\nsync_partial_ok:0\r\n"
	      "rdb_changes_since_last_save:%d\r\n# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", run, uptime_s, role, run, keys, keys);
}

#define MASTER "role:master\r\nmaster_repl_offset:0\r\naof_enabled:0\r\n"

static void watch_old(void)
{
	world_end(&o.w);
	o.w = world_new();
	link_state(&o.w, target(&o.w, OLD), LINK_UP, NULL);
}

static void a_cutover_is_unknown_but_an_empty_start_is_a_loss(void **state)
{
	static const struct {
		int port, uptime_s, keys;
		enum loss_verdict verdict;
	} cases[] = {
	    {NEW, 60, 1000, VERDICT_NOT_KNOWN}, {NEW, 60, 990, VERDICT_NOT_KNOWN},
	    {NEW, 3, 1000, VERDICT_NOT_KNOWN},  {OLD, 60, 990, VERDICT_NOT_KNOWN},
	    {NEW, 60, 0, VERDICT_LOST},         {NEW, 3, 5, VERDICT_LOST},
	    {OLD, 3, 5, VERDICT_LOST},          {OLD, 3, 1000, VERDICT_LOST},
	    {NEW, 60, 5, VERDICT_LOST},         {OLD, 60, 5, VERDICT_LOST},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		int port = cases[i].port;

		world_end(&o.w);
		o.w = sentinel_world();
		for (int second = 0; second < 8; second++)
			poll_server(OLD, OLD, 90 + second, 1000, MASTER);
		o.w.now += 5000;
		for (int sentinel = 26001; sentinel <= 26003; sentinel++)
			masters(&o.w, sentinel, port, 1, 0);
		link_state(&o.w, id_at(&o.w, port), LINK_UP, NULL);
		poll_server(port, NEW, cases[i].uptime_s, cases[i].keys, MASTER);
		if (port != OLD)
			link_refused(&o.w, OLD);
		poll_server(port, NEW, cases[i].uptime_s + 1, cases[i].keys, MASTER);
		assert_int_equal(verdict_of(group_of(&o.w, port)), cases[i].verdict);
		assert_int_equal(events_of(&o.w, EVENT_DATA_LOST),
				 cases[i].verdict == VERDICT_LOST);
	}
}

#define REPLICA "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21009\r\n"

static enum stranger_effect effect(void)
{
	return stranger_effect_on(o.w.m, model_node(o.w.m, id_at(&o.w, OLD)), o.w.now);
}

static void only_missing_keys_prove_a_loss_to_a_foreign_master(void **state)
{
	(void)state;
	for (int keys = 0; keys <= 1000; keys += 500) {
		watch_old();
		poll_server(OLD, OLD, 90, 1000, MASTER);
		poll_server(OLD, OLD, 91, keys, REPLICA "master_link_status:up\r\n");
		/* Later writes and deletions change nothing. */
		for (int second = 0; second < 3; second++)
			poll_server(OLD, OLD, 92 + second, 1200 - keys,
				    REPLICA "master_link_status:up\r\n");
		assert_int_equal(effect(), keys < 1000 ? STRANGER_ERASED : STRANGER_UNCOMPARED);
		assert_int_equal(verdict_of(group_of(&o.w, OLD)),
				 keys < 1000 ? VERDICT_LOST : VERDICT_NOT_KNOWN);
	}
}

static void a_replica_that_is_moved_to_copied_data_proves_no_restart(void **state)
{
	(void)state;
	for (int keys = 5; keys <= 1000; keys += 995) {
		watch_old();
		for (int second = 0; second < 8; second++)
			poll_server(OLD, OLD, 90 + second, 1000, MASTER);
		poll_server(OLD, OLD, 98, 1000,
			    REPLICA
			    "master_link_status:down\r\nmaster_link_down_since_seconds:1\r\n");
		link_state(&o.w, id_at(&o.w, NEW), LINK_UP, NULL);
		poll_server(NEW, NEW, 3, keys, MASTER);
		assert_int_equal(verdict_of(group_of(&o.w, OLD)),
				 keys < 1000 ? VERDICT_LOST : VERDICT_NOT_KNOWN);
	}
}

/* The offsets are as Redis 7.0, Redis 8.8 and Valkey 9.1 report them. */
static void a_former_master_is_told_from_a_restarted_replica(void **state)
{
	static const struct {
		int slave_offset, master_offset, has_aof, sync_full;
		enum stranger_effect effect;
	} cases[] = {
	    {0, 0, 0, 0, STRANGER_UNREACHED},
	    {1, 1, 1, 0, STRANGER_UNREACHED},
	    {50, 50, 0, 0, STRANGER_NONE}, /* from an RDB file */
	    {1, 0, 1, 0, STRANGER_NONE},   /* from an AOF */
	    {1, 51, 1, 0, STRANGER_NONE},
	    {50, 50, 0, 1, STRANGER_NONE}, /* its replica has left, and may be the new master */
	};
	char role[400];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		watch_old();
		text_format(role, sizeof(role),
			    REPLICA
			    "master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n"
			    "slave_repl_offset:%d\r\nmaster_repl_offset:%d\r\naof_enabled:%"
			    "d\r\nsync_full:%d\r\n",
			    cases[i].slave_offset, cases[i].master_offset, cases[i].has_aof,
			    cases[i].sync_full);
		for (int second = 0; second < 5; second++) {
			poll_server(OLD, OLD, 90 + second, 1000, role);
			link_refused(&o.w, NEW);
		}
		assert_int_equal(effect(), cases[i].effect);
	}
}

/* --- advice ----------------------------------------------------------------------------------- */

static void write_batches(int count)
{
	while (count-- > 0)
		outage_write(&o, 0, 100);
}

/* The load is five batches a second. A cut drops the last replies, and the last replication. */
static void writes_in_flight_at_a_cut_are_only_in_doubt(void **state)
{
	(void)state;
	for (int batches = 1; batches <= 2; batches++) {
		start(KIND_CLUSTER, PERSISTS_SNAPSHOTS);
		for (int second = 0; second < 4; second++) {
			write_batches(5);
			outage_run(&o, 1);
		}
		o.servers[1].is_blocked = o.servers[2].is_blocked = true;
		write_batches(batches);
		outage_fail(&o, 0, IS_CUT_OFF);
		outage_run(&o, 20);
		outage_promote(&o, 1);
		outage_run(&o, 20);
		o.servers[0].is_blocked = true;
		outage_reconnect(&o, 0);
		outage_run(&o, 5);
		assert_int_equal(verdict_of(group()),
				 batches == 1 ? VERDICT_NOT_KNOWN : VERDICT_LOST);
	}
}

static void a_resumed_cluster_master_is_not_backed_up_during_its_resync(void **state)
{
	struct buf plan = BUF_INIT;

	(void)state;
	start(KIND_CLUSTER, PERSISTS_SNAPSHOTS);
	outage_run(&o, 15);
	outage_fail(&o, 0, IS_HUNG);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, 5);
	o.servers[0].is_blocked = o.servers[0].awaits_rdb = true;
	outage_write(&o, 0, 100);
	outage_reconnect(&o, 0);
	outage_run(&o, 4);
	outage_execute(&o, "plan\n", &plan);
	assert_has(buf_str(&plan), "of writes on db1");
	assert_null(strstr(buf_str(&plan), "[backup"));
	/* A resync that does not start leaves time for a backup. */
	o.servers[0].awaits_rdb = false;
	outage_run(&o, 30);
	outage_execute(&o, "plan\n", &plan);
	assert_has(buf_str(&plan), "[backup");
	buf_free(&plan);
}

static void report_loaded_master(struct world *w, int port, int keys, int syncs)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "aof_enabled:1\r\nrdb_last_load_keys_loaded:%d\r\nsync_full:%d\r\n"
			"sync_partial_ok:0\r\nrole:master\r\nmaster_replid:%040d\r\n"
			"master_repl_offset:0\r\n# Keyspace\r\ndb0:keys=%d,expires=0\r\n",
	      "cluster", port, keys, syncs, port, keys);
}

/* After a power failure, 7001 loads first. 7002 had replaced it, and clients had deleted keys. */
static void a_replaced_master_that_loads_first_proves_no_loss(void **state)
{
	(void)state;
	for (int syncs = 0; syncs <= 1; syncs++) {
		struct world w = world_new();

		target(&w, 7001);
		link_up(&w, 7001);
		for (int poll = 0; poll < 10; poll++) {
			tick(&w, 1000);
			report_loaded_master(&w, 7001, 400, syncs);
			cluster_nodes(&w, 7001,
				      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383")
					  LINE_SLAVE(CID2, 7002, "", "", CID1, 1));
		}
		link_up(&w, 7002);
		for (int poll = 0; poll < 3; poll++) {
			tick(&w, 1000);
			report_loaded_master(&w, 7002, 301, 0);
			cluster_nodes(&w, 7002,
				      LINE_SLAVE(CID1, 7001, "", "", CID2, 2)
					  LINE_MASTER(CID2, 7002, "myself,", "", 2, " 0-16383"));
			cluster_nodes(&w, 7001,
				      LINE_SLAVE(CID1, 7001, "myself,", "", CID2, 2)
					  LINE_MASTER(CID2, 7002, "", "", 2, " 0-16383"));
		}
		/* A master that has served a replica was not outdated. */
		assert_int_equal(data_loss_verdict(w.m, group_of(&w, 7002), text),
				 syncs ? VERDICT_LOST : VERDICT_NOT_KNOWN);
		world_end(&w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(given_back_writes_stay_settled),
	    cmocka_unit_test(an_acknowledged_loss_stays_settled),
	    cmocka_unit_test(given_back_writes_can_be_lost_again),
	    cmocka_unit_test(given_back_writes_stay_settled_in_the_next_session),
	    cmocka_unit_test(a_new_session_waits_briefly_for_the_reader_of_lost_writes),
	    cmocka_unit_test(a_cutover_is_unknown_but_an_empty_start_is_a_loss),
	    cmocka_unit_test(only_missing_keys_prove_a_loss_to_a_foreign_master),
	    cmocka_unit_test(a_former_master_is_told_from_a_restarted_replica),
	    cmocka_unit_test(a_replica_that_is_moved_to_copied_data_proves_no_restart),
	    cmocka_unit_test(writes_in_flight_at_a_cut_are_only_in_doubt),
	    cmocka_unit_test(a_replaced_master_that_loads_first_proves_no_loss),
	    cmocka_unit_test(a_resumed_cluster_master_is_not_backed_up_during_its_resync),
	};

	return cmocka_run_group_tests(tests, NULL, free_model);
}
