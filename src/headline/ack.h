/* Acknowledgements: an operator knows of what is wrong. Until the time that it has, or until it gets worse, it rings no bell
 * and runs no command. It ends by itself when the thing is over. */
#ifndef HEADLINE_ACK_H
#define HEADLINE_ACK_H

#include "headline/trouble.h"

#define ACK_SECONDS_MAX (7 * 86400)

/* Of that thing, however bad it was then. NULL: there is none. */
const struct ack *ack_of(const struct model *m, const struct trouble *t);
/* It is no worse than it was then. a may be NULL. */
bool ack_covers(const struct ack *a, const struct trouble *t);
/* All of a deployment: *cursor starts at 0; NULL at the end. */
const struct ack *ack_next(const struct model *m, uint32_t deployment_id, size_t *cursor);

/* "21:30", with the day where that is not within half a day. */
#define ACK_UNTIL_BYTES 24
char *ack_until(const struct ack *a, int64_t now_ms, char out[static ACK_UNTIL_BYTES]);

#endif
