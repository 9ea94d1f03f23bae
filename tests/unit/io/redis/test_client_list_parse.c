/* Tests what is read from CLIENT LIST. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "tests/unit/helpers/captured.h"
#include "io/redis/client_list_parse.h"

#define POOL_SIZE 3 /* connections of a pool, of which two write */

static const struct client_entry *find(const struct client_list_reply *c, const char *name,
				       const char *command)
{
	for (size_t i = 0; i < c->count; i++)
		if (strcmp(c->clients[i].name, name) == 0 &&
		    strcmp(c->clients[i].command, command) == 0)
			return &c->clients[i];
	return NULL;
}

static size_t count_paused(const struct client_list_reply *c, const char *name)
{
	size_t paused = 0;

	for (size_t i = 0; i < c->count; i++)
		paused += strcmp(c->clients[i].name, name) == 0 &&
			  c->clients[i].wait == CLIENT_BLOCKED_BY_PAUSE;
	return paused;
}

/* --- lists captured from real servers during a write pause ------------------------------------ */

static void check_paused_clients(const struct client_list_reply *c, const char *library)
{
	const struct client_entry *web = find(c, "web", "set");

	/* The pool, one writer, and a program with three consumers and one producer. */
	assert_int_equal(c->count, POOL_SIZE + 1 + 4);
	assert_int_equal(c->left_out, 0);
	assert_int_equal(count_paused(c, "shop"), POOL_SIZE - 1);
	assert_non_null(web);
	assert_true(web->wait == CLIENT_BLOCKED_BY_PAUSE && web->writes && !web->is_in_handshake);
	assert_string_equal(web->host, "127.0.0.1");
	assert_true(web->port > 0 && web->id > 0 && web->id <= c->newest_id);
	assert_true(web->age_s >= 3 && web->idle_s >= 0 && web->idle_s <= 1);
	assert_string_equal(web->user, "default");
	assert_string_equal(web->library, library);
	assert_int_equal(find(c, "", "blpop")->wait, CLIENT_BLOCKED_BY_COMMAND);
	assert_int_equal(find(c, "", "xreadgroup")->wait, CLIENT_BLOCKED_BY_COMMAND);
	assert_int_equal(find(c, "", "subscribe")->wait, CLIENT_NOT_BLOCKED);
	assert_int_equal(find(c, "", "subscribe")->channels, 1);
	for (size_t i = 1; i < c->count; i++)
		assert_true(c->clients[i - 1].id < c->clients[i].id);
}

static void check_file(const char *file, const char *library)
{
	struct buf bytes = captured_load(file);
	struct reply_reader *reader = reader_new();
	const struct reply *reply = NULL;
	struct client_list_reply c = {0};

	if (captured_read(reader, bytes.data, bytes.len, 0, &reply) != 1)
		fail_msg("%s is no reply", file);
	assert_true(reply && client_list_parse(&c, NULL, reply->str, reply->len));
	check_paused_clients(&c, library);
	client_list_done(&c);
	reader_free(reader);
	buf_free(&bytes);
}

static void captured_lists_of_all_server_versions_are_parsed(void **state)
{
	(void)state;
	check_file("census-6.2.6-held.resp", "");
	check_file("census-7.0.15-held.resp", "");
	check_file("census-8.0.6-held.resp", "ioredis");
	check_file("census-valkey-8.1.1-held.resp", "ioredis");
	check_file("census-valkey-9.1.2-held.resp", "ioredis");
#if CAPTURED_HAS_RESP3
	check_file("census-7.0.15-held-resp3.resp", "");
	check_file("census-valkey-9.1.2-held-resp3.resp", "ioredis");
#endif
}

/* --- lines ------------------------------------------------------------------------------------ */

static struct client_entry parse_line(const char *line)
{
	struct client_list_reply c;
	struct client_entry first;

	assert_true(client_list_parse(&c, NULL, line, strlen(line)));
	assert_int_equal(c.count, 1);
	first = c.clients[0];
	client_list_done(&c);
	return first;
}

