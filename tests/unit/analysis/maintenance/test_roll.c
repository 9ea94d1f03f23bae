/* The plan of a rolling restart, on a plain set whose servers are a table. tests/live/roll.sh has real ones of every kind. */
#include "config.h"

#include "tests/unit/helpers/observe.h"

#include <ev.h>
#include <unistd.h>

#include "base/mem.h"
#include "app/maintenance/roll_file.h"
#include "analysis/maintenance/roll_peers.h"
#include "app/maintenance/roll_record.h"
#include "output/output_roll.h"
#include "io/recording/keyframe.h"

#define SERVERS 3

struct server {
	const char *host, *version;
	int run, priority;
	int promotions; /* that its data has been through */
	int follows;    /* index; -1: it is master */
	int64_t started_ms;
	bool is_down, is_syncing;
};

struct set {
	struct world w;
	struct server at[SERVERS];
	struct roll_plan *plan;
	struct buf text;
};

static int port_of(int index)
{
	return 21001 + index;
}

static const struct node *node_of(const struct set *s, int index)
{
	return find_at(&s->w, s->at[index].host, port_of(index));
}

static void add_replicas(const struct set *s, int index, struct buf *info)
{
	for (int i = 0, count = 0; i < SERVERS; i++)
		if (s->at[i].follows == index && !s->at[i].is_down)
			buf_addf(info, "slave%d:ip=%s,port=%d,state=%s,offset=500,lag=0\r\n",
				 count++, s->at[i].host, port_of(i),
				 s->at[i].is_syncing ? "send_bulk" : "online");
}

static void answer(struct set *s, int index)
{
	const struct server *v = &s->at[index];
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
		 v->follows < 0 ? "master" : "slave", v->promotions + 1, v->promotions,
		 v->promotions ? 501 : -1);
	if (v->follows >= 0)
		buf_addf(
		    &info,
		    "master_host:%s\r\nmaster_port:%d\r\nmaster_link_status:%s\r\n"
		    "master_sync_in_progress:%d\r\nslave_repl_offset:500\r\nslave_priority:%d\r\n",
		    s->at[v->follows].host, port_of(v->follows), v->is_syncing ? "down" : "up",
		    v->is_syncing, v->priority);
	add_replicas(s, index, &info);
	info_text(&s->w, node_of(s, index)->id, buf_str(&info));
	buf_free(&info);
}

static void tell(struct set *s, const char *lines)
{
	char line[ROLL_LINE_BYTES];

	while (roll_next_line(&lines, line)) {
		struct action_facts facts = {.stage = ACTION_VERIFIED,
					     .name = ACTION_ROLL,
					     .command = line,
					     .operator_name = "anna",
					     .outcome = ""};
		struct observation o = observe(&s->w, ASK_ACTION, node_of(s, 0)->id);

		o.u.action = &facts;
		apply(&s->w, &o);
	}
}

static void make_plan(struct set *s)
{
	const struct deployment *d = only_deployment(&s->w);

	roll_plan_free(s->plan);
	s->plan = roll_plan_new(s->w.m, d, d->roll, s->w.now);
}

/* Polls for some seconds, notes what a running redoubt would, and returns the plan as text. */
static const char *look(struct set *s)
{
	struct buf lines = BUF_INIT;

	for (int round = 0; round < 4; round++) {
		tick(&s->w, 1000);
		for (int i = 0; i < SERVERS; i++)
			answer(s, i);
	}
	if (!only_deployment(&s->w)->roll)
		return "";
	make_plan(s);
	roll_record_facts(s->plan, T0, false, &lines);
	tell(s, buf_str(&lines));
	buf_free(&lines);
	make_plan(s);
	buf_reset(&s->text);
	output_roll_text(s->plan, NULL, WALL, &s->text);
	return buf_str(&s->text);
}

static void begin(struct set *s, const char *to, bool by_hosts)
{
	struct buf line = BUF_INIT;
	struct roll_goal goal;

	target_host(&s->w, s->at[0].host, port_of(0));
	look(s);
	assert_true(
	    roll_goal_make(s->w.m, only_deployment(&s->w), to, 0, WALL + s->w.now - T0, &goal));
	goal.by_hosts = by_hosts;
	roll_line_goal(&goal, &line);
	tell(s, buf_str(&line));
	buf_free(&line);
	look(s);
}

static void stop(struct set *s, int index)
{
	s->at[index].is_down = true;
	link_state(&s->w, node_of(s, index)->id, LINK_LOST, "connection reset by peer");
	link_state(&s->w, node_of(s, index)->id, LINK_FAILED, "Connection refused");
}

static void restart(struct set *s, int index, const char *version)
{
	stop(s, index);
	tick(&s->w, 2000);
	s->at[index].is_down = false;
	s->at[index].run += 10;
	s->at[index].version = version;
	s->at[index].started_ms = s->w.now;
}

