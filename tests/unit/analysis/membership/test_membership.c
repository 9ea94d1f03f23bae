/* Who leaves a deployment, who stays, and what is missed afterwards. */
#include "config.h"

#include "analysis/membership/membership.h"
#include "tests/unit/helpers/members.h"
#include "tests/unit/helpers/told.h"
#include "tests/unit/helpers/plan_steps.h"

#include "analysis/alert/active_alert.h"
#include "analysis/replication/redundancy.h"
#include "io/recording/keyframe.h"
#include "model/history/history_import.h"
#include "model/history/import_copies.h"
#include "model/retired_targets.h"
#include "model/store.h"

enum { SERVERS = 4, SETTLE_S = 8, LONG_S = 90 };

/* Data nodes from port 21001, and Sentinels from 26001. All running Sentinels have the same lists. */
struct site {
	struct world w;
	struct {
		bool runs, is_listed;
		int source, history, keys; /* a master is its own source */
	} nodes[SERVERS];
	struct {
		bool runs, is_listed;
	} sentinels[SERVERS];
	const char *name; /* NULL: nothing is monitored */
	int master, epoch, quorum;
	bool lacks_password; /* of the data nodes */
};

static bool is_member(const struct world *w, int port)
{
	return find_at(w, HOST, port) != NULL;
}

static bool connect_to(struct world *w, int port, bool runs)
{
	if (!is_member(w, port))
		return false;
	if (!runs)
		link_refused(w, port);
	else if (!node_is_connected(node_at(w, port)))
		link_up(w, port);
	return runs;
}

static void poll_node(struct site *s, int i)
{
	struct buf role = BUF_INIT;
	int source = s->nodes[i].source;

	if (s->lacks_password && s->nodes[i].runs) {
		link_state(&s->w, id_at(&s->w, 21001 + i), LINK_AUTH_ERROR, "NOAUTH");
		return;
	}
	if (!connect_to(&s->w, 21001 + i, s->nodes[i].runs))
		return;
	if (source == i)
		buf_addstr(&role, "role:master\r\n");
	else
		buf_addf(&role,
			 "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:%d\r\n" INFO_LINKED
			 "slave_repl_offset:50\r\n",
			 21001 + source);
	for (int k = 0, count = 0; k < SERVERS; k++)
		if (k != i && s->nodes[k].runs && s->nodes[k].source == i)
			buf_addf(&role,
				 "slave%d:ip=" HOST ",port=%d,state=online,offset=50,lag=0\r\n",
				 count++, 21001 + k);
	infof(&s->w, id_at(&s->w, 21001 + i),
	      INFO_HEAD "# Replication\r\n%smaster_replid:%d%039d\r\nmaster_repl_offset:50\r\n"
			"# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
	      "standalone", 21001 + i, buf_str(&role), s->nodes[source].history, 0,
	      s->nodes[source].keys);
	buf_free(&role);
}

static struct sentinel_instance entry(const char *name, int port, uint32_t flags, bool runs)
{
	struct sentinel_instance f = instance(name, port, flags | (runs ? 0 : SFLAG_S_DOWN));

	snprintf(f.run_id, ID_BYTES, "%040d", port);
	return f;
}

static void poll_sentinel(struct site *s, int i)
{
	struct sentinel_instance nodes[SERVERS], others[SERVERS];
	struct sentinel_instance master = entry(s->name ? s->name : "", 21001 + s->master,
						SFLAG_MASTER, s->nodes[s->master].runs);

	if (!connect_to(&s->w, 26001 + i, s->sentinels[i].runs))
		return;
	master.num_slaves = master.num_other_sentinels = 0;
	master.config_epoch = s->epoch;
	master.quorum = s->quorum;
	for (int k = 0; k < SERVERS; k++) {
		if (k != s->master && s->nodes[k].is_listed)
			nodes[master.num_slaves++] =
			    entry("r", 21001 + k, SFLAG_SLAVE, s->nodes[k].runs);
		if (k != i && s->sentinels[k].is_listed)
			others[master.num_other_sentinels++] =
			    entry("s", 26001 + k, SFLAG_SENTINEL, s->sentinels[k].runs);
	}
	uint32_t id = id_at(&s->w, 26001 + i);

	info_sentinel(&s->w, id, 26001 + i);
	listed(&s->w, ASK_SENTINEL_MASTERS, id, NULL, &master, s->name != NULL);
	listed(&s->w, ASK_SENTINEL_REPLICAS, id, s->name, nodes, (size_t)master.num_slaves);
	listed(&s->w, ASK_SENTINEL_SENTINELS, id, s->name, others,
	       (size_t)master.num_other_sentinels);
}

