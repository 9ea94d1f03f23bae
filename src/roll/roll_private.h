/* Between the files of a rolling restart's plan. */
#ifndef ROLL_ROLL_PRIVATE_H
#define ROLL_ROLL_PRIVATE_H

#include "model/node_settings.h"
#include "roll/roll.h"

/* roll_order.c: sorts the members, and makes the steps of them. */
void roll_order(struct roll_plan *p);
/* roll_order.c: writes what names the node's machine. */
char *roll_host_of(const struct node *n, char out[static ENDPOINT_HOST_BYTES]);
/* roll_next.c: works out what to do for the step, and whether that is safe. */
void roll_judge_next(struct roll_plan *p, const struct roll_step *s, int64_t now_ms);
/* Returns the goal's version; major 0: any. */
struct version roll_wanted(const struct roll_goal *g);
/* roll_words.c: writes what an away or returning member is waited for, to follow its name. */
char *roll_wait_words(const struct roll_plan *p, const struct roll_member *member,
		      char out[static REJOIN_WORDS_BYTES]);

/* roll_settings.c: what restarted nodes have otherwise than before. Each change stands once, the rarest first. */
#define ROLL_CHANGES_MAX 48
struct roll_changes {
	struct roll_changed {
		struct setting_change change;
		const struct node *first;
		size_t nodes;
	} items[ROLL_CHANGES_MAX];
	size_t count;
	bool has_more;
};
void roll_changes_of(const struct roll_plan *p, struct roll_changes *out);

#endif
