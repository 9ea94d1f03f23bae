/*
 * Samples client endpoints: connects as a new client would, sends INFO, and disconnects. Each
 * result is an ASK_ENDPOINT observation. An endpoint has at most one connection at a time.
 *
 * After a change, the sampler reconnects immediately until the samples are conclusive. A target
 * that is not a member's own address is sampled too, at a lower rate.
 *
 * The core judges the samples (analysis/endpoint).
 */
#ifndef ENDPOINTS_ENDPOINTS_H
#define ENDPOINTS_ENDPOINTS_H

#include "io/poll/watch.h"

struct app;
struct sampler;

/* Uses the loop, model, profiles, timeout and sink of the configuration. */
struct sampler *sampler_new(const struct watch_config *config);
void sampler_free(struct sampler *s); /* s may be NULL */
/* Adds the configured endpoints and targets. */
void sampler_start(struct sampler *sampler, const struct app *app);
/* Starts to sample targets that are not a member's own address. Call it regularly. */
void sampler_tick(struct sampler *s, int64_t interval_ms);
/* True once each endpoint has a first result. */
bool sampler_settled(struct sampler *s);

#endif
