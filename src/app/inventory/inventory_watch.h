/* Keeps the model's labels and targets in line with the configuration and the nodes files.
 *
 * Files are read in a background job. Each changed label is reported as an observation, so
 * recordings have the labels. */
#ifndef INVENTORY_INVENTORY_WATCH_H
#define INVENTORY_INVENTORY_WATCH_H

#include <stdbool.h>

struct app;

/* Reads the nodes files and sets app->inventories. This blocks, so call it before the loop starts.
 * Returns false after a message on standard error. */
bool inventory_watch_start(struct app *app);
/* Labels new nodes before the loop sleeps again. */
void inventory_watch_nodes_changed(struct app *app);
void inventory_watch_stop(struct app *app);

#endif
