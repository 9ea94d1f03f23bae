/* Whether writes were lost, and how long that verdict lasts. */
#include "analysis/plan/plan.h"
#include "analysis/replication/data_loss.h"
#include "analysis/status_line/headline.h"
#include "model/failover/failovers.h"
#include "model/history/history_import.h"
#include "model/history/import_copies.h"
#include "features/reports/reports.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/kept_world.h"
#include "tests/unit/helpers/outage_group.h"

static char verdict_text[SENTENCE_BYTES];

static enum loss_verdict verdict(void)
{
	return data_loss_verdict(o.w.m, group(), verdict_text);
}

static enum health health(void)
{
	struct verdict v;

	health_group(o.w.m, group(), o.w.now, &v);
	return v.health;
}

static const struct headline *status_line(void)
{
	static struct headline h;
	struct verdict v;

	health_deployment(o.w.m, only_deployment(&o.w), o.w.now, &v);
	headline_of_screen(o.w.m, only_deployment(&o.w), &v, NULL, o.w.now, &h);
	return &h;
}

static void acknowledge(void)
{
	apply_local_facts(&o.w, ASK_ACK, outage_node(&o, 0)->id,
			  (union local_facts){.ack = {.seconds = 60, .by = "op"}});
}

static void roll_back(enum deployment_kind kind, int key_change)
{
	start(kind, PERSISTS_SNAPSHOTS);
	outage_save(&o, 0);
	outage_run(&o, 3);
	outage_write(&o, 0, key_change);
	outage_run(&o, 3);
	restart(0, AS_MASTER);
	outage_run(&o, 3);
}

/* The cluster replaces its master, which then returns with one more write. */
static void return_with_a_write(enum process_state fault)
{
	start(KIND_CLUSTER, PERSISTS_NOTHING);
	o.fails_over = true;
	outage_run(&o, 15);
	outage_fail(&o, 0, fault);
	outage_run(&o, 30);
	assert_int_not_equal(o.master, 0);
	o.servers[0].is_blocked = true;
	outage_write(&o, 0, 100);
	outage_reconnect(&o, 0);
	outage_run(&o, 4);
	o.servers[0].is_blocked = false;
	outage_run(&o, 15);
}

static void writes_of_a_resumed_cluster_master_are_only_a_possible_loss(void **state)
{
	(void)state;
	return_with_a_write(IS_HUNG);
	assert_int_equal(verdict(), VERDICT_NOT_KNOWN);
	assert_int_equal(health(), HEALTH_WARNING);
	return_with_a_write(IS_CUT_OFF);
	assert_int_equal(verdict(), VERDICT_LOST);
}

static void a_rollback_is_a_loss_at_any_key_count(void **state)
{
	(void)state;
	for (int change = -5; change <= 5; change += 5)
		FOR_EACH_KIND(kind)
		{
			roll_back(kind, change);
			write_for(10, 0);
			assert_int_equal(verdict(), VERDICT_LOST);
			assert_has(verdict_text,
				   change > 0 ? "5 of 505 keys lost (the last " : "of writes lost");
			assert_int_equal(health(), HEALTH_CRITICAL);
			assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 1);
		}
}

static void a_loss_outlasts_its_alert_until_it_is_acknowledged(void **state)
{
	(void)state;
	roll_back(KIND_SENTINEL, 5);
	outage_run(&o, DATA_LOSS_ALERT_MS / 1000);
	assert_int_equal(health(), HEALTH_OK);
	assert_has(status_line()->text, "5 of 505 keys lost");
	assert_string_equal(status_line()->todo, "check which data mymaster lacks, then type :ack");
	outage_fail(&o, 2, IS_STOPPED);
	outage_run(&o, 10);
	assert_string_equal(status_line()->state, "DATA LOSS");
	assert_has(status_line()->brief, "mymaster lost data 1 h 0 m ago");
	assert_has(status_line()->todo, "start ");
	assert_has(status_line()->todo, "start ");
	outage_start(&o, 2, 0);
	outage_run(&o, 60);
	acknowledge();
	assert_string_equal(status_line()->state, "OK");
	assert_int_equal(verdict(), VERDICT_LOST);
}

