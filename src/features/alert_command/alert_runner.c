#include "features/alert_command/alert_runner.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/client/child_env.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/process.h"
#include "base/text.h"

#define RUNS_MAX         4
#define SHUTDOWN_WAIT_MS 2000
#define LINE_BYTES       160

struct run {
	struct alert_runner *runner;
	uint32_t number;
	pid_t pid; /* 0: this slot is free */
	int output;
	bool timed_out;
	/* The command's current output line, and its last non-empty line. */
	char line[LINE_BYTES], last[LINE_BYTES];
	size_t len;
	ev_child child;
	ev_io readable;
	ev_timer timeout;
};

struct alert_runner {
	struct ev_loop *loop;
	int64_t timeout_s;
	alert_ended *ended;
	void *owner;
	struct run runs[RUNS_MAX];
};

/* --- the command's output --------------------------------------------------------------------- */

static void finish_line(struct run *r)
{
	if (r->len > 0)
		text_clean(r->last, sizeof(r->last), r->line, r->len);
	r->len = 0;
}

static void append_output(struct run *r, const char *data, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (data[i] == '\n')
			finish_line(r);
		else if (r->len < sizeof(r->line))
			r->line[r->len++] = data[i];
}

/* Returns the result of read(). */
static ssize_t read_some(struct run *r)
{
	char data[4096];
	ssize_t got = read(r->output, data, sizeof(data));

	if (got > 0)
		append_output(r, data, (size_t)got);
	return got;
}

static void on_readable(struct ev_loop *loop, ev_io *w, int events)
{
	ssize_t got = read_some(w->data);

	(void)events;
	/* At end of file errno is stale, so it is checked only after an error. */
	if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR))
		ev_io_stop(loop, w);
}

/* --- the command's exit ----------------------------------------------------------------------- */

static void release(struct run *r)
{
	struct ev_loop *loop = r->runner->loop;

	ev_child_stop(loop, &r->child);
	ev_io_stop(loop, &r->readable);
	ev_timer_stop(loop, &r->timeout);
	close(r->output);
	r->pid = 0;
}

static const char *failure_of(const struct run *r, int status, char *out, size_t size)
{
	const char *separator = r->last[0] ? ": " : "";

	if (r->timed_out)
		text_format(out, size, "killed after %lld s%s%s", (long long)r->runner->timeout_s,
			    separator, r->last);
	else if (WIFSIGNALED(status))
		text_format(out, size, "killed by signal %d%s%s", WTERMSIG(status), separator,
			    r->last);
	else if (WEXITSTATUS(status) != 0)
		text_format(out, size, "exit status %d%s%s", WEXITSTATUS(status), separator,
			    r->last);
	else
		return NULL;
	return out;
}

static void on_end(struct ev_loop *loop, ev_child *w, int events)
{
	struct run *r = w->data;
	char why[LINE_BYTES + 60];
	const char *failure;

	(void)loop, (void)events;
	/* Limits the reads, because a surviving child of the command may print forever. */
	for (int i = 0; i < 16 && read_some(r) > 0; i++)
		;
	finish_line(r);
	failure = failure_of(r, w->rstatus, why, sizeof(why));
	release(r);
	r->runner->ended(r->runner->owner, r->number, failure);
}

static void on_timeout(struct ev_loop *loop, ev_timer *w, int events)
{
	struct run *r = w->data;

	(void)loop, (void)events;
	r->timed_out = true;
	kill(-r->pid, SIGKILL);
}

/* --- the runner ---------------------------------------------------------------------------------- */

struct alert_runner *alert_runner_new(struct ev_loop *loop, int64_t timeout_s, alert_ended *ended,
				      void *owner)
{
	struct alert_runner *r = mem_alloc(sizeof(*r));

	*r = (struct alert_runner){
	    .loop = loop, .timeout_s = timeout_s, .ended = ended, .owner = owner};
	return r;
}

