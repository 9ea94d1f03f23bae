/* Slots: whose they are, whom to believe, and who is said to fail. */
#include "config.h"

#include "tests/unit/helpers/findings.h"
#include "tests/unit/helpers/plan_steps.h"
#include "model/change.h"
#include "model/failover/failovers.h"
#include "analysis/events/event_format.h"
#include "analysis/status_line/headline.h"
#include "model/cluster/slots.h"
#include "analysis/cluster/dissent.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/cluster/open_slots.h"
#include "tests/unit/helpers/observe.h"

/* As CLUSTER KEYSLOT of Redis 7.0.15 answers. */
static void slot_of_keys(void **state)
{
	static const struct {
		const char *key;
		unsigned slot;
	} known[] = {
		{ "", 0 },
		{ "a", 15495 },
		{ "foo", 12182 },
		{ "bar", 5061 },
		{ "123456789", 12739 },
		{ "{user1000}.following", 3443 },
		{ "user1000", 3443 },
		{ "foo{}{bar}", 8363 },
		{ "foo{{bar}}zap", 4015 },
		{ "foo{bar}{zap}", 5061 },
		{ "{}", 15257 },
		{ "a{b", 13340 },
		{ "a}b{c}", 7365 },
		{ "k{a}1", 15495 },
		{ "mykey", 14687 },
	};
	(void)state;
	for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++)
		assert_int_equal(slot_of_key(known[i].key, strlen(known[i].key)), known[i].slot);
}

static int owner_port(const struct world *w, unsigned slot)
{
	const struct node *n = model_node(w->m, slot_owner(only_deployment(w), slot));
	return n != NULL ? n->addr.port : 0;
}

static void map(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	struct slot_range r[4];
	(void)state;
	assert_int_equal(d->cluster->assigned, SLOT_COUNT);
	assert_int_equal(owner_port(&w, 0), 7001);
	assert_int_equal(owner_port(&w, 5460), 7001);
	assert_int_equal(owner_port(&w, 5461), 7002);
	assert_int_equal(owner_port(&w, 16383), 7003);
	assert_int_equal(owner_port(&w, 16384), 0);
	assert_int_equal(slot_ranges(d, id_at(&w, 7002), r, 4), 1);
	assert_int_equal(r[0].first, 5461);
	assert_int_equal(r[0].last, 10922);
	assert_int_equal(slot_count_of(d, id_at(&w, 7003)), 5461);
	assert_int_equal(slot_count_of(d, id_at(&w, 7004)), 0);
	assert_int_equal(slot_uncovered(d, r, 4), 0);
	assert_int_equal(slot_state(w.m, d, 9), SLOT_OK);
	assert_int_equal(events_of(&w, EVENT_SLOTS_MOVED), 0);
	world_end(&w);
}

static void shares_are(const struct world *w, size_t a, size_t b, size_t c, size_t nobody)
{
	const struct deployment *d = only_deployment(w);
	struct slot_range r[4];
	assert_int_equal(slot_count_of(d, id_at(w, 7001)), a);
	assert_int_equal(slot_count_of(d, id_at(w, 7002)), b);
	assert_int_equal(slot_count_of(d, id_at(w, 7003)), c);
	assert_int_equal(slot_count_of(d, id_at(w, 7004)), 0);
	assert_int_equal(slot_count_of(d, 0), 0);
	assert_int_equal(slot_uncovered(d, r, 4), nobody);
}

/* All are counted at once, and again when the map has changed. */
static void shares(void **state)
{
	struct world w = cluster_world();
	struct slot_range r[2] = { { 7, 7 }, { 7, 7 } };
	(void)state;
	shares_are(&w, 5461, 5462, 5461, 0);
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 9, " 0-99 201-5460 16383")
					LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
					    LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16382"));
	shares_are(&w, 5361, 5462, 5460, 1);
	assert_int_equal(slot_ranges(only_deployment(&w), id_at(&w, 7001), r, 1), 3);
	assert_int_equal(r[0].last, 99);
	assert_int_equal(r[1].last, 7);
	world_end(&w);
}

