#include "features/lost_writes/control_socket.h"

#include <errno.h>
#include <ev.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/alert/wanted_replicas.h"
#include "app/app.h"
#include "app/cli/run_output.h"
#include "base/clock.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "base/user_group.h"
#include "config/target.h"
#include "features/lost_writes/dialog_state.h"
#include "features/lost_writes/give_back.h"
#include "features/lost_writes/write_list.h"
#include "features/lost_writes/write_store.h"
#include "io/net/local_socket.h"

#define CLIENTS_MAX      8
#define REQUEST_ARGS_MAX 5
#define ROWS_BYTES       (64 * 1024) /* chunk size for sending the key list */
#define IDLE_MS          (6 * 60 * 1000)
#define STEP_MS          1000
#define DIRECTORY_BYTES  4000

struct control_dialog {
	size_t requests;    /* received so far; 0: the client has no dialog */
	uint64_t sent_hash; /* of the last state */
};

enum request { REQUEST_GIVE, REQUEST_LOCATE, REQUEST_DISMISS, REQUEST_SAVE, REQUEST_PLAN };

struct control_client {
	enum request request;
	bool accepts_risk; /* of applying the writes */
	struct control_dialog dialog;
	bool is_listing;
	size_t next_row; /* next row of the plan to send */
	struct control_socket *server;
	int fd;
	ev_io readable, writable;
	struct buf in, out;
	enum output_format format;
	char name[NAME_BYTES];
	uint32_t set_id;       /* id of the write set being given back; 0: none */
	enum give_stage stage; /* the stage last reported to the client */
	size_t reported_given;
	int64_t active_ms, reported_ms;
	bool is_closing; /* close the connection once `out` has been sent */
};

struct control_socket {
	struct app *app;
	int fd;
	bool is_shared; /* other users connect to it */
	char path[4096];
	ev_io accept_watcher;
	struct control_client *clients[CLIENTS_MAX];
};

bool control_socket_name_matches(const char *name)
{
	size_t len = strlen(name), end_len = strlen(CONTROL_SOCKET_SUFFIX);

	return strncmp(name, CONTROL_SOCKET_PREFIX, strlen(CONTROL_SOCKET_PREFIX)) == 0 &&
	       len > end_len && strcmp(name + len - end_len, CONTROL_SOCKET_SUFFIX) == 0;
}

/* --- replies ---------------------------------------------------------------------------------- */

static void send_line(struct control_client *c, enum control_line kind, const char *text)
{
	buf_addch(&c->out, (char)kind);
	buf_addstr(&c->out, text);
	if (text[0] == '\0' || text[strlen(text) - 1] != '\n')
		buf_addch(&c->out, '\n');
	ev_io_start(c->server->app->loop, &c->writable);
}

static void send_event(struct control_client *c, struct run_line line)
{
	const struct write_set *s = write_store_by_id(keeper_store(c->server->app), c->set_id);
	const struct deployment *d =
	    s ? model_deployment(c->server->app->model, s->divergence.deployment_id) : NULL;
	struct buf out = BUF_INIT;

	line.mono_ms = clock_mono_ms();
	line.subject = c->name;
	line.deployment = d ? d->name : "";
	line.is_configured = d && d->named;
	if (!line.addr)
		line.addr = "";
	run_line_format(&line, c->format, &out);
	send_line(c, CONTROL_PRINT, buf_str(&out));
	buf_free(&out);
}

static void finish_request(struct control_client *c, int status, const char *why)
{
	char number[16];

	send_event(c, (struct run_line){.event = RUN_END, .detail = why, .status = status});
	snprintf(number, sizeof(number), "%d", status);
	send_line(c, CONTROL_END, number);
	c->set_id = 0;
	c->is_closing = true;
}

/* --- another dashboard's dialog (give_back_remote.c) ------------------------------------------ */

