/* A failover by Sentinels, from the sheet to the verified end. */
#include "config.h"

#include "tests/unit/helpers/actions.h"
#include "analysis/failover/forecast.h"
#include "analysis/plan/plan.h"
#include "actions/failover/failover.h"

/* --- Sentinel ---------------------------------------------------------------------------------- */

static void sentinel_sheet(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance items[2] = { instance("a", 21002, SFLAG_SLAVE),
					      instance("b", 21003, SFLAG_SLAVE) };
	(void)state;
	items[0].info_refresh_ms = items[1].info_refresh_ms = 300;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", items, 2);
	struct action *a = open_on(&w, &action_failover, 21002);
	assert_string_equal(a->sheet.command, "SENTINEL FAILOVER mymaster");
	assert_has(a->sheet.target, "127.0.0.1:2600");
	assert_has(a->sheet.target, "(sentinel)");
	assert_string_equal(a->sheet.confirm, "mymaster");
	assert_int_equal(a->target_count, 1);
	assert_false(action_confirmed(a, "mymaste"));
	assert_false(action_confirmed(a, ""));
	assert_true(action_confirmed(a, "mymaster"));
	assert_true(has_line(a, "master", "127.0.0.1:21001"));
	assert_true(has_line(a, "replica", "127.0.0.1:21003  lag 1.0 kB, priority 100"));
	assert_true(has_line(a, "Sentinel", "127.0.0.1:26002  quorum 2, knows 3 Sentinels"));
	action_free(a);
	world_end(&w);
}

