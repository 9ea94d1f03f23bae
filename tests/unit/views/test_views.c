/* The views over models that are built from observations: what an operator must find on the screen. */
#include "config.h"

#include "views/help/legend.h"
#include "tests/unit/helpers/worlds.h"

#include "views/load/load.h"

static void test_every_size(void **state)
{
	static const char *const names[] = {"sentinel", "master down", "cluster", "cluster down"};

	(void)state;
	for (int kind = 0; kind < 4; kind++) {
		struct world w =
		    kind < 2 ? shown_set()
			     : shown_cluster(kind == 2 ? "master" : "master,fail",
					     kind == 2 ? " 5461-10922" : " 5463-10922", kind == 2);
		struct view_context c;

		if (kind == 1)
			kill_master(&w);
		c = context(&w);
		for (size_t i = 0; i < SIZES; i++)
			for (int ascii = 0; ascii < 2; ascii++)
				free(draw_dashboard(&c, sizes[i][0], sizes[i][1], ascii,
						    names[kind]));
		model_free(w.m);
	}
}

/* Each view alone in every size, with every command, over a model that knows nothing as well. */
static void test_every_view_and_command(void **state)
{
	static const struct view_ops *const all[] = {&topology_view, &replication_view, &slots_view,
						     &events_view, &load_masters_view, &load_causes_view,
						     &load_commands_view, &load_clients_view,
						     &load_slow_log_view, &load_thread_view};
	struct world worlds[3] = {{model_new(10), T0, 0},
				  shown_set(),
				  shown_cluster("master,fail?", " 5461-10922", true)};

	(void)state;
	kill_master(&worlds[1]);
	for (int m = 0; m < 3; m++) {
		struct view_context c = context(&worlds[m]);

		c.node_id = m > 0 ? model_deployment(c.model, c.deployment_id)->groups[0]->master_id : 0;
		for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
			struct view *v = view_new(all[i]);

			for (int command = CMD_NONE; command < CMD_COUNT; command++) {
				struct selection at_row = {0};
				const int *size = sizes[(size_t)command % SIZES];

				v->ops->act(v, &c, (enum command)command);
				v->ops->selection(v, &at_row);
				assert_true(!v->ops->wanted_height || v->ops->wanted_height(v, &c, size[1]) < 10000);
				c.frozen = c.zoomed = command % 2;
				free(draw_view(v, &c, size[0], size[1], command % 3 == 0));
			}
			view_free(v);
		}
	}
	for (int m = 0; m < 3; m++)
		model_free(worlds[m].m);
}

static void test_filter(void **state)
{
	struct world w = shown_set();
	const struct view_context c = { .model = w.m, .deployment_id = only_deployment(&w)->id };
	struct view *v = view_new(&topology_view);
	char *text;

	(void)state;
	view_set_filter(v, "ABC");
	assert_true(view_matches_servers(v, &c, c.deployment_id, "xxabcxx"));
	assert_false(view_matches_servers(v, &c, c.deployment_id, "xaybzc"));
	view_set_filter(v, "!abc");
	assert_false(view_matches_servers(v, &c, c.deployment_id, "xxABCxx"));
	assert_true(view_matches_servers(v, &c, c.deployment_id, "x"));
	view_set_filter(v, "!");
	assert_true(view_matches_servers(v, &c, c.deployment_id, "x"));
	view_free(v);

	kill_master(&w);
	text = draw_fresh(&topology_view, &w, "link down", 22, 80);
	assert_has(text, "/link down");
	assert_has(text, "10.0.0.3");
	assert_has(text, "mymaster"); /* whose replica it is */
	assert_lacks(text, "10.0.0.1");
	assert_lacks(text, "26379");
	free(text);
	text = draw_fresh(&topology_view, &w, "!sentinel", 22, 80);
	assert_lacks(text, "26380");
	assert_has(text, "10.0.0.4");
	free(text);
	text = draw_fresh(&events_view, &w, "odown", 22, 80);
	assert_has(text, "+odown");
	assert_lacks(text, "+sdown");
	free(text);
	text = draw_fresh(&events_view, &w, "10.0.0.9:26381", 22, 80); /* a source */
	assert_has(text, "+sdown");
	assert_lacks(text, "+odown");
	free(text);
	text = draw_fresh(&events_view, &w, "critical", 22, 80); /* a severity */
	assert_has(text, "+odown");
	assert_lacks(text, "+sdown");
	free(text);
	text = draw_fresh(&replication_view, &w, "10.0.0.3", 22, 80);
	assert_has(text, "10.0.0.3");
	assert_lacks(text, "10.0.0.4");
	free(text);
	text = draw_fresh(&topology_view, &w, "no such thing", 22, 80);
	assert_has(text, "nothing matches");
	free(text);
	model_free(w.m);
}

