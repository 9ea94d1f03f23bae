/* Outputs the results of --ok-to-stop and --wait-ready, as text and as JSON. */
#ifndef MAINTENANCE_OUTPUT_GATE_H
#define MAINTENANCE_OUTPUT_GATE_H

#include <jansson.h>

#include "base/buf.h"
#include "features/maintenance/stop_check.h"

/* Returns the verdict's reasons against stopping the nodes, as a new JSON array. */
json_t *output_stop_reasons(const struct model *m, const struct stop_verdict *v);
void output_stop_json(const struct model *m, const uint32_t *ids, size_t count,
		      const struct stop_verdict *v, int status, struct buf *out);
void output_stop_text(const struct model *m, const uint32_t *ids, size_t count,
		      const struct stop_verdict *v, struct buf *out);

enum waiting_outcome {
	WAITING_CONTINUES,
	WAITING_READY,
	WAITING_LATE,
	WAITING_STUCK,
	WAITING_UNKNOWN
};

struct waiting_line {
	int64_t wall_ms;
	enum waiting_outcome outcome;
	int status;
	const uint32_t *ids; /* ids of all nodes that --wait-ready is waiting for */
	size_t count;
	const char *missing;   /* a name that matches no node, or "" */
	const char *unreached; /* why no node answers, or NULL if one does */
	const char *ambiguity; /* why a name could mean more nodes, or NULL */
	/* The node whose readiness this line reports in `how`; NULL if there is none, or it was not
	 * found. */
	const struct node *node;
	const struct rejoin_goal *goal;
	struct rejoin how;
};
void output_waiting_json(const struct model *m, const struct waiting_line *line, struct buf *out);
void output_waiting_text(const struct model *m, const struct waiting_line *line, struct buf *out);

#endif