static void sentinel_verified(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	struct role_facts facts = { .role = ROLE_MASTER };
	(void)state;
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	assert_int_equal(a->stage, ACTION_ACCEPTED);
	assert_false(action_follow(a, w.m, w.now));
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	message(&w, 26001, "+failover-state-wait-promotion", ABOUT_REPLICA);
	assert_false(action_follow(a, w.m, w.now));
	w.now += 995;
	struct observation o = observe(&w, ASK_ROLE, id_at(&w, 21002));
	o.u.role = &facts;
	apply(&w, &o);
	assert_false(action_follow(a, w.m, w.now));
	assert_has(a->sheet.outcome, "127.0.0.1:21002 is master. 0 of 3");
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	message(&w, 26002, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	message(&w, 26003, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	assert_false(action_follow(a, w.m, w.now));
	assert_has(a->sheet.outcome, "2 of 3 Sentinels agree");
	w.now += 1000;
	message(&w, 26001, "+failover-end", ABOUT_MASTER);
	message(&w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	/* the old master takes writes still */
	assert_false(action_follow(a, w.m, w.now));
	assert_has(a->sheet.outcome, "waiting until the old master is demoted");
	assert_true(has_line(a, "old master", "127.0.0.1:21001 still accepts writes"));
	w.now += 9000;
	info_replica(&w, 21001, 21002, 5000);
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_int_equal(a->sheet.state, SHEET_DONE);
	assert_string_equal(a->outcome, "127.0.0.1:21002 is master after 1.0 s, 3 of 3 reachable Sentinels "
			"agree after 2.0 s; old master demoted after 11 s; not known whether the last writes were lost");
	assert_false(action_follow(a, w.m, w.now + 100000));
	action_free(a);
	world_end(&w);
}

/* +switch-master alone proves nothing: the new master must say so. */
static void sentinel_needs_own_word(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	(void)state;
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	assert_false(action_follow(a, w.m, w.now));
	w.now += 500;
	info_replica(&w, 21001, 21002, 5000);
	info_master(&w, 21002, 6000, "");
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	action_free(a);
	world_end(&w);
}

static void sentinel_refused(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	struct action_facts facts;
	(void)state;
	action_replied(a, w.m, 0, ANSWER_REFUSED, "INPROG Failover already in progress", w.now);
	assert_int_equal(a->stage, ACTION_REFUSED);
	assert_int_equal(a->sheet.state, SHEET_FAILED);
	assert_string_equal(a->sheet.outcome, "refused: INPROG Failover already in progress");
	assert_true(action_is_over(a));
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	assert_int_equal(a->stage, ACTION_REFUSED);
	action_facts_fill(a, &facts);
	assert_string_equal(facts.name, "failover");
	assert_string_equal(facts.subject, "mymaster");
	assert_int_equal(facts.stage, ACTION_REFUSED);
	action_free(a);
	world_end(&w);
}

static void sentinel_no_reply(void **state)
{
	(void)state;
	for (int happens = 0; happens <= 1; happens++) {
		struct world w = sentinel_world();
		struct action *a = at_once_sent(&w, 21001);
		action_replied(a, w.m, 0, ANSWER_TIMEOUT, NULL, w.now);
		assert_int_equal(a->stage, ACTION_SENT);
		assert_has(a->sheet.outcome, "no reply");
		w.now += 1000;
		if (happens) {
			for (int port = 26001; port <= 26003; port++)
				masters(&w, port, 21002, 1, 0);
			info_master(&w, 21002, 1, "");
			info_replica(&w, 21001, 21002, 5000);
		}
		assert_int_equal(action_follow(a, w.m, w.now), happens);
		if (happens)
			assert_int_equal(a->stage, ACTION_VERIFIED);
		action_free(a);
		world_end(&w);
	}
}

static void sentinel_runs_out(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	(void)state;
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 24000;
	assert_false(action_follow(a, w.m, w.now));
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, 0);
	info_master(&w, 21001, 9000, LISTED(0, 21002, 9000));
	w.now += 1000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "3 of 3 Sentinels still have the same master");
	action_free(a);
	world_end(&w);
}

/* What does not show is not said: each thing that is missing for the proof. */
static void sentinel_not_known(void **state)
{
	static const struct {
		bool no_reply, dead, stale, silent, dissent;
		const char *words;
	} cases[] = {
		{ .no_reply = true, .words = "not answered and may still be carried out" },
		{ .dead = true, .words = "the old master does not answer" },
		{ .stale = true, .words = "has not answered lately" },
		{ .silent = true, .words = "no reachable node knows the master" },
		{ .dissent = true, .words = "they disagree on which node is master" },
	};
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = sentinel_world();
		struct action *a = at_once_sent(&w, 21001);
		action_replied(a, w.m, 0, cases[i].no_reply ? ANSWER_TIMEOUT : ANSWER_OK, "OK", w.now);
		w.now += 20000;
		for (int port = 26001; port <= 26003; port++)
			masters(&w, port, cases[i].dissent && port == 26001 ? 21003 : 21001, 0, 0);
		if (cases[i].silent)
			for (int port = 26001; port <= 26003; port++)
				link_lost(&w, port);
		w.now += cases[i].stale ? 0 : 4000;
		info_master(&w, 21001, 9000, LISTED(0, 21002, 9000));
		if (cases[i].dead)
			link_lost(&w, 21001);
		w.now += cases[i].stale ? 5000 : 1000;
		assert_true(action_follow(a, w.m, w.now));
		assert_int_equal(a->stage, ACTION_UNKNOWN);
		assert_has(a->outcome, cases[i].words);
		action_free(a);
		world_end(&w);
	}
}

/* The new master may be where we have no way or no password. */
static void sentinel_names_the_unreachable(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	(void)state;
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	link_state(&w, id_at(&w, 21002), LINK_AUTH_ERROR, "WRONGPASS");
	w.now += 24500;
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	w.now += 1000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_UNKNOWN);
	assert_int_equal(a->new_master_id, id_at(&w, 21002));
	assert_string_equal(a->outcome, "promoted, but the old master still accepts writes that WILL BE LOST");
	action_free(a);
	world_end(&w);
}