/* Two claims on a slot: the higher config epoch has it, whoever was heard last. */
static void config_epoch_decides(void **state)
{
	struct world w = cluster_world();
	const struct event *e = NULL;
	(void)state;
	/* the promoted replica's own word */
	cluster_nodes(&w, 7004, LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
					LINE_SLAVE(CID1, 7001, "", "", CID4, 7));
	assert_int_equal(owner_port(&w, 100), 7004);
	assert_int_equal(count_events(&w, EVENT_SLOTS_MOVED, &e), 1);
	assert_has(e->detail, "5461 slots, 0-5460: 127.0.0.1:7001 -> 127.0.0.1:7004");
	assert_int_equal(e->severity, SEVERITY_NOTICE);
	/* others that have not heard yet */
	cluster_nodes(&w, 7002, LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
					LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					    LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	assert_int_equal(owner_port(&w, 100), 7004);
	/* and the old master, that was cut off */
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
					LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	assert_int_equal(owner_port(&w, 100), 7004);
	assert_int_equal(events_of(&w, EVENT_SLOTS_MOVED), 1);
	assert_int_equal(master_port(&w, group_of(&w, 7001)), 7004);
	world_end(&w);
}

/* A node beyond a partition keeps listing the slots of the dead master. */
static void stale_peer_does_not_revive_a_master(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7001);
	cluster_nodes(&w, 7004, LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
					LINE_MASTER(CID1, 7001, "", "", 1, ""));
	cluster_nodes(&w, 7002, LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
					LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					    LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	assert_false(node_has_slots(find_at(&w, HOST, 7001)));
	assert_int_equal(owner_port(&w, 100), 7004);
	world_end(&w);
}

/* Whole for scripts, and one line of 80 columns on the screen. */
static void many_ranges(void **state)
{
	struct world w = cluster_world();
	const struct event *e = NULL;
	char words[EVENT_DESCRIPTION_BYTES];
	(void)state;
	cluster_nodes(&w, 7002, LINE_MASTER(CID1, 7001, "", "", 1, " 0-99 200-5099 5101-5399 5401-5460")
					LINE_MASTER(CID2, 7002, "myself,", "", 9, " 100-199 5100 5400 5461-10922"));
	assert_int_equal(count_events(&w, EVENT_SLOTS_MOVED, &e), 1);
	assert_string_equal(e->detail, "102 slots, 100-199, 5100, 5400: 127.0.0.1:7001 -> 127.0.0.1:7002");
	event_describe(w.m, e, words);
	assert_string_equal(words, "102 slots, 100-199, 5100 and 1 other: 127.0.0.1:7001 -> 127.0.0.1:7002");
	world_end(&w);
}

/* A higher epoch by others' word goes before the own word of a node that does not know yet. */
static void others_know_a_higher_epoch(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID4, 7004, "", "", 9, " 0-5460"));
	assert_int_equal(owner_port(&w, 0), 7004);
	world_end(&w);
}

/* DELSLOTS is not told to others: the owner's own word stands while it answers. */
static void delslots(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	const struct event *e = NULL;
	struct slot_range r[4];
	struct verdict v;
	(void)state;
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-99 101-5460"));
	assert_int_equal(owner_port(&w, 100), 0);
	assert_int_equal(slot_state(w.m, d, 100), SLOT_UNCOVERED);
	assert_int_equal(d->cluster->assigned, SLOT_COUNT - 1);
	assert_int_equal(slot_uncovered(d, r, 4), 1);
	assert_int_equal(r[0].first, 100);
	assert_int_equal(r[0].last, 100);
	assert_int_equal(count_events(&w, EVENT_SLOTS_MOVED, &e), 1);
	assert_int_equal(e->severity, SEVERITY_CRITICAL);
	assert_has(e->detail, "127.0.0.1:7001 -> no owner");
	health_deployment(w.m, d, w.now, &v);
	assert_int_equal(v.health, HEALTH_CRITICAL);
	assert_has(v.text, "1 of 16384 slots has no owner");
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460"));
	assert_int_equal(owner_port(&w, 100), 0);
	/* once it is silent, the others' word is all there is */
	link_lost(&w, 7001);
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460"));
	assert_int_equal(owner_port(&w, 100), 7001);
	world_end(&w);
}

static void open_slots(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460 [42->-" CID2 "]"));
	const struct cluster_member *cm = node_at(&w, 7001)->member;
	assert_int_equal(cm->open_count, 1);
	assert_int_equal(cm->open[0].slot, 42);
	assert_false(cm->open[0].importing);
	/* others do not see them */
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460"));
	assert_int_equal(node_at(&w, 7001)->member->open_count, 1);
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460"));
	assert_int_equal(node_at(&w, 7001)->member->open_count, 0);
	world_end(&w);
}

