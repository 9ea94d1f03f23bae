/* Compares the ACL users of a master and its replicas. Users are not replicated, so a replica that
 * lacks one rejects that user's clients once it is promoted. model/node_settings.h
 * stores the names. */
#ifndef MODEL_ACL_USERS_H
#define MODEL_ACL_USERS_H

#include "model/clients/clients.h"
#include "model/node_settings.h"

/* Copies the next name of a space-separated list and advances *list. Returns false at the end. */
bool acl_users_next(const char **list, char out[static SETTING_VALUE_BYTES]);
bool acl_users_contain(const char *list, const char *user);

/*
 * True if redoubt should query n's ACL users: n is a master with clients and a replica, or n is a
 * replica whose master has users other than "default", or n refuses logins.
 */
bool acl_users_need_poll(const struct model *m, const struct node *n);

/* Returns an application that is logged in as `user`, or NULL. */
const struct application *acl_user_client(const struct node *master, const char *user);

struct missing_user {
	char name[SETTING_VALUE_BYTES];
	/*
	 * An application that is logged in to the master as the missing user; NULL if CLIENT LIST
	 * showed none.
	 */
	const struct application *client;
};
/*
 * Finds a user of the master that the replica lacks, preferably one with a connected client.
 * Returns false if none is known to be missing.
 */
bool acl_users_find_missing(const struct node *master, const struct node *replica,
			    struct missing_user *out);
/* True if the logins that n refuses name a user that it does not have. */
bool acl_users_lack_login(const struct node *n);
/* True if some member of n's group lacks a user of its master. */
bool acl_users_differ(const struct model *m, const struct node *n);

#endif
