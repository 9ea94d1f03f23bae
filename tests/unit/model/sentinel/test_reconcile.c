/* The status line and its advice when the Sentinels' lists differ from the servers that run. */
#include "config.h"

#include "model/inventory/node_labels.h"
#include "model/store.h"
#include "tests/unit/helpers/sentinel_sim.h"
#include "tests/unit/helpers/told.h"

static void forgotten_replicas_advise_repoint(void **state)
{
	struct sim s = sim_new(3);

	(void)state;
	s.nodes[0].is_down = true;
	s.nodes[1].offset--;
	sim_reset(&s);
	sim_run(&s, 90);
	assert_critical(&s.w, "NO MASTER", "have forgotten its live replicas",
			"type :repoint to promote 21003");
	assert_int_equal(line_of(&s.w).key, HEADLINE_NO_KEY);
	s.nodes[1].priority = s.nodes[2].priority = 0;
	sim_run(&s, 1);
	assert_string_equal(line_of(&s.w).todo, "promote 21003 without the Sentinels");
	blocked(&s.w, &action_repoint, 21002, "replica-priority 0");
	sim_promote(&s, 2);
	sim_run(&s, 90);
	assert_critical(&s.w, "WRONG MASTER", "21003 accepts writes", "type :repoint");
	world_end(&s.w);
	/* A new redoubt knows only its targets. */
	s.w = world_new();
	target(&s.w, 26001);
	sim_run(&s, 2);
	assert_critical(&s.w, "NO MASTER", "monitor 21001, and have found no replica through it",
			"find the replicas");
	target(&s.w, 21003);
	target(&s.w, 21002);
	sim_run(&s, 2);
	assert_critical(&s.w, "WRONG MASTER", "21003 accepts writes",
			"point the Sentinels at 21003");
	assert_has(printed_plan(&s.w), ",mymaster,127.0.0.1,21003,");
	world_end(&s.w);
}

static void manual_promotion_advises_repoint(void **state)
{
	struct sim s = sim_new(3);
	struct action *a;

	(void)state;
	s.nodes[0].is_down = s.sentinels[1].is_down = s.sentinels[2].is_down = true;
	s.nodes[2].offset += 100;
	s.nodes[2].changes++;
	sim_promote(&s, 1);
	sim_run(&s, 5);
	assert_critical(
	    &s.w, "WRONG MASTER",
	    "21002 accepts writes, but the Sentinels send clients to 21001, which is down",
	    "back up 21003 NOW");
	assert_string_equal(line_of(&s.w).hold, "do not start 21001 yet");
	apply_local_facts(&s.w, ASK_ANSWER, id_at(&s.w, 21003),
			  (union local_facts){.answer = {ANSWER_SAVED, "operator"}});
	assert_has(line_of(&s.w).todo, "type :repoint");
	a = open_on(&s.w, &action_repoint, 21001);
	assert_has(a->loss.text, "100 B of writes on 127.0.0.1:21003");
	sim_start(&s, 0);
	sim_run(&s, 2);
	not_sent(a, &s.w, "changed");
	/* The answer lapsed when the replica linked to the restarted master. */
	apply_local_facts(&s.w, ASK_ANSWER, id_at(&s.w, 21003),
			  (union local_facts){.answer = {ANSWER_SAVED, "operator"}});
	assert_critical(&s.w, "WRONG MASTER",
			"restarted 21001, which lacks the writes of the promoted 21002",
			"type :repoint");
	s.nodes[0].changes = 1;
	sim_run(&s, 1);
	assert_lacks(line_of(&s.w).todo, ":repoint");
	world_end(&s.w);
}

static void fail_over(struct sim *s)
{
	s->nodes[0].is_down = true;
	sim_promote(s, 1);
	for (int i = 0; i < SIM_SENTINELS; i++)
		sim_hello(&s->sentinels[i], 1, 8);
}

