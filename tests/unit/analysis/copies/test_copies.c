/* The copies in situations that the enumeration lacks: load, failovers, flushes and the history. */
#include "analysis/membership/retention.h"
#include "analysis/copies/copy_text.h"
#include "analysis/copies/kept_files.h"
#include "analysis/copies/overwrite.h"
#include "analysis/plan/plan.h"
#include "analysis/plan/plan_text.h"
#include "analysis/replication/lag.h"
#include "model/history/import_copies.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/outage_group.h"

static enum copy_order order(int a, int b)
{
	struct copy x = copy(a), y = copy(b);

	return copy_compare(&x.survives, &y.survives);
}

static const char *dialog_row(const struct action_kind *kind, int index, enum summary_row row)
{
	static struct sheet_summary summary;
	struct action *a = open_on(&o.w, kind, OUTAGE_PORT + index);

	assert_string_equal(a->blocked, "");
	action_summarize(a, o.w.m, o.w.now, &summary);
	action_free(a);
	return summary.rows[row].text;
}

static void servers_lost_together_under_load_are_equal(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_AOF);
		outage_fail(&o, 1, IS_OFF);
		write_for(1, 0);
		outage_fail(&o, 0, IS_OFF);
		outage_run(&o, 6);
		assert_int_equal(order(1, 0), COPY_EQUAL);
		assert_int_equal(order(1, 2), COPY_EQUAL);
		assert_int_equal(order(2, 0), COPY_EQUAL);
	}
}

static void a_reloaded_aof_shows_what_its_replica_missed(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		for (int missed_s = 0; missed_s <= 1; missed_s++) {
			start(kind, PERSISTS_AOF);
			outage_fail(&o, 2, IS_OFF);
			outage_fail(&o, 1, IS_OFF);
			write_for(missed_s, 0);
			outage_fail(&o, 0, IS_OFF);
			outage_run(&o, 6);
			outage_start(&o, 1, AS_CONFIGURED);
			outage_run(&o, 3);
			assert_int_equal(order(1, 0), missed_s > 0 ? COPY_OLDER : COPY_EQUAL);
		}
	}
}

static void seconds_of_missed_writes_are_not_in_flight(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_AOF);
		outage_fail(&o, 1, IS_OFF);
		write_for(4, 0);
		outage_fail(&o, 0, IS_OFF);
		outage_run(&o, 6);
		assert_int_equal(order(1, 0), COPY_OLDER);
		assert_int_equal(order(2, 0), COPY_EQUAL);
	}
}

static void a_replica_lacks_the_writes_after_its_master_has_dropped_it(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_AOF);
		outage_fail(&o, 1, IS_STOPPED);
		outage_run(&o, 2);
		assert_int_equal(order(1, 0), COPY_EQUAL);
		outage_write(&o, 0, 1);
		outage_run(&o, 1);
		assert_int_equal(order(1, 0), COPY_OLDER);
		assert_int_equal(order(1, 2), COPY_OLDER);
	}
}

static void overwriting_a_server_overwrites_its_replicas(void **state)
{
	struct overwrite loss;

	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	o.servers[1].is_blocked = true;
	write_for(4, 0);
	o.servers[2].is_blocked = true;
	restart(0, AS_MASTER);
	outage_run(&o, 3);
	loss = overwrite_node(o.w.m, outage_node(&o, 0), outage_node(&o, 1));
	assert_ptr_equal(loss.reachable, outage_node(&o, 2));
	loss = overwrite_node(o.w.m, outage_node(&o, 0), outage_node(&o, 2));
	assert_int_equal(loss.loss, OVERWRITE_NONE);
}

static void a_hung_replica_with_newer_data_is_named(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_NOTHING);
		o.servers[2].is_blocked = true;
		write_for(4, 0);
		outage_fail(&o, 1, IS_HUNG);
		outage_fail(&o, 0, IS_STOPPED);
		outage_run(&o, 8);
		assert_int_equal(order(2, 1), COPY_OLDER);
		assert_has(dialog_row(&action_failover, 2, SUMMARY_ADVICE),
			   "CHECK FIRST: " HOST ":7002 has newer data. To keep it, reconnect");
		assert_has(dialog_row(&action_failover, 2, SUMMARY_LOSS),
			   "900 keys; the new master has 500");
		apply_local_facts(&o.w, ASK_ANSWER, outage_node(&o, 1)->id,
				  (union local_facts){.answer = {ANSWER_GONE, "op"}});
		assert_lacks(dialog_row(&action_failover, 2, SUMMARY_LOSS), ":7002");
	}
}

