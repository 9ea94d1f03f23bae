/* Tests the causes of network faults. tests/live/reach injects the same faults into real servers. */
#include "features/reports/incidents.h"
#include "tests/unit/helpers/three_hosts.h"

#include "analysis/health/connect_advice.h"
#include "tests/unit/helpers/plan_steps.h"

static void silent_host_is_down_or_cut_off(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 2);
	expect(&n, ROOT_HOST_DOWN,
	       "host " C " is down or cut off for 12 s (affects 1 replica, 1 Sentinel)");
	assert_int_equal(causes(&n)->items[0].alternatives, ROOT_BIT(ROOT_HOST_ISOLATED));
	assert_string_equal(line_of(&n.w).effect, "clients can write");
	assert_false(view_is_partial(n.w.m, only_deployment(&n.w), NULL));
	world_end(&n.w);
}

static void dead_master_host_is_critical_before_down_after(void **state)
{
	struct net n = net_new();

	(void)state;
	n.down_after_ms = 30000;
	lose_host(&n, 0);
	expect(&n, ROOT_HOST_DOWN, "cause: host " A " is down or cut off");
	assert_string_equal(line_of(&n.w).state, "NO MASTER");
	world_end(&n.w);
}

/* With the addresses, the shortest form would not fit beside CLUSTER DOWN in 80 columns. */
static void shortest_cause_counts_the_stopped_servers(void **state)
{
	static const char *const places[] = {A, B, C, B, C, A};
	static const char nodes[] = NODE(CID1, A, 7001, "myself,", "master", "-", " 0-5460")
	    NODE(CID2, B, 7002, "", "master", "-", " 5461-10922")
		NODE(CID3, C, 7003, "", "master", "-", " 10923-16383")
		    NODE(CID4, B, 7004, "", "slave", CID1, "")
			NODE(CID5, C, 7005, "", "slave", CID2, "")
			    NODE(CID6, A, 7006, "", "slave", CID3, "");
	struct world w = cluster_at(nodes, places);
	const struct cluster_info_facts down = {.state_ok = false};
	const struct link_facts refused = {.state = LINK_FAILED, .cause = LINK_CAUSE_REFUSED};

	(void)state;
	tick(&w, 20000);
	for (int i = 0; i < 6; i++) {
		uint32_t id = id_in(&w, places[i], 7001 + i);
		bool has_stopped = i == 1 || i == 2;
		struct observation o = observe(&w, has_stopped ? ASK_LINK : ASK_CLUSTER_INFO, id);

		if (has_stopped)
			o.u.link = &refused;
		else
			o.u.cluster_info = &down;
		apply(&w, &o);
		if (i >= 4)
			info_replica_as(&w, id, "cluster", 7001 + i, places[i - 3], 7001 + i - 3,
					100, "master_link_status:down\r\n");
	}
	tick(&w, 1000);
	assert_has(line_of(&w).least, "2 servers refuse connections");
	world_end(&w);
}

static void blocked_link_blames_no_server(void **state)
{
	struct net n = net_new();

	(void)state;
	cut(&n, 1, 2);
	expect(&n, ROOT_LINK_BLOCKED, "network: " B " and " C " cannot reach each other");
	for (int i = 0; i < 2 * HOSTS; i++)
		assert_int_equal(
		    node_lead(n.w.m, model_node(n.w.m, server(&n, i / 2, i % 2)), n.w.now).health,
		    HEALTH_OK);
	world_end(&n.w);
}

static void healing_isolation_is_no_new_cause(void **state)
{
	struct net n = net_new();

	(void)state;
	cut(&n, 0, 1);
	cut(&n, 0, 2);
	expect(&n, ROOT_HOST_ISOLATED, A " is cut off from " B " and " C);
	assert_has(line_of(&n.w).text, "still accepts writes");
	for (int from = 0; from < HOSTS; from++) {
		memset(n.lost_ms[from], 0, sizeof(n.lost_ms[from]));
		run(&n, 4);
	}
	assert_int_equal(events_of(&n.w, EVENT_CAUSE), 1);
	assert_int_equal(events_of(&n.w, EVENT_CAUSE_OVER), 1);
	world_end(&n.w);
}

