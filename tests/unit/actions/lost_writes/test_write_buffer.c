/* Tests how the writes of a replication stream are kept. */
#include "config.h"

#include "tests/unit/helpers/kept_streams.h"

static void check_text(const struct write_buffer *k, const char *expected)
{
	struct buf text = stream_text(k);

	assert_string_equal(buf_str(&text), expected);
	buf_free(&text);
}

static bool feed(struct write_buffer *k, const char *lines)
{
	struct buf bytes = BUF_INIT;
	bool more;

	stream_add(&bytes, lines);
	more = write_buffer_feed(k, bytes.data, bytes.len, STREAM_WALL_MS);
	buf_free(&bytes);
	return more;
}

/* --- streams of real servers --------------------------------------------------------------------- */

/* Feeds the stream in pieces of up to `most` bytes, their lengths from the seed; 0: all at once. */
static struct write_buffer *keep_torn(const struct buf *bytes, size_t most, unsigned seed)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);

	for (size_t at = 0, piece; at < bytes->len; at += piece) {
		seed = seed * 1103515245 + 12345;
		piece = most ? 1 + (seed >> 16) % most : bytes->len;
		piece = piece < bytes->len - at ? piece : bytes->len - at;
		assert_true(write_buffer_feed(k, bytes->data + at, piece, STREAM_WALL_MS));
	}
	return k;
}

static void any_tearing_gives_the_same(void **state)
{
	(void)state;
	for (size_t i = 0; i < STREAM_SERVERS; i++) {
		struct buf bytes = stream_load(stream_servers[i], "stream");
		struct write_buffer *whole = keep_torn(&bytes, 0, 0);
		struct buf expected = stream_text(whole);

		assert_true(write_buffer_count(whole) > 90);
		for (unsigned seed = 0; seed < 40; seed++) {
			struct write_buffer *torn = keep_torn(&bytes, 1 + seed * 3, seed);

			check_text(torn, expected.data);
			assert_int_equal(write_buffer_bytes(torn), write_buffer_bytes(whole));
			write_buffer_free(torn);
		}
		write_buffer_free(whole);
		buf_free(&expected);
		buf_free(&bytes);
	}
}

static void check_has(const struct buf *text, const char *line)
{
	if (!strstr(text->data, line))
		fail_msg("missing: %s", line);
}

static void databases_and_transactions_of_each_server(void **state)
{
	(void)state;
	for (size_t i = 0; i < STREAM_SERVERS; i++) {
		struct buf bytes = stream_load(stream_servers[i], "stream");
		struct write_buffer *k = keep_torn(&bytes, 0, 0);
		struct buf text = stream_text(k);
		const char *in_three = strstr(text.data, "\n3/");

		check_has(&text, "0: SET plain value\n");
		check_has(&text, "\n3: SET plain value\n");
		assert_non_null(in_three);
		/* The transaction has writes in both databases. */
		assert_memory_equal(strchr(in_three + 1, '\n') + 2, in_three + 2,
				    strcspn(in_three + 2, ":"));
		check_has(&text, "0: SET last value\n");
		assert_null(strstr(text.data, "PUBLISH"));
		assert_null(strstr(text.data, "REPLCONF"));
		write_buffer_free(k);
		buf_free(&text);
		buf_free(&bytes);
	}
}

/* Redis 6.2 is the only one of these servers that replicates relative lifetimes. */
static void no_server_leaves_a_relative_lifetime(void **state)
{
	static const char *const relative[] = {" PX ", " EX ", ": EXPIRE ", ": PEXPIRE ",
					       ": SETEX "};

	(void)state;
	for (size_t i = 0; i < STREAM_SERVERS; i++) {
		struct buf bytes = stream_load(stream_servers[i], "stream");
		struct write_buffer *k = keep_torn(&bytes, 0, 0);
		struct buf text = stream_text(k);

		for (size_t r = 0; r < sizeof(relative) / sizeof(relative[0]); r++)
			if (strstr(text.data, relative[r]))
				fail_msg("%s has%s", stream_servers[i], relative[r]);
		if (i == 0) {
			check_has(&text, "0: SET seconds value PXAT 1700001000000\n");
			check_has(&text, "0: SET setex value PXAT 1700001000000\n");
			check_has(&text, "0: PEXPIREAT plain 1700001000000\n");
			check_has(&text, "0: RESTORE restored 1700001000000 ");
		}
		write_buffer_free(k);
		buf_free(&text);
		buf_free(&bytes);
	}
}

/* --- lifetimes ---------------------------------------------------------------------------------- */

static void lifetimes_become_absolute(void **state)
{
	struct write_buffer *k =
	    stream_kept("SETEX k 10 v|psetex k 10 v|SET k v NX EX 10 GET|SET k v px 10|"
			"EXPIRE k 10|PEXPIRE k 10|RESTORE k 10 v REPLACE|INCR after");

	(void)state;
	check_text(k, "0: SET k v PXAT 1700000010000\n"
		      "0: SET k v PXAT 1700000000010\n"
		      "0: SET k v NX PXAT 1700000010000 GET\n"
		      "0: SET k v PXAT 1700000000010\n"
		      "0: PEXPIREAT k 1700000010000\n"
		      "0: PEXPIREAT k 1700000000010\n"
		      "0: RESTORE k 1700000000010 v REPLACE ABSTTL\n"
		      "0: INCR after\n");
	write_buffer_free(k);
}

