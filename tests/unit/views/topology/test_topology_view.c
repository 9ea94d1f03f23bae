/* The topology: who follows whom, and what is wrong with whom. */
#include "config.h"

#include "base/text.h"
#include "model/node_settings.h"
#include "tests/unit/helpers/worlds.h"
#include "views/topology/topology.h"

static void test_down_master_has_word_and_role(void **state)
{
	struct world w = shown_set();
	const char *line;
	char *text;

	(void)state;
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	line = line_with(text, "10.0.0.1");
	assert_has(line, "master");
	assert_has(line, "up");
	assert_has(line_with(text, "quorum"), "quorum 2 (3 Sentinels)");
	assert_has(line_with(text, "quorum"), "ckquorum ok");
	free(text);
	/* What one said that does not answer any more is no word of now. */
	for (int s = 0; s < 3; s++)
		link_state(&w, id_of(&w, "10.0.0.9", 26379 + s), LINK_SILENT, "no reply");
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(line_with(text, "quorum"), "ckquorum ?");
	free(text);
	for (int s = 0; s < 3; s++)
		link_state(&w, id_of(&w, "10.0.0.9", 26379 + s), LINK_UP, NULL);
	kill_master(&w);
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	line = line_with(text, "10.0.0.1");
	assert_has(line, "master");
	assert_has(line, "down");
	assert_has(line, "✖");
	assert_has(line_with(text, "waiting"), "waiting for promotion");
	assert_has(line_with(text, "10.0.0.2"), "promoting");
	assert_has(line_with(text, "10.0.0.3"), "link down");
	assert_has(line_with(text, "10.0.0.9:26380"), "sentinel");
	free(text);
	model_free(w.m);
}

static void test_master_that_was_replaced_before_the_start(void **state)
{
	struct world w = world_new();
	char *text;

	(void)state;
	target(&w, 7002);
	link_up(&w, 7002);
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "");
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID2, 7002, "myself,", "", 2, " 0-16383")
			  LINE_MASTER(CID1, 7001, "", ",fail", 1, ""));
	link_state(&w, id_at(&w, 7001), LINK_FAILED, "Connection refused");
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(line_with(text, "✖ 7001"), "old master");
	assert_lacks(text, "role and master not known");
	free(text);
	text = draw_fresh(&nodes_view, &w, "", 22, 80);
	assert_has(line_with(text, "✖ 7001"), "old master");
	free(text);
	model_free(w.m);
}

static void test_no_quorum_says_why(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	ckquorum(&w, false,
		 "NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the "
		 "specified quorum");
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(text, "ckquorum NOT OK");
	assert_has(text, "NOQUORUM 1 usable Sentinels");
	free(text);
	model_free(w.m);
}

/* Two replicas that follow each other, and one that follows a replica. */
static void test_chains_and_cycles(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	shown_replica(&w, id_of(&w, "10.0.0.4", 6379), "standalone", 4, "10.0.0.3", 6379, 100,
		      LINK_OK);
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(line_with(text, "10.0.0.4"), "  └─");
	free(text);
	shown_replica(&w, id_of(&w, "10.0.0.3", 6379), "standalone", 3, "10.0.0.4", 6379, 100,
		      LINK_OK);
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	line_with(text, "10.0.0.3"); /* shown, and the drawing ends */
	line_with(text, "10.0.0.4");
	free(text);
	model_free(w.m);
}

static void test_second_master_is_marked(void **state)
{
	struct world w = shown_set();
	char *text;

	(void)state;
	shown_master(&w, id_of(&w, "10.0.0.3", 6379), "standalone", 3, 5000000, "");
	text = draw_fresh(&topology_view, &w, "", 22, 100);
	assert_has(line_with(text, "the old one"), "10.0.0.3"); /* said below the tree, too */
	assert_has(line_with(text, "✖ 10.0.0.3"), "master!");
	assert_has(line_with(text, "✖ 10.0.0.3"), "second master");
	free(text);
	model_free(w.m);
}

