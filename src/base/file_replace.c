#include "base/file_replace.h"

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/buf.h"

#define OPEN_FLAGS (O_RDWR | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW)
#define RETRY_NS   5000000

/* True if we have the lock and the file still has that name. A file system without locks grants
 * every request. The call does not wait, because the holder may keep its lock long after it has
 * renamed the file. */
static bool try_lock(int fd, const char *part)
{
	struct stat opened, named;

	if (flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
		return false;
	return fstat(fd, &opened) == 0 && lstat(part, &named) == 0 &&
	       opened.st_dev == named.st_dev && opened.st_ino == named.st_ino;
}

/* Deletes a temporary file that a crashed writer left, or sleeps briefly if its writer is alive.
 * Returns 0 or errno. */
static int clear_or_wait(const char *part)
{
	int fd = open(part, OPEN_FLAGS | O_NONBLOCK), error = 0;

	if (fd < 0)
		return errno == ENOENT ? 0 : errno;
	if (!try_lock(fd, part))
		nanosleep(&(struct timespec){.tv_nsec = RETRY_NS}, NULL);
	else if (unlink(part) != 0)
		error = errno;
	close(fd);
	return error;
}

/* Creates and locks the temporary file. Returns 0 or errno. */
static int create_locked(const char *part, int *fd)
{
	int error = 0;

	while (error == 0) {
		*fd = open(part, OPEN_FLAGS | O_CREAT | O_EXCL, 0600);
		if (*fd < 0)
			error = errno == EEXIST ? clear_or_wait(part) : errno;
		else if (try_lock(*fd, part))
			return 0;
		else
			close(*fd); /* another writer is deleting the file as stale */
	}
	return error;
}

void file_sync_directory(const char *path)
{
	const char *slash = strrchr(path, '/');
	struct buf directory = BUF_INIT;
	int fd;

	buf_add(&directory, path, slash ? (size_t)(slash - path) + 1 : 0);
	buf_addch(&directory, '.');
	fd = open(buf_str(&directory), O_RDONLY | O_CLOEXEC);
	buf_free(&directory);
	if (fd < 0)
		return;
	fsync(fd);
	close(fd);
}

static int commit(int fd, const char *part, const char *path)
{
	if (fsync(fd) != 0 && errno != EINVAL && errno != ENOSYS)
		return errno;
	if (rename(part, path) != 0)
		return errno;
	file_sync_directory(path);
	return 0;
}

/* `result` is that of the fill function or of commit(). Returns 0 or errno. */
static int discard(const char *part, const char *path, int result)
{
	if (result == FILE_REPLACE_DELETE)
		result = unlink(path) != 0 && errno != ENOENT ? errno : 0;
	unlink(part);
	return result;
}

static int replace_locked(int fd, const char *part, const char *path, file_fill_fn *fill, void *arg,
			  int *locked_fd)
{
	int result = fill(fd, arg);

	if (result == 0)
		result = commit(fd, part, path);
	if (result == 0 && locked_fd) {
		*locked_fd = fd;
		return 0;
	}
	if (result != 0)
		result = discard(part, path, result);
	close(fd);
	return result;
}

int file_replace(const char *path, file_fill_fn *fill, void *arg, int *locked_fd)
{
	struct buf part = BUF_INIT;
	int fd, error;

	buf_addf(&part, "%s" FILE_REPLACE_SUFFIX, path);
	error = create_locked(buf_str(&part), &fd);
	if (error == 0)
		error = replace_locked(fd, buf_str(&part), path, fill, arg, locked_fd);
	buf_free(&part);
	return error;
}
