/*
 * The operator's answers to whether two deployments, or two groups of one, belong together. `same`
 * merges deployments, as one section of the configuration would, and `separate` ends the question.
 * An answer names servers by address, so that the next session can apply it.
 */
#ifndef PLAN_RELATION_H
#define PLAN_RELATION_H

#include "model/model.h"

/* One of the two deployments, at the time of the answer. Either address identifies it. */
struct relation_side {
	struct endpoint master, target;
};

struct relation {
	enum operator_answer kind; /* ANSWER_SAME or ANSWER_SEPARATE */
	uint32_t profile;
	struct relation_side one, other;
};

/* False if a configuration section defines one of the two, or its discovery is incomplete. */
bool deployments_may_be_one(const struct deployment *a, const struct deployment *b);
/*
 * True if the groups are in two deployments that no configuration section defines, and share their
 * Sentinels' name for the master or a replication id. Other environments do that too.
 */
bool groups_look_alike(const struct model *m, const struct group *a, const struct group *b);
/* Returns the answer about two different deployments. */
enum operator_answer relation_between(const struct model *m, const struct deployment *a,
				      const struct deployment *b);
/* Returns the answer about the groups of two servers, which may be in one deployment. */
enum operator_answer relation_of_servers(const struct model *m, const struct node *a,
					 const struct node *b);
/* True if the operator has given an answer about d and any other deployment. */
bool deployment_has_relation(const struct model *m, const struct deployment *d);
/* True if a configuration section or the answer `same` says that the members belong together. */
bool deployment_is_declared(const struct model *m, const struct deployment *d);

/* --- for intake and the history --- */

/* Applies ASK_RELATION. `none` withdraws all answers about the deployment of n, which may be NULL. */
void relation_apply(struct model *m, const struct node *n, const union local_facts *f);
/* Merges the deployments that an earlier session's answer names, once both are discovered. */
void relations_update(struct model *m);
/* Takes over the answers of the previous session. */
void relations_import(struct model *m, const struct model *old);

#endif