static void sentinel_says_who_is_silent(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	(void)state;
	link_lost(&w, 26003);
	w.now += 1000;
	for (int port = 26001; port <= 26002; port++)
		masters(&w, port, 21002, 1, 0);
	info_master(&w, 21002, 1, "");
	link_lost(&w, 21001);
	/* a demotion closes its connections as well */
	assert_false(action_follow(a, w.m, w.now));
	w.now += 5000;
	assert_true(action_follow(a, w.m, w.now));
	assert_has(a->outcome, "2 of 2 reachable Sentinels agree");
	assert_has(a->outcome, "the old master does not answer");
	assert_has(a->outcome, "(3 known)");
	action_free(a);
	world_end(&w);
}

static void many_sentinels(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance items[9];
	(void)state;
	for (int i = 0; i < 9; i++)
		items[i] = instance("x", 26004 + i, SFLAG_SENTINEL);
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", items, 9);
	for (int port = 26004; port <= 26012; port++) {
		link_up(&w, port);
		info_sentinel(&w, id_at(&w, port), port);
		masters(&w, port, 21001, 0, 0);
	}
	struct action *a = open_on(&w, &action_failover, 21001);
	assert_true(has_line(a, "", "and 3 more Sentinels"));
	action_free(a);
	world_end(&w);
}

static void sentinel_aborted(void **state)
{
	static const struct {
		const char *event, *words;
	} aborts[] = {
		{ "-failover-abort-no-good-slave", "no replica can be promoted" },
		{ "-failover-abort-not-elected", "no majority of Sentinels" },
		{ "-failover-abort-slave-timeout", "was not promoted in time" },
		{ "-failover-abort-master-timeout", "the master did not answer in time" },
	};
	(void)state;
	for (size_t i = 0; i < 4; i++) {
		struct world w = sentinel_world();
		struct action *a = at_once_sent(&w, 21001);
		action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
		message(&w, 26001, "+try-failover", ABOUT_MASTER);
		message(&w, 26001, aborts[i].event, ABOUT_MASTER);
		assert_true(action_follow(a, w.m, w.now));
		assert_int_equal(a->stage, ACTION_FAILED);
		assert_has(a->outcome, aborts[i].words);
		assert_has(a->outcome, aborts[i].event);
		action_free(a);
		world_end(&w);
	}
}

/* An abort of before is not this one's. */
static void sentinel_old_abort(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "-failover-abort-not-elected", ABOUT_MASTER);
	w.now += 1000;
	struct action *a = at_once_sent(&w, 21001);
	assert_true(has_line(a, "last failover", "aborted 1 s ago"));
	assert_false(action_follow(a, w.m, w.now));
	action_free(a);
	world_end(&w);
}

static void sentinel_blocked(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	message(&w, 26002, "+try-failover", ABOUT_MASTER);
	blocked(&w, &action_failover, 21001, "a failover is already running: electing a leader");
	message(&w, 26002, "+failover-end", ABOUT_MASTER);
	masters(&w, 26002, 21001, 0, SFLAG_FAILOVER_IN_PROGRESS);
	blocked(&w, &action_failover, 21001, "a failover is already running");
	/* a leader that fell silent blocks nothing for ever */
	link_lost(&w, 26002);
	struct action *a = open_on(&w, &action_failover, 21001);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
	link_lost(&w, 26001);
	message(&w, 26003, "+tilt", "#tilt mode entered");
	blocked(&w, &action_failover, 21001, "no Sentinel can act");
	const struct action_context nothing = { 0 };
	a = action_open(&action_failover, &nothing, w.m, NULL, w.now);
	assert_has(a->sheet.outcome, "select a master");
	action_free(a);
	world_end(&w);
}

/* Reports the master as down, and that state of a failover; "": none runs. */
static void reports_state(struct world *w, int sentinel, const char *state, uint32_t flags)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN | SFLAG_O_DOWN | flags);
	item.config_epoch = 0;
	item.num_other_sentinels = 3;
	item.flags |= state[0] ? SFLAG_FAILOVER_IN_PROGRESS : 0;
	snprintf(item.failover_state, sizeof(item.failover_state), "%s", state);
	w->now += 10;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, sentinel), NULL, &item, 1);
}

