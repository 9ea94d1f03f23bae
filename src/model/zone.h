/*
 * Defines a zone: a failure domain that the operator names, such as a data centre or a rack. A node
 * belongs to the first zone whose pattern matches.
 */
#ifndef MODEL_ZONE_H
#define MODEL_ZONE_H

#include <stdint.h>

#include "base/endpoint.h"

#define ZONE_NAME_BYTES 40

struct zone {
	uint32_t profile; /* the zone applies to deployments with this profile */
	char name[ZONE_NAME_BYTES];
	/* Matches the addresses of the zone's nodes; base/address_pattern.h has the syntax. */
	char pattern[ENDPOINT_HOST_BYTES];
};

#endif
