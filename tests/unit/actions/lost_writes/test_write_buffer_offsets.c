/* Tests kept writes by their offsets in the stream: discarding a lead, gaps, and the proofs of the database. */
#include "config.h"

#include "actions/lost_writes/db_proof.h"
#include "tests/unit/helpers/kept_streams.h"

#define START 1001

static struct write_buffer *begin(void)
{
	struct write_buffer *k = write_buffer_new(STREAM_ROOM);

	write_buffer_resume_at(k, START);
	return k;
}

/* Feeds all but the last `cut` bytes. Returns the offset that the server reports after the last whole command. */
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

static void end_with(struct write_buffer *k, const char *expected)
{
	struct buf text = stream_text(k);

	assert_string_equal(buf_str(&text), expected);
	buf_free(&text);
	write_buffer_free(k);
}

static void a_lead_selects_the_database_and_is_discarded(void **state)
{
	struct write_buffer *k = begin();
	int64_t offset = feed(k, "SET a 1|SELECT 3|SET b 2");

	(void)state;
	feed_cut(k, "SET c 3|MULTI|SET d 4|SET e 5", 3);
	write_buffer_discard_before(k, offset + 1);
	assert_true(write_buffer_feed(k, "5\r\n", 3, STREAM_WALL_MS));
	feed(k, "EXEC");
	end_with(k, "3: SET c 3\n3/1: SET d 4\n3/1: SET e 5\n");

	k = begin();
	write_buffer_discard_before(k, offset + 1);
	feed(k, "SET a 1|SELECT 3|SET b 2|SET c 3");
	end_with(k, "3: SET c 3\n");
}

static void a_gap_drops_what_is_torn_and_the_database(void **state)
{
	struct write_buffer *k = begin();
	int64_t offset = feed(k, "SELECT 2|SET a 1");

	(void)state;
	assert_int_equal(feed_cut(k, "MULTI|SET b 2|SET c 3", 4), offset);
	write_buffer_resume_at(k, 9000);
	feed(k, "SET d 4");
	end_with(k, "2: SET a 1\n-1: SET d 4\n");
}

static void a_proof_does_not_cross_a_gap(void **state)
{
	struct write_buffer *k = begin();

	(void)state;
	feed(k, "SET a 1");
	write_buffer_resume_at(k, 9000);
	write_buffer_record_only_db(k, feed(k, "DEL b"), 5);
	feed(k, "PUBLISH __sentinel__:hello x");
	end_with(k, "-1: SET a 1\n0: DEL b\n");
}

/* Returns the database of the first write, if only database 5 had keys after these commands. */
static int proved_by(const char *lines)
{
	struct write_buffer *late = begin(), *early = begin();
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

static void a_key_that_must_exist_proves_the_database(void **state)
{
	(void)state;
	assert_int_equal(proved_by("SET a 1"), 5);
	assert_int_equal(proved_by("DEL x|incr a|PEXPIREAT a 1|DEL b|LPOP c"), 5);
	assert_int_equal(proved_by("SET a 1|SELECT 2|DEL b"), 5);
	assert_int_equal(proved_by("DEL a"), STREAM_DB_UNKNOWN);
	assert_int_equal(proved_by("MULTI|SET lock 1|DEL lock|EXEC"), STREAM_DB_UNKNOWN);
	assert_int_equal(proved_by("RPUSH q 1|LPOP q"), STREAM_DB_UNKNOWN);
	assert_int_equal(proved_by("SET a 1|MOVE a 5"), STREAM_DB_UNKNOWN);
	assert_int_equal(proved_by("SET a 1|SELECT 2|SWAPDB 1 5"), STREAM_DB_UNKNOWN);
	assert_int_equal(proved_by("SET a 1|SOME.MODULE b"), STREAM_DB_UNKNOWN);
	assert_int_equal(proved_by("DEL a|SELECT 5|SET b 1"), STREAM_DB_UNKNOWN);
}

static void a_later_key_proves_nothing(void **state)
{
	struct write_buffer *k = begin();
	int64_t offset = feed(k, "DEL a");

	(void)state;
	feed(k, "SET a 1");
	write_buffer_record_only_db(k, offset, 0);
	end_with(k, "-1: DEL a\n-1: SET a 1\n");
}

static int only_db(const char *info)
{
	return db_proof_only_db(info, strlen(info));
}

static void info_shows_the_only_database(void **state)
{
	(void)state;
	assert_int_equal(only_db("rdb_saves:1\r\ndbx:1\r\n# Keyspace\r\ndb12:keys=3\r\n"), 12);
	assert_int_equal(only_db("db0:keys=3\r\ndb1:keys=1\r\n"), STREAM_DB_UNKNOWN);
	assert_int_equal(only_db("# Keyspace\r\n"), STREAM_DB_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_lead_selects_the_database_and_is_discarded),
	    cmocka_unit_test(a_gap_drops_what_is_torn_and_the_database),
	    cmocka_unit_test(a_proof_does_not_cross_a_gap),
	    cmocka_unit_test(a_key_that_must_exist_proves_the_database),
	    cmocka_unit_test(a_later_key_proves_nothing),
	    cmocka_unit_test(info_shows_the_only_database),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
