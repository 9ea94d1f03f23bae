/* Some clients get errors while the server serves redoubt and the others. */
#include "tests/unit/helpers/told.h"

#include "model/clients/client_errors.h"
#include "io/redis/culprits.h"
#include "io/redis/parse.h"

#define CLIENT(addr, name, idle, flags, omem, command)                                             \
	"id=7 addr=" addr " laddr=127.0.0.1:21002 fd=9 name=" name " age=50 idle=" idle            \
	" flags=" flags " db=0 omem=" omem " events=r cmd=" command " user=default\n"

static void report_error_count(struct world *w, int port, const char *error, int count)
{
	char lines[100];

	snprintf(lines, sizeof(lines), "# Errorstats\r\nerrorstat_%s:count=%d\r\n", error, count);
	if (port == 21001)
		master_info_with(w, lines);
	else
		replica_info_with(w, lines);
}

/* Returns a world past startup whose server counted `each` errors per second for three seconds. */
static struct world with_errors(int port, const char *error, int each)
{
	struct world w = listed_world();

	tick(&w, 5000);
	for (int second = 0; second <= 3; second++) {
		tick(&w, 1000);
		report_error_count(&w, port, error, second * each);
	}
	return w;
}

static void apply_reply(struct world *w, int port, enum question q, struct buf *lines)
{
	const struct reply reply = {.type = REPLY_STRING, .str = buf_str(lines), .len = lines->len};
	struct observation o = observe(w, q, id_at(w, port));
	struct parser *parser = parser_new();

	parse_reply(parser, &reply, &o);
	apply(w, &o);
	parser_free(parser);
	buf_free(lines);
}

/* Replies to request q with NOPERM. */
static void deny_request(struct world *w, int port, enum question q)
{
	struct observation o = observe(w, q, id_at(w, port));

	o.answer = ANSWER_REFUSED;
	o.error = ERROR_NOPERM;
	o.text = "NOPERM";
	apply(w, &o);
}

static void lists_clients(struct world *w, int port, const char *text)
{
	struct buf lines = BUF_INIT;

	culprits_extract_clients(&lines, NULL, text, strlen(text));
	apply_reply(w, port, ASK_CULPRITS, &lines);
}

/* Builds an ACL LOG reply with one entry, and returns what redoubt extracts from it. */
static struct buf extract_acl_entry(const char *reason, const char *object, const char *user)
{
	const char *const texts[] = {
	    "reason",      reason,
	    "object",      object,
	    "username",    user,
	    "age-seconds", "0.4",
	    "client-info", CLIENT("10.0.0.7:5000", "", "0", "N", "0", "get")};
	struct buf wire = BUF_INIT, lines = BUF_INIT;
	struct reply_reader *reader = reader_new();
	const struct reply *log;

	buf_addstr(&wire, "*1\r\n*12\r\n$5\r\ncount\r\n:9\r\n");
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		buf_addf(&wire, "$%zu\r\n%s\r\n", strlen(texts[i]), texts[i]);
	reader_feed(reader, wire.data, wire.len);
	assert_int_equal(reader_next(reader, &log), 1);
	culprits_extract_acl_log(&lines, log, "app default");
	reader_free(reader);
	buf_free(&wire);
	return lines;
}

static void reply_acl_log(struct world *w, const char *reason, const char *object, const char *user)
{
	struct buf lines = extract_acl_entry(reason, object, user);

	apply_reply(w, 21001, ASK_ACL_LOG, &lines);
}

static void writes_to_replica_are_reported_with_client(void **state)
{
	struct world w = with_errors(21002, "READONLY", 10);

	(void)state;
	assert_true(client_errors_await_culprit(w.m, node_at(&w, 21002), FAULT_WRITES_TO_REPLICA));
	deny_request(&w, 21002, ASK_CULPRITS);
	assert_warning(&w,
		       "replica 21002 refused 30 writes in 3 s: a client treats it as the master",
		       "21002: send the client to 21001");
	assert_string_equal(line_of(&w).effect, "requests may fail");
	lists_clients(&w, 21002,
		      CLIENT("10.0.0.1:21001", "", "0", "M", "0", "set")
			  CLIENT("10.0.0.6:5000", "reader", "0", "N", "0", "get")
			      CLIENT("10.0.0.7:5000", "billing", "1", "N", "0", "set")
				  CLIENT("10.0.0.8:5000", "asleep", "900", "N", "0", "set"));
	assert_string_equal(line_of(&w).todo, "21002: send billing at 10.0.0.7 to 21001");
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
	tick(&w, 4000);
	report_error_count(&w, 21002, "READONLY", 30);
	assert_healthy(&w);
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS_OVER), 1);
	world_end(&w);
}

