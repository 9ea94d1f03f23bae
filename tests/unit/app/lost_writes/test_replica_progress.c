/* Tests when a replica counts as stalled, which starts the prefetch. */
#include "config.h"

#include "app/lost_writes/replica_progress.h"
#include "tests/unit/helpers/captured.h"

/* With this backlog size, a replica counts as lagging above 100 bytes. */
static struct progress new_progress(void)
{
	struct progress p = {.backlog_bytes = 1600, .report_ms = 100, .ack_ms = 2500};

	replica_progress_master_at(&p, 1000, 1);
	replica_progress_reported(&p, replica_progress_of(&p, 1), 1000, 1);
	return p;
}

static bool has_stalled(const struct progress *p)
{
	return replica_progress_summarize(p, 0).has_stalled;
}

static void lagging_replica_with_unchanged_offset_is_stalled(void **state)
{
	struct progress p = new_progress();

	(void)state;
	replica_progress_master_at(&p, 1100, 50);
	replica_progress_reported(&p, replica_progress_of(&p, 1), 1000, 50);
	assert_false(has_stalled(&p));
	replica_progress_master_at(&p, 1200, 100);
	replica_progress_reported(&p, replica_progress_of(&p, 1), 1000, 100);
	assert_true(has_stalled(&p));
	assert_int_equal(replica_progress_summarize(&p, 0).least_offset, 1000);
	replica_progress_reported(&p, replica_progress_of(&p, 1), 1001, 150);
	assert_false(has_stalled(&p));
}

static void stall_timeout_is_longer_for_acknowledged_offsets(void **state)
{
	struct progress p = new_progress();

	(void)state;
	replica_progress_master_at(&p, 2000, 50);
	replica_progress_master_at(&p, 3000, 150);
	assert_true(has_stalled(&p));
	replica_progress_acknowledged(replica_progress_of(&p, 1), 2000);
	replica_progress_master_at(&p, 4000, 200);
	replica_progress_master_at(&p, 5000, 2000);
	assert_false(has_stalled(&p));
	replica_progress_master_at(&p, 6000, 2700);
	assert_true(has_stalled(&p));
}

static void summary_ignores_old_stall(void **state)
{
	struct progress p = new_progress();

	(void)state;
	replica_progress_master_at(&p, 2000, 50);
	replica_progress_master_at(&p, 3000, 150);
	replica_progress_master_at(&p, 4000, 99000);
	assert_false(replica_progress_summarize(&p, 151).has_stalled);
	assert_int_equal(replica_progress_summarize(&p, 151).least_offset, 0);
	replica_progress_promoted(replica_progress_of(&p, 1), 99000);
	assert_true(replica_progress_summarize(&p, 151).has_promoted);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(lagging_replica_with_unchanged_offset_is_stalled),
	    cmocka_unit_test(stall_timeout_is_longer_for_acknowledged_offsets),
	    cmocka_unit_test(summary_ignores_old_stall),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
