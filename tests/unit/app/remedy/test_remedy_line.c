/* The lines that an operator copies into a shell, for each remedy and each way to log in. */
#include "app/remedy/remedy_line.h"
#include "app/net/cli_call.h"
#include "base/mem.h"
#include "tests/unit/helpers/outage_seams.h"
#include "model/store.h"

static struct rig_process *p;

static void note_line(enum remedy_id id, int server, enum remedy_scope scope)
{
	const struct node *n = rig_node(p, server);
	const struct remedy_choice choice = {
	    .id = id,
	    .scope = scope,
	    .about = {.deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id},
	    .name = "hz",
	    .value = "a b"};
	struct buf line = BUF_INIT, command = BUF_INIT;
	bool can_copy = remedy_line(p->app, &choice, &line);

	remedy_command(p->app, &choice, &command);
	if (line.len > 0)
		rig_note("%s\n    %s%s", command.data, can_copy ? "" : "(not copied) ", line.data);
	assert_null(strstr(buf_str(&line), "REWRITE"));
	buf_free(&command);
	buf_free(&line);
}

static void each_remedy_has_its_line(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		rig_next(kind, "a replica is selected");
		rig.rewrite_config = "try";
		rig_use_hosts();
		p = rig_dashboard("");
		rig_pass(1000);
		for (enum remedy_id id = REMEDY_NONE + 1; id < REMEDY_COUNT; id++)
			note_line(id, NEW, REMEDY_SCOPE_PLACE);
	}
	rig_end("remedy/lines");
}

static enum remedy_id find_remedy(const char *part)
{
	for (enum remedy_id id = REMEDY_NONE + 1; id < REMEDY_COUNT; id++)
		if (remedy_row(id)->command && strstr(remedy_row(id)->command, part))
			return id;
	fail_msg("no remedy has %s", part);
	return REMEDY_NONE;
}

static void a_line_logs_in_as_redoubt_did(void **state)
{
	static const struct {
		const char *heading, *arguments, *section, *file;
	} logins[] = {
	    {"a file", "--pass-file ~/password", NULL, "secret\n"},
	    {"a user", "--user ops --pass-file ~/password", NULL, "secret\n"},
	    {"an argument", "-a secret", NULL, ""},
	    {"a URI", "redis://ops:secret@127.0.0.1:7004", NULL, ""},
	    {"a variable", "", "pass-env = SHOP_PASSWORD\nsentinel-password = secret", ""},
	    {"one master's password", "",
	     "master-password = mymaster=secret\nsentinel-pass-env = SHOP_PASSWORD", ""},
	    {"a map", "--pass-file ~/password --map 127.0.0.1:7003=127.0.0.1:7003", NULL, "secret"},
	};
	char config[300];

	(void)state;
	for (size_t i = 0; i < sizeof(logins) / sizeof(logins[0]); i++) {
		rig_next(KIND_SENTINEL, "%s", logins[i].heading);
		rig.rewrite_config = "try";
		setenv("SHOP_PASSWORD", "secret", 1);
		rig.password = "secret";
		rig_write_file("password", logins[i].file);
		if (logins[i].section) {
			snprintf(config, sizeof(config), "[deployment shop]\ntargets = %s\n%s\n",
				 rig.targets, logins[i].section);
			rig_write_file("redoubt.conf", config);
		}
		if (logins[i].section || strstr(logins[i].arguments, "redis://"))
			rig.targets = "";
		p = rig_dashboard(logins[i].arguments);
		rig_pass(2000);
		rig_drop_lines();
		note_line(find_remedy("CONFIG SET {name}"), NEW, REMEDY_SCOPE_SERVER);
		note_line(find_remedy("CONFIG SET {name}"), NEW, REMEDY_SCOPE_PLACE);
		note_line(find_remedy("SENTINEL SET"), VOTER, REMEDY_SCOPE_PLACE);
		assert_null(strstr(buf_str(&rig.transcript), "secret"));
	}
	rig_end("remedy/logins");
}

