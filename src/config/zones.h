/* zone = NAME=PATTERN...: what fails together, by its addresses. */
#ifndef CONFIG_ZONES_H
#define CONFIG_ZONES_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"
#include "facts/zone.h"

struct zones {
	struct zone *items; /* owned; a zone with several patterns is there as often */
	size_t count, cap;
};

/* "eu-1 = 10.1.*, 10.3.0.0/16". False with the reason in err. */
bool zones_add(struct zones *z, const char *value, struct buf *err);
void zones_done(struct zones *z);

#endif
