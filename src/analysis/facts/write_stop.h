/*
 * Forecasts when a master will refuse writes, if it goes on as it does. Screens show that as a
 * figure. It never changes the health, an alert or a metric.
 */
#ifndef FACTS_WRITE_STOP_H
#define FACTS_WRITE_STOP_H

#include "model/model.h"

enum write_stop_cause { WRITE_STOP_NONE, WRITE_STOP_MEMORY, WRITE_STOP_REPLICAS };

struct write_stop {
	enum write_stop_cause cause;
	int64_t in_s;
};

#define WRITE_STOP_BYTES 64

/* Returns the earliest stop within the next ten minutes. The master may be NULL. */
struct write_stop write_stop_of(const struct node *master, int64_t now_ms);
/* Writes "full in about 40 s", or "" without a cause. */
void write_stop_text(struct write_stop stop, char out[static WRITE_STOP_BYTES]);

#endif
