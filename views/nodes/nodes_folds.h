/* Groups in the list of servers: a row for each zone, host or health, which Enter opens. */
#ifndef VIEWS_NODES_FOLDS_H
#define VIEWS_NODES_FOLDS_H

#include "views/topology/server_table.h"

/* In the order of nodes_ways. */
enum nodes_by { NODES_BY_NODE, NODES_BY_ZONE, NODES_BY_HOST, NODES_BY_HEALTH, NODES_WAYS };
extern const char *const nodes_ways[];

struct fold_member {
	char name[ENDPOINT_HOST_BYTES]; /* of its group */
	uint32_t node_id;
	size_t place; /* in the table's order */
	enum health health;
	bool is_down;
	int64_t since_ms; /* start of its problem; 0: unknown */
};

struct node_fold {
	uint64_t id;
	const struct fold_member *members;
	size_t count, down, bad;
	enum health health;
	int64_t last_down_ms;
};

/* It owns its arrays. */
struct node_folds {
	enum nodes_by by;
	bool chosen;    /* by the operator; else by how many nodes there are */
	uint64_t *open; /* ids of the groups whose servers are shown */
	size_t open_count, open_cap;
	struct fold_member *members;
	struct node_fold *items; /* the worst first; none: the list is flat */
	size_t count, cap;
};

void node_folds_done(struct node_folds *f);
/* The members of a group keep the order of `servers`. */
void node_folds_build(struct node_folds *f, const struct view_context *c,
		      const struct order_entry *servers, size_t total);
bool node_folds_is_open(const struct node_folds *f, uint64_t id);
void node_folds_toggle(struct node_folds *f, uint64_t id);
/* Opens the group that hides this server. */
void node_folds_reveal(struct node_folds *f, uint32_t node_id);
/* True for one of the few servers that need attention in a group. */
bool node_fold_always_shows(const struct node_fold *fold, const struct fold_member *member);
void node_fold_add_row(struct topology *t, const struct view_context *c,
		       const struct node_fold *fold, bool is_open);

#endif