/* Opens a give-back for the writes with that divergence id. Returns NULL with the reason in `why`. */
static struct give_back *control_dialog_open(struct control_dialog *d, struct app *app,
					     const char *divergence,
					     char why[static SENTENCE_BYTES])
{
	const struct write_set *s =
	    write_store_by_divergence(keeper_store(app), strtoll(divergence, NULL, 10));

	d->requests++;
	if (!s || !write_set_is_undecided(s)) {
		text_format(why, SENTENCE_BYTES, "they no longer await a decision");
		return NULL;
	}
	if (give_back_current(app)) {
		text_format(why, SENTENCE_BYTES, GIVE_BACK_IN_USE);
		return NULL;
	}
	return give_back_open(app, s, why, SENTENCE_BYTES);
}

static void choose_mode(struct app *app, const char *name)
{
	for (enum give_mode mode = 0; mode < GIVE_MODES; mode++)
		if (strcmp(give_mode_name(mode), name) == 0)
			give_back_choose(app, mode);
}

static const char *start(struct give_back *g, const char *confirmed_mode)
{
	if (strcmp(give_mode_name(g->mode), confirmed_mode) != 0)
		return "another mode was confirmed";
	return give_back_start(g->app) ? NULL : buf_str(&g->outcome);
}

/* Returns why the request is refused, or NULL. */
static const char *control_dialog_handle(struct control_dialog *d, struct give_back *g,
					 const char *request, const char *argument)
{
	d->requests++;
	if (strcmp(request, "start") == 0)
		return start(g, argument);
	if (strcmp(request, "mode") == 0)
		choose_mode(g->app, argument);
	else if (strcmp(request, "page") == 0)
		give_back_turn_page(g->app, strcmp(argument, "next") == 0 ? 1 : -1);
	else if (strcmp(request, "stop") == 0)
		give_back_stop(g->app);
	else
		return "unknown request";
	return NULL;
}

/* Writes the state (dialog_state.h). Returns false if the client has it already. */
static bool control_dialog_next_state(struct control_dialog *d, const struct give_back *g,
				      struct buf *out)
{
	struct sheet *facts = mem_alloc(sizeof(*facts));
	uint64_t hash_before = d->sent_hash;

	give_back_fill_dialog(g->app, facts);
	give_back_add_keys(g, facts);
	dialog_state_format(g, facts, d->requests, out);
	mem_wipe_free(facts, sizeof(*facts));
	d->sent_hash = hash_text(HASH_INIT, buf_str(out));
	return d->sent_hash != hash_before;
}

/* --- giving back ------------------------------------------------------------------------------ */

static struct give_back *give_back_of(const struct control_client *c)
{
	struct give_back *g = give_back_current(c->server->app);

	return g && c->set_id != 0 && g->set_id == c->set_id ? g : NULL;
}

static void send_confirmation(struct control_client *c, const struct give_back *g)
{
	struct sheet *s = mem_alloc(sizeof(*s));
	char line[SENTENCE_BYTES];

	give_back_fill_dialog(c->server->app, s);
	give_back_add_keys(g, s);
	send_line(c, CONTROL_DIALOG, s->title);
	for (size_t i = 0; i < s->line_count; i++) {
		text_format(line, sizeof(line), "%-2s %-13s %s",
			    s->lines[i].health >= HEALTH_WARNING ? "!" : "", s->lines[i].label,
			    s->lines[i].text);
		send_line(c, CONTROL_DIALOG, line);
	}
	if (c->request == REQUEST_GIVE)
		send_line(c, CONTROL_DIALOG,
			  "This replays the lost writes on the new master, which can undo newer "
			  "commands. To save them to files instead, use --save.");
	send_line(c, CONTROL_PROMPT, g->name);
	mem_wipe_free(s, sizeof(*s));
}

/* True if the client wants the plan applied, and that is not possible. */
static bool is_refused(const struct control_client *c, const struct give_back *g)
{
	return c->request == REQUEST_GIVE && (g->planned == 0 || !c->accepts_risk);
}

