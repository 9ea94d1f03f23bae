/*
 * Nothing is hidden while rows are blank. Draws deployments of many shapes at many sizes, finds the
 * panes by their frames, and compares their cells with the servers and events of the model.
 */
#include "config.h"

#include "base/text.h"
#include "tests/unit/helpers/named_hosts.h"
#include "tests/unit/helpers/worlds.h"

#define ROWS_MAX    60
#define COLUMNS_MAX 200
#define BOXES_MAX   8
#define LOG_ROWS    4
#define HEADER_ROWS 5 /* with the footer */
#define COUNT(a)    (sizeof(a) / sizeof((a)[0]))

/* --- deployments ------------------------------------------------------------------------------ */

struct shape {
	int masters, replicas, sentinels; /* a cluster has no Sentinels */
};

static const struct shape shapes[] = {{1, 2, 3},  {2, 14, 3}, {3, 2, 3}, {5, 1, 9},
				      {14, 2, 3}, {3, 1, 0},  {30, 1, 0}};
static const int widths[] = {80, 100, 120, 200}, heights[] = {24, 27, 30, 35, 41, 50, 60};

static int port_of(int group, int member)
{
	return 10000 + 100 * group + member;
}

static void report_group(struct world *w, const struct shape *s, int group)
{
	const char *mode = s->sentinels ? "standalone" : "cluster";
	int master = port_of(group, 0);
	struct buf lines = BUF_INIT;

	for (int r = 1; r <= s->replicas; r++) {
		buf_addf(&lines, "slave%d:ip=" HOST ",port=%d,state=online,offset=100,lag=0\r\n",
			 r - 1, master + r);
		link_up(w, master + r);
		info_replica_as(w, id_at(w, master + r), mode, master + r, HOST, master, 100,
				INFO_LINKED);
	}
	link_up(w, master);
	info_master_as(w, id_at(w, master), mode, master, 100, buf_str(&lines));
	buf_free(&lines);
}

static void list_group(struct world *w, const struct shape *s, const char *name, int group)
{
	struct sentinel_instance items[16];

	for (int r = 0; r < s->replicas; r++)
		items[r] = instance("replica", port_of(group, r + 1), SFLAG_SLAVE);
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, 26001), name, items, (size_t)s->replicas);
	for (int p = 0; p + 1 < s->sentinels; p++) {
		items[p] = instance("peer", 26002 + p, SFLAG_SENTINEL);
		text_format(items[p].run_id, ID_BYTES, "%040d", 26002 + p);
	}
	listed(w, ASK_SENTINEL_SENTINELS, id_at(w, 26001), name, items, (size_t)s->sentinels - 1);
}

static void add_sentinels(struct world *w, const struct shape *s)
{
	struct sentinel_instance items[16];
	char name[16];

	for (int g = 0; g < s->masters; g++) {
		text_format(name, sizeof(name), "set-%02d", g);
		items[g] = instance(name, port_of(g, 0), SFLAG_MASTER);
	}
	target(w, 26001);
	for (int port = 26001; port <= 26000 + s->sentinels; port++) {
		link_up(w, port);
		info_sentinel(w, id_at(w, port), port);
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, items, (size_t)s->masters);
		for (int g = 0; port == 26001 && g < s->masters; g++)
			list_group(w, s, items[g].name, g);
	}
}

static void add_cluster(struct world *w, const struct shape *s)
{
	struct buf text = BUF_INIT;
	int first = port_of(0, 0);

	target(w, first);
	link_up(w, first);
	info_master_as(w, id_at(w, first), "cluster", first, 100, "");
	for (int g = 0, port = first; g < s->masters; port = port_of(++g, 0)) {
		buf_addf(&text, "%040d " HOST ":%d@1 %smaster - 0 0 %d connected %d-%d\n", port,
			 port, g == 0 ? "myself," : "", g + 1, g * SLOT_COUNT / s->masters,
			 (g + 1) * SLOT_COUNT / s->masters - 1);
		buf_addf(&text, "%040d " HOST ":%d@1 slave %040d 0 0 %d connected\n", port + 1,
			 port + 1, port, g + 1);
	}
	cluster_nodes(w, first, buf_str(&text));
	buf_free(&text);
}

static struct world world_of(const struct shape *s)
{
	struct world w = world_new();

	(s->sentinels ? add_sentinels : add_cluster)(&w, s);
	for (int g = 0; g < s->masters; g++)
		report_group(&w, s, g);
	return w;
}