static void what_is_no_lifetime_stays(void **state)
{
	static const char lines[] =
	    "SET EX 10|SET k EX|SET k EX 10|SET k v EX many|SET k v PXAT 10|"
	    "RESTORE k 0 v|RESTORE k 10 v ABSTTL|EXPIRE k 9223372036854775807|"
	    "SETEX k 10|GET";
	struct write_buffer *k = stream_kept(lines);
	struct buf text = stream_text(k), expected = BUF_INIT;

	(void)state;
	buf_addstr(&expected, "0: ");
	for (const char *at = lines; *at; at++)
		buf_addstr(&expected, *at == '|' ? "\n0: " : (char[]){*at, '\0'});
	buf_addstr(&expected, "\n");
	assert_string_equal(text.data, expected.data);
	buf_free(&text);
	buf_free(&expected);
	write_buffer_free(k);
}

/* --- commands that are no writes ----------------------------------------------------------------- */

static void transactions_are_whole_or_not_there(void **state)
{
	struct write_buffer *k = stream_kept("INCR a|MULTI|INCR b|SELECT 2|INCR c");

	(void)state;
	check_text(k, "0: INCR a\n");
	assert_true(feed(k, "EXEC|INCR d"));
	check_text(k, "0: INCR a\n0/1: INCR b\n2/1: INCR c\n2: INCR d\n");
	assert_true(feed(k, "MULTI|INCR e|DISCARD|MULTI|EXEC|MULTI|INCR f|INCR g"));
	/* A broken stream drops the open transaction. */
	assert_false(write_buffer_feed(k, "+OK\r\n", 5, STREAM_WALL_MS));
	assert_string_equal(write_buffer_error(k), "no stream of commands");
	assert_false(feed(k, "EXEC"));
	check_text(k, "0: INCR a\n0/1: INCR b\n2/1: INCR c\n2: INCR d\n");
	write_buffer_free(k);
}

static void signs_of_life_are_no_writes(void **state)
{
	struct write_buffer *k = stream_kept("PING|REPLCONF GETACK *|PUBLISH c m|spublish c m");

	(void)state;
	assert_int_equal(write_buffer_count(k), 0);
	assert_int_equal(write_buffer_bytes(k), 0);
	assert_true(write_buffer_feed(k, "\n\n\r\n", 4, STREAM_WALL_MS));
	assert_true(feed(k, "INCR a"));
	assert_true(write_buffer_feed(k, "\n", 1, STREAM_WALL_MS));
	check_text(k, "0: INCR a\n");
	write_buffer_free(k);
}

static void the_first_database_has_to_be_told(void **state)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);

	(void)state;
	assert_true(feed(k, "INCR a|SELECT 3|INCR a"));
	check_text(k, "-1: INCR a\n3: INCR a\n");
	write_buffer_free(k);
}

static void a_greeting_of_sentinels_tells_it(void **state)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM),
			    *other = write_buffer_new(STREAM_ROOM);

	(void)state;
	assert_true(feed(k, "INCR a|PUBLISH news m|INCR b"));
	check_text(k, "-1: INCR a\n-1: INCR b\n");
	assert_true(feed(
	    k, "PUBLISH __sentinel__:hello m|INCR c|SELECT 2|INCR d|PUBLISH __sentinel__:hello m"));
	check_text(k, "0: INCR a\n0: INCR b\n0: INCR c\n2: INCR d\n");
	/* SELECT 0 shows that the first write was in another database. */
	assert_true(feed(other, "INCR a|SELECT 0|PUBLISH __sentinel__:hello m|INCR b"));
	check_text(other, "-1: INCR a\n0: INCR b\n");
	write_buffer_free(k);
	write_buffer_free(other);
}

static void any_bytes_are_kept(void **state)
{
	static const char bytes[] = "*3\r\n$3\r\nSET\r\n$4\r\n\0\r\n*\r\n$0\r\n\r\n";
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);
	struct buffered_write w;
	struct command_arg wire;

	(void)state;
	assert_true(write_buffer_feed(k, bytes, sizeof(bytes) - 1, 5));
	assert_true(write_buffer_at(k, 0, &w) && w.argc == 3 && w.at_ms == 5);
	assert_int_equal(w.argv[1].len, 4);
	assert_memory_equal(w.argv[1].data, "\0\r\n*", 4);
	assert_int_equal(w.argv[2].len, 0);
	assert_true(write_buffer_wire_at(k, 0, &wire) && wire.len == sizeof(bytes) - 1);
	assert_memory_equal(wire.data, bytes, wire.len);
	assert_false(write_buffer_at(k, 1, &w) || write_buffer_wire_at(k, 1, &wire));
	write_buffer_free(k);
}

/* --- limits -------------------------------------------------------------------------------------- */

