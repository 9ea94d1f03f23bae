/* The replication pane: lag in numbers, bars and words. */
#include "config.h"

#include "tests/unit/helpers/worlds.h"

static void test_replication_words(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	text = draw_fresh(&replication_view, &w, "", 22, 80);
	assert_has(line_with(text, "10.0.0.3"), " ···················· ");
	assert_has(line_with(text, "10.0.0.4"), "7.3 s 570 kB↑ ■■■■■■■■■■■········· ");
	assert_has(line_with(text, " lag  bytes"), "0 ── 1s── 10s──── 1m");
	assert_has(line_with(text, "10.0.0.4"), "570 kB");
	assert_has(text, "full resync risk in");
	free(text);
	text = draw_fresh(&replication_view, &w, "", 60, 200);
	assert_has(line_with(text, "10.0.0.4"), "kB/s");
	assert_has(line_with(text, "10.0.0.4"), "56 %");
	assert_has(line_with(text, "10.0.0.4"), "full resync risk in");
	assert_has(line_with(text, "10.0.0.2"), " up ");
	assert_has(line_with(text, "mymaster"), "writes 78 kB/s");
	free(text);
	shown_replica(&w, id_of(&w, "10.0.0.3", 6379), "standalone", 3, "10.0.0.1", 6379, 0,
		     "master_link_status:down\r\nmaster_link_down_since_seconds:3\r\nmaster_sync_"
		     "in_progress:1\r\n"
		     "master_sync_total_bytes:1000000\r\nmaster_sync_read_bytes:400000\r\n");
	text = draw_fresh(&replication_view, &w, "", 22, 80);
	assert_has(line_with(text, "10.0.0.3"), "full resync 40 %");
	free(text);
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(line_with(text, "◐ 10.0.0.3"), "40 % ▸▸····");
	free(text);
	kill_master(&w);
	text = draw_fresh(&replication_view, &w, "", 22, 80);
	assert_has(line_with(text, "10.0.0.4"), "link down 12 s");
	free(text);
	model_free(w.m);
}

static void test_backlog_is_given_in_time(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	for (int i = 0; i < 120; i++) {
		w.now += 1000;
		data_nodes_say(&w, 9000000 + i * 1000, 0);
	}
	text = draw_fresh(&replication_view, &w, "", 60, 200);
	assert_has(line_with(text, "mymaster"), "holds 16 m");
	free(text);
	model_free(w.m);
}

static void test_only_priority_0_is_never(void **state)
{
	struct world w = shown_set();

	(void)state;
	for (int priority = 0; priority < 2; priority++) {
		infof(&w, id_of(&w, "10.0.0.2", 6379),
		      SERVER "role:slave\r\nmaster_host:10.0.0.1\r\nmaster_port:6379\r\n" LINK_OK "slave_priority:%d\r\n",
		      "standalone", 2, 2, 17, priority);
		char *text = draw_fresh(&replication_view, &w, "", 60, 200);

		assert_int_equal(strstr(line_with(text, " 10.0.0.2 "), " never ") != NULL, priority == 0);
		free(text);
	}
	model_free(w.m);
}

/* What is in flight on a healthy link is no forecast of trouble. */
static void test_replication_is_calm(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	for (int i = 0; i < 15; i++) {
		w.now += 1000;
		data_nodes_say(&w, 6000000 + i * 80000, 3000 + i * 2000);
	}
	text = draw_fresh(&replication_view, &w, "", 60, 200);
	assert_lacks(text, "full resync");
	assert_has(line_with(text, "10.0.0.4"), "●");
	free(text);
	model_free(w.m);
}

/* What one came for is not what is cut: at any width, on any screen. */
static void test_a_full_resync_ahead_is_said(void **state)
{
	static const struct view_ops *const lists[] = {&replication_view, &topology_view};
	struct world w = shown_set();
	struct view_context c;
	char *text;

	(void)state;
	data_nodes_say(&w, 9000000, 3000000);
	for (int width = 80; width <= 200; width += 5)
		for (size_t i = 0; i < 2; i++) {
			text = draw_fresh(lists[i], &w, "", 20, width);
			assert_has(row_with(text, "10.0.0.4"), "full resync if the link drops");
			free(text);
		}
	c = context(&w);
	for (int width = 80; width <= 200; width += 5) {
		text = draw_dashboard(&c, 24, width, false, "a full resync ahead");
		assert_has(text, "full resync if the link drops");
		assert_has(row_with(text, "─◐ 10.0.0.4"), "full resync");
		free(text);
	}
	model_free(w.m);
}

static void test_delay_is_a_warning_whatever_the_backlog(void **state)
{
	static const struct view_ops *const lists[] = {&replication_view, &topology_view, &nodes_view};
	struct world w = shown_set();

	(void)state;
	for (int i = 0; i < 40; i++) {
		w.now += 1000;
		data_nodes_say(&w, 7000000 + i * 100, (i < 23 ? i : 23) * 100);
	}
	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++) {
		char *text = draw_fresh(lists[i], &w, "", 22, 80);

		assert_has(line_with(text, "◐ 10.0.0.4"), "lags by 23 s");
		assert_has(line_with(text, "◐ 10.0.0.4"), lists[i] != &replication_view ? " ■■■■■· " : "■■■■■■■■■···");
		free(text);
	}
	model_free(w.m);
}

static void the_only_graph_is_of_the_lagging_or_the_selected_replica(void **state)
{
	struct world w = shown_set();
	const struct view_context c = context(&w);
	struct view *v = view_new(&replication_view);
	char *text = draw_view(v, &c, 14, 80, false);

	(void)state;
	assert_has(line_with(strstr(text, "lag over time"), "10.0.0."), "10.0.0.4  now 7.3 s");
	free(text);
	v->ops->act(v, &c, CMD_DOWN);
	text = draw_view(v, &c, 14, 80, false);
	assert_has(line_with(strstr(text, "lag over time"), "10.0.0."), "10.0.0.2");
	free(text);
	view_free(v);
	world_end(&w);
}

static void resync_shows_the_progress_of_the_masters_save(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	shown_master(&w, id_of(&w, "10.0.0.1", 6379), "standalone", 1, 5880000,
		     "slave0:ip=10.0.0.3,port=6379,state=wait_bgsave,offset=0,lag=0\r\n"
		     "current_save_keys_processed:750\r\ncurrent_save_keys_total:1000\r\n");
	shown_replica(&w, id_of(&w, "10.0.0.3", 6379), "standalone", 3, "10.0.0.1", 6379, 0,
		      "master_link_status:down\r\nmaster_sync_in_progress:1\r\n"
		      "master_sync_total_bytes:-1\r\nmaster_sync_read_bytes:0\r\n");
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(line_with(text, "◐ 10.0.0.3"), " 75 %");
	free(text);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_replication_words),
	    cmocka_unit_test(test_backlog_is_given_in_time),
	    cmocka_unit_test(test_only_priority_0_is_never),
	    cmocka_unit_test(test_replication_is_calm),
	    cmocka_unit_test(test_a_full_resync_ahead_is_said),
	    cmocka_unit_test(test_delay_is_a_warning_whatever_the_backlog),
	    cmocka_unit_test(the_only_graph_is_of_the_lagging_or_the_selected_replica),
	    cmocka_unit_test(resync_shows_the_progress_of_the_masters_save),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
