/* What the change counter of a replaced master proves about its clients' writes. */
#include "config.h"

#include "model/replication/second_master.h"
#include "tests/unit/helpers/observe.h"

enum { OLD = 21001, NEW = 21002, FORK = 6000 };

struct counters {
	int offset, changes, keys, expired_keys, expired_fields;
};

#define INFO_DATA                                                                                  \
	"valkey_version:%s\r\nredis_mode:standalone\r\nrun_id:%040d\r\nuptime_in_seconds:900\r\n"  \
	"rdb_saves:0\r\nevicted_keys:0\r\nrepl_backlog_active:1\r\nmaster_repl_offset:%d\r\n"      \
	"rdb_changes_since_last_save:%d\r\nexpired_keys:%d\r\nexpired_fields:%d\r\n%s"             \
	"master_replid:%040d\r\n# Keyspace\r\ndb0:keys=%d,expires=500,avg_ttl=0\r\n"

static const char *version;

static void poll_as(struct world *w, int port, const char *role, int stream, struct counters c)
{
	infof(w, id_at(w, port), INFO_DATA, version, port, c.offset, c.changes, c.expired_keys,
	      c.expired_fields, role, stream, c.keys);
}

static void poll_old(struct world *w, struct counters c)
{
	w->now += 1000;
	poll_as(w, OLD, "role:master\r\n", 1, c);
}

static void poll_new(struct world *w)
{
	char role[160];

	snprintf(role, sizeof(role),
		 "role:master\r\nmaster_replid2:%040d\r\nsecond_repl_offset:%d\r\n", 1, FORK + 1);
	poll_as(w, NEW, role, 2, (struct counters){.offset = 9000, .keys = 1100});
}

/* The master is last polled 1000 bytes before its replica's promotion, and is cut off for 30 s. */
static struct world after_failover(const char *release)
{
	struct world w = sentinel_world();

	version = release;
	poll_old(&w, (struct counters){.offset = FORK - 1000, .changes = 10, .keys = 1000});
	link_state(&w, id_at(&w, OLD), LINK_SILENT, "timeout");
	w.now += 10000;
	poll_new(&w);
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, NEW, 1, 0);
		replicas(&w, port, OLD, 0, 21003, 0);
	}
	w.now += 20000;
	poll_new(&w);
	link_up(&w, OLD);
	return w;
}

static bool is_written(const struct world *w)
{
	struct stray_master stray;

	assert_true(stray_master_of(w->m, group_of(w, NEW), &stray));
	return stray.is_written;
}

static void writes_before_the_promotion_are_not_a_second_masters(void **state)
{
	struct world w = after_failover("9.1.0");

	(void)state;
	poll_old(&w, (struct counters){.offset = FORK + 2000, .changes = 30, .keys = 1020});
	assert_false(is_written(&w));
	poll_old(&w, (struct counters){.offset = FORK + 2100, .changes = 31, .keys = 1020});
	assert_true(is_written(&w));
	world_end(&w);
}

/* Returns whether the counters of a second poll after the return prove a client's write. */
static bool proves_write(const char *release, struct counters c)
{
	struct world w = after_failover(release);

	poll_old(&w, (struct counters){.offset = FORK + 2000, .changes = 10, .keys = 1000});
	c.offset = FORK + 2500;
	poll_old(&w, c);
	bool result = is_written(&w);

	world_end(&w);
	return result;
}

static void counted_expiry_is_no_write(void **state)
{
	const struct counters expiry = {
	    .changes = 25, .keys = 990, .expired_keys = 10, .expired_fields = 5};
	struct counters overwrite = expiry, refill = expiry;

	(void)state;
	overwrite.changes++;
	refill.keys = 1000;
	assert_false(proves_write("9.2.0", expiry));
	assert_true(proves_write("9.2.0", overwrite));
	assert_true(proves_write("9.2.0", refill));
	assert_true(proves_write("9.1.0", expiry));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(writes_before_the_promotion_are_not_a_second_masters),
	    cmocka_unit_test(counted_expiry_is_no_write),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
