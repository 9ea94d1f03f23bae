/* Texts of any length in an arena, and sentences that overflow an array. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/arena.h"
#include "base/endpoint.h"
#include "base/text.h"

#define STRINGS 3000

static void strings_stay_valid_while_arena_grows(void **state)
{
	struct arena a = {0};
	const char *strings[STRINGS] = {arena_copy(&a, "")};

	(void)state;
	for (size_t i = 1; i < STRINGS; i++)
		strings[i] = arena_format(&a, "%sx", strings[i - 1]);
	for (size_t i = 0; i < STRINGS; i++) {
		assert_int_equal(strlen(strings[i]), i);
		assert_int_equal(strspn(strings[i], "x"), i);
	}
	arena_clear(&a);
	assert_string_equal(arena_copy(&a, "again"), "again");
	arena_clear(&a);
}

static void assert_whole(const char *text, const char *address)
{
	assert_non_null(strchr(text, '['));
	assert_non_null(strstr(text, " ..."));
	for (const char *at = text; (at = strchr(at, '[')); at++)
		assert_int_equal(strncmp(at, address, strlen(address)), 0);
}

static void an_overflow_never_leaves_part_of_an_address(void **state)
{
	char address[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];

	(void)state;
	text_format(address, sizeof(address), "[%0*d]:26379", ENDPOINT_HOST_BYTES - 1, 0);
	for (size_t size = WITH_ADDRESSES(1, 20); size < WITH_ADDRESSES(3, 0); size++) {
		text_format(text, size, "start %s, %s (%s)", address, address, address);
		assert_whole(text, address);
		text_format(text, size, "start");
		for (int i = 0; i < 5; i++)
			text_append(text, size, " %s,", address);
		assert_whole(text, address);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(strings_stay_valid_while_arena_grows),
	    cmocka_unit_test(an_overflow_never_leaves_part_of_an_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
