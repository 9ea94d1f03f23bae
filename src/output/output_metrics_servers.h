/* Outputs the Prometheus metrics of each server. Metrics that redis_exporter also has use its
 * names. */
#ifndef OUTPUT_OUTPUT_METRICS_SERVERS_H
#define OUTPUT_OUTPUT_METRICS_SERVERS_H

#include "output/metric_writer.h"

void output_metrics_servers(struct metrics *w);

#endif
