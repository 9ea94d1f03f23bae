/* Tests the headline: its state, its effect on clients, and its advice. */
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/plan_steps.h"
#include "tests/unit/helpers/config_said.h"

#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/worlds.h"

/* Returns the headline as "state | text; note | effect | advice". */
static const char *rendered(const struct world *w, bool short_names)
{
	static char out[4 * SENTENCE_BYTES];
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;
	char todo[SENTENCE_BYTES];

	health_deployment(w->m, d, w->now, &v);
	if (short_names)
		headline_of_row(w->m, d, &v, w->now, &h);
	else
		headline_of(w->m, d, &v, w->now, false, &h);
	headline_todo(&h, "f", todo, sizeof(todo));
	snprintf(out, sizeof(out), "%s | %s%s%s | %s | %s", h.state, h.text, h.note[0] ? "; " : "",
		 h.note, h.effect, todo);
	return out;
}

static void assert_headline(const struct world *w, const char *phrase)
{
	assert_string_equal(rendered(w, true), phrase);
}

#define SMALL "used_memory:34000000\r\nmaxmemory:20000000\r\nmaxmemory_policy:noeviction\r\n"

/* Applies the INFO of a replica whose data exceeds its maxmemory. */
static void undersized_replica(struct world *w, uint32_t id, int run, const char *master, int port)
{
	infof(w, id,
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:%s\r\nmaster_port:%d\r\n" INFO_LINKED
	      "slave_repl_offset:5000\r\nslave_priority:100\r\n" SMALL,
	      "standalone", run, master, port);
}

/* Asserts the brief text, and that it fits into 80 columns beside a state of 7. */
static void assert_brief(const struct world *w, bool short_names, const char *phrase)
{
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;

	health_deployment(w->m, d, w->now, &v);
	headline_of(w->m, d, &v, w->now, short_names, &h);
	assert_string_equal(h.brief, phrase);
	assert_in_range(strlen(h.brief), 1, 73);
}

/* The candidate would refuse writes after its promotion. */
static void only_undersized_candidate_causes_warning(void **state)
{
	struct world w = listed_world();

	(void)state;
	undersized_replica(&w, id_at(&w, 21002), 21002, HOST, 21001);
	assert_has(rendered(&w, true),
		   "WARNING | if 21001 fails, 21002 is promoted, but would refuse every write");
	assert_brief(&w, true, "next master 21002 would refuse writes");
	/* 21003 is not the candidate, so its memory does not matter. */
	info_replica(&w, 21002, 21001, 5000);
	undersized_replica(&w, id_at(&w, 21003), 21003, HOST, 21001);
	assert_headline(
	    &w, "OK | 21001 is master; if it fails, 21002 is promoted | clients can write | ");
	world_end(&w);
}

static void healthy_headline_names_master_and_candidate(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_headline(
	    &w, "OK | 21001 is master; if it fails, 21002 is promoted | clients can write | ");
	assert_has(rendered(&w, false), "127.0.0.1:21001 is master");
	world_end(&w);
	/* If all nodes share a port, they are named by their hosts. */
	w = shown_set();
	data_nodes_say(&w, 5880000, 0);
	assert_has(rendered(&w, true), "OK | 10.0.0.1 is master");
	model_free(w.m);
}

static void running_failover_names_promoted_replica(void **state)
{
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	assert_headline(&w, "FAILOVER | 10.0.0.1 is down; the Sentinels are promoting 10.0.0.2 | "
			    "writes fail (6 s) | wait up to 19 s for the failover of 10.0.0.1; do "
			    "not start 10.0.0.1 yet");
	model_free(w.m);
}

/* With min-replicas-to-write, the new master refuses writes until replicas connect. */
static void outage_continues_while_new_master_lacks_replicas(void **state)
{
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5880000,
		     "min_slaves_good_slaves:0\r\n");
	shown_message(&w, 0, "+promoted-slave");
	w.now += 1000;
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5880000,
		     "min_slaves_good_slaves:0\r\n");
	assert_has(rendered(&w, true),
		   "NO WRITES | 10.0.0.2 refuses writes for 7 s: too few replicas");
	model_free(w.m);
}

/* Without a replica the next crash has no failover, which outranks the recovery. */
static void recovery_without_replica_warns_of_no_failover(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 5000);
	link_lost(&w, 21001);
	tick(&w, 5000);
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, SFLAG_S_DOWN, 21003, 0);
	}
	info_master(&w, 21002, 5100, "");
	tick(&w, 1000);
	assert_has(rendered(&w, true), "RECOVERED | 21002 replaced 21001 as master after 10 s");
	link_lost(&w, 21003);
	tick(&w, 3000);
	assert_has(
	    rendered(&w, true),
	    "WARNING | no automatic failover: no replica is up; 21003 and 1 more do not answer; "
	    "21002 replaced 21001 as master | ");
	world_end(&w);
}

