/* Tests the history's files: selection by time, retention, rotation and error recovery. */
#include "config.h"

#include <ev.h>
#include <signal.h>
#include <stdlib.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "tests/unit/helpers/recorded.h"

#include "base/clock.h"
#include "app/history/history_store.h"
#include "io/recording/player.h"

#define MINUTE_MS 60000
#define TARGETS   "[] 127.0.0.1:26379"

/* --- selecting a file ------------------------------------------------------------------------- */

static void history_file_is_selected_by_time(void **state)
{
	/* Files b and c overlap, and a gap precedes d. */
	struct history_file items[] = {
	    {.path = (char *)"d", .created_s = 500, .ended_s = 600},
	    {.path = (char *)"c", .created_s = 300, .ended_s = 350},
	    {.path = (char *)"b", .created_s = 200, .ended_s = 400},
	    {.path = (char *)"a", .created_s = 100, .ended_s = 200},
	};
	const struct history_files f = {.items = items, .count = 4};

	(void)state;
	assert_null(history_files_at(&f, 99));
	assert_string_equal(history_files_at(&f, 150)->path, "a");
	assert_string_equal(history_files_at(&f, 310)->path, "c");
	assert_string_equal(history_files_at(&f, 360)->path, "b");
	assert_string_equal(history_files_at(&f, 450)->path, "b");
	assert_string_equal(history_files_at(&f, 9999)->path, "d");
	assert_string_equal(history_files_after(&f, 200)->path, "b");
	assert_string_equal(history_files_after(&f, 400)->path, "d");
	assert_null(history_files_after(&f, 600));
}

/* Files with the same prefix have the same targets, so reading one of them is enough. */
static void unrelated_file_excludes_all_files_of_its_targets(void **state)
{
	static const char *const paths[] = {"/s/aaaa-900.rec", "/s/aaaa-800.rec", "/s/bbbb-700.rec",
					    "/s/aaaa-600.rec", "/s/bbbb-500.rec"};
	struct history_files f = {.items = calloc(5, sizeof(*f.items)), .count = 5, .cap = 5};

	(void)state;
	for (size_t i = 0; i < 5; i++)
		f.items[i].path = strdup(paths[i]);
	history_files_exclude(&f, &f.items[1], true);
	assert_int_equal(f.count, 2);
	assert_string_equal(f.items[0].path, paths[2]);
	history_files_exclude(&f, &f.items[0], false);
	assert_int_equal(f.count, 1);
	assert_string_equal(f.items[0].path, paths[4]);
	history_files_free(&f);
}

/* --- retention -------------------------------------------------------------------------------- */

static struct history_store *open_for(struct run *run, const char *targets, int64_t bytes)
{
	const struct history_store_config config = {
	    .loop = ev_default_loop(0),
	    .targets = targets,
	    .should_record = true,
	    .limits = {.bytes = bytes, .ms = 12 * (int64_t)MINUTE_MS},
	    .recorder = {.secrets = run->secrets,
			 .secret_count = 1,
			 .version = "1",
			 .operator_name = "test"}};
	struct buf err = BUF_INIT;
	struct history_store *h = history_store_open(&config, &err);

	if (!history_store_is_recording(h))
		fail_msg("%s", buf_str(&err));
	buf_free(&err);
	return h;
}

static struct history_store *open_store(struct run *run, int64_t bytes)
{
	return open_for(run, TARGETS, bytes);
}

/* A tick with all that it causes: one job creates the next file, the next tick switches to it, and a job closes the old one. */
static void settled_tick(struct history_store *h, const struct model *m, int64_t now_ms,
			 int64_t wall_ms)
{
	for (int i = 0; i < 2; i++) {
		history_store_tick(h, m, now_ms, wall_ms);
		ev_run(ev_default_loop(0), 0);
	}
}

static size_t count_files(const struct history_store *h)
{
	struct history_files files;
	size_t count;

	history_store_files(history_location(h), &files, NULL);
	count = files.count;
	history_files_free(&files);
	return count;
}

/* Other targets have two files: an expired one and a recent one. */
static void expired_files_of_other_targets_are_deleted(void **state)
{
	const struct timespec times[2] = {{.tv_sec = 2000}, {.tv_sec = 2000}};
	struct history_store *h;
	struct run run;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("others"), 1);
	run_begin(&run, path_of("run"), 0);
	history_store_close(open_store(&run, 100 << 20), run.m, 5000);
	put_file(path_of("others/redoubt/00000000000000aa-000000001000.rec"), "old", 3);
	put_file(path_of("others/redoubt/00000000000000aa-000000002000.rec"), "new", 3);
	assert_int_equal(utimensat(AT_FDCWD,
				   path_of("others/redoubt/00000000000000aa-000000001000.rec"),
				   times, 0),
			 0);
	h = open_store(&run, 100 << 20);
	assert_int_not_equal(
	    access(path_of("others/redoubt/00000000000000aa-000000001000.rec"), F_OK), 0);
	assert_int_equal(access(path_of("others/redoubt/00000000000000aa-000000002000.rec"), F_OK),
			 0);
	history_store_close(h, run.m, 5000);
	run_close(&run);
	run_end(&run);
}

