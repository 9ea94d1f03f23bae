/* Tests single rules of the planner. test_plan_states.c follows whole plans. */
#include "actions/action/action.h"
#include "actions/plan/step_commands.h"
#include "analysis/health/liveness.h"
#include "analysis/plan/plan_text.h"
#include "model/rewrite_policy.h"
#include "model/switchover/unfinished_switchover.h"
#include "output/output_causes.h"
#include "tests/unit/helpers/outage.h"
#include "tests/unit/helpers/plan_steps.h"
#include "output/step_line.h"

static void watch_with_data(struct outage *o, enum deployment_kind kind, enum persistence files)
{
	outage_init(o, kind, 3, files);
	outage_run(o, 100);
	outage_watch(o);
	outage_write(o, 0, 1000);
	outage_run(o, 3);
}

static void answer(struct outage *o, int index, enum operator_answer what)
{
	apply_local_facts(&o->w, ASK_ANSWER, outage_node(o, index)->id,
			  (union local_facts){.answer = {what, "operator"}});
	outage_run(o, 1);
}

static void assert_only_step_starts(const struct outage *o, int index)
{
	const struct recovery_plan *plan = plan_in(&o->w);

	if (plan->step_count != 1 || plan->hold_count != 0)
		fail_msg("%s", printed_plan(&o->w));
	assert_int_equal(plan->steps[0].kind, PLAN_START);
	assert_int_equal(plan->steps[0].about.node_id, outage_node(o, index)->id);
}

static void one_crash_is_one_step(void **state)
{
	(void)state;
	for (int i = 0; i < 18; i++) {
		enum deployment_kind kind = KIND_SENTINEL + i % 3;
		int victim = i / 9;
		struct outage o;

		watch_with_data(&o, kind, i / 3 % 3);
		assert_int_equal(plan_in(&o.w)->step_count, 0);
		outage_fail(&o, victim, IS_STOPPED);
		outage_run(&o, 6);
		if (victim == 0)
			outage_promote(&o, 1);
		outage_run(&o, 15);
		assert_only_step_starts(&o, victim);
		world_end(&o.w);
		if (kind == KIND_REPLICATION)
			continue; /* no server lists a dead standalone member */
		outage_watch(&o);
		outage_run(&o, 3);
		assert_only_step_starts(&o, victim);
		world_end(&o.w);
	}
}

/* A master frees its backlog an hour after it has lost its last replica. */
static void crash_of_the_only_replica_is_one_step_after_a_late_start(void **state)
{
	(void)state;
	for (int i = 0; i < 8; i++) {
		struct outage o;

		outage_init(&o, i % 2 ? KIND_CLUSTER : KIND_SENTINEL, 2, PERSISTS_SNAPSHOTS);
		o.is_redis_6 = i / 2 % 2;
		outage_run(&o, 100);
		outage_write(&o, 0, 1000);
		outage_run(&o, 20);
		outage_fail(&o, 1, IS_STOPPED);
		outage_run(&o, 20);
		if (i >= 4) {
			o.servers[0].has_backlog = false;
			o.servers[0].memory.replid = ++o.last_id;
		}
		outage_watch(&o);
		outage_run(&o, 3);
		assert_only_step_starts(&o, 1);
		world_end(&o.w);
	}
}

static bool lead_is_progress(const struct world *w)
{
	struct verdict v;

	health_deployment(w->m, only_deployment(w), w->now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	return v.lead.is_progress;
}

static void restarted_replica_gets_time_to_connect(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_SENTINEL, PERSISTS_NOTHING);
	outage_fail(&o, 1, IS_STOPPED);
	outage_run(&o, 3);
	outage_start(&o, 1, AS_CONFIGURED);
	o.servers[1].is_blocked = true;
	outage_run(&o, 1);
	assert_true(lead_is_progress(&o.w));
	outage_run(&o, 5);
	assert_false(lead_is_progress(&o.w));
	world_end(&o.w);
}

static void equal_candidates_do_not_alternate(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_AOF);
	outage_fail(&o, 0, IS_STOPPED);
	for (int second = 0; second < 30; second++) {
		outage_run(&o, 1);
		assert_has(printed_plan(&o.w),
			   "1. promote 127.0.0.1:7002, or start 127.0.0.1:7001\n");
	}
	world_end(&o.w);
}