static void client_is_not_sent_to_a_dead_master(void **state)
{
	struct world w = with_errors(21002, "READONLY", 10);
	struct problems list = {0};
	size_t found = 0;

	(void)state;
	deny_request(&w, 21002, ASK_CULPRITS);
	link_refused(&w, 21001);
	problems_of_node(w.m, node_at(&w, 21002), w.now, &list);
	for (size_t i = 0; i < list.count; i++)
		if (list.items[i].kind == PROBLEM_WRITES_TO_REPLICA) {
			assert_int_equal(list.items[i].other_id, 0);
			found++;
		}
	assert_int_equal(found, 1);
	problems_free(&list);
	world_end(&w);
}

static void promotion_clears_readonly_problem(void **state)
{
	struct world w = with_errors(21002, "READONLY", 10);
	struct problems list = {0};

	(void)state;
	deny_request(&w, 21002, ASK_CULPRITS);
	info_master(&w, 21002, 5000, "");
	problems_of_node(w.m, node_at(&w, 21002), w.now, &list);
	for (size_t i = 0; i < list.count; i++)
		assert_int_not_equal(list.items[i].kind, PROBLEM_WRITES_TO_REPLICA);
	problems_free(&list);
	world_end(&w);
}

static void writes_to_writable_replica_are_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica_info_with(&w, "slave_read_only:0\r\n");
	lists_clients(&w, 21002, CLIENT("10.0.0.7:5000", "report", "0", "N", "0", "sinterstore"));
	assert_healthy(&w);
	lists_clients(&w, 21002, CLIENT("10.0.0.7:5000", "billing", "0", "N", "0", "set"));
	assert_warning(
	    &w,
	    "replica 21002 accepts writes from billing at 10.0.0.7 that its master never gets "
	    "(replica-read-only is no)",
	    "21002: if unwanted, send billing at 10.0.0.7 to 21001");
	replica_info_with(&w, "slave_read_only:1\r\n");
	assert_healthy(&w);
	world_end(&w);
}

static void single_error_burst_is_not_reported(void **state)
{
	struct world w = with_errors(21002, "READONLY", 0);

	(void)state;
	for (int second = 0; second < 40; second++) {
		tick(&w, 1000);
		report_error_count(&w, 21002, "READONLY", 500);
		deny_request(&w, 21002, ASK_CULPRITS);
		assert_healthy(&w);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS_OVER), 0);
	world_end(&w);
}

static void infrequent_login_failures_log_one_event(void **state)
{
	struct world w = with_errors(21001, "WRONGPASS", 0);

	(void)state;
	for (int second = 1; second <= 100; second++) {
		tick(&w, 1000);
		report_error_count(&w, 21001, "WRONGPASS", second / 10);
		if (client_errors_await_culprit(w.m, node_at(&w, 21001), FAULT_WRONG_PASSWORD))
			deny_request(&w, 21001, ASK_ACL_LOG);
	}
	assert_has(line_of(&w).text, "has a wrong password");
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
	world_end(&w);
}

/* 21002 has another password, and the master lists only 21003. */
static struct world with_locked_replica(int errors_per_s)
{
	struct world w = listed_world();
	struct link_facts facts = {.state = LINK_AUTH_ERROR};
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21002));

	o.u.link = &facts;
	o.error = ERROR_WRONGPASS;
	o.text = "WRONGPASS";
	apply(&w, &o);
	tick(&w, 5000);
	for (int second = 0; second <= 3; second++) {
		tick(&w, 1000);
		report_error_count(&w, 21001, "WRONGPASS", second * errors_per_s);
	}
	deny_request(&w, 21001, ASK_ACL_LOG);
	return w;
}

static void member_with_another_password_is_no_client(void **state)
{
	struct world w = with_locked_replica(2);

	(void)state;
	assert_null(client_errors_of(node_at(&w, 21001), FAULT_WRONG_PASSWORD));
	assert_has(printed_plan(&w), "compare its passwords");
	world_end(&w);
	w = with_locked_replica(50);
	assert_non_null(client_errors_of(node_at(&w, 21001), FAULT_WRONG_PASSWORD));
	world_end(&w);
}

