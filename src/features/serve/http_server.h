/* An HTTP server for GET requests from scrapers and scripts, built on libmicrohttpd. It has no
 * thread: responses are generated in the event loop, from the current model. */
#ifndef SERVE_HTTP_SERVER_H
#define SERVE_HTTP_SERVER_H

#include <ev.h>
#include <stdbool.h>

#include "base/buf.h"
#include "base/endpoint.h"

struct http_server; /* opaque */

/* Handles a GET request for `path`: writes the response body to the empty buffer `out`. Returns the
 * content type, or NULL for an unknown path. */
typedef const char *http_handler(const char *path, struct buf *out, void *owner);

/* Starts an HTTP server that listens on `at`, which must be a numeric address of this host. Returns
 * NULL with the reason in err. */
struct http_server *http_server_new(struct ev_loop *loop, const struct endpoint *at,
				    http_handler *handler, void *owner, struct buf *err);
void http_server_free(struct http_server *s); /* accepts NULL */

#endif
