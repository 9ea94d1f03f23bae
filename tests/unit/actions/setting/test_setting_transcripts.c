/* The whole dialogs, commands and closing lines of :set for data nodes. */
#include "tests/unit/helpers/action_transcript.h"
#include "tests/unit/helpers/config_said.h"

#include "actions/setting/set_setting.h"
#include "io/redis/settings.h"
#include "model/rewrite_policy.h"

#define POLICY(name) "maxmemory_policy:" name "\r\n"
#define REDIS_6      "redis_version:6.2.14\r\n"
#define NO_FILE      "config_file:\r\n"
#define NO_LIMIT     "maxmemory:0\r\n"
#define MB32         "33554432"
#define BUFFER       "client-output-buffer-limit"
#define LIMITS(hard) "normal 0 0 0 slave " hard " 4194304 60 pubsub 0 0 0"

enum { MEMBERS = 3, REQUESTS_MAX = 16 };

struct set_case {
	const char *name, *setting, *old, *typed;
	const char *info;          /* lines that override those of each server's INFO */
	const char *own[MEMBERS];  /* the same for one server; the master is the first */
	const char *olds[MEMBERS]; /* if they differ from `old` */
	const char *buffer_limits;
	int selected, tabs;
	unsigned stopped; /* a bit for each server */
	bool is_cluster, hides_use, declines_rewrite, is_rewrite_required, forbids_rewrite;
	/* Replace the replies after the confirmation, or with `fails_early` those before it. */
	const char *replies[REQUESTS_MAX];
	bool fails_early;
	int restart_after; /* that many requests, the master restarts */
};

struct run {
	const struct set_case *c;
	struct world w;
	struct action *a;
	const char *values[7]; /* by the last digit of the port */
	int requests;
};

static void report_info(struct run *r, int index, int run_id)
{
	const struct set_case *c = r->c;

	infof(&r->w, id_at(&r->w, 21001 + index),
	      INFO_HEAD "config_file:/etc/redis.conf\r\nconnected_clients:50\r\nmaxclients:200\r\n"
			"%smaxmemory:" MB32 "\r\nmaxmemory_policy:noeviction\r\n"
			"total_system_memory:1073741824\r\nrepl_backlog_active:1\r\n"
			"repl_backlog_size:8388608\r\nrepl_backlog_histlen:2097152\r\n%s%s%s",
	      "standalone", run_id, c->hides_use ? "" : "used_memory:20971520\r\n",
	      index == 0 ? "role:master\r\nconnected_slaves:2\r\n" LISTED(0, 21002, 5000)
			       LISTED(1, 21003, 5000)
			 : "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n" INFO_LINKED
			   "slave_priority:100\r\n",
	      c->info ? c->info : "", c->own[index] ? c->own[index] : "");
}

static const char *next_reply(struct run *r, const char *usual)
{
	if (r->a->stage == ACTION_NONE && !r->c->fails_early)
		return usual;
	const char *reply = r->requests < REQUESTS_MAX ? r->c->replies[r->requests] : NULL;

	if (++r->requests == r->c->restart_after)
		report_info(r, 0, 99);
	return reply ? reply : usual;
}

static bool answer_query(struct run *r)
{
	struct action_query q;
	struct settings_facts facts;

	if (!r->a->kind->inquire(r->a, r->w.m, r->w.now, &q))
		return false;
	int port = model_node(r->w.m, q.node_id)->addr.port;
	const char *value = next_reply(r, r->values[port % 10]);
	struct query_reply reply = {.answer = ANSWER_OK, .settings = &facts};

	settings_clear(&facts);
	if (value[0] == '-')
		reply =
		    (struct query_reply){.answer = ANSWER_REFUSED,
					 .error = action_reply_of(ANSWER_REFUSED, value + 1).error,
					 .why = value + 1};
	else if (value[0])
		settings_parse_value(
		    &facts,
		    &(struct reply){
			.type = REPLY_STRING, .str = q.argv[2], .len = strlen(q.argv[2])},
		    &(struct reply){.type = REPLY_STRING, .str = value, .len = strlen(value)});
	if (r->a->stage != ACTION_NONE && value != r->values[port % 10])
		NOTE("  %d> %s %s %s: %s", port, q.argv[0], q.argv[1], q.argv[2], value);
	r->a->kind->informed(r->a, r->w.m, &reply, r->w.now);
	return true;
}

static bool answer_command(struct run *r)
{
	struct action_command c, early;

	if (!action_next(r->a, r->w.m, r->w.now, &c))
		return false;
	const char *reply = next_reply(r, "OK");

	assert_false(action_next(r->a, r->w.m, r->w.now, &early));
	note_command(&r->w, &c, reply);
	if (strcmp(c.argv[1], "SET") == 0)
		r->values[model_node(r->w.m, c.node_id)->addr.port % 10] = r->a->argv[3];
	reply_with(&r->w, r->a, r->a->command_count - 1, reply);
	return true;
}

static void answer_all(struct run *r)
{
	while (answer_query(r) || answer_command(r))
		continue;
}

