#include "app/action/detached_demotions.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/local_socket.h"

#define PREFIX           "demotion-"
#define DIRECTORY_BYTES  4000
#define FILE_NAME_BYTES  64
#define FILES_MAX        16
#define SCAN_INTERVAL_MS 2000
#define CLOSE_MS         1000

static bool find_directory(char out[static DIRECTORY_BYTES])
{
	struct buf err = BUF_INIT;
	bool is_found = local_socket_dir(out, DIRECTORY_BYTES, &err);

	buf_free(&err);
	return is_found;
}

/* --- the detached process --------------------------------------------------------------------- */

struct demotion_file {
	int fd;
	char path[DIRECTORY_BYTES + FILE_NAME_BYTES];
};

struct demotion_file *demotion_file_create(uint32_t action_id, const struct node *old,
					   const struct node *master)
{
	char directory[DIRECTORY_BYTES], addr[ENDPOINT_TEXT_BYTES];

	if (!old || !master || !find_directory(directory))
		return NULL;
	struct demotion_file *f = mem_alloc(sizeof(*f));

	snprintf(f->path, sizeof(f->path), "%s/" PREFIX "%ld-%u", directory, (long)getpid(),
		 action_id);
	f->fd = open(f->path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (f->fd >= 0 && flock(f->fd, LOCK_EX) == 0 &&
	    dprintf(f->fd, "%s\n%s\n", endpoint_format(&old->addr, addr), master->run_id) > 0)
		return f;
	demotion_file_free(f);
	return NULL;
}

bool demotion_file_was_deleted(const struct demotion_file *f)
{
	return f && access(f->path, F_OK) != 0 && errno == ENOENT;
}

void demotion_file_free(struct demotion_file *f)
{
	if (f && f->fd >= 0) {
		unlink(f->path);
		close(f->fd);
	}
	free(f);
}

/* --- a dashboard ------------------------------------------------------------------------------ */

struct detached_demotion {
	char file_name[FILE_NAME_BYTES];
	struct endpoint old_master;
	char master_run_id[ID_BYTES];
};

struct listing {
	struct detached_demotion items[FILES_MAX];
	size_t count;
	char cancelled[FILE_NAME_BYTES]; /* the file to delete first, or "" */
};

struct detached_demotions {
	struct ev_loop *loop;
	struct listing known;
	struct listing read;           /* belongs to the background job */
	struct background_job *reader; /* NULL if no scan is running */
	int64_t read_ms;
};

static bool parse_file(char *text, struct detached_demotion *out)
{
	const char *addr = strsep(&text, "\n"), *run_id = strsep(&text, "\n");

	if (!text || !endpoint_parse(&out->old_master, addr, 0))
		return false;
	text_clean(out->master_run_id, sizeof(out->master_run_id), run_id, strlen(run_id));
	return true;
}

/* The file of a process that has died is no longer locked. It gets its text only after the lock. */
static bool read_file(int directory_fd, const char *name, struct detached_demotion *out)
{
	char text[ENDPOINT_TEXT_BYTES + ID_BYTES + 2] = "";
	int fd = openat(directory_fd, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	if (fd < 0)
		return false;
	bool is_valid = read(fd, text, sizeof(text) - 1) > 0 && parse_file(text, out);
	bool is_locked = flock(fd, LOCK_SH | LOCK_NB) != 0;

	close(fd);
	if (is_valid && !is_locked)
		unlinkat(directory_fd, name, 0);
	text_format(out->file_name, sizeof(out->file_name), "%s", name);
	return is_valid && is_locked;
}

static void read_directory(void *data)
{
	struct listing *l = &((struct detached_demotions *)data)->read;
	char directory[DIRECTORY_BYTES];
	DIR *dir = find_directory(directory) ? opendir(directory) : NULL;
	const struct dirent *entry;

	if (!dir)
		return;
	if (l->cancelled[0] != '\0')
		unlinkat(dirfd(dir), l->cancelled, 0);
	while (l->count < FILES_MAX && (entry = readdir(dir)))
		if (text_starts_with(entry->d_name, PREFIX) &&
		    strlen(entry->d_name) < FILE_NAME_BYTES &&
		    read_file(dirfd(dir), entry->d_name, &l->items[l->count]))
			l->count++;
	closedir(dir);
}

static void on_directory_read(void *data)
{
	struct detached_demotions *d = data;

	memcpy(d->known.items, d->read.items, sizeof(d->known.items));
	d->known.count = d->read.count;
	d->reader = NULL;
}

void detached_demotions_tick(struct detached_demotions *d)
{
	if (!d || d->reader)
		return;
	if (d->known.cancelled[0] == '\0' && clock_mono_ms() - d->read_ms < SCAN_INTERVAL_MS)
		return;
	d->read.count = 0;
	memcpy(d->read.cancelled, d->known.cancelled, sizeof(d->read.cancelled));
	d->known.cancelled[0] = '\0';
	d->read_ms = clock_mono_ms();
	d->reader = background_job_start(d->loop, read_directory, on_directory_read, d);
}

struct detached_demotions *detached_demotions_new(struct ev_loop *loop)
{
	struct detached_demotions *d = mem_alloc(sizeof(*d));

	d->loop = loop;
	return d;
}

void detached_demotions_free(struct detached_demotions *d)
{
	if (d && d->reader)
		background_job_cancel(d->reader, CLOSE_MS, free);
	else
		free(d);
}

/* Deployments in different networks can have the same addresses, so the new master's run id decides. */
static const struct detached_demotion *find_item(const struct detached_demotions *d,
						 const struct model *m, uint32_t deployment_id)
{
	for (size_t i = 0; d && i < d->known.count; i++) {
		const struct detached_demotion *item = &d->known.items[i];

		FOR_EACH_NODE(n, m, deployment_id)
			if (n->run_id[0] != '\0' && strcmp(n->run_id, item->master_run_id) == 0)
				return item;
	}
	return NULL;
}

const struct endpoint *detached_demotions_find(const struct detached_demotions *d,
					       const struct model *m, uint32_t deployment_id)
{
	const struct detached_demotion *item = find_item(d, m, deployment_id);

	return item ? &item->old_master : NULL;
}

void detached_demotions_cancel(struct detached_demotions *d, const struct model *m,
			       uint32_t deployment_id)
{
	const struct detached_demotion *item = find_item(d, m, deployment_id);

	if (!item)
		return;
	memcpy(d->known.cancelled, item->file_name, sizeof(d->known.cancelled));
	detached_demotions_tick(d);
}
