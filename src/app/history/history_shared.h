/* Finds the history that a `redoubt --serve` on this host shares with other users through file
 * permissions.
 *
 * A directory or file is trusted only if nobody but root, this user and the directory's owner can
 * write it. */
#ifndef HISTORY_HISTORY_SHARED_H
#define HISTORY_HISTORY_SHARED_H

#include "base/buf.h"
#include "app/history/history_files.h"

#define HISTORY_SHARED_DEFAULT "/var/lib/redoubt" /* as in contrib/systemd/redoubt.service */

/* Adds the recordings of a shared history directory to the list, if their permissions make them
 * trustworthy. Blocks. If a file or the directory is skipped, `why` receives the first reason. A
 * missing or unreadable directory is reported only if the user configured it (is_named). */
void history_shared_add(struct history_files *f, const char *directory, bool is_named,
			struct buf *why);

#endif
