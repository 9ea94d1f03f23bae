/* Tests the advice beside a relative. tests/scenarios/rules follows whole plans. */
#include "analysis/health/health.h"
#include "analysis/plan/plan_text.h"
#include "analysis/status_line/headline.h"
#include "model/probe/probe.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/outage_follower.h"
#include "tests/unit/helpers/plan_steps.h"

#define FIRST_TWO 3U
#define LAST_TWO  6U

static const char *plans(const struct outage *o)
{
	static char text[8 * SENTENCE_BYTES];
	struct buf out = BUF_INIT;

	outage_print_plan(o, &out);
	text_format(text, sizeof(text), "%s", buf_str(&out));
	buf_free(&out);
	return text;
}

static enum health worst_health(const struct outage *o)
{
	enum health worst = HEALTH_OK;
	struct verdict v;

	FOR_EACH_DEPLOYMENT(d, o->w.m) {
		health_deployment(o->w.m, d, o->w.now, &v);
		worst = v.health > worst ? v.health : worst;
	}
	return worst;
}

static void relate(struct outage *o, int one, int other, enum operator_answer answer)
{
	apply_local_facts(
	    &o->w, ASK_RELATION, outage_node(o, one)->id,
	    (union local_facts){.relation = {answer, outage_node(o, other)->id, "operator"}});
	outage_run(o, 1);
}

/* db2 has left db1, and is a master. */
static void stage_clone(struct outage *o, int count)
{
	outage_init(o, KIND_REPLICATION, count, PERSISTS_SNAPSHOTS);
	outage_write(o, 0, 1000);
	outage_run(o, 100);
	outage_replicaof(o, 1, AS_MASTER);
	outage_run(o, 5);
}

static void write_to(struct outage *o, unsigned servers, int seconds)
{
	while (seconds-- > 0) {
		for (int i = 0; i < o->count; i++)
			if (servers & 1U << i)
				outage_write(o, i, 1);
		outage_run(o, 1);
	}
}

static void only_two_written_masters_are_a_warning(void **state)
{
	(void)state;
	for (unsigned written = 0; written <= FIRST_TWO; written++) {
		struct outage o;

		stage_clone(&o, 2);
		outage_watch_targets(&o, FIRST_TWO);
		write_to(&o, written, 4);
		assert_int_equal(worst_health(&o),
				 written == FIRST_TWO ? HEALTH_WARNING : HEALTH_OK);
		world_end(&o.w);
	}
}

static void separate_ends_the_warning(void **state)
{
	struct outage o;

	(void)state;
	stage_clone(&o, 2);
	outage_watch_targets(&o, FIRST_TWO);
	write_to(&o, FIRST_TWO, 3);
	assert_has(plans(&o), "decide whether the masters db2 and db1 are one deployment");
	relate(&o, 1, 0, ANSWER_SEPARATE);
	write_to(&o, FIRST_TWO, 2);
	assert_int_equal(worst_health(&o), HEALTH_OK);
	world_end(&o.w);
}

static void the_probe_is_no_client(void **state)
{
	struct outage o;

	(void)state;
	stage_clone(&o, 2);
	outage_watch_targets(&o, FIRST_TWO);
	outage_run(&o, 2);
	for (int i = 0; i < 2; i++) {
		struct observation probe = observe(&o.w, ASK_PROBE, outage_node(&o, i)->id);
		const struct probe_facts facts = {.news = PROBE_ON,
						  .group_id = outage_node(&o, i)->group_id};

		probe.u.probe = &facts;
		apply(&o.w, &probe);
	}
	write_to(&o, FIRST_TWO, 4);
	assert_int_equal(worst_health(&o), HEALTH_OK);
	world_end(&o.w);
}

/* Two masters with one history overwrite keys. Returns the worst health after five polls. */
static enum health health_at_rates(int writes, int hits)
{
	struct outage o = {.w = world_new()};

