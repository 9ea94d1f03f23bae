/* Tests the modes that the dialog offers for a master that is alive but sick, and their steps. */
#include "config.h"

#include "tests/unit/helpers/takeovers.h"

#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "analysis/failover/promotion_plan.h"

#define IN_SYNC         LISTED(0, 21002, 5000) LISTED(1, 21003, 5000)
#define FULL            IN_SYNC "connected_clients:60\r\nmaxclients:60\r\n"
#define SILENT(n, port) "slave" #n ":ip=" HOST ",port=" #port ",state=online,offset=5000,lag=8\r\n"
#define PARK            "REPLICAOF " HOST " 0"

static struct run open_dialog(struct world w, int port, enum failover_mode_id mode)
{
	const struct node *n = node_at(&w, port);
	const struct action_context on = {.deployment_id = n->deployment_id,
					  .group_id = n->group_id,
					  .is_attended = true,
					  .mode = mode};

	return (struct run){w, action_open(&action_failover, &on, w.m, NULL, w.now)};
}

static void assert_ready(const struct run *r, enum failover_mode_id mode)
{
	assert_string_equal(r->a->sheet.outcome, "");
	assert_int_equal(r->a->sheet.state, SHEET_CONFIRM);
	assert_int_equal(r->a->failover.mode->id, mode);
}

static const char *keys(const struct run *r)
{
	const char *text = failover_keys(r->a, r->w.m, r->w.now);

	return text ? text : "";
}

static const struct sheet_summary *summary_of(const struct run *r)
{
	static struct sheet_summary s;

	memset(&s, 0, sizeof(s));
	failover_summarize(r->a, r->w.m, r->w.now, &s);
	return &s;
}

static void replicas_hear_nothing(struct world *w, int seconds)
{
	char link[120];

	snprintf(link, sizeof(link), INFO_LINKED "master_last_io_seconds_ago:%d\r\n", seconds);
	for (int port = NEW; port <= OTHER; port++)
		info_replica_as(w, id_at(w, port), "standalone", port, HOST, OLD, 5000, link);
}

static void stall(struct world *w, int seconds)
{
	w->now += (int64_t)seconds * 1000;
	link_state(w, id_at(w, OLD), LINK_SILENT, "no reply within 2 s");
	w->now++;
	replicas_hear_nothing(w, seconds);
}

static struct world with_info(struct world w, const char *info)
{
	w.now += 1000;
	info_master(&w, OLD, 5000, info);
	replicas_hear_nothing(&w, 0);
	return w;
}

static struct world with_script(struct world w, int port)
{
	w.now += 1000;
	struct observation o = observe(&w, ASK_INFO, id_at(&w, port));

	o.answer = ANSWER_REFUSED;
	o.error = ERROR_BUSY;
	o.text = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN "
		 "NOSAVE.";
	apply(&w, &o);
	return w;
}

static struct world in_tilt(void)
{
	struct world w = with_info(known_world(), IN_SYNC);

	for (int port = 26001; port <= 26003; port++)
		infof(&w, id_at(&w, port),
		      INFO_HEAD "# Sentinel\r\nsentinel_masters:1\r\nsentinel_tilt:1\r\n",
		      "sentinel", port);
	return w;
}

/* --- stalls --- */

static void stall_keeps_the_graceful_mode(void **state)
{
	(void)state;
	for (int has_sentinels = 0; has_sentinels <= 1; has_sentinels++) {
		struct run r = open_dialog(has_sentinels ? known_world() : standalone_world(), OLD,
					   FAILOVER_ANY);

		assert_false(failover_offers(r.a, FAILOVER_FORCE));
		stall(&r.w, 4);
		action_watch(r.a, r.w.m, r.w.now);
		assert_ready(&r, FAILOVER_GRACEFUL);
		action_free(r.a);
		r = open_dialog(r.w, OLD, FAILOVER_ANY);
		assert_ready(&r, FAILOVER_GRACEFUL);
		assert_int_equal(r.a->loss.level, OVERWRITE_NONE);
		finish(&r);
	}
}

static void hang_blocks_the_dialog_until_the_master_answers(void **state)
{
	struct run r = open_dialog(known_world(), OLD, FAILOVER_ANY);

	(void)state;
	stall(&r.w, 15);
	action_watch(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->sheet.state, SHEET_BLOCKED);
	assert_int_equal(r.a->failover.mode->id, FAILOVER_GRACEFUL);
	link_up(&r.w, OLD);
	r.w = with_info(r.w, IN_SYNC);
	action_watch(r.a, r.w.m, r.w.now);
	assert_ready(&r, FAILOVER_GRACEFUL);
	finish(&r);
}

