#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/units.h"

/* Up to max_bytes and one more, which says that there are too many. Returns errno. */
static int read_all(int fd, size_t max_bytes, struct buf *out)
{
	while (out->len <= max_bytes) {
		ssize_t n = read(fd, out->data + out->len, out->cap - 1 - out->len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return errno;
		out->len += (size_t)n;
		out->data[out->len] = '\0';
		if (n == 0 || out->len + 1 == out->cap)
			break;
	}
	return out->len > max_bytes ? EFBIG : 0;
}

bool file_read(const char *path, size_t max_bytes, struct buf *out, struct stat *st)
{
	/* Without waiting, or the open itself would: a FIFO has its own time. */
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
	struct stat own;
	int error;

	if (!st)
		st = &own;
	if (fd < 0)
		return false;
	error = fstat(fd, st) != 0 ? errno : S_ISREG(st->st_mode) ? 0 : EINVAL;
	if (error == 0 && st->st_size > 0 && (size_t)st->st_size > max_bytes)
		error = EFBIG;
	if (error == 0) {
		/* Of /proc and the like the size is not known before. */
		out->cap = (st->st_size > 0 ? (size_t)st->st_size : max_bytes) + 2;
		out->data = mem_alloc(out->cap);
		out->data[0] = '\0';
		error = read_all(fd, max_bytes, out);
	}
	close(fd);
	errno = error;
	return error == 0;
}

static bool is_group_of_ours(gid_t group)
{
	gid_t groups[256];
	int count = getgroups(sizeof(groups) / sizeof(*groups), groups);

	for (int i = 0; i < count; i++)
		if (groups[i] == group)
			return true;
	return group == getegid();
}

/* systemd makes that folder for one service alone. Since 254 its files can have an access list, whose mask stands
 * where the rights of the group are: 0440, though no group may read them. */
static bool is_credential_of_ours(const char *path)
{
	const char *folder = getenv("CREDENTIALS_DIRECTORY");
	size_t len = folder ? strlen(folder) : 0;

	return len > 0 && folder[0] == '/' && strncmp(path, folder, len) == 0 && path[len] == '/' &&
	       !strchr(path + len + 1, '/');
}

bool file_is_private(const char *path, const struct stat *st)
{
	mode_t others = st->st_mode & (S_IRWXG | S_IRWXO);

	return others == 0 ||
	       (others == S_IRGRP && (is_group_of_ours(st->st_gid) || is_credential_of_ours(path)));
}

bool file_is_trusted(const struct stat *st)
{
	return (st->st_uid == 0 || st->st_uid == geteuid()) && !(st->st_mode & (S_IWGRP | S_IWOTH));
}

char *file_expand_home(const char *path)
{
	const char *home = getenv("HOME");
	struct buf out = BUF_INIT;

	if (path[0] != '~' || (path[1] != '/' && path[1] != '\0') || home == NULL || home[0] == '\0')
		return mem_strdup(path);
	buf_addf(&out, "%s%s", home, path + 1);
	return out.data;
}

void file_add_reason(struct buf *out, int error, size_t max_bytes)
{
	char limit[UNITS_BYTES];

	if (error == EFBIG)
		buf_addf(out, "too large; the limit is %s", units_bytes((int64_t)max_bytes, limit));
	else
		buf_addstr(out, error == EINVAL ? "not a file" : strerror(error));
}
