/*
 * Stores which peers each cluster node waits for on the bus, from its CLUSTER NODES. The flag
 * "fail" is broadcast, so only a node's own unanswered ping shows whom that node cannot reach.
 */
#ifndef CLUSTER_BUS_REPORTS_H
#define CLUSTER_BUS_REPORTS_H

#include "model/model.h"

/* A cluster with more than BUS_REPORTS_MAX nodes keeps only this many of the newest reports. */
#define BUS_REPORTS_SAMPLED 12

void bus_reports_record(const struct model *m, struct deployment *d, const struct node *by,
			const struct observation *obs);
/* Returns the latest report of that node, or NULL. */
const struct bus_report *bus_report_of(const struct model *m, const struct node *by);
/* Returns the report's unanswered ping to a node, or NULL. */
const struct bus_ping *bus_report_ping(const struct bus_report *r, uint32_t node_id);
/* True if n has long waited for a peer that it has not flagged. */
bool bus_report_is_overdue(const struct model *m, const struct node *n);
/* True if n's bus port is not the default for its client port, and a peer waits for n there. */
bool bus_port_is_in_doubt(const struct model *m, const struct node *n);
/* True if a node has recently waited for a peer that answers redoubt, or has just timed out. Only then does the poller
 * request a report from every node. */
bool bus_reports_are_wanted(const struct model *m, const struct deployment *d);
void bus_reports_free(struct cluster *c);

#endif
