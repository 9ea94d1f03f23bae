/* A give-back from its dialog to the commands that the new master executes. */
#include "tests/unit/features/lost_writes/lost_writes_run.h"
#include "tests/unit/helpers/outage_seams.h"

#include "base/clock.h"

static struct rig_process *p;

static void keep(enum deployment_kind kind, const char *heading, const char *writes)
{
	scenario(kind, heading);
	p = dashboard("");
	lose_writes_quietly(writes);
}

static void keep_many(const char *heading, int count, int value_bytes)
{
	struct buf writes = BUF_INIT;

	for (int i = 0; i < count; i++)
		buf_addf(&writes, "%sSET k%d %0*d", i > 0 ? "|" : "", i, value_bytes, 0);
	keep(KIND_SENTINEL, heading, writes.data);
	buf_free(&writes);
}

static void open_and_confirm(enum give_mode mode)
{
	open_give_back(p);
	confirm_give_back(p, mode);
	close_give_back(p);
	rig_pass(500);
}

static void unchanged_keys_go_back_once(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		keep(kind, "a client has changed one key since",
		     "SET a 1|INCR a|SET b 1|MULTI|INCR {c}1|INCR {c}2|EXEC|DEL gone");
		client_write(NEW, "SET b 2|DEL gone");
		open_and_confirm(GIVE_TO_MASTER);
		rig_run("--lost-writes");
		open_give_back(p);
		confirm_give_back(p, GIVE_TO_MASTER);
		confirm_give_back(p, GIVE_TO_FILE);
		note_saved_files("");
		close_give_back(p);
		rig_pass(1000);
		note_sets(p);
		open_give_back(p);
	}
	keep(KIND_SENTINEL, "several databases",
	     "SET a 1|SELECT 2|SET a 2|COPY a b DB 5|SELECT 0|INCR c");
	open_and_confirm(GIVE_TO_MASTER);

	keep(KIND_SENTINEL, "the operator discards them", "SET a 1");
	open_give_back(p);
	give_back_choose(p->app, GIVE_DISCARD);
	note_give_back(p);
	confirm_give_back(p, GIVE_DISCARD);

	scenario(KIND_SENTINEL, "a read-only dashboard can only save them");
	p = dashboard("--read-only");
	lose_writes("SET a 1");
	open_give_back(p);
	confirm_give_back(p, GIVE_TO_MASTER);
	confirm_give_back(p, GIVE_TO_FILE);
	note_saved_files("");
	scenarios_end("give_back");
}

static void change_first_key(void)
{
	client_write(NEW, "SET k0 newer");
	streams.before_exec = NULL;
}

/* WATCH also fires for a change that is not replicated, such as an expiry of the key. */
static void touch_first_key(void)
{
	keys_touch(NEW, 0, "k0");
}

static void stop_after_this_batch(void)
{
	give_back_stop(p->app);
	note_give_back(p);
	streams.before_exec = NULL;
}

static void drop_connection(void)
{
	touch_first_key();
	streams.drops_exec_reply = true;
}

static void batches_adapt_to_the_new_master(void **state)
{
	(void)state;
	keep_many("a key changes between WATCH and EXEC", 3, 1);
	streams.before_exec = change_first_key;
	open_and_confirm(GIVE_TO_MASTER);

	keep_many("one key aborts every transaction", 2, 1);
	streams.before_exec = touch_first_key;
	open_and_confirm(GIVE_TO_MASTER);

	keep_many("the reply to EXEC is lost", 2, 1);
	streams.drops_exec_reply = true;
	open_and_confirm(GIVE_TO_MASTER);
	assert_int_equal(streams.transactions, 1);

	keep_many("the connection keeps failing", 1, 1);
	streams.before_exec = drop_connection;
	await_plan(p);
	confirm_give_back(p, GIVE_TO_MASTER);
	confirm_give_back(p, GIVE_TO_MASTER);
	assert_int_equal(streams.transactions, 0);

	keep_many("all keys change after the plan", 2, 1);
	await_plan(p);
	client_write(NEW, "SET k0 newer|SET k1 newer");
	confirm_give_back(p, GIVE_TO_MASTER);

	scenario(KIND_SENTINEL, "the check takes so long that a key might expire first");
	rig.o.is_redis_6 = true;
	p = dashboard("");
	lose_writes_quietly("SET a 1|PEXPIREAT b 32503680000001|LPOP b");
	await_plan(p);
	streams.is_stalled[NEW] = streams.is_stalled[OTHER] = true;
	client_write(NEW, "SET other 1");
	assert_true(give_back_start(p->app));
	rig_pass(11000);
	close_give_back(p);
	streams.is_stalled[NEW] = streams.is_stalled[OTHER] = false;
	open_give_back(p);
	await_give_back(p);

	keep_many("the operator turns pages, stops and continues", 450, 1);
	open_give_back(p);
	for (int i = 0; i < 3; i++) {
		give_back_turn_page(p->app, i == 0 ? -1 : 1);
		note_give_back(p);
	}
	streams.before_exec = stop_after_this_batch;
	confirm_give_back(p, GIVE_TO_MASTER);
	assert_true(give_back_start(p->app));
	close_give_back(p);
	RIG_UNTIL(!give_back_current(p->app), 5000);
	assert_int_equal(streams.transactions, 3);

	keep_many("large values", 5, 150000);
	open_and_confirm(GIVE_TO_MASTER);
	scenarios_end("batches");
}

