#include "config.h"

#include "app/history/history_shared.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *why_not(const struct stat *s, uid_t owner)
{
	if (s->st_mode & (S_IWGRP | S_IWOTH))
		return "others can write it";
	if (s->st_uid != 0 && s->st_uid != geteuid() && s->st_uid != owner)
		return "it belongs neither to root nor to the owner of the directory";
	return NULL;
}

static void say(struct buf *why, const char *path, const char *what)
{
	if (why->len == 0)
		buf_addf(why, "%s: %s", what, path); /* the end of it may be cut */
}

void history_shared_add(struct history_files *f, const char *folder, bool is_named, struct buf *why)
{
	struct history_files there = {0};
	const char *reason;
	struct stat home, s;

	if (stat(folder, &home) != 0 || access(folder, R_OK | X_OK) != 0) {
		if (is_named)
			say(why, folder, strerror(errno));
		return;
	}
	reason = S_ISDIR(home.st_mode) ? why_not(&home, home.st_uid) : "is not a directory";
	if (reason) {
		say(why, folder, reason);
		return;
	}
	history_files_add(&there, folder, NULL);
	for (size_t i = 0; i < there.count; i++) {
		struct history_file *file = &there.items[i];

		/* One that only the service can read is of the time before it was told to share. */
		if (lstat(file->path, &s) != 0 || access(file->path, R_OK) != 0)
			continue;
		reason = why_not(&s, home.st_uid);
		if (reason)
			say(why, file->path, reason);
		else
			history_files_move(f, file);
	}
	history_files_free(&there);
}
