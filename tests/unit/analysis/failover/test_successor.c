/* Tests whether clients would be worse off with a replica as master. */
#include "config.h"

#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/config_said.h"
#include "analysis/failover/successor.h"
#include "analysis/health/availability.h"
#include "model/acl_users.h"

/* Parts of the INFO of a master and its two replicas. */
#define HEAD "# Server\r\nredis_version:7.0.15\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"
#define MEMORY_INFO(used, not_counted, limit, policy)                                              \
	"used_memory:" #used "\r\nmem_not_counted_for_evict:" #not_counted "\r\nmaxmemory:" #limit \
	"\r\nmaxmemory_policy:" policy "\r\n"
#define KEYS(all, expire) "# Keyspace\r\ndb0:keys=" #all ",expires=" #expire ",avg_ttl=0\r\n"
#define DATA              KEYS(30000, 0)

static void master_info(struct world *w, int64_t offset, const char *more)
{
	infof(w, id_at(w, 21001),
	      HEAD "# Replication\r\nrole:master\r\n" LISTED(0, 21002, 5000)
		  LISTED(1, 21003, 5000) "master_replid:%040d\r\nmaster_repl_offset:%lld\r\n%s",
	      21001, 1, (long long)offset, more);
}

static void replica_info(struct world *w, int port, const char *link, const char *more)
{
	infof(w, id_at(w, port),
	      HEAD "# Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n"
		   "%sslave_repl_offset:5000\r\nslave_priority:100\r\n%s",
	      port, link, more);
}

static struct world group_of_three(const char *master, const char *replica)
{
	struct world w = world_new();
	target(&w, 21001);
	link_up(&w, 21001);
	master_info(&w, 5000, master);
	for (int port = 21002; port <= 21003; port++) {
		link_up(&w, port);
		replica_info(&w, port, INFO_LINKED, replica);
	}
	return w;
}

static struct successor evaluate(const struct world *w, bool with_master)
{
	struct successor s;
	successor_of(w->m, only_deployment(w)->groups[0], node_at(w, 21002), with_master, &s);
	return s;
}

static void assert_successor(const struct world *w, enum successor_state state, const char *text)
{
	struct successor s = evaluate(w, true);
	assert_string_equal(s.text, text);
	assert_int_equal(s.state, state);
}

static void assert_successor_for(const char *master, const char *replica,
				 enum successor_state state, const char *text)
{
	struct world w = group_of_three(master, replica);
	assert_successor(&w, state, text);
	world_end(&w);
}

static void too_low_maxclients_is_reported(void **state)
{
	(void)state;
	assert_successor_for(
	    "connected_clients:900\r\nmaxclients:10000\r\n", "maxclients:500\r\n", SUCCESSOR_WORSE,
	    "would refuse clients: its maxclients is 500, and the master has 900 clients");
	assert_successor_for("connected_clients:400\r\nmaxclients:10000\r\n", "maxclients:500\r\n",
			     SUCCESSOR_FINE, "");
	assert_successor_for("connected_clients:900\r\nmaxclients:500\r\n", "maxclients:500\r\n",
			     SUCCESSOR_FINE, "");
}

static void reserved_connections_leave_less_room(void **state)
{
	struct world w = group_of_three("connected_clients:400\r\nmaxclients:500\r\n",
					"maxclients:500\r\nconnected_priority_clients:0\r\n");

	(void)state;
	apply_config_reply(&w, 21002, "priority-subnets", "10.0.0.0/8");
	apply_config_reply(&w, 21002, "maxclients-reserved", "50");
	assert_successor(&w, SUCCESSOR_FINE, "");
	apply_config_reply(&w, 21002, "maxclients-reserved", "200");
	assert_successor(&w, SUCCESSOR_WORSE,
			 "would refuse clients: its maxclients is 500, partly reserved, and the "
			 "master has 400 clients");
	world_end(&w);
}

