/*
 * Evaluates what clients would lose if a given replica became master. It checks the replica's state
 * and its settings, many of which only take effect on a master. forecast.h decides whether the
 * replica can be promoted at all.
 */
#ifndef FAILOVER_SUCCESSOR_H
#define FAILOVER_SUCCESSOR_H

#include "base/endpoint.h"
#include "failover/forecast.h"

enum successor_state {
	SUCCESSOR_FINE,
	SUCCESSOR_ROLE_NOT_PERSISTED, /* fine, but a restart would undo its new role */
	SUCCESSOR_PENDING,            /* depends on a setting that has been requested */
	SUCCESSOR_UNSURE,             /* depends on a setting that redoubt's user may not read */
	SUCCESSOR_HAS_DRAWBACK,       /* clients keep working, with some drawback */
	SUCCESSOR_WORSE,              /* it would refuse writes, or lose keys */
};

struct successor {
	enum successor_state state;
	/* The worst finding, to follow the server's name: "would refuse every write: ...". */
	char text[WITH_ADDRESSES(2, 150)];
	char cure[WITH_ADDRESSES(1, 80)]; /* "raise its maxmemory", or "" */
	/* For SUCCESSOR_WORSE, the words after "would": "refuse writes"; else "". */
	const char *harm;
	bool is_shut; /* it would refuse replicas, so a switchover would end without a master */
};

#define SUCCESSOR_TEXT_BYTES WITH_ADDRESSES(4, 300)

/* with_master: the old master will become its replica, as in every switchover. */
void successor_of(const struct model *m, const struct group *g, const struct node *replica,
		  bool with_master, struct successor *out);
/*
 * True if a replica in sync has fewer keys than its master, because it evicts under its own
 * maxmemory or was written to.
 */
bool successor_lacks_keys(const struct model *m, const struct group *g, const struct node *replica,
			  struct successor *out);
/*
 * Returns the harm to clients if the current master fails, as the words after "would": "refuse
 * writes"; "" if there is none. f is the forecast for a crash. Sets *certain if every replica that
 * may be chosen does that harm.
 */
const char *successor_harm(const struct model *m, const struct group *g, const struct forecast *f,
			   bool *certain);
/*
 * Iterates over the replicas that have a drawback and may be chosen after a crash. *cursor starts
 * at 0. Returns NULL at the end.
 */
const struct node *successor_next_drawback(const struct model *m, const struct group *g,
					   const struct forecast *f, size_t *cursor,
					   struct successor *out);
/* Writes "127.0.0.1:6380 would refuse every write: ... Raise its maxmemory". */
char *successor_text(const struct node *replica, const struct successor *s, char *out, size_t size);
/*
 * True if the master would still accept writes after its demotion, and lose them; then writes the
 * reason and the remedy. False in a cluster, where a replica redirects its clients.
 */
bool successor_leaves_writable(const struct model *m, const struct group *g, char *out,
			       size_t size);
/* True while the choice of a replica waits for a requested setting or for round-trip times. */
bool successor_awaits_replies(const struct model *m, const struct group *g);

#endif
