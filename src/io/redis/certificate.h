/* Encodes the result of a TLS handshake as a reply, so that recordings store it like any other
 * reply. */
#ifndef REDIS_CERTIFICATE_H
#define REDIS_CERTIFICATE_H

#include "model/facts.h"
#include "io/redis/reply.h"

#define CERTIFICATE_NUMBERS 9

struct certificate_reply {
	struct reply array, numbers[CERTIFICATE_NUMBERS], *list[CERTIFICATE_NUMBERS];
};

/* Encodes the certificate facts as a reply that is an array of integers. The result points into
 * *out. */
const struct reply *certificate_reply(const struct certificate_facts *f,
				      struct certificate_reply *out);
/* Decodes certificate facts from the array of integers that certificate_reply built. Returns false
 * for any other reply. */
bool certificate_parse(struct certificate_facts *out, const struct reply *r);

#endif
