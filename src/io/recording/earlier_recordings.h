/*
 * A new recording at PATH keeps the one that was there as PATH.TIME. Only a size limit deletes such
 * files, and only those that have such a name and a recording's head. All functions block.
 */
#ifndef RECORDING_EARLIER_RECORDINGS_H
#define RECORDING_EARLIER_RECORDINGS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/buf.h"

/*
 * Gives the recording at `path` a second name, dated by its last change, and writes that to `name`.
 * An empty file gets none. Returns 0 or an errno value.
 */
int earlier_recording_keep(const char *path, struct buf *name);
/*
 * Deletes the oldest files that exceed the limit, together with the current recording. A file stays
 * until newer ones have half of the limit, so that a restart does not delete what has just happened.
 * Returns true if any file remains.
 */
bool earlier_recordings_trim(const char *path, int64_t current_bytes, int64_t max_bytes);

#endif
