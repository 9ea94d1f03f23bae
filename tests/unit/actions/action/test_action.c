/* What holds for each action: whom it is for, what has changed since the sheet was opened, one at a time,
 * the log. And CKQUORUM, which is the simplest. */
#include "config.h"

#include "tests/unit/helpers/actions.h"
#include "analysis/failover/readiness_votes.h"
#include "tests/unit/helpers/outage.h"
#include "tests/unit/helpers/plan_steps.h"
#include "actions/plan/step_commands.h"

/* --- Sentinel ---------------------------------------------------------------------------------- */

/* The selection is what the sheet acts on: a node or group of elsewhere is not taken along. */
static void other_deployment(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 1, "");
	const struct node *mine = node_at(&w, 21001), *other = node_at(&w, 7001);
	const struct action_context mixed[] = {
		{ .deployment_id = other->deployment_id, .group_id = mine->group_id, .node_id = 0 },
		{ .deployment_id = mine->deployment_id, .group_id = mine->group_id, .node_id = other->id },
		{ .deployment_id = other->deployment_id, .group_id = mine->group_id, .node_id = mine->id },
	};
	const struct action_kind *const kinds[] = { &action_failover, &action_ckquorum };
	for (size_t i = 0; i < 6; i++) {
		struct action *a = action_open(kinds[i % 2], &mixed[i / 2], w.m, NULL, w.now);
		assert_int_equal(a->sheet.state, SHEET_BLOCKED);
		assert_has(a->sheet.outcome, "belongs to another deployment; select again");
		action_free(a);
	}
	/* a Sentinel stands for its master */
	const struct action_context sentinel = { .deployment_id = mine->deployment_id, .group_id = mine->group_id, .node_id = id_at(&w, 26002) };
	struct action *a = action_open(&action_failover, &sentinel, w.m, NULL, w.now);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
	world_end(&w);
}

/* The id stays, the process behind it does not. */
static void recheck_sees_another_process(void **state)
{
	static const int restarted[] = { 21001, 26001, 26002, 26003 };
	(void)state;
	for (size_t i = 0; i < 4; i++) {
		struct world w = sentinel_world();
		struct action *a = open_on(&w, &action_failover, 21001);
		int port = restarted[i];
		if (port == 21001)
			info_master_as(&w, id_at(&w, port), "standalone", 99, 5000,
				       LISTED(0, 21002, 5000));
		else
			info_sentinel(&w, id_at(&w, port), 99);
		if (port != 21001 && a->target_ids[0] != id_at(&w, port)) {
			assert_true(action_recheck(a, w.m, w.now));
			action_free(a);
		} else {
			not_sent(a, &w, "was restarted");
		}
		world_end(&w);
	}
}

/* A service name as target: its id goes along when it leads to the promoted replica. */
static void role_at(struct world *w, int port, enum role role, int of)
{
	struct role_facts facts = { .role = role, .offset = 20 };
	struct observation o = observe(w, ASK_ROLE, id_at(w, port));
	if (role == ROLE_REPLICA)
		facts.master = at_host(HOST, of);
	snprintf(facts.state, sizeof(facts.state), "connected");
	o.u.role = &facts;
	apply(w, &o);
}

/* FAILOVER, for a user who may not pause writes. */
static struct action *open_with_failover(struct world *w, int port)
{
	struct action *a = open_on(w, &action_failover, port);
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;
	assert_true(action_ask(a, w->m, argv, w->now) > 0);
	action_asked(a, ANSWER_REFUSED, "NOPERM client|pause", w->now, &facts);
	assert_true(failover_fall_back(a, w->m, w->now));
	return a;
}

