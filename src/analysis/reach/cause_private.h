/* The working state of one search for causes. */
#ifndef REACH_CAUSE_PRIVATE_H
#define REACH_CAUSE_PRIVATE_H

#include "analysis/reach/cause.h"
#include "analysis/reach/edges.h"
#include "analysis/reach/hosts.h"
#include "base/number.h"

/* A reply proves that a path works only if it is this much newer than the fault. */
#define PROOF_MARGIN_MS 700

struct cause_search {
	const struct model *m;
	const struct deployment *d;
	struct reach_hosts hosts;
	bool *is_running; /* for each member: redoubt or a peer gets replies from it */
	struct root_causes *out;
};

void cause_find_silent(struct cause_search *s);
void cause_find_network(struct cause_search *s); /* needs is_running from the former */

/* Returns the cause of that kind, which is added if necessary. */
struct root_cause *cause_obtain(struct cause_search *s, enum root_kind kind);
/* Makes the member with that index a subject of c. */
void cause_add_member(struct cause_search *s, struct root_cause *c, size_t member);
void cause_side_add(struct cause_side *side, const struct node *n);
/* `chosen` has a flag for each host. */
struct cause_side cause_side_of_hosts(const struct cause_search *s, const bool *chosen);
/* True if c was named before, so that it needs no new proof. */
bool cause_is_logged(const struct cause_search *s, const struct root_cause *c);
/* True if a wider cause has just ended, whose connections recover one by one (cause_log.c). */
bool cause_is_aftermath(const struct cause_search *s, enum root_kind kind, int64_t since_ms);

#endif