/* A Sentinel's last word on the promoted one as a replica stays: nobody lists it as one any more. */
static void test_promotion_ends(void **state)
{
	struct world w = shown_set();
	uint32_t second = id_of(&w, "10.0.0.2", 6379);
	struct sentinel_instance replica =
	    shown_instance("10.0.0.2:6379", "10.0.0.2", 6379, SFLAG_SLAVE | SFLAG_PROMOTED);
	struct sentinel_instance master =
	    shown_instance("mymaster", "10.0.0.2", 6379, SFLAG_MASTER);
	char *text;

	(void)state;
	listed(&w, ASK_SENTINEL_REPLICAS, id_of(&w, "10.0.0.9", 26379), "mymaster", &replica, 1);
	shown_master(&w, second, "standalone", 2, 5900000, "");
	text = draw_fresh(&topology_view, &w, "", 22, 100);
	assert_has(line_with(text, "● 10.0.0.2"), "promoted");
	free(text);
	master.config_epoch = 8;
	snprintf(master.run_id, sizeof(master.run_id), "%040d", 2);
	for (int s = 0; s < 3; s++)
		listed(&w, ASK_SENTINEL_MASTERS, id_of(&w, "10.0.0.9", 26379 + s), "mymaster",
		       &master, 1);
	text = draw_fresh(&topology_view, &w, "", 22, 100);
	assert_has(line_with(text, "● 10.0.0.2"), "master");
	assert_lacks(line_with(text, "● 10.0.0.2"), "promoted");
	free(text);
	model_free(w.m);
}

/* Only the word of a node that answers contradicts, and not that of one which is being promoted. */
static void test_expected_roles_are_not_marked(void **state)
{
	struct world w = shown_set(), cl = shown_cluster("master", " 5461-10922", true);
	uint32_t third = id_of(&w, "10.0.0.3", 6379);
	char *text;

	(void)state;
	shown_master(&w, third, "standalone", 3, 5000000, "");
	link_state(&w, third, LINK_LOST, "connection closed by the server");
	text = draw_fresh(&topology_view, &w, "", 22, 100);
	assert_lacks(line_with(text, "10.0.0.3"), "!");
	free(text);

	kill_master(&w);
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5900000, "");
	text = draw_fresh(&topology_view, &w, "", 22, 100);
	assert_lacks(line_with(text, "10.0.0.2"), "!");
	assert_has(line_with(text, "● 10.0.0.2"), "promoted");
	free(text);

	/* CLUSTER FAILOVER: it says so before CLUSTER NODES was asked again. */
	shown_master(&cl, id_of(&cl, "127.0.0.1", 7003), "cluster", 103, 500000, "");
	text = draw_fresh(&topology_view, &cl, "", 22, 100);
	assert_lacks(text, "!");
	assert_lacks(text, "second master");
	assert_has(line_with(text, "7003"), "changing role, now master");
	free(text);
	model_free(cl.m);
	model_free(w.m);
}

static void test_dead_nodes_look_dead(void **state)
{
	struct world w = shown_set();
	char *text = draw_fresh(&topology_view, &w, "", 22, 200);

	(void)state;
	assert_has(line_with(text, "● 10.0.0.1"), " MB");
	free(text);
	kill_master(&w);
	text = draw_fresh(&topology_view, &w, "", 22, 200);
	assert_lacks(line_with(text, "✖ 10.0.0.1"), " MB");
	assert_has(text, " most data ");
	free(text);
	model_free(w.m);
}

/* Not "info", which is what was asked. */
static void test_a_refusal_is_cut_behind_its_question(void **state)
{
	struct world w = shown_set();
	struct observation o = observe(&w, ASK_ROLE, id_of(&w, "10.0.0.2", 6379));
	char *text;

	(void)state;
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_BUSY;
	o.text = "BUSY Redis is busy running a script";
	apply(&w, &o);
	text = draw_fresh(&topology_view, &w, "", 22, 160);
	assert_has(row_with(text, "◐ 10.0.0.2"), "role: BUSY Redis");
	free(text);
	text = draw_fresh(&topology_view, &w, "", 8, 70);
	assert_has(line_with(text, "◐ 10.0.0.2 "), "replica  BUSY Redis");
	free(text);
	model_free(w.m);
}

