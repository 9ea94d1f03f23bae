/* Connects the steps of the recovery plan with the actions that carry them out. */
#ifndef PLAN_STEP_COMMANDS_H
#define PLAN_STEP_COMMANDS_H

#include "analysis/plan/plan_text.h"

struct action_context;
struct action_kind;

/* Returns what an action opens on for the step's first server. */
struct action_context step_context(const struct plan_step *step);
/* The same for a problem's own fix. */
struct action_context fix_context(const struct problem *p);
/* False for the actions that choose their own servers and commands, such as :repair. */
bool takes_fix_context(const struct action_kind *kind);
/* True if the plan still has a ready step with this context. */
bool step_is_due(const struct model *m, const struct action_context *on, int64_t now_ms);

/* A command for a running server; for PLAN_START, the options to add to its command line. */
struct step_command {
	const struct node *server;
	size_t argc;
	const char *const *argv;
};
typedef void step_command_visitor(void *owner, const struct step_command *command);
/* Lists the commands of the step's action: none if the step is not ready, or needs the dialog. */
void step_commands_each(const struct model *m, const struct plan_step *step,
			step_command_visitor *visit, void *owner);

#endif
