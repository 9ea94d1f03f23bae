/* What an operator reads first: the state, what it means, and what to do. */
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/config_said.h"

#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/worlds.h"

/* "NO MASTER | for 8 s | no master for 8 s | start 6380" */
static const char *said(const struct world *w, bool short_names)
{
	static char out[3 * SENTENCE_BYTES];
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;
	char todo[SENTENCE_BYTES];

	health_deployment(w->m, d, w->now, &v);
	headline_of(w->m, d, &v, w->now, short_names, &h);
	headline_todo(&h, "f", todo, sizeof(todo));
	snprintf(out, sizeof(out), "%s | %s | %s | %s", h.state, h.text, h.outage, todo);
	return out;
}

static void assert_said(const struct world *w, const char *words)
{
	assert_string_equal(said(w, true), words);
}

#define SMALL "used_memory:34000000\r\nmaxmemory:20000000\r\nmaxmemory_policy:noeviction\r\n"

/* It has less memory than its data needs. */
static void short_replica(struct world *w, uint32_t id, int run, const char *master, int port)
{
	infof(w, id,
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:%s\r\nmaster_port:%d\r\n" INFO_LINKED
	      "slave_repl_offset:5000\r\nslave_priority:100\r\n" SMALL,
	      "standalone", run, master, port);
}

/* The words for 80 columns, of which the state takes 7. */
static void assert_brief(const struct world *w, bool short_names, const char *words)
{
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;

	health_deployment(w->m, d, w->now, &v);
	headline_of(w->m, d, &v, w->now, short_names, &h);
	assert_string_equal(h.brief, words);
	assert_in_range(strlen(h.brief), 1, 73);
}

/* Whoever takes over would be no master for its clients. */
static void next_master_is_worse(void **state)
{
	struct world w = listed_world();

	(void)state;
	short_replica(&w, id_at(&w, 21002), 21002, HOST, 21001);
	assert_has(said(&w, true),
		   "WARNING | if 21001 fails, 21002 is promoted, but would refuse every write");
	assert_brief(&w, true, "next master 21002 would refuse writes");
	/* The other one is not chosen, so its memory does not matter. */
	info_replica(&w, 21002, 21001, 5000);
	short_replica(&w, id_at(&w, 21003), 21003, HOST, 21001);
	assert_said(
	    &w, "OK | clients can write. 21001 is master; if it fails, 21002 is promoted |  | ");
	world_end(&w);
}

static void all_is_well(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_said(
	    &w, "OK | clients can write. 21001 is master; if it fails, 21002 is promoted |  | ");
	assert_has(said(&w, false), "127.0.0.1:21001 is master");
	world_end(&w);
	/* Each has a host of its own, and all one port: the host says who is meant. */
	w = shown_set();
	data_nodes_say(&w, 5880000, 0);
	assert_has(said(&w, true), "clients can write. 10.0.0.1 is master");
	model_free(w.m);
}

static void the_sentinels_take_over(void **state)
{
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	assert_said(&w, "FAILOVER | 10.0.0.1 is down, promoting 10.0.0.2 | no master for 6 s | ");
	model_free(w.m);
}

/* With min-replicas-to-write, until the others follow it. */
static void the_new_master_waits(void **state)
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
	assert_has(said(&w, true), "NO WRITES | 10.0.0.2 refuses writes for 7 s: too few replicas");
	model_free(w.m);
}

/* The next crash would be an outage without end: the good news is not all. */
static void the_new_master_is_alone(void **state)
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
	assert_has(said(&w, true), "RECOVERED | 21002 is master since ");
	link_lost(&w, 21003);
	tick(&w, 3000);
	assert_has(said(&w, true), "RECOVERED | 21002 is master (was 21001); no automatic "
				   "failover: no replica is up | no master for ");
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
	assert_has(said(&w, true), "RECOVERING | ");
	assert_has(said(&w, true), "| check 21001: clients may hang on it");
	world_end(&w);
}

static void a_late_master_goes_before_other_warnings(void **state)
{
	struct world w = listed_world();

	(void)state;
	model_set_interval(w.m, 1000);
	link_lost(&w, 21003);
	assert_has(said(&w, true), "clients can write");
	w.now += 2001;
	assert_has(said(&w, true), "no reply for 2 s");
	assert_lacks(said(&w, true), "clients can write");
	world_end(&w);
}

