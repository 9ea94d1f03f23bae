/*
 * Lists the periods in which redoubt had lost a server, each with all that it learned later: the
 * cause that was found, and whether the same process returned. A report states a fault once, in
 * place of the events that revealed it step by step.
 */
#ifndef REPORTS_SERVER_FAULTS_H
#define REPORTS_SERVER_FAULTS_H

#include "analysis/reach/cause.h"
#include "base/text.h"

enum fault_outcome { OUTCOME_NOT_KNOWN, OUTCOME_RESTARTED, OUTCOME_SURVIVED };

struct server_fault {
	const struct event *event; /* its +link-lost; +restarted if all contact was lost */
	const struct event *stall; /* names the script or command that kept it silent; or NULL */
	uint32_t node_id;
	int64_t from_ms, to_ms;
	enum root_kind cause;
	enum fault_outcome outcome;
	bool is_master, is_over;
	bool is_silent;      /* no connection was closed or refused */
	bool precedes_start; /* the server had never replied */
	bool began_in_gap;   /* from_ms is the start of a loss of contact */
};

struct server_faults {
	struct server_fault *items; /* owned */
	size_t count, cap;
};

/* Follows merges of nodes, but keeps the id of a node that has left. */
uint32_t server_fault_id(const struct model *m, uint32_t node_id);
void server_faults_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		      struct server_faults *out);
/* Returns a fault of that server which lasts into the period, or NULL. */
const struct server_fault *server_fault_between(const struct server_faults *all, uint32_t node_id,
						int64_t from_ms, int64_t to_ms);
/* True if the faults say all that this event says. */
bool server_faults_cover(const struct model *m, const struct server_faults *all,
			 const struct event *e);
/* Writes "ADDRESS (master): crashed or stopped, and later restarted". */
void server_fault_describe(const struct model *m, const struct server_fault *f,
			   char out[static SENTENCE_BYTES]);

#endif
