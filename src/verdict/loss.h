/* Data that is gone. A master that restarts without persistence comes back empty, and its replicas
 * copy that; for seconds, one of them may still have everything. */
#ifndef VERDICT_LOSS_H
#define VERDICT_LOSS_H

#include "model/model.h"

struct data_loss {
	enum loss_cause cause;
	int64_t since_ms;
	int64_t before, now;   /* keys; FACT_UNKNOWN */
	uint32_t still_has_id; /* another member that has most of what is missing; 0: none that
				  answers */
	bool at_master; /* that member is a second master, and no replica that could be promoted */
	bool in_dump;   /* the master's RDB file still has them */
	char text[240];
	char what[140]; /* the same without what is to be done; not of keys that were deleted */
};

/* What stands; false: nothing is lost as far as is known. */
bool loss_of(const struct model *m, const struct group *g, int64_t now_ms, struct data_loss *out);
/* The master is there without its data, and still_has_id is about to copy that: nothing else is as urgent. */
bool loss_is_at_stake(const struct model *m, const struct group *g, int64_t now_ms,
		      struct data_loss *out);
/* It answers, and has most of what is missing. */
bool loss_is_kept_by(const struct model *m, const struct group *g, const struct node *n);
/* Returns the member of a plain set that took writes as master, and was made to follow the empty master of now before redoubt
 * came; or NULL. */
const struct node *loss_former_master(const struct model *m, const struct group *g);
const char *loss_cause_name(enum loss_cause c); /* restart failover deleted hint */

#endif
