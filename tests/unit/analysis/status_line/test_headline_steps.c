/* Tests which step the headline gives for a fault. */
#include "analysis/alert/active_alert.h"
#include "model/health/peer_limits.h"
#include "tests/unit/helpers/headlines.h"

/* A port forward closes while the master keeps running. */
static void master_reached_by_peers_advises_network_check(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	w.now += 5000;
	link_state(&w, id_at(&w, 21001), LINK_LOST, "connection closed by the server");
	link_state(&w, id_at(&w, 21001), LINK_FAILED, "Connection refused");
	for (int i = 0; i < 8; i++) {
		tick(&w, 1000);
		for (int port = 26001; port <= 26003; port++)
			masters(&w, port, 21001, 0, 0);
		if (i == 2)
			assert_has(
			    rendered(&w, true),
			    "NO ANSWER | master 21001 does not answer (3 s): Connection refused |");
	}
	assert_headline(
	    &w, "NO ANSWER | master 21001 does not answer (8 s), but others reach it: Connection "
		"refused | writes may fail | restore the connection from here to 21001");
	world_end(&w);
}

static void proxy_error_replaces_network_advice(void **state)
{
	struct world w = sentinel_world();
	struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_PROXY};
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21001));

	(void)state;
	o.u.link = &facts;
	o.error = ERROR_OTHER;
	o.text = "kubectl: Unauthorized";
	apply(&w, &o);
	for (int i = 0; i < 8; i++) {
		tick(&w, 1000);
		for (int port = 26001; port <= 26003; port++)
			masters(&w, port, 21001, 0, 0);
	}
	assert_has(rendered(&w, true), "| fix kubectl: Unauthorized");
	world_end(&w);
}

static void poll_memory(struct world *w, int used, int blocked)
{
	tick(w, 1000);
	infof(w, id_at(w, 21001),
	      INFO_HEAD "blocked_clients:%d\r\nused_memory:%d\r\nmaxmemory:41943040\r\n"
			"maxmemory_policy:noeviction\r\nrole:master\r\nconnected_slaves:0\r\n",
	      "standalone", 1, blocked, used);
}

static void own_file_limit_replaces_network_advice(void **state)
{
	struct world w = sentinel_world();
	struct link_facts facts = {.state = LINK_FAILED, .cause = LINK_CAUSE_DESCRIPTORS};
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21001));

	(void)state;
	o.u.link = &facts;
	o.error = ERROR_OTHER;
	o.text = "Too many open files";
	apply(&w, &o);
	for (int i = 0; i < 8; i++) {
		tick(&w, 1000);
		for (int port = 26001; port <= 26003; port++)
			masters(&w, port, 21001, 0, 0);
	}
	assert_has(rendered(&w, true), "ulimit -n");
	assert_null(strstr(printed_plan(&w), "restore the connection"));
	world_end(&w);
}

static void a_limit_below_different_ones_is_compared(void **state)
{
	struct world w = sentinel_world();
	char text[PEER_LIMIT_BYTES];

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			INFO_LINKED "maxmemory:209715200\r\n");
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21001, 10,
			INFO_LINKED "maxmemory:0\r\n");
	infof(&w, id_at(&w, 21001),
	      INFO_HEAD "used_memory:42000000\r\nmaxmemory:41943040\r\nmaxmemory_policy:"
			"noeviction\r\nrole:master\r\n",
	      "standalone", 21001);
	assert_has(printed_plan(&w), "MB on this server, 200 MB or more on the replicas");
	assert_string_equal(peer_limit_text(w.m, node_at(&w, 21002), LIMIT_MAXMEMORY, text),
			    "no limit on some others");
	assert_string_equal(peer_limit_text(w.m, node_at(&w, 21003), LIMIT_MAXMEMORY, text), "");

	/* The master's own maxclients has not been read. */
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21001));

	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			INFO_LINKED "maxclients:500\r\n");
	o.u.link = &(struct link_facts){.state = LINK_FAILED};
	o.error = ERROR_MAXCLIENTS;
	o.text = "ERR max number of clients reached";
	apply(&w, &o);
	assert_string_equal(peer_limit_text(w.m, node_at(&w, 21001), LIMIT_MAXCLIENTS, text),
			    "500 on the replicas");
	world_end(&w);
}

