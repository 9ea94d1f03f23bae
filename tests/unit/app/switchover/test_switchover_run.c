/* --switchover from its first poll to its closing line: its options, refusals and prompt. */
#include "tests/unit/helpers/outage_seams.h"

#define SWITCHOVER_OF_7001 "--switchover 127.0.0.1:7001"

static void run_and_note(const char *arguments)
{
	rig_run(arguments);
	rig_note_servers();
}

static void a_graceful_switchover_has_a_guard_and_loses_no_write(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		rig_next(kind, "clients write");
		rig.o.has_clients = rig.o.servers[OLD].setup.has_own_clients = true;
		assert_int_equal(rig_run(RIG_SWITCHOVER " --log ~/audit.log"), 0);
		assert_non_null(rig_guard());
		rig_note_servers();
		rig_note_file("audit.log");
	}
	rig_end("switchover/graceful");
}

static void options_and_versions_change_the_steps(void **state)
{
	(void)state;
	rig_next(KIND_SENTINEL, "JSON, and the Sentinel chooses");
	run_and_note("--switchover mymaster --yes --format json");
	rig_next(KIND_SENTINEL, "no rewrite, on a slow link");
	rig.latency_ms = 40;
	run_and_note(RIG_SWITCHOVER " --rewrite-config never");
	rig_next(KIND_SENTINEL, "Valkey 9");
	rig.o.is_valkey_9 = true;
	run_and_note(RIG_SWITCHOVER);
	rig_next(KIND_SENTINEL, "the candidate has priority 0");
	rig.o.servers[NEW].setup.priority = 0;
	rig_pass(1000);
	run_and_note(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "Redis 6.2");
	rig.o.is_redis_6 = true;
	run_and_note(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "a rewrite is required, and a disk is full");
	rig.o.servers[OTHER].setup.has_full_disk = true;
	run_and_note(RIG_SWITCHOVER " --rewrite-config require");
	rig_next(KIND_REPLICATION, "the other replica cannot log in");
	rig.o.servers[OTHER].is_blocked = true;
	rig_pass(3000);
	rig.targets = "127.0.0.1:7001 127.0.0.1:7003";
	run_and_note(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "an endpoint stays with the old master");
	run_and_note(RIG_SWITCHOVER " --endpoint 127.0.0.1:7001");
	rig_next(KIND_REPLICATION, "an endpoint leads to the new master");
	run_and_note(RIG_SWITCHOVER " --endpoint 127.0.0.1:7002");
	rig_next(KIND_REPLICATION, "host names");
	rig_use_hosts();
	run_and_note("--switchover host1.example --to host3 --yes");
	rig_next(KIND_CLUSTER, "a client is blocked");
	rig.servers[OLD].clients =
	    "id=900 addr=10.1.1.1:5000 name=worker age=9 idle=9 flags=b cmd=blpop\n";
	rig.servers[OLD].info = "blocked_clients:1\r\n";
	run_and_note(RIG_SWITCHOVER);
	rig_end("switchover/variants");
}

static void a_wrong_request_sends_nothing(void **state)
{
	static const char *const requests[] = {
	    "--switchover mymaster",
	    "--switchover mymaster --yes --read-only",
	    "--switchover nobody --yes",
	    "--switchover 127.0.0.1:7002 --yes",
	    "--switchover 127.0.0.1:7002 --to 127.0.0.1:7003 --yes",
	    SWITCHOVER_OF_7001 " --to 127.0.0.1:7001 --yes",
	    SWITCHOVER_OF_7001 " --to 127.0.0.1:7009 --yes --format json",
	    "--repair 127.0.0.1:7001 --yes",
	    "--repair nobody --yes",
	};

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		rig_next(kind, "all is well");
		for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++)
			rig_run(requests[i]);
		rig.is_offline = true;
		rig_run(RIG_SWITCHOVER);
		assert_int_equal(rig.changes, 0);
	}
	rig_end("switchover/wrong_requests");
}

static void a_mode_that_can_lose_writes_needs_its_option(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	for (enum process_state fault = IS_HUNG; fault <= IS_STOPPED; fault += 2) {
		rig_next(kind, "the master %s", fault == IS_HUNG ? "hangs" : "has crashed");
		rig.targets =
		    kind == KIND_REPLICATION ? "127.0.0.1:7002 127.0.0.1:7003" : "127.0.0.1:7004";
		outage_fail(&rig.o, OLD, fault);
		rig_pass(6000);
		rig_run(RIG_SWITCHOVER);
		rig_run(SWITCHOVER_OF_7001 " --to 127.0.0.1:7001 --yes");
		rig_run("--repair 127.0.0.1:7001 --yes");
		run_and_note(SWITCHOVER_OF_7001 " --yes --may-lose-writes");
	}
	rig_next(KIND_REPLICATION, "the master has crashed, and the other replica has more writes");
	rig.targets = "127.0.0.1:7002 127.0.0.1:7003";
	rig.o.servers[NEW].is_blocked = true;
	outage_write(&rig.o, OLD, 50);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	rig_run(RIG_SWITCHOVER);
	rig.o.servers[NEW].is_blocked = false;
	run_and_note(RIG_SWITCHOVER " --may-lose-writes");
	rig_end("switchover/failed_master");
}

static void a_missing_permission_is_found_before_any_change(void **state)
{
	static const char *const denied[] = {"CLIENT PAUSE*", "REPLICAOF*",   "CONFIG *",
					     "*FAILOVER*",    "CLIENT KILL*", "MULTI",
					     "REPLCONF*",     "CLIENT LIST*"};

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	for (size_t i = 0; i < sizeof(denied) / sizeof(denied[0]); i++) {
		rig_next(kind, "%s is denied", denied[i]);
		rig_refuse(ANY_SERVER, denied[i], RIG_NOPERM);
		run_and_note(RIG_SWITCHOVER);
	}
	rig_end("switchover/permissions");
}

static struct rig_process *start_prompt(enum deployment_kind kind, const char *heading)
{
	struct rig_process *p;

	rig_next(kind, "%s", heading);
	rig.has_terminal = true;
	p = rig_spawn(SWITCHOVER_OF_7001 " --to 127.0.0.1:7002");
	RIG_UNTIL(strstr(buf_str(&p->output), "to go ahead"), 5000);
	return p;
}

static void the_prompt_needs_the_name(void **state)
{
	struct rig_process *p;

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		p = start_prompt(kind, "a wrong name");
		rig_type(p, "yes");
		assert_int_equal(rig_wait(p), EXIT_UNCONFIRMED);
	}
	p = start_prompt(KIND_SENTINEL, "the right name");
	rig_drop_lines();
	rig_type(p, "mymaster");
	assert_int_equal(rig_wait(p), 0);
	p = start_prompt(KIND_REPLICATION, "Ctrl-C");
	rig_drop_lines();
	rig_signal(p, SIGINT);
	rig_wait(p);
	p = start_prompt(KIND_REPLICATION, "somebody else switches over");
	rig_drop_lines();
	outage_promote(&rig.o, OTHER);
	rig_wait(p);
	p = start_prompt(KIND_REPLICATION, "no answer");
	rig_drop_lines();
	rig_wait(p);
	rig_end("switchover/prompt");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_graceful_switchover_has_a_guard_and_loses_no_write),
	    RIG_TEST(options_and_versions_change_the_steps),
	    RIG_TEST(a_wrong_request_sends_nothing),
	    RIG_TEST(a_mode_that_can_lose_writes_needs_its_option),
	    RIG_TEST(a_missing_permission_is_found_before_any_change),
	    RIG_TEST(the_prompt_needs_the_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
