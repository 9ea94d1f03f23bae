/* Acknowledgements as text, so that they outlive a restart: docs/alerts.md has the format. Each has one line, and each line is
 * read only if it is what would be written. */
#ifndef HEADLINE_KEPT_ACKS_H
#define HEADLINE_KEPT_ACKS_H

#include "base/buf.h"
#include "headline/ack.h"

struct kept_ack {
	int64_t noted_wall_ms, until_wall_ms;
	enum health health;
	enum trouble_kind kind;
	char deployment[NAME_BYTES], subject[NAME_BYTES], by[sizeof(((struct ack *)0)->by)];
};

#define KEPT_ACKS_HEAD "redoubt acknowledgements 1\n"
#define KEPT_ACKS_MAX  2000

/* Appends a line for each of the model's. */
void kept_acks_format(const struct model *m, struct buf *out);
void kept_ack_format(const struct kept_ack *a, struct buf *out);
/* Without the end of the line. */
bool kept_ack_parse(const char *line, struct kept_ack *out);
/* A whole file; out has room for KEPT_ACKS_MAX. False: *count lines were good, and the next one is not, or is one too many. */
bool kept_acks_parse(const char *text, struct kept_ack *out, size_t *count);

/* By its name. Plain sets and clusters that nobody named are called as a server that leads now: any of them may be it. */
bool kept_ack_may_concern(const struct kept_ack *a, const struct deployment *d);
bool kept_ack_is_about(const struct model *m, const struct kept_ack *a, const struct trouble *t);
/* That is wrong still, and no worse. What began while nobody watched (before started_wall_ms) or later is another incident. */
bool kept_ack_holds(const struct model *m, const struct deployment *d, const struct kept_ack *a,
		    int64_t started_wall_ms);

#endif
