/*
 * Decides whether the confirmation of an action also starts to keep an old master's writes, and says
 * so in the dialog. src/app/action/app_keeping.h starts the streams.
 */
#ifndef COPIES_ACTION_KEEPING_H
#define COPIES_ACTION_KEEPING_H

#include "model/model.h"

struct action;

struct action_keeping {
	uint32_t old_id;       /* the master whose writes the action can lose; 0: no stream */
	char replid[ID_BYTES]; /* of its stream */
	bool is_declined;      /* by the operator, in this dialog */
	bool resumes;          /* continues the group's stopped streams instead */
};

/* Fills a->keeping, and adds its line to the dialog. Call after the action has described itself. */
void action_keeping_describe(struct action *a, const struct model *m);
/* True if the confirmation permits the streams. */
bool action_keeps_writes(const struct action *a);
/* True if the old master becomes a replica within moments, so its writes must be read first. */
bool action_demotes_at_once(const struct action *a);
/* True if the action does nothing but discard the writes that its dialog promises to keep. */
bool action_needs_stream(const struct action *a);
/* Omits the streams, or includes them again. False: the dialog has no such choice. */
bool action_toggle_keeping(struct action *a, const struct model *m, int64_t now_ms);

#endif