/* It cannot take over from itself. */
static void the_new_master_dies_as_well(void **state)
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
	/* The one that leads is still at it. */
	down = shown_instance("mymaster", "10.0.0.2", 6379, SFLAG_MASTER | SFLAG_S_DOWN);
	listed(&w, ASK_SENTINEL_MASTERS, id_of(&w, "10.0.0.9", 26380), "mymaster", &down, 1);
	assert_has(said(&w, true), "10.0.0.2 is down");
	assert_null(strstr(said(&w, true), "10.0.0.2 is promoted"));
	model_free(w.m);
}

/* The old master is back, without replicas. good: what INFO has of them where min-replicas-to-write is set. */
static void comes_back(struct world *w, const char *good)
{
	infof(w, id_at(w, 21001),
	      INFO_HEAD
	      "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n%smaster_replid:%040d\r\n",
	      "standalone", 9, good, 9);
}

static void the_old_master_comes_back(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	w.now += 5000;
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	info_master(&w, 21002, 5100, "");
	w.now += 5000;
	comes_back(&w, "");
	assert_has(said(&w, true), "DATA LOSS | 21001");
	assert_has(said(&w, true), "(the Sentinels stop it within 20 s)");
	comes_back(&w, "min_slaves_good_slaves:0\r\n");
	assert_said(&w,
		    "WARNING | 21001 is a second master, and refuses writes: 21002 is master "
		    "(the Sentinels "
		    "demote the other within 20 s) | clients can write | send clients to 21002");
	/* They do not reach it: redoubt does, and so do the clients on its side. */
	w.now += 60000;
	comes_back(&w, "");
	assert_has(said(&w, true), "21002 is master (the Sentinels have not stopped it) |");
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, 21001, SFLAG_S_DOWN | SFLAG_DISCONNECTED, 21003, 0);
	assert_has(said(&w, true), "21002 is master (the Sentinels do not reach it) |");
	assert_has(said(&w, true), "| press f to make 21001 a replica");
	comes_back(&w, "min_slaves_good_slaves:0\r\n");
	assert_has(said(&w, true), "21002 is master (the Sentinels do not reach it) |");
	comes_back(&w, "");
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	assert_has(said(&w, true),
		   "21002 is master (no Sentinel is up to stop it); no automatic failover");
	world_end(&w);
}

/* A forwarded port ends, and the master does not. */
static void only_our_way_is_gone(void **state)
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
			assert_has(said(&w, true),
				   "NO ANSWER | from master 21001 for 3 s: Connection refused |");
	}
	assert_said(
	    &w,
	    "NO ANSWER | from master 21001 for 8 s, but others reach it: Connection refused |  | "
	    "check the network from here to 21001");
	world_end(&w);
}

static void call_it_down(struct world *w, int sentinel)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN);

	s.num_other_sentinels = 2;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, sentinel), NULL, &s, 1);
}

/* Two of three Sentinels are gone, then the master: nothing happens by itself. */
static void nobody_takes_over(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 26002);
	link_lost(&w, 26003);
	w.now += 10000;
	link_lost(&w, 21001);
	call_it_down(&w, 26001);
	w.now += 8000;
	assert_said(&w, "NO MASTER | for 8 s, and no automatic failover: 2 of 3 Sentinels are down "
			"|  | start Sentinel 26002 or "
			"26003, or press f to fail over");
	world_end(&w);
}

/* What CKQUORUM said while all were there is no word on now. */
static void an_old_ckquorum_promises_nothing(void **state)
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
	assert_has(said(&w, true), "no automatic failover: 2 of 3 Sentinels are down");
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

static void a_cluster_replaces_its_master(void **state)
{
	struct world w = cluster_world();

	(void)state;
	shard_loses_its_master(&w);
	assert_said(&w, "NO MASTER | for 2 s: 7001 is down, 7004 is about to be promoted |  | ");
	/* Without it nobody does. */
	link_lost(&w, 7004);
	assert_has(said(&w, true), "7001 is down |  | start 7001");
	world_end(&w);
}

/* One outage, one age: it does not begin anew when the other masters refuse as well. */
static void a_cluster_down_is_as_old_as_its_outage(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7004);
	shard_loses_its_master(&w);
	w.now += 5000;
	assert_has(said(&w, true), "NO MASTER | for 7 s");
	for (int port = 7002; port <= 7003; port++)
		cluster_info(&w, port, false, 3);
	w.now += 1000;
	/* The replica is down, too, but it would not be elected after a restart. */
	assert_has(said(&w, true), "CLUSTER DOWN | for 8 s, all keys refused");
	assert_has(said(&w, true), "| start 7001");
	assert_lacks(said(&w, true), "7004");
	world_end(&w);
}