/* Cut so that hosts of one kind stay apart, and with their ports. */
static void test_long_address(void **state)
{
	static const struct {
		const char *addr, *drawn;
		int columns;
	} cases[] = {
	    {"redis-17.data.production.example.net:6379", "redis-17.data.~:6379", 20},
	    {"redis-17.data.production.example.net:6379", "redis-17~:6379", 14},
	    {"redis-17.data.production.example.net:6379", "~s-17:6379", 10},
	    {"[2001:db8:85a3:8d3:1319:8a2e:370:7348]:6379", "~a2e:370:7348]:6379", 19},
	    {"[::1]:6379", "[::1]:6379", 10},
	    {"10.0.0.1:6379", "10.0.0.1:6379", 15},
	    {"10.0.0.1:6379", "~0.1:6379", 9},
	    {"redis-a1:6420", "red~-a1:6420", 12},
	    {"dc2-redis-cache:6420", "dc2~ache:6420", 13},
	    {"192.168.100.201:6379", "192~.201:6379", 13},
	    {"cluster redis-17.example.net:7000", "cluster~net:7000", 16},
	    {"/var/run/redis/a-rather-long-name.sock", "/var/ru~ame.sock", 16},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct screen *s = open_screen(1, 60, true);
		struct pane p = pane_whole(s);
		struct buf out = BUF_INIT;

		assert_int_equal(addr_draw(&p, 0, 0, cases[i].columns, STYLE_TEXT, cases[i].addr),
				 strlen(cases[i].drawn));
		screen_frame_end(s);
		screen_dump(s, &out, false);
		screen_close(s);
		assert_int_equal(strncmp(buf_str(&out), cases[i].drawn, strlen(cases[i].drawn)), 0);
		assert_int_equal(out.len, strlen(cases[i].drawn) + 1);
		buf_free(&out);
	}
}

static struct world twelve_masters(void)
{
	struct sentinel_instance masters_of[12];
	struct world w = world_new();
	char name[12];

	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	for (int i = 0; i < 12; i++) {
		snprintf(name, sizeof(name), "set-%02d", i);
		masters_of[i] = instance(name, 21000 + i, SFLAG_MASTER);
	}
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, masters_of, 12);
	for (int i = 0; i < 12; i++) {
		link_up(&w, 21000 + i);
		info_master(&w, 21000 + i, 100, "");
	}
	return w;
}

static char *redraw(struct view *v, const struct world *w)
{
	struct view_context c = context(w);

	v->ops->rebuild(v, &c);
	return draw_view(v, &c, 8, 80, false);
}

static void test_failed_master_is_in_sight_wherever_the_cursor_is(void **state)
{
	(void)state;
	for (int moves = 0; moves < 12; moves++) {
		struct world w = twelve_masters();
		struct view_context c = context(&w);
		struct view *v = view_new(&topology_view);
		struct selection selected = {0};
		char *text = redraw(v, &w), name[20];

		assert_lacks(text, "set-09");
		free(text);
		for (int i = 0; i < moves; i++)
			v->ops->act(v, &c, CMD_DOWN);
		free(redraw(v, &w));
		link_lost(&w, 21009);
		w.now += 5000;
		text = redraw(v, &w);
		assert_has(text, "✖ set-09");
		snprintf(name, sizeof(name), "set-%02d", moves);
		assert_has(text, name);
		v->ops->selection(v, &selected);
		assert_int_equal(selected.group_id, group_of(&w, 21000 + moves)->id);
		free(text);
		view_free(v);
		world_end(&w);
	}
}

