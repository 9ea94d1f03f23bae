/* Upgrades older recordings: derives fields that they lack from the text that they store. */
#ifndef RECORDING_LEGACY_FIELDS_H
#define RECORDING_LEGACY_FIELDS_H

#include "model/events/event.h"
#include "model/observation.h"

struct model;

/* Fills in e->what and e->n, which older recordings lack, by parsing the text in e->detail. */
void legacy_fill_event(struct event *e);
/* Sets the numbers of a quorum check, which releases up to 1.5 did not store. */
void legacy_fill_check(struct event *e);
/* Derives why a connection failed, which older recordings do not store, from the connection's state
 * and its error text. `reason` may be NULL. */
enum link_cause legacy_link_cause(enum link_state state, const char *reason);
/* Sets failover_record.old_closed, which releases up to 1.8 did not store, from m's events. */
void legacy_fill_failovers(struct model *m);
/* Formats 1 to 4 store local facts as actions with reserved names. Converts such an ASK_ACTION
 * observation, which then points into `facts` and `addr`; one with an invalid value becomes ASK_NONE
 * and has no effect. Returns false for a real action. */
bool legacy_convert_action(struct observation *obs, union local_facts *facts,
			   struct endpoint *addr);

#endif
