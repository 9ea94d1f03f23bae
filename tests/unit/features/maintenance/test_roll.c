/* Tests the plan of a rolling restart on simulated standalone replication. tests/live/roll.sh uses
 * real servers of every deployment kind. */
#include "config.h"

#include "tests/unit/helpers/observe.h"

#include <ev.h>
#include <unistd.h>

#include "base/mem.h"
#include "features/maintenance/roll_file.h"
#include "features/maintenance/roll_peers.h"
#include "features/maintenance/roll_record.h"
#include "features/maintenance/output_roll.h"
#include "io/recording/keyframe.h"
#include "model/inventory/node_labels.h"

#define SERVERS 3

struct server {
	const char *host, *version;
	int run, priority;
	int promotions;   /* number of promotions so far; determines the replication ids */
	int master_index; /* -1: this server is the master */
	int64_t started_ms;
	bool is_down, is_syncing;
};

struct fixture {
	struct world w;
	struct server servers[SERVERS];
	struct roll_plan *plan;
	struct buf text;
};

static int port_of(int index)
{
	return 21001 + index;
}

static const struct node *node_of(const struct fixture *s, int index)
{
	return find_at(&s->w, s->servers[index].host, port_of(index));
}

static void add_replicas(const struct fixture *s, int index, struct buf *info)
{
	for (int i = 0, count = 0; i < SERVERS; i++)
		if (s->servers[i].master_index == index && !s->servers[i].is_down)
			buf_addf(info, "slave%d:ip=%s,port=%d,state=%s,offset=500,lag=0\r\n",
				 count++, s->servers[i].host, port_of(i),
				 s->servers[i].is_syncing ? "send_bulk" : "online");
}

static void reply_info(struct fixture *s, int index)
{
	const struct server *v = &s->servers[index];
	struct buf info = BUF_INIT;

	if (v->is_down || !node_of(s, index))
		return;
	if (node_of(s, index)->link.state != LINK_UP)
		link_state(&s->w, node_of(s, index)->id, LINK_UP, NULL);
	buf_addf(&info,
		 "# Server\r\nredis_version:%s\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"
		 "config_file:/etc/redis.conf\r\nuptime_in_seconds:%lld\r\n# Persistence\r\n"
		 "aof_enabled:1\r\n# Replication\r\nrole:%s\r\nmaster_replid:%040d\r\n"
		 "master_replid2:%040d\r\nmaster_repl_offset:500\r\nsecond_repl_offset:%d\r\n",
		 v->version, v->run, (long long)(s->w.now - v->started_ms) / 1000,
		 v->master_index < 0 ? "master" : "slave", v->promotions + 1, v->promotions,
		 v->promotions ? 501 : -1);
	if (v->master_index >= 0)
		buf_addf(
		    &info,
		    "master_host:%s\r\nmaster_port:%d\r\nmaster_link_status:%s\r\n"
		    "master_sync_in_progress:%d\r\nslave_repl_offset:500\r\nslave_priority:%d\r\n",
		    s->servers[v->master_index].host, port_of(v->master_index),
		    v->is_syncing ? "down" : "up", v->is_syncing, v->priority);
	add_replicas(s, index, &info);
	info_text(&s->w, node_of(s, index)->id, buf_str(&info));
	buf_free(&info);
}

static void apply_lines(struct fixture *s, const char *lines)
{
	char line[ROLL_LINE_BYTES];

	while (roll_next_line(&lines, line)) {
		union local_facts facts = {.roll = {line, false}};
		struct observation o = observe(&s->w, ASK_ROLL_LINE, node_of(s, 0)->id);

		o.u.local = &facts;
		apply(&s->w, &o);
	}
}

static void make_plan(struct fixture *s)
{
	const struct deployment *d = only_deployment(&s->w);

	roll_plan_free(s->plan);
	s->plan = roll_plan_new(s->w.m, d, d->roll, s->w.now);
}

/* Polls for four seconds, records the progress as redoubt would, and returns the plan as text. */
static const char *poll_plan(struct fixture *s)
{
	struct buf lines = BUF_INIT;

	for (int round = 0; round < 4; round++) {
		tick(&s->w, 1000);
		for (int i = 0; i < SERVERS; i++)
			reply_info(s, i);
	}
	if (!only_deployment(&s->w)->roll)
		return "";
	make_plan(s);
	roll_record_facts(s->plan, T0, false, &lines);
	apply_lines(s, buf_str(&lines));
	buf_free(&lines);
	make_plan(s);
	buf_reset(&s->text);
	output_roll_text(s->plan, NULL, WALL, &s->text);
	return buf_str(&s->text);
}

