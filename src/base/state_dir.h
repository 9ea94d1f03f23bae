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

#endif