/* Left behind by a reshard that broke off: only one of the two says so, again and again. */
static void half_open(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	struct half_open_slot h[2];
	struct verdict v;
	char text[HALF_OPEN_BYTES];
	(void)state;
	for (int round = 0; round < 2; round++) {
		assert_int_equal(half_open_slots(w.m, d, h, 2), 0);
		w.now += 1000;
		cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383 [12182->-" CID1 "]"));
		w.now += 1000;
		cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922 [100-<-" CID1 "]"));
		assert_int_equal(open_slots_need_poll(node_at(&w, 7002)), round == 0);
		w.now += 1000;
		cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460"));
	}
	assert_int_equal(half_open_slots(w.m, d, h, 2), 2);
	/* What costs clients something comes first. */
	assert_string_equal(half_open_text(&h[0], text, sizeof(text)),
			    "slot 12182 is half-open from " HOST ":7003 to " HOST ":7001");
	assert_string_equal(half_open_text(&h[1], text, sizeof(text)),
			    "slot 100 is half-open from " HOST ":7001 to " HOST ":7002");
	assert_has(half_open_impact(&h[1]), "any moved keys are unreadable");
	health_deployment(w.m, d, w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_has(v.text, "new keys in it are refused; to close it: type :close-slot");
	struct headline line;
	headline_of(w.m, d, &v, w.now, &line);
	assert_string_equal(line.todo, "type :close-slot to end the migration");
	headline_of_screen(w.m, d, &v, NULL, w.now, &line); /* on the screen */
	assert_string_equal(line.todo, "type :close-slot to end the migration");
	assert_string_equal(line.brief, "slot 12182 is half-open");
	/* closed */
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383"));
	assert_int_equal(half_open_slots(w.m, d, h, 2), 1);
	world_end(&w);
}

/* In a reshard slots open and close between two answers: each look finds others, none is half-open. */
static void open_slots_of_a_reshard(void **state)
{
	struct world w = cluster_world();
	struct half_open_slot h;
	(void)state;
	for (int slot = 0; slot < 40; slot += 2) {
		char text[400];
		w.now += 500;
		snprintf(text, sizeof(text), CID1 " 127.0.0.1:7001@17001 myself,master - 0 0 1 connected %d-5460 [%d->-" CID2 "]\n",
			 slot, slot);
		cluster_nodes(&w, 7001, text);
		w.now += 500;
		snprintf(text, sizeof(text), CID2 " 127.0.0.1:7002@17002 myself,master - 0 0 4 connected 0-%d 5461-10922 [%d-<-" CID1 "]\n",
			 slot, slot + 1);
		cluster_nodes(&w, 7002, text);
		assert_int_equal(half_open_slots(w.m, only_deployment(&w), &h, 1), 0);
	}
	world_end(&w);
}

/* Valkey 8 and later tell replicas of open slots too. */
static void open_slots_of_a_replica(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7004, CID4 " 127.0.0.1:7004@17004 myself,slave " CID1 " 0 0 1 connected [42->-" CID2 "]\n");
	assert_int_equal(node_at(&w, 7004)->member->open_count, 0);
	world_end(&w);
}

/* The letter of a shard stays when its slots go elsewhere and others come. */
static void letters_stay(void **state)
{
	struct world w = cluster_world();
	(void)state;
	assert_int_equal(shard_letter(w.m, id_at(&w, 7001), 9), 0);
	assert_int_equal(shard_letter(w.m, id_at(&w, 7002), 9), 1);
	w.now += 5000;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-99 5461-10922")
					LINE_MASTER(CID1, 7001, "", "", 1, " 100-5460"));
	assert_int_equal(owner_port(&w, 0), 7002);
	assert_int_equal(shard_letter(w.m, id_at(&w, 7001), 9), 0);
	assert_int_equal(shard_letter(w.m, id_at(&w, 7002), 9), 1);
	world_end(&w);
}

/* --- who knows whom ------------------------------------------------------------------------------ */

#define OTHERS_OF_1                                                                                \
	LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")                                       \
	LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")                                          \
	LINE_SLAVE(CID4, 7004, "", "", CID1, 1)                                                    \
	LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)

static void assert_doubt(const struct world *w, const char *says, const char *cost)
{
	struct cluster_dissent doubt;
	char text[CLUSTER_DISSENT_BYTES];
	assert_int_equal(cluster_find_dissents(w->m, only_deployment(w), w->now, &doubt, 1), 1);
	assert_string_equal(cluster_dissent_text(&doubt, text, sizeof(text)), says);
	assert_string_equal(cluster_dissent_impact(&doubt), cost);
}

