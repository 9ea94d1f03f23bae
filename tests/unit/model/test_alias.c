/* Tests addresses that redoubt cannot reach, and entries without an address. */
#include "config.h"

#include "actions/switchover/journal.h"
#include "model/route.h"
#include "model/sentinel/reconcile.h"
#include "tests/unit/helpers/observe.h"

#define LISTS(i, port) "slave" #i ":ip=127.0.0.1,port=" #port ",state=online,offset=5000,lag=0\r\n"
#define BOTH           LISTS(0, 21002) LISTS(1, 21003)
#define NAME           "redis-master"

static const struct node *named(const struct world *w)
{
	return find_at(w, NAME, 21001);
}

/* Two polls in which `master` has that list, and 21003 names NAME, which does not resolve. */
static void poll_by_name(struct world *w, int master, const char *list, const char *link)
{
	for (int i = 0; i < 2; i++) {
		w->now += 500;
		info_master(w, master, 5000, list);
		w->now += 500;
		info_replica_as(w, id_at(w, 21003), "standalone", 21003, NAME, 21001, 5000, link);
		if (named(w)->info_at_ms == 0)
			link_state(w, named(w)->id, LINK_FAILED, "name lookup");
	}
}

static void name_is_the_master_that_lists_the_replica(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_by_name(&w, 21001, BOTH, INFO_LINKED);
	assert_int_equal(node_count(&w), 6);
	assert_int_equal(node_at(&w, 21003)->upstream_id, id_at(&w, 21001));
	assert_string_equal(named(&w)->addr.host, HOST);
	tick(&w, 1000);
	assert_non_null(named(&w));
	info_replica(&w, 21003, 21001, 5000);
	tick(&w, 1000);
	assert_null(named(&w));
	world_end(&w);
}

static void published_master_takes_its_listed_address_if_a_replica_replied_first(void **state)
{
	struct world w = world_new();
	struct sentinel_instance entry = instance("mymaster", 21001, SFLAG_MASTER);

	(void)state;
	link_state(&w, target(&w, 21001), LINK_UP, NULL);
	link_state(&w, target(&w, 21003), LINK_UP, NULL);
	poll_by_name(&w, 21001, LISTS(0, 21003), INFO_LINKED);
	assert_string_equal(named(&w)->addr.host, HOST);

	assert_true(endpoint_parse(&entry.addr, NAME, 21001));
	memcpy(entry.run_id, named(&w)->run_id, sizeof(entry.run_id));
	link_state(&w, target(&w, 21011), LINK_UP, NULL);
	info_sentinel(&w, id_at(&w, 21011), 21011);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 21011), NULL, &entry, 1);
	assert_string_equal(named(&w)->addr.host, NAME);
	assert_string_equal(node_dial(named(&w))->host, HOST);
	assert_true(node_answers(named(&w)));
	assert_int_equal(node_count(&w), 3);
	world_end(&w);
}

/* The middle of a chain, a list that outlasts the link, and a mistyped name. */
static void replication_id_alone_is_no_match(void **state)
{
	static const char *const cases[][2] = {
	    {LISTS(0, 21002), INFO_LINKED},
	    {"slave0:ip=127.0.0.1,port=21003,state=online,offset=5000,lag=9\r\n", INFO_LINKED},
	    {BOTH, "master_link_status:down\r\n"}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = sentinel_world();

		poll_by_name(&w, 21001, cases[i][0], cases[i][1]);
		assert_int_equal(node_count(&w), 7);
		world_end(&w);
	}
}

static void link_that_is_silent_at_both_ends_is_a_match(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_by_name(&w, 21001, "slave0:ip=127.0.0.1,port=21003,state=online,offset=5000,lag=9\r\n",
		     INFO_LINKED "master_last_io_seconds_ago:9\r\n");
	assert_int_equal(named(&w)->id, id_at(&w, 21001));
	world_end(&w);
}

static void former_master_of_a_repointed_replica_stays_apart(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_by_name(&w, 21001, LISTS(0, 21002), INFO_LINKED);
	w.now += 500;
	info_master(&w, 21001, 5000, BOTH);
	assert_int_equal(node_count(&w), 7);
	world_end(&w);
}

static void name_moves_to_the_next_master(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_by_name(&w, 21001, BOTH, INFO_LINKED);
	link_refused(&w, 21001);
	poll_by_name(&w, 21002, LISTS(0, 21003), INFO_LINKED);
	assert_int_equal(named(&w)->id, id_at(&w, 21002));
	assert_int_equal(node_count(&w), 6);
	world_end(&w);
}

static void poll_second_project(struct world *w, const char *list, const char *link)
{
	w->now += 500;
	infof(w, id_at(w, 22002),
	      INFO_HEAD "# Replication\r\nrole:slave\r\nmaster_host:" NAME
			"\r\nmaster_port:21001\r\n%smaster_replid:%040d\r\n",
	      "standalone", 22002, link, 2);
	infof(w, id_at(w, 22001),
	      INFO_HEAD "# Replication\r\nrole:master\r\n%smaster_replid:%040d\r\n", "standalone",
	      22001, list, 2);
}

