#include "app/history/history_shared.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *untrusted_reason(const struct stat *s, uid_t owner)
{
	if (s->st_mode & (S_IWGRP | S_IWOTH))
		return "others can write it";
	if (s->st_uid != 0 && s->st_uid != geteuid() && s->st_uid != owner)
		return "it belongs neither to root nor to the owner of the directory";
	return NULL;
}

static void set_first_error(struct buf *why, const char *path, const char *reason)
{
	if (why->len == 0)
		buf_addf(why, "%s: %s", reason, path); /* path last: it may get truncated */
}

void history_shared_add(struct history_files *f, const char *directory, bool is_named,
			struct buf *why)
{
	struct history_files found = {0};
	const char *reason;
	struct stat dir_stat, s;

	if (stat(directory, &dir_stat) != 0 || access(directory, R_OK | X_OK) != 0) {
		if (is_named)
			set_first_error(why, directory, strerror(errno));
		return;
	}
	reason = S_ISDIR(dir_stat.st_mode) ? untrusted_reason(&dir_stat, dir_stat.st_uid)
					   : "is not a directory";
	if (reason) {
		set_first_error(why, directory, reason);
		return;
	}
	history_files_add(&found, directory, NULL);
	for (size_t i = 0; i < found.count; i++) {
		struct history_file *file = &found.items[i];

		/* Silently skips unreadable files, which date from before sharing was enabled. */
		if (lstat(file->path, &s) != 0 || access(file->path, R_OK) != 0)
			continue;
		reason = untrusted_reason(&s, dir_stat.st_uid);
		if (reason)
			set_first_error(why, file->path, reason);
		else
			history_files_move(f, file);
	}
	history_files_free(&found);
}
