#include "features/maintenance/roll_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/background_job.h"
#include "base/file.h"
#include "base/file_replace.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "base/writer.h"
#include "app/history/history_store.h"
#include "model/restart/roll_goal.h"

#define FILE_BYTES  (64 << 20)
#define CLOSE_MS    2000
#define FILE_SUFFIX ".roll"

enum change { APPEND, REPLACE, REMOVE };

struct saved_plan {
	char *path;
	struct buf text;
};

/* The files of one section of the configuration. */
struct listing {
	char directory[HISTORY_PATH_BYTES / 2], key[HISTORY_KEY_BYTES];
	struct saved_plan *plans;
	size_t count, cap;
	struct buf err;
};

/* One change of the file, and the file's state afterwards. */
struct update {
	char path[HISTORY_PATH_BYTES];
	enum change change;
	struct buf lines;
	struct buf text;
	bool is_missing;
	int error;
};

struct roll_file {
	struct ev_loop *loop;
	struct background_job *job; /* while it runs, it owns `listing` and `update` */
	struct listing listing;
	struct update update;
	bool is_selected;
	bool has_result;   /* an update has finished, and its result is not processed yet */
	struct buf known;  /* the file contents already applied to the model */
	struct buf unsent; /* lines that the next update will write */
	enum change change;
	int error;
	char wanted_key[HISTORY_KEY_BYTES];
	void (*listed)(void *owner); /* NULL: no listing is wanted */
	void *owner;
};

/* --- finding saved plans ---------------------------------------------------------------------- */

static bool read_text(const char *path, struct buf *text)
{
	struct stat st;

	buf_free(text);
	return file_read(path, FILE_BYTES, text, &st) && file_is_private(path, &st);
}

static bool plan_belongs_to(const struct model *m, const struct deployment *d, const char *text,
			    int64_t wall_ms)
{
	struct roll_goal *g = roll_goal_parse(text);
	bool is_valid = g && !roll_goal_is_expired(g, wall_ms);
	const struct node *n = NULL;
	size_t cursor = 0;

	while (is_valid && (n = model_next_member(m, d->id, &cursor)) && !roll_mark_of(g, n))
		;
	roll_goal_free(g);
	return n;
}

/* Two sections of a configuration file may have the same addresses, so a file's name begins with the key of its section. */
static char *section_key(const struct deployment *d, char out[static HISTORY_KEY_BYTES])
{
	return history_store_key(d->named ? d->name : "", out);
}

static bool is_candidate(const char *name, const char *key)
{
	const char *dot = strrchr(name, '.');

	return dot && strcmp(dot, FILE_SUFFIX) == 0 && strncmp(name, key, strlen(key)) == 0;
}

static void add_plan(struct listing *l, const char *name)
{
	struct buf path = BUF_INIT, text = BUF_INIT;

	buf_addf(&path, "%s/%s", l->directory, name);
	if (read_text(buf_str(&path), &text)) {
		*MEM_APPEND(l->plans, l->count, l->cap) =
		    (struct saved_plan){mem_strdup(buf_str(&path)), text};
	} else {
		buf_free(&text);
	}
	buf_free(&path);
}

static void read_plans(struct listing *l)
{
	DIR *dir = opendir(l->directory);
	const struct dirent *entry;

	while (dir && (entry = readdir(dir)))
		if (is_candidate(entry->d_name, l->key))
			add_plan(l, entry->d_name);
	if (dir)
		closedir(dir);
}

static void clear_listing(struct listing *l)
{
	for (size_t i = 0; i < l->count; i++) {
		free(l->plans[i].path);
		buf_free(&l->plans[i].text);
	}
	free(l->plans);
	buf_free(&l->err);
	*l = (struct listing){0};
}

static const struct saved_plan *find_plan(const struct listing *l, const struct model *m,
					  const struct deployment *d, int64_t wall_ms)
{
	for (size_t i = 0; i < l->count; i++)
		if (plan_belongs_to(m, d, buf_str(&l->plans[i].text), wall_ms))
			return &l->plans[i];
	return NULL;
}

