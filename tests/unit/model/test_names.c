/* Tests node identity for servers that are known by both host name and IP address, and for Sentinel
 * entries without an address. */
#include "config.h"

#include "analysis/failover/forecast.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "model/store.h"
#include "tests/unit/helpers/observe.h"
#include "analysis/plan/plan.h"
#include "analysis/replication/obsolete.h"
#include "actions/plan/step_commands.h"
#include "base/text.h"
#include "output/output_plan.h"
#include "model/address.h"

/* Makes one Sentinel report the master at `host`. */
static void report_master_at(struct world *w, int sentinel_port, const char *host, uint32_t flags)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER | flags);

	item.addr = at_host(host, 21001);
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, sentinel_port), NULL, &item, 1);
}

/* Returns a world in which the master has replied at both its host name and its IP address. */
static struct world two_names_world(void)
{
	struct world w = sentinel_world();
	uint32_t id;

	report_master_at(&w, 26002, "db1", 0);
	id = find_at(&w, "db1", 21001)->id;
	link_state(&w, id, LINK_UP, NULL);
	info_master_as(&w, id, "standalone", 21001, 5000,
		       LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	return w;
}

static void master_known_by_name_and_address_is_one_node(void **state)
{
	struct world w = two_names_world();
	struct endpoint name = at_host("db1", 21001), addr = at_host(HOST, 21001),
			other = at_host(HOST, 21002);
	struct agreement a;
	const struct group *g = group_of(&w, 21001);

	(void)state;
	assert_true(model_same_node(w.m, g->deployment_id, &name, &addr));
	assert_false(model_same_node(w.m, g->deployment_id, &name, &other));
	assert_true(node_is_at(w.m, node_at(&w, 21001), &name));
	agreement_of(w.m, g, w.now, &a);
	assert_true(a.agree);
	assert_false(a.split_brain);
	assert_string_equal(a.text, "");
	world_end(&w);
}

static void down_votes_are_counted_across_name_and_address(void **state)
{
	struct world w = two_names_world();

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		report_master_at(&w, port, port == 26002 ? "db1" : HOST,
				 SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_int_equal(group_sdown_count(w.m, group_of(&w, 21001)), 3);
	assert_int_equal(group_odown_count(w.m, group_of(&w, 21001)), 3);
	world_end(&w);
}

/* The Sentinels list the only replica twice: by name and by address. */
static void replica_listed_twice_is_one_candidate(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance list[2] = {instance("a", 21002, SFLAG_SLAVE),
					    instance("b", 21002, SFLAG_SLAVE | SFLAG_S_DOWN)};
	struct forecast f;
	uint32_t id;

	(void)state;
	w.now += 1000;
	list[0].addr = at_host("replica", 21002);
	list[0].info_refresh_ms = list[1].info_refresh_ms = 100;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", list, 2);
	id = find_at(&w, "replica", 21002)->id;
	link_state(&w, id, LINK_UP, NULL);
	info_replica_as(&w, id, "standalone", 21002, HOST, 21001, 5000, INFO_LINKED);
	assert_int_equal(find_at(&w, "replica", 21002)->id, id_at(&w, 21002));
	forecast_group(w.m, group_of(&w, 21001), FORECAST_MANUAL, w.now, &f, NULL);
	assert_int_equal(f.count, 1);
	assert_string_equal(f.text, "the only one that can be promoted");
	assert_int_equal(f.candidate_id, id_at(&w, 21002));
	/* The next poll gives the same result. */
	w.now += 1000;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", list, 2);
	forecast_group(w.m, group_of(&w, 21001), FORECAST_MANUAL, w.now, &f, NULL);
	assert_int_equal(f.count, 1);
	assert_string_equal(f.text, "the only one that can be promoted");
	assert_int_equal(f.candidate_id, id_at(&w, 21002));
	assert_false(node_at(&w, 21002)->said_down);
	world_end(&w);
}

/* --- entries without an address --------------------------------------------------------------- */

static void nameless_replica_entry_is_no_server(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance list[3] = {unresolved(":6379", SFLAG_SLAVE),
					    instance("a", 21002, SFLAG_SLAVE),
					    instance("b", 21003, SFLAG_SLAVE)};
	const struct group *g = group_of(&w, 21001);
	struct forecast f;
	struct verdict v;

	(void)state;
	list[1].info_refresh_ms = list[2].info_refresh_ms = 100;
	for (int round = 0; round < 3; round++) {
		w.now += 1000;
		for (int port = 26001; port <= 26003; port++)
			listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", list, 3);
	}
	assert_int_equal(node_count(&w), 6);
	assert_int_equal(address_count_unusable(&g->views[0], true), 1);
	health_group(w.m, g, w.now, &v);
	assert_int_equal(v.health, HEALTH_OK);
	forecast_group(w.m, g, FORECAST_CRASH, w.now, &f, NULL);
	assert_true(f.known);
	assert_int_equal(f.eligible, 2);
	world_end(&w);
}

static void report_masters(struct world *w, int port, struct sentinel_instance *list, size_t count)
{
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, list, count);
}

/* One of two masters has no address. Both are shown, and the placeholder becomes the real server
 * once its name resolves. */
static void unresolvable_master_is_critical_and_merged_once_resolved(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance list[2] = {instance("mymaster", 21001, SFLAG_MASTER),
					    unresolved("old", SFLAG_MASTER)};
	const struct deployment *d = only_deployment(&w);
	const struct group *g;
	struct agreement a;
	struct verdict v;
	uint32_t id;

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		report_masters(&w, port, list, 2);
	assert_int_equal(d->group_count, 2);
	g = d->groups[1];
	assert_string_equal(g->name, "old");
	id = g->master_id;
	assert_non_null(model_node(w.m, id));
	health_group(w.m, g, w.now, &v);
	assert_int_equal(v.health, HEALTH_CRITICAL);
	assert_string_equal(
	    v.text,
	    "master (unnamed):6379 not reachable: its name does not resolve at the Sentinels");
	assert_string_equal(group_status(w.m, g), "sdown");
	health_group(w.m, d->groups[0], w.now, &v);
	assert_int_equal(v.health, HEALTH_OK);
	/* One Sentinel resolves the name; the others do not count as disagreeing. */
	w.now += 1000;
	list[1] = instance("old", 21009, SFLAG_MASTER);
	report_masters(&w, 26001, list, 2);
	assert_int_equal(model_node_resolve(w.m, id), id_at(&w, 21009));
	assert_int_equal(model_node_resolve(w.m, g->master_id), id_at(&w, 21009));
	assert_int_equal(node_at(&w, 21009)->link.state, LINK_NONE);
	assert_int_equal(node_count(&w), 7);
	agreement_of(w.m, g, w.now, &a);
	assert_true(a.agree);
	assert_int_equal(events_of(&w, EVENT_NODE_LEFT), 0);
	world_end(&w);
}

static void unresolvable_sentinel_is_counted_once(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance peer = unresolved("", SFLAG_SENTINEL);

	(void)state;
	snprintf(peer.run_id, ID_BYTES, "%040d", 77);
	memcpy(peer.name, peer.run_id, ID_BYTES);
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, port), "mymaster", &peer, 1);
	assert_int_equal(node_count(&w), 7);
	assert_int_equal(group_sentinels_known(w.m, group_of(&w, 21001)), 4);
	w.now += 1000;
	peer.addr = at_host(HOST, 26077);
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", &peer, 1);
	assert_int_equal(node_count(&w), 7);
	assert_int_equal(node_at(&w, 26077)->addr.port, 26077);
	world_end(&w);
}

