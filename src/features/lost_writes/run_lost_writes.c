/* Implements --lost-writes and --give-back, which talk to the same user's running redoubt
 * processes. They do not connect to any Redis server. */
#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "app/output/wait_notice.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/cli/run_confirm.h"
#include "app/cli/run_output.h"
#include "features/lost_writes/control_socket.h"
#include "features/lost_writes/lost_writes.h"
#include "io/net/local_socket.h"

#define PATH_MAX_BYTES   4096
#define POLL_MS          100 /* a signal that comes just before poll is noticed this much later */
#define LIST_TIMEOUT_MS  5000
#define WRITES_NOT_FOUND (-1) /* the queried redoubt process does not have the writes */
#define KEEPS_NO_WRITES  (-2)

static volatile sig_atomic_t signals, last_signal;

static void on_signal(int number)
{
	last_signal = number;
	signals++;
}

/* Lets signals interrupt a call that waits (no SA_RESTART), so that a give-back can be stopped. */
static void install_signal_handlers(void)
{
	static const int numbers[] = {SIGINT, SIGTERM, SIGHUP};
	struct sigaction action = {.sa_handler = on_signal};

	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		sigaction(numbers[i], &action, NULL);
	signal(SIGPIPE, SIG_IGN);
}

static int print_result(const struct options *o, int status, const char *why)
{
	char name[NAME_BYTES];
	struct buf out = BUF_INIT;

	text_clean(name, sizeof(name), o->give_back ? o->give_back : "",
		   o->give_back ? strlen(o->give_back) : 0);
	run_line_format(&(struct run_line){.event = RUN_END,
					   .mono_ms = clock_mono_ms(),
					   .deployment = "",
					   .subject = name,
					   .addr = "",
					   .detail = why,
					   .status = status},
			o->format, &out);
	fputs(buf_str(&out), stdout);
	buf_free(&out);
	return status;
}

/* --- a request to one redoubt process --------------------------------------------------------- */

/* True if nobody has accepted the risk of applying the writes, or will see it at a prompt. */
static bool lacks_choice(const struct options *o)
{
	return o->yes && !o->anyway && !o->save;
}

static bool prompt_confirmation(const struct options *o, const char *name)
{
	char line[NAME_BYTES + 2] = "";

	if (o->yes)
		return true;
	fprintf(stderr, "Type %s to go ahead, Ctrl-C cancels: ", name);
	if (!fgets(line, sizeof(line), stdin))
		return false;
	line[strcspn(line, "\r\n")] = '\0';
	return strcmp(line, name) == 0;
}

struct control_session {
	const struct options *options;
	int fd;
	struct buf in;
	bool confirmed, stop_sent, is_over;
	int status;
};

static void finish_session(struct control_session *c, int status)
{
	c->is_over = true;
	c->status = status;
}

static void handle_prompt(struct control_session *c, const char *name)
{
	const struct options *o = c->options;

	if (lacks_choice(o)) {
		finish_session(
		    c, print_result(o, EXIT_REFUSED, "nothing was changed; " CONTROL_NEEDS_CHOICE));
		return;
	}
	c->confirmed = prompt_confirmation(o, name) && signals == 0;
	if (signals > 0)
		finish_session(c, print_result(o, 128 + last_signal, "nothing was given back"));
	else if (!c->confirmed)
		finish_session(c, print_result(o, EXIT_UNCONFIRMED, "the name does not match"));
	else
		dprintf(c->fd, "yes\n");
}

static void handle_line(struct control_session *c, const char *line)
{
	switch ((enum control_line)line[0]) {
	case CONTROL_PRINT:
		fprintf(stdout, "%s\n", line + 1);
		break;
	case CONTROL_DIALOG:
		if (!c->options->yes)
			fprintf(stderr, "%s\n", line + 1);
		break;
	case CONTROL_PROMPT:
		handle_prompt(c, line + 1);
		break;
	case CONTROL_END:
		finish_session(c, (int)strtol(line + 1, NULL, 10));
		break;
	case CONTROL_STATE:
	case CONTROL_REFUSAL:
		break; /* only dashboards get these */
	}
}