static void projects_with_equal_names_stay_apart(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_by_name(&w, 21001, BOTH, INFO_LINKED);
	link_state(&w, target(&w, 22001), LINK_UP, NULL);
	link_state(&w, target(&w, 22002), LINK_UP, NULL);
	poll_second_project(&w, LISTS(0, 22002), INFO_LINKED);
	poll_second_project(&w, LISTS(0, 22002), INFO_LINKED);
	poll_second_project(&w, "", "master_link_status:down\r\n");
	assert_int_not_equal(node_at(&w, 22002)->deployment_id, node_at(&w, 21001)->deployment_id);
	assert_int_equal(node_at(&w, 22002)->upstream_id, id_at(&w, 22001));
	assert_int_equal(node_at(&w, 21003)->upstream_id, id_at(&w, 21001));
	world_end(&w);
}

static void equal_name_does_not_hide_a_dead_master(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target(&w, 21001), LINK_UP, NULL);
	link_state(&w, target(&w, 21003), LINK_UP, NULL);
	poll_by_name(&w, 21001, "uptime_in_seconds:500\r\n" LISTS(0, 21003), INFO_LINKED);
	assert_int_equal(named(&w)->id, id_at(&w, 21001));
	link_state(&w, target(&w, 22001), LINK_UP, NULL);
	link_state(&w, target(&w, 22002), LINK_UP, NULL);
	poll_second_project(&w, "",
			    "master_link_status:down\r\nmaster_link_down_since_seconds:9\r\n");
	poll_by_name(&w, 21001, "uptime_in_seconds:500\r\n" LISTS(0, 21003), INFO_LINKED);
	assert_int_not_equal(named(&w)->id, id_at(&w, 21001));
	world_end(&w);
}

static void report_address(struct world *w, int published, const char *own)
{
	struct observation o = observe(w, ASK_RESOLVED, id_at(w, published));

	assert_true(route_needs_own_address(w->m, node_at(w, published)));
	o.arg = "own";
	o.u.addrs = own;
	apply(w, &o);
}

static void restarted_containers_exchange_addresses(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target(&w, 1), LINK_UP, NULL);
	link_state(&w, target(&w, 2), LINK_UP, NULL);
	info_master(&w, 1, 5000, LISTS(0, 21002));
	link_refused(&w, 21002);
	report_address(&w, 1, HOST ":21001");
	info_replica(&w, 2, 21001, 5000);
	report_address(&w, 2, HOST ":21002");
	w.now += 5000;
	info_master_as(&w, id_at(&w, 1), "standalone", 11, 5000, LISTS(0, 21001));
	info_replica_as(&w, id_at(&w, 2), "standalone", 12, HOST, 21002, 5000, INFO_LINKED);
	report_address(&w, 1, HOST ":21002");
	assert_int_equal(node_at(&w, 1)->addr.port, 21002);
	assert_int_equal(id_at(&w, 2), id_at(&w, 21001));
	assert_int_equal(node_at(&w, 2)->upstream_id, id_at(&w, 1));
	assert_int_equal(node_count(&w), 2);
	world_end(&w);
}

/* The recovery of an interrupted switchover has no model. */
static void journal_knows_the_name(void **state)
{
	struct world w = sentinel_world();
	struct journal j;

	(void)state;
	poll_by_name(&w, 21001, BOTH, INFO_LINKED);
	journal_begin(&j, w.m, group_of(&w, 21001), node_at(&w, 21001), node_at(&w, 21002));
	assert_int_equal(journal_find_addr(&j, &node_at(&w, 21003)->info.master),
			 JOURNAL_OLD_MASTER);
	world_end(&w);
}

static void list_replica(struct world *w, int port, int run)
{
	struct sentinel_instance entry = instance("a", port, SFLAG_SLAVE);

	snprintf(entry.run_id, ID_BYTES, "%040d", run);
	entry.info_refresh_ms = 100;
	w->now += 3000;
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, 26001), "mymaster", &entry, 1);
}

static void address_follows_the_listed_run_id(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	list_replica(&w, 21009, 21002);
	link_refused(&w, 21009);
	list_replica(&w, 21009, 21002);
	assert_int_equal(id_at(&w, 21009), id_at(&w, 21002));
	list_replica(&w, 21009, 77);
	assert_int_not_equal(id_at(&w, 21009), id_at(&w, 21002));
	world_end(&w);
}

