/* Which Sentinels form one deployment, and what the plan says, in every order of their replies. */
#include "config.h"

#include "model/sentinel/sides.h"
#include "model/store.h"
#include "tests/unit/helpers/plan_steps.h"
#include "tests/unit/helpers/told.h"

#define SENTINELS_MAX 4
#define LOST_MS       60000

struct entry {
	int port, id;
	bool is_down;
};

struct sentinel {
	int port, id, master, epoch, uptime_s;
	struct entry replicas[2], peers[2];
};

/* The first two Sentinels are the targets. */
struct scene {
	struct sentinel sentinels[SENTINELS_MAX];
	void (*check)(struct world *w);
	bool has_sections;
	enum model_rules old_rules; /* of a recording; 0: none */
};

enum turn { REPLY_IDENTITY, REPLY_MASTERS, REPLY_REPLICAS, REPLY_PEERS, REPLY_COUNT };

static const struct node *find(const struct world *w, int port)
{
	const struct node *n;

	for (size_t cursor = 0; (n = model_next_node(w->m, &cursor));)
		if (node_dial(n)->port == port)
			return n;
	return NULL;
}

static size_t count_of(const struct entry *entries)
{
	return (size_t)(entries[0].port != 0) + (entries[1].port != 0);
}

static void send_list(struct world *w, uint32_t id, enum question q, const struct entry *entries)
{
	struct sentinel_instance items[2];

	for (size_t i = 0; i < count_of(entries); i++) {
		items[i] = instance("entry", entries[i].port,
				    q == ASK_SENTINEL_REPLICAS ? SFLAG_SLAVE : SFLAG_SENTINEL);
		if (entries[i].id != 0)
			snprintf(items[i].run_id, ID_BYTES, "%040d", entries[i].id);
		if (entries[i].is_down) {
			items[i].flags |= SFLAG_S_DOWN | SFLAG_DISCONNECTED;
			items[i].last_ok_ping_reply_ms = LOST_MS;
		}
	}
	listed(w, q, id, "mymaster", items, count_of(entries));
}

static void send_reply(struct world *w, const struct sentinel *s, enum turn reply)
{
	const struct node *n = find(w, s->port);
	struct sentinel_instance master = instance("mymaster", s->master, SFLAG_MASTER);
	char myid[ID_BYTES];

	if (!n)
		return;
	w->now++;
	struct observation o = observe(w, ASK_SENTINEL_MYID, n->id);

	switch (reply) {
	case REPLY_IDENTITY:
		if (n->link.state != LINK_UP)
			link_state(w, o.node_id, LINK_UP, NULL);
		infof(w, o.node_id, INFO_HEAD "uptime_in_seconds:%d\r\n", "sentinel", s->port,
		      s->uptime_s);
		snprintf(myid, sizeof(myid), "%040d", s->id);
		o.u.myid = myid;
		apply(w, &o);
		break;
	case REPLY_MASTERS:
		master.config_epoch = s->epoch;
		master.num_slaves = (int64_t)count_of(s->replicas);
		master.num_other_sentinels = (int64_t)count_of(s->peers);
		listed(w, ASK_SENTINEL_MASTERS, n->id, NULL, &master, 1);
		break;
	case REPLY_REPLICAS:
		send_list(w, n->id, ASK_SENTINEL_REPLICAS, s->replicas);
		break;
	default:
		send_list(w, n->id, ASK_SENTINEL_SENTINELS, s->peers);
	}
}

#define INFO_DATA                                                                                  \
	"uptime_in_seconds:30\r\nmaster_replid:%040d\r\nmaster_repl_offset:100\r\n"                \
	"# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n"

static void poll_data_node(struct world *w, struct entry e, int master)
{
	const struct node *n = find(w, e.port);
	int keys = master % 100 * 1000;

	if (!n || n->link.since_ms != 0)
		return;
	link_state(w, n->id, e.is_down ? LINK_FAILED : LINK_UP, "timeout");
	if (e.port == master)
		infof(w, n->id, INFO_HEAD "role:master\r\n" INFO_DATA, "standalone", e.port, master,
		      keys);
	else if (!e.is_down)
		infof(w, n->id,
		      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:%d\r\n"
				"slave_repl_offset:100\r\n" INFO_LINKED INFO_DATA,
		      "standalone", e.port, master, master, keys);
}

static void poll_data_nodes(struct world *w, const struct sentinel *s)
{
	poll_data_node(w, (struct entry){.port = s->master}, s->master);
	for (size_t i = 0; i < count_of(s->replicas); i++)
		poll_data_node(w, s->replicas[i], s->master);
}

