/* What the files of the incident report share. */
#ifndef REPORTS_REPORT_PRIVATE_H
#define REPORTS_REPORT_PRIVATE_H

#include "features/reports/incidents.h"
#include "model/failover/failovers.h"
#include "analysis/health/health.h"
#include "features/reports/reports.h"

struct report {
	const struct model *m;
	const struct report_options *o;
	const struct deployment *d;
	int64_t from_ms; /* of the span, as far as the log goes back */
	struct buf *out;
};

/* report_escape, to r->out. */
void report_text(struct report *r, const char *s);
/* The same within a code block. */
void report_code(struct report *r, const char *s);
/* "12:31:07.120", UTC. */
const char *report_time(int64_t wall_ms, char out[16]);
/* The same, with the date in a report of more than a day. */
const char *report_moment(const struct report *r, int64_t wall_ms, char out[32]);
int64_t report_wall(const struct report *r, int64_t mono_ms);
bool report_tells(const struct report *r, const struct failover_record *f);

/* report_summary.c. only: NULL, or the failover whose incident is wanted. */
void report_summary(struct report *r, const struct failover_record *only);
void report_citations(struct report *r); /* the log line of each fact */
/* Leaves out the date if it is that of `day_ms`. */
void report_add_time(const struct report *r, int64_t ms, const int64_t *day_ms, struct buf *out);
char *report_fact_text(const struct incident_fact *f, char out[static SENTENCE_BYTES]);
void report_log_caveats(struct report *r);

void report_failovers(struct report *r);       /* report_failovers.c */
void report_failover(struct report *r, const struct failover_record *f, size_t number);
void report_topology_now(struct report *r);    /* report_state.c */
void report_load(struct report *r);
void report_findings(struct report *r);

#endif