static void clients_may_hang_on_the_replaced_master(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 5000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	tick(&w, 5000);
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, SFLAG_S_DOWN, 21003, 0);
	}
	info_master(&w, 21002, 5100, "");
	tick(&w, 1000);
	assert_has(rendered(&w, true), "RECOVERING | ");
	assert_has(rendered(&w, true), "| check why 21001 hangs: clients may hang on it");
	world_end(&w);
}

static void late_master_reply_outranks_other_warnings(void **state)
{
	struct world w = listed_world();

	(void)state;
	model_set_interval(w.m, 1000);
	link_lost(&w, 21003);
	assert_has(rendered(&w, true), "clients can write");
	w.now += 2001;
	assert_has(rendered(&w, true), "master 21001 does not answer (2 s)");
	assert_lacks(rendered(&w, true), "clients can write");
	world_end(&w);
}

static void dead_new_master_is_not_its_own_successor(void **state)
{
	struct world w = shown_set();
	struct sentinel_instance down;
	uint32_t id;

	(void)state;
	kill_master(&w);
	id = id_of(&w, "10.0.0.2", 6379);
	shown_master(&w, id, "standalone", 2, 5880000, "");
	shown_message(&w, 0, "+promoted-slave");
	w.now += 100;
	link_state(&w, id, LINK_LOST, "connection closed by the server");
	link_state(&w, id, LINK_FAILED, "Connection refused");
	w.now += 3000;
	/* The leading Sentinel has not finished the failover yet. */
	down = shown_instance("mymaster", "10.0.0.2", 6379, SFLAG_MASTER | SFLAG_S_DOWN);
	listed(&w, ASK_SENTINEL_MASTERS, id_of(&w, "10.0.0.9", 26380), "mymaster", &down, 1);
	assert_has(rendered(&w, true), "10.0.0.2 is down");
	assert_has(rendered(&w, true), "the Sentinels are promoting a replica");
	assert_lacks(rendered(&w, true), "promoting 10.0.0.2");
	model_free(w.m);
}

/* The old master returns without replicas. `good` is its min_slaves_good_slaves line, or "". */
static void comes_back(struct world *w, const char *good)
{
	infof(w, id_at(w, 21001),
	      INFO_HEAD
	      "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n%smaster_replid:%040d\r\n",
	      "standalone", 9, good, 9);
}

static void returning_old_master_is_reported_as_second_master(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	w.now += 5000;
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	info_master(&w, 21002, 5100, "");
	w.now += 5000;
	comes_back(&w, "");
	assert_has(rendered(&w, true), "21001 is back, and rejoins as a replica");
	comes_back(&w, "min_slaves_good_slaves:0\r\n");
	assert_has(rendered(&w, true), "FAILOVER | 21002 replaced 21001 as master at ");
	assert_has(
	    rendered(&w, true),
	    "; 21001 is back, and "
	    "rejoins as a replica | clients can write | wait up to 30 s for the demotion of 21001");
	/* The Sentinels cannot reach the old master, but redoubt and some clients can. */
	w.now += 60000;
	comes_back(&w, "");
	assert_has(rendered(&w, true), "21002 is master (the Sentinels have not stopped it) |");
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, 21001, SFLAG_S_DOWN | SFLAG_DISCONNECTED, 21003, 0);
	assert_has(rendered(&w, true), "21002 is master (the Sentinels do not reach it) |");
	assert_has(rendered(&w, true), "| press f to make 21001 a replica");
	comes_back(&w, "min_slaves_good_slaves:0\r\n");
	assert_has(rendered(&w, true), "21002 is master (the Sentinels do not reach it) |");
	comes_back(&w, "");
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	assert_has(rendered(&w, true),
		   "21002 is master (no Sentinel is up to stop it); no automatic failover");
	world_end(&w);
}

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
		"refused | writes may fail | check the network from here to 21001");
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

static void report_master_down(struct world *w, int sentinel)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN);

	s.num_other_sentinels = 2;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, sentinel), NULL, &s, 1);
}

/* Two of three Sentinels fail, and then the master. */
static void lost_quorum_offers_manual_failover(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 26002);
	link_lost(&w, 26003);
	w.now += 10000;
	link_lost(&w, 21001);
	report_master_down(&w, 26001);
	w.now += 8000;
	assert_headline(
	    &w, "NO MASTER | 21001 is down; no automatic failover: 2 of 3 Sentinels are down | "
		"writes fail (8 s) | press f to promote 21002; do not start 21001 yet");
	world_end(&w);
}

