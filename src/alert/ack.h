/*
 * Tracks acknowledgements, with which an operator silences an alert. An acknowledged alert rings no
 * bell and runs no command until the acknowledgement expires or the alert gets worse. An
 * acknowledgement ends by itself when its alert is resolved.
 */
#ifndef ALERT_ACK_H
#define ALERT_ACK_H

#include "alert/active_alert.h"

#define ACK_SECONDS_MAX (7 * 86400)

/* Returns the acknowledgement of this alert, whatever its severity was then; or NULL. */
const struct ack *ack_of(const struct model *m, const struct active_alert *t);
/* True if the alert is no worse than when it was acknowledged. a may be NULL. */
bool ack_covers(const struct ack *a, const struct active_alert *t);
/* Iterates over a deployment's acknowledgements. *cursor starts at 0. Returns NULL at the end. */
const struct ack *ack_next(const struct model *m, uint32_t deployment_id, size_t *cursor);

/* ack_expiry_text writes the expiry time, "21:30", with the day if that is 12 hours or more away. */
#define ACK_UNTIL_BYTES 24
char *ack_expiry_text(const struct ack *a, int64_t now_ms, char out[static ACK_UNTIL_BYTES]);

#endif
