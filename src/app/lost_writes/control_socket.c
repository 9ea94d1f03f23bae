#include "config.h"

#include "app/lost_writes/control_socket.h"

#include <errno.h>
#include <ev.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/cli/run_output.h"
#include "config/target.h"
#include "app/lost_writes/give_back.h"
#include "app/lost_writes/write_list.h"
#include "app/lost_writes/write_store.h"
#include "io/net/local_socket.h"

#define VISITORS_MAX 8
#define WORDS_MAX    5
#define ROWS_BYTES                                                                                 \
	(64 * 1024) /* of the list of keys, added whenever the client has read the rest */
#define IDLE_MS (6 * 60 * 1000)
#define STEP_MS 1000

enum request { REQUEST_GIVE, REQUEST_DISMISS, REQUEST_SAVE, REQUEST_PLAN };

struct visitor {
	enum request request;
	bool is_listing;
	size_t next_row; /* of the plan */
	struct control_socket *door;
	int fd;
	ev_io readable, writable;
	struct buf in, out;
	enum output_format format;
	char name[NAME_BYTES];
	uint32_t set_id;       /* the set that it gives back; 0: none */
	enum give_stage stage; /* last one that it was told */
	size_t told_given;
	int64_t heard_ms, told_ms;
	bool ends; /* closes when all is written */
};

struct control_socket {
	struct app *app;
	int fd;
	char path[4096];
	ev_io guest;
	struct visitor *visitors[VISITORS_MAX];
};

bool control_socket_name_matches(const char *name)
{
	size_t len = strlen(name), end_len = strlen(CONTROL_SOCKET_SUFFIX);

	return strncmp(name, CONTROL_SOCKET_PREFIX, strlen(CONTROL_SOCKET_PREFIX)) == 0 &&
	       len > end_len && strcmp(name + len - end_len, CONTROL_SOCKET_SUFFIX) == 0;
}

/* --- answers ------------------------------------------------------------------------------------- */

static void say(struct visitor *v, enum control_line kind, const char *text)
{
	buf_addch(&v->out, (char)kind);
	buf_addstr(&v->out, text);
	if (text[0] == '\0' || text[strlen(text) - 1] != '\n')
		buf_addch(&v->out, '\n');
	ev_io_start(v->door->app->loop, &v->writable);
}

static void say_line(struct visitor *v, struct run_line line)
{
	const struct write_set *s = write_store_by_id(v->door->app->write_store, v->set_id);
	const struct deployment *d =
	    s ? model_deployment(v->door->app->model, s->parting.deployment_id) : NULL;
	struct buf out = BUF_INIT;

	line.mono_ms = clock_mono_ms();
	line.subject = v->name;
	line.deployment = d ? d->name : "";
	if (!line.addr)
		line.addr = "";
	run_line_format(&line, v->format, &out);
	say(v, CONTROL_PRINT, buf_str(&out));
	buf_free(&out);
}

static void end(struct visitor *v, int status, const char *why)
{
	char number[16];

	say_line(v, (struct run_line){.event = RUN_END, .detail = why, .status = status});
	snprintf(number, sizeof(number), "%d", status);
	say(v, CONTROL_END, number);
	v->set_id = 0;
	v->ends = true;
}

/* --- giving back --------------------------------------------------------------------------------- */

static struct give_back *giving(const struct visitor *v)
{
	struct give_back *g = v->door->app->give_back;

	return g && v->set_id != 0 && g->set_id == v->set_id ? g : NULL;
}

static void ask(struct visitor *v, const struct give_back *g)
{
	struct sheet *s = mem_alloc(sizeof(*s));
	char line[SENTENCE_BYTES];

	give_back_fill_dialog(v->door->app, s);
	give_back_add_keys(g, s);
	say(v, CONTROL_DIALOG, s->title);
	for (size_t i = 0; i < s->line_count; i++) {
		text_format(line, sizeof(line), "%-2s %-13s %s",
			    s->lines[i].health >= HEALTH_WARNING ? "!" : "", s->lines[i].label,
			    s->lines[i].text);
		say(v, CONTROL_DIALOG, line);
	}
	say(v, CONTROL_PROMPT, g->name);
	mem_wipe_free(s, sizeof(*s));
}

