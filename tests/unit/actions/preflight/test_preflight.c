/* Tests the rules of the preflight, on a master with two replicas and three Sentinels. */
#include "config.h"

#include "actions/failover/failover.h"
#include "actions/preflight/preflight.h"
#include "tests/unit/helpers/switchovers.h"
#include "analysis/failover/readiness.h"

#define CANDIDATE 21002
#define BYSTANDER 21003

static struct run r;
static struct preflight_server servers[PREFLIGHT_SERVERS_MAX];
static size_t count;

static int open_dialog(void **state)
{
	(void)state;
	r = begin_with(CANDIDATE, 10, 100);
	count = preflight_servers(r.a, r.w.m, servers);
	return 0;
}

static int close_dialog(void **state)
{
	(void)state;
	return finish(&r);
}

static struct preflight_server *server_at(int port)
{
	size_t i = 0;

	while (servers[i].id != id_at(&r.w, port))
		i++;
	return &servers[i];
}

static void expect_verdict(enum preflight_verdict verdict, const char *reason)
{
	struct preflight_result result;

	preflight_check(r.a, r.w.m, servers, count, &result);
	assert_has(result.reason, reason);
	assert_int_equal(result.verdict, verdict);
}

static void fork_delays_only_where_the_role_changes(void **state)
{
	struct info_facts busy = *server_at(CANDIDATE)->info;

	(void)state;
	busy.aof_rewrite_in_progress = 1;
	server_at(BYSTANDER)->info = &busy;
	expect_verdict(PREFLIGHT_CLEAR, "");
	server_at(CANDIDATE)->info = &busy;
	expect_verdict(PREFLIGHT_WAIT, "21002 is rewriting its AOF");
	server_at(CANDIDATE)->info = NULL;
	expect_verdict(PREFLIGHT_WAIT, "21002 has not answered");
}

static void loading_bystander_delays_but_never_refuses(void **state)
{
	struct info_facts loading = *server_at(CANDIDATE)->info;

	(void)state;
	loading.loading = 1;
	server_at(BYSTANDER)->info = &loading;
	expect_verdict(PREFLIGHT_DELAY, "21003 is loading");
	server_at(CANDIDATE)->info = &loading;
	expect_verdict(PREFLIGHT_WAIT, "21002 is loading");
}

static void foreign_pause_does_not_delay_an_immediate_failover(void **state)
{
	(void)state;
	server_at(MASTER)->is_paused = true;
	expect_verdict(PREFLIGHT_WAIT, "paused writes at 127.0.0.1:21001");
	assert_true(failover_select_mode(r.a, r.w.m, 1, r.w.now));
	expect_verdict(PREFLIGHT_CLEAR, "");
	assert_int_equal(preflight_urgency(r.a, r.w.m), URGENCY_IMMEDIATE);
	link_refused(&r.w, MASTER);
	assert_int_equal(preflight_urgency(r.a, r.w.m), URGENCY_EMERGENCY);
}

static void most_sentinels_must_accept_the_login(void **state)
{
	(void)state;
	link_state(&r.w, id_at(&r.w, 26003), LINK_AUTH_ERROR, "WRONGPASS");
	count = preflight_servers(r.a, r.w.m, servers);
	expect_verdict(PREFLIGHT_CLEAR, "");
	link_state(&r.w, id_at(&r.w, 26002), LINK_AUTH_ERROR, "WRONGPASS");
	count = preflight_servers(r.a, r.w.m, servers);
	expect_verdict(PREFLIGHT_REFUSE, "cannot log in to 127.0.0.1:26002");
}

static void pause_waits_while_the_preflight_finds_a_busy_server(void **state)
{
	(void)state;
	sent(r.a, &r.w);
	r.a->switchover->must_wait = true;
	no_command(&r);
	assert_true(switchover_is_preparing(r.a));
	r.a->switchover->must_wait = false;
	command_is_first(&r, MASTER, "CLIENT PAUSE 2500 WRITE");
	assert_false(switchover_is_preparing(r.a));
}

