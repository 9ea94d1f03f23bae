/* Data that is gone: told when a master comes back without it, and not when keys go as they should.
 */
#include "config.h"

#include "tests/unit/helpers/observe.h"

#include "analysis/replication/data_loss.h"

struct says {
	int port, run, uptime_s, keys, expiring, ttl_ms, expired;
};

static void master_says(struct world *w, struct says s)
{
	char list[200] = LISTED(0, 21002, 10) LISTED(1, 21003, 10);
	infof(w, id_at(w, s.port),
	      INFO_HEAD "uptime_in_seconds:%d\r\nexpired_keys:%d\r\nevicted_keys:0\r\nloading:0\r\n"
			"rdb_changes_since_last_save:0\r\nrole:master\r\n%s# Keyspace\r\n"
			"db0:keys=%d,expires=%d,avg_ttl=%d\r\n",
	      "standalone", s.run, s.uptime_s, s.expired, s.port == 21001 ? list : "", s.keys,
	      s.expiring, s.ttl_ms);
}

static void replica_says(struct world *w, int port, int uptime_s, const char *link, int keys,
			 int changes)
{
	infof(
	    w, id_at(w, port),
	    INFO_HEAD
	    "uptime_in_seconds:%d\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n"
	    "%srdb_changes_since_last_save:%d\r\n# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	    "standalone", port, uptime_s, link, changes, keys);
}

static struct data_loss lost(const struct world *w)
{
	struct data_loss loss;
	bool any = data_loss_of(w->m, group_of(w, 21003), w->now, &loss);
	assert_int_equal(any, loss.cause != LOSS_NONE);
	return loss;
}

static struct verdict of_group(const struct world *w)
{
	struct verdict v;
	health_group(w->m, group_of(w, 21003), w->now, &v);
	return v;
}

static struct world full_world(struct says s)
{
	struct world w = sentinel_world();
	master_says(&w, s);
	replica_says(&w, 21002, 900, INFO_LINKED, s.keys, 0);
	replica_says(&w, 21003, 900, INFO_LINKED, s.keys, 0);
	w.now += 2000;
	return w;
}

#define CUT_OFF "master_link_status:down\r\nmaster_link_down_since_seconds:2\r\n"

static void restarted_empty(void **state)
{
	struct world w = full_world((struct says){21001, 21001, 900, 5000, 0, 0, 0});
	(void)state;
	replica_says(&w, 21002, 902, CUT_OFF, 5000, 0);
	master_says(&w, (struct says){21001, 777, 1, 0, 0, 0, 0});
	assert_int_equal(lost(&w).cause, LOSS_RESTART);
	assert_int_equal(lost(&w).before, 5000);
	assert_non_null(model_node(w.m, lost(&w).still_has_id));
	assert_int_equal(of_group(&w).health, HEALTH_CRITICAL);
	assert_has(of_group(&w).text, "still has 5000: fail over to it NOW");
	assert_int_equal(events_of(&w, EVENT_DATA_LOST), 1);
	/* they copy it */
	replica_says(&w, 21002, 903, INFO_LINKED, 0, 0);
	replica_says(&w, 21003, 903, INFO_LINKED, 0, 0);
	assert_int_equal(lost(&w).still_has_id, 0);
	assert_has(of_group(&w).text, "restore a backup");
	w.now += 60000;
	master_says(&w, (struct says){21001, 777, 61, 100, 0, 0, 0});
	assert_int_equal(of_group(&w).health, HEALTH_CRITICAL);
	master_says(&w, (struct says){21001, 777, 61, 4900, 0, 0, 0});
	assert_int_equal(of_group(&w).health, HEALTH_OK);
	assert_int_equal(events_of(&w, EVENT_DATA_BACK), 1);
	assert_int_equal(events_of(&w, EVENT_DATA_LOST), 1);
	world_end(&w);
}

/* What a restart may do: nothing to an empty set, little to a full one, all to keys that expire
 * soon. */
static void harmless_restarts(void **state)
{
	const struct {
		struct says before, after;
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
		master_says(&w, cases[i].after);
		assert_int_equal(lost(&w).cause, LOSS_NONE);
		assert_int_equal(events_of(&w, EVENT_DATA_LOST), 0);
		world_end(&w);
	}
	/* with an hour to live they would still be there */
	struct world w = full_world((struct says){21001, 21001, 900, 5000, 5000, 3600000, 0});
	master_says(&w, (struct says){21001, 777, 1, 0, 0, 0, 0});
	assert_int_equal(lost(&w).cause, LOSS_RESTART);
	world_end(&w);
}

static void one_process(void **state)
{
	struct world w = full_world((struct says){21001, 21001, 900, 5000, 5000, 900, 0});
	(void)state;
	master_says(&w, (struct says){21001, 21001, 901, 0, 0, 0, 5000}); /* they expired */
	assert_int_equal(lost(&w).cause, LOSS_NONE);
	master_says(&w, (struct says){21001, 21001, 902, 5000, 0, 0, 5000});
	master_says(
	    &w, (struct says){21001, 21001, 903, 3, 0, 0, 5000}); /* FLUSHALL, and writes go on */
	assert_int_equal(lost(&w).cause, LOSS_DELETED);
	assert_int_equal(of_group(&w).health, HEALTH_WARNING);
	assert_int_equal(events_of(&w, EVENT_FLUSHED), 1);
	assert_int_equal(events_of(&w, EVENT_DATA_LOST), 0);
	w.now += 301000;
	master_says(&w, (struct says){21001, 21001, 1203, 3, 0, 0, 5000});
	assert_int_equal(of_group(&w).health, HEALTH_OK);
	world_end(&w);
}

static void failover_to_an_empty_one(void **state)
{
	struct world w = full_world((struct says){21001, 21001, 900, 5000, 0, 0, 0});
	(void)state;
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	replicas(&w, 26001, 21001, 0, 21003, 0);
	master_says(&w, (struct says){21002, 21002, 903, 0, 0, 0, 0});
	assert_int_equal(lost(&w).cause, LOSS_FAILOVER);
	assert_has(of_group(&w).text, "127.0.0.1:21001 still has 5000");
	world_end(&w);
}

/* Nobody saw it happen. */
static void first_look(void **state)
{
	for (int master_first = 0; master_first < 2; master_first++) {
		struct world w = sentinel_world();
		(void)state;
		if (master_first)
			master_says(&w, (struct says){21001, 777, 1, 0, 0, 0, 0});
		replica_says(&w, 21002, 900, CUT_OFF, 5000, 0);
		if (!master_first)
			master_says(&w, (struct says){21001, 777, 1, 0, 0, 0, 0});
		assert_int_equal(lost(&w).cause, LOSS_RESTART);
		assert_int_equal(lost(&w).before, 5000);
		world_end(&w);
	}
	for (int changes = 0; changes < 2; changes++) {
		struct world w = sentinel_world();
		replica_says(&w, 21002, 900, INFO_LINKED, 0, changes);
		master_says(&w, (struct says){21001, 777, 15, 0, 0, 0, 0});
		assert_int_equal(lost(&w).cause, changes ? LOSS_HINT : LOSS_NONE);
		assert_int_equal(of_group(&w).health, changes ? HEALTH_WARNING : HEALTH_OK);
		world_end(&w);
	}
	/* cut off for an hour, while the master lived on: whatever it has is old */
	struct world w = sentinel_world();
	replica_says(&w, 21002, 9000,
		     "master_link_status:down\r\nmaster_link_down_since_seconds:3600\r\n", 5000, 0);
	master_says(&w, (struct says){21001, 21001, 9000, 0, 0, 0, 0});
	assert_int_equal(lost(&w).cause, LOSS_NONE);
	world_end(&w);
}

/* Keys that go with their slots are not lost, whether CLUSTER NODES or INFO shows it first. */
static void resharded(void **state)
{
	static const char *const lines[] = {
	    LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922"),
	    LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-5470"),
	    LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922 [5461->-" CID1 "]"),
	};
	for (int way = 0; way < 6; way++) {
		struct world w = cluster_world();
		int moved = way / 2, slots_first = way % 2;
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

/* What to do is said whole, however the one is called that has the data. */
static void by_a_long_name(void **state)
{
	struct world w = world_new();
	uint32_t master = target(&w, 21001), copy = target_host(&w, LONG_HOST, 26379);
	const char *keys = "# Keyspace\r\ndb0:keys=1234567,expires=0,avg_ttl=0\r\n";
	struct data_loss loss;
	const struct event *e = NULL;
	(void)state;
	link_state(&w, master, LINK_UP, NULL);
	link_state(&w, copy, LINK_UP, NULL);
	infof(&w, master,
	      INFO_HEAD "loading:0\r\nrole:master\r\nslave0:ip=" LONG_HOST
			",port=26379,state=online,offset=5,lag=0\r\n%s",
	      "standalone", 1, keys);
	infof(&w, copy,
	      INFO_HEAD "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n" CUT_OFF "%s",
	      "standalone", 2, keys);
	w.now += 1000;
	infof(&w, master, INFO_HEAD "loading:0\r\nrole:master\r\n# Keyspace\r\n", "standalone", 3);
	assert_true(data_loss_of(w.m, group_of(&w, 21001), w.now, &loss));
	assert_has(loss.text, "; " LONG_HOST ":26379 still has 1234567: fail over to it NOW");
	assert_int_equal(count_events(&w, EVENT_DATA_LOST, &e), 1);
	assert_has(e ? e->detail : "", ":26379 still has 1234567: fail over to it NOW");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(restarted_empty), cmocka_unit_test(harmless_restarts),
	    cmocka_unit_test(one_process),     cmocka_unit_test(failover_to_an_empty_one),
	    cmocka_unit_test(first_look),      cmocka_unit_test(resharded),
	    cmocka_unit_test(by_a_long_name),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
