/* Reads the new master's replication stream from the failover on, for as long as lost writes wait for a decision. Its backlog
 * would not reach back to the failover by then. Writes to no server. */
#ifndef APP_FOLLOWER_H
#define APP_FOLLOWER_H

#include "app/kept_set.h"
#include "kept/changes.h"

struct follower;

struct follower *follower_new(const struct kept_set *s);
/* NULL is legal in these three. */
void follower_free(struct follower *f);
void follower_tick(struct follower *f);
size_t follower_bytes(const struct follower *f);

/* Calls `heard` whenever more is known; NULL: no longer. A new listener also makes it try again what has failed. */
void follower_listen(struct follower *f, void (*heard)(void *owner), void *owner);

/* Returns how the name of the key begins that marks a give-back of these writes. */
const char *follower_marker(const struct follower *f);
/* Both return NULL until the new master has answered COMMAND. */
const struct key_rules *follower_rules(const struct follower *f);
struct changes *follower_changes(const struct follower *f);

/* True if the changes are known up to that offset of that history. */
bool follower_has_reached(const struct follower *f, const char *replid, int64_t offset);
/* Returns why the stream is not being read; NULL: it is. */
const char *follower_trouble(const struct follower *f);

#endif
