/*
 * The preconditions of advice. Each form of step (plan_forms.h) and each remedy (remedy_table.h)
 * declares one, and so may a problem's fix. Advice is given only while its precondition holds for
 * its server.
 */
#ifndef PLAN_PRECONDITION_H
#define PLAN_PRECONDITION_H

#include "model/model.h"

enum precondition {
	WHEN_REPORTED,    /* the problem, finding or state that leads to the advice is enough */
	WHEN_MEMBER,      /* the server was not removed from its deployment */
	WHEN_DOWN,        /* it is a member, and neither redoubt nor a peer reaches it */
	WHEN_SILENT,      /* it does not answer redoubt */
	WHEN_NOT_STOPPED, /* its process may run */
	WHEN_MASTER,
	WHEN_NOT_MASTER,
	WHEN_LISTED,   /* Sentinels or cluster nodes list it */
	WHEN_ENDPOINT, /* its clients are known to use a proxy, a DNS name or a virtual IP */
	WHEN_KEYS_FILL_MEMORY, /* client or bus buffers do not explain its use of memory */
	WHEN_SPARE_REPLICA,    /* its shard has no replica, and another node can be spared */
	WHEN_NO_SPARE_REPLICA,
	/* allowing its promotion would not depose a master that answers, but is reported down */
	WHEN_MASTER_NOT_AT_STAKE,
	WHEN_UNGUARDED, /* it has a replica, and min-replicas-to-write is not set */
	/* min-replicas-to-write makes its writes fail, and no second master is in sight */
	WHEN_GUARD_STOPS_ONLY_MASTER,
	/* the same, but a standalone replica that redoubt does not reach may have been promoted */
	WHEN_GUARD_MAY_STOP_OLD_MASTER,
};

/* Advice without a server (n is NULL) has nothing to check. */
bool precondition_holds(const struct model *m, enum precondition when, const struct node *n);

#endif
