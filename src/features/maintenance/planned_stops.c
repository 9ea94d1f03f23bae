#include "features/maintenance/planned_stops.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/health/liveness.h"
#include "analysis/host/host.h"
#include "analysis/restart/planned_stop.h"
#include "features/maintenance/roll.h"
#include "app/app.h"
#include "app/history/history_store.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/file_replace.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "base/writer.h"

#define HEADER           "redoubt planned stops 1\n"
#define FILE_BYTES       (1 << 18)
#define READ_INTERVAL_MS 2000
#define CLOSE_MS         2000
/* A step of a roll can be next for hours, and still needs time for its restart. */
#define RENEW_MS (PLANNED_STOP_MS / 6)

struct entry {
	struct endpoint addr;
	struct planned_stop stop;
	bool is_unsaved;
};

struct table {
	struct entry *entries; /* owned */
	size_t count, cap;
};

/* A background job that reads the file, and writes the changes to it. */
struct visit {
	struct planned_stops *stops; /* must not be used in the job's thread */
	char path[HISTORY_PATH_BYTES];
	int64_t wall_ms;
	struct table changes, file; /* `file` includes the changes */
	const char *flaw;           /* of the file; NULL: none */
	int error;
};

struct planned_stops {
	struct app *app;
	char path[HISTORY_PATH_BYTES]; /* "": nothing is shared */
	struct table table;
	struct background_job *job; /* NULL: none is running */
	int64_t visited_ms;
	bool is_writing;
	bool has_reported_flaw;
};

/* --- the table -------------------------------------------------------------------------------- */

static struct entry *find(const struct table *t, const struct endpoint *addr)
{
	for (size_t i = 0; i < t->count; i++)
		if (endpoint_equal(&t->entries[i].addr, addr))
			return &t->entries[i];
	return NULL;
}

static void put(struct table *t, const struct entry *entry)
{
	struct entry *old = find(t, &entry->addr);

	*(old ? old : MEM_APPEND(t->entries, t->count, t->cap)) = *entry;
}

static bool has_changes(const struct table *t)
{
	for (size_t i = 0; i < t->count; i++)
		if (t->entries[i].is_unsaved)
			return true;
	return false;
}

/* --- the file --------------------------------------------------------------------------------- */

static bool parse_line(const char *line, struct entry *out)
{
	const char *addr = planned_stop_parse(line, &out->stop);

	return addr && addr[0] && endpoint_parse(&out->addr, addr, 0);
}

/* After a change of the clock, a plan from the future would last too long. */
static bool is_current(const struct entry *e, int64_t wall_ms)
{
	int64_t age_ms = wall_ms - e->stop.wall_ms;

	return age_ms > -CLOSE_MS && age_ms < PLANNED_STOP_MS;
}

