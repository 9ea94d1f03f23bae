/* Saves lost writes to two files with mode 0600: one with the writes that a give-back would apply,
 * and one with the skipped writes, which need a review. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "features/lost_writes/export.h"
#include "features/lost_writes/give_back_private.h"

#define OUT_BYTES (64 * 1024)

struct file_writer {
	int fd, error;
	size_t used;
	char out[OUT_BYTES];
};

static bool flush(struct file_writer *s)
{
	for (size_t at = 0; at < s->used && s->error == 0;) {
		ssize_t put = write(s->fd, s->out + at, s->used - at);

		if (put >= 0)
			at += (size_t)put;
		else if (errno != EINTR)
			s->error = errno;
	}
	s->used = 0;
	return s->error == 0;
}

static bool put(const char *data, size_t len, void *owner)
{
	struct file_writer *s = owner;

	while (len > 0) {
		size_t chunk = len < OUT_BYTES - s->used ? len : OUT_BYTES - s->used;

		memcpy(s->out + s->used, data, chunk);
		s->used += chunk;
		data += chunk;
		len -= chunk;
		if (s->used == OUT_BYTES && !flush(s))
			return false;
	}
	return true;
}

/* Appends a name such as "redoubt-writes-mymaster-20261224-130512". */
static void add_stem(const struct give_back *g, time_t now, struct buf *out)
{
	char name[40], when[20];
	struct tm tm;

	text_format(name, sizeof(name), "%s", g->name);
	for (char *c = name; *c; c++)
		if (!strchr("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_",
			    *c))
			*c = '-';
	strftime(when, sizeof(when), "%Y%m%d-%H%M%S", localtime_r(&now, &tm));
	buf_addf(out, "redoubt-writes-%s-%s", name, when);
}

static int create(struct buf *path, const char *directory, const char *stem, bool for_review)
{
	buf_reset(path);
	buf_addf(path, "%s/%s%s.resp", directory, stem, for_review ? ".review" : "");
	return open(path->data, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
}

/* Creates the file in the operator's directory, or in the state directory if that fails. */
static int open_file(struct give_back *g, const char *stem, bool for_review)
{
	struct buf *path = &g->files[for_review], err = BUF_INIT;
	char directory[PATH_MAX];
	const char *first = g->directory ? g->directory : getcwd(directory, sizeof(directory));
	int fd = create(path, first ? first : ".", stem, for_review);

	if (fd < 0 && state_dir(directory, sizeof(directory), &err))
		fd = create(path, directory, stem, for_review);
	buf_free(&err);
	return fd;
}

static void export_groups(struct give_back *g, enum plan_action action, struct file_writer *s)
{
	struct exporter exporter = {.put = put, .owner = s};
	struct rewrite_target target = g->work->target;

	/* The earlier checks have excluded every group that depends on an expiring field. */
	target.has_expiring_fields = false;
	target.latest_ms = INT64_MAX;
	for (size_t i = 0; i < g->plan->group_count && !exporter.has_failed; i++) {
		struct plan_group *group = &g->plan->groups[i];
		struct rewrite *r;

		if (group->action != action)
			continue;
		r = rewrite_new(g->plan, group, &target);
		if (rewrite_start(r) || action == PLAN_LEAVE)
			export_group(&exporter, g->plan, group, r);
		else
			plan_leave(group, REASON_EXPIRY);
		rewrite_free(r);
	}
	export_done(&exporter);
}

static bool has_groups(const struct plan *p, enum plan_action action)
{
	for (size_t i = 0; i < p->group_count; i++)
		if (p->groups[i].action == action)
			return true;
	return false;
}

/* Returns 0 on success, or an errno value. */
static int save_file(struct give_back *g, const char *stem, bool for_review)
{
	enum plan_action action = for_review ? PLAN_LEAVE : PLAN_GIVE;
	struct file_writer *s;
	int error;

	if (!has_groups(g->plan, action))
		return 0;
	s = mem_alloc(sizeof(*s));
	s->fd = open_file(g, stem, for_review);
	if (s->fd < 0)
		s->error = errno;
	else
		export_groups(g, action, s);
	if (flush(s) && fsync(s->fd) != 0)
		s->error = errno;
	if (s->fd >= 0 && close(s->fd) != 0 && s->error == 0)
		s->error = errno;
	if (s->error != 0 && s->fd >= 0)
		unlink(g->files[for_review].data);
	error = s->error;
	mem_wipe_free(s, sizeof(*s));
	return error;
}

static void save(void *data)
{
	struct give_back *g = data;
	struct buf stem = BUF_INIT;
	int error;

	buf_reset(&g->files[0]);
	buf_reset(&g->files[1]);
	add_stem(g, (time_t)(clock_wall_ms() / 1000), &stem);
	error = save_file(g, stem.data, false);
	if (error == 0) {
		error = save_file(g, stem.data, true);
		if (error != 0 && g->files[0].len > 0)
			unlink(g->files[0].data);
	}
	g->work->save_error = error;
	buf_free(&stem);
}

static void add_path(struct buf *out, const char *before, const struct buf *path)
{
	char clean[PATH_MAX];

	text_clean(clean, sizeof(clean), buf_str(path), path->len);
	buf_addf(out, "%s%s", before, clean);
}

static void on_saved(void *data)
{
	struct give_back *g = data;
	const struct buf *unchanged = &g->files[0], *review = &g->files[1];
	struct buf text = BUF_INIT;

	g->work->job = NULL;
	if (g->work->save_error != 0) {
		add_path(&text, "", review->len > 0 ? review : unchanged);
		give_end(g, GIVE_FAILED, "%s could not be written: %s", text.data,
			 strerror(g->work->save_error));
		buf_free(&text);
		return;
	}
	if (unchanged->len > 0)
		add_path(&text, "Saved to ", unchanged);
	if (review->len > 0)
		add_path(&text,
			 unchanged->len > 0 ? "; the rest, for review, to "
					    : "Saved for review to ",
			 review);
	give_settle_rest(g, LOST_WRITES_SAVED);
	give_end(g, GIVE_DONE, "%s", text.len > 0 ? text.data : "There was nothing to save");
	buf_free(&text);
}

void give_save_begin(struct give_back *g)
{
	g->work->job = background_job_start(g->app->loop, save, on_saved, g);
}
