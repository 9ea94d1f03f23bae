/* What fails together, as the operator names it: a data centre, a rack. A node is in the first one that fits. */
#ifndef FACTS_ZONE_H
#define FACTS_ZONE_H

#include <stdint.h>

#include "base/endpoint.h"

#define ZONE_NAME_BYTES 40

struct zone {
	uint32_t profile; /* of the deployments that it is for */
	char name[ZONE_NAME_BYTES];
	char pattern[ENDPOINT_HOST_BYTES]; /* see base/address_pattern.h */
};

#endif