static void move_master(struct set *s, int to)
{
	for (int i = 0; i < SERVERS; i++) {
		s->at[i].follows = i == to ? -1 : to;
		s->at[i].promotions++;
	}
}

static void assert_next(const struct set *s, enum roll_action action, int index)
{
	if (s->plan->stance != ROLL_GO || s->plan->next.action != action ||
	    s->plan->next.node != node_of(s, index))
		fail_msg("not %s of %d:\n%s", roll_action_name(action), port_of(index),
			 buf_str(&s->text));
}

static int set_up(void **state)
{
	struct set *s = *state = mem_alloc(sizeof(*s));
	static const char *const hosts[] = {"db1", "db2", "db3"};

	s->w = world_new();
	for (int i = 0; i < SERVERS; i++)
		s->at[i] = (struct server){.host = hosts[i],
					   .version = "7.0.15",
					   .run = i + 1,
					   .priority = 100,
					   .follows = i == 0 ? -1 : 0,
					   .started_ms = 1000};
	return 0;
}

static int tear_down(void **state)
{
	struct set *s = *state;

	roll_plan_free(s->plan);
	buf_free(&s->text);
	world_end(&s->w);
	free(s);
	return 0;
}

/* --- the order ------------------------------------------------------------------------------------ */

static void goes_from_replicas_to_the_master(void **state)
{
	struct set *s = *state;

	s->at[1].priority = 10; /* a crash would promote it */
	begin(s, "8.0", false);
	assert_next(s, ROLL_RESTART, 2);
	assert_has(look(s), "on db3: install Redis 8.0, then systemctl restart redis-server");
	restart(s, 2, "8.0.6");
	assert_has(look(s), "back after 6 s");
	assert_next(s, ROLL_RESTART, 1);
	restart(s, 1, "8.0.6");
	look(s);
	assert_next(s, ROLL_SWITCHOVER, 0);
	assert_ptr_equal(s->plan->next.to, node_of(s, 1));
	move_master(s, 1);
	assert_has(look(s), "db2:21002 would come back in its old role");
	assert_next(s, ROLL_REWRITE_CONFIG, 0);
	tell(s, "file db1:21001 db2:21002\n");
	look(s);
	assert_next(s, ROLL_RESTART, 0);
	restart(s, 0, "8.0.6");
	assert_has(look(s), "all done");
	assert_int_equal(output_roll_status(s->plan), 0);
	assert_int_equal(events_of(&s->w, EVENT_ROLL), 1);
	assert_int_equal(events_of(&s->w, EVENT_ROLL_STEP), 3);
	assert_int_equal(events_of(&s->w, EVENT_ROLL_OVER), 1);
}

static void neither_silence_nor_an_open_port_is_a_tick(void **state)
{
	struct set *s = *state;

	begin(s, NULL, false);
	stop(s, 1);
	assert_has(look(s), "db2:21002 does not answer");
	assert_int_equal(output_roll_status(s->plan), 2);
	s->at[1].is_down = false; /* the same process again */
	look(s);
	assert_next(s, ROLL_RESTART, 1);
	restart(s, 1, "7.0.15");
	s->at[1].is_syncing = true;
	assert_has(look(s), "returning");
	assert_null(s->plan->next.step);
	s->at[1].is_syncing = false;
	look(s);
	assert_next(s, ROLL_RESTART, 2);
}

static void two_away_leave_no_next_step(void **state)
{
	struct set *s = *state;

	begin(s, NULL, false);
	stop(s, 1);
	stop(s, 2);
	assert_has(look(s), "STOP: 2 nodes are down together");
	assert_null(s->plan->next.step);
}

static void the_old_program_is_no_upgrade(void **state)
{
	struct set *s = *state;

	begin(s, "8.0", false);
	restart(s, 1, "7.0.15");
	assert_has(look(s), "db2:21002 was restarted with Redis 7.0.15, not Redis 8.0");
	assert_next(s, ROLL_RESTART, 1);
}

static void a_way_that_cannot_be_gone_is_refused_at_once(void **state)
{
	struct set *s = *state;

	begin(s, "6.2", false);
	assert_int_equal(s->plan->stance, ROLL_REFUSED);
	assert_non_null(stop_reason_of(&s->plan->next.verdict, STOP_CANNOT_COPY));
}

