/* Tests how paused and refused writes are reported in a cluster. */
#include "config.h"

#include "analysis/health/availability.h"
#include "analysis/health/health.h"
#include "analysis/state/group_state.h"
#include "model/store.h"
#include "tests/unit/helpers/observe.h"

static void apply_master_info(struct world *w, const char *more)
{
	infof(w, id_at(w, 7001),
	      INFO_HEAD "role:master\r\nmaster_repl_offset:100\r\nblocked_clients:1\r\n%s",
	      "cluster", 7001, more);
}

/* Reports a paused client, as CLIENT LIST shows it. INFO has no pause fields here. */
static void clients_wait(struct world *w)
{
	struct clients_facts facts = {.blocked = 1, .postponed = 1};
	struct observation o = observe(w, ASK_CLIENTS, id_at(w, 7001));

	o.u.clients = &facts;
	apply(w, &o);
}

static struct availability writes(const struct world *w)
{
	struct availability s;

	availability_of_writes(w->m, group_of(w, 7001), &s);
	return s;
}

/* CLIENT UNPAUSE must not be advised: it would either have no effect or lose writes. */
static void unpause_is_not_advised_during_cluster_failover(void **state)
{
	struct world w = cluster_world();

	(void)state;
	apply_master_info(&w, "");
	for (int second = 0; second <= 10; second++) {
		clients_wait(&w);
		apply_master_info(&w, "");
		assert_int_equal(writes(&w).why, DENIED_PAUSE);
		assert_has(writes(&w).reason, "CLUSTER FAILOVER");
		assert_null(strstr(writes(&w).advice, "UNPAUSE"));
		w.now += 1000;
	}
	clients_wait(&w);
	assert_string_equal(writes(&w).reason, "paused by CLIENT PAUSE");
	assert_string_equal(writes(&w).advice, "end the pause with CLIENT UNPAUSE");
	world_end(&w);
}

/* Valkey 8.1 and later say in INFO why they pause. */
static void pause_reason_from_info_is_preferred(void **state)
{
	struct world w = cluster_world();

	(void)state;
	apply_master_info(&w, "paused_reason:client_pause\r\npaused_actions:write\r\n");
	assert_string_equal(writes(&w).reason, "paused by CLIENT PAUSE");
	world_end(&w);
}

/* The first shard has only just noticed that the master of the third one is down. */
static void outage_has_reason_and_age_of_one_master(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	struct availability dead;
	struct verdict verdict;

	(void)state;
	link_lost(&w, 7003);
	node_get(w.m, id_at(&w, 7003))->said_down = true;
	w.now += 3000;
	cluster_info(&w, 7001, false, 3);
	assert_int_equal(writes(&w).why, DENIED_CLUSTER);
	availability_of_writes(w.m, group_of(&w, 7003), &dead);
	health_deployment(w.m, d, w.now, &verdict);

	struct deployment_state counts = deployment_state_of(w.m, d);
	struct writes_state all = deployment_writes_state(w.m, d, &counts, &verdict, w.now);

	assert_true(dead.since_ms != 0);
	assert_int_equal(all.service.since_ms, dead.since_ms);
	assert_string_equal(all.service.reason, "1 of 3 masters is down; writes fail on 1 more");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unpause_is_not_advised_during_cluster_failover),
	    cmocka_unit_test(pause_reason_from_info_is_preferred),
	    cmocka_unit_test(outage_has_reason_and_age_of_one_master),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