static void pings_do_not_make_a_copy_older(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_NOTHING);
	o.servers[1].is_blocked = true;
	outage_run(&o, 30);
	assert_int_equal(order(1, 2), COPY_EQUAL);
	write_for(1, 0);
	assert_int_equal(order(1, 2), COPY_OLDER);
}

static void lineage_survives_aof_restarts_and_failovers(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_AOF);
	o.servers[2].is_blocked = true;
	restart(2, AS_CONFIGURED);
	outage_run(&o, 1);
	assert_int_equal(order(2, 1), COPY_EQUAL);
	for (int i = 1; i <= 4; i++) {
		outage_promote(&o, i % 2);
		write_for(2, i % 2);
	}
	assert_int_equal(order(2, 0), COPY_OLDER);
}

static void a_restarted_master_diverges_with_its_first_write(void **state)
{
	(void)state;
	for (enum persistence p = PERSISTS_NOTHING; p <= PERSISTS_SNAPSHOTS; p++) {
		start(KIND_REPLICATION, p);
		if (p == PERSISTS_SNAPSHOTS)
			outage_save(&o, 0);
		write_for(3, 0);
		outage_fail(&o, 1, IS_CUT_OFF);
		restart(0, AS_MASTER);
		outage_run(&o, 2);
		assert_int_equal(order(0, 1), COPY_OLDER);
		write_for(12, 0);
		assert_int_equal(order(0, 1), COPY_DIVERGED);
		assert_has(dialog_row(&action_failover, 2, SUMMARY_LOSS), ":7002 (silent");
	}
}

static void a_flushed_cache_beside_a_dead_replica_loses_nothing(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_AOF);
		outage_fail(&o, 2, IS_STOPPED);
		outage_write(&o, 0, -500);
		outage_run(&o, 8);
		assert_memory_equal(dialog_row(&action_failover, 1, SUMMARY_LOSS), "none", 4);
	}
}

static void an_empty_replica_of_itself_is_not_promoted(void **state)
{
	struct action *a;

	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	restart(0, 0);
	outage_run(&o, 12);
	a = open_on(&o.w, &action_failover, OUTAGE_PORT);
	assert_int_equal(a->candidate_id, outage_node(&o, 1)->id);
	assert_int_equal(a->loss.level, OVERWRITE_NONE);
	action_free(a);
}

static void repair_does_not_promote_it_under_sentinels(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_NOTHING);
	outage_replicaof(&o, 0, 0);
	outage_run(&o, 12);
	assert_lacks(dialog_row(&action_repair, 0, SUMMARY_LOSS), ":700");
	restart(0, 0);
	outage_run(&o, 12);
	blocked(&o.w, &action_repair, OUTAGE_PORT, "a replica has data that the master lacks");
	assert_has(dialog_row(&action_failover, 0, SUMMARY_ADVICE), "ACT NOW");
	assert_int_equal(recovery_plan_of(o.w.m, only_deployment(&o.w), o.w.now)->steps[0].kind,
			 PLAN_PROMOTE);
}

static void a_replica_that_resumes_late_equals_the_new_master(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	o.servers[2].is_blocked = true;
	write_for(2, 0);
	outage_promote(&o, 1);
	outage_run(&o, 2);
	o.servers[2].is_blocked = false;
	outage_run(&o, 2);
	assert_int_equal(order(2, 1), COPY_EQUAL);
}

static void demoting_the_better_master_is_announced_and_reported(void **state)
{
	struct action *a;

	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	outage_fail(&o, 0, IS_CUT_OFF);
	outage_run(&o, 3);
	outage_promote(&o, 1);
	write_for(3, 0);
	outage_reconnect(&o, 0);
	outage_run(&o, 3);
	assert_has(dialog_row(&action_demote, 0, SUMMARY_ADVICE),
		   "has newer data. To keep it, run :bgsave");
	a = open_on(&o.w, &action_demote, OUTAGE_PORT);
	action_end(a, ACTION_VERIFIED, "it is a replica");
	assert_has(a->outcome, "LOST at the resync: 8.8 kB");
	action_free(a);
}

static void a_better_copy_that_appears_after_the_dialog_stops_the_action(void **state)
{
	struct action *a;

	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	a = open_on(&o.w, &action_failover, OUTAGE_PORT + 1);
	o.servers[2].is_blocked = true;
	o.servers[2].rdb = (struct contents){.keys = 9000, .replid = 999, .offset = 5};
	restart(2, AS_CONFIGURED);
	outage_run(&o, 1);
	not_sent(a, &o.w, ":7003 has other data");
}