static int status_of(const struct control_client *c, const struct give_back *g)
{
	if (g->stage == GIVE_BLOCKED)
		return EXIT_REFUSED;
	if (g->stage == GIVE_PLANNED && (g->planned == 0 || is_refused(c, g)))
		return EXIT_REFUSED;
	if (g->stage == GIVE_DONE || g->stage == GIVE_PLANNED)
		return give_back_remaining(g) > 0 ? EXIT_PARTLY : 0;
	return g->given > 0 ? EXIT_PARTLY : EXIT_UNCHANGED;
}

static void send_result(struct control_client *c, const struct give_back *g)
{
	struct buf text = BUF_INIT;

	if (g->stage != GIVE_PLANNED)
		buf_addstr(&text, buf_str(&g->outcome));
	else if (c->request == REQUEST_PLAN)
		buf_addf(&text,
			 "dry run: %zu write%s would be given back, %zu left for the operator",
			 g->planned, g->planned == 1 ? "" : "s", give_back_remaining(g));
	else if (g->planned == 0)
		buf_addstr(&text,
			   "none of the writes can be given back; --save writes them to a file");
	else
		buf_addstr(&text, "nothing was changed");
	if (g->stage == GIVE_PLANNED && g->planned > 0 && !c->accepts_risk)
		buf_addstr(&text, "; " CONTROL_NEEDS_CHOICE);
	if (g->plan && g->plan->totals.left_keys[REASON_UNPROVEN] > 0 && g->unproven[0])
		buf_addf(&text, " (the new master's changes are not known: %s)", g->unproven);
	finish_request(c, status_of(c, g), buf_str(&text));
	give_back_close(c->server->app);
	buf_free(&text);
}

/* True if this key is printed. A dry run prints every key. Other runs print the skipped and
 * the undated keys, and those that an interrupted give-back did not reach. */
static bool is_listed(const struct control_client *c, const struct give_back *g, size_t row)
{
	struct plan_row r = plan_row_at(g->plan, row);
	bool was_interrupted = g->stage != GIVE_DONE && g->stage != GIVE_PLANNED;

	return c->request == REQUEST_PLAN || r.reason != REASON_NONE ||
	       (r.action == PLAN_GIVE && was_interrupted && c->request == REQUEST_GIVE);
}

static void list_keys(struct control_client *c, const struct give_back *g)
{
	struct buf line = BUF_INIT;

	c->is_listing = true;
	for (; g->plan && c->next_row < g->plan->row_count && c->out.len < ROWS_BYTES;
	     c->next_row++) {
		if (!is_listed(c, g, c->next_row))
			continue;
		buf_reset(&line);
		give_back_format_row(g, c->next_row, c->format, &line);
		send_line(c, CONTROL_PRINT, line.data);
	}
	mem_wipe_free(line.data, line.cap);
	if (!g->plan || c->next_row == g->plan->row_count)
		send_result(c, g);
}

/* A dry run and --yes show no dialog. */
static void send_risks(struct control_client *c, const struct give_back *g)
{
	struct sheet *s = mem_alloc(sizeof(*s));

	give_back_add_risks(g, s);
	for (size_t i = 0; i < s->line_count; i++)
		send_event(c, (struct run_line){.event = RUN_WARNING, .detail = s->lines[i].text});
	free(s);
}

static void present_plan(struct control_client *c, const struct give_back *g)
{
	if (c->request == REQUEST_PLAN || is_refused(c, g)) {
		send_risks(c, g);
		list_keys(c, g);
		return;
	}
	give_back_choose(c->server->app,
			 c->request == REQUEST_SAVE ? GIVE_TO_FILE : GIVE_TO_MASTER);
	send_confirmation(c, g);
}

static void report_progress(struct control_client *c, const struct give_back *g)
{
	int64_t now_ms = clock_mono_ms();
	char text[100];

	if (g->given == c->reported_given || now_ms - c->reported_ms < STEP_MS)
		return;
	c->reported_given = g->given;
	c->reported_ms = c->active_ms = now_ms;
	text_format(text, sizeof(text), "%zu of %zu write%s given back", g->given, g->planned,
		    g->planned == 1 ? "" : "s");
	send_event(c, (struct run_line){.event = RUN_STEP, .detail = text});
}

