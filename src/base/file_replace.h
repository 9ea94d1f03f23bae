/* Replaces a file atomically: after a crash, and for every reader, it has either the old or the new
 * contents.
 *
 * The new contents are written to PATH.part, synced, and renamed to PATH. The temporary file is
 * also the lock, so processes and threads that replace the same file take turns, and no lock file
 * remains. */
#ifndef BASE_FILE_REPLACE_H
#define BASE_FILE_REPLACE_H

#define FILE_REPLACE_SUFFIX ".part"
#define FILE_REPLACE_DELETE (-1)

/* The callback of file_replace: writes the new contents to fd, an empty file with mode 0600. The
 * lock is held, so the callback may read the old file without missing another writer's update.
 * Returns 0 on success, an errno value to keep the old file, or FILE_REPLACE_DELETE to delete the
 * old file. */
typedef int file_fill_fn(int fd, void *arg);

/* Atomically replaces the file at `path` with the contents that `fill` writes. Returns 0 or an
 * errno value. Blocks, also while another writer has the lock. If locked_fd is not NULL, success sets
 * *locked_fd to the new file, open for reading and writing and still locked. */
int file_replace(const char *path, file_fill_fn *fill, void *arg, int *locked_fd);

/* Syncs the directory that contains path, so that the file's name survives a power failure. Errors
 * are ignored, because not every file system supports this. */
void file_sync_directory(const char *path);

#endif