/* 7001 has forgotten 7003, meets it again, has lost its address. */
static void who_does_not_know_whom(void **state)
{
	struct world w = cluster_world();
	struct cluster_dissent doubt;
	struct verdict v;
	(void)state;
	w.now += 1000;
	cluster_nodes(&w, 7001, OTHERS_OF_1);
	assert_doubt(&w, HOST ":7001 does not know " HOST ":7003", "its clients are not redirected");
	assert_finding(&w, "nodes-disagree", HOST ":7001 does not know " HOST ":7003");
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	cluster_info(&w, 7001, false, 3);
	assert_doubt(&w, HOST ":7001 does not know " HOST ":7003", "its clients are refused (CLUSTERDOWN)");
	cluster_info(&w, 7001, true, 3);
	w.now += 1000;
	cluster_nodes(&w, 7001, OTHERS_OF_1 CID("9999") " 127.0.0.1:7003@17003 handshake - 0 0 0 disconnected\n");
	assert_doubt(&w, HOST ":7001 is still in handshake with " HOST ":7003", "its clients are not "
			"redirected");
	w.now += 1000;
	cluster_nodes(&w, 7001, OTHERS_OF_1 CID3 " :0@0 master,noaddr - 0 0 3 disconnected 10923-16383\n");
	assert_doubt(&w, HOST ":7001 has lost the address of " HOST ":7003", "its clients are sent to "
			"an empty address");
	w.now += 1000;
	cluster_nodes(&w, 7001, OTHERS_OF_1 LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"));
	assert_int_equal(cluster_find_dissents(w.m, only_deployment(&w), w.now, &doubt, 1), 0);
	world_end(&w);
}

/* --- slots that move ---------------------------------------------------------------------------- */

/* A reshard of the first slots of 7001 to 7002, as CLUSTER NODES of each master shows it. The two know at
 * once, the others when they are told: SETSLOT NODE goes to them last, and gossip is slower. */
struct reshard { int masters; unsigned moved, heard; };

static int64_t epoch_of(const struct reshard *r, int i)
{
	/* cluster.c:clusterBumpConfigEpochWithoutConsensus, with the first slot. */
	return i == 1 && r->moved > 0 ? r->masters + 1 : i + 1;
}

static void told_by(struct world *w, const struct reshard *r, int observer)
{
	struct buf text = BUF_INIT;
	unsigned moved = observer < 2 ? r->moved : r->heard, each = SLOT_COUNT / (unsigned)r->masters;
	for (int i = 0; i < r->masters; i++) {
		unsigned first = (unsigned)i * each + (i == 0 ? moved : 0);
		unsigned last = i == r->masters - 1 ? SLOT_COUNT - 1 : (unsigned)(i + 1) * each - 1;
		buf_addf(&text, "%040d 127.0.0.1:%d@17000 %smaster - 0 0 %lld connected", i + 1, 7001 + i,
			 i == observer ? "myself," : "", (long long)epoch_of(r, i));
		if (i == 1 && moved > 0)
			buf_addf(&text, " 0-%u", moved - 1);
		buf_addf(&text, " %u-%u\n", first, last);
	}
	cluster_nodes(w, 7001 + observer, text.data);
	buf_free(&text);
}

static void assert_no_outage(const struct world *w)
{
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	assert_int_equal(d->cluster->assigned, SLOT_COUNT);
	health_deployment(w->m, d, w->now, &v);
	assert_string_not_equal(health_name(v.health), "critical");
}

static void reshard_of(int masters)
{
	struct world w = world_new();
	struct reshard r = { .masters = masters };
	const struct event *e = NULL;
	target(&w, 7001);
	link_up(&w, 7001);
	told_by(&w, &r, 0);
	for (int i = 0; i < masters; i++) {
		link_up(&w, 7001 + i);
		info_master_as(&w, id_at(&w, 7001 + i), "cluster", 7001 + i, 100, "");
		told_by(&w, &r, i);
	}
	/* One is asked a second; a slot a round, and some rounds after it. */
	for (int round = 0; round < 400; round++) {
		tick(&w, 1000);
		r.heard = r.moved;
		r.moved += round < 200;
		told_by(&w, &r, round % masters);
		assert_no_outage(&w);
	}
	assert_int_equal(owner_port(&w, 0), 7002);
	assert_int_equal(owner_port(&w, 199), 7002);
	assert_int_equal(owner_port(&w, 200), 7001);
	/* When it began, and when it was over. */
	assert_int_equal(count_events(&w, EVENT_SLOTS_MOVED, &e), 2);
	assert_has(e->detail, ": 127.0.0.1:7001 -> 127.0.0.1:7002; 200 within 3 m");
	assert_int_equal(e->severity, SEVERITY_NOTICE);
	world_end(&w);
}

static void reshard_is_no_outage(void **state)
{
	(void)state;
	reshard_of(3);
	reshard_of(15);
}

/* Scaling in: a node gives all its slots away, and leaves before that counts as over. */
static void slots_of_who_left(void **state)
{
	struct world w = cluster_world();
	const struct event *e = NULL;
	(void)state;
	info_master_as(&w, id_at(&w, 7003), "cluster", 7003, 100, "cluster_connections:10\r\n");
	tick(&w, 10000);
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10924-16383")
					LINE_MASTER(CID2, 7002, "", "", 4, " 5461-10923"));
	tick(&w, 1000);
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, "")
					LINE_MASTER(CID2, 7002, "", "", 4, " 5461-16383"));
	info_master_as(&w, id_at(&w, 7003), "cluster", 7003, 100, "cluster_connections:0\r\n");
	for (int second = 0; second < 10; second++) {
		tick(&w, 1000);
		cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
						LINE_MASTER(CID2, 7002, "", "", 4, " 5461-16383"));
		cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 5461-16383")
						LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460"));
	}
	assert_null(find_at(&w, HOST, 7003));
	assert_int_equal(count_events(&w, EVENT_SLOTS_MOVED, &e), 2);
	assert_has(e->detail, "5460 more slots, 10924-16383: 127.0.0.1:7003 -> 127.0.0.1:7002");
	world_end(&w);
}

