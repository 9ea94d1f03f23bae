/* Decides for which masters this process may start to read replication streams. A permit names one
 * master's replication id, so it never extends to a later failover. It lapses unless it is renewed,
 * and ends when a write set takes over. */
#ifndef LOST_WRITES_KEEP_PERMITS_H
#define LOST_WRITES_KEEP_PERMITS_H

#include "model/lost_writes/keep_policy.h"
#include "model/model.h"

enum permit {
	PERMIT_NONE,      /* the policy decides */
	PERMIT_CONFIRMED, /* an operator has confirmed the streams */
	PERMIT_STOPPED,   /* an operator has stopped them */
};

struct keep_permits {
	enum keep_policy policy;
	struct keep_permit {
		char replid[ID_BYTES];
		enum permit permit;
		int64_t until_ms;
	} * items;
	size_t count, cap;
};

void keep_permits_set(struct keep_permits *p, const char *replid, enum permit permit);
/* Call while the reason for the permit, or for the stop, lasts. */
void keep_permits_renew(struct keep_permits *p, const char *replid);
enum permit keep_permits_of(const struct keep_permits *p, const char *replid);
bool keep_permits_allow(const struct keep_permits *p, const char *replid);
/* Removes the permits that have lapsed. */
void keep_permits_tick(struct keep_permits *p, int64_t now_ms);
void keep_permits_done(struct keep_permits *p);

#endif
