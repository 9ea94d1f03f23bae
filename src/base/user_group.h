/* Looks up Unix groups. */
#ifndef BASE_USER_GROUP_H
#define BASE_USER_GROUP_H

#include <stdbool.h>
#include <sys/types.h>

/* Looks up a Unix group by name or numeric id, and sets *out to its gid. Returns false if no group
 * has that name. */
bool user_group_find(const char *name, gid_t *out);

#endif