static void permission_check_is_repeated_after_a_stall(void **state)
{
	struct run r = open_dialog(standalone_world(), OLD, FAILOVER_ANY);

	(void)state;
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_TIMEOUT, "");
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, "ERR not an integer");
	assert_int_equal(r.a->may.state, MAY_YES);
	finish(&r);
}

/* --- the choice of the mode --- */

static void cut_off_replicas_need_force_which_is_not_preselected(void **state)
{
	struct run r = open_dialog(with_info(standalone_world(), SILENT(0, 21002) SILENT(1, 21003)),
				   OLD, FAILOVER_ANY);

	(void)state;
	assert_has(r.a->sheet.outcome, "is cut off from the master");
	assert_string_equal(keys(&r), "Tab: FORCE");
	assert_true(failover_select_mode(r.a, r.w.m, 1, r.w.now));
	assert_false(action_confirmed(r.a, HOST ":21001"));
	assert_true(action_confirmed(r.a, "FORCE " HOST ":21001"));
	sent(r.a, &r.w);
	command_is(&r, OLD, PARK, ANSWER_OK, "OK");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	finish(&r);
}

static void connected_replica_is_preferred_to_one_that_is_cut_off(void **state)
{
	struct run r =
	    open_dialog(with_info(standalone_world(), SILENT(0, 21002) LISTED(1, 21003, 5000)), OLD,
			FAILOVER_ANY);

	(void)state;
	assert_ready(&r, FAILOVER_GRACEFUL);
	assert_int_equal(r.a->candidate_id, id_at(&r.w, OTHER));
	finish(&r);
}

static void report_offsets(struct world *w, int leading_port)
{
	struct sentinel_instance items[2];

	for (int port = NEW; port <= OTHER; port++) {
		items[port - NEW] = instance("replica", port, SFLAG_SLAVE);
		items[port - NEW].info_refresh_ms = 1000;
		items[port - NEW].repl_offset = 4000 + (port == leading_port) * 1000;
	}
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, 26001), "mymaster", items, 2);
}

static void moving_offsets_do_not_change_the_shown_candidate(void **state)
{
	struct world w = with_info(known_world(), IN_SYNC);

	(void)state;
	report_offsets(&w, NEW);
	struct run r = open_dialog(w, OLD, FAILOVER_ANY);

	report_offsets(&r.w, OTHER);
	action_watch(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->failover.effect.candidate_id, id_at(&w, NEW));
	assert_true(r.a->failover.effect.is_tie);
	finish(&r);
}

static void refused_login_is_no_stall(void **state)
{
	struct world w = standalone_world();

	(void)state;
	link_state(&w, id_at(&w, OLD), LINK_AUTH_ERROR, "NOAUTH");
	w.now += 6000;
	link_up(&w, OLD);
	struct run r = open_dialog(with_info(w, IN_SYNC), OLD, FAILOVER_ANY);

	assert_int_equal(r.a->failover.stall_allowance_ms, 0);
	finish(&r);
}

static void cut_off_sentinel_is_not_used(void **state)
{
	struct world w = known_world();

	(void)state;
	list_of(&w, ASK_SENTINEL_REPLICAS, 26001, (const int[]){NEW, OTHER, 0},
		SFLAG_SLAVE | SFLAG_DISCONNECTED, 0);
	struct run r = open_dialog(w, OLD, FAILOVER_IMMEDIATE);

	assert_int_equal(target_port(&w, r.a, 0), 26002);
	finish(&r);
}

static void script_needs_a_takeover_which_no_unattended_run_gets(void **state)
{
	struct run r = open_dialog(with_script(standalone_world(), OLD), OLD, FAILOVER_ANY);

	(void)state;
	blocked(&r.w, &action_failover, OLD, "does not answer");
	assert_ready(&r, FAILOVER_TAKEOVER);
	assert_false(action_confirmed(r.a, HOST ":21001"));
	r.w = with_info(r.w, IN_SYNC);
	assert_false(action_recheck(r.a, r.w.m, r.w.now));
	assert_string_equal(keys(&r), "Tab: graceful");
	finish(&r);
}

