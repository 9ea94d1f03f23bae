/* Tests what redoubt claims and offers on managed services and on other servers. */
#include "config.h"

#include "actions/action/action.h"
#include "analysis/failover/promotion_plan.h"
#include "model/server_kind.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/observe.h"

#define MANAGED "os:Amazon ElastiCache\r\n"

static struct world master_at(const char *host, const char *more)
{
	struct world w = world_new();
	uint32_t id = target_host(&w, host, 21001);

	link_state(&w, id, LINK_UP, NULL);
	infof(&w, id,
	      INFO_HEAD "role:master\r\nmaster_repl_offset:50\r\n" LISTED(0, 21002, 50) "%s",
	      "standalone", 1, more);
	return w;
}

static struct headline headline(const struct world *w)
{
	struct verdict v;
	struct headline h;

	health_deployment(w->m, only_deployment(w), w->now, &v);
	headline_of(w->m, only_deployment(w), &v, w->now, &h);
	return h;
}

static void provider_is_detected_from_info_or_host_name(void **state)
{
	static const char *const cases[][3] = {
	    {HOST, "os:Amazon MemoryDB\r\n", "MemoryDB"},
	    {HOST, "redis_build_id:0000000000000000000000000000000000000000\r\n",
	     "Redis Enterprise"},
	    {HOST, "rlec_version:7.4.2-54\r\n", "Redis Enterprise"},
	    {"shop.redis.cache.windows.net", "", "Azure"},
	    {"a.cache.amazonaws.com.example", "os:Linux 6.1.amzn2023\r\n", ""},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = master_at(cases[i][0], cases[i][1]);
		const char *name = deployment_provider(w.m, only_deployment(&w));

		assert_string_equal(name ? name : "", cases[i][2]);
		world_end(&w);
	}
}

static void unreachable_replica_of_managed_service_causes_no_warning(void **state)
{
	struct world w = master_at(HOST, MANAGED);

	(void)state;
	link_state(&w, id_at(&w, 21002), LINK_FAILED, "no route to host");
	assert_int_equal(headline(&w).health, HEALTH_OK);
	world_end(&w);
}

static struct headline after_crash(const char *more)
{
	struct world w = master_at(HOST, more);
	struct headline h;

	link_up(&w, 21002);
	link_refused(&w, 21001);
	tick(&w, 6000);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 2, HOST, 21001, 50,
			"master_link_status:down\r\nmaster_link_down_since_seconds:6\r\n");
	h = headline(&w);
	world_end(&w);
	return h;
}

static void failover_is_not_advised_for_managed_or_untested_servers(void **state)
{
	struct headline managed = after_crash(MANAGED);

	(void)state;
	assert_int_equal(after_crash("").key, HEADLINE_FAILOVER);
	assert_int_equal(after_crash("# KeyDB\r\n").key, HEADLINE_NO_KEY);
	assert_int_equal(managed.key, HEADLINE_NO_KEY);
	assert_int_equal(managed.health, HEALTH_CRITICAL);
	assert_string_equal(managed.todo, "leave the repair to ElastiCache");
}

static void assert_actions_warn(const char *info, const char *warning)
{
	struct world w = master_at(HOST, info);
	const struct action_context on = {.deployment_id = only_deployment(&w)->id,
					  .group_id = group_of(&w, 21001)->id,
					  .node_id = id_at(&w, 21001)};
	struct action *a = action_open(&action_bgsave, &on, w.m, NULL, w.now);
	const struct sheet_line *last;

	assert_true(action_applies(&action_failover, &on, w.m, w.now));
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	last = &a->sheet.lines[a->sheet.line_count - 1];
	assert_int_equal(last->health, HEALTH_WARNING);
	assert_has(last->text, warning);
	action_free(a);
	a = action_open(&action_failover, &on, w.m, NULL, w.now);
	assert_int_equal(strstr(a->blocked, "use its own failover") != NULL,
			 strcmp(info, MANAGED) == 0);
	action_free(a);
	world_end(&w);
}

static void actions_on_untested_servers_are_allowed_with_a_warning(void **state)
{
	(void)state;
	assert_actions_warn("kvrocks_version:2.13.0\r\n", "not tested on Kvrocks");
	assert_actions_warn(MANAGED, "ElastiCache manages these servers");
}

static void replica_with_most_records_is_promoted(void **state)
{
	struct world w = master_at(HOST, LISTED(1, 21003, 50) "kvrocks_version:2.13.0\r\n");
	struct promotion_plan plan;

	(void)state;
	link_refused(&w, 21001);
	tick(&w, 1000);
	for (int port = 21002; port <= 21003; port++) {
		link_up(&w, port);
		info_replica_as(&w, id_at(&w, port), "standalone", port, HOST, 21001, port,
				"kvrocks_version:2.13.0\r\nmaster_link_status:down\r\n");
	}
	promotion_plan_of(w.m, group_of(&w, 21001), 0, w.now, &plan);
	assert_int_equal(plan.candidate_id, id_at(&w, 21003));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replica_with_most_records_is_promoted),
	    cmocka_unit_test(provider_is_detected_from_info_or_host_name),
	    cmocka_unit_test(unreachable_replica_of_managed_service_causes_no_warning),
	    cmocka_unit_test(failover_is_not_advised_for_managed_or_untested_servers),
	    cmocka_unit_test(actions_on_untested_servers_are_allowed_with_a_warning),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