static void returning_old_master_is_not_treated_as_promoted(void **state)
{
	struct sim s = sim_new(3);

	(void)state;
	fail_over(&s);
	s.nodes[2].upstream = 1;
	sim_run(&s, 5);
	s.nodes[1].is_down = true;
	sim_start(&s, 0);
	sim_run(&s, 5);
	assert_string_equal(line_of(&s.w).state, "NO MASTER");
	blocked(&s.w, &action_repoint, 21001, "needs to be re-pointed");
	world_end(&s.w);
}

static void stranded_replica_advises_repoint(void **state)
{
	struct sim s = sim_new(4);

	(void)state;
	fail_over(&s);
	s.nodes[2].upstream = 1;
	for (int i = 0; i < SIM_SENTINELS; i++)
		s.sentinels[i].replicas &= ~(1u << 3);
	sim_run(&s, 40);
	assert_warning(
	    &s.w,
	    "replica 21004 still replicates from 21001, which is down, and no Sentinel lists it",
	    "type :repoint to make 21004 a replica of 21002");
	node_get(s.w.m, id_at(&s.w, 21002))->info.last_database = 5;
	node_get(s.w.m, id_at(&s.w, 21004))->config[CONFIG_DATABASES] = 2;
	assert_has(line_of(&s.w).todo, "raise databases");
	blocked(&s.w, &action_repoint, 21004, "cannot load the data");
	world_end(&s.w);
}

static void a_former_master_does_not_outrank_its_restarted_successor(void **state)
{
	struct sim s = sim_new(3);

	(void)state;
	fail_over(&s);
	s.nodes[2].upstream = 1;
	sim_run(&s, 10);
	s.nodes[1].is_down = true;
	sim_promote(&s, 2);
	for (int i = 0; i < SIM_SENTINELS; i++)
		sim_hello(&s.sentinels[i], 2, 9);
	sim_run(&s, 10);
	sim_start(&s, 2);
	sim_run(&s, 2);
	s.nodes[1].is_down = false; /* the same process: it was only cut off */
	sim_run(&s, 3);
	assert_lacks(line_of(&s.w).todo, ":repoint");
	blocked(&s.w, &action_repoint, 21003, "needs to be re-pointed");
	world_end(&s.w);
}

static void a_replica_that_skipped_commands_is_second_choice(void **state)
{
	struct sim s = sim_new(3);
	struct action *a;

	(void)state;
	s.nodes[0].is_down = true;
	s.nodes[1].priority = 10;
	sim_reset(&s);
	sim_run(&s, 90);
	node_get(s.w.m, id_at(&s.w, 21002))->sync.skipped = 2;
	node_get(s.w.m, id_at(&s.w, 21003))->sync.skipped = 1;
	a = open_on(&s.w, &action_repoint, 21002);
	assert_true(has_line(a, "master", "21003 is promoted"));
	assert_true(has_line(a, "data", "skipped commands"));
	action_free(a);
	world_end(&s.w);
}

static void the_dialog_warns_of_a_kubernetes_operator(void **state)
{
	struct sim s = sim_new(3);
	struct node_labels labels = {.failover_warning = (char[]){"may revert this"}};
	struct action *a;

	(void)state;
	s.nodes[0].is_down = true;
	sim_promote(&s, 1);
	sim_run(&s, 5);
	node_get(s.w.m, id_at(&s.w, 21002))->labels = &labels;
	a = open_on(&s.w, &action_repoint, 21002);
	node_get(s.w.m, id_at(&s.w, 21002))->labels = NULL;
	assert_true(has_line(a, "operator", "may revert this"));
	action_free(a);
	world_end(&s.w);
}

static void add_replica(struct sim *s)
{
	sim_start(s, 3);
	for (int i = 0; i < SIM_SENTINELS; i++)
		s->sentinels[i].replicas |= 1u << 3;
	sim_run(s, 3);
}

