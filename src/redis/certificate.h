/* What a TLS handshake showed, in the form of a reply, so that a recording has it like any other. */
#ifndef REDIS_CERTIFICATE_H
#define REDIS_CERTIFICATE_H

#include "facts/facts.h"
#include "redis/reply.h"

#define CERTIFICATE_NUMBERS 7

struct certificate_reply {
	struct reply array, numbers[CERTIFICATE_NUMBERS], *list[CERTIFICATE_NUMBERS];
};

/* Returns an array of integers, which lives in *out. */
const struct reply *certificate_reply(const struct certificate_facts *f,
				      struct certificate_reply *out);
/* False: the reply is no such array. */
bool certificate_parse(struct certificate_facts *out, const struct reply *r);

#endif
