/* Which events get a row on the screen. The log itself keeps all of them. */
#include "config.h"

#include "tests/unit/helpers/worlds.h"

static const int ports[] = {21001, 21002, 21003, 26001, 26002, 26003};
#define SERVERS (sizeof(ports) / sizeof(ports[0]))

static int count_in(struct view_context c, int height, const char *word)
{
	struct view *v = view_new(&events_view);
	char *text = draw_view(v, &c, height, 80, false);
	int count = 0;

	for (const char *at = text; (at = strstr(at, word)); at++)
		count++;
	free(text);
	view_free(v);
	return count;
}

static int on_screen(const struct world *w, const char *word)
{
	struct view_context c = context(w);

	c.dashboard = false;
	return count_in(c, 40, word);
}

static int on_dashboard(const struct world *w, const char *word)
{
	struct view_context c = context(w);

	c.dashboard = true;
	return count_in(c, 6, word);
}

static void only_the_first_login_is_minor(void **state)
{
	struct world w = world_new();
	uint32_t id = target(&w, 21001);

	(void)state;
	link_state(&w, id, LINK_AUTH_ERROR, "NOAUTH");
	assert_int_equal(on_screen(&w, "link-lost"), 0);
	tick(&w, 5000);
	link_up(&w, 21001);
	info_master(&w, 21001, 0, "");
	assert_int_equal(on_screen(&w, "link-lost"), 0);
	assert_int_equal(on_screen(&w, "outage"), 0);
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), 1);
	assert_int_equal(events_of(&w, EVENT_LINK_BACK), 1);
	link_state(&w, id, LINK_AUTH_ERROR, "WRONGPASS");
	assert_int_equal(on_screen(&w, "+link-lost"), 1);
	world_end(&w);
}

/* The announced address is unreachable, and the target can be matched to it only after the login. */
static void login_through_a_forwarded_port_is_minor(void **state)
{
	struct world w = world_new();
	uint32_t sentinel = target_host(&w, "here", 26379),
		 forwarded = target_host(&w, "here", 6379);
	struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);

	(void)state;
	snprintf(master.run_id, ID_BYTES, "%040d", 21001);
	link_state(&w, sentinel, LINK_UP, NULL);
	info_sentinel(&w, sentinel, 26001);
	link_state(&w, forwarded, LINK_AUTH_ERROR, "NOAUTH");
	listed(&w, ASK_SENTINEL_MASTERS, sentinel, NULL, &master, 1);
	link_lost(&w, 21001);
	tick(&w, 5000);
	link_state(&w, forwarded, LINK_UP, NULL);
	infof(&w, forwarded, INFO_HEAD "# Replication\r\nrole:master\r\n", "standalone", 21001);
	assert_int_equal(find_at(&w, "here", 6379)->id, id_at(&w, 21001));
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), 2);
	assert_int_equal(on_screen(&w, "link-lost"), 0);
	link_lost(&w, 21001);
	assert_int_equal(on_screen(&w, "+link-lost"), 1);
	world_end(&w);
}

static void failed_tunnel_has_one_row(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	for (size_t i = 0; i < SERVERS; i++) {
		assert_int_equal(on_screen(&w, "+link-lost"), i);
		link_lost(&w, ports[i]);
	}
	assert_int_equal(on_screen(&w, "+link-lost"), 1);
	assert_int_equal(on_dashboard(&w, "connections to 6 servers"), 1);
	tick(&w, 5000);
	for (size_t i = 0; i < SERVERS; i++)
		link_up(&w, ports[i]);
	assert_int_equal(on_screen(&w, "-link-lost"), 1);
	assert_int_equal(on_screen(&w, "reaches 6 servers again"), 1);
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), SERVERS);
	assert_int_equal(events_of(&w, EVENT_LINK_BACK), SERVERS);
	world_end(&w);
}