/* The master is dead, and so are two of four Sentinels: the others reach their quorum, but no majority. */
static struct world minority_world(void)
{
	struct world w = known_world();
	link_lost(&w, 21001);
	link_lost(&w, 26003);
	for (int port = 26001; port <= 26002; port++) {
		struct sentinel_instance peers[] = { instance("a", 26001 + 26002 - port, SFLAG_SENTINEL),
						     instance("b", 26003, SFLAG_SENTINEL | SFLAG_S_DOWN),
						     instance("c", 26004, SFLAG_SENTINEL | SFLAG_S_DOWN) };
		reports_state(&w, port, "", 0);
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, port), "mymaster", peers, 3);
	}
	return w;
}

static void elects(struct world *w, int sentinel)
{
	message(w, sentinel, "+try-failover", ABOUT_MASTER);
	reports_state(w, sentinel, "wait_start", 0);
}

static void gives_up(struct world *w, int sentinel)
{
	message(w, sentinel, "-failover-abort-not-elected", ABOUT_MASTER);
	reports_state(w, sentinel, "", 0);
}

static void hopeless_election_blocks_nothing(void **state)
{
	struct world w = minority_world();
	(void)state;
	elects(&w, 26001);
	struct action *a = open_on(&w, &action_failover, 21001);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_int_equal(a->target_ids[0], id_at(&w, 26002));
	gives_up(&w, 26001);
	elects(&w, 26002);
	assert_true(action_recheck(a, w.m, w.now));
	/* Another operator's failover needs no votes. */
	reports_state(&w, 26001, "wait_start", SFLAG_FORCE_FAILOVER);
	not_sent(a, &w, "a failover is already running");
	reports_state(&w, 26001, "wait_promotion", 0);
	blocked(&w, &action_failover, 21001, "a failover is already running");
	world_end(&w);
}

static struct action *refused_by_election(struct world *w)
{
	struct action_command command;
	elects(w, 26001);
	elects(w, 26002);
	struct action *a = open_on(w, &action_failover, 21001);
	assert_int_equal(a->target_ids[0], id_at(w, 26001));
	action_sent(a, w->now);
	report(w, a);
	assert_true(action_next_target(a, w->m, w->now, &command));
	action_refused(a, w->m, 0, "INPROG Failover already in progress", w->now);
	action_follow(a, w->m, w->now);
	assert_int_equal(a->stage, ACTION_SENT);
	assert_false(action_next_target(a, w->m, w->now, &command));
	return a;
}

static void command_is_repeated_after_the_election(void **state)
{
	struct world w = minority_world();
	struct action *a = refused_by_election(&w);
	struct action_command command;
	(void)state;
	gives_up(&w, 26002);
	elects(&w, 26002);
	gives_up(&w, 26001);
	action_follow(a, w.m, w.now);
	assert_true(action_next_target(a, w.m, w.now, &command));
	assert_int_equal(command.node_id, id_at(&w, 26001));
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	assert_int_equal(a->stage, ACTION_ACCEPTED);
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	const struct failover_record *f = failover_record_of(a, w.m, model_group(w.m, a->on.group_id));
	assert_int_equal(f->leader_id, id_at(&w, 26001));
	assert_int_equal(f->cause, CAUSE_REDOUBT);
	action_free(a);
	world_end(&w);
}

static void command_is_not_repeated_for_ever_or_after_a_failover(void **state)
{
	struct world w = minority_world();
	struct action *a = refused_by_election(&w);
	struct action_command command;
	(void)state;
	action_follow(a, w.m, w.now + 16000);
	assert_int_equal(a->stage, ACTION_REFUSED);
	action_free(a);
	world_end(&w);

	w = minority_world();
	a = refused_by_election(&w);
	reports_state(&w, 26002, "wait_promotion", SFLAG_FORCE_FAILOVER);
	gives_up(&w, 26001);
	action_follow(a, w.m, w.now);
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_false(action_next_target(a, w.m, w.now, &command));
	action_free(a);
	world_end(&w);
}

