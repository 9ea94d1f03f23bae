/* Finds misbehaving clients in CLIENT LIST and ACL LOG. These replies are long, and ACL LOG
 * contains key names and whatever was typed as a user name. So a few fields are extracted first,
 * and only those are parsed and recorded. */
#ifndef REDIS_CULPRITS_H
#define REDIS_CULPRITS_H

#include "base/buf.h"
#include "model/facts.h"
#include "redis/reply.h"

/* Both append at most one line for each fault: "fault=login addr=10.0.0.7:5000 name=billing
 * user=app cmd=set". */
void culprits_extract_clients(struct buf *out, const char *text, size_t len);
void culprits_extract_acl_log(struct buf *out, const struct reply *log);
/* Parses such lines. */
void culprits_parse(struct culprits_facts *out, const char *text, size_t len);

#endif