/* --- host names in a cluster ------------------------------------------------------------------ */

#define LINE_NAMED(id, port, my, name, slots)                                                      \
	id " 127.0.0.1:" #port "@1" #port "," name " " my "master - 0 0 1 connected " slots "\n"

/* MOVED may use the host name or the IP address. A dead target given by name is matched too. */
static void cluster_node_is_found_by_host_name_and_address(void **state)
{
	struct world w = world_new();
	uint32_t dead = target_host(&w, "n2", 7002);
	const struct node *n;

	(void)state;
	link_state(&w, dead, LINK_FAILED, "Connection refused");
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001,
		      LINE_NAMED(CID1, 7001, "myself,", "n1", "0-5460")
			  LINE_NAMED(CID2, 7002, "", "n2", "5461-10922")
			      LINE_NAMED(CID3, 7003, "", "n3", "10923-16383"));
	cluster_nodes(&w, 7001,
		      LINE_NAMED(CID1, 7001, "myself,", "n1", "0-5460")
			  LINE_NAMED(CID2, 7002, "", "n2", "5461-10922")
			      LINE_NAMED(CID3, 7003, "", "n3", "10923-16383"));
	assert_int_equal(node_count(&w), 3);
	assert_int_equal(find_at(&w, "n3", 7003)->id, id_at(&w, 7003));
	assert_string_equal(node_at(&w, 7003)->member->hostname, "n3");
	n = node_at(&w, 7002);
	assert_int_equal(n->id, dead);
	assert_string_equal(n->addr.host, HOST);
	/* redoubt still connects to the name that the operator gave. */
	assert_string_equal(n->dial.host, "n2");
	/* After a rename, the old host name matches no node. */
	cluster_nodes(&w, 7001,
		      LINE_NAMED(CID1, 7001, "myself,", "n1", "0-5460")
			  LINE_NAMED(CID3, 7003, "", "m3", "10923-16383"));
	assert_null(find_at(&w, "n3", 7003));
	assert_int_equal(find_at(&w, "m3", 7003)->id, id_at(&w, 7003));
	world_end(&w);
}

