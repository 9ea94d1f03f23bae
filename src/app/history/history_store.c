#include "app/history/history_store.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/background_job.h"
#include "base/clock.h"
#include "base/file_replace.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "base/user_group.h"
#include "app/history/history_sampling.h"
#include "app/history/history_shared.h"
#include "io/recording/recording_writer.h"

/* A file is rotated at 1/PARTS of the size or age limit, because the newest file is read at
 * startup. */
#define PARTS      12
#define NAME_TRIES 10 /* allows this many sessions to start in the same second */
#define RETRY_MS   300000
/* Minimum age for rotation by size, because each file starts with a full key frame. */
#define FILE_MIN_MS          60000
#define FILE_MAX_MS          3600000 /* maximum time span of a file, so that it opens quickly */
#define FOREIGN_RETENTION_MS (90 * INT64_C(86400000))
#define ERROR_CLEAR_MS       10000 /* an error is cleared once a new file has worked this long */

/* All that is needed to create and delete files. */
struct store {
	struct history_location where;
	struct history_limits limits;
	bool in_state_dir;
	bool has_group;
	gid_t group; /* the Unix group that may read the files */
};

/* A file that a background job creates or closes. */
struct file_job {
	struct history_store *history; /* must not be used in the job's thread */
	struct store store;
	struct recorder *recorder;
	char path[HISTORY_PATH_BYTES];
	bool is_empty; /* the file exists but has no key frame, so closing deletes it */
	struct buf err;
};

struct history_store {
	struct ev_loop *loop;
	struct store store;
	bool should_record;
	struct recorder_config config;
	struct recorder *recorder; /* NULL after an error, until the retry */
	/* One job at a time, so that a slow disk cannot pile up unwritten files. */
	struct background_job *job;
	struct file_job *next; /* a newly created file, activated by the next tick */
	char path[HISTORY_PATH_BYTES];
	char error[160]; /* why recording stopped; "": no error */
	int64_t begun_ms, interval_ms, retry_ms;
	int64_t sampling_ratio; /* every Nth poll is recorded completely */
};

/* --- files --------------------------------------------------------------------------------------- */

static void own_files(const struct history_location *where, struct history_files *out)
{
	*out = (struct history_files){0};
	if (where->directory[0])
		history_files_add(out, where->directory, where->key);
	history_files_sort(out);
}

void history_store_files(const struct history_location *where, struct history_files *out,
			 struct buf *why)
{
	struct buf unused = BUF_INIT;

	own_files(where, out);
	if (where->shared[0] && strcmp(where->shared, where->directory) != 0)
		history_shared_add(out, where->shared, where->shared_is_named, why ? why : &unused);
	history_files_sort(out);
	buf_free(&unused);
}

static int64_t part_bytes(const struct store *s)
{
	int64_t bytes = s->limits.bytes / PARTS;

	return bytes > RECORDING_LEAST_BYTES ? bytes : RECORDING_LEAST_BYTES;
}

/* Also deletes the temporary file of an interrupted rewrite. */
static void remove_file(const char *path)
{
	struct buf part = BUF_INIT;

	buf_addf(&part, "%s" FILE_REPLACE_SUFFIX, path);
	unlink(buf_str(&part));
	unlink(path);
	buf_free(&part);
}

/* Files of other targets are retained longer, because they may be those targets' only history. */
static bool is_too_old(const struct store *s, const struct history_file *file)
{
	int64_t max_age_ms = file->is_foreign && s->limits.ms < FOREIGN_RETENTION_MS
				 ? FOREIGN_RETENTION_MS
				 : s->limits.ms;

	return file->ended_s < (clock_wall_ms() - max_age_ms) / 1000;
}

/* True if the files of other targets exceed this session's size limit. Their writer, such as a
 * stopped service, must have had a larger limit. */
static bool has_larger_limits(const struct store *s, const struct history_files *files,
			      const struct history_file *file)
{
	return file->is_foreign && history_files_bytes(files, file) > s->limits.bytes;
}

/* Deletes files that are too old or exceed the directory's size limit, to make room for a new file.
 * Spares files that are being written, and those of other running processes, whose limits may
 * differ. */
static void make_room(const struct store *s)
{
	int64_t sum = part_bytes(s);
	struct history_files files;

	own_files(&s->where, &files);
	for (size_t i = 0; i < files.count; i++) {
		const struct history_file *file = &files.items[i];

		bool counts = !has_larger_limits(s, &files, file);

		if (history_files_are_in_use(&files, file))
			continue;
		sum += counts ? file->bytes : 0;
		if (((counts && sum > s->limits.bytes) || is_too_old(s, file)) &&
		    !recording_is_written(file->path))
			remove_file(file->path);
	}
	history_files_free(&files);
}

/* --- group access ----------------------------------------------------------------------------- */

static bool grant_group_access(const struct store *s, const char *path, mode_t mode)
{
	return chown(path, (uid_t)-1, s->group) == 0 && chmod(path, mode) == 0;
}

