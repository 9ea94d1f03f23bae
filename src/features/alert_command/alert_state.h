/*
 * Decides when an alert found by active_alert.h fires and when it is resolved. There is no queue: a
 * notification that could not be sent in time is replaced by the current state once the rate limit
 * allows.
 *
 * An alert fires when it has lasted for its `for` time, and again if it gets worse. An alert that
 * is only masked by an equally severe one does not count as resolved. The resolution is reported
 * after a delay that quadruples each time the alert returns, so a flapping problem is one alert.
 *
 * The command runs for each fault, but reports "resolved" only for the last one with the same id
 * and subject.
 */
#ifndef ALERT_COMMAND_ALERT_STATE_H
#define ALERT_COMMAND_ALERT_STATE_H

#include "analysis/alert/active_alert.h"

struct alert_message {
	uint32_t number; /* identifies the message in alert_state_message_done */
	bool resolved;
	enum alert_kind kind;
	const char *problem; /* static; may be NULL */
	enum health health;  /* the alert's severity when it fired */
	int64_t since_ms;    /* when the problem began, on the monotonic clock; 0: unknown */
	/* The names and the address that identify the alert, together with `kind`. The message that
	 * resolves the alert has the same values. */
	char deployment[NAME_BYTES], subject[NAME_BYTES], addr[ENDPOINT_TEXT_BYTES];
	char text[ALERT_TEXT_BYTES], todo[SENTENCE_BYTES];
	/* Describes alert changes since the last message that got no message of their own; "":
	 * none. */
	char held[744 + 2 * NAME_BYTES];
};

struct alert_state;
struct alert_state *alert_state_new(const struct alerts *rules); /* rules is borrowed */
void alert_state_free(struct alert_state *state);

/* Updates the alerts from the model. Call once a second. */
void alert_state_update(struct alert_state *state, const struct model *m, int64_t now_ms);
/*
 * Fills in the most severe message that is due, and marks it as sent. Returns false if none is due,
 * or the limit per minute is reached.
 */
bool alert_state_next_message(struct alert_state *state, const struct model *m, int64_t now_ms,
			      struct alert_message *out);
/*
 * Records whether a message was delivered. A failed one is retried a minute later, up to three
 * times.
 */
void alert_state_message_done(struct alert_state *state, uint32_t number, bool delivered,
			      int64_t now_ms);

#endif
