/* The map, and what it must have in common with the other screens. */
#include "config.h"

#include "base/buf.h"
#include "base/clock.h"
#include "tests/unit/helpers/worlds.h"

enum { ZONES = 3, HOSTS_PER_ZONE = 6 };

static uint32_t node_in_zone(const struct world *w, int zone, int host)
{
	char address[32];

	snprintf(address, sizeof(address), "10.0.%d.%d", zone, host);
	return find_at(w, address, 7001)->id;
}

/* The first `lost` hosts of zone 0 stop answering. */
static struct world zoned_cluster(int lost)
{
	struct world w = world_new();
	struct buf nodes = BUF_INIT;

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 0, "");
	buf_addstr(&nodes, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383"));
	for (int i = 0; i < ZONES * HOSTS_PER_ZONE; i++)
		buf_addf(&nodes, "f%039d 10.0.%d.%d:7001@17001 slave%s " CID1 " 0 0 1 connected\n",
			 i, i / HOSTS_PER_ZONE, i % HOSTS_PER_ZONE, i < lost ? ",fail?" : "");
	cluster_nodes(&w, 7001, buf_str(&nodes));
	buf_free(&nodes);
	for (int i = 0; i < ZONES * HOSTS_PER_ZONE; i++) {
		uint32_t id = node_in_zone(&w, i / HOSTS_PER_ZONE, i % HOSTS_PER_ZONE);

		link_state(&w, id, LINK_UP, NULL);
		infof(&w, id, INFO_HEAD "availability_zone:z%d\r\nrole:slave\r\n", "cluster", i + 1,
		      i / HOSTS_PER_ZONE);
		if (i < lost)
			link_state(&w, id, LINK_FAILED, "no connection within 2 s");
	}
	tick(&w, 1000);
	return w;
}

static void hosts_fold_into_zones_unless_few_have_a_problem(void **state)
{
	static const struct {
		int lost;
		const char *box, *line;
	} cases[] = {{0, "zone z0  6 hosts", "6 servers up"},
		     {1, "10.0.0.0  zone z0", "5 servers up"},
		     {HOSTS_PER_ZONE, "SILENT", "6 servers silent"}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = zoned_cluster(cases[i].lost);
		char *text = draw_fresh(&map_view, &w, "", 19, 80);

		assert_has(text, cases[i].box);
		assert_has(text, cases[i].line);
		assert_lacks(text, "10.0.1.1");
		free(text);
		for (int size = 1; size < 30; size += 4)
			free(draw_fresh(&map_view, &w, "no match", size, 2 * size));
		world_end(&w);
	}
}

static void hosts_unfold_where_there_is_room(void **state)
{
	struct world w = zoned_cluster(0);
	char *text = draw_fresh(&map_view, &w, "", 55, 200);

	(void)state;
	assert_has(text, "10.0.0.0  zone z0");
	assert_has(text, "10.0.2.5  zone z2");
	assert_has(text, "from \\ to");
	assert_lacks(text, "6 hosts");
	free(text);
	world_end(&w);
}

static struct world replaced_master(void)
{
	struct world w = shown_set();
	struct sentinel_instance master =
	    shown_instance("mymaster", "10.0.0.2", 6379, SFLAG_MASTER);

	kill_master(&w);
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5900000, "");
	master.config_epoch = 99;
	for (int s = 0; s < 3; s++)
		listed(&w, ASK_SENTINEL_MASTERS, id_of(&w, "10.0.0.9", 26379 + s), NULL, &master,
		       1);
	tick(&w, 1000);
	return w;
}

static void screens_agree_on_a_replaced_master(void **state)
{
	const struct view_ops *const screens[] = {&topology_view, &map_view, &nodes_view};
	struct world w = replaced_master();

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		char *text = draw_fresh(screens[i], &w, "", 19, 80);

		assert_has(text, "old master down");
		if (screens[i] == &nodes_view)
			assert_has(text, "ops/s  memory");
		free(text);
	}
	world_end(&w);
}

static void a_failover_of_an_earlier_day_has_its_date(void **state)
{
	const struct view_ops *const screens[] = {&events_view, &failovers_view,
						  &last_failover_view};
	struct world w = replaced_master();
	struct view_context c = context(&w);
	char day[CLOCK_ISO_BYTES];

	(void)state;
	clock_format_day_hms(c.wall_ms, day)[strlen("YYYY-MM-DD ")] = '\0';
	for (int days = 0; days < 2; days++, c.wall_ms += 86400000)
		for (size_t i = 0; i < 3; i++) {
			struct view *v = view_new(screens[i]);
			char *text = draw_view(v, &c, 19, 80, false);

			assert_int_equal(strstr(text, day + strlen("YYYY-")) != NULL, days);
			free(text);
			view_free(v);
		}
	world_end(&w);
}

static void nine_nodes_are_sorted_and_fit_six_rows(void **state)
{
	struct world w = many_shards(3, "");
	struct buf nodes = BUF_INIT;
	char *rows, *map, port[16];
	const char *at;

	(void)state;
	buf_addf(&nodes, "%040d 127.0.0.1:20000@30000 myself,master - 0 0 1 connected 0-5460\n", 1);
	for (int i = 8; i >= 3; i--)
		buf_addf(&nodes, "%040d 127.0.0.1:%d@1 slave %040d 0 0 1 connected\n", i + 1,
			 20000 + i, i % 3 + 1);
	cluster_nodes(&w, 20000, buf_str(&nodes));
	buf_free(&nodes);
	tick(&w, 1000);
	rows = draw_fresh(&topology_view, &w, "", 8, 80);
	at = map = draw_fresh(&map_view, &w, "", 19, 80);
	assert_lacks(rows, "+");
	assert_has(line_with(rows, "20000"), "2/2");
	for (int i = 0; i < 9; i++) {
		snprintf(port, sizeof(port), "%d", 20000 + i);
		if (i < 3)
			assert_has(rows, port);
		assert_has(at, port);
		at = strstr(at, port);
	}
	free(rows);
	free(map);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(hosts_unfold_where_there_is_room),
	    cmocka_unit_test(hosts_fold_into_zones_unless_few_have_a_problem),
	    cmocka_unit_test(screens_agree_on_a_replaced_master),
	    cmocka_unit_test(a_failover_of_an_earlier_day_has_its_date),
	    cmocka_unit_test(nine_nodes_are_sorted_and_fit_six_rows),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
