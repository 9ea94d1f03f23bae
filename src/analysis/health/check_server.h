/* Checks that depend on a server's modules, its counters of reconnections, and its cluster bus. */
#ifndef HEALTH_CHECK_SERVER_H
#define HEALTH_CHECK_SERVER_H

#include "analysis/health/problem.h"

/* Reports a missing module once replication suffers. Until then it is a finding of the doctor. */
void find_missing_module(const struct model *m, const struct node *n, struct problems *list);
void find_bus_fault(const struct model *m, const struct deployment *d, struct problems *list);
/* Returns a lower bound of the replica's reconnections if they came about every gap_s or more often, until
 * recently; else 0. Needs Redis 8.2. */
int64_t replica_reconnections(const struct model *m, const struct node *n, int64_t gap_s);
void find_reconnections(const struct model *m, const struct node *n, struct problems *list);
/* True for a working member of a managed service at an address that is not meant for customers. */
bool node_is_internal(const struct model *m, const struct node *n);

#endif
