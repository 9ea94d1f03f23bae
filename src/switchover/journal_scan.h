/* Finds the journals of unfinished switchovers, at the start and every few seconds, and reports those that belong to a watched
 * deployment to the model. A background job reads the directory. Every function accepts NULL. */
#ifndef SWITCHOVER_JOURNAL_SCAN_H
#define SWITCHOVER_JOURNAL_SCAN_H

#include "action/action.h"
#include "switchover/journal_file.h"

struct app;
struct journal_scan;

struct journal_scan *journal_scan_new(struct app *app);
void journal_scan_free(struct journal_scan *s);
void journal_scan_tick(struct journal_scan *s);
/* True once the directory was read. */
bool journal_scan_settled(const struct journal_scan *s);
/* Returns the group's newest journal with that lock state, bound to the model, or NULL. Valid until control returns to the
 * loop. */
const struct stored_journal *journal_scan_find(struct journal_scan *s, uint32_t group_id,
					       bool is_locked);
/* Withdraws the report of a journal that was repaired. */
void journal_scan_forget(struct journal_scan *s, const char *path);
/* Adds the group's journal to the dialog of a repair. */
void journal_scan_describe(struct journal_scan *s, struct action *repair);

#endif
