/* One node's screen: the facts, as lines of a label and words. */
#ifndef VIEWS_NODE_PRIVATE_H
#define VIEWS_NODE_PRIVATE_H

#include "base/units.h"
#include "views/node/node_facts.h"
#include "views/parts.h"
#include "model/address.h"

#define FACTS_LISTED_MAX  8 /* of what may be many: the rest is counted */
#define FACTS_AGO_BYTES   (UNITS_BYTES + 8)
#define FACTS_FLAGS_BYTES 200

/* The place of a fact in the summary (node_summary.c), the most important first. */
enum fact_rank {
	RANK_HEADROOM,
	RANK_LAG,
	RANK_READY,
	RANK_PROMOTION,
	RANK_REPLICA_OF,
	RANK_REPLICAS,
	RANK_WRITES,
	RANK_SLOTS,
	RANK_CONNECTED,
	RANK_COMMANDS,
	RANK_USED,
	RANK_MAXMEMORY,
	RANK_RSS,
	RANK_MASTER,
	RANK_LAST_RDB,
	RANK_OTHER,  /* only if it is a problem, or the pane is tall */
	RANK_HIDDEN, /* a failure report, which the node's state above already includes */
};

struct node_fact {
	enum fact_rank rank;
	const char *label; /* NULL: the title of a section */
	enum style_role role;
	bool is_id; /* one word: cut rather than wrapped */
	char text[WITH_ADDRESSES(4, 240)];
};

struct node_facts {
	struct node_fact *items;
	size_t count, cap;
	char headline[WITH_ADDRESSES(1, 80)]; /* address and role */
	char address[ENDPOINT_TEXT_BYTES];
	char state[WITH_ADDRESSES(4, 260)]; /* in words */
	enum health health;
	enum style_role state_style;
	enum role role;
	char role_text[16];
	bool own_stale; /* what it says of itself is old */
	bool brief;     /* beside other panes */
	bool tall;      /* set by the view: the other facts follow the brief ones */
};

/* Everything that is known of the node at c->now_ms; brief: beside other panes. */
void node_facts_build(struct node_facts *f, const struct view_context *c, const struct node *n,
		      bool brief);
void node_facts_done(struct node_facts *f);
/* Leaves the lines that pass the view's filter, below the titles of their sections. */
void node_facts_filter(struct node_facts *f, struct view *v, const struct view_context *c);
/* Leaves what a few lines have room for, the worst first (node_summary.c). */
void node_facts_shorten(struct node_facts *f);

/* node_copies.c */
void facts_add_copies(struct node_facts *f, const struct view_context *c, const struct node *n);

/* --- what the parts say it with: node_facts.c --- */
enum style_role facts_own_role(const struct node_facts *f); /* of its own word, which may be old */
/* Beside other panes a figure is rounded as it is there. */
int64_t facts_rounded(const struct node_facts *f, int64_t value);

#endif