static void promoted_replica_replaces_a_blocked_or_loading_master(void **state)
{
	(void)state;
	for (int is_loading = 0; is_loading <= 1; is_loading++) {
		struct run r = {.w = is_loading ? with_info(standalone_world(), "loading:1\r\n")
						: with_script(standalone_world(), OLD)};
		const struct node *successor;

		r.w.now += 1000;
		report_full_syncs(&r, 0);
		info_replica(&r.w, OTHER, NEW, 5100);
		assert_int_equal(master_port(&r.w, group_of(&r.w, OLD)), NEW);
		assert_true(left_behind_by(r.w.m, node_at(&r.w, OLD), &successor));
		finish(&r);
	}
}

static void script_in_a_cluster_needs_force(void **state)
{
	struct run r = open_dialog(with_script(cluster_world(), 7001), 7001, FAILOVER_ANY);

	(void)state;
	assert_ready(&r, FAILOVER_FORCE);
	finish(&r);
}

static void hung_master_is_not_taken_over_by_default(void **state)
{
	struct world w = standalone_world();

	(void)state;
	stall(&w, 15);
	struct run r = open_dialog(w, OLD, FAILOVER_ANY);

	assert_int_equal(r.a->sheet.state, SHEET_BLOCKED);
	assert_string_equal(keys(&r), "Tab: TAKEOVER");
	finish(&r);
}

static void full_disk_skips_the_timing_and_announces_the_exit(void **state)
{
	struct run r = open_dialog(
	    with_info(known_world(), IN_SYNC "aof_enabled:1\r\naof_last_write_status:err\r\n"), OLD,
	    FAILOVER_ANY);

	(void)state;
	assert_ready(&r, FAILOVER_GRACEFUL);
	assert_string_equal(sentinel_switchover_start_text(r.a, r.w.m), "immediately");
	assert_true(has_line(r.a, "old master", "EXITS"));
	assert_has(summary_of(&r)->rows[SUMMARY_ADVICE].text, "ACT NOW");
	finish(&r);
}

static void failure_offers_the_next_mode_unless_another_operator_acts(void **state)
{
	struct run r = open_dialog(standalone_world(), OLD, FAILOVER_ANY);

	(void)state;
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_REFUSED, "ERR no");
	assert_string_equal(keys(&r), "Tab: direct");
	r.a->has_rival = true;
	assert_string_equal(keys(&r), "");
	finish(&r);
}

/* --- the direct mode --- */

static struct run paused_at_maxclients(int64_t replica_offset)
{
	struct run r = open_dialog(with_info(standalone_world(), FULL), OLD, FAILOVER_ANY);

	assert_ready(&r, FAILOVER_DIRECT);
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 5000 WRITE", ANSWER_OK, "OK");
	no_command(&r);
	r.w.now += 20;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	role_at(&r, NEW, ROLE_REPLICA, OLD, replica_offset);
	return r;
}