static void run_for(struct site *s, int seconds)
{
	while (seconds-- > 0) {
		for (int i = 0; i < SERVERS; i++)
			poll_sentinel(s, i);
		for (int i = 0; i < SERVERS; i++)
			poll_node(s, i);
		tick(&s->w, 1000);
	}
}

/* After SENTINEL RESET, the Sentinels find only the servers that run. */
static void relist(struct site *s)
{
	for (int i = 0; i < SERVERS; i++) {
		s->nodes[i].is_listed = s->nodes[i].runs && s->nodes[i].source == s->master;
		s->sentinels[i].is_listed = s->sentinels[i].runs;
	}
}

static void reset_and_run(struct site *s, int seconds)
{
	run_for(s, 2);
	relist(s);
	run_for(s, seconds);
}

static int site_start(void **state)
{
	static struct site s;

	s = (struct site){.w = world_new(), .name = "cache", .epoch = 7, .quorum = 2};
	for (int i = 0; i < SERVERS; i++) {
		s.nodes[i].runs = s.sentinels[i].runs = i < 3;
		s.nodes[i].history = 1;
		s.nodes[i].keys = 500;
	}
	relist(&s);
	target(&s.w, 26001);
	run_for(&s, 4);
	*state = &s;
	return 0;
}

static int site_end(void **state)
{
	return world_end(&((struct site *)*state)->w);
}

static void add_alert(void *owner, const struct active_alert *alert)
{
	if (active_alert_is_real(alert))
		text_append(owner, SENTENCE_BYTES, "%s ", alert->fault.name);
}

static const char *alerts_of(const struct world *w)
{
	static char names[SENTENCE_BYTES];

	names[0] = '\0';
	FOR_EACH_DEPLOYMENT(d, w->m)
		active_alerts_each(w->m, d, w->now, add_alert, names);
	return names;
}

/* --- Sentinels -------------------------------------------------------------------------------- */

static void replaced_target_leaves_and_can_return(void **state)
{
	struct site *s = *state;
	uint32_t id = id_at(&s->w, 26001);
	struct buf frame = BUF_INIT;

	s->sentinels[3].runs = true;
	reset_and_run(s, 2);
	s->sentinels[0].runs = false;
	run_for(s, LONG_S);
	assert_string_equal(alerts_of(&s->w), "down ");
	reset_and_run(s, SETTLE_S);
	assert_false(is_member(&s->w, 26001));
	assert_string_equal(alerts_of(&s->w), "");

	model_save(s->w.m, &frame);
	model_free(s->w.m);
	s->w.m = model_load(frame.data, frame.len, NULL);
	buf_free(&frame);
	assert_non_null(retired_target_of(s->w.m, id));
	s->sentinels[0].runs = true;
	reset_and_run(s, 2);
	assert_true(node_at(&s->w, 26001)->is_target);
	assert_null(retired_target_of(s->w.m, id));
}

/* redoubt cannot reach the address that the server announces. */
static void forwarded_target_is_retried_where_the_operator_named_it(void **state)
{
	struct site *s = *state;
	const struct endpoint forwarded = at_host("gateway", 3);

	world_end(&s->w);
	s->w = world_new();
	target(&s->w, 26001);
	poll_sentinel(s, 0);
	uint32_t id = target_host(&s->w, forwarded.host, forwarded.port);

	link_state(&s->w, id, LINK_UP, NULL);
	info_replica_as(&s->w, id, "standalone", 21003, HOST, 21001, 50, INFO_LINKED);
	run_for(s, 2);
	id = find_at(&s->w, forwarded.host, forwarded.port)->id;
	assert_int_equal(model_node(s->w.m, id)->addr.port, 21003);

	s->nodes[2].runs = false;
	reset_and_run(s, SETTLE_S);
	assert_false(is_member(&s->w, 21003));
	assert_non_null(retired_target_of(s->w.m, id));
	assert_true(endpoint_equal(&retired_target_of(s->w.m, id)->addr, &forwarded));
}

