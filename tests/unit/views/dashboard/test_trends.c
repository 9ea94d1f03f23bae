/* The deployment's totals: the vital signs, the graph pane, and a hot master among its peers. */
#include <math.h>

#include "config.h"

#include "tests/unit/helpers/worlds.h"

#include "views/dashboard/vitals.h"
#include "views/load/load.h"
#include "views/parts.h"
#include "views/totals.h"

#define MB (1 << 20)

/* Lets the master of a shard of shown_cluster report these figures. */
static void shard_says(struct world *w, int shard, int ops, int used_mb, int limit_mb)
{
	infof(w, id_of(w, "127.0.0.1", 7000 + shard),
	      "# Server\r\nredis_version:7.0.15\r\nredis_mode:cluster\r\nrun_id:%040d\r\n"
	      "uptime_in_seconds:93790\r\nconnected_clients:10\r\nused_memory:%d\r\n"
	      "maxmemory:%d\r\ninstantaneous_ops_per_sec:%d\r\n# Replication\r\nrole:master\r\n"
	      "connected_slaves:0\r\nmaster_replid:%040d\r\nmaster_repl_offset:500000\r\n"
	      "# Keyspace\r\ndb0:keys=1000,expires=0,avg_ttl=0\r\n",
	      100 + shard, used_mb * MB, limit_mb * MB, ops, 100 + shard);
}

static struct world hot_cluster(void)
{
	struct world w = shown_cluster("master", " 5461-10922", true);

	shard_says(&w, 0, 100, 48, 128);
	shard_says(&w, 1, 100, 24, 32);
	shard_says(&w, 2, 9800, 50, 0);
	return w;
}

static char *draw_vitals(struct world *w, int height, int width)
{
	struct screen *s = open_screen(height, width, true);
	const struct view_context c = context(w);
	const struct pane body = pane_whole(s);
	struct buf out = BUF_INIT;

	vitals_draw(&body, &c, &(struct rect){0, 0, height, width, 0});
	screen_frame_end(s);
	screen_dump(s, &out, false);
	screen_close(s);
	return out.data;
}

static void vitals_sum_the_masters_and_show_the_fullest(void **state)
{
	struct world w = hot_cluster();
	char *text = draw_vitals(&w, 19, 80);

	(void)state;
	assert_has(text, "10k ops/s");
	assert_has(text, "memory ####.. 75 %");
	assert_has(text, "30 clients");
	assert_has(text, "3.0k keys");
	assert_null(strstr(text, "hits"));
	free(text);
	text = draw_vitals(&w, 6, 200);
	assert_has(text, "75 % of 32 MB");
	assert_has(text, "busiest 7002");
	assert_has(text, "fullest 7001");
	free(text);
	model_free(w.m);
}

static void a_narrow_screen_names_the_busiest_and_the_fullest(void **state)
{
	struct world w = hot_cluster();

	(void)state;
	shard_says(&w, 1, 100, 2000, 1);
	char *text = draw_vitals(&w, 19, 70);

	assert_has(text, "busiest 7002");
	assert_has(text, "fullest 7001");
	assert_has(text, " >999 %");
	free(text);
	model_free(w.m);
}

static void a_silent_master_is_not_zero(void **state)
{
	struct world w = hot_cluster(), set = shown_set();

	(void)state;
	link_state(&w, id_of(&w, "127.0.0.1", 7002), LINK_LOST, "connection closed by the server");
	char *text = draw_vitals(&w, 19, 80);

	assert_has(text, ">200 ops/s");
	assert_has(text, ">20 clients");
	free(text);
	text = draw_vitals(&set, 19, 80);
	assert_has(text, "memory 40 MB");
	free(text);
	kill_master(&set);
	text = draw_vitals(&set, 19, 80);
	assert_has(text, "? ops/s");
	assert_has(text, "memory ?");
	assert_has(text, "? keys");
	free(text);
	model_free(set.m);
	model_free(w.m);
}

static void promote_first_replica(struct world *w)
{
	struct sentinel_instance master =
	    shown_instance("mymaster", "10.0.0.2", 6379, SFLAG_MASTER);

	master.config_epoch = 8;
	for (int i = 0; i < 8; i++, w->now += 1000) {
		shown_master(w, id_of(w, "10.0.0.2", 6379), "standalone", 2, 5880000, "");
		for (int s = 0; s < 3; s++)
			listed(w, ASK_SENTINEL_MASTERS, id_of(w, "10.0.0.9", 26379 + s), "mymaster",
			       &master, 1);
		model_tick(w->m, w->now, WALL);
	}
}

