/* Tests that each Sentinel fault is reported with its cause and its effect. */
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/told.h"

#include "analysis/failover/readiness.h"
#include "analysis/health/problem_format.h"
#include "analysis/sentinel/faults.h"

#define ONE_ID "1234567890123456789012345678901234567890"

static void apply_myid(struct world *w, int port, const char *id)
{
	struct observation o = observe(w, ASK_SENTINEL_MYID, id_at(w, port));
	o.u.myid = id;
	apply(w, &o);
}

/* Three targets start as separate deployments, and are merged because they monitor one master. */
static struct world same_id_world(void)
{
	struct world w = world_new();
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER);
	s.config_epoch = s.num_other_sentinels = 0;
	for (int port = 26001; port <= 26003; port++) {
		target(&w, port);
		link_up(&w, port);
		info_sentinel(&w, id_at(&w, port), port);
	}
	/* The first target's deployment survives the merge, so let that target reply last. */
	for (int port = 26003; port >= 26001; port--) {
		apply_myid(&w, port, ONE_ID);
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &s, 1);
	}
	return w;
}

/* The views from before the merge of the deployments are preserved. */
static void merged_deployment_keeps_all_sentinel_views(void **state)
{
	struct world w = same_id_world();
	const struct group *g = only_deployment(&w)->groups[0];
	(void)state;
	assert_int_equal(only_deployment(&w)->group_count, 1);
	assert_int_equal(g->view_count, 3);
	assert_int_equal(group_sentinels_known(w.m, g), 3);
	assert_int_equal(group_sentinels_reachable(w.m, g), 3);
	world_end(&w);
}

/* --- reported faults -------------------------------------------------------------------------- */

static const struct group *mymaster(const struct world *w)
{
	const struct deployment *d = only_deployment(w);
	for (size_t i = 0; i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, "mymaster") == 0)
			return d->groups[i];
	fail_msg("no mymaster");
	return NULL;
}

static struct problems faults_of(const struct world *w, const struct group *g)
{
	struct problems faults = {.deployment_id = g->deployment_id, .group_id = g->id};
	sentinels_find_faults(w->m, g, &faults);
	return faults;
}

/* Asserts that the fault is found, and that the group's verdict shows its text and effect. */
static void assert_fault(const struct world *w, enum problem_kind kind, enum health health,
			 const char *means, const char *text)
{
	const struct format_ctx format = {.m = w->m, .now_ms = w->now};
	struct problems faults = faults_of(w, mymaster(w));
	const struct problem *p = NULL;
	char expanded[PROBLEM_TEXT_BYTES];
	struct verdict v;
	for (size_t i = 0; i < faults.count; i++)
		p = faults.items[i].kind == kind ? &faults.items[i] : p;
	if (p == NULL) {
		fail_msg("no %s among %zu", problem_row(kind)->name, faults.count);
		return;
	}
	problem_expand_template(&format, p, problem_row(kind)->words, expanded, sizeof(expanded));
	assert_string_equal(problem_row(kind)->means[p->what], means);
	assert_string_equal(expanded, text);
	assert_int_equal(p->health, health);
	health_group(w->m, mymaster(w), w->now, &v);
	assert_has(v.text, text);
	assert_has(v.text, means);
	assert_int_equal(v.health, health);
	problems_free(&faults);
}

static void assert_no_fault(const struct world *w)
{
	struct problems faults = faults_of(w, mymaster(w));
	if (faults.count != 0)
		fail_msg("%s", problem_row(faults.items[0].kind)->name);
}

static struct readiness ready_of(const struct world *w)
{
	struct readiness r;
	readiness_of(w->m, mymaster(w), w->now, &r);
	return r;
}

static struct verdict health_of(const struct world *w)
{
	struct verdict v;
	health_group(w->m, mymaster(w), w->now, &v);
	return v;
}

static void healthy_sentinels_have_no_fault(void **state)
{
	struct world w = listed_world();
	(void)state;
	assert_no_fault(&w);
	assert_int_equal(health_of(&w).health, HEALTH_OK);
	world_end(&w);
}

static void id_shared_by_all_sentinels_prevents_failover(void **state)
{
	struct world w = same_id_world();
	struct readiness r;
	(void)state;
	assert_fault(&w, PROBLEM_SAME_ID, HEALTH_WARNING, "no automatic failover",
		     "3 Sentinels have the same id and ignore each other");
	r = ready_of(&w);
	assert_true(r.by_hand);
	assert_has(r.reasons[0].text, "3 Sentinels have the same id");
	world_end(&w);
}

