/* Tests how the write pause of CLUSTER FAILOVER is reported. */
#include "config.h"

#include "analysis/health/availability.h"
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

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unpause_is_not_advised_during_cluster_failover),
	    cmocka_unit_test(pause_reason_from_info_is_preferred),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
