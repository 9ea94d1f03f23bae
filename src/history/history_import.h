/* Imports the previous session into a new model: the events, failovers and graphs of its
 * deployments. Also reports what changed between the two sessions. Nothing else is imported,
 * because old values must not look like current ones. */
#ifndef HISTORY_HISTORY_IMPORT_H
#define HISTORY_HISTORY_IMPORT_H

#include "model/model.h"

/* Imports `old` into m. m must have its targets, and no events except those of an earlier import,
 * which this one replaces. Deployments that do not match m's targets are skipped. `old` is the
 * state at old_now_ms on its own clock, which was old_wall_ms; its graphs are moved, not copied.
 * Returns false and imports nothing if no deployment matches, or if m has new events since the
 * earlier import. */
bool history_import(struct model *m, struct model *old, int64_t old_now_ms, int64_t old_wall_ms,
		    int64_t now_ms, int64_t wall_ms);

/* Declares that the imported session is still running and recording, so no gap is reported. */
void history_import_set_running(struct model *m);
/* Drops the imported reports of lost writes, for which another process is responsible. */
void history_import_drop_lost_writes(struct model *m);

/* Map a deployment id of m to the same deployment in `other`, and a node id of m to the node at the
 * same address in `other`. Return 0 if there is none. */
uint32_t model_deployment_in(const struct model *other, const struct model *m,
			     uint32_t deployment_id);
uint32_t model_node_in(const struct model *other, uint32_t deployment_id, const struct model *m,
		       uint32_t node_id);
/* True if `other` has at least one deployment of m; true if it has all of them. */
bool model_shares_deployment(const struct model *other, const struct model *m);
bool model_has_all_deployments(const struct model *other, const struct model *m);
/* Returns the number of deployments whose imported events and failovers are linked to current
 * nodes. Replaying observations does not reproduce that, so a recording needs a key frame when it
 * changes. */
unsigned history_import_linked_count(const struct model *m);

#endif