static bool has_dialog(const struct control_client *c)
{
	return c->dialog.requests > 0;
}

/* A client that does not read gets only the latest state, once it reads again. */
static void send_dialog_state(struct control_client *c, const struct give_back *g)
{
	struct buf state = BUF_INIT;

	if (c->out.len == 0 && control_dialog_next_state(&c->dialog, g, &state))
		send_line(c, CONTROL_STATE, buf_str(&state));
	mem_wipe_free(state.data, state.cap);
}

static void refuse_dialog(struct control_client *c, const char *why)
{
	send_line(c, CONTROL_REFUSAL, why);
	c->is_closing = true;
}

static void update_client(struct control_client *c)
{
	const struct give_back *g = give_back_of(c);
	enum give_stage before = c->stage;

	if (c->set_id == 0 || c->is_closing)
		return;
	if (!g && has_dialog(c)) {
		refuse_dialog(c, "its own operator has closed the give-back");
		return;
	}
	if (!g) {
		finish_request(c, EXIT_UNKNOWN, "another redoubt is handling these writes");
		return;
	}
	c->stage = g->stage;
	if (has_dialog(c))
		send_dialog_state(c, g);
	else if (g->stage == GIVE_RUNS)
		report_progress(c, g);
	else if (g->stage == GIVE_PLANNED && before != GIVE_PLANNED)
		present_plan(c, g);
	else if (c->is_listing || (g->stage != GIVE_CHECKING && g->stage != GIVE_PLANNED))
		list_keys(c, g);
}

/* Opens a give-back for the client's request. Dismissing is allowed only if no redoubt process
 * stores the writes any more. */
static void open_give_back(struct control_client *c, enum request request, const char *const *args)
{
	const char *name = args[2], *target = args[3];
	bool dismisses = request == REQUEST_DISMISS;
	struct app *app = c->server->app;
	const struct write_set *s = write_list_find(app, name, target);
	char why[SENTENCE_BYTES];

	text_format(c->name, sizeof(c->name), "%s", name);
	if (s && s->facts.state == LOST_WRITES_ELSEWHERE && request == REQUEST_LOCATE) {
		give_back_open(app, s, why, sizeof(why));
		finish_request(c, EXIT_REFUSED, why);
	} else if (!s || request == REQUEST_LOCATE || (s->buffer != NULL) == dismisses ||
		   (dismisses && s->facts.writes > 0)) {
		send_line(c, CONTROL_END,
			  "-1"); /* not found; another redoubt may have the writes */
		c->is_closing = true;
	} else if (write_list_is_ambiguous(app, s, name, target)) {
		finish_request(c, EXIT_REFUSED,
			       "another deployment could have this name too; use --deployment, or "
			       "the old master's address");
	} else if ((request == REQUEST_GIVE || dismisses) &&
		   app_is_read_only(app, s->divergence.deployment_id)) {
		finish_request(c, EXIT_REFUSED, "read-only: nothing can be given back");
	} else if (give_back_current(app)) {
		finish_request(c, EXIT_REFUSED, GIVE_BACK_IN_USE);
	} else if (!give_back_open(app, s, why, sizeof(why))) {
		finish_request(c, EXIT_REFUSED, why);
	} else {
		if (args[4][0] == '/')
			give_back_current(app)->directory = mem_strdup(args[4]);
		c->accepts_risk = strstr(args[0], "-anyway") != NULL;
		c->request = request;
		c->set_id = s->id;
		c->stage = GIVE_CHECKING;
		update_client(c);
	}
}

