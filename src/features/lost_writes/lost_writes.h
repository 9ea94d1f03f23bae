/*
 * Keeps the writes that an old master accepted after it was replaced, and gives them back. It reads
 * both masters' replication streams from the offset at which they diverged (write_store.h), and
 * replays the groups of keys that the new master has not changed (give_back.h). `--give-back`,
 * `--lost-writes` and other dashboards reach the writes through a socket (control_socket.h).
 *
 * The model receives only counts, from which the core decides on backups, consent and data loss.
 */
#ifndef FEATURES_LOST_WRITES_H
#define FEATURES_LOST_WRITES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct app;
struct buf;
struct line_candidates;
struct menu_entry;
struct options;
struct ui;
struct write_store;

/* --- start, tick and stop (lost_writes.c) ----------------------------------------------------- */

/* Sets app->keeper, if the mode lets somebody decide on kept writes. */
void keeper_start(struct app *app);
void keeper_tick(struct app *app);
/* Wipes the writes, and prints to standard error how many were not given back. */
void keeper_stop(struct app *app);
/* Returns NULL if this process keeps no writes. */
struct write_store *keeper_store(const struct app *app);
/* True if other processes can connect to this one. Waits for the disk. */
bool keeper_is_reachable(const struct app *app);

/* Call before the model's tick, at which an old master can leave together with its last poll. This
 * and the next function accept NULL. */
void write_store_note_last_polls(struct write_store *k);
/* Call when masters or their health have changed in the model. */
void write_store_model_changed(struct write_store *k);

/* --- for actions that discard an old master's writes ------------------------------------------ */

/* Starts to keep the writes of the master with that replication id, or continues after a stop. */
void write_store_permit(struct write_store *k, const char *replid);
/* Call while the reason for that permit lasts. */
void write_store_renew_permit(struct write_store *k, const char *replid);
/* Continues the stopped streams of the group's kept writes. */
void write_store_resume(struct write_store *k, uint32_t group_id);
/* Returns the error with which the master has refused that stream, or NULL. Accepts NULL. */
const char *write_store_refusal(const struct write_store *k, const char *replid);
/* True while a demotion should wait for that stream to be read up to `offset`. The wait, which began
 * at since_ms, is short, and ends if the stream stalls. Accepts NULL. */
bool write_store_is_catching_up(const struct write_store *k, const char *replid, int64_t offset,
				int64_t since_ms);

/* --- quitting, a hangup and a suspension; k may be NULL --------------------------------------- */

/* Counts the write sets whose writes would be lost if the program ended now. */
size_t write_store_count_undecided(const struct write_store *k);
/* The same, without the sets that hold only keys of the write probe. */
size_t write_store_count_valuable(const struct write_store *k);
/* Leaves later failovers to other redoubts, and announces when the writes will be discarded. */
void write_store_detach(struct write_store *k, int64_t deadline_wall_ms);
/* Dismisses the complete sets that hold only keys of the write probe, so that the next session
 * reports no loss. Call it only at exit: a peer with slightly more writes would adopt the decision. */
void write_store_dismiss_probes(struct write_store *k);
/* Wipes all writes that are not in use, and reports them as lost. */
void write_store_discard(struct write_store *k, const char *why);
bool give_back_is_busy(const struct app *app);
/* Frees the give-back at exit, even if it is running. */
void give_back_free(struct app *app);
/* Closes all replication streams of this process. They resume when the event loop runs again. */
void tail_disconnect_all(void);

/* --- commands --------------------------------------------------------------------------------- */

#define GIVE_BACK_ENTRY "give-back"

/* :give-back [NAME]. Without a name, it opens the selected group's writes, or else the first ones.
 * Returns false with the reason in err. */
bool ui_give_back_open(struct ui *ui, const char *name, struct buf *err);
void ui_give_back_complete(struct ui *ui, const char *typed, struct line_candidates *out);
/* Fills the group's entry of the action menu. Returns false if there is nothing to decide. */
bool ui_give_back_entry(const struct ui *ui, uint32_t group_id, struct menu_entry *out);
/* :keep-writes [MASTER] [off] */
bool ui_keep_writes(struct ui *ui, const char *argument, struct buf *err);
void ui_keep_writes_complete(struct ui *ui, const char *typed, struct line_candidates *out);
/* Runs --lost-writes, --give-back or --accept-replicas, and returns the exit status. */
int run_lost_writes(const struct options *o);

#endif
