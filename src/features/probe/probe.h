/*
 * `--probe` and `:probe` write a small key to each master every 100 ms, as a client would, and so
 * measure outages and lost writes. prober.h has the rules. The results are observations: the model
 * stores them (model/probe/probe.h), and the core decides whether clients can write.
 */
#ifndef FEATURES_PROBE_H
#define FEATURES_PROBE_H

#include <stdbool.h>

#include "base/buf.h"

struct app;
struct prober;
struct ui;

/* Writes nothing yet, unless --probe was given. */
struct prober *prober_start(struct app *app);
/* Takes its keys away first: turns the loop for at most half a second. NULL is legal. */
void prober_free(struct prober *e);
/* The model has changed: who is master where. */
void prober_follow(struct prober *e);
/* --once: each master was written to, or could not be. */
bool prober_settled(const struct prober *e);
/* :probe, for the shown deployment. Returns false with the reason in err. */
bool prober_command(struct ui *ui, const char *argument, struct buf *err);

#endif
