/* The history that a `redoubt --serve` on this host keeps, for those whom it lets read its files.
 *
 * There is no protocol: whoever can read a file has its past. A folder and its files are believed only if nobody but root,
 * the reader and the folder's owner can write them. A start takes over one file, the one that reaches nearest to now, so
 * nothing is there twice. */
#ifndef APP_ARCHIVE_SHARED_H
#define APP_ARCHIVE_SHARED_H

#include "app/archive_files.h"
#include "base/buf.h"

#define ARCHIVE_SHARED_DEFAULT "/var/lib/redoubt" /* of contrib/systemd/redoubt.service */

/* Adds the recordings there that can be believed: nobody can write them but root, this user and the folder's owner. What is
 * left out goes to why; that there is no such folder, or none for this user, only if somebody named it. */
void archive_shared_add(struct archive_files *f, const char *folder, bool is_named,
			struct buf *why);

#endif
