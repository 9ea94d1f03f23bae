/* The conditions of a failover: each is met only with evidence, and the verdict needs them all. */
#include "tests/unit/helpers/candidates.h"

#include "analysis/failover/readiness.h"
#include "analysis/failover/manual_failover.h"
#include "model/logins.h"
#include "model/store.h"
#include "tests/unit/helpers/acl_said.h"
#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/config_said.h"

#define NEVER_LINKED "master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n"
#define GUARDED      INFO_LINKED "min_slaves_good_slaves:0\r\n"
#define ADMIN        "user default on nopass ~* &* +@all "

static struct readiness look(const struct world *w, int port)
{
	struct readiness r;

	readiness_of(w->m, group_of(w, port), w->now, &r);
	return r;
}

/* Checks the first line of a condition. */
static void assert_condition(const struct world *w, int port, enum condition_id id,
			     enum ready state, const char *words)
{
	struct readiness r = look(w, port);
	struct proof_line lines[PROOF_LINES_MAX];
	size_t count = readiness_list(&r, lines), i = 0;

	while (i < count && strcmp(lines[i].name, condition_name(id)) != 0)
		i++;
	assert_true(i < count);
	assert_has(lines[i].text, words);
	assert_string_equal(ready_name(lines[i].state), ready_name(state));
	assert_true(r.verdict >= state);
}

static void replica(struct world *w, int port, const char *fields)
{
	info_replica_as(w, id_at(w, port), "standalone", port, HOST, 21001, 5000, fields);
}

static void reject_login(struct world *w, int port)
{
	struct link_facts f = {.state = LINK_AUTH_ERROR};
	struct observation o = observe(w, ASK_LINK, id_at(w, port));

	o.error = ERROR_WRONGPASS;
	o.u.link = &f;
	apply(w, &o);
}

static void acl(struct world *w, int port, const char *rules)
{
	struct observation o = observe(w, ASK_ACL_RULES, id_at(w, port));

	o.u.acl_rules = rules;
	apply(w, &o);
}

static void all_conditions_are_met(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_int_equal(look(&w, 21001).verdict, READY_YES);
	assert_condition(&w, 21001, CONDITION_VOTERS, READY_YES,
			 "3 of 3 Sentinels reach each other");
	assert_condition(&w, 21001, CONDITION_CANDIDATE, READY_YES,
			 "knows and reaches 127.0.0.1:21002");
	assert_condition(&w, 21001, CONDITION_DATA, READY_YES, "21002 is in sync");
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES, "allow writes");
	world_end(&w);
}

static void logins_that_were_not_read_are_named(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_acl_list(&w, 21002, "user default on nopass ~* +@all");
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES,
			 "allow writes; ACLs and masterauth not checked");
	assert_has(look(&w, 21001).text, "; ACLs and masterauth not checked");
	apply_acl_list(&w, 21001, "user default on nopass ~* +@all");
	apply_acl_list(&w, 21003, "user default on nopass ~* +@all");
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES,
			 "allow writes; masterauth not checked");
	assert_int_equal(look(&w, 21001).uncompared, UNCOMPARED_MASTERAUTH);
	apply_replication_login(&w, 21001, "", "");
	apply_replication_login(&w, 21003, "", "");
	assert_null(strstr(look(&w, 21001).conditions[CONDITION_WRITES].evidence, "not checked"));
	assert_null(strstr(look(&w, 21001).text, "not checked"));
	world_end(&w);
}

static void no_acl_is_assumed_before_redis_6(void **state)
{
	struct world w = listed_world();

	(void)state;
	infof(&w, id_at(&w, 21002),
	      "redis_version:5.0.14\r\nrun_id:%040d\r\nrole:slave\r\nmaster_host:127.0.0.1\r\n"
	      "master_port:21001\r\n" INFO_LINKED "slave_repl_offset:5000\r\n",
	      21002);
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES,
			 "allow writes; passwords not checked");
	assert_null(strstr(look(&w, 21001).conditions[CONDITION_WRITES].evidence, "ACL"));
	world_end(&w);
}

static void unread_facts_are_assumed(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	assert_int_equal(look(&w, 21001).verdict, READY_YES);
	assert_false(look(&w, 21001).conditions[CONDITION_VOTERS].applies);
	assert_condition(&w, 21001, CONDITION_DATA, READY_YES, "assumed");
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES, "assumed");
	world_end(&w);
}

/* --- voters ----------------------------------------------------------------------------------- */

/* Each Sentinel answers redoubt, and none has answered CKQUORUM yet. */
static void sentinels_must_reach_each_other(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance lost[2];

		assert_int_equal(look(&w, 21001).conditions[CONDITION_VOTERS].state, READY_YES);
		for (int i = 0; i < 2; i++)
			lost[i] = instance("peer", 26001 + (port - 26000 + i) % 3,
					   SFLAG_SENTINEL | SFLAG_S_DOWN);
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, port), "mymaster", lost, 2);
	}
	assert_condition(&w, 21001, CONDITION_VOTERS, READY_DOUBTFUL, "no Sentinel reaches enough");
	world_end(&w);
}