static void a_clean_restart_of_a_drained_queue_is_no_loss(void **state)
{
	(void)state;
	for (enum persistence p = PERSISTS_SNAPSHOTS; p <= PERSISTS_AOF; p++)
		for (int drained = 400; drained <= 500; drained += 100) {
			start(KIND_SENTINEL, p);
			outage_write(&o, 0, -drained);
			outage_stop(&o, 0);
			outage_start(&o, 0, AS_MASTER);
			outage_run(&o, 5);
			assert_int_equal(verdict(), VERDICT_NO_LOSS);
		}
}

static void writes_after_an_unseen_snapshot_are_not_known_without_a_witness(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_SNAPSHOTS);
	write_for(6, 0);
	outage_save(&o, 0);
	outage_write(&o, 0, 5);
	for (int i = 0; i < OUTAGE_MEMBERS; i++)
		outage_fail(&o, i, IS_STOPPED);
	outage_run(&o, 1);
	outage_start(&o, 0, AS_MASTER);
	outage_run(&o, 3);
	assert_int_equal(verdict(), VERDICT_NOT_KNOWN);
}

static void heartbeats_after_a_snapshot_are_no_loss(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_SNAPSHOTS);
	outage_run(&o, 2);
	outage_save(&o, 0);
	outage_run(&o, 60);
	restart(0, AS_MASTER);
	outage_run(&o, 5);
	assert_int_equal(verdict(), VERDICT_NO_LOSS);
}

static void a_crash_is_a_loss_only_if_the_successor_was_behind(void **state)
{
	(void)state;
	for (int behind = 0; behind <= 1; behind++)
		FOR_EACH_KIND(kind)
		{
			start(kind, PERSISTS_NOTHING);
			o.servers[1].is_blocked = o.servers[2].is_blocked = behind;
			write_for(3, 0);
			outage_fail(&o, 0, IS_STOPPED);
			outage_run(&o, 6);
			outage_promote(&o, 1);
			outage_run(&o, 5);
			assert_int_equal(verdict(), behind ? VERDICT_LOST : VERDICT_NOT_KNOWN);
			assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), behind);
			/* These Sentinels publish no failover; tests/releases.sh has real ones. */
			assert_int_equal(events_of(&o.w, EVENT_WRITES_LOST),
					 behind && kind != KIND_SENTINEL);
		}
}

static void each_rollback_to_one_snapshot_is_a_loss(void **state)
{
	(void)state;
	for (int is_acknowledged = 0; is_acknowledged <= 1; is_acknowledged++) {
		roll_back(KIND_SENTINEL, 5);
		if (is_acknowledged)
			acknowledge();
		o.servers[1].is_blocked = o.servers[2].is_blocked = true;
		outage_write(&o, 0, 2);
		outage_run(&o, 2);
		restart(0, AS_MASTER);
		outage_run(&o, 3);
		assert_int_equal(events_of(&o.w, EVENT_DATA_LOST), 2);
		assert_has(status_line()->text, is_acknowledged
						    ? "ago lost at least 2 of 502 keys"
						    : "2 of 502 keys, at least 7 keys in all");
	}
}

static const char *first_page(void)
{
	static char text[4096];
	const struct report_options options = {.deployment_id = only_deployment(&o.w)->id,
					       .now_ms = o.w.now,
					       .wall_ms = WALL + o.w.now - T0,
					       .operator_name = "op",
					       .version = "1"};
	struct buf all = BUF_INIT;

	report_write(o.w.m, &options, &all);
	*strstr(all.data, "## Appendix") = '\0';
	text_format(text, sizeof(text), "%s", all.data);
	buf_free(&all);
	return text;
}

/* The master restarts empty with 800 keys, of which its replicas have 500. */
static void restart_empty_before_stale_replicas(enum deployment_kind kind)
{
	start(kind, PERSISTS_NOTHING);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	write_for(3, 0);
	restart(0, AS_MASTER);
	outage_run(&o, 3);
	assert_int_equal(verdict(), VERDICT_LOST);
	assert_has(verdict_text, "800 keys lost");
}

