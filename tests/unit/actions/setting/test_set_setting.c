/* `:set` for data nodes: values, refusals, warnings, the order of its commands, and errors. */
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/config_said.h"

#include "actions/setting/set_setting.h"
#include "base/text.h"
#include "io/redis/settings.h"
#include "model/failover/group_failover.h"
#include "model/switchover/unfinished_switchover.h"

#define MB (INT64_C(1) << 20)

#define POLICY(name) "maxmemory_policy:" name "\r\n"
#define BACKLOG(size, filled)                                                                      \
	"repl_backlog_active:1\r\nrepl_backlog_size:" #size "\r\nrepl_backlog_histlen:" #filled    \
	"\r\n"
#define REDIS_6 "redis_version:6.2.14\r\n"

enum { MASTER = 21001, REPLICA, OTHER_REPLICA };

/* Servers that store one setting, by the last digit of their port. */
struct servers {
	struct world w;
	struct action *a;
	char values[7][SETTING_VALUE_BYTES];
	int refusing_port, ignoring_port;
	bool rewrites_fail;
	char sent[200]; /* "SET 2 REWRITE 1 ..." */
};

/* `more` has further lines of INFO, which override the others. */
static void report_info(struct world *w, int port, int64_t used, int64_t limit, const char *more)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "config_file:/etc/redis.conf\r\n# Clients\r\nconnected_clients:50\r\n"
			"maxclients:200\r\n# Memory\r\nused_memory:%lld\r\nmaxmemory:%lld\r\n"
			"total_system_memory:1073741824\r\n# Replication\r\n%s%s",
	      "standalone", port, (long long)used, (long long)limit,
	      port == MASTER ? "role:master\r\nconnected_slaves:2\r\n" LISTED(0, 21002, 5000)
				   LISTED(1, 21003, 5000)
			     : "role:slave\r\nmaster_host:" HOST
			       "\r\nmaster_port:21001\r\n" INFO_LINKED "slave_priority:100\r\n",
	      more);
}

static void report_memory(struct world *w, int port, int64_t used, int64_t limit)
{
	report_info(w, port, used, limit, "");
}

static void report_all(struct world *w, int64_t used, int64_t limit, const char *more)
{
	for (int port = MASTER; port <= OTHER_REPLICA; port++)
		report_info(w, port, used, limit, more);
}

static struct servers group_with(const char *value)
{
	struct servers s = {.w = known_world()};

	model_set_rewrite_policy(s.w.m, 0, REWRITE_TRY);
	for (int port = MASTER; port <= OTHER_REPLICA; port++) {
		report_memory(&s.w, port, 10 * MB, 32 * MB);
		text_format(s.values[port % 10], SETTING_VALUE_BYTES, "%s", value);
	}
	return s;
}

static int port_of(const struct servers *s, uint32_t id)
{
	return model_node(s->w.m, id)->addr.port;
}

static bool answer_query(struct servers *s)
{
	struct action_query q;
	struct settings_facts facts;

	if (!s->a->kind->inquire(s->a, s->w.m, s->w.now, &q))
		return false;
	const char *value = s->values[port_of(s, q.node_id) % 10];

	settings_clear(&facts);
	settings_parse_value(
	    &facts,
	    &(struct reply){.type = REPLY_STRING, .str = q.argv[2], .len = strlen(q.argv[2])},
	    &(struct reply){.type = REPLY_STRING, .str = value, .len = strlen(value)});
	s->a->kind->informed(
	    s->a, s->w.m, &(struct query_reply){.answer = ANSWER_OK, .settings = &facts}, s->w.now);
	return true;
}

static bool answer_command(struct servers *s)
{
	struct action_command c;

	if (!action_next(s->a, s->w.m, s->w.now, &c))
		return false;
	int port = port_of(s, c.node_id);
	bool sets = strcmp(c.argv[1], "SET") == 0;
	bool fails = sets ? port == s->refusing_port : s->rewrites_fail;

	text_append(s->sent, sizeof(s->sent), "%s %d ", c.argv[1], port % 10);
	if (sets && !fails && port != s->ignoring_port)
		text_format(s->values[port % 10], SETTING_VALUE_BYTES, "%lld",
			    (long long)s->a->on.setting.value.parts[0]);
	action_replied(s->a, s->w.m, s->a->command_count - 1, fails ? ANSWER_REFUSED : ANSWER_OK,
		       fails ? "ERR no" : "OK", s->w.now);
	return true;
}

