/* Decides whether a server is down, and since when, from redoubt's connection and from its peers. */
#ifndef HEALTH_LIVENESS_H
#define HEALTH_LIVENESS_H

#include "analysis/health/peer_report.h"

enum liveness_state {
	LIVENESS_UNKNOWN,
	LIVENESS_RUNNING, /* it replies to redoubt, if only with an error, or to its peers */
	LIVENESS_DOWN, /* it replies to nobody. Only PRESENCE_REFUSED shows that it has exited. */
};

struct liveness {
	enum liveness_state state;
	enum presence ours;
	enum peer_report_state peers;
	int64_t since_ms; /* when redoubt, or else its peers, lost it; 0: unknown, or nobody has */
};

/* n may be NULL, which is unknown. */
struct liveness liveness_of(const struct model *m, const struct node *n);
bool node_is_down(const struct model *m, const struct node *n);
/* The peers that report it down may be a minority, so redoubt's own attempt must have failed too. */
bool node_is_confirmed_down(const struct model *m, const struct node *n);
bool node_is_running(const struct model *m, const struct node *n);

#endif
