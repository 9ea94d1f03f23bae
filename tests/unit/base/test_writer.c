/* Tests the writer thread: order, blocked files, the queue limit and cleanup. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/writer.h"

#define QUEUE_BYTES 100
#define TIMEOUT_MS  120000

/* A pipe that simulates a disk, which hangs while the pipe is full. Outlives its writer. */
struct file {
	int ends[2];
	atomic_int started, jobs, freed, error;
};

static void write_file(void *arg, struct writer_job *job)
{
	struct file *f = arg;
	size_t done;

	f->started++;
	f->error = writer_put(f->ends[1], &job->data, &done);
	f->jobs++;
}

static void free_file(void *arg)
{
	struct file *f = arg;

	f->freed++;
}

static const struct writer_kind kind = {
    .queue_bytes = QUEUE_BYTES,
    .write = write_file,
    .free_file = free_file,
};

static void file_open(struct file *f)
{
	memset(f, 0, sizeof(*f));
	assert_int_equal(pipe2(f->ends, O_CLOEXEC), 0);
}

static void file_close(struct file *f)
{
	close(f->ends[0]);
	close(f->ends[1]);
}

/* Fills the pipe, so that the next write blocks. */
static void file_fill(struct file *f)
{
	static const char page[4096];

	assert_int_equal(fcntl(f->ends[1], F_SETFL, O_NONBLOCK), 0);
	while (write(f->ends[1], page, sizeof(page)) > 0)
		;
	assert_int_equal(errno, EAGAIN);
	assert_int_equal(fcntl(f->ends[1], F_SETFL, 0), 0);
}

/* Reads from the pipe until `text` has appeared. */
static void file_read_to(struct file *f, const char *text)
{
	struct buf seen = BUF_INIT;
	char chunk[65536];

	while (!seen.len || !memmem(seen.data, seen.len, text, strlen(text))) {
		ssize_t n = read(f->ends[0], chunk, sizeof(chunk));

		assert_true(n > 0);
		buf_add(&seen, chunk, (size_t)n);
	}
	buf_free(&seen);
}

static bool add(struct writer *w, const char *text)
{
	struct writer_job *job = mem_alloc(sizeof(*job));

	buf_addstr(&job->data, text);
	return writer_add(w, job);
}

static void wait_for_one(atomic_int *count)
{
	int64_t deadline = clock_mono_ms() + TIMEOUT_MS;

	while (*count == 0 && clock_mono_ms() < deadline)
		nanosleep(&(struct timespec){.tv_nsec = 200000}, NULL);
	assert_int_equal(*count, 1);
}

static void jobs_are_written_in_order(void **state)
{
	struct file f;
	char got[16] = "";

	(void)state;
	file_open(&f);

	struct writer *w = writer_start(&kind, &f);

	assert_non_null(w);
	assert_true(add(w, "one "));
	assert_true(add(w, "two "));
	assert_true(add(w, "three"));
	assert_true(writer_finish(w, TIMEOUT_MS));
	assert_false(writer_is_behind(w));
	writer_free(w);
	assert_int_equal(read(f.ends[0], got, sizeof(got)), 13);
	assert_string_equal(got, "one two three");
	assert_int_equal(f.freed, 1);
	file_close(&f);
}

static void blocked_file_does_not_delay_other_files(void **state)
{
	struct file stuck, healthy;

	(void)state;
	file_open(&stuck);
	file_open(&healthy);
	file_fill(&stuck);

	struct writer *s = writer_start(&kind, &stuck), *w = writer_start(&kind, &healthy);

	add(s, "late");
	add(w, "at once");
	assert_true(writer_finish(w, TIMEOUT_MS));
	assert_int_equal(healthy.jobs, 1);
	assert_true(writer_is_behind(s));
	assert_int_equal(stuck.jobs, 0);
	file_read_to(&stuck, "late");
	assert_true(writer_finish(s, TIMEOUT_MS));
	writer_free(s);
	writer_free(w);
	file_close(&stuck);
	file_close(&healthy);
}

/* Shutdown waits only for its timeout. The thread frees the file when the write finally returns. */
static void free_does_not_wait_for_blocked_write(void **state)
{
	struct file f;

	(void)state;
	file_open(&f);
	file_fill(&f);

	struct writer *w = writer_start(&kind, &f);
	int64_t started = clock_mono_ms();

	add(w, "last");
	add(w, "dropped");
	wait_for_one(&f.started);
	assert_false(writer_finish(w, 50));
	assert_true(clock_mono_ms() - started >= 50);
	writer_free(w);
	assert_int_equal(f.freed, 0);
	file_read_to(&f, "last");
	wait_for_one(&f.freed);
	assert_int_equal(f.jobs, 1);
	file_close(&f);
}

static void full_queue_rejects_jobs(void **state)
{
	char large[QUEUE_BYTES * 2 + 1] = "";
	struct file f;

	(void)state;
	memset(large, 'x', sizeof(large) - 1);
	file_open(&f);
	file_fill(&f);

	struct writer *w = writer_start(&kind, &f);

	/* The thread may have dequeued the first job already, so 9 or 10 more jobs fit. */
	assert_true(add(w, "a"));
	while (add(w, "0123456789"))
		;
	assert_false(add(w, large));
	file_read_to(&f, "0123456789");
	assert_true(writer_finish(w, TIMEOUT_MS));
	assert_in_range(f.jobs, 1 + 9, 1 + 10);
	assert_true(add(w, large));
	assert_true(writer_finish(w, TIMEOUT_MS));
	assert_int_equal(f.error, 0);
	writer_free(w);
	file_close(&f);
}

static void put_reports_error_and_bytes_written(void **state)
{
	struct buf text = BUF_INIT;
	size_t done = 1;

	(void)state;
	buf_addstr(&text, "text");
	assert_int_equal(writer_put(-1, &text, &done), EBADF);
	assert_int_equal(done, 0);
	buf_free(&text);
	assert_int_equal(writer_put(-1, &text, &done), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(jobs_are_written_in_order),
	    cmocka_unit_test(blocked_file_does_not_delay_other_files),
	    cmocka_unit_test(free_does_not_wait_for_blocked_write),
	    cmocka_unit_test(full_queue_rejects_jobs),
	    cmocka_unit_test(put_reports_error_and_bytes_written),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
