/*
 * Data loss is reported when a master returns without its keys, but not when keys expire or
 * migrate.
 */
#include "config.h"

#include "tests/unit/helpers/observe.h"

#include "analysis/replication/data_loss.h"
#include "tests/unit/helpers/kept_world.h"

struct master_info {
	int port, run, uptime_s, keys, expiring, ttl_ms, expired;
};

static void report_master(struct world *w, struct master_info s)
{
	char list[200] = LISTED(0, 21002, 10) LISTED(1, 21003, 10);
	infof(w, id_at(w, s.port),
	      INFO_HEAD "uptime_in_seconds:%d\r\nexpired_keys:%d\r\nevicted_keys:0\r\nloading:0\r\n"
			"total_commands_processed:9\r\n"
			"rdb_changes_since_last_save:0\r\nrole:master\r\n%s# Keyspace\r\n"
			"db0:keys=%d,expires=%d,avg_ttl=%d\r\n",
	      "standalone", s.run, s.uptime_s, s.expired, s.port == 21001 ? list : "", s.keys,
	      s.expiring, s.ttl_ms);
}

static void report_replica(struct world *w, int port, int uptime_s, const char *link, int keys,
			   int changes)
{
	infof(
	    w, id_at(w, port),
	    INFO_HEAD
	    "uptime_in_seconds:%d\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n"
	    "%srdb_changes_since_last_save:%d\r\n# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	    "standalone", port, uptime_s, link, changes, keys);
}

static struct data_loss current_loss(const struct world *w)
{
	struct data_loss loss;
	bool any = data_loss_of(w->m, group_of(w, 21003), w->now, &loss);
	assert_int_equal(any, loss.cause != LOSS_NONE);
	return loss;
}

static struct verdict group_verdict(const struct world *w)
{
	struct verdict v;
	health_group(w->m, group_of(w, 21003), w->now, &v);
	return v;
}

static struct world full_world(struct master_info s)
{
	struct world w = sentinel_world();
	report_master(&w, s);
	report_replica(&w, 21002, 900, INFO_LINKED, s.keys, 0);
	report_replica(&w, 21003, 900, INFO_LINKED, s.keys, 0);
	w.now += 2000;
	return w;
}

#define LINK_DOWN_INFO "master_link_status:down\r\nmaster_link_down_since_seconds:2\r\n"

static void empty_restart_is_data_loss_at_any_later_key_count(void **state)
{
	struct world w = full_world((struct master_info){21001, 21001, 900, 5000, 0, 0, 0});
	(void)state;
	report_replica(&w, 21002, 902, LINK_DOWN_INFO, 5000, 0);
	report_master(&w, (struct master_info){21001, 777, 1, 0, 0, 0, 0});
	assert_int_equal(current_loss(&w).cause, LOSS_RESTART);
	assert_int_equal(current_loss(&w).before, 5000);
	assert_non_null(model_node(w.m, current_loss(&w).holder_id));
	assert_int_equal(group_verdict(&w).health, HEALTH_CRITICAL);
	assert_has(group_verdict(&w).text, "still has 5000");
	assert_int_equal(events_of(&w, EVENT_DATA_LOST), 1);
	/* The replicas copy the empty data set. */
	report_replica(&w, 21002, 903, INFO_LINKED, 0, 0);
	report_replica(&w, 21003, 903, INFO_LINKED, 0, 0);
	assert_int_equal(current_loss(&w).holder_id, 0);
	assert_has(group_verdict(&w).text, "no reachable replica has them");
	w.now += 60000;
	report_master(&w, (struct master_info){21001, 777, 61, 100, 0, 0, 0});
	assert_int_equal(group_verdict(&w).health, HEALTH_CRITICAL);
	report_master(&w, (struct master_info){21001, 777, 61, 4900, 0, 0, 0});
	assert_int_equal(group_verdict(&w).health, HEALTH_CRITICAL);
	/* Neither new keys nor a backup without replication ids prove that the lost ones are back. */
	report_master(&w, (struct master_info){21001, 778, 1, 5000, 0, 0, 0});
	assert_int_equal(group_verdict(&w).health, HEALTH_CRITICAL);
	assert_has(group_verdict(&w).text, "loaded a backup, which may be older");
	assert_int_equal(events_of(&w, EVENT_DATA_BACK), 0);
	assert_int_equal(events_of(&w, EVENT_DATA_LOST), 1);
	world_end(&w);
}

/*
 * A restart is harmless if the master was empty, lost few keys, or its keys were about to expire.
 */
static void harmless_restarts_are_not_data_loss(void **state)
{
	const struct {
		struct master_info before, after;
	} cases[] = {
	    {{21001, 21001, 900, 0, 0, 0, 0}, {21001, 777, 1, 0, 0, 0, 0}},
	    {{21001, 21001, 900, 5000, 0, 0, 0}, {21001, 777, 1, 4900, 0, 0, 0}},
	    {{21001, 21001, 900, 12, 0, 0, 0}, {21001, 777, 1, 4, 0, 0, 0}},
	    {{21001, 21001, 900, 5000, 5000, 1500, 0}, {21001, 777, 1, 0, 0, 0, 0}},
	    {{21001, 21001, 900, 0, 0, 0, 0}, {21001, 777, 1, 5000, 0, 0, 0}},
	};
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = full_world(cases[i].before);
		report_master(&w, cases[i].after);
		assert_int_equal(current_loss(&w).cause, LOSS_NONE);
		assert_int_equal(events_of(&w, EVENT_DATA_LOST), 0);
		world_end(&w);
	}
	/* Keys with a TTL of one hour cannot have expired, so they were lost. */
	struct world w =
	    full_world((struct master_info){21001, 21001, 900, 5000, 5000, 3600000, 0});
	report_master(&w, (struct master_info){21001, 777, 1, 0, 0, 0, 0});
	assert_int_equal(current_loss(&w).cause, LOSS_RESTART);
	world_end(&w);
}

