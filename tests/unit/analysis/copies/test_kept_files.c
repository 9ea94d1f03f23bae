/* Runs the line that keeps a server's files in a real shell, on real files. */
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "analysis/copies/kept_files.h"
#include "model/node_settings.h"
#include "model/store.h"
#include "tests/unit/helpers/observe.h"

#define DIR_NAME "it's a dir $(false)"

static char base[64];

static int run(const char *line)
{
	pid_t pid = fork();
	int status;

	if (pid == 0) {
		if (chdir(base) == 0)
			execlp("sh", "sh", "-c", "exec >/dev/null 2>&1; eval \"$0\"", line, NULL);
		_exit(127);
	}
	assert_int_equal(waitpid(pid, &status, 0), pid);
	return WEXITSTATUS(status);
}

static int make_files(void **state)
{
	(void)state;
	text_format(base, sizeof(base), "/tmp/redoubt-kept-XXXXXX");
	assert_non_null(mkdtemp(base));
	return run(
	    "d='it'\\''s a dir $(false)' && mkdir -p \"$d/log\" && ln -s \"$d\" data && "
	    "echo old >data/-x.rdb && echo old >data/log/1.aof && echo m >data/log/manifest");
}

static int remove_files(void **state)
{
	(void)state;
	return run("rm -r \"$PWD\"");
}

static struct world server_with(const char *info, const char *dir)
{
	struct setting items[] = {{"dir", ""}, {"dbfilename", "-x.rdb"}, {"appenddirname", "log"}};
	struct world w = world_new();

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "standalone", 7001, 100, info);
	text_format(items[0].value, sizeof(items[0].value), "%s", dir);
	if (dir[0])
		node_settings_merge(node_settings_edit(node_get(w.m, id_at(&w, 7001))), items, 3);
	return w;
}

static int keep(const struct world *w)
{
	const struct node *n = node_at(w, 7001);
	struct buf line = BUF_INIT;

	kept_files_line(n, kept_files_of(w->m, n), &line);
	int status = run(buf_str(&line));

	buf_free(&line);
	return status;
}

static struct world server_in_base(void)
{
	char dir[SETTING_VALUE_BYTES];

	text_format(dir, sizeof(dir), "%s/" DIR_NAME, base);
	return server_with("aof_enabled:1\r\naof_current_size:3000000\r\n", dir);
}

static void later_writes_reach_neither_kept_file(void **state)
{
	struct world w = server_in_base();
	char text[SENTENCE_BYTES];

	(void)state;
	assert_has(kept_files_text(node_at(&w, 7001), KEEPS_AOF, text), "copies the AOF (2.9 MB)");
	assert_int_equal(keep(&w), 0);
	assert_int_equal(run("cd data && test ./-x.rdb -ef kept-7001-*/-x.rdb"), 0);
	assert_int_equal(run("cd data && echo new >>log/1.aof && echo new >t && mv t ./-x.rdb"), 0);
	assert_int_equal(
	    run("cd data/kept-7001-* && test \"$(cat ./-x.rdb log/* | tr -d '\\n')\" = "
		"oldoldm"),
	    0);
	world_end(&w);
}

static void a_missing_aof_fails_the_line(void **state)
{
	struct world w = server_in_base();

	(void)state;
	assert_int_equal(run("rm -r data/log"), 0);
	assert_int_not_equal(keep(&w), 0);
	world_end(&w);
}

static void a_wrong_directory_fails_the_line(void **state)
{
	struct world w = server_with("aof_enabled:1\r\n", "");

	(void)state;
	assert_int_not_equal(keep(&w), 0);
	world_end(&w);
}

static void a_container_has_a_volume(void **state)
{
	struct world w = server_with("process_id:1\r\n", "/data");
	char text[SENTENCE_BYTES];

	(void)state;
	assert_has(kept_files_text(node_at(&w, 7001), KEEPS_RDB, text), "volume at /data");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(later_writes_reach_neither_kept_file, make_files,
					    remove_files),
	    cmocka_unit_test_setup_teardown(a_missing_aof_fails_the_line, make_files, remove_files),
	    cmocka_unit_test_setup_teardown(a_wrong_directory_fails_the_line, make_files,
					    remove_files),
	    cmocka_unit_test(a_container_has_a_volume),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
