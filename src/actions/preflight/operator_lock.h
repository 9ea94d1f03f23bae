/* Lets one operator at a time change a replication group, across accounts and hosts.
 *
 * The lock is the name of a connection, so it writes no key and ends with its process. An operator
 * names a connection to each reachable server of the group, then lists the clients, and holds the
 * lock only if no other operator appears. Of two operators, at least one therefore sees the other.
 * If both do, the one with the higher token gives up.
 *
 * The name is redoubt-lock:RANK:wants|holds:TOKEN:GROUP:USER@HOST. Other releases read it too. */
#ifndef PREFLIGHT_OPERATOR_LOCK_H
#define PREFLIGHT_OPERATOR_LOCK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define LOCK_OPERATOR_BYTES 128
#define LOCK_NAME_BYTES     (LOCK_OPERATOR_BYTES + 64)
/* A lock whose connection is idle for longer has expired: its holder hangs or is cut off. */
#define LOCK_EXPIRY_S 30

enum lock_rank { LOCK_GUARD, LOCK_OPERATOR, LOCK_EMERGENCY };

struct operator_lock {
	enum lock_rank rank;
	enum lock_rank yields_to; /* locks of a lower rank are ignored */
	bool is_held;
	uint64_t token; /* random, one for each process */
	uint64_t group; /* hash of the group's name */
	char operator_name[LOCK_OPERATOR_BYTES];
};

/* In order of precedence. */
enum lock_result { LOCK_FREE, LOCK_CONTENDED, LOCK_TAKEN };

/* Sets the group and the operator. `user` ends at its first space. */
void operator_lock_identify(struct operator_lock *lock, const char *group, const char *user,
			    const char *host);
const char *operator_lock_name(const struct operator_lock *lock, char out[static LOCK_NAME_BYTES]);
/* Finds other operators in a reply to CLIENT LIST. LOCK_CONTENDED means that the other will give up
 * or win, so the clients must be listed again. Sets `rival` unless the result is LOCK_FREE. */
enum lock_result operator_lock_check(const struct operator_lock *lock, bool is_sentinel,
				     const char *list, size_t len,
				     char rival[static LOCK_OPERATOR_BYTES]);

#endif
