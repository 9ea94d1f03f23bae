/* Tests the word wrapper with examples, and its promises with random texts from fixed seeds. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/text.h"
#include "base/wrap.h"
#include "tests/unit/helpers/headless.h"

#define SEEDS       2000
#define COLUMNS_MAX 60
/* So many rows in sequence may together be narrower than one, as in "a|5|s,|long-item". */
#define SHORT_ROWS_MAX 3

/* `expected` has a | after each row. */
static void assert_rows(const char *text, int columns, enum wrap_long_word long_word,
			const char *expected)
{
	struct buf rows = BUF_INIT;

	while (*text) {
		struct span row = wrap_next(&text, columns, long_word);

		buf_addf(&rows, "%.*s|", (int)row.len, row.at);
	}
	assert_string_equal(buf_str(&rows), expected);
	buf_free(&rows);
}

static void rows_end_at_blanks(void **state)
{
	(void)state;
	assert_rows("db1:6379 is down", 16, WRAP_SPLIT, "db1:6379 is down|");
	assert_rows("db1:6379 is down", 11, WRAP_SPLIT, "db1:6379 is|down|");
	assert_rows("db1:6379   is down", 10, WRAP_SPLIT, "db1:6379|is down|");
	assert_rows("  db1:6379 is", 10, WRAP_SPLIT, "  db1:6379|is|");
	assert_rows("  db1:6379 is", 9, WRAP_SPLIT, "db1:6379|is|");
	assert_rows("主节点 已停止", 12, WRAP_SPLIT, "主节点|已停止|");
}

static void number_stays_with_its_unit(void **state)
{
	(void)state;
	assert_rows("down for 5.4 s.", 13, WRAP_SPLIT, "down for|5.4 s.|");
	assert_rows("sends 12 MB/s", 10, WRAP_SPLIT, "sends|12 MB/s|");
	assert_rows("now 6379 syncs", 10, WRAP_SPLIT, "now 6379|syncs|");
	assert_rows("120 ms", 4, WRAP_SPLIT, "120|ms|");
}

static void long_word_overflows_or_splits(void **state)
{
	(void)state;
	assert_rows("at db1.example.com:6379 now", 17, WRAP_OVERFLOW,
		    "at|db1.example.com:6379|now|");
	assert_rows("at db1.example.com:6379 now", 17, WRAP_SPLIT, "at|db1.example.com|:6379 now|");
	assert_rows("db.abcdefghijkl", 10, WRAP_SPLIT, "db.abcdefg|hijkl|");
	assert_rows("port=6380,ip=10.0.0.1", 18, WRAP_SPLIT, "port=6380,|ip=10.0.0.1|");
	assert_rows("主节点", 5, WRAP_SPLIT, "主节|点|");
	assert_rows("主节", 1, WRAP_SPLIT, "主|节|");
}

static void layouts_learn_that_nothing_fits(void **state)
{
	static const char text[] = "Writes fail: 10.0.0.1:6379 is down";

	(void)state;
	assert_int_equal(wrap_words(text, 5), 0);
	assert_int_equal(wrap_words(text, 11), strlen("Writes"));
	assert_int_equal(wrap_clauses(text, 11), 0);
	assert_int_equal(wrap_clauses(text, 33), strlen("Writes fail:"));
	assert_int_equal(wrap_clauses(text, 34), strlen(text));
}

/* --- random texts ----------------------------------------------------------------------------- */

static size_t random_below(uint32_t *seed, size_t limit)
{
	*seed = *seed * 1664525U + 1013904223U;
	return (*seed >> 8) % limit;
}

static void add_random_text(uint32_t seed, struct buf *out)
{
	static const char *const parts[] = {"a",
					    "replica",
					    "5",
					    "s",
					    "MB",
					    ",",
					    ":",
					    "10.0.0.1:6379",
					    "[2001:db8::1]:26379",
					    "redis-1.cache.example.com",
					    "--give-back",
					    ":failover",
					    "主节点",
					    "e\xcc\x81",
					    "\xff"};
	static const char *const gaps[] = {"", " ", " ", " ", "   "};

	for (size_t left = 1 + random_below(&seed, 40); left > 0; left--) {
		buf_addstr(out, gaps[random_below(&seed, sizeof(gaps) / sizeof(gaps[0]))]);
		buf_addstr(out, parts[random_below(&seed, sizeof(parts) / sizeof(parts[0]))]);
	}
}

static int width_between(const char *from, const char *to)
{
	int width = 0;

	while (from < to)
		width += text_char_width(text_next(&from));
	assert_ptr_equal(from, to); /* no character is split */
	return width;
}

static int width_of_word_at(const char *text, const char *at)
{
	const char *end = at + strcspn(at, " ");

	while (at > text && at[-1] != ' ')
		at--;
	return width_between(at, end);
}

static void check_rows(const char *text, int columns, enum wrap_long_word long_word)
{
	const char *starts[SHORT_ROWS_MAX] = {NULL}, *end = text;
	size_t count = 0;

	for (const char *rest = text; *rest;) {
		const char *start = rest;
		struct span row = wrap_next(&rest, columns, long_word);

		/* Nothing but blanks is dropped, and nothing is repeated. */
		assert_true(row.len > 0 && row.at >= end);
		assert_true(strspn(end, " ") >= (size_t)(row.at - end));
		end = row.at + row.len;
		int width = width_between(row.at, end);

		/* Only one word, or one wide character, may be wider than the row. */
		if (width > columns && long_word == WRAP_OVERFLOW)
			assert_null(memchr(row.at, ' ', row.len));
		else if (width > columns)
			assert_true(columns == 1 && width == 2);
		/* Only a word that fits into no row may be split. */
		if (*end && *end != ' ')
			assert_true(long_word == WRAP_SPLIT &&
				    width_of_word_at(text, end) > columns);
		/* A row scans one width of text. If few rows are short, the total is linear. */
		const char **earlier = &starts[count++ % SHORT_ROWS_MAX];

		if (*earlier)
			assert_true(width_between(*earlier, end) > columns);
		*earlier = start;
	}
	assert_string_equal(end, "");
}

static void random_texts_keep_the_promises(void **state)
{
	struct buf text = BUF_INIT;

	(void)state;
	for (uint32_t seed = 1; seed <= SEEDS; seed++) {
		buf_reset(&text);
		add_random_text(seed, &text);
		check_rows(buf_str(&text), 1 + (int)(seed % COLUMNS_MAX), WRAP_SPLIT);
		check_rows(buf_str(&text), 1 + (int)(seed % COLUMNS_MAX), WRAP_OVERFLOW);
	}
	buf_free(&text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rows_end_at_blanks),
	    cmocka_unit_test(number_stays_with_its_unit),
	    cmocka_unit_test(long_word_overflows_or_splits),
	    cmocka_unit_test(layouts_learn_that_nothing_fits),
	    cmocka_unit_test(random_texts_keep_the_promises),
	};

	return headless_ready() ? cmocka_run_group_tests(tests, NULL, NULL) : 77;
}