static void missing_password_and_keyspace_events_are_reported(void **state)
{
	struct world w = group_of_three("connected_clients:3\r\n", "");
	const struct link_facts open = {.state = LINK_UP, .open = true};
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21002));

	(void)state;
	apply_config_reply(&w, 21001, "notify-keyspace-events", "xE");
	apply_config_reply(&w, 21002, "notify-keyspace-events", "");
	assert_successor(&w, SUCCESSOR_HAS_DRAWBACK,
			 "would send no keyspace events, unlike the master");
	link_lost(&w, 21002);
	o.u.link = &open;
	apply(&w, &o);
	replica_info(&w, 21002, INFO_LINKED, "");
	assert_successor(&w, SUCCESSOR_WORSE,
			 "would refuse clients that send the master's password: it has none");
	world_end(&w);
}

static void missing_acl_user_is_reported(void **state)
{
	struct world w = group_of_three("connected_clients:3\r\n", "");
	struct buf list = BUF_INIT;

	(void)state;
	assert_true(acl_users_need_poll(w.m, node_at(&w, 21001)));
	apply_array_reply(&w, 21001, ASK_USERS, "default");
	assert_false(acl_users_need_poll(w.m, node_at(&w, 21002)));
	apply_array_reply(&w, 21001, ASK_USERS, "admin,billing,default");
	assert_true(acl_users_need_poll(w.m, node_at(&w, 21002)));
	assert_false(settings_are_read(node_at(&w, 21001)));
	apply_array_reply(&w, 21002, ASK_USERS, NULL);
	assert_successor(&w, SUCCESSOR_FINE, "");
	apply_array_reply(&w, 21002, ASK_USERS, "bill,default");
	assert_successor(&w, SUCCESSOR_HAS_DRAWBACK,
			 "lacks its master's user admin: a client with that user would be refused");
	add_clients(&list, 1, 2, "invoices", "user=billing");
	apply_client_list(&w, 21001, NULL, &list);
	assert_successor(&w, SUCCESSOR_WORSE,
			 "would refuse the logins of invoices: it has no user billing");
	apply_array_reply(&w, 21002, ASK_USERS, "admin,billing,default,extra");
	assert_successor(&w, SUCCESSOR_FINE, "");
	world_end(&w);
}

/* --- memory ----------------------------------------------------------------------------------- */

static void data_above_maxmemory_is_reported(void **state)
{
	(void)state;
	assert_successor_for(MEMORY_INFO(34000000, 0, 60000000, "noeviction") DATA,
			     MEMORY_INFO(34000000, 0, 60000000, "noeviction") DATA, SUCCESSOR_FINE,
			     "");
	assert_successor_for(MEMORY_INFO(34000000, 0, 60000000, "noeviction") DATA,
			     MEMORY_INFO(34000000, 0, 20000000, "noeviction") DATA, SUCCESSOR_WORSE,
			     "would refuse every write: its maxmemory is 19 MB (noeviction), but "
			     "the data takes 32 MB");
	/* Memory that the server does not count for maxmemory does not matter:
	 * evict.c:getMaxmemoryState. */
	assert_successor_for(MEMORY_INFO(34000000, 0, 0, "noeviction") DATA,
			     MEMORY_INFO(34000000, 15000000, 30000000, "noeviction") DATA,
			     SUCCESSOR_FINE, "");
	/* The replica has just copied the data, and still has the copy in a buffer. */
	assert_successor_for(MEMORY_INFO(17000000, 0, 0, "noeviction") DATA,
			     MEMORY_INFO(34000000, 0, 20000000, "noeviction") DATA, SUCCESSOR_FINE,
			     "");
	assert_successor_for(MEMORY_INFO(34000000, 0, 60000000, "allkeys-lru") DATA,
			     MEMORY_INFO(34000000, 0, 20000000, "allkeys-lru") DATA,
			     SUCCESSOR_WORSE,
			     "would evict 13 MB, some 12k of 30k keys: its maxmemory is 19 MB, but "
			     "the data takes 32 "
			     "MB");
}