/* Gives the group read access. A failure is reported, but does not stop the recording. */
static void share(struct store *s, const char *group, struct buf *err)
{
	const char *why = NULL;

	if (!user_group_find(group, &s->group))
		why = "there is no such group";
	else if (!grant_group_access(s, s->where.directory, 0750))
		why = strerror(errno);
	if (why)
		buf_addf(err, "group %s cannot read it: %s", group, why);
	s->has_group = !why;
}

/* --- the recorder -------------------------------------------------------------------------------- */

static void record_interval(const struct history_store *h, int64_t now_ms)
{
	/* A replay uses this interval to decide which replies are late. */
	if (h->recorder && h->interval_ms != 0)
		recorder_interval(h->recorder, h->interval_ms * h->sampling_ratio, now_ms);
}

static void update_sampling_ratio(struct history_store *h, const struct model *m, int64_t now_ms)
{
	int64_t before = h->sampling_ratio;

	h->sampling_ratio = history_sampling_ratio(model_node_count(m), h->interval_ms);
	if (h->sampling_ratio != before)
		record_interval(h, now_ms);
}

/* --- creating and closing a file: these block ---------------------------------------------------- */

static void create_with_free_name(struct file_job *f)
{
	const struct history_location *where = &f->store.where;
	int64_t now_s = clock_wall_ms() / 1000;

	for (int i = 0; i < NAME_TRIES && !f->is_empty; i++) {
		snprintf(f->path, sizeof(f->path), "%s/%s-%012lld.rec", where->directory,
			 where->key, (long long)now_s + i);
		if (access(f->path, F_OK) == 0)
			continue;
		buf_reset(&f->err);
		f->is_empty = recorder_create_file(f->recorder, f->path, &f->err);
	}
}

/* Only the state directory is created on demand. */
static bool prepare_directory(struct store *s, struct buf *err)
{
	return !s->in_state_dir || state_dir(s->where.directory, sizeof(s->where.directory), err);
}

static void create_file(void *data)
{
	struct file_job *f = data;
	struct store *s = &f->store;

	if (!f->recorder || !prepare_directory(s, &f->err))
		return;
	make_room(s);
	create_with_free_name(f);
	if (f->is_empty && s->has_group)
		grant_group_access(s, f->path, 0640);
}

static void close_file(void *data)
{
	struct file_job *f = data;

	recorder_close(f->recorder, f->is_empty ? 0 : RECORDER_DRAIN_MS);
	if (f->is_empty)
		unlink(f->path);
	f->recorder = NULL;
	f->is_empty = false;
}

/* Blocks only if the job still has a file. */
static void free_file_job(void *data)
{
	struct file_job *f = data;

	close_file(f);
	buf_free(&f->err);
	free(f);
}

/* --- the first file ------------------------------------------------------------------------------ */

static struct file_job *new_file_job(struct history_store *h)
{
	struct file_job *f = mem_alloc(sizeof(*f));

	f->history = h;
	f->store = h->store;
	return f;
}

static struct file_job *prepare_file(struct history_store *h)
{
	struct file_job *f = new_file_job(h);

	f->recorder = recorder_new(&h->config, &f->err);
	return f;
}

/* Starts recording into the job's file, and frees the job. Returns false, with the reason in err,
 * if no file was created. */
static bool activate_file(struct history_store *h, struct file_job *f, int64_t now_ms,
			  struct buf *err)
{
	if (f->is_empty) {
		h->recorder = f->recorder;
		memcpy(h->path, f->path, sizeof(h->path));
		h->begun_ms = now_ms;
		record_interval(h, now_ms);
		f->recorder = NULL;
		f->is_empty = false;
	}
	buf_addstr(err, buf_str(&f->err));
	free_file_job(f);
	return h->recorder != NULL;
}

static bool open_first_file(struct history_store *h, struct buf *err)
{
	struct file_job *f = prepare_file(h);

	create_file(f);
	return activate_file(h, f, clock_mono_ms(), err);
}

char *history_store_key(const char *targets, char out[static HISTORY_KEY_BYTES])
{
	snprintf(out, HISTORY_KEY_BYTES, "%016llx",
		 (unsigned long long)recording_check(targets, strlen(targets)));
	return out;
}

static void set_file_key(struct history_store *h, const struct history_store_config *c)
{
	struct buf identity = BUF_INIT;

	buf_addf(&identity, "%s%s", c->is_service ? "serve " : "", c->targets);
	history_store_key(buf_str(&identity), h->store.where.key);
	buf_free(&identity);
}

struct history_store *history_store_open(const struct history_store_config *c, struct buf *err)
{
	struct history_store *h = mem_alloc(sizeof(*h));
	struct history_location *where = &h->store.where;
	struct buf why = BUF_INIT;

