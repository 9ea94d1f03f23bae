/*
 * Detects a loss of contact: all servers of a deployment stop responding at the same time. Most
 * likely redoubt has lost its own network, so the servers' state is unknown and no outage is
 * reported.
 *
 * At least two servers must have responded until the same moment. A server that refuses or closes
 * its connection proves that the network works, and so does a host that acknowledges a request.
 *
 * Contact counts as restored once all servers have been polled again. Otherwise the first server to
 * reconnect would make the others look down. One +no-contact event replaces the servers' +link-lost
 * events.
 *
 * A longer loss of contact is a gap, and so is a time in which redoubt itself did not run. A gap
 * lasts until the servers have been polled again. Changes that are seen in it have no known time.
 */
#ifndef MODEL_CONTACT_H
#define MODEL_CONTACT_H

#include "model/model.h"

/*
 * True from the time that all servers of d stop responding until contact is restored. d may be
 * NULL.
 */
bool contact_is_lost(const struct deployment *d);
/*
 * True if all servers of d have been silent for longer than a poll interval. contact_update records
 * the loss of contact at the next tick.
 */
bool contact_is_silent(const struct model *m, const struct deployment *d, int64_t now_ms);
/*
 * Counts the servers that stopped responding together. Sets *share_host to whether all of them are
 * on one host.
 */
size_t contact_count_servers(const struct model *m, const struct deployment *d, bool *share_host);

/* Returns the start of the gap that contains at_ms, or 0 if that time was watched. d may be NULL. */
int64_t contact_gap_start(const struct deployment *d, int64_t at_ms);
/* True if a gap may overlap the time between from_ms and to_ms. */
bool contact_has_gap_between(const struct deployment *d, int64_t from_ms, int64_t to_ms);
/*
 * True if redoubt was watching before a state that it found at from_ms, and until after to_ms.
 * Otherwise the state lasted at least that long. d may be NULL.
 */
bool contact_watched_period(const struct deployment *d, int64_t from_ms, int64_t to_ms);
/* Sets the model's clocks. A jump means that redoubt was suspended, and is a gap. */
void contact_advance_time(struct model *m, int64_t now_ms, int64_t wall_ms);
void contact_log_gap(struct model *m, const struct deployment *d, int64_t from_wall_ms,
		     int64_t to_wall_ms);

/* Detects when contact with d is lost and when it is restored. Called at each tick. */
void contact_update(struct model *m, struct deployment *d);
/*
 * True if the event for n's lost or restored connection must not be logged, because +no-contact
 * covers it. Call right after the connection was lost or restored.
 */
bool contact_absorbs_event(struct model *m, struct deployment *d, struct node *n);

#endif