static void a_stale_replica_restores_a_part_of_a_loss(void **state)
{
	(void)state;
	for (int new_keys = 0; new_keys <= 22; new_keys += 22) {
		restart_empty_before_stale_replicas(KIND_SENTINEL);
		if (new_keys > 0)
			outage_write(&o, 0, new_keys);
		outage_run(&o, 2);
		outage_promote(&o, 1);
		outage_run(&o, 5);
		assert_int_equal(verdict(), VERDICT_LOST);
		assert_has(verdict_text,
			   new_keys > 0 ? " 322 keys in all" : "300 of 800 keys lost");
		assert_has(first_page(), "300 of 800 keys lost");
		assert_has(first_page(), "that a promotion restored");
		assert_null(strstr(first_page(), ": 800 keys lost"));
	}
}

static void a_count_is_a_lower_bound_until_the_old_master_is_demoted(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		restart_empty_before_stale_replicas(kind);
		outage_write(&o, 0, 9);
		outage_run(&o, 2);
		outage_fail(&o, 0, IS_CUT_OFF);
		outage_run(&o, 6);
		outage_promote(&o, 1);
		outage_write(&o, 0, 31);
		outage_run(&o, 5);
		assert_int_equal(verdict(), VERDICT_LOST);
		assert_has(verdict_text, "at least 9 keys lost");
		assert_has(first_page(), "at least 9 keys lost");
		o.servers[0].is_blocked = true;
		outage_reconnect(&o, 0);
		outage_run(&o, 2);
		outage_replicaof(&o, 0, 1);
		outage_run(&o, 2);
		o.servers[0].is_blocked = false;
		outage_run(&o, 10);
		assert_int_equal(verdict(), VERDICT_LOST);
		assert_has(verdict_text, "40 keys lost");
		assert_has(first_page(), ": 40 keys lost");
	}
}

/* An idle master is cut off from everybody. Its own clients then add `keys`. */
static void hide_master(enum deployment_kind kind, int keys)
{
	start(kind, PERSISTS_SNAPSHOTS);
	outage_run(&o, 15);
	outage_save(&o, 0);
	outage_run(&o, 2);
	outage_fail(&o, 0, IS_CUT_OFF);
	outage_run(&o, 6);
	if (keys > 0)
		outage_write(&o, 0, keys);
}

static void assert_not_known(void)
{
	assert_int_equal(verdict(), VERDICT_NOT_KNOWN);
	assert_null(strstr(first_page(), "lost no write"));
	assert_null(strstr(first_page(), "no loss seen"));
	for (size_t i = 0; i < model_failover_count(o.w.m); i++)
		assert_int_equal(failover_lost_bytes(model_failover_at(o.w.m, i)), FACT_UNKNOWN);
}

/* The new master lists the old one as a replica before redoubt has a reply of the old one. */
static void rejoin_unseen(void)
{
	outage_reconnect(&o, 0);
	outage_replicaof(&o, 0, 1);
	o.servers[0].setup.is_unresolved = true;
	outage_run(&o, 8);
	o.servers[0].setup.is_unresolved = false;
	outage_run(&o, 8);
}

static void only_the_hidden_process_proves_that_nothing_was_lost(void **state)
{
	(void)state;
	for (int keys = 0; keys <= 40; keys += 40)
		FOR_EACH_KIND(kind)
		{
			hide_master(kind, keys);
			outage_promote(&o, 1);
			outage_run(&o, 5);
			assert_not_known();
			rejoin_unseen();
			if (keys > 0)
				assert_not_known();
			else
				assert_int_equal(verdict(), VERDICT_NO_LOSS);
		}
}

static void a_partial_resync_after_a_restart_proves_nothing(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		hide_master(kind, 40);
		outage_promote(&o, 1);
		outage_run(&o, 5);
		restart(0, 1);
		rejoin_unseen();
		assert_not_known();
	}
}

static void a_hidden_master_that_restarts_may_have_lost_writes(void **state)
{
	(void)state;
	hide_master(KIND_REPLICATION, 40);
	restart(0, AS_MASTER);
	outage_run(&o, 8);
	assert_not_known();
}

/* The idle master's connection ends for that cause, and new ones are refused. */
static void refuse_after(enum deployment_kind kind, enum link_cause cause)
{
	start(kind, PERSISTS_SNAPSHOTS);
	outage_run(&o, 15);
	struct link_facts facts = {.state = LINK_LOST, .cause = cause};
	struct observation end = observe(&o.w, ASK_LINK, outage_node(&o, 0)->id);

	end.u.link = &facts;
	apply(&o.w, &end);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, 5);
}

