/* Chooses the target if the operator has named none: a Sentinel on this host, else a server. */
#ifndef NET_DEFAULT_TARGET_H
#define NET_DEFAULT_TARGET_H

#include <stdbool.h>

struct app;

/* Blocks briefly, so call it before the event loop runs. */
void default_target_add(struct app *app);
/* Reports once that port 26379 was left out, unless the server has led to Sentinels by then. */
void default_target_report(struct app *app, bool is_last_call);

#endif