/* Each Sentinel reaches one of its two peers, which is a majority. */
static void sentinels_must_reach_a_quorum_above_the_majority(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);

	(void)state;
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance others[2];

		for (int i = 0; i < 2; i++)
			others[i] = instance("peer", 26001 + (port - 26000 + i) % 3,
					     SFLAG_SENTINEL | (i == 0 ? SFLAG_S_DOWN : 0));
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, port), "mymaster", others, 2);
	}
	assert_condition(&w, 21001, CONDITION_VOTERS, READY_YES, "2 of 3 Sentinels reach");
	master.quorum = 3;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &master, 1);
	assert_condition(&w, 21001, CONDITION_VOTERS, READY_DOUBTFUL, "no Sentinel reaches enough");
	world_end(&w);
}

static void voter_that_rejects_the_login_counts(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, LISTED(0, 7004, 100));
	reject_login(&w, 7003);
	assert_condition(&w, 7001, CONDITION_VOTERS, READY_YES, "2 of 2 other masters");
	world_end(&w);
}

static void nothing_is_known_if_all_nodes_reject_the_login(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int port = 7001; port <= 7006; port++)
		reject_login(&w, port);
	assert_string_equal(ready_name(look(&w, 7001).verdict), "unknown");
	world_end(&w);
}

/* The newest list of nodes can be from a node that rejects the login by now. */
static void a_password_rotation_does_not_rule_out_a_failover(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int port = 7001; port <= 7005; port++) {
		reject_login(&w, port);
		for (int master = 7001; master <= 7003; master++) {
			assert_condition(&w, master, CONDITION_VOTERS, READY_YES, "2 of 2 other");
			assert_condition(&w, master, CONDITION_CANDIDATE, READY_YES,
					 "know and reach");
		}
	}
	world_end(&w);
}

#define SLOTS_1 " 0-5460"
#define SLOTS_2 " 5461-10922"
#define SLOTS_3 " 10923-16383"
/* The list of 7002, without the first shard. */
#define LIST_OF_7002                                                                               \
	LINE_MASTER(CID2, 7002, "myself,", "", 2, SLOTS_2)                                         \
	LINE_MASTER(CID3, 7003, "", "", 3, SLOTS_3)                                                \
	LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)

static void voters_must_know_the_master(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7002, LIST_OF_7002 LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	assert_condition(&w, 7001, CONDITION_VOTERS, READY_DOUBTFUL, "only 1 of 2 other masters");
	world_end(&w);
}

static void voters_must_notice_in_time(void **state)
{
	struct world w = cluster_world();

	(void)state;
	apply_config_reply(&w, 7004, "cluster-node-timeout", "2000");
	apply_config_reply(&w, 7002, "cluster-node-timeout", "15000");
	assert_int_equal(look(&w, 7001).verdict, READY_YES);
	apply_config_reply(&w, 7002, "cluster-node-timeout", "60000");
	assert_condition(&w, 7001, CONDITION_VOTERS, READY_DOUBTFUL, "cluster-node-timeout");
	world_end(&w);
}

/* --- candidate -------------------------------------------------------------------------------- */

static void voters_must_know_the_candidate(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7002, LIST_OF_7002 LINE_MASTER(CID1, 7001, "", "", 1, SLOTS_1));
	assert_condition(&w, 7001, CONDITION_CANDIDATE, READY_NO, "do not know each other");
	assert_condition(&w, 7001, CONDITION_DATA, READY_UNKNOWN, "without a candidate");
	assert_int_equal(look(&w, 7003).verdict, READY_YES);
	world_end(&w);
}

static void voters_must_reach_the_candidate(void **state)
{
	struct world w = cluster_world();

	(void)state;
	tick(&w, 30000);
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "");
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	cluster_nodes(&w, 7002,
		      LIST_OF_7002 CID1 " 127.0.0.1:7001@17001 master - 0 90000 1 connected" SLOTS_1
					"\n" CID4 " 127.0.0.1:7004@7777 slave " CID1
					" 70000 69000 1 disconnected\n");
	assert_condition(&w, 7001, CONDITION_CANDIDATE, READY_DOUBTFUL, "do not reach each other");
	world_end(&w);
}

/* --- data ------------------------------------------------------------------------------------- */

static void no_replica_has_synced(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 30000);
	info_master(&w, 21001, 5000, "");
	replica(&w, 21002, NEVER_LINKED);
	replica(&w, 21003, NEVER_LINKED);
	assert_condition(&w, 21001, CONDITION_DATA, READY_NO,
			 "21002 would be promoted, but has not synced");
	assert_has(look(&w, 21001).text, "UNSAFE failover: ");
	world_end(&w);
}

