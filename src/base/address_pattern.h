/* Matches addresses and host names against patterns: 10.1.0.0/16, fd00:1::/32, 10.1.*,
 * db-?.example.com. */
#ifndef BASE_ADDRESS_PATTERN_H
#define BASE_ADDRESS_PATTERN_H

#include <stdbool.h>

/* False for a pattern that can never match: a network with an invalid address or prefix length, or
 * a character that no host name has. */
bool address_pattern_is_valid(const char *pattern);
/* Ignores case. A network matches only addresses, not host names. */
bool address_pattern_matches(const char *pattern, const char *host);

#endif
