/*
 * `--demo` starts temporary deployments of real servers, which redoubt watches like any other. The
 * action menu, `K` and a few commands slow down, kill, hang and restart them. These send no command
 * to a server and no signal: they ask the demo's guard (demo_process.h), which acts only on its
 * children. configure --disable-demo replaces the guard by demo_disabled.c.
 */
#ifndef DEMO_DEMO_H
#define DEMO_DEMO_H

#include "app/net/network.h"
#include "model/action/menu_items.h"
#include "views/keymap.h"

#define DEMO_MUTED_FINDINGS "one-host" /* which is how the demo is meant to run */

struct action_context;
struct app;
struct demo;
struct plan_step;
struct ui;

/* Call before threads, loops or a screen exist. Blocks, and reports progress on standard error.
 * Returns NULL with the reason in err. */
struct demo *demo_new(enum demo_kind kind, struct buf *err);
void demo_free(struct demo *d); /* waits until all servers are gone */
const struct temporary_servers *demo_servers(const struct demo *d);

/* Returns the port of the selected server, or of the selected group's master. Returns 0 unless
 * this process's demo started that server. */
uint16_t demo_port_of(const struct app *app, const struct action_context *on);
/* Fills an entry for the server on that port. Returns false after the last one, or for port 0. */
bool demo_menu_entry(const struct app *app, uint16_t port, size_t index, struct menu_entry *out);
/* Runs the entry with that name. Returns false if it is not an entry of the demo. */
bool demo_run_entry(struct app *app, uint16_t port, const char *name);
/* Starts the demo's own servers as a step of the recovery plan asks. False for any other step. */
bool demo_start_step(struct app *app, const struct plan_step *step);
/* Reads the guard's reports. */
void demo_tick(struct app *app);

void demo_show_hint(struct app *app);
void demo_crash_command(struct ui *ui, enum command cmd);
/* Runs an entry on the named or the selected server. `command` is what the operator typed. */
bool demo_line_command(struct ui *ui, const char *command, const char *operation, const char *name,
		       struct buf *err);

#endif
