/* Tests when the replicas' offsets are evidence of a failover, which starts the prefetch. */
#include "config.h"

#include "features/lost_writes/replica_progress.h"
#include "tests/unit/helpers/captured.h"

#define STEP_MS 40

/* Each character is one poll of a replica: '+' it has caught up, '=' it repeats its offset, '.' it
 * does not answer, and '!' it answers four queued polls at once. The master writes throughout.
 * Returns whether the replicas ever counted as cut off. */
static bool play(struct progress *p, const char *first, const char *second)
{
	const char *polls[] = {first, second};
	bool was_cut_off = false;

	p->backlog_bytes = 1600;
	p->patience_ms = 60;
	p->ack_ms = 400;
	for (int64_t step = 0; first[step]; step++) {
		int64_t now_ms = 1000 + step * STEP_MS;

		replica_progress_master_at(p, 1000 + step * 200, now_ms);
		for (uint32_t i = 0; i < 2 && polls[i]; i++) {
			struct replica_progress *r = replica_progress_of(p, i + 1);
			char poll = polls[i][step];

			for (int replies = poll == '!' ? 4 : poll != '.'; replies > 0; replies--)
				replica_progress_reported(
				    p, r, poll == '+' ? p->master_offset : r->offset, now_ms);
			was_cut_off |= replica_progress_summarize(p, 0).all_cut_off;
		}
	}
	return was_cut_off;
}

static void all_replicas_must_have_lost_the_master(void **state)
{
	(void)state;
	assert_true(play(&(struct progress){0}, "++===", NULL));
	assert_true(play(&(struct progress){0}, "++===", "++==="));
	assert_true(play(&(struct progress){0}, "++===", "++..."));
	assert_false(play(&(struct progress){0}, "++======", "++++++++"));
	assert_false(play(&(struct progress){0}, "++......", "++++++++"));
}

static void a_brief_pause_is_no_evidence(void **state)
{
	(void)state;
	assert_false(play(&(struct progress){0}, "++......!++", NULL));
	assert_false(play(&(struct progress){0}, "++......!++", "++......!++"));
	assert_false(play(&(struct progress){0}, "++=========", "+++++....!+"));
	assert_false(play(&(struct progress){0}, "++==++==++", NULL));
}

static void replicas_that_are_never_promoted_do_not_count(void **state)
{
	struct progress p = {0}, alone = {0};

	(void)state;
	replica_progress_of(&p, 2)->is_ineligible = true;
	assert_true(play(&p, "++===", "+++++"));
	replica_progress_of(&alone, 1)->is_ineligible = true;
	assert_false(play(&alone, "++===", NULL));
}

static void a_stall_right_after_a_resync_is_no_evidence(void **state)
{
	struct progress brief = {0}, lasting = {0};

	(void)state;
	replica_progress_forget(replica_progress_of(&brief, 1), 1000);
	assert_false(play(&brief, "+========+", NULL));
	replica_progress_forget(replica_progress_of(&lasting, 1), 1000);
	assert_true(play(&lasting, "+==============", NULL));
}

static void only_a_steady_flow_can_stop(void **state)
{
	struct progress steady = {0}, bursts = {0};

	(void)state;
	play(&steady, "++++++++++++==", NULL);
	assert_true(replica_progress_summarize(&steady, 0).all_stopped);
	play(&bursts, "++++++==++++++==", NULL);
	assert_false(replica_progress_summarize(&bursts, 0).all_stopped);
}

static void long_silence_counts_until_it_is_old(void **state)
{
	struct progress p = {0}, brief = {0};

	(void)state;
	play(&brief, "++........", NULL);
	assert_false(replica_progress_summarize(&brief, 0).all_silent);
	play(&p, "++............", NULL);
	assert_true(replica_progress_summarize(&p, 0).all_silent);
	assert_int_equal(replica_progress_summarize(&p, 0).least_offset, 1200);
	assert_false(replica_progress_summarize(&p, 2000).all_silent);
	replica_progress_promoted(replica_progress_of(&p, 1), 3000);
	assert_true(replica_progress_summarize(&p, 2000).has_promoted);
}

/* A new replica reports offset 0 until its master's first write or PING. */
static void a_promotion_counts_only_for_a_known_replica(void **state)
{
	struct progress p = {0};
	struct replica_progress *r = replica_progress_of(&p, 1);

	(void)state;
	replica_progress_promoted(r, 1000);
	assert_int_equal(r->promoted_ms, 0);
	replica_progress_reported(&p, r, 0, 2000);
	replica_progress_promoted(r, 3000);
	assert_int_equal(r->promoted_ms, 3000);
	replica_progress_forget(r, 4000);
	replica_progress_promoted(r, 5000);
	assert_int_equal(r->promoted_ms, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_replicas_must_have_lost_the_master),
	    cmocka_unit_test(a_brief_pause_is_no_evidence),
	    cmocka_unit_test(replicas_that_are_never_promoted_do_not_count),
	    cmocka_unit_test(a_stall_right_after_a_resync_is_no_evidence),
	    cmocka_unit_test(only_a_steady_flow_can_stop),
	    cmocka_unit_test(long_silence_counts_until_it_is_old),
	    cmocka_unit_test(a_promotion_counts_only_for_a_known_replica),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
