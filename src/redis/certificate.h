/* Encodes the result of a TLS handshake as a reply, so that recordings store it like any other
 * reply. */
#ifndef REDIS_CERTIFICATE_H
#define REDIS_CERTIFICATE_H

#include "model/facts.h"
#include "redis/reply.h"

#define CERTIFICATE_NUMBERS 7

struct certificate_reply {
	struct reply array, numbers[CERTIFICATE_NUMBERS], *list[CERTIFICATE_NUMBERS];
};

/* Returns an array of integers, which is stored in *out. */
const struct reply *certificate_reply(const struct certificate_facts *f,
				      struct certificate_reply *out);
/* Returns false if the reply is not such an array. */
bool certificate_parse(struct certificate_facts *out, const struct reply *r);

#endif