static void waiting_for_the_best_copy_has_an_alternative(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_NOTHING);
	o.servers[2].is_blocked = true;
	outage_run(&o, 2);
	outage_write(&o, 0, 500);
	outage_run(&o, 2);
	outage_fail(&o, 1, IS_HUNG);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 6);
	assert_has(printed_plan(&o.w), "1. unblock 127.0.0.1:7002");
	assert_has(printed_plan(&o.w),
		   "if it is gone for good, continue with the data on 127.0.0.1:7003, and lose 3.");
	assert_has(printed_plan(&o.w), "do not promote 127.0.0.1:7003 yet");
	answer(&o, 1, ANSWER_GONE);
	assert_has(printed_plan(&o.w), "1. promote 127.0.0.1:7003");
	outage_reconnect(&o, 1);
	outage_run(&o, 1);
	assert_has(printed_plan(&o.w), "1. promote 127.0.0.1:7002");
	world_end(&o.w);
}

static void loss_names_another_silent_holder(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_AOF);
	o.servers[2].is_blocked = true;
	outage_run(&o, 2);
	outage_write(&o, 0, 500);
	outage_run(&o, 2);
	outage_fail(&o, 1, IS_CUT_OFF);
	outage_fail(&o, 0, IS_OFF);
	outage_run(&o, 8);
	assert_has(printed_plan(&o.w), "on 127.0.0.1:7001, unless 127.0.0.1:7002 returns");
	answer(&o, 0, ANSWER_GONE);
	assert_has(printed_plan(&o.w), "of writes on 127.0.0.1:7002\n");
	world_end(&o.w);
}

static void master_that_was_never_reached_has_a_step(void **state)
{
	struct outage o;

	(void)state;
	outage_init(&o, KIND_REPLICATION, 3, PERSISTS_AOF);
	outage_write(&o, 0, 1000);
	outage_run(&o, 100);
	outage_fail(&o, 0, IS_CUT_OFF);
	outage_fail(&o, 1, IS_STOPPED);
	outage_watch(&o);
	o.servers[2].is_linked = true;
	outage_poll(&o);
	assert_has(printed_plan(&o.w), "1. power on or reconnect 127.0.0.1:7001");
	assert_has(printed_plan(&o.w), "do not start 127.0.0.1:7001 yet");
	world_end(&o.w);
}

static void giving_up_costs_the_same_at_each_step(void **state)
{
	struct plan_text backup, start;
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_SENTINEL, PERSISTS_AOF);
	world_end(&o.w);
	outage_fail(&o, 0, IS_CUT_OFF);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_fail(&o, 2, IS_STOPPED);
	outage_run(&o, 15);
	outage_watch(&o);
	outage_run(&o, 8);
	answer(&o, 2, ANSWER_DISCARD);
	const struct format_ctx format = {.m = o.w.m, .now_ms = o.w.now};

	assert_int_equal(plan_in(&o.w)->step_count, 3);
	plan_describe(&format, &plan_in(&o.w)->steps[0], &backup);
	plan_describe(&format, &plan_in(&o.w)->steps[2], &start);
	assert_has(start.answers[0].consequence, "and lose");
	assert_string_equal(start.answers[0].consequence, backup.answers[1].consequence);
	world_end(&o.w);
}

static void slots_move_only_when_the_whole_shard_is_gone(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_CLUSTER, PERSISTS_AOF);
	for (int i = 0; i < o.count; i++)
		outage_fail(&o, i, IS_OFF);
	outage_run(&o, 8);
	for (int i = 0; i < o.count; i++) {
		assert_lacks(printed_plan(&o.w), "ADDSLOTSRANGE");
		answer(&o, i, ANSWER_GONE);
	}
	assert_has(printed_plan(&o.w), "-p 7004 CLUSTER ADDSLOTSRANGE 0 5460");
	assert_has(printed_plan(&o.w), "can lose: 1.0k keys");
	world_end(&o.w);
}

static void lost_contact_hides_no_stopped_server(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_AOF);
	outage_fail(&o, 2, IS_OFF);
	outage_run(&o, 10);
	outage_fail(&o, 0, IS_OFF);
	outage_fail(&o, 1, IS_OFF);
	outage_run(&o, 20);
	assert_true(only_deployment(&o.w)->contact.is_lost);
	assert_lacks(printed_plan(&o.w), "promote");
	outage_reconnect(&o, 2);
	outage_run(&o, 2);
	assert_has(printed_plan(&o.w), "1. start 127.0.0.1:7003");
	assert_has(printed_plan(&o.w), "after step 2: promote 127.0.0.1:7003");
	world_end(&o.w);
}

