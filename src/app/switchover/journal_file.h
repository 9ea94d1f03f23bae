/* Stores switchover journals (journal.h) as JSON files in the directory `switchovers` of the state
 * directory, or else of the fallback directory (base/state_dir.h). The guard of a switchover holds a
 * lock on its file, so a file without a lock is an unfinished switchover. All functions block. */
#ifndef SWITCHOVER_JOURNAL_FILE_H
#define SWITCHOVER_JOURNAL_FILE_H

#include "base/buf.h"
#include "actions/switchover/journal.h"

#define JOURNAL_FORMAT     1
#define JOURNAL_PATH_BYTES 4200
#define JOURNAL_FILES_MAX  64

struct stored_journal {
	char path[JOURNAL_PATH_BYTES];
	bool is_locked;
	struct journal journal;
};

void journal_encode(const struct journal *j, struct buf *out);
/* Parses a journal from JSON. Returns false if the text is invalid or has an unknown format
 * version. */
bool journal_decode(const char *text, size_t len, struct journal *out);

/* Sets `path` to the full path of the file `name` in the state directory's `switchovers`. Returns
 * false if that directory cannot be created. */
bool journal_file_path(const char *name, char path[JOURNAL_PATH_BYTES]);
/* Writes the journal to a new, locked file, and sets `path` to the file's path. Returns the
 * descriptor that holds the lock, or -1 with the reason in err. */
int journal_file_create(const struct journal *j, char path[JOURNAL_PATH_BYTES], struct buf *err);
/* Locks an existing journal file, and returns the descriptor that holds the lock. Returns -1 if the
 * file is gone, or is already locked (errno is EWOULDBLOCK then). */
int journal_file_lock(const char *path);
/* Reads up to JOURNAL_FILES_MAX journals, newest first, and returns their number. Free *out with
 * free(). */
size_t journal_file_list(struct stored_journal **out);
/* The same. Also writes the path of a journal or directory that could not be read, or "". */
size_t journal_file_list_checked(struct stored_journal **out,
				 char unreadable[static JOURNAL_PATH_BYTES]);
/* Deletes unfinished journals that are older than 30 days. */
void journal_file_prune(int64_t now_wall_ms);

#endif
