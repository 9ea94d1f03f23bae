/* The lines of a snapshot for Prometheus: a name once, then each series with its labels and its value. */
#ifndef OUTPUT_METRIC_LINES_H
#define OUTPUT_METRIC_LINES_H

#include "base/buf.h"
#include "model/model.h"

struct metrics {
	const struct model *m;
	int64_t now_ms;
	struct buf *out;
	const char *name;
	struct called *called; /* deployments by id; owned */
	size_t count;
};

/* Two sets may both be called mymaster; two series must differ. */
void metrics_tell_apart(struct metrics *w);
void metrics_end(struct metrics *w);

/* A series is a name, then one of the three `of`, then further labels, then its value. */
void metric_begin(struct metrics *w, const char *name, const char *type, const char *help);
void metric_of_deployment(struct metrics *w, const struct deployment *d);
void metric_of_node(struct metrics *w, const struct deployment *d, const struct node *n);
void metric_of_group(struct metrics *w, const struct deployment *d, const struct group *g);
void metric_label(struct metrics *w, const char *name, const char *value);
void metric_value(struct metrics *w, int64_t number);
void metric_real(struct metrics *w, double number);
void metric_seconds(struct metrics *w,
		    double seconds); /* of a counter, which needs all its digits */

#endif
