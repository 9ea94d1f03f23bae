/*
 * Judges what a server's configuration makes of it at its next start. redoubt cannot read files or
 * command lines, so the evidence is INFO and the counters of commands since the server's start.
 */
#ifndef RESTART_RESTART_CONFIG_H
#define RESTART_RESTART_CONFIG_H

#include "model/model.h"
#include "model/rewrite_policy.h"

/* CONFIG REWRITE copies all effective settings into the main file, wherever they came from. */
#define REWRITE_CAVEAT                                                                             \
	"CONFIG REWRITE does not change includes or the command line. At the next restart, "       \
	"replicaof there can restore an old role, and a user line there prevents the start"
#define REWRITE_RISK                                                                               \
	"a server with a user or module in an include or on its command line may not start again"
#define REWRITE_WITHOUT_DATA                                                                       \
	"no AOF or snapshot is known: the master may restart empty, and erase its replicas"

enum restart_role {
	RESTART_ROLE_UNCHANGED, /* no change since the start is known, or the cluster saves it */
	RESTART_ROLE_REWRITTEN, /* there are as many rewrites as changes, and none has failed */
	RESTART_ROLE_UNSURE,    /* the counters do not show whether the file has it */
	RESTART_ROLE_UNSAVED,
};

/* For the last two results, *why is a static clause such as "it has no configuration file". */
enum restart_role restart_role_of(const struct model *m, const struct node *n, const char **why);
/* Returns why CONFIG REWRITE cannot or must not save n's role, or NULL. */
const char *restart_rewrite_obstacle(const struct model *m, const struct node *n);
/* True if n is known to persist its data: it has an AOF or save points, or has saved a snapshot. */
bool restart_has_data(const struct node *n);
/* Writes what to check if n has a file and a module that is not built in; else returns false. */
bool restart_module_warning(const struct node *n, char out[static SENTENCE_BYTES]);
/* Returns how a rewritten file may keep n from starting, as a static clause; or NULL. */
const char *restart_user_caveat(const struct node *n);

#endif
