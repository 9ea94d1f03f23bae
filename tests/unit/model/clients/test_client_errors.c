/* Some clients get errors while the server serves redoubt and the others. */
#include "tests/unit/helpers/told.h"

#include "model/clients/client_errors.h"
#include "io/redis/culprits.h"
#include "io/redis/parse.h"

#define CLIENT(addr, name, idle, flags, omem, command)                                             \
	"id=7 addr=" addr " laddr=127.0.0.1:21002 fd=9 name=" name " age=50 idle=" idle            \
	" flags=" flags " db=0 omem=" omem " events=r cmd=" command " user=default\n"

static void counts(struct world *w, int port, const char *error, int count)
{
	char lines[100];

	snprintf(lines, sizeof(lines), "# Errorstats\r\nerrorstat_%s:count=%d\r\n", error, count);
	if (port == 21001)
		master_adds(w, lines);
	else
		replica_adds(w, lines);
}

/* Redoubt has watched for a while, and then sees so many errors in each of three seconds. */
static struct world with_errors(int port, const char *error, int each)
{
	struct world w = listed_world();

	tick(&w, 5000);
	for (int second = 0; second <= 3; second++) {
		tick(&w, 1000);
		counts(&w, port, error, second * each);
	}
	return w;
}

static void answer(struct world *w, int port, enum question q, struct buf *lines)
{
	const struct reply reply = {.type = REPLY_STRING, .str = buf_str(lines), .len = lines->len};
	struct observation o = observe(w, q, id_at(w, port));
	struct parser *parser = parser_new();

	parse_reply(parser, &reply, &o);
	apply(w, &o);
	parser_free(parser);
	buf_free(lines);
}

/* Our user may not ask that. */
static void refuses(struct world *w, int port, enum question q)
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

	culprits_extract_clients(&lines, text, strlen(text));
	answer(w, port, ASK_CULPRITS, &lines);
}

/* Picks from an ACL LOG with one entry. */
static struct buf picked_of(const char *reason, const char *object, const char *user)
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
	culprits_extract_acl_log(&lines, log);
	reader_free(reader);
	buf_free(&wire);
	return lines;
}

static void logs(struct world *w, const char *reason, const char *object, const char *user)
{
	struct buf lines = picked_of(reason, object, user);

	answer(w, 21001, ASK_ACL_LOG, &lines);
}

static void a_client_writes_to_a_replica(void **state)
{
	struct world w = with_errors(21002, "READONLY", 10);

	(void)state;
	assert_true(client_errors_await_culprit(w.m, node_at(&w, 21002), FAULT_WRITES_TO_REPLICA));
	refuses(&w, 21002, ASK_CULPRITS);
	assert_told(&w, "replica 21002 refused 30 writes in 3 s: a client treats it as the master",
		    "send it to 21001");
	assert_string_equal(line_of(&w).outage, "");
	lists_clients(&w, 21002,
		      CLIENT("10.0.0.1:21001", "", "0", "M", "0", "set")
			  CLIENT("10.0.0.6:5000", "reader", "0", "N", "0", "get")
			      CLIENT("10.0.0.7:5000", "billing", "1", "N", "0", "set")
				  CLIENT("10.0.0.8:5000", "asleep", "900", "N", "0", "set"));
	assert_string_equal(line_of(&w).todo, "send billing at 10.0.0.7 to 21001");
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
	tick(&w, 4000);
	counts(&w, 21002, "READONLY", 30);
	assert_fine(&w);
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS_OVER), 1);
	world_end(&w);
}

static void a_promotion_ends_those_errors(void **state)
{
	struct world w = with_errors(21002, "READONLY", 10);
	struct problems list = {0};

	(void)state;
	refuses(&w, 21002, ASK_CULPRITS);
	info_master(&w, 21002, 5000, "");
	problems_of_node(w.m, node_at(&w, 21002), w.now, &list);
	for (size_t i = 0; i < list.count; i++)
		assert_int_not_equal(list.items[i].kind, PROBLEM_WRITES_TO_REPLICA);
	problems_free(&list);
	world_end(&w);
}

