/* The input of the failover dialog's summary. */
#ifndef FAILOVER_FAILOVER_SUMMARY_PRIVATE_H
#define FAILOVER_FAILOVER_SUMMARY_PRIVATE_H

#include "actions/failover/failover.h"
#include "analysis/state/group_state.h"

struct failover_situation {
	const struct action *a;
	const struct model *m;
	const struct deployment *d;
	const struct group *g;
	int64_t now_ms;
	const struct node *master;    /* the master when the dialog opened; may be NULL */
	const struct node *candidate; /* may be NULL */
	struct failover_state automatic;
	bool master_serves, master_loads, master_is_stalled;
	bool is_graceful;
	bool is_rescue;    /* the master restarted empty, and a replica still has the data */
	bool is_replaced;  /* another node has become master since the dialog opened */
	bool is_blocked;   /* the failover is refused, for a reason other than read-only mode */
	bool is_overtaken; /* another failover is running */
	bool is_elsewhere;
	bool candidate_is_empty;
	bool candidate_lags;
};

/* Writes the row that says whether to wait or to act. */
void failover_advise(const struct failover_situation *t, struct sheet_summary *s);
/* Adds the rows of a failover that has ended. */
void failover_describe_result(const struct action *a, const struct model *m, int64_t now_ms,
			      struct sheet_summary *s);

#endif