/* Who gave its last slot away follows the new owner: nobody was promoted for that. */
static void last_slots_given_away(void **state)
{
	struct world w = cluster_world();
	(void)state;
	w.now += 5000;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-10922")
					LINE_MASTER(CID1, 7001, "", "", 1, ""));
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7002, 100, INFO_LINKED);
	cluster_nodes(&w, 7001, LINE_SLAVE(CID1, 7001, "myself,", "", CID2, 4)
					LINE_MASTER(CID2, 7002, "", "", 4, " 0-10922"));
	assert_int_equal(model_failover_count(w.m), 0);
	assert_int_equal(only_deployment(&w)->cluster->assigned, SLOT_COUNT);
	world_end(&w);
}

/* Who was given a slot may have answered right before it knew. */
static void older_word_of_the_new_owner(void **state)
{
	struct world w = cluster_world();
	const struct event *e = NULL;
	(void)state;
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383"));
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 1-5460")
					LINE_MASTER(CID3, 7003, "", "", 3, " 0 10923-16383"));
	assert_int_equal(owner_port(&w, 0), 7003);
	w.now += 5;
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")
					LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460"));
	assert_int_equal(owner_port(&w, 0), 7003);
	assert_int_equal(count_events(&w, EVENT_SLOTS_MOVED, &e), 1);
	assert_string_equal(e->detail, "slot 0: 127.0.0.1:7001 -> 127.0.0.1:7003");
	world_end(&w);
}

/* A third node may be the first to tell of a move, and the new owner's answer from before it may be read long after. */
static void late_word_of_the_new_owner(void **state)
{
	static const char before[] = LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
	    LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460");
	struct world w = cluster_world();
	(void)state;
	w.now += 5000;
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")
					LINE_MASTER(CID1, 7001, "", "", 1, " 1-5460")
					    LINE_MASTER(CID2, 7002, "", "", 4, " 0 5461-10922"));
	assert_int_equal(owner_port(&w, 0), 7002);
	w.now += 5;
	cluster_nodes(&w, 7002, before);
	assert_int_equal(owner_port(&w, 0), 7002);
	w.now += 2000;
	struct cluster_scratch scratch = { 0 };
	struct cluster_nodes_facts facts = { 0 };
	struct observation late = observe(&w, ASK_CLUSTER_NODES, id_at(&w, 7002));
	assert_true(cluster_nodes_parse(&facts, &scratch, before, strlen(before)));
	late.u.cluster_nodes = &facts;
	late.sent_ms -= 2500;
	apply(&w, &late);
	cluster_scratch_done(&scratch);
	assert_int_equal(owner_port(&w, 0), 7002);
	assert_int_equal(events_of(&w, EVENT_SLOTS_MOVED), 1);
	cluster_nodes(&w, 7002, before);
	assert_int_equal(owner_port(&w, 0), 7001);
	world_end(&w);
}

/* --- who fails ---------------------------------------------------------------------------------- */

#define SEEN_BY_2(flags)                                                                           \
	LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")                                   \
	LINE_MASTER(CID1, 7001, "", flags, 1, " 0-5460")
#define SEEN_BY_3(flags)                                                                           \
	LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")                                  \
	LINE_MASTER(CID1, 7001, "", flags, 1, " 0-5460")

static void fail_claims(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	const struct node *n = node_at(&w, 7001);
	struct verdict v;
	(void)state;
	link_lost(&w, 7001);
	w.now += 3000;
	cluster_nodes(&w, 7002, SEEN_BY_2(",fail?"));
	assert_int_equal(events_of(&w, EVENT_NODE_PFAIL), 1);
	assert_int_equal(slot_state(w.m, d, 0), SLOT_PFAIL);
	assert_true(n->said_down);
	assert_int_equal(n->said_down_ms, w.now);
	/* one that does not think so takes nothing back */
	w.now += 100;
	cluster_nodes(&w, 7003, SEEN_BY_3(""));
	assert_int_equal(slot_state(w.m, d, 0), SLOT_PFAIL);
	cluster_nodes(&w, 7003, SEEN_BY_3(",fail"));
	cluster_nodes(&w, 7002, SEEN_BY_2(",fail"));
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL), 1);
	assert_int_equal(slot_state(w.m, d, 0), SLOT_FAIL);
	assert_int_equal(n->member->fail_since_ms, w.now);
	assert_int_equal(n->said_down_ms, w.now - 100);
	assert_int_equal(node_status(n), STATUS_DOWN);
	w.now += 9000;
	health_node(w.m, n, w.now, &v);
	assert_int_equal(v.health, HEALTH_CRITICAL);
	assert_has(v.text, "down 12 s");
	cluster_nodes(&w, 7002, SEEN_BY_2(""));
	assert_int_equal(slot_state(w.m, d, 0), SLOT_FAIL);
	cluster_nodes(&w, 7003, SEEN_BY_3(""));
	assert_int_equal(slot_state(w.m, d, 0), SLOT_OK);
	assert_false(n->said_down);
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL_OVER), 1);
	assert_int_equal(events_of(&w, EVENT_NODE_PFAIL_OVER), 0);
	world_end(&w);
}