static void receive(struct control_session *c)
{
	char data[16384], *newline;
	ssize_t got = read(c->fd, data, sizeof(data));
	size_t used = 0;

	if (got < 0 && errno == EINTR)
		return;
	if (got <= 0) {
		finish_session(c, print_result(c->options, EXIT_UNKNOWN,
					       "redoubt exited, or closed the connection"));
		return;
	}
	buf_add(&c->in, data, (size_t)got);
	while (!c->is_over && (newline = memchr(c->in.data + used, '\n', c->in.len - used))) {
		*newline = '\0';
		handle_line(c, c->in.data + used);
		used = (size_t)(newline - c->in.data) + 1;
	}
	buf_consume(&c->in, used);
	fflush(stdout);
}

/* The first signal asks a running give-back to stop, and waits for its outcome. A second signal, or
 * a signal before the confirmation, exits immediately. */
static void handle_signals(struct control_session *c)
{
	if (signals == 0)
		return;
	if (!c->confirmed)
		finish_session(c,
			       print_result(c->options, 128 + last_signal, "nothing was changed"));
	else if (signals > 1)
		finish_session(c, print_result(c->options, 128 + last_signal,
					       "it stops between two transactions"));
	else if (!c->stop_sent)
		c->stop_sent = dprintf(c->fd, "stop\n") > 0;
}

static int run_request(const struct options *o, int fd, const char *request)
{
	int64_t timeout_ms = o->timeout_ms > 0 ? o->timeout_ms : LIST_TIMEOUT_MS;
	struct wait w = wait_begin(o->give_back ? 0 : timeout_ms);
	struct wait_notices notices = {.out = NULL};
	struct control_session c = {.options = o, .fd = fd};
	struct pollfd waiting = {.fd = fd, .events = POLLIN};

	dprintf(fd, "%s", request); /* a failure shows when the reply is read */
	while (!c.is_over) {
		bool was_confirmed = c.confirmed;

		wait_notices_add(&notices, w,
				 c.confirmed ? "waiting until the writes are given back"
					     : "waiting for the reply of a running redoubt");
		if (poll(&waiting, 1, POLL_MS) > 0)
			receive(&c);
		if (c.confirmed && !was_confirmed)
			w = wait_begin(0);
		if (!c.is_over)
			handle_signals(&c);
		if (!c.is_over && wait_is_over(w))
			finish_session(
			    &c, print_result(o, EXIT_UNKNOWN, "a running redoubt does not answer"));
	}
	wait_notices_close(&notices);
	mem_wipe_free(c.in.data, c.in.cap);
	close(fd);
	return c.status;
}

/* --- querying all redoubt processes ----------------------------------------------------------- */

/* Returns a connection to the next process, or -1. dir may be NULL. */
static int connect_next(DIR *dir, const char *socket_dir)
{
	const struct dirent *entry;
	char path[PATH_MAX_BYTES + 300];
	int fd = -1;

	while (dir && fd < 0 && (entry = readdir(dir))) {
		snprintf(path, sizeof(path), "%s/%s", socket_dir, entry->d_name);
		if (control_socket_name_matches(entry->d_name))
			fd = local_socket_connect(path);
	}
	return fd;
}

/* True if two processes answer the request "master" with different servers. */
static bool masters_differ(const char *socket_dir, const char *request)
{
	DIR *dir = opendir(socket_dir);
	struct pollfd p = {.events = POLLIN};
	char id[ID_BYTES], last[ID_BYTES] = "";
	bool differ = false;

	for (; !differ && (p.fd = connect_next(dir, socket_dir)) >= 0; close(p.fd))
		if (dprintf(p.fd, "%s", request) > 0 && poll(&p, 1, LIST_TIMEOUT_MS) > 0 &&
		    read(p.fd, id, sizeof(id)) == sizeof(id)) {
			differ = last[0] && memcmp(id, last, sizeof(id)) != 0;
			memcpy(last, id, sizeof(id));
		}
	if (dir)
		closedir(dir);
	return differ;
}

/* Queries all running redoubts; for --give-back, only until one has the writes. */
static int query_processes(const struct options *o, const char *socket_dir, const char *request,
			   int *found)
{
	DIR *dir = opendir(socket_dir);
	int fd, status = WRITES_NOT_FOUND, failure = WRITES_NOT_FOUND;

	while (status == WRITES_NOT_FOUND && (fd = connect_next(dir, socket_dir)) >= 0) {
		status = run_request(o, fd, request);
		*found += status >= 0 || (o->give_back && status == WRITES_NOT_FOUND);
		if (status > 0)
			failure = status;
		if (status == KEEPS_NO_WRITES || (!o->give_back && signals == 0))
			status = WRITES_NOT_FOUND;
	}
	if (dir)
		closedir(dir);
	return status == WRITES_NOT_FOUND ? failure : status;
}