static void open_dialog(struct control_client *c, const char *divergence, const char *directory)
{
	char why[SENTENCE_BYTES];
	struct give_back *g = control_dialog_open(&c->dialog, c->server->app, divergence, why);

	if (!g) {
		refuse_dialog(c, why);
		return;
	}
	if (directory[0] == '/')
		g->directory = mem_strdup(directory);
	c->set_id = g->set_id;
	update_client(c);
}

static void continue_dialog(struct control_client *c, const char *request, const char *argument)
{
	struct give_back *g = give_back_of(c);
	const char *refusal = g ? control_dialog_handle(&c->dialog, g, request, argument) : NULL;

	if (refusal)
		refuse_dialog(c, refusal);
	else
		update_client(c);
}

/* --- requests --------------------------------------------------------------------------------- */

static void send_listing(struct control_client *c, const struct buf *out)
{
	for (const char *at = buf_str(out); *at; at += strcspn(at, "\n") + 1) {
		char *line = mem_strdup(at);

		line[strcspn(line, "\n")] = '\0';
		send_line(c, CONTROL_PRINT, line);
		free(line);
	}
	send_line(c, CONTROL_END, "0");
	c->is_closing = true;
}

static void handle_list(struct control_client *c, const char *target)
{
	struct buf out = BUF_INIT;

	if (!write_list_covers(c->server->app, target)) {
		send_line(c, CONTROL_END, "-1"); /* another redoubt may watch the target */
		return;
	}
	write_list_format(c->server->app, target, c->format, &out);
	send_listing(c, &out);
	buf_free(&out);
}

static void handle_peer_request(struct control_client *c)
{
	struct buf out = BUF_INIT;

	write_list_for_peer(c->server->app, &out);
	send_listing(c, &out);
	buf_free(&out);
}

static void identify_master(struct control_client *c, const char *name)
{
	const struct model *m = c->server->app->model;
	struct buf out = BUF_INIT;

	FOR_EACH_MODEL_NODE(n, m) {
		const struct group *g = model_group(m, n->group_id);

		if (node_is_master_of(m, n, g) && node_answers(n) && n->run_id[0] &&
		    strcmp(g->name, name) == 0)
			buf_addf(&out, "%s\n", n->run_id);
	}
	send_listing(c, &out);
	buf_free(&out);
}

static void accept_replicas(struct control_client *c, const char *name, const char *target)
{
	struct buf out = BUF_INIT;
	bool ok = wanted_replicas_accept(c->server->app, name, target, &out);

	text_format(c->name, sizeof(c->name), "%s", name);
	if (out.len > 0)
		finish_request(c, ok ? 0 : EXIT_REFUSED, buf_str(&out));
	else
		send_line(c, CONTROL_END, "-1");
	buf_free(&out);
}

/* `member` is the address of a server of the deployment. An empty name means all of its groups. */
static void stop_streams(struct app *app, const char *name, const char *member)
{
	struct endpoint addr;

	if (!endpoint_parse(&addr, member, 0))
		return;
	FOR_EACH_DEPLOYMENT(d, app->model) {
		if (!model_find_node(app->model, d->id, &addr))
			continue;
		for (size_t i = 0; i < d->group_count; i++)
			if (name[0] == '\0' || strcmp(d->groups[i]->name, name) == 0)
				write_store_stop(keeper_store(app), d->id, d->groups[i]->id);
	}
}