static void expect_rollback(struct run *r, bool was_demoted)
{
	if (was_demoted)
		command_is(r, OLD, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(r);
	assert_int_equal(r->a->stage, ACTION_FAILED);
}

static void direct_mode_demotes_first_and_proves_no_loss(void **state)
{
	struct run r = paused_at_maxclients(5100);

	(void)state;
	command_is(&r, OLD, PARK, ANSWER_OK, "OK");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(&r, OTHER, "REPLICAOF " HOST " 21002", ANSWER_OK, "OK");
	command_is(&r, OLD, "REPLICAOF " HOST " 21002", ANSWER_OK, "OK");
	command_is(&r, OLD, "CLIENT KILL TYPE normal", ANSWER_OK, "58");
	command_is(&r, OLD, "CLIENT KILL TYPE pubsub", ANSWER_OK, "0");
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_false(action_follow(r.a, r.w.m, r.w.now));
	r.w.now += 20;
	role_at(&r, NEW, ROLE_MASTER, 0, 5100);
	info_replica(&r.w, OLD, NEW, 5100);
	info_replica(&r.w, OTHER, NEW, 5100);
	action_follow(r.a, r.w.m, r.w.now);
	assert_false(action_is_over(r.a));
	report_full_syncs(&r, 0);
	action_follow(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_int_equal(r.a->switchover->claim, CLAIM_NO_LOSS);
	assert_true(r.a->checked.has_loss && r.a->checked.loss.kind == PROOF_NO_LOSS);
	finish(&r);
}

static void direct_mode_never_promotes_a_lagging_replica(void **state)
{
	struct run r = paused_at_maxclients(5099);

	(void)state;
	no_command(&r);
	r.w.now += 2100;
	expect_rollback(&r, false);
	assert_has(summary_of(&r)->verdict, "Failed: the master has not changed");
	assert_has(summary_of(&r)->results[1].text, "did not have every write");
	assert_string_equal(keys(&r), "Tab: FORCE");
	finish(&r);
}

static void old_master_that_does_not_rejoin_is_not_reported_as_done(void **state)
{
	struct run r = paused_at_maxclients(5100);

	(void)state;
	command_is(&r, OLD, PARK, ANSWER_OK, "OK");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(&r, OTHER, "REPLICAOF " HOST " 21002", ANSWER_OK, "OK");
	command_is(&r, OLD, "REPLICAOF " HOST " 21002", ANSWER_LOST, "");
	link_refused(&r.w, OLD);
	r.w.now += 46000;
	report_full_syncs(&r, 0);
	info_replica(&r.w, OTHER, NEW, 5100);
	action_follow(r.a, r.w.m, r.w.now);
	assert_has(summary_of(&r)->verdict, "Promoted:");
	finish(&r);
}

static void demotion_after_the_pause_is_rolled_back(void **state)
{
	struct run r = paused_at_maxclients(5100);

	(void)state;
	r.w.now += 5000;
	command_is(&r, OLD, PARK, ANSWER_OK, "OK");
	expect_rollback(&r, true);
	finish(&r);
}

static void refused_promotion_is_rolled_back(void **state)
{
	struct run r = paused_at_maxclients(5100);

	(void)state;
	command_is(&r, OLD, PARK, ANSWER_OK, "OK");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_REFUSED, "LOADING");
	expect_rollback(&r, true);
	finish(&r);
}

static void unanswered_promotion_creates_no_second_master(void **state)
{
	struct run r = paused_at_maxclients(5100);

	(void)state;
	command_is(&r, OLD, PARK, ANSWER_OK, "OK");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_TIMEOUT, "");
	r.w.now += 9000;
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_string_equal(keys(&r), "");
	finish(&r);
}

static void master_that_was_left_demoted_can_be_promoted_again(void **state)
{
	struct world w = standalone_world();

	(void)state;
	w.now += 1000;
	info_replica_as(&w, id_at(&w, OLD), "standalone", OLD, HOST, 0, 5000,
			"master_link_status:down\r\n");
	assert_true(group_has_only_replicas(w.m, group_of(&w, OLD)));
	struct run r = open_dialog(w, OLD, FAILOVER_ANY);

	assert_ready(&r, FAILOVER_IMMEDIATE);
	assert_int_equal(r.a->candidate_id, id_at(&w, OLD));
	finish(&r);
}

static void unanswered_takeover_still_owes_the_demotion(void **state)
{
	struct run r = open_dialog(with_script(standalone_world(), OLD), OLD, FAILOVER_ANY);

	(void)state;
	sent(r.a, &r.w);
	assert_false(failover_owes_demotion(r.a));
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_TIMEOUT, "");
	r.w.now += 9000;
	no_command(&r);
	assert_true(failover_owes_demotion(r.a));
	finish(&r);
}

static void takeover_is_abandoned_if_the_master_answers_again(void **state)
{
	(void)state;
	for (int answers = 0; answers <= 1; answers++) {
		struct run r =
		    open_dialog(with_script(standalone_world(), OLD), OLD, FAILOVER_TAKEOVER);

		sent(r.a, &r.w);
		if (answers) {
			r.w = with_info(r.w, IN_SYNC);
			no_command(&r);
			assert_string_equal(r.a->outcome,
					    "nothing was changed: the master answers again");
		} else {
			command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
		}
		finish(&r);
	}
}

static void replica_that_returns_as_a_master_is_not_repointed(void **state)
{
	(void)state;
	for (int is_master = 0; is_master <= 1; is_master++) {
		struct run r = paused_at_maxclients(5100);

		link_refused(&r.w, OTHER);
		command_is(&r, OLD, PARK, ANSWER_OK, "OK");
		command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
		command_is(&r, OLD, "REPLICAOF " HOST " 21002", ANSWER_OK, "OK");
		command_is(&r, OLD, "CLIENT KILL TYPE normal", ANSWER_OK, "58");
		command_is(&r, OLD, "CLIENT KILL TYPE pubsub", ANSWER_OK, "0");
		command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
		r.w.now += 1000;
		link_up(&r.w, OTHER);
		if (is_master) {
			info_master(&r.w, OTHER, 5200, "");
		} else {
			info_replica(&r.w, OTHER, OLD, 5100);
			command_is(&r, OTHER, "REPLICAOF " HOST " 21002", ANSWER_OK, "OK");
		}
		no_command(&r);
		finish(&r);
	}
}