static void fail_over(struct world *w, int group)
{
	int old = port_of(group, 0);
	char text[200];

	link_refused(w, old);
	text_format(text, sizeof(text), "master set-%02d " HOST " %d", group, old);
	message(w, 26001, "+sdown", text);
	message(w, 26001, "+odown", text);
	text_format(text, sizeof(text), "slave " HOST ":%d " HOST " %d @ set-%02d " HOST " %d",
		    old + 1, old + 1, group, old);
	message(w, 26001, "+promoted-slave", text);
	text_format(text, sizeof(text), "set-%02d " HOST " %d " HOST " %d", group, old, old + 1);
	message(w, 26001, "+switch-master", text);
	info_master(w, old + 1, 100, "");
}

enum fault { HEALTHY, LAST_REPLICA, FAILOVERS, HOST_DOWN, FAULTS };

/* The faults add up. */
static void add_fault(struct world *w, const struct shape *s, enum fault fault)
{
	if (fault == LAST_REPLICA)
		link_refused(w, port_of(s->masters - 1, s->replicas));
	for (int g = 0; fault == FAILOVERS && s->sentinels && g < s->masters && g < 2; g++) {
		w->now += 20000;
		fail_over(w, g);
	}
	for (int g = 0; fault == HOST_DOWN && g < s->masters; g++)
		link_refused(w, port_of(g, s->replicas));
	if (fault == HOST_DOWN && s->sentinels)
		link_refused(w, 26003);
	w->now += 1000;
}

/* --- cells ------------------------------------------------------------------------------------ */

/* The inside of a frame. */
struct box {
	const char *title;
	int y, x, height, width;
};

struct cells {
	char *text;
	char rows[ROWS_MAX + 1][COLUMNS_MAX + 2];
	struct box boxes[BOXES_MAX];
	size_t box_count;
};

#define REQUIRE(f, condition)                                                                      \
	do {                                                                                       \
		if (!(condition))                                                                  \
			fprintf(stderr, "%s", (f)->text);                                          \
		assert_true(condition);                                                            \
	} while (0)

static void find_box(struct cells *f, int y, int x)
{
	struct box b = {.title = &f->rows[y][x + 2], .y = y + 1, .x = x + 1};

	if (f->rows[y][x] != '+' || f->rows[y][x + 1] != ' ' || f->rows[y + 1][x] != '|')
		return;
	while (f->rows[b.y + b.height][x] == '|')
		b.height++;
	while (f->rows[y][b.x + b.width] != '+' || f->rows[b.y + b.height][b.x + b.width] != '+')
		b.width++;
	assert_true(f->box_count < BOXES_MAX);
	f->boxes[f->box_count++] = b;
}

/* Takes over the text, which is ASCII. */
static void cells_read(struct cells *f, char *text)
{
	int height = 0;

	free(f->text);
	*f = (struct cells){.text = text};
	for (const char *line = text; *line; line += strcspn(line, "\n") + 1)
		memcpy(f->rows[height++], line, strcspn(line, "\n"));
	for (int y = 0; y < height; y++)
		for (const char *at = f->rows[y]; (at = strchr(at, '+')); at++)
			find_box(f, y, (int)(at - f->rows[y]));
}

static const struct box *box_of(const struct cells *f, const char *title)
{
	for (size_t i = 0; i < f->box_count; i++)
		if (strncmp(f->boxes[i].title, title, strlen(title)) == 0)
			return &f->boxes[i];
	return NULL;
}

static int blank_rows(const struct cells *f, const struct box *b)
{
	int count = 0;

	for (int y = b->y; y < b->y + b->height; y++)
		count += (int)strspn(&f->rows[y][b->x], " ") >= b->width;
	return count;
}

static int rows_with(const struct cells *f, const struct box *b, const char *word)
{
	int count = 0;

	for (int y = b->y; y < b->y + b->height; y++) {
		const char *at = strstr(&f->rows[y][b->x], word);

		count += at && at < &f->rows[y][b->x + b->width];
	}
	return count;
}

static bool shows_port(const struct cells *f, const struct box *b, int port)
{
	char name[16];

	text_format(name, sizeof(name), "%d", port);
	return rows_with(f, b, name) > 0;
}

/* --- the rules -------------------------------------------------------------------------------- */

static int hidden_servers(const struct cells *f, const struct box *b, const struct world *w)
{
	int count = 0;

	FOR_EACH_NODE(n, w->m, only_deployment(w)->id)
		count += !shows_port(f, b, n->addr.port);
	return count;
}

/* A pane in the table's columns could give it rows. */
static void judge_pane_below(const struct cells *f, const struct box *b)
{
	const struct box *log = box_of(f, "Events");

	if (b == box_of(f, "Slots"))
		REQUIRE(f, blank_rows(f, b) == 0);
	else
		REQUIRE(f, b->y == log->y && b->height == LOG_ROWS);
}

