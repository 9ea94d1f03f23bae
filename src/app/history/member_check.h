/* Checks whether remembered addresses still belong to their deployment. The replies stay out of the
 * model, so another deployment's server is neither shown nor used to discover further ones. */
#ifndef HISTORY_MEMBER_CHECK_H
#define HISTORY_MEMBER_CHECK_H

#include "app/history/members_file.h"

struct app;
struct member_check;

struct member_check *member_check_new(const struct app *app, uint32_t profile,
				      const struct known_members *known);
/* True if further replies cannot change the result. */
bool member_check_is_done(const struct member_check *c);
/* True if it withholds the passwords. */
bool member_check_is_anonymous(const struct member_check *c);
/* Iterates over the addresses that need a password and were sent none. */
const struct endpoint *member_check_next_locked(const struct member_check *c, size_t *cursor);
/* Returns a member whose replication history has branched off since, or NULL. */
const struct endpoint *member_check_branched(const struct member_check *c);
/* Returns the first member that has proved its identity, or else the branched one. */
const struct endpoint *member_check_result(const struct member_check *c);
void member_check_free(struct member_check *c); /* accepts NULL */

#endif
