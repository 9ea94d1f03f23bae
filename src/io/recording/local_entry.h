/* Describes how a recording stores each kind of local facts (model/local_facts.h). */
#ifndef RECORDING_LOCAL_ENTRY_H
#define RECORDING_LOCAL_ENTRY_H

#include "model/observation.h"

#define LOCAL_FIELDS_MAX 8

struct local_field {
	enum { LOCAL_END, LOCAL_TEXT, LOCAL_NUMBER } type;
	size_t offset;
	int64_t max; /* a larger number means that the recording is damaged */
};

/* Returns the fields in their stored order, up to LOCAL_END. NULL: q has no local facts. */
const struct local_field *local_fields(enum question q);
/* True if all numbers are within their limits. */
bool local_facts_are_valid(enum question q, union local_facts facts);

static inline const char **local_text(union local_facts *facts, const struct local_field *f)
{
	return (void *)((char *)facts + f->offset);
}

static inline int64_t *local_number(union local_facts *facts, const struct local_field *f)
{
	return (void *)((char *)facts + f->offset);
}

#endif
