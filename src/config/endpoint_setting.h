/* The values of --endpoint and of the key `endpoint`. */
#ifndef ENDPOINT_SETTING_H
#define ENDPOINT_SETTING_H

#include "base/buf.h"
#include "model/endpoint/endpoint_facts.h"

#define ENDPOINT_SPECS_MAX 64 /* for each section */

struct endpoint_specs {
	struct endpoint_spec *items; /* owned; the profile is not set */
	size_t count, cap;
};

/* Adds "[MASTER=]HOST:PORT". On failure, err has the reason, but never the text itself. */
bool endpoint_specs_add(struct endpoint_specs *list, const char *text, struct buf *err);
/* Appends the lines of a configuration file. */
void endpoint_specs_print(const struct endpoint_specs *list, struct buf *out);

#endif
