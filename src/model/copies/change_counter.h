/*
 * Separates the writes of clients from expiry in a master's rdb_changes_since_last_save. From
 * Valkey 9.2 on, each key or hash field that the active expiry cycle deletes counts as a change.
 * Expiry on access does not, but INFO has only the sum of both, so that sum is an upper bound.
 */
#ifndef COPIES_CHANGE_COUNTER_H
#define COPIES_CHANGE_COUNTER_H

#include "model/model.h"

/* Returns the most changes that expiry has caused since the server's start; 0 on older servers. */
int64_t change_counter_expiry(const struct info_facts *f);
/* Returns the same for the time between two replies. */
int64_t change_counter_expiry_between(const struct info_facts *before, const struct info_facts *f);
/* True if no client has changed anything since the server's start or its last save. */
bool change_counter_is_clean(const struct info_facts *f);
/* True if n counts expiry, and no poll after since_ms has proved a client's write. */
bool change_counter_may_be_expiry(const struct node *n, int64_t since_ms);

#endif
