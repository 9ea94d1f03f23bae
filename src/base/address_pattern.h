/* Matches addresses and host names against patterns: 10.1.0.0/16, fd00:1::/32, 10.1.*,
 * db-?.example.com. */
#ifndef BASE_ADDRESS_PATTERN_H
#define BASE_ADDRESS_PATTERN_H

#include <stdbool.h>

/* True if the pattern is well formed. A network with an invalid address or prefix length is not,
 * and neither is a pattern with a character that no host name can contain. */
bool address_pattern_is_valid(const char *pattern);
/* True if `host` matches the pattern, ignoring case. A network such as 10.1.0.0/16 matches only IP
 * addresses, not host names. */
bool address_pattern_matches(const char *pattern, const char *host);

#endif
