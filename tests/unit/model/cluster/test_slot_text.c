/* Slots in words: whole, and short enough for a line of the screen. */
#include "config.h"

#include "tests/unit/helpers/observe.h"
#include "model/cluster/slot_text.h"

#define MOST 4

static void adds(struct slot_range *list, size_t *count, uint16_t first, uint16_t last)
{
	slot_ranges_add(list, count, MOST, (struct slot_range){first, last});
}

static const char *told(const struct slot_range *list, size_t count, unsigned slots, char *out)
{
	return slots_text(&(struct slot_summary){list, count, slots, false}, out);
}

static void ranges_that_touch_are_one(void **state)
{
	struct slot_range list[MOST];
	char text[SLOTS_TEXT_BYTES];
	size_t count = 0;

	(void)state;
	adds(list, &count, 50, 50);
	assert_string_equal(told(list, count, 1, text), "slot 50");
	adds(list, &count, 10, 19);
	adds(list, &count, 30, 39);
	assert_string_equal(told(list, count, 21, text), "21 slots, 10-19, 30-39, 50");
	adds(list, &count, 20, 29);
	adds(list, &count, 40, 49);
	assert_string_equal(told(list, count, 41, text), "41 slots, 10-50");
	adds(list, &count, 16383, 16383);
	adds(list, &count, 0, 0);
	adds(list, &count, 100, 109);
	adds(list, &count, 200, 209); /* finds no room */
	assert_string_equal(told(list, count, 63, text),
			    "63 slots, 0, 10-50, 100-109, 16383 and 10 others");
	adds(list, &count, 0, 16383);
	assert_string_equal(told(list, count, 16384, text), "16384 slots, 0-16383");
}

static void says_where_to_cut(void **state)
{
	const struct slot_range list[4] = {{0, 0}, {10, 50}, {100, 109}, {16383, 16383}};
	struct slot_summary s = {list, 4, 63, true};
	int64_t cut[3] = {0}, uncut[3] = {0};
	char text[SLOTS_TEXT_BYTES];

	(void)state;
	slots_text_cut(&s, cut);
	slots_text(&s, text);
	assert_string_equal(text + cut[CUT_AT], ", 100-109, 16383 and 10 others");
	assert_int_equal(cut[CUT_END], strlen(text));
	assert_int_equal(cut[CUT_OTHERS], 21);
	s.range_count = 2;
	slots_text_cut(&s, uncut);
	assert_int_equal(uncut[CUT_OTHERS], 0);
}

/* The longest list fits. */
static void long_lists(void **state)
{
	struct slot_range list[16];
	char text[SLOTS_TEXT_BYTES];
	size_t count = 0;

	(void)state;
	for (uint16_t i = 0; i < 16; i++)
		slot_ranges_add(
		    list, &count, 16,
		    (struct slot_range){(uint16_t)(10000 + i * 100), (uint16_t)(10050 + i * 100)});
	slots_text(&(struct slot_summary){list, count, 16384, true}, text);
	assert_has(text, ", 11500-11550 and 15568 others");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(ranges_that_touch_are_one),
	    cmocka_unit_test(says_where_to_cut),
	    cmocka_unit_test(long_lists),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