static void there_is_nobody_to_promote(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21002);
	link_lost(&w, 21003);
	link_lost(&w, 21001);
	call_it_down(&w, 26001);
	w.now += 8000;
	assert_said(&w, "NO MASTER | for 8 s, and no automatic failover: no replica is up |  | "
			"start 21001");
	world_end(&w);
}

static struct world plain_set(void)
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

static void nobody_ever_does_in_a_plain_set(void **state)
{
	struct world w = plain_set();

	(void)state;
	assert_said(&w, "OK | clients can write. 21001 is master |  | ");
	link_lost(&w, 21001);
	w.now += 5000;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	assert_said(&w, "NO MASTER | for 5 s: 21001 is down |  | press f to promote 21002");
	world_end(&w);
}

static void memory_is_full(void **state)
{
	struct world w = plain_set();

	(void)state;
	infof(
	    &w, id_at(&w, 21001),
	    INFO_HEAD
	    "# "
	    "Memory\r\nused_memory:1000001\r\nmaxmemory:1000000\r\nmaxmemory_policy:noeviction\r\n"
	    "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n",
	    "standalone", 1);
	assert_has(said(&w, true), "NO WRITES | 21001 refuses writes");
	assert_has(
	    said(&w, true),
	    "out of memory (maxmemory 1.0 MB, noeviction) |  | raise maxmemory or delete keys");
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

/* And clients are served, which a warning says as well. */
static void nothing_to_do(const struct world *w)
{
	const char *end = "| clients can write | ", *line = said(w, true);

	assert_string_equal(line + strlen(line) - strlen(end), end);
}

/* It is named until it is back: neither before it had the time for that, nor when a process hangs. */
static void what_to_start(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21003);
	assert_has(said(&w, true), "WARNING | replica 21003 ");
	nothing_to_do(&w);
	w.now += 4000;
	assert_has(said(&w, true), "| start 21003");
	link_state(&w, id_at(&w, 21003), LINK_SILENT, "no reply within 2 s");
	assert_has(said(&w, true), "| check the host of 21003");
	refuses_us(&w, 21003, ERROR_WRONGPASS);
	assert_has(said(&w, true), "| check the password");
	world_end(&w);
}

/* The first thing that many a newcomer sees. */
static void which_option_has_the_password(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 26001);
	refuses_us(&w, 26001, ERROR_NOAUTH);
	assert_has(said(&w, true), "needs a password");
	assert_has(said(&w, true), "| use --pass-file or --sentinel-pass-file");
	world_end(&w);
	w = listed_world();
	refuses_us(&w, 21003, ERROR_NOAUTH);
	assert_has(said(&w, true), "| use --pass-file");
	world_end(&w);
}

static void for_the_whole_deployment(void **state)
{
	struct world w = listed_world();
	struct headline_todos todos;

	(void)state;
	headline_todos_of(w.m, only_deployment(&w), w.now, &todos);
	assert_int_equal(todos.count, 0);
	link_lost(&w, 21003);
	link_lost(&w, 26003);
	w.now += 4000;
	headline_todos_of(w.m, only_deployment(&w), w.now, &todos);
	assert_int_equal(todos.count, 2);
	assert_string_equal(todos.text[0], "start 127.0.0.1:21003");
	assert_string_equal(todos.text[1], "start Sentinel 127.0.0.1:26003");
	world_end(&w);
}

/* Their number first: the name of one would be taken for all that is wrong. */
static void several_are_down(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7005);
	link_lost(&w, 7006);
	tick(&w, 3000);
	assert_said(&w, "WARNING | 2 servers are down for 3 s; no automatic failover of 7002: no "
			"replica is up | clients can write | start 7005 and 7006");
	link_lost(&w, 7004);
	tick(&w, 3000);
	assert_has(said(&w, true), "| start 7004, 7005 and 7006");
	world_end(&w);
}

/* Each alone would be a small matter. */
static void no_replica_is_left(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21002);
	tick(&w, 5000);
	assert_has(said(&w, true), "WARNING | replica 21002 lost 5 s");
	link_lost(&w, 21003);
	tick(&w, 5000);
	assert_said(&w, "WARNING | no automatic failover: no replica is up | clients can write | "
			"start 21002 and 21003");
	world_end(&w);
}