/* Creates a 60 MB recording for `targets`, with the start time began_s. */
static const char *put_large(const char *targets, int began_s)
{
	char key[HISTORY_KEY_BYTES], name[80];
	const char *path;

	snprintf(name, sizeof(name), "many/redoubt/%s-%012d.rec", history_store_key(targets, key),
		 began_s);
	path = path_of(name);
	put_file(path, "large", 5);
	assert_int_equal(truncate(path, 60 << 20), 0);
	return path;
}

static bool file_exists(const char *path)
{
	return access(path, F_OK) == 0;
}

/* The 100 MB limit applies to all targets together. */
static void size_limit_covers_whole_directory(void **state)
{
	const char *first, *second, *running;
	struct history_store *h, *other;
	struct run run;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("many"), 1);
	run_begin(&run, path_of("run"), 0);
	other = open_for(&run, "running", 200 << 20);
	first = put_large("first", 1000);
	second = put_large("second", 2000);
	running = put_large("running", 500);
	h = open_store(&run, 100 << 20);
	assert_false(file_exists(first));
	assert_true(file_exists(second));
	assert_true(file_exists(running)); /* its running session has a limit of 200 MB */
	history_store_close(other, run.m, 5000);
	history_store_close(h, run.m, 5000);
	history_store_close(open_store(&run, 100 << 20), run.m, 5000);
	assert_true(file_exists(second));
	assert_false(file_exists(running));
	run_close(&run);
	run_end(&run);
}

/* The same deployment may have been monitored through another Sentinel. */
static void files_of_other_targets_are_listed(void **state)
{
	struct history_files files;
	struct history_store *h;
	struct run run;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("another"), 1);
	run_begin(&run, path_of("run"), 0);
	history_store_close(open_for(&run, "[] 127.0.0.1:26380", 100 << 20), run.m, 5000);
	h = open_store(&run, 100 << 20);
	history_store_files(history_location(h), &files, NULL);
	assert_int_equal(files.count, 2);
	assert_true(history_files_latest(&files, history_store_path(h), false)->is_foreign);
	assert_null(history_files_latest(&files, history_store_path(h), true));
	history_files_free(&files);
	history_store_close(h, run.m, 5000);
	run_close(&run);
	run_end(&run);
}

/* Creates 100 expired files for the store's targets. */
static void put_expired_files(const struct history_store *h)
{
	struct history_files files;
	char path[HISTORY_PATH_BYTES];
	const struct timespec times[2] = {{.tv_sec = 2000}, {.tv_sec = 2000}};

	history_store_files(history_location(h), &files, NULL);
	for (int i = 0; i < 100; i++) {
		const char *newest = files.items[0].path;

		snprintf(path, sizeof(path), "%.*s-%012d.rec", (int)(strrchr(newest, '-') - newest),
			 newest, 1000 + i);
		put_file(path, "old", 3);
		assert_int_equal(utimensat(AT_FDCWD, path, times, 0), 0);
	}
	history_files_free(&files);
}

static void file_being_written_is_not_deleted(void **state)
{
	int64_t now_ms = clock_mono_ms();
	struct run run;
	struct history_store *one, *other;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("two"), 1);
	run_begin(&run, path_of("run"), 0);
	one = open_store(&run, 1);
	other = open_store(&run, 1);
	assert_int_equal(count_files(one), 2);
	put_expired_files(one);
	assert_int_equal(count_files(one), 102);
	settled_tick(one, run.m, now_ms, WALL);
	settled_tick(one, run.m, now_ms + 2 * MINUTE_MS, WALL);
	assert_int_equal(count_files(one), 3);
	history_store_close(other, run.m, 5000);
	settled_tick(one, run.m, now_ms + 4 * MINUTE_MS, WALL);
	assert_int_equal(count_files(one), 2);
	history_store_close(one, run.m, 5000);
	run_close(&run);
	run_end(&run);
}

/* --- rotation ------------------------------------------------------------------------------------ */

static void expect_next_tick(int64_t now_ms, int64_t wall_ms, void *owner)
{
	int64_t *expected_ms = owner;

	(void)wall_ms;
	assert_int_equal(now_ms, *expected_ms);
	*expected_ms += 1000;
}