static void poll_sentinel(struct world *w, const struct sentinel *s)
{
	for (enum turn reply = 0; reply < REPLY_COUNT; reply++)
		send_reply(w, s, reply);
}

static void add_target(struct world *w, const struct scene *scene, unsigned index)
{
	struct target_facts t = {.addr = at_host(HOST, scene->sentinels[index].port)};
	struct observation o = observe(w, ASK_TARGET, 0);

	if (scene->has_sections) {
		t.profile = index;
		t.name = index == 0 ? "production" : "staging";
	}
	o.u.target = &t;
	apply(w, &o);
}

static void poll_discovered(struct world *w, const struct scene *scene)
{
	for (size_t i = 0; i < SENTINELS_MAX && scene->sentinels[i].port != 0; i++) {
		const struct node *n = find(w, scene->sentinels[i].port);

		if (i >= 2 && n && n->masters_at_ms == 0)
			poll_sentinel(w, &scene->sentinels[i]);
		poll_data_nodes(w, &scene->sentinels[i]);
	}
}

/* Each bit of `order` selects the target that replies next. As in --once, it is polled only once. */
static void play(const struct scene *scene, unsigned order, unsigned first, bool others_are_fast)
{
	struct world w = world_new();
	enum turn next[2] = {REPLY_IDENTITY, REPLY_IDENTITY};

	if (scene->old_rules != 0)
		w.m->rules = scene->old_rules;
	add_target(&w, scene, first);
	add_target(&w, scene, !first);
	for (int i = 0; i < 2 * REPLY_COUNT; i++, order >>= 1) {
		send_reply(&w, &scene->sentinels[order & 1], next[order & 1]++);
		if (others_are_fast)
			poll_discovered(&w, scene);
	}
	poll_discovered(&w, scene);
	scene->check(&w);
	world_end(&w);
}

static void in_every_order(const struct scene *scene)
{
	for (unsigned order = 0; order < 1U << 2 * REPLY_COUNT; order++) {
		if (__builtin_popcount(order) != REPLY_COUNT)
			continue;
		for (unsigned variant = 0; variant < 4; variant++)
			play(scene, order, variant & 1, variant & 2);
	}
}

/* --- scenes ----------------------------------------------------------------------------------- */

/* The master 21001 and the Sentinel 26001 have returned as 21004 and 26004. */
static struct scene returned_pod(void (*check)(struct world *w))
{
	const struct entry old = {21001, 0, true}, replica = {21003, 21003, false};
	const struct entry moved = {26001, 1, true};

	return (struct scene){
	    .check = check,
	    .sentinels = {{26002, 2, 21002, 1, 900, {old, replica}, {moved, {26003, 3, false}}},
			  {.port = 26004, .id = 1, .master = 21004, .uptime_s = 30},
			  {26003, 3, 21002, 1, 900, {old, replica}, {moved, {26002, 2, false}}}}};
}

/* Two complete deployments. The Sentinels of the first have the ids 1 and 2, the others a and b. */
static struct scene two_deployments(int a, int b, void (*check)(struct world *w))
{
	const struct entry ours = {21002, 21002, false}, theirs = {21012, 21012, false};

	return (struct scene){
	    .check = check,
	    .sentinels = {{26001, 1, 21001, 1, 900, {ours}, {{26002, 2, false}}},
			  {26011, a, 21011, 0, 30, {theirs}, {{26012, b, false}}},
			  {26002, 2, 21001, 1, 900, {ours}, {{26001, 1, false}}},
			  {26012, b, 21011, 0, 30, {theirs}, {{26011, a, false}}}}};
}

static void assert_split_brain(struct world *w)
{
	assert_string_equal(line_of(w).state, "SPLIT BRAIN");
	assert_int_equal(model_failover_count(w->m), 0);
	assert_int_equal(events_of(w, EVENT_DATA_LOST), 0);
}

static void answer_saved(struct world *w, int port)
{
	apply_local_facts(w, ASK_ANSWER, id_at(w, port),
			  (union local_facts){.answer = {ANSWER_SAVED, "operator"}});
}

