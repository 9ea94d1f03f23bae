/* Saves acknowledgements in a small file in the state directory, beside the history of the same targets. After a restart, a
 * saved acknowledgement applies again once the same problem is found. Several sessions may share the file: each one changes
 * only its own lines, under a lock. */
#ifndef ALERT_ACK_STORE_H
#define ALERT_ACK_STORE_H

struct app;
struct ack_keeper;

/* Reads the file, so call it before the loop starts. `targets` is the same text as in archive_config. Returns NULL if the state
 * directory cannot be used. A damaged file is ignored and later replaced. Both cases are shown to the operator. */
struct ack_keeper *ack_keeper_new(struct app *app, const char *targets);
/* Starts a background job if the acknowledgements have changed. Accepts NULL. */
void ack_keeper_tick(struct ack_keeper *k);
/* Saves the last changes, waiting a few seconds at most. Accepts NULL. */
void ack_keeper_free(struct ack_keeper *k);

#endif
