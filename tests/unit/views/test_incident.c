/* Tests the statements of the Problems screen after several failures. */
#include "config.h"

#include "analysis/health/restart_advice.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/outage.h"
#include "tests/unit/helpers/plan_steps.h"
#include "tests/unit/helpers/worlds.h"
#include "views/problems/incident_private.h"

/* Executes the lines of a scenario, which "; " separates. */
static void stage(struct outage *o, const char *script)
{
	struct buf out = BUF_INIT;
	char line[100];

	for (const char *at = script; *at; at += strspn(at, "; ")) {
		size_t length = strcspn(at, ";");

		memcpy(line, at, length);
		line[length] = '\0';
		outage_execute(o, line, &out);
		at += length;
	}
	buf_free(&out);
}

/* db3 has 1,000 keys, because it missed the deletions that leave db2 with 400. */
#define STALE_REPLICA                                                                              \
	"standalone; watch; write 1000; wait 3; block db3; wait 2; delete 600; wait 3; "

static struct headline headline_in(const struct world *w)
{
	struct headline h;
	struct verdict v;

	health_deployment(w->m, only_deployment(w), w->now, &v);
	headline_of_screen(w->m, only_deployment(w), &v, NULL, w->now, &h);
	return h;
}

static size_t count_notes(const struct world *w, const char *note)
{
	const struct view_context c = context(w);
	struct arena texts = {0};
	struct incident incident;
	struct verdict v;
	size_t count = 0;

	health_deployment(w->m, only_deployment(w), w->now, &v);
	incident_of(&c, &v, &texts, &incident);
	assert_int_equal(incident.copy_count, 3);
	for (size_t i = 0; i < incident.copy_count; i++)
		count += strcmp(incident.copies[i][COPY_NOTE], note) == 0;
	arena_clear(&texts);
	return count;
}

static void most_keys_is_literally_true(void **state)
{
	struct outage o = {0};

	(void)state;
	stage(&o, STALE_REPLICA "cut-off db2; restart db1 files=none; wait 2; write 20; wait 15");
	assert_int_equal(count_notes(&o.w, "most keys"), 0);
	stage(&o, "write 2000; wait 2");
	assert_int_equal(count_notes(&o.w, "most keys"), 1);
	world_end(&o.w);
}

static void backup_of_two_servers_names_the_unordered_copy(void **state)
{
	struct outage o = {0};

	(void)state;
	stage(&o,
	      STALE_REPLICA "cut-off db2; restart db1 files=none; wait 2; write db1 20; wait 15");
	assert_has(printed_plan(&o.w), "which is newer: the copy of 10.0.0.1:7001 or that of");
	world_end(&o.w);
}

static void server_without_a_known_role_is_no_dead_master(void **state)
{
	struct outage o = {0};
	char warning[SENTENCE_BYTES];

	(void)state;
	stage(&o, "standalone persistence=aof; write 100; wait 3; power-off db1 db3; restart db2; "
		  "watch; wait 10; answer db1 db3 gone; wait 3");
	assert_null(strstr(headline_in(&o.w).text, "masters"));
	assert_true(restart_retirement_warning(o.w.m, outage_node(&o, 2), warning));
	assert_has(warning, "may return as a second master");
	stage(&o, "send db2 REPLICAOF NO ONE; wait 10");
	assert_int_equal(headline_in(&o.w).health, HEALTH_WARNING);
	assert_null(strstr(headline_in(&o.w).effect, "fail"));
	world_end(&o.w);
}

static void unknown_age_is_not_zero(void **state)
{
	struct outage o = {0};
	char text[SENTENCE_BYTES];

	(void)state;
	stage(&o, "sentinel; watch; write 100; wait 3");
	const struct problem lost = {.kind = PROBLEM_LOST, .node_id = outage_node(&o, 0)->id};

	problem_format(&(struct format_ctx){.m = o.w.m, .now_ms = o.w.now}, &lost, SCOPE_ROW, NULL,
		       text, sizeof(text));
	assert_null(strstr(text, "0 s"));
	world_end(&o.w);
}

static void obstacle_without_details_is_a_whole_sentence(void **state)
{
	struct outage o = {0};
	struct plan_text text;

	(void)state;
	stage(&o, "sentinel; set db3 priority=0; watch; write 100; wait 3; crash db2; wait 20; "
		  "answer db2 gone; wait 2");
	plan_describe(&(struct format_ctx){.m = o.w.m, .now_ms = o.w.now}, plan_in(&o.w)->steps,
		      &text);
	assert_string_equal(text.reason, "10.0.0.3:7003 cannot be promoted");
	world_end(&o.w);
}

static void step_states_only_the_worst_loss_of_a_copy(void **state)
{
	struct outage o = {0};
	struct plan_text text;

	(void)state;
	stage(&o, STALE_REPLICA "restart db1 files=none; block db2; wait 1");
	const uint32_t best = outage_node(&o, 1)->id;
	struct plan_server servers[2];

	for (int i = 0; i < 2; i++) {
		uint32_t id = outage_node(&o, 2 * i)->id;

		servers[i] = (struct plan_server){
		    .form = STEP_CONFIRM, .node_id = id, .lost_id = best, .kept_id = id};
	}
	const struct plan_step step = {.form = STEP_CONFIRM, .servers = servers, .server_count = 2};

	plan_describe(&(struct format_ctx){.m = o.w.m, .now_ms = o.w.now}, &step, &text);
	assert_string_equal(text.loss, "400 keys on 10.0.0.2:7002");
	world_end(&o.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(most_keys_is_literally_true),
	    cmocka_unit_test(backup_of_two_servers_names_the_unordered_copy),
	    cmocka_unit_test(server_without_a_known_role_is_no_dead_master),
	    cmocka_unit_test(unknown_age_is_not_zero),
	    cmocka_unit_test(obstacle_without_details_is_a_whole_sentence),
	    cmocka_unit_test(step_states_only_the_worst_loss_of_a_copy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
