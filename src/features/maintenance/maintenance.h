/*
 * Planned work on servers. A drain (`:drain`, --drain) switches all masters off a host. A rolling
 * restart (`:roll`, --roll) says which server to restart next. --ok-to-stop and --wait-ready answer
 * scripts before and after a restart, and the Node and Doctor screens show what the reboot or the
 * loss of a host would do. redoubt restarts nothing itself.
 *
 * Start at drain.h, roll.h and stop_check.h.
 */
#ifndef MAINTENANCE_MAINTENANCE_H
#define MAINTENANCE_MAINTENANCE_H

#include "features/maintenance/fault_domains.h"
#include "views/view.h"

struct action;
struct app;
struct json_t;
struct labelled_lines;
struct line_candidates;
struct maintenance;
struct node_facts;
struct ui;

/* Reads the file of planned stops, so call this before the event loop starts. */
struct maintenance *maintenance_new(struct app *app);
void maintenance_tick(struct app *app);
void maintenance_free(struct app *app);

/* --- what the actions need to know of a drain --- */
void drain_advance(struct app *app);
bool drain_is_moving(const struct app *app);
/* Returns why action `a` must not pause writes yet, if it belongs to the drain; else NULL. */
const char *drain_hold_reason(const struct app *app, const struct action *a);
/* Stops the drain. Cancels the overlapping switchovers that still wait, and finishes the others. */
void drain_stop(struct app *app);
/* At exit, prints the progress of an unfinished drain to standard error. */
void drain_print_unfinished(const struct app *app);
void drain_free(struct app *app);

/* --- modes: each returns the exit status --- */
int run_drain(struct app *app);
int run_roll(struct app *app);
int run_ok_to_stop(struct app *app);
int run_wait_ready(struct app *app);

/* --- commands: on failure, each returns false with the reason in err --- */
/* An empty `host` means the last one, else that of the selected node. */
bool ui_drain_open(struct ui *ui, const char *host, struct buf *err);
bool ui_drain_home(struct ui *ui, const char *host, struct buf *err);
void ui_drain_complete(struct ui *ui, const char *typed, struct line_candidates *out);
/* `argument` is "", "off", or any of "new", "hosts", "to VERSION" and "since TIME". */
bool ui_roll_open(struct ui *ui, const char *argument, struct buf *err);
void ui_roll_complete(struct ui *ui, const char *typed, struct line_candidates *out);
/* Handles the keyboard shortcut for :roll without arguments. */
void ui_roll_command(struct ui *ui, enum command cmd);

/* --- the screen of a rolling restart --- */
extern const struct view_ops roll_view;
/* Returns false if that screen is not shown, or has no use for the key. */
bool ui_roll_key(struct ui *ui, uint32_t key, enum command cmd);
void roll_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p);

/* --- parts of other screens and outputs --- */
/* Both say whether the node's host can be rebooted now. */
void reboot_add_facts(struct node_facts *f, const struct view_context *c, const struct node *n);
void reboot_draw(struct labelled_lines *lines, const struct view_context *c, const struct node *n);
/* Returns what the loss of each host and each zone would cost, as a new JSON array. */
struct json_t *domains_json(const struct model *m, const struct deployment *d, int64_t now_ms);

#endif
