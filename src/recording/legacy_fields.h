/* Upgrades older recordings: derives fields that they lack from the text that they store. */
#ifndef RECORDING_LEGACY_FIELDS_H
#define RECORDING_LEGACY_FIELDS_H

#include "events/event.h"
#include "model/observation.h"

/* Sets e->what and e->n from e->detail. */
void legacy_fill_event(struct event *e);
/* Derives a link's cause from its state and its reason text, which may be NULL. */
enum link_cause legacy_link_cause(enum link_state state, const char *reason);

#endif