static void format_request(const struct options *o, const struct settings *s, const char *verb,
			   struct buf *out)
{
	char target[ENDPOINT_TEXT_BYTES] = "", name[NAME_BYTES] = "", directory[PATH_MAX_BYTES];
	const char *typed = o->give_back ? o->give_back : o->accept_replicas;

	if (s->target_count > 0)
		endpoint_format(&s->targets[0].addr, target);
	if (typed)
		text_clean(name, sizeof(name), typed, strlen(typed));
	buf_reset(out);
	buf_addf(out, "%s\t%s\t%s%s%s", verb, o->format == FORMAT_JSON ? "json" : "text", name,
		 typed ? "\t" : "", target);
	if (o->save && getcwd(directory, sizeof(directory)) && !strchr(directory, '\n'))
		buf_addf(out, "\t%s", directory);
	buf_addch(out, '\n');
}

static const char *verb_of(const struct options *o)
{
	if (!o->give_back)
		return "list";
	if (o->save)
		return "save";
	if (o->dry_run)
		return o->anyway ? "plan-anyway" : "plan";
	return lacks_choice(o) ? "give" : "give-anyway";
}

static int run_for(const struct options *o, const struct settings *s)
{
	char socket_dir[PATH_MAX_BYTES];
	struct buf request = BUF_INIT, err = BUF_INIT;
	bool applies = o->give_back && !o->dry_run && !o->save;
	int found = 0, status;

	if (applies && (o->read_only || s->read_only))
		return print_result(o, EXIT_REFUSED, "read-only: nothing can be given back");
	if (o->give_back && !o->dry_run && !o->yes && !run_can_prompt())
		return print_result(o, EXIT_UNCONFIRMED,
				    "there is no terminal for the prompt: needs --yes");
	install_signal_handlers();
	format_request(o, s, "master", &request);
	if (!local_socket_dir(socket_dir, sizeof(socket_dir), &err)) {
		status = WRITES_NOT_FOUND;
	} else if (o->give_back && s->target_count == 0 &&
		   masters_differ(socket_dir, buf_str(&request))) {
		status = print_result(o, EXIT_REFUSED,
				      "several deployments have this name; add a target, or use "
				      "the old master's address");
	} else {
		format_request(o, s, o->accept_replicas ? "replicas" : verb_of(o), &request);
		status = query_processes(o, socket_dir, buf_str(&request), &found);
	}
	/* Prints who keeps the writes instead. */
	if (status == WRITES_NOT_FOUND && found > 0 && o->give_back) {
		format_request(o, s, "locate", &request);
		if (query_processes(o, socket_dir, buf_str(&request), &found) == EXIT_REFUSED)
			status = EXIT_REFUSED;
	}
	/* Only a person may dismiss a loss, so --yes does not. */
	if (status == WRITES_NOT_FOUND && found > 0 && applies && !o->yes) {
		format_request(o, s, "dismiss", &request);
		status = query_processes(o, socket_dir, buf_str(&request), &found);
	}
	buf_free(&request);
	buf_free(&err);
	/* A list that was not printed must not look like an empty one. */
	if ((o->lost_writes || o->dry_run) && ferror(stdout))
		return output_failed("the list", EIO);
	if (status != WRITES_NOT_FOUND)
		return status;
	if (found == 0) {
		fprintf(stderr, "redoubt: no redoubt runs for this user that %s\n",
			o->accept_replicas ? "watches this master" : "could have kept any");
		return EXIT_UNREACHED;
	}
	return o->give_back ? print_result(o, EXIT_REFUSED, "none of its writes are kept") : 0;
}

int run_lost_writes(const struct options *o)
{
	size_t cursor = 0;
	const struct settings *s = options_next_deployment(o, &cursor);
	int status = 0;

	if (!o->selects_by_name)
		return run_for(o, &o->cli);
	if (o->give_back && options_next_deployment(o, &cursor))
		return print_result(o, EXIT_REFUSED, "select only one deployment");
	for (; s && signals == 0; s = options_next_deployment(o, &cursor)) {
		int own = run_for(o, s);

		status = status != 0 ? status : own;
	}
	return status;
}