static void a_further_cause_does_not_replace_one_that_lasts(void **state)
{
	struct net n = net_new();
	struct incident_facts facts = {0};
	size_t faults = 0;

	(void)state;
	cut(&n, 0, 1);
	run(&n, 3);
	for (int from = 0; from <= REDOUBT; from++)
		n.lost_ms[from][0][0] = n.w.now;
	refuse(&n, 0, false);
	run(&n, 10);
	assert_int_equal(causes(&n)->count, 2);
	incident_facts_collect(
	    &(struct incident_scope){.m = n.w.m, .d = only_deployment(&n.w), .now_ms = n.w.now},
	    &facts);
	for (size_t i = 0; i < facts.count; i++)
		faults += facts.items[i].kind == IF_FAULT || facts.items[i].kind == IF_MASTER_FAULT;
	assert_int_equal(faults, 2);
	incident_facts_free(&facts);
	world_end(&n.w);
}

static void suspension_does_not_prolong_a_cause(void **state)
{
	struct net n = net_new();
	const struct event *end = NULL;

	(void)state;
	model_set_interval(n.w.m, 1000);
	lose_host(&n, 2);
	run(&n, 10);
	tick(&n.w, 40000);
	run(&n, 2); /* until redoubt has reconnected */
	memset(n.lost_ms, 0, sizeof(n.lost_ms));
	link_state(&n.w, server(&n, 2, false), LINK_UP, NULL);
	link_state(&n.w, server(&n, 2, true), LINK_UP, NULL);
	run(&n, 15);
	assert_int_equal(count_events(&n.w, EVENT_CAUSE_OVER, &end), 1);
	assert_has(end ? end->detail : "", "ended after at least 5 s"); /* found after 5 of 10 s */
	world_end(&n.w);
}

static void other_traffic_shows_a_blocked_port(void **state)
{
	struct net n = net_new();

	(void)state;
	n.lost_ms[0][2][1] = n.lost_ms[1][2][1] = n.w.now;
	expect(&n, ROOT_PORT_BLOCKED, A " and " B " cannot reach port 26003 on " C);
	world_end(&n.w);
}

static void peers_show_that_only_redoubt_is_cut_off(void **state)
{
	struct net n = net_new();

	(void)state;
	cut(&n, REDOUBT, 0);
	expect(&n, ROOT_REDOUBT_CUT_OFF, "only redoubt cannot reach " A);
	assert_int_equal(line_of(&n.w).key, HEADLINE_NO_KEY);
	world_end(&n.w);
}

static void unlinked_replicas_show_that_not_only_redoubt_is_cut_off(void **state)
{
	struct net n = net_new();

	(void)state;
	link_state(&n.w, server(&n, 0, false), LINK_FAILED, "connection closed by the server");
	for (int second = 0; second < 12; second++) {
		tick(&n.w, 1000);
		for (int host = 0; host < HOSTS; host++)
			poll_sentinel(&n, host);
		for (int host = 1; host < HOSTS; host++)
			info_replica_as(&n.w, server(&n, host, false), "standalone",
					DATA_PORT + host, A, DATA_PORT, 10,
					"master_link_status:down\r\n");
		assert_null(strstr(line_of(&n.w).text, "only redoubt"));
	}
	assert_int_equal(line_of(&n.w).health, HEALTH_CRITICAL);
	world_end(&n.w);
}

static void a_repointed_replica_that_never_arrives_shows_a_blocked_link(void **state)
{
	struct net n = standalone_net();

	(void)state;
	for (int second = 0; second < 30; second++) {
		tick(&n.w, 1000);
		info_master_as(&n.w, server(&n, 1, false), "standalone", DATA_PORT + 1, 10, "");
		info_replica_as(&n.w, server(&n, 0, false), "standalone", DATA_PORT, B,
				DATA_PORT + 1, 10,
				"master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n");
		info_replica_as(&n.w, server(&n, 2, false), "standalone", DATA_PORT + 2, B,
				DATA_PORT + 1, 10, INFO_LINKED "master_last_io_seconds_ago:0\r\n");
		if (second < 5)
			assert_int_equal(causes(&n)->count, 0);
	}
	assert_int_equal(causes(&n)->count, 1);
	assert_true(causes(&n)->items[0].is_only_replication);
	world_end(&n.w);
}