static void sentinel_recheck(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	struct action *a = open_on(&w, &action_failover, 21001);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 5, 0);
	not_sent(a, &w, "the epoch has changed");
	a = open_on(&w, &action_failover, 21001);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 6, 0);
	not_sent(a, &w, "the master has changed");
	a = open_on(&w, &action_failover, 21002);
	message(&w, 26002, "+try-failover", "master mymaster 127.0.0.1 21002");
	not_sent(a, &w, "a failover is already running");
	world_end(&w);
}

static void result_names_what_is_left(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	char load[80];
	(void)state;
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	for (int percent = 1; percent < 20 && !action_is_over(a); percent++) {
		w.now += 5000;
		snprintf(load, sizeof(load), "loading:1\r\nloading_loaded_perc:%d\r\n", percent);
		info_master(&w, 21001, 0, load);
		info_master(&w, 21002, 6000, "");
		action_follow(a, w.m, w.now);
	}
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_has(a->outcome, "the old master is still loading");
	char left[SENTENCE_BYTES];
	assert_false(action_leaves_outage(a, w.m, w.now, left));
	info_master(&w, 21002, 6000, "min_slaves_good_slaves:0\r\n");
	assert_true(action_leaves_outage(a, w.m, w.now, left));
	assert_has(left, "writes still fail: too few replicas");
	action_free(a);
	world_end(&w);
}

/* --- limited access ---------------------------------------------------------------------------- */

static void time_out(struct world *w, int port)
{
	link_state(w, id_at(w, port), LINK_FAILED, "no connection within 2 s");
}

/* A firewall hides the data nodes from first_port on. */
static struct world firewalled_world(int first_port)
{
	struct world w = world_new();
	target(&w, 26001);
	for (int port = 26001; port <= 26003; port++) {
		link_up(&w, port);
		info_sentinel(&w, id_at(&w, port), port);
		knows_all(&w, port, 0);
	}
	for (int port = first_port; port <= 21003; port++)
		time_out(&w, port);
	tick(&w, 100);
	return w;
}

static void waits_for_master_that_only_sentinels_reach(void **state)
{
	struct world w = known_world();
	(void)state;
	time_out(&w, 21001);
	w.now += 9000;
	all_know_all(&w);
	struct action *a = open_on(&w, &action_failover, 21001);
	sent(a, &w);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	info_master(&w, 21002, 6000, "");
	assert_false(action_follow(a, w.m, w.now));
	assert_true(has_line(a, "old master", "may still accept writes"));
	w.now += 9000;
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, 21001, 0, 21003, 0);
	assert_true(action_follow(a, w.m, w.now));
	assert_has(a->outcome, "since the promotion are LOST");
	action_free(a);
	world_end(&w);
}

static void graceful_mode_needs_a_reachable_replica(void **state)
{
	struct world w = firewalled_world(21002);
	(void)state;
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	struct action *a = open_on(&w, &action_failover, 21001);
	assert_has(a->failover.instead, "can query no replica");
	action_free(a);
	world_end(&w);
}

static void sampled_offsets_are_no_disagreement(void **state)
{
	struct world w = firewalled_world(21001);
	struct forecast f;
	bool differ;
	(void)state;
	for (int port = 26001; port <= 26003; port++) {
		struct sentinel_instance items[] = { instance("a", 21002, SFLAG_SLAVE), instance("b", 21003, SFLAG_SLAVE) };
		items[port % 2].repl_offset = 100;
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", items, 2);
	}
	forecast_group(w.m, only_deployment(&w)->groups[0], FORECAST_CRASH, w.now, &f, &differ);
	assert_false(differ);
	world_end(&w);
}

