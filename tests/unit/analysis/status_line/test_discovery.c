/* The status line during discovery. */
#include "tests/unit/helpers/told.h"

#include "analysis/status_line/discovery.h"

static struct headline shown(struct world *w)
{
	struct headline h = line_of(w);

	discovery_replace_headline(w->m, only_deployment(w), &h);
	return h;
}

/* A Sentinel has named its master, which has not replied yet. */
static struct world first_reply(void)
{
	struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = world_new();

	target(&w, 26001);
	assert_string_equal(shown(&w).text, "0 of 1 server");
	link_up(&w, 26001);
	infof(&w, id_at(&w, 26001), INFO_HEAD, "sentinel", 26001);
	assert_string_equal(shown(&w).state, "CONNECTING");
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &master, 1);
	return w;
}

static void discovery_lasts_until_members_are_listed(void **state)
{
	struct world w = first_reply();

	(void)state;
	assert_string_equal(shown(&w).text, "1 of 2 servers");
	assert_string_equal(shown(&w).todo, "");
	link_up(&w, 21001);
	master_info_with(&w, "");
	assert_true(discovery_is_running(w.m));
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", NULL, 0);
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", NULL, 0);
	assert_false(discovery_is_running(w.m));
	assert_string_equal(shown(&w).text, line_of(&w).text);
	world_end(&w);
}

static void discovery_never_hides_an_outage(void **state)
{
	struct headline critical = {.health = HEALTH_CRITICAL};
	struct world w = first_reply();

	(void)state;
	assert_false(discovery_replace_headline(w.m, only_deployment(&w), &critical));
	link_refused(&w, 21001);
	assert_true(discovery_is_running(w.m));
	assert_string_equal(shown(&w).text, line_of(&w).text);
	world_end(&w);
}

static void unreachable_target_ends_discovery(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 26001);
	link_refused(&w, 26001);
	assert_false(discovery_is_running(w.m));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(discovery_lasts_until_members_are_listed),
	    cmocka_unit_test(discovery_never_hides_an_outage),
	    cmocka_unit_test(unreachable_target_ends_discovery),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
