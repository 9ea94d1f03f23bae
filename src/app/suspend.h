/* Suspends the process for job control. A suspended reader of a replication stream would delay the
 * server's SHUTDOWN and fill its output buffer, so all streams are closed first. */
#ifndef APP_SUSPEND_H
#define APP_SUSPEND_H

struct ev_loop;

/* Takes the default action of a stop signal such as SIGTSTP, and returns after SIGCONT. */
void suspend_process(struct ev_loop *loop, int signal_number);

#endif
