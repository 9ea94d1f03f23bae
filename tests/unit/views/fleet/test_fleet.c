/* The fleet: the masters of all deployments, the worst first. */
#include "config.h"

#include "tests/unit/helpers/worlds.h"
#include "views/master_name.h"
#include "views/topology/topology.h"

/* A plain set of one master and one replica, named by the master's address. */
static void plain_set(struct world *w, int n)
{
	char host[32], replica[160];

	snprintf(host, sizeof(host), "10.%d.%d.1", 1 + n / 200, n % 200);
	target_host(w, host, 6379);
	link_state(w, id_of(w, host, 6379), LINK_UP, NULL);
	snprintf(replica, sizeof(replica),
		 "slave0:ip=10.%d.%d.2,port=6379,state=online,offset=4999,lag=0\r\n", 1 + n / 200,
		 n % 200);
	shown_master(w, id_of(w, host, 6379), "standalone", 1000 + n, 5000, replica);
}

static struct world plain_world(int count)
{
	struct world w = world_new();

	for (int i = 0; i < count; i++)
		plain_set(&w, i);
	return w;
}

static void lose(struct world *w, int n)
{
	char host[32];

	snprintf(host, sizeof(host), "10.%d.%d.1", 1 + n / 200, n % 200);
	link_state(w, id_of(w, host, 6379), LINK_FAILED, "connection refused");
}

static uint32_t deployment_of(struct world *w, int n)
{
	char host[32];

	snprintf(host, sizeof(host), "10.%d.%d.1", 1 + n / 200, n % 200);
	return model_node(w->m, id_of(w, host, 6379))->deployment_id;
}

static struct view_settings settings_of(const void *owner, uint32_t deployment_id)
{
	const uint32_t *guarded = owner;
	bool is = deployment_id == *guarded;

	return (struct view_settings){.label = is ? "PROD" : NULL, .read_only = is};
}

static struct view *fleet_new(const struct view_context *c)
{
	struct view *v = view_new(&fleet_view);

	v->ops->rebuild(v, c);
	return v;
}

static uint32_t selected_in(const struct view *v)
{
	struct selection s = {0};

	v->ops->selection(v, &s);
	return s.deployment_id;
}

/* Returns the deployment of that row. */
static uint32_t row_at(const struct view *v, size_t index)
{
	return topology_of(v)->rows[index].deployment_id;
}

static void test_every_size(void **state)
{
	static const int counts[] = {0, 1, 3, 256};

	(void)state;
	for (size_t i = 0; i < 4; i++) {
		struct world w = plain_world(counts[i]);
		struct view_context c;
		struct view *v;

		if (counts[i] > 1)
			lose(&w, 1);
		c = context(&w);
		v = fleet_new(&c);
		assert_int_equal(v->list.count, counts[i]);
		for (size_t k = 0; k < SIZES; k++)
			for (int ascii = 0; ascii < 2; ascii++)
				free(draw_view(v, &c, sizes[k][0], sizes[k][1], ascii));
		view_free(v);
		model_free(w.m);
	}
}

/* Health, then the name, so that rows hold still. */
static void test_worst_first(void **state)
{
	static const int order[] = {1, 2, 0, 3};
	struct world w = plain_world(4);

	(void)state;
	lose(&w, 2);
	w.now += 7000;
	lose(&w, 1);
	w.now += 4000;
	const struct view_context c = context(&w);
	struct view *v = fleet_new(&c);

	for (size_t i = 0; i < 4; i++)
		assert_int_equal(row_at(v, i), deployment_of(&w, order[i]));
	char *text = draw_view(v, &c, 24, 160, false);

	assert_has(line_with(text, "✖ 10.1.2.1:6379"), "11 s");
	assert_has(line_with(text, "✖ 10.1.1.1:6379"), "4 s");
	assert_has(line_with(text, "10.1.0.1:6379"), "1/1");
	assert_has(strstr(text, "Events of all deployments"), "10.1.1.1:6379: ");
	free(text);
	/* A dead master has no figures, so its words have their room. */
	text = draw_view(v, &c, 24, 80, false);
	assert_has(line_with(text, "✖ 10.1.2.1:6379"), "down 11 s");
	v->ops->act(v, &c, CMD_DOWN); /* its replica */
	assert_int_equal(selected_in(v), deployment_of(&w, 1));
	v->ops->act(v, &c, CMD_DOWN);
	assert_int_equal(selected_in(v), deployment_of(&w, 2));
	free(text);
	view_free(v);
	model_free(w.m);
}