static void test_enter_opens_and_closes_a_folded_row(void **state)
{
	struct world w = twelve_masters();
	struct view_context c = context(&w);
	struct view *v = view_new(&topology_view);

	(void)state;
	free(redraw(v, &w));
	v->ops->act(v, &c, CMD_PAGE_DOWN); /* to the last row in sight */
	for (int i = 0; i < 3; i++) {
		char *text = redraw(v, &w);

		assert_int_equal(strstr(text, "● 21004") != NULL, i == 1);
		assert_string_equal(topology_view_enter(v), i == 1 ? "close" : "open");
		v->ops->act(v, &c, CMD_ENTER);
		free(text);
	}
	view_free(v);
	world_end(&w);
}

static void test_a_folded_row_shows_the_largest_lag(void **state)
{
	(void)state;
	for (int slow = 0; slow < 2; slow++) {
		struct world w = twelve_masters();
		char list[200], *text;

		for (int offset = 100000; offset < 200000; offset += 10000) {
			snprintf(list, sizeof(list),
				 "slave0:ip=127.0.0.1,port=%d,state=online,offset=%d,lag=0\r\n"
				 "slave1:ip=127.0.0.1,port=%d,state=online,offset=%d,lag=0\r\n",
				 22000 + slow, offset - 15000, 22001 - slow, offset);
			w.now += 1000;
			info_master(&w, 21000, offset, list);
			for (int i = 0; i < 2; i++) {
				link_up(&w, 22000 + i);
				info_replica(&w, 22000 + i, 21000, offset - 15000 * (i == slow));
			}
		}
		text = draw_fresh(&topology_view, &w, "", 18, 160);
		assert_has(line_with(text, "set-00"), "1.5 s");
		free(text);
		world_end(&w);
	}
}

static void test_rates_appear_from_100_columns_and_sort(void **state)
{
	struct world w = twelve_masters();
	struct view *v = view_new(&topology_view);
	char *text;

	(void)state;
	for (int second = 1; second <= 2; second++) {
		w.now += 1000;
		info_master(&w, 21007, 100, second == 1 ? "total_commands_processed:1\r\ntotal_error_replies:0\r\nevicted_keys:0\r\n"
							: "total_commands_processed:9\r\ntotal_error_replies:210\r\nevicted_keys:35\r\n");
	}
	text = draw_fresh(&topology_view, &w, "", 18, 99);
	assert_lacks(text, "err/s");
	free(text);
	const struct view_context c = context(&w);

	assert_true(topology_view.sort(v, "errors"));
	text = draw_view(v, &c, 18, 100, false);
	assert_has(line_with(text, "set-07"), " 210 ");
	assert_has(line_with(text, "set-07"), " 35 ");
	assert_true(strstr(text, "set-07") < strstr(text, "set-00"));
	free(text);
	view_free(v);
	world_end(&w);
}

static void test_a_folded_row_shows_a_fact(void **state)
{
	struct world w = twelve_masters();
	char *text;

	(void)state;
	w.now += 1000;
	info_master(&w, 21000, 100, "maxclients:400\r\nconnected_clients:383\r\n");
	info_master(&w, 21001, 100, "slave0:ip=127.0.0.1,port=22001,state=online,offset=100,lag=0\r\n");
	link_up(&w, 22001);
	info_replica_as(&w, id_at(&w, 22001), "standalone", 22001, HOST, 21001, 100,
			INFO_LINKED "rejected_connections:7\r\n");
	text = draw_fresh(&topology_view, &w, "", 15, 200); /* no row is left for the replica */
	assert_has(line_with(text, "set-00"), "has 383 of 400 connections");
	assert_has(line_with(text, "set-01"), "22001: refused 7 connections");
	assert_lacks(line_with(text, "set-02"), "connections");
	free(text);
	for (int width = 40; width <= 100; width++) { /* a cut figure would be a wrong one */
		text = draw_fresh(&topology_view, &w, "", 18, width);
		assert_true(!strstr(text, "has 3") || strstr(text, "has 383 of 400 connections"));
		free(text);
	}
	world_end(&w);
}

