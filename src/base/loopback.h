/* Recognises addresses that lead to the host of whoever connects to them. */
#ifndef BASE_LOOPBACK_H
#define BASE_LOOPBACK_H

#include "base/endpoint.h"

/* Resolves no name. The wildcard addresses count too. */
bool endpoint_is_loopback(const struct endpoint *ep);

#endif
