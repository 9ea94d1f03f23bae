/* A server to start from: its address and credentials. connection_string.h reads targets as users write them. */
#ifndef CONFIG_TARGET_H
#define CONFIG_TARGET_H

#include <stdbool.h>

#include "base/buf.h"
#include "base/endpoint.h"

#define DEFAULT_PORT  6379
#define SENTINEL_PORT 26379

struct target {
	struct endpoint addr;
	char *user, *password; /* of a URI; owned, wiped when freed */
	bool tls;              /* rediss:// */
	bool is_for_data;      /* it names a Sentinel, in a form whose password is the data nodes' */
};

/* Reads an absolute path. False with the reason in err. */
bool target_parse_socket(struct target *t, const char *path, struct buf *err);
/* The same for host[:port] or a socket, without credentials. */
bool target_parse_address(struct target *t, const char *text, uint16_t default_port, struct buf *err);
/* RFC 3986 percent-decoding; NULL when malformed or when it would hold a NUL. The caller frees the result. */
char *target_percent_decode(const char *s, size_t len);
/* True if the word is only a port. err then proposes it with the host of the target before, which may be NULL. */
bool target_is_lone_port(const char *text, const struct target *before, struct buf *err);
void target_done(struct target *t);
/* Overwrites the user and password part of a URI with '*', or of what was meant as one. */
void target_wipe_argument(char *text);
/* A word that is no target may be a URI with a slip in it: no part of it is safe to print. */
bool target_hides_secret(const char *text);
/* Overwrites such a word as a whole. */
void target_wipe_refused(char *text);

#endif