/* Derives the name from the lowest member key, so concurrent sessions choose the same file. */
static void set_new_path(const struct model *m, const struct deployment *d, const char *directory,
			 struct update *out)
{
	char least[ROLL_KEY_BYTES] = "", key[ROLL_KEY_BYTES];
	char section[HISTORY_KEY_BYTES], member[HISTORY_KEY_BYTES];

	FOR_EACH_NODE(n, m, d->id)
		if (strcmp(roll_key(n, key), least) < 0 || least[0] == '\0')
			text_format(least, sizeof(least), "%s", key);
	text_format(out->path, sizeof(out->path), "%s/%s-%s" FILE_SUFFIX, directory,
		    section_key(d, section), history_store_key(least, member));
}

bool roll_file_read(const struct model *m, const struct deployment *d, int64_t wall_ms,
		    struct buf *text)
{
	struct listing l = {0};
	const struct saved_plan *plan;
	bool found;

	section_key(d, l.key);
	if (state_dir_path(l.directory, sizeof(l.directory)))
		read_plans(&l);
	plan = find_plan(&l, m, d, wall_ms);
	found = plan != NULL;
	if (found)
		buf_addstr(text, buf_str(&plan->text));
	clear_listing(&l);
	return found;
}

/* --- in a background job -------------------------------------------------------------------------- */

/* Returns 0 or errno. */
static int write_lines(int fd, void *lines)
{
	size_t written;

	return writer_put(fd, lines, &written);
}

/* Returns 0 or errno. */
static int append(const char *path, struct buf *lines)
{
	int fd = open(path, O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW), error;

	if (fd < 0)
		return errno;
	error = write_lines(fd, lines);
	return close(fd) != 0 && error == 0 ? errno : error;
}

static void write_update(void *data)
{
	struct update *u = &((struct roll_file *)data)->update;
	struct stat st;

	if (u->change == REMOVE)
		u->error = unlink(u->path) != 0 && errno != ENOENT ? errno : 0;
	else if (u->change == REPLACE)
		u->error = file_replace(u->path, write_lines, &u->lines, NULL);
	else
		u->error = u->lines.len > 0 ? append(u->path, &u->lines) : 0;
	u->is_missing = stat(u->path, &st) != 0 && errno == ENOENT;
	if (!read_text(u->path, &u->text))
		buf_free(&u->text);
}

static void read_listing(void *data)
{
	struct listing *l = &((struct roll_file *)data)->listing;

	if (state_dir(l->directory, sizeof(l->directory), &l->err))
		read_plans(l);
}

/* --- in the loop ---------------------------------------------------------------------------------- */

static void start_pending(struct roll_file *f);

static void on_updated(void *data)
{
	struct roll_file *f = data;

	f->job = NULL;
	f->has_result = true;
	/* A file that could not be created is missing for that first reason. */
	bool repeats_error =
	    f->error != 0 && f->update.change == APPEND && f->update.error == ENOENT;

	if ((f->update.lines.len > 0 || f->update.change != APPEND) && !repeats_error)
		f->error = f->update.error;
	start_pending(f);
}

static void start_update(struct roll_file *f)
{
	f->update.change = f->change;
	buf_free(&f->update.lines);
	f->update.lines = f->unsent;
	f->unsent = (struct buf)BUF_INIT;
	f->change = APPEND;
	f->has_result = false;
	f->job = background_job_start(f->loop, write_update, on_updated, f);
}

static void on_listed(void *data)
{
	struct roll_file *f = data;
	void (*listed)(void *owner) = f->listed;

	f->job = NULL;
	f->listed = NULL;
	if (listed)
		listed(f->owner);
	clear_listing(&f->listing);
}

/* While no file is selected, writes the previous file's pending changes, then starts a requested
 * listing. */
