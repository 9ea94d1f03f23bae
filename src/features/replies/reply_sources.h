/* Chooses whose replies to which commands describe a server or a group. */
#ifndef REPLIES_REPLY_SOURCES_H
#define REPLIES_REPLY_SOURCES_H

#include "features/replies/reply_set.h"

/* Returns the subject for a server, or without one for the whole group. Either may be NULL. */
struct reply_subject reply_subject_of(const struct model *m, const struct node *n,
				      const struct group *g);
/* Both return NULL if the model lacks it. */
const struct node *reply_subject_node(const struct reply_subject *s, const struct model *m,
				      uint32_t deployment_id);
const struct group *reply_subject_group(const struct reply_subject *s, const struct model *m,
					uint32_t deployment_id);
/* Adds the slots that the set's subject needs, and updates their node ids. Existing slots stay,
 * so a server that leaves keeps its column. */
void reply_sources_update(struct reply_set *set, const struct model *m, uint32_t deployment_id);

#endif
