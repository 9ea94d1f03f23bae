/* Background jobs and the event loop take turns. Only the loop starts and kills commands, because
 * it reaps all children. */
#include "features/server_logs/log_fetch.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/process.h"
#include "base/text.h"
#include "features/server_logs/apply_logs.h"
#include "features/server_logs/log_reader.h"

/* --- log-command ------------------------------------------------------------------------------ */

#define FIRST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789:"

static const char *const placeholders[] = {"{host}", "{port}", "{name}"};
#define PLACEHOLDER_COUNT (sizeof(placeholders) / sizeof(placeholders[0]))

static bool is_plain(const char *value)
{
	return strspn(value, FIRST_CHARACTERS) > 0 && !value[strspn(value, FIRST_CHARACTERS "._-")];
}

static bool expand_word(char **word, const char *const values[static PLACEHOLDER_COUNT])
{
	struct buf out = BUF_INIT;
	bool ok = true;

	for (const char *s = *word; *s;) {
		size_t i = 0;

		while (i < PLACEHOLDER_COUNT &&
		       strncmp(s, placeholders[i], strlen(placeholders[i])) != 0)
			i++;
		if (i == PLACEHOLDER_COUNT) {
			buf_addch(&out, *s++);
			continue;
		}
		ok = ok && is_plain(values[i]);
		buf_addstr(&out, values[i]);
		s += strlen(placeholders[i]);
	}
	mem_replace(word, buf_str(&out));
	buf_free(&out);
	return ok;
}

bool log_command_expand(const char *command, const struct endpoint *addr, const char *name,
			struct argv_list *out)
{
	char port[NUMBER_BYTES];
	const char *const values[] = {addr->host, port, name};
	struct buf err = BUF_INIT;
	bool ok = argv_split(command, out, &err) && out->count > 0;

	number_format(port, addr->port);
	for (size_t i = 1; ok && i < out->count; i++)
		ok = expand_word(&out->argv[i], values);
	if (!ok)
		argv_free(out);
	buf_free(&err);
	return ok;
}

/* --- fetching --------------------------------------------------------------------------------- */

#define BATCH_SIZE 16
#define SILENCE_MS 15000 /* one of the hosts is often down */
#define BATCH_MS   60000
#define CANCEL_MS  200

struct log_command {
	char *name;
	struct argv_list words;
	ev_child child;
	int output; /* -1: closed */
	int status;
	bool has_timed_out;
	const char *reason; /* see struct log_source */
	struct buf error;   /* about its output */
};

struct log_fetch {
	struct ev_loop *loop;
	struct background_job *job;
	struct server_logs *logs;
	struct model *logged;
	struct argv_list files;
	char **env, program[PATH_MAX];
	struct log_command commands[LOG_COMMANDS_MAX];
	size_t count, first, end; /* the running batch is from first to end */
	struct buf error;
	log_fetch_done *done;
	void *owner;
};

struct log_fetch *log_fetch_new(struct ev_loop *loop, struct server_logs *logs, char **env)
{
	struct log_fetch *f = mem_alloc(sizeof(*f));

	f->loop = loop;
	f->logs = logs;
	f->env = env;
	return f;
}

void log_fetch_add_file(struct log_fetch *f, const char *path)
{
	argv_add(&f->files, path);
}

void log_fetch_fail(struct log_fetch *f, const char *name, const char *why)
{
	if (f->error.len == 0)
		buf_addf(&f->error, "%s: %s", name, why);
}

static bool has_command(const struct log_fetch *f, const struct argv_list *words)
{
	for (const struct log_command *c = f->commands; c < f->commands + f->count; c++) {
		bool is_same = c->words.count == words->count;

		for (size_t i = 0; is_same && i < words->count; i++)
			is_same = strcmp(c->words.argv[i], words->argv[i]) == 0;
		if (is_same)
			return true;
	}
	return false;
}

void log_fetch_add_command(struct log_fetch *f, const char *name, struct argv_list words)
{
	if (f->count == LOG_COMMANDS_MAX)
		log_fetch_fail(f, name, "too many servers");
	if (f->count == LOG_COMMANDS_MAX || has_command(f, &words))
		argv_free(&words);
	else
		f->commands[f->count++] =
		    (struct log_command){.name = mem_strdup(name), .words = words, .output = -1};
}

/* --- in the background ------------------------------------------------------------------------ */

/* An empty log is no failure here: the server may have been quiet. */
static void read_files(void *data)
{
	struct log_fetch *f = data;
	const char *program = f->count > 0 ? f->commands[0].words.argv[0] : NULL;

	for (size_t i = 0; i < f->files.count; i++) {
		struct buf err = BUF_INIT;
		size_t first = f->logs->source_count;

		if (!log_read_path(f->logs, f->files.argv[i], &err) && f->error.len == 0 &&
		    (first == f->logs->source_count || !f->logs->sources[first].is_empty))
			buf_add(&f->error, err.data, strcspn(err.data, "\n"));
		buf_free(&err);
	}
	if (program && !process_find(&program, 1, f->program, sizeof(f->program))) {
		log_fetch_fail(f, program, strerror(errno));
		f->end = f->count;
	}
}