/* Sentinels that split their votes: each waits twice its failover-timeout before the next try. */
static void the_last_try_failed(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 1000);
	link_lost(&w, 21001);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_has(said(&w, true), "21001 is down, the Sentinels are about to replace it |  | ");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+vote-for-leader", "0000000000000000000000000000000000026001 1");
	assert_has(said(&w, true), "FAILOVER | 21001 is down, promoting a replica");
	tick(&w, 5000);
	message(&w, 26001, "-failover-abort-not-elected", ABOUT_MASTER);
	assert_said(&w,
		    "NO MASTER | for 5 s, and no automatic failover: the last one failed, the next "
		    "can start in 15 s |  | press f to fail over");
	tick(&w, 15000);
	assert_has(said(&w, true), "the Sentinels are about to replace it");
	world_end(&w);
}

static void all_sentinels_are_in_tilt(void **state)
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
	assert_said(
	    &w, "NO MASTER | for 3 s, and no automatic failover: 3 of 3 Sentinels pause for 30 s "
		"after a hang or a jump of the clock |  | ");
	world_end(&w);
}

static void no_sentinel_is_up(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21001);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	w.now += 3000;
	assert_has(said(&w, true), "no automatic failover: 3 of 3 Sentinels are down");
	world_end(&w);
}

/* They died first: nobody is left to call the master down. */
static void no_sentinel_is_left(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	tick(&w, 8000);
	assert_said(&w, "WARNING | no automatic failover: 3 of 3 Sentinels are down | master "
			"writable | start Sentinel 26001, 26002, ...");
	link_lost(&w, 21001);
	tick(&w, 3000);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	assert_said(&w, "NO MASTER | for 3 s, and no automatic failover: 3 of 3 Sentinels are down "
			"|  | start Sentinel 26001, 26002, ...");
	world_end(&w);
}

/* INFO of a master that saves in this way. */
static void saves(struct world *w, int port, const char *mode, const char *how)
{
	infof(w, id_at(w, port), INFO_HEAD "%s# Replication\r\nrole:master\r\n", mode, port, how);
}

/* It would come back empty, and its replicas copy that. */
static void who_saves_nothing_is_not_started(void **state)
{
	struct world w = cluster_world();

	(void)state;
	saves(&w, 7002, "cluster", "aof_enabled:1\r\n");
	link_lost(&w, 7001);
	link_lost(&w, 7002);
	cluster_nodes(&w, 7003,
		      LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")
			  LINE_MASTER(CID1, 7001, "", ",fail?", 1, " 0-5460")
			      LINE_MASTER(CID2, 7002, "", ",fail?", 2, " 5461-10922"));
	tick(&w, 3000);
	assert_said(
	    &w, "NO MASTER | for 3 s: 2 masters are down, and no replica is promoted automatically "
		"|  | start 7002, or press f to promote a replica");
	link_lost(&w, 7004);
	tick(&w, 3000);
	assert_has(said(&w, true), "| start 7001 or 7002, or press f to promote a replica");
	world_end(&w);
}

static void no_replica_has_a_priority(void **state)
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
	call_it_down(&w, 26001);
	tick(&w, 3000);
	assert_said(&w, "NO MASTER | for 3 s, and no automatic failover: all replicas have "
			"replica-priority 0 |  | CONFIG SET replica-priority 100 at 21002");
	world_end(&w);
}

/* Started again, it would be a second master. */
static void an_old_master_comes_back_as_a_replica(void **state)
{
	struct world w = plain_set();

	(void)state;
	tick(&w, 1000);
	link_lost(&w, 21001);
	tick(&w, 5000);
	info_master(&w, 21002, 5100, "");
	tick(&w, 1000);
	info_master(&w, 21002, 5100, "");
	assert_has(said(&w, true), "RECOVERED | 21002 is master");
	assert_has(said(&w, true), "| start 21001 as a replica of 21002");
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

/* Sentinels that were started long after the master died pass all replicas over, for ever. */
static void the_sentinels_came_too_late(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21001);
	tick(&w, 65000);
	without_a_master_for(&w, 65000);
	assert_said(&w,
		    "NO MASTER | for 1 m 5 s, and no automatic failover: the replicas have been "
		    "without a master for too long |  | type :set down-after 60000, then press "
		    "f to fail over");
	/* They had lost it long before: what they have is old. */
	without_a_master_for(&w, 3600000);
	assert_null(strstr(said(&w, true), "without a master for too long"));
	world_end(&w);
}

