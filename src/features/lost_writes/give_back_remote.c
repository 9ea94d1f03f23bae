/* A give-back of writes that another process of this user keeps. That process does the work. This
 * one passes on the operator's decisions, and mirrors the state for the dialog (control_socket.h). */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "features/lost_writes/control_socket.h"
#include "features/lost_writes/dialog_state.h"
#include "features/lost_writes/give_back_private.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/local_socket.h"

#define PATH_BYTES      4096
#define STATE_MAX_BYTES ((size_t)1024 * 1024)

/* A background job connects, because the directories may be on a slow disk. */
struct connect_job {
	struct give_back *give_back; /* must not be used in the background thread */
	char socket_name[CONTROL_SOCKET_NAME_BYTES];
	char working_directory[PATH_BYTES];
	int fd;
};

struct give_remote {
	int64_t divergence_id;
	struct background_job *job;
	ev_io readable; /* active while connected */
	struct buf in;
	size_t requests;
	int64_t reply_due_ms; /* 0: every request was answered */
	struct dialog_state state;
};

static void free_job(void *data)
{
	struct connect_job *job = data;

	if (job->fd >= 0)
		close(job->fd);
	free(job);
}

static void disconnect(struct give_back *g)
{
	struct give_remote *r = g->remote;

	background_job_cancel(r->job, 0, free_job);
	r->job = NULL;
	r->reply_due_ms = 0;
	if (!ev_is_active(&r->readable))
		return;
	ev_io_stop(g->app->loop, &r->readable);
	close(r->readable.fd);
}

/* Ends the give-back, unless it has its result. `what` is what the other process does. */
static void lose_keeper(struct give_back *g, const char *what)
{
	disconnect(g);
	if (g->stage == GIVE_DONE || g->stage == GIVE_FAILED || g->stage == GIVE_BLOCKED)
		return;
	if (g->stage == GIVE_RUNS)
		give_end(g, GIVE_UNKNOWN, "Outcome unknown: the redoubt that keeps the writes %s",
			 what);
	else
		give_end(g, GIVE_BLOCKED, "the redoubt that keeps the writes %s", what);
}

void give_remote_send(struct give_back *g, const char *request, const char *argument)
{
	struct give_remote *r = g->remote;
	struct buf line = BUF_INIT;

	if (!ev_is_active(&r->readable))
		return;
	r->requests++;
	if (r->reply_due_ms == 0)
		r->reply_due_ms = clock_mono_ms() + GIVE_TIMEOUT_MS;
	buf_addf(&line, "%s\t%s\n", request, argument);
	if (write(r->readable.fd, line.data, line.len) != (ssize_t)line.len)
		lose_keeper(g, "does not answer");
	buf_free(&line);
}

/* --- replies ---------------------------------------------------------------------------------- */

static void mirror_state(struct give_back *g, const struct dialog_state *state)
{
	g->remote->reply_due_ms = 0;
	g->to = state->to;
	g->planned = state->planned;
	g->given = state->given;
	g->stopping = state->stopping;
	if (state->stage != g->stage)
		give_end(g, state->stage, "%s", state->outcome);
	app_redraw(g->app);
}

static void handle_refusal(struct give_back *g, const char *text, size_t len)
{
	char why[SENTENCE_BYTES];

	text_clean(why, sizeof(why), text, len);
	disconnect(g);
	give_end(g, GIVE_BLOCKED, "the redoubt that keeps the writes refuses: %s", why);
}

static void handle_line(struct give_back *g, const char *line, size_t len)
{
	struct give_remote *r = g->remote;

	if (line[0] == CONTROL_REFUSAL)
		handle_refusal(g, line + 1, len - 1);
	else if (line[0] != CONTROL_STATE || !dialog_state_parse(line + 1, len - 1, &r->state))
		lose_keeper(g, "is of another release: run redoubt --give-back in a shell");
	else if (r->state.requests == r->requests)
		mirror_state(g, &r->state);
}

static void on_readable(struct ev_loop *loop, ev_io *w, int events)
{
	struct give_back *g = w->data;
	struct buf *in = &g->remote->in;
	char data[16384];
	ssize_t got = read(w->fd, data, sizeof(data));
	const char *end;

	(void)loop, (void)events;
	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (got <= 0 || in->len > STATE_MAX_BYTES) {
		lose_keeper(g, "has closed the connection");
		return;
	}
	buf_add(in, data, (size_t)got);
	while (ev_is_active(w) && (end = memchr(in->data, '\n', in->len))) {
		size_t len = (size_t)(end - in->data);

		handle_line(g, in->data, len);
		buf_consume(in, len + 1);
	}
}

/* --- connecting ------------------------------------------------------------------------------- */

static void connect_to_keeper(void *data)
{
	struct connect_job *job = data;
	struct buf path = BUF_INIT, err = BUF_INIT;
	char directory[PATH_BYTES];

	if (!getcwd(job->working_directory, sizeof(job->working_directory)) ||
	    strchr(job->working_directory, '\n'))
		job->working_directory[0] = '\0';
	if (local_socket_dir(directory, sizeof(directory), &err)) {
		buf_addf(&path, "%s/%s", directory, job->socket_name);
		job->fd = local_socket_connect(buf_str(&path));
	}
	buf_free(&path);
	buf_free(&err);
}

static void request_dialog(void *data)
{
	struct connect_job *job = data;
	struct give_back *g = job->give_back;
	struct give_remote *r = g->remote;
	struct buf arguments = BUF_INIT;

	r->job = NULL;
	if (job->fd < 0 || fcntl(job->fd, F_SETFL, O_NONBLOCK) != 0) {
		free_job(job);
		lose_keeper(g, "cannot be reached");
		return;
	}
	ev_io_init(&r->readable, on_readable, job->fd, EV_READ);
	r->readable.data = g;
	ev_io_start(g->app->loop, &r->readable);
	buf_addf(&arguments, "json\t%" PRId64 "\t\t%s", r->divergence_id, job->working_directory);
	give_remote_send(g, "dialog", buf_str(&arguments));
	buf_free(&arguments);
	free(job);
}

void give_remote_open(struct give_back *g, const struct write_set *s)
{
	struct connect_job *job = mem_alloc(sizeof(*job));

	job->give_back = g;
	job->fd = -1;
	memcpy(job->socket_name, s->socket_name, sizeof(job->socket_name));
	g->remote = mem_alloc(sizeof(*g->remote));
	g->remote->divergence_id = s->facts.divergence_id;
	g->remote->reply_due_ms = clock_mono_ms() + GIVE_TIMEOUT_MS;
	g->remote->job = background_job_start(g->app->loop, connect_to_keeper, request_dialog, job);
}

void give_remote_tick(struct give_back *g)
{
	if (g->remote->reply_due_ms != 0 && clock_mono_ms() > g->remote->reply_due_ms)
		lose_keeper(g, "does not answer; it may be suspended");
}

void give_remote_add_facts(const struct give_back *g, struct sheet *out)
{
	const struct sheet *facts = &g->remote->state.facts;

	for (size_t i = 0; i < facts->line_count; i++)
		sheet_line_add(out, facts->lines[i].health, facts->lines[i].label, "%s",
			       facts->lines[i].text);
}

void give_remote_free(struct give_back *g)
{
	if (!g->remote)
		return;
	disconnect(g);
	mem_wipe_free(g->remote->in.data, g->remote->in.cap);
	mem_wipe_free(g->remote, sizeof(*g->remote));
}