static void a_replica_takes_a_clients_writes(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica_adds(&w, "slave_read_only:0\r\n");
	lists_clients(&w, 21002, CLIENT("10.0.0.7:5000", "report", "0", "N", "0", "sinterstore"));
	assert_fine(&w);
	lists_clients(&w, 21002, CLIENT("10.0.0.7:5000", "billing", "0", "N", "0", "set"));
	assert_told(
	    &w,
	    "replica 21002 accepts writes from billing at 10.0.0.7 that its master never gets "
	    "(replica-read-only is no)",
	    "if unwanted, send billing at 10.0.0.7 to 21001");
	replica_adds(&w, "slave_read_only:1\r\n");
	assert_fine(&w);
	world_end(&w);
}

static void one_burst_is_no_problem(void **state)
{
	struct world w = with_errors(21002, "READONLY", 0);

	(void)state;
	for (int second = 0; second < 40; second++) {
		tick(&w, 1000);
		counts(&w, 21002, "READONLY", 500);
		refuses(&w, 21002, ASK_CULPRITS);
		assert_fine(&w);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS_OVER), 0);
	world_end(&w);
}

static void a_client_that_tries_seldom_is_one_problem(void **state)
{
	struct world w = with_errors(21001, "WRONGPASS", 0);

	(void)state;
	for (int second = 1; second <= 100; second++) {
		tick(&w, 1000);
		counts(&w, 21001, "WRONGPASS", second / 10);
		if (client_errors_await_culprit(w.m, node_at(&w, 21001), FAULT_WRONG_PASSWORD))
			refuses(&w, 21001, ASK_ACL_LOG);
	}
	assert_has(line_of(&w).text, "has a wrong password");
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 1);
	world_end(&w);
}

static void two_looks_are_enough_at_the_start(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_false(client_errors_need_second_poll(node_at(&w, 21001)));
	counts(&w, 21001, "WRONGPASS", 500);
	assert_true(client_errors_need_second_poll(node_at(&w, 21001)));
	assert_fine(&w);
	tick(&w, 900);
	counts(&w, 21001, "WRONGPASS", 509);
	refuses(&w, 21001, ASK_ACL_LOG);
	assert_told(&w, "master 21001 refused 9 logins in 1 s: a client has a wrong password",
		    "see ACL LOG there, which names the client");
	logs(&w, "auth", "AUTH", "default");
	assert_string_equal(line_of(&w).todo, "correct the password of a client at 10.0.0.7");
	world_end(&w);
}

static void health_checks_need_no_password(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 1);

	(void)state;
	assert_fine(&w);
	world_end(&w);
	w = with_errors(21001, "NOAUTH", 10);
	assert_has(line_of(&w).text, "a client has no password");
	world_end(&w);
}

static void replicas_that_link_anew_have_a_password(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 0);
	char lines[100];

	(void)state;
	for (int links = 0; links <= 15; links += 3) {
		tick(&w, 1000);
		snprintf(lines, sizeof(lines),
			 "sync_partial_ok:%d\r\n# Errorstats\r\nerrorstat_NOAUTH:count=%d\r\n",
			 links, links);
		master_adds(&w, lines);
		assert_null(client_errors_of(node_at(&w, 21001), FAULT_NO_PASSWORD));
	}
	world_end(&w);
}

static void a_health_check_neither_hides_nor_prolongs(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 0);
	int count = 0;

	(void)state;
	for (int second = 1; second <= 1000; second++) {
		bool fails = second > 900 && second <= 910;

		tick(&w, 1000);
		count += fails ? 10 : 1;
		counts(&w, 21001, "NOAUTH", count);
		if (second == 902)
			assert_has(line_of(&w).text, "a client has no password");
		if (second == 900 || second == 914)
			assert_fine(&w);
	}
	world_end(&w);
}

/* What was counted there must go with the server that it led to. */
static void an_address_with_errors_moves(void **state)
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

