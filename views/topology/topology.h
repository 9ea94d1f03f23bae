/* What the parts of the topology share: its rows, and who makes them, fills them and draws them. */
#ifndef VIEWS_TOPOLOGY_H
#define VIEWS_TOPOLOGY_H

#include "views/lag_cells.h"
#include "views/nodes/nodes_columns.h"
#include "views/parts.h"
#include "views/topology/master_marks.h"

enum row_kind { ROW_GROUP, ROW_NOTE, ROW_NODE, ROW_HEADING, ROW_WORDS };

/* Each form is shorter than the one before. The pane uses the first that fits. */
enum topo_form {
	FORM_FULL,
	FORM_BRIEF,  /* only the first reason against a failover */
	FORM_TIGHT,  /* a shard has no heading, and healthy Sentinels share one row */
	FORM_BARE,   /* no notes about failovers, beyond the heading or the master's marks */
	FORM_FOLDED, /* one row for each master or shard, and below it as many replicas as fit */
};

/* Row ids of what is not a node, apart from each other and from node ids. */
#define ID_GROUP    ((uint64_t)1 << 32)
#define ID_FAILOVER ((uint64_t)2 << 32)
#define ID_CKQUORUM ((uint64_t)3 << 32)
#define ID_HEADING  ((uint64_t)4 << 32)
#define ID_SENTINELS (ID_HEADING | 1)
#define ID_CLIENT   ((uint64_t)5 << 32) /* --probe */
#define ID_KEPT     ((uint64_t)6 << 32) /* writes of an old master */
#define ID_ENDPOINT ((uint64_t)7 << 32) /* with the index of a client endpoint */
#define ID_DEPLOYMENT ((uint64_t)8 << 32)
#define ID_WORDS    ((uint64_t)1 << 63) /* with the id of the row above */
#define ID_REASON   ((uint64_t)16 << 32) /* and one more for each further reason */

#define NONE UINT32_MAX

/* Can a master fail over, and to whom? Its sentence is written when it is drawn: thousands of rows are not. */
struct topo_chance {
	const char *verdict; /* "failover ok"; NULL: nothing is said of it */
	enum style_role style;
	unsigned uncompared; /* what that verdict leaves out: a set of enum uncompared */
	const char *harm; /* what would be worse with whoever takes over; "" */
	bool certain;     /* whichever that is */
	bool tells_next;  /* nothing but that harm is against it */
	bool lost;        /* the master is gone already */
	uint32_t candidate_id;
};

struct topo_row {
	uint64_t id;
	enum row_kind kind;
	uint32_t deployment_id; /* 0: the one that is shown */
	uint32_t group_id, node_id;
	uint32_t measured_id; /* the server that has its figures */
	uint8_t depth;
	bool last;      /* no sibling below */
	uint16_t lines; /* bit n: the ancestor at depth n has siblings below */
	bool filled, stale, odd_role, is_resyncing;
	bool old_master; /* left behind by a failover */
	bool silent; /* its link is not up: what it said last is history */
	enum health health;
	struct problem resync; /* a full one that lies ahead; PROBLEM_NONE: none does */
	enum role role;
	const char *role_text;
	const char *brief; /* the state in a word or two; "": serving */
	uint32_t owner; /* shards: index into topology.owned, NONE: no slots */
	uint16_t rank;  /* its letter in the slot map */
	struct arena *texts; /* stores the strings of this row */
	const char *name;
	enum question refused; /* its state begins with that one's name: "info: BUSY Redis is ..." */
	const char *state;
	const char *fact;   /* of a healthy server, or of a member of a folded group; NULL: none */
	bool is_fact_urgent; /* clients probably notice it now */
	bool continues;      /* the row below has the rest of its words */
	bool names_candidate;
	const char *more;   /* headings: a second fact, where there is room */
	bool more_is_bad;
	char version[24];
	struct topo_chance chance;
	struct master_marks marks;
	int64_t uptime_s, clients, ops, memory_bytes;
	int64_t rates[RATE_COUNT];
	bool is_memory_short;
	double memory_percent; /* negative: it has no maxmemory */
	struct lag_cells lag;
	const char **cells; /* the list of servers: a text for each of topology.more */
	bool can_fold, is_folded;
	bool tells_of_replica; /* a folded group: its state is a replica's */
	bool lists_replicas; /* a folded group: they follow, and say themselves what is wrong with them */
	bool is_closed; /* a group in that list */
	/* A folded group has its master's numbers, and the longest lag. */
	const char *server, *failover;
	enum style_role failover_style;
	size_t replicas, replicas_up;
};

/* The columns that the list of servers adds. */
struct more_columns {
	enum node_column ids[COLUMN_COUNT];
	size_t count;
	bool are_alone;  /* they replace the dashboard's figures */
	bool hide_words; /* and the role and the state */
};

