/*
 * Collects what the responding members report about a node that redoubt cannot reach. Through a
 * forwarded port or from a jump host, this is the only information about most nodes.
 */
#ifndef HEALTH_PEER_REPORT_H
#define HEALTH_PEER_REPORT_H

#include "model/model.h"

enum peer_report_state {
	PEER_REPORT_NONE, /* no responding server has a current report on the node */
	PEER_REPORT_UP,
	PEER_REPORT_DOWN, /* at least one member has lost contact with the node */
};

struct peer_report {
	enum peer_report_state state;
	int64_t since_ms;  /* when the node went down, according to the other servers; 0: unknown */
	int64_t silent_ms; /* its last reply to a flagging Sentinel plus one ping period, or 0 */
	/*
	 * The node's master lists it as a replica and has recently had an acknowledgement from it.
	 */
	bool is_replicating;
	bool answers_sentinel; /* a Sentinel has had a reply since redoubt lost it */
	bool link_down; /* the node is a running replica, but its link to its master is down */
	int64_t link_since_ms; /* when the replication link went down; 0: unknown */
	int64_t reply_ms;      /* its latest reply to any peer; 0: unknown */
	int64_t served_ms;     /* until when a peer that has now lost it had contact; 0: unknown */
	int64_t info_ms,
	    role_ms; /* the Sentinels' latest INFO, and since when it has this role; 0: none */
	enum role role;
};

void peer_report_of(const struct model *m, const struct node *n, struct peer_report *out);
/*
 * True if n is considered up. If redoubt is connected to n, no other server may flag n as down. If
 * redoubt is not connected, the other servers must report n as up.
 */
bool peer_report_is_up(const struct model *m, const struct node *n);
/* Like peer_report_is_up, but a data node that rejects the login counts until a peer reports it down. */
bool node_counts_for_failover(const struct model *m, const struct node *n);
/*
 * True if redoubt cannot connect to n and has never had a reply from it, not even an error. n may
 * still be healthy.
 */
bool node_is_out_of_reach(const struct node *n);
/*
 * True if the other servers report n as up, but redoubt cannot reach n because it runs outside the
 * servers' network. In that case only the addresses that the operator gave (the targets) respond.
 */
bool node_is_up_but_out_of_reach(const struct model *m, const struct node *n);

#endif
