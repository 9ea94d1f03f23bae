/* This process's right to read one server's replication stream (model/lost_writes/stream_readers.h).
 *
 * Many redoubts see a failover at the same moment, before INFO lists any of them. So a claim counts
 * the subscribers of two channels, reads INFO, and subscribes, all in one write that the server
 * executes without interruption. The subscription lasts until INFO lists the reader. If the ACL
 * denies the channels, INFO alone decides, and surplus readers leave at their first poll.
 *
 * A slot has its own connection, because a replica's connection gets no replies. */
#ifndef LOST_WRITES_STREAM_SLOT_H
#define LOST_WRITES_STREAM_SLOT_H

#include "io/net/link.h"
#include "model/facts.h"

/* An idle connection sends PING this often, for proxies and the server's `timeout`. */
#define STANDBY_PING_MS 9000

enum slot_state { SLOT_IDLE, SLOT_CLAIMING, SLOT_GRANTED, SLOT_IN_USE, SLOT_REFUSED };

struct stream_slot;

/* Called with the server's INFO replication after a claim or a poll. Must not release the slot. */
typedef void stream_slot_fn(const struct stream_slot *s, const struct info_facts *f);

/* `route` says how to connect, and `master` selects the credentials. `reader` must outlive the slot. */
struct stream_slot *stream_slot_new(const struct link_config *route, const char *master,
				    const char *reader, stream_slot_fn *on_info);
/* Adds a reference. stream_slot_release drops one, and accepts NULL. */
struct stream_slot *stream_slot_share(struct stream_slot *s);
void stream_slot_release(struct stream_slot *s);

enum slot_state stream_slot_state(const struct stream_slot *s);
void stream_slot_claim(struct stream_slot *s);
/* Ends the claim: the server has accepted PSYNC (`is_used`), or no PSYNC will follow. */
void stream_slot_end_claim(struct stream_slot *s, bool is_used);
/* Ends the claim at the server without the event loop, by closing the connection. Accepts NULL. */
void stream_slot_drop_claim(struct stream_slot *s);
/* Requests INFO replication. Returns false if a request is pending or the connection is down. */
bool stream_slot_poll(struct stream_slot *s);
void stream_slot_keep_alive(struct stream_slot *s);

#endif