static void two_faults_are_two_causes(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 2);
	run(&n, 30);
	cut(&n, 0, 1);
	run(&n, 8);
	assert_int_equal(causes(&n)->count, 2);
	assert_int_equal(causes(&n)->items[1].kind, ROOT_LINK_BLOCKED);
	world_end(&n.w);
}

static void rest_of_a_healing_fault_is_named_only_if_it_lasts(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 0);
	lose_host(&n, 1);
	run(&n, 12);
	n.lost_ms[2][1][1] = 0;
	run(&n, 2);
	assert_int_equal(causes(&n)->count, 0);
	run(&n, 12);
	assert_has(line_of(&n.w).text, "host " A " is down");
	world_end(&n.w);
}

static void earlier_reconnection_is_no_healing(void **state)
{
	struct net n = net_new();

	(void)state;
	link_state(&n.w, server(&n, 1, true), LINK_FAILED, "no connection within 2 s");
	lose_host(&n, 2);
	run(&n, 3);
	link_state(&n.w, server(&n, 1, true), LINK_UP, NULL);
	run(&n, 4);
	assert_has(line_of(&n.w).text, "host " C " is down");
	world_end(&n.w);
}

/* Until a new connection has had time to fail, a dead host looks like hung processes. */
static void silence_of_a_whole_host_is_no_hang_at_first(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int from = 0; from <= REDOUBT; from++)
		n.lost_ms[from][2][0] = n.lost_ms[from][2][1] = n.w.now;
	n.lost_ms[2][0][0] = n.w.now;
	run(&n, 2);
	for (int kind = 0; kind < 2; kind++)
		link_state(&n.w, server(&n, 2, kind), LINK_SILENT, "no reply within 2 s");
	run(&n, 4);
	assert_int_equal(causes(&n)->count, 0);
	expect(&n, ROOT_PROCESS_HUNG, "hang");
	world_end(&n.w);
}

static void paused_master_is_no_blocked_port(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int host = 0; host < HOSTS; host++)
		n.lost_ms[host][0][0] = n.w.now;
	for (int second = 0; second < 12; second++) {
		tick(&n.w, 1000);
		info_master_as(&n.w, server(&n, 0, false), "standalone", DATA_PORT, 10,
			       "paused_reason:client_pause\r\npaused_actions:write\r\n");
		for (int host = 0; host < HOSTS; host++)
			poll_sentinel(&n, host);
		assert_null(root_cause_in_network(n.w.m, only_deployment(&n.w)));
	}
	world_end(&n.w);
}

static struct net pod_net(const char *const workers[HOSTS])
{
	struct net n = net_new();

	for (int i = 0; i < 2 * HOSTS; i++) {
		struct node *pod = node_get(n.w.m, server(&n, i / 2, i % 2));

		pod->labels = mem_alloc(sizeof(*pod->labels));
		pod->labels->host = mem_strdup(workers[i / 2]);
	}
	lose_host(&n, 0);
	lose_host(&n, 1);
	run(&n, 12);
	return n;
}

static void reply_of_a_pod_proves_nothing_about_its_neighbours(void **state)
{
	struct net n = pod_net((const char *[]){"w1", "w1", "w1"});

	(void)state;
	assert_cautious(&n, &action_failover);
	world_end(&n.w);
}

static void two_silent_pods_may_be_gone(void **state)
{
	struct net n = pod_net((const char *[]){"w1", "w2", "w3"});

	(void)state;
	assert_has(line_of(&n.w).text, "or the pods are gone");
	world_end(&n.w);
}

static void symptoms_keep_their_events(void **state)
{
	struct net n = net_new();
	const struct ckquorum_facts facts = {.usable = 1};

	(void)state;
	for (int host = 0; host < HOSTS; host++)
		cut(&n, host, (host + 1) % HOSTS);
	run(&n, 8);
	size_t before = events_of(&n.w, EVENT_PROBLEM);

	for (int host = 0; host < HOSTS; host++) {
		struct observation o = observe(&n.w, ASK_SENTINEL_CKQUORUM, server(&n, host, true));

		o.arg = "mymaster";
		o.u.ckquorum = &facts;
		apply(&n.w, &o);
	}
	run(&n, 4);
	assert_true(events_of(&n.w, EVENT_PROBLEM) > before);
	world_end(&n.w);
}

