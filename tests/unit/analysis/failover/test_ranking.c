/* One ranking chooses the candidate of every feature. */
#include "config.h"

#include "actions/action/action.h"
#include "analysis/failover/ranking.h"
#include "analysis/failover/readiness.h"
#include "analysis/host/host_switchovers.h"
#include "analysis/replication/data_loss.h"
#include "model/inventory/node_labels.h"
#include "tests/unit/helpers/outage.h"

static const enum deployment_kind kinds[] = {KIND_REPLICATION, KIND_SENTINEL, KIND_CLUSTER};

static const struct group *group(const struct outage *o)
{
	return model_group(o->w.m, outage_node(o, 0)->group_id);
}

static void start(struct outage *o, enum deployment_kind kind)
{
	outage_init(o, kind, 3, PERSISTS_NOTHING);
	o->fails_over = false;
	outage_watch(o);
	outage_run(o, 3);
	outage_write(o, 0, 1000);
	outage_run(o, 3);
}

/* The replica misses a deletion, so it has the most keys. */
static void make_stale(struct outage *o, int index)
{
	o->servers[index].is_blocked = true;
	o->servers[index].is_linked = false;
	outage_run(o, 3);
	outage_write(o, 0, -10);
	outage_run(o, 3);
}

static void rescue_takes_the_newest_copy_not_the_largest(void **state)
{
	(void)state;
	for (int stale = 1; stale <= 2; stale++) {
		struct outage o;
		struct data_loss loss;

		start(&o, KIND_REPLICATION);
		make_stale(&o, stale);
		outage_fail(&o, 0, IS_STOPPED);
		outage_run(&o, 3);
		assert_int_equal(
		    outage_index(ranking_candidate(o.w.m, group(&o), RANK_FOR_RECOVERY)),
		    3 - stale);
		o.servers[3 - stale].is_blocked = true;
		outage_start(&o, 0, AS_MASTER);
		outage_run(&o, 1);
		assert_true(data_loss_of(o.w.m, group(&o), o.w.now, &loss));
		assert_int_equal(loss.holder_id, outage_node(&o, 3 - stale)->id);
		world_end(&o.w);
	}
}

static void assert_drain_and_dialog_choose(const struct outage *o, int index)
{
	uint32_t master_id = group(o)->master_id;
	const struct host stopping = {.ids = &master_id, .count = 1};
	const struct action_context on = {.deployment_id = group(o)->deployment_id,
					  .group_id = group(o)->id};
	struct action *a = action_open(&action_failover, &on, o->w.m, NULL, o->w.now);
	struct host_switchover *drain;

	assert_int_equal(host_plan_switchovers(o->w.m, &stopping, o->w.now, &drain), 1);
	assert_int_equal(drain->to_id, outage_node(o, index)->id);
	assert_int_equal(a->failover.effect.candidate_id, drain->to_id);
	free(drain);
	action_free(a);
}

static void drain_and_dialog_avoid_the_same_replica(void **state)
{
	(void)state;
	for (int i = 0; i < 6; i++) {
		struct outage o;
		int worse = 1 + i % 2;

		start(&o, kinds[i / 2]);
		((struct node *)outage_node(&o, worse))->info.rdb_bgsave_in_progress = 1;
		assert_drain_and_dialog_choose(&o, 3 - worse);
		((struct node *)outage_node(&o, 3 - worse))->in_step.behind = true;
		assert_drain_and_dialog_choose(&o, worse);
		world_end(&o.w);
	}
}

static void a_replica_that_rewrites_its_aof_loses_a_tie(void **state)
{
	(void)state;
	for (int busy = 1; busy <= 2; busy++) {
		struct outage o;

		start(&o, KIND_REPLICATION);
		((struct node *)outage_node(&o, busy))->info.aof_rewrite_in_progress = 1;
		assert_drain_and_dialog_choose(&o, 3 - busy);
		world_end(&o.w);
	}
}

static void the_lower_priority_wins_but_0_ranks_last(void **state)
{
	(void)state;
	for (int i = 0; i < 4; i++) {
		enum ranking_purpose purpose = i / 2 ? RANK_FOR_RECOVERY : RANK_FOR_SWITCHOVER;
		struct node *n, *other;
		struct outage o;

		start(&o, KIND_REPLICATION);
		n = (struct node *)outage_node(&o, 1 + i % 2);
		other = (struct node *)outage_node(&o, 2 - i % 2);
		other->info.priority = 100;
		n->info.priority = 1;
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), purpose), n);
		n->info.priority = 0;
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), purpose), other);
		world_end(&o.w);
	}
}

static void check_order(struct outage *o, const struct outage_case *c)
{
	const struct node *a = c->count == 3 ? outage_node(o, 1) : NULL,
			  *b = a ? outage_node(o, 2) : NULL;
	const struct group *g = b ? model_group(o->w.m, a->group_id) : NULL;

	for (int purpose = RANK_FOR_SWITCHOVER; g && purpose <= RANK_FOR_RECOVERY; purpose++)
		if (ranking_better(o->w.m, g, purpose, a, b) !=
		    ranking_better(o->w.m, g, purpose, b, a))
			fail_msg("%s", c->name);
}

static void the_order_of_members_does_not_matter(void **state)
{
	(void)state;
	outage_enumerate(60, check_order);
}