static void start_plan(struct fixture *s, const char *to, bool by_hosts)
{
	struct buf line = BUF_INIT;
	struct roll_goal goal;

	target_host(&s->w, s->servers[0].host, port_of(0));
	poll_plan(s);
	assert_true(
	    roll_goal_make(s->w.m, only_deployment(&s->w), to, 0, WALL + s->w.now - T0, &goal));
	goal.by_hosts = by_hosts;
	roll_line_goal(&goal, &line);
	apply_lines(s, buf_str(&line));
	buf_free(&line);
	poll_plan(s);
}

static void stop_node(struct fixture *s, int index)
{
	s->servers[index].is_down = true;
	link_state(&s->w, node_of(s, index)->id, LINK_LOST, "connection reset by peer");
	link_state(&s->w, node_of(s, index)->id, LINK_FAILED, "Connection refused");
}

static void restart(struct fixture *s, int index, const char *version)
{
	stop_node(s, index);
	tick(&s->w, 2000);
	s->servers[index].is_down = false;
	s->servers[index].run += 10;
	s->servers[index].version = version;
	s->servers[index].started_ms = s->w.now;
}

static void switch_master(struct fixture *s, int to)
{
	for (int i = 0; i < SERVERS; i++) {
		s->servers[i].master_index = i == to ? -1 : to;
		s->servers[i].promotions++;
	}
}

static void assert_next(const struct fixture *s, enum roll_action action, int index)
{
	if (s->plan->status != ROLL_GO || s->plan->next.action != action ||
	    s->plan->next.node != node_of(s, index))
		fail_msg("not %s of %d:\n%s", roll_action_name(action), port_of(index),
			 buf_str(&s->text));
}

static int set_up(void **state)
{
	struct fixture *s = *state = mem_alloc(sizeof(*s));
	static const char *const hosts[] = {"db1", "db2", "db3"};

	s->w = world_new();
	for (int i = 0; i < SERVERS; i++)
		s->servers[i] = (struct server){.host = hosts[i],
						.version = "7.0.15",
						.run = i + 1,
						.priority = 100,
						.master_index = i == 0 ? -1 : 0,
						.started_ms = 1000};
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *s = *state;

	roll_plan_free(s->plan);
	buf_free(&s->text);
	world_end(&s->w);
	free(s);
	return 0;
}

/* --- the order ------------------------------------------------------------------------------------ */

static void plan_restarts_replicas_before_master(void **state)
{
	struct fixture *s = *state;

	s->servers[1].priority = 10; /* a failover would promote this replica */
	start_plan(s, "8.0", false);
	assert_next(s, ROLL_RESTART, 2);
	assert_has(poll_plan(s), "on db3: install Redis 8.0, then systemctl restart redis-server");
	restart(s, 2, "8.0.6");
	assert_has(poll_plan(s), "back after 6 s");
	assert_next(s, ROLL_RESTART, 1);
	restart(s, 1, "8.0.6");
	poll_plan(s);
	assert_next(s, ROLL_SWITCHOVER, 0);
	assert_ptr_equal(s->plan->next.to, node_of(s, 1));
	switch_master(s, 1);
	assert_has(poll_plan(s), "db2:21002 would come back in its old role");
	assert_next(s, ROLL_REWRITE_CONFIG, 0);
	apply_lines(s, "file db1:21001 db2:21002\n");
	poll_plan(s);
	assert_next(s, ROLL_RESTART, 0);
	restart(s, 0, "8.0.6");
	assert_has(poll_plan(s), "all done");
	assert_int_equal(output_roll_status(s->plan), 0);
	assert_int_equal(events_of(&s->w, EVENT_ROLL), 1);
	assert_int_equal(events_of(&s->w, EVENT_ROLL_STEP), 3);
	assert_int_equal(events_of(&s->w, EVENT_ROLL_OVER), 1);
}

static void step_is_done_only_after_restart_and_sync(void **state)
{
	struct fixture *s = *state;

	start_plan(s, NULL, false);
	stop_node(s, 1);
	assert_has(poll_plan(s), "db2:21002 does not answer");
	assert_int_equal(output_roll_status(s->plan), 2);
	s->servers[1].is_down = false; /* the same process again */
	poll_plan(s);
	assert_next(s, ROLL_RESTART, 1);
	restart(s, 1, "7.0.15");
	s->servers[1].is_syncing = true;
	assert_has(poll_plan(s), "returning");
	assert_has(buf_str(&s->text), "(restarted 4 s ago)");
	assert_null(s->plan->next.step);
	s->servers[1].is_syncing = false;
	poll_plan(s);
	assert_next(s, ROLL_RESTART, 2);
}

