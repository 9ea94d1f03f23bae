/* Lists history files, and selects among them by name, size and modification time. The files'
 * contents are not read. */
#ifndef HISTORY_HISTORY_FILES_H
#define HISTORY_HISTORY_FILES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct history_file {
	char *path;
	/* The file was recorded for other targets or by another user, so it may show other
	 * deployments. */
	bool is_foreign;
	int64_t created_s, ended_s; /* wall-clock times of the file's first and last write */
	int64_t bytes;
};

struct history_files {
	struct history_file *items;
	size_t count, cap;
};

/* Adds all history files in the directory to the list. Blocks. `key` is the file name prefix of
 * this session's targets; files without that prefix are marked is_foreign. With a NULL key, all
 * files are. */
void history_files_add(struct history_files *f, const char *directory, const char *key);
/* Moves a file from another list into f. f takes ownership of the path. */
void history_files_move(struct history_files *f, struct history_file *file);
void history_files_free(struct history_files *f);
/* Sorts by start time, newest first. */
void history_files_sort(struct history_files *f);

/* Returns the history file that covers the time at_s. If several do, prefers a file of this
 * session's targets, and then the one that began last. If none does, returns the last file that
 * ended before at_s, or NULL. */
const struct history_file *history_files_at(const struct history_files *f, int64_t at_s);
/* Returns the earliest file that ends after end_s, or NULL. */
const struct history_file *history_files_after(const struct history_files *f, int64_t end_s);
/* Removes an unusable file from the list. is_unrelated means that the file shows only other
 * deployments; all files recorded for the same targets are then removed too. */
void history_files_exclude(struct history_files *f, const struct history_file *file,
			   bool is_unrelated);
/* Returns the history file that ended last, or NULL. Skips the file with the path `skip_path`. If
 * `own` is set, also skips files of other targets or other users. */
const struct history_file *history_files_latest(const struct history_files *f,
						const char *skip_path, bool own);
/* Returns the total size of all files that have the same targets as `file`. */
int64_t history_files_bytes(const struct history_files *f, const struct history_file *file);
/* True if another redoubt process is still recording the same targets as `file`. That process
 * applies its own retention limits to those files. Blocks. The list must be sorted. */
bool history_files_are_in_use(const struct history_files *f, const struct history_file *file);

#endif