static void handle_request(struct control_client *c, char *line)
{
	const char *args[REQUEST_ARGS_MAX] = {"", "", "", "", ""};
	char *rest = line;

	for (size_t i = 0; i < REQUEST_ARGS_MAX && rest; i++)
		args[i] = i + 1 < REQUEST_ARGS_MAX ? strsep(&rest, "\t") : rest;
	if (c->server->is_shared && strcmp(args[0], "known") != 0) {
		send_line(c, CONTROL_END, "64");
		c->is_closing = true;
	} else if (has_dialog(c)) {
		continue_dialog(c, args[0], args[1]);
	} else if (strcmp(args[0], "yes") == 0 && give_back_of(c) && c->stage == GIVE_PLANNED &&
		   !c->is_listing) {
		send_risks(c, give_back_of(c));
		if (!give_back_start(c->server->app)) {
			finish_request(c, EXIT_REFUSED, buf_str(&give_back_of(c)->outcome));
			give_back_close(c->server->app);
		}
	} else if (strcmp(args[0], "stop") == 0 && give_back_of(c)) {
		give_back_stop(c->server->app);
	} else if (c->set_id == 0) {
		c->format = strcmp(args[1], "json") == 0 ? FORMAT_JSON : FORMAT_TEXT;
		if (strcmp(args[0], "replicas") == 0)
			accept_replicas(c, args[2], args[3]);
		else if (strcmp(args[0], "master") == 0)
			identify_master(c, args[2]);
		else if (!keeper_store(c->server->app))
			send_line(c, CONTROL_END, "-2"); /* this redoubt keeps no writes */
		else if (strcmp(args[0], "list") == 0)
			handle_list(c, args[2]);
		else if (strcmp(args[0], "stop-streams") == 0)
			stop_streams(c->server->app, args[2], args[3]);
		else if (strcmp(args[0], "known") == 0)
			handle_peer_request(c);
		else if (strcmp(args[0], "dialog") == 0)
			open_dialog(c, args[2], args[4]);
		else if (strcmp(args[0], "give") == 0 || strcmp(args[0], "give-anyway") == 0)
			open_give_back(c, REQUEST_GIVE, args);
		else if (strcmp(args[0], "save") == 0)
			open_give_back(c, REQUEST_SAVE, args);
		else if (strcmp(args[0], "plan") == 0 || strcmp(args[0], "plan-anyway") == 0)
			open_give_back(c, REQUEST_PLAN, args);
		else if (strcmp(args[0], "locate") == 0)
			open_give_back(c, REQUEST_LOCATE, args);
		else if (strcmp(args[0], "dismiss") == 0)
			open_give_back(c, REQUEST_DISMISS, args);
		else
			send_line(c, CONTROL_END, "64"); /* EX_USAGE of sysexits.h */
		c->is_closing |= c->set_id == 0;
	}
}

/* --- connections ------------------------------------------------------------------------------ */

static void close_client(struct control_client *c)
{
	struct app *app = c->server->app;

	for (size_t i = 0; i < CLIENTS_MAX; i++)
		if (c->server->clients[i] == c)
			c->server->clients[i] = NULL;
	if (give_back_of(c)) {
		if (!has_dialog(c)) /* a dashboard's give-back outlasts its terminal */
			give_back_stop(app);
		give_back_close(app);
	}
	ev_io_stop(app->loop, &c->readable);
	ev_io_stop(app->loop, &c->writable);
	close(c->fd);
	mem_wipe_free(c->in.data, c->in.cap);
	mem_wipe_free(c->out.data, c->out.cap);
	free(c);
}

static void on_writable(struct ev_loop *loop, ev_io *w, int events)
{
	struct control_client *c = w->data;
	ssize_t written = write(c->fd, c->out.data, c->out.len);
	bool has_failed = written < 0 && errno != EAGAIN && errno != EINTR;

	(void)events;
	if (written > 0) {
		buf_consume(&c->out, (size_t)written);
		c->active_ms = clock_mono_ms();
	}
	if (c->out.len == 0 && c->is_listing)
		update_client(c);
	if (c->out.len == 0)
		ev_io_stop(loop, w);
	if (has_failed || (c->out.len == 0 && c->is_closing))
		close_client(c);
}

static void on_readable(struct ev_loop *loop, ev_io *w, int events)
{
	struct control_client *c = w->data;
	char data[CONTROL_SOCKET_LINE_BYTES], *end;
	ssize_t got = read(c->fd, data, sizeof(data));

	(void)loop;
	(void)events;
	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (got > 0)
		buf_add(&c->in, data, (size_t)got);
	if (got <= 0 || c->in.len > CONTROL_SOCKET_LINE_BYTES) {
		close_client(c);
		return;
	}
	c->active_ms = clock_mono_ms();
	while (!c->is_closing && (end = memchr(c->in.data, '\n', c->in.len))) {
		*end = '\0';
		handle_request(c, c->in.data);
		buf_consume(&c->in, (size_t)(end - c->in.data) + 1);
	}
}

