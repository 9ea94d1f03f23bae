/* Tests the detection of replaced masters whose writes will be lost, and of the offset at which
 * they diverged. */
#include "config.h"

#include "analysis/lost_writes/divergence.h"
#include "base/mem.h"
#include "tests/unit/helpers/observe.h"

#define OLD_HISTORY    1
#define NEW_HISTORY    2
#define REUSED_HISTORY 3

struct found {
	size_t count;
	struct divergence last;
};

static void collect(const struct divergence *p, void *owner)
{
	struct found *f = owner;

	f->count++;
	f->last = *p;
}

static struct found find(const struct world *w)
{
	struct found f = {0};

	divergence_find(w->m, collect, &f);
	return f;
}

/* Feeds the INFO of a server that was promoted at offset 5000 and has a new replication id. */
static void promoted(struct world *w, int port, const char *mode)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "# Replication\r\nrole:master\r\nmaster_replid:%040d\r\n"
			"master_replid2:%040d\r\nmaster_repl_offset:5300\r\n"
			"second_repl_offset:5001\r\n",
	      mode, port, NEW_HISTORY, OLD_HISTORY);
}

static void assert_diverged(const struct world *w, int old_port, int new_port)
{
	struct found f = find(w);

	assert_int_equal(f.count, 1);
	assert_int_equal(f.last.old_id, id_at(w, old_port));
	assert_int_equal(f.last.new_id, id_at(w, new_port));
	assert_int_equal(f.last.offset, 5001);
	assert_int_equal(f.last.replid[ID_BYTES - 2], '0' + OLD_HISTORY);
}

static void healthy_deployments_have_no_divergence(void **state)
{
	struct world w = sentinel_world(), c = cluster_world();

	(void)state;
	assert_int_equal(find(&w).count, 0);
	assert_int_equal(find(&c).count, 0);
	world_end(&w);
	world_end(&c);
}

static void old_master_diverges_after_sentinel_failover(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	w.now += 1000;
	promoted(&w, 21002, "standalone");
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, 0, 21003, 0);
	}
	assert_int_equal(find(&w).count, 0);
	/* The old master has no new writes yet, but would accept them. */
	w.now += 1000;
	info_master(&w, 21001, 5000, "");
	assert_diverged(&w, 21001, 21002);
	w.now += 1000;
	info_master(&w, 21001, 5100, "");
	assert_diverged(&w, 21001, 21002);
	info_replica(&w, 21001, 21002, 5300);
	assert_int_equal(find(&w).count, 0);
	world_end(&w);
}

static void old_master_diverges_after_cluster_failover(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 5000, "");
	promoted(&w, 7004, "cluster");
	assert_int_equal(find(&w).count, 0);
	/* The old master is cut off from the other nodes, but still accepts writes. */
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 5100, "");
	assert_diverged(&w, 7001, 7004);
	world_end(&w);
}

static void cluster_reset_of_replica_is_no_divergence(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 1000;
	promoted(&w, 7004, "cluster");
	((struct node *)node_at(&w, 7004))->info.keys = 0;
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 5100, "");
	assert_int_equal(find(&w).count, 0);
	world_end(&w);
}

static void set_slots(struct cluster_member *member, struct slot_range range)
{
	free(member->slots);
	member->slots = mem_alloc(sizeof(range));
	member->slots[0] = range;
	member->slot_count = 1;
}

static void replica_reused_as_a_shard_is_withdrawn(void **state)
{
	struct world w = cluster_world();
	struct cluster_member *reused = node_at(&w, 7004)->member;
	const struct slot_range all = node_at(&w, 7001)->member->slots[0];
	struct divergence p = {.old_id = id_at(&w, 7001), .new_id = id_at(&w, 7004)};

	(void)state;
	w.now += 1000;
	promoted(&w, 7004, "cluster");
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 5100, "");
	memcpy(p.replid, model_node(w.m, p.old_id)->info.replid, sizeof(p.replid));
	assert_false(divergence_is_false(w.m, &p, 0));
	/* It imports keys, and then has slots that the old master's last report still lists. */
	reused->flags = CFLAG_MASTER;
	assert_true(divergence_is_false(w.m, &p, 0));
	assert_int_equal(find(&w).count, 0);
	set_slots(reused, (struct slot_range){all.first, all.first + 100});
	assert_true(divergence_is_false(w.m, &p, 0));
	assert_int_equal(find(&w).count, 0);
	/* A reshard after a real failover withdraws nothing. */
	set_slots(reused, all);
	assert_false(divergence_is_false(w.m, &p, 0));
	set_slots(reused, (struct slot_range){all.first, all.first + 100});
	assert_false(divergence_is_false(w.m, &p, 0));
	world_end(&w);
}

