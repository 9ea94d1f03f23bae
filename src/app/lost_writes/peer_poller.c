#include "config.h"

#include "app/lost_writes/peer_poller.h"

#include <dirent.h>
#include <errno.h>
#include <ev.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/lost_writes/control_socket.h"
#include "model/lost_writes/lost_writes.h"
#include "app/lost_writes/peer_writes.h"
#include "io/net/local_socket.h"

#define FIRST_MS       2000 /* the model knows the masters by then */
#define AGAIN_MS       10000
#define PATIENCE_MS    3000
#define NEIGHBOURS_MAX 16
#define ANSWER_BYTES   (256 * 1024)

struct neighbour {
	struct peer_poller *all;
	char door[CONTROL_SOCKET_NAME_BYTES];
	int fd;
	ev_io readable;
	struct buf in;
};

struct scan_result {
	char door[CONTROL_SOCKET_NAME_BYTES];
	int fd; /* -1: the redoubt may run, but cannot be reached now */
};

/* A background job lists the sockets and connects to them, because their directory may be on a slow disk. */
struct scan {
	struct peer_poller *all; /* not for the job's thread */
	bool is_listed;
	struct scan_result *items;
	size_t count, cap, connected;
};

struct peer_poller {
	struct app *app;
	struct background_job *job;             /* NULL: no scan runs */
	struct neighbour *open[NEIGHBOURS_MAX]; /* those that have not answered yet */
	size_t count;
	uint32_t round;
	int64_t next_ms, asked_ms;
	bool have_answered;
};

/* --- answers ------------------------------------------------------------------------------------- */

static int64_t number_of(const json_t *o, const char *name)
{
	const json_t *value = json_object_get(o, name);
	int64_t number = json_is_integer(value) ? json_integer_value(value) : 0;

	return number > 0 ? number : 0;
}

static void take_text(const json_t *o, const char *name, char *out, size_t size)
{
	const char *text = json_string_value(json_object_get(o, name));

	text_clean(out, size, text ? text : "", text ? strlen(text) : 0);
}

static bool take_endpoint(const json_t *o, const char *name, struct endpoint *out)
{
	char text[ENDPOINT_TEXT_BYTES];

	take_text(o, name, text, sizeof(text));
	return endpoint_parse(out, text, 0);
}

static bool take_state(const json_t *o, enum lost_writes_state *out)
{
	char name[16];

	take_text(o, "state", name, sizeof(name));
	for (int state = LOST_WRITES_NONE; state <= LOST_WRITES_DISMISSED; state++)
		if (strcmp(lost_writes_state_name((enum lost_writes_state)state), name) == 0) {
			*out = (enum lost_writes_state)state;
			return true;
		}
	return false;
}

static void take_line(const struct neighbour *n, const char *line)
{
	json_t *o = json_loads(line, 0, NULL);
	struct peer_writes_report r = {.door = n->door,
				       .round = n->all->round,
				       .facts = {.parting = number_of(o, "parting"),
						 .writes = number_of(o, "writes"),
						 .bytes = number_of(o, "bytes"),
						 .left = number_of(o, "left"),
						 .lost_bytes = number_of(o, "lost_bytes"),
						 .since_ms = number_of(o, "since_ms"),
						 .until_ms = number_of(o, "until_ms")}};

	r.facts.lost_at_least = json_is_true(json_object_get(o, "lost_at_least"));
	take_text(o, "name", r.name, sizeof(r.name));
	take_text(o, "reason", r.facts.why, sizeof(r.facts.why));
	if (r.facts.parting != 0 && take_state(o, &r.facts.state) &&
	    take_endpoint(o, "old_master", &r.old_master) &&
	    take_endpoint(o, "new_master", &r.new_master))
		peer_writes_handle_report(n->all->app, &r);
	json_decref(o);
}

/* Takes the whole lines that have come. True: that was the end of the answer. */
static bool take_lines(struct neighbour *n)
{
	bool over = false;
	char *end;

	while (!over && n->in.len > 0 && (end = memchr(n->in.data, '\n', n->in.len))) {
		*end = '\0';
		over = n->in.data[0] == CONTROL_END;
		if (n->in.data[0] == CONTROL_PRINT)
			take_line(n, n->in.data + 1);
		buf_consume(&n->in, (size_t)(end - n->in.data) + 1);
	}
	return over;
}

/* --- one round ----------------------------------------------------------------------------------- */

static void hang_up(struct neighbour *n)
{
	ev_io_stop(n->all->app->loop, &n->readable);
	close(n->fd);
	buf_free(&n->in);
	free(n);
}

static void leave(struct neighbour *n)
{
	struct peer_poller *all = n->all;

	for (size_t i = 0; i < all->count; i++)
		if (all->open[i] == n) {
			all->open[i] = all->open[--all->count];
			break;
		}
	hang_up(n);
}

