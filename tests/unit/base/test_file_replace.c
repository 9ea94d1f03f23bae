/* Replacing a file: all or nothing, one writer at a time, and nothing left behind. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/file.h"
#include "base/file_replace.h"

#define WRITERS 4
#define ROUNDS  10

static char directory[32], path[48], part[64];

struct contents {
	const char *text;
	int result;
};

static int make_directory(void **state)
{
	(void)state;
	snprintf(directory, sizeof(directory), "/tmp/redoubt-replace-XXXXXX");
	if (!mkdtemp(directory))
		return -1;
	snprintf(path, sizeof(path), "%s/file", directory);
	snprintf(part, sizeof(part), "%s" FILE_REPLACE_SUFFIX, path);
	return 0;
}

/* Fails if a temporary file is left. */
static int remove_directory(void **state)
{
	(void)state;
	unlink(path);
	return rmdir(directory);
}

static int fill(int fd, void *arg)
{
	const struct contents *c = arg;

	return write(fd, c->text, strlen(c->text)) < 0 ? errno : c->result;
}

static int replace(const char *text, int result)
{
	return file_replace(path, fill, &(struct contents){text, result}, NULL);
}

static void assert_file_has(const char *expected)
{
	struct buf text = BUF_INIT;
	struct stat st;

	assert_true(file_read(path, 1000, &text, &st));
	assert_string_equal(buf_str(&text), expected);
	assert_int_equal(st.st_mode & 0777, 0600);
	buf_free(&text);
}

static void file_is_created_replaced_and_deleted(void **state)
{
	(void)state;
	assert_int_equal(replace("a long text", 0), 0);
	assert_int_equal(replace("short", 0), 0);
	assert_file_has("short");
	assert_int_equal(replace("", FILE_REPLACE_DELETE), 0);
	assert_int_not_equal(access(path, F_OK), 0);
	assert_int_equal(replace("", FILE_REPLACE_DELETE), 0);
}

static void an_error_keeps_the_old_file(void **state)
{
	(void)state;
	assert_int_equal(replace("old", 0), 0);
	assert_int_equal(replace("half", ENOSPC), ENOSPC);
	assert_file_has("old");
}

static void a_failed_rename_is_reported(void **state)
{
	(void)state;
	assert_int_equal(mkdir(path, 0700), 0);
	assert_int_equal(replace("new", 0), EISDIR);
	assert_int_equal(rmdir(path), 0);
}

static void stale_temporary_file_is_not_reused(void **state)
{
	int fd = open(part, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);

	(void)state;
	assert_int_equal(write(fd, "left over", 9), 9);
	close(fd);
	assert_int_equal(replace("new", 0), 0);
	assert_file_has("new");
}

static void a_symbolic_link_is_not_followed(void **state)
{
	(void)state;
	assert_int_equal(replace("old", 0), 0);
	assert_int_equal(symlink(path, part), 0);
	assert_int_not_equal(replace("new", 0), 0);
	assert_file_has("old");
	assert_int_equal(unlink(part), 0);
}

static void file_kept_open_stays_locked_and_can_be_replaced(void **state)
{
	int kept = -1, other;

	(void)state;
	assert_int_equal(file_replace(path, fill, &(struct contents){"one", 0}, &kept), 0);
	assert_int_equal(write(kept, " two", 4), 4);
	assert_file_has("one two");
	other = open(path, O_RDONLY | O_CLOEXEC);
	assert_int_not_equal(flock(other, LOCK_SH | LOCK_NB), 0);
	assert_int_equal(replace("three", 0), 0);
	assert_file_has("three");
	close(other);
	close(kept);
}

static int add_one_byte(int fd, void *unused)
{
	struct buf text = BUF_INIT;
	int result;

	(void)unused;
	file_read(path, 1000, &text, NULL);
	buf_addch(&text, 'x');
	usleep(1000); /* provokes a race if the lock does not work */
	result = fill(fd, &(struct contents){buf_str(&text), 0});
	buf_free(&text);
	return result;
}

static void *add_bytes(void *unused)
{
	for (int i = 0; i < ROUNDS; i++)
		file_replace(path, add_one_byte, NULL, NULL);
	return unused;
}

/* flock on separately opened descriptors excludes threads as well as processes. */
static void concurrent_updates_are_all_kept(void **state)
{
	char expected[WRITERS * ROUNDS + 1] = "";
	pthread_t writers[WRITERS];

	(void)state;
	for (int i = 0; i < WRITERS; i++)
		assert_int_equal(pthread_create(&writers[i], NULL, add_bytes, NULL), 0);
	for (int i = 0; i < WRITERS; i++)
		pthread_join(writers[i], NULL);
	memset(expected, 'x', sizeof(expected) - 1);
	assert_file_has(expected);
}

#define IN_DIRECTORY(test) cmocka_unit_test_setup_teardown(test, make_directory, remove_directory)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    IN_DIRECTORY(file_is_created_replaced_and_deleted),
	    IN_DIRECTORY(an_error_keeps_the_old_file),
	    IN_DIRECTORY(a_failed_rename_is_reported),
	    IN_DIRECTORY(stale_temporary_file_is_not_reused),
	    IN_DIRECTORY(a_symbolic_link_is_not_followed),
	    IN_DIRECTORY(file_kept_open_stays_locked_and_can_be_replaced),
	    IN_DIRECTORY(concurrent_updates_are_all_kept),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