/* The replica on B and the masters have always waited for each other's pong; replication works. */
static void report_blocked_bus(struct world *w, int host, int host_count)
{
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts facts = {0};
	struct observation o = observe(w, ASK_CLUSTER_NODES, id_in(w, hosts[host], 7001 + host));
	const char *const ids[] = {CID1, CID2, CID3};
	char text[768] = "";

	link_state(w, o.node_id, LINK_UP, NULL);
	if (host == 1)
		info_replica_as(w, o.node_id, "cluster", 7002, A, 7001, 10, LINK_OK);
	else
		info_master_as(w, o.node_id, "cluster", 7001 + host, 10,
			       host ? ""
				    : "slave0:ip=" B ",port=7002,state=online,offset=10,lag=0\r\n");
	for (int i = 0; i < host_count; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text),
			 "%s %s:%d@%d %s%s %lld %lld 1 connected%s\n", ids[i], hosts[i], 7001 + i,
			 17001 + i, i == host ? "myself," : "", i == 1 ? "slave " CID1 : "master -",
			 (i == 1) != (host == 1) ? WALL : 0, WALL + w->now - T0,
			 i == 0 ? " 0-16383" : "");
	assert_true(cluster_nodes_parse(&facts, &scratch, text, strlen(text)));
	o.u.cluster_nodes = &facts;
	apply(w, &o);
	cluster_scratch_done(&scratch);
}

static void blocked_bus_names_the_common_host(void **state)
{
	struct net n = {.w = world_new()};

	(void)state;
	target_host(&n.w, A, 7001);
	for (int i = 0; i < 90; i++) {
		tick(&n.w, 330);
		report_blocked_bus(&n.w, i % 3, 3);
	}
	assert_int_equal(causes(&n)->items[0].kind, ROOT_PORT_BLOCKED);
	assert_int_equal(causes(&n)->items[0].subject.count, 1);
	assert_int_equal(causes(&n)->items[0].subject.node_ids[0], id_in(&n.w, B, 7002));
	assert_int_equal(causes(&n)->items[0].others.count, 2);
	world_end(&n.w);
}

static void blocked_bus_between_hosts_is_a_network_fault(void **state)
{
	struct net n = {.w = world_new()};
	struct verdict v;

	(void)state;
	target_host(&n.w, A, 7001);
	for (int i = 0; i < 60; i++) {
		tick(&n.w, 500);
		report_blocked_bus(&n.w, i % 2, 2);
	}
	assert_int_equal(causes(&n)->items[0].kind, ROOT_PORT_BLOCKED);
	health_deployment(n.w.m, only_deployment(&n.w), n.w.now, &v);
	assert_string_equal(problem_row(v.lead.kind)->name, "network");
	assert_has(line_of(&n.w).todo, "bus ports 17001 and 17002");
	assert_lacks(printed_plan(&n.w), "open bus port");
	for (int i = 0; i < 2; i++)
		strcpy(node_get(n.w.m, id_in(&n.w, hosts[i], 7001 + i))->info.version,
		       i ? "6.2.7" : "7.2.4");
	tick(&n.w, 100);
	assert_has(line_of(&n.w).todo, "upgrade the older nodes");
	world_end(&n.w);
}

static bool has_cause(const struct net *n, enum problem_kind kind)
{
	const struct deployment *d = only_deployment(&n->w);
	const struct problem p = {
	    .kind = kind, .deployment_id = d->id, .group_id = d->groups[0]->id};

	return root_cause_of_problem(n->w.m, &p) != NULL;
}

static void cause_explains_only_problems_of_its_servers(void **state)
{
	(void)state;
	for (int is_sentinel = 0; is_sentinel < 2; is_sentinel++) {
		struct net n = net_new();

		n.lost_ms[REDOUBT][0][0] = n.w.now; /* its INFO would still list the replica */
		lose_server(&n, 2, is_sentinel, LINK_FAILED);
		run(&n, 12);
		assert_false(has_cause(&n, PROBLEM_SENTINELS_APART));
		assert_int_equal(has_cause(&n, PROBLEM_CKQUORUM_FAILS), is_sentinel);
		assert_int_equal(has_cause(&n, PROBLEM_REPLICAS_FEW), !is_sentinel);
		world_end(&n.w);
	}
}

