/* Loss of contact: all servers of a deployment fall silent at once. Most likely redoubt has lost its own network, so nothing
 * is known about the servers, and their silence is no outage.
 *
 * It takes two or more servers that answered until the same moment. A server that refuses or closes its connection proves
 * that the network works. Contact counts as restored once all servers have been polled again, so that the first one to
 * reconnect does not make the others look down. Meanwhile +no-contact stands in for their +link-lost events. */
#ifndef MODEL_CONTACT_H
#define MODEL_CONTACT_H

#include "model/model.h"

/* True from the silence until contact is restored. d may be NULL. */
bool contact_is_lost(const struct deployment *d);
/* True if no server has answered for longer than a poll interval. contact_update follows within a tick. */
bool contact_is_silent(const struct model *m, const struct deployment *d, int64_t now_ms);
/* Counts the servers that fell silent together. *share_host: they all have the same host. */
size_t contact_count_servers(const struct model *m, const struct deployment *d, bool *share_host);

/* Begins and ends a loss of contact. Called at each tick. */
void contact_update(struct model *m, struct deployment *d);
/* Call when n's link has just been lost or restored. Returns true if its event is to be left out. */
bool contact_absorbs_event(struct model *m, struct deployment *d, struct node *n);

#endif
