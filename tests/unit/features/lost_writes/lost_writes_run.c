#include "lost_writes_run.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include "features/lost_writes/control_socket.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/lost_writes/keeper.h"
#include "io/net/local_socket.h"
#include "tests/unit/helpers/kept_streams.h"
#include "model/lost_writes/lost_writes.h"
#include "tests/unit/helpers/outage_rig_private.h"

enum { WATCHED_MAX = 8, SETS_SHOWN = 8, WRITES_SHOWN = 6, LINES_SHOWN = 24 };

/* What the transcript already has about a process. */
static struct watched {
	const struct rig_process *process;
	size_t events;
	uint32_t set_ids[SETS_SHOWN];
	enum lost_writes_state states[SETS_SHOWN];
} watched[WATCHED_MAX];
static size_t watched_count;

/* --- write sets and events -------------------------------------------------------------------- */

static void note_set(const struct rig_process *p, const struct write_set *s)
{
	const struct kept_facts *f = &s->facts;
	struct buf text = BUF_INIT;

	buf_addf(&text, "set %u of %u is %s: %d writes, %d bytes", s->id, s->old_master.port,
		 lost_writes_state_name(f->state), (int)f->writes, (int)f->bytes);
	if (f->left != 0)
		buf_addf(&text, ", %d left", (int)f->left);
	if (f->lost_bytes == FACT_UNKNOWN)
		buf_addstr(&text, ", an unknown amount lost");
	else if (f->lost_bytes != 0)
		buf_addf(&text, ", %s%d lost", f->lost_at_least ? "at least " : "",
			 (int)f->lost_bytes);
	buf_addf(&text, "%s%s%s%s%s%s", s->buffer ? ", stored" : "",
		 s->divergence.is_tentative ? ", tentative" : "", s->socket_name[0] ? ", at " : "",
		 s->socket_name, f->why[0] ? "; " : "", f->why);
	transcript_add(p->name, "%s", buf_str(&text));
	buf_free(&text);
}

static void note_writes(const struct rig_process *p, const struct write_buffer *buffer)
{
	struct buf text = BUF_INIT;
	struct buffered_write w;

	for (size_t i = 0; i < WRITES_SHOWN && write_buffer_at(buffer, i, &w); i++) {
		buf_reset(&text);
		stream_write_text(&w, &text);
		transcript_add(p->name, "  %.60s", buf_str(&text));
	}
	buf_free(&text);
}

void note_sets(const struct rig_process *p)
{
	const struct write_store *store = keeper_store(p->app);

	if (write_store_count(store) == 0)
		transcript_add(p->name, "has no write set");
	for (size_t i = 0; i < write_store_count(store); i++) {
		note_set(p, write_store_at(store, i));
		if (write_store_at(store, i)->buffer)
			note_writes(p, write_store_at(store, i)->buffer);
	}
}

static void note_new_states(struct watched *w)
{
	const struct write_set *s;

	for (size_t i = 0; i < SETS_SHOWN && (s = write_store_at(keeper_store(w->process->app), i));
	     i++) {
		if (s->id != w->set_ids[i] || s->facts.state != w->states[i])
			note_set(w->process, s);
		w->set_ids[i] = s->id;
		w->states[i] = s->facts.state;
	}
}

static bool is_about_lost_writes(const struct event *e)
{
	return (e->kind >= EVENT_WRITES_KEPT && e->kind <= EVENT_DETACHED_OVER) ||
	       strstr(e->detail, "writes of 127.0.0.1");
}

static void note_new_events(struct watched *w)
{
	const struct event_log *log = model_events(w->process->app->model);

	for (; w->events < event_log_count(log); w->events++) {
		const struct event *e = event_log_at(log, w->events);

		if (is_about_lost_writes(e))
			transcript_add(w->process->name, "%s %s %s", e->name, e->addr, e->detail);
	}
}

static void note_changes(void)
{
	for (struct watched *w = watched; w < watched + watched_count; w++)
		if (!w->process->has_exited && w->process->app) {
			note_new_states(w);
			note_new_events(w);
		}
}

struct write_set *newest_set(const struct rig_process *p)
{
	return write_store_at(keeper_store(p->app), write_store_count(keeper_store(p->app)) - 1);
}

bool has_state(const struct rig_process *p, enum lost_writes_state state)
{
	return newest_set(p) && newest_set(p)->facts.state == state;
}

/* --- scenarios -------------------------------------------------------------------------------- */

void default_scenario(enum deployment_kind kind, const char *heading)
{
	watched_count = 0;
	rig_next(kind, "%s", heading);
	streams_start();
	streams.on_tick = note_changes;
}

