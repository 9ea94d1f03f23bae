/* Tracks lost writes that are not stored in this process: another redoubt of the same user has
 * them, or had them when it exited. So all redoubts report the same, even one that starts later. */
#ifndef LOST_WRITES_PEER_WRITES_H
#define LOST_WRITES_PEER_WRITES_H

#include "lost_writes/write_set.h"

/* Another redoubt's report on a set that it has seen itself. */
struct peer_writes_report {
	struct kept_facts facts; /* without the ids of that redoubt's model */
	char name[NAME_BYTES];   /* of the set */
	struct endpoint old_master, new_master;
	const char *door;
	uint32_t round; /* number of the polling round (peer_poller.h) */
};

/* True if this redoubt never read the old master's stream. */
bool write_set_is_remote(const struct write_set *s);
/* Adds the sets that the model has loaded from the previous session. */
void peer_writes_import(struct app *app);
void peer_writes_handle_report(struct app *app, const struct peer_writes_report *r);
/* Retains the sets of a redoubt that is running but does not answer. */
void peer_writes_handle_timeout(struct app *app, const char *door, uint32_t round);
/* Ends a polling round. Writes that no redoubt reported in it are marked as gone. */
void peer_writes_end_round(struct app *app, uint32_t round);

#endif
