/* A hang, a reset and a move to copied data lose nothing by themselves. */
#include "config.h"

#include "model/sentinel/unlisted.h"
#include "tests/unit/helpers/observe.h"

struct server {
	int port, master_port; /* master_port is 0 for a master */
	int stream, offset, parent, fork;
	int keys, changes, loaded_keys, received_bytes;
	int64_t started_ms;
};

static struct world w;

static void report(const struct server *s)
{
	struct buf role = BUF_INIT;

	if (s->master_port == 0)
		buf_addf(&role, "role:master\r\n");
	else
		buf_addf(&role,
			 "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:%d\r\n" INFO_LINKED,
			 s->master_port);
	infof(&w, id_at(&w, s->port),
	      INFO_HEAD
	      "uptime_in_seconds:%d\r\nloading:0\r\naof_enabled:0\r\n%s"
	      "master_replid:%040d\r\nmaster_repl_offset:%d\r\nmaster_replid2:%040d\r\n"
	      "second_repl_offset:%d\r\nrepl_backlog_active:1\r\n"
	      "total_net_repl_input_bytes:%d\r\nrdb_last_load_keys_loaded:%d\r\n"
	      "rdb_changes_since_last_save:%d\r\n# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	      only_deployment(&w)->kind == KIND_CLUSTER ? "cluster" : "standalone", s->port,
	      (int)((w.now - s->started_ms) / 1000), buf_str(&role), s->stream, s->offset,
	      s->parent, s->parent != 0 ? s->fork + 1 : -1, s->received_bytes, s->loaded_keys,
	      s->changes, s->keys);
	buf_free(&role);
}

static void poll_both(const struct server *a, const struct server *b, int seconds)
{
	for (int i = 0; i < seconds; i++) {
		tick(&w, 1000);
		report(a);
		report(b);
	}
}

static void change(struct server *s, int changes, int bytes)
{
	s->changes += changes;
	s->offset += bytes;
}

static struct server replica_of(const struct server *master, int port)
{
	return (struct server){port,
			       master->port,
			       master->stream,
			       master->offset,
			       .keys = master->keys,
			       .changes = master->changes,
			       .received_bytes = master->offset};
}

static void promote(struct server *s)
{
	s->master_port = 0;
	s->parent = s->stream++;
	s->fork = s->offset;
}

static void name_master(int port, int epoch, int replica_port)
{
	for (int sentinel = 26001; sentinel <= 26003; sentinel++) {
		masters(&w, sentinel, port, epoch, 0);
		replicas(&w, sentinel, replica_port, 0, 21003, 0);
	}
}

static bool ends_with_loss(void)
{
	bool is_lost = events_of(&w, EVENT_DATA_LOST) > 0;

	world_end(&w);
	return is_lost;
}

/* --- a hang ----------------------------------------------------------------------------------- */

/* After its last poll, the master replicates one MSET, and then accepts writes on its own. */
static bool hang_loses_writes(int mset_keys, int own_writes, int hello_bytes)
{
	struct server old = {21001, .stream = 1, .offset = 5000, .keys = 1000}, next;

	w = sentinel_world();
	for (int second = 0; second < 8; second++) {
		change(&old, 1, 85);
		next = replica_of(&old, 21002);
		poll_both(&old, &next, 1);
	}
	change(&old, mset_keys, 19 * mset_keys);
	next = replica_of(&old, 21002);
	link_lost(&w, old.port);
	poll_both(&next, &next, 5);
	promote(&next);
	name_master(next.port, 1, old.port);
	poll_both(&next, &next, 44);
	change(&old, own_writes, 85 * own_writes + hello_bytes);
	link_up(&w, old.port);
	poll_both(&old, &next, 1);
	old = replica_of(&next, old.port);
	poll_both(&old, &next, 4);
	return ends_with_loss();
}

static void queued_hellos_are_no_lost_writes(void **state)
{
	(void)state;
	assert_false(hang_loses_writes(1000, 0, 74000));
	assert_false(hang_loses_writes(10, 0, 74000));
}

static void queued_writes_are_lost(void **state)
{
	(void)state;
	assert_true(hang_loses_writes(0, 1, 74000));
	assert_true(hang_loses_writes(10, 50, 74000));
	assert_true(hang_loses_writes(10, 10, 0));
	assert_true(hang_loses_writes(1000, 3000, 74000));
}

/* --- a reused cluster node -------------------------------------------------------------------- */

/* A replica becomes a master, accepts writes, and finally replicates from its former master. */
static bool reuse_loses_writes(int unseen_bytes, int first_keys, int last_keys)
{
	struct server master = {7001, .stream = 1, .offset = 5000, .keys = 920};
	struct server reused = replica_of(&master, 7004);

	w = cluster_world();
	poll_both(&master, &reused, 8);
	change(&master, unseen_bytes > 0, unseen_bytes);
	reused = replica_of(&master, reused.port);
	promote(&reused);
	reused.keys = first_keys;
	poll_both(&master, &reused, 3);
	change(&reused, 3, 250);
	reused.keys += 3;
	poll_both(&master, &reused, 3);
	change(&reused, 3, 75);
	reused.keys = last_keys;
	poll_both(&master, &reused, 1);
	reused = replica_of(&master, reused.port);
	poll_both(&master, &reused, 4);
	return ends_with_loss();
}

static void a_reset_node_leaves_the_history_of_its_shard(void **state)
{
	(void)state;
	assert_false(reuse_loses_writes(0, 0, 3));
	assert_false(reuse_loses_writes(70, 0, 3));
}

static void a_drained_node_loses_nothing_after_an_unseen_reset(void **state)
{
	(void)state;
	assert_false(reuse_loses_writes(70, 2, 0));
}

static void an_undone_takeover_loses_writes(void **state)
{
	(void)state;
	assert_true(reuse_loses_writes(70, 920, 923));
}

/* --- a move to copied data -------------------------------------------------------------------- */

/* After a failover, the Sentinels are pointed at a new server. */
static bool move_leaves_second_master(int keys, int loaded_keys)
{
	struct server first = {21001, .stream = 1, .offset = 5000, .keys = 1000};
	struct server old = replica_of(&first, 21002);
	struct server copy = {21009, .stream = 9, .keys = keys, .loaded_keys = loaded_keys};

	w = sentinel_world();
	poll_both(&first, &old, 3);
	promote(&old);
	name_master(old.port, 1, first.port);
	first = replica_of(&old, first.port);
	poll_both(&first, &old, 60);
	copy.started_ms = w.now - 5000;
	name_master(copy.port, 2, old.port);
	link_up(&w, copy.port);
	poll_both(&copy, &old, 2);
	bool is_second = node_replaces_master(w.m, node_at(&w, old.port));

	world_end(&w);
	return is_second;
}

static void a_copy_is_no_restarted_master(void **state)
{
	(void)state;
	assert_true(move_leaves_second_master(0, 0));
	assert_true(move_leaves_second_master(999, 0));
	assert_true(move_leaves_second_master(1000, 1000));
	assert_false(move_leaves_second_master(1000, 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(queued_hellos_are_no_lost_writes),
	    cmocka_unit_test(queued_writes_are_lost),
	    cmocka_unit_test(a_reset_node_leaves_the_history_of_its_shard),
	    cmocka_unit_test(a_drained_node_loses_nothing_after_an_unseen_reset),
	    cmocka_unit_test(an_undone_takeover_loses_writes),
	    cmocka_unit_test(a_copy_is_no_restarted_master),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
