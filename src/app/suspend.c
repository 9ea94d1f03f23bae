#include "app/suspend.h"

#include <ev.h>
#include <signal.h>
#include <stddef.h>

#include "features/lost_writes/lost_writes.h"

/* Does not use SIGSTOP: the kernel discards the other stop signals if no shell could resume the
 * process, as in a container. */
void suspend_process(struct ev_loop *loop, int signal_number)
{
	struct sigaction stop = {.sa_handler = SIG_DFL}, before;

	tail_disconnect_all();
	ev_suspend(loop);
	sigemptyset(&stop.sa_mask);
	sigaction(signal_number, &stop, &before);
	raise(signal_number);
	sigaction(signal_number, &before, NULL);
	ev_resume(loop);
}
