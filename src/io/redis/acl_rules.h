/*
 * Reduces ACL LIST to one line that has no secret, and that is equal on servers with equal rules:
 * "user app on password-1 secret-1 secret-2 ~app:* -@all +set user default on nopass ~* &* +@all ".
 * "password-1" stands for the user's set of passwords, and each "secret-N" for one of them. The
 * numbers only tell a user's passwords apart; they are not derived from them.
 *
 * A user's roles follow its own selectors, as in "role=reader (~* -@all +@read)". Last comes
 * "unknown-N", which stands for its rules, and for the lines of the list, that redoubt does not know.
 */
#ifndef REDIS_ACL_RULES_H
#define REDIS_ACL_RULES_H

#include "base/buf.h"
#include "io/redis/reply.h"

#define ACL_RULES_BYTES      20000
#define PASSWORD_NUMBERS_MAX 4096

/* The passwords and sets of passwords that this process has seen, as checksums. Starts zeroed; never
 * written to a file. */
struct password_numbers {
	size_t count;
	struct {
		uint64_t user, passwords;
	} seen[PASSWORD_NUMBERS_MAX];
};

/* Each function replaces the contents of `out`, and leaves it empty if the reply is malformed or
 * exceeds a limit. */

void acl_rules_strip(struct buf *out, const struct reply *reply, struct password_numbers *numbers);
/*
 * Reduces masterauth and masteruser to "none", "secret-2" or "secret-2 USER", with the numbers of
 * that user's rules. A name may be a misplaced password, so one that is not among the space-separated
 * `known_users` becomes UNNAMED_USER.
 */
void acl_login_strip(struct buf *out, const struct reply *settings, const char *known_users,
		     struct password_numbers *numbers);
/* Reduces requirepass to "none" or "secret-2", with the numbers of the default user. */
void acl_required_password_strip(struct buf *out, const struct reply *settings,
				 struct password_numbers *numbers);
/* Appends the COMMAND INFO whose reply the next function reduces to the names that the server lacks. */
void acl_commands_request(struct buf *out);
void acl_commands_strip(struct buf *out, const struct reply *descriptions);

#endif
