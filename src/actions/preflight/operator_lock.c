#include "actions/preflight/operator_lock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"

#define PREFIX "redoubt-lock:"

void operator_lock_identify(struct operator_lock *lock, const char *group, const char *user,
			    const char *host)
{
	lock->group = hash_text(HASH_INIT, group);
	snprintf(lock->operator_name, sizeof(lock->operator_name), "%.*s@%.*s",
		 (int)strcspn(user, " "), user, (int)strcspn(host, "."), host);
	/* A client name consists of printable ASCII without spaces. */
	for (char *c = lock->operator_name; *c != '\0'; c++)
		if (*c < '!' || *c > '~')
			*c = '_';
}

const char *operator_lock_name(const struct operator_lock *lock, char out[static LOCK_NAME_BYTES])
{
	text_format(out, LOCK_NAME_BYTES, PREFIX "%d:%s:%" PRIx64 ":%" PRIx64 ":%s",
		    (int)lock->rank, lock->is_held ? "holds" : "wants", lock->token, lock->group,
		    lock->operator_name);
	return out;
}

static bool parse_lock(struct span line, struct operator_lock *out)
{
	char name[LOCK_NAME_BYTES], rank[2], state[6], token[17], group[17];
	int operator_at = 0;

	client_field_copy(name, sizeof(name), line, "name=");
	if (sscanf(name, PREFIX "%1[012]:%5[^:]:%16[^:]:%16[^:]:%n", rank, state, token, group,
		   &operator_at) != 4 ||
	    operator_at == 0)
		return false;
	*out = (struct operator_lock){.rank = (enum lock_rank)(rank[0] - '0'),
				      .is_held = strcmp(state, "wants") != 0,
				      .token = strtoull(token, NULL, 16),
				      .group = strtoull(group, NULL, 16)};
	text_format(out->operator_name, sizeof(out->operator_name), "%s", name + operator_at);
	return true;
}

static bool has_expired(const struct operator_lock *lock, struct span line)
{
	/* An emergency does not wait long even for an active holder. */
	const char *field = lock->rank == LOCK_EMERGENCY ? "age=" : "idle=";

	return client_field_number(line, field, INT64_MAX, 0) > LOCK_EXPIRY_S;
}

enum lock_result operator_lock_check(const struct operator_lock *lock, bool is_sentinel,
				     const char *list, size_t len,
				     char rival[static LOCK_OPERATOR_BYTES])
{
	enum lock_result result = LOCK_FREE;

	for (struct span rest = {list, len}; rest.len > 0 && result != LOCK_TAKEN;) {
		struct span line = span_cut(&rest, '\n');
		struct operator_lock other;

		/* A data node has one group, which operators may know under different names. */
		if (!parse_lock(line, &other) || other.token == lock->token ||
		    other.rank < lock->yields_to || (is_sentinel && other.group != lock->group) ||
		    has_expired(lock, line))
			continue;
		result = other.is_held || other.token < lock->token ? LOCK_TAKEN : LOCK_CONTENDED;
		text_format(rival, LOCK_OPERATOR_BYTES, "%s%s",
			    other.rank == LOCK_GUARD ? "the guard of " : "", other.operator_name);
	}
	return result;
}