static void errors_at_startup_are_reported_after_two_polls(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_false(client_errors_need_second_poll(node_at(&w, 21001)));
	report_error_count(&w, 21001, "WRONGPASS", 500);
	assert_true(client_errors_need_second_poll(node_at(&w, 21001)));
	assert_healthy(&w);
	tick(&w, 900);
	report_error_count(&w, 21001, "WRONGPASS", 509);
	deny_request(&w, 21001, ASK_ACL_LOG);
	assert_warning(&w, "master 21001 refused 9 logins in 1 s: a client has a wrong password",
		       "");
	reply_acl_log(&w, "auth", "AUTH", "default");
	assert_string_equal(line_of(&w).todo,
			    "21001: correct the password of a client at 10.0.0.7");
	world_end(&w);
}

static void noauth_is_reported_only_above_health_check_rate(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 1);

	(void)state;
	assert_healthy(&w);
	world_end(&w);
	w = with_errors(21001, "NOAUTH", 10);
	assert_has(line_of(&w).text, "a client has no password");
	world_end(&w);
}

static void noauth_from_replica_reconnects_is_ignored(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 0);
	char lines[100];

	(void)state;
	for (int links = 0; links <= 15; links += 3) {
		tick(&w, 1000);
		snprintf(lines, sizeof(lines),
			 "sync_partial_ok:%d\r\n# Errorstats\r\nerrorstat_NOAUTH:count=%d\r\n",
			 links, links);
		master_info_with(&w, lines);
		assert_null(client_errors_of(node_at(&w, 21001), FAULT_NO_PASSWORD));
	}
	world_end(&w);
}

static void health_check_neither_hides_nor_prolongs_noauth_problem(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 0);
	int count = 0;

	(void)state;
	for (int second = 1; second <= 1000; second++) {
		bool fails = second > 900 && second <= 910;

		tick(&w, 1000);
		count += fails ? 10 : 1;
		report_error_count(&w, 21001, "NOAUTH", count);
		if (second == 902)
			assert_has(line_of(&w).text, "a client has no password");
		if (second == 900 || second == 914)
			assert_healthy(&w);
	}
	world_end(&w);
}

static void errors_do_not_follow_moved_address_to_new_server(void **state)
{
	struct world w;
	uint32_t vip = moving_world(&w);

	(void)state;
	for (int count = 0; count <= 10; count += 10) {
		tick(&w, 1000);
		infof(&w, vip,
		      INFO_HEAD "role:master\r\n" LISTED(
			  0, 21002, 10) "# Errorstats\r\nerrorstat_NOAUTH:count=%d\r\n",
		      "standalone", 21001, count);
	}
	assert_true(client_errors_are_growing(model_node(w.m, vip), FAULT_NO_PASSWORD));
	address_moves(&w, vip);
	assert_false(client_errors_are_growing(node_at(&w, 21002), FAULT_NO_PASSWORD));
	world_end(&w);
}