/* Two Sentinels share an id, so both may count the third one's vote as their own. */
static void id_shared_by_two_sentinels_risks_double_failover(void **state)
{
	struct world w = listed_world();
	(void)state;
	apply_myid(&w, 26001, ONE_ID);
	apply_myid(&w, 26002, ONE_ID);
	assert_fault(&w, PROBLEM_SAME_ID, HEALTH_WARNING,
		     "two Sentinels may fail over concurrently",
		     "2 Sentinels have the same id and ignore each other");
	world_end(&w);
}

/* --- a master that is reported down ----------------------------------------------------------- */

struct master_report {
	uint32_t flags;
	int64_t any_reply_ms, good_reply_ms, down_ms;
};

static void sentinel_reports(struct world *w, int port, struct master_report c)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER | c.flags);
	s.config_epoch = 0;
	s.last_ping_reply_ms = c.any_reply_ms;
	s.last_ok_ping_reply_ms = c.good_reply_ms;
	s.s_down_time_ms = c.flags & SFLAG_S_DOWN ? c.down_ms : FACT_UNKNOWN;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &s, 1);
}

static void all_report(struct world *w, struct master_report c)
{
	for (int port = 26001; port <= 26003; port++)
		sentinel_reports(w, port, c);
}

static void flag_replicas(struct world *w, uint32_t flags)
{
	struct sentinel_instance a = good(21002), b = good(21003);
	a.flags |= flags;
	b.flags |= flags;
	for (int port = 26001; port <= 26003; port++)
		lists(w, port, a, b);
}

/* The Sentinels' pings get error replies, while clients are served. */
static void refused_sentinel_password_is_reported(void **state)
{
	const struct master_report refused = {SFLAG_S_DOWN, 700, 9000, 4000};
	const struct master_report agreed = {SFLAG_S_DOWN | SFLAG_O_DOWN, 700, 9000, 4000};
	struct world w = listed_world();
	(void)state;
	flag_replicas(&w, SFLAG_S_DOWN);
	all_report(&w, refused);
	assert_fault(
	    &w, PROBLEM_SENTINEL_PASSWORD, HEALTH_CRITICAL, "no automatic failover",
	    "127.0.0.1:21001 refuses the Sentinels' password, so clients cannot find the master");
	assert_int_equal(ready_of(&w).verdict, READY_NO);
	/* The Sentinels reach o_down, but have no replica to promote. */
	all_report(&w, agreed);
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL);
	/* If a replica accepts their password, the Sentinels will replace the working master. */
	flag_replicas(&w, 0);
	assert_fault(
	    &w, PROBLEM_SENTINEL_PASSWORD, HEALTH_CRITICAL, "a master that works will be replaced",
	    "127.0.0.1:21001 refuses the Sentinels' password, so clients cannot find the master");
	world_end(&w);
}

/* Unanswered pings do not indicate a wrong password. */
static void hung_master_is_reported_as_down(void **state)
{
	const struct master_report silent = {SFLAG_S_DOWN | SFLAG_O_DOWN, 9000, 9000, 4000};
	struct world w = listed_world();
	(void)state;
	tick(&w, 9000);
	all_report(&w, silent);
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL);
	assert_has(health_of(&w).text, "3 of 3 Sentinels report the master down for 8 s");
	world_end(&w);
}

/* The master is cut off from one or all Sentinels, but not from clients. */
static void reachable_master_is_critical_once_all_flag_it(void **state)
{
	const struct master_report silent = {SFLAG_S_DOWN, 9000, 9000, 4000};
	struct world w = listed_world();
	(void)state;
	sentinel_reports(&w, 26003, silent);
	assert_int_equal(health_of(&w).health, HEALTH_WARNING);
	assert_has(health_of(&w).text, "1 of 3 Sentinels report the master down");
	all_report(&w, silent);
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL);
	all_report(&w, (struct master_report){SFLAG_S_DOWN | SFLAG_O_DOWN, 9000, 9000, 4000});
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL); /* a failover is imminent */
	world_end(&w);
}

static void ckquorum_fails(struct world *w, int port)
{
	struct ckquorum_facts f = {
	    .ok = false, .usable = 1, .message = "NOQUORUM 1 usable Sentinels."};
	struct observation o = observe(w, ASK_SENTINEL_CKQUORUM, id_at(w, port));
	o.u.ckquorum = &f;
	o.arg = "mymaster";
	apply(w, &o);
}