/* Its own row says what is wrong with it. */
static void a_replica_without_the_password_is_no_client(void **state)
{
	struct world w = with_errors(21001, "NOAUTH", 0);

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	for (int second = 1; second <= 10; second++) {
		tick(&w, 1000);
		if (second == 10)
			replica_adds(&w, "");
		counts(&w, 21001, "NOAUTH", 4 * second);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

static void a_forbidden_command_is_named(void **state)
{
	struct world w = with_errors(21001, "NOPERM", 10);

	(void)state;
	logs(&w, "command", "client|setinfo", "app");
	assert_fine(&w);
	logs(&w, "command", "lpush", "app");
	assert_has(line_of(&w).text, "app at 10.0.0.7 lacks a permission for lpush");
	world_end(&w);
}

/* Two redoubts with one user start together, and each counts the optional commands of the other. */
static void another_redoubt_is_no_failing_client(void **state)
{
	struct world w = listed_world();

	(void)state;
	counts(&w, 21001, "NOPERM", 1);
	refuses(&w, 21001, ASK_CONFIG);
	refuses(&w, 21001, ASK_COMMANDS);
	refuses(&w, 21001, ASK_SLOW_LOG);
	tick(&w, 1000);
	counts(&w, 21001, "NOPERM", 7);
	refuses(&w, 21001, ASK_ACL_LOG);
	assert_fine(&w);
	tick(&w, 1000);
	counts(&w, 21001, "NOPERM", 17);
	assert_has(line_of(&w).text, "lacks a permission");
	world_end(&w);
}

static void redoubts_that_start_in_a_row_are_no_failing_client(void **state)
{
	struct world w = listed_world();

	(void)state;
	counts(&w, 21001, "NOPERM", 1);
	refuses(&w, 21001, ASK_CONFIG);
	refuses(&w, 21001, ASK_COMMANDS);
	refuses(&w, 21001, ASK_SLOW_LOG);
	for (int starts = 0; starts <= 10; starts++) {
		tick(&w, 1000);
		counts(&w, 21001, "NOPERM", 4 + 3 * starts + (starts > 1));
		if (starts == 1)
			refuses(&w, 21001, ASK_ACL_LOG);
		if (starts <= 5)
			assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	}
	/* Errors that continue are those of an application. */
	assert_has(line_of(&w).text, "lacks a permission");
	world_end(&w);
}

static void keys_and_typed_names_stay_in_the_server(void **state)
{
	struct buf of_key = picked_of("key", "session:secret", "app");
	struct buf of_login = picked_of("auth", "AUTH", "secret");

	(void)state;
	assert_has(buf_str(&of_key), "user=app");
	assert_null(strstr(buf_str(&of_key), "secret"));
	assert_has(buf_str(&of_login), "addr=10.0.0.7:5000");
	assert_null(strstr(buf_str(&of_login), "secret"));
	buf_free(&of_key);
	buf_free(&of_login);
}

static void a_forgotten_monitor_is_named(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_adds(&w, "maxmemory:60000000\r\nmem_clients_normal:54000000\r\n");
	lists_clients(&w, 21001,
		      CLIENT("10.0.0.2:21002", "", "0", "S", "99000000", "replconf")
			  CLIENT("10.0.0.7:5000", "", "700", "O", "54000000", "monitor"));
	assert_has(line_of(&w).text, "that a client at 10.0.0.7 does not read: it runs MONITOR");
	assert_has(line_of(&w).brief, "unread by 10.0.0.7 (MONITOR)");
	assert_string_equal(line_of(&w).todo, "CLIENT KILL ADDR 10.0.0.7:5000");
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
	master_adds(&w, "");
	return w;
}

static void sentinels_without_their_channel(void **state)
{
	struct world w = lone_sentinel(0);

	(void)state;
	/* Those may be of anybody, long ago. */
	counts(&w, 21001, "NOPERM", 10);
	assert_has(line_of(&w).text, "the quorum is 2, but there is 1 Sentinel");
	for (int second = 1; second <= 3; second++) {
		tick(&w, 1000);
		counts(&w, 21001, "NOPERM", 10 * second);
	}
	assert_has(line_of(&w).todo, "If it is theirs: ACL SETUSER it &__sentinel__:hello");
	assert_string_equal(line_of(&w).todo_brief, "check the ACL for &__sentinel__:hello");
	logs(&w, "channel", SENTINEL_HELLO_CHANNEL, "sen");
	assert_string_equal(line_of(&w).todo,
			    "ACL SETUSER sen &__sentinel__:hello at each data node");
	world_end(&w);
}

/* Sentinels that are shut out do not find each other: more of them try than are known. */
static void unknown_sentinels_are_no_clients(void **state)
{
	static const char *const errors[] = {"NOAUTH", "WRONGPASS"};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct world w = lone_sentinel(SFLAG_S_DOWN | SFLAG_DISCONNECTED);

		for (int second = 1; second <= 4; second++) {
			counts(&w, 21001, errors[i], 30 * second);
			tick(&w, 1000);
		}
		logs(&w, "auth", "AUTH", "default");
		assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
		assert_has(line_of(&w).text, "no automatic failover");
		world_end(&w);
	}
}

/* It has not heard of its peers, and calls the master down only after down-after. */
static void a_sentinel_is_refused_from_its_start(void **state)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = lone_sentinel(0);

	(void)state;
	item.num_other_sentinels = item.info_refresh_ms = 0;
	item.last_ping_reply_ms = 700;
	item.last_ok_ping_reply_ms = 8000;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	assert_told(&w, "no automatic failover: 21001 refuses the Sentinels' password",
		    "SENTINEL SET mymaster auth-pass");
	world_end(&w);
}

