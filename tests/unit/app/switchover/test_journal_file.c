/* The journal's file: its format, damaged files, and the lock. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "app/switchover/journal_file.h"

#define STARTED_MS INT64_C(1790000000000)
#define DAY_MS     (INT64_C(24) * 3600 * 1000)

static struct buf sample = BUF_INIT;
static struct journal journal;
static char state_home[] = "/tmp/redoubt-journal-XXXXXX";

static int set_up(void **state)
{
	const char *srcdir = getenv("REDOUBT_SRCDIR");
	char path[JOURNAL_PATH_BYTES];

	(void)state;
	snprintf(path, sizeof(path), "%s/tests/data/journal-format-1.json", srcdir ? srcdir : ".");
	return !file_read(path, 65536, &sample, NULL) ||
	       !journal_decode(buf_str(&sample), sample.len, &journal) || !mkdtemp(state_home) ||
	       setenv("XDG_STATE_HOME", state_home, 1) != 0 ||
	       setenv("TMPDIR", "/dev/null", 1) != 0;
}

static int tear_down(void **state)
{
	static const char *const directories[] = {"/redoubt/switchovers", "/redoubt", ""};
	char path[JOURNAL_PATH_BYTES];

	(void)state;
	for (size_t i = 0; i < sizeof(directories) / sizeof(directories[0]); i++) {
		snprintf(path, sizeof(path), "%s%s", state_home, directories[i]);
		rmdir(path);
	}
	buf_free(&sample);
	return 0;
}

/* --- the format ------------------------------------------------------------------------------- */

static void format_1_is_read(void **state)
{
	const struct journal *j = &journal;

	(void)state;
	assert_int_equal(j->kind, KIND_SENTINEL);
	assert_string_equal(j->name, "mymaster");
	assert_int_equal(j->started_wall_ms, STARTED_MS);
	assert_int_equal(strspn(j->replid, "f"), 40);
	assert_int_equal(j->epoch, 4);
	assert_int_equal(j->candidate, 1);
	assert_int_equal(j->node_count, 3);
	assert_int_equal(j->nodes[0].full_syncs, 2);
	assert_string_equal(j->nodes[2].addr.host, "fd00::3");
	assert_int_equal(j->nodes[2].addr.port, 26379);
	assert_int_equal(strspn(j->nodes[2].run_id, "c"), 40);
	assert_true(j->nodes[2].is_sentinel && j->nodes[2].full_syncs == FACT_UNKNOWN);
	assert_int_equal(j->setting_count, 3);
	assert_int_equal(j->settings[0].key, SETTING_FENCE);
	assert_int_equal(j->settings[1].key, SETTING_PRIORITY);
	assert_int_equal(j->settings[2].key, SETTING_TIMEOUT);
	assert_int_equal(j->settings[2].node, 2);
	assert_int_equal(j->settings[2].before, 180000);
	assert_int_equal(j->settings[2].during, 1);
}

static void any_command_of_a_stored_journal_may_have_been_sent(void **state)
{
	const struct journal_progress *p = &journal.progress;

	(void)state;
	assert_true(p->roles && p->changed == UINT32_MAX && p->asked == UINT64_MAX);
	assert_true(p->restored == 0 && !p->held && !p->demotion_queued &&
		    p->offset == FACT_UNKNOWN);
}

static void every_kind_survives_a_round_trip(void **state)
{
	static const enum deployment_kind kinds[] = {KIND_SENTINEL, KIND_CLUSTER, KIND_REPLICATION};
	static struct journal written, read;

	(void)state;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		struct buf text = BUF_INIT;

		written = journal;
		written.kind = kinds[i];
		written.candidate = i == 0 ? JOURNAL_NONE : 1;
		assert_true(endpoint_parse(&written.nodes[0].alias, "redis-master:6379", 0));
		journal_encode(&written, &text);
		assert_true(journal_decode(text.data, text.len, &read));
		assert_true(read.kind == written.kind && read.candidate == written.candidate);
		assert_true(endpoint_equal(&read.nodes[0].alias, &written.nodes[0].alias));
		buf_free(&text);
	}
}

static void the_sample_is_written_as_it_was_read(void **state)
{
	struct buf text = BUF_INIT;

	(void)state;
	journal_encode(&journal, &text);
	assert_string_equal(buf_str(&text), buf_str(&sample));
	buf_free(&text);
}

static void a_truncated_file_is_refused(void **state)
{
	static struct journal j;

	(void)state;
	for (size_t len = 0; len < sample.len - strlen("\n"); len++)
		assert_false(journal_decode(sample.data, len, &j));
}

