/* Reads commands from stdin, one per line:
 *
 *   wait SECONDS             delays the next command
 *   fail TARGET              the servers crash
 *   hang TARGET              the servers keep their connections, but do not reply
 *   back TARGET              the servers restart or resume
 *   move FIRST-LAST SHARD    migrates these slots, one at a time
 *   sent                     prints "sent N M": the bytes of all replies, and the number of commands
 *
 * TARGET: rack N, node N, node N-M, or master N (group N's current master). All count from 0. */
#include "config.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "answers.h"
#include "base/clock.h"
#include "world.h"

static struct buf unread;
static ev_io input;
static ev_timer pause_timer;

static void server_lost(struct server *s, bool hangs)
{
	if (s->down_since_ms != 0)
		return;
	s->down_since_ms = clock_mono_ms();
	s->hangs = hangs;
	if (hangs)
		server_pause(s, true);
	else
		server_close(s);
	(s->world->is_cluster ? cluster_lost : sentinel_lost)(s);
}

static void server_back(struct server *s)
{
	if (s->down_since_ms == 0)
		return;
	s->down_since_ms = 0;
	if (s->hangs) {
		server_pause(s, false);
	} else {
		server_new_process(s);
		if (!server_listen(s))
			fprintf(stderr, "sim: %s:%d: taken\n", s->host, s->port);
	}
	(s->world->is_cluster ? cluster_found : sentinel_found)(s);
}

static void change(struct server *s, const char *verb)
{
	if (strcmp(verb, "back") == 0)
		server_back(s);
	else
		server_lost(s, strcmp(verb, "hang") == 0);
}

static bool change_all(struct world *w, const char *verb, const char *target, unsigned first,
		       unsigned last)
{
	if (strcmp(target, "master") == 0 && first < w->group_count) {
		change(w->groups[first].master, verb);
		return true;
	}
	for (unsigned i = 0; i < w->server_count; i++) {
		unsigned at = strcmp(target, "rack") == 0 ? w->servers[i].rack : i;

		if (at >= first && at <= last)
			change(&w->servers[i], verb);
	}
	return strcmp(target, "rack") == 0 || strcmp(target, "node") == 0;
}

static bool start_migration(struct world *w, unsigned first, unsigned last, unsigned to)
{
	if (!w->is_cluster || first > last || last >= SIM_SLOTS || to >= w->group_count)
		return false;
	cluster_migrate(w, first, last, w->groups[to].master);
	return true;
}

/* "7-9", or "7" which is "7-7" */
static bool read_range(const char *text, unsigned *first, unsigned *last)
{
	char *end;

	*first = *last = (unsigned)strtoul(text, &end, 10);
	if (end != text && *end == '-')
		*last = (unsigned)strtoul(end + 1, &end, 10);
	return end != text && *end == '\0';
}

static bool run_command(struct world *w, const char *line)
{
	char verb[16] = "", what[32] = "", which[32] = "";
	int words = sscanf(line, "%15s %31s %31s", verb, what, which);
	unsigned first, last;

	if (words < 1 || verb[0] == '#')
		return true;
	if (strcmp(verb, "wait") == 0 && words == 2) {
		ev_timer_set(&pause_timer, strtod(what, NULL), 0.);
		ev_timer_start(w->loop, &pause_timer);
		return true;
	}
	if (strcmp(verb, "sent") == 0 && words == 1) {
		printf("sent %lld %lld\n", (long long)clients_sent(),
		       (long long)clients_commands());
		return fflush(stdout) == 0;
	}
	if (strcmp(verb, "move") == 0 && words == 3)
		return read_range(what, &first, &last) &&
		       start_migration(w, first, last, (unsigned)strtoul(which, NULL, 10));
	if (words == 3 &&
	    (strcmp(verb, "fail") == 0 || strcmp(verb, "hang") == 0 || strcmp(verb, "back") == 0))
		return read_range(which, &first, &last) && change_all(w, verb, what, first, last);
	return false;
}

static void run_lines(struct world *w)
{
	char *newline;

	while (!ev_is_active(&pause_timer) && unread.len > 0 &&
	       (newline = memchr(unread.data, '\n', unread.len))) {
		*newline = '\0';
		if (!run_command(w, unread.data))
			fprintf(stderr, "sim: not understood: %s\n", unread.data);
		buf_consume(&unread, (size_t)(newline - unread.data) + 1);
	}
}

static void on_pause_over(struct ev_loop *loop, ev_timer *timer, int events)
{
	(void)loop;
	(void)events;
	run_lines(timer->data);
}

static void on_input(struct ev_loop *loop, ev_io *io, int events)
{
	char bytes[4096];
	ssize_t n = read(io->fd, bytes, sizeof(bytes));

	(void)events;
	if (n <= 0) {
		ev_io_stop(loop, io);
		return;
	}
	buf_add(&unread, bytes, (size_t)n);
	run_lines(io->data);
}

void script_start(struct world *w)
{
	ev_init(&pause_timer, on_pause_over);
	ev_io_init(&input, on_input, STDIN_FILENO, EV_READ);
	pause_timer.data = input.data = w;
	ev_io_start(w->loop, &input);
}
