/* Tests the tables of steps and remedies, and what Enter leads to. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "actions/action/action.h"
#include "actions/setting/data_setting.h"
#include "analysis/plan/plan_private.h"
#include "analysis/plan/plan_text.h"
#include "analysis/remedy/leads.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"
#include "tests/unit/helpers/places.h"
#include "tests/unit/helpers/slow_stage.h"

static const char *advice_of(const struct world *w, const char *id)
{
	const struct finding *f = find_finding(w, id);

	return f ? f->advice : "";
}

static const char *const form_names[] = {
#define FORM(id, ...) #id,
#include "analysis/plan/plan_forms.h"
#undef FORM
};

static void no_step_has_both_a_dialog_and_remedies(void **state)
{
	(void)state;
	for (enum plan_form form = 0; form < sizeof(form_names) / sizeof(form_names[0]); form++) {
		const struct form_row *row = form_row(form);

		if (row->action)
			assert_non_null(action_kind_named(row->action));
		if ((row->action || plan_form_is_on_host(form)) &&
		    form_remedies(form)[0] != REMEDY_NONE)
			fail_msg("%s has a dialog, so its row in lead_tables.h is unused",
				 form_names[form]);
	}
}

static void every_start_needs_a_server_that_is_down(void **state)
{
	(void)state;
	for (enum plan_form form = 0; form < sizeof(form_names) / sizeof(form_names[0]); form++)
		if (form_row(form)->kind == PLAN_START && !form_row(form)->is_hold)
			assert_int_equal(form_row(form)->when, WHEN_DOWN);
}

static void a_fact_without_a_remedy_leads_to_the_log(void **state)
{
	struct world w = listed_world();
	const struct server_fact fact = {.kind = SERVER_FACT_ERRORS, .node = node_at(&w, 26002)};
	struct leads leads = {.count = 0};

	(void)state;
	leads_of_fact(w.m, &fact, &leads);
	assert_int_equal(leads.count, 1);
	assert_int_equal(leads.items[0].id, REMEDY_LOG);
	assert_int_equal(leads.items[0].about.node_id, id_at(&w, 26002));
	world_end(&w);
}

/* Whichever of the two masters the fact is about, the one with Sentinels stays master. */
static void a_shared_history_leads_to_attaching_the_lone_master(void **state)
{
	static const int ports[] = {MASTER, 21009};
	struct world w = listed_world();

	(void)state;
	target(&w, ports[1]);
	link_up(&w, ports[1]);
	for (size_t i = 0; i < 2; i++)
		infof(&w, id_at(&w, ports[i]),
		      INFO_HEAD "role:master\r\nmaster_replid:%s\r\nmaster_replid2:" CID3 "\r\n"
				"second_repl_offset:101\r\n",
		      "standalone", ports[i], i == 0 ? CID1 : CID2);
	for (size_t i = 0; i < 2; i++) {
		const struct server_fact fact = {.kind = SERVER_FACT_SHARED_HISTORY,
						 .node = node_at(&w, ports[i])};
		struct leads leads = {.count = 0};

		leads_of_fact(w.m, &fact, &leads);
		assert_int_equal(leads.items[0].id, REMEDY_ATTACH_COPY);
		assert_int_equal(leads.items[0].about.node_id, id_at(&w, ports[0]));
		assert_int_equal(leads.items[0].about.other_id, id_at(&w, ports[1]));
	}
	world_end(&w);
}

static void every_remedy_is_complete(void **state)
{
	(void)state;
	for (enum remedy_id id = REMEDY_NONE + 1; id < REMEDY_COUNT; id++) {
		const struct remedy *r = remedy_row(id);

		assert_non_null(r->title);
		if (r->kind == REMEDY_IS_ACTION)
			assert_non_null(action_kind_named(r->action));
		if (r->setting)
			assert_non_null(data_setting_named(r->setting));
		if (r->kind != REMEDY_IS_COMMAND)
			continue;
		assert_int_equal(remedy_named(r->name), id);
		assert_non_null(r->risk);
		assert_true(r->command ? !strpbrk(r->command, "<\n") : r->shown != NULL);
	}
}

static void no_command_deletes_keys_or_skips_a_confirmation(void **state)
{
	static const char *const forbidden[] = {" DEL ",         "UNLINK", "FLUSH", " RESET",
						"--cluster fix", "-yes",   " -a ",  "--pass"};

	(void)state;
	for (enum remedy_id id = REMEDY_NONE + 1; id < REMEDY_COUNT; id++)
		for (size_t i = 0; i < sizeof(forbidden) / sizeof(forbidden[0]); i++)
			if (remedy_row(id)->command &&
			    strstr(remedy_row(id)->command, forbidden[i]))
				fail_msg("%s has %s", remedy_row(id)->title, forbidden[i]);
}

