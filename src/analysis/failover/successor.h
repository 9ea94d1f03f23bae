/*
 * Evaluates what clients would lose if a given replica became master. It checks the replica's state
 * and its settings, many of which only take effect on a master. forecast.h decides whether the
 * replica can be promoted at all.
 */
#ifndef FAILOVER_SUCCESSOR_H
#define FAILOVER_SUCCESSOR_H

#include "base/endpoint.h"
#include "analysis/failover/forecast.h"

enum successor_state {
	SUCCESSOR_FINE,
	/* The replica would work as master, but a restart would demote it. */
	SUCCESSOR_ROLE_NOT_PERSISTED,
	SUCCESSOR_PENDING, /* not known yet: redoubt is still reading a setting of the replica */
	SUCCESSOR_UNSURE,  /* unknown: redoubt's user may not read a setting that decides it */
	SUCCESSOR_HAS_DRAWBACK, /* clients keep working, with some drawback */
	SUCCESSOR_DOUBTFUL,     /* it is unlike its master in a way that may harm clients */
	SUCCESSOR_WORSE, /* as master, the replica would harm clients: refuse writes, lose keys */
};

struct successor {
	enum successor_state state;
	/* The replica's worst problem as master, worded to follow its address in a sentence:
	 * "would refuse every write: ...". */
	char text[WITH_ADDRESSES(2, 150)];
	char remedy[WITH_ADDRESSES(1, 80)]; /* advice such as "raise its maxmemory", or "" */
	/* For SUCCESSOR_WORSE, the harm to clients as a short verb phrase, such as "refuse writes".
	 * Otherwise "". */
	const char *harm;
	/* As master, the replica would reject its own replicas, so a switchover would end without a
	 * master. */
	bool rejects_replicas;
	bool refuses_writes; /* as master; that is only a drawback if the present one does too */
	bool lacks_data; /* its worst problem is the data that it has, not what it would accept */
	int64_t replicas_left; /* that would follow it; counted only with min-replicas-to-write */
};

#define SUCCESSOR_TEXT_BYTES WITH_ADDRESSES(4, 300)

/* Evaluates what clients would lose if `replica` became master. with_master is true if the old
 * master will become its replica, as in every switchover. */
void successor_of(const struct model *m, const struct group *g, const struct node *replica,
		  bool with_master, struct successor *out);
/* Writes why a server that is to replicate from `replica` could not log in there, and returns that
 * server; or NULL. The old master comes first. */
const struct node *successor_refused_follower(const struct model *m, const struct group *g,
					      const struct node *replica, bool with_master,
					      char out[static SUCCESSOR_TEXT_BYTES]);
/* True if the replica, which may be NULL, would serve the clients that its master refuses. */
bool successor_ends_refusal(const struct model *m, const struct group *g,
			    const struct node *replica);
/* True if only the replica has min-replicas-to-write. A switchover sets it on the old master. */
bool successor_may_be_fenced(const struct node *master, const struct node *replica);
/* True if the replica is in sync but has fewer keys than its master; *out then has the details.
 * This happens if the replica evicts keys under its own maxmemory, or clients wrote to it. */
bool successor_lacks_keys(const struct model *m, const struct group *g, const struct node *replica,
			  struct successor *out);
/* Returns how the next master would harm clients if the current one crashed, as a verb phrase such
 * as "refuse writes"; "" if there is no harm. f is the forecast for a crash. Sets *certain to
 * whether every replica that may be promoted would do that harm. */
const char *successor_harm(const struct model *m, const struct group *g, const struct forecast *f,
			   bool *certain);
/*
 * Iterates over the replicas that have a drawback and may be chosen after a crash. *cursor starts
 * at 0. Returns NULL at the end.
 */
const struct node *successor_next_drawback(const struct model *m, const struct group *g,
					   const struct forecast *f, size_t *cursor,
					   struct successor *out);
/* Formats the replica's problem and its remedy: "127.0.0.1:6380 would refuse every write: ... Raise
 * its maxmemory". Returns out. */
char *successor_text(const struct node *replica, const struct successor *s, char *out, size_t size);
/* True if the master has replica-read-only no, so that it would accept writes after its demotion
 * and lose them. Then writes the reason and the remedy to `out`. Always false in a cluster, where a
 * replica redirects its clients. */
bool successor_leaves_writable(const struct model *m, const struct group *g, char *out,
			       size_t size);
/* True while redoubt cannot choose the best replica yet, because it is still reading a server's
 * settings or measuring round-trip times. */
bool successor_awaits_replies(const struct model *m, const struct group *g);

#endif
