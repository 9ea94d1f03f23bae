/* What a dashboard keeps of an old master's writes, and what it reports as lost. */
#include "tests/unit/features/lost_writes/lost_writes_run.h"
#include "tests/unit/helpers/outage_seams.h"

#include "features/lost_writes/old_stream.h"

/* The old master goes on as a second master. */
static struct rig_process *split_brain(enum deployment_kind kind, const char *heading)
{
	struct rig_process *p;

	scenario(kind, heading);
	p = dashboard("");
	client_write(OLD, "SET replicated 1");
	rig_pass(1000);
	promote();
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	return p;
}

static void write_and_pass(const char *writes, int64_t ms)
{
	client_write(OLD, "%s", writes);
	rig_pass(ms);
}

static void demote_and_note(const struct rig_process *p)
{
	demote();
	rig_pass(5000);
	note_sets(p);
}

static void writes_are_kept_in_each_kind_of_deployment(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		struct rig_process *p;

		scenario(kind, "the old master is replaced and demoted");
		p = dashboard("");
		lose_writes("SET a 1|MULTI|INCR b|DEL c|EXEC");
		note_sets(p);
		assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
		assert_int_equal(newest_set(p)->facts.writes, 3);
		rig_run("--lost-writes");
		rig_run("--lost-writes --format json");
		rig_signal(p, SIGTERM);
		rig_wait(p);
	}
	scenario(KIND_SENTINEL, "--no-keep-writes");
	dashboard("--no-keep-writes");
	lose_writes("SET a 1");
	rig_run("--lost-writes");
	scenarios_end("kept");
}

static void a_second_master_is_read_until_it_stops(void **state)
{
	struct rig_process *p;

	(void)state;
	p = split_brain(KIND_SENTINEL, "it accepts writes for a while");
	rig_pass(3000);
	rig_run("--lost-writes");
	open_give_back(p);
	for (int i = 0; i < 3; i++)
		write_and_pass("INCR a|SELECT 3|INCR b", 1500);
	rig_run("--lost-writes");
	open_give_back(p);
	rig_note("db1 closes its connections");
	rig_disconnect(OLD);
	write_and_pass("SET c 1", 2000);
	demote_and_note(p);

	p = split_brain(KIND_SENTINEL, "it accepts no write");
	rig_pass(4000);
	demote_and_note(p);
	rig_run("--lost-writes");

	p = split_brain(KIND_SENTINEL, "it crashes");
	write_and_pass("SET a 1", 3000);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(12000);
	note_sets(p);

	p = split_brain(KIND_REPLICATION, "the promotion is undone");
	write_and_pass("SET a 1", 3000);
	outage_promote(&rig.o, OLD);
	rig_pass(6000);
	note_sets(p);
	scenarios_end("second_master");
}

static void a_silent_master_may_have_more_writes(void **state)
{
	struct rig_process *p;

	(void)state;
	p = split_brain(KIND_SENTINEL, "it is cut off, and returns with further writes");
	write_and_pass("SET a 1", 3000);
	outage_fail(&rig.o, OLD, IS_CUT_OFF);
	write_and_pass("SET b 1", 25000);
	note_sets(p);
	open_give_back(p);
	close_give_back(p);
	outage_reconnect(&rig.o, OLD);
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	rig_pass(7000);
	demote_and_note(p);
	assert_int_equal(newest_set(p)->facts.writes, 2);

	p = split_brain(KIND_SENTINEL, "it hangs for long, and its stream stays open");
	write_and_pass("SET a 1", 3000);
	outage_fail(&rig.o, OLD, IS_HUNG);
	write_and_pass("SET b 1", 30000);
	assert_true(has_state(p, LOST_WRITES_GROWING));
	outage_reconnect(&rig.o, OLD);
	rig_pass(500);
	demote_and_note(p);
	assert_int_equal(newest_set(p)->facts.writes, 2);

	scenario(KIND_SENTINEL, "it is cut off before a write was read");
	p = dashboard("");
	outage_fail(&rig.o, OLD, IS_CUT_OFF);
	block_replicas(true);
	write_and_pass("SET a 1", 6000);
	promote();
	rig_pass(30000);
	assert_true(has_state(p, LOST_WRITES_GROWING));
	outage_reconnect(&rig.o, OLD);
	rig_pass(7000);
	demote_and_note(p);
	assert_int_equal(newest_set(p)->facts.writes, 1);
	scenarios_end("silent_master");
}