static void start_pending(struct roll_file *f)
{
	if (f->job || f->is_selected)
		return;
	if (f->change != APPEND || f->unsent.len > 0) {
		start_update(f);
	} else if (f->listed) {
		memcpy(f->listing.key, f->wanted_key, sizeof(f->listing.key));
		f->job = background_job_start(f->loop, read_listing, on_listed, f);
	}
}

struct roll_file *roll_file_new(struct ev_loop *loop)
{
	struct roll_file *f = mem_alloc(sizeof(*f));

	f->loop = loop;
	return f;
}

void roll_file_list(struct roll_file *f, const struct deployment *d, void (*listed)(void *owner),
		    void *owner)
{
	section_key(d, f->wanted_key);
	f->listed = listed;
	f->owner = owner;
	start_pending(f);
}

bool roll_file_select(struct roll_file *f, const struct model *m, const struct deployment *d,
		      int64_t wall_ms, struct buf *text, struct buf *err)
{
	const struct saved_plan *plan = find_plan(&f->listing, m, d, wall_ms);

	if (f->listing.err.len > 0) {
		buf_addstr(err, buf_str(&f->listing.err));
		return false;
	}
	buf_reset(&f->known);
	if (plan) {
		text_format(f->update.path, sizeof(f->update.path), "%s", plan->path);
		buf_addstr(&f->known, buf_str(&plan->text));
	} else {
		set_new_path(m, d, f->listing.directory, &f->update);
	}
	buf_addstr(text, buf_str(&f->known));
	f->is_selected = true;
	f->has_result = false;
	f->error = 0;
	return true;
}

void roll_file_deselect(struct roll_file *f)
{
	f->is_selected = false;
	start_pending(f);
}

void roll_file_begin(struct roll_file *f)
{
	f->change = REPLACE;
	buf_reset(&f->unsent);
	buf_addstr(&f->unsent, ROLL_FILE_HEADER);
}

void roll_file_add(struct roll_file *f, const char *lines)
{
	buf_addstr(&f->unsent, lines);
}

void roll_file_remove(struct roll_file *f)
{
	f->change = REMOVE;
	buf_reset(&f->unsent);
}

/* Appends the file's new lines. Skips this session's own lines, unless another session wrote before
 * them. */
static void collect_new_lines(struct roll_file *f, struct buf *lines)
{
	const char *text = buf_str(&f->update.text), *last = strrchr(text, '\n');
	size_t complete_len = last ? (size_t)(last - text) + 1 : 0, from;

	if (f->update.change != APPEND)
		buf_reset(&f->known);
	if (f->update.is_missing && f->known.len > 0)
		buf_addstr(lines, ROLL_LINE_END);
	from = text_starts_with(text, buf_str(&f->known)) ? f->known.len : 0;
	if (text_starts_with(text + from, buf_str(&f->update.lines)))
		from += f->update.lines.len;
	if (complete_len > from)
		buf_add(lines, text + from, complete_len - from);
	buf_reset(&f->known);
	buf_add(&f->known, text, complete_len);
}

void roll_file_follow(struct roll_file *f, struct buf *lines)
{
	if (f->job)
		return;
	if (f->has_result && f->change == APPEND)
		collect_new_lines(f, lines);
	start_update(f);
}

int roll_file_error(const struct roll_file *f)
{
	return f->error;
}

static void free_file(void *data)
{
	struct roll_file *f = data;

	clear_listing(&f->listing);
	buf_free(&f->update.lines);
	buf_free(&f->update.text);
	buf_free(&f->known);
	buf_free(&f->unsent);
	free(f);
}

void roll_file_free(struct roll_file *f)
{
	if (!f)
		return;
	f->listed = NULL;
	roll_file_deselect(f);
	background_job_wait(f->job, CLOSE_MS); /* the job's callback starts the final update */
	if (f->job)
		background_job_cancel(f->job, CLOSE_MS, free_file);
	else
		free_file(f);
}