/* What was begun with +node-fail ends with -node-fail, whatever comes between. */
static void fail_ends_over_pfail(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7001);
	cluster_nodes(&w, 7002, SEEN_BY_2(",fail"));
	cluster_nodes(&w, 7002, SEEN_BY_2(",fail?"));
	cluster_nodes(&w, 7002, SEEN_BY_2(""));
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL), 1);
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL_OVER), 1);
	world_end(&w);
}

/* The claim of an observer that fell silent itself is no longer one. */
static void claims_of_the_silent(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	(void)state;
	link_lost(&w, 7001);
	cluster_nodes(&w, 7002, SEEN_BY_2(",fail?"));
	assert_int_equal(slot_state(w.m, d, 0), SLOT_PFAIL);
	link_lost(&w, 7002);
	cluster_nodes(&w, 7003, SEEN_BY_3(""));
	assert_int_equal(slot_state(w.m, d, 0), SLOT_OK);
	assert_int_equal(events_of(&w, EVENT_NODE_PFAIL_OVER), 1);
	world_end(&w);
}

/* A node that is back with an old view, or cut off, calls others failed that answer: no crash, no record
 * of one, and its word alone. Most masters together are believed. */
static void fail_by_one_of_who_answers(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	struct cluster_dissent doubt;
	struct verdict v;
	char text[CLUSTER_DISSENT_BYTES];
	(void)state;
	cluster_nodes(&w, 7002, SEEN_BY_2(",fail"));
	assert_int_equal(slot_state(w.m, d, 0), SLOT_OK);
	assert_false(node_at(&w, 7001)->said_down);
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL), 0);
	assert_int_equal(model_failover_count(w.m), 0);
	assert_int_equal(cluster_find_dissents(w.m, d, w.now, &doubt, 1), 2); /* 7003 has no line */
	assert_string_equal(cluster_dissent_text(&doubt, text, sizeof(text)),
			    HOST ":7002 calls " HOST ":7001 down (fail), which answers");
	health_deployment(w.m, d, w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	cluster_nodes(&w, 7003, SEEN_BY_3(",fail"));
	assert_int_equal(slot_state(w.m, d, 0), SLOT_FAIL);
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL), 1);
	world_end(&w);
}

/* Large clusters: the turn comes round slowly, so claims that nobody repeats go after 10 s. */
static void claims_grow_old(void **state)
{
	struct world w = world_new();
	struct buf lines = BUF_INIT;
	(void)state;
	target(&w, 7001);
	for (int i = 1; i <= 70; i++)
		buf_addf(&lines, "%040d 127.0.0.1:%d@17000 master%s - 0 0 %d connected %d\n", i, 7000 + i,
			 i == 3 ? ",fail?" : "", i, i);
	link_up(&w, 7001);
	for (int observer = 1; observer <= 2; observer++) {
		struct buf text = BUF_INIT;
		buf_addf(&text, "%040d 127.0.0.1:%d@17000 myself,master - 0 0 %d connected %d\n", observer,
			 7000 + observer, observer, observer);
		for (char *line = lines.data; *line != '\0'; line = strchr(line, '\n') + 1) {
			char id[ID_BYTES];
			snprintf(id, sizeof(id), "%040d", observer);
			if (strncmp(line, id, 40) == 0)
				continue;
			bool third = strstr(line, ",fail?") == strchr(line, ',');
			if (observer == 2 && third)
				buf_addf(&text, "%040d 127.0.0.1:7003@17000 master - 0 0 3 connected 3\n", 3);
			else
				buf_add(&text, line, (size_t)(strchr(line, '\n') + 1 - line));
		}
		cluster_nodes(&w, 7000 + observer, text.data);
		if (observer == 1)
			assert_true(node_at(&w, 7003)->member->flags & CFLAG_PFAIL);
		buf_free(&text);
		link_up(&w, 7002);
		w.now += 10001;
	}
	assert_false(node_at(&w, 7003)->member->flags & CFLAG_PFAIL);
	buf_free(&lines);
	world_end(&w);
}

static void cluster_state(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	const struct event *e = NULL;
	struct verdict v;
	(void)state;
	w.now += 2000;
	cluster_info(&w, 7002, false, 3);
	assert_false(d->cluster->down);
	cluster_info(&w, 7003, false, 3);
	assert_true(d->cluster->down);
	assert_int_equal(count_events(&w, EVENT_CLUSTER_DOWN, &e), 1);
	assert_string_equal(e->detail, "2 of 3 masters report cluster_state:fail");
	assert_int_equal(slot_state(w.m, d, 16383), SLOT_REFUSED);
	w.now += 4000;
	health_deployment(w.m, d, w.now, &v);
	assert_has(v.text, "cluster down 4 s");
	/* One of three is not the cluster, but its clients are refused all the same. */
	cluster_info(&w, 7002, true, 3);
	assert_false(d->cluster->down);
	assert_int_equal(events_of(&w, EVENT_CLUSTER_UP), 1);
	cluster_info(&w, 7003, false, 3);
	health_deployment(w.m, d, w.now, &v);
	assert_int_equal(v.health, HEALTH_CRITICAL);
	assert_string_equal(v.text, "1 of 6 nodes (" HOST ":7003) reports cluster_state:fail: its clients are refused");
	world_end(&w);
}

