/* Functions shared by drain.c, which runs a drain, and drain_plan.c, which plans it. */
#ifndef MAINTENANCE_DRAIN_PRIVATE_H
#define MAINTENANCE_DRAIN_PRIVATE_H

#include "features/maintenance/drain.h"

struct action_context drain_context(const struct drain_switchover *switchover);
/* Selects the graceful mode of the failover action, and applies --anyway. Returns true if that
 * changed the action. */
bool drain_choose_graceful(const struct app *app, struct action *a);
bool drain_is_safe(const struct app *app, const struct drain_switchover *switchover,
		   const struct action *a);
/* Checks which replica the Sentinels would promote. Returns false, with the reason in `why`, if
 * that replica is on the host being drained. When masters are moved back, only the original master
 * is valid. */
bool drain_target_is_valid(const struct app *app, const struct drain *d,
			   const struct drain_switchover *switchover, const struct action *a,
			   char *why, size_t size);
void drain_set_addresses(const struct app *app, struct drain_switchover *switchover);
/* Records the original address of a switched-over master in d->away. */
void drain_add_moved(struct drain *d, const struct drain_switchover *switchover);
/* Removes the master whose original address is `home` from d->away, once it is back there. */
void drain_remove_moved(struct drain *d, const struct endpoint *home);
/* True on a split brain: the old master came back as a master, and the promoted node is still
 * one. */
bool drain_is_second_master(const struct app *app, const struct moved_master *away);
/* Rechecks whether the drained host can be rebooted or is back, at most once a second. */
void drain_check_host(struct app *app);
/* Writes that the host is back with all its nodes in sync, and returns out. */
char *drain_back_text(const struct drain *d, char out[static SENTENCE_BYTES]);

#endif
