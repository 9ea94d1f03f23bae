/*
 * Lists the modules, settings and ACL rules in which replicas differ from their master. A value
 * that is unknown on either side is no difference. No row has a password or a hash.
 */
#ifndef DRIFT_DIFFERENCES_H
#define DRIFT_DIFFERENCES_H

#include "model/node_settings.h"

#define DIFFERENCE_BYTES 120
#define DIFFERENCES_MAX  64

struct difference {
	uint32_t master_id, replica_id;
	char item[DIFFERENCE_BYTES]; /* "module search", "maxmemory", "user app keys" */
	char master_value[DIFFERENCE_BYTES], replica_value[DIFFERENCE_BYTES];
};

struct differences {
	size_t count, more; /* `more` counts the rows that did not fit */
	struct difference rows[DIFFERENCES_MAX];
};

void differences_of_group(const struct model *m, const struct group *g, struct differences *out);
void differences_of(const struct model *m, const struct deployment *d, struct differences *out);
/* Copies a replica's `save` setting. Returns false unless g's replicas persist by snapshots only. */
bool group_replica_save_points(const struct model *m, const struct group *g,
			       char out[static SETTING_VALUE_BYTES]);

/*
 * The table has the columns replica, item, value at the master and value at the replica. Line 0 has
 * the titles.
 */
#define DIFFERENCE_COLUMNS 4
const char *differences_cell(const struct model *m, const struct differences *d, size_t line,
			     size_t column, char addr[static ENDPOINT_TEXT_BYTES]);
void differences_widths(const struct model *m, const struct differences *d,
			int widths[static DIFFERENCE_COLUMNS]);

#endif
