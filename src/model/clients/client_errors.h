/*
 * Tracks errors that a server returns to some clients while it serves redoubt and the other clients
 * normally. INFO counts the errors from Redis 6.2 on; CLIENT LIST and ACL LOG identify the client
 * (the culprit).
 *
 * Sentinels count only refused connections and, since 7.2, wrong passwords. Before 7.4, servers
 * count closed clients only for maxmemory-clients.
 */
#ifndef CLIENTS_CLIENT_ERRORS_H
#define CLIENTS_CLIENT_ERRORS_H

#include "model/model.h"

/* Client libraries send up to this many optional commands on connect, and ignore their errors. */
#define HANDSHAKE_ERRORS_MAX 3
#define ERRORS_MANY          20 /* of a kind that healthy clients also cause now and then */

/*
 * True if the server's error counters are already high, so that a second INFO is needed to see
 * whether they still grow.
 */
bool client_errors_need_second_poll(const struct node *n);
/* True while errors grow that would be reported as a problem if they continued. */
bool client_errors_are_undecided(const struct model *m, const struct node *n);
/* True while n's error counter for `fault` grows, even if that is not reported as a problem. */
bool client_errors_are_growing(const struct node *n, enum client_fault fault);
/*
 * Returns n's current series of errors of type `fault` if it is reported as a problem; else NULL.
 */
const struct error_run *client_errors_of(const struct node *n, enum client_fault fault);
/*
 * True if n's errors of type `fault` are a problem whose report is delayed until CLIENT LIST or ACL
 * LOG has been queried for the affected client.
 */
bool client_errors_await_culprit(const struct model *m, const struct node *n,
				 enum client_fault fault);
/*
 * True while n's NOPERM errors seem to come from an optional command (CLIENT SETNAME or SETINFO).
 * This is provisional: the next denied command may be an essential one.
 */
bool client_errors_seem_harmless(const struct node *n);
/*
 * True for a running replica or Sentinel that refuses redoubt's password, and that its master or
 * its peers have lost too. Its own logins then fail at the other servers.
 */
bool member_is_locked_out(const struct model *m, const struct node *n);
/* True for a replica that accepts writes from clients. */
bool node_is_writable_replica(const struct node *n);
/*
 * True if CLIENT LIST showed a client that writes to a writable replica. Commands that usually
 * store temporary results, such as SINTERSTORE, do not count.
 */
bool client_writes_to_writable_replica(const struct node *n);
/* True if the server has so many clients that CLIENT LIST would stall it. */
bool client_list_is_long(const struct node *n);
/*
 * Returns the client that gets the errors of type `fault`; NULL if n has not been queried for it.
 * The client's address is empty if n's reply named no client.
 */
const struct culprit *culprit_of(const struct node *n, enum client_fault fault);
/* Names the client: "billing at 10.0.0.7", or "a client at 10.0.0.7". */
void culprit_text(const struct culprit *c, char *out, size_t size);

/*
 * Returns how many free connections only clients from priority-subnets can take (Valkey 9.2,
 * networking.c:hasMaxClientsLimitReached). Here and below, f is n's current or next INFO.
 */
int64_t clients_unused_reserve(const struct node *n, const struct info_facts *f);
/*
 * Returns the number of connections that count towards maxclients for an ordinary client
 * (networking.c:acceptCommonHandler), including that reserve. f->connected_clients must be known.
 */
int64_t clients_counted_for_maxclients(const struct node *n, const struct info_facts *f);
/* True if the server is so close to maxclients that the limit explains rejected connections. */
bool clients_near_maxclients(const struct node *n, const struct info_facts *f);
/*
 * True if protected mode explains rejected connections: a server without a password then rejects
 * all remote clients.
 */
bool clients_refused_by_protected_mode(const struct node *n);

/* Updates n's series of client errors from the new INFO reply f. Call before f replaces n->info. */
void client_errors_update(struct model *m, struct node *n, const struct info_facts *f);
/* Logs the events for n's client errors. Call after n->info has been updated. */
void client_errors_log(struct model *m, struct node *n);
/* Applies a CLIENT LIST or ACL LOG reply, or an error reply to either. */
void apply_culprits(struct model *m, const struct observation *obs, struct node *n);
/* Like client_errors_of, but also a run that is not reported yet. */
struct error_run *client_error_run(const struct node *n, enum client_fault fault);

#endif