static void volatile_policy_evicts_only_keys_with_ttl(void **state)
{
	(void)state;
	assert_successor_for(DATA, MEMORY_INFO(34000000, 0, 20000000, "volatile-lru") DATA,
			     SUCCESSOR_WORSE,
			     "would refuse every write: its maxmemory is 19 MB (volatile-lru, no "
			     "key expires), but the data takes 32 MB");
	assert_successor_for(KEYS(30000, 20000),
			     MEMORY_INFO(34000000, 0, 20000000, "volatile-lru") KEYS(30000, 20000),
			     SUCCESSOR_WORSE,
			     "would evict 13 MB, some 12k of 30k keys: its maxmemory is 19 MB, but "
			     "the data takes 32 "
			     "MB");
	assert_successor_for(
	    KEYS(30000, 3000), MEMORY_INFO(34000000, 0, 20000000, "volatile-lru") KEYS(30000, 3000),
	    SUCCESSOR_WORSE,
	    "would evict all 3.0k keys that expire, and refuse every write: its maxmemory "
	    "is 19 MB, but the data takes 32 MB");
}

/* A smaller maxmemory is no reason to refuse a switchover while the data fits. */
static void nearly_full_replica_is_only_a_drawback(void **state)
{
	(void)state;
	assert_successor_for(
	    MEMORY_INFO(34000000, 0, 60000000, "noeviction") DATA,
	    MEMORY_INFO(34000000, 0, 36000000, "noeviction") DATA, SUCCESSOR_HAS_DRAWBACK,
	    "has room for 1.9 MB more until it refuses writes: its maxmemory is 34 MB, the old "
	    "master's 57 MB");
	assert_successor_for(
	    MEMORY_INFO(34000000, 0, 0, "noeviction") DATA,
	    MEMORY_INFO(34000000, 0, 36000000, "allkeys-lru") DATA, SUCCESSOR_HAS_DRAWBACK,
	    "has room for 1.9 MB more until it evicts keys: its maxmemory is 34 MB, the "
	    "old master has no limit");
	assert_successor_for(MEMORY_INFO(34000000, 0, 60000000, "noeviction") DATA,
			     MEMORY_INFO(34000000, 0, 50000000, "noeviction") DATA, SUCCESSOR_FINE,
			     "");
}

/* A cache is always full, and its replica uses slightly more or less memory than the master. */
static void full_cache_tolerates_small_memory_difference(void **state)
{
	(void)state;
	assert_successor_for(MEMORY_INFO(60000000, 0, 60000000, "allkeys-lru") DATA,
			     MEMORY_INFO(61500000, 0, 60000000, "allkeys-lru") DATA, SUCCESSOR_FINE,
			     "");
	assert_successor_for(MEMORY_INFO(60000000, 0, 60000000, "allkeys-lru") DATA,
			     MEMORY_INFO(60000000, 0, 59800000, "allkeys-lru") DATA, SUCCESSOR_FINE,
			     "");
	assert_successor_for(
	    MEMORY_INFO(60000000, 0, 60000000, "allkeys-lru") DATA,
	    MEMORY_INFO(60000000, 0, 50000000, "allkeys-lru") DATA, SUCCESSOR_WORSE,
	    "would evict 9.5 MB, some 5.0k of 30k keys: its maxmemory is 48 MB, but the data takes "
	    "57 MB");
}

/* A replica that refuses writes is no worse than a master that does so already. */
static void refusing_writes_like_master_is_only_a_drawback(void **state)
{
	(void)state;
	assert_successor_for(
	    MEMORY_INFO(34000000, 0, 20000000, "noeviction") DATA,
	    MEMORY_INFO(34000000, 0, 20000000, "noeviction") DATA, SUCCESSOR_HAS_DRAWBACK,
	    "would refuse every write, as the master does now: its maxmemory is 19 MB "
	    "(noeviction), but the data takes 32 MB");
}

/* --- keys ------------------------------------------------------------------------------------- */

