/* Sentinels that cannot do their work: each is named for what it is, with what it means. */
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/told.h"

#include "analysis/failover/readiness.h"
#include "analysis/health/problem_format.h"
#include "analysis/sentinel/faults.h"

#define ONE_ID "1234567890123456789012345678901234567890"

static void says_id(struct world *w, int port, const char *id)
{
	struct observation o = observe(w, ASK_SENTINEL_MYID, id_at(w, port));
	o.u.myid = id;
	apply(w, &o);
}

/* Three targets, each a deployment of its own until the master that they watch makes them one. */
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
	/* The first one's deployment is the one that stays: it answers last. */
	for (int port = 26003; port >= 26001; port--) {
		says_id(&w, port, ONE_ID);
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &s, 1);
	}
	return w;
}

/* What each of them had said before they turned out to be of one deployment still stands. */
static void all_targets_count(void **state)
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

/* --- what is said ---------------------------------------------------------------------------- */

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

/* Of that kind, with what it means; health says both first. */
static void assert_fault(const struct world *w, enum problem_kind kind, enum health health,
			 const char *means, const char *text)
{
	const struct format_ctx speech = {.m = w->m, .now_ms = w->now};
	struct problems faults = faults_of(w, mymaster(w));
	const struct problem *p = NULL;
	char words[PROBLEM_TEXT_BYTES];
	struct verdict v;
	for (size_t i = 0; i < faults.count; i++)
		p = faults.items[i].kind == kind ? &faults.items[i] : p;
	if (p == NULL) {
		fail_msg("no %s among %zu", problem_row(kind)->name, faults.count);
		return;
	}
	problem_expand_template(&speech, p, problem_row(kind)->words, words, sizeof(words));
	assert_string_equal(problem_row(kind)->means[p->what], means);
	assert_string_equal(words, text);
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

static void all_well(void **state)
{
	struct world w = listed_world();
	(void)state;
	assert_no_fault(&w);
	assert_int_equal(health_of(&w).health, HEALTH_OK);
	world_end(&w);
}

static void same_id(void **state)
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

/* Two of three have one: the third is enough for a vote, and both may win it. */
static void two_of_one_id(void **state)
{
	struct world w = listed_world();
	(void)state;
	says_id(&w, 26001, ONE_ID);
	says_id(&w, 26002, ONE_ID);
	assert_fault(&w, PROBLEM_SAME_ID, HEALTH_WARNING,
		     "two Sentinels may fail over concurrently",
		     "2 Sentinels have the same id and ignore each other");
	world_end(&w);
}

/* --- a master that is called down ------------------------------------------------------------ */

struct claim {
	uint32_t flags;
	int64_t any_reply_ms, good_reply_ms, down_ms;
};

static void claims(struct world *w, int port, struct claim c)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER | c.flags);
	s.config_epoch = 0;
	s.last_ping_reply_ms = c.any_reply_ms;
	s.last_ok_ping_reply_ms = c.good_reply_ms;
	s.s_down_time_ms = c.flags & SFLAG_S_DOWN ? c.down_ms : FACT_UNKNOWN;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &s, 1);
}

static void all_claim(struct world *w, struct claim c)
{
	for (int port = 26001; port <= 26003; port++)
		claims(w, port, c);
}

static void lost_to_all(struct world *w, uint32_t flags)
{
	struct sentinel_instance a = good(21002), b = good(21003);
	a.flags |= flags;
	b.flags |= flags;
	for (int port = 26001; port <= 26003; port++)
		lists(w, port, a, b);
}

/* Errors come in answer to the pings: clients work. */
static void password_refused(void **state)
{
	const struct claim refused = {SFLAG_S_DOWN, 700, 9000, 4000};
	const struct claim agreed = {SFLAG_S_DOWN | SFLAG_O_DOWN, 700, 9000, 4000};
	struct world w = listed_world();
	(void)state;
	lost_to_all(&w, SFLAG_S_DOWN);
	all_claim(&w, refused);
	assert_fault(&w, PROBLEM_SENTINEL_PASSWORD, HEALTH_WARNING, "no automatic failover",
		     "127.0.0.1:21001 refuses the Sentinels' password");
	assert_int_equal(ready_of(&w).verdict, READY_NO);
	/* They knew each other before: they agree, and find nobody to promote. */
	all_claim(&w, agreed);
	assert_int_equal(health_of(&w).health, HEALTH_WARNING);
	/* But where a replica lets them in they will take the master's place away. */
	lost_to_all(&w, 0);
	assert_fault(&w, PROBLEM_SENTINEL_PASSWORD, HEALTH_CRITICAL,
		     "a master that works will be replaced",
		     "127.0.0.1:21001 refuses the Sentinels' password");
	world_end(&w);
}

/* No reply at all is no refusal. */
static void hangs(void **state)
{
	const struct claim silent = {SFLAG_S_DOWN | SFLAG_O_DOWN, 9000, 9000, 4000};
	struct world w = listed_world();
	(void)state;
	tick(&w, 9000);
	all_claim(&w, silent);
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL);
	assert_has(health_of(&w).text, "3 of 3 Sentinels report it down for 4 s");
	world_end(&w);
}

