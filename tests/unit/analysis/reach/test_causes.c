/* Causes, and advice on a partial view, for three hosts with a data node and a Sentinel
 * each. tests/live/reach injects the same faults into real servers. */
#include "config.h"

#include "analysis/reach/partial_view.h"
#include "model/inventory/node_labels.h"
#include "model/store.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/headless.h"
#include "tests/unit/helpers/places.h"
#include "tests/unit/helpers/told.h"
#include "tests/unit/helpers/worlds.h"
#include "model/store.h"

enum { HOSTS = 3, REDOUBT = HOSTS, DATA_PORT = 21001, SENTINEL_PORT = 26001 };

static const char *const hosts[HOSTS] = {A, B, C};

struct net {
	struct world w;
	/* Since when a host, or redoubt, has not reached a host's data node [0] or Sentinel [1]. */
	int64_t lost_ms[HOSTS + 1][HOSTS][2];
	int64_t down_after_ms;
	int64_t info_age_ms; /* of the Sentinels' last INFO; 0: the default */
};

static uint32_t server(const struct net *n, int host, bool is_sentinel)
{
	return id_in(&n->w, hosts[host], (is_sentinel ? SENTINEL_PORT : DATA_PORT) + host);
}

static int64_t silence_ms(const struct net *n, int from, int to, bool is_sentinel)
{
	return n->lost_ms[from][to][is_sentinel] ? n->w.now - n->lost_ms[from][to][is_sentinel] : 0;
}

static struct sentinel_instance entry(const struct net *n, int from, int to, uint32_t role)
{
	bool is_sentinel = role == SFLAG_SENTINEL;
	struct sentinel_instance s =
	    instance_at(hosts[to], (is_sentinel ? SENTINEL_PORT : DATA_PORT) + to, role);

	s.down_after_ms = n->down_after_ms;
	if (n->info_age_ms != 0)
		s.info_refresh_ms = n->info_age_ms;
	s.last_ping_reply_ms = s.last_ok_ping_reply_ms = silence_ms(n, from, to, is_sentinel);
	if (s.last_ping_reply_ms > s.down_after_ms) {
		s.flags |= SFLAG_S_DOWN;
		s.s_down_time_ms = s.last_ping_reply_ms - s.down_after_ms;
	}
	return s;
}

static void poll_sentinel(struct net *n, int host)
{
	uint32_t id = server(n, host, true);
	struct sentinel_instance master = entry(n, host, 0, SFLAG_MASTER);
	struct sentinel_instance data[] = {entry(n, host, 1, SFLAG_SLAVE),
					   entry(n, host, 2, SFLAG_SLAVE)};
	struct sentinel_instance others[] = {entry(n, host, (host + 1) % HOSTS, SFLAG_SENTINEL),
					     entry(n, host, (host + 2) % HOSTS, SFLAG_SENTINEL)};

	info_sentinel(&n->w, id, SENTINEL_PORT + host);
	listed(&n->w, ASK_SENTINEL_MASTERS, id, NULL, &master, 1);
	listed(&n->w, ASK_SENTINEL_REPLICAS, id, "mymaster", data, 2);
	listed(&n->w, ASK_SENTINEL_SENTINELS, id, "mymaster", others, 2);
}

static void poll_data_node(struct net *n, int host)
{
	char lines[200];

	if (host > 0) {
		snprintf(lines, sizeof(lines), INFO_LINKED "master_last_io_seconds_ago:%d\r\n",
			 (int)(silence_ms(n, host, 0, false) / 1000));
		info_replica_as(&n->w, server(n, host, false), "standalone", DATA_PORT + host, A,
				DATA_PORT, 10, lines);
		return;
	}
	snprintf(lines, sizeof(lines),
		 "slave0:ip=" B ",port=21002,state=online,offset=10,lag=%d\r\n"
		 "slave1:ip=" C ",port=21003,state=online,offset=10,lag=%d\r\n",
		 (int)(silence_ms(n, 1, 0, false) / 1000),
		 (int)(silence_ms(n, 2, 0, false) / 1000));
	info_master_as(&n->w, server(n, 0, false), "standalone", DATA_PORT, 10, lines);
}

