/* The agreement screen: who stands alone, whether it can fail over and to whom, at every size. */
#include "config.h"

#include "tests/unit/helpers/worlds.h"

/* Each Sentinel's own list of replicas, as the first one has it. */
static void all_list_replicas(struct world *w)
{
	for (int s = 0; s < 3; s++) {
		struct sentinel_instance items[3];

		for (int r = 0; r < 3; r++) {
			char host[32];

			snprintf(host, sizeof(host), "10.0.0.%d", 2 + r);
			items[r] = shown_instance(host, host, 6379, SFLAG_SLAVE);
			items[r].priority = r == 2 ? 0 : 100 - r * 50;
			snprintf(items[r].run_id, sizeof(items[r].run_id), "%040d", 2 + r);
		}
		listed(w, ASK_SENTINEL_REPLICAS, id_of(w, "10.0.0.9", 26379 + s), "mymaster", items,
		       3);
	}
}

static struct world agreeing_world(void)
{
	struct world w = shown_set();

	all_list_replicas(&w);
	return w;
}

/* One of them says something else, and again a second later: a word said once may cross another. */
static void says_otherwise(struct world *w, int sentinel, const char *host, int64_t quorum)
{
	for (int i = 0; i < 2; i++) {
		struct sentinel_instance master =
		    shown_instance("mymaster", host, 6379, SFLAG_MASTER);

		master.quorum = quorum;
		listed(w, ASK_SENTINEL_MASTERS, id_of(w, "10.0.0.9", 26379 + sentinel), "mymaster",
		       &master, 1);
		w->now += 1000;
		model_tick(w->m, w->now, WALL);
	}
}

static void test_all_agree(void **state)
{
	struct world w = agreeing_world();
	char *text;

	(void)state;
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_has(text, "failover ok");
	assert_has(text, "voters     3 of 3 Sentinels reach each other; 2 are needed");
	assert_has(text, "candidate  every running Sentinel knows and reaches 10.0.0.3");
	assert_has(text, "next: 10.0.0.3, best priority: 50, the lowest number");
	assert_has(text, "all 3 Sentinels agree");
	assert_has(line_with(text, "master  "), "10.0.0.1");
	assert_lacks(text, "≠");
	assert_has(line_with(text, "would promote"), "10.0.0.3");
	free(text);
	text = draw_fresh(&agreement_view, &w, "", 60, 200);
	assert_has(line_with(text, "cannot be promoted"),
		   "10.0.0.4  cannot be promoted: replica-priority 0");
	assert_has(line_with(text, "parallel-syncs"), "Sentinel");
	free(text);
	model_free(w.m);
}

static void test_split_brain_comes_first(void **state)
{
	struct world w = agreeing_world();
	struct view_context c;
	struct verdict verdict;
	char *text;

	(void)state;
	says_otherwise(&w, 1, "10.0.0.2", 2);
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_has(line_with(text, "SPLIT BRAIN"), "different masters");
	assert_has(text, "10.0.0.2 is the master according to Sentinel 10.0.0.9:26380");
	assert_has(text,
		   "10.0.0.1 (role:master) is the master according to Sentinels 10.0.0.9:26379,");
	assert_has(text, "10.0.0.9:26380 disagrees for");
	assert_has(line_with(text, "≠10.0.0.2"), "10.0.0.1");
	free(text);
	c = context(&w);
	health_deployment(w.m, model_deployment(w.m, c.deployment_id), w.now, &verdict);
	assert_int_equal(verdict.health, HEALTH_CRITICAL);
	assert_has(verdict.text, "split brain: different masters");
	/* The tree stays with what most of them say. */
	text = draw_fresh(&topology_view, &w, "", 24, 80);
	assert_has(line_with(text, "10.0.0.1 "), "master");
	free(text);
	says_otherwise(&w, 1, "10.0.0.1", 2);
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_lacks(text, "SPLIT");
	assert_lacks(text, "≠");
	free(text);
	model_free(w.m);
}

