/* Serves the give-back dialog of another dashboard, for writes that this process keeps. The requests
 * are listed in control_socket.h, and give_back_remote.c sends them. */
#ifndef LOST_WRITES_CONTROL_DIALOG_H
#define LOST_WRITES_CONTROL_DIALOG_H

#include "features/lost_writes/give_back.h"

struct control_dialog {
	size_t requests;    /* received so far; 0: the client has no dialog */
	uint64_t sent_hash; /* of the last state */
};

/* Opens a give-back for the writes with that divergence id. Returns NULL with the reason in `why`. */
struct give_back *control_dialog_open(struct control_dialog *d, struct app *app,
				      const char *divergence, char why[static SENTENCE_BYTES]);
/* Returns why the request is refused, or NULL. */
const char *control_dialog_handle(struct control_dialog *d, struct give_back *g,
				  const char *request, const char *argument);
/* Writes the state (dialog_state.h). Returns false if the client has it already. */
bool control_dialog_next_state(struct control_dialog *d, const struct give_back *g,
			       struct buf *out);

#endif