/* Plays the files, oldest first. Returns the time after the last tick. */
static int64_t play_ticks(const struct history_files *files, int64_t first_ms)
{
	const struct player_sink sink = {.tick = expect_next_tick, .owner = &first_ms};
	struct buf err = BUF_INIT;

	for (size_t i = files->count; i-- > 0;) {
		struct player *p = player_open(files->items[i].path, &err);

		assert_non_null(p);
		assert_true(player_load(p, &err));
		/* Already loaded into memory. */
		assert_int_equal(truncate(files->items[i].path, 0), 0);
		player_advance(p, INT64_MAX, 0, &sink);
		assert_string_equal(player_damage(p), "");
		player_free(p);
	}
	return first_ms;
}

/* Jobs end only every 25th tick, as on a slow disk. The session ends while the fourth file is being created. */
static void rotation_loses_and_reorders_nothing(void **state)
{
	struct history_location where;
	struct history_files files;
	int64_t first_ms, now_ms;
	struct history_store *h;
	struct run run;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("rotation"), 1);
	run_begin(&run, path_of("run"), 0);
	h = open_store(&run, 100 << 20);
	where = *history_location(h);
	first_ms = now_ms = clock_mono_ms();
	for (int i = 1; i <= 220; i++, now_ms += 1000) {
		history_store_tick(h, run.m, now_ms, WALL);
		if (i % 25 == 0)
			ev_run(ev_default_loop(0), 0);
	}
	history_store_close(h, run.m, 120000);
	history_store_files(&where, &files, NULL);
	assert_int_equal(files.count, 3);
	assert_int_equal(play_ticks(&files, first_ms), now_ms);
	history_files_free(&files);
	run_close(&run);
	run_end(&run);
}

/* --- errors ----------------------------------------------------------------------------------- */

/* Advances *now_ms in one-second ticks until the store reports the expected error. */
static void tick_until(struct history_store *h, const struct run *run, int64_t *now_ms,
		       const char *expected_error)
{
	int64_t deadline_ms = clock_mono_ms() + 120000;

	while (strcmp(history_store_error(h), expected_error) != 0) {
		if (clock_mono_ms() > deadline_ms)
			fail_msg("no \"%s\" but \"%s\"", expected_error, history_store_error(h));
		*now_ms += 1000;
		settled_tick(h, run->m, *now_ms, WALL);
		nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
	}
}

static void remove_files(const struct history_store *h)
{
	struct history_files files;

	history_store_files(history_location(h), &files, NULL);
	for (size_t i = 0; i < files.count; i++)
		assert_int_equal(unlink(files.items[i].path), 0);
	history_files_free(&files);
}

static void recording_resumes_after_write_errors(void **state)
{
	int64_t now_ms = clock_mono_ms();
	struct rlimit before, small;
	struct history_store *h;
	struct run run;

	(void)state;
	signal(SIGXFSZ, SIG_IGN);
	setenv("XDG_STATE_HOME", path_of("trouble"), 1);
	run_begin(&run, path_of("run"), 0);
	h = open_store(&run, 100 << 20);
	remove_files(h);
	tick_until(h, &run, &now_ms, "the file is gone");
	tick_until(h, &run, &now_ms, "");
	assert_int_equal(count_files(h), 1);

	getrlimit(RLIMIT_FSIZE, &before);
	small = before;
	small.rlim_cur = 100;
	remove_files(h);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &small), 0);
	tick_until(h, &run, &now_ms, "File too large");
	/* The retry fails too, and must not leave a file without a key frame. */
	now_ms += 10 * MINUTE_MS;
	settled_tick(h, run.m, now_ms, WALL);
	assert_string_equal(history_store_error(h), "File too large");
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
	tick_until(h, &run, &now_ms, "");
	assert_int_equal(count_files(h), 1);
	history_store_close(h, run.m, 5000);
	run_close(&run);
	run_end(&run);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(history_file_is_selected_by_time),
	    cmocka_unit_test(unrelated_file_excludes_all_files_of_its_targets),
	    cmocka_unit_test(file_being_written_is_not_deleted),
	    cmocka_unit_test(expired_files_of_other_targets_are_deleted),
	    cmocka_unit_test(size_limit_covers_whole_directory),
	    cmocka_unit_test(files_of_other_targets_are_listed),
	    cmocka_unit_test(rotation_loses_and_reorders_nothing),
	    cmocka_unit_test(recording_resumes_after_write_errors),
	};

	return cmocka_run_group_tests(tests, recorded_make_folder, recorded_remove_folder);
}
