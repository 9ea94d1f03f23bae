/* Tests the parser of the `history` setting. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "config/history_limits.h"

static struct history_limits limits_of(const char *text)
{
	struct history_limits l;
	struct buf err = BUF_INIT;

	if (!history_limits_parse(text, false, &l, &err))
		fail_msg("%s: %s", text, buf_str(&err));
	buf_free(&err);
	return l;
}

static void sizes_and_durations_are_parsed(void **state)
{
	static const char *const sizes[] = {"64M", "64MB", "64 mb", "65536K"};
	static const char *const times[] = {"2h", "2 hours", "120min"};

	(void)state;
	for (size_t i = 0; i < 4; i++) {
		assert_int_equal(limits_of(sizes[i]).bytes, 64 << 20);
		assert_int_equal(limits_of(sizes[i]).ms, 24 * 3600000);
	}
	for (size_t i = 0; i < 3; i++) {
		assert_int_equal(limits_of(times[i]).ms, 2 * 3600000);
		assert_int_equal(limits_of(times[i]).bytes, 256 << 20);
	}
	assert_int_equal(limits_of("7d, 2G").ms, 7 * 24 * 3600000LL);
	assert_int_equal(limits_of("7d, 2G").bytes, 2LL << 30);
	assert_true(limits_of("no").off);
	assert_false(limits_of(NULL).off);
	assert_int_equal(limits_of("").bytes, 256 << 20);
}

static void service_defaults_to_seven_days_and_one_gigabyte(void **state)
{
	struct buf err = BUF_INIT;
	struct history_limits l;

	(void)state;
	assert_true(history_limits_parse(NULL, true, &l, &err));
	assert_int_equal(l.ms, 7 * 24 * 3600000LL);
	assert_int_equal(l.bytes, 1 << 30);
	assert_true(history_limits_parse("2G", true, &l, &err));
	assert_int_equal(l.ms, 7 * 24 * 3600000LL);
	assert_int_equal(l.bytes, 2LL << 30);
	buf_free(&err);
}

static void invalid_limits_are_rejected_with_message(void **state)
{
	static const char *const wrong[] = {"90m",     "64m",     "M",   "12",   "1K",
					    "-5M",     "5 weeks", "0h",  "1e9G", "7m, 2G",
					    "7d, 30d", "1G, 2G",  "7d,", ",2G"};

	(void)state;
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		struct history_limits l;
		struct buf err = BUF_INIT;

		assert_false(history_limits_parse(wrong[i], false, &l, &err));
		assert_true(err.len > 0);
		buf_free(&err);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(sizes_and_durations_are_parsed),
	    cmocka_unit_test(service_defaults_to_seven_days_and_one_gigabyte),
	    cmocka_unit_test(invalid_limits_are_rejected_with_message),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
