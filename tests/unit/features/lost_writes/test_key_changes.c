/* Tests the index of the keys that a new master has changed. */
#include "config.h"

#include "features/lost_writes/command_words.h"
#include "features/lost_writes/key_changes.h"
#include "tests/unit/features/lost_writes/stream_rules.h"

static void feed(struct key_changes *c, const char *lines)
{
	struct buf bytes = BUF_INIT;

	stream_add(&bytes, lines);
	for (size_t i = 0; i < bytes.len; i++)
		assert_true(key_changes_feed(c, bytes.data + i, 1));
	buf_free(&bytes);
}

static enum key_change change_of(const struct key_changes *c, int db, const char *name)
{
	return key_changes_of(c, &(struct key_ref){db, arg_of(name)});
}

static void key_is_deleted_only_if_last_change_deletes_it(void **state)
{
	struct key_changes *c = key_changes_new(rules, "marker:");

	(void)state;
	feed(c, "SELECT 0|SET a 1|DEL a b|SET b 1|PUBLISH c x|PING");
	assert_int_equal(change_of(c, 0, "a"), KEY_DELETED);
	assert_int_equal(change_of(c, 0, "b"), KEY_CHANGED);
	assert_int_equal(change_of(c, 0, "c"), KEY_UNCHANGED);
	assert_int_equal(change_of(c, 1, "a"), KEY_UNCHANGED);
	key_changes_free(c);
}

static void change_before_select_applies_to_all_databases(void **state)
{
	struct key_changes *c = key_changes_new(rules, "marker:");

	(void)state;
	feed(c, "DEL a|SELECT 2|SET b 1");
	assert_int_equal(change_of(c, 7, "a"), KEY_CHANGED);
	assert_int_equal(change_of(c, 7, "b"), KEY_UNCHANGED);
	key_changes_free(c);
}

static void only_transaction_with_marker_counts_as_give_back(void **state)
{
	struct key_changes *c = key_changes_new(rules, "marker:");

	(void)state;
	feed(
	    c,
	    "SELECT 0|MULTI|SET marker:{7} 9|SET a 1|EXEC|SET b 1|MULTI|SET other: 5|SET c 1|EXEC");
	assert_int_equal(change_of(c, 0, "a"), KEY_GIVEN);
	assert_int_equal(change_of(c, 0, "b"), KEY_CHANGED);
	assert_int_equal(change_of(c, 0, "c"), KEY_CHANGED);
	assert_int_equal(key_changes_known_writes(c), 9);
	key_changes_mark_damaged(c, &(struct key_ref){0, arg_of("a")});
	assert_int_equal(change_of(c, 0, "a"), KEY_DAMAGED);
	key_changes_free(c);
}

static void rewind_turns_deleted_and_given_keys_into_changed(void **state)
{
	struct key_changes *c = key_changes_new(rules, "marker:");

	(void)state;
	feed(c, "SELECT 0|DEL b|MULTI|SET marker: 1|SET a 1");
	assert_true(key_changes_feed(c, "*3\r\n$3\r\nSE", 10));
	key_changes_rewind(c);
	feed(c, "SELECT 0|SET c 1");
	assert_int_equal(change_of(c, 0, "a"), KEY_CHANGED);
	assert_int_equal(change_of(c, 0, "b"), KEY_CHANGED);
	assert_int_equal(change_of(c, 0, "c"), KEY_CHANGED);
	key_changes_free(c);
}

static void restricted_index_reports_new_keys_as_unproven(void **state)
{
	struct key_changes *c = key_changes_new(rules, "marker:");
	char line[40];
	size_t bytes;

	(void)state;
	key_changes_track(c, &(struct key_ref){0, arg_of("a")});
	key_changes_track(c, &(struct key_ref){0, arg_of("b")});
	key_changes_narrow(c);
	bytes = key_changes_bytes(c);
	feed(c, "SELECT 0|SET b 1");
	for (int i = 0; i < 2000; i++) {
		snprintf(line, sizeof(line), "SET k%d 1", i);
		feed(c, line);
	}
	assert_int_equal(key_changes_bytes(c), bytes);
	assert_int_equal(change_of(c, 0, "a"), KEY_UNCHANGED);
	assert_int_equal(change_of(c, 0, "b"), KEY_CHANGED);
	assert_int_equal(change_of(c, 0, "k1"), KEY_UNPROVEN);
	key_changes_free(c);
}

static void malformed_stream_is_rejected(void **state)
{
	static const char *const inputs[] = {"+OK\r\n", "*0\r\n", "*1\r\n:1\r\n", "hello\r\n",
					     "*2\r\n$6\r\nSELECT\r\n$1\r\nx\r\n"};

	(void)state;
	for (size_t i = 0; i < sizeof(inputs) / sizeof(inputs[0]); i++) {
		struct key_changes *c = key_changes_new(rules, "marker:");

		assert_false(key_changes_feed(c, inputs[i], strlen(inputs[i])));
		key_changes_free(c);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(key_is_deleted_only_if_last_change_deletes_it),
	    cmocka_unit_test(change_before_select_applies_to_all_databases),
	    cmocka_unit_test(only_transaction_with_marker_counts_as_give_back),
	    cmocka_unit_test(rewind_turns_deleted_and_given_keys_into_changed),
	    cmocka_unit_test(restricted_index_reports_new_keys_as_unproven),
	    cmocka_unit_test(malformed_stream_is_rejected),
	};

	return cmocka_run_group_tests(tests, load_rules, free_rules);
}