static void broken_replication_alone_may_be_tls(void **state)
{
	struct net n = standalone_net();
	char link[100];

	(void)state;
	for (int second = 1; second < 30; second++) {
		tick(&n.w, 1000);
		snprintf(link, sizeof(link),
			 "master_link_status:down\r\nmaster_link_down_since_seconds:%d\r\n",
			 second);
		info_master_as(&n.w, server(&n, 0, false), "standalone", DATA_PORT, 10,
			       "slave0:ip=" C ",port=21003,state=online,offset=10,lag=0\r\n");
		info_replica_as(&n.w, server(&n, 1, false), "standalone", DATA_PORT + 1, A,
				DATA_PORT, 10, link);
		poll_data_node(&n, 2);
	}
	assert_has(line_of(&n.w).text, "TLS");
	assert_has(line_of(&n.w).todo, "restore the connection between");
	world_end(&n.w);
}

static void three_blocked_ports_are_a_range(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int host = 0; host < HOSTS; host++)
		n.lost_ms[(host + 1) % HOSTS][host][1] = n.w.now;
	expect(&n, ROOT_PORT_BLOCKED, "ports 26001 to 26003");
	world_end(&n.w);
}

static void problems_screen_gives_the_advice_once(void **state)
{
	struct net n = net_new();
	char *text;

	(void)state;
	lose_host(&n, 2);
	run(&n, 12);
	text = draw_fresh(&problems_view, &n.w, "", 40, 200);
	assert_has(text, "power on");
	assert_lacks(strstr(text, "power on") + 1, "power on");
	free(text);
	world_end(&n.w);
}

static void new_master_does_not_inherit_the_old_ones_silence(void **state)
{
	struct net n = net_new();
	struct sentinel_message msg;
	const char *payload = "mymaster " A " 21001 " B " 21002";
	struct observation o;

	(void)state;
	for (int from = 0; from <= REDOUBT; from++)
		n.lost_ms[from][0][0] = n.w.now;
	refuse(&n, 0, false);
	run(&n, 8);
	sentinel_message_parse(&msg, "+switch-master", strlen("+switch-master"), payload,
			       strlen(payload));
	o = observe(&n.w, ASK_MESSAGE, server(&n, 2, true));
	o.u.message = &msg;
	apply(&n.w, &o);
	tick(&n.w, 1000);
	assert_int_equal(events_of(&n.w, EVENT_CAUSE), 1);
	assert_null(root_cause_in_network(n.w.m, only_deployment(&n.w)));
	world_end(&n.w);
}

static void resumed_replica_is_no_blocked_port(void **state)
{
	struct net n = net_new();
	struct sentinel_message msg;
	const char *payload = "slave " B ":21002 " B " 21002 @ mymaster " A " 21001";

	(void)state;
	for (int from = 0; from <= REDOUBT; from++)
		n.lost_ms[from][1][0] = n.w.now;
	link_state(&n.w, server(&n, 1, false), LINK_FAILED, "no connection within 2 s");
	run(&n, 30);
	sentinel_message_parse(&msg, "-sdown", strlen("-sdown"), payload, strlen(payload));
	for (int host = 0; host < HOSTS; host++) {
		struct observation o = observe(&n.w, ASK_MESSAGE, server(&n, host, true));

		o.u.message = &msg;
		apply(&n.w, &o);
	}
	n.lost_ms[2][1][0] = 0;
	poll_sentinel(&n, 2);
	tick(&n.w, 1000);
	assert_null(root_cause_in_network(n.w.m, only_deployment(&n.w)));
	world_end(&n.w);
}

static void paused_replica_is_no_blocked_port(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int host = 0; host < HOSTS; host++)
		n.lost_ms[host][2][0] = n.w.now;
	for (int second = 0; second < 12; second++) {
		tick(&n.w, 1000);
		poll_data_node(&n, 1);
		info_master_as(&n.w, server(&n, 0, false), "standalone", DATA_PORT, 10, "");
		info_replica_as(&n.w, server(&n, 2, false), "standalone", DATA_PORT + 2, A,
				DATA_PORT, 10, LINK_OK "blocked_clients:3\r\n");
		for (int host = 0; host < HOSTS; host++)
			poll_sentinel(&n, host);
		assert_null(root_cause_in_network(n.w.m, only_deployment(&n.w)));
	}
	world_end(&n.w);
}