static void reconnection_warns_that_a_stale_replica_may_be_elected(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_CLUSTER, PERSISTS_AOF);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	outage_run(&o, 2);
	outage_write(&o, 0, 500);
	outage_run(&o, 2);
	outage_fail(&o, 0, IS_HUNG);
	outage_run(&o, 4);
	assert_has(printed_plan(&o.w), "unblock 127.0.0.1:7001");
	assert_has(printed_plan(&o.w), "can lose: 3.");
	world_end(&o.w);
}

/* The Sentinels last polled the complete replica before the other one lost its link. */
static void check_old_sentinel_report(bool has_offset)
{
	struct outage o;
	int offset;

	watch_with_data(&o, KIND_SENTINEL, PERSISTS_NOTHING);
	world_end(&o.w);
	offset = has_offset ? o.servers[1].reported_offset : 0;
	outage_write(&o, 0, 10);
	outage_run(&o, 1);
	o.servers[2].is_blocked = true;
	outage_run(&o, 2);
	outage_write(&o, 0, 500);
	outage_run(&o, 2);
	outage_fail(&o, 0, IS_STOPPED);
	outage_fail(&o, 1, IS_CUT_OFF);
	o.servers[1].reported_offset = offset;
	outage_run(&o, 6);
	outage_watch(&o);
	outage_run(&o, 3);
	assert_has(printed_plan(&o.w), "127.0.0.1:7002, which may have the best data");
	assert_has(printed_plan(&o.w), "do not promote 127.0.0.1:7003 yet");
	world_end(&o.w);
}

static void old_sentinel_report_proves_no_older_copy(void **state)
{
	(void)state;
	check_old_sentinel_report(true);
	check_old_sentinel_report(false);
}

static void replica_that_has_not_noticed_the_restart_is_rescued(void **state)
{
	struct outage o;

	(void)state;
	outage_init(&o, KIND_REPLICATION, 2, PERSISTS_NOTHING);
	outage_write(&o, 0, 1000);
	outage_run(&o, 100);
	o.servers[1].is_blocked = true;
	outage_fail(&o, 0, IS_STOPPED);
	outage_wipe(&o, 0);
	outage_start(&o, 0, AS_CONFIGURED);
	outage_run(&o, 10);
	o.servers[1].has_dead_link = true;
	outage_watch(&o);
	outage_run(&o, 1);
	assert_has(printed_plan(&o.w), "promote 127.0.0.1:7002 NOW");
	world_end(&o.w);
}

static void master_behind_an_unstable_link_is_backed_up(void **state)
{
	(void)state;
	for (int flaps = 0; flaps < 2; flaps++) {
		struct outage o;

		watch_with_data(&o, KIND_CLUSTER, PERSISTS_NOTHING);
		outage_fail(&o, 0, flaps ? IS_HUNG : IS_RUNNING);
		outage_run(&o, 3);
		outage_reconnect(&o, 0);
		outage_run(&o, 3);
		outage_fail(&o, 0, IS_HUNG);
		outage_run(&o, 6);
		outage_promote(&o, 1);
		outage_run(&o, 5);
		assert_int_equal(plan_in(&o.w)->steps[0].kind,
				 flaps ? PLAN_BACKUP : PLAN_RECONNECT);
		world_end(&o.w);
	}
}

static void replaced_master_is_backed_up_while_its_successor_is_silent(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_CLUSTER, PERSISTS_NOTHING);
	o.servers[1].is_blocked = true;
	outage_fail(&o, 2, IS_STOPPED);
	outage_run(&o, 2);
	outage_write(&o, 0, 500);
	outage_run(&o, 2);
	outage_fail(&o, 0, IS_CUT_OFF);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, 2);
	outage_fail(&o, 1, IS_CUT_OFF);
	outage_run(&o, 6);
	assert_has(printed_plan(&o.w), "back up 127.0.0.1:7001 before it reconnects");
	world_end(&o.w);
}

static void silent_master_may_accept_writes_after_its_backup(void **state)
{
	(void)state;
	for (int is_stopped = 0; is_stopped < 2; is_stopped++) {
		struct outage o;

		watch_with_data(&o, KIND_CLUSTER, PERSISTS_AOF);
		outage_fail(&o, 0, is_stopped ? IS_STOPPED : IS_CUT_OFF);
		outage_run(&o, 6);
		answer(&o, 0, ANSWER_SAVED);
		outage_promote(&o, 1);
		outage_run(&o, 5);
		if (is_stopped)
			assert_lacks(printed_plan(&o.w), "can lose");
		else
			assert_has(printed_plan(&o.w),
				   "can lose: any writes after the backup on 127.0.0.1:7001");
		world_end(&o.w);
	}
}

