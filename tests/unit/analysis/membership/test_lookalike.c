/* When the plan asks whether two deployments are one, what waits for that, and what the answers do. */
#include "config.h"

#include "analysis/remedy/leads.h"
#include "features/doctor/doctor.h"
#include "model/plan/relation.h"
#include "model/sentinel/sides.h"
#include "model/store.h"
#include "tests/unit/helpers/told.h"

#define MASTER         21001
#define STRAY          21011
#define STRAY_SENTINEL 26011

static void lone_master_reports(struct world *w, int port, int uptime_s, int previous_id, int keys)
{
	infof(w, id_at(w, port),
	      INFO_HEAD
	      "uptime_in_seconds:%d\r\nrole:master\r\nconnected_slaves:0\r\n"
	      "master_replid:%040d\r\nmaster_replid2:%040d\r\nsecond_repl_offset:%d\r\n"
	      "master_repl_offset:100\r\n# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", port, uptime_s, port, previous_id, previous_id ? 50 : -1, keys);
}

/* Another mymaster, with one Sentinel and no replica. */
static void add_stray(struct world *w, int uptime_s, int keys)
{
	struct sentinel_instance master = instance("mymaster", STRAY, SFLAG_MASTER);
	uint32_t id = target(w, STRAY_SENTINEL);

	master.num_slaves = master.num_other_sentinels = 0;
	link_up(w, STRAY_SENTINEL);
	info_sentinel(w, id, STRAY_SENTINEL);
	listed(w, ASK_SENTINEL_MASTERS, id, NULL, &master, 1);
	listed(w, ASK_SENTINEL_REPLICAS, id, "mymaster", NULL, 0);
	listed(w, ASK_SENTINEL_SENTINELS, id, "mymaster", NULL, 0);
	link_up(w, STRAY);
	lone_master_reports(w, STRAY, uptime_s, 0, keys);
	tick(w, 100);
}

static void lose_replica(struct world *w)
{
	link_lost(w, 21003);
	tick(w, 5000);
	info_master(w, MASTER, 5000, LISTED(0, 21002, 5000));
}

static struct world world_with_stray(void)
{
	struct world w = sentinel_world();

	lose_replica(&w);
	add_stray(&w, 2, 10);
	return w;
}

static const struct deployment *deployment_at(const struct world *w, int port)
{
	return model_deployment(w->m, node_at(w, port)->deployment_id);
}

static bool has_step(const struct world *w, int port, enum plan_form form)
{
	const struct recovery_plan *plan = recovery_plan_of(w->m, deployment_at(w, port), w->now);

	for (size_t i = 0; i < plan->step_count; i++)
		if (plan->steps[i].form == form)
			return true;
	return false;
}

static size_t count_steps(const struct world *w, int port)
{
	return recovery_plan_of(w->m, deployment_at(w, port), w->now)->step_count;
}

static void answer(struct world *w, enum operator_answer kind)
{
	apply_local_facts(w, ASK_RELATION, id_at(w, STRAY),
			  (union local_facts){.relation = {kind, id_at(w, MASTER), "operator"}});
}

static struct verdict verdict_at(const struct world *w, int port)
{
	struct verdict v;

	health_deployment(w->m, deployment_at(w, port), w->now, &v);
	return v;
}

static void only_the_smaller_side_waits(void **state)
{
	struct world w = world_with_stray();

	(void)state;
	assert_int_equal(model_deployment_count(w.m), 2);
	assert_true(has_step(&w, STRAY, STEP_CONFIRM_SAME));
	assert_int_equal(count_steps(&w, STRAY), 1);
	assert_true(has_step(&w, MASTER, STEP_CONFIRM_SAME));
	assert_true(has_step(&w, MASTER, STEP_START));
	world_end(&w);
}

static void with_equal_sides_both_wait(void **state)
{
	struct world w = world_new();

	(void)state;
	for (int port = MASTER; port <= STRAY; port += STRAY - MASTER) {
		link_state(&w, target(&w, port), LINK_UP, NULL);
		lone_master_reports(&w, port, 2, 7, 10);
	}
	assert_int_equal(count_steps(&w, MASTER) + count_steps(&w, STRAY), 0);
	for (int port = MASTER; port <= STRAY; port += STRAY - MASTER)
		apply_local_facts(&w, ASK_REPLICAS, id_at(&w, port),
				  (union local_facts){.replicas = {1, true}});
	for (int port = MASTER; port <= STRAY; port += STRAY - MASTER) {
		assert_true(has_step(&w, port, STEP_CONFIRM_SAME));
		assert_false(has_step(&w, port, STEP_ADD_REPLICA));
	}
	answer(&w, ANSWER_SEPARATE);
	assert_true(has_step(&w, MASTER, STEP_ADD_REPLICA));
	world_end(&w);
}