/* --- a dead server known by name and by address ----------------------------------------------- */

static void resolved(struct world *w, uint32_t id, const char *addrs)
{
	struct observation o = observe(w, ASK_RESOLVED, id);

	o.u.addrs = addrs;
	apply(w, &o);
}

static void dead_node_is_merged_only_if_name_resolves_unambiguously(void **state)
{
	static const struct {
		const char *addrs;
		size_t nodes;
	} cases[] = {{"127.0.0.1 ::1", 2}, {"127.0.0.1 127.0.0.2", 3}, {"127.0.0.2", 3}};

	(void)state;
	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = world_new();
		uint32_t named;

		target(&w, 21002);
		link_up(&w, 21002);
		/* The replica knows the master by address; the operator gives its host name. */
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10, "");
		named = target_host(&w, "db1", 21001);
		if (i % 2)
			link_state(&w, id_at(&w, 21001), LINK_FAILED, "Connection refused");
		resolved(&w, named, cases[i / 2].addrs);
		link_state(&w, named, LINK_FAILED, "Connection refused");
		if (!(i % 2))
			link_state(&w, id_at(&w, 21001), LINK_FAILED, "Connection refused");
		if (node_count(&w) != cases[i / 2].nodes)
			fail_msg("%s: %zu nodes", cases[i / 2].addrs, node_count(&w));
		world_end(&w);
	}
}

static void refuse_info(struct world *w, uint32_t id)
{
	struct observation o = observe(w, ASK_INFO, id);

	link_state(w, id, LINK_UP, NULL);
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_BUSY;
	o.text = "BUSY Redis is busy running a script";
	apply(w, &o);
}

