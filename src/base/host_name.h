/* Judges a host name that a resolver has returned. */
#ifndef BASE_HOST_NAME_H
#define BASE_HOST_NAME_H

#include <stdbool.h>

/* True if the name has a letter, and otherwise only digits, dots, hyphens and underscores. */
bool host_name_is_valid(const char *name);
/* True if the name is valid, and says more than the numeric address does. */
bool host_name_is_useful(const char *name, const char *address);

#endif