static void list_twice(int port, int64_t silent_ms)
{
	struct sentinel_instance items[] = {good(CANDIDATE), good(BYSTANDER), good(port)};

	items[2].addr.port = 21009;
	items[2].last_ping_reply_ms = silent_ms;
	listed(&r.w, ASK_SENTINEL_REPLICAS, id_at(&r.w, 26002), "mymaster", items, 3);
}

static void candidate_with_two_live_entries_is_refused(void **state)
{
	struct readiness ready;

	(void)state;
	list_twice(CANDIDATE, 100);
	expect_verdict(PREFLIGHT_REFUSE, "21002 is listed twice");
	readiness_of(r.w.m, group_of(&r.w, CANDIDATE), r.w.now, &ready);
	assert_int_equal(readiness_reason(&ready, PROBLEM_LISTED_TWICE)->verdict, READY_DOUBTFUL);
	list_twice(CANDIDATE, 5000); /* it has stalled */
	expect_verdict(PREFLIGHT_REFUSE, "21002 is listed twice");
	list_twice(CANDIDATE, 9000); /* it has only moved */
	expect_verdict(PREFLIGHT_CLEAR, "");
	list_twice(BYSTANDER, 100);
	expect_verdict(PREFLIGHT_CLEAR, "");
}

static void a_reshard_is_refused_whichever_server_reports_it(void **state)
{
	(void)state;
	for (int port = MASTER; port <= BYSTANDER; port++) {
		expect_verdict(PREFLIGHT_CLEAR, "");
		server_at(port)->is_resharding = true;
		expect_verdict(PREFLIGHT_REFUSE, "slots are being migrated");
		server_at(port)->is_resharding = false;
	}
}

static void a_role_change_by_somebody_else_is_awaited(void **state)
{
	static struct info_facts fresh;

	(void)state;
	fresh = *server_at(CANDIDATE)->info;
	server_at(CANDIDATE)->info = &fresh;
	strcpy(fresh.failover_state, "failover-in-progress");
	expect_verdict(PREFLIGHT_WAIT, "somebody else's FAILOVER");
	strcpy(fresh.failover_state, "no-failover");
	expect_verdict(PREFLIGHT_CLEAR, "");
	fresh.role = ROLE_MASTER;
	expect_verdict(PREFLIGHT_WAIT, "21002 has changed");
}

static void replacing_a_loading_master_does_not_wait_for_it(void **state)
{
	(void)state;
	assert_int_equal(preflight_urgency(r.a, r.w.m), URGENCY_PLANNED);
	((struct node *)model_node(r.w.m, id_at(&r.w, MASTER)))->info.loading = 1;
	assert_int_equal(preflight_urgency(r.a, r.w.m), URGENCY_EMERGENCY);
	expect_verdict(PREFLIGHT_CLEAR, "");
}

static void the_worst_finding_decides_in_any_order(void **state)
{
	struct info_facts saving = *server_at(CANDIDATE)->info;

	(void)state;
	server_at(BYSTANDER)->is_paused = true;
	expect_verdict(PREFLIGHT_DELAY, "paused writes at 127.0.0.1:21003");
	saving.rdb_bgsave_in_progress = 1;
	server_at(CANDIDATE)->info = &saving;
	expect_verdict(PREFLIGHT_WAIT, "21002 is saving");
	server_at(MASTER)->is_resharding = true;
	expect_verdict(PREFLIGHT_REFUSE, "slots are being migrated");
	/* This refusal is found before all the other findings. */
	list_twice(CANDIDATE, 100);
	expect_verdict(PREFLIGHT_REFUSE, "21002 is listed twice");
}

