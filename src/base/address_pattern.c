#include "base/address_pattern.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

#include "base/endpoint.h"
#include "base/number.h"

struct network {
	int family;
	unsigned char addr[sizeof(struct in6_addr)];
	int64_t bits;
};

static bool parse_address(const char *text, struct network *out)
{
	out->family = strchr(text, ':') ? AF_INET6 : AF_INET;
	out->bits = out->family == AF_INET6 ? 128 : 32;
	return inet_pton(out->family, text, out->addr) == 1;
}

static bool parse_network(const char *pattern, const char *slash, struct network *out)
{
	char text[ENDPOINT_HOST_BYTES];
	size_t len = (size_t)(slash - pattern);

	if (len >= sizeof(text))
		return false;
	memcpy(text, pattern, len);
	text[len] = '\0';
	return parse_address(text, out) &&
	       number_parse(slash + 1, strlen(slash + 1), 0, out->bits, &out->bits);
}

static bool is_within(const struct network *n, const struct network *addr)
{
	size_t bytes = (size_t)n->bits / 8;
	unsigned rest = (unsigned)n->bits % 8, mask = 0xffu << (8 - rest) & 0xffu;

	return n->family == addr->family && memcmp(n->addr, addr->addr, bytes) == 0 &&
	       (rest == 0 || ((n->addr[bytes] ^ addr->addr[bytes]) & mask) == 0);
}

bool address_pattern_is_valid(const char *pattern)
{
	static const char others[] = "-._:*?%"; /* besides letters and digits */
	const char *slash = strchr(pattern, '/');
	struct network n;

	if (slash)
		return parse_network(pattern, slash, &n);
	for (const char *c = pattern; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr(others, *c))
			return false;
	return pattern[0] && strlen(pattern) < ENDPOINT_HOST_BYTES;
}

/* On a mismatch, backtracks only to the last *, so the cost is O(pattern length * text length). */
static bool glob_matches(const char *pattern, const char *text)
{
	const char *star = NULL, *from = NULL;

	while (*text) {
		if (*pattern == '*') {
			star = ++pattern;
			from = text;
		} else if (*pattern == '?' ||
			   tolower((unsigned char)*pattern) == tolower((unsigned char)*text)) {
			pattern++;
			text++;
		} else if (star) {
			pattern = star;
			text = ++from;
		} else {
			return false;
		}
	}
	return pattern[strspn(pattern, "*")] == '\0';
}

bool address_pattern_matches(const char *pattern, const char *host)
{
	const char *slash = strchr(pattern, '/');
	struct network n, addr;

	if (!slash)
		return glob_matches(pattern, host);
	return parse_network(pattern, slash, &n) && parse_address(host, &addr) &&
	       is_within(&n, &addr);
}