/* All Sentinels report s_down but cannot reach each other, so no failover starts. */
static void isolated_sentinels_prevent_failover(void **state)
{
	struct world w = listed_world();
	(void)state;
	for (int port = 26001; port <= 26003; port++)
		ckquorum_fails(&w, port);
	assert_fault(&w, PROBLEM_SENTINELS_APART, HEALTH_WARNING, "no automatic failover",
		     "the Sentinels do not reach each other");
	tick(&w, 6000);
	link_lost(&w, 21001);
	all_report(&w, (struct master_report){SFLAG_S_DOWN, 6000, 6000, 1000});
	assert_has(health_of(&w).text,
		   "3 of 3 Sentinels report the master down for 0 s"); /* o_down may still follow */
	tick(&w, 3000);
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL);
	assert_has(health_of(&w).text, "the master is down for 3 s, and no automatic failover: the "
				       "Sentinels do not reach each other");
	world_end(&w);
}

static void silent_or_locked_sentinels_are_not_reported_down(void **state)
{
	struct link_facts locked = {.state = LINK_AUTH_ERROR, .cause = LINK_CAUSE_OTHER};
	struct world w = listed_world();

	(void)state;
	for (int port = 26002; port <= 26003; port++)
		link_state(&w, id_at(&w, port), LINK_SILENT, "no reply within 2 s");
	tick(&w, 3000);
	assert_has(line_of(&w).text, "2 of 3 Sentinels do not answer");
	for (int port = 26002; port <= 26003; port++) {
		struct observation o = observe(&w, ASK_LINK, id_at(&w, port));

		o.u.link = &locked;
		o.error = ERROR_WRONGPASS;
		apply(&w, &o);
	}
	assert_has(line_of(&w).text, "refuses our password");
	assert_lacks(line_of(&w).text, "no automatic failover");
	world_end(&w);
}

static void quorum_above_sentinel_count_is_reported(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER);
	(void)state;
	s.config_epoch = 0;
	s.quorum = 5;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &s, 1);
	assert_fault(&w, PROBLEM_QUORUM_TOO_HIGH, HEALTH_WARNING, "no automatic failover",
		     "the quorum is 5, but there are 3 Sentinels");
	world_end(&w);
}

static void one_high_quorum_calls_no_sentinel_down(void **state)
{
	(void)state;
	for (int port = 26001; port <= 26003; port++) {
		struct world w = listed_world();
		struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER);

		s.config_epoch = 0;
		s.quorum = 5;
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &s, 1);
		assert_lacks(line_of(&w).text, "down");
		world_end(&w);
	}
}

/* --- monitored masters ------------------------------------------------------------------------ */

/* After SENTINEL REMOVE at one Sentinel, its peers still count it. */
static void sentinel_not_monitoring_master_is_reported(void **state)
{
	struct world w = listed_world();
	(void)state;
	tick(&w, 1000);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26003), NULL, NULL, 0);
	assert_fault(&w, PROBLEM_NOT_WATCHING, HEALTH_WARNING, "a vote is missing",
		     "Sentinel 127.0.0.1:26003 does not watch mymaster");
	assert_int_equal(group_sentinels_known(w.m, mymaster(&w)), 3);
	assert_int_equal(ready_of(&w).verdict, READY_YES); /* two votes are enough */
	/* After a reconnection, no fault is reported until the Sentinel is polled again. */
	link_lost(&w, 26003);
	tick(&w, 1000);
	link_up(&w, 26003);
	assert_no_fault(&w);
	world_end(&w);
}

/* The Sentinel's configuration was emptied. */
static void sentinel_without_masters_is_reported(void **state)
{
	struct world w = world_new();
	struct verdict v;
	(void)state;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	tick(&w, 10);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.health, HEALTH_OK); /* not polled yet */
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, NULL, 0);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_has(v.text, "Sentinel 127.0.0.1:26001 watches no master");
	world_end(&w);
}

static void replica_monitored_as_master_is_critical(void **state)
{
	struct world w = listed_world();
	(void)state;
	tick(&w, 1000);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 0, 0);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	tick(&w, 1000);
	info_replica(&w, 21002, 21001, 5000);
	tick(&w, 1000);
	assert_fault(&w, PROBLEM_REPLICA_WATCHED, HEALTH_CRITICAL, "no writes",
		     "the Sentinels send clients to 127.0.0.1:21002, a replica of 127.0.0.1:21001");
	/* The status line names the cause only once. */
	assert_string_equal(
	    line_of(&w).text,
	    "the Sentinels send clients to 21002, a replica of 21001; no automatic failover");
	assert_int_equal(master_port(&w, mymaster(&w)), 21001);
	assert_int_equal(node_at(&w, 21002)->group_id, mymaster(&w)->id);
	assert_int_equal(ready_of(&w).verdict, READY_NO);
	world_end(&w);
}