static void answer_all(struct servers *s)
{
	while (answer_query(s) || answer_command(s))
		continue;
}

/* Returns true if the dialog accepts the value. */
static bool open_set(struct servers *s, int port, const char *name, const char *value)
{
	const struct node *n = node_at(&s->w, port);
	const struct action_context on = {.deployment_id = n->deployment_id,
					  .group_id = n->group_id,
					  .node_id = n->id,
					  .setting = {.name = name}};

	action_free(s->a);
	s->a = action_open(&action_set_setting, &on, s->w.m, NULL, s->w.now);
	answer_all(s);
	return action_set_value(s->a, s->w.m, value, s->w.now);
}

static void run(struct servers *s, const char *value)
{
	assert_true(open_set(s, MASTER, "maxmemory", value));
	s->sent[0] = '\0';
	sent(s->a, &s->w);
	answer_all(s);
}

static void end(struct servers *s)
{
	action_free(s->a);
	world_end(&s->w);
}

static const char *summary_row(const struct servers *s, enum summary_row row)
{
	static struct sheet_summary summary;

	summary = (struct sheet_summary){0};
	s->a->kind->summarize(s->a, s->w.m, s->w.now, &summary);
	return summary.rows[row].text;
}

static enum health loss_health(const struct servers *s)
{
	static struct sheet_summary summary;

	action_summarize(s->a, s->w.m, s->w.now, &summary);
	return summary.rows[SUMMARY_LOSS].health;
}

static void test_values(void **state)
{
	static const struct {
		const char *name, *typed, *sent; /* NULL: it is refused */
	} cases[] = {
	    {"maxmemory", "40MB", "40mb"},
	    {"maxmemory", "2048mb", "2gb"},
	    {"maxmemory", "100m", "100m"},
	    {"maxmemory", "0", "0"},
	    {"maxmemory", "40", NULL},
	    {"maxmemory", "1.5gb", NULL},
	    {"maxmemory", "-1mb", NULL},
	    {"maxmemory", "mb", NULL},
	    {"maxmemory", "", NULL},
	    {"maxmemory", "40mb appendonly no", NULL},
	    {"maxmemory", "99999999999gb", NULL},
	    {"maxclients", "0", NULL},
	    {"maxclients", "2000000000", NULL},
	    {"repl-backlog-size", "1kb", NULL},
	    {"repl-backlog-size", "0", NULL},
	    {"repl-timeout", "90s", "90"},
	    {"client-output-buffer-limit", "256mb 64mb 60", "replica 256mb 64mb 60"},
	    {"client-output-buffer-limit", "\"slave 1gb 0 0\"", "replica 1gb 0 0"},
	    {"client-output-buffer-limit", "256mb", NULL},
	    {"client-output-buffer-limit", "normal 0 0 0", NULL},
	    {"replica-priority", "0", "0"},
	    {"cluster-replica-no-failover", "YES", "yes"},
	    {"cluster-replica-no-failover", "1", NULL},
	};
	struct setting_value value;
	char text[SETTING_TEXT_MAX];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct data_setting *s = data_setting_named(cases[i].name);

		if (setting_value_parse(s, cases[i].typed, &value) != (cases[i].sent != NULL))
			fail_msg("%s %s", cases[i].name, cases[i].typed);
		if (cases[i].sent)
			assert_string_equal(setting_value_argument(s, &value, text), cases[i].sent);
	}
}

static void test_order(void **state)
{
	struct servers s = group_with("33554432");

	(void)state;
	run(&s, "40mb");
	assert_string_equal(s.sent, "SET 2 SET 3 SET 1 REWRITE 1 REWRITE 2 REWRITE 3 ");
	assert_int_equal(s.a->stage, ACTION_VERIFIED);
	assert_has(s.a->outcome, "40mb on 3 of 3 servers; it was 32mb");
	run(&s, "20mb");
	assert_has(s.sent, "SET 1 SET 2 SET 3 ");
	run(&s, "0");
	assert_has(s.sent, "SET 2 SET 3 SET 1 ");
	run(&s, "900mb"); /* any limit is lower than none */
	assert_has(s.sent, "SET 1 SET 2 SET 3 ");
	end(&s);
}