static void a_damaged_file_is_refused(void **state)
{
	static const char *const edits[][2] = {
	    {"\"format\": 1", "\"format\": 2"},
	    {"\"kind\": \"sentinel\"", "\"kind\": \"ring\""},
	    {"\"replid\"", "\"other\""},
	    {"1790000000000", "0"},
	    {"\"candidate\": 1", "\"candidate\": 3"},
	    {"\"10.0.0.1\"", "\"\""},
	    {"6379", "65536"},
	    {"6379", "\"6379\""},
	    {"\"sentinel\": false", "\"sentinel\": true"},
	    {"\"sentinel\": true", "\"sentinel\": false"},
	    {"\"node\": 0", "\"node\": 3"},
	    {"\"node\": 0", "\"node\": -1"},
	    {"replica-priority", "requirepass"},
	    {"\"before\": 100", "\"before\": -1"},
	    {"\"nodes\": [", "\"nodes\": [], \"other\": ["},
	    {"\"settings\": [", "\"settings\": 0, \"other\": ["},
	};
	static struct journal j;

	(void)state;
	for (size_t i = 0; i < sizeof(edits) / sizeof(edits[0]); i++) {
		const char *at = strstr(buf_str(&sample), edits[i][0]);
		struct buf text = BUF_INIT;

		assert_non_null(at);
		buf_add(&text, sample.data, (size_t)(at - sample.data));
		buf_addf(&text, "%s%s", edits[i][1], at + strlen(edits[i][0]));
		if (journal_decode(text.data, text.len, &j))
			fail_msg("accepted with %s", edits[i][1]);
		buf_free(&text);
	}
}

/* --- the files -------------------------------------------------------------------------------- */

static int create(int64_t started_ms, char path[JOURNAL_PATH_BYTES])
{
	static struct journal j;
	struct buf err = BUF_INIT;
	int fd;

	j = journal;
	j.started_wall_ms = started_ms;
	fd = journal_file_create(&j, path, &err);
	assert_true((fd >= 0) == (err.len == 0));
	buf_free(&err);
	return fd;
}

/* expected: one letter for each journal, newest first: L if it is locked, else u. */
static void assert_listing(const char *expected)
{
	struct stored_journal *all;
	size_t count = journal_file_list(&all);
	char found[JOURNAL_FILES_MAX + 1] = "";

	for (size_t i = 0; i < count; i++)
		found[i] = all[i].is_locked ? 'L' : 'u';
	free(all);
	assert_string_equal(found, expected);
}

static void a_journal_is_locked_until_its_descriptor_is_closed(void **state)
{
	char path[JOURNAL_PATH_BYTES];
	struct stat status;
	int fd;

	(void)state;
	assert_listing("");
	fd = create(STARTED_MS, path);
	assert_int_equal(stat(path, &status), 0);
	assert_int_equal(status.st_mode & 0777, 0600);
	assert_listing("L");
	assert_int_equal(journal_file_lock(path), -1);
	close(fd);
	assert_listing("u");
	fd = journal_file_lock(path);
	assert_listing("L");
	close(fd);
	unlink(path);
	assert_int_equal(journal_file_lock(path), -1);
}

static void a_journal_is_never_overwritten(void **state)
{
	char path[JOURNAL_PATH_BYTES];

	(void)state;
	close(create(STARTED_MS, path));
	assert_int_equal(create(STARTED_MS, path), -1);
	assert_listing("u");
	unlink(path);
}

static void a_damaged_file_hides_no_other(void **state)
{
	char good[JOURNAL_PATH_BYTES], damaged[JOURNAL_PATH_BYTES];

	(void)state;
	close(create(STARTED_MS, good));
	close(create(STARTED_MS + 1, damaged));
	assert_int_equal(truncate(damaged, 100), 0);
	assert_listing("u");
	assert_int_equal(truncate(damaged, 0), 0);
	assert_listing("u");
	unlink(good);
	unlink(damaged);
}

static void only_old_unlocked_journals_are_pruned(void **state)
{
	char old[JOURNAL_PATH_BYTES], locked[JOURNAL_PATH_BYTES], recent[JOURNAL_PATH_BYTES];
	int fd = create(STARTED_MS, locked);

	(void)state;
	close(create(STARTED_MS + 1, old));
	close(create(STARTED_MS + 2 * DAY_MS, recent));
	assert_listing("uuL");
	journal_file_prune(STARTED_MS + 31 * DAY_MS);
	assert_listing("uL");
	assert_int_equal(unlink(recent), 0);
	unlink(locked);
	close(fd);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(format_1_is_read),
	    cmocka_unit_test(any_command_of_a_stored_journal_may_have_been_sent),
	    cmocka_unit_test(every_kind_survives_a_round_trip),
	    cmocka_unit_test(the_sample_is_written_as_it_was_read),
	    cmocka_unit_test(a_truncated_file_is_refused),
	    cmocka_unit_test(a_damaged_file_is_refused),
	    cmocka_unit_test(a_journal_is_locked_until_its_descriptor_is_closed),
	    cmocka_unit_test(a_journal_is_never_overwritten),
	    cmocka_unit_test(a_damaged_file_hides_no_other),
	    cmocka_unit_test(only_old_unlocked_journals_are_pruned),
	};

	return cmocka_run_group_tests(tests, set_up, tear_down);
}