	for (int port = 7001; port <= 7002; port++)
		link_state(&o.w, target(&o.w, port), LINK_UP, NULL);
	for (int second = 0; second < 5; second++) {
		for (int port = 7001; port <= 7002; port++)
			infof(&o.w, id_at(&o.w, port),
			      INFO_HEAD
			      "connected_clients:3\r\nrdb_changes_since_last_save:%d\r\n"
			      "keyspace_hits:%d\r\nrole:master\r\nmaster_replid:%040d\r\n"
			      "master_replid2:%040d\r\nmaster_repl_offset:%d\r\n"
			      "second_repl_offset:50\r\n# Keyspace\r\ndb0:keys=9,expires=1\r\n",
			      "standalone", port, second * writes, second * hits, port, 1,
			      100 + second * 900);
		tick(&o.w, 1000);
	}
	enum health health = worst_health(&o);

	world_end(&o.w);
	return health;
}

static void the_probe_of_another_redoubt_is_no_client(void **state)
{
	(void)state;
	assert_int_equal(health_at_rates(10, 10), HEALTH_OK);
	assert_int_equal(health_at_rates(11, 10), HEALTH_WARNING);
	assert_int_equal(health_at_rates(10, 0), HEALTH_WARNING);
	assert_int_equal(health_at_rates(2, 2), HEALTH_WARNING);
}

static void demote_works_on_either_master(void **state)
{
	struct outage o;

	(void)state;
	stage_clone(&o, 2);
	outage_watch_targets(&o, FIRST_TWO);
	write_to(&o, FIRST_TWO, 3);
	for (int i = 0; i < 2; i++) {
		struct action *a = open_on(&o.w, &action_demote, 7001 + i);

		assert_int_equal(a->sheet.state, SHEET_CONFIRM);
		assert_int_equal(a->target_ids[0], outage_node(&o, i)->id);
		assert_int_equal(a->master_id, outage_node(&o, 1 - i)->id);
		assert_true(action_overwrites(a));
		action_free(a);
	}
	world_end(&o.w);
}

/* The same holds if redoubt saw the clone leave, so that all are in one deployment. */
static void separate_frees_the_promotion(void **state)
{
	(void)state;
	for (int is_watched = 0; is_watched < 2; is_watched++) {
		struct sheet_summary summary;
		struct outage o;

		outage_init(&o, KIND_REPLICATION, 3, PERSISTS_NOTHING);
		outage_write(&o, 0, 1000);
		outage_run(&o, 100);
		if (is_watched)
			outage_watch_targets(&o, FIRST_TWO | LAST_TWO);
		outage_run(&o, 3);
		outage_replicaof(&o, 1, AS_MASTER);
		write_to(&o, FIRST_TWO, 3);
		if (!is_watched)
			outage_watch_targets(&o, FIRST_TWO | LAST_TWO);
		outage_run(&o, 30);
		outage_fail(&o, 0, IS_STOPPED);
		outage_run(&o, 8);
		assert_has(plans(&o), "decide whether db2 has replaced db1");
		assert_has(plans(&o), "if they are separate, db3 becomes this group's master");
		assert_lacks(plans(&o), "] promote");
		struct action *a = open_on(&o.w, &action_failover, 7003);

		action_summarize(a, o.w.m, o.w.now, &summary);
		assert_int_equal(a->sheet.state, SHEET_CONFIRM);
		assert_has(summary.rows[SUMMARY_ADVICE].text, "127.0.0.1:7002 is already a master");
		action_free(a);
		relate(&o, 0, 1, ANSWER_SEPARATE);
		assert_has(plans(&o), "[promote, ready] promote db3");
		world_end(&o.w);
	}
}

/* Stops db1, and returns its status line while that has a countdown to a promotion. */
static const char *early_outage_line(struct outage *o)
{
	static char text[4 * SENTENCE_BYTES];
	struct headline h;
	struct verdict v;

	outage_fail(o, 0, IS_STOPPED);
	outage_run(o, 4);
	const struct deployment *d = model_deployment(o->w.m, outage_node(o, 0)->deployment_id);

	health_deployment(o->w.m, d, o->w.now, &v);
	headline_of(o->w.m, d, &v, o->w.now, &h);
	headline_join(&h, true, text, sizeof(text));
	assert_has(text, "NO MASTER");
	return text;
}

