/* Tests the comparison of a replica with its master, and the advice to resync it. */
#include "config.h"

#include <jansson.h>

#include "analysis/drift/differences.h"
#include "analysis/health/health.h"
#include "io/redis/acl_rules.h"
#include "model/node_settings.h"
#include "features/doctor/doctor.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"

#define NO_MODULE             "# Modules\r\n"
#define MODULE(name, version) NO_MODULE "module:name=" name ",ver=" #version ",api=1,usedby=[]\r\n"
#define KEYS(count)           "db0:keys=" #count ",expires=0\r\n"

static struct world pair(const char *master, const char *replica)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	infof(&w, id_at(&w, 21001),
	      INFO_HEAD "role:master\r\nmaster_repl_offset:50\r\n" LISTED(0, 21002, 50) "%s",
	      "standalone", 1, master);
	link_up(&w, 21002);
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST
			"\r\nmaster_port:21001\r\nslave_repl_offset:50\r\n" INFO_LINKED "%s",
	      "standalone", 2, replica);
	return w;
}

static void assert_table_and_free(struct world w, const char *expected)
{
	struct differences d;
	char text[1000] = "";

	differences_of(w.m, only_deployment(&w), &d);
	for (size_t i = 0; i < d.count; i++)
		text_append(text, sizeof(text), "%s: %s | %s;", d.rows[i].item,
			    d.rows[i].master_value, d.rows[i].replica_value);
	assert_string_equal(text, expected);
	assert_int_equal(find_finding(&w, "members-differ") != NULL, d.count > 0);
	world_end(&w);
}

static void module_differences_are_listed(void **state)
{
	(void)state;
	assert_table_and_free(pair(MODULE("bf", 2), MODULE("json", 1)),
			      "module bf: version 2 | missing;module json: missing | version 1;");
	assert_table_and_free(pair(MODULE("bf", 2), MODULE("bf", 1)),
			      "module bf: version 2 | version 1;");
	assert_table_and_free(pair(MODULE("a", 1) MODULE("b", 1), MODULE("b", 1) MODULE("a", 1)),
			      "");
	assert_table_and_free(pair(MODULE("bf", 2), ""), "");
	assert_table_and_free(pair(MODULE("lua", 1), NO_MODULE), "");
}

static void setting_differences_are_listed(void **state)
{
	struct world w = pair("maxmemory:0\r\n", "maxmemory:2000000\r\n");

	(void)state;
	apply_array_reply(&w, 21001, ASK_COMPARED_SETTINGS,
			  "save,,timeout,0,databases,16,requirepass,one");
	apply_array_reply(&w, 21002, ASK_COMPARED_SETTINGS, "save,60 1");
	apply_array_reply(&w, 21002, ASK_COMPARED_SETTINGS, "timeout,0,requirepass,two");
	assert_table_and_free(w, "maxmemory: no limit | 1.9 MB;save: none | 60 1;");
	assert_table_and_free(pair("maxclients:10\r\n", "maxclients:20\r\nslave_priority:0\r\n"),
			      "");
}

static void json_has_the_sizes_of_the_screen(void **state)
{
	struct world w = pair("maxmemory:4194304\r\n", "maxmemory:0\r\n");
	json_t *findings = findings_json(w.m, only_deployment(&w), w.now, NULL);
	char *text = json_dumps(findings, 0);

	(void)state;
	assert_has(text, "\"master_value\": \"4.0 MB\"");
	assert_has(text, "\"replica_value\": \"no limit\"");
	free(text);
	json_decref(findings);
	assert_table_and_free(w, "maxmemory: 4.0 MB | no limit;");
}

static void read_of_all_settings_updates_differences_and_checks(void **state)
{
	struct world w = pair("", "");

	(void)state;
	apply_array_reply(&w, 21001, ASK_COMPARED_SETTINGS, "databases,16");
	apply_array_reply(&w, 21002, ASK_SETTINGS, "databases,4,cluster-node-timeout,5");
	assert_int_equal(node_at(&w, 21002)->config[CONFIG_DATABASES], 4);
	assert_int_equal(node_at(&w, 21002)->config[CONFIG_NODE_TIMEOUT], FACT_UNKNOWN);
	apply_array_reply(&w, 21001, ASK_USERS, "default");
	apply_array_reply(&w, 21002, ASK_USERS, "default");
	assert_false(settings_are_read(node_at(&w, 21001)));
	assert_true(settings_are_read(node_at(&w, 21002)));
	assert_table_and_free(w, "databases: 16 | 4;");
}

#define VALKEY_9_NODE "server_name:valkey\r\nvalkey_version:9.0.0\r\n" INFO_LINKED

static void a_cluster_has_its_own_databases_setting(void **state)
{
	struct world w = cluster_world();
	struct verdict v;

	(void)state;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, VALKEY_9_NODE "db2:keys=1\r\n");
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, VALKEY_9_NODE);
	apply_array_reply(&w, 7001, ASK_COMPARED_SETTINGS, "databases,16,cluster-databases,4");
	apply_array_reply(&w, 7004, ASK_COMPARED_SETTINGS, "databases,8,cluster-databases,1");
	health_node(w.m, node_at(&w, 7004), w.now, &v);
	assert_has(v.text, "its master uses number 2");
	assert_has(v.text, "raise cluster-databases in its file");
	assert_table_and_free(w, "cluster-databases: 4 | 1;");
}

static void setting_polled_on_one_member_is_no_difference(void **state)
{
	struct world w = pair("", "");

	(void)state;
	apply_array_reply(&w, 21001, ASK_COMPARED_SETTINGS, "min-replicas-to-write,0");
	apply_array_reply(&w, 21002, ASK_COMPARED_SETTINGS, "min-replicas-to-write,0");
	apply_config_reply(&w, 21001, "min-replicas-to-write", "1");
	assert_int_equal(node_at(&w, 21001)->config[CONFIG_MIN_REPLICAS], 1);
	assert_table_and_free(w, "");
}