static void port_blocked_both_ways_names_the_hosts_once(void **state)
{
	struct net n = net_new();

	(void)state;
	n.lost_ms[1][2][1] = n.lost_ms[2][1][1] = n.w.now;
	expect(&n, ROOT_PORT_BLOCKED, B " and " C " cannot reach each other on ports 26002 and");
	world_end(&n.w);
}

static void impact_has_the_word_of_a_held_status_line(void **state)
{
	struct net n = net_new();
	struct shown_status held = {.headline = {.health = HEALTH_CRITICAL, .state = "NO MASTER"}};
	struct view *v = view_new(&problems_view);

	(void)state;
	lose_host(&n, 2);
	run(&n, 12);
	struct view_context c = context(&n.w);

	held.deployment_id = c.deployment_id;
	c.status = &held;
	c.zoomed = true;
	char *text = draw_view(v, &c, 40, 200, false);

	assert_has(text, "Impact  NO MASTER");
	free(text);
	view_free(v);
	world_end(&n.w);
}

static void only_target_that_is_dead_suggests_another_member(void **state)
{
	struct world w = world_new();
	uint32_t id = target_host(&w, A, 26379);
	struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_OTHER};
	struct observation o = observe(&w, ASK_LINK, id);

	(void)state;
	o.u.link = &facts;
	o.error = ERROR_OTHER;
	o.text = "no connection within 2 s";
	apply(&w, &o);
	assert_has(connect_advice(w.m, model_node(w.m, id)), "another member's address");
	info_sentinel(&w, target_host(&w, B, 26379), 26379);
	assert_lacks(connect_advice(w.m, model_node(w.m, id)), "another member's address");
	world_end(&w);
}

static void one_sentinels_loss_does_not_blame_its_host(void **state)
{
	struct net n = net_new();
	int64_t lost_ms = n.w.now;

	(void)state;
	for (int second = 0; second < 25; second++) {
		tick(&n.w, 1000);
		n.lost_ms[1][0][0] = 0;
		for (int host = 0; host < HOSTS; host++)
			poll_data_node(&n, host);
		n.lost_ms[1][0][0] = lost_ms;
		for (int host = 0; host < HOSTS; host++)
			poll_sentinel(&n, host);
		assert_int_equal(causes(&n)->count, 0);
	}
	world_end(&n.w);
}

/* The hosts from `first` on stop answering for a while. */
static void flap(struct net *n, int first)
{
	for (int i = 2 * first; i < 2 * HOSTS; i++)
		lose_server(n, i / 2, i % 2, LINK_SILENT);
	run(n, 4);
	memset(n->lost_ms, 0, sizeof(n->lost_ms));
	for (int i = 2 * first; i < 2 * HOSTS; i++)
		link_state(&n->w, server(n, i / 2, i % 2), LINK_UP, NULL);
	run(n, 16);
}

static void a_host_that_keeps_going_silent_is_named(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int count = 1; count <= 3; count++) {
		assert_int_equal(line_of(&n.w).health, HEALTH_OK);
		flap(&n, 2);
	}
	assert_string_equal(line_of(&n.w).text, "host " C " went silent 3 times in 1 m 0 s");
	assert_has(line_of(&n.w).todo, "read the kernel log of host " C);
	assert_int_equal(plan_in(&n.w)->step_count, 1);
	run(&n, 70);
	assert_int_equal(line_of(&n.w).health, HEALTH_OK);
	world_end(&n.w);
}

static void no_host_is_blamed_if_all_go_silent(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int count = 1; count <= 3; count++)
		flap(&n, 0);
	assert_int_equal(line_of(&n.w).health, HEALTH_OK);
	world_end(&n.w);
}

