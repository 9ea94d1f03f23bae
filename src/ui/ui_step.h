/* Opens what a step of the recovery plan leads to (analysis/remedy/leads.h). */
#ifndef UI_UI_STEP_H
#define UI_UI_STEP_H

#include <stdbool.h>
#include <stdint.h>

struct action_context;
struct buf;
struct plan_step;
struct sheet;
struct ui;

void ui_open_step(struct ui *ui, const struct plan_step *step);
/* Opens the remedies of the fact that the focused pane is about. False if there is none. */
bool ui_open_fact(struct ui *ui);
/* :to-copy lists the remedies of the selection or of the next step, and some general commands. */
void ui_open_commands(struct ui *ui, const struct action_context *on);
/*
 * Opens a promotion that no failover of the group would carry out: an urgent one that the Sentinels
 * would get wrong, of a stale replica beside its running master, or of a cluster replica whose master
 * has no address. False if `f` means none of these.
 */
bool ui_open_rescue(struct ui *ui, uint32_t group_id);
/*
 * Opens the next step for a stale replica, or with node_id 0 for any: its backup, or else its
 * attachment. False if the plan has none.
 */
bool ui_open_attachment(struct ui *ui, uint32_t node_id);
/* Writes the step's commands, or else its text, for a shell. */
void ui_copy_step(struct ui *ui, const struct plan_step *step, struct buf *out);
/* Copies the line that keeps the files of the step's first server, and says so. */
void ui_copy_kept_files(struct ui *ui, const struct plan_step *step);
/* Adds to a dialog how to carry out the step on the host of its first server. */
void ui_describe_host_step(const struct ui *ui, const struct plan_step *step, struct sheet *s);
/* Adds the shell line of a step that keeps files. */
void ui_describe_backup_line(const struct ui *ui, const struct plan_step *step, bool names_host,
			     struct sheet *s);

#endif
