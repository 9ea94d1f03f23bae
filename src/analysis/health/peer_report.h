/* The peers' reports on a node. If redoubt cannot reach the node, they are the only evidence. */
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
	/* Its master lists it, and has recently had an acknowledgement from it. */
	bool is_replicating;
	bool answers_sentinel; /* a Sentinel has had a reply since redoubt lost it */
	bool link_down; /* the node is a running replica, but its link to its master is down */
	int64_t link_since_ms; /* when the replication link went down; 0: unknown */
	int64_t reply_ms;      /* its latest reply to any peer; 0: unknown */
	int64_t info_ms,
	    role_ms; /* the Sentinels' latest INFO, and since when it has this role; 0: none */
	enum role role;
};

void peer_report_of(const struct model *m, const struct node *n, struct peer_report *out);
/* While redoubt is connected, no server may flag n as down; otherwise they must report it up. */
bool peer_report_is_up(const struct model *m, const struct node *n);
/* True if redoubt cannot connect to n, and never had even an error from it. n may be healthy. */
bool node_is_out_of_reach(const struct node *n);
/* True if n is reported up, but redoubt is outside its network and reaches only the targets. */
bool node_is_up_but_out_of_reach(const struct model *m, const struct node *n);

#endif
