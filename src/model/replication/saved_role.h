/*
 * The role that a standalone server had before redoubt changed it, and to which a restart returns
 * it. That holds until its file is rewritten, or the operator answers `configured`.
 */
#ifndef REPLICATION_SAVED_ROLE_H
#define REPLICATION_SAVED_ROLE_H

#include "model/facts.h"

struct model;
struct node;
union local_facts;

/* Recordings store these numbers. */
enum saved_role_news {
	SAVED_ROLE_WILL_CHANGE,
	SAVED_ROLE_WAS_MASTER, /* a new server has become a replica */
	SAVED_ROLE_IS_CURRENT,
	SAVED_ROLE_IS_SHARED, /* another session has noted the role */
};

struct saved_role {
	bool is_noted;
	struct endpoint master; /* unset: it starts as a master */
	char run_id[ID_BYTES];  /* a restart ends the matter */
	int64_t rewrites;       /* its count of CONFIG REWRITE; FACT_UNKNOWN: not read yet */
};

/* True if a restart would undo the present role or master of n. */
bool role_is_unsaved(const struct node *n);
/* True if INFO commandstats is needed to notice a rewrite by somebody else. */
bool saved_role_needs_count(const struct node *n);

/* For intake. n may be NULL. */
void saved_role_apply(struct model *m, struct node *n, enum saved_role_news news);
void saved_role_apply_facts(struct model *m, struct node *n, const union local_facts *f);
void saved_role_apply_count(struct model *m, struct node *n, int64_t rewrites);

#endif
