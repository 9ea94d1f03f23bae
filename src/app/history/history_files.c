#include "config.h"

#include "app/history/history_files.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/mem.h"
#include "io/recording/recording_writer.h"

#define ARCHIVE_KEY_DIGITS 16

/* KEY-1795170667.rec: since when. */
static bool is_history(const char *name)
{
	size_t len = strspn(name, "0123456789abcdef"), digits;

	if (len != ARCHIVE_KEY_DIGITS || name[len] != '-')
		return false;
	digits = strspn(name + len + 1, "0123456789");
	return digits > 0 && strcmp(name + len + 1 + digits, ".rec") == 0;
}

static void add_file(struct history_files *f, const char *folder, const char *name, bool is_foreign)
{
	struct buf path = BUF_INIT;
	struct stat s;

	buf_addf(&path, "%s/%s", folder, name);
	if (lstat(buf_str(&path), &s) == 0 && S_ISREG(s.st_mode)) {
		f->items = mem_grow(f->items, &f->cap, f->count + 1, sizeof(*f->items));
		f->items[f->count++] =
		    (struct history_file){.path = mem_strdup(buf_str(&path)),
					  .is_foreign = is_foreign,
					  .begun_s = strtoll(strrchr(name, '-') + 1, NULL, 10),
					  .ended_s = s.st_mtime,
					  .bytes = s.st_size};
	}
	buf_free(&path);
}

void history_files_add(struct history_files *f, const char *folder, const char *key)
{
	DIR *dir = opendir(folder);
	struct dirent *entry;

	while (dir && (entry = readdir(dir)))
		if (is_history(entry->d_name))
			add_file(f, folder, entry->d_name,
				 !key || strncmp(entry->d_name, key, ARCHIVE_KEY_DIGITS) != 0);
	if (dir)
		closedir(dir);
}

void history_files_move(struct history_files *f, struct history_file *file)
{
	f->items = mem_grow(f->items, &f->cap, f->count + 1, sizeof(*f->items));
	f->items[f->count++] = *file;
	file->path = NULL;
}

void history_files_free(struct history_files *f)
{
	for (size_t i = 0; i < f->count; i++)
		free(f->items[i].path);
	free(f->items);
	*f = (struct history_files){0};
}

static int by_begin(const void *a, const void *b)
{
	const struct history_file *x = a, *y = b;

	if (x->begun_s != y->begun_s)
		return x->begun_s > y->begun_s ? -1 : 1;
	return strcmp(y->path, x->path);
}

void history_files_sort(struct history_files *f)
{
	if (f->count > 0)
		qsort(f->items, f->count, sizeof(f->items[0]), by_begin);
}

/* Both began by then; best may be NULL. */
static bool is_better(const struct history_file *file, const struct history_file *best,
		      int64_t at_s)
{
	bool has_it = file->ended_s >= at_s, best_has_it = best && best->ended_s >= at_s;

	if (!best || has_it != best_has_it)
		return !best || has_it;
	if (has_it)
		return best->is_foreign && !file->is_foreign;
	return file->ended_s > best->ended_s;
}

const struct history_file *history_files_at(const struct history_files *f, int64_t at_s)
{
	const struct history_file *best = NULL;

	for (size_t i = 0; i < f->count; i++) {
		const struct history_file *file = &f->items[i];

		if (file->begun_s <= at_s && is_better(file, best, at_s))
			best = file;
	}
	return best;
}

const struct history_file *history_files_after(const struct history_files *f, int64_t end_s)
{
	const struct history_file *best = NULL;

	for (size_t i = 0; i < f->count; i++)
		if (f->items[i].ended_s > end_s && (!best || f->items[i].begun_s < best->begun_s))
			best = &f->items[i];
	return best;
}

const struct history_file *history_files_latest(const struct history_files *f, const char *but,
						bool own)
{
	const struct history_file *best = NULL;

	for (size_t i = 0; i < f->count; i++)
		if (strcmp(f->items[i].path, but) != 0 && !(own && f->items[i].is_foreign) &&
		    (!best || f->items[i].ended_s > best->ended_s))
			best = &f->items[i];
	return best;
}

/* Folder and key. */
static bool are_of_one(const struct history_file *a, const struct history_file *b)
{
	size_t len = (size_t)(strrchr(a->path, '-') - a->path);

	return strncmp(a->path, b->path, len + 1) == 0;
}

int64_t history_files_bytes(const struct history_files *f, const struct history_file *file)
{
	int64_t sum = 0;

	for (size_t i = 0; i < f->count; i++)
		sum += are_of_one(&f->items[i], file) ? f->items[i].bytes : 0;
	return sum;
}

bool history_files_are_in_use(const struct history_files *f, const struct history_file *file)
{
	const struct history_file *newest = f->items;

	while (!are_of_one(newest, file))
		newest++;
	return file->is_foreign && recording_is_written(newest->path);
}

static void drop(struct history_files *f, size_t i)
{
	free(f->items[i].path);
	memmove(&f->items[i], &f->items[i + 1], (f->count - i - 1) * sizeof(*f->items));
	f->count--;
}

void history_files_exclude(struct history_files *f, const struct history_file *file,
			   bool is_of_others)
{
	size_t refused = (size_t)(file - f->items);
	const struct history_file like = {.path = mem_strdup(file->path)};

	for (size_t i = f->count; i-- > 0;)
		if (i == refused || (is_of_others && are_of_one(&like, &f->items[i])))
			drop(f, i);
	free(like.path);
}
