/* Addresses that have never answered, and names that lead to a member. */
#include "config.h"

#include "model/known_server.h"
#include "tests/unit/helpers/told.h"
#include "tests/unit/helpers/plan_steps.h"

#include "analysis/health/availability.h"
#include "analysis/host/zone.h"
#include "features/maintenance/rejoin.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/sentinel/repoint_plan.h"
#include "model/address.h"
#include "model/history/import_copies.h"
#include "model/store.h"

enum { MASTER = 21001, REPLICA = 21002, WRONG = 21009 };

static const struct recovery_plan *plan_at(const struct world *w, int port)
{
	return recovery_plan_of(w->m, model_deployment(w->m, node_at(w, port)->deployment_id),
				w->now);
}

static bool is_mere(const struct world *w, int port)
{
	return node_is_mere_address(w->m, node_at(w, port));
}

static struct plan_text first_step(const struct world *w, int port)
{
	const struct format_ctx s = {.m = w->m, .now_ms = w->now};
	struct plan_text text;

	assert_true(plan_at(w, port)->step_count > 0);
	plan_describe(&s, plan_at(w, port)->steps, &text);
	return text;
}

/* --- standalone replication ------------------------------------------------------------------- */

static void poll_unlinked_replica(struct world *w, int down_s, int keys)
{
	infof(w, id_at(w, REPLICA),
	      INFO_HEAD "uptime_in_seconds:100\r\n# Replication\r\nrole:slave\r\n"
			"master_host:" HOST "\r\nmaster_port:%d\r\nmaster_link_status:down\r\n"
			"master_link_down_since_seconds:%d\r\nmaster_sync_in_progress:0\r\n"
			"slave_repl_offset:0\r\nslave_priority:100\r\nmaster_replid:%040d\r\n"
			"# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", REPLICA, WRONG, down_s, 2, keys);
}

static struct world replica_of_silent_address(int down_s, int keys)
{
	struct world w = world_new();

	target(&w, REPLICA);
	link_up(&w, REPLICA);
	poll_unlinked_replica(&w, down_s, keys);
	link_refused(&w, WRONG);
	tick(&w, 1000);
	poll_unlinked_replica(&w, down_s, keys);
	return w;
}

static void a_link_or_data_shows_a_server(void **state)
{
	static const struct {
		int down_s, keys;
		bool is_mere;
	} cases[] = {{-1, 0, true}, {5, 0, false}, {-1, 10, false}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = replica_of_silent_address(cases[i].down_s, cases[i].keys);

		assert_int_equal(is_mere(&w, WRONG), cases[i].is_mere);
		world_end(&w);
	}
}

static void a_server_stays_known_when_its_replica_restarts_empty(void **state)
{
	struct world w = replica_of_silent_address(5, 10);

	(void)state;
	poll_unlinked_replica(&w, -1, 0);
	assert_false(is_mere(&w, WRONG));
	world_end(&w);
}

static void a_wrong_replicaof_is_checked_first_and_its_files_are_kept(void **state)
{
	struct world w = replica_of_silent_address(-1, 0);
	const struct plan_text text = first_step(&w, REPLICA);
	struct availability writes;

	(void)state;
	availability_of_writes(w.m, group_of(&w, REPLICA), &writes);
	assert_int_equal(writes.state, AVAILABILITY_UNKNOWN);
	assert_critical(&w, "NO ANSWER", "has never answered", "check the address");
	assert_has(text.reason, "replicaof of " HOST ":21002");
	assert_null(strstr(text.answers[0].consequence, "continue with"));
	assert_int_equal(plan_at(&w, REPLICA)->steps[0].form, STEP_START_MASTER);
	assert_true(plan_step_keeps_files(plan_at(&w, REPLICA)->steps));
	world_end(&w);
}

static void a_replica_with_data_but_no_link_has_its_address_checked(void **state)
{
	struct world w = replica_of_silent_address(-1, 10);
	struct world named = replica_of_silent_address(-1, 10);

	(void)state;
	assert_critical(&w, "NO MASTER", "has never answered", "check the address");
	assert_has(first_step(&w, REPLICA).reason, "replicaof of " HOST ":21002");
	target(&named, WRONG); /* the operator names it too */
	tick(&named, 0);
	assert_lacks(first_step(&named, REPLICA).reason, "never answered");
	const struct recovery_plan *plan = plan_at(&w, REPLICA), *usual = plan_at(&named, REPLICA);

	assert_int_equal(plan->step_count, usual->step_count);
	for (size_t i = 0; i < plan->step_count; i++)
		assert_int_equal(plan->steps[i].form, usual->steps[i].form);
	world_end(&named);
	world_end(&w);
}

