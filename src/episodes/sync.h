/* Full synchronisations. How many there were says the node that serves them (INFO's sync_full): a
 * replica's master_sync_in_progress is also 1 for a moment of each try that its master refuses. */
#ifndef EPISODES_SYNC_H
#define EPISODES_SYNC_H

#include "model/model.h"

/* By its own INFO alone: the master has agreed to it. */
bool sync_transfers(const struct info_facts *f);
/* A replica is taking one now, or waits for its master to make it. */
bool sync_running(const struct model *m, const struct node *n);
/* Returns the master of a replica that needs a full resync, and whose version cannot load it; else NULL. */
const struct node *sync_in_vain(const struct model *m, const struct node *n);
/* How often in a row one failed; 0: that is no loop. */
int64_t sync_failures(const struct node *n);

#define SYNC_TROUBLE_BYTES 160
/* Why a replica follows nobody. */
struct sync_trouble {
	int64_t since_ms; /* 0: unknown */
	char text[SYNC_TROUBLE_BYTES];
	const char *advice; /* or "" */
};
/* False: it follows its master, or takes its data now. */
bool sync_trouble_of(const struct model *m, const struct node *n, int64_t now_ms,
		     struct sync_trouble *out);
/* The same in one sentence, with the advice. */
bool sync_trouble(const struct model *m, const struct node *n, int64_t now_ms,
		  char out[static SYNC_TROUBLE_BYTES], int64_t *since_ms);

#endif