static void a_master_moves_only_to_a_replica_that_is_done(void **state)
{
	struct set *s = *state;

	begin(s, "8.0", false);
	tell(s, "skip db2:21002 1\nskip db3:21003 1\n");
	assert_has(look(s), "no replica that is done can be promoted");
	assert_int_equal(s->plan->stance, ROLL_REFUSED);
	tell(s, "skip db3:21003 0\nhold 1\n");
	restart(s, 2, "8.0.6");
	assert_has(look(s), "the masters are held");
	tell(s, "hold 0\n");
	look(s);
	assert_next(s, ROLL_SWITCHOVER, 0);
	assert_ptr_equal(s->plan->next.to, node_of(s, 2));
}

static void a_skipped_replica_that_is_down_holds_nothing_up(void **state)
{
	struct set *s = *state;

	begin(s, NULL, false);
	stop(s, 1);
	tell(s, "skip db2:21002 1\n");
	assert_has(look(s), "db2:21002 is skipped and down");
	assert_next(s, ROLL_RESTART, 2);
	assert_int_equal(s->plan->next.verdict.answer, STOP_LESS_SAFE);
}

static void a_second_master_is_waited_for(void **state)
{
	struct set *s = *state;

	begin(s, "8.0", false);
	stop(s, 0);
	move_master(s, 1);
	look(s);
	restart(s, 0, "7.0.15");
	s->at[0].follows = -1;
	s->at[0].promotions = 0;
	assert_has(look(s), "db1:21001 runs as a second master");
	assert_null(s->plan->next.step);
}

static void a_machine_is_one_step(void **state)
{
	struct set *s = *state;

	s->at[2].host = "db1";
	begin(s, NULL, true);
	assert_int_equal(s->plan->step_count, 2);
	assert_has(look(s), "on db2: systemctl reboot");
	restart(s, 1, "7.0.15");
	assert_has(look(s), "MASTER, replica");
	assert_next(s, ROLL_SWITCHOVER, 0);
	assert_ptr_equal(s->plan->next.to, node_of(s, 1));
}

/* Its master lists it no longer, so a redoubt that was started since knows of it from the file alone. */
static void a_replica_that_nobody_lists_is_away(void **state)
{
	struct set *s = *state;

	begin(s, NULL, false);
	tell(s, "was db4:21004 0123 db1:21001\n");
	assert_has(look(s), "db4:21004 is away");
	assert_null(s->plan->next.step);
	tell(s, "skip db4:21004 1\n");
	look(s);
	assert_next(s, ROLL_RESTART, 1);
}

/* --- what to type --------------------------------------------------------------------------------- */

static void commands_are_filled_in(void **state)
{
	struct set *s = *state;
	char command[ROLL_TEXT_BYTES];

	s->at[1].host = "redis-1.redis.shop.svc.cluster.local";
	s->at[2].host = "z;$(x)";
	begin(s, NULL, false);
	assert_int_equal(roll_command(s->plan, &s->plan->steps[0], NULL, command),
			 ROLL_DELETES_POD);
	assert_string_equal(command, "kubectl delete pod redis-1 -n shop");
	roll_command(s->plan, &s->plan->steps[0], "{name} {kind}@{port} {other}", command);
	assert_string_equal(command, "redis-1 server@21002 {other}");
	roll_command(s->plan, &s->plan->steps[1], "ssh {host}", command);
	assert_string_equal(command, "ssh z___x_");
}

static void no_command_stops_a_neighbour(void **state)
{
	struct set *s = *state;
	char command[ROLL_TEXT_BYTES];

	s->at[0].host = s->at[1].host = "redis-0.redis.shop.svc";
	begin(s, NULL, false);
	for (size_t i = 0; i < s->plan->step_count; i++) {
		roll_command(s->plan, &s->plan->steps[i], NULL, command);
		assert_has(command, s->plan->steps[i].members->node == node_of(s, 2)
					? "systemctl"
					: "only the process at port");
	}
}

/* --- what is kept --------------------------------------------------------------------------------- */

