/* Internal interface of the comparison of one replica with its master. */
#ifndef DRIFT_DIFFERENCES_PRIVATE_H
#define DRIFT_DIFFERENCES_PRIVATE_H

#include "analysis/drift/differences.h"

struct comparison {
	const struct node *master, *replica;
	/* Defaults and ACL categories change from one minor release to the next. */
	bool same_release;
	struct differences *out;
};

/* Adds a row if the values differ. */
void compare_values(const struct comparison *c, const char *item, const char *at_master,
		    const char *at_replica);
/* The same for long lists of words: the row omits the words with which both start. */
void compare_word_lists(const struct comparison *c, const char *item, const char *at_master,
			const char *at_replica);
void compare_acl_rules(const struct comparison *c);

#endif
