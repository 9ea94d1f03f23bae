/* Formats the list of lost writes: one line of text or one JSON object for each set. */
#ifndef LOST_WRITES_WRITE_LIST_H
#define LOST_WRITES_WRITE_LIST_H

#include "config/options.h"
#include "lost_writes/write_set.h"

/* `target` is any member of a deployment, or "" for all deployments. */
void write_list_format(const struct app *app, const char *target, enum output_format format,
		       struct buf *out);
/* Lists each set that this redoubt has seen itself, with its identifier (divergence_id) and with
 * times on the host's monotonic clock. */
void write_list_for_peer(const struct app *app, struct buf *out);
/* Finds the first set that needs a decision, by its name or the address of its old or new
 * master. */
const struct write_set *write_list_find(const struct app *app, const char *name,
					const char *target);

#endif
