/*
 * Collects what the responding members report about a node that redoubt cannot reach. Through a
 * forwarded port or from a jump host, this is the only information about most nodes.
 */
#ifndef HEALTH_PEER_REPORT_H
#define HEALTH_PEER_REPORT_H

#include "model/model.h"

enum peer_report_state {
	PEER_REPORT_NONE, /* no responding member has a current report */
	PEER_REPORT_UP,
	PEER_REPORT_DOWN, /* at least one member has lost contact with the node */
};

struct peer_report {
	enum peer_report_state word;
	int64_t since_ms;      /* down since this time, by the servers' clocks; 0: unknown */
	bool is_fed;           /* its master lists it as a replica with a recent acknowledgement */
	bool link_down;        /* a running replica whose link to its master is down */
	int64_t link_since_ms; /* 0: not known */
};

void peer_report_of(const struct model *m, const struct node *n, struct peer_report *out);
/*
 * True if n responds to redoubt and nobody flags it as down, or if it does not respond but its
 * peers report it as up.
 */
bool peer_report_is_up(const struct model *m, const struct node *n);
/*
 * True if redoubt has never had a reply from n's address, not even an error. That says nothing
 * about n's health.
 */
bool node_is_out_of_reach(const struct node *n);
/*
 * True if n is out of reach only because redoubt runs outside the servers' network: only the
 * targets respond, and n's peers report it as up.
 */
bool node_is_up_but_out_of_reach(const struct model *m, const struct node *n);

#endif
