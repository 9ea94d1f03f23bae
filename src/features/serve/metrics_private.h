/* Writes the Prometheus text format: a header for each metric, then its series with labels and
 * values. */
#ifndef SERVE_METRICS_PRIVATE_H
#define SERVE_METRICS_PRIVATE_H

#include "base/buf.h"
#include "model/model.h"

struct metrics {
	const struct model *m;
	int64_t now_ms;
	struct buf *out;
	const char *name;
	struct deployment_label *labels; /* deployments sorted by id; owned */
	size_t count;
};

/* Adds a number to deployment names that occur more than once, such as mymaster, so that their
 * Prometheus series have different labels. */
void metrics_disambiguate(struct metrics *w);
void metrics_end(struct metrics *w);

/* metric_begin starts a metric. For each of its series, call one metric_of_* function, then
 * metric_label for further labels, then one function that writes the value. */
void metric_begin(struct metrics *w, const char *name, const char *type, const char *help);
void metric_of_deployment(struct metrics *w, const struct deployment *d);
void metric_of_node(struct metrics *w, const struct deployment *d, const struct node *n);
void metric_of_group(struct metrics *w, const struct deployment *d, const struct group *g);
void metric_label(struct metrics *w, const char *name, const char *value);
void metric_value(struct metrics *w, int64_t number);
void metric_real(struct metrics *w, double number);
/* Writes a series' value in seconds, with three decimals. Use it for counters: metric_real would
 * round them to six significant digits. */
void metric_seconds(struct metrics *w, double seconds);

/* Writes all metrics of single servers. */
void metrics_write_servers(struct metrics *w);

#endif
