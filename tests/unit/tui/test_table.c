/* Tests the column layout and the drawing of tables. */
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
	pane_bar(cell, 0, -3, cell->width + 6, 1, 1); /* wider than the cell */
}

static const struct table_column columns[] = {
    [STATE] = {.title = "", .min_width = 1},
    [NAME] =
	{.title = "name", .min_width = 8, .max_width = 30, .fits_content = true, .claims = true},
    [SIZE] = {.title = "size", .min_width = 7, .rank = 2, .right = true},
    [HEARD] = {.title = "heard", .min_width = 6, .rank = 4, .right = true},
    [ROLE] = {.title = "role", .min_width = 8, .max_width = 12, .rank = 1},
    [WORDS] = {.title = "words", .min_width = 10, .max_width = TABLE_REST, .rank = 3},
    [GRAPH] = {.title = "graph", .min_width = 12, .max_width = 40, .rank = 5, .paint = paint_graph},
};
#define COLUMNS (sizeof(columns) / sizeof(columns[0]))

static void put_cell(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const char *const *names = owner;

	snprintf(out->text, sizeof(out->text), "%s", column == STATE ? "*" : names[row]);
	if (column == ROLE)
		out->role = STYLE_STRONG;
}

static struct table table_of(const char *const *names)
{
	return (struct table){.columns = columns,
			      .count = COLUMNS,
			      .owner = (void *)(uintptr_t)names,
			      .cell = put_cell};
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

static void check_positions(const struct table *t, int width)
{
	int end = -1;

	for (size_t i = 0; i < t->count; i++) {
		if (t->width[i] <= 0)
			continue;
		assert_true(t->x[i] > end); /* columns are separated by a gap */
		end = t->x[i] + t->width[i];
		assert_true(end <= width - 1 ||
			    (end == width && columns[i].max_width == TABLE_REST));
		assert_true(t->width[i] >= columns[i].min_width || columns[i].rank == 0);
		assert_true(t->width[i] <= columns[i].min_width ||
			    t->width[i] <= columns[i].max_width);
	}
}

/* If a column is shown, all columns of lower rank are shown too. */
static void check_ranks(const struct table *t)
{
	for (size_t i = 0; i < t->count; i++)
		for (size_t k = 0; k < t->count; k++)
			if (t->width[i] > 0 && columns[k].rank < columns[i].rank)
				assert_true(t->width[k] > 0);
}

static void columns_fit_by_rank_at_every_width(void **state)
{
	const char *const names[] = {"one", "a name of some length", "three"};
	struct table t = table_of(names);
	struct list l = list_of(3);
	int before = 0;

	(void)state;
	for (int width = 1; width <= WIDEST; width++) {
		table_layout(&t, &l, HEIGHT, width);
		check_positions(&t, width);
		check_ranks(&t);
		assert_true(shown_count(&t) >= before); /* widening never hides a column */
		before = shown_count(&t);
	}
	assert_int_equal(before, COLUMNS);
	list_done(&l);
}

static void rest_column_fills_spare_width(void **state)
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

/* In a dense table, a narrow column gets the space in which a wider column did not fit. */
static void dense_table_skips_hidden_and_oversized_columns(void **state)
{
	const char *const names[] = {"one", "two"};
	struct table_column own[COLUMNS];
	struct table t = table_of(names);
	struct list l = list_of(2);

	(void)state;
	memcpy(own, columns, sizeof(own));
	own[NAME].min_width = 0;
	t.columns = own;
	table_layout(&t, &l, HEIGHT, 28);
	assert_int_equal(t.width[NAME], 0);
	assert_int_equal(t.width[SIZE], 7);
	assert_int_equal(t.width[WORDS], 0);
	assert_int_equal(t.width[HEARD], 0);
	list_done(&l);
}

static size_t cells_requested;

static void count_rows(void *owner, size_t row, size_t column, struct table_cell *out)
{
	(void)owner, (void)column, (void)row;
	cells_requested++;
	out->text[0] = '\0';
}

static void only_visible_rows_are_requested(void **state)
{
	struct screen *s = open_headless(80, HEIGHT, false);
	struct pane p = pane_whole(s);
	struct table t = table_of(NULL);
	struct list l = list_of(1000);

	(void)state;
	cells_requested = 0;
	t.cell = count_rows;
	assert_true(screen_frame_begin(s));
	table_layout(&t, &l, HEIGHT, 80);
	table_draw(&t, &l, &p, true);
	screen_frame_end(s);
	assert_in_range(cells_requested, HEIGHT - 1, 2 * COLUMNS * HEIGHT);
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

static void table_draws_titles_rows_and_sort_mark(void **state)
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

static void wide_characters_keep_columns_aligned(void **state)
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

static void control_characters_are_replaced(void **state)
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

static void oversized_cells_stay_inside_pane(void **state)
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

/* Draws the second line of a two-line row. */
static bool draw_below(void *owner, size_t row, const struct pane *p)
{
	const char *const *names = owner;

	pane_text(p, 1, 2, -1, STYLE_DIM, names[row]);
	return row == 1; /* a heading */
}

static void two_line_rows_are_drawn_and_selectable(void **state)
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
	assert_int_equal(list_row_at(&l, 1), 0); /* maps a clicked line to its row */
	assert_int_equal(list_row_at(&l, 2), 1);
	list_done(&l);
	screen_close(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(columns_fit_by_rank_at_every_width),
	    cmocka_unit_test(rest_column_fills_spare_width),
	    cmocka_unit_test(dense_table_skips_hidden_and_oversized_columns),
	    cmocka_unit_test(only_visible_rows_are_requested),
	    cmocka_unit_test(table_draws_titles_rows_and_sort_mark),
	    cmocka_unit_test(wide_characters_keep_columns_aligned),
	    cmocka_unit_test(control_characters_are_replaced),
	    cmocka_unit_test(oversized_cells_stay_inside_pane),
	    cmocka_unit_test(two_line_rows_are_drawn_and_selectable),
	};

	return headless_ready() ? cmocka_run_group_tests(tests, NULL, NULL) : 77;
}