static void moving_address_is_another_master(void **state)
{
	struct world w;
	struct action_command c;
	uint32_t vip = moving_world(&w);
	(void)state;
	struct action *idle = open_on(&w, &action_failover, 21001);
	struct action *a = open_with_failover(&w, 21001);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_int_equal(a->master_id, vip);
	action_sent(a, w.now);
	assert_true(action_next(a, w.m, w.now, &c));
	assert_string_equal(c.argv[0], "FAILOVER");
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 700;
	address_moves(&w, vip);
	assert_int_equal(id_at(&w, 21001), vip);
	assert_false(action_recheck(idle, w.m, w.now));
	link_up(&w, 21001);
	info_replica(&w, 21001, 21002, 20);
	role_at(&w, 21002, ROLE_MASTER, 0);
	assert_false(action_next(a, w.m, w.now, &c));
	w.now += 100;
	role_at(&w, 21001, ROLE_REPLICA, 21002);
	assert_false(action_next(a, w.m, w.now, &c));
	w.now += 100;
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:master\r\n" LISTED(0, 21001, 20) "master_replid:%040d\r\nmaster_replid2:%040d\r\n"
			"master_repl_offset:20\r\nsecond_repl_offset:21\r\n",
	      "standalone", 21002, 2, 1);
	assert_false(action_next(a, w.m, w.now, &c));
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_has(a->outcome, "127.0.0.1:21002 is master, 1 of 1 others replicate from it");
	action_free(idle);
	action_free(a);
	world_end(&w);
}

static void one_at_a_time(void **state)
{
	struct world w = cluster_world();
	const struct node *master = node_at(&w, 7001), *replica = node_at(&w, 7004);
	const struct action_context same = { .deployment_id = master->deployment_id, .group_id = master->group_id, .node_id = master->id };
	const struct action_context group = { .deployment_id = master->deployment_id, .group_id = master->group_id, .node_id = 0 };
	const struct action_context moved = { .deployment_id = master->deployment_id, .group_id = 999, .node_id = replica->id };
	const struct action_context other = { .deployment_id = master->deployment_id, .group_id = node_at(&w, 7002)->group_id,
					      .node_id = id_at(&w, 7002) };
	struct action *a = open_on(&w, &action_failover, 7001);
	(void)state;
	assert_false(action_conflicts(a, &same));
	action_sent(a, w.now);
	assert_true(action_conflicts(a, &same));
	assert_true(action_conflicts(a, &moved));
	assert_true(action_conflicts(a, &group));
	assert_false(action_conflicts(a, &other));
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	assert_true(action_conflicts(a, &same));
	action_end(a, ACTION_FAILED, "x");
	assert_false(action_conflicts(a, &same));
	action_free(a);
	world_end(&w);
	w = sentinel_world();
	const struct action_context on = { .deployment_id = only_deployment(&w)->id, .group_id = group_of(&w, 21001)->id, .node_id = 0 };
	a = action_open(&action_ckquorum, &on, w.m, NULL, w.now);
	action_sent(a, w.now);
	assert_false(action_conflicts(a, &on));
	action_free(a);
	world_end(&w);
}

/* A name with bytes that a terminal would act on is shown escaped; the escape is another name. */
static void cleaned_name(void **state)
{
	struct world w = sentinel_world();
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);
	(void)state;
	struct parser *p = parser_new();
	for (int bad = 0; bad <= 1; bad++) {
		char resp[160];
		snprintf(resp, sizeof(resp),
			 "*1\r\n*6\r\n$4\r\nname\r\n$3\r\na%cb\r\n$2\r\nip\r\n$9\r\n127.0.0.1\r\n"
			 "$4\r\nport\r\n$5\r\n21001\r\n",
			 bad ? '\x1b' : '-');
		struct observation o = captured_parse_text(p, resp, ASK_SENTINEL_MASTERS);
		assert_int_equal(o.u.list->count, 1);
		assert_int_equal(o.u.list->items[0].name_cleaned, bad);
	}
	parser_free(p);
	item.name_cleaned = true;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &item, 1);
	blocked(&w, &action_failover, 21001, "its name contains bytes that cannot be sent");
	struct action *a = open_on(&w, &action_ckquorum, 21001);
	assert_has(a->sheet.outcome, "its name contains bytes that cannot be sent");
	action_free(a);
	world_end(&w);
}

static void read_only(void **state)
{
	struct world w = sentinel_world();
	const struct node *n = node_at(&w, 21001);
	const struct action_context on = { .deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id };
	(void)state;
	struct action *a = action_open(&action_failover, &on, w.m, "read-only", w.now);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "read-only");
	assert_false(action_confirmed(a, "mymaster"));
	action_free(a);
	a = action_open(&action_ckquorum, &on, w.m, "read-only", w.now);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(a->sheet.confirm, "");
	action_free(a);
	world_end(&w);
}

/* --- ckquorum ---------------------------------------------------------------------------------- */

