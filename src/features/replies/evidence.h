/* Names the replies and fields behind a problem or an event. */
#ifndef REPLIES_EVIDENCE_H
#define REPLIES_EVIDENCE_H

#include "analysis/health/problem.h"
#include "features/replies/reply_set.h"

struct evidence {
	struct reply_subject subject;
	enum question question;
	const char *fields; /* a filter for "name:value" lines; "": the whole reply */
};

/* Both use `fallback`, which may be NULL, if no server or group is concerned. */
struct evidence evidence_of_problem(const struct model *m, const struct problem *p,
				    const struct node *fallback);
struct evidence evidence_of_event(const struct model *m, const struct event *e,
				  const struct node *fallback);

#endif
