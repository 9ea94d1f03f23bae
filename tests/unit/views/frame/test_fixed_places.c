/* The status line says one thing. The other facts have fixed places, and stay in the summary. */
#include "config.h"

#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/kept_world.h"
#include "tests/unit/helpers/told.h"
#include "tests/unit/helpers/worlds.h"
#include "views/topology/master_marks.h"

#define TREE   20 /* heights of the Topology pane */
#define TIGHT  8
#define FOLDED 5

static void assert_row(struct world *w, int height, const char *server, const char *mark,
		       bool is_shown)
{
	char *text = draw_fresh(&topology_view, w, "", height, 80);

	if (is_shown)
		assert_has(row_with(text, server), mark);
	else
		assert_lacks(row_with(text, server), mark);
	free(text);
}

/* Returns the style of a text in the header's first row or in the footer, which must have it. */
static enum style_role style_in_frame(struct world *w, int y, const char *text)
{
	struct screen *s = open_screen(24, 80, true);
	struct pane whole = pane_whole(s), footer = pane_sub(&whole, 23, 0, 1, 80);
	struct view_context c = context(w);
	struct judged judged = {0};
	struct buf dump = BUF_INIT;

	c.judged = &judged;
	assert_int_equal(header_draw(&whole, &c, tabs, 5, 1), 4);
	footer_draw(&footer, &c, NULL);
	screen_frame_end(s);
	screen_dump(s, &dump, false);
	const char *row = line_with(buf_str(&dump), text);
	enum style_role role = screen_role_at(s, y, (int)(strstr(row, text) - row));

	buf_free(&dump);
	screen_close(s);
	return role;
}

static void kept_writes_can_be_the_masters_own_after_a_failback(void **state)
{
	struct world w = replaced_world();
	struct kept_facts facts = facts_of(&w, LOST_WRITES_ALL_KEPT, 45);

	(void)state;
	facts.old_master_id = id_at(&w, 21002);
	facts.new_master_id = id_at(&w, 21001);
	apply_lost_writes_facts(&w, &facts);
	assert_string_equal(line_of(&w).brief, "master 21002 lacks writes of an earlier failover");
	assert_has(line_of(&w).text, "45 writes of an earlier failover are kept");
	world_end(&w);
}

static void another_warning_leaves_kept_writes_to_the_step_and_the_row(void **state)
{
	struct world w = replaced_world();

	(void)state;
	assert_row(&w, TREE, "21002 ", "writes missing", false);
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 45);
	assert_string_equal(line_of(&w).brief, "new master 21002 lacks writes of 21001");
	w.now += 1000;
	link_refused(&w, 21003);
	w.now += 9000;
	assert_string_equal(line_of(&w).text, "replica 21003 is down (9 s): Connection refused");
	assert_string_equal(line_of(&w).todo, "give back 45 missing writes to 21002 (:give-back)");
	assert_row(&w, TREE, "21002 ", "writes missing", true);
	assert_has(line_with_facts(&w).text, "; 45 writes of 21001 are kept");
	world_end(&w);
}

static void the_statement_explains_the_status_word(void **state)
{
	struct world w = replaced_world();

	(void)state;
	report_lost_writes(&w, LOST_WRITES_PARTLY_GONE, 45);
	w.now += 1000;
	link_refused(&w, 21003);
	w.now += 9000;
	assert_string_equal(line_of(&w).state, "WRITES LOST");
	assert_has(line_of(&w).text, "permanently lost");
	assert_lacks(line_of(&w).text, "21003");
	assert_has(line_with_facts(&w).text, "21003 is down");

	link_refused(&w, 21002);
	w.now += 2000;
	assert_string_equal(line_of(&w).state, "NO ANSWER");
	assert_row(&w, TREE, "21002 ", "writes lost", true);
	world_end(&w);
}

/* For five seconds, a client writes to the replica 21003. */
static void replica_refuses_writes(struct world *w)
{
	char lines[200];

	for (int i = 0; i < 5; i++) {
		w->now += 1000;
		snprintf(lines, sizeof(lines),
			 INFO_LINKED "# Errorstats\r\nerrorstat_READONLY:count=%d\r\n", 10 * i);
		info_master(w, 21002, 6000, LISTED(0, 21001, 6000) LISTED(1, 21003, 6000));
		info_replica_as(w, id_at(w, 21003), "standalone", 21003, HOST, 21002, 6000, lines);
		apply_text_reply(w, 21003, ASK_CULPRITS, NULL, REPLY_ERROR, "NOPERM no");
	}
}