static void removed_servers_are_missed_until_accepted(void **state)
{
	struct site *s = *state;

	target(&s->w, 21003);
	s->sentinels[0].runs = s->nodes[2].runs = false;
	reset_and_run(s, SETTLE_S);
	assert_int_equal(node_count(&s->w), 4);
	assert_string_equal(alerts_of(&s->w), "sentinels-missing replicas-missing ");
	apply_local_facts(&s->w, ASK_REPLICAS, id_at(&s->w, 21001),
			  (union local_facts){.replicas = {1, false}});
	assert_string_equal(alerts_of(&s->w), "");
}

static void missing_sentinel_is_logged(void **state)
{
	struct site *s = *state;

	s->sentinels[2].runs = false;
	reset_and_run(s, LONG_S);
	assert_int_equal(events_of(&s->w, EVENT_PROBLEM), 1);
	s->sentinels[3].runs = true;
	reset_and_run(s, SETTLE_S);
	assert_int_equal(events_of(&s->w, EVENT_PROBLEM_OVER), 1);
}

static void fewer_sentinels_warn_only_if_they_tolerate_fewer_failures(void **state)
{
	struct site *s = *state;

	world_end(&s->w);
	s->w = world_new();
	target(&s->w, 26001);
	s->sentinels[3].runs = s->sentinels[3].is_listed = true;
	run_for(s, LONG_S);
	s->sentinels[2].runs = false;
	reset_and_run(s, LONG_S);
	assert_false(is_member(&s->w, 26003));
	assert_string_equal(alerts_of(&s->w), "");
	s->quorum = 3;
	run_for(s, SETTLE_S);
	assert_has(alerts_of(&s->w), "sentinels-missing");
}

static void sentinels_count_replicas_that_reject_redoubt(void **state)
{
	struct site *s = *state;

	world_end(&s->w);
	s->w = world_new();
	s->lacks_password = true;
	target(&s->w, 26001);
	run_for(s, LONG_S);
	assert_null(strstr(alerts_of(&s->w), "replicas-missing"));
	s->nodes[2].runs = false;
	reset_and_run(s, LONG_S);
	assert_has(alerts_of(&s->w), "replicas-missing");
	assert_true(redundancy_can_count(s->w.m, group_of(&s->w, 21001)));
	s->nodes[0].runs = false;
	run_for(s, 2);
	assert_false(redundancy_can_count(s->w.m, group_of(&s->w, 21001)));
}

static void minority_decides_only_with_its_own_quorum(void **state)
{
	struct site *s = *state;

	s->sentinels[0].runs = s->sentinels[1].runs = s->nodes[2].runs = false;
	reset_and_run(s, LONG_S);
	assert_int_equal(node_count(&s->w), 6);
	s->quorum = 1;
	run_for(s, SETTLE_S);
	assert_int_equal(node_count(&s->w), 3);
	s->nodes[1].runs = false;
	reset_and_run(s, SETTLE_S);
	assert_has(alerts_of(&s->w), "sentinels-missing replicas-missing");
}

static void nobody_leaves_without_a_master(void **state)
{
	struct site *s = *state;

	s->sentinels[1].runs = s->nodes[0].runs = s->nodes[2].runs = false;
	reset_and_run(s, LONG_S);
	assert_int_equal(node_count(&s->w), 6);
	assert_int_equal(group_of(&s->w, 21003)->member_count, 3);
}

