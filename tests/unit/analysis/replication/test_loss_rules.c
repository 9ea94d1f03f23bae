/* Only clients' writes can be lost, what redoubt did not see is not known, and losses add up. */
#include "config.h"

#include "analysis/replication/data_loss.h"
#include "model/history/import_copies.h"
#include "model/store.h"
#include "tests/unit/helpers/kept_world.h"
#include "tests/unit/helpers/outage.h"

#define LONE 21001

/* A master without replicas. It has an AOF if aof_bytes is set. */
struct lone {
	int run, keys, loaded, changes, expiring, expired, aof_bytes;
};

static struct outage o;
static char text[SENTENCE_BYTES];

static void poll_lone(struct lone s)
{
	o.w.now += 1000;
	infof(&o.w, id_at(&o.w, LONE),
	      INFO_HEAD
	      "loading:0\r\nrole:master\r\nmaster_replid:%040d\r\nmaster_repl_offset:0\r\n"
	      "repl_backlog_active:0\r\ntotal_net_repl_input_bytes:0\r\n"
	      "total_commands_processed:50\r\nrdb_saves:0\r\nevicted_keys:0\r\n"
	      "rdb_last_load_keys_loaded:%d\r\nrdb_changes_since_last_save:%d\r\n"
	      "expired_keys:%d\r\naof_enabled:%d\r\naof_base_size:88\r\n"
	      "aof_current_size:%d\r\n# Keyspace\r\ndb0:keys=%d,expires=%d,avg_ttl=0\r\n",
	      "standalone", s.run, s.run, s.loaded, s.changes, s.expired, s.aof_bytes > 0,
	      s.aof_bytes, s.keys, s.expiring);
}

static void watch_lone(struct lone s)
{
	o.w = world_new();
	link_state(&o.w, target(&o.w, LONE), LINK_UP, NULL);
	poll_lone(s);
}

static enum loss_verdict verdict(int port)
{
	return data_loss_verdict(o.w.m, group_of(&o.w, port), text);
}

static void acknowledge(int seconds)
{
	apply_local_facts(&o.w, ASK_ACK, id_at(&o.w, LONE),
			  (union local_facts){.ack = {seconds, "root"}});
}

static void unacknowledged_losses_add_up(void **state)
{
	(void)state;
	watch_lone((struct lone){.run = 1, .keys = 5000, .changes = 5000});
	poll_lone((struct lone){.run = 2, .keys = 3, .changes = 3});
	poll_lone((struct lone){.run = 3, .keys = 4, .changes = 4});
	poll_lone((struct lone){.run = 4});
	assert_int_equal(verdict(LONE), VERDICT_LOST);
	assert_has(text, "5007 keys in all");
	poll_lone((struct lone){.run = 5, .keys = 5000, .loaded = 5000});
	assert_int_equal(verdict(LONE), VERDICT_LOST);
	assert_has(text, "at least 5007 keys in all");
	acknowledge(60);
	poll_lone((struct lone){.run = 6});
	assert_int_equal(verdict(LONE), VERDICT_LOST);
	assert_has(text, "5000 keys lost:");
	world_end(&o.w);
}

static void a_number_of_keys_does_not_end_a_loss(void **state)
{
	struct data_loss loss;

	(void)state;
	watch_lone((struct lone){.run = 1, .keys = 5000, .changes = 5000});
	poll_lone((struct lone){.run = 2});
	poll_lone((struct lone){.run = 3, .keys = 5000, .loaded = 5000});
	assert_int_equal(verdict(LONE), VERDICT_LOST);
	assert_has(text, "at least 5000 keys lost");
	assert_int_equal(events_of(&o.w, EVENT_DATA_BACK), 0);
	/* The plan asks for a check and :ack instead of another restore. */
	assert_true(data_loss_is_partial(&group_of(&o.w, LONE)->loss.record));
	acknowledge(60);
	assert_false(data_loss_of(o.w.m, group_of(&o.w, LONE), o.w.now, &loss));
	world_end(&o.w);
}

static void earlier_bytes_do_not_repeat_the_count(void **state)
{
	(void)state;
	watch_lone((struct lone){.run = 1, .keys = 19, .changes = 19});
	poll_lone((struct lone){.run = 2});
	group_get(o.w.m, group_of(&o.w, LONE)->id)->loss.record.more_bytes = 1100;
	assert_int_equal(verdict(LONE), VERDICT_LOST);
	assert_has(text, "at least 19 keys (1.1 kB) lost:");
	world_end(&o.w);
}

