#include "base/state_dir.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PATH_BYTES 4096

/* Like mkdir -p, with mode 0700 as the XDG specification requires. */
static bool make_directory(const char *path, struct buf *err)
{
	char part[PATH_BYTES];

	for (const char *slash = strchr(path + 1, '/');; slash = strchr(slash + 1, '/')) {
		snprintf(part, sizeof(part), "%.*s",
			 slash ? (int)(slash - path) : (int)strlen(path), path);
		if (mkdir(part, 0700) != 0 && errno != EEXIST && (!slash || errno != EROFS)) {
			buf_addf(err, "%s: %s", part, strerror(errno));
			return false;
		}
		if (!slash)
			return true;
	}
}

bool state_dir_path(char *out, size_t size)
{
	const char *state = getenv("XDG_STATE_HOME"), *home = getenv("HOME");

	if (state && state[0] == '/')
		snprintf(out, size, "%s/redoubt", state);
	else if (home && home[0] == '/')
		snprintf(out, size, "%s/.local/state/redoubt", home);
	else
		return false;
	return true;
}

bool state_dir(char *out, size_t size, struct buf *err)
{
	if (!state_dir_path(out, size))
		buf_addstr(err, "neither XDG_STATE_HOME nor HOME is set");
	return err->len == 0 && make_directory(out, err);
}

void fallback_dir_path(char *out, size_t size)
{
	const char *temporary = getenv("TMPDIR");

	/* A container with a read-only root still has /dev/shm. */
	if (!temporary || temporary[0] != '/')
		temporary = access("/tmp", W_OK) == 0 ? "/tmp" : "/dev/shm";
	snprintf(out, size, "%s/redoubt-run-%lu", temporary, (unsigned long)geteuid());
}

bool private_dir_exists(const char *path)
{
	struct stat st;

	return lstat(path, &st) == 0 && S_ISDIR(st.st_mode) && st.st_uid == geteuid() &&
	       (st.st_mode & (S_IRWXG | S_IRWXO)) == 0;
}

bool private_dir_make(const char *path, struct buf *err)
{
	if ((mkdir(path, 0700) != 0 && errno != EEXIST) || access(path, W_OK) != 0)
		buf_addf(err, "%s: %s", path, strerror(errno));
	else if (!private_dir_exists(path))
		buf_addf(err, "%s: others may use it", path);
	return err->len == 0;
}
