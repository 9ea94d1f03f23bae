/* Memory for user data: excluded from core dumps, wiped when freed, and never moved.
 *
 * secure_pages_reserve only reserves address space; secure_pages_commit commits memory at the start
 * of it. */
#ifndef LOST_WRITES_SECURE_PAGES_H
#define LOST_WRITES_SECURE_PAGES_H

#include <stdbool.h>
#include <stddef.h>

struct secure_pages {
	char *data;
	size_t reserved, usable;
};

bool secure_pages_reserve(struct secure_pages *p, size_t bytes);
/* Commits memory for the first `bytes` of the reserved address space. Returns false if `bytes`
 * exceeds the reservation, or if memory is short. */
bool secure_pages_commit(struct secure_pages *p, size_t bytes);
void secure_pages_free(struct secure_pages *p); /* safe to call if nothing was reserved */

#endif