static void judge_servers(const struct cells *f, const struct world *w)
{
	const struct box *table = box_of(f, "Topology");

	if (hidden_servers(f, table, w) == 0)
		return;
	REQUIRE(f, blank_rows(f, table) == 0);
	for (const struct box *b = f->boxes; b < f->boxes + f->box_count; b++)
		if (b != table && b->x < table->x + table->width)
			judge_pane_below(f, b);
}

static void judge_log(const struct cells *f, const struct world *w)
{
	const struct box *log = box_of(f, "Events");

	REQUIRE(f, log && log->height >= LOG_ROWS);
	if (blank_rows(f, log) == 0)
		return;
	REQUIRE(f, rows_with(f, log, "+sdown") == (int)events_of(w, EVENT_SDOWN));
	REQUIRE(f, rows_with(f, log, "+odown") == (int)events_of(w, EVENT_ODOWN));
	REQUIRE(f, rows_with(f, log, "+promoted-slave") == (int)events_of(w, EVENT_PROMOTED_SLAVE));
	REQUIRE(f, rows_with(f, log, "+switch-master") == (int)events_of(w, EVENT_SWITCH_MASTER));
}

static void judge_places(const struct cells *f, struct box places[static 3], enum fault fault)
{
	static const char *const titles[] = {"Topology", "Slots", "Events"};

	for (size_t i = 0; i < COUNT(titles); i++) {
		const struct box *b = box_of(f, titles[i]);

		if (b && fault == HEALTHY)
			places[i] = *b;
		if (!b)
			continue;
		REQUIRE(f, b->y == places[i].y && b->x == places[i].x);
		REQUIRE(f, b->height == places[i].height);
		REQUIRE(f, b->width == places[i].width);
	}
}

/* --- the screens ------------------------------------------------------------------------------ */

static char *draw_panes(struct view **views, size_t count, const struct view_context *c, int height,
			int width)
{
	struct screen *s = open_screen(height, width, true);
	const struct pane body = pane_whole(s);
	struct rect rects[BOXES_MAX];
	struct buf out = BUF_INIT;

	for (size_t i = 0; i < count; i++)
		view_rebuild(views[i], c);
	count = dashboard_layout(views, count, c, height, width, rects, BOXES_MAX);
	for (const struct rect *r = rects; r < rects + count; r++) {
		const struct pane p = pane_sub(&body, r->y, r->x, r->height, r->width);

		view_draw(views[r->view], c, &p, false);
	}
	screen_frame_end(s);
	screen_dump(s, &out, false);
	screen_close(s);
	return out.data;
}

static void judge_dashboards(const struct shape *s)
{
	struct view *views[] = {view_new(&topology_view), view_new(&slots_view),
				view_new(&events_view),   view_new(&node_view),
				view_new(&trends_view),   view_new(&last_failover_view),
				view_new(&problems_view)};
	static struct box places[COUNT(widths) * COUNT(heights)][3];
	struct world w = world_of(s);
	struct cells f = {0};

	for (enum fault fault = HEALTHY; fault < FAULTS; fault++) {
		add_fault(&w, s, fault);
		struct view_context c = context(&w);
		struct judged judged = {0};

		c.judged = &judged;
		c.node_id = id_at(&w, port_of(0, 0));
		health_deployment(w.m, only_deployment(&w), w.now, &judged.verdict);
		assert_true(fault == HEALTHY || judged.verdict.health >= HEALTH_WARNING);
		for (size_t i = 0; i < COUNT(places); i++) {
			int width = widths[i % COUNT(widths)], height = heights[i / COUNT(widths)];

			cells_read(
			    &f, draw_panes(views, COUNT(views), &c, height - HEADER_ROWS, width));
			judge_log(&f, &w);
			judge_servers(&f, &w);
			judge_places(&f, places[i], fault);
			REQUIRE(&f, s->sentinels || box_of(&f, "Slots"));
			REQUIRE(&f, fault == HEALTHY || width < 100 || height < 30 ||
					box_of(&f, "Problems"));
			REQUIRE(&f, fault != LAST_REPLICA ||
					shows_port(&f, box_of(&f, "Topology"),
						   port_of(s->masters - 1, s->replicas)));
		}
	}
	for (size_t i = 0; i < COUNT(views); i++)
		view_free(views[i]);
	free(f.text);
	world_end(&w);
}

static void the_dashboard_hides_nothing_beside_blank_rows(void **state)
{
	(void)state;
	for (size_t i = 0; i < COUNT(shapes); i++)
		judge_dashboards(&shapes[i]);
}

