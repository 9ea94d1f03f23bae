#include "actions/preflight/operator_lock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/number.h"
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

static bool parse_lock(const char *line, size_t len, struct operator_lock *out)
{
	char name[LOCK_NAME_BYTES], rank[2], state[6], token[17], group[17];
	size_t name_len = 0;
	const char *raw = client_field(line, len, "name=", &name_len);
	int operator_at = 0;

	if (!raw)
		return false;
	text_clean(name, sizeof(name), raw, name_len);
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

static bool has_expired(const struct operator_lock *lock, const char *line, size_t len)
{
	/* An emergency does not wait long even for an active holder. */
	const char *field = lock->rank == LOCK_EMERGENCY ? "age=" : "idle=";
	size_t value_len = 0;
	const char *value = client_field(line, len, field, &value_len);
	int64_t seconds;

	return value && number_parse(value, value_len, LOCK_EXPIRY_S + 1, INT64_MAX, &seconds);
}

enum lock_result operator_lock_check(const struct operator_lock *lock, bool is_sentinel,
				     const char *list, size_t len,
				     char rival[static LOCK_OPERATOR_BYTES])
{
	enum lock_result result = LOCK_FREE;

	for (size_t at = 0, line_len; at < len && result != LOCK_TAKEN; at += line_len + 1) {
		const char *line = list + at, *end = memchr(line, '\n', len - at);
		struct operator_lock other;

		line_len = end ? (size_t)(end - line) : len - at;
		/* A data node has one group, which operators may know under different names. */
		if (!parse_lock(line, line_len, &other) || other.token == lock->token ||
		    other.rank < lock->yields_to || (is_sentinel && other.group != lock->group) ||
		    has_expired(lock, line, line_len))
			continue;
		result = other.is_held || other.token < lock->token ? LOCK_TAKEN : LOCK_CONTENDED;
		text_format(rival, LOCK_OPERATOR_BYTES, "%s%s",
			    other.rank == LOCK_GUARD ? "the guard of " : "", other.operator_name);
	}
	return result;
}
