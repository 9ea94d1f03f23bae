/* The outlook of a replica in words. */
#ifndef VIEWS_OUTLOOK_H
#define VIEWS_OUTLOOK_H

#include "health/outlook.h"

#define OUTLOOK_BYTES 80

/* "full resync if the link drops"; "" where there is nothing to say. Returns out. */
const char *outlook_write(const struct outlook *o, char out[OUTLOOK_BYTES]);

#endif
