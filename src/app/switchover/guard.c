/* Starts the guard process, and sends it the progress of the switchover. */
#include "app/switchover/guard.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/channel.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/process.h"
#include "base/text.h"
#include "app/switchover/guard_protocol.h"

#define START_S 8. /* start timeout; the guard may wait for another guard and for the disk */

struct guard {
	struct ev_loop *loop;
	int fd;         /* connection to the guard; -1 if the guard is not running */
	struct buf job; /* the first message; holds passwords */
	size_t job_sent;
	ev_io io;
	ev_timer start_timer;
	struct guard_reply reply;
	size_t reply_read;
	void (*ready)(void *owner);
	void *owner;
	struct guard_update last;
	int64_t last_ms;
	bool has_demotion_fd;
};

static char program_path[4096]; /* path of redoubt's executable; "" if not found */

/*
 * Prefers /proc/self/exe, because an upgrade may have replaced the file. The path is resolved at
 * startup, because the disk may be slow.
 */
void guard_set_program(const char *argv0)
{
	const char *const names[] = {"/proc/self/exe", argv0};

	for (size_t i = 0; argv0 && i < sizeof(names) / sizeof(names[0]); i++)
		if (process_find(&names[i], 1, program_path, sizeof(program_path)))
			return;
	program_path[0] = '\0';
}

static bool start_process(int input)
{
	char name[] = GUARD_NAME;
	char *const argv[] = {name, NULL};
	extern char *
	    *environ; /* NOLINT(readability-redundant-declaration): not every system declares it */

	return program_path[0] && process_start(program_path, argv, environ, input, -1) > 0;
}

static void disconnect(struct guard *g)
{
	ev_io_stop(g->loop, &g->io);
	ev_timer_stop(g->loop, &g->start_timer);
	if (g->fd >= 0)
		close(g->fd);
	g->fd = -1;
}

static void fail(struct guard *g, enum guard_state state, const char *why)
{
	g->reply.state = state;
	text_format(g->reply.why, sizeof(g->reply.why), "%s", why);
	disconnect(g);
}

static void report_failure(struct guard *g, enum guard_state state, const char *why)
{
	fail(g, state, why);
	g->ready(g->owner);
}

static void on_start_timeout(struct ev_loop *loop, ev_timer *t, int events)
{
	struct guard *g = t->data;

	(void)loop, (void)events;
	if (g->fd < 0)
		report_failure(g, GUARD_FAILED, "the program could not be started");
	else
		report_failure(g, GUARD_TOO_SLOW, "it did not get ready in time");
}

static ssize_t send_job(struct guard *g)
{
	ssize_t sent = channel_send(g->fd, g->job.data + g->job_sent, g->job.len - g->job_sent, -1);

	g->job_sent += sent > 0 ? (size_t)sent : 0;
	if (g->job_sent == g->job.len) {
		ev_io_stop(g->loop, &g->io);
		ev_io_set(&g->io, g->fd, EV_READ);
		ev_io_start(g->loop, &g->io);
	}
	return sent;
}

static ssize_t read_reply(struct guard *g)
{
	ssize_t got =
	    read(g->fd, (char *)&g->reply + g->reply_read, sizeof(g->reply) - g->reply_read);

	g->reply_read += got > 0 ? (size_t)got : 0;
	return got;
}

static void on_io(struct ev_loop *loop, ev_io *w, int events)
{
	struct guard *g = w->data;

	/* The guard sends nothing after its reply, so this is the end of the connection. */
	if (guard_is_running(g)) {
		report_failure(g, GUARD_FAILED, "it has ended");
		return;
	}
	ssize_t transferred = events & EV_WRITE ? send_job(g) : read_reply(g);

	if (transferred == 0 || (transferred < 0 && errno != EAGAIN && errno != EINTR)) {
		report_failure(g, GUARD_FAILED, "it exited immediately");
	} else if (g->reply_read == sizeof(g->reply)) {
		if (!guard_is_running(g))
			ev_io_stop(loop, &g->io);
		ev_timer_stop(loop, &g->start_timer);
		g->ready(g->owner);
	}
}