static void script_under_sentinel_announces_the_demotion(void **state)
{
	struct run r = open_dialog(with_script(known_world(), OLD), OLD, FAILOVER_ANY);

	(void)state;
	assert_ready(&r, FAILOVER_IMMEDIATE);
	assert_true(has_line(r.a, "old master", "demotes"));
	assert_false(failover_owes_demotion(r.a));
	r.a->new_master_id = id_at(&r.w, NEW);
	assert_true(failover_owes_demotion(r.a));
	finish(&r);
}

static void hung_master_is_demoted_later_but_a_stopped_one_is_not(void **state)
{
	(void)state;
	for (int hangs = 0; hangs <= 1; hangs++) {
		struct world w = known_world();

		if (hangs)
			stall(&w, 15);
		else
			link_refused(&w, OLD);
		struct run r = open_dialog(w, OLD, FAILOVER_ANY);

		assert_ready(&r, FAILOVER_IMMEDIATE);
		r.a->new_master_id = id_at(&r.w, NEW);
		assert_int_equal(failover_owes_demotion(r.a), hangs);
		finish(&r);
	}
}

/* --- Sentinels that cannot act --- */

static void nothing_changes_unless_most_sentinels_accept_a_hello(void **state)
{
	static const char probe[] = "PUBLISH __sentinel__:hello redoubt-asks-permission";
	struct run r = open_dialog(in_tilt(), OLD, FAILOVER_ANY);

	(void)state;
	blocked(&r.w, &action_failover, OLD, "no Sentinel can act");
	assert_ready(&r, FAILOVER_DIRECT);
	sent(r.a, &r.w);
	command_is(&r, 26001, probe, ANSWER_OK, "1");
	command_is(&r, 26002, probe, ANSWER_REFUSED, "NOPERM");
	command_is(&r, 26003, probe, ANSWER_REFUSED, "NOPERM");
	no_command(&r);
	assert_has(r.a->outcome, "nothing was changed");
	finish(&r);
}

static void stopped_sentinels_allow_the_direct_mode_but_unreachable_ones_do_not(void **state)
{
	(void)state;
	for (int are_stopped = 0; are_stopped <= 1; are_stopped++) {
		struct world w = known_world();

		for (int port = 26002; port <= 26003; port++)
			if (are_stopped)
				link_refused(&w, port);
			else
				link_state(&w, id_at(&w, port), LINK_FAILED, "No route to host");
		struct run r = open_dialog(with_info(w, FULL), OLD, FAILOVER_ANY);

		assert_int_equal(r.a->failover.mode->id == FAILOVER_DIRECT, are_stopped);
		finish(&r);
	}
}

static void report_failover_state(struct world *w, const char *state)
{
	struct sentinel_instance master =
	    instance("mymaster", OLD, SFLAG_MASTER | SFLAG_S_DOWN | SFLAG_FAILOVER_IN_PROGRESS);

	snprintf(master.failover_state, sizeof(master.failover_state), "%s", state);
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, 26001), NULL, &master, 1);
}

static void takeover_overrides_a_frozen_election_but_no_promotion(void **state)
{
	struct world w = in_tilt();

	(void)state;
	link_refused(&w, OLD);
	w.now += 1000;
	info_orphan(&w, NEW, 5000);
	info_orphan(&w, OTHER, 5000);
	report_failover_state(&w, "wait_start");
	struct run r = open_dialog(w, OLD, FAILOVER_ANY);

	assert_ready(&r, FAILOVER_TAKEOVER);
	assert_has(summary_of(&r)->rows[SUMMARY_ADVICE].text, "or go ahead");
	report_failover_state(&r.w, "wait_promotion");
	not_sent(r.a, &r.w, "a failover is already running");
	world_end(&r.w);
}

