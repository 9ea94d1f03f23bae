/* Finds the journal files of unfinished switchovers, at startup and every few seconds. Those that
 * belong to a monitored deployment are reported to the model. A background job reads the directory.
 * Every function accepts a NULL scan. */
#ifndef SWITCHOVER_JOURNAL_SCAN_H
#define SWITCHOVER_JOURNAL_SCAN_H

#include "actions/action/action.h"
#include "app/switchover/journal_file.h"

struct app;
struct journal_scan;

struct journal_scan *journal_scan_new(struct app *app);
void journal_scan_free(struct journal_scan *s);
void journal_scan_tick(struct journal_scan *s);
/* True once the directory of journals has been read for the first time. */
bool journal_scan_settled(const struct journal_scan *s);
/* Names a file or directory that could not be read, and may hide a switchover; NULL: none. */
const char *journal_scan_unreadable(const struct journal_scan *s);
/* Returns the group's newest journal whose file is locked (a switchover is running) or unlocked
 * (one was left unfinished), as is_locked selects; NULL if there is none. The journal's node ids
 * refer to the current model. The result is valid until control returns to the event loop. */
const struct stored_journal *journal_scan_find(struct journal_scan *s, uint32_t group_id,
					       bool is_locked);
/* Stops reporting the journal at `path` as an unfinished switchover. Call after it was repaired. */
void journal_scan_forget(struct journal_scan *s, const char *path);
/* Also deletes the file, in place of a guard that has died. */
void journal_scan_delete(struct journal_scan *s, const char *path);
/* True if the group's unfinished switchover needs the recovery plan first, and is therefore not
 * reported. Writes the reason. */
bool journal_scan_is_handed_over(struct journal_scan *s, uint32_t group_id,
				 char reason[static SENTENCE_BYTES]);
/* Adds the group's unfinished switchover to the dialog of a repair: when it started, and which
 * settings will be restored. */
void journal_scan_describe(struct journal_scan *s, struct action *repair);

#endif