static void unread_writes_are_reported_as_lost(void **state)
{
	struct rig_process *p;

	(void)state;
	p = split_brain(KIND_SENTINEL, "the user may not read the stream");
	rig_refuse(OLD, "PSYNC *", "NOPERM no permission");
	write_and_pass("SET a 1", 12000);
	note_sets(p);
	rig_run("--lost-writes");
	demote_and_note(p);
	rig_run("--lost-writes");
	rig_run("--give-back mymaster --yes --anyway");
	open_give_back(p);
	confirm_give_back(p, GIVE_TO_MASTER);

	p = split_brain(KIND_SENTINEL, "a reader would count for min-replicas-to-write");
	rig.o.servers[OLD].min_replicas = 1;
	write_and_pass("SET a 1", 3000);
	demote_and_note(p);

	p = split_brain(KIND_SENTINEL, "the backlog has lost the first writes");
	streams.backlog_bytes = 16384;
	client_write_many(OLD, "early", 40, 1000);
	rig_pass(3000);
	write_and_pass("SET late 1", 2000);
	demote_and_note(p);
	rig_run("--lost-writes --format json");
	open_give_back(p);
	confirm_give_back(p, GIVE_TO_MASTER);
	scenarios_end("limits");
}

static void missed_parts_of_the_stream_are_counted(void **state)
{
	struct rig_process *p;

	(void)state;
	p = split_brain(KIND_SENTINEL, "the stream has a gap");
	streams.backlog_bytes = 16384;
	write_and_pass("SET early 1", 3000);
	rig_disconnect(OLD);
	client_write_many(OLD, "missed", 40, 1000);
	rig_pass(3000);
	write_and_pass("SET late 1", 2000);
	demote_and_note(p);

	p = split_brain(KIND_SENTINEL, "it has more gaps than are listed");
	streams.backlog_bytes = 16384;
	write_and_pass("SET early 1", 2000);
	for (int i = 0; i < OLD_STREAM_GAPS + 2; i++) {
		rig_disconnect(OLD);
		client_write_many(OLD, "missed", 1, 20000);
		rig_pass(300);
		write_and_pass("SET late 1", 300);
	}
	demote_and_note(p);

	p = split_brain(KIND_SENTINEL, "redoubt reads too slowly, and stays away for a while");
	streams.info[OLD] = "maxmemory:10000000\r\nused_memory:9000000\r\n";
	write_and_pass("SET early 1", 3000);
	streams.is_stalled[OLD] = true;
	for (int i = 0; i < 4; i++) {
		client_write_many(OLD, "large", 1, 1100000);
		rig_pass(500);
	}
	rig_pass(2000);
	streams.is_stalled[OLD] = false;
	note_sets(p);
	rig_pass(30000);
	write_and_pass("SET late 1", 1000);
	demote_and_note(p);
	scenarios_end("gaps");
}

static void the_last_writes_are_awaited_briefly(void **state)
{
	struct rig_process *p;

	(void)state;
	for (int crashes = 0; crashes <= 1; crashes++) {
		p = split_brain(KIND_SENTINEL, crashes
						   ? "it crashes before the last writes arrive"
						   : "it is demoted before the last writes arrive");
		write_and_pass("SET early 1", 3000);
		streams.is_stalled[OLD] = true;
		write_and_pass("SET late 1", 2000);
		if (crashes)
			outage_fail(&rig.o, OLD, IS_STOPPED);
		else
			demote();
		rig_pass(12000);
		note_sets(p);
	}

	p = split_brain(KIND_SENTINEL, "the last writes arrive just after the demotion");
	write_and_pass("SET early 1", 3000);
	streams.is_stalled[OLD] = true;
	write_and_pass("SET late 1", 2000);
	demote();
	rig_pass(1500);
	streams.is_stalled[OLD] = false;
	rig_pass(3000);
	note_sets(p);
	scenarios_end("last_writes");
}

/* The server's own deletions leave its counter of changes as it is. */
static void expire_keys(const char *deletions)
{
	int changes = rig.o.servers[OLD].changes;

	client_write(OLD, "%s", deletions);
	rig.o.servers[OLD].changes = changes;
	rig_pass(3000);
}

