/* Describes a cause (cause.h). Where the evidence fits two causes, the text names both. */
#ifndef REACH_CAUSE_TEXT_H
#define REACH_CAUSE_TEXT_H

#include "analysis/health/problem_format.h"
#include "analysis/reach/cause.h"

struct cause_text {
	char subject[SENTENCE_BYTES]; /* "db1 and db2" */
	char brief[SENTENCE_BYTES];   /* "host db3 is down or cut off" */
	char full[SENTENCE_BYTES];    /* with the affected servers and the duration */
	size_t proven_bytes;          /* of `brief`, before a list of guesses */
	/* The text of the plan's step for a fault in the network. Other causes have none. */
	char todo[SENTENCE_BYTES];
	char todo_brief[SENTENCE_BYTES];
};

void cause_describe(const struct format_ctx *s, const struct root_cause *c, struct cause_text *out);

/* Returns when the cause of a +cause was last seen; 0 if it has spread, or that is not known. */
int64_t cause_last_seen_ms(const struct model *m, const struct event *e);
/* True if a +cause concerns that server, or all servers of that host. Only its text lists them. */
bool cause_event_names_server(const struct event *e, const char *addr);
bool cause_event_names_host(const struct event *e, const char *host);

#endif
