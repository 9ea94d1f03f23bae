/*
 * Chooses the rows of the table. They do not overlap, and together cover all keys below the prefix
 * that is open. A prefix is replaced by its parts where those say more: "cache:*" becomes
 * "cache:page:*", "cache:recommend:*" and a row for its other keys.
 */
#ifndef MEMKEYS_PREFIX_ROWS_H
#define MEMKEYS_PREFIX_ROWS_H

#include "features/memkeys/census.h"

#define PREFIX_NAME_BYTES 256
#define PREFIX_PARTS_MAX  200 /* that are listed of the open prefix, or of a database */

struct prefix_row {
	uint64_t id;        /* of the row */
	uint64_t prefix_id; /* that Enter opens; 0: it has no parts */
	int db;
	char name[PREFIX_NAME_BYTES]; /* clean text */
	struct estimate size;
	double without_ttl; /* share of its keys; negative: unknown */
	bool is_ttl_exact;
	double growth_bytes; /* 0 if the estimates are too rough to show any */
	bool is_growth_exact;
};

struct prefix_rows {
	struct prefix_row *items; /* the largest first */
	size_t count, cap;
};

/* `earlier` is the scan to compare with, or NULL. `open` is NULL for all databases. */
void prefix_rows_build(struct prefix_rows *out, const struct census *c,
		       const struct census *earlier, const struct prefix *open);
void prefix_name(const struct prefix *p, char out[static PREFIX_NAME_BYTES]);

#endif
