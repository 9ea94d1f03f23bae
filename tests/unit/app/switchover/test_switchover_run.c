/* --switchover from its first poll to its closing line, with its guard. */
#include "tests/unit/helpers/outage_seams.h"

#define SWITCHOVER "--switchover 127.0.0.1:7001 --to 127.0.0.1:7002 --yes"

static const char *const kind_names[] = {
    [KIND_SENTINEL] = "sentinel", [KIND_CLUSTER] = "cluster", [KIND_REPLICATION] = "standalone"};

static void a_graceful_switchover_loses_no_write(void **state)
{
	(void)state;
	for (enum deployment_kind kind = KIND_SENTINEL; kind <= KIND_REPLICATION; kind++) {
		rig_next(kind, "%s", kind_names[kind]);
		rig.o.has_clients = true;
		rig_run(SWITCHOVER);
		rig_note_servers();
	}
	rig_end("switchover/graceful");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_graceful_switchover_loses_no_write),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