static void address_is_split_into_host_and_port(void **state)
{
	struct client_entry c = parse_line("id=1 addr=[fe80::1]:5000 laddr=b:2 flags=N");

	(void)state;
	assert_string_equal(c.host, "fe80::1");
	assert_int_equal(c.port, 5000);
	c = parse_line("id=1 addr=/run/redis.sock:0 flags=U");
	assert_string_equal(c.host, "/run/redis.sock");
	assert_int_equal(c.port, 0);
	assert_string_equal(parse_line("id=1 addr=10.0.0.9 flags=N").host, "10.0.0.9");
	assert_string_equal(parse_line("id=1 addr=10.0.0.9:99999 flags=N").host, "10.0.0.9:99999");
	assert_string_equal(parse_line("id=1 flags=N").host, "");
}

static void control_characters_are_escaped_and_bad_numbers_ignored(void **state)
{
	struct client_entry c = parse_line(
	    "id=1 addr=a:1 name=\x1b[2J\xe2\x80\xae age=-1 idle=x flags=N lib-name=\x07");

	(void)state;
	assert_string_equal(c.name, "\\x1b[2J\\u202e");
	assert_string_equal(c.library, "\\x07");
	assert_true(c.age_s == FACT_UNKNOWN && c.idle_s == FACT_UNKNOWN);
}

static void commands_are_classified_as_write_handshake_or_blocking(void **state)
{
	(void)state;
	assert_true(parse_line("id=1 flags=N cmd=zunionstore").writes);
	assert_true(parse_line("id=1 flags=N cmd=append").writes);
	assert_true(parse_line("id=1 flags=N cmd=xgroup|create").writes);
	assert_false(parse_line("id=1 flags=N cmd=get").writes);
	assert_false(parse_line("id=1 flags=N cmd=zunionstorezunionstorezunionstore").writes);
	assert_true(parse_line("id=1 flags=N cmd=client|setinfo").is_in_handshake);
	assert_true(parse_line("id=1 flags=N cmd=NULL").is_in_handshake);
	assert_int_equal(parse_line("id=1 flags=b cmd=graph.query").wait,
			 CLIENT_BLOCKED_BY_COMMAND);
}

static void sentinels_replicas_and_redoubt_are_counted_but_not_listed(void **state)
{
	const char *text = "id=9 name=redoubt-anna-failover flags=N cmd=set\n"
			   "id=3 name=sentinel-1-cmd flags=N cmd=ping\n"
			   "id=4 flags=M cmd=set\nid=5 flags=SU cmd=psync\n"
			   "id=6 flags=N cmd=client|list argv-mem=10\n"
			   "id=7 flags=N cmd=client|list argv-mem=0\n";
	struct client_list_reply c;

	(void)state;
	assert_true(client_list_parse(&c, NULL, text, strlen(text)));
	assert_true(c.count == 1 && c.clients[0].id == 7);
	assert_int_equal(c.newest_id, 9);
	client_list_done(&c);
	assert_false(client_list_parse(&c, NULL, "what is this", 12));
	assert_false(client_list_parse(&c, NULL, "", 0));
}

static void clients_beyond_limit_are_only_counted(void **state)
{
	struct buf all = BUF_INIT;
	struct client_list_reply c;

	(void)state;
	for (int i = 1; i <= CLIENT_LIST_ENTRIES_MAX + 7; i++)
		buf_addf(&all, "id=%d addr=10.0.0.1:%d flags=N cmd=get\n", i, i);
	assert_true(client_list_parse(&c, NULL, all.data, all.len));
	assert_int_equal(c.count, CLIENT_LIST_ENTRIES_MAX);
	assert_int_equal(c.left_out, 7);
	assert_int_equal(c.newest_id, CLIENT_LIST_ENTRIES_MAX + 7);
	client_list_done(&c);
	buf_free(&all);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(captured_lists_of_all_server_versions_are_parsed),
	    cmocka_unit_test(address_is_split_into_host_and_port),
	    cmocka_unit_test(control_characters_are_escaped_and_bad_numbers_ignored),
	    cmocka_unit_test(commands_are_classified_as_write_handshake_or_blocking),
	    cmocka_unit_test(sentinels_replicas_and_redoubt_are_counted_but_not_listed),
	    cmocka_unit_test(clients_beyond_limit_are_only_counted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