static void a_chained_candidate_has_the_lag_of_its_upstream(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance barred = good(21003);

	(void)state;
	barred.priority = 0;
	for (int poll = 0; poll < 2; poll++) {
		tick(&w, 10000);
		info_master(&w, 21001, 5000, "");
		replica(&w, 21003,
			"master_link_status:down\r\nmaster_link_down_since_seconds:20\r\n");
		info_replica(&w, 21002, 21003, 5000);
	}
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, good(21002), barred);
	assert_condition(&w, 21001, CONDITION_DATA, READY_DOUBTFUL,
			 "21002 would be promoted, but has a lag of 20 s");
	world_end(&w);
}

static void silent_link_is_a_lag(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance barred = good(21003);

	(void)state;
	barred.priority = 0;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, good(21002), barred);
	/* An idle master sends nothing for 10 s, but still gets acknowledgements. */
	replica(&w, 21002, INFO_LINKED "master_last_io_seconds_ago:9\r\n");
	assert_int_equal(look(&w, 21001).verdict, READY_YES);
	info_master(&w, 21001, 9000,
		    "slave0:ip=" HOST ",port=21002,state=online,offset=5000,lag=28\r\n");
	replica(&w, 21002, INFO_LINKED "master_last_io_seconds_ago:28\r\n");
	assert_condition(&w, 21001, CONDITION_DATA, READY_DOUBTFUL,
			 "21002 would be promoted, but has a lag of 28 s");
	/* The same if the link fell silent before the first acknowledgement. */
	info_master(&w, 21001, 9000,
		    "slave0:ip=" HOST ",port=21002,state=online,offset=0,lag=28\r\n");
	assert_condition(&w, 21001, CONDITION_DATA, READY_DOUBTFUL,
			 "21002 would be promoted, but has a lag of 28 s");
	world_end(&w);
}

/* --- writes ----------------------------------------------------------------------------------- */

static void follower_must_be_linked(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica(&w, 21002, GUARDED);
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES, "(assumed)");
	apply_config_reply(&w, 21002, "min-replicas-to-write", "1");
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES,
			 "it would have 1 replica; min-replicas-to-write is 1");
	tick(&w, 30000);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21001, 4000, NEVER_LINKED);
	tick(&w, 30000);
	assert_condition(&w, 21001, CONDITION_WRITES, READY_DOUBTFUL, "no replica is left");
	world_end(&w);
}

static void standalone_candidate_must_accept_writes(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	link_up(&w, 21002);
	replica(&w, 21002, GUARDED);
	assert_condition(&w, 21001, CONDITION_WRITES, READY_DOUBTFUL, "no replica is left");
	assert_has(look(&w, 21001).text, "failover may fail: ");
	world_end(&w);
}

static void follower_counts_before_its_first_reply(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	link_up(&w, 21002);
	replica(&w, 21002, GUARDED);
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES, "it would have 1 replica");
	world_end(&w);
}

static void candidate_must_accept_the_login(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, LISTED(0, 7004, 100));
	reject_login(&w, 7004);
	assert_condition(&w, 7001, CONDITION_WRITES, READY_DOUBTFUL, "rejects redoubt's login");
	world_end(&w);
}

static void candidate_must_keep_the_rights(void **state)
{
	static const struct {
		const char *rules, *lost;
	} cases[] = {
	    {ADMIN "-@write ", "may not run SET"},
	    {ADMIN "-@hash ", "may not run HSET"},
	    {"user default on nopass ~app:* &* +@all ", "may not write the same keys"},
	    {"user default off nopass ~* &* +@all ", "may not log in"},
	    {"user default on password-1 ~* &* +@all ", "without a password"},
	    {ADMIN "-flushall ", NULL},
	    {ADMIN "user unused on nopass -@all ", "may refuse writes: its user unused"},
	    {ADMIN "user unused on nopass ~* +@write -flushall ", NULL},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = listed_world();

		acl(&w, 21001, ADMIN "user unused on nopass ~* +@write ");
		acl(&w, 21002, cases[i].rules);
		assert_condition(&w, 21001, CONDITION_WRITES,
				 cases[i].lost ? READY_DOUBTFUL : READY_YES,
				 cases[i].lost ? cases[i].lost : "allow writes");
		world_end(&w);
	}
}

static void candidate_must_keep_the_rights_of_a_connected_user(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	(void)state;
	buf_addstr(&list, "id=3 addr=127.0.0.1:5 name= db=0 flags=N cmd=set user=shop\n");
	apply_client_list(&w, 21001, NULL, &list);
	acl(&w, 21001, ADMIN "user shop on nopass ~* +@write ");
	acl(&w, 21002, ADMIN "user shop on nopass ~* +@read ");
	assert_condition(&w, 21001, CONDITION_WRITES, READY_DOUBTFUL, "may not run SET");
	world_end(&w);
}

static void candidate_must_let_replicas_in(void **state)
{
	struct world w = listed_world();

	(void)state;
	acl(&w, 21001, ADMIN);
	acl(&w, 21002, ADMIN "-psync -sync ");
	assert_int_equal(look(&w, 21001).verdict, READY_YES);
	replica(&w, 21002, GUARDED);
	assert_condition(&w, 21001, CONDITION_WRITES, READY_DOUBTFUL, "no replica is left");
	world_end(&w);
}

