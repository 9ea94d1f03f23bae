/* The actions of the plan's steps: fix, assign-slots and the last backup. */
#include "tests/unit/helpers/members.h"

#include "actions/plan/step_commands.h"
#include "analysis/plan/plan.h"
#include "base/text.h"
#include "model/rewrite_policy.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct action_context step_on(const struct world *w, int port, int target_port)
{
	const struct node *n = node_at(w, port);

	return (struct action_context){
	    .deployment_id = n->deployment_id,
	    .group_id = n->group_id,
	    .node_id = n->id,
	    .step = {.intent = INTENT_STEP,
		     .node_id = n->id,
		     .target_id = target_port ? id_at(w, target_port) : 0}};
}

static void append_command(const struct world *w, const struct action_command *c,
			   char out[static 2000])
{
	char words[SENTENCE_BYTES];

	text_append(out, 2000, "%s%u %s", out[0] ? "; " : "",
		    model_node(w->m, c->node_id)->addr.port,
		    action_words(c->argc, c->argv, words, sizeof(words)));
}

/* Returns the commands of the dialog as "PORT COMMAND; ...", or why it is blocked. */
static const char *commands_of(const struct world *w, const struct action *a)
{
	static char text[2000];
	struct action_command c;

	text[0] = '\0';
	if (a->sheet.state == SHEET_BLOCKED)
		return a->blocked;
	for (size_t i = 0; action_command_at(a, w->m, i, &c); i++)
		append_command(w, &c, text);
	return text;
}

/* Returns the command that is due, or "". */
static const char *next_command(const struct world *w, struct action *a)
{
	static char text[2000];
	struct action_command c;

	text[0] = '\0';
	if (action_next(a, w->m, w->now, &c))
		append_command(w, &c, text);
	return text;
}

/* Replies to the last command: with OK, or else with that error. */
static void reply(struct world *w, struct action *a, const char *error)
{
	action_replied(a, w->m, a->command_count - 1, error ? ANSWER_REFUSED : ANSWER_OK,
		       error ? error : "OK", w->now);
}

static void follow_after(struct world *w, struct action *a, int64_t ms)
{
	w->now += ms;
	action_follow(a, w->m, w->now);
}

/* --- fix --- */

static void replica_has(struct world *w, int priority, const char *file)
{
	infof(w, id_at(w, 21002),
	      INFO_HEAD "config_file:%s\r\nrole:slave\r\nmaster_host:" HOST
			"\r\nmaster_port:21001\r\n" INFO_LINKED "slave_priority:%d\r\n",
	      "standalone", 21002, file, priority);
}

static struct action *open_fix(const struct world *w, enum problem_kind problem, int port,
			       int target_port)
{
	struct action_context on = step_on(w, port, target_port);

	on.step.kind = PLAN_FIX;
	on.step.problem = problem;
	return action_open(&action_fix, &on, w->m, NULL, w->now);
}

#define SET_PRIORITY "21002 CONFIG SET replica-priority 100"
#define NO_FIX       "no command fixes this now"

static void test_fix_of_a_priority(void **state)
{
	static const struct {
		enum problem_kind problem;
		int priority;
		const char *file;
		enum rewrite_policy policy;
		const char *commands;
	} cases[] = {
	    {PROBLEM_NO_CANDIDATE, 0, "/r.conf", REWRITE_TRY,
	     SET_PRIORITY "; 21002 CONFIG REWRITE"},
	    {PROBLEM_NOT_PROMOTABLE, 0, "", REWRITE_TRY, SET_PRIORITY},
	    {PROBLEM_NOT_PROMOTABLE, 0, "", REWRITE_NEVER, SET_PRIORITY},
	    {PROBLEM_NOT_PROMOTABLE, 0, "/r.conf", REWRITE_NEVER, SET_PRIORITY},
	    {PROBLEM_NOT_PROMOTABLE, 0, "/r.conf", REWRITE_UNSET, SET_PRIORITY},
	    {PROBLEM_NO_CANDIDATE, 1, "/r.conf", REWRITE_TRY, NO_FIX},
	    {PROBLEM_PAUSED, 0, "/r.conf", REWRITE_TRY, NO_FIX},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();

		model_set_rewrite_policy(w.m, 0, cases[i].policy);
		replica_has(&w, cases[i].priority, cases[i].file);
		struct action *a = open_fix(&w, cases[i].problem, 21002, 0);

		assert_string_equal(commands_of(&w, a), cases[i].commands);
		assert_int_equal(has_line(a, "config file", "not rewritten"),
				 !rewrite_is_configured(cases[i].policy) && cases[i].file[0]);
		assert_int_equal(action_toggle_rewrite(a, w.m, w.now),
				 i == 0 || cases[i].policy == REWRITE_UNSET);
		if (cases[i].policy == REWRITE_UNSET)
			assert_string_equal(commands_of(&w, a),
					    SET_PRIORITY "; 21002 CONFIG REWRITE");
		if (i == 0)
			assert_string_equal(commands_of(&w, a), SET_PRIORITY);
		action_free(a);
		world_end(&w);
	}
}