/* Feeds a list in which 7005, once a replica of 7001, is a shard with some of 7002's slots. */
static void list_beside_reused_replica(struct world *w, const char *first_shard)
{
	char text[2048];

	snprintf(text, sizeof(text), "%s%s%s%s%s", first_shard,
		 LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5500-10922"),
		 LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"),
		 LINE_MASTER(CID5, 7005, "", "", 4, " 5461-5499"),
		 LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	w->now += 1000;
	cluster_nodes(w, 7002, text);
}

/* CLUSTER RESET has left 7001's replication id on 7005, with an early offset. */
static struct world world_with_reused_replica(void)
{
	struct world w = cluster_world();

	w.now += 1000;
	infof(&w, id_at(&w, 7005),
	      INFO_HEAD "# Replication\r\nrole:master\r\nmaster_replid:%040d\r\n"
			"master_replid2:%040d\r\nmaster_repl_offset:300\r\n"
			"second_repl_offset:101\r\n",
	      "cluster", 7005, REUSED_HISTORY, OLD_HISTORY);
	list_beside_reused_replica(&w, LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
					   LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	w.now += 60000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 5000, "");
	assert_int_equal(find(&w).count, 0);
	return w;
}

static void list_failover_beside_reused_replica(struct world *w)
{
	list_beside_reused_replica(w, LINE_MASTER(CID1, 7001, "", ",fail", 1, "")
					  LINE_MASTER(CID4, 7004, "", "", 5, " 0-5460"));
}

static void reused_replica_does_not_replace_a_hung_master(void **state)
{
	struct world w = world_with_reused_replica();

	(void)state;
	link_state(&w, id_at(&w, 7001), LINK_SILENT, "no reply");
	list_failover_beside_reused_replica(&w);
	assert_int_equal(find(&w).count, 0);
	promoted(&w, 7004, "cluster");
	assert_diverged(&w, 7001, 7004);
	world_end(&w);
}

static void reused_replica_does_not_hide_a_second_master(void **state)
{
	struct world w = world_with_reused_replica();

	(void)state;
	list_failover_beside_reused_replica(&w);
	promoted(&w, 7004, "cluster");
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 5100, "");
	assert_diverged(&w, 7001, 7004);
	world_end(&w);
}

static void reused_replica_does_not_replace_a_dead_master(void **state)
{
	struct world w = world_with_reused_replica();
	const struct node *old = node_at(&w, 7001);
	struct divergence p;

	(void)state;
	link_refused(&w, 7001);
	assert_false(divergence_of_gone_master(w.m, old->id, old->info.replid, &p));
	list_failover_beside_reused_replica(&w);
	assert_false(divergence_of_gone_master(w.m, old->id, old->info.replid, &p));
	promoted(&w, 7004, "cluster");
	assert_true(divergence_of_gone_master(w.m, old->id, old->info.replid, &p));
	assert_int_equal(p.new_id, id_at(&w, 7004));
	assert_int_equal(p.offset, 5001);
	world_end(&w);
}

static void hung_cluster_master_diverges_until_known_dead(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 5000, "");
	promoted(&w, 7004, "cluster");
	link_state(&w, id_at(&w, 7001), LINK_SILENT, "no reply");
	assert_diverged(&w, 7001, 7004);
	link_state(&w, id_at(&w, 7001), LINK_FAILED, "timed out");
	assert_diverged(&w, 7001, 7004);
	/* A dead master accepts no more writes. */
	link_refused(&w, 7001);
	assert_int_equal(find(&w).count, 0);
	world_end(&w);
}

static void unreachable_sentinel_master_diverges_until_known_dead(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	w.now += 1000;
	info_master(&w, 21001, 5000, "");
	link_state(&w, id_at(&w, 21001), LINK_FAILED, "timed out");
	w.now += 1000;
	promoted(&w, 21002, "standalone");
	assert_int_equal(find(&w).count, 0);
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, 0, 21003, 0);
	}
	assert_diverged(&w, 21001, 21002);
	link_refused(&w, 21001);
	assert_int_equal(find(&w).count, 0);
	world_end(&w);
}

/* Promoting a replica to experiment with a copy of the data does not replace its master. */
static void deliberately_detached_replica_is_no_divergence(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	w.now += 1000;
	promoted(&w, 21002, "standalone");
	w.now += 1000;
	info_master(&w, 21001, 5100, LISTED(0, 21003, 5100));
	assert_int_equal(find(&w).count, 0);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	assert_int_equal(find(&w).count, 0);
	world_end(&w);
}

/* Recordings store these values, and processes of different releases compare them. */
static void stored_hash_values_are_unchanged(void **state)
{
	const struct divergence divergence = {.replid = "abc", .offset = 5000};
	const struct endpoint addr = {.host = "10.0.0.1", .port = 6379};

	(void)state;
	assert_int_equal(divergence_id(&divergence), INT64_C(0xbdc723ea57021));
	assert_int_equal(listed_digest(&addr), INT64_C(0x684d0120982ca01));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(stored_hash_values_are_unchanged),
	    cmocka_unit_test(healthy_deployments_have_no_divergence),
	    cmocka_unit_test(old_master_diverges_after_sentinel_failover),
	    cmocka_unit_test(old_master_diverges_after_cluster_failover),
	    cmocka_unit_test(cluster_reset_of_replica_is_no_divergence),
	    cmocka_unit_test(replica_reused_as_a_shard_is_withdrawn),
	    cmocka_unit_test(reused_replica_does_not_replace_a_hung_master),
	    cmocka_unit_test(reused_replica_does_not_hide_a_second_master),
	    cmocka_unit_test(reused_replica_does_not_replace_a_dead_master),
	    cmocka_unit_test(hung_cluster_master_diverges_until_known_dead),
	    cmocka_unit_test(unreachable_sentinel_master_diverges_until_known_dead),
	    cmocka_unit_test(deliberately_detached_replica_is_no_divergence),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
