/*
 * Finds indications of problems that take several polls to prove. A snapshot keeps polling while
 * there is an indication, so that it reaches the same verdict as the interactive screen.
 *
 * For errors, a server's uptime divided by its counter estimates when the next one is due. The
 * counter is watched for that long if errors are seconds apart, and otherwise just long enough to
 * catch a client that retries every second. Very few or very rare errors cause no wait.
 */
#ifndef HEALTH_SUSPICION_H
#define HEALTH_SUSPICION_H

#include "model/model.h"

/* The longest time that a snapshot keeps polling because of an indication. */
#define SUSPICION_MAX_MS 12000

/* True if n counts failed logins that are an indication unless ACL LOG shows that they are old. */
bool suspicion_needs_acl_log(const struct node *n);
/* Returns what further polls of n would prove or refute, such as "lags"; or NULL. */
const char *suspicion_indication(const struct model *m, const struct node *n);
/* True if one INFO of n, ahead of the schedule, can clear an indication. */
bool suspicion_needs_poll(const struct model *m, const struct node *n, int64_t now_ms);
/*
 * True if a cluster node does not know a replica, which is reported only once gossip has had its
 * time. `first` may be NULL.
 */
struct cluster_dissent;
bool suspicion_awaits_gossip(const struct model *m, const struct deployment *d, int64_t now_ms,
			     struct cluster_dissent *first);
/*
 * True if further polls may reveal a problem in a part of d that looks healthy. The report of a
 * critical deployment waits only a moment, for replies that can change its advice.
 */
bool suspicion_remains(const struct model *m, const struct deployment *d, int64_t now_ms);

#endif