static void ckquorum_all(void **state)
{
	static const struct { enum action_stage stage; const char *outcome; } results[] = {
		{ ACTION_VERIFIED, "Quorum reached: 3 of 3 Sentinels can vote, 2 needed." },
		{ ACTION_FAILED, "Quorum not confirmed: CKQUORUM failed on 1 of 3 Sentinels." },
		{ ACTION_UNKNOWN, "Quorum not confirmed: no reply from 1 of 3 Sentinels." },
	};
	(void)state;
	for (int bad = 0; bad < 3; bad++) {
		struct world w = sentinel_world();
		struct action *a = open_on(&w, &action_ckquorum, 21001);
		assert_int_equal(a->target_count, 3);
		assert_string_equal(a->sheet.command, "SENTINEL CKQUORUM mymaster");
		assert_true(action_recheck(a, w.m, w.now));
		action_sent(a, w.now);
		action_replied(a, w.m, 0, ANSWER_OK, "OK 3 usable Sentinels.", w.now);
		action_replied(a, w.m, 1, bad == 1 ? ANSWER_REFUSED : ANSWER_OK,
			       bad == 1 ? "NOQUORUM 1 usable Sentinels." : "OK 3", w.now);
		assert_false(action_is_over(a));
		action_replied(a, w.m, 2, bad == 2 ? ANSWER_TIMEOUT : ANSWER_OK, bad == 2 ? NULL : "OK 3",
			       w.now);
		assert_int_equal(a->stage, results[bad].stage);
		assert_string_equal(a->outcome, results[bad].outcome);
		if (bad)
			assert_true(has_line(a, "", bad == 1 ? "NOQUORUM" : "no reply in time"));
		action_free(a);
		world_end(&w);
	}
}

static void ckquorum_does_not_call_a_connecting_sentinel_down(void **state)
{
	(void)state;
	for (int is_down = 0; is_down < 2; is_down++) {
		struct world w = sentinel_world();
		struct sentinel_instance peers[] = { instance("s2", 26002, SFLAG_SENTINEL | SFLAG_DISCONNECTED),
						     instance("s3", 26003, SFLAG_SENTINEL) };
		peers[0].flags |= is_down ? SFLAG_S_DOWN : 0;
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", peers, 2);
		struct action *a = open_on(&w, &action_ckquorum, 21001);
		action_sent(a, w.now);
		for (size_t i = 0; i < 3; i++)
			action_replied(a, w.m, i, ANSWER_OK, "OK 3 usable Sentinels.", w.now);
		assert_int_equal(has_line(a, "", "reported down"), is_down);
		action_free(a);
		link_lost(&w, 26002);
		a = open_on(&w, &action_ckquorum, 21001);
		action_sent(a, w.now);
		for (size_t i = 0; i < 2; i++)
			action_replied(a, w.m, i, ANSWER_OK, "OK 2 usable Sentinels.", w.now);
		assert_has(a->sheet.lines[0].text, "Quorum reached: 2 of 3");
		assert_int_equal(a->sheet.lines[0].health, HEALTH_WARNING);
		action_free(a);
		world_end(&w);
	}
}

static void ckquorum_of_one(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	link_lost(&w, 26001);
	link_lost(&w, 26002);
	struct action *a = open_on(&w, &action_ckquorum, 21001);
	assert_int_equal(a->target_count, 1);
	assert_has(a->sheet.target, "127.0.0.1:26003");
	action_sent(a, w.now);
	action_replied(a, w.m, 0, ANSWER_REFUSED, "NOQUORUM 1 usable Sentinels.", w.now);
	assert_int_equal(a->stage, ACTION_FAILED);
	action_free(a);
	link_lost(&w, 26003);
	a = open_on(&w, &action_ckquorum, 21001);
	assert_has(a->sheet.outcome, "no Sentinel is up");
	action_free(a);
	world_end(&w);
	w = cluster_world();
	/* A master without slots has no vote. */
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")
		      LINE_MASTER("7777777777777777777777777777777777777777", 7007, "", "", 0, ""));
	assert_true(node_is_master_of(w.m, node_at(&w, 7007), group_of(&w, 7007)));
	a = open_on(&w, &action_ckquorum, 7001);
	assert_int_equal(a->sheet.state, SHEET_DONE);
	assert_has(a->sheet.lines[0].text, "Quorum reached: ");
	assert_int_equal(a->sheet.line_count, 2 + 2 + 4 + 3); /* verdicts, other masters, conditions, voters */
	assert_true(has_line(a, "voters", "other masters"));
	link_lost(&w, 7002);
	link_lost(&w, 7003);
	action_watch(a, w.m, w.now);
	assert_has(a->sheet.lines[0].text, "No quorum: 1 of 3 masters can vote, 2 needed");
	action_free(a);
	/* nothing to undo where nothing can be done */
	a = open_on(&w, &action_set_quorum, 7001);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_int_equal(a->sheet.line_count, 0);
	action_free(a);
	world_end(&w);
}

