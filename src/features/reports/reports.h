/*
 * `w` and `:write` save an incident report as Markdown, for the post-mortem. Its first page states
 * the outage, data loss, cause and action of each incident, and its appendix has the evidence. It is
 * made from a live or replayed model, or from one that was made from server logs.
 */
#ifndef REPORTS_REPORTS_H
#define REPORTS_REPORTS_H

#include "base/buf.h"
#include "features/reports/incident_facts.h"

struct json_t;
struct ui;

/* Saves the report of the deployment shown, and gives a notice. `path` is a file or a directory;
 * with NULL, the file gets a name of its own in the current directory. */
void report_command(struct ui *ui, const char *path);

struct report_options {
	uint32_t deployment_id;
	int64_t from_ms, now_ms; /* monotonic; from_ms 0: as far as the event log goes back */
	int64_t wall_ms;         /* of now_ms */
	const char *operator_name, *version;
	const char *recording; /* NULL: live */
	bool frozen;           /* live, but wall_ms has passed */
	const struct logged_past
	    *logs; /* from which the model was made, so it has no state; or NULL */
};

/* Appends the report. The words of servers and operators are escaped, so none is markup. */
void report_write(const struct model *m, const struct report_options *o, struct buf *out);
/* The same for one failover: the first page of its incident, its steps, and the events of its time.
 * Ignores deployment_id and from_ms. Returns false if the record is no longer known. */
bool report_write_failover(const struct model *m, const struct report_options *o,
			   uint32_t failover_id, struct buf *out);
/* Appends text to a paragraph or to a table's cell, so that none of it is markup. */
void report_escape(struct buf *out, const char *text);

/* These report on all deployments, and need o->logs. */
void report_logs_markdown(const struct model *m, const struct report_options *o, struct buf *out);
/* Only the first pages, for a terminal of that width. Returns the number of incidents. */
size_t report_logs_text(const struct model *m, const struct report_options *o, int columns,
			struct buf *out);
struct json_t *report_logs_json(const struct model *m, const struct report_options *o);

#endif
