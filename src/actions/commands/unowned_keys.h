/*
 * Finds the servers that have keys in slots without an owner, one query at a time.
 *
 * From Redis 8.4 on, a server counts only the keys of its own slots. What DBSIZE has beyond those
 * is in other slots, but the server does not tell in which.
 */
#ifndef ACTION_UNOWNED_KEYS_H
#define ACTION_UNOWNED_KEYS_H

#include "actions/action/query.h"
#include "model/model.h"

/* A set of ranges is a bit mask. Further ranges are searched once these have an owner. */
#define UNOWNED_RANGES_MAX 62

struct unowned_keys {
	struct slot_range ranges[UNOWNED_RANGES_MAX];
	size_t range_count;
	struct {
		uint32_t node_id; /* one of the servers with keys in that range */
		size_t count;
	} holders[UNOWNED_RANGES_MAX];
	/* The search. */
	size_t member;   /* the server's place in the deployment */
	unsigned cursor; /* the next slot to look at */
	int64_t total;   /* its DBSIZE before the count; FACT_UNKNOWN: not read yet */
	int64_t in_own_slots;
	char slot[8];
	char failure[SENTENCE_BYTES]; /* why the search has ended without a result; or "" */
};

/* Returns false, with a failure, if the keys cannot be counted now. */
bool unowned_keys_begin(struct unowned_keys *k, const struct model *m, const struct deployment *d);
/* Returns false once the search has ended. */
bool unowned_keys_next(struct unowned_keys *k, const struct model *m, const struct deployment *d,
		       struct action_query *out);
void unowned_keys_apply(struct unowned_keys *k, const struct model *m, const struct deployment *d,
			const struct query_reply *r);

#endif