static void test_current_use(void **state)
{
	struct servers s = group_with("33554432");

	(void)state;
	report_memory(&s.w, OTHER_REPLICA, 20 * MB, 32 * MB);
	assert_false(open_set(&s, MASTER, "maxmemory", "16mb"));
	assert_has(s.a->sheet.outcome, "21003 uses 20.0mb");
	assert_false(open_set(&s, MASTER, "maxclients", "40"));
	assert_has(s.a->sheet.outcome, "uses 52");

	assert_true(open_set(&s, MASTER, "maxmemory", "24mb"));
	assert_true(has_line(s.a, "master", "32mb FALLS to 24mb"));
	report_memory(&s.w, MASTER, 25 * MB, 32 * MB);
	assert_false(action_recheck(s.a, s.w.m, s.w.now));

	/* A server above its limit may be raised, even if that is not enough. */
	report_memory(&s.w, MASTER, 50 * MB, 32 * MB);
	assert_true(open_set(&s, MASTER, "maxmemory", "40mb"));
	assert_true(has_line(s.a, "too low", "21001"));
	end(&s);
}

/* maxmemory 0 is no limit, so every other value is a fall. */
static void test_first_limit(void **state)
{
	struct servers s = group_with("0");

	(void)state;
	for (int port = MASTER; port <= OTHER_REPLICA; port++)
		report_memory(&s.w, port, 20 * MB, 0);
	assert_false(open_set(&s, MASTER, "maxmemory", "19mb"));
	assert_has(s.a->sheet.outcome, "uses 20.0mb");
	assert_true(open_set(&s, MASTER, "maxmemory", "20mb"));
	end(&s);
}

static void test_only_a_cache_shrinks(void **state)
{
	struct servers s = group_with("33554432");

	(void)state;
	report_all(&s.w, 32 * MB, 32 * MB, POLICY("allkeys-lru") BACKLOG(1048576, 1048576));
	assert_true(open_set(&s, MASTER, "maxmemory", "24mb"));
	assert_has(summary_row(&s, SUMMARY_LOSS), "21001 evicts keys: up to 8.0mb of the 32.0mb");
	assert_false(has_line(s.a, "too low", ""));
	assert_true(open_set(&s, MASTER, "maxmemory", "33mb"));
	assert_string_equal(summary_row(&s, SUMMARY_LOSS), "none");
	assert_false(open_set(&s, MASTER, "maxmemory", "24kb"));
	assert_has(s.a->sheet.outcome, "no room for keys");
	assert_false(open_set(&s, MASTER, "maxclients", "40"));

	assert_true(open_set(&s, REPLICA, "maxmemory", "24mb"));
	assert_true(action_choose_scope(s.a, s.w.m, s.w.now));
	answer_all(&s);
	assert_has(summary_row(&s, SUMMARY_LOSS), "if it is promoted, 127.0.0.1:21002 evicts");

	report_info(&s.w, REPLICA, 32 * MB, 32 * MB, POLICY("volatile-lru"));
	assert_false(open_set(&s, MASTER, "maxmemory", "24mb"));
	assert_has(s.a->sheet.outcome, "21002 uses 32.0mb");
	end(&s);
}