static void missing_keys_are_reported(void **state)
{
	struct world w;
	(void)state;
	assert_successor_for(DATA, KEYS(20000, 0), SUCCESSOR_WORSE, "has only 20k of 30k keys");
	assert_successor_for(DATA, "# Stats\r\nevicted_keys:10000\r\n" KEYS(20000, 0),
			     SUCCESSOR_WORSE,
			     "has only 20k of 30k keys: it evicted 10k for its own maxmemory");
	assert_successor_for(DATA, KEYS(0, 0), SUCCESSOR_WORSE,
			     "is empty, and has none of 30k keys");
	assert_successor_for(DATA, KEYS(29900, 0), SUCCESSOR_FINE, "");
	assert_successor_for(DATA, KEYS(31000, 0), SUCCESSOR_FINE, "");
	/* A difference in keys with a TTL is ignored, unless the replica has evicted keys. */
	assert_successor_for(KEYS(30000, 15000), KEYS(20000, 5000), SUCCESSOR_FINE, "");
	assert_successor_for(KEYS(30000, 15000),
			     "# Stats\r\nevicted_keys:10000\r\n" KEYS(20000, 5000), SUCCESSOR_WORSE,
			     "has only 20k of 30k keys: it evicted 10k for its own maxmemory");
	/* The missing keys were written between the two polls, or are not replicated yet. */
	w = group_of_three(DATA, KEYS(20000, 0));
	master_info(&w, 5000 + 10000 * 40, DATA);
	assert_successor(&w, SUCCESSOR_FINE, "");
	world_end(&w);
}

/* --- min-replicas-to-write -------------------------------------------------------------------- */

static void unmet_min_replicas_to_write_is_reported(void **state)
{
	struct world w = group_of_three("", "min_slaves_good_slaves:0\r\n");
	(void)state;
	assert_true(server_config_matters(w.m, node_at(&w, 21002), CONFIG_MIN_REPLICAS));
	assert_successor(&w, SUCCESSOR_PENDING,
			 "may refuse every write: its min-replicas-to-write is being read");
	assert_true(successor_awaits_replies(w.m, only_deployment(&w)->groups[0]));
	apply_config_reply(&w, 21002, "min-replicas-to-write", "2");
	apply_config_reply(&w, 21003, "min-replicas-to-write", "1");
	apply_config_reply(&w, 21001, "replica-read-only", "yes");
	assert_false(successor_awaits_replies(w.m, only_deployment(&w)->groups[0]));
	assert_successor(
	    &w, SUCCESSOR_HAS_DRAWBACK,
	    "would refuse writes for about a second: its min-replicas-to-write is 2, and at first "
	    "only the old master replicates from it");
	/* One replica is left without the old master. */
	assert_int_equal(evaluate(&w, false).state, SUCCESSOR_WORSE);
	assert_string_equal(
	    evaluate(&w, false).text,
	    "would refuse every write: its min-replicas-to-write is 2, and 1 replica is left");
	assert_int_equal(
	    server_config_poll_interval_ms(w.m, node_at(&w, 21002), CONFIG_MIN_REPLICAS), 60000);
	apply_config_reply(&w, 21002, "min-replicas-to-write", "1");
	assert_successor(&w, SUCCESSOR_FINE, "");
	apply_config_reply(&w, 21002, "min-replicas-to-write", "3");
	assert_successor(
	    &w, SUCCESSOR_WORSE,
	    "would refuse every write: its min-replicas-to-write is 3, and 2 replicas are left");
	/* The setting is now polled often, because an operator is likely to fix it soon. */
	assert_true(server_config_poll_interval_ms(w.m, node_at(&w, 21002), CONFIG_MIN_REPLICAS) <
		    1000);
	world_end(&w);
}

static void config_refused(struct world *w, int port)
{
	struct observation o = observe(w, ASK_CONFIG, id_at(w, port));
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_NOPERM;
	o.text = "NOPERM this user has no permissions to run the 'config|get' command";
	apply(w, &o);
}

