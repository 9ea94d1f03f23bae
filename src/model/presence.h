/*
 * What redoubt's own connection shows of a server. Analysis, views and output ask here instead of
 * reading the link's state. analysis/health/liveness.h adds the reports of the other servers.
 *
 * Four predicates say that a server is up. Each one implies those below it:
 *
 *   node_answers       its INFO is current    to read its role, offsets or figures
 *   node_is_connected  it accepts commands    to send it one
 *   node_replies       or it rejects redoubt  to know at first hand that it runs
 *   node_is_running    or its peers hear it   to give a verdict (liveness.h)
 *
 * The enums form one chain. link_state is the stored fact, and presence interprets it. With
 * peer_report_state, that gives liveness_state. The states of servers (server_state.h), of their
 * copies (copies.h) and of the plan (enum standing) build on these.
 */
#ifndef MODEL_PRESENCE_H
#define MODEL_PRESENCE_H

#include <stdbool.h>

struct node;

enum presence {
	PRESENCE_UNASKED, /* the first connection attempt has no result yet */
	PRESENCE_ANSWERS,
	/*
	 * It runs, but its role, data and opinions are unknown: a failed login or TLS handshake,
	 * protected mode, maxclients, or a reply that is not RESP.
	 */
	PRESENCE_REJECTS_US,
	PRESENCE_HANGS,       /* connected, and a reply is overdue: it may still have its data */
	PRESENCE_CLOSED,      /* the connection broke, and the next attempt has no result yet */
	PRESENCE_REFUSED,     /* nothing listens at its address */
	PRESENCE_UNREACHABLE, /* timeout, no route or unknown name: the process may still run */
};

/* All but node_answers accept NULL, which is PRESENCE_UNASKED. */
enum presence node_presence(const struct node *n);
/* Its last INFO came over the present connection, and none was refused since. */
bool node_answers(const struct node *n);
/* PRESENCE_ANSWERS. */
bool node_is_connected(const struct node *n);
bool node_rejects_us(const struct node *n);
/* The kind of rejection that other credentials would end. */
bool node_rejects_login(const struct node *n);
/* Its last reply to INFO was that the user lacks the permission. */
bool node_denies_info(const struct node *n);
bool node_is_hidden(const struct node *n);
/* It answers or rejects redoubt. Its own reply outranks any report that it is down. */
bool node_replies(const struct node *n);
bool node_hangs(const struct node *n);
/* It may be serving clients that redoubt cannot see: it neither exited in sight, nor is it stalled. */
bool node_is_out_of_sight(const struct node *n);
/* PRESENCE_REFUSED or PRESENCE_UNREACHABLE. */
bool node_connect_fails(const struct node *n);
/* True if n closed its connection, and its host is now unreachable, as during a reboot. */
bool node_has_vanished(const struct node *n);
/* It was tried, and gives no reply of any kind. */
bool node_is_unresponsive(const struct node *n);

#endif
