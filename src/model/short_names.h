/*
 * Shortens addresses to the part that distinguishes a deployment's servers: the port if they share
 * a host, or the host if they share a port. "127.0.0.1:6380" becomes "6380".
 */
#ifndef MODEL_SHORT_NAMES_H
#define MODEL_SHORT_NAMES_H

#include "model/model.h"

struct short_names {
	char host[ENDPOINT_TEXT_BYTES]; /* the common prefix, "127.0.0.1:"; "": hosts differ */
	char port[8]; /* the data nodes' common suffix, ":6379"; "": ports differ */
};

void short_names_of(const struct model *m, const struct deployment *d, struct short_names *out);
/* Shortens every address in text, in place. Does nothing if both host and port are "". */
void short_names_apply(const struct short_names *s, char *text);

#endif
