#include "base/thread.h"

#include <signal.h>

#include "base/port.h"

/* If these were blocked, a crash would skip the handler that restores the terminal. */
static const int FAULTS[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL};

bool thread_start(pthread_t *id, size_t stack_bytes, void *(*run)(void *), void *arg)
{
	pthread_attr_t attr;
	pthread_t unnamed;
	sigset_t all, before;
	bool ok;

	pthread_attr_init(&attr);
	if (!id)
		pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	if (stack_bytes > 0)
		pthread_attr_setstacksize(&attr, stack_bytes);
	sigfillset(&all);
	for (size_t i = 0; i < sizeof(FAULTS) / sizeof(FAULTS[0]); i++)
		sigdelset(&all, FAULTS[i]);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	ok = pthread_create(id ? id : &unnamed, &attr, run, arg) == 0;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	pthread_attr_destroy(&attr);
	return ok;
}

void thread_cond_init(pthread_cond_t *cond)
{
	pthread_condattr_t attr;

	pthread_condattr_init(&attr);
	pthread_condattr_setclock(&attr, PORT_WAIT_CLOCK);
	pthread_cond_init(cond, &attr);
	pthread_condattr_destroy(&attr);
}
