/* The state of a :repoint action, shared by its dialog and its steps. */
#ifndef ACTION_REPOINT_PRIVATE_H
#define ACTION_REPOINT_PRIVATE_H

#include "actions/action/action.h"
#include "analysis/sentinel/repoint_plan.h"

enum repoint_step {
	REPOINT_PROBE,
	REPOINT_PROMOTE,
	REPOINT_ANNOUNCE,
	REPOINT_ATTACH,
	REPOINT_DISCONNECT, /* disconnects the clients of a demoted master */
	REPOINT_RESET,      /* a lone Sentinel has listed itself as the sender of the hello */
	REPOINT_PERSIST,
	REPOINT_DONE,
};

struct repoint {
	struct repoint_plan plan;
	enum repoint_step step;
	size_t sent, answered; /* commands of the step */
	int64_t step_ms;       /* when the step began, or had its last reply */
	bool demotes;          /* plan.monitored_id has clients that must find the new master */
	bool is_alone;         /* no Sentinel knows a peer */
	bool is_changing;      /* a command that changes a server was sent */
	bool has_refused[REPOINT_SERVERS_MAX];             /* REPLICAOF, by plan.replicas */
	size_t refusals[REPOINT_DONE];                     /* of each step */
	char errors[REPOINT_DONE][WITH_ADDRESSES(2, 200)]; /* the first error reply of each step */
};

/* Plans for the step of the recovery plan in `on`, if any; else as repoint_plan_of. */
void repoint_plan_for(const struct model *m, const struct group *g, const struct action_context *on,
		      struct repoint_plan *p);
/* Fills the confirmation dialog. */
void repoint_describe(struct action *a, const struct model *m, int64_t now_ms);

#endif