static void on_accept(struct ev_loop *loop, ev_io *w, int events)
{
	struct control_socket *d = w->data;
	int fd = d->is_shared ? local_socket_accept_shared(d->fd) : local_socket_accept(d->fd);
	size_t slot = 0;

	(void)events;
	/* If file descriptors run out, the socket stays readable. Pause until the next tick to
	 * avoid a busy loop. */
	if (fd < 0)
		ev_io_stop(loop, w);
	while (slot < CLIENTS_MAX && d->clients[slot])
		slot++;
	if (fd >= 0 && slot == CLIENTS_MAX)
		close(fd);
	if (fd < 0 || slot == CLIENTS_MAX)
		return;
	struct control_client *c = d->clients[slot] = mem_alloc(sizeof(*c));
	c->server = d;
	c->fd = fd;
	c->active_ms = clock_mono_ms();
	ev_io_init(&c->readable, on_readable, fd, EV_READ);
	ev_io_init(&c->writable, on_writable, fd, EV_WRITE);
	c->readable.data = c->writable.data = c;
	ev_io_start(loop, &c->readable);
}

void control_socket_tick(struct control_socket *d)
{
	int64_t now_ms = clock_mono_ms();

	if (d)
		ev_io_start(d->app->loop, &d->accept_watcher);
	for (size_t i = 0; d && i < CLIENTS_MAX; i++) {
		struct control_client *c = d->clients[i];

		if (c)
			update_client(c);
		if (c && now_ms - c->active_ms > IDLE_MS)
			close_client(c);
	}
}

/* --- setup and cleanup ------------------------------------------------------------------------ */

/* `group` is NULL for the private socket. */
static struct control_socket *listen_in(struct app *app, const char *directory, const gid_t *group,
					struct buf *err)
{
	struct control_socket *d = mem_alloc(sizeof(*d));

	d->app = app;
	d->is_shared = group != NULL;
	snprintf(d->path, sizeof(d->path), "%s/" CONTROL_SOCKET_PREFIX "%ld" CONTROL_SOCKET_SUFFIX,
		 directory, (long)getpid());
	d->fd = group ? local_socket_listen_shared(d->path, *group, err)
		      : local_socket_listen(d->path, err);
	if (d->fd < 0) {
		free(d);
		return NULL;
	}
	ev_io_init(&d->accept_watcher, on_accept, d->fd, EV_READ);
	d->accept_watcher.data = d;
	ev_io_start(app->loop, &d->accept_watcher);
	return d;
}

struct control_socket *control_socket_new(struct app *app, struct buf *err)
{
	char directory[DIRECTORY_BYTES];

	if (!local_socket_dir(directory, sizeof(directory), err))
		return NULL;
	return listen_in(app, directory, NULL, err);
}

struct control_socket *control_socket_new_shared(struct app *app, struct buf *err)
{
	const char *name = app->options->history_group;
	char directory[DIRECTORY_BYTES];
	gid_t group;

	if (!name || !user_group_find(name, &group) ||
	    !state_dir(directory, sizeof(directory), err))
		return NULL;
	return listen_in(app, directory, &group, err);
}

bool control_socket_exists(const struct control_socket *d)
{
	return d && (access(d->path, F_OK) == 0 || errno != ENOENT);
}

void control_socket_free(struct control_socket *d)
{
	if (!d)
		return;
	for (size_t i = 0; i < CLIENTS_MAX; i++)
		if (d->clients[i])
			close_client(d->clients[i]);
	ev_io_stop(d->app->loop, &d->accept_watcher);
	close(d->fd);
	unlink(d->path);
	free(d);
}
