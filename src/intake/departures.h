/* Removes the servers, entries and masters that have left (analysis/membership/membership.h). */
#ifndef INTAKE_DEPARTURES_H
#define INTAKE_DEPARTURES_H

#include "model/model.h"

/* Call once a second. */
void departures_apply(struct model *m, struct deployment *d);

/*
 * The rules of recordings up to 1.5 (departures_legacy.c). They must not change, because the
 * recorded node ids depend on them.
 */
void legacy_release_target(const struct deployment *d, struct node *n);
void legacy_drop_views(struct model *m, struct group *g);
bool legacy_entry_has_ended(const struct model *m, const struct node *n, int64_t listed_ms);

#endif
