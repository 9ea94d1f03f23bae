/* The probe (--probe, :probe): every 100 ms a small expiring key of its own is written to and
 * read back from each master, over a connection of its own, as a client does it that follows what
 * Sentinel (the cluster's slot map) says. What comes of it are observations (ASK_PROBE).
 *
 * Like most clients it has one write on its way at a time. It moves on as soon as the model has another
 * master (a client hears +switch-master), follows MOVED, and where a cluster's owner cannot be reached
 * tries another member. Nothing but redoubt:probe:* is ever written. Off means no connection at all.
 *
 * With a client endpoint it connects there instead, and reconnects only after an error. */
#ifndef PROBE_PROBER_H
#define PROBE_PROBER_H

#include <ev.h>

#include "features/probe/probe.h"
#include "model/probe/probe.h"
#include "io/poll/watch.h"

#define EYE_EVERY_MS    PROBE_EVERY_MS
#define EYE_DEADLINE_MS 500   /* of a write, with the connection that it may need first */
#define EYE_EXPIRE_MS   60000

struct prober_config {
	struct ev_loop *loop;
	const struct model *model;          /* read only: the sink writes */
	const struct net_profile *profiles; /* by number; at least one; borrowed */
	size_t profile_count;
	void (*sink)(const struct observation *obs, void *owner);
	/* False: nothing may be written there (read-only). */
	bool (*may_write)(uint32_t deployment_id, void *owner);
	void *owner;
};

struct prober *prober_new(const struct prober_config *config);
void prober_set(struct prober *e, uint32_t deployment_id, bool on);
/* Every deployment that may be written to, those to come as well. */
void prober_set_all(struct prober *e);
bool prober_is_on(const struct prober *e, uint32_t deployment_id);

#endif