/* Returns false if any line is malformed. The others count all the same. */
static bool parse_lines(char *lines, int64_t wall_ms, struct table *out)
{
	struct entry entry = {0};
	bool is_whole = true;
	char *rest;

	for (char *line = strtok_r(lines, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		if (!parse_line(line, &entry))
			is_whole = false;
		else if (is_current(&entry, wall_ms))
			put(out, &entry);
	return is_whole;
}

/* Returns why the file or a part of it is ignored, or NULL. */
static const char *read_table(const char *path, int64_t wall_ms, struct table *out)
{
	struct buf text = BUF_INIT;
	const char *flaw = NULL;
	struct stat st;

	if (!file_read(path, FILE_BYTES, &text, &st))
		flaw = errno == ENOENT || errno == ENOTDIR ? NULL : "cannot be read";
	else if (!file_is_trusted(&st))
		flaw = "can be written by others";
	else if (strncmp(buf_str(&text), HEADER, strlen(HEADER)) != 0)
		flaw = "has an unknown format";
	else if (!parse_lines(text.data + strlen(HEADER), wall_ms, out))
		flaw = "is damaged";
	buf_free(&text);
	return flaw;
}

/* Runs under the file's lock, so the changes of other sessions are kept. */
static int merge_changes(int fd, void *data)
{
	struct visit *v = data;
	struct buf text = BUF_INIT;
	char addr[ENDPOINT_TEXT_BYTES];
	size_t written;

	read_table(v->path, v->wall_ms, &v->file);
	for (size_t i = 0; i < v->changes.count; i++)
		put(&v->file, &v->changes.entries[i]);
	buf_addstr(&text, HEADER);
	for (size_t i = 0; i < v->file.count; i++) {
		planned_stop_format(&v->file.entries[i].stop, &text);
		buf_addf(&text, " %s\n", endpoint_format(&v->file.entries[i].addr, addr));
	}
	int error = writer_put(fd, &text, &written);

	buf_free(&text);
	return error;
}

static void visit_file(void *data)
{
	struct visit *v = data;
	char dir[HISTORY_PATH_BYTES];
	struct buf err = BUF_INIT;

	if (v->changes.count == 0)
		v->flaw = read_table(v->path, v->wall_ms, &v->file);
	else if (state_dir(dir, sizeof(dir), &err))
		v->error = file_replace(v->path, merge_changes, v, NULL);
	else
		v->error = EACCES;
	buf_free(&err);
}

static void free_visit(void *data)
{
	struct visit *v = data;

	free(v->changes.entries);
	free(v->file.entries);
	free(v);
}

static void report_flaw(struct planned_stops *stops, const char *flaw)
{
	char what[SENTENCE_BYTES];

	if (flaw && !stops->has_reported_flaw) {
		text_format(what, sizeof(what),
			    "the file planned-stops %s, so drains may be forgotten", flaw);
		app_say_trouble(stops->app, what, stops->path);
	}
	stops->has_reported_flaw = flaw != NULL;
}

/* A change that this session has made meanwhile wins. */
static void end_visit(void *data)
{
	struct visit *v = data;
	struct planned_stops *stops = v->stops;

	stops->job = NULL;
	report_flaw(stops, v->flaw);
	if (v->error != 0)
		app_say_trouble(stops->app, "other sessions will not expect the servers to stop",
				strerror(v->error));
	for (size_t i = 0; i < v->file.count; i++) {
		const struct entry *own = find(&stops->table, &v->file.entries[i].addr);

		if (!own || !own->is_unsaved)
			put(&stops->table, &v->file.entries[i]);
	}
	free_visit(v);
}

static void start_visit(struct planned_stops *stops)
{
	struct visit *v = mem_alloc(sizeof(*v));

	v->stops = stops;
	v->wall_ms = clock_wall_ms();
	memcpy(v->path, stops->path, sizeof(v->path));
	for (size_t i = 0; i < stops->table.count; i++) {
		struct entry *e = &stops->table.entries[i];

		if (e->is_unsaved) {
			e->is_unsaved = false;
			put(&v->changes, e);
		}
	}
	stops->is_writing = v->changes.count > 0;
	stops->visited_ms = clock_mono_ms();
	stops->job = background_job_start(stops->app->loop, visit_file, end_visit, v);
}

/* --- plans ------------------------------------------------------------------------------------ */

static void plan(struct planned_stops *stops, const struct node *n, enum planned_reason reason)
{
	const char *by = stops->app->operator_name; /* "anna from 10.0.0.7" */
	struct entry entry = {n->addr, {.wall_ms = clock_wall_ms(), .reason = reason}, true};

	text_clean(entry.stop.by, sizeof(entry.stop.by), by, strcspn(by, " "));
	if (endpoint_is_set(&n->addr))
		put(&stops->table, &entry);
}

/* A server that was down before the drain has failed, and still needs its operator. */
void planned_stops_set_host(struct planned_stops *stops, const char *host, bool is_drained)
{
	struct host h;

	if (!stops)
		return;
	host_by_name(stops->app->model, host, &h);
	for (size_t i = 0; i < h.count; i++) {
		const struct node *n = model_node(stops->app->model, h.ids[i]);

		if (n && !(is_drained && node_is_down(stops->app->model, n)))
			plan(stops, n, is_drained ? PLANNED_DRAIN : PLANNED_NONE);
	}
	host_free(&h);
}

static void follow_step(struct planned_stops *stops, const struct roll_plan *p,
			const struct roll_step *step)
{
	bool is_due =
	    step == p->next.step && p->status == ROLL_GO && p->next.action == ROLL_RESTART;
	bool is_off = step->state == ROLL_WAITS || step->state == ROLL_SKIPPED;

	for (size_t i = 0; i < step->count; i++) {
		const struct node *n = step->members[i].node;
		const struct entry *e = n ? find(&stops->table, &n->addr) : NULL;
		bool is_planned = e && e->stop.reason == PLANNED_ROLL;

		if (n && is_due && (!is_planned || clock_wall_ms() - e->stop.wall_ms > RENEW_MS))
			plan(stops, n, PLANNED_ROLL);
		else if (is_planned && is_off)
			plan(stops, n, PLANNED_NONE);
	}
}

void planned_stops_follow_roll(struct planned_stops *stops, const struct deployment *d,
			       const struct roll_plan *p)
{
	if (!stops)
		return;
	for (size_t i = 0; p && i < p->step_count; i++)
		follow_step(stops, p, &p->steps[i]);
	if (p)
		return;
	FOR_EACH_NODE(n, stops->app->model, d->id) {
		const struct entry *e = find(&stops->table, &n->addr);

		if (e && e->stop.reason == PLANNED_ROLL)
			plan(stops, n, PLANNED_NONE);
	}
}

/* --- the model -------------------------------------------------------------------------------- */

static bool is_dashboard(const struct planned_stops *stops)
{
	return stops->app->options->mode == RUN_SCREEN;
}

static void tell_model(struct planned_stops *stops, const struct node *n, const struct entry *e)
{
	struct buf line = BUF_INIT;

	if (e->stop.wall_ms == n->planned_stop.wall_ms && e->stop.reason == n->planned_stop.reason)
		return;
	planned_stop_format(&e->stop, &line);
	app_observe_local(stops->app, ASK_ROLL_LINE, n->id,
			  (union local_facts){.roll = {buf_str(&line), true}});
	buf_free(&line);
}

/* A plan's end is shared too, or a later dashboard would take the next crash for planned. */
static void update_node(struct planned_stops *stops, const struct node *n, const struct entry *e)
{
	if (e->stop.reason != PLANNED_NONE && planned_stop_is_over(stops->app->model, n, &e->stop))
		plan(stops, n, PLANNED_NONE);
	else if (is_dashboard(stops))
		tell_model(stops, n, e);
}

static void update_nodes(struct planned_stops *stops)
{
	for (size_t i = 0; i < stops->table.count; i++) {
		if (clock_wall_ms() - stops->table.entries[i].stop.wall_ms >= PLANNED_STOP_MS)
			continue;
		FOR_EACH_DEPLOYMENT(d, stops->app->model) {
			const struct entry e = stops->table.entries[i];
			const struct node *n = model_find_node(stops->app->model, d->id, &e.addr);

			if (n)
				update_node(stops, n, &e);
		}
	}
}

void planned_stops_tick(struct planned_stops *stops)
{
	if (!stops)
		return;
	bool is_read_due =
	    is_dashboard(stops) && clock_mono_ms() - stops->visited_ms >= READ_INTERVAL_MS;

	update_nodes(stops);
	if (stops->path[0] && !stops->job && (is_read_due || has_changes(&stops->table)))
		start_visit(stops);
}

struct planned_stops *planned_stops_new(struct app *app)
{
	struct planned_stops *stops = mem_alloc(sizeof(*stops));
	char dir[HISTORY_PATH_BYTES / 2];

	stops->app = app;
	stops->visited_ms = clock_mono_ms();
	if (app->demo || app->options->no_history || app->options->history_limits.off ||
	    !state_dir_path(dir, sizeof(dir)))
		return stops;
	text_format(stops->path, sizeof(stops->path), "%s/planned-stops", dir);
	read_table(stops->path, clock_wall_ms(), &stops->table);
	return stops;
}

void planned_stops_free(struct planned_stops *stops)
{
	if (!stops)
		return;
	if (!is_dashboard(stops)) /* a command may end before its next tick */
		update_nodes(stops);
	if (stops->path[0] && has_changes(&stops->table) &&
	    background_job_wait(stops->job, CLOSE_MS)) {
		start_visit(stops);
		background_job_wait(stops->job, CLOSE_MS);
	}
	background_job_cancel(stops->job, stops->is_writing ? CLOSE_MS : 0, free_visit);
	free(stops->table.entries);
	free(stops);
}
