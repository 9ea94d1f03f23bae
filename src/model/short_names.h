/*
 * Shortens addresses to the part that distinguishes a deployment's servers: the port if they share
 * a host, or the host if they share a port. "127.0.0.1:6380" becomes "6380". A node that has a name
 * gets that name instead.
 */
#ifndef MODEL_SHORT_NAMES_H
#define MODEL_SHORT_NAMES_H

#include "model/model.h"

struct short_names {
	/* The prefix that all addresses share, such as "127.0.0.1:"; "" if the hosts differ. */
	char host[ENDPOINT_TEXT_BYTES];
	/* The suffix that all data nodes share, such as ":6379"; "" if the ports differ. */
	char port[8];
	const struct model *model; /* has the names of nodes; NULL: none are used */
	uint32_t deployment_id;
};

void short_names_of(const struct model *m, const struct deployment *d, struct short_names *out);
/* Replaces every address in text by the node's name, or else removes the shared host or port. A
 * name can be longer than the address, so `size` is that of the buffer. */
void short_names_apply(const struct short_names *s, char *text, size_t size);

#endif
