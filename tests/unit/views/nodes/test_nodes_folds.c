/* Tests grouping in the node table, with 200 nodes of which one node or one rack is down. */
#include "config.h"

#include <stdlib.h>

#include "tests/unit/helpers/observe.h"
#include "views/view.h"

#include "tests/unit/helpers/headless.h"

#define RACKS          5
#define NODES_PER_RACK 40

/* A cluster of masters only. The third octet of an address is the rack. */
static struct world racks_world(void)
{
	struct world w = world_new();
	struct buf text = BUF_INIT;
	const struct node *n;
	size_t cursor = 0;

	for (int i = 0; i < RACKS * NODES_PER_RACK; i++)
		buf_addf(&text, "%040d 10.0.%d.%d:6379@16379 %smaster - 0 0 %d connected %d-%d\n",
			 i + 1, i / NODES_PER_RACK, i % NODES_PER_RACK, i == 0 ? "myself," : "",
			 i + 1, i * 81,
			 i == RACKS * NODES_PER_RACK - 1 ? SLOT_COUNT - 1 : i * 81 + 80);
	target_host(&w, "10.0.0.0", 6379);
	link_state(&w, find_at(&w, "10.0.0.0", 6379)->id, LINK_UP, NULL);
	struct observation o = observe(&w, ASK_CLUSTER_NODES, find_at(&w, "10.0.0.0", 6379)->id);
	struct cluster_nodes_facts f;
	struct cluster_scratch scratch = {0};
	assert_true(cluster_nodes_parse(&f, &scratch, text.data, text.len));
	o.u.cluster_nodes = &f;
	apply(&w, &o);
	cluster_scratch_done(&scratch);
	buf_free(&text);
	while ((n = model_next_node(w.m, &cursor))) {
		link_state(&w, n->id, LINK_UP, NULL);
		info_master_as(&w, n->id, "cluster", (int)n->id, 100, "");
	}
	return w;
}

static void fail_host(struct world *w, int rack, int host)
{
	char name[32];

	snprintf(name, sizeof(name), "10.0.%d.%d", rack, host);
	link_state(w, find_at(w, name, 6379)->id, LINK_LOST, "Connection refused");
}

static struct view_context context(const struct world *w)
{
	return (struct view_context){.model = w->m,
				     .now_ms = w->now,
				     .live_now_ms = w->now,
				     .interval_ms = 1000,
				     .deployment_id = only_deployment(w)->id,
				     .notice = "",
				     .log_error = ""};
}

/* Returns the drawn screen; the caller frees it. */
static char *draw(struct view *v, const struct world *w)
{
	struct view_context c = context(w);
	struct screen *s = open_headless(80, 20, false);
	struct pane p = pane_whole(s);
	struct buf out = BUF_INIT;

	assert_true(screen_frame_begin(s));
	v->ops->rebuild(v, &c);
	view_draw(v, &c, &p, true);
	screen_frame_end(s);
	screen_dump(s, &out, false);
	screen_close(s);
	return out.data;
}

static void assert_draws(struct view *v, const struct world *w, const char *const *texts)
{
	char *frame = draw(v, w);
	const char *at = frame;

	for (; at && *texts; texts++) {
		at = strstr(at, *texts);
		if (!at)
			fail_msg("no \"%s\", in that order, in\n%s", *texts, frame);
	}
	assert_non_null(at);
	free(frame);
}

#define DRAWS(v, w, ...) assert_draws(v, w, (const char *const[]){__VA_ARGS__, NULL})

static void command(struct view *v, const struct world *w, enum command cmd)
{
	struct view_context c = context(w);

	v->ops->act(v, &c, cmd);
}

static void failed_rack_is_listed_first_and_expands(void **state)
{
	struct world w = racks_world();
	struct view *v = view_new(&nodes_view);
	struct selection selected = {0};

	(void)state;
	DRAWS(v, &w, "200 nodes by zone", "+ 10.0.0.*", "40 up", "+ 10.0.4.*");
	for (int i = 0; i < NODES_PER_RACK; i++)
		fail_host(&w, 3, i);
	w.now += 7000;
	DRAWS(v, &w, "+ 10.0.3.*", "ALL 40 DOWN for 7 s", "+ 10.0.0.*", "40 up");
	assert_int_equal(v->list.count, RACKS);
	nodes_view.selection(v, &selected);
	assert_int_equal(selected.node_id, 0);
	command(v, &w, CMD_ENTER);
	DRAWS(v, &w, "- 10.0.3.*", "10.0.3.0", "lost 7 s", "10.0.3.1");
	assert_int_equal(v->list.count, RACKS + NODES_PER_RACK);
	command(v, &w, CMD_ENTER);
	DRAWS(v, &w, "+ 10.0.3.*", "+ 10.0.0.*");
	view_free(v);
	world_end(&w);
}

static void collapsed_group_shows_its_failed_node(void **state)
{
	struct world w = racks_world();
	struct view *v = view_new(&nodes_view);

	(void)state;
	fail_host(&w, 2, 17);
	w.now += 3000;
	DRAWS(v, &w, "+ 10.0.2.*", "1 of 40 down", "10.0.2.17", "lost 3 s", "+ 10.0.0.*");
	view_set_filter(v, "10.0.4.3");
	DRAWS(v, &w, "11 of 200 nodes", "- 10.0.4.*", "10.0.4.3", "10.0.4.30");
	assert_int_equal(v->list.count, 12);
	view_free(v);
	world_end(&w);
}

static void nodes_can_be_grouped_by_health_or_host(void **state)
{
	struct world w = racks_world();
	struct view *v = view_new(&nodes_view);

	(void)state;
	fail_host(&w, 2, 17);
	assert_true(nodes_view.by(v, "health"));
	DRAWS(v, &w, "by health", "ALL 1 DOWN", "199 up");
	command(v, &w, CMD_BY);
	DRAWS(v, &w, "200 nodes ", "10.0.2.17");
	assert_int_equal(v->list.count, RACKS * NODES_PER_RACK);
	assert_true(nodes_view.by(v, "host"));
	DRAWS(v, &w, "by host", "+ 10.0.2.17 ");
	assert_false(nodes_view.by(v, "colour"));
	view_free(v);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(failed_rack_is_listed_first_and_expands),
	    cmocka_unit_test(collapsed_group_shows_its_failed_node),
	    cmocka_unit_test(nodes_can_be_grouped_by_health_or_host),
	};

	if (!headless_ready())
		return 77;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
