/* Errors that a server gives some of its clients while it serves redoubt and the others. INFO counts them from Redis 6.2 on;
 * CLIENT LIST and ACL LOG tell which client gets them. */
#ifndef MODEL_CLIENT_ERRORS_H
#define MODEL_CLIENT_ERRORS_H

#include "model/model.h"

/* True if a server has counted such errors before: only a second INFO tells whether they go on. */
bool client_errors_want_second_look(const struct node *n);
/* True while INFO counts more of that kind, a problem or not. */
bool client_errors_go_on(const struct node *n, enum client_fault fault);
/* Returns the errors of that kind while they are a problem; else NULL. */
const struct error_run *client_errors_of(const struct node *n, enum client_fault fault);
/* True if such errors are a problem, and wait only for the server to be asked which client gets them. */
bool client_errors_await_culprit(const struct model *m, const struct node *n,
				 enum client_fault fault);
/* True while commands are forbidden that clients do without: another one may be next. */
bool client_errors_seem_harmless(const struct node *n);
/* True for a replica that would take a client's writes without an error. */
bool node_is_writable_replica(const struct node *n);
/* True if CLIENT LIST showed a client that does so, and not only for results that it reads and throws away. */
bool client_writes_to_writable(const struct node *n);
/* True if CLIENT LIST would hold the server up. */
bool client_list_is_long(const struct node *n);
/* Returns the client that has that fault, without an address if the server did not tell; NULL: it was not asked. */
const struct culprit *culprit_of(const struct node *n, enum client_fault fault);
/* Writes "billing at 10.0.0.7", or "a client at 10.0.0.7". */
void culprit_words(const struct culprit *c, char *out, size_t size);

/* Counts the connections that maxclients limits (networking.c:acceptCommonHandler); connected_clients must be known. */
int64_t clients_held(const struct info_facts *f);
/* True if so few are left that maxclients explains refused connections. */
bool clients_nearly_fill(const struct info_facts *f);
/* True if protected mode explains them instead: without a password it refuses all who come from another host. */
bool clients_meet_protected_mode(const struct node *n);

/* For model_apply. f is newer than n->info. */
void client_errors_note(struct model *m, struct node *n, const struct info_facts *f);
void client_errors_say(struct model *m, struct node *n); /* once n->info is the newer one */
/* Takes a refusal, too. */
void apply_culprits(struct model *m, const struct observation *obs, struct node *n);

#endif
