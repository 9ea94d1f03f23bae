/* What the files of the rig share; see outage_rig.h. */
#ifndef TESTS_OUTAGE_RIG_PRIVATE_H
#define TESTS_OUTAGE_RIG_PRIVATE_H

#include <poll.h>
#include <sys/socket.h>

#include "outage_rig.h"

enum { WIRES_MAX = 256 };

/* --- outage_rig.c --- */
/* Skips an ISO time at the start of a line. */
const char *without_time(const char *line);
void transcript_add(const char *who, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* --- outage_processes.c --- */
struct rig_process *processes_start(const char *name, int (*run)(void *arg), void *arg, int input);
/* Returns the process that runs now, or NULL for the test itself. */
struct rig_process *processes_current(void);
/* Runs the processes until until_ms. With `returns_early`, a change or an exit ends that too. */
void processes_run(int64_t until_ms, bool returns_early);
/* Moves the output of the current process into the transcript. */
void processes_flush(void);
bool processes_have_guard(void);
/* Notes that the current process holds this descriptor, which SIGKILL then closes. */
void processes_own(int fd);
void processes_end(void);

/* The replacements for outage_seams.h. */
int seam_clock_gettime(clockid_t id, struct timespec *out);
int seam_poll(struct pollfd *fds, nfds_t count, int timeout_ms);
int seam_connect(int fd, const struct sockaddr *addr, socklen_t len);
int seam_socketpair(int domain, int type, int protocol, int fds[2]);
ssize_t seam_recvmsg(int fd, struct msghdr *message, int flags);
int seam_flock(int fd, int operation);
int seam_isatty(int fd);
pid_t seam_getpid(void);
pid_t seam_process_start(char *const *argv, char *const *env, int input, int output);
struct ev_loop *seam_default_loop(void);
void seam_watch_signal(ev_signal *w, bool is_on);
/* Returns the C library's own function. */
void *system_function(const char *name);

/* --- outage_children.c --- */
pid_t children_start(char *const *argv, char *const *env, int output);
void children_end(void);
void seam_watch_child(struct ev_loop *loop, ev_child *w, bool is_on);
int seam_kill(pid_t pid, int number);
pid_t seam_waitpid(pid_t pid);

/* --- outage_wire.c --- */
struct wire {
	struct rig_connection public;
	int fd, run;
	struct buf in, queued; /* queued: the commands of a transaction, as they were sent */
	int queued_count;
	bool is_in_transaction, transaction_has_failed, transaction_writes;
	bool has_logged_in, is_subscribed, is_blocked, was_cut_off;
	int64_t opened_ms, used_ms;
	int64_t due_ms; /* when the server reads what has arrived; 0: nothing has */
	char last_command[32];
};

extern struct wire *connections[WIRES_MAX];

#define FOR_EACH_CONNECTION(c, index)                                                              \
	for (struct wire **at = connections, *(c); ((c) = *at); at++)                              \
		if ((c)->public.server == (index) && !(c)->public.is_closing)

/* Adds the connections whose input is awaited to `fds`, and returns their number. */
size_t wire_watch(struct pollfd *fds);
/* Takes the result of polling those, and returns when wire_serve is due. */
int64_t wire_due_ms(const struct pollfd *fds);
/* Executes the commands that are due, and sends all replies. */
void wire_serve(void);
/* Executes the complete commands in `in`, until one is blocked. */
void wire_execute(struct wire *c, struct buf *in);
void wire_end(void);

/* --- outage_replies.c --- */
/* Returns false if the command must wait for the end of a write pause. */
bool replies_execute(struct wire *c, struct rig_command *command);
void replies_reset(void);
void replies_await(const char *pattern);
bool replies_has_arrived(void);
/* CLIENT KILL TYPE normal and pubsub by somebody else. */
void replies_kill_clients(int server);
void reply_text(struct buf *out, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* --- outage_failovers.c --- */
void failovers_reset(void);
/* Replies to a command of a Sentinel, or starts a failover. Returns false for other commands. */
bool failovers_execute(const struct rig_command *c, struct buf *out);
/* Runs outage_tick too. */
void failovers_tick(void);
void failovers_note_settings(void);

#endif
