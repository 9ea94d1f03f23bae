/* Tests the fields that are derived from text, because older recordings do not store them. */
#include "config.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/events/event_format.h"
#include "model/failover/failovers.h"
#include "model/node_settings.h"
#include "model/store.h"
#include "io/recording/keyframe.h"
#include "io/recording/legacy_fields.h"
#include "tests/unit/helpers/recorded.h"

static void link_failure_cause_is_derived_from_error_text(void **state)
{
	(void)state;
	assert_int_equal(legacy_link_cause(LINK_UP, NULL), LINK_CAUSE_NONE);
	assert_int_equal(legacy_link_cause(LINK_FAILED, "Connection refused"), LINK_CAUSE_REFUSED);
	assert_int_equal(legacy_link_cause(LINK_FAILED, "No route to host"), LINK_CAUSE_OTHER);
	assert_int_equal(legacy_link_cause(LINK_FAILED, NULL), LINK_CAUSE_OTHER);
	assert_int_equal(legacy_link_cause(LINK_AUTH_ERROR, "events refused: NOPERM"),
			 LINK_CAUSE_OTHER);
}

/* `loaded` has the events stored in the file; `replayed` has those rebuilt from the recorded
 * replies. Returns the number of events compared. */
static size_t compare_events(const struct model *loaded, const struct model *replayed)
{
	size_t same = 0;

	for (size_t i = 0; i < event_log_count(loaded->events); i++) {
		const struct event *a = event_log_at(loaded->events, i);
		const struct event *b = event_log_from(replayed->events, a->seq);
		char then[EVENT_DESCRIPTION_BYTES], now[EVENT_DESCRIPTION_BYTES];

		if (!b || b->seq != a->seq || a->kind != b->kind ||
		    strcmp(a->detail, b->detail) != 0)
			continue;
		event_describe(replayed, a, then);
		event_describe(replayed, b, now);
		assert_string_equal(then, now);
		assert_int_equal(a->what, b->what);
		/* No released format has the length of the silence. */
		if (a->kind == EVENT_LINK_LOST && b->n[LINK_SILENT_MS] >= LINK_NEVER_REPLIED)
			assert_memory_equal(a->n, b->n, LINK_SILENT_MS * sizeof(a->n[0]));
		else if (a->kind != EVENT_REFUSED) /* its text does not identify the request */
			assert_memory_equal(a->n, b->n, sizeof(a->n));
		same++;
	}
	return same;
}

/* The golden recordings cover every released file format. */
static void stored_events_match_replayed_events(void **state)
{
	const char *srcdir = getenv("REDOUBT_SRCDIR");
	struct buf err = BUF_INIT;
	char pattern[600];
	size_t count = 0;
	glob_t found;

	(void)state;
	snprintf(pattern, sizeof(pattern), "%s/tests/golden/*.rec", srcdir ? srcdir : ".");
	assert_int_equal(glob(pattern, 0, NULL, &found), 0);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		struct replay r = replay_open(found.gl_pathv[i]);
		struct model *loaded = player_last_look(r.p, &err);

		assert_non_null(loaded);
		assert_true(advance(&r, player_end_ms(r.p), 0));
		count += compare_events(loaded, r.m);
		model_free(loaded);
		replay_close(&r);
	}
	print_message("%zu events\n", count);
	assert_true(count > 150);
	globfree(&found);
	buf_free(&err);
}

/* Counts the nodes that have the setting in the last key frame of a recording. */
static size_t count_setting(const char *recording, const char *name, const char *expected)
{
	const char *srcdir = getenv("REDOUBT_SRCDIR");
	char path[600], value[SETTING_VALUE_BYTES];
	struct buf err = BUF_INIT;
	size_t count = 0;

	snprintf(path, sizeof(path), "%s/tests/data/%s", srcdir ? srcdir : ".", recording);
	struct replay r = replay_open(path);
	struct model *m = player_last_look(r.p, &err);

	assert_non_null(m);
	for (size_t i = 0; i < m->node_count; i++)
		count += m->nodes[i] && settings_value(m->nodes[i], name, value) &&
			 strcmp(value, expected) == 0;
	model_free(m);
	replay_close(&r);
	buf_free(&err);
	return count;
}