/* Its replicas keep the link for a minute, but hear nothing: no network is to be checked. */
static void a_master_that_hangs(void **state)
{
	struct world w = plain_set();

	(void)state;
	config_said(&w, 21001, "repl-ping-replica-period", "10");
	tick(&w, 1000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	for (int silent_s = 1; silent_s <= 13; silent_s++) {
		char link[120];

		tick(&w, 1000);
		snprintf(link, sizeof(link), INFO_LINKED "master_last_io_seconds_ago:%d\r\n",
			 silent_s);
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000, link);
		assert_lacks(said(&w, true), "others reach it");
	}
	assert_said(&w, "NO ANSWER | master 21001 hangs for 14 s; its replicas are still linked to "
			"it |  | wait, or stop it before you promote");
	world_end(&w);
}

static void has_keys(struct world *w, int port, int run, const char *role, int keys)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "uptime_in_seconds:%d\r\nloading:0\r\n%s# Keyspace\r\n"
			"db0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", run, run == port ? 900 : 1, role, keys);
}

/* The master restarts empty, and one replica has not copied that yet: the only thing that matters. */
static void who_still_has_the_data(void **state)
{
	const char *follows = "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n"
			      "master_link_status:down\r\nmaster_link_down_since_seconds:1\r\n";
	struct world w = sentinel_world();

	(void)state;
	has_keys(&w, 21001, 21001, "role:master\r\n", 5000);
	has_keys(&w, 21002, 21002, follows, 5000);
	has_keys(&w, 21003, 21003, follows, 0);
	w.now += 2000;
	has_keys(&w, 21001, 777, "role:master\r\n", 0);
	w.now += 2000;
	assert_said(&w, "DATA LOSS | 2 s ago: 5000 keys before, 0 now, master restarted without "
			"them |  | press f to fail over NOW: 21002 has the data");
	has_keys(&w, 21002, 21002, follows, 0);
	assert_has(said(&w, true), "| restore a backup");
	world_end(&w);
}

/* Restarted with a new password, which neither the Sentinels nor redoubt have: clients that do are served. */
static void who_refuses_a_password_is_not_down(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 21001);
	refuses_us(&w, 21001, ERROR_WRONGPASS);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN);
	w.now += 3000;
	assert_has(said(&w, true),
		   "CRITICAL | 21001 refuses our password, and the Sentinels report it down |");
	assert_has(said(&w, true), "| check the password that redoubt and the Sentinels have");
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_has(
	    said(&w, true),
	    "21001 refuses our password, and the Sentinels report it down: they will replace it |");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_is_well),
	    cmocka_unit_test(next_master_is_worse),
	    cmocka_unit_test(the_sentinels_take_over),
	    cmocka_unit_test(the_new_master_waits),
	    cmocka_unit_test(the_new_master_is_alone),
	    cmocka_unit_test(a_late_master_goes_before_other_warnings),
	    cmocka_unit_test(clients_may_hang_on_the_replaced_master),
	    cmocka_unit_test(no_replica_is_left),
	    cmocka_unit_test(the_new_master_dies_as_well),
	    cmocka_unit_test(the_old_master_comes_back),
	    cmocka_unit_test(who_still_has_the_data),
	    cmocka_unit_test(only_our_way_is_gone),
	    cmocka_unit_test(nobody_takes_over),
	    cmocka_unit_test(no_sentinel_is_up),
	    cmocka_unit_test(no_sentinel_is_left),
	    cmocka_unit_test(who_saves_nothing_is_not_started),
	    cmocka_unit_test(no_replica_has_a_priority),
	    cmocka_unit_test(an_old_master_comes_back_as_a_replica),
	    cmocka_unit_test(the_sentinels_came_too_late),
	    cmocka_unit_test(a_master_that_hangs),
	    cmocka_unit_test(all_sentinels_are_in_tilt),
	    cmocka_unit_test(the_last_try_failed),
	    cmocka_unit_test(an_old_ckquorum_promises_nothing),
	    cmocka_unit_test(a_cluster_replaces_its_master),
	    cmocka_unit_test(a_cluster_down_is_as_old_as_its_outage),
	    cmocka_unit_test(there_is_nobody_to_promote),
	    cmocka_unit_test(nobody_ever_does_in_a_plain_set),
	    cmocka_unit_test(memory_is_full),
	    cmocka_unit_test(what_to_start),
	    cmocka_unit_test(who_refuses_a_password_is_not_down),
	    cmocka_unit_test(which_option_has_the_password),
	    cmocka_unit_test(for_the_whole_deployment),
	    cmocka_unit_test(several_are_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