static void on_readable(struct ev_loop *loop, ev_io *w, int events)
{
	struct neighbour *n = w->data;
	char data[4096];
	ssize_t got = read(n->fd, data, sizeof(data));

	(void)loop;
	(void)events;
	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (got > 0)
		buf_add(&n->in, data, (size_t)got);
	if (got <= 0) /* it had no room for one more */
		peer_writes_handle_timeout(n->all->app, n->door, n->all->round);
	if (got <= 0 || take_lines(n) || n->in.len > ANSWER_BYTES)
		leave(n);
}

static void ask(struct peer_poller *all, const char *door, int fd)
{
	static const char request[] = "known\n";
	struct neighbour *n;

	if (fd < 0) {
		peer_writes_handle_timeout(all->app, door, all->round);
		return;
	}
	n = mem_alloc(sizeof(*n));
	n->all = all;
	n->fd = fd;
	snprintf(n->door, sizeof(n->door), "%.*s", CONTROL_SOCKET_NAME_BYTES - 1, door);
	ev_io_init(&n->readable, on_readable, fd, EV_READ);
	n->readable.data = n;
	all->open[all->count++] = n;
	if (fcntl(fd, F_SETFL, O_NONBLOCK) != 0 ||
	    write(fd, request, sizeof(request) - 1) != sizeof(request) - 1) {
		peer_writes_handle_timeout(all->app, door, all->round);
		leave(n);
		return;
	}
	ev_io_start(all->app->loop, &n->readable);
}

static void connect_to(struct scan *s, const char *folder, const char *door)
{
	char path[4096 + 300];
	struct scan_result c;

	snprintf(path, sizeof(path), "%s/%s", folder, door);
	errno = 0;
	c.fd = s->connected < NEIGHBOURS_MAX ? local_socket_connect(path) : -1;
	/* Any other error may pass, and the redoubt may run. */
	if (c.fd < 0 && (errno == ECONNREFUSED || errno == ENOENT))
		return;
	text_format(c.door, sizeof(c.door), "%s", door);
	s->connected += c.fd >= 0;
	s->items = mem_grow(s->items, &s->cap, s->count + 1, sizeof(*s->items));
	s->items[s->count++] = c;
}

static void connect_all(void *data)
{
	struct scan *s = data;
	struct buf err = BUF_INIT;
	char folder[4096], own[CONTROL_SOCKET_NAME_BYTES];
	const struct dirent *entry;
	DIR *dir = local_socket_dir(folder, sizeof(folder), &err) ? opendir(folder) : NULL;

	snprintf(own, sizeof(own), CONTROL_SOCKET_PREFIX "%ld" CONTROL_SOCKET_SUFFIX,
		 (long)getpid());
	while (dir && (entry = readdir(dir)))
		if (control_socket_name_matches(entry->d_name) &&
		    strlen(entry->d_name) < CONTROL_SOCKET_NAME_BYTES &&
		    strcmp(entry->d_name, own) != 0)
			connect_to(s, folder, entry->d_name);
	s->is_listed = dir != NULL;
	if (dir)
		closedir(dir);
	buf_free(&err);
}

static void free_scan(void *data)
{
	struct scan *s = data;

	for (size_t i = 0; i < s->count; i++)
		if (s->items[i].fd >= 0)
			close(s->items[i].fd);
	free(s->items);
	free(s);
}

static void ask_all(void *data)
{
	struct scan *s = data;
	struct peer_poller *all = s->all;

	all->job = NULL;
	all->round++;
	all->asked_ms = s->is_listed ? clock_mono_ms() : 0;
	for (size_t i = 0; i < s->count; i++)
		ask(all, s->items[i].door, s->items[i].fd);
	s->count = 0;
	free_scan(s);
}

void peer_poller_tick(struct peer_poller *all)
{
	int64_t now_ms = clock_mono_ms();

	if (!all)
		return;
	if (!all->job && all->asked_ms == 0 && now_ms >= all->next_ms) {
		struct scan *s = mem_alloc(sizeof(*s));

		s->all = all;
		all->next_ms = now_ms + AGAIN_MS;
		all->job = background_job_start(all->app->loop, connect_all, ask_all, s);
	}
	while (all->count > 0 && now_ms - all->asked_ms > PATIENCE_MS) {
		struct neighbour *n = all->open[--all->count];

		peer_writes_handle_timeout(all->app, n->door, all->round);
		hang_up(n);
	}
	if (all->asked_ms != 0 && all->count == 0) {
		all->asked_ms = 0;
		all->have_answered = true;
		peer_writes_end_round(all->app, all->round);
	}
}

/* --- life ---------------------------------------------------------------------------------------- */

bool peer_poller_all_replied(const struct peer_poller *all)
{
	return all && all->have_answered;
}

struct peer_poller *peer_poller_new(struct app *app)
{
	struct peer_poller *all = mem_alloc(sizeof(*all));

	all->app = app;
	all->next_ms = clock_mono_ms() + FIRST_MS;
	return all;
}

void peer_poller_free(struct peer_poller *all)
{
	if (!all)
		return;
	background_job_cancel(all->job, 0, free_scan);
	while (all->count > 0)
		hang_up(all->open[--all->count]);
	free(all);
}
