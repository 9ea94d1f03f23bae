#include "app/history/history_files.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/mem.h"
#include "io/recording/recording_writer.h"

#define KEY_DIGITS 16

/* Matches KEY-1795170667.rec, where the number is the file's start time. */
static bool is_history_file_name(const char *name)
{
	size_t len = strspn(name, "0123456789abcdef"), digits;

	if (len != KEY_DIGITS || name[len] != '-')
		return false;
	digits = strspn(name + len + 1, "0123456789");
	return digits > 0 && strcmp(name + len + 1 + digits, ".rec") == 0;
}

static void add_file(struct history_files *f, const char *directory, const char *name,
		     bool is_foreign)
{
	struct buf path = BUF_INIT;
	struct stat s;

	buf_addf(&path, "%s/%s", directory, name);
	if (lstat(buf_str(&path), &s) == 0 && S_ISREG(s.st_mode))
		*MEM_APPEND(f->items, f->count, f->cap) =
		    (struct history_file){.path = mem_strdup(buf_str(&path)),
					  .is_foreign = is_foreign,
					  .created_s = strtoll(strrchr(name, '-') + 1, NULL, 10),
					  .ended_s = s.st_mtime,
					  .bytes = s.st_size};
	buf_free(&path);
}

void history_files_add(struct history_files *f, const char *directory, const char *key)
{
	DIR *dir = opendir(directory);
	struct dirent *entry;

	while (dir && (entry = readdir(dir)))
		if (is_history_file_name(entry->d_name))
			add_file(f, directory, entry->d_name,
				 !key || strncmp(entry->d_name, key, KEY_DIGITS) != 0);
	if (dir)
		closedir(dir);
}

void history_files_move(struct history_files *f, struct history_file *file)
{
	*MEM_APPEND(f->items, f->count, f->cap) = *file;
	file->path = NULL;
}

void history_files_free(struct history_files *f)
{
	for (size_t i = 0; i < f->count; i++)
		free(f->items[i].path);
	free(f->items);
	*f = (struct history_files){0};
}

static int by_start_time(const void *a, const void *b)
{
	const struct history_file *x = a, *y = b;

	if (x->created_s != y->created_s)
		return x->created_s > y->created_s ? -1 : 1;
	return strcmp(y->path, x->path);
}

void history_files_sort(struct history_files *f)
{
	mem_sort(f->items, f->count, sizeof(f->items[0]), by_start_time);
}

/* True if `file` suits the time at_s better than `best` (may be NULL). Both began by at_s. */
static bool is_better(const struct history_file *file, const struct history_file *best,
		      int64_t at_s)
{
	bool covers = file->ended_s >= at_s, best_covers = best && best->ended_s >= at_s;

	if (!best || covers != best_covers)
		return !best || covers;
	if (covers)
		return best->is_foreign && !file->is_foreign;
	return file->ended_s > best->ended_s;
}

const struct history_file *history_files_at(const struct history_files *f, int64_t at_s)
{
	const struct history_file *best = NULL;

	for (size_t i = 0; i < f->count; i++) {
		const struct history_file *file = &f->items[i];

		if (file->created_s <= at_s && is_better(file, best, at_s))
			best = file;
	}
	return best;
}

const struct history_file *history_files_after(const struct history_files *f, int64_t end_s)
{
	const struct history_file *best = NULL;

	for (size_t i = 0; i < f->count; i++)
		if (f->items[i].ended_s > end_s &&
		    (!best || f->items[i].created_s < best->created_s))
			best = &f->items[i];
	return best;
}

const struct history_file *history_files_latest(const struct history_files *f,
						const char *skip_path, bool own)
{
	const struct history_file *best = NULL;

	for (size_t i = 0; i < f->count; i++)
		if (strcmp(f->items[i].path, skip_path) != 0 && !(own && f->items[i].is_foreign) &&
		    (!best || f->items[i].ended_s > best->ended_s))
			best = &f->items[i];
	return best;
}

/* True if the two files have the same directory and key. */
static bool have_same_targets(const struct history_file *a, const struct history_file *b)
{
	size_t len = (size_t)(strrchr(a->path, '-') - a->path);

	return strncmp(a->path, b->path, len + 1) == 0;
}

int64_t history_files_bytes(const struct history_files *f, const struct history_file *file)
{
	int64_t sum = 0;

	for (size_t i = 0; i < f->count; i++)
		sum += have_same_targets(&f->items[i], file) ? f->items[i].bytes : 0;
	return sum;
}

bool history_files_are_in_use(const struct history_files *f, const struct history_file *file)
{
	const struct history_file *newest = f->items;

	while (!have_same_targets(newest, file))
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
			   bool is_unrelated)
{
	size_t excluded = (size_t)(file - f->items);
	const struct history_file reference = {.path = mem_strdup(file->path)};

	for (size_t i = f->count; i-- > 0;)
		if (i == excluded || (is_unrelated && have_same_targets(&reference, &f->items[i])))
			drop(f, i);
	free(reference.path);
}
