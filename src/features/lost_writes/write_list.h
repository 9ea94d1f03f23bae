/* Formats the lists of the control socket: one line of text or one JSON object for each write set,
 * which holds what one old master lost in one failover, or for each key of a give-back. */
#ifndef LOST_WRITES_WRITE_LIST_H
#define LOST_WRITES_WRITE_LIST_H

#include "features/lost_writes/give_back.h"

/* Appends the list of a deployment's lost writes to `out`. `target` is any member of the
 * deployment, or "" for all deployments. */
void write_list_format(const struct app *app, const char *target, enum output_format format,
		       struct buf *out);
/* Lists the lost writes that this process has observed itself, for another redoubt process. Each
 * entry has its divergence_id, and times on the host's monotonic clock. */
void write_list_for_peer(const struct app *app, struct buf *out);
/* Finds the first set of lost writes that awaits an operator's decision. `name` is the replication
 * group's name, or the address of the old or the new master. */
const struct write_set *write_list_find(const struct app *app, const char *name,
					const char *target);
/* True if this process watches the server `target`, or if `target` is empty. */
bool write_list_covers(const struct app *app, const char *target);
/* True if `name` could also mean a group in another deployment than that of `found`. */
bool write_list_is_ambiguous(const struct app *app, const struct write_set *found, const char *name,
			     const char *target);

/* Appends one key of the give-back's plan and its result. Key names are user data, and are never
 * logged. */
void give_back_format_row(const struct give_back *g, size_t row, enum output_format format,
			  struct buf *out);

#endif