static void only_the_replicas_login_must_be_let_in(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica(&w, 21002, GUARDED);
	acl(&w, 21001, ADMIN "user backup on +@all ");
	acl(&w, 21002, ADMIN "user backup off +@all ");
	assert_int_equal(look(&w, 21001).verdict, READY_YES);
	acl(&w, 21001, "user default off -@all user copy on -@all +psync +replconf ");
	acl(&w, 21002, "user default off -@all user copy on -@all +replconf ");
	assert_condition(&w, 21001, CONDITION_WRITES, READY_DOUBTFUL, "no replica is left");
	world_end(&w);
}

/* --- standalone replication ------------------------------------------------------------------- */

static struct world standalone_world(const char *candidate_fields)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	link_up(&w, 21002);
	replica(&w, 21002, candidate_fields);
	tick(&w, 30000);
	return w;
}

static void nobody_demotes_a_standalone_second_master(void **state)
{
	struct world w = standalone_world(GUARDED);

	(void)state;
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	link_up(&w, 21003);
	replica(&w, 21003, INFO_LINKED "slave_priority:200\r\n");
	deployment_get(w.m, node_at(&w, 21001)->deployment_id)->named = true;
	assert_condition(&w, 21001, CONDITION_WRITES, READY_YES, "it would have 1 replica");
	link_refused(&w, 21003);
	tick(&w, 1000);
	link_up(&w, 21003);
	infof(&w, id_at(&w, 21003),
	      INFO_HEAD
	      "uptime_in_seconds:1\r\nrole:master\r\nmaster_replid:%040d\r\n"
	      "master_replid2:%s\r\nsecond_repl_offset:4000\r\nmaster_repl_offset:4000\r\n",
	      "standalone", 21033, 9, node_at(&w, 21001)->info.replid);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	tick(&w, 100);
	assert_ptr_equal(group_of(&w, 21003), group_of(&w, 21001));
	assert_condition(&w, 21001, CONDITION_WRITES, READY_DOUBTFUL, "no replica is left");
	world_end(&w);
}

#define UNLINKED_FOR(s) "master_link_status:down\r\nmaster_link_down_since_seconds:" #s "\r\n"

static void the_data_decides_about_a_standalone_replica_without_a_link(void **state)
{
	static const struct {
		const char *link, *words;
		enum ready verdict;
	} cases[] = {{UNLINKED_FOR(2), "in sync", READY_YES},
		     {UNLINKED_FOR(20), "has a lag of 20 s", READY_DOUBTFUL},
		     {NEVER_LINKED, "has not synced", READY_NO}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = standalone_world(INFO_LINKED);

		for (int poll = 0; poll < 2; poll++) {
			tick(&w, 10000);
			info_master(&w, 21001, 5000, "");
			replica(&w, 21002, cases[i].link);
		}
		assert_condition(&w, 21001, CONDITION_CANDIDATE, READY_YES,
				 "once the master is down");
		assert_condition(&w, 21001, CONDITION_DATA, cases[i].verdict, cases[i].words);
		assert_int_equal(look(&w, 21001).verdict, cases[i].verdict);
		world_end(&w);
	}
}

/* A replica dates the loss of its link by repl-timeout, a minute after its last data. */
static void a_lag_outlasts_the_timeout_of_the_link(void **state)
{
	struct world w = standalone_world(INFO_LINKED);

	(void)state;
	for (int second = 0; second <= 60; second++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000 + second * 100, "");
		replica(&w, 21002, second < 60 ? INFO_LINKED : UNLINKED_FOR(0));
	}
	assert_condition(&w, 21001, CONDITION_DATA, READY_DOUBTFUL, "has a lag of 1 m");
	link_refused(&w, 21001);
	tick(&w, 1000);
	replica(&w, 21002, UNLINKED_FOR(1));
	assert_condition(&w, 21001, CONDITION_DATA, READY_DOUBTFUL, "has a lag of 1 m");
	world_end(&w);
}

static void one_poll_does_not_date_the_writes_that_a_replica_lacks(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21002);
	link_up(&w, 21002);
	replica(&w, 21002, UNLINKED_FOR(2));
	link_up(&w, 21001);
	info_master(&w, 21001, 9000, "");
	replica(&w, 21002, UNLINKED_FOR(2));
	assert_condition(&w, 21001, CONDITION_DATA, READY_UNKNOWN, "is connecting");
	world_end(&w);
}

/* An idle master sends a ping every 10 s, and nothing in between. */
static void an_unreachable_master_with_a_linked_replica_leaves_the_verdict_unknown(void **state)
{
	struct world w = standalone_world(INFO_LINKED);

	(void)state;
	link_refused(&w, 21001);
	assert_string_equal(ready_name(look(&w, 21001).verdict), "unknown");
	tick(&w, 1000);
	replica(&w, 21002, INFO_LINKED "master_last_io_seconds_ago:1\r\n");
	assert_string_equal(ready_name(look(&w, 21001).verdict), "unknown");
	tick(&w, 5000);
	replica(&w, 21002, INFO_LINKED "master_last_io_seconds_ago:6\r\n");
	assert_string_equal(ready_name(look(&w, 21001).verdict), "unknown");
	world_end(&w);
}

