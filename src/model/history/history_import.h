/* Imports the previous session into a new model: the events, failovers and graphs of its
 * deployments. Also reports what changed between the two sessions. Nothing else is imported,
 * because old values must not look like current ones. */
#ifndef HISTORY_HISTORY_IMPORT_H
#define HISTORY_HISTORY_IMPORT_H

#include "model/model.h"

/* Imports the previous session's model `old` into the current model m. Only deployments that match
 * m's targets are imported, so m must have its targets. Graphs are moved out of `old`, not copied.
 * old_now_ms and old_wall_ms are the monotonic and the wall-clock time of the state in `old`.
 *
 * A second import replaces the first. m must have no events other than imported ones. Returns false
 * and imports nothing if no deployment matches, or if m has logged events since the first
 * import. */
bool history_import(struct model *m, struct model *old, int64_t old_now_ms, int64_t old_wall_ms,
		    int64_t now_ms, int64_t wall_ms);

/* Declares that the imported session is still running and recording, so no gap is reported. */
void history_import_set_running(struct model *m);
/* Drops the imported reports of lost writes, for which another process is responsible. */
void history_import_drop_lost_writes(struct model *m);

/* Returns the id in the model `other` of m's deployment deployment_id; 0 if `other` lacks it. */
uint32_t model_deployment_in(const struct model *other, const struct model *m,
			     uint32_t deployment_id);
/* Returns the id in the model `other` of the node that has the same address as m's node node_id; 0
 * if there is none. */
uint32_t model_node_in(const struct model *other, uint32_t deployment_id, const struct model *m,
		       uint32_t node_id);
/* True if the model `other` has at least one of m's deployments. */
bool model_shares_deployment(const struct model *other, const struct model *m);
/* True if the model `other` has all of m's deployments. */
bool model_has_all_deployments(const struct model *other, const struct model *m);
/* Returns the number of deployments whose imported events and failovers have been linked to current
 * nodes, also from server logs. A replay cannot reproduce that linking, so a recording must write a key frame (a full
 * snapshot) whenever this number changes. */
unsigned history_import_linked_count(const struct model *m);
/* Returns the number of groups whose loss verdict the history may have made unknown. A replay needs
 * a key frame for that too, but one key frame can serve many groups. */
unsigned history_import_doubt_count(const struct model *m);

#endif
