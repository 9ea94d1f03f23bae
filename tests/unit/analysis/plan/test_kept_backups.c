/* A replaced master needs no backup if redoubt keeps all writes that only this server has. */
#include "tests/unit/helpers/kept_world.h"
#include "tests/unit/helpers/outage_group.h"
#include "tests/unit/helpers/plan_steps.h"

/* Server 1 replaces server 0, which has writes that reached no replica. */
static void replace_master(void)
{
	start(KIND_REPLICATION, PERSISTS_AOF);
	o.servers[1].is_blocked = o.servers[2].is_blocked = true;
	write_for(3, 0);
	outage_fail(&o, 0, IS_HUNG);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	o.servers[2].is_blocked = false;
	write_for(3, 1);
}

static void report_kept(enum lost_writes_state state, int old_master)
{
	apply_lost_writes_facts(
	    &o.w, &(struct kept_facts){.state = state,
				       .divergence_id = 7,
				       .old_master_id = outage_node(&o, old_master)->id,
				       .new_master_id = outage_node(&o, 1)->id,
				       .writes = 300});
}

static void expect_backup(bool is_needed)
{
	const struct recovery_plan *plan;
	bool has_backup = false;

	outage_run(&o, 3);
	plan = plan_in(&o.w);
	for (size_t i = 0; i < plan->step_count; i++)
		has_backup |= plan->steps[i].kind == PLAN_BACKUP;
	if (has_backup != is_needed)
		fail_msg("%s", printed_plan(&o.w));
}

static void only_complete_writes_of_that_server_replace_its_backup(void **state)
{
	static const struct {
		enum lost_writes_state state;
		int old_master;
		bool needs_backup;
	} examples[] = {{LOST_WRITES_ALL_KEPT, 0, false},
			{LOST_WRITES_PARTLY_GONE, 0, true},
			{LOST_WRITES_ALL_KEPT, 2, true}};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		replace_master();
		outage_reconnect(&o, 0);
		expect_backup(true);
		report_kept(examples[i].state, examples[i].old_master);
		expect_backup(examples[i].needs_backup);
	}
}

static void writes_after_a_restart_are_not_kept(void **state)
{
	(void)state;
	replace_master();
	report_kept(LOST_WRITES_ALL_KEPT, 0);
	restart(0, AS_MASTER);
	write_for(3, 0);
	expect_backup(true);
}

static void stopped_master_has_no_further_writes(void **state)
{
	(void)state;
	replace_master();
	outage_reconnect(&o, 0);
	outage_run(&o, 3);
	outage_fail(&o, 0, IS_STOPPED);
	expect_backup(true);
	report_kept(LOST_WRITES_ALL_KEPT, 0);
	expect_backup(false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_complete_writes_of_that_server_replace_its_backup),
	    cmocka_unit_test(writes_after_a_restart_are_not_kept),
	    cmocka_unit_test(stopped_master_has_no_further_writes),
	};

	return cmocka_run_group_tests(tests, NULL, free_model);
}