/* A CKQUORUM reply from before the Sentinels failed is outdated. */
static void outdated_ckquorum_reply_is_ignored(void **state)
{
	struct world w = shown_set();

	(void)state;
	ckquorum(&w, true, "OK 3 usable Sentinels");
	w.now += 1000;
	for (int port = 26380; port <= 26381; port++)
		link_state(&w, id_of(&w, "10.0.0.9", port), LINK_LOST, "connection refused");
	link_state(&w, id_of(&w, "10.0.0.1", 6379), LINK_LOST, "connection refused");
	sentinels_say(&w, SFLAG_S_DOWN);
	w.now += 4000;
	assert_has(rendered(&w, true), "no automatic failover: 2 of 3 Sentinels are down");
	world_end(&w);
}

static void shard_loses_its_master(struct world *w)
{
	link_lost(w, 7001);
	cluster_nodes(w, 7002,
		      LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
			  LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460"));
	w->now += 2000;
}

static void failed_shard_announces_promotion(void **state)
{
	struct world w = cluster_world();

	(void)state;
	shard_loses_its_master(&w);
	assert_headline(
	    &w, "NO MASTER | 7001 is down; 7004 replaces it shortly | some writes fail "
		"(2 s) | wait up to 18 s for the failover of 7001; do not start 7001 if crashed");
	/* Without the replica there is no failover. */
	link_lost(&w, 7004);
	assert_has(rendered(&w, true),
		   "7001 is down; no automatic failover: no replica is up | some writes fail (2 s) "
		   "| start 7004; do not start 7001 yet");
	world_end(&w);
}

/* The outage's age does not restart when the other masters report cluster_state:fail. */
static void cluster_down_is_dated_from_master_failure(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7004);
	shard_loses_its_master(&w);
	w.now += 5000;
	assert_has(rendered(&w, true), "NO MASTER | 7001 is down; no automatic failover: no "
				       "replica is up | some writes fail (7 s)");
	for (int port = 7002; port <= 7003; port++)
		cluster_info(&w, port, false, 3);
	w.now += 1000;
	/* The master could erase what the files of its replica hold. */
	assert_has(
	    rendered(&w, true),
	    "CLUSTER DOWN | all keys are refused: 5461 slots have no master | writes fail (8 s)");
	assert_has(rendered(&w, true), "| start 7004; do not start 7001 yet");
	world_end(&w);
}

static void outage_without_replicas_holds_the_master_back(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21002);
	link_lost(&w, 21003);
	link_lost(&w, 21001);
	report_master_down(&w, 26001);
	w.now += 8000;
	assert_headline(
	    &w, "NO MASTER | 21001 is down; no automatic failover: no replica is up | writes fail "
		"(8 s) | back up the data files of 21002 and 21003; do not start 21001 yet");
	world_end(&w);
}

static struct world standalone_world(void)
{
	struct world w = world_new();

	for (int port = 21001; port <= 21002; port++) {
		target(&w, port);
		link_up(&w, port);
	}
	info_master(&w, 21001, 5000,
		    "slave0:ip=127.0.0.1,port=21002,state=online,offset=5000,lag=0\r\n");
	info_replica(&w, 21002, 21001, 5000);
	return w;
}

static void standalone_outage_offers_manual_promotion(void **state)
{
	struct world w = standalone_world();

	(void)state;
	assert_headline(&w, "OK | 21001 is master | clients can write | ");
	link_lost(&w, 21001);
	w.now += 5000;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	assert_headline(&w,
			"NO MASTER | 21001 is down; if it stays down, promote 21002 | writes fail "
			"(5 s) | press f to promote 21002; do not start 21001 if crashed");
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
	assert_has(rendered(&w, true), "out of memory (maxmemory 1.0 MB, noeviction) | writes fail "
				       "| 21001: raise maxmemory or UNLINK keys, or press f");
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
	assert_has(rendered(&w, true), "| check why 21003 hangs");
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

/* The headline gives the count, because one name would suggest that only one server is down. */
static void headline_counts_several_down_servers(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7005);
	link_lost(&w, 7006);
	tick(&w, 3000);
	assert_headline(&w, "WARNING | 2 servers are down (3 s); no automatic failover of several "
			    "masters | clients can write | start 7005 and 7006");
	link_lost(&w, 7004);
	tick(&w, 3000);
	assert_has(rendered(&w, true), "| start 7004, 7005 and 7006");
	world_end(&w);
}