static void flush_is_reported_but_expiry_is_not(void **state)
{
	struct world w = full_world((struct master_info){21001, 21001, 900, 5000, 5000, 900, 0});
	(void)state;
	/* All keys expire. */
	report_master(&w, (struct master_info){21001, 21001, 901, 0, 0, 0, 5000});
	assert_int_equal(current_loss(&w).cause, LOSS_NONE);
	report_master(&w, (struct master_info){21001, 21001, 902, 5000, 0, 0, 5000});
	/* FLUSHALL, then 3 writes. */
	report_master(&w, (struct master_info){21001, 21001, 903, 3, 0, 0, 5000});
	assert_int_equal(current_loss(&w).cause, LOSS_DELETED);
	assert_int_equal(group_verdict(&w).health, HEALTH_WARNING);
	assert_int_equal(events_of(&w, EVENT_FLUSHED), 1);
	assert_int_equal(events_of(&w, EVENT_DATA_LOST), 0);
	/* As many new keys do not bring the deleted ones back. */
	report_master(&w, (struct master_info){21001, 21001, 904, 5000, 0, 0, 5000});
	assert_int_equal(current_loss(&w).cause, LOSS_DELETED);
	w.now += 301000;
	report_master(&w, (struct master_info){21001, 21001, 1203, 5000, 0, 0, 5000});
	assert_int_equal(group_verdict(&w).health, HEALTH_OK);
	world_end(&w);
}

static void a_flush_can_be_counted_late(void **state)
{
	struct world w = full_world((struct master_info){21001, 21001, 900, 5000, 0, 0, 0});

	(void)state;
	for (int second = 0; second <= 20; second++, w.now += 1000) {
		struct commands_facts commands = {.flushall_calls = second == 20};
		struct observation o = observe(&w, ASK_COMMANDS, id_at(&w, 21001));

		o.u.commands = &commands;
		apply(&w, &o);
		report_master(&w, (struct master_info){21001, 21001, 902 + second, 0, 0, 0, 0});
		assert_int_equal(events_of(&w, EVENT_FLUSHED), second == 20);
	}
	world_end(&w);
}

static void failover_to_empty_replica_is_data_loss(void **state)
{
	struct world w = full_world((struct master_info){21001, 21001, 900, 5000, 0, 0, 0});
	(void)state;
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	replicas(&w, 26001, 21001, 0, 21003, 0);
	report_master(&w, (struct master_info){21002, 21002, 903, 0, 0, 0, 0});
	assert_int_equal(current_loss(&w).cause, LOSS_FAILOVER);
	assert_has(group_verdict(&w).text, "127.0.0.1:21001 still has 5000");
	world_end(&w);
}

