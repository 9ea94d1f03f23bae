/* The files of the history: which ones stay, which one has a moment, and what follows trouble. */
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

/* --- which one has a moment ---------------------------------------------------------------------- */

static void by_time(void **state)
{
	/* Two sessions at once, a gap, and one more. */
	struct history_file items[] = {
	    {.path = (char *)"d", .begun_s = 500, .ended_s = 600},
	    {.path = (char *)"c", .begun_s = 300, .ended_s = 350},
	    {.path = (char *)"b", .begun_s = 200, .ended_s = 400},
	    {.path = (char *)"a", .begun_s = 100, .ended_s = 200},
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

/* A service that watches others has a file every hour: all of them are known by one. */
static void of_others(void **state)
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

/* --- which ones stay ----------------------------------------------------------------------------- */

static struct history_store *open_for(struct run *run, const char *targets, int64_t bytes)
{
	const struct history_store_config config = {
	    .loop = ev_default_loop(0),
	    .targets = targets,
	    .keeps = true,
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

static struct history_store *open_archive(struct run *run, int64_t bytes)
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

	history_store_files(archive_location(h), &files, NULL);
	count = files.count;
	history_files_free(&files);
	return count;
}

/* Of other targets: one that ended long ago, and one of now. */
static void what_nobody_watches_goes(void **state)
{
	const struct timespec times[2] = {{.tv_sec = 2000}, {.tv_sec = 2000}};
	struct history_store *h;
	struct run run;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("others"), 1);
	run_begin(&run, path_of("run"), 0);
	history_store_close(open_archive(&run, 100 << 20), run.m, 5000);
	put_file(path_of("others/redoubt/00000000000000aa-000000001000.rec"), "old", 3);
	put_file(path_of("others/redoubt/00000000000000aa-000000002000.rec"), "new", 3);
	assert_int_equal(utimensat(AT_FDCWD,
				   path_of("others/redoubt/00000000000000aa-000000001000.rec"),
				   times, 0),
			 0);
	h = open_archive(&run, 100 << 20);
	assert_int_not_equal(
	    access(path_of("others/redoubt/00000000000000aa-000000001000.rec"), F_OK), 0);
	assert_int_equal(access(path_of("others/redoubt/00000000000000aa-000000002000.rec"), F_OK),
			 0);
	history_store_close(h, run.m, 5000);
	run_close(&run);
	run_end(&run);
}

/* A recording of 60 MB for other targets, which began in that second. */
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

static bool is_there(const char *path)
{
	return access(path, F_OK) == 0;
}

/* 100 MB are for all that were ever watched, not for each of them. */
static void the_folder_has_one_limit(void **state)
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
	h = open_archive(&run, 100 << 20);
	assert_false(is_there(first));
	assert_true(is_there(second));
	assert_true(is_there(running)); /* its own limit is 200 */
	history_store_close(other, run.m, 5000);
	history_store_close(h, run.m, 5000);
	history_store_close(open_archive(&run, 100 << 20), run.m, 5000);
	assert_true(is_there(second));
	assert_false(is_there(running));
	run_close(&run);
	run_end(&run);
}

/* The same set may have been watched by another Sentinel. */
static void those_of_other_targets_are_listed(void **state)
{
	struct history_files files;
	struct history_store *h;
	struct run run;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("another"), 1);
	run_begin(&run, path_of("run"), 0);
	history_store_close(open_for(&run, "[] 127.0.0.1:26380", 100 << 20), run.m, 5000);
	h = open_archive(&run, 100 << 20);
	history_store_files(archive_location(h), &files, NULL);
	assert_int_equal(files.count, 2);
	assert_true(history_files_latest(&files, history_store_path(h), false)->is_foreign);
	assert_null(history_files_latest(&files, history_store_path(h), true));
	history_files_free(&files);
	history_store_close(h, run.m, 5000);
	run_close(&run);
	run_end(&run);
}

/* A hundred looks of a second each, an hour ago. */
static void put_old_ones(const struct history_store *h)
{
	struct history_files files;
	char path[HISTORY_PATH_BYTES];
	const struct timespec times[2] = {{.tv_sec = 2000}, {.tv_sec = 2000}};

	history_store_files(archive_location(h), &files, NULL);
	for (int i = 0; i < 100; i++) {
		const char *newest = files.items[0].path;

		snprintf(path, sizeof(path), "%.*s-%012d.rec", (int)(strrchr(newest, '-') - newest),
			 newest, 1000 + i);
		put_file(path, "old", 3);
		assert_int_equal(utimensat(AT_FDCWD, path, times, 0), 0);
	}
	history_files_free(&files);
}

static void what_others_write_stays(void **state)
{
	int64_t now_ms = clock_mono_ms();
	struct run run;
	struct history_store *one, *other;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("two"), 1);
	run_begin(&run, path_of("run"), 0);
	one = open_archive(&run, 1);
	other = open_archive(&run, 1);
	assert_int_equal(count_files(one), 2);
	put_old_ones(one);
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
		assert_int_equal(truncate(files->items[i].path, 0), 0); /* it is in memory */
		player_advance(p, INT64_MAX, 0, &sink);
		assert_string_equal(player_damage(p), "");
		player_free(p);
	}
	return first_ms;
}

/* Jobs end only every 25th tick, as on a slow disk. The session ends while the fourth file is being created. */
static void rotation_loses_and_reorders_nothing(void **state)
{
	struct archive_location where;
	struct history_files files;
	int64_t first_ms, now_ms;
	struct history_store *h;
	struct run run;

	(void)state;
	setenv("XDG_STATE_HOME", path_of("rotation"), 1);
	run_begin(&run, path_of("run"), 0);
	h = open_archive(&run, 100 << 20);
	where = *archive_location(h);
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

/* --- trouble ------------------------------------------------------------------------------------- */

/* Ticks of a second; now_ms goes along. */
static void tick_until(struct history_store *h, const struct run *run, int64_t *now_ms,
		       const char *words)
{
	int64_t deadline_ms = clock_mono_ms() + 120000;

	while (strcmp(history_store_error(h), words) != 0) {
		if (clock_mono_ms() > deadline_ms)
			fail_msg("no \"%s\" but \"%s\"", words, history_store_error(h));
		*now_ms += 1000;
		settled_tick(h, run->m, *now_ms, WALL);
		nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
	}
}

static void remove_files(const struct history_store *h)
{
	struct history_files files;

	history_store_files(archive_location(h), &files, NULL);
	for (size_t i = 0; i < files.count; i++)
		assert_int_equal(unlink(files.items[i].path), 0);
	history_files_free(&files);
}

static void it_goes_on_after_trouble(void **state)
{
	int64_t now_ms = clock_mono_ms();
	struct rlimit before, small;
	struct history_store *h;
	struct run run;

	(void)state;
	signal(SIGXFSZ, SIG_IGN);
	setenv("XDG_STATE_HOME", path_of("trouble"), 1);
	run_begin(&run, path_of("run"), 0);
	h = open_archive(&run, 100 << 20);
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
	/* Tried again, it fails again: no file without a key frame is left. */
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
	    cmocka_unit_test(by_time),
	    cmocka_unit_test(of_others),
	    cmocka_unit_test(what_others_write_stays),
	    cmocka_unit_test(what_nobody_watches_goes),
	    cmocka_unit_test(the_folder_has_one_limit),
	    cmocka_unit_test(those_of_other_targets_are_listed),
	    cmocka_unit_test(rotation_loses_and_reorders_nothing),
	    cmocka_unit_test(it_goes_on_after_trouble),
	};

	return cmocka_run_group_tests(tests, recorded_make_folder, recorded_remove_folder);
}
