/* The Unix socket through which `redoubt --lost-writes` and `--give-back` talk to a running redoubt of the same user.
 *
 * A connection is for one request, in one line. Each line of the answer begins with a character that says
 * what it is for (enum door_line). */
#ifndef APP_KEPT_DOOR_H
#define APP_KEPT_DOOR_H

#include <stdbool.h>

#include "base/buf.h"

#define DOOR_LINE_BYTES 8192 /* longest request */
#define DOOR_PREFIX     "kept-"
#define DOOR_SUFFIX     ".sock"

/* Requests, with a tab between two words: "list FORMAT TARGET", "give FORMAT NAME TARGET", or "dismiss FORMAT NAME TARGET" if
 * the writes are lost, "save FORMAT NAME TARGET DIRECTORY", or "plan FORMAT NAME TARGET" for a dry run; then "yes" or
 * "stop" while a give-back is open. FORMAT is text or json, TARGET any member of the
 * deployment, or empty for all. Other redoubts send "known" (neighbours.h): the answer is a list in JSON that also has what
 * tells two sets apart.
 *
 * Each line of an answer begins with one of these characters: */
enum door_line {
	DOOR_PRINT = '+', /* print it on standard output */
	DOOR_SHEET = '!', /* show it to the person who decides */
	DOOR_ASK = '?',   /* the name to type in order to agree */
	DOOR_END = '=',   /* exit status */
};

struct app;
struct kept_door;

/* True if a file of that name is such a socket. */
bool door_is_named(const char *name);

/* Opens the socket. NULL with the reason in err. */
struct kept_door *kept_door_new(struct app *app, struct buf *err);
/* NULL is legal in both. */
void kept_door_tick(struct kept_door *d);
void kept_door_free(struct kept_door *d);

#endif