/* A replica that says master is no replica to choose, whatever Sentinels list it as. */
static void test_second_master_is_no_replica(void **state)
{
	struct world w = agreeing_world();
	char *text;

	(void)state;
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5000, "");
	text = draw_fresh(&agreement_view, &w, "", 60, 120);
	assert_has(text, "10.0.0.2 runs as a second master.");
	assert_lacks(text, "● 10.0.0.2  priority");
	assert_true(strstr(text, "runs as a second master") >
		    strstr(text, "Replicas, in the order of choice"));
	assert_has(line_with(text, "→ 10.0.0.3"), "the candidate");
	free(text);
	model_free(w.m);
}

/* Right after +switch-master of one of them: said as such, and nothing is red. */
static void test_switching_is_said(void **state)
{
	struct world w = agreeing_world();
	struct sentinel_message msg = {0};
	struct observation o = observe(&w, ASK_MESSAGE, id_of(&w, "10.0.0.9", 26380));
	char *text;

	(void)state;
	snprintf(msg.channel, sizeof(msg.channel), "+switch-master");
	snprintf(msg.master_name, sizeof(msg.master_name), "mymaster");
	msg.master = at_host("10.0.0.1", 6379);
	msg.new_master = at_host("10.0.0.2", 6379);
	o.u.message = &msg;
	model_apply(w.m, &o);
	w.now += 500;
	model_tick(w.m, w.now, WALL);
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_has(text, " switching for ");
	assert_lacks(text, "disagrees");
	assert_lacks(text, "SPLIT");
	free(text);
	w.now += 4000; /* two hellos later it is what it looks like */
	model_tick(w.m, w.now, WALL);
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_lacks(text, "switching");
	assert_has(text, "SPLIT BRAIN");
	free(text);
	model_free(w.m);
}

/* One verdict in the same words wherever it is said. */
static void test_running_is_one_verdict(void **state)
{
	struct world w = agreeing_world();
	struct view_context c;
	struct verdict verdict;
	char *text;

	(void)state;
	shown_message(&w, 0, "+try-failover");
	w.now += 1200;
	model_tick(w.m, w.now, WALL);
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_has(text, "failover running: electing a leader 1.2 s");
	assert_lacks(text, "cannot fail over");
	free(text);
	text = draw_fresh(&topology_view, &w, "", 24, 80);
	assert_has(line_with(text, "mymaster"), "failover running");
	free(text);
	c = context(&w);
	health_deployment(w.m, model_deployment(w.m, c.deployment_id), w.now, &verdict);
	assert_has(verdict.text, "failover running");
	model_free(w.m);
}

/* Cut where 80 columns end, the reason still says what is the matter; the details are elsewhere. */
static void test_sentinels_differ(void **state)
{
	struct world w = agreeing_world();
	struct sentinel_instance items[2];
	struct view *v;
	struct view_context c;
	char *text;

	(void)state;
	items[0] = shown_instance("10.0.0.2", "10.0.0.2", 6379, SFLAG_SLAVE);
	items[1] = shown_instance("10.0.0.3", "10.0.0.3", 6379, SFLAG_SLAVE | SFLAG_S_DOWN);
	for (int i = 0; i < 2; i++) {
		items[i].priority = 100;
	}
	listed(&w, ASK_SENTINEL_REPLICAS, id_of(&w, "10.0.0.9", 26380), "mymaster", items, 2);
	for (int width = 44; width <= 80; width += 36) {
		text = draw_fresh(&topology_view, &w, "", 24, width);
		assert_has(text, "Sentinels prefer different replicas");
		free(text);
	}
	text = draw_fresh(&agreement_view, &w, "", 40, 80);
	assert_has(text, "next: the Sentinels prefer different replicas");
	assert_has(text, "10.0.0.9:26380 would promote 10.0.0.2");
	free(text);
	v = view_new(&node_view);
	c = context(&w);
	c.node_id = id_of(&w, "10.0.0.3", 6379);
	text = draw_view(v, &c, 60, 160, false);
	assert_has(text, "2 of 3 Sentinels would promote it");
	assert_has(text, "excluded by 1 of 3 Sentinels: down");
	free(text);
	view_free(v);
	model_free(w.m);
}

