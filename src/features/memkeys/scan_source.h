/* Decides from the model which server a scan reads, and when it must slow down or stop. */
#ifndef MEMKEYS_SCAN_SOURCE_H
#define MEMKEYS_SCAN_SOURCE_H

#include "model/model.h"

struct scan_source {
	uint32_t group_id, master_id;
	uint32_t node_id; /* the server that is read */
};

enum source_trouble {
	SOURCE_FINE,
	SOURCE_FAILOVER, /* or a switchover; it runs, or has happened */
	SOURCE_NO_MASTER,
	SOURCE_UNLINKED, /* the replica no longer follows the master */
};

/* Prefers a replica that is in sync, and among those one that a failover would not promote. */
struct scan_source scan_source_choose(const struct model *m, const struct group *g);
enum source_trouble scan_source_trouble(const struct model *m, const struct scan_source *s,
					int64_t now_ms);
bool scan_source_lags(const struct model *m, const struct scan_source *s);
/* Returns the number of slots that the master owns; 0 outside a cluster. */
unsigned scan_source_slots(const struct model *m, const struct scan_source *s);

#endif
