/*
 * Gives each node the record of its data (copy_record.h) from the previous session. Unlike
 * history_import.h, this does not wait for a reply: the record matters most if the server is down.
 *
 * An old master that no Sentinel lists is restored only from a session that ended less than an hour
 * ago, if the master continues the same history, and never for a snapshot.
 */
#ifndef HISTORY_IMPORT_COPIES_H
#define HISTORY_IMPORT_COPIES_H

#include "model/model.h"

/*
 * m must have its targets. The old session ended gap_ms ago, and shift_ms converts its monotonic
 * times. Returns false if it has none of m's deployments.
 */
bool import_copies(struct model *m, const struct model *old, int64_t shift_ms, int64_t gap_ms);
/* Call after each observation. */
void import_copies_observe(struct model *m, const struct observation *obs);
/* True if only the history has led to this node: nobody has named it, and no server has listed it. */
bool import_copies_is_remembered(const struct model *m, const struct node *n);
void import_copies_free(struct model *m);

#endif
