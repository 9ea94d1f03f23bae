/*
 * Decides which names stay out of an output that others can read. They are taken out of the model
 * while that output is written, so no field or sentence needs a filter of its own.
 *
 * Sentences that the model stores, such as events, are out of reach here. So they are worded
 * without keys (format_ctx.is_stored), and the service shows none that names a client.
 */
#ifndef CLIENTS_PRIVATE_NAMES_H
#define CLIENTS_PRIVATE_NAMES_H

#include "base/buf.h"
#include "base/string_map.h"
#include "model/model.h"

enum privacy {
	/* Hides the prefixes of keys, and the patterns of keys and channels in ACL rules. */
	PRIVACY_RECORDING,
	/* Also hides the names of clients, of their libraries, and of functions. */
	PRIVACY_SERVICE,
};

struct private_names;

/* Only read m until private_names_restore. `numbers` is as for private_names_add_rules. */
struct private_names *private_names_hide(const struct model *m, enum privacy privacy,
					 struct string_map **numbers);
/* Frees `hidden`. */
void private_names_restore(struct private_names *hidden);

/*
 * Appends ACL rules (io/redis/acl_rules.h) with "~pattern-1" in place of "~cart:*". `numbers`
 * remembers the patterns, so that equal rules stay equal. It starts as NULL; the caller frees it.
 */
void private_names_add_rules(struct buf *out, const char *rules, struct string_map **numbers);

#endif