/* The replica's broken link is reported separately. */
static void replica_without_password_is_not_reported_as_client(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 0);

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	for (int second = 1; second <= 10; second++) {
		tick(&w, 1000);
		if (second == 10)
			replica_info_with(&w, "");
		report_error_count(&w, 21001, "NOAUTH", 4 * second);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

static void a_forbidden_command_is_named(void **state)
{
	struct world w = with_errors(21001, "NOPERM", 10);

	(void)state;
	reply_acl_log(&w, "command", "client|setinfo", "app");
	assert_healthy(&w);
	reply_acl_log(&w, "command", "lpush", "app");
	assert_has(line_of(&w).text, "app at 10.0.0.7 lacks a permission for lpush");
	world_end(&w);
}

/* Two redoubt processes share an ACL user, so each sees the other's denied optional commands. */
static void noperm_from_another_redoubt_is_ignored(void **state)
{
	struct world w = listed_world();

	(void)state;
	report_error_count(&w, 21001, "NOPERM", 1);
	deny_request(&w, 21001, ASK_CONFIG);
	deny_request(&w, 21001, ASK_COMMANDS);
	deny_request(&w, 21001, ASK_SLOW_LOG);
	tick(&w, 1000);
	report_error_count(&w, 21001, "NOPERM", 7);
	deny_request(&w, 21001, ASK_ACL_LOG);
	assert_healthy(&w);
	tick(&w, 1000);
	report_error_count(&w, 21001, "NOPERM", 17);
	assert_has(line_of(&w).text, "lacks a permission");
	world_end(&w);
}

static void noperm_from_five_redoubt_starts_is_ignored(void **state)
{
	struct world w = listed_world();

	(void)state;
	report_error_count(&w, 21001, "NOPERM", 1);
	deny_request(&w, 21001, ASK_CONFIG);
	deny_request(&w, 21001, ASK_COMMANDS);
	deny_request(&w, 21001, ASK_SLOW_LOG);
	for (int starts = 0; starts <= 10; starts++) {
		tick(&w, 1000);
		report_error_count(&w, 21001, "NOPERM", 4 + 3 * starts + (starts > 1));
		if (starts == 1)
			deny_request(&w, 21001, ASK_ACL_LOG);
		if (starts <= 5)
			assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	}
	/* Errors that continue are attributed to an application. */
	assert_has(line_of(&w).text, "lacks a permission");
	world_end(&w);
}

static void acl_log_extract_omits_keys_and_failed_user_names(void **state)
{
	struct buf of_key = extract_acl_entry("key", "session:secret", "app");
	struct buf of_login = extract_acl_entry("auth", "AUTH", "secret");

	(void)state;
	assert_has(buf_str(&of_key), "user=app");
	assert_null(strstr(buf_str(&of_key), "secret"));
	assert_has(buf_str(&of_login), "addr=10.0.0.7:5000");
	assert_null(strstr(buf_str(&of_login), "secret"));
	buf_free(&of_key);
	buf_free(&of_login);
}

static void monitor_client_with_unread_replies_is_named(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w, "maxmemory:60000000\r\nmem_clients_normal:54000000\r\n");
	lists_clients(&w, 21001,
		      CLIENT("10.0.0.2:21002", "", "0", "S", "99000000", "replconf")
			  CLIENT("10.0.0.7:5000", "", "700", "O", "54000000", "monitor"));
	assert_has(line_of(&w).text, "that a client at 10.0.0.7 does not read: it runs MONITOR");
	assert_has(line_of(&w).brief, "unread by the client at 10.0.0.7 (MONITOR)");
	assert_string_equal(line_of(&w).todo, "21001: CLIENT KILL ADDR 10.0.0.7:5000");
	world_end(&w);
}

/* One Sentinel, which has never heard of its peers. */
static struct world lone_sentinel(uint32_t flags)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER | flags);
	struct world w = world_new();

	item.num_other_sentinels = 0;
	item.s_down_time_ms = flags ? 9000 : FACT_UNKNOWN;
	item.last_ping_reply_ms = item.last_ok_ping_reply_ms = flags ? 14000 : 100;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	link_up(&w, 21001);
	master_info_with(&w, "");
	return w;
}

static void denied_hello_channel_gets_acl_advice(void **state)
{
	struct world w = lone_sentinel(0);

	(void)state;
	/* A counter that is not growing may be old, and is not blamed on the Sentinels. */
	report_error_count(&w, 21001, "NOPERM", 10);
	assert_has(line_of(&w).text, "the quorum is 2, but there is 1 Sentinel");
	for (int second = 1; second <= 3; second++) {
		tick(&w, 1000);
		report_error_count(&w, 21001, "NOPERM", 10 * second);
	}
	assert_string_equal(line_of(&w).todo, "");
	assert_has(line_of(&w).note, "&__sentinel__:hello");
	reply_acl_log(&w, "channel", SENTINEL_HELLO_CHANNEL, "sen");
	assert_string_equal(line_of(&w).todo,
			    "ACL SETUSER sen &__sentinel__:hello at each data node");
	world_end(&w);
}

/* Sentinels that cannot log in do not discover each other, so unknown ones cause errors too. */
static void auth_errors_of_undiscovered_sentinels_are_not_client_errors(void **state)
{
	static const char *const errors[] = {"NOAUTH", "WRONGPASS"};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct world w = lone_sentinel(SFLAG_S_DOWN | SFLAG_DISCONNECTED);

		for (int second = 1; second <= 4; second++) {
			report_error_count(&w, 21001, errors[i], 30 * second);
			tick(&w, 1000);
		}
		reply_acl_log(&w, "auth", "AUTH", "default");
		assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
		assert_has(line_of(&w).text, "no automatic failover");
		world_end(&w);
	}
}

/* The Sentinel knows no peers, and down-after has not expired yet. */
static void wrong_sentinel_password_is_reported_before_sdown(void **state)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = lone_sentinel(0);

	(void)state;
	item.num_other_sentinels = item.info_refresh_ms = 0;
	item.last_ping_reply_ms = 700;
	item.last_ok_ping_reply_ms = 8000;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	assert_warning(&w, "no automatic failover: 21001 refuses the Sentinels' password",
		       "SENTINEL SET mymaster auth-pass");
	world_end(&w);
}

