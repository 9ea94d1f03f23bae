/* Functions shared by drain.c, which runs a drain, and drain_plan.c, which plans it. */
#ifndef MAINTENANCE_DRAIN_PRIVATE_H
#define MAINTENANCE_DRAIN_PRIVATE_H

#include "maintenance/drain.h"

struct action_context drain_context(const struct drain_move *move);
/* Selects the action's graceful mode. Returns true if that changed the mode. */
bool drain_choose_safe(const struct app *app, struct action *a);
bool drain_is_safe(const struct app *app, const struct drain_move *move, const struct action *a);
/* Returns false, with the reason in `why`, if the Sentinels would promote a replica on the wrong
 * host. */
bool drain_target_is_valid(const struct app *app, const struct drain *d,
			   const struct drain_move *move, const struct action *a, char *why,
			   size_t size);
void drain_set_addresses(const struct app *app, struct drain_move *move);
/* Add a master's original address to d->away, and remove it once the master is back there. */
void drain_add_moved(struct drain *d, const struct drain_move *move);
void drain_remove_moved(struct drain *d, const struct endpoint *home);
/* True if the old master came back as a master while the promoted node is still one. */
bool drain_is_second_master(const struct app *app, const struct moved_master *away);
/* Updates the verdict on the host, at most once a second. */
void drain_check_host(struct app *app);

#endif
