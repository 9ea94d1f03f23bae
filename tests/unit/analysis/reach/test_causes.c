/* Causes, and advice on a partial view, for three hosts with a data node and a Sentinel
 * each. tests/live/reach injects the same faults into real servers. */
#include "config.h"

#include "analysis/reach/partial_view.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/places.h"
#include "tests/unit/helpers/told.h"

enum { HOSTS = 3, REDOUBT = HOSTS, DATA_PORT = 21001, SENTINEL_PORT = 26001 };

static const char *const hosts[HOSTS] = {A, B, C};

struct net {
	struct world w;
	/* Since when a host, or redoubt, has not reached a host's data node [0] or Sentinel [1]. */
	int64_t lost_ms[HOSTS + 1][HOSTS][2];
	int64_t down_after_ms;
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

static struct sheet_summary failover_summary(const struct net *n)
{
	const struct deployment *d = only_deployment(&n->w);
	const struct action_context on = {.deployment_id = d->id, .group_id = d->groups[0]->id};
	struct action *a = action_open(&action_failover, &on, n->w.m, NULL, n->w.now);
	struct sheet_summary s;

	action_summarize(a, n->w.m, n->w.now, &s);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
	return s;
}

static void silent_host_is_down_or_cut_off(void **state)
{
	struct net n = net_new();

	(void)state;
	lose_host(&n, 2);
	expect(&n, ROOT_HOST_DOWN,
	       "host " C " is down or cut off for 12 s (1 replica, 1 Sentinel)");
	assert_int_equal(causes(&n)->items[0].alternatives, ROOT_BIT(ROOT_HOST_ISOLATED));
	assert_string_equal(line_of(&n.w).outage, "clients can write");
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
	assert_string_equal(line_of(&n.w).todo, "wait: servers are reconnecting");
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

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(silent_host_is_down_or_cut_off),
	    cmocka_unit_test(dead_master_host_is_critical_before_down_after),
	    cmocka_unit_test(blocked_link_blames_no_server),
	    cmocka_unit_test(healing_isolation_is_no_new_cause),
	    cmocka_unit_test(other_traffic_shows_a_blocked_port),
	    cmocka_unit_test(peers_show_that_only_redoubt_is_cut_off),
	    cmocka_unit_test(two_faults_are_two_causes),
	    cmocka_unit_test(only_refused_connections_justify_urgent_advice),
	    cmocka_unit_test(healing_partition_gets_no_urgent_advice),
	    cmocka_unit_test(silence_of_a_whole_host_is_no_hang_at_first),
	    cmocka_unit_test(earlier_reconnection_is_no_healing),
	    cmocka_unit_test(rest_of_a_healing_fault_is_named_only_if_it_lasts),
	    cmocka_unit_test(master_of_a_majority_is_never_to_be_replaced),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