static void a_reset_by_a_firewall_is_no_exit(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		refuse_after(kind, LINK_CAUSE_OTHER);
		assert_int_equal(verdict(), VERDICT_NO_LOSS);
		refuse_after(kind, LINK_CAUSE_PROXY);
		assert_not_known();
		outage_start(&o, 0, 1);
		outage_run(&o, 15);
		assert_not_known();
	}
}

static void a_burst_does_not_shorten_the_span_of_a_loss(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_NOTHING);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	write_for(8, 0);
	for (int batch = 0; batch < 20; batch++)
		outage_write(&o, 0, 100);
	outage_run(&o, 1);
	outage_fail(&o, 0, IS_OFF);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, 5);
	assert_int_equal(verdict(), VERDICT_LOST);
	assert_has(verdict_text, "(at least the last 9 s)");
	assert_has(status_line()->text, "at least 9 s of writes");
}

static void a_hang_does_not_lengthen_the_span_of_a_loss(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_NOTHING);
	o.servers[0].is_blocked = o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	write_for(3, 0);
	outage_fail(&o, 0, IS_HUNG);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, 20);
	outage_write(&o, 0, -50);
	outage_reconnect(&o, 0);
	outage_run(&o, 2);
	outage_replicaof(&o, 0, 1);
	outage_run(&o, 2);
	assert_has(first_page(), "(at least the last 3 s)");
}

static void the_page_says_which_loss_was_restored(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_NOTHING);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	restart(0, AS_MASTER);
	outage_run(&o, 2);
	outage_write(&o, 0, 65);
	outage_run(&o, 2);
	outage_promote(&o, 1);
	outage_run(&o, 5);
	assert_has(first_page(), "500 keys lost: master restarted without them (later: the lost "
				 "data is back); 7002: at least 65 keys lost");
}

static void the_history_keeps_a_loss_and_its_acknowledgement(void **state)
{
	(void)state;
	roll_back(KIND_SENTINEL, 5);
	for (int session = 0; session < 3; session++) {
		struct world old = o.w;
		int64_t wall_ms = WALL + old.now - T0;

		outage_watch(&o);
		assert_true(history_import(o.w.m, old.m, old.now, wall_ms, old.now, wall_ms));
		world_end(&old);
		outage_run(&o, 10);
		assert_int_equal(verdict(), VERDICT_LOST);
		assert_has(verdict_text, "5 of 505 keys lost");
		assert_string_equal(status_line()->state, session < 2 ? "DATA LOSS" : "OK");
		if (session == 1)
			acknowledge();
	}
}

static void hang_up(void)
{
	struct world old = o.w;
	int64_t wall_ms = WALL + old.now - T0;

	outage_watch(&o);
	assert_true(import_copies(o.w.m, old.m, 0, 0));
	assert_true(history_import(o.w.m, old.m, old.now, wall_ms, old.now, wall_ms));
	world_end(&old);
}

static void the_history_keeps_a_doubt(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	for (int i = 0; i < 3; i++)
		outage_fail(&o, i, IS_STOPPED);
	for (int i = 0; i < 3; i++)
		outage_start(&o, i, AS_CONFIGURED);
	for (int session = 0; session < 2; session++) {
		hang_up();
		outage_run(&o, 10);
		assert_int_equal(verdict(), VERDICT_NOT_KNOWN);
	}
}

static void a_silent_replica_is_still_reconnected_after_a_hangup(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	o.servers[2].is_blocked = true;
	write_for(5, 0);
	outage_fail(&o, 1, IS_CUT_OFF);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 10);
	assert_has(status_line()->todo, "reconnect");
	hang_up();
	outage_run(&o, 10);
	assert_has(status_line()->todo, "reconnect");
}

static void a_crash_with_everything_saved_needs_no_rescue(void **state)
{
	(void)state;
	for (int unseen = 0; unseen < 2; unseen++) {
		start(KIND_REPLICATION, PERSISTS_SNAPSHOTS);
		outage_save(&o, 0);
		outage_run(&o, 30);
		world_end(&o.w);
		outage_watch(&o);
		outage_run(&o, 15);
		if (unseen)
			outage_write(&o, 0, 100);
		o.servers[1].is_blocked = o.servers[2].is_blocked = true;
		restart(0, AS_CONFIGURED);
		outage_run(&o, 3);
		assert_int_equal(status_line()->promotes, unseen);
	}
}