static void a_refusal_affects_one_key_or_ends_the_give_back(void **state)
{
	static const struct {
		const char *pattern, *reply;
	} refusals[] = {
	    {"INCR b", "-NOPERM no access to this key"},
	    {"INCR b", "-ERR unknown command"},
	    {"INCR b", "-OOM command not allowed"},
	    {"WATCH b", "-MOVED 3300 127.0.0.1:7004"},
	    {"WATCH b", "-ASK 3300 127.0.0.1:7004"},
	    {"EXISTS b", "-TRYAGAIN slot is being migrated"},
	    {"WATCH *", "-NOPERM no permission"},
	    {"MULTI", "-ERR unknown command"},
	    {"EXEC", "-EXECABORT Transaction discarded because of: READONLY"},
	    {"INFO replication", "-LOADING the dataset"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++) {
		keep(KIND_SENTINEL, refusals[i].reply + 1, "SET a 1|INCR b");
		await_plan(p);
		keys_reply(refusals[i].pattern, refusals[i].reply);
		confirm_give_back(p, GIVE_TO_MASTER);
		keys_reply(refusals[i].pattern, NULL);
		if (give_back_current(p->app)->stage == GIVE_FAILED)
			confirm_give_back(p, GIVE_TO_MASTER);
		assert_int_equal(streams.transactions, 1);
	}
	keep(KIND_SENTINEL, "commands fail in the transaction", "SET a 1|INCR b|INCR c|LPUSH c 1");
	keys_fail_in_exec("INCR b", "-ERR value is not an integer");
	keys_fail_in_exec("LPUSH *", "-WRONGTYPE wrong kind of value");
	open_and_confirm(GIVE_TO_MASTER);
	open_give_back(p);

	keep(KIND_SENTINEL, "proto-max-bulk-len is lowered", "SET a 1|APPEND a x|APPEND b x");
	keys_reply("BITFIELD *", "-ERR bit offset is out of range");
	open_and_confirm(GIVE_TO_MASTER);
	scenarios_end("refusals");
}

static void the_new_master_is_asked_about_expiry(void **state)
{
	static char soon[40];

	(void)state;
	keep(KIND_SENTINEL, "a file must not build on a key that expires", "INCR a|INCR b|SET c 1");
	keys_reply("PTTL b", ":5000");
	open_and_confirm(GIVE_TO_FILE);
	note_saved_files("");

	scenario(KIND_SENTINEL, "hash fields that expire");
	rig.o.is_redis_8 = true;
	streams.info[NEW] = "# Keyspace\r\ndb9:keys=1,expires=0,avg_ttl=0,subexpiry=1\r\n";
	p = dashboard("");
	lose_writes_quietly(
	    "HINCRBY never f 1|HINCRBY soon f 1|HINCRBY late f 1|HINCRBY absent f 1|"
	    "HINCRBY expired f 1|HINCRBY large f 1|HINCRBY odd f 1");
	text_format(soon, sizeof(soon), "*1\r\n:%lld", (long long)clock_wall_ms() + 10000);
	keys_reply("HPEXPIRETIME soon *", soon);
	keys_reply("HPEXPIRETIME late *", "*1\r\n:32503680000000");
	keys_reply("HPEXPIRETIME absent *", "*1\r\n:-2");
	keys_reply("HPEXPIRETIME expired *", "*1\r\n:-2");
	keys_reply("HLEN expired", ":1");
	keys_reply("HPEXPIRETIME large *", "*1\r\n:-2");
	keys_reply("HSCAN large *", "*2\r\n$2\r\n17\r\n*0");
	keys_reply("HPEXPIRETIME odd *", "*0");
	keys_reply("HLEN never", ":5");
	open_and_confirm(GIVE_TO_MASTER);

	for (int is_redis_6 = 0; is_redis_6 <= 1; is_redis_6++) {
		scenario(KIND_SENTINEL,
			 is_redis_6 ? "6.2 has no PEXPIREAT XX" : "keys that expire");
		rig.o.is_redis_6 = is_redis_6;
		p = dashboard("");
		lose_writes_quietly(
		    "SET a 1 PXAT 5000|INCR a|PEXPIREAT b 5000|LPOP b|SET c 1 PXAT 32503680000001");
		open_and_confirm(GIVE_TO_MASTER);
	}
	scenarios_end("expiring_keys");
}

static void only_a_gapless_stream_proves_that_a_key_is_unchanged(void **state)
{
	int rule;

	(void)state;
	keep(KIND_SENTINEL, "the new master's stream has a gap", "SET a 1");
	streams.backlog_bytes = 16384;
	rig_disconnect(NEW);
	rig_disconnect(OTHER);
	client_write_many(NEW, "new", 40, 1000);
	rig_pass(3000);
	open_give_back(p);
	close_give_back(p);
	rig_run("--give-back mymaster --dry-run");

	keep(KIND_SENTINEL, "the replica that feeds it lags", "SET a 1|SET b 1");
	streams.is_stalled[OTHER] = true;
	client_write(NEW, "SET b 2");
	open_and_confirm(GIVE_TO_MASTER);

	keep(KIND_SENTINEL, "no server sends it after the confirmation", "SET a 1");
	await_plan(p);
	streams.is_stalled[NEW] = streams.is_stalled[OTHER] = true;
	client_write(NEW, "SET a 2");
	confirm_give_back(p, GIVE_TO_MASTER);
	assert_int_equal(streams.transactions, 0);

	keep(KIND_SENTINEL, "a second failover follows", "SET a 1|SET b 1|SET c 1");
	client_write(NEW, "SET b 2");
	rig_pass(1000);
	outage_promote(&rig.o, OTHER);
	rig_pass(3000);
	client_write(OTHER, "SET c 2");
	open_give_back(p);
	confirm_give_back(p, GIVE_TO_MASTER);

	keep(KIND_SENTINEL, "a second failover undoes a change", "SET a 1|SET b 1");
	client_write(NEW, "SET other 1");
	rig_pass(1000);
	rig.o.servers[OLD].is_blocked = true;
	client_write(NEW, "SET b 2");
	rig_pass(1000);
	outage_fail(&rig.o, NEW, IS_STOPPED);
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	outage_promote(&rig.o, OLD);
	rig_pass(3000);
	rig_run("--give-back 127.0.0.1:7001 --dry-run --anyway");

	scenario(KIND_SENTINEL, "COMMAND is refused at first");
	p = dashboard("");
	rule = rig_refuse(NEW, "COMMAND", "NOPERM no permission");
	lose_writes_quietly("SET a 1|SET b 1");
	client_write(NEW, "SET b 2");
	open_give_back(p);
	close_give_back(p);
	rig_allow(rule);
	open_give_back(p);
	scenarios_end("conflicts");
}

static bool dialog_has_risk(const char *words)
{
	struct sheet *s = mem_alloc(sizeof(*s));
	bool is_found = false;

	give_back_fill_dialog(p->app, s);
	for (size_t i = 0; i < s->line_count; i++)
		is_found |= s->lines[i].health == HEALTH_WARNING && strstr(s->lines[i].text, words);
	free(s);
	return is_found;
}

#define JOB_WRITES "RPOP queue|HSET unacked 1 job|SET lock token"

static void applying_is_a_choice_for_all_keys(void **state)
{
	(void)state;
	keep(KIND_SENTINEL, "a script needs --anyway", JOB_WRITES);
	assert_int_equal(rig_run("--give-back mymaster --dry-run"), 0);
	assert_int_equal(rig_run("--give-back mymaster --yes"), EXIT_REFUSED);
	assert_int_equal(rig_run("--give-back mymaster --yes --format json"), EXIT_REFUSED);
	assert_int_equal(streams.transactions, 0);
	assert_int_equal(rig_run("--give-back mymaster --yes --anyway"), 0);
	assert_int_equal(streams.transactions, 1);

	keep(KIND_SENTINEL, "another dashboard states the risk too", JOB_WRITES);
	p = dashboard("");
	rig_pass(3000);
	open_give_back(p);
	assert_true(dialog_has_risk("can undo newer commands"));
	confirm_give_back(p, GIVE_TO_MASTER);
	assert_int_equal(streams.transactions, 1);
	scenarios_end("choice");
}

static void expect_undated_keys(size_t count)
{
	demote();
	RIG_UNTIL(has_state(p, LOST_WRITES_ALL_KEPT), 10000);
	open_give_back(p);
	assert_int_equal(give_back_current(p->app)->plan->totals.undated_keys, count);
	assert_int_equal(dialog_has_risk("expire late"), count > 0);
	close_give_back(p);
	assert_int_equal(rig_run("--give-back mymaster --yes --anyway"), 0);
}

static void replace_redis_6(const char *heading)
{
	scenario(KIND_SENTINEL, heading);
	rig.o.is_redis_6 = true;
}

static void a_ttl_from_out_of_sight_is_undated(void **state)
{
	(void)state;
	replace_redis_6("redoubt starts after the write");
	promote();
	client_write(OLD, "SET lock 1 PX 90000|SET kept 1 PX 90000|PERSIST kept|SET plain 1|"
			  "SETEX from 90 1|RENAME from to|PEXPIREAT plain 32503680000001");
	rig_pass(4000);
	p = dashboard("");
	rig_pass(3000);
	expect_undated_keys(3);

	replace_redis_6("redoubt watches an idle master before the write");
	p = dashboard("");
	promote();
	rig_pass(5000);
	client_write(OLD, "SET lock 1 PX 90000");
	rig_pass(2000);
	expect_undated_keys(0);
	scenarios_end("undated");
}

static void a_missing_end_is_a_risk_and_a_gap_is_final(void **state)
{
	(void)state;
	scenario(KIND_SENTINEL, "the old master's last write never arrives");
	p = dashboard("");
	promote();
	client_write(OLD, "SET a 1|SET b 1");
	rig_pass(3000);
	streams.is_stalled[OLD] = true;
	client_write(OLD, "SET a 2");
	rig_pass(2000);
	demote();
	RIG_UNTIL(has_state(p, LOST_WRITES_PARTLY_GONE), 10000);
	client_write(NEW, "SET b 2");
	open_give_back(p);
	assert_true(dialog_has_risk("last writes are missing"));
	close_give_back(p);
	rig_run("--give-back mymaster --yes");
	assert_int_equal(streams.transactions, 0);
	rig_run("--give-back mymaster --yes --anyway");
	assert_int_equal(streams.transactions, 1);

	scenario(KIND_SENTINEL, "earlier writes are missing");
	streams.backlog_bytes = 16384;
	p = dashboard("");
	block_replicas(true);
	client_write_many(OLD, "early", 40, 1000);
	outage_elect(&rig.o, NEW);
	rig_pass(3000);
	client_write(OLD, "INCR a");
	rig_pass(2000);
	demote();
	RIG_UNTIL(has_state(p, LOST_WRITES_PARTLY_GONE), 10000);
	rig_run("--give-back mymaster --yes --anyway");
	assert_int_equal(streams.transactions, 0);
	scenarios_end("incomplete");
}

static void the_new_master_may_fail(void **state)
{
	(void)state;
	keep(KIND_SENTINEL, "it is down, or goes down before the check", "SET a 1");
	outage_fail(&rig.o, NEW, IS_STOPPED);
	open_give_back(p);
	close_give_back(p);
	rig_pass(2000);
	open_give_back(p);

	keep(KIND_SENTINEL, "it hangs after the confirmation, and resumes", "SET a 1");
	await_plan(p);
	outage_fail(&rig.o, NEW, IS_HUNG);
	confirm_give_back(p, GIVE_TO_MASTER);
	outage_reconnect(&rig.o, NEW);
	rig_pass(2000);
	confirm_give_back(p, GIVE_TO_MASTER);
	assert_int_equal(streams.transactions, 1);

	keep(KIND_SENTINEL, "it is demoted before the plan", "SET a 1");
	outage_replicaof(&rig.o, NEW, OTHER);
	open_give_back(p);

	keep(KIND_SENTINEL, "it is demoted after the plan", "SET a 1");
	await_plan(p);
	outage_promote(&rig.o, OTHER);
	confirm_give_back(p, GIVE_TO_MASTER);
	assert_int_equal(streams.transactions, 0);
	scenarios_end("failing_master");
}

static void saving_never_replaces_a_file(void **state)
{
	char name[100], directory[sizeof(rig.directory) + 10];

	(void)state;
	keep(KIND_SENTINEL, "the directory is missing", "SET a 1|SELECT 2|SET b 1|FLUSHDB");
	await_plan(p);
	text_format(directory, sizeof(directory), "%s/missing", rig.directory);
	give_back_current(p->app)->directory = mem_strdup(directory);
	confirm_give_back(p, GIVE_TO_FILE);
	note_saved_files("/redoubt");

	keep(KIND_SENTINEL, "the file for review exists in both directories", "SET a 1|SET b 1");
	client_write(NEW, "SET b 2");
	await_plan(p);
	rig_pass(1000 - clock_wall_ms() % 1000);
	for (int i = 0; i < 2; i++) {
		time_t now = (time_t)(clock_wall_ms() / 1000);

		strftime(name, sizeof(name),
			 "redoubt/redoubt-writes-mymaster-%Y%m%d-%H%M%S.review.resp", gmtime(&now));
		rig_write_file(name + (i ? strlen("redoubt/") : 0), "older");
	}
	confirm_give_back(p, GIVE_TO_FILE);
	note_saved_files("");
	confirm_give_back(p, GIVE_TO_FILE);
	note_saved_files("");

	keep_many("more than one buffer", 3, 50000);
	await_plan(p);
	confirm_give_back(p, GIVE_TO_FILE);
	note_saved_files("");
	scenarios_end("saving");
}

static void an_older_master_gets_no_command_that_it_may_lack(void **state)
{
	static const char *const versions[][2] = {
	    {"7.0", "redis_version:7.0.15\r\n"},
	    {"7.2", "redis_version:7.2.4\r\n"},
	    {"7.4", "redis_version:7.4.0\r\n"},
	    {"Valkey", "redis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:8.1.0\r\n"}};
	static const int pairs[][2] = {{0, 1}, {1, 0}, {1, 3}, {2, 3}, {3, 2}};

	(void)state;
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
		char heading[40];

		text_format(heading, sizeof(heading), "from %s to %s", versions[pairs[i][0]][0],
			    versions[pairs[i][1]][0]);
		scenario(KIND_SENTINEL, heading);
		streams.info[OLD] = versions[pairs[i][0]][1];
		streams.info[NEW] = versions[pairs[i][1]][1];
		p = dashboard("");
		lose_writes_quietly("SET a 1|INCR a");
		rig_run("--give-back mymaster --dry-run");
	}
	scenarios_end("versions");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    SCENARIOS(unchanged_keys_go_back_once),
	    SCENARIOS(batches_adapt_to_the_new_master),
	    SCENARIOS(a_refusal_affects_one_key_or_ends_the_give_back),
	    SCENARIOS(the_new_master_is_asked_about_expiry),
	    SCENARIOS(only_a_gapless_stream_proves_that_a_key_is_unchanged),
	    SCENARIOS(applying_is_a_choice_for_all_keys),
	    SCENARIOS(a_ttl_from_out_of_sight_is_undated),
	    SCENARIOS(a_missing_end_is_a_risk_and_a_gap_is_final),
	    SCENARIOS(the_new_master_may_fail),
	    SCENARIOS(saving_never_replaces_a_file),
	    SCENARIOS(an_older_master_gets_no_command_that_it_may_lack),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