/* A has replaced B, and the bus between them is blocked. C has the other slots. */
static void report_cut_off_old_master(struct world *w, int host)
{
	static const char *const slots[] = {" 0-8000", "", " 8001-16383"};
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts facts = {0};
	struct observation o = observe(w, ASK_CLUSTER_NODES, id_in(w, hosts[host], 7001 + host));
	const char *const ids[] = {CID1, CID2, CID3};
	char text[768] = "";

	link_state(w, o.node_id, LINK_UP, NULL);
	info_master_as(w, o.node_id, "cluster", 7001 + host, 10, host ? "" : "sync_full:1\r\n");
	for (int i = 0; i < HOSTS; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text),
			 "%s %s:%d@%d %smaster - %lld %lld 1 connected%s\n", ids[i], hosts[i],
			 7001 + i, 17001 + i, i == host ? "myself," : "",
			 (i == 1) != (host == 1) ? WALL : 0, WALL + w->now - T0, slots[i]);
	assert_true(cluster_nodes_parse(&facts, &scratch, text, strlen(text)));
	o.u.cluster_nodes = &facts;
	apply(w, &o);
	cluster_scratch_done(&scratch);
}

static void blocked_bus_needs_no_new_replica(void **state)
{
	struct net n = {.w = world_new()};

	(void)state;
	target_host(&n.w, A, 7001);
	for (int i = 0; i < 90; i++) {
		tick(&n.w, 330);
		report_cut_off_old_master(&n.w, i % 3);
	}
	assert_int_equal(plan_in(&n.w)->steps[0].form, STEP_REPAIR_NETWORK);
	assert_lacks(printed_plan(&n.w), "replica");
	world_end(&n.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(port_blocked_both_ways_names_the_hosts_once),
	    cmocka_unit_test(impact_has_the_word_of_a_held_status_line),
	    cmocka_unit_test(only_target_that_is_dead_suggests_another_member),
	    cmocka_unit_test(new_master_does_not_inherit_the_old_ones_silence),
	    cmocka_unit_test(silent_host_is_down_or_cut_off),
	    cmocka_unit_test(dead_master_host_is_critical_before_down_after),
	    cmocka_unit_test(blocked_link_blames_no_server),
	    cmocka_unit_test(healing_isolation_is_no_new_cause),
	    cmocka_unit_test(a_further_cause_does_not_replace_one_that_lasts),
	    cmocka_unit_test(suspension_does_not_prolong_a_cause),
	    cmocka_unit_test(other_traffic_shows_a_blocked_port),
	    cmocka_unit_test(peers_show_that_only_redoubt_is_cut_off),
	    cmocka_unit_test(unlinked_replicas_show_that_not_only_redoubt_is_cut_off),
	    cmocka_unit_test(a_repointed_replica_that_never_arrives_shows_a_blocked_link),
	    cmocka_unit_test(two_faults_are_two_causes),
	    cmocka_unit_test(silence_of_a_whole_host_is_no_hang_at_first),
	    cmocka_unit_test(earlier_reconnection_is_no_healing),
	    cmocka_unit_test(rest_of_a_healing_fault_is_named_only_if_it_lasts),
	    cmocka_unit_test(paused_master_is_no_blocked_port),
	    cmocka_unit_test(reply_of_a_pod_proves_nothing_about_its_neighbours),
	    cmocka_unit_test(two_silent_pods_may_be_gone),
	    cmocka_unit_test(symptoms_keep_their_events),
	    cmocka_unit_test(blocked_bus_names_the_common_host),
	    cmocka_unit_test(blocked_bus_between_hosts_is_a_network_fault),
	    cmocka_unit_test(cause_explains_only_problems_of_its_servers),
	    cmocka_unit_test(broken_replication_alone_may_be_tls),
	    cmocka_unit_test(three_blocked_ports_are_a_range),
	    cmocka_unit_test(problems_screen_gives_the_advice_once),
	    cmocka_unit_test(resumed_replica_is_no_blocked_port),
	    cmocka_unit_test(paused_replica_is_no_blocked_port),
	    cmocka_unit_test(one_sentinels_loss_does_not_blame_its_host),
	    cmocka_unit_test(a_host_that_keeps_going_silent_is_named),
	    cmocka_unit_test(no_host_is_blamed_if_all_go_silent),
	    cmocka_unit_test(blocked_bus_needs_no_new_replica),
	    cmocka_unit_test(shortest_cause_counts_the_stopped_servers),
	};

	if (!headless_ready())
		return 77;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