static void the_countdown_promotes_nothing_beside_a_relative(void **state)
{
	struct outage o;

	(void)state;
	stage_clone(&o, 3);
	outage_watch_targets(&o, FIRST_TWO | LAST_TWO);
	write_to(&o, LAST_TWO & FIRST_TWO, 3);
	assert_lacks(early_outage_line(&o), "promote");
	world_end(&o.w);
}

static void the_countdown_passes_over_a_replica_that_keeps_restarting(void **state)
{
	struct outage o;

	(void)state;
	outage_init(&o, KIND_REPLICATION, 3, PERSISTS_SNAPSHOTS);
	outage_write(&o, 0, 1000);
	outage_run(&o, 100);
	outage_watch(&o);
	for (int restarts = 0; restarts < 3; restarts++) {
		outage_run(&o, 3);
		outage_fail(&o, 1, IS_STOPPED);
		outage_run(&o, 2);
		outage_start(&o, 1, 0);
	}
	outage_run(&o, 5);
	assert_has(early_outage_line(&o), "if it stays down, promote 127.0.0.1:7003");
	world_end(&o.w);
}

static void the_fence_needs_an_answer_unless_all_replicas_respond(void **state)
{
	struct outage o;

	(void)state;
	outage_init(&o, KIND_REPLICATION, 2, PERSISTS_NOTHING);
	o.servers[0].min_replicas = 1;
	outage_run(&o, 100);
	outage_watch(&o);
	outage_run(&o, 3);
	o.servers[1].is_blocked = true;
	outage_run(&o, 20);
	assert_has(plans(&o), "lower min-replicas-to-write on db1");
	outage_fail(&o, 1, IS_CUT_OFF);
	outage_run(&o, 10);
	assert_has(plans(&o), "confirm that no replica of db1 was promoted");
	assert_lacks(plans(&o), "lower min-replicas-to-write on db1");
	outage_answer(&o, 0, ANSWER_ONLY);
	outage_run(&o, 2);
	assert_has(plans(&o), "lower min-replicas-to-write on db1");
	/* An answer does not outweigh what redoubt sees. */
	outage_replicaof(&o, 1, AS_MASTER);
	outage_reconnect(&o, 1);
	outage_run(&o, 3);
	assert_lacks(plans(&o), "lower min-replicas-to-write on db1");
	world_end(&o.w);
}

static void a_failover_is_not_aborted_beside_a_relative(void **state)
{
	struct world w = world_new();
	struct buf text = BUF_INIT;

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_replica_as(&w, id_at(&w, 21001), "standalone", 21001, HOST, 21002, 5000,
			"master_link_status:down\r\nmaster_sync_in_progress:0\r\n"
			"master_failover_state:failover-in-progress\r\n");
	link_refused(&w, 21002);
	target(&w, 21003);
	link_up(&w, 21003);
	infof(&w, id_at(&w, 21003),
	      INFO_HEAD "role:master\r\nconnected_slaves:0\r\nmaster_replid:%040d\r\n"
			"master_replid2:%040d\r\nmaster_repl_offset:6000\r\n"
			"second_repl_offset:5001\r\n",
	      "standalone", 21003, 2, 1);
	tick(&w, 1000);
	output_plan_text(
	    &(struct text_page){.format = {.m = w.m, .now_ms = w.now},
				.d = model_deployment(w.m, node_at(&w, 21001)->deployment_id),
				.out = &text});
	assert_lacks(buf_str(&text), "ABORT");
	assert_has(buf_str(&text), "1. decide whether 127.0.0.1:21003 has replaced");
	buf_free(&text);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_two_written_masters_are_a_warning),
	    cmocka_unit_test(separate_ends_the_warning),
	    cmocka_unit_test(the_probe_is_no_client),
	    cmocka_unit_test(the_probe_of_another_redoubt_is_no_client),
	    cmocka_unit_test(demote_works_on_either_master),
	    cmocka_unit_test(separate_frees_the_promotion),
	    cmocka_unit_test(the_countdown_promotes_nothing_beside_a_relative),
	    cmocka_unit_test(the_countdown_passes_over_a_replica_that_keeps_restarting),
	    cmocka_unit_test(the_fence_needs_an_answer_unless_all_replicas_respond),
	    cmocka_unit_test(a_failover_is_not_aborted_beside_a_relative),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