static void advice_of_a_cause_is_a_step_of_the_plan(void **state)
{
	struct outage o;
	json_t *causes;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_NOTHING);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 8);
	causes = causes_json(o.w.m, only_deployment(&o.w), o.w.now);
	assert_string_equal(json_string_value(json_object_get(json_array_get(causes, 0), "todo")),
			    "promote 127.0.0.1:7002");
	json_decref(causes);
	world_end(&o.w);
}

static void forgotten_master_needs_takeover(void **state)
{
#define REPLICAS(first)                                                                            \
	LINE_SLAVE(CID4, 7004, first, "", CID1, 1)                                                 \
	LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)
#define OTHERS(second, third)                                                                      \
	LINE_MASTER(CID2, 7002, second, "", 2, " 5461-10922")                                      \
	LINE_MASTER(CID3, 7003, third, "", 3, " 10923-16383")
	struct world w = cluster_world();

	(void)state;
	link_refused(&w, 7001);
	tick(&w, 1000);
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID1, 7001, "", ",fail?", 1, " 0-5460") OTHERS("", "")
			  REPLICAS("myself,"));
	assert_has(printed_plan(&w), "1. wait up to 20 s for the failover of");
	tick(&w, 100);
	cluster_nodes(&w, 7002, OTHERS("myself,", "") REPLICAS(""));
	cluster_nodes(&w, 7003, OTHERS("", "myself,") REPLICAS(""));
	assert_has(printed_plan(&w), "1. promote 127.0.0.1:7004 with TAKEOVER");
	world_end(&w);
}

/* Every running node lists the second and third shard, and `lost`. */
static void list_survivors(struct world *w, const char *second_master, const char *lost)
{
	static const int ports[] = {7002, 7003, 7005, 7006};

	for (int i = 0; i < 12; i++) {
		const char *my[4] = {"", "", "", ""};
		char text[1024];

		my[i % 4] = "myself,";
		snprintf(text, sizeof(text),
			 CID2 " 127.0.0.1:7002@17002 %smaster - 0 0 %s\n" LINE_MASTER(
			     CID3, 7003, "%s", "", 3, " 10923-16383")
			     LINE_SLAVE(CID5, 7005, "%s", "", CID2, 2)
				 LINE_SLAVE(CID6, 7006, "%s", "", CID3, 3) "%s",
			 my[0], second_master, my[1], my[2], my[3], lost);
		tick(w, 250);
		cluster_nodes(w, ports[i % 4], text);
	}
}

static void plan_advances_when_a_lost_shard_is_forgotten(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int port = 7001; port <= 7004; port += 3) {
		link_refused(&w, port);
		apply_local_facts(&w, ASK_ANSWER, id_at(&w, port),
				  (union local_facts){.answer = {ANSWER_GONE, "operator"}});
	}
	list_survivors(&w, "2 connected 5461-10922",
		       LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460")
			   LINE_SLAVE(CID4, 7004, "", ",fail", CID1, 1));
	assert_has(printed_plan(&w), "assign the slots of 127.0.0.1:7001");
	list_survivors(&w, "7 connected 0-10922", LINE_SLAVE(CID4, 7004, "", ",fail", "-", 1));
	assert_lacks(printed_plan(&w), "assign");
	assert_has(printed_plan(&w), "CLUSTER FORGET " CID4);
	list_survivors(&w, "7 connected 0-10922", "");
	assert_lacks(printed_plan(&w), "forget");
	assert_lacks(printed_plan(&w), "127.0.0.1:7001");
	for (int second = 0; second < 5; second++)
		list_survivors(&w, "7 connected 0-10922", "");
	assert_null(find_at(&w, HOST, 7001));
	world_end(&w);
}

/* Peers ping a node only every few seconds, and reconnect while they wait for its reply. */
static void stalled_cluster_master_keeps_its_step_and_state(void **state)
{
	struct world w = cluster_world();
	long long pong_ms = WALL + w.now - T0;
	char text[1024];

	(void)state;
	tick(&w, 2000);
	link_state(&w, id_at(&w, 7001), LINK_SILENT, "no reply within 2 s");
	for (int second = 0; second < 6; second++) {
		tick(&w, 1000);
		snprintf(text, sizeof(text),
			 CID1 " 127.0.0.1:7001@17001 master - 0 %lld 1 %s 0-5460\n" CID2
			      " 127.0.0.1:7002@17002 myself,master - 0 %lld 2 connected "
			      "5461-10922\n" LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  REPLICAS(""),
			 pong_ms, second == 4 ? "disconnected" : "connected", WALL + w.now - T0);
		cluster_nodes(&w, 7002, text);
		assert_int_equal(plan_in(&w)->steps[0].form, STEP_AWAIT_FAILOVER);
		assert_int_equal(liveness_of(w.m, model_node(w.m, id_at(&w, 7001))).peers,
				 PEER_REPORT_NONE);
	}
	world_end(&w);
}