static void encode_job(struct guard *g, const struct guard_job *job)
{
	size_t len = 0;

	buf_add(&g->job, &len, sizeof(len));
	guard_job_encode(job, &g->job);
	len = g->job.len - sizeof(len);
	memcpy(g->job.data, &len, sizeof(len));
}

struct guard *guard_start(struct ev_loop *loop, const struct guard_job *job,
			  void (*ready)(void *owner), void *owner)
{
	struct guard *g = mem_alloc(sizeof(*g));
	int child_fd;

	*g = (struct guard){.loop = loop, .fd = -1, .ready = ready, .owner = owner};
	ev_init(&g->io, on_io);
	ev_init(&g->start_timer, on_start_timeout);
	g->io.data = g->start_timer.data = g;
	if (channel_open(&g->fd, &child_fd)) {
		if (!start_process(child_fd))
			disconnect(g);
		close(child_fd);
	}
	ev_timer_set(&g->start_timer, g->fd >= 0 ? START_S : 0., 0.);
	ev_timer_start(loop, &g->start_timer);
	if (g->fd >= 0) {
		encode_job(g, job);
		ev_io_set(&g->io, g->fd, EV_WRITE);
		ev_io_start(loop, &g->io);
	}
	return g;
}

enum guard_state guard_state(const struct guard *g)
{
	return g->reply_read == sizeof(g->reply) || g->fd < 0 ? g->reply.state : GUARD_STARTING;
}

const char *guard_error(const struct guard *g)
{
	return g->reply.why;
}

bool guard_is_running(const struct guard *g)
{
	return g->fd >= 0 && (guard_state(g) == GUARD_READY || guard_state(g) == GUARD_NO_JOURNAL);
}

static bool is_same_progress(const struct journal_progress *a, const struct journal_progress *b)
{
	bool has_same_settings = a->changed == b->changed && a->restored == b->restored;
	bool has_same_demotion = a->demotion_queued == b->demotion_queued &&
				 a->demotion_client_id == b->demotion_client_id &&
				 a->has_saved_demotion == b->has_saved_demotion;
	bool has_same_roles = a->asked == b->asked && a->repointed == b->repointed &&
			      a->roles == b->roles && a->saw_two_promoted == b->saw_two_promoted;

	return has_same_settings && has_same_demotion && has_same_roles && a->paused == b->paused &&
	       a->held == b->held && a->offset == b->offset;
}

void guard_update(struct guard *g, const struct journal_progress *progress, bool demotion_is_queued,
		  int demotion_fd)
{
	int passed_fd = demotion_is_queued && !g->has_demotion_fd ? demotion_fd : -1;
	int64_t now_ms = clock_mono_ms();

	if (!guard_is_running(g) || (is_same_progress(progress, &g->last.progress) &&
				     demotion_is_queued == g->last.demotion_is_queued &&
				     passed_fd < 0 && now_ms - g->last_ms < GUARD_HEARTBEAT_MS))
		return;
	g->last.progress = *progress;
	g->last.demotion_is_queued = demotion_is_queued;
	g->last_ms = now_ms;
	g->has_demotion_fd |= passed_fd >= 0;
	if (channel_send(g->fd, &g->last, sizeof(g->last), passed_fd) != (ssize_t)sizeof(g->last))
		fail(g, GUARD_FAILED, "it has ended");
}

void guard_end(struct guard *g, enum guard_verdict verdict, char orphan[static JOURNAL_PATH_BYTES])
{
	orphan[0] = '\0';
	if (!g)
		return;
	g->last.verdict = verdict;
	bool is_told =
	    g->fd >= 0 && g->job_sent == g->job.len &&
	    channel_send(g->fd, &g->last, sizeof(g->last), -1) == (ssize_t)sizeof(g->last);

	if (!is_told && g->reply_read == sizeof(g->reply))
		text_format(orphan, JOURNAL_PATH_BYTES, "%s", g->reply.journal_path);
	disconnect(g);
	mem_wipe_free(g->job.data, g->job.cap);
	free(g);
}
