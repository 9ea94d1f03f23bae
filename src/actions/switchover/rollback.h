/* The rollback of a switchover, for all protocols.
 *
 * It first releases the clients over the open connection: it cancels the queued demotion, and ends
 * the write pause. These commands change no role. If the old master was demoted, only the recovery
 * (recovery.h) promotes it again, after reading all roles: somebody else may have promoted a
 * replica meanwhile. */
#ifndef SWITCHOVER_ROLLBACK_H
#define SWITCHOVER_ROLLBACK_H

#include "actions/switchover/switchover.h"

enum rollback_phase { ROLLBACK_NONE, ROLLBACK_CANCEL_DEMOTION, ROLLBACK_UNPAUSE, ROLLBACK_DONE };

struct rollback {
	enum rollback_phase phase;
	int64_t started_ms;
	size_t command;         /* index of the pending command */
	size_t unpauses;        /* attempts at CLIENT UNPAUSE, answered or not */
	bool may_remain_paused; /* an unanswered CLIENT PAUSE can still take effect */
};

/* Aborts the switchover and starts the rollback. The reason is reported when the action ends. */
void switchover_abort(struct action *a, int64_t now_ms, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* True once the action is a switchover that has been aborted. */
bool rollback_has_begun(const struct action *a);
/* Writes the next command of the rollback. Returns false if none is due. */
bool rollback_next(struct action *a, int64_t now_ms, struct action_command *out);
/* Returns false if the command with this index is not part of the rollback. */
bool rollback_replied(struct action *a, size_t index, enum answer answer, int64_t now_ms);

#define ROLLBACK_NOTE_BYTES 80
/* Returns the end of an outcome if the master has not confirmed CLIENT UNPAUSE, or "". */
const char *rollback_pause_note(const struct action *a, char out[static ROLLBACK_NOTE_BYTES]);

#endif