static bool line_uses_tls(int server)
{
	struct cli_call call;

	assert_true(cli_call_of(p->app, p->app->model, rig_node(p, server), &call));
	return call.tls != NULL;
}

static void a_line_has_the_tls_setting_of_its_kind_of_server(void **state)
{
	(void)state;
	rig_start(KIND_SENTINEL);
	p = rig_dashboard("");
	rig_pass(1000);
	/* The rig's servers have no TLS, and a line needs only the presence of a context. */
	struct net_profile *profile = &p->app->network->profiles[0];

	profile->tls_data = (const struct tls_context *)profile;
	bool data_uses_tls = line_uses_tls(NEW), sentinel_uses_tls = line_uses_tls(VOTER);

	profile->tls_data = NULL;
	assert_true(data_uses_tls);
	assert_false(sentinel_uses_tls);
	rig_end("remedy/tls");
}

static void the_client_verifies_the_name_that_redoubt_accepted(void **state)
{
	struct cli_call call;

	(void)state;
	rig_start(KIND_CLUSTER);
	p = rig_dashboard("");
	rig_pass(2000);
	struct node *n = node_get(p->app->model, rig_node(p, NEW)->id);

	strcpy(n->member->hostname, "db2.example");
	assert_true(cli_call_of(p->app, p->app->model, n, &call));
	assert_null(call.tls_name);
	n->certificate.lacks_host = true;
	assert_true(cli_call_of(p->app, p->app->model, n, &call));
	assert_string_equal(call.tls_name, "db2.example");
	rig_end(NULL);
}

static void migrate_logs_in_as_the_user_of_its_target(void **state)
{
	struct buf line = BUF_INIT;

	(void)state;
	rig_start(KIND_CLUSTER);
	rig.password = "secret";
	rig.targets = "";
	p = rig_dashboard("-a secret redis://mover:secret@127.0.0.1:7004");
	rig_pass(2000);
	const struct node *source = rig_node(p, OLD);
	const struct remedy_choice choice = {
	    .id = REMEDY_FINISH_MIGRATION,
	    .about = {.deployment_id = source->deployment_id, .node_id = source->id}};

	/* The rig does not simulate single slots. */
	source->member->open = mem_realloc(source->member->open, sizeof(struct open_slot));
	source->member->open[0] = (struct open_slot){.peer_id = rig_node(p, VOTER)->id};
	source->member->open_count = 1;
	assert_false(remedy_line(p->app, &choice, &line));
	assert_int_equal(line.len, 0);
	assert_true(remedy_command(p->app, &choice, &line));
	assert_non_null(strstr(buf_str(&line), "REPLACE AUTH2 mover <password> KEYS "));
	buf_free(&line);
	rig_end("remedy/migrate");
}

static void a_missing_password_is_an_error_at_the_start(void **state)
{
	static const char *const sections[] = {
	    "pass-env = NO_SUCH_VARIABLE", "user = ops", "sentinel-user = ops",
	    "master-pass-file = mymaster=/nonexistent", "cacert = /nonexistent\ntls = yes"};
	char config[300];

	(void)state;
	rig_start(KIND_SENTINEL);
	rig.targets = "";
	for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++) {
		snprintf(config, sizeof(config),
			 "[deployment shop]\ntargets = 127.0.0.1:7004\n%s\n", sections[i]);
		rig_write_file("redoubt.conf", config);
		assert_int_equal(rig_run("--once"), EXIT_USAGE);
	}
	rig_end("remedy/missing_passwords");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(each_remedy_has_its_line),
	    RIG_TEST(a_line_logs_in_as_redoubt_did),
	    RIG_TEST(a_line_has_the_tls_setting_of_its_kind_of_server),
	    RIG_TEST(the_client_verifies_the_name_that_redoubt_accepted),
	    RIG_TEST(migrate_logs_in_as_the_user_of_its_target),
	    RIG_TEST(a_missing_password_is_an_error_at_the_start),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
