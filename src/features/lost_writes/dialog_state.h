/* What a give-back dialog shows of the work of another process. The process that keeps the writes
 * sends it through its control socket, as one line of JSON. It contains user data. */
#ifndef LOST_WRITES_DIALOG_STATE_H
#define LOST_WRITES_DIALOG_STATE_H

#include "features/lost_writes/give_back.h"

struct dialog_state {
	size_t requests; /* how many of the client's requests this state reflects */
	/* As in struct give_back. */
	enum give_stage stage;
	size_t planned, given;
	bool stopping;
	struct endpoint to;
	char outcome[SENTENCE_BYTES];
	struct sheet facts; /* only its lines are used */
};

/* Appends the state of the local give-back g, with the lines of its dialog and a newline. */
void dialog_state_format(const struct give_back *g, const struct sheet *facts, size_t requests,
			 struct buf *out);
/* Returns false if the text is no state. All strings are sanitised. */
bool dialog_state_parse(const char *text, size_t len, struct dialog_state *out);

#endif
