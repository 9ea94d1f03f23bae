/* Tables: which columns there are at a width, and what stands in them. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "tests/unit/helpers/headless.h"
#include "tui/table.h"

#define WIDEST 300
#define HEIGHT 6

enum { STATE, NAME, SIZE, HEARD, ROLE, WORDS, GRAPH };

static void paint_graph(void *owner, size_t row, const struct pane *cell)
{
	(void)owner, (void)row;
	pane_bar(cell, 0, -3, cell->width + 6, 1, 1); /* more than its room */
}

static const struct table_column columns[] = {
    [STATE] = {.title = "", .least = 1},
    [NAME] = {.title = "name", .least = 8, .most = 30, .by_rows = true, .claims = true},
    [SIZE] = {.title = "size", .least = 7, .rank = 2, .right = true},
    [HEARD] = {.title = "heard", .least = 6, .rank = 4, .right = true},
    [ROLE] = {.title = "role", .least = 8, .most = 12, .rank = 1},
    [WORDS] = {.title = "words", .least = 10, .most = TABLE_REST, .rank = 3},
    [GRAPH] = {.title = "graph", .least = 12, .most = 40, .rank = 5, .paint = paint_graph},
};
#define COLUMNS (sizeof(columns) / sizeof(columns[0]))

static void say(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const char *const *names = owner;

	snprintf(out->text, sizeof(out->text), "%s", column == STATE ? "*" : names[row]);
	if (column == ROLE)
		out->role = STYLE_STRONG;
}

static struct table table_of(const char *const *names)
{
	return (struct table){
	    .columns = columns, .count = COLUMNS, .owner = (void *)(uintptr_t)names, .cell = say};
}

static struct list list_of(size_t count)
{
	struct list l;

	list_init(&l, false);
	list_begin(&l);
	for (size_t i = 0; i < count; i++)
		list_add(&l, i + 1);
	list_end(&l);
	return l;
}

static int shown_count(const struct table *t)
{
	int count = 0;

	for (size_t i = 0; i < t->count; i++)
		count += t->width[i] > 0;
	return count;
}

/* --- widths -------------------------------------------------------------------------------- */

static void check_places(const struct table *t, int width)
{
	int end = -1;

	for (size_t i = 0; i < t->count; i++) {
		if (t->width[i] <= 0)
			continue;
		assert_true(t->x[i] > end); /* a blank between two */
		end = t->x[i] + t->width[i];
		assert_true(end <= width - 1 || (end == width && columns[i].most == TABLE_REST));
		assert_true(t->width[i] >= columns[i].least || columns[i].rank == 0);
		assert_true(t->width[i] <= columns[i].least || t->width[i] <= columns[i].most);
	}
}

/* Whoever is there is there with all of a better rank. */
static void check_ranks(const struct table *t)
{
	for (size_t i = 0; i < t->count; i++)
		for (size_t k = 0; k < t->count; k++)
			if (t->width[i] > 0 && columns[k].rank < columns[i].rank)
				assert_true(t->width[k] > 0);
}

static void test_every_width(void **state)
{
	const char *const names[] = {"one", "a name of some length", "three"};
	struct table t = table_of(names);
	struct list l = list_of(3);
	int before = 0;

	(void)state;
	for (int width = 1; width <= WIDEST; width++) {
		table_layout(&t, &l, HEIGHT, width);
		check_places(&t, width);
		check_ranks(&t);
		assert_true(shown_count(&t) >= before); /* more room never takes one away */
		before = shown_count(&t);
	}
	assert_int_equal(before, COLUMNS);
	list_done(&l);
}

static void test_rest_is_used(void **state)
{
	const char *const names[] = {"one", "two"};
	struct table t = table_of(names);
	struct list l = list_of(2);

	(void)state;
	table_layout(&t, &l, HEIGHT, 200);
	assert_int_equal(t.x[GRAPH] + t.width[GRAPH], 199);
	assert_int_equal(t.width[NAME], 8); /* no row needs more */
	assert_int_equal(t.width[ROLE], 12);
	assert_int_equal(t.width[GRAPH], 40);
	list_done(&l);
}

/* A screen's own copy hides one; of a dense table a narrower one has the room of a wide one. */
static void test_hidden_and_dense(void **state)
{
	const char *const names[] = {"one", "two"};
	struct table_column own[COLUMNS];
	struct table t = table_of(names);
	struct list l = list_of(2);

	(void)state;
	memcpy(own, columns, sizeof(own));
	own[NAME].least = 0;
	t.columns = own;
	table_layout(&t, &l, HEIGHT, 28);
	assert_int_equal(t.width[NAME], 0);
	assert_int_equal(t.width[SIZE], 7);
	assert_int_equal(t.width[WORDS], 0);
	assert_int_equal(t.width[HEARD], 0);
	t.dense = true;
	table_layout(&t, &l, HEIGHT, 28);
	assert_int_equal(t.width[WORDS], 0);
	assert_int_equal(t.width[HEARD], 6);
	list_done(&l);
}

/* Of a thousand rows only those in sight are looked at. */
static size_t asked;

static void count_rows(void *owner, size_t row, size_t column, struct table_cell *out)
{
	(void)owner, (void)column, (void)row;
	asked++;
	out->text[0] = '\0';
}