static void ckquorum_is_unknown_before_the_slot_map(void **state)
{
	struct world w = world_new();
	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "loading:1\r\n");
	const struct action_context on = { .deployment_id = only_deployment(&w)->id };
	struct action *a = action_open(&action_ckquorum, &on, w.m, NULL, w.now);
	assert_string_equal(a->sheet.lines[0].text, "The quorum cannot be checked.");
	action_free(a);
	world_end(&w);
}

/* Masters that refuse connections or are flagged are down; a timeout may be a firewall. */
static void ckquorum_is_unknown_if_most_masters_were_never_reached(void **state)
{
	(void)state;
	for (int variant = 0; variant < 3; variant++) {
		int timeouts = variant == 0 ? 1 : 2;
		struct world w = world_new();
		target(&w, 7001);
		link_up(&w, 7001);
		info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
		cluster_nodes(&w, 7001,
			      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			      LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"));
		if (variant == 1)
			cluster_nodes(&w, 7001,
				      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
				      LINE_MASTER(CID2, 7002, "", ",fail?", 2, " 5461-10922")
				      LINE_MASTER(CID3, 7003, "", ",fail?", 3, " 10923-16383"));
		link_lost(&w, 7001);
		for (int i = 0; i < 2; i++)
			if (i < timeouts)
				link_state(&w, id_at(&w, 7002 + i), LINK_FAILED, "no connection within 2 s");
			else
				link_refused(&w, 7002 + i);
		tick(&w, 3000);
		struct action *a = open_on(&w, &action_ckquorum, 7001);
		assert_has(a->sheet.lines[0].text, variant == 2 ? "cannot be checked" : "No quorum");
		action_free(a);
		world_end(&w);
	}
}

/* --- what the log says --------------------------------------------------------------------------- */

static void in_the_log(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, 21001);
	struct action_facts facts = { .command = a->sheet.command, .operator_name = "jo from 10.1.1.1" };
	const struct event *e = NULL;
	(void)state;
	for (int i = 0; i < 2; i++) {
		if (i == 1)
			action_replied(a, w.m, 0, ANSWER_REFUSED, "NOGOODSLAVE none", w.now);
		action_facts_fill(a, &facts);
		struct observation o = observe(&w, ASK_ACTION, a->target_ids[0]);
		o.u.action = &facts;
		apply(&w, &o);
	}
	assert_int_equal(count_events(&w, EVENT_ACTION, &e), 2);
	assert_int_equal(e->severity, SEVERITY_CRITICAL);
	assert_string_equal(e->subject, "mymaster");
	assert_has(e->detail, "refused: SENTINEL FAILOVER mymaster -> refused: NOGOODSLAVE none");
	assert_has(e->detail, "by jo from 10.1.1.1");
	action_free(a);
	world_end(&w);
}

/* All of them or none: "16 of 16 agree" must not stand for 17. */
static void ckquorum_of_too_many(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	for (int port = 26004; port <= 26003 + ACTION_TARGETS_MAX - 2; port++) {
		struct sentinel_instance item = instance("s", port, SFLAG_SENTINEL);
		snprintf(item.run_id, ID_BYTES, "%040d", port);
		listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", &item, 1);
		link_up(&w, port);
		info_sentinel(&w, id_at(&w, port), port);
		masters(&w, port, 21001, 0, 0);
		struct action *a = open_on(&w, &action_ckquorum, 21001);
		if (port <= 26000 + ACTION_TARGETS_MAX) {
			assert_int_equal(a->target_count, port - 26000);
			assert_int_equal(a->sheet.state, SHEET_CONFIRM);
		} else {
			assert_int_equal(a->sheet.state, SHEET_BLOCKED);
			assert_has(a->sheet.outcome, "more than 16 Sentinels answer: too many for one action");
		}
		action_free(a);
	}
	world_end(&w);
}

