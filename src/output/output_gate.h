/* The answers of --ok-to-stop and --wait-ready, as text and as JSON. */
#ifndef OUTPUT_OUTPUT_GATE_H
#define OUTPUT_OUTPUT_GATE_H

#include <jansson.h>

#include "base/buf.h"
#include "readiness/stop_gate.h"

/* The reasons as an array; a new reference. */
json_t *output_stop_reasons(const struct model *m, const struct stop_verdict *v);
void output_stop_json(const struct model *m, const uint32_t *ids, size_t count,
		      const struct stop_verdict *v, int status, struct buf *out);
void output_stop_text(const struct model *m, const uint32_t *ids, size_t count,
		      const struct stop_verdict *v, struct buf *out);

enum waiting_outcome {
	WAITING_GOES_ON,
	WAITING_READY,
	WAITING_LATE,
	WAITING_STUCK,
	WAITING_UNKNOWN
};

struct waiting_line {
	int64_t wall_ms;
	enum waiting_outcome outcome;
	int status;
	const uint32_t *ids; /* all that are waited for */
	size_t count;
	const char *missing;     /* a name that no deployment lists, or "" */
	const char *unreached;   /* why no node answers; NULL: one does */
	const struct node *node; /* the one that `how` is about; NULL: none, or the missing one */
	const struct rejoin_goal *goal;
	struct rejoin how;
};
void output_waiting_json(const struct model *m, const struct waiting_line *line, struct buf *out);
void output_waiting_text(const struct model *m, const struct waiting_line *line, struct buf *out);

#endif
