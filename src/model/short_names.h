/*
 * Shortens addresses to the part that distinguishes a deployment's servers: the port if they share
 * a host, or the host if they share a port. "127.0.0.1:6380" becomes "6380".
 */
#ifndef MODEL_SHORT_NAMES_H
#define MODEL_SHORT_NAMES_H

#include "model/model.h"

struct short_names {
	/* The prefix that all addresses share, such as "127.0.0.1:"; "" if the hosts differ. */
	char host[ENDPOINT_TEXT_BYTES];
	/* The suffix that all data nodes share, such as ":6379"; "" if the ports differ. */
	char port[8];
};

void short_names_of(const struct model *m, const struct deployment *d, struct short_names *out);
/*
 * Shortens every address in text, in place, by removing the shared host or port. Does nothing if
 * the servers share neither.
 */
void short_names_apply(const struct short_names *s, char *text);

#endif