static void set_up_servers(struct run *r)
{
	const struct set_case *c = r->c;

	for (int i = 0; i < 6; i++)
		r->values[i + 1] = i < MEMBERS && c->olds[i] ? c->olds[i] : c->old;
	for (int i = 0; !c->is_cluster && i < MEMBERS; i++) {
		report_info(r, i, 21001 + i);
		if (c->buffer_limits)
			apply_config_reply(&r->w, 21001 + i, BUFFER, c->buffer_limits);
		if (c->stopped >> i & 1)
			link_lost(&r->w, 21001 + i);
	}
	model_set_rewrite_policy(r->w.m, only_deployment(&r->w)->profile,
				 c->forbids_rewrite       ? REWRITE_NEVER
				 : c->is_rewrite_required ? REWRITE_REQUIRE
							  : REWRITE_TRY);
}

static void open_dialog(struct run *r, const struct set_case *c)
{
	*r = (struct run){.c = c, .w = c->is_cluster ? cluster_world() : known_world()};
	NOTE("# %s: :set %s %s", c->name, c->setting, c->typed ? c->typed : "...");
	set_up_servers(r);
	const struct node *n = node_at(&r->w, (c->is_cluster ? 7001 : 21001) + c->selected);
	const struct action_context on = {.deployment_id = n->deployment_id,
					  .group_id = n->group_id,
					  .node_id = n->id,
					  .setting.name = c->setting};

	r->a = action_open(&action_set_setting, &on, r->w.m, NULL, r->w.now);
	for (int i = 0; i < c->tabs; i++)
		assert_true(action_choose_scope(r->a, r->w.m, r->w.now));
	answer_all(r);
	if (c->typed)
		action_set_value(r->a, r->w.m, c->typed, r->w.now);
	if (c->declines_rewrite)
		assert_true(action_toggle_rewrite(r->a, r->w.m, r->w.now));
	answer_all(r);
}

static void end(struct run *r)
{
	action_free(r->a);
	world_end(&r->w);
}

static const struct set_case dialogs[] = {
    {"no value yet", "maxmemory", MB32, .olds[2] = "0"},
    {"an unknown setting", "hz", .old = "10"},
    {"outside a cluster", "cluster-replica-no-failover", .old = "no"},
    {"in a cluster", "replica-priority", "100", .is_cluster = true},
    {"nobody answers", "maxmemory", MB32, .stopped = 7},
    {"CONFIG GET is denied", "maxmemory", MB32, .fails_early = true,
     .replies = {"-NOPERM no", "-ERR other"}},
    {"CONFIG is renamed", "maxmemory", MB32, .fails_early = true,
     .replies[1] = "-ERR unknown command 'config'"},
    {"a server lacks it", "maxmemory", MB32, .fails_early = true, .replies[2] = ""},
    {"no size", "maxmemory", MB32, .typed = "much"},
    {"no limit, and no files", "maxmemory", MB32, "0", .info = NO_FILE},
    {"more than the host has", "maxmemory", MB32, "2gb",
     .own = {"total_system_memory:2147483648\r\n", NO_FILE}},
    {"below the use", "maxmemory", MB32, .typed = "19mb"},
    {"exactly the use", "maxmemory", MB32, "20mb", .tabs = 1},
    {"an unknown use", "maxmemory", MB32, "30mb", .hides_use = true},
    {"room for the backlog", "maxmemory", MB32, "26mb", .tabs = 1, .declines_rewrite = true},
    {"a first limit", "maxmemory", "0", "24mb", .tabs = 1, .info = NO_LIMIT POLICY("volatile-lru")},
    {"a higher limit that is still low", "maxmemory", "22020096", "24mb", .tabs = 1,
     .info = "maxmemory:22020096\r\n"},
    {"a cache loses a little", "maxmemory", MB32, "16mb", .tabs = 1, .info = POLICY("allkeys-lru")},
    {"a cache loses most", "maxmemory", MB32, "10mb", .tabs = 1, .info = POLICY("allkeys-lru")},
    {"a cache keeps nothing", "maxmemory", MB32, "9mb", .tabs = 1, .info = POLICY("allkeys-lru")},
    {"an empty server needs more", "maxmemory", MB32, "1mb", .tabs = 1,
     .info = POLICY("allkeys-lru")},
    {"a cache's replica", "maxmemory", MB32, "10mb", .tabs = 1, .selected = 1,
     .info = POLICY("allkeys-lru")},
    {"the fullest replica", "maxmemory", MB32, "24mb",
     .own = {"used_memory:4194304\r\n", NULL, "used_memory:22020096\r\n"}},
    {"the master before a fuller replica", "maxmemory", MB32, "24mb",
     .own[2] = "used_memory:22020096\r\n"},
    {"a tighter limit before a looser one", "maxmemory", MB32, "24mb",
     .own[0] = "maxmemory:22020096\r\n", .olds[0] = "22020096"},
    {"a backlog beyond the free memory", "repl-backlog-size", "8388608", "20mb", .tabs = 1,
     .buffer_limits = LIMITS("16777216")},
    {"a backlog beyond maxmemory", "repl-backlog-size", "8388608", "31mb", .tabs = 1},
    {"a smaller backlog", "repl-backlog-size", "8388608", "1mb", .tabs = 1,
     .forbids_rewrite = true},
    {"an emptied backlog", "repl-backlog-size", "8388608", "20mb", .info = REDIS_6 NO_LIMIT,
     .buffer_limits = LIMITS("16777216")},
    {"one that a replica needs", "repl-backlog-size", "8388608", "16mb", .tabs = 1, .info = REDIS_6,
     .own[1] = "master_link_status:down\r\n", .buffer_limits = LIMITS("16777216")},
    {"an unchanged one", "repl-backlog-size", "8388608", "8mb", .tabs = 1, .info = REDIS_6},
    {"a hard limit below the backlog", BUFFER, LIMITS("6291456"), "5mb 4mb 60", .tabs = 1,
     .selected = 1},
    {"a lower hard limit", BUFFER, LIMITS("16777216"), "8mb 4mb 60", .tabs = 1},
    {"as many clients as it has", "maxclients", "200", "52", .tabs = 1},
    {"the ping period", "repl-timeout", "60", "10", .stopped = 6},
    {"one shard", "repl-timeout", "60", "11", .is_cluster = true},
    {"the whole cluster", "repl-timeout", "60", .is_cluster = true, .tabs = 1},
    {"one node", "repl-timeout", "60", .is_cluster = true, .tabs = 2},
    {"another candidate", "replica-priority", "100", "0", .selected = 1},
    {"the last candidate", "replica-priority", "100", "0", .selected = 1,
     .own[2] = "slave_priority:0\r\n"},
    {"the last candidate stays one", "replica-priority", "100", "5", .selected = 1,
     .own[2] = "slave_priority:0\r\n"},
    {"a master's priority", "replica-priority", "100", "0", .info = "slave_priority:0\r\n"},
};