static void replaced_replica_advises_sentinel_reset(void **state)
{
	struct sim s = sim_new(3);

	(void)state;
	s.nodes[1].is_down = true;
	sim_run(&s, 5);
	sim_start(&s, 2); /* a restart is no replacement */
	sim_run(&s, 5);
	assert_string_equal(line_of(&s.w).todo, "start 21002; back up its data files first");
	sim_run(&s, 60);
	apply_local_facts(&s.w, ASK_ANSWER, id_at(&s.w, 21002),
			  (union local_facts){.answer = {ANSWER_GONE, "operator"}});
	assert_has(printed_plan(&s.w), "remove 127.0.0.1:21002 from the Sentinels");
	add_replica(&s);
	assert_has(line_of(&s.w).text, "a stale entry, because a new server has replaced it");
	assert_string_equal(line_of(&s.w).todo_brief, "type :reset to remove the entry of 21002");
	s.nodes[2].is_down = true;
	sim_run(&s, 5);
	assert_string_equal(line_of(&s.w).todo, "start 21003; back up its data files first");
	world_end(&s.w);
}

static void one_new_replica_does_not_make_two_entries_stale(void **state)
{
	struct sim s = sim_new(3);

	(void)state;
	s.nodes[1].is_down = s.nodes[2].is_down = true;
	sim_run(&s, 5);
	add_replica(&s);
	assert_string_equal(line_of(&s.w).todo,
			    "start 21002 and 21003; back up their data files first");
	world_end(&s.w);
}

static void an_alert_names_only_its_own_shard(void **state)
{
	struct world w = cluster_world();
	struct headline h;
	struct verdict v;

	(void)state;
	link_lost(&w, 7001);
	link_lost(&w, 7002);
	link_lost(&w, 7005);
	cluster_nodes(&w, 7003,
		      LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")
			  LINE_MASTER(CID1, 7001, "", ",fail?", 1, " 0-5460")
			      LINE_MASTER(CID2, 7002, "", ",fail?", 2, " 5461-10922"));
	tick(&w, 3000);
	for (int port = 7001; port <= 7002; port++) {
		health_group(w.m, group_of(&w, port), w.now, &v);
		headline_of_alert(w.m, only_deployment(&w), &v, w.now, &h);
		assert_string_equal(
		    h.todo, port == 7002 ? "start 127.0.0.1:7005; back up its data files first"
					 : "promote 127.0.0.1:7004 with TAKEOVER");
	}
	world_end(&w);
}

static void master_of_an_older_epoch_is_not_treated_as_promoted(void **state)
{
	struct sim s = sim_new(3);

	(void)state;
	s.nodes[0].is_down = true;
	sim_promote(&s, 1);
	s.sentinels[0].epoch = s.sentinels[1].epoch = 9;
	sim_hello(&s.sentinels[2], 1, 8);
	sim_run(&s, 5);
	assert_lacks(line_of(&s.w).todo, ":repoint");
	blocked(&s.w, &action_repoint, 21001, "needs to be re-pointed");
	world_end(&s.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(master_of_an_older_epoch_is_not_treated_as_promoted),
	    cmocka_unit_test(forgotten_replicas_advise_repoint),
	    cmocka_unit_test(manual_promotion_advises_repoint),
	    cmocka_unit_test(returning_old_master_is_not_treated_as_promoted),
	    cmocka_unit_test(stranded_replica_advises_repoint),
	    cmocka_unit_test(a_former_master_does_not_outrank_its_restarted_successor),
	    cmocka_unit_test(a_replica_that_skipped_commands_is_second_choice),
	    cmocka_unit_test(the_dialog_warns_of_a_kubernetes_operator),
	    cmocka_unit_test(replaced_replica_advises_sentinel_reset),
	    cmocka_unit_test(one_new_replica_does_not_make_two_entries_stale),
	    cmocka_unit_test(an_alert_names_only_its_own_shard),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
