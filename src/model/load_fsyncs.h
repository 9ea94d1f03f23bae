/* Waits for the disk under appendfsync always, which no counter shows before Redis 7.2. A question waits for the rest of an
 * fsync, so its answers are late by uneven times, and some are prompt. */
#ifndef MODEL_LOAD_FSYNCS_H
#define MODEL_LOAD_FSYNCS_H

#include "model/load.h"

/* Takes in how long the master's INFO took. */
void load_note_fsync_wait(const struct model *m, struct node *n, int64_t ms);
/* True if no counter of this master would show that it waits for its disk. */
bool load_hides_fsyncs(const struct node *n);

#endif