static void test_backlog_counts_toward_maxmemory(void **state)
{
	struct servers s = group_with("268435456");

	(void)state;
	report_all(&s.w, 22 * MB, 256 * MB, POLICY("allkeys-lru") BACKLOG(134217728, 0));
	assert_false(open_set(&s, MASTER, "maxmemory", "100mb"));
	assert_has(s.a->sheet.outcome, "its backlog of 128.0mb counts toward maxmemory");
	assert_false(open_set(&s, MASTER, "repl-backlog-size", "1gb"));
	assert_has(s.a->sheet.outcome, "its maxmemory of 256.0mb");
	assert_true(open_set(&s, MASTER, "maxmemory", "140mb"));
	assert_true(has_line(s.a, "backlog", "can grow by 128.0mb"));
	assert_has(summary_row(&s, SUMMARY_LOSS), "for the backlog: up to 10.0mb");
	assert_true(open_set(&s, MASTER, "maxmemory", "160mb"));
	assert_false(has_line(s.a, "backlog", ""));
	assert_string_equal(summary_row(&s, SUMMARY_LOSS), "none");

	report_all(&s.w, 22 * MB, 256 * MB, POLICY("noeviction") BACKLOG(134217728, 0));
	assert_true(open_set(&s, MASTER, "maxmemory", "140mb"));
	assert_has(summary_row(&s, SUMMARY_CLIENTS), "refuses writes");

	/* A full cache evicts keys all the time, so only the amount is alarming. */
	report_all(&s.w, 256 * MB, 256 * MB, POLICY("allkeys-lru") BACKLOG(1048576, 1048576));
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "8mb"));
	assert_int_equal(loss_health(&s), HEALTH_WARNING);
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "200mb"));
	assert_int_equal(loss_health(&s), HEALTH_CRITICAL);

	/* Redis 6.2 has allocated all of it already. */
	report_all(&s.w, 150 * MB, 256 * MB, REDIS_6 BACKLOG(134217728, 0));
	assert_true(open_set(&s, MASTER, "maxmemory", "160mb"));
	assert_false(has_line(s.a, "backlog", ""));
	end(&s);
}

static void test_value_on_the_line_is_refused_too(void **state)
{
	struct servers s = group_with("0");
	const struct node *n = node_at(&s.w, MASTER);
	const struct action_context on = {
	    .deployment_id = n->deployment_id,
	    .group_id = n->group_id,
	    .setting = {.name = "maxmemory", .has_value = true, .value = {{100 * MB}}}};

	(void)state;
	report_all(&s.w, 22 * MB, 0, POLICY("allkeys-lru") BACKLOG(134217728, 0));
	s.a = action_open(&action_set_setting, &on, s.w.m, NULL, s.w.now);
	answer_all(&s);
	assert_int_equal(s.a->sheet.state, SHEET_BLOCKED);
	assert_has(s.a->sheet.outcome, "no room for keys");
	end(&s);
}

static void test_too_small_a_rise_is_no_harm(void **state)
{
	struct servers s = group_with("33554432");

	(void)state;
	report_all(&s.w, 22 * MB, 32 * MB, POLICY("allkeys-lru") BACKLOG(134217728, 0));
	assert_true(open_set(&s, MASTER, "maxmemory", "100mb"));
	assert_true(has_line(s.a, "backlog", "counts toward maxmemory"));
	assert_string_equal(summary_row(&s, SUMMARY_LOSS), "none");
	end(&s);
}

static void test_old_server_empties_its_backlog(void **state)
{
	struct servers s = group_with("1048576");

	(void)state;
	report_all(&s.w, 10 * MB, 0, BACKLOG(1048576, 500) "connected_slaves:1\r\n");
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "64mb"));
	assert_false(has_line(s.a, "backlog", ""));
	report_all(&s.w, 10 * MB, 0, REDIS_6 BACKLOG(1048576, 500));
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "64mb"));
	assert_true(has_line(s.a, "backlog", "connected replicas are not affected"));
	assert_string_equal(summary_row(&s, SUMMARY_CLIENTS), "no interruption");
	report_info(&s.w, MASTER, 10 * MB, 0,
		    REDIS_6 BACKLOG(1048576, 500) "connected_slaves:1\r\n");
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "64mb"));
	assert_has(summary_row(&s, SUMMARY_CLIENTS), "will need a full resync");
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "1mb"));
	assert_false(has_line(s.a, "backlog", ""));
	end(&s);
}

static void test_backlog_raises_the_buffer_limit(void **state)
{
	struct servers s = group_with("slave 67108864 0 0");

	(void)state;
	report_all(&s.w, 10 * MB, 0, BACKLOG(134217728, 500));
	assert_true(open_set(&s, MASTER, "client-output-buffer-limit", "32mb 0 0"));
	assert_true(has_line(s.a, "hard limit", "uses 128.0mb instead"));
	assert_string_equal(summary_row(&s, SUMMARY_CLIENTS), "no interruption");
	assert_true(open_set(&s, MASTER, "client-output-buffer-limit", "0 0 0"));
	assert_false(has_line(s.a, "hard limit", ""));
	report_all(&s.w, 10 * MB, 0, REDIS_6 BACKLOG(134217728, 500));
	assert_true(open_set(&s, MASTER, "client-output-buffer-limit", "32mb 0 0"));
	assert_false(has_line(s.a, "hard limit", ""));
	assert_has(summary_row(&s, SUMMARY_CLIENTS), "dropped sooner");
	end(&s);

	s = group_with("1048576");
	apply_config_reply(&s.w, MASTER, "client-output-buffer-limit", "slave 8388608 0 0");
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "16mb"));
	assert_true(has_line(s.a, "replicas", "from 8.0mb to 16.0mb"));
	report_all(&s.w, 10 * MB, 0, REDIS_6);
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "16mb"));
	assert_true(has_line(s.a, "replicas", "missed more than 8.0mb"));
	end(&s);
}

