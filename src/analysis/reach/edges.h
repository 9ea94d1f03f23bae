/*
 * The reachability model: who reaches whom, in which direction, and since when. An edge is the
 * current report of one responding server about its connection to another. Edges are derived from
 * the model on each call. Peer reports, causes and the map all read them.
 */
#ifndef REACH_EDGES_H
#define REACH_EDGES_H

#include "model/model.h"

enum reach_source {
	REACH_SENTINEL, /* a Sentinel's PING */
	REACH_BUS,      /* a cluster node's ping; gossip can stand in for the reply */
	REACH_UPSTREAM, /* a replica's link to its master */
	REACH_ACK,      /* the acknowledgements that a master gets from a replica */
};

enum reach_state {
	REACH_OK,
	REACH_WAITING, /* no reply, but too briefly to conclude anything */
	REACH_BROKEN,  /* replication is down, which need not be the network's fault */
	REACH_LOST,
};

struct reach_edge {
	const struct node *from, *to;
	enum reach_source source;
	enum reach_state state;
	uint16_t port;
	int64_t at_ms; /* the time of the report */
	/* REACH_OK: a reply arrived at or after this time. Otherwise: none has arrived since.
	 * 0: unknown. */
	int64_t since_ms;
	/* `from` regards `to` as down, which it also does if the replies are errors. */
	bool is_misdirected; /* one of the two has moved: model/address.h */
	bool is_flagged;
	int64_t flagged_ms;               /* since when; 0: unknown */
	const struct listed_facts *entry; /* a Sentinel's entry; valid only during the visit */
};

typedef void reach_visit(void *owner, const struct reach_edge *edge);

/* Visits all edges that lead to n. */
void reach_edges_to(const struct model *m, const struct node *n, reach_visit *visit, void *owner);
/* The same, but of a cluster's reports only the newest, and without is_misdirected. */
void reach_newest_edges_to(const struct model *m, const struct node *n, reach_visit *visit,
			   void *owner);
/* True if a recent stall, restart or move of either end explains why the edge is not OK. */
bool reach_edge_is_excused(const struct reach_edge *edge);
/* True if cluster node `from` gets no reply from `to` on the bus, and nothing excuses that. */
bool reach_bus_is_lost(const struct model *m, const struct node *from, const struct node *to);

/* The state of redoubt's own connection. */
enum reach_own {
	OWN_ANSWERS,   /* if only with an error */
	OWN_UNDECIDED, /* redoubt is connecting */
	OWN_REFUSED,   /* the host is up, and nothing listens */
	OWN_HUNG,      /* new connections are accepted, and get no reply */
	OWN_TIMEOUT,   /* nothing comes back, which proves nothing about the server */
};

enum reach_own reach_own_state(const struct model *m, const struct node *n);
/* True if some peer has flagged n, or has stopped getting its replies. */
bool reach_is_missed(const struct model *m, const struct node *n);

#endif