static void plan_promotes_hidden_replica_without_quorum(void **state)
{
	(void)state;
	for (int was_linked = 0; was_linked <= 1; was_linked++) {
		struct world w = firewalled_world(21001);
		struct sentinel_instance item = instance("a", 21002, SFLAG_SLAVE);
		link_refused(&w, 26002);
		link_refused(&w, 26003);
		w.now += 9000;
		item.master_link_ok = 0;
		item.master_link_down_time_ms = was_linked ? 8000 : -1000;
		masters(&w, 26001, 21001, 0, SFLAG_S_DOWN);
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &item, 1);
		list_of(&w, ASK_SENTINEL_SENTINELS, 26001, (int[]){ 26002, 26003, 0 }, SFLAG_SENTINEL | SFLAG_S_DOWN, 0);
		tick(&w, 100);
		assert_int_equal(recovery_plan_of(w.m, only_deployment(&w), w.now)->steps[0].form == STEP_PROMOTE, was_linked);
		world_end(&w);
	}
}

static void unreachable_sentinels_are_not_absent(void **state)
{
	struct world w = world_new();
	struct sentinel_hello hello = { .sentinel = at_host(HOST, 26001), .master = at_host(HOST, 21001) };
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	struct observation o = observe(&w, ASK_SENTINEL_HELLO, id_at(&w, 21001));
	o.u.hello = &hello;
	apply(&w, &o);
	time_out(&w, 26001);
	time_out(&w, 21002);
	tick(&w, 100);
	blocked(&w, &action_failover, 21001, "no access to 2 of 3 servers");
	link_lost(&w, 21001);
	w.now += 9000;
	tick(&w, 100);
	assert_int_equal(recovery_plan_of(w.m, only_deployment(&w), w.now)->steps[0].form, STEP_CHECK_FAILOVER);
	world_end(&w);
}

static void replica_counts_as_linked_only_with_its_link_up(void **state)
{
	struct world w = sentinel_world();
	struct action *a = open_on(&w, &action_failover, 21001);
	size_t of;
	(void)state;
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21002, 5000, "master_link_status:down\r\n");
	assert_int_equal(failover_attached(a, w.m, group_of(&w, 21002), node_at(&w, 21002), &of), 0);
	info_replica(&w, 21003, 21002, 5000);
	assert_int_equal(failover_attached(a, w.m, group_of(&w, 21002), node_at(&w, 21002), &of), 1);
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(replica_counts_as_linked_only_with_its_link_up),
		cmocka_unit_test(sentinel_sheet),
		cmocka_unit_test(sentinel_verified),
		cmocka_unit_test(sentinel_needs_own_word),
		cmocka_unit_test(sentinel_refused),
		cmocka_unit_test(sentinel_no_reply),
		cmocka_unit_test(sentinel_runs_out),
		cmocka_unit_test(sentinel_not_known),
		cmocka_unit_test(sentinel_names_the_unreachable),
		cmocka_unit_test(sentinel_says_who_is_silent),
		cmocka_unit_test(many_sentinels),
		cmocka_unit_test(sentinel_aborted),
		cmocka_unit_test(sentinel_old_abort),
		cmocka_unit_test(sentinel_blocked),
		cmocka_unit_test(hopeless_election_blocks_nothing),
		cmocka_unit_test(command_is_repeated_after_the_election),
		cmocka_unit_test(command_is_not_repeated_for_ever_or_after_a_failover),
		cmocka_unit_test(sentinel_recheck),
		cmocka_unit_test(result_names_what_is_left),
		cmocka_unit_test(waits_for_master_that_only_sentinels_reach),
		cmocka_unit_test(graceful_mode_needs_a_reachable_replica),
		cmocka_unit_test(sampled_offsets_are_no_disagreement),
		cmocka_unit_test(plan_promotes_hidden_replica_without_quorum),
		cmocka_unit_test(unreachable_sentinels_are_not_absent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
