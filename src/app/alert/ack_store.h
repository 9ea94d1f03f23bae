/* Saves acknowledgements in a small file in the state directory, beside the history of the same
 * targets. After a restart, a saved acknowledgement applies again once the same problem is found.
 * Several sessions may share the file: each one changes only its own lines, under a lock. */
#ifndef ALERT_ACK_STORE_H
#define ALERT_ACK_STORE_H

struct app;
struct ack_store;

/* Loads the saved acknowledgements. Blocks, so call it before the event loop starts. `targets` is
 * the text that identifies the session's targets, as in history_store_config. Returns NULL if the
 * state directory cannot be used. A damaged file is ignored and later replaced. Both errors are
 * shown to the operator. */
struct ack_store *ack_store_new(struct app *app, const char *targets);
/* Saves the acknowledgements in a background job if they have changed. Accepts NULL. */
void ack_store_tick(struct ack_store *store);
/* Saves the last changes, waiting a few seconds at most. Accepts NULL. */
void ack_store_free(struct ack_store *store);

#endif
