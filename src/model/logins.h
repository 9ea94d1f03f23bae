/*
 * Decides whether a promoted replica would accept the passwords of its master's users, and the
 * masterauth of the other members. Open connections hide a wrong one until the failover.
 *
 * The members are read at different times. So a difference counts only once each of the two servers
 * has been read after the other's last change.
 */
#ifndef MODEL_LOGINS_H
#define MODEL_LOGINS_H

#include "model/acl_users.h"

/* True if a difference between the two servers' ACL rules counts. */
bool logins_rules_are_current(const struct node *a, const struct node *b);

struct lost_password {
	char user[SETTING_VALUE_BYTES];
	bool is_certain; /* clients have that user, and the replica has none of its passwords */
};
/* Finds a user with a password that only the master accepts. It must have a client, or may write. */
bool logins_find_lost_password(const struct node *master, const struct node *replica,
			       struct lost_password *out);

enum replica_login {
	REPLICA_LOGIN_PLAUSIBLE, /* accepted, or unknown */
	REPLICA_LOGIN_MISSING,   /* it has no masterauth */
	REPLICA_LOGIN_WRONG,
	REPLICA_LOGIN_UNLIKE, /* without ACL rules: it differs from requirepass, or from a working one */
	REPLICA_LOGIN_DENIED, /* its user may not replicate */
};
/* Judges whether n could replicate from `successor`. */
enum replica_login logins_of_replica(const struct node *n, const struct node *successor);
/* Writes why not, as in "has no masterauth". Returns out. */
const char *logins_refusal_text(const struct node *n, enum replica_login login,
				char out[static SENTENCE_BYTES]);

/* --- what was not checked --- */

enum uncompared {
	UNCOMPARED_PASSWORDS = 1, /* those of the clients */
	UNCOMPARED_ACLS = 2,
	UNCOMPARED_MASTERAUTH = 4,
};
/* Returns what redoubt could not compare for a promotion of `replica`, as a set of those bits. */
unsigned logins_uncompared(const struct model *m, const struct group *g,
			   const struct node *replica);
/* Returns the name of one bit, for JSON and metrics. */
const char *logins_uncompared_name(enum uncompared bit);
/* Names a set, as in "ACLs and masterauth"; "" if it is empty. ACLs include their passwords. */
const char *logins_uncompared_text(unsigned set);

/* --- for the poller; these include differences that do not count yet --- */

/* True if a replica has other ACL rules than this master. */
bool logins_rules_differ(const struct model *m, const struct node *master);
/* True if a replica lacks a password or a right of its master, or would refuse another replica. */
bool logins_differ(const struct model *m, const struct group *g);
/* True if the master refuses a replica, or a replica would refuse the master. */
bool logins_fail_with_master(const struct model *m, const struct group *g);
/* Returns when the rules or the login of another member than n last changed. */
int64_t logins_last_change_ms(const struct model *m, const struct group *g, const struct node *n);

#endif