static void a_copied_line_rewrites_no_file(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_NOTHING);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 6);
	assert_lacks(printed_plan(&o.w), "REWRITE");
	model_set_rewrite_policy(o.w.m, only_deployment(&o.w)->profile, REWRITE_TRY);
	assert_has(printed_plan(&o.w), " && cli -e ");
	assert_lacks(printed_plan(&o.w), "REWRITE");
	model_set_rewrite_policy(o.w.m, only_deployment(&o.w)->profile, REWRITE_NEVER);
	assert_lacks(printed_plan(&o.w), "REWRITE");
	world_end(&o.w);
}

static void server_is_held_back_once(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_CLUSTER, PERSISTS_SNAPSHOTS);
	for (int i = 0; i < o.count; i++)
		outage_fail(&o, i, IS_STOPPED);
	outage_run(&o, 8);
	assert_int_equal(plan_in(&o.w)->hold_count, 1);
	assert_int_equal(plan_in(&o.w)->holds[0].form, HOLD_START);
	world_end(&o.w);
}

static void lost_sentinel_is_replaced(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_SENTINEL, PERSISTS_AOF);
	outage_fail(&o, OUTAGE_MEMBERS, IS_OFF);
	outage_run(&o, 8);
	assert_lacks(printed_plan(&o.w), "replace");
	answer(&o, OUTAGE_MEMBERS, ANSWER_GONE);
	assert_has(printed_plan(&o.w), "replace Sentinel 127.0.0.1:7004");
	world_end(&o.w);
}

static void unseen_old_master_needs_no_port_mapping(void **state)
{
	struct world w = world_new();
	struct verdict v;

	(void)state;
	target(&w, 7002);
	link_up(&w, 7002);
	for (int second = 0; second < 10; second++) {
		if (second < 5)
			info_replica_as(
			    &w, id_at(&w, 7002), "standalone", 7002, HOST, 7001, 100,
			    "master_link_status:down\r\nmaster_link_down_since_seconds:9\r\n");
		else
			info_master_as(&w, id_at(&w, 7002), "standalone", 7002, 100, "");
		link_refused(&w, 7001);
		tick(&w, 1000);
	}
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.lead.kind, PROBLEM_UNREACHABLE);
	assert_int_not_equal(plan_in(&w)->steps[0].kind, PLAN_FIX);
	assert_has(printed_plan(&w), "start 127.0.0.1:7001 as a replica");
	world_end(&w);
}

static void pause_has_a_command_to_copy(void **state)
{
	struct world w = world_new();
	struct buf line = BUF_INIT;

	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	for (int second = 0; second < 3; second++) {
		tick(&w, 1000);
		info_master_as(&w, id_at(&w, 7001), "standalone", 7001, 100,
			       "paused_reason:client_pause\r\npaused_actions:write\r\n");
	}
	step_line(w.m, plan_in(&w)->steps, &line);
	assert_string_equal(buf_str(&line), "cli -e -h 127.0.0.1 -p 7001 CLIENT UNPAUSE");
	buf_free(&line);
	world_end(&w);
}

static void silent_master_may_have_restarted_without_its_data(void **state)
{
	(void)state;
	for (enum persistence files = PERSISTS_NOTHING; files <= PERSISTS_AOF; files++) {
		struct outage o;

		watch_with_data(&o, KIND_REPLICATION, files);
		outage_fail(&o, 0, IS_CUT_OFF);
		outage_run(&o, 8);
		if (files == PERSISTS_AOF)
			assert_lacks(printed_plan(&o.w), "if it restarted");
		else
			assert_has(printed_plan(&o.w), "if it restarted, stop it");
		world_end(&o.w);
	}
}

/* The uptime is a difference of whole seconds, so it can be a second too long. */
static void restart_within_a_second_of_a_replicas_loss_needs_a_backup(void **state)
{
	struct outage o;

	(void)state;
	outage_init(&o, KIND_SENTINEL, 3, PERSISTS_NOTHING);
	outage_write(&o, 0, 1000);
	outage_run(&o, 100);
	outage_fail(&o, 1, IS_CUT_OFF);
	outage_fail(&o, 0, IS_STOPPED);
	outage_wipe(&o, 0);
	outage_start(&o, 0, AS_CONFIGURED);
	o.servers[0].started_ms -= 1000;
	outage_write(&o, 0, 10);
	outage_run(&o, 10);
	outage_watch(&o);
	outage_run(&o, 3);
	assert_has(printed_plan(&o.w), "back up 127.0.0.1:7002");
	world_end(&o.w);
}