static void loss_before_startup_is_inferred_from_replica(void **state)
{
	for (int master_first = 0; master_first < 2; master_first++) {
		struct world w = sentinel_world();
		(void)state;
		if (master_first)
			report_master(&w, (struct master_info){21001, 777, 1, 0, 0, 0, 0});
		report_replica(&w, 21002, 900, LINK_DOWN_INFO, 5000, 0);
		if (!master_first)
			report_master(&w, (struct master_info){21001, 777, 1, 0, 0, 0, 0});
		assert_int_equal(current_loss(&w).cause, LOSS_RESTART);
		assert_int_equal(current_loss(&w).before, 5000);
		world_end(&w);
	}
	for (int changes = 0; changes < 2; changes++) {
		struct world w = sentinel_world();
		report_replica(&w, 21002, 900, INFO_LINKED, 0, changes);
		report_master(&w, (struct master_info){21001, 777, 15, 0, 0, 0, 0});
		assert_int_equal(current_loss(&w).cause, changes ? LOSS_HINT : LOSS_NONE);
		assert_int_equal(group_verdict(&w).health, changes ? HEALTH_WARNING : HEALTH_OK);
		world_end(&w);
	}
	/* The replica disconnected long after the master started, so its keys are merely stale. */
	struct world w = sentinel_world();
	report_replica(&w, 21002, 9000,
		       "master_link_status:down\r\nmaster_link_down_since_seconds:3600\r\n", 5000,
		       0);
	report_master(&w, (struct master_info){21001, 21001, 9000, 0, 0, 0, 0});
	assert_int_equal(current_loss(&w).cause, LOSS_NONE);
	world_end(&w);
}

/* Keys that go with their slots are not lost, whether CLUSTER NODES or INFO shows it first. */
static void resharded_keys_are_not_reported_as_flushed(void **state)
{
	static const char *const lines[] = {
	    LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922"),
	    LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-5470"),
	    LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922 [5461->-" CID1 "]"),
	};
	for (int variant = 0; variant < 6; variant++) {
		struct world w = cluster_world();
		int moved = variant / 2, slots_first = variant % 2;
		const char *slots = lines[moved];
		(void)state;
		for (int i = 0; i < 3; i++) {
			w.now += 1000;
			infof(&w, id_at(&w, 7002),
			      INFO_HEAD "expired_keys:0\r\nevicted_keys:0\r\nrole:master\r\n"
					"# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
			      "cluster", 7002, i == 0 ? 5000 : 1);
			assert_int_equal(events_of(&w, EVENT_FLUSHED), i == 2 && !moved);
			if (i == 1 || (i == 0 && slots_first)) {
				w.now += 100;
				cluster_nodes(&w, 7002, slots);
			}
		}
		world_end(&w);
	}
}

#define LONG_HOST "redis-sessions-production-0001-002.a1b2c3.0001.euw1.cache.example.com"

static void long_host_name_does_not_truncate_advice(void **state)
{
	struct world w = world_new();
	uint32_t master = target(&w, 21001), replica = target_host(&w, LONG_HOST, 26379);
	const char *keys = "# Keyspace\r\ndb0:keys=1234567,expires=0,avg_ttl=0\r\n";
	struct data_loss loss;
	const struct event *e = NULL;
	(void)state;
	link_state(&w, master, LINK_UP, NULL);
	link_state(&w, replica, LINK_UP, NULL);
	infof(&w, master,
	      INFO_HEAD "loading:0\r\nrole:master\r\nslave0:ip=" LONG_HOST
			",port=26379,state=online,offset=5,lag=0\r\n%s",
	      "standalone", 1, keys);
	infof(&w, replica,
	      INFO_HEAD
	      "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n" LINK_DOWN_INFO "%s",
	      "standalone", 2, keys);
	w.now += 1000;
	infof(&w, master, INFO_HEAD "loading:0\r\nrole:master\r\n# Keyspace\r\n", "standalone", 3);
	assert_true(data_loss_of(w.m, group_of(&w, 21001), w.now, &loss));
	assert_has(loss.text, "; " LONG_HOST ":26379 still has 1234567");
	assert_int_equal(count_events(&w, EVENT_DATA_LOST, &e), 1);
	assert_has(e ? e->detail : "", ":26379 still has 1234567");
	world_end(&w);
}

