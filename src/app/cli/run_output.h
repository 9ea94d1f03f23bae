/* Prints the progress of a command-line switchover: one line of text or one JSON object per
 * event. */
#ifndef CLI_RUN_OUTPUT_H
#define CLI_RUN_OUTPUT_H

#include <stdint.h>

#include "config/options.h"
#include "app/output/logfile.h"

enum run_event { RUN_WARNING, RUN_START, RUN_STEP, RUN_MOVED, RUN_END };

struct run_line {
	enum run_event event;
	int64_t mono_ms;        /* time of the event */
	const char *deployment; /* the deployment's name; "" if unknown */
	const char *subject;    /* name of the replication group or master that the line is about */
	const char *addr;       /* address of the node that the line is about, or "" */
	const char *detail;
	int status;         /* for RUN_END: the exit status */
	bool is_configured; /* the deployment has a section, so text lines name it too */
};

struct run_output {
	/* Standard output, written by a thread. Printing must never block the switchover, because
	 * clients may be paused. */
	struct logfile *to;
	enum output_format format;
};

/* Starts the thread that writes the output. If that fails, prints the error and returns false. */
bool run_output_open(struct run_output *r, enum output_format format);
void run_output_add(struct run_output *r, const struct run_line *line);
/* Waits up to a second for pending output, and reports dropped lines on standard error. */
void run_output_close(struct run_output *r);

/* Returns the name of an exit status, such as "verified" or "refused". */
const char *run_outcome(int status);
/* Formats one line, including its newline. */
void run_line_format(const struct run_line *line, enum output_format format, struct buf *out);

#endif