/* One slot has no owner, and another takes a whole core. */
static void test_nearly_all(void **state)
{
	struct world w = cluster_world();
	char *text;

	(void)state;
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 9, " 0-16382"));
	text = draw_fresh(&slots_view, &w, "", 22, 80);
	assert_has(line_with(text, "│A 7001 "), "16383 99.9 %");
	free(text);
	for (int second = 0; second <= 20; second += 20) {
		struct slot_stats_facts f = {
		    .items = {{.slot = 42, .keys = 7, .cpu_us = second * 1000000}}, .count = 1};
		struct observation o = observe(&w, ASK_SLOT_STATS, id_at(&w, 7001));

		o.u.slot_stats = &f;
		apply(&w, &o);
		w.now += second ? 0 : 20000;
	}
	struct view_context c = context(&w);
	struct view *v = view_new(&slots_view);
	assert_true(v->ops->by(v, "load"));
	text = draw_view(v, &c, 22, 100, false);
	assert_has(text, "slot 42 (A): 100 % of a core");
	free(text);
	view_free(v);
	model_free(w.m);
}

static void test_slots(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	char *text;
	char expected[32];

	(void)state;
	text = draw_fresh(&slots_view, &w, "", 22, 80);
	assert_has(text, "all slots served");
	assert_has(text, "slot 42 migrating 7000 to 7001");
	assert_has(line_with(text, "│B 7001 "), " 5462 33.3 %  ok");
	assert_has(text, "░ A 7000 ░");
	assert_has(text, "░ C 7002 ░");
	assert_lacks(text, "!░");
	assert_lacks(text, "!▒");
	free(text);
	/* the key's slot; hash tags respected */
	snprintf(expected, sizeof(expected), "slot %u", slot_of_key("{user1000}.following", 20));
	assert_int_equal(slot_of_key("{user1000}.following", 20), slot_of_key("user1000", 8));
	text = draw_fresh(&slots_view, &w, "{user1000}.following", 22, 80);
	assert_has(line_with(text, expected), "owner 700");
	free(text);
	model_free(w.m);

	w = shown_cluster("master,fail", " 5463-10922", false);
	text = draw_fresh(&slots_view, &w, "", 22, 80);
	assert_has(text, "CLUSTER DOWN");
	assert_has(text, "keys of these 2 are refused");
	assert_has(text, "slots 5461-5462 have no master");
	assert_has(text, "/!"); /* two slots of a cell of many are enough */
	assert_has(text, "✖✖✖✖");
	assert_has(line_with(text, " 7002   "), "FAILED");
	free(text);
	model_free(w.m);

	w = shown_cluster("master,fail?", " 5463-10922", false);
	text = draw_fresh(&slots_view, &w, "", 22, 120);
	assert_has(text, "no key is served");
	free(text);
	model_free(w.m);

	/* before the cluster itself has noticed */
	w = shown_cluster("master", " 5461-10922", true);
	link_state(&w, id_of(&w, "127.0.0.1", 7002), LINK_LOST, "connection closed");
	text = draw_fresh(&slots_view, &w, "", 22, 80);
	assert_has(text, "5461 slots: owner does not answer");
	assert_lacks(text, "all slots served");
	free(text);
	model_free(w.m);

	w = shown_cluster("master,fail?", " 5461-10922", true);
	text = draw_fresh(&slots_view, &w, "", 22, 80);
	assert_has(text, "????");
	assert_has(text, "suspected");
	assert_lacks(text, "served");
	free(text);
	link_state(&w, id_of(&w, "127.0.0.1", 7002), LINK_LOST, "connection closed");
	text = draw_fresh(&slots_view, &w, "", 22, 80);
	assert_has(text, "5461 slots: owner does not answer");
	free(text);
	model_free(w.m);
}