static void accepted_cost_covers_no_higher_one(void **state)
{
	struct info_facts replica = *server_at(CANDIDATE)->info, master = *server_at(MASTER)->info;
	struct preflight_result result;

	(void)state;
	replica.rdb_bgsave_in_progress = master.rdb_bgsave_in_progress = 1;
	replica.save_s = 10;
	replica.save_keys_processed = 250;
	replica.save_keys_total = 1000;
	server_at(CANDIDATE)->info = &replica;
	preflight_check(r.a, r.w.m, servers, count, &result);
	assert_string_equal(result.progress, ", 25 %, about 30 s left");
	r.a->accepted_cost = result.cost;
	expect_verdict(PREFLIGHT_CLEAR, "");
	server_at(MASTER)->info = &master;
	expect_verdict(PREFLIGHT_WAIT, "21001 is saving");
	r.a->accepted_cost = COST_CLIENTS_HANG;
	expect_verdict(PREFLIGHT_CLEAR, "");
	replica.loading = 1;
	expect_verdict(PREFLIGHT_WAIT, "21002 is loading");
}

static void bgsave_only_delays_from_redis_7_2(void **state)
{
	(void)state;
	info_replica_as(&r.w, id_at(&r.w, CANDIDATE), "standalone", CANDIDATE, HOST, MASTER, 5000,
			INFO_LINKED "rdb_bgsave_in_progress:1\r\nredis_version:7.2.0\r\n");
	expect_verdict(PREFLIGHT_DELAY, "21002 is saving");
}

static void full_resync_must_end_only_at_the_candidate(void **state)
{
	(void)state;
	info_master(&r.w, MASTER, 5000,
		    LISTED(0, 21002, 5000) "slave1:ip=" HOST ",port=21003,state=send_bulk\r\n");
	expect_verdict(PREFLIGHT_DELAY, "21003 is in a full resync");
	info_master(&r.w, MASTER, 5000,
		    LISTED(0, 21003, 5000) "slave1:ip=" HOST ",port=21002,state=send_bulk\r\n");
	expect_verdict(PREFLIGHT_WAIT, "21002 is in a full resync");
}

static void only_a_bystanders_refused_login_can_be_overridden(void **state)
{
	(void)state;
	for (int port = MASTER; port <= BYSTANDER; port++) {
		enum preflight_verdict if_essential =
		    port == BYSTANDER ? PREFLIGHT_CLEAR : PREFLIGHT_REFUSE;

		count = preflight_servers(r.a, r.w.m, servers);
		r.a->failover.anyway = false;
		server_at(port)->login_error = "timed out";
		expect_verdict(if_essential, "");
		server_at(port)->login_error = "WRONGPASS";
		server_at(port)->refuses_login = true;
		expect_verdict(PREFLIGHT_REFUSE, "WRONGPASS");
		r.a->failover.anyway = true;
		expect_verdict(if_essential, "");
	}
}

static void a_polled_sentinel_must_accept_new_logins(void **state)
{
	(void)state;
	server_at(26003)->login_error = "WRONGPASS";
	server_at(26003)->refuses_login = true;
	expect_verdict(PREFLIGHT_REFUSE, "cannot log in to 127.0.0.1:26003");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, open_dialog, close_dialog)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(candidate_with_two_live_entries_is_refused),
	    TEST(fork_delays_only_where_the_role_changes),
	    TEST(loading_bystander_delays_but_never_refuses),
	    TEST(foreign_pause_does_not_delay_an_immediate_failover),
	    TEST(most_sentinels_must_accept_the_login),
	    TEST(pause_waits_while_the_preflight_finds_a_busy_server),
	    TEST(a_reshard_is_refused_whichever_server_reports_it),
	    TEST(a_role_change_by_somebody_else_is_awaited),
	    TEST(replacing_a_loading_master_does_not_wait_for_it),
	    TEST(the_worst_finding_decides_in_any_order),
	    TEST(accepted_cost_covers_no_higher_one),
	    TEST(bgsave_only_delays_from_redis_7_2),
	    TEST(full_resync_must_end_only_at_the_candidate),
	    TEST(only_a_bystanders_refused_login_can_be_overridden),
	    TEST(a_polled_sentinel_must_accept_new_logins),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
