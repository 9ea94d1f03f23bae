/* The file in the state folder by which a rolling restart outlives redoubt: the lines of model/roll_goal.h, only ever appended.
 * Several sessions of one user may share it. */
#ifndef APP_ROLL_FILE_H
#define APP_ROLL_FILE_H

#include "base/buf.h"
#include "model/model.h"

struct roll_file;

/* Looks for the file that names a member of the deployment, and appends its text. A finished plan counts for an hour. Reads at
 * once: for a command that was just given. */
bool roll_file_read(const struct model *m, const struct deployment *d, int64_t wall_ms,
		    struct buf *text);
/* The same, to go on with that file or a new one. NULL with the reason in err. */
struct roll_file *roll_file_open(const struct model *m, const struct deployment *d, int64_t wall_ms,
				 struct buf *text, struct buf *err);
/* None of these waits for the disk. */
void roll_file_begin(struct roll_file *f); /* the next lines replace all that it has */
void roll_file_add(struct roll_file *f, const char *lines);
void roll_file_remove(struct roll_file *f);
/* Appends the lines that another session has written since the last call, and has the file read again. */
void roll_file_follow(struct roll_file *f, struct buf *lines);
/* Returns errno of the last write; 0: it worked. */
int roll_file_error(const struct roll_file *f);
/* Waits a second for what is unwritten. NULL is legal. */
void roll_file_close(struct roll_file *f);

#endif