/* The link that ended 5 s ago may have been the link to the real master. */
static void a_lone_replica_has_its_address_checked_before_its_promotion(void **state)
{
	struct world w = replica_of_silent_address(5, 10);

	(void)state;
	assert_int_equal(plan_at(&w, REPLICA)->steps[0].form, STEP_PROMOTE);
	assert_has(first_step(&w, REPLICA).text, "if " HOST ":21009 was its master");
	assert_has(first_step(&w, REPLICA).reason, "replicaof of " HOST ":21002");
	target(&w, WRONG);
	tick(&w, 0);
	assert_lacks(first_step(&w, REPLICA).reason, "never answered");
	world_end(&w);
}

static void no_empty_replica_is_promoted_beside_a_running_master(void **state)
{
	struct world w = replica_of_silent_address(-1, 0);

	(void)state;
	target(&w, MASTER);
	link_up(&w, MASTER);
	info_master(&w, MASTER, 100, "");
	node_get(w.m, id_at(&w, WRONG))->answer.kind = ANSWER_GONE;
	tick(&w, 1000);
	assert_int_equal(plan_at(&w, REPLICA)->step_count, 1);
	assert_int_equal(plan_at(&w, REPLICA)->steps[0].about.kind, PROBLEM_CUT_OFF);
	world_end(&w);
}

/* --- a lone target ---------------------------------------------------------------------------- */

static bool plan_starts(const struct world *w, int port)
{
	const struct recovery_plan *plan = plan_at(w, port);

	for (size_t i = 0; i < plan->step_count; i++)
		if (plan->steps[i].kind == PLAN_START)
			return true;
	return false;
}

static void a_lone_target_is_started_only_if_the_history_knows_it(void **state)
{
	struct world old = world_new(), w = world_new();

	(void)state;
	target(&old, WRONG);
	link_refused(&old, WRONG);
	assert_false(plan_starts(&old, WRONG));
	link_up(&old, WRONG);
	info_sentinel(&old, id_at(&old, WRONG), WRONG);
	target(&w, WRONG);
	assert_true(import_copies(w.m, old.m, 0, 0));
	link_refused(&w, WRONG);
	assert_true(plan_starts(&w, WRONG));
	world_end(&old);
	world_end(&w);
}

/* --- Sentinels -------------------------------------------------------------------------------- */

static struct world sentinel_with_other_master(const char *run_id)
{
	struct world w = sentinel_world();
	struct sentinel_instance f = instance("mymaster", WRONG, SFLAG_MASTER | SFLAG_S_DOWN);

	snprintf(f.run_id, sizeof(f.run_id), "%s", run_id);
	for (int i = 0; i < 2; i++) {
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26003), NULL, &f, 1);
		link_refused(&w, WRONG);
		tick(&w, 1000);
	}
	return w;
}

static bool has_split_brain(const struct world *w)
{
	struct agreement a;

	agreement_of(w->m, group_of(w, MASTER), w->now, &a);
	assert_false(a.agree);
	return a.split_brain;
}

static void an_outdated_address_is_no_second_master(void **state)
{
	struct world w = sentinel_with_other_master("");
	struct repoint_plan repoint;
	struct rejoin peer = {.state = REJOIN_READY};

	(void)state;
	assert_false(has_split_brain(&w));
	assert_int_equal(plan_at(&w, MASTER)->step_count, 1);
	assert_int_equal(plan_at(&w, MASTER)->steps[0].form, STEP_REPOINT);
	assert_has(first_step(&w, MASTER).reason, "Sentinel " HOST ":26003");
	repoint_plan_of(w.m, group_of(&w, MASTER), &repoint);
	assert_int_not_equal(repoint.obstacle, REPOINT_FOREIGN);
	rejoin_check_sentinel(w.m, group_of(&w, MASTER), node_at(&w, 26001), &peer);
	assert_true(peer.state < REJOIN_WAITS);
	world_end(&w);
}

static void a_master_that_its_sentinel_has_reached_is_one(void **state)
{
	struct world w = sentinel_with_other_master(CID1);

	(void)state;
	assert_true(has_split_brain(&w));
	world_end(&w);
}

/* --- names ------------------------------------------------------------------------------------ */