/* An idle master crashes, and loads a snapshot. Its replicas are ahead by heartbeats. */
static void reload_with_gaps(int gap_before_s, int gaps_in_load)
{
	start(KIND_REPLICATION, PERSISTS_SNAPSHOTS);
	outage_save(&o, 0);
	outage_run(&o, 30);
	world_end(&o.w);
	outage_watch(&o);
	model_set_interval(o.w.m, 1000);
	outage_run(&o, 15);
	outage_pass(&o, gap_before_s);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	o.servers[0].setup.load_s = 20 * gaps_in_load;
	restart(0, AS_CONFIGURED);
	for (int i = 0; i < gaps_in_load; i++) {
		outage_run(&o, 5);
		outage_pass(&o, 10);
		outage_run(&o, 5);
	}
	outage_run(&o, 5);
}

static void a_gap_hides_writes_only_before_the_restart_is_seen(void **state)
{
	(void)state;
	reload_with_gaps(0, 1);
	assert_int_equal(verdict(), VERDICT_NO_LOSS);
	assert_false(status_line()->promotes);
	/* The later gaps must not displace the one that matters. */
	for (int gaps = 0; gaps <= GAPS_MAX; gaps++) {
		reload_with_gaps(10, gaps);
		assert_int_equal(verdict(), VERDICT_NOT_KNOWN);
		assert_true(status_line()->promotes);
	}
}

static void promote_lagging_replica(enum lost_writes_state stored, int delay_s)
{
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	write_for(3, 0);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, delay_s);
	apply_lost_writes_facts(&o.w, &(struct kept_facts){.state = stored,
							   .old_master_id = outage_node(&o, 0)->id,
							   .new_master_id = outage_node(&o, 1)->id,
							   .writes = stored == LOST_WRITES_ALL_KEPT,
							   .lost_bytes = FACT_UNKNOWN});
	outage_run(&o, 5);
}

static void only_captured_writes_lower_the_alert(void **state)
{
	(void)state;
	for (enum lost_writes_state s = LOST_WRITES_ALL_KEPT; s <= LOST_WRITES_GONE; s++) {
		start(KIND_SENTINEL, PERSISTS_NOTHING);
		promote_lagging_replica(s, 3);
		assert_int_equal(health(),
				 s == LOST_WRITES_ALL_KEPT ? HEALTH_WARNING : HEALTH_CRITICAL);
	}
}

static void captured_writes_decide_the_verdict_after_a_late_start(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_NOTHING);
	world_end(&o.w);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	outage_write(&o, 0, 100);
	outage_fail(&o, 0, IS_STOPPED);
	outage_promote(&o, 1);
	outage_watch(&o);
	outage_run(&o, 5);
	apply_lost_writes_facts(&o.w, &(struct kept_facts){.state = LOST_WRITES_ALL_KEPT,
							   .old_master_id = outage_node(&o, 0)->id,
							   .new_master_id = outage_node(&o, 1)->id,
							   .writes = 100});
	outage_run(&o, 5);
	assert_int_equal(group()->comeback.left_id, 0);
	assert_int_equal(verdict(), VERDICT_LOST);
	assert_has(verdict_text, "writes that only the old master had");
	assert_int_equal(health(), HEALTH_WARNING);
}

static void captured_writes_do_not_replace_an_earlier_loss(void **state)
{
	(void)state;
	roll_back(KIND_SENTINEL, 5);
	promote_lagging_replica(LOST_WRITES_ALL_KEPT, 0);
	assert_int_equal(verdict(), VERDICT_LOST);
	assert_has(verdict_text, "5 of 505 keys lost");
	assert_has(verdict_text, "before the last failover");
}

static void a_rescue_ends_the_loss(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_NOTHING);
		o.servers[1].is_blocked = true;
		restart(0, AS_MASTER);
		outage_run(&o, 2);
		assert_int_equal(verdict(), VERDICT_LOST);
		outage_promote(&o, 1);
		outage_run(&o, 5);
		assert_int_equal(verdict(), VERDICT_NO_LOSS);
	}
}