static void acl_rules_have_only_valid_names(void **state)
{
	char rule[ACL_RULE_BYTES];

	(void)state;
	assert_true(acl_rule_of('-', "CLIENT LIST", rule));
	assert_string_equal(rule, "-client|list");
	assert_false(acl_rule_of('-', "KEYS;x", rule));
	assert_false(acl_rule_of('+', "", rule));
}

static void piled_masters_lead_to_the_replica_on_the_emptiest_host(void **state)
{
	static const char *const hosts[6] = {A, B, B, B, A, C};
	struct world w = cluster_at(NODE(CID1, A, 7001, "myself,", "master", "-", " 0-5460")
					NODE(CID2, B, 7002, "", "master", "-", " 5461-10922")
					    NODE(CID3, B, 7003, "", "master", "-", " 10923-16383")
						NODE(CID4, B, 7004, "", "slave", CID1, "")
						    NODE(CID5, A, 7005, "", "slave", CID2, "")
							NODE(CID6, C, 7006, "", "slave", CID3, ""),
				    hosts);
	const struct finding *f = find_finding(&w, "masters-together");
	struct leads leads = {.count = 0};

	(void)state;
	assert_finding(&w, "masters-together", "2 of 3 masters run on " B);
	assert_has(f ? f->advice : "", "first to " C ":7006");
	leads_of_finding(w.m, only_deployment(&w)->id, f, &leads);
	assert_int_equal(leads.count, 1);
	assert_int_equal(leads.items[0].id, REMEDY_SPREAD_MASTERS);
	assert_int_equal(leads.items[0].about.node_id, id_in(&w, C, 7006));
	world_end(&w);
}

static enum remedy_id first_remedy(const struct world *w, const char *id, struct leads *leads)
{
	const struct finding *f = find_finding(w, id);

	assert_non_null(f);
	leads->count = 0;
	leads_of_finding(w->m, only_deployment(w)->id, f, leads);
	return leads->items[0].id;
}

/* Masters on A, B and C. The first has its replica beside it. */
#define PLACED(second, third)                                                                      \
	cluster_at(NODE(CID1, A, 7001, "myself,", "master", "-", " 0-5460")                        \
		       NODE(CID2, B, 7002, "", "master", "-", " 5461-10922")                       \
			   NODE(CID3, C, 7003, "", "master", "-", " 10923-16383")                  \
			       NODE(CID4, A, 7004, "", "slave", CID1, "")                          \
				   NODE(CID5, second, 7005, "", "slave", CID2, "")                 \
				       NODE(CID6, third, 7006, "", "slave", CID3, ""),             \
		   (const char *const[]){A, B, C, A, second, third})

static void a_replica_beside_its_master_is_exchanged_if_that_helps(void **state)
{
	struct world w = PLACED(A, B);
	struct leads leads;

	(void)state;
	assert_int_equal(first_remedy(&w, "replicas-with-master", &leads), REMEDY_SWAP_REPLICAS);
	assert_has(advice_of(&w, "replicas-with-master"), A ":7004 and " B ":7006");
	world_end(&w);
	w = PLACED(A, A);
	assert_int_equal(first_remedy(&w, "replicas-with-master", &leads), REMEDY_NEW_SERVER);
	world_end(&w);
}

static void a_master_that_saves_nothing_gets_its_replicas_save_points(void **state)
{
	struct world w = listed_world();
	struct leads leads;

	(void)state;
	info_master(&w, 21001, 5000,
		    LISTED(0, 21002, 5000) "connected_slaves:1\r\naof_enabled:0\r\n"
					   "db0:keys=12,expires=0,avg_ttl=0\r\n");
	apply_config_reply(&w, 21001, "save", "");
	apply_array_reply(&w, 21002, ASK_SETTINGS, "save,");
	assert_int_equal(first_remedy(&w, "nothing-saved", &leads), REMEDY_APPENDONLY);
	apply_array_reply(&w, 21002, ASK_SETTINGS, "save,3600 1");
	assert_int_equal(first_remedy(&w, "nothing-saved", &leads), REMEDY_CONFIG_SET);
	assert_string_equal(leads.items[0].value, "3600 1");
	assert_has(advice_of(&w, "nothing-saved"), "CONFIG SET save '3600 1'");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(no_step_has_both_a_dialog_and_remedies),
	    cmocka_unit_test(every_start_needs_a_server_that_is_down),
	    cmocka_unit_test(a_fact_without_a_remedy_leads_to_the_log),
	    cmocka_unit_test(a_shared_history_leads_to_attaching_the_lone_master),
	    cmocka_unit_test(every_remedy_is_complete),
	    cmocka_unit_test(no_command_deletes_keys_or_skips_a_confirmation),
	    cmocka_unit_test(piled_masters_lead_to_the_replica_on_the_emptiest_host),
	    cmocka_unit_test(acl_rules_have_only_valid_names),
	    cmocka_unit_test(a_replica_beside_its_master_is_exchanged_if_that_helps),
	    cmocka_unit_test(a_master_that_saves_nothing_gets_its_replicas_save_points),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
