/* Watches the fleet: keeps one link to every node of the model (and a second, subscribed one to
 * every Sentinel), asks by the schedule, and turns replies into observations.
 *
 * Data flow: reply -> parse -> observation -> sink (the app's, which calls model_apply and returns
 * the topics) -> on TOPIC_NODES the set of links follows the model. */
#ifndef POLL_WATCH_H
#define POLL_WATCH_H

#include <ev.h>

#include "base/buf.h"
#include "model/clients/client_list.h"
#include "model/model.h"
#include "io/net/socks.h"
#include "io/redis/credentials.h"

struct address_map;
struct tls_context;
struct watch;

/* The setting compare-acls. */
enum acl_comparison { COMPARE_ACLS_UNSET, COMPARE_ACLS_YES, COMPARE_ACLS_NO };

/* How the members of a deployment are reached. Everything is borrowed and outlives the watch. */
struct net_profile {
	struct credentials *credentials;
	const struct tls_context *tls_data, *tls_sentinel; /* NULL: plain */
	const struct address_map *map;                     /* NULL: none */
	struct socks_proxy proxy;
	enum acl_comparison acl_comparison;
};

#define WATCH_BRIEF_FROM_NODES 101

struct watch_config {
	struct ev_loop *loop;
	const struct model *model;             /* read only: the sink writes */
	const struct net_profile *profiles; /* by number; at least one */
	size_t profile_count;
	int64_t interval_ms;
	int64_t timeout_ms;
	bool subscribe;                        /* false for --once: no pub/sub links */
	bool finds_virtual_ips;                /* model/endpoint/virtual_ip.h */
	bool low_bandwidth;                    /* long answers from few at a time, also in small clusters */
	bool drops_key_prefixes;               /* for --serve, whose port has no login: the model gets no part of a key */
	size_t brief_from;                     /* from so many nodes on, healthy ones get a brief INFO; 0: never */
	const char *operator_name;             /* to whom other redoubts put down a failover; NULL: nobody */
	/* Applies an observation, returns the TOPIC_ bits. */
	unsigned (*sink)(const struct observation *obs, void *owner);
	void *owner;
};

struct watch *watch_new(const struct watch_config *config);
void watch_free(struct watch *w);
/* name: of the section whose settings these are, or NULL; the profile is its index. */
void watch_add_target(struct watch *w, const struct endpoint *target, uint32_t profile,
		      const char *name);
/* Call after an observation from another source has added a node or changed its address. */
void watch_nodes_changed(struct watch *w);
void watch_set_interval(struct watch *w, int64_t interval_ms);
void watch_poll_now(struct watch *w); /* everything, and ends the backoffs */
/* Returns how much older than one interval a node's last poll may be, because this process was suspended or too busy. */
int64_t watch_poll_lag_ms(const struct watch *w);
/* Sends an action's command to a node. False: no link to it is up. The reply (or its absence)
 * is given to done exactly once: text is cleaned. */
typedef void watch_action_done(uint32_t tag, enum answer answer, enum server_error error,
			       const char *text, void *owner);
bool watch_send(struct watch *w, uint32_t node_id, int argc, const char *const *argv, uint32_t tag,
		watch_action_done *done, void *owner);
/* As link_extend_timeout, for the node's connection. */
void watch_extend_timeout(struct watch *w, uint32_t node_id, int64_t extra_ms);
/* Resets the connection to that node if a command of watch_send has no reply yet, so that it is not delivered late. */
void watch_withdraw_commands(struct watch *w, uint32_t node_id);
/* Asks a data node who its clients are, once: nothing of it goes into the model or a recording. False: no link to it
 * is up, or it has too many questions. Else done is called exactly once, with the census, which is gone afterwards, or
 * with NULL and why in words. Not called by watch_free. */
typedef void watch_census_done(uint32_t tag, const struct client_list_reply *census, const char *why,
			       void *owner);
bool watch_request_client_list(struct watch *w, uint32_t node_id, uint32_t tag, watch_census_done *done,
		      void *owner);