static void quorum_check_has_one_row_with_its_result(void **state)
{
	struct world w = sentinel_world();
	struct action_facts a = {
	    1, ACTION_SENT, "ckquorum", "mymaster", "SENTINEL CKQUORUM mymaster", "root", ""};
	struct observation o = observe(&w, ASK_ACTION, id_at(&w, 26001));

	(void)state;
	o.u.action = &a;
	apply(&w, &o);
	a.stage = ACTION_VERIFIED;
	a.outcome = "Quorum reached: 3 of 3 Sentinels can vote, 2 needed.";
	apply(&w, &o);
	assert_int_equal(on_screen(&w, "+action"), 1);
	assert_int_equal(on_screen(&w, "mymaster: Quorum reached"), 1);
	assert_int_equal(events_of(&w, EVENT_ACTION), 2);
	world_end(&w);
}

static void later_incident_displaces_the_failover(void **state)
{
	const char *replica = "slave 127.0.0.1:21003 127.0.0.1 21003 @ mymaster 127.0.0.1 21002";
	struct world w = sentinel_world();

	(void)state;
	message(&w, 26001, "+sdown", ABOUT_MASTER);
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	message(&w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	assert_int_equal(on_dashboard(&w, "+sdown"), 1);
	w.now += 20000;
	link_lost(&w, 21003);
	w.now += 5000;
	message(&w, 26001, "+sdown", replica);
	w.now += 3000;
	link_up(&w, 21003);
	message(&w, 26001, "-sdown", replica);
	assert_int_equal(on_dashboard(&w, "-sdown"), 1);
	world_end(&w);
}

static void only_the_demo_suggests_a_kill(void **state)
{
	struct world w = sentinel_world();
	struct view_context c = context(&w);

	(void)state;
	assert_int_equal(count_in(c, 6, "Press K to crash"), 0);
	c.is_demo = true;
	assert_int_equal(count_in(c, 6, "Press K to crash"), 1);
	world_end(&w);
}

static void a_newer_event_folds_the_failover(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	message(&w, 26001, "+sdown", ABOUT_MASTER);
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	message(&w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	message(&w, 26001, "+failover-end", ABOUT_MASTER);
	assert_int_equal(on_dashboard(&w, "+odown") + on_dashboard(&w, "+promoted-slave"), 2);
	w.now += 6000;
	message(&w, 26002, "+reset-master", ABOUT_MASTER);
	assert_int_equal(on_dashboard(&w, "+reset-master"), 1);
	assert_int_equal(on_dashboard(&w, "+sdown") + on_dashboard(&w, "+odown"), 2);
	assert_int_equal(on_dashboard(&w, "+promoted-slave 21002 replaced 21001"), 1);
	message(&w, 26002, "+tilt", "#tilt mode entered");
	message(&w, 26002, "-tilt", "#tilt mode exited");
	assert_int_equal(on_dashboard(&w, "21002 replaced 21001"), 1);
	assert_int_equal(on_dashboard(&w, "+odown") + on_dashboard(&w, "+promoted-slave"), 0);

	struct view_context c = context(&w);
	struct view *v = view_new(&events_view);
	char *narrow;

	c.dashboard = true;
	narrow = draw_view(v, &c, 6, 44, false);
	assert_has(line_with(narrow, "+switch-master"), "21002 promoted");
	free(narrow);
	view_free(v);
	world_end(&w);
}

static void a_dead_sentinel_has_one_row_for_all_masters(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	message(&w, 26001, "+monitor", "master carts 127.0.0.1 21009 quorum 2");
	message(&w, 26001, "+sdown", "sentinel c 127.0.0.1 26003 @ mymaster 127.0.0.1 21001");
	message(&w, 26001, "+sdown", "sentinel c 127.0.0.1 26003 @ carts 127.0.0.1 21009");
	assert_int_equal(events_of(&w, EVENT_SDOWN), 2);
	assert_int_equal(on_dashboard(&w, "+sdown"), 1);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_newer_event_folds_the_failover),
	    cmocka_unit_test(a_dead_sentinel_has_one_row_for_all_masters),
	    cmocka_unit_test(only_the_first_login_is_minor),
	    cmocka_unit_test(login_through_a_forwarded_port_is_minor),
	    cmocka_unit_test(failed_tunnel_has_one_row),
	    cmocka_unit_test(quorum_check_has_one_row_with_its_result),
	    cmocka_unit_test(later_incident_displaces_the_failover),
	    cmocka_unit_test(only_the_demo_suggests_a_kill),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