static void an_overwritten_copy_is_a_loss_after_a_late_start(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_AOF);
	world_end(&o.w);
	for (int i = 0; i < OUTAGE_MEMBERS; i++)
		outage_fail(&o, i, IS_STOPPED);
	outage_wipe(&o, 0);
	outage_start(&o, 0, AS_MASTER);
	outage_write(&o, 0, 20);
	outage_watch(&o);
	outage_run(&o, 10);
	apply_local_facts(&o.w, ASK_ANSWER, outage_node(&o, 1)->id,
			  (union local_facts){.answer = {ANSWER_SAVED, "op"}});
	o.servers[1].is_blocked = true;
	outage_start(&o, 1, 0);
	outage_run(&o, 2);
	o.servers[1].is_blocked = false;
	outage_run(&o, 3);
	assert_int_equal(verdict(), VERDICT_LOST);
	assert_string_equal(group()->loss.record.backup, HOST ":7002");
}

static void a_write_does_not_hide_a_restart_with_a_new_aof(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	outage_fail(&o, 0, IS_STOPPED);
	o.servers[0].persistence = PERSISTS_AOF;
	o.servers[0].memory = (struct contents){0};
	outage_start(&o, 0, AS_CONFIGURED);
	outage_write(&o, 0, 1);
	outage_run(&o, 3);
	assert_int_equal(group_of(&o.w, OUTAGE_PORT)->loss.record.verdict, VERDICT_LOST);
}

static void writes_on_an_abandoned_branch_are_lost(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	outage_replicaof(&o, 1, AS_MASTER);
	outage_run(&o, 2);
	struct copy kept = copy(0), branch = copy(1);

	assert_int_equal(copy_verdict(&branch.held, &kept.held, (struct loss_evidence){0}),
			 VERDICT_NO_LOSS);
	write_for(3, 1);
	branch = copy(1);
	assert_int_equal(copy_verdict(&branch.held, &kept.held, (struct loss_evidence){0}),
			 VERDICT_LOST);
}

static void missing_keys_prove_no_loss_if_they_may_have_expired(void **state)
{
	struct data_set old = {.kind = DATA_KEYS,
			       .keys = 500,
			       .depth = 1,
			       .lineage = {{.stream = 1, .offset = 9000}},
			       .last_write = {.stream = 1, .offset = 9000}};
	const struct data_set kept = {
	    .kind = DATA_KEYS,
	    .keys = 400,
	    .depth = 2,
	    .lineage = {{.stream = 2, .offset = 900}, {.stream = 1, .offset = 900}},
	    .last_write = {.stream = 1, .offset = 900}};

	(void)state;
	old.expiring = 99;
	assert_int_equal(copy_verdict(&old, &kept, (struct loss_evidence){0}), VERDICT_LOST);
	old.expiring = 100;
	assert_int_equal(copy_verdict(&old, &kept, (struct loss_evidence){0}), VERDICT_NOT_KNOWN);
}

/* Only the unreachable replica's uptime could show that the master has restarted. */
static void a_refused_resync_of_an_unseen_replica_leaves_a_doubt(void **state)
{
	(void)state;
	for (int i = 0; i < 4; i++) {
		bool is_refused = i & 1, is_unseen = i & 2;

		start(KIND_SENTINEL, PERSISTS_NOTHING);
		world_end(&o.w);
		o.servers[0].full_syncs = 1;
		o.servers[0].refused_syncs = is_refused;
		if (is_unseen)
			outage_fail(&o, 1, IS_CUT_OFF);
		outage_watch(&o);
		outage_run(&o, 8);
		assert_int_equal(verdict(),
				 is_refused && is_unseen ? VERDICT_NOT_KNOWN : VERDICT_NO_LOSS);
	}
}

static void a_replica_that_joins_later_raises_no_doubt(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_NOTHING);
	world_end(&o.w);
	outage_fail(&o, 2, IS_STOPPED);
	outage_run(&o, 2);
	o.servers[0].full_syncs = 1;
	o.count = 2;
	outage_watch_targets(&o, 1U << OUTAGE_MEMBERS);
	outage_run(&o, 8);
	assert_int_equal(group()->member_count, 2);
	o.count = 3;
	o.servers[0].refused_syncs = 1;
	outage_run(&o, 8);
	assert_int_equal(group()->member_count, 3);
	assert_int_equal(verdict(), VERDICT_NO_LOSS);
}