static void a_master_that_rejects_the_login_still_gets_writes(void **state)
{
	struct world worlds[] = {standalone_world(INFO_LINKED), listed_world()};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		reject_login(&worlds[i], 21001);
		tick(&worlds[i], 20000);
		replica(&worlds[i], 21002, UNLINKED_FOR(20));
		assert_condition(&worlds[i], 21001, CONDITION_DATA, READY_DOUBTFUL, "lag of 20 s");
		assert_int_equal(look(&worlds[i], 21001).verdict, READY_DOUBTFUL);
		world_end(&worlds[i]);
	}
}

static void nothing_is_known_if_all_standalone_members_reject_the_login(void **state)
{
	struct world w = standalone_world(INFO_LINKED);

	(void)state;
	reject_login(&w, 21001);
	reject_login(&w, 21002);
	assert_string_equal(ready_name(look(&w, 21001).verdict), "unknown");
	tick(&w, 60000);
	assert_string_equal(ready_name(look(&w, 21001).verdict), "unknown");
	link_refused(&w, 21002);
	assert_string_equal(ready_name(look(&w, 21001).verdict), "no");
	world_end(&w);
}

static void candidate_must_have_ended_its_own_failover(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica(&w, 21002, UNLINKED_FOR(1) "master_failover_state:failover-in-progress\r\n");
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21001, 4000,
			UNLINKED_FOR(1));
	assert_condition(&w, 21001, CONDITION_CANDIDATE, READY_DOUBTFUL, "until its FAILOVER ends");
	world_end(&w);
}

/* --- a candidate that is unlike its master ---------------------------------------------------- */

#define OLD              " #" HASH_OF_OLD
#define NEW              " #" HASH_OF_NEW
#define USER(name, pass) "user " name " on" pass " ~* &* +@all;"
#define OPEN             USER("default", " nopass")

/* Without `words`, the failover must be ok. Frees the world. */
static void assert_doubt(struct world *w, enum condition_id id, const char *words)
{
	if (words)
		assert_condition(w, 21001, id, READY_DOUBTFUL, words);
	else
		assert_int_equal(look(w, 21001).verdict, READY_YES);
	world_end(w);
}

static void assert_passwords(const char *master, const char *candidate, const char *words)
{
	struct world w = listed_world();

	apply_acl_list(&w, 21001, master);
	apply_acl_list(&w, 21002, candidate);
	assert_doubt(&w, CONDITION_WRITES, words);
}

static void candidate_must_accept_the_passwords(void **state)
{
	(void)state;
	assert_passwords(USER("app", NEW), USER("app", OLD), "its user app lacks a password");
	assert_passwords(USER("app", OLD NEW), USER("app", OLD), "its user app lacks a password");
	assert_passwords(USER("app", NEW), USER("app", OLD NEW), NULL);
	assert_passwords(USER("app", NEW), USER("app", " nopass"), NULL);
	assert_passwords("user probe on" NEW " -@all +info", "user probe on" OLD " -@all +info",
			 NULL);
}

/* An application is logged in as "app". */
static void assert_rights(const char *master, const char *candidate, const char *words)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	buf_addstr(&list, "id=3 addr=127.0.0.1:5 name= db=0 flags=N cmd=set user=app\n");
	apply_client_list(&w, 21001, NULL, &list);
	apply_acl_list(&w, 21001, master);
	apply_acl_list(&w, 21002, candidate);
	assert_doubt(&w, CONDITION_WRITES, words);
}

#define APP     "user app on nopass "
#define WRITERS "role writer ~* -@all +@write;"

static void a_narrower_permission_is_a_doubt(void **state)
{
	(void)state;
	assert_rights(APP "~* +@all", APP "~* +@all -eval", "has other permissions");
	assert_rights(APP "~* -@all +get +set", APP "~* -@all +set", "has other permissions");
	assert_rights(APP "~* &news +@all", APP "~* resetchannels +@all", "has other permissions");
	assert_rights(APP "~* +@all", APP "~* db=1 +@all", "has other permissions");
	assert_rights(APP "-@all (~a +set)", APP "-@all (~a +get)", "may not run SET");
	assert_rights(APP "~a +@all", APP "~b +@all (~* +get)", "may not write the same keys");
	assert_rights(APP "~* +@all -eval", APP "~* +@all", NULL);
	assert_rights(APP "~a -@all +set", APP "~a ~b &* -@all +get +set", NULL);
	assert_rights(APP "~a db=1 -@all +set (~b +get)", APP "~* +@all", NULL);
}