/* Each time that they connect anew they get more errors than are put down to them. */
static void refused_sentinels_get_their_password_first(void **state)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN);
	struct world w = with_errors(21001, "NOAUTH", 100);

	(void)state;
	assert_string_equal(line_of(&w).todo, "give it the password");
	item.last_ping_reply_ms = 700;
	item.last_ok_ping_reply_ms = item.s_down_time_ms = 8000;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &item, 1);
	assert_has(line_of(&w).text, "a client has no password; no automatic failover");
	assert_string_equal(line_of(&w).todo, "SENTINEL SET mymaster auth-pass");
	world_end(&w);
}

static void sentinels_without_tls(void **state)
{
	struct world w = lone_sentinel(SFLAG_S_DOWN | SFLAG_DISCONNECTED);

	(void)state;
	assert_told(&w, "no automatic failover: no Sentinel reaches 21001, which answers us",
		    "Check their tls-replication, its address and the network between them");
	world_end(&w);
}

/* The master closes each plain connection, which stands for a moment; and down-after may not be over yet. */
static void a_sentinel_without_tls_is_between_two_tries(void **state)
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

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_client_writes_to_a_replica),
	    cmocka_unit_test(a_promotion_ends_those_errors),
	    cmocka_unit_test(a_replica_takes_a_clients_writes),
	    cmocka_unit_test(one_burst_is_no_problem),
	    cmocka_unit_test(a_client_that_tries_seldom_is_one_problem),
	    cmocka_unit_test(two_looks_are_enough_at_the_start),
	    cmocka_unit_test(health_checks_need_no_password),
	    cmocka_unit_test(replicas_that_link_anew_have_a_password),
	    cmocka_unit_test(a_health_check_neither_hides_nor_prolongs),
	    cmocka_unit_test(an_address_with_errors_moves),
	    cmocka_unit_test(a_replica_without_the_password_is_no_client),
	    cmocka_unit_test(a_forbidden_command_is_named),
	    cmocka_unit_test(another_redoubt_is_no_failing_client),
	    cmocka_unit_test(redoubts_that_start_in_a_row_are_no_failing_client),
	    cmocka_unit_test(keys_and_typed_names_stay_in_the_server),
	    cmocka_unit_test(a_forgotten_monitor_is_named),
	    cmocka_unit_test(sentinels_without_their_channel),
	    cmocka_unit_test(unknown_sentinels_are_no_clients),
	    cmocka_unit_test(a_sentinel_is_refused_from_its_start),
	    cmocka_unit_test(refused_sentinels_get_their_password_first),
	    cmocka_unit_test(sentinels_without_tls),
	    cmocka_unit_test(a_sentinel_without_tls_is_between_two_tries),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