static void test_rewrite_promises_no_restart(void **state)
{
	struct servers s = group_with("33554432");

	(void)state;
	assert_true(open_set(&s, MASTER, "maxmemory", "40mb"));
	assert_true(
	    has_line(s.a, "config files", "the command line or an included file can override"));
	assert_true(has_line(s.a, "restart", "defines a user"));
	run(&s, "40mb");
	assert_true(has_line(s.a, "restart", "defines a user"));
	model_set_rewrite_policy(s.w.m, 0, REWRITE_NEVER);
	assert_true(open_set(&s, MASTER, "maxmemory", "48mb"));
	assert_false(has_line(s.a, "restart", ""));
	end(&s);
}

#define OLD_MASTER "mymaster 127.0.0.1 21001"
#define PROMOTED   "slave 127.0.0.1:21002 127.0.0.1 21002 @ " OLD_MASTER

static void test_failover_blocks_until_its_master_serves(void **state)
{
	struct servers s = group_with("60");

	(void)state;
	link_lost(&s.w, MASTER);
	message(&s.w, 26001, "+try-failover", "master " OLD_MASTER);
	message(&s.w, 26001, "+selected-slave", PROMOTED);
	assert_false(open_set(&s, REPLICA, "repl-timeout", "90"));
	assert_has(s.a->sheet.outcome, "a failover of mymaster is running");
	message(&s.w, 26001, "+promoted-slave", PROMOTED);
	assert_false(open_set(&s, REPLICA, "repl-timeout", "90"));
	tick(&s.w, 100);
	info_master(&s.w, REPLICA, 5000, "");
	masters(&s.w, 26002, REPLICA, 1, 0);
	assert_true(group_failover_running(s.w.m, group_of(&s.w, REPLICA), s.w.now));
	assert_true(open_set(&s, REPLICA, "repl-timeout", "90"));
	apply_unfinished_switchover(s.w.m, (struct node *)node_at(&s.w, REPLICA), 1000);
	assert_false(open_set(&s, REPLICA, "repl-timeout", "90"));
	end(&s);
}

static void test_unfinished_switchover(void **state)
{
	struct servers s = group_with("100");

	(void)state;
	assert_true(open_set(&s, REPLICA, "replica-priority", "50"));
	apply_unfinished_switchover(s.w.m, (struct node *)node_at(&s.w, MASTER), 1000);
	assert_false(action_recheck(s.a, s.w.m, s.w.now));
	assert_false(open_set(&s, REPLICA, "replica-priority", "50"));
	assert_has(s.a->sheet.outcome, "type :repair first");
	end(&s);
}

static void test_warnings(void **state)
{
	struct servers s = group_with("100");

	(void)state;
	assert_true(open_set(&s, MASTER, "maxmemory", "1gb"));
	assert_false(has_line(s.a, "memory", ""));
	assert_true(open_set(&s, MASTER, "maxmemory", "2gb"));
	assert_true(has_line(s.a, "memory", "has only 1.0gb"));

	assert_true(open_set(&s, MASTER, "repl-backlog-size", "16mb"));
	assert_false(has_line(s.a, "maxmemory", ""));
	assert_true(open_set(&s, MASTER, "repl-backlog-size", "24mb"));
	assert_true(has_line(s.a, "maxmemory", "has only 22.0mb free"));

	assert_true(open_set(&s, REPLICA, "replica-priority", "0"));
	assert_int_equal(s.a->target_count, 1);
	assert_false(has_line(s.a, "no candidate", ""));
	link_lost(&s.w, OTHER_REPLICA);
	assert_true(open_set(&s, REPLICA, "replica-priority", "0"));
	assert_true(has_line(s.a, "no candidate", "mymaster"));
	assert_false(open_set(&s, REPLICA, "cluster-replica-no-failover", "yes"));
	assert_has(s.a->sheet.outcome, "type :set replica-priority");
	end(&s);
}

