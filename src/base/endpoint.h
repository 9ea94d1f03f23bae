/* Where a server is: host and port, or the path of a Unix socket. */
#ifndef BASE_ENDPOINT_H
#define BASE_ENDPOINT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* RFC 1035 allows 253 bytes for a name, sun_path 107. */
#define ENDPOINT_HOST_BYTES 254
#define NUMERIC_HOST_BYTES  46 /* an IPv6 address without a zone */
/* "[" host "]:" port NUL */
#define ENDPOINT_TEXT_BYTES (ENDPOINT_HOST_BYTES + 9)

/* An address that is cut names another server, so only drawing may shorten one. A text that stays in a fixed array,
 * because its record is copied or stored as plain data, has room for its own words and `count` of the longest addresses. */
#define WITH_ADDRESSES(count, words) ((count) * ENDPOINT_TEXT_BYTES + (words))
/* Room for any one sentence, outcome or command. Records that exist for each node use WITH_ADDRESSES, to stay small. */
#define SENTENCE_BYTES WITH_ADDRESSES(5, 640)

struct endpoint {
	uint16_t port;                  /* 0: host is the path of a Unix socket */
	char host[ENDPOINT_HOST_BYTES]; /* cleaned; empty: nobody */
};

/* Sets ep from a peer's bytes (cleaned here). False and an empty ep if host is empty or too long,
 * or port not in 1..65535. */
bool endpoint_set(struct endpoint *ep, const char *host, size_t host_len, int64_t port);
/* "host", "host:port", "1.2.3.4:1", "[::1]:6379", "::1". False with ep empty when malformed. */
bool endpoint_parse(struct endpoint *ep, const char *text, uint16_t default_port);
static inline bool endpoint_is_set(const struct endpoint *ep)
{
	return ep->host[0] != '\0';
}
bool endpoint_is_unix(const struct endpoint *ep);
bool endpoint_is_numeric(const struct endpoint *ep); /* an address, and no name */
/* True for numbers that the resolver would turn into a stranger's address: 26999 into 0.0.105.119, 10.1.2 into 10.1.0.2,
 * 010.0.0.1 into 8.0.0.1. Short forms of this host, as 0 and 127.1, reach nobody else. */
bool endpoint_is_mistyped(const struct endpoint *ep);
bool endpoint_equal(const struct endpoint *a, const struct endpoint *b);
int endpoint_compare(const struct endpoint *a, const struct endpoint *b); /* as of strcmp */
/* Writes "host:port" (IPv6 in brackets) or the path; out holds ENDPOINT_TEXT_BYTES. Returns out;
 * "(unnamed)" for an unset one, "(unnamed):6379" where only the port is known. */
char *endpoint_format(const struct endpoint *ep, char *out);

#endif