static void full_memory_comes_with_its_deciding_facts(void **state)
{
	struct world w = standalone_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			INFO_LINKED "maxmemory:209715200\r\n");
	poll_memory(&w, 1000000, 4);
	poll_memory(&w, 2000000, 2);
	poll_memory(&w, 42000000, 0);
	assert_has(printed_plan(&w), "MB on this server, 200 MB on the replicas;");
	assert_has(printed_plan(&w), "blocked clients fell from 4 to 0");
	world_end(&w);
}

static void alert_without_a_step_carries_the_facts(void **state)
{
	struct world w = cluster_world();
	struct active_alert alert;
	char advice[SENTENCE_BYTES];
	struct verdict v;

	(void)state;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 10,
		       "sync_full:1\r\nsync_partial_ok:0\r\n");
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:12\r\n");
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	active_alert_of(w.m, only_deployment(&w), &v, w.now, &alert);
	active_alert_advice(&alert, advice, sizeof(advice));
	assert_has(advice, "7001 answers, and has served 1 full and 0 partial resyncs");
	world_end(&w);
}

static void full_memory_advises_raising_maxmemory(void **state)
{
	struct world w = standalone_world();

	(void)state;
	infof(
	    &w, id_at(&w, 21001),
	    INFO_HEAD
	    "# "
	    "Memory\r\nused_memory:1000001\r\nmaxmemory:1000000\r\nmaxmemory_policy:noeviction\r\n"
	    "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n",
	    "standalone", 1);
	assert_has(rendered(&w, true), "NO WRITES | 21001 refuses writes");
	assert_has(rendered(&w, true), "out of memory (maxmemory 977 kB, noeviction) | writes fail "
				       "| 21001: see :memkeys, then raise maxmemory, or press f");
	world_end(&w);
}

static void refuses_us(struct world *w, int port, enum server_error error)
{
	struct link_facts facts = {.state = LINK_AUTH_ERROR};
	struct observation o = observe(w, ASK_LINK, id_at(w, port));

	o.u.link = &facts;
	o.error = error;
	o.text = "refused";
	apply(w, &o);
}

/* Asserts that the headline ends with "clients can write" and has no advice. */
static void assert_no_advice(const struct world *w)
{
	const char *end = "| clients can write | ", *line = rendered(w, true);

	assert_string_equal(line + strlen(line) - strlen(end), end);
}

/*
 * A start is advised only after a grace period, and not for a server that hangs or refuses logins.
 */
static void advice_for_lost_replica_depends_on_link_state(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_state(&w, id_at(&w, 21003), LINK_LOST, "connection reset by peer");
	assert_has(rendered(&w, true), "WARNING | replica 21003 ");
	assert_no_advice(&w);
	link_refused(&w, 21003);
	w.now += 4000;
	assert_has(rendered(&w, true), "| start 21003");
	link_state(&w, id_at(&w, 21003), LINK_SILENT, "no reply within 2 s");
	assert_has(rendered(&w, true), "| unblock 21003");
	refuses_us(&w, 21003, ERROR_WRONGPASS);
	assert_has(rendered(&w, true), "| 21003: check the password");
	world_end(&w);
}

/* This is often the first message that a new user sees. */
static void missing_password_advice_names_the_option(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 26001);
	refuses_us(&w, 26001, ERROR_NOAUTH);
	assert_has(rendered(&w, true), "needs a password");
	assert_has(rendered(&w, true),
		   "| 26001: use --pass-file for data nodes, and --sentinel-pass-file");
	world_end(&w);
	w = listed_world();
	refuses_us(&w, 21003, ERROR_NOAUTH);
	assert_has(rendered(&w, true), "| 21003: use --pass-file");
	world_end(&w);
}

static void advice_list_covers_all_down_servers(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_int_equal(plan_in(&w)->step_count, 0);
	link_lost(&w, 21003);
	link_lost(&w, 26003);
	w.now += 4000;
	assert_int_equal(plan_in(&w)->step_count, 2);
	assert_has(printed_plan(&w), "start 127.0.0.1:21003");
	assert_has(printed_plan(&w), "start Sentinel 127.0.0.1:26003");
	world_end(&w);
}

