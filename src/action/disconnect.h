/* The state of the actions `disconnect` and `end-monitor`. disconnect_match.c finds the clients,
 * disconnect.c closes their connections, and disconnect_dialog.c formats the dialog. */
#ifndef ACTION_DISCONNECT_H
#define ACTION_DISCONNECT_H

#include "action/targeted.h"

#define DISCONNECT_WATCH_MS 10000 /* how long to watch whether the client reconnects */

enum disconnect_step {
	DISCONNECT_FINDS, /* lists the clients when the dialog opens */
	DISCONNECT_WAITS, /* waits for the operator's confirmation */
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
	/* Connections that match, but stay open because they may be another redoubt. */
	size_t spared;
	/* The selected connection is gone; `clients` have the same name and last command. */
	bool are_successors;
	size_t count;
	/* The connections to close, sorted by id; the final check drops those that have left. */
	struct client_entry clients[];
};

/* Stores the clients that match the action's aim in a->plan, which is reallocated. */
void disconnect_find(struct action *a, const struct model *m,
		     const struct client_list_reply *census, int64_t now_ms);
const char *disconnect_no_match_reason(const struct action *a,
				       const struct client_list_reply *census);

/* Formats "report at 10.0.0.7", or "3 clients" if they belong to different applications. */
#define DISCONNECT_CLIENTS_BYTES 140
char *disconnect_format_clients(const struct disconnect *d,
				char out[static DISCONNECT_CLIENTS_BYTES]);
bool disconnect_is_one_application(const struct disconnect *d);
void disconnect_describe(struct action *a, const struct model *m, int64_t now_ms);
/* Ends the action. `back` is the client's oldest new connection, or NULL if it has not
 * reconnected. */
void disconnect_finish(struct action *a, const struct client_entry *back, int64_t now_ms);

#endif
