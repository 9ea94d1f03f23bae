/* Which servers have to be started, how, and which not before another one has saved the data. */
#ifndef HEALTH_START_H
#define HEALTH_START_H

#include "health/problem_words.h"

/* It has to be started: redoubt has lost it, or its deployment has, and no other server feeds it. */
bool start_is_due(const struct model *m, const struct node *n, int64_t now_ms);
/* Replicas that are up and have data. */
size_t start_replicas_up(const struct model *m, const struct group *g);

enum start_which {
	START_ALL, /* of the deployment */
	START_NODE,
	START_SENTINELS,
	START_MEMBERS, /* of a set */
	START_MASTER,  /* of a set, if it has the data */
	START_MASTERS, /* of all sets, likewise */
	START_FAILED,  /* those whose slots nobody serves */
};
struct start_who {
	enum start_which which;
	uint32_t id; /* the node's or the set's; else 0 */
};
/* Writes "start 6382 or 6383 as a replica of 6380". One that hangs is not started: its host is to be looked at. False: none
 * of them is down. */
bool start_words(const struct speech *s, const struct deployment *d, struct start_who who,
		 char *out, size_t size);
/* Writes "start 14207, 14210 and 4 more", for all that are down. *since_ms: the last of them is. Returns how many there
 * are. */
size_t start_all_words(const struct speech *s, const struct deployment *d, int64_t *since_ms,
		       char *out, size_t size);

#endif