/*
 * The node that has the master role and replicas wins, whatever the order or majority of reports.
 */
static void real_master_wins_when_sentinels_disagree(void **state)
{
	static const int orders[][3] = {{21001, 21002, 21003},
					{21003, 21001, 21002},
					{21002, 21003, 21001},
					{21002, 21002, 21001}};
	(void)state;
	for (size_t i = 0; i < sizeof(orders) / sizeof(orders[0]); i++) {
		struct world w = listed_world();
		tick(&w, 1000);
		for (int k = 0; k < 3; k++)
			masters(&w, 26001 + k, orders[i][k], 0, 0);
		tick(&w, 1000);
		assert_int_equal(master_port(&w, mymaster(&w)), 21001);
		world_end(&w);
	}
}

/* A second group lists a replica that mymaster still lists. */
static void replica_in_two_groups_is_critical(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance both[2] = {instance("mymaster", 21001, SFLAG_MASTER),
					    instance("other", 21011, SFLAG_MASTER)};
	struct sentinel_instance replica = good(21003);
	bool differ;
	(void)state;
	both[0].config_epoch = both[1].config_epoch = 0;
	for (int port = 26001; port <= 26003; port++) {
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, both, 2);
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "other", &replica, 1);
	}
	assert_fault(&w, PROBLEM_SHARED_REPLICA, HEALTH_CRITICAL, "data can be lost",
		     "127.0.0.1:21003 is listed in other as well, and both reconfigure it");
	assert_int_equal(ready_of(&w).verdict, READY_NO);
	/* The shared replica is no candidate, because it may have the other master's data. */
	tick(&w, 1);
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, replica, replica);
	assert_int_equal(of_all(&w, FORECAST_CRASH, &differ).candidate_id, 0);
	/* One master under two names does not count as this fault. */
	both[1] = instance("other", 21001, SFLAG_MASTER);
	both[1].config_epoch = 0;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, both, 2);
	assert_no_fault(&w);
	world_end(&w);
}

static void zero_priority_on_all_replicas_is_reported(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance a = good(21002), b = good(21003);
	(void)state;
	a.priority = 0;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, a, b);
	assert_no_fault(&w);
	b.priority = 0;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, a, b);
	assert_fault(&w, PROBLEM_NO_CANDIDATE, HEALTH_WARNING, "no automatic failover",
		     "all replicas have replica-priority 0");
	world_end(&w);
}

/* Until the failover ends, the Sentinels' reports still refer to the old master. */
static void old_master_refusal_is_not_blamed_on_new_master(void **state)
{
	struct world w = listed_world();
	struct problems faults;
	(void)state;
	tick(&w, 9000);
	all_report(&w, (struct master_report){SFLAG_S_DOWN | SFLAG_O_DOWN, 700, 9000, 4000});
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	tick(&w, 100);
	info_master(&w, 21002, 5000, "");
	assert_int_equal(master_port(&w, group_of(&w, 21002)), 21002);
	faults = faults_of(&w, group_of(&w, 21002));
	for (size_t i = 0; i < faults.count; i++)
		assert_int_not_equal(faults.items[i].kind, PROBLEM_SENTINEL_PASSWORD);
	problems_free(&faults);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(merged_deployment_keeps_all_sentinel_views),
	    cmocka_unit_test(healthy_sentinels_have_no_fault),
	    cmocka_unit_test(id_shared_by_all_sentinels_prevents_failover),
	    cmocka_unit_test(id_shared_by_two_sentinels_risks_double_failover),
	    cmocka_unit_test(refused_sentinel_password_is_reported),
	    cmocka_unit_test(old_master_refusal_is_not_blamed_on_new_master),
	    cmocka_unit_test(hung_master_is_reported_as_down),
	    cmocka_unit_test(reachable_master_is_critical_once_all_flag_it),
	    cmocka_unit_test(isolated_sentinels_prevent_failover),
	    cmocka_unit_test(silent_or_locked_sentinels_are_not_reported_down),
	    cmocka_unit_test(quorum_above_sentinel_count_is_reported),
	    cmocka_unit_test(one_high_quorum_calls_no_sentinel_down),
	    cmocka_unit_test(sentinel_not_monitoring_master_is_reported),
	    cmocka_unit_test(sentinel_without_masters_is_reported),
	    cmocka_unit_test(replica_monitored_as_master_is_critical),
	    cmocka_unit_test(real_master_wins_when_sentinels_disagree),
	    cmocka_unit_test(replica_in_two_groups_is_critical),
	    cmocka_unit_test(zero_priority_on_all_replicas_is_reported),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