static void rescue_from_a_long_broken_replica_has_time_for_a_backup(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_NOTHING);
	o.servers[1].is_blocked = true;
	outage_run(&o, 2);
	outage_write(&o, 0, 10);
	outage_run(&o, 2);
	outage_fail(&o, 2, IS_HUNG);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 1);
	outage_wipe(&o, 0);
	outage_start(&o, 0, AS_CONFIGURED);
	outage_run(&o, 1);
	outage_write(&o, 0, 10);
	outage_run(&o, 5);
	assert_has(printed_plan(&o.w), "back up 127.0.0.1:7003");
	assert_has(printed_plan(&o.w), "promote 127.0.0.1:7002 NOW");
	assert_has(printed_plan(&o.w), "do not reconnect 127.0.0.1:7003 yet");
	answer(&o, 2, ANSWER_GONE);
	outage_run(&o, 15);
	assert_has(printed_plan(&o.w), "1. stop writes to 127.0.0.1:7001, and back it up");
	assert_has(printed_plan(&o.w), "after step 1: promote 127.0.0.1:7002");
	world_end(&o.w);
}

static void replica_that_is_detached_in_the_first_minute_is_missed(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_NOTHING);
	outage_replicaof(&o, 2, AS_MASTER);
	outage_run(&o, 20);
	assert_has(printed_plan(&o.w), "make 127.0.0.1:7003 a replica of 127.0.0.1:7001 again");
	world_end(&o.w);
}

static void step_is_due_only_after_the_backup_that_it_waits_for(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_REPLICATION, PERSISTS_SNAPSHOTS);
	outage_replicaof(&o, 2, AS_MASTER);
	outage_run(&o, 20);
	outage_write(&o, 2, 50);
	outage_run(&o, 20);
	assert_int_equal(plan_in(&o.w)->step_count, 2);
	const struct action_context reattach = step_context(&plan_in(&o.w)->steps[1]);

	assert_int_equal(reattach.step.kind, PLAN_REPLICATE);
	assert_false(step_is_due(o.w.m, &reattach, o.w.now));
	answer(&o, 2, ANSWER_SAVED);
	assert_true(step_is_due(o.w.m, &reattach, o.w.now));
	world_end(&o.w);
}

static void replica_that_hangs_during_its_promotion_is_unblocked(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_SENTINEL, PERSISTS_SNAPSHOTS);
	outage_fail(&o, 0, IS_STOPPED);
	outage_fail(&o, 1, IS_HUNG);
	outage_run(&o, 8);
	message(&o.w, 7004, "+selected-slave",
		"slave 127.0.0.1:7002 127.0.0.1 7002 @ mymaster 127.0.0.1 7001");
	assert_has(printed_plan(&o.w), "1. unblock 127.0.0.1:7002");
	world_end(&o.w);
}

static void cut_off_replica_is_backed_up_before_a_dns_repair(void **state)
{
	(void)state;
	for (int is_linked = 0; is_linked < 2; is_linked++) {
		struct outage o;

		watch_with_data(&o, KIND_SENTINEL, PERSISTS_NOTHING);
		o.servers[1].is_blocked = o.servers[2].is_blocked = !is_linked;
		outage_run(&o, 3);
		o.servers[0].setup.is_unresolved = true;
		outage_run(&o, 8);
		assert_has(printed_plan(&o.w),
			   is_linked ? "repair the DNS" : "after step 1: repair the DNS");
		assert_int_equal(plan_in(&o.w)->steps[0].kind,
				 is_linked ? PLAN_RECONNECT : PLAN_BACKUP);
		world_end(&o.w);
	}
}

static void host_names_stay_text_in_a_shell(void **state)
{
	struct world w = world_new();
	const struct plan_server server = {.form = STEP_START,
					   .node_id = target_host(&w, "c", 6379),
					   .target_id = target_host(&w, "a'$(b)", 6379)};
	const struct plan_step step = {
	    .kind = PLAN_START, .form = STEP_START, .servers = &server, .server_count = 1};
	struct buf line = BUF_INIT;

	(void)state;
	step_line(w.m, &step, &line);
	assert_string_equal(buf_str(&line), "--replicaof 'a'\"'\"'$(b)' 6379");
	buf_free(&line);
	world_end(&w);
}

