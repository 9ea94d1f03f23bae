/* Prints an action's confirmation dialog on a plain terminal, and reads the name that confirms
 * it. */
#ifndef CLI_RUN_CONFIRM_H
#define CLI_RUN_CONFIRM_H

#include "model/action/sheet.h"
#include "app/app.h"

enum confirm {
	CONFIRM_YES,
	CONFIRM_MISMATCH, /* the operator typed a wrong name, or an empty line */
	CONFIRM_TIMEOUT,  /* no input for five minutes */
	CONFIRM_BLOCKED,  /* the action is no longer possible; the dialog has the reason */
	CONFIRM_STOPPED,  /* a signal interrupted the prompt */
};

/* True if standard input and standard error are terminals. */
bool run_can_prompt(void);
/* Prints the dialog, and waits for the operator to type the confirmation. Uses standard error,
 * because standard output may be a file. The event loop keeps running meanwhile; if the action
 * becomes impossible, the result is CONFIRM_BLOCKED. */
enum confirm run_prompt(struct app *app, uint32_t deployment_id, const struct sheet *dialog);

#endif
