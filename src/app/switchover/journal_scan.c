#include "app/switchover/journal_scan.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actions/switchover/recovery.h"
#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"

#define SCAN_INTERVAL_MS 5000
#define CLOSE_MS         1000

struct listing {
	struct stored_journal *items;
	size_t count;
	char unreadable[JOURNAL_PATH_BYTES];
};

struct journal_scan {
	struct app *app;
	struct listing known;
	struct listing read;            /* written by the background job */
	struct background_job *reader;  /* NULL if no scan is running */
	struct background_job *deleter; /* NULL if no file is being deleted */
	bool has_read;
	int64_t read_ms;
	/* A repaired journal that the guard may not have deleted yet. */
	char repaired[JOURNAL_PATH_BYTES];
	/* Ids of the nodes with a reported unfinished switchover. */
	uint32_t reported[JOURNAL_FILES_MAX];
	size_t reported_count;
};

/*
 * Reports that a replication group has an unfinished switchover, which started at started_wall_ms;
 * 0 withdraws the report. node_id is any data node of the group.
 * The report is an observation, so that recordings store and replay it.
 * model/switchover/unfinished_switchover.h reads the reports back.
 */
static void report_unfinished(struct app *app, uint32_t node_id, int64_t started_wall_ms)
{
	app_observe_local(app, ASK_UNFINISHED, node_id,
			  (union local_facts){.unfinished_wall_ms = started_wall_ms});
}

static void read_directory(void *data)
{
	struct journal_scan *s = data;

	s->read.count = journal_file_list_checked(&s->read.items, s->read.unreadable);
}

static void on_listing_read(void *data)
{
	struct journal_scan *s = data;

	free(s->known.items);
	s->known = s->read;
	s->read = (struct listing){.items = NULL};
	s->reader = NULL;
	s->has_read = true;
}

static void start_reading(struct journal_scan *s)
{
	s->read_ms = clock_mono_ms();
	s->reader = background_job_start(s->app->loop, read_directory, on_listing_read, s);
}

struct journal_scan *journal_scan_new(struct app *app)
{
	struct journal_scan *s = mem_alloc(sizeof(*s));

	s->app = app;
	start_reading(s);
	return s;
}

static void free_scan(void *data)
{
	struct journal_scan *s = data;

	free(s->known.items);
	free(s->read.items);
	free(s);
}

void journal_scan_free(struct journal_scan *s)
{
	if (s)
		background_job_cancel(s->deleter, CLOSE_MS, free);
	if (s && s->reader)
		background_job_cancel(s->reader, CLOSE_MS, free_scan);
	else if (s)
		free_scan(s);
}

bool journal_scan_settled(const struct journal_scan *s)
{
	return !s || s->has_read;
}

const char *journal_scan_unreadable(const struct journal_scan *s)
{
	if (!journal_scan_settled(s))
		return "the directory of journals";
	return s && s->known.unreadable[0] ? s->known.unreadable : NULL;
}

static const struct group *group_of(struct journal_scan *s, struct stored_journal *stored)
{
	return strcmp(stored->path, s->repaired) != 0
		   ? journal_bind(&stored->journal, s->app->model)
		   : NULL;
}

const struct stored_journal *journal_scan_find(struct journal_scan *s, uint32_t group_id,
					       bool is_locked)
{
	for (size_t i = 0; s && i < s->known.count; i++) {
		const struct group *g = group_of(s, &s->known.items[i]);

		if (g && g->id == group_id && s->known.items[i].is_locked == is_locked)
			return &s->known.items[i];
	}
	return NULL;
}

/* Returns the journal's first node that is in the group. */
static uint32_t member_of(const struct model *m, const struct journal *j, const struct group *g)
{
	for (size_t i = 0; g && i < j->node_count; i++) {
		const struct node *n = model_node(m, j->nodes[i].node_id);

		if (n && !n->is_sentinel && n->group_id == g->id)
			return n->id;
	}
	return 0;
}

static void report(struct journal_scan *s)
{
	uint32_t nodes[JOURNAL_FILES_MAX];
	int64_t started_ms[JOURNAL_FILES_MAX];
	size_t count = 0;

	for (size_t i = 0; i < s->known.count; i++) {
		struct stored_journal *stored = &s->known.items[i];
		const struct group *g = group_of(s, stored);
		uint32_t id = member_of(s->app->model, &stored->journal, g);
		char reason[SENTENCE_BYTES];

		if (id == 0 || stored->is_locked || ids_contain(nodes, count, id))
			continue;
		/* The plan offers no other step than :repair for an unfinished switchover. */
		if (recovery_would_hand_over(&stored->journal, s->app->model, g, reason))
			continue;
		started_ms[count] = stored->journal.started_wall_ms;
		nodes[count++] = id;
	}
	for (size_t i = 0; i < s->reported_count; i++)
		if (!ids_contain(nodes, count, s->reported[i]))
			report_unfinished(s->app, s->reported[i], 0);
	for (size_t i = 0; i < count; i++)
		if (!ids_contain(s->reported, s->reported_count, nodes[i]))
			report_unfinished(s->app, nodes[i], started_ms[i]);
	memcpy(s->reported, nodes, count * sizeof(nodes[0]));
	s->reported_count = count;
}

void journal_scan_tick(struct journal_scan *s)
{
	if (!s)
		return;
	if (!s->reader && clock_mono_ms() - s->read_ms > SCAN_INTERVAL_MS)
		start_reading(s);
	report(s);
}

void journal_scan_forget(struct journal_scan *s, const char *path)
{
	if (s)
		text_format(s->repaired, sizeof(s->repaired), "%s", path);
}

struct deletion {
	struct journal_scan *scan; /* only for the event loop */
	char path[JOURNAL_PATH_BYTES];
};

static void delete_file(void *data)
{
	const struct deletion *d = data;

	unlink(d->path);
}

static void on_deleted(void *data)
{
	struct deletion *d = data;

	d->scan->deleter = NULL;
	free(d);
}

void journal_scan_delete(struct journal_scan *s, const char *path)
{
	if (!s)
		return;
	struct deletion *d = mem_alloc(sizeof(*d));

	d->scan = s;
	text_format(d->path, sizeof(d->path), "%s", path);
	journal_scan_forget(s, path);
	background_job_cancel(s->deleter, 0, free);
	s->deleter = background_job_start(s->app->loop, delete_file, on_deleted, d);
}

bool journal_scan_is_handed_over(struct journal_scan *s, uint32_t group_id,
				 char reason[static SENTENCE_BYTES])
{
	const struct stored_journal *stored = journal_scan_find(s, group_id, false);

	return stored && recovery_would_hand_over(&stored->journal, s->app->model,
						  model_group(s->app->model, group_id), reason);
}

void journal_scan_describe(struct journal_scan *s, struct action *repair)
{
	const struct stored_journal *stored = journal_scan_find(s, repair->on.group_id, false);
	char reason[SENTENCE_BYTES];

	if (journal_scan_is_handed_over(s, repair->on.group_id, reason))
		action_refuse(repair, s->app->model, reason, clock_mono_ms());
	else if (stored)
		recovery_describe(&stored->journal, &repair->sheet);
}