/* Losing one replica is minor; losing both prevents a failover. */
static void loss_of_all_replicas_warns_of_no_failover(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21002);
	tick(&w, 5000);
	assert_has(rendered(&w, true), "WARNING | replica 21002 is down (5 s)");
	link_lost(&w, 21003);
	tick(&w, 5000);
	assert_headline(
	    &w, "WARNING | no automatic failover: no replica is up; 21003 and 1 more do not "
		"answer | clients can write | "
		"start 21002 and 21003");
	world_end(&w);
}

/* Sentinels that split their votes: each waits twice its failover-timeout before the next try. */
static void failed_failover_shows_time_until_retry(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 1000);
	link_lost(&w, 21001);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_has(rendered(&w, true), "21001 is down; the Sentinels replace it in about");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+vote-for-leader", "0000000000000000000000000000000000026001 1");
	assert_has(rendered(&w, true), "21001 is down; the Sentinels replace it in about 1 s");
	tick(&w, 5000);
	message(&w, 26001, "-failover-abort-not-elected", ABOUT_MASTER);
	assert_headline(
	    &w,
	    "NO MASTER | 21001 is down; no automatic failover: the last one failed, the next can "
	    "start in 15 s | writes fail (5 s) | press f to promote 21002; do not start 21001 yet");
	tick(&w, 15000);
	assert_has(rendered(&w, true), "the Sentinels replace it shortly");
	world_end(&w);
}

static void tilt_on_all_sentinels_blocks_failover(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21001);
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
		infof(&w, id_at(&w, port), INFO_HEAD "sentinel_masters:1\r\nsentinel_tilt:1\r\n",
		      "sentinel", port);
	}
	w.now += 3000;
	assert_headline(
	    &w, "NO MASTER | 21001 is down; no automatic failover: 3 of 3 Sentinels "
		"pause for 30 s after a hang or a jump of the clock | writes fail (3 "
		"s) | wait 27 s for the Sentinels to leave TILT mode; do not start 21001 yet");
	world_end(&w);
}

static void loss_of_all_sentinels_blocks_failover(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21001);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	w.now += 3000;
	assert_has(rendered(&w, true), "no automatic failover: 3 of 3 Sentinels are down");
	world_end(&w);
}

/* The Sentinels die first, so none is left to report the master down. */
static void master_failure_is_detected_without_sentinels(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	tick(&w, 8000);
	assert_headline(&w, "WARNING | no automatic failover: 3 of 3 Sentinels are down | servers "
			    "accept writes | start Sentinels 26001, 26002 and 26003");
	link_lost(&w, 21001);
	tick(&w, 3000);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	assert_headline(
	    &w,
	    "NO MASTER | 21001 is down; no automatic failover: 3 of 3 Sentinels are down | writes "
	    "fail (3 s) | start Sentinels 26001, 26002 and 26003; do not start 21001 yet");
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
	headline_of(w.m, only_deployment(&w), &v, w.now, true, &h);
	assert_has(h.brief, "no replica is promoted automatically");
	assert_has(h.least, "masters are down; no failover");
	link_lost(&w, 7004);
	tick(&w, 3000);
	assert_has(rendered(&w, true), "| start 7004; do not start 7001 yet");
	world_end(&w);
}

/* Masters 7000 to 7004, and their replicas 7005 to 7009. */
static struct world five_shards(void)
{
	struct world w = world_new();
	struct buf nodes = BUF_INIT;

	for (int i = 0; i < 5; i++)
		buf_addf(&nodes,
			 "%040d 127.0.0.1:700%d@1700%d %smaster - 0 0 %d connected %d-%d\n"
			 "%040d 127.0.0.1:700%d@1700%d slave %040d 0 0 %d connected\n",
			 i + 1, i, i, i == 0 ? "myself," : "", i + 1, i * SLOT_COUNT / 5,
			 (i + 1) * SLOT_COUNT / 5 - 1, i + 6, i + 5, i + 5, i + 1, i + 1);
	target(&w, 7000);
	for (int port = 7000; port < 7010; port++) {
		link_up(&w, port);
		if (port < 7005)
			info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
		else
			info_replica_as(&w, id_at(&w, port), "cluster", port, HOST, port - 5, 100,
					INFO_LINKED);
		if (port == 7000)
			cluster_nodes(&w, port, buf_str(&nodes));
		cluster_info(&w, port, true, 5);
		apply_config_reply(&w, port, "cluster-node-timeout", "15000");
	}
	buf_free(&nodes);
	return w;
}