/* Applies a master's INFO with the persistence fields in `how`. */
static void saves(struct world *w, int port, const char *mode, const char *how)
{
	infof(w, id_at(w, port), INFO_HEAD "%s# Replication\r\nrole:master\r\n", mode, port, how);
}

/* A master without persistence would restart empty, and wipe its replicas. */
static void start_is_not_advised_without_persistence(void **state)
{
	struct world w = cluster_world();
	struct verdict v;
	struct headline h;

	(void)state;
	saves(&w, 7002, "cluster", "aof_enabled:1\r\n");
	link_lost(&w, 7001);
	link_lost(&w, 7002);
	cluster_nodes(&w, 7003,
		      LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")
			  LINE_MASTER(CID1, 7001, "", ",fail?", 1, " 0-5460")
			      LINE_MASTER(CID2, 7002, "", ",fail?", 2, " 5461-10922"));
	tick(&w, 3000);
	assert_headline(
	    &w,
	    "NO MASTER | 2 of 3 masters are down, and no replica is promoted automatically | some "
	    "writes fail (3 s) | press f to promote 7004 and 7005; do not start 7001 yet");
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	headline_of_screen(w.m, only_deployment(&w), &v, NULL, w.now, &h);
	assert_has(h.brief, "no replica is promoted automatically");
	assert_has(h.least, "masters are down; won't fail over");
	link_lost(&w, 7004);
	tick(&w, 3000);
	assert_has(rendered(&w, true),
		   "| start 7004; back up its data files first; do not start 7001 yet");
	world_end(&w);
}

static void zero_priorities_advise_raising_one(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance items[2] = {instance("a", 21002, SFLAG_SLAVE),
						     instance("b", 21003, SFLAG_SLAVE)};

		items[0].priority = items[1].priority = 0;
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", items, 2);
	}
	link_lost(&w, 21001);
	report_master_down(&w, 26001);
	tick(&w, 3000);
	assert_headline(&w, "NO MASTER | 21001 is down; no automatic failover: all replicas have "
			    "replica-priority 0 | writes fail (3 s) | CONFIG SET replica-priority "
			    "100 at 21002; do not start 21001 yet");
	world_end(&w);
}

/* Restarted unchanged, the old master would be a second master. */
static void old_master_is_advised_to_start_as_replica(void **state)
{
	struct world w = standalone_world();

	(void)state;
	tick(&w, 1000);
	link_lost(&w, 21001);
	tick(&w, 5000);
	info_master(&w, 21002, 5100, "");
	tick(&w, 1000);
	info_master(&w, 21002, 5100, "");
	assert_has(rendered(&w, true), "RECOVERED | 21002 replaced 21001 as master");
	assert_has(rendered(&w, true), "| start 21001 as a replica of 21002");
	world_end(&w);
}

static void without_a_master_for(struct world *w, int64_t down_ms)
{
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance items[2] = {instance("a", 21002, SFLAG_SLAVE),
						     instance("b", 21003, SFLAG_SLAVE)};

		for (int i = 0; i < 2; i++) {
			items[i].master_link_ok = 0;
			items[i].master_link_down_time_ms = down_ms;
		}
		masters(w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
		listed(w, ASK_SENTINEL_REPLICAS, id_at(w, port), "mymaster", items, 2);
	}
}

/* Sentinels that start long after the master died reject all replicas as outdated. */
static void late_sentinel_start_advises_direct_promotion(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21001);
	tick(&w, 65000);
	without_a_master_for(&w, 65000);
	assert_headline(&w, "NO MASTER | 21001 is down; no automatic failover: the replicas have "
			    "been without a master for too long | writes fail (1 m 5 s) | "
			    "promote 21002 without the Sentinels; do not start 21001 yet");
	/* The replicas lost their link long before the master died, so their data really is old. */
	without_a_master_for(&w, 3600000);
	assert_null(strstr(rendered(&w, true), "without a master for too long"));
	world_end(&w);
}