static void blocked_master_is_one_server_by_name_and_address(void **state)
{
	(void)state;
	for (enum model_rules rules = RULES_1_7; rules <= RULES_CURRENT; rules++) {
		struct world w = world_new();
		uint32_t named = target_host(&w, "db1", 21001);

		w.m->rules = rules;
		resolved(&w, named, HOST);
		refuse_info(&w, named);
		link_state(&w, target(&w, 21002), LINK_UP, NULL);
		info_replica(&w, 21002, 21001, 10);
		refuse_info(&w, id_at(&w, 21001));
		assert_int_equal(model_deployment_count(w.m), rules == RULES_1_7 ? 2 : 1);
		assert_int_equal(node_count(&w), rules == RULES_1_7 ? 3 : 2);
		world_end(&w);
	}
}

static void replica_is_repointed_when_its_masters_name_moves(void **state)
{
	struct world w = world_new();
	uint32_t master = target_host(&w, "db1", 21001);

	(void)state;
	resolved(&w, master, HOST);
	target(&w, 21002);
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 100);
	link_up(&w, 21001);
	info_master(&w, 21001, 100, LISTED(0, 21002, 100));
	link_state(&w, master, LINK_UP, NULL);
	info_master_as(&w, master, "standalone", 21001, 100, LISTED(0, 21002, 100));
	tick(&w, 5000);
	resolved(&w, master, "127.0.0.9");
	info_master_as(&w, master, "standalone", 9, 100, "uptime_in_seconds:1\r\n");
	info_replica(&w, 21002, 21001, 100);

	const struct recovery_plan *plan = recovery_plan_of(w.m, only_deployment(&w), w.now);

	assert_int_equal(plan->step_count, 1);
	assert_int_equal(plan->steps->kind, PLAN_REPLICATE);
	assert_string_equal(model_node(w.m, plan->steps->servers->target_id)->addr.host,
			    "127.0.0.9");
	world_end(&w);
}

static void former_address_of_a_running_replica_is_stale(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance old = instance("replica", 21009, SFLAG_SLAVE | SFLAG_S_DOWN);

	(void)state;
	text_format(old.run_id, sizeof(old.run_id), "%s", node_at(&w, 21002)->run_id);
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &old, 1);
	link_refused(&w, 21009);
	assert_int_equal(obsolete_of(w.m, node_at(&w, 21009)), OBSOLETE_REPLACED);
	world_end(&w);
}

static void add_command(void *text, const struct step_command *c)
{
	for (size_t i = 0; i < c->argc; i++)
		buf_addf(text, "%s ", c->argv[i]);
}

static bool plan_sends(const struct world *w, int port, const char *command)
{
	const struct recovery_plan *plan =
	    recovery_plan_of(w->m, model_deployment(w->m, node_at(w, port)->deployment_id), w->now);
	struct buf text = BUF_INIT;

	for (size_t i = 0; i < plan->step_count; i++)
		step_commands_each(w->m, &plan->steps[i], add_command, &text);

	bool is_sent = strstr(buf_str(&text), command) != NULL;

	buf_free(&text);
	return is_sent;
}

static void cluster_replica_gets_its_masters_new_address(void **state)
{
	struct world w = cluster_world();

	(void)state;
	node_at(&w, 7001)->member->reached_ms = w.now;
	node_at(&w, 7001)->member->peer_addr = at_host(HOST, 7001);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, "127.0.0.9", 7001, 100,
			"master_link_status:down\r\nmaster_link_down_since_seconds:30\r\n");
	assert_true(plan_sends(&w, 7001, "CLUSTER REPLICATE " CID1));
	world_end(&w);
}

static void json_commands_avoid_a_dead_announced_address(void **state)
{
	struct world w = cluster_world();
	const struct node *n = node_at(&w, 7001);
	const char *server = "";

	(void)state;
	n->member->own_addr = n->addr;
	n->member->own_addr_fails = true;
	n->member->peer_addr = at_host("127.0.0.9", 7001);

	json_t *plan = plan_json(w.m, model_deployment(w.m, n->deployment_id), w.now);

	json_unpack(plan, "{s:[{s:[{s:s}]}]}", "steps", "commands", "server", &server);
	assert_string_equal(server, "127.0.0.9:7001");
	json_decref(plan);
	world_end(&w);
}

