/* A list of history files, and the choice among them by name, size and modification time. Their contents are not read. */
#ifndef HISTORY_HISTORY_FILES_H
#define HISTORY_HISTORY_FILES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct history_file {
	char *path;
	bool is_foreign; /* of other targets or another user, so it may show other deployments */
	int64_t begun_s, ended_s; /* wall clock of the first and the last write */
	int64_t bytes;
};

struct history_files {
	struct history_file *items;
	size_t count, cap;
};

/* Adds all history files in the directory. Blocks. A file is foreign if its name does not begin with `key`, or `key` is NULL. */
void history_files_add(struct history_files *f, const char *folder, const char *key);
/* Adds an item of another list, and takes ownership of its path. */
void history_files_move(struct history_files *f, struct history_file *file);
void history_files_free(struct history_files *f);
/* Sorts by start time, newest first. */
void history_files_sort(struct history_files *f);

/* Returns the file that covers the time or, if none does, the one that ended last before it; NULL if there is none. Among
 * files that cover it, prefers our own, and then the one that began last. */
const struct history_file *history_files_at(const struct history_files *f, int64_t at_s);
/* Returns the earliest file that ends after end_s, or NULL. */
const struct history_file *history_files_after(const struct history_files *f, int64_t end_s);
/* Removes an unusable file from the list. If it shows only other deployments (is_of_others), also removes all files of the
 * same targets. */
void history_files_exclude(struct history_files *f, const struct history_file *file,
			   bool is_of_others);
/* Returns the file that ended last, or NULL. Skips the path `but`, and foreign files if `own` is set. */
const struct history_file *history_files_latest(const struct history_files *f, const char *but,
						bool own);
/* Returns the total size of all files that have the same targets as `file`. */
int64_t history_files_bytes(const struct history_files *f, const struct history_file *file);
/* True if another redoubt is recording the file's targets, and so applies its own limits to them. Blocks. The list must be
 * sorted. */
bool history_files_are_in_use(const struct history_files *f, const struct history_file *file);

#endif