static void test_selection_stays(void **state)
{
	struct world w = plain_world(5);
	struct view_context c = context(&w);
	struct view *v = fleet_new(&c);
	uint32_t chosen;

	(void)state;
	v->ops->act(v, &c, CMD_BOTTOM);
	chosen = selected_in(v);
	assert_int_equal(chosen, deployment_of(&w, 4));
	lose(&w, 4); /* it rises to the top */
	c = context(&w);
	v->ops->rebuild(v, &c);
	assert_int_equal(row_at(v, 0), chosen);
	assert_int_equal(selected_in(v), chosen);
	v->ops->act(v, &c, CMD_SORT_NEXT);
	view_rebuild(v, &c);
	assert_int_equal(selected_in(v), chosen);
	assert_int_equal(v->ops->act(v, &c, CMD_ENTER), EFFECT_OPEN_DEPLOYMENT);
	view_free(v);
	model_free(w.m);
}

static void test_sort_and_filter(void **state)
{
	struct world w = plain_world(12);
	struct view_context c;
	struct view *v;
	char *text;

	(void)state;
	lose(&w, 7);
	c = context(&w);
	v = fleet_new(&c);
	assert_true(v->ops->sort(v, "name"));
	view_rebuild(v, &c);
	assert_int_equal(row_at(v, 0), deployment_of(&w, 0));
	assert_int_equal(row_at(v, 11), deployment_of(&w, 11)); /* 2 before 11 */
	assert_true(v->ops->sort(v, "name"));                     /* again: the other way round */
	view_rebuild(v, &c);
	assert_int_equal(row_at(v, 0), deployment_of(&w, 11));
	assert_false(v->ops->sort(v, "colour"));
	for (size_t i = 0; v->ops->columns[i]; i++)
		assert_true(v->ops->sort(v, v->ops->columns[i]));
	view_set_filter(v, "critical");
	v->ops->rebuild(v, &c);
	assert_int_equal(v->list.count, 1);
	assert_int_equal(selected_in(v), deployment_of(&w, 7));
	view_set_filter(v, "no such thing");
	v->ops->rebuild(v, &c);
	assert_int_equal(v->list.count, 0);
	text = draw_view(v, &c, 10, 40, false);
	assert_has(text, "nothing matches the filter");
	free(text);
	assert_int_equal(v->ops->act(v, &c, CMD_ENTER), EFFECT_NONE); /* the program says why */
	assert_int_equal(v->ops->act(v, &c, CMD_BACK), EFFECT_REDRAW);
	view_free(v);
	model_free(w.m);
}

/* Which one must not be touched is seen without opening it. */
static void test_settings_are_marked(void **state)
{
	struct world w = plain_world(3);
	struct view_context c = context(&w);
	uint32_t guarded = deployment_of(&w, 1);
	struct view *v;
	char *text;

	(void)state;
	c.settings = settings_of;
	c.settings_owner = &guarded;
	v = fleet_new(&c);
	for (int width = 40; width <= 200; width += 40) {
		text = draw_view(v, &c, 12, width, false);
		assert_has(line_with(text, "1.1:6379"), " RO ");
		if (width >= 80)
			assert_has(line_with(text, "1.1:6379"), "PROD");
		assert_lacks(line_with(text, "0.1:6379"), " RO ");
		free(text);
	}
	view_set_filter(v, "read-only");
	v->ops->rebuild(v, &c);
	assert_int_equal(v->list.count, 2); /* the master and its replica */
	assert_int_equal(row_at(v, 1), guarded);
	view_free(v);
	model_free(w.m);
}

static void test_loading_replica_is_not_counted(void **state)
{
	struct world s = shown_set();

	(void)state;
	kill_master(&s);
	info_replica_as(&s, id_of(&s, "10.0.0.2", 6379), "standalone", 77, "10.0.0.1", 6379, 1,
			"master_link_status:down\r\nloading:1\r\n");
	char *text = draw_fresh(&fleet_view, &s, "", 12, 80);

	assert_has(line_with(text, "✖ mymaster"), " 2/3 ");
	free(text);
	model_free(s.m);
}

static void test_kinds(void **state)
{
	struct world s = shown_set(), cl = shown_cluster("master,fail", " 5461-10922", false);
	char *text = draw_fresh(&fleet_view, &s, "", 12, 80);

	(void)state;
	assert_has(line_with(text, "mymaster"), "10.0.0.1");
	assert_has(line_with(text, "mymaster"), "3/3  ok* ");
	assert_has(line_with(text, "mymaster"), "7.3 s");
	free(text);
	kill_master(&s);
	text = draw_fresh(&fleet_view, &s, "", 12, 80);
	assert_has(line_with(text, "✖ mymaster"), "running");
	free(text);
	text = draw_fresh(&fleet_view, &cl, "", 12, 170);
	assert_has(line_with(text, "cluster/A"), "7000");
	assert_has(line_with(text, "✖ cluster/C"), "7002");
	free(text);
	model_free(s.m);
	model_free(cl.m);
}

