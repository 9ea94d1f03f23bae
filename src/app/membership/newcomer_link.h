/* The connection to a server that an action adds (actions/membership/newcomer.h). */
#ifndef MEMBERSHIP_NEWCOMER_LINK_H
#define MEMBERSHIP_NEWCOMER_LINK_H

#include "io/poll/watch.h"

struct action_command;
struct app;
struct app_action;
struct newcomer_link;

/* Opens or closes the connection as the slot's action needs it. Accepts any action. */
void newcomer_link_follow(struct app *app, struct app_action *slot);
/* As watch_send. `n` may be NULL. */
bool newcomer_link_send(struct newcomer_link *n, const struct action_command *command, uint32_t tag,
			watch_action_done *done);
void newcomer_link_free(struct newcomer_link *n); /* accepts NULL */

#endif