/* Reports the shard of `port` in cluster_world. Only the replica is certain to have keys. */
/* The master refuses its replica's login, which gives the link a step. */
static void poll_shard(struct world *w, int port, bool is_emptied, int link_down_s)
{
	const char *keys = "db0:keys=1000,expires=0,avg_ttl=0\r\n";

	infof(w, id_at(w, port),
	      INFO_HEAD "role:master\r\nconnected_slaves:0\r\nmaster_replid:%040d\r\n"
			"master_repl_offset:%d\r\nerrorstat_NOAUTH:count=%d\r\n# Keyspace\r\n%s",
	      "cluster", is_emptied ? 9 : port, is_emptied ? 9 : 1, is_emptied ? 0 : 100,
	      is_emptied ? 0 : link_down_s, is_emptied ? "" : keys);
	infof(w, id_at(w, port + 3),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:%d\r\n"
			"master_link_status:down\r\nmaster_link_down_since_seconds:%d\r\n"
			"master_sync_in_progress:0\r\nslave_repl_offset:100\r\n"
			"master_replid:%040d\r\nmaster_repl_offset:100\r\n# Keyspace\r\n%s",
	      "cluster", port + 3, port, link_down_s, 1, keys);
}

static const struct plan_step *step_for(const struct world *w, enum plan_form form, int port)
{
	const struct recovery_plan *plan = plan_in(w);

	for (size_t i = 0; i < plan->step_count; i++)
		if (plan->steps[i].form == form &&
		    plan->steps[i].servers[0].node_id == id_at(w, port))
			return &plan->steps[i];
	fail_msg("%s", printed_plan(w));
	return NULL;
}

static void link_repair_does_not_wait_for_another_shards_rescue(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int s = 1; s <= 60; s++) {
		poll_shard(&w, 7001, s > 57, s);
		poll_shard(&w, 7002, false, s);
		tick(&w, 1000);
	}
	assert_true(step_for(&w, STEP_RESCUE, 7004)->is_ready);
	assert_true(step_for(&w, STEP_FIX, 7005)->is_ready);
	world_end(&w);
}

static void an_unfinished_switchover_leaves_roles_to_the_repair(void **state)
{
	(void)state;
	for (int is_unfinished = 0; is_unfinished <= 1; is_unfinished++) {
		struct outage o;
		bool demotes;

		watch_with_data(&o, KIND_REPLICATION, PERSISTS_AOF);
		outage_fail(&o, 0, IS_CUT_OFF);
		outage_run(&o, 3);
		outage_promote(&o, 1);
		outage_run(&o, 3);
		outage_reconnect(&o, 0);
		outage_run(&o, 30);
		if (is_unfinished)
			apply_unfinished_switchover(o.w.m, (struct node *)outage_node(&o, 1), WALL);
		outage_run(&o, 1);
		demotes = strstr(printed_plan(&o.w), "REPLICAOF") != NULL;
		if (demotes == is_unfinished)
			fail_msg("%s", printed_plan(&o.w));
		world_end(&o.w);
	}
}

static void quorum_that_prevented_a_failover_stays_in_the_plan(void **state)
{
	(void)state;
	for (int is_intended = 0; is_intended < 2; is_intended++) {
		struct outage o;

		watch_with_data(&o, KIND_SENTINEL, PERSISTS_AOF);
		o.quorum = 3;
		outage_run(&o, 5);
		assert_int_equal(plan_in(&o.w)->step_count, 0);
		outage_fail(&o, 0, IS_STOPPED);
		outage_fail(&o, OUTAGE_MEMBERS, IS_STOPPED);
		outage_run(&o, 12);
		outage_promote(&o, 1);
		outage_start(&o, OUTAGE_MEMBERS, AS_CONFIGURED);
		outage_start(&o, 0, 1);
		outage_run(&o, 60);
		assert_has(printed_plan(&o.w), "lower the quorum of mymaster to 2");
		if (is_intended)
			answer(&o, 1, ANSWER_INTENDED);
		else
			o.quorum = 2;
		outage_run(&o, 5);
		assert_int_equal(plan_in(&o.w)->step_count, 0);
		world_end(&o.w);
	}
}

static void new_sentinel_waits_for_a_backup(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_SENTINEL, PERSISTS_AOF);
	outage_fail(&o, OUTAGE_MEMBERS, IS_OFF);
	outage_fail(&o, 2, IS_STOPPED);
	outage_run(&o, 8);
	answer(&o, OUTAGE_MEMBERS, ANSWER_GONE);
	assert_lacks(printed_plan(&o.w), ": replace Sentinel");
	outage_write(&o, 0, -1000);
	outage_run(&o, 8);
	assert_has(printed_plan(&o.w), "1. back up the data files of 127.0.0.1:7003");
	assert_has(printed_plan(&o.w), "after step 1: replace Sentinel");
	world_end(&o.w);
}