/* A replica that says so has no clients that write. */
static void cluster_state_of_a_replica(void **state)
{
	struct world w = cluster_world();
	struct verdict v;
	(void)state;
	cluster_info(&w, 7006, false, 3);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_has(v.text, "1 of 6 nodes (" HOST ":7006) reports cluster_state:fail");
	assert_int_equal(events_of(&w, EVENT_CLUSTER_DOWN), 0);
	world_end(&w);
}

/* On the small side of a partition: two of five masters answer, and both refuse. For who asks from here
 * the cluster is down. The first that says so is not enough while others may yet answer. */
static void on_the_minority_side(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	const struct event *e = NULL;
	struct verdict v;
	(void)state;
	for (int port = 7002; port <= 7006; port++)
		if (port != 7004)
			link_lost(&w, port);
	w.now += 5000;
	assert_false(d->cluster->down);
	cluster_info(&w, 7001, false, 3);
	assert_true(d->cluster->down);
	count_events(&w, EVENT_CLUSTER_DOWN, &e);
	assert_string_equal(e->detail, "1 of 3 masters reports cluster_state:fail, 2 do not answer");
	health_deployment(w.m, d, w.now, &v);
	assert_string_equal(v.text, "cluster down at least 5 s: 2 of 3 masters lost  (+2 more)");
	world_end(&w);
}

/* Nobody is elected without most of the masters: the headline says what helps. */
static void what_helps_without_a_majority(void **state)
{
	struct world w = cluster_world();
	struct verdict v;
	(void)state;
	link_lost(&w, 7001);
	link_lost(&w, 7002);
	w.now += 5000;
	cluster_info(&w, 7003, false, 3);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_has(v.text, ": 2 of 3 masters lost");
	assert_has(printed_plan(&w), "promote 127.0.0.1:7004 and 127.0.0.1:7005 with TAKEOVER");
	/* With one of them the others can vote, and the cluster helps itself. */
	link_up(&w, 7002);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_null(strstr(printed_plan(&w), "TAKEOVER"));
	world_end(&w);
}

/* The first answer of a first look is one node's word. */
static void first_to_answer_says_fail(void **state)
{
	struct world w = world_new();
	const struct deployment *d;
	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_info(&w, 7001, false, 2);
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-8191")
					LINE_MASTER(CID2, 7002, "", "", 2, " 8192-16383"));
	d = only_deployment(&w);
	assert_false(d->cluster->down);
	link_up(&w, 7002);
	cluster_info(&w, 7002, true, 2);
	assert_int_equal(events_of(&w, EVENT_CLUSTER_DOWN), 0);
	world_end(&w);
}

/* The target is a replica that has missed a failover, because its bus is cut off. */
static void stale_target_is_no_outage(void **state)
{
	struct world w = world_new();
	struct headline h;
	struct verdict v;
	(void)state;
	target(&w, 7005);
	link_up(&w, 7005);
	info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7002, 100, INFO_LINKED);
	cluster_info(&w, 7005, false, 2);
	cluster_nodes(&w, 7005, LINE_MASTER(CID1, 7001, "", ",fail?", 1, " 0-8191")
					LINE_MASTER(CID2, 7002, "", "", 2, " 8192-16383")
					    LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
						LINE_SLAVE(CID5, 7005, "myself,", "", CID2, 2));
	link_lost(&w, 7001);
	for (int port = 7002; port <= 7004; port += 2) {
		w.now++;
		link_up(&w, port);
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
		cluster_info(&w, port, true, 2);
	}
	cluster_nodes(&w, 7004, LINE_MASTER(CID1, 7001, "", ",fail", 1, "")
					LINE_MASTER(CID2, 7002, "", "", 2, " 8192-16383")
					    LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-8191")
						LINE_SLAVE(CID5, 7005, "", "", CID2, 2));
	tick(&w, 100);
	cluster_info(&w, 7005, false, 2);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	headline_of_screen(w.m, only_deployment(&w), &v, NULL, w.now, &h);
	assert_string_equal(h.state, "WARNING");
	world_end(&w);
}