static void a_warning_about_clients_does_not_hide_a_loss(void **state)
{
	struct world w = replaced_world();
	struct group *g = (struct group *)(uintptr_t)group_of(&w, 21002);

	(void)state;
	replica_refuses_writes(&w);
	assert_string_equal(line_of(&w).state, "WARNING");
	g->loss.record.is_announced = true;
	assert_string_equal(line_of(&w).state, "DATA LOSS");
	assert_string_equal(line_of(&w).effect, "requests may fail");
	g->loss.record.is_acknowledged = true;
	assert_has(line_of(&w).text, "21003");
	world_end(&w);
}

static void stray_writes_do_not_make_the_master_new(void **state)
{
	struct world w = sentinel_world();
	struct kept_facts facts = facts_of(&w, LOST_WRITES_ALL_KEPT, 45);

	(void)state;
	facts.old_master_id = id_at(&w, 21002);
	facts.new_master_id = id_at(&w, 21001);
	apply_lost_writes_facts(&w, &facts);
	assert_string_equal(
	    line_of(&w).text,
	    "21001 is master; 45 writes of 21002 are kept, but missing on the master");
	assert_string_equal(line_of(&w).brief, "master 21001 lacks writes of 21002");
	world_end(&w);
}

static void a_narrow_row_keeps_the_new_master(void **state)
{
	const struct master_marks marks = {
	    .has = {[MARK_NO_FAILOVER] = true, [MARK_NEW_MASTER] = true},
	    .no_failover = "can't fail over: no quorum",
	    .lacks_votes_if_it_fails = true};
	struct screen *s = open_screen(24, 80, true);
	struct pane whole = pane_whole(s);
	struct buf dump = BUF_INIT;

	(void)state;
	master_marks_draw(&whole, 0, 80 - 26, &marks, 26);
	master_marks_draw(&whole, 1, 80 - 38, &marks, 38);
	master_marks_draw(&whole, 2, 80 - 49, &marks, 49);
	screen_frame_end(s);
	screen_dump(s, &dump, false);
	assert_has(buf_str(&dump), "at risk  new master");
	assert_has(buf_str(&dump), "not replaced if it fails  new master");
	assert_has(buf_str(&dump), "no quorum to replace it if it fails  new master");
	buf_free(&dump);
	screen_close(s);
}

static void the_statement_has_the_pause_of_a_second_master(void **state)
{
	struct world w = replaced_world();
	struct node *old = (struct node *)(uintptr_t)node_at(&w, 21001);

	(void)state;
	w.now += 1000;
	master_info_with(&w, "");
	w.now += 1000;
	report_new_master(&w);
	old->copy.paused_ms = w.now;
	master_info_with(&w, "");
	assert_string_equal(line_of(&w).brief, "second master 21001 is paused");
	world_end(&w);
}

static void a_missing_failover_shows_in_every_form_of_the_pane(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 2000;
	assert_row(&w, FOLDED, "7001", "failover", false);
	link_refused(&w, 7004);
	assert_row(&w, FOLDED, "7001", "can't fail over: no replica", true);
	assert_row(&w, FOLDED, "7001", "7004 down", true);
	assert_row(&w, FOLDED, "7002", "failover", false);
	assert_row(&w, TIGHT, "7001", "can't fail over: no replica", true);
	assert_row(&w, TREE, "7001", "NO automatic failover", true);
	world_end(&w);
}

static void the_header_colours_faults_and_the_footer_counts_them(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	w.now += 1000;
	assert_int_equal(style_in_frame(&w, 0, "3/3 nodes"), STYLE_HEADER);
	link_refused(&w, 21003);
	assert_int_equal(style_in_frame(&w, 0, "2/3 nodes"), STYLE_ALERT_WARNING);
	assert_int_equal(style_in_frame(&w, 0, "3/3 sentinels"), STYLE_HEADER);
	assert_int_equal(style_in_frame(&w, 23, "1 problem "), STYLE_KEY_LABEL);
	link_refused(&w, 26003);
	assert_int_equal(style_in_frame(&w, 0, "2/3 sentinels"), STYLE_ALERT_WARNING);
	assert_int_equal(style_in_frame(&w, 23, "2 problems"), STYLE_KEY_LABEL);
	link_refused(&w, 21001);
	assert_int_equal(style_in_frame(&w, 0, "1/3 nodes"), STYLE_ALERT_CRITICAL);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(another_warning_leaves_kept_writes_to_the_step_and_the_row),
	    cmocka_unit_test(kept_writes_can_be_the_masters_own_after_a_failback),
	    cmocka_unit_test(the_statement_explains_the_status_word),
	    cmocka_unit_test(a_warning_about_clients_does_not_hide_a_loss),
	    cmocka_unit_test(stray_writes_do_not_make_the_master_new),
	    cmocka_unit_test(a_narrow_row_keeps_the_new_master),
	    cmocka_unit_test(the_statement_has_the_pause_of_a_second_master),
	    cmocka_unit_test(a_missing_failover_shows_in_every_form_of_the_pane),
	    cmocka_unit_test(the_header_colours_faults_and_the_footer_counts_them),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
