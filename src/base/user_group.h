/* Looks up Unix groups. */
#ifndef BASE_USER_GROUP_H
#define BASE_USER_GROUP_H

#include <stdbool.h>
#include <sys/types.h>

/* Accepts a group name or a numeric id. Returns false if no group has that name. */
bool user_group_find(const char *name, gid_t *out);

#endif
