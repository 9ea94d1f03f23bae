/*
 * Finds host names for the servers that have numeric addresses, and reports them to the model
 * (model/host_names.h). The name that a cluster node announces needs no lookup.
 *
 * Each address is looked up once, and again when a server there has a new run id. Lookups have
 * their own threads, so they never queue before the lookup that a connection needs.
 */
#ifndef NET_NAME_LOOKUPS_H
#define NET_NAME_LOOKUPS_H

struct app;
struct name_lookups;

/* Returns NULL if the setting is off, or if no screen can show the names, now or in a replay. */
struct name_lookups *name_lookups_new(struct app *app);
/* For a command-line mode that does not know a name that the operator typed: starts the lookups,
 * and runs the event loop until they are done or stall. Does nothing if they already run. */
void name_lookups_await(struct app *app, const char *typed);
/* All accept NULL. */
void name_lookups_tick(struct name_lookups *l);
void name_lookups_nodes_changed(struct name_lookups *l);
void name_lookups_free(struct name_lookups *l);

#endif