static int status_of(const struct give_back *g)
{
	if (g->stage == GIVE_BLOCKED || (g->stage == GIVE_PLANNED && g->planned == 0))
		return EXIT_REFUSED;
	if (g->stage == GIVE_DONE || g->stage == GIVE_PLANNED)
		return give_back_remaining(g) > 0 ? EXIT_PARTLY : 0;
	return g->given > 0 ? EXIT_PARTLY : EXIT_UNCHANGED;
}

static void conclude(struct visitor *v, const struct give_back *g)
{
	struct buf text = BUF_INIT;

	if (g->stage != GIVE_PLANNED)
		buf_addstr(&text, buf_str(&g->outcome));
	else if (v->request == REQUEST_PLAN)
		buf_addf(&text,
			 "dry run: %zu writes would be given back, %zu left for the operator",
			 g->planned, give_back_remaining(g));
	else
		buf_addstr(&text,
			   "none of the writes can be given back; --save writes them to a file");
	if (g->plan && g->plan->totals.left_keys[REASON_UNPROVEN] > 0 && g->unproven[0])
		buf_addf(&text, " (the new master's changes are not known: %s)", g->unproven);
	end(v, status_of(g), buf_str(&text));
	give_back_close(v->door->app); /* the give-back was opened for this visitor */
	buf_free(&text);
}

/* A dry run lists every key, any other run those that were neither applied nor saved for loading. */
static bool is_listed(const struct visitor *v, const struct give_back *g, size_t row)
{
	enum plan_action action = plan_row_at(g->plan, row).action;

	return v->request == REQUEST_PLAN || action == PLAN_LEAVE ||
	       (action == PLAN_GIVE && g->stage != GIVE_DONE && v->request == REQUEST_GIVE);
}

static void list_keys(struct visitor *v, const struct give_back *g)
{
	struct buf line = BUF_INIT;

	v->is_listing = true;
	for (; g->plan && v->next_row < g->plan->row_count && v->out.len < ROWS_BYTES;
	     v->next_row++) {
		if (!is_listed(v, g, v->next_row))
			continue;
		buf_reset(&line);
		give_back_format_row(g, v->next_row, v->format, &line);
		say(v, CONTROL_PRINT, line.data);
	}
	mem_wipe_free(line.data, line.cap);
	if (!g->plan || v->next_row == g->plan->row_count)
		conclude(v, g);
}

static void offer(struct visitor *v, const struct give_back *g)
{
	if (v->request == REQUEST_PLAN || (v->request == REQUEST_GIVE && g->planned == 0)) {
		list_keys(v, g);
		return;
	}
	give_back_choose(v->door->app, v->request == REQUEST_SAVE ? GIVE_TO_FILE : GIVE_TO_MASTER);
	ask(v, g);
}

static void tell_progress(struct visitor *v, const struct give_back *g)
{
	int64_t now_ms = clock_mono_ms();
	char text[100];

	if (g->given == v->told_given || now_ms - v->told_ms < STEP_MS)
		return;
	v->told_given = g->given;
	v->told_ms = v->heard_ms = now_ms;
	text_format(text, sizeof(text), "%zu of %zu writes given back", g->given, g->planned);
	say_line(v, (struct run_line){.event = RUN_STEP, .detail = text});
}

static void follow(struct visitor *v)
{
	const struct give_back *g = giving(v);
	enum give_stage before = v->stage;

	if (v->set_id == 0 || v->ends)
		return;
	if (!g) {
		end(v, EXIT_UNKNOWN, "another redoubt is handling these writes");
		return;
	}
	v->stage = g->stage;
	if (g->stage == GIVE_RUNS)
		tell_progress(v, g);
	else if (g->stage == GIVE_PLANNED && before != GIVE_PLANNED)
		offer(v, g);
	else if (v->is_listing || (g->stage != GIVE_CHECKING && g->stage != GIVE_PLANNED))
		list_keys(v, g);
}