struct topology {
	struct view view;
	struct topo_row *rows;
	size_t count, cap;
	int name_width; /* tree prefix with name */
	int role_width; /* of a flat table, including the column gap */
	bool filled_all;
	struct owned *owned; /* cluster: by owner */
	bool is_fleet, is_list;
	struct more_columns more;
	char caption[96]; /* follows the title */
	double traffic_scale; /* of the fleet */
	enum node_column order; /* while view.is_sorted */
	bool is_reversed;
	bool has_word_rows;  /* they are added when the rows are first drawn */
	int height;          /* available for rows; 0: not drawn yet */
	int width;
	enum topo_form form;
	bool crowded;        /* the rows scroll, so what is wrong comes first and is pinned */
	bool lettered;       /* nodes are indented, and masters have their shard's letter */
	uint64_t open_id;    /* of the row that was opened */
	struct selection wanted; /* gets a row in the next rebuild */
	size_t replica_rows;  /* below folded groups */
	size_t sentinel_rows; /* that healthy Sentinels may take where they can fold */
	bool fits_all_servers; /* in FORM_FOLDED, unless words displace some */
	/* While a frame makes room for words: they need the Sentinels' rows, and so many of the replicas'. */
	bool words_need_rows;
	size_t word_rows;
	int group_width, server_width, badge_width; /* the longest in a folded row */
	int deployment_width; /* of a name that gets a row only in an incident */
	/* Of the group that was asked for last. */
	uint32_t weighed_id;
	bool has_chance;
	struct failover_state failover;
	struct topo_chance chance;
};

/* Where a node id is found in a table of the caller's; sorted by id. */
struct index_entry {
	uint32_t id, at;
};

static inline struct topology *topology_of(const struct view *v)
{
	return (struct topology *)(void *)v;
}

/* topology.c */
void topology_clear(struct topology *t); /* begins a rebuild */
void topology_list_rows(struct topology *t); /* ends it */
void topology_selection(const struct view *v, struct selection *out);
void topology_reveal(struct view *v, const struct selection *s);
/* The number of rows in that form, without those that come and go with problems. */
size_t topology_steady_rows(const struct view_context *c, enum topo_form form);
/* The fewest rows that show each server in a table of that width, even after a host has failed. */
size_t topology_least_rows(const struct view_context *c, int width);

struct topo_row *topology_row_add(struct topology *t, uint64_t id, enum row_kind kind);
void topology_row_add_node(struct topology *t, const struct model *m, const struct node *n, uint32_t group_id,
			   unsigned depth, bool last, uint16_t lines);
/* The tree, and then an old master that a failover has left behind. worst_first: of those that follow the same node. */
void topology_members_add(struct topology *t, const struct view_context *c, const struct group *g, bool worst_first);

/* replica_rows.c */
size_t replica_rows_wanted(const struct topology *t, const struct view_context *c);
void replica_rows_add(struct topology *t, const struct view_context *c, size_t room);

/* topology_rows.c: what a row says; each is filled once between two rebuilds. */
void topology_fill_row(struct topology *t, struct topo_row *row, const struct view_context *c);
/* A fact has no verdict, so a state that contains one has no colour. */
enum style_role topology_state_style(const struct topo_row *row);
/* Returns a node's filled row for another screen. Its state does not say whether the node is the candidate. */
struct topo_row topology_node_row(const struct view_context *c, struct arena *texts, uint32_t node_id, uint32_t group_id);
/* Returns a row for a table without tree lines, and widens t's columns. Its role names the server that it
 * follows, or else master_name, which may be "". */
struct topo_row topology_flat_row(struct topology *t, const struct view_context *c, struct arena *texts,
				  const struct node *n, const char *master_name);
/* Sets t->failover, which is cached until the next rebuild. */
void topology_weigh(struct topology *t, const struct view_context *c, const struct group *g);
void topology_fill_all(struct topology *t, const struct view_context *c);
/* Without t, the state does not say whether the node is the candidate. */
void topology_fill_node(struct topology *t, struct topo_row *row, const struct view_context *c);
/* Also weighs the row's group. */
void topology_fill_marks(struct topology *t, struct topo_row *row, const struct view_context *c);

/* master_row.c */
void topology_fill_master(struct topology *t, struct topo_row *row, const struct view_context *c);

/* topology_draw.c */
/* These draw one line of such a table. The titles begin after column `from`. */
void topology_draw_flat_row(const struct topology *t, const struct view_context *c, const struct pane *p,
			    const struct topo_row *row);
void topology_draw_flat_titles(const struct topology *t, const struct view_context *c, const struct pane *p, int from);
void topology_draw(struct view *v, const struct view_context *c, const struct pane *p,
		   bool focused);
/* The height of a pane for that many rows. */
int topology_pane_height(size_t rows);
int topology_wanted_height(const struct view *v, const struct view_context *c, int width);

#endif