static void test_errors(void **state)
{
	struct servers s = group_with("33554432");

	(void)state;
	s.refusing_port = OTHER_REPLICA;
	run(&s, "40mb");
	assert_string_equal(s.sent, "SET 2 SET 3 ");
	assert_int_equal(s.a->stage, ACTION_REFUSED);
	assert_has(s.a->outcome, "The old value was 32mb at 127.0.0.1:21002");
	assert_true(has_line(s.a, "master", "not changed; was 32mb"));

	s.refusing_port = 0;
	s.ignoring_port = REPLICA;
	run(&s, "48mb");
	assert_string_equal(s.sent, "SET 2 ");
	assert_has(s.a->outcome, "accepted the value, but reports 40mb");

	assert_true(open_set(&s, MASTER, "maxmemory", "48mb"));
	text_format(s.values[1], SETTING_VALUE_BYTES, "%lld", (long long)(64 * MB));
	sent(s.a, &s.w);
	answer_all(&s);
	assert_int_equal(s.a->command_count, 0);
	assert_has(s.a->outcome, "nothing was changed: 127.0.0.1:21001 has changed to 64mb");
	end(&s);
}

static void test_rewrite_policy(void **state)
{
	struct servers s = group_with("33554432");

	(void)state;
	s.rewrites_fail = true;
	run(&s, "40mb");
	assert_int_equal(s.a->stage, ACTION_VERIFIED);
	assert_has(s.a->outcome, "3 files were not rewritten");
	model_set_rewrite_policy(s.w.m, 0, REWRITE_REQUIRE);
	run(&s, "40mb");
	assert_int_equal(s.a->stage, ACTION_FAILED);
	model_set_rewrite_policy(s.w.m, 0, REWRITE_NEVER);
	run(&s, "40mb");
	assert_string_equal(s.sent, "SET 2 SET 3 SET 1 ");
	assert_true(has_line(s.a, "master", "until a restart"));
	end(&s);
}

static void test_scopes(void **state)
{
	struct servers s = {.w = cluster_world(),
			    .values = {"", "60", "60", "60", "60", "60", "60"}};
	const struct action_context other_shard = {.deployment_id = only_deployment(&s.w)->id,
						   .group_id = group_of(&s.w, 7002)->id};

	(void)state;
	assert_true(open_set(&s, 7001, "repl-timeout", "90"));
	assert_int_equal(s.a->target_count, 2);
	for (size_t i = 0; i < 4; i++) {
		assert_true(action_choose_scope(s.a, s.w.m, s.w.now));
		assert_int_equal(s.a->target_count, ((const size_t[]){6, 1, 2, 6})[i]);
		assert_int_equal(s.a->sheet.state, SHEET_ASKS);
	}
	answer_all(&s);
	sent(s.a, &s.w);
	assert_true(action_conflicts(s.a, &other_shard));
	answer_all(&s);
	assert_has(s.a->outcome, "90 on 6 of 6 servers");
	end(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_values),
	    cmocka_unit_test(test_order),
	    cmocka_unit_test(test_current_use),
	    cmocka_unit_test(test_unfinished_switchover),
	    cmocka_unit_test(test_warnings),
	    cmocka_unit_test(test_errors),
	    cmocka_unit_test(test_rewrite_policy),
	    cmocka_unit_test(test_scopes),
	    cmocka_unit_test(test_first_limit),
	    cmocka_unit_test(test_only_a_cache_shrinks),
	    cmocka_unit_test(test_backlog_counts_toward_maxmemory),
	    cmocka_unit_test(test_value_on_the_line_is_refused_too),
	    cmocka_unit_test(test_too_small_a_rise_is_no_harm),
	    cmocka_unit_test(test_old_server_empties_its_backlog),
	    cmocka_unit_test(test_backlog_raises_the_buffer_limit),
	    cmocka_unit_test(test_rewrite_promises_no_restart),
	    cmocka_unit_test(test_failover_blocks_until_its_master_serves),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
