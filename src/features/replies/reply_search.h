/* Finds the last recorded replies of a few servers before a given moment, without playing the
 * recording. It reads backwards, one key frame's entries at a time, and decodes only the wanted
 * replies. A key frame knows when each server last replied, so a long outage is skipped.
 *
 * A search shares no data with its caller, so a background job can run it. */
#ifndef REPLIES_REPLY_SEARCH_H
#define REPLIES_REPLY_SEARCH_H

#include "features/replies/reply_set.h"

struct reply_search;

/* Searches for the slots of `set` that need it. at_ms and wall_ms are the same
 * moment. `section` is the deployment's configured name, or "". */
struct reply_search *reply_search_new(const struct reply_set *set, const char *section,
				      int64_t at_ms, int64_t wall_ms);
void reply_search_free(struct reply_search *s);
/* True if a recording that starts at that time could add a reply. */
bool reply_search_needs(const struct reply_search *s, int64_t begin_wall_ms);
/* Reads one recording; newer ones must come first. Blocks. is_shown: it has the clock and the node
 * ids of the set. */
void reply_search_read(struct reply_search *s, const char *path, bool is_shown);
/* Adds the results to the set, and marks their slots as searched. */
void reply_search_finish(const struct reply_search *s, struct reply_set *set);

#endif