static void old_master_stays_until_it_is_demoted(void **state)
{
	struct site *s = *state;

	s->nodes[0].runs = false;
	run_for(s, 2);
	s->master = s->nodes[1].source = s->nodes[2].source = 1;
	s->epoch++;
	reset_and_run(s, LONG_S);
	assert_int_equal(master_port(&s->w, group_of(&s->w, 21001)), 21002);
	s->nodes[0].runs = true;
	run_for(s, LONG_S);
	assert_has(alerts_of(&s->w), "master");
	s->nodes[0].source = 1;
	reset_and_run(s, 2);
	s->nodes[0].runs = false;
	reset_and_run(s, SETTLE_S);
	assert_false(is_member(&s->w, 21001));
}

static void better_copy_stays_until_it_is_gone(void **state)
{
	struct site *s = *state;

	s->nodes[2].runs = false;
	run_for(s, 2);
	s->nodes[0].history = 2;
	s->nodes[0].keys = 0;
	reset_and_run(s, LONG_S);
	apply_local_facts(&s->w, ASK_ANSWER, id_at(&s->w, 21003),
			  (union local_facts){.answer = {ANSWER_GONE, "operator"}});
	run_for(s, 2);
	assert_false(is_member(&s->w, 21003));
}

static void renamed_master_keeps_its_replicas(void **state)
{
	struct site *s = *state;

	s->sentinels[2].runs = s->nodes[2].runs = false;
	run_for(s, 2);
	s->name = "orders";
	relist(s);
	run_for(s, SETTLE_S);
	assert_int_equal(only_deployment(&s->w)->group_count, 1);
	assert_string_equal(group_of(&s->w, 21002)->name, "orders");
	assert_string_equal(alerts_of(&s->w), "sentinels-missing replicas-missing ");
}

static void unmonitored_master_leaves_with_its_replicas(void **state)
{
	struct site *s = *state;

	s->sentinels[2].runs = s->nodes[2].runs = false;
	run_for(s, 2);
	s->name = NULL;
	run_for(s, SETTLE_S);
	assert_int_equal(only_deployment(&s->w)->group_count, 0);
	assert_int_equal(node_count(&s->w), 3);
	run_for(s, LONG_S);
	assert_int_equal(events_of(&s->w, EVENT_NODE_JOINED), 0);
}

static void unmonitored_master_is_polled_after_its_return(void **state)
{
	struct site *s = *state;

	s->nodes[0].runs = false;
	run_for(s, 2);
	s->name = NULL;
	run_for(s, 2 * SETTLE_S);
	link_up(&s->w, 21001);
	tick(&s->w, 1000);
	assert_true(is_member(&s->w, 21001));
	s->nodes[0].runs = true;
	run_for(s, 2);
	assert_true(is_member(&s->w, 21001));
	run_for(s, SETTLE_S);
	assert_false(is_member(&s->w, 21001));
}

/* SENTINEL MONITOR starts again at epoch 0. */
static void silent_sentinel_does_not_outvote_the_others(void **state)
{
	struct site *s = *state;

	s->sentinels[0].runs = false;
	run_for(s, SETTLE_S);
	s->nodes[3].runs = true;
	s->master = s->nodes[3].source = s->nodes[3].history = 3;
	s->epoch = 0;
	relist(s);
	run_for(s, 1);
	assert_int_equal(master_port(&s->w, only_deployment(&s->w)->groups[0]), 21004);
	run_for(s, SETTLE_S);
	assert_int_equal(node_count(&s->w), 3);
}

static void dead_chained_target_stays(void **state)
{
	struct site *s = *state;

	s->nodes[3].runs = true;
	s->nodes[3].source = 1;
	run_for(s, 2);
	target(&s->w, 21004);
	s->nodes[3].runs = false;
	run_for(s, LONG_S);
	assert_true(is_member(&s->w, 21004));
}

static void noquorum_is_rechecked_once_peers_return(void **state)
{
	struct site *s = *state;
	struct observation o = observe(&s->w, ASK_SENTINEL_CKQUORUM, id_at(&s->w, 26001));
	const struct group *g = group_of(&s->w, 21001);

	o.arg = s->name;
	o.u.ckquorum = &(struct ckquorum_facts){.usable = 1};
	apply(&s->w, &o);
	s->sentinels[1].runs = s->sentinels[2].runs = false;
	run_for(s, 2);
	assert_false(group_noquorum_may_be_over(s->w.m, &g->views[0]));
	link_up(&s->w, 26002);
	assert_true(group_noquorum_may_be_over(s->w.m, &g->views[0]));
}

