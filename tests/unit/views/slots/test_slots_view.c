/* Tests the Slots screen: search, shard names, cursor and map. */
#include "config.h"

#include "model/inventory/node_labels.h"
#include "model/store.h"
#include "tests/unit/helpers/worlds.h"
#include "views/slots/slots_private.h"
#include "analysis/cluster/open_slots.h"

static void assert_search_shows(const struct world *w, const char *query, const char *text)
{
	char *frame = draw_fresh(&slots_view, w, query, 24, 100);

	if (!strstr(frame, text))
		fail_msg("\"%s\" does not give \"%s\":\n%s", query, text, frame);
	free(frame);
}

static void search_finds_slot_by_number(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_search_shows(&w, "13000",
			    "slot 13000  owner 7003  (C)   for key 13000 type {13000}");
	assert_search_shows(&w, "0", "slot 0  owner 7001  (A)");
	assert_search_shows(&w, "16383", "slot 16383  owner 7003  (C)");
	assert_search_shows(&w, "7002", "slot 7002  owner 7002  (B)   for port 7002 type :7002");
	world_end(&w);
}

static void search_finds_shard_by_address_or_letter(void **state)
{
	static const char *const names[] = {":7002", "127.0.0.1:7002", "B"};
	struct world w = cluster_world();

	(void)state;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		assert_search_shows(&w, names[i], "shard B  7002  slots 5461-10922");
	assert_search_shows(&w, ":7005", "shard B  7002  master of 7005  slots 5461-10922");
	assert_search_shows(&w, "127.0.0.1", "3 shards   for key 127.0.0.1 type {127.0.0.1}");
	world_end(&w);
}

/* A number above 16383 cannot be a slot. */
static void search_finds_high_port_without_colon(void **state)
{
	struct world w = many_shards(3, "");

	(void)state;
	assert_search_shows(&w, "20001", "shard B  20001  slots 5461-10921");
	assert_search_shows(&w, "30001", "key in slot 10391");
	world_end(&w);
}

static void search_treats_other_text_as_key(void **state)
{
	static const char *const keys[] = {"foo",   "{13000}", "007", "user:1000", "Z",
					   "16384", ":",       "[",   "!"};
	struct world w = cluster_world();
	char expected[64];

	(void)state;
	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
		snprintf(expected, sizeof(expected), "key in slot %u  owner",
			 slot_of_key(keys[i], strlen(keys[i])));
		assert_search_shows(&w, keys[i], expected);
	}
	assert_search_shows(&w, ":7009",
			    "key in slot 4302  owner 7001  (A)   no node has that address");
	assert_search_shows(&w, "10.0.0.7:7002", "no node has that address");
	world_end(&w);
}

static size_t selected(const struct world *w, const char *query)
{
	struct view_context c = context(w);
	struct view *v = view_new(&slots_view);
	struct selection row = {0};

	view_set_filter(v, query);
	free(draw_view(v, &c, 24, 100, false));
	v->ops->selection(v, &row);
	view_free(v);
	return row.node_id;
}

static void search_selects_owning_shard(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_int_equal(selected(&w, ":7003"), id_at(&w, 7003));
	assert_int_equal(selected(&w, "7003"), id_at(&w, 7002));
	assert_int_equal(selected(&w, "13000"), id_at(&w, 7003));
	world_end(&w);
}

/* There are 60 letters, so two of the 62 shards are marked "+". */
static void shards_without_letter_show_address(void **state)
{
	char open[80], *frame;
	struct world w;

	(void)state;
	snprintf(open, sizeof(open), " [16383->-%040d]", 61);
	w = many_shards(62, open);
	frame = draw_fresh(&slots_view, &w, "", 24, 100);
	assert_has(frame, "slot 16383 migrating 20061 to 20060");
	assert_has(frame, "A 20000 ");
	free(frame);
	assert_search_shows(&w, ":20061", "shard 20061  slots 16119-16383");
	assert_search_shows(&w, ":20061", "+ 20061 ");
	assert_search_shows(&w, "A", "shard A  20000");
	world_end(&w);
}

static void share_below_one_percent_is_not_truncated(void **state)
{
	struct world w = many_shards(101, "");

	(void)state;
	assert_search_shows(&w, "", "20000   162 0.99 %  ok");
	world_end(&w);
}

static void after_key(struct view *v, const struct view_context *c, enum command key,
		      const char *text)
{
	char *frame;

	v->ops->act(v, c, key);
	frame = draw_view(v, c, 24, 100, false);
	assert_has(frame, text);
	free(frame);
}

static void cursor_and_selection_agree(void **state)
{
	struct world w = cluster_world();
	struct view_context c = context(&w);
	struct view *v = view_new(&slots_view);
	struct selection row = {0};

	(void)state;
	after_key(v, &c, CMD_NONE, "◆ slots 0-5460  A 7001");
	after_key(v, &c, CMD_DOWN, "◆ slots 5461-10922  B 7002");
	after_key(v, &c, CMD_RIGHT, "◆ slots 10923-16383  C 7003");
	after_key(v, &c, CMD_RIGHT, "◆ slots 0-5460");
	after_key(v, &c, CMD_LEFT, "◆ slots 10923-16383");
	v->ops->selection(v, &row);
	assert_int_equal(row.node_id, id_at(&w, 7003));
	view_free(v);
	world_end(&w);
}

