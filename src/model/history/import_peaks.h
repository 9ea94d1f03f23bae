/*
 * Carries the peaks (model/peaks.h) from one session to the next. They become part of the
 * deployment at once, so a session that never reaches its servers still passes them on.
 */
#ifndef HISTORY_IMPORT_PEAKS_H
#define HISTORY_IMPORT_PEAKS_H

#include "model/model.h"

/* Moves them out of `old`. deployment_map has the current deployment ids, indexed by old id. */
void import_peaks(struct model *m, struct model *old, const uint32_t *deployment_map,
		  int64_t wall_ms);
/* Gives the masters' earlier peaks to their groups, once the members of d are known. */
void import_peaks_link(struct model *m, struct deployment *d);
/* Moves the totals and the earlier peaks when two deployments turn out to be one. */
void deployment_take_peaks(struct deployment *keep, struct deployment *drop);
/* Frees both. */
void deployment_drop_peaks(struct deployment *d);

#endif
