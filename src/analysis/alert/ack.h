/*
 * Tracks acknowledgements, with which an operator silences an alert. An acknowledged alert rings no
 * bell and runs no command until the acknowledgement expires or the alert gets worse. An
 * acknowledgement ends by itself when its alert is resolved.
 */
#ifndef ALERT_ACK_H
#define ALERT_ACK_H

#include "analysis/alert/active_alert.h"

/* Returns the alert's acknowledgement, or NULL. The alert may have become more severe since it was
 * acknowledged (ack_covers). */
const struct ack *ack_of(const struct model *m, const struct active_alert *t);
/* True if the alert is no worse than when it was acknowledged. a may be NULL. */
bool ack_covers(const struct ack *a, const struct active_alert *t);
/* Iterates over a deployment's acknowledgements. *cursor starts at 0. Returns NULL at the end. */
const struct ack *ack_next(const struct model *m, uint32_t deployment_id, size_t *cursor);

/* Buffer size for ack_expiry_text. */
#define ACK_UNTIL_BYTES 24
/* Writes when the acknowledgement expires, "21:30", with the day if that is 12 hours or more
 * away. */
char *ack_expiry_text(const struct ack *a, int64_t now_ms, char out[static ACK_UNTIL_BYTES]);

#endif
