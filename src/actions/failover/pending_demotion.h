/*
 * Decides when the old master of a failover is demoted, if it could not be at the time. The operator
 * has agreed to that for one process and one situation, so the demotion ends when either has changed.
 * The recovery plan then asks again. src/app/action/app_demotion.h sends the commands.
 */
#ifndef FAILOVER_PENDING_DEMOTION_H
#define FAILOVER_PENDING_DEMOTION_H

#include "actions/consent/action_consent.h"

/* After this time, clients may have returned to an old master that nobody was watching. */
#define DEMOTION_UNSEEN_MS 60000

enum demotion_verdict {
	DEMOTION_WAITS,
	DEMOTION_IS_DUE,
	DEMOTION_IS_NEEDLESS, /* it is a replica, or nothing was promoted */
	DEMOTION_IS_UNSAFE,
};

struct pending_demotion {
	bool has_begun;
	struct data_set old_data; /* what the old master was last seen with */
	int64_t lasting_keys;     /* without a TTL, on the new master at its promotion */
	bool was_promoted;        /* the new master has reported that role */
	int64_t idle_ms; /* when the old master last was certain to accept no writes; 0: never */
	char why[CONSENT_TEXT_BYTES]; /* for DEMOTION_IS_UNSAFE */
};

/* Returns the server that the failover has promoted, or may have; or NULL. */
const struct node *pending_demotion_master(const struct action *failover, const struct model *m);
/* Call whenever the model has changed. */
enum demotion_verdict pending_demotion_judge(struct pending_demotion *p, struct action *failover,
					     const struct model *m, int64_t now_ms);

#endif
