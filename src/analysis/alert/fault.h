/* Decides which problems are separate faults, and which of them need an operator. */
#ifndef ALERT_FAULT_H
#define ALERT_FAULT_H

#include "analysis/health/problem.h"

/* Stays the same while a fault passes through several problems, such as "lost" and then "down". */
struct fault {
	const char *name; /* static: the name of the problem, or of its family */
	uint32_t node_id; /* 0: the fault stays with the group when its master changes */
};

struct fault fault_of(const struct model *m, const struct problem *p);
bool fault_equal(struct fault a, struct fault b);
/* True if other problems can result from p, or cannot be checked while p lasts. */
bool fault_can_mask(const struct problem *p);
/* True if p needs no alert besides that of `cause`, which outranks it. */
bool fault_explains(const struct model *m, const struct problem *cause, const struct problem *p);
/* False if p is muted, or may be ordinary operation. It is still displayed. */
bool fault_needs_operator(const struct model *m, const struct problem *p);
/* Visits each name in `mute` once, in lower case. */
void fault_each_muted(const struct model *m, void (*visit)(void *owner, const char *name),
		      void *owner);
/* True if `mute` accepts the name. */
bool fault_name_exists(const char *name, size_t len);

#endif