static void cluster_replica_waits_while_its_master_is_flagged(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_state(&w, id_at(&w, 7004), LINK_SILENT, "no reply within 2 s");
	for (int second = 0; second < 4; second++) {
		list_survivors(&w, "2 connected 5461-10922",
			       LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460")
				   LINE_SLAVE(CID4, 7004, "", ",fail", CID1, 1));
		info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	}
	assert_has(printed_plan(&w), "until 127.0.0.1:7001 is no longer flagged");
	assert_has(printed_plan(&w), "do not reconnect 127.0.0.1:7004 yet");
	world_end(&w);
}

static void former_master_is_disabled_before_its_reset(void **state)
{
	struct outage o;

	(void)state;
	watch_with_data(&o, KIND_SENTINEL, PERSISTS_AOF);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	outage_run(&o, 40);
	answer(&o, 0, ANSWER_GONE);
	assert_has(printed_plan(&o.w), "disable the service of 127.0.0.1:7001 first");
	world_end(&o.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(one_crash_is_one_step),
	    cmocka_unit_test(crash_of_the_only_replica_is_one_step_after_a_late_start),
	    cmocka_unit_test(restarted_replica_gets_time_to_connect),
	    cmocka_unit_test(equal_candidates_do_not_alternate),
	    cmocka_unit_test(waiting_for_the_best_copy_has_an_alternative),
	    cmocka_unit_test(loss_names_another_silent_holder),
	    cmocka_unit_test(master_that_was_never_reached_has_a_step),
	    cmocka_unit_test(giving_up_costs_the_same_at_each_step),
	    cmocka_unit_test(slots_move_only_when_the_whole_shard_is_gone),
	    cmocka_unit_test(lost_contact_hides_no_stopped_server),
	    cmocka_unit_test(reconnection_warns_that_a_stale_replica_may_be_elected),
	    cmocka_unit_test(old_sentinel_report_proves_no_older_copy),
	    cmocka_unit_test(replica_that_has_not_noticed_the_restart_is_rescued),
	    cmocka_unit_test(master_behind_an_unstable_link_is_backed_up),
	    cmocka_unit_test(replaced_master_is_backed_up_while_its_successor_is_silent),
	    cmocka_unit_test(silent_master_may_accept_writes_after_its_backup),
	    cmocka_unit_test(advice_of_a_cause_is_a_step_of_the_plan),
	    cmocka_unit_test(forgotten_master_needs_takeover),
	    cmocka_unit_test(plan_advances_when_a_lost_shard_is_forgotten),
	    cmocka_unit_test(stalled_cluster_master_keeps_its_step_and_state),
	    cmocka_unit_test(a_copied_line_rewrites_no_file),
	    cmocka_unit_test(server_is_held_back_once),
	    cmocka_unit_test(lost_sentinel_is_replaced),
	    cmocka_unit_test(unseen_old_master_needs_no_port_mapping),
	    cmocka_unit_test(pause_has_a_command_to_copy),
	    cmocka_unit_test(silent_master_may_have_restarted_without_its_data),
	    cmocka_unit_test(restart_within_a_second_of_a_replicas_loss_needs_a_backup),
	    cmocka_unit_test(rescue_from_a_long_broken_replica_has_time_for_a_backup),
	    cmocka_unit_test(replica_that_is_detached_in_the_first_minute_is_missed),
	    cmocka_unit_test(step_is_due_only_after_the_backup_that_it_waits_for),
	    cmocka_unit_test(replica_that_hangs_during_its_promotion_is_unblocked),
	    cmocka_unit_test(cut_off_replica_is_backed_up_before_a_dns_repair),
	    cmocka_unit_test(host_names_stay_text_in_a_shell),
	    cmocka_unit_test(quorum_that_prevented_a_failover_stays_in_the_plan),
	    cmocka_unit_test(new_sentinel_waits_for_a_backup),
	    cmocka_unit_test(cluster_replica_waits_while_its_master_is_flagged),
	    cmocka_unit_test(former_master_is_disabled_before_its_reset),
	    cmocka_unit_test(link_repair_does_not_wait_for_another_shards_rescue),
	    cmocka_unit_test(an_unfinished_switchover_leaves_roles_to_the_repair),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