/* The Sentinels list the master at HOST, in vain. Its name resolved to `before`, and then to `now`. */
static bool is_repointed(const char *before, const char *now, uint32_t peer_flags)
{
	struct world w = world_new();
	uint32_t master = target_host(&w, "db1", 21001), beside = target_host(&w, "db1", 26001);
	struct sentinel_instance entry = instance("mymaster", 21001,
						  SFLAG_MASTER | SFLAG_S_DOWN | SFLAG_DISCONNECTED),
				 peer = instance("a", 26001, SFLAG_SENTINEL | peer_flags);
	struct observation myid = observe(&w, ASK_SENTINEL_MYID, beside);

	resolved(&w, master, before);
	link_state(&w, beside, LINK_UP, NULL);
	info_sentinel(&w, beside, 26001);
	snprintf(peer.run_id, ID_BYTES, "%040d", 26001);
	myid.u.myid = peer.run_id;
	apply(&w, &myid);
	target(&w, 26002);
	link_up(&w, 26002);
	info_sentinel(&w, id_at(&w, 26002), 26002);
	masters(&w, 26002, 21001, 0, 0);
	link_refused(&w, 21001);
	resolved(&w, master, now);
	link_state(&w, master, LINK_UP, NULL);
	entry.info_refresh_ms = 0;
	entry.last_ping_reply_ms = entry.last_ok_ping_reply_ms = entry.s_down_time_ms = 30000;
	for (int i = 0; i < 15; i++) {
		tick(&w, 1000);
		info_master_as(&w, master, "standalone", 9, 100, "");
		listed(&w, ASK_SENTINEL_MASTERS, beside, NULL, &entry, 1);
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26002), NULL, &entry, 1);
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26002), "mymaster", &peer, 1);
		peers(&w, 26001, 26002, 26002);
	}

	bool is_sent = plan_sends(&w, 26002, ",mymaster,192.0.2.9,21001,");

	assert_string_equal(node_at(&w, 21001)->addr.host, is_sent ? now : HOST);
	world_end(&w);
	return is_sent;
}

static void sentinels_get_the_masters_new_address(void **state)
{
	(void)state;
	assert_true(is_repointed(HOST, "192.0.2.9", 0));
	assert_true(is_repointed("192.0.2.9", "192.0.2.9", SFLAG_S_DOWN));  /* late start */
	assert_false(is_repointed("192.0.2.9", "192.0.2.9", 0));            /* NAT */
	assert_false(is_repointed(HOST, HOST, SFLAG_S_DOWN));               /* partition */
	assert_false(is_repointed("127.0.0.9", "127.0.0.9", SFLAG_S_DOWN)); /* tunnel */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(cluster_replica_gets_its_masters_new_address),
	    cmocka_unit_test(json_commands_avoid_a_dead_announced_address),
	    cmocka_unit_test(sentinels_get_the_masters_new_address),
	    cmocka_unit_test(blocked_master_is_one_server_by_name_and_address),
	    cmocka_unit_test(replica_is_repointed_when_its_masters_name_moves),
	    cmocka_unit_test(former_address_of_a_running_replica_is_stale),
	    cmocka_unit_test(master_known_by_name_and_address_is_one_node),
	    cmocka_unit_test(down_votes_are_counted_across_name_and_address),
	    cmocka_unit_test(replica_listed_twice_is_one_candidate),
	    cmocka_unit_test(nameless_replica_entry_is_no_server),
	    cmocka_unit_test(unresolvable_master_is_critical_and_merged_once_resolved),
	    cmocka_unit_test(unresolvable_sentinel_is_counted_once),
	    cmocka_unit_test(cluster_node_is_found_by_host_name_and_address),
	    cmocka_unit_test(dead_node_is_merged_only_if_name_resolves_unambiguously),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