static void resolve(struct world *w, const char *host, const char *arg, const char *addrs)
{
	struct observation o = observe(w, ASK_RESOLVED, find_at(w, host, 26379)->id);

	o.arg = arg;
	o.u.addrs = addrs;
	apply(w, &o);
}

static void fail_at(struct world *w, const char *host, const char *addrs)
{
	resolve(w, host, NULL, addrs);
	link_state(w, find_at(w, host, 26379)->id, LINK_FAILED, "no connection");
}

/* The target db1, and a Sentinel that its peer lists as db1.example.org. */
static struct world sentinel_with_two_names(void)
{
	struct world w = sentinel_world();
	struct sentinel_instance f = instance("peer", 26379, SFLAG_SENTINEL | SFLAG_S_DOWN);

	f.addr = at_host("db1.example.org", 26379);
	snprintf(f.run_id, sizeof(f.run_id), "%s", CID1);
	target_host(&w, "db1", 26379);
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", &f, 1);
	return w;
}

static void a_dead_target_is_the_member_with_its_address(void **state)
{
	static const char *const names[] = {"db1", "db1.example.org"};

	(void)state;
	for (int first = 0; first < 2; first++) {
		struct world w = sentinel_with_two_names();

		fail_at(&w, names[first], "10.0.0.1");
		fail_at(&w, names[!first], "10.0.0.1");
		assert_ptr_equal(find_at(&w, names[0], 26379), find_at(&w, names[1], 26379));
		assert_true(find_at(&w, names[0], 26379)->is_sentinel);
		assert_string_equal(find_at(&w, names[0], 26379)->addr.host, names[1]);
		world_end(&w);
	}
}

/* Its later entries name both nodes. */
static void a_recording_of_2_0_keeps_both_names(void **state)
{
	struct world w = sentinel_with_two_names();

	(void)state;
	w.m->rules = RULES_1_8;
	fail_at(&w, "db1", "10.0.0.1");
	fail_at(&w, "db1.example.org", "10.0.0.1");
	assert_ptr_not_equal(find_at(&w, "db1", 26379), find_at(&w, "db1.example.org", 26379));
	world_end(&w);
}

static void a_shared_proxy_joins_no_servers(void **state)
{
	struct world w = sentinel_with_two_names();

	(void)state;
	target_host(&w, "db2", 26379);
	resolve(&w, "db2", NULL, "10.0.0.1");
	fail_at(&w, "db1", "10.0.0.1");
	fail_at(&w, "db1.example.org", "10.0.0.1");
	assert_ptr_not_equal(find_at(&w, "db1", 26379), find_at(&w, "db1.example.org", 26379));
	world_end(&w);
}

static void a_target_is_in_the_zone_of_its_announced_name(void **state)
{
	struct world w = sentinel_with_two_names();

	(void)state;
	model_add_zone(w.m, &(struct zone){.name = "a", .pattern = "10.0.0.0/24"});
	model_add_zone(w.m, &(struct zone){.name = "b", .pattern = "10.0.1.0/24"});
	fail_at(&w, "db1", "10.0.0.1");
	fail_at(&w, "db1.example.org", "10.0.0.1");
	assert_string_equal(zone_of(w.m, find_at(&w, "db1", 26379)), "a");
	/* The target is only a forwarder now. */
	resolve(&w, "db1", RESOLVED_ANNOUNCED, "10.0.1.1");
	assert_string_equal(zone_of(w.m, find_at(&w, "db1", 26379)), "b");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_link_or_data_shows_a_server),
	    cmocka_unit_test(a_server_stays_known_when_its_replica_restarts_empty),
	    cmocka_unit_test(a_wrong_replicaof_is_checked_first_and_its_files_are_kept),
	    cmocka_unit_test(a_replica_with_data_but_no_link_has_its_address_checked),
	    cmocka_unit_test(a_lone_replica_has_its_address_checked_before_its_promotion),
	    cmocka_unit_test(no_empty_replica_is_promoted_beside_a_running_master),
	    cmocka_unit_test(a_lone_target_is_started_only_if_the_history_knows_it),
	    cmocka_unit_test(an_outdated_address_is_no_second_master),
	    cmocka_unit_test(a_master_that_its_sentinel_has_reached_is_one),
	    cmocka_unit_test(a_dead_target_is_the_member_with_its_address),
	    cmocka_unit_test(a_recording_of_2_0_keeps_both_names),
	    cmocka_unit_test(a_shared_proxy_joins_no_servers),
	    cmocka_unit_test(a_target_is_in_the_zone_of_its_announced_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