static void ack_off_cancels_only_a_running_acknowledgement(void **state)
{
	struct data_loss loss;

	(void)state;
	watch_lone((struct lone){.run = 1, .keys = 5000, .changes = 5000});
	poll_lone((struct lone){.run = 2});
	for (int is_over = 0; is_over < 2; is_over++) {
		acknowledge(60);
		assert_false(data_loss_of(o.w.m, group_of(&o.w, LONE), o.w.now, &loss));
		o.w.now += is_over ? 61000 : 1000;
		acknowledge(0);
		assert_int_equal(data_loss_of(o.w.m, group_of(&o.w, LONE), o.w.now, &loss),
				 !is_over);
	}
	world_end(&o.w);
}

static void a_crash_returns_to_the_snapshot_but_a_shutdown_does_not(void **state)
{
	(void)state;
	for (int loaded = 999; loaded <= 1000; loaded++) {
		watch_lone((struct lone){.run = 1, .keys = 999, .loaded = 999});
		poll_lone((struct lone){.run = 1, .keys = 1001, .loaded = 999, .changes = 2});
		poll_lone(
		    (struct lone){.run = 2, .keys = loaded + 9, .loaded = loaded, .changes = 9});
		assert_int_equal(verdict(LONE), loaded == 999 ? VERDICT_LOST : VERDICT_NOT_KNOWN);
		world_end(&o.w);
	}
}

static void expiry_and_new_keys_do_not_hide_a_lost_aof(void **state)
{
	(void)state;
	watch_lone((struct lone){.run = 1, .keys = 2001, .expiring = 9, .aof_bytes = 90000});
	poll_lone(
	    (struct lone){.run = 1, .keys = 2000, .expiring = 8, .expired = 1, .aof_bytes = 90030});
	poll_lone((struct lone){.run = 2, .keys = 5, .changes = 5, .aof_bytes = 400});
	assert_int_equal(verdict(LONE), VERDICT_LOST);
	assert_has(text, "2000 keys lost");
	world_end(&o.w);
}

static void expiry_after_a_restart_is_no_write(void **state)
{
	(void)state;
	for (int added = 0; added <= 50; added += 50) {
		watch_lone(
		    (struct lone){.run = 1, .keys = 900, .expiring = 500, .aof_bytes = 90000});
		const struct data_set *held = &model_node(o.w.m, id_at(&o.w, LONE))->copy.held;
		int64_t stream = held->last_write.stream;

		poll_lone((struct lone){
		    .run = 2, .keys = 400 + added, .expired = 500, .aof_bytes = 120000});
		assert_int_equal(held->last_write.stream != stream, added > 0);
		world_end(&o.w);
	}
}

static void kept_writes_of_an_earlier_failover_are_still_missing(void **state)
{
	(void)state;
	o.w = replaced_world();
	struct kept_facts f = facts_of(&o.w, LOST_WRITES_ALL_KEPT, 311);

	f.new_master_id = id_at(&o.w, 21003);
	apply_lost_writes_facts(&o.w, &f);
	assert_int_equal(verdict(21002), VERDICT_LOST);
	world_end(&o.w);
}

static void assert_promotion_stands(void)
{
	const struct node *successor;

	outage_run(&o, 70);
	assert_true(left_behind_by(o.w.m, outage_node(&o, 0), &successor));
	assert_int_equal(group_of(&o.w, OUTAGE_PORT)->master_id, outage_node(&o, 1)->id);
	assert_int_equal(verdict(OUTAGE_PORT), VERDICT_NOT_KNOWN);
}

/* The old master keeps its other replica, and its AOF has no replication id. */
static void a_late_promotion_is_not_known_to_be_lossless_and_outlasts_sessions(void **state)
{
	const struct node *successor;

	(void)state;
	outage_init(&o, KIND_REPLICATION, 3, PERSISTS_AOF);
	outage_write(&o, 0, 100);
	outage_run(&o, 100);
	outage_fail(&o, 0, IS_STOPPED);
	outage_watch(&o);
	outage_run(&o, 10);
	outage_replicaof(&o, 1, AS_MASTER);
	outage_run(&o, 10);
	outage_start(&o, 0, AS_CONFIGURED);
	assert_promotion_stands();
	for (int session = 0; session < 2; session++) {
		struct model *old = o.w.m;

		o.w.m = NULL;
		outage_watch(&o);
		assert_true(import_copies(o.w.m, old, 0, 60000));
		model_free(old);
		assert_promotion_stands();
	}
	outage_replicaof(&o, 1, 0);
	outage_run(&o, 10);
	assert_false(left_behind_by(o.w.m, outage_node(&o, 0), &successor));
	assert_int_equal(group_of(&o.w, OUTAGE_PORT + 1)->master_id, outage_node(&o, 0)->id);
	world_end(&o.w);
}