static void run(struct net *n, int seconds)
{
	while (seconds-- > 0) {
		tick(&n->w, 1000);
		for (int i = 0; i < 2 * HOSTS; i++)
			if (!n->lost_ms[REDOUBT][i / 2][i % 2])
				(i % 2 ? poll_sentinel : poll_data_node)(n, i / 2);
	}
}

static struct net net_new(void)
{
	struct net n = {.w = sentinel_group_at(&(struct places){{A, B, C}, A, {B, C}}),
			.down_after_ms = 5000};

	run(&n, 6);
	return n;
}

static void cut(struct net *n, int a, int b)
{
	for (int kind = 0; kind < 2; kind++) {
		n->lost_ms[a][b][kind] = n->w.now;
		if (a != REDOUBT)
			n->lost_ms[b][a][kind] = n->w.now;
		else
			link_state(&n->w, server(n, b, kind), LINK_FAILED,
				   "no connection within 2 s");
	}
}

static void lose_host(struct net *n, int host)
{
	for (int from = 0; from <= REDOUBT; from++)
		cut(n, from, host);
}

static void refuse(struct net *n, int host, bool is_sentinel)
{
	struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_REFUSED};
	struct observation o = observe(&n->w, ASK_LINK, server(n, host, is_sentinel));

	o.u.link = &facts;
	apply(&n->w, &o);
}

static const struct root_causes *causes(const struct net *n)
{
	return root_causes_of(n->w.m, only_deployment(&n->w));
}

/* No other cause may be named on the way. */
static void expect(struct net *n, enum root_kind kind, const char *text)
{
	for (int second = 0; second < 12; second++) {
		run(n, 1);
		for (size_t i = 0; i < causes(n)->count; i++)
			assert_string_equal(root_kind_name(causes(n)->items[i].kind),
					    root_kind_name(kind));
	}
	assert_int_equal(causes(n)->count, 1);
	assert_int_equal(events_of(&n->w, EVENT_CAUSE), 1);
	assert_has(line_of(&n->w).text, text);
}

static struct sheet_summary summary_of(const struct net *n, const struct action_kind *kind)
{
	const struct deployment *d = only_deployment(&n->w);
	const struct action_context on = {.deployment_id = d->id, .group_id = d->groups[0]->id};
	struct action *a = action_open(kind, &on, n->w.m, NULL, n->w.now);
	struct sheet_summary s;

	action_summarize(a, n->w.m, n->w.now, &s);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
	return s;
}

static struct sheet_summary failover_summary(const struct net *n)
{
	return summary_of(n, &action_failover);
}

static void silent_host_is_down_or_cut_off(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 2);
	expect(&n, ROOT_HOST_DOWN,
	       "host " C " is down or cut off for 12 s (1 replica, 1 Sentinel)");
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

static void only_refused_connections_justify_urgent_advice(void **state)
{
	struct net n = net_new();
	struct problem about = {.deployment_id = only_deployment(&n.w)->id};

	(void)state;
	lose_host(&n, 0);
	lose_host(&n, 1);
	expect(&n, ROOT_HOST_DOWN, A " and " B " are down or cut off");
	assert_critical(&n.w, "PARTIAL VIEW", "", "check from an application's host");
	assert_int_equal(line_of(&n.w).key, HEADLINE_NO_KEY);
	assert_false(advice_is_accepted(n.w.m, "repoint", &about, n.w.now));
	assert_has(failover_summary(&n).rows[SUMMARY_ADVICE].text, "CHECK FIRST");
	assert_has(failover_summary(&n).rows[SUMMARY_LOSS].text, "ALL their writes");
	for (int i = 0; i < 4; i++)
		refuse(&n, i / 2, i % 2);
	run(&n, 1);
	assert_int_equal(causes(&n)->items[0].kind, ROOT_PROCESS_DOWN);
	assert_has(failover_summary(&n).rows[SUMMARY_ADVICE].text, "ACT NOW");
	world_end(&n.w);
}

