/* Counts the deleting commands in a replication stream.
 *
 * They are compared with commandstats that arrive over another connection, when the stream may be
 * further on. The tally therefore remembers the offsets of the latest ones. */
#ifndef LOST_WRITES_DELETION_TALLY_H
#define LOST_WRITES_DELETION_TALLY_H

#include "actions/lost_writes/deletions.h"

struct deletion_tally;

/* `rules` must outlive the tally. */
struct deletion_tally *deletion_tally_new(const struct key_rules *rules);
void deletion_tally_free(struct deletion_tally *t);
/* Adds a write that ends `position` bytes into the stream. */
void deletion_tally_add(struct deletion_tally *t, const struct buffered_write *w, int64_t position,
			bool is_given);
/* Adds the counts of the stream's first `position` bytes to `out`. Returns false if too many
 * deletions have followed. */
bool deletion_tally_until(const struct deletion_tally *t, int64_t position,
			  struct stream_deletions *out);

#endif
