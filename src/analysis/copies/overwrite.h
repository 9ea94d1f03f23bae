/*
 * Answers the question before every change of roles: which copies are overwritten, now or when
 * their servers return, if they replicate from a given master?
 *
 * No loss is promised only if the future master contains every other copy without the allowances of
 * copies.h. Otherwise these copies are presumed no better, and "could not be checked":
 * - a replica that lost its master together with another, and is ahead only by writes in flight;
 * - in a switchover, a replica that started after its master and is already resyncing from it;
 * - beside a live copy: a server that this session never saw; a disconnected replica with an
 *   unknown id, whose offset precedes the last failover; and one that restarted from an AOF, has no
 *   more keys, and either lacks at most 10 % or is resyncing.
 *
 * A live copy is a master that has keys and has replicated, or a replica whose link lasted until
 * its master failed. These are presumed possibly better:
 * - an unseen replica that the Sentinels reached, like the master, after the candidate's link
 *   broke;
 * - a missing replica, if the master started in the last hour and has served no more resyncs than
 *   it has replicas.
 */
#ifndef COPIES_OVERWRITE_H
#define COPIES_OVERWRITE_H

#include "analysis/copies/copies.h"

/* In the order of severity. */
enum overwrite_loss {
	OVERWRITE_NONE,
	OVERWRITE_UNSEEN, /* only writes that redoubt cannot see: an ordinary failover or dead replica */
	OVERWRITE_MAYBE,  /* a copy that cannot be compared, and may be better */
	OVERWRITE_BETTER, /* a newer, diverged or unrelated copy */
};

struct overwrite {
	enum overwrite_loss loss;     /* the worst one */
	size_t count;                 /* copies with OVERWRITE_MAYBE or worse */
	const struct node *reachable; /* one of those that is running, or NULL */
	struct copy kept;
	struct copy lost; /* the best copy with that loss; unset for OVERWRITE_NONE */
};

/* True if `copy` runs without a link and has twice the keys of the master `kept`: offsets hide a flush. */
bool overwrite_may_follow_flush(const struct copy *kept, const struct copy *copy);
/* Returns what is lost if `copy` is replaced with the surviving data of `kept`. */
enum overwrite_loss overwrite_loss_of(const struct copy *kept, const struct copy *copy);
/* Adds the copy on n to an answer whose `kept` is set. */
void overwrite_add(const struct model *m, const struct node *n, struct overwrite *o);
/* All members of g replicate from `master`, which is started first if it is stopped. */
struct overwrite overwrite_group(const struct model *m, const struct group *g,
				 const struct node *master);
/* Only n, and with it its own replicas, replicate from `master`. */
struct overwrite overwrite_node(const struct model *m, const struct node *n,
				const struct node *master);

#endif