static void read_batch(void *data)
{
	struct log_fetch *f = data;
	struct log_command *batch = f->commands + f->first;
	struct log_reader *readers[BATCH_SIZE];
	struct pollfd fds[BATCH_SIZE];
	size_t count = f->end - f->first, open_count = 0, source = f->logs->source_count;
	int64_t deadline_ms = clock_mono_ms() + BATCH_MS;

	for (size_t i = 0; i < count; i++) {
		readers[i] = log_reader_new(f->logs, batch[i].name, clock_wall_ms());
		fds[i] = (struct pollfd){.fd = batch[i].output, .events = POLLIN};
		open_count += fds[i].fd >= 0;
	}
	while (open_count > 0 && clock_mono_ms() < deadline_ms && poll(fds, count, SILENCE_MS) > 0)
		for (size_t i = 0; i < count; i++)
			if (fds[i].revents && !log_reader_read(readers[i], fds[i].fd)) {
				fds[i].fd = -1;
				open_count--;
			}
	for (size_t i = 0; i < count; i++) {
		batch[i].has_timed_out = fds[i].fd >= 0;
		if (!log_reader_end(readers[i], &batch[i].error) &&
		    f->logs->sources[source + i].is_empty)
			buf_reset(&batch[i].error);
		batch[i].reason = f->logs->sources[source + i].reason;
		if (batch[i].output >= 0)
			close(batch[i].output);
	}
}

static void build_model(void *data)
{
	struct log_fetch *f = data;

	f->logged = model_from_logs(f->logs);
}

/* --- in the loop ------------------------------------------------------------------------------ */

static void on_child(struct ev_loop *loop, ev_child *w, int events)
{
	struct log_command *c = w->data;

	(void)events;
	c->status = w->rstatus;
	ev_child_stop(loop, w);
}

static void start_command(struct log_fetch *f, struct log_command *c)
{
	int fds[2];
	pid_t pid;

	if (pipe(fds) != 0) {
		log_fetch_fail(f, c->name, strerror(errno));
		return;
	}
	fcntl(fds[0], F_SETFD, FD_CLOEXEC);
	c->output = fds[0];
	pid = process_start(f->program, c->words.argv, f->env, -1, fds[1]);
	if (pid > 0) {
		ev_child_init(&c->child, on_child, pid, 0);
		c->child.data = c;
		ev_child_start(f->loop, &c->child);
	} else {
		log_fetch_fail(f, c->name, strerror(errno));
	}
	close(fds[1]);
}

static void kill_command(struct log_fetch *f, struct log_command *c)
{
	if (ev_is_active(&c->child) && !ev_is_pending(&c->child))
		kill(-c->child.pid, SIGKILL);
	ev_child_stop(f->loop, &c->child);
}

/* Only well-known errors of a failed command are shown, because they are mixed with the log. */
static void finish(void *data)
{
	struct log_fetch *f = data;
	char why[128];

	f->job = NULL;
	for (const struct log_command *c = f->commands; c < f->commands + f->count; c++) {
		text_format(why, sizeof(why), "the command failed with status %d",
			    WIFEXITED(c->status) ? WEXITSTATUS(c->status)
						 : 128 + WTERMSIG(c->status));
		text_append(why, sizeof(why), ": %s",
			    c->reason ? c->reason : "run it in a shell to see why");
		if (c->has_timed_out || c->status != 0)
			log_fetch_fail(f, c->name,
				       c->has_timed_out ? "the command timed out" : why);
		if (f->error.len == 0)
			buf_addstr(&f->error, buf_str(&c->error));
	}
	f->done(f->logged, f->logs, buf_str(&f->error), f->owner);
}

static void start_batch(void *data)
{
	struct log_fetch *f = data;

	for (; f->first < f->end; f->first++)
		if (f->commands[f->first].has_timed_out)
			kill_command(f, &f->commands[f->first]);
	while (f->end < f->count && f->end < f->first + BATCH_SIZE)
		start_command(f, &f->commands[f->end++]);
	if (f->first < f->end)
		f->job = background_job_start(f->loop, read_batch, start_batch, f);
	else
		f->job = background_job_start(f->loop, build_model, finish, f);
}

void log_fetch_start(struct log_fetch *f, log_fetch_done *done, void *owner)
{
	f->done = done;
	f->owner = owner;
	f->job = background_job_start(f->loop, read_files, start_batch, f);
}

static void release(void *data)
{
	struct log_fetch *f = data;

	for (struct log_command *c = f->commands; c < f->commands + f->count; c++) {
		free(c->name);
		argv_free(&c->words);
		buf_free(&c->error);
	}
	argv_free(&f->files);
	buf_free(&f->error);
	model_free(f->logged);
	server_logs_free(f->logs);
	free(f);
}

void log_fetch_free(struct log_fetch *f)
{
	if (!f)
		return;
	for (size_t i = 0; i < f->count; i++)
		kill_command(f, &f->commands[i]);
	if (f->job)
		background_job_cancel(f->job, CANCEL_MS, release);
	else
		release(f);
}