static void blocked_lookups_name_the_fix_and_the_takeover(void **state)
{
	struct world w = known_world();

	(void)state;
	link_refused(&w, OLD);
	w.now += 3000;
	for (int port = NEW; port <= OTHER; port++)
		info_replica_as(&w, id_at(&w, port), "standalone", port, "redis-master", OLD, 5000,
				"master_link_status:down\r\nmaster_link_down_since_seconds:3\r\n");
	w.now += 3000;
	for (int port = 26001; port <= 26003; port++) {
		link_state(&w, id_at(&w, port), LINK_SILENT, "no reply within 2 s");
		link_up(&w, port);
		infof(&w, id_at(&w, port),
		      INFO_HEAD "sentinel_tilt:1\r\nsentinel_tilt_since_seconds:0\r\n", "sentinel",
		      port);
		masters(&w, port, OLD, 0, SFLAG_DISCONNECTED);
	}
	struct run r = open_dialog(w, OLD, FAILOVER_ANY);

	assert_ready(&r, FAILOVER_TAKEOVER);
	assert_has(summary_of(&r)->rows[SUMMARY_ADVICE].text, "ACT NOW: end the DNS stalls");
	assert_has(summary_of(&r)->rows[SUMMARY_ADVICE].text, "or go ahead with TAKEOVER");
	finish(&r);
}

static void refusal_without_sentinels_says_to_start_one(void **state)
{
	struct world w = known_world();

	(void)state;
	link_refused(&w, OLD);
	for (int port = 26001; port <= 26003; port++)
		link_refused(&w, port);
	struct run r = open_dialog(w, OLD, FAILOVER_ANY);

	assert_int_equal(r.a->sheet.state, SHEET_BLOCKED);
	assert_has(r.a->sheet.outcome, "Start one Sentinel");
	finish(&r);
}

/* The direct mode has no journal, so :repair would find nothing in standalone replication. */
static void unanswered_rollback_refers_to_the_plan(void **state)
{
	struct run r = paused_at_maxclients(5100);

	(void)state;
	command_is(&r, OLD, PARK, ANSWER_TIMEOUT, "");
	link_lost(&r.w, OLD);
	for (int step = 0; step < 2; step++) {
		r.w.now += 9000;
		no_command(&r);
	}
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "! for the plan");
	assert_lacks(r.a->outcome, ":repair");
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(stall_keeps_the_graceful_mode),
	    cmocka_unit_test(hang_blocks_the_dialog_until_the_master_answers),
	    cmocka_unit_test(permission_check_is_repeated_after_a_stall),
	    cmocka_unit_test(cut_off_replicas_need_force_which_is_not_preselected),
	    cmocka_unit_test(connected_replica_is_preferred_to_one_that_is_cut_off),
	    cmocka_unit_test(moving_offsets_do_not_change_the_shown_candidate),
	    cmocka_unit_test(refused_login_is_no_stall),
	    cmocka_unit_test(cut_off_sentinel_is_not_used),
	    cmocka_unit_test(script_needs_a_takeover_which_no_unattended_run_gets),
	    cmocka_unit_test(promoted_replica_replaces_a_blocked_or_loading_master),
	    cmocka_unit_test(script_in_a_cluster_needs_force),
	    cmocka_unit_test(hung_master_is_not_taken_over_by_default),
	    cmocka_unit_test(full_disk_skips_the_timing_and_announces_the_exit),
	    cmocka_unit_test(failure_offers_the_next_mode_unless_another_operator_acts),
	    cmocka_unit_test(direct_mode_demotes_first_and_proves_no_loss),
	    cmocka_unit_test(direct_mode_never_promotes_a_lagging_replica),
	    cmocka_unit_test(old_master_that_does_not_rejoin_is_not_reported_as_done),
	    cmocka_unit_test(demotion_after_the_pause_is_rolled_back),
	    cmocka_unit_test(refused_promotion_is_rolled_back),
	    cmocka_unit_test(unanswered_promotion_creates_no_second_master),
	    cmocka_unit_test(master_that_was_left_demoted_can_be_promoted_again),
	    cmocka_unit_test(unanswered_takeover_still_owes_the_demotion),
	    cmocka_unit_test(takeover_is_abandoned_if_the_master_answers_again),
	    cmocka_unit_test(replica_that_returns_as_a_master_is_not_repointed),
	    cmocka_unit_test(script_under_sentinel_announces_the_demotion),
	    cmocka_unit_test(stopped_sentinels_allow_the_direct_mode_but_unreachable_ones_do_not),
	    cmocka_unit_test(nothing_changes_unless_most_sentinels_accept_a_hello),
	    cmocka_unit_test(takeover_overrides_a_frozen_election_but_no_promotion),
	    cmocka_unit_test(hung_master_is_demoted_later_but_a_stopped_one_is_not),
	    cmocka_unit_test(blocked_lookups_name_the_fix_and_the_takeover),
	    cmocka_unit_test(refusal_without_sentinels_says_to_start_one),
	    cmocka_unit_test(unanswered_rollback_refers_to_the_plan),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
