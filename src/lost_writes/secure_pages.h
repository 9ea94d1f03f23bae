/* Memory for user data: excluded from core dumps, wiped when freed, and never moved.
 *
 * pages_reserve only reserves address space; pages_have commits memory at the start of it. */
#ifndef LOST_WRITES_SECURE_PAGES_H
#define LOST_WRITES_SECURE_PAGES_H

#include <stdbool.h>
#include <stddef.h>

struct pages {
	char *data;
	size_t reserved, usable;
};

bool pages_reserve(struct pages *p, size_t bytes);
/* Makes the first `bytes` usable. Returns false if that exceeds the reservation, or memory is
 * short. */
bool pages_have(struct pages *p, size_t bytes);
void pages_free(struct pages *p); /* safe to call if nothing was reserved */

#endif
