/* Warns before a failover if a member could not log in to the new master. */
#ifndef FAILOVER_REJOIN_LOGIN_H
#define FAILOVER_REJOIN_LOGIN_H

#include "model/action/sheet.h"
#include "model/model.h"

/* g and the successor may be NULL. */
void rejoin_login_warn(struct sheet *s, const struct model *m, const struct group *g,
		       const struct node *successor);

/* Names what redoubt has not checked, if anything: a set of enum uncompared (model/logins.h). */
void rejoin_login_caveat(struct sheet *s, unsigned uncompared);

#endif