static void healing_partition_gets_no_urgent_advice(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 0);
	lose_host(&n, 1);
	run(&n, 12);
	link_state(&n.w, server(&n, 1, true), LINK_UP, NULL);
	assert_string_equal(line_of(&n.w).todo, "wait up to 5 s for the servers to reconnect");
	assert_int_equal(line_of(&n.w).key, HEADLINE_NO_KEY);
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

/* Tries every combination of cut links in which a majority of the Sentinels reaches the master. */
static void master_of_a_majority_is_never_to_be_replaced(void **state)
{
	static const int links[][2] = {{0, 1},       {0, 2},       {1, 2},
				       {REDOUBT, 0}, {REDOUBT, 1}, {REDOUBT, 2}};

	(void)state;
	for (unsigned cuts = 0; cuts < 64; cuts++) {
		struct net n = net_new();

		for (int i = 0; i < 6; i++)
			if (cuts & 1u << i)
				cut(&n, links[i][0], links[i][1]);
		for (int second = 0; second < 15 && (cuts & 3) != 3; second++) {
			run(&n, 1);
			if (line_of(&n.w).key == HEADLINE_FAILOVER)
				fail_msg("cuts %#x: %s", cuts, line_of(&n.w).text);
		}
		world_end(&n.w);
	}
}

static void report_keys(struct net *n, int run_id, int uptime_s, int keys)
{
	infof(&n->w, server(n, 0, false),
	      INFO_HEAD "uptime_in_seconds:%d\r\nloading:0\r\nrole:master\r\n"
			"# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", run_id, uptime_s, keys);
}

static void healing_does_not_delay_a_data_rescue(void **state)
{
	(void)state;
	for (int resumed = 1; resumed <= 2; resumed++) {
		struct net n = net_new();

		lose_host(&n, 2);
		run(&n, 12);
		report_keys(&n, DATA_PORT, 900, 5000);
		for (int kind = 0; kind < resumed; kind++)
			refuse(&n, 0, kind);
		tick(&n.w, 2000);
		info_replica_as(&n.w, server(&n, 1, false), "standalone", DATA_PORT + 1, A,
				DATA_PORT, 10, LINK_BROKEN "db0:keys=5000,expires=0,avg_ttl=0\r\n");
		for (int kind = 0; kind < resumed; kind++)
			link_state(&n.w, server(&n, 0, kind), LINK_UP, NULL);
		report_keys(&n, 777, 1, 0);
		assert_int_equal(line_of(&n.w).key, HEADLINE_FAILOVER);
		assert_has(failover_summary(&n).rows[SUMMARY_LOSS].text, "ALL KEYS if you wait");
		assert_int_equal(causes(&n)->is_healing, resumed == 2);
		world_end(&n.w);
	}
}

static struct net standalone_net(void)
{
	struct net n = {.w = world_new()};

	target_host(&n.w, A, DATA_PORT);
	for (int host = 0; host < HOSTS; host++) {
		link_state(&n.w, server(&n, host, false), LINK_UP, NULL);
		poll_data_node(&n, host);
		n.lost_ms[REDOUBT][host][1] = n.w.now;
	}
	run(&n, 6);
	return n;
}

static void lose_server(struct net *n, int host, bool is_sentinel, enum link_state state)
{
	for (int from = 0; from <= REDOUBT; from++)
		n->lost_ms[from][host][is_sentinel] = n->w.now;
	link_state(&n->w, server(n, host, is_sentinel), state, "timeout");
}

static void assert_cautious(const struct net *n, const struct action_kind *kind)
{
	assert_int_equal(line_of(&n->w).key, HEADLINE_NO_KEY);
	assert_has(summary_of(n, kind).rows[SUMMARY_ADVICE].text, PARTIAL_VIEW_WARNING);
	assert_has(summary_of(n, kind).rows[SUMMARY_LOSS].text, PARTIAL_VIEW_LOSS);
}