/* --- sessions --------------------------------------------------------------------------------- */

static void restart_redoubt(struct site *s)
{
	struct model *old = s->w.m;
	int64_t wall_ms = model_wall_ms(old, s->w.now);

	s->w.m = model_new(1000);
	target(&s->w, 26001);
	target(&s->w, 26002);
	assert_true(history_import(s->w.m, old, s->w.now, wall_ms, s->w.now, wall_ms));
	model_free(old);
	run_for(s, SETTLE_S);
}

static void next_session_misses_the_sentinel_but_does_not_start_it(void **state)
{
	struct site *s = *state;

	s->sentinels[0].runs = false;
	reset_and_run(s, SETTLE_S);
	restart_redoubt(s);
	assert_has(alerts_of(&s->w), "sentinels-missing");
	const struct deployment *d = model_deployment(s->w.m, node_at(&s->w, 26001)->deployment_id);

	assert_int_equal(recovery_plan_of(s->w.m, d, s->w.now)->steps[0].form, STEP_CHECK_TARGET);
}

static void next_sessions_still_watch_an_unlisted_old_master(void **state)
{
	struct site *s = *state;

	s->nodes[0].runs = false;
	run_for(s, 2);
	s->master = s->nodes[1].source = s->nodes[2].source = 1;
	s->epoch++;
	reset_and_run(s, LONG_S);
	for (int session = 0; session < 2; session++) {
		struct model *old = s->w.m;

		s->w.m = model_new(1000);
		target(&s->w, 26001);
		assert_true(import_copies(s->w.m, old, 0, 1000));
		assert_true(history_import(s->w.m, old, s->w.now, WALL + s->w.now - T0, s->w.now,
					   WALL + s->w.now - T0));
		model_free(old);
		run_for(s, LONG_S);
		assert_int_equal(master_port(&s->w, group_of(&s->w, 21001)), 21002);
		assert_has(line_of(&s->w).todo, "start 21001");
	}
	s->nodes[0].runs = true;
	run_for(s, LONG_S);
	assert_has(alerts_of(&s->w), "master");
	s->nodes[0].source = 1;
	reset_and_run(s, 2);
	s->nodes[0].runs = false;
	reset_and_run(s, SETTLE_S);
	assert_false(is_member(&s->w, 21001));
}

static void history_of_1_5_follows_the_live_target(void **state)
{
	struct site *s = *state;

	s->w.m->rules = RULES_1_5;
	run_for(s, LONG_S);
	s->sentinels[0].runs = s->nodes[2].runs = false;
	reset_and_run(s, SETTLE_S);
	assert_true(is_member(&s->w, 21003));
	run_for(s, LONG_S);
	assert_true(is_member(&s->w, 26001));
	restart_redoubt(s);
	assert_has(alerts_of(&s->w), "replicas-missing");
}

/* --- standalone replication and clusters ------------------------------------------------------ */

static void standalone_replica_is_missed_unless_replaced(void **state)
{
	struct site *s = *state;

	world_end(&s->w);
	s->w = world_new();
	target(&s->w, 21001);
	run_for(s, 3);
	s->nodes[3].runs = true;
	run_for(s, SETTLE_S);
	s->nodes[1].runs = false;
	run_for(s, LONG_S);
	assert_string_equal(alerts_of(&s->w), "");
	s->nodes[2].runs = false;
	run_for(s, LONG_S);
	assert_string_equal(alerts_of(&s->w), "down ");
}

static void cluster_target_leaves_when_all_have_forgotten_it(void **state)
{
	struct world w = cluster_world();

	(void)state;
	target(&w, 7006);
	link_refused(&w, 7006);
	for (int second = 0; second < LONG_S; second++) {
		tick(&w, 1000);
		for (int port = 7001; port <= 7005; port++)
			report_nodes(&w, port, port == 7005 ? ",fail" : NULL);
	}
	assert_true(is_member(&w, 7006));
	for (int second = 0; second < SETTLE_S; second++) {
		tick(&w, 1000);
		all_report_nodes(&w, NULL);
		if (is_member(&w, 7006) && membership_is_ending(w.m, node_at(&w, 7006)))
			assert_has(line_of(&w).todo, "add a replica");
	}
	assert_false(is_member(&w, 7006));
	assert_has(alerts_of(&w), "replica");
	world_end(&w);
}