static void test_evictions_do_not_hide_the_figures_of_a_full_cache(void **state)
{
	struct world w = twelve_masters();

	(void)state;
	w.now += 1000;
	info_master(&w, 21000, 100,
		    "used_memory:970\r\nmaxmemory:1000\r\nmaxmemory_policy:allkeys-lru\r\n"
		    "evicted_keys:8300\r\ninstantaneous_ops_per_sec:77\r\n");
	char *text = draw_fresh(&topology_view, &w, "", 18, 100);

	assert_has(row_with(text, "set-00"), "evicted 8.3k keys");
	assert_has(line_with(text, "set-00"), " 77 ");
	assert_has(line_with(text, "set-00"), "97 %");
	free(text);
	world_end(&w);
}

/* Gives set-00 a replica. Each of the two reports these further lines. */
static void first_set_says(struct world *w, const char *of_master, const char *of_replica)
{
	char more[400];

	w->now += 1000;
	snprintf(more, sizeof(more),
		 "slave0:ip=127.0.0.1,port=22000,state=online,offset=100,lag=0\r\n"
		 "instantaneous_ops_per_sec:77\r\nused_memory:970\r\nmaxmemory:1000\r\n%s",
		 of_master);
	info_master(w, 21000, 100, more);
	link_up(w, 22000);
	snprintf(more, sizeof(more), INFO_LINKED "%s", of_replica);
	info_replica_as(w, id_at(w, 22000), "standalone", 22000, HOST, 21000, 100, more);
}

static void test_an_old_fact_covers_no_figure_of_a_folded_row(void **state)
{
	struct world w = twelve_masters();

	(void)state;
	first_set_says(&w, "", "rejected_connections:7\r\n");
	for (int width = 80; width <= 160; width++) {
		char *text = draw_fresh(&topology_view, &w, "", 15, width);

		assert_has(row_with(text, "set-00"), "22000: refused 7 connections");
		assert_has(line_with(text, "set-00"), " 77 ");
		assert_has(line_with(text, "set-00"), "97 %");
		free(text);
	}
	world_end(&w);
}

/* The master is full and has an older fact, and neither may hide that of its replica. */
static void test_an_urgent_fact_stays_whole_in_a_folded_row(void **state)
{
	struct world w = twelve_masters();

	(void)state;
	first_set_says(&w, "rejected_connections:7\r\n", "maxclients:40000\r\nconnected_clients:38300\r\n");
	for (int width = 72; width <= 160; width++) {
		char *text = draw_fresh(&topology_view, &w, "", 14, width);

		assert_has(row_with(text, "set-00"), "22000: has 38300 of 40000 connections");
		assert_has(line_with(text, "set-00"), " NO ");
		assert_has(line_with(text, "set-00"), " 77 ");
		free(text);
	}
	world_end(&w);
}

static void test_a_fact_has_no_colour(void **state)
{
	struct world w = twelve_masters();
	struct arena texts = {0};

	(void)state;
	w.now += 1000;
	info_master(&w, 21000, 100, "maxclients:400\r\nconnected_clients:383\r\n");
	const struct view_context c = {.model = w.m, .now_ms = w.now};
	const struct node *full = node_at(&w, 21000), *idle = node_at(&w, 21002);
	struct topo_row row = topology_node_row(&c, &texts, full->id, full->group_id);

	assert_int_equal(topology_state_style(&row), STYLE_TEXT);
	row = topology_node_row(&c, &texts, idle->id, idle->group_id);
	assert_int_equal(topology_state_style(&row), health_style(HEALTH_OK));
	arena_clear(&texts);
	world_end(&w);
}