static void a_key_frame_has_the_plan(void **state)
{
	struct set *s = *state;
	struct buf bytes = BUF_INIT, err = BUF_INIT, again = BUF_INIT;
	struct roll_plan *plan;
	struct model *copy;
	size_t cursor = 0;

	begin(s, "8.0", false);
	restart(s, 1, "8.0.6");
	tell(s, "skip db3:21003 1\nhold 1\n");
	look(s);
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

/* Follows the file until it has brought those lines. */
static void assert_brings(struct roll_file *f, const char *expected)
{
	struct buf lines = BUF_INIT;

	for (int tries = 0; tries < 6000 && lines.len == 0; tries++) {
		roll_file_follow(f, &lines);
		ev_run(ev_default_loop(0), 0);
	}
	assert_string_equal(buf_str(&lines), expected);
	buf_free(&lines);
}

struct selecting {
	const struct set *set;
	struct roll_file *file;
	struct buf *text;
};

static void select_file(void *owner)
{
	const struct selecting *s = owner;
	struct buf err = BUF_INIT;

	assert_true(roll_file_select(s->file, s->set->w.m, only_deployment(&s->set->w), WALL,
				     s->text, &err));
}

static struct roll_file *open_file(const struct set *s, struct roll_file *f, struct buf *text)
{
	struct selecting selecting = {s, f, text};

	roll_file_list(f, only_deployment(&s->w), select_file, &selecting);
	ev_run(ev_default_loop(0), 0);
	return f;
}

static void changes_are_written_before_a_listing_and_at_exit(void **state)
{
	static const char plan[] = "goal 5 5 0 - - anna\nskip db2:21002 1\n";
	struct set *s = *state;
	char home[] = "/tmp/redoubt-roll-XXXXXX", folder[sizeof(home) + 8];
	struct buf text = BUF_INIT;
	struct roll_file *f;

	begin(s, NULL, false);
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
	snprintf(folder, sizeof(folder), "%s/redoubt", home);
	assert_int_equal(rmdir(folder) + rmdir(home), 0);
	buf_free(&text);
}

static void two_sessions_share_the_file(void **state)
{
	struct set *s = *state;
	char home[] = "/tmp/redoubt-roll-XXXXXX", folder[sizeof(home) + 8];
	struct buf text = BUF_INIT, err = BUF_INIT;
	struct roll_file *one, *other;

	begin(s, NULL, false);
	assert_non_null(mkdtemp(home));
	setenv("XDG_STATE_HOME", home, 1);
	one = open_file(s, roll_file_new(ev_default_loop(0)), &text);
	other = open_file(s, roll_file_new(ev_default_loop(0)), &text);
	roll_file_begin(one);
	roll_file_add(one, "goal 5 5 0 - - anna\nskip db2:21002 1\n");
	roll_file_follow(one, &text);
	assert_brings(other, ROLL_FILE_HEADER "goal 5 5 0 - - anna\nskip db2:21002 1\n");
	assert_true(roll_file_read(s->w.m, only_deployment(&s->w), WALL, &text));
	roll_file_add(other, "hold 1\n");
	while (!strstr(buf_str(&text), "hold") && roll_file_error(other) == 0) {
		roll_file_follow(other, &err);
		roll_file_read(s->w.m, only_deployment(&s->w), WALL, &text);
		ev_run(ev_default_loop(0), 0);
	}
	assert_brings(one, "hold 1\n");
	roll_file_remove(other);
	roll_file_follow(other, &err);
	roll_file_free(other);
	assert_brings(one, ROLL_LINE_END);
	roll_file_free(one);
	snprintf(folder, sizeof(folder), "%s/redoubt", home);
	assert_int_equal(rmdir(folder) + rmdir(home), 0);
	buf_free(&text);
	buf_free(&err);
}

static void others_are_named(void **state)
{
	struct roll_goal goal = {.since_wall_ms = 5000};
	struct client_entry clients[2] = {0};
	struct client_list_reply census = {.clients = clients, .count = 1};
	char words[ROLL_PEERS_BYTES];
	const char *own =
	    roll_client_name(&goal, "anna from 10.0.0.9", "here.example", clients[0].name);

	(void)state;
	assert_string_equal(roll_peers_text(&census, own, words), "");
	roll_client_name(&goal, "root", "bastion2", clients[census.count++].name);
	assert_string_equal(roll_peers_text(&census, own, words),
			    "another redoubt, root on bastion2, runs this plan too");
	goal = (struct roll_goal){.to = "Valkey 9.1", .by_hosts = true};
	roll_client_name(&goal, "root", "bastion2", clients[1].name);
	assert_has(roll_peers_text(&census, own, words), "type :roll hosts to Valkey 9.1");
}

#define ON_A_SET(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    ON_A_SET(goes_from_replicas_to_the_master),
	    ON_A_SET(neither_silence_nor_an_open_port_is_a_tick),
	    ON_A_SET(two_away_leave_no_next_step),
	    ON_A_SET(the_old_program_is_no_upgrade),
	    ON_A_SET(a_way_that_cannot_be_gone_is_refused_at_once),
	    ON_A_SET(a_master_moves_only_to_a_replica_that_is_done),
	    ON_A_SET(a_skipped_replica_that_is_down_holds_nothing_up),
	    ON_A_SET(a_second_master_is_waited_for),
	    ON_A_SET(a_machine_is_one_step),
	    ON_A_SET(a_replica_that_nobody_lists_is_away),
	    ON_A_SET(commands_are_filled_in),
	    ON_A_SET(no_command_stops_a_neighbour),
	    ON_A_SET(a_key_frame_has_the_plan),
	    ON_A_SET(two_sessions_share_the_file),
	    ON_A_SET(changes_are_written_before_a_listing_and_at_exit),
	    cmocka_unit_test(others_are_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