/* 7102 is a target that turns out to be 7002, after that one has reported a failure. */
static void merged_reporter_can_forget_a_node(void **state)
{
#define ALIVE(one, two) LINE_MASTER(CID1, 7001, one, "", 1, " 0-8191") LINE_MASTER(CID2, 7002, two, "", 2, " 8192-16383")
#define DEAD            LINE_SLAVE(CID4, 7004, "", ",fail", CID1, 1)
	struct world w = world_new();
	(void)state;
	target(&w, 7102);
	target(&w, 7001);
	link_up(&w, 7001);
	cluster_nodes(&w, 7001, ALIVE("myself,", "") DEAD);
	for (int port = 7002; port <= 7102; port += 100) {
		w.now += 1000;
		link_up(&w, port);
		info_master_as(&w, id_at(&w, port), "cluster", 7002, 100, "");
		cluster_nodes(&w, port, ALIVE("", "myself,") DEAD);
	}
	w.now += 1000;
	cluster_nodes(&w, 7002, ALIVE("", "myself,"));
	assert_int_equal(node_listing_of(w.m, find_at(&w, HOST, 7002), find_at(&w, HOST, 7004)), LISTED_MISSING);
	world_end(&w);
}

static void down_before_we_came(void **state)
{
	struct world w = cluster_world();
	struct verdict v;
	(void)state;
	for (int port = 7001; port <= 7003; port++)
		cluster_info(&w, port, false, 3);
	w.now += 4000;
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_string_equal(v.text, "cluster down");
	world_end(&w);
}

/* A cluster is not well because nobody is left who could say that it is not. */
static void cluster_state_without_witness(void **state)
{
	struct world w = cluster_world();
	const struct deployment *d = only_deployment(&w);
	(void)state;
	for (int port = 7001; port <= 7006; port++)
		cluster_info(&w, port, false, 3);
	cluster_info(&w, 7006, true, 3);
	for (int port = 7006; port >= 7001; port--)
		link_lost(&w, port);
	assert_true(d->cluster->down);
	assert_int_equal(events_of(&w, EVENT_CLUSTER_UP), 0);
	w.now += 5000;
	/* what it said before its link broke is no word on today */
	link_up(&w, 7006);
	assert_true(d->cluster->down);
	cluster_info(&w, 7006, true, 3);
	assert_false(d->cluster->down);
	assert_int_equal(events_of(&w, EVENT_CLUSTER_UP), 1);
	world_end(&w);
}

/* No server sends that of itself. */
static void own_line_in_a_handshake(void **state)
{
	struct world w = cluster_world();
	(void)state;
	target(&w, 7009);
	link_up(&w, 7009);
	cluster_nodes(&w, 7009, LINE_MASTER(CID4, 7009, "myself,", ",handshake", 9, " 0-99"));
	assert_null(node_at(&w, 7009)->member);
	world_end(&w);
}

static void reports_from_before_a_return_are_outdated(void **state)
{
	static const char nodes[] = LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
		CID4 " 127.0.0.1:7004@17004 slave,fail " CID1 " 0 0 1 disconnected\n";
	struct world w = cluster_world();
	struct verdict v;
	(void)state;
	link_refused(&w, 7004);
	cluster_nodes(&w, 7002, nodes);
	w.now += 20000;
	link_up(&w, 7004);
	assert_true(node_at(&w, 7004)->said_down);
	assert_int_equal(newest_failure_report(node_at(&w, 7004))->by, id_at(&w, 7002));
	health_node(w.m, node_at(&w, 7004), w.now, &v);
	assert_int_not_equal(v.lead.kind, PROBLEM_CALLED_DOWN);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reports_from_before_a_return_are_outdated),
		cmocka_unit_test(slot_of_keys),
		cmocka_unit_test(map),
		cmocka_unit_test(shares),
		cmocka_unit_test(config_epoch_decides),
		cmocka_unit_test(stale_peer_does_not_revive_a_master),
		cmocka_unit_test(many_ranges),
		cmocka_unit_test(others_know_a_higher_epoch),
		cmocka_unit_test(delslots),
		cmocka_unit_test(open_slots),
		cmocka_unit_test(half_open),
		cmocka_unit_test(open_slots_of_a_reshard),
		cmocka_unit_test(open_slots_of_a_replica),
		cmocka_unit_test(letters_stay),
		cmocka_unit_test(who_does_not_know_whom),
		cmocka_unit_test(reshard_is_no_outage),
		cmocka_unit_test(slots_of_who_left),
		cmocka_unit_test(own_line_in_a_handshake),
		cmocka_unit_test(last_slots_given_away),
		cmocka_unit_test(older_word_of_the_new_owner),
		cmocka_unit_test(late_word_of_the_new_owner),
		cmocka_unit_test(fail_claims),
		cmocka_unit_test(fail_ends_over_pfail),
		cmocka_unit_test(claims_of_the_silent),
		cmocka_unit_test(fail_by_one_of_who_answers),
		cmocka_unit_test(claims_grow_old),
		cmocka_unit_test(cluster_state),
		cmocka_unit_test(cluster_state_of_a_replica),
		cmocka_unit_test(on_the_minority_side),
		cmocka_unit_test(what_helps_without_a_majority),
		cmocka_unit_test(first_to_answer_says_fail),
		cmocka_unit_test(stale_target_is_no_outage),
		cmocka_unit_test(merged_reporter_can_forget_a_node),
		cmocka_unit_test(down_before_we_came),
		cmocka_unit_test(cluster_state_without_witness),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
