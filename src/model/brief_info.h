/*
 * A brief INFO has only the sections that show an outage. In a large deployment, it replaces most
 * polls of a healthy node (io/poll/watch_large.c). The model keeps the other sections from the last
 * full INFO, which is valid only while the node's state is unchanged.
 *
 * Handlers therefore always see a whole INFO. A brief reply that shows a change of state is
 * discarded, and a full INFO follows immediately.
 */
#ifndef MODEL_BRIEF_INFO_H
#define MODEL_BRIEF_INFO_H

#include "model/facts.h"

/* Returns the sections for a node with this last INFO, or NULL if the node needs a full INFO. */
const char *brief_info_sections(const struct info_facts *known);

/* Returns true if the brief reply shows the known role, links and state, and no new refusal. */
bool brief_info_is_unchanged(const struct info_facts *known, const struct info_facts *brief);

/*
 * Returns the known facts, updated with a brief reply that arrived elapsed_ms later. The result
 * borrows the reply's list of replicas.
 */
struct info_facts brief_info_complete(const struct info_facts *known,
				      const struct info_facts *brief, int64_t elapsed_ms);

#endif
