/* Reads the expiry of hash fields from the payload of a RESTORE, which is a value in RDB format. */
#ifndef LOST_WRITES_DUMP_PAYLOAD_H
#define LOST_WRITES_DUMP_PAYLOAD_H

#include "features/lost_writes/write_buffer.h"

/* Returns the earliest expiry time of a hash field in a RESTORE payload. Returns INT64_MAX if no
 * field expires, and 0 if the time cannot be determined. */
int64_t dump_first_field_expiry(const struct command_arg *payload);
/* True for a set with expiring members (Redis 8.12). */
bool dump_has_member_expiry(const struct command_arg *payload);

#endif