/* Opens the give-back; or, if no redoubt has the writes any more, has the visitor dismiss their loss. */
static void give(struct visitor *v, enum request request, const char *const *words)
{
	const char *name = words[2], *target = words[3];
	bool dismisses = request == REQUEST_DISMISS;
	struct app *app = v->door->app;
	const struct write_set *s = write_list_find(app, name, target);
	char why[SENTENCE_BYTES];

	text_format(v->name, sizeof(v->name), "%s", name);
	if (!s || (s->kept != NULL) == dismisses || (dismisses && s->facts.writes > 0)) {
		say(v, CONTROL_END, "-1"); /* not here, but another redoubt may have them */
		v->ends = true;
	} else if ((request == REQUEST_GIVE || dismisses) &&
		   app_is_read_only(app, s->parting.deployment_id)) {
		end(v, EXIT_REFUSED, "read-only: nothing can be given back");
	} else if (app->give_back) {
		end(v, EXIT_REFUSED, "somebody else is deciding about kept writes right now");
	} else if (!give_back_open(app, s, why, sizeof(why))) {
		end(v, EXIT_REFUSED, why);
	} else {
		if (words[4][0] == '/')
			app->give_back->directory = mem_strdup(words[4]);
		v->request = request;
		v->set_id = s->id;
		v->stage = GIVE_CHECKING;
		follow(v);
	}
}

/* --- requests ------------------------------------------------------------------------------------ */

static void say_lines(struct visitor *v, const struct buf *out)
{
	for (const char *at = buf_str(out); *at; at += strcspn(at, "\n") + 1) {
		char *line = mem_strdup(at);

		line[strcspn(line, "\n")] = '\0';
		say(v, CONTROL_PRINT, line);
		free(line);
	}
	say(v, CONTROL_END, "0");
	v->ends = true;
}

static void list(struct visitor *v, const char *target)
{
	struct buf out = BUF_INIT;

	write_list_format(v->door->app, target, v->format, &out);
	say_lines(v, &out);
	buf_free(&out);
}

static void tell_neighbour(struct visitor *v)
{
	struct buf out = BUF_INIT;

	write_list_for_peer(v->door->app, &out);
	say_lines(v, &out);
	buf_free(&out);
}

static void take_request(struct visitor *v, char *line)
{
	const char *words[WORDS_MAX] = {"", "", "", "", ""};
	char *rest = line;

	for (size_t i = 0; i < WORDS_MAX && rest; i++)
		words[i] = i + 1 < WORDS_MAX ? strsep(&rest, "\t") : rest;
	if (strcmp(words[0], "yes") == 0 && giving(v) && v->stage == GIVE_PLANNED &&
	    !v->is_listing) {
		if (!give_back_start(v->door->app)) {
			end(v, EXIT_REFUSED, buf_str(&giving(v)->outcome));
			give_back_close(v->door->app);
		}
	} else if (strcmp(words[0], "stop") == 0 && giving(v)) {
		give_back_stop(v->door->app);
	} else if (v->set_id == 0) {
		v->format = strcmp(words[1], "json") == 0 ? FORMAT_JSON : FORMAT_TEXT;
		if (strcmp(words[0], "list") == 0)
			list(v, words[2]);
		else if (strcmp(words[0], "known") == 0)
			tell_neighbour(v);
		else if (strcmp(words[0], "give") == 0)
			give(v, REQUEST_GIVE, words);
		else if (strcmp(words[0], "save") == 0)
			give(v, REQUEST_SAVE, words);
		else if (strcmp(words[0], "plan") == 0)
			give(v, REQUEST_PLAN, words);
		else if (strcmp(words[0], "dismiss") == 0)
			give(v, REQUEST_DISMISS, words);
		else
			say(v, CONTROL_END, "64"); /* EX_USAGE of sysexits.h */
		v->ends |= v->set_id == 0;
	}
}

/* --- connections --------------------------------------------------------------------------------- */

static void send_away(struct visitor *v)
{
	struct app *app = v->door->app;

	for (size_t i = 0; i < VISITORS_MAX; i++)
		if (v->door->visitors[i] == v)
			v->door->visitors[i] = NULL;
	if (giving(v)) {
		give_back_stop(app);
		give_back_close(app);
	}
	ev_io_stop(app->loop, &v->readable);
	ev_io_stop(app->loop, &v->writable);
	close(v->fd);
	mem_wipe_free(v->in.data, v->in.cap);
	mem_wipe_free(v->out.data, v->out.cap);
	free(v);
}

