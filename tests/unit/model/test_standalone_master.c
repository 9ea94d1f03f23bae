/* A silent standalone server is not taken for a failed master without evidence. */
#include "config.h"

#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "model/store.h"
#include "tests/unit/helpers/observe.h"

static struct world group_of_three(void)
{
	struct world w = world_new();

	target(&w, 21003);
	link_up(&w, 21003);
	info_replica(&w, 21003, 21001, 5000);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	return w;
}

/* 21001 crashes, and 21002 is promoted and gets the new replica 21004. */
static void replace_master(struct world *w)
{
	tick(w, 1000);
	link_lost(w, 21001);
	tick(w, 5000);
	info_master(w, 21002, 5000, "");
	if (node_answers(node_at(w, 21003)))
		info_replica(w, 21003, 21002, 5000);
	info_master(w, 21002, 5000, LISTED(0, 21004, 5000));
	link_up(w, 21004);
	info_replica(w, 21004, 21002, 5000);
	tick(w, 1000);
}

static void assert_only_master(struct world *w, int port)
{
	struct deployment *d = deployment_get(w->m, node_at(w, port)->deployment_id);

	deployment_regroup(w->m, d);
	assert_int_equal(d->group_count, 1);
	assert_int_equal(d->groups[0]->master_id, id_at(w, port));
	assert_int_equal(d->groups[0]->member_count, d->member_count);
}

static void a_later_master_fails(void **state)
{
	struct world w = group_of_three();

	(void)state;
	replace_master(&w);
	info_replica(&w, 21002, 21004, 5000);
	info_master(&w, 21004, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	info_replica(&w, 21003, 21004, 5000);
	node_remove(w.m, node_get(w.m, id_at(&w, 21002)));
	assert_only_master(&w, 21004);
	tick(&w, 1000);
	link_lost(&w, 21004);
	assert_only_master(&w, 21004);
	world_end(&w);
}

static void the_group_moves_to_a_new_master(void **state)
{
	(void)state;
	for (int is_orphan = 0; is_orphan <= 1; is_orphan++) {
		struct world w = group_of_three();

		link_lost(&w, 21003);
		replace_master(&w);
		if (is_orphan)
			node_remove(w.m, node_get(w.m, id_at(&w, 21001)));
		info_replica(&w, 21002, 21009, 5000);
		info_replica(&w, 21004, 21009, 5000);
		assert_only_master(&w, 21009);
		link_up(&w, 21009);
		info_master(&w, 21009, 5000, LISTED(0, 21002, 5000) LISTED(1, 21004, 5000));
		assert_only_master(&w, 21009);
		if (!is_orphan)
			link_up(&w, 21001);
		assert_only_master(&w, 21009);
		world_end(&w);
	}
}

static void a_target_that_never_answered_is_no_stopped_master(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_refused(&w, 21001);
	struct deployment *d = deployment_get(w.m, node_at(&w, 21001)->deployment_id);

	deployment_set_kind(w.m, d, KIND_REPLICATION);
	deployment_regroup(w.m, d);
	assert_int_equal(deployment_state_of(w.m, d).masters, 1);
	assert_false(deployment_state_of(w.m, d).has_stopped_master);
	assert_int_equal(node_role(w.m, node_at(&w, 21001)), ROLE_UNKNOWN);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_later_master_fails),
	    cmocka_unit_test(the_group_moves_to_a_new_master),
	    cmocka_unit_test(a_target_that_never_answered_is_no_stopped_master),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
