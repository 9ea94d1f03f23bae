/* Tests which thread runs each callback of a background job, and how a cancelled job is freed. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <ev.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <time.h>

#include "base/background_job.h"

#define TIMEOUT_MS 120000

struct task {
	atomic_bool is_blocked;
	atomic_int worked, released;
	int done;
	pthread_t work_thread, done_thread;
};

static void sleep_1ms(void)
{
	nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
}

static void work(void *data)
{
	struct task *t = data;

	while (t->is_blocked)
		sleep_1ms();
	t->work_thread = pthread_self();
	t->worked++;
}

static void done(void *data)
{
	struct task *t = data;

	t->done_thread = pthread_self();
	t->done++;
}

static void release(void *data)
{
	struct task *t = data;

	t->released++;
}

static void work_runs_in_thread_and_callback_in_event_loop(void **state)
{
	struct ev_loop *loop = ev_loop_new(0);
	struct task t = {0};

	(void)state;
	background_job_start(loop, work, done, &t);
	assert_int_equal(t.done, 0);
	ev_run(loop, 0);
	assert_int_equal(t.worked, 1);
	assert_int_equal(t.done, 1);
	assert_false(pthread_equal(t.work_thread, pthread_self()));
	assert_true(pthread_equal(t.done_thread, pthread_self()));
	ev_loop_destroy(loop);
}

static void blocked_job_does_not_delay_other_jobs(void **state)
{
	struct ev_loop *loop = ev_loop_new(0);
	struct task blocked = {.is_blocked = true}, other = {0};
	struct background_job *job = background_job_start(loop, work, done, &blocked);

	(void)state;
	background_job_start(loop, work, done, &other);
	while (other.done == 0)
		ev_run(loop, EVRUN_ONCE);
	assert_false(background_job_wait(job, 10));
	assert_int_equal(blocked.done, 0);
	blocked.is_blocked = false;
	assert_true(background_job_wait(job, TIMEOUT_MS));
	assert_int_equal(blocked.done, 1);
	ev_run(loop, 0);
	assert_int_equal(blocked.done, 1);
	ev_loop_destroy(loop);
}

static void cancelling_an_ended_job_releases_it(void **state)
{
	struct ev_loop *loop = ev_loop_new(0);
	struct task t = {0};
	struct background_job *job = background_job_start(loop, work, done, &t);

	(void)state;
	assert_true(background_job_cancel(job, TIMEOUT_MS, release));
	assert_int_equal(t.worked, 1);
	assert_int_equal(t.released, 1);
	ev_run(loop, 0);
	assert_int_equal(t.done, 0);
	ev_loop_destroy(loop);
}

static void a_cancelled_job_outlives_the_loop(void **state)
{
	struct ev_loop *loop = ev_loop_new(0);
	struct task t = {.is_blocked = true};
	struct background_job *job = background_job_start(loop, work, done, &t);

	(void)state;
	assert_false(background_job_cancel(job, 0, release));
	ev_run(loop, 0);
	ev_loop_destroy(loop);
	assert_int_equal(t.released, 0);
	t.is_blocked = false;
	for (int i = 0; i < TIMEOUT_MS && t.released == 0; i++)
		sleep_1ms();
	assert_int_equal(t.released, 1);
	assert_int_equal(t.done, 0);
}

static void read_signal_mask(void *mask)
{
	pthread_sigmask(SIG_SETMASK, NULL, mask);
}

/* A blocked fault would end the process without the handler that restores the terminal. */
static void a_thread_takes_only_the_signals_of_its_own_crash(void **state)
{
	struct ev_loop *loop = ev_loop_new(0);
	sigset_t mask;

	(void)state;
	assert_true(background_job_wait(background_job_start(loop, read_signal_mask, NULL, &mask),
					TIMEOUT_MS));
	assert_true(sigismember(&mask, SIGINT) && sigismember(&mask, SIGXFSZ));
	assert_false(sigismember(&mask, SIGSEGV) || sigismember(&mask, SIGBUS));
	assert_false(sigismember(&mask, SIGFPE) || sigismember(&mask, SIGILL));
	ev_loop_destroy(loop);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(work_runs_in_thread_and_callback_in_event_loop),
	    cmocka_unit_test(blocked_job_does_not_delay_other_jobs),
	    cmocka_unit_test(cancelling_an_ended_job_releases_it),
	    cmocka_unit_test(a_cancelled_job_outlives_the_loop),
	    cmocka_unit_test(a_thread_takes_only_the_signals_of_its_own_crash),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