static void two_nodes_down_block_the_plan(void **state)
{
	struct fixture *s = *state;

	start_plan(s, NULL, false);
	stop_node(s, 1);
	stop_node(s, 2);
	assert_has(poll_plan(s), "STOP: 2 nodes are down together");
	assert_null(s->plan->next.step);
}

static void restart_with_old_version_must_be_repeated(void **state)
{
	struct fixture *s = *state;

	start_plan(s, "8.0", false);
	restart(s, 1, "7.0.15");
	assert_has(poll_plan(s), "db2:21002 was restarted with Redis 7.0.15, not Redis 8.0");
	assert_next(s, ROLL_RESTART, 1);
}

static void impossible_downgrade_is_refused_at_first_step(void **state)
{
	struct fixture *s = *state;

	start_plan(s, "6.2", false);
	assert_int_equal(s->plan->status, ROLL_REFUSED);
	assert_non_null(stop_reason_of(&s->plan->next.verdict, STOP_CANNOT_COPY));
}

static void master_switches_only_to_upgraded_replica(void **state)
{
	struct fixture *s = *state;

	start_plan(s, "8.0", false);
	apply_lines(s, "skip db2:21002 1\nskip db3:21003 1\n");
	assert_has(poll_plan(s), "no replica that is done can be promoted");
	assert_int_equal(s->plan->status, ROLL_REFUSED);
	apply_lines(s, "skip db3:21003 0\nhold 1\n");
	restart(s, 2, "8.0.6");
	assert_has(poll_plan(s), "the masters are held");
	apply_lines(s, "hold 0\n");
	poll_plan(s);
	assert_next(s, ROLL_SWITCHOVER, 0);
	assert_ptr_equal(s->plan->next.to, node_of(s, 2));
}

static void skipped_down_replica_does_not_block_the_plan(void **state)
{
	struct fixture *s = *state;

	start_plan(s, NULL, false);
	stop_node(s, 1);
	apply_lines(s, "skip db2:21002 1\n");
	assert_has(poll_plan(s), "db2:21002 is skipped and down");
	assert_next(s, ROLL_RESTART, 2);
	assert_int_equal(s->plan->next.verdict.answer, STOP_LESS_SAFE);
}

static void second_master_blocks_the_plan(void **state)
{
	struct fixture *s = *state;

	start_plan(s, "8.0", false);
	stop_node(s, 0);
	switch_master(s, 1);
	poll_plan(s);
	restart(s, 0, "7.0.15");
	s->servers[0].master_index = -1;
	s->servers[0].promotions = 0;
	assert_has(poll_plan(s), "db1:21001 runs as a second master");
	assert_null(s->plan->next.step);
}

static void host_plan_has_one_step_per_host(void **state)
{
	struct fixture *s = *state;

	s->servers[2].host = "db1";
	start_plan(s, NULL, true);
	assert_int_equal(s->plan->step_count, 2);
	assert_has(poll_plan(s), "on db2: systemctl reboot");
	restart(s, 1, "7.0.15");
	assert_has(poll_plan(s), "MASTER, replica");
	assert_next(s, ROLL_SWITCHOVER, 0);
	assert_ptr_equal(s->plan->next.to, node_of(s, 1));
}

/* A master does not list a replica that is down, so a new session finds it only in the plan
 * file. */
static void replica_known_only_from_plan_file_counts_as_down(void **state)
{
	struct fixture *s = *state;

	start_plan(s, NULL, false);
	apply_lines(s, "was db4:21004 0123 db1:21001\n");
	assert_has(poll_plan(s), "db4:21004 is away");
	assert_null(s->plan->next.step);
	apply_lines(s, "skip db4:21004 1\n");
	poll_plan(s);
	assert_next(s, ROLL_RESTART, 1);
}

/* --- restart commands ------------------------------------------------------------------------- */

static void restart_command_is_expanded_and_sanitized(void **state)
{
	struct fixture *s = *state;
	char command[ROLL_TEXT_BYTES];

	s->servers[1].host = "redis-1.redis.shop.svc.cluster.local";
	s->servers[2].host = "z;$(x)";
	start_plan(s, NULL, false);
	assert_int_equal(roll_command(s->plan, &s->plan->steps[0], NULL, command),
			 ROLL_DELETES_POD);
	assert_string_equal(command, "kubectl delete pod redis-1 -n shop");
	roll_command(s->plan, &s->plan->steps[0], "{name} {kind}@{port} {other}", command);
	assert_string_equal(command, "redis-1 server@21002 {other}");
	roll_command(s->plan, &s->plan->steps[1], "ssh {host}", command);
	assert_string_equal(command, "ssh z___x_");
}