/* The old master was promoted once more after the fork, and so began stream 3. */
static void a_change_in_a_stream_after_the_fork_is_lost(void **state)
{
	struct data_set old = {
	    .kind = DATA_KEYS,
	    .keys = 500,
	    .depth = 2,
	    .lineage = {{.stream = 3, .offset = 950}, {.stream = 1, .offset = 900}},
	    .last_write = {.stream = 3, .offset = 950}};
	const struct data_set kept = {
	    .kind = DATA_KEYS,
	    .keys = 500,
	    .depth = 2,
	    .lineage = {{.stream = 2, .offset = 900}, {.stream = 1, .offset = 900}},
	    .last_write = {.stream = 1, .offset = 900}};

	(void)state;
	old.changed_after = (struct stream_position){.stream = 1, .offset = 800};
	assert_int_equal(copy_verdict(&old, &kept, (struct loss_evidence){0}), VERDICT_NOT_KNOWN);
	old.changed_after = (struct stream_position){.stream = 3, .offset = 900};
	assert_int_equal(copy_verdict(&old, &kept, (struct loss_evidence){0}), VERDICT_LOST);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(writes_of_a_resumed_cluster_master_are_only_a_possible_loss),
	    cmocka_unit_test(a_rollback_is_a_loss_at_any_key_count),
	    cmocka_unit_test(a_loss_outlasts_its_alert_until_it_is_acknowledged),
	    cmocka_unit_test(a_clean_restart_of_a_drained_queue_is_no_loss),
	    cmocka_unit_test(writes_after_an_unseen_snapshot_are_not_known_without_a_witness),
	    cmocka_unit_test(heartbeats_after_a_snapshot_are_no_loss),
	    cmocka_unit_test(a_crash_is_a_loss_only_if_the_successor_was_behind),
	    cmocka_unit_test(each_rollback_to_one_snapshot_is_a_loss),
	    cmocka_unit_test(a_stale_replica_restores_a_part_of_a_loss),
	    cmocka_unit_test(a_count_is_a_lower_bound_until_the_old_master_is_demoted),
	    cmocka_unit_test(only_the_hidden_process_proves_that_nothing_was_lost),
	    cmocka_unit_test(a_partial_resync_after_a_restart_proves_nothing),
	    cmocka_unit_test(a_hidden_master_that_restarts_may_have_lost_writes),
	    cmocka_unit_test(a_reset_by_a_firewall_is_no_exit),
	    cmocka_unit_test(a_burst_does_not_shorten_the_span_of_a_loss),
	    cmocka_unit_test(a_hang_does_not_lengthen_the_span_of_a_loss),
	    cmocka_unit_test(the_page_says_which_loss_was_restored),
	    cmocka_unit_test(the_history_keeps_a_loss_and_its_acknowledgement),
	    cmocka_unit_test(the_history_keeps_a_doubt),
	    cmocka_unit_test(a_silent_replica_is_still_reconnected_after_a_hangup),
	    cmocka_unit_test(a_crash_with_everything_saved_needs_no_rescue),
	    cmocka_unit_test(a_gap_hides_writes_only_before_the_restart_is_seen),
	    cmocka_unit_test(only_captured_writes_lower_the_alert),
	    cmocka_unit_test(captured_writes_decide_the_verdict_after_a_late_start),
	    cmocka_unit_test(captured_writes_do_not_replace_an_earlier_loss),
	    cmocka_unit_test(a_rescue_ends_the_loss),
	    cmocka_unit_test(an_overwritten_copy_is_a_loss_after_a_late_start),
	    cmocka_unit_test(a_write_does_not_hide_a_restart_with_a_new_aof),
	    cmocka_unit_test(writes_on_an_abandoned_branch_are_lost),
	    cmocka_unit_test(missing_keys_prove_no_loss_if_they_may_have_expired),
	    cmocka_unit_test(a_refused_resync_of_an_unseen_replica_leaves_a_doubt),
	    cmocka_unit_test(a_replica_that_joins_later_raises_no_doubt),
	    cmocka_unit_test(a_change_in_a_stream_after_the_fork_is_lost),
	};

	return cmocka_run_group_tests(tests, NULL, free_model);
}
