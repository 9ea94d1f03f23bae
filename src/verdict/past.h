/* What happened before redoubt looked, by what the servers still know: who has been master for how long, and which server
 * was started after the others. */
#ifndef VERDICT_PAST_H
#define VERDICT_PAST_H

#include "model/model.h"

struct past {
	bool was_replica;        /* the master was promoted since its start */
	int64_t master_since_ms; /* 0: unknown, as after SENTINEL RESET */
	uint32_t restarted_id;   /* the latest start of a member that others outlived; 0: none */
	int64_t restarted_ms;
};

void past_of(const struct model *m, const struct group *g, struct past *out);

#endif