	h->loop = c->loop;
	h->store.limits = c->limits;
	h->sampling_ratio = history_sampling_ratio(0, 0);
	h->config = c->recorder;
	/* Twice the rotation size, because a file may outgrow that before FILE_MIN_MS. */
	h->config.max_bytes = 2 * part_bytes(&h->store);
	text_format(where->shared, sizeof(where->shared), "%s", c->shared ? c->shared : "");
	where->shared_is_named = c->shared_is_named;
	set_file_key(h, c);
	h->store.in_state_dir = !c->directory;
	if (c->should_record && c->directory)
		text_format(where->directory, sizeof(where->directory), "%s", c->directory);
	if (c->should_read && !state_dir_path(where->directory, sizeof(where->directory)))
		where->directory[0] = '\0';
	h->should_record = c->should_record && prepare_directory(&h->store, &why);
	if (h->should_record && c->group && c->group[0])
		share(&h->store, c->group, err);
	h->should_record = h->should_record && open_first_file(h, &why);
	if (c->should_record && !h->should_record) {
		buf_reset(err);
		buf_addstr(err, buf_str(&why));
	}
	buf_free(&why);
	return h;
}

bool history_store_is_recording(const struct history_store *h)
{
	return h->should_record;
}

const char *history_store_path(const struct history_store *h)
{
	return h->path;
}

const struct history_location *history_location(const struct history_store *h)
{
	return &h->store.where;
}

void history_store_add(struct history_store *h, const struct model *m,
		       const struct observation *obs)
{
	if (h && h->recorder && !history_sampling_skips(m, obs, h->interval_ms, h->sampling_ratio))
		recorder_add(h->recorder, m, obs);
}

/* --- rotation ------------------------------------------------------------------------------------ */

static void set_error(struct history_store *h, const char *why, int64_t now_ms)
{
	text_format(h->error, sizeof(h->error), "%s", why);
	h->retry_ms = now_ms + RETRY_MS;
}

static void on_closed(void *data)
{
	struct file_job *f = data;

	f->history->job = NULL;
	free_file_job(f);
}

static void on_created(void *data)
{
	struct file_job *f = data;

	f->history->job = NULL;
	f->history->next = f;
}

static void end_current(struct history_store *h, const struct model *m, bool has_failed)
{
	struct file_job *f = new_file_job(h);

	recorder_flush(h->recorder, m);
	recorder_end(h->recorder);
	f->recorder = h->recorder;
	f->is_empty = has_failed && !recorder_can_be_played(h->recorder);
	memcpy(f->path, h->path, sizeof(f->path));
	h->recorder = NULL;
	h->job = background_job_start(h->loop, close_file, on_closed, f);
}

static void begin_next(struct history_store *h, int64_t now_ms)
{
	struct buf err = BUF_INIT;

	if (!activate_file(h, h->next, now_ms, &err))
		set_error(h, buf_str(&err), now_ms);
	h->next = NULL;
	buf_free(&err);
}

/* Returns true if the recorder has stopped. */
static bool check_recorder_error(struct history_store *h, int64_t now_ms)
{
	char why[sizeof(h->error)];

	if (!h->recorder || !recorder_stop_reason(h->recorder, why, sizeof(why)))
		return false;
	set_error(h, why, now_ms);
	return true;
}

static bool is_full(const struct history_store *h, int64_t now_ms)
{
	int64_t age_ms = now_ms - h->begun_ms;

	return age_ms >= h->store.limits.ms / PARTS || age_ms >= FILE_MAX_MS ||
	       (age_ms >= FILE_MIN_MS &&
		(int64_t)recorder_bytes(h->recorder) >= part_bytes(&h->store));
}

/* The old file ends and the new one begins in the same tick, so each observation is in exactly one of them. */
static void rotate(struct history_store *h, const struct model *m, int64_t now_ms, bool has_failed)
{
	if (h->recorder && (has_failed || h->next))
		end_current(h, m, has_failed);
	if (h->next)
		begin_next(h, now_ms);
	else if (!h->job && (h->recorder ? is_full(h, now_ms) : now_ms >= h->retry_ms))
		h->job = background_job_start(h->loop, create_file, on_created, prepare_file(h));
}

void history_store_tick(struct history_store *h, const struct model *m, int64_t now_ms,
			int64_t wall_ms)
{
	bool has_failed;

	if (!h || !h->should_record)
		return;
	has_failed = check_recorder_error(h, now_ms);
	if (h->recorder && !has_failed && now_ms - h->begun_ms >= ERROR_CLEAR_MS)
		h->error[0] = '\0';
	if (!h->job)
		rotate(h, m, now_ms, has_failed);
	if (!h->recorder)
		return;
	update_sampling_ratio(h, m, now_ms);
	recorder_tick(h->recorder, m, now_ms, wall_ms);
}

void history_store_interval(struct history_store *h, int64_t interval_ms, int64_t now_ms)
{
	if (!h)
		return;
	h->interval_ms = interval_ms;
	record_interval(h, now_ms);
}

const char *history_store_error(const struct history_store *h)
{
	return h->error;
}

void history_store_flush(struct history_store *h, const struct model *m)
{
	if (h && h->recorder)
		recorder_flush(h->recorder, m);
}

void history_store_close(struct history_store *h, const struct model *m, int timeout_ms)
{
	if (!h)
		return;
	if (h->recorder)
		recorder_last_state(h->recorder, m); /* the next session loads this state */
	recorder_close(h->recorder, timeout_ms);
	background_job_cancel(h->job, timeout_ms, free_file_job);
	if (h->next)
		free_file_job(h->next);
	free(h);
}