/* The connections that queue up during a hang raise the peak too. */
static void peak_memory_is_no_hint_once_the_master_has_had_keys(void **state)
{
	(void)state;
	for (int changes = 0; changes < 2; changes++) {
		struct world w = sentinel_world();

		report_replica(&w, 21002, 900,
			       INFO_LINKED "used_memory:2000000\r\nused_memory_peak:22000000\r\n",
			       0, 0);
		infof(&w, id_at(&w, 21001),
		      INFO_HEAD "uptime_in_seconds:15\r\nrdb_changes_since_last_save:%d\r\n"
				"role:master\r\n# Keyspace\r\n",
		      "standalone", 777, changes);
		assert_int_equal(current_loss(&w).cause, changes ? LOSS_NONE : LOSS_HINT);
		world_end(&w);
	}
}

static void a_give_back_does_not_cover_a_later_flush(void **state)
{
	struct world w = replaced_world();
	struct kept_facts f = facts_of(&w, LOST_WRITES_RESTORED, 311);
	char text[SENTENCE_BYTES];

	(void)state;
	report_master(&w, (struct master_info){21002, 21002, 900, 5000, 0, 0, 0});
	apply_lost_writes_facts(&w, &f);
	assert_int_equal(data_loss_verdict(w.m, group_of(&w, 21002), text), VERDICT_NO_LOSS);
	report_master(&w, (struct master_info){21002, 21002, 901, 3, 0, 0, 0});
	assert_int_equal(events_of(&w, EVENT_FLUSHED), 1);
	assert_int_equal(data_loss_verdict(w.m, group_of(&w, 21002), text), VERDICT_LOST);
	world_end(&w);
}

static void only_a_complete_give_back_undoes_the_loss(void **state)
{
	static const struct {
		enum lost_writes_state state;
		int left, lost_bytes;
		const char *verdict, *text;
	} cases[] = {
	    {LOST_WRITES_RESTORED, 0, 0, "none", "were given back"},
	    {LOST_WRITES_RESTORED, 1, 0, "lost", "but for some that are kept"},
	    {LOST_WRITES_ALL_KEPT, 0, 0, "lost", "are lost unless given back"},
	    {LOST_WRITES_PARTLY_GONE, 0, 0, "lost", "were partly LOST"},
	    {LOST_WRITES_SAVED, 0, 0, "lost", "were saved"},
	    {LOST_WRITES_RESTORED, 0, 5000, "lost", "were partly LOST"},
	    {LOST_WRITES_SAVED, 0, 5000, "lost", "were partly LOST"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = replaced_world();
		struct kept_facts f = facts_of(&w, cases[i].state, 311);
		char text[SENTENCE_BYTES];

		f.left = cases[i].left;
		f.lost_bytes = cases[i].lost_bytes;
		apply_lost_writes_facts(&w, &f);
		enum loss_verdict verdict = data_loss_verdict(w.m, group_of(&w, 21002), text);

		assert_has(text, cases[i].text);
		assert_string_equal(loss_verdict_name(verdict), cases[i].verdict);
		world_end(&w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(empty_restart_is_data_loss_at_any_later_key_count),
	    cmocka_unit_test(harmless_restarts_are_not_data_loss),
	    cmocka_unit_test(flush_is_reported_but_expiry_is_not),
	    cmocka_unit_test(a_flush_can_be_counted_late),
	    cmocka_unit_test(failover_to_empty_replica_is_data_loss),
	    cmocka_unit_test(loss_before_startup_is_inferred_from_replica),
	    cmocka_unit_test(resharded_keys_are_not_reported_as_flushed),
	    cmocka_unit_test(long_host_name_does_not_truncate_advice),
	    cmocka_unit_test(peak_memory_is_no_hint_once_the_master_has_had_keys),
	    cmocka_unit_test(only_a_complete_give_back_undoes_the_loss),
	    cmocka_unit_test(a_give_back_does_not_cover_a_later_flush),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