/* The same for any command, as the server reads it; reply is NULL where why is not. */
struct reply;
typedef void watch_reply_done(uint32_t tag, const struct reply *reply, const char *why, void *owner);
bool watch_ask_reply(struct watch *w, uint32_t node_id, const struct buf *command, uint32_t tag,
		     watch_reply_done *done, void *owner);
/* True if the node's budget of commands has room for an optional one, and for `reserve` more. */
bool watch_has_spare_request(struct watch *w, uint32_t node_id, unsigned reserve);
/* Reads that node's CLIENT LIST, which may be empty, with clients of every kind. Free with client_list_done either way. */
bool watch_read_clients(const struct watch *w, uint32_t node_id, const struct reply *reply, struct client_list_reply *out);
#define WATCH_ROLES_MAX 16
struct watch_roles {
	uint32_t group_id, sentinel_id; /* sentinel_id 0: none */
};
/* The role and offset of each member of those groups, some fifty times a second. And what the Sentinel
 * knows of its replicas, half as often. */
void watch_follow_roles(struct watch *w, const struct watch_roles *of, size_t count);
/* The same at once: clients may wait for what these tell. */
void watch_ask_roles_soon(struct watch *w);
/* The clients of that node are looked at: to be asked for during the next seconds. on_request: at once, and however many they
 * are. */
void watch_want_clients(struct watch *w, uint32_t node_id, bool on_request);
/* Requests a full INFO from a visible node during the next seconds. */
void watch_want_full_info(struct watch *w, uint32_t node_id);
/* Keys and load of each slot of that cluster are looked at: to be asked for during the next seconds. */
void watch_want_slot_stats(struct watch *w, uint32_t deployment_id);
/* The load of that master is looked at: its commands and its slow log are asked for during the next seconds. */
void watch_want_load(struct watch *w, uint32_t node_id);
/* Settings and users of that deployment's data nodes (0: of all) are compared: to be asked for during the next 10 s.
 * Before the first answers as well: watch_settled then waits for them. */
void watch_want_settings(struct watch *w, uint32_t deployment_id);
/* Polls that deployment's data nodes and their settings now, because redoubt has changed one. */
void watch_reread_settings(struct watch *w, uint32_t deployment_id);
/* Keeps the ACL rules and logins of that group current; to be called while its failover dialog is open. */
void watch_want_logins(struct watch *w, uint32_t group_id);
/* Before a switchover: reads them once if the group has min-replicas-to-write, whoever the user is. */
void watch_read_logins(struct watch *w, uint32_t group_id);
/* True until those replies have come. */
bool watch_awaits_logins(const struct watch *w, uint32_t group_id);
/* The model forgets those replies a few seconds after the last call of this function. */
void watch_keep_logins(struct watch *w, uint32_t group_id);
/* Gives our connection to that node a name for CLIENT LIST; "": none. One that names a failover's operator stays. */
void watch_call_link(struct watch *w, uint32_t node_id, const char *name);
/* Asks a cluster node for CLUSTER NODES ahead of its turn; the answer counts even if it is unchanged. False: not sent. */
bool watch_ask_list(struct watch *w, uint32_t node_id);
/* Sends a command that the schedule has for this node now. master: its argument, or "". False: not sent. */
bool watch_request_reply(struct watch *w, uint32_t node_id, enum question q, const char *master);
/* How a node is reached, in words: address, plain or TLS, as which user. No secrets. False: it has no
 * link. */
bool watch_describe(const struct watch *w, uint32_t node_id, char *out, size_t size);
/* As link_login, for the node's connection; CREDENTIALS_NO_LOGIN if that is not up. */
size_t watch_login(const struct watch *w, uint32_t node_id);
/* --once: true when every known node was asked everything that the snapshot needs and has answered
 * or failed, and nothing new turned up. */
bool watch_settled(const struct watch *w);
/* Returns a node whose replies watch_settled still waits for, or 0. */
uint32_t watch_unsettled_id(const struct watch *w);
/* --once: a master may be slow, and some more seconds will tell. */
bool watch_looks_at_load(const struct watch *w);
/* Sends INFO to one node now, unless a reply is pending. */
void watch_poll_node(struct watch *w, uint32_t node_id);

#endif