/*
 * Reconnecting Sentinels can cause more errors than redoubt allows for, and then look like a
 * client.
 */
static void sentinel_password_advice_outranks_client_advice(void **state)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN);
	struct world w = with_errors(21001, "NOAUTH", 100);

	(void)state;
	assert_string_equal(line_of(&w).todo, "21001: give the client the password");
	item.last_ping_reply_ms = 700;
	item.last_ok_ping_reply_ms = item.s_down_time_ms = 8000;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &item, 1);
	assert_has(line_of(&w).text, "password, so clients cannot find the master");
	assert_string_equal(line_of(&w).todo, "SENTINEL SET mymaster auth-pass");
	world_end(&w);
}

static void disconnected_sentinel_gets_tls_advice(void **state)
{
	struct world w = lone_sentinel(SFLAG_S_DOWN | SFLAG_DISCONNECTED);

	(void)state;
	assert_critical(&w, "CRITICAL",
			"no Sentinel reaches 21001, although redoubt does, so clients cannot find",
			"");
	assert_string_equal(line_of(&w).todo, "");
	world_end(&w);
}

/* The master closes each non-TLS connection after a moment. down-after may not have expired yet. */
static void sentinel_without_tls_is_reported_while_briefly_connected(void **state)
{
	for (int is_down = 0; is_down < 2; is_down++) {
		struct sentinel_instance item =
		    instance("mymaster", 21001, SFLAG_MASTER | (is_down ? SFLAG_S_DOWN : 0));
		struct world w = lone_sentinel(0);

		(void)state;
		item.num_other_sentinels = item.info_refresh_ms = 0;
		item.last_ping_reply_ms = item.last_ok_ping_reply_ms = 14000;
		item.s_down_time_ms = is_down ? 9000 : FACT_UNKNOWN;
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
		assert_has(line_of(&w).text, "no Sentinel reaches 21001");
		world_end(&w);
	}
}

static void health_check_that_straddles_polls_is_ignored(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 0);

	(void)state;
	for (int second = 1; second <= 20; second++) {
		tick(&w, 999);
		report_error_count(&w, 21001, "NOAUTH", second / 2 * 2);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	for (int second = 1; second <= 3; second++) {
		tick(&w, 1001);
		report_error_count(&w, 21001, "NOAUTH", 20 + 2 * second);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(writes_to_replica_are_reported_with_client),
	    cmocka_unit_test(client_is_not_sent_to_a_dead_master),
	    cmocka_unit_test(promotion_clears_readonly_problem),
	    cmocka_unit_test(writes_to_writable_replica_are_reported),
	    cmocka_unit_test(single_error_burst_is_not_reported),
	    cmocka_unit_test(infrequent_login_failures_log_one_event),
	    cmocka_unit_test(member_with_another_password_is_no_client),
	    cmocka_unit_test(errors_at_startup_are_reported_after_two_polls),
	    cmocka_unit_test(noauth_is_reported_only_above_health_check_rate),
	    cmocka_unit_test(noauth_from_replica_reconnects_is_ignored),
	    cmocka_unit_test(health_check_neither_hides_nor_prolongs_noauth_problem),
	    cmocka_unit_test(errors_do_not_follow_moved_address_to_new_server),
	    cmocka_unit_test(replica_without_password_is_not_reported_as_client),
	    cmocka_unit_test(a_forbidden_command_is_named),
	    cmocka_unit_test(noperm_from_another_redoubt_is_ignored),
	    cmocka_unit_test(noperm_from_five_redoubt_starts_is_ignored),
	    cmocka_unit_test(acl_log_extract_omits_keys_and_failed_user_names),
	    cmocka_unit_test(monitor_client_with_unread_replies_is_named),
	    cmocka_unit_test(denied_hello_channel_gets_acl_advice),
	    cmocka_unit_test(auth_errors_of_undiscovered_sentinels_are_not_client_errors),
	    cmocka_unit_test(wrong_sentinel_password_is_reported_before_sdown),
	    cmocka_unit_test(sentinel_password_advice_outranks_client_advice),
	    cmocka_unit_test(disconnected_sentinel_gets_tls_advice),
	    cmocka_unit_test(sentinel_without_tls_is_reported_while_briefly_connected),
	    cmocka_unit_test(health_check_that_straddles_polls_is_ignored),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