static void standalone_master_needs_no_majority(void **state)
{
	struct net n = standalone_net();

	(void)state;
	lose_server(&n, 0, false, LINK_FAILED);
	run(&n, 60);
	for (int host = 1; host < HOSTS; host++)
		info_replica_as(&n.w, server(&n, host, false), "standalone", DATA_PORT + host, A,
				DATA_PORT, 10, LINK_BROKEN);
	assert_cautious(&n, &action_failover);
	refuse(&n, 0, false);
	assert_int_equal(line_of(&n.w).key, HEADLINE_FAILOVER);
	world_end(&n.w);
}

static void hosts_that_were_off_boot_without_a_partial_view(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int i = 0; i < 4; i++) {
		lose_server(&n, i / 2, i % 2, LINK_SILENT);
		apply_local_facts(&n.w, ASK_ANSWER, server(&n, i / 2, i % 2),
				  (union local_facts){.answer = {ANSWER_OFF, "op"}});
	}
	run(&n, 12);
	for (int i = 0; i < 4; i++)
		refuse(&n, i / 2, i % 2);
	run(&n, 5);
	assert_int_equal(events_of(&n.w, EVENT_ANSWER_OVER), 4);
	assert_false(view_is_partial(n.w.m, only_deployment(&n.w), NULL));
	world_end(&n.w);
}

static void step_does_not_alternate_with_the_age_of_a_sentinels_info(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 0);
	lose_host(&n, 1);
	run(&n, 12);
	for (int i = 0; i < 4; i++)
		apply_local_facts(&n.w, ASK_ANSWER, server(&n, i / 2, i % 2),
				  (union local_facts){.answer = {ANSWER_GONE, "op"}});
	for (n.info_age_ms = 500; n.info_age_ms < 10000; n.info_age_ms += 1000) {
		run(&n, 1);
		assert_has(line_of(&n.w).todo, "without the Sentinels");
	}
	world_end(&n.w);
}

/* After a DNS failure, only the connections that were already open still work. */
static void master_that_sentinels_reach_is_not_replaced_for_a_broken_link(void **state)
{
	struct net n = net_new();
	struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_LOOKUP};
	struct observation o = observe(&n.w, ASK_LINK, server(&n, 0, false));

	(void)state;
	o.u.link = &facts;
	apply(&n.w, &o);
	for (int second = 0; second < 30; second++) {
		tick(&n.w, 1000);
		for (int host = 1; host < HOSTS; host++)
			info_replica_as(&n.w, server(&n, host, false), "standalone",
					DATA_PORT + host, A, DATA_PORT, 10, LINK_BROKEN);
		for (int host = 0; host < HOSTS; host++)
			poll_sentinel(&n, host);
	}
	assert_has(line_of(&n.w).todo, "DNS");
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

static void refusal_after_silence_may_be_a_firewall(void **state)
{
	struct net n = net_new();

	(void)state;
	for (int i = 0; i < 4; i++) {
		lose_server(&n, i / 2, i % 2, LINK_SILENT);
		refuse(&n, i / 2, i % 2);
	}
	run(&n, 12);
	assert_cautious(&n, &action_failover);
	assert_has(line_of(&n.w).text, "or a firewall");
	for (int answer = ANSWER_SAVED; answer >= ANSWER_NONE; answer--) {
		for (int i = 0; i < 4; i++)
			apply_local_facts(&n.w, ASK_ANSWER, server(&n, i / 2, i % 2),
					  (union local_facts){.answer = {answer, "op"}});
		assert_int_equal(view_is_partial(n.w.m, only_deployment(&n.w), NULL),
				 answer != ANSWER_OFF && answer != ANSWER_GONE);
	}
	link_state(&n.w, server(&n, 1, true), LINK_UP, NULL);
	assert_cautious(&n, &action_failover);
	world_end(&n.w);
}

