/* Outputs the Prometheus metrics of each server. Metrics that redis_exporter also has use its
 * names. */
#ifndef SERVE_METRICS_SERVERS_H
#define SERVE_METRICS_SERVERS_H

#include "features/serve/metric_writer.h"

void output_metrics_servers(struct metrics *w);

#endif