static void restart_command_spares_other_nodes_in_pod(void **state)
{
	struct fixture *s = *state;
	char command[ROLL_TEXT_BYTES];

	s->servers[0].host = s->servers[1].host = "redis-0.redis.shop.svc";
	start_plan(s, NULL, false);
	for (size_t i = 0; i < s->plan->step_count; i++) {
		roll_command(s->plan, &s->plan->steps[i], NULL, command);
		assert_has(command, s->plan->steps[i].members->node == node_of(s, 2)
					? "systemctl"
					: "only the process at port");
	}
}

static void host_label_joins_pods_in_one_step(void **state)
{
	struct fixture *s = *state;
	char command[ROLL_TEXT_BYTES];

	s->servers[1].host = "redis-1.redis.shop.svc";
	s->servers[2].host = "redis-2.redis.shop.svc";
	start_plan(s, NULL, true);
	assert_int_equal(s->plan->step_count, 3);
	for (int i = 1; i <= 2; i++) {
		struct node *n = (struct node *)node_of(s, i);

		n->labels = mem_alloc(sizeof(*n->labels));
		n->labels->host = mem_strdup("worker-1");
	}
	assert_has(poll_plan(s), "worker-1");
	assert_int_equal(s->plan->step_count, 2);
	roll_command(s->plan, s->plan->steps, NULL, command);
	assert_string_equal(command, "kubectl delete pod redis-1 redis-2 -n shop");
	roll_command(s->plan, s->plan->steps, "restart {name}", command);
	assert_string_equal(command, "restart redis-1; restart redis-2");
}

/* --- persistence ------------------------------------------------------------------------------ */

static void key_frame_preserves_the_plan(void **state)
{
	struct fixture *s = *state;
	struct buf bytes = BUF_INIT, err = BUF_INIT, again = BUF_INIT;
	struct roll_plan *plan;
	struct model *copy;
	size_t cursor = 0;

	start_plan(s, "8.0", false);
	restart(s, 1, "8.0.6");
	apply_lines(s, "skip db3:21003 1\nhold 1\n");
	poll_plan(s);
	model_save(s->w.m, &bytes);
	copy = model_load(bytes.data, bytes.len, &err);
	assert_non_null(copy);
	const struct deployment *d = model_next_deployment(copy, &cursor);
	plan = roll_plan_new(copy, d, d->roll, s->w.now);
	output_roll_text(plan, NULL, WALL, &again);
	assert_string_equal(buf_str(&again), buf_str(&s->text));
	roll_plan_free(plan);
	model_free(copy);
	buf_free(&bytes);
	buf_free(&again);
}

/* Polls the plan file until it has new lines, and compares them with `expected`. */
static void assert_new_lines(struct roll_file *f, const char *expected)
{
	struct buf lines = BUF_INIT;

	for (int tries = 0; tries < 6000 && lines.len == 0; tries++) {
		roll_file_follow(f, &lines);
		ev_run(ev_default_loop(0), 0);
	}
	assert_string_equal(buf_str(&lines), expected);
	buf_free(&lines);
}

struct file_selection {
	const struct fixture *fixture;
	struct roll_file *file;
	struct buf *text;
};

static void select_file(void *owner)
{
	const struct file_selection *s = owner;
	struct buf err = BUF_INIT;

	assert_true(roll_file_select(s->file, s->fixture->w.m, only_deployment(&s->fixture->w),
				     WALL, s->text, &err));
}

static struct roll_file *open_file(const struct fixture *s, struct roll_file *f, struct buf *text)
{
	struct file_selection file_selection = {s, f, text};

	roll_file_list(f, only_deployment(&s->w), select_file, &file_selection);
	ev_run(ev_default_loop(0), 0);
	return f;
}

static void changes_are_written_before_a_listing_and_at_exit(void **state)
{
	static const char plan[] = "goal 5 5 0 - - anna\nskip db2:21002 1\n";
	struct fixture *s = *state;
	char home[] = "/tmp/redoubt-roll-XXXXXX", state_path[sizeof(home) + 8];
	struct buf text = BUF_INIT;
	struct roll_file *f;

	start_plan(s, NULL, false);
	assert_non_null(mkdtemp(home));
	setenv("XDG_STATE_HOME", home, 1);
	f = open_file(s, roll_file_new(ev_default_loop(0)), &text);
	roll_file_begin(f);
	roll_file_add(f, plan);
	roll_file_follow(f, &text);
	roll_file_add(f, "hold 1\n");
	roll_file_free(f);
	f = open_file(s, roll_file_new(ev_default_loop(0)), &text);
	assert_non_null(strstr(buf_str(&text), "skip db2:21002 1\nhold 1\n"));
	buf_reset(&text);
	roll_file_follow(f, &text);
	roll_file_remove(f);
	roll_file_deselect(f);
	open_file(s, f, &text);
	assert_string_equal(buf_str(&text), "");
	roll_file_free(f);
	snprintf(state_path, sizeof(state_path), "%s/redoubt", home);
	assert_int_equal(rmdir(state_path) + rmdir(home), 0);
	buf_free(&text);
}