static void test_a_setting_is_no_split(void **state)
{
	struct world w = agreeing_world();
	char *text;

	(void)state;
	says_otherwise(&w, 2, "10.0.0.1", 3);
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_lacks(text, "SPLIT");
	assert_has(text, "10.0.0.9:26381 disagrees for");
	assert_has(text, "quorum 3 (most report 2)");
	assert_has(text, "≠3");
	free(text);
	model_free(w.m);
}

/* After a failover, a list that was polled during the election still has a vote. */
static void test_a_vote_is_no_disagreement(void **state)
{
	struct world w = agreeing_world();
	char *text;

	(void)state;
	for (int s = 0; s < 3; s++) {
		struct sentinel_instance peers[2];

		for (int p = 0; p < 2; p++) {
			peers[p] = shown_instance("peer", "10.0.0.9", 26379 + (s + p + 1) % 3, SFLAG_SENTINEL);
			peers[p].voted_leader_epoch = 3;
			snprintf(peers[p].voted_leader, sizeof(peers[p].voted_leader), "%s",
				 peers[p].addr.port == 26381 ? "?" : "abcdef12");
		}
		listed(&w, ASK_SENTINEL_SENTINELS, id_of(&w, "10.0.0.9", 26379 + s), "mymaster", peers, 2);
	}
	says_otherwise(&w, 2, "10.0.0.1", 2);
	text = draw_fresh(&agreement_view, &w, "", 40, 120);
	assert_has(text, "abcdef12 in epoch 3");
	assert_has(text, "nobody");
	assert_lacks(text, "≠nobody");
	assert_lacks(text, "vote nobody");
	free(text);
	model_free(w.m);
}

static void test_silent_ones_are_old(void **state)
{
	struct world w = agreeing_world();
	char *text;

	(void)state;
	for (int s = 1; s < 3; s++)
		link_state(&w, id_of(&w, "10.0.0.9", 26379 + s), LINK_SILENT, "no reply");
	ckquorum(&w, false, "NOQUORUM 1 usable Sentinels. Not enough available Sentinels");
	w.now += 12000;
	model_tick(w.m, w.now, WALL);
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_has(text, "NO automatic failover");
	assert_has(text, "voters     1 of 3 Sentinels up, 2 needed");
	assert_has(text, "10.0.0.9:26380 last answered");
	assert_has(text, "1 of 3 Sentinels up");
	free(text);
	text = draw_fresh(&topology_view, &w, "", 24, 80);
	assert_has(line_with(text, "mymaster"), "NO automatic failover");
	assert_has(text, "1 of 3 Sentinels");
	free(text);
	model_free(w.m);
}

static void test_quorum_above_the_sentinels(void **state)
{
	struct world w = agreeing_world();

	(void)state;
	for (int sentinel = 0; sentinel < 3; sentinel++)
		says_otherwise(&w, sentinel, "10.0.0.1", 4);
	char *text = draw_fresh(&topology_view, &w, "", 20, 120);

	assert_has(line_with(text, "mymaster"), "quorum 4, but only 3 Sentinels");
	assert_has(line_with(text, "mymaster"), "NO automatic failover if it fails");
	free(text);
	world_end(&w);
}

/* Returns how often the status line and the Topology pane name the candidate. */
static int count_candidate(struct world *w, int width)
{
	struct shown_status status = {0};
	struct view_context c = context(w);

	c.status = &status;
	c.dashboard = true;
	char *text = draw_dashboard(&c, 24, width, false, "candidate");
	int count = (strstr(text, "If it fails, 10.0.0.") != NULL) + (strstr(text, "candidate") != NULL);

	free(text);
	return count;
}

/* Lets the replicas be in sync, and the one with the best priority report these further lines. */
static void best_replica_says(struct world *w, const char *more)
{
	char lines[300];

	snprintf(lines, sizeof(lines), LINK_OK "%s", more);
	for (int i = 0; i < 30; i++) {
		w->now += 1000;
		data_nodes_say(w, 6000000 + w->now, 0);
		shown_replica(w, id_of(w, "10.0.0.3", 6379), "standalone", 3, "10.0.0.1", 6379,
			      6000000 + w->now, lines);
		sentinels_say(w, 0);
		all_list_replicas(w);
		model_tick(w->m, w->now, WALL);
	}
}

