/* The Unix socket through which `redoubt --lost-writes` and `--give-back` talk to a running redoubt
 * of the same user. Each connection carries one request of one line. */
#ifndef LOST_WRITES_CONTROL_SOCKET_H
#define LOST_WRITES_CONTROL_SOCKET_H

#include <stdbool.h>

#include "base/buf.h"

#define DOOR_LINE_BYTES 8192 /* longest request */
#define DOOR_PREFIX     "kept-"
#define DOOR_SUFFIX     ".sock"

/* A request is one of these, with tabs between the words:
 *
 *   list FORMAT TARGET
 *   give FORMAT NAME TARGET
 *   dismiss FORMAT NAME TARGET            if the writes are gone
 *   save FORMAT NAME TARGET DIRECTORY
 *   plan FORMAT NAME TARGET               a dry run
 *   known                                 from another redoubt (peer_poller.h)
 *
 * While a give-back is open, the client may send "yes" or "stop". FORMAT is text or json. TARGET is
 * any member of the deployment, or empty for all deployments. The reply to "known" is a JSON list
 * that includes the identifier of each set.
 *
 * Each line of a reply begins with one of these characters: */
enum door_line {
	DOOR_PRINT = '+', /* text for standard output */
	DOOR_SHEET = '!', /* text of the confirmation dialog */
	DOOR_ASK = '?',   /* the name to type for confirmation */
	DOOR_END = '=',   /* exit status */
};

struct app;
struct kept_door;

/* True if the file name is that of such a socket. */
bool door_is_named(const char *name);

/* Opens the socket. Returns NULL with the reason in err. */
struct kept_door *kept_door_new(struct app *app, struct buf *err);
/* Both accept NULL. */
void kept_door_tick(struct kept_door *d);
void kept_door_free(struct kept_door *d);

#endif
