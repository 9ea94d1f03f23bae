/* The Unix socket through which `redoubt --lost-writes` and `--give-back` talk to a running redoubt
 * of the same user. Each connection carries one request of one line.
 *
 * A service that shares its history has a second socket there, for the same Unix group. That socket
 * answers only "known", whose counts and addresses the history contains too. */
#ifndef LOST_WRITES_CONTROL_SOCKET_H
#define LOST_WRITES_CONTROL_SOCKET_H

#include <stdbool.h>

#include "base/buf.h"

#define CONTROL_SOCKET_LINE_BYTES 8192 /* longest request */
#define CONTROL_SOCKET_PREFIX     "kept-"
#define CONTROL_SOCKET_SUFFIX     ".sock"

#define CONTROL_NEEDS_CHOICE                                                                       \
	"a script needs --anyway to apply the writes despite the risk, or --save to write them "   \
	"to files"

/* A request has one of the following forms, with tabs between the words:
 *
 *   list FORMAT TARGET
 *   give-anyway FORMAT NAME TARGET        the operator accepts the risks, or will be prompted
 *   give FORMAT NAME TARGET               changes nothing, and names the ways to go on
 *   dismiss FORMAT NAME TARGET            if the writes are gone
 *   save FORMAT NAME TARGET DIRECTORY
 *   plan, plan-anyway                     dry runs of give and give-anyway
 *   replicas FORMAT NAME TARGET           --accept-replicas
 *   master FORMAT NAME                    prints the run id of each master with that name
 *   stop-streams "" NAME TARGET           :keep-writes off in another dashboard; no reply
 *   known                                 from another redoubt (peer_writes.h)
 *   dialog json DIVERGENCE_ID "" DIRECTORY   from another dashboard (give_back_remote.c)
 *
 * A dialog continues with "mode MODE", "page next|previous", "start MODE" and "stop".
 * While any other give-back is open, the client may send "yes" or "stop". FORMAT is text or json. TARGET is
 * any member of the deployment, or empty for all deployments. The reply to "known" is a JSON list
 * with the divergence_id of each write set. */

/* The first character of each line that the socket sends in a reply. It says what the line is. */
enum control_line {
	CONTROL_PRINT = '+',   /* text for standard output */
	CONTROL_DIALOG = '!',  /* text of the confirmation dialog */
	CONTROL_PROMPT = '?',  /* the name that the operator must type to confirm */
	CONTROL_END = '=',     /* exit status */
	CONTROL_STATE = '#',   /* a dialog's state, after each change (dialog_state.h) */
	CONTROL_REFUSAL = '-', /* why a dialog's request is refused; ends the connection */
};

struct app;
struct control_socket;

/* True if `name` is the file name of a redoubt control socket. */
bool control_socket_name_matches(const char *name);

/* Opens the socket. Returns NULL with the reason in err. */
struct control_socket *control_socket_new(struct app *app, struct buf *err);
/* Opens the socket for the Unix group that shares the history. Returns NULL if there is no such
 * group, or with the reason in err. */
struct control_socket *control_socket_new_shared(struct app *app, struct buf *err);
/* False for NULL, and if the file was deleted, so that nobody can connect. Waits for the disk. */
bool control_socket_exists(const struct control_socket *d);
/* control_socket_tick and control_socket_free accept NULL. */
void control_socket_tick(struct control_socket *d);
void control_socket_free(struct control_socket *d);

#endif