static void roles_count_as_their_rules(void **state)
{
	(void)state;
	assert_rights(WRITERS USER("app", NEW), WRITERS USER("app", OLD), "lacks a password");
	assert_rights(WRITERS APP "-@all role=writer", WRITERS APP "-@all", "may not run SET");
	assert_rights(WRITERS APP "-@all role=writer",
		      "role writer ~* -@all +@read;" APP "-@all role=writer", "may not run SET");
	assert_rights(WRITERS APP "-@all role=writer", APP "~* -@all +@write", NULL);
	assert_rights("role idle -@all;" WRITERS APP "-@all role=writer,idle",
		      "role idle -@all;" WRITERS APP "-@all role=idle,writer", NULL);
	assert_rights(WRITERS APP "~* +@all", APP "~* +@all", NULL);
}

static void an_unknown_rule_is_a_doubt_if_it_differs(void **state)
{
	(void)state;
	assert_rights(APP "~* +@all from=a", APP "~* +@all from=b", "redoubt does not know");
	assert_rights(APP "~* +@all", "limit app 5;" APP "~* +@all", "redoubt does not know");
	assert_rights("limit app 5;" APP "~* +@all from=a", "limit app 5;" APP "~* +@all from=a",
		      NULL);
	assert_rights("limit app 5;" USER("app", NEW), "limit app 5;" USER("app", OLD),
		      "lacks a password");
}

static void a_rotation_between_two_reads_is_no_difference(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_acl_list(&w, 21001, USER("app", OLD));
	apply_acl_list(&w, 21002, USER("app", OLD));
	tick(&w, 100);
	apply_acl_list(&w, 21001, USER("app", NEW));
	assert_int_equal(look(&w, 21001).verdict, READY_YES);
	apply_acl_list(&w, 21002, USER("app", OLD));
	assert_doubt(&w, CONDITION_WRITES, "lacks a password");
}

static struct world with_login(const char *rules, const char *user, const char *password)
{
	struct world w = listed_world();

	for (int port = 21001; port <= 21003; port++)
		apply_acl_list(&w, port, rules);
	apply_replication_login(&w, 21003, user, password);
	return w;
}

static void assert_login(const char *rules, const char *user, const char *password,
			 const char *words)
{
	struct world w = with_login(rules, user, password);

	assert_doubt(&w, CONDITION_WRITES, words);
}

static void candidate_must_accept_the_other_replicas(void **state)
{
	(void)state;
	assert_login(USER("default", NEW), "", "new", NULL);
	assert_login(USER("default", OLD NEW), "", "old", NULL);
	assert_login(USER("default", NEW), "", "old", "21003 has a wrong masterauth");
	assert_login(USER("default", NEW), "", "", "21003 has no masterauth");
	assert_login(OPEN, "", "", NULL);
	assert_login(OPEN, "", "old", "wrong masterauth");
	assert_login(OPEN, "default", "old", NULL);
	assert_login(OPEN USER("repl", NEW), "repl", "new", NULL);
	assert_login(USER("default", OLD) USER("repl", NEW), "repl", "old", "wrong masterauth");
	assert_login(OPEN "user repl off" NEW " +@all", "repl", "new", "wrong masterauth or user");
	assert_login(OPEN "user repl on" NEW " -@all +ping", "repl", "new", "may not replicate");
}

/* The candidate logs in to its master as `user`, with the password "new". */
static void assert_without_rules(const char *required, const char *user, const char *password,
				 const char *words)
{
	struct world w = listed_world();

	apply_required_password(&w, 21002, required);
	apply_replication_login(&w, 21002, user, "new");
	apply_replication_login(&w, 21003, user, password);
	assert_doubt(&w, CONDITION_WRITES, words);
}

static void masterauth_is_compared_without_acl_rules(void **state)
{
	(void)state;
	assert_without_rules("new", "", "new", NULL);
	assert_without_rules("new", "default", "new", NULL);
	assert_without_rules("new", "", "old", "seems to have a wrong masterauth");
	assert_without_rules("new", "", "", "has no masterauth");
	assert_without_rules("old", "repl", "new", NULL);
	assert_without_rules("", "repl", "old", "seems to have a wrong masterauth");
}

static void an_unknown_masteruser_is_not_stored(void **state)
{
	struct world w = with_login(OPEN, "misplaced", "new");

	(void)state;
	assert_null(strstr(node_settings_of(node_at(&w, 21003))->replication_login, "misplaced"));
	assert_doubt(&w, CONDITION_WRITES, "wrong masterauth or user");
}

static void refused_replicas_do_not_count_for_the_minimum(void **state)
{
	struct world w = with_login(USER("default", NEW), "", "old");

	(void)state;
	replica(&w, 21002, GUARDED);
	apply_config_reply(&w, 21002, "min-replicas-to-write", "1");
	assert_doubt(&w, CONDITION_WRITES,
		     "would refuse every write: its min-replicas-to-write is "
		     "1, and no replica could log in");
}

#define MEMORY(used, policy)                                                                       \
	"maxmemory:100000000\r\nused_memory:" #used "000000\r\nmem_not_counted_for_evict:0\r\n"    \
	"maxmemory_policy:" policy "\r\ndb0:keys=900,expires=10\r\n"

