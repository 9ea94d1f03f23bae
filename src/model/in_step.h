/* Whether a replica has the writes of its master. A link that is up does not show that: after a partial resync the missed writes
 * are still on their way. */
#ifndef MODEL_IN_STEP_H
#define MODEL_IN_STEP_H

#include "model/model.h"

/* Takes a data node's next INFO, before the node has it. */
void in_step_note(struct model *m, struct node *n, const struct info_facts *f);
/* True if the master's last INFO lists the replica as online. */
bool in_step_is_listed(const struct model *m, const struct node *n, const struct node *master);
/* True if it has reached an offset that the master told while it listed it, and has kept up since. */
bool in_step_is_proved(const struct node *n, const struct node *master);

#endif