static void on_writable(struct ev_loop *loop, ev_io *w, int events)
{
	struct visitor *v = w->data;
	ssize_t put = write(v->fd, v->out.data, v->out.len);
	bool has_failed = put < 0 && errno != EAGAIN && errno != EINTR;

	(void)events;
	if (put > 0) {
		buf_consume(&v->out, (size_t)put);
		v->heard_ms = clock_mono_ms();
	}
	if (v->out.len == 0 && v->is_listing)
		follow(v);
	if (v->out.len == 0)
		ev_io_stop(loop, w);
	if (has_failed || (v->out.len == 0 && v->ends))
		send_away(v);
}

static void on_readable(struct ev_loop *loop, ev_io *w, int events)
{
	struct visitor *v = w->data;
	char data[CONTROL_SOCKET_LINE_BYTES], *end;
	ssize_t got = read(v->fd, data, sizeof(data));

	(void)loop;
	(void)events;
	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (got > 0)
		buf_add(&v->in, data, (size_t)got);
	if (got <= 0 || v->in.len > CONTROL_SOCKET_LINE_BYTES) {
		send_away(v);
		return;
	}
	v->heard_ms = clock_mono_ms();
	while (!v->ends && (end = memchr(v->in.data, '\n', v->in.len))) {
		*end = '\0';
		take_request(v, v->in.data);
		buf_consume(&v->in, (size_t)(end - v->in.data) + 1);
	}
}

static void on_guest(struct ev_loop *loop, ev_io *w, int events)
{
	struct control_socket *d = w->data;
	int fd = local_socket_accept(d->fd);
	size_t place = 0;

	(void)events;
	/* Without a free descriptor the connection stays in the queue, and the socket readable. The next tick tries again. */
	if (fd < 0)
		ev_io_stop(loop, w);
	while (place < VISITORS_MAX && d->visitors[place])
		place++;
	if (fd >= 0 && place == VISITORS_MAX)
		close(fd);
	if (fd < 0 || place == VISITORS_MAX)
		return;
	struct visitor *v = d->visitors[place] = mem_alloc(sizeof(*v));
	v->door = d;
	v->fd = fd;
	v->heard_ms = clock_mono_ms();
	ev_io_init(&v->readable, on_readable, fd, EV_READ);
	ev_io_init(&v->writable, on_writable, fd, EV_WRITE);
	v->readable.data = v->writable.data = v;
	ev_io_start(loop, &v->readable);
}

void control_socket_tick(struct control_socket *d)
{
	int64_t now_ms = clock_mono_ms();

	if (d)
		ev_io_start(d->app->loop, &d->guest);
	for (size_t i = 0; d && i < VISITORS_MAX; i++) {
		struct visitor *v = d->visitors[i];

		if (v)
			follow(v);
		if (v && now_ms - v->heard_ms > IDLE_MS)
			send_away(v);
	}
}

/* --- life ---------------------------------------------------------------------------------------- */

struct control_socket *control_socket_new(struct app *app, struct buf *err)
{
	struct control_socket *d = mem_alloc(sizeof(*d));
	char folder[sizeof(d->path) - 40];

	d->app = app;
	d->fd = -1;
	if (local_socket_dir(folder, sizeof(folder), err)) {
		snprintf(d->path, sizeof(d->path),
			 "%s/" CONTROL_SOCKET_PREFIX "%ld" CONTROL_SOCKET_SUFFIX, folder,
			 (long)getpid());
		d->fd = local_socket_listen(d->path, err);
	}
	if (d->fd < 0) {
		free(d);
		return NULL;
	}
	ev_io_init(&d->guest, on_guest, d->fd, EV_READ);
	d->guest.data = d;
	ev_io_start(app->loop, &d->guest);
	return d;
}

void control_socket_free(struct control_socket *d)
{
	if (!d)
		return;
	for (size_t i = 0; i < VISITORS_MAX; i++)
		if (d->visitors[i])
			send_away(d->visitors[i]);
	ev_io_stop(d->app->loop, &d->guest);
	close(d->fd);
	unlink(d->path);
	free(d);
}