static void a_large_cluster_folds_except_for_its_faults(void **state)
{
	struct world w = many_shards(30, "");

	(void)state;
	for (int port = 20000; port < 20030; port++)
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
	char *text = draw_fresh(&fleet_view, &w, "", 12, 120);

	assert_has(text, "30 shards");
	assert_has(text, "cluster/20008");
	assert_lacks(text, "cluster/20009");
	free(text);
	text = draw_fresh(&fleet_view, &w, "20021", 12, 120);
	assert_has(text, "cluster/20021");
	free(text);
	link_refused(&w, 20027);
	text = draw_fresh(&fleet_view, &w, "", 12, 120);
	assert_has(text, "✖ cluster/20027");
	assert_lacks(text, "cluster/20021");
	free(text);
	world_end(&w);
}

/* Nobody has moved the cursor, and another master becomes the busiest. */
static void a_sorted_table_keeps_the_master_under_the_cursor(void **state)
{
	struct world w = plain_world(3);
	const struct view_context c = context(&w);
	struct view *v = fleet_new(&c);

	(void)state;
	assert_true(v->ops->sort(v, "ops"));
	view_rebuild(v, &c);
	uint32_t first = selected_in(v);

	lose(&w, 0);
	view_rebuild(v, &c);
	assert_int_equal(first, deployment_of(&w, 0));
	assert_int_equal(row_at(v, 2), first);
	assert_int_equal(selected_in(v), first);
	view_free(v);
	model_free(w.m);
}

static void an_order_without_a_visible_title_is_named(void **state)
{
	static const char *const shown[][2] = {
	    {"clients", "Fleet  by clients"}, {"name", "Fleet  by name"}, {"ops", "Fleet ─"}};
	struct world w = plain_world(3);
	const struct view_context c = context(&w);
	struct view *v = fleet_new(&c);

	(void)state;
	for (size_t i = 0; i < sizeof(shown) / sizeof(shown[0]); i++) {
		assert_true(v->ops->sort(v, shown[i][0]));
		view_rebuild(v, &c);
		char *text = draw_view(v, &c, 19, 80, false);

		assert_has(text, shown[i][1]);
		free(text);
	}
	view_free(v);
	model_free(w.m);
}

static void a_master_is_found_from_another_deployment(void **state)
{
	struct world w = shown_set();
	size_t count;

	(void)state;
	plain_set(&w, 0);
	assert_string_equal(master_by_name(w.m, deployment_of(&w, 0), "mymaster", &count)->name, "mymaster");
	assert_int_equal(count, 1);
	assert_null(master_by_name(w.m, deployment_of(&w, 0), "my", &count));
	model_free(w.m);
}

static void the_arrow_of_the_order_cuts_no_title(void **state)
{
	struct world w = plain_world(3);
	const struct view_context c = context(&w);
	struct view *v = fleet_new(&c);

	(void)state;
	assert_true(v->ops->sort(v, "ops"));
	char *text = draw_view(v, &c, 20, 80, false);

	assert_has(text, " lag ops/s▼ ");
	free(text);
	view_free(v);
	model_free(w.m);
}

static void a_deployments_row_names_its_problem(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	link_lost(&w, 26003);
	w.now += 4000;
	struct view_context c = context(&w);
	struct view *v = fleet_new(&c);
	char *text = draw_view(v, &c, 20, 80, false);

	assert_has(text, "26003");
	free(text);
	view_free(v);
	model_free(w.m);
}

static void a_master_that_reconnects_has_its_groups_health(void **state)
{
	struct world w = plain_world(1);
	struct verdict verdict;

	(void)state;
	link_state(&w, id_of(&w, "10.1.0.1", 6379), LINK_LOST, "connection closed by the server");
	struct view_context c = context(&w);
	struct view *v = fleet_new(&c);

	topology_fill_all(topology_of(v), &c);
	health_group(w.m, model_group(w.m, topology_of(v)->rows[0].group_id), c.now_ms, &verdict);
	assert_int_equal(verdict.health, HEALTH_WARNING);
	assert_int_equal(topology_of(v)->rows[0].health, HEALTH_WARNING);
	view_free(v);
	model_free(w.m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_every_size),      cmocka_unit_test(test_worst_first),
	    cmocka_unit_test(a_large_cluster_folds_except_for_its_faults),
cmocka_unit_test(a_sorted_table_keeps_the_master_under_the_cursor),
	    cmocka_unit_test(an_order_without_a_visible_title_is_named),
cmocka_unit_test(a_master_is_found_from_another_deployment), cmocka_unit_test(test_selection_stays),
	    cmocka_unit_test(test_sort_and_filter), cmocka_unit_test(test_settings_are_marked),
	    cmocka_unit_test(test_loading_replica_is_not_counted),
	    cmocka_unit_test(test_kinds),
	    cmocka_unit_test(a_master_that_reconnects_has_its_groups_health),
	    cmocka_unit_test(a_deployments_row_names_its_problem),
	    cmocka_unit_test(the_arrow_of_the_order_cuts_no_title),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
