/* Names the remedies (remedy.h), for the tables that list them. */
#ifndef REMEDY_REMEDY_ID_H
#define REMEDY_REMEDY_ID_H

enum remedy_id {
	REMEDY_NONE,
#define REMEDY(id, ...) REMEDY_##id,
#include "analysis/remedy/remedy_table.h"
#undef REMEDY
	REMEDY_COUNT
};

#endif
