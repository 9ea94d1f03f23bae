/* What the session before has seen, taken into a new model: the events, failovers and graphs of its deployments, and what
 * changed until now, while nobody watched. Nothing else of it: old values must not look like present ones. */
#ifndef LAST_SESSION_ADOPTED_H
#define LAST_SESSION_ADOPTED_H

#include "model/model.h"

/* Into a model that has its targets and no events yet, but for those of an earlier call, which these replace. What is of other
 * deployments than its targets' is left out. old: as it was at old_now_ms of its clock, old_wall_ms; its graphs move. False, and
 * nothing is taken: it knows none of them, or something has happened here since the earlier call. */
bool model_adopt(struct model *m, struct model *old, int64_t old_now_ms, int64_t old_wall_ms,
		 int64_t now_ms, int64_t wall_ms);

/* Somebody else goes on watching, and what he sees can be read later: no gap is told. */
void model_adopted_goes_on(struct model *m);
/* Somebody else answers for the writes that were kept then. */
void model_adopted_without_kept(struct model *m);

/* The other model's deployment that is this one, and its node at the same address; 0: none. */
uint32_t model_deployment_in(const struct model *other, const struct model *m,
			     uint32_t deployment_id);
uint32_t model_node_in(const struct model *other, uint32_t deployment_id, const struct model *m,
		       uint32_t node_id);
/* Any of them is; all of m's are. */
bool model_is_akin(const struct model *other, const struct model *m);
bool model_is_covered(const struct model *other, const struct model *m);
/* Of how many deployments events and failovers have got the nodes of today. No answer does that: a recording needs a key frame
 * then. */
unsigned model_adopted_settled(const struct model *m);

#endif
