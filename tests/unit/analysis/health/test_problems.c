/* Tests the table of problems, the template expansion, and the priority of problems. */
#include "tests/unit/helpers/candidates.h"

#include "analysis/alert/active_alert.h"
#include "analysis/failover/readiness.h"
#include "analysis/health/problem_format.h"
#include "analysis/status_line/headline_private.h"

/* --- the table -------------------------------------------------------------------------------- */

static void check_template(const struct world *w, const struct problem *p, const char *template)
{
	const struct format_ctx format = {
	    .m = w->m, .now_ms = w->now, .said = "a reason", .with_means = true, .with_todo = true};
	char text[PROBLEM_TEXT_BYTES];

	if (!template)
		return;
	problem_expand_template(&format, p, template, text, sizeof(text));
	assert_null(strpbrk(text, "{}[]|"));
}

/* No template leaves syntax or an unknown placeholder in its text, with or without values. */
static void every_problem_template_expands(void **state)
{
	struct world w = listed_world();
	const struct node *master = node_at(&w, 21001);

	(void)state;
	for (enum problem_kind kind = 1; kind < PROBLEM_COUNT; kind++) {
		const struct problem_row *row = problem_row(kind);
		struct problem bare = {.kind = kind},
			       full = {.kind = kind,
				       .deployment_id = master->deployment_id,
				       .group_id = master->group_id,
				       .node_id = master->id,
				       .other_id = id_at(&w, 21002),
				       .since_ms = w.now - 8000,
				       .count = 2,
				       .of = 3,
				       .needed = 2};
		const char *const templates[] = {row->words, row->line, row->brief, row->todo,
						 row->action_does};

		assert_true(row->name && row->words);
		assert_true(row->health != HEALTH_CRITICAL || row->alert != 0 ||
			    row->event == EVENT_CLUSTER_DOWN);
		for (size_t i = 0; i < sizeof(templates) / sizeof(templates[0]); i++) {
			check_template(&w, &bare, templates[i]);
			check_template(&w, &full, templates[i]);
		}
	}
	world_end(&w);
}

/* Formats a status line sentence, asserts that all its forms are fully expanded, and returns it. */
static const char *format_line(struct world *w, enum headline_sentence_id id)
{
	static struct headline h;
	const struct node *master = node_at(w, 21001);
	const struct verdict verdict = {0};
	struct headline_ctx t = {.m = w->m,
				 .d = only_deployment(w),
				 .is_alert = true,
				 .verdict = &verdict,
				 .format = {.m = w->m, .now_ms = w->now, .said = "X"},
				 .about = {.deployment_id = master->deployment_id,
					   .group_id = master->group_id,
					   .node_id = master->id,
					   .since_ms = w->now - 8000,
					   .count = 12,
					   .of = 30,
					   .needed = 5000},
				 .h = &h};
	const char *const forms[] = {h.text, h.brief, h.note, h.todo};

	h = (struct headline){0};
	headline_choose(&t, id);
	headline_word(&t);
	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++)
		assert_null(strpbrk(forms[i], "{}[]|"));
	return h.text;
}

/* Either the cause or the advice must fit in the status line after "no automatic failover". */
static void a_fault_of_the_sentinels_fits_80_columns(void **state)
{
	const size_t room = 80 - strlen(" WARNING  no automatic failover");
	struct world w = listed_world();
	struct short_names names;
	const struct format_ctx format = {
	    .m = w.m, .now_ms = w.now, .names = &names, .briefly = true};
	char cause[PROBLEM_TEXT_BYTES], advice[PROBLEM_TEXT_BYTES];

	(void)state;
	short_names_of(w.m, only_deployment(&w), &names);
	for (enum problem_kind kind = 1; kind < PROBLEM_COUNT; kind++) {
		const struct problem_row *row = problem_row(kind);
		const struct problem p = {.kind = kind,
					  .group_id = group_of(&w, 21001)->id,
					  .node_id = id_at(&w, 21002),
					  .other_id = id_at(&w, 21001),
					  .count = 3,
					  .of = FACT_UNKNOWN,
					  .needed = 4};

		problem_expand_template(&format, &p, row->words, cause, sizeof(cause));
		problem_expand_template(&format, &p, row->todo, advice, sizeof(advice));
		if (row->means[0] && strlen(": ") + strlen(cause) > room &&
		    strlen("  to do: ") + strlen(advice) > room)
			fail_msg("neither \"%s\" nor \"%s\" fits", cause, advice);
	}
	world_end(&w);
}

