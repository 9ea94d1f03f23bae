/* What the lines of the header share. */
#ifndef VIEWS_HEADER_PRIVATE_H
#define VIEWS_HEADER_PRIVATE_H

#include "views/parts.h"

#define PART_BYTES 64

/* The panes may be frozen, the alert line never is: it is judged by the clock that goes on. */
struct view_context live_context(const struct view_context *c);

/* Counts what the Problems screen lists, once for each verdict. Like the verdict, the count is never frozen. */
size_t header_problem_count(const struct view_context *shown);

#endif
