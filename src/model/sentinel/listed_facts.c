/* Reduces a Sentinel's report on a replica or peer to the fields that the model stores. */
#include <string.h>

#include "base/hash.h"
#include "model/model.h"

/* A 63-bit FNV-1a hash. Key frames store it, so it must not change. */
int64_t listed_digest(const struct endpoint *addr)
{
	uint64_t hash = hash_text(hash_add(HASH_INIT, addr->port), addr->host);

	if (!endpoint_is_set(addr))
		return 0;
	return (int64_t)(hash >> 1 | 1);
}

struct listed_facts listed_facts_of(const struct sentinel_instance *f)
{
	struct listed_facts out = {.addr_digest = listed_digest(&f->addr),
				   .flags = f->flags,
				   .role_reported = f->role_reported,
				   .master_link_ok = f->master_link_ok};

#define X(kind, member, name) out.member = f->member;
	LISTED_NUMBERS(X)
#undef X
	memcpy(out.run_id, f->run_id, sizeof(out.run_id));
	memcpy(out.voted_leader, f->voted_leader, sizeof(out.voted_leader));
	return out;
}
