/* Tests what the headline says about a missing master or a missing automatic failover. */
#include "tests/unit/helpers/headlines.h"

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
			  LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460")
			      LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	w->now += 2000;
}

static void failed_shard_announces_promotion(void **state)
{
	struct world w = cluster_world();

	(void)state;
	shard_loses_its_master(&w);
	assert_headline(&w,
			"NO MASTER | 7001 is down; 7004 replaces it within 18 s | some writes fail "
			"(2 s) | wait up to 18 s for the failover of 7001; starting 7001 now "
			"would lose unsaved writes");
	/* Without the replica there is no failover. */
	link_lost(&w, 7004);
	assert_has(rendered(&w, true),
		   "7001 is down; no automatic failover: no replica is up | some writes fail (2 s) "
		   "| start 7004; back up its data files first; do not start 7001 yet");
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
	assert_has(rendered(&w, true),
		   "| start 7004; back up its data files first; do not start 7001 yet");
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
		"(8 s) | back up the data files of 21002 and 21003: the master may lack writes; do "
		"not start 21001 yet");
	world_end(&w);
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
	assert_headline(
	    &w, "NO MASTER | 21001 is down; if it stays down, promote 21002 in 5 s | "
		"writes fail "
		"(5 s) | press f to promote 21002; starting 21001 now would lose unsaved writes");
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
		"start 21002 and 21003; back up their data files first");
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
	    "NO MASTER | 21001 is down; no automatic failover: the last attempt failed; the next "
	    "can "
	    "start in 15 s | writes fail (5 s) | press f to promote 21002; do not start 21001 yet");
	tick(&w, 15000);
	assert_has(rendered(&w, true), "the Sentinels replace it within 5 s");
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
	    &w,
	    "NO MASTER | 21001 is down; no automatic failover: 3 of 3 Sentinels "
	    "pause for 30 s after a hang or a jump of the clock | writes fail (3 "
	    "s) | wait about 27 s for the Sentinels to leave TILT mode; do not start 21001 yet");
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
				       "replace them in about 23 s | some writes fail (5 s)");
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

static void an_unknown_failover_of_several_masters_is_not_promised(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance items[] = {
	    instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN),
	    instance("other", 21004, SFLAG_MASTER | SFLAG_S_DOWN)};

	(void)state;
	/* No Sentinel lists the replicas of the second master. */
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, items, 2);
	link_lost(&w, 21001);
	link_lost(&w, 21004);
	tick(&w, 1000);
	assert_has(rendered(&w, true), "NO MASTER | both masters are down |");
	assert_lacks(rendered(&w, true), "replace them");
	world_end(&w);
}

/* redoubt starts late: 21003 is a stopped replica, which no server lists. */
static void a_stopped_target_of_unknown_role_is_no_second_master(void **state)
{
	struct world w = world_new();

	(void)state;
	for (int port = 21001; port <= 21003; port++) {
		struct target_facts facts = {.addr = at_host(HOST, port), .name = "shop"};
		struct observation o = observe(&w, ASK_TARGET, 0);

		o.u.target = &facts;
		apply(&w, &o);
	}
	link_refused(&w, 21001);
	link_refused(&w, 21003);
	link_up(&w, 21002);
	infof(&w, id_at(&w, 21002),
	      "redis_mode:standalone\r\nrole:slave\r\nmaster_host:127.0.0.1\r\n"
	      "master_port:21001\r\nmaster_link_status:down\r\n");
	apply_local_facts(&w, ASK_ANSWER, id_at(&w, 21001),
			  (union local_facts){.answer = {ANSWER_GONE, "operator"}});
	tick(&w, 1000);
	assert_has(rendered(&w, true), "NO MASTER | 21001 is down");
	assert_lacks(rendered(&w, true), "masters are down");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_unknown_failover_of_several_masters_is_not_promised),
	    cmocka_unit_test(a_stopped_target_of_unknown_role_is_no_second_master),
	    cmocka_unit_test(lost_quorum_offers_manual_failover),
	    cmocka_unit_test(outdated_ckquorum_reply_is_ignored),
	    cmocka_unit_test(failed_shard_announces_promotion),
	    cmocka_unit_test(cluster_down_is_dated_from_master_failure),
	    cmocka_unit_test(outage_without_replicas_holds_the_master_back),
	    cmocka_unit_test(standalone_outage_offers_manual_promotion),
	    cmocka_unit_test(loss_of_all_replicas_warns_of_no_failover),
	    cmocka_unit_test(failed_failover_shows_time_until_retry),
	    cmocka_unit_test(tilt_on_all_sentinels_blocks_failover),
	    cmocka_unit_test(loss_of_all_sentinels_blocks_failover),
	    cmocka_unit_test(master_failure_is_detected_without_sentinels),
	    cmocka_unit_test(age_is_of_the_first_failure_and_countdown_of_the_last),
	    cmocka_unit_test(a_failover_without_a_candidate_counts_as_impossible),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