static void refusal_at_startup_states_the_worst_case(void **state)
{
	struct net n = {.w = world_new()};
	uint32_t replica = target_host(&n.w, B, DATA_PORT + 1);

	(void)state;
	link_state(&n.w, replica, LINK_UP, NULL);
	for (int second = 0; second < 5; second++) {
		info_replica_as(&n.w, replica, "standalone", 2, A, DATA_PORT, 10, LINK_BROKEN);
		refuse(&n, 0, false);
		tick(&n.w, 1000);
	}
	assert_has(failover_summary(&n).rows[SUMMARY_LOSS].text, "ALL its writes");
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

static void blocked_bus_between_hosts_is_still_bus_closed(void **state)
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
	assert_string_equal(problem_row(v.lead.kind)->name, "bus-closed");
	assert_has(line_of(&n.w).todo, "open ");
	for (int i = 0; i < 2; i++)
		strcpy(node_get(n.w.m, id_in(&n.w, hosts[i], 7001 + i))->info.version,
		       i ? "6.2.7" : "7.2.4");
	tick(&n.w, 100);
	assert_has(line_of(&n.w).todo, "check the versions");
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
	assert_has(line_of(&n.w).todo, "log");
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
	assert_has(text, "check power");
	assert_lacks(strstr(text, "check power") + 1, "check power");
	free(text);
	world_end(&n.w);
}

static void repoint_warns_on_a_partial_view(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 0);
	lose_host(&n, 1);
	run(&n, 12);
	for (int second = 0; second < 15; second++) {
		tick(&n.w, 1000);
		poll_sentinel(&n, 2);
		infof(&n.w, server(&n, 2, false),
		      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n"
				"master_repl_offset:10\r\nsecond_repl_offset:11\r\n",
		      "standalone", DATA_PORT + 2, 2, 1);
	}
	assert_cautious(&n, &action_repoint);
	world_end(&n.w);
}

static void demote_warns_on_a_partial_view(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 1);
	lose_host(&n, 2);
	run(&n, 12);
	link_state(&n.w, server(&n, 2, false), LINK_UP, NULL);
	for (int second = 0; second < 3; second++) {
		run(&n, 1);
		info_master_as(&n.w, server(&n, 2, false), "standalone", DATA_PORT + 2, 10, "");
	}
	assert_cautious(&n, &action_demote);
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

static void shared_cluster_hostname_keeps_the_partial_view(void **state)
{
	struct world w = world_new();
	uint32_t id = target(&w, 7001);

	(void)state;
	link_state(&w, id, LINK_UP, NULL);
	info_master_as(&w, id, "cluster", 7001, 0, "");
	cluster_nodes(
	    &w, 7001,
	    CID1 " " HOST ":7001@17001,lb.example myself,master - 0 0 1 connected 0-99\n" CID2
		 " 10.9.0.2:7002@17002,lb.example master,fail? - 0 0 2 connected 100-199\n" CID3
		 " 10.9.0.3:7003@17003,lb.example master,fail? - 0 0 3 connected 200-16383\n");
	link_state(&w, find_at(&w, "10.9.0.2", 7002)->id, LINK_FAILED, "timeout");
	link_state(&w, find_at(&w, "10.9.0.3", 7003)->id, LINK_FAILED, "timeout");
	tick(&w, 1000);
	assert_int_equal(root_causes_of(w.m, only_deployment(&w))->host_count, 3);
	assert_true(view_is_partial(w.m, only_deployment(&w), NULL));
	world_end(&w);
}

/* 7001 has lost the master 7002. `times` are the ping and pong that its replica 7003 has for it. */
static bool is_partial_with_witness(const char *flags, const char *times)
{
	struct world w = world_new();
	char nodes[1024];

	for (int port = 7001; port <= 7003; port += 2)
		link_state(&w, target(&w, port), LINK_UP, NULL);
	for (int poll = 0; poll < 3; poll++) {
		info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 0, "");
		info_replica_as(&w, id_at(&w, 7003), "cluster", 7003, "10.9.0.2", 7002, 0,
				INFO_LINKED);
		snprintf(nodes, sizeof(nodes),
			 CID1 " " HOST ":7001@17001 master - 0 90000 1 connected 0-99\n" CID2
			      " 10.9.0.2:7002@17002 %s - %s 2 connected 100-16383\n" CID3 " " HOST
			      ":7003@17003 myself,slave " CID2 " 0 0 2 connected\n",
			 flags, times);
		cluster_nodes(&w, 7003, nodes);
		cluster_nodes(
		    &w, 7001,
		    CID1 " " HOST ":7001@17001 myself,master - 0 0 1 connected 0-99\n" CID2
			 " 10.9.0.2:7002@17002 master,fail - 2000 1000 2 connected 100-16383\n" CID3
			 " " HOST ":7003@17003 slave " CID2 " 0 90000 2 connected\n");
		link_state(&w, find_at(&w, "10.9.0.2", 7002)->id, LINK_FAILED, "timeout");
		tick(&w, 1000);
	}
	bool is_partial = view_is_partial(w.m, only_deployment(&w), group_of(&w, 7003));

	assert_int_equal(view_is_partial(w.m, only_deployment(&w), NULL), is_partial);
	world_end(&w);
	return is_partial;
}

