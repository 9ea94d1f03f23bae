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
			execlp("sh", "sh", "-c",
			       "exec >/dev/null 2>&1; PATH=$PWD/bin:$PATH; eval \"$0\"", line,
			       NULL);
		_exit(127);
	}
	assert_int_equal(waitpid(pid, &status, 0), pid);
	return WEXITSTATUS(status);
}

/* The line then finds this script instead of the program. */
static void stub(const char *program, const char *script)
{
	char line[400];

	text_format(line, sizeof(line),
		    "mkdir -p bin && printf '#!/bin/sh\\n%%s\\n' '%s' >bin/%s && chmod +x bin/*",
		    script, program);
	assert_int_equal(run(line), 0);
}

static int make_files(void **state)
{
	(void)state;
	text_format(base, sizeof(base), "/tmp/redoubt-kept-XXXXXX");
	assert_non_null(mkdtemp(base));
	/* The result must not depend on how full the real disk is. */
	stub("df", "echo disk 100000 0 100000 0% /");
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

/* `after` follows the line, whose output goes to the file "said". */
static int keep_with(const struct world *w, const char *after)
{
	const struct node *n = node_at(w, 7001);
	struct buf line = BUF_INIT;

	kept_files_line(n, kept_files_of(w->m, n), &line);
	buf_addf(&line, " >said %s", after);
	int status = run(buf_str(&line));

	buf_free(&line);
	return status;
}

static int keep(const struct world *w)
{
	return keep_with(w, "");
}

static void assert_nothing_is_left(void)
{
	assert_int_not_equal(run("ls -d data/kept-*"), 0);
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
	assert_nothing_is_left();
	world_end(&w);
}

static void links_are_followed(void **state)
{
	struct world w = server_in_base();

	(void)state;
	assert_int_equal(run("mkdir disk && mv data/log data/-x.rdb disk && mv disk/log/1.aof . && "
			     "ln -s $PWD/1.aof disk/log && ln -s $PWD/disk/* data/"),
			 0);
	assert_int_equal(keep(&w), 0);
	assert_int_equal(run("rm -r disk 1.aof && cd data/kept-* && grep old ./-x.rdb && "
			     "grep old log/1.aof"),
			 0);
	world_end(&w);
}

static void a_tenth_of_the_disk_stays_free(void **state)
{
	struct world w = server_in_base();

	(void)state;
	stub("du", "printf \"2500\\ttotal\\n\"");
	stub("df", "echo disk 100000 87501 12499 88% /");
	assert_int_not_equal(keep(&w), 0);
	assert_int_equal(run("grep 'needs 3 MB' said"), 0);
	assert_nothing_is_left();
	stub("df", "echo disk 100000 87500 12500 88% /");
	assert_int_equal(keep(&w), 0);
	world_end(&w);
}

static void a_small_container_has_enough_tools(void **state)
{
	struct world w = server_in_base();

	(void)state;
	assert_int_equal(run("for t in sh date mkdir rm ln du tail cut cp; do "
			     "ln -s $(command -v $t) bin; done"),
			 0);
	struct buf line = BUF_INIT;

	buf_addstr(&line, "PATH=$PWD/bin; ");
	kept_files_line(node_at(&w, 7001), KEEPS_RDB | KEEPS_AOF, &line);
	assert_int_equal(run(buf_str(&line)), 0);
	assert_int_equal(run("grep old data/kept-*/log/1.aof"), 0);
	buf_free(&line);
	world_end(&w);
}

static void a_link_needs_no_space(void **state)
{
	struct world w = server_in_base();
	struct buf line = BUF_INIT;

	(void)state;
	stub("df", "echo disk 100000 99000 1000 99% /");
	kept_files_line(node_at(&w, 7001), KEEPS_RDB, &line);
	assert_int_equal(run(buf_str(&line)), 0);
	assert_int_equal(run("grep old data/kept-*/-x.rdb"), 0);
	buf_free(&line);
	world_end(&w);
}

static void a_failed_or_interrupted_copy_leaves_nothing(void **state)
{
	static const char *const ends[] = {"exit 1", "kill -TERM $PPID", "kill -HUP $PPID; exit 1"};
	struct world w = server_in_base();

	(void)state;
	for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
		stub("cp", ends[i]);
		assert_int_not_equal(keep_with(&w, "&& echo started"), 0);
		assert_nothing_is_left();
	}
	world_end(&w);
}

static void another_disk_gets_copies(void **state)
{
	struct world w = server_in_base();

	(void)state;
	stub("ln", "exit 1");
	assert_int_equal(run("mkdir 'a b'"), 0);
	assert_int_equal(keep_with(&w, "\"$PWD/a b\""), 0);
	assert_int_equal(run("cd 'a b'/kept-* && grep old ./-x.rdb && grep old log/1.aof"), 0);
	assert_nothing_is_left();
	world_end(&w);
}

/* The model has an escape for the byte, and a comma for the semicolon. */
static void a_name_need_not_be_text(void **state)
{
	const struct setting name = {"dbfilename", "caf\\xe9,1.rdb"};
	struct world w = server_in_base();

	(void)state;
	node_settings_merge(node_settings_edit(node_get(w.m, id_at(&w, 7001))), &name, 1);
	assert_int_equal(run("echo old >\"data/$(printf 'caf\\351;1.rdb')\""), 0);
	assert_int_equal(keep(&w), 0);
	assert_int_equal(run("grep old data/kept-*/caf*"), 0);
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

#define WITH_FILES(test) cmocka_unit_test_setup_teardown(test, make_files, remove_files)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    WITH_FILES(later_writes_reach_neither_kept_file),
	    WITH_FILES(a_missing_aof_fails_the_line),
	    WITH_FILES(links_are_followed),
	    WITH_FILES(a_tenth_of_the_disk_stays_free),
	    WITH_FILES(a_small_container_has_enough_tools),
	    WITH_FILES(a_link_needs_no_space),
	    WITH_FILES(a_failed_or_interrupted_copy_leaves_nothing),
	    WITH_FILES(another_disk_gets_copies),
	    WITH_FILES(a_name_need_not_be_text),
	    WITH_FILES(a_wrong_directory_fails_the_line),
	    cmocka_unit_test(a_container_has_a_volume),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
