/* Stores the plan of a rolling restart in the state directory, so that it survives the end of redoubt. The file holds the lines
 * of maintenance/roll_goal.h, which are only appended until a new plan replaces them. Several sessions of one user may share it.
 *
 * A `struct roll_file` runs one background job at a time, so its reads and writes reach the disk in the order of the calls. */
#ifndef MAINTENANCE_ROLL_FILE_H
#define MAINTENANCE_ROLL_FILE_H

#include "base/buf.h"
#include "model/model.h"

struct ev_loop;
struct roll_file;

/* Appends the saved plan that names a member of the deployment; false if there is none. A finished plan counts for an hour.
 * Blocks, so it is only for modes that print once and exit. */
bool roll_file_read(const struct model *m, const struct deployment *d, int64_t wall_ms,
		    struct buf *text);

struct roll_file *roll_file_new(struct ev_loop *loop);
/* Reads the saved plans that may belong to the deployment, and then calls listed(owner). No file may be selected. */
void roll_file_list(struct roll_file *f, const struct deployment *d, void (*listed)(void *owner),
		    void *owner);
/* Call this from `listed`. Selects the file that roll_file_read would find and appends its text, or selects a new file. False
 * with the reason in err if the state directory cannot be used. */
bool roll_file_select(struct roll_file *f, const struct model *m, const struct deployment *d,
		      int64_t wall_ms, struct buf *text, struct buf *err);
/* Stops following the selected file. Pending changes are still written. */
void roll_file_deselect(struct roll_file *f);

/* These three queue a change of the selected file. After roll_file_begin, the next lines replace its contents. */
void roll_file_begin(struct roll_file *f);
void roll_file_add(struct roll_file *f, const char *lines);
void roll_file_remove(struct roll_file *f);
/* Appends the lines that other sessions have written since the last call. Starts a job that writes the queued changes and
 * reads the file again. */
void roll_file_follow(struct roll_file *f, struct buf *lines);
/* Returns the errno value of the last write, or 0. */
int roll_file_error(const struct roll_file *f);
/* Waits a few seconds for pending changes, so call it only after the loop has stopped. Accepts NULL. */
void roll_file_free(struct roll_file *f);

#endif