static void check_demotion(struct world *w)
{
	assert_split_brain(w);
	assert_int_equal(node_at(w, 26004)->addr.port, 26004);
	assert_int_equal(node_count(w), 7);
	assert_int_equal(master_port(w, group_of(w, 21004)), 21002);
	/* The old address may still have a server, whose data redoubt has never seen. */
	assert_has(line_of(w).todo, "back up 21001 and 21004");
	answer_saved(w, 21001);
	assert_has(line_of(w).todo, "stop writes to 21004");
	answer_saved(w, 21004);
	assert_has(line_of(w).todo, "make 21004 a replica");
}

static void a_returned_master_is_backed_up_and_demoted(void **state)
{
	struct scene scene = returned_pod(check_demotion);

	(void)state;
	in_every_order(&scene);
}

#define INFO_WRITTEN                                                                               \
	"uptime_in_seconds:%d\r\nrdb_changes_since_last_save:%d\r\nsync_full:0\r\n"                \
	"sync_partial_ok:0\r\nmaster_replid:%040d\r\nmaster_repl_offset:100\r\n"                   \
	"# Keyspace\r\ndb0:keys=4000,expires=0,avg_ttl=0\r\n"

static void check_loss(struct world *w)
{
	for (int i = 1; i <= 3; i++) {
		w->now += 1000;
		infof(w, id_at(w, 21002),
		      INFO_HEAD "role:master\r\nsecond_repl_offset:50\r\n" INFO_WRITTEN,
		      "standalone", 21002, 900 + i, 0, 21002);
		infof(w, id_at(w, 21004), INFO_HEAD "role:master\r\n" INFO_WRITTEN, "standalone",
		      21004, 30 + i, i, 21004);
	}
	w->now += 1000;
	infof(w, id_at(w, 21004),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST
			"\r\nmaster_port:21002\r\n" INFO_LINKED INFO_WRITTEN,
	      "standalone", 21004, 34, 3, 21002);
	message(w, 26004, "+switch-master", "mymaster " HOST " 21004 " HOST " 21002");
	assert_int_equal(model_failover_count(w->m), 0);
	assert_int_equal(group_of(w, 21002)->loss.record.verdict, VERDICT_LOST);
	assert_true(group_of(w, 21002)->loss.record.is_after_return);
}

static void its_demotion_loses_only_its_new_writes(void **state)
{
	struct scene scene = returned_pod(check_loss);

	(void)state;
	play(&scene, (1U << REPLY_COUNT) - 1, 0, false);
}

static void check_after_move(struct world *w)
{
	const struct scene later = returned_pod(NULL);

	link_lost(w, 26001);
	for (size_t i = 0; i < 6; i++)
		poll_sentinel(w, &later.sentinels[i % 3]);
	check_demotion(w);
}

static void a_quick_move_is_no_copy(void **state)
{
	struct scene scene = returned_pod(check_after_move);

	(void)state;
	scene.sentinels[0].peers[0].is_down = false;
	scene.sentinels[2].peers[0].is_down = false;
	in_every_order(&scene);
}

static void check_decision(struct world *w)
{
	assert_split_brain(w);
	assert_has(line_of(w).todo, "decide whether 21004");
	assert_lacks(printed_plan(w), "REPLICAOF");
	answer_saved(w, 21004);
	assert_has(line_of(w).todo, "point all Sentinels at 21002");
	assert_has(printed_plan(w), "-p 26004 PUBLISH");
}

static void check_apart(struct world *w)
{
	assert_int_equal(model_deployment_count(w->m), 2);
	assert_int_equal(node_count(w), 8);
}

static void a_sentinel_that_ran_beside_its_original_is_a_copy(void **state)
{
	struct scene scene = returned_pod(check_apart);

	(void)state;
	scene.sentinels[1].uptime_s = 900;
	in_every_order(&scene);
}

static void a_loss_of_unknown_age_needs_a_decision(void **state)
{
	struct scene scene = returned_pod(check_decision);

	(void)state;
	scene.sentinels[0].uptime_s = scene.sentinels[2].uptime_s = LOST_MS / 1000;
	scene.sentinels[1].uptime_s = 900;
	in_every_order(&scene);
}

static void equal_epochs_need_a_decision(void **state)
{
	struct scene scene = returned_pod(check_decision);

	(void)state;
	scene.sentinels[1].epoch = 1;
	in_every_order(&scene);
}

