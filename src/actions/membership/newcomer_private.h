#ifndef MEMBERSHIP_NEWCOMER_PRIVATE_H
#define MEMBERSHIP_NEWCOMER_PRIVATE_H

#include "actions/membership/newcomer.h"

#define NEWCOMER_ERROR_BYTES 240

/* The commands, in their order. */
enum join_step {
	JOIN_MASTERAUTH,
	JOIN_NEVER_PROMOTE,
	JOIN_MEET,
	JOIN_ATTACH,
	JOIN_REWRITE,
	JOIN_VERIFY
};

enum replication_login {
	LOGIN_UNKNOWN,
	LOGIN_PLAUSIBLE,
	LOGIN_NEEDS_PASSWORD, /* the master's, which redoubt has */
	LOGIN_NEEDS_NONE,     /* a master without a password rejects any */
	LOGIN_MISSING,        /* it has none, and redoubt's ACL user is no replication user */
};

/* From the newcomer's CLUSTER NODES. */
struct newcomer_peers {
	char id[ID_BYTES];
	size_t count, members; /* the other nodes, and those of them that belong to this cluster */
	size_t reached_voters; /* the voting masters that it is connected to */
	bool has_slots, has_replicas, knows_master;
};

/* The action's plan. */
struct newcomer {
	struct node server;     /* no node of the model: only its address, INFO and settings */
	struct endpoint master; /* as the newcomer must name it */
	char master_id[ID_BYTES];
	uint16_t master_bus_port;
	bool is_cluster;

	struct newcomer_access access;
	int64_t round_ms, asked_ms; /* the start of the current round, and of the last whole one */
	char errors[QUERY_COUNT][NEWCOMER_ERROR_BYTES]; /* why a query failed, or "" */
	int64_t sentinels;
	int64_t applications; /* by CLIENT LIST, or FACT_UNKNOWN */
	struct newcomer_peers peers;
	bool has_masteruser, is_never_promoted, is_writable_as_replica;
	enum replication_login login;

	unsigned steps, done; /* a bit for each enum join_step */
	enum join_step step;  /* the last one that was sent */
	int64_t advanced_ms;  /* the last reply to a command, or sign of a resync */
	int64_t listed_ms;    /* when the model first had it as a cluster node; 0: not yet */
	int64_t full_resyncs; /* the master's count before the first command */
	char rewrite_error[NEWCOMER_ERROR_BYTES];
	bool is_rewrite_unknown; /* that error is a missing reply */
};

static inline bool newcomer_attaches(const struct action *a)
{
	return a->kind == &action_add_replica;
}

static inline bool newcomer_has_step(const struct newcomer *p, enum join_step step)
{
	return p->steps >> step & 1;
}

/* --- newcomer_inspect.c --- */

/* True if the newcomer names the action's master as its own. */
bool newcomer_follows_master(const struct action *a, const struct model *m);
/* True if the newcomer will get the data of n: as its replica, or when n's slots move. */
bool newcomer_gets_data_of(const struct action *a, const struct model *m, const struct node *n);
/* For a new master, writes which functions it lacks. False if it lacks none. */
bool newcomer_lacks_functions(const struct action *a, const struct model *m,
			      char out[static SENTENCE_BYTES]);
/* Judges the last round. False: a->blocked has the reason why the server cannot be added. */
bool newcomer_is_fit(struct action *a, const struct model *m);

/* --- newcomer_steps.c --- */

const char *newcomer_promotion_setting(const struct newcomer *p);
void newcomer_choose_steps(struct action *a, const struct model *m);
bool newcomer_step_command(const struct newcomer *p, enum join_step step,
			   struct action_command *out);
/* The callbacks of both kinds. */
bool newcomer_command_at(const struct action *a, const struct model *m, size_t index,
			 struct action_command *out);
bool newcomer_next(struct action *a, const struct model *m, int64_t now_ms,
		   struct action_command *out);
void newcomer_command_replied(struct action *a, const struct model *m, size_t index,
			      const struct action_reply *reply, int64_t now_ms);
bool newcomer_stop(struct action *a, int64_t now_ms);
/* Ends the action, and lists what it has changed. */
void newcomer_abort(struct action *a, enum action_stage stage, const char *why);

/* True for a master with slots. While no slot is assigned, every master counts. */
bool newcomer_is_voter(const struct deployment *d, const struct node *n);
void newcomer_follow(struct action *a, const struct model *m, int64_t now_ms);

/* --- newcomer.c --- */

/* Blocks the open dialog with a->blocked. */
void newcomer_refuse(struct action *a);

#endif