/* The replica's link stays up but is idle, which must not count as reaching the master. */
static void hung_master_is_not_reported_as_network_fault(void **state)
{
	struct world w = standalone_world();

	(void)state;
	apply_config_reply(&w, 21001, "repl-ping-replica-period", "10");
	tick(&w, 1000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	for (int silent_s = 1; silent_s <= 13; silent_s++) {
		char link[120];

		tick(&w, 1000);
		snprintf(link, sizeof(link), INFO_LINKED "master_last_io_seconds_ago:%d\r\n",
			 silent_s);
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000, link);
		assert_lacks(rendered(&w, true), "others reach it");
	}
	assert_headline(&w,
			"NO ANSWER | master 21001 hangs for 14 s; its replicas are still linked to "
			"it | writes fail | unblock 21001, or stop it before you promote");
	world_end(&w);
}

static void has_keys(struct world *w, int port, int run, const char *role, int keys)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "uptime_in_seconds:%d\r\nloading:0\r\n%s# Keyspace\r\n"
			"db0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", run, run == port ? 900 : 1, role, keys);
}

/* The master restarts empty, and one replica has not resynced yet. */
static void empty_restart_offers_failover_to_replica_with_data(void **state)
{
	const char *replica_info =
	    "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n"
	    "master_link_status:down\r\nmaster_link_down_since_seconds:1\r\n";
	struct world w = sentinel_world();

	(void)state;
	has_keys(&w, 21001, 21001, "role:master\r\n", 5000);
	has_keys(&w, 21002, 21002, replica_info, 5000);
	has_keys(&w, 21003, 21003, replica_info, 0);
	w.now += 2000;
	has_keys(&w, 21001, 777, "role:master\r\n", 0);
	w.now += 2000;
	assert_headline(&w,
			"DATA LOSS | a restart 2 s ago lost at least 5000 keys | "
			"servers accept writes | press f to promote 21002 NOW: it has the data");
	has_keys(&w, 21002, 21002, replica_info, 0);
	assert_has(rendered(&w, true), "| restore a backup");
	world_end(&w);
}

/* The master restarts with a password that the Sentinels and redoubt lack; clients may have it. */
static void master_refusing_password_is_not_reported_dead(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21001);
	refuses_us(&w, 21001, ERROR_WRONGPASS);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN);
	w.now += 3000;
	assert_has(rendered(&w, true),
		   "CRITICAL | 21001 refuses our password, and the Sentinels report it down |");
	assert_has(rendered(&w, true), "| 21001: give redoubt and the Sentinels its new password");
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_has(
	    rendered(&w, true),
	    "21001 refuses our password, and the Sentinels report it down: they will replace it |");
	world_end(&w);
}

static void a_broken_link_without_a_cause_has_no_step(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:12\r\n");
	assert_int_equal(plan_in(&w)->step_count, 0);
	assert_has(rendered(&w, true), "7004");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(master_reached_by_peers_advises_network_check),
	    cmocka_unit_test(proxy_error_replaces_network_advice),
	    cmocka_unit_test(full_memory_advises_raising_maxmemory),
	    cmocka_unit_test(own_file_limit_replaces_network_advice),
	    cmocka_unit_test(a_limit_below_different_ones_is_compared),
	    cmocka_unit_test(full_memory_comes_with_its_deciding_facts),
	    cmocka_unit_test(alert_without_a_step_carries_the_facts),
	    cmocka_unit_test(advice_for_lost_replica_depends_on_link_state),
	    cmocka_unit_test(missing_password_advice_names_the_option),
	    cmocka_unit_test(advice_list_covers_all_down_servers),
	    cmocka_unit_test(start_is_not_advised_without_persistence),
	    cmocka_unit_test(zero_priorities_advise_raising_one),
	    cmocka_unit_test(old_master_is_advised_to_start_as_replica),
	    cmocka_unit_test(late_sentinel_start_advises_direct_promotion),
	    cmocka_unit_test(hung_master_is_not_reported_as_network_fault),
	    cmocka_unit_test(empty_restart_offers_failover_to_replica_with_data),
	    cmocka_unit_test(master_refusing_password_is_not_reported_dead),
	    cmocka_unit_test(a_broken_link_without_a_cause_has_no_step),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
