/*
 * Describes the target of an action within a server: clients, a script, a slow log entry, or the
 * cause of a problem. A view stores the target in its selection, and the action menu offers the
 * actions that apply to it. All zeros means the server itself.
 */
#ifndef ACTION_ACTION_TARGET_H
#define ACTION_ACTION_TARGET_H

#include "model/clients/clients.h"
#include "analysis/health/problem.h"

enum action_target_kind {
	ACTION_TARGET_NONE,
	/* All connections that match `name`, `host` and, if set, `user`. */
	ACTION_TARGET_APPLICATION,
	ACTION_TARGET_CONNECTION, /* the one connection that matches `host` and `port` */
	/* All MONITOR clients, or only those of one application if `host` is set. */
	ACTION_TARGET_MONITORS,
	ACTION_TARGET_SLOW_READERS, /* all clients that do not read their replies */
	ACTION_TARGET_STUCK, /* all applications' connections that are at least `min_age_s` old */
};

struct action_target {
	enum action_target_kind kind;
	char name[CLIENT_NAME_BYTES], host[CLIENT_HOST_BYTES], user[48];
	uint16_t port;
	int64_t client_id; /* the connection's CLIENT ID; 0: unknown */
	int64_t min_age_s;
	/* The command that causes the problem, like "KEYS", or "". */
	char command[COMMAND_NAME_BYTES];
	bool has_key; /* the slow log entry with the id `slow_id` names a key */
	int64_t slow_id;
	/* `slow_id` refers to Valkey's log of large replies, not to the slow log */
	bool is_large_reply;
	enum problem_kind cause; /* the problem that the operator selected, or PROBLEM_NONE */
};

bool action_target_is_empty(const struct action_target *target);
bool action_target_is_same(const struct action_target *a, const struct action_target *b);
/* Returns the target for all connections of an application. The target is ACTION_TARGET_NONE for
 * Sentinels, replicas and redoubt itself, which must not be disconnected. */
struct action_target action_target_of_application(const struct application *a);
struct action_target action_target_of_connection(const struct application *a,
						 const struct connection *c);
/* Returns the action target for a slow log entry. addr is the client's address, like
 * "10.0.0.7:5000". The client's name and the command may be "". */
struct action_target action_target_of_slow_call(int64_t slow_id, bool has_key, const char *command,
						const char *name, const char *addr);
/*
 * Returns the target for a server's problem: the client, command and key that the model blames for
 * it.
 */
struct action_target action_target_of_problem(const struct model *m, const struct problem *p);

#endif
