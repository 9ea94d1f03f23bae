/* The state directory, for files that outlive a session: $XDG_STATE_HOME/redoubt or
 * ~/.local/state/redoubt. */
#ifndef BASE_STATE_DIR_H
#define BASE_STATE_DIR_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

/* Writes the path of the state directory to `out`, and creates missing directories with mode 0700.
 * Blocks. Returns false with the reason in err. */
bool state_dir(char *out, size_t size, struct buf *err);
/* Writes the path of the state directory to `out`, without touching the disk. Returns false if
 * neither XDG_STATE_HOME nor HOME is an absolute path. */
bool state_dir_path(char *out, size_t size);

/* Writes the path of the directory that stands in for a read-only or missing home: redoubt-run-UID in
 * $TMPDIR, /tmp or /dev/shm. Anybody could have created it, so check it with one of the next two
 * functions. */
void fallback_dir_path(char *out, size_t size);
/* True for a directory, not a link, that only this user can use. Blocks. */
bool private_dir_exists(const char *path);
/* Creates such a directory if it is missing. Blocks. Returns false with the reason in err. */
bool private_dir_make(const char *path, struct buf *err);

#endif
