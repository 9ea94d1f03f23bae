/* Seeded properties of the screens with generated host names, at 80 to 200 columns. */
#include "config.h"

#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/named_hosts.h"

#define ROUNDS 120

/* Every other round has the narrowest screen. */
static int width_of(int round, uint32_t *seed)
{
	return round % 2 == 0 ? 80 : 81 + (int)random_below(seed, 120);
}

/* Returns the server's row: the only one that starts with its whole name. */
static const char *row_of(const char *frame, const struct model *m, const struct node *n)
{
	char label[ENDPOINT_TEXT_BYTES];

	text_format(label, sizeof(label), "● %s ", node_short_name(m, n));
	assert_has(frame, label);
	assert_lacks(strstr(frame, label) + 1, label);
	return line_with(frame, label);
}

static void check_rows(const struct world *w, int width)
{
	struct view_context c = context(w);
	char *dashboard = draw_dashboard(&c, 24, width, false, "names");
	char *replication = draw_fresh(&replication_view, w, "", 20, width);
	char *nodes = draw_fresh(&nodes_view, w, "", 20, width);
	const struct node *n;
	int bars = 0;

	for (size_t cursor = 0; (n = model_next_node(w->m, &cursor));) {
		row_of(nodes, w->m, n);
		bars += strstr(row_of(dashboard, w->m, n), "0 s ······") != NULL;
		if (node_says_replica(n))
			assert_has(row_of(replication, w->m, n), "········");
	}
	assert_int_equal(model_node_count(w->m), 6);
	assert_int_equal(bars, 2);
	free(dashboard);
	free(replication);
	free(nodes);
}

static void servers_have_distinct_labels_and_lag_bars(void **state)
{
	struct host_set h;
	uint32_t seed = 3;

	(void)state;
	for (int round = 0; round < ROUNDS; round++) {
		generate_hosts(&seed, &h);
		struct world w = world_on_hosts(&h);

		check_rows(&w, width_of(round, &seed));
		world_end(&w);
	}
}

/* Ignores where rows break. */
static bool contains_words(const char *text, const char *words)
{
	for (; *text; text++) {
		const char *t = text, *w = words;

		while (*w && *t == *w) {
			t += 1 + strspn(t + 1, " \n");
			w += 1 + strspn(w + 1, " ");
		}
		if (!*w)
			return true;
	}
	return false;
}

/* True if the header has the state, the write status, and a whole form of the advice. */
static bool shows_essentials(const struct world *w, const struct problem *p, struct screen *s)
{
	struct judged judged = {p->deployment_id,
				{.health = p->health, .lead = *p},
				HEADLINE_NO_KEY,
				.is_worded = false};
	char forms[HEADLINE_FORMS][HEADLINE_TODO_BYTES];
	struct view_context c = context(w);
	struct pane whole = pane_whole(s);
	struct buf drawn = BUF_INIT;
	struct headline h;
	bool found = false;

	c.judged = &judged;
	pane_fill(&whole, STYLE_TEXT);
	header_draw(&whole, &c, tabs, 5, 0);
	screen_dump(s, &drawn, false);
	headline_of_screen(w->m, only_deployment(w), &judged.verdict, NULL, c.now_ms, &h);
	for (size_t i = headline_todo_forms(&h, h.key == HEADLINE_FAILOVER ? "f" : "a", forms);
	     i-- > 0;)
		found |= contains_words(drawn.data, forms[i]);
	found = found && strstr(drawn.data, h.state) && strcasestr(drawn.data, h.effect);
	if (!found)
		print_error("%s:\n%s\n", problem_row(p->kind)->name, drawn.data);
	buf_free(&drawn);
	return found;
}

static void no_problem_hides_its_advice(void **state)
{
	struct host_set h;
	uint32_t seed = 4;
	int hidden = 0;

	(void)state;
	for (int round = 0; round < ROUNDS / 3; round++) {
		generate_hosts(&seed, &h);
		struct world w = world_on_hosts(&h);
		struct screen *s = open_screen(10, width_of(round, &seed), false);
		const struct group *g = only_deployment(&w)->groups[0];
		struct problem p = {.deployment_id = g->deployment_id,
				    .group_id = g->id,
				    .node_id = id_of(&w, h.names[1], 6379),
				    .other_id = g->master_id,
				    .since_ms = w.now - 1,
				    .count = 12,
				    .of = 30,
				    .needed = 16000};

		/* Down servers add to the advice: none, a replica, its Sentinel, and so on. */
		for (int i = 0; i < round % 5; i++)
			link_state(&w, id_of(&w, h.names[1 + i / 2], i % 2 ? 26379 : 6379),
				   LINK_FAILED, "Connection refused");
		for (p.kind = PROBLEM_NONE + 1; p.kind < PROBLEM_COUNT; p.kind++) {
			p.health = problem_row(p.kind)->health;
			/* That headline needs a cluster; the golden screens have it. */
			if (p.health != HEALTH_OK && p.kind != PROBLEM_CLUSTER_DOWN)
				hidden += !shows_essentials(&w, &p, s);
		}
		screen_close(s);
		world_end(&w);
	}
	assert_int_equal(hidden, 0);
}

static void a_step_with_the_limit_of_the_peers_is_not_cut(void **state)
{
	const struct host_set h = {{"redis-cache-a1", "redis-cache-b1", "redis-cache-c1"}};
	struct world w = world_on_hosts(&h);

	(void)state;
	infof(&w, id_of(&w, h.names[0], 6379),
	      INFO_HEAD "used_memory:42000000\r\nmaxmemory:41943040\r\n"
			"maxmemory_policy:noeviction\r\nrole:master\r\nconnected_slaves:2\r\n"
			"master_replid:%040d\r\nmaster_repl_offset:5000000\r\n",
	      "standalone", 1, 1);
	const struct view_context c = context(&w);
	char *narrow = draw_dashboard(&c, 24, 80, false, "limit");
	char *wide = draw_dashboard(&c, 24, 100, false, "limit");

	assert_has(line_with(narrow, "to do:"), "raise maxmemory (no limit on the replicas)");
	assert_lacks(line_with(narrow, "to do:"), "…");
	assert_has(line_with(wide, "to do:"), "(no limit on the replicas), or switch over (f)");
	free(narrow);
	free(wide);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(servers_have_distinct_labels_and_lag_bars),
	    cmocka_unit_test(no_problem_hides_its_advice),
	    cmocka_unit_test(a_step_with_the_limit_of_the_peers_is_not_cut),
	};

	if (!setlocale(LC_ALL, "C.UTF-8"))
		setlocale(LC_ALL, "");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