static void what_is_no_stream_is_refused(void **state)
{
	static const char *const broken[] = {
	    "+OK\r\n",
	    "PING\r\n",
	    "*0\r\n",
	    "*-1\r\n",
	    "*\r\n",
	    "*1\n",
	    "*x\r\n",
	    "*99999999999999999999\r\n",
	    "*4294967296\r\n",
	    "*00000000000000000000000000000000000000000000000",
	    "*1\r\n*1\r\n",
	    "*1\r\n\r\n",
	    "*1\r\n$-1\r\n",
	    "*1\r\n$-0\r\n",
	    "*1\r\n$1\r\nabc",
	    "*2\r\n$6\r\nSELECT\r\n$2\r\n-1\r\n",
	    "*1\r\n$6\r\nSELECT\r\n",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(broken) / sizeof(broken[0]); i++) {
		struct write_buffer *k = stream_kept("INCR a");

		if (write_buffer_feed(k, broken[i], strlen(broken[i]), STREAM_WALL_MS))
			fail_msg("taken: %s", broken[i]);
		assert_string_equal(write_buffer_error(k), "no stream of commands");
		check_text(k, "0: INCR a\n");
		write_buffer_free(k);
	}
}

/* Announced lengths take no memory before their bytes have come. */
static void a_promise_costs_nothing(void **state)
{
	static const char promise[] = "*4294967295\r\n$4294967295\r\nabc";
	struct write_buffer *k = stream_kept("INCR a");

	(void)state;
	assert_true(write_buffer_feed(k, promise, sizeof(promise) - 1, STREAM_WALL_MS));
	check_text(k, "0: INCR a\n");
	write_buffer_free(k);
}

static void a_full_one_ends_with_a_whole_write(void **state)
{
	struct write_buffer *k = write_buffer_new((size_t)1 << 20);
	size_t fed = 0, count;

	(void)state;
	while (feed(k, "SET key value|SET key 2"))
		fed += 2;
	assert_string_equal(write_buffer_error(k), "more than 1 MB");
	count = write_buffer_count(k);
	assert_true(count == fed || count == fed + 1);
	assert_true(write_buffer_bytes(k) <= (size_t)1 << 20 && write_buffer_bytes(k) > 1000000);
	assert_false(feed(k, "INCR a"));
	assert_int_equal(write_buffer_count(k), count);
	write_buffer_free(k);
}

static void a_full_one_has_no_half_transaction(void **state)
{
	struct write_buffer *k = write_buffer_new((size_t)1 << 20);

	(void)state;
	assert_true(feed(k, "SELECT 0|INCR a|MULTI"));
	while (feed(k, "SET key value"))
		assert_int_equal(write_buffer_count(k), 1);
	check_text(k, "0: INCR a\n");
	write_buffer_free(k);
}

static void impossible_sizes(void **state)
{
	(void)state;
	assert_null(write_buffer_new(0));
	write_buffer_free(NULL);
}

#ifdef __linux__
/* Kept writes are in memory with the flag "dd": it is left out of core dumps. */
static void no_core_dump_has_them(void **state)
{
	struct write_buffer *k = stream_kept("INCR a");
	struct command_arg wire;
	unsigned long from, to;
	bool here = false, hidden = false;
	char line[512];
	FILE *f = fopen("/proc/self/smaps", "re");

	(void)state;
	assert_true(write_buffer_wire_at(k, 0, &wire));
	while (f && fgets(line, sizeof(line), f)) {
		char *end;

		from = strtoul(line, &end, 16);
		to = *end == '-' ? strtoul(end + 1, NULL, 16) : 0;
		if (to)
			here = from <= (uintptr_t)wire.data && (uintptr_t)wire.data < to;
		else if (here && strncmp(line, "VmFlags:", 8) == 0)
			hidden = strstr(line, " dd") != NULL;
	}
	if (f)
		fclose(f);
	assert_true(hidden || !f);
	write_buffer_free(k);
}
#endif

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(any_tearing_gives_the_same),
	    cmocka_unit_test(databases_and_transactions_of_each_server),
	    cmocka_unit_test(no_server_leaves_a_relative_lifetime),
	    cmocka_unit_test(lifetimes_become_absolute),
	    cmocka_unit_test(what_is_no_lifetime_stays),
	    cmocka_unit_test(transactions_are_whole_or_not_there),
	    cmocka_unit_test(signs_of_life_are_no_writes),
	    cmocka_unit_test(the_first_database_has_to_be_told),
	    cmocka_unit_test(a_greeting_of_sentinels_tells_it),
	    cmocka_unit_test(any_bytes_are_kept),
	    cmocka_unit_test(what_is_no_stream_is_refused),
	    cmocka_unit_test(a_promise_costs_nothing),
	    cmocka_unit_test(a_full_one_ends_with_a_whole_write),
	    cmocka_unit_test(a_full_one_has_no_half_transaction),
	    cmocka_unit_test(impossible_sizes),
#ifdef __linux__
	    cmocka_unit_test(no_core_dump_has_them),
#endif
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
