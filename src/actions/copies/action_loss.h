/*
 * Asks overwrite.h which copies an action would overwrite. The dialog's data loss and advice, the
 * consent that scripts need, and the result all use this one answer.
 */
#ifndef COPIES_ACTION_LOSS_H
#define COPIES_ACTION_LOSS_H

#include "analysis/copies/overwrite.h"
#include "analysis/replication/data_loss.h"
#include "model/action/sheet_summary.h"

struct action;

struct action_loss {
	enum overwrite_loss level;
	bool is_reachable;         /* a running server has one of the better copies */
	bool is_saved;             /* the only such copy has a backup, or redoubt kept its writes */
	char text[SENTENCE_BYTES]; /* "3k keys on 10.0.0.1:6379 (stopped)"; "" for OVERWRITE_NONE */
	char remedy[SENTENCE_BYTES]; /* how to keep that copy */
};

/* Call after the action has described itself, which determines the expected candidate. */
void action_loss_of(const struct action *a, const struct model *m, struct action_loss *out);
/* True if a copy that is or may be better would be overwritten. */
bool action_overwrites(const struct action *a);
/* If so, replaces the summary's data loss and advice, or only extends the former. */
void action_loss_summarize(const struct action *a, bool keeps_advice, struct sheet_summary *s);
/* Replaces the advice of a promotion that would add a master beside a relative (relatives.h). */
void action_warn_of_relative(const struct action *a, const struct model *m,
			     struct sheet_summary *s);
/* As data_loss_verdict, but never denies a loss beside the copy that the action has overwritten. */
enum loss_verdict action_loss_verdict(const struct action *a, const struct model *m,
				      const struct group *g, char text[static SENTENCE_BYTES]);
/* Appends the overwritten copy to the outcome of an action that has changed roles. */
void action_loss_conclude(struct action *a);

#endif