static void judge_fleet(const struct cells *f, const struct world *w)
{
	const struct box *table = box_of(f, "Fleet");

	judge_log(f, w);
	FOR_EACH_NODE(n, w->m, only_deployment(w)->id)
		if (!n->is_sentinel && !shows_port(f, table, n->addr.port))
			REQUIRE(f, blank_rows(f, table) == 0 &&
				       box_of(f, "Events")->height == LOG_ROWS);
}

/* If the table scrolls, one graph stays. */
static void judge_lag(const struct cells *f, const struct world *w)
{
	struct box table = *box_of(f, "Replication lag");
	int all = table.height;

	REQUIRE(f, rows_with(f, &table, "lag over time") == 1);
	while (rows_with(f, &table, "lag over time") > 0)
		table.height--;
	FOR_EACH_NODE(n, w->m, only_deployment(w)->id)
		if (node_role(w->m, n) == ROLE_REPLICA && !shows_port(f, &table, n->addr.port))
			REQUIRE(f, blank_rows(f, &table) == 0 && all - table.height <= 5);
}

static void judge_screens(const struct shape *s, const struct view_ops *ops,
			  void (*judge)(const struct cells *f, const struct world *w))
{
	struct view *v = view_new(ops);
	struct world w = world_of(s);
	struct cells f = {0};

	for (enum fault fault = HEALTHY; fault < FAULTS; fault++) {
		add_fault(&w, s, fault);
		const struct view_context c = context(&w);

		for (size_t i = 0; i < COUNT(heights); i++) {
			int width = widths[(i + fault) % COUNT(widths)];

			v->stale = true;
			cells_read(&f, draw_view(v, &c, heights[i] - HEADER_ROWS, width, true));
			judge(&f, &w);
			REQUIRE(&f, fault != LAST_REPLICA ||
					shows_port(&f, &f.boxes[0],
						   port_of(s->masters - 1,
							   ops == &fleet_view ? 0 : s->replicas)));
		}
	}
	view_free(v);
	free(f.text);
	world_end(&w);
}

static void the_fleet_hides_no_server_beside_blank_rows(void **state)
{
	(void)state;
	for (size_t i = 0; i < COUNT(shapes); i++)
		judge_screens(&shapes[i], &fleet_view, judge_fleet);
}

static void the_lag_screen_hides_no_replica_beside_blank_rows(void **state)
{
	(void)state;
	for (size_t i = 0; i < COUNT(shapes); i++)
		judge_screens(&shapes[i], &replication_view, judge_lag);
}

static void the_cursor_passes_listed_replicas_without_moving_a_row(void **state)
{
	struct world w = world_of(&(struct shape){6, 2, 3});
	const struct view_context c = context(&w);
	struct view *v = view_new(&topology_view);
	char *first = draw_view(v, &c, 14, 100, true);

	(void)state;
	while (v->ops->act(v, &c, CMD_DOWN) == EFFECT_REDRAW) {
		v->stale = true;
		char *text = draw_view(v, &c, 14, 100, true);

		assert_string_equal(text, first);
		free(text);
	}
	free(first);
	view_free(v);
	world_end(&w);
}

static void a_selected_replica_keeps_its_row_when_another_needs_it(void **state)
{
	struct world w = world_of(&(struct shape){6, 2, 3});
	const struct view_context c = context(&w);
	struct view *v = view_new(&topology_view);
	struct selection s = {0};

	(void)state;
	free(draw_view(v, &c, 10, 100, true));
	v->ops->act(v, &c, CMD_DOWN);
	link_refused(&w, port_of(5, 1));
	v->stale = true;
	free(draw_view(v, &c, 10, 100, true));
	v->ops->selection(v, &s);
	assert_int_equal(s.node_id, id_at(&w, port_of(0, 1)));
	view_free(v);
	world_end(&w);
}

static char *draw_again(struct view *v, struct world *w, int height, int width)
{
	const struct view_context c = context(w);

	v->stale = true;
	return draw_view(v, &c, height, width, true);
}

static void the_fleet_selects_the_master_of_a_replica_without_a_row(void **state)
{
	struct world w = world_of(&(struct shape){6, 2, 3});
	const struct view_context c = context(&w);
	const struct node *replica = model_node(w.m, id_at(&w, port_of(3, 2)));
	struct view *v = view_new(&fleet_view);
	struct selection s = {.group_id = replica->group_id, .node_id = replica->id};

	(void)state;
	v->ops->reveal(v, &s);
	view_rebuild(v, &c);
	free(draw_again(v, &w, 40, 100));
	v->ops->selection(v, &s);
	assert_int_equal(s.node_id, replica->id);
	assert_int_equal(s.deployment_id, replica->deployment_id);
	free(draw_again(v, &w, 14, 100));
	v->ops->selection(v, &s);
	assert_int_equal(s.node_id, 0);
	assert_int_equal(s.group_id, replica->group_id);
	view_free(v);
	world_end(&w);
}