static void verdict_warns_when_the_servers_would_promote_an_older_copy(void **state)
{
	(void)state;
	for (size_t i = 1; i < 3; i++) {
		struct outage o;
		struct readiness r;

		start(&o, kinds[i]);
		make_stale(&o, 1);
		readiness_of(o.w.m, group(&o), o.w.now, &r);
		assert_null(readiness_reason(&r, PROBLEM_WORSE_COPY_NEXT));
		outage_fail(&o, 2, IS_HUNG);
		outage_run(&o, 8);
		readiness_of(o.w.m, group(&o), o.w.now, &r);
		assert_non_null(readiness_reason(&r, PROBLEM_WORSE_COPY_NEXT));
		assert_int_equal(readiness_reason(&r, PROBLEM_WORSE_COPY_NEXT)->problem.other_id,
				 outage_node(&o, 2)->id);
		world_end(&o.w);
	}
}

static void labels_names_and_addresses_define_one_host(void **state)
{
	static char first[] = "worker-1", upper[] = "WORKER-1", second[] = "worker-2";
	static struct node_labels labels[] = {{.host = first}, {.host = upper}, {.host = second}};
	static const struct node nodes[] = {
	    {.addr.host = "10.0.0.1", .labels = &labels[0]},
	    {.addr.host = "10.0.0.2", .labels = &labels[1]},
	    {.addr.host = "10.0.0.1", .labels = &labels[2]},
	    {.addr.host = "db1", .host_addrs = "::4 10.0.0.4"},
	    {.addr.host = "10.0.0.4"},
	    {.addr.host = "DB2"},
	    {.addr.host = "db2"},
	};
	static const int expected[] = {0, 0, 1, 2, 2, 3, 3};
	enum { COUNT = sizeof(nodes) / sizeof(nodes[0]) };
	const struct node *list[COUNT];

	(void)state;
	for (size_t i = 0; i < COUNT; i++)
		list[i] = &nodes[i];
	size_t *hosts = host_partition(list, COUNT, false);

	for (size_t a = 0; a < COUNT; a++)
		for (size_t b = 0; b < COUNT; b++) {
			assert_int_equal(hosts[a] == hosts[b], expected[a] == expected[b]);
			assert_int_equal(nodes_share_host(list[a], list[b]),
					 expected[a] == expected[b]);
		}
	free(hosts);
}

static void the_older_version_wins_because_the_other_can_load_its_data(void **state)
{
	(void)state;
	for (int i = 0; i < 6; i++) {
		int upgraded = 1 + i % 2;
		struct outage o;
		struct node *n;

		start(&o, kinds[i / 2]);
		n = (struct node *)outage_node(&o, upgraded);
		snprintf(n->info.version, sizeof(n->info.version), "7.4.0");
		assert_drain_and_dialog_choose(&o, 3 - upgraded);
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), RANK_FOR_RECOVERY),
				 outage_node(&o, 3 - upgraded));
		world_end(&o.w);
	}
}

/* In a cluster it would get no slots. */
static void a_sub_replica_is_the_last_resort_except_in_a_cluster(void **state)
{
	(void)state;
	for (size_t i = 0; i < 3; i++) {
		struct outage o;

		start(&o, kinds[i]);
		outage_replicaof(&o, 1, 2);
		outage_poll(&o); /* before the voters repoint it */
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), RANK_FOR_RECOVERY),
				 outage_node(&o, 2));
		outage_fail(&o, 0, IS_STOPPED);
		outage_fail(&o, 2, IS_STOPPED);
		outage_poll(&o);
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), RANK_FOR_RECOVERY),
				 kinds[i] == KIND_CLUSTER ? NULL : outage_node(&o, 1));
		world_end(&o.w);
	}
}

static void data_outranks_a_link_to_a_master_that_restarted_empty(void **state)
{
	(void)state;
	for (int i = 0; i < 6; i++) {
		int holder = 1 + i % 2;
		struct outage o;

		start(&o, kinds[i / 2]);
		o.servers[holder].is_blocked = true;
		outage_fail(&o, 0, IS_STOPPED);
		outage_start(&o, 0, AS_MASTER);
		outage_run(&o, 3);
		assert_true(o.servers[3 - holder].is_linked);
		assert_string_equal(ranking_explain(o.w.m, group(&o), outage_node(&o, holder)),
				    "most data");
		world_end(&o.w);
	}
}

static void a_replica_that_is_reported_down_or_opts_out_ranks_last(void **state)
{
	(void)state;
	for (int worse = 1; worse <= 2; worse++) {
		struct outage o;

		start(&o, KIND_CLUSTER);
		struct node *n = (struct node *)outage_node(&o, worse);
		const struct node *other = outage_node(&o, 3 - worse);

		n->said_down = true;
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), RANK_FOR_SWITCHOVER), other);
		n->said_down = false;
		n->member->flags |= CFLAG_NOFAILOVER;
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), RANK_FOR_SWITCHOVER), other);
		assert_ptr_equal(ranking_candidate(o.w.m, group(&o), RANK_FOR_RECOVERY), other);
		world_end(&o.w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rescue_takes_the_newest_copy_not_the_largest),
	    cmocka_unit_test(drain_and_dialog_avoid_the_same_replica),
	    cmocka_unit_test(a_replica_that_rewrites_its_aof_loses_a_tie),
	    cmocka_unit_test(the_lower_priority_wins_but_0_ranks_last),
	    cmocka_unit_test(the_order_of_members_does_not_matter),
	    cmocka_unit_test(verdict_warns_when_the_servers_would_promote_an_older_copy),
	    cmocka_unit_test(labels_names_and_addresses_define_one_host),
	    cmocka_unit_test(the_older_version_wins_because_the_other_can_load_its_data),
	    cmocka_unit_test(a_sub_replica_is_the_last_resort_except_in_a_cluster),
	    cmocka_unit_test(data_outranks_a_link_to_a_master_that_restarted_empty),
	    cmocka_unit_test(a_replica_that_is_reported_down_or_opts_out_ranks_last),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
