/* Tests what is said of writes that a cluster's master pauses for the replica that is to take over. */
#include "config.h"

#include "analysis/health/availability.h"
#include "tests/unit/helpers/observe.h"

static void says(struct world *w, const char *more)
{
	infof(w, id_at(w, 7001),
	      INFO_HEAD "role:master\r\nmaster_repl_offset:100\r\nblocked_clients:1\r\n%s",
	      "cluster", 7001, more);
}

/* Reports a held client, as CLIENT LIST shows it. INFO says nothing about pauses here. */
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

	availability_of_writes(w->m, group_of(w, 7001), w->now, &s);
	return s;
}

/* CLIENT UNPAUSE is no advice here: it would not end the pause, or would let writes through that are lost. */
static void a_failover_by_hand_is_no_forgotten_pause(void **state)
{
	struct world w = cluster_world();

	(void)state;
	says(&w, "");
	for (int second = 0; second <= 10; second++) {
		clients_wait(&w);
		says(&w, "");
		assert_int_equal(writes(&w).why, DENIED_PAUSE);
		assert_has(writes(&w).reason, "CLUSTER FAILOVER");
		assert_null(strstr(writes(&w).cure, "UNPAUSE"));
		w.now += 1000;
	}
	clients_wait(&w);
	assert_string_equal(writes(&w).reason, "paused by CLIENT PAUSE");
	assert_string_equal(writes(&w).cure, "end it by CLIENT UNPAUSE");
	world_end(&w);
}

/* Valkey 8.1 and later say in INFO why they pause. */
static void the_server_knows_best(void **state)
{
	struct world w = cluster_world();

	(void)state;
	says(&w, "paused_reason:client_pause\r\npaused_actions:write\r\n");
	assert_string_equal(writes(&w).reason, "paused by CLIENT PAUSE");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_failover_by_hand_is_no_forgotten_pause),
	    cmocka_unit_test(the_server_knows_best),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
