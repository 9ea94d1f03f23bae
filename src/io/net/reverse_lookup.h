/* Finds the name of a numeric address. */
#ifndef NET_REVERSE_LOOKUP_H
#define NET_REVERSE_LOOKUP_H

#include <stdbool.h>

#include "base/endpoint.h"

/*
 * Stores the address's name, if that name resolves to this address and to no other of its family,
 * and otherwise "". Returns false if the resolver failed, so that a later attempt may succeed.
 * Blocks, so call it in a background job.
 */
bool reverse_lookup(const char *address, char name[static ENDPOINT_HOST_BYTES]);

#endif