static void cluster_master_that_a_peer_reaches_may_serve(void **state)
{
	(void)state;
	assert_true(is_partial_with_witness("master", "0 90000"));
	assert_true(is_partial_with_witness("master,fail", "0 90000"));
	assert_false(is_partial_with_witness("master,fail", "2000 1000"));
	assert_false(is_partial_with_witness("master", "0 80000"));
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

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(new_master_does_not_inherit_the_old_ones_silence),
	    cmocka_unit_test(silent_host_is_down_or_cut_off),
	    cmocka_unit_test(dead_master_host_is_critical_before_down_after),
	    cmocka_unit_test(blocked_link_blames_no_server),
	    cmocka_unit_test(healing_isolation_is_no_new_cause),
	    cmocka_unit_test(suspension_does_not_prolong_a_cause),
	    cmocka_unit_test(other_traffic_shows_a_blocked_port),
	    cmocka_unit_test(peers_show_that_only_redoubt_is_cut_off),
	    cmocka_unit_test(two_faults_are_two_causes),
	    cmocka_unit_test(only_refused_connections_justify_urgent_advice),
	    cmocka_unit_test(healing_partition_gets_no_urgent_advice),
	    cmocka_unit_test(silence_of_a_whole_host_is_no_hang_at_first),
	    cmocka_unit_test(earlier_reconnection_is_no_healing),
	    cmocka_unit_test(rest_of_a_healing_fault_is_named_only_if_it_lasts),
	    cmocka_unit_test(master_of_a_majority_is_never_to_be_replaced),
	    cmocka_unit_test(healing_does_not_delay_a_data_rescue),
	    cmocka_unit_test(standalone_master_needs_no_majority),
	    cmocka_unit_test(hosts_that_were_off_boot_without_a_partial_view),
	    cmocka_unit_test(step_does_not_alternate_with_the_age_of_a_sentinels_info),
	    cmocka_unit_test(master_that_sentinels_reach_is_not_replaced_for_a_broken_link),
	    cmocka_unit_test(paused_master_is_no_blocked_port),
	    cmocka_unit_test(refusal_after_silence_may_be_a_firewall),
	    cmocka_unit_test(refusal_at_startup_states_the_worst_case),
	    cmocka_unit_test(reply_of_a_pod_proves_nothing_about_its_neighbours),
	    cmocka_unit_test(two_silent_pods_may_be_gone),
	    cmocka_unit_test(symptoms_keep_their_events),
	    cmocka_unit_test(blocked_bus_names_the_common_host),
	    cmocka_unit_test(blocked_bus_between_hosts_is_still_bus_closed),
	    cmocka_unit_test(cause_explains_only_problems_of_its_servers),
	    cmocka_unit_test(broken_replication_alone_may_be_tls),
	    cmocka_unit_test(three_blocked_ports_are_a_range),
	    cmocka_unit_test(problems_screen_gives_the_advice_once),
	    cmocka_unit_test(repoint_warns_on_a_partial_view),
	    cmocka_unit_test(demote_warns_on_a_partial_view),
	    cmocka_unit_test(shared_cluster_hostname_keeps_the_partial_view),
	    cmocka_unit_test(cluster_master_that_a_peer_reaches_may_serve),
	    cmocka_unit_test(resumed_replica_is_no_blocked_port),
	    cmocka_unit_test(paused_replica_is_no_blocked_port),
	};

	if (!headless_ready())
		return 77;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