/* The master fails an hour after the last session. */
static void start_late(enum deployment_kind kind)
{
	struct model *old;

	start(kind, PERSISTS_AOF);
	old = o.w.m;
	o.w.m = NULL;
	o.w.now += 3600000;
	write_for(3, 0);
	outage_fail(&o, 0, IS_STOPPED);
	outage_watch(&o);
	assert_true(import_copies(o.w.m, old, 0, 3600000));
	model_free(old);
}

static void the_history_is_only_a_lower_bound(void **state)
{
	char text[COPY_TEXT_BYTES];

	(void)state;
	FOR_EACH_KIND(kind)
	{
		start_late(kind);
		o.servers[2].persistence = PERSISTS_SNAPSHOTS;
		outage_save(&o, 2);
		restart(2, AS_CONFIGURED);
		outage_run(&o, 6);
		struct copy master = copy(0);

		assert_string_equal(copy_held_text(&master, NULL, text), "500 keys, master");
		assert_string_equal(copy_restart_text(&master, o.w.now, text), "all data (AOF)");
		assert_int_equal(order(1, 0), COPY_EQUAL);
		assert_int_equal(order(2, 0), COPY_OLDER);
	}
}

static void a_stale_replica_is_not_marked_best_beside_a_reloaded_aof(void **state)
{
	struct lag lag;

	(void)state;
	start(KIND_REPLICATION, PERSISTS_AOF);
	o.servers[2].is_blocked = true;
	write_for(4, 0);
	outage_fail(&o, 0, IS_STOPPED);
	restart(1, AS_CONFIGURED);
	outage_run(&o, 3);
	lag_shown(o.w.m, outage_node(&o, 2), o.w.now, &lag);
	assert_int_equal(lag.basis, LAG_BEHIND_BEST);
}

static void a_resyncing_replica_with_expired_keys_needs_no_consent(void **state)
{
	(void)state;
	for (int expired = 200; expired <= 500; expired += 300)
		FOR_EACH_KIND(kind)
		{
			start(kind, PERSISTS_AOF);
			world_end(&o.w);
			o.servers[2].is_blocked = true;
			restart(2, AS_CONFIGURED);
			o.servers[2].awaits_rdb = true;
			outage_write(&o, 0, -expired);
			outage_watch(&o);
			outage_run(&o, 2);
			struct action *a = open_on(&o.w, &action_failover, OUTAGE_PORT + 1);

			assert_int_equal(a->loss.level, OVERWRITE_UNSEEN);
			action_free(a);
		}
}

static void a_rescue_says_how_to_steer_the_sentinels(void **state)
{
	(void)state;
	for (int missed = 2; missed <= 8; missed += 6) {
		start(KIND_SENTINEL, PERSISTS_NOTHING);
		o.servers[2].is_blocked = o.servers[2].is_preferred = true;
		write_for(missed, 0);
		o.servers[1].is_blocked = true;
		restart(0, AS_MASTER);
		o.servers[2].is_blocked = missed == 2; /* else it copies the empty master */
		outage_run(&o, 2);
		if (missed == 2)
			assert_has(dialog_row(&action_failover, 0, SUMMARY_ADVICE),
				   "lowest replica-priority");
		else
			blocked(&o.w, &action_failover, OUTAGE_PORT, "replica-priority 0 there");
	}
}

static void a_resync_from_a_master_that_restarted_empty_needs_consent(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_NOTHING);
		world_end(&o.w);
		o.servers[2].is_blocked = o.servers[2].awaits_rdb = true;
		restart(0, AS_MASTER);
		outage_watch(&o);
		outage_run(&o, 2);
		struct action *a = open_on(&o.w, &action_failover, OUTAGE_PORT + 1);

		assert_true(a->failover.loses_writes || a->loss.is_reachable);
		action_free(a);
	}
}

static void an_aof_enabled_at_run_time_is_not_expected_to_load(void **state)
{
	(void)state;
	start(KIND_CLUSTER, PERSISTS_NOTHING);
	o.servers[0].persistence = PERSISTS_AOF;
	write_for(3, 0);
	assert_int_equal(copy(0).loads, LOADS_UNKNOWN);
	restart(0, AS_MASTER);
	outage_run(&o, 2);
	assert_int_equal(copy(0).loads, LOADS_AOF);
}

