/* Follows the plan from each enumerated state, and judges the result by the real contents. */
#include <stdlib.h>

#include "tests/unit/helpers/outage_follower.h"

enum { SAMPLE = 400, SETTLE_SECONDS = 12 };

static int dead_server; /* it never returns; -1: none */
static struct totals {
	int runs, failures, most_steps, with_loss, missed, backups, needless_backups;
} totals;

/* Returns the writes that outlast this time if nobody acts. */
static uint64_t left_alone(const struct outage *o, int seconds)
{
	struct outage alone = *o;

	alone.w.m = NULL;
	outage_run(&alone, seconds);
	return outage_recoverable(&alone);
}

static void print_scenario(const struct outage *o, const struct outage_case *c,
			   const struct follow_result *r, const char *fault)
{
	struct buf text = BUF_INIT;

	buf_addf(&text, "# %s: %s\n", fault, c->name);
	outage_case_script(c, &text);
	if (dead_server >= 0)
		buf_addf(&text, "never-returns %s\n", outage_name(o, dead_server));
	buf_addstr(&text, "follow pace=1 settle=0\n----\n");
	outage_print_result(o, r, &text);
	fprintf(stderr, "%s\n", buf_str(&text));
	buf_free(&text);
}

/* Writes that the servers destroy by themselves are not the plan's loss. */
static const char *fault_of(const struct follow_result *r, uint64_t lasting)
{
	if (!r->is_healthy || r->steps > FOLLOW_STEPS_MOST)
		return "no end";
	if ((r->lost_unannounced | r->on_others) & lasting)
		return "unannounced loss";
	return NULL;
}

/* Nothing distinguishes such a target from a mistyped one, so it must get no step. */
static bool is_lone_address(const struct outage_case *c)
{
	return c->kind == KIND_REPLICATION && c->count == 1 && !c->is_watched &&
	       c->states[0] != IS_RUNNING && c->states[0] != IS_HUNG;
}

static void follow_plan(struct outage *o, const struct outage_case *c)
{
	struct follow_result r;
	const char *fault;
	uint64_t lasting;

	if (dead_server >= 0) {
		if (c->count < 2 || c->states[dead_server] == IS_RUNNING)
			return;
		o->servers[dead_server].setup.is_destroyed = true;
	}
	lasting = left_alone(o, SETTLE_SECONDS);
	r = outage_follow(o, (struct follow_options){.pace_s = 1, .steps = FOLLOW_STEPS_MOST + 1});
	if (is_lone_address(c))
		fault = r.steps > 0 ? "step for a mere address" : NULL;
	else
		fault = fault_of(&r, lasting);
	totals.runs++;
	totals.failures += fault != NULL;
	totals.most_steps = r.steps > totals.most_steps ? r.steps : totals.most_steps;
	totals.with_loss += (r.lost_announced | r.lost_unannounced) != 0;
	totals.missed += r.missed != 0;
	totals.backups += r.backups;
	totals.needless_backups += r.needless_backups;
	if (!fault && getenv("OUTAGE_VERBOSE"))
		fault = r.missed             ? "complete copy missed"
			: r.needless_backups ? "needless backup"
					     : NULL;
	if (fault)
		print_scenario(o, c, &r, fault);
	buf_free(&r.log);
}

static void follow_all(int dead, int sample, bool has_hosts)
{
	dead_server = dead;
	totals = (struct totals){0};
	(has_hosts ? outage_enumerate_hosts : outage_enumerate)(sample, follow_plan);
	print_message("%d runs, at most %d steps, %d with a loss, %d missed a complete copy, "
		      "%d of %d backups needless, %d failed\n",
		      totals.runs, totals.most_steps, totals.with_loss, totals.missed,
		      totals.needless_backups, totals.backups, totals.failures);
	assert_true(totals.runs > 0 || getenv("OUTAGE_CASES"));
	assert_int_equal(totals.failures, 0);
}

static void plan_ends_without_unannounced_loss(void **state)
{
	(void)state;
	follow_all(-1, SAMPLE, false);
}

static void plan_ends_if_the_master_never_returns(void **state)
{
	(void)state;
	follow_all(0, SAMPLE / 2, false);
}

static void plan_ends_if_a_replica_never_returns(void **state)
{
	(void)state;
	follow_all(1, SAMPLE / 2, false);
}

static void plan_ends_if_voters_fail_with_their_hosts(void **state)
{
	(void)state;
	follow_all(-1, SAMPLE / 2, true);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(plan_ends_without_unannounced_loss),
	    cmocka_unit_test(plan_ends_if_the_master_never_returns),
	    cmocka_unit_test(plan_ends_if_a_replica_never_returns),
	    cmocka_unit_test(plan_ends_if_voters_fail_with_their_hosts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