/* Cut off from one or all of them, but not from clients. */
static void only_they_lost_it(void **state)
{
	const struct claim silent = {SFLAG_S_DOWN, 9000, 9000, 4000};
	struct world w = listed_world();
	(void)state;
	claims(&w, 26003, silent);
	assert_int_equal(health_of(&w).health, HEALTH_WARNING);
	assert_has(health_of(&w).text, "1 of 3 Sentinels report it down");
	all_claim(&w, silent);
	assert_int_equal(health_of(&w).health, HEALTH_WARNING);
	all_claim(&w, (struct claim){SFLAG_S_DOWN | SFLAG_O_DOWN, 9000, 9000, 4000});
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL); /* they are about to replace it */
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

/* All say down, none hears that from the others: nothing will happen. */
static void cannot_agree(void **state)
{
	struct world w = listed_world();
	(void)state;
	for (int port = 26001; port <= 26003; port++)
		ckquorum_fails(&w, port);
	assert_fault(&w, PROBLEM_SENTINELS_APART, HEALTH_WARNING, "no automatic failover",
		     "the Sentinels do not reach each other");
	tick(&w, 6000);
	link_lost(&w, 21001);
	all_claim(&w, (struct claim){SFLAG_S_DOWN, 6000, 6000, 1000});
	assert_has(health_of(&w).text,
		   "3 of 3 Sentinels report it down for 0 s"); /* they may yet */
	tick(&w, 3000);
	assert_int_equal(health_of(&w).health, HEALTH_CRITICAL);
	assert_has(health_of(&w).text,
		   "down 3 s, and no automatic failover: the Sentinels do not reach each other");
	world_end(&w);
}

static void peers_that_run_are_not_called_down(void **state)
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
	assert_has(line_of(&w).text, "2 of 3 Sentinels refuse our password");
	world_end(&w);
}

static void quorum_above_their_number(void **state)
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

/* --- what they watch ------------------------------------------------------------------------- */

/* After SENTINEL REMOVE at one of them; the others count it all the same. */
static void not_watching(void **state)
{
	struct world w = listed_world();
	(void)state;
	tick(&w, 1000);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26003), NULL, NULL, 0);
	assert_fault(&w, PROBLEM_NOT_WATCHING, HEALTH_WARNING, "a vote is missing",
		     "Sentinel 127.0.0.1:26003 does not watch mymaster");
	assert_int_equal(group_sentinels_known(w.m, mymaster(&w)), 3);
	assert_int_equal(ready_of(&w).verdict, READY_YES); /* two are enough */
	/* Before it was asked nobody knows. */
	link_lost(&w, 26003);
	tick(&w, 1000);
	link_up(&w, 26003);
	assert_no_fault(&w);
	world_end(&w);
}

/* An emptied configuration: nothing is watched at all. */
static void watches_nothing(void **state)
{
	struct world w = world_new();
	struct verdict v;
	(void)state;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	tick(&w, 10);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.health, HEALTH_OK); /* not asked yet */
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, NULL, 0);
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_has(v.text, "Sentinel 127.0.0.1:26001 watches no master");
	world_end(&w);
}

static void replica_watched(void **state)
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
	/* Line 2 says the cause once. */
	assert_string_equal(
	    line_of(&w).text,
	    "the Sentinels send clients to 21002, a replica of 21001; no automatic failover");
	assert_int_equal(master_port(&w, mymaster(&w)), 21001);
	assert_int_equal(node_at(&w, 21002)->group_id, mymaster(&w)->id);
	assert_int_equal(ready_of(&w).verdict, READY_NO);
	world_end(&w);
}

/* The one that says master and is followed, whoever was heard last, and however many say otherwise.
 */
static void three_masters(void **state)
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

/* Another set was given the address of a replica that this one still lists. */
static void in_two_sets(void **state)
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
	/* What it would bring may be the other master's data. */
	tick(&w, 1);
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, replica, replica);
	assert_int_equal(of_all(&w, FORECAST_CRASH, &differ).candidate_id, 0);
	/* One master under two names is another matter. */
	both[1] = instance("other", 21001, SFLAG_MASTER);
	both[1].config_epoch = 0;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, both, 2);
	assert_no_fault(&w);
	world_end(&w);
}

static void no_priority(void **state)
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

/* Until the failover is over they still speak of the one that it replaces. */
static void refused_by_the_old_master(void **state)
{
	struct world w = listed_world();
	struct problems faults;
	(void)state;
	tick(&w, 9000);
	all_claim(&w, (struct claim){SFLAG_S_DOWN | SFLAG_O_DOWN, 700, 9000, 4000});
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
	    cmocka_unit_test(all_targets_count),
	    cmocka_unit_test(all_well),
	    cmocka_unit_test(same_id),
	    cmocka_unit_test(two_of_one_id),
	    cmocka_unit_test(password_refused),
	    cmocka_unit_test(refused_by_the_old_master),
	    cmocka_unit_test(hangs),
	    cmocka_unit_test(only_they_lost_it),
	    cmocka_unit_test(cannot_agree),
	    cmocka_unit_test(peers_that_run_are_not_called_down),
	    cmocka_unit_test(quorum_above_their_number),
	    cmocka_unit_test(not_watching),
	    cmocka_unit_test(watches_nothing),
	    cmocka_unit_test(replica_watched),
	    cmocka_unit_test(three_masters),
	    cmocka_unit_test(in_two_sets),
	    cmocka_unit_test(no_priority),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
