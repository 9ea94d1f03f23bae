/* Parses the setting `zone = NAME=PATTERN...`, which defines failure domains by their addresses. */
#ifndef CONFIG_ZONES_H
#define CONFIG_ZONES_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"
#include "model/zone.h"

struct zones {
	struct zone *items; /* owned; one item for each pattern of a zone */
	size_t count, cap;
};

/* Adds a zone such as "eu-1 = 10.1.*, 10.3.0.0/16". Returns false with the reason in err. */
bool zones_add(struct zones *z, const char *value, struct buf *err);
void zones_done(struct zones *z);

#endif