/* Key frames that 1.1.0 wrote for a master and a replica, with and without a rolling restart. */
static void settings_of_older_key_frames_are_imported(void **state)
{
	(void)state;
	assert_int_equal(count_setting("settings-all-format-4.rec", "hz", "10"), 2);
	assert_int_equal(count_setting("settings-compared-format-4.rec", "timeout", "77"), 1);
}

static void a_crash_keeps_the_limit_of_its_loss_after_a_seek(void **state)
{
	const char *srcdir = getenv("REDOUBT_SRCDIR");
	char path[600];

	(void)state;
	snprintf(path, sizeof(path), "%s/tests/routines/recordings/cluster-crash-3.rec",
		 srcdir ? srcdir : ".");
	struct replay r = replay_open(path);

	assert_true(advance(&r, player_end_ms(r.p), 0));
	int64_t played = failover_lost_bytes(model_failover_at(r.m, 0));

	assert_int_not_equal(played, FACT_UNKNOWN);
	replay_seek(&r, player_end_ms(r.p));
	assert_int_equal(failover_lost_bytes(model_failover_at(r.m, 0)), played);
	replay_close(&r);
}

static void stored_event_fields_are_not_overwritten_from_text(void **state)
{
	struct event_log *log = event_log_new(10), *restored = event_log_new(10);
	struct buf bytes = BUF_INIT;

	(void)state;
	event_log_add(log, &(struct event_draft){.kind = EVENT_OWN_ROLE_CHANGED,
						 .mono_ms = 1,
						 .deployment = "",
						 .subject = "",
						 .addr = "",
						 .source = "redoubt",
						 .what = WHAT_RESET,
						 .n = {1, -2, 3},
						 .detail = "replica -> master"});
	event_log_save(log, 0, &bytes);
	assert_true(event_log_restore(restored, bytes.data, bytes.len));
	assert_int_equal(event_log_at(restored, 0)->what, WHAT_RESET);
	assert_memory_equal(event_log_at(restored, 0)->n, event_log_at(log, 0)->n,
			    sizeof(int64_t[EVENT_NUMBERS]));
	event_log_free(log);
	event_log_free(restored);
	buf_free(&bytes);
}

static void legacy_slot_lists_are_shortened_to_two_ranges(void **state)
{
	static const char *const cases[][2] = {
	    {"63 slots, 0, 10-50, 100-109, 16383 and 10 others: a -> b",
	     "63 slots, 0, 10-50 and 21 others: a -> b"},
	    {"1180 more slots, 1-9, 20, 30-39 and 1160 others: a -> b; 1200 within 3 m",
	     "1180 more slots, 1-9, 20 and 1170 others: a -> b; 1200 within 3 m"},
	    {"4 slots, 1-2, 5, 7", "4 slots, 1-2, 5 and 1 other"},
	    {"11 slots, 0-9, 20: a -> b", "11 slots, 0-9, 20: a -> b"},
	    {"12 slots, 0-9, 20 and 1 other: a -> b", "12 slots, 0-9, 20 and 1 other: a -> b"},
	    {"slot 7: a -> b", "slot 7: a -> b"},
	    {"5461 slots, first 0: a -> b", "5461 slots, first 0: a -> b"}, /* 0.1.0 */
	};
	struct model *m = model_new(10);
	char text[EVENT_DESCRIPTION_BYTES];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct event e = {
		    .kind = EVENT_SLOTS_MOVED, .subject = "", .addr = "", .detail = cases[i][0]};

		legacy_fill_event(&e);
		event_describe(m, &e, text);
		assert_string_equal(text, cases[i][1]);
	}
	model_free(m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(link_failure_cause_is_derived_from_error_text),
	    cmocka_unit_test(stored_events_match_replayed_events),
	    cmocka_unit_test(settings_of_older_key_frames_are_imported),
	    cmocka_unit_test(a_crash_keeps_the_limit_of_its_loss_after_a_seek),
	    cmocka_unit_test(stored_event_fields_are_not_overwritten_from_text),
	    cmocka_unit_test(legacy_slot_lists_are_shortened_to_two_ranges),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