static struct world with_rules(const char *master, const char *replica)
{
	struct password_numbers numbers = {0};
	struct world w = pair("", "");
	struct buf rules = BUF_INIT;

	for (int port = 21001; port <= 21002; port++) {
		const char *text = port == 21001 ? master : replica;
		struct reply line = {.type = REPLY_STRING, .str = text, .len = strlen(text)},
			     *lines = &line;
		struct observation o = observe(&w, ASK_ACL_RULES, id_at(&w, port));

		acl_rules_strip(
		    &rules,
		    &(struct reply){.type = REPLY_ARRAY, .elements = &lines, .element_count = 1},
		    &numbers);
		o.u.acl_rules = buf_str(&rules);
		assert_null(strstr(o.u.acl_rules, "beef"));
		apply(&w, &o);
	}
	buf_free(&rules);
	return w;
}

static void acl_differences_are_listed_without_passwords(void **state)
{
	(void)state;
	assert_table_and_free(with_rules("user a on #beef1 #beef2 ~x %R~y +get +set",
					 "user a on #beef2 #beef1 %R~y ~x alldbs +set +get"),
			      "");
	assert_table_and_free(with_rules("user user on #beef1", "user user on >beef2 token=beef"),
			      "user user login: on password-1 | on password-2;"
			      "user user unknown rules: none | unknown-1;");
	assert_table_and_free(with_rules("user a on +get -@read", "user a on -@read +get"),
			      "user a commands: +get -@read | -@read +get;");
	assert_table_and_free(with_rules("user a on ~* (~b +set)", "user a on ~a"),
			      "user a keys: ~* | ~a;user a selectors: (~b +set) | none;");
	assert_table_and_free(with_rules("user a on", "user ab on"),
			      "user a: exists | missing;user ab: missing | exists;");
	assert_table_and_free(with_rules("user a on", "nonsense"), "");
	/* As two processes of Redis 7.0 list one user. */
	assert_table_and_free(
	    with_rules("user a on -@all +@transaction -unwatch +role -watch +client|id "
		       "+client|kill -config +config|get (~a +get -del)",
		       "user a on -@all +@transaction +client|kill -config +config|get -watch "
		       "+client|id -unwatch +role (~a -del +get)"),
	    "");
	assert_table_and_free(
	    with_rules("user a on -config +config|get", "user a on +config|get -config"),
	    "user a commands: -config +config|get | +config|get -config;");
}

static void assert_verdict_and_free(struct world w, const char *expected)
{
	struct verdict v;

	health_node(w.m, node_at(&w, 21002), w.now, &v);
	assert_has(v.text, expected);
	assert_int_equal(v.health, expected[0] ? HEALTH_WARNING : HEALTH_OK);
	world_end(&w);
}

static void a_resync_is_advised_only_if_the_replica_can_load_it(void **state)
{
	struct world w = pair("db9:keys=1\r\n" MODULE("bf", 2), "db0:keys=1\r\n" MODULE("bf", 1));

	(void)state;
	apply_config_reply(&w, 21002, "databases", "4");
	assert_verdict_and_free(
	    w, "raise databases in its file, and upgrade the module bf before any full resync");
	assert_verdict_and_free(pair(KEYS(900), KEYS(500)), "; force a full resync");
	assert_verdict_and_free(pair(KEYS(900) MODULE("bf", 2), KEYS(900) NO_MODULE), "");
	assert_verdict_and_free(pair(KEYS(900) MODULE("bf", 2), KEYS(500) NO_MODULE),
				"lacks its master's module bf");
	assert_verdict_and_free(pair(KEYS(900) MODULE("bf", 2), KEYS(500) MODULE("bf", 1)),
				"; upgrade the module bf before any full resync");
	assert_verdict_and_free(pair(KEYS(900) "redis_version:8.0.6\r\n", KEYS(500)),
				"; upgrade it to Redis 8.0.6 before any full resync");
}

#define SERVED "connected_slaves:1\r\nsync_full:1\r\nsync_partial_ok:40\r\n"
#define ATTEMPTS(current, down_s, up_s)                                                            \
	"uptime_in_seconds:900\r\nmaster_total_sync_attempts:31\r\nmaster_current_sync_"           \
	"attempts:" #current "\r\ntotal_disconnect_time_sec:" #down_s                              \
	"\r\nmaster_link_up_since_seconds:" #up_s "\r\n"

static void long_outage_is_not_reported_as_flapping(void **state)
{
	(void)state;
	assert_verdict_and_free(pair(SERVED, ATTEMPTS(1, 0, 5)),
				"reconnected to its master at least 30 times");
	assert_verdict_and_free(pair(SERVED, ATTEMPTS(1, 0, 300)), "");
	assert_verdict_and_free(pair(SERVED, ATTEMPTS(1, 29, 5)), "");
	assert_verdict_and_free(pair(SERVED, ATTEMPTS(31, 0, 5)), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(module_differences_are_listed),
	    cmocka_unit_test(setting_differences_are_listed),
	    cmocka_unit_test(json_has_the_sizes_of_the_screen),
	    cmocka_unit_test(read_of_all_settings_updates_differences_and_checks),
	    cmocka_unit_test(a_cluster_has_its_own_databases_setting),
	    cmocka_unit_test(setting_polled_on_one_member_is_no_difference),
	    cmocka_unit_test(acl_differences_are_listed_without_passwords),
	    cmocka_unit_test(a_resync_is_advised_only_if_the_replica_can_load_it),
	    cmocka_unit_test(long_outage_is_not_reported_as_flapping),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