static void the_offset_of_a_redis_8_aof_keeps_its_lineage(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_AOF);
	outage_fail(&o, 2, IS_STOPPED);
	write_for(6, 0);
	outage_write(&o, 0, -900);
	outage_run(&o, 2);
	outage_fail(&o, 0, IS_STOPPED);
	for (int i = 1; i <= 2; i++) {
		restart(i, AS_CONFIGURED);
		o.servers[i].memory.offset = 50000;
	}
	outage_run(&o, 3);
	assert_int_equal(order(1, 2), COPY_NEWER);
}

static void the_operator_chooses_between_diverged_copies(void **state)
{
	(void)state;
	for (int given_up = 0; given_up <= 1; given_up++) {
		start(KIND_REPLICATION, PERSISTS_AOF);
		for (int i = 0; i < OUTAGE_MEMBERS; i++)
			outage_fail(&o, i, IS_STOPPED);
		outage_wipe(&o, 0);
		outage_start(&o, 0, AS_MASTER);
		write_for(2, 0);
		apply_local_facts(&o.w, ASK_ANSWER, outage_node(&o, given_up)->id,
				  (union local_facts){.answer = {ANSWER_DISCARD, "op"}});
		struct copy kept = copy(1 - given_up), other = copy(given_up);

		assert_true(copy_needs_choice(&kept.survives, &other.survives));
		assert_true(copy_rank(o.w.m, &kept, &other) > 0);
	}
}

static void a_long_dead_master_ranks_last_among_unknown_snapshots(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_SNAPSHOTS);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 6);
	outage_promote(&o, 1);
	write_for(12, 1);
	outage_fail(&o, 1, IS_STOPPED);
	outage_fail(&o, 2, IS_STOPPED);
	outage_run(&o, 8);
	struct copy first = copy(0), replica = copy(2);

	assert_true(copy_rank(o.w.m, &first, &replica) < 0);
}

static void a_lagging_replica_is_older_although_its_link_is_up(void **state)
{
	(void)state;
	FOR_EACH_KIND(kind)
	{
		start(kind, PERSISTS_AOF);
		assert_int_equal(order(1, 2), COPY_EQUAL);
		o.servers[1].is_linked = false;
		o.servers[1].is_blocked = o.servers[1].has_dead_link = true;
		for (int i = 0; i < 10; i++) {
			o.servers[1].linked_ms = o.w.now; /* the link is slow, not idle */
			write_for(1, 0);
		}
		assert_int_equal(order(1, 0), COPY_OLDER);
		assert_int_equal(order(1, 2), COPY_OLDER);
	}
}

static void one_backup_does_not_excuse_overwriting_two_copies(void **state)
{
	(void)state;
	for (int saved = 0; saved <= 2; saved += 2) {
		start(KIND_REPLICATION, PERSISTS_AOF);
		o.servers[1].is_linked = false;
		o.servers[1].is_blocked = true;
		write_for(5, 0);
		outage_fail(&o, 0, IS_STOPPED);
		o.servers[2].is_blocked = true;
		o.servers[2].persistence = PERSISTS_SNAPSHOTS;
		o.servers[2].rdb = (struct contents){.keys = 9000, .replid = 999, .offset = 5};
		restart(2, AS_CONFIGURED);
		outage_run(&o, 6);
		outage_answer(&o, saved, ANSWER_SAVED);
		assert_has(dialog_row(&action_failover, 1, SUMMARY_LOSS), "up to 1 more copy");
		assert_lacks(dialog_row(&action_failover, 1, SUMMARY_LOSS), "what was saved");
		outage_answer(&o, 0, ANSWER_GONE);
		outage_answer(&o, 2, ANSWER_SAVED);
		assert_has(dialog_row(&action_failover, 1, SUMMARY_LOSS), "what was saved");
	}
}

static void an_empty_copy_is_newer_only_at_a_later_offset(void **state)
{
	const struct data_set full = {.kind = DATA_KEYS,
				      .keys = 500,
				      .depth = 1,
				      .lineage = {{.stream = 1, .offset = 900}},
				      .last_write = {.stream = 1, .offset = 900}};
	struct data_set empty = full;

	(void)state;
	empty.kind = DATA_EMPTY;
	empty.keys = 0;
	assert_int_equal(copy_compare(&empty, &full), COPY_OLDER);
	empty.last_write.offset = empty.lineage[0].offset = 950;
	assert_int_equal(copy_compare(&empty, &full), COPY_NEWER);
}