static void unreadable_setting_makes_result_unsure(void **state)
{
	struct world w = group_of_three("", "min_slaves_good_slaves:0\r\n");
	(void)state;
	config_refused(&w, 21002);
	assert_successor(
	    &w, SUCCESSOR_UNSURE,
	    "may refuse every write: our user may not read its min-replicas-to-write, and 2 "
	    "replicas are left");
	/* The value does not matter when no replica is left. */
	link_lost(&w, 21003);
	assert_int_equal(evaluate(&w, false).state, SUCCESSOR_WORSE);
	assert_string_equal(evaluate(&w, false).text,
			    "would refuse every write: its min-replicas-to-write is set, and no "
			    "replica is left");
	world_end(&w);
}

/* --- the disk --------------------------------------------------------------------------------- */

static void pinged(struct world *w, enum server_error error)
{
	struct observation o = observe(w, ASK_PING, id_at(w, 21002));
	o.answer = error == ERROR_NONE ? ANSWER_OK : ANSWER_REFUSED;
	o.error = error;
	apply(w, &o);
}

#define PENDING_TEXT                                                                               \
	"may refuse every write: its last save failed, and whether that stops writes is being "    \
	"read"
#define DENIED_TEXT                                                                                \
	"may refuse every write: its last save failed, and our user may not read "                 \
	"stop-writes-on-bgsave-error"
#define FAILED_TEXT "would refuse every write, and every replica: its last save to disk failed"

static void failed_save_is_reported_if_ping_gets_misconf(void **state)
{
	struct world w = group_of_three("", "rdb_last_bgsave_status:err\r\naof_enabled:0\r\n");
	(void)state;
	assert_successor(&w, SUCCESSOR_PENDING, PENDING_TEXT);
	assert_true(availability_needs_ping(node_at(&w, 21002)));
	assert_false(server_config_matters(w.m, node_at(&w, 21002), CONFIG_STOP_WRITES));
	pinged(&w, ERROR_NONE);
	assert_successor(&w, SUCCESSOR_FINE, "");
	pinged(&w, ERROR_MISCONF);
	assert_successor(&w, SUCCESSOR_WORSE, FAILED_TEXT);
	assert_true(evaluate(&w, true).rejects_replicas);
	pinged(&w, ERROR_NOPERM);
	assert_successor(&w, SUCCESSOR_UNSURE, DENIED_TEXT);
	world_end(&w);
	assert_successor_for(
	    "", "aof_enabled:1\r\naof_last_write_status:err\r\n", SUCCESSOR_WORSE,
	    "would refuse every write, and every replica: it cannot write its append-only "
	    "file");
	assert_successor_for("", "aof_enabled:0\r\naof_last_write_status:err\r\n", SUCCESSOR_FINE,
			     "");
}

/* Before Redis 7.0, a replica accepts PING even after a failed save. */
static void failed_save_before_redis_7_depends_on_settings(void **state)
{
	struct world w = group_of_three("", "");
	(void)state;
	infof(&w, id_at(&w, 21002),
	      "redis_version:6.2.6\r\nredis_mode:standalone\r\nrun_id:%040d\r\nrole:slave\r\n"
	      "master_host:127.0.0.1\r\nmaster_port:21001\r\n" INFO_LINKED
	      "rdb_last_bgsave_status:err\r\n",
	      21002);
	pinged(&w, ERROR_NONE);
	assert_successor(&w, SUCCESSOR_PENDING, PENDING_TEXT);
	assert_true(server_config_matters(w.m, node_at(&w, 21002), CONFIG_STOP_WRITES));
	assert_true(server_config_matters(w.m, node_at(&w, 21002), CONFIG_SAVES));
	assert_false(server_config_matters(w.m, node_at(&w, 21001), CONFIG_STOP_WRITES));
	apply_config_reply(&w, 21002, "save", "3600 1");
	apply_config_reply(&w, 21002, "stop-writes-on-bgsave-error", "yes");
	assert_successor(&w, SUCCESSOR_WORSE, FAILED_TEXT);
	apply_config_reply(&w, 21002, "save", "");
	assert_successor(&w, SUCCESSOR_FINE, "");
	apply_config_reply(&w, 21002, "save", "3600 1");
	apply_config_reply(&w, 21002, "stop-writes-on-bgsave-error", "no");
	assert_successor(&w, SUCCESSOR_FINE, "");
	world_end(&w);
}