static void test_the_candidate_is_named_once(void **state)
{
	struct world w = agreeing_world();

	(void)state;
	best_replica_says(&w, "");
	for (int width = 42; width <= 130; width++)
		assert_int_equal(count_candidate(&w, width), 1);
	best_replica_says(&w, "maxclients:400\r\nconnected_clients:383\r\n");
	for (int width = 60; width <= 130; width++)
		assert_int_equal(count_candidate(&w, width), 1);
	model_free(w.m);
}

static void test_head_of_the_tree(void **state)
{
	struct world w = agreeing_world();
	char *text;

	(void)state;
	text = draw_fresh(&topology_view, &w, "", 20, 80);
	assert_has(line_with(text, "mymaster"), "quorum 2 (3 Sentinels)  ckquorum ok  failover ok");
	assert_lacks(line_with(text, "mymaster"), "10.0.0.3");
	assert_has(line_with(text, "─● 10.0.0.3"), "up, candidate");
	assert_lacks(line_with(text, "─◐ 10.0.0.4"), "candidate");
	free(text);
	/* As narrow as on the dashboard of 80 columns. */
	text = draw_fresh(&topology_view, &w, "", 12, 44);
	assert_has(line_with(text, "mymaster"), "failover ok");
	free(text);
	/* With less memory than its data needs it would be no master for its clients. */
	infof(&w, id_of(&w, "10.0.0.3", 6379),
	      SERVER "role:slave\r\nmaster_host:10.0.0.1\r\nmaster_port:6379\r\n" LINK_OK
		     "slave_repl_offset:8999\r\nslave_priority:50\r\nused_memory:34000000\r\n"
		     "maxmemory:20000000\r\nmaxmemory_policy:noeviction\r\n",
	      "standalone", 3, 2, 17);
	text = draw_fresh(&topology_view, &w, "", 20, 80);
	assert_has(line_with(text, "mymaster"), "10.0.0.3 would refuse writes if the master fails");
	free(text);
	text = draw_fresh(&topology_view, &w, "", 12, 40);
	assert_has(line_with(text, "mymaster"), "next would refuse writes");
	free(text);
	model_free(w.m);
}

static void keys(struct view *v, const struct view_context *c, enum command cmd, int times)
{
	for (int i = 0; i < times; i++)
		v->ops->act(v, c, cmd);
	if (v->stale)
		v->ops->rebuild(v, c);
}

static void test_enter_opens_a_sentinel(void **state)
{
	struct world w = agreeing_world();
	struct view_context c = context(&w);
	struct view *v = view_new(&agreement_view);
	struct selection s = {0};

	(void)state;
	free(draw_view(v, &c, 24, 80, false));
	keys(v, &c, CMD_DOWN, 10); /* into the table, whose columns are Sentinels here */
	keys(v, &c, CMD_RIGHT, 1);
	v->ops->selection(v, &s);
	assert_int_equal(s.node_id, id_of(&w, "10.0.0.9", 26380));
	assert_int_not_equal(s.group_id, 0);
	assert_int_equal(v->ops->act(v, &c, CMD_ENTER), EFFECT_OPEN_NODE);
	view_free(v);
	model_free(w.m);
}

/* What appears above the selected row must be seen by who looks at the top. */
static void test_news_come_first(void **state)
{
	struct world w = agreeing_world();
	struct view_context c = context(&w);
	struct view *v = view_new(&agreement_view);
	char *text;

	(void)state;
	free(draw_view(v, &c, 20, 80, false));
	keys(v, &c, CMD_DOWN, 2);
	says_otherwise(&w, 1, "10.0.0.2", 2);
	c = context(&w);
	v->stale = true;
	text = draw_view(v, &c, 20, 80, false);
	assert_has(text, "SPLIT BRAIN");
	free(text);
	view_free(v);
	model_free(w.m);
}

static void test_filter(void **state)
{
	struct world w = agreeing_world();
	char *text;

	(void)state;
	text = draw_fresh(&agreement_view, &w, "quorum", 24, 80);
	assert_has(text, "quorum ");
	assert_lacks(text, "parallel-syncs");
	free(text);
	text = draw_fresh(&agreement_view, &w, "no such thing", 24, 80);
	assert_has(text, "nothing matches the filter");
	free(text);
	model_free(w.m);
}

