/* Small files, read whole. Only ordinary ones: a pipe would wait for a writer that never comes, a
 * device for whatever it waits for. */
#ifndef BASE_FILE_H
#define BASE_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/stat.h>

#include "base/buf.h"

/* Fills out, which must be empty, and st unless it is NULL. False with errno set: EINVAL for what is
 * no ordinary file, EFBIG beyond max_bytes. One allocation of the file's size and a little: growing
 * would leave copies of passwords behind. What was read stays in out for the caller to wipe. */
bool file_read(const char *path, size_t max_bytes, struct buf *out, struct stat *st);

/* Nobody but its owner and, for reading, a group that this process is in: Kubernetes mounts a Secret so. Or it is a
 * credential that systemd gave to this service. For what holds a password. */
bool file_is_private(const char *path, const struct stat *st);

/* True if no other user but root can write the file. For a file that names a command. */
bool file_is_trusted(const struct stat *st);

/* Returns a copy of the path, with $HOME in place of a leading "~/" or a lone "~". */
char *file_expand_home(const char *path);

/* Appends the errno of a file_read with that limit, in words. */
void file_add_reason(struct buf *out, int error, size_t max_bytes);

#endif