/* The other replica is older than the new master, but no witness of the dead master's last writes. */
static void a_replica_does_not_vouch_for_a_master_that_was_never_seen(void **state)
{
	(void)state;
	for (int is_after_promotion = 0; is_after_promotion <= 1; is_after_promotion++) {
		outage_init(&o, KIND_REPLICATION, 3, PERSISTS_SNAPSHOTS);
		outage_write(&o, 0, 100);
		outage_run(&o, 100);
		outage_stop(&o, 1);
		outage_fail(&o, 2, IS_CUT_OFF);
		outage_write(&o, 0, 50);
		outage_fail(&o, 0, IS_STOPPED);
		outage_reconnect(&o, 2);
		outage_start(&o, 1, AS_CONFIGURED);
		outage_run(&o, 10);
		if (!is_after_promotion)
			outage_watch(&o);
		outage_run(&o, 2);
		outage_replicaof(&o, 1, AS_MASTER);
		o.servers[2].is_blocked = true;
		outage_replicaof(&o, 2, 1);
		if (is_after_promotion)
			outage_watch(&o);
		for (int i = 0; i < 2; i++) {
			outage_run(&o, i == 0 ? 5 : DATA_LOSS_ALERT_MS / 1000);
			assert_int_equal(verdict(OUTAGE_PORT + 1), VERDICT_NOT_KNOWN);
			assert_null(strstr(text, "no write was lost"));
		}
		world_end(&o.w);
	}
}

static void poll_idle(int run, const char *lines)
{
	o.w.now += 1000;
	infof(&o.w, id_at(&o.w, LONE),
	      INFO_HEAD
	      "uptime_in_seconds:90\r\nloading:0\r\nrole:master\r\naof_enabled:0\r\n"
	      "master_replid:%040d\r\n%s# Keyspace\r\ndb0:keys=50,expires=0,avg_ttl=0\r\n",
	      "standalone", run, run, lines);
}

static void changes_from_before_a_full_resync_are_not_unsaved(void **state)
{
	(void)state;
	o.w = world_new();
	link_state(&o.w, target(&o.w, LONE), LINK_UP, NULL);
	poll_idle(1, "master_repl_offset:30000\r\ntotal_net_repl_input_bytes:9000\r\n"
		     "rdb_changes_since_last_save:50\r\n");
	poll_idle(2, "master_repl_offset:6000\r\nsecond_repl_offset:6001\r\n"
		     "master_replid2:0000000000000000000000000000000000000001\r\n"
		     "rdb_changes_since_last_save:0\r\nrdb_last_load_keys_loaded:50\r\n");
	assert_int_equal(verdict(LONE), VERDICT_NOT_KNOWN);
	world_end(&o.w);
}

static void a_young_master_whose_replicas_have_left_may_have_restarted(void **state)
{
	(void)state;
	for (int had_replicas = 0; had_replicas < 2; had_replicas++) {
		o.w = world_new();
		link_state(&o.w, target(&o.w, LONE), LINK_UP, NULL);
		for (int poll = 0; poll < 2; poll++)
			poll_idle(1, had_replicas ? "sync_full:2\r\nsync_partial_err:2\r\n"
						  : "sync_full:0\r\nsync_partial_err:0\r\n");
		assert_int_equal(verdict(LONE), had_replicas ? VERDICT_NOT_KNOWN : VERDICT_NO_LOSS);
		world_end(&o.w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(changes_from_before_a_full_resync_are_not_unsaved),
	    cmocka_unit_test(a_young_master_whose_replicas_have_left_may_have_restarted),
	    cmocka_unit_test(unacknowledged_losses_add_up),
	    cmocka_unit_test(a_number_of_keys_does_not_end_a_loss),
	    cmocka_unit_test(earlier_bytes_do_not_repeat_the_count),
	    cmocka_unit_test(ack_off_cancels_only_a_running_acknowledgement),
	    cmocka_unit_test(a_crash_returns_to_the_snapshot_but_a_shutdown_does_not),
	    cmocka_unit_test(expiry_and_new_keys_do_not_hide_a_lost_aof),
	    cmocka_unit_test(expiry_after_a_restart_is_no_write),
	    cmocka_unit_test(kept_writes_of_an_earlier_failover_are_still_missing),
	    cmocka_unit_test(a_late_promotion_is_not_known_to_be_lossless_and_outlasts_sessions),
	    cmocka_unit_test(a_replica_does_not_vouch_for_a_master_that_was_never_seen),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