/* The promoted replica had 17 ops/s, which was never the deployment's traffic. */
static void history_follows_the_master_through_a_failover(void **state)
{
	struct world w = shown_set();
	struct total_cell cells[12];
	int gaps = 0;

	(void)state;
	kill_master(&w);
	w.now += SERIES_STEP_MS;
	promote_first_replica(&w);
	const struct view_context c = context(&w);

	totals_read(&c, cells, 12);
	assert_float_equal(cells[0].values[TOTAL_OPS], 1234, 1);
	assert_float_equal(cells[11].values[TOTAL_OPS], 1234, 1);
	for (int i = 0; i < 12; i++) {
		gaps += isnan(cells[i].values[TOTAL_OPS]) != 0;
		assert_false(cells[i].values[TOTAL_OPS] < 1233);
	}
	assert_in_range(gaps, 3, 5);
	char *text = draw_fresh(&trends_view, &w, "", 12, 100);

	assert_has(text, " outage ");
	assert_has(text, " failover ");
	free(text);
	for (int height = 1; height < 24; height++)
		for (int width = 1; width < 70; width += 3) {
			free(draw_fresh(&trends_view, &w, "", height, width));
			free(draw_vitals(&w, height, width));
		}
	model_free(w.m);
}

/* The dead master's last INFO still lists it. */
static void a_promoted_replica_has_no_master(void **state)
{
	struct world w = shown_set();
	struct view *v = view_new(&node_view);

	(void)state;
	kill_master(&w);
	for (int is_promoted = 0; is_promoted <= 1; is_promoted++) {
		struct view_context c = context(&w);

		c.node_id = id_of(&w, "10.0.0.2", 6379);
		c.dashboard = false;
		v->stale = true;
		char *text = draw_view(v, &c, 80, 200, false);

		assert_int_equal(strstr(text, "its master") == NULL, is_promoted);
		free(text);
		promote_first_replica(&w);
	}
	view_free(v);
	model_free(w.m);
}

static void unwatched_time_is_a_gap(void **state)
{
	struct world w = shown_set();
	struct total_cell cells[20];

	(void)state;
	w.now += 20000;
	for (int i = 0; i < 6; i++, w.now += 1000)
		data_nodes_say(&w, 6000000, 0);
	const struct view_context c = context(&w);

	totals_read(&c, cells, 20);
	assert_int_equal(cells[4].reporting, 1);
	for (int i = 8; i < 15; i++)
		assert_true(cells[i].reporting == 0 && isnan(cells[i].values[TOTAL_CLIENTS]));
	assert_int_equal(cells[19].reporting, 1);
	model_free(w.m);
}

static void large_cluster_says(struct world *w, int shards, int second)
{
	for (int i = 0; i < shards; i++) {
		char more[80];

		snprintf(more, sizeof(more),
			 "instantaneous_ops_per_sec:%d\r\nconnected_clients:%d\r\n",
			 10 + second * 37 % 90, 5 + second % 7);
		info_master_as(w, id_of(w, "127.0.0.1", 20000 + i), "cluster", 20000 + i, 100,
			       more);
	}
}

static void assert_same_as_fresh(struct view *kept, struct world *w)
{
	const struct view_context c = context(w);

	kept->stale = true;
	char *cached = draw_view(kept, &c, 30, 120, false);
	char *fresh = draw_fresh(&trends_view, w, "", 30, 120);

	assert_string_equal(cached, fresh);
	free(cached);
	free(fresh);
}

/* With 300 servers, the pane reads all cells only every 6 s. */
static void kept_cells_equal_fresh_ones(void **state)
{
	static const int jumps_ms[] = {-300, -1000, -9000, 2500, 400, -20000, 700000};
	struct world w = many_shards(300, "");
	struct view *kept = view_new(&trends_view);

	(void)state;
	for (int second = 0; second < 30; second++, w.now += 1000) {
		large_cluster_says(&w, 300, second);
		assert_same_as_fresh(kept, &w);
	}
	for (size_t i = 0; i < sizeof(jumps_ms) / sizeof(jumps_ms[0]); i++) {
		w.now += jumps_ms[i];
		assert_same_as_fresh(kept, &w);
	}
	view_free(kept);
	model_free(w.m);
}

static void a_fact_covers_no_figure(void **state)
{
	struct world w = shown_set();
	const uint32_t id = id_of(&w, "10.0.0.1", 6379);

	(void)state;
	shown_master(&w, id, "standalone", 1, 5880000, "rejected_connections:1234567\r\n");
	for (int width = 80; width <= 200; width += 10) {
		char *text = draw_fresh(&topology_view, &w, "", 20, width);

		assert_has(row_with(text, " master "), "refused 1.2M connections");
		assert_has(line_with(text, " master "), " 1.2k");
		free(text);
	}
	model_free(w.m);
}

