/* The entries of the action menu that slow down, kill, hang and restart a server of --demo. They send no
 * command to a server and no signal: they ask the demo's guard, which acts only on its children. */
#ifndef DEMO_DEMO_H
#define DEMO_DEMO_H

#include "model/action/menu_items.h"

struct action_context;
struct app;
struct plan_step;

/* Returns the port of the selected server, or of the selected group's master. Returns 0 unless
 * this process's demo started that server. */
uint16_t app_demo_port(const struct app *app, const struct action_context *on);
/* Fills an entry for the server on that port. Returns false after the last one, or for port 0. */
bool app_demo_entry(const struct app *app, uint16_t port, size_t index, struct menu_entry *out);
/* Runs the entry with that name. Returns false if it is not an entry of the demo. */
bool app_demo_run(struct app *app, uint16_t port, const char *name);
/* Starts the demo's own servers as a step of the recovery plan asks. False for any other step. */
bool app_demo_start_step(struct app *app, const struct plan_step *step);
/* Reads the guard's reports. */
void app_demo_tick(struct app *app);

#endif
