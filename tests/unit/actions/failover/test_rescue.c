/* Tests the rescue after a master restarted empty: a replica with the data is promoted before it
 * resyncs. */
#include "config.h"

#include "tests/unit/helpers/takeovers.h"

static void master_with_keys(struct world *w, int port, int run, int uptime_s, int keys)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "uptime_in_seconds:%d\r\nloading:0\r\nrole:master\r\n%s# Keyspace\r\n"
			"db0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", run, uptime_s,
	      port == OLD ? LISTED(0, 21002, 10) LISTED(1, 21003, 10) : "", keys);
}

static void replica_with_keys(struct world *w, int port, int keys)
{
	infof(w, id_at(w, port),
	      INFO_HEAD
	      "uptime_in_seconds:900\r\nloading:0\r\nrole:slave\r\nmaster_host:127.0.0.1\r\n"
	      "master_port:21001\r\nmaster_link_status:down\r\nmaster_link_down_since_seconds:1\r\n"
	      "slave_repl_offset:10\r\nslave_priority:100\r\n# Keyspace\r\n"
	      "db0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", port, keys);
}

static void restart_master_empty(struct world *w)
{
	w->now += 6000;
	master_with_keys(w, OLD, OLD, 900, 5000);
	w->now += 1000;
	replica_with_keys(w, NEW, 0);
	replica_with_keys(w, OTHER, 5000);
	master_with_keys(w, OLD, 777, 1, 0);
}

static void replica_with_data_is_promoted_immediately(void **state)
{
	struct run r = {.w = standalone_world()};

	(void)state;
	restart_master_empty(&r.w);
	r.a = open_on(&r.w, &action_failover, OLD);
	assert_true(has_line(r.a, "urgent", "127.0.0.1:21003 still has 5000 keys, its master 0"));
	sent(r.a, &r.w);
	command_is(&r, OTHER, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	no_command(&r);
	r.w.now += 100;
	role_at(&r, OTHER, ROLE_MASTER, 0, 10);
	command_is(&r, OLD, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	command_is(&r, NEW, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	finish(&r);
}

/* The last replica with data resyncs while the dialog is open. */
static void rescue_is_refused_once_all_replicas_are_empty(void **state)
{
	struct run r = {.w = standalone_world()};

	(void)state;
	restart_master_empty(&r.w);
	r.a = open_on(&r.w, &action_failover, OLD);
	replica_with_keys(&r.w, OTHER, 0);
	assert_false(action_recheck(r.a, r.w.m, r.w.now));
	finish(&r);
}

static void rescue_with_sentinels_uses_sentinel_failover(void **state)
{
	struct world w = sentinel_world();
	struct action *a;

	(void)state;
	restart_master_empty(&w);
	a = open_on(&w, &action_failover, OLD);
	assert_string_equal(a->sheet.command, "SENTINEL FAILOVER mymaster");
	assert_false(a->by_commands);
	assert_int_equal(a->failover.offered_count, 0);
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replica_with_data_is_promoted_immediately),
	    cmocka_unit_test(rescue_is_refused_once_all_replicas_are_empty),
	    cmocka_unit_test(rescue_with_sentinels_uses_sentinel_failover),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