static void only_writes_of_clients_count(void **state)
{
	static const struct {
		const char *heading, *info, *writes;
	} examples[] = {
	    {"keys expire", "expired_keys:2\r\n", "DEL a|UNLINK b"},
	    {"keys are evicted", "evicted_keys:2\r\n", "DEL a|DEL b"},
	    {"a client deletes a key", "", "DEL a"},
	    {"a client deletes two keys at once", "expired_keys:2\r\n", "DEL a b"},
	    {"a client writes between expiries", "expired_keys:2\r\n", "DEL a|INCR b|DEL c"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		struct rig_process *p = split_brain(KIND_SENTINEL, examples[i].heading);

		rig_pass(2000);
		streams.info[OLD] = examples[i].info;
		rig_pass(1500);
		expire_keys(examples[i].writes);
		demote_and_note(p);
	}
	for (int is_client = 0; is_client <= 1; is_client++) {
		struct rig_process *p =
		    split_brain(KIND_SENTINEL, is_client ? "the group is removed after a write"
							 : "the group is removed after an expiry");

		streams.info[OLD] = "expired_keys:2\r\n";
		rig_pass(3000);
		expire_keys(is_client ? "SET a 1" : "DEL a");
		for (int i = VOTER; i < OUTAGE_SERVERS; i++)
			rig.o.servers[i].setup.monitored = -1;
		RIG_UNTIL(!has_state(p, LOST_WRITES_GROWING), 120000);
		note_sets(p);
	}
	scenarios_end("clients_only");
}

/* The Sentinels' master is down, and an operator promotes a replica without them. */
static struct rig_process *promote_manually(const char *heading)
{
	struct rig_process *p;

	scenario(KIND_SENTINEL, heading);
	p = dashboard("");
	write_and_pass("SET replicated 1", 1000);
	outage_stop(&rig.o, OLD);
	rig_pass(7000);
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	rig_pass(3000);
	client_write(NEW, "SET a 1|SET b 2");
	rig_pass(3000);
	note_sets(p);
	rig_run("--lost-writes");
	open_give_back(p);
	return p;
}

static void a_manual_promotion_is_read_until_the_sentinels_decide(void **state)
{
	struct rig_process *p;

	(void)state;
	p = promote_manually("their master returns, and they demote the replica");
	outage_start(&rig.o, OLD, AS_MASTER);
	rig_pass(15000);
	note_sets(p);
	rig_run("--give-back mymaster --yes --anyway");

	p = promote_manually("they adopt the replica");
	promote();
	rig_pass(5000);
	note_sets(p);
	scenarios_end("manual_promotion");
}

static void undecided_writes_are_wiped_after_a_day(void **state)
{
	struct rig_process *p;

	(void)state;
	scenario(KIND_SENTINEL, "nobody decides");
	p = dashboard("");
	lose_writes("SET a 1");
	rig.o.w.now += INT64_C(24) * 3600 * 1000 - 10000;
	rig_pass(3000);
	assert_true(has_state(p, LOST_WRITES_ALL_KEPT));
	rig_pass(10000);
	assert_true(has_state(p, LOST_WRITES_GONE));
	rig_run("--lost-writes");
	scenarios_end("expiry");
}

/* The backlog no longer has the SELECT that preceded the lost writes. */
static void the_database_of_the_first_writes_must_be_proven(void **state)
{
	static const struct {
		enum deployment_kind kind;
		const char *heading, *info;
	} examples[] = {
	    {KIND_REPLICATION, "only one database has keys", ""},
	    {KIND_REPLICATION, "two have keys", "# Keyspace\r\ndb4:keys=1,expires=0,avg_ttl=0\r\n"},
	    {KIND_SENTINEL, "its messages go to database 0",
	     "# Keyspace\r\ndb4:keys=1,expires=0,avg_ttl=0\r\n"},
	    {KIND_CLUSTER, "there is only one", "# Keyspace\r\ndb4:keys=1,expires=0,avg_ttl=0\r\n"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		struct rig_process *p;

		scenario(examples[i].kind, examples[i].heading);
		streams.backlog_bytes = 16384;
		streams.info[OLD] = examples[i].info;
		client_write_many(OLD, "old", 20, 1000);
		p = dashboard("");
		lose_writes_quietly("SET a 1|SELECT 4|SET b 1");
		note_sets(p);
		rig_run("--give-back 127.0.0.1:7001 --dry-run");
	}
	scenarios_end("databases");
}

static void each_failover_has_its_own_write_set(void **state)
{
	struct rig_process *p;

	(void)state;
	scenario(KIND_SENTINEL, "db3 replaces db2 too");
	p = dashboard("");
	lose_writes_quietly("SET a 1|SET b 1");
	client_write(NEW, "SET b 2");
	rig_pass(1000);
	outage_elect(&rig.o, OTHER);
	client_write(NEW, "SET c 1");
	rig_pass(3000);
	rig_run("--give-back mymaster --dry-run");
	outage_replicaof(&rig.o, NEW, OTHER);
	rig_pass(4000);
	assert_int_equal(write_store_count_undecided(keeper_store(p->app)), 2);
	rig_run("--lost-writes");
	open_give_back(p);
	close_give_back(p);
	for (int i = 0; i < 3; i++)
		rig_run("--give-back mymaster --yes --anyway");
	assert_int_equal(write_store_count_undecided(keeper_store(p->app)), 1);
	rig_signal(p, SIGTERM);
	rig_wait(p);
	scenarios_end("two_failovers");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    SCENARIOS(writes_are_kept_in_each_kind_of_deployment),
	    SCENARIOS(a_second_master_is_read_until_it_stops),
	    SCENARIOS(a_silent_master_may_have_more_writes),
	    SCENARIOS(unread_writes_are_reported_as_lost),
	    SCENARIOS(missed_parts_of_the_stream_are_counted),
	    SCENARIOS(the_last_writes_are_awaited_briefly),
	    SCENARIOS(only_writes_of_clients_count),
	    SCENARIOS(a_manual_promotion_is_read_until_the_sentinels_decide),
	    SCENARIOS(undecided_writes_are_wiped_after_a_day),
	    SCENARIOS(the_database_of_the_first_writes_must_be_proven),
	    SCENARIOS(each_failover_has_its_own_write_set),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