/* A master with more to do than the others is marked; of equal ones none is. */
static void test_hottest_shard(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	char *text = draw_fresh(&slots_view, &w, "", 22, 120);

	(void)state;
	assert_lacks(text, "hottest");
	assert_lacks(text, "largest");
	free(text);
	infof(&w, id_of(&w, "127.0.0.1", 7001),
	      "redis_mode:cluster\r\nrun_id:%040d\r\nrole:master\r\n"
	      "instantaneous_ops_per_sec:9000\r\nused_memory:400000000\r\n",
	      101);
	text = draw_fresh(&slots_view, &w, "", 22, 120);
	assert_has(line_with(text, "│B 7001 "), "ok, hottest, largest");
	assert_lacks(line_with(text, " 7002   "), "hottest");
	free(text);
	model_free(w.m);
}

static void test_selection(void **state)
{
	static const struct view_ops *const with[] = {&topology_view, &replication_view};
	struct world w = shown_set();
	struct view_context c = context(&w);

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct view *v = view_new(with[i]);
		struct selection sel = {0};

		free(draw_view(v, &c, 60, 200, false));
		assert_true(list_select_id(&v->list, id_of(&w, "10.0.0.3", 6379)));
		v->ops->selection(v, &sel);
		assert_int_equal(sel.node_id, id_of(&w, "10.0.0.3", 6379));
		assert_int_equal(sel.group_id, model_node(w.m, sel.node_id)->group_id);
		/* it stays with its node when rows come above it */
		ckquorum(&w, false, "NOQUORUM");
		v->stale = true;
		free(draw_view(v, &c, 60, 200, false));
		v->ops->selection(v, &sel);
		assert_int_equal(sel.node_id, id_of(&w, "10.0.0.3", 6379));
		view_free(v);
	}
	model_free(w.m);
}

static void test_keys(void **state)
{
	(void)state;
	const struct keymap *m = keymap_builtin();
	struct buf err = BUF_INIT;

	assert_int_equal(keymap_command(m, 'j', false), CMD_DOWN);
	assert_int_equal(keymap_command(m, KEYC_DOWN, false), CMD_DOWN);
	assert_int_equal(keymap_command(m, KEYC_F1, false), CMD_HELP);
	assert_int_equal(keymap_command(m, '4', false), CMD_SCREEN_4);
	assert_int_equal(keymap_command(m, KEYC_NONE, false), CMD_NONE);
	assert_int_equal(keymap_command(m, 'X', false), CMD_NONE);
	assert_int_equal(keymap_check(m, &err), 0); /* no key has two meanings */
}

static void check_help(bool replay)
{
	struct view_context c = {.notice = "", .replay = replay};
	struct screen *s = open_screen(help_height(&c, HELP_KEYS, 80), 80, false);
	struct pane p = pane_whole(s);
	struct buf out = BUF_INIT;

	help_draw(&p, &c, HELP_KEYS, "", 0);
	screen_frame_end(s);
	screen_dump(s, &out, false);
	dumped("help", buf_str(&out));
	for (size_t i = 0; i < key_binding_count; i++) {
		const struct key_binding *b = &key_bindings[i];

		if (!key_binding_applies(b, replay)) {
			assert_null(strstr(buf_str(&out), b->help));
			continue;
		}
		const char *line = line_with(buf_str(&out), b->help);

		for (size_t k = 0; k < KEYS_A_COMMAND && b->keys[k]; k++) {
			char name[16];

			assert_has(line, key_name(b->keys[k], name));
		}
	}
	screen_close(s);
	buf_free(&out);
}

