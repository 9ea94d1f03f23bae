/* A node's copy of the data (analysis/copies/copies.h) as JSON. */
#ifndef OUTPUT_OUTPUT_COPIES_H
#define OUTPUT_OUTPUT_COPIES_H

#include "analysis/copies/best_copies.h"
#include "output/output_values.h"

/* Returns null for a Sentinel. */
json_t *copy_json(const struct model *m, const struct node *n, int64_t now_ms,
		  struct best_copies *bests);

#endif
