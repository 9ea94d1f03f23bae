/* Tests the index of the keys that a new master has changed. */
#include "config.h"

#include "actions/lost_writes/command_words.h"
#include "actions/lost_writes/key_changes.h"
#include "tests/unit/helpers/stream_rules.h"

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
	return key_changes_of(c, &(struct key_ref){db, word_of(name)});
}

static void the_last_change_decides_on_deletion(void **state)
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

static void a_change_before_any_select_counts_everywhere(void **state)
{
	struct key_changes *c = key_changes_new(rules, "marker:");

	(void)state;
	feed(c, "DEL a|SELECT 2|SET b 1");
	assert_int_equal(change_of(c, 7, "a"), KEY_CHANGED);
	assert_int_equal(change_of(c, 7, "b"), KEY_UNCHANGED);
	key_changes_free(c);
}

static void only_a_marked_transaction_gives_back(void **state)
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
	key_changes_mark_damaged(c, &(struct key_ref){0, word_of("a")});
	assert_int_equal(change_of(c, 0, "a"), KEY_DAMAGED);
	key_changes_free(c);
}

static void a_rewind_leaves_only_plain_changes(void **state)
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

static void a_narrow_index_proves_only_tracked_keys(void **state)
{
	struct key_changes *c = key_changes_new(rules, "marker:");
	char line[40];
	size_t bytes;

	(void)state;
	key_changes_track(c, &(struct key_ref){0, word_of("a")});
	key_changes_track(c, &(struct key_ref){0, word_of("b")});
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

static void anything_but_commands_is_refused(void **state)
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
	    cmocka_unit_test(the_last_change_decides_on_deletion),
	    cmocka_unit_test(a_change_before_any_select_counts_everywhere),
	    cmocka_unit_test(only_a_marked_transaction_gives_back),
	    cmocka_unit_test(a_rewind_leaves_only_plain_changes),
	    cmocka_unit_test(a_narrow_index_proves_only_tracked_keys),
	    cmocka_unit_test(anything_but_commands_is_refused),
	};

	return cmocka_run_group_tests(tests, load_rules, free_rules);
}
