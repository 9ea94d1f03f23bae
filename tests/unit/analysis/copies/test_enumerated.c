/* Checks the statements about data in every enumerated state against the real contents. */
#include "actions/action/action.h"
#include "actions/failover/failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/host/host_switchovers.h"
#include "analysis/plan/plan.h"
#include "analysis/replication/data_loss.h"
#include "tests/unit/helpers/outage.h"

static int failures, dialogs, lossless, warnings;

static void expect(bool holds, const struct outage_case *c, int server, const char *rule)
{
	if (!holds && failures++ < 40)
		print_error("%s; server %d: %s\n", c->name, server, rule);
}

static bool lacks_writes(const struct outage *o, int index, int other)
{
	return (outage_contents(o, other).writes & ~outage_contents(o, index).writes) != 0;
}

static void check_comparisons(struct outage *o, const struct outage_case *c)
{
	for (int i = 0; i < o->count; i++) {
		struct copy a = copy_of(o->w.m, outage_node(o, i));

		expect(a.survives.kind != DATA_EMPTY || outage_contents(o, i).keys == 0, c, i,
		       "is not empty");
		for (int k = 0; k < o->count; k++) {
			struct copy b = copy_of(o->w.m, outage_node(o, k));

			expect(!copy_covers(&a.survives, &b.survives) || !lacks_writes(o, i, k), c,
			       i, "lacks writes of a copy that it is said to cover");
		}
	}
}

/* Returns a member that loses writes once it replicates from `master`, or -1. */
static int real_loser(const struct outage *o, const struct group *g, int master, bool must_run)
{
	for (int i = 0; i < o->count; i++) {
		/* No action can reach a standalone server that is not known to be a member. */
		bool is_affected =
		    o->kind != KIND_REPLICATION || outage_node(o, i)->group_id == g->id;

		if (is_affected && lacks_writes(o, master, i) &&
		    (!must_run || o->servers[i].state == IS_RUNNING))
			return i;
	}
	return -1;
}

static void check_dialog(const struct outage *o, const struct outage_case *c,
			 const struct action *a)
{
	const struct group *g = model_group(o->w.m, a->on.group_id);
	const struct node *candidate =
	    model_node(o->w.m, a->candidate_id ? a->candidate_id : a->failover.effect.candidate_id);
	struct sheet_summary s;

	if (a->sheet.state != SHEET_CONFIRM || !candidate)
		return;
	action_summarize(a, o->w.m, o->w.now, &s);
	int index = outage_index(candidate), loser = real_loser(o, g, index, false);
	int running = real_loser(o, g, index, true);
	const char *loss = s.rows[SUMMARY_LOSS].text;
	bool says_none = strncmp(loss, "none", 4) == 0,
	     is_rescue = strstr(loss, "since the master's restart");

	dialogs++;
	lossless += says_none;
	warnings += action_overwrites(a);
	expect(!says_none || loser < 0, c, index, "\"data loss none\" is false");
	expect(running < 0 || a->loss.is_reachable || a->failover.loses_writes, c, index,
	       "--yes would overwrite a running copy");
	expect(loser < 0 || !c->is_watched || action_overwrites(a) || is_rescue, c, index,
	       "a better copy is not named");
	expect(!action_overwrites(a) || strstr(loss, a->loss.text), c, index,
	       "the dialog omits the copy");
	for (int i = 0; i < c->count; i++)
		if (c->data[i] != HAS_ALL && (i == 0 || i == index || c->data[i] == HAS_UNRELATED))
			return;
	expect(!action_overwrites(a), c, index, "an ordinary promotion is warned of");
}

static void check_dialogs(const struct outage *o, const struct outage_case *c)
{
	for (int i = 0; i < 2 * o->count; i++) {
		const struct node *n = outage_node(o, i / 2);
		const struct action_context on = {
		    .deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id};
		struct action *a = action_open(i % 2 ? &action_repoint : &action_failover, &on,
					       o->w.m, NULL, o->w.now);

		check_dialog(o, c, a);
		for (size_t form = 1; form < a->failover.offered_count; form++)
			if (failover_select_mode(a, o->w.m, form, o->w.now))
				check_dialog(o, c, a);
		action_free(a);
	}
}

static void check_drain(const struct outage *o, const struct outage_case *c, uint32_t master_id,
			const struct node *chosen)
{
	const struct host stopping = {.ids = &master_id, .count = 1};
	struct host_switchover *drain = NULL;

	if (host_plan_switchovers(o->w.m, &stopping, o->w.now, &drain) == 1 && drain->to_id != 0)
		expect(drain->to_id == chosen->id, c, outage_index(chosen),
		       "the drain has another candidate");
	free(drain);
}

/* In immediate mode the Sentinel chooses, so the dialog can only show its forecast. */
static void check_candidates(const struct outage *o, const struct outage_case *c)
{
	const struct model *m = o->w.m;
	const struct group *g = model_group(m, outage_node(o, 0)->group_id);
	const struct action_context on = {.deployment_id = g->deployment_id, .group_id = g->id};
	const struct recovery_plan *plan =
	    recovery_plan_of(m, model_deployment(m, g->deployment_id), o->w.now);
	const struct node *best = ranking_candidate(m, g, ranking_purpose_of(m, g));
	struct data_loss emptied;

	if (!best)
		return;
	int index = outage_index(best);

	if (plan->step_count > 0 && plan->steps[0].kind == PLAN_PROMOTE)
		expect(plan->steps[0].servers[0].node_id == best->id, c, index,
		       "the plan has another candidate");
	if (data_loss_is_imminent(m, g, o->w.now, &emptied))
		expect(emptied.holder_id == best->id, c, index, "the rescue has another candidate");
	struct action *a = action_open(&action_failover, &on, m, NULL, o->w.now);

	if (a->sheet.state == SHEET_CONFIRM && (a->candidate_id != 0 || a->by_commands)) {
		expect(a->failover.effect.candidate_id == best->id, c, index,
		       "the dialog has another candidate");
		check_drain(o, c, g->master_id, best);
	}
	action_free(a);
}

static void check_state(struct outage *o, const struct outage_case *c)
{
	check_comparisons(o, c);
	check_dialogs(o, c);
	if (outage_node(o, 0)->group_id != 0)
		check_candidates(o, c);
}

static void test_enumerated_states(void **state)
{
	(void)state;
	outage_enumerate(1000, check_state);
	print_message("%d dialogs: %d promise no loss, %d name a better copy\n", dialogs, lossless,
		      warnings);
	assert_int_equal(failures, 0);
	assert_true(getenv("OUTAGE_CASES") || (lossless > 0 && warnings > 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_enumerated_states)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
