/* The sections of a deployment in the text of --once, in their order. */
#ifndef OUTPUT_SNAPSHOT_PRIVATE_H
#define OUTPUT_SNAPSHOT_PRIVATE_H

#include "analysis/health/health.h"
#include "output/text_page.h"

struct snapshot {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	struct text_page page;
	bool lists_addresses; /* at the end; the table of servers has short names */
	struct verdict verdict;
	struct problems stated; /* by the summary; later sections do not repeat them */
};

/* Writes the impact, the causes, and the problems that have no row in the table of servers. */
void snapshot_summary(struct snapshot *s);
void snapshot_servers(struct snapshot *s);
/* Writes whether each master can fail over, and whether the voters agree. */
void snapshot_readiness(struct snapshot *s);
/* Returns the name by which the text calls n, or NULL if that is a part of its address. */
const char *snapshot_other_name(const struct snapshot *s, const struct node *n);

#endif