/* The newest reply is in no complete cell yet. */
static void the_peak_is_not_below_the_current_figure(void **state)
{
	struct world w = hot_cluster();

	(void)state;
	w.now += (int64_t)SERIES_CELLS * SERIES_STEP_MS;
	for (int i = 0; i < 6; i++, w.now += 1000)
		for (int shard = 0; shard < 3; shard++)
			shard_says(&w, shard, 102, 10, 100);
	char *text = draw_fresh(&trends_view, &w, "", 30, 80);

	assert_has(text, "ops/s      310"); /* rounded from 306 */
	assert_has(text, " peak      310");
	free(text);
	shard_says(&w, 0, 50000, 90, 100);
	text = draw_fresh(&trends_view, &w, "", 30, 80);
	assert_has(text, "ops/s      50k");
	assert_has(text, " peak      50k");
	free(text);
	model_free(w.m);
}

/* At the start, the masters are found one by one. */
static void a_sum_that_lacks_masters_is_no_rise(void **state)
{
	struct world w = hot_cluster();

	(void)state;
	w.now += (int64_t)(SERIES_CELLS + 1) * SERIES_STEP_MS;
	for (int i = 0; i < 10; i++, w.now += 1000)
		for (int shard = 0; shard < (i < 4 ? 1 : 3); shard++)
			shard_says(&w, shard, 100, 10, 0);
	char *text = draw_fresh(&trends_view, &w, "", 30, 80);

	assert_has(text, "clients     30");
	assert_lacks(text, " low ");
	free(text);
	model_free(w.m);
}

static void load_lists_a_hot_master_first(void **state)
{
	struct world w = hot_cluster();
	char *text = draw_fresh(&load_masters_view, &w, "", 10, 100);

	(void)state;
	assert_true(strstr(text, "7002") < strstr(text, "7000"));
	assert_true(strstr(text, "7000") < strstr(text, "7001"));
	free(text);
	model_free(w.m);
}

static void shard_reports(struct world *w, int shard, const char *lines)
{
	shown_master(w, id_of(w, "127.0.0.1", 7000 + shard), "cluster", 100 + shard, 500000, lines);
}

/* The first master has served reads for a long time. The second was a replica until now. */
static void the_hit_rate_is_that_of_the_current_reads(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);

	(void)state;
	w.now += 1000;
	shard_reports(&w, 0, "keyspace_hits:400000\r\nkeyspace_misses:0\r\n");
	shard_reports(&w, 1, "keyspace_hits:0\r\nkeyspace_misses:0\r\n");
	w.now += 1000;
	shard_reports(&w, 0, "keyspace_hits:400300\r\nkeyspace_misses:0\r\n");
	shard_reports(&w, 1, "keyspace_hits:0\r\nkeyspace_misses:100\r\n");
	const struct view_context c = context(&w);

	assert_int_equal((int)(totals_hit_percent(&c) + 0.5), 75);
	world_end(&w);
}

static void buffers_of_replicas_do_not_fill_the_meter(void **state)
{
	const struct node n = {
	    .info = {.used_memory_bytes = 1480, .not_evicted_bytes = 980, .maxmemory_bytes = 1000}};

	(void)state;
	assert_int_equal((int)totals_memory_percent(&n), 50);
}

static void a_clock_step_does_not_move_a_logged_moment(void **state)
{
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	const struct event *first = event_log_at(model_events(w.m), 0);
	struct observation o = observe(&w, ASK_ROLE, id_of(&w, "10.0.0.2", 6379));

	o.wall_ms += 3600000;
	o.answer = ANSWER_REFUSED;
	o.text = "ERR no";
	apply(&w, &o);
	const struct view_context c = context(&w);

	assert_true(model_wall_ms(w.m, first->mono_ms) - first->wall_ms >= 3600000);
	assert_int_equal(view_logged_wall_ms(&c, first->mono_ms), first->wall_ms);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_hit_rate_is_that_of_the_current_reads),
	    cmocka_unit_test(buffers_of_replicas_do_not_fill_the_meter),
	    cmocka_unit_test(a_clock_step_does_not_move_a_logged_moment),
	    cmocka_unit_test(vitals_sum_the_masters_and_show_the_fullest),
	    cmocka_unit_test(a_narrow_screen_names_the_busiest_and_the_fullest),
	    cmocka_unit_test(a_silent_master_is_not_zero),
	    cmocka_unit_test(history_follows_the_master_through_a_failover),
	    cmocka_unit_test(a_promoted_replica_has_no_master),
	    cmocka_unit_test(unwatched_time_is_a_gap),
	    cmocka_unit_test(kept_cells_equal_fresh_ones),
	    cmocka_unit_test(a_fact_covers_no_figure),
	    cmocka_unit_test(the_peak_is_not_below_the_current_figure),
	    cmocka_unit_test(a_sum_that_lacks_masters_is_no_rise),
	    cmocka_unit_test(load_lists_a_hot_master_first),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
