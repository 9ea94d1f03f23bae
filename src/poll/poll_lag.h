/* Poll lag: how far redoubt is behind its own poll schedule, because it was suspended or lacks CPU time.
 *
 * A server that was not polled cannot reply, so this time does not count as the server's silence. A server that really hangs
 * meanwhile is still found by the timeout of its request. */
#ifndef POLL_POLL_LAG_H
#define POLL_POLL_LAG_H

#include "model/model.h"

/* Returns for how long n has been silent beyond model_late_after and the poll lag; 0: it is not late. */
int64_t node_late_ms(const struct model *m, const struct node *n, int64_t now_ms);
/* Applies ACTION_POLL_LAG. */
void apply_poll_lag(struct model *m, const struct action_facts *a);

#endif
