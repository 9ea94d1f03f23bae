/* Compares redoubt's verdict on data loss with the ledger of acknowledged writes. */
#ifndef ROUTINES_VERDICT_H
#define ROUTINES_VERDICT_H

#include "analysis/replication/data_loss.h"
#include "base/buf.h"
#include "truth.h"

struct final_verdict {
	enum loss_verdict worst; /* of all groups, at the end */
	char text[SENTENCE_BYTES];
	bool had_alarm; /* at any time */
};

void final_verdict_of(const struct model *m, struct final_verdict *out);
/* Describes both in `out`; or in `err`, if they contradict each other. */
void final_verdict_check(const struct final_verdict *verdict, const struct truth *truth,
			 struct buf *out, struct buf *err);

#endif
