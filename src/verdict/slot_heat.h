/* Which slots have the keys, and which the load: by CLUSTER SLOT-STATS, while somebody looks at the map of slots. */
#ifndef VERDICT_SLOT_HEAT_H
#define VERDICT_SLOT_HEAT_H

#include "model/model.h"

/* The server has that question: Valkey from 8.0, Redis from 8.2. */
bool slot_heat_is_counted_by(const struct node *n);
/* The first slot from there on that it owns; SLOT_COUNT: none. */
unsigned slot_heat_next(const struct node *n, unsigned from);

/* LOAD: millionths of a core. */
enum slot_heat_why {
	SLOT_HEAT_KNOWN,
	SLOT_HEAT_OLD,    /* the servers have no such question */
	SLOT_HEAT_BARRED, /* our user may not ask it */
	SLOT_HEAT_OFF,    /* LOAD: they do not measure it */
	SLOT_HEAT_WAITS,  /* they are being asked */
};
/* What its owner says of a slot; FACT_UNKNOWN: nothing, or nothing lately. */
int64_t slot_heat_figure(const struct slot_heat *h, enum heat_figure figure, unsigned slot,
			 int64_t now_ms);
/* Why there are no figures, if there are none. */
enum slot_heat_why slot_heat_why(const struct model *m, const struct deployment *d,
				 enum heat_figure figure);

#endif