static void there_is_no_question_unless_a_member_is_missing(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	add_stray(&w, 2, 10);
	assert_false(has_step(&w, MASTER, STEP_CONFIRM_SAME));
	assert_false(has_step(&w, STRAY, STEP_CONFIRM_SAME));
	world_end(&w);
}

static void a_master_that_ran_beside_the_lost_member_is_another_server(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	lose_replica(&w);
	add_stray(&w, 900, 10);
	assert_false(has_step(&w, MASTER, STEP_CONFIRM_SAME));
	assert_false(has_step(&w, STRAY, STEP_CONFIRM_SAME));
	world_end(&w);
}

static void a_dead_master_is_replaced_without_an_answer(void **state)
{
	struct world w = world_with_stray();

	(void)state;
	link_lost(&w, MASTER);
	assert_false(has_step(&w, MASTER, STEP_CONFIRM_SAME));
	assert_true(count_steps(&w, MASTER) > 0);
	world_end(&w);
}

static void the_question_changes_no_verdict_or_alert(void **state)
{
	struct world w = world_with_stray();
	const struct verdict ours = verdict_at(&w, MASTER), theirs = verdict_at(&w, STRAY);
	struct headline asked, answered;

	(void)state;
	headline_of_alert(w.m, deployment_at(&w, MASTER), &ours, w.now, &asked);
	answer(&w, ANSWER_SEPARATE);
	headline_of_alert(w.m, deployment_at(&w, MASTER), &ours, w.now, &answered);
	assert_string_equal(asked.todo, answered.todo);
	assert_string_equal(verdict_at(&w, MASTER).text, ours.text);
	assert_string_equal(verdict_at(&w, STRAY).text, theirs.text);
	world_end(&w);
}

static void the_smaller_sides_alert_names_the_question_that_its_step_waits_for(void **state)
{
	struct world w = world_with_stray();
	const struct verdict v = verdict_at(&w, STRAY);
	struct headline asked, answered;

	(void)state;
	headline_of_alert(w.m, deployment_at(&w, STRAY), &v, w.now, &asked);
	answer(&w, ANSWER_SEPARATE);
	headline_of_alert(w.m, deployment_at(&w, STRAY), &v, w.now, &answered);
	assert_has(asked.todo, "are one deployment");
	assert_lacks(answered.todo, "are one deployment");
	assert_string_equal(asked.state, answered.state);
	world_end(&w);
}

static void only_a_possible_member_keeps_min_replicas_up(void **state)
{
	static const int uptimes_s[] = {2, 900};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct world w = sentinel_world();

		lose_replica(&w);
		add_stray(&w, uptimes_s[i], 10);
		info_master(&w, MASTER, 5000,
			    LISTED(0, 21002, 5000) "min_slaves_good_slaves:0\r\n");
		assert_int_equal(has_step(&w, MASTER, STEP_LOWER_MIN_REPLICAS), i == 1);
		assert_int_equal(has_step(&w, MASTER, STEP_CONFIRM_SAME), i == 0);
		world_end(&w);
	}
}

static void a_separate_copy_does_not_keep_min_replicas_up(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target(&w, STRAY), LINK_UP, NULL);
	lone_master_reports(&w, STRAY, 900, MASTER, 10);
	link_state(&w, target(&w, MASTER), LINK_UP, NULL);
	infof(&w, id_at(&w, MASTER),
	      INFO_HEAD "role:master\r\nconnected_slaves:0\r\nmin_slaves_good_slaves:0\r\n"
			"master_replid:%040d\r\n",
	      "standalone", MASTER, MASTER);
	tick(&w, 6000);
	assert_false(has_step(&w, MASTER, STEP_LOWER_MIN_REPLICAS));
	assert_false(has_step(&w, MASTER, STEP_CONFIRM_ONLY));
	answer(&w, ANSWER_SEPARATE);
	assert_true(has_step(&w, MASTER, STEP_CONFIRM_ONLY));
	world_end(&w);
}

static void separate_ends_the_question_until_it_is_withdrawn(void **state)
{
	struct world w = world_with_stray();

	(void)state;
	answer(&w, ANSWER_SEPARATE);
	assert_false(has_step(&w, MASTER, STEP_CONFIRM_SAME));
	assert_false(has_step(&w, STRAY, STEP_CONFIRM_SAME));
	assert_true(count_steps(&w, STRAY) > 0);
	assert_null(group_with_same_name(w.m, group_of(&w, MASTER)));
	answer(&w, ANSWER_NONE);
	assert_true(has_step(&w, STRAY, STEP_CONFIRM_SAME));
	assert_int_equal(events_of(&w, EVENT_ANSWER), 1);
	assert_int_equal(events_of(&w, EVENT_ANSWER_OVER), 1);
	world_end(&w);
}