static void outdated_ckquorum_is_no_success(void **state)
{
	struct world w = sentinel_world();
	struct observation o = observe(&w, ASK_SENTINEL_CKQUORUM, id_at(&w, 26003));
	(void)state;
	o.arg = "mymaster";
	o.u.ckquorum = &(struct ckquorum_facts){ .ok = true, .usable = 3 };
	apply(&w, &o);
	link_lost(&w, 26001);
	assert_true(group_ckquorum_answering(w.m, group_of(&w, 21001))->ok);
	link_lost(&w, 26002);
	assert_false(group_ckquorum_answering(w.m, group_of(&w, 21001))->ok);
	struct action *a = open_on(&w, &action_ckquorum, 21001);
	action_sent(a, w.now);
	action_replied(a, w.m, 0, ANSWER_OK, "OK 3 usable Sentinels.", w.now);
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->sheet.lines[0].text, "No quorum: 1 of 3 Sentinels can vote");
	assert_int_equal(a->sheet.line_count, 2 + 4 + 3);
	assert_true(has_line(a, "voters", "1 of 3 Sentinels up, 2 needed"));
	/* Only the other conditions may be met. */
	for (size_t i = 0; i < a->sheet.line_count; i++)
		if (!a->sheet.lines[i].label[0] || strcmp(a->sheet.lines[i].label, "voters") == 0)
			assert_int_not_equal(a->sheet.lines[i].health, HEALTH_OK);
	action_free(a);
	world_end(&w);
}

static void short_name_confirms(void **state)
{
	static const char *const wrong[] = { "", "2100", "21001", "21002 ", ":21002", "127.0.0.1" };
	struct world w = sentinel_world();
	struct action *a = open_on(&w, &action_bgsave, 21002);
	(void)state;
	assert_true(action_confirmed(a, "21002"));
	assert_true(action_confirmed(a, "127.0.0.1:21002"));
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_false(action_confirmed(a, wrong[i]));
	action_free(a);
	world_end(&w);
}

/* --- what changes while the dialog is open ----------------------------------------------------- */

/* The master has stopped and saved nothing. Replica 7002 hangs, and has writes that 7003 lacks. */
static void lose_master_and_best_replica(struct outage *o)
{
	outage_init(o, KIND_REPLICATION, 3, PERSISTS_NOTHING);
	outage_run(o, 100);
	outage_watch(o);
	for (int second = 0; second < 9; second++) {
		o->servers[2].is_blocked = second >= 5;
		outage_write(o, 0, 100);
		outage_run(o, 1);
	}
	outage_fail(o, 0, IS_STOPPED);
	outage_fail(o, 1, IS_HUNG);
	outage_run(o, 8);
}

static void loss_that_the_dialog_did_not_show_is_refused(void **state)
{
	static struct outage o;
	(void)state;
	lose_master_and_best_replica(&o);
	outage_answer(&o, 1, ANSWER_GONE);
	struct action *a = open_on(&o.w, &action_failover, 7003);
	assert_false(action_overwrites(a));
	assert_true(action_recheck(a, o.w.m, o.w.now));
	/* The replica was not gone after all, but it hangs again. */
	outage_reconnect(&o, 1);
	outage_run(&o, 2);
	outage_fail(&o, 1, IS_HUNG);
	outage_run(&o, 8);
	not_sent(a, &o.w, "7002 has newer data. To keep it, reconnect");
	world_end(&o.w);
}

static void accepted_loss_is_refused_once_the_copy_is_reachable(void **state)
{
	static struct outage o;
	(void)state;
	lose_master_and_best_replica(&o);
	struct action *a = open_on(&o.w, &action_failover, 7003);
	assert_true(action_overwrites(a));
	assert_true(action_recheck(a, o.w.m, o.w.now));
	outage_reconnect(&o, 1);
	outage_run(&o, 2);
	not_sent(a, &o.w, "7002 has newer data");
	world_end(&o.w);
}