static void a_sorted_table_lists_replicas_in_trouble_first(void **state)
{
	struct world w = world_of(&(struct shape){6, 2, 3});
	struct view *v = view_new(&topology_view);

	(void)state;
	link_refused(&w, port_of(4, 2));
	assert_true(v->ops->sort(v, "errors"));
	char *text = draw_again(v, &w, 10, 120);

	assert_has(text, "10402");
	assert_has(text, "err/sv");
	free(text);
	view_free(v);
	world_end(&w);
}

static void selecting_a_master_unfolds_nothing_if_all_servers_are_listed(void **state)
{
	struct world w = world_of(&(struct shape){3, 2, 3});
	const struct node *master = model_node(w.m, id_at(&w, port_of(1, 0)));
	struct view *v = view_new(&topology_view);
	char *before = draw_again(v, &w, 15, 120);

	(void)state;
	v->ops->reveal(v, &(struct selection){.group_id = master->group_id, .node_id = master->id});
	char *after = draw_again(v, &w, 15, 120);

	assert_string_equal(before, after);
	free(before);
	free(after);
	view_free(v);
	world_end(&w);
}

static void a_crowded_table_names_each_fault(void **state)
{
	static const struct view_ops *const views[] = {&fleet_view, &topology_view};
	const struct shape shape = {14, 2, 3};
	struct world w = world_of(&shape);

	(void)state;
	for (int g = 0; g < shape.masters; g++)
		link_refused(&w, port_of(g, 2));
	w.now += 25000;
	for (size_t i = 0; i < COUNT(views); i++)
		for (int width = 100; width <= 130; width += 5) {
			struct view *v = view_new(views[i]);
			char *text = draw_again(v, &w, 13, width);

			assert_has(text, "10602 down");
			free(text);
			view_free(v);
		}
	world_end(&w);
}

static void words_keep_their_distance_from_a_long_verdict(void **state)
{
	struct world w = world_of(&(struct shape){14, 2, 3});
	struct view *v = view_new(&topology_view);

	(void)state;
	fail_over(&w, 0);
	w.now += 20000;
	char *text = draw_again(v, &w, 13, 200);

	assert_has(text, "may fail  ");
	free(text);
	view_free(v);
	world_end(&w);
}

static void long_names_leave_room_for_the_rates(void **state)
{
	static const struct view_ops *const views[] = {&fleet_view, &topology_view};
	const struct host_set hosts = {{"10.0.0.1", "10.0.0.2", "10.0.0.3"}};
	struct world w = world_on_hosts(&hosts);
	char name[64];

	(void)state;
	for (int i = 0; i < 3; i++) {
		text_format(name, sizeof(name), "payments-production-sessions-cache-redis-node-%d",
			    i);
		apply_local_facts(&w, ASK_HOST_NAME, id_of(&w, hosts.names[i], 6379),
				  (union local_facts){.host_name = name});
	}
	for (size_t i = 0; i < COUNT(views); i++) {
		struct view *v = view_new(views[i]);
		char *text = draw_again(v, &w, 30, 120);

		assert_has(text, "evict/s");
		assert_has(text, "node-0");
		assert_has(text, "node-2");
		free(text);
		view_free(v);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_dashboard_hides_nothing_beside_blank_rows),
	    cmocka_unit_test(the_fleet_hides_no_server_beside_blank_rows),
	    cmocka_unit_test(the_lag_screen_hides_no_replica_beside_blank_rows),
	    cmocka_unit_test(the_cursor_passes_listed_replicas_without_moving_a_row),
	    cmocka_unit_test(a_selected_replica_keeps_its_row_when_another_needs_it),
	    cmocka_unit_test(the_fleet_selects_the_master_of_a_replica_without_a_row),
	    cmocka_unit_test(a_sorted_table_lists_replicas_in_trouble_first),
	    cmocka_unit_test(selecting_a_master_unfolds_nothing_if_all_servers_are_listed),
	    cmocka_unit_test(a_crowded_table_names_each_fault),
	    cmocka_unit_test(words_keep_their_distance_from_a_long_verdict),
	    cmocka_unit_test(long_names_leave_room_for_the_rates),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
