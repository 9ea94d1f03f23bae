/* When a dashboard starts to read a master's stream ahead of a failover, and when it stops. */
#include "tests/unit/features/lost_writes/lost_writes_run.h"
#include "tests/unit/helpers/outage_seams.h"

#include "actions/failover/mode_table.h"
#include "features/lost_writes/prefetch.h"

enum { SMALL_BACKLOG = 100000, VALUE_BYTES = 1000, BUSY = 5 };

static bool (*serve_streams)(struct rig_command *c);
static int role_polls[OUTAGE_SERVERS];

static bool count_role_polls(struct rig_command *c)
{
	role_polls[c->server] += strcmp(c->line, "ROLE") == 0;
	return serve_streams(c);
}

/* Clients write to the old master in every tick. Returns the number of writes. */
static int load(int per_tick, int64_t ms)
{
	int count = 0;

	memset(role_polls, 0, sizeof(role_polls));
	for (; ms > 0; ms -= OUTAGE_TICK_MS, count += per_tick) {
		if (per_tick > 0)
			client_write_many(OLD, "key", per_tick, VALUE_BYTES);
		rig_pass(OUTAGE_TICK_MS);
	}
	return count;
}

static void note_load(const struct rig_process *p)
{
	rig_note("ROLE polls: %d, %d and %d; %zu bytes are read ahead", role_polls[OLD],
		 role_polls[NEW], role_polls[OTHER],
		 prefetch_bytes(write_store_prefetch(keeper_store(p->app))));
}

static bool is_reading(const struct rig_process *p)
{
	return prefetch_is_reading(write_store_prefetch(keeper_store(p->app)));
}

/* With BUSY, the backlog lasts for two seconds. */
static struct rig_process *watch_load(enum deployment_kind kind, const char *heading, int per_tick)
{
	struct rig_process *p;

	scenario(kind, heading);
	streams.backlog_bytes = SMALL_BACKLOG;
	serve_streams = rig.serve;
	rig.serve = count_role_polls;
	p = dashboard("");
	load(per_tick, 4000);
	assert_false(is_reading(p));
	return p;
}

static void a_busy_master_is_read_before_its_backlog_overflows(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		struct rig_process *p = watch_load(kind, "the replicas lose a busy master", BUSY);
		int lost;

		note_load(p);
		rig_note("the replicas are cut off");
		block_replicas(true);
		lost = load(BUSY, 4000);
		note_load(p);
		promote();
		rig_pass(kind == KIND_CLUSTER ? 0 : 1500);
		demote();
		rig_pass(5000);
		assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
		assert_int_equal(newest_set(p)->facts.writes, lost);
	}
	scenarios_end("busy_master");
}

static void only_a_stall_of_all_candidates_is_a_sign(void **state)
{
	struct rig_process *p;

	(void)state;
	p = watch_load(KIND_SENTINEL, "one replica stalls", BUSY);
	rig.o.servers[NEW].is_blocked = true;
	load(BUSY, 3000);
	note_load(p);
	assert_false(is_reading(p));

	p = watch_load(KIND_SENTINEL, "the other one is never promoted", BUSY);
	rig.o.servers[OTHER].setup.priority = 0;
	load(BUSY, 2000);
	rig.o.servers[NEW].is_blocked = true;
	load(BUSY, 1500);
	note_load(p);
	assert_true(is_reading(p));
	rig_note("db2 catches up");
	rig.o.servers[NEW].is_blocked = false;
	load(BUSY, 1000);
	note_load(p);
	load(BUSY, 3000);
	assert_false(is_reading(p));

	p = watch_load(KIND_SENTINEL, "both replicas stop", BUSY);
	outage_stop(&rig.o, NEW);
	outage_stop(&rig.o, OTHER);
	load(BUSY, 4000);
	note_load(p);

	p = watch_load(KIND_SENTINEL, "the load ends", BUSY);
	for (int i = 0; i < 2; i++) {
		load(0, i == 0 ? 34000 : 6000);
		load(0, 1000);
		note_load(p);
	}

	p = watch_load(KIND_SENTINEL, "the user may not send ROLE", BUSY);
	rig_refuse(ANY_SERVER, "ROLE", "NOPERM no permission");
	load(BUSY, 1000);
	load(BUSY, 1000);
	note_load(p);
	scenarios_end("stalls");
}

/* The Sentinels would report a failover, so silent replicas are a sign only without them. */
static void silent_replicas_are_a_sign_if_the_voters_are_silent_too(void **state)
{
	(void)state;
	for (int silent_voters = 1; silent_voters <= 2; silent_voters++) {
		struct rig_process *p = watch_load(
		    KIND_SENTINEL, silent_voters == 1 ? "one is cut off" : "two are cut off", BUSY);

		for (int i = NEW; i < VOTER + silent_voters; i++)
			outage_fail(&rig.o, i, IS_CUT_OFF);
		load(BUSY, 9000);
		note_load(p);
		assert_int_equal(is_reading(p), silent_voters == 2);
	}
	scenarios_end("silent_replicas");
}

static void a_flagged_master_is_read_for_a_minute(void **state)
{
	struct rig_process *p;

	(void)state;
	p = watch_load(KIND_SENTINEL, "they cannot reach it, and find no candidate", 0);
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	for (int i = 0; i < 8; i++) {
		client_write(OLD, "INCR a");
		rig_pass(10000);
		assert_int_equal(is_reading(p), i < 7);
	}

	p = watch_load(KIND_SENTINEL, "they replace it, and it crashes", 0);
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	load(1, 8000);
	block_replicas(true);
	load(1, 500);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(2000);
	promote();
	rig_pass(15000);
	note_sets(p);
	assert_int_equal(newest_set(p)->facts.writes, 5);
	scenarios_end("flagged_master");
}

