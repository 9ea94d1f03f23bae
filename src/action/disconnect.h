/* disconnect and end-monitor: disconnect_whom.c finds the clients, disconnect.c closes them, disconnect_say.c has the words. */
#ifndef ACTION_DISCONNECT_H
#define ACTION_DISCONNECT_H

#include "action/aimed.h"

#define DISCONNECT_WATCH_MS 10000 /* for the client to come back */

enum disconnect_step {
	DISCONNECT_FINDS, /* when the sheet opens */
	DISCONNECT_WAITS, /* for the typed name */
	DISCONNECT_CHECKS_CLIENTS,
	DISCONNECT_CHECKS_SERVER,
	DISCONNECT_CLOSES,
	DISCONNECT_WATCHES,
};

struct disconnect {
	enum disconnect_step step;
	int64_t step_ms;
	char id_text[24];
	size_t sent, answered, closed;
	size_t spared; /* fit the aim, but may be another redoubt */
	bool
	    are_successors; /* the connection of the aim has gone: these have its name and command */
	size_t count;
	struct census_client clients
	    []; /* by id: those on the sheet; after the check, those of them that are still there */
};

/* Puts the clients that the aim names into the plan, which may move. */
void disconnect_find(struct action *a, const struct model *m, const struct client_census *census,
		     int64_t now_ms);
const char *disconnect_why_nobody(const struct action *a, const struct client_census *census);

/* Writes "report at 10.0.0.7", or "3 clients" where they differ. */
#define DISCONNECT_WHOM_BYTES 140
char *disconnect_whom(const struct disconnect *d, char out[static DISCONNECT_WHOM_BYTES]);
bool disconnect_is_one_application(const struct disconnect *d);
void disconnect_brief(struct action *a, const struct model *m, int64_t now_ms);
/* back: the oldest of its new connections; NULL: there is none. */
void disconnect_conclude(struct action *a, const struct census_client *back, int64_t now_ms);

#endif