static void two_sessions_share_the_plan_file(void **state)
{
	struct fixture *s = *state;
	char home[] = "/tmp/redoubt-roll-XXXXXX", state_path[sizeof(home) + 8];
	struct buf text = BUF_INIT, err = BUF_INIT;
	struct roll_file *one, *other;

	start_plan(s, NULL, false);
	assert_non_null(mkdtemp(home));
	setenv("XDG_STATE_HOME", home, 1);
	one = open_file(s, roll_file_new(ev_default_loop(0)), &text);
	other = open_file(s, roll_file_new(ev_default_loop(0)), &text);
	roll_file_begin(one);
	roll_file_add(one, "goal 5 5 0 - - anna\nskip db2:21002 1\n");
	roll_file_follow(one, &text);
	assert_new_lines(other, ROLL_FILE_HEADER "goal 5 5 0 - - anna\nskip db2:21002 1\n");
	assert_true(roll_file_read(s->w.m, only_deployment(&s->w), WALL, &text));
	roll_file_add(other, "hold 1\n");
	while (!strstr(buf_str(&text), "hold") && roll_file_error(other) == 0) {
		roll_file_follow(other, &err);
		roll_file_read(s->w.m, only_deployment(&s->w), WALL, &text);
		ev_run(ev_default_loop(0), 0);
	}
	assert_new_lines(one, "hold 1\n");
	roll_file_remove(other);
	roll_file_follow(other, &err);
	roll_file_free(other);
	assert_new_lines(one, ROLL_LINE_END);
	roll_file_free(one);
	snprintf(state_path, sizeof(state_path), "%s/redoubt", home);
	assert_int_equal(rmdir(state_path) + rmdir(home), 0);
	buf_free(&text);
	buf_free(&err);
}

static void other_operators_are_found_in_client_list(void **state)
{
	struct roll_goal goal = {.since_wall_ms = 5000};
	struct client_entry clients[2] = {0};
	struct client_list_reply client_list = {.clients = clients, .count = 1};
	char text[ROLL_PEERS_BYTES];
	const char *own =
	    roll_client_name(&goal, "anna from 10.0.0.9", "here.example", clients[0].name);

	(void)state;
	assert_string_equal(roll_peers_text(&client_list, own, text), "");
	roll_client_name(&goal, "root", "bastion2", clients[client_list.count++].name);
	assert_string_equal(roll_peers_text(&client_list, own, text),
			    "another redoubt, root on bastion2, runs this plan too");
	goal = (struct roll_goal){.to = "Valkey 9.1", .by_hosts = true};
	roll_client_name(&goal, "root", "bastion2", clients[1].name);
	assert_has(roll_peers_text(&client_list, own, text), "type :roll hosts to Valkey 9.1");
}

#define WITH_FIXTURE(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    WITH_FIXTURE(plan_restarts_replicas_before_master),
	    WITH_FIXTURE(step_is_done_only_after_restart_and_sync),
	    WITH_FIXTURE(two_nodes_down_block_the_plan),
	    WITH_FIXTURE(restart_with_old_version_must_be_repeated),
	    WITH_FIXTURE(impossible_downgrade_is_refused_at_first_step),
	    WITH_FIXTURE(master_switches_only_to_upgraded_replica),
	    WITH_FIXTURE(skipped_down_replica_does_not_block_the_plan),
	    WITH_FIXTURE(second_master_blocks_the_plan),
	    WITH_FIXTURE(host_plan_has_one_step_per_host),
	    WITH_FIXTURE(replica_known_only_from_plan_file_counts_as_down),
	    WITH_FIXTURE(restart_command_is_expanded_and_sanitized),
	    WITH_FIXTURE(restart_command_spares_other_nodes_in_pod),
	    WITH_FIXTURE(host_label_joins_pods_in_one_step),
	    WITH_FIXTURE(key_frame_preserves_the_plan),
	    WITH_FIXTURE(two_sessions_share_the_plan_file),
	    WITH_FIXTURE(changes_are_written_before_a_listing_and_at_exit),
	    cmocka_unit_test(other_operators_are_found_in_client_list),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