static void test_rows_in_sight(void **state)
{
	struct screen *s = open_headless(80, HEIGHT, false);
	struct pane p = pane_whole(s);
	struct table t = table_of(NULL);
	struct list l = list_of(1000);

	(void)state;
	asked = 0;
	t.cell = count_rows;
	assert_true(screen_frame_begin(s));
	table_layout(&t, &l, HEIGHT, 80);
	table_draw(&t, &l, &p, true);
	screen_frame_end(s);
	assert_in_range(asked, HEIGHT - 1, 2 * COLUMNS * HEIGHT);
	list_done(&l);
	screen_close(s);
}

/* --- drawing ------------------------------------------------------------------------------- */

static void draw(struct screen *s, struct table *t, struct list *l)
{
	struct pane p = pane_whole(s);

	assert_true(screen_frame_begin(s));
	pane_fill(&p, STYLE_TEXT);
	table_layout(t, l, p.height, p.width);
	table_draw(t, l, &p, true);
	screen_frame_end(s);
}

static void test_titles_and_rows(void **state)
{
	const char *const names[] = {"one", "two", "three"};
	struct screen *s = open_headless(40, 3, false);
	struct table t = table_of(names);
	struct list l = list_of(3);

	(void)state;
	t.sorted = &columns[SIZE];
	draw(s, &t, &l);
	check_dump(s, false,
		   "  name       size▲  role     words\n"
		   "* one          one  one      one\n"
		   "* two          two  two      two       ▼\n");
	list_done(&l);
	screen_close(s);
}

/* Whatever a server is called: what stands beside it stays where it is. */
static void test_wide_characters(void **state)
{
	const char *const names[] = {"日本語日本語日本語", "e\xcc\x81", "x"};
	struct screen *s = open_headless(24, 4, false);
	struct table t = table_of(names);
	struct list l = list_of(3);

	(void)state;
	draw(s, &t, &l);
	check_dump(s, false,
		   "  name     role\n"
		   "* 日本語…  日本語日本…\n"
		   "* e\xcc\x81        e\xcc\x81\n"
		   "* x        x\n");
	list_done(&l);
	screen_close(s);
}

static void test_controls(void **state)
{
	const char *const names[] = {"a\x1b[2Jb\r",
				     "\xe2\x80\xae"
				     "ab",
				     "bad\xff"};
	struct screen *s = open_headless(24, 4, false);
	struct table t = table_of(names);
	struct list l = list_of(3);

	(void)state;
	draw(s, &t, &l);
	check_dump(s, false,
		   "  name     role\n* a?[2Jb?  a?[2Jb?\n* ?ab      ?ab\n"
		   "* bad\xef\xbf\xbd     bad\xef\xbf\xbd\n");
	list_done(&l);
	screen_close(s);
}

/* Cells that paint more than their room, texts that are too long: nothing beside the pane changes. */
static void test_nothing_overflows(void **state)
{
	const char *const names[] = {"a name that is longer than its column",
				     "日本語日本語日本語日本語"};
	struct screen *s = open_headless(WIDEST, HEIGHT, false);
	struct pane whole = pane_whole(s);
	struct table t = table_of(names);
	struct list l = list_of(2);

	(void)state;
	for (int width = 1; width < WIDEST; width++) {
		struct pane p = pane_sub(&whole, 0, 0, HEIGHT, width);

		assert_true(screen_frame_begin(s));
		pane_fill(&whole, STYLE_MATCH);
		table_layout(&t, &l, p.height, p.width);
		table_draw(&t, &l, &p, true);
		for (int y = 0; y < HEIGHT; y++)
			assert_int_equal(screen_role_at(s, y, width), STYLE_MATCH);
		screen_frame_end(s);
	}
	list_done(&l);
	screen_close(s);
}

/* Two lines a row: the second is the owner's. */
static bool draw_below(void *owner, size_t row, const struct pane *p)
{
	const char *const *names = owner;

	pane_text(p, 1, 2, -1, STYLE_DIM, names[row]);
	return row == 1; /* a heading */
}

static void test_lines(void **state)
{
	const char *const names[] = {"one", "two", "three"};
	struct screen *s = open_headless(14, 7, false);
	struct table t = table_of(names);
	struct list l = list_of(3);

	(void)state;
	t.lines = 2;
	t.line = draw_below;
	draw(s, &t, &l);
	check_dump(s, false, "  name\n* one\n  one\n\n  two\n* three\n  three\n");
	assert_true(list_move(&l, LIST_DOWN));
	draw(s, &t, &l);
	assert_int_equal(screen_role_at(s, 3, 0), STYLE_SELECTED);
	assert_int_equal(list_row_at(&l, 1), 0); /* where a click goes */
	assert_int_equal(list_row_at(&l, 2), 1);
	list_done(&l);
	screen_close(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_every_width),
	    cmocka_unit_test(test_rest_is_used),
	    cmocka_unit_test(test_hidden_and_dense),
	    cmocka_unit_test(test_rows_in_sight),
	    cmocka_unit_test(test_titles_and_rows),
	    cmocka_unit_test(test_wide_characters),
	    cmocka_unit_test(test_controls),
	    cmocka_unit_test(test_nothing_overflows),
	    cmocka_unit_test(test_lines),
	};

	return headless_ready() ? cmocka_run_group_tests(tests, NULL, NULL) : 77;
}
