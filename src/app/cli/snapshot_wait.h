/* Decides when --once and --dump have polled enough. */
#ifndef CLI_SNAPSHOT_WAIT_H
#define CLI_SNAPSHOT_WAIT_H

struct app;

/*
 * Polls every node once, and continues while a problem is suspected (analysis/health/suspicion.h). Ends with
 * a tick of the model, which is also the last moment of a recording.
 */
void snapshot_wait(struct app *app);

#endif