void scenario(enum deployment_kind kind, const char *heading)
{
	default_scenario(kind, heading);
	rig_write_file("redoubt.conf", "[ui]\nhistory-from = no\nkeep-writes = yes\n");
}

void scenarios_end(const char *name)
{
	char path[100];

	watched_count = 0;
	text_format(path, sizeof(path), "lost_writes/%s", name ? name : "");
	rig_end(name ? path : NULL);
	streams_free();
}

int scenarios_abandon(void **state)
{
	(void)state;
	fputs(buf_str(&rig.transcript), stderr);
	scenarios_end(NULL);
	return 0;
}

/* A descriptor must not be closed while the process polls it. */
static void call_in_loop(const struct rig_process *p, void (*call)(int events, void *app))
{
	ev_once(p->app->loop, -1, 0, 0., call, p->app);
	rig_pass(2);
}

struct rig_process *dashboard(const char *arguments)
{
	struct rig_process *p = rig_dashboard(arguments);

	assert_true(watched_count < WATCHED_MAX);
	watched[watched_count++] = (struct watched){.process = p};
	rig_pass(2000);
	return p;
}

static void socket_path(const struct rig_process *p, struct buf *out)
{
	char directory[4096];

	assert_true(local_socket_dir(directory, sizeof(directory), out));
	buf_addf(out, "%s/" CONTROL_SOCKET_PREFIX "%d" CONTROL_SOCKET_SUFFIX, directory,
		 (int)p->pid);
}

static void close_socket(int events, void *owner)
{
	struct app *app = owner;

	(void)events;
	control_socket_free(app->keeper->control_socket);
	app->keeper->control_socket = NULL;
}

/* All processes share one directory of sockets here, so this one does without its socket. */
struct rig_process *foreign_dashboard(const char *arguments)
{
	struct rig_process *p = dashboard(arguments);

	call_in_loop(p, close_socket);
	return p;
}

void block_replicas(bool is_blocked)
{
	rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = is_blocked;
}

void promote(void)
{
	rig_note("db2 is promoted");
	outage_elect(&rig.o, NEW);
	block_replicas(false);
}

void demote(void)
{
	rig_note("db1 is demoted");
	outage_replicaof(&rig.o, OLD, NEW);
}

void lose_writes(const char *writes)
{
	client_write(OLD, "SET replicated 1");
	rig_pass(1000);
	block_replicas(true);
	client_write(OLD, "%s", writes);
	if (rig.o.kind == KIND_CLUSTER) {
		outage_fail(&rig.o, OLD, IS_HUNG);
		rig_pass(4000);
	}
	promote();
	rig_pass(3000);
	outage_reconnect(&rig.o, OLD);
	rig.o.servers[OLD].noticed_ms = rig.o.w.now + 2000;
	rig_pass(2000);
	demote();
	rig_pass(4000);
}

void lose_writes_quietly(const char *writes)
{
	size_t len = rig.transcript.len;
	char clean[160];

	text_clean(clean, sizeof(clean), writes, strlen(writes));
	lose_writes(writes);
	rig.transcript.data[rig.transcript.len = len] = '\0';
	rig_note("db2 has replaced db1, which had accepted: %s", clean);
}

/* --- the give-back dialog --------------------------------------------------------------------- */

static void note_summary(const struct sheet_summary *s)
{
	struct buf text = BUF_INIT;

	if (s->from[0] || s->to[0])
		buf_addf(&text, " | %s to %s", s->from, s->to);
	if (s->mode_count > 0)
		buf_addf(&text, " | %s (of %zu modes)", s->mode, s->mode_count);
	for (int i = 0; i < SUMMARY_ROWS; i++)
		if (s->rows[i].text[0])
			buf_addf(&text, " | %s", s->rows[i].text);
	for (size_t i = 0; i < s->step_count; i++)
		buf_addf(&text, " | [%c] %s", s->steps[i].is_done ? 'x' : ' ', s->steps[i].text);
	if (text.len > 0)
		transcript_add("dialog", " %s", text.data);
	buf_free(&text);
}

void note_give_back(const struct rig_process *p)
{
	struct sheet *s = mem_alloc(sizeof(*s));
	size_t count;

	give_back_fill_dialog(p->app, s);
	give_back_add_keys(give_back_current(p->app), s);
	count = s->line_count;
	s->line_count = count > LINES_SHOWN ? LINES_SHOWN / 2 : count;
	rig_note_dialog(s);
	if (count > LINES_SHOWN)
		transcript_add("dialog", "  ... line %zu: %s", count, s->lines[count - 1].text);
	note_summary(&s->summary);
	if (s->state == SHEET_CONFIRM)
		transcript_add("dialog", "  type %s, %s, for [%s] %s", s->confirm, s->confirm_what,
			       s->target, s->command);
	if (s->keys)
		transcript_add("dialog", "  %s", s->keys);
	free(s);
}

