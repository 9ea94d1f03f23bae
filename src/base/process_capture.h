/* Runs a program to its end and collects its output. This blocks, so call it before the event loop
 * runs or from a background job. */
#ifndef BASE_PROCESS_CAPTURE_H
#define BASE_PROCESS_CAPTURE_H

#include <stdbool.h>

#include "base/buf.h"

struct process_capture {
	char *const *argv;  /* the program is searched in PATH */
	unsigned timeout_s; /* then its process group is killed */
	bool shows_errors;  /* it inherits standard error, instead of /dev/null */
	char *output;       /* receives standard output; bytes beyond `size` are discarded */
	size_t size, len;
};

/* Returns true if the program exited with 0. The reason in err contains none of its output. */
bool process_capture(struct process_capture *c, struct buf *err);

#endif
