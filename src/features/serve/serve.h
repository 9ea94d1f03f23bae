/*
 * `--serve` monitors without a terminal, and answers HTTP requests for Prometheus metrics and the
 * JSON snapshot. Each page is written from the current model, without private names, because the
 * port has no login. `--once --format prometheus` prints the same metrics.
 */
#ifndef SERVE_SERVE_H
#define SERVE_SERVE_H

#include "base/buf.h"
#include "model/model.h"

struct app;

int run_serve(struct app *app); /* returns the exit status */
/* Appends all metrics in the Prometheus text format. `muted` lists the ids of doctor rules to skip,
 * or is NULL. */
void output_metrics(const struct model *m, int64_t now_ms, const char *muted, struct buf *out);

#endif