#define KEYS "# Keyspace\r\ndb0:keys=500,expires=0,avg_ttl=0\r\n# Replication\r\n"

static void run_without_7006(struct world *w, int seconds)
{
	while (seconds-- > 0) {
		tick(w, 1000);
		all_report_nodes(w, NULL);
	}
}

/* The replica 7006 dies. Its master either keeps the keys, or restarts without them. */
static void forgotten_cluster_node_stays_only_with_the_best_copy(void **state)
{
	(void)state;
	for (int is_wiped = 0; is_wiped <= 1; is_wiped++) {
		struct world w = cluster_world();

		info_master_as(&w, id_at(&w, 7003), "cluster", 7003, 100, KEYS);
		info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7003, 100,
				INFO_LINKED KEYS);
		link_refused(&w, 7006);
		tick(&w, 1000);
		if (is_wiped)
			infof(&w, id_at(&w, 7003),
			      INFO_HEAD "# Replication\r\nrole:master\r\nmaster_replid:2%039d\r\n"
					"master_repl_offset:0\r\n# Keyspace\r\n",
			      "cluster", 8003, 0);
		run_without_7006(&w, LONG_S);
		assert_int_equal(is_member(&w, 7006), is_wiped);
		if (is_wiped)
			apply_local_facts(&w, ASK_ANSWER, id_at(&w, 7006),
					  (union local_facts){.answer = {ANSWER_GONE, "operator"}});
		run_without_7006(&w, 2);
		assert_false(is_member(&w, 7006));
		world_end(&w);
	}
}

static void reset_target_leaves_its_shard_while_it_runs(void **state)
{
	struct world w = cluster_world();
	uint32_t id = target(&w, 7006);

	(void)state;
	infof(&w, id, INFO_HEAD "cluster_connections:10\r\nrole:slave\r\n", "cluster", 7006);
	infof(&w, id, INFO_HEAD "cluster_connections:0\r\nrole:master\r\n", "cluster", 7006);
	for (int second = 0; second < SETTLE_S; second++) {
		tick(&w, 1000);
		cluster_info(&w, 7006, false, 0);
		cluster_nodes(&w, 7006, LINE_MASTER(CID6, 7006, "myself,", "", 0, ""));
		all_report_nodes(&w, NULL);
	}
	assert_int_equal(node_at(&w, 7006)->group_id, 0);
	assert_has(alerts_of(&w), "replica");
	assert_has(alerts_of(&w), "alone");
	world_end(&w);
}

static void poll_survivor(struct world *w, int peers, const char *nodes, bool is_ok)
{
	tick(w, 1000);
	struct observation o = observe(w, ASK_CLUSTER_INFO, id_at(w, 7001));

	infof(w, o.node_id, INFO_HEAD "cluster_connections:%d\r\nrole:master\r\n", "cluster", 7001,
	      2 * peers);
	o.u.cluster_info = &(struct cluster_info_facts){
	    .state_ok = is_ok, .known_nodes = peers + 1, .slots_assigned = 5461};
	apply(w, &o);
	if (nodes)
		cluster_nodes(w, 7001, nodes);
}

/* The survivor has the lowest epoch, and knows no other node, as after CLUSTER RESET. */
static void last_master_takes_the_slots_of_forgotten_ones(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int port = 7002; port <= 7006; port++)
		link_refused(&w, port);
	poll_survivor(&w, 5, NULL, false);
	for (int second = 0; second < LONG_S; second++)
		poll_survivor(&w, 0, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460"), false);
	assert_true(only_deployment(&w)->cluster->down);
	assert_true(is_member(&w, 7002));
	poll_survivor(&w, 0, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383"), true);
	assert_false(only_deployment(&w)->cluster->down);
	assert_int_equal(only_deployment(&w)->cluster->owner_count, 1);
	world_end(&w);
}

/* Nobody else can list the survivor, which is no target. */
static void last_running_node_stays(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int port = 7001; port <= 7006; port++)
		if (port != 7002)
			link_refused(&w, port);
	for (int second = 0; second < LONG_S; second++) {
		tick(&w, 1000);
		assert_true(is_member(&w, 7002));
		info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "");
		cluster_nodes(&w, 7002,
			      LINE_MASTER(CID2, 7002, "myself,", "", 9, " 0-16383")
				  LINE_MASTER(CID1, 7001, "", ",fail", 1, ""));
	}
	world_end(&w);
}