/* The group is that of the first target, whatever happens in the other deployment. */
static void check_copied_id(struct world *w)
{
	int ours = id_at(w, 26001) < id_at(w, 26011) ? 0 : 10, theirs = 10 - ours;
	const struct group *g = group_of(w, 21001 + ours);

	assert_split_brain(w);
	assert_int_equal(node_count(w), 8);
	assert_int_equal(g->member_count, 2);
	assert_int_equal(group_sentinels_known(w->m, g), 2);
	answer_saved(w, 21001 + theirs);
	link_lost(w, 21002 + theirs);
	assert_int_equal(plan_in(w)->step_count, 1);
	assert_has(line_of(w).todo, "its own id");
	masters(w, 26001 + theirs, 21002 + theirs, 9, 0);
	assert_int_equal(master_port(w, g), 21001 + ours);
}

static void a_copied_id_in_a_recording_warrants_no_demotion(void **state)
{
	static const int ids[][2] = {{1, 2}, {2, 1}, {1, 12}, {2, 12}, {11, 2}};

	(void)state;
	for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++) {
		struct scene scene = two_deployments(ids[i][0], ids[i][1], check_copied_id);

		scene.old_rules = RULES_1_6;
		in_every_order(&scene);
	}
}

static void a_shared_replica_joins_deployments(void **state)
{
	struct scene scene = two_deployments(11, 12, assert_split_brain);

	(void)state;
	scene.sentinels[0].replicas[1] = (struct entry){21003, 0, true};
	scene.sentinels[1].replicas[1] = scene.sentinels[0].replicas[1];
	in_every_order(&scene);
}

static size_t count_notes(const struct world *w)
{
	size_t notes = 0;
	struct headline h;
	struct verdict v;

	assert_int_equal(model_deployment_count(w->m), 2);
	FOR_EACH_DEPLOYMENT(d, w->m) {
		health_deployment(w->m, d, w->now, &v);
		headline_of_row(w->m, d, &v, w->now, &h);
		assert_int_equal(v.health, HEALTH_OK);
		notes += strstr(h.text, "may be one") || strstr(h.note, "may be one");
	}
	return notes;
}

static void check_noted(struct world *w)
{
	assert_int_equal(count_notes(w), 2);
}

static void check_not_noted(struct world *w)
{
	assert_int_equal(count_notes(w), 0);
}

static void a_shared_name_is_only_noted(void **state)
{
	struct scene scene = two_deployments(11, 12, check_noted);

	(void)state;
	in_every_order(&scene);
}

static void configured_deployments_stay_apart(void **state)
{
	struct scene scene = two_deployments(1, 2, check_not_noted);

	(void)state;
	scene.has_sections = true;
	in_every_order(&scene);
}

static void cloned_environments_stay_apart(void **state)
{
	static const int ids[][2] = {{1, 2}, {2, 1}, {1, 12}, {2, 12}, {11, 2}};

	(void)state;
	for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++) {
		struct scene scene = two_deployments(ids[i][0], ids[i][1], check_noted);

		in_every_order(&scene);
	}
}

static void check_two_deployments(struct world *w)
{
	assert_int_equal(model_deployment_count(w->m), 2);
}

static void a_clone_is_not_the_lost_host_of_its_original(void **state)
{
	struct scene scene = returned_pod(check_two_deployments);

	(void)state;
	scene.sentinels[1].peers[0] = (struct entry){26005, 2, false};
	scene.sentinels[3] = (struct sentinel){
	    .port = 26005, .id = 2, .master = 21004, .uptime_s = 30, .peers = {{26004, 1, false}}};
	in_every_order(&scene);
}

static void old_recordings_keep_their_nodes(void **state)
{
	struct scene scene = returned_pod(check_apart);

	(void)state;
	scene.old_rules = RULES_1_5;
	play(&scene, (1U << REPLY_COUNT) - 1, 0, false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_returned_master_is_backed_up_and_demoted),
	    cmocka_unit_test(a_sentinel_that_ran_beside_its_original_is_a_copy),
	    cmocka_unit_test(a_loss_of_unknown_age_needs_a_decision),
	    cmocka_unit_test(cloned_environments_stay_apart),
	    cmocka_unit_test(a_clone_is_not_the_lost_host_of_its_original),
	    cmocka_unit_test(its_demotion_loses_only_its_new_writes),
	    cmocka_unit_test(a_quick_move_is_no_copy),
	    cmocka_unit_test(equal_epochs_need_a_decision),
	    cmocka_unit_test(a_copied_id_in_a_recording_warrants_no_demotion),
	    cmocka_unit_test(a_shared_replica_joins_deployments),
	    cmocka_unit_test(a_shared_name_is_only_noted),
	    cmocka_unit_test(configured_deployments_stay_apart),
	    cmocka_unit_test(old_recordings_keep_their_nodes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
