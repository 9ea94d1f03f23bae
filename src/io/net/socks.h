/* The client side of SOCKS5 (RFC 1928, RFC 1929), as a state machine without I/O. The server's host
 * name is passed to the proxy, which resolves it.
 *
 * One extension lets the kubectl plugin report kubectl's errors: in a reply with the unassigned
 * code 0xE0, the bound host name is an error message. */
#ifndef NET_SOCKS_H
#define NET_SOCKS_H

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "base/endpoint.h"

#define SOCKS_PORT     1080
#define SOCKS_TEXT_MAX 255 /* longest host name, user or password: the length is one byte */

struct socks_proxy {
	struct endpoint addr;        /* the proxy's address; unset if there is no proxy */
	const char *user, *password; /* login at the proxy; not owned, and may be NULL */
};

enum socks_status {
	SOCKS_CONTINUE,
	SOCKS_CONNECTED, /* the handshake is done; all further bytes come from the server */
	SOCKS_FAILED,    /* the handshake failed; socks.error has the reason */
};

enum socks_step { SOCKS_METHOD, SOCKS_AUTH, SOCKS_REPLY, SOCKS_BOUND_NAME, SOCKS_BOUND };

struct socks {
	const struct socks_proxy *proxy; /* not owned */
	/* The server that the proxy connects to; not owned. */
	const struct endpoint *to;
	enum socks_step step;
	uint8_t in[SOCKS_TEXT_MAX + 2]; /* the proxy's reply so far */
	size_t got, wanted;
	const char *error; /* why the handshake failed; a static string, or `message` */
	bool has_message;
	char message[SOCKS_TEXT_MAX + 1];
	bool refused; /* the proxy reports that the server refused the connection */
};

/* Starts the handshake, and writes the first message for the proxy to `out`. */
void socks_start(struct socks *s, const struct socks_proxy *proxy, const struct endpoint *to,
		 struct buf *out);
/* Returns how many bytes the caller may read from the proxy next. Reading more could consume data
 * from the server that follows the handshake. */
size_t socks_wanted(const struct socks *s);
/* Handles up to socks_wanted bytes from the proxy, and writes any next message to `out`. */
enum socks_status socks_feed(struct socks *s, const uint8_t *bytes, size_t len, struct buf *out);

#endif