static void nameless_entry_is_the_stopped_old_master(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance list[2] = {unresolved(":21001", SFLAG_SLAVE | SFLAG_S_DOWN),
					    instance("b", 21003, SFLAG_SLAVE)};

	(void)state;
	list[0].addr.port = 21001;
	link_refused(&w, 21001);
	for (int i = 0; i < 120; i++) {
		tick(&w, 1000);
		masters(&w, 26001 + i % 3, 21002, 9, 0);
		info_master(&w, 21002, 5000, LISTS(0, 21003));
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001 + i % 3), "mymaster", list, 2);
	}
	assert_int_equal(group_of(&w, 21002)->member_count, 3);
	assert_true(node_at(&w, 21001)->said_down);
	world_end(&w);
}

static void nameless_old_master_has_one_row_in_any_order(void **state)
{
	struct world w = world_new();
	struct sentinel_instance entry = unresolved(":21001", SFLAG_SLAVE | SFLAG_S_DOWN);

	(void)state;
	entry.addr.port = 21001;
	entry.role_reported_time_ms = 500;
	for (int port = 26001; port <= 26002; port++) {
		link_state(&w, target(&w, port), LINK_UP, NULL);
		info_sentinel(&w, id_at(&w, port), port);
	}
	for (int port = 26002; port >= 26001; port--) {
		masters(&w, port, 21002, 9, 0);
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", &entry, 1);
		assert_int_equal(node_count(&w), 4);
	}
	world_end(&w);
}

static void closed_target_does_not_hide_the_nameless_old_master(void **state)
{
	struct world w = world_new();
	struct sentinel_instance entry = unresolved(":6379", SFLAG_SLAVE | SFLAG_S_DOWN);

	(void)state;
	entry.role_reported_time_ms = 500;
	target(&w, 21001);
	link_refused(&w, 21001);
	link_state(&w, target(&w, 26001), LINK_UP, NULL);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	masters(&w, 26001, 21002, 9, 0);
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &entry, 1);
	assert_int_equal(group_of(&w, 21002)->member_count, 2);
	world_end(&w);
}

static void answer_at_front(struct world *w, int run, const char *list)
{
	w->now += 1000;
	infof(w, find_at(w, "front", 1)->id,
	      INFO_HEAD "uptime_in_seconds:500\r\n# Replication\r\nrole:master\r\n%s"
			"master_replid:%040d\r\nmaster_replid2:%040d\r\n",
	      "standalone", run, list, run, run - 1);
}

static void promoted_replica_behind_one_address_has_one_row(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target_host(&w, "front", 1), LINK_UP, NULL);
	answer_at_front(&w, 1, BOTH);
	link_refused(&w, 21002);
	link_refused(&w, 21003);
	answer_at_front(&w, 2, "");
	assert_int_equal(node_count(&w), 3); /* either replica may be down */
	answer_at_front(&w, 2, LISTS(0, 21002));
	assert_int_equal(node_count(&w), 2);
	assert_int_equal(find_at(&w, "front", 1)->id, id_at(&w, 21003));
	world_end(&w);
}

static void lone_master_has_no_replicas_to_find(void **state)
{
	(void)state;
	for (int had_replica = 0; had_replica < 2; had_replica++) {
		struct world w = world_new();
		struct sentinel_instance entry = instance("mymaster", 21001, SFLAG_MASTER);

		entry.num_slaves = entry.num_other_sentinels = 0;
		link_state(&w, target(&w, 26001), LINK_UP, NULL);
		info_sentinel(&w, id_at(&w, 26001), 26001);
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &entry, 1);
		link_up(&w, 21001);
		infof(&w, id_at(&w, 21001),
		      INFO_HEAD "# Replication\r\nrole:master\r\nrepl_backlog_active:%d\r\n",
		      "standalone", 21001, had_replica);
		link_refused(&w, 21001);
		assert_int_equal(reconcile_lists_are_empty(w.m, group_of(&w, 21001)), had_replica);
		world_end(&w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(name_is_the_master_that_lists_the_replica),
	    cmocka_unit_test(published_master_takes_its_listed_address_if_a_replica_replied_first),
	    cmocka_unit_test(replication_id_alone_is_no_match),
	    cmocka_unit_test(link_that_is_silent_at_both_ends_is_a_match),
	    cmocka_unit_test(former_master_of_a_repointed_replica_stays_apart),
	    cmocka_unit_test(name_moves_to_the_next_master),
	    cmocka_unit_test(projects_with_equal_names_stay_apart),
	    cmocka_unit_test(equal_name_does_not_hide_a_dead_master),
	    cmocka_unit_test(restarted_containers_exchange_addresses),
	    cmocka_unit_test(journal_knows_the_name),
	    cmocka_unit_test(address_follows_the_listed_run_id),
	    cmocka_unit_test(nameless_entry_is_the_stopped_old_master),
	    cmocka_unit_test(nameless_old_master_has_one_row_in_any_order),
	    cmocka_unit_test(closed_target_does_not_hide_the_nameless_old_master),
	    cmocka_unit_test(promoted_replica_behind_one_address_has_one_row),
	    cmocka_unit_test(lone_master_has_no_replicas_to_find),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
