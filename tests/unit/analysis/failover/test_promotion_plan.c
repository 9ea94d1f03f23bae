/* Tests when a standalone master counts as dead. */
#include "analysis/failover/promotion_plan.h"
#include "tests/unit/helpers/outage.h"

static struct promotion_plan plan_of(const struct outage *o)
{
	struct promotion_plan plan;

	promotion_plan_of(o->w.m, group_of(&o->w, OUTAGE_PORT), 0, o->w.now, &plan);
	return plan;
}

/* The replica may have reconnected since, to a master that only redoubt has lost. */
static void link_that_was_down_before_the_master_proves_nothing(void **state)
{
	struct outage o;

	(void)state;
	outage_init(&o, KIND_REPLICATION, 2, PERSISTS_NOTHING);
	outage_watch(&o);
	outage_write(&o, 0, 1000);
	outage_run(&o, 3);
	o.servers[1].is_blocked = true;
	outage_run(&o, 2);
	tick(&o.w, 100);
	link_lost(&o.w, OUTAGE_PORT);
	assert_int_equal(plan_of(&o).method, PROMOTION_IMPOSSIBLE);
	assert_true(plan_of(&o).unsure);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 1);
	assert_int_equal(plan_of(&o).method, PROMOTION_MASTER_DEAD);
	world_end(&o.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(link_that_was_down_before_the_master_proves_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