static void one_says(struct world *w, int node, struct cluster_info_facts facts)
{
	struct observation o = observe(w, ASK_CLUSTER_INFO, id_of(w, "127.0.0.1", 7000 + node));

	o.u.cluster_info = &facts;
	model_apply(w->m, &o);
	w->now += 1000;
	model_tick(w->m, w->now, WALL);
}

static void test_cluster(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	char *text;

	(void)state;
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_has(text, "all 6 nodes agree");
	assert_lacks(text, "≠");
	assert_has(text, "Can each shard fail over?");
	free(text);
	one_says(&w, 4, (struct cluster_info_facts){false, 16384, 10923, 0, 5461, 6, 3, 5, 5, 0, 0, 0, 0, 0, 0, 0, 0});
	text = draw_fresh(&agreement_view, &w, "", 30, 100);
	assert_has(text, "1 of 6 nodes disagree with the others");
	assert_has(text, "7004 disagrees on the cluster state: fail, but most report ok");
	assert_has(text, "7004 disagrees on the cluster epoch: 5, but most report 6");
	assert_has(text, "≠fail");
	free(text);
	one_says(&w, 4, (struct cluster_info_facts){true, 16384, 16384, 0, 0, 6, 3, 6, 6, 0, 0, 0, 0, 0, 0, 0, 0});
	text = draw_fresh(&agreement_view, &w, "", 24, 80);
	assert_has(text, "all 6 nodes agree");
	free(text);
	model_free(w.m);
}

static void test_every_size(void **state)
{
	struct world w = agreeing_world(), cl = shown_cluster("master", " 5461-10922", true);
	struct world empty = {model_new(10), T0, 0};

	(void)state;
	says_otherwise(&w, 1, "10.0.0.2", 3);
	for (size_t i = 0; i < SIZES; i++)
		for (int ascii = 0; ascii < 2; ascii++) {
			const struct world *worlds[] = {&w, &cl, &empty};

			for (size_t k = 0; k < 3; k++) {
				struct view_context c = context(worlds[k]);
				struct view *v = view_new(&agreement_view);
				char *text = draw_view(v, &c, sizes[i][0], sizes[i][1], ascii);

				if (ascii)
					for (const char *s = text; *s; s++)
						assert_true((unsigned char)*s < 0x80);
				free(text);
				/* Another size, and every line of it. */
				free(draw_view(v, &c, 24, 100, ascii));
				keys(v, &c, CMD_BOTTOM, 1);
				free(draw_view(v, &c, sizes[i][0], sizes[i][1], ascii));
				keys(v, &c, CMD_RIGHT, 30);
				keys(v, &c, CMD_ENTER, 1);
				free(draw_view(v, &c, sizes[i][0], sizes[i][1], ascii));
				keys(v, &c, CMD_LEFT, 30);
				view_free(v);
			}
		}
	model_free(w.m);
	model_free(cl.m);
	model_free(empty.m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_all_agree),
	    cmocka_unit_test(test_split_brain_comes_first),
	    cmocka_unit_test(test_second_master_is_no_replica),
	    cmocka_unit_test(test_switching_is_said),
	    cmocka_unit_test(test_running_is_one_verdict),
	    cmocka_unit_test(test_sentinels_differ),
	    cmocka_unit_test(test_a_setting_is_no_split),
	    cmocka_unit_test(test_a_vote_is_no_disagreement),
	    cmocka_unit_test(test_silent_ones_are_old),
	    cmocka_unit_test(test_the_candidate_is_named_once),
	    cmocka_unit_test(test_head_of_the_tree),
	    cmocka_unit_test(test_quorum_above_the_sentinels),
	    cmocka_unit_test(test_enter_opens_a_sentinel),
	    cmocka_unit_test(test_news_come_first),
	    cmocka_unit_test(test_filter),
	    cmocka_unit_test(test_cluster),
	    cmocka_unit_test(test_every_size),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
