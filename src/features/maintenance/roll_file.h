/* Stores the plan of a rolling restart in the state directory, so that it survives an exit of
 * redoubt. model/restart/roll_goal.h defines the file's lines. Lines are only appended, until a new
 * plan replaces the whole file. Several sessions of one user may share the file.
 *
 * A `struct roll_file` runs one background job at a time, so its reads and writes reach the disk in
 * the order of the calls. */
#ifndef MAINTENANCE_ROLL_FILE_H
#define MAINTENANCE_ROLL_FILE_H

#include "base/buf.h"
#include "model/model.h"

struct ev_loop;
struct roll_file;

/* Reads the deployment's saved rolling-restart plan, and appends it to `text`. A plan belongs to
 * the deployment if it names one of its members. Returns false if there is none, or if it finished
 * over an hour ago. Blocks, so use it only in modes that print once and exit. */
bool roll_file_read(const struct model *m, const struct deployment *d, int64_t wall_ms,
		    struct buf *text);

struct roll_file *roll_file_new(struct ev_loop *loop);
/* Reads the saved plans that may belong to the deployment in a background job, and then calls
 * listed(owner). Call it only while f has no plan file selected. */
void roll_file_list(struct roll_file *f, const struct deployment *d, void (*listed)(void *owner),
		    void *owner);
/* Selects the deployment's saved plan file and appends its contents to `text`. Selects a new file
 * if there is no saved plan. Call it from the callback of roll_file_list. Returns false with the
 * reason in err if the state directory cannot be used. */
bool roll_file_select(struct roll_file *f, const struct model *m, const struct deployment *d,
		      int64_t wall_ms, struct buf *text, struct buf *err);
/* Stops reading the selected plan file. Pending changes are still written. */
void roll_file_deselect(struct roll_file *f);

/* Starts a new plan: the lines that are added next replace the contents of the plan file. */
void roll_file_begin(struct roll_file *f);
/* Queues lines to be appended to the selected plan file. */
void roll_file_add(struct roll_file *f, const char *lines);
/* Queues the deletion of the selected plan file. */
void roll_file_remove(struct roll_file *f);
/* Appends to `lines` what other sessions have written to the plan file since the last call. Then
 * starts a background job that writes the queued changes and reads the file again. */
void roll_file_follow(struct roll_file *f, struct buf *lines);
/* Returns the errno value of the last write, or 0. */
int roll_file_error(const struct roll_file *f);
/* Frees f after waiting a few seconds for pending writes, so call it only after the event loop has
 * stopped. Accepts NULL. */
void roll_file_free(struct roll_file *f);

#endif