static void the_largest_of_several_losses_is_named(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	o.servers[1].is_blocked = true;
	write_for(4, 0);
	o.servers[2].is_blocked = true;
	write_for(4, 0);
	struct overwrite loss = overwrite_group(o.w.m, group(), outage_node(&o, 1));

	assert_int_equal(loss.count, 2);
	assert_ptr_equal(loss.lost.node, outage_node(&o, 0));
}

static void a_silent_master_may_have_writes_that_nobody_saw(void **state)
{
	(void)state;
	start(KIND_REPLICATION, PERSISTS_NOTHING);
	outage_run(&o, 5);
	assert_int_equal(overwrite_node(o.w.m, outage_node(&o, 0), outage_node(&o, 1)).loss,
			 OVERWRITE_NONE);
	outage_fail(&o, 0, IS_CUT_OFF);
	outage_run(&o, 8);
	struct copy kept = copy(1), silent = copy(0);

	assert_int_equal(overwrite_loss_of(&kept, &silent), OVERWRITE_UNSEEN);
}

static void an_unseen_replica_stopped_replicating_when_its_master_died(void **state)
{
	(void)state;
	start(KIND_SENTINEL, PERSISTS_AOF);
	world_end(&o.w);
	o.fails_over = false;
	int64_t died_ms = o.w.now;

	outage_fail(&o, 0, IS_OFF);
	outage_run(&o, 4);
	outage_fail(&o, 1, IS_OFF);
	o.servers[1].linked_ms = o.servers[1].reached_ms; /* its link had not timed out yet */
	outage_run(&o, 10);
	outage_watch(&o);
	outage_run(&o, 3);
	assert_in_range(copy(1).replicated_until_ms, died_ms - 1000, died_ms + 1000);
}

/* A link's age is a difference of whole seconds, so it can be a second too high. */
static void a_rounded_link_age_does_not_make_a_replica_stale(void **state)
{
	(void)state;
	for (int64_t i = 0; i < 6; i++) {
		int64_t earlier_s = i % 3;

		start(KIND_SENTINEL, PERSISTS_NOTHING);
		o.w.now += i / 3 * 800; /* early or late in the server's second */
		outage_run(&o, 1);
		world_end(&o.w);
		o.fails_over = false;
		outage_fail(&o, 0, IS_STOPPED);
		outage_run(&o, 30);
		o.servers[1].linked_ms = o.servers[0].reached_ms - earlier_s * 1000;
		outage_watch(&o);
		outage_run(&o, 3);
		for (int poll = 0; poll < 10; poll++) {
			assert_int_equal(copy(1).held.is_live, earlier_s == 0);
			o.w.now += 100;
			outage_run(&o, 1);
		}
	}
}

/* A reachable copy makes a failover with --yes refuse. */
static void a_better_copy_is_reachable_only_on_a_running_server(void **state)
{
	(void)state;
	for (enum process_state s = IS_RUNNING; s <= IS_OFF; s++) {
		start(KIND_REPLICATION, PERSISTS_AOF);
		o.servers[2].is_blocked = true;
		write_for(4, 0);
		outage_fail(&o, 0, IS_STOPPED);
		if (s != IS_RUNNING)
			outage_fail(&o, 1, s);
		outage_run(&o, 8);
		struct action *a = open_on(&o.w, &action_failover, OUTAGE_PORT + 2);

		assert_has(a->loss.remedy, "has newer data");
		assert_int_equal(a->loss.is_reachable, s == IS_RUNNING);
		action_free(a);
	}
}

/* The master returns to a snapshot and accepts other writes, while the replica is out of reach. */
static void a_lost_replica_is_retained_if_its_data_has_diverged(void **state)
{
	(void)state;
	for (int diverges = 0; diverges <= 1; diverges++) {
		start(KIND_SENTINEL, PERSISTS_SNAPSHOTS);
		outage_save(&o, 0);
		write_for(10, 0);
		outage_run(&o, 3);
		outage_fail(&o, 2, IS_CUT_OFF);
		if (diverges)
			restart(0, AS_MASTER);
		write_for(20, 0);
		const struct copy lost = copy(2), served = copy(0);

		assert_int_equal(copy_compare(&lost.survives, &served.survives),
				 diverges ? COPY_DIVERGED : COPY_OLDER);
		assert_int_equal(retention_keeps(o.w.m, lost.node), diverges);
	}
}