static void assert_data(const char *master, const char *candidate, enum condition_id id,
			const char *words)
{
	struct world w = listed_world();

	info_master(&w, 21001, 5000, master);
	replica(&w, 21002, candidate);
	assert_doubt(&w, id, words);
}

static void candidate_must_evict_like_its_master_near_the_limit(void **state)
{
	(void)state;
	assert_data(MEMORY(99, "allkeys-lru") "evicted_keys:5\r\n",
		    INFO_LINKED MEMORY(99, "noeviction"), CONDITION_WRITES,
		    "would soon refuse writes");
	assert_data(MEMORY(92, "allkeys-lru"), INFO_LINKED MEMORY(92, "volatile-lru"),
		    CONDITION_WRITES, "may refuse writes");
	assert_data(MEMORY(92, "noeviction"), INFO_LINKED MEMORY(92, "allkeys-lru"),
		    CONDITION_WRITES, "may evict keys");
	assert_data(MEMORY(99, "allkeys-lru"), INFO_LINKED MEMORY(99, "allkeys-lfu"),
		    CONDITION_WRITES, NULL);
	assert_data(MEMORY(50, "allkeys-lru"), INFO_LINKED MEMORY(50, "noeviction"),
		    CONDITION_WRITES, NULL);
}

static void an_empty_candidate_is_called_empty(void **state)
{
	(void)state;
	assert_data("db0:keys=900,expires=900\r\n", INFO_LINKED "# Keyspace\r\n", CONDITION_DATA,
		    "is empty");
	assert_data("db0:keys=900,expires=0\r\n", NEVER_LINKED "# Keyspace\r\n", CONDITION_DATA,
		    "is empty");
}

static void assert_commands(const char *missing, const char *words)
{
	struct world w = listed_world();

	apply_stripped(&w, 21002, ARG_ROLE_COMMANDS, missing);
	assert_doubt(&w, CONDITION_CANDIDATE, words);
}

static void candidate_must_have_the_commands_of_a_promotion(void **state)
{
	(void)state;
	assert_commands("SLAVEOF ", "21002 has no command SLAVEOF");
	assert_commands("CLIENT ", "21002 has no command CLIENT");
	assert_commands("EXEC ", "21002 has no command EXEC");
	assert_commands("REPLICAOF ", NULL);
	assert_commands("MULTI CLIENT ", NULL);
}

static void sentinels_must_get_info_from_the_candidate(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance first = good(21002), second = good(21003);

	(void)state;
	first.info_refresh_ms = second.info_refresh_ms = 15000;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, first, second);
	assert_condition(&w, 21001, CONDITION_CANDIDATE, READY_NO, "no INFO for 15 s");
	world_end(&w);
}

static void list_peers(struct world *w)
{
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance others[2];

		for (int i = 0; i < 2; i++)
			others[i] =
			    instance("peer", 26001 + (port - 26000 + i) % 3, SFLAG_SENTINEL);
		listed(w, ASK_SENTINEL_SENTINELS, id_at(w, port), "mymaster", others, 2);
	}
}

static void sentinels_must_accept_each_others_commands(void **state)
{
	struct world w = listed_world();
	const struct culprits_facts peer = {.items = {{.fault = FAULT_NO_HELLO}}, .count = 1};

	(void)state;
	list_peers(&w);
	for (int port = 26001; port <= 26003; port++) {
		struct observation o = observe(&w, ASK_ACL_LOG, id_at(&w, port));

		assert_int_equal(look(&w, 21001).verdict, READY_YES);
		o.u.culprits = &peer;
		apply(&w, &o);
	}
	assert_doubt(&w, CONDITION_VOTERS, "refuse each other's commands");
}

static void one_name_must_lead_the_sentinels_to_one_server(void **state)
{
	struct world w = listed_world();

	(void)state;
	infof(&w, id_at(&w, 21001), INFO_HEAD "role:master\r\nuptime_in_seconds:600\r\n",
	      "standalone", 21001);
	list_peers(&w);
	for (int port = 26002; port <= 26003; port++) {
		assert_int_equal(look(&w, 21001).verdict, READY_YES);
		for (int at = 26001; at <= 26003; at++) {
			struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);

			master.info_refresh_ms = 1000;
			snprintf(master.run_id, sizeof(master.run_id), "%040d",
				 at > 26001 && at <= port ? at : 21001);
			listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, at), NULL, &master, 1);
		}
	}
	assert_doubt(&w, CONDITION_VOTERS, "at different addresses");
}

