/*
 * Serializes acknowledgements, so that they survive a restart; see docs/dev/formats.md. Each
 * takes one line, and a line is accepted only if formatting it again gives the same text.
 */
#ifndef ALERT_SAVED_ACKS_H
#define ALERT_SAVED_ACKS_H

#include "analysis/alert/ack.h"
#include "base/buf.h"

struct saved_ack {
	int64_t noted_wall_ms, until_wall_ms;
	enum health health;
	enum alert_kind kind;
	char deployment[NAME_BYTES], subject[NAME_BYTES], by[sizeof(((struct ack *)0)->by)];
};

#define SAVED_ACKS_HEADER "redoubt acknowledgements 1\n"
#define SAVED_ACKS_MAX    2000

/* Appends a line for each acknowledgement in the model. */
void saved_acks_format(const struct model *m, struct buf *out);
void saved_ack_format(const struct saved_ack *a, struct buf *out);
/* Converts to and from an ASK_SAVED_ACK observation. The facts borrow the texts of `a`. */
union local_facts saved_ack_to_facts(const struct saved_ack *a);
bool saved_ack_from_facts(const union local_facts *f, struct saved_ack *out);
/* Parses one line, given without its newline. */
bool saved_ack_parse(const char *line, struct saved_ack *out);
/* Parses a file of acknowledgements; `out` must have room for SAVED_ACKS_MAX. Returns false at the
 * first line that is invalid or exceeds that limit. *count is then the number of valid
 * acknowledgements before that line. */
bool saved_acks_parse(const char *text, struct saved_ack *out, size_t *count);

/*
 * True if the acknowledgement may belong to d, judging by the name. An unnamed cluster or
 * standalone deployment always matches, because it is named after a server that may have changed.
 */
bool saved_ack_may_concern(const struct saved_ack *a, const struct deployment *d);
bool saved_ack_matches(const struct model *m, const struct saved_ack *a,
		       const struct active_alert *t);
/* True if the acknowledged alert is still active and no worse. An alert that began after the
 * acknowledgement is a new incident, and is not covered. The exception is an alert first seen at
 * redoubt's start (started_wall_ms), because its real start time is unknown. */
bool saved_ack_still_applies(const struct model *m, const struct deployment *d,
			     const struct saved_ack *a, int64_t started_wall_ms);

#endif