static void the_dialog_shows_what_the_value_does(void **state)
{
	const struct set_case *c;
	struct run r;

	(void)state;
	FOR_EACH_CASE(c, dialogs) {
		open_dialog(&r, c);
		note_dialog(&r.w, r.a);
		end(&r);
	}
	assert_transcript("action/setting_dialogs");
}

#define RAISE "repl-timeout", "60", "90"

/* The requests are three GETs, a SET and a GET for each server, and three REWRITEs. */
static void each_ending_says_what_each_server_has(void **state)
{
	static const struct set_case cases[] = {
	    {"it rises", RAISE, .is_rewrite_required = true},
	    {"it falls from different values", "repl-timeout", "60", "30", .olds[1] = "40",
	     .own[1] = NO_FILE},
	    {"one server", RAISE, .tabs = 1, .declines_rewrite = true},
	    {"a server is down", RAISE, .stopped = 4, .forbids_rewrite = true},
	    {"the second reading fails", RAISE, .replies[1] = "-ERR not now"},
	    {"somebody else has changed it", RAISE, .replies[2] = "70"},
	    {"the first SET is denied", RAISE, .replies[3] = "-NOPERM no"},
	    {"the second SET is refused", RAISE, .replies[5] = "-ERR not now"},
	    {"a SET times out", RAISE, .replies[3] = "timeout"},
	    {"the verification fails", RAISE, .replies[6] = "-ERR not now"},
	    {"a SET has no effect", RAISE, .replies[4] = "60"},
	    {"the master restarts before its turn", RAISE, .restart_after = 5},
	    {"a rewrite is denied", RAISE, .replies[10] = "-NOPERM no"},
	    {"required rewrites fail", RAISE, .is_rewrite_required = true,
	     .replies = {[9] = "-ERR disk full", [11] = "timeout"}},
	    {"a required rewrite times out", RAISE, .is_rewrite_required = true,
	     .replies[11] = "timeout"},
	};
	const struct set_case *c;
	struct run r;

	(void)state;
	FOR_EACH_CASE(c, cases) {
		open_dialog(&r, c);
		sent(r.a, &r.w);
		assert_true((*r.a->kind->stop)(r.a, r.w.now));
		answer_all(&r);
		note_lines(r.a);
		note_state(r.a);
		end(&r);
	}
	assert_transcript("action/setting_endings");
}

static void arrow_keys_step_through_the_servers(void **state)
{
	static const struct set_case one = {"arrow keys", "repl-timeout", "60", .tabs = 1};
	static const int ports[] = {21002, 21003, 21001, 21003, 21002, 21001};
	struct run r;

	(void)state;
	open_dialog(&r, &one);
	for (size_t i = 0; i < 6; i++) {
		assert_true(action_choose_candidate(r.a, r.w.m, i >= 3, r.w.now));
		assert_int_equal(target_port(&r.w, r.a, 0), ports[i]);
	}
	assert_true(action_choose_scope(r.a, r.w.m, r.w.now));
	assert_false(action_choose_candidate(r.a, r.w.m, false, r.w.now));
	buf_free(&transcript);
	end(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_dialog_shows_what_the_value_does),
	    cmocka_unit_test(each_ending_says_what_each_server_has),
	    cmocka_unit_test(arrow_keys_step_through_the_servers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
