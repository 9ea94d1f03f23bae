/* Tests the write buffer's use of replication offsets: discarding early writes, gaps, and inferring
 * the database. */
#include "config.h"

#include "features/lost_writes/db_proof.h"
#include "tests/unit/helpers/kept_streams.h"

#define START 1001

static struct write_buffer *new_buffer(void)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);

	write_buffer_resume_at(k, START);
	return k;
}

/* Feeds all but the last `cut` bytes. Returns the offset that the server reports after the last
 * whole command. */
static int64_t feed_cut(struct write_buffer *k, const char *lines, size_t cut)
{
	struct buf bytes = BUF_INIT;

	stream_add(&bytes, lines);
	assert_true(write_buffer_feed(k, bytes.data, bytes.len - cut, STREAM_WALL_MS));
	buf_free(&bytes);
	return write_buffer_complete_offset(k) - 1;
}

static int64_t feed(struct write_buffer *k, const char *lines)
{
	return feed_cut(k, lines, 0);
}

static void check_and_free(struct write_buffer *k, const char *expected)
{
	struct buf text = stream_text(k);

	assert_string_equal(buf_str(&text), expected);
	buf_free(&text);
	write_buffer_free(k);
}

static void select_in_discarded_prefix_still_applies(void **state)
{
	struct write_buffer *k = new_buffer();
	int64_t offset = feed(k, "SET a 1|SELECT 3|SET b 2");

	(void)state;
	feed_cut(k, "SET c 3|MULTI|SET d 4|SET e 5", 3);
	write_buffer_discard_before(k, offset + 1);
	assert_true(write_buffer_feed(k, "5\r\n", 3, STREAM_WALL_MS));
	feed(k, "EXEC");
	check_and_free(k, "3: SET c 3\n3/1: SET d 4\n3/1: SET e 5\n");

	k = new_buffer();
	write_buffer_discard_before(k, offset + 1);
	feed(k, "SET a 1|SELECT 3|SET b 2|SET c 3");
	check_and_free(k, "3: SET c 3\n");
}

static void gap_drops_incomplete_transaction_and_selected_database(void **state)
{
	struct write_buffer *k = new_buffer();
	int64_t offset = feed(k, "SELECT 2|SET a 1");

	(void)state;
	assert_int_equal(feed_cut(k, "MULTI|SET b 2|SET c 3", 4), offset);
	write_buffer_resume_at(k, 9000);
	feed(k, "SET d 4");
	check_and_free(k, "2: SET a 1\n-1: SET d 4\n");
}

static void database_is_not_inferred_across_gap(void **state)
{
	struct write_buffer *k = new_buffer();

	(void)state;
	feed(k, "SET a 1");
	write_buffer_resume_at(k, 9000);
	write_buffer_record_only_db(k, feed(k, "DEL b"), 5);
	feed(k, "PUBLISH __sentinel__:hello x");
	check_and_free(k, "-1: SET a 1\n0: DEL b\n");
}

/* Returns the database of the first write, if only database 5 had keys after these commands. */
static int inferred_db(const char *lines)
{
	struct write_buffer *late = new_buffer(), *early = new_buffer();
	int64_t offset = feed(late, lines);
	struct buffered_write w = {0}, same = {0};

	write_buffer_record_only_db(late, offset, 5);
	write_buffer_record_only_db(early, offset, 5);
	feed(early, lines);
	feed(early, "FLUSHALL");
	assert_true(write_buffer_at(late, 0, &w) && write_buffer_at(early, 0, &same));
	assert_int_equal(w.db, same.db);
	write_buffer_free(late);
	write_buffer_free(early);
	return w.db;
}

static void database_is_inferred_from_surviving_key(void **state)
{
	(void)state;
	assert_int_equal(inferred_db("SET a 1"), 5);
	assert_int_equal(inferred_db("DEL x|incr a|PEXPIREAT a 1|DEL b|LPOP c"), 5);
	assert_int_equal(inferred_db("SET a 1|SELECT 2|DEL b"), 5);
	assert_int_equal(inferred_db("DEL a"), STREAM_DB_UNKNOWN);
	assert_int_equal(inferred_db("MULTI|SET lock 1|DEL lock|EXEC"), STREAM_DB_UNKNOWN);
	assert_int_equal(inferred_db("RPUSH q 1|LPOP q"), STREAM_DB_UNKNOWN);
	assert_int_equal(inferred_db("SET a 1|MOVE a 5"), STREAM_DB_UNKNOWN);
	assert_int_equal(inferred_db("SET a 1|SELECT 2|SWAPDB 1 5"), STREAM_DB_UNKNOWN);
	assert_int_equal(inferred_db("SET a 1|SOME.MODULE b"), STREAM_DB_UNKNOWN);
	assert_int_equal(inferred_db("DEL a|SELECT 5|SET b 1"), STREAM_DB_UNKNOWN);
}

static void key_written_after_info_does_not_reveal_database(void **state)
{
	struct write_buffer *k = new_buffer();
	int64_t offset = feed(k, "DEL a");

	(void)state;
	feed(k, "SET a 1");
	write_buffer_record_only_db(k, offset, 0);
	check_and_free(k, "-1: DEL a\n-1: SET a 1\n");
}

static int only_db(const char *info)
{
	return db_proof_only_db(info, strlen(info));
}

static void only_nonempty_database_is_parsed_from_info(void **state)
{
	(void)state;
	assert_int_equal(only_db("rdb_saves:1\r\ndbx:1\r\n# Keyspace\r\ndb12:keys=3\r\n"), 12);
	assert_int_equal(only_db("db0:keys=3\r\ndb1:keys=1\r\n"), STREAM_DB_UNKNOWN);
	assert_int_equal(only_db("# Keyspace\r\n"), STREAM_DB_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(select_in_discarded_prefix_still_applies),
	    cmocka_unit_test(gap_drops_incomplete_transaction_and_selected_database),
	    cmocka_unit_test(database_is_not_inferred_across_gap),
	    cmocka_unit_test(database_is_inferred_from_surviving_key),
	    cmocka_unit_test(key_written_after_info_does_not_reveal_database),
	    cmocka_unit_test(only_nonempty_database_is_parsed_from_info),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