static void a_replica_that_hangs_again_is_no_candidate(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance hung = good(21002), barred = good(21003);
	struct forecast f;

	(void)state;
	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply within 2 s");
	tick(&w, 10000);
	hung.last_ok_ping_reply_ms = 3000;
	barred.priority = 0;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, hung, barred);
	forecast_group(w.m, group_of(&w, 21001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(f.candidate_id, 0);
	world_end(&w);
}

static void replica_reports_epoch(struct world *w, int64_t epoch, int64_t suspected_slots)
{
	struct cluster_info_facts f = {.state_ok = true,
				       .slots_assigned = 16384,
				       .slots_pfail = suspected_slots,
				       .known_nodes = 6,
				       .size = 3,
				       .current_epoch = 3};

	tick(w, 100);
	for (int port = 7003; port <= 7005; port += 2) {
		struct observation o = observe(w, ASK_CLUSTER_INFO, id_at(w, port));

		f.my_epoch = port == 7005 ? epoch : 3;
		o.u.cluster_info = &f;
		apply(w, &o);
	}
}

static void an_old_epoch_needs_takeover(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7002, 100, INFO_LINKED);
	/* While it hears from its master, it learns the new epoch within moments. */
	replica_reports_epoch(&w, 1, 0);
	assert_false(cluster_has_old_epoch(w.m, node_at(&w, 7005)));
	replica_reports_epoch(&w, 2, 5462);
	assert_false(cluster_has_old_epoch(w.m, node_at(&w, 7005)));
	replica_reports_epoch(&w, 1, 5462);
	assert_condition(&w, 7002, CONDITION_CANDIDATE, READY_DOUBTFUL, "old config epoch");
	assert_int_equal(cluster_failover_mode_for(w.m, group_of(&w, 7002), node_at(&w, 7005)),
			 FAILOVER_TAKEOVER);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_conditions_are_met),
	    cmocka_unit_test(logins_that_were_not_read_are_named),
	    cmocka_unit_test(no_acl_is_assumed_before_redis_6),
	    cmocka_unit_test(unread_facts_are_assumed),
	    cmocka_unit_test(sentinels_must_reach_each_other),
	    cmocka_unit_test(sentinels_must_reach_a_quorum_above_the_majority),
	    cmocka_unit_test(voter_that_rejects_the_login_counts),
	    cmocka_unit_test(nothing_is_known_if_all_nodes_reject_the_login),
	    cmocka_unit_test(a_password_rotation_does_not_rule_out_a_failover),
	    cmocka_unit_test(voters_must_know_the_master),
	    cmocka_unit_test(voters_must_notice_in_time),
	    cmocka_unit_test(voters_must_know_the_candidate),
	    cmocka_unit_test(voters_must_reach_the_candidate),
	    cmocka_unit_test(no_replica_has_synced),
	    cmocka_unit_test(a_chained_candidate_has_the_lag_of_its_upstream),
	    cmocka_unit_test(silent_link_is_a_lag),
	    cmocka_unit_test(follower_must_be_linked),
	    cmocka_unit_test(standalone_candidate_must_accept_writes),
	    cmocka_unit_test(follower_counts_before_its_first_reply),
	    cmocka_unit_test(candidate_must_accept_the_login),
	    cmocka_unit_test(candidate_must_keep_the_rights),
	    cmocka_unit_test(candidate_must_keep_the_rights_of_a_connected_user),
	    cmocka_unit_test(candidate_must_let_replicas_in),
	    cmocka_unit_test(only_the_replicas_login_must_be_let_in),
	    cmocka_unit_test(nobody_demotes_a_standalone_second_master),
	    cmocka_unit_test(the_data_decides_about_a_standalone_replica_without_a_link),
	    cmocka_unit_test(a_lag_outlasts_the_timeout_of_the_link),
	    cmocka_unit_test(one_poll_does_not_date_the_writes_that_a_replica_lacks),
	    cmocka_unit_test(
		an_unreachable_master_with_a_linked_replica_leaves_the_verdict_unknown),
	    cmocka_unit_test(a_master_that_rejects_the_login_still_gets_writes),
	    cmocka_unit_test(nothing_is_known_if_all_standalone_members_reject_the_login),
	    cmocka_unit_test(candidate_must_have_ended_its_own_failover),
	    cmocka_unit_test(candidate_must_accept_the_passwords),
	    cmocka_unit_test(a_narrower_permission_is_a_doubt),
	    cmocka_unit_test(roles_count_as_their_rules),
	    cmocka_unit_test(an_unknown_rule_is_a_doubt_if_it_differs),
	    cmocka_unit_test(masterauth_is_compared_without_acl_rules),
	    cmocka_unit_test(a_rotation_between_two_reads_is_no_difference),
	    cmocka_unit_test(candidate_must_accept_the_other_replicas),
	    cmocka_unit_test(an_unknown_masteruser_is_not_stored),
	    cmocka_unit_test(refused_replicas_do_not_count_for_the_minimum),
	    cmocka_unit_test(candidate_must_evict_like_its_master_near_the_limit),
	    cmocka_unit_test(an_empty_candidate_is_called_empty),
	    cmocka_unit_test(candidate_must_have_the_commands_of_a_promotion),
	    cmocka_unit_test(sentinels_must_get_info_from_the_candidate),
	    cmocka_unit_test(sentinels_must_accept_each_others_commands),
	    cmocka_unit_test(one_name_must_lead_the_sentinels_to_one_server),
	    cmocka_unit_test(a_replica_that_hangs_again_is_no_candidate),
	    cmocka_unit_test(an_old_epoch_needs_takeover),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