/* 100 kB per second, so steadily that each poll finds the replicas further on. */
static void load_steadily(int64_t ms)
{
	for (; ms > 0; ms -= 20) {
		client_write_many(OLD, "key", 2, VALUE_BYTES);
		rig_pass(20);
	}
}

static void a_distant_master_is_asked_as_soon_as_the_flow_stops(void **state)
{
	(void)state;
	for (int latency_ms = 30; latency_ms <= 130; latency_ms += 100) {
		struct rig_process *p;

		scenario(KIND_SENTINEL, "the backlog lasts for a second");
		rig.latency_ms = latency_ms;
		streams.backlog_bytes = SMALL_BACKLOG;
		p = dashboard("");
		load_steadily(4000);
		rig_note("the clients pause; a round trip takes %d ms", latency_ms);
		rig_pass(300);
		rig_note("a handshake %s", is_reading(p) ? "has begun" : "is not needed yet");
		rig_pass(700);
		assert_false(is_reading(p));
		load_steadily(latency_ms > 100 ? 15000 : 1000);
		rig_note("the replicas are cut off");
		block_replicas(true);
		load_steadily(1500);
		promote();
		load_steadily(1000);
		demote();
		rig_pass(3000);
		assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
		assert_int_equal(newest_set(p)->facts.writes, 250);
	}
	scenarios_end("distant_master");
}

static void early_writes_outlast_their_master(void **state)
{
	struct rig_process *p;

	(void)state;
	p = watch_load(KIND_REPLICATION, "it crashes before a replica is promoted", BUSY);
	block_replicas(true);
	load(BUSY, 1500);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(1000);
	promote();
	rig_pass(13000);
	assert_int_equal(newest_set(p)->facts.writes, 15 * BUSY);

	p = watch_load(KIND_SENTINEL, "a replica is promoted that was not expected to be", 0);
	rig.o.servers[NEW].setup.priority = 0;
	rig.o.servers[NEW].is_blocked = true;
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	for (int i = 0; i < 8; i++) {
		client_write(OLD, "INCR a");
		rig_pass(1000);
	}
	assert_true(is_reading(p));
	promote();
	rig_pass(2000);
	demote();
	rig_pass(3000);
	assert_int_equal(newest_set(p)->facts.writes, 8);
	scenarios_end("early_writes");
}

/* The stream of a demoted master cannot be requested. */
static void writes_are_read_before_a_pending_demotion(void **state)
{
	(void)state;
	for (int is_stalled = 0; is_stalled <= 1; is_stalled++) {
		struct rig_process *p;
		struct action_context on;
		int64_t resumed_ms;

		scenario(KIND_SENTINEL,
			 is_stalled ? "the stream does not arrive" : "a hung master resumes");
		p = dashboard("");
		block_replicas(true);
		client_write(OLD, "SET a 1|SET b 2");
		outage_fail(&rig.o, OLD, IS_HUNG);
		rig_pass(8000);
		block_replicas(false);
		on = rig_selection(p, NEW);
		on.mode = mode_direct_takeover.id;
		on.lists_all_modes = true;
		rig_confirm(p, rig_open(p, &action_failover, on));
		rig_pass(3000);
		streams.is_stalled[OLD] = true;
		outage_reconnect(&rig.o, OLD);
		resumed_ms = rig.o.w.now;
		rig_pass(900);
		assert_int_equal(rig.o.servers[OLD].upstream, AS_MASTER);
		streams.is_stalled[OLD] = is_stalled;
		RIG_UNTIL(rig.o.servers[OLD].upstream == NEW, 5000);
		assert_int_equal(rig.o.w.now - resumed_ms >= 1500, is_stalled);
		rig_pass(5000);
		note_sets(p);
		assert_int_equal(newest_set(p)->facts.writes, is_stalled ? 0 : 2);
		assert_false(
		    write_store_is_catching_up(keeper_store(p->app), "another id", 0, resumed_ms));
	}
	scenarios_end("pending_demotion");
}

static void only_a_forced_failover_is_a_sign(void **state)
{
	struct rig_process *p;
	struct action_context on;
	struct action *a;

	(void)state;
	p = watch_load(KIND_SENTINEL, "a graceful switchover", 0);
	rig_confirm(p, rig_open(p, &action_failover, rig_selection(p, NEW)));
	rig_pass(3000);
	assert_int_equal(write_store_count(keeper_store(p->app)), 0);
	assert_null(strstr(buf_str(&rig.transcript), "PSYNC from 1"));
	scenarios_end(NULL);

	p = watch_load(KIND_SENTINEL, "the operator chooses FORCE, and closes the dialog", 0);
	on = rig_selection(p, NEW);
	on.mode = mode_direct_force.id;
	on.lists_all_modes = true;
	a = rig_open(p, &action_failover, on);
	assert_ptr_equal(a->failover.mode, &mode_direct_force);
	load(1, 1500);
	assert_true(is_reading(p));
	app_action_close(p->app, a);
	rig_note("the dialog is closed");
	load(1, 11000);
	assert_false(is_reading(p));
	scenarios_end("force");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    SCENARIOS(a_busy_master_is_read_before_its_backlog_overflows),
	    SCENARIOS(only_a_stall_of_all_candidates_is_a_sign),
	    SCENARIOS(silent_replicas_are_a_sign_if_the_voters_are_silent_too),
	    SCENARIOS(a_flagged_master_is_read_for_a_minute),
	    SCENARIOS(a_distant_master_is_asked_as_soon_as_the_flow_stops),
	    SCENARIOS(early_writes_outlast_their_master),
	    SCENARIOS(writes_are_read_before_a_pending_demotion),
	    SCENARIOS(only_a_forced_failover_is_a_sign),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
