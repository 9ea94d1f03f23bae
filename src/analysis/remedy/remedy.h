/*
 * A remedy is something that the operator can do about a step or a finding: open one of redoubt's
 * dialogs, run a complete command, or work on a named host. remedy_table.h lists them, and leads.h
 * decides which ones a step leads to. redoubt never runs the commands itself.
 */
#ifndef REMEDY_REMEDY_H
#define REMEDY_REMEDY_H

#include "analysis/action/action_target.h"
#include "analysis/health/problem.h"
#include "analysis/remedy/remedy_id.h"

enum remedy_kind {
	REMEDY_IS_ACTION,  /* opens an action on the chosen server */
	REMEDY_IS_TYPED,   /* runs a `:` command, or starts it if it ends with a blank */
	REMEDY_IS_COMMAND, /* a redis-cli command for this host */
	REMEDY_IS_CHECK,   /* work on the servers' hosts; it may have a command to run there */
};

/* The servers that a remedy applies to, relative to the problem's server. */
enum remedy_place {
	AT_REDOUBT,   /* none: redoubt itself, or its host */
	AT_SERVER,    /* that server; without one, the master or any member */
	AT_DATA_NODE, /* the same, but never a Sentinel */
	AT_MASTER,
	AT_REPLICA,       /* that server if it is a replica, else the candidate of a switchover */
	AT_NAMED_REPLICA, /* that server, if it is a replica */
	AT_SCANNED,       /* where a scan of the keys disturbs least */
	AT_GROUP,         /* each data node of the group that responds, the master last */
	AT_SENTINELS,     /* each Sentinel of the group that responds */
	AT_ALL_NODES,     /* each node of a cluster that responds, the masters last */
	AT_CLUSTER,       /* a cluster node that responds */
	AT_EMPTY_MASTER,  /* that server, if it is a cluster's master without slots */
	AT_NO_FUNCTIONS,  /* a cluster's master that lacks functions; that server, if it is one */
	AT_SWAPPED,   /* the shard's replica in an exchange that takes it away from its master */
	AT_MIGRATION, /* the source of a slot that both sides have open */
	AT_HALF_OPEN, /* the source of a slot that only one side has open */
};

/* How far a command reaches whose place has several servers. Only the operator changes that. */
enum remedy_scope {
	REMEDY_SCOPE_PLACE,   /* all servers of its place */
	REMEDY_SCOPE_SERVER,  /* only the problem's server */
	REMEDY_SCOPE_GROUP,   /* the group, where the place is the whole cluster */
	REMEDY_SCOPE_CLUSTER, /* the whole cluster, where the place is a group */
};

/* A row of remedy_table.h. A text that it lacks is NULL. */
struct remedy {
	enum remedy_kind kind;
	enum remedy_place at;
	enum precondition when;
	enum deployment_kind only_in; /* KIND_UNKNOWN: in any */
	const char *title;
	const char *name, *words;   /* of a command: a unique word, and more words that find it */
	const char *action, *value; /* the action's name or the `:` line, and a value to propose */
	const char *setting;        /* of a data node, for the action `set` */
	const char *command, *risk;
	const char *shown; /* stands for a command that needs a shell, or lists steps without one */
	const char *changes; /* what it changes, if that is not just the listed servers */
	const char *prompt;  /* the command's last argument is this secret */
	bool needs_name;     /* the command needs remedy_choice.name */
	bool sets_name;      /* the command changes the setting with that name */
	bool is_setting;     /* a restart undoes the command */
	bool only_reads;     /* matters only if the place has several servers */
	bool moves_slots;    /* masters that lack functions must get those first */
	bool builds_up;      /* it adds a replica or a Sentinel, or changes the quorum */
	bool needs_newcomer; /* the action attaches the problem's other server */
	bool needs_aim;      /* the action needs the client or key that the problem blames */
	bool is_at_client;   /* the work is on the host of one of the server's clients */
	bool is_on_route;    /* the work is on the clients' route to the server */
};

#define REMEDY_WORD_BYTES 256

/* A remedy for one problem or server. */
struct remedy_choice {
	enum remedy_id id;
	enum remedy_scope scope;
	struct problem about;                                   /* only the ids are required */
	char name[REMEDY_WORD_BYTES], value[REMEDY_WORD_BYTES]; /* for {name} and {value} */
	struct action_target client; /* for is_at_client; without a host, it is unknown */
};

#define REMEDY_SERVERS_MAX 1024

struct remedy_servers {
	const struct node *nodes[REMEDY_SERVERS_MAX];
	size_t count;
	size_t omitted; /* with a scope: the servers of the widest one that are not listed */
	const struct group *group; /* may be NULL */
	const struct node *target; /* of a migration, or the other master of an exchange */
	const struct node *source; /* of functions, or the other replica of an exchange */
	uint16_t slot;
};

const struct remedy *remedy_row(enum remedy_id id);
/* Returns the command with that name, or REMEDY_NONE. */
enum remedy_id remedy_named(const char *name);
/* True for a command that changes several servers, unless its scope is narrowed. */
bool remedy_has_scope(const struct remedy *r);
/* Finds the next wider scope that applies, or else the narrowest. False: there is no other one. */
bool remedy_next_scope(const struct model *m, const struct remedy_choice *choice,
		       enum remedy_scope *out);
/* Chooses the servers. Returns false if the remedy does not apply now. */
bool remedy_servers_of(const struct model *m, const struct remedy_choice *choice,
		       struct remedy_servers *out);

#endif
