/* The Unix socket through which `redoubt --lost-writes` and `--give-back` talk to a running redoubt
 * of the same user. Each connection carries one request of one line. */
#ifndef LOST_WRITES_CONTROL_SOCKET_H
#define LOST_WRITES_CONTROL_SOCKET_H

#include <stdbool.h>

#include "base/buf.h"

#define CONTROL_SOCKET_LINE_BYTES 8192 /* longest request */
#define CONTROL_SOCKET_PREFIX     "kept-"
#define CONTROL_SOCKET_SUFFIX     ".sock"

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
enum control_line {
	CONTROL_PRINT = '+',  /* text for standard output */
	CONTROL_DIALOG = '!', /* text of the confirmation dialog */
	CONTROL_PROMPT = '?', /* the name to type for confirmation */
	CONTROL_END = '=',    /* exit status */
};

struct app;
struct control_socket;

/* True if the file name is that of such a socket. */
bool control_socket_name_matches(const char *name);

/* Opens the socket. Returns NULL with the reason in err. */
struct control_socket *control_socket_new(struct app *app, struct buf *err);
/* Both accept NULL. */
void control_socket_tick(struct control_socket *d);
void control_socket_free(struct control_socket *d);

#endif
