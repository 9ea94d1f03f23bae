/* Tests which facts of INFO the record of a server's data relies on. */
#include "tests/unit/helpers/observe.h"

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

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_aof_is_not_trusted_while_its_writes_fail),
	    cmocka_unit_test(an_unreachable_replica_has_its_listed_offset_only_when_online),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