/* --- replicas that are not ready -------------------------------------------------------------- */

static void syncing_or_loading_replica_is_not_ready(void **state)
{
	struct world w = group_of_three(DATA, DATA);
	(void)state;
	replica_info(&w, 21002,
		     "master_link_status:down\r\nmaster_sync_in_progress:1\r\n"
		     "master_sync_total_bytes:1000\r\nmaster_sync_read_bytes:10\r\n",
		     KEYS(0, 0));
	assert_successor(&w, SUCCESSOR_WORSE, "still copies its master's data");
	assert_has(evaluate(&w, true).remedy, "wait while it advances");
	w.now += 1000;
	replica_info(&w, 21002, "master_link_status:down\r\nmaster_sync_in_progress:0\r\n",
		     "loading:1\r\nloading_loaded_perc:40.00\r\nloading_eta_seconds:30\r\n");
	assert_successor(&w, SUCCESSOR_WORSE, "still loads its data: 40 %, 30 s left");
	assert_string_equal(evaluate(&w, true).remedy, "wait about 30 s");
	world_end(&w);
}

static void text_has_address_problem_and_remedy(void **state)
{
	struct world w =
	    group_of_three(DATA, MEMORY_INFO(34000000, 0, 20000000, "noeviction") DATA);
	struct successor s = evaluate(&w, true);
	char text[SUCCESSOR_TEXT_BYTES];
	(void)state;
	assert_string_equal(successor_text(node_at(&w, 21002), &s, text, sizeof(text)),
			    "127.0.0.1:21002 would refuse every write: its maxmemory is 19 MB "
			    "(noeviction), but the data takes 32 MB. Raise its maxmemory first");
	/* An unreachable replica is not evaluated. */
	link_lost(&w, 21002);
	assert_successor(&w, SUCCESSOR_FINE, "");
	world_end(&w);
}

static void fence_of_a_demoted_master_is_polled_until_it_is_lifted(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	info_master(&w, 21002, 5000, "");
	info_replica(&w, 21001, 21002, 5000);
	apply_config_reply(&w, 21002, "min-replicas-to-write", "1");
	apply_config_reply(&w, 21001, "min-replicas-to-write", "2");
	assert_true(server_config_poll_interval_ms(w.m, node_at(&w, 21001), CONFIG_MIN_REPLICAS) <
		    1000);
	apply_config_reply(&w, 21001, "min-replicas-to-write", "1");
	assert_true(server_config_poll_interval_ms(w.m, node_at(&w, 21001), CONFIG_MIN_REPLICAS) >
		    1000);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(too_low_maxclients_is_reported),
	    cmocka_unit_test(reserved_connections_leave_less_room),
	    cmocka_unit_test(missing_password_and_keyspace_events_are_reported),
	    cmocka_unit_test(missing_acl_user_is_reported),
	    cmocka_unit_test(data_above_maxmemory_is_reported),
	    cmocka_unit_test(volatile_policy_evicts_only_keys_with_ttl),
	    cmocka_unit_test(nearly_full_replica_is_only_a_drawback),
	    cmocka_unit_test(full_cache_tolerates_small_memory_difference),
	    cmocka_unit_test(refusing_writes_like_master_is_only_a_drawback),
	    cmocka_unit_test(missing_keys_are_reported),
	    cmocka_unit_test(unmet_min_replicas_to_write_is_reported),
	    cmocka_unit_test(unreadable_setting_makes_result_unsure),
	    cmocka_unit_test(failed_save_is_reported_if_ping_gets_misconf),
	    cmocka_unit_test(failed_save_before_redis_7_depends_on_settings),
	    cmocka_unit_test(syncing_or_loading_replica_is_not_ready),
	    cmocka_unit_test(text_has_address_problem_and_remedy),
	    cmocka_unit_test(fence_of_a_demoted_master_is_polled_until_it_is_lifted),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
