/*
 * Compares the status line, the Topology rows and the quorum check with the JSON: who is master,
 * whether clients can write, whether an automatic failover comes, and whether data is missing.
 */
#ifndef TESTS_FOUR_ANSWERS_H
#define TESTS_FOUR_ANSWERS_H

#include <jansson.h>

#include "base/buf.h"
#include "model/model.h"

/* `writes` and `groups` (its masters or shards) are from d's JSON. Adds a line for each conflict. */
void four_answers_compare(const struct model *m, const struct deployment *d, const json_t *writes,
			  const json_t *groups, int64_t now_ms, struct buf *conflicts);

#endif
