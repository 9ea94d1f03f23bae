/*
 * A start can overwrite a server's files: a replica resyncs, and any server saves. So the operator
 * first keeps them in a new, dated directory. The server replaces an RDB file by renaming another,
 * so a link keeps it. It appends to an AOF, so that needs a copy.
 */
#ifndef COPIES_KEPT_FILES_H
#define COPIES_KEPT_FILES_H

#include "base/buf.h"
#include "base/text.h"
#include "model/model.h"

enum kept_files { KEEPS_RDB = 1 << 0, KEEPS_AOF = 1 << 1 };

/* Returns the kinds of files that n has or may have, as enum kept_files; 0: none. */
unsigned kept_files_of(const struct model *m, const struct node *n);
/*
 * Appends the shell line that keeps those files: in the server's dir, or in a directory that is added
 * as its last word. It copies only if a tenth of that disk stays free, and a failure leaves nothing.
 */
void kept_files_line(const struct node *n, unsigned files, struct buf *out);
/* Writes where that line must run, and what it needs: "on db1. It copies the AOF (12 MB)". */
char *kept_files_text(const struct node *n, unsigned files, char out[static SENTENCE_BYTES]);

#define KEPT_FILES_CONDITION "If the backup fails, do not start the server"
#define KEPT_FILES_NO_SPACE                                                                        \
	"append a directory on another disk to the command. Starting without a backup can erase "  \
	"data that only this server has"
#define KEPT_FILES_UNTIL "delete the backup when the plan is complete and no data is missing"

#endif
