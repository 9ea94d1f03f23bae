/* Tests the formatting of slot ranges, in full and shortened for the screen. */
#include "config.h"

#include "tests/unit/helpers/observe.h"
#include "model/cluster/slot_text.h"

#define RANGES_MAX 4

static void add_range(struct slot_range *list, size_t *count, uint16_t first, uint16_t last)
{
	slot_ranges_add(list, count, RANGES_MAX, (struct slot_range){first, last});
}

static const char *format_slots(const struct slot_range *list, size_t count, unsigned slots,
				char *out)
{
	return slots_text(&(struct slot_summary){list, count, slots, false}, out);
}

static void adjacent_ranges_are_merged(void **state)
{
	struct slot_range list[RANGES_MAX];
	char text[SLOTS_TEXT_BYTES];
	size_t count = 0;

	(void)state;
	add_range(list, &count, 50, 50);
	assert_string_equal(format_slots(list, count, 1, text), "slot 50");
	add_range(list, &count, 10, 19);
	add_range(list, &count, 30, 39);
	assert_string_equal(format_slots(list, count, 21, text), "21 slots, 10-19, 30-39, 50");
	add_range(list, &count, 20, 29);
	add_range(list, &count, 40, 49);
	assert_string_equal(format_slots(list, count, 41, text), "41 slots, 10-50");
	add_range(list, &count, 16383, 16383);
	add_range(list, &count, 0, 0);
	add_range(list, &count, 100, 109);
	add_range(list, &count, 200, 209); /* dropped: the list is full */
	assert_string_equal(format_slots(list, count, 63, text),
			    "63 slots, 0, 10-50, 100-109, 16383 and 10 others");
	add_range(list, &count, 0, 16383);
	assert_string_equal(format_slots(list, count, 16384, text), "16384 slots, 0-16383");
}

static void slot_text_is_cut_after_two_ranges(void **state)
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

static void longest_range_list_fits_buffer(void **state)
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
	    cmocka_unit_test(adjacent_ranges_are_merged),
	    cmocka_unit_test(slot_text_is_cut_after_two_ranges),
	    cmocka_unit_test(longest_range_list_fits_buffer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