static void step_that_is_no_longer_due_is_refused(void **state)
{
	static struct outage o;
	(void)state;
	outage_init(&o, KIND_REPLICATION, 3, PERSISTS_SNAPSHOTS);
	outage_watch(&o);
	outage_write(&o, 0, 100);
	outage_run(&o, 20);
	outage_replicaof(&o, 2, AS_MASTER);
	outage_run(&o, 20);
	const struct action_context reattach = step_context(&plan_in(&o.w)->steps[0]);
	struct action *a = action_open(&action_repoint, &reattach, o.w.m, NULL, o.w.now);
	assert_true(action_recheck(a, o.w.m, o.w.now));
	/* The detached replica now has writes of its own, so a backup comes first. */
	outage_write(&o, 2, 50);
	outage_run(&o, 20);
	not_sent(a, &o.w, "the recovery plan has changed");
	world_end(&o.w);
}

static void changed_targets_are_refused(void **state)
{
	struct world w = known_world();
	struct action *a = open_on(&w, &action_flushconfig, 21001);
	(void)state;
	assert_true(action_recheck(a, w.m, w.now));
	link_lost(&w, 26003);
	not_sent(a, &w, "the command would be different now");
	world_end(&w);
}

static void failover_needs_a_selection(void **state)
{
	struct world w = sentinel_world();
	const struct action_context on = { .deployment_id = only_deployment(&w)->id };
	struct action *a = action_open(&action_failover, &on, w.m, NULL, w.now);
	(void)state;
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "select a master or one of its replicas first");
	action_free(a);
	world_end(&w);
}

static void quorum_with_a_spare_vote_still_warns_of_a_dead_master(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7004, LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-9"));
	cluster_nodes(&w, 7005, LINE_MASTER(CID5, 7005, "myself,", "", 8, " 10-19"));
	for (int port = 7004; port <= 7005; port++)
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
	struct action *a = open_on(&w, &action_ckquorum, 7001);
	assert_int_equal(a->sheet.lines[0].health, HEALTH_OK);
	link_refused(&w, 7003);
	action_watch(a, w.m, w.now);
	assert_has(a->sheet.lines[0].text, "4 of 5 masters can vote, 3 needed");
	assert_int_equal(a->sheet.lines[0].health, HEALTH_WARNING);
	action_free(a);
	world_end(&w);
}

static void ckquorum_names_other_masters(void **state)
{
	struct world w = cluster_world();
	size_t named = 0, counted = 0;
	(void)state;
	w.now += 2000;
	link_refused(&w, 7004);
	struct action *a = open_on(&w, &action_ckquorum, 7002);
	for (size_t i = 0; i < a->sheet.line_count; i++) {
		named += strstr(a->sheet.lines[i].text, "7001 cannot fail over") != NULL;
		counted += strstr(a->sheet.lines[i].text, "Other masters: 1 of 2 can fail over") != NULL;
	}
	assert_int_equal(named, 1);
	assert_int_equal(counted, 1);
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ckquorum_names_other_masters),
		cmocka_unit_test(quorum_with_a_spare_vote_still_warns_of_a_dead_master),
		cmocka_unit_test(short_name_confirms),
		cmocka_unit_test(outdated_ckquorum_is_no_success),
		cmocka_unit_test(other_deployment),
		cmocka_unit_test(recheck_sees_another_process),
		cmocka_unit_test(moving_address_is_another_master),
		cmocka_unit_test(one_at_a_time),
		cmocka_unit_test(cleaned_name),
		cmocka_unit_test(read_only),
		cmocka_unit_test(ckquorum_all),
		cmocka_unit_test(ckquorum_does_not_call_a_connecting_sentinel_down),
		cmocka_unit_test(ckquorum_of_one),
		cmocka_unit_test(ckquorum_is_unknown_before_the_slot_map),
		cmocka_unit_test(ckquorum_is_unknown_if_most_masters_were_never_reached),
		cmocka_unit_test(in_the_log),
		cmocka_unit_test(ckquorum_of_too_many),
		cmocka_unit_test(loss_that_the_dialog_did_not_show_is_refused),
		cmocka_unit_test(accepted_loss_is_refused_once_the_copy_is_reachable),
		cmocka_unit_test(step_that_is_no_longer_due_is_refused),
		cmocka_unit_test(changed_targets_are_refused),
		cmocka_unit_test(failover_needs_a_selection),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
