/* The map of a deployment that is too large for a box per host. */
#include "config.h"

#include "base/buf.h"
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

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(hosts_fold_into_zones_unless_few_have_a_problem),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
