/* Finds misbehaving clients in CLIENT LIST and ACL LOG. These replies are long, and ACL LOG
 * contains key names and whatever was typed as a user name. So a few fields are extracted first,
 * and only those are parsed and recorded. */
#ifndef REDIS_CULPRITS_H
#define REDIS_CULPRITS_H

#include "base/buf.h"
#include "model/facts.h"
#include "io/redis/reply.h"

struct node;

/* Finds misbehaving clients in the CLIENT LIST of a server, which may be NULL. Appends at most one
 * line for each kind of fault, with the fields fault=, addr=, name=, user= and cmd=. */
void culprits_extract_clients(struct buf *out, const struct node *server, const char *text,
			      size_t len);
/* Finds rejected clients in ACL LOG. Appends at most one line for each kind of fault, such as
 * "fault=login addr=10.0.0.7:5000 name=billing user=app cmd=set". */
void culprits_extract_acl_log(struct buf *out, const struct reply *log, const char *known_users);
/* The same for a Sentinel's ACL LOG. A peer whose hello or request for a vote it refuses now is FAULT_NO_HELLO. */
void culprits_extract_refused_peer(struct buf *out, const struct reply *log);
/* Parses the "fault=..." lines that were extracted from CLIENT LIST or ACL LOG. */
void culprits_parse(struct culprits_facts *out, const char *text, size_t len);

#endif