/* The second reply follows a handover too closely to change the map. */
static void owner_without_slots_is_polled_again(void **state)
{
	struct world w = cluster_world();

	(void)state;
	tick(&w, 5000);
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, "")
			  LINE_MASTER(CID2, 7002, "", "", 2, " 0-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"));
	cluster_nodes(&w, 7003,
		      LINE_MASTER(CID3, 7003, "myself,", "", 3, "")
			  LINE_MASTER(CID2, 7002, "", "", 2, " 0-16383"));
	assert_int_equal(only_deployment(&w)->cluster->owner_count, 2);
	tick(&w, 1000);
	assert_int_equal(node_at(&w, 7003)->member->wanted_ms, w.now);
	world_end(&w);
}

static void empty_target_beside_a_cluster_is_no_outage(void **state)
{
	struct world w = cluster_world();
	struct observation o = observe(&w, ASK_CLUSTER_INFO, target(&w, 7007));

	(void)state;
	link_up(&w, 7007);
	info_master_as(&w, o.node_id, "cluster", 7007, 0, "");
	o.u.cluster_info = &(struct cluster_info_facts){.known_nodes = 1};
	apply(&w, &o);
	cluster_nodes(&w, 7007, LINE_MASTER(CID("7777"), 7007, "myself,", "", 0, ""));
	assert_string_equal(alerts_of(&w), "alone ");
	world_end(&w);
}

#define SITE_TEST(name) cmocka_unit_test_setup_teardown(name, site_start, site_end)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    SITE_TEST(replaced_target_leaves_and_can_return),
	    SITE_TEST(forwarded_target_is_retried_where_the_operator_named_it),
	    SITE_TEST(removed_servers_are_missed_until_accepted),
	    SITE_TEST(missing_sentinel_is_logged),
	    SITE_TEST(fewer_sentinels_warn_only_if_they_tolerate_fewer_failures),
	    SITE_TEST(next_sessions_still_watch_an_unlisted_old_master),
	    SITE_TEST(sentinels_count_replicas_that_reject_redoubt),
	    SITE_TEST(minority_decides_only_with_its_own_quorum),
	    SITE_TEST(nobody_leaves_without_a_master),
	    SITE_TEST(old_master_stays_until_it_is_demoted),
	    SITE_TEST(better_copy_stays_until_it_is_gone),
	    SITE_TEST(renamed_master_keeps_its_replicas),
	    SITE_TEST(unmonitored_master_leaves_with_its_replicas),
	    SITE_TEST(unmonitored_master_is_polled_after_its_return),
	    SITE_TEST(silent_sentinel_does_not_outvote_the_others),
	    SITE_TEST(dead_chained_target_stays),
	    SITE_TEST(noquorum_is_rechecked_once_peers_return),
	    SITE_TEST(next_session_misses_the_sentinel_but_does_not_start_it),
	    SITE_TEST(history_of_1_5_follows_the_live_target),
	    SITE_TEST(standalone_replica_is_missed_unless_replaced),
	    cmocka_unit_test(cluster_target_leaves_when_all_have_forgotten_it),
	    cmocka_unit_test(forgotten_cluster_node_stays_only_with_the_best_copy),
	    cmocka_unit_test(reset_target_leaves_its_shard_while_it_runs),
	    cmocka_unit_test(last_master_takes_the_slots_of_forgotten_ones),
	    cmocka_unit_test(last_running_node_stays),
	    cmocka_unit_test(owner_without_slots_is_polled_again),
	    cmocka_unit_test(empty_target_beside_a_cluster_is_no_outage),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