/* In any width every word of every text is there in one piece. */
static void check_help_words(int width)
{
	struct view_context c = {.notice = ""};
	struct screen *s = open_screen(help_height(&c, HELP_KEYS, width), width, false);
	struct pane p = pane_whole(s);
	struct buf out = BUF_INIT;

	assert_int_equal(help_draw(&p, &c, HELP_KEYS, "", 0), 0);
	screen_frame_end(s);
	screen_dump(s, &out, false);
	for (size_t i = 0; i < key_binding_count && width >= 40; i++) {
		const struct key_binding *b = &key_bindings[i];
		char words[128], *rest, *word;

		if (!key_binding_applies(b, false))
			continue;
		snprintf(words, sizeof(words), "%s", b->help);
		for (word = strtok_r(words, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
			assert_has(buf_str(&out), word);
	}
	screen_close(s);
	buf_free(&out);
}

/* Each glyph of the screens has a sign in the help, with the same stand-in for ASCII. */
static void check_sign(const char *utf8, const char *ascii)
{
	for (size_t i = 0; i < legend_entry_count; i++)
		if (strstr(legend_entries[i].utf8, utf8) && legend_entries[i].ascii && strstr(legend_entries[i].ascii, ascii))
			return;
	if (strcmp(utf8, "│") != 0) /* a plain line */
		fail_msg("the help does not explain %s", utf8);
}

static void test_help_lists_every_key(void **state)
{
	struct screen *s;
	struct pane p;
	struct view_context c = {.notice = ""};
	struct buf out = BUF_INIT;

	(void)state;
#define X(id, utf8, ascii) check_sign(utf8, ascii);
	GLYPHS(X)
#undef X
	check_help(false);
	check_help(true);
	for (int width = 8; width <= 260; width++)
		check_help_words(width);
	s = open_screen(6, 30, false); /* scrolled too far shows the end */
	p = pane_whole(s);
	help_draw(&p, &c, HELP_KEYS, "", 1000);
	screen_frame_end(s);
	screen_dump(s, &out, false);
	assert_has(buf_str(&out), "Ctrl-O");
	screen_close(s);
	buf_free(&out);
}

static const char *sheet_label; /* of the deployment */

static char *draw_sheet(const struct sheet *sheet, const char *typed, int height, int width)
{
	struct screen *s = open_screen(height, width, false);
	struct pane p = pane_whole(s);
	struct view_context c = {.notice = "", .label = sheet_label};
	struct prompt prompt = {.len = (int)strlen(typed), .cursor = (int)strlen(typed)};
	struct buf out = BUF_INIT;
	char what[40];

	snprintf(prompt.text, sizeof(prompt.text), "%s", typed);
	sheet_draw(&p, &c, sheet, &prompt);
	screen_frame_end(s);
	screen_dump(s, &out, false);
	screen_close(s);
	snprintf(what, sizeof(what), "sheet %dx%d", width, height);
	dumped(what, buf_str(&out));
	return out.data;
}

/* An open dialog rewrites its lines at each poll. */
static void test_rewritten_line_is_not_pinned(void **state)
{
	struct sheet s = {.state = SHEET_CONFIRM};

	(void)state;
	sheet_line_add(&s, HEALTH_OK, "files", "no configuration file");
	s.lines[0].is_pinned = true;
	s.line_count = 0;
	sheet_line_add(&s, HEALTH_OK, "clients", "12 connected");
	assert_false(s.lines[0].is_pinned);
}

static void test_sheet(void **state)
{
	struct sheet s = {.state = SHEET_CONFIRM,
			  .title = "Fail over mymaster",
			  .confirm = "mymaster",
			  .command = "SENTINEL FAILOVER mymaster",
			  .target = "10.0.0.9:26379 (Sentinel)",
			  .summary.to = "10.0.0.2:6379 (new master)"};
	static const int low[][2] = {{22, 80}, {12, 80}, {10, 40}, {6, 40}, {5, 30}};
	char *text;

	(void)state;
	sheet_line_add(&s, HEALTH_OK, "quorum", "2 of 3 Sentinels are needed, 3 answer");
	sheet_line_add(&s, HEALTH_OK, "promoted",
		       "10.0.0.2:6379 is expected: priority 100, most data");
	sheet_line_add(&s, HEALTH_WARNING, "at risk",
		       "584 kB that 10.0.0.4:6379 has not received yet and would "
		       "have to fetch from the new master by a full synchronisation");
	sheet_line_add(&s, HEALTH_OK, "clients", "12 connected clients will be disconnected");
	sheet_line_add(&s, HEALTH_CRITICAL, "running", "a failover ended 4 s ago");
	for (size_t i = 0; i < sizeof(low) / sizeof(low[0]); i++) {
		text = draw_sheet(&s, "mym", low[i][0], low[i][1]);
		assert_has(text, "→ 10.0.0.2");
		assert_has(text, "> mym");
		if (low[i][0] >= 12) {
			assert_has(text, "Type mymaster to go ahead, Esc to cancel");
			assert_has(text, "a failover ended 4 s ago"); /* the worst is never cut */
			assert_has(text, low[i][0] > 12 ? "SENTINEL FAILOVER mymaster" : "Ctrl-O");
		}
		free(text);
	}
	s.state = SHEET_DONE;
	snprintf(s.outcome, sizeof(s.outcome),
		 "10.0.0.2:6379 is master, 3 of 3 Sentinels agree, after 2.2 s");
	text = draw_sheet(&s, "", 22, 80);
	assert_has(text, "Done");
	assert_has(text, "3 of 3 Sentinels agree");
	free(text);
	/* the title repeats the header's badges */
	s.state = SHEET_CONFIRM;
	s.outcome[0] = '\0';
	sheet_label = "PRODUCTION of the whole world";
	text = draw_sheet(&s, "", 24, 80);
	assert_has(text, " PRODUCTION of th…  Fail over mymaster ");
	free(text);
	sheet_label = NULL;
	/* what it does, to whom, and the first thing to say of it */
	sheet_line_add(&s, HEALTH_OK, "long", "%0200d", 1);
	text = draw_sheet(&s, "my", 8, 60);
	assert_has(text, "→ 10.0.0.2");
	assert_has(text, "more lines");
	assert_has(text, "a failover ended 4 s ago");
	assert_has(text, "> my");
	free(text);
	s.line_count--;
	s.state = SHEET_UNKNOWN;
	snprintf(s.outcome, sizeof(s.outcome), "not known after 25 s");
	text = draw_sheet(&s, "", 22, 80);
	assert_has(text, "Outcome unknown: ");
	assert_lacks(text, "Failed");
	assert_has(text, "● quorum");
	free(text);
	s.state = SHEET_BLOCKED;
	sheet_lines_before(&s, "as it was when it was blocked:");
	text = draw_sheet(&s, "", 22, 80);
	assert_has(text, "as it was when it was blocked:");
	assert_lacks(text, "● quorum");
	assert_has(text, "Cannot be done now");
	assert_lacks(text, "Type mymaster");
	free(text);
	free(draw_sheet(&s, "", 1, 1));
	free(draw_sheet(&s, "", 2, 3));
	s.state = SHEET_CONFIRM;
	free(draw_sheet(&s, "", 1, 1));
	free(draw_sheet(&s, "", 3, 9));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_every_size),
	    cmocka_unit_test(test_every_view_and_command),
	    cmocka_unit_test(test_filter),
	    cmocka_unit_test(test_nearly_all),
	    cmocka_unit_test(test_slots),
	    cmocka_unit_test(test_hottest_shard),
		cmocka_unit_test(test_selection),
	    cmocka_unit_test(test_keys),
	    cmocka_unit_test(test_help_lists_every_key),
	    cmocka_unit_test(test_sheet),
	    cmocka_unit_test(test_rewritten_line_is_not_pinned),
	};

	if (!setlocale(LC_ALL, "C.UTF-8"))
		setlocale(LC_ALL, "");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
