/* Reduces ACL LIST to one line that has no secret, and that is equal on servers with equal rules:
 * "user app on password-1 ~app:* -@all +get +set user default on nopass ~* &* +@all ".
 * The number only tells a user's different sets of passwords apart; it is not derived from them. */
#ifndef REDIS_ACL_RULES_H
#define REDIS_ACL_RULES_H

#include "base/buf.h"
#include "io/redis/reply.h"

#define ACL_RULES_BYTES      16000
#define PASSWORD_NUMBERS_MAX 2048

/* The sets of passwords that this process has seen, as checksums. Starts zeroed; never written to a
 * file. */
struct password_numbers {
	size_t count;
	struct {
		uint64_t user, passwords;
	} seen[PASSWORD_NUMBERS_MAX];
};

/* Replaces the contents of `out`. Leaves it empty if the reply is malformed or exceeds a limit. */
void acl_rules_strip(struct buf *out, const struct reply *list, struct password_numbers *numbers);

#endif
