/* ACL users are not replicated: a replica that lacks one of its master's refuses that user's clients once it is promoted. The
 * names are in model/node_settings.h. */
#ifndef MODEL_USERS_H
#define MODEL_USERS_H

#include "model/clients.h"
#include "model/node_settings.h"

/* Takes the next name off a list with blanks between. False: there is no more. */
bool users_next(const char **list, char out[static SETTING_VALUE_BYTES]);
bool users_have(const char *list, const char *user);

/* True if that data node is to be asked for its users: a master with clients and a replica, and the replicas of one that has
 * users beside the default one. */
bool users_matter(const struct model *m, const struct node *n);

struct missing_user {
	char name[SETTING_VALUE_BYTES];
	const struct application
	    *client; /* a client of the master with that user; NULL: none was listed */
};
/* Finds a user of the master that the replica lacks, one with a client if there is such. False: none is known to be missing. */
bool users_find_missing(const struct node *master, const struct node *replica,
			struct missing_user *out);
/* True if some member of n's set lacks a user of its master. */
bool users_differ(const struct model *m, const struct node *n);

#endif
