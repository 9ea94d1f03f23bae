/* Notices that another redoubt has given a write set's writes back. Its transactions appear in the
 * new master's stream (key_changes.h), so this works across users and hosts. */
#ifndef LOST_WRITES_GIVEN_CHECK_H
#define LOST_WRITES_GIVEN_CHECK_H

#include "features/lost_writes/write_set.h"

/* Changes the set's state once such transactions have stopped. The set is busy during the check. */
void given_check_tick(struct write_set *s, int64_t now_ms);
void given_check_free(struct write_set *s);

#endif