static void test_a_broken_link_precedes_its_resync(void **state)
{
	struct world w = shown_set();
	const struct node *n = find_at(&w, "10.0.0.3", 6379);
	struct arena texts = {0};
	struct view_context c;
	char *text;

	(void)state;
	for (int i = 0; i < 5; i++) {
		w.now += 1000;
		shown_master(&w, id_of(&w, "10.0.0.1", 6379), "standalone", 1, 5960000 + i * 80000, "");
		shown_replica(&w, id_of(&w, "10.0.0.3", 6379), "standalone", 3, "10.0.0.1", 6379, 5878800,
			      LINK_BROKEN);
	}
	text = draw_fresh(&topology_view, &w, "", 22, 80);
	assert_has(row_with(text, "10.0.0.3"), "can't reach its master for 12 s");
	free(text);
	c = context(&w);
	assert_has(topology_node_row(&c, &texts, n->id, n->group_id).state,
		   "for 12 s, needs a full resync unless it reconnects in");
	arena_clear(&texts);
	world_end(&w);
}

static void test_a_folded_row_never_cuts_a_problem_to_one_word(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	bool has_problem = false;

	(void)state;
	shown_replica(&w, id_at(&w, 7003), "cluster", 103, "127.0.0.1", 7000, 500000, LINK_BROKEN);
	for (int width = 40; width <= 100; width++) {
		char *text = draw_fresh(&topology_view, &w, "", 5, width);

		assert_true(!strstr(text, "7003 res") || strstr(text, "7003 resyncing"));
		has_problem |= strstr(text, "7003 resyncing") != NULL;
		free(text);
	}
	assert_true(has_problem);
	link_state(&w, id_at(&w, 7003), LINK_FAILED, "connection refused");
	w.now += 21000;
	for (int width = 40; width <= 100; width++) {
		char *text = draw_fresh(&topology_view, &w, "", 5, width);

		assert_lacks(text, "7003 down 21…");
		free(text);
	}
	world_end(&w);
}

static void test_a_master_without_a_replica_says_so(void **state)
{
	struct world w = many_shards(3, "");
	char *text;

	(void)state;
	for (int port = 20000; port < 20003; port++)
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
	text = draw_fresh(&topology_view, &w, "", 6, 80);
	assert_has(line_with(text, "20001"), "5461 slots, no replica");
	free(text);
	world_end(&w);
}

static int column_of(const char *text, const char *row, const char *word)
{
	const char *line = line_with(text, row);

	assert_has(line, word);
	return text_width(line) - text_width(strstr(line, word));
}

static void test_figures_keep_their_place_beside_any_words(void **state)
{
	struct world w = shown_set();

	(void)state;
	for (int width = 44; width <= 200; width++) {
		char *text = draw_fresh(&topology_view, &w, "", 22, width);

		assert_int_equal(column_of(text, "10.0.0.4", "7.3 s") + 5, column_of(text, " lag", "lag") + 3);
		if (width >= 60)
			assert_has(text, "full resync");
		free(text);
	}
	world_end(&w);
}

static void test_s_sorts_the_replicas(void **state)
{
	struct world w = shown_set();
	struct view_context c = context(&w);
	struct view *v = view_new(&topology_view);

	(void)state;
	v->ops->act(v, &c, CMD_SORT_NEXT);
	char *text = draw_view(v, &c, 22, 80, false);

	assert_has(text, "lag▼");
	assert_true(strstr(text, "10.0.0.4") < strstr(text, "10.0.0.2"));
	free(text);
	view_free(v);
	world_end(&w);
}

/* For 20 s, set-00 grows by `growth` bytes a second from 40 MB, with a limit of 100 MB. */
static char *draw_after_growth(const char *policy, int growth)
{
	struct world w = twelve_masters();
	char lines[200];

	for (int second = 1; second <= 20; second++) {
		w.now += 1000;
		snprintf(lines, sizeof(lines), "used_memory:%d\r\nmaxmemory:100000000\r\nmaxmemory_policy:%s\r\n",
			 40000000 + second * growth, policy);
		info_master(&w, 21000, 100, lines);
	}
	char *text = draw_fresh(&topology_view, &w, "set-00", 14, 80);

	world_end(&w);
	return text;
}