static void every_headline_template_expands(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (enum headline_sentence_id id = LINE_PROBLEM + 1; id < LINE_COUNT; id++)
		assert_true(format_line(&w, id)[0] != '\0');
	assert_string_equal(format_line(&w, LINE_MASTERS_WELL), "all 12 masters of X are up");
	assert_string_equal(format_line(&w, LINE_REPLICAS_ACT),
			    "12 of 30 masters are down, on host X");
	assert_string_equal(format_line(&w, LINE_CLUSTER_GONE),
			    "all keys are refused: no answer from 12 of 30 serversX");
	assert_string_equal(format_line(&w, LINE_STALLED),
			    "master 127.0.0.1:21001 does not answer (8 s), likely because of X");
	world_end(&w);
}

/* --- template expansion ----------------------------------------------------------------------- */

static const char *expand(const struct problem *p, const char *template)
{
	static char text[PROBLEM_TEXT_BYTES];
	const struct format_ctx format = {.now_ms = 20000};

	problem_expand_template(&format, p, template, text, sizeof(text));
	return text;
}

static void template_omits_parts_without_values(void **state)
{
	struct problem p = {.count = 1, .of = FACT_UNKNOWN, .needed = FACT_UNKNOWN};

	(void)state;
	assert_string_equal(expand(&p, "{count} {slot has|slots have} no owner"),
			    "1 slot has no owner");
	assert_string_equal(expand(&p, "down{age}[, {of} agree]"), "down");
	assert_string_equal(expand(&p, "[{of} of them|some|{count}] left"), "some left");
	assert_string_equal(expand(&p, "a[ b[ {count}] {of}] c"), "a c");
	p.count = 2;
	p.of = 3;
	p.since_ms = 12000;
	assert_string_equal(expand(&p, "{count} {slot has|slots have} no owner"),
			    "2 slots have no owner");
	assert_string_equal(expand(&p, "down{age}[, {of} agree]"), "down 8 s, 3 agree");
	assert_string_equal(expand(&p, "down{for}[ and {others} more]"), "down for 8 s and 1 more");
	assert_string_equal(expand(&p, "a {slip}"), "a {slip}");
}

/* --- priority --------------------------------------------------------------------------------- */

static void most_severe_problem_has_priority(void **state)
{
	struct problems list = {0};

	(void)state;
	assert_null(problems_worst(&list));
	problem_add(&list, PROBLEM_CUT_OFF, NULL, 0);
	problem_add(&list, PROBLEM_SAME_ID, NULL, 0);
	assert_int_equal(problems_worst(&list)->kind, PROBLEM_SAME_ID);
	problem_add(&list, PROBLEM_DATA_LOST, NULL, 0);
	assert_int_equal(problems_worst(&list)->kind, PROBLEM_DATA_LOST);
	/* A lost master has priority. */
	problem_add(&list, PROBLEM_LOST, NULL, 0)->is_master_unresponsive = true;
	assert_int_equal(problems_worst(&list)->kind, PROBLEM_LOST);
	problems_free(&list);
}

/* --- one problem, in all outputs -------------------------------------------------------------- */

static void note_kind(void *owner, const struct active_alert *t)
{
	*(enum alert_kind *)owner = t->kind;
}

/* The replica still replicates, but may refuse writes once it is promoted. */
static void full_replica_disk_appears_in_all_outputs(void **state)
{
	struct world w = listed_world();
	const struct deployment *d = only_deployment(&w);
	enum alert_kind alert = ALERT_COUNT;
	struct readiness ready;
	struct headline line;
	struct verdict v;

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_LINKED "aof_last_write_status:err\r\n");
	health_deployment(w.m, d, w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_int_equal(v.lead.kind, PROBLEM_REPLICA_DISK);
	assert_string_equal(
	    v.text, "mymaster: replica 127.0.0.1:21002 cannot write to its disk: "
		    "promoted, it may refuse writes; BGSAVE once it can write to its disk again");
	headline_of_screen(w.m, d, &v, NULL, w.now, &line);
	assert_string_equal(
	    line.text, "replica 21002 cannot write to its disk: promoted, it may refuse writes");
	assert_string_equal(line.todo, "21002: BGSAVE once it can write to its disk again");
	readiness_of(w.m, d->groups[0], w.now, &ready);
	assert_int_equal(ready.verdict, READY_DOUBTFUL);
	assert_has(ready.text, "replica 127.0.0.1:21002 cannot write to its disk");
	active_alerts_each(w.m, d, w.now, note_kind, &alert);
	assert_int_equal(alert, ALERT_REPLICA);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(every_problem_template_expands),
	    cmocka_unit_test(a_fault_of_the_sentinels_fits_80_columns),
	    cmocka_unit_test(every_headline_template_expands),
	    cmocka_unit_test(template_omits_parts_without_values),
	    cmocka_unit_test(most_severe_problem_has_priority),
	    cmocka_unit_test(full_replica_disk_appears_in_all_outputs),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