static struct run *find_free_slot(const struct alert_runner *r)
{
	for (size_t i = 0; i < RUNS_MAX; i++)
		if (r->runs[i].pid == 0)
			return (struct run *)&r->runs[i];
	return NULL;
}

bool alert_runner_has_room(const struct alert_runner *r)
{
	return find_free_slot(r) != NULL;
}

static void start_watchers(struct run *r)
{
	struct ev_loop *loop = r->runner->loop;

	ev_child_init(&r->child, on_end, r->pid, 0);
	ev_io_init(&r->readable, on_readable, r->output, EV_READ);
	ev_timer_init(&r->timeout, on_timeout, (double)r->runner->timeout_s, 0.);
	r->child.data = r->readable.data = r->timeout.data = r;
	ev_child_start(loop, &r->child);
	ev_io_start(loop, &r->readable);
	ev_timer_start(loop, &r->timeout);
}

bool alert_runner_start(struct alert_runner *runner, uint32_t number, const char *path,
			char *const *argv, char *const *env)
{
	struct run *r = find_free_slot(runner);
	int fds[2];

	if (!port_pipe(fds))
		return false;
	*r = (struct run){.runner = runner, .number = number, .output = fds[0]};
	r->pid = process_start(path, argv, env, -1, fds[1]);
	close(fds[1]);
	if (r->pid > 0) {
		fcntl(fds[0], F_SETFL, O_NONBLOCK);
		start_watchers(r);
		return true;
	}
	r->pid = 0;
	close(fds[0]);
	return false;
}

static size_t reap(struct alert_runner *r)
{
	size_t running = 0;

	for (size_t i = 0; i < RUNS_MAX; i++)
		if (r->runs[i].pid != 0 && waitpid(r->runs[i].pid, NULL, WNOHANG) != 0)
			release(&r->runs[i]);
		else
			running += r->runs[i].pid != 0;
	return running;
}

void alert_runner_free(struct alert_runner *r)
{
	int64_t deadline_ms = clock_mono_ms() + SHUTDOWN_WAIT_MS;

	if (!r)
		return;
	while (reap(r) > 0 && clock_mono_ms() < deadline_ms)
		poll(NULL, 0, 10);
	for (size_t i = 0; i < RUNS_MAX; i++) {
		if (r->runs[i].pid == 0)
			continue;
		kill(-r->runs[i].pid, SIGKILL);
		waitpid(r->runs[i].pid, NULL, 0);
		release(&r->runs[i]);
	}
	free(r);
}

/* --- the environment -------------------------------------------------------------------------- */

/* Sanitizes the value again, because a mail or chat program may interpret control characters. */
static void add_alert_variable(char ***env, const char *name, const char *value)
{
	char clean[SENTENCE_BYTES];
	struct buf text = BUF_INIT;

	text_clean(clean, sizeof(clean), value, strlen(value));
	buf_addf(&text, "REDOUBT_ALERT_%s=%s", name, clean);
	*env = child_env_add(*env, buf_str(&text));
	buf_free(&text);
}

char **alert_env_new(const struct alert_message *message, int64_t since_wall_ms,
		     const struct options *o)
{
	char **env = child_env_new(o);
	char since[CLOCK_ISO_BYTES] = "";

	if (since_wall_ms != 0)
		clock_format_iso(since_wall_ms, since);
	add_alert_variable(&env, "ID", alert_kind_name(message->kind));
	add_alert_variable(&env, "PROBLEM", message->problem ? message->problem : "");
	add_alert_variable(&env, "STATE", message->resolved ? "resolved" : "firing");
	add_alert_variable(&env, "SEVERITY", health_name(message->health));
	add_alert_variable(&env, "DEPLOYMENT", message->deployment);
	add_alert_variable(&env, "SUBJECT", message->subject);
	add_alert_variable(&env, "ADDRESS", message->addr);
	add_alert_variable(&env, "TEXT", message->text);
	add_alert_variable(&env, "TODO", message->todo);
	add_alert_variable(&env, "SINCE", since);
	add_alert_variable(&env, "HELD_BACK", message->held);
	return env;
}
