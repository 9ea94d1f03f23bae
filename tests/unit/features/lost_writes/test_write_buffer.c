/* Tests how the writes of a replication stream are parsed and stored. */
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

/* --- streams of real servers ------------------------------------------------------------------ */

/* Feeds the stream in random chunks of up to max_chunk bytes, or in one call if max_chunk is 0. */
static struct write_buffer *feed_in_chunks(const struct buf *bytes, size_t max_chunk, unsigned seed)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);

	for (size_t at = 0, chunk; at < bytes->len; at += chunk) {
		seed = seed * 1103515245 + 12345;
		chunk = max_chunk ? 1 + (seed >> 16) % max_chunk : bytes->len;
		chunk = chunk < bytes->len - at ? chunk : bytes->len - at;
		assert_true(write_buffer_feed(k, bytes->data + at, chunk, STREAM_WALL_MS));
	}
	return k;
}

static void chunk_boundaries_do_not_change_result(void **state)
{
	(void)state;
	for (size_t i = 0; i < STREAM_SERVERS; i++) {
		struct buf bytes = stream_load(stream_servers[i], "stream");
		struct write_buffer *whole = feed_in_chunks(&bytes, 0, 0);
		struct buf expected = stream_text(whole);

		assert_true(write_buffer_count(whole) > 90);
		for (unsigned seed = 0; seed < 40; seed++) {
			struct write_buffer *chunked = feed_in_chunks(&bytes, 1 + seed * 3, seed);

			check_text(chunked, expected.data);
			assert_int_equal(write_buffer_bytes(chunked), write_buffer_bytes(whole));
			write_buffer_free(chunked);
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

static void captured_streams_keep_databases_and_transactions(void **state)
{
	(void)state;
	for (size_t i = 0; i < STREAM_SERVERS; i++) {
		struct buf bytes = stream_load(stream_servers[i], "stream");
		struct write_buffer *k = feed_in_chunks(&bytes, 0, 0);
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

/* Redis 6.2 is the only one of these servers that replicates relative TTLs. */
static void captured_streams_are_stored_without_relative_ttls(void **state)
{
	static const char *const relative[] = {" PX ", " EX ", ": EXPIRE ", ": PEXPIRE ",
					       ": SETEX "};

	(void)state;
	for (size_t i = 0; i < STREAM_SERVERS; i++) {
		struct buf bytes = stream_load(stream_servers[i], "stream");
		struct write_buffer *k = feed_in_chunks(&bytes, 0, 0);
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

/* --- TTLs ------------------------------------------------------------------------------------- */

static void relative_ttls_become_absolute(void **state)
{
	struct write_buffer *k =
	    stream_to_buffer("SETEX k 10 v|psetex k 10 v|SET k v NX EX 10 GET|SET k v px 10|"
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

static void commands_without_valid_relative_ttl_are_unchanged(void **state)
{
	static const char lines[] =
	    "SET EX 10|SET k EX|SET k EX 10|SET k v EX many|SET k v PXAT 10|"
	    "RESTORE k 0 v|RESTORE k 10 v ABSTTL|EXPIRE k 9223372036854775807|"
	    "SETEX k 10|GET";
	struct write_buffer *k = stream_to_buffer(lines);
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

/* --- control commands ------------------------------------------------------------------------- */

static void transaction_is_visible_only_after_exec(void **state)
{
	struct write_buffer *k = stream_to_buffer("INCR a|MULTI|INCR b|SELECT 2|INCR c");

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

static void keepalives_and_publish_are_not_stored(void **state)
{
	struct write_buffer *k =
	    stream_to_buffer("PING|REPLCONF GETACK *|PUBLISH c m|spublish c m");

	(void)state;
	assert_int_equal(write_buffer_count(k), 0);
	assert_int_equal(write_buffer_bytes(k), 0);
	assert_true(write_buffer_feed(k, "\n\n\r\n", 4, STREAM_WALL_MS));
	assert_true(feed(k, "INCR a"));
	assert_true(write_buffer_feed(k, "\n", 1, STREAM_WALL_MS));
	check_text(k, "0: INCR a\n");
	write_buffer_free(k);
}

static void database_is_unknown_before_first_select(void **state)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);

	(void)state;
	assert_true(feed(k, "INCR a|SELECT 3|INCR a"));
	check_text(k, "-1: INCR a\n3: INCR a\n");
	write_buffer_free(k);
}

static void sentinel_hello_implies_database_zero(void **state)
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

static void binary_arguments_are_preserved(void **state)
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

/* --- limits ----------------------------------------------------------------------------------- */

static void malformed_stream_is_rejected(void **state)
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
		struct write_buffer *k = stream_to_buffer("INCR a");

		if (write_buffer_feed(k, broken[i], strlen(broken[i]), STREAM_WALL_MS))
			fail_msg("taken: %s", broken[i]);
		assert_string_equal(write_buffer_error(k), "no stream of commands");
		check_text(k, "0: INCR a\n");
		write_buffer_free(k);
	}
}

static void huge_declared_length_allocates_no_memory(void **state)
{
	static const char huge_header[] = "*4294967295\r\n$4294967295\r\nabc";
	struct write_buffer *k = stream_to_buffer("INCR a");

	(void)state;
	assert_true(write_buffer_feed(k, huge_header, sizeof(huge_header) - 1, STREAM_WALL_MS));
	check_text(k, "0: INCR a\n");
	write_buffer_free(k);
}

static void full_buffer_ends_with_complete_write(void **state)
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

static void full_buffer_drops_incomplete_transaction(void **state)
{
	struct write_buffer *k = write_buffer_new((size_t)1 << 20);

	(void)state;
	assert_true(feed(k, "SELECT 0|INCR a|MULTI"));
	while (feed(k, "SET key value"))
		assert_int_equal(write_buffer_count(k), 1);
	check_text(k, "0: INCR a\n");
	write_buffer_free(k);
}

static void zero_size_buffer_is_rejected(void **state)
{
	(void)state;
	assert_null(write_buffer_new(0));
	write_buffer_free(NULL);
}

#ifdef __linux__
/* In /proc/self/smaps, the flag "dd" marks memory that is excluded from core dumps. */
static void writes_are_excluded_from_core_dumps(void **state)
{
	struct write_buffer *k = stream_to_buffer("INCR a");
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
	    cmocka_unit_test(chunk_boundaries_do_not_change_result),
	    cmocka_unit_test(captured_streams_keep_databases_and_transactions),
	    cmocka_unit_test(captured_streams_are_stored_without_relative_ttls),
	    cmocka_unit_test(relative_ttls_become_absolute),
	    cmocka_unit_test(commands_without_valid_relative_ttl_are_unchanged),
	    cmocka_unit_test(transaction_is_visible_only_after_exec),
	    cmocka_unit_test(keepalives_and_publish_are_not_stored),
	    cmocka_unit_test(database_is_unknown_before_first_select),
	    cmocka_unit_test(sentinel_hello_implies_database_zero),
	    cmocka_unit_test(binary_arguments_are_preserved),
	    cmocka_unit_test(malformed_stream_is_rejected),
	    cmocka_unit_test(huge_declared_length_allocates_no_memory),
	    cmocka_unit_test(full_buffer_ends_with_complete_write),
	    cmocka_unit_test(full_buffer_drops_incomplete_transaction),
	    cmocka_unit_test(zero_size_buffer_is_rejected),
#ifdef __linux__
	    cmocka_unit_test(writes_are_excluded_from_core_dumps),
#endif
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
