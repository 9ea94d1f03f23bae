/*
 * `:replicate ADDRESS` and `:meet ADDRESS`: the actions that add a server to a deployment.
 *
 * The newcomer stays out of the model until the members list it, so a wrong address leaves no trace.
 * The action inspects it in rounds of queries, and sends each command right after a round that
 * allowed it. src/app/membership/newcomer_link.h carries both over one connection.
 */
#ifndef MEMBERSHIP_NEWCOMER_H
#define MEMBERSHIP_NEWCOMER_H

#include "actions/action/action.h"

struct credentials;
struct reply;

/* Stands for the password in a command; the connection replaces it. */
#define NEWCOMER_PASSWORD "PASSWORD"

extern const struct action_kind action_add_replica, action_add_node;

/* Returns the shard that most needs the server at `addr` as its replica, or NULL. */
const struct group *newcomer_neediest_shard(const struct model *m, const struct deployment *d,
					    const struct endpoint *addr);
/* Parses an address that the operator typed. Returns NULL, or what is wrong with it. */
const char *newcomer_parse_address(const char *typed, struct endpoint *out);
/* Returns the newcomer's node if the model has it in this cluster, or NULL. */
const struct node *newcomer_cluster_member(const struct action *a, const struct model *m);

/* Returns what the newcomer has reported, or NULL. It is no node of the model. */
const struct node *newcomer_server(const struct action *a);
/* True if the action makes the newcomer a replica. */
bool newcomer_changes_role(const struct action *a);
/* True if the newcomer has confirmed CONFIG REWRITE. */
bool newcomer_is_saved(const struct action *a);

/* --- for the connection --- */

/* A round ends with its INFO. */
enum newcomer_query {
	QUERY_MAY_CONFIGURE,
	QUERY_MAY_MEET,
	QUERY_MAY_ATTACH,
	QUERY_MASTERUSER,
	QUERY_MASTERAUTH,
	QUERY_PROMOTION,
	QUERY_READ_ONLY,
	QUERY_DATABASES,
	QUERY_CLIENTS,
	QUERY_PEERS, /* cluster nodes, or Sentinels */
	QUERY_INFO,
	QUERY_COUNT
};

struct newcomer_access {
	const struct credentials *credentials;
	size_t master_login; /* with which redoubt polls the master: io/redis/credentials.h */
	bool is_open;        /* the newcomer wants neither a password nor TLS */
	int64_t connected_ms;
};

bool newcomer_needs_connection(const struct action *a);
/* Makes the dialog ask whether the password may be sent. */
void newcomer_ask_login(struct action *a);
/* Begins a round, and returns a bit for each of its queries. `access->credentials` is borrowed. */
unsigned newcomer_begin_round(struct action *a, const struct newcomer_access *access,
			      int64_t now_ms);
void newcomer_query_command(const struct action *a, enum newcomer_query query,
			    struct action_command *out);
void newcomer_handle_reply(struct action *a, const struct model *m, enum newcomer_query query,
			   const struct reply *reply, int64_t now_ms);
/* Call when the connection has failed or ended. */
void newcomer_handle_loss(struct action *a, const char *why);

#endif