/* On the dashboard: no row is empty, no shard is listed, and one migrating slot shows. */
static void map_fills_any_pane(void **state)
{
	static const int shards[] = {3, 12, 101};
	char open[80];

	(void)state;
	snprintf(open, sizeof(open), " [16383->-%040d]", 1);
	for (size_t i = 0; i < sizeof(shards) / sizeof(shards[0]); i++) {
		struct world w = many_shards(shards[i], open);
		struct view_context c = context(&w);
		struct view *v = view_new(&slots_view);
		char empty[100];

		snprintf(empty, sizeof(empty), "│%78s│", "");
		for (int height = 6; height <= 60; height++) {
			char *frame = draw_view(v, &c, height, 80, false);

			assert_has(frame, "→│");
			assert_lacks(frame, empty);
			assert_lacks(frame, " %");
			free(frame);
		}
		view_free(v);
		world_end(&w);
	}
}

static void assert_figures_fit_beside_long_names(struct world *w)
{
	char source[] = "10.177.111.104:6379", target[] = "10.177.112.217:6379", *frame;
	struct node *from = node_get(w->m, id_at(w, 7001)), *to = node_get(w->m, id_at(w, 7002));

	from->labels = &(struct node_labels){.name = source};
	to->labels = &(struct node_labels){.name = target};
	frame = draw_fresh(&slots_view, w, "", 24, 80);
	from->labels = to->labels = NULL;
	assert_has(frame, "10.177.111.104:6379 to 10.177.112.217:6379, 40 slots, 15/s");
	free(frame);
}

static void reshard_has_one_line_and_letters_settle(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 5000;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-9 5461-10922"));
	w.now += 2000;
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-39 5461-10922")
			  LINE_MASTER(CID1, 7001, "", "", 1, " 40-5460"));
	tick(&w, 1000);
	assert_search_shows(&w, "", "resharding 7001 to 7002: 40 slots moved, 15 a second");
	assert_figures_fit_beside_long_names(&w);
	assert_search_shows(&w, "0", "owner 7002  (B)");
	w.now += 1000;
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 40-5460"));
	assert_search_shows(&w, "", "resharding 7001 to 7002");
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-39 5461-10922"));
	assert_search_shows(&w, "", "resharded 7001 to 7002: 40 slots moved ");
	tick(&w, 61000);
	assert_search_shows(&w, "0", "owner 7002  (A)");
	world_end(&w);
}

static void first_and_ninth_shard_differ_as_neighbours(void **state)
{
	struct world w = many_shards(9, "");
	struct view_context c = context(&w);
	struct view *v = view_new(&slots_view);
	const struct slots *s = (const struct slots *)(void *)v;

	(void)state;
	cluster_nodes(&w, 20008,
		      "0000000000000000000000000000000000000009 127.0.0.1:20008@30008 "
		      "myself,master - 0 0 10 connected 0-99 14563-16383\n");
	v->ops->rebuild(v, &c);
	assert_int_equal(s->owners[s->rank_of[99]].letter, 8);
	for (unsigned slot = 1; slot < SLOT_COUNT; slot++)
		if (s->rank_of[slot] != s->rank_of[slot - 1])
			assert_int_not_equal(s->owners[s->rank_of[slot]].colour,
					     s->owners[s->rank_of[slot - 1]].colour);
	view_free(v);
	world_end(&w);
}

static void rebalance_never_returns_to_a_finished_pair(void **state)
{
	struct world w = cluster_world();
	char *frame;

	(void)state;
	w.now += 5000;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-9 5461-10922"));
	tick(&w, 2000);
	assert_true(open_slots_need_poll(node_at(&w, 7002)));
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 10-5460"));
	cluster_nodes(
	    &w, 7002,
	    LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-9 5461-10922 [10923-<-" CID3 "]"));
	assert_search_shows(&w, "", "slot 10923 importing 7003 to 7002");
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-9 5461-10930"));
	w.now += 3000;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-12 5461-10950"));
	frame = draw_fresh(&slots_view, &w, "", 24, 80);
	assert_has(frame, "resharding 7003 to 7002");
	assert_lacks(frame, "resharding 7001");
	assert_has(frame, "; 41 in total");
	free(frame);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rebalance_never_returns_to_a_finished_pair),
	    cmocka_unit_test(first_and_ninth_shard_differ_as_neighbours),
	    cmocka_unit_test(reshard_has_one_line_and_letters_settle),
	    cmocka_unit_test(cursor_and_selection_agree),
	    cmocka_unit_test(map_fills_any_pane),
	    cmocka_unit_test(search_finds_slot_by_number),
	    cmocka_unit_test(search_finds_shard_by_address_or_letter),
	    cmocka_unit_test(search_finds_high_port_without_colon),
	    cmocka_unit_test(search_treats_other_text_as_key),
	    cmocka_unit_test(search_selects_owning_shard),
	    cmocka_unit_test(shards_without_letter_show_address),
	    cmocka_unit_test(share_below_one_percent_is_not_truncated),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
