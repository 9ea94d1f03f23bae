/* Tests which facts of INFO the record of a server's data relies on. */
#include "tests/unit/helpers/observe.h"
#include "tests/unit/helpers/outage.h"
#include "analysis/copies/copies.h"

static enum restart_source restart_source_with(struct world *w, const char *aof_status)
{
	tick(w, 1000);
	infof(w, id_at(w, 21001),
	      INFO_HEAD "aof_enabled:1\r\naof_last_write_status:%s\r\nrole:master\r\n",
	      "standalone", 21001, aof_status);
	return node_at(w, 21001)->copy.loads;
}

static void an_aof_is_not_trusted_while_its_writes_fail(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	assert_int_equal(restart_source_with(&w, "ok"), LOADS_AOF);
	assert_int_equal(restart_source_with(&w, "err"), LOADS_UNKNOWN);
	assert_int_equal(restart_source_with(&w, "ok"), LOADS_AOF);
	world_end(&w);
}

static void an_unreachable_replica_has_its_listed_offset_only_when_online(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	link_state(&w, id_at(&w, 21003), LINK_SILENT, "no reply");
	info_master(&w, 21001, 9000,
		    "slave0:ip=" HOST ",port=21003,state=wait_bgsave,offset=9000,lag=0\r\n");
	assert_int_equal(node_at(&w, 21003)->copy.held.lineage[0].offset, 4000);
	info_master(&w, 21001, 9000, LISTED(0, 21003, 9000));
	assert_int_equal(node_at(&w, 21003)->copy.held.lineage[0].offset, 9000);
	world_end(&w);
}

static int64_t last_write_after(struct world *w, int offset, int changes, int commands)
{
	tick(w, 1000);
	infof(w, id_at(w, 21002),
	      INFO_HEAD "rdb_changes_since_last_save:%d\r\ntotal_commands_processed:%d\r\n"
			"role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n" INFO_LINKED
			"slave_repl_offset:%d\r\nmaster_replid:%040d\r\n",
	      "standalone", 21002, changes, commands, offset, 1);
	return node_at(w, 21002)->copy.held.last_write.offset;
}

/* Else a master that restarts from a complete snapshot seems to lack writes of its replicas. */
static void published_messages_are_no_writes_of_a_replica(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	last_write_after(&w, 10000, 5, 100);
	assert_int_equal(last_write_after(&w, 20000, 6, 110), 20000);
	assert_int_equal(last_write_after(&w, 40000, 6, 120), 20000);
	/* A brief INFO repeats both counters. */
	assert_int_equal(last_write_after(&w, 60000, 6, 120), 60000);
	world_end(&w);
}

static void write_and_poll(struct outage *o)
{
	outage_write(o, 0, 100);
	outage_run(o, 1);
}

static int64_t keys_after_restart(const struct outage *o)
{
	return copy_of(o->w.m, outage_node(o, 0)).restarted.keys;
}

static void a_snapshot_lacks_the_writes_after_its_fork(void **state)
{
	static struct outage o;

	(void)state;
	outage_init(&o, KIND_REPLICATION, 2, PERSISTS_SNAPSHOTS);
	outage_run(&o, 100);
	outage_watch(&o);
	write_and_poll(&o);
	/* A save between two polls, with no write after it. */
	outage_write(&o, 0, 100);
	outage_save(&o, 0);
	outage_run(&o, 1);
	assert_int_equal(keys_after_restart(&o), 200);
	/* The same with writes after it. */
	write_and_poll(&o);
	outage_save(&o, 0);
	write_and_poll(&o);
	assert_int_equal(keys_after_restart(&o), 300);
	/* A save that forks at 400 keys and spans several polls. */
	o.servers[0].setup.save_s = 4;
	outage_begin_save(&o, 0);
	for (int i = 0; i < 6; i++)
		write_and_poll(&o);
	assert_int_equal(o.servers[0].rdb.keys, 400);
	assert_in_range(keys_after_restart(&o), 300, 400);
	world_end(&o.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_aof_is_not_trusted_while_its_writes_fail),
	    cmocka_unit_test(an_unreachable_replica_has_its_listed_offset_only_when_online),
	    cmocka_unit_test(published_messages_are_no_writes_of_a_replica),
	    cmocka_unit_test(a_snapshot_lacks_the_writes_after_its_fork),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