static void test_only_a_filling_master_without_eviction_has_a_forecast(void **state)
{
	char *text = draw_after_growth("noeviction", 1000000);

	(void)state;
	assert_has(text, "full in about 40 s");
	free(text);
	text = draw_after_growth("allkeys-lru", 1000000);
	assert_lacks(text, "full in");
	free(text);
	text = draw_after_growth("noeviction", 1000);
	assert_lacks(text, "full in");
	free(text);
}

static void test_overdue_acknowledgements_count_down(void **state)
{
	/* These are read rarely, so they predate a recent CONFIG SET. */
	static const struct setting settings[] = {{"min-replicas-to-write", "0"}, {"min-replicas-max-lag", "10"}};
	static const struct {
		int first_s, second_s, left_s;
	} cases[] = {{0, 9, 0}, {2, 2, 0}, {3, 8, 8}, {10, 7, 4}, {11, 11, 0}};
	struct world w = sentinel_world();
	char lines[300];

	(void)state;
	node_settings_merge(node_settings_edit((struct node *)(uintptr_t)node_at(&w, 21001)), settings, 2);
	((struct node *)(uintptr_t)node_at(&w, 21001))->config[CONFIG_MIN_REPLICAS] = 1;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		w.now += 1000;
		snprintf(lines, sizeof(lines),
			 "min_slaves_good_slaves:2\r\n"
			 "slave0:ip=127.0.0.1,port=21002,state=online,offset=100,lag=%d\r\n"
			 "slave1:ip=127.0.0.1,port=21003,state=online,offset=100,lag=%d\r\n",
			 cases[i].first_s, cases[i].second_s);
		info_master(&w, 21001, 100, lines);
		char *text = draw_fresh(&topology_view, &w, "", 22, 80);

		snprintf(lines, sizeof(lines), "writes stop in %d s", cases[i].left_s);
		if (cases[i].left_s > 0)
			assert_has(text, lines);
		else
			assert_lacks(text, "writes stop");
		free(text);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_figures_keep_their_place_beside_any_words),
	    cmocka_unit_test(test_s_sorts_the_replicas),
	    cmocka_unit_test(test_only_a_filling_master_without_eviction_has_a_forecast),
	    cmocka_unit_test(test_overdue_acknowledgements_count_down),
	    cmocka_unit_test(test_down_master_has_word_and_role),
	    cmocka_unit_test(test_master_that_was_replaced_before_the_start),
	    cmocka_unit_test(test_no_quorum_says_why),
	    cmocka_unit_test(test_chains_and_cycles),
	    cmocka_unit_test(test_second_master_is_marked),
	    cmocka_unit_test(test_promotion_ends),
	    cmocka_unit_test(test_expected_roles_are_not_marked),
	    cmocka_unit_test(test_dead_nodes_look_dead),
	    cmocka_unit_test(test_a_refusal_is_cut_behind_its_question),
	    cmocka_unit_test(test_long_address),
	    cmocka_unit_test(test_failed_master_is_in_sight_wherever_the_cursor_is),
	    cmocka_unit_test(test_enter_opens_and_closes_a_folded_row),
	    cmocka_unit_test(test_a_folded_row_shows_the_largest_lag),
	    cmocka_unit_test(test_a_folded_row_shows_a_fact),
	    cmocka_unit_test(test_rates_appear_from_100_columns_and_sort),
	    cmocka_unit_test(test_evictions_do_not_hide_the_figures_of_a_full_cache),
	    cmocka_unit_test(test_an_old_fact_covers_no_figure_of_a_folded_row),
	    cmocka_unit_test(test_an_urgent_fact_stays_whole_in_a_folded_row),
	    cmocka_unit_test(test_a_fact_has_no_colour),
	    cmocka_unit_test(test_a_broken_link_precedes_its_resync),
	    cmocka_unit_test(test_a_folded_row_never_cuts_a_problem_to_one_word),
	    cmocka_unit_test(test_a_master_without_a_replica_says_so),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
