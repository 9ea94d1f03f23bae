/* Poll lag: how far redoubt is behind its own poll schedule, because it was suspended or lacks CPU
 * time.
 *
 * A server that was not polled cannot reply, so this time does not count as the server's silence. A
 * server that really hangs meanwhile is still found by the timeout of its request. */
#ifndef POLL_POLL_LAG_H
#define POLL_POLL_LAG_H

#include "model/model.h"

/* Returns by how many milliseconds a reply from n is overdue, or 0 if it is not. The allowed
 * silence is model_late_after plus the time that redoubt itself is behind its poll schedule. */
int64_t node_late_ms(const struct model *m, const struct node *n, int64_t now_ms);

#endif