static void same_merges_them_until_it_is_withdrawn(void **state)
{
	struct world w = world_with_stray();

	(void)state;
	answer(&w, ANSWER_SAME);
	tick(&w, 1000);
	assert_true(deployment_is_declared(w.m, only_deployment(&w)));
	assert_int_equal(master_port(&w, only_deployment(&w)->groups[0]), MASTER);
	assert_string_equal(line_of(&w).state, "SPLIT BRAIN");
	assert_int_equal(model_failover_count(w.m), 0);
	assert_int_equal(events_of(&w, EVENT_DATA_LOST), 0);

	answer(&w, ANSWER_NONE);
	add_stray(&w, 3, 10);
	assert_int_equal(model_deployment_count(w.m), 2);
	assert_int_equal(group_of(&w, MASTER)->view_count, 3);
	assert_true(has_step(&w, STRAY, STEP_CONFIRM_SAME));
	world_end(&w);
}

static void the_next_session_has_the_answer(void **state)
{
	(void)state;
	for (enum operator_answer kind = ANSWER_SAME; kind <= ANSWER_SEPARATE; kind++) {
		struct world old = world_with_stray(), w = world_with_stray();

		answer(&old, kind);
		relations_import(w.m, old.m);
		tick(&w, 100);
		assert_int_equal(model_deployment_count(w.m), kind == ANSWER_SAME ? 1 : 2);
		assert_false(has_step(&w, MASTER, STEP_CONFIRM_SAME));
		world_end(&old);
		world_end(&w);
	}
}

static void the_status_line_says_that_a_new_master_is_empty(void **state)
{
	struct world w = world_new();
	const struct verdict healthy = {.health = HEALTH_OK};
	struct headline h;

	(void)state;
	add_stray(&w, 20, 0);
	headline_of_screen(w.m, only_deployment(&w), &healthy, NULL, w.now, &h);
	assert_has(h.text, "is empty, and was started 20 s ago");
	lone_master_reports(&w, STRAY, 21, 0, 1);
	headline_of_screen(w.m, only_deployment(&w), &healthy, NULL, w.now, &h);
	assert_lacks(h.text, "empty");
	world_end(&w);
}

/* Counts the doctor's advice and remedies that would add a member, or change the quorum. */
static size_t count_building_advice(const struct world *w, int port)
{
	static struct findings found;
	static struct leads leads;
	size_t count = 0;

	doctor_examine(w->m, deployment_at(w, port), w->now, NULL, &found);
	for (size_t i = 0; i < found.count; i++) {
		const char *advice = found.items[i].advice;

		count += strstr(advice, "add a replica") || strstr(advice, "run three") ||
			 strstr(advice, "missing Sentinels") || strstr(advice, "spread the nodes");
		leads.count = 0;
		leads_of_finding(w->m, deployment_at(w, port)->id, &found.items[i], &leads);
		for (size_t k = 0; k < leads.count; k++) {
			enum remedy_id id = leads.items[k].id;

			count += id == REMEDY_NEW_SERVER || id == REMEDY_NEW_SENTINEL ||
				 id == REMEDY_ADD_REPLICA || id == REMEDY_SET_QUORUM;
		}
	}
	return count;
}

static void the_doctor_waits_for_the_answer_too(void **state)
{
	struct world w = world_with_stray();

	(void)state;
	assert_int_equal(count_building_advice(&w, STRAY), 0);
	assert_true(count_building_advice(&w, MASTER) > 0);
	answer(&w, ANSWER_SEPARATE);
	assert_true(count_building_advice(&w, STRAY) > 0);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_the_smaller_side_waits),
	    cmocka_unit_test(with_equal_sides_both_wait),
	    cmocka_unit_test(there_is_no_question_unless_a_member_is_missing),
	    cmocka_unit_test(a_master_that_ran_beside_the_lost_member_is_another_server),
	    cmocka_unit_test(a_dead_master_is_replaced_without_an_answer),
	    cmocka_unit_test(the_question_changes_no_verdict_or_alert),
	    cmocka_unit_test(the_smaller_sides_alert_names_the_question_that_its_step_waits_for),
	    cmocka_unit_test(only_a_possible_member_keeps_min_replicas_up),
	    cmocka_unit_test(a_separate_copy_does_not_keep_min_replicas_up),
	    cmocka_unit_test(separate_ends_the_question_until_it_is_withdrawn),
	    cmocka_unit_test(same_merges_them_until_it_is_withdrawn),
	    cmocka_unit_test(the_next_session_has_the_answer),
	    cmocka_unit_test(the_status_line_says_that_a_new_master_is_empty),
	    cmocka_unit_test(the_doctor_waits_for_the_answer_too),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
