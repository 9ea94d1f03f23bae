/* Which servers a copied command changes, and which client it names. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "analysis/remedy/cli_name.h"
#include "analysis/remedy/remedy.h"
#include "analysis/remedy/setting_names.h"
#include "base/text.h"
#include "tests/unit/helpers/places.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct world six_nodes(void)
{
	static const char *const hosts[6] = {A, B, C, B, C, A};

	return cluster_at(NODE(CID1, A, 7001, "myself,", "master", "-", " 0-5460")
			      NODE(CID2, B, 7002, "", "master", "-", " 5461-10922")
				  NODE(CID3, C, 7003, "", "master", "-", " 10923-16383")
				      NODE(CID4, B, 7004, "", "slave", CID1, "")
					  NODE(CID5, C, 7005, "", "slave", CID2, "")
					      NODE(CID6, A, 7006, "", "slave", CID3, ""),
			  hosts);
}

static struct remedy_choice set_on_replica(const struct world *w, const char *name)
{
	struct remedy_choice choice = {
	    .id = REMEDY_CONFIG_SET,
	    .scope = REMEDY_SCOPE_SERVER,
	    .about = {.deployment_id = only_deployment(w)->id, .node_id = id_in(w, B, 7004)}};

	text_format(choice.name, sizeof(choice.name), "%s", name);
	return choice;
}

/* Returns the ports in the order of the line, and the number of omitted servers. */
static const char *reach_of(const struct world *w, const struct remedy_choice *choice)
{
	static char text[128];
	struct remedy_servers servers;

	text[0] = '\0';
	if (!remedy_servers_of(w->m, choice, &servers))
		return "none";
	for (size_t i = 0; i < servers.count; i++)
		text_append(text, sizeof(text), "%u ", servers.nodes[i]->addr.port);
	text_append(text, sizeof(text), "+%zu", servers.omitted);
	return text;
}

static void assert_next_scope(const struct world *w, struct remedy_choice *choice,
			      const char *expected)
{
	enum remedy_scope scope;

	assert_true(remedy_next_scope(w->m, choice, &scope));
	choice->scope = scope;
	assert_string_equal(reach_of(w, choice), expected);
}

static void a_line_widens_step_by_step_with_the_masters_last(void **state)
{
	struct world w = six_nodes();
	struct remedy_choice choice = set_on_replica(&w, "hz");

	(void)state;
	assert_string_equal(reach_of(&w, &choice), "7004 +5");
	assert_next_scope(&w, &choice, "7004 7001 +4");
	assert_next_scope(&w, &choice, "7004 7005 7006 7001 7002 7003 +0");
	assert_next_scope(&w, &choice, "7004 +5");
	choice.id = REMEDY_PARTIAL_COVERAGE;
	assert_next_scope(&w, &choice, "7004 7001 +4");
	assert_next_scope(&w, &choice, "7004 7005 7006 7001 7002 7003 +0");
	world_end(&w);
}

static void one_server_is_never_guessed(void **state)
{
	struct world w = six_nodes();
	struct remedy_choice choice = set_on_replica(&w, "hz");

	(void)state;
	choice.about.node_id = 0;
	assert_string_equal(reach_of(&w, &choice), "none");
	world_end(&w);
}

static void a_setting_of_one_server_has_no_other_scope(void **state)
{
	struct world w = six_nodes();
	struct remedy_choice choice = set_on_replica(&w, "cluster-announce-ip");
	enum remedy_scope scope;

	(void)state;
	assert_string_equal(reach_of(&w, &choice), "7004 +5");
	assert_false(remedy_next_scope(w.m, &choice, &scope));
	choice.scope = REMEDY_SCOPE_PLACE;
	assert_string_equal(reach_of(&w, &choice), "none");
	world_end(&w);
}

static bool is_per_server(const char *typed)
{
	char name[64];

	return setting_is_per_server(setting_name_resolve(typed, name, sizeof(name)));
}

static void addresses_paths_and_priorities_belong_to_one_server(void **state)
{
	static const char *const own[] = {"slave-announce-ip",
					  "cluster-announce-client-ipv4",
					  "replica-announced",
					  "PORT",
					  "tls-port",
					  "bind",
					  "bind-source-addr",
					  "dir",
					  "dbfilename",
					  "tls-cert-file",
					  "slaveof",
					  "slave-priority",
					  "cluster-slave-no-failover",
					  "availability-zone",
					  "notification-script"};
	static const char *const shared[] = {
	    "maxmemory-policy",    "import-mode", "rdb-del-sync-files",
	    "min-slaves-to-write", "primaryauth", "cluster-manual-failover-timeout"};

	(void)state;
	for (size_t i = 0; i < COUNT(own); i++)
		if (!is_per_server(own[i]))
			fail_msg("%s may be widened", own[i]);
	for (size_t i = 0; i < COUNT(shared); i++)
		if (is_per_server(shared[i]))
			fail_msg("%s may not be widened", shared[i]);
}

static void aliases_resolve_to_what_all_servers_accept(void **state)
{
	static const char *const pairs[][2] = {
	    {"Slave-Priority", "replica-priority"},
	    {"min-slaves-max-lag", "min-replicas-max-lag"},
	    {"repl-ping-slave-period", "repl-ping-replica-period"},
	    {"primaryauth", "masterauth"},
	    {"primary-reboot-down-after-period", "master-reboot-down-after-period"},
	    {"search.use-primary-index", "search.use-primary-index"},
	    {"-a--", "-a--"},
	};
	char name[64];

	(void)state;
	for (size_t i = 0; i < COUNT(pairs); i++)
		assert_string_equal(setting_name_resolve(pairs[i][0], name, sizeof(name)),
				    pairs[i][1]);
}

static void the_installed_client_is_named(void **state)
{
	(void)state;
	assert_string_equal(cli_name_for(true), "valkey-cli");
	cli_name_set_installed(true, false);
	assert_string_equal(cli_name_for(true), "redis-cli");
	cli_name_set_installed(false, true);
	assert_string_equal(cli_name(), "valkey-cli");
	cli_name_set_installed(false, false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_line_widens_step_by_step_with_the_masters_last),
	    cmocka_unit_test(one_server_is_never_guessed),
	    cmocka_unit_test(a_setting_of_one_server_has_no_other_scope),
	    cmocka_unit_test(addresses_paths_and_priorities_belong_to_one_server),
	    cmocka_unit_test(aliases_resolve_to_what_all_servers_accept),
	    cmocka_unit_test(the_installed_client_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