static void age_is_of_the_first_failure_and_countdown_of_the_last(void **state)
{
	struct world w = five_shards();
	struct link_facts hang = {.state = LINK_SILENT, .cause = LINK_CAUSE_HUNG};
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 7004));

	(void)state;
	o.u.link = &hang;
	o.text = "no reply within 2 s";
	apply(&w, &o);
	tick(&w, 4000);
	link_lost(&w, 7001);
	tick(&w, 1000);
	assert_has(rendered(&w, true), "NO MASTER | 2 of 5 masters are down; their replicas "
				       "replace them within 23 s | some writes fail (5 s)");
	world_end(&w);
}

static void a_failover_without_a_candidate_counts_as_impossible(void **state)
{
	struct world w = listed_world();
	const uint32_t down = SFLAG_MASTER | SFLAG_S_DOWN | SFLAG_O_DOWN;
	struct sentinel_instance items[] = {
	    instance("mymaster", 21001, down | SFLAG_FAILOVER_IN_PROGRESS),
	    instance("other", 21004, down)};

	(void)state;
	items[1].num_slaves = 0;
	for (int port = 26001; port <= 26003; port++) {
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, items, 2);
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "other", NULL, 0);
		replicas(&w, port, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	}
	for (int port = 21001; port <= 21004; port++)
		link_lost(&w, port);
	tick(&w, 1000);
	assert_has(rendered(&w, true),
		   "masters are down, and no replica is promoted automatically");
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
			"DATA LOSS | a restart 2 s ago lost 5000 keys | "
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
	assert_has(rendered(&w, true),
		   "| 21001: check the password that redoubt and the Sentinels have");
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_has(
	    rendered(&w, true),
	    "21001 refuses our password, and the Sentinels report it down: they will replace it |");
	world_end(&w);
}

static void advice_on_replication_link_names_the_replica(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:12\r\n");
	assert_int_equal(plan_in(&w)->step_count, 1);
	assert_has(printed_plan(&w), "127.0.0.1:7004: check its log");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(advice_on_replication_link_names_the_replica),
	    cmocka_unit_test(healthy_headline_names_master_and_candidate),
	    cmocka_unit_test(only_undersized_candidate_causes_warning),
	    cmocka_unit_test(running_failover_names_promoted_replica),
	    cmocka_unit_test(outage_continues_while_new_master_lacks_replicas),
	    cmocka_unit_test(recovery_without_replica_warns_of_no_failover),
	    cmocka_unit_test(late_master_reply_outranks_other_warnings),
	    cmocka_unit_test(clients_may_hang_on_the_replaced_master),
	    cmocka_unit_test(loss_of_all_replicas_warns_of_no_failover),
	    cmocka_unit_test(dead_new_master_is_not_its_own_successor),
	    cmocka_unit_test(returning_old_master_is_reported_as_second_master),
	    cmocka_unit_test(empty_restart_offers_failover_to_replica_with_data),
	    cmocka_unit_test(master_reached_by_peers_advises_network_check),
	    cmocka_unit_test(proxy_error_replaces_network_advice),
	    cmocka_unit_test(lost_quorum_offers_manual_failover),
	    cmocka_unit_test(loss_of_all_sentinels_blocks_failover),
	    cmocka_unit_test(master_failure_is_detected_without_sentinels),
	    cmocka_unit_test(start_is_not_advised_without_persistence),
	    cmocka_unit_test(age_is_of_the_first_failure_and_countdown_of_the_last),
	    cmocka_unit_test(a_failover_without_a_candidate_counts_as_impossible),
	    cmocka_unit_test(zero_priorities_advise_raising_one),
	    cmocka_unit_test(old_master_is_advised_to_start_as_replica),
	    cmocka_unit_test(late_sentinel_start_advises_direct_promotion),
	    cmocka_unit_test(hung_master_is_not_reported_as_network_fault),
	    cmocka_unit_test(tilt_on_all_sentinels_blocks_failover),
	    cmocka_unit_test(failed_failover_shows_time_until_retry),
	    cmocka_unit_test(outdated_ckquorum_reply_is_ignored),
	    cmocka_unit_test(failed_shard_announces_promotion),
	    cmocka_unit_test(cluster_down_is_dated_from_master_failure),
	    cmocka_unit_test(outage_without_replicas_holds_the_master_back),
	    cmocka_unit_test(standalone_outage_offers_manual_promotion),
	    cmocka_unit_test(full_memory_advises_raising_maxmemory),
	    cmocka_unit_test(advice_for_lost_replica_depends_on_link_state),
	    cmocka_unit_test(master_refusing_password_is_not_reported_dead),
	    cmocka_unit_test(missing_password_advice_names_the_option),
	    cmocka_unit_test(advice_list_covers_all_down_servers),
	    cmocka_unit_test(headline_counts_several_down_servers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