bool await_plan(const struct rig_process *p)
{
	const struct write_set *s =
	    write_store_of_group(keeper_store(p->app), rig_node(p, rig.o.master)->group_id);
	char why[SENTENCE_BYTES] = "no writes await a decision";

	if (!s || !give_back_open(p->app, s, why, sizeof(why))) {
		transcript_add(p->name, "opens no dialog: %s", why);
		return false;
	}
	RIG_UNTIL(give_back_current(p->app)->stage != GIVE_CHECKING, 60000);
	return true;
}

void open_give_back(const struct rig_process *p)
{
	if (await_plan(p))
		note_give_back(p);
}

void await_give_back(const struct rig_process *p)
{
	RIG_UNTIL(!give_back_is_busy(p->app), 120000);
	rig_pass(300);
	note_give_back(p);
}

void confirm_give_back(const struct rig_process *p, enum give_mode mode)
{
	struct give_back *g = give_back_current(p->app);

	assert_non_null(g);
	if (!g->directory)
		g->directory = mem_strdup(rig.directory);
	give_back_choose(p->app, mode);
	transcript_add(p->name, "confirms %s", give_mode_name(g->mode));
	if (give_back_start(p->app))
		await_give_back(p);
	else
		transcript_add(p->name, "refuses: %s", buf_str(&g->outcome));
}

static void close_dialog(int events, void *app)
{
	(void)events;
	give_back_close(app);
}

void close_give_back(const struct rig_process *p)
{
	call_in_loop(p, close_dialog);
}

/* --- saved files ------------------------------------------------------------------------------ */

/* Leaves out the lengths of RESP. */
static void note_saved_file(const char *path)
{
	FILE *file = fopen(path, "r");
	struct buf text = BUF_INIT;
	char line[4096], clean[60];
	struct stat st;

	assert_int_equal(stat(path, &st), 0);
	while (fgets(line, sizeof(line), file) && text.len < 400) {
		text_clean(clean, sizeof(clean), line, strcspn(line, "\r"));
		if (line[0] != '$')
			buf_addf(&text, " %s", line[0] == '*' ? "|" : clean);
	}
	rig_note("%s, mode %o, %d bytes:%.400s", path, st.st_mode & 0777, (int)st.st_size,
		 buf_str(&text));
	buf_free(&text);
	fclose(file);
}

void note_saved_files(const char *directory)
{
	char pattern[4096];
	glob_t found = {0};

	text_format(pattern, sizeof(pattern), "%s%s/*.resp", rig.directory, directory);
	assert_int_equal(glob(pattern, 0, NULL, &found), 0);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		note_saved_file(found.gl_pathv[i]);
		unlink(found.gl_pathv[i]);
	}
	globfree(&found);
}

/* --- the control socket ----------------------------------------------------------------------- */

int control_connect(const struct rig_process *p)
{
	struct buf path = BUF_INIT;
	int fd;

	socket_path(p, &path);
	fd = local_socket_connect(buf_str(&path));
	assert_true(fd >= 0);
	assert_int_equal(fcntl(fd, F_SETFL, O_NONBLOCK), 0);
	buf_free(&path);
	return fd;
}

static void note_replies(int fd)
{
	struct buf in = BUF_INIT;
	char piece[4096];
	ssize_t got;

	while ((got = read(fd, piece, sizeof(piece))) > 0)
		buf_add(&in, piece, (size_t)got);
	for (char *rest = in.data; rest && *rest;)
		transcript_add("socket", "%s", strsep(&rest, "\n"));
	if (got == 0 || errno != EAGAIN)
		transcript_add("socket", "is closed");
	buf_free(&in);
}

void control_discard_replies(int fd)
{
	char piece[4096];

	while (read(fd, piece, sizeof(piece)) > 0)
		continue;
}

void control_send(int fd, const char *request)
{
	struct buf line = BUF_INIT;

	for (const char *c = request; *c; c++)
		if (*c == '~')
			buf_addstr(&line, rig.directory);
		else
			buf_addch(&line, *c == ' ' ? '\t' : *c);
	rig_note("request: %.100s", request);
	dprintf(fd, "%s\n", buf_str(&line));
	buf_free(&line);
	rig_pass(1000);
	note_replies(fd);
}

void control_request(const struct rig_process *p, const char *request)
{
	int fd = control_connect(p);

	control_send(fd, request);
	close(fd);
}