static void test_fix_of_each_problem(void **state)
{
	static const struct {
		enum problem_kind problem;
		int port, target_port, lost_port;
		const char *commands;
	} cases[] = {
	    {PROBLEM_REPLICAS_BARRED, 21002, 0, 0,
	     "21002 CONFIG SET cluster-replica-no-failover no; 21002 CONFIG REWRITE"},
	    {PROBLEM_REPLICAS_BARRED, 21002, 0, 21002, "the server does not respond"},
	    {PROBLEM_ANNOUNCES_OLD, 21002, 0, 0, NO_FIX},
	    {PROBLEM_PAUSED, 21001, 0, 0, NO_FIX},
	    {PROBLEM_HANDOVER_STUCK, 21001, 0, 0, NO_FIX},
	    {PROBLEM_MASTER_LISTED_TWICE, 21001, 26002, 21001,
	     "26002 SENTINEL SET mymaster failover-timeout 2000"},
	    {PROBLEM_MASTER_LISTED_TWICE, 21001, 0, 26002,
	     "26001 SENTINEL RESET mymaster; 26003 SENTINEL RESET mymaster"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();

		model_set_rewrite_policy(w.m, 0, REWRITE_TRY);
		if (cases[i].lost_port)
			link_lost(&w, cases[i].lost_port);
		struct action *a =
		    open_fix(&w, cases[i].problem, cases[i].port, cases[i].target_port);

		assert_string_equal(commands_of(&w, a), cases[i].commands);
		action_free(a);
		world_end(&w);
	}
}

static void test_fix_replies(void **state)
{
	static const struct {
		enum rewrite_policy policy;
		const char *set_error, *rewrite_error;
		enum action_stage stage;
		const char *outcome;
	} cases[] = {
	    {REWRITE_TRY, NULL, NULL, ACTION_VERIFIED, "the step has taken effect"},
	    {REWRITE_TRY, NULL, "ERR disk", ACTION_VERIFIED,
	     "the step has taken effect, but only until a restart: ERR disk"},
	    {REWRITE_REQUIRE, NULL, "ERR disk", ACTION_REFUSED,
	     "not finished: CONFIG REWRITE failed at 127.0.0.1:21002: ERR disk"},
	    {REWRITE_TRY, "NOPERM no", NULL, ACTION_REFUSED,
	     "nothing was changed: CONFIG SET replica-priority 100 failed at 127.0.0.1:21002: the "
	     "user lacks +config|set: NOPERM no"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();

		model_set_rewrite_policy(w.m, 0, cases[i].policy);
		replica_has(&w, 0, "/r.conf");
		struct action *a = open_fix(&w, PROBLEM_NOT_PROMOTABLE, 21002, 0);

		action_sent(a, w.now);
		assert_string_equal(next_command(&w, a), SET_PRIORITY);
		assert_string_equal(next_command(&w, a), "");
		reply(&w, a, cases[i].set_error);
		assert_string_equal(next_command(&w, a),
				    cases[i].set_error ? "" : "21002 CONFIG REWRITE");
		reply(&w, a, cases[i].rewrite_error);
		follow_after(&w, a, 1);
		assert_int_not_equal(a->stage, ACTION_VERIFIED);
		replica_has(&w, 100, "/r.conf");
		follow_after(&w, a, 1);
		assert_string_equal(a->outcome, cases[i].outcome);
		assert_int_equal(a->stage, cases[i].stage);
		action_free(a);
		world_end(&w);
	}
}

static void stay_paused(struct world *w, int seconds)
{
	for (int i = 0; i < seconds; i++) {
		tick(w, 1000);
		info_master(w, 7001, 100, "paused_reason:client_pause\r\npaused_actions:write\r\n");
	}
}

static void test_fix_without_effect(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	stay_paused(&w, 3);
	struct action_context on =
	    step_context(recovery_plan_of(w.m, only_deployment(&w), w.now)->steps);
	struct action *a = action_open(&action_fix, &on, w.m, NULL, w.now);

	sent(a, &w);
	assert_string_equal(next_command(&w, a), "7001 CLIENT UNPAUSE");
	reply(&w, a, NULL);
	stay_paused(&w, 30);
	follow_after(&w, a, 0);
	assert_int_equal(a->stage, ACTION_ACCEPTED);
	follow_after(&w, a, 1);
	assert_int_equal(a->stage, ACTION_UNKNOWN);
	action_free(a);
	world_end(&w);
}

/* --- assign-slots --- */

/* 7003 is the lost master, and 7006 its replica. Without an heir, the step promotes `port`. */
static struct action *open_assignment(struct world *w, int port, int heir_port,
				      const int lost_ports[static 3])
{
	*w = cluster_world();
	for (size_t i = 0; i < 3 && lost_ports[i]; i++)
		link_lost(w, lost_ports[i]);
	struct action_context on = step_on(w, port, heir_port);

	return action_open(&action_assign_slots, &on, w->m, NULL, w->now);
}

#define FORGET(port) #port " CLUSTER FORGET " CID3 "; "

static void test_assignment_commands(void **state)
{
	static const struct {
		int port, heir_port, lost_ports[3];
		const char *commands;
	} cases[] = {
	    {7006, 0, {7003}, "7006 CLUSTER FAILOVER FORCE"},
	    {7006, 0, {7003, 7006}, "the new owner does not respond"},
	    {7003,
	     7001,
	     {7003, 7006, 7005},
	     "7001 CLUSTER BUMPEPOCH; " FORGET(7001) FORGET(7002)
		 FORGET(7004) "7001 CLUSTER ADDSLOTSRANGE 10923 16383"},
	    {7003, 7001, {7003, 7006, 7001}, "the new owner does not respond"},
	    {7003, 7001, {7003}, "a server of the lost shard is running"},
	    {7003, 7001, {7006}, "a server of the lost shard is running"},
	    {7006, 7001, {7006}, "the lost master owns no slots"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a =
		    open_assignment(&w, cases[i].port, cases[i].heir_port, cases[i].lost_ports);

		assert_string_equal(commands_of(&w, a), cases[i].commands);
		assert_int_equal(has_line(a, "keys", "the slots start empty"),
				 cases[i].heir_port != 0);
		action_free(a);
		world_end(&w);
	}
}

static void test_assignment_needs_all_slots(void **state)
{
	static const struct {
		const char *nodes;
		enum action_stage stage;
		const char *outcome;
	} cases[] = {
	    {LINE_MASTER(CID1, 7001, "myself,", "", 4, " 0-5460 10923-16383"), ACTION_VERIFIED,
	     "127.0.0.1:7001 is master of 10922 slots"},
	    {LINE_MASTER(CID1, 7001, "myself,", "", 4, " 0-5460 10923-16382"), ACTION_FAILED,
	     "127.0.0.1:7001 has not taken the slots: see its log"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = open_assignment(&w, 7003, 7001, (int[]){7003, 7006, 0});

		action_sent(a, w.now);
		/* The others may have learnt of the FORGET by gossip. */
		while (next_command(&w, a)[0])
			reply(&w, a, a->command_count == 3 ? "ERR Unknown node " CID3 : NULL);
		assert_int_equal(a->command_count, 6);
		cluster_nodes(&w, 7001, cases[i].nodes);
		follow_after(&w, a, 30000);
		assert_int_equal(a->stage, ACTION_ACCEPTED);
		info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
		follow_after(&w, a, 1);
		assert_string_equal(a->outcome, cases[i].outcome);
		assert_int_equal(a->stage, cases[i].stage);
		action_free(a);
		world_end(&w);
	}
}

/* --- the last backup --- */

#define PAUSE  "21001 CLIENT PAUSE 600000 WRITE"
#define IDLE   "rdb_bgsave_in_progress:0\r\nrdb_last_bgsave_status:ok\r\nrdb_saves:3\r\n"
#define SAVING "rdb_bgsave_in_progress:1\r\nrdb_last_bgsave_status:ok\r\nrdb_saves:3\r\n"

static void master_has(struct world *w, const char *version, const char *persistence)
{
	w->now++;
	infof(w, id_at(w, 21001),
	      "# "
	      "Server\r\nredis_version:%s\r\nredis_mode:standalone\r\nrun_id:%040d\r\nloading:"
	      "0\r\n%srole:master\r\n",
	      version, 21001, persistence);
}

static struct action *open_backup(struct world *w, const char *version, const char *persistence)
{
	*w = known_world();
	master_has(w, version, persistence);
	struct action_context on = step_on(w, 21001, 0);

	on.step.intent = INTENT_LAST_BACKUP;
	return action_open(&action_bgsave, &on, w->m, NULL, w->now);
}

static void test_backup_pauses_where_it_can(void **state)
{
	static const struct {
		const char *version, *persistence, *commands, *label, *line;
	} cases[] = {
	    {"6.0.20", IDLE, "21001 BGSAVE", "writes", "cannot pause"},
	    {"6.2.5", IDLE, "21001 BGSAVE", "writes", "cannot pause"},
	    {"6.2.5", SAVING, "a save is already running there", "writes", "cannot pause"},
	    {"6.2.6", IDLE, PAUSE "; 21001 BGSAVE", "commands", "CLIENT PAUSE"},
	    {"6.2.6", SAVING, PAUSE "; 21001 BGSAVE", "first", "must end"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = open_backup(&w, cases[i].version, cases[i].persistence);

		assert_string_equal(commands_of(&w, a), cases[i].commands);
		assert_true(has_line(a, cases[i].label, cases[i].line));
		action_free(a);
		world_end(&w);
	}
}

static void test_backup_saves_only_after_the_pause(void **state)
{
	static const struct {
		const char *persistence;
		enum action_stage stage;
		const char *label;
	} cases[] = {
	    {"rdb_bgsave_in_progress:0\r\nrdb_last_bgsave_status:ok\r\nrdb_saves:4\r\n",
	     ACTION_VERIFIED, "now copy"},
	    {"rdb_bgsave_in_progress:0\r\nrdb_last_bgsave_status:err\r\nrdb_saves:4\r\n",
	     ACTION_FAILED, "instead"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = open_backup(&w, "7.0.15", IDLE);

		action_sent(a, w.now);
		assert_string_equal(next_command(&w, a), PAUSE);
		assert_true(a->has_paused);
		master_has(&w, "7.0.15", IDLE);
		assert_string_equal(next_command(&w, a), "");
		reply(&w, a, NULL);
		assert_string_equal(next_command(&w, a), "");
		master_has(&w, "7.0.15", SAVING);
		assert_string_equal(next_command(&w, a), "");
		follow_after(&w, a, 29997);
		assert_has(a->sheet.outcome, "waiting for the earlier save");
		assert_string_equal(next_command(&w, a), "");
		w.now++;
		assert_string_equal(next_command(&w, a), PAUSE);
		reply(&w, a, NULL);
		assert_int_equal(a->stage, ACTION_SENT);
		master_has(&w, "7.0.15", IDLE);
		assert_string_equal(next_command(&w, a), "21001 BGSAVE");
		reply(&w, a, NULL);
		master_has(&w, "7.0.15", IDLE);
		assert_string_equal(next_command(&w, a), "");
		follow_after(&w, a, 0);
		assert_int_equal(a->stage, ACTION_ACCEPTED);
		master_has(&w, "7.0.15", cases[i].persistence);
		follow_after(&w, a, 0);
		assert_int_equal(a->stage, cases[i].stage);
		assert_true(has_line(a, cases[i].label, ""));
		action_free(a);
		world_end(&w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_fix_of_a_priority),
	    cmocka_unit_test(test_fix_of_each_problem),
	    cmocka_unit_test(test_fix_replies),
	    cmocka_unit_test(test_fix_without_effect),
	    cmocka_unit_test(test_assignment_commands),
	    cmocka_unit_test(test_assignment_needs_all_slots),
	    cmocka_unit_test(test_backup_pauses_where_it_can),
	    cmocka_unit_test(test_backup_saves_only_after_the_pause),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
