/*
 * An alias is another address of a known server, which redoubt cannot check by connecting: a
 * service name that only containers resolve, or an internal address. It rests on what the servers
 * report, so it moves or ends when they report something else.
 */
#ifndef MODEL_ALIAS_H
#define MODEL_ALIAS_H

#include "model/model.h"

bool alias_is_of(const struct node *n, const struct endpoint *addr); /* addr NULL: any */
void alias_add(struct model *m, struct node *n, const struct endpoint *addr);
void alias_drop(struct model *m, struct node *n, const struct endpoint *addr);
/* Merges the node `address`, which never replied, into `server`. Returns the merged node. */
struct node *alias_absorb(struct model *m, struct node *server, struct node *address);
/* Counts the live replicas that `master` (or NULL) lists at addr. A shared address is no alias. */
size_t alias_replicas_at(const struct node *master, const struct endpoint *addr);

/* Matches the addresses by which replicas name their masters. Call after each observation of n. */
void alias_observe(struct model *m, struct node *n);
/* True if the name of n's master in INFO f is taken by a server of another network. */
bool alias_is_taken(const struct model *m, const struct node *n, const struct info_facts *f);
/* True if a failed connection to n is not logged, because n is probably an alias. */
bool alias_is_likely(const struct model *m, const struct node *n);
/* Drops the aliases that nobody lists any more, and updates d->has_plain_names. */
void alias_expire(struct model *m, struct deployment *d);
/* True if a Sentinel or a master lists n at addr; with `must_work`, not as disconnected. */
bool alias_is_announced(const struct model *m, const struct node *n, const struct endpoint *addr,
			bool must_work);
/* Returns the server for which entry f of `list` has no address, or NULL. */
struct node *alias_of_nameless(struct model *m, const struct group *g,
			       const struct sentinel_list *list, const struct sentinel_instance *f);
/* Moves a server without an address to the one that its entry f now has. g may be NULL. */
void alias_follow_entry(struct model *m, const struct group *g, const struct sentinel_instance *f);

#endif