/* Returns the step that starts the server. */
static const struct plan_step *start_of(int index)
{
	const struct node *n = outage_node(&o, index);
	const struct recovery_plan *plan =
	    recovery_plan_of(o.w.m, model_deployment(o.w.m, n->deployment_id), o.w.now);

	for (size_t i = 0; i < plan->step_count; i++) {
		const struct plan_step *step = &plan->steps[i];

		if (step->kind == PLAN_START && step->form < HOLD_START &&
		    step->about.node_id == n->id)
			return step;
	}
	fail_msg("no step starts the server");
	return NULL;
}

static void a_master_with_preload_file_does_not_restart_as_the_master(void **state)
{
	struct plan_text text;

	(void)state;
	start(KIND_REPLICATION, PERSISTS_AOF);
	apply_array_reply(&o.w, OUTAGE_PORT, ASK_COMPARED_SETTINGS, "preload-file,rdb:/old.rdb");
	write_for(2, 0);
	outage_run(&o, 3);
	outage_fail(&o, 0, IS_STOPPED);
	outage_run(&o, 8);
	assert_int_equal(copy(0).survives.kind, DATA_UNKNOWN);

	const struct plan_step *step = start_of(0);

	assert_int_equal(step->form, STEP_START_AS_REPLICA);
	assert_int_equal(step->servers->kept_files, KEEPS_RDB | KEEPS_AOF);
	plan_describe(&(struct format_ctx){.m = o.w.m, .now_ms = o.w.now}, step, &text);
	assert_has(text.text, "remove preload-file");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(servers_lost_together_under_load_are_equal),
	    cmocka_unit_test(a_reloaded_aof_shows_what_its_replica_missed),
	    cmocka_unit_test(seconds_of_missed_writes_are_not_in_flight),
	    cmocka_unit_test(a_replica_lacks_the_writes_after_its_master_has_dropped_it),
	    cmocka_unit_test(overwriting_a_server_overwrites_its_replicas),
	    cmocka_unit_test(a_hung_replica_with_newer_data_is_named),
	    cmocka_unit_test(pings_do_not_make_a_copy_older),
	    cmocka_unit_test(lineage_survives_aof_restarts_and_failovers),
	    cmocka_unit_test(a_restarted_master_diverges_with_its_first_write),
	    cmocka_unit_test(a_flushed_cache_beside_a_dead_replica_loses_nothing),
	    cmocka_unit_test(an_empty_replica_of_itself_is_not_promoted),
	    cmocka_unit_test(repair_does_not_promote_it_under_sentinels),
	    cmocka_unit_test(a_replica_that_resumes_late_equals_the_new_master),
	    cmocka_unit_test(demoting_the_better_master_is_announced_and_reported),
	    cmocka_unit_test(a_better_copy_that_appears_after_the_dialog_stops_the_action),
	    cmocka_unit_test(the_history_is_only_a_lower_bound),
	    cmocka_unit_test(a_stale_replica_is_not_marked_best_beside_a_reloaded_aof),
	    cmocka_unit_test(a_resyncing_replica_with_expired_keys_needs_no_consent),
	    cmocka_unit_test(a_rescue_says_how_to_steer_the_sentinels),
	    cmocka_unit_test(a_resync_from_a_master_that_restarted_empty_needs_consent),
	    cmocka_unit_test(a_master_with_preload_file_does_not_restart_as_the_master),
	    cmocka_unit_test(an_aof_enabled_at_run_time_is_not_expected_to_load),
	    cmocka_unit_test(the_offset_of_a_redis_8_aof_keeps_its_lineage),
	    cmocka_unit_test(the_operator_chooses_between_diverged_copies),
	    cmocka_unit_test(a_long_dead_master_ranks_last_among_unknown_snapshots),
	    cmocka_unit_test(a_lagging_replica_is_older_although_its_link_is_up),
	    cmocka_unit_test(one_backup_does_not_excuse_overwriting_two_copies),
	    cmocka_unit_test(an_empty_copy_is_newer_only_at_a_later_offset),
	    cmocka_unit_test(the_largest_of_several_losses_is_named),
	    cmocka_unit_test(a_silent_master_may_have_writes_that_nobody_saw),
	    cmocka_unit_test(an_unseen_replica_stopped_replicating_when_its_master_died),
	    cmocka_unit_test(a_rounded_link_age_does_not_make_a_replica_stale),
	    cmocka_unit_test(a_better_copy_is_reachable_only_on_a_running_server),
	    cmocka_unit_test(a_lost_replica_is_retained_if_its_data_has_diverged),
	};

	return cmocka_run_group_tests(tests, NULL, free_model);
}
